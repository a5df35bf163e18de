/**
 * How the newest value of the key on the stage has spread, round by round.
 *
 * @import { Moment } from "./gossip.js"
 * @import { Scene, SceneNode } from "./scene.js"
 * @import { Value } from "./values.js"
 *
 * @typedef {object} Rumor
 * @property {Value} value
 * @property {number} replicas how many nodes should have it
 * @property {number} skipped how many rounds came before the first count
 * @property {number[]} counts how many nodes had it at first, and after each round. The last one is the count now
 * @property {Holder[]} roots the nodes that didn't get it from these rounds
 *
 * @typedef {{ node: string, round: number, told: Holder[] }} Holder round: the first count that includes it
 */
import { hasSiblings } from "../lib/protocols.js";
import { recordBefore, roundsSinceWrite, updatesBy } from "./gossip.js";
import { inOrder } from "./quorums.js";
import { writesIn } from "./scene.js";

/** How many rounds to go back. */
const ROUNDS_MAX = 10;

/** Return the highest version. Vectors have no order, so there it's the latest write. @param {SceneNode[]} nodes @param {Scene["cluster"]} cluster */
function newestIn(nodes, cluster) {
  if (!hasSiblings(cluster)) return nodes.find(({ record, behind }) => record && !behind)?.record;
  const values = nodes.flatMap(({ record }) => (record ? (record.parts ?? [record, ...record.siblings]) : []));
  return values.sort((a, b) => inOrder(a.write, b.write)).at(-1);
}

/** Return the rumor; null: no node has a value, or its rounds are unknown. @param {Moment} moment @returns {Rumor | null} */
export function rumorAt(moment) {
  // As in the caption, a former replica counts while it has its copy.
  const replicas = moment.scene.nodes.filter(({ replica, record }) => replica !== false || record);
  const all = roundsSinceWrite(moment);
  const newest = newestIn(replicas, moment.scene.cluster);
  if (!newest || !all.length) return null;
  const hasIt = (/** @type {SceneNode["record"]} */ record) => record && writesIn(record).includes(newest.write);
  const holdersNow = replicas.filter(({ record }) => hasIt(record)).map(({ id }) => id);
  const holdersBefore = (/** @type {{ order: number }} */ { order }) =>
    replicas.map(({ id }) => id).filter((id) => hasIt(recordBefore(moment, id, order)));

  // Once all nodes know, more rounds add nothing.
  const isSpreading = holdersNow.length < replicas.length;
  const end = all.findLastIndex((round) => isSpreading || holdersBefore(round).length < replicas.length) + 1;
  const skipped = Math.max(0, end - ROUNDS_MAX);
  const rounds = all.slice(skipped, end);
  const holders = [...rounds.map(holdersBefore), holdersNow];

  const updates = rounds
    .flatMap(({ exchanges }) => exchanges.flatMap((exchange) => updatesBy(moment, exchange)))
    .filter(({ writes }) => writes.includes(newest.write))
    .sort((a, b) => a.at_us - b.at_us);
  /** @type {Map<string, Holder>} */
  const tree = new Map();
  /** @type {Holder[]} */
  const roots = [];
  /** Add a node, unless it's in the tree already. @param {string} node @param {Holder[]} siblings */
  const add = (node, siblings) => {
    const round = holders.findIndex((nodes) => nodes.includes(node));
    const holder = tree.get(node) ?? { node, round: round < 0 ? rounds.length : round, told: [] };
    if (!tree.has(node)) siblings.push(holder);
    tree.set(node, holder);
    return holder;
  };
  for (const node of holders[0]) add(node, roots);
  for (const { source, target } of updates) add(target, add(source, roots).told);
  for (const node of holdersNow) add(node, roots);
  return {
    value: moment.toValue(newest.value, newest.version),
    replicas: replicas.length,
    skipped,
    counts: holders.map((nodes) => nodes.length),
    roots,
  };
}
