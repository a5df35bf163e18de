/**
 * The narration: a list of all messages so far, the caption, and announcements for screen readers.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Caption } from "../../model/caption.js"
 * @import { LogLine, Timeline } from "../../model/timeline.js"
 */
import { html, repeat } from "lit";
import { byId, isFolded } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { hasNoRoom } from "../../lib/theme.js";
import { milliseconds } from "../../lib/words.js";
import { captionText } from "../../model/caption.js";
import { lineText } from "../../model/descriptions.js";
import { DETAILS } from "../../model/focus.js";
import { captionIn, drawCaption } from "./caption.js";

const SHOWN = 200;
/** Shortest time between two announcements while time runs, in wall-clock time. */
const PAUSE_MS = 1500;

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
    this.announcements = new Announcements(app);
    /** The messages in the list. @type {LogLine[]} */
    this.shown = [];
    /** The only one in the tab order. Arrow keys move to the others. @type {LogLine | undefined} */
    this.current = undefined;
    this.list.addEventListener("keydown", (event) => this.press(event));
  }

  /** @param {View} view */
  draw(view) {
    if (hasNoRoom()) return;
    const suggests = !this.app.boot.lesson && this.app.can("operate") && this.app.can("break");
    const caption = captionIn(view, { start: this.start, suggests });
    drawCaption(this.caption, caption);
    this.announcements.add(caption, view);
  }

  /** The list is a separate part, because it takes long to draw. @returns {Part} */
  get lines() {
    return {
      draw: ({ timeline, at_us }) => {
        if (isFolded(this.list) || this.app.introduced?.has("log") === false) return;
        const notes = timeline.notesBy(at_us, SHOWN);
        const isSame = notes.length === this.shown.length && notes.every((line, i) => line === this.shown[i]);
        if (!isSame) this.drawLines(notes);
      },
    };
  }

  move() {
    this.announcements.announce();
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

/** Announce the caption, but not faster than people can listen. */
class Announcements {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.status = byId("narration-status", HTMLElement);
    /** @type {Timeline | null} */
    this.timeline = null;
    /** The text of the last caption handled. */
    this.handled = "";
    /** The latest caption, after a stale read that must not get lost. @type {Caption[]} */
    this.waiting = [];
    this.announced_ms = -Infinity;
  }

  /** @param {Caption} caption @param {View} view */
  add(caption, { timeline, isMoving }) {
    const text = captionText(caption);
    const stale = this.waiting.findLast(({ staleRead }) => staleRead && staleRead !== caption.staleRead);
    // The first caption of a run isn't news.
    if (timeline === this.timeline && text !== this.handled) this.waiting = stale ? [stale, caption] : [caption];
    this.timeline = timeline;
    this.handled = text;
    if (!isMoving) this.announced_ms = -Infinity;
  }

  announce() {
    const wall_ms = this.app.playhead.wall_ms();
    if (!this.waiting.length) return;
    const wait_ms = this.announced_ms + PAUSE_MS - wall_ms;
    if (wait_ms > 0) return this.app.loop.requestIn(wait_ms);
    this.announced_ms = wall_ms;
    this.status.textContent = this.waiting.map(captionText).join(" ");
    this.waiting = [];
  }
}
