/**
 * Challenges, their texts and best scores, and how an attempt is judged.
 *
 * @import { Handlers } from "../draw/stage_types.js"
 * @import { Timeline } from "../model/timeline.js"
 * @import { Playback } from "../player/playback.js"
 * @import * as Wire from "../wire.js"
 * @import { AttackResult, InjectedFault } from "../wire.js"
 *
 * @typedef {Wire.BuildChallenge["best"]} Design
 * @typedef {NonNullable<Wire.SearchSpace["operations"]>[number]} PlannedOperation
 * @typedef {Wire.SearchSpace & { operations: readonly PlannedOperation[] }} PlannedSpace
 * @typedef {Omit<Wire.BreakChallenge, "best" | "space"> & { space: PlannedSpace, best?: readonly InjectedFault[],
 *   par?: number, needs_delay?: boolean, title?: string, story?: string }} BreakChallenge
 *   a teacher's challenge has its own texts, and an empty slug
 * @typedef {Omit<Wire.BuildChallenge, "best"> & { best?: Design, par?: number }} BuildChallenge
 * @typedef {BreakChallenge | BuildChallenge} Challenge in a class, it has the best score (`par`) instead of the `best` solution
 * @typedef {readonly InjectedFault[] | Design} Solution
 * @typedef {AttackResult | Wire.DesignResult} AttemptResult
 *
 * @typedef {{ whose: "yours" | "shared" | "best", solution: Solution, result: AttemptResult }} Attempt
 *
 * @typedef {object} Board the rules and controls of one kind of challenge. It reports each result to `BoardHost.finish`
 * @property {Handlers} handlers its controls on the stage
 * @property {() => Promise<void>} start begins an attempt
 * @property {() => unknown} playOn continues the attempt from the slider's end
 * @property {() => unknown} submit ends the attempt
 * @property {boolean} canUndo
 * @property {() => Promise<void>} undo takes back the last move
 * @property {(solution: any, result: any) => Promise<void>} replay takes over a solution, and plays its run
 * @property {() => void} [move] called in every frame
 * @property {(timeline: Timeline) => number[]} moveTimes returns the times of the slider's dots
 * @property {string} scoreLabel
 * @property {string} submitLabel
 * @property {() => unknown} story returns a text or a template, like the next three
 * @property {() => unknown} setup the cluster's settings and what will happen
 * @property {() => unknown} goal
 * @property {() => unknown} controls the moves that aren't on the stage
 * @property {(solution: any, result: any) => string[]} moves a solution in words
 *
 * @typedef {object} BoardHost what a board needs of its game
 * @property {Playback} playback
 * @property {Attempt | null} shown the finished attempt on screen; null: the learner is playing
 * @property {(action: () => unknown) => void} act handles input in order, and then draws
 * @property {(solution: Solution, result: AttemptResult) => void} finish records an attempt, and shows its result
 * @property {() => void} resume hides the result
 * @property {() => void} focusUndo
 * @property {() => void} draw
 */
import { mayRetry } from "../lib/class_requests.js";
import { send } from "../lib/http.js";
import { t, textOr } from "../lib/words.js";

/** The longest time for watching a run to its end. */
const RUN_MS = 8000;

/**
 * Run an attempt, and return its result. Throws an error with a sentence for the learner.
 * @template {Challenge} C
 * @param {C} challenge
 * @param {Solution} solution
 * @returns {Promise<C extends BreakChallenge ? AttackResult : Wire.DesignResult>}
 */
export async function judge(challenge, solution) {
  const answer = await (challenge.kind === "break"
    ? send("challenges/attack", { space: challenge.space, faults: solution })
    : send("challenges/design", { challenge: challenge.slug, design: solution }));
  if (answer.done) return /** @type {any} */ (answer);
  const reason = answer.error?.sentence ?? t("challenges.offline");
  throw mayRetry(answer, Infinity) ? new TemporaryError(reason) : new Error(reason);
}

/** The server is busy or can't be reached, so the same request may work later. */
export class TemporaryError extends Error {}

/**
 * Play from the moment on screen to the end, and mark the operation that decided the attempt.
 * @param {Playback} playback @param {AttemptResult} result @param {() => unknown} [onEnd]
 */
export function playToResult(playback, { walkthrough }, onEnd) {
  const operation = walkthrough.steps.findLast((step) => step.operation)?.operation;
  playback.play({ operation, within_ms: RUN_MS, onEnd });
}

/**
 * @param {Challenge} challenge
 * @param {"title" | "story" | "goal" | "hint" | "takeaway"} part
 * @returns {string} "": it has none
 */
export function textOf(challenge, part) {
  if (challenge.slug || challenge.kind === "build") return textOr(`challenge.${challenge.slug}.${part}`, "");
  const { title = "", story = "", space } = challenge;
  if (part === "title") return String(title);
  if (part === "story") return String(story);
  if (part === "goal") return t(`challenges.goal.${space.guarantee}`);
  return "";
}

/** @param {BuildChallenge} challenge @param {Design} design */
export function priceOf({ prices }, design) {
  return Object.entries(design).reduce((sum, [name, value]) => sum + (new Map(prices[name]).get(value) ?? 0), 0);
}

/** Return the best solution's score: its number of faults, or its price. @param {Challenge} challenge */
export function bestScoreOf(challenge) {
  if (!challenge.best) return Number(challenge.par);
  return challenge.kind === "break" ? challenge.best.length : priceOf(challenge, challenge.best);
}
