/**
 * The part of the picture about nodes that handle operations for clients: coordinators, leaders, and Paxos's proposers.
 *
 * @import { NodeState, OperationState, Version } from "../wire.js"
 * @import { Scene } from "./scene.js"
 * @import { Timeline } from "./timeline.js"
 * @import { Coordinator, Operation, Picture, Reply, Shown, Trail } from "./picture_types.js"
 *
 * @typedef {(id: string, state: OperationState) => Operation} OperationOf describes an operation for the picture
 * @typedef {{ ballot: Version, key: string, value: string | null }} BallotUse a ballot, and what its transaction writes
 */
import { leads, protocolOf, uses } from "../lib/protocols.js";
import { t } from "../lib/words.js";
import { typeOf } from "./operations.js";
import { isSameVersion, ranksAt } from "./ranks.js";
import { cutLinks, isCurrent, isRefusal } from "./scene.js";

/** How many notes before an operation's end to search for the one that says why it was unavailable. */
const NOTES_SEARCHED = 50;

/** Return the leader with the highest term, even if it's down. @param {Pick<Scene, "nodes">} scene */
export function leaderOf({ nodes }) {
  return nodes.filter(({ state }) => leads(state)).sort((a, b) => Number(b.state.term) - Number(a.state.term))[0];
}

/**
 * Return the leaders, or else the nodes that have got a client's operation.
 * @param {Shown} shown @param {Pick<Picture, "nodes" | "clients">} picture
 * @param {OperationOf} operationOf @returns {Coordinator[] | null} null: the protocol has no coordinators
 */
export function coordinatorsOf(shown, { nodes, clients }, operationOf) {
  const { scene, timeline, selection } = shown;
  const protocol = protocolOf(scene.cluster);
  if (!protocol.has_coordinator) return null;
  // A protocol from a file may call its nodes anything.
  const hasLeaders = protocol.has_leader && nodes.some(({ state }) => leads(state) || state.role === "follower");
  const showsTerms = hasLeaders && nodes.some(({ state }) => Number(state.term) > 1);
  const candidates = clients.flatMap(({ operation }) => operation ?? []);

  return nodes.flatMap(({ id, state, isLeader }) => {
    const handled = hasLeaders
      ? [...candidates, ...lastWriteVia(shown, id, candidates, operationOf)].filter(({ by }) => by === id)
      : candidates.filter((operation) => handlerOf(timeline, operation, scene.at_us) === id);
    const current = handled.filter((operation) => isCurrent(operation.id, scene.cluster));
    if (hasLeaders ? !isLeader : !current.length) return [];
    return {
      node: id,
      role: state.role,
      isLeader: hasLeaders,
      isDown: state.status === "down",
      term: showsTerms ? state.term : null,
      operations: concurrentWithLatest(current, selection),
    };
  });
}

/** Return true if a node leads. One that's down only does until another one has taken over. @param {Scene} scene @param {NodeState} node */
export function isLeading({ nodes }, node) {
  const isReplaced = nodes.some(
    ({ state }) => (leads(state) || state.leader) && Number(state.term) > Number(node.term),
  );
  return leads(node) && !(node.status === "down" && isReplaced);
}

/**
 * Return a leader's last write if its client has read since, so that the leader still shows it; []: there's none.
 * @param {Shown} shown @param {string} leader @param {Operation[]} onCards @param {OperationOf} operationOf
 */
function lastWriteVia(shown, leader, onCards, operationOf) {
  const write = shown.scene.operations.find(([, { via, type }]) => via === leader && typeOf(type).writes);
  if (!write || onCards.some(({ id }) => id === write[0])) return [];
  return [operationOf(...write)];
}

/**
 * Return the node that handles an operation; null: the request hasn't reached one.
 * @param {Timeline} timeline @param {Operation} operation @param {number} at_us
 */
function handlerOf(timeline, { id, state, by, replies }, at_us) {
  // A node forgets its operations when it crashes, and a protocol from a file may not report them at all.
  const [first] = timeline.versions("coordination", `${id}@${state.via}`);
  const hasArrived = first?.at_us <= at_us || replies.length > 0 || state.outcome === "ok";
  return by ?? (hasArrived ? state.via : null);
}

/**
 * Return the selected operation, or else the latest, and those that were in progress together with it.
 * @param {Operation[]} operations @param {Shown["selection"]} selection
 */
function concurrentWithLatest(operations, selection) {
  const latest =
    operations.find(({ id }) => selection.is("operation", id)) ??
    operations.toSorted((a, b) => a.state.invoked_us - b.state.invoked_us).at(-1);
  return operations.filter(
    (operation) =>
      operation === latest || (operation.state.responded_us ?? Infinity) > Number(latest?.state.invoked_us),
  );
}

/** Return an arrow from each client to the node that still owes it an answer. @param {Scene} scene @param {Coordinator[]} coordinators @returns {Trail[]} */
export function waitingTrails(scene, coordinators) {
  const cut = cutLinks(scene);
  return coordinators.flatMap(({ node, operations }) =>
    operations
      .filter(({ state, decision }) => state.via === node && isUnanswered(state.outcome) && isUnanswered(decision))
      // An arrow through a cut would say that messages cross it.
      .filter(({ state }) => !cut.has(`${state.client}>${node}`))
      .map(({ id, state, values }) => ({
        operation: id,
        source: state.client,
        target: node,
        role: "request",
        value: values[0] ?? null,
        lostAt: null,
      })),
  );
}

/** @param {string} outcome */
const isUnanswered = (outcome) => outcome === "pending" || outcome === "unknown";

/**
 * Return how many replicas a coordinator knew to be up when it answered Unavailable, and how many it needed.
 * @param {Timeline} timeline @param {string} id the operation's @param {number} ended_us @returns {Operation["shortage"]}
 */
export function shortageOf(timeline, id, ended_us) {
  const notes = timeline.notesBy(ended_us, NOTES_SEARCHED).map(({ note }) => note);
  const facts = notes.findLast(({ code, facts }) => code === "unavailable" && facts.operation === id)?.facts;
  return facts ? { up: Number(facts.up), needed: Number(facts.needed) } : null;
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
  return [...lastReplyByNode.values()].map(({ source, type, value, version }, arrival) => ({
    node: source,
    status: isRefusal({ type }) ? "refused" : "counted",
    kind: value === null ? "ack" : "value",
    value: value === null ? null : toValue(value, version),
    count: 1,
    arrival,
  }));
}

/**
 * Return the nodes that have told the client of a finished operation that they aren't the leader.
 * @param {Timeline} timeline @param {string} id @param {OperationState} state @returns {string[]}
 */
export function redirectorsOf(timeline, id, { invoked_us, responded_us }) {
  const until_us = responded_us ?? invoked_us;
  return timeline
    .flightsBetween(invoked_us, until_us)
    .filter((flight) => flight.until_us <= until_us)
    .flatMap(({ versions }) => versions.at(-1)?.fields ?? [])
    .filter(({ operation, code, fate }) => operation === id && code === "not_leader" && fate === "delivered")
    .map(({ source }) => source);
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
    const value = allBallots.find((use) => use.key === key && isSameVersion(use.ballot, ballot))?.value;
    const number = ranksAt(timeline, scene.at_us, key, "ballots")(ballot) || 1;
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
