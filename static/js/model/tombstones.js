/**
 * How long tombstones and values with a TTL have left, and what has just become of them.
 *
 * @import { OperationState, RecordState } from "../wire.js"
 * @import { Scene, SceneNode } from "./scene.js"
 * @import { Timeline } from "./timeline.js"
 *
 * @typedef {{ timeline: Timeline, scene: Scene }} SceneInRun
 * @typedef {{ code: "purged" | "expired" | "value_returns", nodes: string[], value: string }} TombstoneNews
 */
import { purges } from "../lib/protocols.js";
import { DAY_US, milliseconds, t } from "../lib/words.js";
import { isGossip } from "./focus.js";
import { TOMBSTONE } from "./operations.js";

const HOUR_US = DAY_US / 24;
/** How many notes to search. */
const SEARCHED = 100;

/** Say when a node's record expires or can be purged; []: never. The second wording is shorter. @param {SceneNode} node @param {Scene} scene */
export function timeLeft({ record, state }, { cluster, at_us }) {
  if (record?.deleted_us === undefined || record.siblings.length) return [];
  const isTombstone = record.value === TOMBSTONE;
  if (isTombstone && !purges(cluster)) return [];
  const date_us = isTombstone ? record.deleted_us + cluster.gc_grace_us : Number(record.expires_us);
  const end_us = date_us - cluster.skipped_us - state.skew_us;
  const left_us = end_us - at_us;
  if (left_us <= 0)
    return [
      t(isTombstone ? `node.grace_over.${cluster.tombstone_gc}` : "node.expired"),
      t("node.left_days", { count: 0 }),
    ];
  // A scene lasts until the next event, so a countdown in milliseconds would soon be wrong.
  if (left_us < HOUR_US / 2) return [t("node.until", { ms: Number(milliseconds(end_us)) })];
  const unit_us = left_us < DAY_US ? HOUR_US : DAY_US;
  const count = Math.round(left_us / unit_us);
  return [
    t("node.left", { left_us: count * unit_us }),
    t(unit_us === DAY_US ? "node.left_days" : "node.left_hours", { count }),
  ];
}

/** Return true if a purge took a node's last record of the key. @param {string} id @param {SceneInRun} moment */
export function hasPurged(id, { timeline, scene: { cluster, key, at_us } }) {
  if (!purges(cluster)) return false;
  const [before, gone] = timeline
    .versions("record", `${id}/${key}`)
    .filter((one) => one.at_us <= at_us)
    .slice(-2);
  return before?.fields?.value === TOMBSTONE && !!gone && purgesAt(id, gone.at_us, timeline);
}

/**
 * Return true if a node had purged a delete's tombstone when a read began. It may have another record by now.
 * @param {string} id @param {string} write the delete @param {OperationState} read @param {Timeline} timeline
 */
export function hadPurged(id, write, { key, invoked_us }, timeline) {
  const stored = timeline.versions("record", `${id}/${key}`).filter((one) => one.at_us <= invoked_us);
  const last = stored.findLastIndex(({ fields }) => fields?.write === write && fields.value === TOMBSTONE);
  const gone = last >= 0 && stored[last + 1];
  return !!gone && purgesAt(id, gone.at_us, timeline);
}

/** A wiped disk loses its tombstones, too, so only a note can tell. @param {string} id @param {number} when_us @param {Timeline} timeline */
const purgesAt = (id, when_us, timeline) =>
  timeline
    .notesBy(when_us, SEARCHED)
    .some(({ at_us, note }) => at_us === when_us && note.code === "purged" && note.facts.node === id);

/** Return true if a tombstone has replaced a record's value on some node. @param {RecordState} record @param {SceneInRun} moment */
export function wasDeleted(record, { timeline, scene: { cluster, nodes, at_us } }) {
  if (record.value === TOMBSTONE || !purges(cluster)) return false;
  return nodes.some(({ id }) => {
    const stored = timeline.versions("record", `${id}/${record.key}`).filter((one) => one.at_us <= at_us);
    const deleted = stored.findLastIndex(({ fields }) => fields?.value === TOMBSTONE && fields.write !== record.write);
    // After a purge, a new write can get the same version. A retry is the same write with another version.
    return stored.some(
      ({ fields }, i) =>
        i < deleted && fields?.write === record.write && fields.version.counter === record.version.counter,
    );
  });
}

/**
 * Return the purge, expiry, or returning value that a moment is about. The repair or gossip that brings a value back
 * takes a while, but the value stays the news.
 * @param {Timeline} timeline @param {Scene} scene @returns {TombstoneNews | null}
 */
export function newsOf(timeline, { at_us, key, nodes }) {
  const notes = timeline.notesBy(at_us, SEARCHED).map(({ note }) => note);
  const kept = notes.filter(({ code }) => !isGossip(code) && code !== "repair_done" && code !== "nothing_to_purge");
  const { code, facts } = kept.at(-1) ?? {};
  if (code !== "value_returns" && ((code !== "purged" && code !== "expired") || kept.at(-1) !== notes.at(-1)))
    return null;
  const value = String(facts?.value ?? "");
  const now = { purged: undefined, expired: TOMBSTONE, value_returns: value }[code];
  const same = kept.slice(kept.findLastIndex((note) => note.code !== code) + 1);
  const named = nodes.filter(
    ({ id, record }) => record?.value === now && same.some((one) => one.facts.node === id && one.facts.key === key),
  );
  return named.length ? { code, nodes: named.map(({ id }) => id), value } : null;
}
