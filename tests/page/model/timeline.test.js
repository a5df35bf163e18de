/** The timeline's indexes and its limit, and what's chosen from it: a key, and the frames of an animation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { FRAMES_MAX, framesOf } from "../../../static/js/model/idle.js";
import { keyOfResult } from "../../../static/js/model/saved_run.js";
import { actorsOf, hasChanged, isPartitioned, linksBetween, sceneAt } from "../../../static/js/model/scene.js";
import { messagesOf, talliesOf } from "../../../static/js/model/statistics.js";
import { CHANGES_MAX, Timeline } from "../../../static/js/model/timeline.js";
import { changesOf, joinedAt, timelineOf } from "../../support/page/runs.js";

const WORKLOAD = {
  until_ms: 80,
  commands: [
    [0, { type: "configure", w: 1, r: 1, latency: "LNKD-DISK" }],
    [0, { type: "workload", rate: 600, read_share: 0.6, keys: 1 }],
  ],
};
const OPERATION = { type: "write", client: "A", value: "apple" };

/** Return the changes of messages that each take 1 ms. @param {number[]} times_us when they're sent */
const flights = (times_us) =>
  times_us.flatMap((sent_us) =>
    ["in_flight", "delivered"].map((fate, i) => ({
      at_us: sent_us + 1000 * i,
      kind: "message",
      id: `m${sent_us}`,
      fields: { sent_us, due_us: sent_us + 1000, fate },
    })),
  );

test("among hundreds of messages, it finds those in flight, also after it has dropped the past", async () => {
  const timeline = await timelineOf(WORKLOAD);
  const all = [...timeline.flights];
  assert.ok(all.length > 300);
  for (const from_us of [0, 30_000]) {
    timeline.forget(from_us);
    for (const { until_us: at_us } of all.filter(({ until_us }) => until_us > from_us && until_us < Infinity)) {
      const expected = all.filter((flight) => flight.from_us <= at_us + 50 && flight.until_us >= at_us);
      assert.equal(
        timeline
          .flightsBetween(at_us, at_us + 50)
          .map(({ id }) => id)
          .join(),
        expected.map(({ id }) => id).join(),
      );
    }
  }
});

test("it drops what has ended by a moment, and keeps everything else", async () => {
  const [whole, timeline] = [await timelineOf(WORKLOAD), await timelineOf(WORKLOAD)];
  const totals = talliesOf(timeline).by(Infinity);
  const at_us = whole.turns[40];
  timeline.forget(at_us);
  const changesLater = (kind) => (id) => whole.versions(kind, id).at(-1).at_us > at_us;
  const isOpen = (kind, state) => state?.fate === "in_flight" || (kind === "operation" && state?.outcome === "pending");
  for (const kind of ["message", "operation"]) {
    const expected = whole.ids(kind).filter((id) => changesLater(kind)(id) || isOpen(kind, whole.at(kind, id, at_us)));
    assert.deepEqual(timeline.ids(kind), expected);
  }
  assert.deepEqual(timeline.invoked, timeline.ids("operation"));
  for (const kind of ["read_report", "stale_read"])
    assert.deepEqual(
      timeline.ids(kind),
      whole.ids(kind).filter((id) => timeline.invoked.includes(id)),
    );
  assert.deepEqual(
    timeline.notes,
    whole.notes.filter((line) => line.at_us > at_us),
  );
  for (const index of ["turns", "moments"])
    assert.deepEqual(
      timeline[index],
      whole[index].filter((us) => us > at_us),
    );
  assert.deepEqual(timeline.orders, whole.orders.slice(-timeline.size));
  assert.deepEqual([timeline.from_us, timeline.fromOrder], [at_us, timeline.orders[0]]);
  assert.ok(timeline.flights.every(({ id }, i) => timeline.flightOf.get(id) === i));

  // The totals still have it.
  assert.deepEqual(talliesOf(timeline).by(Infinity), totals);
  const countIn = (run, id) => messagesOf(run, id, whole.at("operation", id, Infinity), Infinity);
  assert.deepEqual([countIn(timeline, "op1"), countIn(timeline, "op35")], [null, countIn(whole, "op35")]);
});

test("totals that are read after each change end up the same", async () => {
  const changes = await changesOf(WORKLOAD);
  const timeline = new Timeline();
  for (const change of changes) {
    timeline.append([change]);
    talliesOf(timeline);
  }
  assert.deepEqual(talliesOf(timeline).by(50_000), talliesOf(Timeline.of(changes)).by(50_000));
});

