/**
 * What captions say about transfers: data that has moved, copies that are dropped, and read repairs.
 *
 * @import { NoteState } from "../wire.js"
 * @import { Caption } from "./caption_parts.js"
 * @import { Picture, TransferView } from "./picture_types.js"
 */
import { t } from "../lib/words.js";
import { aboutNodes, CHIP, caption } from "./caption_parts.js";

/** How many sources a detail has room to name. */
const SOURCES_MAX = 2;

/** @param {TransferView[]} transfers */
const targetsOf = (transfers) => [...new Set(transfers.map(({ target }) => target))];

/** Return the transfers with a cause: those of the key on the stage, or else all. @param {Picture} picture @param {string} cause */
function transfersOf({ transfers }, cause) {
  const all = transfers.filter((transfer) => transfer.cause === cause);
  const ofKey = all.filter(({ values, before }) => values.length || before.length);
  return ofKey.length ? { scope: "key", transfers: ofKey } : { scope: "others", transfers: all };
}

/** Say what has become of the data since the replicas changed. @param {Picture} picture @returns {Caption} */
export function rebalancingCaption(picture) {
  const { key } = picture;
  const [moves, drops] = ["move", "drop"].map((cause) => transfersOf(picture, cause));
  const latest = moves.transfers.filter(
    (move) => move === moves.transfers.findLast(({ target }) => target === move.target),
  );
  const values = latest.at(-1)?.values ?? [];
  const isOneValue =
    values.length === 1 && latest.every(({ isKept, writes }) => isKept && writes[0] === latest[0].writes[0]);
  const moved = aboutNodes(isOneValue ? "caption.moved" : "caption.moved_data", targetsOf(latest), { value: CHIP });
  const sources = latest.length > SOURCES_MAX ? [] : latest.filter(({ hasArrow }) => hasArrow);
  const got = sources.map(({ target, source }) => t("caption.round.got", { node: target, source }));
  if (moved) return caption(moved, [...got, aboutDrops(picture) || t("caption.moved.why")], isOneValue ? values : []);

  const dropped = targetsOf(drops.transfers);
  const headline = aboutNodes(`caption.dropped.${drops.scope}`, dropped);
  return caption(headline, [aboutNodes(`caption.dropped.why_${drops.scope}`, dropped, { key })]);
}

/** Say which nodes have dropped a copy, and why; "": none. @param {Picture} picture */
export function aboutDrops(picture) {
  const { scope, transfers } = transfersOf(picture, "drop");
  return aboutNodes(`caption.drops.${scope}`, targetsOf(transfers));
}

/** Name the key's other hints that have arrived, since a note only has one. @param {Picture} picture @param {NoteState} note */
export function aboutOtherHints({ transfers, key }, { code, facts }) {
  if (code !== "hint_delivered") return [];
  return transfers
    .filter(({ cause, values, target }) => cause === "hint" && values.length && target !== facts.target)
    .slice(-SOURCES_MAX)
    .map(({ source, target }) => t("note.hint_delivered", { node: source, target, key }));
}

/** Return the nodes that have stored a read's repair. @param {Picture} picture @param {string} read its ID */
export const repairedBy = ({ transfers }, read) => targetsOf(transfers.filter(({ operation }) => operation === read));
