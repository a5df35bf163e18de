/**
 * The part of the picture about one operation: its values, the replies that it has, and what it has missed.
 *
 * An operation's main round is round 1. A write may ask for versions in round 0, and a read may write its result back
 * in round 2. An answer is what the engine reports, and a reply is how a card shows it.
 *
 * @import { Answer, ClusterState, OperationState } from "../wire.js"
 * @import { Operation, Picture, Reply, Shown } from "./picture_types.js"
 * @import { QuorumRequest } from "./quorums.js"
 * @import { Timeline } from "./timeline.js"
 * @import { Value } from "./values.js"
 *
 * @typedef {object} OperationContext what's known about an operation at a moment
 * @property {Timeline} timeline
 * @property {number} at_us
 * @property {string} id
 * @property {OperationState} state as its client sees it
 * @property {QuorumRequest} request as the client or coordinator that contacts the replicas sees it
 * @property {boolean} isRead also true for a compare-and-set that wasn't applied
 * @property {ClusterState | null} cluster the settings when it began
 * @property {Picture["toValue"]} toValue gives a value its style and label
 */
import { hasSiblings, merges, protocolOf, uses } from "../lib/protocols.js";
import { repliesTo, shortageOf } from "./coordinators.js";
import { outcomeOf } from "./descriptions.js";
import { effectOf, holds, reads, TOMBSTONE, typeOf, writes } from "./operations.js";
import { counted, inOrder, isCounted, isLate, replier, requestOf } from "./quorums.js";
import { isSameVersion } from "./ranks.js";
import { homeOf } from "./scene.js";
import { valuesOf } from "./values.js";

/**
 * @param {Shown} shown @param {string} id @param {OperationState} state @param {Picture["toValue"]} toValue
 * @returns {Operation}
 */
export function describeOperation({ timeline, scene: { at_us, nodes, verdict }, mode }, id, state, toValue) {
  const request = requestOf(timeline, id, state, at_us);
  const cluster = timeline.at("cluster", "cluster", state.invoked_us) ?? timeline.at("cluster", "cluster", at_us);
  const isRead = reads(effectOf(state).type);
  const context = { timeline, at_us, id, state, request, isRead, cluster, toValue };

  const values = clientValues(state, toValue);
  const handled = state.outcome === "ok" ? values : coordinatorValues(context);
  // Marking acknowledgments as late would tell how many were needed.
  const visibleRequest = mode.hides.threshold && !isRead ? { ...request, timely: Infinity, needed: Infinity } : request;
  const replies = repliesOf({ ...context, request: visibleRequest }, handled[0] ?? null);
  const quorum = replies.filter(({ status }) => status === "counted").map(({ node }) => node);
  const compared = timeline.at("read_report", id, at_us)?.writes ?? [];
  const missed = missedWrite(context, compared);
  const isUnavailable = (state.outcome === "pending" ? request : state).code.endsWith("unavailable");
  return {
    id,
    state,
    outcome: missed ? outcomeOf(timeline, id, state) : state.outcome,
    values,
    by: request.by,
    handled,
    // A write that asks for versions first can also lack the replicas for the level of reads.
    level: request.code === "unavailable" ? request.level : state.level,
    place: coordinatorDatacenter(context),
    isUnavailable,
    shortage: isUnavailable ? shortageOf(timeline, id, Math.min(at_us, request.ended_us)) : null,
    isHinted: state.level === "ANY" && !typeOf(state.type).compares && request.outcome === "ok" && !quorum.length,
    session: reads(state.type) && cluster && uses(cluster, "session") ? cluster.session : "none",
    isConfirmed: isRead && request.by !== null && cluster !== null && protocolOf(cluster).has_leader,
    asked: request.asked,
    replies: state.via && !request.by ? repliesTo(timeline, id, state, at_us, toValue) : replies,
    received: state.via ? replyToClient(context, values[0] ?? null) : replies,
    counted: quorum,
    have: answerCount(context, quorum),
    needed: mode.hides.threshold || !isCounted(state, request, cluster) ? null : request.needed,
    steps: request.steps,
    ballots: request.ballots,
    decision: request.outcome,
    ...roundsOf(context),
    holders: nodes.filter(({ record }) => record && holds(record, id, state)).map((node) => node.id),
    wrong: merges(cluster) && verdict?.witness[0] === id ? verdict : null,
    compared,
    missed,
  };
}

/** Return what a client writes, or has read. @param {OperationState} state @param {Picture["toValue"]} toValue */
export function clientValues(state, toValue) {
  const effect = effectOf(state);
  const values = valuesOf(effect, toValue);
  if (!reads(effect.type)) return values;
  // A client never gets a tombstone. It just finds nothing.
  return state.outcome === "ok" ? values.filter(({ text }) => text !== TOMBSTONE) : [];
}

