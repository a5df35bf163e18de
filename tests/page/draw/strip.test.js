/** What strip_property.test.js has found in random runs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stripAt } from "../../../static/js/model/strip.js";
import { changesOf, joinedAt, timelineOf } from "../../support/page/runs.js";
import { showRun } from "../../support/page/screen.js";
import { problemsOf } from "../../support/page/strip_checks.js";

const { render } = await import("lit");
const { drawStrip, layOutStrip } = await import("../../../static/js/draw/strip.js");

const RUN = [0, { type: "traffic", pace: "steady" }];
const configure = (settings) => [0, { type: "configure", ...settings }];

test("long titles of the last two phases fit next to each other", async () => {
  const changes = (at_ms, node) => [
    [at_ms, { type: "crash", node, disk: "lost" }],
    [at_ms, { type: "slow", node: "n5", factor: at_ms }],
    [at_ms, { type: "link", source: "A", target: node, loss: 0.5 }],
    [at_ms, { type: "skew", actor: node, skew_us: 1 }],
  ];
  const timeline = await timelineOf({ until_ms: 60, commands: [RUN, ...changes(10, "n1"), ...changes(30, "n2")] });
  const strip = stripAt(timeline, 60_000);
  for (const width of [320, 600]) {
    const options = { width, units: 16, cursor_us: 60_000, name: "strip" };
    const box = document.createElement("div");
    render(drawStrip(strip, layOutStrip(strip, options), options), box);
    assert.deepEqual(problemsOf(box, timeline, 60_000, options), []);
  }
});

test("two requests that begin together have the same order after a reload", async () => {
  const reads = [5, 1].map((r) => [1, { type: "read", client: "B", key: "x", r }]);
  const changes = await changesOf({ until_ms: 20, commands: [RUN, ...reads] });
  const { marks } = stripAt(joinedAt(changes, 20_000), 20_000);
  assert.deepEqual(marks.map(({ id }) => id).slice(0, 3), ["op1", "op2", "op3"]);
});

test("the caption only speaks of a distance where it has an effect", async () => {
  const start = { scenario: "cassandra" };
  const withDistance = [configure({ distance_us: 2500 }), RUN];
  assert.match((await showRun(1, withDistance, start)).text("#caption"), /Far nodes/);
  assert.doesNotMatch((await showRun(1, withDistance, { scenario: "data-centers" })).text("#caption"), /Far nodes/);
  const levels = [10, { type: "configure", write_level: "ONE", read_level: "TWO" }];
  const near = await showRun(20, [RUN, levels], start);
  near.shows("#caption", /No stale read so far.*needn’t overlap\. But no node is far away/);
});

test("a message that's on its way when a second key is written says the same as after scrubbing", async () => {
  const slow = [0, { type: "slow", node: "n1", factor: 50 }];
  const commands = [
    slow,
    [0, { type: "gossip", node: "n1" }],
    [0, { type: "read", client: "A", key: "x" }],
    [1, { type: "write", client: "B", key: "y", value: "fig" }],
  ];
  const screen = await showRun(10, commands);
  const label = () => screen.all("#stage [data-message=m1]")[0].getAttribute("aria-label");
  const scrubbed = label();
  screen.seek(0.5);
  assert.notEqual(label(), scrubbed);
  screen.seek(10);
  assert.equal(label(), scrubbed);
});
