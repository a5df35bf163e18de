/**
 * The timeline stores each entity's versions in time order. An entity's state at time t is its last version at or
 * before t. So the page can draw any moment.
 *
 * It stores up to `CHANGES_MAX` changes. In longer runs, it drops the oldest ones, and model/history.js can load them again.
 * The timeline is complete from `from_us` on. For a single snapshot, `from_us` is the snapshot's time.
 *
 * @import { AnswerState, Change, MessageState, NoteState, OperationState, States } from "../wire.js"
 *
 * @typedef {{ at_us: number, order: number, fields: any }} EntityVersion order: how many changes came before it
 *
 * @typedef {object} Flight a message from when it's sent until it ends
 * @property {string} id
 * @property {EntityVersion[]} versions
 * @property {number} from_us when it first appeared
 * @property {number} until_us when it ended; Infinity: still in flight
 *
 * @typedef {{ id: string, at_us: number, order: number, note: NoteState }} LogLine
 */
/** The most changes to store. That's enough for a little over 10,000 messages. */
export const CHANGES_MAX = 60_000;
/** How many are left after dropping the oldest. Dropping is slow, so it makes room for many new ones. */
const CHANGES_RETAINED = CHANGES_MAX * 0.8;
/** For the requests on the traffic's strip, it stores up to this many: 450 beats of 16 nodes have 160,000. */
const STRIP_CHANGES_MAX = 4 * CHANGES_MAX;

/** Checks put these between the cluster's own changes. They don't count, so that a run has the same order in a lesson. */
const FINDINGS = new Set([
  ...["goal", "measure", "verdict", "stale_read", "read_report", "broken_guarantee", "doubt", "missing", "session"],
  ...["strip", "phase", "mark", "bar", "lane", "cut", "superseded", "ranking", "transfer", "write_report"],
]);

/** Flights are searched in blocks of this size. */
const BLOCK = 64;

export class Timeline {
  constructor() {
    /** The timeline is complete from this time on. @type {number} */
    this.from_us = 0;
    /** How many changes were added, including those that were dropped. */
    this.added = 0;
    /** From this change on, it has all of them, in their true order. */
    this.fromOrder = 0;
    /** Up to this time, it may only have got a summary of the changes. */
    this.summarized_us = 0;
    /** Above this size, it drops the oldest changes. */
    this.sizeMax = CHANGES_MAX;
    this.clear();
  }

  /**
   * Return the timeline of a finished run.
   * @param {readonly Change[]} changes in time order @param {number} [until_us] leave out the later ones
   */
  static of(changes, until_us = Infinity) {
    const timeline = new Timeline();
    timeline.append(changes.filter(({ at_us }) => at_us <= until_us));
    return timeline;
  }

  clear() {
    /** The versions of each entity, by its kind and ID. @type {Map<string, Map<string, EntityVersion[]>>} */
    this.kinds = new Map();
    /** All times at which something changed, in order. @type {number[]} */
    this.moments = [];
    /** The order of each of those changes. @type {number[]} */
    this.orders = [];
    /** @type {LogLine[]} */
    this.notes = [];
    /** @type {Flight[]} in the order sent */
    this.flights = [];
    /** The latest end in each block of flights. @type {number[]} */
    this.ends = [];
    /** All times at which operations started or ended. @type {number[]} */
    this.turns = [];
    /** The IDs of operations, in order of invocation. @type {string[]} */
    this.invoked = [];
    /** The index in `flights`, by the message's ID. @type {Map<string, number>} */
    this.flightOf = new Map();
  }

  /** The number of changes stored. */
  get size() {
    return this.moments.length;
  }

  /** The time of the last change. */
  get until_us() {
    return this.moments.at(-1) ?? this.from_us;
  }

  /**
   * Start with a snapshot: the state at one moment, in no particular order.
   * @param {readonly Change[]} changes @param {number} now_us
   */
  begin(changes, now_us) {
    this.clear();
    this.from_us = now_us;
    for (const change of [...changes].sort((a, b) => a.at_us - b.at_us)) this.add(change);
    this.fromOrder = this.orders[this.changesBy(now_us)] ?? this.added;
    // A snapshot has an operation at its last change, which may be a late reply.
    const began_us = (/** @type {string} */ id) => this.at("operation", id, Infinity)?.invoked_us ?? 0;
    this.invoked.sort((a, b) => began_us(a) - began_us(b));
  }

