/**
 * Which gossip messages belong together. In an exchange, a caller and its peer take turns: a question, its answer, and
 * perhaps a push, or several of those with Merkle trees. A round has the exchanges that a command or a restart began.
 *
 * This covers the whole timeline and all keys. gossip.js says what that means for one moment and one key. Many things
 * can happen in the same microsecond, so both go by the `order` of changes.
 *
 * @import { MessageState } from "../wire.js"
 * @import { Flight, LogLine, Timeline } from "./timeline.js"
 *
 * @typedef {object} Exchange
 * @property {string} id that of the first message that's only its own
 * @property {string} caller
 * @property {string} peer
 * @property {number} began_us
 * @property {Round | null} round null: a timer began it
 * @property {Flight[]} flights each one answers the one before it
 *
 * @typedef {{ at_us: number, order: number, isCatchUp: boolean, exchanges: Exchange[] }} Round isCatchUp: its callers
 *   have restarted, and ask all the others
 */
import { countUntil } from "./timeline.js";

/** The types of messages that each type can answer. @type {Record<string, string[]>} */
const ANSWERS = {
  merkle_hashes: ["merkle_differs"],
  merkle_differs: ["merkle_hashes"],
  gossip_digest: ["merkle_differs"],
  gossip_delta: ["gossip_digest"],
  gossip_push: ["gossip_delta"],
  refusal: ["merkle_hashes", "gossip_digest", "gossip_push"],
};
/** How many of a pair's latest exchanges a message can continue. */
const OPEN_MAX = 64;

/** Return a message as it was sent. @param {Flight} flight @returns {MessageState} */
export const messageOf = ({ versions }) => versions[0].fields;

/** Return the version in which a message arrives or is lost, if it has got that far. @param {Flight} flight */
export const endOf = ({ versions }) => versions.find(({ fields }) => !["in_flight", "held"].includes(fields?.fate));

/** Return the notes of one moment. @param {Timeline} timeline @param {number} at_us */
export function notesAt({ notes }, at_us) {
  const [start, end] = [at_us - 1, at_us].map((until_us) => countUntil(notes, until_us, (line) => line.at_us));
  return notes.slice(start, end);
}

/**
 * Return when a message's target reads it: when it arrives, or when that node thaws; Infinity: not so far.
 * @param {Timeline} timeline @param {Flight} flight
 */
export function readAt(timeline, flight) {
  const end = endOf(flight);
  if (end?.fields?.fate !== "delivered") return Infinity;
  const { target } = end.fields;
  if (timeline.before("node", target, end.order)?.status !== "frozen") return end.at_us;
  const thaw = timeline
    .versions("node", target)
    .find(({ order, fields }) => order > end.order && fields?.status !== "frozen");
  return thaw?.fields && thaw.fields.status !== "down" ? thaw.at_us : Infinity;
}

/** The exchanges of a timeline. */
class Exchanges {
  /** @param {Timeline} timeline */
  constructor(timeline) {
    this.timeline = timeline;
    /** How many of its flights are sorted in. */
    this.flightCount = 0;
    /** In time order. @type {Round[]} */
    this.rounds = [];
    /** @type {Map<string, Exchange>} */
    this.byMessage = new Map();
    /** The latest ones between two nodes, in either direction. @type {Map<string, Exchange[]>} */
    this.byPair = new Map();
    /** The message that each duplicate is a copy of. @type {Map<Flight, Flight>} */
    this.originals = new Map();
  }

  /** Return what a message's sender stored for a key when it sent it. @param {Flight} flight @param {string} key */
  senderRecord(flight, key) {
    const [{ fields, order }] = (this.originals.get(flight) ?? flight).versions;
    return this.timeline.before("record", `${fields.source}/${key}`, order);
  }

  /** Sort a message in. Data that moves to a new replica has the same types, but is in no exchange. @param {Flight} flight */
  add(flight) {
    const message = messageOf(flight);
    if (!(message?.type in ANSWERS) || message.operation) return;
    const pair = [message.source, message.target].sort().join();
    const earlier = this.byPair.get(pair) ?? [];
    const exchange = this.begunBy(flight) ?? this.answeredBy(flight, earlier) ?? this.copiedBy(flight, earlier);
    if (!exchange) return;

    exchange.flights.push(flight);
    this.byMessage.set(flight.id, exchange);
    if (exchange.id !== flight.id) return;
    exchange.round?.exchanges.push(exchange);
    this.byPair.set(pair, [...earlier, exchange].slice(-OPEN_MAX));
  }

