/** Time is in the learner's hands: Undo, Back, Pause, and moves in the past. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Timeline } from "../../../static/js/model/timeline.js";
import { inMenu, openPage, SERVER, until } from "../../support/page/page.js";
import { pass } from "../../support/page/virtual_time.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const write = (/** @type {string} */ value, client = "A") => ({ type: "write", client, key: "x", value });
const crash = (/** @type {string} */ node) => ({ type: "crash", node });
const READ = { type: "read", client: "B", key: "x" };

/** Open a lesson at a step, with all steps reached. @param {string} slug @param {string} step */
async function openAt(slug, step) {
  const known = { step, reached: 20, room: null, answers: { guess: "unsure" }, hints: {}, done: [], finished: false };
  const page = await openPage(`lessons/${slug}`, {
    saved: { "quorumscope.progress": JSON.stringify({ version: 1, lessons: { [slug]: known } }) },
  });
  await settled(page);
  return page;
}

/** @param {Page} page */
const coachOf = (page) => page.app.lessonClock.coach;

/** Wait until the coach has its room, with its history, and the answers to all moves. @param {Page} page */
async function settled(page) {
  const { run } = page.app;
  const coach = coachOf(page);
  await coach.answered;
  await until(() => !("id" in coach.state.phase) && coach.state.room === run.room && !run.waiting);
}

/** Make moves, each after the last one has had its time. @param {Page} page @param {object[]} commands */
async function act(page, ...commands) {
  for (const command of commands) {
    await pass(page.app, 0);
    assert((await page.app.actions.send(command)).accepted);
    await pass(page.app, 4);
  }
}

/** Return the commands to the cluster in the room's log. @param {Page} page */
async function logged({ app, window }) {
  const log = await (await window.fetch(new URL(`r/${app.run.room}/log.jsonl`, SERVER).href)).text();
  const [_header, ...entries] = log
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  return entries.filter(({ command }) => !/^(run|pause|step|set_|compare)/.test(command.type));
}

/** @param {Page} page */
const down = ({ app: { run } }) =>
  run.timeline
    .ids("node")
    .filter((/** @type {string} */ id) => run.timeline.at("node", id, Infinity).status === "down")
    .sort()
    .join();

/** @param {Page} page */
const lastOperation = ({ app }) => app.run.timeline.operationsBy(Infinity, 1)[0]?.[1];

/** Press Pause or Play. @param {Page} page */
function toggle(page) {
  page.one("#run").click();
}

/** Open a step, as the menu does. @param {Page} page @param {string} step */
async function open(page, step) {
  const place = page.app.boot.lesson.steps.findIndex((/** @type {{ id: string }} */ { id }) => id === step);
  inMenu(page, `.frame-steps li:nth-child(${place + 1}) button`).click();
  await settled(page);
}

test("Undo takes back moves with their check marks and feedback, also after a reload", async () => {
  const page = await openAt("five-masters", "write");
  await page.reads("#lesson-back", "Back");
  await act(page, write("apple"), crash("n1"), crash("n4"));
  assert(!coachOf(page).hasMissed);
  await act(page, crash("n3"));
  await until(() => coachOf(page).hasMissed && page.all(".near").length);
  await page.gone("#stage [data-next-move]");

  await page.goto("lessons/five-masters");
  await page.press("#lesson-back.primary", "Undo");
  await settled(page);
  assert.deepEqual([down(page), coachOf(page).hasMissed], ["n1,n4", false]);
  await page.gone(".near, #lesson-detour");

  await page.goto("lessons/five-masters");
  await until(() => page.document.querySelector("[data-task=first].met"));
  assert.equal(down(page), "n1,n4");
  await Promise.all(Array.from({ length: 4 }, () => coachOf(page).undo()));
  await until(() => !page.document.querySelector(".task.met"));
  assert.deepEqual([await logged(page), coachOf(page).canUndo], [[], false]);
});

