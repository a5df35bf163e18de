/**
 * Put a picture into words: a short headline, and a line of detail. It has only the picture to go by, so it can't
 * disagree with the stage.
 *
 * A caption is about an operation, a gossip round, news of a tombstone, or a note (a line of the engine's log). Its texts
 * are in words/en/caption.json. A text has a code, and facts fill its placeholders. In a list of sentences,
 * anything falsy is left out, so `condition && t(code)` is an optional sentence.
 *
 * @import { Facts } from "../lib/words.js"
 * @import { NoteState } from "../wire.js"
 * @import { Caption } from "./caption_parts.js"
 * @import { NodeCard, Operation, Picture, Reply } from "./picture_types.js"
 * @import { TombstoneNews } from "./tombstones.js"
 * @import { Value } from "./values.js"
 *
 * @typedef {object} Draft what to say about an operation, before it's cut to length
 * @property {string} code of the headline
 * @property {unknown[]} sentences of the detail, the most important first
 * @property {Facts} [facts] for the headline, in addition to the operation's own
 *
 * @typedef {object} CaptionOptions where a caption is shown
 * @property {string} [start] the detail before anything has happened
 * @property {boolean} [suggests] whether the user is free to press Gossip, Read one, and Pause, so that it may suggest them
 */
import {
  hasLeaderQuorum,
  hasSiblings,
  leads,
  merges,
  protocolOf,
  sendsParts,
  sendsWhole,
  uses,
} from "../lib/protocols.js";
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
import {
  aboutNodes,
  aboutTie,
  CHIP,
  caption,
  hasData,
  idsWhere,
  isDown,
  isRunning,
  lacksNews,
  nameWithoutVersion,
  nodeNames,
  notesWith,
  siblingsOn,
  valueName,
  whoIsBehind,
  whoIsDown,
} from "./caption_parts.js";
import { gossipCaption } from "./gossip_caption.js";
import { aboutKept, keptCaption } from "./kept.js";
import { reads, TOMBSTONE, typeOf } from "./operations.js";
import { isLocal } from "./quorums.js";
import { aboutDrops, aboutOtherHints, rebalancingCaption, repairedBy } from "./transfer_caption.js";
import { valuesText } from "./values.js";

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
  const { line, operation } = picture;
  if (operation && picture.staleReply) return staleReplyCaption(picture, operation, picture.staleReply);
  if (operation) return operationCaption(picture, operation, suggests);
  if (!line) return startCaption(picture, start);
  if (picture.news) return tombstoneCaption(picture, picture.news);
  if (picture.isRebalancing) return rebalancingCaption(picture);
  const usual = gossipCaption(picture, line) ?? keptCaption(picture) ?? noteCaption(picture, line.note, suggests);
  return { ...usual, detail: joinSentences([usual.detail, aboutDrops(picture)]) };
}

/**
 * Say what the nodes store before anything has happened.
 * @param {Picture} picture @param {string} emptyDetail the detail if they store nothing
 */
function startCaption(picture, emptyDetail) {
  const { nodes, cluster } = picture;
  const firstValues = nodes[0]?.values ?? [];
  const allAgree = nodes.length > 1 && nodes.every(({ values }) => valuesText(values) === valuesText(firstValues));
  if (allAgree && firstValues.length === 1)
    return caption(t("caption.start.same", { value: CHIP }, nodes.length), [whoIsDown(nodes)], firstValues);

  if (nodes.some(hasData)) return caption(t("caption.start.used", {}, nodes.length), [whoIsBehind(picture)]);

  const code = uses(cluster, "r") ? "caption.start.leaderless" : "caption.start.empty";
  return caption(t(code, {}, nodes.length), [emptyDetail]);
}

/**
 * Return the caption of two clusters side by side.
 * @param {Caption} first @param {Caption} second @param {readonly string[]} titles @returns {Caption}
 */
export function captionOfBoth(first, second, [left = "", right = ""]) {
  if (headlineText(first) !== headlineText(second))
    return {
      headline: [t("caption.first", { side: left }), " ", ...first.headline, withPeriod("")],
      detail: t("caption.second", { side: right, sentence: withPeriod(headlineText(second)) }),
      staleRead: first.staleRead,
    };

  // A detail continues its headline, so only a headline may follow a bare title. “One leader · It keeps…” would mislead.
  const differences = [differenceOf(left, first, second), differenceOf(right, second, first)];
  const detail = joinSentences(differences) || first.detail;
  return { ...first, headline: [t("caption.both"), " ", ...first.headline], detail };
}

/** Return the first thing that only one side's detail says; "": nothing. @param {string} side @param {Caption} own @param {Caption} other */
function differenceOf(side, own, other) {
  const shared = sentencesIn(other.detail);
  const sentence = sentencesIn(own.detail).find((text) => !shared.includes(text));
  return sentence ? t("caption.with_side", { side, sentence }) : "";
}

/** @param {string} text */
const sentencesIn = (text) => text.split(/(?<=\.) |(?<=。)/);

/** Return a caption's headline as plain text. @param {Caption} caption */
export function headlineText({ headline }) {
  return headline.map((part) => (typeof part === "string" ? part : isolated(valuesText([part])))).join("");
}

/** Return a whole caption as plain text. @param {Caption} caption */
export const captionText = (caption) =>
  joinSentences([withPeriod(withoutPeriod(headlineText(caption))), caption.detail]);

/** @param {string} sentence */
const withoutPeriod = (sentence) => sentence.replace(/[.。]$/, "");

/** Turn the code of an outcome into a sentence. @param {string} code */
const reasonSentence = (code) => withPeriod(capitalized(textOr(`reason.${code}`, code)));

// Operations

/**
 * Return the caption of an operation. Its detail has room for two sentences, after the key if that isn't obvious.
 * @param {Picture} picture @param {Operation} operation @param {boolean} suggests @returns {Caption}
 */
