/**
 * What the verdict's chip opens: the reason, the operations that prove it, and a link to the moment.
 *
 * @import { App, View } from "../../app.js"
 * @import { VerdictState } from "../../wire.js"
 */
import { html, nothing, render } from "lit";
import { byId } from "../../lib/dom.js";
import { showRow } from "../../lib/rows.js";
import { milliseconds, t, withClientNames } from "../../lib/words.js";
import { what } from "../../model/descriptions.js";
import { talliesOf } from "../../model/statistics.js";

/** Say how many operations the verdict covers. @param {Pick<View, "timeline" | "at_us">} view */
export function coverageOf({ timeline, at_us }) {
  const tallies = talliesOf(timeline);
  const { ok, fail, unknown } = tallies.by(at_us);
  const hasAll = tallies.originOf(at_us).at_us === 0;
  return t("verdict.covered", {}, hasAll ? ok + fail + unknown : endedBy(timeline, at_us));
}

/** Count the operations that have ended, even if the page never got them. Their IDs are numbered. @param {View["timeline"]} timeline @param {number} at_us */
function endedBy(timeline, at_us) {
  const operations = timeline.operationsBy(at_us, Infinity);
  const begun = Math.max(0, ...operations.map(([id]) => Number(id.slice("op".length))));
  return begun - operations.filter(([, { outcome }]) => outcome === "pending").length;
}

/** @param {VerdictState} verdict @param {boolean} isDespiteStale whether it's OK although a read was stale */
export function sentenceOf({ code, facts }, isDespiteStale) {
  return isDespiteStale ? t("verdict.either_order") : t(`check.${code}`, withClientNames(facts));
}

/** Return the paragraphs below a verdict's title. @param {VerdictState} verdict @param {View} view @param {boolean} isDespiteStale */
export function reasonText(verdict, view, isDespiteStale) {
  return html`${verdict.word === "violated" ? html`<p id="verdict-means">${t("verdict.means")}</p>` : nothing}
    <p>${sentenceOf(verdict, isDespiteStale)}</p>
    <p class="soft">${coverageOf(view)} ${view.isLive ? "" : t("verdict.then")}</p>`;
}

/** Name one of the operations that prove a violation. @param {View} view @param {string} id */
export function witnessText({ timeline, at_us }, id) {
  const state = timeline.at("operation", id, at_us);
  return state ? `${what(state)} · ${milliseconds(state.invoked_us)} ms` : id;
}

export class VerdictReason {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("verdict-why", HTMLElement);
  }

  /** @param {VerdictState} verdict @param {View} view @param {string} title @param {boolean} isDespiteStale */
  draw(verdict, view, title, isDespiteStale) {
    const { witness } = verdict;
    const witnessButton = (/** @type {string} */ id) => html`<li><button class="button item" type="button"
      data-witness=${id} @click=${() => this.select(id)}>${witnessText(view, id)}</button></li>`;
    render(
      html`
      <h2 id="verdict-title">${title}</h2>
      ${reasonText(verdict, view, isDespiteStale)}
      ${
        witness.length
          ? html`<ul id="verdict-witness" aria-label=${t("verdict.witness")}>${witness.map(witnessButton)}</ul>
        <button class="button primary" id="verdict-go" type="button"
          @click=${() => this.goTo(witness[0] ?? "")}>${t("verdict.go")}</button>`
          : nothing
      }`,
      this.box,
    );
  }

  /** Go to the moment at which the violating operation ended. @param {string} id */
  goTo(id) {
    const { app } = this;
    const state = app.view && app.timeline.at("operation", id, app.view.at_us);
    if (!state) return;
    if (state.responded_us !== null) app.playhead.seek(state.responded_us);
    this.select(id);
    showRow("history")?.focus();
  }

  /** @param {string} id */
  select(id) {
    this.box.togglePopover(false);
    showRow("history");
    this.app.selection.select("operation", id);
    this.app.redraw();
  }
}
