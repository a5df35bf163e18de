/** No value looks like a state, such as OK or FAIL. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Palette, STYLES } from "../../../static/js/model/values.js";
import { forgetStyles, useDocument } from "../../support/page/runs.js";

const document = useDocument();
const { render } = await import("lit");
const { valueBox } = await import("../../../static/js/draw/labels.js");
const { SHAPES } = await import("../../../static/js/draw/values.js");

const TOKENS = readFileSync(new URL("../../../static/css/tokens.css", import.meta.url), "utf8");
/** In Oklab, people just notice a distance of 0.02. */
const DISTANCE_MIN = 0.07;
/** A color this close in hue has the same name, however light it is. */
const DEGREES_MIN = 25;

/** Return the light and the dark color of a property's first declaration. */
function colorsOf(property, css) {
  const [light, dark = light] = css.match(new RegExp(`${property}: ([^;]+);`))[1].match(/#\w{6}/g);
  return { light, dark };
}

/** Return the lightness and the two color axes of "#rrggbb" (Ottosson 2020). */
function oklab(hex) {
  const times = (matrix, vector) => matrix.map((row) => row.reduce((sum, factor, i) => sum + factor * vector[i], 0));
  const channels = [1, 3, 5].map((i) => Number.parseInt(hex.slice(i, i + 2), 16) / 255);
  const linear = channels.map((c) => (c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4));
  const toCones = [
    [0.4122, 0.5363, 0.0514],
    [0.2119, 0.6807, 0.1074],
    [0.0883, 0.2817, 0.63],
  ];
  const toLab = [
    [0.2105, 0.7936, -0.0041],
    [1.978, -2.4286, 0.4506],
    [0.0259, 0.7828, -0.8087],
  ];
  return times(toLab, times(toCones, linear).map(Math.cbrt));
}

function difference(first, second) {
  const [a, b] = [oklab(first), oklab(second)];
  const hue = ([, x, y]) => (Math.atan2(y, x) * 180) / Math.PI;
  const degrees = Math.abs(hue(a) - hue(b));
  return { distance: Math.hypot(...a.map((axis, i) => axis - b[i])), degrees: Math.min(degrees, 360 - degrees) };
}

test("no value has the color of OK or FAIL, in either theme", () => {
  const tooClose = [];
  for (let style = 0; style < STYLES; style++) {
    const rule = TOKENS.slice(TOKENS.indexOf(`[data-color="${style}"]`));
    for (const property of ["--value", "--value-line"]) {
      for (const state of ["--ok", "--fail"]) {
        for (const [theme, color] of Object.entries(colorsOf(property, rule))) {
          const { distance, degrees } = difference(color, colorsOf(state, TOKENS)[theme]);
          if (distance < DISTANCE_MIN || degrees < DEGREES_MIN)
            tooClose.push(`${property} ${style} and ${state}, ${theme}: ${distance.toFixed(3)}, ${degrees.toFixed()}°`);
        }
      }
    }
  }
  assert.deepEqual(tooClose, []);
});

test("a value that looks like a version is in quotes next to its own", () => {
  const textsOf = (text, version) => {
    const layer = document.createElementNS("http://www.w3.org/2000/svg", "g");
    render(valueBox({ text, version, style: 0 }, { x: 0, y: 0, width: 120, height: 30 }, 14), layer);
    return [...layer.querySelectorAll("text")].map(({ textContent }) => textContent);
  };
  assert.deepEqual(textsOf("w48", "v46"), ["“w48”", "v46"]);
  assert.deepEqual(textsOf("w48", ""), ["w48"]);
  assert.deepEqual(textsOf("plum", "v46"), ["plum", "v46"]);
});

test("each style has its own shape, and it's one without a meaning on the stage", () => {
  const neutral = ["bowl", "circle", "clover", "diamond", "drop", "heart", "leaf", "square", "star", "triangle"];
  assert.deepEqual(Object.keys(SHAPES).sort(), neutral);
  assert.equal(new Set(Object.values(SHAPES)).size, STYLES);
});

test("values on screen differ, and keep their style while they're there", () => {
  forgetStyles();
  const palette = new Palette();
  const styles = (texts) => {
    palette.show(new Set(texts));
    return texts.map((text) => palette.styleOf(text));
  };
  assert.deepEqual(styles(["apple", "plum", "∅"]), [0, 1, "deleted"]);
  // These two prefer the same style. They keep theirs in another run, where they come in the other order.
  const [nut, pear] = styles(["nut", "pear"]);
  const next = new Palette();
  next.show(new Set(["pear", "nut"]));
  assert.deepEqual([next.styleOf("nut"), next.styleOf("pear")], [nut, pear]);
  const many = Array.from({ length: 40 }, (_, i) => `w${i}`);
  const first = styles(many.slice(0, 10));
  assert.deepEqual(first.toSorted(), [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  const all = styles(["apple", ...many]);
  assert.equal(new Set(all).size, 41);
  assert.deepEqual(all.slice(1, 11), first);
});
