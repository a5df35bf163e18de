/**
 * Copy a drawing into the part of SVG 1.1 that all programs show alike: plain shapes in plain colors.
 *
 * Outside browsers, embedded fonts are ignored, and a wider font runs words together. So text becomes outlines, as in
 * Matplotlib. tests/support/portable_svg.py lists what a copy may contain.
 */
import { mark, px, set } from "../svg.js";
import { bitmapOf, EM, outlineOf } from "./glyphs.js";

/** The attributes that place each kind of shape. @type {Record<string, string[]>} */
const GEOMETRY = {
  circle: ["cx", "cy", "r"],
  line: ["x1", "y1", "x2", "y2"],
  path: ["d"],
  rect: ["x", "y", "width", "height", "rx"],
};
/** During gossip, a client's card only has its buttons, which a picture lacks. */
const NOT_SHOWN = "defs, title, [data-hit], .hit, .client.folded";
const XLINK = "http://www.w3.org/1999/xlink";

/** An emoji has colors, which an outline would lose. */
const EMOJI = /(?:\p{Emoji_Presentation}|\p{Emoji}\uFE0F)(?:\p{Emoji_Presentation}|\p{M}|\u200D.)*/u;
/** In scripts such as Arabic, a letter's shape depends on its neighbors. */
const JOINED_WORD = /(?:(?![\p{sc=Latn}\p{sc=Grek}\p{sc=Cyrl}\p{sc=Han}])\p{L}\p{M}*)+/u;
const GLYPH = new RegExp(`${EMOJI.source}|${JOINED_WORD.source}|\\S\\p{M}*`, "gu");

/** @typedef {Record<string, string | number>} Attributes */

/** Return an SVG without a size that draws the same as one in the page. @param {SVGSVGElement} svg */
export function portableCopy(svg) {
  const definitions = new Definitions();
  const root = mark("svg");
  root.setAttributeNS("http://www.w3.org/2000/xmlns/", "xmlns:xlink", XLINK);
  root.append(definitions.element, ...copyChildren(svg, definitions));
  return root;
}

/** The glyphs and clip paths of a picture. */
class Definitions {
  element = mark("defs");
  /** @type {Set<string>} */
  ids = new Set();

  /**
   * Return an element's ID. It comes from its content, so several pictures can be pasted into one page.
   * @param {Element} definition
   */
  add(definition) {
    let hash = 0;
    for (const letter of definition.outerHTML) hash = (hash * 131 + letter.charCodeAt(0)) % (2 ** 40 - 87);
    definition.id = `q${hash.toString(36)}`;
    if (!this.ids.has(definition.id)) this.element.append(definition);
    this.ids.add(definition.id);
    return definition.id;
  }

  /** Return a group that only shows inside a shape. @param {Element} shape @param {Element[]} children */
  clipped(shape, children) {
    const clip = mark("clipPath");
    clip.append(shape);
    return group({ "clip-path": `url(#${this.add(clip)})` }, children);
  }
}

/** @param {Element} parent @param {Definitions} definitions @returns {Element[]} */
function copyChildren(parent, definitions) {
  return [...parent.children].flatMap((original) => {
    const style = getComputedStyle(original);
    const opacity = Number(style.getPropertyValue("opacity"));
    if (original.matches(NOT_SHOWN) || style.display === "none" || opacity === 0) return [];
    const copies = copy(original, style, definitions);
    if (opacity < 1) fade(copies, opacity);
    const transform = original.getAttribute("transform");
    return copies.length && transform ? [group({ transform }, copies)] : copies;
  });
}

/** Fade each paint, because LibreOffice gets a group's opacity wrong. @param {Element[]} copies @param {number} opacity */
function fade(copies, opacity) {
  for (const element of copies) {
    for (const property of ["fill", "stroke"].filter((name) => element.hasAttribute(name))) {
      const own = Number(element.getAttribute(`${property}-opacity`) ?? 1);
      element.setAttribute(`${property}-opacity`, (own * opacity).toFixed(3));
    }
    fade([...element.children], opacity);
  }
}

