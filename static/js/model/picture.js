/**
 * The one description of a moment. The stage draws it and the caption puts it into words, so they can't disagree.
 * Neither counts anything itself.
 *
 * picture_types.js explains each field. The nodes' cards come from node_cards.js, and the operations from
 * operation_pictures.js. An area marks the nodes of a quorum, a trail is the path of a message that has ended, and a
 * side is a part of a partitioned network.
 *
 * @import { ClusterState, MessageState, OperationState } from "../wire.js"
 * @import { OperationOf } from "./coordinators.js"
 * @import { Focus } from "./focus.js"
 * @import { Scene } from "./scene.js"
 * @import { Area, ClientCard, DatacenterView, NodeCard, Operation, PartitionSide } from "./picture_types.js"
 * @import { Gossip, Picture, Reply, Shown, Trail } from "./picture_types.js"
 * @import { Entry } from "./quorums.js"
 */
import { hasLevels, leads, merges, protocolOf, uses } from "../lib/protocols.js";
import { clientName } from "../lib/words.js";
import { ballotsIn, coordinatorsOf, runsPaxos, waitingTrails } from "./coordinators.js";
import { focusAt, operationIn } from "./focus.js";
import { gossipAt, NO_GOSSIP } from "./gossip.js";
import { keptAt } from "./kept.js";
import { nodeCards } from "./node_cards.js";
import { describeOperation } from "./operation_pictures.js";
import { effectOf, reads, TOMBSTONE, typeOf, writes } from "./operations.js";
import { chosenPair, inOrder, pairs, replier } from "./quorums.js";
import { highestFirst, ranksAt } from "./ranks.js";
import { cutLinks, homeOf, isCurrent, isCutBothWays, islands, isRefusal, isRushing, lastProgress } from "./scene.js";
import { newsOf } from "./tombstones.js";
import { isRebalancing, transfersAt, withoutRetraced } from "./transfers.js";
import { countIn, itemOf, itemsOf, paletteOf, siblingsOf, versionLabel, writerLabel } from "./values.js";

/** The notes about the start or the end of a node's fault. */
const NODE_FAULTS = new Set(["node_down", "node_up", "disk_lost", "disk_wiped", "node_frozen", "node_thawed"]);
/** Up to this many writers, every version vector has a cell for each one. */
const ALIGNED_MAX = 3;

/**
 * The last picture of each scene, and what else it depends on.
 * @type {WeakMap<Scene, { inputs: unknown[], picture: Picture }>}
 */
const cache = new WeakMap();

/** Return the description of a moment. It's made only once, so this is cheap. @param {Shown} shown */
export function pictureOf(shown) {
  const inputs = [shown.selection.thing, isRushing(shown), shown.mode];
  const cached = cache.get(shown.scene);
  if (cached?.inputs.every((input, i) => input === inputs[i])) return cached.picture;
  const picture = describeMoment(shown);
  cache.set(shown.scene, { inputs, picture });
  return picture;
}

