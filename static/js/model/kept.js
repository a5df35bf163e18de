/**
 * Writes that have lost: a node got one, and kept what it had. Its acknowledgment reports that (`Kept` in the engine).
 *
 * @import { Kept } from "../wire.js"
 * @import { KeptView, Operation, Picture, Shown } from "./picture_types.js"
 * @import { LogLine } from "./timeline.js"
 */
import { hasSiblings, merges } from "../lib/protocols.js";
import { t } from "../lib/words.js";
import { aboutNodes, CHIP, caption, valueName } from "./caption_parts.js";
import { isRushing, writesIn } from "./scene.js";
import { shortName } from "./values.js";

/** The notes of commands that make a node handle a message in the same moment. */
const DELIVERIES = new Set(["delivered_by_hand", "node_thawed"]);

/** Return the values that a node has kept. @param {Kept} kept @param {Picture["toValue"]} toValue */
export const winnersOf = ({ winners }, toValue) =>
  winners.map(({ value, version }) => toValue(value, version, winners.length > 1));

/**
 * Return the nodes that have kept their record of the key since the event in focus began, and still have it.
 * @param {Shown} shown @param {{ operation: Operation | null, line: LogLine | null }} focus
 * @param {Picture["toValue"]} toValue @returns {KeptView[]}
 */
export function keptAt(shown, { operation, line }, toValue) {
  const { timeline, scene } = shown;
  const since_us = operation?.state.invoked_us ?? (line && line.at_us + (DELIVERIES.has(line.note.code) ? 0 : 1));
  if (since_us === null || isRushing(shown)) return [];

  /** @type {Map<string, KeptView>} */
  const byNode = new Map();
  for (const { from_us, versions } of timeline.flightsBetween(since_us, scene.at_us)) {
    /** @type {import("../wire.js").MessageState} */
    const { kept, source: node, operation: asking } = versions[0].fields;
    if (!kept?.loser || kept.key !== scene.key || from_us < since_us) continue;
    const record = scene.nodes.find(({ id }) => id === node)?.record;
    if (!record || !kept.winners.every(({ write }) => writesIn(record).includes(write))) continue;
    const view = {
      node,
      winners: winnersOf(kept, toValue),
      loser: toValue(kept.loser.value, kept.loser.version),
      operations: [asking, ...kept.winners.map(({ write }) => write)],
    };
    // If both look the same, “plum beats plum” would explain nothing.
    const { version, older } = rivalNames(view);
    if (version !== older) byNode.set(node, view);
  }
  return [...byNode.values()];
}

/** Return the short names of the winner and the loser, such as v2 and v1. @param {KeptView} kept */
export const rivalNames = ({ winners, loser }) => ({
  version: shortName(winners, [loser]),
  older: shortName([loser], winners),
});

/**
 * Return the nodes that have done the same as the last of some, and the facts for a text about them.
 * @param {Picture} picture @param {KeptView[]} kept there must be one
 */
function lastCase({ cluster }, kept) {
  const last = kept[kept.length - 1];
  const namesOf = (/** @type {KeptView} */ { winners, loser }) => [loser, ...winners].map(valueName).join();
  const nodes = kept.filter((other) => namesOf(other) === namesOf(last)).map(({ node }) => node);
  let rule = "ordered";
  if (hasSiblings(cluster) || merges(cluster)) rule = merges(cluster) ? "merged" : "vectors";
  return { nodes, rule, winners: last.winners, facts: { ...rivalNames(last), late: valueName(last.loser) } };
}

/** Say which nodes have kept their value although an operation brought another, or kept the one that it wrote; "": none. @param {Picture} picture @param {Operation} operation */
export function aboutKept(picture, { id }) {
  const kept = picture.kept.filter(({ operations }) => operations.includes(id));
  if (!kept.length) return "";
  const { nodes, rule, facts } = lastCase(picture, kept);
  return aboutNodes(`caption.kept.${rule}`, nodes, facts);
}

/** Return the caption of a write that has arrived too late; null: there's none. @param {Picture} picture */
export function keptCaption(picture) {
  if (!picture.kept.length) return null;
  const { nodes, rule, winners, facts } = lastCase(picture, picture.kept);
  const isNamed = rule !== "merged" && winners.length === 1;
  const headline = aboutNodes(isNamed ? "caption.keeps" : "caption.keeps_own", nodes, { value: CHIP });
  return caption(headline, [t(`caption.keeps.why.${rule}`, facts), t("caption.keeps.acknowledged")], winners);
}
