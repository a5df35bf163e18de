/**
 * The clients' cards: what each one sees, in large type. A card has a socket for each node, where its answer lands.
 *
 * @import { ClientCard, Operation, Picture, Reply } from "../model/picture.js"
 * @import { Box, Layout, Place } from "./geometry.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 */
import { guard, nothing, repeat, svg } from "lit";
import { capitalized, clientName, listed, t, textOr } from "../lib/words.js";
import { outcomeName } from "../model/descriptions.js";
import { reads } from "../model/operations.js";
import { valuesText, wordOf } from "../model/values.js";
import { CARD_HEAD, center, socketX } from "./geometry.js";
import { around, chipWidth, fitted, ICONS, icon, label, paragraph, pill, plate, rect, valueBox } from "./labels.js";
import { ahead } from "./nodes.js";
import { colorOf, shapeOf } from "./values.js";

/** By the card's size: its padding, the middle of its title and of its result, their font sizes, and the result's height. */
const SIZES = {
  wide: { padding: 16, titleY: 35, resultY: 73, title: 15, result: 27, height: 42 },
  narrow: { padding: 8, titleY: 27, resultY: 60, title: 13.5, result: 22, height: 34 },
};
const VERDICT_ICONS = {
  ok: ICONS.ok,
  fail: ICONS.no,
  unknown: ICONS.unknown,
  stale: ICONS.clock,
  inversion: ICONS.clock,
};
/** The size of the button that explains a stale read. */
const WHY = { width: 52, height: 26 };
/** With more nodes than this, a sentence counts them instead of naming them. */
const NAMED = 4;

/** Return where a card's buttons are. @param {Layout} layout @param {Place} place @returns {Box} */
export function buttonsBox({ card, buttonsHeight }, { x, y, width, height }) {
  const { padding } = SIZES[card === "wide" ? card : "narrow"];
  const [top, bottom] = card === "wide" ? [10, 14] : [4, 8];
  const inner = buttonsHeight - top;
  return { x: x + padding, y: y + height - bottom - inner, width: width - 2 * padding, height: inner };
}

/** Return where a card's “Why?” button is; null: there's no room. @param {Layout} layout @param {Place} place */
export function whyBox({ card }, { x, y, width }) {
  if (card === "tiny") return null;
  const { padding, titleY, resultY } = SIZES[card];
  const at = { x: x + width - padding - WHY.width / 2, y: y + (card === "wide" ? titleY + 1 : resultY) };
  return around(at, WHY.width, WHY.height);
}

/** @type {Mark} */
export function drawClients(drawing) {
  const { picture, layout, selection, isSmall } = drawing;
  return repeat(
    picture.clients,
    ({ id }) => id,
    (client) => {
      const { id, operation } = client;
      const isSelected = selection.is("client", id);
      const words = wordsOf(client, drawing);
      // In a workload, sockets would only flicker.
      const answered = picture.isRushing ? null : operation;
      const signature = [
        words,
        operation?.values,
        answered?.received,
        isSelected,
        picture.isRushing,
        !client.staleRead,
      ];
      return guard([layout, JSON.stringify(signature)], () => {
        const place = /** @type {Place} */ (layout.places.get(id));
        const result = words.blank || valuesText(operation?.values ?? []);
        const name = [words.letter, words.name, words.verb, words.skew, result, words.verdict, words.reason];
        return svg`<g class=${`client${isSelected ? " selected" : ""}${picture.isRushing ? " rushing" : ""}`} data-client=${id}
          data-outcome=${operation?.outcome ?? "none"} role=${isSmall ? nothing : "button"} tabindex=${isSmall ? nothing : 0}
          aria-pressed=${isSmall ? nothing : isSelected} .facts=${name}>
          ${plate(place, 17, 4)}
          ${layout.card === "tiny" ? tinyCard(client, words, place) : fullCard(client, words, place, drawing)}
          <g aria-hidden="true">${layout.socket.step < 2 ? nothing : guard([layout, answered], () => sockets(answered, place, picture, layout))}</g></g>`;
      });
    },
  );
}

/** Say in two words what an earlier operation was, and how it ended. @param {Operation} operation */
function summaryOf({ state, outcome, values }) {
  // Its values are those that it found, not the one that it tried to write.
  if (state.applied === false) return { what: state.value ?? "", outcome: t("card.earlier_not_applied") };
  return { what: reads(state.type) ? t("card.a_read") : values.map(wordOf).join(), outcome: t(`operation.${outcome}`) };
}

