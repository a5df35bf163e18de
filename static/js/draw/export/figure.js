/**
 * Put exported pictures side by side, with text below them, and scale the whole to any size.
 *
 * @import { SvgImage } from "./pictures.js"
 *
 * @typedef {{ width: number, height: number }} Size
 * @typedef {{ text: string, weight: number, color: string }} Paragraph its color is one of the theme's
 */
import { wrap } from "../labels.js";
import { mark, set } from "../svg.js";
import { filled } from "./pictures.js";
import { portableCopy, serialized } from "./portable.js";

/** The length of a line, in units of its font size. So the text is as readable below a wide picture as below any other. */
const LINE_EMS = 50;
const MARGIN_EMS = 1.5;
const LINE_HEIGHT = 1.4;

/** Return pictures next to each other. @param {SvgImage[]} pictures */
export function row(pictures) {
  let width = 0;
  const parts = pictures.map((picture) => {
    width += picture.width;
    return placed(picture, width - picture.width, 0);
  });
  return assembled({ width, height: Math.max(...pictures.map(({ height }) => height)) }, parts);
}

/** Return a picture with text below it. Unlike a caption, it's never shortened. @param {SvgImage} picture @param {Paragraph[]} paragraphs */
export function withText(picture, paragraphs) {
  if (!paragraphs.length) return picture;
  const { width } = picture;
  const size = width / (LINE_EMS + 2 * MARGIN_EMS);
  let y = picture.height;
  const lines = [];
  for (const { text, weight, color } of paragraphs) {
    for (const line of wrap(text, LINE_EMS)) {
      y += LINE_HEIGHT * size;
      const attributes = { x: width / 2, y, "text-anchor": "middle", "font-size": size, "font-weight": weight };
      lines.push(filled(mark("text", attributes, line), color));
    }
  }
  const description = mark("desc", {}, paragraphs.map(({ text }) => text).join("\n"));
  return assembled({ width, height: Math.ceil(y + size) }, [
    description,
    placed(picture, 0, 0),
    ...portableSvg(lines).children,
  ]);
}

/**
 * Return a picture as large as it fits into a size. A side that's null follows from the other.
 * @param {SvgImage} picture @param {{ width: number | null, height: number | null }} size
 */
export function resized(picture, { width, height }) {
  if (!width && !height) return picture;
  const scale = Math.min((width ?? Infinity) / picture.width, (height ?? Infinity) / picture.height);
  width ??= Math.round(picture.width * scale);
  height ??= Math.round(picture.height * scale);
  const x = (width - picture.width * scale) / 2;
  const y = (height - picture.height * scale) / 2;
  return assembled({ width, height }, [placed(picture, x, y, scale)]);
}

/** Return a picture in the top left corner of a size, and smaller if necessary. @param {SvgImage} picture @param {Size} size */
export function padded(picture, size) {
  const scale = Math.min(1, size.width / picture.width, size.height / picture.height);
  return assembled(size, [placed(picture, 0, 0, scale)]);
}

/** Return a picture as a group. Office programs misplace an SVG inside another. @param {SvgImage} picture @param {number} x @param {number} y */
function placed({ text }, x, y, scale = 1) {
  const svg = /** @type {SVGSVGElement} */ (new DOMParser().parseFromString(text, "image/svg+xml").firstElementChild);
  const group = mark("g", { transform: `translate(${x} ${y - svg.viewBox.baseVal.y * scale}) scale(${scale})` });
  group.append(...svg.children);
  return group;
}

/** @param {Size} size @param {Element[]} parts @returns {SvgImage} */
function assembled({ width, height }, parts) {
  const svg = portableSvg([filled(mark("rect", { width, height }), "--surface")]);
  set(svg, { width, height, viewBox: `0 0 ${width} ${height}` });
  svg.append(...parts);
  // The parts have some letters in common, and an ID must be unique.
  const definitions = new Map([...svg.querySelectorAll("defs > *")].map((element) => [element.id, element]));
  const labels = ["title", "desc"].flatMap((name) => svg.querySelector(name) ?? []);
  for (const element of svg.querySelectorAll("defs, title, desc")) element.remove();
  const defs = mark("defs");
  defs.append(...definitions.values());
  svg.prepend(...labels, defs);
  return { text: serialized(svg), width, height };
}

/** Only what's in the page has colors and positions to copy. @param {Element[]} elements */
function portableSvg(elements) {
  const svg = document.body.appendChild(mark("svg", { "text-rendering": "geometricPrecision" }));
  svg.append(...elements);
  const copy = portableCopy(svg);
  svg.remove();
  return copy;
}
