/**
 * What each replication protocol has (`Protocol` in engine/cluster/protocol.py). An operator can add protocols, so
 * scripts ask here, and never compare names.
 *
 * @import { ClusterState, ConfigureCommand } from "../wire.js"
 *
 * @typedef {object} Protocol
 * @property {string} name
 * @property {string[]} settings the settings that have an effect
 * @property {Record<string, boolean | number | string>} own those of them that it has added, with their defaults
 * @property {boolean} has_leader
 * @property {boolean} has_coordinator whether a client sends each operation to one node
 * @property {boolean} can_change_members
 * @property {boolean} has_compare_and_set
 *
 * @typedef {{ strategy?: string, versions?: string, datatype?: string, merge?: string } | null | undefined} SomeSettings those of a cluster, or some of them
 */

/** The default comes first. @type {Protocol[]} */
export const protocols = [];

/** @param {Protocol[]} all */
export function useProtocols(all) {
  protocols.splice(0, protocols.length, ...all);
}

/** @param {SomeSettings} cluster */
export function protocolOf(cluster) {
  return /** @type {Protocol} */ (protocols.find(({ name }) => name === cluster?.strategy) ?? protocols[0]);
}

/**
 * Return true if a setting has an effect in this cluster. Without `n`, every node stores every key. Without `w` or `r`,
 * there's no such quorum.
 * @param {SomeSettings} cluster @param {string} setting
 */
export function uses(cluster, setting) {
  return protocolOf(cluster).settings.includes(setting);
}

/** Return the protocol that has added a setting. A built-in setting has none. @param {string} setting */
export function ownerOf(setting) {
  return protocols.find(({ own }) => Object.hasOwn(own, setting));
}

/** Return the value of any setting. @param {Record<string, any> | undefined} cluster @param {string} setting */
export function settingOf(cluster, setting) {
  return cluster?.[setting] ?? cluster?.own?.[setting] ?? ownerOf(setting)?.own[setting];
}

/** Return the command that changes any settings. @param {Record<string, any>} changes @returns {ConfigureCommand} */
export function configure(changes) {
  /** @type {Record<string, any>} */
  const command = {};
  for (const [name, value] of Object.entries(changes)) {
    if (ownerOf(name)) command.own = { ...command.own, [name]: value };
    else command[name] = value;
  }
  return { type: "configure", ...command };
}

/** Return true if consistency levels say how many replicas an operation needs. @param {SomeSettings} cluster */
export function hasLevels(cluster) {
  return uses(cluster, "write_level");
}

/** Return true if only some nodes store a key, so that the hash ring decides which. @param {ClusterState} cluster */
export function usesRing(cluster) {
  return cluster.n < cluster.nodes && uses(cluster, "n");
}

/** Return true if nodes can purge tombstones. @param {ClusterState} cluster */
export function purges(cluster) {
  return cluster.tombstone_gc !== "never" && uses(cluster, "tombstone_gc");
}

/** Return which of n, w, and r have an effect. @param {SomeSettings} cluster */
export function quorumsOf(cluster) {
  return /** @type {const} */ (["n", "w", "r"]).filter((name) => uses(cluster, name));
}

/**
 * Return how many replies a read waits for. If reads ask one replica, it's 1, whatever r is.
 * @param {SomeSettings & { r: number, read_from?: string }} cluster
 */
export function readQuorumOf(cluster) {
  return cluster.read_from === "one" && uses(cluster, "read_from") ? 1 : cluster.r;
}

/** Return n, w, and r as they apply, without those that the protocol doesn't use. @param {ClusterState} cluster */
export function sizesOf(cluster) {
  const sizes = { ...cluster, r: readQuorumOf(cluster) };
  return quorumsOf(cluster).map((name) => /** @type {const} */ ([name, sizes[name]]));
}

/** Return true if a leader waits until w nodes have a write, including itself. @param {SomeSettings} cluster */
export function hasLeaderQuorum(cluster) {
  return protocolOf(cluster).has_leader && uses(cluster, "w");
}

/** Return true if a key can have several concurrent values, whose versions have no order. @param {SomeSettings} cluster */
export function hasSiblings(cluster) {
  return cluster?.versions === "vector" && uses(cluster, "versions");
}

/** Return true if the keys hold counters or sets. @param {SomeSettings} cluster */
export function merges(cluster) {
  return (cluster?.datatype ?? "register") !== "register";
}

/** Return true if a change of a counter or a set sends only its own part, not the whole value. @param {SomeSettings} cluster */
export function sendsParts(cluster) {
  return merges(cluster) && hasSiblings(cluster) && cluster?.merge !== "siblings";
}

/** Return true if clients write a counter or a set as a whole. @param {Parameters<typeof sendsParts>[0]} cluster */
export function sendsWhole(cluster) {
  return merges(cluster) && (cluster?.merge === "siblings" || cluster?.merge === "lww");
}

/** Return true if a node believes that it leads. @param {{ role: string | null } | null | undefined} node */
export function leads(node) {
  return node?.role === "leader";
}

/**
 * Return the word for a record with the highest version. If writers choose their own, that may not be the newest write.
 * @param {ClusterState} cluster
 */
export const highestName = (cluster) =>
  uses(cluster, "versions") && ["clock", "ask"].includes(cluster.versions) ? "highest" : "newest";
