/**
 * The layout of a stage with data centers. Pure.
 *
 * Each is a column with its label at the top, above the arches, where no path runs. The labels of its racks are below
 * that. Its nodes are still in the one row, and its clients' cards are as close below them as there's room.
 *
 * @import { Picture } from "../model/picture_types.js"
 * @import { Layout, Place, Plan } from "./layout.js"
 */
import { clamp, sum } from "./geometry.js";
import { layOut } from "./layout.js";

const TOP = 3;
/** The height of a label with two lines, which is enough for a button, and of one with a single line. */
export const LABEL = { twoLines: 46, oneLine: 26 };
/** The labels leave the arches this much room if they can. */
export const ARCHES_MIN = 22;
/** The height of a rack's label. */
export const RACK_LABEL = 17;
/** The least width of a card with one button, with several, and as a part of the stage. Its data center may be narrower. */
const CARD = { oneButton: 96, buttons: 250, share: 0.27 };
/** The sockets of the nodes in a card's own data center are this much wider, so that they have room for words. */
const NEARBY = 3.5;

/**
 * @param {number} width @param {number} height @param {Picture} picture @param {Plan} plan @returns {Layout}
 */
export function layOutDatacenters(width, height, { nodes, clients, datacenters }, plan) {
  const spacing = spacingFor(width, nodes.length);
  const { nodeGap, margin, padding, columnGap } = spacing;
  const { columns, nodeLefts, pitch } = layOutColumns(width, { nodes, datacenters }, spacing);
  const cardWidthMin = Number(plan.actionCount) > 1 ? CARD.buttons : CARD.oneButton;
  const withClients = columns.filter((column) => column.clients.length);
  const roomPerClient = Math.min(...withClients.map((column) => column.width / column.clients.length));
  const cardGap = 2 * padding + columnGap;
  const ids = (/** @type {{ id: string }[]} */ cards) => cards.map(({ id }) => id);
  const node = { width: pitch - nodeGap, gap: nodeGap };
  const card = { width: Math.max(cardWidthMin, width * CARD.share, roomPerClient - 2 * padding), gap: cardGap };

  // A low stage first does without the labels' second line, and then without those of the racks.
  const rackHeight = nodes.some(({ rack }) => rack) ? RACK_LABEL : 0;
  const headings = [
    { label: datacenters.length > 1 ? LABEL.twoLines : LABEL.oneLine, racks: rackHeight },
    { label: LABEL.oneLine, racks: rackHeight },
    { label: LABEL.oneLine, racks: 0 },
  ];
  const candidates = headings.map(({ label, racks }) => ({
    ...layOut(width, height, ids(nodes), ids(clients), { ...plan, ceiling: TOP + label + racks, node, card }),
    columns: columns.map((column) => ({ ...column, height: label })),
  }));
  const layout = candidates.find(({ top, ceiling }) => top - ceiling >= ARCHES_MIN) ?? candidates[2];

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
  return { ...layout, padding, socketShares };
}

/** Return the gaps. On a phone, they shrink, so that every pixel goes to the nodes. @param {number} width @param {number} nodeCount */
function spacingFor(width, nodeCount) {
  const unit = clamp((width / nodeCount - 24) / 8, 0.5, 6);
  return { nodeGap: unit, rackGap: unit, columnGap: unit * 2, padding: unit * 1.3, margin: unit * 1.5 };
}

/**
 * Return the place of each data center's label, where each node begins, and the pitch: a node's width and its gap.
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
    return { ...datacenter, x: left, y: TOP, width: x - columnGap - left };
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
