/**
 * The rules that keep a learner's cluster and the lesson's text together: when time continues after the room has
 * stopped it, when a step needs a new room, so that its text is still true, and how far a move is taken back. Pure:
 * coach_view.js reports the events and carries out the commands.
 *
 * To take moves back, the page continues in a copy of the room whose log ends before them. So they leave no trace, not
 * even in a hand-in. Going back to an earlier step works the same way, so the learner sees their own run again. If the
 * room doesn't go back that far, the server plays the lesson's script up to the step.
 *
 * Each request has a new ID, and its answer only reaches the part of the state that holds this ID. A new step or room
 * replaces those parts, so a late answer has no effect.
 *
 * Only a page that controls its room (`facts.leads`) may replace the room, or stop its time.
 *
 * `Player` in webapp/lessons/lesson.py checks lessons by the same rules.
 *
 * @import { RewindRequest } from "../wire.js"
 * @import { CoachFacts, SentCommand } from "./facts.js"
 * @import { LessonCommand } from "./moves.js"
 * @import { LoggedAction } from "./puzzle.js"
 *
 * @typedef {"unchecked" | "acting" | "holding" | "showing"} Activity unchecked: the room may not fit the step;
 *   holding: time waits for the rest of a move with several operations; showing: the puzzle's solution is playing
 * @typedef {{ name: Activity }
 *   | { name: "beginning", id: number, before: Activity, show: boolean, isNeeded: boolean }
 *   | { name: "rewinding", id: number, before: Activity, kept: number, isPaused: boolean }
 *   | { name: "counting", id: number, before: Activity }} Phase the last three wait for a new room, for a copy that has
 *   the first `kept` of the learner's commands, and for a room's log
 *
 * @typedef {object} CoachState
 * @property {Phase} phase
 * @property {{ id: number, what: string } | null} paced this step's last request to stop or continue time
 * @property {string} room
 * @property {string} step
 * @property {number} began_us when that step began in that room. No move goes further back
 * @property {SentCommand[]} sent the learner's commands since then
 * @property {{ step: string, at: RewindRequest }[]} starts where the learner entered each step of this run, in order
 * @property {{ room: string, starts: CoachState["starts"] } | null} story the run that the learner has left for the puzzle
 * @property {boolean} isPaused whether time waits for the learner. If they've only gone back in time, their next move
 *   or step continues it. If they've asked for the pause (`facts.keepsPause`), only Play does
 * @property {boolean} hasStrayed whether the room has had a command that the lesson didn't ask for
 * @property {boolean} wasReset whether the step began with a new room because of that
 * @property {string} counted the room for which `sent` has all of a puzzle's actions
 * @property {number} lastId
 *
 * @typedef {{ type: "changed" }
 *   | { type: "entered", isForward: boolean, isFromPuzzle: boolean, isAhead: boolean, isOffMap?: boolean,
 *       isAtEnding?: boolean }
 *   | { type: "restarted", show: boolean }
 *   | { type: "acted", command: LessonCommand, isExpected: boolean, isUnchecked?: boolean, continuesMove: boolean }
 *   | { type: "undone" }
 *   | { type: "returned", at_us: number }
 *   | { type: "paused" | "ran" | "played" }
 *   | { type: "answered", id: number, answer: any }} CoachEvent isAhead: the run has something that comes after the
 *   step's start; isOffMap: the learner leaves a goal in a situation that isn't on its map;
 *   isAtEnding: their lines have led to a situation for which the later steps were checked;
 *   returned: the learner is about to move in the past; paused, ran: the time control has sent that to
 *   the room; played: a replay has caught up with the run; an answer is null if it was lost
 * @typedef {{ type: "begin", id: number, show: boolean, isNeeded: boolean, start?: RewindRequest }
 *   | { type: "rewind", id: number, to: RewindRequest }
 *   | { type: "run" | "pause" | "count" | "send", id: number }
 *   | { type: "forget_room" | "announce_start" | "announce_script" | "announce_undo" }
 *   | { type: "demonstrate", command: LessonCommand }
 *   | { type: "close_card", node: string }} CoachCommand those with an ID get an answer; start: begin in a
 *   copy of the story's room, or else this one, as it was then; demonstrate: make a move of the closest try
 * @typedef {{ state: CoachState, commands: CoachCommand[] }} Transition
 */
import { isOperation } from "../model/operations.js";

/** @type {CoachState} */
export const START = {
  phase: { name: "unchecked" },
  paced: null,
  room: "",
  step: "",
  began_us: 0,
  sent: [],
  starts: [],
  story: null,
  isPaused: false,
  hasStrayed: false,
  wasReset: false,
  counted: "",
  lastId: 0,
};

