/**
 * Export a drawing as an SVG that needs no style sheet or font, or as a PNG. What isn't in the page is drawn in a hidden box.
 *
 * @import { Caption } from "../../model/caption_parts.js"
 * @import { Shown } from "../../model/picture_types.js"
 * @import { Selection } from "../../model/selection.js"
 * @import { Timeline } from "../../model/timeline.js"
 */
import { download } from "../../lib/dom.js";
import { loadStyles } from "../../lib/styles.js";
import { captionOf, headlineText } from "../../model/caption.js";
import { pictureOf } from "../../model/picture.js";
import { sceneAt } from "../../model/scene.js";
import { shortened, wrap } from "../labels.js";
import { violationCaption } from "../spacetime/violation.js";
import { loadMarks, Stage } from "../stage.js";
import { mark, set } from "../svg.js";

/** CSS properties that elements inherit. */
const INHERITED = [
  "visibility",
  "fill",
  "fill-opacity",
  "stroke",
  "stroke-width",
  "stroke-opacity",
  "stroke-dasharray",
  "stroke-linecap",
  "stroke-linejoin",
  "paint-order",
  "text-rendering",
  "marker-end",
  "font-family",
  "font-size",
  "font-weight",
  "text-anchor",
  "dominant-baseline",
  "letter-spacing",
];
/** CSS properties that elements don't inherit, with their defaults. @type {Record<string, string>} */
const OWN = { display: "inline", opacity: "1" };

/** Elements that only catch clicks. */
const NOT_SHOWN = "[data-hit], .hit";

/** The height of a caption: a headline and two lines. It's fixed, because all frames of a GIF have the same size. */
const CAPTION = 84;
/** With more messages, the space-time diagram would be unreadable. */
const MESSAGES_MAX = 150;

/** The site's font as a CSS rule. Without it, a picture uses the viewer's fonts. */
const FONT = await fetch(document.querySelector("link[as=font]")?.getAttribute("href") ?? "")
  .then(async (answer) => btoa(String.fromCharCode(...new Uint8Array(await answer.arrayBuffer()))))
  .then((data) => `@font-face { font-family: Inter; font-weight: 400 700; src: url(data:font/woff2;base64,${data}); }`)
  .catch(() => "");

// An export draws each picture only once.
await loadMarks();

/** @typedef {{ text: string, width: number, height: number }} SvgImage */

/**
 * Return the drawing as it looks now, with its background.
 * @param {SVGSVGElement} svg a drawing in the page
 * @param {Caption} caption
 * @returns {SvgImage}
 */
function standalone(svg, caption) {
  const { width } = svg.viewBox.baseVal;
  const top = -CAPTION;
  const height = svg.viewBox.baseVal.height - top;
  const copy = /** @type {SVGSVGElement} */ (svg.cloneNode(true));
  const copies = [...copy.querySelectorAll("*")];
  inlineStyles(svg, copy, null);
  for (const [i, original] of [...svg.querySelectorAll("*")].entries())
    inlineStyles(original, /** @type {Element} */ (copies[i]), original.parentElement);
  for (const element of copy.querySelectorAll(`${NOT_SHOWN}, [display="none"]`)) element.remove();
  copy.prepend(
    mark("title", {}, headlineText(caption)),
    mark("style", {}, FONT),
    mark("rect", { y: top, width, height, fill: computedColor("--surface"), stroke: "none" }),
    ...captionLines(caption, width),
  );
  set(copy, { width, height, viewBox: `0 ${top} ${width} ${height}` });
  return { text: new XMLSerializer().serializeToString(copy), width, height };
}

/** Return a caption as lines of text above the drawing. @param {Caption} caption @param {number} width */
function captionLines(caption, width) {
  /** @param {string} text @param {number} y @param {number} size @param {number} weight @param {string} color */
  const line = (text, y, size, weight, color) =>
    mark(
      "text",
      {
        x: width / 2,
        y,
        "text-anchor": "middle",
        "font-size": size,
        "font-weight": weight,
        fill: computedColor(color),
      },
      shortened(text, width / size, weight),
    );
  const [first = "", rest = ""] = wrap(caption.detail, width / 14, 2);
  return [
    line(headlineText(caption), -50, 20, 700, "--ink"),
    line(first, -26, 14, 400, "--ink-soft"),
    line(rest, -8, 14, 400, "--ink-soft"),
  ];
}

