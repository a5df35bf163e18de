/**
 * Data that isn't part of the frames. The engine computes it for the moment on screen, while the page shows it.
 *
 * @import { App } from "../../app.js"
 */
import { fetchFrom } from "../../lib/http.js";
import { t } from "../../lib/words.js";

/** Shortest time between two requests. */
const EVERY_MS = 500;

/** @template Answer */
export class Lookup {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Answer | null} */
    this.answer = null;
    /** Why the last request failed; "": it didn't. */
    this.problem = "";
    /** What the last request was about. */
    this.requested = "";
    /** Whether an answer is pending. Each one replays the room, so ask for one at a time. */
    this.isWaiting = false;
    /** When the next request is allowed, in wall-clock time. */
    this.next_ms = -Infinity;
  }

  /**
   * Ask again if the query has changed, or something that its answer depends on.
   * @param {string} query an endpoint of the room, with its arguments @param {number} at_us @param {unknown} dependsOn
   */
  follow(query, at_us, dependsOn) {
    const { joined, playhead } = this.app;
    const signature = JSON.stringify([joined?.room, query, dependsOn]);
    if (!joined || this.isWaiting || signature === this.requested) return;
    const wait_ms = this.next_ms - playhead.wall_ms();
    if (wait_ms > 0) {
      setTimeout(() => this.app.redraw(), wait_ms);
      return;
    }
    this.requested = signature;
    this.next_ms = playhead.wall_ms() + EVERY_MS;
    void this.request(`r/${joined.room}/${query}&at_us=${Math.floor(at_us)}`);
  }

  /** @param {string} path */
  async request(path) {
    this.isWaiting = true;
    const response = await fetchFrom(path).catch(() => null);
    const body = await response?.json().catch(() => null);
    this.isWaiting = false;
    if (response?.ok && body) {
      this.answer = body;
      this.problem = "";
    } else {
      // A lesson may have just replaced its room. If the room is really gone, the connection says so.
      if (body?.error?.code !== "unknown_room") this.problem = body?.error?.sentence ?? t("inspector.no_answer");
      // Try again, but not before the server allows it.
      this.requested = "";
      this.next_ms = this.app.playhead.wall_ms() + Math.max(EVERY_MS, 1000 * (body?.error?.retry_s ?? 0));
    }
    this.app.redraw();
  }
}
