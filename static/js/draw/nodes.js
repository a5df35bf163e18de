/**
 * The row of nodes. Each shows its name, what it stores, and how it's doing. Everything stays inside the node, where no
 * path can cross it.
 *
 * @import { NodeCard, Picture } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 * @import { Layout, Place } from "./layout.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 *
 * @typedef {{ name: string, wordings: string[], path?: string }} Tag a small label; name: its CSS class; wordings: the
 *   first one that fits is drawn; path: its icon
 */
import { guard, nothing, repeat, svg } from "lit";
import { highestName, leads } from "../lib/protocols.js";
import { milliseconds, t } from "../lib/words.js";
import { roleName } from "../model/descriptions.js";
import { reads } from "../model/operations.js";
import { colorOf, valuesText } from "../model/values.js";
import { center, sum } from "./geometry.js";
import { chipWidth, ICONS, icon, label, pill, plate, READABLE, rect, valueBox } from "./labels.js";
import { classes } from "./svg.js";

/** By detail: the heights of a node's header and footer, its padding, and the size of its small text. */
const SIZES = {
  full: { header: 36, footer: 28, padding: 6, letter: 13 },
  compact: { header: 32, footer: 24, padding: 4, letter: 11.5 },
  slim: { header: 18, footer: 18, padding: 1.5, letter: READABLE },
  bar: { header: 14, footer: 0, padding: 0, letter: 9 },
};
/** A low node has a smaller header and footer. */
const LOW = 110;
/** The height of a slim node's switch, which is below its name. */
const SWITCH = 24;
const TAG = 18;
/** The width of a number with two digits. Narrower nodes have no name. */
const NAMED = 12;
/** The least width in which a hint names its target. */
const HINT = 48;
/** The least height of a value. Tags that would leave it less are left out. */
const VALUE = 24;
/** The least height of each value, if a node shows several. */
const SLOT = 17;

/** @param {Layout} layout */
function sizesOf({ detail, top, bottom }) {
  const sizes = SIZES[detail];
  return bottom - top < LOW
    ? { ...sizes, header: Math.min(sizes.header, 26), footer: Math.min(sizes.footer, 19) }
    : sizes;
}

/** Return where a node's power switch is; null: there's no room. @param {Layout} layout @param {Place} place */
export function switchBox(layout, { x, y, width }) {
  const { header } = sizesOf(layout);
  if (layout.detail === "bar") return null;
  if (layout.detail === "slim") return { x, y: y + header, width, height: SWITCH };
  const switchWidth = layout.detail === "full" ? 54 : 38;
  return { x: x + width - switchWidth, y, width: switchWidth, height: header };
}

/** Return where a node's status is; null: a button would have no room there. @param {Layout} layout @param {Place} place */
export function statusBox(layout, { x, y, width, height }) {
  const { footer } = sizesOf(layout);
  const inner = Math.min(width - 4, 84);
  const box = { x: x + (width - inner) / 2, y: y + height - footer + 2, width: inner, height: 24 };
  return inner >= 54 ? box : null;
}

/** @type {Mark} */
export function drawNodes(drawing) {
  return repeat(
    drawing.picture.nodes,
    ({ id }) => id,
    (node) => drawNode(node, drawing),
  );
}

/** @param {NodeCard} node @param {Drawing} drawing */
function drawNode(node, { picture, layout, selection, isPicture, hasSwitches, canPromote }) {
  const status = statusOf(node, picture);
  const tags = tagsOf(node, picture, status);
  const hasButton = canPromote(node.id);
  const hasCard = !picture.isRushing && picture.coordinators?.some((card) => card.node === node.id);
  const isSelected = selection.is("node", node.id);

  return guard([layout, JSON.stringify([node, tags, status, isSelected, hasSwitches, hasButton, hasCard])], () => {
    const place = /** @type {Place} */ (layout.places.get(node.id));
    const isStatusCovered = hasButton && statusBox(layout, place);
    return svg`<g class=${classes(`node ${status.name}`, { "has-card": hasCard, selected: isSelected })}
      data-node=${node.id} data-status=${node.state.status} data-standing=${node.standing} data-version=${node.counter}
      role=${isPicture ? nothing : "button"} tabindex=${isPicture ? nothing : 0}
      aria-pressed=${isPicture ? nothing : isSelected}
      .facts=${spokenFacts(node, [...tags, status])} aria-description=${description(node)}>
      ${plate(place, 15, Math.min(4, layout.gap / 2))}${rect("stripes", place, 15)}
      ${contents(node, place, layout, tags, isStatusCovered ? null : status, hasSwitches)}</g>`;
  });
}

