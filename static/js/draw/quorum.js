/**
 * Quorums as areas: a beam from a client's sockets to the nodes whose answers counted. Neighbors share one, and others
 * get their own, so an area never covers a node that isn't in it.
 *
 * @import { Area } from "../model/picture.js"
 * @import { Layout, Place } from "./geometry.js"
 * @import { Mark } from "./stage_types.js"
 */
import { nothing, svg } from "lit";
import { t } from "../lib/words.js";
import { clientName } from "../model/picture.js";
import { valuesText } from "../model/values.js";
import { lane, socketX, xy } from "./geometry.js";
import { label } from "./labels.js";
import { colorOf } from "./values.js";

/** @type {Mark} */
export function drawQuorums({ picture, layout }) {
  return picture.areas.map((area) => {
    const { kind, operation } = area;
    const places = operation.counted.flatMap((node) => layout.places.get(node) ?? []);
    const runs = runsOf(places);
    const longest = Math.max(...runs.map(({ length }) => length));
    const named = runs.find(({ length }) => length === longest);
    return svg`<g class="area" data-kind=${kind} data-nodes=${operation.counted.join(" ")}
      data-color=${kind === "write" ? colorOf(operation.values[0]) : nothing}>${runs.map((run) =>
        drawRun(area, run, layout, run === named),
      )}</g>`;
  });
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

/** @param {Area} area @param {Place[]} run @param {Layout} layout @param {boolean} isNamed whether it has the long label */
function drawRun({ kind, operation, isOnCard }, run, layout, isNamed) {
  const [first, last] = /** @type {[Place, Place]} */ ([run[0], run.at(-1)]);
  const isWrite = kind === "write";
  // The write's area is larger, so both outlines and labels stay visible where they overlap.
  const margin = Math.min(isWrite ? 14 : 8, layout.gap * (isWrite ? 0.48 : 0.25));
  const line = Math.min(30, (layout.top - 4) / 2);
  const [left, right] = [Math.max(1, first.x - margin), Math.min(layout.width - 1, last.x + last.width + margin)];
  const top = layout.top - line * (isWrite ? 2 : 1) - 2;
  const round = Math.min(14, (right - left) / 2);
  const card = isOnCard && layout.places.get(operation.state.client);
  let foot = `V${layout.bottom + margin - round}q0 ${round} ${-round} ${round}H${left + round}q${-round} 0 ${-round} ${-round}`;
  if (card) {
    const down = lane(layout, right, socketX(layout, card, last.index + 0.5)).curve;
    const up = lane(layout, left, socketX(layout, card, first.index - 0.5)).curve.toReversed();
    const curve = (/** @type {typeof up} */ [start, ...rest]) => `V${start?.y}C${rest.map(xy).join(" ")}`;
    foot = `${curve(down)}V${card.y}H${up[0]?.x}${curve(up)}`;
  }
  const cap = `M${left} ${top + round}q0 ${-round} ${round} ${-round}H${right - round}q${round} 0 ${round} ${round}`;
  const facts = { value: valuesText(operation.values), client: clientName(operation.state.client) };
  const name = !isWrite && operation.counted.length === 1 ? "read_one" : kind;
  const wordings = [t(`area.${name}.long`, facts), t(`area.${name}.name`), t(`area.${kind}.short`), ""];
  const padding = Math.min(12, (right - left) * 0.06);
  const isRight = left + right > layout.width + 1;
  return svg`<path d=${`${cap}${foot}z`}></path><g class="in-arcs">${label(
    "area-label",
    wordings.slice(isNamed ? 0 : 1),
    { x: isRight ? right - padding : left + padding, y: top + line / 2 + 1 },
    {
      size: Math.min(14, line * 0.66),
      weight: 650,
      width: right - left - 2 * padding,
      anchor: isRight ? "end" : "start",
    },
  )}</g>`;
}
