/**
 * The layout of the stage, from its size and the numbers of nodes and clients. Pure.
 *
 * @typedef {{ x: number, y: number }} Point
 *
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {boolean} narrow clients are below the ring, not next to it
 * @property {Point} center
 * @property {number} ring its radius
 * @property {number} node radius of a node
 * @property {"full" | "compact" | "dots" | "small"} detail how much fits into a node; small: a thumbnail
 * @property {number} client half the side of a client
 * @property {boolean} named whether the nodes' names and versions fit
 * @property {"below" | "beside" | "mark" | "none"} meter where a client's progress is; mark: only its outcome
 * @property {number} dot the radius of a message
 * @property {Point[]} nodes by position
 * @property {Point[]} clients by place
 */
const NARROW = 620;
/** If the page's text is at least this large, and the stage larger than ROOMY, draw everything larger. */
const LARGE_LETTER = 18;
const ROOMY = { width: 760, height: 400 };
/** On a lower stage, clients show only a mark for their outcome. */
const LOW = 380;
/**
 * Space for the label below a node. LETTERS says how far its center is below the node, and how far its text extends
 * from there.
 */
const LABEL = 22;
const LETTERS = { below: 12, x: 26, y: 8 };
/** Space for the progress below a client. */
const METER = 62;
/** Space for a name outside the ring, and the shortest distance between two names. */
const NAME = 14;
const NAMES_APART = 18;
/** From radius FULL on, a node has room for a value and a label. From COMPACT on, for a name and a version. */
const FULL = 25;
const COMPACT = 13;
/** Half the side of a client in tight layouts. */
const SMALL_CLIENT = 16;

/**
 * @param {number} width
 * @param {number} height
 * @param {number} nodeCount
 * @param {number} clientCount
 * @param {boolean} [small] a thumbnail
 * @returns {Layout}
 */
export function layOut(width, height, nodeCount, clientCount, small = false) {
  if (small) return thumbnail(width, height, nodeCount, clientCount);
  const narrow = width < NARROW;
  const base = narrow ? clamp(width * 0.093, 26, 36) : clamp(Math.min(width, height) * 0.085, 40, 56);
  const squat = narrow && isSquat(width, height, clientCount);
  const row = narrow && !squat ? rowsBelow(width, height, clientCount) : null;
  const free = height - (row ? row.space : squat ? -6 : 8);
  // Three or five nodes leave the bottom of the ring empty, so it can be larger.
  const stretch = squat && (nodeCount === 3 || nodeCount === 5) ? 1.08 : 1;
  const found = ringIn(
    width / 2 - (squat ? 2 * SMALL_CLIENT + 14 : narrow ? 10 : 150),
    ((free - LABEL) / 2 - 10) * stretch,
    squat && nodeCount > 4 ? Math.min(base, 32) : base,
    nodeCount,
  );
  const { node } = found;
  const detail = node >= FULL ? "full" : node >= COMPACT ? "compact" : "dots";
  // The names of the smallest nodes are outside the ring, if they don't overlap there.
  const named = detail !== "dots" || chord(found.ring + node - 4, nodeCount) >= NAMES_APART;
  const names = detail === "dots" && named ? NAME : 0;
  const ring = found.ring - names;
  const center = { x: width / 2, y: 10 + node + ring + names };
  if (!narrow) center.y = Math.max(center.y, (height - LABEL) / 2);
  return {
    width,
    height,
    narrow,
    center,
    ring,
    node,
    detail,
    named,
    dot: clamp(node * 0.3, 5, narrow ? 8 : 10),
    nodes: Array.from({ length: nodeCount }, (_, position) => onRing(center, ring, position / nodeCount)),
    ...(row ??
      (squat
        ? clientsAtEdges(width, center, clientCount)
        : columnsBeside(width, height, center, ring, node, nodeCount, clientCount))),
  };
}

/**
 * Return how much to enlarge the stage to match the page's text size, as far as there's room.
 * @param {{ width: number, height: number }} size
 * @param {number} letter the font size of the page
 */
export function enlarged({ width, height }, letter) {
  return Math.max(1, Math.min(letter / LARGE_LETTER, width / ROOMY.width, height / ROOMY.height));
}

/**
 * @param {number} width
 * @param {number} height
 * @param {number} nodeCount
 * @param {number} clientCount
 * @returns {Layout}
 */
