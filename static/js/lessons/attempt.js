/**
 * The learner's moves in the current step, and where each step began. The tab stores them, so that Undo and Back still
 * work after a reload.
 *
 * @import { CoachState } from "./coach.js"
 * @typedef {Pick<CoachState, "phase" | "room" | "step" | "began_us" | "sent" | "starts" | "isPaused" | "hasStrayed">} Attempt
 */
import { readJson, writeStored } from "../lib/storage.js";

const KEY = "quorumscope.attempt";
/** The story outlasts an attempt, which ends when the puzzle is solved. */
const STORY_KEY = "quorumscope.story";

/**
 * Return the tab's attempt at a step; null: it has none.
 * @param {string} slug @param {string} step @returns {Attempt | null}
 */
export function loadAttempt(slug, step) {
  const stored = readJson(KEY, true);
  return stored?.slug === slug && stored.attempt?.step === step ? stored.attempt : null;
}

/** @param {string} slug @param {CoachState | null} state null: there's nothing to return to @param {boolean} [keepsPause] */
export function storeAttempt(slug, state, keepsPause = false) {
  const hasAttempt = state && (state.sent.length > 0 || state.starts.length > 0 || state.isPaused);
  writeStored(KEY, hasAttempt ? JSON.stringify({ slug, keepsPause, attempt: attemptOf(state) }) : null, true);
}

/** Return true if the learner had asked for the pause of the stored attempt. */
export const hasLastingPause = () => readJson(KEY, true)?.keepsPause === true;

/** Return the run that the learner has left for a lesson's puzzle. @param {string} slug @returns {CoachState["story"]} */
export function loadStory(slug) {
  const stored = readJson(STORY_KEY, true);
  return stored?.slug === slug ? stored.story : null;
}

/** @param {string} slug @param {CoachState["story"]} story */
export function storeStory(slug, story) {
  writeStored(STORY_KEY, story && JSON.stringify({ slug, story }), true);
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
