/** How fast a finished run plays. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { framesOf } from "../../../static/js/model/idle.js";
import { durationOf, faster, pacingOf } from "../../../static/js/model/pacing.js";
import { Playhead } from "../../../static/js/model/playhead.js";
import { Timeline } from "../../../static/js/model/timeline.js";

/** A message of one millisecond, a minute of silence, and a message of forty. */
const END_US = 60_041_000;
const timeline = new Timeline();
for (const [id, sent_us, due_us] of [
  ["m1", 0, 1000],
  ["m2", 60_001_000, END_US],
]) {
  timeline.append([
    { at_us: sent_us, kind: "message", id, fields: { sent_us, due_us, fate: "in_flight" } },
    { at_us: due_us, kind: "message", id, fields: { sent_us, due_us, fate: "delivered" } },
  ]);
}

test("a given speed holds while messages move, and a long wait takes three seconds", () => {
  assert.equal(Math.round(durationOf(pacingOf([timeline], END_US, 0.001), 0, END_US)), 1000 + 3000 + 40_000);
});

test("without a speed, each flight takes as long, and a late frame doesn't skip the one after a wait", () => {
  let wall_ms = 0;
  const playhead = new Playhead(() => wall_ms);
  playhead.range = { from_us: 0, to_us: END_US };
  playhead.pacing = pacingOf([timeline], END_US, null);
  playhead.seek(0);
  playhead.play();
  const momentAt = (ms) => {
    wall_ms = ms;
    return Math.round(playhead.now());
  };
  assert.deepEqual([350, 700 + 500 + 350, 5000].map(momentAt), [500, 60_021_000, END_US]);
  assert.deepEqual([playhead.isMoving, playhead.isLive], [false, false]);
  playhead.play();
  assert.equal(momentAt(5350), 500);
});

test("the quickest message of either run sets the speed, and a faster pacing takes less time", () => {
  const quick = { sent_us: 0, due_us: 350 };
  const other = Timeline.of([
    { at_us: 0, kind: "message", id: "m1", fields: { ...quick, fate: "in_flight" } },
    { at_us: 350, kind: "message", id: "m1", fields: { ...quick, fate: "delivered" } },
  ]);
  const pacing = pacingOf([timeline, other], 2000, null);
  assert.deepEqual(pacing(100), { until_us: 350, speed: 0.0005 });
  assert.deepEqual(pacing(1500), { until_us: 2000, speed: 0.002 });
  assert.deepEqual(faster(pacing, 4)(100), { until_us: 350, speed: 0.002 });
});

/** Two beats without a message, and then a fast-forward of 120. */
const FAST_US = 15_000;
const FAST_ENDS_US = FAST_US + 120 * 7500;
const running = Timeline.of([
  { at_us: 0, kind: "traffic", id: "traffic", fields: { pace: "steady", beat_us: 7500 } },
  { at_us: FAST_US, kind: "traffic", id: "traffic", fields: { pace: "fast", beat_us: 7500 } },
  { at_us: FAST_US, kind: "strip", id: "strip", fields: { scales: [{ from_us: FAST_US, has_bars: true }] } },
]);

test("traffic takes five seconds for a beat at any speed, and a fast-forward is 60 times as fast", () => {
  for (const speed of [null, 0.05]) {
    const pacing = pacingOf([running], FAST_ENDS_US, speed);
    assert.equal(Math.round(durationOf(pacing, 0, FAST_US)), 10_000);
    assert.equal(Math.round(durationOf(pacing, FAST_US, FAST_ENDS_US)), 10_000);
  }
});

test("an animation has the same pace, and one frame for each second of a fast-forward", () => {
  const frames = framesOf(running, FAST_ENDS_US - 1);
  const steady = frames.filter(({ at_us }) => at_us < FAST_US);
  assert.equal(Math.round(steady.reduce((sum, { lasts_ms }) => sum + lasts_ms, 0) / 1000), 10);
  assert.equal(frames.length - steady.length, 10);
});

test("an animation of two clusters also follows the one whose message is in flight", () => {
  const framesInFlight = (/** @type {Timeline} */ other) =>
    framesOf(new Timeline(), 1000, other).filter(({ isStill }) => !isStill).length;
  assert.equal(framesInFlight(new Timeline()), 0);
  assert.ok(framesInFlight(timeline) >= 9);
});
