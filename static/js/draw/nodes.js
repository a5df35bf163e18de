/**
 * The row of nodes. Each shows its name, what it stores, and how it's doing. Everything stays inside the node, where no
 * path can cross it.
 *
 * @import { NodeCard, Picture, Update } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 * @import { Layout, Place } from "./layout.js"
 * @import { Drawing, Mark, Tag } from "./stage_types.js"
 */
import { guard, nothing, repeat, svg } from "lit";
import { hasSiblings, highestName, leads, merges, sendsParts } from "../lib/protocols.js";
import { duration, t } from "../lib/words.js";
import { lacksNews } from "../model/caption_parts.js";
import { roleName } from "../model/descriptions.js";
import { rivalNames } from "../model/kept.js";
import { reads } from "../model/operations.js";
import { shortName, valuesText } from "../model/values.js";
import { divideForBallots, drawBallots } from "./ballots.js";
import { columnsOf, drawFoot, footFacts } from "./foot.js";
import { center, clamp } from "./geometry.js";
import { colorOfAll, gossipStatus, updateOf } from "./gossip.js";
import { ICONS, icon, inCells, label, pill, plate, rect, SMALLEST, valueBox, widthOf } from "./labels.js";
import { footBox, TARGET_MIN } from "./layout.js";
import { classes, px } from "./svg.js";
import { colorOf } from "./values.js";

/**
 * By density: the height of a node's header, the padding around its disk, its radius, the font sizes of its name, its
 * tags, and at least of its value, and the size of its switch.
 */
const SIZES = {
  roomy: { header: 34, padding: 5, radius: 16, name: 15, letter: 13, value: 16, track: { width: 38, height: 22 } },
  tight: { header: 24, padding: 3, radius: 12, name: 12.5, letter: 11, value: 14, track: { width: 32, height: 18 } },
  least: { header: 22, padding: 3, radius: 12, name: 12.5, letter: 11, value: 12, track: { width: 32, height: 18 } },
};
/** A slim node's switch is only a knob, so that it still fits next to the name. */
const SLIM = { ...SIZES.tight, header: 21, padding: 2, radius: 9, name: 11.5, track: { width: 14, height: 14 } };
const BAR = { ...SLIM, header: 16, padding: 0, name: SMALLEST };
/** How far a switch reaches beyond the box of a disc. */
const OVERHANG = 6;
const DISC_WITH_NAME = 34;
/** The least height of a value on two lines. Tags that would leave it less are left out. */
const VALUE = 30;
/** The statuses that say nothing surprising. If there's only one line, a tag about a fault or a deadline gets it. */
const PLAIN_STATUSES = ["newest", "empty", "role", "asking", "awaiting", "fresh"];
const URGENT_TAGS = ["time-left", "slow", "clock-skew"];

/** @param {Layout} layout */
function sizesOf({ density, detail, nodes }) {
  if (detail === "bar") return BAR;
  if (detail === "slim") return SLIM;
  // A name such as n10 needs more room next to the switch.
  const roomyWidth = nodes.some(({ id }) => id.length > 2) ? 86 : 76;
  const sizes = density === "roomy" && nodes[0].width < roomyWidth ? SIZES.tight : SIZES[density];
  // The longest usual word, "tombstone", needs every pixel of a narrow disk.
  return nodes[0].width < 68 ? { ...sizes, padding: 2 } : sizes;
}

/** Return where a node's power switch is drawn; null: there's no room. @param {Layout} layout @param {Place} place */
export function switchBox(layout, { x, y, width }) {
  if (layout.detail === "bar") return null;
  const { header, padding, track } = sizesOf(layout);
  if (layout.circle) {
    // No line ends at a disc's outer corner.
    const { middle } = layout.circle;
    const cornerOf = (/** @type {number} */ start, /** @type {number} */ inner) =>
      start + width / 2 < inner ? start - OVERHANG : start + width + OVERHANG - track.width;
    return { ...track, x: cornerOf(x, middle.x), y: cornerOf(y, middle.y) };
  }
  return { ...track, x: x + width - padding - track.width, y: y + (header - track.height) / 2 };
}

/**
 * Return where a node's tool is drawn: in the place of its switch, or at the bottom if the name leaves no room there.
 * @param {Layout} layout @param {Place} place @param {string} text @returns {Box}
 */
