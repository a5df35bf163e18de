/** Goals: any way counts, hints start where the learner is, and "It can't be done" is an answer. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inMenu, openPage, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const PEAR = { type: "write", client: "A", key: "x", value: "pear" };
const READ = { type: "read", client: "B", key: "x" };
const crash = (/** @type {string} */ node) => ({ type: "crash", node });
const coachOf = (/** @type {Page} */ page) => page.app.lessonClock.coach;

/** Open a lesson at a step, with a fast clock, and wait for its maps. @param {string} step */
async function openAt(step, slug = "read-by-majority") {
  const known = { step, reached: 0, room: null, answers: {}, hints: {}, done: [], finished: false };
  const page = await openPage(`lessons/${slug}`, {
    saved: { "quorumscope.progress": JSON.stringify({ version: 1, lessons: { [slug]: known } }) },
  });
  await page.command({ type: "set_speed", speed: 0.1 });
  await until(() => coachOf(page).maps.url === null);
  return page;
}

/** Make moves without waiting in between, as a hasty learner does. @param {Page} page @param {object[]} commands */
async function play(page, ...commands) {
  await Promise.all(commands.map((command) => page.app.actions.send(command)));
  await until(() => coachOf(page).advice.type !== "wait");
}

/** @param {Page} page */
async function undo(page) {
  const { room } = page.app.joined;
  await page.press("#lesson-back", "Undo");
  await until(() => page.app.run.room !== room && coachOf(page).advice.type !== "wait");
}

test("nothing points the way to a goal, any pair of nodes counts, and the next text names that pair", async () => {
  const page = await openAt("write");
  const { room } = page.app.joined;
  await page.shows(".step .goal", "Goal: Get Ada an OK for pear");
  assert.deepEqual(page.all("[data-next-move], #lesson-do, #lesson-next, .frame-actions .primary"), []);
  await play(page, crash("n1"), crash("n3"), PEAR);
  assert.equal(await page.app.actions.send(crash("n2")), null);
  await page.shows("#toasts", "You’ve reached the goal.");
  await page.press("#lesson-next.primary", "Next");
  await page.shows(".step", "Ada has her OK, and n1 and n3 still say nut.");
  assert.equal(page.app.joined.room, room);
});

test("the first hint is a question, and later ones name a move, or the move to undo", async () => {
  const page = await openAt("write");
  await play(page, crash("n2"));
  await page.press("#lesson-hint");
  await page.shows(".hint", "How many can Ada do without?");
  await page.gone("#lesson-advice");
  await page.press("#lesson-hint");
  await page.shows("#lesson-advice", "Try this: Crash n4.");
  await page.shows("[data-switch=n4][data-next-move]", "");

  await play(page, PEAR, crash("n4"));
  await page.gone("#lesson-advice");
  await page.shows(".near", "The pears reached 4 nodes");
  await page.press("#lesson-hint");
  await page.shows("#lesson-advice", "Go back to before this move: Write “pear” as Ada.");
  await undo(page);
  await page.shows("#lesson-advice", "Write “pear” as Ada.");
  await undo(page);
  await page.gone("#lesson-advice");
});

test("a move that waits for messages says so", async () => {
  const page = await openAt("write");
  await page.command({ type: "set_speed", speed: 0.0001 });
  await page.app.actions.send(PEAR);
  await until(() => page.app.run.timeline.inFlight(page.app.run.timeline.until_us).length > 0);
  void page.app.actions.send(crash("n1"));
  await page.shows("#toasts", "That move waits until the messages have arrived.");
});

