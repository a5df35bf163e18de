/**
 * Check a caption against a stage, by what the DOM of each one shows. This knows nothing of the model behind them.
 *
 * Every sentence must match a text of the catalog. If it has a number, a name, a value, or an outcome, `CLAIMS` must say
 * what the stage has to show for it.
 */
import { readFileSync } from "node:fs";

const words = (name) =>
  JSON.parse(readFileSync(new URL(`../../../webapp/content/words/en/${name}.json`, import.meta.url)));
const WORDS = {
  ...words("notes"),
  ...words("why"),
  ...words("datatypes"),
  ...words("cassandra"),
  ...words("datacenters"),
  ...words("paxos"),
  ...words("sessions"),
  ...words("tombstones"),
  ...words("caption"),
};

const textOf = (element) => (element?.textContent ?? "").replace(/\s+/g, " ").trim();
const all = (root, selector) => [...root.querySelectorAll(selector)];
const same = (a, b) => a.toSorted().join() === b.toSorted().join();

/** Return the sentence that a card says to screen readers, after its other facts. */
function reasonOn(card) {
  const spoken = card.getAttribute("aria-label").slice(textOf(card).length + 1);
  return spoken.replace(/^.*(?=Earlier:)/, "");
}

const VERBS = Object.entries({ ...WORDS, ...words("delete"), ...words("stage") })
  .filter(([code]) => /^card\.((?!blank)\w+\.(pending|ok|tried)|found)$/.test(code))
  .map(([, verb]) => verb);
const VERB = new RegExp(`\\b(${VERBS.join("|")})\\b`);

/** Return a card's verb. If a crowded card draws only part of it, screen readers get it after the visible text. */
function verbOn(card) {
  const verb = card.getAttribute("aria-label").match(VERB)?.[0] ?? "";
  const [drawn] = textOf(card.querySelector(".verb")).split(" ");
  return verb.startsWith(drawn) ? verb : drawn;
}

/** Return what a column in a node's foot shows. Many slots are drawn as one, such as "4 of 6". */
function readCount(column) {
  const slots = all(column, ".slot");
  const counted = slots.flatMap(({ dataset }) => dataset.slot ?? []);
  const summary = slots.length === 1 && !counted.length ? textOf(slots[0]) : "";
  const [, have = counted.length, needed = slots.length] = summary.match(/^(\d+)(?: of |\/)(\d+)$/) ?? [];
  return {
    id: column.closest(".node").dataset.node,
    client: column.dataset.for,
    outcome: column.dataset.outcome,
    title: textOf(column.querySelector(".role")),
    phases: Object.fromEntries(all(column, ".phase").map((phase) => [textOf(phase), phase.dataset.status])),
    summary,
    have: Number(have),
    verdict: `${have} of ${needed}`,
    sockets: Object.fromEntries(counted.map((node) => [node, "counted"])),
  };
}

/** Return what a stage shows. */
export function readStage(svg) {
  // A value that has no room for its word still has its color and shape.
  const valueIn = (box) => {
    const { value } = box.dataset;
    const word =
      { "∅": box.dataset.color === "none" ? "empty" : "tombstone", "{}": "empty" }[value] ??
      value.replace(/^{|,|}$/g, "");
    return `${word} ${box.querySelector(".item") ? "" : textOf(box.querySelector(".version"))}`.trim();
  };
  const nodes = all(svg, "g.node").map((node) => ({
    id: node.dataset.node,
    status: node.dataset.status,
    standing: node.dataset.standing,
    // Its name for screen readers also has the tags that don't fit.
    text: `${node.getAttribute("aria-label")} `,
    values: all(node, ".value[data-value]")
      .filter((box) => !box.closest(".held-hint, .accepted, .item"))
      .map(valueIn),
    hasMore: node.querySelector(".more") !== null,
    promised: textOf(node.querySelector(".promised .ballot")),
    hints: all(node, ".held-hint .value").map(valueIn),
  }));
  const read = (card) => ({
    id: card.dataset.client,
    name: textOf(card.matches(".folded") ? card : card.querySelector(".name")),
    verb: verbOn(card),
    text: textOf(card),
    spoken: card.getAttribute("aria-label"),
    outcome: card.dataset.outcome,
    verdict: textOf(card.querySelector(".verdict")),
    reason: reasonOn(card),
    values: all(card, ".value[data-value]")
      .filter((box) => !box.closest(".item"))
      .map(valueIn),
    vectors: all(card, ".value[data-value]").map((box) => all(box, ".vector-cell").map(textOf)),
    sockets: Object.fromEntries(
      all(card.nextElementSibling, ".socket").map(({ dataset }) => [dataset.socket, dataset.status]),
    ),
  });
  const areas = Object.fromEntries(all(svg, ".area").map(({ dataset }) => [dataset.kind, dataset.nodes.split(" ")]));
  const sides = all(svg, ".side-label").map(textOf);
  return {
    nodes,
    cards: all(svg, "g.client").map(read),
    coordinators: all(svg, ".foot .count").map(readCount),
    areas,
    sides,
    places: all(svg, ".datacenter").map((place) => ({
      name: textOf(place.querySelector(".name")),
      copies: parseInt(textOf(place.querySelector(".copies")), 10) || 0,
      members: place.dataset.members.split(" "),
      isCutOff: textOf(place).includes("cut off"),
    })),
    messages: all(svg, ".message").map((message) => message.getAttribute("aria-label")),
    arrows: all(svg, ".exchange[data-told]").map(({ dataset }) => dataset.trail),
    cuts: all(svg, ".cut-line").length,
  };
}

/** Whether a card has the key after its verb. If values or a wrong clock take that room, it's only spoken. */
const namesKey = ({ verb, spoken }, key) => `${spoken} `.includes(` ${verb} ${key} `);

/** A caption or a hint has "-a" for what a card calls "removes a". */
function withSigns(card) {
  const sign = { add: "+", remove: "-" }[card?.verb.match(/add|remove/)?.[0]];
  return sign ? { ...card, values: card.values.map((value) => value.replace(/^(?=\w+$)/, sign)) } : card;
}

