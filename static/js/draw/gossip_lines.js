/**
 * The line of each gossip exchange. Its question goes out on it, and its answer comes back on it. Pure.
 *
 * Exchanges that matter hang in the lane, and the others stay above the row as long as they fit there. A line is chosen
 * when its question leaves, and never changes. A repair, a hint, or a move keeps the usual path of its message.
 *
 * @import { ExchangeView, Picture } from "../model/picture_types.js"
 * @import { Box, Point } from "./geometry.js"
 * @import { Layout, Place } from "./layout.js"
 * @import { Route } from "./routes.js"
 *
 * @typedef {object} Track where a line runs, whatever the size of the stage
 * @property {ExchangeView} exchange
 * @property {number} left the index of a node
 * @property {number} right
 * @property {Route["band"]} band
 * @property {number} depth how far it's from the row, as a part of its band's height
 * @property {Record<number, number>} ports by a node's index: where it ends, in widths from that node's middle
 *
 * @typedef {object} Line
 * @property {string} caller
 * @property {Route} route from the caller to its peer
 * @property {boolean} matters
 * @property {boolean} isProminent
 * @property {Point[]} [points] along the route, once they were needed
 *
 * @typedef {Map<string, Line>} Lines by exchange or transfer
 */
import { center, distance } from "./geometry.js";
import { around } from "./labels.js";
import { bandOf } from "./layout.js";
import { bow, pointAt, pointsAlong, reversed, routeOf } from "./routes.js";

/** With more exchanges in a round, no one could follow a line, so they take the usual arches. */
const TRACKS_MAX = 24;
/** The height that a faint arch needs with its label, and how many of them are worth stacking. */
const LEVEL = { height: 18, max: 2 };
/** What the lines leave free in their band, for a label and a cut. */
const CLEARANCE = { arches: 10, lane: 12, large: 22 };
/** The least size of a lane with large labels. */
const LARGE = { width: 560, height: 120 };
/** Lines go no farther from the row than this. */
const DEPTH_MAX = 220;
/** The distance between a node's ports, and that between the outermost ones at most, as parts of its width. */
const PORTS = { pitch: 0.44, spreadMax: 0.76 };
/** What a second try can choose from, best first, and the distance from other lines that's enough for it. */
const LATE = {
  depths: { long: [1, 0.66, 0.33, 0.83, 0.5], short: [0.5, 0.3, 0.75, 1] },
  ports: { deep: [0, -0.36, -0.18, 0.36, 0.18], shallow: [0.36, 0.18, 0, -0.36, -0.18] },
  distance: 0.25,
};

/** The parts of its time in which a message can have long words, and the least that's worth it. */
const SPAN = { from: 0.09, to: 0.91, step: 0.03, least: 0.14 };

/** The last lines of each layout. @type {WeakMap<Layout, { signature: string, lines: Lines }>} */
const cache = new WeakMap();

/** Return the lines. It's the same object until they change. @param {Layout} layout @param {Picture} picture @returns {Lines} */
export function linesOf(layout, picture) {
  const exchanges = picture.gossip.exchanges.filter(({ caller, peer }) =>
    [caller, peer].every((node) => layout.places.has(node)),
  );
  const transfers = picture.transfers.filter(({ hasArrow }) => hasArrow);
  const signature = [
    exchanges.map(({ id, caller, peer, matters, isProminent }) => [id, caller, peer, matters, isProminent]),
    transfers.map(({ id }) => id),
  ].join();
  const cached = cache.get(layout);
  if (cached?.signature === signature) return cached.lines;

  const tracks = [...new Set(exchanges.map(({ round_us }) => round_us))].flatMap((round_us) => {
    const round = exchanges.filter((exchange) => exchange.round_us === round_us);
    return round_us === null || layout.circle || round.length > TRACKS_MAX ? [] : tracksOf(round, layout);
  });
  /** @type {Lines} */
  const lines = new Map();
  for (const exchange of exchanges) {
    const { id, caller, peer, matters, isProminent } = exchange;
    const track = tracks.find((candidate) => candidate.exchange === exchange);
    const route = track ? routeAlong(track, layout) : routeOf({ layout, picture }, caller, peer);
    if (route) lines.set(id, { caller, route, matters, isProminent });
  }
  for (const { id, source, target } of transfers) {
    const route = routeOf({ layout, picture }, source, target);
    if (route) lines.set(id, { caller: source, route, matters: true, isProminent: false });
  }
  cache.set(layout, { signature, lines });
  return lines;
}

