/**
 * A copy of the logs of the rooms that a page has used. It has exactly the commands whose answers have arrived.
 *
 * @import { Accepted, Entry, Frame, Mirrored, RoomRow } from "../protocol.js"
 *
 * @typedef {{ row: RoomRow, entries: Entry[] }} Log
 */
export class Mirror {
  /** @type {Map<string, Log>} */
  logs = new Map();
  /** The current room; null: its copy may be incomplete, so it can't continue here. @type {Log | null} */
  current = null;
  /** The IDs of the rooms that have been used or renamed since this was cleared. @type {Set<string>} */
  touched = new Set();
  /** The latest frame. @type {Frame | null} */
  frame = null;

  /** Take the answer to `mirror`, or its refusal. @param {Partial<Mirrored>} answer */
  replace({ room = this.frame?.room ?? "", logs = [] }) {
    // An old copy would lack the commands from now on, and the server would remove them.
    if (logs.length === 0) this.logs.delete(room);
    this.current = logs.find(({ row }) => row.id === room) ?? null;
    for (const log of logs) {
      if (log === this.current || log.row.name !== this.logs.get(log.row.id)?.row.name) this.touched.add(log.row.id);
      this.logs.set(log.row.id, log);
    }
  }

  /** @param {Accepted} answer */
  append({ seq, at_us, command }) {
    if (this.current?.entries.length !== seq - 1) this.current = null;
    if (!this.current) return;
    this.current.entries = [...this.current.entries, { seq, at_us, actor: "learner", command }];
    this.current.row = { ...this.current.row, clock_us: at_us };
  }

  /** Advance the clock to a moment, but not past events that no frame has shown yet. @param {number} at_us */
  advance(at_us) {
    const { current, frame } = this;
    // A command's frame arrives before its answer.
    if (!current || frame?.room !== current.row.id || frame.seq !== current.entries.length) return;
    const shown_us = Math.min(Math.floor(at_us), (frame.quiet_until_us ?? Infinity) - 1);
    current.row = { ...current.row, clock_us: Math.max(current.row.clock_us, frame.now_us, shown_us) };
  }

  /** Whether a keyframe has the same state as the latest frame. @param {Frame} keyframe */
  isKnown({ room, seq, quiet_until_us, now_us }) {
    const { frame } = this;
    return frame?.room === room && frame.seq === seq && frame.quiet_until_us === quiet_until_us && frame.now_us <= now_us;
  }
}