/** @param {Shown} shown @returns {Picture} */
function describeMoment(shown) {
  const { scene, timeline, selection, mode } = shown;
  const { at_us, key, cluster } = scene;
  const selectedId = selection.thing?.kind === "operation" ? selection.thing.id : "";
  const selectedState = timeline.at("operation", selectedId, at_us);
  const toValue = styleValues(shown, selectedState);
  const toBallot = ballotsIn(shown, toValue);
  /** @type {OperationOf} */
  const operationOf = (id, state) => describeOperation(shown, id, state, toValue);
  const selected = selectedState && operationOf(selectedId, selectedState);

  const hasKeys = scene.records.some((record) => record.key !== key);
  const hasPaxos = runsPaxos(scene);
  const sides = sidesOf(shown);
  const nodes = leftToRight(nodeCards(shown, toValue, hasPaxos ? toBallot : null), sides, cluster);
  const clients = clientCards(shown, selected, operationOf);
  const sortedClients = leftToRight(clients, sides, cluster);
  const showsGossip = !selected && !isRushing(shown) && uses(cluster, "gossip_mode");
  const gossip = showsGossip ? gossipAt({ ...shown, toValue }) : NO_GOSSIP;
  const lastCoordinators = coordinatorsOf(shown, { nodes, clients: sortedClients }, operationOf);
  // Gossip has no coordinator.
  const coordinators = lastCoordinators && gossip.hasStage ? [] : lastCoordinators;

  const focus = focusOf(shown, selected, gossip.hasStage);
  const moment = { ...shown, toValue };
  const transfers = isRushing(shown) ? [] : transfersAt(moment, selected?.id);
  const hasMoved = isRebalancingLatest(shown, focus, transfers) && !gossip.round?.isRunning;
  const focusedClient = gossip.hasStage || hasMoved ? null : (selected?.state.client ?? clientInFocus(shown, focus));
  const operation = clients.find(({ id }) => id === focusedClient)?.operation ?? null;
  const staleReply = selected && staleReplyOf(shown, selected, operationOf);
  const withArea =
    staleReply?.write ??
    writeDuringRead(shown, operation, clients) ??
    operation ??
    writeBeforeFault(shown, focus, clients);
  const hasAreas = withArea && !gossip.hasStage && showsQuorums(shown, selected, sides);
  const areas = hasAreas ? areasOf(shown, withArea, coordinators ? [] : clients, operationOf) : [];
  const trails = operation ? trailsOf(shown, operation, { clients, sides }) : [];
  trails.push(...waitingTrails(scene, coordinators ?? []));
  const [writeQuorum = [], readQuorum = []] = areas.map((area) => area.operation.counted);
  return {
    key,
    hasKeys,
    cluster,
    nodes,
    clients: sortedClients,
    coordinators,
    hasPaxos,
    toBallot,
    // Folded cards show no values.
    tie: tieOf(shown, gossip.hasStage ? [] : clients, toValue),
    datacenters: datacentersOf(cluster, nodes, sortedClients, sides),
    ...focus,
    news: newsOf(timeline, scene),
    operation,
    staleReply,
    missing: timeline.at("missing", key, at_us),
    kept: keptAt(shown, { operation, line: focus.line }, toValue),
    areas,
    shared: readQuorum.filter((node) => writeQuorum.includes(node)),
    trails: lastOfEachLink([...refusedTrails(shown, gossip), ...withoutRetraced(moment, trails, transfers)]),
    gossip,
    transfers,
    isRebalancing: hasMoved,
    sides,
    anyNodesWillDo: anyNodesWillDo(shown) && !scene.links.some(({ cut, loss }) => cut || loss > 0),
    isRushing: isRushing(shown),
    hidesThreshold: mode.hides.threshold,
    hidesRule: mode.hides.threshold || mode.hides.rule,
    toValue,
  };
}

/**
 * Return a card for each client that has a part, with its selected operation, or else its latest one.
 * @param {Shown} shown @param {Operation | null} selected @param {OperationOf} operationOf @returns {ClientCard[]}
 */
function clientCards(shown, selected, operationOf) {
  const { bystanders } = shown.mode.story;
  const withPart = shown.scene.clients.filter(({ id, latest }) => latest || !bystanders.includes(id));
  return withPart.map(({ id, state, latest }) => {
    const operation = selected?.state.client === id ? selected : latest && operationOf(...latest);
    const earlier = operation && overlappingOperation(shown.scene, operation);
    return {
      id,
      name: clientName(id),
      skew_us: state.skew_us,
      operation,
      earlier: earlier ? operationOf(...earlier) : null,
      staleRead: operation?.missed ? operation.id : null,
    };
  });
}

/**
 * Return the client's operation that was still in progress when this one began. If there are several, return the one
 * that ends last.
 * @param {Scene} scene @param {Operation} operation @returns {Entry | undefined}
 */
function overlappingOperation({ operations, hasBars }, { id, state: { client, invoked_us } }) {
  const index = operations.findIndex(([otherId]) => otherId === id);
  if (hasBars || index < 0) return undefined;
  const end_us = (/** @type {OperationState} */ state) => state.responded_us ?? Number.MAX_VALUE;
  const older = operations.slice(index + 1);
  const overlapping = older.filter(([, state]) => state.client === client && end_us(state) > invoked_us);
  return overlapping.sort(([, a], [, b]) => end_us(b) - end_us(a))[0];
}

