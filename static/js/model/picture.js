/**
 * The one description of a moment. The stage draws it and the caption puts it into words, so they can't disagree.
 * Neither counts anything itself.
 *
 * @import { Answer, ClusterState, MessageState, OperationState, RecordState, Version } from "../wire.js"
 * @import { QuorumRequest } from "./quorums.js"
 * @import { Scene, SceneNode } from "./scene.js"
 * @import { Value } from "./values.js"
 * @import { Area, ClientCard, DatacenterView, Ends, NodeCard, Operation, Picture, Reply, Shown, PartitionSide, Trail } from "./picture_types.js"
 */
import { hasLevels, hasSiblings, leads, merges, protocolOf, uses } from "../lib/protocols.js";
import { clientName } from "../lib/words.js";
import { ballotsIn, coordinatorsOf, leaderOf, repliesTo, runsPaxos } from "./coordinators.js";
import { outcomeOf } from "./descriptions.js";
import { focusAt } from "./focus.js";
import { contentsOf } from "./message_contents.js";
import { effectOf, holds, reads, signed, TOMBSTONE, typeOf, writes } from "./operations.js";
import { chosenPair, counted, hasQuorums, inOrder, isCounted, isLate, pairs, replier, requestOf } from "./quorums.js";
import { compare, cutLinks, isCurrent, islands, isRushing, lastProgress } from "./scene.js";
import { countUntil } from "./timeline.js";
import { hadPurged, hasPurged, newsOf, timeLeft, wasDeleted } from "./tombstones.js";
import { itemsOf, paletteOf, valuesText, versionLabel, writerLabel } from "./values.js";

/** How many of a node's earlier records to search for writes that it has replaced. */
const REPLACED_MAX = 20;

/** The last picture of each scene, and what else it depends on. @type {WeakMap<Scene, [unknown[], Picture]>} */
const pictures = new WeakMap();

/** Return the description of a moment. It's made only once, so this is cheap. @param {Shown} shown */
export function pictureOf(shown) {
  const inputs = [shown.selection.thing, isRushing(shown), shown.hidesThreshold, shown.hidesQuorums, shown.hidesHolds];
  const [before, known] = pictures.get(shown.scene) ?? [];
  if (known && inputs.every((input, i) => input === before?.[i])) return known;
  const picture = describe(shown);
  pictures.set(shown.scene, [inputs, picture]);
  return picture;
}

