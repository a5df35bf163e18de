/** What a lesson offers and answers when the learner asks for help. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { adviceFor } from "../../../static/js/lessons/advice.js";
import { detourOf, isOnCourse, needsUndo } from "../../../static/js/lessons/detours.js";
import { Help } from "../../../static/js/lessons/help.js";
import { Maps } from "../../../static/js/lessons/maps.js";
import { situationOf } from "../../../static/js/lessons/situation.js";
import { useAssignment } from "../../../static/js/lib/assignment.js";
import { t } from "../../../static/js/lib/words.js";
import { inBrowser, inTurn, refusal } from "../../support/page/fake_browser.js";
import { courseOf, crash, met, READ, stepOf, timelineOf, unmet, WRITE } from "../../support/page/steps.js";

const [N1, N2, N3] = ["n1", "n2", "n3"].map(crash);
const WAIT = { type: "wait" };
const RESTART = { type: "restart" };
const CLOSEST = { type: "closest" };
const move = (command) => ({ type: "move", command });
const undo = (command, isDeadEnd) => ({ type: "undo", command, isDeadEnd });

// Advice

/** The learner has crashed n1, n2, and so on. `distances` has the map's entry at the start, and after each move. */
function adviceOnMap(distances, actions = 0) {
  const sent = distances.slice(1).map((_, i) => ({ command: crash(`n${i + 1}`), at_us: 10 * (i + 1) }));
  const pathFrom = (at_us = Infinity) => {
    const distance = distances[sent.filter((entry) => entry.at_us <= at_us).length];
    return distance === null ? null : { distance, moves: distance > 0 && distance < Infinity ? [READ, WRITE] : [] };
  };
  return adviceFor({ step: { actions }, sent, isSettled: true, pathFrom });
}

test("on a map, the advice is the best move, until none is needed", () => {
  assert.deepEqual(adviceOnMap([2, 9]), move(READ));
  assert.deepEqual(adviceOnMap([1, 0]), WAIT);
});

test("a way only counts if the puzzle has enough actions left for it", () => {
  assert.deepEqual(adviceOnMap([2, 2], 3), move(READ));
  assert.deepEqual(adviceOnMap([2, 2], 2), undo(N1, true));
  assert.deepEqual(adviceOnMap([3, 2, 2, 1], 3), undo(N2, true));
});

test("the wrong turn is the last move before which there was a way", () => {
  assert.deepEqual(adviceOnMap([2, 1, Infinity, Infinity]), undo(N2, true));
  assert.deepEqual(adviceOnMap([2, null, 1, null]), undo(N3, false));
  assert.deepEqual(adviceOnMap([null, null, null]), undo(N1, false));
  assert.deepEqual(adviceOnMap([Infinity]), RESTART);
});

function adviceByScript(commands, position) {
  const sent = commands.map((command) => ({ command }));
  return adviceFor({ step: { solution: [N1, READ] }, sent, isSettled: true, pathFrom: null, ...position });
}

test("without a map, the advice leads back to the script, and along it", () => {
  assert.deepEqual(adviceByScript([]), move(N1));
  assert.deepEqual(adviceByScript([N1]), move(READ));
  assert.deepEqual(adviceByScript([N2, N3]), undo(N2, false));
  assert.deepEqual(adviceByScript([N1, READ, N3]), undo(N3, false));
  assert.deepEqual(adviceByScript([N1, READ]), WAIT);
  assert.deepEqual(adviceByScript([N1, READ], { isOver: true }), RESTART);
});

test("no move is advised while one is in progress, or after the closest try", () => {
  assert.deepEqual(adviceByScript([], { isSettled: false, hasMetTasks: true }), WAIT);
  assert.deepEqual(adviceByScript([], { hasMetTasks: true }), CLOSEST);
});

// Maps

const FIELDS = { node: ["id", "status", "hints"], goal: ["id"], operation: ["client"], measure: ["id", "count"] };
const FEATURES = { fields: FIELDS, measures: ["acks"] };
const node = (status, at_us) => ["node", "n1", { status }, at_us];
const nameOf = (...changes) => situationOf([timelineOf(...changes)], FEATURES, Infinity);

