/**
 * The pace of a lesson: each move finishes before the next one begins, however fast the learner clicks. While time is
 * paused, moves don't wait, so the learner can still act at an exact moment.
 *
 * `Player` in webapp/lessons/lesson.py checks lessons by the same rules.
 *
 * @import { App } from "../app.js"
 * @import { Timeline } from "../model/timeline.js"
 * @import { LessonCommand } from "./moves.js"
 */
/** How long to wait for an operation without any messages in flight, in seconds of wall-clock time. */
const PATIENCE_S = 30;

/**
 * Return true if the last move has finished, so that the next one can begin. `has_settled` decides the same in Python.
 * Both run the cases in tests/support/data/pace.json.
 * @param {Timeline} timeline @param {number} nextEvent_s the wall-clock time until the next event; Infinity: there's none
 */
export function hasSettled(timeline, nextEvent_s) {
  // A workload never finishes, so no one waits for it.
  if (timeline.at("workload", "workload", Infinity)) return true;
  // A held message may wait for the very move that's next.
  if (timeline.inFlight(timeline.until_us).some(([, { fate }]) => fate === "in_flight")) return false;
  if (timeline.at("console", "console", Infinity)?.is_busy) return false;
  // Some operations are meant to hang, such as a write that reaches too few nodes.
  const isPending = timeline.all("operation", Infinity).some(([, { outcome }]) => outcome === "pending");
  return !(isPending && nextEvent_s < PATIENCE_S);
}

export class Turns {
  /** @param {App} app @param {() => void} onChange */
  constructor(app, onChange) {
    this.app = app;
    this.onChange = onChange;
    /** @type {{ move: LessonCommand[], send: () => Promise<any>, done: (answer: any) => void, isInPause: boolean }[]} */
    this.waiting = [];
    /** The last move's place in its room's log; Infinity: the server hasn't answered yet. */
    this.last = { room: "", seq: 0 };
  }

  /** The commands that are waiting for their turn. */
  get queued() {
    return this.waiting.flatMap(({ move }) => move);
  }

  /** Whether a move that was made during a pause is waiting. It only has to wait for the server, not for Play. */
  get hasMoveInPause() {
    return this.waiting.some(({ isInPause }) => isInPause);
  }

  /** Whether the last move has had all its effects. */
  get isSettled() {
    const { run, playhead } = this.app;
    if (run.room === this.last.room && run.seq < this.last.seq) return false;
    if (!playhead.pace.running) return true;
    const nextEvent_s = (playhead.limit_us - playhead.present()) / (1e6 * playhead.pace.speed);
    return hasSettled(run.timeline, nextEvent_s);
  }

  /** Whether nothing more will happen without a command. */
  get isOver() {
    // On a slow connection, a frame can be overdue for another reason.
    return this.app.playhead.isResting && this.isSettled;
  }

  /**
   * Send a move when it's its turn, and return the server's answer; null: it was dropped.
   * @param {LessonCommand[]} move
   * @param {() => Promise<any>} send
   */
  take(move, send) {
    return new Promise((done) => {
      this.waiting.push({ move, send, done, isInPause: this.app.playhead.keepsPause });
      this.move();
      this.onChange();
    });
  }

  /** Send the next move in line, if the last one has settled. */
  move() {
    if (this.waiting.length === 0 || !this.isSettled) return;
    const next = this.waiting.shift();
    if (!next) return;
    const last = { room: this.app.run.room, seq: Infinity };
    this.last = last;
    void next.send().then((answer) => {
      last.seq = answer?.seq ?? 0;
      next.done(answer);
      this.app.wake();
      this.move();
      this.onChange();
    });
  }

  /** Drop the last move that's waiting, and return false if there is none. */
  dropLast() {
    const last = this.waiting.pop();
    last?.done(null);
    this.onChange();
    return last !== undefined;
  }

  /** Drop the moves that are waiting, because they were meant for another step or room. */
  clear() {
    for (const { done } of this.waiting.splice(0)) done(null);
  }
}
