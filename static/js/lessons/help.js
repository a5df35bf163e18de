/**
 * Help with a step: its written hints one by one, then advice from where the learner is, and the answer to "It can't
 * be done". It can also play a puzzle's solution, or start the step again. Both open a new room, so they work whatever
 * happened in the current one. help_view.js shows it.
 *
 * @import { Advice } from "./advice.js"
 * @import { App } from "../app.js"
 * @import { CoachEvent, CoachState } from "./coach.js"
 * @import { Course } from "./course.js"
 * @import { Maps } from "./maps.js"
 * @typedef {{ app: App, maps: Maps, state: CoachState, advice: Advice, moveCount: number,
 *   worksheets: Pick<import("./worksheets.js").LessonWorksheets, "restart">, draw: () => void,
 *   dispatch: (event: CoachEvent) => Promise<unknown> }} Coach
 * @typedef {"hint" | "claim" | "early_claim" | "right_claim" | "untested_claim"} Request what the learner has pressed a
 *   button for
 * @typedef {Pick<Element, "textContent"> | null} Paragraph
 * @typedef {{ count: number, purpose?: Paragraph, last?: Paragraph }} WrittenHints purpose: says what the closest try
 *   will show; last: follows that try
 */
import { isAssigned } from "../lib/assignment.js";
import { joinSentences, t } from "../lib/words.js";
import { labelOf } from "./moves.js";

export class Help {
  /** What the page answers until the next move, and how many moves there were. @type {{ type: Request, moves: number } | null} */
  request = null;
  /** The step in which the learner has made a move. */
  triedStep = "";
  /** The step that `request` is about. */
  step = "";

  /** @param {Coach} coach @param {Course} course @param {WrittenHints[]} written one per step */
  constructor(coach, course, written) {
    this.coach = coach;
    this.course = course;
    this.written = written;
  }

  /** Whether the step has anything to help with. */
  get isOffered() {
    const { tasks, kind } = this.course.step;
    return (tasks.length > 0 || kind === "example" || kind === "by_hand") && !this.course.isWaiting;
  }

  get offersSolution() {
    return this.course.step.is_puzzle && !isAssigned();
  }

  get offersHint() {
    return this.hasMoreHints && this.isOffered && !this.course.isDone;
  }

  /** A goal never runs out of hints, because advice follows the written ones. */
  get hasMoreHints() {
    return this.course.step.is_goal || this.hasWrittenHintLeft;
  }

  get hasWrittenHintLeft() {
    const { place } = this.course;
    return this.shownIn(place) < this.written[place].count;
  }

  /** Return how many written hints the learner has seen in a step. @param {number} place */
  shownIn(place) {
    const { known, steps } = this.course;
    return known.hints[steps[place].id] ?? 0;
  }

  /** Whether the learner may say that the goal can't be reached. Any move will do: a setting can show it, too. */
  get hasTried() {
    return this.triedStep === this.course.step.id;
  }

  /** The advice that the page may point at. In a puzzle, that's never a move to make. @returns {Advice | null} */
  get advice() {
    if (this.request?.type !== "hint") return null;
    const { advice } = this.coach;
    return advice.type === "move" && this.course.step.kind === "puzzle" ? null : advice;
  }

  /** Answer the learner, until their next move. @param {Request} type */
  ask(type) {
    this.request = { type, moves: this.coach.moveCount };
    this.coach.app.playhead.goLive();
    void this.coach.maps.load();
    this.coach.draw();
  }

  /** Drop a request that's out of date, and note the learner's tries. */
  followMoves() {
    const { coach, course, request } = this;
    const { step } = course;
    if (coach.state.step === step.id && coach.state.sent.length > 0) this.triedStep = step.id;

    // It may take several presses to get back to before a move.
    const isGoingBack = request && coach.moveCount < request.moves && ["undo", "wait"].includes(coach.advice.type);
    if (isGoingBack && coach.advice.type === "undo") request.moves = coach.moveCount;
    const hasMoved = request?.moves !== coach.moveCount && !isGoingBack;
    if (hasMoved || step.id !== this.step || course.isDone) this.request = null;
    this.step = step.id;
  }

  /** The answer to the learner's request; "": there's none. */
  get answer() {
    const request = this.request?.type;
    if (!request) return "";
    if (request !== "hint" && request !== "claim") return t(`advice.${request}`);
    const { advice, state } = this.coach;
    if (advice.type === "wait") return t(state.isPaused ? "lesson.paused" : "advice.wait");
    if (advice.type === "undo") {
      const move = labelOf([advice.command]);
      if (request === "claim") return t(advice.isDeadEnd ? "advice.claim_at_dead_end" : "advice.wrong_claim", { move });
      const hadPath = advice.isDeadEnd && this.course.step.impossible.length === 0;
      return this.withPurpose(t(hadPath ? "advice.dead_end" : "advice.go_back", { move }));
    }
    if (request === "claim") return t("advice.wrong_claim");
    if (advice.type === "closest") return this.written[this.course.place].last?.textContent ?? t("advice.closest");
    if (advice.type !== "move") return t("advice.restart");
    if (this.course.step.kind === "puzzle") return t("advice.on_the_way");
    return this.withPurpose(t("advice.move", { move: labelOf([advice.command]) }));
  }

  /** No move leads to an impossible goal, so its advice first says what the try will show. @param {string} advice */
  withPurpose(advice) {
    const { step, place } = this.course;
    if (step.impossible.length === 0) return advice;
    return joinSentences([this.written[place].purpose?.textContent ?? t("advice.purpose"), advice]);
  }

  /** Give the next written hint, or else advice. */
  hint() {
    if (!this.hasWrittenHintLeft) return this.ask("hint");
    this.request = null;
    this.course.hint();
  }

  /** @param {boolean} showsSolution */
  restart(showsSolution) {
    this.request = null;
    if (this.course.step.worksheet) return this.coach.worksheets.restart(showsSolution);
    return this.coach.dispatch({ type: "restarted", show: showsSolution });
  }
}