/**
 * Return the notes that a moment is about.
 * @param {Shown} shown @param {Operation | null} selected @param {boolean} hidesOperations @returns {Focus}
 */
function focusOf(shown, selected, hidesOperations) {
  const { timeline, scene } = shown;
  // In traffic, gossip and faults don't take the stage from the requests.
  if (selected || scene.traffic) return { line: null, notes: [], isGossiping: false };
  const { hides, story } = shown.mode;
  return focusAt(timeline, scene.at_us, { hidesHolds: hides.holds, hidesOperations, prepared_us: story.prepared_us });
}

/**
 * Return true if data has moved since the note in focus. An operation in progress comes first.
 * @param {Shown} shown @param {Focus} focus @param {Picture["transfers"]} transfers
 */
function isRebalancingLatest({ scene }, { line }, transfers) {
  const latest = transfers.findLast(isRebalancing);
  if (!line || !latest || scene.operations[0]?.[1].outcome === "pending") return false;
  // That a node has joined or left says more than the last move, which it has waited for.
  return latest.at_us > line.at_us;
}

/**
 * Return the client whose operation the note in focus is about, if any. In traffic, it's the latest request.
 * @param {Shown} shown @param {Focus} focus
 */
function clientInFocus({ timeline, scene }, { line }) {
  const id = scene.traffic ? (scene.traffic.by_hand ?? scene.operations[0]?.[0]) : line && operationIn(line);
  return id ? timeline.at("operation", String(id), scene.at_us)?.client : undefined;
}

// Values

/**
 * Give the values of a moment their styles, and return the function that describes a value.
 * @param {Shown} shown @param {OperationState | null} selected @returns {Picture["toValue"]}
 */
function styleValues({ scene, timeline }, selected) {
  const isSet = (/** @type {string} */ text) => scene.cluster.datatype === "set" && text.startsWith("{");
  // An item of a set looks the same on its button, in its changes, and in the set.
  const styledText = (/** @type {string} */ text) => (scene.cluster.datatype === "set" ? itemOf(text) : text);
  const texts = visibleValues(scene, selected).flatMap((text) => (isSet(text) ? itemsOf(text) : text));
  const palette = paletteOf(timeline);
  palette.show(new Set(texts.map(styledText)));

  const hasVersions = showsVersions(scene);
  const writers = scene.nodes.flatMap(({ record }) => Object.keys(record?.vectors?.merged.highest ?? {}));
  const isClaimed = !hasVersions && isAboutClaims(scene, selected);
  /** @type {Picture["toValue"]} */
  const toValue = (text, version, isSibling, vector) => {
    // To a compare-and-set, a deleted key is simply empty.
    if (text === TOMBSTONE && isClaimed) return { text, version: "", style: "none" };

    let label = "";
    if (version && isSibling) label = writerLabel(version);
    else if (version && hasVersions) label = versionLabel(version, scene.cluster);

    if (vector) return { text, version: label, style: palette.styleOf(text), vector: cellsOf(vector, writers) };
    if (!isSet(text)) return { text, version: label, style: palette.styleOf(styledText(text)) };
    return { text, version: label, style: "none", items: itemsOf(text).map((item) => toValue(item, null)) };
  };
  return toValue;
}

/**
 * Return a cell for each writer, also with a 0, so that all vectors line up. With many writers, leave out the zeros.
 * @param {import("../wire.js").Vector} vector @param {string[]} writers those of the values on the nodes
 */
export function cellsOf(vector, writers) {
  const own = Object.keys(vector.highest);
  const all = [...new Set([...writers, ...own])];
  return (all.length > ALIGNED_MAX ? own : all).sort(inOrder).map((writer) => `${writer}:${countIn(vector, writer)}`);
}

/** @param {Scene} scene @param {OperationState | null} selected */
function operationsOnCards({ clients }, selected) {
  const latest = clients.flatMap((client) => client.latest?.[1] ?? []);
  return selected ? [...latest, selected] : latest;
}

/**
 * Return true if the key's latest operation is a compare-and-set, and no card shows another key or an unfinished
 * operation. The caption of such a card would say "tombstone".
 * @param {Scene} scene @param {OperationState | null} selected
 */