function operationCaption(picture, operation, suggests) {
  const { state, outcome } = operation;
  const draft = draftOf(picture, operation, suggests);
  const ranked = [...rankedSentences(picture, operation, draft), aboutKept(picture, operation)].filter(Boolean);
  const earlier = aboutEarlierOperation(picture, state.client);
  const sentences = earlier ? [...ranked.slice(0, 1), earlier] : ranked.slice(0, 2);
  const namesKey = sentences.length > 0 && (picture.hasKeys || state.key !== picture.key);

  if (outcome === "ok" && !earlier && !namesKey) {
    const splitBrain = splitBrainCaption(picture, operation);
    if (splitBrain) return splitBrain;
  }

  // A write gets its version from its coordinator.
  const values = outcome === "pending" && isHandled(picture, operation) ? operation.handled : operation.values;
  const headline = t(draft.code, {
    ...factsOf(operation),
    ...draft.facts,
    values: values.length,
    value: chipsFor(values),
  });
  // Without their key, the nodes would look as if they had lost the value.
  const keyCode = state.key === picture.key ? "caption.key" : "caption.other_key";
  const detail = [namesKey && t(keyCode, { key: state.key, shown: picture.key }), ...sentences];
  const staleRead = operation.missed ? operation.id : null;
  return { ...caption(headline, detail, values), staleRead };
}

/**
 * Say what a node answers, and why it lacks a newer write.
 * @param {Picture} picture @param {Operation} read @param {NonNullable<Picture["staleReply"]>} reply
 */
function staleReplyCaption({ nodes }, read, { node, cause, relation, write }) {
  const stored = nodes.find(({ id }) => id === node)?.values ?? [];
  const values = stored.filter(({ text }) => text !== TOMBSTONE);
  const facts = { node, client: clientName(read.state.client), newer: write.values.map(valueName).join() };
  const headline = t("caption.stale_reply", { ...facts, values: values.length, value: chipsFor(values) });
  const known = t("caption.stale_reply.known", { ...facts, relation });
  return caption(headline, [known, t("caption.stale_reply.why", { ...facts, cause })], values);
}

/** Return a CHIP for each value in a headline, or words if there are none or too many. @param {Value[]} values */
function chipsFor(values) {
  if (!values.length) return t("caption.nothing");
  return values.length > 2 ? t("caption.siblings", {}, values.length) : listed(values.map(() => CHIP));
}

/** @param {Picture} picture @param {Operation} operation @param {boolean} suggests @returns {Draft} */
function draftOf(picture, operation, suggests) {
  const { state } = operation;
  if (operation.outcome === "pending") return describePending(picture, operation);
  if (state.outcome === "unknown") return describeUnknown(picture, operation);
  if (state.outcome !== "ok") return describeFailure(picture, operation, suggests);
  if (state.applied !== undefined) return describeCompareAndSet(operation);
  return reads(state.type) ? describeRead(picture, operation) : describeWrite(picture, operation);
}

/**
 * Return a draft's sentences, and those about a retry, a session, or a rival value. The most important comes first.
 * @param {Picture} picture @param {Operation} operation @param {Draft} draft
 */
function rankedSentences(picture, operation, draft) {
  const { via, attempt, type, outcome } = operation.state;
  const mayCountTwice = via && attempt > 1 && typeOf(type).datatype === "counter" && sendsParts(picture.cluster);
  const sentences = [mayCountTwice && t("caption.resent"), ...draft.sentences].filter(Boolean);
  const second =
    aboutSession(picture, operation) || (outcome === "ok" && aboutRivals(picture, operation)) || aboutDrops(picture);
  return second ? [...sentences.slice(0, 1), second] : sentences;
}

/**
 * Name the outcome of an operation that overlaps a client's latest one, because the card doesn't show it; "": there's none.
 * @param {Picture} picture @param {string} client
 */
function aboutEarlierOperation({ clients }, client) {
  const earlier = clients.find(({ id }) => id === client)?.earlier;
  if (!earlier) return "";
  const facts = factsOf(earlier);
  const ending = earlier.state.applied === false ? "not_applied" : earlier.outcome;
  return t(`caption.earlier.${ending}`, { ...facts, what: t("caption.what", facts) });
}

/** Return the facts that any text about an operation can use. @param {Operation} operation */
function factsOf({ state: { client, type, via }, by, values: [firstValue], have, needed, level = "", place }) {
  return {
    type,
    what: textOr(`caption.type.${type}`, type),
    client: clientName(client),
    // The coordinator or client that contacts the replicas.
    hub: by ?? clientName(client),
    via: via ?? "",
    value: firstValue && !reads(type) ? nameWithoutVersion(firstValue) : "",
    have,
    needed: needed ?? "",
    level,
    place,
  };
}

/** @param {Picture} picture */
const leadersIn = ({ coordinators }) => coordinators?.filter(({ isLeader }) => isLeader) ?? [];

/**
 * Return the caption of two leaders that have each said OK to another value; null: this operation isn't one of the two.
 * @param {Picture} picture @param {Operation} operation
 */
function splitBrainCaption(picture, operation) {
  const leaders = leadersIn(picture).filter(({ isDown }) => !isDown);
  const operations = leaders.flatMap((leader) => leader.operations.at(-1) ?? []);
  if (operations.length !== 2 || !operations.some(({ id }) => id === operation.id)) return null;

  const areOkWrites = operations.every(
    ({ state, values }) => state.outcome === "ok" && !reads(state.type) && values.length === 1,
  );
  const values = operations.flatMap((write) => write.values);
  if (!areOkWrites || values[0]?.text === values[1]?.text) return null;
  return caption(t("caption.both_ok", { value: CHIP, newer: CHIP }), [aboutRivals(picture, operation)], values);
}

/**
 * Say who wins if there are two leaders, or if an operation's value has the same version as another one; "": neither.
 * @param {Picture} picture @param {Operation} operation
 */
