/**
 * The layout of the stage, and the paths on it. Pure.
 *
 * There are four bands. From the top: the arcs between nodes, the row of nodes, the lane between nodes and clients, and
 * the clients' cards. Paths stay in the first and third, so they can't touch a third node or card. If nodes handle the
 * clients' operations, the lane ends at a tier of coordinators' cards, and a second, short lane leads on to the clients.
 *
 * A port is where a path ends at a node, and a socket is where it ends at a card. The pitch is the distance from the
 * middle of one node to that of the next.
 *
 * @import { DatacenterView, PartitionSide } from "../model/picture_types.js"
 *
 * @typedef {{ x: number, y: number }} Point
 * @typedef {{ x: number, y: number, width: number, height: number }} Box
 * @typedef {Box & { id: string, index: number, isClient: boolean }} Place a node or a card; index: from the left
 * @typedef {{ width: number, gap: number }} Spacing
 *
 * @typedef {object} Plan what is unusual about a layout
 * @property {number} [ceiling]
 * @property {Spacing} [node]
 * @property {number} [arcShare] how much of the height above the cards the arcs get
 * @property {number} [nodeShare] how much of the height above the cards the nodes get
 * @property {Spacing} [card] at most
 * @property {"plain" | "paxos"} [tier] what the coordinators' cards show, if there are any
 *
 * @typedef {object} Tier the row of the coordinators' cards
 * @property {number} y
 * @property {number} height
 * @property {Place[]} cards in the order of `picture.coordinators`
 * @property {number[] | null} borders where the sides of a cut meet; null: in the same places as between the clients
 *
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {Map<string, Place>} places by the name of the node or client
 * @property {Place[]} nodes
 * @property {Place[]} cards
 * @property {Tier | null} tier
 * @property {(Box & DatacenterView)[]} columns the labels of the data centers
 * @property {number} padding around their nodes and cards
 * @property {number} ceiling where the arcs begin
 * @property {number} top where the nodes begin
 * @property {number} bottom where they end
 * @property {number} gap between two nodes
 * @property {"full" | "compact" | "slim" | "bar"} detail how much fits into a node
 * @property {"wide" | "narrow" | "tiny"} card how much fits into a card
 * @property {number} headHeight a card without its sentence and buttons
 * @property {number} reasonHeight the space for a card's sentence; 0: none
 * @property {number} buttonsHeight the space for its buttons; 0: none
 * @property {number} socketHeight
 * @property {number[][]} [socketShares] for each card, how much room each node's socket gets. On average, it's 1
 *
 * @typedef {[Point, Point, Point, Point]} Curve a cubic Bézier curve
 * @typedef {object} Route a path from one edge to another. It leaves and arrives vertically
 * @property {Point} from
 * @property {Curve[]} curves one after another. Messages stay on this part, and take equally long for each
 * @property {Point} to
 * @property {"arcs" | "lane"} band
 */
/** The straight ends of a path. A message is less than twice as high, so it never covers a node or a card. */
const STUB = 16;
/** The same in the short lane. */
const SHORT_STUB = 14;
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
/** A card without its sentence and buttons. Below a coordinator, it's lower. */
const CARD_HEAD = { wide: 96, narrow: 80, tiny: 72 };
const LOW_CARD_HEAD = { wide: 56, narrow: 62, tiny: 72 };
/** The heights of a card's other parts. A narrow card has two lines for its sentence. */
const REASON = { wide: 22, narrow: 32, tiny: 0 };
const BUTTONS = { wide: 50, narrow: 46, tiny: 0, stacked: 96 };
const SOCKET = { wide: 28, narrow: 22, tiny: 10 };
/** The height of a coordinator's card, and what the phases of Paxos add to that. */
const TIER = { wide: 64, narrow: 68, tiny: 36 };
export const PHASES_HEIGHT = 28;
/** How much more height the picture needs with a tier. */
const FOR_TIER = { plain: 84, paxos: 150 };
/** What the nodes and both bands of paths need. A card drops its sentence rather than leave them less. */
const ABOVE_CARDS = 220;