function isAboutClaims(scene, selected) {
  const [, latest] = scene.operations.find(([, { key }]) => key === scene.key) ?? [];
  if (!latest || !typeOf(latest.type).compares) return false;
  const others = operationsOnCards(scene, selected).filter(({ type }) => !typeOf(type).compares);
  return others.every(({ key, outcome }) => key === scene.key && outcome !== "pending");
}

/** Return the values on the nodes, on the clients' cards, and in hints. @param {Scene} scene @param {OperationState | null} selected */
function visibleValues(scene, selected) {
  const { nodes, hints } = scene;
  const records = nodes.flatMap(({ record }) => record ?? []);
  const operations = operationsOnCards(scene, selected);
  const siblings = [...records, ...operations.map(effectOf)].flatMap(siblingsOf);
  return [...siblings, ...hints].map(({ value }) => value);
}

/** Return true if values are labeled with their versions. @param {Scene} scene */
function showsVersions({ cluster, operations, key }) {
  // Next to a sum, a version would look like a part of it.
  if (merges(cluster)) return false;
  // If all writes are compare-and-sets, their conditions decide.
  const keyWrites = operations.filter(([, state]) => state.key === key && typeOf(state.type).takes_value);
  return !keyWrites.length || keyWrites.some(([, { type }]) => !typeOf(type).compares);
}

/**
 * Return two values that only a rule for ties can put in order, if the highest version on the nodes has them.
 * @param {Shown} shown @param {Picture["clients"]} clients @param {Picture["toValue"]} toValue
 * @returns {Picture["tie"]}
 */
function tieOf({ timeline, scene }, clients, toValue) {
  const { nodes, cluster, key, at_us } = scene;
  const records = nodes.flatMap(({ record }) => record ?? []);
  const okWrites = clients
    .flatMap(({ operation }) => (operation ? effectOf(operation.state) : []))
    .filter((state) => state.key === key && writes(state.type) && state.outcome === "ok");
  const values = [...records, ...okWrites].flatMap(({ value, version }) =>
    version ? { value: value ?? TOMBSTONE, version } : [],
  );
  const [winner, ...others] = highestFirst(values, ranksAt(timeline, at_us, key));
  const loser = others.find(
    ({ value, version }) => version.counter === winner.version.counter && value !== winner.value,
  );
  if (!loser || !uses(cluster, "versions")) return null;
  const isVersionShown = toValue("", winner.version).version !== "";
  if (!isVersionShown) return null;

  let rule = "writer";
  if (cluster.versions === "clock" && cluster.ties === "cassandra") rule = "cassandra";
  else if (winner.version.writer === loser.version.writer) rule = "later";
  return {
    winner: toValue(winner.value, winner.version),
    loser: toValue(loser.value, loser.version),
    rule,
    writer: clientName(winner.version.writer),
  };
}

// Areas and trails

/**
 * Return the latest operation if it's a write, and the moment is about a node's fault. Its quorum shows what's at stake.
 * @param {Shown} shown @param {Focus} focus @param {ClientCard[]} clients
 */
function writeBeforeFault(shown, { line }, clients) {
  if (!line || !NODE_FAULTS.has(line.note.code)) return null;
  const [latestId] = shown.scene.operations[0] ?? [];
  const operation = clients.find((client) => client.operation?.id === latestId)?.operation;
  return operation && writes(operation.state.type) ? operation : null;
}

/**
 * Return the write whose quorum stays while the traffic's read is on its way.
 * @param {Shown} shown @param {Operation | null} operation the one in focus @param {ClientCard[]} clients
 */
function writeDuringRead({ scene, selection }, operation, clients) {
  const isReading = operation?.outcome === "pending" && reads(operation.state.type);
  if (!scene.traffic || !isReading || selection.is("operation", operation.id)) return null;
  const write = clients.find(({ id }) => id === scene.traffic?.writer)?.operation;
  return write && writes(write.state.type) ? write : null;
}

/**
 * Describe the moment in which a node gives a read the answer that makes it stale; null: it's another moment.
 * @param {Shown} shown @param {Operation} read @param {OperationOf} operationOf @returns {Picture["staleReply"]}
 */
