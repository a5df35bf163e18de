/**
 * The clients' cards: what each one sees, in large type. A card has a socket for each node, where its answer lands.
 *
 * From the top, a card has a title (who does what), the result (its values), the reason (a sentence), and its buttons.
 * The verdict is a pill with the outcome, such as OK. Wordings are alternative texts: the first one that fits is drawn.
 *
 * @import { ClientCard, Operation, Reply } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 * @import { Layout, Place } from "./layout.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 *
 * @typedef {Record<"letter" | "name" | "verb" | "skew" | "blank" | "verdict" | "reason", string> & { mark?: string, key?: string }} Words
 *   those on a card. blank: replaces the values; mark: the path of an icon before the name; key: follows the verb
 */
import { guard, nothing, repeat, svg } from "lit";
import { capitalized, clientName, listed, sampleText, t, textOr, withPeriod } from "../lib/words.js";
import { outcomeName } from "../model/descriptions.js";
import { reads } from "../model/operations.js";
import { valuesText, wordOf } from "../model/values.js";
import { center } from "./geometry.js";
import {
  around,
  chipWidth,
  fitted,
  ICONS,
  icon,
  label,
  paragraph,
  pill,
  plate,
  rect,
  valueBox,
  widthOf,
} from "./labels.js";
import { socketStep, socketX } from "./layout.js";
import { skewText } from "./nodes.js";
import { classes } from "./svg.js";
import { colorOf, shapeOf } from "./values.js";

/** By the card's size: its padding, the middle of its title and of its result, their font sizes, and the result's height. */
const SIZES = {
  wide: { padding: 16, titleY: 35, resultY: 73, title: 15, result: 27, height: 42 },
  narrow: { padding: 8, titleY: 27, resultY: 60, title: 13.5, result: 22, height: 34 },
};

/** @param {Layout} layout */
const sizesOf = ({ card }) => SIZES[card === "wide" ? card : "narrow"];
/** @type {Record<string, string>} */
export const VERDICT_ICONS = {
  ok: ICONS.ok,
  fail: ICONS.no,
  unknown: ICONS.unknown,
  stale: ICONS.clock,
  inversion: ICONS.clock,
};
/** The size of the button that explains a stale read. */
const whySize = () => ({ width: Math.max(52, widthOf(t("card.why"), 650) * 14 + 8), height: 26 });
/** With more nodes than this, a sentence counts them instead of naming them. */
const NAMED = 4;
/** A verdict with this many letters, such as UNKNOWN, needs more room. */
const LONG_VERDICT = 7;

/** Return where a card's buttons are. @param {Layout} layout @param {Place} place @returns {Box} */
export function buttonsBox({ card, buttonsHeight }, { x, y, width, height }) {
  const { padding } = SIZES[card === "wide" ? card : "narrow"];
  const margin = card === "wide" ? { top: 10, bottom: 14 } : { top: 4, bottom: 8 };
  const innerHeight = buttonsHeight - margin.top;
  return {
    x: x + padding,
    y: y + height - margin.bottom - innerHeight,
    width: width - 2 * padding,
    height: innerHeight,
  };
}

/** Return where a card's “Why?” button is; null: there's no room. @param {Layout} layout @param {Place} place */
export function whyBox(layout, { x, y, width }) {
  if (layout.card === "tiny") return null;
  const { padding, titleY, resultY } = sizesOf(layout);
  const at = { x: x + width - padding - whySize().width / 2, y: y + (layout.card === "wide" ? titleY + 1 : resultY) };
  return around(at, whySize().width, whySize().height);
}

/** @type {Mark} */
export function drawClients(drawing) {
  const { picture, layout, selection } = drawing;
  /** @param {ClientCard} client */
  const drawIfChanged = (client) => {
    const { id, operation, staleRead } = client;
    const words = wordsOf(client, drawing);
    const answers = picture.isRushing ? null : [operation?.received, operation?.state.via];
    const signature = [words, operation?.values, answers, selection.is("client", id), !staleRead];
    return guard([layout, JSON.stringify(signature)], () => drawClient(client, words, drawing));
  };
  return repeat(picture.clients, ({ id }) => id, drawIfChanged);
}