/** Return a node's texts in full, for screen readers. @param {NodeCard} node @param {Tag[]} tags */
function spokenFacts(node, tags) {
  const hints = node.hints.map(({ target, value }) => `${t("node.hint_for", { target })} ${valuesText([value])}`);
  const hasOnlyHints = hints.length > 0 && !node.values.length;
  const values = hasOnlyHints ? [] : [valuesText(node.values)];
  return [node.id, ...values, ...hints, ...tags.map(({ wordings }) => wordings[0])];
}

/** @param {Layout} layout */
const hasWideNodes = ({ detail }) => detail === "full" || detail === "compact";

/**
 * Draw a node from top to bottom: its name, its ballots, its disk, the tags that fit, and its status.
 * @param {NodeCard} node @param {Place} place @param {Layout} layout @param {Tag[]} tags @param {Tag | null} status
 * @param {boolean} hasSwitch
 */
function contents(node, place, layout, tags, status, hasSwitch) {
  const { header, footer, padding, letter } = sizesOf(layout);
  const isSlim = layout.detail === "slim";
  const paxos = hasWideNodes(layout) && node.paxos;
  const width = place.width - 2 * padding;
  const top = place.y + header + (hasSwitch && isSlim ? SWITCH : 0);

  // The value matters more than the status, which a node's outline and switch show too.
  const bodyMin = paxos ? VALUE + 36 : VALUE;
  const hasFooter = footer > 0 && place.y + place.height - top - footer >= bodyMin;
  const bottom = place.y + place.height - (hasFooter ? footer : 0);

  const ballotLine = Math.min(24, (bottom - top - VALUE) / 2);
  const ballotBox = { x: place.x + 2 * padding, y: top, width: width - 2 * padding, height: 2 * ballotLine };
  const hasBallots = paxos && ballotLine >= 13;

  const diskTop = hasBallots ? top + ballotBox.height : top;
  const tagsMax = Math.max(0, Math.floor((bottom - diskTop - VALUE) / TAG));
  const visibleTags = tags.filter(({ path }) => hasFooter || path).slice(0, tagsMax);
  const disk = { x: place.x + padding, y: diskTop, width, height: bottom - diskTop - visibleTags.length * TAG };
  return [
    drawName(node.id, place, layout, hasSwitch),
    leads(node.state) ? drawCrown(place, layout, hasSwitch) : nothing,
    hasBallots ? drawBallots(paxos, ballotBox, letter) : nothing,
    drawDisk(node, disk, isSlim),
    visibleTags.map((tag, i) => drawTag(tag, disk.y + disk.height + (i + 0.5) * TAG + 3, place, layout)),
    hasFooter && status ? drawTag(status, bottom + footer / 2, place, layout) : nothing,
  ];
}

/** @param {string} id @param {Place} place @param {Layout} layout @param {boolean} hasSwitch */
function drawName(id, place, layout, hasSwitch) {
  if (place.width < NAMED) return nothing;
  const { header, padding, letter } = sizesOf(layout);
  const y = place.y + header / 2 + (hasWideNodes(layout) ? 1 : 0);
  const lettering = { size: letter + 2, weight: 700, width: place.width - 2 * padding };
  if (hasSwitch && hasWideNodes(layout)) {
    const leftOfSwitch = { x: place.x + padding * 2 - 1, y };
    return label("name", id, leftOfSwitch, { ...lettering, width: lettering.width - 30, anchor: "start" });
  }
  const number = id.replace(/^\D+/, "");
  return label("name", layout.detail === "bar" ? number : id, { x: center(place).x, y }, lettering);
}

/** Draw a leader's crown next to its name if there's room, or else on top. @param {Place} place @param {Layout} layout @param {boolean} hasSwitch */
function drawCrown(place, layout, hasSwitch) {
  const { x } = center(place);
  const nextToName = { x: hasSwitch ? place.x + 46 : x + 28, y: place.y + sizesOf(layout).header / 2 };
  const onTop = { x, y: place.y - 7 };
  return icon("crown", ICONS.crown, place.width >= 120 ? nextToName : onTop, layout.detail === "bar" ? 10 : 22);
}

/** @param {Tag} tag @param {number} y @param {Place} place @param {Layout} layout */
function drawTag({ name, wordings, path }, y, place, layout) {
  const { letter } = sizesOf(layout);
  const isCondensed = layout.detail === "slim";
  const lettering = { size: letter, width: place.width - 2, weight: 600, height: letter + 5, path, isCondensed };
  // A role that doesn't fit is shortened. Any other text is left out.
  const choices = name === "role" ? wordings : [...wordings, ""];
  return pill(name, choices, lettering).draw({ x: center(place).x, y });
}