function staleReplyOf({ timeline, scene: { at_us } }, { id, outcome }, operationOf) {
  const report = timeline.at("read_report", id, Infinity);
  if (!report?.replied_by || report.replied_us !== at_us || outcome !== "pending") return null;
  const [{ write, lacking, relation }] = report.writes;
  const state = timeline.at("operation", write, at_us);
  const node = report.replied_by;
  return state && { node, cause: lacking[node], relation, write: operationOf(write, state) };
}

/** Return true if quorums get areas. @param {Shown} shown @param {Operation | null} selected @param {PartitionSide[]} sides */
function showsQuorums({ scene, selection, mode }, selected, sides) {
  const isSelectedByUser = selected !== null && !selection.thing?.isOffered;
  if (mode.hides.quorums || mode.hides.threshold) return isSelectedByUser;
  if (selected) return true;
  // A cut is the point while it lasts, and a leader's quorum isn't, unless someone asks.
  return !sides.length && !protocolOf(scene.cluster).has_leader;
}

/**
 * Return the area of an operation's quorum, or those of the write and the read of its pair.
 * @param {Shown} shown @param {Operation} operation @param {ClientCard[]} cards those that count replies
 * @param {OperationOf} operationOf @returns {Area[]}
 */
function areasOf(shown, operation, cards, operationOf) {
  const { key, cluster, session } = shown.scene;
  const { state } = operation;
  const hasQuorum = (uses(cluster, "w") || hasLevels(cluster)) && state.via === operation.by && !operation.isHinted;
  if (state.outcome !== "ok" || state.key !== key || !hasQuorum || state.applied === false) return [];

  const operations = writeAndRead(shown, operation, operationOf) ?? [operation];
  // A console writes its first row at ALL, before any line. That quorum would contradict the level in its header.
  const ownOperations = operations.filter((marked) => !session || marked.state.invoked_us > 0);
  return ownOperations.map((marked) => ({
    kind: writes(marked.state.type) ? "write" : "read",
    operation: marked,
    isOnCard: isCurrent(marked.id, cluster) && cards.some((card) => card.operation?.id === marked.id),
  }));
}

/**
 * Return the write and the read whose quorums explain an operation, which is one of them; null: there's no such pair.
 * @param {Shown} shown @param {Operation} operation @param {OperationOf} operationOf
 */
function writeAndRead({ timeline, scene: { at_us }, selection }, { id, state }, operationOf) {
  // A write is only compared with a read if someone asks.
  if (!reads(state.type) && !selection.is("operation", id)) return null;
  const pair = chosenPair(pairs(timeline, id, state, at_us), selection.thing?.pairedWith);
  if (!pair?.overlap) return null;

  const write = operationOf(...pair.write);
  const read = operationOf(...pair.read);
  const areOk = write.state.outcome === "ok" && read.state.outcome === "ok";
  return areOk && !write.isHinted ? [write, read] : null;
}

/**
 * Return the paths that explain an operation: where its value went or came from, and where its messages were lost.
 * @param {Shown} shown @param {Operation} focused @param {Pick<Picture, "clients" | "sides">} picture
 * @returns {Trail[]}
 */
function trailsOf(shown, focused, { clients, sides }) {
  const cut = cutLinks(shown.scene);
  const hasTwoLeaders = shown.scene.nodes.filter(({ state }) => leads(state)).length > 1;
  // Next to each other, the sides of a cut show what each client can still do.
  const operations = sides.length ? clients.flatMap(({ operation }) => operation ?? []) : [focused];

  return operations.flatMap((operation) => {
    const { outcome } = operation.state;
    // A leader's OK is only surprising if you see that the other side never got the write.
    const showsLosses = hasTwoLeaders || (operation === focused && outcome !== "ok");
    const lost = showsLosses ? lostTrails(shown, operation) : [];
    const delivered = outcome === "pending" ? rejectedTrails(shown, operation) : deliveredTrails(shown, operation);
    // An arrow through a cut would say that messages cross it.
    return lastOfEachLink([...lost, ...delivered]).filter((trail) => trail.lostAt !== null || !cut.has(linkOf(trail)));
  });
}

