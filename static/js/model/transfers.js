/**
 * The records that have reached a node without a write or gossip, and those that a node has dropped. The engine reports
 * each one with its cause. Like the results of gossip, they stay on the stage until the next move.
 *
 * @import { Moment } from "./gossip.js"
 * @import { Trail, TransferView } from "./picture_types.js"
 * @import { EntityVersion } from "./timeline.js"
 */
import { describeUpdate, lastCommandAt } from "./gossip.js";
import { countUntil } from "./timeline.js";

/** These belong to an exchange, which shows them on its own line. */
const EXCHANGED = ["gossip", "catch_up"];

/**
 * Return one transfer for each node, source, and cause, in time order.
 * @param {Moment} moment @param {string} [operation] only return those that it has caused, however long ago
 * @returns {TransferView[]}
 */
export function transfersAt(moment, operation) {
  const { timeline, scene } = moment;
  const { prepared_us } = moment.mode.story;
  const moved_us = timeline.at("operation", operation ?? "", scene.at_us)?.invoked_us ?? lastCommandAt(moment);
  // A summary or a snapshot doesn't have a transfer next to its record.
  const after_us = Math.max(moved_us, prepared_us - 1, timeline.summarized_us);
  const countBy = (/** @type {readonly EntityVersion[]} */ versions, /** @type {number} */ at_us) =>
    countUntil(versions, at_us, (version) => version.at_us);

  const transfers = scene.nodes.flatMap(({ id }) => {
    const versions = timeline.versions("transfer", id);
    /** @type {Map<string, EntityVersion[]>} */
    const groups = new Map();
    for (const version of versions.slice(countBy(versions, after_us), countBy(versions, scene.at_us))) {
      const { cause, source, key } = version.fields;
      if (version.order < timeline.fromOrder || EXCHANGED.includes(cause)) continue;
      if (operation && version.fields.operation !== operation) continue;
      // A late write can bring a dropped key back.
      if (cause === "drop" && timeline.at("record", `${id}/${key}`, scene.at_us)) continue;
      const name = `${cause} ${source}`;
      if (!groups.has(name)) groups.set(name, []);
      groups.get(name)?.push(version);
    }
    return [...groups.values()].map((group) => describeTransfer(moment, id, group));
  });
  return transfers.sort((a, b) => a.at_us - b.at_us);
}

/** @param {Moment} moment @param {string} target @param {EntityVersion[]} group @returns {TransferView} */
function describeTransfer(moment, target, group) {
  const { timeline, scene } = moment;
  const ofKey = group.findLast(({ fields }) => fields.key === scene.key);
  const { at_us, fields } = ofKey ?? group[group.length - 1];
  const source = fields.source ?? target;
  // A transfer isn't counted in the order, so it shares that of its record's change.
  const after = ofKey ? timeline.before("record", `${target}/${scene.key}`, ofKey.order + 1) : null;
  const change = ofKey && { order: ofKey.order, after, sent: after };
  const keyCount = new Set(group.map((version) => version.fields.key)).size;
  // On the path of a message that comes the other way, the arrow would seem to have two heads.
  const isOpposed = timeline
    .inFlight(scene.at_us)
    .some(([, message]) => message.source === target && message.target === source);
  return {
    ...describeUpdate(moment, { source, target, at_us, keyCount }, change),
    id: `${fields.cause} ${source}>${target}`,
    cause: fields.cause,
    operation: fields.operation,
    hasArrow: source !== target && !isOpposed,
  };
}

/** Return true if a transfer follows from a change of the replicas. @param {TransferView} transfer */
export const isRebalancing = ({ cause }) => cause === "move" || cause === "drop";

/**
 * Leave out the trails whose path a repair has taken over, while it's in flight and afterward.
 * @param {Moment} moment @param {Trail[]} trails @param {TransferView[]} transfers
 */
export function withoutRetraced({ timeline, scene }, trails, transfers) {
  const messages = timeline.inFlight(scene.at_us).map(([, message]) => message);
  return trails.filter(({ source, target, operation, lostAt }) => {
    const runsAgainst = (/** @type {{ source: string, target: string }} */ other) =>
      other.source === target && other.target === source;
    const isRetraced =
      transfers.some(runsAgainst) || messages.some((other) => other.operation === operation && runsAgainst(other));
    return lostAt !== null || !isRetraced;
  });
}
