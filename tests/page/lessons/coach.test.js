/** In a lesson, typical mistakes get an answer, time stops for the prediction, and a puzzle allows only a few actions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inMenu, openPage, until } from "../../support/page/page.js";
import { widenStrips } from "../../support/page/strips.js";
import { pass } from "../../support/page/virtual_time.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const SLUG = "new-old-inversion";
/** This lesson stops time for its prediction. */
const EGGS = "fail-is-not-undone";
/** This one starts with guided steps. */
const CART = "values-that-merge";
/** This one ends with a puzzle. */
const ORDER = "who-fans-out";
const read = (/** @type {string} */ client) => ({ type: "read", client, key: "x" });
const write = (/** @type {string} */ client, /** @type {string} */ value) => ({
  type: "write",
  client,
  key: "x",
  value,
});

/** Open a lesson at a step. @param {string} step @param {number} reached */
async function openAt(step, reached, slug = SLUG) {
  const known = { step, reached, room: null, answers: {}, hints: {}, done: [], finished: false };
  const page = await openPage(`lessons/${slug}`, {
    saved: { "quorumscope.progress": JSON.stringify({ version: 1, lessons: { [slug]: known } }) },
  });
  await pass(page.app, 0);
  return page;
}

/** @param {Page} page @param {object} command @param {number} [ms] */
async function act(page, command, ms = 5) {
  const answer = await page.app.actions.send(command);
  await pass(page.app, ms);
  return answer;
}

/** Press a button that starts a new room, and wait for it. @param {Page} page @param {string} button */
async function begin(page, button) {
  const { room } = page.app.joined;
  (page.all(button)[0] ?? inMenu(page, button)).click();
  await until(() => page.app.joined.room !== room && page.app.run.room === page.app.joined.room);
}

test("a mistake gets an answer until the task is done, and the cards offer what the step asks for", async () => {
  const page = await openAt("slow", 1);
  await page.shows("#stage [data-client=A] [data-do=write]", "plum");
  await page.gone(".near");
  await act(page, read("B"));
  await page.shows(".near", "Neither of the nodes");
  await act(page, { type: "crash", node: "n1" });
  await act(page, { type: "crash", node: "n3" });
  await act(page, read("B"));
  await page.shows(".near", "No answer");
  assert.equal(page.all(".near").length, 1);
  await act(page, { type: "restart", node: "n1" });
  await act(page, write("A", "plum"));
  await act(page, read("B"));
  await page.shows("#lesson-next", "Next");
  await page.gone(".near");
});

test("any other command gets an answer, too, and the next step starts with the story's cluster", async () => {
  const page = await openAt("shop", 1, CART);
  await act(page, { type: "slow", node: "n3", factor: 10 });
  await page.shows("#lesson-detour", "Slow down n3: that isn’t what the task asks for.");
  await act(page, { type: "remove_item", client: "A", key: "x", value: "apple" });
  await page.shows("#lesson-next", "Next");
  await begin(page, "#lesson-next");
  await page.shows("#lesson-detour", "back on the story’s path");
  assert.equal(page.app.run.timeline.at("node", "n3", Infinity).slow, 1);
});

test("time stops for the prediction, and the text tells the result only after the run", async () => {
  const page = await openAt("phone", 2, EGGS);
  const outcome = () => page.app.run.timeline.operationsBy(Infinity, 1)[0][1].outcome;
  await page.press("[data-switch=n2][data-next-move]");
  await page.press("[data-switch=n3][data-next-move]");
  await page.command({ type: "set_speed", speed: 0.0001 });
  await page.command({ type: "run" });
  await page.press("[data-client=B] [data-do=read][data-next-move]");
  await until(() => !page.app.playhead.pace.running);
  await page.press("#lesson-next", "Next");
  await page.shows(".step h2", "What does Ben read?");
  assert.equal(outcome(), "pending");
  assert.equal(await page.app.actions.crash("n1"), null);
  await page.shows("#toasts", "The lesson has stopped time.");
  page.one(".step input[value=old]").click();
  await page.press("#lesson-next", "Find out");
  assert.deepEqual(page.texts(".step, #lesson-waiting"), ["Watch the cluster…"]);
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.shows(".step h2", "That makes 400 eggs");
  assert.equal(outcome(), "ok");
});

