/**
 * The clients' cards: what each one sees, in large type. A card has a socket for each node, where its answer lands.
 *
 * A card has a head, and its buttons below that. The head is one line: the title (who does what), the result (its values),
 * and the verdict, which is a pill with the outcome, such as OK. The caption says why. Screen readers can't glance at
 * that, so they also get a reason with each card. Wordings are alternative texts: the first one that fits is drawn.
 *
 * @import { ClientCard, Operation, Reply } from "../model/picture_types.js"
 * @import { Box, Point } from "./geometry.js"
 * @import { Layout, Place } from "./layout.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 *
 * @typedef {Record<"letter" | "name" | "verb" | "skew" | "blank" | "verdict" | "reason", string> & { key?: string }} Words
 *   those on a card. blank: replaces the values; key: follows the verb
 */
import { guard, nothing, repeat, svg } from "lit";
import { capitalized, clientName, listed, sampleText, t, textOr, withPeriod } from "../lib/words.js";
import { outcomeName } from "../model/descriptions.js";
import { askedNode } from "../model/operation_pictures.js";
import { reads } from "../model/operations.js";
import { afterVerb, valuesText, wordOf } from "../model/values.js";
import { center, sum } from "./geometry.js";
import {
  around,
  chipWidth,
  fitted,
  ICONS,
  label,
  pill,
  plate,
  replyBox,
  rowOf,
  SMALLEST,
  valueBox,
  widthOf,
} from "./labels.js";
import { BUTTON, socketStep, socketX, TARGET_MIN } from "./layout.js";
import { nodeName, skewText } from "./nodes.js";
import { classes } from "./svg.js";
import { colorOf, shapeOf } from "./values.js";

/**
 * The sizes in a card: its padding and radius, the middle of its head, the font sizes of the title, the result, and the
 * verdict, and the heights of the result and the verdict.
 */
const SIZES = {
  wide: { padding: 14, radius: 18, headY: 34, title: 15, result: 20, verdict: 18, chip: 28, pill: 28 },
  narrow: { padding: 12, radius: 18, headY: 32, title: 14, result: 18, verdict: 14, chip: 27, pill: 24 },
  tight: { padding: 6, radius: 14, headY: 25, title: 12.5, result: 15, verdict: 12.5, chip: 22, pill: 18 },
  least: { padding: 6, radius: 11, headY: 22, title: 13, result: 13, verdict: 11, chip: 19, pill: 19 },
};
/** A roomy card has the largest sizes from this width. */
const LARGE_CARD = 340;

/** @param {Layout} layout */
function sizesOf({ density, cards: [{ width }] }) {
  if (density !== "roomy") return SIZES[density];
  if (width >= LARGE_CARD) return SIZES.wide;
  return width >= 160 ? SIZES.narrow : { ...SIZES.narrow, padding: 6, title: 13, verdict: 12.5 };
}

/** @type {Record<string, string>} */
export const VERDICT_ICONS = {
  ok: ICONS.ok,
  fail: ICONS.no,
  unknown: ICONS.unknown,
  stale: ICONS.clock,
  inversion: ICONS.clock,
};
/** With more nodes than this, a sentence counts them instead of naming them. */
const NAMED = 4;
/** The space between the things on a line. */
const GAP = 4;

/** Return where a card's buttons are. @param {Layout} layout @param {Place} place @returns {Box} */
export function buttonsBox(layout, { x, y, width, height }) {
  const { padding } = sizesOf(layout);
  const innerHeight = layout.buttonRows * (BUTTON.height + BUTTON.gap) - BUTTON.gap;
  const bottom = y + height - Math.min(12, padding);
  return { x: x + padding, y: bottom - innerHeight, width: width - 2 * padding, height: innerHeight };
}

/** Return true if a head has only one short line. @param {Layout} layout */
const isCramped = ({ card, wrapHeight }) => card !== "wide" && !wrapHeight;

/**
 * Return the place and the text of a card's “Why?” button, which ends its head; null: there's no room.
 * @param {Pick<Drawing, "layout">} drawing @param {Place} place
 */
export function whyBox({ layout }, { x, y, width }) {
  if (layout.card === "tiny" || layout.density === "least" || layout.isFolded) return null;
  const { padding, headY, title } = sizesOf(layout);
  const name = t("card.why");
  const text = isCramped(layout) ? "?" : name;
  const buttonWidth = Math.max(TARGET_MIN, widthOf(text, 600) * title + 3 * GAP);
  const at = { x: x + width - padding - buttonWidth / 2, y: y + headY + layout.wrapHeight };
  return { ...around(at, buttonWidth, TARGET_MIN), name, text };
}