/** What a sentence can be checked against: the stage, and the card of the client that the caption names. */
class Evidence {
  constructor(stage, caption) {
    Object.assign(this, stage, { caption });
    const named = caption.match(/Ada|Ben|Cleo|Dev/)?.[0];
    this.card = withSigns(this.cards.find(({ name }) => name === named) ?? this.cardOfSender(caption));
    // A client's only socket names the node that it has asked. That node's foot counts the replies.
    const [via, ...more] = Object.keys(this.card?.sockets ?? {});
    // A node that has left the cluster has no socket, but the card still names it.
    this.via = more.length ? undefined : (via ?? this.card?.reason.match(/\bn\d+\b/)?.[0]);
    this.hub = this.coordinators.find(({ id, client }) => id === this.via && client === this.card.id);
  }

  /** The caption of a write that's resent may have no room for its client. Then it's one that waits for the sender. */
  cardOfSender(caption) {
    const [, sender, value] = caption.match(/^(n\d+) sends (\S+) .* (?:sent more than once|resends)/) ?? [];
    return this.cards.find((card) => card.outcome === "pending" && sender in card.sockets && card.values[0] === value);
  }

  node(id) {
    return this.nodes.find((node) => node.id === id);
  }

  place(name) {
    return this.places.find((place) => place.name === name);
  }

  ids(fits) {
    return this.nodes.filter(fits).map(({ id }) => id);
  }

  sockets(...statuses) {
    const { sockets } = this.hub ?? this.card;
    return Object.keys(sockets).filter((id) => statuses.includes(sockets[id]));
  }

  /** Whether the text names exactly these nodes, or counts them. */
  are(text, ids) {
    text = text.replace("itself", this.via);
    return /^\d/.test(text) ? parseInt(text, 10) === ids.length : same(text.match(/n\d+/g), ids);
  }

  /** Whether the text names or counts some of these nodes. */
  among(text, ids) {
    return /^\d/.test(text) ? parseInt(text, 10) <= ids.length : text.match(/n\d+/g).every((id) => ids.includes(id));
  }

  /** Whether these are the nodes whose answers counted: in the operation's area, or on the card that counts. */
  counted(text) {
    const area = this.card.verb.includes("read") ? this.areas.read : this.areas.write;
    // A leader can answer a read alone. Its foot then keeps its last write, or is gone once it has stepped down.
    const isAlone =
      this.card.verb.includes("read") &&
      this.card.sockets[this.via] === "counted" &&
      this.coordinators.every(({ id, title }) => id !== this.via || !title.includes("coordinator")) &&
      this.are(text, [this.via]);
    if (isAlone) return true;
    // If the threshold is hidden, and the slots don't fit, the foot has no count. The card says who has answered.
    if (!area && this.hub?.summary === "OK")
      return this.card.reason.includes(` ${text}.`) || this.are(text, this.spokenAnswers());
    if (!area && this.hub?.summary) {
      const count = text.match(/n\d+|itself/g)?.length;
      // While replicas change, the foot counts only one of two quorums. The card names the nodes of both.
      const isChanging = this.ids(({ status }) => status === "joining" || status === "leaving").length > 0;
      if (isChanging && count > this.hub.have) return this.card.reason.includes(` ${text}.`);
      return this.are(count?.toString() ?? text, Array(this.hub.have));
    }
    return this.are(text, area ?? this.sockets("counted"));
  }

  /** Return the nodes that a column of a foot names for screen readers. A card only counts them if they're many. */
  spokenAnswers() {
    const [, nodes = ""] =
      this.node(this.via).text.match(`for ${this.card.name} with answers from ((?:n\\d+,? (?:and )?)+)`) ?? [];
    return nodes.match(/n\d+/g) ?? [];
  }

  /** Whether these nodes' sockets have one of the statuses. A foot only names the nodes that counted. */
  areSilent(text, ...statuses) {
    if (!this.hub) return this.are(text, this.sockets(...statuses));
    return this.among(
      text,
      this.ids(({ id }) => !this.hub.sockets[id]),
    );
  }

  /** Whether the card has this outcome, and says so. */
  is(outcome, verdict) {
    return this.card.outcome === outcome && (!verdict || this.card.verdict === verdict);
  }

  /** Whether the card shows these values. */
  shows(text) {
    if (same([text], this.card.values)) return true;
    const { values } = this.card;
    // A write gets its version from its coordinator, which the client doesn't know yet.
    if (this.is("pending") && this.hub && values.length === 1 && isValue(values[0], text)) return true;
    if (/^\d+ siblings$/.test(text)) return values.length === parseInt(text, 10);
    return text === "nothing" ? !values.length : same(this.asOnCard(text.split(" and ")), values);
  }

  /** Leave out the writer of each sibling whose vector on the card has a write by it instead. */
  asOnCard(siblings) {
    return siblings.map((sibling, i) => {
      const [word, name = ""] = sibling.split(" by ");
      const writer = name.startsWith("n") ? name : name[0];
      const isInVector = this.card.vectors[i]?.some((cell) => cell.startsWith(`${writer}:`) && !cell.endsWith(":0"));
      // A crowded card has no room for either, and only says it to screen readers.
      const isOnlySpoken = !this.card.vectors[i]?.length && !this.card.text.includes(" by ");
      return isInVector || (isOnlySpoken && this.card.spoken.includes(sibling)) ? word : sibling;
    });
  }

  /** Whether the card is in this round. With a coordinator, it only shows that the client waits. */
  isInRound(round) {
    const { card } = this;
    return this.hub !== undefined || card.reason.includes(`Round ${round} of 2`);
  }

  /** Whether these are the nodes that fit. A node with too many values may have the right one among its "+3". */
  fit(text, fits) {
    if (this.are(text, this.ids(fits))) return true;
    const candidates = this.ids((node) => fits(node) || node.hasMore);
    return this.nodes.some(({ hasMore }) => hasMore) && this.among(text, candidates);
  }

