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

/** Start a coach. `tell` returns the types of an event's commands, and `ids` has the latest request of each type. */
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

test("rereading an earlier result doesn't end a later stop", () => {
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