  /** Return a new exchange if a node has just noted that it asks. @param {Flight} flight @returns {Exchange | undefined} */
  begunBy({ id, from_us, versions: [{ fields, order }] }) {
    const { notes } = this.timeline;
    const index = countUntil(notes, order, (line) => line.order) - 1;
    const line = notes[index];
    if (line?.order !== order - 1 || line.note.code !== "gossip_asks") return undefined;
    const previous = notes[index - 1];
    const isRetry = previous?.note.code === "gossip_refused" && previous.order === order - 2;
    const isSameCaller = previous?.note.facts.node === fields.source && previous.at_us === from_us;
    const round = isRetry && isSameCaller ? this.refusedRound(previous) : this.roundBegunBy(line);
    return { id, caller: fields.source, peer: fields.target, began_us: from_us, round, flights: [] };
  }

  /** Return the round in which a node has found its peer down. @param {LogLine} line */
  refusedRound({ note: { facts } }) {
    const exchanges = this.byPair.get([facts.node, facts.peer].sort().join());
    return exchanges?.findLast(({ caller }) => caller === facts.node)?.round ?? null;
  }

  /** Return the round of a node's first question; null: its timer was due. @param {LogLine} line */
  roundBegunBy({ at_us, order, note: { facts } }) {
    const { timeline, rounds } = this;
    const latest = rounds.at(-1);
    if (latest?.at_us === at_us && !latest.isCatchUp) return latest;
    const notes = notesAt(timeline, at_us).map(({ note }) => note);
    const isCatchUp = notes.some((note) => note.code === "gossip_catches_up" && note.facts.node === facts.node);
    if (!isCatchUp && timeline.before("cluster", "cluster", order)?.gossip_every_us) {
      // Timers are due at different times. Only a command makes all running nodes ask together.
      const callers = new Set(notes.filter(({ code }) => code === "gossip_asks").map((note) => note.facts.node));
      const running = timeline.ids("node").filter((id) => timeline.before("node", id, order)?.status === "up");
      if (callers.size < 2 || !running.every((id) => callers.has(id))) return null;
    }
    if (latest?.at_us !== at_us) rounds.push({ at_us, order, isCatchUp, exchanges: [] });
    const round = rounds[rounds.length - 1];
    round.isCatchUp &&= isCatchUp;
    return round;
  }

  /** Return the exchange whose last message this one answers. @param {Flight} flight @param {Exchange[]} exchanges */
  answeredBy({ from_us, versions: [{ fields: answer, order }] }, exchanges) {
    const lastOf = (/** @type {Exchange} */ { flights }) => flights[flights.length - 1];
    const arrivalOf = (/** @type {Exchange} */ exchange) => endOf(lastOf(exchange))?.order ?? Infinity;
    const waiting = exchanges.filter((exchange) => {
      const last = lastOf(exchange);
      const { type, target, count, requested } = messageOf(last);
      if (target !== answer.source || !ANSWERS[answer.type].includes(type) || arrivalOf(exchange) > order) return false;
      if (answer.type === "refusal") return arrivalOf(exchange) === order - 1;
      const isFinal = (type === "gossip_delta" && !requested) || (type === "merkle_differs" && !count);
      return !isFinal && readAt(this.timeline, last) === from_us;
    });
    return waiting.sort((a, b) => arrivalOf(a) - arrivalOf(b)).at(0);
  }

  /**
   * Return a new exchange if a message is a duplicate, because that gets its own answers.
   * @param {Flight} flight @param {Exchange[]} exchanges @returns {Exchange | undefined}
   */
  copiedBy(flight, exchanges) {
    const [{ fields: copy, order }] = flight.versions;
    const isOriginal = (/** @type {Flight} */ other) => {
      const { type, source, bytes } = messageOf(other);
      const isSame = type === copy.type && source === copy.source && bytes === copy.bytes;
      return isSame && type !== "refusal" && (endOf(other)?.order ?? Infinity) > order;
    };
    const candidates = exchanges.flatMap(({ flights }) => flights.filter(isOriginal));
    const original = candidates.sort((a, b) => a.versions[0].order - b.versions[0].order).at(-1);
    const exchange = original && this.byMessage.get(original.id);
    if (!exchange) return undefined;
    this.originals.set(flight, this.originals.get(original) ?? original);
    return { ...exchange, id: flight.id, began_us: flight.from_us, flights: exchange.flights.slice(0, -1) };
  }
}

/** By a timeline's list of flights, which is replaced when it drops some. @type {WeakMap<Flight[], Exchanges>} */
const cache = new WeakMap();

/** Return the exchanges of a timeline. Each message is sorted in only once, so this is cheap. @param {Timeline} timeline */
export function exchangesIn(timeline) {
  const { flights } = timeline;
  const exchanges = cache.get(flights) ?? new Exchanges(timeline);
  cache.set(flights, exchanges);
  for (; exchanges.flightCount < flights.length; exchanges.flightCount++) exchanges.add(flights[exchanges.flightCount]);
  return exchanges;
}
