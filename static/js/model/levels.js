/**
 * Which consistency levels a client can still reach, as Cassandra counts them.
 *
 * @import { Picture } from "./picture_types.js"
 */
import { hasLevels } from "../lib/protocols.js";

/**
 * Return how many replicas each level needs for a write, and whether the client's side has that many up.
 * @param {Picture} picture @param {string} client @param {boolean} isCut whether any link is cut
 * @returns {{ level: string, needed: number, of: number, isEnough: boolean }[]} []: counting doesn't decide that
 */
export function levelsOf({ cluster, datacenters, nodes, sides }, client, isCut) {
  const side = sides.find(({ clients }) => clients.includes(client));
  const areUpOrDown = nodes.every(({ state }) => state.status === "up" || state.status === "down");
  if (!hasLevels(cluster) || !areUpOrDown || (isCut && !side)) return [];
  const home = datacenters.find(({ clients }) => clients.includes(client));
  if (!home || datacenters.some(({ n }) => n !== home.n)) return [];

  // Replicas are only marked if some node isn't one.
  const replicas = nodes.some(({ isHome }) => isHome) ? nodes.filter(({ isHome }) => isHome) : nodes;
  const reachable = replicas.filter(({ id, state }) => state.status === "up" && (!side || side.nodes.includes(id)));
  const majority = (/** @type {number} */ n) => Math.floor(n / 2) + 1;
  const hasMajority = (/** @type {typeof home} */ datacenter) =>
    reachable.filter(({ id }) => datacenter.nodes.includes(id)).length >= majority(datacenter.n);

  const total = home.n * datacenters.length;
  const local = { needed: majority(home.n), of: home.n };
  return [
    { level: "LOCAL_QUORUM", ...local, isEnough: hasMajority(home) },
    { level: "QUORUM", needed: majority(total), of: total, isEnough: reachable.length >= majority(total) },
    { level: "EACH_QUORUM", ...local, isEnough: datacenters.every(hasMajority) },
    { level: "ALL", needed: total, of: total, isEnough: reachable.length >= total },
  ];
}