  /** Add the changes that follow, in time order. @param {readonly Change[]} changes */
  append(changes) {
    for (const change of changes) this.add(change);
    if (this.size > this.sizeMax) this.makeRoom();
  }

  /** @param {Change} change */
  add(change) {
    if (change.fields?.kind === "answer") {
      this.addAnswer(change.at_us, change.id, change.fields);
      return;
    }
    this.moments.push(change.at_us);
    const order = this.added;
    this.orders.push(order);
    if (!FINDINGS.has(change.kind)) this.added += 1;
    if (change.kind === "note") {
      if (change.fields) this.notes.push({ id: change.id, at_us: change.at_us, order, note: change.fields });
      return;
    }
    let entities = this.kinds.get(change.kind);
    if (!entities) {
      entities = new Map();
      this.kinds.set(change.kind, entities);
    }
    let versions = entities.get(change.id);
    if (!versions) {
      versions = [];
      entities.set(change.id, versions);
    }
    versions.push({ at_us: change.at_us, order, fields: change.fields });
    if (change.kind === "message") this.indexFlight(change.id, versions, change.at_us, change.fields);
    if (change.kind === "operation" && change.fields) this.indexOperation(change.id, versions, change.fields);
  }

  /**
   * Add the next version of an operation or a coordination, unless that was dropped.
   * @param {number} at_us @param {string} id @param {AnswerState} update
   */
  addAnswer(at_us, id, { of: kind, answer, have, needed, counts }) {
    const earlier = this.versions(kind, id).at(-1)?.fields;
    // A history ends with a whole moment, so the next frame may repeat a part of it.
    const isSame = (/** @type {typeof answer} */ { node, round, at_us: arrived_us }) =>
      node === answer.node && round === answer.round && arrived_us === answer.at_us;
    if (!earlier || earlier.answers.some(isSame)) return;
    const fields = { ...earlier, answers: [...earlier.answers, answer], have, needed };
    if (counts) fields.counted = [...earlier.counted, answer.node];
    this.add({ at_us, kind, id, fields });
  }

  /**
   * Record when a message's flight begins or ends.
   * @param {string} id @param {EntityVersion[]} versions @param {number} at_us @param {MessageState | null} state
   */
  indexFlight(id, versions, at_us, state) {
    let index = this.flightOf.get(id);
    if (index === undefined) {
      index = this.flights.length;
      this.flightOf.set(id, index);
      this.flights.push({ id, versions, from_us: at_us, until_us: Infinity });
      this.ends[Math.floor(index / BLOCK)] = Infinity;
    }
    if (state && (state.fate === "in_flight" || state.fate === "held")) return;
    this.flights[index].until_us = at_us;
    this.updateBlockEnd(Math.floor(index / BLOCK));
  }

  /** Record when the last flight of a block ends. A block that isn't full has no end yet. @param {number} block */
  updateBlockEnd(block) {
    const first = block * BLOCK;
    if (this.flights.length < first + BLOCK) {
      this.ends[block] = Infinity;
      return;
    }
    let end_us = -Infinity;
    for (let i = first; i < first + BLOCK; i++) end_us = Math.max(end_us, this.flights[i].until_us);
    this.ends[block] = end_us;
  }

  /** Record when an operation begins or ends. @param {string} id @param {EntityVersion[]} versions @param {OperationState} state */
  indexOperation(id, versions, state) {
    if (versions.length === 1) {
      this.invoked.push(id);
      insert(this.turns, state.invoked_us);
    }
    const previous = versions.at(-2)?.fields;
    if (state.responded_us !== null && previous?.responded_us !== state.responded_us)
      insert(this.turns, state.responded_us);
  }

  // State at a moment

  /**
   * Return an entity's state at a moment; null: it doesn't exist then.
   * @template {keyof States} K @param {K} kind @param {string} id @param {number} at_us @returns {States[K] | null}
   */
  at(kind, id, at_us) {
    const versions = this.kinds.get(kind)?.get(id);
    return versions ? lastAt(versions, at_us) : null;
  }

  /**
   * Return an entity's state just before a change, which may be in the middle of a moment; null: it doesn't exist then.
   * @template {keyof States} K @param {K} kind @param {string} id @param {number} order @returns {States[K] | null}
   */
  before(kind, id, order) {
    const versions = this.versions(kind, id);
    return versions[countUntil(versions, order - 1, (version) => version.order) - 1]?.fields ?? null;
  }

