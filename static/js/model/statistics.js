/**
 * A run's totals up to a moment, and what an operation costs: messages, round trips, and latencies.
 *
 * It reads only what's new in the timeline, so it's fast enough to call in every frame. The totals still include what
 * the timeline has dropped.
 *
 * @import { ClusterState, OperationState } from "../protocol.js"
 * @import { QuorumRequest } from "./quorums.js"
 * @import { Flight, Timeline } from "./timeline.js"
 *
 * @typedef {object} Sums over all operations that ended by some moment
 * @property {number} ok
 * @property {number} fail
 * @property {number} unknown
 * @property {number} writes OK writes
 * @property {number} writes_us the sum of their latencies
 * @property {number} reads OK reads
 * @property {number} reads_us the sum of their latencies
 *
 * @typedef {{ at_us: number, outcome: "ok" | "fail" | "unknown", sums: Sums }} Ending an operation that has ended
 *
 * @typedef {object} Tally
 * @property {number} messages sent
 * @property {number} ok
 * @property {number} fail
 * @property {number} unknown operations with this outcome
 * @property {number | null} write_us mean latency of an OK write
 * @property {number | null} read_us of an OK read
 *
 * @typedef {{ sent: number[], requests: number[] }} Sent when its messages were sent, and which of them are requests
 *   from the client to a node
 */
import { protocolOf, uses } from "../lib/protocols.js";
import { reads, writes } from "./operations.js";
import { isCounted } from "./quorums.js";
import { countUntil } from "./timeline.js";

/** @type {Sums} */
const NONE = { ok: 0, fail: 0, unknown: 0, writes: 0, writes_us: 0, reads: 0, reads_us: 0 };

class Tallies {
  /** @param {Timeline} timeline */
  constructor(timeline) {
    this.timeline = timeline;
    /** When messages were sent, in order. @type {number[]} */
    this.sent = [];
    /** The last message counted. @type {Flight | null} */
    this.flight = null;
    /** The last operation read. */
    this.invoked = "";
    /** Operations that were pending when last read. @type {string[]} */
    this.pending = [];
    /** In the order in which they ended. @type {Ending[]} */
    this.endings = [];
    /** The operations that have ended. @type {Set<string>} */
    this.ended = new Set();
    /** The timeline's end when last read. */
    this.until_us = -1;
    this.size = -1;
  }

  /** Read everything new. */
  follow() {
    const { timeline } = this;
    if (timeline.size === this.size && timeline.until_us === this.until_us) return this;
    this.size = timeline.size;
    this.until_us = timeline.until_us;
    this.count(timeline.flights);
    const place = timeline.invoked.lastIndexOf(this.invoked);
    const open = new Set([...this.pending, ...timeline.invoked.slice(place + 1)].filter((id) => !this.ended.has(id)));
    this.invoked = timeline.invoked.at(-1) ?? this.invoked;
    this.pending = [];
    const ended = [...open].flatMap((id) => this.endingOf(id)).sort((a, b) => a.at_us - b.at_us);
    for (const { id, at_us, state } of ended) this.add(id, at_us, state);
    return this;
  }

  /**
   * If the timeline has dropped the last message counted, continue after its time instead.
   * @param {Flight[]} flights
   */
  count(flights) {
    const place = this.flight ? flights.lastIndexOf(this.flight) : -1;
    const since_us = this.sent.at(-1) ?? -Infinity;
    for (const flight of flights.slice(place + 1)) {
      if (place >= 0 || flight.from_us > since_us) this.sent.push(flight.from_us);
    }
    this.flight = flights.at(-1) ?? this.flight;
  }

  /**
   * Return how an operation ended, or an empty list if it's pending.
   * @param {string} id @returns {{ id: string, at_us: number, state: OperationState }[]}
   */
  endingOf(id) {
    const version = this.timeline
      .versions("operation", id)
      .find(({ fields }) => fields && fields.outcome !== "pending");
    if (version) return [{ id, at_us: version.at_us, state: version.fields }];
    this.pending.push(id);
    return [];
  }

  /** @param {string} id @param {number} at_us @param {OperationState} state */
  add(id, at_us, { outcome, type, invoked_us }) {
    if (outcome === "pending") return;
    this.ended.add(id);
    const before = this.endings.at(-1)?.sums ?? NONE;
    const sums = { ...before, [outcome]: before[outcome] + 1 };
    if (outcome === "ok" && writes(type)) {
      sums.writes += 1;
      sums.writes_us += at_us - invoked_us;
    } else if (outcome === "ok" && reads(type)) {
      sums.reads += 1;
      sums.reads_us += at_us - invoked_us;
    }
    this.endings.push({ at_us, outcome, sums });
  }