export function toolBox(layout, place, text) {
  const { header, padding, letter, name, track } = sizesOf(layout);
  const size = { width: widthOf(text, 700) * letter + 2 * padding, height: Math.max(16, track.height) };
  const left = place.x + place.width - padding - size.width;
  const nameEnd = place.x + 2 * padding + widthOf(place.id, 700) * name;
  if (left >= nameEnd) return { ...size, x: left, y: place.y + (header - size.height) / 2 };
  return { ...size, x: center(place).x - size.width / 2, y: place.y + place.height - size.height / 4 };
}

/** Return where a node's status is; null: a button would have no room there. @param {Layout} layout @param {Place} place */
export function statusBox({ statusHeight }, { x, y, width, height }) {
  const inner = Math.min(width - 2, 84);
  const box = { x: x + (width - inner) / 2, y: y + height - statusHeight - 1, width: inner, height: 24 };
  return inner >= 54 && statusHeight ? box : null;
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
function drawNode(node, drawing) {
  const { picture, layout, selection, isPicture, isSmall, inspectsNodes } = drawing;
  const status = statusOf(node, picture);
  const tags = tagsOf(node, picture, status);
  const update = updateOf(node, picture);
  const hasButton = drawing.canPromote(node.id);
  const hasSwitch = drawing.hasSwitch(node.id);
  const coordinator = coordinatorOf(node.id, picture);
  const columns = coordinator && columnsOf(coordinator, picture);
  const isSelected = selection.is("node", node.id);
  // A node that's too narrow for a finger isn't a button. A page that inspects nodes has a list of them instead, and
  // there, a click that hits the node is a shortcut.
  const isButton = !isPicture && layout.nodes[0].width >= TARGET_MIN;
  const isInert = !isButton && !inspectsNodes;

  return guard(
    [
      layout,
      JSON.stringify([node, tags, status, isSelected, isButton, isInert, hasButton, hasSwitch, columns, update]),
    ],
    () => {
      const place = /** @type {Place} */ (layout.places.get(node.id));
      const { radius } = sizesOf(layout);
      const isStatusCovered = columns || (hasButton && statusBox(layout, place));
      // A foot says “down” or “frozen” itself. Without a foot or a status line, only “down” is clear from the card.
      const isStatusInHeader = columns
        ? node.state.status === "up"
        : node.state.status === "frozen" && !layout.statusHeight && !layout.circle;
      const box = columns ? { ...place, height: layout.bottom - place.y } : place;
      const drawCard = () => [
        plate(box, radius, Math.min(4, layout.gap / 2)),
        rect("stripes", box, radius),
        contents({ ...node, update }, place, layout, tags, isStatusCovered ? null : status, hasSwitch),
      ];
      return svg`<g .style=${glideOf(place, layout)} class=${classes(`node ${status.name}`, { counting: columns, selected: isSelected, inert: isInert })}
      data-node=${node.id} data-status=${node.state.status} data-standing=${node.standing} data-version=${node.counter}
      role=${isButton ? "button" : "img"} tabindex=${isSmall ? nothing : 0}
      aria-pressed=${isButton ? isSelected : nothing}
      .facts=${[...spokenFacts(node, [...tags, status]), ...footFacts(columns ?? [])]} aria-description=${description(node) || nothing}>
      ${layout.circle ? drawDisc(node, place, layout) : drawCard()}
      ${isStatusInHeader ? drawStatusInHeader(node, status, place, layout, hasSwitch) : nothing}
      ${columns ? drawFoot(columns, footBox(layout, place), radius) : nothing}</g>`;
    },
  );
}

/** Return the style that says from where a node glides into a circle. @param {Place} place @param {Layout} layout */
function glideOf(place, { circle }) {
  if (!circle) return "";
  const [from, to] = [center(circle.row[place.index]), center(place)];
  return `--from:${px(from.x - to.x)}px ${px(from.y - to.y)}px`;
}

/** Draw a node of a rumor's circle, in the color of its value. @param {NodeCard} node @param {Place} place @param {Layout} layout */
function drawDisc({ id, values }, place, layout) {
  const { x, y } = center(place);
  const radius = place.width / 2;
  const lettering = { size: radius > 20 ? 13 : SMALLEST, width: place.width - (layout.detail === "bar" ? 0 : 6) };
  const version = values.length && layout.detail !== "bar" ? shortName(values) : "";
  const rise = version ? lettering.size * 0.62 : 0;
  /** @param {string} name @param {number} r */
  const circle = (name, r) => svg`<circle class=${name} cx=${px(x)} cy=${px(y)} r=${px(r)}></circle>`;
  // On a small disc, a longer name would reach the switch.
  const name = place.width < DISC_WITH_NAME ? id.slice(1) : id;
  return svg`${circle("halo", radius + 3)}${circle("body", radius)}${circle("stripes", radius)}
    <g class="value" data-color=${colorOf(values.at(-1))} data-value=${values.at(-1)?.text ?? nothing}>
    ${values.length ? circle("", radius) : nothing}${label("name", name, { x, y: y - rise }, { ...lettering, weight: 600 })}
    ${label("version", [version, ""], { x, y: y + rise }, lettering)}</g>`;
}

/** @param {string} id a node's @param {Picture} picture */
const coordinatorOf = (id, { coordinators }) => coordinators?.find(({ node }) => node === id);

/** Return a node's texts in full, for screen readers. @param {NodeCard} node @param {Tag[]} tags */
function spokenFacts(node, tags) {
  const hints = node.hints.map(({ target, value }) => `${t("node.hint_for", { target })} ${valuesText([value])}`);
  const hasOnlyHints = hints.length > 0 && !node.values.length;
  const values = hasOnlyHints ? [] : [valuesText(node.values)];
  const details = node.values.map(({ vector = [], items }) =>
    items?.[0]?.isTimed ? valuesText(items) : vector.join(" "),
  );
  // Any other status is one of the tags.
  const status = node.state.status === "up" ? t("node.up") : "";
  return [node.id, ...values, ...details, ...hints, ...tags.map(({ wordings }) => wordings[0]), status];
}

/** @param {Layout} layout */
const hasWideNodes = ({ detail }) => detail === "full" || detail === "compact";

/**
 * Draw a node from top to bottom: its name, its ballots, its disk, the tags that fit, and its status.
 * @param {NodeCard & { update?: Update }} node @param {Place} place @param {Layout} layout @param {Tag[]} tags
 * @param {Tag | null} status null: something covers its line @param {boolean} hasSwitch
 */
function contents(node, place, layout, tags, status, hasSwitch) {
  const { header, padding, letter } = sizesOf(layout);
  const { statusHeight } = layout;
  const width = place.width - 2 * padding;
  const top = place.y + header;
  const bottom = place.y + place.height - statusHeight - padding;

  const body = { x: place.x + padding, y: top, width, height: bottom - top };
  const hasBallots = node.paxos && hasWideNodes(layout);
  const { ballots, disk: room } = hasBallots
    ? divideForBallots(body, besideName(node.id, place, layout, hasSwitch))
    : { ballots: null, disk: body };

  const tagHeight = letter + 5;
  const valueCount = Math.max(1, node.values.length + node.hints.length);
  const tagsMax = Math.max(0, Math.floor((room.height - VALUE * valueCount) / tagHeight));
  const visibleTags = layout.detail === "bar" ? [] : tags.slice(0, tagsMax);
  const disk = { ...room, height: room.height - visibleTags.length * tagHeight };
  const lastLine = statusHeight && status && lastLineOf(status, tags.slice(visibleTags.length));
  return [
    drawName(node.id, place, layout),
    node.isLeader ? drawCrown(place, layout) : nothing,
    node.paxos && ballots ? drawBallots(node.paxos, ballots, letter) : nothing,
    node.update ? flooded(drawDisk(node, disk, layout), node.update, disk) : drawDisk(node, disk, layout),
    visibleTags.map((tag, i) => drawTag(tag, disk.y + disk.height + (i + 0.5) * tagHeight + 2, place, layout)),
    lastLine ? drawTag(lastLine, bottom + (padding + statusHeight) / 2 - 0.5, place, layout) : nothing,
  ];
}

/**
 * Let a disk's new color flood its old one. That's up to CSS, so it also ends while the clock is stopped.
 * @param {unknown} template @param {Update} update @param {Box} disk
 */
const flooded = (template, { before }, disk) =>
  svg`<g data-color=${colorOfAll(before)}>${rect("ebb", disk, 11)}</g><g class="flood">${template}</g>`;

/**
 * Draw a status that matters, but has no line, next to the node's name, if there's room.
 * @param {NodeCard} node @param {Tag} status @param {Place} place @param {Layout} layout @param {boolean} hasSwitch
 */
function drawStatusInHeader({ id, isLeader, paxos }, status, place, layout, hasSwitch) {
  const isHeaderFree = hasWideNodes(layout) && !isLeader && !paxos;
  if (!isHeaderFree || PLAIN_STATUSES.includes(status.name)) return nothing;
  const room = besideName(id, place, layout, hasSwitch);
  return drawTag(status, place.y + sizesOf(layout).header / 2, room, layout);
}

/** Return what a node's last line says. @param {Tag} status @param {Tag[]} hiddenTags those that have no line */
function lastLineOf(status, hiddenTags) {
  const urgent = hiddenTags.find(({ name }) => URGENT_TAGS.includes(name));
  return urgent && PLAIN_STATUSES.includes(status.name) ? urgent : status;
}

/** Draw a node's name. If the longest one has no room, all nodes show only their number. @param {string} id @param {Place} place @param {Layout} layout */
function drawName(id, place, layout) {
  const { header, padding, name: size } = sizesOf(layout);
  const y = place.y + header / 2;
  const right = switchBox(layout, place)?.x;
  const left = place.x + (layout.detail === "slim" ? 3 : Math.max(6, 2 * padding));
  const width = right === undefined ? place.width : right - left + 1;
  const name = nodeName(id, layout, width);
  if (right === undefined) return label("name", name, { x: center(place).x, y }, { size, weight: 700, width });
  return label("name", name, { x: left, y }, { size, weight: 700, width, anchor: "start" });
}

/**
 * Return a node's name, its number, or "": the longest of these that fits into a width for every node.
 * @param {string} id @param {Layout} layout @param {number} width
 */
export function nodeName(id, { nodes }, width) {
  const digits = "0".repeat(Math.max(...nodes.map((node) => node.id.length)) - 1);
  if (widthOf(`n${digits}`, 700) * SMALLEST <= width) return id;
  return widthOf(digits, 700) * SMALLEST <= width ? id.slice(1) : "";
}

/** Return what's free between a node's name and its switch. @param {string} id @param {Place} place @param {Layout} layout @param {boolean} hasSwitch */
function besideName(id, place, layout, hasSwitch) {
  const { header, padding, name, track } = sizesOf(layout);
  const x = place.x + 3 * padding + widthOf(id, 700) * name;
  const right = place.x + place.width - padding - (hasSwitch ? track.width + padding : 0);
  return { x, y: place.y + padding, width: right - x, height: header - padding - 2 };
}

/** Draw a leader's crown next to its name if there's room, or else on its corner, where no arch ends. @param {Place} place @param {Layout} layout */
function drawCrown(place, layout) {
  const { header, name } = sizesOf(layout);
  const size = layout.detail === "bar" ? 10 : name * 1.45;
  // It stays in its place when a lesson adds the switches.
  const room = besideName(place.id, place, layout, true);
  const nextToName = { x: room.x + size / 2 - 2, y: place.y + header / 2 };
  if (room.width >= size - 4) return icon("crown", ICONS.crown, nextToName, size);
  return icon("crown", ICONS.crown, { x: place.x + 3, y: place.y - 2 }, Math.min(size, 15));
}

/** @param {Tag} tag @param {number} y @param {Box} place @param {Layout} layout */
function drawTag({ name, wordings, path, color }, y, place, layout) {
  const { letter } = sizesOf(layout);
  const weight = PLAIN_STATUSES.includes(name) ? 400 : 600;
  const lettering = { size: letter, width: place.width - 1, weight, height: letter + 4 };
  const fitsWithIcon = widthOf(wordings[0], weight) * SMALLEST + 2 * letter < place.width;
  // A text that doesn't fit is left out, because a part of it would say something else.
  const tag = pill(name, [...wordings, ""], { ...lettering, path: fitsWithIcon ? path : undefined });
  const template = tag.draw({ x: center(place).x, y });
  return color ? svg`<g data-color=${color}>${template}</g>` : template;
}

/** Draw a node's values and hints. @param {NodeCard} node @param {Box} disk @param {Layout} layout */
function drawDisk({ values, hints }, disk, layout) {
  const fontSize = clamp(Math.min(disk.width * 0.155, disk.height * 0.4), sizesOf(layout).value, 26);
  const entries = [...values.map((value) => ({ value, title: "" })), ...hintEntries(hints, disk.width)];
  if (!entries.length) {
    const word = label("", [t("value.none"), "–", ""], center(disk), { size: fontSize * 0.85, width: disk.width - 4 });
    return svg`<g class="value" data-color="none">${rect("", disk, Math.min(11, 4 + disk.height * 0.14))}${word}</g>`;
  }
  return inCells(entries, disk, ({ value, title }, cell) => {
    // At the least density, only a node that has no room for a word shows its version.
    const isBrief = layout.density === "least" && hasWideNodes(layout);
    const box = valueBox(isBrief ? { ...value, version: "" } : value, cell, fontSize, title, !hasWideNodes(layout));
    return svg`<g class=${title ? "held-hint" : ""}>${box}</g>`;
  });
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
    const withTarget = t("node.hint_for", { target });
    const namesTarget = group.length === 1 && widthOf(withTarget, 500) * SMALLEST <= width - 2;
    return { value, title: namesTarget ? withTarget : t("node.hint_count", {}, group.length) };
  });
}