test("after a read that was only early, the lesson answers it, and still points at the write", async () => {
  const page = await openAt("one-leader", "order");
  await act(page, READ);
  await page.shows(".near", "The read found nothing");
  await page.shows("#stage [data-next-move]", "Write");
  await page.reads("#lesson-back:not(.primary)", "Undo");

  await page.command({ type: "set_speed", speed: 0.0001 });
  await page.app.actions.send(write("pear"));
  await until(() => coachOf(page).facts.isBusy);
  assert(!coachOf(page).hasMissed);
});

test("without a connection, Undo and the other moves are disabled, and Back isn't", async () => {
  const page = await openAt("five-masters", "write");
  const { socket } = page.app.connection;
  const disabled = () => ["#lesson-back", "#lesson-do"].map((button) => page.one(button).disabled);
  await act(page, write("apple"));
  socket.disconnect();
  assert.deepEqual(disabled(), [true, true]);
  await coachOf(page).undo();
  await page.shows("#toasts", "The server didn’t answer");

  socket.connect();
  await page.press("#lesson-back", "Undo");
  await page.reads("#lesson-back", "Back");
  assert.deepEqual(await logged(page), []);
  socket.disconnect();
  assert.deepEqual(disabled(), [false, true]);
});

test("Undo takes back a setting, and its controls follow", async () => {
  const page = await openAt("version-numbers", "change");
  (await until(() => page.all(".options details")[0])).open = true;
  await page.press(".options button", "Set r to 1");
  await page.reads(".options summary", "r: 1");
  await page.press("#lesson-back", "Undo");
  await page.reads(".options summary", "r: 3");
  await page.reads("#show-r", "3");
  assert.deepEqual([page.one("#set-r").value, await logged(page)], ["3", []]);
});

test("Undo drops a queued move first, and then the one whose messages are in flight", async () => {
  const page = await openAt("five-masters", "write");
  await page.command({ type: "set_speed", speed: 0.0001 });
  await page.app.actions.send(write("apple"));
  const queued = page.app.actions.send(crash("n1"));
  await coachOf(page).undo();
  assert.deepEqual([await queued, lastOperation(page).outcome], [null, "pending"]);
  await coachOf(page).undo();
  assert.deepEqual([lastOperation(page), page.app.playhead.pace.running], [undefined, true]);
});

test("writes at the same moment are one move, and time stops for them again", async () => {
  const page = await openAt("two-writers", "once");
  for (let round = 0; round < 2; round++) {
    await page.press("#stage [data-client=A] [data-next-move]", "plum");
    await page.press("#stage [data-client=B] [data-next-move]:not([aria-disabled])", "pear");
    await until(() => page.app.lessonClock.isHeld);
    await coachOf(page).undo();
    assert.deepEqual([await logged(page), page.app.playhead.pace.stops_left], [[], 1]);
  }
});

test("a puzzle gets its actions back, and a solution after Undo is the learner's own", async () => {
  const page = await openAt("five-masters", "puzzle");
  await act(page, crash("n1"), crash("n2"), READ, READ);
  await until(() => coachOf(page).hasMissed);
  assert.equal(inMenu(page, "#lesson-skip").textContent, "Leave unfinished");
  await page.goto("lessons/five-masters");
  await Promise.all([coachOf(page).undo(), coachOf(page).undo()]);
  assert.equal(coachOf(page).state.sent.length, 2);
  await act(page, crash("n3"), write("fig"));
  await page.shows(".solved", "You solved it in 4 actions");
  await page.reads("#lesson-on.primary", "Continue");
  await page.reads("#lesson-back", "Back");
  await coachOf(page).undo();
  assert.equal((await logged(page)).length, 4);
});

