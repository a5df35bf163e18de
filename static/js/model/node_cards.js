/**
 * The part of the picture about nodes: what each one stores, and its standing, which is how its record of the key
 * compares with those of the other nodes.
 *
 * @import { ClusterState, RecordState } from "../wire.js"
 * @import { NodeCard, Picture, Shown } from "./picture_types.js"
 * @import { SceneNode } from "./scene.js"
 */
import { hasSiblings } from "../lib/protocols.js";
import { isLeading, leaderOf } from "./coordinators.js";
import { TOMBSTONE } from "./operations.js";
import { ranksAt } from "./ranks.js";
import { cutLinks, homeOf, isAside, replicasAt, writesIn } from "./scene.js";
import { countUntil } from "./timeline.js";
import { hasPurged, recordHistory, timeLeft, wasDeleted } from "./tombstones.js";
import { timeLabel, valuesOf } from "./values.js";

/** How many notes to search for a wiped disk. */
const NOTES_MAX = 500;

/**
 * @param {Shown} shown @param {Picture["toValue"]} toValue
 * @param {Picture["toBallot"] | null} toBallot null: the nodes show no ballots
 * @returns {NodeCard[]}
 */
export function nodeCards(shown, toValue, toBallot) {
  const { nodes, hints, records, key, cluster } = shown.scene;
  const leader = leaderOf(shown.scene);
  const standingOf = recordStandings(shown, key);
  const awaiting = awaitingNodes(shown, standingOf);
  const fresh = freshInStrip(shown);

  return nodes.map((node) => {
    const { id, state, record, replica } = node;
    const hasRacks = cluster.datacenters[homeOf(cluster, id)]?.racks.length > 1;
    return {
      id,
      state,
      values: record ? storedValues(record, cluster, toValue) : [],
      counter: record?.version.counter ?? 0,
      standing: record ? standingOf(record) : standingWithoutRecord(shown, node),
      isAwaiting: awaiting.includes(id),
      isFresh: fresh.includes(id),
      isLeader: isLeading(shown.scene, state),
      isWiped: replica !== false && !records.some((other) => other.node === id) && isStillWiped(shown, id),
      isHome: replica === true,
      isReplica: replica !== false,
      rack: hasRacks ? Number(state.rack) + 1 : 0,
      lag: leader ? lagBehind(shown, leader, key, record) : 0,
      paxos: toBallot ? acceptorOf(shown, id, toValue, toBallot) : undefined,
      hints: hints
        .filter(({ holder }) => holder === id)
        .map(({ target, value, version }) => ({ target, value: toValue(value, version) })),
      timeLeft: timeLeft(node, shown.scene),
      otherKeys: records.filter((other) => other.node === id && other.key !== key).length,
    };
  });
}

/**
 * Return how a record of a key compares with those of the other nodes.
 * @param {Shown} shown @param {string} key @returns {(record: RecordState) => NodeCard["standing"]}
 */
export function recordStandings(shown, key) {
  const records = shown.scene.records.filter((record) => record.key === key);
  const leader = leaderOf(shown.scene);
  const leadersWrite = records.find(({ node }) => node === leader?.id)?.write;
  const standingOf = hasSiblings(shown.scene.cluster)
    ? siblingStandings(shown, key, records)
    : orderedStandings(shown, key, records);
  const replicas = replicasAt(shown.timeline, shown.scene.at_us, key);
  return (record) => {
    // The leader's log decides, whatever numbers an earlier leader has used.
    if (record.write === leadersWrite) return "newest";
    if (leader) return lagBehind(shown, leader, key, record) > 0 ? "behind" : "differs";
    const standing = standingOf(record);
    // Nothing is meant to update a node that isn't a replica.
    if (standing !== "newest" && isAside(record.node, replicas)) return "aside";
    return standing !== "behind" && wasDeleted(record, shown) ? "was_deleted" : standing;
  };
}

/**
 * Return the nodes to which a write is on its way that other nodes already have.
 * @param {Shown} shown @param {(record: RecordState) => NodeCard["standing"]} standingOf
 */
function awaitingNodes({ timeline, scene }, standingOf) {
  const records = scene.nodes.flatMap(({ record }) => record ?? []);
  const isCurrent = (/** @type {RecordState} */ record) => ["newest", "differs"].includes(standingOf(record));
  const currentWrites = new Set(records.filter(isCurrent).flatMap(writesIn));
  const cut = cutLinks(scene);
  return timeline.inFlight(scene.at_us).flatMap(([, { type, role, fate, operation, value, source, target }]) => {
    const hasWrite = role === "request" && type !== "client_request" && value !== null;
    if (!hasWrite || !operation || !currentWrites.has(operation)) return [];
    const own = records.find(({ node }) => node === target);
    const canArrive = fate === "in_flight" && !cut.has(`${source}>${target}`);
    return canArrive && !(own && writesIn(own).includes(operation)) ? target : [];
  });
}