/** @param {string} name @param {string[]} wordings @returns {Tag} */
const newTag = (name, ...wordings) => ({ name, wordings });

/** Return the most important thing about a node now. @param {NodeCard} node @param {Picture} picture @returns {Tag} */
function statusOf(node, picture) {
  const { id, state, standing, values, status } = node;
  const { shared, coordinators } = picture;
  if (state.status === "frozen") return newTag("frozen", t("node.frozen"), t("node.frozen_short"));
  if (state.status !== "up") return newTag(state.status, t(`node.${state.status}`));
  if (status) return newTag(standing, status);
  const answered = earlierAnswer(node, picture);
  if (answered) return answered;
  if (shared.includes(id)) return newTag("both", t("node.both"), t("node.both_short"));
  const kept = standing === "newest" && keptTag(id, picture);
  if (kept) return kept;
  if (standing === "purged") return newTag("empty", t("node.purged"), t("node.purged_short"));
  // Its own copy of a write may still be in flight, so it's too early to call it behind.
  const isWriting = coordinatorOf(id, picture)?.operations.some(
    ({ decision, state: { type } }) => decision === "pending" && !reads(type),
  );
  if (node.isLeader || isWriting) return newTag("role", node.isLeader ? t("role.leader") : t("node.coordinator"));
  // A write never reaches all nodes at the same moment, and that's no fault. A longer lag is worth its number.
  const isAwaiting = node.isAwaiting && lacksNews(node) && node.lag <= 1 && !isBlamed(id, picture);
  if (isAwaiting) return newTag("awaiting", t("node.awaiting"), t("node.awaiting_short"), "…");
  const inGossip = !isBlamed(id, picture) && gossipStatus(node, picture);
  if (inGossip) return inGossip;
  // A follower's lag says more, because its leader is about to send it those writes.
  if (node.isWiped && !node.lag) return newTag(isBlamed(id, picture) ? "wiped blamed" : "wiped", t("node.wiped"));
  // Next to the strip, “behind” would contradict the node's lane.
  const isFresh = standing === "behind" && node.isFresh && !isBlamed(id, picture);
  if (isFresh) return newTag("fresh", t("node.fresh"), t("node.fresh_short"));
  if (standing === "behind") return behindTag(node, picture);

  if (standing === "aside") {
    const withCopy = values.length ? [t("node.old_copy")] : [];
    return newTag(standing, ...withCopy, t("node.aside"), t("node.aside_short"));
  }

  const role = roleName({ role: state.role, term: null });
  // With two leaders, the nodes differ because they follow different ones.
  if (state.leader && Number(coordinators?.length) > 1)
    return newTag("role", t("node.follows", { leader: state.leader }), role);
  if (role && standing !== "differs") return newTag("role", role);
  if (values.length > 1) return newTag("split", t("node.sibling_count", {}, values.length), t("node.siblings"));
  if (standing === "was_deleted") return newTag("differs", t("node.was_deleted"), t("node.was_deleted_short"));
  // Nodes with the same sum may each lack a change that a third one has.
  if (standing === "differs" && sendsParts(picture.cluster))
    return newTag(standing, t("node.incomplete"), t("node.incomplete_short"));
  if (standing !== "newest") return newTag(standing, t(`node.${standing}`));
  const name = picture.missing ? "highest" : highestName(picture.cluster);
  return newTag(standing, t(`node.${name}`), t(`node.${name}_short`));
}

