/**
 * A run's progress in its lesson, as plain values. The coach needs nothing else to decide.
 *
 * @import { App, LessonStep } from "../app.js"
 * @import { Timeline } from "../model/timeline.js"
 * @import { Course } from "./course.js"
 * @import { Maps } from "./maps.js"
 * @import { LessonCommand } from "./moves.js"
 * @import { Turns } from "./turns.js"
 * @typedef {{ app: App, course: Course, turns: Turns, maps: Maps, leads: () => boolean }} Page
 * @typedef {ReturnType<typeof factsOf>} CoachFacts
 *
 * @typedef {object} SentCommand
 * @property {number | null} id null: it's accepted. Then it has `seq` and `at_us`, its place in the room's log
 * @property {LessonCommand} command
 * @property {string} [task] the task that was open
 * @property {boolean} isAsked whether that task asks for it
 * @property {boolean} [isUnchecked] whether that task allows it, but no map said where it leads
 * @property {boolean} startsMove false: it's one move with the command before it
 * @property {boolean} wasHolding whether time was waiting for the rest of a move
 * @property {boolean} [isMidway] whether the learner had paused time while messages were in flight
 * @property {number} [seq]
 * @property {number} [at_us]
 */
import { claimedBefore } from "./course.js";
import { isInEffect, matches } from "./moves.js";

/** Return the goals that a learner passes in a step, in order. @param {LessonStep} step */
const goalsOf = ({ awaits, tasks }) => (awaits ? [awaits, ...tasks] : tasks);

/** Whether a goal is met by a moment. @param {Timeline} timeline @param {string | null} [goal] @param {number} [at_us] */
export const isMet = (timeline, goal, at_us = Infinity) => !!goal && timeline.at("goal", goal, at_us)?.done_us != null;

/**
 * Return a task's moves without the commands that were sent or are already in effect. Each sent command counts once.
 * @param {LessonCommand[][]} moves @param {LessonCommand[]} sentCommands @param {Timeline} timeline
 * @param {number} at_us
 */
function remainingMoves(moves, sentCommands, timeline, at_us) {
  const unmatched = [...sentCommands];
  const isLeft = (/** @type {LessonCommand} */ expected) => {
    const index = unmatched.findIndex((command) => matches(expected, command));
    if (index < 0) return !isInEffect(expected, timeline, at_us);
    unmatched.splice(index, 1);
    return false;
  };
  return moves.map((move) => move.filter(isLeft)).filter((move) => move.length > 0);
}

/**
 * Return the ID of the latest typical mistake that still matters.
 * @param {LessonStep} step @param {Timeline} timeline @param {SentCommand[]} sent @param {boolean} isDeadEnd
 */
function latestNearMiss(step, timeline, sent, isDeadEnd) {
  const isUnlimited = step.kind === "goal" || (step.is_goal && step.takes_any_line);
  if (isUnlimited && sent.length === 0) return undefined;
  // With unlimited tries, a mistake only matters while it lasts, or until the next move. In a dead end, it lasts.
  const since_us = isUnlimited ? (sent.at(isDeadEnd ? 0 : -1)?.at_us ?? Infinity) : -Infinity;
  const mistakes = [];
  for (const { id, at_least, until, together } of step.near) {
    const measure = timeline.versions("measure", id).at(-1);
    const wasMade = measure && measure.fields?.count >= at_least;
    const matters = wasMade && (together || measure.at_us >= since_us) && !isMet(timeline, until);
    if (matters) mistakes.push({ id, at_us: measure.at_us });
  }
  return mistakes.sort((a, b) => b.at_us - a.at_us)[0]?.id;
}

/**
 * Return the moves that a guided task still needs, and the commands that are just as good as the first one.
 * @param {Page} page @param {string} task @param {LessonCommand[]} sentForTask @param {number} at_us
 */
function guidance({ app, course: { step }, turns, maps }, task, sentForTask, at_us) {
  const scripted = step.moves[task] ?? [];
  const types = new Set(scripted.flat().map(({ type }) => type));
  const alternatives = step.allowed.flat().filter(({ type }) => types.has(type));
  const best = alternatives.length > 0 ? (maps.pathFrom(step, at_us)?.moves ?? []) : [];
  if (best.length > 0) return { movesLeft: [best.slice(0, 1)], best, unchecked: [] };
  // The map only knows the cluster at rest, and the script may be about other nodes.
  const awaitsRest = alternatives.length > 0 && maps.has(step) && at_us === Infinity && !turns.isSettled;
  const movesLeft = awaitsRest ? [] : remainingMoves(scripted, sentForTask, app.run.timeline, at_us);
  return { movesLeft, best, unchecked: alternatives };
}