test("a situation's name is the FNV-1a hash of its sorted lines, as in the saved maps", () => {
  // "0 goal read\n0 node n1 up \n1 node n1 down 2"
  const clusters = [timelineOf(node("up"), met("read")), timelineOf(["node", "n1", { status: "down", hints: [7, 8] }])];
  assert.equal(situationOf(clusters, FEATURES, Infinity), "a2c23f4c");
  assert.equal(nameOf(["measure", "acks", { count: 17 }]), "00ed626d");
});

test("a situation only has met goals, pending operations, and the step's measures", () => {
  const operation = (id, outcome) => ["operation", id, { client: "A", outcome }];
  const measure = (id) => ["measure", id, { count: 1 }];
  assert.equal(nameOf(unmet("read"), operation("op1", "ok"), measure("other")), nameOf());
  for (const change of [met("read"), operation("op1", "pending"), measure("acks")])
    assert.notEqual(nameOf(change), nameOf());
  assert.equal(nameOf(operation("op1", "pending"), operation("op2", "pending")), nameOf(operation("op1", "pending")));
});

function newMaps(boot = { lesson: { hints: "maps" } }) {
  const timeline = timelineOf(node("up"), node("down", 10), node("frozen", 20));
  const app = { boot, run: { timeline }, wakes: 0, wake: () => app.wakes++ };
  return new Maps(app);
}

inBrowser("a map has the way from each moment's situation", async (browser) => {
  const maps = newMaps();
  const { run } = maps.app;
  const ofBoth = situationOf([run.timeline, run.timeline], FEATURES, 0);
  const situations = { [nameOf(node("up"))]: [2, 1, 0], [nameOf(node("down"))]: [], [ofBoth]: [0] };
  browser.routes["GET maps"] = { goal: { features: FEATURES, commands: [READ, WRITE], situations } };
  await maps.load();
  assert.deepEqual(maps.pathFrom({ id: "goal" }, 9), { distance: 2, moves: [WRITE, READ] });
  assert.deepEqual(maps.pathFrom({ id: "goal" }, 10), { distance: Infinity, moves: [] });
  assert.equal(maps.pathFrom({ id: "goal" }), null);
  assert.equal(maps.pathFrom({ id: "constructor" }), null);
  run.comparison = run.timeline;
  assert.deepEqual(maps.pathFrom({ id: "goal" }, 0), { distance: 0, moves: [] });
});

inBrowser("maps are requested one at a time, until they have arrived", async (browser) => {
  await newMaps({}).load();
  const maps = newMaps();
  browser.routes["GET maps"] = inTurn(null, refusal("busy"), { goal: {} });
  for (const [requests, hasMap] of [
    [1, false],
    [2, false],
    [3, true],
    [3, true],
  ]) {
    await Promise.all([maps.load(), maps.load()]);
    assert.deepEqual([browser.requests.length, maps.app.wakes, maps.has({ id: "goal" })], [requests, requests, hasMap]);
  }
});

// Help

/** Open the first of two equal steps. `calls` has the help's calls to the page. */
function helpWith(kind, fields, written = { count: 0 }) {
  const course = courseOf(["first", "second"].map((id) => stepOf(id, kind, { tasks: ["task"], ...fields })));
  const calls = [];
  const coach = {
    state: { step: "first", sent: [] },
    advice: move(N1),
    moveCount: 0,
    app: { playhead: { goLive: () => calls.push("live") } },
    maps: { load: () => calls.push("maps") },
    draw: () => calls.push("draw"),
    dispatch: (event) => calls.push(event),
  };
  const help = new Help(coach, course, [written, written]);
  const follow = (changes) => {
    Object.assign(coach, changes);
    help.followMoves();
  };
  follow();
  return { help, course, calls, follow };
}

inBrowser("only a puzzle offers its solution, and never as homework", () => {
  assert.equal(helpWith("goal").help.offersSolution, false);
  const { help } = helpWith("puzzle");
  assert.equal(help.offersSolution, true);
  useAssignment({ isAssigned: false });
  assert.equal(help.offersSolution, true);
  useAssignment({ isAssigned: true });
  assert.equal(help.offersSolution, false);
});

