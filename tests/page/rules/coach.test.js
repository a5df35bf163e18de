/** The coach's rules without a page: which commands follow from which order of events. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { activityOf, mayRewind, START, transition } from "../../../static/js/lessons/coach.js";

const USUAL = { room: "one", leads: true, stopsLeft: 1, movesLeft: [] };
const TASK = { id: "task", kind: "do" };
const STOPPED = { id: "stopped", kind: "do", stopped: true };
const RESULT = { id: "result", kind: "number", awaits: "result" };
const PUZZLE = { id: "puzzle", kind: "puzzle" };
const CHANGED = { type: "changed" };
const NEXT = { type: "entered", isForward: true };
const CRASH = { type: "crash", node: "n1" };

/** Start a coach. `tell` returns the types of an event's commands, `ids` has the latest request of each type, and `last` the last command. */
function start() {
  const coach = {
    state: START,
    ids: {},
    tell(event, facts = {}) {
      const before = structuredClone(coach.state);
      const { state, commands } = transition(coach.state, { ...event, facts: { ...USUAL, step: TASK, ...facts } });
      assert.deepEqual(coach.state, before, "the old state has changed");
      coach.state = state;
      for (const { type, id } of commands) coach.ids[type] = id;
      coach.last = commands.at(-1);
      return commands.map(({ type }) => type);
    },
    answer: (id, answer, facts) => coach.tell({ type: "answered", id, answer }, facts),
  };
  return coach;
}

test("time continues for a result, also if the learner has answered before the room stopped", () => {
  const { tell } = start();
  assert.deepEqual(tell(CHANGED, { step: RESULT, isRunning: true }), []);
  assert.deepEqual(tell(CHANGED, { step: RESULT }), [], "this pause is the learner's");
  assert.deepEqual(tell(CHANGED, { step: RESULT, stopsLeft: 0 }), ["run"]);
  assert.deepEqual(tell(CHANGED, { step: RESULT, stopsLeft: 0 }), []);
});

test("a step that tells a result doesn't end a later stop", () => {
  assert.deepEqual(start().tell(CHANGED, { step: RESULT, isAtStop: true }), []);
});

test("a lost request to continue is repeated, unless it was for an earlier step", () => {
  const { tell, answer, ids } = start();
  tell(CHANGED, { step: RESULT });
  answer(ids.run, null);
  assert.deepEqual(tell(CHANGED, { step: RESULT }), ["run"]);
  const earlier = ids.run;
  const step = { ...RESULT, id: "next" };
  tell(NEXT, { step });
  assert.deepEqual(tell(CHANGED, { step }), ["run"]);
  answer(earlier, null);
  assert.deepEqual(tell(CHANGED, { step }), []);
});

test("after the learner has left a step, no answer to its requests has an effect", () => {
  for (const [event, facts, type, answer] of [
    [{ type: "restarted", show: true }, {}, "begin", { room: "two" }],
    [CHANGED, { step: PUZZLE, isInClass: true }, "count", [{ command: CRASH }]],
    [{ type: "acted", command: CRASH, isExpected: true }, { step: STOPPED }, "send", { accepted: true }],
  ]) {
    const coach = start();
    assert.deepEqual(coach.tell(event, facts), [type]);
    const id = coach.ids[type];
    coach.tell(NEXT, facts);
    const { state } = coach;
    assert.deepEqual(coach.answer(id, answer, facts), []);
    assert.deepEqual(coach.state, state);
  }
});

test("a detour leads to a new room even before its answer has come, but not if it was refused", () => {
  const [hasty, refused] = [start(), start()];
  for (const { tell } of [hasty, refused]) tell({ type: "acted", command: CRASH });
  refused.answer(refused.ids.send, { error: { code: "invalid" } });
  assert.deepEqual(hasty.tell(NEXT), ["forget_room", "begin"]);
  assert.deepEqual(refused.tell(NEXT), []);
});

