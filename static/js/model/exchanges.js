/**
 * Which gossip messages belong together. In an exchange, a caller and its peer take turns: a question, its answer, and
 * perhaps a push, or several of those with Merkle trees. A round has the exchanges that a command or a restart began.
 *
 * This covers the whole timeline and all keys. gossip.js says what that means for one moment and one key. Many things
 * can happen in the same microsecond, so both go by the `order` of changes.
 *
 * @import { MessageState, RecordState } from "../wire.js"
 * @import { EntityVersion, Flight, LogLine, Timeline } from "./timeline.js"
 *
 * @typedef {object} Exchange
 * @property {string} id that of the first message that's only its own
 * @property {string} call the ID of the exchange that it duplicates, or else its own
 * @property {string} caller
 * @property {string} peer
 * @property {number} began_us
 * @property {boolean} isCatchUp whether its caller has restarted, and asks all the others
 * @property {Round | null} round null: a timer began it
 * @property {Flight[]} flights each one answers the one before it
 *
 * @typedef {{ at_us: number, order: number, exchanges: Exchange[] }} Round
 */
import { isRefusal, writesIn } from "./scene.js";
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
/** The notes about storing a message's records, and the type of that message. @type {Record<string, string>} */
const STORED = { gossip_pulled: "gossip_delta", gossip_received: "gossip_push" };
/** How many keys a message names at most (engine/kernel/network.py). */
const NAMED_KEYS_MAX = 16;
/** How many of a pair's latest exchanges a message can continue. */
const OPEN_MAX = 64;

/** Return a message as it was sent. @param {Flight} flight @returns {MessageState} */
export const messageOf = ({ versions }) => versions[0].fields;

/** Return the version in which a message arrives or is lost, if it has got that far. @param {Flight} flight */
export const endOf = ({ versions }) => versions.find(({ fields }) => !["in_flight", "held"].includes(fields?.fate));

/** Return false if a message's keys surely don't include this one. @param {readonly string[] | undefined} keys @param {string} key */
export const mayInclude = (keys, key) => keys?.includes(key) || keys?.length === NAMED_KEYS_MAX;

/** Return the writes that a record has, and another one doesn't. @param {RecordState | null} record @param {RecordState | null} other */
export const extraWrites = (record, other) =>
  record ? writesIn(record).filter((write) => !other || !writesIn(other).includes(write)) : [];

/** Return the note just before a change, unless something came between. @param {Timeline} timeline @param {number} order */
export function noteBefore({ notes }, order) {
  const line = notes[countUntil(notes, order - 1, (other) => other.order) - 1];
  return line?.order === order - 1 ? { ...line.note, at_us: line.at_us } : undefined;
}

/**
 * Return the change with which a message stops waiting: its arrival, or else its frozen target's thaw or crash.
 * @param {Timeline} timeline @param {Flight} flight
 */
function turnOf(timeline, flight) {
  const end = endOf(flight);
  if (!end || end.fields.fate === "lost") return undefined;
  const { target } = end.fields;
  if (timeline.before("node", target, end.order)?.status !== "frozen") return end;
  return timeline
    .versions("node", target)
    .find(({ order, fields }) => order > end.order && fields?.status !== "frozen");
}

/** @param {EntityVersion} turn */
const isRead = ({ fields }) => fields !== null && fields.fate !== "refused" && fields.status !== "down";

/** Return when a message's target reads it; Infinity: not so far. @param {Timeline} timeline @param {Flight} flight */
export function readAt(timeline, flight) {
  const turn = turnOf(timeline, flight);
  return turn && isRead(turn) ? turn.at_us : Infinity;
}

/** @param {unknown[]} nodes */
const pairOf = (...nodes) => nodes.sort().join();

/** The exchanges of a timeline. */
class Exchanges {
  /** @param {Timeline} timeline */
  constructor(timeline) {
    this.timeline = timeline;
    /** How many of its flights and notes are sorted in. */
    this.flightCount = 0;
    this.noteCount = 0;
    /** The exchanges that began at the same moment as the latest one, except second tries. @type {Exchange[]} */
    this.together = [];
    /** What each message has changed at its target, if anything. @type {Map<Flight, EntityVersion[]>} */
    this.stored = new Map();
    /** In time order. @type {Round[]} */
    this.rounds = [];
    /** @type {Map<string, Exchange>} */
    this.byMessage = new Map();
    /** The latest ones between two nodes, in either direction. @type {Map<string, Exchange[]>} */
    this.byPair = new Map();
    /** The message that each duplicate is a copy of. @type {Map<Flight, Flight>} */
    this.originals = new Map();
  }