/** Return what a coordinator writes, or has read, while its client has no OK. @param {OperationContext} context */
function coordinatorValues({ state, request, isRead, cluster, toValue }) {
  const { outcome, version, answers } = request;
  // Until its client knows, a compare-and-set that wasn't applied only differs in having no version.
  const isNotApplied = typeOf(state.type).compares && outcome === "ok" && !version;
  if (isNotApplied) return [];
  if (!isRead) return valuesOf({ ...state, version }, toValue);

  const hasSingleResult = outcome === "ok" && version && !hasSiblings(cluster) && !merges(cluster);
  if (!hasSingleResult) return [];
  const winner = answers.find((answer) => isSameVersion(answer.version, version));
  return winner?.value && winner.value !== TOMBSTONE ? [toValue(winner.value, winner.version)] : [];
}

/** Name the coordinator's data center; "": there's no coordinator, or no other data center. @param {OperationContext} context */
function coordinatorDatacenter({ cluster, request: { by } }) {
  if (!cluster || !by || cluster.datacenters.length <= 1) return "";
  return cluster.datacenters[homeOf(cluster, by)].name;
}

/** Return how many answers count in the current round. @param {OperationContext} context @param {string[]} quorum */
function answerCount({ request, isRead }, quorum) {
  const writesBack = isRead && request.round > 1;
  if (writesBack || request.steps) return request.have;
  // A replica and its fallback count as one.
  const replicas = new Set(quorum.map((node) => request.fallbacks[node] ?? node)).size;
  // While replicas change, it needs two quorums. The engine counts for the one that lacks the most.
  const lacksAnotherQuorum = request.outcome === "pending" && replicas >= request.needed;
  return lacksAnotherQuorum ? request.have : replicas;
}

/**
 * Return the names of an operation's rounds if it has two, and the index of the current one.
 * @param {OperationContext} context @returns {Pick<Operation, "rounds" | "round">}
 */
function roundsOf({ state, request, isRead, cluster }) {
  if (isRead && request.round > 1) return { rounds: ["read", "write_back"], round: 1 };
  if (!isRead && !request.steps) {
    const round = request.round > 0 ? 1 : 0;
    if (typeOf(state.type).compares) return { rounds: ["compare", "store"], round };
    if (cluster?.versions === "ask" && uses(cluster, "versions")) return { rounds: ["ask", "store"], round };
  }
  return { rounds: null, round: 0 };
}

/**
 * Describe the write that a stale read didn't return; null: the operation isn't a stale read.
 * @param {OperationContext} context @param {Operation["compared"]} compared @returns {Operation["missed"]}
 */
function missedWrite({ timeline, at_us, id, toValue }, compared) {
  const stale = timeline.at("stale_read", id, at_us);
  if (!stale) return null;
  const messages = timeline.inFlight(at_us).map(([, message]) => message);
  return {
    value: toValue(stale.value, timeline.at("operation", stale.write, at_us)?.version ?? null),
    client: stale.client,
    reason: stale.reason,
    lacking: compared.find(({ write }) => write === stale.write)?.lacking ?? {},
    inFlightTo: messages.filter(({ operation }) => operation === stale.write).map(({ target }) => target),
  };
}

/**
 * Return what each node has answered in the round that matters: a write's current one, or a read's first.
 * @param {OperationContext} context @param {Value | null} writtenValue @returns {Reply[]}
 */
function repliesOf(context, writtenValue) {
  const { request, isRead, toValue } = context;
  const round = isRead ? Math.min(request.round, 1) : request.round;
  const kind = replyKind(context);
  const quorum = counted(request, kind === "ack" ? "ack" : "value").slice(0, quorumLimit(context));
  const replicaOf = (/** @type {Answer} */ { node }) => request.fallbacks[node] ?? node;

  /** @type {Map<string, Reply>} */
  const replies = new Map();
  if (request.outcome === "fail" || request.outcome === "unknown") {
    for (const node of request.asked)
      replies.set(node, { node, status: "missing", kind, value: null, count: 1, arrival: Infinity });
  }
  for (const [arrival, answer] of request.answers.entries()) {
    const { node, reply_kind, value, version } = answer;
    if (answer.round !== round || replies.get(node)?.status === "counted") continue;
    const storedValue = version && reply_kind === "value" ? toValue(value ?? TOMBSTONE, version) : null;
    const firstOfReplica = quorum.find((other) => replicaOf(other) === replicaOf(answer));
    replies.set(node, {
      node,
      status: statusOf(context, answer, quorum),
      kind,
      value: reply_kind === "ack" ? writtenValue : storedValue,
      promised: version && reply_kind === "stale" ? version : undefined,
      count: siblingCount(context, answer),
      isDuplicate: firstOfReplica !== undefined && firstOfReplica.node !== node,
      arrival,
    });
  }
  return [...replies.values()].sort((a, b) => inOrder(a.node, b.node));
}

