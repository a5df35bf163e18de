/**
 * A picture in sentences, for screen readers.
 *
 * @import { NodeCard, Operation, Picture } from "./picture_types.js"
 */
import { joinSentences, listed, t } from "../lib/words.js";
import { outcomeName, what } from "./descriptions.js";
import { reads } from "./operations.js";
import { valuesText } from "./values.js";

/** Say what each client did last, then what the nodes store, and which lead or aren't up. @param {Picture} picture */
export function clusterText({ nodes, clients }) {
  const stored = (/** @type {NodeCard} */ { values }) => (values.length ? valuesText(values) : "");
  const contents = [...new Set(nodes.map(stored))].map((values) => {
    const ids = nodes.filter((node) => stored(node) === values).map(({ id }) => id);
    return t(values ? "cluster_text.have" : "cluster_text.empty", { nodes: listed(ids), values }, ids.length);
  });
  const leaders = nodes.map(({ id, isLeader }) => isLeader && t("cluster_text.leader", { node: id }));
  const statuses = nodes.map(({ id, state }) => state.status !== "up" && t(`node.tip.${state.status}`, { node: id }));
  const results = clients.map(({ operation }) => operation && resultText(operation));
  return joinSentences([...results, ...contents, ...leaders, ...statuses]);
}

/** @param {Operation} operation */
function resultText({ state, outcome, values }) {
  const facts = { operation: what(state), outcome: outcomeName(outcome, state), values: valuesText(values) };
  return t(reads(state.type) && values.length ? "cluster_text.found" : "cluster_text.outcome", facts);
}
