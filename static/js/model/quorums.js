/**
 * The quorums of a write and a read, from the timeline: the nodes that acknowledged the write, those that answered the
 * read, and those that did both. Pure.
 *
 * @import { Answer, ClusterState, CoordinationState, OperationState, Version } from "../wire.js"
 * @import { EntityVersion, Timeline } from "./timeline.js"
 *
 * @typedef {object} QuorumRequest an operation as seen by the client or coordinator that contacts the replicas
 * @property {string | null} by the coordinator; null: the client does it itself
 * @property {readonly string[]} asked
 * @property {number} needed
 * @property {number} have how many replicas have answered in this round
 * @property {number} round 0 while a write looks for the newest version
 * @property {readonly Answer[]} answers
 * @property {readonly string[]} [steps] what each round of Paxos was for. The other fields are about one of them
 * @property {readonly Version[]} [ballots] the ballot of each of these rounds
 * @property {Version | null} version what it writes, or what it has read
 * @property {string} outcome as seen by `by`
 * @property {number} ended_us when `by` knew the outcome; Infinity: pending
 * @property {number} timely how many answers it had by then. More may have arrived in the same moment
 * @property {string} code the outcome's reason
 * @property {string} [level] its consistency level
 * @property {readonly string[]} [counted] with a level: the only nodes whose answers can count
 * @property {Record<string, string>} fallbacks the replica that each fallback node fills in for
 *
 * @typedef {[id: string, state: OperationState]} Entry
 *
 * @typedef {"saw" | "missed" | "outranked" | "inversion" | "concurrent" | "newer" | "not_yet_ok" | "other" | "pending"
 *   | "expired" | "unanswered"} Relation
 * @typedef {{ write: Entry, read: Entry, relation: Relation }} Pair a write and a read of the same key
 *
 * @typedef {{ place: string, n: number, w: number, r: number }} LocalOverlap a data center, its copies, and how many
 *   of them a write and a read need
 *
 * @typedef {object} Overlap
 * @property {number} n
 * @property {number} w
 * @property {number} r
 * @property {boolean} promised whether w + r > n guarantees an overlap: the write was acknowledged before the read
 *   started
 * @property {boolean} shifted whether nodes other than the n replicas were contacted
 * @property {LocalOverlap | undefined} local
 * @property {string[]} both
 * @property {string[]} forgot nodes in both quorums whose reply didn't contain the write
 */
import { hasLevels, hasSiblings, merges, protocolOf, uses } from "../lib/protocols.js";
import { effectOf, reads, writes } from "./operations.js";
import { compare } from "./scene.js";

/** How many operations to search for the other half of a pair, and how many pairs to offer. */
const SEARCHED_MAX = 500;
const OFFERED = 12;

/**
 * Return an operation as its coordinator sees it, or as its client does if it has none.
 * @param {Timeline} timeline
 * @param {string} id
 * @param {OperationState} state
 * @param {number} at_us
 * @returns {QuorumRequest}
 */
export function requestOf(timeline, id, state, at_us) {
  // A client that has already tried another node may still get its answer from the first one.
  const by = [replier(state), state.via].find((node) => node && timeline.at("coordination", `${id}@${node}`, at_us));
  const name = `${id}@${by}`;
  const coordination = timeline.at("coordination", name, at_us);
  const versions = coordination ? timeline.versions("coordination", name) : timeline.versions("operation", id);
  const ending = versions.find(({ fields }) => fields && fields.outcome !== "pending");
  const timely = ending?.fields?.answers.length ?? Infinity;
  if (!by || !coordination) {
    const node = replier(state);
    return { ...state, asked: node ? [node] : state.asked, by: null, timely, ended_us: state.responded_us ?? Infinity };
  }

  const ended_us = ending && ending.at_us <= at_us ? ending.at_us : Infinity;
  if (coordination.steps)
    return { ...decisivePaxosRound(state, coordination, versions), by, timely: Infinity, ended_us };

  // A read that writes back counts again, but its replies are what matters.
  const writesBack = reads(state.type) && coordination.round > 1;
  const counted = writesBack ? lastStateInRound(versions, 1)?.counted : coordination.counted;
  return { ...coordination, counted, by, timely, ended_us };
}

/** @param {readonly EntityVersion[]} versions of a coordination @param {number} round @returns {CoordinationState | undefined} */
const lastStateInRound = (versions, round) => versions.findLast(({ fields }) => fields?.round === round)?.fields;

