/**
 * The coach on the page. It reports events to coach.js, carries out its commands, and shows its state: it highlights
 * the current task's control, and answers mistakes.
 *
 * @import { App, Part } from "../app.js"
 * @import { Command as CoachCommand, Event } from "./coach.js"
 * @import { Course } from "./course.js"
 * @import { Facts } from "./facts.js"
 * @import { Command } from "./moves.js"
 * @typedef {() => Promise<any>} Send
 */
import { byId, setText, toast } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { isOperation } from "../model/operations.js";
import { activityOf, START, transition } from "./coach.js";
import { factsOf } from "./facts.js";
import { controlsOf, Hands } from "./hands.js";
import { changesOf, isRepeatable, labelOf, matches } from "./moves.js";
import { Puzzle } from "./puzzle.js";
import { Turns } from "./turns.js";

/** Another tab or an assistant may have been faster. */
const ALREADY = new Set(["already_running", "already_paused"]);

/** @implements {Part} */
export class CoachView {
  everyMs = 0;
  state = START;
  /** What the button does, in words. */
  label = "";
  /** What the last event "changed" was about. @type {unknown[]} */
  seen = [];

  /** @param {App} app @param {Course} course @param {() => boolean} leads whether this page controls its room */
  constructor(app, course, leads) {
    this.app = app;
    this.course = course;
    this.leads = leads;
    this.button = byId("lesson-do", HTMLButtonElement);
    this.detour = byId("lesson-detour", HTMLElement);
    this.status = byId("lesson-status", HTMLElement);
    this.answers = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("#prose [data-near]")]);
    this.puzzle = new Puzzle(app, course);
    this.hands = new Hands(app, course);
    this.turns = new Turns(app, () => this.draw());
    app.lessonControls = () => (leads() ? this.hands : null);
    app.actions.supervise = (command, send) => this.enqueue(changesOf(command, app.run.timeline), send);
    // The second click of a double click would do the next task.
    this.button.addEventListener("click", ({ detail }) => detail < 2 && this.press());
    course.onChange(() => this.draw());
  }

  /** @returns {Facts} */
  get facts() {
    return factsOf(this, this.state.sent);
  }

  /** Report an event, and return the answer to its "send", if any. @param {Event} event @param {Send} [send] */
  async dispatch(event, send) {
    const { state, commands } = transition(this.state, { ...event, facts: this.facts });
    this.state = state;
    const requests = commands.map(async (command) => {
      const answer = await this.carryOut(command, send);
      if ("id" in command) void this.dispatch({ type: "answered", id: command.id, answer });
      return answer;
    });
    this.draw();
    return (await Promise.all(requests))[commands.findIndex(({ type }) => type === "send")];
  }

  /** @param {CoachCommand} command @param {Send} [send] sends what the learner has just done */
  async carryOut(command, send) {
    const { app, course } = this;
    const { type } = command;
    if (type === "send") return send?.();
    if (type === "run" || type === "pause") return app.connection.call("command", { command: { type } }, ALREADY);
    if (type === "count") return this.puzzle.usedIn(app.run.room);
    if (type === "begin") {
      app.leave();
      this.turns.clear();
      const answer = await app.connection.begin({ slug: course.slug, step: course.step.id, show: command.show });
      const wait_s = command.isNeeded && answer?.error?.retry_s;
      return wait_s ? new Promise((done) => setTimeout(done, wait_s * 1000, answer)) : answer;
    }
    if (type === "forget_room") course.forgetRoom();
    if (type === "announce_start") this.status.textContent = t("lesson.begun");
    if (type === "announce_script") this.status.textContent = t("lesson.shown");
    // On a phone, a node's card would cover the next task.
    if (type === "close_card" && app.selection.is("node", command.node) && !app.introduced?.has("inspector"))
      byId("inspector-close", HTMLElement).click();
  }

  /** The learner has opened a step. @param {number} from the step that they came from */
  enter(from) {
    const isFromPuzzle = this.course.steps[from]?.kind === "puzzle";
    const isForward = this.course.place > from;
    this.turns.clear();
    void this.dispatch({ type: "entered", isForward, isFromPuzzle });
  }

  move() {
    const { app, course, turns } = this;
    const { timeline, comparison, room } = app.run;
    const { running, stops_left } = app.playhead.pace;
    turns.move();
    const ofRun = [timeline, timeline.size, comparison?.size, running, stops_left, turns.isOver];
    const now = [...ofRun, course.place, app.classroom?.classView?.mode, app.joined];
    const isSame = now.every((one, i) => one === this.seen[i]);
    if (isSame || this.state.phase.name === "beginning" || room !== app.joined?.room) return;
    this.seen = now;
    const isHeld = activityOf(this.state) === "holding" || course.step.stopped || this.facts.isAtStop;
    course.holdsTime = !running && (course.holdsTime || isHeld);
    void this.dispatch({ type: "changed" });
  }

  /**
   * Let a command wait until the one before it has finished, so that the result doesn't depend on fast clicks.
   * @param {Command} command @param {Send} send
   */
  enqueue(command, send) {
    if (!this.leads() || this.refusal(command)) return this.supervise(command, send);
    return this.turns.take([command], () => this.supervise(command, send));
  }

  /** Send a command unless it would spoil the step. @param {Command} command @param {Send} send */
  async supervise(command, send) {
    const refusal = this.refusal(command);
    if (refusal) {
      toast(refusal);
      return null;
    }
    // Students who share a cluster have no button and can't start over.
    if (!this.leads()) return send();
    // In a branch, a puzzle's actions would be undone, but still count.
    if (this.course.step.kind === "puzzle") this.app.playhead.goLive();
    const isExpected = this.app.playhead.isLive && this.facts.movesLeft.flat().some((one) => matches(command, one));
    return this.dispatch({ type: "acted", command, isExpected }, send);
  }

  /** Return why the learner can't use a command now, or "". @param {Command} command */
  refusal(command) {
    const { step, isWaiting } = this.course;
    const { phase, sent } = this.state;
    if (step.kind === "puzzle" && phase.name === "counting") return t("puzzle.busy");
    if (step.kind === "puzzle") return this.puzzle.refusal(command, sent.length + this.turns.queued.length);
    if (isWaiting && this.leads()) return t("lesson.watch_first");
    const isStop = step.kind === "predict" ? step.stopped : step.stops && !this.facts.task;
    return isStop && !this.app.playhead.pace.running ? t("lesson.stopped") : "";
  }

  /** Return what the button does: send a move, start over, or nothing. @param {Facts} facts */
  offer({ step, task, movesLeft: [move], isBusy, isOver, hasWorkload, nearMiss }) {
    const { phase, hasStrayed } = this.state;
    const activity = activityOf(this.state);
    if (activity === "showing" || phase.name === "beginning" || !task || this.turns.queued.length > 0) return "wait";
    if (step.kind === "puzzle") return (isBusy || hasWorkload) && !nearMiss ? "wait" : "again";
    if (move) return isBusy && move.some(isRepeatable) && !hasWorkload && activity !== "holding" ? "wait" : move;
    if (isBusy || !(isOver || hasStrayed)) return "wait";
    // All moves are made, and the task is still open.
    const last = step.moves[task]?.at(-1);
    return last?.every(isRepeatable) ? last : hasStrayed ? "again" : "wait";
  }

  press() {
    const { app } = this;
    const offer = this.offer(this.facts);
    const send = (/** @type {Command} */ command) => this.supervise(command, () => app.actions.deliver(command));
    app.playhead.goLive();
    if (offer === "again") void this.dispatch({ type: "restarted", show: false });
    else if (offer !== "wait" && this.button.getAttribute("aria-disabled") !== "true") {
      this.button.setAttribute("aria-disabled", "true");
      void this.turns.take(offer, async () => (await Promise.all(offer.map(send))).at(-1));
    }
  }

  /** Return the answer to a mistake that the lesson has no text for. @param {Facts} facts */
  remark({ step: { moves, kind, tasks }, task, isBusy, movesLeft }) {
    const last = this.state.sent.at(-1);
    if (this.state.wasReset && !last) return t("lesson.reset");
    if (!task || !last || !this.state.hasStrayed || kind === "puzzle") return "";
    const isFor = (/** @type {string} */ one) => moves[one]?.flat().some((expected) => matches(last.command, expected));
    const move = labelOf([last.command]);
    if (last.task !== task) return !last.isAsked && isFor(task) ? t("lesson.was_early", { move }) : "";
    if (isFor(task)) return isBusy || movesLeft.length > 0 ? "" : t("lesson.stuck");
    return t(tasks.slice(tasks.indexOf(task)).some(isFor) ? "lesson.too_early" : "lesson.other_move", { move });
  }

  draw() {
    const { course, facts, state } = this;
    const { step, nearMiss } = facts;
    const isShowing = activityOf(state) === "showing";
    const mayAct = facts.leads && !("id" in state.phase);
    const used = course.isWatching ? [] : isShowing ? step.solution : state.sent.map(({ command }) => command);
    if (step.kind === "puzzle" && state.phase.name !== "beginning") this.puzzle.credit(isShowing);
    // Until the last action is in the room's log, an assignment would be handed in without it.
    const isBusy = !this.turns.isSettled || (facts.hasWorkload ? !nearMiss : facts.isActive);
    if (step.kind === "puzzle") this.puzzle.show(used, this.turns.queued, mayAct, isBusy);
    else this.puzzle.ending.show(false, false);
    this.showOffer(facts, mayAct);
    for (const answer of this.answers) this.reveal(answer, answer.dataset.near === nearMiss);
    const remark = nearMiss ? "" : this.remark(facts);
    if (remark !== this.detour.textContent) this.detour.hidden = true;
    setText(this.detour, remark);
    this.reveal(this.detour, remark !== "");
  }

  /** Highlight the next move's control, or offer the move as a button. @param {Facts} facts @param {boolean} mayAct */
  showOffer(facts, mayAct) {
    const { button } = this;
    const { step, task, movesLeft, leads } = facts;
    const offer = this.offer(facts);
    const isOpen = leads && !this.course.isDone && step.tasks.length > 0;
    const isOffered = isOpen && (step.kind !== "puzzle" || this.state.sent.length >= step.actions);
    if (!isOffered && document.activeElement === button)
      byId(step.kind === "puzzle" ? "lesson-on" : "lesson-next", HTMLElement).focus({ preventScroll: true });
    const move = isOffered && Array.isArray(offer) ? offer : [];
    const isAtHand = move.length > 0 && move.every((command) => controlsOf(command).length > 0);
    const targets = move.filter((command, i) => i === 0 || !isOperation(command.type));
    this.hands.show({ task, movesLeft, targets, leads, mayAct });
    this.label =
      offer === "wait" ? this.waitingText(facts) : offer === "again" ? t("lesson.try_again") : labelOf(offer);
    button.hidden = !isOffered;
    button.setAttribute("aria-disabled", String(offer === "wait"));
    button.classList.toggle("primary", offer !== "wait" && !isAtHand);
    button.title = isAtHand ? this.label : "";
    setText(button, isAtHand ? t("lesson.show") : this.label);
  }

  /** Say what the learner is waiting for. @param {Facts} facts */
  waitingText({ task = "", hasWorkload }) {
    const { count = 0, needed = 0 } = this.app.run.timeline.at("goal", task, Infinity) ?? {};
    const [next] = this.turns.queued;
    if (next) return t("lesson.queued", { move: labelOf([next]) });
    return needed > 1 && hasWorkload ? t("lesson.counting", { done: count, needed }) : t("lesson.watch");
  }

  /** @param {HTMLElement} answer @param {boolean} isShown */
  reveal(answer, isShown) {
    const isNew = isShown && answer.hidden;
    answer.hidden = !isShown;
    if (!isNew) return;
    this.status.textContent = answer.textContent;
    if (this.state.sent.length > 0) answer.scrollIntoView({ block: "nearest" });
  }
}