/** @param {Shown} shown @returns {Picture} */
function describe(shown) {
  const { scene, timeline, selection, hidesThreshold = false } = shown;
  const { at_us, key, cluster } = scene;
  const selectedId = selection.thing?.kind === "operation" ? selection.thing.id : "";
  const selected = timeline.at("operation", selectedId, at_us);
  const toValue = valuesIn(shown, selected);
  /** @param {string} id @param {OperationState} state */
  const operationOf = (id, state) => describeOperation(shown, id, state, toValue);
  const sides = sidesOf(shown);
  const clients = scene.clients.map(({ id, state, latest, staleRead }) => {
    const operation = selected?.client === id ? operationOf(selectedId, selected) : latest && operationOf(...latest);
    const earlier = operation && overlapping(scene, operation.id, operation.state);
    return {
      id,
      name: clientName(id),
      skew_us: state.skew_us,
      operation,
      earlier: earlier ? operationOf(...earlier) : null,
      staleRead: operation?.missed && !isRushing(shown) ? operation.id : staleRead,
    };
  });
  // While a workload runs, no single event is the point.
  const [last = null] = selected ? [] : timeline.notesBy(at_us, 1);
  const focus =
    selected || isRushing(shown) ? { line: last, notes: [], isGossiping: false } : focusAt(timeline, at_us, shown);
  // A lost write is news about a node. Its client has moved on.
  const facts = focus.line?.note.code === "write_lost" ? null : focus.line?.note.facts;
  const client = (selected ?? timeline.at("operation", String(facts?.operation), at_us))?.client;
  const operation = clients.find(({ id }) => id === client)?.operation ?? null;
  const marked = isRushing(shown) && !selected ? null : operation;
  // A cut is the point while it lasts, and a leader's quorum isn't, unless someone asks.
  const isHidden = shown.hidesQuorums || hidesThreshold;
  const isAsked = selected && !(isHidden && selection.thing?.isOffered);
  const hasAreas = marked && (isAsked || !(isHidden || sides.length || protocolOf(cluster).has_leader));
  const hasPaxos = runsPaxos(scene);
  const toBallot = ballotsIn(shown, toValue);
  const nodes = inPlace(nodesOf(shown, toValue, hasPaxos ? toBallot : null), sides, cluster);
  const cards = inPlace(clients, sides, cluster);
  const coordinators = coordinatorsOf(scene, { nodes, clients: cards, sides }, operationOf);
  const areas = hasAreas ? areasOf(shown, marked, coordinators ?? clients, operationOf) : [];
  // Next to each other, the sides of a cut show what each client can still do.
  const traced = !marked ? [] : sides.length ? clients.flatMap((one) => one.operation ?? []) : [marked];
  const hasKeys = scene.records.some((record) => record.key !== key);
  return {
    key,
    hasKeys,
    cluster,
    nodes,
    clients: cards,
    coordinators,
    hasPaxos,
    toBallot,
    tie: tieOf(scene, clients, toValue),
    datacenters: datacentersOf(cluster, nodes, cards, sides),
    ...focus,
    news: newsOf(timeline, scene),
    operation,
    areas,
    shared: areas[1]?.operation.counted.filter((node) => areas[0]?.operation.counted.includes(node)) ?? [],
    trails: traced.flatMap((one) => trailsOf(shown, one, one === marked, areas.length > 0 && one.by !== null)),
    ...(focus.isGossiping ? gossipOf(shown, nodes, toValue, hasKeys) : { transfer: null, agreeing: [] }),
    sides,
    isRushing: isRushing(shown),
    hidesThreshold,
    toValue,
  };
}

/**
 * Return what the gossip messages in flight show: a value on its way, and two nodes that have nothing to exchange.
 * @param {Shown} shown @param {NodeCard[]} nodes @param {Picture["toValue"]} toValue @param {boolean} hasKeys
 * @returns {Pick<Picture, "transfer" | "agreeing">}
 */
function gossipOf({ timeline, scene: { at_us, key, links } }, nodes, toValue, hasKeys) {
  const exchanges = timeline.inFlight(at_us).flatMap(([id, message]) => {
    const { source, target, type } = message;
    const isOpen = !links.some((link) => link.source === source && link.target === target);
    const [one, other] = nodes.filter((node) => node.id === source || node.id === target);
    if (!isOpen || !one || !other || !type.startsWith("gossip")) return [];
    const { value } = contentsOf(timeline, id, message, { toValue, toBallot: () => toValue("", null), hasKeys, key });
    return { source, target, value, agrees: !hasKeys && valuesText(one.values) === valuesText(other.values) };
  });
  const carrying = exchanges.find(({ value }) => value);
  const idle = exchanges.find(({ value, agrees }) => !value && agrees);
  return {
    transfer: carrying?.value ? { source: carrying.source, target: carrying.target, value: carrying.value } : null,
    agreeing: idle ? [idle.source, idle.target] : [],
  };
}

/**
 * Give the values of a moment their styles, and return the function that describes a value.
 * @param {Shown} shown @param {OperationState | null} selected @returns {Picture["toValue"]}
 */
