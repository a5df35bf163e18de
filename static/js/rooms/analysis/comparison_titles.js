/**
 * Short titles for two clusters that say how they differ, such as "One leader" and "Leaderless".
 *
 * @import { View } from "../../app.js"
 * @import { ClusterState } from "../../wire.js"
 */
import { hasLevels, protocolOf, settingOf, uses } from "../../lib/protocols.js";
import { capitalized, hasText, sampleText, t } from "../../lib/words.js";
import { nameOf, valueText } from "../../model/setting_names.js";

/** @type {Record<string, string>} */
const DISKS = { "LNKD-DISK": "sides.slow_disks", "LNKD-SSD": "sides.fast_disks" };
/** Fields of a cluster's state that aren't settings. */
const DERIVED = ["overlap", "thresholds", "nodes", "skipped_us", "earlier_operations", "own"];

/**
 * Return the one name that each side has everywhere on the page; []: there's no comparison.
 * @param {Pick<View, "scene" | "other">} view @returns {readonly string[]}
 */
export function sideNames({ scene, other }) {
  return other ? (other.branchNames ?? titlesOf(scene.cluster, other.scene.cluster)) : [];
}

/**
 * Return a title for each cluster, from the settings that differ.
 *  @param {ClusterState} original  @param {ClusterState} compared
 */
export function titlesOf(original, compared) {
  const clusters = [original, compared];
  // If the protocols don't even have the same settings, all other differences are small next to this one.
  if (protocolOf(original).settings.join() !== protocolOf(compared).settings.join()) {
    const hasLeader = clusters.some((cluster) => protocolOf(cluster).has_leader);
    return clusters.map((cluster) => {
      const isLeaderless = !protocolOf(cluster).has_leader && uses(cluster, "r");
      return hasLeader && isLeaderless ? t("sides.leaderless") : title("strategy", cluster.strategy);
    });
  }

  const ignored = hasLevels(original) ? [...DERIVED, "w", "r"] : DERIVED;
  const differing = Object.keys({ ...original, ...original.own })
    .filter((name) => !ignored.includes(name))
    .filter((name) => comparableValue(original, name) !== comparableValue(compared, name));
  if (!differing.length) return [t("sides.first"), t("sides.second")];
  if (differing.join() === "write_level,read_level")
    return clusters.map(({ write_level, read_level }) => [...new Set([write_level, read_level])].join(" + "));
  return clusters.map((cluster) => differing.map((name) => title(name, comparableValue(cluster, name))).join(", "));
}

/**
 * Return a setting's value, with the list of data centers as text.
 *  @param {ClusterState} cluster  @param {string} name
 */
function comparableValue(cluster, name) {
  if (name !== "datacenters") return settingOf(cluster, name);
  return cluster.datacenters.map((datacenter) => `${sampleText(datacenter.name)} ${datacenter.n}`).join(", ");
}

/** @param {string} name @param {string | number | boolean} value */
function title(name, value) {
  if (hasText(`sides.with.${name}.${value}`)) return t(`sides.with.${name}.${value}`);
  if (name === "strategy") return capitalized(valueText({ name }, value));
  if (["n", "w", "r"].includes(name)) return `${name} = ${value}`;
  const disks = DISKS[String(value)];
  return disks ? t(disks) : `${nameOf(name)}: ${valueText({ name }, value)}`;
}
