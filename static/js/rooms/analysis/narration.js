/**
 * The narration: a list of all messages so far, a caption with the latest important one, and announcements for screen
 * readers.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Line, Timeline } from "../../model/timeline.js"
 */
import { html, repeat } from "lit";
import { byId, createElement, isFolded } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { milliseconds, t } from "../../lib/words.js";
import { lineText, staleReadIn } from "../../model/descriptions.js";
import { isRushing } from "../../model/scene.js";
import { sideNames } from "./comparison_titles.js";

const SHOWN = 200;
/** Shortest time between two announcements while time runs, in wall-clock time. */
const PAUSE_MS = 1500;
/**
 * Details between an operation's start and its outcome. They're smaller in the list, and not in the caption or
 * announcements.
 */
const DETAILS = new Set([
  "ack",
  "late_ack",
  "stale",
  "reply",
  "reply_empty",
  "reply_siblings",
  "late_reply",
  "refused",
  "repaired",
  "requests",
  "coordinator_answers",
  "gossip_asks",
  "gossip_refused",
  "gossip_same",
]);
/** An activity holds messages only to put its answers in order. */
const REPLAY_DETAILS = new Set([...DETAILS, "held", "released", "duplicated"].filter((code) => code !== "stale"));

/** Return the latest messages, without details. @param {View} view @param {App} [app] */
export function importantLines({ timeline, at_us }, app) {
  const details = app?.classroom?.classView?.activity ? REPLAY_DETAILS : DETAILS;
  return timeline.notesBy(at_us, SHOWN).filter(({ note }) => !details.has(note.code));
}

/** Return the message for the caption. @param {Timeline} timeline @param {Line[]} important */
export function headline(timeline, important) {
  const latest = important.at(-1);
  // The repairs that follow a stale read don't replace its result.
  return (
    important.findLast(
      (one) => one.note.facts.operation === latest?.note.facts.operation && staleReadIn(timeline, one),
    ) ?? latest
  );
}

/** @implements {Part} */
export class Narration {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.list = byId("log-lines", HTMLOListElement);
    this.caption = byId("caption", HTMLElement);
    /** The caption before anything has happened. */
    this.start = location.hash === "#guarantees" ? t("guarantees.start") : (this.caption.textContent ?? "");
    /** The stale read that the caption is about. */
    this.stale = "";
    this.why = createElement("button", "why-button");
    this.why.textContent = t("why.title");
    this.why.addEventListener("click", () => app.explain(this.stale));
    this.announcements = new Announcements(app);
    /** The messages in the list. @type {Line[]} */
    this.shown = [];
    /** The only one in the tab order. Arrow keys move to the others. @type {Line | undefined} */
    this.current = undefined;
    this.list.addEventListener("keydown", (event) => this.press(event));
  }

  /** @param {View} view */
  draw(view) {
    const { timeline, isMoving } = view;
    const important = importantLines(view, this.app);
    const line = headline(timeline, important);
    this.stale = line && !isRushing(view) ? staleReadIn(timeline, line) : "";
    const sentence = line && lineText(timeline, line);
    // The caption spans both clusters of a comparison.
    const text =
      sentence && view.other
        ? t("stage.in_first", { side: sideNames(view)[0] ?? "", sentence })
        : (sentence ?? this.start);
    if (this.caption.firstChild?.textContent !== text || this.why.isConnected !== Boolean(this.stale)) {
      this.caption.replaceChildren(text, ...(this.stale ? [" ", this.why] : []));
    }
    this.announcements.add(timeline, important, isMoving);
  }

  /** The list is a separate part, because it takes long to draw. @returns {Part} */
  get lines() {
    return {
      draw: ({ timeline, at_us }) => {
        if (isFolded(this.list) || this.app.introduced?.has("log") === false) return;
        const notes = timeline.notesBy(at_us, SHOWN);
        if (notes.length !== this.shown.length || notes.some((line, place) => line !== this.shown[place]))
          this.drawLines(notes);
      },
    };
  }

  move() {
    this.announcements.announce();
  }

  /** @param {Line[]} lines */
  drawLines(lines) {
    this.shown = lines;
    if (!this.current || !lines.includes(this.current)) this.current = lines.at(-1);
    const item = (
      /** @type {Line} */ line,
    ) => html`<li class=${DETAILS.has(line.note.code) ? "detail" : "main"} data-at-us=${line.at_us}>
      <button class="line" type="button" tabindex=${line === this.current ? 0 : -1}
        @click=${() => this.go(line)}><span class="when">${milliseconds(line.at_us)}</span> <span
        class="line-text">${lineText(this.app.timeline, line)}</span></button></li>`;
    show(
      repeat(lines, (line) => line, item),
      this.list,
    );
  }

  /** Go to a message's moment. @param {Line} line */
  go(line) {
    this.current = line;
    this.drawLines(this.shown);
    this.app.playhead.seek(line.at_us);
    this.app.redraw();
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const place = this.current ? this.shown.indexOf(this.current) : -1;
    const next = { ArrowUp: place - 1, ArrowDown: place + 1, Home: 0, End: this.shown.length - 1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    this.current = this.shown[next] ?? this.current;
    this.drawLines(this.shown);
    /** @type {HTMLElement | null} */ (this.list.querySelector("[tabindex='0']"))?.focus();
  }
}

/** Announce important messages, but not faster than people can listen. */
class Announcements {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.status = byId("narration-status", HTMLElement);
    /** @type {Timeline | null} */
    this.timeline = null;
    /** The last message handled. @type {Line | undefined} */
    this.handled = undefined;
    /** Messages to announce. @type {Line[]} */
    this.waiting = [];
    this.announced_ms = -Infinity;
  }

  /** @param {Timeline} timeline @param {Line[]} important @param {boolean} isMoving */
  add(timeline, important, isMoving) {
    const last = important.at(-1);
    const known = timeline === this.timeline;
    this.timeline = timeline;
    if (last === this.handled) return;
    const place = this.handled ? important.lastIndexOf(this.handled) : -1;
    const isNew = known && (place >= 0 || this.handled === undefined);
    // The user went back or far ahead. Announce only the current message, and only if time is paused.
    const lines = isNew ? important.slice(place + 1) : known && !isMoving && last ? [last] : [];
    this.handled = last;
    this.waiting.push(...lines);
    if (!isMoving) this.announced_ms = -Infinity;
  }

  announce() {
    const { timeline } = this;
    const last = this.waiting.at(-1);
    if (!last || !timeline) return;
    const wall_ms = this.app.playhead.wall_ms();
    if (wall_ms - this.announced_ms < PAUSE_MS) return;
    this.announced_ms = wall_ms;
    const stale = this.waiting.findLast((line) => staleReadIn(timeline, line)) ?? last;
    const text = [...new Set([stale, last])].map((line) => lineText(timeline, line)).join(" ");
    const skipped = this.waiting.length - (stale === last ? 1 : 2);
    this.status.textContent = skipped ? t("log.skipped", { text }, skipped) : text;
    this.waiting = [];
  }
}