test("time also stops if the learner has gone on to the next task a moment earlier", async () => {
  const page = await openAt("order", 2, "who-fans-out");
  const { playhead, run } = page.app;
  await act(page, { ...write("A", "plum"), via: "n3" }, 1);
  await page.shows("#lesson-next.primary", "Next");
  const from_us = playhead.limit_us;
  await page.press("#lesson-next");
  await page.command({ type: "run" });
  await until(() => !playhead.pace.running && playhead.limit_us > from_us + 100);
  assert.equal(run.timeline.operationsBy(Infinity, 1)[0][1].outcome, "pending");
});

test("a saved room that wouldn't stop for the prediction is replaced", async () => {
  const page = await openAt("phone", 2, EGGS);
  await page.command({ type: "set_stops", stops: [] });
  await page.goto(`lessons/${EGGS}`);
  await until(() => page.app.run.room && page.app.playhead.pace.stops_left === 1);
});

test("if the learner has stepped to the predicted result, time still continues for the next task", async () => {
  const page = await openAt("once", 1, "two-writers");
  await page.command({ type: "run" });
  await page.press("#stage [data-client=A] [data-next-move]", "plum");
  await page.press("#stage [data-client=B] [data-next-move]:not([aria-disabled])", "pear");
  await until(() => isMet(page, "both") && !page.app.playhead.pace.running);
  await page.press("#lesson-next");
  await pass(page.app, 3);
  assert.ok(isMet(page, "both-ok"));
  await page.press("[data-step=guess] input[value=ok]");
  await page.press("#lesson-next");
  await until(() => page.app.playhead.pace.running);
});

test("a task highlights its control, and the button only helps", async () => {
  const page = await openAt("checkout", 3, CART);
  await page.shows("#stage [data-next-move]", "Add plum");
  assert.equal(page.text("#lesson-do"), "Show me");
  await page.gone(".lesson .primary");
  await page.press("#lesson-do");
  await until(() => page.app.run.timeline.operationsBy(Infinity, 1)[0][1].value === "plum");
  await pass(page.app, 5);
  await page.shows("#stage [data-client=A] [data-next-move]", "Read");
});

test("the view in Show me doesn't change where a step's controls are", async () => {
  const page = await openAt("why", 99, "how-many-may-fail");
  const showMe = await until(() => page.all("#guarantees button").find((button) => /Show me/.test(button.textContent)));
  showMe.click();
  await page.shows("#counterexample .step-next", "Next");
  page.one("#counterexample").querySelector("[value=spacetime]").click();
  await until(() => page.one("#counterexample .world").dataset.view === "spacetime");
  page.one("#counterexample").close();
  await begin(page, "#lesson-next");
  await page.shows("#stage [data-do=write]", "plum");
  await page.shows(".options", "Wipe n1");
  assert.doesNotMatch(page.text(".options"), /Write|Crash/);
});

test("time waits until both clients have written, so they write at the same moment", async () => {
  const page = await openAt("once", 1, "two-writers");
  await page.command({ type: "run" });
  await page.press("#stage [data-client=A] [data-next-move]", "plum");
  await page.press("#stage [data-client=B] [data-next-move]:not([aria-disabled])", "pear");
  await until(() => isMet(page, "both"));
  const [[, ben], [, ada]] = page.app.run.timeline.operationsBy(Infinity, 2);
  assert.equal(ben.invoked_us, ada.invoked_us);
});

test("nothing says how many acknowledgments a write needs before the prediction", async () => {
  const page = await openAt("write", 1, "five-masters");
  await act(page, write("A", "apple"));
  await until(() => page.one("#stage g.client[data-client=A]").dataset.outcome === "ok");
  assert.doesNotMatch(page.texts("#caption, #stage g.client").join(), /\b3\b|three|late|and n3/);
  assert.equal(page.all("#stage .area").length, 0);
});

