/**
 * Data centers on the stage. Each is a column with its label at the top, above the arcs, where no path runs. Its nodes
 * are still in the one row, and its clients' cards are as close below them as there's room.
 *
 * The stage loads this when it first meets such a cluster.
 *
 * @import { DatacenterView, Picture } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 * @import { Layout, Place, Plan } from "./layout.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 */
import { nothing, svg } from "lit";
import { clientName, sampleText, t } from "../lib/words.js";
import { levelsOf } from "../model/levels.js";
import { clamp, roundedBottom, roundedTop, sum } from "./geometry.js";
import { ICONS, label, pill, rect } from "./labels.js";
import { layOut } from "./layout.js";
import { along, lane } from "./routes.js";
import { classes } from "./svg.js";

/** The height of the labels. A finger needs as much. */
const HEAD = 44;
const TOP = 6;
/** A card gets this wide if there's room, even if its data center is narrower. */
const CARD = 310;
/** The sockets of the nodes in a card's own data center are this much wider, so that they have room for words. */
const NEARBY = 3.5;
/** The icon of the button that cuts off a data center. */
const CUT = "M10.5 1.5 5 6l6 4-5.5 4.5";
/** The size of the table of consistency levels. */
const TABLE = { widthMin: 120, widthMax: 330, height: 146 };

/**
 * @param {number} width @param {number} height @param {Picture} picture @param {Plan} plan @returns {Layout}
 */
export function layOutDatacenters(width, height, { nodes, clients, datacenters }, plan) {
  const spacing = spacingFor(width, nodes.length);
  const { nodeGap, margin, padding, columnGap } = spacing;
  const { columns, nodeLefts, pitch } = layOutColumns(width, { nodes, datacenters }, spacing);
  const withClients = columns.filter((column) => column.clients.length);
  const roomPerClient = Math.min(...withClients.map((column) => column.width / column.clients.length));
  const cardGap = 2 * padding + columnGap;
  const ids = (/** @type {{ id: string }[]} */ cards) => cards.map(({ id }) => id);
  const layout = layOut(width, height, ids(nodes), ids(clients), {
    ...plan,
    ceiling: TOP + HEAD,
    node: { width: pitch - nodeGap, gap: nodeGap },
    card: { width: Math.max(CARD, width / 3.5, roomPerClient) - 2 * padding, gap: cardGap },
  });

  // That layout has centered everything. Move the nodes and cards to their columns.
  for (const node of layout.nodes) node.x = Number(nodeLefts.get(node.id));
  for (const column of withClients) {
    for (const [i, id] of column.clients.entries()) {
      const card = /** @type {Place} */ (layout.places.get(id));
      card.x = column.x + (column.width * (i + 0.5)) / column.clients.length - card.width / 2;
    }
  }
  spread(layout.cards, margin + padding, width - margin - padding, cardGap);

  const socketShares = layout.cards.map(({ id }) => {
    const home = columns.find((column) => column.clients.includes(id));
    const weights = nodes.map((node) => (home?.nodes.includes(node.id) ? NEARBY : 1));
    const mean = sum(weights) / weights.length;
    return weights.map((weight) => weight / mean);
  });
  return { ...layout, columns, padding, socketShares };
}

/** Return the gaps. On a phone, they shrink, so that every pixel goes to the nodes. @param {number} width @param {number} nodeCount */
function spacingFor(width, nodeCount) {
  const unit = clamp((width / nodeCount - 24) / 8, 0.5, 8);
  return { nodeGap: unit, rackGap: unit > 4 ? unit : 0, columnGap: unit * 2, padding: unit, margin: unit * 1.2 };
}

/**
 * Return the box of each data center's label, where each node begins, and the pitch: a node's width and its gap.
 * @param {number} width @param {Pick<Picture, "nodes" | "datacenters">} picture @param {ReturnType<typeof spacingFor>} spacing
 */
