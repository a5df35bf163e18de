/** The pictures in the panel: how fresh reads are. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { textOf } from "../../support/page/elements.js";
import { Recording } from "../../support/page/recording.js";
import { useDocument } from "../../support/page/runs.js";

const document = useDocument();
const { render } = await import("lit");
const { binned, chart, heatMap, percent, span } = await import("../../../static/js/draw/charts.js");

/** Each point is a time in ms, a share, and its margin. */
const curveFrom = (share) => [
  [0, share, 0.02],
  [4, (share + 1) / 2, 0.01],
  [25, 0.995, 0.01],
  [100, 1, 0],
];
const reads = (count, since_us, fresh) => Array(count).fill({ since_us, fresh });
const MEASURED = [...reads(30, 3000, true), ...reads(10, 7000, false), ...reads(60, 500_000, true)];
const CELLS = [
  { w: 1, r: 2, fresh: 1, overlaps: true, write_ms: 1.234, read_ms: 8 },
  { w: 1, r: 1, fresh: 0.678, overlaps: false, write_ms: 1.234, read_ms: 2 },
  { w: 2, r: 1, fresh: 0.9999, overlaps: true, write_ms: 123.4, read_ms: 2 },
  { w: 2, r: 2, fresh: 0.99, overlaps: true, write_ms: 123.4, read_ms: 8 },
];

function rendered(template, tag = "div") {
  const box = document.createElement(tag);
  render(template, box);
  return box;
}

const number = (element, name) => Number(element.getAttribute(name));
const shiftOf = (element) => parseFloat(element.getAttribute("transform").slice("translate(".length));

test("the curve, the mark, and the measured reads are where the axes say", () => {
  const box = rendered(chart(curveFrom(0.6), binned(MEASURED, curveFrom(0.6)), [4, 0.8], () => {}));
  const tick = (text) => [...box.querySelectorAll(".tick")].find((label) => textOf(label) === text);
  const yOf = (text) => number(tick(text).previousElementSibling, "y1");
  const [left, right] = ["0", "100"].map((text) => number(tick(text), "x"));
  const assertNear = (actual, expected) => assert.ok(Math.abs(actual - expected) < 0.01, `${actual} ≠ ${expected}`);

  const curve = box
    .querySelector(".curve")
    .getAttribute("d")
    .match(/[\d.]+/g)
    .map(Number);
  // Time has the scale of its square root.
  const expected = [left, yOf("60%"), left + 0.2 * (right - left), yOf("80%")];
  for (const [i, coordinate] of expected.entries()) assertNear(curve[i], coordinate);
  assertNear(shiftOf(box.querySelector(".reading-mark")), expected[2]);
  assertNear(number(box.querySelector(".reading-mark circle"), "cy"), expected[3]);

  const dots = [...box.querySelectorAll(".measured")];
  assert.deepEqual(dots.map(textOf), ["30", "10", "60"]);
  assertNear(shiftOf(dots[2]), right);
  assertNear(number(dots[2].querySelector("rect"), "y") + 4, yOf("100%"));
  // With 60 of 60, the 99% interval of Wilson starts at 60 / (60 + 2.576²).
  const shareAt = (y) => 1 - (0.2 * (y - yOf("100%"))) / (yOf("80%") - yOf("100%"));
  assertNear(100 * shareAt(number(dots[2].querySelector("line"), "y1")), 90.04);
});

test("the pointer picks the nearest point of the curve", () => {
  const picked = [];
  const svg = rendered(chart(curveFrom(0.6), [], [4, 0.8], (index) => picked.push(index))).querySelector("svg");
  Object.defineProperty(svg, "clientWidth", { value: 680 });
  for (const offsetX of [0, 210, 380, 680])
    svg.dispatchEvent(Object.defineProperty(new PointerEvent("pointermove"), "offsetX", { value: offsetX }));
  assert.deepEqual(picked, [0, 1, 2, 3]);
});

test("an uncertain share is never rounded to 0% or 100%, and a time has two digits", () => {
  const shares = [0, 0.00001, 0.0001, 0.005, 0.01, 0.5, 0.99, 0.995, 0.9999, 0.99999, 1];
  assert.equal(shares.map(percent).join(" "), "0% < 0.01% 0.01% 0.50% 1.0% 50.0% 99.0% 99.50% 99.99% > 99.99% 100%");
  assert.deepEqual([0.1234, 12.34, 123.4].map(span), ["0.12 ms", "12 ms", "123 ms"]);
});

test("the map has a row for each w, marks the cluster's own cell, and follows the arrow keys", (context) => {
  const chosen = [];
  const table = rendered(
    heatMap(CELLS, { n: 2, w: 2, r: 1 }, (quorums) => chosen.push(quorums)),
    "table",
  );
  document.body.append(table);
  context.after(() => table.remove());
  assert.deepEqual([...table.querySelectorAll(".fresh")].map(textOf), ["67%", "100%", "99.9%", "99%"]);
  const own = table.querySelector("[aria-current]");
  own.click();
  assert.deepEqual(chosen, [{ r: 1, w: 2 }]);

  own.focus();
  const visited = ["ArrowUp", "ArrowUp", "ArrowRight", "x", "ArrowDown", "ArrowLeft"].map((key) => {
    const event = new KeyboardEvent("keydown", { key, cancelable: true });
    assert.equal(document.activeElement.dispatchEvent(event), key === "x");
    assert.ok(
      [...table.querySelectorAll("button")].every(
        (cell) => (cell.tabIndex === 0) === (cell === document.activeElement),
      ),
    );
    return `w${document.activeElement.dataset.w} r${document.activeElement.dataset.r}`;
  });
  assert.deepEqual(visited, ["w1 r1", "w1 r1", "w1 r2", "w1 r2", "w2 r2", "w2 r1"]);
});

test("the charts are as recorded", () => {
  const recording = new Recording(import.meta.filename, "charts");
  const pictures = {
    "a low curve": rendered(chart(curveFrom(0.2), binned(MEASURED, curveFrom(0.2)), [4, 0.6], () => {})),
    "a medium curve": rendered(
      chart(curveFrom(0.7), binned(MEASURED.slice(0, 30), curveFrom(0.7)), [0, 0.7], () => {}),
    ),
    "a high curve": rendered(chart(curveFrom(0.97), [], [25, 0.995], () => {})),
    "a map": rendered(
      heatMap(CELLS, { n: 2, w: 2, r: 1 }, () => {}),
      "table",
    ),
  };
  for (const [name, picture] of Object.entries(pictures)) {
    recording.begin(name);
    recording.addDrawing({ picture: [picture] });
  }
  recording.check();
});
