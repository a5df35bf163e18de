import assert from "node:assert/strict";
import { test } from "node:test";
import { VALUES } from "../../../static/js/model/values.js";
import { openPage, runAt, until } from "../../support/page/page.js";

/** @import { Page } from "../../support/page/page.js" */

const SENTENCE = ".ring-caption";
const EIGHT = { scenario: "three-of-eight" };

/** @param {string} path */
async function openRing(path) {
  const page = await openPage(path);
  await page.press("#views [value=ring]");
  await until(() => page.all("#ring .stop").length);
  return page;
}

/** @param {Page} page @param {string} which */
const stops = (page, which = "") => page.all(`#ring .stop${which}`).map(({ dataset }) => dataset.stop);

/** @param {Page} page @param {string} key */
async function selectKey(page, key) {
  page.app.showKey(key);
  await page.shows(SENTENCE, `the key ${key} Start`);
}

/** Return the nodes that the latest write of a key has asked. @param {Page} page @param {string} key */
function asked(page, key) {
  return [
    ...page.scene.operations.find(([, operation]) => operation.key === key && operation.type === "write")[1].asked,
  ];
}

/** @param {string} key */
const write = (key) => ({ type: "write", client: "A", key, value: "fig" });

test("the ring's caption follows gossip and a cut, and still says where the key lives", async () => {
  const page = await openPage();
  await page.command({ type: "configure", n: 4 });
  await page.press("#views [value=ring]");
  await page.shows(SENTENCE, "Start at the key");
  await page.command({
    type: "partition",
    groups: [
      ["A", "n1", "n2"],
      ["B", "n3", "n4", "n5"],
    ],
  });
  await page.shows(SENTENCE, /^The network is cut.* store the key x\.$/);
  await page.command({ type: "gossip" });
  await page.shows(SENTENCE, /^This gossip round.* store the key x\.$/);
  await page.command({ type: "crash", node: "n1" });
  await page.shows(SENTENCE, "Start at the key");
});

test("the stage marks the replicas of a key that has had no operation", async () => {
  const page = await openPage(await runAt(0, [], { scenario: "ring" }));
  page.app.key = "cart";
  page.app.redraw();
  const marked = () => page.scene.nodes.filter(({ replica }) => replica).map(({ id }) => id);
  await until(() => page.scene.key === "cart" && marked().length === 3);
  const replicas = [...marked()];

  const written = await openPage(await runAt(20, [[1, write("cart")]], { scenario: "ring" }));
  assert.deepEqual(replicas, asked(written, "cart").sort());
});

test("the ring is only offered while some nodes don't store the key", async () => {
  const page = await openPage();
  await page.gone("#views [value=ring]");
  await page.command({ type: "configure", n: 4 });
  await page.press("#views [value=ring]");
  await page.shows(SENTENCE, /^n\d, n\d, n\d, and n\d store the key x .* Next in line: n\d\.$/);
  await page.shows("#ring", "Each node has 16 places on the ring.");
  await page.command({ type: "configure", n: 5 });
  await page.gone("#ring, #views [value=ring]");
  page.one("#stages");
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
    const page = await openRing(await runAt(50, commands, EIGHT));
    for (const key of keys) {
      await selectKey(page, key);
      assert.deepEqual(stops(page, ".replica"), asked(page, key));
    }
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

for (const [name, scenario, commands, before, after] of [
  ["a join", "node-joins", [], "n2 and n3", "n2 and n5"],
  ["a removal (long)", "node-leaves", [], "n2 and n1", "n1 and n4"],
  ["a new n (long)", "three-of-eight", [[16, { type: "configure", n: 4 }]], "n2, n6, and n1", "n2, n6, n1, and n7"],
])
  test(`forward and backward in time, the ring follows ${name}`, async () => {
    const page = await openRing(await runAt(30, commands, { scenario }));
    await page.shows(SENTENCE, `${after} store the key x`);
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

test("after a join, the ring still shows which copies have moved", async () => {
  const page = await openRing(await runAt(30, [], { scenario: "node-joins" }));
  await page.shows(SENTENCE, "n5 joined: 2 of these 10 copies moved");
  assert.deepEqual([stops(page, ".joined"), stops(page, ".former")], [["n5"], ["n3"]]);
  assert.equal(page.all("#ring [data-copy=comes]").length, 2);
});

test("the lesson on sloppy quorums shows the replicas and the neighbors that its text names", async () => {
  const page = await openRing("lessons/sloppy-quorums");
  assert.deepEqual(stops(page, ".replica").sort(), ["n1", "n2", "n4"]);
  assert.deepEqual(stops(page, ":not(.replica)").sort(), ["n3", "n5"]);
});

test("the ring's starting point opens on the ring, where a button writes one key after another", async () => {
  const page = await openPage("scenario/ring");
  await page.press(".ring-write", "Write key x");
  await page.press(".ring-write", "Write key y");
  await page.shows(SENTENCE, "the key y");
  await until(() => page.texts(".ring-keys tbody th").join() === "x,y");
  await page.shows("#ring .stop.replica", VALUES[1]);
});

test("fast clicks on the ring's button write different keys", async () => {
  const page = await openPage("scenario/ring");
  const button = await until(() => page.one(".ring-write"));
  for (let click = 0; click < 3; click++) button.click();
  await until(() => page.texts(".ring-keys tbody th").join() === "x,y,z");
});