for (const [nodes, sleeper] of [
  [["n1"], "n1"],
  [["n1", "n2"], "n3"],
]) {
  test(`moves in mid-flight count, and the story goes on only from a checked ending: ${nodes}`, async () => {
    const page = await openAt("cancel", "deletes");
    const [first, second] = nodes;
    const { actions, playhead, run } = page.app;
    const pause = async () => {
      await until(() => playhead.pace.running);
      await page.command({ type: "pause" });
      await until(() => !playhead.pace.running);
      await coachOf(page).dispatch({ type: "paused" });
    };
    // A message takes ten seconds.
    await page.command({ type: "set_speed", speed: 0.0001 });
    await actions.send({ type: "delete", client: "A", key: "x" });
    await pause();
    await actions.send(crash(first));
    if (second) {
      await pause();
      await page.command({ type: "step" });
      await until(() => run.timeline.at("record", `${second}/x`, Infinity).value !== "plum");
      await actions.send(crash(second));
    }
    await page.command({ type: "set_speed", speed: 0.1 });
    await page.press("#lesson-next", "Next");
    await page.shows(".step", `No one remembers ${sleeper}.`);
  });
}

test("a node that crashes while the write is in flight has missed it, too", async () => {
  const page = await openAt("sleep", "sleeping-node");
  const { actions, playhead } = page.app;
  // A message takes ten seconds.
  await page.command({ type: "set_speed", speed: 0.0001 });
  await actions.send(PEAR);
  await until(() => playhead.pace.running);
  await page.command({ type: "pause" });
  await until(() => !playhead.pace.running);
  await coachOf(page).dispatch({ type: "paused" });
  await actions.send(crash("n4"));
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.press("#lesson-next", "Next");
  await page.shows(".step", "Restart n4.");
});

test("a step that counts a round of gossip has no switch to crash a node", async () => {
  const page = await openAt("ask", "sleeping-node");
  await until(() => page.app.run.timeline.at("node", "n1", Infinity));
  const controls = page.app.lessonControls();
  assert.deepEqual([controls.offers("nodes"), controls.hasSwitch("n1")], [true, false]);
});

test("a wrong claim is answered by where the learner is", async () => {
  const page = await openAt("write");
  await page.press("#lesson-impossible");
  await page.shows("#lesson-advice", "Give it one try first.");
  await play(page, PEAR);
  await page.press("#lesson-impossible");
  await page.shows("#lesson-advice", "Not from here. But there was a way before this move: Write “pear” as Ada.");
  await undo(page);
  await page.press("#lesson-impossible");
  await page.shows("#lesson-advice", "There’s a way. Want a hint?");
});

test("after a right claim and its reason, the page plays the closest try in the learner's own cluster", async () => {
  const page = await openAt("write");
  const { room } = page.app.joined;
  await play(page, crash("n1"), crash("n2"), PEAR);
  await page.press("#lesson-next", "Next");
  await play(page, READ);
  await page.shows(".near", "replied with it.");
  await page.press("#lesson-impossible");
  await page.press(".step input[value=overlap]");
  await page.press("#lesson-next", "Find out");
  await page.shows("#lesson-waiting", "Here’s the closest you can get.");
  await page.shows(".step", "Replies that said pear: 1 of 3.");
  await page.shows(".step", "only n1 and n2 missed the write");
  assert.equal(page.app.joined.room, room);
});

for (const [slug, goal, ...reasons] of [
  ["five-masters", "change", "heir", "saved"],
  ["read-by-majority", "read", "vote", "catch-up"],
  ["tune-w-r-n", "price", "crash", "slow"],
  ["how-many-may-fail", "third", "majority", "lost"],
  ["new-old-inversion", "change", "memory", "finished"],
  ["sessions", "again", "quiet", "spread"],
  ["data-centers", "none", "levels", "minority"],
]) {
  for (const reason of reasons) {
    const mark = reason === "vote" ? "" : " (long)";
    test(`in ${slug}, the wrong reason ${reason} leads to the learner's own try${mark}`, async () => {
      const page = await openAt(goal, slug);
      const coach = coachOf(page);
      await play(page);
      await play(page, coach.advice.command);
      await page.press("#lesson-impossible");
      await page.press(`.step input[value=${reason}]`);
      await page.press("#lesson-next", "Find out");
      await page.shows(`[data-step=${goal}] .feedback`, "Test it:");
      await until(() => coach.advice.type === "move");
      await page.gone("#lesson-next");
      await page.press("#lesson-impossible");
      await page.shows("#lesson-advice", "test your reason first");
      while (coach.advice.type === "move") await play(page, coach.advice.command);
      await page.press("#lesson-next", "Next");
      await page.shows(`.step:not([data-step=${goal}]) [data-feedback$=":${reason}"]`, /./);
    });
  }
}

