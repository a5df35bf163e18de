/**
 * Data centers on the stage: their grounds, their labels, and their racks. The stage loads this when it first meets such
 * a cluster. datacenter_layout.js has already made room for them.
 *
 * @import { DatacenterView, NodeCard, Picture } from "../model/picture_types.js"
 * @import { Box, Point } from "./geometry.js"
 * @import { Lettering } from "./labels.js"
 * @import { Layout } from "./layout.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 *
 * @typedef {{ width: number, draw: (at: Point) => unknown }} Part a piece of a label
 */
import { nothing, svg } from "lit";
import { clientName, sampleText, t } from "../lib/words.js";
import { levelsOf } from "../model/levels.js";
import { ARCHES_MIN, LABEL, RACK_LABEL } from "./datacenter_layout.js";
import { center, roundedBottom, roundedTop, sum } from "./geometry.js";
import { around, fitted, ICONS, label, pill, rect } from "./labels.js";
import { along, lane } from "./routes.js";
import { classes } from "./svg.js";

/** The icon of the button that cuts off a data center. */
const CUT = "M10.5 1.5 5 6l6 4-5.5 4.5";
/** The table of consistency levels: its width, its least height, and that of its title. */
const TABLE = { widthMin: 150, widthMax: 330, heightMin: 106, title: 25 };

/** @type {Mark} */
export function drawDatacenters(drawing) {
  const { picture, layout } = drawing;
  const datacenters = layout.columns.map((column, i) => drawDatacenter(picture.datacenters[i], column, drawing));
  return [datacenters, drawRacks(drawing), layout.isFolded ? nothing : drawLevels(drawing)];
}

/**
 * Draw a data center's ground and its label. If the user may cut it off, the label is a button.
 * @param {DatacenterView} datacenter @param {Box} column @param {Drawing} drawing
 */
function drawDatacenter(datacenter, column, { picture, layout, cutterOf }) {
  const { name, nodes, clients, isCutOff } = datacenter;
  const toggleCut = picture.datacenters.length > 1 ? cutterOf(name, datacenter.nodes) : null;
  // Low arches reach into the label, which then gives way.
  const isInArches = layout.top - layout.ceiling < ARCHES_MIN;
  const inset = Math.min(layout.padding, 3);
  const button = around(center(column), column.width - 2 * inset, Math.max(24, column.height - 6));
  const description = t(isCutOff ? "datacenter.heals" : "datacenter.cuts", { name: sampleText(name) });
  const onKey = (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    toggleCut?.();
  };
  return svg`<path class=${classes("ground", { "cut-off": isCutOff })} d=${outline(layout, column, clients)}></path>
    <g class=${classes("datacenter", { "cut-off": isCutOff })} data-datacenter=${name}
    data-members=${[...nodes, ...clients].join(" ")} role=${toggleCut ? "button" : nothing}
    tabindex=${toggleCut ? 0 : nothing} aria-description=${toggleCut ? description : nothing}
    @click=${() => toggleCut?.()} @keydown=${onKey}>
    ${rect("halo", button, 10)}
    <g class=${isInArches ? "in-arches" : nothing}>${drawLabel(datacenter, button, picture, Boolean(toggleCut))}</g></g>`;
}

/**
 * Draw a name, a status, and what a click does, on one line or two. The status is left out first.
 * @param {DatacenterView} datacenter @param {Box} box @param {Picture} picture @param {boolean} canCut
 */
function drawLabel(datacenter, box, picture, canCut) {
  const { x, y } = center(box);
  const width = box.width - 6;
  const isWide = box.width > 190;
  const size = isWide ? 13 : 11;
  const gap = size * 0.6;
  const hasTwoLines = box.height > LABEL.oneLine;

  const name = textPart("name", sampleText(datacenter.name), { size: isWide ? 15 : 12.5, weight: 700, width });
  const room = hasTwoLines ? width : width - name.width - gap;
  const actionText = t(datacenter.isCutOff ? "datacenter.heal" : "datacenter.cut");
  const action = pill("cutter", [actionText, ""], { size, weight: 600, height: size + 4, width: room, path: CUT });
  const statusRoom = canCut ? room - action.width - gap : room;
  const status = textPart("copies", [...statusOf(datacenter, picture), ""], { size, width: statusRoom });
  const details = canCut ? [status, action] : [status];
  if (!hasTwoLines) return drawLine([name, ...details], { x, y }, gap);
  return [drawLine([name], { x, y: y - 8 }, gap), drawLine(details, { x, y: y + 9 }, gap)];
}

/** @param {string} name its CSS class @param {string | string[]} wordings @param {Lettering} lettering @returns {Part} */
function textPart(name, wordings, lettering) {
  return { width: fitted(wordings, lettering).width, draw: (at) => label(name, wordings, at, lettering) };
}

/** Draw parts next to each other, centered on a point. @param {Part[]} parts @param {Point} middle @param {number} gap */
function drawLine(parts, { x, y }, gap) {
  const steps = parts.map(({ width }) => (width ? width + gap : 0));
  const left = x - (sum(steps) - gap) / 2;
  return parts.map(({ width, draw }, i) => draw({ x: left + sum(steps.slice(0, i)) + width / 2, y }));
}

/**
 * Return wordings for a data center's copies, and its distance from the first one. The longest comes first.
 * @param {DatacenterView} datacenter @param {Picture} picture
 */
function statusOf(datacenter, { cluster, datacenters }) {
  const copies = t("datacenter.copies", {}, datacenter.n);
  const facts = { copies, ms: cluster.far_us / 1000 };
  if (datacenter.isCutOff) return [t("datacenter.copies_cut_off", facts), t("datacenter.cut_off")];
  if (datacenter === datacenters[0] || !cluster.far_us) return [copies];
  return [t("datacenter.copies_far", facts), t("datacenter.far", facts), copies];
}