/** @param {ClientCard} client @param {Words} words @param {Drawing} drawing */
function drawClient(client, words, drawing) {
  const { picture, layout, selection, isPicture } = drawing;
  const { id, operation } = client;
  const place = /** @type {Place} */ (layout.places.get(id));
  const isSelected = selection.is("client", id);
  const result = words.blank || valuesText(operation?.values ?? []);
  // Screen readers also get the words that don't fit.
  const facts = [
    words.letter,
    words.name,
    withKey(words.verb, words.key),
    words.skew,
    result,
    words.verdict,
    words.reason,
  ];
  // In a workload, sockets would only flicker.
  const socketOperation = picture.isRushing ? null : operation;
  const drawSockets = () =>
    layout.footHeight ? onlySocket(socketOperation, place, layout) : sockets(socketOperation?.received, place, drawing);
  // The sockets are outside the button, because its name has to include all of its text.
  return svg`<g class=${classes("client", { selected: isSelected, rushing: picture.isRushing })} data-client=${id}
    data-outcome=${operation?.outcome ?? "none"} role=${isPicture ? nothing : "button"}
    tabindex=${isPicture ? nothing : 0} aria-pressed=${isPicture ? nothing : isSelected} .facts=${facts}>
    ${plate(place, 17, 4)}
    ${layout.card === "tiny" ? tinyCard(client, words, place) : fullCard(client, words, place, drawing)}</g>
    <g class="sockets" aria-hidden="true">${guard([layout, socketOperation], drawSockets)}</g>`;
}

/** Say in two words what an earlier operation was, and how it ended. @param {Operation} operation */
function summaryOf({ state, outcome, values }) {
  // Its values are those that it found, not the one that it tried to write.
  if (state.applied === false) return { what: state.value ?? "", outcome: t("card.earlier_not_applied") };
  return { what: reads(state.type) ? t("card.a_read") : values.map(wordOf).join(), outcome: t(`operation.${outcome}`) };
}

/** Return the words on a card. @param {ClientCard} client @param {Drawing} drawing @returns {Words} */
function wordsOf(client, { picture, actions }) {
  const { id, name, skew_us, operation } = client;
  const identity = { letter: id.charAt(0), name: name.length > 1 ? name : "", skew: skew_us ? skewText(skew_us) : "" };
  if (client.words) return { ...identity, ...client.words };
  if (!operation) {
    const canWrite = actions.get(id)?.some(({ value }) => value);
    return { ...identity, verb: "", blank: t("card.nothing"), verdict: "", reason: canWrite ? t("card.start") : "" };
  }

  const { state, values } = operation;
  const tense = state.outcome === "pending" || state.outcome === "ok" ? state.outcome : "tried";
  return {
    ...identity,
    verb: t(state.applied === false ? "card.found" : `card.${state.type}.${tense}`),
    key: picture.hasKeys || state.key !== picture.key ? state.key : "",
    blank: values.length ? "" : t(`card.blank.${tense}`),
    verdict: verdictOf(operation),
    reason: reasonLine(client, operation, picture.isRushing),
  };
}

/** Name an operation's outcome, or count its answers while it's pending. @param {Operation} operation */
function verdictOf({ state, outcome, have, needed }) {
  if (outcome !== "pending") return outcomeName(outcome, state);
  if (state.via) return t("card.waiting");
  return needed === null ? "" : t("card.count", { have: Math.min(have, needed), needed });
}

/** Return the text below a card's result. @param {ClientCard} client @param {Operation} operation @param {boolean} isRushing */
function reasonLine({ earlier, staleRead }, operation, isRushing) {
  let reason = "";
  // In a workload, sentences would change faster than anyone can read.
  if (!isRushing) reason = reasonOf(operation);
  else if (staleRead) reason = t("card.was_stale");
  return earlier ? `${t("card.earlier", summaryOf(earlier))} ${reason}` : reason;
}

