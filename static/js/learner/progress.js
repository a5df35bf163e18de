/**
 * Progress in the lessons. It's stored only in this browser, and can be exported to a file.
 *
 * @typedef {object} LessonProgress progress in one lesson
 * @property {string} step the current step; "" before the first visit
 * @property {number} reached the furthest step, counted from 0
 * @property {string | null} room the learner's cluster
 * @property {{ [step: string]: string }} answers choices, by step
 * @property {{ [step: string]: number }} hints how many hints were shown, by step
 * @property {string[]} done all tasks that were ever completed
 * @property {boolean} finished whether the learner completed the last step
 * @property {boolean} watched whether they saw the puzzle's solution before that
 */
import { PROGRESS, storage } from "../lib/storage.js";

const VERSION = 1;
/** More than real progress can have. A file with more isn't a progress file. */
const LESSONS_MAX = 500;
const ENTRIES_MAX = 200;
const STEPS_MAX = 100;
const ID = /^[a-z0-9][a-z0-9-]{0,63}$/;
const ROOM = /^[\w-]{1,64}$/;

/** The file can't be imported. `code` names the message that says why. */
export class ProgressError extends Error {
  /** @param {"progress.unreadable" | "progress.other_file" | "progress.newer"} code */
  constructor(code) {
    super(code);
    this.code = code;
  }
}

/** If the browser blocks storage, progress lasts as long as the page. */
export class Progress {
  /** @param {Storage | null} storage @param {string} [name] the storage key */
  constructor(storage, name = PROGRESS) {
    this.storage = storage;
    this.name = name;
    /** @type {Map<string, LessonProgress>} */
    this.lessons = new Map();
    this.read();
  }

  /** @param {string} [name] */
  static load(name = PROGRESS) {
    try {
      return new Progress(storage(), name);
    } catch {
      return new Progress(null, name);
    }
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
      }
    );
  }

  /** @param {string} slug @param {(known: Readonly<LessonProgress>) => Partial<LessonProgress>} change */
  change(slug, change) {
    // Another tab may have changed the progress.
    this.read();
    const known = this.lesson(slug);
    const changed = { ...known, ...change(known) };
    // Keep the lessons in the order in which the learner last worked on them.
    this.lessons.delete(slug);
    this.lessons.set(slug, changed);
    this.write();
  }

  /** @param {string} slug */
  reset(slug) {
    this.read();
    this.lessons.delete(slug);
    this.write();
  }

  /** Return all progress, as in a file. */
  all() {
    this.read();
    return { version: VERSION, lessons: Object.fromEntries(this.lessons) };
  }

  /** Import a file. For each lesson, keep whichever progress is further. @param {string} text */
  merge(text) {
    const records = parse(text);
    this.read();
    const merged = new Map(this.lessons);
    for (const [slug, record] of records) merged.set(slug, mergeLesson(this.lesson(slug), record));
    // Store only what can be read again.
    if (!areValidLessons(merged)) throw new ProgressError("progress.other_file");
    this.lessons = merged;
    this.write();
  }

  read() {
    if (!this.storage) return;
    try {
      const text = this.storage.getItem(this.name);
      // A sign-out in another tab may have deleted it.
      this.lessons = text ? parse(text) : new Map();
    } catch {
      // Start over if the stored progress can't be read.
    }
  }

  write() {
    try {
      this.storage?.setItem(this.name, JSON.stringify({ version: VERSION, lessons: Object.fromEntries(this.lessons) }));
    } catch {
      // The storage is full or blocked. Progress lasts as long as the page.
      this.storage = null;
    }
  }
}

/**
 * Merge two records of a lesson. In a conflict, the one that's further wins.
 *  @param {LessonProgress} local  @param {LessonProgress} imported  @returns {LessonProgress}
 */
function mergeLesson(local, imported) {
  const isImportAhead = imported.finished === local.finished ? imported.reached > local.reached : imported.finished;
  const [ahead, behind] = isImportAhead ? [imported, local] : [local, imported];
  return {
    ...ahead,
    answers: { ...behind.answers, ...ahead.answers },
    hints: { ...behind.hints, ...ahead.hints },
    done: [...new Set([...ahead.done, ...behind.done])].slice(0, ENTRIES_MAX),
  };
}

/** Throws ProgressError. @param {string} text @returns {Map<string, LessonProgress>} */
function parse(text) {
  /** @type {any} */
  let data;
  try {
    data = JSON.parse(text);
  } catch {
    throw new ProgressError("progress.unreadable");
  }
  if (!isObject(data) || !Number.isInteger(data.version) || !isObject(data.lessons))
    throw new ProgressError("progress.other_file");
  if (data.version > VERSION) throw new ProgressError("progress.newer");
  const lessons = new Map(Object.entries(data.lessons));
  if (data.version < 1 || !areValidLessons(lessons)) throw new ProgressError("progress.other_file");
  return new Map(
    [...lessons].map(([slug, { step, reached, room, answers, hints = {}, done, finished, watched }]) => [
      slug,
      { step, reached, room, answers, hints, done, finished, watched: watched === true },
    ]),
  );
}

/** @param {Map<string, unknown>} lessons */
function areValidLessons(lessons) {
  return lessons.size <= LESSONS_MAX && [...lessons].every(([slug, record]) => ID.test(slug) && isValidLesson(record));
}

/** @param {any} record */
function isValidLesson(record) {
  if (!isObject(record)) return false;
  const { step, reached, room, answers, hints = {}, done, finished } = record;
  return (
    (step === "" || isId(step)) &&
    isCount(reached) &&
    (room === null || (typeof room === "string" && ROOM.test(room))) &&
    isTable(answers, isId) &&
    isTable(hints, isCount) &&
    Array.isArray(done) &&
    done.length <= ENTRIES_MAX &&
    done.every(isId) &&
    typeof finished === "boolean"
  );
}

/** @param {any} table @param {(value: unknown) => boolean} isGood */
function isTable(table, isGood) {
  if (!isObject(table)) return false;
  const entries = Object.entries(table);
  return entries.length <= ENTRIES_MAX && entries.every(([name, value]) => isId(name) && isGood(value));
}

/** @param {unknown} thing */
function isObject(thing) {
  return typeof thing === "object" && thing !== null && !Array.isArray(thing);
}

/** @param {unknown} value */
function isId(value) {
  return typeof value === "string" && ID.test(value);
}

/** @param {unknown} value */
function isCount(value) {
  return Number.isInteger(value) && Number(value) >= 0 && Number(value) < STEPS_MAX;
}
