/**
 * The part of the picture about gossip: which nodes talk, who has learned what, and why an exchange didn't help. It's
 * about the key on the stage, and only uses what has happened so far. So a live run looks the same as its replay.
 *
 * @import { RecordState } from "../wire.js"
 * @import { Exchange, Round } from "./exchanges.js"
 * @import { ExchangeView, Gossip, Miss, Picture, Shown, Update } from "./picture_types.js"
 * @import { Flight, Timeline } from "./timeline.js"
 *
 * @typedef {Pick<Shown, "scene" | "timeline" | "mode"> & Pick<Picture, "toValue">} Moment
 */
import { hasSiblings } from "../lib/protocols.js";
import { endOf, exchangesIn, extraWrites, mayInclude, messageOf, noteBefore, readAt } from "./exchanges.js";
import { COMMANDED } from "./moves.js";
import { reads } from "./operations.js";
import { ranksAt } from "./ranks.js";
import { isRefusal, lastProgress, writesIn } from "./scene.js";
import { valuesOf } from "./values.js";

/** From this many nodes on, a round is about how far a value has spread, and not about each node. */
export const RUMOR_NODES = 10;
/** If no node is behind, up to this many exchanges are still worth following. */
const FOLLOWED_MAX = 5;
/** These moves decide how a round ends, so its result stays. */
const ENDINGS = ["dropped", "node_thawed"];
/** How many notes to search for the last move. */
const NOTES_MAX = 2000;

/** @type {Gossip} */
export const NO_GOSSIP = { hasStage: false, round: null, exchanges: [] };

/** @param {Moment} moment @returns {Gossip} */
export function gossipAt(moment) {
  const { timeline, scene } = moment;
  const { prepared_us } = moment.mode.story;
  const { rounds, byMessage } = exchangesIn(timeline);
  if (!byMessage.size) return NO_GOSSIP;
  const latest = rounds.findLast(({ at_us }) => at_us <= scene.at_us && at_us >= prepared_us);
  const isLastAction = latest !== undefined && !hasOperationAfter(moment, latest);
  const since_us = newsSince(moment);
  const round = isLastAction && lastActivity(latest, scene.at_us) >= since_us ? latest : null;

  // An earlier round's exchange, or a timer's, can also be on its way, or have brought news.
  const from_us = round?.at_us ?? since_us - 1;
  const recent = timeline
    .flightsBetween(Math.min(from_us, scene.at_us), scene.at_us)
    .flatMap(({ id }) => byMessage.get(id) ?? []);
  // A line's place depends on the rest of its round.
  const groups = new Set(recent.map((exchange) => exchange.round ?? exchange));
  const exchanges = [...groups].flatMap((group) => {
    const members = "exchanges" in group ? group.exchanges : [group];
    const views = members
      .filter(({ began_us }) => began_us <= scene.at_us)
      .map((member) => describeExchange(moment, member));
    const first = views.filter(({ began_us, round_us }) => began_us === round_us);
    const areEqual = first.length > 0 && first.length <= FOLLOWED_MAX && !first.some(({ matters }) => matters);
    const hasLane = "exchanges" in group && !hasOperationDuring(moment, group);
    const keepsNews = isLastAction || !("exchanges" in group);
    return views.map((view) => ({
      ...view,
      hasLane,
      matters: view.matters || areEqual,
      isProminent: group === round && (view.matters || areEqual),
      updates: view.updates.filter(({ at_us }) => group === round || (keepsNews && at_us > from_us)),
    }));
  });
  return {
    hasStage: isLastAction && !hasOperationDuring(moment, latest),
    round: round && describeRound(moment, round, exchanges),
    exchanges,
  };
}

/** Return true if a client has begun something since a round did. @param {Moment} moment @param {Round} round */
function hasOperationAfter({ scene, timeline }, round) {
  const [id = ""] = scene.operations[0] ?? [];
  return timeline.versions("operation", id)[0]?.order > round.order;
}

/** Return true if a client was waiting when a round began. @param {Moment} moment @param {Round} round */
function hasOperationDuring({ scene, timeline }, { order }) {
  const isPending = scene.operations.some(([id]) => timeline.before("operation", id, order)?.outcome === "pending");
  return (
    isPending || Boolean(timeline.before("workload", "workload", order) ?? timeline.before("traffic", "traffic", order))
  );
}

