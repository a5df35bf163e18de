/**
 * Short titles for two clusters that say how they differ, such as "One leader" and "Leaderless".
 *
 * @import { ClusterState } from "../../protocol.js"
 */
import { t } from "../../lib/words.js";
import { nameOf, valueText } from "../settings/setting_fields.js";

/** Settings whose values have their own titles. */
const TITLED = [
  "strategy",
  "versions",
  "read_from",
  "write_to",
  "read_repair",
  "sloppy",
  "follower_reads",
  "gossip_digest",
];
/** @type {Record<string, string>} */
const DISKS = { "LNKD-DISK": "sides.slow_disks", "LNKD-SSD": "sides.fast_disks" };

/** @param {ClusterState} original @param {ClusterState} compared */
export function titlesOf(original, compared) {
  const clusters = [original, compared];
  // All other differences are small next to this one.
  if ((original.strategy === "leader") !== (compared.strategy === "leader")) {
    return clusters.map(({ strategy }) => t(strategy === "leader" ? "sides.with.strategy.leader" : "sides.leaderless"));
  }
  const names = /** @type {(keyof ClusterState)[]} */ (Object.keys(original)).filter(
    (name) => original[name] !== compared[name] && name !== "overlap" && name !== "nodes",
  );
  if (!names.length) return [t("sides.first"), t("sides.second")];
  return clusters.map((cluster) => names.map((name) => title(name, cluster[name])).join(", "));
}

/** @param {string} name @param {string | number | boolean} value */
function title(name, value) {
  if (TITLED.includes(name)) return t(`sides.with.${name}.${value}`);
  if (["n", "w", "r"].includes(name)) return `${name} = ${value}`;
  const disks = DISKS[String(value)];
  return disks ? t(disks) : `${nameOf(name)}: ${valueText({ name }, value)}`;
}