  /**
   * Return all entities of a kind at a moment, in the order in which they first appeared.
   * @template {keyof States} K @param {K} kind @param {number} at_us @returns {[id: string, state: States[K]][]}
   */
  all(kind, at_us) {
    /** @type {[string, States[K]][]} */
    const entities = [];
    for (const [id, versions] of this.kinds.get(kind) ?? []) {
      const state = lastAt(versions, at_us);
      if (state) entities.push([id, state]);
    }
    return entities;
  }

  /**
   * Return the messages in flight at a moment, including held ones, in the order sent.
   * @param {number} at_us @returns {[id: string, state: MessageState][]}
   */
  inFlight(at_us) {
    /** @type {[string, MessageState][]} */
    const messages = [];
    for (const flight of this.flightsBetween(at_us, at_us)) {
      const state = flight.until_us > at_us ? lastAt(flight.versions, at_us) : null;
      if (state) messages.push([flight.id, state]);
    }
    return messages;
  }

  /**
   * Return all messages in flight at any time between two moments, in the order sent.
   * @param {number} from_us @param {number} to_us @returns {Flight[]}
   */
  flightsBetween(from_us, to_us) {
    const end = countUntil(this.flights, to_us, (flight) => flight.from_us);
    /** @type {Flight[]} */
    const flights = [];
    for (let block = 0; block * BLOCK < end; block++) {
      if (/** @type {number} */ (this.ends[block]) < from_us) continue;
      for (let i = block * BLOCK; i < Math.min(end, (block + 1) * BLOCK); i++) {
        const flight = /** @type {Flight} */ (this.flights[i]);
        if (flight.until_us >= from_us) flights.push(flight);
      }
    }
    return flights;
  }

  /**
   * Return the last operations invoked by a moment, newest first.
   * @param {number} at_us @param {number} limit @returns {[id: string, state: OperationState][]}
   */
  operationsBy(at_us, limit) {
    const operations = this.kinds.get("operation");
    /** @type {[string, OperationState][]} */
    const latest = [];
    for (let i = this.invoked.length - 1; i >= 0 && latest.length < limit; i--) {
      const id = /** @type {string} */ (this.invoked[i]);
      const state = lastAt(operations?.get(id) ?? [], at_us);
      if (state) latest.push([id, state]);
    }
    return latest;
  }

  /** Return the last notes by a moment, oldest first. @param {number} at_us @param {number} limit */
  notesBy(at_us, limit) {
    const end = countUntil(this.notes, at_us, (note) => note.at_us);
    return this.notes.slice(Math.max(0, end - limit), end);
  }

  // Changes over time

  /**
   * Return all versions of an entity, in time order.
   * @param {keyof States} kind @param {string} id @returns {readonly EntityVersion[]}
   */
  versions(kind, id) {
    return this.kinds.get(kind)?.get(id) ?? [];
  }

  /**
   * Return the IDs of all entities of a kind, including those that no longer exist.
   * @param {keyof States} kind @returns {string[]}
   */
  ids(kind) {
    return [...(this.kinds.get(kind)?.keys() ?? [])];
  }

  /**
   * Return when an entity last changed, up to a moment.
   * @param {keyof States} kind
   * @param {string} id
   * @param {number} at_us
   */
  changedAt(kind, id, at_us) {
    return this.versions(kind, id).findLast((version) => version.at_us <= at_us)?.at_us ?? at_us;
  }

  /** Return how many changes have happened by a moment. @param {number} at_us */
  changesBy(at_us) {
    return countUntil(this.moments, at_us, identity);
  }

  /** Return the time of the next change, or null. @param {number} at_us */
  momentAfter(at_us) {
    return this.moments[countUntil(this.moments, at_us, identity)] ?? null;
  }

  /** Return the time of the previous change, or null. @param {number} at_us */
  momentBefore(at_us) {
    return before(this.moments, at_us, this.from_us);
  }

  /** Return when the next operation starts or ends, or null. @param {number} at_us */
  turnAfter(at_us) {
    return this.turns[countUntil(this.turns, at_us, identity)] ?? null;
  }

  /** Return when the previous operation started or ended, or null. @param {number} at_us */
  turnBefore(at_us) {
    return before(this.turns, at_us, this.from_us);
  }

  // Memory

