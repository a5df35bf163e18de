/**
 * The part of the picture about nodes that handle operations for clients: coordinators, leaders, and Paxos's proposers.
 *
 * @import { OperationState, Version } from "../wire.js"
 * @import { Scene } from "./scene.js"
 * @import { Timeline } from "./timeline.js"
 * @import { ClientCard, CoordinatorCard, Operation, Picture, Reply, Shown } from "./picture_types.js"
 *
 * @typedef {(id: string, state: OperationState) => Operation} OperationOf describes an operation for the picture
 * @typedef {{ ballot: Version, key: string, value: string | null }} BallotUse a ballot, and what its transaction writes
 */
import { leads, protocolOf, uses } from "../lib/protocols.js";
import { t } from "../lib/words.js";
import { typeOf } from "./operations.js";
import { compare, isCurrent, isRefusal } from "./scene.js";

/** @type {CoordinatorCard} */
const EMPTY_CARD = { node: null, client: null, isDown: false, term: null, operation: null };

/** Return the leader with the highest term, even if it's down. @param {Pick<Scene, "nodes">} scene */
export function leaderOf({ nodes }) {
  return nodes.filter(({ state }) => leads(state)).sort((a, b) => Number(b.state.term) - Number(a.state.term))[0];
}

/**
 * Return a card for each leader, or else one for the node that each client has asked.
 * @param {Scene} scene @param {Pick<Picture, "nodes" | "clients" | "sides">} picture
 * @param {OperationOf} operationOf @returns {CoordinatorCard[] | null} null: the protocol has no coordinators
 */
export function coordinatorsOf(scene, picture, operationOf) {
  const protocol = protocolOf(scene.cluster);
  if (!protocol.has_coordinator) return null;
  // A protocol from a file may call its nodes anything.
  const hasKnownRoles = picture.nodes.some(({ state }) => leads(state) || state.role === "follower");
  if (protocol.has_leader && hasKnownRoles) return leaderCards(scene, picture, operationOf);
  return picture.clients.map((client) => coordinatorCard(scene, picture, client));
}

/**
 * Return a card for each leader that's up, and for the newest one even if it's down. Without any, return an empty card.
 * @param {Scene} scene @param {Pick<Picture, "nodes" | "clients">} picture @param {OperationOf} operationOf
 * @returns {CoordinatorCard[]}
 */
function leaderCards(scene, { nodes, clients }, operationOf) {
  const newest = leaderOf(scene);
  const leaders = nodes.filter(({ id, state }) => leads(state) && (state.status !== "down" || id === newest?.id));
  if (!leaders.length) return [EMPTY_CARD];

  const showsTerms = nodes.some(({ state }) => Number(state.term) > 1);
  return leaders.map(({ id, state }) => {
    const isDown = state.status === "down";
    const operation = isDown ? null : operationOfLeader(scene, id, clients, operationOf);
    return { node: id, client: null, isDown, term: showsTerms ? state.term : null, operation };
  });
}

/**
 * Return the operation for a leader's card: the latest one that it has handled, or null.
 * @param {Scene} scene @param {string} leader @param {ClientCard[]} clients @param {OperationOf} operationOf
 */
function operationOfLeader({ cluster, operations }, leader, clients, operationOf) {
  const candidates = clients.flatMap(({ operation }) => operation ?? []);
  // The card keeps a write, even if that client has read since.
  const lastWrite = operations.find(([, { via, type }]) => via === leader && typeOf(type).writes);
  if (lastWrite) candidates.push(operationOf(...lastWrite));

  const handled = candidates.filter(({ id, by }) => by === leader && isCurrent(id, cluster));
  return handled.sort((a, b) => b.state.invoked_us - a.state.invoked_us)[0] ?? null;
}

/**
 * Return the card of the node that a client has asked, or an empty one.
 * @param {Scene} scene @param {Pick<Picture, "nodes" | "sides">} picture @param {ClientCard} client
 * @returns {CoordinatorCard}
 */
function coordinatorCard({ cluster }, { nodes, sides }, { id: client, operation }) {
  const empty = { ...EMPTY_CARD, client };
  if (!operation || !isCurrent(operation.id, cluster)) return empty;
  const node = nodes.find(({ id }) => id === (operation.by ?? operation.state.via));
  if (!node) return empty;
  // A card is a part of its node, so it can't be on the other side of a cut.
  const isBeyondCut = sides.some((side) => side.clients.includes(client) && !side.nodes.includes(node.id));
  return isBeyondCut ? empty : { ...empty, node: node.id, isDown: node.state.status === "down", operation };
}

/**
 * Return the replies that have reached the node which a client has asked, if its protocol doesn't report a count.
 * @param {Timeline} timeline @param {string} id @param {OperationState} state @param {number} at_us
 * @param {Picture["toValue"]} toValue @returns {Reply[]}
 */
export function repliesTo(timeline, id, { via, invoked_us, responded_us }, at_us, toValue) {
  const until_us = Math.min(at_us, responded_us ?? Infinity);
  const arrived = timeline.flightsBetween(invoked_us, until_us).filter((flight) => flight.until_us <= until_us);
  const replies = arrived
    .flatMap(({ versions }) => versions.at(-1)?.fields ?? [])
    .filter(({ operation, target }) => operation === id && target === via)
    .filter(({ role, fate }) => role === "reply" && fate === "delivered");
  const lastReplyByNode = new Map(replies.map((reply) => [reply.source, reply]));
  return [...lastReplyByNode.values()].map(({ source, type, value, version }) => ({
    node: source,
    status: isRefusal({ type }) ? "refused" : "counted",
    kind: value === null ? "ack" : "value",
    value: value === null ? null : toValue(value, version),
    count: 1,
  }));
}

/** Return true if the cluster has had a transaction. @param {Scene} scene */
export function runsPaxos({ cluster, operations }) {
  const isSerial = (/** @type {OperationState} */ { type, level }) =>
    typeOf(type).compares || level?.endsWith("SERIAL");
  return uses(cluster, "serial_level") && operations.some(([id, state]) => isSerial(state) && isCurrent(id, cluster));
}

/**
 * Return the function that names a ballot. A ballot is a time in µs, but only its order matters, so the lowest is #1.
 * @param {Shown} shown @param {Picture["toValue"]} toValue @returns {Picture["toBallot"]}
 */
export function ballotsIn({ timeline, scene }, toValue) {
  /** Most pictures have no ballots, so collect them on the first call. @type {BallotUse[] | undefined} */
  let allBallots;
  return (ballot, key = scene.key) => {
    allBallots ??= usedBallots(timeline, scene.at_us);
    const ofKey = allBallots.filter((use) => use.key === key);
    const value = ofKey.find((use) => compare(use.ballot, ballot) === 0)?.value;
    const number = ofKey.filter((use) => compare(use.ballot, ballot) < 0).length + 1;
    return { text: t("value.ballot", { number }), version: "", style: value ? toValue(value, null).style : "none" };
  };
}

/** Return the ballots up to a moment, without duplicates. @param {Timeline} timeline @param {number} at_us */
function usedBallots(timeline, at_us) {
  /** @type {Map<string, BallotUse>} */
  const distinct = new Map();
  for (const [, { ballots, key, value }] of timeline.all("coordination", at_us)) {
    for (const ballot of ballots ?? []) distinct.set(JSON.stringify([key, ballot]), { ballot, key, value });
  }
  return [...distinct.values()];
}
