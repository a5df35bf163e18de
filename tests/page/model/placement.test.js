import assert from "node:assert/strict";
import { test } from "node:test";
import { boxOf, placeCard } from "../../../static/js/rooms/inspector/placement.js";

const LAPTOP = { width: 1366, height: 650 };
const PHONE = { width: 390, height: 664 };
const touch = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

test("a card is inside the window, and never on its thing, wherever that is and however the card grows", () => {
  for (const window of [LAPTOP, PHONE])
    for (let x = 0; x + 70 <= window.width; x += 53)
      for (let y = 0; y + 90 <= window.height; y += 41) {
        const thing = { x, y, width: 70, height: 90 };
        const placement = placeCard({ width: 344, height: 200 }, thing, [], window);
        for (const height of [200, 900]) {
          const box = boxOf(placement, { width: 344, height }, window.height);
          const isInside =
            box.x >= 0 && box.y >= 0 && box.x + 344 <= window.width && box.y + box.height <= window.height;
          assert.ok(isInside && !touch(box, thing), JSON.stringify({ thing, box }));
        }
      }
});

test("a card stays close, and takes the side where it hides nothing", () => {
  const card = { width: 344, height: 200 };
  const nodes = [50, 250, 450, 650, 850].map((x) => ({ x, y: 200, width: 160, height: 130 }));
  const obstacles = nodes.map((box) => ({ box, weight: 6 }));
  for (const node of nodes) {
    const box = boxOf(placeCard(card, node, obstacles, LAPTOP), card);
    assert.ok(!nodes.some((other) => touch(box, other)));
    assert.ok(touch(box, { x: node.x - 10, y: node.y - 10, width: 180, height: 150 }));
  }
});