/** @param {Element} original @param {CSSStyleDeclaration} style @param {Definitions} definitions @returns {Element[]} */
function copy(original, style, definitions) {
  if (original instanceof SVGGElement) return copyChildren(original, definitions);
  if (original instanceof SVGSVGElement) return [copyViewport(original, definitions)];
  if (style.visibility !== "visible") return [];
  if (original instanceof SVGTextElement) return copyText(original, style, definitions);
  const shape = bareShape(original);
  if (style.fill.startsWith("url(")) return [definitions.clipped(shape, [stripes(original, style.fill)])];
  const paints = { ...paint("fill", style.fill, style.fillOpacity), ...strokeOf(style) };
  if (!paints.fill && !paints.stroke) return [];
  set(shape, { fill: "none", ...paints });
  return [shape];
}

/** Copy an SVG inside the drawing, which has the same scale. @param {SVGSVGElement} svg @param {Definitions} definitions */
function copyViewport(svg, definitions) {
  const [x, y, width, height] = [svg.x, svg.y, svg.width, svg.height].map((length) => px(length.baseVal.value));
  const content = definitions.clipped(mark("rect", { width, height }), copyChildren(svg, definitions));
  return group({ transform: `translate(${x} ${y})` }, [content]);
}

/** @param {Element} original */
function bareShape(original) {
  const geometry = GEOMETRY[original.localName];
  if (!geometry) throw new Error(`can't export <${original.localName}>`);
  const shape = /** @type {Element} */ (original.cloneNode());
  for (const name of shape.getAttributeNames()) if (!geometry.includes(name)) shape.removeAttribute(name);
  return shape;
}

/**
 * Cover a shape with the stripes of its pattern, which is one turned bar. Not all programs can turn a pattern.
 * @param {Element} shape @param {string} fill the pattern's URL
 */
