/** Where moments are on a frame's slider. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { movesOf } from "../../../static/js/model/moves.js";
import { SliderScale } from "../../../static/js/model/slider_scale.js";
import { timelineOf } from "../../support/page/runs.js";

test("a long wait gets no more room than a short one, and every moment can still be reached", () => {
  const scale = new SliderScale({ from_us: 1000, to_us: 61_000 }, [0, 3000, 59_000], 2000);
  assert.deepEqual(
    [1000, 3000, 31_000, 59_000, 61_000].map((at_us) => scale.positionOf(at_us)),
    [1000, 21_000, 31_000, 41_000, 61_000],
  );
  for (let at_us = 1000; at_us <= 61_000; at_us += 750)
    assert(Math.abs(scale.momentAt(scale.positionOf(at_us)) - at_us) < 0.001);
});

test("after a minute of reading, the moves still fill most of the slider", async () => {
  const timeline = await timelineOf("partition");
  const range = { from_us: 0, to_us: 60_000_000 };
  const scale = SliderScale.withShortWaits(range, timeline);
  assert(scale.positionOf(movesOf(timeline).at(-1) ?? 0) > range.to_us / 2);
});
