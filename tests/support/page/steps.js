/** Small lessons and runs, written by hand. */
import { Progress } from "../../../static/js/learner/progress.js";
import { Course } from "../../../static/js/lessons/course.js";
import { Timeline } from "../../../static/js/model/timeline.js";

export const crash = (node) => ({ type: "crash", node });
export const READ = { type: "read", client: "A", key: "x" };
export const WRITE = { type: "write", client: "A", key: "x", value: "plum" };

export function stepOf(id, kind, fields) {
  const lists = {
    tasks: [],
    impossible: [],
    choices: [],
    allowed: [],
    solution: [],
    near: [],
    proofs: [],
    numbers: [],
  };
  const flags = {
    is_goal: kind === "goal" || kind === "puzzle",
    is_puzzle: kind === "puzzle",
    stops: false,
    stopped: false,
  };
  return { id, kind, awaits: null, actions: 0, moves: {}, ...lists, ...flags, ...fields };
}

export const courseOf = (steps, progress = new Progress(null)) => new Course({ slug: "quorums", steps }, progress);

/** @param {[kind: string, id: string, fields: object | null, at_us?: number][]} changes in time order */
export const timelineOf = (...changes) =>
  Timeline.of(changes.map(([kind, id, fields, at_us = 0]) => ({ kind, id, fields, at_us })));

/** The changes that say whether a goal is met. */
export const met = (goal, at_us = 0) => ["goal", goal, { done_us: at_us }, at_us];
export const unmet = (goal) => ["goal", goal, { done_us: null }];
