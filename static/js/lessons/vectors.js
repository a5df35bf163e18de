/**
 * The table in which a lesson compares version vectors. The engine says which values include others.
 *
 * @import { Picture, Shown, VectorRow, VectorTable } from "../model/picture_types.js"
 * @import { Value } from "../model/values.js"
 * @import { ValueVector } from "../wire.js"
 */
import { clientName, t } from "../lib/words.js";

/** Add the table while no message needs the lane. @param {Picture} picture @param {Shown} shown @returns {Picture} */
export function withVectorTable(picture, { scene, timeline }) {
  const isIdle = [...timeline.inFlight(scene.at_us)].length === 0;
  const vectorTable = isIdle ? (tableOfRead(picture) ?? tableOfNodes(picture, scene)) : null;
  return { ...picture, vectorTable, trails: vectorTable ? [] : picture.trails, areas: [], shared: [] };
}

/**
 * Add the table without its verdict. What the nodes have kept would give that away, so cover their values.
 * @param {Picture} picture @param {Shown} shown @returns {Picture}
 */
export function withVectorQuestion(picture, shown) {
  const { vectorTable, ...rest } = withVectorTable(picture, shown);
  /** @type {Value[]} */
  const values = [{ text: "?", version: "", style: "none" }];
  return {
    ...rest,
    headline: t("vectors.question"),
    nodes: picture.nodes.map((node) => ({ ...node, values, status: t("vectors.hidden") })),
    vectorTable: vectorTable && { ...vectorTable, verdict: "open" },
  };
}

/** Merge the siblings that a client has just read. @param {Picture} picture @returns {VectorTable | null} */
function tableOfRead(picture) {
  const { vectors, client = "" } = picture.operation?.state ?? {};
  if (!vectors || vectors.kept.length < 2) return null;
  const { kept, merged } = vectors;
  /** @type {Value} */
  const value = { text: t("vectors.seen", { client: clientName(client) }), version: "", style: "none" };
  return { rows: [...rowsOf(kept, picture), { value, vector: merged }], merged, verdict: "merged" };
}

/**
 * Compare the siblings of a node that's up to date, or its value with those that it has replaced.
 * @param {Picture} picture @param {Shown["scene"]} scene @returns {VectorTable | null}
 */
function tableOfNodes(picture, scene) {
  const newest = picture.nodes.find(({ standing }) => standing === "newest");
  const vectors = scene.nodes.find(({ id }) => id === newest?.id)?.record?.vectors;
  if (!vectors) return null;
  const { kept, merged, replaced } = vectors;
  if (kept.length > 1) return { rows: rowsOf(kept, picture), merged, verdict: "concurrent" };
  const oldRows = rowsOf(replaced, picture).map((row) => ({ ...row, isReplaced: true }));
  return oldRows.length ? { rows: [...oldRows, ...rowsOf(kept, picture)], merged, verdict: "replaced" } : null;
}

/** @param {readonly ValueVector[]} values @param {Picture} picture @returns {VectorRow[]} */
const rowsOf = (values, { toValue }) => values.map(({ value, vector }) => ({ value: toValue(value, null), vector }));