test("at an impossible goal, a hint says what its try will show, and a claim needs no write", async () => {
  const page = await openAt("third", "how-many-may-fail");
  await play(page, crash("n3"), { type: "configure", w: 2 }, { type: "configure", r: 2 });
  await page.press("#lesson-hint");
  await page.press("#lesson-hint");
  await page.shows("#lesson-advice", /^See what it costs Ben .* Try this: Set r to 4/);
  await page.press("#lesson-impossible");
  await page.shows(".step", "Two plus two");
});

test("the caption names the overlap only after the learner has given a reason", async () => {
  const page = await openAt("read");
  await play(page, { type: "restart", node: "n4" }, crash("n1"), READ);
  await page.reads("#caption .headline", "Ben reads pear v2");
  await page.press("#lesson-impossible");
  await page.press(".step input[value=overlap]");
  await page.reads("#caption .headline", "Ben reads pear v2");
  await page.press("#lesson-next", "Find out");
  await page.shows(".step", "Replies that said pear: 1 of 3.");
  await page.reads("#caption .headline", "Ben reads pear v2: the quorums overlap");
});

test("a move that the goal doesn't allow changes nothing, and skipping continues with the script's cluster", async () => {
  const page = await openAt("write");
  assert.equal(await page.app.actions.send({ type: "wipe", node: "n1" }), null);
  await page.shows("#toasts", "That move isn’t allowed for this goal.");
  inMenu(page, "#lesson-skip").click();
  await page.shows(".step", "n4 and n5 still say nut.");
});

test("a dead end from another tab starts the goal over, because its moves can't be undone", async () => {
  const first = await openAt("write");
  await play(first, PEAR);
  const saved = { "quorumscope.progress": first.window.localStorage.getItem("quorumscope.progress") };
  assert.ok(saved["quorumscope.progress"].includes(first.app.joined.room));
  const second = await openPage("lessons/read-by-majority", { saved });
  await second.shows("#caption", "All 5 nodes have nut");
});

test("a puzzle's hints name a move to undo, but never one to make", async () => {
  const page = await openAt("puzzle");
  await page.press("#lesson-hint");
  await page.press("#lesson-hint");
  await page.shows("#lesson-advice", "There’s still a way from here.");
  assert.deepEqual(page.all("[data-next-move]"), []);
  await play(page, crash("n3"));
  await page.press("#lesson-hint");
  await page.shows("#lesson-advice", "Go back to before this move: Crash n3.");
});

test("Back from the puzzle shows the learner's own run, also after a reload (long)", async () => {
  const page = await openAt("change", "who-fans-out");
  const go = async (/** @type {string} */ button, /** @type {string} */ step) => {
    await page.press(`#lesson-${button}`);
    await page.shows(`.step[data-step=${step}]`, "");
    await until(() => !("id" in coachOf(page).state.phase) && page.app.run.room === page.app.joined.room);
  };
  await play(page, { type: "restart", node: "n3" });
  await play(page, { ...READ, client: "A", via: "n3" });
  await go("next", "price");
  for (const reloads of [false, true]) {
    await go("next", "why");
    await go("next", "puzzle");
    if (reloads) await page.goto("lessons/who-fans-out");
    await go("back", "why");
    await go("back", "price");
    await page.shows(".step", "The read says plum.");
    assert.equal(page.app.run.timeline.at("node", "n3", Infinity).status, "up");
  }
});

test("at a goal, only an operation has a card, because the others would be empty", async () => {
  const page = await openAt("write");
  await play(page, PEAR);
  for (const [kind, id] of [
    ["client", "A"],
    ["node", "n1"],
  ]) {
    page.app.selection.select("operation", "op1");
    await page.shows("#inspector-summary", "op1");
    page.app.selection.select(kind, id);
    await page.gone("#inspector");
    assert.equal(page.one("#main").dataset.pane, "text");
  }
});