/** Return true if a node has just answered a stale read, or is doing that now. @param {string} id @param {Picture} picture */
const isBlamed = (id, { operation, staleReply }) =>
  staleReply?.node === id || (operation?.missed && operation.counted.includes(id));

/**
 * Say what a node had when it answered a stale read, if the write has reached it since. Otherwise, every node would say
 * “newest” next to a stale read.
 * @param {NodeCard} node @param {Picture} picture
 */
function earlierAnswer({ id, standing }, { operation }) {
  const lacked = operation?.missed && operation.compared[0]?.lacking[id];
  const reply = operation?.replies.find(({ node }) => node === id);
  if (!lacked || !reply || standing !== "newest") return null;
  const { value } = reply;
  if (!value) return newTag("answered blamed", t("node.answered_nothing"), t("node.had_nothing"));
  const facts = { value: value.version || valuesText([value]) };
  return newTag("answered blamed", t("node.answered", facts), t("node.had", facts));
}

/** Say why a node hasn't stored a write that it has just got; null: there was none. @param {string} id @param {Picture} picture @returns {Tag | null} */
function keptTag(id, { kept, cluster }) {
  const own = kept.find(({ node }) => node === id);
  if (!own) return null;
  const hasOrder = !hasSiblings(cluster) && !merges(cluster);
  const why = hasOrder ? [t("node.beats", rivalNames(own)), t("node.beats_short", rivalNames(own))] : [];
  return { ...newTag("informed", ...why, t("node.kept"), t("node.kept_short")), color: colorOfAll(own.winners) };
}

