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
print(json.dumps([draw_ticket(${SEED}, number)[0]._asdict() for number in range(1, 5)]))`;
const [FIRST, SECOND, , FOURTH] = JSON.parse(String(execFileSync(process.env.PYTHON ?? "python", ["-c", DRAW])));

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

test("a ticket hides its setup, and a miss ends the streak, even after a reload", async () => {
  const page = await openTickets();
  assert.deepEqual([page.all(".console-entry").length, page.all("#stage .node").length], [0, 0]);
  await enter(page, "CONSISTENCY;");
  await page.announces(`Current consistency level is ${FIRST.level}.`);
  await enter(page, "nodetool disablehandoff");
  page.one("#undo").click();
  await close(page, FIRST);
  assert.equal(page.text(".goal"), "1 of 3 in a row. Ticket closed.");
  assert.equal(page.text("#ticket .frame-story"), WORDS[`ticket.cause.${FIRST.cause}`]);

  // The second press must not run the next drill.
  page.one("#go").click();
  await press(page, "#go");
  assert.match(page.text(".goal"), /^1 of 3 in a row. Find the cause/);
  await press(page, "#go");
  await page.goto(PATH, isReady);
  assert.equal(page.text(".goal"), `0 of 3 in a row. ${WORDS[`ticket.verdict.${SECOND.symptom}`]}`);
  await press(page, "#go");
  assert.match(page.text("#ticket"), /Ticket 3.*0 of 3/);
  assert.equal(hasCheckMark(page), false);
});

test("a reload keeps the lines, and a second try doesn't count", async () => {
  const page = await openTickets();
  await enter(page, "USE shop;");
  await page.goto(PATH, isReady);
  assert.match(page.text(".console-entry"), /USE shop;/);
  await press(page, "#go");
  assert.equal(page.text("#undo"), "Try again");
  await press(page, "#undo");
  await page.goto(PATH, isReady);
  assert.equal(page.all(".console-entry").length, 0);
  await close(page, FIRST);
  assert.equal(page.text(".goal"), "Just for practice. Ticket closed.");
  await press(page, "#go");
  assert.match(page.text("#ticket"), /Ticket 2.*0 of 3/);
});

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

test("imported progress that makes no sense starts a new shift", async () => {
  const page = await openTickets({ drills: "many" });
  await page.shows("#ticket", "Ticket 1");
});

test("a tab that was left behind doesn't bring its ticket back", async () => {
  const page = await openTickets();
  const other = await openPage(PATH, { profile: page, isReady });
  await press(page, "#go");
  await enter(other, "USE shop;");
  await other.goto(PATH, isReady);
  assert.deepEqual([other.text("#ticket h2"), other.all(".console-entry").length], ["Ticket 2", 0]);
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

test("each ticket has the method behind its hint, and another complaint than the two before it", async () => {
  const page = await openTickets();
  const complaints = [];
  for (let number = 1; number <= 6; number++) {
    complaints.push(page.text("#ticket .frame-story"));
    assert.equal(page.all("#ticket .hint").length, 0);
    await press(page, "#hint");
    assert.match(page.text("#ticket .hint"), /^Who’s up\?.*WRITETIME/);
    await press(page, "#go");
    assert.deepEqual(page.all("#hint, #ticket .hint"), []);
    await press(page, "#go");
  }
  for (const [i, complaint] of complaints.entries()) {
    assert.match(complaint, /^“/);
    assert.ok(!complaints.slice(i + 1, i + 3).includes(complaint), complaint);
  }
});
