/**
 * The coach on the page. It reports events to coach.js, carries out its commands, and shows its state: it highlights
 * the current task's control, and answers mistakes.
 *
 * @import { App, Part } from "../app.js"
 * @import { RewindRequest } from "../wire.js"
 * @import { CoachCommand, CoachEvent, CoachState } from "./coach.js"
 * @import { Course } from "./course.js"
 * @import { CoachFacts } from "./facts.js"
 * @import { LessonCommand } from "./moves.js"
 * @typedef {() => Promise<any>} SendToRoom
 */
import { announce, announceChanges, spokenText } from "../lib/announcer.js";
import { byId, createElement, setText, toast } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { isOperation } from "../model/operations.js";
import { adviceFor } from "./advice.js";
import { hasLastingPause, loadAttempt, loadStory, storeAttempt, storeStory } from "./attempt.js";
import { Board } from "./board.js";
import { LessonClock } from "./clock.js";
import { activityOf, isChangingRoom, mayRewind, START, sentBy, transition } from "./coach.js";
import { detourOf, isDoingTask, isOnCourse, needsUndo } from "./detours.js";
import { Ending } from "./ending.js";
import { showNumbers } from "./experiment.js";
import { factsOf, isMet } from "./facts.js";
import { HelpView } from "./help_view.js";
import { Maps } from "./maps.js";
import { changesOf, isRepeatable, labelOf, matches } from "./moves.js";
import { Puzzle } from "./puzzle.js";
import { commandsOf, StepControls, stageControl } from "./step_controls.js";
import { hasSettled, Turns } from "./turns.js";
import { LessonWorksheets } from "./worksheets.js";

/** Another tab or an assistant may have been faster. */
const ALREADY = new Set(["already_running", "already_paused"]);

/** The story's room may have expired. */
const GONE = new Set(["unknown_room"]);

/** The pause before each move of a closest try, so that the learner can follow. */
const DEMONSTRATION_MS = 600;

/** The earliest moment for a move. A clock that's behind stamps its writes 1, 2, …, so an earlier write wouldn't beat them. */
const FIRST_MOVE_US = 10;

/** Add the count of the actions that are left to the puzzle's goal, and return it. */
function addPuzzleStatus() {
  const section = document.querySelector("#prose [data-kind=puzzle]");
  const status = createElement("span", "soft actions-left");
  announceChanges(status);
  (section?.querySelector(".goal") ?? section)?.append(" ", status);
  return status;
}

/** @implements {Part} */
export class CoachView {
  everyMs = 0;
  /** What the button does, in words. */
  label = "";
  /** What the last event "changed" was about. @type {unknown[]} */
  seen = [];
  /** Resolves once the server has answered the learner's moves and undos so far. @type {Promise<unknown>} */
  answered = Promise.resolve();
  /** Whether the past was playing in the last frame. */
  wasReplaying = false;
  /** The last step in which the page has said that moves wait. */
  explainedStep = "";

