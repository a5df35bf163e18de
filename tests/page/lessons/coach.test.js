/** In a lesson, a detour gets an answer, time stops for the prediction, and the figures agree with the run. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inMenu, openPage, until } from "../../support/page/page.js";
import { widenStrips } from "../../support/page/strips.js";
import { pass } from "../../support/page/virtual_time.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

/** This lesson stops time for its prediction. */
const EGGS = "fail-is-not-undone";
/** This one starts with guided steps. */
const CART = "values-that-merge";

/** Open a lesson at a step. @param {string} step @param {number} reached @param {string} slug */
async function openAt(step, reached, slug) {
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

test("the button that a task names stays until the task is done", async () => {
  const page = await openAt("write", 1, "five-masters");
  for (const node of ["n1", "n2", "n3"]) await act(page, { type: "crash", node });
  await act(page, { type: "write", client: "A", key: "x", value: "apple" }, 500);
  await until(() => page.scene.operations[0]?.[1].outcome === "fail");
  await page.shows("[data-client=A] [data-do=write]", "apple");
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

/** @param {Page} page @param {string} goal */
const isMet = (page, goal) => page.app.run.timeline.at("goal", goal, Infinity).done_us !== null;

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
