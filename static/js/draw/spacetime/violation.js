/**
 * What the space-time diagram says about a violation.
 *
 * @import { Caption } from "../../model/caption_parts.js"
 * @import { Shown } from "../../model/picture_types.js"
 * @import { OperationState, VerdictState } from "../../wire.js"
 */
import { hasText, listed, t, textOr, variantOf, withClientNames } from "../../lib/words.js";
import { CHIP, caption } from "../../model/caption_parts.js";
import { reads } from "../../model/operations.js";
import { pictureOf } from "../../model/picture.js";
import { inOrder } from "../../model/quorums.js";
import { valuesOf } from "../../model/values.js";

/** @param {VerdictState} verdict */
const kindOf = ({ code }) => code.replace(/_(initial|by_read)$/, "");

/** Name a violation in a few words, next to its operation. @param {VerdictState} verdict */
export const violationName = (verdict) =>
  textOr(variantOf(`spacetime.violation.${kindOf(verdict)}`, verdict.facts), t("spacetime.violation"));

/** Name a violation away from its operation. That takes a subject, if the name has none. @param {VerdictState} verdict */
function violationHeadline(verdict) {
  const code = `spacetime.headline.${kindOf(verdict)}`;
  return hasText(code) ? t(code, withClientNames(verdict.facts)) : violationName(verdict);
}

/**
 * Return the operations that prove a violation, starting with the one that commits it. If another had ended before it
 * began, these two are the proof. The others only say where the values came from.
 * @param {OperationState[]} witness
 */
export function proofOf(witness) {
  const [offender] = witness;
  const [earlier] = witness
    .filter(({ responded_us }) => (responded_us ?? Infinity) <= Number(offender?.invoked_us))
    .sort((a, b) => Number(b.responded_us) - Number(a.responded_us));
  return offender && earlier ? [offender, earlier] : witness;
}

/**
 * Return the caption about a violation, as long as it's news; null: the stage's caption says more.
 * @param {Shown} shown @param {boolean} isExplained whether a lesson's text says what's wrong @returns {Caption | null}
 */
export function violationCaption(shown, isExplained = false) {
  const { verdict, clients } = shown.scene;
  const latest = clients.flatMap((client) => (client.latest ? [client.latest] : []));
  const [, offender] = latest.find(([id]) => id === verdict?.witness[0]) ?? [];
  const isNews = offender && latest.every(([, { invoked_us }]) => invoked_us <= Number(offender.responded_us));
  if (verdict?.word !== "violated" || !isNews) return null;

  const inversion = verdict.code === "new_old_inversion" && inversionCaption(shown, verdict);
  if (inversion) return inversion;
  if (isExplained) return null;
  const detail = t(`check.${verdict.code}`, withClientNames(verdict.facts));
  return { headline: [violationHeadline(verdict)], detail, staleRead: null };
}

/**
 * Return the caption of one client that has read a new value, and then an old one; null: the witness is different.
 * @param {Shown} shown @param {VerdictState} verdict
 */
function inversionCaption(shown, verdict) {
  const { timeline, scene, at_us } = shown;
  const [second, first] = verdict.witness.map((id) => timeline.at("operation", id, at_us));
  if (!first || !second || !reads(first.type) || first.client !== second.client) return null;
  const values = [first, second].flatMap((read) => valuesOf(read, pictureOf(shown).toValue));
  if (values.length !== 2) return null;

  const facts = withClientNames(verdict.facts);
  const write = timeline.at("operation", first.write ?? "", second.invoked_us);
  const records = timeline.all("record", second.responded_us ?? at_us).map(([, record]) => record);
  const holders = records.filter((record) => record.write === first.write).map(({ node }) => node);
  const isPartialWrite = write?.outcome === "pending" && holders.length > 0;
  const areMajorities = [first, second].every(({ via, needed }) => !via && needed >= scene.cluster.thresholds.majority);
  const sentences = [
    t(`spacetime.inversion.${areMajorities ? "majority" : "detail"}`),
    isPartialWrite && t("spacetime.inversion.pending", { ...facts, nodes: listed(holders.sort(inOrder)) }),
  ];
  return caption(t("spacetime.inversion", { ...facts, newer: CHIP, value: CHIP }), sentences, values);
}
