/** What the coach knows about a run's progress in its lesson. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { factsOf } from "../../../static/js/lessons/facts.js";
import { courseOf, crash, met, READ, stepOf, timelineOf, unmet, WRITE } from "../../support/page/steps.js";

const [N1, N2, N3] = ["n1", "n2", "n3"].map(crash);
const TEXT = stepOf("text", "text");
const IN_FLIGHT = ["message", "m1", { fate: "in_flight" }, 5];
const DEAD_END = { distance: Infinity, moves: [] };
const taskOf = (id, fields) => stepOf(id, "do", { tasks: [id], ...fields });
const sentFor = (task, ...commands) => commands.map((command, i) => ({ task, command, at_us: 10 * (i + 1) }));

/** Return the facts at one of these steps. `way` is what the first step's map says, if it has one. */
function factsAt(steps, { place = 0, changes = [], sent = [], at_us, way, pace, run, app, ...flags } = {}) {
  const course = courseOf(steps);
  course.goTo(place);
  const has = (step) => way !== undefined && step === steps[0];
  const page = {
    app: {
      run: { timeline: timelineOf(...changes), ...run },
      playhead: { pace: { running: false, stops_left: 0, ...pace } },
      classroom: null,
      ...app,
    },
    course,
    turns: { isSettled: flags.isSettled ?? true },
    maps: { has, pathFrom: (step) => (has(step) ? way : null), isLoading: flags.isLoading },
    leads: () => true,
  };
  return factsOf(page, sent, at_us);
}

test("the task is the first goal that's open at a moment, and an impossible one comes last", () => {
  const step = stepOf("claim", "goal", { tasks: ["a", "b"], impossible: ["never"] });
  const changes = [unmet("a"), met("a", 10), met("b", 20)];
  assert.deepEqual(
    [9, 10, 20].map((at_us) => factsAt([step], { changes, at_us }).task),
    ["a", "b", "never"],
  );
});

test("a move is left until it's sent for its task, or in effect", () => {
  const step = taskOf("a", { moves: { a: [[N1, N2], [READ], [READ]] } });
  const changes = [["node", "n1", { status: "down" }]];
  assert.deepEqual(factsAt([step], { changes, sent: sentFor("a", READ) }).movesLeft, [[N2], [READ]]);
  assert.deepEqual(factsAt([step], { sent: sentFor("earlier", READ) }).movesLeft, step.moves.a);
  assert.deepEqual(factsAt([TEXT]).movesLeft, []);
});

test("if a task allows other moves of its kind, the map chooses among them, once the cluster is at rest", () => {
  const guidance = (options, allowed = [[N1, N2, N3], [READ]]) => {
    const { movesLeft, best, unchecked } = factsAt([taskOf("a", { moves: { a: [[N1]] }, allowed })], options);
    return { movesLeft, best, unchecked };
  };
  const way = { distance: 1, moves: [N2, N3] };
  const byScript = { movesLeft: [[N1]], best: [], unchecked: [N1, N2, N3] };
  assert.deepEqual(guidance({ way }), { movesLeft: [[N2]], best: [N2, N3], unchecked: [] });
  assert.deepEqual(guidance({ way: null, isSettled: false }), { ...byScript, movesLeft: [] });
  assert.deepEqual(guidance({ way: null, isSettled: false, at_us: 5 }), byScript);
  assert.deepEqual(guidance({ way: null }), byScript);
  assert.deepEqual(guidance({ isSettled: false }), byScript);
  assert.deepEqual(guidance({ way, isSettled: false }, [[READ]]), { ...byScript, unchecked: [] });
});

test("a task is busy while the learner's move still has effects", () => {
  const step = taskOf("a", { moves: { a: [[WRITE]] } });
  const isBusy = (change, ...commands) =>
    factsAt([step], { changes: [change], sent: sentFor("a", ...commands) }).isBusy;
  const operation = (client, outcome) => ["operation", "op1", { client, outcome, invoked_us: 0, responded_us: null }];
  for (const change of [IN_FLIGHT, ["workload", "workload", {}], operation("A", "pending")])
    assert.deepEqual([isBusy(change, WRITE), isBusy(change)], [true, false]);
  assert.equal(isBusy(operation("A", "ok"), WRITE), false);
  assert.equal(isBusy(operation("B", "pending"), WRITE), false);
  assert.equal(isBusy(operation("A", "pending"), READ), false, "the write is still to come");
});

test("a step's result is awaited until its goal is met", () => {
  const step = stepOf("result", "number", { awaits: "a" });
  const all = [factsAt([step]), factsAt([step], { changes: [met("a")] }), factsAt([TEXT])];
  assert.deepEqual(
    all.map(({ awaitsResult }) => awaitsResult),
    [true, false, false],
  );
});

test("a run has skipped something if an earlier goal is open, but a puzzle has its own run", () => {
  const steps = [taskOf("a", { awaits: "result", proofs: ["proof"] }), taskOf("b"), stepOf("puzzle", "puzzle")];
  const isSkipped = (place, ...goals) => factsAt(steps, { place, changes: goals.map((goal) => met(goal)) }).isSkipped;
  assert.equal(isSkipped(1, "result", "a", "proof"), false);
  assert.deepEqual(
    [isSkipped(1, "a", "proof"), isSkipped(1, "result", "proof"), isSkipped(1, "result", "a")],
    [true, true, true],
  );
  assert.equal(isSkipped(2), false);
});