/** Return true if a band has room for labels that the back row can read. @param {Route["band"]} band @param {Layout} layout */
export function hasLargeLabels(band, layout) {
  const { top, bottom } = bandOf(band, layout);
  return band === "lane" && !layout.circle && layout.width >= LARGE.width && bottom - top >= LARGE.height;
}

/** Return a line's route from one of its nodes. @param {Line} line @param {string} source */
export const routeFrom = ({ caller, route }, source) => (source === caller ? route : reversed(route));

/** Return true if a line runs through a box. @param {Line} line @param {Box} box */
export function runsThrough(line, { x, y, width, height }) {
  const { route } = line;
  line.points ??= pointsAlong(route, 40 + Math.ceil(distance(route.from, route.to) / 10));
  return line.points.some((point) => point.x > x && point.x < x + width && point.y > y && point.y < y + height);
}

/**
 * Return how far a message is on its line after a part of its time. Like a thrown ball, it's quick at the ends, where
 * lines meet, and slow where it has its line to itself.
 * @param {number} part from 0 to 1
 */
export const thrown = (part) => part + (0.55 * Math.sin(2 * Math.PI * part)) / (2 * Math.PI);

/**
 * Return the span of a route on which a label covers no other line for longest. With only one, it doesn't flicker.
 * @param {Route} route @param {{ width: number, height: number }} size @param {Line[]} others
 * @returns {[from: number, to: number]} from is greater: there's none
 */
export function openSpan(route, { width, height }, others) {
  const neighbors = others.filter((line) => line.route.band === route.band);
  let longest = { from: 1, to: 0 };
  let { from } = SPAN;
  for (let time = from; time <= SPAN.to; time += SPAN.step) {
    const box = around(pointAt(route, thrown(time)), width, height);
    if (neighbors.some((line) => runsThrough(line, box))) from = time + SPAN.step;
    else if (time - from > Math.max(SPAN.least, longest.to - longest.from)) longest = { from, to: time };
  }
  return [thrown(longest.from), thrown(longest.to)];
}

/** @param {Track} track @param {Layout} layout */
function routeAlong({ exchange, band, depth, ports }, layout) {
  const [x0, x1] = [exchange.caller, exchange.peer].map((id) => {
    const node = /** @type {Place} */ (layout.places.get(id));
    return center(node).x + node.width * ports[node.index];
  });
  const { top, bottom } = bandOf(band, layout);
  const room = bottom - top - CLEARANCE[hasLargeLabels(band, layout) ? "large" : band];
  return bow(layout, band, x0, x1, depth * Math.min(room, DEPTH_MAX));
}

/** @param {Track} track */
const spanOf = ({ left, right }) => right - left;
/** @param {Track} a @param {Track} b */
const shareSpan = (a, b) => a.left < b.right && b.left < a.right;
/** Count the tracks that can't avoid this one, because neither fits inside the other. @param {Track} track @param {Track[]} others */
const crossings = (track, others) =>
  others.filter((other) => shareSpan(track, other) && (track.left - other.left) * (track.right - other.right) > 0)
    .length;

/** @param {ExchangeView[]} exchanges of one round, in time order @param {Layout} layout @returns {Track[]} */
function tracksOf(exchanges, layout) {
  // Feet are in the way of the lane, and their arches have more room.
  const hasLane = exchanges[0].hasLane && !layout.footHeight;
  const levelsMax = Math.min(LEVEL.max, Math.floor((layout.top - layout.ceiling) / LEVEL.height));
  /** @type {Track[]} */
  const tracks = exchanges.map((exchange) => {
    const ends = [exchange.caller, exchange.peer].map((id) => Number(layout.places.get(id)?.index));
    const band = hasLane && (exchange.matters || !levelsMax) ? "lane" : "arches";
    return { exchange, left: Math.min(...ends), right: Math.max(...ends), band, depth: 0, ports: {} };
  });

  const first = tracks.filter(({ exchange }) => exchange.began_us === exchange.round_us);
  if (hasLane) moveArchesToLane(first, levelsMax);
  for (const band of ["arches", "lane"]) assignDepths(inBand(first, band));
  for (let i = first.length; i < tracks.length; i++) placeRetry(tracks[i], inBand(tracks.slice(0, i), tracks[i].band));
  return tracks;
}

