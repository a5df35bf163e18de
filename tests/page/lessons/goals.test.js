/** Goals: any way counts, hints start where the learner is, and "It can't be done" is an answer. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inMenu, openPage, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const PEAR = { type: "write", client: "A", key: "x", value: "pear" };
const READ = { type: "read", client: "B", key: "x" };
const crash = (/** @type {string} */ node) => ({ type: "crash", node });
const coachOf = (/** @type {Page} */ page) => page.app.mode.lesson.clock.coach;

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

test("a move that the goal doesn't allow changes nothing, and skipping continues with the script's cluster", async () => {
  const page = await openAt("write");
  assert.equal(await page.app.actions.send({ type: "wipe", node: "n1" }), null);
  await page.shows("#toasts", "That move isn’t allowed for this goal.");
  inMenu(page, "#lesson-skip").click();
  await page.shows(".step", "n4 and n5 still say nut.");
});
