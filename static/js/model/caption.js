/**
 * Put a picture into words: a short headline, and a line of detail. It has only the picture to go by, so it can't
 * disagree with the stage.
 *
 * @import { Facts } from "../lib/words.js"
 * @import { NoteState } from "../wire.js"
 * @import { NodeCard, Operation, Picture } from "./picture_types.js"
 * @import { TombstoneNews } from "./tombstones.js"
 * @import { Value } from "./values.js"
 *
 * @typedef {object} Caption
 * @property {(string | Value)[]} headline
 * @property {string} detail
 * @property {string | null} staleRead the stale read that it describes
 *
 * @typedef {object} CaptionOptions where a caption is shown
 * @property {string} [start] the detail before anything has happened
 * @property {boolean} [suggests] whether the user is free to press Gossip, Read one, and Pause, so that it may suggest them
 */
import { hasLeaderQuorum, hasSiblings, leads, merges, protocolOf, sendsParts, uses } from "../lib/protocols.js";
import {
  capitalized,
  clientName,
  hasText,
  isolated,
  joinSentences,
  listed,
  noteText,
  t,
  textOr,
  withClientNames,
  withPeriod,
} from "../lib/words.js";
import { isGossip } from "./focus.js";
import { reads, TOMBSTONE, typeOf } from "./operations.js";
import { inOrder, isLocal, localOverlap } from "./quorums.js";
import { valuesText } from "./values.js";

/** The most nodes or pairs to name. */
const NAMED = 5;
/** Marks the place of a value in a headline. Its character is private, so no translation has it. */
export const CHIP = "\ue000";
/** Notes that say what an operation does about a node that doesn't answer. */
const DETOURS = new Set([
  "retries",
  "redirected",
  "no_leader_known",
  "write_fallback",
  "read_fallback",
  "leader_confirms",
  "speculates",
  "keeps_hint",
  "no_hint",
]);

/**
 * Return the caption of a moment.
 * @param {Picture} picture
 * @param {CaptionOptions} [setting]
 * @returns {Caption}
 */
export function captionOf(picture, { start = "", suggests = false } = {}) {
  const { line, operation, nodes, cluster } = picture;
  if (picture.isRushing && line) {
    const cut = picture.sides.length > 0 && t("caption.workload.cut");
    return caption(t("caption.workload"), [areDown(nodes), cut, suggests && t("caption.workload.detail")]);
  }
  if (operation) return aboutOperation(picture, operation, suggests);
  if (line && picture.news) return aboutNews(picture, picture.news);
  if (line) return isGossip(line.note.code) ? aboutGossip(picture) : aboutNote(picture, line.note, suggests);
  const isEmpty = nodes.every(({ values, otherKeys }) => !values.length && !otherKeys);
  const [first, ...others] = nodes.map(({ values }) => values);
  if (first?.length === 1 && others.length && others.every((values) => valuesText(values) === valuesText(first)))
    return caption(t("caption.start.same", { value: CHIP }, nodes.length), [areDown(nodes)], first);
  const kind = !isEmpty ? "used" : uses(cluster, "r") ? "leaderless" : "empty";
  return caption(t(`caption.start.${kind}`, {}, nodes.length), [isEmpty ? start : standing(picture)]);
}

/**
 * Return the caption of two clusters side by side.
 * @param {Caption} first @param {Caption} second @param {readonly string[]} titles @returns {Caption}
 */
export function captionOfBoth(first, second, [left = "", right = ""]) {
  if (captionText(first) === captionText(second))
    return { ...first, headline: [t("caption.both"), " ", ...first.headline] };
  const isSame = headlineText(first) === headlineText(second);
  return {
    headline: [t("caption.first", { side: left }), " ", ...first.headline],
    detail: t("caption.second", { side: right, sentence: isSame ? second.detail : withPeriod(headlineText(second)) }),
    staleRead: first.staleRead,
  };
}

/** Return a caption's headline as plain text. @param {Caption} caption */
export function headlineText({ headline }) {
  return headline.map((part) => (typeof part === "string" ? part : isolated(valuesText([part])))).join("");
}

/** Return a whole caption as plain text. @param {Caption} caption */
export const captionText = (caption) => joinSentences([withPeriod(headlineText(caption)), caption.detail]);

/**
 * @param {string} headline with a CHIP for each value
 * @param {unknown[]} sentences of the detail. Only texts count
 * @param {readonly Value[]} [values]
 * @returns {Caption}
 */
export function caption(headline, sentences = [], values = []) {
  return {
    headline: headline.split(CHIP).flatMap((text, i) => [...(i ? values.slice(i - 1, i) : []), text]),
    detail: joinSentences(sentences),
    staleRead: null,
  };
}

