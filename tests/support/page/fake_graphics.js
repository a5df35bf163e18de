/**
 * What an export needs from a browser, and happy-dom lacks: computed styles, the places of letters, and a canvas.
 * In this font, each letter is a square ring. tests/browser has the real ones.
 */
import { useDocument } from "./runs.js";

const document = useDocument();
const { window } = globalThis;
const { widthOf } = await import("../../../static/js/draw/labels.js");

/** In ems. A letter stands on the baseline. */
export const LETTER = { width: 0.5, height: 0.6, stroke: 0.1 };

const INHERITED = {
  fill: "rgb(0, 0, 0)",
  "fill-opacity": "1",
  stroke: "none",
  "stroke-opacity": "1",
  "stroke-width": "1px",
  "stroke-dasharray": "none",
  "stroke-linecap": "butt",
  "stroke-linejoin": "miter",
  visibility: "visible",
  "font-size": "16px",
  "font-weight": "400",
  "font-family": "Rings",
};
const THEME = { "--surface": "rgb(255, 255, 255)", "--ink": "rgb(16, 16, 16)", "--ink-soft": "rgb(96, 96, 96)" };

/** An element's style comes from its attributes, such as `fill`, and from a fill in a color of the theme. */
function computedStyle(element) {
  const own = (target, name) => THEME[target.style[name]?.match(/--[\w-]+/)?.[0]] ?? target.getAttribute(name);
  const inherited = (target, name) => (target ? (own(target, name) ?? inherited(target.parentElement, name)) : null);
  const getPropertyValue = (name) =>
    name in INHERITED ? (inherited(element, name) ?? INHERITED[name]) : (element.getAttribute(name) ?? "1");
  const dashed = (name) => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return new Proxy(
    {},
    { get: (_, name) => (name === "getPropertyValue" ? getPropertyValue : getPropertyValue(dashed(name))) },
  );
}

class Context {
  /** Returns the color of a point, as red, green, blue, and alpha. */
  colorAt = () => [0, 0, 0, 0];

  get size() {
    return Number(this.font.match(/(\d+)px/)[1]);
  }

  measureText() {
    const [right, top] = [LETTER.width, LETTER.height].map((ems) => ems * this.size);
    return {
      actualBoundingBoxLeft: 0,
      actualBoundingBoxRight: right,
      actualBoundingBoxAscent: top,
      actualBoundingBoxDescent: 0,
    };
  }

  fillText(_, left, baseline) {
    const [width, height, stroke] = Object.values(LETTER).map((ems) => ems * this.size);
    this.colorAt = (x, y) => {
      const depth = Math.min(x - left, left + width - x, baseline - y, y - baseline + height);
      return [0, 0, 0, depth > 0 && depth < stroke ? 255 : 0];
    };
  }

  /** An image is white, but its left half has the first color in its SVG. */
  drawImage({ src }, _x, _y, width) {
    const color = decodeURIComponent(src)
      .match(/#(..)(..)(..)/)
      .slice(1)
      .map((hex) => parseInt(hex, 16));
    this.colorAt = (x) => (x < width / 2 ? [...color, 255] : [255, 255, 255, 255]);
  }

  getImageData(_x, _y, width, height) {
    const data = new Uint8ClampedArray(4 * width * height);
    for (let i = 0; i < width * height; i++)
      data.set(this.colorAt((i % width) + 0.5, Math.floor(i / width) + 0.5), 4 * i);
    return { data, width, height };
  }
}

/** Add all of that until the end of a test. @param {import("node:test").TestContext} test */
export function useGraphics(test) {
  // The stage asks once whether it has a canvas. Later tests need the answer to be no.
  widthOf("");
  const replace = (target, replacements) => {
    for (const [name, value] of Object.entries(replacements)) {
      const original = target[name];
      target[name] = value;
      test.after(() => (target[name] = original));
    }
  };
  const classes = ["DOMParser", "XMLSerializer", "SVGGElement", "SVGSVGElement", "SVGTextElement"];
  replace(globalThis, {
    ...Object.fromEntries(classes.map((name) => [name, window[name]])),
    getComputedStyle: (element) => (element instanceof HTMLElement ? element.style : computedStyle(element)),
    Image: class {
      async decode() {}
    },
  });
  replace(window.HTMLCanvasElement.prototype, {
    getContext() {
      this.context ??= new Context();
      return this.context;
    },
    toBlob(done, type) {
      done(new Blob([`${this.width} by ${this.height}`], { type }));
    },
    toDataURL: () => "data:image/png;base64,",
  });
  const number = (element, name) => parseFloat(element.getAttribute(name) ?? 0);
  const startOf = (text, index) => {
    const advance = parseFloat(computedStyle(text).fontSize) * LETTER.width;
    return { x: number(text, "x") + index * advance, y: number(text, "y") };
  };
  replace(window.SVGTextElement.prototype, {
    getNumberOfChars() {
      return this.textContent.replace(/\s+/g, " ").trim().length;
    },
    getStartPositionOfChar(index) {
      return startOf(this, index);
    },
    getExtentOfChar(index) {
      return startOf(this, index);
    },
  });
  replace(window.SVGRectElement.prototype, {
    getBBox() {
      return Object.fromEntries(["x", "y", "width", "height"].map((name) => [name, number(this, name)]));
    },
  });

  // As in a standalone page, no style sheet has to load.
  const styles = document.head.appendChild(Object.assign(document.createElement("style"), { id: "all-styles" }));
  test.after(() => styles.remove());
}
