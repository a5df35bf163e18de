/**
 * All challenges, with the learner's scores and a suggestion.
 *
 * @import { Challenge } from "./model.js"
 */
import { html, nothing } from "lit";
import { t } from "../lib/words.js";
import { pips } from "./labels.js";
import { challengeLink, makerLink } from "./links.js";
import { parOf, scoreOf, suggestion, textOf } from "./model.js";

/** @param {Challenge[]} all @param {string} [problem] why a link didn't open */
export function challengeList(all, problem = "") {
  const next = suggestion(all);
  const solved = all.filter((one) => scoreOf(one) < Infinity).length;
  const column = (/** @type {string} */ kind) => html`<section>
    <h2>${t(`challenges.kind.${kind}`)} <span class="soft">${t(`challenges.par_means.${kind}`)}</span></h2>
    <ol class="lessons">${all.filter((one) => one.kind === kind).map(row)}</ol>
  </section>`;
  return html`<div class="reading challenge-list">
    <h1 tabindex="-1">${t("challenges.title")}</h1>
    <p class="lead">${t("challenges.about")}</p>
    ${problem ? html`<p class="problem" role="alert">${problem}</p>` : nothing}
    <div class="card challenge-next">
      ${
        next
          ? html`<div><p class="soft">${t("challenges.next")} · ${t("challenges.progress", {
              solved,
              total: all.length,
            })}</p><h2>${textOf(next, "title")}</h2><p>${textOf(next, "goal")}</p></div>
          <a class="button primary" href=${challengeLink(next)}>${t("challenges.play")}</a>`
          : html`<h2>${t("challenges.all_done")}</h2>`
      }
    </div>
    <div class="challenge-columns">${["break", "build"].map(column)}</div>
    <p class="go"><a class="button" href=${makerLink({ nodes: 3, n: 3, w: 1, r: 1 })}>${t("challenges.make.title")}</a></p>
  </div>`;
}

/** @param {Challenge} challenge @param {number} place */
function row(challenge, place) {
  const [score, par] = [scoreOf(challenge), parOf(challenge)];
  const isSolved = score < Infinity;
  return html`<li class="lesson-row" data-challenge=${challenge.slug}>
    ${
      isSolved
        ? html`<span class="challenge-number is-solved" role="img" aria-label=${t("challenges.solved")}>✓</span>`
        : html`<span class="challenge-number" aria-hidden="true">${place + 1}</span>`
    }
    <div class="lesson-words"><a href=${challengeLink(challenge)}>${textOf(challenge, "title")}</a><p>${textOf(challenge, "goal")}</p></div>
    <p class="soft">${isSolved ? pips(score, score, par) : pips(par, 0, par)} ${t(
      isSolved && score > par ? "challenges.your_best" : "challenges.par",
      { score, par },
    )}</p>
  </li>`;
}