/** Say that a node is behind. @param {NodeCard} node @param {Picture} picture */
function behindTag({ id, lag }, picture) {
  const withCount = lag ? [t("node.lag", {}, lag), t("node.lag_short", {}, lag)] : [];
  return newTag(
    isBlamed(id, picture) ? "behind blamed" : "behind",
    ...withCount,
    t("node.behind"),
    t("node.behind_short"),
  );
}

/**
 * Return what else is special about a node, the most important first.
 * @param {NodeCard} node @param {Picture} picture @param {Tag} status @returns {Tag[]}
 */
function tagsOf({ timeLeft, state, isHome, otherKeys }, { key, hasKeys }, status) {
  // The crown says who leads, and so who follows.
  const isRoleShown = status.name.startsWith("role") || leads(state) || state.role === "follower";
  const tags = [];
  if (state.role && !isRoleShown) tags.push(newTag("role", roleName({ role: state.role, term: null })));
  if (timeLeft.length) tags.push(newTag("time-left", ...timeLeft));
  if (state.slow !== 1) tags.push(newTag("slow", t("node.slow", { factor: state.slow })));
  if (state.skew_us) tags.push({ ...newTag("clock-skew", skewText(state.skew_us)), path: ICONS.clock });
  if (isHome) tags.push(newTag("replica", t("node.home")));
  if (hasKeys) tags.push(newTag("keys", t("node.keys", { key }, otherKeys), t("node.key", { key })));
  return tags;
}

/** Format a clock's skew with its sign. @param {number} skew_us */
export function skewText(skew_us) {
  return (skew_us > 0 ? "+" : "−") + duration(Math.abs(skew_us));
}

/** Explain a node's tags for screen readers. @param {NodeCard} node */
function description({ id, state, hints }) {
  // Its name already says “up” or “down”.
  const sentences = ["up", "down"].includes(state.status) ? [] : [t(`node.tip.${state.status}`, { node: id })];
  if (state.role) sentences.push(t("node.role", { role: roleName(state) }));
  if (hints.length) sentences.push(t("node.hints", {}, hints.length));
  if (state.slow !== 1) sentences.push(t("node.takes", { factor: state.slow }));
  if (state.skew_us) sentences.push(t("node.clock", { skew: skewText(state.skew_us) }));
  return sentences.join(" ");
}