function thumbnail(width, height, nodeCount, clientCount) {
  const center = { x: width / 2, y: height / 2 };
  const base = Math.min(width, height) * 0.11;
  const client = clamp((height - 8) / (Math.ceil(clientCount / 2) || 1) / 2 - 2, 2, base * 0.75);
  const { ring, node } = ringIn(width / 2 - 3 * client - 4, height / 2 - 3, base, nodeCount, 0);
  const rows = Math.ceil(clientCount / 2);
  return {
    width,
    height,
    narrow: true,
    center,
    ring,
    node,
    detail: "small",
    named: false,
    client,
    meter: "none",
    dot: Math.max(2, node * 0.35),
    nodes: Array.from({ length: nodeCount }, (_, position) => onRing(center, ring, position / nodeCount)),
    clients: Array.from({ length: clientCount }, (_, place) => ({
      x: place % 2 === 0 ? client + 3 : width - client - 3,
      y: center.y + (Math.floor(place / 2) - (rows - 1) / 2) * (2 * client + 4),
    })),
  };
}

/**
 * Find the largest ring that fits into a box, with nodes that fit on it, if possible with their labels.
 * @param {number} acrossHalf
 * @param {number} downHalf
 * @param {number} base the largest radius of a node
 * @param {number} count
 * @param {number} [least] the smallest radius of the ring
 */
function ringIn(acrossHalf, downHalf, base, count, least = 60) {
  let node = base;
  let ring = least;
  // The sizes of the ring and its nodes depend on each other, so approximate them in a few rounds.
  for (let i = 0; i < 3; i++) {
    ring = Math.max(least, Math.min(acrossHalf, downHalf) - node);
    const apart = chord(ring, count);
    const labelled = (apart - LABEL - 4) / 2;
    node = Math.min(
      base,
      labelled >= FULL || least === 0
        ? Math.max(2, labelled, least === 0 ? apart * 0.4 : 0)
        : clamp((apart - 6) / 2, 5, FULL - 1),
    );
  }
  return { ring, node };
}

/**
 * Place clients in rows below the ring.
 * @param {number} width
 * @param {number} height
 * @param {number} count
 * @returns {{ space: number, client: number, meter: Layout["meter"], clients: Point[] }}
 */
function rowsBelow(width, height, count) {
  if (height >= LOW && count <= Math.floor(width / 118)) {
    const client = 20;
    const x = (/** @type {number} */ place) =>
      count === 2 ? (place === 0 ? 58 : width - 58) : ((place + 0.5) * width) / count;
    const clients = Array.from({ length: count }, (_, place) => ({ x: x(place), y: height - METER - client }));
    return { space: METER + 2 * client + 4, client, meter: "below", clients };
  }
  const client = count > 16 ? 13 : SMALL_CLIENT;
  const columns = Math.max(1, Math.min(count, Math.floor(width / (2 * client + 12))));
  const pitch = 2 * client + 22;
  const rows = Math.ceil(count / columns);
  const clients = Array.from({ length: count }, (_, place) => ({
    x: (((place % columns) + 0.5) * width) / columns,
    y: height - (rows - Math.floor(place / columns)) * pitch + client + 2,
  }));
  return { space: rows * pitch + 4, client, meter: "mark", clients };
}

/**
 * Return true if a narrow stage is so low that its few clients fit better at its sides than below the ring.
 * @param {number} width @param {number} height @param {number} count
 */
function isSquat(width, height, count) {
  return height < LOW && width > height * 1.25 && count <= 4;
}

/**
 * Place a few clients along both sides.
 * @param {number} width
 * @param {Point} center
 * @param {number} count
 * @returns {{ client: number, meter: Layout["meter"], clients: Point[] }}
 */
function clientsAtEdges(width, center, count) {
  const rows = Math.ceil(count / 2);
  const edge = SMALL_CLIENT + 10;
  const clients = Array.from({ length: count }, (_, place) => ({
    x: place % 2 === 0 ? edge : width - edge,
    y: center.y + (Math.floor(place / 2) - (rows - 1) / 2) * (2 * SMALL_CLIENT + 30),
  }));
  return { client: SMALL_CLIENT, meter: "mark", clients };
}

/**
 * Place clients alternately to the left and right of the ring.
 * @param {number} width
 * @param {number} height
 * @param {Point} center
 * @param {number} ring
 * @param {number} node
 * @param {number} nodeCount
 * @param {number} count
 * @returns {{ client: number, meter: Layout["meter"], clients: Point[] }}
 */