/**
 * Draw what a node has promised and accepted, on a line each.
 * @param {NonNullable<NodeCard["paxos"]>} paxos @param {Box} box @param {number} size of the letters
 */
function drawBallots(paxos, { x, y, width, height }, size) {
  const pillHeight = height / 2 - 4;
  const lines = [
    { name: "promised", ballot: paxos.promised, value: null, middle: y + height / 4 - 1 },
    { name: "accepted", ballot: paxos.accepted, value: paxos.value, middle: y + (height * 3) / 4 - 1 },
  ];
  return lines.map(({ name, ballot, value, middle }) => {
    const lettering = { size, height: pillHeight, width: width * 0.45 };
    const ballotPill = ballot
      ? pill("ballot", ballot.text, { ...lettering, weight: 700 })
      : pill("", [t("node.no_ballot"), "–"], lettering);
    const showsValue = value && width >= 125;
    const valueWidth = showsValue ? Math.min(chipWidth(value) * size, width - ballotPill.width - 56) : 0;
    const titleWidth = width - ballotPill.width - valueWidth - 4;
    const titles = [t(`node.${name}`), t(`node.${name}_short`)];
    const proposalBox = { x: x + titleWidth + 2, y: middle - pillHeight / 2, width: valueWidth, height: pillHeight };
    return svg`<g class=${name} data-color=${colorOf(ballot)}>
      ${label("", titles, { x, y: middle }, { size, width: titleWidth, anchor: "start" })}
      ${showsValue ? svg`<g class="proposal">${valueBox(value, proposalBox, size)}</g>` : nothing}
      ${ballotPill.draw({ x: x + width - ballotPill.width / 2, y: middle })}</g>`;
  });
}

/**
 * Draw a node's values and hints, one above the other. If they don't all fit, the last slot counts the rest.
 * @param {NodeCard} node @param {Box} disk @param {boolean} isSlim
 */
function drawDisk({ values, hints }, disk, isSlim) {
  const fontSize = Math.min(26, Math.max(17, disk.width * 0.17), disk.height / 2);
  const entries = [...values.map((value) => ({ value, title: "" })), ...hintEntries(hints, disk.width)];
  if (!entries.length) {
    const word = label("", [t("value.none"), "–"], center(disk), { size: fontSize * 0.8, width: disk.width - 4 });
    return svg`<g class="value" data-color="none">${rect("", disk, 11)}${word}</g>`;
  }

  const slotsMax = Math.max(1, Math.floor(disk.height / SLOT));
  const visible = entries.length > slotsMax ? entries.slice(0, Math.max(1, slotsMax - 1)) : entries;
  const hiddenCount = entries.length - visible.length;
  // A set needs a line for each item.
  const plainWeight = 0.6;
  const weights = visible.map(({ value }) => value.items?.length || plainWeight);
  if (hiddenCount) weights.push(plainWeight);
  const slots = slotsOf(disk, weights);

  const boxes = visible.map(({ value, title }, i) => {
    // In a box of one line, a title would push out the value.
    const box = valueBox(value, slots[i], Math.max(fontSize, 12), slots[i].height > VALUE ? title : "", isSlim);
    return svg`<g class=${title ? "held-hint" : ""}>${box}</g>`;
  });
  if (!hiddenCount) return [boxes];
  return [boxes, label("more", `+${hiddenCount}`, center(slots[visible.length]), { size: 11, width: disk.width })];
}

/**
 * Return each hinted value once, with a title. A coordinator keeps the same write for every replica that missed it.
 * @param {NodeCard["hints"]} hints @param {number} width
 */
function hintEntries(hints, width) {
  const texts = hints.map(({ value }) => valuesText([value]));
  return [...new Set(texts)].map((text) => {
    const group = hints.filter((_, i) => texts[i] === text);
    const { value, target } = group[0];
    const namesTarget = group.length === 1 && width >= HINT;
    return { value, title: namesTarget ? t("node.hint_for", { target }) : t("node.hint_count", {}, group.length) };
  });
}

/** Divide a disk's height. Each slot gets SLOT, and they share the rest by weight. @param {Box} disk @param {number[]} weights */
function slotsOf(disk, weights) {
  const spareHeight = disk.height - SLOT * weights.length;
  const topOf = (/** @type {number} */ i) => SLOT * i + (spareHeight * sum(weights.slice(0, i))) / sum(weights);
  const gap = weights.length > 1 ? 2 : 0;
  return weights.map((_, i) => ({ ...disk, y: disk.y + topOf(i), height: topOf(i + 1) - topOf(i) - gap }));
}