test("the closest try at an impossible goal is made two steps later, by its map or by the script", () => {
  const claim = stepOf("claim", "goal", { tasks: ["try"], impossible: ["never"] });
  const steps = [claim, stepOf("why", "predict"), stepOf("result", "number", { awaits: "result" }), TEXT];
  const closestTry = (options) =>
    factsAt(steps, { place: 2, way: { distance: 1, moves: [N1] }, ...options }).closestTry;
  assert.equal(closestTry(), N1);
  for (const options of [{ place: 1 }, { changes: [met("result")] }]) assert.equal(closestTry(options), null);
  for (const way of [null, DEAD_END]) assert.equal(closestTry({ way }), "script");
  for (const options of [
    { isLoading: true },
    { isSettled: false },
    { run: { waiting: true } },
    { way: { distance: 0 } },
  ])
    assert.equal(closestTry(options), "wait");
  assert.deepEqual(
    [2, 3].map((place) => factsAt(steps, { place, changes: [met("result")] }).isSkipped),
    [false, true],
  );
});

test("a room fits its lesson if it has all goals, numbers, and stops of the story", () => {
  const steps = [
    taskOf("a", { tasks: ["a", "b"], stops: true }),
    taskOf("c", { numbers: ["acks", "ms"] }),
    stepOf("puzzle", "puzzle", { tasks: ["own"] }),
  ];
  const changes = [met("a"), unmet("b"), unmet("c"), ["measure", "acks", {}], ["measure", "ms", {}]];
  const fitting = factsAt(steps, { changes, pace: { stops_left: 1 } });
  assert.deepEqual([fitting.lacksGoals, fitting.lacksStops], [false, false]);
  for (const fewer of [changes.slice(1), changes.slice(0, -1)])
    assert.equal(factsAt(steps, { changes: fewer }).lacksGoals, true);
  assert.equal(factsAt(steps, { changes }).lacksStops, true);
});

test("the room may be another scenario's, or a class's", () => {
  const own = factsAt([TEXT], { app: { joined: { scenario: "lesson-quorums" } } });
  const other = factsAt([TEXT], { app: { joined: { scenario: "ring" }, classroom: {} } });
  assert.deepEqual([own.isLessonRoom, own.isInClass, other.isLessonRoom, other.isInClass], [true, false, false, true]);
});

test("time is held at the end of a step that stops it, until a step with an open goal", () => {
  const steps = [taskOf("a"), taskOf("b", { tasks: ["b", "c", "d"], stops: true }), TEXT, taskOf("e", { awaits: "d" })];
  const after = (goals, options, count = 4) =>
    factsAt(steps.slice(0, count), { place: 2, changes: [...goals].map((goal) => met(goal)), ...options });
  assert.deepEqual(
    ["a", "abc", "abcd", "abcde"].map((goals) => after(goals).isAtStop),
    [false, false, true, false],
  );
  assert.equal(after("abcd", {}, 3).isAtStop, true);
  assert.equal(after("abcd", { place: 3 }).isAtStop, false);
  const paces = [{}, { running: true }, { stops_left: 1 }];
  assert.deepEqual(
    paces.map((pace) => after("abcd", { pace }).isHeld),
    [true, false, false],
  );
});

test("a step that begins stopped holds time until its first move", () => {
  const step = taskOf("a", { tasks: ["a", "b"], stopped: true });
  const cases = [{}, { sent: sentFor("a", N1) }, { changes: [met("a")] }];
  assert.deepEqual(
    cases.map((options) => factsAt([step], options).isHeld),
    [true, false, false],
  );
  assert.equal(factsAt([taskOf("a")]).isHeld, false);
});

const measured = (id, count, at_us) => ["measure", id, { count }, at_us];

test("the latest typical mistake is answered, until it's put right", () => {
  const near = ["early", "late", "middle", "never"].map((id) => ({ id, at_least: 2, until: `no-${id}` }));
  const changes = [measured("early", 2, 1), measured("middle", 2, 2), measured("late", 2, 3)];
  const nearMiss = (...later) => factsAt([taskOf("a", { near })], { changes: [...changes, ...later] }).nearMiss;
  assert.equal(nearMiss(), "late");
  for (const change of [measured("late", 1, 4), ["measure", "late", null, 4], met("no-late", 4)])
    assert.equal(nearMiss(change), "middle");
  assert.equal(nearMiss(met("a", 4)), undefined);
});

test("in a goal, a mistake ends with the next move, unless it lasts or has led to a dead end", () => {
  const nearMiss = (commands, way, together) => {
    const step = stepOf("a", "goal", { tasks: ["a"], near: [{ id: "stale", at_least: 1, together }] });
    return factsAt([step], { changes: [measured("stale", 1, 10)], sent: sentFor("a", ...commands), way }).nearMiss;
  };
  assert.deepEqual([nearMiss([N1]), nearMiss([N1, N2])], ["stale", undefined]);
  assert.deepEqual([nearMiss([N1, N2], null, true), nearMiss([], null, true)], ["stale", undefined]);
  assert.equal(nearMiss([N1, N2], DEAD_END), "stale");
  assert.equal(factsAt([stepOf("puzzle", "puzzle")], { way: DEAD_END }).isDeadEnd, false);
});