/** Return what the learner is doing, apart from waiting for the server. @param {CoachState} state */
export const activityOf = ({ phase }) => ("before" in phase ? phase.before : phase.name);

/** Whether the page waits for another room. @param {CoachState} state */
export const isChangingRoom = ({ phase }) => phase.name === "beginning" || phase.name === "rewinding";

/** Whether the learner's moves can be taken back. A solution stays. @param {CoachState} state @param {CoachFacts} facts */
export const mayRewind = (state, { leads, step, task }) =>
  leads &&
  state.phase.name !== "beginning" &&
  activityOf(state) !== "showing" &&
  (step.kind !== "puzzle" || task !== undefined);

/** Return the commands that the learner had sent by a moment. @param {CoachState} state @param {number} at_us */
export const sentBy = ({ sent }, at_us) => sent.filter((entry) => (entry.at_us ?? Infinity) <= at_us);

/**
 * Return the next state, and what to do in order.
 *  @param {CoachState} state  @param {CoachEvent & { facts: CoachFacts }} event
 */
export function transition(state, event) {
  // The functions below fill in this copy. They replace its fields, and never change what's in them.
  /** @type {Transition} */
  const next = { state: { ...state }, commands: [] };
  if (event.type !== "entered") follow(next, event.facts);
  if (event.type === "changed") watch(next, event.facts);
  else if (event.type === "entered") enter(next, event.facts, event);
  else if (event.type === "restarted") restart(next, event.show);
  else if (event.type === "acted") act(next, event.facts, event);
  else if (event.type === "undone") undo(next, event.facts);
  else if (event.type === "returned") returnTo(next, event.facts, event.at_us);
  else if (event.type === "answered") receive(next, event.facts, event);
  else if (event.type === "paused") next.state.isPaused = true;
  else if (event.type === "ran") noteRun(next, event.facts);
  else play(next, event.facts);
  return next;
}

/**
 * Forget the moves of another step or room. A class changes both without asking the coach.
 * @param {Transition} next @param {CoachFacts} facts
 */
function follow({ state }, { room, step, now_us }) {
  if (!room || isChangingRoom(state) || (room === state.room && step.id === state.step)) return;
  if (state.room && room !== state.room) {
    state.hasStrayed = false;
    state.isPaused = false;
    state.starts = [];
    if (step.kind !== "puzzle") state.story = null;
    if (state.phase.name === "holding") state.phase = { name: "acting" };
  }
  state.room = room;
  state.step = step.id;
  state.began_us = now_us;
  state.sent = state.sent.filter(({ id }) => id !== null);
}

/** Check the room, and continue its time. @param {Transition} next @param {CoachFacts} facts */
function watch(next, facts) {
  const { state, commands } = next;
  const { step, room, leads } = facts;
  if (isChangingRoom(state)) return;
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
  // The moves that led there were made in another tab, so there's nothing to undo.
  if (facts.isDeadEnd && facts.isOver && state.sent.length === 0 && !facts.isInClass) return begin(next);
  const { closestTry } = facts;
  // Each of its moves needs time to finish.
  if (closestTry && state.isPaused) return;
  // If the learner has run the clock past a stop, the result may never come.
  const isOutOfReach = closestTry ? closestTry === "script" : facts.awaitsResult && facts.isOver;
  if (isOutOfReach && leads) return begin(next);
  resume(next, facts);
  if (closestTry && typeof closestTry === "object" && leads)
    commands.push({ type: "demonstrate", command: closestTry });
}

/**
 * After a stop, continue time for a prediction's result, or for a move.
 *  @param {Transition} next  @param {CoachFacts} facts
 */
function resume(next, facts) {
  const { state } = next;
  const hasMoved = facts.step.stopped && state.sent.some(({ id }) => id === null);
  if (!(facts.step.awaits || hasMoved) || facts.isAtStop) return;
  if (state.isPaused || activityOf(state) === "holding") return;
  // A needless request could arrive after the next stop, and end it.
  if (facts.isRunning) noteRun(next, facts);
  else pace(next, facts, "run");
}

/** Time continues without the coach, which then needn't request it. @param {Transition} next @param {CoachFacts} facts */
function noteRun({ state }, facts) {
  state.isPaused = false;
  state.paced = { id: ++state.lastId, what: nameOf(facts, "run") };
}

/**
 * Continue time, unless the learner or the lesson holds it.
 * @param {Transition} next @param {CoachFacts} facts
 */
function play(next, facts) {
  const { state } = next;
  if (!state.isPaused || facts.keepsPause) return;
  state.isPaused = false;
  state.paced = null;
  if (!facts.isHeld) pace(next, facts, "run");
}

