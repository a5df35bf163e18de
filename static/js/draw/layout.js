/**
 * The layout of the stage: where the nodes and the clients' cards are. Pure.
 *
 * There are four bands. From the top: the arches between nodes, the row of nodes, the lane between nodes and clients,
 * and the clients' cards. Nothing is ever scaled down. A smaller stage has another density, which leaves things out.
 *
 * A socket is where a path ends at a card. The pitch is the distance from the middle of one node to that of the next.
 *
 * @import { DatacenterView } from "../model/picture_types.js"
 * @import { Box, Point } from "./geometry.js"
 *
 * @typedef {Box & { id: string, index: number, isClient: boolean }} Place a node or a card; index: from the left
 * @typedef {{ width: number, gap: number }} Spacing
 * @typedef {"roomy" | "tight" | "least"} Density
 *
 * @typedef {object} Plan what a layout needs room for
 * @property {number} [actionCount] how many buttons a card has at most
 * @property {boolean} [namesLevels] whether the buttons name consistency levels, which makes them wider
 * @property {boolean} [hasNodeButtons] whether the sockets are buttons
 * @property {boolean} [growsForButtons] whether the page makes the stage higher by a row of buttons while there are any
 * @property {"plain" | "paxos"} [foot] what nodes show in their foot, if they count replies
 * @property {"never" | "rarely" | "rounds" | "often"} [arches] how much nodes send to each other, apart from that;
 *   rounds: gossip by hand, which also uses the lane
 * @property {"lane" | "circle"} [gossip] where it runs while it has the stage
 * @property {boolean} [hasTallNodes] whether a node may store several values
 * @property {boolean} [hasSkews] whether a card says how far its client's clock is off
 * @property {Plan} [neighbor] that of the stage next to this one. Their nodes are at the same height
 * @property {number} [ceiling] the height to keep free at the top
 * @property {Spacing} [node]
 * @property {Spacing} [card] at most
 *
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {Density} density
 * @property {Map<string, Place>} places by the name of the node or client
 * @property {Place[]} nodes each with its status line, and without a foot
 * @property {Place[]} cards
 * @property {(Box & DatacenterView)[]} columns the labels of the data centers
 * @property {number} padding around their nodes and cards
 * @property {number} ceiling where the arches begin
 * @property {number} top where the nodes begin
 * @property {number} bottom where they end, including a foot
 * @property {number} gap between two nodes
 * @property {"full" | "compact" | "slim" | "bar"} detail how much fits into a node's width
 * @property {number} statusHeight the last line of a node; 0: none
 * @property {number} footHeight what takes the place of that line if a node counts replies; 0: none does
 * @property {"wide" | "narrow" | "tiny"} card how much fits into a card's width
 * @property {number} headHeight a card without its buttons
 * @property {number} wrapHeight the part of that for a second line, if a card is too narrow for one; 0: none
 * @property {number} buttonRows on each card; 0: there are no buttons, or they don't fit
 * @property {number} socketHeight
 * @property {boolean} [hasTwoWayArches] whether each direction between two nodes has its own arch
 * @property {boolean} hasOneSocket whether a card only has the socket of the node that its client has asked
 * @property {boolean} [isFolded] whether the cards have made room for gossip (gossip_layout.js)
 * @property {{ middle: Point, row: Place[], aside: Box, hasTree: boolean }} [circle] that of a rumor; row: where its
 *   nodes usually are; aside: the room for its curve, and for its tree if that fits
 * @property {number[][]} [socketShares] for each card, how much room each node's socket gets. On average, it's 1
 */
import { center, clamp, sum } from "./geometry.js";

/**
 * The sizes of each density. `node` is a node without its status, `tall` what it gets for several values, `card` a card
 * without its buttons, and `end` the margin below it. `arches` is the least height of that band.
 */