function columnsBeside(width, height, center, ring, node, nodeCount, count) {
  const rows = Math.ceil(count / 2);
  const pitch = Math.min(132, (height - 12) / Math.max(1, rows));
  const full = pitch >= 116;
  const client = full ? 26 : clamp(pitch / 2 - 4, 9, 22);
  const gap = onRing(center, Math.min(ring * 1.4, width / 2 - 120), gapBeside(nodeCount));
  gap.y = Math.min(gap.y, height - client - METER);
  const isFree = [0, 1].every((step) => {
    const { x, y } = onRing(center, ring, (Math.floor(nodeCount / 4) + step) / nodeCount);
    const isBesideLabel =
      Math.abs(x - gap.x) > client + LETTERS.x || Math.abs(y + node + LETTERS.below - gap.y) > client + LETTERS.y;
    return (
      isBesideLabel &&
      Math.hypot(Math.max(0, Math.abs(x - gap.x) - client), Math.max(0, Math.abs(y - gap.y) - client)) > node + 10
    );
  });
  // A single row can be close to a wide enough gap in the ring. A column needs more distance.
  const clear = Math.min(width / 2 + ring + node + client + 20, width - client - 76);
  const isInGap = rows < 2 && nodeCount > 1 && isFree && ring * 0.4 > client + 8;
  const x = isInGap ? gap.x : clear;
  const below = full ? METER : 0;
  // Farther away, place a single row halfway down to the gap. At a node's height, that node would hide the others.
  const level = rows < 2 && nodeCount > 1 ? (center.y + gap.y) / 2 : center.y - ((rows - 1) * pitch + below) / 2;
  const top = isInGap ? gap.y : clamp(level, client + 6, height - (rows - 1) * pitch - client - below);
  const clients = Array.from({ length: count }, (_, place) => ({
    x: place % 2 === 0 ? width - x : x,
    y: top + Math.floor(place / 2) * pitch,
  }));
  return { client, meter: full ? "below" : "beside", clients };
}

/**
 * Return the gap between two nodes that's nearest to the right, as a fraction of a full turn. Seen from there, no node
 * hides another.
 * @param {number} nodeCount
 */
function gapBeside(nodeCount) {
  return (Math.floor(nodeCount / 4) + 0.5) / nodeCount;
}

/** Return a point on a line. @param {Point} a @param {Point} b @param {number} part from 0 (a) to 1 (b) */
export function between(a, b, part) {
  return { x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part };
}

/**
 * Return the line between two circles, from edge to edge.
 * @param {Point} a @param {number} ra @param {Point} b @param {number} rb
 */
export function edgeToEdge(a, ra, b, rb) {
  const length = distance(a, b) || 1;
  return { from: between(a, b, ra / length), to: between(a, b, 1 - rb / length) };
}

/**
 * Return the point on a line segment that's nearest to another point.
 * @param {Point} point
 * @param {Point} a
 * @param {Point} b
 */
export function footOn(point, a, b) {
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  return between(a, b, clamp(((point.x - a.x) * dx + (point.y - a.y) * dy) / (dx * dx + dy * dy || 1), 0, 1));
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

/**
 * Return the convex hull of some points, in order (Andrew's monotone chain).
 * @param {Point[]} points @returns {Point[]}
 */
export function hull(points) {
  const sorted = [...points].sort((a, b) => a.x - b.x || a.y - b.y);
  if (sorted.length < 3) return sorted;
  const half = (/** @type {Point[]} */ along) => {
    /** @type {Point[]} */
    const chain = [];
    for (const point of along) {
      while (chain.length > 1) {
        const [b, a] = [/** @type {Point} */ (chain.at(-1)), /** @type {Point} */ (chain.at(-2))];
        if ((b.x - a.x) * (point.y - a.y) - (b.y - a.y) * (point.x - a.x) > 0) break;
        chain.pop();
      }
      chain.push(point);
    }
    return chain.slice(0, -1);
  };
  return [...half(sorted), ...half(sorted.reverse())];
}

/**
 * Return a path with round corners, at a distance around some points.
 * @param {Point[]} points their hull, in order
 * @param {number} away
 */
export function around(points, away) {
  const format = (/** @type {Point} */ { x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`;
  const [only] = points;
  if (!only) return "";
  const arc = `A${away} ${away} 0 0 1 `;
  if (points.length === 1) {
    const [a, b] = [
      { x: only.x - away, y: only.y },
      { x: only.x + away, y: only.y },
    ];
    return `M${format(a)}${arc}${format(b)}${arc}${format(a)}z`;
  }
  const edges = points.map((a, i) => {
    const b = /** @type {Point} */ (points[(i + 1) % points.length]);
    const length = distance(a, b) || 1;
    const [dx, dy] = [((b.y - a.y) / length) * away, ((a.x - b.x) / length) * away];
    return `${format({ x: a.x + dx, y: a.y + dy })}L${format({ x: b.x + dx, y: b.y + dy })}`;
  });
  return `M${edges.join(arc)}${arc}${/** @type {string} */ (edges[0]).split("L")[0]}z`;
}

/** Return the distance between two neighbors on a ring. @param {number} radius @param {number} count */
function chord(radius, count) {
  return count < 2 ? Infinity : 2 * radius * Math.sin(Math.PI / count);
}

/** @param {Point} center @param {number} radius @param {number} turn 0 at the top, clockwise */
export function onRing(center, radius, turn) {
  const angle = 2 * Math.PI * turn - Math.PI / 2;
  return { x: center.x + radius * Math.cos(angle), y: center.y + radius * Math.sin(angle) };
}

/** @param {number} value @param {number} low @param {number} high */
function clamp(value, low, high) {
  return Math.max(low, Math.min(high, value));
}