/** Name some nodes, or count them if they're many. @param {readonly string[]} ids @param {unknown} [subject] of the sentence */
function names(ids, subject) {
  const others = ids.filter((id) => id !== subject).sort(inOrder);
  if (ids.length > NAMED) return t("caption.nodes", {}, ids.length);
  return listed(
    others.length < ids.length ? [...others, t(others.length ? "caption.also_itself" : "caption.itself")] : others,
  );
}

/** Say something about some nodes; "": there are none. @param {string} code @param {readonly string[]} ids */
function about(code, ids, /** @type {Facts} */ facts = {}) {
  return ids.length ? t(code, { ...facts, nodes: names(ids, facts.subject) }, ids.length) : "";
}

/** @param {NodeCard[]} nodes @param {(node: NodeCard) => unknown} fits */
const idsOf = (nodes, fits) => nodes.filter(fits).map(({ id }) => id);
/** @param {NodeCard} node */
const isDown = ({ state }) => state.status === "down";
/** @param {NodeCard} node */
const isRunning = ({ state }) => !["down", "frozen"].includes(state.status);
/** @param {NodeCard[]} nodes */
const areDown = (nodes) => about("caption.down", idsOf(nodes, isDown));
/** Name a value within a sentence. @param {Value} value */
const named = (value) => valuesText([value.text === TOMBSTONE ? { ...value, text: t("caption.tombstone") } : value]);

/** Say which nodes are behind. @param {Picture} picture */
function standing({ nodes, cluster, hasKeys, key, tie }) {
  const having = (/** @type {NodeCard["standing"]} */ standing) => idsOf(nodes, (node) => node.standing === standing);
  const held = nodes.filter((node) => node.standing !== "aside").map(({ values }) => valuesText(values));
  // Concurrent versions have no order, so no one can tell from them which node is behind.
  const order = hasSiblings(cluster)
    ? t(new Set(held).size > 1 ? "caption.differ" : "caption.agree")
    : about("caption.behind", having("behind")) || t("caption.behind.zero");
  const sentence = about("caption.have_purged", having("purged")) || order;
  return hasKeys ? t("caption.for_key", { key, sentence }) : joinSentences([sentence, tie && aboutTie(tie)]);
}

/** @param {Picture} picture @param {Operation} operation @param {boolean} suggests @returns {Caption} */
function aboutOperation(picture, operation, suggests) {
  const { state, outcome } = operation;
  // A write gets its version from its coordinator.
  const values = outcome === "pending" && isHandled(picture, operation) ? operation.handled : operation.values;
  const succeeded = state.applied !== undefined ? compared : reads(state.type) ? read : wrote;
  const describe = outcome === "pending" ? pending : state.outcome !== "ok" ? failed : succeeded;
  const [code, sentences, facts] = describe(picture, operation, factsOf(operation), suggests);
  if (state.via && state.attempt > 1 && typeOf(state.type).datatype === "counter" && sendsParts(picture.cluster))
    sentences.unshift(t("caption.resent"));
  const earlier = picture.clients.find(({ id }) => id === state.client)?.earlier;
  const known = factsOf(earlier ?? operation);
  // The card shows the latest operation, even if an earlier one has just ended.
  const ending = earlier?.state.applied === false ? "not_applied" : earlier?.state.outcome;
  const aside = earlier && t(`caption.earlier.${ending}`, { ...known, what: t("caption.what", known) });
  const session = aboutSession(picture, operation);
  const more = session || (state.outcome === "ok" && aboutRivals(picture, operation));
  const ranked = more ? [sentences.find(Boolean), more] : sentences;
  const said = [...ranked.filter(Boolean).slice(0, aside ? 1 : 2), ...(aside ? [aside] : [])];
  const key = said.length && (picture.hasKeys || state.key !== picture.key) && t("caption.key", { key: state.key });
  const split = operation.outcome === "ok" && !aside && !key && aboutTwoLeaders(picture, operation);
  if (split) return split;
  const chips = values.length > 2 ? t("caption.siblings", {}, values.length) : listed(values.map(() => CHIP));
  return {
    ...caption(
      t(code, { ...factsOf(operation), ...facts, values: values.length, value: chips || t("caption.nothing") }),
      [key, ...said],
      values,
    ),
    staleRead: operation.missed && !picture.isRushing ? operation.id : null,
  };
}

