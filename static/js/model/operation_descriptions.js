/**
 * Describe an operation in detail, for the history and the inspector.
 *
 * @import { Answer, ClusterState, OperationState } from "../wire.js"
 * @import { QuorumRequest } from "./quorums.js"
 */
import { clientName, dataText, hasText, listed, milliseconds, t } from "../lib/words.js";
import { foundBy, writerOf } from "./descriptions.js";
import { reads, typeOf, writes } from "./operations.js";
import { needsQuotes, quoted, versionLabel } from "./values.js";

/**
 * Say how many replicas have answered, and how many are needed.
 * @param {OperationState} state @param {QuorumRequest} request
 */
export function countText({ type }, { outcome, round, have, needed, level, steps }) {
  if (steps) return steps.map((step) => t(`card.step.${step}`)).join(" → ");
  return t(`operation.${answersOfRound(type, round)}`, {
    have: outcome === "ok" && !level ? needed : Math.min(have, needed),
    needed,
  });
}

/**
 * Name the answers that a round collects. A write may read in round 0, and a read may write back in round 2.
 * @param {OperationState["type"]} type @param {number} round
 */
function answersOfRound(type, round) {
  if (!writes(type)) return round > 1 ? "written_back" : "replies";
  if (round > 0) return "acks";
  return typeOf(type).compares ? "replies" : "versions";
}

/** Name the level, the coordinator, and how many attempts the operation took. @param {OperationState} state */
export function routeText({ via, attempt, level, code }) {
  // If no node took the operation, `via` is only the last one that was asked.
  const wasTaken = via && !["no_leader", "all_refused"].includes(code);
  const parts = [
    level,
    wasTaken && t("operation.via", { node: via }),
    attempt > 1 && t("operation.attempt", { attempt }),
  ];
  return parts.filter(Boolean).join(" · ");
}

/**
 * Say what the outcome means.
 * @param {OperationState} state @param {QuorumRequest} request @param {string | null} winner @param {number} copies
 * @param {ClusterState} cluster
 */
export function meaningText(state, request, winner, copies, cluster) {
  const { type, outcome } = state;
  if (request.code === "unavailable") return "";
  if (isUnsent(state, request)) return t("operation.unsent", { type });
  if (state.applied === false) return t("operation.not_applied", { saw: state.found ?? "" });
  if (state.applied && request.steps) return t("operation.applied_paxos", { messages: 2 * request.asked.length + 2 });
  if (outcome === "pending" && request.round === 0) return t("operation.asks_first", { type });
  if (reads(type)) {
    if (outcome === "ok") return readResultText(state, winner, cluster);
    return outcome === "fail" ? t("operation.read_failed") : "";
  }
  if (outcome === "unknown") return t("operation.copies_unknown", {}, copies);
  return outcome === "fail" && !request.steps ? t("operation.copies", {}, copies) : "";
}

/**
 * Return true if a client's write failed before it sent the value to any node.
 * @param {OperationState} state @param {QuorumRequest} request
 */
function isUnsent({ outcome }, { by, round }) {
  return outcome === "fail" && round === 0 && by === null;
}

/** Explain the outcome. Obvious ones have no text. @param {OperationState} state @param {QuorumRequest} request */
export function outcomeExplanation(state, request) {
  const kind = writes(state.type) && !isUnsent(state, request) ? "write" : "read";
  const code = [`outcome.${state.code}_${kind}`, `outcome.${state.code}`].find(hasText);
  return code ? t(code) : "";
}

/** @param {OperationState} state @param {string | null} winner @param {ClusterState} cluster */
function readResultText(state, winner, cluster) {
  const { value, version, siblings } = state;
  if (siblings.length > 1) return t("operation.got_siblings", { value: foundBy(state) }, siblings.length);
  if (version === null) return t("operation.got_nothing");
  if (state.parts) return t("operation.got_merged", { value: value ?? "", parts: listed(state.parts.map(partText)) });
  const read = { text: value ?? "", version: versionLabel(version, cluster) };
  const text = needsQuotes(read) ? quoted(read.text) : read.text;
  return t("operation.got", { value: text, version: read.version, winner: winner ?? "" });
}

/** @param {NonNullable<OperationState["parts"]>[number]} part of a counter or a set */
const partText = (part) => t("operation.part", { part: dataText(part.value), writer: clientName(writerOf(part)) });

/**
 * @param {OperationState} state
 * @param {number | null} messages
 * @param {number | null} trips
 * @param {boolean} isLed whether the cluster has a leader, which sends writes in its log
 */
export function costText(state, messages, trips, isLed) {
  const parts = [];
  if (messages !== null)
    parts.push(t(isLed && writes(state.type) ? "cost.messages_led" : "cost.messages", {}, messages));
  if (trips !== null) parts.push(t("cost.trips", {}, trips));
  if (state.responded_us !== null) parts.push(`${milliseconds(state.responded_us - state.invoked_us)} ms`);
  return parts.join(" · ");
}

/** Return what follows a node's name to show its answer: a version, or a symbol. @param {Answer | undefined} answer @param {ClusterState} cluster */
export function answerSign(answer, cluster) {
  if (!answer) return "";
  if (answer.reply_kind !== "value") return { ack: " ✓", stale: " !", refused: " ×" }[answer.reply_kind];
  if (!answer.version) return " –";
  const version = versionLabel(answer.version, cluster);
  // Without the colon, a sum would look like a part of the node's name.
  return version ? ` ${version}` : `: ${answer.value}`;
}

/** @param {string} node @param {Answer | undefined} answer @param {ClusterState} cluster */
export function answerText(node, answer, cluster) {
  const isEmpty = answer?.reply_kind === "value" && !answer.version;
  const kind = isEmpty ? "empty" : (answer?.reply_kind ?? "none");
  return t(`operation.answer.${kind}`, {
    node,
    version: answer?.version ? versionLabel(answer.version, cluster) || String(answer.value) : "",
  });
}