const BANDS = {
  roomy: { margin: 24, gap: 14, arches: 44, node: 96, tall: 28, status: 23, foot: 54, socket: 26, card: 58, end: 10 },
  tight: { margin: 8, gap: 6, arches: 22, node: 64, tall: 18, status: 18, foot: 38, socket: 20, card: 40, end: 6 },
  least: { margin: 8, gap: 6, arches: 4, node: 44, tall: 16, status: 0, foot: 16, socket: 18, card: 36, end: 5 },
};
/** A roomy foot of Paxos also lists the phases. */
const PAXOS_BANDS = { node: 88, foot: 74 };
/** A slim node's foot has only one line. */
const SLIM_BANDS = { roomy: { foot: 23 }, tight: { node: 52, status: 16, foot: 16 }, least: {} };

/** The least size of a roomy stage, and the least height of a tight one. */
const ROOMY = { width: 440, height: 390 };
const TIGHT_HEIGHT = 208;
/** Below this height, not counting buttons, a tight foot has only one line, so that the arches have some room. */
const FULL_FOOT_HEIGHT = 232;
/** The least size of a target for the pointer. */
export const TARGET_MIN = 24;
/** A button's height, the gap between buttons, and what their first row adds to a card. */
export const BUTTON = { height: 40, gap: 4, band: 48 };
/** How much of a card's width a button should have, and the least that it needs, with its gap and the card's padding. */
const BUTTON_WIDTH = { usual: 52, least: 48 };
/** The most that a node gets: its width, that with up to three nodes, its pitch, and the height beyond its band's. */
const NODE_MAX = { width: 156, widthIfFew: 250, pitch: 320, growth: 72 };
/** A card gets no wider than usual, unless its sockets need that. */
const CARD_WIDTH = { usual: 520, perSocket: 50 };
/** The width that a card's head needs for one line, that with a clock's skew, and the height of a second line. */
const WRAP = {
  roomy: { width: 200, widthWithSkew: 360, height: 28 },
  tight: { width: 160, widthWithSkew: 260, height: 18 },
  least: { width: 0, widthWithSkew: 0, height: 0 },
};
/** The lane gets this before the rest is shared out. A head's second line comes out of it, so it moves no node. */
const LANE_RESERVE = { roomy: 40, tight: 18, least: 0 };
/** How much of the height for paths the arches get. If nodes count replies, most messages run there. */
const ARCH_SHARES = { never: 0, rarely: 0.32, rounds: 0.44, often: 0.44, counting: 0.62 };
/** The height of two arches with their labels. Only feet, data centers, a timer's gossip, and an unused lane add more. */
const TWO_ARCHES = { roomy: 49, tight: 40, least: 40 };
/** Paths need this height. Only the rest goes to larger nodes. For readable buttons, `low` will do. */
const PATHS = { usual: 124, counting: 150, low: 76 };
/**
 * Paxos has four rounds in the arches, and one short path for each client. So the arches get this share of both bands, if
 * that leaves the lane room for a label. From `twoWay` on, rivals' messages needn't meet on one arch.
 */
const PAXOS_PATHS = { share: 0.76, lane: 30, twoWay: 64 };
/** The lane keeps this height above the sockets, even if nothing is left for the arches. */
const LANE_MIN = 16;

/** In a larger box, the picture is scaled up. */
const USUAL = { width: 940, height: 540 };
/** If the page's text is larger than LARGE_LETTER, the picture grows with it, but keeps at least this much room. */
const MAGNIFIED = { width: 760, height: 420 };
const LARGE_LETTER = 18;

/**
 * Return how many pixels one unit of the drawing has. That's 1, or more on a large screen.
 * @param {{ width: number, height: number }} size @param {number} letter the font size of the page
 */
export function magnificationOf({ width, height }, letter) {
  const toFill = (/** @type {typeof USUAL} */ size) => Math.min(width / size.width, height / size.height);
  const forLargeText = Math.min(letter / LARGE_LETTER, toFill(MAGNIFIED));
  return Math.max(1, toFill(USUAL), forLargeText || 1);
}

/**
 * Lay out the stage, which has to be at least 300 by 130. The nodes stay in place when buttons come and go.
 * @param {number} width
 * @param {number} height
 * @param {string[]} nodeIds from left to right
 * @param {string[]} clientIds
 * @param {Plan} [plan]
 * @returns {Layout}
 */
