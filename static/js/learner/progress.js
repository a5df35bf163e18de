/**
 * A page's view of the progress in lessons and checks.
 *
 * @import { WorkKind } from "./work.js"
 * @import { LessonProgress } from "./work_records.js"
 */
import { WORK } from "./work.js";
import { timeAfter } from "./work_records.js";

export class Progress {
  /** @param {WorkKind<LessonProgress> | null} stored null: it's no one's own, and ends with the page */
  constructor(stored) {
    this.stored = stored;
    /** In the order in which the learner last worked on them. @type {Map<string, LessonProgress>} */
    this.lessons = new Map();
    this.read();
  }

  static load() {
    return new Progress(WORK.lessons);
  }

  /** @param {string} slug @returns {Readonly<LessonProgress>} */
  lesson(slug) {
    return (
      this.lessons.get(slug) ?? {
        step: "",
        reached: 0,
        room: null,
        answers: {},
        hints: {},
        done: [],
        finished: false,
        watched: false,
        saved_ms: 0,
      }
    );
  }

  /** @param {string} slug @param {(known: Readonly<LessonProgress>) => Partial<LessonProgress>} change */
  change(slug, change) {
    // Another tab may have changed the progress.
    this.read();
    const known = this.lesson(slug);
    const latest = [...this.lessons.values()].at(-1);
    const changed = { ...known, ...change(known), saved_ms: timeAfter(latest?.saved_ms) };
    this.lessons.delete(slug);
    this.lessons.set(slug, changed);
    this.stored?.change(slug, () => changed);
  }

  read() {
    if (!this.stored) return;
    this.lessons = new Map([...this.stored.all()].sort(([, a], [, b]) => a.saved_ms - b.saved_ms));
  }
}
