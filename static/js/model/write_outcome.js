/**
 * Explain why a write ended as it did, and what has become of its value. Pure.
 *
 * @import { OperationState } from "../wire.js"
 * @import { QuorumRequest } from "./quorums.js"
 * @import { Timeline } from "./timeline.js"
 */

import { hasSiblings, protocolOf } from "../lib/protocols.js";
import { clientName, joinSentences, listed, t } from "../lib/words.js";
import { holds, signed } from "./operations.js";
import { contactedBy, counted, inOrder, replier, requestOf } from "./quorums.js";
import { compare } from "./scene.js";
import { versionLabel } from "./values.js";

/**
 * @param {Timeline} timeline
 * @param {string} id
 * @param {OperationState} write
 * @param {number} at_us
 * @returns {string[]} paragraphs
 */
export function explainWrite(timeline, id, write, at_us) {
  const request = requestOf(timeline, id, write, at_us);
  const { outcome, client, via } = write;
  const { needed, have, steps, level, round } = request;
  if (write.applied === false) return [t("operation.not_applied", { saw: write.found ?? "" })];
  const timely = counted(request, "ack").filter((answer) => answer.at_us <= request.ended_us);
  const acks = [...new Set(timely.map(({ node }) => node))];
  const facts = { client: clientName(client), node: replier(write) ?? via ?? "", nodes: list(acks), needed, have };
  // Without a coordinator that began the write, there are no replicas to count.
  const hasQuorum = via === request.by && request.code !== "unavailable" && (!steps || outcome === "ok");

  let result;
  if (outcome === "pending") result = t("why.write.pending");
  else if (outcome === "unknown") result = t("why.write.unknown", facts);
  else if (outcome === "fail") result = t("why.write.fail", { reason: t(`reason.${write.code}`) });
  else if (hasQuorum && acks.length) result = t("why.write.ok", facts, needed);
  else if (hasQuorum && level === "ANY") result = t("why.write.hinted", facts, needed);
  else result = t("why.write.result_ok", facts, needed);

  const reasons = [];
  if (hasQuorum && outcome !== "ok")
    reasons.push(t(round === 0 ? "why.write.versions" : "why.write.acks", { ...facts, type: write.type }, acks.length));
  if (hasQuorum && level && round > 0) reasons.push(`${level}: ${t(`level.${level}`)}`);
  if (outcome !== "pending" && !steps) reasons.push(...obstacles(timeline, write, request));

  const copies = outcome === "pending" ? [] : describeCopies(timeline, id, write, at_us);
  return [result, joinSentences(reasons).trim(), joinSentences(copies).trim()].filter(Boolean);
}

/**
 * Say what kept nodes from answering.
 * @param {Timeline} timeline
 * @param {OperationState} write
 * @param {QuorumRequest} quorum
 */
function obstacles(timeline, write, quorum) {
  const ended_us = write.responded_us ?? Infinity;
  // If the client heard nothing, the trouble is between it and the nodes that it asked.
  const request = write.outcome === "unknown" ? { ...write, by: null, timely: Infinity, ended_us } : quorum;
  const at_us = Math.min(request.ended_us, ended_us);
  const sender = request.by ?? write.client;
  const answers = request.answers.filter((answer) => answer.round === request.round && answer.at_us <= at_us);

  const obstacleOf = (/** @type {string} */ node) => {
    const lastAnswer = answers.findLast((answer) => answer.node === node);
    if (lastAnswer && lastAnswer.reply_kind !== "refused") return "";
    const fault =
      faultAt(timeline, sender, node, lastAnswer?.at_us ?? at_us) || faultAt(timeline, sender, node, write.invoked_us);
    if (fault) return fault;
    return !lastAnswer && write.code === "timeout" ? "silent" : "";
  };
  const asked = [...new Set(contactedBy(request))];
  return ["down", "frozen", "cut", "silent"].flatMap((kind) => {
    const nodes = asked.filter((node) => obstacleOf(node) === kind);
    return nodes.length ? t(`why.write.${kind}`, { sender: clientName(sender), nodes: list(nodes) }, nodes.length) : [];
  });
}

/**
 * Return why a node can't answer a sender at a moment; "": it can.
 * @param {Timeline} timeline @param {string} sender @param {string} node @param {number} at_us
 */
function faultAt(timeline, sender, node, at_us) {
  const status = timeline.at("node", node, at_us)?.status;
  if (status === "down" || status === "frozen") return status;
  const links = [`${sender}>${node}`, `${node}>${sender}`];
  return links.some((link) => timeline.at("link", link, at_us)?.cut) ? "cut" : "";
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
  const whoHasIt = t("why.write.stored", { nodes: list([...holders]), value: signed(write) ?? "" }, holders.size);
  const [newest] = records.sort((a, b) => compare(b.version, a.version));
  if (!newest || !version || newest.write === id || compare(newest.version, version) <= 0) return [whoHasIt];
  // Counters don't order version vectors, or the writes of two leaders.
  const cluster = timeline.at("cluster", "cluster", at_us);
  const areOrdered = protocolOf(cluster).has_leader ? newest.version.writer === version.writer : !hasSiblings(cluster);
  if (!areOrdered) return [whoHasIt];

  const nodes = list(records.filter(({ write }) => write === newest.write).map(({ node }) => node));
  const label = versionLabel(newest.version, cluster);
  return [whoHasIt, t("why.write.replaced", { nodes, value: newest.value, version: label })];
}

/** @param {string[]} nodes */
export const list = (nodes) => listed(nodes.toSorted(inOrder));
