/** Clusters that run without a click: in the player, and when they're shared. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const TRAFFIC = { type: "traffic", pace: "steady" };

/** Open an embed whose clock only moves with `wait`. @param {string} path */
async function openPlayer(path) {
  const page = await openPage(path, { isReady: (opened) => opened.all("g.node").length > 0 });
  const app = page.one("#embed").quorumscope;
  await until(() => app.playhead.isMoving);
  let wall_ms = app.playhead.clock();
  app.playhead.clock = () => wall_ms;
  // Parts that draw less often need some time to pass.
  const wait = (/** @type {number} */ seconds) => {
    wall_ms += 1000 * seconds;
    app.redraw();
  };
  return { page, app, playhead: app.playhead, wait };
}

test("an embed plays a beat in five seconds, and goes on beyond what it has loaded first", async () => {
  const { page, playhead, wait } = await openPlayer("embed#scenario=five-nodes&running&settings=w=1+r=1");
  const [began_us, loaded_us] = [playhead.now(), playhead.range.to_us];
  wait(100);
  assert.equal(Math.round((playhead.now() - began_us) / 7500), 20);
  await page.shows("#caption", "Some reads are stale");
  await until(() => playhead.range.to_us > loaded_us);
  wait(50);
  assert.equal(Math.round((playhead.now() - began_us) / 7500), 30);
});

test("an embed pauses after ten minutes without input, and Play continues", async () => {
  const { page, app, playhead, wait } = await openPlayer("embed#scenario=five-nodes&running");
  const { lastInput } = app.parts.find((/** @type {any} */ part) => part.lastInput);
  page.key("Shift");
  lastInput.at_ms -= 590_000;
  wait(5);
  await page.shows("#caption", "Ada keeps writing");
  assert.ok(playhead.isMoving);
  wait(10);
  await page.announces("Paused while you were away");
  assert.ok(playhead.isPaused);
  await page.press("#run");
  wait(5);
  await until(() => playhead.isMoving);
});

test("a reader's crashes stop the requests, but not the cluster, and the switch does", async () => {
  const { page, playhead, wait } = await openPlayer("embed#scenario=five-nodes&running&controls=crash+running");
  for (const node of ["n1", "n2", "n3"]) await page.press(`[data-switch=${node}]`);
  await until(() => page.all("[data-switch][aria-checked=false]").length === 3 && playhead.isMoving);
  wait(30);
  await page.shows("#caption", "Every request fails");
  await page.press("#let-it-run[aria-checked=true]");
  await until(() => page.one("#let-it-run[aria-checked=false]"));
  wait(30);
  await until(() => !playhead.isMoving);
});

test("a running cluster is shared as a recording and an embed that both run on", async () => {
  const page = await openPage((await runAt(1, [[0, TRAFFIC]])).replace("run#", "run?replay#"));
  await until(() => page.app.playhead.isLive && page.app.playhead.now() > 1000);
  await page.press("#share");
  await until(() => /embed\?.*running=1/.test(page.document.getElementById("share-embed").value));
});