test("over its limit, it drops a fifth of its changes", () => {
  const change = (at_us) => ({ at_us, kind: "node", id: "n1", fields: { at_us } });
  const timeline = Timeline.of(Array.from({ length: CHANGES_MAX }, (_, i) => change(i)));
  assert.equal(timeline.from_us, 0);
  timeline.append([change(CHANGES_MAX)]);
  assert.equal(timeline.from_us, CHANGES_MAX / 5 + 1);
  assert.equal(timeline.versions("node", "n1")[0].at_us, timeline.from_us);
});

test("steps by operation visit each start and end, but nothing before a snapshot", async () => {
  const changes = await changesOf("overlap");
  const timeline = Timeline.of(changes);
  const times = timeline.all("operation", Infinity).flatMap(([, state]) => [state.invoked_us, state.responded_us]);
  assert.deepEqual(
    timeline.turns,
    times.sort((a, b) => a - b),
  );
  const turns = [...new Set([0, ...times])];
  for (const [i, at_us] of turns.entries())
    assert.deepEqual(
      [timeline.turnBefore(at_us), timeline.turnAfter(at_us)],
      [turns[i - 1] ?? null, turns[i + 1] ?? null],
    );
  const late = joinedAt(
    changes.toReversed().sort((a, b) => a.at_us - b.at_us),
    turns[3] + 1,
  );
  assert.deepEqual([late.turnBefore(turns[4]), late.turnBefore(turns[3] + 1)], [turns[3] + 1, null]);
});

test("a scene says who is there, which links are faulty, and whether a key has changed", async () => {
  const commands = [
    [0, { type: "configure", latency: "EVEN" }],
    [0, { type: "link", source: "n1", target: "n2", loss: 0.5 }],
    [0, { type: "link", source: "n1", target: "n3", loss: 0.25 }],
    [1, { ...OPERATION, key: "x" }],
    [4, { ...OPERATION, key: "y" }],
  ];
  const timeline = await timelineOf({ until_ms: 9, commands });
  const scene = sceneAt(timeline, 9000, "x");
  assert.equal(actorsOf(scene).join(" "), "n1 n2 n3 n4 n5 A B");
  assert.deepEqual(Object.fromEntries(scene.copies), { op1: 5, op2: 5 });
  const losses = (...ends) => Object.values(linksBetween(scene, ...ends)).map((link) => link?.loss);
  assert.deepEqual(
    [...losses("n1", "n3"), ...losses("n2", "n1"), ...losses("n2", "n3")],
    [0.25, undefined, undefined, 0.5, undefined, undefined],
  );
  const spans = [
    [0, 1999],
    [1999, 2000],
    [2000, 9000],
  ];
  assert.deepEqual(
    spans.map((span) => hasChanged(timeline, "x", ...span)),
    [false, true, false],
  );
  const pairs = ["ab", "ac", "az", "za"].map(([a, b]) => isPartitioned([["a", "b"], ["c"]], a, b));
  assert.deepEqual(pairs, [false, true, false, false]);

  const verdict = (facts, operation) => ({ sentence: { facts }, operation });
  const keys = [null, verdict({}, "op1"), verdict({ key: "z" }, "op1")].map((shown) => keyOfResult(timeline, shown));
  assert.deepEqual([...keys, keyOfResult(new Timeline(), null)], ["y", "x", "z", "x"]);
});

test("an animation has ten frames for a flight, and one for each wait", () => {
  const frames = framesOf(Timeline.of(flights([500, 90_000])), 95_000);
  const flight = (sent_us) => [0, 99, 199, 299, 399, 499, 599, 699, 799, 899, 999].map((us) => `${sent_us + us}`);
  assert.deepEqual(
    frames.map(({ at_us, isStill }) => (isStill ? `still ${at_us}` : `${at_us}`)),
    ["still 0", ...flight(500), "still 1500", ...flight(90_000), "still 91000"],
  );
  assert.deepEqual(
    framesOf(Timeline.of(flights([0])), 50).map(({ at_us }) => at_us),
    [0, 50],
  );
});

test("a long animation starts with a wait, unless that would take half of it", () => {
  const every = (gap_us) => Timeline.of(flights(Array.from({ length: 40 }, (_, i) => i * gap_us)));
  const frames = framesOf(every(5000), 195_500);
  assert.ok(frames[0].isStill && frames.length > FRAMES_MAX - 12 && frames.length < FRAMES_MAX);
  assert.equal(framesOf(every(1000), 40_000).length, FRAMES_MAX);
});