/** Return the nodes whose lanes in the strip say that their copy of the key is fresh. @param {Shown} shown */
function freshInStrip({ timeline, scene: { strip, key, at_us } }) {
  if (strip?.key !== key || !strip.finds_stale) return [];
  const pieces = timeline.all("lane", at_us).map(([, piece]) => piece);
  const latest = new Map(pieces.sort((a, b) => a.from_us - b.from_us).map(({ node, copy }) => [node, copy]));
  return [...latest.keys()].filter((node) => latest.get(node) === "fresh");
}

/**
 * @param {Shown} shown @param {string} key @param {RecordState[]} records
 * @returns {(record: RecordState) => NodeCard["standing"]}
 */
function orderedStandings({ timeline, scene }, key, records) {
  const rankOf = ranksAt(timeline, scene.at_us, key);
  const highest = Math.max(...records.map(({ version }) => rankOf(version)));
  return ({ version }) => (rankOf(version) < highest ? "behind" : "newest");
}

/** Return true if a node has lost its disk, and hasn't stored the key since. @param {Shown} shown @param {string} node */
function isStillWiped({ timeline, scene: { key, at_us } }, node) {
  const wipe = timeline
    .notesBy(at_us, NOTES_MAX)
    .findLast(({ note }) => ["disk_lost", "disk_wiped"].includes(note.code) && note.facts.node === node);
  return wipe !== undefined && recordHistory(timeline, node, key, at_us).every((record) => record.at_us <= wipe.at_us);
}

/** @param {Shown} shown @param {SceneNode} node @returns {NodeCard["standing"]} */
function standingWithoutRecord(shown, { id, replica, behind }) {
  if (hasPurged(id, shown)) return "purged";
  if (replica === false) return "aside";
  return behind ? "behind" : "empty";
}

/**
 * Return how a record compares with those of other nodes if versions are vectors, whose numbers have no order.
 * @param {Shown} shown @param {string} key @param {RecordState[]} records
 * @returns {(record: RecordState) => NodeCard["standing"]}
 */
function siblingStandings({ timeline, scene }, key, records) {
  const oldWrites = new Set(timeline.at("superseded", key, scene.at_us)?.writes);
  const currentWrites = records.flatMap(writesIn).filter((write) => !oldWrites.has(write));
  return (record) => {
    const writes = writesIn(record);
    if (writes.some((write) => oldWrites.has(write))) return "behind";
    return currentWrites.every((write) => writes.includes(write)) ? "newest" : "differs";
  };
}

/**
 * Return how many writes a record is behind the leader. Versions can have gaps, so count those that it has stored.
 * @param {Shown} shown @param {SceneNode} leader @param {string} key @param {RecordState | null} record
 */
function lagBehind({ timeline, scene: { at_us } }, leader, key, record) {
  const counter = record?.version.counter ?? 0;
  const leaderHistory = timeline.versions("record", `${leader.id}/${key}`);
  const latest = countUntil(leaderHistory, at_us, (version) => version.at_us) - 1;
  let lag = 0;
  while (leaderHistory[latest - lag]?.fields?.version.counter > counter) lag += 1;
  return lag;
}

/**
 * Return a record's values. A set that's a CRDT shows its changes instead of its items, because they make it work.
 * @param {RecordState} record @param {ClusterState} cluster @param {Picture["toValue"]} toValue
 */
function storedValues(record, cluster, toValue) {
  const values = valuesOf(record, toValue);
  if (cluster.datatype !== "set" || !record.parts) return values;
  const items = record.parts.map(({ value, version }) => {
    // A removal of all items has no item to name.
    const item = toValue(value === "-" ? TOMBSTONE : value, version, true);
    // If timestamps decide what's in the set, they say more than the writer.
    return cluster.merge === "timestamps" ? { ...item, version: timeLabel(version.counter), isTimed: true } : item;
  });
  return values.map((value) => ({ ...value, items }));
}

/**
 * Return what a node has promised and accepted in Paxos.
 * @param {Shown} shown @param {string} node @param {Picture["toValue"]} toValue @param {Picture["toBallot"]} toBallot
 */
function acceptorOf({ timeline, scene: { key, at_us } }, node, toValue, toBallot) {
  const { promised, accepted, value } = timeline.at("acceptor", `${node}/${key}`, at_us) ?? {};
  return {
    promised: promised ? toBallot(promised) : null,
    accepted: accepted ? toBallot(accepted) : null,
    value: value ? toValue(value, null) : null,
  };
}
