/**
 * The strip in an exported picture. On a page, its legend is HTML, so here it's drawn.
 *
 * @import { Strip } from "../../model/strip.js"
 * @import { Timeline } from "../../model/timeline.js"
 */
import { html, nothing, svg } from "lit";
import { show } from "../../lib/templates.js";
import { t } from "../../lib/words.js";
import { widthOf } from "../labels.js";
import { layOutStrip, stripShapes } from "../strip.js";

export const STRIP_HEIGHT = 116;
/** As on a laptop. */
const UNITS = 16;
const NAME = "exported-strip";
const LEGEND = { letter: 11, line: 15, swatch: 13, margin: 12 };

/**
 * Draw a strip into a box, and return the drawing.
 * @param {HTMLElement} box @param {Strip | null} strip null: leave it empty @param {Timeline} timeline @param {number} width
 */
export function drawStripIn(box, strip, timeline, width) {
  show(
    html`<svg width=${width} height=${STRIP_HEIGHT}>${strip ? withLegend(strip, timeline, width) : nothing}</svg>`,
    box,
  );
  return /** @type {SVGSVGElement} */ (box.firstElementChild);
}

/** @param {Strip} strip @param {Timeline} timeline @param {number} fullWidth */
function withLegend(strip, timeline, fullWidth) {
  const copies = strip.findsStale ? ["fresh", "stale", "down"] : ["down"];
  const names = copies.map((copy) => t(`strip.legend.${copy}`));
  const namesWidth = Math.max(...names.map((name) => widthOf(name, 600))) * LEGEND.letter;
  const width = Math.floor(fullWidth - namesWidth - LEGEND.swatch - 2 * LEGEND.margin);
  const traffic = timeline.at("traffic", "traffic", strip.at_us);
  /** @type {[string, string] | undefined} */
  const clients = traffic ? [traffic.writer, traffic.reader] : undefined;
  const options = { width, units: UNITS, cursor_us: strip.at_us, name: NAME, clients };
  const layout = layOutStrip(strip, options);
  const legend = copies.map((copy, i) => {
    const y = layout.lanesTop + i * LEGEND.line;
    const fill = copy === "down" ? `url(#${NAME}-hatch)` : nothing;
    return svg`<rect class=${copy} fill=${fill} x=${width} y=${y + 2} width=${LEGEND.swatch} height="8"></rect>
      <text x=${width + LEGEND.swatch + 4} y=${y + 10} font-size=${LEGEND.letter}>${names[i]}</text>`;
  });
  return svg`${stripShapes(strip, layout, options)}<g class="lane">${legend}</g>`;
}