test("help is for a step with tasks, after its result has come. Hints end when it's done", () => {
  assert.equal(helpWith("goal", { tasks: [] }).help.isOffered, false);
  const { help, course } = helpWith("goal", { awaits: "result" });
  assert.deepEqual([help.isOffered, help.offersHint], [false, false]);
  course.meet(new Set(["result"]));
  assert.deepEqual([help.isOffered, help.offersHint], [true, true]);
  course.meet(new Set(["result", "task"]));
  assert.deepEqual([help.isOffered, help.offersHint], [true, false]);
});

test("a guided step has only its written hints", () => {
  const { help } = helpWith("do", {}, { count: 2 });
  help.hint();
  assert.deepEqual([help.shownIn(0), help.offersHint], [1, true]);
  help.hint();
  assert.deepEqual([help.shownIn(0), help.offersHint], [2, false]);
  assert.equal(help.shownIn(1), 0);
});

test("after a goal's written hints comes advice for the present", () => {
  const { help, calls } = helpWith("goal", {}, { count: 1 });
  help.ask("claim");
  assert.deepEqual(calls, ["live", "maps", "draw"]);
  assert.equal(help.advice, null);
  help.hint();
  assert.deepEqual([help.answer, help.advice], ["", null]);
  help.hint();
  assert.deepEqual([help.answer, help.advice, help.shownIn(0)], ["Try this: Crash n1.", move(N1), 1]);
});

test("advice for an impossible goal says what it's for, and never that there was a way", () => {
  const { help, follow } = helpWith("goal", { impossible: ["never"] });
  help.hint();
  assert.equal(help.answer, "See how close you can get. Try this: Crash n1.");
  follow({ advice: undo(N1, true) });
  assert.match(help.answer, /^See how close you can get. Try going back/);
});

test("a puzzle points at a move to take back, but never at one to make", () => {
  const { help, follow } = helpWith("puzzle");
  help.hint();
  assert.deepEqual([help.answer, help.advice], [t("advice.on_the_way"), null]);
  follow({ advice: undo(N1, true) });
  assert.deepEqual(help.advice, undo(N1, true));
});

test("the answer depends on the question and on the advice", () => {
  const { help, follow } = helpWith("goal");
  for (const [request, advice, code] of [
    ["early_claim", WAIT, "early_claim"],
    ["right_claim", WAIT, "right_claim"],
    ["claim", WAIT, "wait"],
    ["claim", move(N1), "wrong_claim"],
    ["claim", undo(N1, false), "wrong_claim"],
    ["claim", undo(N1, true), "claim_at_dead_end"],
    ["hint", undo(N1, false), "go_back"],
    ["hint", undo(N1, true), "dead_end"],
    ["hint", CLOSEST, "closest"],
    ["hint", RESTART, "restart"],
    ["hint", WAIT, "wait"],
  ]) {
    help.ask(request);
    follow({ advice });
    assert.equal(help.answer, t(`advice.${code}`, { move: "Crash n1" }));
  }
  follow({ state: { isPaused: true } });
  assert.equal(help.answer, t("lesson.paused"));
});

test("a step can have its own words for after the closest try", () => {
  const { help, follow } = helpWith("goal", {}, { count: 0, last: { textContent: "Count them." } });
  follow({ advice: CLOSEST });
  help.hint();
  assert.equal(help.answer, "Count them.");
});

for (const [name, happen] of Object.entries({
  "a move": ({ follow }) => follow({ moveCount: 2, advice: WAIT }),
  "an undo that's enough": ({ follow }) => follow({ moveCount: 0 }),
  "another step": ({ course }) => course.goTo(1),
  "a success": ({ course }) => course.meet(new Set(["task"])),
  "a restart": ({ help }) => help.restart(false),
})) {
  test(`an answer ends with ${name}`, () => {
    const page = helpWith("goal");
    page.follow({ moveCount: 1 });
    page.help.hint();
    happen(page);
    page.follow();
    assert.equal(page.help.answer, "");
  });
}