/** @param {Operation} operation */
function factsOf({ state: { client, type, via }, by, values: [first], have, needed, level = "", place }) {
  const value = first && !reads(type) ? named({ ...first, version: "" }) : "";
  const who = { client: clientName(client), hub: by ?? clientName(client), via: via ?? "" };
  return { type, what: textOr(`caption.type.${type}`, type), ...who, value, have, needed: needed ?? "", level, place };
}

/** Return the caption of two leaders that have each said OK to another value. @param {Picture} picture @param {Operation} operation */
function aboutTwoLeaders(picture, operation) {
  const writes = picture.coordinators?.flatMap(({ client, operation: one }) => (!client && one) || []) ?? [];
  const areOk = writes.every(
    ({ state, values }) => state.outcome === "ok" && !reads(state.type) && values.length === 1,
  );
  const values = writes.flatMap((one) => one.values);
  if (writes.length !== 2 || !areOk || !writes.some(({ id }) => id === operation.id)) return null;
  if (values[0]?.text === values[1]?.text) return null;
  return caption(t("caption.both_ok", { value: CHIP, newer: CHIP }), [aboutRivals(picture, operation)], values);
}

/** Say which value wins, if an operation's competes with one that no number tells apart. @param {Picture} picture @param {Operation} operation */
function aboutRivals({ tie, coordinators }, { values, by }) {
  const leaders = coordinators?.filter(({ client, isDown }) => !client && !isDown) ?? [];
  const [newest, other] = leaders.toSorted((a, b) => Number(b.term) - Number(a.term));
  if (by && other && Number(newest?.term) > Number(other.term))
    return about(
      "caption.two_leaders",
      leaders.flatMap((one) => (one === newest ? [] : String(one.node))),
      { node: String(newest?.node) },
    );
  return tie && values.some(({ text }) => [tie.winner.text, tie.loser.text].includes(text)) && aboutTie(tie);
}

/** @param {NonNullable<Picture["tie"]>} tie */
function aboutTie({ winner, loser, rule, writer }) {
  const [first, second] = [winner, loser].map((value) => named({ ...value, version: "" }));
  return t(`caption.tie.${rule}`, { winner: String(first), loser: String(second), writer });
}

/** Say what a read's session has bought, and what it cost. @param {Picture} picture @param {Operation} operation */
function aboutSession({ notes }, operation) {
  const { id, state, session } = operation;
  const own = notes.filter(({ code, facts }) => facts.operation === id && code.startsWith("session_"));
  const kind = state.code === "too_old" ? "too_old" : `${session}.${state.outcome}${own.length ? ".detour" : ""}`;
  const code = own.at(-1)?.code === "session_switches" ? "switches" : kind;
  return (
    hasText(`caption.session.${code}`) && t(`caption.session.${code}`, { ...own.at(-1)?.facts, ...factsOf(operation) })
  );
}

/** Return where the replicas that an operation waits for have to be. @param {Operation} operation */
const scopeOf = ({ level, place }) =>
  !place ? "one_place" : isLocal(level) ? "local" : level === "EACH_QUORUM" ? "each" : "anywhere";

/** @param {Operation} operation */
const phaseOf = ({ state, rounds, round }) => rounds?.[round] ?? (reads(state.type) ? "read" : "store");

/** Return true if a coordinator that is up has an operation on its card. @param {Picture} picture @param {Operation} operation */
const isHandled = ({ coordinators }, { id, by }) =>
  Boolean(coordinators?.some((card) => card.node === by && card.operation?.id === id && !card.isDown));

/** Return true if a card counts an operation's answers. @param {Picture} picture @param {Operation} operation */
const showsCount = (picture, operation) =>
  operation.needed !== null && (!operation.by || isHandled(picture, operation));

/** Return the nodes whose answers counted, if the stage shows them all. @param {Picture} picture @param {Operation} operation */
function countedIn(picture, operation) {
  const { by, counted, state, received } = operation;
  // After a detour, these can be from an attempt whose answer the client didn't use.
  if (state.via && by !== state.via && received?.some(({ node }) => !counted.includes(node))) return [];
  const areHere = counted.every((id) => picture.nodes.some((node) => node.id === id));
  return areHere && (!by || picture.areas.length || isHandled(picture, operation)) ? counted : [];
}

/**
 * @typedef {(picture: Picture, operation: Operation, facts: Facts, suggests: boolean) => [string, unknown[], Facts?]}
 *   Describe return the code of the headline, the sentences of the detail with the most important first, and more facts for the headline
 */

