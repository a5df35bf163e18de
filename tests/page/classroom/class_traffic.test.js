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
/** Wait until all pages agree on something, and return it. @param {(page: Page) => unknown} read */
const sameOnAll = (read) => until(() => pages.every((page) => read(page) === read(teacher)) && read(teacher));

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

test("in the class cluster, a student writes with a client that the traffic doesn't use", async () => {
  await teacher.command({ type: "compare" });
  await teacher.command({ type: "run" });
  await does(teacher, "set_mode", { mode: "together" });
  await student.press("#stage [data-client=C] [data-do=write]");
  await until(() => teacher.scene.operations.some(([, { client, outcome }]) => client === "C" && outcome === "ok"));
  assert.equal(student.all("#let-it-run").length, 0);
  assert.equal((await student.command({ type: "traffic", pace: "off" })).error.code, "clients_only");
});