/** Return when the last move was made that clears the stage; -1: never. @param {Moment} moment */
export function lastCommandAt({ scene: { at_us, operations }, timeline }) {
  const command = timeline
    .notesBy(at_us, NOTES_MAX)
    .findLast(({ note }) => COMMANDED.has(note.code) && !ENDINGS.includes(note.code));
  return Math.max(command?.at_us ?? -1, operations[0]?.[1].invoked_us ?? -1);
}

/** Return since when results are still news: after the last move, and for one period of a timer. @param {Moment} moment */
function newsSince(moment) {
  const { scene, timeline } = moment;
  const { prepared_us } = moment.mode.story;
  const { at_us, cluster } = scene;
  // A picture is only made when something changes, so it must not depend on the time in between.
  const changed_us = timeline.momentBefore(at_us + 1) ?? at_us;
  const lastPeriod_us = cluster.gossip_every_us ? changed_us - cluster.gossip_every_us : 0;
  return Math.max(prepared_us, lastCommandAt(moment) + 1, lastPeriod_us);
}

/** Return when a round's last message ended; Infinity: one is on its way. @param {Round} round @param {number} at_us */
function lastActivity({ exchanges }, at_us) {
  const flights = exchanges.flatMap((exchange) => exchange.flights).filter(({ from_us }) => from_us <= at_us);
  const until_us = flights.reduce((latest_us, flight) => Math.max(latest_us, flight.until_us), 0);
  return until_us > at_us ? Infinity : until_us;
}

/** Return the rounds since the key was last written; []: the timeline may lack some. @param {Moment} moment */
export function roundsSinceWrite({ scene: { operations, key, at_us }, timeline, mode }) {
  const { prepared_us } = mode.story;
  const [write = ""] = operations.find(([, state]) => state.key === key && !reads(state.type)) ?? [];
  const order = timeline.versions("operation", write)[0]?.order ?? 0;
  if (order < timeline.fromOrder && prepared_us < timeline.from_us) return [];
  const { rounds } = exchangesIn(timeline);
  return rounds.filter((round) => round.order > order && round.at_us <= at_us && round.at_us >= prepared_us);
}

/** @param {Moment} moment @param {Round} round @param {ExchangeView[]} exchanges @returns {Gossip["round"]} */
function describeRound(moment, round, exchanges) {
  const { scene, timeline } = moment;
  const own = exchanges.filter(({ round_us }) => round_us === round.at_us);
  return {
    at_us: round.at_us,
    ended_us: lastActivity(round, scene.at_us),
    number: roundsSinceWrite(moment).length,
    mode: own.every(({ mode }) => mode === own[0].mode) ? own[0].mode : null,
    isCatchUp: own.every(({ isCatchUp }) => isCatchUp),
    hasTrees: messageOf(round.exchanges[0].flights[0]).type === "merkle_hashes",
    isRunning: own.some(({ message }) => timeline.at("message", message, scene.at_us)?.fate === "in_flight"),
    exchanges: own,
    wereBehind: scene.nodes.map(({ id }) => id).filter((id) => wasBehind(moment, id, round.order)),
  };
}

/**
 * Return true if a record has something that another one lacks. Without their vectors, a replaced sibling counts too.
 * @param {Timeline} timeline @param {number} at_us a moment by which both have been stored
 * @param {RecordState | null} record @param {RecordState | null} other
 */
export function isAhead(timeline, at_us, record, other) {
  if (!record || !other) return record !== null;
  if (!hasSiblings(timeline.at("cluster", "cluster", at_us))) {
    const rankOf = ranksAt(timeline, at_us, record.key);
    return rankOf(record.version) > rankOf(other.version);
  }
  const [own, theirs] = [record.vectors?.merged, other.vectors?.merged];
  if (!own || !theirs || theirs.gaps.length) return extraWrites(record, other).length > 0;
  return Object.entries(own.highest).some(([writer, count]) => count > (theirs.highest[writer] ?? 0));
}

/** @param {Moment} moment @param {RecordState | null} record @param {RecordState | null} other */
const isAheadAt = ({ timeline, scene }, record, other) => isAhead(timeline, scene.at_us, record, other);