function valuesIn({ scene, timeline }, selected) {
  const operations = [...scene.clients.flatMap(({ latest }) => latest?.[1] ?? []), ...(selected ? [selected] : [])].map(
    effectOf,
  );
  const all = [
    ...[...scene.nodes.flatMap(({ record }) => record ?? []), ...operations].flatMap(siblingsOf),
    ...scene.hints,
  ];
  const palette = paletteOf(timeline);
  const isSet = (/** @type {string} */ text) => scene.cluster.datatype === "set" && text.startsWith("{");
  palette.show(new Set(all.flatMap(({ value }) => (isSet(value) ? itemsOf(value) : value))));
  const changes = scene.operations.filter(([, one]) => one.key === scene.key && typeOf(one.type).takes_value);
  // Next to a sum, a version would look like a part of it. Of compare-and-sets, the condition decides.
  const hasVersions =
    !merges(scene.cluster) && !(changes.length && changes.every(([, { type }]) => typeOf(type).compares));
  /** @type {Picture["toValue"]} */
  const toValue = (text, version, isSibling) => ({
    text,
    version: !version ? "" : isSibling ? writerLabel(version) : hasVersions ? versionLabel(version, scene.cluster) : "",
    ...(isSet(text)
      ? { style: "none", items: itemsOf(text).map((item) => toValue(item, null)) }
      : { style: palette.styleOf(text) }),
  });
  return toValue;
}

/** Return the values of a record or an operation. @param {RecordState | OperationState} state @param {Picture["toValue"]} toValue */
export const valuesOf = (state, toValue) =>
  siblingsOf(state).map((one, _, all) => toValue(one.value, one.version, all.length > 1));

/**
 * Return two values that only a rule for ties can put in order, if the highest version on the nodes has them.
 * @param {Scene} scene @param {Picture["clients"]} clients @param {Picture["toValue"]} toValue
 * @returns {Picture["tie"]}
 */
function tieOf({ nodes, cluster, key }, clients, toValue) {
  const written = clients
    .flatMap(({ operation }) => (operation ? effectOf(operation.state) : []))
    .filter((one) => one.key === key && writes(one.type));
  const [winner, ...others] = [
    ...nodes.flatMap(({ record }) => record ?? []),
    ...written.filter((one) => one.outcome === "ok"),
  ]
    .flatMap((one) => (one.version ? { value: one.value ?? TOMBSTONE, version: one.version, write: one.write } : []))
    .sort((a, b) => compare(b.version, a.version));
  const loser = others.find((one) => one.version.counter === winner?.version.counter && one.value !== winner.value);
  if (!winner || !loser || !uses(cluster, "versions") || !toValue("", winner.version).version) return null;
  const isByValue = cluster.versions === "clock" && cluster.ties === "cassandra";
  return {
    winner: toValue(winner.value, winner.version),
    loser: toValue(loser.value, loser.version),
    rule: isByValue ? "cassandra" : winner.version.writer === loser.version.writer ? "later" : "writer",
    writer: clientName(winner.version.writer),
  };
}

/**
 * Return the values of a record or an operation: none, one, or its siblings.
 * @param {RecordState | OperationState} state @returns {readonly { value: string, version: Version | null }[]}
 */
function siblingsOf(state) {
  const { version, siblings } = state;
  const value = "type" in state ? signed(state) : state.value;
  if (siblings.length > 1) return siblings;
  // A read that finds a tombstone returns no value, but has a version.
  return value === null && version === null ? [] : [{ value: value ?? TOMBSTONE, version }];
}

/**
 * Return how a record compares with those of other nodes if versions are vectors, whose numbers have no order. A write
 * is only known to be old once some node has replaced it.
 * @param {Shown} shown @returns {(record: RecordState) => NodeCard["standing"]}
 */
function siblingStandings({ timeline, scene: { nodes, key, at_us } }) {
  const writesIn = (/** @type {RecordState} */ record) =>
    (record.parts ?? (record.siblings.length ? record.siblings : [record])).map(({ write }) => write);
  const replaced = new Set();
  for (const { id, record } of nodes) {
    const earlier = timeline.versions("record", `${id}/${key}`).filter((version) => version.at_us <= at_us);
    // A wiped disk replaces nothing.
    const kept = earlier.slice(earlier.findLastIndex(({ fields }) => !fields) + 1).slice(-REPLACED_MAX);
    for (const write of kept.flatMap(({ fields }) => writesIn(fields)))
      if (record && !writesIn(record).includes(write)) replaced.add(write);
  }
  const current = nodes.flatMap(({ record }) => (record ? writesIn(record) : [])).filter((one) => !replaced.has(one));
  return (record) => {
    const own = writesIn(record);
    if (own.some((write) => replaced.has(write))) return "behind";
    return current.every((write) => own.includes(write)) ? "newest" : "differs";
  };
}

