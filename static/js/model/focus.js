/**
 * What a moment is about: the event that the caption tells, and that the stage marks.
 *
 * @import { Line, Timeline } from "./timeline.js"
 */
/** How many notes to search. */
const SEARCHED = 200;

/** Notes between an operation's start and its outcome. They're smaller in the log, and never the focus. */
export const DETAILS = new Set([
  "ack",
  "late_ack",
  "stale",
  "reply",
  "reply_empty",
  "reply_siblings",
  "late_reply",
  "refused",
  "repaired",
  "requests",
  "coordinator_answers",
  "gossip_asks",
  "gossip_refused",
  "gossip_same",
]);

/**
 * Return the latest note that matters; null: nothing has happened yet.
 * @param {Timeline} timeline @param {number} at_us @returns {Line | null}
 */
export function focusAt(timeline, at_us) {
  // A round of gossip matters if someone asked for it.
  const isByHand = timeline.at("cluster", "cluster", at_us)?.gossip_every_us === 0;
  const matters = (/** @type {Line} */ { note: { code } }) =>
    !DETAILS.has(code) || code === "requests" || (isByHand && code.startsWith("gossip_"));
  return timeline.notesBy(at_us, SEARCHED).findLast(matters) ?? null;
}
