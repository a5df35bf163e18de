/**
 * Everything to draw at one moment, assembled from the timeline. Pure.
 *
 * @import { ClientState, ClusterState, ConsoleState, HintState, LinkState, MessageState, NodeState } from "../wire.js"
 * @import { OperationState, PhaseState, RecordState, StripState, TrafficState, VerdictState } from "../wire.js"
 * @import { ReplicasState } from "../wire.js"
 * @import { Flight, Timeline } from "./timeline.js"
 *
 * @typedef {object} SceneNode
 * @property {string} id
 * @property {number} position nodes are counted in the order in which they joined, without
 *   those that left
 * @property {NodeState} state
 * @property {RecordState | null} record what it stores for the selected key
 * @property {number} behind how many newer versions of the key exist on other nodes; 0: it's up to date
 * @property {boolean | null} replica whether it's a replica of the key; null: all nodes are, it's becoming one, or
 *   the engine hasn't said yet
 * @property {number} hints how many hints it stores for other nodes
 *
 * @typedef {object} SceneClient
 * @property {string} id
 * @property {ClientState} state
 * @property {[id: string, state: OperationState] | null} latest under the current strategy
 *
 * @typedef {object} Scene
 * @property {number} at_us
 * @property {string} key
 * @property {ClusterState} cluster
 * @property {SceneNode[]} nodes in the order in which they joined
 * @property {SceneClient[]} clients
 * @property {[id: string, state: OperationState][]} operations the latest ones, newest first
 * @property {RecordState[]} records of all keys on all nodes
 * @property {HintState[]} hints
 * @property {readonly (readonly string[])[]} partition groups that can't reach each other; []: there's no partition
 * @property {LinkState[]} links only links with faults. Those that cross the partition are cut
 * @property {VerdictState | null} verdict
 * @property {TrafficState | null} traffic
 * @property {StripState | null} strip null: there's no traffic and no workload
 * @property {PhaseState | null} phase the strip's latest one
 * @property {boolean} hasBars whether requests follow each other too fast to show each one
 * @property {ConsoleState | null} session the console's; null: the run has none
 * @property {Map<string, number>} copies how many nodes store the record of each write
 *
 * @typedef {Pick<ReplicasState, "nodes" | "pending">} Replicas
 * @typedef {{ key: string, cluster: ClusterState, replicas: Replicas, isMoving: boolean }} UnusedKey the engine's answer about a key
 *   that has had no operation, so that no frame has its replicas
 *
 * @typedef {object} Between two nodes or clients, and both directions of their link
 * @property {LinkState | null} there null: no faults
 * @property {LinkState | null} back
 */
import { uses } from "../lib/protocols.js";
import { reads } from "./operations.js";
import { ranksAt } from "./ranks.js";

/** How many operations a scene contains. */
const OPERATIONS = 60;
/** The key that a page shows until the user chooses another. */
export const FIRST_KEY = "x";

/**
 * Return the scene without the messages in flight, which move all the time. Return null before the first frame.
 * @param {Timeline} timeline @param {number} at_us @param {string} chosenKey
 * @param {UnusedKey | null} [unused] @param {boolean} [isChosen] whether the user has asked for that key
 * @returns {Scene | null}
 */
export function sceneAt(timeline, at_us, chosenKey, unused = null, isChosen = false) {
  const cluster = timeline.at("cluster", "cluster", at_us);
  if (!cluster) return null;
  const records = timeline.all("record", at_us).map(([, record]) => record);
  const hints = timeline.all("hint", at_us).map(([, hint]) => hint);
  const operations = timeline.operationsBy(at_us, OPERATIONS);
  // A workload with several keys doesn't use the first key, and its nodes would look empty.
  const hasFirstKey = (/** @type {{ key: string }} */ { key }) => key === FIRST_KEY;
  const isUnused =
    !isChosen &&
    chosenKey === FIRST_KEY &&
    !records.some(hasFirstKey) &&
    !operations.some(([, state]) => hasFirstKey(state));
  const session = timeline.at("console", "console", at_us);
  // A console shows the row that was named last.
  const usedKey = session ? operations[0]?.[1].key : records[0]?.key;
  const key = (isUnused && usedKey) || chosenKey;

  const replicas = replicasAt(timeline, at_us, key) ?? lookedUp(unused, key, cluster);
  const nodes = nodesAt(timeline, at_us, key, replicas, records, hints);
  const current = operations.filter(([id]) => isCurrent(id, cluster));
  const clients = timeline
    .all("client", at_us)
    .map(([id, state]) => {
      const latest = current.find(([, operation]) => operation.client === id) ?? null;
      return { id, state, latest };
    })
    .sort((a, b) => a.state.place - b.state.place);
  const links = timeline.all("link", at_us).map(([, link]) => link);
  const strip = timeline.at("strip", "strip", at_us);
  return {
    at_us,
    key,
    cluster,
    nodes,
    clients,
    operations,
    records,
    hints,
    partition: timeline.at("partition", "partition", at_us)?.groups ?? [],
    links,
    verdict: timeline.at("verdict", "verdict", at_us),
    traffic: timeline.at("traffic", "traffic", at_us),
    strip,
    phase: strip && latestPhase(timeline, at_us),
    hasBars: hasBars(timeline, at_us),
    session,
    copies: countBy(records, writesIn),
  };
}

