/**
 * A run's totals up to a moment, and what an operation costs: messages, round trips, and latencies.
 *
 * It reads only what's new in the timeline, so it's fast enough to call in every frame. The totals still include what
 * the timeline has dropped. If it never had some changes, they begin after those.
 *
 * @import { ClusterState, OperationState } from "../wire.js"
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
 * @typedef {{ at_us: number, outcome: "ok" | "fail" | "unknown", sums: Sums }} EndedOperation an operation that has ended
 *
 * @typedef {{ at_us: number, messages: number, sums: Sums }} Subtotal what was counted by a moment
 *
 * @typedef {object} RunTotals
 * @property {number} messages sent
 * @property {number} ok
 * @property {number} fail
 * @property {number} unknown operations with this outcome
 * @property {number | null} write_us mean latency of an OK write
 * @property {number | null} read_us of an OK read
 *
 * @typedef {{ sent: number[], requests: number[] }} SendTimes when its messages were sent, and which of them are requests
 *   from the client to a node
 */
import { uses } from "../lib/protocols.js";
import { reads, writes } from "./operations.js";
import { isCounted, isLate } from "./quorums.js";
import { countUntil } from "./timeline.js";

/** @type {Sums} */
const NONE = { ok: 0, fail: 0, unknown: 0, writes: 0, writes_us: 0, reads: 0, reads_us: 0 };

class Tallies {
  /** @param {Timeline} timeline */
  constructor(timeline) {
    this.timeline = timeline;
    /** When messages were sent, in order. @type {number[]} */
    this.sent = [];
    /** The same for each operation. @type {Map<string, SendTimes>} */
    this.sentFor = new Map();
    /** @type {WeakSet<Flight>} */
    this.counted = new WeakSet();
    /** In the order in which they ended. @type {EndedOperation[]} */
    this.endings = [];
    /** The operations that have ended. @type {Set<string>} */
    this.ended = new Set();
    /** The timeline when last read. */
    this.last = { from_us: 0, until_us: -1, size: -1 };
    /** What was counted before `sent` and `endings`. */
    this.dropped = { messages: 0, sums: NONE };
    /** Where the totals begin: at the start, and again after each gap. @type {Subtotal[]} */
    this.origins = [{ at_us: 0, messages: 0, sums: NONE }];
  }

  /** Read everything new. */
  follow() {
    const { timeline, last } = this;
    const { from_us, until_us, size, flights, invoked } = timeline;
    if (size === last.size && until_us === last.until_us) return this;
    this.last = { from_us, until_us, size };

    const firstNew = flights.findLastIndex((flight) => this.counted.has(flight)) + 1;
    for (const flight of flights.slice(firstNew)) this.count(flight);
    const endings = invoked.filter((id) => !this.ended.has(id)).flatMap((id) => this.endingOf(id));
    for (const { id, at_us, fields } of endings.sort((a, b) => a.at_us - b.at_us)) this.add(id, at_us, fields);

    const gapEnd_us = Math.max(timeline.summarized_us, last.size < 0 ? from_us : 0);
    if (gapEnd_us > (this.origins.at(-1)?.at_us ?? 0)) this.origins.push(this.subtotal(gapEnd_us));
    if (from_us !== last.from_us) this.forget(from_us);
    return this;
  }

  /** Only keep the sums of what the timeline has dropped. @param {number} from_us */
  forget(from_us) {
    for (const ids of [this.sentFor, this.ended])
      for (const id of ids.keys()) if (!this.timeline.versions("operation", id).length) ids.delete(id);
    this.dropped = this.subtotal(from_us - 1);
    this.sent = this.sent.filter((sent_us) => sent_us >= from_us);
    this.endings = this.endings.filter(({ at_us }) => at_us >= from_us);
    this.origins.splice(0, countUntil(this.origins, from_us, ({ at_us }) => at_us) - 1);
  }

  /** @param {number} at_us @returns {Subtotal} */
  subtotal(at_us) {
    const ended = countUntil(this.endings, at_us, (ending) => ending.at_us);
    const messages = this.dropped.messages + countUntil(this.sent, at_us, (sent_us) => sent_us);
    return { at_us, messages, sums: this.endings[ended - 1]?.sums ?? this.dropped.sums };
  }

