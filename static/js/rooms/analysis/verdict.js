/**
 * The verdict at the moment on screen. It opens to show the reason (verdict_reason.js).
 *
 * @import { App, Overlay, Part, View } from "../../app.js"
 * @import { VerdictState } from "../../wire.js"
 * @import { VerdictReason } from "./verdict_reason.js"
 */
import { html, render } from "lit";
import { announce } from "../../lib/announcer.js";
import { byId } from "../../lib/dom.js";
import { joinSentences, t, withPeriod } from "../../lib/words.js";

export const SIGNS = { ok: "✓", violated: "⚠", unknown: "?" };

/**
 * Return a verdict's title. Next to a stale read, "consistent" would be misleading.
 * @param {VerdictState["word"]} word
 * @param {Pick<View, "timeline" | "at_us">} view
 */
export function titleOf(word, view) {
  return t(isDespiteStale(word, view) ? "verdict.still" : `verdict.${word}`);
}

/** @param {VerdictState["word"]} word @param {Pick<View, "timeline" | "at_us">} view */
export function isDespiteStale(word, { timeline, at_us }) {
  return word === "ok" && timeline.all("stale_read", at_us).length > 0;
}

/** @implements {Part} */
export class VerdictChip {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.chip = byId("verdict", HTMLButtonElement);
    /** The live verdict, and its room. */
    this.live = { room: "", word: "" };
    /** @type {VerdictReason | null} */
    this.reason = null;
    for (const type of ["pointerenter", "focus", "click"])
      this.chip.addEventListener(type, () => void this.loadReason());
    this.box = byId("verdict-why", HTMLElement);
    this.isOpen = false;
    this.box.addEventListener("toggle", ({ newState }) => {
      this.isOpen = newState === "open";
      this.chip.classList.remove("new");
      app.wake();
    });
  }

  /** @returns {Overlay | null} */
  get overlay() {
    if (!this.isOpen) return null;
    return { element: this.box, shown: { kind: "verdict" }, close: () => this.box.togglePopover(false) };
  }

  /** The reasons have many texts, and most runs need none of them. */
  async loadReason() {
    if (this.reason) return this.reason;
    const { VerdictReason } = await import("./verdict_reason.js");
    this.reason ??= new VerdictReason(this.app);
    this.app.redraw();
    return this.reason;
  }

  /** @param {View} view */
  draw(view) {
    const { verdict } = view.scene;
    this.chip.hidden = !verdict;
    if (!verdict) return;
    const { word } = verdict;
    const title = titleOf(word, view);
    this.chip.dataset.word = word;
    render(
      html`<span class="sign" aria-hidden="true">${SIGNS[word]}</span> <span class="text">${title}</span>`,
      this.chip,
    );
    this.reason?.draw(verdict, view, title, isDespiteStale(word, view));
    if (word === "violated") void this.loadReason();
    if (view.isLive) void this.noteVerdict(verdict, title);
  }

  /** Announce a new violation once. @param {VerdictState} verdict @param {string} title */
  async noteVerdict(verdict, title) {
    const { word } = verdict;
    const { room } = this.app.run;
    const isNew = word === "violated" && this.live.room === room && this.live.word !== "violated";
    this.live = { room, word };
    if (word === "violated" && !isNew) return;
    this.chip.classList.toggle("new", isNew);
    if (!isNew) return;
    const { sentenceOf } = await import("./verdict_reason.js");
    announce(joinSentences([withPeriod(title), sentenceOf(verdict, false)]));
  }
}
