/**
 * The part of the picture about nodes that handle operations for clients: coordinators, leaders, and Paxos's proposers.
 *
 * @import { OperationState, Version } from "../wire.js"
 * @import { Scene } from "./scene.js"
 * @import { Timeline } from "./timeline.js"
 * @import { CoordinatorCard, Ends, Operation, Picture, Reply, Shown } from "./picture_types.js"
 */
import { leads, protocolOf, uses } from "../lib/protocols.js";
import { t } from "../lib/words.js";
import { typeOf } from "./operations.js";
import { compare, isCurrent } from "./scene.js";

/** Return the leader with the highest term, even if it's down. @param {Pick<Scene, "nodes">} scene */
export function leaderOf({ nodes }) {
  return nodes.filter(({ state }) => leads(state)).sort((a, b) => Number(b.state.term) - Number(a.state.term))[0];
}

/**
 * Return a card for each leader, or else one for the node that each client has asked.
 * @param {Scene} scene @param {Pick<Picture, "nodes" | "clients" | "sides">} picture
 * @param {(id: string, state: OperationState) => Operation} operationOf @returns {CoordinatorCard[] | null}
 */
export function coordinatorsOf(scene, { nodes, clients, sides }, operationOf) {
  const { cluster, operations } = scene;
  if (!protocolOf(cluster).has_coordinator) return null;
  const empty = { node: null, client: null, isDown: false, term: null, operation: null };
  // A protocol from a file may call its nodes anything.
  if (protocolOf(cluster).has_leader && nodes.some(({ state }) => leads(state) || state.role === "follower")) {
    const newest = leaderOf(scene);
    const leaders = nodes.filter(({ id, state }) => leads(state) && (state.status !== "down" || id === newest?.id));
    const hasTerms = nodes.some(({ state }) => Number(state.term) > 1);
    const cards = leaders.map(({ id, state }) => {
      const isDown = state.status === "down";
      const isOwn = (/** @type {Operation | null} */ one) => one?.by === id && isCurrent(one.id, cluster);
      // Its card keeps a write, even if that client has read since. A selected operation comes first.
      const older = operations.filter(([, one]) => one.via === id && typeOf(one.type).writes).slice(0, 1);
      const own = [...clients.map((one) => one.operation), ...older.map((entry) => operationOf(...entry))].filter(
        isOwn,
      );
      const operation = own.sort((a, b) => Number(b?.state.invoked_us) - Number(a?.state.invoked_us))[0] ?? null;
      return { ...empty, node: id, isDown, term: hasTerms ? state.term : null, operation: isDown ? null : operation };
    });
    return cards.length ? cards : [empty];
  }
  return clients.map(({ id: client, operation }) => {
    const node = nodes.find(({ id }) => id === (operation?.by ?? operation?.state.via));
    // A card is a part of its node, so it can't be on the other side of a cut.
    const isApart = sides.some((side) => side.clients.includes(client) && !side.nodes.includes(String(node?.id)));
    if (!node || !operation || isApart || !isCurrent(operation.id, cluster)) return { ...empty, client };
    return { ...empty, node: node.id, client, isDown: node.state.status === "down", operation };
  });
}

/**
 * Return the card that a message leaves or reaches in place of its node; null: it runs from node to node, or to a client.
 * @param {Picture} picture @param {Timeline} timeline @param {Ends} message
 * @returns {{ index: number, isSource: boolean } | null} index: in `picture.coordinators`
 */
export function coordinatorEnd({ coordinators, isRushing }, timeline, { source, target, role, operation }) {
  const state = timeline.at("operation", operation ?? "", Infinity);
  // If both ends have a card, it's that of the node which asks.
  for (const isSource of role === "request" ? [true, false] : [false, true]) {
    const end = isSource ? source : target;
    const index = (coordinators ?? []).findIndex(({ node, client }) =>
      // In a workload, a client's coordinator changes faster than its card.
      client === null ? node === end : client === state?.client && end === (isRushing ? state.via : node),
    );
    if (index >= 0) return { index, isSource };
  }
  return null;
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
    .map(({ versions }) => versions.at(-1)?.fields)
    .filter((one) => one?.operation === id && one.target === via && one.role === "reply" && one.fate === "delivered");
  return [...new Map(replies.map((one) => [one.source, one])).values()].map(({ source, type, value, version }) => ({
    node: source,
    status: type === "refusal" ? "refused" : "counted",
    kind: value === null ? "ack" : "value",
    value: value === null ? null : toValue(value, version),
    count: 1,
  }));
}

/** Return true if the cluster has had a transaction. @param {Scene} scene */
export function runsPaxos({ cluster, operations }) {
  const isSerial = (/** @type {OperationState} */ { type, level }) =>
    typeOf(type).compares || level?.endsWith("SERIAL");
  return uses(cluster, "serial_level") && operations.some(([id, one]) => isSerial(one) && isCurrent(id, cluster));
}

/**
 * Return the function that names a ballot. A ballot is a time in µs, but only its order matters, so the lowest is #1.
 * @param {Shown} shown @param {Picture["toValue"]} toValue @returns {Picture["toBallot"]}
 */
export function ballotsIn({ timeline, scene: { at_us, key } }, toValue) {
  /** @type {{ ballot: Version, key: string, value: string | null }[] | undefined} */
  let known;
  const collect = () => {
    const used = timeline
      .all("coordination", at_us)
      .flatMap(([, one]) => one.ballots?.map((ballot) => ({ ballot, key: one.key, value: one.value })) ?? []);
    return [...new Map(used.map((one) => [JSON.stringify([one.key, one.ballot]), one])).values()];
  };
  return (ballot, itsKey = key) => {
    known ??= collect();
    const ofKey = known.filter((one) => one.key === itsKey);
    const value = ofKey.find((one) => !compare(one.ballot, ballot))?.value;
    const number = ofKey.filter((one) => compare(one.ballot, ballot) < 0).length + 1;
    return { text: t("value.ballot", { number }), version: "", style: value ? toValue(value, null).style : "none" };
  };
}
