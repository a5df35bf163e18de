/** You're on call: its tickets, their verdicts, and the check mark. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../support/page/page.js";

/** @typedef {import("../support/page/page.js").Page} Page */

const PATH = "course/on-call";
const ID = "questions-cassandra";

/** @param {Page} page */
const isReady = (page) => page.all("#main[aria-busy=false]").length > 0;

/** @param {Page} page */
const hasCheckMark = (page) => JSON.parse(page.localStorage.getItem("quorumscope.progress") ?? "").lessons[ID].finished;

/** With this seed, the first cause is the level ONE, and the second is a node that's down. @param {object} [more] */
function openTickets(more) {
  const answers = { seed: "2", drills: "0", streak: "0", ...more };
  const lessons = { [ID]: { step: "tickets", reached: 3, room: null, answers, done: [], finished: false } };
  return openPage(PATH, { saved: { "quorumscope.progress": JSON.stringify({ version: 1, lessons }) }, isReady });
}

/** @param {Page} page @param {string} line */
async function enter(page, line) {
  await page.fill(".console textarea", line);
  page.one(".console-run").click();
  await until(() => isReady(page));
}

test("a ticket hides its setup, and a miss ends the streak, even after a reload", async () => {
  const page = await openTickets();
  assert.deepEqual([page.all(".console-entry").length, page.all("#stage .node").length], [0, 0]);
  await enter(page, "CONSISTENCY;");
  await page.announces("Current consistency level is ONE.");
  await enter(page, "nodetool repair --full shop");
  page.one("#undo").click();
  await enter(page, "CONSISTENCY QUORUM;");
  page.one("#go").click();
  await page.shows(".goal", "1/3 Ticket closed.");
  await page.shows("#ticket", "The level was ONE");

  // The second press must not run the next drill.
  page.one("#go").click();
  page.one("#go").click();
  await until(() => isReady(page));
  await page.shows(".goal", "1/3 Find the cause");
  page.one("#go").click();
  await page.shows(".goal", "0/3 A request failed in the drill.");
  await page.goto(PATH, isReady);
  await page.shows("#ticket", "Ticket 3");
  await page.shows(".goal", "0/3");
  assert.equal(hasCheckMark(page), false);
});

test("the third ticket in a row earns the check mark, which stays", async () => {
  const page = await openTickets({ drills: "3", streak: "2" });
  await enter(page, "CONSISTENCY QUORUM;");
  page.one("#go").click();
  await page.shows(".goal", "3/3");
  page.one("#go").click();
  await page.shows("#score", "out of 4 in all");
  page.one("#again").click();
  await page.shows("#ticket", "Ticket 1");
  assert.equal(hasCheckMark(page), true);
});

test("imported progress that makes no sense starts a new shift", async () => {
  const page = await openTickets({ drills: "many" });
  await page.shows("#ticket", "Ticket 1");
});