/** @param {Track[]} tracks @param {string} band */
const inBand = (tracks, band) => tracks.filter((track) => track.band === band);

/** Move tracks to the lane if the arches are full, or if they cross fewer there. @param {Track[]} tracks @param {number} levelsMax */
function moveArchesToLane(tracks, levelsMax) {
  const inLane = (/** @type {Track} */ track) => crossings(track, inBand(tracks, "lane"));
  const worstFirst = inBand(tracks, "arches").sort((a, b) => inLane(b) - inLane(a) || spanOf(b) - spanOf(a));
  /** @type {Track[]} */
  const kept = [];
  for (const track of worstFirst) {
    const fits = Math.max(...levelsOf([...kept, track]).values()) <= levelsMax;
    if (fits && crossings(track, kept) <= inLane(track)) kept.push(track);
    else track.band = "lane";
  }
}

/** Return each track's level, from 1. Shorter ones run inside longer ones. @param {Track[]} tracks */
function levelsOf(tracks) {
  /** @type {Map<Track, number>} */
  const levels = new Map();
  for (const track of tracks.toSorted((a, b) => spanOf(a) - spanOf(b))) {
    const inside = [...levels].filter(([other]) => shareSpan(track, other));
    levels.set(track, 1 + Math.max(0, ...inside.map(([, level]) => level)));
  }
  return levels;
}

/** Give the tracks of one band their depths and ports. @param {Track[]} tracks */
function assignDepths(tracks) {
  const levels = levelsOf(tracks);
  const deepest = Math.max(...levels.values());
  for (const [track, level] of levels) {
    // Labels in the lane are large, so its first level keeps more distance from the row.
    const offset = track.band === "lane" || deepest > LEVEL.max ? 0.25 : -0.3;
    track.depth = deepest > 1 ? (level + offset) / (deepest + offset) : Math.min(0.9, 0.5 + 0.12 * spanOf(track));
  }
  for (const node of new Set(tracks.flatMap(({ left, right }) => [left, right]))) {
    // The deepest lines end in the middle, so that none cross at a node.
    const toLeft = tracks.filter(({ right }) => right === node).sort((a, b) => a.depth - b.depth);
    const toRight = tracks.filter(({ left }) => left === node).sort((a, b) => b.depth - a.depth);
    const gaps = toLeft.length + toRight.length - 1;
    const pitch = Math.min(PORTS.pitch, PORTS.spreadMax / gaps);
    for (const [i, track] of [...toLeft, ...toRight].entries()) track.ports[node] = (i - gaps / 2) * pitch;
  }
}

/** Give a second try the depth and the ports that are farthest from those taken. @param {Track} track @param {Track[]} others */
function placeRetry(track, others) {
  const depths = others.filter((other) => shareSpan(track, other)).map(({ depth }) => depth);
  track.depth = farthestChoice(LATE.depths[spanOf(track) > 1 ? "long" : "short"], depths);
  for (const node of [track.left, track.right]) {
    const inward = node === track.left ? 1 : -1;
    const choices = LATE.ports[track.depth > 0.6 ? "deep" : "shallow"].map((port) => port * inward);
    const taken = others.flatMap(({ ports }) => ports[node] ?? []);
    track.ports[node] = farthestChoice(choices, taken);
  }
}

/** @param {number[]} choices @param {number[]} taken */
function farthestChoice(choices, taken) {
  const roomAt = (/** @type {number} */ choice) =>
    Math.min(LATE.distance, ...taken.map((other) => Math.abs(other - choice)));
  return choices.toSorted((a, b) => roomAt(b) - roomAt(a))[0];
}