/**
 * Return how many pixels one unit of the drawing has.
 * @param {{ width: number, height: number }} size @param {number} letter the font size of the page
 * @param {boolean} hasButtons whether the cards have any @param {Plan["tier"]} [tier]
 */
export function scaleOf({ width, height }, letter, hasButtons, tier) {
  const scaleToFit = (/** @type {typeof USUAL} */ size, extraHeight = 0) =>
    Math.min(width / size.width, height / (size.height + extraHeight));
  const tierHeight = tier ? FOR_TIER[tier] : 0;
  const forLargeText = Math.min(letter / LARGE_LETTER, scaleToFit(ROOMY, tierHeight / 2));
  const preferred = Math.max(1, scaleToFit(USUAL), forLargeText);
  const largest = scaleToFit(hasButtons ? SMALLEST_WITH_BUTTONS : SMALLEST, tierHeight);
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
  const { ceiling = 0, tier } = plan;
  const isPhone = width < PHONE_WIDTH;
  const margin = isPhone ? 8 : 24;
  const innerWidth = width - 2 * margin;

  const cardCount = Math.max(1, clientIds.length);
  const cardGap = Math.min(plan.card?.gap ?? (isPhone ? 12 : 36), innerWidth / cardCount / 8);
  const cardWidth = Math.min(480, plan.card?.width ?? Infinity, (innerWidth - cardGap * (cardCount - 1)) / cardCount);
  const card = cardSizeFor(cardWidth);
  const bottomMargin = Math.min(margin, 16, height / 40);
  const { tierHeight, shortLane } = tierHeights(tier, card, height);
  const headHeight = tier ? LOW_CARD_HEAD[card] : CARD_HEAD[card];
  const buttonsHeight = buttonsHeightFor(actionCount, cardWidth, height, tier);
  // A coordinator's lane has more traffic than a client's, so its cards do without their sentences for longer.
  const tierReserve = 2.2 * (tierHeight + shortLane);
  const spareHeight = height - ceiling - bottomMargin - headHeight - buttonsHeight - ABOVE_CARDS - tierReserve;
  const reasonHeight = spareHeight >= REASON[card] ? REASON[card] : 0;
  const cardPadding = card === "wide" ? 14 : 8;
  const cardHeight = clientIds.length ? headHeight + reasonHeight + buttonsHeight + cardPadding : 0;
  const cardTop = height - bottomMargin - cardHeight;
  const cardShape = { y: cardTop, width: cardWidth, height: cardHeight, isClient: true };
  const cards = centeredRow(clientIds, cardShape, cardWidth + cardGap, width);

  const heightAbove = cardTop - shortLane - tierHeight - ceiling;
  const shares = defaultShares(tier, clientIds.length > 0);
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
    tier: tier ? { y: ceiling + heightAbove, height: tierHeight, cards: [], borders: null } : null,
    columns: [],
    padding: 0,
    ceiling,
    top,
    bottom: top + nodeHeight,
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
 * Return the heights of the coordinators' cards, and of the lane below them.
 * @param {Plan["tier"]} tier @param {Layout["card"]} card @param {number} stageHeight
 */
function tierHeights(tier, card, stageHeight) {
  if (!tier) return { tierHeight: 0, shortLane: 0 };
  const phasesHeight = tier === "paxos" && card !== "tiny" ? PHASES_HEIGHT : 0;
  return { tierHeight: TIER[card] + phasesHeight, shortLane: Math.round(clamp(stageHeight * 0.115, 48, 76)) };
}

/**
 * Return the height of a card's buttons. On a narrow card, three or more get two rows if the stage is high enough.
 * @param {number} count @param {number} cardWidth @param {number} stageHeight @param {Plan["tier"]} tier
 */
function buttonsHeightFor(count, cardWidth, stageHeight, tier) {
  if (!count) return 0;
  const card = cardSizeFor(cardWidth);
  const heightForTwoRows = tier && cardWidth >= 130 ? 640 : 520;
  const isStacked = card === "narrow" && count > 2 && stageHeight >= heightForTwoRows;
  return isStacked ? BUTTONS.stacked : BUTTONS[card];
}

/** Return how much of the height above all cards the arcs and the nodes get. @param {Plan["tier"]} tier @param {boolean} hasClients */
function defaultShares(tier, hasClients) {
  if (tier === "paxos") return { arcs: 0.14, nodes: 0.47 };
  if (!hasClients) return { arcs: 0.5, nodes: 0.46 };
  return { arcs: tier ? 0.19 : 0.24, nodes: 0.37 };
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

/** Return the middle of a box. @param {Box} box @returns {Point} */
export const center = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });

/** Return the distance from one of a card's sockets to the next. @param {Layout} layout @param {Place} card */
export function socketStep({ nodes, card: size }, { width }) {
  const stepMax = nodes.length > 3 ? 92 : 124;
  const padding = size === "wide" ? 32 : 8;
  return Math.min(stepMax, (width - padding) / nodes.length);
}

/**
 * Return the middle of the socket where a node's answers land on a card.
 * @param {Layout} layout @param {Place} card @param {number} index the node's
 */
export function socketX(layout, card, index) {
  const shares = layout.socketShares?.[card.index];
  const position = index + 0.5;
  // Each socket counts with the part of it that's left of the position.
  const stepsFromLeft = shares ? sum(shares.map((share, i) => share * clamp(position - i, 0, 1))) : position;
  return center(card).x + socketStep(layout, card) * (stepsFromLeft - layout.nodes.length / 2);
}

/** Return where the paths of a card end at a node. Each card of a row has its own port. @param {Place} node @param {Place} card @param {Place[]} row */
const portX = (node, card, row) => center(node).x + node.width * 0.5 * ((card.index + 0.5) / row.length - 0.5);

/**
 * Return the path between two nodes, or a node and a client; null: one of them is gone, or both are clients.
 * @param {Layout} layout @param {string} source @param {string} target
 * @param {number} [aside] how far to move it, so that both directions of a link can be drawn
 * @returns {Route | null}
 */
export function routeOf(layout, source, target, aside = 0) {
  const from = layout.places.get(source);
  const to = layout.places.get(target);
  if (!from || !to || (from.isClient && to.isClient)) return null;
  if (!from.isClient && !to.isClient) return arc(layout, from, to, from.index < to.index ? aside : -aside);
  const [card, node] = from.isClient ? [from, to] : [to, from];
  const shift = from.isClient ? -aside : aside;
  const port = portX(node, card, layout.cards) + shift;
  const down = layout.tier
    ? throughTier(layout, port, gapFor(layout, layout.tier, card) + shift, center(card).x + shift)
    : lane(layout, port, socketX(layout, card, node.index) + shift);
  return from.isClient ? reversed(down) : down;
}

/**
 * Return the path between a coordinator's card and a node or a client; null: that one is gone.
 * @param {Layout} layout @param {number} index the card's @param {string} other @param {boolean} isSource whether it
 *   starts at the card
 */
export function routeOfCoordinator(layout, index, other, isSource) {
  const card = layout.tier?.cards[index];
  const end = layout.places.get(other);
  if (!layout.tier || !card || !end) return null;
  if (!end.isClient) {
    const fromNode = lane(layout, portX(end, card, layout.tier.cards), socketX(layout, card, end.index));
    return isSource ? reversed(fromNode) : fromNode;
  }

  const cardX = center(card).x;
  const clientX = center(end).x;
  const startX = cardX + clamp(clientX - cardX, -card.width / 5, card.width / 5);
  const toClient = descent(startX, card.y + card.height, clientX, end.y - layout.socketHeight / 2, SHORT_STUB);
  return isSource ? toClient : reversed(toClient);
}

/** @param {Route} route @returns {Route} */
function reversed({ from, curves, to, band }) {
  return { from: to, curves: curves.toReversed().map(([p, q, r, s]) => [s, r, q, p]), to: from, band };
}