  /** Sort in what's new. This never looks ahead, so it doesn't matter how much arrives together. */
  update() {
    const { flights, notes } = this.timeline;
    while (this.flightCount < flights.length || this.noteCount < notes.length) {
      const nextNote = notes[this.noteCount]?.order ?? Infinity;
      const nextFlight = flights[this.flightCount]?.versions[0].order ?? Infinity;
      if (nextNote < nextFlight) this.addNote(notes[this.noteCount++]);
      else this.add(flights[this.flightCount++]);
    }
  }

  /** Return the change with which a message was sent, or its original. @param {Flight} flight */
  departureOf(flight) {
    return (this.originals.get(flight) ?? flight).versions[0].order;
  }

  /** Return what a message's sender stored for a key when it sent it. @param {Flight} flight @param {string} key */
  senderRecord(flight, key) {
    return this.timeline.before("record", `${messageOf(flight).source}/${key}`, this.departureOf(flight));
  }

  /** Return which way an exchange moves records, as of these messages. @param {Exchange} exchange @param {Flight[]} [flights] */
  modeOf(exchange, flights = exchange.flights) {
    const question = flights.find((flight) => messageOf(flight).type === "gossip_digest") ?? flights[0];
    const cluster = this.timeline.before("cluster", "cluster", this.departureOf(question));
    return exchange.isCatchUp || !cluster ? "pull" : cluster.gossip_mode;
  }

  /** Sort a message in. Data that moves to a new replica is in no exchange. @param {Flight} flight */
  add(flight) {
    const [{ fields: message, order }] = flight.versions;
    if (!(message?.type in ANSWERS) || message.operation || message.cause === "move" || order < this.timeline.fromOrder)
      return;
    const exchange = this.begunBy(flight) ?? this.answeredBy(flight) ?? this.copiedBy(flight);
    if (!exchange) return;

    exchange.flights.push(flight);
    this.byMessage.set(flight.id, exchange);
    if (exchange.id !== flight.id) return;
    exchange.round?.exchanges.push(exchange);
    const pair = pairOf(message.source, message.target);
    this.byPair.set(pair, [...(this.byPair.get(pair) ?? []), exchange].slice(-OPEN_MAX));
  }

  /** If a node has stored records, find them, and the message that has brought them. @param {LogLine} line */
  addNote({ at_us, order, note: { code, facts } }) {
    if (!(code in STORED)) return;
    const { timeline } = this;
    const candidates = this.handled(facts.peer, facts.node, [STORED[code]], at_us);
    const keys = candidates.flatMap((flight) => messageOf(flight).carried ?? []);
    const ids =
      keys.length < NAMED_KEYS_MAX
        ? keys.map((key) => `${facts.node}/${key}`)
        : timeline.ids("record").filter((id) => id.startsWith(`${facts.node}/`));
    const changes = [...new Set(ids)]
      .map((id) => timeline.versions("record", id).findLast((version) => version.order < order && version.fields))
      .filter((version) => version !== undefined)
      .sort((a, b) => b.order - a.order)
      .slice(0, Number(facts.records));
    /** @param {Flight} flight @param {EntityVersion} change */
    const brings = (flight, { fields: record, order }) => {
      const others = extraWrites(record, this.senderRecord(flight, record.key));
      const gained = extraWrites(record, timeline.before("record", `${record.node}/${record.key}`, order));
      return mayInclude(messageOf(flight).carried, record.key) && !gained.some((write) => others.includes(write));
    };
    const flight = candidates.find(
      (candidate) => !this.stored.has(candidate) && changes.every((change) => brings(candidate, change)),
    );
    if (flight && changes[0]?.at_us === at_us) this.stored.set(flight, changes);
  }

  /**
   * Return the messages on a link whose turn it is at a moment, in order. After a thaw, there can be many.
   * @param {unknown} source @param {unknown} target @param {string[]} types @param {number} at_us
   */
  handled(source, target, types, at_us) {
    return (this.byPair.get(pairOf(source, target)) ?? [])
      .flatMap(({ flights }) => flights)
      .filter((flight) => messageOf(flight).target === target && types.includes(messageOf(flight).type))
      .filter((flight) => turnOf(this.timeline, flight)?.at_us === at_us)
      .sort((a, b) => Number(endOf(a)?.order) - Number(endOf(b)?.order));
  }

