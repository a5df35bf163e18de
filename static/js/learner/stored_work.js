/**
 * The work in this browser that could become a point. A computer can be shared, so none of it may pass to the next
 * student.
 *
 * @typedef {object} SavedSolution
 * @property {string} key
 * @property {object} proof
 * @property {string} name its student's, or "" if no one was signed in
 * @property {string | null} [likelyName] who was expected at this browser then
 * @property {string[]} sentTo the endings of tokens
 */

import { ending } from "../lib/sign_ins.js";
import { readList, readStored, writeStored } from "../lib/storage.js";
import { WORK } from "./work.js";

/** Stores the hand-ins that the server hasn't answered. Each is JSON: its item, its proof, and its token's ending. */
export const WAITING = "quorumscope.hand-ins";
/** Stores the latest solution to each of the site's items, for a class that the learner joins later. */
const SOLUTIONS = "quorumscope.solutions";
/** Stores who was last working here, for when the server no longer says it. */
export const LAST_NAME = "quorumscope.student";

/** @param {string} name @param {string} other */
export const isSameName = (name, other) => name.toLowerCase() === other.toLowerCase();

/** @returns {SavedSolution[]} */
const solutions = () => readList(SOLUTIONS);

/** Return the solutions that were found while no student was signed in. */
export const unclaimed = () => solutions().filter(({ name }) => !name);

/** @param {SavedSolution} solution @param {string} name */
export const isLikelyBy = (solution, name) => isSameName(solution.name || solution.likelyName || name, name);

/** Note who works here from now on. They don't get the rooms of another student. @param {string} name */
export function expectStudent(name) {
  if (!isSameName(readStored(LAST_NAME) ?? name, name)) leaveLessonRooms();
  writeStored(LAST_NAME, name);
}

/** @param {SavedSolution} solution */
export function keepSolution(solution) {
  writeStored(SOLUTIONS, JSON.stringify([...solutions().filter(({ key }) => key !== solution.key), solution]));
}

/**
 * Queue what a student has solved here before they had this token.
 * @param {{ id: string, token: string }} joined @param {string} name
 */
export function adoptSolutions({ id, token }, name) {
  writeStored(LAST_NAME, name);
  for (const solution of solutions()) {
    if (!isSameName(solution.name, name) || solution.sentTo.includes(ending(token))) continue;
    const entry = JSON.stringify([`${id}//${solution.key}`, solution.proof, ending(token)]);
    writeStored(WAITING, JSON.stringify([...readList(WAITING), entry]));
    keepSolution({ ...solution, name, sentTo: [...solution.sentTo, ending(token)] });
  }
}

/** @param {string} name */
export function claimSolutions(name) {
  for (const solution of unclaimed()) keepSolution({ ...solution, name });
}

/** Delete the solutions that a student says aren't theirs, unless they're likely another's. @param {string} name */
export function disclaimSolutions(name) {
  if (!unclaimed().length) return;
  const remaining = solutions().filter((solution) => solution.name || !isLikelyBy(solution, name));
  writeStored(SOLUTIONS, JSON.stringify(remaining));
  leaveLessonRooms();
}

/** A lesson returns to its room, and would hand in a solved puzzle again. */
function leaveLessonRooms() {
  for (const [slug, lesson] of WORK.lessons.all())
    if (lesson.room) WORK.lessons.change(slug, () => ({ ...lesson, room: null }));
}

export function forgetSolutions() {
  writeStored(SOLUTIONS, null);
  writeStored(LAST_NAME, null);
}

/** Return the waiting hand-ins that don't belong to these people. @param {{ token: string }[]} staying */
export function waitingOfOthers(staying) {
  return readList(WAITING).filter((entry) => {
    const [, , author] = JSON.parse(entry);
    return !staying.some(({ token }) => ending(token) === ending(author));
  });
}

/** Delete all that could be handed in, except the work of these people. @param {{ token: string, name: string }[]} staying */
export function forgetWork(staying) {
  const dropped = waitingOfOthers(staying);
  const waiting = readList(WAITING).filter((entry) => !dropped.includes(entry));
  writeStored(WAITING, waiting.length ? JSON.stringify(waiting) : null);
  const theirs = solutions().filter((solution) => staying.some(({ name }) => name && isLikelyBy(solution, name)));
  forgetSolutions();
  for (const solution of theirs) keepSolution(solution);
  leaveLessonRooms();
}