export function layOut(width, height, nodeIds, clientIds, plan = {}) {
  const { ceiling = 0, actionCount = 0 } = plan;
  const isLow = height < TIGHT_HEIGHT;
  const fullHeight = plan.growsForButtons && !actionCount && !isLow ? height + BUTTON.band : height;
  const density = isLow ? "least" : densityFor(width, fullHeight - ceiling);

  const node = nodeSpacing(width, nodeIds.length, density, plan);
  const detail = nodeDetailFor(node.width, nodeIds);
  const card = cardSpacing(width, clientIds.length, nodeIds.length, density, plan);
  const cardSize = cardSizeFor(card.width, density);

  const mayHaveButtons = clientIds.length > 0 && cardSize !== "tiny" && fullHeight >= TIGHT_HEIGHT + BUTTON.band;
  const heightWithoutButtons = mayHaveButtons ? fullHeight - BUTTON.band : height;

  const rowPlan = withNeighbor(plan);
  const bands = bandsFor(density, detail, heightWithoutButtons, rowPlan);
  const statusHeight = detail === "bar" ? 0 : bands.status;
  const footHeight = plan.foot ? bands.foot : 0;
  const hasRoomForButtons = socketStep({ nodes: nodeIds, card: cardSize }, card) >= TARGET_MIN;
  const belowNode = Math.max(statusHeight, rowPlan.foot ? bands.foot : 0);
  const cardsHeight = clientIds.length ? bands.card + LANE_RESERVE[density] : 0;
  const spareHeight = heightWithoutButtons - ceiling - bands.node - belowNode - cardsHeight - bands.end;

  const laneMin = clientIds.length ? LANE_MIN + bands.socket / 2 : 0;
  const extras = distributeSpareHeight(spareHeight, { ...bands, laneMin }, card.width, rowPlan);
  const buttonRows = mayHaveButtons ? extras.buttonRows : 0;
  const pathsHeight = spareHeight - extras.height;
  const archShare = clientIds.length ? Math.max(archShareOf(plan), archShareOf(plan.neighbor ?? plan)) : 0.8;
  const needsLane = clientIds.length
    ? plan.arches !== "often" && plan.neighbor?.arches !== "often"
    : plan.arches === "rounds";
  const archesMax = needsLane && !rowPlan.foot && !ceiling ? TWO_ARCHES[density] : Infinity;
  const archesHeight = Math.min(clamp(pathsHeight * archShare, bands.arches, archesMax), pathsHeight - laneMin);
  const wrap = WRAP[density];
  const wrapHeight = card.width < (plan.hasSkews ? wrap.widthWithSkew : wrap.width) ? wrap.height : 0;
  const isPaxos = rowPlan.foot === "paxos";
  const bothBands = pathsHeight + LANE_RESERVE[density] - wrapHeight - bands.socket / 2;
  const paxosHeight =
    isPaxos && clientIds.length ? Math.min(bothBands * PAXOS_PATHS.share, bothBands - PAXOS_PATHS.lane) : 0;
  const top = ceiling + Math.round(Math.max(1, archesHeight, paxosHeight));

  const nodeHeight = bands.node + extras.node + statusHeight;
  const nodeShape = { y: top, width: node.width, height: nodeHeight, isClient: false };
  const nodes = centeredRow(nodeIds, nodeShape, node.width + node.gap, width);
  const headHeight = bands.card + wrapHeight;
  const cardHeight = headHeight + buttonsHeightOf(buttonRows);
  const cardShape = { y: height - bands.end - cardHeight, width: card.width, height: cardHeight, isClient: true };
  const cards = centeredRow(clientIds, cardShape, card.width + card.gap, width);
  return {
    width,
    height,
    density,
    places: new Map([...nodes, ...cards].map((place) => [place.id, place])),
    nodes,
    cards,
    columns: [],
    padding: 0,
    ceiling,
    top,
    bottom: top + bands.node + extras.node + Math.max(statusHeight, footHeight),
    gap: node.gap,
    detail,
    statusHeight,
    footHeight,
    hasOneSocket: footHeight > 0 && !(plan.hasNodeButtons && hasRoomForButtons),
    card: cardSize,
    headHeight,
    wrapHeight,
    buttonRows,
    hasTwoWayArches: isPaxos && top - ceiling >= PAXOS_PATHS.twoWay,
    socketHeight: cardSize === "tiny" ? 10 : bands.socket,
  };
}

