/**
 * The list of an exercise's earlier code. All versions begin with the same imports, so each opens where it differs from
 * the code in the editor.
 *
 * @import { CodeVersion } from "../learner/work_records.js"
 * @import { Workbench } from "./workbench.js"
 */
import { html } from "lit";
import { newestFirst } from "../learner/work_records.js";
import { byId } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";

/** List the code that has passed and the code that was replaced, each with a button that restores it. @param {Workbench} bench */
export function listEarlierVersions(bench) {
  const { earlier, passed } = bench.saved.record;
  const items = newestFirst(passed ? [passed, ...earlier] : earlier).map(({ code, saved_ms }) => {
    const label = t(code === passed?.code ? "exercise.restore_passed" : "exercise.restore");
    const { lines, summary } = compare(code, bench.editor.code);
    return html`<li><p><b>${timeText(saved_ms)}</b> <span class="soft">${summary}</span></p>
      <pre class="card small sunk" tabindex="0" dir="ltr">${lines}</pre>
      <button class="button" type="button" data-close @click=${() => bench.replace(code)}>${label}</button></li>`;
  });
  show(items.length ? items : html`<li>${t("exercise.no_earlier")}</li>`, byId("versions"));
  for (const box of byId("versions").querySelectorAll("pre")) {
    const first = /** @type {HTMLElement | null} */ (box.querySelector("mark") ?? box.querySelector("[data-parts]"));
    box.scrollTop = first ? first.offsetTop - box.clientHeight / 3 : 0;
  }
}

/** @param {CodeVersion["saved_ms"]} saved_ms */
function timeText(saved_ms) {
  if (saved_ms <= 0) return t("exercise.version.no_time");
  return new Date(saved_ms).toLocaleString(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });
}

/** Mark the lines of a version that the current code lacks, and say how many. @param {string} code @param {string} current */
function compare(code, current) {
  const linesOf = (/** @type {string} */ text) => text.split(/(?<=\n)/);
  const currentLines = linesOf(current).map((line) => line.trimEnd());
  const known = new Set(["", ...currentLines]);
  const isOwn = (/** @type {string} */ line) => !known.has(line.trimEnd());
  // If it only lacks lines, there's none to mark. Then it opens where the two part.
  const parting = linesOf(code).findIndex((line, i) => line.trimEnd() !== currentLines[i]);
  const lines = linesOf(code).map((line, i) =>
    isOwn(line) ? html`<mark>${line}</mark>` : html`<span ?data-parts=${i === parting}>${line}</span>`,
  );
  const count = linesOf(code).filter(isOwn).length;
  return { lines, summary: code === current ? t("exercise.version.same") : t("exercise.version.differs", {}, count) };
}