function aboutRivals(picture, { values, by }) {
  const leaders = leadersIn(picture).filter(({ isDown }) => !isDown);
  const [newest, second] = leaders.toSorted((a, b) => Number(b.term) - Number(a.term));
  if (by && second && Number(newest.term) > Number(second.term)) {
    const oldLeaders = leaders.filter((leader) => leader !== newest).map(({ node }) => node);
    return aboutNodes("caption.two_leaders", oldLeaders, { node: newest.node });
  }

  const { tie } = picture;
  const isTied = tie && values.some(({ text }) => text === tie.winner.text || text === tie.loser.text);
  return isTied ? aboutTie(tie) : "";
}

/** Say what a read's session has bought, and what it cost; "": nothing. @param {Picture} picture @param {Operation} operation */
function aboutSession({ notes }, operation) {
  const { id, state, session, missed } = operation;
  // A session only compares versions, and then it hasn't helped.
  if (missed && (missed.reason === "outranked" || missed.client === state.client)) return "";
  const lastNote = notes.findLast(({ code, facts }) => facts.operation === id && code.startsWith("session_"));

  let code = `caption.session.${session}.${state.outcome}`;
  if (lastNote?.code === "session_switches") code = "caption.session.switches";
  else if (state.code === "too_old") code = "caption.session.too_old";
  else if (lastNote) code += ".detour";

  return hasText(code) ? t(code, { ...lastNote?.facts, ...factsOf(operation) }) : "";
}

/** Return in which data centers the replicas that an operation waits for have to be. @param {Operation} operation */
function scopeOf({ level, place }) {
  if (!place) return "one_place";
  if (isLocal(level)) return "local";
  return level === "EACH_QUORUM" ? "each" : "anywhere";
}

/** Return the name of an operation's current round. @param {Operation} operation */
const phaseOf = ({ state, rounds, round }) => rounds?.[round] ?? (reads(state.type) ? "read" : "store");

/** Return the operations in the feet of the nodes that are up. @param {Picture["coordinators"]} coordinators */
const countedOperations = (coordinators) =>
  (coordinators ?? []).flatMap(({ isDown, operations }) => (isDown ? [] : operations));

/** Return true if a coordinator that is up shows an operation in its foot. @param {Picture} picture @param {Operation} operation */
const isHandled = ({ coordinators }, { id, by }) =>
  countedOperations(coordinators).some((operation) => operation.id === id && by !== null);

/** Return true if a card or a foot counts an operation's answers. @param {Picture} picture @param {Operation} operation */
const showsCount = (picture, operation) =>
  operation.needed !== null && (!operation.by || isHandled(picture, operation));

/** Return the nodes whose answers counted; []: the stage doesn't show them all. @param {Picture} picture @param {Operation} operation */
function visibleQuorum(picture, operation) {
  const { by, counted, state, received } = operation;
  // After a detour, these can be from an attempt whose answer the client didn't use.
  const tookDetour = state.via && by !== state.via;
  if (tookDetour && received?.some(({ node }) => !counted.includes(node))) return [];

  const areOnStage = counted.every((id) => picture.nodes.some((node) => node.id === id));
  const areMarked = !by || picture.areas.length || isHandled(picture, operation);
  if (!areOnStage || !areMarked) return [];
  if (!by || picture.areas.length) return counted;

  // A coordinator's foot has one slot for a replica and its fallback node.
  return counted.filter((id) => !operation.replies.some(({ node, isDuplicate }) => node === id && isDuplicate));
}

// Operations in progress

/** @param {Picture} picture @param {Operation} operation @returns {Draft} */
function describePending(picture, operation) {
  const { state, by, decision, steps } = operation;
  const facts = factsOf(operation);
  if (state.via && !isHandled(picture, operation)) {
    const code = reads(state.type) ? "caption.asks_via" : "caption.sends_via";
    const cut = aboutCutOffVia(picture, operation);
    return { code, sentences: [aboutDetour(picture, operation) || t("caption.via.detail", facts), cut] };
  }
  if (operation.isUnavailable) {
    const why = steps?.length ? reasonSentence("commit_unavailable") : t("caption.unavailable.why", facts);
    return { code: "caption.unavailable.answers", sentences: [why] };
  }
  if (operation.isHinted) return { code: "caption.hinted.answers", sentences: [t("caption.hinted", facts)] };

  const hasCoordinatorDecided = by && decision !== "pending";
  if (hasCoordinatorDecided) {
    const namesQuorum = decision === "ok" && !steps && !picture.hidesThreshold;
    const quorum = namesQuorum && aboutNodes("caption.heard", visibleQuorum(picture, operation), { subject: by });
    return { code: "caption.answers", sentences: [quorum || t("caption.answers.detail", facts)] };
  }
  return steps ? describePaxosRound(picture, operation) : describeFanOut(picture, operation);
}

/** Say what an operation has just done about a node that doesn't answer; "": nothing. @param {Picture} picture @param {Operation} operation */
function aboutDetour({ line }, { id }) {
  return line?.note.facts.operation === id && DETOURS.has(line.note.code) ? sentenceOf(line.note) : "";
}

/** Say which replicas an operation has asked, and what it waits for. @param {Picture} picture @param {Operation} operation @returns {Draft} */
function describeFanOut(picture, operation) {
  const { nodes, cluster } = picture;
  const { by, counted, holders, needed, level } = operation;
  const facts = factsOf(operation);
  const asked = idsWhere(nodes, ({ id }) => operation.asked.includes(id));
  // A coordinator may know that all replicas are down, or those that it has asked may have left.
  if (!asked.length) return { code: "caption.handles", sentences: [t("caption.waits", facts)] };

  const isStoring = phaseOf(operation) === "store";
  const isLeaderCopying = isStoring && protocolOf(cluster).has_leader && asked.length > 1;
  const asksAll = asked.length === nodes.length && asked.length > 2;
  const includesOwnDisk = isStoring && asksAll && by !== null && !isLeaderCopying && !level;
  const awaited = nodes.filter(({ id }) => asked.includes(id) && !counted.includes(id) && !holders.includes(id));
  const waiting = t(waitingCode(picture, operation, isLeaderCopying), facts, needed ?? 0);
  const refusing = idsWhere(awaited, (node) => isDown(node) && hasRefused(picture, operation, node.id));
  if (refusing.length && !aboutDetour(picture, operation)) {
    const sentences = [aboutNodes("caption.down", refusing), waiting];
    return { code: "caption.refused", sentences, facts: { nodes: nodeNames(refusing) } };
  }

  const remark =
    aboutDetour(picture, operation) ||
    aboutNodes("caption.down", idsWhere(awaited, isDown)) ||
    (includesOwnDisk && t("caption.own_disk"));
  return {
    code: fanOutCode(picture, operation, isLeaderCopying),
    sentences: [remark, waiting],
    facts: {
      targets: asksAll ? t("caption.all", {}, asked.length) : nodeNames(asked, by),
      // A leader sends no copy to itself.
      count: isLeaderCopying ? asked.length - 1 : asked.length,
    },
  };
}

