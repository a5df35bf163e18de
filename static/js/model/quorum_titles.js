/**
 * A cluster's quorums, for the title of a run.
 *
 * @import { ClusterState } from "../wire.js"
 */
import { sizesOf } from "../lib/protocols.js";
import { textOr } from "../lib/words.js";

/** Return a text such as "n = 3, w = 1, r = 1"; "": there are no quorums. @param {ClusterState} cluster */
export function quorumSizes(cluster) {
  return sizesOf(cluster)
    .map(([name, size]) => `${name} = ${size}`)
    .join(", ");
}

/** Name the quorums, or else the protocol. @param {ClusterState} cluster */
export const quorumsTitle = (cluster) =>
  quorumSizes(cluster) || textOr(`strategy.${cluster.strategy}`, cluster.strategy);