  /** Whether exactly these nodes store the value that is on the card. */
  stores({ nodes, value }) {
    const word = tombstone(value);
    if (!isValue(word, this.card.values[0])) return false;
    // A change of a counter or a set is merged into what the node shows.
    const isMerged = /^[+-]/.test(word) || this.card.verb.includes("clear");
    const withValues = this.ids(({ values }) => values.length);
    if (isMerged) return this.among(nodes, withValues);
    const hasWord = (node) => node.values.some((text) => isValue(word, text));
    // Tombstones of other deletes have the same word.
    return word === "tombstone" ? this.among(nodes, this.ids(hasWord)) : this.fit(nodes, hasWord);
  }
}

const status = (wanted) => (node) => node.status === wanted;
const isRunning = (node) => !["down", "frozen"].includes(node.status);
const isBehind = (node) => node.standing === "behind";
const areBehind = ({ nodes }, seen) => seen.are(nodes, seen.ids(isBehind));
/** A node with many values has no room for their versions. */
const isValue = (drawn, value) => `${value} `.startsWith(`${drawn} `);
const tombstone = (text) => text.replace("the tombstone", "tombstone");
const exist = (facts, seen) =>
  Object.values(facts)
    .flatMap((text) => text.match(/\bn\d+\b/g) ?? [])
    .every((id) => seen.node(id) || id === seen.via);
const pending = (facts, seen) => seen.is("pending") && exist(facts, seen);
/** What it found may also be stale. */
const isNotApplied = ({ card }) => card.verdict === "Not applied";
const sends = (facts, seen) => pending(facts, seen) && (!facts.value || seen.shows(facts.value));
const asks = (facts, seen) => {
  const [, count] = facts.targets.match(/^all (\d+)/) ?? [];
  const hasAnswered = (id) => facts.targets.replace("itself", seen.via).match(/n\d+/g)?.includes(id) ?? true;
  return (
    sends(facts, seen) && (count ? Number(count) === seen.nodes.length : seen.sockets("counted").every(hasAnswered))
  );
};
const needs = ({ needed = "1" }, seen) =>
  seen.is("pending") && (seen.hub ?? seen.card).verdict.endsWith(` of ${needed}`);
/** Whether a leader counts its own copy. A column that only has room for a sum tells that to screen readers. */
const countsItself = (seen) => seen.sockets("counted").includes(seen.via) || seen.spokenAnswers().includes(seen.via);
/** Whether a node has a hint with this value. If a tombstone has no room for its version, the node's name has it. */
function hasHint({ hints, text }, value) {
  const aboutHints = text.slice(text.indexOf("hint"));
  return hints.some((hint) => isValue(hint, value) && (hint !== "tombstone" || aboutHints.includes(value)));
}
const fails = ({ have, needed }, seen) => {
  const onCard = new RegExp(`${have === "0" ? "No node" : `Only ${have}`} \\w+, and it needed ${needed}\\.`);
  const isOnCard = onCard.test(seen.card.reason) && seen.sockets("counted").length >= Number(have);
  const isOnHub = seen.hub?.outcome === "fail" && seen.hub.have >= Number(have) && +have < +needed;
  return seen.is("fail", "FAIL") && (isOnCard || isOnHub || seen.hub?.verdict === `${have} of ${needed}`);
};
const reads = (outcome) => (facts, seen) => seen.is(outcome) && seen.shows(facts.value);
const hasItem = ({ value, item }) => value.split(" ").includes(item);
const hasRead = (_, seen) =>
  ["ok", "stale", "inversion"].some((outcome) => seen.is(outcome)) && /read|found/.test(seen.card.verb);
const overlaps = (facts, seen) =>
  reads("ok")(facts, seen) && seen.areas.read.some((id) => seen.areas.write.includes(id));
const apart = (_, { areas }) => !areas.read.some((id) => areas.write.includes(id));
const counted = ({ nodes }, seen) => seen.counted(nodes) && exist({ nodes }, seen);
const missed = ({ newer }, seen) => seen.card.reason.includes(tombstone(newer));
/** The node that gives a read an old value, at that moment. */
const replier = (seen) => seen.node(seen.caption.match(/n\d+/)[0]);
const lacks = ({ values }, value) => !values.includes(value);
/** Whether a node stores these values. If a sibling shows its vector, the node's name has its writer. */
function holdsNow(node, text) {
  const { values, hasMore } = node;
  if (!text) return values.every((held) => held.startsWith("tombstone"));
  if (hasMore) return true;
  if (/^\d+ siblings$/.test(text)) return values.length === parseInt(text, 10);
  const isSibling = (value) => value.includes(" by ") && node.text.includes(` ${value} `);
  return text.split(" and ").every((value) => isSibling(value) || values.some((held) => isValue(value, held)));
}
const keep = ({ nodes }, seen) =>
  seen.among(
    nodes,
    seen.ids(({ values }) => values.length),
  );
const up = ({ count }, seen) => seen.ids(isRunning).length === Number(count);
const has =
  (wanted) =>
  ({ node }, seen) =>
    seen.node(node).status === wanted;
const isUp = ({ node }, seen) => seen.node(node).status !== "down";
const leads = ({ node }, seen) => seen.node(node).text.includes("leader");
const termOf = ({ text }) => Number(text.match(/term (\d+)/)[1]);
const inTerm = ({ node, term }, seen) => term === "1" || seen.node(node).text.includes(`term ${term} `);
const earlier =
  (outcome) =>
  ({ what }, seen) => {
    const name =
      { read: "a read", delete: "tombstone", clear: "tombstone" }[what] ??
      what.replace(/^.* of /, "").replace("+", "\\+");
    return new RegExp(`^Earlier: ${name}, ${outcome}`, "i").test(seen.card.reason);
  };
/** Whether the coordinator is in this data center, and so are the nodes of the area, if there is one. */
const isNear = (kind) => (facts, seen) => {
  const { members } = seen.place(facts.place);
  return facts.level.startsWith("LOCAL_") && (seen.areas[kind] ?? []).every((id) => members.includes(id));
};
/** Whether two values with the same version are on the stage. */
const isTie = ({ winner, loser }, { nodes, cards }) => {
  const shown = [...nodes, ...cards].flatMap(({ values }) => values);
  const versions = (value) =>
    shown.filter((text) => isValue(tombstone(value), text)).map((text) => text.split(" ").at(-1));
  return versions(winner).some((version) => versions(loser).includes(version));
};
/** Whether the nodes have no value. */
const haveDropped = ({ nodes }, seen) =>
  seen.among(
    nodes,
    seen.ids(({ values }) => !values.length),
  );
