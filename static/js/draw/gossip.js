/**
 * What gossip leaves on the stage: a thick arrow where it has brought news, and a thin line with the reason where it
 * hasn't. A node's status says the same in words. A repair, a hint, and a move leave the same arrow, with their cause.
 * Messages in flight are in messages.js.
 *
 * @import { ExchangeView, Miss, NodeCard, Picture, TransferView, Update } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 * @import { Line } from "./gossip_lines.js"
 * @import { Drawing, Mark, Result, Tag } from "./stage_types.js"
 *
 * @typedef {Pick<Drawing, "picture" | "layout" | "lines" | "isSmall">} Setting
 */
import { guard, nothing, repeat, svg } from "lit";
import { t, withClientNames } from "../lib/words.js";
import { lacksNews } from "../model/caption_parts.js";
import { RUMOR_NODES } from "../model/gossip.js";
import { shortName, valuesText } from "../model/values.js";
import { center, clamp, overlaps } from "./geometry.js";
import { hasLargeLabels, routeFrom, runsThrough, thrown } from "./gossip_lines.js";
import { around, grown, pill } from "./labels.js";
import { bandOf } from "./layout.js";
import { lostMark } from "./links.js";
import { arrowhead, cutAt, pathOf, pointAt } from "./routes.js";
import { classes } from "./svg.js";
import { colorOf } from "./values.js";

/** The possible positions of a fixed label on its line, best first. */
const SPOTS = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74, 0.18, 0.82];
/** A label prefers a shorter wording to covering a line. Moving along its own line costs less than 1. */
const COSTS = { line: 2, wording: 1.5 };
const TAGS = { large: { size: 14, height: 23 }, small: { size: 11, height: 17 } };
/** With more results than this, their labels would hide the lines. */
const TAGS_MAX = 16;
/** The size of a cross or an arrowhead, with the space around it. */
const TIP = 20;
/** At 1, a path would continue to its node, through an arrowhead or a cross. */
const ALMOST = 0.999;

/** Return the color of a record's values. Siblings have none together. @param {Update["values"]} values */
export const colorOfAll = (values) => colorOf(values.length === 1 ? values[0] : null);

/** @type {Mark} */
export function drawGossip({ results, layout }) {
  /** @param {Result} result */
  const drawLine = ({ id, route, link, told, color, reach, cross, cause }) => {
    const isThick = told && route.band === "lane" && !layout.circle && layout.detail !== "bar";
    const scale = isThick || layout.detail === "bar" ? 1.6 : 1;
    const head = told ? svg`<path class="arrowhead" d=${arrowhead(route, layout, scale)}></path>` : nothing;
    const solid = pathOf(route, isThick || cross ? Math.min(ALMOST, reach) : 1);
    return svg`<g class=${classes(`trail exchange ${route.band}`, { news: told, faint: !told })} data-path=${id}
      data-trail=${link} data-told=${told || nothing} data-cause=${cause ?? nothing} data-color=${color}>
      ${told ? svg`<path class="casing" d=${solid}></path>` : nothing}
      <path class="wire ahead" d=${reach < 1 ? pathOf(route) : solid}></path><path class="wire" d=${solid}></path>
      ${head}</g>`;
  };
  const arrowsLast = results.toSorted((a, b) => Number(!b.told) - Number(!a.told));
  return repeat(
    arrowsLast,
    ({ id, link }) => id + link,
    (result) => guard([result.line, result.told, result.color, result.reach], () => drawLine(result)),
  );
}

/** Draw the crosses and labels, which no path may run over. @type {Mark} */
export const drawGossipTags = ({ results, layout }) =>
  results.map(({ cross, tag }) => [cross ? lostMark(cross, layout) : nothing, tag?.template ?? nothing]);

/** Return what the exchanges and transfers have left behind so far. @param {Setting} drawing @returns {Result[]} */
export function resultsOf(drawing) {
  const { picture, layout, lines, isSmall } = drawing;
  // Earlier results choose first, so that their labels stay in place.
  const shown_us = (/** @type {ExchangeView} */ { updates, ended_us }) => updates[0]?.at_us ?? ended_us;
  const results = picture.gossip.exchanges
    .filter((exchange) => shown_us(exchange) < Infinity)
    .sort((a, b) => shown_us(a) - shown_us(b))
    .flatMap((exchange) => {
      const line = lines.get(exchange.id);
      return line ? resultsOn(line, exchange, drawing) : [];
    });
  results.push(...picture.transfers.flatMap((transfer) => arrowOf(transfer, drawing)));
  if (isSmall || layout.circle || results.length > TAGS_MAX) return results;

  const tips = results.map(({ cross, route }) => cross ?? pointAt(route, 1));
  const taken = tips.map((tip) => around(tip, TIP, TIP));
  for (const result of results) {
    result.tag = tagOf(result, taken, drawing);
    if (result.tag) taken.push(grown(result.tag.box, 1));
  }
  return results;
}

