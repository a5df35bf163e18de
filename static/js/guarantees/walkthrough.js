/**
 * The sentences in which the server tells a short run (webapp/guarantees/walkthrough.py).
 *
 * @import { Sentence } from "../wire.js"
 */
import { clientName, listed, t, textOr, withClientNames } from "../lib/words.js";
import { inOrder } from "../model/quorums.js";

/** Longer lists of nodes are only counted. */
const NAMED_MAX = 5;

/** @param {Sentence} sentence */
export function sentenceText({ code, facts, nodes }) {
  const sorted = nodes.toSorted(inOrder);
  const named = nodes.length > NAMED_MAX ? t("walkthrough.nodes", {}, nodes.length) : listed(sorted.map(clientName));
  const count = facts.count ?? facts.records;
  const type = textOr(`message.${facts.type}`, String(facts.type));
  const allFacts = { nodes: named, ...withClientNames(facts), type, reason: t(`reason.${facts.code}`) };
  return t(code, allFacts, typeof count === "number" ? count : undefined);
}
