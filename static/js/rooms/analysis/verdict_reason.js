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

export class VerdictReason {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("verdict-why", HTMLElement);
  }

  /** @param {VerdictState} verdict @param {boolean} isDespiteStale whether it's OK although a read was stale */
  sentenceOf({ code, facts }, isDespiteStale) {
    return isDespiteStale ? t("verdict.either_order") : t(`check.${code}`, withClientNames(facts));
  }

  /** @param {VerdictState} verdict @param {View} view @param {string} title @param {boolean} isDespiteStale */
  draw(verdict, { timeline, at_us, isLive }, title, isDespiteStale) {
    const { word, witness } = verdict;
    const sentence = this.sentenceOf(verdict, isDespiteStale);
    const witnessButton = (/** @type {string} */ id) => {
      const state = timeline.at("operation", id, at_us);
      const text = state ? `${what(state)} · ${milliseconds(state.invoked_us)} ms` : id;
      return html`<li><button class="button item" type="button" data-witness=${id}
        @click=${() => this.select(id)}>${text}</button></li>`;
    };
    render(
      html`
      <h2 id="verdict-title">${title}</h2>
      ${word === "violated" ? html`<p id="verdict-means">${t("verdict.means")}</p>` : nothing}
      <p>${sentence}</p>
      <p class="soft">${coverageOf({ timeline, at_us })} ${isLive ? "" : t("verdict.then")}</p>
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
