/**
 * The narration: a list of all messages so far, and the caption.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { LogLine } from "../../model/timeline.js"
 */
import { html, repeat } from "lit";
import { byId, isFolded } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { hasNoRoom } from "../../lib/theme.js";
import { milliseconds } from "../../lib/words.js";
import { lineText } from "../../model/descriptions.js";
import { DETAILS } from "../../model/focus.js";
import { captionIn, drawCaption, SpokenCaption } from "./caption.js";

const SHOWN = 200;

/** @implements {Part} */
export class Narration {
  /** The caption changes in the same frame as the stage. */
  everyMs = 0;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.list = byId("log-lines", HTMLOListElement);
    this.caption = byId("caption", HTMLElement);
    /** What the page says before anything has happened. */
    this.start = this.caption.textContent ?? "";
    this.spoken = new SpokenCaption(this.caption);
    /** The messages in the list. @type {LogLine[]} */
    this.shown = [];
    /** The only one in the tab order. Arrow keys move to the others. @type {LogLine | undefined} */
    this.current = undefined;
    this.list.addEventListener("keydown", (event) => this.press(event));
  }

  /** @param {View} view */
  draw(view) {
    if (hasNoRoom()) return;
    const isSandbox = !this.app.mode.lesson && !view.scene.session;
    const suggests = isSandbox && this.app.can("operate") && this.app.can("break");
    const caption = captionIn(view, { start: this.start, suggests });
    drawCaption(this.caption, caption);
    this.spoken.follow(caption, view);
  }

  /** The list is a separate part, because it takes long to draw. @returns {Part} */
  get lines() {
    return {
      draw: ({ timeline, at_us }) => {
        if (isFolded(this.list) || this.app.mode.controls?.has("log") === false) return;
        const notes = timeline.notesBy(at_us, SHOWN);
        const isSame = notes.length === this.shown.length && notes.every((line, i) => line === this.shown[i]);
        if (!isSame) this.drawLines(notes);
      },
    };
  }

  /** @param {LogLine[]} lines */
  drawLines(lines) {
    this.shown = lines;
    if (!this.current || !lines.includes(this.current)) this.current = lines.at(-1);
    const item = (
      /** @type {LogLine} */ line,
    ) => html`<li class=${DETAILS.has(line.note.code) ? "detail" : "main"} data-at-us=${line.at_us}>
      <button class="line" type="button" tabindex=${line === this.current ? 0 : -1}
        @click=${() => this.go(line)}><span class="when">${milliseconds(line.at_us)}</span> <span
        class="line-text">${lineText(this.app.timeline, line)}</span></button></li>`;
    show(
      repeat(lines, (line) => line, item),
      this.list,
    );
  }

  /** Go to a message's moment. @param {LogLine} line */
  go(line) {
    this.current = line;
    this.drawLines(this.shown);
    this.app.playhead.seek(line.at_us);
    this.app.redraw();
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const index = this.current ? this.shown.indexOf(this.current) : -1;
    const next = { ArrowUp: index - 1, ArrowDown: index + 1, Home: 0, End: this.shown.length - 1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    this.current = this.shown[next] ?? this.current;
    this.drawLines(this.shown);
    /** @type {HTMLElement | null} */ (this.list.querySelector("[tabindex='0']"))?.focus();
  }
}
