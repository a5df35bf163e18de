/**
 * Next to the circle of a rumor: the tree of how it spread, and the curve of how many nodes know. They have the same
 * columns, one for each round. A narrow stage has only the curve, and keeps the earlier arrows in the circle instead.
 *
 * @import { Holder, Rumor } from "../model/rumor.js"
 * @import { Box, Point } from "./geometry.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 *
 * @typedef {(round: number) => number} Columns returns the x of a round
 */
import { nothing, svg } from "lit";
import { joinSentences, listed, t } from "../lib/words.js";
import { rumorAt } from "../model/rumor.js";
import { sum, xy } from "./geometry.js";
import { label, pill, SMALLEST, widthOf } from "./labels.js";
import { arrowhead, pathOf, routeOf } from "./routes.js";
import { colorOf } from "./values.js";

/** The curve has room for this many rounds from the start, so that it rarely has to shrink. */
const COLUMNS_MIN = 4;
/** The heights of a title, of the curve below the tree, and of the names of its rounds. */
const HEIGHTS = { title: 20, curve: 56, axis: 18 };
/** The space next to the first and the last column. */
const INSET = 26;
/** The height of a row of the tree at most, and what a name needs. */
const ROW = { heightMax: 32, name: 14.5 };
/** With more nodes, all their arrows would be a tangle. */
const ARROWS_MAX = 24;

/** @type {Mark} */
export function drawRumor(drawing) {
  const { layout, picture } = drawing;
  const rumor = layout.circle && rumorAt({ ...drawing, toValue: picture.toValue });
  if (!layout.circle || !rumor) return nothing;
  const { aside, hasTree } = layout.circle;
  const marks = hasTree ? drawBeside(rumor, aside) : [drawAbove(rumor, aside), drawEarlierArrows(rumor, drawing)];
  return svg`<g data-color=${colorOf(rumor.value)} role="img" aria-label=${descriptionOf(rumor)}>${marks}</g>`;
}

/** @param {Holder} holder @returns {Holder[]} */
const withDescendants = (holder) => [holder, ...holder.told.flatMap(withDescendants)];

/** @param {Rumor} rumor */
function descriptionOf({ counts, roots }) {
  const tellers = roots.flatMap(withDescendants).filter(({ told }) => told.length);
  return joinSentences([
    t("rumor.counts", { counts: counts.join(", ") }),
    ...tellers.map(({ node, told }) => t("rumor.told", { node, nodes: listed(told.map((holder) => holder.node)) })),
  ]);
}

/** @param {Rumor} rumor @param {Box} box @returns {Columns} */
function columnsIn({ counts }, { x, width }) {
  const pitch = (width - 2 * INSET) / Math.max(COLUMNS_MIN, counts.length - 1);
  return (round) => x + INSET + round * pitch;
}

/** @param {Rumor} rumor @param {Box} box */
function drawBeside(rumor, box) {
  const xOf = columnsIn(rumor, box);
  const base = box.y + box.height - HEIGHTS.axis;
  const curve = { ...box, y: base - HEIGHTS.curve, height: HEIGHTS.curve };
  const tree = { ...box, y: box.y + HEIGHTS.title, height: curve.y - box.y - 2 * HEIGHTS.title };
  /** @param {string} text @param {Box} below */
  const title = (text, { x, y, width }) =>
    label("title", text, { x, y: y - HEIGHTS.title / 2 }, { size: 13, weight: 600, anchor: "start", width });
  const axis = rumor.counts.map((_, i) => {
    const round = rumor.skipped + i;
    const wordings = [t(round ? "rumor.round" : "rumor.at_first", { round }), String(round)];
    return label("title", wordings, { x: xOf(i), y: base + 11 }, { size: SMALLEST, width: xOf(1) - xOf(0) - 4 });
  });
  return [
    title(t("rumor.tree"), tree),
    drawTree(rumor, tree, xOf),
    title(t("rumor.curve"), curve),
    drawCurve(rumor, curve, xOf),
    axis,
  ];
}

/** @param {Rumor} rumor @param {Box} box */
function drawAbove(rumor, box) {
  const lines = [t("rumor.curve"), t("rumor.by_round")];
  const indent = Math.max(...lines.map((line) => widthOf(line))) * SMALLEST;
  const curve = { ...box, x: box.x + indent, width: box.width - indent };
  const titles = lines.map((line, i) =>
    label("title", line, { x: box.x, y: box.y + (i + 0.5) * ROW.name }, { size: SMALLEST, anchor: "start" }),
  );
  return [titles, drawCurve(rumor, curve, columnsIn(rumor, curve))];
}

