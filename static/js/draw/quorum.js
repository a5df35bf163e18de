/**
 * Quorums as areas: a beam from a card's sockets to the nodes whose answers counted. Neighbors share one. Others get
 * their own, so an area never covers a node that isn't in it.
 *
 * @import { Area } from "../model/picture_types.js"
 * @import { Layout, Place } from "./layout.js"
 * @import { Mark } from "./stage_types.js"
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

/** @type {Mark} */
export function drawQuorums({ picture: { areas, coordinators }, layout }) {
  /** @param {Area} area */
  const cardOf = ({ operation, isOnCard }) =>
    isOnCard && !coordinators ? layout.places.get(operation.state.client) : undefined;
  const parts = areas.map((area) => drawArea(area, layout, cardOf(area), area === areas.at(-1)));
  return [parts.map(({ shape }) => shape), svg`<g class="in-arcs">${parts.map(({ name }) => name)}</g>`];
}

/** Split nodes into runs of neighbors. @param {Place[]} places */
function runsOf(places) {
  /** @type {Place[][]} */
  const runs = [];
  for (const place of places.toSorted((a, b) => a.index - b.index)) {
    if (runs.at(-1)?.at(-1)?.index === place.index - 1) runs.at(-1)?.push(place);
    else runs.push([place]);
  }
  return runs;
}

/**
 * Return the templates of an area's shape and of its name.
 * @param {Area} area @param {Layout} layout @param {Place | undefined} card the one that shows these answers
 * @param {boolean} isLatest whether no other area is drawn over it
 */
function drawArea(area, layout, card, isLatest) {
  const { counted, values, state } = area.operation;
  const isWrite = writes(state.type);
  // The write's area is larger, so both outlines and labels stay visible where they overlap.
  const margin = isWrite ? Math.min(14, layout.gap * 0.48) : Math.min(8, layout.gap * 0.25);
  const lineHeight = Math.min(30, (layout.top - layout.ceiling - 4) / 2);
  const top = layout.top - lineHeight * (isWrite ? 2 : 1) - 2;
  const runs = runsOf(counted.flatMap((node) => layout.places.get(node) ?? [])).map((run) => {
    const first = run[0];
    const last = run[run.length - 1];
    const right = Math.min(layout.width - 1, last.x + last.width + margin);
    return { left: Math.max(1, first.x - margin), right, first: first.index, last: last.index };
  });

  // Scattered beams would cross the other area's, which would look like an overlap.
  const hasBeams = card && runs.length <= (isLatest ? BEAMS_MAX : 1);
  const radius = Math.min(14, (layout.nodes[0]?.width ?? 0) / 3);
  const outlines = runs.map(({ left, right, first, last }) => {
    const cap = roundedTop(left, right, top, radius);
    if (!hasBeams) return `${cap}${roundedBottom(left, layout.bottom + margin, radius)}z`;
    const socketsLeft = socketX(layout, card, first - 0.5);
    const socketsRight = socketX(layout, card, last + 0.5);
    const down = along(lane(layout, right, socketsRight));
    const up = along(lane(layout, left, socketsLeft), true);
    return `${cap}${down}V${card.y}H${socketsLeft}${up}z`;
  });

  const color = isWrite ? colorOf(values[0]) : nothing;
  return {
    shape: svg`<g class="area" data-kind=${area.kind} data-nodes=${counted.join(" ")} data-color=${color}><path
      d=${outlines.join("")}></path></g>`,
    name: svg`<g data-kind=${area.kind} data-color=${color}>${drawLabels(area, runs, top, lineHeight, layout)}</g>`,
  };
}

/**
 * Name each run of an area at its outer end. Only the widest gets the long name.
 * @param {Area} area @param {{ left: number, right: number }[]} runs @param {number} top @param {number} lineHeight
 * @param {Layout} layout
 */
function drawLabels({ kind, operation: { counted, values, state, by } }, runs, top, lineHeight, layout) {
  const name = !writes(state.type) && counted.length === 1 ? "read_one" : kind;
  const longName = t(`area.${name}.long`, { value: valuesText(values), client: by ?? clientName(state.client) });
  const shortNames = [t(`area.${name}.name`), t(`area.${kind}.short`), ""];
  const lettering = { size: Math.min(14, lineHeight * 0.62), weight: 650, height: lineHeight * 0.76 };

  // Many runs share one label.
  const spans = runs.length > BEAMS_MAX ? [{ left: runs[0].left, right: runs[runs.length - 1].right }] : runs;
  const widths = spans.map(({ left, right }) => right - left);
  const widest = widths.indexOf(Math.max(...widths));
  return spans.map(({ left, right }, i) => {
    const padding = Math.min(6, widths[i] * 0.04);
    const wordings = i === widest ? [longName, ...shortNames] : shortNames;
    const { width, draw } = pill("area-label", wordings, { ...lettering, width: widths[i] - 2 * padding });
    const isInRightHalf = left + right > layout.width + 1;
    const x = isInRightHalf ? right - padding - width / 2 : left + padding + width / 2;
    return draw({ x, y: top + lineHeight / 2 + 1 });
  });
}
