/**
 * An exercise's checks: one line that sums them up, their list, and the costs of a protocol that has passed them.
 *
 * `results[i]` belongs to `checks[i]`. Checks run in order, so those without a result haven't ended or were skipped.
 *
 * @import { LabReport } from "./answers.js"
 */
import { html, nothing } from "lit";
import { table } from "../lib/templates.js";
import { capitalized, joinSentences, t } from "../lib/words.js";
import { quoted, sentence, withCode, withTerms } from "./answers.js";

const ICONS = {
  ok: "m5.5 10.5 3 3 6-7",
  violated: "m6.5 6.5 7 7m0-7-7 7",
  unknown: "M7.5 7.5a2.5 2.5 0 1 1 2.5 3v1m0 3v0",
  down: "M10 3.5v6M6.3 6a5.5 5.5 0 1 0 7.4 0",
  busy: "",
  skipped: "",
};

/** @param {keyof typeof ICONS} name */
export const icon = (name) =>
  html`<svg class="icon" data-icon=${name} viewBox="0 0 20 20" aria-hidden="true"><path d=${ICONS[name]}/></svg>`;

/** @param {LabReport} report */
export function hasPassed({ checks, problem, results }) {
  return checks.length > 0 && !problem && checks.every((_, i) => results[i]?.word === "ok");
}

/** Say how many checks pass, and which one is in progress or fails. @param {LabReport} report @param {boolean} isBusy */
export function summaryOf(report, isBusy) {
  const { checks, results } = report;
  const badge = (/** @type {keyof typeof ICONS} */ state, /** @type {string} */ text) =>
    html`<span data-state=${state}>${icon(state)}<b>${text}</b></span>`;
  const passedChecks = checks.filter((_, i) => results[i]?.word === "ok");
  const count = passedChecks.length;
  if (hasPassed(report)) return badge("ok", t("exercise.summary.all", { count }));

  const badges = [];
  if (count > 0) {
    const areAllSmall = passedChecks.every((check) => !check.is_long);
    badges.push(badge("ok", t(areAllSmall ? "exercise.summary.small" : "exercise.summary.some", { count })));
  }

  const index = isBusy ? results.length : checks.findIndex((_, i) => results[i]?.word !== "ok");
  const current = checks[index];
  if (current) {
    const state = isBusy ? "busy" : (results[index]?.word ?? "skipped");
    const facts = { name: quoted(current.name), long: Number(current.is_long) };
    badges.push(badge(state, t(`exercise.summary.${state}`, facts)));
  }
  return badges;
}

/** List the checks, with the evidence for each result, and what it tried. @param {LabReport} report @param {boolean} isBusy */
export function listOf({ checks, results }, isBusy) {
  return checks.map(({ name }, i) => {
    const result = results[i];
    const isRunning = isBusy && i === results.length;
    const state = result?.word ?? (isRunning ? "busy" : "skipped");
    const outcome = result ? withCode(capitalized(sentence(result.outcome))) : t(`exercise.state.${state}`);
    return html`<li data-state=${state}>${icon(state)}<p><b>${quoted(name)}</b> <span>${outcome}</span></p>
      ${result ? html`<p class="bounds">${withCode(joinSentences(result.bounds.map(sentence)))}</p>` : nothing}</li>`;
  });
}

/** List what each operation costs, next to the costs of our solution if there is one. @param {LabReport} report */
export function costsTable({ costs, best }) {
  if (!costs.length) return nothing;
  const hasSolution = best.length > 0;
  const heads = [t("exercise.costs"), t("exercise.yours")];
  if (hasSolution) heads.push(t("exercise.ours"));

  const rows = [];
  for (const cost of costs) {
    const bestCost = best.find(({ operation }) => operation === cost.operation);
    for (const unit of /** @type {const} */ (["round_trips", "messages"])) {
      const name = t(`exercise.costs.${unit}`, { operation: withTerms(cost.operation) });
      rows.push(hasSolution ? [name, cost[unit], bestCost?.[unit]] : [name, cost[unit]]);
    }
  }
  return table(t("exercise.costs"), heads, rows);
}