/** Return what an operation wants from the replicas. @param {OperationContext} context @returns {Reply["kind"]} */
function replyKind({ request, isRead }) {
  // Paxos has rounds that read, and rounds that write.
  const isReading = request.steps ? request.answers.some(({ reply_kind }) => reply_kind === "value") : isRead;
  if (isReading) return "value";
  return request.round === 0 ? "version" : "ack";
}

/**
 * Return how many answers can have counted at most. Their times aren't enough to tell: a snapshot doesn't say in which
 * order the answers of one moment and the outcome came.
 * @param {OperationContext} context
 */
function quorumLimit({ request, isRead, cluster }) {
  // A read that writes back had its replies before it ended.
  const writesBack = isRead && request.round > 1;
  if (writesBack) return request.level ? request.needed : (cluster?.r ?? 1);
  const askedOnlyReplicas = request.asked.length <= (cluster?.n ?? 0);
  return request.outcome === "ok" && askedOnlyReplicas ? request.needed : Infinity;
}

/** @param {OperationContext} context @param {Answer} answer @param {Answer[]} quorum @returns {Reply["status"]} */
function statusOf({ state, request }, answer, quorum) {
  if (answer.reply_kind === "refused") return "refused";
  if (answer.reply_kind === "stale") return "rejected";
  // A client gives up as soon as too many nodes refuse. The answers that follow were too few, not too late.
  const isInTime = state.code === "quorum_impossible" || !isLate(request, answer);
  return isInTime && quorum.includes(answer) ? "counted" : "late";
}

/**
 * Return how many siblings a node has returned. Its answer only has the last one, but its message has their number.
 * @param {OperationContext} context @param {Answer} answer @returns {number}
 */
function siblingCount({ timeline, id, cluster }, { node, at_us, reply_kind }) {
  if (reply_kind !== "value" || !hasSiblings(cluster)) return 1;
  const messages = timeline.flightsBetween(at_us, at_us).flatMap(({ versions }) => versions[0]?.fields ?? []);
  const message = messages.find(
    ({ operation, source, role }) => operation === id && source === node && role === "reply",
  );
  return message?.count ?? 1;
}

/**
 * Return what a client has from the one node that it asked; []: it's still waiting.
 * @param {OperationContext} context @param {Value | null} value @returns {Reply[]}
 */
function replyToClient({ state, isRead }, value) {
  if (state.outcome === "pending") return [];
  // Without a leader, the last node that it asked has only pointed to the one that's down.
  const refusal = state.code === "no_leader" ? state.answers.find(({ reply_kind }) => reply_kind === "refused") : null;
  const node = replier(state) ?? refusal?.node ?? String(state.via);
  const status = statusAtClient(state, node);
  return [{ node, status, kind: isRead ? "value" : "ack", value, count: state.siblings.length || 1, arrival: 0 }];
}

/** Return what a client has heard from a node by the end. @param {OperationState} state @param {string} node @returns {Reply["status"]} */
function statusAtClient({ outcome, answers }, node) {
  if (outcome === "ok") return "counted";
  if (outcome === "unknown") return "missing";
  return answers.findLast((answer) => answer.node === node)?.reply_kind === "refused" ? "refused" : "rejected";
}

/**
 * Return the writes on the cards that overlap in time, if their clients contact the replicas themselves.
 * @param {Pick<Picture, "clients">} picture
 */
export function simultaneousWrites({ clients }) {
  const operations = clients.flatMap(({ operation }) => operation ?? []);
  // In the lab, an operation has no type.
  const direct = operations.filter(({ state }) => state.type && writes(state.type) && !state.via);
  /** @param {Operation} a @param {Operation} b */
  const startsBeforeEnd = (a, b) => a.state.invoked_us < (b.state.responded_us ?? Infinity);
  return direct
    .filter((a) => direct.some((b) => a !== b && startsBeforeEnd(a, b) && startsBeforeEnd(b, a)))
    .map(({ id }) => id);
}

/** Return the one node that a client has asked; "": none. @param {Operation | null} operation */
export const askedNode = (operation) => operation?.received[0]?.node ?? operation?.state.via ?? "";