test("after a rate limit, the coach asks again only for a room that the step needs", () => {
  const { tell, answer, ids } = start();
  const limited = { error: { retry_s: 1 } };
  tell({ type: "restarted", show: false });
  assert.deepEqual(answer(ids.begin, limited), []);
  tell(NEXT, { isSkipped: true });
  assert.deepEqual(answer(ids.begin, limited), ["begin"]);
  assert.deepEqual(answer(ids.begin, { room: "two" }), ["announce_start"]);
});

const READ = { type: "read", client: "B", key: "x" };
const UNDO = { type: "undone" };

/** Make a move that the server accepts as this entry of the log. */
function move(coach, seq, event = {}, facts = {}) {
  const types = coach.tell({ type: "acted", command: CRASH, isExpected: true, ...event }, facts);
  coach.answer(coach.ids.send, { seq, at_us: 100 * seq }, facts);
  return types;
}

test("Undo ends the log before the first command of the last move, and forgets a detour with it", () => {
  const coach = start();
  move(coach, 1);
  move(coach, 2, { isExpected: false });
  move(coach, 3, { continuesMove: true });
  assert(coach.state.hasStrayed);
  assert.deepEqual(coach.tell(UNDO), ["rewind"]);
  assert.deepEqual(coach.last.to, { seq: 1, at_us: 200, running: true });
  assert.deepEqual(coach.answer(coach.ids.rewind, { room: "two" }, { room: "two" }), ["announce_undo"]);
  assert.deepEqual([coach.state.sent.length, coach.state.hasStrayed], [1, false]);
  assert.deepEqual(coach.tell(NEXT, { room: "two" }), []);
  assert.deepEqual(coach.tell(UNDO, { room: "two" }), [], "the move belongs to the last step");
});

test("after a refused or lost Undo, the move is still there", () => {
  for (const answer of [null, { error: { code: "busy" } }]) {
    const coach = start();
    move(coach, 1);
    const { sent, phase } = coach.state;
    coach.tell(UNDO);
    coach.answer(coach.ids.rewind, answer);
    assert.deepEqual([coach.state.sent, coach.state.phase], [sent, phase]);
  }
});

test("Undo stops time again if the move had continued it", () => {
  const stopped = start();
  move(stopped, 1, {}, { step: STOPPED });
  stopped.tell(UNDO, { step: STOPPED });
  assert.equal(stopped.last.to.running, false);

  const holding = start();
  move(holding, 1, { command: READ }, { movesLeft: [[READ, READ]] });
  move(holding, 2, { isExpected: false });
  holding.tell(UNDO);
  assert.equal(holding.last.to.running, false);
  holding.answer(holding.ids.rewind, { room: "one" });
  holding.tell(UNDO);
  assert.equal(holding.last.to.running, true);
});

test("no move is taken back in a solved puzzle, in its solution, or in someone else's room", () => {
  const open = { step: PUZZLE, task: "goal" };
  for (const facts of [{ step: PUZZLE }, { ...open, leads: false }]) {
    const coach = start();
    move(coach, 1, {}, open);
    assert.deepEqual([coach.tell(UNDO, facts), coach.tell({ type: "returned", at_us: 0 }, facts)], [[], []]);
    assert.deepEqual(coach.tell(UNDO, open), ["rewind"]);
  }
  const coach = start();
  coach.tell({ type: "restarted", show: true }, open);
  coach.answer(coach.ids.begin, { room: "one" }, open);
  assert.deepEqual(coach.tell({ type: "returned", at_us: 0 }, open), []);
});

test("the moves of a copy that a class has replaced can't be undone", () => {
  const coach = start();
  move(coach, 1);
  assert.deepEqual(coach.tell(UNDO, { room: "another" }), []);
});

test("going back needs a new room only if something has happened since", () => {
  const back = { type: "entered", isForward: false };
  assert.deepEqual(start().tell(back), []);
  assert.deepEqual(start().tell({ ...back, isAhead: true }), ["begin"]);
  const coach = start();
  move(coach, 1);
  assert.deepEqual(coach.tell(back, { step: STOPPED }), ["begin"]);
});