  /** @param {number} at_us @returns {Tally} */
  by(at_us) {
    this.follow();
    const ended = countUntil(this.endings, at_us, (ending) => ending.at_us);
    const { ok, fail, unknown, writes, writes_us, reads, reads_us } = this.endings[ended - 1]?.sums ?? NONE;
    return {
      messages: countUntil(this.sent, at_us, (sent_us) => sent_us),
      ok,
      fail,
      unknown,
      write_us: writes ? writes_us / writes : null,
      read_us: reads ? reads_us / reads : null,
    };
  }
}

/** @type {WeakMap<Timeline, Tallies>} */
const known = new WeakMap();

/** @param {Timeline} timeline */
export function talliesOf(timeline) {
  let tallies = known.get(timeline);
  if (!tallies) {
    tallies = new Tallies(timeline);
    known.set(timeline, tallies);
  }
  return tallies;
}

class Traffic {
  constructor() {
    /** @type {WeakSet<Flight>} */
    this.visited = new WeakSet();
    /** @type {Map<string, Sent>} */
    this.operations = new Map();
    this.from_us = 0;
  }

  /** Count the messages sent since the last call. @param {Timeline} timeline */
  follow({ flights, kinds, from_us }) {
    let next = flights.length;
    while (next > 0 && !this.visited.has(/** @type {Flight} */ (flights[next - 1]))) next -= 1;
    for (; next < flights.length; next++) this.add(/** @type {Flight} */ (flights[next]));
    if (from_us === this.from_us) return;
    // Forget operations that the timeline has dropped.
    this.from_us = from_us;
    for (const id of this.operations.keys()) if (!kinds.get("operation")?.has(id)) this.operations.delete(id);
  }

  /** @param {Flight} flight */
  add(flight) {
    this.visited.add(flight);
    const { operation, type } = /** @type {import("../protocol.js").MessageState} */ (flight.versions[0]?.fields) ?? {};
    if (!operation) return;
    let sent = this.operations.get(operation);
    if (!sent) {
      sent = { sent: [], requests: [] };
      this.operations.set(operation, sent);
    }
    sent.sent.push(flight.from_us);
    if (type === "client_request") sent.requests.push(flight.from_us);
  }
}

/** @type {WeakMap<Timeline, Traffic>} */
const traffic = new WeakMap();

/** @param {Timeline} timeline @param {string} id @returns {Sent | undefined} */
function sentFor(timeline, id) {
  let found = traffic.get(timeline);
  if (!found) {
    found = new Traffic();
    traffic.set(timeline, found);
  }
  found.follow(timeline);
  return found.operations.get(id);
}

/**
 * Return how many messages an operation has caused up to a moment; null: some are no longer known.
 * @param {Timeline} timeline @param {string} id @param {OperationState} state @param {number} at_us
 */
export function messagesOf(timeline, id, state, at_us) {
  if (state.invoked_us < timeline.from_us) return null;
  return countUntil(sentFor(timeline, id)?.sent ?? [], at_us, (sent_us) => sent_us);
}

/**
 * Return how many round trips happened one after another; null: the timeline doesn't have the rounds.
 * @param {Timeline} timeline
 * @param {string} id
 * @param {OperationState} state
 * @param {QuorumRequest} request
 * @param {ClusterState} cluster
 * @param {number} at_us
 */
export function roundTrips(timeline, id, state, request, cluster, at_us) {
  if (!uses(cluster, "w") || !isCounted(state, request, cluster)) return null;
  const rounds = new Set([...request.answers.map(({ round }) => round), request.round]).size;
  if (!state.via) return rounds + state.attempt - 1;
  const requests = countUntil(sentFor(timeline, id)?.requests ?? [], at_us, (sent_us) => sent_us) || state.attempt;
  // More messages than requests and replies mean that the node asked others, in rounds that it doesn't report.
  if (!request.by && (messagesOf(timeline, id, state, at_us) ?? 0) > 2 * requests) return null;
  // A leader that needs only its own copy asks no other node. The same goes for a node that answers a read alone.
  const alone = !request.by || (protocolOf(cluster).has_leader && request.needed === 1);
  return requests + (alone ? 0 : rounds);
}