/**
 * Open a step. It needs a new room if a puzzle is involved, if the learner moves on with a run that has left the story,
 * or if they go back to before something that the run already has.
 * @param {Transition} next @param {CoachFacts} facts @param {CoachEvent & { type: "entered" }} event
 */
function enter(next, facts, { isForward, isFromPuzzle, isAhead, isOffMap, isAtEnding }) {
  const { state } = next;
  // Any run counts for a goal. But the later texts were only checked for what moves at rest can lead to.
  if (isOffMap && state.sent.some(({ isMidway }) => isMidway)) state.hasStrayed = true;
  // Many lines only look, or spell the script's in another way.
  if (isForward && isAtEnding) state.hasStrayed = false;
  const mustRewind = !isForward && (isAhead || state.hasStrayed || state.sent.length > 0);
  dropSent(next);
  const isBeginning = isChangingRoom(state);
  const involvesPuzzle = isFromPuzzle || facts.step.kind === "puzzle";
  const hasLeftStory = isForward && (facts.isSkipped || state.hasStrayed);
  state.phase = { name: isBeginning || activityOf(state) === "unchecked" ? "unchecked" : "acting" };
  state.paced = null;
  state.counted = "";
  follow(next, facts);
  keepStory(state, facts);
  if (!isForward) state.starts = startsUpTo(state.story?.starts ?? state.starts, facts.step.id);
  // Another tab may have taken the room further. Then the present isn't the step's start.
  else if (!isAhead) state.starts = withStart(state.starts, facts);
  const needsRoom = facts.leads && (hasLeftStory || mustRewind || involvesPuzzle || isBeginning);
  if (!needsRoom) play(next, facts);
  else if (isForward) begin(next);
  else begin(next, { starts: state.starts });
  state.wasReset = facts.leads && hasLeftStory && state.hasStrayed && !involvesPuzzle;
}

/**
 * Remember the learner's run when they leave it for the puzzle.
 * @param {CoachState} state @param {CoachFacts} facts
 */
function keepStory(state, { step }) {
  const { room, starts } = state;
  if (step.kind === "puzzle" && starts.length > 0) state.story ??= { room, starts };
}

/** Add the present as the start of a step. @param {CoachState["starts"]} starts @param {CoachFacts} facts */
const withStart = (starts, { step, now_us, seq, isHeld }) => [
  ...starts,
  { step: step.id, at: { at_us: now_us, seq, running: !isHeld } },
];

/** Drop the starts after a step's, or all if it has none. @param {CoachState["starts"]} starts @param {string} step */
const startsUpTo = (starts, step) => starts.slice(0, starts.findLastIndex((start) => start.step === step) + 1);

/** Start the step over, as the learner has asked. @param {Transition} next @param {boolean} show */
function restart(next, show) {
  const { phase } = next.state;
  begin(next, { show, isNeeded: phase.name === "beginning" && phase.isNeeded });
}

/**
 * Record the learner's command, and send it.
 *  @param {Transition} next  @param {CoachFacts} facts  @param {CoachEvent & { type: "acted" }} event
 */
function act(next, facts, { command, isExpected, isUnchecked, continuesMove }) {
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
  const wasHolding = activityBefore === "holding";
  const startsMove = !continuesMove && !(wasHolding && isAsked);
  const isMidway = state.isPaused && facts.isActive;
  state.sent = [
    ...state.sent,
    { id: ++state.lastId, command, task, isAsked, isUnchecked, startsMove, wasHolding, isMidway },
  ];
  next.commands.push({ type: "send", id: state.lastId });

  if (state.isPaused && facts.keepsPause) return;
  const wasWaiting = wasHolding || state.isPaused;
  if (state.isPaused) state.paced = null;
  state.isPaused = false;
  if (wasWaiting && activityOf(state) !== "holding") pace(next, facts, "run");
}

/** Take back the last move. Its commands must have been answered. @param {Transition} next @param {CoachFacts} facts */
function undo(next, facts) {
  const { state } = next;
  // The first command of a move may have been refused.
  const kept = Math.max(
    0,
    state.sent.findLastIndex(({ startsMove }) => startsMove),
  );
  const { seq, at_us, wasHolding } = state.sent[kept] ?? {};
  if (seq === undefined || at_us === undefined || "id" in state.phase || !mayRewind(state, facts)) return;
  const wasHeld = wasHolding || (facts.step.stopped && kept === 0);
  const isPaused = facts.keepsPause || state.isPaused;
  rewind(next, { at_us, seq: seq - 1, running: !wasHeld && !isPaused }, kept, isPaused);
}

/**
 * Drop what came after a moment, and wait there for the learner's move.
 * @param {Transition} next @param {CoachFacts} facts @param {number} at_us
 */
