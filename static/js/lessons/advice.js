/**
 * What to do next for a goal, from wherever the learner is. Pure.
 *
 * @import { LessonStep } from "../app.js"
 * @import { SentCommand } from "./facts.js"
 * @import { GoalPath } from "./maps.js"
 * @import { LessonCommand } from "./moves.js"
 *
 * @typedef {{ type: "move", command: LessonCommand }
 *   | { type: "undo", command: LessonCommand, isDeadEnd: boolean }
 *   | { type: "wait" | "restart" | "closest" }} Advice undo: go back to before this command. Unless it's a dead end,
 *   there may be a path that we don't know; restart: there's nothing to undo; closest: the closest try has been made
 *
 * @typedef {object} Position
 * @property {LessonStep} step
 * @property {SentCommand[]} sent the learner's moves in the step
 * @property {boolean} isSettled whether they've had all their effects
 * @property {boolean} isOver whether nothing more will happen without a move, not even by a timer or a workload
 * @property {boolean} hasMetTasks
 * @property {LessonCommand[]} [shown] a student's moves, if the class is watching those
 * @property {((at_us?: number) => GoalPath | null) | null} pathFrom looks a moment up on the step's map; null: it has none
 */
import { matches } from "./moves.js";

/** @param {Position} position @returns {Advice} */
export function adviceFor({ step, sent, isSettled, isOver, hasMetTasks, shown, pathFrom }) {
  if (!isSettled) return { type: "wait" };
  if (hasMetTasks) return { type: "closest" };
  if (shown && step.impossible.length > 0) return adviceByScript(shown, sent) ?? { type: "closest" };
  if (shown || !pathFrom) return adviceByScript(shown ?? step.solution, sent) ?? { type: isOver ? "restart" : "wait" };

  const fits = (/** @type {GoalPath | null} */ path, /** @type {number} */ used) =>
    path !== null && path.distance < Infinity && (step.actions === 0 || used + path.distance <= step.actions);
  const path = pathFrom();
  if (fits(path, sent.length)) return path?.moves[0] ? { type: "move", command: path.moves[0] } : { type: "wait" };

  const hadPath = (/** @type {SentCommand} */ { at_us = Infinity }, /** @type {number} */ used) =>
    fits(pathFrom(at_us - 1), used);
  const wrongTurn = sent.findLast(hadPath) ?? sent[0];
  return wrongTurn ? { type: "undo", command: wrongTurn.command, isDeadEnd: path !== null } : { type: "restart" };
}

/**
 * Lead back to a known solution, and along it. null: all its moves are made.
 * @param {LessonCommand[]} solution @param {SentCommand[]} sent @returns {Advice | null}
 */
function adviceByScript(solution, sent) {
  const wrongTurn = sent.find(({ command }, i) => !solution[i] || !matches(command, solution[i]));
  if (wrongTurn) return { type: "undo", command: wrongTurn.command, isDeadEnd: false };
  const command = solution[sent.length];
  return command ? { type: "move", command } : null;
}