/** @type {Describe} */
function pending(picture, operation, facts) {
  const { nodes, line, cluster, hidesThreshold } = picture;
  const { id, state, by, counted, holders, needed, rounds, decision } = operation;
  const phase = phaseOf(operation);
  const detour = line?.note.facts.operation === id && DETOURS.has(line.note.code) && sentenceOf(line.note);
  if (state.via && !isHandled(picture, operation))
    return [`caption.${reads(state.type) ? "asks" : "sends"}_via`, [detour || t("caption.via.detail", facts)]];
  if (operation.isUnavailable) return ["caption.unavailable.answers", [t("caption.unavailable.why", facts)]];
  if (operation.isHinted) return ["caption.hinted.answers", [t("caption.hinted", facts)]];
  if (by && decision !== "pending") {
    const enough =
      decision === "ok" &&
      !operation.steps &&
      about("caption.heard", hidesThreshold ? [] : countedIn(picture, operation), { subject: by });
    return ["caption.answers", [enough || t("caption.answers.detail", facts)]];
  }
  if (operation.steps) return transacts(picture, operation, facts, false);
  const asked = idsOf(nodes, ({ id }) => operation.asked.includes(id));
  // A coordinator may know that all replicas are down, or those that it has asked may have left.
  if (!asked.length) return ["caption.handles", [t("caption.waits", facts)]];
  const absent = nodes.filter(({ id }) => asked.includes(id) && !counted.includes(id) && !holders.includes(id));
  const down = about(`caption.${phase === "store" && !hidesThreshold ? "will_miss" : "down"}`, idsOf(absent, isDown));
  const isAll = asked.length === nodes.length && asked.length > 2;
  const targets = isAll ? t("caption.all", {}, asked.length) : names(asked, by);
  const goal = `${phase === "read" && hasSiblings(cluster) ? "collect" : phase}.detail`;
  const rule = operation.level && phase !== "ask" ? `level.${scopeOf(operation)}` : "coordinates";
  const isLed = protocolOf(cluster).has_leader && phase === "store" && asked.length > 1;
  const wait = !showsCount(picture, operation)
    ? "waits"
    : !by
      ? goal
      : isLed && counted.includes(by)
        ? "copies.detail"
        : rule;
  const isOwn = phase === "store" && !isLed && isAll && by !== null && !operation.level;
  const isWhole = merges(cluster) && !sendsParts(cluster);
  const store = isWhole ? "store_whole" : rounds ? "store_second" : isLed ? "copies" : "store";
  return [
    `caption.${phase === "store" ? store : phase}`,
    [detour || down || (isOwn && t("caption.own_disk")), t(`caption.${wait}`, facts, needed ?? 0)],
    { targets, count: asked.length - Number(isLed) },
  ];
}

/** Describe a round of Paxos, and a rival that it has just beaten. @type {Describe} */
function transacts({ toBallot, coordinators }, operation, facts) {
  const step = operation.steps?.at(-1);
  const known = { ...facts, ...ballotOf(operation, toBallot) };
  const code = `caption.paxos.${step === "back_off" && known.count ? "rejected" : step}`;
  const sameKey = coordinators?.filter((card) => card.operation?.state.key === operation.state.key);
  const rival = sameKey?.find(
    (card) =>
      card.operation !== operation &&
      !card.isDown &&
      card.operation?.decision === "pending" &&
      card.operation.steps?.at(-1) === "back_off",
  )?.operation;
  const lost = rival && ballotOf(rival, toBallot);
  // Once a value is chosen, the rival's loss is old news.
  const aside = step !== "commit" && lost?.count && withPeriod(t("caption.paxos.rejected", lost, lost.count));
  const winner =
    step === "back_off" &&
    sameKey?.find((card) => card.operation && ballotOf(card.operation, toBallot).ballot === known.rival);
  return [
    code,
    [
      // One node can coordinate both transactions.
      aside ||
        (winner &&
          winner.node !== operation.by &&
          t("caption.paxos.rival", { ballot: known.rival, node: String(winner.node) })),
      t(`caption.paxos.${step}.detail`, known),
    ],
    known,
  ];
}

/** Return a transaction's ballot, the nodes that have rejected it, and their promises. @param {Operation} operation @param {Picture["toBallot"]} toBallot */
function ballotOf({ ballots = [], replies, state }, toBallot) {
  const rejecting = replies.filter(({ promised }) => promised);
  const [ballot = "", ...rivals] = [ballots.at(-1), ...rejecting.map(({ promised }) => promised)].map((one) =>
    one ? toBallot(one, state.key).text : "",
  );
  const nodes = names(rejecting.map(({ node }) => node));
  return { ballot, rival: listed([...new Set(rivals)]), nodes, count: rejecting.length };
}