/** Return a plan that also has room for its neighbor's nodes. @param {Plan} plan @returns {Plan} */
function withNeighbor({ neighbor, ...plan }) {
  return { ...plan, foot: plan.foot ?? neighbor?.foot, hasTallNodes: plan.hasTallNodes || neighbor?.hasTallNodes };
}

/** @param {Plan} plan */
const archShareOf = ({ foot, arches = "rarely" }) => ARCH_SHARES[foot ? "counting" : arches];

/** Return the heights between which a band's paths and labels stay. @param {"arches" | "lane"} band @param {Layout} layout */
export function bandOf(band, { ceiling, top, bottom, height, cards, socketHeight }) {
  if (band === "arches") return { top: ceiling, bottom: top };
  return { top: bottom, bottom: (cards[0]?.y ?? height) - socketHeight / 2 };
}

/** Return the place of a node's foot, which covers its status line. @param {Layout} layout @param {Place} node @returns {Box} */
export function footBox({ statusHeight, footHeight }, { x, y, width, height }) {
  return { x, y: y + height - statusHeight, width, height: footHeight };
}

/** Return how much height rows of buttons add to a card. @param {number} rows */
const buttonsHeightOf = (rows) => (rows ? BUTTON.band + (rows - 1) * (BUTTON.height + BUTTON.gap) : 0);

/** Return the density of a stage that isn't low. @param {number} width @param {number} height @returns {Density} */
const densityFor = (width, height) => (width >= ROOMY.width && height >= ROOMY.height ? "roomy" : "tight");

/** @param {Density} density @param {Layout["detail"]} detail @param {number} height without buttons @param {Plan} plan */
function bandsFor(density, detail, height, { foot }) {
  const isSlim = detail === "slim" || detail === "bar";
  if (foot && isSlim) return { ...BANDS[density], ...SLIM_BANDS[density] };
  if (density === "tight" && height < FULL_FOOT_HEIGHT) return { ...BANDS.tight, foot: BANDS.tight.status };
  return foot === "paxos" && density === "roomy" ? { ...BANDS.roomy, ...PAXOS_BANDS } : BANDS[density];
}

/**
 * Give the height that the paths can spare to what's most important: a second row of buttons, several values in a node,
 * and then larger nodes. Return what each gets, and their sum as `height`.
 * @param {number} spareHeight @param {typeof BANDS.roomy & { laneMin: number }} bands @param {number} cardWidth
 * @param {Plan} plan
 */
function distributeSpareHeight(spareHeight, bands, cardWidth, { actionCount = 0, namesLevels, foot, hasTallNodes }) {
  let rest = spareHeight;
  /** Take a height if that leaves enough. @param {number} wanted @param {number} kept */
  const take = (wanted, kept) => {
    if (rest - wanted < kept) return 0;
    rest -= wanted;
    return wanted;
  };
  const pathsHeight = foot ? PATHS.counting : PATHS.usual;
  const leastPathsHeight = bands.arches + bands.laneMin + LANE_MIN;

  const needsTwoRows = cardWidth < BUTTON_WIDTH.least * actionCount;
  const wantsTwoRows = cardWidth < BUTTON_WIDTH.usual * (namesLevels ? 2 * actionCount : actionCount);
  const keptForPaths = needsTwoRows ? leastPathsHeight : PATHS.low;
  const isStacked = actionCount > 1 && wantsTwoRows && take(BUTTON.height + BUTTON.gap, keptForPaths) > 0;
  const buttonsPerRow = isStacked ? actionCount - 1 : actionCount;
  const buttonsFit = actionCount > 0 && cardWidth >= BUTTON_WIDTH.least * buttonsPerRow;
  const buttonRows = buttonsFit ? 1 + Number(isStacked) : 0;

  const tall = hasTallNodes ? take(bands.tall, foot ? PATHS.usual : leastPathsHeight) : 0;
  const growth = take(Math.round(clamp((rest - pathsHeight) * 0.18, 0, NODE_MAX.growth)), 0);
  return { node: tall + growth, buttonRows, height: spareHeight - rest };
}