/** Return a path from one edge down to another, with straight ends. @returns {Route} */
function descent(x0 = 0, top = 0, x1 = 0, bottom = 0, stub = STUB) {
  return {
    from: { x: x0, y: top + 1 },
    curves: [bend(x0, top + stub, x1, bottom - stub)],
    to: { x: x1, y: bottom - 1 },
    band: "lane",
  };
}

/** Return a curve that leaves and arrives vertically. @returns {Curve} */
function bend(x0 = 0, y0 = 0, x1 = 0, y1 = 0) {
  const handle = (y1 - y0) * 0.4;
  return [
    { x: x0, y: y0 },
    { x: x0, y: y0 + handle },
    { x: x1, y: y1 - handle },
    { x: x1, y: y1 },
  ];
}

/** Return a path down the lane. @param {Layout} layout @param {number} x0 @param {number} x1 */
export function lane({ bottom, tier, cards, socketHeight, height }, x0, x1) {
  return descent(x0, bottom, x1, (tier?.y ?? cards[0]?.y ?? height) - socketHeight / 2);
}

/**
 * Return a path down both lanes, which passes the coordinators' cards at `x1`.
 * @param {Layout} layout @param {number} x0 @param {number} x1 @param {number} x2 @returns {Route}
 */
function throughTier(layout, x0, x1, x2) {
  const { tier, cards, socketHeight, height } = layout;
  const upper = lane(layout, x0, x1);
  const tierBottom = Number(tier?.y) + Number(tier?.height);
  const lower = descent(x1, tierBottom, x2, (cards[0]?.y ?? height) - socketHeight / 2, SHORT_STUB);
  const between = bend(x1, pointAt(upper, 1).y, x1, pointAt(lower, 0).y);
  return { ...upper, curves: [...upper.curves, between, ...lower.curves], to: lower.to };
}

/**
 * Return where a client's path passes the coordinators' cards: the nearest place in a gap between them.
 * @param {Layout} layout @param {Tier} tier @param {Place} card the client's
 */
function gapFor({ width }, { cards }, card) {
  const { x } = center(card);
  const lefts = [0, ...cards.map((coordinator) => coordinator.x + coordinator.width)];
  const candidates = lefts.map((left, i) => {
    const right = cards[i]?.x ?? width;
    // Leave room for a label if there is some.
    const margin = Math.min(60, (right - left) / 2);
    return clamp(x, left + margin, right - margin);
  });
  // In a tie, the outer one is on the client's side of a cut.
  const cost = (/** @type {number} */ candidate) =>
    Math.abs(candidate - x) + (Math.abs(candidate - width / 2) < 20 ? 40 : 0);
  return candidates.reduce((best, candidate) => (cost(candidate) < cost(best) ? candidate : best));
}

/**
 * Return an arc above the nodes. Longer ones are higher, and end farther out, so that they nest.
 * @param {Layout} layout @param {Place} a @param {Place} b @param {number} aside @returns {Route}
 */
function arc({ ceiling, top, nodes }, a, b, aside) {
  // From 0 for neighbors to 1 for the outermost nodes.
  const span = Math.max(0, Math.abs(b.index - a.index) - 1) / Math.max(1, nodes.length - 2);
  // An arc from a node to itself is a small loop.
  const direction = a === b ? 0.4 : Math.sign(b.index - a.index);
  const heightShare = a === b ? 0.15 : 0.3 + 0.7 * span;

  const inward = direction * (a.width * 0.3 * (1 - span) + aside);
  const x0 = center(a).x + inward;
  const x1 = center(b).x - inward;
  const y = top - STUB;
  // A cubic curve rises three quarters of the way to its control points.
  const rise = ((top - ceiling - 2 * STUB - 4) * heightShare - aside) / 0.75;
  return {
    from: { x: x0, y: top - 1 },
    curves: [
      [
        { x: x0, y },
        { x: x0, y: y - rise },
        { x: x1, y: y - rise },
        { x: x1, y },
      ],
    ],
    to: { x: x1, y: top - 1 },
    band: "arcs",
  };
}