/**
 * Copy the computed styles of an element, and remove what only the page needs.
 * @param {Element} original
 * @param {Element} copy
 * @param {Element | null} parent the original's parent
 */
function inlineStyles(original, copy, parent) {
  const style = getComputedStyle(original);
  const parentStyle = parent && getComputedStyle(parent);
  for (const { name } of [...copy.attributes]) {
    if (/^(class|style|tabindex|role|aria-|data-(?!hit))/.test(name) && !copy.matches(NOT_SHOWN))
      copy.removeAttribute(name);
  }
  for (const property of INHERITED) {
    const value = style.getPropertyValue(property);
    if (value !== parentStyle?.getPropertyValue(property)) copy.setAttribute(property, value.replaceAll('"', "'"));
    else copy.removeAttribute(property);
  }
  for (const [property, defaultValue] of Object.entries(OWN)) {
    const value = style.getPropertyValue(property);
    if (parent && value !== defaultValue) copy.setAttribute(property, value);
  }
}

/** Return a color of the theme, as the browser computes it. @param {string} token */
function computedColor(token) {
  const probe = document.createElement("div");
  probe.style.color = `var(${token})`;
  document.body.append(probe);
  const color = getComputedStyle(probe).color;
  probe.remove();
  return color;
}

/**
 * @param {SvgImage} picture
 * @param {number} [scale] pixels per unit of the drawing
 * @returns {Promise<HTMLCanvasElement>}
 */
export async function raster({ text, width, height }, scale = 2) {
  const image = new Image(width, height);
  const address = URL.createObjectURL(new Blob([text], { type: "image/svg+xml" }));
  try {
    image.src = address;
    await image.decode();
  } finally {
    URL.revokeObjectURL(address);
  }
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
function offscreenBox(className, size) {
  const box = document.createElement("div");
  box.className = `${className} offscreen`;
  if (size) Object.assign(box.style, { width: `${size.width}px`, height: `${size.height}px` });
  box.setAttribute("aria-hidden", "true");
  box.inert = true;
  document.body.append(box);
  return box;
}

/** A stage for pictures of any moment of a run. */
export class OffscreenStage {
  /**
   * @param {Timeline} timeline
   * @param {string} key
   * @param {{ width: number, height: number }} size
   * @param {Selection} selection
   */
  constructor(timeline, key, size, selection) {
    this.timeline = timeline;
    this.key = key;
    this.selection = selection;
    this.box = offscreenBox("stage", size);
    this.stage = new Stage(this.box, null);
  }

  /** @param {number} at_us @param {boolean} isMoving @returns {SvgImage} */
  at(at_us, isMoving) {
    const { timeline, selection } = this;
    const scene = sceneAt(timeline, at_us, this.key);
    if (!scene) throw new Error("nothing to draw");
    const shown = { scene, timeline, at_us, isMoving, selection };
    this.stage.draw(shown);
    this.stage.move(shown);
    return standalone(/** @type {SVGSVGElement} */ (this.box.querySelector("svg")), captionOf(pictureOf(shown)));
  }

  close() {
    this.box.remove();
  }
}

/** Return the last part of a run as a space-time diagram, with its caption. @param {Shown} shown @returns {Promise<SvgImage>} */
export async function spacetimePicture(shown) {
  const [{ drawAll }] = await Promise.all([import("../spacetime/diagram.js"), loadStyles("spacetime")]);
  const { timeline, at_us } = shown;
  const from_us = timeline.flightsBetween(timeline.from_us, at_us).at(-MESSAGES_MAX)?.from_us;
  const caption = violationCaption(shown) ?? captionOf(pictureOf(shown));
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
