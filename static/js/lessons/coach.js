/**
 * The rules that keep a learner's cluster and the lesson's text together: when time continues after the room has
 * stopped it, and when a step needs a new room, so that its text is still true. Pure: coach_view.js reports the events
 * and carries out the commands.
 *
 * Each request has a new ID, and its answer only reaches the part of the state that holds this ID. A new step or room
 * replaces those parts, so a late answer has no effect.
 *
 * Only a page that controls its room (`facts.leads`) may replace the room, or stop its time.
 *
 * `_Player` in webapp/lessons/lesson.py checks lessons by the same rules.
 *
 * @import { CoachFacts, SentCommand } from "./facts.js"
 * @import { LessonCommand } from "./moves.js"
 *
 * @typedef {"unchecked" | "acting" | "holding" | "showing"} Activity unchecked: the room may not fit the step;
 *   holding: time waits for the rest of a move with several operations; showing: the puzzle's solution is playing
 * @typedef {{ name: Activity }
 *   | { name: "beginning", id: number, before: Activity, show: boolean, isNeeded: boolean }
 *   | { name: "counting", id: number, before: Activity }} Phase the last two wait for a new room, and for a room's log
 *
 * @typedef {object} CoachState
 * @property {Phase} phase
 * @property {{ id: number, what: string } | null} paced this step's last request to stop or continue time
 * @property {SentCommand[]} sent the learner's commands in this step and room
 * @property {boolean} hasStrayed whether the room has had a command that the lesson didn't ask for
 * @property {boolean} wasReset whether the step began with a new room because of that
 * @property {string} counted the room for which `sent` has all of a puzzle's actions
 * @property {number} lastId
 *
 * @typedef {{ type: "changed" }
 *   | { type: "entered", isForward: boolean, isFromPuzzle: boolean }
 *   | { type: "restarted", show: boolean }
 *   | { type: "acted", command: LessonCommand, isExpected: boolean }
 *   | { type: "answered", id: number, answer: any }} CoachEvent an answer is null if it was lost
 * @typedef {{ type: "begin", id: number, show: boolean, isNeeded: boolean }
 *   | { type: "run" | "pause" | "count" | "send", id: number }
 *   | { type: "forget_room" | "announce_start" | "announce_script" }
 *   | { type: "close_card", node: string }} CoachCommand those with an ID get an answer
 * @typedef {{ state: CoachState, commands: CoachCommand[] }} Transition
 */
import { isOperation } from "../model/operations.js";

/** @type {CoachState} */
export const START = {
  phase: { name: "unchecked" },
  paced: null,
  sent: [],
  hasStrayed: false,
  wasReset: false,
  counted: "",
  lastId: 0,
};

/** Return what the learner is doing, apart from waiting for the server. @param {CoachState} state */
export const activityOf = ({ phase }) => ("before" in phase ? phase.before : phase.name);

/**
 * Return the next state, and what to do in order.
 *  @param {CoachState} state  @param {CoachEvent & { facts: CoachFacts }} event
 */
export function transition(state, event) {
  // The functions below fill in this copy. They replace its fields, and never change what's in them.
  /** @type {Transition} */
  const next = { state: { ...state }, commands: [] };
  if (event.type === "changed") watch(next, event.facts);
  else if (event.type === "entered") enter(next, event.facts, event);
  else if (event.type === "restarted") begin(next, event.show, "isNeeded" in state.phase && state.phase.isNeeded);
  else if (event.type === "acted") act(next, event.facts, event);
  else receive(next, event.facts, event);
  return next;
}