/**
 * Return a point of a curve's polar form (its blossom). With one parameter, that's the point on the curve.
 * @param {Curve} curve @param {number} a from 0 to 1 @returns {Point}
 */
function blossom([p, q, r, s], a, b = a, c = a) {
  const [u, v, w] = [1 - a, 1 - b, 1 - c];
  // The weights of the four control points.
  const first = u * v * w;
  const second = a * v * w + u * b * w + u * v * c;
  const third = a * b * w + a * v * c + u * b * c;
  const last = a * b * c;
  return {
    x: first * p.x + second * q.x + third * r.x + last * s.x,
    y: first * p.y + second * q.y + third * r.y + last * s.y,
  };
}

/** @param {Point} point */
export const xy = ({ x, y }) => `${Math.round(x * 100) / 100} ${Math.round(y * 100) / 100}`;

/** Return the point at a part of a route's curves. @param {Route} route @param {number} part from 0 to 1 */
export function pointAt({ curves }, part) {
  const index = Math.min(curves.length - 1, Math.floor(part * curves.length));
  return blossom(/** @type {Curve} */ (curves[index]), part * curves.length - index);
}

/** Return the ends of equal steps along a route's curves, including the start. @param {Route} route @param {number} steps */
export const pointsAlong = (route, steps) => Array.from({ length: steps + 1 }, (_, i) => pointAt(route, i / steps));

/** Return the SVG path of a route, up to a part of its curves. @param {Route} route @param {number} [part] */
export function pathOf(route, part = 1) {
  const curves = route.curves.slice(0, Math.floor(part * route.curves.length) + 1).map((curve, i) => {
    const end = Math.min(1, part * route.curves.length - i);
    // These are the control points of the curve's piece from 0 to `end`.
    const controls = [blossom(curve, end, 0, 0), blossom(curve, end, end, 0), blossom(curve, end)];
    return `C${controls.map(xy).join(" ")}`;
  });
  return `M${xy(route.from)}L${xy(pointAt(route, 0))}${curves.join("")}${part < 1 ? "" : `L${xy(route.to)}`}`;
}

/** Return the SVG commands that continue an outline along a route. @param {Route} route @param {boolean} [isUpward] */
export function along(route, isUpward = false) {
  const { curves } = isUpward ? reversed(route) : route;
  return curves.map(([start, ...rest]) => `V${start.y}C${rest.map(xy).join(" ")}`).join("");
}

/**
 * Return the SVG commands that begin a clockwise outline with its top edge and both corners.
 * @param {number} left @param {number} right @param {number} top @param {number} radius
 */
export const roundedTop = (left, right, top, radius) =>
  `M${left} ${top + radius}q0 ${-radius} ${radius} ${-radius}H${right - radius}q${radius} 0 ${radius} ${radius}`;

/**
 * Return the SVG commands that continue a clockwise outline down its right side, and along its bottom edge.
 * @param {number} left @param {number} bottom @param {number} radius
 */
export const roundedBottom = (left, bottom, radius) =>
  `V${bottom - radius}q0 ${radius} ${-radius} ${radius}H${left + radius}q${-radius} 0 ${-radius} ${-radius}`;

/** Return the SVG path of the arrowhead at a route's end. @param {Route} route @param {Layout} layout */
export function arrowhead(route, { detail }) {
  const { to } = route;
  const half = detail === "bar" ? 2.5 : 5;
  return `M${xy(to)}l${-half} ${Math.sign(pointAt(route, 1).y - to.y) * half * 1.8}h${2 * half}z`;
}

/**
 * Return the lines between the sides of a partition. Each runs between two nodes. If every client is on a side, it goes
 * on through the lane and between the cards. Data centers keep their order, so a side can be in several pieces. Then
 * the lines leave the arcs open, which connect those.
 * @param {Layout} layout @param {PartitionSide[]} sides @returns {{ x: number, y: number, lane: Route | null }[]} y: its top
 */
