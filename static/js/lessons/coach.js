/**
 * Keeps a learner's cluster and the lesson's text together. It highlights the current task's control, answers mistakes,
 * and stops time before a prediction. After a detour, the next step gets the scripts' cluster, so its text is still
 * true.
 *
 * `_Player` in webapp/lessons/lesson.py checks lessons by the same rules.
 *
 * @import { App, LessonStep, Part } from "../app.js"
 * @import { Course } from "./course.js"
 * @import { Command } from "./moves.js"
 */
import { byId, setText, toast } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { isOperation } from "../model/operations.js";
import { controlsOf, Hands } from "./hands.js";
import { changesOf, isInEffect, isRepeatable, labelOf, matches } from "./moves.js";
import { Puzzle } from "./puzzle.js";
import { hasSpread, Turns } from "./turns.js";

/** Another tab or an assistant may have been faster. */
const ALREADY = new Set(["already_running", "already_paused"]);

/** Return the goals that a learner passes in a step, in order. @param {LessonStep} step */
function goalsOf({ awaits, tasks }) {
  return awaits ? [awaits, ...tasks] : tasks;
}

/** @implements {Part} */
export class Coach {
  everyMs = 0;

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
    this.hands = new Hands(this);
    /** The commands whose controls are highlighted. @type {Command[]} */
    this.targets = [];
    /** What the button does, in words. */
    this.label = "";
    /** What the stage's controls depended on when they were last drawn. */
    this.offered = "";
    /** Whether time waits for the learner to finish a move of several operations. */
    this.isHolding = false;
    this.turns = new Turns(app, () => this.show());
    /**
     * The commands of this step in this room, and the task that was open.
     * @type {{ command: Command, task?: string, isAsked: boolean }[]}
     */
    this.sent = [];
    /** Whether the room has had a command that the lesson didn't ask for. */
    this.hasStrayed = false;
    /** Whether the step began with a new room because of that. */
    this.wasReset = false;
    /** Whether the step's script is playing. */
    this.isShowing = false;
    /** The latest request for a new room, until it has led to one. @type {{ isNeeded: boolean } | null} */
    this.beginning = null;
    this.hasCheckedRoom = false;
    /** The room for which `sent` has all of a puzzle's actions, unless they're still being counted. */
    this.counted = "";
    this.isCounting = false;
    /** The room and step in which the page last stopped or continued time. */
    this.paced = "";
    /** The room in which the page has stopped time, until it lets it continue. */
    this.stoppedRoom = "";
    /** The room in which the page is about to stop time, once the messages have spread out. */
    this.stoppingRoom = "";
    /** @type {unknown[]} */
    this.last_drawn = [];
    app.lessonControls = () => (leads() ? this.hands : null);
    app.actions.supervise = (command, send) => this.enqueue(changesOf(command, this.timeline), send);
    // The second click of a double click would do the next task.
    this.button.addEventListener("click", ({ detail }) => detail < 2 && this.press());
    course.onChange(() => this.show());
  }

  get timeline() {
    return this.app.run.timeline;
  }

  /** @param {string | null} goal */
  isMet(goal) {
    return goal !== null && this.timeline.at("goal", goal, Infinity)?.done_us != null;
  }

  /** Whether the learner can act in the room that's on screen. */
  get mayAct() {
    return this.leads() && this.app.held === null && !this.beginning && !this.isCounting;
  }

  /** The step's first open task. */
  get task() {
    return this.course.step.tasks.find((task) => !this.isMet(task));
  }

  get hasWorkload() {
    return this.timeline.at("workload", "workload", Infinity) !== null;
  }

  get isInFlight() {
    return this.timeline.inFlight(this.timeline.momentBefore(Infinity) ?? 0).length > 0;
  }

  /** Whether nothing more will happen without a command. */
  get isOver() {
    // On a slow connection, a frame can be overdue for another reason.
    return this.app.playhead.isResting && this.turns.isSettled;
  }

  /** The steps that have the same cluster as this one. A puzzle has its own. */
  get story() {
    const { step, steps } = this.course;
    return steps.filter(({ kind }) => (kind === "puzzle") === (step.kind === "puzzle"));
  }

  /** Whether the run lacks something from an earlier step. */
  get isSkipped() {
    const { story } = this;
    return story
      .slice(0, story.indexOf(this.course.step))
      .some((step) => [...goalsOf(step), ...step.proofs].some((goal) => !this.isMet(goal)));
  }

  /** Whether the run is at the end of a step that stops time. The learner may be rereading another one. */
  get isAtStop() {
    const { story } = this;
    const goals = story.flatMap(goalsOf);
    const open = goals.findIndex((goal) => !this.isMet(goal));
    const last = open < 0 ? goals.at(-1) : goals[open - 1];
    return (
      goalsOf(this.course.step).every((goal) => this.isMet(goal)) &&
      story.some(({ stops, tasks }) => stops && tasks.at(-1) === last)
    );
  }

  /** Whether the comparison cluster is still working on the step. Stopping now would cut its numbers short. */
  get isComparisonBehind() {
    const goal = this.app.run.comparison?.at("goal", this.course.step.tasks.at(-1) ?? "", Infinity);
    return this.hasWorkload && goal?.done_us === null && goal.count > 0;
  }

  // Rooms and time

  /** The learner has opened a step. @param {number} from the step that they came from */
  enter(from) {
    const { steps, step, place } = this.course;
    // On a slow connection, time may have stopped too late.
    const isGivenAway = this.isMet(steps[place + 1]?.awaits ?? null) && !this.course.isLocked(place);
    const isPuzzle = [step, steps[from]].some((one) => one?.kind === "puzzle");
    const isPlaying = this.isShowing && steps[from]?.tasks.some((task) => !this.isMet(task));
    const isOff = place > from && (this.isSkipped || isGivenAway || this.hasStrayed);
    const isReset = this.leads() && isOff && this.hasStrayed && !isPuzzle;
    Object.assign(this, { sent: [], isShowing: false, isHolding: false, paced: "" });
    this.turns.clear();
    if (this.leads() && (isOff || isPuzzle || isPlaying || this.beginning)) void this.begin(false, true);
    this.wasReset = isReset;
    this.show();
  }

  /**
   * Start a room at the beginning of the step.
   * @param {boolean} show whether to play the step automatically
   * @param {boolean} [isNeeded] whether the step can't work in the current room. Then try again after a rate limit
   */
  async begin(show, isNeeded = this.beginning?.isNeeded ?? false) {
    const { app, course } = this;
    app.leave();
    this.turns.clear();
    this.wasReset = false;
    const request = { isNeeded };
    this.beginning = request;
    const answer = await app.connection.begin({ slug: course.slug, step: course.step.id, show });
    const wait_s = isNeeded && answer?.error?.retry_s;
    if (wait_s) await new Promise((done) => setTimeout(done, wait_s * 1000));
    if (request !== this.beginning) return;
    this.beginning = null;
    if (wait_s && this.leads()) void this.begin(show, true);
    if (answer?.error) return this.show();
    Object.assign(this, {
      sent: [],
      counted: answer?.room ?? "",
      hasStrayed: false,
      isHolding: false,
      isShowing: show && answer !== null,
    });
    // After a reload, the page would offer the commands that the script is about to send.
    if (show) course.forgetRoom();
    if (answer) this.status.textContent = show ? t("lesson.shown") : t("lesson.begun");
    this.show();
  }

  /** Stop or continue time, but only once in a row: after that, the learner decides. @param {"run" | "pause"} type */
  pace(type) {
    this.stoppingRoom = "";
    const paced = `${this.app.run.room} ${this.course.place} ${type}`;
    if (paced === this.paced || !this.leads()) return;
    this.paced = paced;
    this.stoppedRoom = type === "pause" ? this.app.run.room : "";
    void this.app.connection.call("command", { command: { type } }, ALREADY).then((answer) => {
      // Try again after reconnecting.
      if (!answer) this.paced = "";
    });
  }

  /** The stage has just drawn its controls. */
  draw() {
    this.show();
  }

  move() {
    const { app, course, timeline } = this;
    const { step, place } = course;
    const mode = app.classroom?.classView?.mode;
    const { running } = app.playhead.pace;
    this.turns.move();
    const isSpread = this.hasWorkload || hasSpread(timeline, app.playhead.present());
    const now = [
      timeline,
      timeline.size,
      app.run.comparison?.size,
      running,
      place,
      mode,
      app.joined,
      app.held,
      this.isOver,
      isSpread,
    ];
    if (this.beginning || app.run.room !== app.joined?.room || now.every((one, i) => one === this.last_drawn[i]))
      return;
    this.last_drawn = now;
    if (!this.hasCheckedRoom && this.leads() && app.joined.scenario === `lesson-${course.slug}`) {
      // A saved room may be from before the lesson was edited, or from a tab at an earlier step.
      this.hasCheckedRoom = true;
      if (this.isSkipped || this.story.flatMap(goalsOf).some((goal) => !timeline.at("goal", goal, Infinity)))
        return void this.begin(false, true);
    }
    if (step.kind === "puzzle" && app.classroom && this.leads() && this.counted !== app.run.room)
      void this.countActions();
    const stops = this.isAtStop && !this.isComparisonBehind;
    if (stops) {
      if (isSpread) this.pace("pause");
      else this.stoppingRoom = app.run.room;
    } else if (step.awaits && !this.isMet(step.awaits)) {
      // If time has stopped too late, the result may never come.
      if (this.isOver && this.leads()) return void this.begin(false, true);
      this.pace("run");
    } else if (step.stopped) {
      // Students who work together can't start the clock.
      if (this.task && mode === "together") this.pace("run");
      // The learner has pressed Next just before time stopped.
      else if (isSpread && this.stoppingRoom === app.run.room) this.pace("pause");
    } else if (this.stoppedRoom === app.run.room && !this.isHolding) {
      // Time has stopped so late that the result had already come.
      this.pace("run");
    }
    course.holdsTime = !running && (course.holdsTime || this.isHolding || stops || step.stopped);
    this.show();
  }

  // Commands

  /** In a class, a puzzle continues after a reload and on another device, so get its actions from the room's log. */
  async countActions() {
    const room = this.app.run.room;
    this.counted = room;
    this.isCounting = true;
    const used = await this.puzzle.usedIn(room);
    this.isCounting = false;
    if (room !== this.counted || this.course.step.kind !== "puzzle") return;
    if (used) this.sent = used.map(({ command }) => ({ command, task: this.task, isAsked: false }));
    else if (this.leads()) void this.begin(false, true);
    this.show();
  }

  /**
   * Let a command wait until the one before it has finished, so that the result doesn't depend on fast clicks.
   * @param {Command} command
   * @param {() => Promise<any>} send
   */
  enqueue(command, send) {
    if (!this.leads() || this.refusal(command)) return this.supervise(command, send);
    return this.turns.take([command], () => this.supervise(command, send));
  }

  /**
   * Send a command unless it would spoil the step, and note what it means.
   * @param {Command} command
   * @param {() => Promise<any>} send
   */
  async supervise(command, send) {
    const { app, course, task } = this;
    const { step } = course;
    const refusal = this.refusal(command);
    if (refusal) {
      toast(refusal);
      return null;
    }
    // Students who share a cluster have no button and can't start over.
    if (!this.leads()) return send();
    // In a branch, a puzzle's actions would be undone, but still count.
    if (step.kind === "puzzle") app.playhead.goLive();
    const isAsked =
      app.playhead.isLive && !this.isShowing && this.movesLeft.flat().some((expected) => matches(command, expected));
    const isFirst = this.sent.length === 0;
    const entry = { command, task, isAsked };
    // Time waits while the learner starts operations that happen at the same moment.
    const wasHolding = this.isHolding;
    if (isAsked && isOperation(command.type)) this.isHolding = (this.movesLeft[0]?.length ?? 0) > 1;
    if (this.isHolding) this.pace("pause");
    this.sent.push(entry);
    const sending = send();
    if (wasHolding && !this.isHolding) this.pace("run");
    const answer = await sending;
    if (!answer || answer.error) this.sent = this.sent.filter((one) => one !== entry);
    else {
      if (!isAsked) this.stray();
      if (isFirst && step.stopped && !this.isAtStop) this.pace("run");
      // On a phone, a node's card would cover the next task.
      if (command.node && app.selection.is("node", command.node) && !app.introduced?.has("inspector"))
        byId("inspector-close", HTMLElement).click();
    }
    this.show();
    return answer;
  }

  stray() {
    this.hasStrayed = true;
    // After a reload, the page wouldn't know. So then it starts the step again.
    this.course.forgetRoom();
  }

  /** Return why the learner can't use a command now, or "". @param {Command} command */
  refusal(command) {
    const { step, isWaiting } = this.course;
    if (step.kind === "puzzle")
      return this.isCounting
        ? t("puzzle.busy")
        : this.puzzle.refusal(command, this.sent.length + this.turns.queued.length);
    if (isWaiting && this.leads()) return t("lesson.watch_first");
    return !this.app.playhead.pace.running && (step.kind === "predict" ? step.stopped : step.stops && !this.task)
      ? t("lesson.stopped")
      : "";
  }

  /** The commands that the learner has sent for the current task. */
  get tried() {
    return this.sent.filter(({ task }) => task === this.task).map(({ command }) => command);
  }

  /** The current task's moves, without what the learner has already done. */
  get movesLeft() {
    const { tried } = this;
    const isLeft = (/** @type {Command} */ expected) => {
      const place = tried.findIndex((command) => matches(expected, command));
      if (place >= 0) tried.splice(place, 1);
      return place < 0 && !isInEffect(expected, this.timeline);
    };
    return (this.course.step.moves[this.task ?? ""] ?? [])
      .map((move) => move.filter(isLeft))
      .filter((move) => move.length > 0);
  }

  /** Whether what the learner did for the current task is still in progress. */
  get isBusy() {
    const { timeline, tried } = this;
    const last = tried.at(-1);
    const operation = timeline.operationsBy(Infinity, 1)[0]?.[1];
    const isPending =
      operation?.outcome === "pending" && operation.client === last?.client && this.movesLeft.length === 0;
    return last !== undefined && (isPending || this.hasWorkload || this.isInFlight);
  }

  /** What the button does now: send a move, start over, or nothing. @returns {Command[] | "again" | "wait"} */
  get offer() {
    const { step } = this.course;
    if (this.isShowing || this.beginning || !this.task || this.turns.queued.length > 0) return "wait";
    if (step.kind === "puzzle") return this.isBusy && !this.mistake ? "wait" : "again";
    const [move] = this.movesLeft;
    if (move) return this.isBusy && move.some(isRepeatable) && !this.hasWorkload && !this.isHolding ? "wait" : move;
    if (this.isBusy || !(this.isOver || this.hasStrayed)) return "wait";
    // All moves are made, and the task is still open.
    const last = step.moves[this.task]?.at(-1);
    return last?.every(isRepeatable) ? last : this.hasStrayed ? "again" : "wait";
  }

  press() {
    const { offer, app } = this;
    app.playhead.goLive();
    if (offer === "again") void this.begin(false);
    else if (offer !== "wait" && this.button.getAttribute("aria-disabled") !== "true") {
      this.button.setAttribute("aria-disabled", "true");
      void this.turns.take(offer, () =>
        Promise.all(offer.map((command) => this.supervise(command, () => app.actions.deliver(command)))).then((all) =>
          all.at(-1),
        ),
      );
    }
  }

  // Feedback

  /** The latest typical mistake that still matters. */
  get mistake() {
    const mistakes = this.course.step.near.flatMap(({ id, at_least, until }) => {
      const latest = this.timeline.versions("measure", id).at(-1);
      return this.task && latest && latest.fields?.count >= at_least && !this.isMet(until)
        ? [{ id, at_us: latest.at_us }]
        : [];
    });
    return mistakes.sort((a, b) => b.at_us - a.at_us)[0]?.id;
  }

  /** The answer to a mistake that the lesson has no text for. */
  get remark() {
    const { course, task } = this;
    const { moves, kind, tasks } = course.step;
    const last = this.sent.at(-1);
    if (this.wasReset && this.sent.length === 0) return t("lesson.reset");
    if (!task || !last || !this.hasStrayed || kind === "puzzle") return "";
    const isFor = (/** @type {string} */ one) => moves[one]?.flat().some((expected) => matches(last.command, expected));
    const move = labelOf([last.command]);
    if (last.task !== task) return !last.isAsked && isFor(task) ? t("lesson.was_early", { move }) : "";
    if (isFor(task)) return this.isBusy || this.movesLeft.length > 0 ? "" : t("lesson.stuck");
    return t(tasks.slice(tasks.indexOf(task)).some(isFor) ? "lesson.too_early" : "lesson.other_move", { move });
  }

  show() {
    const { app, course, mistake } = this;
    const { step } = course;
    const isPuzzle = step.kind === "puzzle";
    const used = course.isWatching ? [] : this.isShowing ? step.solution : this.sent.map(({ command }) => command);
    if (isPuzzle && !this.beginning) void this.puzzle.credit(this.isShowing);
    // Until the last action is in the room's log, homework would be handed in without it.
    const isBusy = !this.turns.isSettled || (this.hasWorkload ? !mistake : this.isInFlight);
    if (isPuzzle) this.puzzle.show(used, this.turns.queued, this.mayAct, isBusy);
    else this.puzzle.ending.show(false, false);
    this.showOffer(this.leads() && app.held === null && !course.isDone && step.tasks.length > 0);
    for (const answer of this.answers) this.reveal(answer, answer.dataset.near === mistake);
    const remark = mistake ? "" : this.remark;
    if (remark !== this.detour.textContent) this.detour.hidden = true;
    setText(this.detour, remark);
    this.reveal(this.detour, remark !== "");
  }

  /** Highlight the next move's control. Only a move without one is made with the button. @param {boolean} isOpen */
  showOffer(isOpen) {
    const { app, button, hands, offer, task } = this;
    const { kind, actions } = this.course.step;
    const isOffered = isOpen && (kind !== "puzzle" || this.sent.length >= actions);
    if (!isOffered && document.activeElement === button)
      byId(kind === "puzzle" ? "lesson-on" : "lesson-next", HTMLElement).focus({ preventScroll: true });
    const move = isOffered && Array.isArray(offer) ? offer : [];
    const isAtHand = move.length > 0 && move.every((command) => controlsOf(command).length > 0);
    this.targets = move.filter((command, i) => i === 0 || !isOperation(command.type));
    hands.highlight(this.targets);
    this.label = offer === "wait" ? this.waitingText(task) : offer === "again" ? t("lesson.try_again") : labelOf(offer);
    button.hidden = !isOffered;
    button.setAttribute("aria-disabled", String(offer === "wait"));
    button.classList.toggle("primary", offer !== "wait" && !isAtHand);
    button.title = isAtHand ? this.label : "";
    setText(button, isAtHand ? t("lesson.show") : this.label);
    const offered = JSON.stringify([this.targets, hands.commands, this.leads(), this.mayAct]);
    if (offered !== this.offered) app.redraw();
    this.offered = offered;
  }

  /** Say what the learner is waiting for. @param {string} [task] */
  waitingText(task = "") {
    const { count = 0, needed = 0 } = this.timeline.at("goal", task, Infinity) ?? {};
    const [next] = this.turns.queued;
    if (next) return t("lesson.queued", { move: labelOf([next]) });
    return needed > 1 && this.hasWorkload ? t("lesson.counting", { done: count, needed }) : t("lesson.watch");
  }

  /** @param {HTMLElement} answer @param {boolean} isShown */
  reveal(answer, isShown) {
    const isNew = isShown && answer.hidden;
    answer.hidden = !isShown;
    if (!isNew) return;
    this.status.textContent = answer.textContent;
    if (this.sent.length > 0) answer.scrollIntoView({ block: "nearest" });
  }
}
