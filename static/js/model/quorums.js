/**
 * The quorum of an operation, from the timeline: which nodes it has asked, and whose answers count. Also the writes and
 * reads that the engine has compared it with. Pure.
 *
 * @import { Answer, ClusterState, ComparedWrite, CoordinationState, OperationState, Version } from "../wire.js"
 * @import { EntityVersion, Timeline } from "./timeline.js"
 *
 * @typedef {object} QuorumRequest an operation as seen by the client or coordinator that contacts the replicas
 * @property {string | null} by the coordinator; null: the client does it itself
 * @property {readonly string[]} asked
 * @property {number} needed
 * @property {number} have how many replicas have answered in this round
 * @property {number} round 0 while a write asks for versions
 * @property {readonly Answer[]} answers
 * @property {readonly string[]} [steps] what each round of Paxos was for. The other fields are about one of them
 * @property {readonly Version[]} [ballots] the ballot of each of these rounds
 * @property {Version | null} version what it writes, or what it has read
 * @property {string} outcome as seen by `by`
 * @property {number} ended_us when `by` knew the outcome; Infinity: pending
 * @property {number} timely how many answers it had by then. More may have arrived in the same moment
 * @property {string} code the outcome's reason
 * @property {CoordinationState["level"]} [level] its consistency level
 * @property {readonly string[]} [counted] with a level: the only nodes whose answers can count
 * @property {Record<string, string>} fallbacks the replica that each fallback node fills in for
 *
 * @typedef {[id: string, state: OperationState]} Entry
 *
 * @typedef {Omit<ComparedWrite, "write"> & { write: Entry, read: Entry }} Pair a write and a read of the same key, and
 *   what the engine reports about them
 */
import { protocolOf } from "../lib/protocols.js";
import { effectOf, reads } from "./operations.js";
import { isSameVersion } from "./ranks.js";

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
 * Return true if the timeline says how many nodes an operation needs, and which have answered. It doesn't if the client
 * asked a node that reports no coordination, except for a read in a cluster with a leader: one node answers that.
 * A coordinator that answers Unavailable has asked no one.
 * @param {OperationState} state @param {QuorumRequest} request @param {ClusterState | null} cluster
 */
export function isCounted({ type, via }, { by, code }, cluster) {
  return (via === by && !code.endsWith("unavailable")) || (reads(type) && protocolOf(cluster).has_leader);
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
  // A reply beyond the quorum can still have the highest version.
  const replies = counted({ ...request, counted: undefined }, "value");
  return replies.find((answer) => isSameVersion(answer.version, version))?.node ?? null;
}

/**
 * Return the pairs that explain an operation, the most useful first. For a read, that's the write it missed, the one it
 * returned, and the newest one acknowledged before it. For a write, it's the reads that could have returned it: those
 * that missed it, then the latest.
 * @param {Timeline} timeline @param {string} id @param {OperationState} state @param {number} at_us @returns {Pair[]}
 */
export function pairs(timeline, id, state, at_us) {
  /** @param {Entry} read @returns {Pair[]} */
  const pairsOf = (read) =>
    (timeline.at("read_report", read[0], at_us)?.writes ?? []).flatMap((compared) => {
      const write = timeline.at("operation", compared.write, at_us);
      return write ? { ...compared, write: [compared.write, write], read } : [];
    });

  // The other relations say nothing about why a read returned its value.
  if (reads(state.type))
    return pairsOf([id, state]).filter(({ relation }) => !["not_yet_ok", "newer"].includes(relation));
  return timeline
    .operationsBy(at_us, SEARCHED_MAX)
    .filter(([, other]) => reads(other.type))
    .flatMap(pairsOf)
    .filter(({ write: [writeId] }) => writeId === id)
    .sort((a, b) => Number(isMissed(b)) - Number(isMissed(a)))
    .slice(0, OFFERED);
}

/**
 * Return the pair with an operation that the user chose, or else the most useful one.
 * @param {Pair[]} candidates the most useful first @param {string} [id]
 */
export function chosenPair(candidates, id) {
  return candidates.find(({ write: [writeId], read: [readId] }) => writeId === id || readId === id) ?? candidates[0];
}

/** Return true if the read should have returned the write. @param {Pick<Pair, "relation">} pair */
export function isMissed({ relation }) {
  return ["missed", "outranked", "inversion", "expired"].includes(relation);
}

/** Return true if only the replicas in the coordinator's data center count. @param {string} [level] */
export const isLocal = (level) => Boolean(level?.startsWith("LOCAL_"));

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
