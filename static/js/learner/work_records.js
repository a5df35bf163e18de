/**
 * The records that a learner's work consists of. Each `parse` function returns a record in today's form, or undefined
 * if it's damaged. The storage and the progress file go through the same ones.
 *
 * `saved_ms` is when a record last changed. Version 4.0 didn't store that, so its records have 0 or less.
 *
 * @typedef {object} LessonProgress progress in a lesson, or in a chapter's check
 * @property {string} step the current step; "" before the first visit
 * @property {number} reached the furthest step, counted from 0
 * @property {string | null} room the learner's cluster
 * @property {Record<string, string>} answers choices, by step. course/check.js and course/shifts.js have their own
 * @property {Record<string, number>} hints how many hints were shown, by step
 * @property {string[]} done all tasks that were ever completed
 * @property {boolean} finished whether the learner completed the last step
 * @property {boolean} watched whether they saw the puzzle's solution before that
 * @property {number} saved_ms
 *
 * @typedef {object} IncidentProgress
 * @property {string[]} choices the answers to its questions so far, in their order
 * @property {number} round how often the learner has started over
 * @property {boolean} finished whether they have ever answered all questions
 * @property {number} saved_ms
 *
 * @typedef {{ number: number, lines: string[], runs_drill: boolean, isRetry: boolean, saved_ms: number }} TicketDraft
 *   what the learner has entered in the latest ticket of a shift
 *
 * @typedef {{ code: string, saved_ms: number }} CodeVersion
 * @typedef {object} ExerciseCode
 * @property {string} title that of a teacher's own exercise, or ""
 * @property {CodeVersion | null} draft the code in the editor; null: it was never edited
 * @property {CodeVersion | null} passed the last code that passed all checks
 * @property {CodeVersion[]} earlier code that other code has replaced, the newest first
 *
 * @typedef {{ title: string, opened_ms: number }} ListedSandbox
 */
import { date_ms } from "../lib/date.js";

/** More than real progress can have. */
const ENTRIES_MAX = 200;
const STEPS_MAX = 100;
export const ID = /^[a-z0-9][a-z0-9-]{0,63}$/;
const ROOM = /^[\w-]{1,64}$/;

/** Return the time for a change. It's later than the last one, even if that came from a faster clock. */
export const timeAfter = (last_ms = 0) => Math.max(date_ms(), last_ms + 1);

/** @param {any} record @returns {LessonProgress | undefined} */
export function parseLesson(record) {
  const { step, reached, room, answers, hints = {}, done, finished, watched, saved_ms = 0 } = record ?? {};
  const isValid =
    (step === "" || isId(step)) &&
    isCount(reached) &&
    (room === null || (isText(room) && ROOM.test(room))) &&
    isTable(answers, isId) &&
    isTable(hints, isCount) &&
    isList(done, isId) &&
    done.length <= ENTRIES_MAX &&
    typeof finished === "boolean" &&
    isTime(saved_ms);
  if (!isValid) return undefined;
  return { step, reached, room, answers, hints, done, finished, watched: watched === true, saved_ms };
}

/** A challenge's best score. Lower is better. @param {unknown} score @returns {number | undefined} */
export function parseScore(score) {
  return typeof score === "number" && score >= 0 && score < Infinity ? score : undefined;
}

/** @param {any} record @returns {IncidentProgress | undefined} */
export function parseIncident(record) {
  const { choices, round, finished, saved_ms } = record ?? {};
  const isValid = isList(choices, isText) && Number.isInteger(round) && typeof finished === "boolean";
  return isValid && isTime(saved_ms) ? { choices, round, finished, saved_ms } : undefined;
}

/** @param {any} record @returns {TicketDraft | undefined} */
export function parseTicketDraft(record) {
  const { number, lines, runs_drill, isRetry, saved_ms = 0 } = record ?? {};
  if (!Number.isInteger(number) || !isList(lines, isText) || !isTime(saved_ms)) return undefined;
  return { number, lines, runs_drill: runs_drill === true, isRetry: isRetry === true, saved_ms };
}

/** @param {any} record @returns {ExerciseCode | undefined} */
export function parseCode(record) {
  const { title, draft, passed, earlier } = record ?? {};
  const isVersion = (/** @type {any} */ version) => isText(version?.code) && isTime(version.saved_ms);
  const isValid =
    isText(title) &&
    (draft === null || isVersion(draft)) &&
    (passed === null || isVersion(passed)) &&
    isList(earlier, isVersion);
  if (!isValid) return undefined;
  const trimmed = (/** @type {CodeVersion} */ { code, saved_ms }) => ({ code, saved_ms });
  return { title, draft: draft && trimmed(draft), passed: passed && trimmed(passed), earlier: earlier.map(trimmed) };
}

/** @param {any} record @returns {ListedSandbox | undefined} */
export function parseSandbox(record) {
  const opened_ms = record?.opened_ms ?? 0;
  return isText(record?.title) && isTime(opened_ms) ? { title: record.title, opened_ms } : undefined;
}

/** Return each code once, with its latest time, and the newest first. @param {CodeVersion[]} versions */
export function newestFirst(versions) {
  const oldestFirst = versions.toSorted((a, b) => a.saved_ms - b.saved_ms || (a.code < b.code ? -1 : 1));
  const lastPlaces = new Map(oldestFirst.map(({ code }, place) => [code, place]));
  return oldestFirst.filter(({ code }, place) => lastPlaces.get(code) === place).reverse();
}

/** @param {unknown} thing @returns {thing is Record<string, any>} */
export function isObject(thing) {
  return typeof thing === "object" && thing !== null && !Array.isArray(thing);
}

/** @param {unknown} table @param {(value: unknown) => boolean} isGood */
function isTable(table, isGood) {
  if (!isObject(table)) return false;
  const entries = Object.entries(table);
  return entries.length <= ENTRIES_MAX && entries.every(([name, value]) => isId(name) && isGood(value));
}

/** @param {unknown} list @param {(value: unknown) => boolean} isGood */
const isList = (list, isGood) => Array.isArray(list) && list.every(isGood);

/** @param {unknown} value */
const isText = (value) => typeof value === "string";

/** @param {unknown} value */
const isId = (value) => isText(value) && ID.test(value);

/** @param {unknown} value */
const isCount = (value) => Number.isInteger(value) && Number(value) >= 0 && Number(value) < STEPS_MAX;

/** @param {unknown} value */
const isTime = (value) => typeof value === "number" && !Number.isNaN(new Date(value).getTime());