/** @type {Describe} */
function wrote(picture, operation, facts) {
  const counted = countedIn(picture, operation);
  const text = valuesText(operation.values);
  const hintsOn = (/** @type {NodeCard} */ { hints }) => hints.filter(({ value }) => valuesText([value]) === text);
  const hinted = idsOf(picture.nodes, (node) => hintsOn(node).length);
  const targets = picture.nodes.flatMap(hintsOn).map(({ target }) => target);
  const acks = about(`caption.${counted.length === operation.needed ? "enough" : "acknowledged"}`, counted, facts);
  const unhinted = idsOf(picture.nodes, ({ id }) =>
    picture.notes.some(
      ({ code, facts }) => code === "no_hint" && facts.operation === operation.id && facts.node === id,
    ),
  );
  const isNear = scopeOf(operation) === "local" && !picture.hidesThreshold;
  const more = [
    about("caption.no_hint", unhinted),
    about(`caption.${operation.level ? "hints_for" : "hints"}`, hinted, { targets: names([...new Set(targets)]) }),
  ];
  const near = isNear && t("caption.level.near_write", facts);
  return ["caption.ok", [near, operation.isHinted ? t("caption.hinted", facts) : acks, ...more]];
}

/** @type {Describe} */
function compared(_, { state: { applied, expected }, steps, values }, facts) {
  const rounds = steps?.filter((step) => step !== "back_off").length;
  const how = rounds ? t("caption.paxos.cost", {}, rounds) : applied && t("caption.applied.unguarded");
  const known = { ...facts, expected: expected ?? "" };
  if (applied) return ["caption.applied", [t("caption.applied.detail", known), how]];
  const found = values.length && values[0]?.text !== TOMBSTONE ? "" : "_empty";
  return [`caption.not_applied${found}`, [t("caption.not_applied.detail", known), how]];
}

/** @type {Describe} */
function failed(picture, operation, facts, suggests) {
  const { hidesThreshold, nodes, sides, coordinators, cluster } = picture;
  const { state, by, replies, counted, have } = operation;
  // A value that has expired is still the same write's record, but it's a tombstone now.
  const hasValue = (/** @type {NodeCard} */ node) =>
    merges(picture.cluster) || node.values.some(({ text }) => text === operation.values[0]?.text);
  const showing = idsOf(nodes, (node) => operation.holders.includes(node.id) && hasValue(node));
  const [phase, needed] = [phaseOf(operation), operation.needed ?? 0];
  if (state.outcome === "unknown")
    return [
      "caption.unknown",
      [
        t(state.code === "interrupted" ? "caption.interrupted" : "caption.unknown.detail", facts),
        about("caption.stored", showing, facts),
      ],
    ];
  const [leader] = coordinators ?? [];
  const up = nodes.filter(isRunning).length;
  if (state.code === "no_leader" && leader?.isDown && !leader.client && up) {
    const advice = suggests && !cluster.failover_us && t("caption.leader_down.try");
    return [
      "caption.fails.although",
      [t("caption.leader_down", { ...facts, node: String(leader.node) }), advice],
      { up, all: nodes.length, count: up },
    ];
  }
  if (state.code === "too_old") return ["caption.fails", [tooOld(picture, operation, facts)]];
  if (operation.isUnavailable) {
    // An earlier attempt may have reached replicas through another coordinator.
    const isUnsent = !reads(state.type) && state.attempt === 1 && !operation.holders.length;
    return ["caption.unavailable", [t("caption.unavailable.why", facts), isUnsent && t("caption.unavailable.unsent")]];
  }
  if (operation.steps) {
    const isOpen =
      !reads(state.type) &&
      (operation.steps.includes("propose") || state.code === "preempted") &&
      t("caption.paxos.open");
    return ["caption.fails", [withPeriod(capitalized(textOr(`reason.${state.code}`, state.code))), isOpen]];
  }
  if (operation.isConfirmed) return ["caption.fails", [t("caption.unconfirmed", facts)]];
  const having = (/** @type {string[]} */ ...all) =>
    replies.flatMap((one) => (all.includes(one.status) ? one.node : []));
  const refused = having("refused");
  const isStillDown = refused.every((id) => idsOf(nodes, isDown).includes(id));
  const side = sides.find((one) => [...one.nodes, ...one.clients].includes(by ?? state.client));
  const isCutOff = side && side.nodes.length < needed && counted.every((id) => side.nodes.includes(id));
  const isBeyond = side && !refused.length && !having("missing").some((id) => side.nodes.includes(id));
  // Only a card has sockets that show who was silent.
  const reason =
    (state.code === "timeout" && isCutOff && t("caption.cut_off", facts)) ||
    (state.code === "timeout" && !state.via && isBeyond && about("caption.beyond_cut", having("missing"))) ||
    (state.code === "timeout" && !state.via && about("caption.silent", having("missing", "late", "refused"))) ||
    (state.code === "quorum_impossible" && isStillDown && about("caption.down", refused)) ||
    withPeriod(capitalized(textOr(`reason.${state.code}`, state.code)));
  // What a failed write leaves behind can be the answer to an open question.
  const stays = about("caption.stays", hidesThreshold ? [] : showing, facts);
  const rest = ["ask", "compare"].includes(phase) && !state.via ? t("caption.unsent", facts) : stays;
  const isCounted = showsCount(picture, operation) && have < needed && state.via === by;
  if (isCounted && isCutOff && state.code === "timeout" && !by && phase !== "write_back") {
    const [other] = sides.find(({ canWrite }) => canWrite)?.clients ?? [];
    const more = [
      (phase === "store" && about("caption.fails.stays", showing, facts)) || rest,
      other && t("caption.fails.other_side", { other: clientName(other) }),
    ];
    return ["caption.fails.cut", [t("caption.fails.count", facts), joinSentences(more)]];
  }
  return [isCounted ? `caption.fails.${phase}` : "caption.fails", [reason, rest]];
}

