/** A lesson's excerpt of the space-time diagram: what it shows of the learner's own run, and that it fits its box. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Excerpt } from "../../static/js/draw/spacetime/excerpt.js";
import { openPage, until } from "../support/page/page.js";
import { useDocument } from "../support/page/runs.js";
import { pass } from "../support/page/virtual_time.js";

useDocument();
const { ExcerptScale } = await import("../../static/js/draw/spacetime/excerpt_scale.js");

const PHONE = 316;

/** Open a lesson at a step. @param {string} slug @param {string} step */
async function openAt(slug, step) {
  const known = { step, reached: 0, room: null, answers: {}, hints: {}, done: [], finished: false };
  const page = await openPage(`lessons/${slug}`, {
    saved: { "quorumscope.progress": JSON.stringify({ version: 1, lessons: { [slug]: known } }) },
  });
  await pass(page.app, 0);
  return page;
}

/** Lay out the excerpt of a step for a phone. */
function onPhone({ app }, step) {
  const { timeline: run } = app.run;
  const excerpt = Excerpt.of(app.boot.lesson.steps.find(({ id }) => id === step).excerpt, run, [run]);
  const [timeline] = excerpt.timelines();
  const scale = new ExcerptScale(excerpt, [timeline], PHONE, true);
  const operations = timeline.all("operation", Infinity).map(([, { type, invoked_us, responded_us }]) => ({
    type,
    width: scale.x(responded_us) - scale.x(invoked_us),
  }));
  return { timeline, scale, operations };
}

test("thinking and detours take no room", async () => {
  const page = await openAt("deletes", "cancel");
  const read = { type: "read", client: "B", key: "x" };
  const commands = [
    { type: "crash", node: "n1" },
    { type: "delete", client: "A", key: "x" },
    read,
    { type: "crash", node: "n2" },
    read,
    { type: "restart", node: "n2" },
    { type: "skip_time", duration_us: 950_400_000_000 },
    { type: "restart", node: "n1" },
    { type: "repair" },
    read,
  ];
  for (const command of commands) {
    await page.app.actions.send(command);
    await pass(page.app, 500);
  }
  const { timeline, scale, operations } = onPhone(page, "count");
  assert.deepEqual(
    operations.map(({ type }) => type),
    ["delete", "read"],
  );
  assert.ok(operations.every(({ width }) => width > 70));
  assert.ok(0.95 * PHONE < scale.end && scale.end <= PHONE);
  assert.ok(timeline.versions("node", "n2").every(({ fields }) => fields.status === "up"));
});

test("the diagram shows the skipped time, and the next step has its buttons again", async () => {
  const page = await openAt("deletes", "count");
  await page.shows(".st-word.skip", "+11 days");
  assert.deepEqual(page.texts(".st-says").slice(0, 1), ["repair?"]);
  await page.press("#lesson-next");
  await page.gone("#spacetime");
  await until(() => page.all("#stage [data-switch]").length);
  await page.press("#lesson-back");
  await page.shows(".st-word.skip", "+11 days");
});

test("a slow write is wider than a quick one, and both say how long they took", async () => {
  const page = await openAt("data-centers", "pacelc");
  await until(() => page.all(".st-op").length === 2);
  assert.deepEqual(
    page.texts(".st-op .st-text").map((text) => text.split(":")[0]),
    ["4 ms", "84 ms"],
  );
  assert.ok(["Virginia", "Frankfurt", "Tokyo"].every((name) => page.texts(".st-word").includes(name)));
  const [quick, slow] = onPhone(page, "pacelc").operations;
  assert.ok(slow.width > 2 * quick.width);
});

test("a goal that a message meets leaves only its two nodes", async () => {
  const page = await openAt("gossip-at-scale", "why");
  await until(() => page.all(".st-label").length === 2);
});
