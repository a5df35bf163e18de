/** What a node says about its copy, and the caption with it. tests/fuzz/truth.py checks the same in random runs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { showRun } from "../../support/page/screen.js";

const write = (client, value, more = {}) => ({ type: "write", client, key: "x", value, ...more });
/** Every message takes 1 ms. */
const EVEN = [0, { type: "configure", latency: "EVEN" }];
const tagsOf = (screen) =>
  screen.all("g.node").map((node) => node.querySelector(".pill:last-of-type").textContent.trim());
const show = (until_ms, commands) => showRun(until_ms, commands, { scenario: "five-nodes" });

test("a late write loses, and the node, its acknowledgment, and the caption say why", async () => {
  const screen = await show(30, [
    EVEN,
    [1, write("A", "apple")],
    [1, { type: "hold", message: "m4" }],
    [10, write("B", "berry")],
    [20, { type: "release", message: "m4" }],
  ]);
  screen.seek(5);
  screen.shows("g[data-node=n5]", "behind");
  screen.seek(21.5);
  screen.shows(".message", "kept v2");
  screen.seek(30);
  screen.shows("g[data-node=n5]", "v2 beats v1");
  screen.reads("#caption .headline", "n5 keeps berry v2");
  screen.shows("#caption .detail", "It doesn’t matter that apple v1 arrived last: v2 beats v1.");
});

test("a node isn't behind while the write is on its way, unless a cut is in between", async () => {
  const slow = ["n4", "n5"].map((node) => [0, { type: "slow", node, factor: 5 }]);
  const cut = [0, { type: "link", source: "A", target: "n5", cut: true }];
  const screen = await show(3, [EVEN, ...slow, cut, [1, write("A", "apple")]]);
  screen.seek(2.5);
  assert.deepEqual(tagsOf(screen).slice(2), ["newest", "write in flight", "behind"]);
});

test("a former replica has an old copy, and isn't behind", async () => {
  const screen = await show(80, [
    EVEN,
    [1, write("A", "apple")],
    [10, { type: "crash", node: "n2" }],
    [11, { type: "configure", n: 3, w: 2, r: 2 }],
    [40, write("A", "berry")],
    [60, { type: "gossip" }],
  ]);
  screen.seek(80);
  assert.match(screen.all("g[data-node=n3]")[0].getAttribute("aria-label"), /old copy, not a replica/);
  screen.reads("#caption .headline", "n2 is still behind after this round");
});

test("the replicas are marked before the first write", async () => {
  const screen = await show(1, [[0, { type: "configure", n: 3, w: 2, r: 2 }]]);
  screen.seek(1);
  assert.deepEqual(tagsOf(screen), ["up", "up", "not a replica", "up", "not a replica"]);
});

test("with a coordinator, a side is only enough for a client that picks one there", async () => {
  const groups = [
    ["n1", "n2", "A"],
    ["n3", "n4", "n5", "B"],
  ];
  const screen = await show(500, [
    [0, { type: "configure", strategy: "coordinator" }],
    [1, { type: "partition", groups }],
    [2, write("B", "apple", { via: "n1" })],
  ]);
  screen.seek(500);
  assert.match(screen.all(".side-label")[1].textContent, /enough(, with a coordinator on| via) this side/);
  screen.shows("#caption .detail", "Ben picked n1, which is on the other side of the cut.");
});

test("next to the strip, a node that only lacks a failed write has a fresh copy", async () => {
  const screen = await show(60, [
    EVEN,
    [0, { type: "traffic", pace: "steady" }],
    [
      20,
      {
        type: "partition",
        groups: [
          ["n1", "A"],
          ["n2", "n3", "n4", "n5", "B"],
        ],
      },
    ],
  ]);
  screen.seek(60);
  screen.shows("g[data-node=n5]", "fresh copy");
});