function returnTo(next, facts, at_us) {
  const { state } = next;
  if ("id" in state.phase || !mayRewind(state, facts)) return;
  rewind(next, { at_us, running: false }, sentBy(state, at_us).length, true);
}

/**
 * Request a copy of the room as it was earlier.
 * @param {Transition} next @param {RewindRequest} to
 * @param {number} kept how many of the learner's commands it has
 * @param {boolean} isPaused whether time waits for the learner there
 */
function rewind({ state, commands }, to, kept, isPaused) {
  state.phase = { name: "rewinding", id: ++state.lastId, before: activityOf(state), kept, isPaused };
  commands.push({ type: "rewind", id: state.lastId, to });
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
  } else if (phase.name === "rewinding" && phase.id === id) {
    receiveCopy(next, phase, answer);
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
  const { starts } = state;
  // Without a copy of the learner's run, the script has to do.
  if (starts.length > 0 && (!answer || answer.error)) return begin(next);
  if (answer?.error) {
    state.phase = { name: phase.before };
    if (phase.isNeeded && answer.error.retry_s && facts.leads) begin(next, { show: phase.show });
    return;
  }
  state.phase = { name: answer && phase.show ? "showing" : "acting" };
  state.counted = answer?.room ?? "";
  state.hasStrayed = false;
  state.isPaused = false;
  dropSent(next);
  follow(next, facts);
  state.starts = starts;
  if (facts.step.kind !== "puzzle") state.story = null;
  // After a reload, the page would offer the commands that the script is about to send.
  if (phase.show) commands.push({ type: "forget_room" });
  if (answer) commands.push({ type: phase.show ? "announce_script" : "announce_start" });
}

/**
 * Continue in the copy, with the moves that it has. Stay in the old room after a refusal.
 * @param {Transition} next @param {Phase & { name: "rewinding" }} phase @param {any} answer
 */
function receiveCopy(next, { before, kept, isPaused }, answer) {
  const { state, commands } = next;
  state.phase = { name: before };
  if (!answer || answer.error) return;
  const firstDropped = state.sent[kept];
  if (firstDropped) state.phase = { name: firstDropped.wasHolding ? "holding" : "acting" };
  state.room = answer.room;
  state.counted = answer.room;
  state.sent = state.sent.slice(0, kept);
  state.isPaused = isPaused;
  state.paced = null;
  state.hasStrayed = false;
  if (state.sent.some(({ isAsked }) => !isAsked)) stray(next);
  if (firstDropped) commands.push({ type: "announce_undo" });
}

/**
 * Continue a puzzle with the actions from its room's log. If that didn't load, start the puzzle again.
 * @param {Transition} next @param {CoachFacts} facts @param {LoggedAction[] | null} actions
 */
function receiveUsedActions(next, facts, actions) {
  if (facts.step.kind !== "puzzle") return;
  const { state } = next;
  if (actions) {
    const asSent = { id: null, task: facts.task, isAsked: false, startsMove: true, wasHolding: false };
    state.sent = actions.map(({ command, seq, at_us }) => ({ ...asSent, command, seq, at_us }));
    state.began_us = Math.min(state.began_us, actions[0]?.at_us ?? Infinity);
  } else if (facts.leads) begin(next);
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
  const accepted = { ...entry, id: null, seq: answer.seq, at_us: answer.at_us };
  state.sent = state.sent.map((sent) => (sent === entry ? accepted : sent));
  if (!entry.isAsked) stray(next);
  resume(next, facts);
  if (entry.command.node) commands.push({ type: "close_card", node: entry.command.node });
}

/**
 * Request a room at the beginning of the step.
 * @param {Transition} next
 * @param {object} [options]
 * @param {boolean} [options.show] whether to play the puzzle's solution
 * @param {boolean} [options.isNeeded] whether the step can't work in the current room. Then try again after a rate limit
 * @param {CoachState["starts"]} [options.starts] copy the learner's run up to the last of these; none: play the script
 */
function begin({ state, commands }, { show = false, isNeeded = true, starts = [] } = {}) {
  if (state.phase.name === "counting") state.counted = "";
  state.phase = { name: "beginning", id: ++state.lastId, before: activityOf(state), show, isNeeded };
  state.wasReset = false;
  state.starts = starts;
  commands.push({ type: "begin", id: state.lastId, show, isNeeded, start: starts.at(-1)?.at });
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
 * In the next visit, the page wouldn't know about the detour. So then it starts the step again.
 *  @param {Transition} next
 */
function stray({ state, commands }) {
  state.hasStrayed = true;
  commands.push({ type: "forget_room" });
}
