/**
 * What a teacher needs while standing in front of the class: the plan, the notes, the time, and one button for whatever
 * comes next.
 *
 * @import { App, Part } from "../app.js"
 * @import { AgendaItem, ClassCommand, ClassView } from "../protocol.js"
 * @import { Classroom } from "./classroom.js"
 * @import { TaughtLesson } from "./lesson_teaching.js"
 *
 * @typedef {{ label: string, go: (() => unknown) | null }} Move a button; go null: wait
 */
import { html, nothing, render } from "lit";
import { byId, tell } from "../lib/dom.js";
import { say } from "../lib/words.js";
import { hasModifier, isBusy, usedBy } from "../panel/keys.js";
import { isInOtherLesson } from "./classroom.js";
import { PollCard } from "./poll_asking.js";
import { PollDialog } from "./poll_dialog.js";
import { markPicture } from "./poll_steps.js";

const MINUTE_MS = 60_000;
/** A presenter's remote sends Page Down and Page Up. @type {Record<string, "next" | "back">} */
const KEYS = { " ": "next", ArrowRight: "next", PageDown: "next", PageUp: "back" };

/** @implements {Part} */
export class Lecture {
  /** @param {App} app @param {Classroom} classroom @param {TaughtLesson | null} lesson */
  constructor(app, classroom, lesson) {
    this.app = app;
    this.classroom = classroom;
    this.lesson = lesson;
    this.poll = new PollCard(app, classroom);
    new PollDialog(app, classroom);
    this.buttons = { back: byId("lecture-back", HTMLElement), next: byId("lecture-next", HTMLElement), other: byId("lecture-other", HTMLElement) };
    this.isGoing = false;
    this.minute = 0;
    /** The item that the list has scrolled to. */
    this.listed = -1;
    /** The button that has the focus only because it was clicked. Space must not press it again. @type {Element | null} */
    this.clicked = null;
    for (const name of /** @type {const} */ (["back", "next", "other"])) this.buttons[name].addEventListener("click", ({ detail }) => void (detail > 1 || this.press(name)));
    byId("agenda-again", HTMLElement).addEventListener("click", ({ detail }) => void (detail > 1 || classroom.do({ type: "item", place: classroom.seen?.item?.place ?? 0, again: true })));
    addEventListener("pointerdown", ({ target }) => (this.clicked = target instanceof Element ? target.closest("button") : null), true);
    document.addEventListener("keydown", (event) => this.key(event), true);
    classroom.on(["class", "agenda", "entered"], () => this.show());
  }

  /** @param {KeyboardEvent} event */
  key(event) {
    const { key, target } = event;
    if (key === "Tab") this.clicked = null;
    if (hasModifier(event) || event.shiftKey || isBusy(target)) return;
    const name = KEYS[key];
    const isInPicture = key === "ArrowRight" && target instanceof Element && target.closest(".world, .time") !== null;
    const isFree = key.startsWith("Page") || target === this.clicked || !(usedBy(target, key) || isInPicture);
    if (key === "q") byId("poll-ask", HTMLElement).click();
    // If nothing comes next, these keys control time, as in the sandbox.
    else if (!name || !isFree || !this.moves.next) return;
    else if (!event.repeat) void this.press(name);
    event.preventDefault();
  }

  /** @param {"back" | "next" | "other"} name */
  async press(name) {
    if (this.isGoing) return;
    this.isGoing = true;
    await this.moves[name]?.go?.();
    this.isGoing = false;
  }

  get moves() {
    const { seen } = this.classroom;
    if (!seen || seen.ended) return {};
    if (isInOtherLesson(this.app, this.classroom)) return { next: { label: say("lecture.loading"), go: null } };
    const [next, other] = this.forward(seen);
    // One slip of a finger must not end a vote or an activity.
    const isBusy = seen.activity || (seen.poll && !seen.poll.tally);
    return { next, other, back: isBusy ? undefined : (this.lesson?.back ?? this.toItem((seen.item?.place ?? 0) - 1)) };
  }

