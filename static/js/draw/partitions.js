/**
 * A network partition: a jagged line between its sides. No message crosses it, so it only runs between the clients if
 * each of them is on one side. Links that it doesn't explain are drawn one by one (links.js).
 *
 * @import { PartitionSide, Picture } from "../model/picture_types.js"
 * @import { Point } from "./geometry.js"
 * @import { Mark } from "./stage_types.js"
 */
import { nothing, svg } from "lit";
import { protocolOf } from "../lib/protocols.js";
import { hasText, t } from "../lib/words.js";
import { xy } from "./geometry.js";
import { label } from "./labels.js";
import { bandOf } from "./layout.js";
import { cutsOf, pointsAlong } from "./routes.js";

/** The length of one stroke of the line. */
const TOOTH = 8;

/** @type {Mark} */
export function drawPartition({ picture: { sides, areas, coordinators, cluster }, layout }) {
  const cuts = cutsOf(layout, sides);
  const swing = Math.min(4, layout.gap / 4 + layout.padding / 2);
  const bottom = layout.isFolded ? bandOf("lane", layout).bottom : layout.bottom;
  const lines = cuts.map(({ x, y, lane }) => {
    const curve = lane ? pointsAlong(lane, 64) : [];
    const end = lane ? { x: lane.to.x, y: layout.height - 3 } : { x, y: bottom };
    return svg`<path class="cut-line" d=${jagged([{ x, y }, ...curve, end], swing)}></path>`;
  });

  const edges = [0, ...cuts.map(({ x }) => x), layout.width];
  const labels = sides.map((side, i) => {
    const verdict = verdictOf(side, coordinators, cluster);
    if (!verdict || areas.length || layout.isFolded) return nothing;
    const all = side.nodes.length;
    const facts = { nodes: t(side.up < all ? "side.up" : "side.nodes", { all }, side.up) };
    const codes = ["", "_short", "_tiny"].map((size) => `side.${verdict}${size}`).filter(hasText);
    const wordings = [...codes.map((code) => t(code, facts)), ""];

    const left = edges[i] + 12;
    const right = edges[i + 1] - 12;
    const towardCut = i === 0 ? "end" : "start";
    const anchor = sides.length > 2 ? "middle" : towardCut;
    const x = { start: left, middle: (left + right) / 2, end: right }[anchor];
    const room = layout.top - layout.ceiling;
    const y = layout.top - Math.min(20, room / 2);
    return label(
      "side-label",
      wordings,
      { x, y },
      { size: room >= 30 ? 14 : 12, weight: 600, width: right - left, anchor },
    );
  });
  return svg`${lines}<g class="in-arches">${labels}</g>`;
}

/**
 * Return which of several leaders a side has, or else whether it has enough nodes for a write; null: nothing to say.
 * @param {PartitionSide} side @param {Picture["coordinators"]} coordinators @param {Picture["cluster"]} cluster
 */
function verdictOf({ nodes, canWrite }, coordinators, cluster) {
  const leaders = coordinators?.filter(({ term }) => term) ?? [];
  const leader = leaders.findLast(({ node }) => nodes.includes(node));
  if (leader && leaders.length > 1) {
    const highestTerm = Math.max(...leaders.map(({ term }) => Number(term)));
    return leader.term === highestTerm ? "new_leader" : "old_leader";
  }
  if (canWrite === null) return null;
  if (!canWrite) return "too_few";
  // A client doesn't know about the cut, so it may pick a coordinator that it can't reach.
  return protocolOf(cluster).has_coordinator ? "enough_via" : "enough";
}

/** Return a path that zigzags along some points. @param {Point[]} points @param {number} swing to each side */
function jagged(points, swing) {
  /** @type {string[]} */
  const corners = [];
  // How far the next corner is from the start of the current segment.
  let offset = 0;
  for (const [i, to] of points.slice(1).entries()) {
    const from = points[i];
    const length = Math.hypot(to.x - from.x, to.y - from.y);
    const dx = (to.x - from.x) / length;
    const dy = (to.y - from.y) / length;
    for (; offset < length; offset += TOOTH) {
      const side = corners.length % 2 ? swing : -swing;
      corners.push(xy({ x: from.x + dx * offset - dy * side, y: from.y + dy * offset + dx * side }));
    }
    offset -= length;
  }
  return `M${corners.join("L")}`;
}