/** Say why a client sees what it sees. @param {Operation} operation */
function reasonOf(operation) {
  const { state, outcome, missed } = operation;
  if (missed) {
    const facts = { value: valuesText([missed.value]), client: clientName(missed.client) };
    // A write that lost to a higher version isn't "newer" in the picture.
    return t(`card.${["outranked", "expired"].includes(missed.reason) ? missed.reason : outcome}`, facts);
  }
  if (outcome === "unknown")
    return t(state.code === "interrupted" ? "card.interrupted" : "card.unknown", { node: state.via ?? "" });
  if (outcome === "pending") return whyPending(operation);
  return outcome === "fail" ? whyFailed(operation) : whyOk(operation);
}

/** Return what the answers of an operation's current round are called. @param {Operation} operation */
const answerKind = ({ state, rounds, round }) => (reads(state.type) || (rounds && round === 0) ? "replies" : "acks");

/** @param {Operation} operation */
function whyPending(operation) {
  const { state, have, needed, rounds, round } = operation;
  if (state.via) return t("card.waits_for", { node: state.via });
  if (rounds) return t("card.round", { round: round + 1, name: t(`card.round.${rounds[round]}`) });
  if (needed === null) return t("card.waits");
  return t(`card.waits_${answerKind(operation)}`, {}, Math.max(1, needed - have));
}

/** @param {Operation} operation */
function whyFailed(operation) {
  const { have, needed, rounds } = operation;
  const { via, code, type } = operation.state;
  if (code === "unavailable") return t("card.unavailable", { node: via ?? "" });

  const hasTooFew = !via && needed !== null && have < needed;
  const wasWritingBack = reads(type) && rounds;
  if (hasTooFew && !wasWritingBack && code !== "too_old")
    return t(`card.few_${answerKind(operation)}`, { needed }, have);
  return withPeriod(capitalized(textOr(`reason.${code}`, code)));
}

/** @param {Operation} operation */
function whyOk({ state, values, counted, by }) {
  const { via, applied, expected, value } = state;
  if (applied !== undefined)
    return t(applied ? "card.applied" : "card.not_applied", { expected: expected ?? "", value: value ?? "" });
  if (values.length > 1) return t("card.siblings", {}, values.length);

  const code = reads(state.type) ? "card.from" : "card.acknowledged";
  const isQuorumUnknown = via && (!by || !counted.length);
  if (isQuorumUnknown) return t(code, { nodes: state.answers.at(-1)?.node ?? via });

  const nodes = counted.length > NAMED ? t("card.nodes", {}, counted.length) : listed(counted);
  const pickedNewest = reads(state.type) && counted.length > 1 && !state.parts;
  return t(pickedNewest ? "card.newest_from" : code, { nodes });
}

/**
 * A title, the value, the verdict, and a sentence.
 * @param {ClientCard} client @param {Words} words @param {Place} place @param {Drawing} drawing
 */
function fullCard({ operation, earlier, staleRead }, words, place, { picture, layout, canExplain }) {
  const isWide = layout.card === "wide";
  const { padding } = sizesOf(layout);
  const outcome = operation?.outcome ?? "pending";
  const isNotApplied = operation?.state.applied === false;
  const verdict = { outcome: isNotApplied ? "unknown" : outcome, hasIcon: !isNotApplied && !operation?.isUnavailable };
  const top = head(words, operation?.values ?? [], verdict, place, layout, Boolean(staleRead && canExplain));
  if (!layout.reasonHeight) return [top, nothing];

  const reasonBox = {
    x: place.x + padding,
    y: place.y + layout.headHeight + (isWide ? 2 : 0),
    width: place.width - 2 * padding,
    height: layout.reasonHeight,
  };
  const showsRounds =
    operation?.rounds && outcome === "pending" && !operation.state.via && !earlier && !picture.isRushing;
  const fontSize = isWide ? 14 : 12;
  const reason = showsRounds ? drawRounds(operation, reasonBox) : paragraph(words.reason, reasonBox, fontSize);
  return [top, svg`<g class="reason">${reason}</g>`];
}