/** @param {number} stageWidth @param {number} count @param {Density} density @param {Plan} plan @returns {Spacing} */
function nodeSpacing(stageWidth, count, density, plan) {
  if (plan.node) return plan.node;
  const innerWidth = stageWidth - 2 * marginOf(stageWidth, density);
  const leastGap = clamp((innerWidth / count) * 0.08, 1, BANDS[density].gap);
  const pitch = Math.min(NODE_MAX.pitch, (innerWidth + leastGap) / count);
  const width = Math.min(pitch - leastGap, count > 3 ? NODE_MAX.width : NODE_MAX.widthIfFew);
  return { width, gap: pitch - width };
}

/**
 * @param {number} stageWidth @param {number} count @param {number} nodeCount @param {Density} density
 * @param {Plan} plan @returns {Spacing}
 */
function cardSpacing(stageWidth, count, nodeCount, density, plan) {
  const margin = marginOf(stageWidth, density);
  const innerWidth = stageWidth - 2 * margin;
  const cardCount = Math.max(1, count);
  const gap = Math.min(plan.card?.gap ?? margin, innerWidth / cardCount / 8);
  const widthMax = plan.card?.width ?? Math.max(CARD_WIDTH.usual, CARD_WIDTH.perSocket * nodeCount);
  return { width: Math.min(widthMax, (innerWidth - gap * (cardCount - 1)) / cardCount), gap };
}

/** @param {number} stageWidth @param {Density} density */
const marginOf = (stageWidth, density) => Math.min(BANDS[density].margin, stageWidth / 40);

/** @param {number} cardWidth @param {Density} density @returns {Layout["card"]} */
function cardSizeFor(cardWidth, density) {
  if (cardWidth >= (density === "roomy" ? 270 : 300)) return "wide";
  return cardWidth >= 96 ? "narrow" : "tiny";
}

/** @param {number} nodeWidth @param {string[]} nodeIds @returns {Layout["detail"]} */
function nodeDetailFor(nodeWidth, nodeIds) {
  if (nodeWidth >= 96) return "full";
  // A compact node has its name next to its switch.
  const hasLongNames = nodeIds.some((id) => id.length > 2);
  if (nodeWidth >= (hasLongNames ? 64 : 55)) return "compact";
  return nodeWidth >= 29 ? "slim" : "bar";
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

/** Return the distance from one of a card's sockets to the next. @param {{ nodes: unknown[], card: Layout["card"] }} layout @param {{ width: number }} card */
export function socketStep({ nodes, card: size }, { width }) {
  const stepMax = nodes.length > 3 ? 92 : 124;
  const padding = size === "wide" ? 24 : 8;
  return Math.min(stepMax, (width - padding) / nodes.length);
}

/**
 * Return the middle of the socket where a node's answers land on a card. If a card has only one socket at a time,
 * that's as close to its node as possible.
 * @param {Layout} layout @param {Place} card @param {number} index the node's
 */
export function socketX(layout, card, index) {
  if (layout.hasOneSocket) {
    const inset = Math.min(card.width / 2, layout.socketHeight * 1.25);
    return clamp(center(layout.nodes[index]).x, card.x + inset, card.x + card.width - inset);
  }
  const shares = layout.socketShares?.[card.index];
  const position = index + 0.5;
  // Each socket counts with the part of it that's left of the position.
  const stepsFromLeft = shares ? sum(shares.map((share, i) => share * clamp(position - i, 0, 1))) : position;
  return center(card).x + socketStep(layout, card) * (stepsFromLeft - layout.nodes.length / 2);
}
