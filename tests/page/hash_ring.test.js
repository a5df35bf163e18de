import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../support/page/page.js";

/** @import { Page } from "../support/page/page.js" */

const SENTENCE = "#hash-ring p";
const EIGHT = { scenario: "three-of-eight" };

/** @param {Page} page @param {string} key */
async function selectKey(page, key) {
  page.app.key = key;
  page.app.redraw();
  await page.shows(SENTENCE, new RegExp(`^${key} lives on`));
}

/** Return the nodes that the latest write of a key has asked. @param {Page} page @param {string} key */
function asked(page, key) {
  return [...page.scene.operations.find(([, one]) => one.key === key && one.type === "write")[1].asked];
}

/** @param {string} key */
const write = (key) => ({ type: "write", client: "A", key, value: "fig" });

test("the ring only shows while some nodes don't store the key", async () => {
  const page = await openPage();
  assert.ok(!page.document.querySelector("link[href*=hash_ring]"));
  assert.equal(page.all("#hash-ring").length, 0);
  await page.command({ type: "configure", n: 4 });
  await page.shows(SENTENCE, /^x lives on n\d, n\d, n\d, and n\d\. Next in line: n\d\.$/);
  await page.reads("#hash-ring-count", "80 virtual nodes");
  await page.command({ type: "configure", n: 5 });
  await page.gone("#hash-ring");
});

for (const [joining, n, mark] of [
  [0, 3, " (long)"],
  [1, 5, ""],
  [0, 1, " (long)"],
  [42, 3, " (long)"],
])
  test(`${8 + joining} nodes, n = ${n}: the ring shows the nodes that a write asks, in order${mark}`, async () => {
    const keys = ["x", "k7", "a&b=c ü"];
    const commands = [
      [0, { type: "configure", n, w: 1, r: 1 }],
      ...Array.from({ length: joining }, () => [0, { type: "add_node" }]),
      ...keys.map((key, i) => [30 + 5 * i, write(key)]),
    ];
    const page = await openPage(await runAt(50, commands, EIGHT));
    for (const key of keys) {
      await selectKey(page, key);
      assert.deepEqual(page.texts("#hash-ring .replica"), asked(page, key));
    }
  });

test("the nodes that are next in line become the fallbacks for those that are down", async () => {
  const commands = [
    [12, { type: "configure", sloppy: true }],
    [12, { type: "crash", node: "n2" }],
    [12, { type: "crash", node: "n6" }],
    [13, write("x")],
  ];
  const page = await openPage(await runAt(30, commands, EIGHT));
  await page.reads(SENTENCE, "x lives on n2, n6, and n1. Next in line: n7, then n4. Down: n2 and n6.");
  assert.deepEqual(page.texts("#hash-ring .stop"), asked(page, "x"));
  assert.deepEqual(page.texts("#hash-ring .down"), ["n2", "n6"]);
});

test("a long preference list is shortened in the picture, but not in the sentence", async () => {
  const commands = [
    [0, { type: "configure", n: 7 }],
    [30, write("x")],
  ];
  const page = await openPage(await runAt(40, commands, EIGHT));
  await page.shows(SENTENCE, "x lives on");
  const nodes = asked(page, "x");
  assert.deepEqual(page.texts("#hash-ring .replica"), [...nodes.slice(0, 3), "+2", ...nodes.slice(5)]);
  assert.deepEqual(page.text(SENTENCE).match(/n\d/g)?.slice(0, 7), nodes);
});

for (const [name, scenario, commands, before, after] of [
  ["a join (long)", "node-joins", [], "n2 and n1", "n2 and n6"],
  ["a removal (long)", "node-leaves", [], "n2 and n1", "n1 and n4"],
  ["a new n", "three-of-eight", [[16, { type: "configure", n: 4 }]], "n2, n6, and n1", "n2, n6, n1, and n7"],
])
  test(`forward and backward in time, the ring follows ${name}`, async () => {
    const page = await openPage(await runAt(30, commands, { scenario }));
    await page.shows(SENTENCE, `x lives on ${after}.`);
    for (const [at_us, text] of [
      [16_100, `x is moving to ${after}. For now, reads ask ${before}.`],
      [29_000, `x lives on ${after}.`],
      [15_000, `x lives on ${before}.`],
    ]) {
      page.app.playhead.seek(at_us);
      await page.shows(SENTENCE, text);
    }
  });

test("the lesson on sloppy quorums shows the replicas and the neighbors that its text names", async () => {
  const page = await openPage("lessons/sloppy-quorums");
  await until(() => page.all("#hash-ring .stop").length);
  assert.deepEqual(page.texts("#hash-ring .replica").sort(), ["n1", "n2", "n4"]);
  assert.deepEqual(page.texts("#hash-ring .fallback").sort(), ["n3", "n5"]);
});