  /** Record when a message was sent, for the run and for its operation. @param {Flight} flight */
  count(flight) {
    this.counted.add(flight);
    this.sent.push(flight.from_us);
    const { operation, type } = flight.versions[0]?.fields ?? {};
    if (!operation) return;
    const times = this.sentFor.get(operation) ?? { sent: [], requests: [] };
    this.sentFor.set(operation, times);
    times.sent.push(flight.from_us);
    if (type === "client_request") times.requests.push(flight.from_us);
  }

  /** Return how an operation ended, or an empty list if it's pending. @param {string} id */
  endingOf(id) {
    const ending = this.timeline.versions("operation", id).find(({ fields }) => fields && fields.outcome !== "pending");
    return ending ? [{ id, ...ending }] : [];
  }

  /** Add an operation that has ended to the running sums. @param {string} id @param {number} at_us @param {OperationState} state */
  add(id, at_us, { outcome, type, invoked_us }) {
    if (outcome === "pending") return;
    this.ended.add(id);
    const before = this.endings.at(-1)?.sums ?? this.dropped.sums;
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

  /** Return where the totals up to a moment begin. @param {number} at_us */
  originOf(at_us) {
    return this.origins.findLast((origin) => origin.at_us <= at_us) ?? this.origins[0];
  }

  /** Return the totals up to a moment. @param {number} at_us @returns {RunTotals} */
  by(at_us) {
    const origin = this.originOf(at_us);
    const end = this.subtotal(Math.max(at_us, origin.at_us));
    const sum = (/** @type {keyof Sums} */ name) => end.sums[name] - origin.sums[name];
    return {
      messages: end.messages - origin.messages,
      ok: sum("ok"),
      fail: sum("fail"),
      unknown: sum("unknown"),
      write_us: sum("writes") ? sum("writes_us") / sum("writes") : null,
      read_us: sum("reads") ? sum("reads_us") / sum("reads") : null,
    };
  }
}

/** @type {WeakMap<Timeline, Tallies>} */
const talliesByTimeline = new WeakMap();

/** Return a run's tallies, up to date. @param {Timeline} timeline */
export function talliesOf(timeline) {
  const tallies = talliesByTimeline.get(timeline) ?? new Tallies(timeline);
  talliesByTimeline.set(timeline, tallies);
  return tallies.follow();
}

/**
 * Return how many messages an operation has caused up to a moment; null: some are no longer known.
 * @param {Timeline} timeline @param {string} id @param {OperationState} state @param {number} at_us
 */
export function messagesOf(timeline, id, state, at_us) {
  if (state.invoked_us < timeline.from_us) return null;
  const sent = talliesOf(timeline).sentFor.get(id)?.sent ?? [];
  // A summary has no messages.
  if (!sent.length && state.invoked_us < timeline.summarized_us) return null;
  return countUntil(sent, at_us, (sent_us) => sent_us);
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
  if (!(uses(cluster, "w") || state.level) || !isCounted(state, request, cluster)) return null;
  const rounds =
    request.steps?.filter((step) => step !== "back_off").length ??
    new Set([...request.answers.map(({ round }) => round), request.round]).size;
  if (!state.via) return rounds + state.attempt - 1;
  const sent = talliesOf(timeline).sentFor.get(id);
  const requests = countUntil(sent?.requests ?? [], at_us, (sent_us) => sent_us) || state.attempt;
  // More messages than requests and replies mean that the node asked others, in rounds that it doesn't report.
  if (!request.by && (messagesOf(timeline, id, state, at_us) ?? 0) > 2 * requests) return null;
  // A node that needs only its own copy waits for no other. The same goes for a node that answers a read alone.
  const timely = request.answers.filter((answer) => !isLate(request, answer));
  const hasOnlyOwnAnswers = timely.length > 0 && timely.every(({ node }) => node === request.by);
  const alone = !request.by || (request.needed === 1 && hasOnlyOwnAnswers);
  return requests + (alone ? 0 : rounds);
}