test("a move in the past drops the later ones, but none of an earlier step", async () => {
  const page = await openAt("version-numbers", "ask");
  const { playhead } = page.app;
  await act(page, { type: "restart", node: "n1" }, { type: "restart", node: "n2" }, crash("n1"));
  playhead.seek((await logged(page))[0].at_us);
  await page.shows("[data-switch=n2][data-next-move]", "");
  await page.app.actions.send(crash("n3"));
  assert.deepEqual([down(page), playhead.isLive], ["n2,n3", true]);
  await until(() => playhead.pace.running);

  playhead.seek(0);
  await page.app.actions.send(crash("n3"));
  assert.deepEqual([down(page), lastOperation(page).outcome], ["n1,n2,n3", "ok"]);
});

test("Back rewinds the cluster to the question, where Play only replays the past", async () => {
  const page = await openAt("version-numbers", "again");
  const { playhead, run } = page.app;
  await open(page, "why");
  await page.shows("#lesson-note", "Rewound");
  const { room } = run;
  await open(page, "again");
  assert.deepEqual([run.room, playhead.isLive], [room, true], "nothing happens between these steps");
  await open(page, "change");
  assert.equal(down(page), "n1");
  await open(page, "guess");
  assert.equal(lastOperation(page).outcome, "pending");

  const { seq } = run;
  toggle(page);
  assert(playhead.isMoving && !playhead.isLive);
  playhead.setSpeed(1);
  await until(() => playhead.isLive);
  page.key("ArrowRight");
  assert.equal((await page.app.connection.call("digest", {})).seq, seq);
  await open(page, "count");
  await page.shows("[data-number=olds]", "2");
});

test("Back returns to the learner's own run, also after a reload", async () => {
  const page = await openAt("five-masters", "write");
  // The script crashes them in the other order, and sooner.
  await act(page, write("apple"), crash("n2"), crash("n1"));
  await page.app.actions.send(write("pear"));
  await page.command({ type: "run" });
  await until(() => page.app.lessonClock.isHeld);
  const moves = await logged(page);
  await open(page, "guess");
  await open(page, "count");
  await until(() => lastOperation(page).outcome === "ok");
  await open(page, "change");
  await act(page, { type: "restart", node: "n1" });

  await page.goto("lessons/five-masters");
  await open(page, "count");
  await page.shows("[data-number=acks]", "3");
  assert.deepEqual(await logged(page), moves);
  await open(page, "guess");
  assert.deepEqual([await logged(page), lastOperation(page).outcome], [moves, "pending"]);
  assert(page.app.lessonClock.isHeld);
});

test("Back doesn't return to a run that another tab had already taken further", async () => {
  const page = await openAt("five-masters", "claim");
  // The coach doesn't know about these commands, as if they came from another tab.
  for (const command of [write("apple"), crash("n1"), crash("n2"), write("pear")]) {
    await page.command(command);
    await pass(page.app, command.value === "pear" ? 1.5 : 4);
  }
  await open(page, "write");
  await until(() => coachOf(page).course.isDone);
  await open(page, "guess");
  await open(page, "write");
  assert.deepEqual([await logged(page), down(page)], [[], ""]);
});

test("after Back, time still waits for a move that has to come while messages are in flight", async () => {
  const page = await openAt("who-fans-out", "order");
  const { lessonClock, actions, playhead } = page.app;
  await actions.send({ ...write("plum"), via: "n3" });
  await page.command({ type: "set_speed", speed: 0.1 });
  await until(() => lessonClock.isHeld);
  await open(page, "fuse");
  await actions.send(crash("n3"));
  await until(() => coachOf(page).course.isDone);
  await open(page, "guess");
  await open(page, "fuse");
  assert.deepEqual([playhead.pace.running, down(page), lastOperation(page).outcome], [false, "", "pending"]);
});

