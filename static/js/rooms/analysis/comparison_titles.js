/**
 * Short titles for two clusters that say how they differ, such as "One leader" and "Leaderless".
 *
 * @import { ClusterState } from "../../protocol.js"
 */
import { say } from "../../lib/words.js";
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

/** @param {ClusterState} here @param {ClusterState} there */
export function titlesOf(here, there) {
  const clusters = [here, there];
  // All other differences are small next to this one.
  if ((here.strategy === "leader") !== (there.strategy === "leader")) {
    return clusters.map(({ strategy }) =>
      say(strategy === "leader" ? "sides.with.strategy.leader" : "sides.leaderless"),
    );
  }
  const names = /** @type {(keyof ClusterState)[]} */ (Object.keys(here)).filter(
    (name) => here[name] !== there[name] && name !== "overlap" && name !== "nodes",
  );
  if (!names.length) return [say("sides.first"), say("sides.second")];
  return clusters.map((cluster) => names.map((name) => title(name, cluster[name])).join(", "));
}

/** @param {string} name @param {string | number | boolean} value */
function title(name, value) {
  if (TITLED.includes(name)) return say(`sides.with.${name}.${value}`);
  if (["n", "w", "r"].includes(name)) return `${name} = ${value}`;
  const disks = DISKS[String(value)];
  return disks ? say(disks) : `${nameOf(name)}: ${valueText({ name }, value)}`;
}