  /** Return what comes next, and an alternative. @param {ClassView} seen @returns {(Move | undefined)[]} */
  forward({ poll, activity, item, stage }) {
    const { app, classroom, lesson } = this;
    const kind = classroom.agenda[item?.place ?? -1]?.kind;
    if (poll) {
      const moves = this.poll.moves(poll);
      // A lesson finds the answer in its next steps.
      const step = poll.slug === null ? undefined : lesson?.next;
      if (step && poll.phase === "results") return [{ ...step, label: say("polls.next.run") }, moves[1]];
      if (step && poll.phase === "closed" && !lesson?.hasProved(poll.step)) return [step, moves.at(-1)];
      if (moves.length) return moves;
      if (!step && kind !== "question") return [this.command(say("polls.put_away"), { type: "put_away" })];
    }
    if (activity && (activity.next !== "end" || kind !== "activity")) {
      const advance = this.command(say(`activity.next.${activity.phase === "intro" ? "first" : activity.next}`), { type: "activity_next" });
      return activity.seconds_left === null ? [advance] : [{ label: say("activity.answering"), go: null }, advance];
    }
    if (lesson?.next) return [lesson.next];
    const end = item && classroom.seat?.role === "owner" ? { label: say("classroom.end"), go: () => byId("class-end", HTMLElement).click() } : undefined;
    const onward = this.toItem((item?.place ?? -1) + 1) ?? end;
    if (lesson?.puzzle) return [lesson.puzzle, onward];
    const { playhead } = app;
    if (activity?.replay != null && playhead.pace.running && playhead.limit_us !== Infinity) return [{ label: say("lesson.watch"), go: null }, onward];
    const isPaused = kind === "cluster" && app.run.room === stage && !playhead.pace.running;
    return isPaused ? [{ label: say("lecture.run"), go: () => app.connection.command({ type: "run" }) }, onward] : [onward];
  }

  /** @param {number} place */
  toItem(place) {
    const item = this.classroom.agenda[place];
    return item && this.command(say(place ? "lecture.next" : "lecture.start", { title: item.title }), { type: "item", place });
  }

  /** @param {string} label @param {ClassCommand} command @returns {Move} */
  command(label, command) {
    return { label, go: () => this.classroom.do(command) };
  }

  draw() {
    this.poll.draw();
    markPicture(this.classroom.seen?.poll);
  }

  move() {
    this.poll.move();
    const { moves, buttons } = this;
    tell(byId("lecture-label", HTMLElement), moves.next?.label ?? say("lecture.idle"));
    tell(buttons.other, moves.other?.label ?? "");
    if (!moves.other && document.activeElement === buttons.other) buttons.next.focus();
    buttons.other.toggleAttribute("hidden", !moves.other);
    for (const name of /** @type {const} */ (["back", "next"])) {
      const isOff = String(!moves[name]?.go);
      if (buttons[name].getAttribute("aria-disabled") !== isOff) buttons[name].setAttribute("aria-disabled", isOff);
    }
    if (Math.floor(this.classroom.now_ms() / MINUTE_MS) !== this.minute) this.showTime();
  }

  show() {
    const { seen, agenda } = this.classroom;
    const current = seen?.item?.place ?? -1;
    byId("lecture-bar", HTMLElement).hidden = seen?.ended === true;
    byId("agenda", HTMLElement).hidden = !agenda.length || seen?.ended === true;
    byId("agenda-again", HTMLElement).hidden = current < 0;
    const row = (/** @type {AgendaItem} */ { kind, title, minutes }, /** @type {number} */ place) => html`<li>
      <button type="button" title=${title} aria-current=${place === current ? "step" : nothing} @click=${this.toItem(place)?.go}>
        <strong>${title}</strong> <span>${place < current ? "✓" : minutes ? say("plan.minutes", { minutes }) : say(`plan.kind.${kind}`)}</span>
      </button>
    </li>`;
    const list = byId("agenda-items", HTMLElement);
    render(agenda.map(row), list);
    if (current !== this.listed && agenda.length) {
      this.listed = current;
      list.scrollTop = list.querySelectorAll("li")[current - 1]?.offsetTop ?? 0;
    }
    const notes = agenda[current]?.notes ?? (agenda.length ? say("lecture.welcome") : "");
    byId("lecture-notes", HTMLElement).hidden = !notes || seen?.ended === true;
    tell(byId("lecture-notes-text", HTMLElement), notes);
    markPicture(seen?.poll);
    this.showTime();
    this.move();
  }

  /** Show the time of day, and how far the class is from its plan. */
  showTime() {
    const { seen, agenda } = this.classroom;
    const now_ms = this.classroom.now_ms();
    this.minute = Math.floor(now_ms / MINUTE_MS);
    if (!now_ms) return;
    tell(byId("lecture-clock", HTMLElement), new Date(now_ms).toLocaleTimeString(document.documentElement.lang, { timeStyle: "short" }));
    if (!seen?.item || !agenda.some(({ minutes }) => minutes)) return;
    const { place, began_ms, since_ms } = seen.item;
    const due_ms = (/** @type {number} */ items) => agenda.slice(0, items).reduce((sum, { minutes }) => sum + minutes * MINUTE_MS, began_ms);
    const late = Math.trunc(Math.max(since_ms - due_ms(place), now_ms - due_ms(place + 1)) / MINUTE_MS);
    const pace = byId("lecture-pace", HTMLElement);
    pace.dataset.pace = late > 0 ? "behind" : late < 0 ? "ahead" : "on_time";
    tell(pace, say(`lecture.pace.${pace.dataset.pace}`, { minutes: Math.abs(late) }));
  }
}