/** Return true if an operation's request to a node has stopped at a bar. @param {Picture} picture @param {Operation} operation @param {string} node */
const hasRefused = ({ trails }, { id }, node) =>
  trails.some(({ isRefused, operation, target }) => isRefused && operation === id && target === node);

/**
 * Return the code of the headline that says what an operation sends to the replicas.
 * @param {Picture} picture @param {Operation} operation @param {boolean} isLeaderCopying
 */
function fanOutCode({ cluster }, operation, isLeaderCopying) {
  const phase = phaseOf(operation);
  if (phase !== "store") return `caption.${phase}`;
  if (sendsWhole(cluster)) return "caption.store_whole";
  if (operation.rounds) return "caption.store_second";
  return isLeaderCopying ? "caption.copies" : "caption.store";
}

/**
 * Return the code of the sentence that says which answers an operation waits for.
 * @param {Picture} picture @param {Operation} operation @param {boolean} isLeaderCopying
 */
function waitingCode(picture, operation, isLeaderCopying) {
  const { by, counted, level } = operation;
  const phase = phaseOf(operation);
  // A retry can switch to quorums that are complete already. The operation then ends with the next answer.
  const hasEnough = operation.have >= (operation.needed ?? Infinity);
  if (!showsCount(picture, operation) || hasEnough) return "caption.waits";
  if (!by)
    return phase === "read" && hasSiblings(picture.cluster) ? "caption.collect.detail" : `caption.${phase}.detail`;
  // While a node joins, some answers are for another quorum, and the leader's foot doesn't say which.
  const namesAnswers = counted.length <= operation.have;
  if (isLeaderCopying && counted.includes(by) && namesAnswers) return "caption.copies.detail";
  return level && phase !== "ask" ? `caption.level.${scopeOf(operation)}` : "caption.coordinates";
}

/** @param {Picture} picture @param {Operation} operation @returns {Draft} */
function describePaxosRound(picture, operation) {
  const step = operation.steps?.at(-1);
  const facts = { ...factsOf(operation), ...ballotFacts(picture, operation) };
  // Once a value is chosen, the rival's loss is old news.
  const loser = step !== "commit" && aboutLosingRival(picture, operation);
  const detail = t(`caption.paxos.${step}.detail`, facts);
  if (step !== "back_off") return { code: `caption.paxos.${step}`, sentences: [loser, detail], facts };

  // What the loser does next can be the answer to an open question.
  const rival = aboutWinningRival(picture, operation);
  const sentences = [aboutRejection(picture, operation), rival, !picture.hidesThreshold && detail];
  return { code: "caption.paxos.back_off", sentences, facts };
}

/** Say which nodes have rejected a transaction's ballot, and why; "": none. @param {Picture} picture @param {Operation} operation */
function aboutRejection(picture, operation) {
  const facts = ballotFacts(picture, operation);
  return facts.count ? withPeriod(t("caption.paxos.rejected", facts, facts.count)) : "";
}

/** Return the other operations on the same key that coordinators handle. @param {Picture} picture @param {Operation} operation */
const rivalsOf = ({ coordinators }, { id, state }) =>
  countedOperations(coordinators).filter((other) => other.id !== id && other.state.key === state.key);

/** Say which nodes have rejected another transaction on the same key; "": none. @param {Picture} picture @param {Operation} operation */
function aboutLosingRival(picture, operation) {
  const loser = rivalsOf(picture, operation).find(
    ({ decision, steps }) => decision === "pending" && steps?.at(-1) === "back_off",
  );
  return loser ? aboutRejection(picture, loser) : "";
}

/** Say which other node has the ballot that beat a transaction; "": none. @param {Picture} picture @param {Operation} operation */
function aboutWinningRival(picture, operation) {
  const ballot = ballotFacts(picture, operation).rival;
  const winner = rivalsOf(picture, operation).find((rival) => ballotFacts(picture, rival).ballot === ballot);
  // One node can coordinate both transactions.
  if (!winner || winner.by === operation.by) return "";
  return t("caption.paxos.rival", { ballot, node: String(winner.by) });
}

/**
 * Return a transaction's ballot, the nodes that have rejected it, and the rival ballots that they had promised.
 * @param {Picture} picture @param {Operation} operation
 */
function ballotFacts({ toBallot }, { ballots = [], replies, state }) {
  const ballot = ballots.at(-1);
  const rejectingNodes = replies.filter(({ promised }) => promised).map(({ node }) => node);
  const rivals = replies.flatMap(({ promised }) => (promised ? toBallot(promised, state.key).text : []));
  return {
    ballot: ballot ? toBallot(ballot, state.key).text : "",
    rival: listed([...new Set(rivals)]),
    nodes: nodeNames(rejectingNodes),
    count: rejectingNodes.length,
  };
}

// Writes that are OK

