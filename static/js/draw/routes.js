/**
 * The paths on the stage. Pure.
 *
 * Nodes talk to each other in arches above their row, and to clients in the lane below it. So a path never touches a
 * third node or card. A port is where a path ends at a node.
 *
 * @import { PartitionSide, Picture } from "../model/picture_types.js"
 * @import { Curve, Point } from "./geometry.js"
 * @import { Layout, Place } from "./layout.js"
 *
 * @typedef {object} Route a path from one edge to another. At the row, it leaves and arrives vertically
 * @property {Point} from
 * @property {Curve[]} curves one after another. Messages stay on this part
 * @property {number[]} shares how much of a message's time each curve takes. They add up to 1
 * @property {Point} to
 * @property {"arches" | "lane"} band
 */
import { blossom, center, clamp, distance, sum, xy } from "./geometry.js";
import { bandOf, socketX } from "./layout.js";

/** The length of a path's straight ends. A bead is less than twice as high, so it never covers a node or a card. */
const STUB = 9;
/** A line keeps this far from the middle of a small disc, so that it doesn't touch its number. */
const NUMBER_RADIUS = 11;
/** The room above the highest arch, for half of a message's label. */
const HEADROOM = 13;
/** The height of the highest arch at most, and that of the lowest as a part of it, with one arch for two nodes or two. */
const ARCH = { heightMax: 130, lowest: [0.42, 0.25] };
/** With less room than this above the nodes, arches would be too close to tell apart, so they merge. */
const NESTING_MIN = 36;
/** The distance between a node's ports for arches, and that between the outermost ones at most, as parts of its width. */
const PORTS = { pitch: 0.2, spreadMax: 0.6 };

/**
 * Return the path between two nodes, or a node and a client.
 * @param {{ layout: Layout, picture: Pick<Picture, "coordinators"> }} drawing
 * @param {string} source @param {string} target
 * @param {number} [aside] how far to move it, so that both directions of a link can be drawn
 * @returns {Route | null} null: one of them is gone, both are clients, or a node talks to itself
 */
export function routeOf({ layout, picture }, source, target, aside = 0) {
  const from = layout.places.get(source);
  const to = layout.places.get(target);
  if (!from || !to || from === to || (from.isClient && to.isClient)) return null;
  if (layout.circle) return chord(layout.circle.middle, from, to);
  if (!from.isClient && !to.isClient) return arch(layout, from, to, from.index < to.index ? aside : -aside);

  const [card, node] = from.isClient ? [from, to] : [to, from];
  const shift = from.isClient ? -aside : aside;
  const down = lane(layout, portX(layout, node, card) + shift, socketX(layout, card, node.index) + shift);
  // Only the straight end depends on the foot, so a message doesn't jump when one appears.
  const hasFoot = picture.coordinators?.some((coordinator) => coordinator.node === node.id);
  if (!hasFoot) down.from.y = node.y + node.height + 1;
  return from.isClient ? reversed(down) : down;
}

/** Return where the path of a card ends at a node. @param {Layout} layout @param {Place} node @param {Place} card */
function portX(layout, node, card) {
  const { x } = center(node);
  // A card's only path is as straight as possible. Otherwise, each card has its own port.
  const reach = node.width * 0.4;
  if (layout.footHeight) return clamp(socketX(layout, card, node.index), x - reach, x + reach);
  return x + node.width * 0.5 * ((card.index + 0.5) / layout.cards.length - 0.5);
}

/** @param {Curve} curve @returns {Curve} */
const backward = ([p, q, r, s]) => [s, r, q, p];

/** @param {Route} route @returns {Route} */
export function reversed({ from, curves, shares, to, band }) {
  return { from: to, curves: curves.toReversed().map(backward), shares: shares.toReversed(), to: from, band };
}

/**
 * Return a path down the lane, which starts below the feet.
 * @param {Layout} layout @param {number} x0 at the top @param {number} x1 at the bottom @returns {Route}
 */
export function lane(layout, x0, x1) {
  const { top, bottom } = bandOf("lane", layout);
  const start = { x: x0, y: top + STUB };
  const end = { x: x1, y: Math.max(start.y + 1, bottom - STUB) };
  // A shallow path needs longer handles for round corners.
  const drop = end.y - start.y;
  const handle = clamp(drop * 0.35 + Math.abs(x1 - x0) * 0.05, drop * 0.45, drop * 0.9);
  return {
    from: { x: x0, y: top + 1 },
    curves: [[start, { x: x0, y: start.y + handle }, { x: x1, y: end.y - handle }, end]],
    shares: [1],
    to: { x: x1, y: bottom - 1 },
    band: "lane",
  };
}

