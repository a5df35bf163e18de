/**
 * Describe an operation in detail, for the history and the inspector.
 *
 * @import { Answer, ClusterState, OperationState } from "../wire.js"
 * @import { QuorumRequest } from "./quorums.js"
 */
import { hasText, milliseconds, t } from "../lib/words.js";
import { foundBy, partsText } from "./descriptions.js";
import { reads, typeOf, writes } from "./operations.js";
import { versionLabel } from "./values.js";

/**
 * Say how many replicas have answered, and how many are needed.
 * @param {OperationState} state @param {QuorumRequest} request
 */
export function countText({ type }, { outcome, round, have, needed, level, steps }) {
  if (steps) return steps.map((step) => t(`card.step.${step}`)).join(" → ");
  const asked = typeOf(type).compares ? "replies" : "versions";
  const phase = writes(type) ? (round === 0 ? asked : "acks") : round > 1 ? "written_back" : "replies";
  return t(`operation.${phase}`, {
    have: outcome === "ok" && !level ? needed : Math.min(have, needed),
    needed,
  });
}

/** Name the level, the coordinator, and how many attempts the operation took. @param {OperationState} state */
export function routeText({ via, attempt, level }) {
  const parts = [level, via && t("operation.via", { node: via }), attempt > 1 && t("operation.attempt", { attempt })];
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
  if (outcome === "fail" && request.steps && writes(type)) return "";
  if (outcome === "ok" && reads(type)) return found(state, winner, cluster);
  if (outcome === "fail" && reads(type)) return t("operation.read_failed");
  if (reads(type) || (outcome !== "fail" && outcome !== "unknown")) return "";
  return t(outcome === "fail" ? "operation.copies" : "operation.copies_unknown", {}, copies);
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
function found(state, winner, cluster) {
  const { value, version, siblings } = state;
  if (siblings.length > 1) return t("operation.got_siblings", { value: foundBy(state) }, siblings.length);
  if (version === null) return t("operation.got_nothing");
  if (state.parts) return t("operation.got_merged", { value: value ?? "", parts: partsText(state.parts) });
  return t("operation.got", { value: value ?? "", version: versionLabel(version, cluster), winner: winner ?? "" });
}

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

/** @param {Answer | undefined} answer @param {ClusterState} cluster */
export function answerSign(answer, cluster) {
  if (!answer) return "";
  if (answer.reply_kind === "value")
    return answer.version ? ` ${versionLabel(answer.version, cluster) || answer.value}` : " –";
  return { ack: " ✓", stale: " !", refused: " ×" }[answer.reply_kind];
}

/** @param {string} node @param {Answer | undefined} answer @param {ClusterState} cluster */
export function answerText(node, answer, cluster) {
  const reply_kind = !answer ? "none" : answer.reply_kind === "value" && !answer.version ? "empty" : answer.reply_kind;
  return t(`operation.answer.${reply_kind}`, {
    node,
    version: answer?.version ? versionLabel(answer.version, cluster) || String(answer.value) : "",
  });
}