/**
 * Return what leads to the closest try at an impossible goal, if the step waits for that: the next move, "wait", or
 * "script" if the path from this run is unknown.
 * @param {Page} page
 */
function closestTryOf({ app, course, turns, maps }) {
  const claimed = claimedBefore(course.steps, course.place);
  if (!claimed || isMet(app.run.timeline, course.step.awaits)) return null;
  if (maps.isLoading || !turns.isSettled || app.run.waiting) return "wait";
  const path = maps.pathFrom(claimed);
  return path?.distance === 0 ? "wait" : (path?.moves[0] ?? "script");
}

/**
 * @param {Page} page
 * @param {SentCommand[]} sent
 * @param {number} [at_us] the moment that `task` and `movesLeft` are about. All other facts are about the present
 */
export function factsOf(page, sent, at_us = Infinity) {
  const { app, course, turns, maps, leads } = page;
  const { step, steps } = course;
  const { room, timeline, now_us, seq } = app.run;
  const isOpen = (/** @type {string | null} */ goal) => !isMet(timeline, goal);
  // These steps have the same cluster. A puzzle has its own.
  const story = steps.filter(({ kind }) => (kind === "puzzle") === (step.kind === "puzzle"));
  const goals = story.flatMap(goalsOf);
  const lastMet = goals.some(isOpen) ? goals[goals.findIndex(isOpen) - 1] : goals.at(-1);
  const isAtStop = !goalsOf(step).some(isOpen) && story.some(({ stops, tasks }) => stops && tasks.at(-1) === lastMet);
  const place = story.indexOf(step);
  const earlierGoals = story
    .slice(0, place)
    // The closest try at an impossible goal can still be made in the second step after it.
    .filter(({ impossible }, i) => impossible.length === 0 || i + 2 < place)
    .flatMap((earlier) => [...goalsOf(earlier), ...earlier.proofs]);

  const task = [...step.tasks, ...step.impossible].find((goal) => !isMet(timeline, goal, at_us));
  const sentForTask = sent.filter((entry) => entry.task === task).map(({ command }) => command);
  const lastCommand = sentForTask.at(-1);
  const { movesLeft, best, unchecked } = guidance(page, task ?? "", sentForTask, at_us);

  const hasWorkload = timeline.at("workload", "workload", Infinity) !== null;
  const isActive = hasWorkload || timeline.inFlight(timeline.momentBefore(Infinity) ?? 0).length > 0;
  const operation = timeline.operationsBy(Infinity, 1)[0]?.[1];
  const isPending =
    operation?.outcome === "pending" && operation.client === lastCommand?.client && movesLeft.length === 0;
  const { running, stops_left } = app.playhead.pace;
  const stopsAhead = story.filter(({ stops, tasks }) => stops && tasks.some(isOpen)).length;
  const isDeadEnd = step.kind === "goal" && maps.pathFrom(step)?.distance === Infinity;
  const awaitsFirstMove = step.stopped && sent.length === 0 && step.tasks.every(isOpen);
  return {
    room,
    now_us,
    seq,
    step,
    task,
    movesLeft,
    /** The commands that are known to be as good as the next one in `movesLeft`, including that. */
    best,
    /** The commands that the task allows in its place, if no map says where they lead. */
    unchecked,
    closestTry: closestTryOf(page),
    hasWorkload,
    isActive,
    leads: leads(),
    isOver: turns.isOver,
    isRunning: running,
    keepsPause: app.playhead.keepsPause,
    stopsLeft: stops_left,
    isInClass: app.classroom !== null,
    isLessonRoom: app.joined?.scenario === `lesson-${course.slug}`,
    lacksGoals:
      goals.some((goal) => !timeline.at("goal", goal, Infinity)) ||
      story.some(({ numbers }) => numbers.some((number) => !timeline.at("measure", number, Infinity))),
    lacksStops: stops_left < stopsAhead,
    awaitsResult: step.awaits !== null && isOpen(step.awaits),
    /** Whether what the learner did for the task is still in progress. */
    isBusy: lastCommand !== undefined && (isPending || isActive),
    /** Whether the run lacks something from an earlier step. */
    isSkipped: earlierGoals.some(isOpen),
    /** Whether the run is at the end of a step that stops time. The learner may be at a later one. */
    isAtStop,
    /** Whether the step's map says that its goal is out of reach. */
    isDeadEnd,
    /** Whether the room has made its stop, and only a move or a later step may continue time. */
    isHeld: !running && stops_left <= stopsAhead && (isAtStop || awaitsFirstMove),
    nearMiss: task ? latestNearMiss(step, timeline, sent, isDeadEnd) : undefined,
  };
}