/**
 * Return an arch with a flat top. Longer ones are higher, and end farther out, so that they nest.
 * @param {Layout} layout @param {Place} a @param {Place} b @param {number} aside @returns {Route}
 */
function arch(layout, a, b, aside) {
  const { ceiling, top, nodes, density } = layout;
  const room = top - ceiling;
  const isMerged = density === "least" || room < NESTING_MIN || nodes.length < 3;
  const ways = layout.hasTwoWayArches ? 2 : 1;
  const level = ways * (Math.abs(b.index - a.index) - 1) + (b.index < a.index ? ways - 1 : 0);
  const topLevel = ways * (nodes.length - 1) - 1;
  // From 0 for neighbors to 1 for the outermost nodes.
  const span = isMerged ? 1 : level / topLevel;
  const highest = Math.min(ARCH.heightMax, room - Math.min(HEADROOM, room / 3));
  const lowest = Math.max(STUB + 4, highest * ARCH.lowest[ways - 1]);
  const height = lowest + (highest - lowest) * span - aside;

  const direction = Math.sign(b.index - a.index);
  // Few arches need few ports, so these stay near the middle. That leaves the shortest arch room for a label.
  const spread = isMerged ? 0 : Math.min(PORTS.spreadMax, (PORTS.pitch * topLevel) / ways);
  const inward = direction * (a.width * spread * (0.5 - span) + aside);
  return bow(layout, "arches", center(a).x + inward, center(b).x - inward, height);
}

/**
 * Return a path that leaves the row, runs along it, and returns to it.
 * @param {Layout} layout @param {Route["band"]} band @param {number} x0 @param {number} x1
 * @param {number} depth its distance from the row @returns {Route}
 */
export function bow(layout, band, x0, x1, depth) {
  const [edge, outward] = band === "arches" ? [layout.top, -1] : [layout.bottom, 1];
  const y = edge + outward * STUB;
  const crest = edge + outward * Math.max(STUB + 1, depth);
  const direction = Math.sign(x1 - x0);
  const cornerWidth = Math.min(Math.abs(x1 - x0) * 0.49, Math.abs(edge - crest) * 1.3);
  const rise = corner({ x: x0, y }, { x: x0 + direction * cornerWidth, y: crest });
  const fall = backward(corner({ x: x1, y }, { x: x1 - direction * cornerWidth, y: crest }));

  // With shares by length, a message keeps its speed.
  const cornerLength = Math.hypot(cornerWidth, y - crest) * 1.1;
  const lengths = [cornerLength, Math.abs(x1 - x0) - 2 * cornerWidth, cornerLength];
  return {
    from: { x: x0, y: edge + outward },
    curves: [rise, line(rise[3], fall[0]), fall],
    shares: lengths.map((length) => length / sum(lengths)),
    to: { x: x1, y: edge + outward },
    band,
  };
}

/**
 * Return a path across the circle of a rumor. It bends toward the middle, most between neighbors, and keeps to its
 * right, so that two nodes can call each other.
 * @param {Point} middle @param {Place} a @param {Place} b @returns {Route}
 */
function chord(middle, a, b) {
  const [p, q] = [a, b].map((place) => (place.isClient ? { x: center(place).x, y: place.y } : center(place)));
  const length = distance(p, q);
  const diameter = Math.min(a.width, b.width);
  const half = between(p, q, 0.5);
  const bend = between(half, middle, Math.min(0.9, (1.5 * diameter + 20 + 0.2 * length) / distance(half, middle)));
  const aside = Math.min(diameter / 2 / length, 0.15);
  const control = { x: bend.x - (q.y - p.y) * aside, y: bend.y + (q.x - p.x) * aside };
  /** @param {Place} place @param {Point} point @param {number} gap */
  const outside = (place, point, gap) =>
    between(
      point,
      control,
      ((place.isClient ? 0 : Math.max(diameter / 2, NUMBER_RADIUS)) + gap) / distance(point, control),
    );
  const [start, end] = [outside(a, p, STUB * Math.SQRT2), outside(b, q, STUB * Math.SQRT2)];
  return {
    from: outside(a, p, 1),
    curves: [[start, between(start, control, 2 / 3), between(end, control, 2 / 3), end]],
    shares: [1],
    to: outside(b, q, 1),
    band: "lane",
  };
}