/**
 * @param {Shown} shown @param {Picture["toValue"]} toValue @param {Picture["toBallot"] | null} toBallot
 * @returns {NodeCard[]}
 */
function nodesOf(shown, toValue, toBallot) {
  const { nodes, hints, records, key, cluster, at_us } = shown.scene;
  const leader = leaderOf(shown.scene);
  /** @param {RecordState | null} record */
  const lagOf = (record) => {
    const own = record?.version.counter ?? 0;
    // Versions can have gaps, so count those that the leader has stored.
    const all = leader ? shown.timeline.versions("record", `${leader.id}/${key}`) : [];
    const count = countUntil(all, at_us, (version) => version.at_us);
    let first = count;
    while (all[first - 1]?.fields?.version.counter > own) first -= 1;
    return count - first;
  };
  const ofSiblings = hasSiblings(cluster) ? siblingStandings(shown) : null;
  /** @param {SceneNode} node @returns {NodeCard["standing"]} */
  const standingOf = ({ id, record, behind, replica }) => {
    if (!record && hasPurged(id, shown)) return "purged";
    if (!record) return replica === false ? "aside" : behind ? "behind" : "empty";
    // The leader's log decides, whatever numbers an earlier leader has used.
    if (leader) return record.write === leader.record?.write ? "newest" : lagOf(record) ? "behind" : "differs";
    const standing = ofSiblings?.(record) ?? (behind ? "behind" : "newest");
    return standing !== "behind" && wasDeleted(record, shown) ? "was_deleted" : standing;
  };
  /** @param {RecordState} record */
  const storedIn = (record) => {
    const values = valuesOf(record, toValue);
    // A CRDT's changes are what makes it work.
    const items = cluster.datatype === "set" && record.parts?.map((one) => toValue(one.value, one.version, true));
    return items ? values.map((value) => ({ ...value, items })) : values;
  };
  /** @param {string} id @param {Picture["toBallot"]} toBallot */
  const paxosOf = (id, toBallot) => {
    const { promised, accepted, value } = shown.timeline.at("acceptor", `${id}/${key}`, at_us) ?? {};
    return {
      promised: promised ? toBallot(promised) : null,
      accepted: accepted ? toBallot(accepted) : null,
      value: value ? toValue(value, null) : null,
    };
  };
  return nodes.map((node) => {
    const { id, state, record, replica } = node;
    return {
      id,
      state,
      values: record ? storedIn(record) : [],
      counter: record?.version.counter ?? 0,
      standing: standingOf(node),
      isHome: replica === true,
      rack: Number(cluster.datacenters[homeOf(cluster, id)]?.racks.length) > 1 ? Number(state.rack) + 1 : 0,
      lag: lagOf(record),
      paxos: toBallot ? paxosOf(id, toBallot) : undefined,
      hints: hints
        .filter(({ holder }) => holder === id)
        .map(({ target, value, version }) => ({ target, value: toValue(value, version) })),
      timeLeft: timeLeft(node, shown.scene),
      otherKeys: records.filter((one) => one.node === id && one.key !== key).length,
    };
  });
}

/**
 * Return the client's operation that was still in progress when this one began. If there are several, return the one
 * that ends last.
 * @param {Scene} scene @param {string} id @param {OperationState} state
 */
function overlapping({ operations, workload }, id, { client, invoked_us }) {
  const place = operations.findIndex(([other]) => other === id);
  const end = (/** @type {[string, OperationState]} */ [, other]) => other.responded_us ?? Number.MAX_VALUE;
  if (workload || place < 0) return undefined;
  return operations
    .slice(place + 1)
    .filter((entry) => entry[1].client === client && end(entry) > invoked_us)
    .sort((a, b) => end(b) - end(a))[0];
}

