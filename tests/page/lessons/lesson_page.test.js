/** A learner on a lesson's page: hints and help, coming back later, and whatever else they try. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inMenu, openPage, SERVER, until } from "../../support/page/page.js";
import { pass } from "../../support/page/virtual_time.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const LESSON = "lessons/five-masters";
const KEY = "quorumscope.progress";
const AT_WRITE = {
  step: "write",
  reached: 1,
  room: null,
  answers: { guess: "no" },
  hints: {},
  done: [],
  finished: false,
};

/** The saved progress in the lesson. @param {Page} page @returns {any} */
const saved = (page) => JSON.parse(page.localStorage.getItem(KEY) ?? "{}").lessons["five-masters"];

/** Progress from an earlier visit. @param {object} progress @param {string} [slug] @returns {Record<string, string>} */
const earlier = (progress, slug = "five-masters") => ({
  [KEY]: JSON.stringify({ version: 1, lessons: { [slug]: { ...AT_WRITE, ...progress } } }),
});

/** @param {Page} page */
const step = (page) => page.one(".step").dataset.step;

/** What the picture says about a node. @param {Page} page @param {string} node @returns {string} */
const seen = (page, node) => page.one(`#stage g.node[data-node=${node}]`).getAttribute("aria-label");

/** Answer the question, if there is one, and continue. @param {Page} page @param {string} [choice] */
function next(page, choice) {
  if (choice) page.one(`.step input[value=${choice}]`).click();
  page.one("#lesson-next").click();
}

/** Send a command, and wait for its results. @param {Page} page @param {object} command */
async function act(page, command) {
  assert((await page.app.actions.send(command)).accepted);
  await pass(page.app, 20);
}

/** Another room than before, once the page shows it. @param {Page} page @param {string} before */
const anotherRoom = (page, before) =>
  until(() => page.app.run.room === page.app.joined.room && page.app.run.room !== before);

test("a lesson introduces its steps and controls one by one, and continues where the learner left off", async () => {
  const page = await openPage(LESSON);
  assert.equal(page.document.title, "Five nodes, no leader · Quorumscope");
  assert.equal(page.all(".stage-actions, [data-switch]").length, 0);
  assert.equal(page.document.querySelectorAll(".frame-steps button:not([disabled])").length, 1);
  next(page);
  assert.equal(page.window.location.hash, "#write");
  assert.equal(page.document.activeElement, page.one("#step-write"));
  await until(() => page.all(".stage-actions, [data-switch]").length === 1 + 5);
  // Ben has no part in this story.
  assert.deepEqual(page.texts("#stage .client .name"), ["Ada"]);
  page.one("#lesson-hint").click();
  await act(page, { type: "write", client: "A", key: "x", value: "apple" });
  await page.announces("Done: On Ada’s card, press Write apple.");
  const { room } = saved(page);
  await page.goto(LESSON);
  assert.deepEqual([step(page), page.app.joined.room, page.all(".hint").length], ["write", room, 1]);
  await page.shows("[data-task=first] [data-state]", "(done)");
  next(page);
  page.one("#lesson-unsure").click();
  assert.deepEqual([saved(page).step, saved(page).answers], ["count", { guess: "unsure" }]);
  page.one("#lesson-back").click();
  assert(page.all(".step input").every((choice) => choice.disabled && !choice.checked));
  await page.gone("#lesson-unsure");
});

test("an answer that the lesson no longer has can be given again", async () => {
  const page = await openPage(LESSON, { saved: earlier({ step: "guess", reached: 5, answers: { guess: "gone" } }) });
  next(page, "yes");
  assert.deepEqual([saved(page).step, saved(page).answers], ["count", { guess: "yes" }]);
});

test("a step starts again if its room is gone, and the address can't open steps that the learner hasn't reached", async () => {
  const page = await openPage(`${LESSON}#puzzle`, {
    saved: earlier({ room: "there-is-none", step: "change", reached: 4 }),
  });
  assert.deepEqual([step(page), page.window.location.hash], ["change", "#change"]);
  await until(() => seen(page, "n1").includes("down"));
  await page.gone(".toast");
});

test("a learner can always continue, whatever they did to the cluster", async () => {
  const page = await openPage(LESSON);
  next(page);
  for (const node of ["n1", "n2", "n3", "n4"]) await page.command({ type: "crash", node });
  let { room } = page.app.joined;
  inMenu(page, "#lesson-again").click();
  await anotherRoom(page, room);
  await until(() => seen(page, "n1").includes("no value"));
  ({ room } = page.app.joined);
  // Only a puzzle has a solution to watch.
  assert(page.document.querySelector("#lesson-show").hidden);
  await page.shows("#lesson-next", "Skip");
  next(page);
  await anotherRoom(page, room);
  next(page, "reads");
  await page.shows("[data-number=acks]", "3");
  next(page);
  // They skip tasks that the next step needs, so the page does them.
  inMenu(page, "#lesson-skip").click();
  next(page, "any");
  await page.shows(".step", "No node is special");
  assert.notEqual(page.app.run.timeline.at("goal", "any", Infinity).done_us, null);

  // Without a connection, that happens later.
  const { socket } = page.app.connection;
  inMenu(page, ".frame-steps li:nth-child(2) button").click();
  inMenu(page, "#lesson-again").click();
  await anotherRoom(page, page.app.joined.room);
  await page.shows("#lesson-next:not(.primary)", "Next");
  ({ room } = page.app.joined);
  socket.disconnect();
  next(page);
  socket.connect();
  await anotherRoom(page, room);
  await until(() => seen(page, "n1").includes("down"));
});

test("a term's definition opens in place", async () => {
  const page = await openPage(LESSON);
  const term = page.one(".step [data-term=leaderless]");
  term.click();
  await page.shows(".term-note", "There’s no leader, so every replica takes writes.");
  assert.equal(term.getAttribute("aria-expanded"), "true");
  page.one(".term-note a").focus();
  page.key("Escape");
  await page.gone(".term-note");
  assert.equal(page.document.activeElement, term);
  term.click();
  next(page);
  page.all(".step [data-term=acknowledgement]")[0].click();
  await page.shows(".term-note", "acknowledgment");
  assert.equal(page.one(".term-note a").href, `${SERVER}glossary#acknowledgement`);
});
