/** While a class's cluster runs by itself, the teacher, the projector, and the students see the same. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, newClass } from "../../support/page/classes.js";
import { textOf, until } from "../../support/page/page.js";
import { widenStrips } from "../../support/page/strips.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const week = await newClass();
const teacher = await week.teacher();
const projector = await week.open(`class/${week.id}/projector#viewer=${await week.projector()}`);
const student = await week.student("Mia");
const pages = [teacher, projector, student];

/** @param {Page} page */
const counts = (page) => page.all(".strip .phase").map(textOf).join(" | ");
/** @param {Page} page */
const finishedMarks = (page) => page.all(".strip [data-operation]:not(.pending)");
/** Wait until all pages agree on something, and return it. @param {(page: Page) => unknown} read */
const sameOnAll = (read) => until(() => pages.every((page) => read(page) === read(teacher)) && read(teacher));
/** @param {Page} page */
const isRunning = (page) => page.app.run.timeline.at("traffic", "traffic", Infinity) !== null;

test("all screens have the same headline and counts, and only the teacher has the switch", async () => {
  await teacher.command({ type: "compare", settings: { strategy: "leader" } });
  await teacher.command({ type: "crash", node: "n1" });
  await teacher.press("#let-it-run");
  await teacher.command({ type: "set_speed", speed: 0.05 });
  await Promise.all(pages.map((page) => widenStrips(page)));
  await teacher.shows(".strip .phase", /One leader.*(failed|unknown)/);
  await teacher.shows("#caption", "the leader, n1, is down");
  await teacher.command({ type: "pause" });
  assert.match(await sameOnAll(counts), /^Leaderless.* OK \| One leader.*(failed|unknown)$/);
  assert.match(await sameOnAll((page) => page.text("#caption .headline")), /n1/);
  assert.deepEqual(
    pages.map((page) => page.all("#let-it-run, #fast-forward").length),
    [2, 0, 0],
  );
});

test("for a student, Step and » are disabled while the cluster is live", async () => {
  const disabled = () => student.all("#time-more :disabled").map((control) => control.id);
  await until(() => student.app.playhead.isLive);
  assert.deepEqual(disabled(), ["step", "turn-on", "speed"]);
  await student.press("#turn-back");
  await until(() => disabled().length === 0);
  await student.press("button", "Back to your teacher");
  await until(() => disabled().length === 3);
});

test("a request that the teacher opens is open on all screens, in the same cluster and the same strip", async () => {
  const before = counts(teacher);
  teacher.all(".strip [role=slider]")[1].focus();
  teacher.key("Home");
  const selected = (/** @type {Page} */ page) => page.all(".strip-side:last-child .selected")[0]?.dataset.operation;
  assert.equal(
    await sameOnAll(selected),
    finishedMarks(teacher).find((mark) => mark.matches(".selected")).dataset.operation,
  );
  assert.ok(pages.every((page) => !page.app.playhead.isLive));
  // At that request's moment, the counts were lower.
  assert.deepEqual(pages.map(counts), [before, before, before]);

  teacher.app.selection.clear();
  await until(() => pages.every((page) => page.app.playhead.isLive && page.app.heldStrip_us === null));
  await teacher.command({ type: "compare" });
});

test("the strip makes room for a vote, and the cluster runs on after it", async () => {
  await does(teacher, "ask_question", { operation: { type: "read", client: "B", key: "x" } });
  for (const page of pages) await page.gone(".strip");
  const paused_us = teacher.app.playhead.present();
  await does(teacher, "advance_question", { phase: "running" });
  const hasNewWrite = (/** @type {Page} */ { scene }) =>
    scene.operations.some(([, { type, invoked_us }]) => type === "write" && invoked_us > paused_us);
  await until(() => pages.every((page) => hasNewWrite(page) && counts(page)));
  await does(teacher, "advance_question", { phase: "closed" });
});

test("in the class cluster, a student writes with a client that the traffic doesn't use", async () => {
  await does(teacher, "set_mode", { mode: "together" });
  await student.press("#stage [data-client=C] [data-do=write]");
  await until(() => teacher.scene.operations.some(([, { client, outcome }]) => client === "C" && outcome === "ok"));
  assert.equal(student.all("#let-it-run").length, 0);
  assert.equal((await student.command({ type: "traffic", pace: "off" })).error.code, "clients_only");
});

test("a student who has one of the traffic's clients gets another when it starts", async () => {
  await teacher.press("#let-it-run[aria-checked=true]");
  await until(() => !isRunning(teacher));
  const early = await week.student("Noah");
  await until(() => early.app.own === "A");
  await teacher.press("#let-it-run[aria-checked=false]");
  await until(() => early.app.own === "D");
  assert.equal(student.app.own, "C");
});

test("a student's own copy runs, too, and their switch only stops that", async () => {
  await does(teacher, "set_mode", { mode: "solo" });
  await until(() => student.app.run.room !== teacher.app.run.room && isRunning(student));
  await student.press("#let-it-run[aria-checked=true]");
  await student.gone(".strip");
  assert.deepEqual(pages.map(isRunning), [true, true, false]);
});
