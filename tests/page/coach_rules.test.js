/** The coach's rules without a page: which commands follow from which order of events. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { START, transition } from "../../static/js/lessons/coach.js";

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
  assert.deepEqual(coach.tell(back), ["begin"]);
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

test("going back from the puzzle copies the learner's run, except in a class", () => {
  for (const isInClass of [false, true]) {
    const coach = start();
    const inPuzzle = { step: PUZZLE, room: "two", isInClass };
    coach.tell(NEXT, { now_us: 100, seq: 1, isInClass });
    coach.tell(NEXT, { step: PUZZLE, isInClass });
    coach.answer(coach.ids.begin, { room: "two" }, inPuzzle);
    coach.tell({ type: "entered", isForward: false, isFromPuzzle: true }, { ...inPuzzle, step: TASK });
    const expected = isInClass ? [undefined, undefined] : ["one", 100];
    assert.deepEqual([coach.state.story?.room, coach.last.start?.at_us], expected);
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