/** Return the nodes that show this many siblings, or any. If some don't fit, the node only shows that it has more. */
const withSiblings = (seen, count) =>
  seen.ids(({ values, hasMore }) => hasMore || (values.length > 1 && (!count || values.length === +count)));
const showsSiblings = ({ siblings }, seen) => withSiblings(seen, siblings).length > 0;
/** The sentence repeats a command, with numbers or names that the stage doesn't draw. */
const notDrawn = () => true;

/** For each text of the catalog, without its variant: what the stage must show. */
const CLAIMS = {
  "caption.news.purged": ({ nodes }, seen) =>
    seen.among(
      nodes,
      seen.ids(({ values }) => !values.length),
    ),
  "caption.have_purged": ({ nodes }, seen) =>
    seen.fit(nodes, ({ text, standing }) => standing === "purged" && /purged|down|frozen|joining|leaving/.test(text)),
  "caption.news.left": ({ nodes }, seen) =>
    seen.fit(nodes, ({ values }) => values.some((text) => !isValue("tombstone", text))),
  "caption.news.expired": ({ nodes }, seen) =>
    seen.among(
      nodes,
      seen.ids(({ values, hasMore }) => hasMore || values.some((text) => isValue("tombstone", text))),
    ),
  "caption.news.value_returns": ({ nodes, value }, seen) =>
    seen.among(
      nodes,
      seen.ids(({ values }) => values.some((text) => isValue(text, value))),
    ),
  "caption.news.key": ({ key }, seen) => seen.nodes.some(({ text }) => text.includes(`key ${key}`)),
  "caption.start.leaderless": ({ count }, seen) => seen.ids((node) => !node.values.length).length === Number(count),
  "caption.start.empty": (facts, seen) => CLAIMS["caption.start.leaderless"](facts, seen),
  "caption.start.used": ({ count }, seen) => seen.nodes.length === Number(count),
  "caption.down": ({ nodes }, seen) => seen.among(nodes, seen.ids(status("down"))),
  "caption.refused": ({ nodes }, seen) => seen.among(nodes, seen.ids(status("down"))),
  "caption.behind": ({ nodes }, seen) => (nodes ? seen.are(nodes, seen.ids(isBehind)) : !seen.ids(isBehind).length),
  "caption.missing.lost": (_, seen) => !seen.ids(isBehind).length,
  "caption.missing.hinted": (_, seen) => seen.nodes.some(({ hints, hasMore }) => hints.length || hasMore),
  "caption.old_copy": ({ nodes }, seen) =>
    seen.fit(nodes, ({ standing, values }) => standing === "aside" && values.length),
  "caption.earlier.pending": earlier("in progress"),
  "caption.earlier.ok": earlier("OK"),
  "caption.earlier.stale": earlier("stale"),
  "caption.earlier.inversion": earlier("went back"),
  "caption.earlier.not_applied": (_, seen) => /^Earlier: \S+, not applied/.test(seen.card.reason),
  "caption.earlier.fail": earlier("FAIL"),
  "caption.earlier.unknown": earlier("UNKNOWN"),
  "caption.asks_via": ({ via }, seen) => seen.is("pending") && seen.via === via,
  // The node may have left, and then only the card names it.
  "caption.sends_via": (facts, seen) =>
    CLAIMS["caption.asks_via"](facts, seen) && (!facts.value || seen.shows(facts.value)),
  "caption.via.detail": pending,
  "caption.waits": pending,
  "caption.handles": ({ hub }, seen) => seen.is("pending") && [seen.via, seen.card.name].includes(hub),
  "caption.coordinates": needs,
  "caption.level.one_place": (facts, seen) => needs(facts, seen) && seen.places.length < 2,
  "caption.level.anywhere": (facts, seen) => needs(facts, seen) && !/LOCAL|EACH/.test(facts.level),
  "caption.level.each": (facts, seen) => needs(facts, seen) && facts.level === "EACH_QUORUM",
  "caption.level.local": (facts, seen) => needs(facts, seen) && seen.place(facts.place).members.includes(seen.via),
  "caption.level.near_write": isNear("write"),
  "caption.level.near_read": isNear("read"),
  "caption.always_local": ({ w, r, n, place }, seen) => {
    const { copies, members } = seen.place(place);
    const inside = (area) => area.filter((id) => members.includes(id)).length;
    return copies === Number(n) && inside(seen.areas.write) >= w && inside(seen.areas.read) >= r && +w + +r > copies;
  },
  "caption.unavailable": (_, seen) => seen.is("fail", "Unavailable"),
  "caption.unavailable.answers": pending,
  "caption.unavailable.why": ({ via }, seen) => seen.via === via,
  "caption.unavailable.unsent": (_, seen) => seen.is("fail", "Unavailable"),
  "caption.hinted.answers": pending,
  "caption.hinted": (_, seen) => !seen.areas.write,
  "caption.hints_for": (facts, seen) => CLAIMS["caption.hints"](facts, seen),
  "caption.cut.datacenter": ({ place }, seen) => seen.cuts > 0 && seen.place(place).isCutOff,
  "caption.answers": ({ hub }, seen) => seen.is("pending") && seen.hub.id === hub && seen.hub.outcome !== "pending",
  "caption.answers.detail": pending,
  "caption.heard": counted,
  "caption.store": asks,
  "caption.store.detail": needs,
  "caption.copies": (facts, seen) => sends(facts, seen) && (!facts.count || +facts.count === seen.nodes.length - 1),
  "caption.copies.detail": (facts, seen) => needs(facts, seen) && countsItself(seen),
  "caption.start.same": ({ count, value }, seen) =>
    seen.are(
      count,
      seen.ids(({ values }) => values.includes(value)),
    ),
  "caption.fails.although": ({ up = 1, all }, seen) =>
    seen.is("fail", "FAIL") && seen.ids(isRunning).length === +up && (!all || seen.nodes.length === +all),
  "caption.leader_down": (facts, seen) => has("down")(facts, seen) && leads(facts, seen),
  "caption.two_leaders": ({ nodes, node }, seen) => {
    const leaders = seen.coordinators.toSorted((a, b) => termOf(seen.node(b.id)) - termOf(seen.node(a.id)));
    const [newest, ...older] = new Set(leaders.map(({ id }) => id));
    return (!nodes || seen.are(nodes, older)) && newest === node;
  },
  "caption.hub_behind": ({ node }, seen) => seen.via === node && seen.node(node).standing === "behind",
  "caption.why.in_flight": (facts, seen) =>
    missed(facts, seen) &&
    seen.messages.some((name) => name.includes(facts.node) && name.endsWith(tombstone(facts.newer))),
  "caption.paxos.rival": ({ ballot, node }, { coordinators }) =>
    coordinators.some(({ id, title }) => id === node && title.includes(ballot)),
  "caption.both_ok": ({ value, newer }, seen) => {
    const lastOfEach = new Map(seen.coordinators.map(({ id, outcome }) => [id, outcome]));
    const writes = [...lastOfEach].map(([id, outcome]) => `${seen.node(id).values} ${outcome}`);
    return writes.join() === `${value} ok,${newer} ok`;
  },
  "caption.lags": ({ node, count, ...facts }, seen) =>
    reads("stale")(facts, seen) && new RegExp(`\\b${count} (writes? )?behind`).test(seen.node(node).text),
  "caption.too_old": (_, seen) => seen.is("fail", "FAIL"),
  "caption.interrupted": (_, seen) => seen.is("unknown"),
  "caption.tie.writer": isTie,
  "caption.tie.later": isTie,
  "caption.tie.cassandra": isTie,
  // If the rival gets a sentence, the caption has no room to name the client.
  "caption.paxos.back_off": ({ hub, ballot }, seen) =>
    (seen.card ? [seen.hub] : seen.coordinators).some(
      ({ id, title, summary }) => id === hub && title.includes(ballot) && summary.startsWith("Rejected"),
    ),
  "caption.paxos.back_off.detail": pending,
  "caption.paxos.rejected": ({ nodes, ballot }, seen) => {
    const { summary } = seen.coordinators.find(({ title }) => title.includes(ballot));
    // The names are left out if they don't fit.
    return summary === "Rejected" || (summary.startsWith("Rejected by") && seen.are(nodes, summary.match(/n\d+/g)));
  },
  "caption.ask": (facts, seen) => pending(facts, seen) && seen.isInRound(1),
  "caption.ask.detail": (facts, seen) =>
    facts.value ? seen.isInRound(1) && seen.shows(tombstone(facts.value)) : needs(facts, seen),
  "caption.store_second": (facts, seen) => sends(facts, seen) && seen.isInRound(2),
  "caption.read": asks,
  "caption.read.detail": needs,
  "caption.collect.detail": needs,
  "caption.write_back": (facts, seen) => pending(facts, seen) && seen.isInRound(2),
  "caption.write_back.detail": needs,
  "caption.ok": ({ value }, seen) => seen.is("ok", "OK") && (!value || seen.shows(value)),
  "caption.ok.siblings": (facts, seen) => CLAIMS["caption.ok"](facts, seen) && showsSiblings(facts, seen),
  "caption.ok_whole.siblings": (facts, seen) => seen.is("ok", "OK") && showsSiblings(facts, seen),
  "caption.siblings.why": ({ nodes }, seen) => seen.among(nodes, withSiblings(seen)),
  "caption.siblings.now": ({ nodes, siblings }, seen) => seen.among(nodes, withSiblings(seen, siblings)),
  "caption.enough": ({ nodes, needed }, seen) => seen.counted(nodes) && seen.counted(`${needed} nodes`),
  "caption.acknowledged": counted,
  "caption.kept.ordered": keep,
  "caption.kept.vectors": keep,
  "caption.kept.merged": keep,
  "caption.keeps": (facts, seen) =>
    keep(facts, seen) && (facts.nodes.match(/n\d+/g) ?? []).every((id) => holdsNow(seen.node(id), facts.value)),
  "caption.keeps_own": keep,
  // tests/fuzz/truth.py compares these with the disks.
  "caption.keeps.why.ordered": ({ version, older }) => version !== older,
  "caption.keeps.why.vectors": (_, seen) => seen.nodes.some(({ values }) => values.length),
  "caption.hints": ({ nodes }, seen) => seen.fit(nodes, (node) => hasHint(node, seen.card.values[0])),
  "caption.unknown": (_, seen) => seen.is("unknown", "UNKNOWN"),
  "caption.unknown.detail": ({ via }, seen) => seen.via === via,
  "caption.via_cut_off": ({ via }, seen) => seen.via === via && seen.cuts > 0,
  "caption.stored": (facts, seen) => seen.stores(facts),
  "caption.fails": (_, seen) => seen.is("fail", "FAIL"),
  "caption.fails.cut": (_, seen) => seen.is("fail", "FAIL") && seen.cuts > 0,
  "caption.fails.count": fails,
  "caption.fails.stays": (facts, seen) => CLAIMS["caption.stays"](facts, seen),
  "caption.fails.other_side": (_, seen) => seen.sides.some((text) => text.includes("enough")),
  "caption.fails.store": fails,
  "caption.fails.ask": fails,
  "caption.fails.read": fails,
  "caption.fails.write_back": (_, seen) => seen.is("fail", "FAIL"),
  "caption.beyond_cut": ({ nodes }, seen) => seen.cuts > 0 && seen.areSilent(nodes, "missing"),
  "caption.cut_off": (_, seen) => seen.is("fail") && seen.cuts > 0,
  "caption.silent": ({ nodes }, seen) => seen.areSilent(nodes, "missing", "late", "refused"),
  "caption.unsent": ({ value }, seen) => seen.is("fail") && seen.shows(tombstone(value)),
  "caption.stays": (facts, seen) => seen.is("fail", "FAIL") && seen.stores(facts),
  "caption.reads": reads("ok"),
  "caption.newest": counted,
  "caption.deleted": counted,
  "caption.empty": counted,
  "caption.siblings.detail": (_, seen) => seen.card.values.length > 1,
  "caption.overlap.because": overlaps,
  "caption.overlap.and": overlaps,
  "caption.overlap.this_time": overlaps,
  "caption.shared": ({ nodes }, seen) =>
    seen.are(
      nodes,
      seen.areas.read.filter((id) => seen.areas.write.includes(id)),
    ),
  "caption.in_both": (facts, seen) => CLAIMS["caption.shared"](facts, seen),
  "caption.always": ({ w, r, n }, seen) =>
    seen.are(`${w}`, seen.areas.write) &&
    seen.are(`${r}`, seen.areas.read) &&
    (seen.are(n, seen.nodes) ||
      seen.are(
        n,
        seen.ids(({ text }) => /(?<!not a |no )replica/.test(text)),
      )) &&
    Number(w) + Number(r) > Number(n),
  "caption.apart": apart,
  "caption.apart.luck": apart,
  "caption.repairs": exist,
  "caption.repaired": exist,
  "caption.moved": ({ nodes, value }, seen) =>
    seen.among(
      nodes,
      seen.ids(({ values }) => values.some((text) => isValue(text, value))),
    ),
  "caption.moved_data": exist,
  "caption.dropped.key": haveDropped,
  "caption.dropped.why_key": notDrawn,
  "caption.dropped.others": exist,
  "caption.drops.key": haveDropped,
  "caption.drops.others": exist,
  "caption.restart.brought": exist,
  "caption.confirmed": counted,
  "caption.unconfirmed": (_, seen) => seen.is("fail", "FAIL"),
  "note.leader_confirms": pending,
  "caption.session.switches": (_, seen) => !seen.is("pending") && seen.card.verb.includes("read"),
  "caption.session.sticky.ok": hasRead,
  "caption.session.version.pending.detour": pending,
  "caption.session.version.ok": hasRead,
  "caption.session.version.ok.detour": hasRead,
  "caption.session.too_old": (_, seen) => seen.is("fail", "FAIL"),
  "caption.store_whole": asks,
  "caption.ok_whole": (_, seen) => seen.is("ok", "OK"),
  "caption.counted_twice": reads("ok"),
  "caption.counted_twice.detail": ({ sum }, seen) => Math.abs(seen.card.values[0]) > 0 && !seen.shows(sum),
  "caption.sum_too_low": reads("ok"),
  "caption.sum_too_low.detail": ({ sum }, seen) => parseInt(seen.card.values[0] ?? "0", 10) < Number(sum),
  "caption.sum_too_high": reads("ok"),
  "caption.sum_too_high.detail": ({ sum }, seen) => parseInt(seen.card.values[0] ?? "0", 10) > Number(sum),
  "caption.item_missing": (facts, seen) => reads("ok")(facts, seen) && !hasItem(facts),
  "caption.item_back": (facts, seen) => reads("ok")(facts, seen) && hasItem(facts),
  "caption.item_stays": (facts, seen) => CLAIMS["caption.item_back"](facts, seen),
  "caption.item_missing.detail": ({ other }, seen) => seen.cards.some(({ name }) => name === other),
  "caption.item_back.detail": (facts, seen) => CLAIMS["caption.item_missing.detail"](facts, seen),
  "caption.compare": (facts, seen) => pending(facts, seen) && seen.isInRound(1),
  "caption.compare.detail": (facts, seen) => seen.isInRound(1) && seen.shows(facts.value),
  "caption.fails.compare": fails,
  "caption.applied": (facts, seen) => seen.is("ok", "OK") && seen.shows(facts.value),
  "caption.applied.detail": ({ expected = "empty" }, seen) => seen.card.reason.includes(`Applied: it was ${expected}.`),
  "caption.not_applied": (facts, seen) => isNotApplied(seen) && seen.shows(facts.value),
  "caption.not_applied_empty": (_, seen) =>
    isNotApplied(seen) && seen.card.values.every((text) => text.startsWith("tombstone")),
  "caption.not_applied.detail": (_, seen) => isNotApplied(seen),
  "caption.paxos.cost": ({ count }, seen) =>
    ["ok", "stale", "inversion"].some((outcome) => seen.is(outcome)) &&
    Number(count) >= (seen.card.verdict === "OK" ? 4 : 3),
  "caption.paxos.cost_of_tries": ({ tries, count }, seen) =>
    ["ok", "stale", "inversion"].some((outcome) => seen.is(outcome)) && Number(count) > Number(tries),
  "caption.stale_reply": (facts, seen) => pending(facts, seen) && holdsNow(seen.node(facts.node), facts.value),
  "caption.stale_reply.known": ({ newer }, seen) => lacks(replier(seen), newer),
  "caption.stale_reply.why": ({ node }, seen) => replier(seen).id === node,
  "caption.stale": reads("stale"),
  "caption.inversion": reads("inversion"),
  "caption.why.lacked": (facts, seen) => counted(facts, seen) && missed(facts, seen),
  "caption.why.purged": (facts, seen) => facts.newer.includes("tombstone") && missed(facts, seen),
  "caption.why.omitted": (facts, seen) => CLAIMS["caption.why.purged"](facts, seen),
  "caption.why.missed": missed,
  "caption.why.outranked": missed,
  "caption.why.expired": (_, seen) => seen.card.reason.includes("expired too early"),
  "caption.why.inversion": (facts, seen) => missed(facts, seen) && seen.card.reason.includes(`${facts.other} had`),
  // gossip_judge.js checks the rules and causes of a round, against the run itself.
  "caption.round.caught_up": ({ nodes, value }, seen) =>
    seen.among(
      nodes,
      seen.ids((node) => !isBehind(node) && node.values.some((text) => isValue(text, value))),
    ) && !seen.ids(isBehind).length,
  "caption.round.partly": (facts, seen) =>
    areBehind(facts, seen) &&
    seen.among(
      facts.others,
      seen.ids((node) => !isBehind(node)),
    ),
  "caption.round.spread": ({ count, all, value }, seen) => {
    const replicas = seen.nodes.filter(({ standing }) => standing !== "aside");
    const holders = replicas.filter((node) => !isBehind(node) && node.values.some((text) => isValue(text, value)));
    return replicas.length === Number(all) && holders.length === Number(count);
  },
  "caption.round.spread_all": (facts, seen) => CLAIMS["caption.round.spread"]({ ...facts, count: facts.all }, seen),
  "caption.round.useful": ({ useful, all }) => Number(useful) <= Number(all),
  "caption.round.behind": areBehind,
  "caption.round.cut": areBehind,
  "caption.round.got": ({ node, source }, seen) => seen.arrows.includes(`${source}>${node}`) || !seen.node(source),
  "caption.round.why.older": (facts, seen) =>
    isBehind(seen.node(facts.node)) && CLAIMS["caption.round.got"](facts, seen),
  "caption.round.why.is_down": has("down"),
  "caption.round.why.is_frozen": has("frozen"),
  "caption.round.asks": ({ count }, seen) => count < seen.nodes.length,
  "caption.round.calls": ({ count }, seen) => count < seen.nodes.length,
  "caption.gossip.brought": exist,
  "caption.gossip.got": exist,
  "caption.crash": has("down"),
  "caption.up": up,
  // Only random runs know the size of a write quorum.
  "caption.up.enough": (facts, seen) => up(facts, seen) && Number(facts.count) >= (seen.writeQuorum ?? 0),
  "caption.up.too_few": (facts, seen) => up(facts, seen) && Number(facts.count) < (seen.writeQuorum ?? Infinity),
  "caption.up.no_leader": (facts, seen) =>
    up(facts, seen) && !seen.ids(isRunning).some((node) => leads({ node }, seen)),
  "caption.back_behind": (facts, seen) =>
    isUp(facts, seen) &&
    isBehind(seen.node(facts.node)) &&
    seen.nodes.some(({ standing, values }) => standing === "newest" && values.includes(facts.value)),
  "caption.back_behind.risk": ({ node }, seen) => isBehind(seen.node(node)),
  "caption.back_behind.ok": (_, seen) => seen.is("ok", "OK") && seen.card.verb.includes("wrote"),
  "caption.back_wiped": (facts, seen) => isUp(facts, seen) && !seen.node(facts.node).values.length,
  // Data centers keep their order, so a part can be in several pieces.
  "caption.cut": ({ count }, seen) => seen.cuts === count - 1 || (seen.places.length > 1 && seen.cuts >= count),
  "caption.cut.detail": ({ nodes }, seen) => seen.cuts > 0 && seen.among(nodes, seen.ids(Boolean)),
  "caption.cut.small": (_, seen) => seen.sides.some((text) => text.includes("too few")),
  "caption.disks.empty": (_, seen) => seen.nodes.every(({ values }) => !values.length),
  "caption.note.node_up": isUp,
  "caption.note.all_up": (_, seen) => !seen.ids(status("down")).length,
  "caption.note.healed": (_, seen) => seen.cuts === 0,
  "caption.note.node_thawed": (facts, seen) => isUp(facts, seen) && !has("frozen")(facts, seen),
  "caption.note.node_joined": (facts, seen) => !has("joining")(facts, seen),
  "caption.note.write_lost": ({ node, value }, seen) =>
    !seen.node(node).values.some((text) => text.split(" ")[0] === value),
  "note.node_frozen": has("frozen"),
  "note.disk_lost": (facts, seen) => has("down")(facts, seen) && !seen.node(facts.node).values.length,
  "note.disk_wiped": (facts, seen) => has("down")(facts, seen) && !seen.node(facts.node).values.length,
  "note.node_slow": ({ node, factor }, seen) => seen.node(node).text.match(/×(\d+)/)?.[1] === factor,
  "note.node_slow.factor=1": ({ node }, seen) => !/×\d/.test(seen.node(node).text),
  "note.node_gone": ({ node }, seen) => !seen.node(node),
  "note.leads": leads,
  "note.steps_down": (facts, seen) => !leads(facts, seen) && inTerm(facts, seen),
  "note.client_joins": (_, seen) => seen.card !== undefined,
};
for (const step of "prepare read propose commit finish catch_up repair".split(" ")) {
  CLAIMS[`caption.paxos.${step}`] = ({ hub, ballot = "" }, { hub: { id, title, phases } }) => {
    const [current] = Object.keys(phases).filter((phase) => phases[phase] === "current");
    return id === hub && title.includes(ballot) && current.toLowerCase() === step.replace("_", " ");
  };
  CLAIMS[`caption.paxos.${step}.detail`] = pending;
}
const NAMES_ONLY = `caption.catch_up caption.caught_up caption.note.hint_delivered caption.note.retries caption.note.write_fallback
  caption.note.read_fallback caption.note.node_leaves caption.note.held caption.note.released caption.note.dropped
  caption.note.duplicated caption.note.delivered_by_hand caption.note.partitioned note.redirected note.no_leader_known
  caption.note.steps_down caption.note.campaigns caption.note.votes note.promoted note.node_joins note.follower_leaves note.link_cut note.link_faulty
  note.link_restored note.speculates note.keeps_hint note.no_hint caption.no_hint note.nothing_to_purge
  note.repair_begins note.repair_done note.repair_fails note.hint_expired note.expired note.purged note.value_returns
  note.tombstone_omitted note.repair_refused note.hint_delivered`;