test("the learner's pause outlasts steps, moves, Undo, and a reload, until they press Play", async () => {
  const page = await openAt("five-masters", "guess");
  const { playhead } = page.app;
  await page.command({ type: "set_speed", speed: 0.0001 });
  await open(page, "count");
  await until(() => playhead.pace.running);
  toggle(page);
  await until(() => !playhead.pace.running);
  await page.reads("#lesson-waiting", "Paused. Press Play to continue.");
  await page.command({ type: "set_speed", speed: 0.001 });
  while (lastOperation(page).outcome === "pending") {
    const { seq } = await page.app.connection.command({ type: "step" });
    await until(() => page.app.run.seq >= seq && !page.app.run.waiting);
  }
  await page.shows("[data-number=acks]", "3");
  assert(!playhead.pace.running);
  await open(page, "change");
  const answers = await Promise.all(
    [write("pear"), crash("n3"), crash("n4")].map((move) => page.app.actions.send(move)),
  );
  assert.equal(new Set(answers.map(({ at_us }) => at_us)).size, 1);
  await coachOf(page).undo();
  await settled(page);
  assert.deepEqual([down(page), playhead.isPaused], ["n1,n2,n3", true]);

  await page.goto("lessons/five-masters");
  await page.press("#run.primary", "Play");
  await until(() => lastOperation(page).outcome === "fail");
});

test("Play after a pause continues time with one request", async () => {
  const page = await openAt("five-masters", "write");
  const { playhead, actions, connection } = page.app;
  await page.command({ type: "set_speed", speed: 0.0001 });
  await actions.send(write("apple"));
  await page.press("#run", "Pause");
  await until(() => !playhead.pace.running);
  const sent = [];
  connection.socket.onAnyOutgoing((event, request) => event === "command" && sent.push(request.command.type));
  toggle(page);
  await until(() => playhead.pace.running);
  assert.deepEqual([sent, page.texts("#toasts > *"), coachOf(page).state.isPaused], [["run"], [], false]);
});

test("after an early move that's still in effect, a learner is asked neither to repeat nor to undo it (long)", async () => {
  const page = await openAt("five-masters", "write");
  await page.command({ type: "set_speed", speed: 0.0001 });
  await page.app.actions.send(write("apple"));
  await act(page, crash("n1"));
  await until(() => page.document.querySelector("[data-task=first].met"));
  await page.gone("#lesson-detour");
  await page.reads("#lesson-back:not(.primary)", "Undo");
  await act(page, READ);
  await page.shows("#lesson-detour", "Press “Undo”");
  await page.reads("#lesson-back.primary", "Undo");
});

test("Undo passes the focus on if it disappears", async () => {
  const page = await openAt("five-masters", "claim");
  await act(page, crash("n1"));
  page.one("#lesson-back").focus();
  await coachOf(page).undo();
  await page.gone("#lesson-back");
  assert.equal(page.document.activeElement.id, "lesson-next");
});

test("once nothing moves, Play replays the moves of the last step that had any", async () => {
  const page = await openAt("five-masters", "reason");
  const { playhead, run } = page.app;
  await page.reads("#run", "Play");
  toggle(page);
  assert.equal(playhead.past.at_us, run.timeline.at("goal", "sent", Infinity).done_us);
  await page.reads("#run", "Pause");
});

/** Return a function that picks from a list, always in the same way for a seed. @param {number} seed */
function picker(seed) {
  let state = seed + 1;
  return (/** @type {any[]} */ options) => {
    state = (state * 48271) % 2147483647;
    return options[Math.floor(state / 7) % options.length];
  };
}

/**
 * Use a lesson at random. After each gesture, the log must end with exactly the moves that survive, and the page must
 * show the same as a fresh replay of that log.
 * @param {string} slug @param {number} seed @param {number} gestures
 */
