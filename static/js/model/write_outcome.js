/**
 * Put into words why a write ended as it did (engine/checks/write_reports.py), and what has become of its value. Pure.
 *
 * @import { OperationState, WriteQuorum, WriteReportState } from "../wire.js"
 * @import { Timeline } from "./timeline.js"
 */

import { hasSiblings, protocolOf, sendsWhole } from "../lib/protocols.js";
import { clientName, joinSentences, listed, t } from "../lib/words.js";
import { holds, signed } from "./operations.js";
import { counted, inOrder, isCounted, isLate, replier, requestOf } from "./quorums.js";
import { highestFirst, ranksAt } from "./ranks.js";
import { versionLabel } from "./values.js";

/** @type {WriteReportState["hindrances"][string][]} in the order in which they're named */
const HINDRANCES = ["down", "frozen", "cut", "silent"];

/**
 * @param {Timeline} timeline
 * @param {string} id
 * @param {OperationState} write
 * @param {number} at_us
 * @returns {string[]} paragraphs
 */
export function explainWrite(timeline, id, write, at_us) {
  if (write.applied === false) return [t("operation.not_applied", { saw: write.found ?? "" })];
  const report = timeline.at("write_report", id, at_us);
  const paragraphs =
    write.outcome === "pending"
      ? [[t("why.write.pending")], describeQuorum(write, quorumSoFar(timeline, id, write, at_us))]
      : [
          [describeOutcome(write, report?.quorum)],
          report ? [...describeQuorum(write, report.quorum), ...describeHindrances(report)] : [],
          describeCopies(timeline, id, write, at_us),
        ];
  return paragraphs.map((sentences) => joinSentences(sentences).trim()).filter(Boolean);
}

/**
 * Return what the stage counts for a write in progress; null: nothing, or the rounds of Paxos.
 * @param {Timeline} timeline @param {string} id @param {OperationState} write @param {number} at_us
 * @returns {WriteQuorum | null}
 */
function quorumSoFar(timeline, id, write, at_us) {
  const request = requestOf(timeline, id, write, at_us);
  if (request.steps || !isCounted(write, request, null)) return null;
  const { have, needed, level = null, round } = request;
  if (round === 0) return { counted: "versions", nodes: [], have, needed, level: null };
  const acks = counted(request, "ack").filter((answer) => !isLate(request, answer));
  return { counted: "acks", nodes: [...new Set(acks.map(({ node }) => node))], have, needed, level };
}

/** @param {OperationState} write @param {WriteQuorum | null} [quorum] */
function describeOutcome(write, quorum) {
  const facts = { client: clientName(write.client), node: replier(write) ?? write.via ?? "" };
  if (write.outcome === "unknown") return t("why.write.unknown", facts);
  if (write.outcome === "fail") return t("why.write.fail", { reason: t(`reason.${write.code}`) });
  if (quorum?.counted === "hint") return t("why.write.hinted", facts);
  if (quorum?.nodes.length) return t("why.write.ok", { nodes: list(quorum.nodes) }, quorum.needed);
  return t("why.write.result_ok", facts);
}

/**
 * Say how many answers a write has if it isn't OK, and what its consistency level needs.
 * @param {OperationState} write @param {WriteQuorum | null} quorum
 */
function describeQuorum({ outcome, type }, quorum) {
  if (!quorum) return [];
  const { nodes, have, needed, level } = quorum;
  const code = quorum.counted === "versions" ? "why.write.versions" : "why.write.acks";
  return [
    outcome !== "ok" && t(code, { nodes: list(nodes), have, needed, type }, nodes.length),
    level && `${level}: ${t(`level.${level}`)}`,
  ];
}

/** Say what kept nodes from answering. @param {WriteReportState} report */
function describeHindrances({ sender, hindrances }) {
  return HINDRANCES.flatMap((kind) => {
    const nodes = Object.keys(hindrances).filter((node) => hindrances[node] === kind);
    return nodes.length ? t(`why.write.${kind}`, { sender: clientName(sender), nodes: list(nodes) }, nodes.length) : [];
  });
}

/**
 * Say which nodes have the write, and what beat it on others.
 * @param {Timeline} timeline
 * @param {string} id
 * @param {OperationState} write
 * @param {number} at_us
 */
function describeCopies(timeline, id, write, at_us) {
  const { key, version } = write;
  const records = timeline
    .all("record", at_us)
    .map(([, record]) => record)
    .filter((record) => record.key === key);
  const holders = new Set(records.filter((record) => holds(record, id, write)).map(({ node }) => node));
  for (const [, hint] of timeline.all("hint", at_us)) if (hint.write === id) holders.add(hint.holder);
  const cluster = timeline.at("cluster", "cluster", at_us);
  const facts = { nodes: list([...holders]), value: signed(write) ?? "" };
  // If clients send whole values, no node ever has "+plum".
  const isIncluded = sendsWhole(cluster) && holders.size > 0;
  const whoHasIt = isIncluded ? t("why.write.included", facts) : t("why.write.stored", facts, holders.size);
  const rankOf = ranksAt(timeline, at_us, key);
  const [newest] = highestFirst(records, rankOf);
  const rank = version && rankOf(version);
  if (!newest || !rank || newest.write === id || rankOf(newest.version) <= rank) return [whoHasIt];
  // Counters don't order version vectors, or the writes of two leaders.
  const areOrdered = protocolOf(cluster).has_leader ? newest.version.writer === version.writer : !hasSiblings(cluster);
  if (!areOrdered) return [whoHasIt];

  const nodes = list(records.filter(({ write }) => write === newest.write).map(({ node }) => node));
  const label = versionLabel(newest.version, cluster);
  return [whoHasIt, t("why.write.replaced", { nodes, value: newest.value, version: label })];
}

/** @param {readonly string[]} nodes */
export const list = (nodes) => listed(nodes.toSorted(inOrder));