/** Return a node's record just before a change. @param {Moment} moment @param {string} node @param {number} order */
export const recordBefore = ({ timeline, scene }, node, order) =>
  timeline.before("record", `${node}/${scene.key}`, order);

/** Return true if a replica had something to gain. @param {Moment} moment @param {string} node @param {number} order */
function wasBehind(moment, node, order) {
  const { nodes } = moment.scene;
  if (nodes.find(({ id }) => id === node)?.replica === false) return false;
  const record = recordBefore(moment, node, order);
  return nodes.some(({ id }) => isAheadAt(moment, recordBefore(moment, id, order), record));
}

/** @param {Moment} moment @param {Exchange} exchange @returns {Omit<ExchangeView, "hasLane" | "isProminent">} */
function describeExchange(moment, exchange) {
  const { id, call, caller, peer, began_us, round, isCatchUp } = exchange;
  const { at_us, nodes } = moment.scene;
  const sent = exchange.flights.filter(({ from_us }) => from_us <= at_us);
  const flights = sent.filter((flight) => !isRefusal(messageOf(flight)));
  const last = flights[flights.length - 1];
  const { order } = flights[0].versions[0];

  const mode = exchangesIn(moment.timeline).modeOf(exchange, flights);
  const receivers = { pull: [caller], push: [peer], push_pull: [caller, peer] }[mode];
  const partnerOf = (/** @type {string} */ node) => (node === caller ? peer : caller);
  const canLearn = (/** @type {string} */ node) =>
    isAheadAt(moment, recordBefore(moment, partnerOf(node), order), recordBefore(moment, node, order));
  const isNeedy = (/** @type {string} */ node) => round !== null && wasBehind(moment, node, order);
  const updates = updatesBy(moment, exchange);
  const isOver = last.until_us <= at_us;
  const leftOut = receivers.filter((node) => !updates.some(({ target, values }) => target === node && values.length));
  return {
    id,
    caller,
    peer,
    call,
    mode,
    isCatchUp,
    receivers,
    began_us,
    ended_us: isOver ? last.until_us : Infinity,
    round_us: round?.at_us ?? null,
    // At the start of a rumor, almost every node is behind.
    matters: receivers.some(nodes.length < RUMOR_NODES || isCatchUp ? isNeedy : canLearn),
    message: sent.find(({ until_us }) => until_us > at_us)?.id ?? "",
    offer: isOver ? null : offerIn(moment, flights),
    updates,
    misses: isOver ? leftOut.map((node) => missOf(moment, flights, node, partnerOf(node))) : [],
  };
}

/** @param {Moment} moment @param {RecordState | null} record */
const valuesIn = ({ toValue }, record) => (record ? valuesOf(record, toValue) : []);

/** @param {Moment} moment @param {Flight} flight */
const senderRecord = ({ timeline, scene }, flight) => exchangesIn(timeline).senderRecord(flight, scene.key);

/** Return the value in the last message, and the one that it was compared with. @param {Moment} moment @param {Flight[]} flights */
function offerIn(moment, flights) {
  const [previous, last] = flights.slice(-2);
  if (!last || !messageOf(last).carried?.includes(moment.scene.key)) return null;
  const { source, target } = messageOf(last);
  const [record, other] = [last, previous].map((flight) => senderRecord(moment, flight));
  const isHigher = other !== null && !hasSiblings(moment.scene.cluster) && isAheadAt(moment, record, other);
  return { source, target, values: valuesIn(moment, record), before: valuesIn(moment, other), isHigher };
}

/** Return what an exchange's messages have changed so far. @param {Moment} moment @param {Exchange} exchange @returns {Update[]} */
export function updatesBy(moment, { id, flights }) {
  const { timeline, scene } = moment;
  return flights.slice(flights.findIndex((flight) => flight.id === id)).flatMap((flight) => {
    const { source, target } = messageOf(flight);
    const changes = exchangesIn(timeline).stored.get(flight);
    if (!changes || changes[0].at_us > scene.at_us) return [];
    const change = changes.find(({ fields }) => fields.key === scene.key);
    const ofKey = change && { order: change.order, after: change.fields, sent: senderRecord(moment, flight) };
    return describeUpdate(moment, { source, target, at_us: changes[0].at_us, keyCount: changes.length }, ofKey);
  });
}

