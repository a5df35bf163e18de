/**
 * The guarantees card below n, w, and r. The engine decides what it says (engine/checks/guarantees.py).
 *
 * @import { App } from "../../app.js"
 * @import { ClusterState } from "../../wire.js"
 * @import { CounterexampleDialog, Row } from "../analysis/counterexample.js"
 *
 * @typedef {{ rows: Row[], replies: number, winner: Row | null }} Answer
 */

import { html, keyed, nothing } from "lit";
import { byId } from "../../lib/dom.js";
import { fetchAnswer } from "../../lib/http.js";
import { hasLeaderQuorum, ownerOf, uses } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { t } from "../../lib/words.js";
import { lines } from "../../model/history.js";
import { typeOf } from "../../model/operations.js";

const SIGNS = { yes: "✓", no: "✗", unproven: "?" };

export class GuaranteesCard {
  /**
   * @param {App | null} app null on a page without a room
   * @param {{ name: string }[]} settings all settings of a cluster
   */
  constructor(app, settings) {
    this.app = app;
    this.settings = settings;
    this.root = byId("guarantees", HTMLElement);
    /** The latest settings, as URL parameters. */
    this.query = "";
    /**
     * What's on screen. Without `rows`, the request has failed.
     * @type {(Partial<Answer> & { cluster: ClusterState }) | null}
     */
    this.shown = null;
    /**
     * The latest search. `stop` is null once it has ended.
     * @type {{ name: string, caveat: string, text: string, stop: AbortController | null } | null}
     */
    this.search = null;
    /** @type {CounterexampleDialog | null} */
    this.counterexample = null;
    this.isWithheld = false;
    this.showsWinner = false;
    this.hasTtl = false;
    this.wasPromoted = false;
    app?.classroom?.on(["class"], () => app.redraw());
  }

  /** Show the guarantees of these settings. @param {ClusterState} cluster */
  update(cluster) {
    const isWithheld = this.app !== null && wouldSpoil(this.app);
    const query = queryOf(this.settings, cluster);
    // Rows and caveats about compare-and-set or TTLs appear once the run has had one.
    const operations = this.app?.view?.scene.operations ?? [];
    const showsWinner = this.showsWinner || operations.some(([, { type }]) => typeOf(type).compares);
    const hasTtl = this.hasTtl || operations.some(([, { ttl_us }]) => ttl_us);
    const wasPromoted =
      !cluster.failover_us && Boolean(this.app?.view?.scene.nodes.some(({ state }) => Number(state.term) > 1));
    if (showsWinner !== this.showsWinner || hasTtl !== this.hasTtl || wasPromoted !== this.wasPromoted) {
      Object.assign(this, { showsWinner, hasTtl, wasPromoted });
      this.render();
    }
    if (query === this.query && isWithheld === this.isWithheld) return;
    this.isWithheld = isWithheld;
    this.query = query;
    this.cancel();
    if (isWithheld) this.counterexample?.dialog.close();
    else void this.load(cluster);
  }

  /** @param {ClusterState} cluster */
  async load(cluster) {
    const { query } = this;
    const answer = await fetchAnswer(`guarantees?${query}`, {});
    if (query !== this.query) return;
    this.shown = { ...answer, cluster };
    this.render();
  }

  cancel() {
    this.search?.stop?.abort();
    this.search = null;
    this.render();
  }

  /**
   * Find a run that breaks a guarantee, and play it.
   * @param {Row} row @param {ClusterState} cluster @param {string} caveat which one to show, if the guarantee holds
   */
  async showMe(row, cluster, caveat) {
    this.cancel();
    const stop = new AbortController();
    const report = (/** @type {string} */ text, isOver = false) => {
      if (stop.signal.aborted) return;
      this.search = { name: row.guarantee, caveat, text, stop: isOver ? null : stop };
      this.render();
    };
    report(t("guarantees.searching", {}, 0));
    try {
      const { CounterexampleDialog } = await import("../analysis/counterexample.js");
      this.counterexample ??= new CounterexampleDialog(this.app);
      const query = `guarantee=${row.guarantee}${caveat && `&caveat=${caveat}`}&${queryOf(this.settings, cluster)}`;
      let last;
      for await (last of lines(`guarantees/counterexample?${query}`, { signal: stop.signal })) {
        if (last.runs) report(t("guarantees.searching", {}, last.runs));
      }
      if (!last.done) return report(last.error?.sentence ?? t("walkthrough.failed"), true);
      report(last.broken ? "" : t("guarantees.not_found", {}, last.runs), true);
      if (last.broken && !stop.signal.aborted) this.counterexample.open(row, cluster, last, caveat);
    } catch (error) {
      // The server's refusals have a sentence, but network errors don't.
      report(error instanceof TypeError ? t("walkthrough.failed") : /** @type {Error} */ (error).message, true);
    }
  }

  render() {
    show(this.isWithheld ? html`<p class="soft">${t("guarantees.withheld")}</p>` : this.content(), this.root);
    if (this.app) show(this.isWithheld ? nothing : this.sum(), byId("quorum-sum", HTMLElement));
  }

  /** Say whether the quorums have to overlap. */
  sum() {
    const { cluster, rows, replies = 0 } = this.shown ?? {};
    if (!cluster || !rows?.length) return nothing;
    if (uses(cluster, "read_level")) return sumOfLevels(cluster, rows);
    if (!uses(cluster, "w") || !uses(cluster, "r")) return nothing;
    const { n, w } = cluster;
    // A fallback node isn't one of the n replicas.
    const hasFallbacks =
      cluster.sloppy && uses(cluster, "sloppy") && (cluster.write_to === "all" ? n : w) < cluster.nodes;
    const overlaps = w + replies > n && !hasFallbacks;
    return html`<p class="overlap" id="overlap" data-overlaps=${overlaps}>
      <strong dir="ltr">${`${w} + ${replies} ${w + replies > n ? ">" : "≤"} ${n}`}</strong>
      ${t(overlaps ? "guarantees.overlap" : "guarantees.no_overlap")}</p>`;
  }

