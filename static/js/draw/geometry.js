/**
 * The layout of the stage, and the paths on it. Pure.
 *
 * There are four bands. From the top: the arcs between nodes, the row of nodes, the lane between nodes and clients, and
 * the clients' cards. Paths stay in the first and third, so they can't touch a third node or card. If nodes handle the
 * clients' operations, the lane ends at a tier of coordinators' cards, and a second, short lane leads on to the clients.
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
  const fits = (/** @type {typeof USUAL} */ size, more = 0) =>
    Math.min(width / size.width, height / (size.height + more));
  const more = tier ? FOR_TIER[tier] : 0;
  return (
    Math.min(
      fits(hasButtons ? SMALLEST_WITH_BUTTONS : SMALLEST, more),
      Math.max(1, fits(USUAL), Math.min(letter / LARGE_LETTER, fits(ROOMY, more / 2))),
    ) || 1
  );
}

/**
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
  const margin = width < 560 ? 8 : 24;
  const inner = width - 2 * margin;
  const count = Math.max(1, clientIds.length);
  const cardGap = Math.min(plan.card?.gap ?? (width < 560 ? 12 : 36), inner / count / 8);
  const cardWidth = Math.min(480, plan.card?.width ?? Infinity, (inner - cardGap * (count - 1)) / count);
  const card = cardWidth >= 290 ? "wide" : cardWidth >= 100 ? "narrow" : "tiny";
  const isStacked = card === "narrow" && actionCount > 2 && height >= (tier && cardWidth >= 130 ? 640 : 520);
  const buttonsHeight = !actionCount || card === "tiny" ? 0 : isStacked ? 96 : card === "wide" ? 50 : 46;
  const foot = Math.min(margin, 16, height / 40);
  const tierHeight = tier ? TIER[card] + (tier === "paxos" && card !== "tiny" ? PHASES_HEIGHT : 0) : 0;
  const shortLane = tier ? Math.round(clamp(height * 0.115, 48, 76)) : 0;
  const headHeight = (tier ? LOW_CARD_HEAD : CARD_HEAD)[card];
  // A coordinator's lane has more traffic than a client's, so its cards do without their sentences for longer.
  const spare =
    height - ceiling - foot - headHeight - buttonsHeight - ABOVE_CARDS - (tier ? 2.2 * (tierHeight + shortLane) : 0);
  const reasonHeight = card === "wide" && spare >= 22 ? 22 : card === "narrow" && spare >= 32 ? 32 : 0;
  const cardHeight = clientIds.length && headHeight + reasonHeight + buttonsHeight + (card === "wide" ? 14 : 8);
  const cardTop = height - foot - cardHeight;
  const above = cardTop - shortLane - tierHeight - ceiling;
  const [arcShare, nodeShare] = tier === "paxos" ? [0.14, 0.47] : cardHeight ? [tier ? 0.19 : 0.24, 0.37] : [0.5, 0.46];
  const top = ceiling + Math.round(clamp(above * (plan.arcShare ?? arcShare), 46, 130));
  const nodeHeight = Math.round(clamp(above * (plan.nodeShare ?? nodeShare), 68, 200));
  const pitch = Math.min(300, inner / nodeIds.length);
  const nodeWidth = plan.node?.width ?? Math.min(210, pitch - clamp(pitch * (pitch < 100 ? 0.12 : 0.18), 1.5, 36));
  /** @param {string[]} ids @param {number} step @param {Omit<Place, "id" | "x" | "index">} shape @returns {Place[]} */
  const row = (ids, step, shape) =>
    ids.map((id, index) => ({
      ...shape,
      id,
      index,
      x: (width - shape.width) / 2 + step * (index - (ids.length - 1) / 2),
    }));
  const nodes = row(nodeIds, pitch, { y: top, width: nodeWidth, height: nodeHeight, isClient: false });
  const cards = row(clientIds, cardWidth + cardGap, {
    y: cardTop,
    width: cardWidth,
    height: cardHeight,
    isClient: true,
  });
  // A compact node has its name next to its switch.
  const compact = nodeIds.some(({ length }) => length > 2) ? 70 : 58;
  return {
    width,
    height,
    places: new Map([...nodes, ...cards].map((place) => [place.id, place])),
    nodes,
    cards,
    tier: tier ? { y: ceiling + above, height: tierHeight, cards: [], borders: null } : null,
    columns: [],
    padding: 0,
    ceiling,
    top,
    bottom: top + nodeHeight,
    gap: plan.node?.gap ?? pitch - nodeWidth,
    detail: nodeWidth >= 96 ? "full" : nodeWidth >= compact ? "compact" : nodeWidth >= 26 ? "slim" : "bar",
    card,
    headHeight,
    reasonHeight,
    buttonsHeight,
    socketHeight: card === "wide" ? 28 : card === "narrow" ? 22 : 10,
  };
}

