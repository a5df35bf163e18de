import assert from "node:assert/strict";
import { test } from "node:test";
import { VALUES } from "../../../static/js/model/values.js";
import { openPage, runAt, until } from "../../support/page/page.js";

/** @import { Page } from "../../support/page/page.js" */

const SENTENCE = ".ring-caption";
const EIGHT = { scenario: "three-of-eight" };

const sandbox = await openPage();

/** @param {string} path */
async function openRing(path) {
  const page = await sandbox.switchTo(path);
  await page.press("#views [value=ring]");
  await until(() => page.all("#ring .stop").length);
  return page;
}

/** @param {Page} page @param {string} which */
const stops = (page, which = "") => page.all(`#ring .stop${which}`).map(({ dataset }) => dataset.stop);

/** Return the nodes that the latest write of a key has asked. @param {Page} page @param {string} key */
function asked(page, key) {
  return [
    ...page.scene.operations.find(([, operation]) => operation.key === key && operation.type === "write")[1].asked,
  ];
}

/** @param {string} key */
const write = (key) => ({ type: "write", client: "A", key, value: "fig" });

test("the ring is only offered while some nodes don't store the key", async () => {
  const page = await sandbox.switchTo();
  await page.gone("#views [value=ring]");
  await page.command({ type: "configure", n: 4 });
  await page.press("#views [value=ring]");
  await page.shows(SENTENCE, /^n\d, n\d, n\d, and n\d store the key x .* Next in line: n\d\.$/);
  await page.shows("#ring", "Each node has 16 places on the ring.");
  await page.command({ type: "configure", n: 5 });
  await page.gone("#ring, #views [value=ring]");
  page.one("#stages");
});

test("the nodes that are next in line become the fallbacks for those that are down", async () => {
  const commands = [
    [12, { type: "configure", sloppy: true }],
    [12, { type: "crash", node: "n2" }],
    [12, { type: "crash", node: "n6" }],
    [13, write("x")],
  ];
  const page = await openRing(await runAt(30, commands, EIGHT));
  await page.shows(SENTENCE, /^n2, n6, and n1 store the key x .* Next in line: n7, then n4. Down: n2 and n6.$/);
  assert.deepEqual(stops(page).slice(0, 5), asked(page, "x"));
  assert.deepEqual(stops(page, ".down"), ["n2", "n6"]);
});

test("forward and backward in time, the ring follows a join", async () => {
  const [before, after] = ["n2 and n3", "n2 and n5"];
  const page = await openRing(await runAt(30, [], { scenario: "node-joins" }));
  await page.shows(SENTENCE, "n5 joined: 2 of these 10 copies moved");
  assert.deepEqual([stops(page, ".joined"), stops(page, ".former")], [["n5"], ["n3"]]);
  assert.equal(page.all("#ring [data-copy=comes]").length, 2);
  for (const [at_us, text] of [
    [16_100, `x is moving to ${after}. For now, reads ask ${before}.`],
    [29_000, `${after} store the key x`],
    [15_000, `${before} store the key x`],
  ]) {
    page.app.playhead.seek(at_us);
    // The latest operation may have had another key.
    await until(() => page.app.view.at_us === at_us);
    page.app.showKey("x");
    await page.shows(SENTENCE, text);
  }
});

test("the ring's starting point opens on the ring, where a button writes one key after another", async () => {
  const page = await sandbox.switchTo("scenario/ring");
  await page.press(".ring-write", "Write key x");
  await page.press(".ring-write", "Write key y");
  await page.shows(SENTENCE, "the key y");
  await until(() => page.texts(".ring-keys tbody th").join() === "x,y");
  await page.shows("#ring .stop.replica", VALUES[1]);
});
