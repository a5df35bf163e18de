/**
 * The layout of the stage. Pure.
 *
 * There are four bands. From the top: the arches between nodes, the row of nodes, the lane between nodes and clients,
 * and the clients' cards. A node that counts replies has a foot, which reaches below the row.
 *
 * A socket is where a path ends at a card. The pitch is the distance from the middle of one node to that of the next.
 *
 * @import { DatacenterView } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 *
 * @typedef {Box & { id: string, index: number, isClient: boolean }} Place a node or a card; index: from the left
 * @typedef {{ width: number, gap: number }} Spacing
 *
 * @typedef {object} Plan what is unusual about a layout
 * @property {number} [ceiling]
 * @property {Spacing} [node]
 * @property {number} [arcShare] how much of the height above the cards the arcs get
 * @property {number} [nodeShare] how much of the height above the cards the nodes get
 * @property {Spacing} [card] at most
 * @property {"plain" | "paxos"} [foot] what the feet show, if nodes count replies
 *
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {Map<string, Place>} places by the name of the node or client
 * @property {Place[]} nodes
 * @property {Place[]} cards
 * @property {(Box & DatacenterView)[]} columns the labels of the data centers
 * @property {number} padding around their nodes and cards
 * @property {number} ceiling where the arcs begin
 * @property {number} top where the nodes begin
 * @property {number} bottom where they end, with their feet
 * @property {number} footHeight how far a foot reaches below a node without one; 0: clients count their replies themselves
 * @property {number} gap between two nodes
 * @property {"full" | "compact" | "slim" | "bar"} detail how much fits into a node
 * @property {"wide" | "narrow" | "tiny"} card how much fits into a card
 * @property {number} headHeight a card without its sentence and buttons
 * @property {number} reasonHeight the space for a card's sentence; 0: none
 * @property {number} buttonsHeight the space for its buttons; 0: none
 * @property {number} socketHeight
 * @property {number[][]} [socketShares] for each card, how much room each node's socket gets. On average, it's 1
 */
import { center, clamp, sum } from "./geometry.js";

/** A narrower stage is on a phone, and has smaller margins. */
export const PHONE_WIDTH = 560;
/** The least that the picture needs. In a smaller box, it's scaled down. */
const SMALLEST = { width: 300, height: 284 };
const SMALLEST_WITH_BUTTONS = { width: 300, height: 336 };
/** In a larger box, it's scaled up. */
const USUAL = { width: 940, height: 590 };
/** If the page's text is larger than LARGE_LETTER, the picture grows with it, but keeps at least this much room. */
const ROOMY = { width: 760, height: 400 };
const LARGE_LETTER = 18;
/** A card without its sentence and buttons. */
const CARD_HEAD = { wide: 96, narrow: 80, tiny: 72 };
/** The heights of a card's other parts. A narrow card has two lines for its sentence. */
const REASON = { wide: 22, narrow: 32, tiny: 0 };
const BUTTONS = { wide: 50, narrow: 46, tiny: 0, stacked: 96 };
const SOCKET = { wide: 28, narrow: 22, tiny: 10 };
/** How far a foot reaches below the row of nodes. */
const FOOT = { plain: 30, paxos: 50 };
/** What the nodes and both bands of paths need. A card drops its sentence rather than leave them less. */
const ABOVE_CARDS = 220;

/**
 * Return how many pixels one unit of the drawing has.
 * @param {{ width: number, height: number }} size @param {number} letter the font size of the page
 * @param {boolean} hasButtons whether the cards have any
 */
export function scaleOf({ width, height }, letter, hasButtons) {
  const scaleToFit = (/** @type {typeof USUAL} */ size) => Math.min(width / size.width, height / size.height);
  const forLargeText = Math.min(letter / LARGE_LETTER, scaleToFit(ROOMY));
  const preferred = Math.max(1, scaleToFit(USUAL), forLargeText);
  const largest = scaleToFit(hasButtons ? SMALLEST_WITH_BUTTONS : SMALLEST);
  // A hidden stage has no size.
  return Math.min(preferred, largest) || 1;
}

/**
 * Lay out the stage. The cards get the height that they need, and the other bands share the rest.
 * @param {number} width
 * @param {number} height
 * @param {string[]} nodeIds from left to right
 * @param {string[]} clientIds
 * @param {number} actionCount how many buttons a card has at most
 * @param {Plan} [plan]
 * @returns {Layout}
 */