test("going back copies the run up to the step's start, and falls back on the script", () => {
  const back = { type: "entered", isForward: false, isAhead: true };
  for (const failure of [null, { error: { code: "unknown_room" } }]) {
    const coach = start();
    coach.tell(NEXT, { now_us: 100, seq: 1 });
    coach.tell(NEXT, { step: STOPPED, now_us: 200, seq: 2, isHeld: true });
    coach.tell(NEXT, { step: RESULT, now_us: 200, seq: 2 });
    coach.tell(back, { step: STOPPED });
    assert.deepEqual(coach.last.start, { at_us: 200, seq: 2, running: false });
    coach.answer(coach.ids.begin, { room: "two" }, { step: STOPPED, room: "two" });
    coach.tell(back, { room: "two" });
    assert.deepEqual(coach.last.start, { at_us: 100, seq: 1, running: true });
    assert.deepEqual(coach.answer(coach.ids.begin, failure, { room: "two" }), ["begin"]);
    assert.equal(coach.last.start, undefined);
  }
});

test("going back from the puzzle copies the learner's run, also in a class", () => {
  for (const isInClass of [false, true]) {
    const coach = start();
    const inPuzzle = { step: PUZZLE, room: "two", isInClass };
    coach.tell(NEXT, { now_us: 100, seq: 1, isInClass });
    coach.tell(NEXT, { step: PUZZLE, isInClass });
    coach.answer(coach.ids.begin, { room: "two" }, inPuzzle);
    coach.tell({ type: "entered", isForward: false, isFromPuzzle: true }, { ...inPuzzle, step: TASK });
    assert.deepEqual([coach.state.story?.room, coach.last.start?.at_us], ["one", 100]);
    coach.answer(coach.ids.begin, { room: "three" }, { room: "three" });
    assert.equal(coach.state.story, null);
  }
});

test("after a look at the past, time waits until the next move or step, which doesn't end a stop", () => {
  const coach = start();
  coach.tell({ type: "paused" }, { step: RESULT });
  assert.deepEqual(coach.tell(CHANGED, { step: RESULT, stopsLeft: 0 }), []);
  assert.deepEqual(coach.tell(NEXT), ["run"]);
  coach.tell({ type: "paused" });
  assert.deepEqual(move(coach, 1), ["send", "run"]);
  coach.tell({ type: "paused" });
  assert.deepEqual(coach.tell(NEXT, { step: STOPPED, isHeld: true }), []);
});

test("a pause that the learner asked for outlasts moves and steps, and a closest try waits for Play", () => {
  const { tell } = start();
  const paused = { keepsPause: true };
  tell({ type: "paused" }, paused);
  assert.deepEqual(tell({ type: "acted", command: CRASH, isExpected: true }, paused), ["send"]);
  assert.deepEqual(tell(NEXT, { ...paused, step: RESULT }), []);
  assert.deepEqual(tell(CHANGED, { ...paused, step: RESULT, closestTry: CRASH }), []);
  tell({ type: "ran" }, { step: RESULT });
  assert.deepEqual(tell(CHANGED, { step: RESULT, closestTry: CRASH, isRunning: true }), ["demonstrate"]);
});

const BACK = { type: "entered", isForward: false };
const PAUSED = { type: "paused" };
const RESTART = { type: "restarted", show: false };
const SHOW = { type: "restarted", show: true };
const OPEN_PUZZLE = { step: PUZZLE, task: "goal" };
const CLASS_PUZZLE = { ...OPEN_PUZZLE, isInClass: true, now_us: 900 };
const TOGETHER = { movesLeft: [[READ, READ]] };
const STRAY = { isExpected: false };