/**
 * Return a transaction as if it had only one round: the read that gave the result, the round that was rejected, or the
 * current one.
 * @param {OperationState} state @param {CoordinationState} coordination @param {readonly EntityVersion[]} versions its history
 */
function decisivePaxosRound(state, coordination, versions) {
  const { steps = [], ballots, outcome, code } = coordination;
  // Rounds count from 1.
  let round = steps.length;
  if (state.outcome === "ok" && reads(effectOf(state).type)) round = steps.lastIndexOf("read") + 1;
  else if (steps.at(-1) === "back_off") round -= 1;

  const stateThen = round < steps.length ? lastStateInRound(versions, round) : null;
  const answers = coordination.answers
    .filter((answer) => answer.round === round)
    .map((answer) => ({ ...answer, round: 1 }));
  return { ...coordination, ...stateThen, steps, ballots, outcome, code, answers, round: 1 };
}

/**
 * Return the node that answered an operation that its client sent to one node, or null. It may be another node, such as
 * the end of a chain.
 * @param {OperationState} state
 */
export function replier({ via, outcome, answers }) {
  const last = via && outcome === "ok" ? answers.at(-1) : undefined;
  return last?.node ?? null;
}

/**
 * Return true if the timeline has the quorums of a pair. A protocol may have none, or keep them to its nodes.
 * @param {Timeline} timeline @param {Pair} pair @param {number} at_us
 */
export function hasQuorums(timeline, { write, read }, at_us) {
  const cluster = timeline.at("cluster", "cluster", at_us);
  const usesQuorums = uses(cluster, "w") && (uses(cluster, "r") || protocolOf(cluster).has_leader);
  if (!usesQuorums && !hasLevels(cluster)) return false;
  return [write, read].every(([id, state]) => isCounted(state, requestOf(timeline, id, state, at_us), cluster));
}

/**
 * Return true if the timeline says how many nodes an operation needs, and which have answered. It doesn't if the client
 * asked a node that reports no coordination, except for a read in a cluster with a leader: one node answers that.
 * A coordinator that answers Unavailable has asked no one.
 * @param {OperationState} state @param {QuorumRequest} request @param {ClusterState | null} cluster
 */
export function isCounted({ type, via }, { by, code }, cluster) {
  return (via === by && code !== "unavailable") || (reads(type) && protocolOf(cluster).has_leader);
}

/**
 * Return true if an answer arrived after the outcome.
 * @param {QuorumRequest} request
 * @param {QuorumRequest["answers"][number]} answer
 */
export function isLate({ answers, timely, ended_us }, answer) {
  return answer.at_us > ended_us || answers.indexOf(answer) >= timely;
}

/**
 * Return the answers that count toward the quorum: acknowledgments in the current round, or replies to a read.
 * @param {QuorumRequest} request @param {Answer["reply_kind"]} reply_kind
 */
export function counted({ answers, round, counted: nodes }, reply_kind) {
  // Replies belong to the read's first round. In the second one, the read writes the result back.
  return answers.filter(
    (answer) =>
      answer.reply_kind === reply_kind &&
      (reply_kind === "value" || answer.round === round) &&
      (nodes?.includes(answer.node) ?? true),
  );
}

/** Return the node whose reply gave a read its value. @param {OperationState} state @param {QuorumRequest} request */
export function winnerOf(state, request) {
  if (state.version === null) return null;
  if (!request.by) return state.winner;
  const { version } = state;
  // A reply beyond the quorum can still have the newest value.
  const replies = counted({ ...request, counted: undefined }, "value");
  return replies.find((answer) => answer.version && compare(answer.version, version) === 0)?.node ?? null;
}

/**
 * Return the pairs that explain an operation, the most useful first. For a read, that's the write it missed, the one it
 * returned, and the newest one acknowledged before it. For a write, it's the reads that could have returned it: those
 * that missed it, then the latest.
 * @param {Timeline} timeline @param {string} id @param {OperationState} state @param {number} at_us @returns {Pair[]}
 */