/**
 * Draw who does what, the values, and the verdict. The verdict ends one of the two lines, and “Why?” the other. A card
 * with only one line has them all in a row.
 * @param {Omit<Words, "reason">} words @param {Operation["values"]} values
 * @param {{ outcome: string, hasIcon: boolean }} look of the verdict @param {Place} place @param {Layout} layout
 * @param {boolean} [hasWhy] whether to leave room for that button
 */
export function head(words, values, look, place, layout, hasWhy = false) {
  const isWide = layout.card === "wide";
  const sizes = sizesOf(layout);
  const isOneLine = sizes.titleY === sizes.resultY;
  const left = place.x + sizes.padding;
  const right = place.x + place.width - sizes.padding;
  const titleY = place.y + sizes.titleY;
  const resultY = place.y + sizes.resultY;
  const whyLeft = hasWhy ? right - whySize().width - 4 : right;

  const isAfterResult = isWide;
  const verdict = verdictPill(words.verdict, { ...look, isAfterResult, lineWidth: right - left }, place, layout);
  const verdictRight = isOneLine ? whyLeft : right;
  const verdictLeft = words.verdict ? verdictRight - verdict.width - 4 : verdictRight;

  let titleRight = isAfterResult && !isOneLine ? whyLeft : verdictLeft;
  if (isOneLine && values.length) titleRight = left + (verdictLeft - left) * 0.58;
  const heading = title(words, left, titleRight, titleY, sizes.title, isWide);

  const x = isOneLine ? heading.end + 4 : left;
  const width = (isAfterResult ? verdictLeft : whyLeft) - x;
  const result = words.blank
    ? label("blank", words.blank, { x, y: resultY }, { size: sizes.result * 0.85, width, weight: 600, anchor: "start" })
    : chips(values, { x, y: resultY - sizes.height / 2, width, height: sizes.height }, sizes.result);
  const verdictCenter = { x: verdictRight - verdict.width / 2, y: isAfterResult ? resultY : titleY };
  return [heading.template, result, words.verdict ? verdict.draw(verdictCenter) : nothing];
}

/**
 * Return the pill of a verdict, which may take only a share of its line.
 * @param {string} text @param {{ outcome: string, hasIcon: boolean, isAfterResult: boolean, lineWidth: number }} look
 * @param {Place} place @param {Layout} layout
 */
function verdictPill(text, { outcome, hasIcon, isAfterResult, lineWidth }, place, layout) {
  const sizes = sizesOf(layout);
  const isOneLine = sizes.titleY === sizes.resultY;
  const isLong = !hasIcon || text.length >= LONG_VERDICT;
  let share = 0.42;
  if (!isAfterResult) share = 0.66;
  else if (isLong && !isOneLine) share = 0.5;

  const onWideCard = { size: isOneLine ? 17 : 21, height: sizes.height - 2 };
  return pill(`verdict ${outcome}`, text, {
    ...(layout.card === "wide" ? onWideCard : { size: 13.5, height: 23 }),
    width: lineWidth * share,
    weight: outcome === "pending" ? 600 : 700,
    path: hasIcon && place.width >= 130 ? VERDICT_ICONS[outcome] : undefined,
  });
}

/** @param {string} verb @param {string} [key] */
const withKey = (verb, key) => (key ? t("card.of_key", { verb, key }) : verb);

/** Name both rounds of an operation, and mark the current one. @param {Operation} operation @param {Box} box */
function drawRounds({ rounds, round }, box) {
  const isStacked = box.height > 30;
  const size = isStacked ? 11.5 : 13.5;
  const width = box.width / (isStacked ? 1 : 2) - 2 * size;
  let { x } = box;
  return rounds?.map((name, i) => {
    const text = t(`card.round.${name}`);
    const lettering = /** @type {const} */ ({ size, width, weight: i === round ? 700 : 400, anchor: "start" });
    const at = { x: x + size * 0.65, y: box.y + (isStacked ? 16 * i + 9 : 12) };
    if (!isStacked) x += fitted(text, lettering).width + 3 * size;
    return svg`<g class=${i === round ? "round current" : "round"}><circle cx=${at.x} cy=${at.y} r=${size * 0.65}></circle>
      ${label("number", String(i + 1), at, { size: size * 0.85, weight: 700 })}
      ${label("", text, { ...at, x: at.x + size }, lettering)}</g>`;
  });
}