/** Return the IDs of the writes in a record: one, or one for each sibling or part. @param {RecordState} record */
export function writesIn(record) {
  const siblings = record.siblings.length ? record.siblings : [record];
  return (record.parts ?? siblings).map(({ write }) => write);
}

/**
 * Return the index of a node's or a client's data center. A client that none lists is in the first.
 * @param {ClusterState} cluster @param {string} id
 */
export function homeOf({ datacenters }, id) {
  const index = datacenters.findIndex(({ racks, clients }) => [...racks.flat(), ...clients].includes(id));
  return Math.max(0, index);
}

/** Return true if an operation began under a cluster's current strategy. @param {string} id @param {ClusterState} cluster */
export function isCurrent(id, { earlier_operations = 0 }) {
  return Number(id.slice("op".length)) > earlier_operations;
}

/** @param {Timeline} timeline @param {number} at_us @returns {PhaseState | null} */
export function latestPhase(timeline, at_us) {
  const phases = timeline.all("phase", at_us).map(([, phase]) => phase);
  return phases.sort((a, b) => a.number - b.number).at(-1) ?? null;
}

/** Return true during a workload or a fast-forward. @param {Timeline} timeline @param {number} at_us */
export function hasBars(timeline, at_us) {
  return timeline.at("strip", "strip", at_us)?.scales.at(-1)?.has_bars === true;
}

/**
 * Return true if requests play too fast to follow. The stage then shows a still of one read each second, without messages.
 * @param {{ scene: Scene, isMoving: boolean }} view
 */
export function isRushing({ scene, isMoving }) {
  return isMoving && scene.hasBars;
}

/**
 * Return the moment of that still: the end of a recent read that its client's card still shows. If there's been none
 * since the last change, return the moment itself.
 * @param {Timeline} timeline @param {number} at_us
 */
export function stillBefore(timeline, at_us) {
  const paceChanged_us = timeline.at("strip", "strip", at_us)?.scales.at(-1)?.from_us ?? 0;
  const since_us = Math.max(timeline.from_us, paceChanged_us, latestPhase(timeline, at_us)?.changed_us ?? 0);
  /** When each client began its next operation. @type {Map<string, number>} */
  const next_us = new Map();
  for (const [, { client, type, invoked_us, responded_us }] of timeline.operationsBy(at_us, OPERATIONS)) {
    const isOnCard = responded_us !== null && responded_us < (next_us.get(client) ?? Infinity);
    if (isOnCard && reads(type) && responded_us >= since_us) return responded_us;
    next_us.set(client, invoked_us);
  }
  return at_us;
}

/**
 * Return the replicas of a key; null: all nodes are, or the key is unused.
 * @param {Timeline} timeline @param {number} at_us @param {string} key
 */
export function replicasAt(timeline, at_us, key) {
  return uses(timeline.at("cluster", "cluster", at_us), "n") ? timeline.at("replicas", key, at_us) : null;
}

/** Return an answer's replicas, unless it's about another key or other settings. @param {UnusedKey | null} unused @param {string} key @param {ClusterState} cluster */
function lookedUp(unused, key, cluster) {
  // A keyframe brings the same settings as a new object.
  return unused?.key === key && JSON.stringify(unused.cluster) === JSON.stringify(cluster) ? unused.replicas : null;
}

/** Return true if a node isn't a replica, and isn't becoming one. @param {string} node @param {Replicas | null} replicas */
export const isAside = (node, replicas) =>
  replicas !== null && !replicas.nodes.includes(node) && !replicas.pending.includes(node);

/**
 * @param {Timeline} timeline @param {number} at_us @param {string} key @param {Replicas | null} replicas
 * @param {RecordState[]} records @param {HintState[]} hints
 * @returns {SceneNode[]}
 */
