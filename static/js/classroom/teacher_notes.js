/**
 * The teacher's card of notes: those of a lesson's step, with the numbers of the class's run, and what comes next.
 *
 * @import { Part } from "../app.js"
 * @import { Clusters } from "../lessons/figures.js"
 * @import { LessonNotes } from "../wire.js"
 * @import { LiveLesson } from "./lesson.js"
 * @import { Remote } from "./remote.js"
 * @import { TeacherScreen } from "./teacher_screen.js"
 */
import { colorValues, showNumbers } from "../lessons/experiment.js";
import { mayRetry } from "../lib/class_requests.js";
import { byId, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";

/** Delay before notes that didn't arrive are requested again. */
const RETRY_MS = 2000;

/** @implements {Part} */
export class TeacherNotes {
  /** @param {TeacherScreen} screen @param {Remote} remote @param {LiveLesson | null} lesson */
  constructor(screen, remote, lesson) {
    this.screen = screen;
    this.remote = remote;
    this.lesson = lesson;
    this.lines = byId("live-step-notes");
    /** @type {LessonNotes["steps"]} */
    this.steps = {};
    /** The notes on screen, as HTML. */
    this.shown = "";
    screen.listeners.push(() => this.show());
    if (lesson) void this.load(lesson.course.slug);
  }

  /** The page doesn't come with the notes, because anyone can get it. @param {string} slug */
  async load(slug, failures = 0) {
    const answer = await this.screen.requests.ask(`lessons/${slug}`);
    if ("error" in answer) {
      if (mayRetry(answer, failures)) setTimeout(() => this.load(slug, failures + 1), RETRY_MS);
      return;
    }
    this.steps = answer.steps;
    this.show();
  }

  show() {
    const notes = this.steps[this.screen.step?.id ?? ""]?.notes ?? "";
    if (notes !== this.shown) {
      this.shown = notes;
      this.lines.innerHTML = notes;
      this.draw();
    }
    const { upcoming } = this;
    setText(byId("live-upcoming"), upcoming);
    byId("live-notes").hidden = !(notes || upcoming || byId("live-notes-text").textContent);
  }

  /** The next step, or else what follows the item. */
  get upcoming() {
    const { classroom, step, summary } = this.screen;
    const view = classroom.classView;
    if (!view?.item || view.item.is_what_if || !summary) return "";
    const title = step && this.lesson?.card?.titles[this.lesson.course.steps.indexOf(step) + 1];
    if (title) return t("live.next_step", { title });
    const { label, isFinal } = this.remote.onward(view);
    return isFinal ? t("live.nothing_left") : label;
  }

  draw() {
    fillInNotes(this.lines, this.screen.app.run);
  }
}

/**
 * Give notes the numbers of a run. A line waits until all of its numbers are measured.
 * @param {HTMLElement} lines @param {Clusters} run @param {number} [at_us]
 */
export function fillInNotes(lines, run, at_us) {
  showNumbers(lines, run, at_us);
  colorValues(lines.querySelectorAll("q-value"), run.timeline);
  for (const line of lines.children) line.toggleAttribute("hidden", line.querySelector("[data-unmeasured]") !== null);
}