/** Return the middle of a box. @param {Box} box @returns {Point} */
export const center = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });

/** Return the distance from one of a card's sockets to the next. @param {Layout} layout @param {Place} card */
export function socketStep({ nodes, card: size }, { width }) {
  return Math.min(nodes.length > 3 ? 92 : 124, (width - (size === "wide" ? 32 : 8)) / nodes.length);
}

/**
 * Return the middle of the socket where a node's answers land on a card.
 * @param {Layout} layout @param {Place} card @param {number} index the node's
 */
export function socketX(layout, card, index) {
  const shares = layout.socketShares?.[card.index];
  const left = shares?.reduce((sum, share, i) => sum + share * clamp(index + 0.5 - i, 0, 1), 0) ?? index + 0.5;
  return center(card).x + socketStep(layout, card) * (left - layout.nodes.length / 2);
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
  const [a, b] = [layout.places.get(source), layout.places.get(target)];
  if (!a || !b || (a.isClient && b.isClient)) return null;
  if (!a.isClient && !b.isClient) return arc(layout, a, b, a.index < b.index ? aside : -aside);
  const [card, node] = a.isClient ? [a, b] : [b, a];
  const shift = a.isClient ? -aside : aside;
  const port = portX(node, card, layout.cards) + shift;
  const down = layout.tier
    ? throughTier(layout, port, gapFor(layout, layout.tier, card) + shift, center(card).x + shift)
    : lane(layout, port, socketX(layout, card, node.index) + shift);
  return a.isClient ? reversed(down) : down;
}

/**
 * Return the path between a coordinator's card and a node or a client; null: that one is gone.
 * @param {Layout} layout @param {number} index the card's @param {string} other @param {boolean} isSource whether it
 *   starts at the card
 */
