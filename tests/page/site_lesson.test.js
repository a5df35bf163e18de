/** A site's own lesson from version 0.6.0, on a server with a low rate limit for new rooms. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../support/page/page.js";
import { pass } from "../support/page/virtual_time.js";

const SLUG = "from-an-older-version";
const page = await openPage(`lessons/${SLUG}`);

test("tasks have no buttons, and the learner may do them in their own way", async () => {
  await page.press("#lesson-next");
  await page.press(".step input[value=yes]");
  await page.press("#lesson-next");
  await page.app.actions.crash("n3");
  await page.gone("#lesson-do, #lesson-detour");
  await page.app.actions.send({ type: "write", client: "A", key: "x", value: "fig" });
  await pass(page.app, 5);
  await page.press("#lesson-next", "Next");
  await page.says("[data-number=acks]", "2");
  assert.equal(page.app.run.timeline.at("node", "n3", Infinity).status, "down");
});

test("a step gets its cluster after a rate limit", async () => {
  await page.press("#lesson-next", "Next");
  await until(async () => (await page.app.connection.begin({ slug: SLUG, step: "change", show: false })).error);
  await page.press("#lesson-next", "Skip");
  await until(() => page.app.run.timeline.at("goal", "failed", Infinity).done_us);
});

test("the last question gets feedback immediately, and finishes the lesson", async () => {
  await page.press("#lesson-next");
  await page.press(".step input[value=all]");
  await page.says(".judged", "Not quite");
  await page.press(".step input[value=some]");
  await page.says("[data-said]", "survive a crash");
  assert(JSON.parse(page.localStorage.getItem("quorumscope.progress")).lessons[SLUG].finished);
});