/** @param {Picture} picture @param {Operation} write @returns {Draft} */
function describeWrite(picture, write) {
  const facts = factsOf(write);
  const quorum = visibleQuorum(picture, write);
  const acksCode = quorum.length === write.needed ? "caption.enough" : "caption.acknowledged";
  const acks = write.isHinted ? t("caption.hinted", facts) : aboutNodes(acksCode, quorum, facts);
  const local = scopeOf(write) === "local" && !picture.hidesThreshold && t("caption.level.near_write", facts);
  const code = sendsWhole(picture.cluster) ? "caption.ok_whole" : "caption.ok";
  const hints = aboutHints(picture, write);
  const holders = visibleHolders(picture, write);
  const siblings = siblingsOn(picture.nodes.filter(({ id }) => holders.includes(id)));
  if (!siblings) return { code, sentences: [local, acks, ...hints] };
  const why = aboutNodes("caption.siblings.why", siblings.nodes);
  return { code: `${code}.siblings`, sentences: [why, ...hints], facts: { siblings: siblings.count } };
}

/** Say which nodes get no hint of a write, and which store one. @param {Picture} picture @param {Operation} write */
function aboutHints({ nodes, notes }, write) {
  const noHintNotes = notes.filter(({ code, facts }) => code === "no_hint" && facts.operation === write.id);
  const unhinted = idsWhere(nodes, ({ id }) => noHintNotes.some(({ facts }) => facts.node === id));

  const text = valuesText(write.values);
  const hintsOn = (/** @type {NodeCard} */ { hints }) => hints.filter(({ value }) => valuesText([value]) === text);
  const holders = idsWhere(nodes, (node) => hintsOn(node).length);
  const targets = new Set(nodes.flatMap(hintsOn).map(({ target }) => target));
  return [
    aboutNodes("caption.no_hint", unhinted),
    aboutNodes(write.level ? "caption.hints_for" : "caption.hints", holders, { targets: nodeNames([...targets]) }),
  ];
}

/** @param {Operation} operation @returns {Draft} */
function describeCompareAndSet(operation) {
  const { state, steps, values } = operation;
  const facts = { ...factsOf(operation), expected: state.expected ?? "" };
  const paxosRounds = steps?.filter((step) => step !== "back_off").length;
  // Catching up takes a new ballot, but no try has failed.
  const tries = steps?.filter((step, i) => step === "prepare" && steps[i - 1] !== "catch_up").length ?? 0;
  const cost =
    paxosRounds && t(tries > 1 ? "caption.paxos.cost_of_tries" : "caption.paxos.cost", { tries }, paxosRounds);
  if (state.applied)
    return {
      code: "caption.applied",
      sentences: [t("caption.applied.detail", facts), cost || t("caption.applied.unguarded")],
    };

  const foundValue = values.length > 0 && values[0].text !== TOMBSTONE;
  const code = foundValue ? "caption.not_applied" : "caption.not_applied_empty";
  return { code, sentences: [t("caption.not_applied.detail", facts), cost] };
}

// Operations that aren't OK

/** Return the nodes that show a write's value. @param {Picture} picture @param {Operation} write */
function visibleHolders({ nodes, cluster }, { holders, values }) {
  // A value that has expired is still the same write's record, but it's a tombstone now.
  const hasValue = (/** @type {NodeCard} */ node) =>
    merges(cluster) || node.values.some(({ text }) => text === values[0]?.text);
  return idsWhere(nodes, (node) => holders.includes(node.id) && hasValue(node));
}

/** @param {Picture} picture @param {Operation} operation @returns {Draft} */
function describeUnknown(picture, operation) {
  const facts = factsOf(operation);
  const reason = t(operation.state.code === "interrupted" ? "caption.interrupted" : "caption.unknown.detail", facts);
  const copies = aboutNodes("caption.stored", visibleHolders(picture, operation), facts);
  const cut = operation.state.code !== "interrupted" && aboutCutOffVia(picture, operation);
  return { code: "caption.unknown", sentences: [joinSentences([cut, reason]), copies] };
}

/** Say that a cut is between a client and the node that it has asked; "": it isn't. @param {Picture} picture @param {Operation} operation */
function aboutCutOffVia({ sides }, operation) {
  const { client, via } = operation.state;
  const side = sides.find(({ nodes }) => via !== null && nodes.includes(via));
  const isCutOff = side && sides.some((other) => other !== side && other.clients.includes(client));
  return isCutOff ? t("caption.via_cut_off", factsOf(operation)) : "";
}

/** @param {Picture} picture @param {Operation} operation @param {boolean} suggests @returns {Draft} */
function describeFailure(picture, operation, suggests) {
  const { nodes, cluster } = picture;
  const { state, steps } = operation;
  const facts = factsOf(operation);
  const [leader] = leadersIn(picture);
  const up = nodes.filter(isRunning).length;

  if (state.code === "no_leader" && leader?.isDown && up > 0) {
    const advice = suggests && !cluster.failover_us && t("caption.leader_down.try");
    return {
      code: "caption.fails.although",
      sentences: [t("caption.leader_down", { ...facts, node: leader.node }), advice],
      facts: { up, all: nodes.length, count: up },
    };
  }
  if (state.code === "too_old") return { code: "caption.fails", sentences: [whyTooOld(picture, operation)] };
  if (state.code === "unavailable") {
    // An earlier attempt may have reached replicas through another coordinator.
    const isUnsent = !reads(state.type) && state.attempt === 1 && !operation.holders.length;
    return {
      code: "caption.unavailable",
      sentences: [t("caption.unavailable.why", facts), isUnsent && t("caption.unavailable.unsent")],
    };
  }
  if (steps) {
    const mayStillApply = !reads(state.type) && (steps.includes("propose") || state.code === "preempted");
    const code = operation.isUnavailable ? "caption.unavailable" : "caption.fails";
    return { code, sentences: [reasonSentence(state.code), mayStillApply && t("caption.paxos.open")] };
  }
  if (operation.isConfirmed) return { code: "caption.fails", sentences: [t("caption.unconfirmed", facts)] };
  // A retry that arrives after the client has given up can still reach its quorum.
  if (operation.decision === "ok") return { code: "caption.fails", sentences: [reasonSentence(state.code)] };
  return describeMissingQuorum(picture, operation);
}