for (const code of NAMES_ONLY.split(/\s+/)) CLAIMS[code] = exist;
for (const rule of ["some_asks", "some_calls", "back"]) CLAIMS[`caption.round.${rule}`] = exist;
for (const fault of ["cut", "lost", "down", "frozen"])
  CLAIMS[`caption.round.why.${fault}`] = ({ source, target }, seen) =>
    [source, target].some((id) => seen.ids(isBehind).includes(id));
for (const cause of ["held", "left_out", "nothing", "early", "known", "skipped"])
  CLAIMS[`caption.round.why.${cause}`] = ({ node }, seen) => isBehind(seen.node(node));
const NOT_DRAWN = `settings setting gossip_runs copies_set timeout_set timeout_set_with_distance distance_set latency_set
  skewed time_skipped switched workload_runs workload_stops`;
for (const code of NOT_DRAWN.split(/\s+/)) CLAIMS[`note.${code}`] = notDrawn;
CLAIMS["log.copies"] = notDrawn;

const NODE = "n\\d+";
const CLIENT = "Ada|Ben|Cleo|Dev";
const NODES = `\\d+ nodes|(?:(?:${NODE}|${CLIENT}|itself)(?:, and |, | and )?)+`;
const FACTS = [
  [/^(node|via|peer|partner|silent|leader|candidate)$/, NODE],
  [/^(count|have|needed|w|r|n|sum|term|factor|up|all|siblings)$/, "-?\\d+"],
  [/^other$/, CLIENT],
  [/^(level|place)$/, "\\w+"],
  [/^(client|hub|source|target|actor)$/, `${NODE}|${CLIENT}`],
  [/^(nodes|others)$/, NODES],
  [/^targets$/, `all \\d+ nodes|${NODES}`],
  [/^what$/, "read|delete|clear|(?:write|change|increment|compare-and-set)(?: of [+-]?\\w+)?"],
  [/^(value|newer)$/, "\\{.*?\\}[^,]*?|[^,]+?"],
  [/./, ".+?"],
];
const SENTENCE_END = /\.(?: |$)/;