async function walk(slug, seed, gestures) {
  const page = await openPage(`lessons/${slug}`);
  const { app } = page;
  const coach = coachOf(page);
  const { course } = coach;
  const pick = picker(seed);
  /** The log's moves from earlier steps, and this step's moves as lists of log positions. */
  let earlier = /** @type {number[]} */ ([]);
  let moves = /** @type {{ seq: number, at_us: number }[][]} */ ([]);
  /** What `earlier` was when the learner entered each step of this run. */
  const earlierAt = new Map();
  const told = /** @type {string[]} */ ([]);

  const move = async () => {
    const [asked] = coach.factsOnScreen.movesLeft.flat();
    const command = pick([asked, asked, undefined]) ?? pick([READ, ...course.step.allowed.flat()]);
    if (coach.refusal(command)) return;
    const { moment_us } = coach;
    // Without this, the move would wait for its turn in wall-clock time.
    if (app.playhead.isLive) await pass(app, pick([0, 1, 5]));
    const answer = await app.actions.send(command);
    moves = moves.filter(([first]) => first.at_us <= moment_us);
    if (!answer?.accepted) return;
    if (coach.state.sent.at(-1).startsMove) moves.push([answer]);
    else moves.at(-1).push(answer);
  };
  const undo = async () => {
    if (coach.canUndo) moves.pop();
    await coach.undo();
  };
  const turn = async (/** @type {number} */ by) => {
    const { room } = app.run;
    const step = course.steps[course.place + by];
    if (!step) return;
    course.save(() => ({ reached: course.steps.length - 1 }));
    await open(page, step.id);
    const kept = [...earlier, ...moves.flat().map(({ seq }) => seq)];
    if (app.run.room === room) earlier = kept;
    else if (by < 0 && earlierAt.has(step.id)) earlier = earlierAt.get(step.id);
    else {
      earlier = [];
      earlierAt.clear();
    }
    if (by > 0 && app.run.room === room) earlierAt.set(step.id, earlier);
    moves = [];
    if (by < 0)
      assert(
        !step.tasks.some((task) => app.run.timeline.at("goal", task, Infinity).done_us !== null),
        "a task can be done again",
      );
  };
  const next = () => turn(1);
  const back = () => turn(-1);
  const pause = () => toggle(page);
  const seek = () => app.playhead.seek(Math.floor(app.run.now_us * pick([0, 0.5, 0.9, 0.99])));
  const wait = () => app.lessonClock.isHeld || pass(app, 5);

  await settled(page);
  for (let i = 0; i < gestures; i++) {
    const gesture = pick([move, move, move, move, undo, undo, next, next, back, pause, seek, wait]);
    told.push(`${course.step.id}: ${gesture.name}`);
    await gesture();
    await settled(page);
    const about = `${slug} ${seed}: ${told.join(", ")}`;
    const surviving = [...earlier, ...moves.flat().map(({ seq }) => seq)];
    assert.deepEqual(
      (await logged(page)).map(({ seq }) => seq),
      surviving,
      about,
    );
    await checkAgainstReplay(page, about);
  }
  page.close();
}

/** @param {Page} page @param {string} about */
async function checkAgainstReplay({ app, window }, about) {
  const { room, seq, now_us, timeline } = app.run;
  const statesOf = (/** @type {any} */ source) =>
    JSON.stringify(["node", "record", "operation", "goal", "measure"].map((kind) => source.all(kind, now_us)));
  const shown = statesOf(timeline);
  const history = await window.fetch(new URL(`r/${room}/history?seq=${seq}&until=${now_us}`, SERVER).href);
  const replayed = new Timeline();
  for (const line of (await history.text()).trim().split("\n")) replayed.append(JSON.parse(line).changes ?? []);
  assert.equal(shown, statesOf(replayed), about);
}

test("after any gestures, the run is that of the moves that survive", () => walk("five-masters", 1, 40));

test("after any gestures in any kind of lesson, the run is that of the moves that survive (long)", async () => {
  for (const slug of ["two-writers", "who-is-down", "one-random-node", "who-fans-out", "deletes"])
    await walk(slug, 2, 40);
});

test("a pause says how to continue, instead of asking to watch", async () => {
  const page = await openAt("one-leader", "order");
  await page.command({ type: "set_speed", speed: 0.0002 });
  await page.app.actions.send(write("pear"));
  await page.press("#run");
  await until(() => coachOf(page).label === "Paused. Press Play to continue.");
});