/** @param {Line} line @param {ExchangeView} exchange @param {Setting} drawing @returns {Result[]} */
function resultsOn(line, exchange, { picture, layout }) {
  const { id, updates, misses, message } = exchange;
  const {
    nodes,
    gossip: { round },
  } = picture;
  /** @param {{ source: string, target: string }} ends */
  const along = ({ source, target }) => ({ id, line, route: routeFrom(line, source), link: `${source}>${target}` });
  const onStage = updates.filter(({ values }) => values.length);
  const isBehind = (/** @type {Miss} */ { node }) => nodes.some((card) => card.id === node && lacksNews(card));
  const needs = misses.filter((miss) => round?.wereBehind.includes(miss.node) || isBehind(miss));
  // A node can also fall behind during its round.
  const isProminent =
    exchange.isProminent || (nodes.length < RUMOR_NODES && round?.at_us === exchange.round_us && needs.length > 0);
  // Why a node is behind matters more than its other keys.
  const arrows = onStage.length || (isProminent && needs.length) ? onStage : updates;
  if (arrows.length)
    return arrows.map((update) => ({
      ...along(update),
      told: update.target,
      color: colorOfAll(update.values),
      wordings: updateWordings(update, exchange.caller, hasLargeLabels(line.route.band, layout)),
      reach: 1,
    }));

  const miss = misses.find(({ stop }) => stop) ?? needs[0] ?? misses[0];
  // Any refusal stays until its caller has found out.
  if (!miss || !(isProminent || message)) return [];
  const { node, partner, reason, stop } = miss;
  const facts = { node, partner, target: stop?.target ?? "" };
  const wordings = isProminent ? [t(`gossip.miss.${reason}`, facts), t(`gossip.miss.${reason}_short`, facts)] : [];
  if (!stop) {
    const result = { ...along({ source: node, target: partner }), told: "", color: "none", wordings, reach: 1 };
    return layout.circle ? [] : [result];
  }
  const way = along(stop);
  const reach = reason === "cut" ? cutAt(layout, picture.sides, way.route) : thrown(stop.part);
  const cross = reason === "frozen" ? undefined : pointAt(way.route, reach);
  return [{ ...way, told: "", color: isProminent ? "fail" : "none", wordings, reach, cross }];
}

/** @param {TransferView} transfer @param {Setting} drawing @returns {Result[]} */
function arrowOf({ id, cause, source, target, values, before, keyCount }, { lines }) {
  const line = lines.get(id);
  if (!line) return [];
  const what = values.length ? shortName(values, before) : t("transfer.keys", {}, keyCount);
  const wordings = [t(`transfer.${cause}`, { what }), t(`transfer.${cause}_short`)];
  const link = `${source}>${target}`;
  return [{ id, line, route: line.route, link, told: target, cause, color: colorOfAll(values), wordings, reach: 1 }];
}

/**
 * Label an arrow in the past tense, so that no one takes it for a message in flight.
 * @param {Update} update @param {string} caller @param {boolean} isLarge
 */
function updateWordings({ target, values, before, keyCount, isReplaced }, caller, isLarge) {
  if (!values.length) return [t("gossip.brought_keys", {}, keyCount), t("carries.gossip_delta", {}, keyCount)];
  const version = shortName(values, before);
  const verb = target === caller ? "asked" : "pushed";
  const wordings = [t(`gossip.${verb}`, { caller, version }), t("gossip.brought", { version }), version];
  if (!isReplaced || !isLarge) return wordings;
  return [t(`gossip.${verb}_replaced`, { caller, version, older: shortName(before, values) }), ...wordings];
}

/**
 * Put a label near the middle of its line, away from other lines and labels.
 * @param {Result} result @param {Box[]} taken @param {Setting} drawing @returns {Result["tag"]}
 */