export function layOut(width, height, nodeIds, clientIds, actionCount, plan = {}) {
  const { ceiling = 0, foot } = plan;
  const isPhone = width < PHONE_WIDTH;
  const margin = isPhone ? 8 : 24;
  const innerWidth = width - 2 * margin;

  const cardCount = Math.max(1, clientIds.length);
  const cardGap = Math.min(plan.card?.gap ?? (isPhone ? 12 : 36), innerWidth / cardCount / 8);
  const cardWidth = Math.min(480, plan.card?.width ?? Infinity, (innerWidth - cardGap * (cardCount - 1)) / cardCount);
  const card = cardSizeFor(cardWidth);
  const bottomMargin = Math.min(margin, 16, height / 40);
  const footHeight = foot ? FOOT[foot] : 0;
  const headHeight = CARD_HEAD[card];
  const buttonsHeight = buttonsHeightFor(actionCount, cardWidth, height);
  const spareHeight = height - ceiling - bottomMargin - headHeight - buttonsHeight - ABOVE_CARDS - footHeight;
  const reasonHeight = spareHeight >= REASON[card] ? REASON[card] : 0;
  const cardPadding = card === "wide" ? 14 : 8;
  const cardHeight = clientIds.length ? headHeight + reasonHeight + buttonsHeight + cardPadding : 0;
  const cardTop = height - bottomMargin - cardHeight;
  const cardShape = { y: cardTop, width: cardWidth, height: cardHeight, isClient: true };
  const cards = centeredRow(clientIds, cardShape, cardWidth + cardGap, width);

  const heightAbove = cardTop - footHeight - ceiling;
  const shares = defaultShares(foot, clientIds.length > 0);
  const top = ceiling + Math.round(clamp(heightAbove * (plan.arcShare ?? shares.arcs), 46, 130));
  const nodeHeight = Math.round(clamp(heightAbove * (plan.nodeShare ?? shares.nodes), 68, 200));
  const pitch = Math.min(300, innerWidth / nodeIds.length);
  const nodeWidth = plan.node?.width ?? nodeWidthFor(pitch);
  const nodes = centeredRow(nodeIds, { y: top, width: nodeWidth, height: nodeHeight, isClient: false }, pitch, width);
  return {
    width,
    height,
    places: new Map([...nodes, ...cards].map((place) => [place.id, place])),
    nodes,
    cards,
    columns: [],
    padding: 0,
    ceiling,
    top,
    bottom: top + nodeHeight + footHeight,
    footHeight,
    gap: plan.node?.gap ?? pitch - nodeWidth,
    detail: nodeDetailFor(nodeWidth, nodeIds),
    card,
    headHeight,
    reasonHeight,
    buttonsHeight,
    socketHeight: SOCKET[card],
  };
}

/** @param {number} cardWidth @returns {Layout["card"]} */
function cardSizeFor(cardWidth) {
  if (cardWidth >= 290) return "wide";
  return cardWidth >= 100 ? "narrow" : "tiny";
}

/** Return the width of a node, which leaves a gap to the next one. @param {number} pitch */
function nodeWidthFor(pitch) {
  const gapShare = pitch < 100 ? 0.12 : 0.18;
  return Math.min(210, pitch - clamp(pitch * gapShare, 1.5, 36));
}

/** @param {number} nodeWidth @param {string[]} nodeIds @returns {Layout["detail"]} */
function nodeDetailFor(nodeWidth, nodeIds) {
  if (nodeWidth >= 96) return "full";
  // A compact node has its name next to its switch.
  const hasLongNames = nodeIds.some((id) => id.length > 2);
  if (nodeWidth >= (hasLongNames ? 70 : 58)) return "compact";
  return nodeWidth >= 26 ? "slim" : "bar";
}

/**
 * Return the height of a card's buttons. On a narrow card, three or more get two rows if the stage is high enough.
 * @param {number} count @param {number} cardWidth @param {number} stageHeight
 */
function buttonsHeightFor(count, cardWidth, stageHeight) {
  if (!count) return 0;
  const card = cardSizeFor(cardWidth);
  const isStacked = card === "narrow" && count > 2 && stageHeight >= 520;
  return isStacked ? BUTTONS.stacked : BUTTONS[card];
}

/** Return how much of the height above the cards the arches and the nodes get. @param {Plan["foot"]} foot @param {boolean} hasClients */
function defaultShares(foot, hasClients) {
  if (!hasClients) return { arcs: 0.5, nodes: 0.46 };
  return { arcs: foot ? 0.36 : 0.24, nodes: 0.37 };
}

/**
 * @param {string[]} ids @param {Omit<Place, "id" | "x" | "index">} shape @param {number} pitch
 * @param {number} stageWidth @returns {Place[]}
 */
function centeredRow(ids, shape, pitch, stageWidth) {
  const middleX = (stageWidth - shape.width) / 2;
  const middleIndex = (ids.length - 1) / 2;
  return ids.map((id, index) => ({ ...shape, id, index, x: middleX + pitch * (index - middleIndex) }));
}

/** Return the distance from one of a card's sockets to the next. @param {Layout} layout @param {Place} card */
export function socketStep({ nodes, card: size }, { width }) {
  const stepMax = nodes.length > 3 ? 92 : 124;
  const padding = size === "wide" ? 32 : 8;
  return Math.min(stepMax, (width - padding) / nodes.length);
}

/**
 * Return the middle of the socket where a node's answers land on a card. If nodes count the replies, a card has only
 * one socket at a time, which is as close to its node as possible.
 * @param {Layout} layout @param {Place} card @param {number} index the node's
 */
export function socketX(layout, card, index) {
  if (layout.footHeight) {
    const inset = Math.min(card.width / 2, layout.socketHeight * 1.5);
    return clamp(center(layout.nodes[index]).x, card.x + inset, card.x + card.width - inset);
  }
  const shares = layout.socketShares?.[card.index];
  const position = index + 0.5;
  // Each socket counts with the part of it that's left of the position.
  const stepsFromLeft = shares ? sum(shares.map((share, i) => share * clamp(position - i, 0, 1))) : position;
  return center(card).x + socketStep(layout, card) * (stepsFromLeft - layout.nodes.length / 2);
}
