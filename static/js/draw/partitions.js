/**
 * A network partition: a jagged line between its sides. No message crosses it, so it only runs between the clients if
 * each of them is on one side. Links that it doesn't explain are drawn one by one (links.js).
 *
 * @import { Point } from "./geometry.js"
 * @import { Mark } from "./stage_types.js"
 */
import { nothing, svg } from "lit";
import { t } from "../lib/words.js";
import { cutsOf, pointAt, xy } from "./geometry.js";
import { label } from "./labels.js";

/** The length of one stroke of the line. */
const TOOTH = 8;

/** @type {Mark} */
export function drawPartition({ picture: { sides, areas, coordinators }, layout }) {
  const cuts = cutsOf(layout, sides);
  const swing = Math.min(4, layout.gap / 4 + layout.padding / 2);
  const lines = cuts.map(({ x, y, lane }) => {
    const curve = lane ? Array.from({ length: 65 }, (_, i) => pointAt(lane, i / 64)) : [];
    const end = lane ? { x: lane.to.x, y: layout.height - 3 } : { x, y: layout.bottom };
    return svg`<path class="cut-line" d=${jagged([{ x, y }, ...curve, end], swing)}></path>`;
  });
  const edges = [0, ...cuts.map(({ x }) => x), layout.width];
  const leaders = coordinators?.filter(({ client, term }) => !client && term) ?? [];
  const newest = Math.max(...leaders.map(({ term }) => Number(term)));
  const labels = sides.map(({ nodes, up, canWrite }, i) => {
    const leader = leaders.length > 1 && leaders.findLast(({ node }) => nodes.includes(String(node)));
    if ((canWrite === null && !leader) || areas.length) return nothing;
    const all = nodes.length;
    const [left, right] = [Number(edges[i]) + 12, Number(edges[i + 1]) - 12];
    const anchor = sides.length > 2 ? "middle" : i === 0 ? "end" : "start";
    const verdict = leader ? (leader.term === newest ? "new_leader" : "old_leader") : canWrite ? "enough" : "too_few";
    const facts = { nodes: t(up < all ? "side.up" : "side.nodes", { all }, up) };
    return label(
      "side-label",
      [t(`side.${verdict}`, facts), t(`side.${verdict}_short`, facts), ""],
      {
        x: anchor === "middle" ? (left + right) / 2 : anchor === "end" ? right : left,
        y: layout.top - (leader ? 27 : 20),
      },
      { size: 14, weight: 600, width: right - left, anchor },
    );
  });
  return svg`${lines}<g class="in-arcs">${labels}</g>`;
}

/** Return a path that zigzags along some points. @param {Point[]} points @param {number} swing to each side */
function jagged(points, swing) {
  const corners = [];
  let rest = 0;
  for (const [i, b] of points.slice(1).entries()) {
    const a = /** @type {Point} */ (points[i]);
    const length = Math.hypot(b.x - a.x, b.y - a.y);
    const [dx, dy] = [(b.x - a.x) / length, (b.y - a.y) / length];
    for (; rest < length; rest += TOOTH) {
      /** @type {number} */
      const side = corners.length % 2 ? swing : -swing;
      corners.push(xy({ x: a.x + dx * rest - dy * side, y: a.y + dy * rest + dx * side }));
    }
    rest -= length;
  }
  return `M${corners.join("L")}`;
}