/** Each sentence that a caption may have. Plural forms spell out their count. */
const PATTERNS = Object.entries(WORDS)
  .filter(([key]) => /^(caption\.|note\.|reason\.|log\.copies)/.test(key))
  .flatMap(([key, text]) => {
    const count = key.match(/count=(\d+)/)?.[1] ?? { one: "1", zero: "0" }[key.split(".").at(-1)];
    const code = key.replace(/\.(one|zero|\w+=.*)$/, "");
    const sentences = text.split(SENTENCE_END).filter((sentence) => !/^({\w+})?$/.test(sentence));
    return sentences.map((sentence) => {
      const source = sentence
        .replace(/[.+?()|]/g, "\\$&")
        .replace(/{(\w+)}/g, (fact, name, at, whole) =>
          whole.indexOf(fact) < at ? `\\k<${name}>` : `(?<${name}>${FACTS.find(([names]) => names.test(name))[1]})`,
        );
      const hasFacts = /{|\d|OK|FAIL|UNKNOWN/.test(sentence);
      return { code, count, hasFacts, isFirst: sentence === sentences[0], pattern: new RegExp(`^${source}$`, "i") };
    });
  });

/** The texts that match each sentence so far. @type {Map<string, { code: string, facts: object }[]>} */
const matches = new Map();

/** Return the claims that a sentence may be. It's wrong if none of them holds. */
function claimsIn(sentence) {
  if (!matches.has(sentence)) {
    const claims = PATTERNS.flatMap(({ code, count, hasFacts, isFirst, pattern }) => {
      const match = sentence.match(pattern);
      // A sentence with facts needs a claim. Without facts, only a text's first sentence can have one.
      let check = notDrawn;
      if (hasFacts) check = CLAIMS[code];
      else if (isFirst) check = CLAIMS[code] ?? notDrawn;
      return match && check ? [{ code, check, facts: { ...(count && { count }), ...match.groups } }] : [];
    });
    matches.set(sentence, claims);
  }
  return matches.get(sentence);
}

/**
 * Return the sentences of a caption that the stage doesn't bear out, and the codes of those that it does.
 * @param {Element} box the caption @param {ReturnType<typeof readStage>} stage
 */
export function checkCaption(box, stage) {
  const [headline, fullDetail] = [".headline", ".detail"].map((part) => textOf(box.querySelector(part)));
  const [aboutShownKey = "", shownKey] = fullDetail.match(/ \(the nodes show (\w+)\)/) ?? [];
  const detail = fullDetail.replace(aboutShownKey, "");
  const seen = new Evidence(stage, `${headline} ${detail}`);
  const wrong = [];
  const showsOtherKey = ({ text }) => (text.match(/key (\w+)/)?.[1] ?? shownKey) !== shownKey;
  if (shownKey && seen.nodes.some(showsOtherKey)) wrong.push(aboutShownKey);
  const checked = [];
  const [, key] = detail.match(/Key (\w+):/) ?? [];
  const isOfNodes =
    (/caught up|behind|^After round/.test(headline) && !seen.card) ||
    /^Key \w+: (.* behind|.* ha(s|ve) purged|The replicas|All replicas)/.test(detail.slice(detail.indexOf("Key ")));
  // A sentence about a ballot only names the nodes that propose.
  const cards = seen.card ? [seen.card] : seen.cards.filter(({ sockets }) => headline.match(/n\d+/)?.[0] in sockets);
  const hasKey = isOfNodes
    ? seen.nodes.some(({ text }) => text.includes(`key ${key}`))
    : cards.some((card) => namesKey(card, key));
  if (key && !hasKey) wrong.push(`Key ${key}`);
  const sentences = [
    headline.replace(/^Round \d+\. /, ""),
    ...detail
      .replace(/Key \w+: ?/, "")
      .split(SENTENCE_END)
      .filter(Boolean),
  ];
  const isPairs = (sentence) => /^n\d+ updated n/.test(sentence);
  for (const sentence of sentences.flatMap((text) => (isPairs(text) ? text.match(/n\d+ \w+ n\d+/g) : text))) {
    const holding = claimsIn(sentence).find(({ check, facts }) => {
      try {
        return check(facts, seen);
      } catch {
        // The sentence is about a node, a card, or an area that isn't there.
        return false;
      }
    });
    if (!holding) wrong.push(sentence);
    else if (holding.check !== notDrawn) checked.push(holding.code);
  }
  return { wrong, checked };
}
