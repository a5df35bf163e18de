/**
 * Where a remote stops in a run. One press plays one move, such as a write or a crash, with all that follows from it.
 *
 * @import { Range } from "../model/playhead.js"
 * @import { Timeline } from "../model/timeline.js"
 */
import { movesOf } from "../model/moves.js";

/** In a longer run, a press plays several moves. */
const STEPS_MAX = 12;

/**
 * Return the moments in order, from the start of the range to its end.
 * @param {Timeline} timeline
 * @param {Range} range
 * @param {number} [verdict_us] the move with this moment always ends a step
 */
export function stopsOf(timeline, { from_us, to_us }, verdict_us = Infinity) {
  const invoked = timeline.all("operation", Infinity).map(([, operation]) => operation.invoked_us);
  const ends = [...new Set([...movesOf(timeline), ...invoked])]
    .filter((at_us) => at_us <= to_us)
    .map((at_us) => timeline.momentBefore(at_us) ?? from_us)
    .filter((at_us) => at_us > from_us)
    .sort((a, b) => a - b);
  const movesPerStep = Math.ceil((ends.length + 1) / STEPS_MAX);
  const afterVerdict_us = ends.find((at_us) => at_us >= verdict_us);
  const kept = ends.filter((at_us, place) => (place + 1) % movesPerStep === 0 || at_us === afterVerdict_us);
  return [from_us, ...kept, to_us];
}