function layOutColumns(width, { nodes, datacenters }, { nodeGap, rackGap, columnGap, padding, margin }) {
  const afterRackGap = nodes.filter(({ state }, i) => {
    const previous = nodes[i - 1]?.state;
    return previous?.datacenter === state.datacenter && previous?.rack !== state.rack;
  });
  // A data center whose nodes have all left keeps the room of one.
  const slots = sum(datacenters.map((datacenter) => Math.max(1, datacenter.nodes.length)));
  const allGaps = datacenters.length * (2 * padding + columnGap - nodeGap) - columnGap + afterRackGap.length * rackGap;
  const pitch = Math.min(200, (width - 2 * margin - allGaps) / slots);

  let x = (width - allGaps - slots * pitch) / 2;
  /** @type {Map<string, number>} */
  const nodeLefts = new Map();
  const columns = datacenters.map((datacenter) => {
    const left = x;
    for (const id of datacenter.nodes) {
      if (afterRackGap.some((node) => node.id === id)) x += rackGap;
      nodeLefts.set(id, x + padding);
      x += pitch;
    }
    const emptySlot = datacenter.nodes.length ? 0 : pitch;
    x += emptySlot + 2 * padding - nodeGap + columnGap;
    return { ...datacenter, x: left, y: TOP, width: x - columnGap - left, height: HEAD };
  });
  return { columns, nodeLefts, pitch };
}

/**
 * Move cards sideways until they're between two edges, and don't overlap.
 * @param {Place[]} cards @param {number} left @param {number} right @param {number} gap
 */
function spread(cards, left, right, gap) {
  const width = cards[0]?.width ?? 0;
  const step = Math.min(width + gap, (right - left - width) / Math.max(1, cards.length - 1));
  for (const [i, card] of cards.entries()) {
    const previousX = cards[i - 1]?.x ?? left - step;
    const cardsAfter = cards.length - 1 - i;
    card.x = clamp(card.x, previousX + step, right - width - cardsAfter * step);
  }
}

/** @type {Mark} */
export function drawDatacenters(drawing) {
  const { picture, layout } = drawing;
  const datacenters = layout.columns.map((column, i) => drawDatacenter(picture.datacenters[i], column, drawing));
  return [datacenters, drawLevels(drawing)];
}

/**
 * Draw a data center's ground and its label. If the user may cut it off, the label is a button.
 * @param {DatacenterView} datacenter @param {Box} column @param {Drawing} drawing
 */