test("while a prediction is open, the caption doesn't tell the rule that decides it", async () => {
  const page = await openAt("guess", 3, "version-numbers");
  await page.shows("#caption", "Ben asks");
  assert.doesNotMatch(page.text("#caption"), /newest|wins/);
});

test("a puzzle allows only some actions, and can start over", async () => {
  const page = await openAt("puzzle", 8, ORDER);
  const readViaN3 = { ...read("B"), via: "n3" };
  await page.shows(".actions-left", "4 actions left");
  await until(() => page.texts(".stage-actions button").join() === "Write plum,Read");
  page.all(".options summary")[0].click();
  assert.deepEqual(
    page.texts(".options button").map((label) => label.match(/n\d/)?.[0]),
    ["n1", "n2"],
  );
  assert.equal(await page.app.actions.crash("n4"), null);
  await page.shows("#toasts", "That move isn’t allowed for this goal.");
  for (let i = 0; i < 4; i++) assert((await act(page, readViaN3)).accepted);
  await page.shows(".actions-left", "No actions left");
  assert.equal(await page.app.actions.send(readViaN3), null);
  await page.shows("#lesson-back.primary", "Undo");
  await begin(page, "#lesson-again");
  await page.shows(".actions-left", "4 actions left");
  await page.gone(".won");
  // One Enter too many on “Hint” doesn't reach “Show solution”.
  page.one("#lesson-hint").focus();
  for (let i = 0; i < 5; i++) page.key("Enter");
  assert.equal(page.document.activeElement?.id, "lesson-hint");
  await begin(page, "#lesson-show");
  await pass(page.app, 20);
  await page.shows(".won", "Ada had stopped waiting");
  await page.shows(".actions-left", "To solve it yourself");
  assert.deepEqual(
    Object.values(JSON.parse(page.localStorage.getItem("quorumscope.progress")).lessons).map(
      ({ finished, watched }) => [finished, watched],
    ),
    [[false, true]],
  );
});

/** @param {Page} page */
async function reconnect({ app }, meanwhile = async () => {}) {
  const { joined } = app;
  app.connection.socket.disconnect();
  await meanwhile();
  app.connection.socket.connect();
  await until(() => app.joined !== joined);
}

/** @param {Page} page @param {string} goal */
const isMet = (page, goal) => page.app.run.timeline.at("goal", goal, Infinity).done_us !== null;

test("after a workload, the picture shows the read that the text is about", async () => {
  const page = await openAt("count", 3, "tune-w-r-n");
  await page.shows("#caption", "which is stale");
  const { playhead, selection, timeline } = page.app;
  const { write: missed } = timeline.at("stale_read", selection.thing.id, Infinity);
  await until(() => page.all(".st-op").length === 2);
  assert.deepEqual(
    page
      .all(".st-op")
      .map(({ dataset }) => dataset.op)
      .sort(),
    [missed, selection.thing.id].sort(),
  );
  assert.equal(playhead.now(), timeline.at("operation", selection.thing.id, Infinity).responded_us);
  await page.gone("#inspector");
  await page.press("#lesson-next");
  await until(() => playhead.isLive && page.all("#stage .message").length);
  // The values come from the story.
  await page.shows("#stage g.node", /\d+ sold\s*v\d+/);
});

test("a step that explains an earlier read shows the cluster at that time, and details on request", async () => {
  const page = await openAt("why", 9, "read-by-majority");
  await until(() => !page.app.playhead.isLive);
  await until(() => page.one("#stage g.node[data-node=n3]").dataset.status === "up");
  await page.gone("#inspector");
  await page.press("#lesson-details");
  await page.shows("#why", "n3");
});

test("the text's bar has as many stale reads as it says", async () => {
  const page = await openAt("stale", 3, "one-random-node");
  await page.shows("[data-step=stale] .read-bar [data-result=ok]", "91 OK");
  await page.shows("[data-step=stale] .read-bar [data-result=stale]", /^9$/);
  assert.equal(page.all("[data-number=old-reads]")[0].textContent, "9");
  assert.equal(page.one("[data-step=stale] .read-bar").getAttribute("aria-label"), "Reads: 91 OK and 9 stale.");
});