/** Return a quarter of an ellipse, which starts vertically. @param {Point} start @param {Point} end @returns {Curve} */
function corner(start, end) {
  const tip = { x: start.x, y: end.y };
  return [start, between(start, tip, 0.55), between(end, tip, 0.55), end];
}

/** @param {Point} start @param {Point} end @returns {Curve} */
const line = (start, end) => [start, between(start, end, 1 / 3), between(start, end, 2 / 3), end];

/** @param {Point} a @param {Point} b @param {number} part from 0 at a to 1 at b */
const between = (a, b, part) => ({ x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part });

/** Return in which curve a part of a route ends, and how far into it. @param {Route} route @param {number} part from 0 to 1 */
function locate({ shares }, part) {
  let index = 0;
  let rest = part;
  for (; index < shares.length - 1 && rest > shares[index]; index++) rest -= shares[index];
  return { index, end: rest / shares[index] };
}

/** Return the point at a part of a route's curves. @param {Route} route @param {number} part from 0 to 1 */
export function pointAt(route, part) {
  const { index, end } = locate(route, part);
  return blossom(route.curves[index], end);
}

/** Return the ends of equal steps along a route's curves, including the start. @param {Route} route @param {number} steps */
export const pointsAlong = (route, steps) => Array.from({ length: steps + 1 }, (_, i) => pointAt(route, i / steps));

/** Return the SVG path of a route, up to a part of its curves. @param {Route} route @param {number} [part] */
export function pathOf(route, part = 1) {
  const last = locate(route, part);
  const curves = route.curves.slice(0, last.index + 1).map((curve, i) => {
    const end = i === last.index ? last.end : 1;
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
 * Return the SVG path of the arrowhead at a route's end. It has one meaning: that end gets what the line carries. So only
 * a message in flight has one, and a line that has delivered something.
 * @param {Route} route @param {Layout} layout
 */
export function arrowhead(route, { detail }, scale = 1) {
  const { to } = route;
  const stubStart = pointAt(route, 1);
  const half = (detail === "bar" ? 2.5 : 5) * scale;
  const base = between(to, stubStart, (half * 1.8) / (distance(to, stubStart) || 1));
  const side = { x: (to.y - base.y) / 1.8, y: (base.x - to.x) / 1.8 };
  const corners = [-1, 1].map((sign) => xy({ x: base.x + sign * side.x, y: base.y + sign * side.y }));
  return `M${xy(to)}L${corners.join("L")}z`;
}

/**
 * Return the lines between the sides of a partition. Each runs between two nodes. If every client is on a side, it goes
 * on through the lane and between the cards. Data centers keep their order, so a side can be in several pieces. Then
 * the lines leave the arches open, which connect those.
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
    return { x, y, lane: crossesLane ? cutThroughLane(layout, x, cardsOnLeft) : null };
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
 * @param {Layout} layout @param {number} x where it starts @param {number} cardsOnLeft
 */
function cutThroughLane(layout, x, cardsOnLeft) {
  let endX = middleOfGap(layout, layout.cards, cardsOnLeft);
  // Between data centers, the line only bends if a card is in its way.
  if (layout.columns.length) {
    const left = layout.cards[cardsOnLeft - 1];
    const right = layout.cards[cardsOnLeft];
    const clearance = 2 * layout.padding;
    endX = clamp(x, left ? left.x + left.width + clearance : 0, right ? right.x - clearance : layout.width);
  }
  if (!layout.isFolded) return lane(layout, x, endX);
  // It only bends below the lines of gossip.
  return lane({ ...layout, bottom: bandOf("lane", layout).bottom - STUB - 5 }, x, endX);
}

/**
 * Return how far a message gets on a link that's cut: to the first line that it meets, or else halfway.
 * @param {Layout} layout @param {PartitionSide[]} sides @param {Route} route
 */
export function cutAt(layout, sides, route) {
  const crossings = cutsOf(layout, sides).flatMap(({ x, lane: line }) => {
    if (route.band === "lane" && !line && !layout.isFolded) return [];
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
