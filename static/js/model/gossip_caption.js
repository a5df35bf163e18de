/**
 * The captions of gossip. A round has two: its rule while it runs, and then its result with the cause.
 *
 * @import { Caption } from "./caption_parts.js"
 * @import { NodeCard, Picture, RoundView, Update } from "./picture_types.js"
 * @import { LogLine } from "./timeline.js"
 */
import { hasSiblings } from "../lib/protocols.js";
import { joinSentences, listed, t, withPeriod } from "../lib/words.js";
import {
  aboutNodes,
  CHIP,
  caption,
  idsWhere,
  isRunning,
  NAMED_MAX,
  nodeNames,
  notesWith,
  siblingsOn,
  valueName,
  whoIsBehind,
} from "./caption_parts.js";
import { isGossip } from "./focus.js";
import { RUMOR_NODES } from "./gossip.js";

/** How many nodes a detail has room to explain. The stage shows the rest. */
const EXPLAINED_MAX = 3;

/**
 * Return the caption of gossip, or of followers that catch up with their leader; null: the moment is about neither.
 * @param {Picture} picture @param {LogLine} line the latest note that matters @returns {Caption | null}
 */
export function gossipCaption(picture, line) {
  const { round } = picture.gossip;
  const isAboutGossip = isGossip(line.note.code);
  if (!round) return isAboutGossip ? captionFromNotes(picture) : null;
  // A lost message leaves no note, and a restart may leave its own after the questions.
  const hasRestart = round.exchanges.some(({ isCatchUp }) => isCatchUp);
  const isLater = round.ended_us < Infinity ? line.at_us < round.ended_us : hasRestart && line.at_us === round.at_us;
  if (!isAboutGossip && !isLater) return null;
  return round.isRunning ? ruleCaption(picture, round) : resultCaption(picture, round);
}

/** @param {Picture} picture @param {RoundView} round */
function ruleCaption({ nodes }, { at_us, exchanges, mode, number, isCatchUp, hasTrees }) {
  const callers = [...new Set(exchanges.map(({ caller }) => caller))];
  const trees = hasTrees && t("caption.round.trees");
  if (isCatchUp) return caption(aboutNodes("caption.round.back", callers), [t("caption.round.back.detail"), trees]);

  const verb = mode === "pull" ? "asks" : "calls";
  const first = exchanges.filter(({ began_us }) => began_us === at_us);
  const peerCountOf = (/** @type {string} */ id) =>
    new Set(first.filter(({ caller }) => caller === id).map(({ peer }) => peer)).size;
  const peers = peerCountOf(callers[0]);
  const isEveryone = callers.length > 1 && idsWhere(nodes, isRunning).every((id) => peerCountOf(id) === peers);
  const rule = isEveryone ? t(`caption.round.${verb}`, {}, peers) : aboutNodes(`caption.round.some_${verb}`, callers);
  const headline = nodes.length < RUMOR_NODES || !number ? rule : t("caption.round.numbered", { number, rule });
  return caption(headline, [mode && t(`caption.round.${mode}`), trees]);
}

/** @param {Picture} picture @param {RoundView} round */
function resultCaption(picture, round) {
  const { nodes, cluster, gossip, hasKeys, key } = picture;
  const updates = gossip.exchanges.flatMap((exchange) => exchange.updates).sort((a, b) => a.at_us - b.at_us);
  const lastUpdateOf = (/** @type {string} */ id) => updates.find(({ target, isKept }) => target === id && isKept);
  const newest = nodes.filter(({ standing }) => standing === "newest" || standing === "was_deleted");
  const behind = nodes.filter(({ standing }) => standing === "behind");
  const caughtUp = idsWhere(newest, ({ id }) => lastUpdateOf(id));
  // Concurrent versions have no order, so it's only known who has received something.
  if (hasSiblings(cluster) || (!caughtUp.length && !behind.length)) {
    const causes = behind.filter(({ id }) => !lastUpdateOf(id)).map((node) => whyBehind(node, round));
    const usual = updatesCaption(picture, updates, causes.slice(0, updates.length ? 1 : 2), round.isCatchUp);
    // A sibling isn't newer than what a node had.
    const grown = nodes.filter(({ id, values }) => values.length > (lastUpdateOf(id)?.before.length ?? Infinity));
    const siblings = siblingsOn(grown);
    if (!siblings) return usual;
    return caption(aboutNodes("caption.siblings.now", siblings.nodes, { siblings: siblings.count }), [usual.detail]);
  }

  const values = newest[0]?.values;
  /** @param {string[]} sentences */
  const detail = (sentences) => {
    const sentence = joinSentences(sentences);
    return [hasKeys ? t("caption.for_key", { key, sentence }) : sentence];
  };
  const causes = behind.map((node) => whyBehind(node, round, lastUpdateOf(node.id)));
  if (nodes.length >= RUMOR_NODES && round.number && !round.isCatchUp) {
    const all = nodes.filter(({ standing }) => standing !== "aside").length;
    const facts = { number: round.number, all, value: CHIP };
    const headline = t(newest.length < all ? "caption.round.spread" : "caption.round.spread_all", facts, newest.length);
    const useful = round.exchanges.filter((exchange) => exchange.updates.some((update) => update.values.length));
    const calls = t("caption.round.useful", { all: callCount(round.exchanges), useful: callCount(useful) });
    return caption(headline, detail([calls, ...(causes.length < EXPLAINED_MAX ? causes : [])]), values);
  }

  const sources = caughtUp.map((node) => t("caption.round.got", { node, source: String(lastUpdateOf(node)?.source) }));
  const sourcesMax = Math.max(0, EXPLAINED_MAX - causes.length);
  const sentences = [...sources.slice(0, causes.length ? sourcesMax : NAMED_MAX), ...causes.slice(0, EXPLAINED_MAX)];
  return caption(resultHeadline(caughtUp, idsWhere(behind, Boolean), round), detail(sentences), values);
}