/** Return the words on a card. @param {ClientCard} client @param {Drawing} drawing */
function wordsOf({ id, name, skew_us, operation, earlier, staleRead, words: own }, { picture, actions }) {
  const words = { letter: id.charAt(0), name: name.length > 1 ? name : "", skew: skew_us ? ahead(skew_us) : "" };
  if (own) return { ...words, ...own };
  if (!operation) {
    const reason = actions.get(id)?.some(({ value }) => value) ? t("card.start") : "";
    return { ...words, verb: "", blank: t("card.nothing"), verdict: "", reason };
  }
  const { state, outcome, values, have, needed } = operation;
  const tense = state.outcome === "pending" || state.outcome === "ok" ? state.outcome : "tried";
  const verb = t(state.applied === false ? "card.found" : `card.${state.type}.${tense}`);
  const count = state.via || needed === null ? "" : t("card.count", { have: Math.min(have, needed), needed });
  const before = earlier && summaryOf(earlier);
  // Next to an earlier operation, there's no room for the round of Paxos.
  const brief = earlier ? { ...operation, steps: undefined } : operation;
  // In a workload, sentences would change faster than anyone can read.
  const reason = picture.isRushing ? (staleRead ? t("card.was_stale") : "") : reasonOf(brief);
  return {
    ...words,
    verb: picture.hasKeys || state.key !== picture.key ? t("card.of_key", { verb, key: state.key }) : verb,
    blank: values.length ? "" : t(`card.blank.${tense}`),
    verdict: outcome === "pending" ? count : outcomeName(outcome, state),
    reason: before ? `${t("card.earlier", before)} ${reason}` : reason,
  };
}

/** Say why a client sees what it sees. @param {Operation} operation */
function reasonOf({ state, outcome, values, counted, have, needed, rounds, round, steps, missed }) {
  const { via, code, type } = state;
  const isRead = reads(type);
  const answers = isRead || (rounds && round === 0) ? "replies" : "acks";
  if (missed) {
    const facts = { value: valuesText([missed.value]), client: clientName(missed.client) };
    // A write that lost to a higher version isn't "newer" in the picture.
    return t(`card.${["outranked", "expired"].includes(missed.reason) ? missed.reason : outcome}`, facts);
  }
  if (outcome === "unknown") return t("card.unknown", { node: via ?? "" });
  if (outcome === "pending") {
    const step = steps?.at(-1);
    if (via)
      return t(step ? "card.waits_for_paxos" : "card.waits_for", {
        node: via,
        step: step ? t(`card.step.${step}`) : "",
      });
    if (rounds) return t("card.round", { round: round + 1, name: t(`card.round.${rounds[round]}`) });
    return needed === null ? t("card.waits") : t(`card.waits_${answers}`, {}, Math.max(1, needed - have));
  }
  if (outcome === "fail") {
    if (code === "unavailable") return t("card.unavailable", { node: via ?? "" });
    const isCounted = !via && needed !== null && have < needed && !(isRead && rounds);
    return isCounted ? t(`card.few_${answers}`, { needed }, have) : `${capitalized(textOr(`reason.${code}`, code))}.`;
  }
  if (state.applied !== undefined)
    return t(state.applied ? "card.applied" : "card.not_applied", {
      expected: state.expected ?? "",
      value: state.value ?? "",
    });
  if (values.length > 1) return t("card.siblings", {}, values.length);
  if (via) return t("card.from", { nodes: state.answers.at(-1)?.node ?? via });
  const nodes = counted.length > NAMED ? t("card.nodes", {}, counted.length) : listed(counted);
  return t(!isRead ? "card.acknowledged" : counted.length > 1 && !state.parts ? "card.newest_from" : "card.from", {
    nodes,
  });
}

/**
 * A title, the value, the verdict, and a sentence. A narrow card has its verdict next to the title.
 * @param {ClientCard} client @param {ReturnType<typeof wordsOf>} words @param {Place} place @param {Drawing} drawing
 */