function drawDatacenter(datacenter, column, { picture, layout, cutterOf }) {
  const { name, nodes, clients, isCutOff } = datacenter;
  const toggleCut = cutterOf(name);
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
    ${rect("halo", column, 12)}
    ${drawLabel(datacenter, column, picture, Boolean(toggleCut))}</g>`;
}

/** @param {DatacenterView} datacenter @param {Box} column @param {Picture} picture @param {boolean} canCut */
function drawLabel(datacenter, { x, y, width }, picture, canCut) {
  const isWide = width > 190;
  const inset = Math.min(12, width * 0.05);
  const hasButton = canCut && width > 80;
  const action = t(datacenter.isCutOff ? "datacenter.heal" : "datacenter.cut");
  const button = pill("cutter", isWide ? action : "", {
    size: 13,
    weight: 600,
    width: 100,
    height: isWide ? 28 : 20,
    path: CUT,
  });
  const buttonAt = { x: x + width - inset - button.width / 2, y: y + (isWide ? HEAD / 2 : 34) };

  const fullWidth = width - 2 * inset;
  const statusWidth = hasButton ? fullWidth - (button.width + 2) : fullWidth;
  // A narrow label leaves its whole first line to the name.
  const nameWidth = isWide ? statusWidth : fullWidth;
  const name = sampleText(datacenter.name);
  const status = statusOf(datacenter, picture, isWide);
  const left = x + inset;
  return svg`${label("name", name, { x: left, y: y + 15 }, { anchor: "start", width: nameWidth, size: 15, weight: 700 })}
    ${label("copies", status, { x: left, y: y + 33 }, { anchor: "start", width: statusWidth, size: 12.5 })}
    ${hasButton ? button.draw(buttonAt) : nothing}`;
}

/**
 * Return wordings for a data center's copies, and its distance from the first one. The longest comes first.
 * @param {DatacenterView} datacenter @param {Picture} picture @param {boolean} isWide
 */
function statusOf(datacenter, { cluster, datacenters }, isWide) {
  const copies = t("datacenter.copies", {}, datacenter.n);
  if (datacenter.isCutOff) return [t(isWide ? "datacenter.copies_cut_off" : "datacenter.cut_off", { copies })];
  if (datacenter === datacenters[0] || !cluster.far_us) return [copies];
  const facts = { copies, ms: cluster.far_us / 1000 };
  return [t("datacenter.copies_far", facts), t("datacenter.far", facts), copies];
}

/** Say at which levels the first client can write, if there's room between two clients' cards. @param {Drawing} drawing */
function drawLevels({ picture, layout, cut }) {
  const [first, second] = layout.cards;
  if (!first || !second || picture.hidesThreshold) return nothing;
  const room = second.x - first.x - first.width - 2 * layout.padding - 36;
  if (room < TABLE.widthMin) return nothing;
  const levels = levelsOf(picture, first.id, cut.size > 0);
  if (!levels.length) return nothing;

  const width = Math.min(TABLE.widthMax, room);
  const x = (first.x + first.width + second.x - width) / 2;
  const y = first.y + first.height - TABLE.height;
  const client = clientName(first.id);
  const titles = [t("levels.title", { client }), t("levels.title_short", { client })];
  const lettering = /** @type {const} */ ({ size: 13, weight: 700, width: width - 24, anchor: "start" });
  const rows = levels.map((level, i) => drawLevel(level, { x, y: y + 46 + 27 * i, width }, picture, first.id));
  return svg`<g class="level-table" role="group"
    aria-label=${titles[0]}>${rect("", { x, y, width, height: TABLE.height }, 14)}
    ${label("", titles, { x: x + 12, y: y + 18 }, lettering)}${rows}</g>`;
}

/**
 * Draw a row of the table: whether a level works, its name, and how many replicas it needs.
 * @param {ReturnType<typeof levelsOf>[number]} row @param {Omit<Box, "height">} line y: its middle
 * @param {Picture} picture @param {string} client
 */
function drawLevel({ level, isEnough, needed, of }, { x, y, width }, { cluster, datacenters }, client) {
  const place = datacenters.find(({ clients }) => clients.includes(client))?.name ?? "";
  const highlight = rect("chosen", { x: x + 4, y: y - 13, width: width - 8, height: 26 }, 8);
  const verdict = pill(isEnough ? "ok" : "fail", "", { size: 11, height: 18, path: isEnough ? ICONS.ok : ICONS.no });
  const name = label("", level, { x: x + 39, y }, { size: 11.5, weight: 600, width: width - 44, anchor: "start" });
  const needs = [t(`levels.needs.${level}`, { needed, of, place }), t("card.count", { have: needed, needed: of })];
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
  const left = firstCard ? firstCard.x - padding : x;
  const right = lastCard ? lastCard.x + lastCard.width + padding : x + width;
  const bottom = (firstCard ? firstCard.y + firstCard.height : layout.bottom) + Math.max(padding, 5);
  const radius = Math.min(14, width / 3, (right - left) / 3);

  const downToCards = firstCard ? along(lane(layout, x + width, right)) : "";
  const upToNodes = firstCard ? along(lane(layout, x, left), true) : "";
  return `${roundedTop(x, x + width, y, radius)}${downToCards}${roundedBottom(left, bottom, radius)}${upToNodes}z`;
}