/**
 * @param {Moment} moment @param {Pick<Update, "source" | "target" | "at_us" | "keyCount">} arrival
 * @param {{ order: number, sent: RecordState | null, after: RecordState | null }} [change] that of the key on the stage
 * @returns {Update}
 */
export function describeUpdate(moment, arrival, change) {
  const { timeline, scene } = moment;
  const before = change ? recordBefore(moment, arrival.target, change.order) : null;
  const after = change?.after ?? null;
  return {
    ...arrival,
    values: valuesIn(moment, change?.sent ?? null),
    writes: extraWrites(after, before),
    isKept: after !== null && after === timeline.at("record", `${arrival.target}/${scene.key}`, scene.at_us),
    before: valuesIn(moment, before),
    isReplaced: before !== null && after !== null && isReplacedBy(before, after),
  };
}

/** Return true if nothing of a record is left. The parts of a CRDT only merge. @param {RecordState} before @param {RecordState} after */
const isReplacedBy = (before, after) =>
  !after.parts && !writesIn(before).some((write) => writesIn(after).includes(write));

/**
 * Say why an exchange has ended without changing a node's record.
 * @param {Moment} moment @param {Flight[]} flights @param {string} node @param {string} partner @returns {Miss}
 */
function missOf(moment, flights, node, partner) {
  const last = flights[flights.length - 1];
  const { source, target, type } = messageOf(last);
  // A push is for the peer. By then, the caller has had its answer.
  const isAnswered = type === "gossip_push" && node === source;
  const fault = isAnswered ? null : faultOf(moment, last);
  const reason = fault ?? whyNoNews(moment, flights, node, partner);
  return { node, partner, reason, stop: fault && { source, target, part: lastProgress(last) } };
}

/** Return what has kept a message from being read, if anything. @param {Moment} moment @param {Flight} flight */
function faultOf({ timeline, scene }, flight) {
  const { fields, order: arrival } = endOf(flight) ?? flight.versions[0];
  if (fields.fate === "delivered") return readAt(timeline, flight) > scene.at_us ? "frozen" : null;
  if (fields.fate === "refused") return "down";
  if (flight.until_us < fields.due_us || noteBefore(timeline, arrival)?.code === "dropped") return "lost";

  const link = `${fields.source}>${fields.target}`;
  const changes = timeline
    .versions("link", link)
    .filter(({ at_us, order }) => at_us > fields.sent_us && order < arrival);
  if (timeline.at("link", link, fields.sent_us)?.cut || changes.some((change) => change.fields?.cut)) return "cut";
  return timeline.before("node", fields.target, arrival)?.status === "down" ? "down" : "lost";
}

/**
 * Say why a node has learned nothing, although all messages have arrived.
 * @param {Moment} moment @param {Flight[]} flights @param {string} node @param {string} partner
 */
function whyNoNews(moment, flights, node, partner) {
  const { timeline, scene } = moment;
  const messages = flights.map(messageOf);
  if (messages.some(({ target, carried }) => target === node && carried?.includes(scene.key))) return "known";

  const [own, theirs] = [node, partner].map((sender) => {
    const index = messages.findLastIndex(({ source, type }) => source === sender && type !== "gossip_push");
    return index < 0 ? null : senderRecord(moment, flights[index]);
  });
  const [ownNow, theirsNow] = [node, partner].map((id) => timeline.at("record", `${id}/${scene.key}`, scene.at_us));
  // The partner has lost it before it could push it.
  if (messages.some(({ source, requested }) => source === node && requested?.includes(scene.key))) return "nothing";
  if (isAheadAt(moment, theirs, own)) {
    const isShared = scene.nodes.every(({ id, replica }) => replica !== false || ![node, partner].includes(id));
    const isUnnamed = messages.some(({ target, carried }) => target === node && mayInclude(carried, scene.key));
    // Nodes only compare the keys that both are replicas of, and only where their Merkle trees have differed.
    return (isShared && isUnnamed) || !isAheadAt(moment, theirs, ownNow) ? "known" : "skipped";
  }
  // With vectors, what the partner has learned since may be old.
  return !hasSiblings(scene.cluster) && theirsNow !== theirs && isAheadAt(moment, theirsNow, ownNow)
    ? "early"
    : "nothing";
}