function tagOf({ id, link, line, route, reach, wordings, color, told, cause }, taken, { layout, lines }) {
  const { size, height } = hasLargeLabels(route.band, layout) ? TAGS.large : TAGS.small;
  const { top, bottom } = bandOf(route.band, layout);
  if (bottom - top < height + 2) return undefined;
  const others = [...lines.values()].filter((other) => other !== line && other.matters);
  let best;
  for (const [rank, wording] of wordings.entries()) {
    const tag = pill("", wording, { size, height, weight: told ? 600 : 500 });
    // If there's no room before a cross, the label goes behind it.
    for (const [i, part] of [...SPOTS.map((spot) => spot * reach), ...SPOTS].entries()) {
      const leastCost = rank * COSTS.wording + i / (2 * SPOTS.length);
      if (best && best.cost <= leastCost) break;
      const box = around(pointAt(route, part), tag.width, height);
      box.x = clamp(box.x, 2, layout.width - tag.width - 2);
      box.y = clamp(box.y, top + 1, bottom - height - 1);
      if (taken.some((other) => overlaps(box, other))) continue;
      const cost = leastCost + COSTS.line * others.filter((other) => runsThrough(other, box)).length;
      if (!best || cost < best.cost) best = { cost, box, tag };
    }
  }
  if (!best) return undefined;
  const words = best.tag.draw(center(best.box));
  // Messages don't keep to their own lines, as those of gossip do, so a transfer's label gives way to them.
  const name = cause ? `trail-tag in-${route.band}` : "trail-tag";
  const template = svg`<g class=${name} data-exchange=${id} data-along=${link} data-color=${color}>${words}</g>`;
  return { box: best.box, template };
}

/** Return the update that has brought a node what it stores. @param {NodeCard} node @param {Picture} picture */
export function updateOf({ id, values }, { gossip, transfers }) {
  const updates = [...gossip.exchanges.flatMap((exchange) => exchange.updates), ...transfers];
  return updates.find(
    (update) => update.target === id && update.isKept && valuesText(update.values) === valuesText(values),
  );
}

/** Say what has brought a node its value, or that it has dropped it; null: no transfer has. @param {NodeCard} node @param {Picture} picture @returns {Tag | null} */
function transferStatus(node, picture) {
  const { id, standing, values } = node;
  const { transfers } = picture;
  const hasDropped = transfers.some(({ cause, target, before }) => cause === "drop" && target === id && before.length);
  if (hasDropped) return { name: "aside", wordings: [t("node.dropped"), t("node.dropped_short")] };

  const update = standing === "newest" && updateOf(node, picture);
  const transfer = transfers.find((candidate) => candidate === update);
  if (!transfer) return null;
  const { cause, source } = transfer;
  const facts = withClientNames({ source });
  const long = source === id ? [] : [t(`node.by.${cause}`, facts)];
  return { name: "informed transferred", wordings: [...long, t(`node.by.${cause}_short`)], color: colorOfAll(values) };
}

/** Return what a node says about its part in gossip or a transfer; null: nothing. @param {NodeCard} node @param {Picture} picture @returns {Tag | null} */
export function gossipStatus(node, picture) {
  const { id, standing } = node;
  const { exchanges, round } = picture.gossip;
  /** @param {string} code @param {Record<string, string>} facts @param {Update["values"]} values */
  const colored = (code, facts, values) => ({
    name: "informed",
    wordings: [t(`node.${code}`, facts), t(`node.${code}_short`, facts)],
    color: colorOfAll(values),
  });
  const transferred = transferStatus(node, picture);
  if (transferred) return transferred;
  const update = standing === "newest" && updateOf(node, picture);
  if (update) return colored("got_it", { source: update.source }, update.values);

  const offer = standing === "newest" && exchanges.find((exchange) => exchange.offer?.source === id)?.offer;
  if (offer) {
    const { values, before, target } = offer;
    if (!offer.isHigher) return colored("tells", { target }, values);
    return colored("beats", { version: shortName(values, before), older: shortName(before, values) }, values);
  }

  const isBehind = standing === "behind";
  const activity = round && activityOf(id, round, lacksNews(node));
  if (!activity) return null;
  if (!isBehind) return { name: "asking", wordings: [activity] };
  const wordings = [t("node.behind_and", { activity }), activity, t("node.behind"), t("node.behind_short")];
  return { name: "behind", wordings };
}

/**
 * Say which peer a node is asking, or that the round has left it out; "": neither.
 * @param {string} node @param {NonNullable<Picture["gossip"]["round"]>} round @param {boolean} isBehind
 */
function activityOf(node, { exchanges, mode, isCatchUp, isRunning }, isBehind) {
  const peers = exchanges.filter(({ caller, message }) => caller === node && message).map(({ peer }) => peer);
  if (peers.length && isCatchUp) return t("node.asks_all");
  const isLeftOut = isBehind && !exchanges.some(({ receivers }) => receivers.includes(node));
  // With push, a node gains nothing from its own call.
  if (isLeftOut && (mode === "push" || !isRunning)) return t(mode === "pull" ? "node.did_not_ask" : "node.not_called");
  const verb = mode === "pull" ? "asks" : "calls";
  return peers.length ? t(`node.${verb}`, { peers: [...new Set(peers)].join(", ") }) : "";
}
