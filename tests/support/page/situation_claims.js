/**
 * What has to be true for each English sentence of a situation, and for each name of a phase. It shares no code with the
 * page. It believes the counts of phases and bars, which tests/judge/strip.py checks, but not their conditions or effects.
 */

/** Return what's true at a moment. @param {import("../../../static/js/model/timeline.js").Timeline} timeline */
export function factsAt(timeline, at_us, phase) {
  const cluster = timeline.at("cluster", "cluster", at_us);
  const nodes = timeline.all("node", at_us);
  const idsWhere = (matches) => nodes.filter(([, node]) => matches(node)).map(([id]) => id);
  const links = timeline.all("link", at_us).map(([, link]) => link);
  const isCut = (from, to) => links.some(({ source, target, cut }) => cut && source === from && target === to);
  const up = idsWhere(({ status }) => status !== "down" && status !== "frozen");
  const key = timeline.at("strip", "strip", at_us).key;
  const hasLeader = cluster.strategy === "leader";
  const replicas = (!hasLeader && timeline.at("replicas", key, at_us)?.nodes) || nodes.map(([id]) => id);
  const leaders = nodes.filter(([, { role }]) => role === "leader").sort(([, a], [, b]) => b.term - a.term);
  const asksOne = cluster.read_from === "one" && cluster.strategy !== "cassandra";
  const { writes, reads } = phase;
  return {
    ...{ timeline, at_us, phase, cluster, links, up, writes, reads, hasLeader },
    all: Object.fromEntries(["ok", "stale", "fail", "unknown"].map((name) => [name, writes[name] + reads[name]])),
    traffic: timeline.at("traffic", "traffic", at_us),
    nodes: nodes.map(([id]) => id),
    down: idsWhere(({ status }) => status === "down"),
    frozen: idsWhere(({ status }) => status === "frozen"),
    slow: idsWhere(({ slow }) => slow > 1),
    leader: leaders[0]?.[0],
    helpers:
      cluster.sloppy && ["client", "coordinator"].includes(cluster.strategy) ? nodes.map(([id]) => id) : replicas,
    r: asksOne ? 1 : cluster.r,
    isCut: Boolean(timeline.at("partition", "partition", at_us)),
    hasDistance: cluster.distance_us > 0 && cluster.datacenters.length < 2,
    reached: (from, ids) => ids.filter((id) => up.includes(id) && !isCut(from, id) && !isCut(id, from)),
  };
}

const CLIENTS = { Ada: "A", Ben: "B" };
const NODES = String.raw`(\d+ nodes|n\d+(?:(?:, and |, | and )n\d+)*)`;
const succeeded = ({ ok, stale }) => ok + stale;
const unsuccessful = ({ fail, unknown }) => fail + unknown;
const rowOf = (facts, name) => facts[{ write: "writes", read: "reads", request: "all" }[name]];

/** Return true if a text names or counts exactly these nodes. */
function names(text, ids) {
  if (text.endsWith("nodes")) return Number.parseInt(text, 10) === ids.length;
  return String(text.match(/n\d+/g).sort()) === String(ids.toSorted());
}

/** Return true if the writes or the reads that fail need this many nodes. A write may first have to ask for versions. */
const needs = ({ cluster, r }, count) => [cluster.w, cluster.r, r].includes(Number(count));

/** Return how many of the nodes that can answer a client reaches: by itself, or through the best coordinator. */
function reachOf({ cluster, helpers, nodes, leader, reached }, client) {
  const senders = cluster.strategy === "client" ? [client] : reached(client, leader ? [leader] : nodes);
  return Math.max(0, ...senders.map((sender) => reached(sender, helpers).length));
}

/** Return the reads of the last fast-forward, as far as they belong to the phase. */
function sampleOf({ timeline, at_us, phase }) {
  const versions = timeline.ids("bar").map((id) => timeline.versions("bar", id));
  const bars = versions.map((all) => all.findLast((version) => version.fields && version.at_us <= at_us)?.fields);
  return bars.filter((bar) => bar?.to_us && bar.from_us >= phase.from_us).map(({ reads }) => reads);
}

/** Return true if some node hadn't stored the write that a recent read has missed, when that read began. */
function wasEarly({ timeline, at_us, phase }) {
  return timeline.all("stale_read", at_us).some(([id, { write }]) => {
    const { key, invoked_us, responded_us } = timeline.at("operation", id, at_us) ?? {};
    const hasStored = ({ at_us: stored_us, fields }) => stored_us < invoked_us && fields?.write === write;
    const lacks = (node) => !timeline.versions("record", `${node}/${key}`).some(hasStored);
    return responded_us >= phase.from_us && timeline.ids("node").some(lacks);
  });
}