function nodesAt(timeline, at_us, key, replicas, records, hints) {
  const keyRecords = records.filter((record) => record.key === key);
  const rankOf = ranksAt(timeline, at_us, key);
  const ranks = [...new Set(keyRecords.map(({ version }) => rankOf(version)))].sort((a, b) => b - a);
  const nodes = timeline.all("node", at_us);
  const marksReplicas = replicas && nodes.some(([id]) => isAside(id, replicas));
  return nodes
    .sort(([, a], [, b]) => a.place - b.place)
    .map(([id, state], position) => {
      const record = keyRecords.find(({ node }) => node === id) ?? null;
      return {
        id,
        position,
        state,
        record,
        behind: record ? ranks.indexOf(rankOf(record.version)) : ranks.length,
        replica: marksReplicas && !replicas.pending.includes(id) ? replicas.nodes.includes(id) : null,
        hints: hints.filter((hint) => hint.holder === id).length,
      };
    });
}

/**
 * Return true if a node's record of a key has changed after one moment, up to another.
 * @param {Timeline} timeline @param {string} key @param {number} from_us @param {number} to_us
 */
export function hasChanged(timeline, key, from_us, to_us) {
  const isWithin = (/** @type {{ at_us: number }} */ { at_us }) => at_us > from_us && at_us <= to_us;
  return timeline.ids("node").some((node) => timeline.versions("record", `${node}/${key}`).some(isWithin));
}

/** Return the names of all nodes and clients. @param {Pick<Scene, "nodes" | "clients">} scene */
export function actorsOf({ nodes, clients }) {
  return [...nodes, ...clients].map(({ id }) => id);
}

/** @param {Pick<Scene, "links">} scene @param {string} source @param {string} target @returns {Between} */
export function linksBetween({ links }, source, target) {
  const find = (/** @type {string} */ from, /** @type {string} */ to) =>
    links.find((link) => link.source === from && link.target === to) ?? null;
  return { there: find(source, target), back: find(target, source) };
}

/** Return both ends of a link. @param {string} id `source>target` @returns {[source: string, target: string]} */
export function endsOf(id) {
  const [source = "", target = ""] = id.split(">");
  return [source, target];
}

/**
 * Return true if two nodes or clients are in different groups.
 * @param {readonly (readonly string[])[]} groups @param {string} a @param {string} b
 */
export function isPartitioned(groups, a, b) {
  const here = groups.find((group) => group.includes(a));
  return here !== undefined && !here.includes(b) && groups.some((group) => group.includes(b));
}

/** Return the IDs of the links that are cut. @param {Pick<Scene, "links">} scene */
export function cutLinks({ links }) {
  return new Set(links.filter(({ cut }) => cut).map(({ source, target }) => `${source}>${target}`));
}

/** @param {Set<string>} cut the IDs of the links that are cut @param {string} a @param {string} b */
export const isCutBothWays = (cut, a, b) => cut.has(`${a}>${b}`) && cut.has(`${b}>${a}`);

/**
 * Return groups that can't exchange messages in either direction; []: the cut links don't form such groups.
 * @param {Set<string>} cut the IDs of the links that are cut
 * @param {string[]} actors all nodes and clients, in the order to list them
 */
export function islands(cut, actors) {
  const affected = actors.filter((actor) => actors.some((other) => isCutBothWays(cut, actor, other)));
  /** @type {string[][]} */
  const groups = [];
  const ungrouped = new Set(affected);
  for (const first of ungrouped) {
    ungrouped.delete(first);
    // A breadth-first search: the loop also visits the members that it adds.
    const group = [first];
    for (const member of group) {
      for (const other of ungrouped) {
        if (isCutBothWays(cut, member, other)) continue;
        ungrouped.delete(other);
        group.push(other);
      }
    }
    groups.push(affected.filter((actor) => group.includes(actor)));
  }
  return groups.length > 1 ? groups : [];
}

/**
 * Return how far a message is on its path, from 0 to 1. A held message stays where it was when it was held.
 * @param {MessageState} message
 * @param {number} at_us
 * @param {number} since_us the time of its last change
 */
export function progress(message, at_us, since_us) {
  const when_us = message.fate === "held" ? since_us : at_us;
  // With "Deliver next", a message may be due at the moment when it's sent.
  if (when_us >= message.due_us) return 1;
  return Math.max(0, (when_us - message.sent_us) / (message.due_us - message.sent_us));
}

/**
 * Return true if a message stands for a refused connection. The engine sends it in the name of a node that's down, to
 * time when the caller finds out. That node has sent nothing, so no picture draws such a message.
 * @param {Pick<MessageState, "type">} message
 */
export const isRefusal = ({ type }) => type === "refusal";

/** Return how far a message had got when it ended, from 0 to 1. @param {Flight} flight */
export function lastProgress({ versions, until_us }) {
  const before = versions.at(-2);
  const ended_us = before?.fields?.fate === "held" ? before.at_us : until_us;
  return progress(versions.at(-1)?.fields, ended_us, ended_us);
}

/** @template T @param {T[]} items @param {(item: T) => string | string[]} names */
function countBy(items, names) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const name of items.flatMap(names)) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
