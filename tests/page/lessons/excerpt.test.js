/** A lesson's excerpt of the space-time diagram: what it shows of the learner's own run, and that it fits its box. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Excerpt } from "../../../static/js/draw/spacetime/excerpt.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { openPage, textOf, until } from "../../support/page/page.js";
import { useDocument } from "../../support/page/runs.js";
import { pass } from "../../support/page/virtual_time.js";

const document = useDocument();
const { Diagram } = await import("../../../static/js/draw/spacetime/diagram.js");
const { ExcerptScale } = await import("../../../static/js/draw/spacetime/excerpt_scale.js");

const PHONE = { width: 316, height: 240 };

/** Open a lesson at a step. @param {string} slug @param {string} step */
async function openAt(slug, step) {
  const known = { step, reached: 0, room: null, answers: {}, hints: {}, done: [], finished: false };
  const page = await openPage(`lessons/${slug}`, {
    saved: { "quorumscope.progress": JSON.stringify({ version: 1, lessons: { [slug]: known } }) },
  });
  await pass(page.app, 0);
  return page;
}

/** Draw the excerpt of a step as on a phone. In a page's test, nothing has a size. */
function onPhone({ app }, step) {
  const { timeline: run } = app.run;
  const excerpt = Excerpt.of(app.boot.lesson.steps.find(({ id }) => id === step).excerpt, run, [run]);
  const [timeline] = excerpt.timelines();
  const scale = new ExcerptScale(excerpt, [timeline], PHONE.width, true);
  const diagram = new Diagram(document.createElementNS("http://www.w3.org/2000/svg", "g"), timeline);
  diagram.layOut(0, PHONE.height);
  const range = { scale, from: 0, to: PHONE.width, visibleFrom: 0, visibleTo: PHONE.width, now_us: excerpt.to_us };
  const shown = {
    timeline,
    at_us: excerpt.to_us,
    scene: sceneAt(timeline, excerpt.to_us, "x"),
    selection: app.selection,
  };
  diagram.draw(shown, { ...range, isTight: true, isFramed: true, isExcerpt: true });
  const all = (selector) => [...diagram.layer.querySelectorAll(selector)];
  const widths = all(".st-box").map((box) => Number(box.getAttribute("width")));
  return { timeline, scale, widths, all, texts: (selector) => all(selector).map(textOf) };
}

test("detours are left out, and the rest fits on a phone", async () => {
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
    await page.app.connection.command(command);
    await pass(page.app, 20);
  }
  const { timeline, scale, widths, texts } = onPhone(page, "count");
  assert.equal(widths.length, 2);
  assert.ok(widths.every((width) => width > 70));
  assert.ok(0.9 * PHONE.width < scale.end && scale.end <= PHONE.width);
  assert.ok(timeline.versions("node", "n2").every(({ fields }) => fields.status === "up"));
  assert.deepEqual(texts(".st-word.skip"), ["+11 days"]);
  assert.ok(texts(".st-says").includes("repair?"));
});

test("the next step has its switches again, and Back returns to the excerpt", async () => {
  const page = await openAt("deletes", "count");
  await until(() => page.all(".st-op").length === 2);
  await page.press("#lesson-next");
  await until(() => page.all("#stage [data-switch]").length);
  await page.press("#lesson-back");
  await until(() => page.all(".st-op").length === 2);
});

test("a slow write is wider than a quick one, and both say how long they took", async () => {
  const page = await openAt("data-centers", "pacelc");
  await until(() => page.all(".st-op").length === 2);
  const { widths, texts } = onPhone(page, "pacelc");
  assert.deepEqual(texts(".st-op .st-text"), ["4 ms", "84 ms"]);
  assert.ok(widths[1] > 2 * widths[0]);
  assert.deepEqual(texts(".st-word").slice(0, 3), ["Virginia", "Frankfurt", "Tokyo"]);
});

test("a box without room for its values shows their shapes", async () => {
  const page = await openAt("values-that-merge", "count");
  await until(() => page.all(".st-op").length === 4);
  const valuesIn = (box) => [...box.querySelectorAll("[data-value]")].map(({ dataset }) => dataset.value);
  const boxes = onPhone(page, "count").all(".st-op");
  const contents = boxes.map((box) => [textOf(box), ...valuesIn(box)].join(" "));
  assert.deepEqual(contents.sort(), ["add +plum", "read apple", "read apple plum", "remove -apple"]);
});

test("after a prediction, the stage stays until the result is there", async () => {
  const page = await openAt("who-fans-out", "guess");
  await page.press(".choice input[value=unknown]");
  await page.press("#lesson-next");
  await until(() => page.all("#lesson-waiting").length);
  assert.equal(page.one(".world").dataset.view, "stage");
  await pass(page.app, 10);
  await until(() => page.all(".st-op.unknown").length);
});

test("a goal that a message meets leaves only its two nodes", async () => {
  const page = await openAt("compare-and-set", "loser");
  const { timeline: run } = page.app.run;
  const { source, target } = run.at("message", run.at("goal", "outbid", Infinity).by, Infinity);
  const excerpt = Excerpt.of(["outbid"], run, [run]);
  const lanes = ["A", "B", "n1", "n2", "n3"].filter((id) => excerpt.showsNode(id));
  assert.deepEqual(lanes, [source, target].sort());
});