/** Say why a session has turned down all replies. @param {Picture} picture @param {Operation} operation @param {Facts} facts */
function tooOld({ toValue }, { state, replies }, facts) {
  const had = state.via ? [] : replies.filter(({ status }) => status === "counted");
  const values = new Set(had.map(({ value }) => (value ? named(value) : t("caption.nothing"))));
  const version = state.at_least && toValue("", state.at_least).version;
  const known = { ...facts, older: listed([...values]), version: version ?? "" };
  return (
    (version &&
      about(
        "caption.too_old",
        had.map(({ node }) => node),
        known,
      )) ||
    withPeriod(capitalized(t("reason.too_old")))
  );
}

/** @type {Describe} */
function read(picture, operation, facts) {
  const { state, outcome, values, replies, missed } = operation;
  const counted = countedIn(picture, operation);
  const { areas, shared, notes, line, nodes, cluster, hidesThreshold } = picture;
  const [write, own] = areas.map(({ operation }) => operation);
  const repaired = notes.filter((note) => note.code === "repairs" && line?.note.code === note.code);
  const repairs = about("caption.repairs", [...new Set(repaired.map((note) => String(note.facts.node)))], facts);
  if (missed) {
    const known = { ...facts, newer: named(missed.value), other: clientName(missed.client) };
    const purgers = counted.filter((id) => missed.purgers.includes(id));
    const follower = nodes.find(({ id, state }) => id === operation.state.via && state.role === "follower");
    if (follower?.lag && isRunning(follower) && missed.reason === "missed")
      return [
        "caption.lags",
        [t(`caption.why.${missed.isInFlight ? "in_flight" : "missed"}`, { ...known, node: follower.id })],
        { node: follower.id, count: follower.lag },
      ];
    const why =
      about("caption.why.purged", purgers, known) ||
      (missed.reason === "missed" && about("caption.why.lacked", counted, known)) ||
      t(`caption.why.${missed.reason}`, known);
    const near =
      scopeOf(operation) === "local" &&
      ["missed", "inversion"].includes(missed.reason) &&
      t("caption.level.near_read", facts);
    return [`caption.${outcome}`, [why, repairs || near || (own && !shared.length && t("caption.apart"))]];
  }
  const [value] = values;
  if (merges(cluster)) return merged(cluster, operation, repairs);
  if (operation.isConfirmed) return ["caption.reads", [about("caption.confirmed", counted, facts)]];
  if (values.length > 1) return ["caption.reads", [t("caption.siblings.detail", facts), repairs]];
  if (!value) return ["caption.reads", [about(`caption.${state.version ? "deleted" : "empty"}`, counted), repairs]];
  const source = about("caption.newest", counted);
  if (!write || write.id !== state.write || !source || !countedIn(picture, write).length)
    return ["caption.reads", [source, repairs]];
  if (!shared.length) return ["caption.reads", [source, repairs || t("caption.apart.luck")]];
  const fresh = replies.filter((reply) => counted.includes(reply.node) && reply.value?.version === value.version);
  // A node that has lost its disk is in both quorums, but the value came from elsewhere.
  if (!fresh.some(({ node }) => shared.includes(node))) return ["caption.reads", [source, repairs]];
  const isDecisive = fresh.length < counted.length && fresh.every(({ node }) => shared.includes(node));
  // Fallback nodes aren't among the n replicas, so a sloppy quorum can be anywhere.
  const n = (!cluster.sloppy && idsOf(nodes, ({ isHome }) => isHome).length) || nodes.length;
  const sizes = { w: write.counted.length, r: counted.length, n };
  const isSure = sizes.w + sizes.r > (cluster.sloppy ? n : cluster.n);
  const local = localOverlap(cluster, write, operation);
  const total = !isSure ? "luck" : sizes.w + sizes.r > n ? "always" : "always_unnumbered";
  const rule = local ? "always_local" : total;
  const hub = nodes.find(({ id }) => id === operation.by);
  const isHubBehind =
    hub?.standing === "behind" && counted.includes(hub.id) && t("caption.hub_behind", { node: hub.id });
  const sentences = [
    about(isHubBehind ? "caption.in_both" : "caption.shared", shared),
    repairs || isHubBehind || (!hidesThreshold && t(`caption.${rule}`, local ?? sizes)),
  ];
  // One node isn't a quorum.
  if (counted.length === 1) return ["caption.reads", sentences];
  return [`caption.overlap.${isDecisive ? "because" : "and"}`, sentences];
}