const both = (facts, first, second) => isTrue(facts, first) && isTrue(facts, second);

/** A pattern, and a function of the facts and its groups. The first one that matches counts. */
const CLAIMS = [
  // The traffic
  ["Ada keeps writing(?:, and Ben keeps| and) reading", (f) => f.traffic],
  ["The clients keep writing and reading", (f) => !f.traffic],
  // Two clusters slow down at the same time, however many requests each has made.
  ["Fast-forward: 200 requests", (f) => f.traffic?.pace === "fast" && !f.traffic.shared_beat_us],
  ["Fast-forward: up to 200 requests|The same cluster, 60 times as fast", (f) => f.traffic?.pace === "fast"],
  [
    "Both clusters run for the same amount of time|A slow one may finish fewer requests",
    (f) => f.traffic?.shared_beat_us,
  ],
  ["The stage shows one finished read each second", (f) => f.traffic?.pace !== "steady"],
  ["Far nodes get a request later", (f) => f.hasDistance && f.nodes.length > 1],
  ["But no node is far away", (f) => !f.hasDistance && f.cluster.datacenters.length < 2],
  ["Add distance, or a fault", (f) => f.cluster.datacenters.length < 2],
  ["Crash a node, cut the network, or change w( and r)?", (f, r) => Boolean(r) !== f.hasLeader],

  // Results
  // That says that the fault costs nothing, so a stale read ends it, too.
  ["(.*), and nothing fails", (f, fault) => isTrue(f, fault) && f.all.ok && !f.all.stale && !unsuccessful(f.all)],
  ["(.*), and (some reads are stale|no read is stale)", both],
  ["((?:Every|No) \\w+ (?:fails|succeeds|gets an answer)): (.*)", both],
  ["Every request succeeds", (f) => f.all.ok && !f.all.stale && !unsuccessful(f.all)],
  ["no read is stale|No stale read so far", (f) => f.cluster.datatype === "register" && !f.all.stale],
  ["Stale reads are only counted for plain values", (f) => f.cluster.datatype !== "register"],
  ["[Ss]ome reads are stale|They didn’t return the last OK write", (f) => f.reads.stale],
  ["A node answered before the last OK write had reached it", (f) => f.reads.stale && wasEarly(f)],
  ["None of (\\d+) reads was stale", (f, count) => sampleOf(f).some(({ ok, stale }) => ok === +count && !stale)],
  [
    "(\\d+) of (\\d+) reads (?:was|were) stale",
    (f, stale, count) => sampleOf(f).some((reads) => reads.stale === +stale && succeeded(reads) === +count),
  ],
  ["A request has failed", (f) => f.all.fail],
  ["A request got no answer", (f) => f.all.unknown],
  ["Some requests have failed", (f) => f.all.fail > 1],
  ["Some requests got no answer", (f) => f.all.unknown > 1],
  ["Some requests didn’t succeed", (f) => unsuccessful(f.all) > 1],
  ["Every (\\w+) fails", (f, row) => rowOf(f, row).fail && !succeeded(rowOf(f, row)) && !rowOf(f, row).unknown],
  ["No (\\w+) gets an answer", (f, row) => rowOf(f, row).unknown && !succeeded(rowOf(f, row)) && !rowOf(f, row).fail],
  ["No (\\w+) succeeds", (f, row) => unsuccessful(rowOf(f, row)) && !succeeded(rowOf(f, row))],
  ["Reads still get an answer", (f) => succeeded(f.reads)],
  ["Writes still get OK", (f) => f.writes.ok],

  // Obstacles
  ["[Tt]he leader, (n\\d+), is (down|frozen)", (f, node, status) => f.leader === node && f[status].includes(node)],
  ["That lasts until it’s back, or another node leads", (f) => f.leader && !f.up.includes(f.leader)],
  ["(\\w+) can’t reach the leader", (f, client) => !f.reached(CLIENTS[client], [f.leader]).length],
  [
    "(.* up), and (\\d+) are needed",
    (f, up, count) => isTrue(f, up) && needs(f, count) && f.up.filter((id) => f.helpers.includes(id)).length < +count,
  ],
  ["no node is up", (f) => !f.up.length],
  ["no replica is up", (f) => !f.helpers.some((id) => f.up.includes(id))],
  ["(\\d+) of (\\d+) nodes (?:is|are) up", (f, up, all) => f.up.length === +up && f.nodes.length === +all],
  [
    "(\\d+) of (\\d+) replicas (?:is|are) up",
    (f, up, all) => f.helpers.filter((id) => f.up.includes(id)).length === +up && f.helpers.length === +all,
  ],
  [
    "(\\w+) reaches (\\d+) of (\\d+) (?:nodes|replicas), and needs (\\d+)",
    (f, client, reached, all, needed) =>
      reachOf(f, CLIENTS[client]) === +reached && f.helpers.length === +all && needs(f, needed) && +reached < +needed,
  ],
  ["A failed write can still stay on the nodes that it reached", (f) => f.up.length],

  // Quorums
  ["A write needs (\\d+), and a read (\\d+)", (f, w, r) => !f.hasLeader && f.cluster.w === +w && f.r === +r],
  ["A write needs the leader, and (\\d+) copies in all", (f, w) => f.hasLeader && f.cluster.w === +w],
  ["A write only needs the leader", (f) => f.hasLeader && f.cluster.w === 1],
  [
    "(\\d+) \\+ (\\d+) (>|≤) (\\d+), so the quorums (needn’t )?overlap",
    (f, w, r, sign, n, neednt) =>
      String([w, r, n]) === String([f.cluster.w, f.r, f.cluster.n]) &&
      +w + +r > +n === (sign === ">") &&
      Boolean(neednt) === (sign === "≤"),
  ],

  // Changes, and their short names
  ["Now: (.*)", (f, change) => isTrue(f, change)],
  ["n = (\\d+), (.*)", (f, n, rest) => f.cluster.n === +n && isTrue(f, rest)],
  ["w ?= ?(\\d+),? r ?= ?(\\d+)", (f, w, r) => !f.hasLeader && f.cluster.w === +w && f.r === +r],
  ["w = (\\d+)", (f, w) => f.hasLeader && f.cluster.w === +w],
  ["([A-Z_]{3,})(?: \\+ ([A-Z_]+))?", (f, w, r = w) => f.cluster.write_level === w && f.cluster.read_level === r],
  ["(n\\d+) leads(?: now)?", (f, node) => f.leader === node && !f.down.includes(node)],
  ["No node leads|No leader", (f) => !f.leader],
  ["Leader(?: and (\\d+) more)? down", (f, more = 0) => f.down.includes(f.leader) && f.down.length === +more + 1],
  [`${NODES} (?:is|are) (down|frozen|slow)`, (f, nodes, status) => names(nodes, f[status])],
  [`${NODES} are down or frozen`, (f, nodes) => names(nodes, [...f.down, ...f.frozen])],
  ["(\\d+) of (\\d+) down", (f, down, all) => f.down.length === +down && f.nodes.length === +all],
  ["(\\d+) (down|frozen|slow)", (f, count, status) => f[status].length === +count],
  ["(n\\d+) slow", (f, node) => names(node, f.slow)],
  ["No node is slow anymore|None slow", (f) => !f.slow.length],
  ["All nodes are up again|All up", (f) => f.up.length === f.nodes.length],
  [`${NODES} ha(?:s|ve) lost (?:its disk|their disks)`, (f, nodes) => names(nodes, f.phase.wiped)],
  ["(n\\d+)’s disk lost", (f, node) => names(node, f.phase.wiped)],
  ["(\\d+) disks lost", (f, count) => f.phase.wiped.length === +count],
  ["The network is cut|Network cut|Cut", (f) => f.isCut && f.links.length],
  ["Some links are faulty|Faulty links", (f) => f.links.length],
  ["The network has healed|Network healed|Healed", (f) => !f.links.length],
  ["(?:The cluster has )?(\\d+) nodes?(?: now)?", (f, count) => f.nodes.length === +count],
  ["Clocks changed", (f) => f.phase.subjects.includes("clocks")],
].map(([pattern, holds]) => [new RegExp(`^(?:${pattern})$`), holds]);

/** The patterns that have matched. */
export const used = new Set();

/** Return true if a sentence or a name holds. One without a pattern can only be about a setting or the strategy. */
export function isTrue(facts, text) {
  const [pattern, holds] = CLAIMS.find(([candidate]) => candidate.test(text)) ?? [];
  if (!pattern) return facts.phase.subjects.some((subject) => subject === "settings" || subject === "strategy");
  used.add(pattern);
  return Boolean(holds(facts, ...text.match(pattern).slice(1)));
}

export const unused = () => CLAIMS.map(([pattern]) => pattern).filter((pattern) => !used.has(pattern));
