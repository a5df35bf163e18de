/**
 * Events, and the messages between them: which events an actor has, how a message got from one to another, and what
 * happened before an event (Lamport 1978).
 *
 * @import { Flight, Timeline } from "../../model/timeline.js"
 * @import { MessageState, OperationState } from "../../wire.js"
 * @import { Lane } from "./layout.js"
 *
 * @typedef {Map<string, number>} Past a moment for each actor. What it did up to then could have influenced the event,
 *   and what it did later couldn't
 *
 * @typedef {object} Turn where a straight piece of the path starts or ends
 * @property {number} at_us
 * @property {number} part 0 at its source, 1 at its target
 *
 * @typedef {"delivered" | "refused" | "lost" | "held" | "in_flight"} MessageFate
 * @typedef {{ turns: Turn[], ending: MessageFate }} Trajectory
 *
 * @typedef {object} LaneEvent an event on a lane
 * @property {string} lane
 * @property {"state" | "invoke" | "receive" | "respond" | "send"} kind
 * @property {string} id the ID of the message, operation, or actor
 * @property {number} at_us
 */
import { isRefusal, progress } from "../../model/scene.js";
import { countUntil } from "../../model/timeline.js";

/** How many messages to follow back. Earlier ones are left out. */
const MESSAGES = 5000;

/**
 * Return what happened before an actor's event, by following the messages that it had received back to their senders.
 * @param {Timeline} timeline @param {string} actor @param {number} at_us @returns {Past}
 */
export function pastOf(timeline, actor, at_us) {
  const arrivals = arrivalsBy(timeline, at_us);
  /** @type {Past} */
  const past = new Map([[actor, at_us]]);
  /** @type {Map<string, number>} how many messages to each actor have been followed */
  const followed = new Map();
  const toVisit = [actor];
  for (let lane = toVisit.pop(); lane !== undefined; lane = toVisit.pop()) {
    const until_us = /** @type {number} */ (past.get(lane));
    const received = arrivals.get(lane) ?? [];
    let i = followed.get(lane) ?? 0;
    for (; i < received.length && received[i].until_us <= until_us; i++) {
      const { source, sent_us } = sent(received[i]);
      if ((past.get(source) ?? -1) >= sent_us) continue;
      past.set(source, sent_us);
      toVisit.push(source);
    }
    followed.set(lane, i);
  }
  return past;
}

/** Return true if a message was received in the past of the event. @param {Flight} flight @param {Past} past */
export function isMessageIn(flight, past) {
  return isReceived(flight) && flight.until_us <= (past.get(sent(flight).target) ?? -1);
}

/** Return true if a message has told its target something about its source's past. @param {Flight} flight */
const isReceived = (flight) => isDelivered(flight) && !isRefusal(sent(flight));

/** @param {Flight} flight */
export function isDelivered({ versions }) {
  return versions.at(-1)?.fields?.fate === "delivered";
}

/**
 * Return the messages that each actor had received by a moment, in order of arrival.
 * @param {Timeline} timeline @param {number} at_us
 */
function arrivalsBy(timeline, at_us) {
  /** @type {Map<string, Flight[]>} */
  const arrivals = new Map();
  const end = countUntil(timeline.flights, at_us, (flight) => flight.from_us);
  for (const flight of timeline.flights.slice(Math.max(0, end - MESSAGES), end)) {
    if (flight.until_us > at_us || !isReceived(flight)) continue;
    const { target } = sent(flight);
    const received = arrivals.get(target);
    if (received) received.push(flight);
    else arrivals.set(target, [flight]);
  }
  for (const received of arrivals.values()) received.sort((a, b) => a.until_us - b.until_us);
  return arrivals;
}

/** @param {Flight} flight @returns {MessageState} its state when it was sent */
export function sent(flight) {
  return /** @type {{ fields: MessageState }} */ (flight.versions[0]).fields;
}

/**
 * Return a message's path. It's level while the message is held. A message in flight is drawn up to its due time.
 * @param {Flight} flight
 * @param {number} now_us where a level piece without an end stops
 * @returns {Trajectory}
 */
