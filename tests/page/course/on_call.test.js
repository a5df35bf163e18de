/** You're on call: its tickets, their verdicts, and the check mark. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import WORDS from "../../../webapp/content/words/en/ticket.json" with { type: "json" };
import { openPage, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const PATH = "course/on-call";
const ID = "questions-cassandra";
const SEED = "2";

const DRAW = `import json
from webapp.course.on_call import draw_ticket
print(json.dumps(draw_ticket(${SEED}, 4)[0]._asdict()))`;
const FOURTH = JSON.parse(String(execFileSync(process.env.PYTHON ?? "python", ["-c", DRAW])));

/** @param {Page} page */
const isReady = (page) => page.all("#main[aria-busy=false]").length > 0;

/** @param {Page} page */
const hasCheckMark = (page) => JSON.parse(page.localStorage.getItem("quorumscope.progress") ?? "").lessons[ID].finished;

/** @param {object} [more] */
function openTickets(more) {
  const answers = { seed: SEED, drills: "0", streak: "0", ...more };
  const lessons = { [ID]: { step: "tickets", reached: 3, room: null, answers, done: [], finished: false } };
  return openPage(PATH, { saved: { "quorumscope.progress": JSON.stringify({ version: 1, lessons }) }, isReady });
}

/** @param {Page} page @param {string} line */
async function enter(page, line) {
  await page.fill(".console textarea", line);
  await press(page, ".console-run");
}

/** @param {Page} page @param {string} button */
async function press(page, button) {
  page.one(button).click();
  await until(() => isReady(page));
}

/** @param {Page} page @param {{ fix: string[] }} ticket */
async function close(page, { fix }) {
  for (const line of fix) await enter(page, line);
  await press(page, "#go");
}

test("the third ticket in a row earns the check mark, which stays", async () => {
  const page = await openTickets({ drills: "3", streak: "2" });
  await close(page, FOURTH);
  assert.match(page.text(".goal"), /^3 of 3/);
  page.one("#go").click();
  await page.shows("#score", "out of 4 in all");
  page.one("#again").click();
  await page.shows("#ticket", "Ticket 1");
  assert.equal(hasCheckMark(page), true);
});

test("the worked example hides its cause, and each reply shows what the text says", async () => {
  const page = await openPage(PATH, { isReady });
  await press(page, "#go");
  assert.equal(page.all(".console-entry").length, 0);
  for (const [name, reply] of [
    ["up", /(UN .*){3}/],
    ["copies", "'datacenter1': '2'"],
    ["level", "level is QUORUM"],
    ["altered", "When increasing replication factor"],
  ]) {
    // A double click runs one line.
    page.one("#new-line").click();
    await press(page, "#new-line");
    await page.shows("#ticket .feedback", WORDS[`ticket.example.${name}`]);
    await page.shows(".console-entry:last-child", reply);
  }
  assert.equal(page.all(".console-entry").length, 4);
  await page.shows("#stage .node[data-node=n2]", "apple");
  await press(page, "#new-line");
  await page.shows("#stage .node[data-node=n2]", "plum");
});