/**
 * Draw who it is and what it does, as far as there's room, and return where that ends.
 * @param {Omit<Words, "reason">} words @param {number} left @param {number} right @param {number} y
 * @param {number} size @param {boolean} isWide
 */
function title({ key, letter, name, verb, skew, mark }, left, right, y, size, isWide) {
  // Each of these draws at x, and then moves it on.
  let x = left;
  const isNode = letter.length > 1;
  const drawBadge = () => {
    // A node's name needs a wider badge than a client's letter.
    const width = size * (isNode ? 0.7 + 0.6 * letter.length : 1.5);
    const text = label("", letter, { x: left + width / 2, y }, { size: size * 0.8, weight: 700 });
    x = left + width + size * 0.45;
    return svg`<g class="letter"><rect x=${left} y=${y - size * 0.75} width=${width} height=${size * 1.5}
      rx=${size * (isNode ? 0.45 : 0.75)}></rect>${text}</g>`;
  };
  const drawIcon = (/** @type {string} */ path) => {
    const template = icon("crown", path, { x: x + size * 0.6, y }, size * 1.45);
    x += size * 1.55;
    return template;
  };
  /** @param {string} className @param {string[]} wordings @param {number} weight */
  const drawText = (className, wordings, weight) => {
    const lettering = /** @type {const} */ ({ size, weight, width: right - x, anchor: "start" });
    const template = label(className, wordings, { x, y }, lettering);
    x += fitted(wordings, lettering).width + size * 0.3;
    return template;
  };

  const verbs = [verb, verb.split(" ")[0] ?? ""];
  const template = [
    isNode || isWide || !name ? drawBadge() : nothing,
    mark ? drawIcon(mark) : nothing,
    name ? drawText("name", [name, name.split(" ").at(-1) ?? ""], 700) : nothing,
    verb ? drawText("verb", [...verbs.map((wording) => withKey(wording, key)), ...verbs, ""], 400) : nothing,
    skew ? drawText("clock-skew", [t("card.clock", { skew }), skew, ""], 600) : nothing,
  ];
  return { template, end: x };
}

/** Draw values side by side. If they don't fit, they all shrink. @param {Operation["values"]} values @param {Box} box @param {number} size */
export function chips(values, box, size) {
  const gap = 4;
  const widths = values.map((value) => chipWidth(value) * size);
  const neededWidth = widths.reduce((sum, width) => sum + width + gap, 0);
  const scale = Math.min(1, (box.width + gap) / neededWidth);
  let { x } = box;
  return values.map((value, i) => {
    const step = (widths[i] + gap) * scale;
    x += step;
    return valueBox(value, { ...box, x: x - step, width: Math.max(1, step - gap) }, size);
  });
}

/**
 * With many clients, a card has only its letter, its value, and the icon of its verdict.
 * @param {ClientCard} client @param {Words} words @param {Place} place
 */
function tinyCard({ operation }, { letter, verdict }, place) {
  const { x } = center(place);
  const width = place.width * 0.88;
  const outcome = operation?.outcome ?? "pending";
  const size = Math.min(11, width * 0.75);
  const path = VERDICT_ICONS[outcome];
  const mark = pill(`verdict ${outcome}`, [verdict, ""], { size, width, weight: 700, height: 16, path });
  return [
    label("name", letter, { x, y: place.y + 14 }, { size: 12, weight: 700, width }),
    chips(operation?.values ?? [], around({ x, y: place.y + 38 }, width, 32), 13),
    mark.draw({ x, y: place.y + 65 }),
  ];
}