/**
 * @param {Shown} shown @param {string} id @param {OperationState} state @param {Picture["toValue"]} toValue
 * @returns {Operation}
 */
function describeOperation({ timeline, scene: { at_us, nodes, verdict }, hidesThreshold }, id, state, toValue) {
  const request = requestOf(timeline, id, state, at_us);
  const cluster = timeline.at("cluster", "cluster", state.invoked_us) ?? timeline.at("cluster", "cluster", at_us);
  const effect = effectOf(state);
  const isRead = reads(effect.type);
  /** An answer only has its last sibling, but its message has their number. @param {Answer} answer */
  const countOf = ({ node, at_us: when_us, reply_kind }) => {
    const arrived = reply_kind === "value" && hasSiblings(cluster) ? timeline.flightsBetween(when_us, when_us) : [];
    const messages = arrived.map(({ versions }) => versions[0]?.fields);
    return messages.find((one) => one?.operation === id && one.source === node && one.role === "reply")?.count ?? 1;
  };
  // A client never gets a tombstone. It just finds nothing.
  const values = valuesOf(effect, toValue).filter(
    ({ text }) => !isRead || (state.outcome === "ok" && text !== TOMBSTONE),
  );
  const found = request.answers.find(({ version }) => version && request.version && !compare(version, request.version));
  const isPlain = found?.value && found.value !== TOMBSTONE && !hasSiblings(cluster) && !merges(cluster);
  // Until its client knows, a compare-and-set that wasn't applied only differs in having no version.
  const isDenied = typeOf(state.type).compares && request.outcome === "ok" && !request.version;
  const early = isDenied
    ? []
    : !isRead
      ? valuesOf({ ...effect, version: request.version }, toValue)
      : isPlain && request.outcome === "ok"
        ? [toValue(String(found.value), found.version)]
        : [];
  const handled = state.outcome === "ok" ? values : early;
  // Marking acknowledgments as late would tell how many were needed.
  const unlimited = hidesThreshold && !isRead ? { timely: Infinity, needed: Infinity } : {};
  const replies = repliesOf({ ...request, ...unlimited }, effect, handled[0] ?? null, toValue, cluster, countOf);
  const counted = replies.filter(({ status }) => status === "counted").map(({ node }) => node);
  const stale = timeline.at("stale_read", id, at_us);
  const newer = stale && toValue(stale.value, timeline.at("operation", stale.write, at_us)?.version ?? null);
  // Even with version vectors, a later write can lose: after a purge, its counter starts over.
  const hasLost = replies.some(
    ({ status, value }) => status === "counted" && value?.text === newer?.text && value?.version === newer?.version,
  );
  const { compares } = typeOf(state.type);
  const asksFirst =
    !isRead && !request.steps && (compares || (cluster?.versions === "ask" && uses(cluster, "versions")));
  const writesBack = isRead && request.round > 1;
  return {
    id,
    state,
    outcome: stale ? outcomeOf(timeline, id, state) : state.outcome,
    values,
    by: request.by,
    handled,
    level: state.level,
    place:
      cluster && request.by && cluster.datacenters.length > 1
        ? String(cluster.datacenters[homeOf(cluster, request.by)]?.name)
        : "",
    isUnavailable: (state.outcome === "pending" ? request : state).code === "unavailable",
    isHinted: state.level === "ANY" && !compares && request.outcome === "ok" && !counted.length,
    session: reads(state.type) && cluster && uses(cluster, "session") ? cluster.session : "none",
    isConfirmed: isRead && request.by !== null && cluster !== null && protocolOf(cluster).has_leader,
    asked: request.asked,
    replies: state.via && !request.by ? repliesTo(timeline, id, state, at_us, toValue) : replies,
    received: state.via ? answerOf(effect, values[0] ?? null) : replies,
    counted,
    // A replica and its fallback count as one.
    have:
      writesBack || request.steps ? request.have : new Set(counted.map((node) => request.fallbacks[node] ?? node)).size,
    needed: hidesThreshold || !isCounted(state, request, cluster) ? null : request.needed,
    steps: request.steps,
    ballots: request.ballots,
    decision: request.outcome,
    rounds: asksFirst ? [compares ? "compare" : "ask", "store"] : writesBack ? ["read", "write_back"] : null,
    round: writesBack || (asksFirst && request.round > 0) ? 1 : 0,
    holders: nodes.filter(({ record }) => record && holds(record, id, state)).map((node) => node.id),
    wrong: merges(cluster) && verdict?.witness[0] === id ? verdict : null,
    missed: stale &&
      newer && {
        value: newer,
        client: stale.client,
        reason: stale.reason === "missed" && hasLost ? "outranked" : stale.reason,
        isInFlight: timeline
          .inFlight(at_us)
          .some(([, one]) => one.operation === stale.write && one.target === state.via),
        purgers: counted.filter((node) => stale.value === TOMBSTONE && hadPurged(node, stale.write, state, timeline)),
      },
  };
}