export function pairs(timeline, id, state, at_us) {
  const cluster = timeline.at("cluster", "cluster", at_us);
  // No single write explains a counter or a set.
  if (merges(cluster)) return [];
  if (state.applied === false) return [];

  // Only earlier writes matter for a read, and many operations may have followed it.
  const until_us = reads(state.type) ? state.invoked_us : at_us;
  const counterparts = timeline
    .operationsBy(until_us, SEARCHED_MAX)
    .filter(([, other]) => other.key === state.key && other.applied !== false)
    .filter(([, other]) => writes(other.type) !== writes(state.type));
  const areVersionsOrdered = !hasSiblings(cluster);
  if (writes(state.type)) {
    return counterparts
      .filter(([, read]) => read.responded_us === null || read.responded_us >= state.invoked_us)
      .map((read) => pair(timeline, [id, state], read, areVersionsOrdered))
      .sort((a, b) => Number(isMissed(b)) - Number(isMissed(a)))
      .slice(0, OFFERED);
  }

  const missedId = timeline.at("stale_read", id, at_us)?.write;
  const writeIds = new Set([missedId, state.write, newestBefore(counterparts, areVersionsOrdered)]);
  return [...writeIds].flatMap((writeId) => {
    const write = writeId && timeline.at("operation", writeId, at_us);
    return write ? pair(timeline, [writeId, write], [id, state], areVersionsOrdered) : [];
  });
}

/**
 * Return the pair with an operation that the user chose, or else the most useful one.
 * @param {Pair[]} candidates the most useful first @param {string} [id]
 */
export function chosenPair(candidates, id) {
  return candidates.find(({ write: [writeId], read: [readId] }) => writeId === id || readId === id) ?? candidates[0];
}

/** Return true if the read should have returned the write. @param {Pair} pair */
export function isMissed({ relation }) {
  return ["missed", "outranked", "inversion", "expired"].includes(relation);
}

/**
 * Return the newest write that was acknowledged when the read began.
 * @param {Entry[]} writes their state at that time
 * @param {boolean} areVersionsOrdered
 * @returns {string | null}
 */
function newestBefore(writes, areVersionsOrdered) {
  let newest = null;
  for (const [id, write] of writes) {
    if (write.outcome !== "ok") continue;
    if (!newest || isLater(write, newest.write, areVersionsOrdered)) newest = { id, write };
  }
  return newest?.id ?? null;
}

/** @param {OperationState} write @param {OperationState} other @param {boolean} areVersionsOrdered */
function isLater(write, other, areVersionsOrdered) {
  if (areVersionsOrdered && write.version && other.version) return compare(write.version, other.version) > 0;
  return (write.responded_us ?? 0) > (other.responded_us ?? 0);
}

/** @param {Timeline} timeline @param {Entry} write @param {Entry} read @param {boolean} areVersionsOrdered @returns {Pair} */
function pair(timeline, write, read, areVersionsOrdered) {
  return { write, read, relation: relation(timeline, write, read, areVersionsOrdered) };
}

/**
 * Return whether a read saw a write, or else why it didn't.
 * @param {Timeline} timeline @param {Entry} write @param {Entry} read @param {boolean} areVersionsOrdered @returns {Relation}
 */
function relation(timeline, [id, write], [readId, read], areVersionsOrdered) {
  if (read.outcome === "pending") return "pending";
  if (read.outcome !== "ok") return "unanswered";
  if (read.write === id || read.siblings.some((sibling) => sibling.write === id)) return "saw";
  const stale = timeline.at("stale_read", readId, Infinity);
  if (stale?.write === id) return stale.reason;
  if (!wasOkBefore(write, read)) return "not_yet_ok";
  if (read.version === null) return "missed";
  if (!areVersionsOrdered || !write.version) return "other";
  const returnedWrite = timeline.at("operation", read.write ?? "", Infinity);
  if (returnedWrite && wasOkBefore(write, returnedWrite)) return "newer";
  if (compare(read.version, write.version) <= 0) return "missed";
  if (!returnedWrite) return "newer";
  return wasOkBefore(returnedWrite, write) ? "outranked" : "concurrent";
}

/**
 * Return true if a write was acknowledged before another operation started.
 * @param {OperationState} write @param {OperationState} other
 */
function wasOkBefore(write, other) {
  return write.outcome === "ok" && write.responded_us !== null && write.responded_us <= other.invoked_us;
}

/**
 * Return the sizes of a pair's quorums, and the nodes that are in both.
 * @param {Timeline} timeline @param {Pair} pair @param {number} at_us @returns {Overlap}
 */