/** @param {string} name @param {string[]} wordings @returns {Tag} */
const newTag = (name, ...wordings) => ({ name, wordings });

/** Return the most important thing about a node now. @param {NodeCard} node @param {Picture} picture @returns {Tag} */
function statusOf(node, picture) {
  const { id, state, standing, values, status } = node;
  const { shared, isRushing, coordinators } = picture;
  if (state.status === "down" && leads(state)) return newTag("down", t("node.leader_down"), t("node.down"));
  if (state.status !== "up") return newTag(state.status, t(`node.${state.status}`));
  if (status) return newTag(standing, status);
  if (shared.includes(id)) return newTag("both", t("node.both"), t("node.both_short"));
  if (standing === "purged") return newTag("empty", t("node.purged"), t("node.purged_short"));
  if (leads(state)) return newTag("role leader", t("role.leader"));

  const card = isRushing ? undefined : coordinators?.find((coordinator) => coordinator.node === id);
  const coordinating = newTag("coordinating", t("node.coordinator"), t("node.coordinator_short"));
  // Its own copy of a write may still be in flight, so it's too early to call it behind.
  if (card?.operation?.decision === "pending" && !reads(card.operation.state.type)) return coordinating;
  if (standing === "behind") return behindTag(node, picture);

  const role = roleName({ role: state.role, term: null });
  // With two leaders, the nodes differ because they follow different ones.
  if (state.leader && Number(coordinators?.length) > 1)
    return newTag("role", t("node.follows", { leader: state.leader }), role);
  if (role && standing !== "differs") return newTag("role", role);
  if (values.length > 1) return newTag("split", t("node.sibling_count", {}, values.length), t("node.siblings"));
  if (standing === "was_deleted") return newTag("differs", t("node.was_deleted"), t("node.was_deleted_short"));
  if (card && standing !== "differs") return coordinating;
  if (standing !== "newest") return newTag(standing, t(`node.${standing}`));
  const name = highestName(picture.cluster);
  return newTag(standing, t(`node.${name}`), t(`node.${name}_short`));
}

/** Say that a node is behind. It's blamed if it has just answered a stale read. @param {NodeCard} node @param {Picture} picture */
function behindTag({ id, lag }, { operation, isRushing }) {
  const isBlamed = !isRushing && operation?.missed && operation.counted.includes(id);
  const withCount = lag ? [t("node.lag", {}, lag), t("node.lag_short", {}, lag)] : [];
  return newTag(isBlamed ? "behind blamed" : "behind", ...withCount, t("node.behind"), t("node.behind_short"));
}

/**
 * Return what else is special about a node, the most important first.
 * @param {NodeCard} node @param {Picture} picture @param {Tag} status @returns {Tag[]}
 */
function tagsOf({ timeLeft, state, isHome, otherKeys, rack, hints }, { key, hasKeys }, status) {
  // The crown says who leads, and so who follows.
  const isRoleShown = status.name.startsWith("role") || leads(state) || state.role === "follower";
  const tags = [];
  if (state.role && !isRoleShown) tags.push(newTag("role", roleName({ role: state.role, term: null })));
  if (timeLeft.length) tags.push(newTag("time-left", ...timeLeft));
  if (state.slow !== 1) tags.push(newTag("slow", t("node.slow", { factor: state.slow })));
  if (state.skew_us) tags.push({ ...newTag("clock-skew", skewText(state.skew_us)), path: ICONS.clock });
  if (rack && !hints.length)
    tags.push(newTag("rack", t("datacenter.rack", { rack }), t("datacenter.rack_short", { rack })));
  if (isHome) tags.push(newTag("replica", t("node.home"), t("node.home_short")));
  if (hasKeys) tags.push(newTag("keys", t("node.keys", { key }, otherKeys), t("node.key", { key })));
  return tags;
}

/** Format a clock's skew with its sign. @param {number} skew_us */
export function skewText(skew_us) {
  return t("node.skew", { ms: `${skew_us > 0 ? "+" : "−"}${Number(milliseconds(Math.abs(skew_us)))}` });
}

/** Explain a node's tags for screen readers. @param {NodeCard} node */
function description({ id, state, hints }) {
  const sentences = [t(`node.tip.${state.status}`, { node: id })];
  if (state.role) sentences.push(t("node.role", { role: roleName(state) }));
  if (hints.length) sentences.push(t("node.hints", {}, hints.length));
  if (state.slow !== 1) sentences.push(t("node.takes", { factor: state.slow }));
  if (state.skew_us) sentences.push(t("node.clock", { skew: skewText(state.skew_us) }));
  return sentences.join(" ");
}
