/**
 * A network partition: a colored area under each group, and a line between two of them. This replaces the many single
 * links that are cut.
 *
 * @import { Layout, Point } from "./geometry.js"
 * @import { Layer, Mark, Place, Places } from "./stage_types.js"
 */
import { t } from "../lib/words.js";
import { around, between, distance, footOn, hull } from "./geometry.js";
import { changed } from "./svg.js";

/** Space between a node or client and the edge of its area. */
const MARGIN = 12;

/**
 * @typedef {{ id: number, members: Place[], points: Point[], path: string, reach: number, isLargest: boolean }} Piece
 */

/**
 * What each layer shows. Finding the line takes long.
 * @type {WeakMap<Layer, { groups: string[][], places: Places }>}
 */
const shown = new WeakMap();

/** @type {Mark} */
export function drawPartition(layer, { scene: { groups }, places, layout }) {
  const last = shown.get(layer);
  if (last?.groups === groups && last.places === places) return;
  shown.set(layer, { groups, places });
  const pieces = piecesOf(groups, places);
  const [one, other] = pieces;
  const line = one && other && pieces.length === 2 ? lineBetween(one, other, layout) : null;
  const patches = layer
    .selectAll("g.island")
    .data(pieces)
    .join((enter) => {
      const group = enter.append("g").attr("class", "island");
      group.append("path").attr("class", (_, i) => `patch patch-${i % 3}`);
      group.append("path").attr("class", "partition-outline");
      return group;
    });
  const others = changed(patches, ({ path, isLargest }) => [path, isLargest, line !== null]);
  others.select("path.patch").attr("d", ({ path }) => path);
  // If no straight line separates the groups, outline each one.
  others.select("path.partition-outline").attr("d", ({ path, isLargest }) => (line || isLargest ? "" : path));
  const cuts = layer
    .selectAll("g.cut-line")
    .data(line ? [line] : [])
    .join((enter) => {
      const group = enter.append("g").attr("class", "cut-line");
      group.append("path");
      if (layout.detail !== "small") group.append("text").text(t("stage.cut"));
      return group;
    });
  cuts.select("path").attr("d", ([a, b]) => `M${a.x.toFixed(1)} ${a.y.toFixed(1)}L${b.x.toFixed(1)} ${b.y.toFixed(1)}`);
  cuts.select("text").attr("transform", ([a, b]) => {
    const { x, y } = between(a, b, distance(a, layout.center) + 1 > distance(b, layout.center) ? 0.06 : 0.94);
    return `translate(${x.toFixed(1)} ${y.toFixed(1)})`;
  });
}

/** @param {string[][]} groups @param {Places} places @returns {Piece[]} */
function piecesOf(groups, places) {
  const largest = Math.max(...groups.map(({ length }) => length));
  const isLargest = groups.findIndex(({ length }) => length === largest);
  return groups.map((actors, id) => {
    const members = actors.flatMap((actor) => places.get(actor) ?? []);
    const points = hull(members.map(({ point }) => point));
    const reach = Math.max(0, ...members.map((member) => member.radius));
    return { id, members, points, path: around(points, reach + MARGIN), reach, isLargest: id === isLargest };
  });
}

/**
 * Return the straight line that separates two groups with the widest margin, clipped to the stage; null: there is none.
 * @param {Piece} one @param {Piece} other @param {Layout} layout @returns {[Point, Point] | null}
 */
function lineBetween(one, other, layout) {
  /** @type {{ a: Point, b: Point, room: number } | null} */
  let best = null;
  for (const [a, b] of facing(one.points, other.points)) {
    const middle = between(a, b, 0.5);
    const length = distance(a, b) || 1;
    const ahead = (/** @type {Point} */ { x, y }) =>
      ((x - middle.x) * (b.x - a.x) + (y - middle.y) * (b.y - a.y)) / length;
    const room = Math.min(
      ...one.members.map(({ point, radius }) => -ahead(point) - radius),
      ...other.members.map(({ point, radius }) => ahead(point) - radius),
    );
    if (room > (best?.room ?? 0)) best = { a, b, room };
  }
  return best && across(best.a, best.b, layout);
}

/**
 * Return the line halfway between two points, a little longer than the ring.
 * @param {Point} a @param {Point} b @param {Layout} layout @returns {[Point, Point]}
 */
function across(a, b, { width, height, ring }) {
  const middle = between(a, b, 0.5);
  const length = distance(a, b) || 1;
  const [dx, dy] = [-(b.y - a.y) / length, (b.x - a.x) / length];
  /**
   * How far a line can go in a direction before it leaves the stage.
   * @param {number} from @param {number} by @param {number} end
   */
  const until = (from, by, end) => (by > 0 ? (end - 8 - from) / by : by < 0 ? (8 - from) / by : Infinity);
  const reach = (/** @type {number} */ way) =>
    Math.max(0, Math.min(ring * 1.5, until(middle.x, dx * way, width), until(middle.y, dy * way, height))) * way;
  const along = (/** @type {number} */ by) => ({ x: middle.x + dx * by, y: middle.y + dy * by });
  return [along(reach(-1)), along(reach(1))];
}

/**
 * Return pairs of points that the line could run between: the corners of both hulls, and each corner with the edges
 * that it faces.
 * @param {Point[]} some @param {Point[]} others @returns {[Point, Point][]}
 */
function facing(some, others) {
  /** @type {[Point, Point][]} */
  const pairs = some.flatMap((a) => others.map((b) => /** @type {[Point, Point]} */ ([a, b])));
  const next = (/** @type {Point[]} */ all, /** @type {number} */ i) =>
    /** @type {Point} */ (all[(i + 1) % all.length]);
  for (const a of some) for (const [i, start] of others.entries()) pairs.push([a, footOn(a, start, next(others, i))]);
  for (const b of others) for (const [i, start] of some.entries()) pairs.push([footOn(b, start, next(some, i)), b]);
  return pairs;
}
