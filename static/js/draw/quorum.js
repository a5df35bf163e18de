/**
 * Quorums as areas around the nodes whose answers counted. Neighbors share one. Others get their own, so an area never
 * covers a node that isn't in it.
 *
 * If a client has counted the answers, a beam joins the area to its sockets, and the name is above the nodes. Behind a
 * coordinator, the arches need that room. Then the area is a tray, with its name below the nodes that have no foot.
 *
 * @import { Area } from "../model/picture_types.js"
 * @import { Layout, Place } from "./layout.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 *
 * @typedef {{ left: number, right: number }} Span
 */
import { nothing, svg } from "lit";
import { clientName, t } from "../lib/words.js";
import { writes } from "../model/operations.js";
import { valuesText } from "../model/values.js";
import { roundedBottom, roundedTop } from "./geometry.js";
import { pill } from "./labels.js";
import { socketX } from "./layout.js";
import { along, lane } from "./routes.js";
import { colorOf } from "./values.js";

/** More beams than this would be a tangle, so such an area only covers its nodes. */
const BEAMS_MAX = 3;
/** The height of the line with the names. */
const NAME_LINE = { least: 13, most: 26 };
/** The room that an area's shortest name needs, and that it keeps from the other area's nodes. */
const NAME_WIDTH_MIN = 60;
const OUTLINE_CLEARANCE = 6;
/** How far an area reaches beyond its nodes at most. A write's is larger, so that both outlines stay visible. */
const MARGIN = { write: 9, read: 5 };

/** Return the areas to draw. The lowest lane has no room for beams, so there trails and sockets do. @param {Drawing} drawing */
export function visibleAreas({ picture: { areas, coordinators }, layout: { density, detail } }) {
  return density === "least" && detail !== "bar" && !coordinators ? [] : areas;
}

/** Return true if beams join an area to its client's card. @param {Area} area @param {Drawing} drawing */
export function hasBeams(area, { picture, layout }) {
  // Scattered beams would cross the other area's, which would look like an overlap.
  const beamsMax = area === picture.areas.at(-1) ? BEAMS_MAX : 1;
  return area.isOnCard && runsOf(area.operation.counted, layout).length <= beamsMax;
}

/** @type {Mark} */
export function drawQuorums(drawing) {
  const { coordinators } = drawing.picture;
  const areas = visibleAreas(drawing);
  const shapes = areas.map(
    (area) => svg`<g class="area" data-kind=${area.kind} data-nodes=${area.operation.counted.join(" ")}
      data-color=${colorOfArea(area)}><path d=${outlineOf(area, drawing)}></path></g>`,
  );
  const names = areas.map(
    (area) => svg`<g data-kind=${area.kind} data-color=${colorOfArea(area)}>${drawNames(area, drawing)}</g>`,
  );
  return [shapes, svg`<g class=${coordinators ? "" : "in-arches"}>${names}</g>`];
}

/** @param {Area} area */
export const isWrite = ({ operation }) => writes(operation.state.type);

/** @param {Area} area */
const colorOfArea = (area) => (isWrite(area) ? colorOf(area.operation.values[0]) : nothing);

/** @param {Area} area @param {Layout} layout */
const marginOf = (area, { gap }) => Math.min(MARGIN[area.kind], gap * (isWrite(area) ? 0.48 : 0.25));

/** Return the height of the line with the names. @param {Drawing} drawing */
function nameLineOf({ picture, layout }) {
  const room = picture.coordinators
    ? layout.bottom - layout.top - layout.nodes[0].height
    : layout.top - layout.ceiling - 5;
  return Math.min(NAME_LINE.most, room);
}

/** Split nodes into runs of neighbors. @param {string[]} ids @param {Layout} layout */
function runsOf(ids, layout) {
  /** @type {Place[][]} */
  const runs = [];
  for (const place of layout.nodes.filter(({ id }) => ids.includes(id))) {
    if (runs.at(-1)?.at(-1)?.index === place.index - 1) runs.at(-1)?.push(place);
    else runs.push([place]);
  }
  return runs.map((run) => {
    const first = run[0];
    const last = run[run.length - 1];
    return { left: first.x, right: last.x + last.width, first: first.index, last: last.index };
  });
}