test("the advice to go back stays until the learner is far enough back, or moves on", () => {
  const back = undo(N1, true);
  const isAnsweredAfter = (...moments) => {
    const { help, follow } = helpWith("goal");
    follow({ moveCount: 3, advice: back });
    help.hint();
    for (const [moveCount, advice] of moments) follow({ moveCount, advice });
    return help.answer !== "";
  };
  assert.equal(isAnsweredAfter([2, WAIT], [2, back], [1, back]), true);
  assert.equal(isAnsweredAfter([2, WAIT], [2, move(N2)]), false);
  assert.equal(isAnsweredAfter([2, back], [3, back]), false);
  assert.equal(isAnsweredAfter([4, back]), false);
});

test("the coach plays the solution", () => {
  const { help, calls } = helpWith("puzzle");
  help.restart(true);
  assert.deepEqual(calls, [{ type: "restarted", show: true }]);
});

test("any move in this step is a try", () => {
  const hasTried = (allowed, commands, step = "first") => {
    const { help, follow } = helpWith("goal", { allowed });
    follow({ state: { step, sent: commands.map((command) => ({ command })) } });
    return help.hasTried;
  };
  assert.equal(hasTried([[N1], [READ]], [N1]), true);
  assert.equal(hasTried([[N1], [READ]], [N1, READ]), true);
  assert.equal(hasTried([[N1], [READ]], [READ], "earlier"), false);
  assert.equal(hasTried([[N1]], [N1]), true);
  assert.equal(hasTried([[N1]], []), false);
});

// Detours

/** Return the coach's state and facts. The learner is at the second of four tasks. */
function afterMove(last, facts, hasStrayed = true) {
  const moves = { write: [[WRITE]], crash: [[N1], [N2]], read: [[READ]] };
  const step = stepOf("story", "do", { tasks: ["write", "crash", "watch", "read"], moves });
  const sent = last ? [{ task: "crash", ...last }] : [];
  return [
    { sent, hasStrayed },
    { step, task: "crash", isBusy: false, movesLeft: [[N2]], ...facts },
  ];
}

const detourAfter = (...move) => detourOf(...afterMove(...move));

test("a move that the task doesn't ask for is too early, or something else", () => {
  assert.equal(detourAfter({ command: READ }), "too_early");
  assert.equal(detourAfter({ command: WRITE }), "other_move");
  assert.equal(detourAfter({ command: N2, task: "write" }), "was_early");
  assert.equal(detourAfter({ command: N2, task: "write", isAsked: true }), null);
  assert.equal(detourAfter({ command: N1, task: "write" }), null);
});

test("after a detour, the learner is stuck once the task's own moves have failed", () => {
  for (const last of [{ command: N1 }, { command: N3, isAsked: true }]) {
    assert.equal(detourAfter(last), null);
    assert.equal(detourAfter(last, { movesLeft: [], isBusy: true }), null);
    assert.equal(detourAfter(last, { movesLeft: [] }), "stuck");
  }
});

test("only a guided task has detours, and only after a move that it doesn't allow", () => {
  assert.equal(detourAfter(null), null);
  assert.equal(detourAfter({ command: N3 }, {}, false), null);
  assert.equal(detourAfter({ command: N3, isUnchecked: true }), null);
  assert.equal(detourAfter({ command: N3, task: undefined }, { task: undefined }), null);
  assert.equal(detourAfter({ command: N3 }, { step: stepOf("free", "goal") }), null);
});

test("a task stays the way on after an early move, and while its own move is in progress", () => {
  assert.equal(isOnCourse(...afterMove({ command: READ })), true);
  assert.equal(isOnCourse(...afterMove({ command: N1, isAsked: true }, { isBusy: true })), true);
  assert.equal(isOnCourse(...afterMove({ command: N1, isAsked: true }, { movesLeft: [] })), false);
  assert.equal(isOnCourse(...afterMove({ command: WRITE }, { isBusy: true })), false);
});

test("an early move needn't be taken back", () => {
  assert.deepEqual(["too_early", "was_early", "other_move", "stuck", null].filter(needsUndo), ["other_move", "stuck"]);
});