test("a saved room is checked once, and replaced if it doesn't fit the lesson", () => {
  for (const flaw of ["isSkipped", "lacksGoals", "lacksStops"]) {
    const flawed = { isLessonRoom: true, [flaw]: true };
    const coach = start();
    for (const facts of [{ leads: false }, { isLessonRoom: false }])
      assert.deepEqual(coach.tell(CHANGED, { ...flawed, ...facts }), []);
    coach.tell(NEXT);
    assert.deepEqual(coach.tell(CHANGED, flawed), ["begin"]);
    assert.deepEqual([coach.last.show, coach.last.isNeeded], [false, true]);
    assert.deepEqual(coach.tell(CHANGED, { step: RESULT }), [], "the old room no longer matters");

    const { tell } = start();
    assert.deepEqual([tell(CHANGED, { isLessonRoom: true }), tell(NEXT), tell(CHANGED, flawed)], [[], [], []]);
  }
});

test("a step starts again if its result can't come, or from a dead end with nothing to undo", () => {
  const deadEnd = { isDeadEnd: true, isOver: true };
  const missed = { awaitsResult: true, isOver: true };
  for (const facts of [deadEnd, missed, { closestTry: "script" }])
    assert.deepEqual(start().tell(CHANGED, facts), ["begin"]);
  for (const facts of [
    { isOver: true },
    { isDeadEnd: true, awaitsResult: true },
    { ...deadEnd, isInClass: true },
    { ...missed, leads: false },
    { ...missed, closestTry: "wait" },
    { closestTry: null },
    { closestTry: CRASH, step: RESULT, leads: false },
  ])
    assert.deepEqual(start().tell(CHANGED, facts), [], JSON.stringify(facts));
  const coach = start();
  move(coach, 1);
  assert.deepEqual(coach.tell(CHANGED, deadEnd), []);
});

test("in a class, a puzzle gets its used actions from the log, and they can be undone", () => {
  const coach = start();
  for (const facts of [{ isInClass: false }, { leads: false }, { step: TASK }])
    assert.deepEqual(coach.tell(CHANGED, { ...CLASS_PUZZLE, ...facts }), []);
  assert.deepEqual([coach.tell(CHANGED, CLASS_PUZZLE), coach.tell(CHANGED, CLASS_PUZZLE)], [["count"], []]);
  assert.deepEqual(coach.answer(0, null, CLASS_PUZZLE), [], "an answer to another request");
  coach.answer(
    coach.ids.count,
    [1, 2].map((seq) => ({ command: CRASH, seq, at_us: 100 * seq })),
    CLASS_PUZZLE,
  );
  assert.deepEqual([coach.state.began_us, coach.state.phase], [100, START.phase]);
  coach.tell(UNDO, CLASS_PUZZLE);
  assert.deepEqual(coach.last.to, { seq: 1, at_us: 200, running: true });
  assert.deepEqual(coach.answer(coach.ids.rewind, { room: "two" }, CLASS_PUZZLE), ["forget_room", "announce_undo"]);
  assert.deepEqual(coach.tell(CHANGED, { ...CLASS_PUZZLE, room: "two" }), []);
});

test("without its log, a puzzle starts again, unless the class has moved on", () => {
  for (const [log, facts, expected] of [
    [null, {}, ["begin"]],
    [[], {}, []],
    [null, { leads: false }, []],
    [null, { step: TASK }, []],
  ]) {
    const { tell, answer, ids } = start();
    tell(CHANGED, CLASS_PUZZLE);
    assert.deepEqual(answer(ids.count, log, { ...CLASS_PUZZLE, ...facts }), expected);
  }
});

test("a count that a restart has cut short is only repeated in the old room", () => {
  for (const [outcome, room, expected] of [
    [{ error: {} }, "one", ["count"]],
    [{ room: "two" }, "two", []],
  ]) {
    const { tell, answer, ids } = start();
    tell(CHANGED, CLASS_PUZZLE);
    tell(RESTART, CLASS_PUZZLE);
    answer(ids.begin, outcome, { ...CLASS_PUZZLE, room });
    assert.deepEqual(tell(CHANGED, { ...CLASS_PUZZLE, room }), expected);
  }
});

