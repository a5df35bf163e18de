/**
 * Quiz results and streaks, stored only in this browser. A day is a number: days since 1970 on the learner's calendar.
 *
 * @typedef {{ right: number, asked: number }} Tally
 * @typedef {{ lesson: string, right: boolean }} Given the first answer to a question
 *
 * @typedef {object} Results
 * @property {number} version
 * @property {number} taken
 * @property {number} best
 * @property {{ [slug: string]: Tally }} lessons
 * @property {{ last: number, count: number }} [days] the latest series of days with a finished quiz
 * @property {{ seed: number, given: Given[] }[]} [recent] the latest quizzes, the newest first
 */
import { readJson, writeStored } from "../lib/storage.js";
import { isId, isObject, LESSONS_MAX } from "./progress.js";

const KEY = "quorumscope.quiz";
const VERSION = 1;
const QUESTIONS_MAX = 100;
const RECENT_MAX = 30;

/** If the browser blocks storage, results last as long as the page. */
export class QuizRecord {
  /** @param {number} seed @param {number} questions how many the quiz has @param {number} today */
  constructor(seed, questions, today) {
    this.seed = seed;
    this.questions = questions;
    this.today = today;
    /** @type {Results} */
    this.results = storedQuizResults() ?? { version: VERSION, taken: 0, best: 0, lessons: {} };
  }

  /** @param {number} seed */
  answersTo(seed) {
    return this.results.recent?.find((quiz) => quiz.seed === seed)?.given.slice(0, this.questions) ?? [];
  }

  get given() {
    return this.answersTo(this.seed);
  }

  get right() {
    return this.given.filter(({ right }) => right).length;
  }

  /** After each answer, how many were right in a row. */
  get streaks() {
    let streak = 0;
    return this.given.map(({ right }) => (streak = right ? streak + 1 : 0));
  }

  /** Days in a row with a finished quiz. Yesterday's streak lasts until today ends. */
  get days() {
    const { days } = this.results;
    return days && days.last >= this.today - 1 ? days.count : 0;
  }

  /** Store an answer, unless the question already has one. @param {number} number from 1 @param {Given} answer */
  answer(number, answer) {
    const before = this.given;
    // Another tab may have answered, too.
    this.results = storedQuizResults() ?? this.results;
    if (number <= Math.max(before.length, this.given.length)) return;
    const others = this.results.recent?.filter(({ seed }) => seed !== this.seed) ?? [];
    this.results.recent = [{ seed: this.seed, given: [...before, answer] }, ...others].slice(0, RECENT_MAX);
    if (number === this.questions) this.#finish();
    writeStored(KEY, JSON.stringify(this.results));
  }

  #finish() {
    const { results, today } = this;
    for (const { lesson, right } of this.given) {
      const before = results.lessons[lesson] ?? { right: 0, asked: 0 };
      results.lessons[lesson] = { right: before.right + Number(right), asked: before.asked + 1 };
    }
    results.taken += 1;
    results.best = Math.max(results.best, this.right);
    if (today > (results.days?.last ?? 0)) results.days = { last: today, count: this.days + 1 };
  }
}

/** Return the results of all quizzes. @returns {Results | null} */
export function storedQuizResults() {
  const data = readJson(KEY);
  return isResults(data) ? data : null;
}

/** Import results from a file, if they include more quizzes than this browser's. @param {unknown} imported */
export function importQuizResults(imported) {
  const here = storedQuizResults();
  if (isResults(imported) && imported.taken > (here?.taken ?? 0))
    writeStored(KEY, JSON.stringify({ ...imported, best: Math.max(imported.best, here?.best ?? 0) }));
}

export function resetQuizResults() {
  writeStored(KEY, null);
}

/** @param {any} data @returns {data is Results} */
function isResults(data) {
  if (data?.version !== VERSION || !isObject(data.lessons)) return false;
  const { taken, best, days = { last: 0, count: 0 }, recent = [] } = data;
  const tallies = Object.entries(data.lessons);
  return (
    [taken, best, days?.last, days?.count].every(isCount) &&
    Array.isArray(recent) &&
    recent.every((quiz) => isGiven(quiz?.given)) &&
    tallies.length <= LESSONS_MAX &&
    tallies.every(([slug, tally]) => isId(slug) && isCount(tally?.right) && isCount(tally?.asked))
  );
}

/** @param {any} data @returns {data is Given[]} */
function isGiven(data) {
  return (
    Array.isArray(data) &&
    data.length <= QUESTIONS_MAX &&
    data.every((one) => isId(one?.lesson) && typeof one?.right === "boolean")
  );
}

/** @param {unknown} value */
function isCount(value) {
  return Number.isInteger(value) && Number(value) >= 0;
}