  content() {
    if (!this.shown) return nothing;
    const { cluster, rows, winner } = this.shown;
    if (!rows)
      return html`<p class="row soft">${t("guarantees.offline")} <button class="button" type="button"
        @click=${() => this.load(cluster)}>${t("guarantees.retry")}</button></p>`;
    if (!rows.length) return html`<p class="soft">${t("guarantees.none")}</p>`;
    return html`${hasLeaderQuorum(cluster) ? html`<p class="soft reason">${t("guarantees.leader")}</p>` : nothing}
      <ul class="guarantee-rows" aria-label=${t("guarantees.title")}>${[...(this.showsWinner && winner ? [winner] : []), ...rows].map((row) => this.row(row, cluster))}</ul>
      <details class="fine-print soft"><summary>${t("guarantees.limits")}</summary>${
        cluster.versions === "counter" && uses(cluster, "versions") ? `${t("guarantees.shared_counter")} ` : nothing
      }${t("guarantees.fine_print")}</details>`;
  }

  /** @param {Row} row @param {ClusterState} cluster */
  row(row, cluster) {
    const { guarantee: name, holds, reason, count } = row;
    const search = this.search?.name === name ? this.search : null;
    const button = (caveat = "") => {
      const isBusy = search?.stop && search.caveat === caveat;
      const label = t(isBusy ? "guarantees.cancel" : holds === "unproven" ? "guarantees.search" : "guarantees.show");
      // Several rows have this button, so its name includes what it shows.
      const id = `guarantee-${name}${caveat}`;
      return html`<button class="to" id="${id}-button" type="button" aria-labelledby="${id}-button ${id}"
        @click=${() => (isBusy ? this.cancel() : this.showMe(row, cluster, caveat))}>${label}</button>`;
    };
    const caveats = row.caveats.map(
      (
        caveat,
      ) => html`<p class="caveat" data-fine-print=${(caveat === "early_expiry" && !this.hasTtl) || (caveat === "unfinished_proposal" && !this.showsWinner)}>
        <span class="soft" id="guarantee-${name}${caveat}">${t(`guarantees.caveat.${caveat}`)}</span> ${button(caveat)}</p>`,
    );
    // If a write waits for every replica, any one of them is up to date.
    const needsQuorum =
      name === "read_your_writes"
        ? cluster.w < cluster.n
        : name === "monotonic_reads" && cluster.n > 1 && reason !== "session";
    const exception =
      needsQuorum && (uses(cluster, "read_from") || uses(cluster, "follower_reads"))
        ? html`<span class="soft read-one-note">${t("guarantees.read_one")}</span>`
        : nothing;
    // The fine print leaves out promotions by hand, so this run may break what the settings promise.
    const isVoid = holds === "yes" && this.wasPromoted && name !== "availability";
    const sign = isVoid ? "unproven" : holds;
    return html`<li data-guarantee=${name} data-holds=${sign}>
      ${keyed(sign, html`<span class="guarantee-sign" aria-hidden="true">${SIGNS[sign]}</span>`)}
      <div aria-live="polite" aria-busy=${Boolean(search?.stop)}>
        <strong id="guarantee-${name}">${t(`guarantees.${holds}.${name}`, { reason }, count)}</strong>
        <span class=${search?.text ? "soft" : "soft reason"}>${search?.text || t(`guarantees.why.${reason}`, {}, count)}</span>
        ${isVoid ? html`<span class="soft">${t("guarantees.promoted")}</span>` : holds === "yes" ? [exception, caveats] : button()}
      </div>
    </li>`;
  }
}

/**
 * Say whether the levels have to overlap. Their sizes don't tell, because it matters where the replicas are.
 * @param {ClusterState} cluster @param {Row[]} rows
 */
function sumOfLevels({ write_level, read_level }, rows) {
  const fresh = rows.find(({ guarantee }) => guarantee === "read_your_writes");
  if (!fresh) return nothing;
  const overlaps = fresh.holds === "yes";
  return html`<p class="overlap of-levels" id="overlap" data-overlaps=${overlaps}>
    <strong dir="ltr">${write_level} + ${read_level}</strong>
    ${t(overlaps ? "guarantees.overlap" : "guarantees.no_overlap", { reason: fresh.reason })}</p>`;
}

/**
 * Return true while the card could give away the answer to a lesson's question, a poll, or a class activity.
 * @param {App} app
 */
function wouldSpoil({ hasOpenQuestion, classroom }) {
  const { poll, activity, run } = classroom?.classView ?? {};
  return hasOpenQuestion || Boolean(poll && poll.phase !== "answered") || Boolean(activity && run === null);
}

/** @param {{ name: string }[]} settings @param {Record<string, any>} cluster */
function queryOf(settings, cluster) {
  // No guarantee depends on a setting that a protocol has added.
  return ["nodes", ...settings.map(({ name }) => name).filter((name) => !ownerOf(name))]
    .map(
      (name) =>
        `${name}=${encodeURIComponent(Array.isArray(cluster[name]) ? JSON.stringify(cluster[name]) : cluster[name])}`,
    )
    .join("&");
}