/** @param {Trail} trail */
const linkOf = ({ source, target }) => `${source}>${target}`;

/** @param {Trail[]} trails */
const lastOfEachLink = (trails) => [...new Map(trails.map((trail) => [linkOf(trail), trail])).values()];

/** Return the trails of refused requests whose senders haven't found out yet. @param {Shown} shown @param {Gossip} gossip @returns {Trail[]} */
function refusedTrails(shown, { exchanges }) {
  if (isRushing(shown)) return [];
  return shown.timeline.inFlight(shown.scene.at_us).flatMap(([id, message]) => {
    // An exchange shows that on its own line.
    if (!isRefusal(message) || exchanges.some((exchange) => exchange.message === id)) return [];
    const { operation, source, target } = message;
    return { operation, source: target, target: source, role: "request", value: null, lostAt: 1, isRefused: true };
  });
}

/** Return the trails of an operation's messages that never arrived. @param {Shown} shown @param {Operation} operation @returns {Trail[]} */
function lostTrails({ timeline, scene: { at_us } }, { id, state, values }) {
  return timeline.flightsBetween(state.invoked_us, state.responded_us ?? at_us).flatMap((flight) => {
    /** @type {MessageState | null} */
    const message = flight.versions.at(-1)?.fields;
    if (flight.until_us > at_us || message?.operation !== id || message.fate === "delivered") return [];
    if (isRefusal(message)) return [];
    const { source, target, role, fate } = message;
    const ending = { lostAt: lastProgress(flight), isRefused: fate === "refused" };
    return { operation: id, source, target, role, value: values[0] ?? null, ...ending };
  });
}

/**
 * Return the trails to the replicas that stored a value, from those that returned one, and back to the client.
 * @param {Shown} shown @param {Operation} operation @returns {Trail[]}
 */
function deliveredTrails(shown, operation) {
  const { id, state, by, replies, values } = operation;
  const sender = by ?? state.client;
  /** @param {string} source @param {string} target @param {Trail["role"]} role @param {Trail["value"]} value */
  const trail = (source, target, role, value = values[0] ?? null) => ({
    operation: id,
    source,
    target,
    role,
    value,
    lostAt: null,
  });

  const areReplicasUnknown = state.via && !by;
  const tracedReplies = areReplicasUnknown ? [] : replies.filter((reply) => hasTrail(shown, operation, reply));
  /** @type {Trail[]} */
  const trails = tracedReplies.map(({ node, kind, value, count }) => {
    if (kind === "ack") return trail(sender, node, "request");
    return trail(node, sender, "reply", kind === "version" || count > 1 ? null : value);
  });

  const answeringNode = replier(state);
  if (answeringNode) trails.push(trail(answeringNode, state.client, "reply"));
  if (by && operation.isUnavailable) trails.push({ ...trail(by, state.client, "reply"), isFailure: true });
  return trails;
}

/**
 * Return the trails of the rejections that have made a proposer give up its ballot.
 * @param {Shown} shown @param {Operation} operation @returns {Trail[]}
 */
function rejectedTrails({ timeline, scene }, { id, by, steps, replies }) {
  if (!by || steps?.at(-1) !== "back_off") return [];
  // On the same path, a trail would seem to belong to the message.
  const busyLinks = timeline
    .inFlight(scene.at_us)
    .flatMap(([, { source, target }]) => [`${source}>${target}`, `${target}>${source}`]);
  const rejection = /** @type {const} */ ({ operation: id, role: "reply", value: null, lostAt: null, isFailure: true });
  return replies
    .filter(({ node, status }) => status === "rejected" && node !== by)
    .map(({ node }) => ({ ...rejection, source: node, target: by }))
    .filter((trail) => !busyLinks.includes(linkOf(trail)));
}

/** Return true if a reply gets an arrow. @param {Shown} shown @param {Operation} operation @param {Reply} reply */
function hasTrail({ scene: { key, nodes, hints, cluster } }, { state, by, counted }, { node, value, count }) {
  if (state.key !== key || !counted.includes(node)) return false;
  // A leader or a coordinator reaches its own disk without a message.
  if (node === by) return false;
  const isMergedIn = merges(cluster) && !reads(effectOf(state).type);
  if (!value || count > 1 || isMergedIn) return true;

  // An arrow with a value must end at a node that shows that value.
  const record = nodes.find(({ id }) => id === node)?.record;
  const siblings = record ? siblingsOf(record) : [];
  const nodeHints = hints.filter(({ holder }) => holder === node);
  return [...siblings, ...nodeHints].some((stored) => stored.value === value.text);
}

