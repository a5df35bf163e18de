/**
 * The mode of a page with a lesson.
 *
 * @import { LessonPlan, LessonStep } from "../app.js"
 * @import { LessonControls, LessonMode, Mode, TimeRules } from "../mode.js"
 * @import { Course } from "./course.js"
 *
 * @typedef {{ leads: () => boolean, controls: LessonControls, clock: TimeRules }} Coach see coach_view.js
 */
import { byId } from "../lib/dom.js";
import { PLAIN } from "../mode.js";
import { hiding, withStory } from "../model/picture_mode.js";
import { hasReadBars } from "./figures.js";

export const SETTING = "settings:";
const SHORT_NAMES = new Map([["catch-up", `${SETTING}catch_up_on_restart`]]);
/** The stage on which each cluster of a comparison is. */
const SIDES = /** @type {const} */ ({ first: 0, comparison: 1 });
/** @type {LessonMode} */
const ONLY_WATCHED = { writes: [], controls: null, clock: null };

/** Return what holds in all steps of a lesson. It has no controls yet. @param {LessonPlan} plan @returns {Mode} */
export function planMode({ hides_quorums, has_gossip, prepared_us }) {
  const mode = { ...PLAIN, lesson: ONLY_WATCHED, controls: new Set() };
  return withStory(hiding(mode, { quorums: hides_quorums }), { hasGossip: has_gossip, prepared_us });
}

/**
 * Return a mode that leaves out what a step isn't about, or what would give its answer away.
 * @param {LessonPlan} plan @param {LessonStep} step @param {ParentNode} prose @returns {Mode}
 */
export function stepMode(plan, step, prose) {
  const text = prose.querySelector(`[data-step="${CSS.escape(step.id)}"]`);
  const isPrediction = step.kind === "predict";
  const mode = hiding(planMode(plan), {
    threshold: step.hides_threshold,
    // Only the question after an impossible goal has no proof.
    rule: step.impossible.length > 0 || (isPrediction && !step.proof),
    effect: isPrediction,
    // The strip counts up to the moment on screen. A text that looks back, or has its own bars, counts other requests.
    strip: step.tasks.length === 0 || (text !== null && hasReadBars(text)),
  });
  const side = step.cluster ? SIDES[step.cluster] : null;
  return withStory(mode, { side, bystanders: step.bystanders, excerpt: step.excerpt });
}

/**
 * Return the mode at the learner's place. Each control that a step has introduced stays for all later ones.
 * @param {LessonPlan} plan @param {Course} course @param {Coach} [coach] missing: it hasn't started yet
 * @returns {Mode}
 */
export function courseMode(plan, course, coach) {
  const { steps, step, place, reached } = course;
  const hasOpenGoal = step.is_goal && !course.isDone;
  const hasOpenPrediction = steps.slice(place).some(({ kind }) => kind === "predict");
  return {
    ...hiding(stepMode(plan, step, byId("prose")), { guarantees: hasOpenGoal || hasOpenPrediction }),
    controls: controlsOf(steps.slice(0, reached + 1)),
    lesson: { writes: step.writes, controls: coach?.leads() ? coach.controls : null, clock: coach?.clock ?? null },
  };
}

/** Return the controls that steps introduce. @param {LessonStep[]} steps */
export function controlsOf(steps) {
  const names = steps.flatMap(({ controls }) => controls).map((name) => SHORT_NAMES.get(name) ?? name);
  if (names.some((name) => name.startsWith(SETTING))) names.push("settings");
  return new Set(names);
}