/** @param {Rumor} rumor @param {Box} box @param {Columns} xOf */
function drawCurve({ counts, replicas }, { x, y, width, height }, xOf) {
  const lettering = { size: height < HEIGHTS.curve ? SMALLEST : 13, weight: 600, height: 16 };
  const base = y + height - lettering.height / 2;
  const points = counts.map((count, i) => ({ x: xOf(i), y: base - ((height - lettering.height) * count) / replicas }));
  const line = `M${points.map(xy).join("L")}`;
  return svg`<path class="axis" d=${`M${xOf(0)} ${base}H${x + width - INSET}`}></path>
    <path class="below-curve" d=${`${line}V${base}H${xOf(0)}z`}></path><path class="branch" d=${line}></path>
    ${counts.map((count, i) => pill("count", String(count), lettering).draw(points[i]))}`;
}

/**
 * Count a holder's rows. Each leaf has one, and so has a node that has told another one in its own column.
 * @param {Holder} holder @returns {number}
 */
const rowsOf = (holder) => Number(hasOwnRow(holder)) + sum(holder.told.map(rowsOf));
/** @param {Holder} holder */
const hasOwnRow = ({ round, told }) => !told.length || told.some((child) => child.round <= round);

/** Draw each node in the middle of those that it has told, so that no branches cross. @param {Rumor} rumor @param {Box} box @param {Columns} xOf */
function drawTree({ roots }, box, xOf) {
  // If many nodes have got it from the write itself, only those that have passed it on are worth a row.
  const fitsAll = sum(roots.map(rowsOf)) * ROW.name <= box.height;
  const shownRoots = roots.filter(({ told }) => fitsAll || told.length);
  const rows = sum(shownRoots.map(rowsOf));
  const pitch = Math.min(ROW.heightMax, box.height / rows);
  const columnWidth = xOf(1) - xOf(0);
  /** @type {unknown[]} */
  const branches = [];
  /** @type {unknown[]} */
  const names = [];

  /** @param {Holder[]} holders @param {number} top @param {Point & { node: string }} [parent] */
  const draw = (holders, top, parent) => {
    let y = top;
    for (const holder of holders) {
      const { node, round, told } = holder;
      const height = rowsOf(holder) * pitch;
      const ownHeight = hasOwnRow(holder) ? pitch : 0;
      const at = { node, x: xOf(round), y: y + (ownHeight || height) / 2 };
      if (parent) branches.push(drawBranch(parent, at, columnWidth));
      names.push(drawHolder(at, ownHeight || height, columnWidth));
      draw(told, y + ownHeight, at);
      y += height;
    }
  };
  draw(shownRoots, box.y + (box.height - rows * pitch) / 2);
  return [branches, names];
}

/** @param {Point & { node: string }} from @param {Point & { node: string }} to @param {number} columnWidth */
function drawBranch(from, to, columnWidth) {
  // In the same column, it swings out to the right, and comes back.
  const end = Math.min(to.x, from.x + 0.8 * columnWidth);
  const handle = from.x + (to.x > from.x ? 0.4 * columnWidth : 1.3 * INSET);
  const d = `M${xy(from)}C${handle} ${from.y} ${handle} ${to.y} ${end} ${to.y}H${to.x}`;
  return svg`<path class="branch" data-branch=${`${from.node}>${to.node}`} d=${d}></path>`;
}

/** Draw a node's name, or a dot if that has no room. @param {Point & { node: string }} at @param {number} height @param {number} width */
function drawHolder(at, height, width) {
  if (height < ROW.name) return svg`<circle cx=${at.x} cy=${at.y} r=${Math.min(3, height / 2)}></circle>`;
  const lettering = { size: SMALLEST, weight: 600, height: Math.min(18, height - 1), width: width - 2 };
  return pill("holder", [at.node, at.node.slice(1)], lettering).draw(at);
}

/** Between rounds, draw how the rumor spread in the earlier ones. @param {Rumor} rumor @param {Drawing} drawing */
function drawEarlierArrows({ roots }, drawing) {
  const { picture, layout, results } = drawing;
  if (picture.gossip.round?.isRunning || picture.nodes.length > ARROWS_MAX) return nothing;
  return roots.flatMap(withDescendants).map(({ node: source, told }) =>
    told.map(({ node }) => {
      const route = routeOf(drawing, source, node);
      if (!route || results.some((result) => result.told === node)) return nothing;
      return svg`<g class="trail earlier"><path class="branch" data-branch=${`${source}>${node}`} d=${pathOf(route)}></path>
        <path class="arrowhead" d=${arrowhead(route, layout, 0.7)}></path></g>`;
    }),
  );
}