/**
 * Describe a read of a counter or a set: what it lacks or has too much of, and how its value came about.
 * @param {Picture["cluster"]} cluster @param {Operation} operation @param {string} repairs @returns {ReturnType<Describe>}
 */
function merged(cluster, { wrong, values }, repairs) {
  const { datatype, merge } = cluster;
  const rule = values.length && t(`caption.merge.${hasSiblings(cluster) ? `${datatype}_${merge}` : "lww"}`);
  if (!wrong || !hasText(`caption.${wrong.code}`)) return ["caption.reads", [rule, repairs]];
  const facts = { ...wrong.facts, other: clientName(String(wrong.facts.writer)) };
  // Only a client that writes the whole set can put an item back without adding it.
  const code = wrong.code === "item_back" && sendsParts(cluster) ? "item_stays" : wrong.code;
  return [`caption.${code}`, [t(`caption.${wrong.code}.detail`, facts), rule], facts];
}

/** @param {Picture} picture @param {TombstoneNews} news */
function aboutNews({ nodes, key, hasKeys }, news) {
  const values = nodes.find(({ id }) => id === news.nodes[0])?.values.slice(-1);
  const holders = idsOf(nodes, (node) => node.values.some(({ text }) => text !== TOMBSTONE));
  const headline = about(`caption.news.${news.code}`, news.nodes, { value: CHIP });
  const left = news.code === "purged" && about("caption.news.left", holders);
  return caption(
    headline,
    [t(`caption.news.${news.code}_detail`), hasKeys && t("caption.news.key", { key }), left],
    values,
  );
}

/** @param {Picture} picture */
function aboutGossip(picture) {
  const { notes, nodes, cluster, isGossiping } = picture;
  const having = (/** @type {string[]} */ ...codes) => notes.filter(({ code }) => codes.includes(code));
  const isHere = (/** @type {unknown} */ node) => nodes.some(({ id }) => id === node);
  /** @param {string} code @param {NoteState[]} all */
  const pairs = (code, all) => {
    const known = all.filter(({ facts }) => isHere(facts.node) && isHere(facts.peer));
    const named = [...new Set(known.map(({ facts }) => t(code, facts)))];
    return (
      named.length &&
      withPeriod(listed([...named.slice(0, NAMED), ...(named.length > NAMED ? [t("caption.so_on")] : [])]))
    );
  };
  const followers = idsOf(nodes, ({ id }) => having("catches_up", "recovers").some(({ facts }) => facts.node === id));
  if (followers.length)
    return caption(about(`caption.${isGossiping ? "catch_up" : "caught_up"}`, followers), [standing(picture)]);
  const repairs = having("gossip_pulled", "gossip_received");
  const repaired = nodes.filter(({ id }) => repairs.some(({ facts }) => facts.node === id));
  if (isGossiping && picture.transfer) {
    const { value, ...ends } = picture.transfer;
    return caption(
      t("caption.gossip.passes", { ...ends, value: CHIP }),
      [t("caption.gossip.detail"), about("caption.gossip.same", picture.agreeing)],
      [value],
    );
  }
  if (isGossiping || (cluster.gossip_every_us && !repaired.length))
    return caption(t("caption.gossip"), [t("caption.gossip.detail"), standing(picture)]);
  if (repaired.length) {
    const isFixed = !hasSiblings(cluster) && !picture.hasKeys && repaired.every((node) => node.standing === "newest");
    const headline = about(`caption.gossip.${isFixed ? "fixed" : "brought"}`, idsOf(repaired, Boolean));
    return caption(headline, [pairs("caption.gossip.got", repairs), standing(picture)]);
  }
  const refusals = having("gossip_refused");
  const asks = having("gossip_asks").filter(({ facts }) => !refusals.some((one) => one.facts.peer === facts.peer));
  // The nodes that are behind had something to gain, so name their partners.
  const needy = asks.filter(({ facts }) => nodes.some((node) => node.id === facts.node && node.standing === "behind"));
  const who = pairs("caption.gossip.asked", needy.length ? needy : asks) || t("caption.gossip.alone");
  return caption(t("caption.gossip.nothing"), [who, standing(picture)]);
}