/** Draw a socket for each node. @param {Reply[] | undefined} replies @param {Place} place @param {Drawing} drawing */
export function sockets(replies, place, { picture, layout }) {
  const step = socketStep(layout, place);
  if (step < 2) return [];
  const replyOf = (/** @type {string} */ id) => replies?.find(({ node }) => node === id);
  return picture.nodes.map(({ id }, i) => {
    const share = layout.socketShares?.[place.index]?.[i] ?? 1;
    // A data center that's far away has one socket, until its first answer arrives.
    const isFar = share < 1;
    const datacenter = picture.datacenters.find(({ nodes }) => nodes.includes(id));
    const group = isFar && datacenter && !datacenter.nodes.some(replyOf) ? datacenter.nodes : [id];
    if (group[0] !== id) return nothing;

    const at = { x: socketX(layout, place, i + (group.length - 1) / 2), y: place.y };
    const width = Math.min(step > 100 ? 76 : 62, step * share * (group.length - 0.1));
    return socket(socketName(group, width), replyOf(id), around(at, width, layout.socketHeight));
  });
}

/** Name the nodes of a socket: "n1", "n4–6", or "n4 n7"; "": they don't fit. @param {string[]} nodes @param {number} width */
function socketName(nodes, width) {
  if (nodes.length === 1) return nodes[0];
  if (width < 34) return "";
  const numbers = nodes.map((id) => Number(id.slice(1)));
  const isRange = numbers.every((number, i) => number === numbers[0] + i);
  return isRange ? `${nodes[0]}–${numbers.at(-1)}` : nodes.join(" ");
}

/** Draw the socket of the one node that a client has asked. @param {Operation | null} operation @param {Place} place @param {Layout} layout */
function onlySocket(operation, place, layout) {
  const [reply] = operation?.received ?? [];
  const node = reply?.node ?? operation?.state.via;
  const index = layout.places.get(node ?? "")?.index;
  if (!node || index === undefined) return nothing;
  const box = around(
    { x: socketX(layout, place, index), y: place.y },
    Math.min(50, place.width * 0.6),
    layout.socketHeight,
  );
  // It names the node, because the value is right below it.
  return socket(node, reply && { ...reply, kind: "ack", count: 1 }, box);
}

/** @param {string} id the node's @param {Reply | undefined} reply @param {Box} box */
function socket(id, reply, box) {
  const { width, height } = box;
  const { x, y } = center(box);
  const [wordings, path] = socketText(id, reply);
  const size = Math.min(12.5, height * 0.52);
  const hasIcon = path && width >= 11 && height > 10;
  const canHaveText = width > 20 && height > 10;
  const textRoom = width - (hasIcon ? size + 4 : 5);
  const fit = fitted([...wordings, ""], { size, weight: 600, width: canHaveText ? textRoom : 0 });

  // Together, the icon and the text are centered.
  const iconX = fit.text ? x - (fit.width / 2 + 1) : x;
  const textX = hasIcon ? x + size / 2 : x;
  const iconClass = reply?.kind === "value" && reply.status === "counted" ? "shape" : "icon";
  const symbol = hasIcon ? icon(iconClass, path, { x: iconX, y }, size * 0.85) : nothing;
  const text = label("", fit.text, { x: textX, y }, { size: fit.size, weight: 600 });
  const hasOneValue = reply && reply.kind !== "version" && reply.count <= 1;
  return svg`<g class=${classes("socket", { thin: width < 12 })} data-socket=${id}
    data-status=${reply?.status ?? "idle"} data-kind=${reply?.kind ?? nothing}
    data-color=${colorOf(hasOneValue ? reply.value : null)}>${rect("", box, 8)}${symbol}${text}</g>`;
}

/** @param {string} node @param {Reply | undefined} reply @returns {[wordings: string[], icon?: string]} */
function socketText(node, reply) {
  if (!reply || reply.status === "missing") return [[node]];
  const { status, kind, value, count } = reply;
  if (status === "late") return [[t("card.late", { node }), t("card.late_short")]];
  if (status !== "counted") return [[node], ICONS.no];
  if (count > 1) return [[t("card.values", {}, count), `${count}×`]];
  if (kind === "ack") return [[node], ICONS.ok];
  if (!value) return [[t("card.none"), "–"]];
  return kind === "value" ? [[value.version || sampleText(value.text)], shapeOf(value.style)] : [[value.version]];
}