/** Count exchanges without their duplicates. @param {RoundView["exchanges"]} exchanges */
const callCount = (exchanges) => new Set(exchanges.map(({ call }) => call)).size;

/** @param {string[]} caughtUp @param {string[]} behind @param {RoundView} round */
function resultHeadline(caughtUp, behind, round) {
  if (!behind.length) return aboutNodes("caption.round.caught_up", caughtUp, { value: CHIP });
  if (caughtUp.length) return aboutNodes("caption.round.partly", behind, { others: nodeNames(caughtUp) });
  const isCut = behind.every((node) => missOf(node, round)?.reason === "cut");
  return aboutNodes(isCut ? "caption.round.cut" : "caption.round.behind", behind);
}

/** Return the miss that best explains why a node is behind. @param {string} id @param {RoundView} round */
function missOf(id, { exchanges }) {
  const misses = exchanges.flatMap((exchange) => exchange.misses).filter(({ node }) => node === id);
  // If a peer is down, a node tries another one.
  return misses.findLast(({ reason }) => reason !== "down" && reason !== "nothing") ?? misses.at(-1);
}

/** @param {NodeCard} node @param {RoundView} round @param {Update} [update] its last one */
function whyBehind({ id: node, state }, round, update) {
  if (state.status === "down" || state.status === "frozen") return t(`caption.round.why.is_${state.status}`, { node });
  if (update) return t("caption.round.why.older", { node, source: update.source, older: valueName(update.values[0]) });
  const own = round.exchanges.filter(({ receivers }) => receivers.includes(node));
  const mode = round.mode ?? "";
  if (!own.length) return t("caption.round.why.left_out", { node, mode });
  if (own.some(({ message }) => message)) return t("caption.round.why.held", { node });
  const miss = missOf(node, round);
  // It has learned something, but its record has changed again.
  if (!miss) return "";
  const { reason, partner, stop } = miss;
  const ends = { source: stop?.source ?? "", target: stop?.target ?? "" };
  return t(`caption.round.why.${reason}`, { node, partner, mode, ...ends });
}

/**
 * Say which nodes have received records, of whatever key.
 * @param {Picture} picture @param {{ source: unknown, target: unknown }[]} updates @param {string[]} [causes]
 * @param {boolean} [isCatchUp] whether nodes have asked because they restarted
 */
function updatesCaption(picture, updates, causes = [], isCatchUp = false) {
  const topic = isCatchUp ? "caption.restart" : "caption.gossip";
  const ids = picture.nodes.map(({ id }) => id);
  const updated = ids.filter((id) => updates.some(({ target }) => target === id));
  if (!updated.length) return caption(t(`${topic}.nothing`), [...causes, whoIsBehind(picture)]);
  const pairs = updates
    .map(({ source, target }) => ({ peer: String(source), node: String(target) }))
    .filter(({ peer, node }) => ids.includes(peer) && ids.includes(node));
  const texts = [...new Set(pairs.map((facts) => t("caption.gossip.got", facts)))];
  const named = texts.length > NAMED_MAX ? [...texts.slice(0, NAMED_MAX), t("caption.so_on")] : texts;
  const sentences = [named.length && withPeriod(listed(named)), ...causes, whoIsBehind(picture)];
  return caption(aboutNodes(`${topic}.brought`, updated), sentences);
}

/** Describe what isn't a round on the stage: a timer's gossip, or followers that catch up. @param {Picture} picture */
function captionFromNotes(picture) {
  const { nodes, cluster, isGossiping } = picture;
  const catchUps = notesWith(picture, "catches_up", "recovers");
  const followers = idsWhere(nodes, ({ id }) => catchUps.some(({ facts }) => facts.node === id));
  if (followers.length) {
    const headline = aboutNodes(isGossiping ? "caption.catch_up" : "caption.caught_up", followers);
    return caption(headline, [whoIsBehind(picture)]);
  }
  const notes = notesWith(picture, "gossip_pulled", "gossip_received");
  const isAlone = picture.notes.every(({ code }) => code === "gossip_alone");
  // Notes don't tell which round they're from, so they can't show that one has changed nothing.
  if (isGossiping || (!notes.length && !isAlone))
    return caption(t("caption.gossip"), [t(`caption.round.${cluster.gossip_mode}`), whoIsBehind(picture)]);
  const updates = notes.map(({ facts }) => ({ source: facts.peer, target: facts.node }));
  return updatesCaption(picture, updates, isAlone ? [t("caption.gossip.alone")] : []);
}