test("a workload's bars count what the table does", async () => {
  const page = await openAt("below", 2, "tune-w-r-n");
  await page.press("#lesson-do", "Start the workload");
  await widenStrips(page);
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.command({ type: "run" });
  await until(() => isMet(page, "reads") && !page.app.playhead.pace.running);
  const { value: stale } = page.app.run.timeline.at("measure", "old-1", Infinity);
  assert.ok(stale >= 5);
  await page.reads(".strip .phase", `w = 2, r = 1 ${stale} stale`);
  await page.shows(".strip .segment.ok", `${100 - stale} OK`);
  assert.equal(page.all(".strip .lane").length, 0);
  // Why they are is the next step's to tell.
  await page.reads("#caption", "Some reads are stale");
});

test("a prediction has neither a workload's bars nor their headline", async () => {
  const page = await openAt("reason", 7, "tune-w-r-n");
  await until(() => page.scene.phase?.effect);
  await widenStrips(page);
  await page.reads("#caption", "n3 is down");
  await page.gone(".strip");
});

test("two majorities can't be pulled apart, but smaller quorums can", async () => {
  const page = await openAt("pull", 8, "read-by-majority");
  const push = async (/** @type {string} */ side, /** @type {string} */ key) => {
    (await until(() => page.one(`figure [data-quorum=${side}]`))).focus();
    for (let i = 0; i < 5; i++) page.key(key);
  };
  await push("write", "ArrowLeft");
  await push("read", "ArrowRight");
  await page.shows("figure", "The quorums share n3, so Ben reads pear 3 + 3 > 5");
  await page.press("figure button", "2 nodes");
  await push("read", "ArrowRight");
  await page.shows("figure", "The quorums share no node, so Ben reads nut");
  assert(page.app.playhead.isLive);
  await page.press("#lesson-next");
  await page.gone(".world figure");
});

/**
 * Solve a lesson's puzzle from a friend's link, with all clicks at the same time, or with a pause after each.
 * @param {string} slug
 * @param {number} pause_s in seconds at the lesson's speed
 */
async function solve(slug, pause_s) {
  const page = await openPage(`lessons/${slug}#!puzzle`);
  const { app } = page;
  await until(() => app.playhead.pace.running && page.all(".slot").length);
  const { speed } = app.playhead.pace;
  await page.command({ type: "set_speed", speed: 20 * speed });
  for (const command of app.boot.lesson.steps.at(-1).solution) {
    const answer = app.actions.send(command);
    if (!pause_s) continue;
    await answer;
    await new Promise((done) => setTimeout(done, (1000 * pause_s) / 20));
  }
  await page.shows(".solved", "You solved it");
  return page;
}

test("a puzzle's actions wait for their turn, and its end leads to the next lesson", async () => {
  const page = await solve("one-leader", 0);
  assert.deepEqual(
    page
      .all(".chapter-place [data-state]")
      .map(({ dataset }) => dataset.state)
      .slice(0, 3),
    ["done", "next", ""],
  );
  assert.equal(page.all("[data-goal].met").length, 2);
  await page.shows(".next-step", /Next: lesson 1.2 .* Five nodes, no leader No node is in charge/);
  await page.press("#lesson-back");
  await page.gone(".lesson-end");
});

test("every puzzle can be solved with fast and with slow clicks (long)", async () => {
  const list = await openPage("course", { isReady: (page) => page.all("[data-lesson]").length });
  const byHand = [];
  for (const { dataset } of list.all("[data-lesson]")) {
    const page = await openPage(`lessons/${dataset.lesson}#!puzzle`);
    const hasWorksheet = page.app.boot.lesson.steps.at(-1).kind === "by_hand";
    if (hasWorksheet) await page.shows("#step-puzzle h2", "Your turn");
    page.close();
    if (hasWorksheet) byHand.push(dataset.lesson);
    else for (const pause_s of [0, 10]) (await solve(dataset.lesson, pause_s)).close();
  }
  assert.deepEqual(byHand, ["new-old-inversion", "consistent-hashing", "gossip-at-scale"]);
});