/** @type {Mark} */
export function drawClients(drawing) {
  const { picture, layout, selection } = drawing;
  /** @param {ClientCard} client */
  const drawIfChanged = (client) => {
    const { id, operation, staleRead } = client;
    const words = wordsOf(client, drawing);
    const answers = [operation?.received, operation?.state.via];
    const hasActions = Boolean(drawing.actions.get(id)?.length);
    const looks = [selection.is("client", id), !staleRead, hasActions && drawing.editedKey];
    const signature = [words, operation?.id, operation?.values, answers, looks];
    return guard([layout, JSON.stringify(signature)], () => drawClient(client, words, drawing));
  };
  return repeat(picture.clients, ({ id }) => id, drawIfChanged);
}

/** @param {ClientCard} client @param {Words} words @param {Drawing} drawing */
function drawClient(client, words, drawing) {
  const { layout, selection, isPicture, isSmall } = drawing;
  const { id, operation } = client;
  const place = /** @type {Place} */ (layout.places.get(id));
  const isSelected = selection.is("client", id);
  const isEditable = Boolean(drawing.editedKey && drawing.actions.get(id)?.length);
  const result = words.blank || valuesText(valuesAfter(words.verb, operation));
  // Screen readers also get the words that don't fit.
  const facts = [
    words.letter,
    words.name,
    withKey(words.verb, words.key),
    result,
    words.verdict,
    words.skew,
    words.reason,
  ];
  // If a node counts the replies, its socket names it, because the value is right below.
  const replies = layout.footHeight ? operation?.received.slice(0, 1).map(asAck) : operation?.received;
  const drawSockets = () =>
    layout.hasOneSocket ? onlySocket(operation, place, layout) : sockets(replies, place, drawing);
  const drawHead = () =>
    layout.card === "tiny" ? tinyCard(client, words, place, layout) : head(client, words, place, drawing);
  // The sockets are outside the button, because its name has to include all of its text.
  return svg`<g class=${classes("client", { selected: isSelected, folded: layout.isFolded, editable: isEditable })} data-client=${id}
    data-outcome=${operation?.outcome ?? "none"} role=${isPicture ? "img" : "button"}
    tabindex=${isSmall ? nothing : 0} aria-pressed=${isPicture ? nothing : isSelected} .facts=${facts}>
    ${plate(place, sizesOf(layout).radius, 4)}
    ${layout.isFolded ? nameTab(words, place, layout) : drawHead()}</g>
    <g class="sockets" aria-hidden="true">${layout.isFolded ? nothing : guard([layout, operation], drawSockets)}</g>`;
}

/** Draw the name of a folded card: on its edge if it has buttons. @param {Words} words @param {Place} place @param {Layout} layout */
function nameTab({ name, letter }, place, layout) {
  const lettering = { size: layout.density === "roomy" ? 13 : SMALLEST, weight: 700, width: place.width };
  const wordings = [name || letter, letter];
  if (!layout.buttonRows) {
    const { padding } = sizesOf(layout);
    const start = { x: place.x + padding, y: center(place).y };
    return label("", wordings, start, { ...lettering, width: place.width - 2 * padding, anchor: "start" });
  }
  const tab = pill("name-tab", wordings, { ...lettering, height: layout.socketHeight });
  return tab.draw({ x: place.x + sizesOf(layout).radius + tab.width / 2, y: place.y });
}

/** Say in two words what an earlier operation was, and how it ended. @param {Operation} operation */
function summaryOf({ state, outcome, values }) {
  // Its values are those that it found, not the one that it tried to write.
  if (state.applied === false) return { what: state.value ?? "", outcome: t("card.earlier_not_applied") };
  // A delete writes a tombstone, even where a compare-and-set calls the key empty.
  const written = values.map(({ text }) => wordOf({ text })).join();
  return { what: reads(state.type) ? t("card.a_read") : written, outcome: t(`operation.${outcome}`) };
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
  const verdictSaysWaits = tense === "pending" && state.via;
  return {
    ...identity,
    verb: t(state.applied === false ? "card.found" : `card.${state.type}.${tense}`),
    key: picture.hasKeys || state.key !== picture.key ? state.key : "",
    blank: values.length || verdictSaysWaits ? "" : t(`card.blank.${tense}`),
    verdict: verdictOf(operation),
    reason: reasonLine(client, operation),
  };
}