/**
 * Return what each node has answered in the round that matters: a write's current one, or a read's first.
 * @param {QuorumRequest} request @param {OperationState} state @param {Value | null} written
 * @param {Picture["toValue"]} toValue @param {ClusterState | null} cluster
 * @param {(answer: Answer) => number} countOf returns how many siblings it had @returns {Reply[]}
 */
function repliesOf(request, { type, code }, written, toValue, cluster, countOf) {
  const round = reads(type) ? Math.min(request.round, 1) : request.round;
  // The rounds of Paxos are of both kinds.
  const isReading = request.steps ? request.answers.some((one) => one.reply_kind === "value") : reads(type);
  const kind = isReading ? "value" : round === 0 ? "version" : "ack";
  const hasFailed = request.outcome === "fail" || request.outcome === "unknown";
  const positive = counted(request, kind === "ack" ? "ack" : "value");
  // A snapshot doesn't say in which order the answers of one moment and the outcome came, so count them. A read that
  // writes back had its replies before it ended.
  const isPlain = request.outcome === "ok" && request.asked.length <= (cluster?.n ?? 0);
  const r = request.level ? request.needed : (cluster?.r ?? 1);
  const enough = round < request.round ? r : isPlain ? request.needed : Infinity;
  /** @param {Answer} answer @returns {Reply["status"]} */
  const statusOf = (answer) => {
    if (answer.reply_kind === "refused") return "refused";
    if (answer.reply_kind === "stale") return "rejected";
    // A client gives up as soon as too many nodes refuse. The answers that follow were too few, not too late.
    const isInTime = code === "quorum_impossible" || !isLate(request, answer);
    return isInTime && positive.slice(0, enough).includes(answer) ? "counted" : "late";
  };
  /** @type {Map<string, Reply>} */
  const replies = new Map();
  for (const node of hasFailed ? request.asked : [])
    replies.set(node, { node, status: "missing", kind, value: null, count: 1 });
  for (const answer of request.answers) {
    if (answer.round !== round || replies.get(answer.node)?.status === "counted") continue;
    const { node, reply_kind, value, version } = answer;
    const held = version && reply_kind === "value" ? toValue(value ?? TOMBSTONE, version) : null;
    replies.set(node, {
      node,
      status: statusOf(answer),
      kind,
      value: reply_kind === "ack" ? written : held,
      promised: version && reply_kind === "stale" ? version : undefined,
      count: countOf(answer),
    });
  }
  return [...replies.values()].sort((a, b) => inOrder(a.node, b.node));
}

/**
 * Return what a client has from the one node that it asked.
 * @param {OperationState} state @param {Value | null} value @returns {Reply[]}
 */
function answerOf(state, value) {
  if (state.outcome === "pending") return [];
  // Without a leader, the last node that it asked has only pointed to the one that's down.
  const refuser = state.code === "no_leader" && state.answers.find(({ reply_kind }) => reply_kind === "refused");
  const node = replier(state) ?? (refuser ? refuser.node : String(state.via));
  const status = state.outcome === "ok" ? "counted" : "missing";
  return [{ node, status, kind: reads(state.type) ? "value" : "ack", value, count: state.siblings.length || 1 }];
}

