/**
 * The verdict at the moment on screen. It opens to show the reason, the operations that prove it, and a link to the
 * moment.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { VerdictState } from "../../wire.js"
 */
import { html, nothing, render } from "lit";
import { announce } from "../../lib/announcer.js";
import { byId } from "../../lib/dom.js";
import { showRow } from "../../lib/rows.js";
import { joinSentences, milliseconds, t, withClientNames, withPeriod } from "../../lib/words.js";
import { what } from "../../model/descriptions.js";
import { talliesOf } from "../../model/statistics.js";

export const SIGNS = { ok: "✓", violated: "⚠", unknown: "?" };

/**
 * Return a verdict's title. Next to a stale read, "consistent" would be misleading.
 * @param {VerdictState["word"]} word
 * @param {Pick<View, "timeline" | "at_us">} view
 */
export function titleOf(word, view) {
  return t(isDespiteStale(word, view) ? "verdict.still" : `verdict.${word}`);
}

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

/** @param {VerdictState["word"]} word @param {Pick<View, "timeline" | "at_us">} view */
function isDespiteStale(word, { timeline, at_us }) {
  return word === "ok" && timeline.all("stale_read", at_us).length > 0;
}

/** @implements {Part} */
export class VerdictChip {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.chip = byId("verdict", HTMLButtonElement);
    this.box = byId("verdict-why", HTMLElement);
    /** The live verdict, and its room. */
    this.live = { room: "", word: "" };
    this.box.addEventListener("toggle", () => this.chip.classList.remove("new"));
  }

  /** @param {View} view */
  draw({ scene: { verdict }, timeline, at_us, isLive }) {
    this.chip.hidden = !verdict;
    if (!verdict) return;
    const { word, code, facts, witness } = verdict;
    const title = titleOf(word, { timeline, at_us });
    this.chip.dataset.word = word;
    render(
      html`<span class="sign" aria-hidden="true">${SIGNS[word]}</span> <span class="text">${title}</span>`,
      this.chip,
    );
    const sentence = isDespiteStale(word, { timeline, at_us })
      ? t("verdict.either_order")
      : t(`check.${code}`, withClientNames(facts));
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
    if (isLive) this.noteVerdict(word, joinSentences([withPeriod(title), sentence]));
  }

  /** Announce a new violation once. @param {VerdictState["word"]} word @param {string} text */
  noteVerdict(word, text) {
    const { room } = this.app.run;
    const isNew = word === "violated" && this.live.room === room && this.live.word !== "violated";
    this.live = { room, word };
    if (word === "violated" && !isNew) return;
    this.chip.classList.toggle("new", isNew);
    if (isNew) announce(text);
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