// Partitions and data centers

/** Return true if a write only needs enough nodes, whichever they are. @param {Shown} shown */
function anyNodesWillDo({ timeline, scene: { cluster, nodes, at_us } }) {
  if (!uses(cluster, "r") || cluster.n !== nodes.length || cluster.write_to !== "all") return false;
  // While data moves, a write also needs a quorum of the old replicas.
  return timeline.all("replicas", at_us).every(([, { pending }]) => !pending.length);
}

/**
 * Return the parts of the network, if every node is in one. A client is only on a side if it reaches no other.
 * @param {Shown} shown @returns {PartitionSide[]}
 */
function sidesOf(shown) {
  const { scene, mode } = shown;
  const { nodes, clients, cluster } = scene;
  const cut = cutLinks(scene);
  const ids = leftToRight(nodes, [], cluster).map(({ id }) => id);
  const groups = cut.size ? islands(cut, ids) : [];
  if (groups.flat().length < nodes.length) return [];

  const clientGroups = clients.map(({ id }) => {
    const reachable = groups.filter((group) => group.some((node) => !isCutBothWays(cut, id, node)));
    return reachable.length === 1 ? reachable[0] : undefined;
  });
  const areClientsDivided = !clientGroups.includes(undefined);
  const isSimpleSplit = areClientsDivided && !cluster.datacenters.length;
  if (isSimpleSplit) {
    // Keep the clients in their order, because their buttons must not move.
    const rank = (/** @type {string[]} */ group) =>
      clientGroups.includes(group) ? clientGroups.indexOf(group) : clients.length;
    groups.sort((a, b) => rank(a) - rank(b));
  }

  return groups.map((group) => {
    const up = nodes.filter(({ id, state }) => group.includes(id) && !["down", "frozen"].includes(state.status)).length;
    return {
      nodes: group,
      clients: areClientsDivided ? clients.filter((_, i) => clientGroups[i] === group).map(({ id }) => id) : [],
      up,
      canWrite: isSimpleSplit && anyNodesWillDo(shown) && !mode.hides.threshold ? up >= cluster.thresholds.write : null,
    };
  });
}

/**
 * Put the members of each data center next to each other. In it, do the same for each side, so that one line can divide
 * them, and then for each rack.
 * @template {{ id: string }} T @param {T[]} cards @param {PartitionSide[]} sides @param {ClusterState} cluster
 */
function leftToRight(cards, sides, cluster) {
  const racks = cluster.datacenters.flatMap((datacenter) => datacenter.racks);
  const datacenterOf = (/** @type {T} */ { id }) => homeOf(cluster, id);
  const sideOf = (/** @type {T} */ { id }) =>
    sides.findIndex((side) => side.nodes.includes(id) || side.clients.includes(id));
  const rackOf = (/** @type {T} */ { id }) => racks.findIndex((rack) => rack.includes(id));
  return cards.toSorted((a, b) => datacenterOf(a) - datacenterOf(b) || sideOf(a) - sideOf(b) || rackOf(a) - rackOf(b));
}

/**
 * @param {ClusterState} cluster @param {NodeCard[]} nodes @param {ClientCard[]} clients @param {PartitionSide[]} sides
 * @returns {DatacenterView[]}
 */
function datacentersOf(cluster, nodes, clients, sides) {
  return cluster.datacenters.map(({ name, n }, index) => {
    const isMember = (/** @type {string} */ id) => homeOf(cluster, id) === index;
    const nodeIds = nodes.map(({ id }) => id).filter(isMember);
    const clientIds = clients.map(({ id }) => id).filter(isMember);
    const isCutOff = sides.some((side) => side.nodes.join() === nodeIds.join());
    return { name, n, nodes: nodeIds, clients: clientIds, isCutOff };
  });
}