export function routeOfCoordinator(layout, index, other, isSource) {
  const [card, end] = [layout.tier?.cards[index], layout.places.get(other)];
  if (!layout.tier || !card || !end) return null;
  const [{ x }, to] = [center(card), center(end).x];
  const down = end.isClient
    ? descent(
        x + clamp(to - x, -card.width / 5, card.width / 5),
        card.y + card.height,
        to,
        end.y - layout.socketHeight / 2,
        14,
      )
    : lane(layout, portX(end, card, layout.tier.cards), socketX(layout, card, end.index));
  return isSource === end.isClient ? down : reversed(down);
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
  const by = (y1 - y0) * 0.4;
  return [
    { x: x0, y: y0 },
    { x: x0, y: y0 + by },
    { x: x1, y: y1 - by },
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
  const lower = descent(x1, Number(tier?.y) + Number(tier?.height), x2, (cards[0]?.y ?? height) - socketHeight / 2, 14);
  const between = bend(x1, pointAt(upper, 1).y, x1, pointAt(lower, 0).y);
  return { ...upper, curves: [...upper.curves, between, ...lower.curves], to: lower.to };
}

/**
 * Return where a client's path passes the coordinators' cards: the nearest place in a gap between them.
 * @param {Layout} layout @param {Tier} tier @param {Place} card the client's
 */
function gapFor({ width }, { cards }, card) {
  const { x } = center(card);
  const lefts = [0, ...cards.map((one) => one.x + one.width)];
  const places = lefts.map((left, i) => {
    const right = cards[i]?.x ?? width;
    // Leave room for a label if there is some.
    const margin = Math.min(60, (right - left) / 2);
    return clamp(x, left + margin, right - margin);
  });
  // In a tie, the outer one is on the client's side of a cut.
  const cost = (/** @type {number} */ place) => Math.abs(place - x) + (Math.abs(place - width / 2) < 20 ? 40 : 0);
  return places.reduce((best, place) => (cost(place) < cost(best) ? place : best));
}

/**
 * Return an arc above the nodes. Longer ones are higher, and end farther out, so that they nest.
 * @param {Layout} layout @param {Place} a @param {Place} b @param {number} aside @returns {Route}
 */
function arc({ ceiling, top, nodes }, a, b, aside) {
  const reach = Math.max(0, Math.abs(b.index - a.index) - 1) / Math.max(1, nodes.length - 2);
  const inward = (Math.sign(b.index - a.index) || 0.4) * (a.width * 0.3 * (1 - reach) + aside);
  const [x0, x1, y] = [center(a).x + inward, center(b).x - inward, top - STUB];
  // A cubic curve rises three quarters of the way to its control points.
  const rise = ((top - ceiling - 2 * STUB - 4) * (a === b ? 0.15 : 0.3 + 0.7 * reach) - aside) / 0.75;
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
  const [first, second, third] = [u * v * w, a * v * w + u * b * w + u * v * c, a * b * w + a * v * c + u * b * c];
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

/** Return the SVG path of a route, up to a part of its curves. @param {Route} route @param {number} [part] */
export function pathOf(route, part = 1) {
  const curves = route.curves.slice(0, Math.floor(part * route.curves.length) + 1).map((curve, i) => {
    const own = Math.min(1, part * route.curves.length - i);
    return `C${[blossom(curve, own, 0, 0), blossom(curve, own, own, 0), blossom(curve, own)].map(xy).join(" ")}`;
  });
  return `M${xy(route.from)}L${xy(pointAt(route, 0))}${curves.join("")}${part < 1 ? "" : `L${xy(route.to)}`}`;
}

/** Return the SVG commands that continue an outline along a route. @param {Route} route @param {boolean} [isUpward] */
export function along(route, isUpward = false) {
  const { curves } = isUpward ? reversed(route) : route;
  return curves.map(([start, ...rest]) => `V${start.y}C${rest.map(xy).join(" ")}`).join("");
}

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
  const [nodes = [], cards = []] = [layout.nodes, layout.cards].map((row) =>
    row.map(({ id }) => sides.findIndex((side) => side.nodes.includes(id) || side.clients.includes(id))),
  );
  const isSorted = (/** @type {number[]} */ row) => row.every((side, i) => side >= (row[i - 1] ?? 0));
  const hasLane = cards.length > 0 && isSorted(nodes) && isSorted(cards);
  /** @param {Place[]} row @param {number} index */
  const before = (row, index) => {
    const left = row[index - 1];
    return ((left ? left.x + left.width : 0) + (row[index]?.x ?? layout.width)) / 2;
  };
  return nodes.flatMap((side, i) => {
    if (!i || side === nodes[i - 1]) return [];
    const x = before(layout.nodes, i);
    const index = cards.filter((other) => other < side).length;
    const [left, right] = [layout.cards[index - 1], layout.cards[index]];
    // Between data centers, the line only bends if a card is in its way.
    const room = 2 * layout.padding;
    const end = room
      ? clamp(x, left ? left.x + left.width + room : 0, right ? right.x - room : layout.width)
      : before(layout.cards, index);
    const border = layout.tier?.borders?.[side - 1] ?? end;
    return {
      x,
      y: isSorted(nodes) ? layout.ceiling + 3 : layout.top - STUB,
      lane: !hasLane ? null : layout.tier ? throughTier(layout, x, border, end) : lane(layout, x, end),
    };
  });
}

/**
 * Return how far a message gets on a link that's cut: to the first line that it meets, or else halfway.
 * @param {Layout} layout @param {PartitionSide[]} sides @param {Route} route
 */
export function cutAt(layout, sides, route) {
  const meets = cutsOf(layout, sides).flatMap(({ x, lane: line }) => {
    if (route.band === "lane" && !line) return [];
    const corners = line ? Array.from({ length: 193 }, (_, i) => pointAt(line, i / 192)) : [];
    const isLeft = (/** @type {number} */ part) => {
      const point = pointAt(route, part);
      return point.x < (corners.findLast(({ y }) => y <= point.y)?.x ?? x);
    };
    for (let part = 0; part <= 1; part += 1 / 128) if (isLeft(part) !== isLeft(0)) return [part];
    return [];
  });
  return meets.length ? Math.min(...meets) : 0.5;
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
  const side = (/** @type {Point} */ p, /** @type {Point} */ q, /** @type {Point} */ r) =>
    (q.x - p.x) * (r.y - p.y) - (q.y - p.y) * (r.x - p.x);
  return side(a, b, c) > 0 !== side(a, b, d) > 0 && side(c, d, a) > 0 !== side(c, d, b) > 0;
}

/** @param {number} value @param {number} low @param {number} high */
export function clamp(value, low, high) {
  return Math.max(low, Math.min(high, value));
}
