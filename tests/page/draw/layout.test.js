/** The layout of the stage: everything fits at its full size, in any box. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { overlaps } from "../../../static/js/draw/geometry.js";
import { BUTTON, footBox, layOut, magnificationOf } from "../../../static/js/draw/layout.js";

const WIDTHS = [304, 360, 390, 439, 440, 504, 683, 820, 910, 1400];
const HEIGHTS = [130, 160, 207, 208, 246, 255, 256, 280, 294, 342, 389, 390, 452, 540, 800];
const PLANS = [
  {},
  { arches: "never", hasSkews: true },
  { arches: "often", hasTallNodes: true },
  { foot: "plain" },
  { foot: "plain", hasTallNodes: true, namesLevels: true },
  { foot: "paxos" },
];

const names = (count, prefix) => Array.from({ length: count }, (_, i) => prefix + (i + 1));
const bottomOf = ({ y, height }) => y + height;

/** A prime, so that the sample has each size, each cluster, and each plan. */
const STRIDE = 11;

/** Call a function for a sample of the combinations of a size, a cluster, and a plan. */
function forManyCases(check) {
  const sizes = WIDTHS.flatMap((width) => HEIGHTS.map((height) => [width, height]));
  const clusters = [1, 3, 5, 9, 50].flatMap((nodes) => [0, 1, 2, 3, 26].map((clients) => [nodes, clients]));
  const cases = sizes.flatMap((size) => clusters.flatMap((cluster) => PLANS.map((plan) => [size, cluster, plan])));
  for (const [[width, height], [nodes, clients], plan] of cases.filter((_, i) => i % STRIDE === 0)) {
    const about = `${nodes} nodes, ${clients} clients, ${width} × ${height}, ${JSON.stringify(plan)}`;
    const [nodeIds, clientIds] = [names(nodes, "n"), names(clients, "c")];
    check((more, lower = 0) => layOut(width, height - lower, nodeIds, clientIds, { ...plan, ...more }), about);
  }
}

test("nothing leaves the box or overlaps, and paths have room", () => {
  forManyCases((layOutWith, about) => {
    for (const more of [{}, { growsForButtons: true }, { actionCount: 3 }]) {
      const layout = layOutWith(more);
      for (const row of [layout.nodes, layout.cards]) {
        const fits = (box, i) =>
          box.x >= 0 && box.x + box.width <= layout.width && box.width > 4 && !(i && overlaps(box, row[i - 1]));
        assert.ok(row.every(fits), about);
      }
      const [node] = layout.nodes;
      const [card] = layout.cards;
      assert.ok(node.y > 0 && node.height >= 44, about);
      assert.equal(Math.max(bottomOf(node), bottomOf(footBox(layout, node))), layout.bottom, about);
      assert.ok((card ? bottomOf(card) : layout.bottom) <= layout.height, about);
      if (card) assert.ok(card.y - layout.socketHeight / 2 - layout.bottom >= 13, about);
      if (layout.buttonRows) assert.ok(card.height >= layout.headHeight + layout.buttonRows * BUTTON.height, about);
    }
  });
});

test("the nodes stay in place when buttons come and go", () => {
  const placeOf = ({ nodes: [{ x, y, width, height }] }) => `${x} ${y} ${width} ${height}`;
  forManyCases((layOutWith, about) => {
    const withButtons = layOutWith({ actionCount: 1, growsForButtons: true });
    assert.equal(placeOf(layOutWith({})), placeOf(withButtons), about);
    if (withButtons.buttonRows)
      assert.equal(placeOf(layOutWith({ growsForButtons: true }, BUTTON.band)), placeOf(withButtons), about);
  });
});

test("a smaller box leaves things out", () => {
  const summary = (width, height, nodes = 5) => {
    const layout = layOut(width, height, names(nodes, "n"), ["A", "B"], { actionCount: 2 });
    const parts = { status: layout.statusHeight, buttons: layout.buttonRows };
    return [layout.density, layout.detail, ...Object.keys(parts).filter((part) => parts[part])].join(" ");
  };
  assert.equal(summary(910, 452), "roomy full status buttons");
  assert.equal(summary(360, 294), "tight compact status buttons");
  assert.equal(summary(556, 262), "tight full status buttons");
  assert.equal(summary(320, 294), "tight compact status buttons");
  assert.equal(summary(360, 294, 9), "tight slim status buttons");
  assert.equal(summary(360, 160), "least compact");
});

test("the lane gets a third of the height, also with rounds of gossip", () => {
  for (const [width, height] of [
    [940, 461],
    [375, 319],
    [1170, 540],
  ])
    for (const arches of ["rarely", "rounds"]) {
      const { top, bottom, cards } = layOut(width, height, names(5, "n"), ["A", "B"], { actionCount: 3, arches });
      assert.ok(cards[0].y - bottom >= 0.32 * height, `${width} ${arches}`);
      assert.ok(top >= 40 && top < 50, `${width} ${arches}`);
    }
});

test("feet, data centers, and a timer's gossip have higher arches", () => {
  for (const plan of [{ foot: "plain" }, { ceiling: 29, arches: "often" }, { arches: "often" }]) {
    const { top, ceiling } = layOut(940, 461, names(5, "n"), ["A", "B"], plan);
    assert.ok(top - ceiling > 60, JSON.stringify(plan));
  }
});

test("a card's head only wraps if it's too narrow, and that moves no node", () => {
  const onPhone = (clients, plan) => layOut(360, 319, names(5, "n"), names(clients, "c"), plan);
  assert.equal(onPhone(2).wrapHeight, 0);
  for (const layout of [onPhone(3), onPhone(2, { hasSkews: true })]) {
    assert.ok(layout.wrapHeight > 0);
    assert.deepEqual(layout.nodes, onPhone(2).nodes);
  }
});

test("three clients on a phone keep their three buttons, in two rows", () => {
  assert.equal(layOut(360, 315, names(5, "n"), ["A", "B", "C"], { actionCount: 3 }).buttonRows, 2);
});

test("the picture is only ever scaled up", () => {
  for (const width of WIDTHS)
    for (const height of HEIGHTS)
      for (const letter of [12, 16, 30]) assert.ok(magnificationOf({ width, height }, letter) >= 1);
  assert.ok(magnificationOf({ width: 1460, height: 770 }, 16) > 1.3);
});
