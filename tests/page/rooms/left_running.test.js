/** A cluster that's left running: on a projector, and after a reload. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const traffic = { type: "traffic", pace: "steady" };

async function runningPage() {
  const page = await openPage();
  await page.command(traffic);
  await until(() => page.scene.traffic);
  return page;
}

/** Move a page's wall clock on, and let it look at it. @param {any} page @param {number} seconds */
async function pass(page, seconds) {
  // That part loads after the first picture.
  const findAway = () => page.app.parts.find((/** @type {any} */ part) => part.screenLock);
  await until(findAway);
  const { playhead } = page.app;
  const { clock } = playhead;
  playhead.clock = () => clock() + 1000 * seconds;
  findAway().check();
}

const isAway = (/** @type {any} */ page) => page.document.getElementById("away").open;

test("a presented cluster runs on, and keeps the screen on until it stops", async () => {
  const page = await runningPage();
  let locks = 0;
  const request = async () => {
    locks += 1;
    return { release: () => (locks -= 1) };
  };
  Object.defineProperty(page.window.navigator, "wakeLock", { value: { request } });
  await page.press("#present");
  await until(() => locks === 1);
  await pass(page, 700);
  assert.equal(isAway(page), false);
  await page.command({ type: "pause" });
  await until(() => locks === 0);
});

test("a page opens with the key of the traffic", async () => {
  const page = await openPage(await runAt(20, [[0, { ...traffic, key: "y" }]]));
  await until(() => page.scene.key === "y" && page.app.key === "y");
});

test("a long run loads its recent past first, and older parts when they’re needed", async () => {
  const page = await openPage(await runAt(1200, [[0, traffic]]));
  const { run, playhead } = page.app;
  await until(() => !run.waiting);
  const oldestMark_us = Math.min(...run.timeline.all("mark", Infinity).map(([, mark]) => mark.from_us));
  assert.ok(run.timeline.from_us > 800_000 && run.timeline.from_us < oldestMark_us);

  playhead.seek(400_000);
  await until(() => page.scene.at_us === 400_000);
  assert.ok(run.earlier.from_us > 0);
  assert.ok(400_000 - page.scene.operations[0][1].invoked_us < 7500);
});