/** Return the values on a card. @param {string} verb "": the card shows none @param {Operation | null} operation */
function valuesAfter(verb, operation) {
  if (!operation) return [];
  // In the lab, an operation is the learner's own code, and has no type.
  return verb && operation.state.type ? afterVerb(operation.state, operation.values) : operation.values;
}

/** Name an operation's outcome, or count its answers while it's pending. @param {Operation} operation */
function verdictOf({ state, outcome, have, needed }) {
  if (outcome !== "pending") return outcomeName(outcome, state);
  if (state.via) return t("card.waiting");
  return needed === null ? "" : t("card.count", { have: Math.min(have, needed), needed });
}

/** Return a card's reason. @param {ClientCard} client @param {Operation} operation */
function reasonLine({ earlier }, operation) {
  const reason = reasonOf(operation);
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
 * Draw who does what, the values, the clock's skew, and the verdict. If the head wraps, the title and the verdict stay
 * on the first line.
 * @param {ClientCard} client @param {Words} words @param {Place} place @param {Drawing} drawing
 */
function head({ id, operation, staleRead }, words, place, drawing) {
  const { layout, canExplain } = drawing;
  const sizes = sizesOf(layout);
  const wraps = layout.wrapHeight > 0;
  const left = place.x + sizes.padding;
  const right = place.x + place.width - sizes.padding;
  const titleY = place.y + sizes.headY - (wraps ? GAP : 0);
  const resultY = place.y + sizes.headY + layout.wrapHeight;

  // From the right.
  const why = staleRead && canExplain ? whyBox(drawing, place) : null;
  const whyLeft = why ? why.x - GAP : right;
  const verdictRight = wraps ? right : whyLeft;
  const verdict = verdictPill(words.verdict, operation, (verdictRight - left) * (wraps ? 0.7 : 0.45), layout);
  const verdictLeft = words.verdict ? verdictRight - verdict.width - GAP : verdictRight;
  const skewRight = wraps ? whyLeft : verdictLeft;
  const skew = skewPill(layout.density === "least" ? "" : words.skew, (skewRight - left) * (wraps ? 0.5 : 0.35), sizes);
  const resultRight = skew.width ? skewRight - skew.width - GAP : skewRight;

  // From the left. The result matters more than the verb, but it gets smaller to make room for that.
  const resultEms = words.blank ? widthOf(words.blank) : sum(valuesAfter(words.verb, operation).map(chipWidth));
  // “(no result)” only repeats the verdict.
  const hasNoResult = words.blank && ["fail", "unknown"].includes(operation?.state.outcome ?? "");
  const resultWidthMin = hasNoResult ? 0 : resultEms * Math.max(SMALLEST, sizes.result * 0.7);
  const room = wraps ? { right: verdictLeft, kept: 0 } : { right: resultRight, kept: resultWidthMin };
  const heading = title(words, { x: left + 1, y: titleY }, room, sizes.title, sizes === SIZES.wide);
  const values = valuesAfter(heading.verb, operation);

  const x = wraps ? left : heading.end;
  const width = resultRight - x;
  const lettering = /** @type {const} */ ({ size: sizes.title, width, anchor: "start" });
  const result = words.blank
    ? label("blank", [words.blank, ""], { x: x + 1, y: resultY }, lettering)
    : chips(values, { x, y: resultY - sizes.chip / 2, width, height: sizes.chip }, sizes.result);
  const verdictMark = words.verdict ? verdict.draw({ x: verdictRight - verdict.width / 2, y: titleY }) : nothing;

  // It only gets the room that's left.
  const resultWidth = resultEms * (words.blank ? sizes.title : sizes.result) + GAP * (values.length + 2);
  const key = keyPill(drawing.actions.get(id)?.length ? drawing.editedKey : "", width - resultWidth, sizes);
  return [
    heading.template,
    canExplain && operation ? svg`<g data-result=${operation.id}>${result}${verdictMark}</g>` : [result, verdictMark],
    key.draw({ x: resultRight - key.width / 2, y: resultY }),
    skew.draw({ x: skewRight - skew.width / 2, y: resultY }),
  ];
}

/** Return the pill that invites a click for another key or value. @param {string} key @param {number} room @param {typeof SIZES.wide} sizes */
function keyPill(key, room, sizes) {
  const size = Math.max(SMALLEST, sizes.title - 2);
  const lettering = { size, weight: 600, height: size + 9, path: ICONS.edit };
  const pills = key ? [t("node.key", { key }), ""].map((text) => pill("edit", text, lettering)) : [];
  return pills.find(({ width }) => width <= room) ?? { width: 0, draw: () => nothing };
}

/**
 * Return the pill of a verdict. If it doesn't fit with its icon, it loses that, and then its text instead.
 * @param {string} text @param {Operation | null} operation @param {number} width at most @param {Layout} layout
 */
function verdictPill(text, operation, width, layout) {
  const sizes = sizesOf(layout);
  const isNotApplied = operation?.state.applied === false;
  const outcome = isNotApplied ? "unknown" : (operation?.outcome ?? "pending");
  const textWidth = (widthOf(text, 700) + 0.7) * Math.max(SMALLEST, sizes.verdict * 0.8);
  const hasPlainIcon = !isCramped(layout) && outcome !== "unknown" && !operation?.isUnavailable;
  const hasIcon = textWidth > width || (hasPlainIcon && textWidth + 1.5 * sizes.verdict <= width);
  const path = hasIcon ? VERDICT_ICONS[outcome] : undefined;
  return pill(`verdict ${outcome}`, [text, ""], { size: sizes.verdict, height: sizes.pill, width, weight: 700, path });
}

/** Return the pill that says how far a clock is off. @param {string} skew @param {number} width at most @param {typeof SIZES.wide} sizes */
function skewPill(skew, width, sizes) {
  if (!skew) return { width: 0, draw: () => nothing };
  const size = Math.max(SMALLEST, sizes.title - 2);
  const wordings = [t("card.clock", { skew }), skew, ""];
  return pill("clock-skew", wordings, { size, width, weight: 600, height: size + 7, path: ICONS.clock });
}

/** @param {string} verb @param {string} [key] */
const withKey = (verb, key) => (key ? t("card.of_key", { verb, key }) : verb);

/**
 * Draw who it is and what it does, as far as there's room, and return where that ends, and the verb that fit.
 * @param {Words} words @param {Point} start
 * @param {{ right: number, kept: number }} room kept: the width at its end that only the name may use
 * @param {number} size
 * @param {boolean} isLarge whether there's room for the client's letter before its name
 */
function title({ key, letter, name, verb }, start, { right, kept }, size, isLarge) {
  // Each of these draws at x, and then moves it on.
  let { x } = start;
  const drawAvatar = () => {
    const at = { x: x + size * 0.7, y: start.y };
    x += size * 1.8;
    return svg`<g class="letter"><circle cx=${at.x} cy=${at.y} r=${size * 0.72}></circle>
      ${label("", letter, at, { size: size * 0.8, weight: 700 })}</g>`;
  };
  /** @param {string} className @param {string[]} wordings @param {number} weight @param {number} end */
  const drawText = (className, wordings, weight, end) => {
    const lettering = /** @type {const} */ ({ size, weight, width: Math.max(0, end - x), anchor: "start" });
    const template = label(className, wordings, { x, y: start.y }, lettering);
    const { text, width } = fitted(wordings, lettering);
    if (text) x += width + size * 0.3;
    return { template, text };
  };

  const verbs = verb ? [verb, verb.split(" ")[0] ?? ""] : [];
  const hasAvatar = !name || isLarge;
  const avatar = hasAvatar ? drawAvatar() : nothing;
  const who = drawText("name", [name, name.split(" ").at(-1) ?? ""], 700, Math.max(right - kept, (x + right) / 2));
  const what = drawText("verb", [...verbs.map((wording) => withKey(wording, key)), ...verbs, ""], 400, right - kept);
  return { template: [avatar, who.template, what.template], end: x, verb: what.text };
}

/** Draw values side by side. If they don't fit, each shows less. @param {Operation["values"]} values @param {Box} box @param {number} size */
export function chips(values, box, size) {
  const neededWidth = sum(values.map((value) => chipWidth(value) * size + GAP)) - GAP;
  const cells = rowOf({ ...box, width: Math.min(box.width, neededWidth) }, values, GAP);
  return values.map((value, i) => valueBox(value, cells[i], size));
}

/**
 * With many clients, a card has only its letter, its value, and the icon of its verdict.
 * @param {ClientCard} client @param {Words} words @param {Place} place @param {Layout} layout
 */
function tinyCard({ operation }, { letter, verdict }, place, { density, socketHeight }) {
  const { x } = center(place);
  const width = place.width * 0.88;
  const top = place.y + socketHeight / 2;
  // At the least density, only the outline shows the verdict.
  const line = (place.height - socketHeight / 2 - 2) / (density === "least" ? 2 : 3);
  const outcome = operation?.outcome ?? "pending";
  const path = VERDICT_ICONS[outcome];
  const mark = pill(`verdict ${outcome}`, [verdict, ""], { size: SMALLEST, width, weight: 700, height: 15, path });
  return [
    label("name", [letter, ""], { x, y: top + line / 2 }, { size: 12, weight: 700, width }),
    chips(operation?.values ?? [], around({ x, y: top + line * 1.5 }, width, line), 13),
    density === "least" ? nothing : mark.draw({ x, y: top + line * 2.5 + 1 }),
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
    const gap = Math.min(GAP, step * share * 0.12);
    const width = Math.min(layout.socketHeight * 2.4, step * share * group.length - gap);
    return socket(socketName(group, width), replyOf(id), around(at, width, layout.socketHeight), layout);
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
  const node = askedNode(operation);
  const index = layout.places.get(node)?.index;
  if (!node || index === undefined) return nothing;
  const box = around(
    { x: socketX(layout, place, index), y: place.y },
    Math.min(layout.socketHeight * 1.9, place.width * 0.6),
    layout.socketHeight,
  );
  return socket(node, reply && asAck(reply), box, layout);
}

/** @param {Reply} reply @returns {Reply} */
const asAck = (reply) => ({ ...reply, kind: "ack", count: 1 });

/** @param {string} id the node's @param {Reply | undefined} reply @param {Box} box @param {Layout} layout */
function socket(id, reply, box, layout) {
  const { width, height } = box;
  const [wordings, path] = socketText(id, reply, box);
  const size = socketLetter(box);
  const isHighEnough = height > SMALLEST;
  const hasIcon = path && width >= 11 && isHighEnough;
  const textRoom = width - (hasIcon ? size * 0.85 + 1 : 4);
  const name = layout.places.has(id) ? nodeName(id, layout, textRoom) : id;
  const texts = wordings.map((wording) => (wording === id ? name : wording));
  const fit = fitted([...texts, ""], { size, weight: 600, width: isHighEnough ? textRoom : 0 });
  const hasOneValue = reply && reply.kind !== "version" && reply.count <= 1;
  return svg`<g class=${classes("socket", { thin: width < 12 })} data-socket=${id}
    data-status=${reply?.status ?? "idle"} data-kind=${reply?.kind ?? nothing}
    data-color=${colorOf(hasOneValue ? reply.value : null)}>${replyBox(box, fit, hasIcon ? path : undefined, size)}</g>`;
}

/** Return the font size in a socket. @param {Box} box */
const socketLetter = ({ height }) => Math.max(SMALLEST, height / 2);

/** @param {string} node @param {Reply | undefined} reply @param {Box} box @returns {[wordings: string[], icon?: string]} */
function socketText(node, reply, box) {
  if (!reply || reply.status === "missing") return [[node]];
  const { status, kind, value, count } = reply;
  if (status === "late") {
    const late = t("card.late", { node });
    return [[widthOf(late, 600) * socketLetter(box) + 3 * GAP <= box.width ? late : node]];
  }
  if (status !== "counted") return [[node], ICONS.no];
  if (count > 1) return [[t("card.values", {}, count), `${count}×`]];
  if (kind === "ack") return [[node], ICONS.ok];
  if (!value) return [[t("card.none"), "–"]];
  if (value.style === "none") return shapelessText(node, sampleText(value.text), box);
  return kind === "value" ? [[value.version || sampleText(value.text)], shapeOf(value.style)] : [[value.version]];
}

/**
 * A set or a counter has no shape, so it gets a check mark. That gives way to the value, and the value to the node's name.
 * @param {string} node @param {string} text @param {Box} box @returns {[wordings: string[], icon?: string]}
 */
function shapelessText(node, text, box) {
  const textEms = widthOf(text, 600);
  if ((textEms + 1) * socketLetter(box) + GAP <= box.width) return [[text], ICONS.ok];
  return textEms * SMALLEST + GAP <= box.width ? [[text]] : [[node], ICONS.ok];
}