test("a tap on a node leaves the goal or the task in sight", async () => {
  for (const step of ["fuse", "phone"]) {
    const page = await openAt(step, "fail-is-not-undone");
    page.app.selection.select("node", "n1");
    assert.equal(page.one("#main").dataset.pane, "text");
  }
});

test("a lesson shows n, w, and r, also for a question, unless the learner has yet to discover them", async () => {
  await (await openAt("guess", "fail-is-not-undone")).reads(".controls .sizes", "n = 3 w = 2 r = 3");
  await (await openAt("puzzle", "one-leader")).reads(".controls .sizes", "w = 2");
  await (await openAt("puzzle", "one-random-node")).shows(".controls .sizes", "r = 1");
  await (await openAt("guess", "one-leader")).gone(".sizes");
});

test("without a map, hints lead along the script", async () => {
  const page = await openAt("write");
  coachOf(page).maps.steps = {};
  await play(page, crash("n1"));
  await page.press("#lesson-hint");
  await page.press("#lesson-hint");
  await page.shows("#lesson-advice", "Try going back to before this move: Crash n1.");
  await undo(page);
  await page.press("#lesson-hint");
  await page.shows("#lesson-advice", "Try this: Crash n4.");
});

test("a guided step accepts any equivalent node, and a later one points at the learner's own", async () => {
  const page = await openAt("cancel", "deletes");
  const { room } = page.app.joined;
  await play(page, crash("n1"), { type: "delete", client: "A", key: "x" });
  await page.press("#lesson-next", "Next");
  await page.press("[data-do=read][data-next-move]");
  await page.press("#lesson-do[aria-disabled=false]", "Skip 11 days");
  await page.press("#lesson-next", "Next");
  await page.shows(".task", "Restart n1.");
  await page.press("[data-switch=n1][data-next-move]");
  await page.press("#lesson-do[aria-disabled=false]", "Repair");
  await page.press("#lesson-next", "Next");
  await page.shows(".step", "n2 and n3 have no order, and n1 has plum.");
  assert.equal(page.app.joined.room, room);
});

test("different fixes get different texts", async () => {
  const page = await openAt("finish", "deletes");
  const skip = { type: "skip_time", duration_us: 950400000000 };
  await play(page, { type: "restart", node: "n3" }, { type: "repair" }, skip);
  await page.press("#lesson-next", "Next");
  await page.shows(".step [data-applies=true]", "You repaired within the grace period.");
  assert.equal(page.all(".step [data-applies=true]").length, 1);
});

test("a clock that's behind also counts after a move at the very start of the slider", async () => {
  const page = await openAt("puzzle", "two-writers");
  page.app.playhead.seek(0);
  await play(page, { type: "write", client: "A", key: "x", value: "plum" });
  await play(page, { type: "skew", actor: "B", skew_us: -60_000_000 }, { ...PEAR, client: "B" });
  await page.shows("#lesson-solved", "You solved it");
});

test("a step goes back to its operation, even if the page has dropped that part of the run (long)", async () => {
  const page = await openAt("reason", "tune-w-r-n");
  const { run, playhead, selection } = page.app;
  const { by, done_us } = await until(() => !run.waiting && run.timeline.at("goal", "refused", Infinity));
  await until(() => run.now_us > done_us + 60_000);
  await page.command({ type: "pause" });
  run.timeline.forget(done_us + 50_000);
  assert.equal(run.timeline.at("operation", by, Infinity), null);
  await page.press(".step input[value=all]");
  await page.press("#lesson-next");
  await until(() => selection.is("operation", by) && page.app.view.at_us === done_us);
  assert(!playhead.isLive);
});

test("the step counter says what it counts", async () => {
  const page = await openAt("write");
  assert.equal(page.one(".frame-opener").getAttribute("aria-label"), "Step 2 of 10");
});