test("time stops for a prediction once the messages have left their sender (long)", async () => {
  const page = await openAt("ask", 2, "version-numbers");
  await page.command({ type: "run" });
  for (const command of page.app.boot.lesson.steps[2].moves.back.flat()) void page.app.actions.send(command);
  await page.app.actions.send(read("B"));
  await until(() => !page.app.playhead.pace.running);
  const { timeline } = page.app.run;
  assert(page.app.playhead.limit_us - timeline.operationsBy(Infinity, 1)[0][1].invoked_us >= 400);
});

test("jumping over a prediction's result doesn't leave time stopped", async () => {
  const page = await openAt("guess", 8, EGGS);
  await begin(page, ".frame-steps li:nth-child(6) button");
  assert(page.app.playhead.pace.running);
});

test("time continues after a prediction that was made without a connection (long)", async () => {
  const page = await openAt("guess", 3, EGGS);
  await page.command({ type: "set_speed", speed: 0.1 });
  await reconnect(page, async () => {
    page.one(".step input[value=old]").click();
    await page.press("#lesson-next", "Find out");
    await new Promise((move) => page.app.add({ move }));
  });
  await page.shows(".step h2", "That makes 400 eggs");
});

test("time stops only once both clusters have had all their reads (long)", async () => {
  const page = await openAt("count", 2, "one-random-node");
  await page.press("#lesson-do", "Start the workload");
  await page.command({ type: "run" });
  await until(() => page.app.run.timeline.at("goal", "reads", Infinity).count >= 95);
  await page.command({ type: "set_speed", speed: 0.001 });
  await until(() => isMet(page, "reads") && !page.app.playhead.pace.running);
  await page.shows("[data-step=count] [data-side=comparison] [data-result=ok]", "100 OK");
  assert.equal(page.all(".strip").length, 0, "the text has the bars");
});

test("a lost puzzle doesn't ask the learner to wait for the end of a workload (long)", async () => {
  const page = await openAt("puzzle", 20, "one-random-node");
  await act(page, { type: "configure", w: 4 });
  await act(page, { type: "workload", rate: 1000, read_share: 0.8, value: "# sold" });
  await page.shows("#lesson-back.primary", "Undo");
  await page.shows(".actions-left", "No actions left");
});

test("a reload doesn't return to the room of a tab at an earlier step (long)", async () => {
  const page = await openAt("slow", 8);
  const tab = await openPage(`lessons/${SLUG}#change`, { profile: page });
  await until(() => tab.app.run.room !== page.app.run.room);
});

test("the next visit doesn't return to a detour, even after reconnecting (long)", async () => {
  const page = await openAt("shop", 1, CART);
  await act(page, { type: "crash", node: "n3" });
  await reconnect(page);
  const tab = await openPage(`lessons/${CART}`, { profile: page });
  assert.equal(tab.app.run.timeline.at("node", "n3", Infinity).status, "up");
});

test("a solution ends when the learner reloads or leaves the step (long)", async () => {
  const page = await openAt("puzzle", 8, ORDER);
  await begin(page, "#lesson-show");
  await page.announces("The solution is playing from the start.");
  const { room } = page.app.joined;
  await page.goto(`lessons/${ORDER}`);
  assert.notEqual(page.app.joined.room, room);
  await begin(page, "#lesson-show");
  await begin(page, "#lesson-back");
});

test("the question about a rejected ballot shows the rejection, except on a path that a message is using", async () => {
  const page = await openAt("loser", 9, "compare-and-set");
  await until(() => page.one("#main > .world").dataset.view === "spacetime");
  page.one("#main > .world").querySelector("[value=stage]").click();
  await page.shows("#caption .headline", "n2’s ballot #1 is rejected");
  await page.shows("#stage .trail-tag", "Rejected");
  const rejections = page.all("#stage .trail[data-color=fail]").map(({ dataset }) => dataset.trail);
  assert.deepEqual(rejections, ["n1>n2"]);
});