/** Say why too few nodes have answered, and where the value is now. @param {Picture} picture @param {Operation} operation @returns {Draft} */
function describeMissingQuorum(picture, operation) {
  const { state, by, have, needed } = operation;
  const facts = factsOf(operation);
  const phase = phaseOf(operation);
  const holders = visibleHolders(picture, operation);
  const isUnsent = ["ask", "compare"].includes(phase) && !state.via;
  // What a failed write leaves behind can be the answer to an open question.
  const revealedHolders = picture.hidesThreshold ? [] : holders;
  const valueFate = isUnsent ? t("caption.unsent", facts) : aboutNodes("caption.stays", revealedHolders, facts);

  const showsShortfall = showsCount(picture, operation) && have < (needed ?? 0) && state.via === by;
  const isClientCutOff = !by && state.code === "timeout" && isCutOff(picture, operation);
  if (showsShortfall && isClientCutOff && phase !== "write_back") {
    const otherClient = picture.sides.find(({ canWrite }) => canWrite)?.clients[0];
    const copies = phase === "store" && aboutNodes("caption.fails.stays", holders, facts);
    const otherSide = otherClient && t("caption.fails.other_side", { other: clientName(otherClient) });
    return {
      code: "caption.fails.cut",
      sentences: [t("caption.fails.count", facts), joinSentences([copies || valueFate, otherSide])],
    };
  }

  const reason = whoDidNotAnswer(picture, operation) || reasonSentence(state.code);
  return { code: showsShortfall ? `caption.fails.${phase}` : "caption.fails", sentences: [reason, valueFate] };
}

/** Return the side of a partition from which an operation contacts the replicas. @param {Picture} picture @param {Operation} operation */
const sideOf = ({ sides }, { by, state }) =>
  sides.find((side) => [...side.nodes, ...side.clients].includes(by ?? state.client));

/** Return true if an operation has only heard from its own side, which is too small for a quorum. @param {Picture} picture @param {Operation} operation */
function isCutOff(picture, operation) {
  const side = sideOf(picture, operation);
  if (!side) return false;
  return side.nodes.length < (operation.needed ?? 0) && operation.counted.every((id) => side.nodes.includes(id));
}

/** Say which nodes were down, silent, or beyond a cut; "": the stage doesn't show that. @param {Picture} picture @param {Operation} operation */
function whoDidNotAnswer(picture, operation) {
  const { state } = operation;
  // A node may have left the cluster since it was asked.
  const replies = operation.replies.filter(({ node }) => picture.nodes.some(({ id }) => id === node));
  const nodesWith = (/** @type {Reply["status"][]} */ ...statuses) =>
    replies.filter(({ status }) => statuses.includes(status)).map(({ node }) => node);
  const refused = nodesWith("refused");
  const missing = nodesWith("missing");

  if (state.code === "quorum_impossible") {
    const areStillDown = refused.every((id) => idsWhere(picture.nodes, isDown).includes(id));
    return areStillDown ? aboutNodes("caption.down", refused) : "";
  }
  if (state.code !== "timeout") return "";
  if (isCutOff(picture, operation)) return t("caption.cut_off", factsOf(operation));
  // Only a client that asks the replicas itself has sockets that show who was silent.
  if (state.via) return "";

  const side = sideOf(picture, operation);
  const areBeyondCut = side && missing.length > 0 && !missing.some((id) => side.nodes.includes(id));
  if (areBeyondCut && !refused.length) return aboutNodes("caption.beyond_cut", missing);
  return aboutNodes("caption.silent", nodesWith("missing", "late", "refused"));
}

/** Say why a session has turned down all replies. @param {Picture} picture @param {Operation} read */
function whyTooOld({ toValue }, read) {
  const { via, at_least } = read.state;
  const replies = read.replies.filter(({ status }) => status === "counted");
  const version = at_least && toValue("", at_least).version;
  if (via || !version || !replies.length) return reasonSentence("too_old");

  const nodes = replies.map(({ node }) => node);
  const olderValues = new Set(replies.map(({ value }) => (value ? valueName(value) : t("caption.nothing"))));
  return aboutNodes("caption.too_old", nodes, { ...factsOf(read), older: listed([...olderValues]), version });
}

// Reads that are OK

/** Return the draft of a read whose headline only names its value. @param {unknown[]} sentences @returns {Draft} */
const plainRead = (...sentences) => ({ code: "caption.reads", sentences });

/** @param {Picture} picture @param {Operation} read @returns {Draft} */
function describeRead(picture, read) {
  const { state, values, missed } = read;
  if (missed) return describeStaleRead(picture, read, missed);
  if (merges(picture.cluster)) return describeMergedRead(picture, read);

  const quorum = visibleQuorum(picture, read);
  const repairs = aboutRepairs(picture, read);
  if (read.isConfirmed) return plainRead(aboutNodes("caption.confirmed", quorum, factsOf(read)));
  if (values.length > 1) return plainRead(t("caption.siblings.detail", factsOf(read)), repairs);
  if (!values.length)
    return plainRead(aboutNodes(state.version ? "caption.deleted" : "caption.empty", quorum), repairs);

  const write = picture.areas[0]?.operation;
  const showsItsWrite = write && write.id === state.write && visibleQuorum(picture, write).length > 0;
  if (showsItsWrite && quorum.length) return describeOverlap(picture, write, read);
  return plainRead(aboutNodes("caption.newest", quorum), repairs);
}

/** Say which nodes a read is repairing, or has repaired; "": none. @param {Picture} picture @param {Operation} read */
function aboutRepairs(picture, read) {
  // If someone has selected the read, they ask about its answer. Its arrows show the repair.
  if (!picture.line) return "";
  const repaired = repairedBy(picture, read.id);
  const notes = picture.line.note.code === "repairs" ? notesWith(picture, "repairs") : [];
  const nodes = notes.map(({ facts }) => String(facts.node));
  if (nodes.every((node) => repaired.includes(node))) return aboutNodes("caption.repaired", repaired, factsOf(read));
  return aboutNodes("caption.repairs", [...new Set(nodes)], factsOf(read));
}

