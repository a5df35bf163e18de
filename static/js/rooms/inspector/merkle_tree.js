/**
 * A node's Merkle tree and its view of the cluster. The server computes them when the inspector shows them.
 *
 * @import { App, View } from "../../app.js"
 * @import { Inspection } from "../../protocol.js"
 */
import { fetchFrom } from "../../lib/http.js";
import { say } from "../../lib/words.js";

/** Shortest time between two requests. */
const EVERY_MS = 500;

export class MerkleTree {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Inspection | null} */
    this.answer = null;
    /** Why there's no current answer; "": there is. */
    this.problem = "";
    /** The node and its records that the last request was about. */
    this.requested = "";
    /** When the next request is allowed, in wall-clock time. */
    this.next_ms = -Infinity;
  }

  /** Request the tree of a node, if the node or its records have changed. @param {View} view @param {string} id */
  follow({ scene, at_us, timeline }, id) {
    const { joined, playhead } = this.app;
    const records = timeline.all("record", at_us).filter(([, record]) => record.node === id);
    const wanted = JSON.stringify([
      joined?.room,
      id,
      scene.cluster.strategy,
      records.map(([key, { version, siblings }]) => [key, version, siblings]),
    ]);
    if (!joined || wanted === this.requested) return;
    const wait_ms = this.next_ms - playhead.wall_ms();
    if (wait_ms > 0) {
      setTimeout(() => this.app.redraw(), wait_ms);
      return;
    }
    this.requested = wanted;
    this.next_ms = playhead.wall_ms() + EVERY_MS;
    if (this.answer?.node !== id) this.problem = say("inspector.asking");
    void this.request(`r/${joined.room}/inspect?node=${encodeURIComponent(id)}&at_us=${Math.floor(at_us)}`, wanted);
  }

  /** @param {string} path @param {string} wanted */
  async request(path, wanted) {
    const answer = await fetchFrom(path).catch(() => null);
    const found = await answer?.json().catch(() => null);
    if (this.requested !== wanted) return;
    if (answer?.ok && found) {
      this.answer = found;
      this.problem = "";
    } else {
      this.problem = found?.error?.sentence ?? say("inspector.no_answer");
      // Try again, but not before the server allows it.
      this.requested = "";
      this.next_ms = this.app.playhead.wall_ms() + Math.max(EVERY_MS, 1000 * (found?.error?.retry_s ?? 0));
    }
    this.app.redraw();
  }
}
