/**
 * The mistakes that any story can have, so that a lesson needs no text for them. Pure.
 *
 * @import { CoachState } from "./coach.js"
 * @import { CoachFacts } from "./facts.js"
 * @import { LessonCommand } from "./moves.js"
 * @typedef {"too_early" | "was_early" | "other_move" | "stuck"} Detour each has the text `lesson.NAME`
 */
import { matches } from "./moves.js";

/**
 * Return what's wrong with the learner's last move; null: nothing, or it no longer matters.
 * @param {CoachState} state @param {CoachFacts} facts @returns {Detour | null}
 */
export function detourOf({ sent, hasStrayed }, { step, task, isBusy, movesLeft }) {
  const last = sent.at(-1);
  if (!task || !last || !hasStrayed || step.is_goal || last.isUnchecked) return null;
  const isAmong = (/** @type {LessonCommand[][]} */ moves = []) =>
    moves.flat().some((expected) => matches(last.command, expected));

  // An early move that's still in effect, such as a crash, isn't among those that are left.
  if (last.task !== task) return !last.isAsked && isAmong(movesLeft) ? "was_early" : null;
  if (last.isAsked || isAmong(step.moves[task])) return isBusy || movesLeft.length > 0 ? null : "stuck";
  const laterTasks = step.tasks.slice(step.tasks.indexOf(task) + 1);
  return laterTasks.some((later) => isAmong(step.moves[later])) ? "too_early" : "other_move";
}

/**
 * Whether the task is still the way on: the last move was only early, or it's the right one and still in progress.
 * @param {CoachState} state @param {CoachFacts} facts
 */
export function isOnCourse(state, facts) {
  return isDoingTask(state, facts) || detourOf(state, facts) === "too_early";
}

/** Whether the last move is one that the task asks for, and still in progress. @param {CoachState} state @param {CoachFacts} facts */
export const isDoingTask = ({ sent }, { isBusy }) => isBusy && sent.at(-1)?.isAsked === true;

/** Whether a detour's text asks for Undo. After an early move, the task is still the way on. @param {Detour | null} detour */
export const needsUndo = (detour) => detour === "other_move" || detour === "stuck";