function stripes(shape, fill) {
  const pattern = /** @type {SVGPatternElement} */ (document.querySelector(fill.match(/#[\w-]+/)?.[0] ?? ""));
  const bar = /** @type {SVGRectElement} */ (pattern.firstElementChild);
  const [period, thickness] = [pattern, bar].map(({ width }) => width.baseVal.value * Math.SQRT2);
  const { x, y, width, height } = /** @type {SVGGraphicsElement} */ (shape).getBBox();
  let d = "";
  for (let left = x - ((x + y) % period); left < x + width + height; left += period)
    d += `M${px(left)} ${px(y)}h${px(thickness)}l${px(-height)} ${px(height)}h${px(-thickness)}Z`;
  const style = getComputedStyle(bar);
  return mark("path", { d, ...paint("fill", style.fill, style.getPropertyValue("opacity")) });
}

/**
 * Put each glyph where the browser has put it. The label keeps the words, for screen readers and for searching.
 * @param {SVGTextElement} text @param {CSSStyleDeclaration} style @param {Definitions} definitions
 */
function copyText(text, style, definitions) {
  const words = collapsed(text);
  if (!text.getNumberOfChars()) return [];
  if (!text.firstElementChild) return copySpan(text, { words, first: 0, style }, definitions);
  let end = 0;
  return [...text.childNodes].flatMap((node) => {
    const spanWords = node.nodeType === Node.COMMENT_NODE ? "" : collapsed(node);
    if (!spanWords) return [];
    const first = words.indexOf(spanWords, end);
    end = first + spanWords.length;
    const spanStyle = node instanceof Element ? getComputedStyle(node) : style;
    return copySpan(text, { words: spanWords, first, style: spanStyle }, definitions);
  });
}

/** Positions count the characters that are left once white space has collapsed. @param {Node} node */
const collapsed = (node) => (node.textContent ?? "").replace(/[ \t\r\n]+/g, " ").replace(/^ | $/g, "");

/**
 * Copy a part of a text that has one style and one baseline.
 * @param {SVGTextElement} text
 * @param {{ words: string, first: number, style: CSSStyleDeclaration }} span first: the position of its first character
 * @param {Definitions} definitions
 */
function copySpan(text, { words, first, style }, definitions) {
  const last = text.getNumberOfChars() - 1;
  const scale = Number.parseFloat(style.fontSize) / EM;
  const start = text.getStartPositionOfChar(Math.min(first, last));
  const matches = [...words.matchAll(GLYPH)];
  const glyphs = matches.map(({ 0: letters, index }) => {
    const ends = [index, index + letters.length - 1].map((end) => text.getExtentOfChar(Math.min(first + end, last)));
    const left = Math.min(...ends.map(({ x }) => x));
    const glyph = EMOJI.test(letters) ? emoji(letters, style) : mark("path", { d: outlineOf(letters, style) });
    return linked(mark("use", { x: Math.round((left - start.x) / scale) }), `#${definitions.add(glyph)}`);
  });
  const transform = `translate(${px(start.x)} ${px(start.y)}) scale(${Number(scale.toPrecision(4))})`;
  const line = group({ "aria-label": words, transform, ...paint("fill", style.fill, style.fillOpacity) }, glyphs);
  const stroke = strokeOf(style, scale);
  if (!stroke.stroke) return [line];
  // A text's stroke is a halo behind it, and SVG 1.1 has no paint-order.
  const halo = glyphs.filter((_, i) => !EMOJI.test(matches[i][0])).map((glyph) => glyph.cloneNode(true));
  return [group({ transform, fill: "none", ...stroke, "stroke-linejoin": "round" }, halo), line];
}

/** @param {string} letters @param {CSSStyleDeclaration} style */
function emoji(letters, style) {
  const { url, box } = bitmapOf(letters, style);
  return linked(mark("image", box), url);
}

/** @param {Element} element @param {string} url */
function linked(element, url) {
  element.setAttributeNS(XLINK, "xlink:href", url);
  return element;
}

/** @param {CSSStyleDeclaration} style @param {number} [scale] that of the copy @returns {Attributes} */
function strokeOf(style, scale = 1) {
  const lengths = (/** @type {string} */ css) => css.match(/[\d.]+/g)?.map((length) => Number(length) / scale) ?? [];
  const stroke = paint("stroke", style.stroke, style.strokeOpacity);
  if (!stroke.stroke) return {};
  stroke["stroke-width"] = Number(lengths(style.strokeWidth)[0].toFixed(2));
  if (style.strokeDasharray !== "none") stroke["stroke-dasharray"] = lengths(style.strokeDasharray).join(" ");
  if (style.strokeLinecap !== "butt") stroke["stroke-linecap"] = style.strokeLinecap;
  if (style.strokeLinejoin !== "miter") stroke["stroke-linejoin"] = style.strokeLinejoin;
  return stroke;
}

/**
 * Return a color as #rrggbb and an opacity, or nothing if it's invisible.
 * @param {"fill" | "stroke"} property
 * @param {string} color as computed: rgb(), rgba(), or, for a mix, color(srgb)
 * @param {string} opacity
 * @returns {Attributes}
 */
function paint(property, color, opacity) {
  if (color === "none") return {};
  if (!/^(rgb|color\(srgb )/.test(color)) throw new Error(`can't export ${color}`);
  const [red, green, blue, alpha = 1] = color.match(/[\d.]+(e-\d+)?/g)?.map(Number) ?? [];
  const toByte = color.startsWith("rgb") ? 1 : 255;
  const bytes = [red, green, blue].map((channel) => Math.round(channel * toByte));
  const hex = bytes.map((byte) => byte.toString(16).padStart(2, "0")).join("");
  const combined = Number((alpha * Number(opacity)).toFixed(3));
  if (!combined) return {};
  return { [property]: `#${hex}`, ...(combined < 1 && { [`${property}-opacity`]: combined }) };
}

/** @param {Attributes} attributes @param {Node[]} children */
function group(attributes, children) {
  const element = mark("g", attributes);
  element.append(...children);
  return element;
}

/** Return a file's text. A value may have characters that XML forbids, even if they're escaped. @param {Element} svg */
export function serialized(svg) {
  return new XMLSerializer()
    .serializeToString(svg)
    .replace(/[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "\ufffd");
}