export function overlap(timeline, { write: [writeId, write], read: [readId, read] }, at_us) {
  const writeRequest = requestOf(timeline, writeId, write, at_us);
  const readRequest = requestOf(timeline, readId, read, at_us);
  const atWrite = timeline.at("cluster", "cluster", write.invoked_us);
  const atRead = timeline.at("cluster", "cluster", read.invoked_us);
  const n = Math.max(atWrite?.n ?? 0, atRead?.n ?? 0);
  const nodes = [...new Set([...contactedBy(writeRequest), ...contactedBy(readRequest)])].sort(inOrder);

  const isWriteFirst = wasOkBefore(write, read);
  const repliedWithWrite = (/** @type {string} */ node) => {
    const reply = counted(readRequest, "value").find((answer) => answer.node === node);
    return containsWrite(read, write, writeId, reply?.version ?? null);
  };
  const both = nodes
    .filter((node) => isInQuorum(writeRequest, "ack", node) && isInQuorum(readRequest, "value", node))
    // If the two are concurrent, a node may have replied before it got the write. That's not an overlap.
    .filter((node) => isWriteFirst || repliedWithWrite(node));

  const shifted = nodes.length > n;
  const hasSameDatacenters = JSON.stringify(atWrite?.datacenters) === JSON.stringify(atRead?.datacenters);
  return {
    n,
    // A write that looks for the newest version first needs r replies. A read that writes back needs acknowledgments,
    // too.
    w: writeRequest.round === 0 ? (atWrite?.w ?? writeRequest.needed) : writeRequest.needed,
    r: readRequest.round > 1 && !readRequest.level ? (atRead?.r ?? readRequest.needed) : readRequest.needed,
    promised: isWriteFirst && !shifted,
    shifted,
    local: atRead && hasSameDatacenters ? localOverlap(atRead, writeRequest, readRequest) : undefined,
    both,
    forgot: both.filter((node) => !repliedWithWrite(node)),
  };
}

/** Return the nodes that a request has asked or heard from. Some appear twice. @param {Pick<QuorumRequest, "asked" | "answers">} request */
export const contactedBy = ({ asked, answers }) => [...asked, ...answers.map(({ node }) => node)];

/** Return true if only the replicas in the coordinator's data center count. @param {string} [level] */
export const isLocal = (level) => Boolean(level?.startsWith("LOCAL_"));

/**
 * Return a data center in which the levels of a write and a read have to overlap, even if w + r ≤ n.
 * @param {ClusterState} cluster @param {{ level?: string, by: string | null }[]} requests the write's, and the read's
 * @returns {LocalOverlap | undefined}
 */
export function localOverlap({ datacenters }, ...requests) {
  const sizes = datacenters.map(({ name, n, racks }) => {
    const [w = 0, r = 0] = requests.map(({ level, by }) => {
      const isHere = level === "EACH_QUORUM" || (isLocal(level) && racks.flat().includes(String(by)));
      if (!isHere) return 0;
      return level === "LOCAL_ONE" ? 1 : Math.floor(n / 2) + 1;
    });
    return { place: name, n, w, r };
  });
  return sizes.find(({ n, w, r }) => n > 0 && w > 0 && r > 0 && w + r > n);
}

/**
 * Return true if a reply contained the write, or something newer.
 * @param {OperationState} read @param {OperationState} write @param {string} writeId @param {Version | null} replyVersion
 */
function containsWrite(read, write, writeId, replyVersion) {
  if (!replyVersion || !write.version) return false;
  return compare(replyVersion, write.version) >= 0 || read.siblings.some((sibling) => sibling.write === writeId);
}

/** @param {QuorumRequest} request @param {Answer["reply_kind"]} reply_kind @param {string} node */
function isInQuorum(request, reply_kind, node) {
  const answer = counted(request, reply_kind).find((candidate) => candidate.node === node);
  return answer !== undefined && !isLate(request, answer);
}

/** Sort n2 before n10. @param {string} a @param {string} b */
export function inOrder(a, b) {
  return a.length - b.length || (a < b ? -1 : 1);
}

/**
 * Return true if a node still stores what a read returned, as a record or a hint.
 * @param {Timeline} timeline @param {string} node @param {OperationState} read @param {number} at_us
 */
export function stillHas(timeline, node, { key, write }, at_us) {
  const record = timeline.at("record", `${node}/${key}`, at_us);
  const hints = timeline
    .all("hint", at_us)
    .map(([, hint]) => hint)
    .filter(({ holder }) => holder === node);
  return [record, ...(record?.siblings ?? []), ...hints].some((stored) => stored?.write === write);
}