  /** Drop the oldest changes, but not those that the strip can still open. */
  makeRoom() {
    const usual_us = this.moments[Math.max(0, this.size - CHANGES_RETAINED)];
    const oldest_us = this.size > STRIP_CHANGES_MAX ? this.moments[this.size - STRIP_CHANGES_MAX] : 0;
    this.forget(Math.max(oldest_us, Math.min(usual_us, this.stripStart())));
    this.sizeMax = Math.max(CHANGES_MAX, this.size + CHANGES_MAX - CHANGES_RETAINED);
  }

  /** Return a moment before all that the traffic's strip shows; Infinity: it shows no requests. */
  stripStart(at_us = Infinity) {
    const traffic = this.at("traffic", "traffic", at_us);
    if (!traffic) return Infinity;
    const parts = [...this.all("mark", at_us), ...this.all("bar", at_us)];
    // The explanation of a read includes the write before it.
    return Math.min(...parts.map(([, part]) => part.from_us)) - 2 * traffic.beat_us;
  }

  /** Drop what ended before a moment. @param {number} at_us */
  forget(at_us) {
    this.from_us = Math.max(this.from_us, at_us);
    for (const [kind, entities] of this.kinds) {
      for (const [id, versions] of entities) {
        const firstRetained = countUntil(versions, at_us, (version) => version.at_us) - 1;
        if (firstRetained > 0) versions.splice(0, firstRetained);
        const oldest = /** @type {EntityVersion} */ (versions[0]);
        if (versions.length === 1 && oldest.at_us <= at_us && isOver(kind, oldest.fields)) entities.delete(id);
      }
    }
    const operations = this.kinds.get("operation");
    for (const kind of /** @type {const} */ (["stale_read", "read_report", "write_report"])) {
      for (const id of this.ids(kind)) if (!operations?.has(id)) this.kinds.get(kind)?.delete(id);
    }
    this.invoked = this.invoked.filter((id) => operations?.has(id));
    const oldNotes = countUntil(this.notes, at_us, (note) => note.at_us);
    this.notes.splice(0, oldNotes);
    const oldChanges = this.changesBy(at_us);
    this.moments.splice(0, oldChanges);
    this.orders.splice(0, oldChanges);
    this.fromOrder = Math.max(this.fromOrder, this.orders[0] ?? this.added);
    this.turns.splice(0, countUntil(this.turns, at_us, identity));
    this.flights = this.flights.filter((flight) => flight.until_us > at_us);
    this.flightOf = new Map(this.flights.map((flight, place) => [flight.id, place]));
    this.ends = [];
    for (let block = 0; block * BLOCK < this.flights.length; block++) this.updateBlockEnd(block);
  }
}

/** Return true if an entity in this state has ended, so it can be dropped. @param {string} kind @param {any} state */
function isOver(kind, state) {
  if (!state) return true;
  if (kind === "message") return state.fate !== "in_flight" && state.fate !== "held";
  return (kind === "operation" || kind === "coordination") && state.outcome !== "pending";
}

/** Return the state in the last version at or before a moment, or null. @param {readonly EntityVersion[]} versions @param {number} at_us */
function lastAt(versions, at_us) {
  const last = versions.length - 1;
  // Most calls ask for the current state.
  if (last < 0 || /** @type {EntityVersion} */ (versions[last]).at_us <= at_us) return versions[last]?.fields ?? null;
  const count = countUntil(versions, at_us, (version) => version.at_us);
  return count ? /** @type {EntityVersion} */ (versions[count - 1]).fields : null;
}

/**
 * Count the items at or before a moment, in a list in time order.
 * @template T @param {readonly T[]} items @param {number} at_us @param {(item: T) => number} time
 */
export function countUntil(items, at_us, time) {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (time(/** @type {T} */ (items[middle])) <= at_us) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Return the last moment before another one. If there's none, return the first known moment.
 * @param {number[]} moments @param {number} at_us @param {number} first_us
 */
function before(moments, at_us, first_us) {
  const count = countUntil(moments, at_us - 1, identity);
  const moment = count ? Math.max(moments[count - 1], first_us) : first_us;
  return moment < at_us ? moment : null;
}

/** Insert into a sorted list, usually near its end. @param {number[]} moments @param {number} at_us */
function insert(moments, at_us) {
  moments.splice(countUntil(moments, at_us, identity), 0, at_us);
}

/** @param {number} moment */
function identity(moment) {
  return moment;
}
