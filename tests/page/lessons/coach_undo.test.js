/** Time is in the learner's hands: Undo, Back, and Pause. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inMenu, openPage, SERVER, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const write = (/** @type {string} */ value, client = "A") => ({ type: "write", client, key: "x", value });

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
const coachOf = (page) => page.app.mode.lesson.clock.coach;

/** Wait until the coach has its room, with its history, and the answers to all moves. @param {Page} page */
async function settled(page) {
  const { run } = page.app;
  const coach = coachOf(page);
  await coach.answered;
  await until(() => !("id" in coach.state.phase) && coach.state.room === run.room && !run.waiting);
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
