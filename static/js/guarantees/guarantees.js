/**
 * The guarantees card below n, w, and r. The engine decides what it says (engine/checks/guarantees.py).
 *
 * @import { App } from "../app.js"
 * @import { BrokenGuaranteeState, CardRow, ClusterState, DoubtState, GuaranteeTable } from "../wire.js"
 * @import { CounterexampleDialog } from "./counterexample.js"
 */
import { html, keyed, nothing } from "lit";
import { byId } from "../lib/dom.js";
import { fetchAnswer } from "../lib/http.js";
import { hasLeaderQuorum, hasLevels, ownerOf, uses } from "../lib/protocols.js";
import { announcedLater, show } from "../lib/templates.js";
import { clientName, joinSentences, t } from "../lib/words.js";
import { lines } from "../model/history.js";
import { typeOf } from "../model/operations.js";

/** A row that doesn't hold names the risk. Next to that, a ✗ would seem to deny it. */
const SIGNS = { yes: "✓", no: "⚠", unproven: "?", broken: "⚠", was_broken: "!" };

export class GuaranteesCard {
  /**
   * @param {App} app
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
     * @type {(Partial<GuaranteeTable> & { cluster: ClusterState }) | null}
     */
    this.shown = null;
    this.shownQuery = "";
    /**
     * The latest search. `stop` is null once it has ended.
     * @type {{ name: string, caveat: string, text: string, stop: AbortController | null } | null}
     */
    this.search = null;
    /** @type {CounterexampleDialog | null} */
    this.counterexample = null;
    /** Whether the card is hidden, because it would give away an answer. */
    this.isWithheld = false;
    /** Whether the run has had a compare-and-set, which adds the row `winner`. */
    this.showsWinner = false;
    this.hasTtl = false;
    /** The rows that the run has broken, up to the moment on screen. @type {Map<string, BrokenGuaranteeState>} */
    this.broken = new Map();
    /** The rows that don't hold for the data of that moment. @type {Map<string, DoubtState>} */
    this.doubts = new Map();
    app.classroom?.on(["class"], () => app.redraw());
  }

  /** Show the guarantees of these settings. @param {ClusterState} cluster */
  update(cluster) {
    const isWithheld = this.app.mode.hides.guarantees;
    const query = queryOf(this.settings, cluster);
    this.followRun();
    if (query === this.query && isWithheld === this.isWithheld) return;
    this.isWithheld = isWithheld;
    this.query = query;
    this.cancel();
    if (isWithheld) this.counterexample?.dialog.close();
    else void this.load(cluster);
  }

  /** Show the rows that are broken or in doubt. Add what's about compare-and-set or TTLs once the run has had one. */
  followRun() {
    const view = this.app.view;
    const operations = view?.scene.operations ?? [];
    const showsWinner = this.showsWinner || operations.some(([, { type }]) => typeOf(type).compares);
    const hasTtl = this.hasTtl || operations.some(([, { ttl_us }]) => ttl_us);
    const broken = new Map(view?.timeline.all("broken_guarantee", view.at_us));
    const doubts = new Map(view?.timeline.all("doubt", view.at_us));
    const hasSameFindings = haveSameEntries(broken, this.broken) && haveSameEntries(doubts, this.doubts);
    if (showsWinner === this.showsWinner && hasTtl === this.hasTtl && hasSameFindings) return;
    Object.assign(this, { showsWinner, hasTtl, broken, doubts });
    this.render();
  }

  /** @param {ClusterState} cluster */
  async load(cluster) {
    const { query } = this;
    const answer = await fetchAnswer(`guarantees?${query}`, {});
    if (query !== this.query) return;
    this.shown = { ...answer, cluster };
    this.shownQuery = query;
    this.render();
  }

  cancel() {
    this.search?.stop?.abort();
    this.search = null;
    this.render();
  }

  /**
   * Find a run that breaks a guarantee, and play it.
   * @param {CardRow} row
   * @param {ClusterState} cluster
   * @param {string} caveat which one to show, if the guarantee holds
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
      const { CounterexampleDialog } = await import("./counterexample.js");
      this.counterexample ??= CounterexampleDialog.of(this.app);
      const query = `guarantee=${row.guarantee}${caveat && `&caveat=${caveat}`}&${queryOf(this.settings, cluster)}`;
      const scenario = encodeURIComponent(this.app.joined?.scenario ?? "");
      let last;
      for await (last of lines(`guarantees/counterexample?${query}&scenario=${scenario}`, { signal: stop.signal })) {
        if (last.runs) report(t("guarantees.searching", {}, last.runs));
      }
      if (!last?.done) return report(last?.error?.sentence ?? t("walkthrough.failed"), true);
      if (last.broken) await this.counterexample.open(row, cluster, last, caveat, stop.signal);
      report(last.broken ? "" : t("guarantees.not_found", {}, last.runs), true);
    } catch (error) {
      // The server's refusals have a sentence, but network errors don't.
      report(error instanceof TypeError ? t("walkthrough.failed") : /** @type {Error} */ (error).message, true);
    }
  }

  render() {
    show(this.isWithheld ? html`<p class="soft">${t("guarantees.withheld")}</p>` : this.content(), this.root);
    const sum = byId("quorum-sum", HTMLElement);
    show(this.isWithheld ? nothing : this.sum(), sum);
    const isOutdated = Boolean(this.shown) && !this.isWithheld && this.shownQuery !== this.query;
    for (const part of [this.root, sum]) part.toggleAttribute("data-outdated", isOutdated);
  }

  /** Say whether the quorums have to overlap. */
  sum() {
    const { cluster, quorums } = this.shown ?? {};
    if (!cluster || !quorums) return nothing;
    const { overlap, replies, exceeds_n } = quorums;
    // The sizes of levels don't tell, because it matters where the replicas are.
    const sum = hasLevels(cluster)
      ? `${cluster.write_level} + ${cluster.read_level}`
      : `${cluster.w} + ${replies} ${exceeds_n ? ">" : "≤"} ${cluster.n}`;
    const isGuaranteed = overlap === "always";
    const variants = `${isGuaranteed ? "accent" : "fail"} ${hasLevels(cluster) ? "of-levels" : ""}`;
    return html`<p class="card small row one-line spread overlap ${variants}" id="overlap" data-overlaps=${isGuaranteed}>
      <strong dir="ltr">${sum}</strong>
      ${t(isGuaranteed ? "guarantees.overlap" : "guarantees.no_overlap", { overlap })}</p>`;
  }

  content() {
    if (!this.shown) return nothing;
    const { cluster, rows, winner } = this.shown;
    if (!rows)
      return html`<p class="row soft">${t("guarantees.offline")} <button class="button" type="button"
        @click=${() => this.load(cluster)}>${t("guarantees.retry")}</button></p>`;
    if (!rows.length) return html`<p class="soft">${t("guarantees.none")}</p>`;

    const shownRows = this.showsWinner && winner ? [winner, ...rows] : rows;
    const hasSharedCounter = cluster.versions === "counter" && uses(cluster, "versions");
    const finePrint = [hasSharedCounter && t("guarantees.shared_counter"), t("guarantees.fine_print")];
    const aboutCassandra = hasLevels(cluster) ? html`<p>${t("guarantees.real_members")}</p>` : nothing;
    return html`${hasLeaderQuorum(cluster) ? html`<p class="soft reason">${t("guarantees.leader")}</p>` : nothing}
      <ul class="guarantee-rows" aria-label=${t("guarantees.title")}>${shownRows.map((row) => this.row(row, cluster))}</ul>
      <details class="fine-print soft"><summary>${t("guarantees.limits")}</summary>${joinSentences(finePrint)} ${aboutCassandra}</details>`;
  }

  /** @param {CardRow} row @param {ClusterState} cluster */
  row(row, cluster) {
    const { guarantee: name, holds, reason, count } = row;
    const search = this.search?.name === name ? this.search : null;
    // A warning already says that it can happen.
    const breach = holds === "no" ? undefined : this.breachOf(name);
    const doubt = holds === "yes" ? this.doubts.get(name) : undefined;
    // What can happen now matters more than what has happened with other settings.
    const isOldNews = doubt && breach?.had_other_settings;
    if (breach?.operation && !isOldNews) return this.brokenRow(row, breach);
    if (doubt) return doubtedRow(row, doubtText(name, doubt));
    // After a promotion by hand, a row can be broken before any operation shows it.
    if (holds === "yes" && breach) return doubtedRow(row, t("guarantees.promoted"));

    const footer =
      holds === "yes" ? [this.readOneNote(row), this.caveats(row, cluster)] : this.searchButton(row, cluster);
    // The other reasons are fine print, but clocks are easy to overlook.
    let reasonClass = reason === "clocks" ? "soft own-line" : "soft reason";
    if (search?.text) reasonClass = "soft";
    return signedRow(
      name,
      holds,
      Boolean(search?.stop),
      html`<strong id="guarantee-${name}">${t(`guarantees.${holds}.${name}`, { reason }, count)}</strong>
        <span class=${reasonClass}>${search?.text || t(`guarantees.why.${reason}`, {}, count)}</span>
        ${footer}`,
    );
  }

  /** Return the breach of the first guarantee that a row promises and the run has broken. @param {string} row */
  breachOf(row) {
    return (this.shown?.promised?.[row] ?? [row]).map((name) => this.broken.get(name)).find(Boolean);
  }

  /**
   * Return a row that this run has broken: what has happened, and what the settings don't cover.
   * @param {CardRow} row @param {BrokenGuaranteeState} breach
   */
  brokenRow(row, { operation, client, value, causes, had_other_settings }) {
    const { guarantee: name, holds, reason, count } = row;
    const what = t(`guarantees.breach.${name}.detail`, { client: clientName(client), value });
    // Once the learner has changed the settings, the news is what they promise now. The old ones needn't be the cause.
    const title = had_other_settings
      ? t(`guarantees.${holds}.${name}`, { reason }, count)
      : t(`guarantees.breach.${name}`);
    const sentences = had_other_settings
      ? [t("guarantees.breach.earlier"), what]
      : [what, ...causes.map((cause) => t(`guarantees.cause.${cause}`))];
    const isInTimeline = this.app.view?.timeline.at("operation", String(operation), Infinity);
    const explain = () => this.app.selection.select("operation", String(operation));
    const why = html`<button class="button link-button to" type="button" aria-describedby="guarantee-${name}" @click=${explain}>${t("why.title")}</button>`;
    return signedRow(
      name,
      had_other_settings ? "was_broken" : "broken",
      false,
      html`<strong id="guarantee-${name}">${title}</strong>
        ${isInTimeline ? why : nothing}
        <span class="soft own-line">${joinSentences(sentences)}
          ${had_other_settings ? this.readOneNote(row) : nothing}</span>`,
    );
  }

  /** Warn that a guarantee doesn't cover reads from a single node, if that's so. @param {CardRow} row */
  readOneNote({ guarantee }) {
    if (!this.shown?.lost_by_reading_one?.includes(guarantee)) return nothing;
    return html`<span class="soft read-one-note">${t("guarantees.read_one")}</span>`;
  }

  /** Return the exceptions to a guarantee that holds. @param {CardRow} row @param {ClusterState} cluster */
  caveats(row, cluster) {
    return row.caveats.map((caveat) => {
      const isAboutUnusedFeature =
        (caveat === "early_expiry" && !this.hasTtl) || (caveat === "unfinished_proposal" && !this.showsWinner);
      const button = this.searchButton(row, cluster, caveat);
      return html`<p class="caveat" data-fine-print=${isAboutUnusedFeature}>
        <span class="soft" id="guarantee-${row.guarantee}${caveat}">${t(`guarantees.caveat.${caveat}`)}</span> ${button}</p>`;
    });
  }

  /**
   * Return the button that starts or cancels the search for a counterexample.
   * @param {CardRow} row @param {ClusterState} cluster
   */
  searchButton(row, cluster, caveat = "") {
    const { search } = this;
    const isSearching = search?.stop && search.name === row.guarantee && search.caveat === caveat;
    const startCode = row.holds === "unproven" ? "guarantees.search" : "guarantees.show";
    const label = t(isSearching ? "guarantees.cancel" : startCode);
    // Several rows have this button, so its name includes what it shows.
    const id = `guarantee-${row.guarantee}${caveat}`;
    return html`<button class="button link-button to" id="${id}-button" type="button" aria-labelledby="${id}-button ${id}"
      @click=${() => (isSearching ? this.cancel() : this.showMe(row, cluster, caveat))}>${label}</button>`;
  }
}