export function cutsOf(layout, sides) {
  const sideOf = (/** @type {Place} */ { id }) =>
    sides.findIndex(({ nodes, clients }) => nodes.includes(id) || clients.includes(id));
  const nodeSides = layout.nodes.map(sideOf);
  const cardSides = layout.cards.map(sideOf);
  // A client without a side has -1, so its row isn't in order.
  const isInOrder = (/** @type {number[]} */ row) => row.every((side, i) => side >= (row[i - 1] ?? 0));
  const crossesLane = cardSides.length > 0 && isInOrder(nodeSides) && isInOrder(cardSides);
  const y = isInOrder(nodeSides) ? layout.ceiling + 3 : layout.top - STUB;

  return nodeSides.flatMap((side, i) => {
    if (i === 0 || side === nodeSides[i - 1]) return [];
    const x = middleOfGap(layout, layout.nodes, i);
    const cardsOnLeft = cardSides.filter((other) => other < side).length;
    return { x, y, lane: crossesLane ? cutThroughLane(layout, x, side, cardsOnLeft) : null };
  });
}

/** Return the middle of the gap before a place in a row. @param {Layout} layout @param {Place[]} row @param {number} index */
function middleOfGap({ width }, row, index) {
  const previous = row[index - 1];
  const left = previous ? previous.x + previous.width : 0;
  const right = row[index]?.x ?? width;
  return (left + right) / 2;
}

/**
 * Return the path of a cut from a gap between the nodes to one between the cards.
 * @param {Layout} layout @param {number} x where it starts @param {number} side the one on its right
 * @param {number} cardsOnLeft
 */
function cutThroughLane(layout, x, side, cardsOnLeft) {
  let endX = middleOfGap(layout, layout.cards, cardsOnLeft);
  // Between data centers, the line only bends if a card is in its way.
  if (layout.columns.length) {
    const left = layout.cards[cardsOnLeft - 1];
    const right = layout.cards[cardsOnLeft];
    const clearance = 2 * layout.padding;
    endX = clamp(x, left ? left.x + left.width + clearance : 0, right ? right.x - clearance : layout.width);
  }
  if (!layout.tier) return lane(layout, x, endX);
  return throughTier(layout, x, layout.tier.borders?.[side - 1] ?? endX, endX);
}

/**
 * Return how far a message gets on a link that's cut: to the first line that it meets, or else halfway.
 * @param {Layout} layout @param {PartitionSide[]} sides @param {Route} route
 */
export function cutAt(layout, sides, route) {
  const crossings = cutsOf(layout, sides).flatMap(({ x, lane: line }) => {
    if (route.band === "lane" && !line) return [];
    const corners = line ? pointsAlong(line, 192) : [];
    const isLeft = (/** @type {number} */ part) => {
      const point = pointAt(route, part);
      return point.x < (corners.findLast(({ y }) => y <= point.y)?.x ?? x);
    };
    for (let part = 0; part <= 1; part += 1 / 128) if (isLeft(part) !== isLeft(0)) return [part];
    return [];
  });
  return crossings.length ? Math.min(...crossings) : 0.5;
}

/** Return true if two boxes overlap. @param {Box} a @param {Box} b */
export function overlaps(a, b) {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}

/** @param {Point} a @param {Point} b */
export function distance(a, b) {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

/** Return true if two line segments cross. @param {Point} a @param {Point} b @param {Point} c @param {Point} d */
export function cross(a, b, c, d) {
  // The sign of the cross product tells on which side of the line through p and q the point r is.
  const isRightOf = (/** @type {Point} */ p, /** @type {Point} */ q, /** @type {Point} */ r) =>
    (q.x - p.x) * (r.y - p.y) - (q.y - p.y) * (r.x - p.x) > 0;
  return isRightOf(a, b, c) !== isRightOf(a, b, d) && isRightOf(c, d, a) !== isRightOf(c, d, b);
}

/** @param {number[]} numbers */
export const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

/** @param {number} value @param {number} low @param {number} high */
export function clamp(value, low, high) {
  return Math.max(low, Math.min(high, value));
}