function fullCard({ operation, earlier, staleRead }, words, place, { picture, layout, canExplain }) {
  const isWide = layout.card === "wide";
  const sizes = SIZES[isWide ? "wide" : "narrow"];
  const [left, right] = [place.x + sizes.padding, place.x + place.width - sizes.padding];
  const [titleY, resultY] = [place.y + sizes.titleY, place.y + sizes.resultY];
  const outcome = operation?.outcome ?? "pending";
  const isDenied = operation?.state.applied === false;
  const verdict = pill(`verdict ${isDenied ? "unknown" : outcome}`, words.verdict, {
    ...(isWide ? { size: 21, height: 40 } : { size: 13.5, height: 23 }),
    width:
      (right - left) * (!isWide ? 0.66 : operation?.isUnavailable || isDenied || outcome === "unknown" ? 0.5 : 0.42),
    weight: outcome === "pending" ? 600 : 700,
    path:
      outcome === "pending" || place.width < 130 || operation?.isUnavailable || isDenied
        ? undefined
        : VERDICT_ICONS[outcome],
  });
  const verdictEdge = words.verdict ? right - verdict.width - 4 : right;
  const whyEdge = staleRead && canExplain ? right - WHY.width - 4 : right;
  const [titleEnd, resultEnd] = isWide ? [whyEdge, verdictEdge] : [verdictEdge, whyEdge];
  const result = { x: left, y: resultY - sizes.height / 2, width: resultEnd - left, height: sizes.height };
  const reason = {
    x: left,
    y: place.y + CARD_HEAD[layout.card] + (isWide ? 2 : 0),
    width: right - left,
    height: layout.reasonHeight,
  };
  const lettering = /** @type {const} */ ({
    size: sizes.result * 0.85,
    width: result.width,
    weight: 600,
    anchor: "start",
  });
  const hasSteps = outcome === "pending" && !operation?.state.via && !earlier && !picture.isRushing;
  const steps = hasSteps && operation ? roundsOf(operation, reason) : null;
  return [
    title(words, left, titleEnd, titleY, sizes.title, isWide),
    words.blank
      ? label("blank", words.blank, { x: left, y: resultY }, lettering)
      : chips(operation?.values ?? [], result, sizes.result),
    words.verdict ? verdict.draw({ x: right - verdict.width / 2, y: isWide ? resultY : titleY }) : nothing,
    reason.height ? svg`<g class="reason">${steps ?? paragraph(words.reason, reason, isWide ? 14 : 12)}</g>` : nothing,
  ];
}

/** Name both rounds of an operation, and mark the current one. @param {Operation} operation @param {Box} box */
function roundsOf({ rounds, round }, box) {
  const isStacked = box.height > 30;
  const size = isStacked ? 11.5 : 13.5;
  const width = box.width / (isStacked ? 1 : 2) - 2 * size;
  let { x } = box;
  return rounds?.map((name, i) => {
    const text = t(`card.round.${name}`);
    const lettering = /** @type {const} */ ({ size, width, weight: i === round ? 700 : 400, anchor: "start" });
    const at = { x: x + size * 0.65, y: box.y + (isStacked ? 16 * i + 9 : 12) };
    x += isStacked ? 0 : fitted(text, lettering).width + 3 * size;
    return svg`<g class=${i === round ? "round current" : "round"}><circle cx=${at.x} cy=${at.y} r=${size * 0.65}></circle>
      ${label("number", String(i + 1), at, { size: size * 0.85, weight: 700 })}
      ${label("", text, { ...at, x: at.x + size }, lettering)}</g>`;
  });
}

/**
 * Draw who the client is and what it does, as far as there's room.
 * @param {ReturnType<typeof wordsOf>} words @param {number} left @param {number} right @param {number} y
 * @param {number} size @param {boolean} isWide
 */
function title({ letter, name, verb, skew }, left, right, y, size, isWide) {
  const badge = isWide || !name ? size * 1.5 : 0;
  const at = { x: left + badge / 2, y };
  let x = left + badge * 1.3;
  /** @param {string} kind @param {string[]} wordings @param {number} weight */
  const next = (kind, wordings, weight) => {
    const lettering = /** @type {const} */ ({ size, weight, width: right - x, anchor: "start" });
    const drawn = label(kind, wordings, { x, y }, lettering);
    x += fitted(wordings, lettering).width + size * 0.3;
    return drawn;
  };
  return [
    badge
      ? svg`<g class="letter"><circle cx=${at.x} cy=${y} r=${badge / 2}></circle>${label("", letter, at, { size: size * 0.8, weight: 700 })}</g>`
      : nothing,
    name ? next("name", [name], 700) : nothing,
    verb ? next("verb", [verb, verb.split(" ")[0] ?? "", ""], 400) : nothing,
    skew ? next("clock-skew", [t("card.clock", { skew }), skew, ""], 600) : nothing,
  ];
}