/** @param {Map<string, unknown>} a @param {Map<string, unknown>} b */
function haveSameEntries(a, b) {
  return a.size === b.size && [...a].every(([key, value]) => b.get(key) === value);
}

/** Say why a row doesn't hold for the data that there is now. @param {string} name @param {DoubtState} doubt */
function doubtText(name, { cause, key, value, count }) {
  const what = t(name === "monotonic_reads" ? "guarantees.doubt.read" : "guarantees.doubt.write", { key, value });
  return t(`guarantees.doubt.${cause}`, { what }, count);
}

/** Return a row that the settings promise, but that may not hold. @param {CardRow} row @param {string} why */
function doubtedRow({ guarantee: name, reason, count }, why) {
  const content = html`<strong id="guarantee-${name}">${t(`guarantees.yes.${name}`, { reason }, count)}</strong>
    <span class="soft own-line">${why}</span>`;
  return signedRow(name, "unproven", false, content);
}

/** @param {string} name @param {keyof typeof SIGNS} sign @param {boolean} isBusy @param {unknown} content */
function signedRow(name, sign, isBusy, content) {
  return html`<li data-guarantee=${name} data-holds=${sign}>
    ${keyed(sign, html`<span class="chip square guarantee-sign" aria-hidden="true">${SIGNS[sign]}</span>`)}
    <div ${announcedLater} aria-busy=${isBusy}>${content}</div>
  </li>`;
}

/** @param {{ name: string }[]} settings @param {Record<string, any>} cluster */
function queryOf(settings, cluster) {
  // No guarantee depends on a setting that a protocol has added.
  const builtInNames = settings.map(({ name }) => name).filter((name) => !ownerOf(name));
  const parameters = ["nodes", ...builtInNames].map((name) => {
    const value = Array.isArray(cluster[name]) ? JSON.stringify(cluster[name]) : cluster[name];
    return `${name}=${encodeURIComponent(value)}`;
  });
  return parameters.join("&");
}
