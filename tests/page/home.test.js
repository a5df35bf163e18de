/** The home page: its story is true whatever the visitor clicks and when, and learners continue where they left off. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Progress } from "../../static/js/lessons/progress.js";
import { openPage, SERVER, until } from "../support/page/page.js";

/** @typedef {import("../support/page/page.js").Page} Page */

const NEXT = "#home-story-next";
const FAST = { type: "set_speed", speed: 0.1 };

test("an impatient visitor gets the surprise, its reason, and another round", async () => {
  const page = await openPage("");
  for (const node of ["n1", "n1", "n3"]) click(page, node);
  await page.press(NEXT);
  await page.command(FAST);
  await finish(page, "n1", 3);
  assert.equal(page.one("#home-story-lesson", "lesson 1").href, `${SERVER}lessons/one-leader`);
  await page.press(NEXT, "Play again");
  await page.press(NEXT, "Crash a node");
  await page.command(FAST);
  await finish(page, "n3", 1);
  assert.equal(page.window.location.href, SERVER);
  assert.equal(page.localStorage.length, 0);
});

test("a node has a power switch while the story waits for it", async () => {
  const page = await openPage("");
  const switches = () => page.all("[data-switch]").map(({ dataset }) => dataset.switch);
  assert.deepEqual(switches(), ["n1", "n2", "n3"]);
  await page.command(FAST);
  await page.press("[data-switch=n2]");
  await page.reads(NEXT, "Restart n2");
  assert.deepEqual(switches(), ["n2"]);
  await page.press("[data-switch=n2]");
  await page.reads(NEXT, "Why?");
  assert.deepEqual(switches(), []);
});

test("the story can be paused, and the visitor's next move resumes it", async () => {
  const page = await openPage("");
  await page.press("#home-story-pause", "Pause");
  await page.reads("#home-story-pause", "Resume");
  assert.equal(page.app.playhead.isMoving, false);
  await page.command(FAST);
  await page.press(NEXT, "Crash a node");
  await page.reads(NEXT, "Restart n3");
  await page.reads("#home-story-pause", "Pause");
});

test("the story waits for a slow visitor, and survives a lost connection (long)", async () => {
  const page = await openPage("");
  await page.command(FAST);
  await until(() => page.scene.operations.length === 8 && page.scene.operations[0][1].outcome === "ok");
  const { connection, actions } = page.app;
  // The connection drops just as the page sends the crash.
  actions.supervise = (_, send) => connection.socket.disconnect() && send();
  click(page, "n2");
  await until(() => !connection.socket.connected);
  actions.supervise = (_, send) => send();
  connection.socket.connect();
  await page.reads(NEXT, "Restart n2");
  const { joined } = page.app;
  connection.socket.disconnect().connect();
  await until(() => page.app.joined !== joined);
  await finish(page, "n2", 2);
});

test("learners continue the lesson that they worked on last", async () => {
  const page = await openPage("", { saved: { "quorumscope.rooms": JSON.stringify([{ id: "mine", title: "Mine" }]) } });
  const links = (/** @type {string} */ selector) => page.all(selector).map(({ href }) => href.replace(SERVER, ""));
  assert.deepEqual(links("main nav a"), [
    "lessons",
    "scenario/smallest-quorums#guarantees",
    "sandbox",
    "challenges",
    "linearizability",
    "teach",
  ]);
  assert.deepEqual(links("#resume a"), ["r/mine"]);
  const progress = new Progress(page.localStorage);
  for (const slug of ["sleeping-node", "five-masters", "sleeping-node", "no-longer-there"])
    progress.change(slug, () => ({ step: "start" }));
  progress.change("one-leader", () => ({ step: "end", finished: true }));
  page.window.dispatchEvent(new page.window.Event("storage"));
  await page.reads("h1", "Welcome back");
  await page.reads("#resume .button", "Continue lesson 4");
  await page.shows("#resume", page.app.boot.lessons[3].title);
  await page.reads("#about-lessons", "1 of 21 finished");
  assert.deepEqual(links("#resume a"), ["lessons/sleeping-node", "r/mine"]);
});

/** @param {Page} page @param {string} node */
function click(page, node) {
  page.one(`g.node[data-node=${node}]`).dispatchEvent(new page.window.MouseEvent("click", { bubbles: true }));
}

/**
 * Play from the crash to the end, and compare the story with the run.
 * @param {Page} page
 * @param {string} node
 * @param {number} reads
 */
async function finish(page, node, reads) {
  await page.press(NEXT, `Restart ${node}`);
  await page.reads(NEXT, "Why?");
  const operations = page.scene.operations.map((/** @type {any[]} */ [, operation]) => operation);
  const [read, write] = [operations[0], operations[reads]];
  assert.deepEqual([write.type, write.value, write.outcome], ["write", "plum", "ok"]);
  assert.deepEqual([read.outcome, ...read.asked], ["ok", node]);
  assert.notEqual(read.value, "plum");
  await page.reads("#caption .headline", `Cleo ordered plum, but she gets ${read.value}`);
  assert.doesNotMatch(page.text("#stage"), /quorum/i, "it would give the answer away");
  for (const { id, state, record } of page.scene.nodes)
    assert.deepEqual([state.status, record.value], ["up", id === node ? read.value : "plum"]);
  await page.press(NEXT, "Why?");
  await page.shows("#caption", `${node} missed the new order`);
  await page.shows("#stage", "Write quorum");
  assert.deepEqual(page.texts(".toast"), []);
}
