/**
 * The learner's moves in the current step, and where each step began. The tab stores them, so that Undo and Back still
 * work after a reload.
 *
 * @import { CoachState } from "./coach.js"
 * @typedef {Pick<CoachState, "phase" | "room" | "step" | "began_us" | "sent" | "starts" | "isPaused" | "hasStrayed">} Attempt
 */
import { readJson, writeStored } from "../lib/storage.js";

/** Each lesson has its own, because a class can visit another one, and come back. @param {string} name */
const attemptKey = (name) => `quorumscope.attempt.lesson.${name}`;
/** The story outlasts an attempt, which ends when the puzzle is solved. @param {string} name */
const storyKey = (name) => `quorumscope.story.${name}`;

/**
 * Return the tab's attempt at a step; null: it has none.
 * @param {string} name the lesson's @param {string} step @returns {Attempt | null}
 */
export function loadAttempt(name, step) {
  const stored = readJson(attemptKey(name), true);
  return stored?.attempt?.step === step ? stored.attempt : null;
}

/** @param {string} name @param {CoachState | null} state null: there's nothing to return to @param {boolean} [keepsPause] */
export function storeAttempt(name, state, keepsPause = false) {
  const hasAttempt = state && (state.sent.length > 0 || state.starts.length > 0 || state.isPaused);
  writeStored(attemptKey(name), hasAttempt ? JSON.stringify({ keepsPause, attempt: attemptOf(state) }) : null, true);
}

/** Return true if the learner had asked for the pause of the stored attempt. @param {string} name */
export const hasLastingPause = (name) => readJson(attemptKey(name), true)?.keepsPause === true;

/** Return the run that the learner has left for a lesson's puzzle. @param {string} name @returns {CoachState["story"]} */
export const loadStory = (name) => readJson(storyKey(name), true) ?? null;

/** @param {string} name @param {CoachState["story"]} story */
export function storeStory(name, story) {
  writeStored(storyKey(name), story && JSON.stringify(story), true);
}

/** Leave out the requests in progress, because a new page gets no answers to them. @param {CoachState} state @returns {Attempt} */
function attemptOf({ phase, room, step, began_us, sent, starts, isPaused, hasStrayed }) {
  return {
    phase: { name: phase.name === "holding" ? "holding" : "unchecked" },
    room,
    step,
    began_us,
    sent: sent.filter(({ id }) => id === null),
    starts,
    isPaused,
    hasStrayed,
  };
}
