/** Exported pictures: what a portable copy keeps, how pictures are put together, and the frames of a GIF. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LETTER, useGraphics } from "../../support/page/fake_graphics.js";
import { Recording } from "../../support/page/recording.js";
import { timelineOf } from "../../support/page/runs.js";
import { viewOf } from "../../support/page/screen.js";

const { padded, resized, row, withText } = await import("../../../static/js/draw/export/figure.js");
const { animation, gif } = await import("../../../static/js/draw/export/gif.js");
const { EM, outlineOf } = await import("../../../static/js/draw/export/glyphs.js");
const { OffscreenStage, STAGE_SIZE } = await import("../../../static/js/draw/export/stage.js");
const { raster, save, spacetimePicture } = await import("../../../static/js/draw/export/pictures.js");
const { portableCopy, serialized } = await import("../../../static/js/draw/export/portable.js");

/** Return the portable copy of some SVG. */
function copyOf(markup) {
  const box = document.body.appendChild(document.createElement("div"));
  box.innerHTML = `<svg>${markup}</svg>`;
  try {
    return portableCopy(box.firstElementChild);
  } finally {
    box.remove();
  }
}

const attributesOf = (element) => Object.fromEntries([...element.attributes].map(({ name, value }) => [name, value]));
const shapesOf = (markup) => [...copyOf(markup).children].slice(1).map(attributesOf);
const parsed = ({ text }) => new DOMParser().parseFromString(text, "image/svg+xml").firstElementChild;
const all = (svg, selector, name) => [...svg.querySelectorAll(selector)].map((element) => element.getAttribute(name));

/** Return a picture of one color, whose origin is below its top, as if it had a caption. */
function plain(width, height, color = "#ff0000") {
  const contents = `<title>${color}</title><defs><path id="a"/></defs><circle fill="${color}"/>`;
  return {
    width,
    height,
    text: `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 -10 ${width} ${height}">${contents}</svg>`,
  };
}