/** Check the room, and continue its time. @param {Transition} next @param {CoachFacts} facts */
function watch(next, facts) {
  const { state, commands } = next;
  const { step, room, leads } = facts;
  if (state.phase.name === "beginning") return;
  if (state.phase.name === "unchecked" && leads && facts.isLessonRoom) {
    state.phase = { name: "acting" };
    // A saved room may be from before the lesson was edited, or from a tab at an earlier step.
    if (facts.isSkipped || facts.lacksGoals || facts.lacksStops) return begin(next);
  }
  // In a class, a puzzle continues after a reload and on another device, so get its actions from the room's log.
  if (step.kind === "puzzle" && facts.isInClass && leads && state.counted !== room) {
    state.counted = room;
    state.phase = { name: "counting", id: ++state.lastId, before: activityOf(state) };
    commands.push({ type: "count", id: state.lastId });
  }
  // If the learner has run the clock past a stop, the result may never come.
  if (facts.awaitsResult && facts.isOver && leads) begin(next);
  else resume(next, facts);
}

/**
 * After a stop, continue time for a prediction's result, or for a move.
 *  @param {Transition} next  @param {CoachFacts} facts
 */
function resume(next, facts) {
  const { state } = next;
  const hasMoved = facts.step.stopped && state.sent.some(({ id }) => id === null);
  if (!(facts.step.awaits || hasMoved) || facts.isAtStop || activityOf(state) === "holding") return;
  // A needless request could arrive after the next stop, and end it.
  if (facts.isRunning) state.paced = { id: ++state.lastId, what: nameOf(facts, "run") };
  else pace(next, facts, "run");
}

/**
 * Open a step. It needs a new room if a puzzle is involved, or if the learner moves on with a run that has left the
 * story.
 * @param {Transition} next @param {CoachFacts} facts @param {CoachEvent & { type: "entered" }} event
 */
function enter(next, facts, { isForward, isFromPuzzle }) {
  const { state } = next;
  dropSent(next);
  const isBeginning = state.phase.name === "beginning";
  const involvesPuzzle = isFromPuzzle || facts.step.kind === "puzzle";
  const hasLeftStory = isForward && (facts.isSkipped || state.hasStrayed);
  state.phase = { name: isBeginning || activityOf(state) === "unchecked" ? "unchecked" : "acting" };
  state.paced = null;
  state.counted = "";
  if (facts.leads && (hasLeftStory || involvesPuzzle || isBeginning)) begin(next);
  state.wasReset = facts.leads && hasLeftStory && state.hasStrayed && !involvesPuzzle;
}

/**
 * Record the learner's command, and send it.
 *  @param {Transition} next  @param {CoachFacts} facts  @param {CoachEvent & { type: "acted" }} event
 */
function act(next, facts, { command, isExpected }) {
  const { state } = next;
  const { task, movesLeft } = facts;
  const activityBefore = activityOf(state);
  const isAsked = isExpected && activityBefore !== "showing";
  // Time waits while the learner starts operations that happen at the same moment.
  const awaitsServer = "id" in state.phase;
  if (isAsked && isOperation(command.type) && !awaitsServer) {
    const [currentMove = []] = movesLeft;
    state.phase = { name: currentMove.length > 1 ? "holding" : "acting" };
  }
  if (activityOf(state) === "holding") pace(next, facts, "pause");
  state.sent = [...state.sent, { id: ++state.lastId, command, task, isAsked }];
  next.commands.push({ type: "send", id: state.lastId });
  if (activityBefore === "holding" && activityOf(state) !== "holding") pace(next, facts, "run");
}

/**
 * Pass an answer to the part of the state that waits for its ID, if there still is one.
 * @param {Transition} next @param {CoachFacts} facts @param {CoachEvent & { type: "answered" }} event
 */
function receive(next, facts, { id, answer }) {
  const { state } = next;
  const { phase } = state;
  const entry = state.sent.find((sent) => sent.id === id);
  if (phase.name === "beginning" && phase.id === id) {
    receiveRoom(next, facts, phase, answer);
  } else if (phase.name === "counting" && phase.id === id) {
    state.phase = { name: phase.before };
    receiveUsedActions(next, facts, answer);
  } else if (state.paced?.id === id) {
    // Try again after reconnecting.
    if (!answer) state.paced = null;
  } else if (entry) {
    receiveCommandAnswer(next, facts, entry, answer);
  }
}