  /**
   * @param {App} app @param {Course} course
   * @param {HTMLElement[]} sections the text of each step
   * @param {() => boolean} leads whether this page controls its room
   * @param {() => void} onDraw called when the learner's moves, or the moment on screen, may have changed
   */
  constructor(app, course, sections, leads, onDraw) {
    this.app = app;
    this.course = course;
    this.leads = leads;
    this.onDraw = onDraw;
    /** A class's run is stored apart from its teacher's own. */
    this.storedName = app.classroom ? `${app.classroom.id}/${course.slug}` : course.slug;
    /** @type {CoachState} */
    this.state = { ...START, ...loadAttempt(this.storedName, course.step.id) };
    app.playhead.keepsPause = this.state.isPaused && hasLastingPause(this.storedName);
    if (course.step.kind === "puzzle") this.state.story = loadStory(this.storedName);
    this.button = byId("lesson-do", HTMLButtonElement);
    this.movePlace = /** @type {HTMLElement} */ (this.button.parentElement);
    this.helpPlace = /** @type {HTMLElement} */ (byId("lesson-next").parentElement);
    this.detour = byId("lesson-detour", HTMLElement);
    this.nearMissTexts = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("#prose [data-near]")]);
    // The task below an answer may grow later, and take its room.
    const observer = new ResizeObserver(() => this.scrollToAnswer());
    for (const story of document.querySelectorAll("#prose .frame-story")) observer.observe(story);
    this.puzzle = new Puzzle(app, course);
    this.puzzleStatus = addPuzzleStatus();
    this.ending = new Ending(course);
    this.worksheets = new LessonWorksheets(course, sections);
    this.board = new Board(app);
    this.maps = new Maps(app);
    this.helpView = new HelpView(this, course, sections);
    this.help = this.helpView.help;
    this.controls = new StepControls(app, course);
    this.turns = new Turns(app, () => this.draw());
    this.clock = new LessonClock(this);
    app.actions.supervise = (command, send) => this.enqueue(command, send);
    // The second click of a double click would do the next task.
    this.button.addEventListener("click", ({ detail }) => detail < 2 && this.press());
    // The first step has no use for them, and its first click shouldn't wait.
    const loadMaps = () => course.place > 0 && void this.maps.load();
    loadMaps();
    course.onChange(loadMaps);
    course.onChange(() => this.draw());
  }

  /** @returns {CoachFacts} */
  get facts() {
    return factsOf(this, this.state.sent);
  }

  /** The moment at which a move would be made; Infinity: live. One before this step counts as its start. */
  get moment_us() {
    const { playhead, run } = this.app;
    if (playhead.isLive || !mayRewind(this.state, this.facts)) return Infinity;
    const result_us = run.timeline.at("goal", this.course.step.awaits ?? "", Infinity)?.done_us ?? 0;
    return Math.max(Math.floor(playhead.now()), this.state.began_us, result_us, FIRST_MOVE_US);
  }

  /** The facts for a move at the moment on screen. */
  get factsOnScreen() {
    const { moment_us } = this;
    return factsOf(this, sentBy(this.state, moment_us), moment_us);
  }

  /** How many commands the learner has given in this step, including those that wait for their turn. */
  get moveCount() {
    return this.state.sent.length + this.turns.queued.length;
  }

  /** Whether a goal is met on screen. The next step continues with this cluster, so it has to stay as it is. */
  get isReached() {
    return this.course.step.kind === "goal" && !this.factsOnScreen.task;
  }

  /** What to do next for the step's goal. */
  get advice() {
    const { app, course, maps, state, turns } = this;
    const { step } = course;
    const { timeline } = app.run;
    const awaitsServer = "id" in state.phase || state.sent.some(({ id }) => id !== null) || maps.isLoading;
    // A pause doesn't end a move.
    const isHalfway = state.isPaused && !hasSettled(timeline, Infinity);
    return adviceFor({
      step,
      sent: state.sent,
      isSettled: turns.isSettled && turns.queued.length === 0 && !awaitsServer && !isHalfway,
      isOver: turns.isOver,
      hasMetTasks: step.tasks.every((task) => isMet(timeline, task)),
      shown: course.shownMoves,
      pathFrom: maps.has(step) ? (at_us) => maps.pathFrom(step, at_us) : null,
    });
  }

  /** Do what the advice says. A teacher can show a solution this way, move by move. */
  async followAdvice() {
    const { advice, app } = this;
    app.playhead.goLive();
    const answer = advice.type === "move" ? await app.actions.send(advice.command) : null;
    // Without a map, the moves may be meant for another cluster than the one that earlier steps have left.
    const isStuck = answer?.error && !answer.error.retry_s;
    if (advice.type === "undo") await this.undo();
    if (advice.type === "restart" || isStuck) await this.dispatch({ type: "restarted", show: false });
  }

  /** Whether the learner has a move in this step that `undo` would take back. */
  get canUndo() {
    return mayRewind(this.state, this.facts) && this.moveCount > 0;
  }

  /** Whether the page says that the last moves missed the goal, and `undo` is the way on. */
  get hasMissed() {
    const { facts, state } = this;
    if (!this.canUndo || !facts.task) return false;
    if (this.help.advice?.type === "undo") return true;
    // With unlimited tries, a miss is no reason to go back.
    if (facts.step.is_goal && !facts.step.actions) return facts.nearMiss !== undefined && this.advice.type === "undo";
    if (facts.nearMiss) return facts.step.is_goal || !isOnCourse(state, facts);
    if (facts.step.kind !== "puzzle") return needsUndo(detourOf(state, facts));
    return state.sent.length >= facts.step.actions && !this.isPuzzleBusy(facts);
  }

  /** Take back the learner's last move in this step. Resolves once the page is in the room without it. */
  async undo() {
    if (!this.turns.dropLast()) await this.rewind({ type: "undone" });
  }

  /** Take moves back once the earlier requests are answered, and return whether that worked. @param {CoachEvent} event */
  async rewind(event) {
    const { room } = this.state;
    this.answered = this.answered.then(() => this.dispatch(event));
    await this.answered;
    return this.state.room !== room;
  }

  /**
   * Report an event, and return the answer to its "send", if any.
   *  @param {CoachEvent} event  @param {SendToRoom} [send]
   */
  async dispatch(event, send) {
    // The moves of the step that the learner has just left say nothing about the new one.
    const facts = event.type === "entered" ? factsOf(this, []) : this.facts;
    const { state, commands } = transition(this.state, { ...event, facts });
    this.state = state;
    this.app.wake();
    this.store();
    const requests = commands.map(async (command) => {
      const answer = await this.carryOut(command, send);
      if ("id" in command) void this.dispatch({ type: "answered", id: command.id, answer });
      return answer;
    });
    this.draw();
    const answers = await Promise.all(requests);
    return answers[commands.findIndex(({ type }) => type === "send")];
  }

  store() {
    const { app, course, state, storedName } = this;
    // A class that has gone elsewhere may come back to this attempt.
    if (app.classroom && app.classroom.lesson !== course.slug) return;
    storeAttempt(storedName, mayRewind(state, this.facts) ? state : null, app.playhead.keepsPause);
    storeStory(storedName, state.story);
  }

  /** @param {CoachCommand} command @param {SendToRoom} [send] sends what the learner has just done */
  async carryOut(command, send) {
    const { app, course } = this;
    const { type } = command;
    if (type === "send") return send?.();
    if (type === "run" || type === "pause") return app.connection.call("command", { command: { type } }, ALREADY);
    if (type === "count") return this.puzzle.usedIn(app.run.room);
    if (type === "rewind") {
      this.turns.clear();
      const answer = await app.connection.join("rewind", command.to);
      app.leave();
      if (!answer) toast(t("lesson.no_answer"));
      return answer;
    }
    if (type === "begin") return this.begin(command);
    if (type === "demonstrate") return this.demonstrate(command.command);
    if (type === "forget_room") course.forgetRoom();
    if (type === "announce_start") announce(t("lesson.begun"));
    if (type === "announce_undo") announce(t("lesson.undone"));
    if (type === "announce_script") announce(t("lesson.shown"));
    // On a phone, a node's card would cover the next task.
    if (type === "close_card" && app.selection.is("node", command.node) && !app.mode.controls?.has("inspector"))
      byId("inspector-close", HTMLElement).click();
  }

  /** Make a move for the learner. If the room doesn't take it, the script has to do. @param {LessonCommand} command */
  async demonstrate(command) {
    const { app, course } = this;
    const { place } = course;
    const { room } = app.run;
    await this.turns.take([command], async () => {
      await new Promise((done) => setTimeout(done, DEMONSTRATION_MS));
      if (place !== course.place || room !== app.run.room) return null;
      const answer = await app.actions.deliver(command);
      if (answer?.error) await this.dispatch({ type: "restarted", show: false });
      return answer;
    });
  }

  /** Join a room at the start of the step, and return the server's answer. @param {CoachCommand & { type: "begin" }} command */
  async begin({ id, show, isNeeded, start }) {
    const { app, course } = this;
    app.leave();
    // The pause belongs to the run that the learner leaves.
    app.playhead.keepsPause = false;
    this.turns.clear();
    // The log of a solution may not have been handed in yet, and Back returns to the story.
    const replaces = ![this.puzzle.solution.room, this.state.story?.room].includes(app.run.room);
    const answer = start
      ? await this.copyRun(start, id)
      : await app.connection.begin({ slug: course.slug, step: course.step.id, show, replaces });
    const wait_s = isNeeded && answer?.error?.retry_s;
    if (wait_s) await new Promise((done) => setTimeout(done, wait_s * 1000));
    return answer;
  }

  /**
   * Join a copy of the learner's run as it was earlier, and return the server's answer.
   * @param {RewindRequest} start @param {number} id the coach's request
   */
  async copyRun(start, id) {
    const { classroom, connection } = this.app;
    const { story } = this.state;
    if (story) {
      // A class only follows its teacher into a copy of the class cluster.
      await classroom?.do({ type: "set_stage", room: story.room }, GONE);
      const answer = await connection.join("join", { room: story.room }, GONE);
      const { phase } = this.state;
      const isStillWanted = "id" in phase && phase.id === id;
      if (!answer || answer.error || !isStillWanted) return answer;
    }
    return connection.join("rewind", start);
  }

  /** The learner has opened a step. @param {number} from the step that they came from */
  enter(from) {
    const { steps, place } = this.course;
    const { run, playhead } = this.app;
    const isFromPuzzle = steps[from]?.kind === "puzzle";
    const hasMetTask = steps.slice(place).some(({ tasks }) => tasks.some((task) => isMet(run.timeline, task)));
    const hasRunToResult = steps.slice(place + 1, from + 1).some(({ awaits }) => awaits);
    const hasLaterResult = steps.slice(place + 1).some(({ awaits }) => isMet(run.timeline, awaits));
    this.turns.clear();
    playhead.goLive();
    void this.dispatch({
      type: "entered",
      isForward: place > from,
      isFromPuzzle,
      isAhead: hasMetTask || hasRunToResult || hasLaterResult,
      isOffMap: steps[from]?.kind === "goal" && this.maps.pathFrom(steps[from]) === null,
      isAtEnding: steps[from]?.takes_any_line && this.maps.pathFrom(steps[from])?.distance === 0,
    });
  }

  /** Send a move whose turn it is, and report "changed" if the run, the step, or the room has changed. */
  move() {
    const { app, course, turns } = this;
    const { playhead, run } = app;
    const { timeline, comparison, room } = run;
    const { running, stops_left } = playhead.pace;
    if (!this.state.isPaused || turns.hasMoveInPause) turns.move();
    // A replay doesn't end where the learner had paused.
    const hasCaughtUp = this.wasReplaying && playhead.isLive;
    this.wasReplaying = !playhead.isLive && playhead.isMoving;
    if (this.wasReplaying || hasCaughtUp) playhead.keepsPause = false;
    if (hasCaughtUp) void this.dispatch({ type: "played" });

    const pastChanges = playhead.isLive ? null : timeline.changesBy(playhead.now());
    const ofRun = [timeline, timeline.size, comparison?.size, running, stops_left, turns.isOver, turns.isSettled];
    const inputs = [
      ...ofRun,
      pastChanges,
      this.maps.isLoading,
      course.place,
      app.classroom?.classView?.mode,
      app.joined,
    ];
    const isSame = inputs.every((input, i) => input === this.seen[i]);
    if (isSame || isChangingRoom(this.state) || room !== app.joined?.room) return;
    this.seen = inputs;
    void this.dispatch({ type: "changed" });
  }

  /**
   * Let a command wait until the one before it has finished, so that the result doesn't depend on fast clicks. In the
   * past, drop the later moves first.
   * @param {LessonCommand} sent @param {SendToRoom} send
   */
  async enqueue(sent, send) {
    const { app, course } = this;
    const { place } = course;
    if (this.state.phase.name === "rewinding") await this.answered;
    const at_us = this.moment_us;
    const command = changesOf(sent, app.run.timeline, at_us);
    if (!this.leads() || this.refusal(command)) return this.supervise(command, send);
    // A move that was meant for the past must not change the live run.
    if (at_us < Infinity && !(await this.rewind({ type: "returned", at_us }))) return null;
    if (place !== course.place) return null;
    this.explainWaiting();
    return this.turns.take([command], () => this.supervise(command, send));
  }

  /** Say once in each step that a move waits for the messages. In a goal, the learner may count on its moment. */
  explainWaiting() {
    const { step } = this.course;
    const isInFlight = !this.turns.isSettled && !hasSettled(this.app.run.timeline, Infinity);
    if (!step.is_goal || !isInFlight || this.explainedStep === step.id) return;
    this.explainedStep = step.id;
    toast(t("lesson.move_waits"));
  }

  /**
   * Send a command unless it would spoil the step.
   * @param {LessonCommand} command @param {SendToRoom} send
   * @param {boolean} [continuesMove] whether it's one move with the command before it
   */
  async supervise(command, send, continuesMove = false) {
    const refusal = this.refusal(command);
    if (refusal) {
      toast(refusal);
      return null;
    }
    // Students who share a cluster have no button and can't start over.
    if (!this.leads()) return send();
    // The learner may have looked at the past while the move was waiting. A lesson has no branches.
    this.app.playhead.goLive();
    const { step, movesLeft, best, unchecked } = this.facts;
    const expected = step.kind === "goal" ? step.allowed.flat() : [...movesLeft.flat(), ...best];
    const isExpected = expected.some((other) => matches(command, other));
    const isUnchecked = !isExpected && (step.takes_any_line || unchecked.some((other) => matches(command, other)));
    const answer = this.dispatch({ type: "acted", command, isExpected, isUnchecked, continuesMove }, send);
    this.answered = Promise.all([this.answered, answer]).then(() => {});
    return answer;
  }

  /** Return why the learner can't use a command at the moment on screen, or "". @param {LessonCommand} command */
  refusal(command) {
    const { step, isWaiting } = this.course;
    const { state, moment_us } = this;
    const queued = moment_us < Infinity ? 0 : this.turns.queued.length;
    if (step.kind === "puzzle" && state.phase.name === "counting") return t("puzzle.busy");
    if (isWaiting && this.leads()) return this.whyWait("lesson.watch_first");
    if (step.is_goal) return this.goalRefusal(command, sentBy(state, moment_us).length + queued);
    const isStop = step.kind === "predict" ? step.stopped : step.stops && !this.factsOnScreen.task;
    return isStop && !this.app.playhead.pace.running ? t("lesson.stopped") : "";
  }

  /** Say why a result isn't there yet. @param {string} code the text for while time runs */
  whyWait(code) {
    if (!this.app.joined) return t("lesson.starting");
    return t(this.state.isPaused ? "lesson.paused" : code);
  }

  /** Return why a goal's rules forbid a command, or "". @param {LessonCommand} command @param {number} used */
  goalRefusal(command, used) {
    const { step } = this.course;
    if (this.isReached) return t("lesson.reached");
    if (this.course.isDone && step.kind === "puzzle") return "";
    if (step.takes_any_line && command.type === "line") return "";
    if (!step.allowed.flat().some((allowed) => matches(command, allowed))) return t("puzzle.not_allowed");
    return step.kind === "puzzle" && used >= step.actions ? t("puzzle.none_left") : "";
  }

  /** Return what the button does: send a move, start over, or nothing. @param {CoachFacts} facts */
  offer(facts) {
    const { task, movesLeft, isBusy, hasWorkload } = facts;
    const activity = activityOf(this.state);
    if (activity === "showing" || isChangingRoom(this.state)) return "wait";
    if (!task || this.turns.queued.length > 0) return "wait";

    const [move] = movesLeft;
    if (!move) return this.offerAfterLastMove(facts, task);
    const awaitsPreviousMove = isBusy && move.some(isRepeatable) && !hasWorkload && activity !== "holding";
    return awaitsPreviousMove ? "wait" : move;
  }

  /**
   * Return what the button does if all moves are made, and the task is still open.
   *  @param {CoachFacts} facts  @param {string} task
   */
  offerAfterLastMove({ step, isBusy, isOver }, task) {
    const { hasStrayed } = this.state;
    const mayStillSucceed = isBusy || (!isOver && !hasStrayed);
    if (mayStillSucceed) return "wait";
    const lastMove = step.moves[task]?.at(-1);
    if (lastMove?.every(isRepeatable)) return lastMove;
    // An earlier line can have effects that no map shows, such as the time that it has skipped.
    return hasStrayed || step.takes_any_line ? "again" : "wait";
  }

  press() {
    const { app } = this;
    const offer = this.offer(this.facts);
    const send = (/** @type {LessonCommand} */ command, /** @type {number} */ i) =>
      this.supervise(command, () => app.actions.deliver(command), i > 0);
    app.playhead.goLive();
    if (offer === "again") void this.dispatch({ type: "restarted", show: false });
    else if (offer !== "wait" && this.button.getAttribute("aria-disabled") !== "true") {
      this.button.setAttribute("aria-disabled", "true");
      void this.turns.take(offer, async () => (await Promise.all(offer.map(send))).at(-1));
    }
  }

  /** Return the answer to a mistake that the lesson has no text for. @param {CoachFacts} facts */
  detourText(facts) {
    const last = this.state.sent.at(-1);
    if (!last) return this.state.wasReset ? t("lesson.reset") : "";
    const detour = detourOf(this.state, facts);
    return detour ? t(`lesson.${detour}`, { move: labelOf([last.command]) }) : "";
  }

  draw() {
    const { facts, state } = this;
    const { nearMiss } = facts;
    const awaitsServer = "id" in state.phase;
    // The controls stay in place during an undo. A move then waits for it.
    const mayAct = facts.leads && (!awaitsServer || state.phase.name === "rewinding");
    this.help.followMoves();
    const { advice } = this.help;
    const hinted = advice?.type === "move" ? advice.command : undefined;
    this.showGoal(facts, mayAct, hinted);
    this.showOffer(facts, mayAct && !this.isReached, hinted);
    for (const answer of this.nearMissTexts) this.reveal(answer, answer.dataset.near === nearMiss);
    this.showDetour(nearMiss ? "" : this.detourText(facts));
    this.helpView.show();
    this.onDraw();
  }

  /** @param {string} text "": there's nothing to say */
  showDetour(text) {
    // Another text is announced like a new one.
    if (text !== this.detour.textContent) this.detour.hidden = true;
    setText(this.detour, text);
    this.reveal(this.detour, text !== "");
  }

  /** @param {CoachFacts} facts @param {boolean} mayAct @param {LessonCommand} [hinted] */
  showGoal(facts, mayAct, hinted) {
    const { course, state, puzzle } = this;
    const { step } = facts;
    const { queued } = this.turns;
    const isShowing = activityOf(state) === "showing";
    const made = isShowing ? step.solution : sentBy(state, this.moment_us).map(({ command }) => command);
    const used = course.isWatching ? [] : made;
    const isPuzzle = step.kind === "puzzle";
    if (isPuzzle) {
      if (!isChangingRoom(state)) puzzle.credit(isShowing);
      void puzzle.handIn();
      const status = puzzle.statusText(used.length + queued.length, mayAct, this.isPuzzleBusy(facts));
      // A solution's actions all count from its start, long before it has reached the goal.
      setText(this.puzzleStatus, isShowing && !puzzle.isSolved ? "" : status);
      this.ending.show(puzzle.isSolved, puzzle.solution.isOwn, sentBy(state, puzzle.solved_us).length);
    } else this.ending.show(step.is_puzzle && course.isDone, this.worksheets.current?.mode === "by_hand");

    const isDone = isPuzzle ? puzzle.isSolved : this.isReached;
    const hasBoard = step.is_goal && (mayAct || (isPuzzle && isDone)) && !(isPuzzle && puzzle.isSolvedByLearner);
    this.board.show(step, hasBoard ? { used, queued, hinted, mayAct, isDone } : null);
  }

  /** Whether the actions so far may still solve the puzzle. @param {CoachFacts} facts */
  isPuzzleBusy({ hasWorkload, nearMiss, isActive }) {
    return !this.turns.isSettled || (hasWorkload ? !nearMiss : isActive);
  }

  /**
   * Highlight the next move's control, or offer the move as a button.
   * @param {CoachFacts} facts @param {boolean} mayAct @param {LessonCommand} [hinted] a goal's only highlighted move
   */
  showOffer(facts, mayAct, hinted) {
    const { button } = this;
    const { step, leads } = facts;
    const offer = this.offer(facts);
    const isOpen = leads && !this.course.isDone && step.tasks.length > 0;
    const isOffered = isOpen && !step.is_goal;
    if (!isOffered && document.activeElement === button)
      byId("lesson-next", HTMLElement).focus({ preventScroll: true });
    const move = isOffered && Array.isArray(offer) && !this.hasMissed ? offer : [];
    // In the past, the controls are those for that moment, because that's where a move would be made.
    const { task, movesLeft, best } = this.factsOnScreen;
    const nextMove = this.moment_us < Infinity ? (movesLeft[0] ?? []) : move;
    const guided = nextMove.length > 0 && best.length > 0 ? best : nextMove;
    const targets = hinted ? [hinted] : guided.filter((command, i) => i === 0 || !isOperation(command.type));
    this.controls.show({ task, movesLeft, isDoingTask: isDoingTask(this.state, facts), targets, leads, mayAct });

    this.label = this.offerText(offer, facts);
    button.hidden = !isOffered;
    button.setAttribute("aria-disabled", String(offer === "wait"));
    this.placeButton(offer);
  }

  /**
   * If the stage has controls for all of the step's moves, the button is only help, in the row of actions. Otherwise,
   * it's below the task, and says what it does.
   * @param {ReturnType<CoachView["offer"]>} offer
   */
  placeButton(offer) {
    const { button } = this;
    const isHelp = commandsOf(this.course.step).every(stageControl);
    const place = isHelp ? this.helpPlace : this.movePlace;
    if (button.parentElement !== place) {
      place.insertBefore(button, place.querySelector("#lesson-next"));
      // Among the actions, it has shared their tab stop.
      button.removeAttribute("tabindex");
    }
    const isOnStage = Array.isArray(offer) && offer.every(stageControl);
    button.classList.toggle("primary", offer !== "wait" && !isOnStage && !this.hasMissed);
    button.toggleAttribute("data-is-line", Array.isArray(offer) && offer[0]?.type === "line");
    const isBrief = isHelp && offer !== "again";
    button.title = isBrief ? this.label : "";
    setText(button, isBrief ? t("lesson.show") : this.label);
  }

  /** @param {"wait" | "again" | LessonCommand[]} offer @param {CoachFacts} facts */
  offerText(offer, facts) {
    if (offer === "wait") return this.waitingText(facts);
    return offer === "again" ? t("lesson.try_again") : labelOf(offer);
  }

  /** Say what the learner is waiting for. @param {CoachFacts} facts */
  waitingText({ task = "", hasWorkload }) {
    const { count = 0, needed = 0 } = this.app.run.timeline.at("goal", task, Infinity) ?? {};
    const [next] = this.turns.queued;
    if (!this.app.joined) return t("lesson.starting");
    if (this.state.isPaused) return t("lesson.paused");
    if (next) return t("lesson.queued", { move: labelOf([next]) });
    return needed > 1 && hasWorkload ? t("lesson.counting", { done: count, needed }) : t("lesson.watch");
  }

  /** @param {HTMLElement} answer @param {boolean} isShown */
  reveal(answer, isShown) {
    const isNew = isShown && answer.hidden;
    answer.hidden = !isShown;
    if (!isNew) return;
    // Its numbers would only be filled in with the next frame.
    showNumbers(answer, this.app.run);
    announce(spokenText(answer));
    this.scrollToAnswer();
  }

  /** Bring the answer to the learner's mistake into sight, if there's one. */
  scrollToAnswer() {
    if (!this.state.sent.length) return;
    const answers = [...this.nearMissTexts, this.detour].filter(({ hidden }) => !hidden);
    for (const answer of answers) answer.scrollIntoView({ block: "nearest" });
  }
}
