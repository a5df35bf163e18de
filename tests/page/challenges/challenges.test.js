/** Challenges: playing both kinds, sharing a solution, and making one from a sandbox. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, SERVER, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const RESULT = ".challenge-result";
const OPTION = ".challenge-options button";
const USED = ".frame-text h2";
const UNDO = ".challenge-undo";

/** Return the address of a teacher's challenge. */
function custom(/** @type {object} */ space, /** @type {{ kind: string }[]} */ best) {
  const challenge = { title: "Ours", best, space: { guarantee: "linearizability", faults: [best[0].kind], ...space } };
  return `challenges#custom=${encodeURIComponent(btoa(JSON.stringify(challenge)))}`;
}
const write = (client = "A", value = "pear") => ({ type: "write", client, key: "x", value });
const read = (client = "B") => ({ type: "read", client, key: "x" });

/** @param {string} path @param {Page} [profile] */
async function open(path, profile) {
  const page = await openPage(path, { profile, isReady: (opening) => opening.all(".problem, .stage .node").length });
  page.browser.settings.device.prefersReducedMotion = "reduce";
  return page;
}

/** Click a node's switch or tool, and wait for the number of faults. @param {Page} page @param {string} node @param {number} used */
async function pick(page, node, used) {
  await page.press(`[data-switch=${node}], [data-tool=${node}]`);
  await page.shows(USED, `${used} of`);
}

/** Press a client's button, and wait until the run has paused again. @param {Page} page @param {string} client */
async function operate(page, client) {
  const from_us = rangeOf(page).to_us;
  await page.press(`.stage-actions[data-client=${client}] button:not([aria-disabled])`);
  await until(() => shownAt(page) > from_us && shownAt(page) === rangeOf(page).to_us);
}

const finish = (/** @type {Page} */ page) => page.press("button", "Run to the end");
const rangeOf = (/** @type {Page} */ page) => page.one(".frame").quorumscope.range;
const shownAt = (/** @type {Page} */ page) => page.one(".frame").quorumscope.view.at_us;
const dotCount = (/** @type {Page} */ page) => page.one(".marks .moves.holes").getAttribute("d").split("M").length - 1;
const movesOf = (/** @type {Page} */ page) => page.texts(".frame-story .challenge-moves li");

const HALVES = custom(
  { nodes: 4, settings: { versions: "counter", w: 2, r: 2 }, operations: [write(), read()], old_value: "apple" },
  ["n1", "n2"].map((target) => ({ kind: "crash", target, turn: 0 })),
);

test("a learner's score is saved, but not that of a shared solution", async () => {
  const page = await open("challenges/slow_mail");
  await page.press(OPTION, "Ada → n2");
  await page.press(".play");
  await page.shows(RESULT, "Solved with 1 fault, the best possible");
  assert.equal(page.localStorage.getItem("quorumscope.challenge.slow_mail"), "1");
  assert.ok(page.one("#challenge-link").value.startsWith(`${SERVER}challenges/slow_mail#solution=`));
  const friend = await open(page.one("#challenge-link").value);
  await friend.shows(".challenge-solutions", "Shared solution 1 fault");
  await friend.fill(".track input", "0");
  await friend.shows(".stage-actions[data-client=A]", "No more steps");
  await friend.press(".stage-actions[data-client=B] button:not([aria-disabled])");
  await until(() => shownAt(friend) === rangeOf(friend).to_us);
  assert.deepEqual(Object.entries(friend.localStorage), [["quorumscope.classes", "[]"]]);
});

test("a move in the past drops the later ones", async () => {
  const page = await open(HALVES);
  await pick(page, "n1", 1);
  await operate(page, "A");
  await pick(page, "n3", 2);
  await pick(page, "n4", 3);
  await page.fill(".track input", "0");
  await page.shows(".challenge-steps [aria-current]", "Ada writes");
  await pick(page, "n2", 2);
  assert.deepEqual(movesOf(page), ["Crash n1 during step 1", "Crash n2 during step 1"]);
});