/**
 * Say why a read didn't return a newer value.
 * @param {Picture} picture @param {Operation} read @param {NonNullable<Operation["missed"]>} missed @returns {Draft}
 */
function describeStaleRead(picture, read, missed) {
  const { areas, shared, nodes } = picture;
  const facts = { ...factsOf(read), newer: valueName(missed.value), other: clientName(missed.client) };
  const follower = nodes.find(({ id, state }) => id === read.state.via && state.role === "follower");
  if (follower?.lag && follower.state.status === "up" && missed.reason === "missed") {
    const cause = missed.inFlightTo.includes(follower.id) ? "in_flight" : "missed";
    return {
      code: "caption.lags",
      sentences: [t(`caption.why.${cause}`, { ...facts, node: follower.id })],
      facts: { node: follower.id, count: follower.lag },
    };
  }

  const quorum = visibleQuorum(picture, read);
  // A value that has expired is purged, too, but no one has deleted it.
  const withoutTombstone = missed.value.text === TOMBSTONE ? quorum : [];
  /** @param {string} cause */
  const lacking = (cause) => withoutTombstone.filter((id) => missed.lacking[id] === cause);
  const reason =
    aboutNodes("caption.why.purged", lacking("purged"), facts) ||
    aboutNodes("caption.why.omitted", lacking("omitted"), facts) ||
    (missed.reason === "missed" && aboutNodes("caption.why.lacked", quorum, facts)) ||
    t(`caption.why.${missed.reason}`, facts);

  const missedLocally = scopeOf(read) === "local" && ["missed", "inversion"].includes(missed.reason);
  const areQuorumsApart = areas.length === 2 && !shared.length;
  const remark =
    aboutRepairs(picture, read) ||
    (missedLocally && t("caption.level.near_read", factsOf(read))) ||
    (areQuorumsApart && t("caption.apart"));
  return { code: `caption.${read.outcome}`, sentences: [reason, remark] };
}

/**
 * Say whether a read has found a write thanks to a node in both of their quorums.
 * @param {Picture} picture @param {Operation} write @param {Operation} read @returns {Draft}
 */
function describeOverlap(picture, write, read) {
  const { shared, nodes, hidesRule } = picture;
  const { counted, replies, values } = read;
  const source = aboutNodes("caption.newest", counted);
  const repairs = aboutRepairs(picture, read);
  if (!shared.length) return plainRead(source, repairs || t("caption.apart.luck"));

  const freshReplies = replies.filter(
    ({ node, value }) => counted.includes(node) && value?.version === values[0].version,
  );
  // A node that has lost its disk is in both quorums, but the value came from elsewhere.
  if (!freshReplies.some(({ node }) => shared.includes(node))) return plainRead(source, repairs);

  const coordinator = nodes.find(({ id }) => id === read.by);
  const isCoordinatorBehind = coordinator?.standing === "behind" && counted.includes(coordinator.id);
  // The writer's card may show a later write by now.
  const inBoth = aboutNodes("caption.shared", shared, { written: valueName(write.values[0] ?? values[0]) });
  const sentences = isCoordinatorBehind
    ? [aboutNodes("caption.in_both", shared), repairs || t("caption.hub_behind", { node: coordinator.id })]
    : [inBoth, repairs || (!hidesRule && overlapRule(picture, write, read))];
  // One node isn't a quorum.
  if (counted.length === 1) return plainRead(...sentences);
  if (hidesRule) return plainRead(...sentences);

  // Only large, strict quorums on the same replicas have to overlap.
  const basis = overlapOf(write, read)?.basis ?? "sizes";
  if (basis !== "sizes" && basis !== "local") return { code: "caption.overlap.this_time", sentences };

  const isDecisive = freshReplies.length < counted.length && freshReplies.every(({ node }) => shared.includes(node));
  return { code: `caption.overlap.${isDecisive ? "because" : "and"}`, sentences };
}

/** Return what the engine reports about the quorums of a write and a read. @param {Operation} write @param {Operation} read */
const overlapOf = (write, read) => read.compared.find((compared) => compared.write === write.id)?.overlap;

/** Say whether two quorums had to overlap, or only happened to. @param {Picture} picture @param {Operation} write @param {Operation} read */
function overlapRule({ nodes }, write, read) {
  const overlap = overlapOf(write, read);
  if (!overlap) return "";
  const { basis, n, w, r, places } = overlap;
  if (basis === "local") return t("caption.always_local", { w, r, n, place: places[0] });
  // If all replicas agree, any quorum would have found the value.
  if (basis === "too_small") return nodes.some(lacksNews) ? t("caption.luck") : "";
  if (basis === "sloppy") return t("caption.sloppy");
  if (basis !== "sizes") return "";

  // Only name numbers that the reader can count on the stage.
  // A wrong clock's tag can take the place of a replica's.
  const markedReplicas = nodes.filter(({ isHome, state }) => isHome && !state.skew_us).length;
  const areOnStage =
    w === write.counted.length && r === read.counted.length && [nodes.length, markedReplicas].includes(n);
  return t(areOnStage ? "caption.always" : "caption.always_unnumbered", { w, r, n });
}

/**
 * Describe a read of a counter or a set: what it lacks or has too much of, and how its value came about.
 * @param {Picture} picture @param {Operation} read @returns {Draft}
 */
function describeMergedRead(picture, read) {
  const { cluster } = picture;
  const { wrong, values } = read;
  const merge = hasSiblings(cluster) ? `${cluster.datatype}_${cluster.merge}` : "lww";
  const rule = values.length > 0 && t(`caption.merge.${merge}`);
  if (!wrong || !hasText(`caption.${wrong.code}`)) return plainRead(rule, aboutRepairs(picture, read));

  const facts = { ...wrong.facts, other: clientName(String(wrong.facts.writer)) };
  // Only a client that writes the whole set can put an item back without adding it.
  const anomaly = wrong.code === "item_back" && sendsParts(cluster) ? "item_stays" : wrong.code;
  return { code: `caption.${anomaly}`, sentences: [t(`caption.${wrong.code}.detail`, facts), rule], facts };
}