/** Draw a box behind the nodes of each rack. A cut can divide a rack, and then each part has one. @param {Drawing} drawing */
function drawRacks({ picture, layout }) {
  const [column] = layout.columns;
  const top = layout.ceiling - RACK_LABEL;
  if (!column || top < column.y + column.height) return nothing;

  const isSameRack = (/** @type {NodeCard} */ a, /** @type {NodeCard | undefined} */ b) =>
    a.rack === b?.rack && a.state.datacenter === b.state.datacenter;
  return picture.nodes.map((node, i) => {
    if (!node.rack || isSameRack(node, picture.nodes[i - 1])) return nothing;
    const lastIndex = picture.nodes.findIndex((other, k) => k >= i && !isSameRack(other, picture.nodes[k + 1]));
    const last = layout.nodes[lastIndex];
    const margin = layout.gap * 0.6;
    const x = layout.nodes[i].x - margin;
    const box = { x, y: top, width: last.x + last.width + margin - x, height: layout.bottom + margin - top };
    const wordings = [t("datacenter.rack", { rack: node.rack }), t("datacenter.rack_short", { rack: node.rack }), ""];
    const at = { x: center(box).x, y: top + RACK_LABEL / 2 + 1 };
    return svg`<g class="rack">${rect("", box, 12)}${label("", wordings, at, { size: 12, weight: 600, width: box.width - 2 })}</g>`;
  });
}

/** Say at which levels the first client can write, if there's room between two clients' cards. @param {Drawing} drawing */
function drawLevels({ picture, layout, cut }) {
  const [first, second] = layout.cards;
  if (!first || !second || first.height < TABLE.heightMin || picture.hidesThreshold) return nothing;
  const room = second.x - first.x - first.width - 2 * layout.padding - 32;
  if (room < TABLE.widthMin) return nothing;
  const levels = levelsOf(picture, first.id, cut.size > 0);
  if (!levels.length) return nothing;

  const width = Math.min(TABLE.widthMax, room);
  const x = (first.x + first.width + second.x - width) / 2;
  const { y, height } = first;
  const rowHeight = (height - TABLE.title - 4) / levels.length;
  const client = clientName(first.id);
  const titles = [t("levels.title", { client }), t("levels.title_short", { client })];
  const lettering = /** @type {const} */ ({ size: 13, weight: 700, width: width - 24, anchor: "start" });
  const rows = levels.map((level, i) =>
    drawLevel(level, { x, y: y + TABLE.title + rowHeight * (i + 0.5), width }, picture, first.id),
  );
  return svg`<g class="level-table" role="group"
    aria-label=${titles[0]}>${rect("", { x, y, width, height }, 14)}
    ${label("", titles, { x: x + 12, y: y + 15 }, lettering)}${rows}</g>`;
}

/**
 * Draw a row of the table: whether a level works, its name, and how many replicas it needs.
 * @param {ReturnType<typeof levelsOf>[number]} row @param {Omit<Box, "height">} line y: its middle
 * @param {Picture} picture @param {string} client
 */
function drawLevel({ level, isEnough, needed, of }, { x, y, width }, { cluster, datacenters }, client) {
  const place = datacenters.find(({ clients }) => clients.includes(client))?.name ?? "";
  const highlight = rect("chosen", { x: x + 4, y: y - 10, width: width - 8, height: 20 }, 8);
  const verdict = pill(isEnough ? "ok" : "fail", "", { size: 11, height: 16, path: isEnough ? ICONS.ok : ICONS.no });
  const name = label("", level, { x: x + 39, y }, { size: 11.5, weight: 600, width: width - 44, anchor: "start" });
  const needs = [t(`levels.needs.${level}`, { needed, of, place }), t("card.count", { have: needed, needed: of }), ""];
  const lettering = /** @type {const} */ ({ size: 12, width: width - 150, anchor: "end" });
  return svg`<g class="level" data-level=${level} role="img"
    aria-label=${t(isEnough ? "levels.works" : "levels.fails", { level })}>
    ${level === cluster.write_level ? highlight : nothing}
    ${verdict.draw({ x: x + 21, y })}${name}
    ${width < 200 ? nothing : label("copies", needs, { x: x + width - 11, y }, lettering)}</g>`;
}

/**
 * Return the outline around a data center's label, its nodes, and its clients' cards.
 * @param {Layout} layout @param {Box} column @param {string[]} clients
 */
function outline(layout, { x, y, width }, clients) {
  const { padding, places } = layout;
  const firstCard = places.get(clients[0] ?? "");
  const lastCard = places.get(clients.at(-1) ?? "");
  // It only gets wider for cards that don't fit below its nodes.
  const left = firstCard ? Math.min(x, firstCard.x - padding) : x;
  const right = lastCard ? Math.max(x + width, lastCard.x + lastCard.width + padding) : x + width;
  // Without clients, it still has the full height, unless another one's card is in the way.
  const isBlocked = !firstCard && layout.cards.some((card) => card.x < right && left < card.x + card.width);
  const [anyCard] = layout.cards;
  const bottom = Math.min(
    layout.height - 1,
    (anyCard && !isBlocked ? anyCard.y + anyCard.height : layout.bottom) + Math.max(padding, 5),
  );
  const radius = Math.min(14, width / 3, (right - left) / 3);

  const downToCards = firstCard ? along(lane(layout, x + width, right)) : "";
  const upToNodes = firstCard ? along(lane(layout, x, left), true) : "";
  return `${roundedTop(x, x + width, y, radius)}${downToCards}${roundedBottom(left, bottom, radius)}${upToNodes}z`;
}