/**
 * @param {Shown} shown @param {Operation} operation @param {{ operation: Operation | null }[]} cards those that count
 * @param {(id: string, state: OperationState) => Operation} operationOf @returns {Area[]}
 */
function areasOf({ timeline, scene: { at_us, key, cluster }, selection }, operation, cards, operationOf) {
  const { id, state } = operation;
  const hasQuorum = (uses(cluster, "w") || hasLevels(cluster)) && state.via === operation.by && !operation.isHinted;
  if (state.outcome !== "ok" || state.key !== key || !hasQuorum || state.applied === false) return [];
  // A write is only compared with a read if someone asks.
  const found = reads(state.type) || selection.is("operation", id) ? pairs(timeline, id, state, at_us) : [];
  const pair = chosenPair(found, selection.thing?.pairedWith);
  const both = pair && hasQuorums(timeline, pair, at_us) ? [pair.write, pair.read] : [];
  const isPaired = both.length > 0 && both.every(([, { outcome }]) => outcome === "ok");
  const paired = isPaired ? both.map((entry) => operationOf(...entry)) : [];
  return (paired[0]?.isHinted === false ? paired : [operation]).map((one) => ({
    kind: writes(one.state.type) ? "write" : "read",
    operation: one,
    isOnCard: isCurrent(one.id, cluster) && cards.some((card) => card.operation?.id === one.id),
  }));
}

/**
 * Return the paths that explain an operation: where its value went or came from, and where its messages were lost.
 * @param {Shown} shown @param {Operation} operation @param {boolean} isFocus
 * @param {boolean} hasBeams whether areas already lead to its coordinator's card
 * @returns {Trail[]}
 */
function trailsOf(
  { timeline, scene: { at_us, links, key, nodes, cluster } },
  { id, state, by, counted, replies, values },
  isFocus,
  hasBeams,
) {
  const hub = by ?? state.client;
  const isRead = reads(effectOf(state).type);
  /** @type {Map<string, Trail>} */
  const trails = new Map();
  /** @param {Omit<Ends, "operation">} ends @param {Value | null} value @param {number | null} lostAt */
  const add = ({ source, target, role }, value = values[0] ?? null, lostAt = null) =>
    trails.set(`${source}>${target}`, { operation: id, source, target, role, value, lostAt });
  // A leader's OK is only surprising if you see that the other side never got the write.
  if ((isFocus && state.outcome !== "ok") || nodes.filter((node) => leads(node.state)).length > 1)
    for (const flight of timeline.flightsBetween(state.invoked_us, state.responded_us ?? at_us)) {
      /** @type {MessageState | null} */
      const message = flight.until_us <= at_us ? flight.versions.at(-1)?.fields : null;
      if (message?.operation === id && message.fate !== "delivered") add(message, undefined, lastProgress(flight));
    }
  if (state.outcome === "pending") return [...trails.values()];
  /** An arrow with a value must end at a node that shows that value. @param {Reply} reply */
  const isDrawn = ({ node, value, count }) => {
    const record = nodes.find((one) => one.id === node)?.record;
    const isHint = timeline.all("hint", at_us).some(([, hint]) => hint.holder === node && hint.value === value?.text);
    const isShown =
      !value ||
      count > 1 ||
      isHint ||
      (merges(cluster) && !isRead) ||
      (record && siblingsOf(record).some((one) => one.value === value.text));
    // A leader has stored its own copy without a message.
    return state.key === key && isShown && counted.includes(node) && !(node === by && protocolOf(cluster).has_leader);
  };
  for (const { node, kind, value, count } of (state.via && !by) || (hasBeams && !isRead) ? [] : replies.filter(isDrawn))
    if (kind === "ack") add({ source: hub, target: node, role: "request" });
    else add({ source: node, target: hub, role: "reply" }, kind === "version" || count > 1 ? null : value);
  const answerer = replier(state);
  if (answerer) add({ source: answerer, target: state.client, role: "reply" });
  // An arrow through a cut would say that messages cross it.
  const cut = cutLinks({ links });
  return [...trails].filter(([link, { lostAt }]) => lostAt !== null || !cut.has(link)).map(([, trail]) => trail);
}

