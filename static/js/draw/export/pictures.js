/**
 * Export a drawing as an SVG that needs no style sheet or font, or as a PNG. What isn't in the page is drawn in a hidden box.
 *
 * @import { Caption } from "../../model/caption_parts.js"
 * @import { Shown } from "../../model/picture_types.js"
 */
import { download } from "../../lib/dom.js";
import { loadStyles } from "../../lib/styles.js";
import { captionOf, headlineText } from "../../model/caption.js";
import { pictureOf } from "../../model/picture.js";
import { fitted, shortened, wrap } from "../labels.js";
import { violationCaption } from "../spacetime/violation.js";
import { mark, set } from "../svg.js";
import { portableCopy, serialized } from "./portable.js";

/** The height of a caption: a headline and two lines. It's fixed, because all frames of a GIF have the same size. */
const CAPTION = 84;
/** The space at both sides of a caption. */
const MARGIN = 12;
/** With more messages, the space-time diagram would be unreadable. */
const MESSAGES_MAX = 150;

// An export draws each picture only once.
await document.fonts?.load("1em Inter").catch(() => {});

/** @typedef {{ text: string, width: number, height: number }} SvgImage */

/**
 * Return the drawing as it looks now, with its background.
 * @param {SVGSVGElement} svg a drawing in the page
 * @param {Caption} caption
 * @param {{ svg: SVGSVGElement, height: number } | null} [below] another drawing
 * @returns {SvgImage}
 */
export function standalone(svg, caption, below = null) {
  const drawing = svg.viewBox.baseVal;
  const [width, height] = [drawing.width, CAPTION + drawing.height + (below?.height ?? 0)].map(Math.round);
  const backdrop = mark("g");
  backdrop.append(filled(mark("rect", { y: -CAPTION, width, height }), "--surface"), ...captionLines(caption, width));
  // Only what's in the page has colors and positions to copy.
  svg.prepend(backdrop);
  const copy = portableCopy(svg);
  backdrop.remove();
  if (below) copy.append(placed(portableCopy(below.svg), drawing.height));
  copy.prepend(mark("title", {}, headlineText(caption)), mark("desc", {}, caption.detail));
  set(copy, { width, height, viewBox: `0 ${-CAPTION} ${width} ${height}` });
  return { text: serialized(copy), width, height };
}

/** Return the contents of a copy as a group. @param {Element} copy @param {number} y */
function placed(copy, y) {
  const group = mark("g", { transform: `translate(0 ${y})` });
  group.append(...copy.children);
  return group;
}

/** Return a caption as lines of text above the drawing. @param {Caption} caption @param {number} width */
function captionLines(caption, width) {
  const room = width - 2 * MARGIN;
  /** @param {string} text @param {number} y @param {number} size @param {number} weight @param {string} color */
  const line = (text, y, size, weight, color) => {
    const attributes = { x: width / 2, y, "text-anchor": "middle", "font-size": size, "font-weight": weight };
    return filled(mark("text", attributes, shortened(text, room / size, weight)), color);
  };
  const headline = fitted(headlineText(caption), { size: 20, width: room, weight: 700 });
  const isLong = wrap(caption.detail, room / 14).length > 2;
  const { size, baselines } = isLong ? { size: 12, baselines: [-32, -18, -4] } : { size: 14, baselines: [-26, -8] };
  const details = wrap(caption.detail, room / size, baselines.length);
  return [
    line(headline.text, -50, headline.size, 700, "--ink"),
    ...details.map((text, i) => line(text, baselines[i], size, 400, "--ink-soft")),
  ];
}

/** @param {SVGElement} element @param {string} token a color of the theme */
export function filled(element, token) {
  element.style.fill = `var(${token})`;
  return element;
}

/**
 * @param {SvgImage} picture
 * @param {number} [scale] pixels per unit of the drawing
 * @returns {Promise<HTMLCanvasElement>}
 */
export async function raster({ text, width, height }, scale = 2) {
  const image = new Image(width, height);
  image.src = `data:image/svg+xml,${encodeURIComponent(text)}`;
  await image.decode();
  const canvas = document.createElement("canvas");
  canvas.width = Math.round(width * scale);
  canvas.height = Math.round(height * scale);
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d", { willReadFrequently: true }));
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas;
}

/** @param {HTMLCanvasElement} canvas @returns {Promise<Blob>} */
function png(canvas) {
  return new Promise((resolve, reject) =>
    canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error("no picture"))), "image/png"),
  );
}

/** @param {string} className the CSS class of the drawing @param {{ width: number, height: number }} [size] */
export function offscreenBox(className, size) {
  const box = document.createElement("div");
  box.className = `${className} offscreen`;
  if (size) Object.assign(box.style, { width: `${size.width}px`, height: `${size.height}px` });
  box.setAttribute("aria-hidden", "true");
  box.inert = true;
  document.body.append(box);
  return box;
}

/** Return the last part of a run as a space-time diagram, with its caption. @param {Shown} shown @returns {Promise<SvgImage>} */
export async function spacetimePicture(shown, caption = violationCaption(shown) ?? captionOf(pictureOf(shown))) {
  const [{ drawAll }] = await Promise.all([import("../spacetime/diagram.js"), loadStyles("spacetime")]);
  const { timeline, at_us } = shown;
  const from_us = timeline.flightsBetween(timeline.from_us, at_us).at(-MESSAGES_MAX)?.from_us;
  const box = offscreenBox("spacetime");
  try {
    return standalone(box.appendChild(drawAll(shown, from_us ?? timeline.from_us)), caption);
  } finally {
    box.remove();
  }
}

/** Download a picture. @param {SvgImage} picture @param {string} name @param {string} format "svg" or "png" */
export async function save(picture, name, format) {
  const blob =
    format === "svg" ? new Blob([picture.text], { type: "image/svg+xml" }) : await png(await raster(picture));
  download(blob, `quorumscope-${name}.${format}`);
}
