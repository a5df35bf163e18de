/** The stage while a cluster runs by itself. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { changeName } from "../../../static/js/model/changes.js";
import { stillBefore } from "../../../static/js/model/scene.js";
import { showRun } from "../../support/page/screen.js";

const RUN = [0, { type: "traffic", pace: "steady" }];
/** Each message takes 1 ms, and to the other end, a write takes 3.5 ms and a read 2.25 ms. */
const settings = (more) => [0, { type: "configure", versions: "counter", latency: "EVEN", distance_us: 2500, ...more }];
/** With n3 down, only the far nodes are near Ben. The second write is OK at 9.5 ms, and reaches them at 11 ms. */
const STALE = [settings({ w: 1, r: 1 }), [0, { type: "crash", node: "n3" }], RUN];

const areas = (screen) => screen.all("#stage .quorums [data-nodes]").map(({ dataset }) => dataset.nodes);

test("the write's quorum stays during the read, and both stay until the next write", async () => {
  const screen = await showRun(9, [settings(), RUN]);
  assert.deepEqual(areas(screen.seek(1.5)), []);
  assert.deepEqual(areas(screen.seek(3)), ["n1 n2 n3"]);
  // By then, a node has gossiped.
  assert.deepEqual(areas(screen.seek(7.4)), ["n1 n2 n3", "n3 n4 n5"]);
  assert.deepEqual(areas(screen.seek(7.6)), []);
});

test("the headline says so if the stage shows another key than the traffic uses", async () => {
  const screen = await showRun(9, [settings(), RUN]);
  screen.key = "y";
  screen.seek(8).shows(".headline", "You’re looking at the key y, but the requests use x");
});

test("with a counter, a fault that fails nothing still says that stale reads aren't counted", async () => {
  const counter = [0, { type: "configure", datatype: "counter", merge: "crdt" }];
  const screen = await showRun(40, [counter, RUN, [8, { type: "crash", node: "n3" }]]);
  screen.shows(".headline", "n3 is down, and nothing fails");
  screen.shows(".detail", /Stale reads are only counted for plain values/);
});

test("a gossip message's name includes its visible label, without parentheses", async () => {
  const screen = await showRun(30, [settings(), RUN]);
  const names = new Set();
  for (let at_ms = 5; at_ms < 30; at_ms += 0.25) {
    const replies = screen.seek(at_ms).all("#stage [data-message]");
    for (const reply of replies)
      if (reply.textContent.trim() === "no news") names.add(reply.getAttribute("aria-label"));
  }
  assert.ok(names.size > 0);
  for (const name of names) assert.match(name, /, no news: nothing newer$/);
});

test("next to a stale read, its node says what it had", async () => {
  const screen = (await showRun(14, STALE)).seek(12);
  screen.shows("#stage .client[data-client=B]", /apple v1.*Stale/);
  screen.shows("#stage .node[data-node=n4]", /plum v2.*answered with v1/);
  screen.shows("#stage .node[data-node=n5]", /plum v2.*newest/);
});

test("the moment of a stale answer shows the write that's still on its way", async () => {
  const screen = await showRun(14, STALE);
  const { replied_by, replied_us } = screen.timeline.at("read_report", "op4", Infinity);
  assert.deepEqual([replied_by, replied_us], ["n4", 10_801]);
  screen.seek(replied_us / 1000).select("operation", "op4");
  screen.shows(".headline", /n4 answers Ben’s read with apple v1/);
  screen.shows(".detail", "The write of plum v2 is already OK. But it’s still on its way to n4.");
  screen.shows("#stage .node.blamed[data-node=n4]", /apple v1.*behind/);
  assert.deepEqual(areas(screen), ["n2"]);
});

test("a request by hand has the caption until the traffic goes on", async () => {
  const screen = await showRun(20, [settings(), RUN, [6, { type: "read", client: "A", key: "x" }]]);
  screen.seek(5).shows(".headline", "Ada keeps writing, and Ben keeps reading");
  screen.seek(12).shows(".headline", /Ada reads apple v1/);
  screen.seek(13).shows(".headline", "Ada keeps writing, and Ben keeps reading");
});

test("a fast-forward shows finished reads, and only shows messages while it's paused", async () => {
  const screen = await showRun(40, [
    settings(),
    [0, { type: "traffic", pace: "fast" }],
    [31, { type: "crash", node: "n5" }],
  ]);
  // The third write begins at 15 ms, and the read after it ends 4.3 ms later.
  assert.equal(stillBefore(screen.timeline, 23_000), 19_301);
  assert.equal(stillBefore(screen.timeline, 32_000), 32_000, "no read has ended since the crash");
  assert.ok(screen.seek(19.301).all("#stage [data-message]").length > 0);
  screen.view = { isMoving: true };
  assert.equal(screen.draw().all("#stage [data-message]").length, 0);
  assert.deepEqual(areas(screen), ["n1 n2 n3", "n3 n4 n5"]);
});

test("a crash before the first result is named at once", async () => {
  const screen = await showRun(2, [settings(), RUN, [1, { type: "crash", node: "n3" }]]);
  screen.seek(1.1).shows(".headline", "n3 is down");
});

test("a counter's traffic says that it finds no stale reads", async () => {
  const screen = await showRun(20, [settings({ datatype: "counter", w: 1, r: 1 }), RUN]);
  screen.seek(19).shows(".detail", /Stale reads are only counted for plain values/);
});

test("a changed setting keeps its value in its phase's name", async () => {
  const distance = (ms, distance_us) => [ms, { type: "configure", distance_us }];
  const { timeline } = await showRun(30, [settings(), RUN, distance(10, 0), distance(25, 5000)]);
  const names = timeline.all("phase", Infinity).map(([, phase]) => changeName(phase));
  assert.deepEqual(names, ["w = 3, r = 3", "Distance (ms): 0", "Distance (ms): 5"]);
});

test("a phase with several changed settings is named after the first", async () => {
  const realNetwork = { type: "configure", distance_us: 5000, latency: "LNKD-DISK" };
  const { timeline } = await showRun(20, [settings(), RUN, [10, realNetwork]]);
  assert.equal(changeName(timeline.all("phase", Infinity).at(-1)[1]), "Distance (ms): 5");
});

test("a phase doesn't say that a node leads if it's down", async () => {
  const { timeline } = await showRun(20, [settings({ strategy: "leader" }), [0, { type: "crash", node: "n1" }], RUN]);
  assert.equal(changeName(timeline.all("phase", Infinity)[0][1]), "Leader down");
});