test("time waits between operations that start together, and they're one move", () => {
  const coach = start();
  assert.deepEqual(move(coach, 1, {}, TOGETHER), ["send"], "a fault");
  assert.deepEqual(move(coach, 2, { command: READ, ...STRAY }, TOGETHER), ["send"]);
  assert.deepEqual(move(coach, 3, { command: READ }, TOGETHER), ["pause", "send"]);
  assert.deepEqual(move(coach, 4, { command: READ }, TOGETHER), ["send"]);
  assert.deepEqual(coach.tell(CHANGED, { step: { ...TASK, awaits: "result" } }), []);
  assert.deepEqual(move(coach, 5, { command: READ }, { movesLeft: [[READ]] }), ["send", "run"]);
  coach.tell(UNDO);
  assert.equal(coach.last.to.seq, 2);
});

test("a step that begins stopped continues once a move is accepted", () => {
  const { tell, answer, ids } = start();
  const facts = { step: STOPPED };
  tell({ type: "acted", command: CRASH, isExpected: true }, facts);
  const first = ids.send;
  tell({ type: "acted", command: READ, isExpected: true }, facts);
  assert.deepEqual([tell(CHANGED, facts), tell(UNDO, facts)], [[], []]);
  assert.deepEqual(answer(first, { seq: 1, at_us: 100 }, facts), ["run", "close_card"]);
  answer(ids.run, {}, facts);
  assert.deepEqual(answer(ids.send, { seq: 2, at_us: 200 }, facts), []);
});

test("a lost command is forgotten, and the others stay", () => {
  const coach = start();
  move(coach, 1, {}, { step: STOPPED });
  move(coach, 2, {}, { step: STOPPED });
  coach.tell({ type: "acted", command: READ }, { step: STOPPED });
  coach.answer(coach.ids.send, null, { step: STOPPED });
  coach.tell(UNDO, { step: STOPPED });
  assert.deepEqual(coach.last.to, { seq: 1, at_us: 200, running: true });
});

test("a move in the past keeps the earlier moves, and time waits for it", () => {
  for (const [at_us, kept, news] of [
    [100, 1, ["announce_undo"]],
    [250, 2, []],
  ]) {
    const coach = start();
    for (const seq of [1, 2]) move(coach, seq);
    coach.tell({ type: "returned", at_us });
    assert.deepEqual(coach.last.to, { at_us, running: false });
    const inCopy = { room: "two" };
    assert.deepEqual(
      [coach.tell(UNDO, inCopy), coach.tell({ type: "returned", at_us }), coach.answer(0, null)],
      [[], [], []],
    );
    assert.deepEqual(coach.answer(coach.ids.rewind, inCopy, inCopy), news);
    assert.equal(coach.state.sent.length, kept);
    assert.deepEqual([move(coach, 3, {}, inCopy), move(coach, 4, {}, inCopy)], [["send", "run"], ["send"]]);
  }
});

test("Undo keeps a pause, an earlier detour, and the wait for the rest of a move", () => {
  const coach = start();
  move(coach, 1, STRAY);
  coach.tell(PAUSED);
  coach.tell(UNDO);
  assert.equal(coach.last.to.running, false);
  coach.answer(coach.ids.rewind, null);
  move(coach, 2, { command: READ }, TOGETHER);
  move(coach, 3, STRAY);
  for (const name of ["holding", "acting"]) {
    coach.tell(UNDO);
    coach.answer(coach.ids.rewind, { room: "one" });
    assert.deepEqual([coach.state.phase, coach.state.hasStrayed], [{ name }, true]);
  }
});

test("time continues once when a replay reaches the present, and the time control needs no help", () => {
  const { tell } = start();
  tell(PAUSED);
  assert.deepEqual([tell({ type: "played" }), tell({ type: "played" })], [["run"], []]);
  tell(PAUSED);
  assert.deepEqual(tell({ type: "ran" }), []);
});

