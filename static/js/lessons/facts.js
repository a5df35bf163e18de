/**
 * A run's progress in its lesson, as plain values. The coach needs nothing else to decide.
 *
 * @import { App, LessonStep } from "../app.js"
 * @import { Timeline } from "../model/timeline.js"
 * @import { Course } from "./course.js"
 * @import { Command } from "./moves.js"
 * @import { Turns } from "./turns.js"
 * @typedef {{ id: number | null, command: Command, task?: string, isAsked: boolean }} Sent no ID: it's accepted
 * @typedef {ReturnType<typeof factsOf>} Facts
 */
import { isInEffect, matches } from "./moves.js";

/** Return the goals that a learner passes in a step, in order. @param {LessonStep} step */
const goalsOf = ({ awaits, tasks }) => (awaits ? [awaits, ...tasks] : tasks);

/** @param {Timeline} timeline @param {string | null} [goal] */
export const isMet = (timeline, goal) => !!goal && timeline.at("goal", goal, Infinity)?.done_us != null;

/** @param {{ app: App, course: Course, turns: Turns, leads: () => boolean }} page @param {Sent[]} sent */
export function factsOf({ app, course, turns, leads }, sent) {
  const { step, steps } = course;
  const { room, timeline } = app.run;
  const isOpen = (/** @type {string | null} */ goal) => !isMet(timeline, goal);
  // These steps have the same cluster. A puzzle has its own.
  const story = steps.filter(({ kind }) => (kind === "puzzle") === (step.kind === "puzzle"));
  const goals = story.flatMap(goalsOf);
  const lastMet = goals.some(isOpen) ? goals[goals.findIndex(isOpen) - 1] : goals.at(-1);
  const isAtStop = !goalsOf(step).some(isOpen) && story.some(({ stops, tasks }) => stops && tasks.at(-1) === lastMet);
  const task = step.tasks.find(isOpen);
  const tried = sent.filter((one) => one.task === task).map(({ command }) => command);
  const last = tried.at(-1);
  const isLeft = (/** @type {Sent["command"]} */ expected) => {
    const i = tried.findIndex((command) => matches(expected, command));
    if (i >= 0) tried.splice(i, 1);
    return i < 0 && !isInEffect(expected, timeline);
  };
  const movesLeft = (step.moves[task ?? ""] ?? []).map((move) => move.filter(isLeft)).filter((move) => move.length);
  const hasWorkload = timeline.at("workload", "workload", Infinity) !== null;
  const isActive = hasWorkload || timeline.inFlight(timeline.momentBefore(Infinity) ?? 0).length > 0;
  const operation = timeline.operationsBy(Infinity, 1)[0]?.[1];
  const isPending = operation?.outcome === "pending" && operation.client === last?.client && movesLeft.length === 0;
  const { running, stops_left } = app.playhead.pace;
  const nearMisses = step.near.flatMap(({ id, at_least, until }) => {
    const latest = timeline.versions("measure", id).at(-1);
    return task && latest && latest.fields?.count >= at_least && isOpen(until) ? [{ id, at_us: latest.at_us }] : [];
  });
  return {
    room,
    step,
    task,
    movesLeft,
    hasWorkload,
    isActive,
    leads: leads(),
    isOver: turns.isOver,
    isRunning: running,
    stopsLeft: stops_left,
    isInClass: app.classroom !== null,
    isLessonRoom: app.joined?.scenario === `lesson-${course.slug}`,
    lacksGoals: goals.some((goal) => !timeline.at("goal", goal, Infinity)),
    lacksStops: stops_left < story.filter(({ stops, tasks }) => stops && tasks.some(isOpen)).length,
    awaitsResult: step.awaits !== null && isOpen(step.awaits),
    /** Whether what the learner did for the task is still in progress. */
    isBusy: last !== undefined && (isPending || isActive),
    /** Whether the run lacks something from an earlier step. */
    isSkipped: story.slice(0, story.indexOf(step)).some((one) => [...goalsOf(one), ...one.proofs].some(isOpen)),
    /** Whether the run is at the end of a step that stops time. The learner may be rereading another one. */
    isAtStop,
    /** The latest typical mistake that still matters. */
    nearMiss: nearMisses.sort((a, b) => b.at_us - a.at_us)[0]?.id,
  };
}
