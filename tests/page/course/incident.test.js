/** An incident as a case: its symptom, its cause, and its fixes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";

const showsCase = (page) => page.all("g.node").length > 0;
const openCase = () => openPage("incidents/two-copies", { isReady: showsCase });

/** @param {Awaited<ReturnType<openCase>>} page @param {string} value */
const pick = (page, value) => page.press(`#choices input[value=${value}]`);

/** @param {Awaited<ReturnType<openCase>>} page */
const goToEnd = (page) => page.fill("#scrub", page.one("#scrub").max);

test("the symptom comes first, and the report last, also after a reload", async () => {
  const page = await openCase();
  await page.shows("#caption", "Ben’s read fails");
  await page.gone("#ending");
  const namesReplicas = () => page.texts("g.node").join().includes("replica");
  assert.ok(!namesReplicas());
  for (const value of ["two_copies", "three_copies"]) {
    await page.gone("#verdict b");
    await pick(page, value);
    await page.press("#go", "Check");
    await page.shows("#verdict", "That’s right.");
    if (value === "two_copies") await until(namesReplicas);
    await page.press("#go");
  }
  await page.shows("#ending", "From a report on Grafana Mimir");
  await page.goto("course/quorums", () => page.all(".extra-solved[data-ids=two-copies]").length > 0);
  await page.goto("incidents/two-copies", () => page.all("#ending").length > 0);
  await page.press("#again");
  await page.shows("#asks", "Why did they fail?");
  await page.gone("#verdict b");
});

test("after the answer, each choice plays its own run from the beginning, and the answer stays", async () => {
  const page = await openCase();
  const { playhead } = page.one("#main").quorumscope;
  await pick(page, "any_crash");
  await page.press("#go");
  await page.shows("#verdict", "Not quite.");
  await goToEnd(page);
  await page.shows("g[data-node=n3][data-status=down]", "n3");

  await pick(page, "two_copies");
  await page.shows("#verdict", "a majority of two is two");
  assert.ok(playhead.isMoving && playhead.now() < 5000);
  await goToEnd(page);
  await page.shows("g[data-node=n2][data-status=down]", "n2");
  assert.equal(page.one("[data-judged=wrong] input").value, "any_crash");
});