test("a new room has no moves, detour, or pause, whether the learner or the class has chosen it", () => {
  for (const isRestart of [true, false]) {
    const coach = start();
    coach.tell(NEXT);
    move(coach, 1, STRAY);
    move(coach, 2, { command: READ }, TOGETHER);
    coach.tell(PAUSED);
    coach.tell(CHANGED, { room: "" });
    assert.equal(coach.state.sent.length, 2, "no room is on screen");
    if (isRestart) {
      coach.tell(RESTART);
      assert.equal(mayRewind(coach.state, { ...USUAL, step: TASK }), false);
      coach.answer(coach.ids.begin, { room: "two" });
    } else coach.tell(CHANGED, { room: "two" });
    const { phase, sent, starts, hasStrayed, isPaused } = coach.state;
    assert.deepEqual([phase.name, sent, starts, hasStrayed, isPaused], ["acting", [], [], false, false]);
  }
});

test("a step that the class has chosen keeps only the commands on their way", () => {
  const coach = start();
  move(coach, 1, STRAY);
  coach.tell({ type: "acted", command: READ });
  coach.tell(CHANGED, { step: STOPPED, now_us: 500 });
  const { sent, began_us, hasStrayed } = coach.state;
  assert.deepEqual([sent.map(({ command }) => command), began_us, hasStrayed], [[READ], 500, true]);
});

test("the room of a shown solution is never saved, and no move in it is the learner's own", () => {
  const coach = start();
  coach.tell(SHOW, OPEN_PUZZLE);
  assert.deepEqual(coach.answer(coach.ids.begin, null, OPEN_PUZZLE), ["forget_room"]);
  assert.equal(activityOf(coach.state), "acting");
  coach.tell(SHOW, OPEN_PUZZLE);
  assert.deepEqual(coach.answer(coach.ids.begin, { room: "two" }, OPEN_PUZZLE), ["forget_room", "announce_script"]);
  const inNewRoom = { ...OPEN_PUZZLE, room: "two" };
  move(coach, 1, { command: READ }, inNewRoom);
  coach.tell(RESTART, inNewRoom);
  coach.answer(coach.ids.begin, { error: {} }, inNewRoom);
  assert.equal(activityOf(coach.state), "showing");
});

test("a room that the step needs is still needed after a restart, a move, or another step", () => {
  const coach = start();
  coach.tell(NEXT, OPEN_PUZZLE);
  coach.tell(SHOW, OPEN_PUZZLE);
  move(coach, 1, { command: READ }, OPEN_PUZZLE);
  assert.deepEqual(coach.answer(coach.ids.begin, { error: { retry_s: 1 } }, OPEN_PUZZLE), ["begin"]);
  assert.equal(coach.last.show, true);
  assert.deepEqual(coach.tell(NEXT), ["begin"]);
  assert.deepEqual(coach.answer(coach.ids.begin, { error: {} }), []);
});

test("after a detour, the next step starts again, and only a step of the story says so", () => {
  for (const [event, facts, commands, wasReset] of [
    [NEXT, {}, ["begin"], true],
    [NEXT, { step: PUZZLE }, ["begin"], false],
    [NEXT, { leads: false }, [], false],
    [BACK, {}, ["begin"], false],
  ]) {
    const coach = start();
    move(coach, 1, STRAY);
    assert.equal(coach.state.wasReset, false);
    assert.deepEqual([coach.tell(event, facts), coach.state.wasReset], [commands, wasReset]);
    assert.equal(coach.last?.start, undefined);
    coach.tell(RESTART);
    assert.equal(coach.state.wasReset, false);
  }
});

test("a goal's run is only replaced if a move during a pause, with messages in flight, has led off its map", () => {
  for (const missing of [null, "pause", "messages", "off the map"]) {
    const coach = start();
    move(coach, 1);
    if (missing !== "pause") coach.tell(PAUSED);
    move(coach, 2, {}, { isActive: missing !== "messages" });
    assert.deepEqual(coach.tell({ ...NEXT, isOffMap: missing !== "off the map" }), missing ? [] : ["begin"]);
  }
});

test("if another tab is ahead, the present isn't kept as a step's start", () => {
  const coach = start();
  coach.tell({ ...NEXT, isAhead: true });
  coach.tell(NEXT, { step: PUZZLE });
  assert.equal(coach.state.story, null);
});
