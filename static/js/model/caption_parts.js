/**
 * The phrases that all captions share (caption.js).
 *
 * @import { Facts } from "../lib/words.js"
 * @import { NodeCard, Picture } from "./picture_types.js"
 * @import { Value } from "./values.js"
 *
 * @typedef {object} Caption
 * @property {(string | Value)[]} headline
 * @property {string} detail
 * @property {string | null} staleRead the stale read that it describes
 * @property {boolean} [isSituation] whether it sums up many requests (situation.js)
 */
import { hasSiblings } from "../lib/protocols.js";
import { joinSentences, listed, t } from "../lib/words.js";
import { TOMBSTONE } from "./operations.js";
import { inOrder } from "./quorums.js";
import { valuesText } from "./values.js";

/** The most nodes or pairs to name. */
export const NAMED_MAX = 5;
/** Marks the place of a value in a headline. Its character is private, so no translation has it. */
export const CHIP = "\ue000";

/**
 * Make a caption, with the values in the places of the headline's CHIPs.
 * @param {string} headline with a CHIP for each value
 * @param {unknown[]} sentences of the detail. Only texts count
 * @param {readonly Value[]} [values]
 * @returns {Caption}
 */
export function caption(headline, sentences = [], values = []) {
  const parts = headline.split(CHIP).flatMap((text, i) => {
    const valueBefore = values[i - 1];
    return valueBefore ? [valueBefore, text] : [text];
  });
  return { headline: parts, detail: joinSentences(sentences), staleRead: null };
}

/**
 * Name some nodes, or count them if they're many.
 * @param {readonly string[]} ids @param {unknown} [subject] of the sentence. That node is called "itself"
 */
export function nodeNames(ids, subject) {
  if (ids.length > NAMED_MAX) return t("caption.nodes", {}, ids.length);
  const others = ids.filter((id) => id !== subject).sort(inOrder);
  if (others.length === ids.length) return listed(others);
  return listed([...others, t(others.length ? "caption.also_itself" : "caption.itself")]);
}

/** Say something about some nodes; "": there are none. @param {string} code @param {readonly string[]} ids */
export function aboutNodes(code, ids, /** @type {Facts} */ facts = {}) {
  return ids.length ? t(code, { ...facts, nodes: nodeNames(ids, facts.subject) }, ids.length) : "";
}

/** @param {NodeCard[]} nodes @param {(node: NodeCard) => unknown} matches */
export const idsWhere = (nodes, matches) => nodes.filter(matches).map(({ id }) => id);
/** @param {NodeCard} node */
export const isDown = ({ state }) => state.status === "down";
/** @param {NodeCard} node */
export const isRunning = ({ state }) => !["down", "frozen"].includes(state.status);
/** @param {NodeCard} node */
export const lacksNews = ({ standing }) => standing === "behind" || standing === "differs";
/** @param {NodeCard} node */
export const hasData = ({ values, otherKeys }) => values.length > 0 || Boolean(otherKeys);
/** @param {NodeCard[]} nodes */
export const whoIsDown = (nodes) => aboutNodes("caption.down", idsWhere(nodes, isDown));
/** Name a value and its version within a sentence. @param {Value} value */
export const valueName = (value) =>
  valuesText([value.text === TOMBSTONE ? { ...value, text: t("caption.tombstone") } : value]);
/** @param {Value} value */
export const nameWithoutVersion = (value) => valueName({ ...value, version: "" });

/** Return the most siblings that one of some nodes has, and the nodes that have those; null: none has any. @param {NodeCard[]} nodes */
export function siblingsOn(nodes) {
  const [most] = nodes.toSorted((a, b) => b.values.length - a.values.length);
  if (!most || most.values.length < 2) return null;
  const hasThem = (/** @type {NodeCard} */ { values }) => valuesText(values) === valuesText(most.values);
  return { count: most.values.length, nodes: idsWhere(nodes, hasThem) };
}

/** Say which replicas are behind, or have purged their tombstone, and which other nodes have an old copy. @param {Picture} picture */
export function whoIsBehind({ nodes, cluster, hasKeys, key, tie, missing }) {
  const behind = idsWhere(nodes, ({ standing }) => standing === "behind");
  const purgers = idsWhere(nodes, ({ standing }) => standing === "purged");
  const replicas = nodes.filter(({ isReplica }) => isReplica);
  const distinctValues = new Set(replicas.map(({ values }) => valuesText(values)));
  // Counters and sets can have the same value, but different changes.
  const areDifferent = distinctValues.size > 1 || replicas.some(lacksNews);

  let sentence;
  if (purgers.length) sentence = aboutNodes("caption.have_purged", purgers);
  // Replicas that agree are no good news if they all lack an OK write.
  else if (missing && !areDifferent)
    sentence = t(`caption.missing.${missing.is_hinted ? "hinted" : "lost"}`, { value: missing.value });
  // Concurrent versions have no order, so no one can tell from them which node is behind.
  else if (hasSiblings(cluster)) sentence = t(areDifferent ? "caption.differ" : "caption.agree");
  else sentence = aboutNodes("caption.behind", behind) || t("caption.behind.zero");

  const withOldCopy = idsWhere(nodes, ({ standing, values }) => standing === "aside" && values.length);
  sentence = joinSentences([sentence, aboutNodes("caption.old_copy", withOldCopy)]);
  return hasKeys ? t("caption.for_key", { key, sentence }) : joinSentences([sentence, tie && aboutTie(tie)]);
}

/** Say which of two values with the same version wins, and why. @param {NonNullable<Picture["tie"]>} tie */
export function aboutTie({ winner, loser, rule, writer }) {
  return t(`caption.tie.${rule}`, { winner: nameWithoutVersion(winner), loser: nameWithoutVersion(loser), writer });
}

/** @param {Picture} picture @param {string[]} codes */
export const notesWith = ({ notes }, ...codes) => notes.filter(({ code }) => codes.includes(code));