/** Return the SVG path of an area. @param {Area} area @param {Drawing} drawing */
function outlineOf(area, drawing) {
  const { picture, layout } = drawing;
  const { counted, state } = area.operation;
  const runs = runsOf(counted, layout);
  const margin = marginOf(area, layout);
  const marginY = isWrite(area) ? Math.max(margin, 5) : Math.max(margin, 2.5);
  const top = picture.coordinators ? layout.top - marginY : layout.top - nameLineOf(drawing) - marginY / 3;
  const radius = Math.min(14, (layout.nodes[0]?.width ?? 0) / 4);
  const card = hasBeams(area, drawing) ? layout.places.get(state.client) : undefined;

  const outlines = runs.map((run) => {
    const left = Math.max(1, run.left - margin);
    const right = Math.min(layout.width - 1, run.right + margin);
    const cap = roundedTop(left, right, top, radius);
    if (!card) return `${cap}${roundedBottom(left, layout.bottom + marginY, radius)}z`;
    const socketsLeft = socketX(layout, card, run.first - 0.5);
    const socketsRight = socketX(layout, card, run.last + 0.5);
    const down = along(lane(layout, right, socketsRight));
    const up = along(lane(layout, left, socketsLeft), true);
    return `${cap}${down}V${card.y}H${socketsLeft}${up}z`;
  });
  return outlines.join("");
}

/** Return where an area has room for its name. @param {Area} area @param {Drawing} drawing @returns {Span[]} */
function spansOf({ operation: { counted } }, { picture: { clients, coordinators, trails }, layout }) {
  // Below a node, there may be its foot, or the path to a client.
  const toClients = trails.filter(({ source, target }) =>
    [source, target].some((id) => layout.places.get(id)?.isClient),
  );
  const operations = clients.flatMap(({ operation, earlier }) => [operation, earlier]);
  const withPaths = [
    ...toClients.flatMap(({ source, target }) => [source, target]),
    ...operations.flatMap((operation) => (operation?.outcome === "pending" ? operation.state.via : [])),
  ];
  const taken = coordinators ? [...coordinators.map(({ node }) => node), ...withPaths] : [];
  const runs = runsOf(
    counted.filter((id) => !taken.includes(id)),
    layout,
  );
  // Many runs share one name.
  const isShared = !coordinators && runs.length > BEAMS_MAX;
  return isShared ? [{ left: runs[0].left, right: runs[runs.length - 1].right }] : runs;
}

/**
 * Return the part of a span that's left if it shares what it overlaps with another area's.
 * @param {Span} span @param {Span[]} others @param {boolean} winsTies whether it gets the left half of an equal span
 * @param {number} widthNeeded if the part outside the overlap is this wide, return only that
 */
function withoutOverlap(span, others, winsTies, widthNeeded) {
  let { left, right } = span;
  for (const other of others.filter((candidate) => candidate.left < span.right && span.left < candidate.right)) {
    const middle = (Math.max(span.left, other.left) + Math.min(span.right, other.right)) / 2;
    const offset = span.left - other.left + (span.right - other.right);
    const isLeft = offset < 0 || (offset === 0 && winsTies);
    if (isLeft) right = Math.min(right, other.left - left >= widthNeeded ? other.left - OUTLINE_CLEARANCE : middle);
    else left = Math.max(left, right - other.right >= widthNeeded ? other.right + OUTLINE_CLEARANCE : middle);
  }
  return { left, right };
}

/** Name each run of an area. Only the widest gets more than the name. @param {Area} area @param {Drawing} drawing */
function drawNames(area, drawing) {
  const { picture, layout } = drawing;
  const { kind, operation } = area;
  const { counted, values, state, by } = operation;
  const name = !isWrite(area) && counted.length === 1 ? "read_one" : kind;
  const longName = t(`area.${name}.long`, { value: valuesText(values), client: by ?? clientName(state.client) });
  const shortNames = [t(`area.${kind}.short`), ""];
  const fullName = t(`area.${name}.name`);
  // Next to the full name, a single word would seem to name something else. Beams show what belongs together.
  const otherNames = hasBeams(area, drawing) ? [""] : shortNames;
  const line = nameLineOf(drawing);
  if (line < NAME_LINE.least) return nothing;
  const size = line >= 24 ? 13 : 11;
  const y = picture.coordinators ? layout.bottom - line / 2 + 1.5 : layout.top - line / 2;

  const others = picture.areas.flatMap((other) => (other === area ? [] : spansOf(other, drawing)));
  // In a tray, there's nothing but the names, and an outline through one would stand out.
  const widthNeeded = picture.coordinators ? NAME_WIDTH_MIN : Infinity;
  const spans = spansOf(area, drawing).map((span) => withoutOverlap(span, others, isWrite(area), widthNeeded));
  const widths = spans.map(({ left, right }) => right - left);
  const widest = widths.indexOf(Math.max(...widths));
  return spans.map(({ left, right }, i) => {
    const wordings = i === widest ? [longName, fullName, ...shortNames] : [fullName, ...otherNames];
    const { width, draw } = pill("area-label", wordings, { size, weight: 650, height: size + 3, width: widths[i] });
    // A name is at the end that's farther from the other area, where no outline crosses it.
    const rivalMiddle = others.length ? (others[0].left + others[others.length - 1].right) / 2 : Infinity;
    return draw({ x: (left + right) / 2 > rivalMiddle ? right - width / 2 : left + width / 2, y });
  });
}