test("a copy has only a shape's place and its paints, in plain colors", (context) => {
  useGraphics(context);
  const line = 'stroke="color(srgb 1 0.5 0)" stroke-width="2.5px" stroke-dasharray="4px, 2px" stroke-linecap="round"';
  assert.deepEqual(
    shapesOf(`<rect class="a" x="1" y="2" width="3" height="4" rx="5" fill="rgba(1, 2, 255, 0.5)" fill-opacity="0.5"/>
      <g opacity="0.5"><circle cx="1" cy="2" r="3" stroke="rgb(0, 0, 0)" stroke-opacity="0.4"/></g>
      <line x1="1" y1="2" x2="3" y2="4" fill="none" ${line} stroke-linejoin="bevel"/>`),
    [
      { x: "1", y: "2", width: "3", height: "4", rx: "5", fill: "#0102ff", "fill-opacity": "0.25" },
      {
        cx: "1",
        cy: "2",
        r: "3",
        fill: "#000000",
        "fill-opacity": "0.500",
        stroke: "#000000",
        "stroke-opacity": "0.200",
        "stroke-width": "1",
      },
      {
        x1: "1",
        y1: "2",
        x2: "3",
        y2: "4",
        fill: "none",
        stroke: "#ff8000",
        "stroke-width": "2.5",
        "stroke-dasharray": "4 2",
        "stroke-linecap": "round",
        "stroke-linejoin": "bevel",
      },
    ],
  );
  assert.throws(() => copyOf("<ellipse/>"), /can't export <ellipse>/);
  assert.throws(() => copyOf('<path fill="oklch(1 0 0)"/>'), /can't export oklch/);
});

test("a copy leaves out what can't be seen", (context) => {
  useGraphics(context);
  const unseen = [
    'display="none"',
    'opacity="0"',
    'visibility="hidden"',
    'class="hit"',
    'fill="none"',
    'fill-opacity="0"',
  ];
  const paths = unseen.map((attribute) => `<path d="M0 0" ${attribute}/>`).join("");
  assert.deepEqual(shapesOf(`<g transform="scale(2)">${paths}</g><title>a</title><text> </text>`), []);
});

test("a letter's outline has its corners, and its hole runs the other way", (context) => {
  useGraphics(context);
  const style = { fontFamily: "Rings", getPropertyValue: () => "400" };
  const contours = outlineOf("o", style)
    .match(/M[^M]+Z/g)
    .map((contour) => contour.match(/-?\d+/g).map(Number));
  // The shoelace formula.
  const areaOf = (numbers) =>
    numbers.reduce(
      (sum, x, i) => (i % 2 ? sum : sum + (x * numbers.at(i - 1) - numbers.at(i - 2) * numbers[i + 1]) / 2),
      0,
    );
  const { width, height, stroke } = LETTER;
  const areas = contours.map((contour) => Math.round((100 * areaOf(contour)) / EM ** 2) / 100);
  assert.deepEqual(areas.map(Math.abs), [
    width * height,
    Number(((width - 2 * stroke) * (height - 2 * stroke)).toFixed(2)),
  ]);
  assert.ok(areas[0] * areas[1] < 0);
  assert.ok(contours.every(({ length }) => length <= 2 * 8));
});

test("text becomes glyphs at the browser's places, and keeps its words as a label", (context) => {
  useGraphics(context);
  const copy = copyOf(
    '<text x="10" y="20" font-size="20" stroke="rgb(255, 255, 255)" stroke-width="3px"> ab \n 🍎 سلام </text>',
  );
  const [definitions, halo, line] = copy.children;
  assert.equal(line.getAttribute("aria-label"), "ab 🍎 سلام");
  assert.equal(line.getAttribute("transform"), "translate(10 20) scale(0.02)");
  assert.deepEqual(all(line, "use", "x"), ["0", "500", "1500", "3000"]);
  assert.deepEqual([halo.getAttribute("stroke-width"), all(halo, "use", "x")], ["150", ["0", "500", "3000"]]);
  // In this font, all letters are the same.
  assert.deepEqual(
    [...definitions.children].map(({ localName }) => localName),
    ["path", "image"],
  );
  assert.deepEqual(
    [...new Set(all(line, "use", "xlink:href"))],
    [...definitions.children].map(({ id }) => `#${id}`),
  );
  assert.match(serialized(copyOf("<text>a\u0001</text>")), /aria-label="a\ufffd"/);
});

test("pictures are put in a row, scaled, and padded", (context) => {
  useGraphics(context);
  const placing = (picture) => [picture.width, picture.height, ...all(parsed(picture), "g", "transform")];
  const [wide, tall] = [plain(200, 100), plain(50, 120, "#0000ff")];
  assert.deepEqual(placing(row([wide, tall])), [250, 120, "translate(0 10) scale(1)", "translate(200 10) scale(1)"]);
  assert.deepEqual(placing(resized(wide, { width: 100, height: null })), [100, 50, "translate(0 5) scale(0.5)"]);
  assert.deepEqual(placing(resized(wide, { width: null, height: 200 })), [400, 200, "translate(0 20) scale(2)"]);
  assert.deepEqual(placing(resized(wide, { width: 100, height: 100 })), [100, 100, "translate(0 30) scale(0.5)"]);
  assert.deepEqual(placing(resized(wide, { width: 400, height: 100 })), [400, 100, "translate(100 10) scale(1)"]);
  assert.equal(resized(wide, { width: null, height: null }), wide);
  assert.deepEqual(placing(padded(wide, { width: 400, height: 400 })), [400, 400, "translate(0 10) scale(1)"]);
  assert.deepEqual(placing(padded(wide, { width: 100, height: 400 })), [100, 400, "translate(0 5) scale(0.5)"]);
  assert.deepEqual(placing(padded(tall, { width: 100, height: 60 })), [100, 60, "translate(0 5) scale(0.5)"]);
  assert.equal(withText(wide, []), wide);

  const both = parsed(row([wide, tall]));
  assert.deepEqual([all(both, "defs > *", "id"), all(both, "circle", "fill")], [["a"], ["#ff0000", "#0000ff"]]);
  assert.deepEqual(
    [...both.querySelectorAll("title")].map(({ textContent }) => textContent),
    ["#ff0000"],
  );
});

test("a GIF holds still frames and the last one, and can be canceled", async (context) => {
  useGraphics(context);
  const canvas = await raster(plain(8, 4));
  assert.deepEqual([canvas.width, canvas.height], [16, 8]);
  const frames = [true, false, false].map((isStill, at_us) => ({ at_us, isStill }));
  const draw = ({ at_us }) => plain(8, 4, at_us ? "#0000ff" : "#ff0000");
  const progress = [];
  const file = await animation(frames, draw, (part) => progress.push(part));
  const bytes = Buffer.from(await file.arrayBuffer());
  assert.deepEqual([file.type, bytes.readUInt16LE(6), bytes.readUInt16LE(8)], ["image/gif", 8, 4]);
  // Each frame starts with a block that has its flags, and its delay in hundredths of a second.
  const blocks = [...bytes.toString("latin1").matchAll(/!\xf9./g)].map(({ index }) => index + 3);
  assert.deepEqual(
    blocks.map((at) => bytes.readUInt16LE(at + 1)),
    [200, 7, 200],
  );
  assert.deepEqual([progress, bytes.at(-1)], [[0, 1 / 3, 2 / 3], 0x3b]);
  assert.equal(await animation(frames, draw, undefined, () => false), null);

  const recording = new Recording(import.meta.filename, "gif");
  recording.begin("red, and then twice blue");
  recording.addTexts("bytes", [bytes.toString("hex")]);
  recording.check();
});

test("a picture has no card for a client that has done nothing, unless its animation needs one", async (context) => {
  useGraphics(context);
  const timeline = await timelineOf("new-old-inversion");
  const offscreen = new OffscreenStage(timeline, "x", STAGE_SIZE, viewOf(timeline, 0).selection);
  const cardsAt = (at_us) => {
    offscreen.at(at_us, false);
    return offscreen.box.querySelectorAll("g.client").length;
  };
  const [atStart, atEnd] = [cardsAt(0), cardsAt(timeline.until_us)];
  assert.ok(atStart < atEnd);
  offscreen.keepLayout([{ at_us: 0 }, { at_us: timeline.until_us }]);
  assert.equal(cardsAt(0), atEnd);
  offscreen.close();
});

test("a copy leaves out the cards that are folded for gossip", (context) => {
  useGraphics(context);
  const card = (name) => `<g class="${name}"><rect width="5" height="5" style="fill: #000; visibility: visible"/></g>`;
  const rectanglesOf = (name) => copyOf(card(name)).querySelectorAll("rect").length;
  assert.deepEqual([rectanglesOf("client"), rectanglesOf("client folded")], [1, 0]);
});

test("exported pictures are as recorded, and leave nothing in the page", async (context) => {
  useGraphics(context);
  const recording = new Recording(import.meta.filename, "pictures");
  const childrenBefore = document.body.childElementCount;
  const timeline = await timelineOf("new-old-inversion");
  const end = viewOf(timeline, timeline.until_us);
  const offscreen = new OffscreenStage(timeline, "x", STAGE_SIZE, end.selection);
  assert.deepEqual(
    [offscreen.box.style.width, offscreen.box.style.height, offscreen.box.inert],
    ["940px", "500px", true],
  );
  assert.ok(offscreen.box.isConnected, "only what's in the page has colors and positions");
  offscreen.stage.size = { width: 400, height: 300 };
  const stages = [timeline.flights[0].from_us + 300, end.at_us].map((at_us) => offscreen.at(at_us, false));
  offscreen.close();
  assert.match(parsed(stages[1]).querySelector("title").textContent, /^Ada’s write of pear v2 is OK/);

  const paragraph = { text: "Ben reads pear, and then apple. ".repeat(4), weight: 700, color: "--ink" };
  const longCaption = { headline: ["Ben reads apple"], detail: paragraph.text.repeat(3) };
  const stripes = '<defs><pattern id="p" width="12"><rect width="5" opacity="0.3"/></pattern></defs>';
  const pictures = {
    "a write in flight": parsed(stages[0]),
    "its end": parsed(stages[1]),
    "a diagram": parsed(await spacetimePicture(end)),
    "a caption of three lines": parsed(await spacetimePicture(viewOf(timeline, 0), longCaption)),
    "text below a picture": parsed(withText(plain(530, 100), [paragraph])),
    stripes: copyOf(
      `${stripes}<g opacity="0.5"><rect x="7" y="3" width="30" height="20" fill="url(#p)" transform="scale(2)"/></g>`,
    ),
    "an emoji": copyOf("<text>🍎</text>"),
  };
  for (const [name, picture] of Object.entries(pictures)) {
    recording.begin(name);
    recording.addDrawing({ picture: [picture] });
  }
  recording.check();
  assert.equal(document.body.childElementCount, childrenBefore);
});

test("a GIF of a run that's canceled leaves nothing in the page", async (context) => {
  useGraphics(context);
  let sizes;
  const shouldContinue = () => {
    sizes = [...document.querySelectorAll(".stage.offscreen")].map(({ style }) => `${style.width} ${style.height}`);
    return false;
  };
  const clusters = { timelines: [await timelineOf("overlap")], names: [], key: "x" };
  assert.equal(await gif(clusters, [{ at_us: 0 }], () => {}, shouldContinue), null);
  assert.deepEqual([sizes, document.querySelectorAll(".offscreen").length], [["720px 420px"], 0]);
});

test("a picture is saved as its text, or as a PNG of twice its size", async (context) => {
  useGraphics(context);
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const files = [];
  context.mock.method(URL, "createObjectURL", (blob) => `blob:${files.push(blob)}`);
  const click = context.mock.method(window.HTMLElement.prototype, "click", () => {});
  for (const format of ["svg", "png"]) await save(plain(8, 4), "stage", format);
  assert.deepEqual(
    click.mock.calls.map((call) => call.this.download),
    ["quorumscope-stage.svg", "quorumscope-stage.png"],
  );
  const contents = await Promise.all(files.map(async (file) => [file.type, await file.text()]));
  assert.deepEqual(contents, [
    ["image/svg+xml", plain(8, 4).text],
    ["image/png", "16 by 8"],
  ]);
});
