/**
 * What the space-time diagram says about a violation.
 *
 * @import { Caption } from "../../model/caption.js"
 * @import { Shown } from "../../model/picture_types.js"
 * @import { OperationState, VerdictState } from "../../wire.js"
 */
import { listed, t, textOr, withClientNames } from "../../lib/words.js";
import { CHIP, caption } from "../../model/caption.js";
import { reads } from "../../model/operations.js";
import { pictureOf } from "../../model/picture.js";
import { inOrder } from "../../model/quorums.js";
import { valuesOf } from "../../model/values.js";

/** Name a violation in a few words. @param {VerdictState} verdict */
export const violationName = ({ code }) =>
  textOr(`spacetime.violation.${code.replace(/_(initial|by_read)$/, "")}`, t("spacetime.violation"));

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

/** Return the caption about a violation, as long as it's news; null: the stage's caption says more. @param {Shown} shown @returns {Caption | null} */
export function violationCaption(shown) {
  const { verdict, clients } = shown.scene;
  const latest = clients.flatMap((client) => (client.latest ? [client.latest] : []));
  const [, offender] = latest.find(([id]) => id === verdict?.witness[0]) ?? [];
  const isNews = offender && latest.every(([, { invoked_us }]) => invoked_us <= Number(offender.responded_us));
  if (verdict?.word !== "violated" || !isNews) return null;
  const facts = withClientNames(verdict.facts);
  const [second, first] = verdict.witness.map((id) => shown.timeline.at("operation", id, shown.at_us));
  if (verdict.code === "new_old_inversion" && first && reads(first.type) && second && first.client === second.client) {
    const write = shown.timeline.at("operation", first.write ?? "", second.invoked_us);
    const values = [first, second].flatMap((one) => valuesOf(one, pictureOf(shown).toValue));
    const records = shown.timeline.all("record", second.responded_us ?? shown.at_us).map(([, record]) => record);
    const nodes = listed(records.flatMap((record) => (record.write === first.write ? record.node : [])).sort(inOrder));
    const why = write?.outcome === "pending" && nodes && t("spacetime.inversion.pending", { ...facts, nodes });
    const isMajority = [first, second].every(({ via, needed }) => !via && 2 * needed > shown.scene.cluster.n);
    if (values.length === 2)
      return caption(
        t("spacetime.inversion", { ...facts, newer: CHIP, value: CHIP }),
        [t(`spacetime.inversion.${isMajority ? "majority" : "detail"}`), why],
        values,
      );
  }
  const detail = t(`check.${verdict.code}`, facts);
  return { headline: [violationName(verdict)], detail, staleRead: null };
}