/** Draw values side by side. @param {Operation["values"]} values @param {Box} box @param {number} size */
function chips(values, box, size) {
  const widths = values.map((value) => chipWidth(value) * size);
  const share = Math.min(1, (box.width + 4) / widths.reduce((sum, width) => sum + width + 4, 0));
  let { x } = box;
  return values.map((value, i) => {
    const step = (Number(widths[i]) + 4) * share;
    x += step;
    return valueBox(value, { ...box, x: x - step, width: Math.max(1, step - 4) }, size);
  });
}

/**
 * With many clients, a card has only its letter, its value, and the icon of its verdict.
 * @param {ClientCard} client @param {ReturnType<typeof wordsOf>} words @param {Place} place
 */
function tinyCard({ operation }, { letter, verdict }, place) {
  const { x } = center(place);
  const width = place.width * 0.88;
  const outcome = operation?.outcome ?? "pending";
  const size = Math.min(11, width * 0.75);
  const path = outcome === "pending" ? undefined : VERDICT_ICONS[outcome];
  const mark = pill(`verdict ${outcome}`, [verdict, ""], { size, width, weight: 700, height: 16, path });
  return [
    label("name", letter, { x, y: place.y + 14 }, { size: 12, weight: 700, width }),
    chips(operation?.values ?? [], around({ x, y: place.y + 38 }, width, 32), 13),
    mark.draw({ x, y: place.y + 65 }),
  ];
}

/** @param {Operation | null} operation @param {Place} place @param {Picture} picture @param {Layout} layout */
function sockets(operation, place, picture, layout) {
  const { width, height } = layout.socket;
  const { first, count } = place.sockets ?? { first: 0, count: picture.nodes.length };
  return picture.nodes.slice(first, first + count).map(({ id }, i) => {
    const reply = operation?.received.find(({ node }) => node === id);
    const at = { x: socketX(layout, place, first + i), y: place.y };
    const [wordings, path] = socketText(id, reply);
    const size = Math.min(12.5, height * 0.52);
    const hasIcon = path && width >= 11 && height > 10;
    const text = fitted([...wordings, ""], {
      size,
      weight: 600,
      width: height > 10 ? width - (hasIcon ? size + 4 : 5) : 0,
    });
    const lead = hasIcon && text.text ? size : 0;
    const isShape = reply?.kind === "value" && reply.status === "counted";
    return svg`<g class=${width < 12 ? "socket thin" : "socket"} data-socket=${id} data-status=${reply?.status ?? "idle"} data-kind=${reply?.kind ?? nothing}
      data-color=${colorOf(reply?.kind === "version" || Number(reply?.count) > 1 ? null : reply?.value)}>${rect("", around(at, width, height), 8)}${
        hasIcon
          ? icon(
              isShape ? "shape" : "icon",
              path,
              { x: at.x - (text.text ? text.width / 2 + 1 : 0), y: at.y },
              size * 0.85,
            )
          : nothing
      }${label("", text.text, { x: at.x + lead / 2, y: at.y }, { size: text.size, weight: 600 })}</g>`;
  });
}

/** @param {string} node @param {Reply | undefined} reply @returns {[wordings: string[], icon?: string]} */
function socketText(node, reply) {
  if (!reply) return [[node]];
  const { status, kind, value, count } = reply;
  if (status === "late") return [[t("card.late", { node }), t("card.late_short")]];
  if (status === "outdated" && value) return [[t("carries.version", value), value.version]];
  if (status !== "counted") return [[node], ICONS.no];
  if (count > 1) return [[t("card.values", {}, count), `${count}×`]];
  if (kind === "ack") return [[node], ICONS.ok];
  if (!value) return [[t("card.none"), "–"]];
  return kind === "value" ? [[value.version || value.text], shapeOf(value.style)] : [[value.version]];
}