test("Undo takes back a miss, which then doesn't count", async () => {
  const page = await open("challenges/amnesia");
  await page.shows(`${UNDO}[aria-disabled=true]`, "Undo");
  // No view can show what Ben is going to read.
  assert.ok(page.one(".frame").quorumscope.timeline.until_us <= rangeOf(page).to_us);
  await pick(page, "n1", 1);
  await until(() => dotCount(page) === 1);
  await operate(page, "B");
  await page.shows(RESULT, "The cluster held");
  await page.press(`${UNDO}.primary`);
  await page.gone(RESULT);
  await page.shows(USED, "1 of");
  await page.press(UNDO);
  await until(() => dotCount(page) === 0);
  await pick(page, "n4", 1);
  await operate(page, "B");
  await page.shows(RESULT, "Solved with 1 fault");
  assert.equal(page.localStorage.getItem("quorumscope.challenge.amnesia"), "1");
  assert.ok(page.one(".challenge-onward:not([hidden])").href.endsWith("course/quorums"));
});

test("with several kinds of faults, the learner chooses the kind first", async () => {
  const operations = [write(), read()];
  const space = {
    nodes: 3,
    settings: { w: 1, r: 1, versions: "clock" },
    operations,
    old_value: "apple",
    faults: ["crash", "skew"],
  };
  const page = await open(custom(space, [{ kind: "crash", target: "n2", turn: 0 }]));
  await pick(page, "n2", 1);
  await page.fill(".frame-controls select", "Set the clock 10 s ahead");
  await page.gone("[data-switch]");
  await page.press(OPTION, "Ada");
  await page.shows(USED, "2 of");
  assert.deepEqual(movesOf(page), ["Crash n2 during step 1", "Set Ada’s clock ahead"]);
});

test("a design is attacked until it holds", async () => {
  const page = await open("challenges/front_page");
  await page.fill("[name=w]", "4");
  await page.press("button", "Test ·");
  await page.shows("[data-state=failed]", "A read never misses");
  await page.shows(".caption", "stale");
  await page.fill("[name=r]", "2");
  await page.shows(USED, "10 coins");
  await page.press("button", "Test ·");
  await page.shows(RESULT, "Solved with 10 coins, the best possible");
});

test("a failed design names the replicas that differ", async () => {
  const page = await open("challenges/night_shift");
  await page.press("button", "Test ·");
  await page.shows(RESULT, /have no data: n\d\. The highest version is on n\d/);
});

test("a teacher makes a challenge from a sandbox, and a student solves it", async () => {
  const page = await openPage();
  await page.command({ type: "configure", w: 2, r: 1 });
  await until(() => page.scene.cluster.r === 1);
  // Without a browser, leaving a page breaks the scripts that it's still loading.
  await page.shows("#guarantees", "Reads can be stale");
  page.document.getElementById("make-challenge").click();
  await page.shows(".cluster-summary", "w = 2");
  await page.fill("[name=title]", "<b>Größe</b>");
  await page.press("[value=loss]");
  await page.press("button", "Create link");
  await page.announces("There’s no solution");
  await page.press("[value=crash]");
  await page.press("button", "Create link");
  await page.announces("solved with 1 fault");

  const student = await open(page.one("#challenge-link").value);
  assert.equal(student.text("h1"), "<b>Größe</b>");
  await pick(student, "n2", 1);
  await finish(student);
  await student.shows(RESULT, "the best possible Ben read apple");
});

test("a challenge opens although its first request gets no answer, but a damaged link says so", async () => {
  const page = await open("challenges/slow_mail");
  const { fetch } = page.window;
  page.window.fetch = () => {
    page.window.fetch = fetch;
    return Promise.reject(new TypeError("Failed to fetch"));
  };
  page.window.location.hash = "#again";
  await page.announces("Reconnecting");
  await page.shows(OPTION, "Ada → n2");

  page.window.location.hash = new URL(custom({ nodes: 0 }, [{ kind: "crash" }]), SERVER).hash;
  await page.shows(".problem", "Check that the link is complete");
});