export function courseOf(flight, now_us) {
  let state = sent(flight);
  let since_us = flight.from_us;
  /** @type {Turn[]} */
  const turns = [{ at_us: state.sent_us, part: 0 }];
  for (const { at_us, fields } of flight.versions.slice(1)) {
    const part = progress(state, at_us, since_us);
    const fate = fields?.fate ?? "delivered";
    if (fate === "delivered" || fate === "refused") return { turns: [...turns, { at_us, part: 1 }], ending: fate };
    turns.push({ at_us, part });
    if (fate === "lost") return { turns, ending: "lost" };
    state = fields;
    since_us = at_us;
  }
  if (state.fate === "held") {
    turns.push({ at_us: Math.max(now_us, since_us), part: progress(state, since_us, since_us) });
    return { turns, ending: "held" };
  }
  if (state.fate !== "in_flight") return { turns: [...turns, { at_us: flight.from_us, part: 1 }], ending: state.fate };
  return { turns: [...turns, { at_us: state.due_us, part: 1 }], ending: "in_flight" };
}

/** The order of events at the same moment: an answer arrives before its effects. */
const ORDER = { state: 0, invoke: 1, receive: 2, respond: 3, send: 4 };

/** Search this far first, then farther and farther. */
const FIRST_SEARCH_US = 2000;

/**
 * @param {Timeline} timeline
 * @param {Pick<Lane, "id" | "kind">} lane
 * @param {number} from_us
 * @param {number} to_us
 * @returns {LaneEvent[]} the events from one moment to another, including both
 */
export function eventsOn(timeline, { id: lane, kind }, from_us, to_us) {
  /** @type {LaneEvent[]} */
  const events = [];
  const add = (/** @type {LaneEvent["kind"]} */ what, /** @type {string} */ id, /** @type {number | null} */ at_us) => {
    if (at_us !== null && at_us >= from_us && at_us <= to_us) events.push({ lane, kind: what, id, at_us });
  };
  for (const { at_us } of timeline.versions(kind, lane)) add("state", lane, at_us);
  for (const flight of timeline.flightsBetween(from_us, to_us)) {
    const { source, target, sent_us } = sent(flight);
    if (source === lane && !isRefusal(sent(flight))) add("send", flight.id, sent_us);
    const fate = flight.versions.at(-1)?.fields?.fate;
    if (target === lane && fate !== "lost" && flight.until_us < Infinity) add("receive", flight.id, flight.until_us);
  }
  if (kind === "client") {
    for (const id of timeline.invoked) {
      const state = /** @type {OperationState} */ (timeline.at("operation", id, Infinity));
      if (state.client !== lane) continue;
      add("invoke", id, state.invoked_us);
      add("respond", id, state.responded_us);
    }
  }
  return events.sort((a, b) => a.at_us - b.at_us || ORDER[a.kind] - ORDER[b.kind]);
}

/**
 * Return the next event on the lane or, if `step` is -1, the previous one; null: there is none.
 * @param {Timeline} timeline @param {Lane} lane @param {LaneEvent} event @param {1 | -1} step @returns {LaneEvent | null}
 */
export function beside(timeline, lane, { kind, id, at_us }, step) {
  const reachesEnd = (/** @type {number} */ span_us) =>
    step > 0 ? at_us + span_us >= timeline.until_us : span_us >= at_us;
  for (let span_us = FIRST_SEARCH_US; ; span_us *= 8) {
    const events =
      step > 0 ? eventsOn(timeline, lane, at_us, at_us + span_us) : eventsOn(timeline, lane, at_us - span_us, at_us);
    const index = events.findIndex((other) => other.kind === kind && other.id === id && other.at_us === at_us);
    const neighbor = events[index + step];
    if (neighbor || reachesEnd(span_us)) return neighbor ?? null;
  }
}

/**
 * Return the event on a lane that's nearest to a moment, or null if the lane has none.
 * @param {Timeline} timeline @param {Lane} lane @param {number} at_us @returns {LaneEvent | null}
 */
export function nearest(timeline, lane, at_us) {
  for (let span_us = FIRST_SEARCH_US; ; span_us *= 8) {
    const events = eventsOn(timeline, lane, at_us - span_us, at_us + span_us);
    const distance_us = (/** @type {LaneEvent} */ event) => Math.abs(event.at_us - at_us);
    if (events.length) return events.reduce((best, event) => (distance_us(event) < distance_us(best) ? event : best));
    if (span_us >= at_us && at_us + span_us >= timeline.until_us) return null;
  }
}
