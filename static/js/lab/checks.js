/**
 * The card with an exercise's checks, and the costs of a protocol that has passed them.
 *
 * @import { Report } from "./answers.js"
 * @typedef {{ name: string, clients: Record<string, string[]>, goal?: string, size?: number, overlap?: string,
 *   faults?: string[], faults_max?: number, may_wait?: string[] }} Check as in engine/lab/check.py
 * @typedef {{ report: Report | null, isBusy: boolean, status: string, isStale: boolean }} Progress
 */
import { html } from "lit";
import { show, table } from "../lib/templates.js";
import { capitalized, clientName, listed, t } from "../lib/words.js";
import { sentence } from "./answers.js";

const ICONS = {
  ok: "m5.5 10.5 3 3 6-7",
  violated: "m6.5 6.5 7 7m0-7-7 7",
  unknown: "M7.5 7.5a2.5 2.5 0 1 1 2.5 3v1m0 3v0",
};

export class ChecksCard {
  /** The check whose bounds are shown; null: the one that the search has reached. @type {number | null} */
  chosen = null;

  /** @param {HTMLElement} card @param {Check[]} checks */
  constructor(card, checks) {
    this.card = card;
    this.checks = checks;
  }

  /** @param {Progress} progress */
  show(progress) {
    const { report, isBusy, status, isStale } = progress;
    const results = report?.results ?? [];
    const passed = results.filter(({ word }) => word === "ok").length;
    const reached = this.checks.findIndex((_, i) => results[i]?.word !== "ok");
    const chosen = this.chosen ?? Math.max(reached, 0);
    const tile = (/** @type {Check} */ check, /** @type {number} */ i) => {
      const result = results[i];
      const state = result?.word ?? (isBusy && i === results.length ? "busy" : "skipped");
      const choose = () => {
        this.chosen = i;
        this.show(progress);
      };
      return html`<li><button type="button" data-state=${state} aria-pressed=${i === chosen} @click=${choose}>
        <svg class="icon" viewBox="0 0 20 20" aria-hidden="true"><path d=${result ? ICONS[result.word] : ""}/></svg>
        <span><b lang="en">${check.name}</b>
          <small>${t(`exercise.state.${state}`, { count: (report?.states ?? 0).toLocaleString() })}</small></span>
      </button></li>`;
    };
    const [check, result] = [/** @type {Check} */ (this.checks[chosen]), results[chosen]];
    const outcome =
      result && result.word !== "violated" ? capitalized(sentence(result.outcome)).replace(/[^.?]$/, "$&.") : "";
    const count = this.checks.length;
    this.card.toggleAttribute("data-stale", isStale);
    show(
      html`<div class="checks-head" role="status">
          <h2>${report ? t("exercise.checks_passed", { passed, count }) : t("exercise.checks", { count })}</h2>
          <p>${status}</p>
        </div>
        <ul>${this.checks.map(tile)}</ul>
        <p class="bounds"><b lang="en">${check.name}:</b> ${boundsOf(check)} <b>${outcome}</b></p>`,
      this.card,
    );
  }
}

/** Say exactly what a check tries. The defaults are the engine's. @param {Check} check */
function boundsOf(check) {
  const {
    clients,
    goal = "linearizability",
    size = 3,
    overlap = "all",
    faults = [],
    faults_max = 1,
    may_wait = [],
  } = check;
  const operations = Object.entries(clients).map(([client, all]) => `${clientName(client)}: ${all.join(", ")}.`);
  const kinds = listed(faults.map((fault) => t(`exercise.fault.${fault}`)));
  return [
    t("exercise.nodes", { count: size }),
    ...operations,
    t(`exercise.overlap.${overlap}`),
    t("exercise.faults", { count: faults.length && faults_max, kinds }),
    t(`exercise.goal.${goal}`),
    ...may_wait.map((operation) => t("exercise.may_wait", { operation })),
  ].join(" ");
}

/** @param {Report} report */
export function costsTable({ costs, best }) {
  const rows = costs.flatMap((own) => {
    const ours = best.find(({ operation }) => operation === own.operation);
    return /** @type {const} */ (["round_trips", "messages"]).map((unit) => [
      t(`exercise.costs.${unit}`, { operation: own.operation }),
      own[unit],
      ours?.[unit],
    ]);
  });
  return table(t("exercise.costs"), [t("exercise.costs"), t("exercise.yours"), t("exercise.ours")], rows);
}