/** @param {Picture} picture @param {NoteState} note @param {boolean} suggests */
function aboutNote(picture, note, suggests) {
  const { nodes, clients, notes, sides, cluster, hidesThreshold } = picture;
  const node = nodes.find(({ id }) => id === note.facts.node);
  const newest = nodes.find(({ standing }) => standing === "newest")?.values ?? [];
  const isWiped = notes.some(({ code }) => code === "disk_lost" || code === "disk_wiped");
  if (note.code === "node_up" && isWiped && !node?.values.length && !node?.otherKeys)
    return caption(t("caption.back_wiped", note.facts), [standing(picture)]);
  if (note.code === "node_up" && node?.standing === "behind" && newest.length && !hasSiblings(cluster)) {
    const writer = clients.find(
      ({ operation: write }) =>
        write?.outcome === "ok" &&
        !reads(write.state.type) &&
        write.state.applied !== false &&
        write.state.value !== TOMBSTONE &&
        valuesText(write.values) === valuesText(newest) &&
        !write.counted.includes(node.id),
    );
    const outlook = !uses(cluster, "r") ? "detail" : suggests ? "try" : "risk";
    const sentences = [
      writer && t("caption.back_behind.ok", { client: writer.name }),
      t(`caption.back_behind.${outlook}`, note.facts),
    ];
    return caption(t("caption.back_behind", { node: node.id, value: CHIP }), hidesThreshold ? [] : sentences, newest);
  }
  if (["partitioned", "link_cut"].includes(note.code) && sides.length) {
    const small = sides.filter((side) => side.canWrite === false).flatMap((side) => side.clients.map(clientName));
    const apart = about(
      "caption.cut.detail",
      sides.toSorted((a, b) => a.nodes.length - b.nodes.length)[0]?.nodes ?? [],
    );
    const [alone, ...others] = picture.datacenters.filter(({ isCutOff }) => isCutOff);
    if (alone && !others.length && sides.length === 2)
      return caption(t("caption.cut.datacenter", { place: alone.name }), [about("caption.cut.detail", alone.nodes)]);
    return caption(t("caption.cut", { count: sides.length }), [apart, about("caption.cut.small", small)]);
  }
  if (note.code === "node_down") {
    const up = nodes.filter(isRunning);
    const isTooFew = uses(cluster, "w") && up.length < cluster.w;
    // A write that asks for versions first needs a read quorum, too.
    const canAsk = cluster.versions !== "ask" || up.length >= cluster.r;
    const isEnough = uses(cluster, "r") && cluster.n === nodes.length && !sides.length && canAsk;
    const isLeaderless = protocolOf(cluster).has_leader && !up.some(({ state }) => leads(state));
    const kind = hidesThreshold ? "" : isTooFew ? ".too_few" : isEnough ? ".enough" : isLeaderless ? ".no_leader" : "";
    return caption(t("caption.crash", note.facts), [t("caption.crash.detail"), t(`caption.up${kind}`, {}, up.length)]);
  }
  const isCopies = note.code === "settings" && hasLeaderQuorum(cluster);
  const text =
    note.code === "settings" && hidesThreshold
      ? t("caption.settings")
      : isCopies
        ? t("log.copies", {}, cluster.w)
        : sentenceOf(note, { standing: standing(picture) });
  const [first = "", ...rest] = text.split(/(?<=\.) |(?<=。)/);
  return caption(first.replace(/[.。]$/, ""), rest);
}

/** Return a note's own caption, or else its sentence in the log. @param {NoteState} note @param {Facts} [more] */
function sentenceOf({ code, facts }, more = {}) {
  if (!hasText(`caption.note.${code}`)) return noteText({ code, facts });
  const type = textOr(`message.${facts.type}`, String(facts.type));
  return t(`caption.note.${code}`, { ...withClientNames(facts), ...more, type });
}
