/**
 * The dialog of "Show me": a run that breaks a guarantee, then the same faults with the fix. The room stays as it is.
 * The server tells the steps (webapp/guarantees/walkthrough.py).
 *
 * @import { App } from "../app.js"
 * @import { CardRow, Change, ClusterState, Demonstration, Sentence, ShownFix, Walkthrough } from "../wire.js"
 * @import { Step } from "../player/step_player.js"
 *
 * @typedef {object} Texts what the steps of one run say in addition to their own sentences
 * @property {string} title
 * @property {ClusterState} cluster
 * @property {string} explanation of a fix or a caveat; "": there's none
 * @property {string[]} conclusions for the last step
 */
import { html, nothing } from "lit";
import { startDialog } from "../lib/dialogs.js";
import { byId, setText } from "../lib/dom.js";
import { loadStyles } from "../lib/styles.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { joinSentences, t, textOr } from "../lib/words.js";
import { lines } from "../model/history.js";
import { quorumsTitle } from "../model/quorum_titles.js";
import { StepPlayer } from "../player/step_player.js";
import { titlesOf } from "../rooms/analysis/comparison_titles.js";
import { changeSettings } from "../rooms/settings/more_settings.js";
import { sentenceText } from "./walkthrough.js";

export class CounterexampleDialog {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.styles = document.querySelector(".frame") ? null : loadStyles("frame");
    document.body.append(byId("counterexample-template", HTMLTemplateElement).content.cloneNode(true));
    this.dialog = startDialog("counterexample");
    this.player = new StepPlayer(/** @type {HTMLElement} */ (this.dialog.firstElementChild));
    this.player.frame.heading.id = "counterexample-settings";
    this.dialog.addEventListener("close", () => this.dialog.open || this.player.playback.stop());
  }

  /**
   * Load the runs, and open the dialog. Throws an error with a sentence for the user if they don't load.
   * @param {CardRow} row
   * @param {ClusterState} cluster
   * @param {Demonstration & { broken: Walkthrough }} counterexample
   * @param {string} caveat the one that it shows, if the guarantee holds
   * @param {AbortSignal} signal cancels it
   */
  async open({ guarantee, reason }, cluster, { broken, fix, remedies, has_fewest_faults }, caveat, signal) {
    const texts = {
      title: t(`guarantees.no.${guarantee}`, { reason }),
      cluster,
      explanation: caveat && t(`guarantees.caveat.${caveat}`),
      conclusions: [...aboutFewerFaults(has_fewest_faults), ...remedies.map(({ code }) => t(code)), ...priceOf(fix)],
    };
    const [brokenSteps, fixedSteps] = await Promise.all([
      this.stepsOf(broken, texts, signal),
      fix ? this.stepsOfFix(cluster, fix, signal) : [],
      this.styles,
    ]);
    const steps = [...brokenSteps, ...fixedSteps];
    if (fix) Object.assign(brokenSteps.at(-1) ?? {}, { nextLabel: t("guarantees.fix", fixFacts(cluster, fix)) });
    Object.assign(steps.at(-1) ?? {}, this.ending(fix));
    this.dialog.showModal();
    this.player.start(steps);
    this.player.next.focus();
  }

  /** Return the steps from where the fix makes a difference. @param {ClusterState} cluster @param {ShownFix} fix @param {AbortSignal} signal */
  async stepsOfFix(cluster, fix, signal) {
    const meanings = Object.entries(fix.settings).map(([name, value]) => textOr(`setting.${name}.${value}`, ""));
    const texts = {
      title: t("guarantees.again", fixFacts(cluster, fix)),
      cluster: { ...cluster, ...fix.settings },
      explanation: meanings.join(" ").trim(),
      conclusions: [],
    };
    const steps = await this.stepsOf(fix.run, texts, signal);
    return steps.slice(fix.step);
  }

  /** @param {Walkthrough} walkthrough @param {Texts} texts @param {AbortSignal} signal @returns {Promise<Step[]>} */
  async stepsOf({ packed, steps }, texts, signal) {
    const changes = await changesOf(packed, signal);
    const ending = html`${texts.conclusions.map((text) => html`<p class="soft remedy">${text}</p>`)}
      <p><a class="button link-button" target="_blank" rel="noopener" href=${urlOf(`run#${packed}`)}>${t("walkthrough.open")}</a></p>`;
    return steps.map(({ until_us, operation, sentences }, i) => ({
      changes,
      from_us: steps[i - 1]?.until_us ?? 0,
      until_us,
      operation,
      showText: () => this.showText(texts, sentences, i === steps.length - 1 ? ending : nothing),
    }));
  }

  /** Return what the last step's button does: take over the fix if that's allowed, and close. @param {ShownFix | null} fix */
  ending(fix) {
    const { app, dialog } = this;
    const canUse = fix && app.can("arrange") && !app.boot.lesson;
    const finish = () => {
      dialog.close();
      if (canUse) void changeSettings(app, fix.settings);
    };
    return { nextLabel: t(canUse ? "guarantees.use" : "dialog.close"), finish };
  }

  /** @param {Texts} texts @param {readonly Sentence[]} sentences @param {unknown} ending a template */
  showText({ title, cluster, explanation }, sentences, ending) {
    const { frame } = this.player;
    frame.showTitle(quorumsTitle(cluster));
    setText(byId("counterexample-title"), title);
    show(
      html`<p>${joinSentences(sentences.map(sentenceText))}</p>
        ${explanation ? html`<p class="feedback">${explanation}</p>` : nothing} ${ending}`,
      frame.part("story"),
    );
  }
}

/** Load all changes of a run. @param {string | null} packed @param {AbortSignal} signal */
async function changesOf(packed, signal) {
  /** @type {Change[]} */
  const changes = [];
  for await (const line of lines("history", { method: "POST", body: packed, signal })) {
    if (line.error) throw new Error(line.error.sentence);
    if (line.done) return changes;
    changes.push(...line.changes);
  }
  throw new Error(t("walkthrough.failed"));
}

/** Return the facts for a text about a fix. @param {ClusterState} cluster @param {ShownFix} fix */
function fixFacts(cluster, { settings, spelled }) {
  return { settings: spelled || (titlesOf(cluster, { ...cluster, ...settings })[1] ?? "") };
}

/** Return a sentence about whether fewer faults would do, if the search can tell. @param {boolean | null} hasFewest */
function aboutFewerFaults(hasFewest) {
  if (hasFewest === null) return [];
  return [t(hasFewest ? "guarantees.fewest" : "guarantees.maybe_fewer")];
}

/** Return a sentence about what a fix costs, if it costs anything. @param {ShownFix | null} fix */
function priceOf(fix) {
  const costs = fix?.price.map(({ holds, guarantee, reason }) => t(`guarantees.${holds}.${guarantee}`, { reason }));
  return costs?.length ? [t("guarantees.price", { costs: costs.join(" · ") })] : [];
}