/**
 * Start the step in its new room, or stay in the old one after a refusal.
 * @param {Transition} next @param {CoachFacts} facts @param {Phase & { name: "beginning" }} phase @param {any} answer
 */
function receiveRoom(next, facts, phase, answer) {
  const { state, commands } = next;
  if (answer?.error) {
    state.phase = { name: phase.before };
    if (phase.isNeeded && answer.error.retry_s && facts.leads) begin(next, phase.show);
    return;
  }
  state.phase = { name: answer && phase.show ? "showing" : "acting" };
  state.counted = answer?.room ?? "";
  state.hasStrayed = false;
  dropSent(next);
  // After a reload, the page would offer the commands that the script is about to send.
  if (phase.show) commands.push({ type: "forget_room" });
  if (answer) commands.push({ type: phase.show ? "announce_script" : "announce_start" });
}

/**
 * Continue a puzzle with the actions from its room's log. If that didn't load, start the puzzle again.
 * @param {Transition} next @param {CoachFacts} facts @param {{ command: LessonCommand }[] | null} actions
 */
function receiveUsedActions(next, facts, actions) {
  if (facts.step.kind !== "puzzle") return;
  if (actions)
    next.state.sent = actions.map(({ command }) => ({ id: null, command, task: facts.task, isAsked: false }));
  else if (facts.leads) begin(next);
}

/**
 * Mark the learner's command as accepted, by clearing its ID. Forget it if it was refused or lost.
 * @param {Transition} next @param {CoachFacts} facts @param {SentCommand} entry @param {any} answer
 */
function receiveCommandAnswer(next, facts, entry, answer) {
  const { state, commands } = next;
  if (!answer || answer.error) {
    state.sent = state.sent.filter((sent) => sent !== entry);
    return;
  }
  state.sent = state.sent.map((sent) => (sent === entry ? { ...sent, id: null } : sent));
  if (!entry.isAsked) stray(next);
  resume(next, facts);
  if (entry.command.node) commands.push({ type: "close_card", node: entry.command.node });
}

/**
 * Request a room at the beginning of the step.
 * @param {Transition} next
 * @param {boolean} [show] whether to play the puzzle's solution
 * @param {boolean} [isNeeded] whether the step can't work in the current room. Then try again after a rate limit
 */
function begin({ state, commands }, show = false, isNeeded = true) {
  if (state.phase.name === "counting") state.counted = "";
  state.phase = { name: "beginning", id: ++state.lastId, before: activityOf(state), show, isNeeded };
  state.wasReset = false;
  commands.push({ type: "begin", id: state.lastId, show, isNeeded });
}

/**
 * Name a request about time. After another stop, it's a new one.
 *  @param {CoachFacts} facts  @param {"run" | "pause"} type
 */
const nameOf = ({ room, step, stopsLeft }, type) => `${room} ${step.id} ${stopsLeft} ${type}`;

/**
 * Stop or continue time, but only once in a row: after that, the learner decides.
 * @param {Transition} next @param {CoachFacts} facts @param {"run" | "pause"} type
 */
function pace({ state, commands }, facts, type) {
  if (!facts.leads) return;
  const what = nameOf(facts, type);
  if (what === state.paced?.what) return;
  state.paced = { id: ++state.lastId, what };
  commands.push({ type, id: state.lastId });
}

/** Forget the learner's commands. Those without an answer may still change the room. @param {Transition} next */
function dropSent(next) {
  if (next.state.sent.some(({ id, isAsked }) => id !== null && !isAsked)) stray(next);
  next.state.sent = [];
}

/**
 * After a reload, the page wouldn't know about the detour. So then it starts the step again.
 *  @param {Transition} next
 */
function stray({ state, commands }) {
  state.hasStrayed = true;
  commands.push({ type: "forget_room" });
}