// Tombstones

/** Return the caption of a purge, an expiry, or a deleted value that returns. @param {Picture} picture @param {TombstoneNews} news */
function tombstoneCaption({ nodes, key, hasKeys }, news) {
  const values = nodes.find(({ id }) => id === news.nodes[0])?.values.slice(-1);
  const holders = idsWhere(nodes, (node) => node.values.some(({ text }) => text !== TOMBSTONE));
  const headline = aboutNodes(`caption.news.${news.code}`, news.nodes, { value: CHIP });
  const sentences = [
    t(`caption.news.${news.code}_detail`),
    hasKeys && t("caption.news.key", { key }),
    news.code === "purged" && aboutNodes("caption.news.left", holders),
  ];
  return caption(headline, sentences, values);
}

// Faults, settings, and other notes

/** @param {Picture} picture @param {NoteState} note @param {boolean} suggests */
function noteCaption(picture, note, suggests) {
  const { cluster, sides, hidesThreshold } = picture;
  if (note.code === "node_up") {
    const missingData = restartCaption(picture, note, suggests);
    if (missingData) return missingData;
  }
  if (note.code === "node_down")
    return caption(t("caption.crash", note.facts), [t("caption.crash.detail"), howManyAreUp(picture)]);
  if (["partitioned", "link_cut"].includes(note.code) && sides.length) return partitionCaption(picture);
  if (note.code === "settings" && hidesThreshold) return captionFromText(t("caption.settings"));
  if (note.code === "settings" && hasLeaderQuorum(cluster)) return captionFromText(t("log.copies", {}, cluster.w));
  const disks = t(picture.nodes.some(hasData) ? "caption.disks.kept" : "caption.disks.empty");
  const standing = joinSentences([...aboutOtherHints(picture, note), whoIsBehind(picture)]);
  return captionFromText(sentenceOf(note, { standing, disks }));
}

/** Make a text's first sentence the headline, and the rest the detail. @param {string} text */
function captionFromText(text) {
  const [first = "", ...rest] = sentencesIn(text);
  return caption(withoutPeriod(first), rest);
}

/**
 * Return the caption of a node that's back with a wiped disk, or without the newest value; null: neither.
 * @param {Picture} picture @param {NoteState} note @param {boolean} suggests
 */
function restartCaption(picture, note, suggests) {
  const { nodes, clients, cluster, hidesThreshold } = picture;
  const node = nodes.find(({ id }) => id === note.facts.node);
  const wasWiped = notesWith(picture, "disk_lost", "disk_wiped").length > 0;
  const isEmpty = !node?.values.length && !node?.otherKeys;
  if (wasWiped && isEmpty) return caption(t("caption.back_wiped", note.facts), [whoIsBehind(picture)]);

  const newest = nodes.find(({ standing }) => standing === "newest")?.values ?? [];
  if (node?.standing !== "behind" || !newest.length || hasSiblings(cluster)) return null;

  const writer = clients.find(
    ({ operation }) => operation && hasWritten(operation, newest) && !operation.counted.includes(node.id),
  );
  let outlook = "detail";
  const isAutomatic = cluster.gossip_every_us > 0 || cluster.catch_up_on_restart;
  if (uses(cluster, "r")) outlook = suggests && !isAutomatic ? "try" : "risk";
  const sentences = [
    writer && t("caption.back_behind.ok", { client: writer.name }),
    t(`caption.back_behind.${outlook}`, note.facts),
  ];
  return caption(t("caption.back_behind", { node: node.id, value: CHIP }), hidesThreshold ? [] : sentences, newest);
}

/** Return true if an operation is an OK write of these values. @param {Operation} operation @param {Value[]} values */
function hasWritten(operation, values) {
  const { type, value } = operation.state;
  // A node can help to choose the value of a compare-and-set, and still miss the commit.
  const isWrite = !reads(type) && !typeOf(type).compares && value !== TOMBSTONE;
  return isWrite && operation.outcome === "ok" && valuesText(operation.values) === valuesText(values);
}

/** Name the data center that's cut off, or else the smallest side and the clients that can't write. @param {Picture} picture */
function partitionCaption({ sides, datacenters }) {
  const cutOff = datacenters.filter((datacenter) => datacenter.isCutOff);
  if (cutOff.length === 1 && sides.length === 2) {
    const { name, nodes } = cutOff[0];
    return caption(t("caption.cut.datacenter", { place: name }), [aboutNodes("caption.cut.detail", nodes)]);
  }
  const [smallest] = sides.toSorted((a, b) => a.nodes.length - b.nodes.length);
  const blockedClients = sides
    .filter((side) => side.canWrite === false)
    .flatMap((side) => side.clients.map(clientName));
  const sentences = [aboutNodes("caption.cut.detail", smallest.nodes), aboutNodes("caption.cut.small", blockedClients)];
  return caption(t("caption.cut", { count: sides.length }), sentences);
}

/** Say how many nodes are up, and whether that's enough for a write. @param {Picture} picture */
function howManyAreUp({ nodes, cluster, anyNodesWillDo, hidesThreshold }) {
  const running = nodes.filter(isRunning);
  const count = running.length;
  if (hidesThreshold) return t("caption.up", {}, count);
  if (uses(cluster, "w") && count < cluster.thresholds.write) return t("caption.up.too_few", {}, count);

  if (anyNodesWillDo) return t("caption.up.enough", {}, count);

  const lacksLeader = protocolOf(cluster).has_leader && !running.some(({ state }) => leads(state));
  return t(lacksLeader ? "caption.up.no_leader" : "caption.up", {}, count);
}

/** Return a note's own caption, or else its sentence in the log. @param {NoteState} note @param {Facts} [moreFacts] */
function sentenceOf({ code, facts }, moreFacts = {}) {
  if (!hasText(`caption.note.${code}`)) return noteText({ code, facts });
  const type = textOr(`message.${facts.type}`, String(facts.type));
  return t(`caption.note.${code}`, { ...withClientNames(facts), ...moreFacts, type });
}
