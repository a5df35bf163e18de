/**
 * The outlines of letters. Browsers don't reveal a font's curves, so this draws a letter very large, and traces it.
 * That also works for the fonts of the user's system, such as the one for Chinese.
 *
 * @import { Point } from "../geometry.js"
 */

/** The units of an outline in one em. */
export const EM = 1000;
/** The font size for tracing. At this size, browsers don't adjust letters to the pixels. */
const TRACED_PX = 300;
/** How far an outline may be from the true curve. Even in a headline on a projector, that's far less than a pixel. */
const TOLERANCE_PX = 0.45;
/** Empty pixels around a letter, so that all contours are closed. */
const MARGIN_PX = 4;
/** The alpha at a letter's edge. No pixel has exactly this value. */
const EDGE_ALPHA = 127.5;

/** @type {Map<string, string>} */
const outlines = new Map();
document.fonts?.addEventListener("loadingdone", () => outlines.clear());

/** Return an SVG path whose origin is the start of the baseline. @param {string} letters @param {CSSStyleDeclaration} style */
export function outlineOf(letters, style) {
  const key = fontOf(style) + letters;
  let outline = outlines.get(key);
  if (outline === undefined) {
    const { canvas, context, origin } = drawLarge(letters, fontOf(style), "black");
    const contours = contoursOf(context.getImageData(0, 0, canvas.width, canvas.height));
    outline = contours.map((contour) => pathOf(simplified(contour), origin)).join("");
    outlines.set(key, outline);
  }
  return outline;
}

/** Return a PNG, and its box in the units of an outline. @param {string} letters @param {CSSStyleDeclaration} style */
export function bitmapOf(letters, style) {
  const { canvas, origin } = drawLarge(letters, fontOf(style), style.fill);
  const [x, y, width, height] = [-origin.x, -origin.y, canvas.width, canvas.height].map(units);
  return { url: canvas.toDataURL(), box: { x, y, width, height } };
}

/** @param {CSSStyleDeclaration} style */
function fontOf(style) {
  return `${style.getPropertyValue("font-weight")} ${TRACED_PX}px ${style.fontFamily}`;
}

/** @param {string} letters @param {string} font @param {string} color */
function drawLarge(letters, font, color) {
  // In the page, a canvas has the page's language. Without it, Chinese characters may get their Japanese shapes.
  const canvas = document.head.appendChild(document.createElement("canvas"));
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d", { willReadFrequently: true }));
  const lettering = { font, fillStyle: color, direction: "ltr" };
  const metrics = Object.assign(context, lettering).measureText(letters);
  const x = Math.ceil(metrics.actualBoundingBoxLeft) + MARGIN_PX;
  const y = Math.ceil(metrics.actualBoundingBoxAscent) + MARGIN_PX;
  canvas.width = x + metrics.actualBoundingBoxRight + MARGIN_PX;
  canvas.height = y + metrics.actualBoundingBoxDescent + MARGIN_PX;
  // A new size resets the context.
  Object.assign(context, lettering).fillText(letters, x, y);
  canvas.remove();
  return { canvas, context, origin: { x, y } };
}

/**
 * Return the lines around what's opaque (marching squares). Each ends where it starts, and holes run the other way.
 * @param {ImageData} image @returns {Point[][]}
 */
function contoursOf({ data, width, height }) {
  const alpha = (/** @type {number} */ pixel) => data[4 * pixel + 3];
  const isInside = (/** @type {number} */ pixel) => alpha(pixel) > EDGE_ALPHA;
  /** A contour's point between two pixels, and the key of its next point. @type {Map<string, [Point, string]>} */
  const crossings = new Map();
  for (let pixel = 0; pixel < width * (height - 1) - 1; pixel++) {
    const corners = [pixel, pixel + 1, pixel + width + 1, pixel + width];
    for (let side = 0; side < 4; side++) {
      const outer = corners[side];
      const inner = corners[(side + 1) % 4];
      if (isInside(outer) || !isInside(inner)) continue;
      let exit = side + 1;
      while (isInside(corners[(exit + 1) % 4])) exit++;
      const part = (EDGE_ALPHA - alpha(outer)) / (alpha(inner) - alpha(outer));
      const x = (outer % width) * (1 - part) + (inner % width) * part + 0.5;
      const y = Math.floor(outer / width) * (1 - part) + Math.floor(inner / width) * part + 0.5;
      crossings.set(`${inner} ${outer}`, [{ x, y }, `${corners[exit % 4]} ${corners[(exit + 1) % 4]}`]);
    }
  }
  const contours = [];
  for (const first of crossings.values()) {
    const contour = [];
    for (let crossing = /** @type {[Point, string] | undefined} */ (first); crossing;) {
      const [point, next] = crossing;
      contour.push(point);
      crossing = crossings.get(next);
      crossings.delete(next);
    }
    contours.push(contour);
  }
  return contours;
}

/** Return only the points that shape a line, without its last (Douglas-Peucker). @param {Point[]} points @returns {Point[]} */
function simplified(points) {
  const first = points[0];
  const last = points[points.length - 1];
  const length = Math.hypot(last.x - first.x, last.y - first.y);
  const distances = points.map(({ x, y }) =>
    length
      ? Math.abs((last.x - first.x) * (y - first.y) - (last.y - first.y) * (x - first.x)) / length
      : Math.hypot(x - first.x, y - first.y),
  );
  const farthest = distances.indexOf(Math.max(...distances));
  if (distances[farthest] <= TOLERANCE_PX) return [first];
  return [...simplified(points.slice(0, farthest + 1)), ...simplified(points.slice(farthest))];
}

/** @param {Point[]} polygon in pixels @param {Point} origin */
function pathOf(polygon, origin) {
  return `M${polygon.map(({ x, y }) => `${units(x - origin.x)} ${units(y - origin.y)}`).join(" ")}Z`;
}

/** @param {number} pixels */
function units(pixels) {
  return Math.round((pixels * EM) / TRACED_PX);
}