  /** Return a new exchange if a node has just noted that it asks. @param {Flight} flight @returns {Exchange | undefined} */
  begunBy({ id, from_us, versions: [{ fields, order }] }) {
    const { timeline } = this;
    if (noteBefore(timeline, order)?.code !== "gossip_asks") return undefined;
    const { source: caller, target: peer } = fields;
    const isCatchUp = fields.cause === "catch_up";
    /** @type {Exchange} */
    const exchange = { id, call: id, caller, peer, began_us: from_us, isCatchUp, round: null, flights: [] };
    const cause = noteBefore(timeline, order - 1);
    if (!isCatchUp && cause?.code === "gossip_refused" && cause.facts.node === caller && cause.at_us === from_us) {
      const refused = this.byPair.get(pairOf(caller, cause.facts.peer))?.findLast((other) => other.caller === caller);
      if (!refused?.isCatchUp) return { ...exchange, round: refused?.round ?? null };
    }

    if (this.together[0]?.began_us !== from_us) this.together = [];
    exchange.round = this.roundOf(exchange, order);
    this.together.push(exchange);
    return exchange;
  }

  /** Return the round of a first question; null: a timer was due. @param {Exchange} exchange @param {number} order */
  roundOf({ caller, began_us, isCatchUp }, order) {
    const { timeline, rounds, together } = this;
    const latest = rounds.at(-1);
    if (latest?.at_us === began_us) return latest;
    if (!isCatchUp && timeline.before("cluster", "cluster", order)?.gossip_every_us) {
      // Timers are due at different times. Only a command makes all running nodes ask together.
      const callers = new Set([caller, ...together.map((other) => other.caller)]);
      const isMissing = (/** @type {string} */ id) =>
        !callers.has(id) && timeline.before("node", id, order)?.status === "up";
      if (callers.size < 2 || timeline.ids("node").some(isMissing)) return null;
    }
    const round = { at_us: began_us, order, exchanges: [...together] };
    for (const other of together) other.round = round;
    rounds.push(round);
    return round;
  }

  /** Return the exchange whose last message this one answers. @param {Flight} flight */
  answeredBy({ from_us, versions: [{ fields: answer, order }] }) {
    const question = this.handled(answer.target, answer.source, ANSWERS[answer.type], from_us).find((flight) => {
      const { type, count, requested, cause } = messageOf(flight);
      // A node that has restarted ignores the answers to its earlier calls, which can arrive with those of its catch-up.
      if (!isRefusal(answer) && cause !== answer.cause) return false;
      const turn = /** @type {EntityVersion} */ (turnOf(this.timeline, flight));
      const isFinal = (type === "gossip_delta" && !requested) || (type === "merkle_differs" && !count);
      const isOpen = !isFinal && this.byMessage.get(flight.id)?.flights.at(-1) === flight;
      return isOpen && turn.order < order && isRead(turn) !== isRefusal(answer);
    });
    return question && this.byMessage.get(question.id);
  }

  /** Return the message that a user or a link has just duplicated, if any. @param {Flight} flight */
  originalOf({ from_us, versions: [{ fields: copy, order }] }) {
    const { timeline } = this;
    const note = noteBefore(timeline, order);
    if (note?.code === "duplicated") return timeline.flights[timeline.flightOf.get(String(note.facts.message)) ?? -1];
    if (!timeline.before("link", `${copy.source}>${copy.target}`, order)?.duplicate) return undefined;
    const previous = timeline.flights[this.flightCount - 2];
    if (previous?.versions[0].order !== order - 1 || previous.from_us !== from_us) return undefined;
    const isSame = ["type", "source", "target", "bytes"].every(
      (name) => previous.versions[0].fields[name] === copy[name],
    );
    return isSame ? previous : undefined;
  }

  /** Return a new exchange if a message is a duplicate, because that gets its own answers. @param {Flight} flight */
  copiedBy(flight) {
    const original = this.originalOf(flight);
    // A refusal gets no answer, and its copy tells the caller nothing new.
    if (!original || isRefusal(messageOf(flight))) return undefined;
    this.originals.set(flight, this.originals.get(original) ?? original);
    const exchange = this.byMessage.get(original.id);
    if (!exchange) return undefined;
    const copy = { ...exchange, id: flight.id, began_us: flight.from_us, flights: exchange.flights.slice(0, -1) };
    if (this.together.includes(exchange)) this.together.push(copy);
    return copy;
  }
}

/** By a timeline's list of flights, which is replaced when it drops some. @type {WeakMap<Flight[], Exchanges>} */
const cache = new WeakMap();

/** Return the exchanges of a timeline. Each message is sorted in only once, so this is cheap. @param {Timeline} timeline */
export function exchangesIn(timeline) {
  const { flights } = timeline;
  const exchanges = cache.get(flights) ?? new Exchanges(timeline);
  cache.set(flights, exchanges);
  exchanges.update();
  return exchanges;
}