/**
 * Return the parts of the network, if every node is in one. A client is only on a side if it reaches no other.
 * @param {Shown} shown @returns {PartitionSide[]}
 */
function sidesOf({ scene, hidesThreshold }) {
  const { nodes, clients, cluster } = scene;
  const cut = cutLinks(scene);
  const ids = inPlace(nodes, [], cluster).map(({ id }) => id);
  const groups = cut.size ? islands(cut, ids) : [];
  if (groups.flat().length < nodes.length) return [];
  const isApart = (/** @type {string} */ a, /** @type {string} */ b) => cut.has(`${a}>${b}`) && cut.has(`${b}>${a}`);
  const homes = clients.map(({ id }) => {
    const reached = groups.filter((group) => group.some((node) => !isApart(id, node)));
    return reached.length === 1 ? reached[0] : undefined;
  });
  const isCountEnough = uses(cluster, "r") && cluster.n === nodes.length && cluster.write_to === "all";
  const isFixed = homes.includes(undefined) || cluster.datacenters.length > 0;
  const needed = Math.max(cluster.w, cluster.versions === "ask" ? cluster.r : 0);
  // Keep the clients in their order, because their buttons must not move.
  const rank = (/** @type {string[]} */ group) => (homes.includes(group) ? homes.indexOf(group) : homes.length);
  return (isFixed ? groups : groups.toSorted((a, b) => rank(a) - rank(b))).map((group) => {
    const up = nodes.filter(({ id, state }) => group.includes(id) && !["down", "frozen"].includes(state.status)).length;
    return {
      nodes: group,
      clients: homes.includes(undefined) ? [] : clients.filter((_, i) => homes[i] === group).map(({ id }) => id),
      up,
      canWrite: isCountEnough && !hidesThreshold && !isFixed ? up >= needed : null,
    };
  });
}

/**
 * Return the index of a node's or a client's data center. A client that none lists is in the first.
 * @param {ClusterState} cluster @param {string} id
 */
export function homeOf({ datacenters }, id) {
  return Math.max(
    0,
    datacenters.findIndex(({ racks, clients }) => [...racks.flat(), ...clients].includes(id)),
  );
}

/**
 * Put the members of each data center next to each other. In it, do the same for each side, so that one line can divide
 * them, and then for each rack.
 * @template {{ id: string }} T @param {T[]} cards @param {PartitionSide[]} sides @param {ClusterState} cluster
 */
function inPlace(cards, sides, cluster) {
  const racks = cluster.datacenters.flatMap((one) => one.racks);
  const home = (/** @type {T} */ { id }) => homeOf(cluster, id);
  const side = (/** @type {T} */ { id }) =>
    sides.findIndex((one) => one.nodes.includes(id) || one.clients.includes(id));
  const rack = (/** @type {T} */ { id }) => racks.findIndex((one) => one.includes(id));
  return cards.toSorted((a, b) => home(a) - home(b) || side(a) - side(b) || rack(a) - rack(b));
}

/**
 * @param {ClusterState} cluster @param {NodeCard[]} nodes @param {ClientCard[]} clients @param {PartitionSide[]} sides
 * @returns {DatacenterView[]}
 */
function datacentersOf(cluster, nodes, clients, sides) {
  return cluster.datacenters.map(({ name, n }, i) => {
    const members = (/** @type {{ id: string }[]} */ cards) =>
      cards.flatMap(({ id }) => (homeOf(cluster, id) === i ? id : []));
    const own = members(nodes);
    const isCutOff = sides.some((side) => side.nodes.join() === own.join());
    return { name, n, nodes: own, clients: members(clients), isCutOff };
  });
}
