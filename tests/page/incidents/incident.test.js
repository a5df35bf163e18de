/** An incident's steps, and the player of finished runs behind them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";

/** @param {string} path */
const openIncident = (path) => openPage(`incidents/${path}`, { isReady: (page) => page.all("g.node").length > 0 });

test("Next plays a step to its end, and Back rewinds the cluster with the text", async () => {
  const page = await openIncident("two-copies");
  const app = page.one("#main").quorumscope;
  const { playhead } = app;
  await page.press(".step-next");
  assert.ok(playhead.isMoving && playhead.now() < 5000);
  await page.shows("#steps li", "n2 stops");
  await page.shows("#caption", "n2 is down");
  assert.deepEqual([playhead.now(), playhead.isMoving], [5000, false]);
  assert.deepEqual([...app.timeline.ids("operation")], ["op1"], "the next step's write is still unknown");
  await page.gone("#report .feedback");

  await page.press(".step-next");
  await until(() => page.one("#scrub").max === "9000");
  await page.fill("#scrub", "9000");
  await page.shows("g[data-client=A]", "Unavailable");
  await page.shows("#report .feedback", "From a report on Grafana Mimir");
  await page.press(".step-next", "Try a fix");
  await page.shows("#fix h2", "The fix");

  for (let step = 4; step > 1; step--) await page.press(".step-back");
  await page.shows("#clock", "4.00 ms");
  assert.deepEqual(page.texts("#steps li, #fix h2"), ["Apple has two copies, and a majority of two is two."]);
  assert.equal(page.one("g[data-node=n2]").dataset.status, "up");
  // At the end of a step, playing starts over.
  await page.press("#run");
  assert.ok(playhead.isMoving && playhead.now() < 4000);
});

test("a double click on the way to the last step doesn't leave the page", async () => {
  const page = await openIncident("two-copies");
  let leftCount = 0;
  page.document.getElementById("onward").addEventListener("click", (event) => {
    event.preventDefault();
    leftCount += 1;
  });
  const clickNext = (/** @type {number} */ detail) =>
    page.one(".step-next").dispatchEvent(new page.window.MouseEvent("click", { detail }));
  for (const detail of [1, 1, 1, 2]) clickNext(detail);
  await page.shows(".frame-count", "4 of 4");
  assert.equal(leftCount, 0);
  clickNext(1);
  assert.equal(leftCount, 1);
});

test("the address of a fix opens its step", async () => {
  const page = await openIncident("two-copies/fix");
  await page.shows(".frame-count", "4 of 4");
  await page.shows(".step-next", "Continue chapter");
});
