/** Counters and sets on the stage, and what the caption says about them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkCaption, readStage } from "../../support/page/claims.js";
import { showIncident, showRun } from "../../support/page/screen.js";

/** The width of a letter, in a document that has no canvas to measure it. */
const LETTER_EMS = 0.56;

const CRDT_CART = [
  [0, { type: "configure", datatype: "set", latency: "EVEN" }],
  [0, { type: "add_item", client: "A", key: "x", value: "apple" }],
  [4, { type: "read", client: "B", key: "x" }],
  [8, { type: "remove_item", client: "A", key: "x", value: "apple" }],
  [8, { type: "add_item", client: "B", key: "x", value: "plum" }],
  [12, { type: "read", client: "A", key: "x" }],
];

for (const [run, headline, values] of [
  [
    () => showRun(15, [], { scenario: "cart-siblings" }),
    "Ada reads apple plum: apple is back",
    ["apple plum", "empty by Ada"],
  ],
  [() => showRun(15, CRDT_CART), "Ada reads plum", ["plum"]],
  [() => showIncident("counted-twice"), "Ben reads 2: an increment counted twice", ["2"]],
  [() => showIncident("lost-items"), "Ben reads plum: apple is missing", ["plum"]],
])
  test(`a run ends with “${headline}”`, async () => {
    const screen = await run();
    screen.reads("#caption .headline", headline);
    const stage = readStage(screen.one("#stage"));
    assert.deepEqual(stage.nodes[0].values, values);
    assert.deepEqual(checkCaption(screen.one("#caption"), stage).wrong, []);
  });

test("an item has one color in its changes and in the set, and no sign after a verb", async () => {
  const addGrape = { type: "add_item", client: "A", key: "x", value: "grape" };
  const commands = [CRDT_CART[0], [0, addGrape], [4, { type: "read", client: "B", key: "x" }]];
  const screen = await showRun(8, commands);
  screen.shows("#stage .client[data-client=A]", /added\s*grape/);
  const colorIn = (selector) => screen.one(`#stage ${selector} .item [data-color]`).dataset.color;
  assert.notEqual(colorIn("[data-node=n1]"), "none");
  assert.equal(colorIn("[data-node=n1]"), colorIn(".client[data-client=B]"));
});

test("a set's items are apart, and a socket drops its check mark before a set touches its edge", async () => {
  const screen = await showRun(15, CRDT_CART);
  const numbers = (element, ...names) => names.map((name) => Number(element.getAttribute(name)));
  for (let width = 480; width <= 900; width += 10) {
    screen.resize(width, 260);
    const [a, b] = screen
      .all("#stage [data-node=n1] .item rect")
      .map((box) => numbers(box, "x", "y", "width", "height"));
    assert.ok(Math.max(b[0] - a[0] - a[2], b[1] - a[1] - a[3]) > 2.2, `the items at ${width}`);
    const socket = screen.all("#stage .socket[data-status=counted]")[0];
    const [left, room] = numbers(socket.querySelector("rect"), "x", "width");
    const text = socket.querySelector("text");
    const [middle, size] = numbers(text, "x", "font-size");
    assert.ok(middle + (text.textContent.length * LETTER_EMS * size) / 2 < left + room - 1, `the socket at ${width}`);
  }
});

test("the requests of an increment have its color", async () => {
  const counter = [0, { type: "configure", datatype: "counter", latency: "EVEN" }];
  const screen = await showRun(0.5, [counter, [0, { type: "increment", client: "B", key: "x", amount: 2 }]]);
  screen.shows("#stage .client[data-client=B]", /\+2/);
  const colorIn = (selector) => screen.one(`#stage ${selector} [data-color]`).dataset.color;
  assert.equal(colorIn("[data-message=m1] >"), colorIn(".client[data-client=B]"));
});

test("if clients write whole sets, the caption doesn't call that a change", async () => {
  const siblings = [0, { type: "configure", datatype: "set", merge: "siblings", latency: "EVEN" }];
  const screen = await showRun(4, [siblings, CRDT_CART[1]]);
  screen.reads("#caption .headline", "Ada’s whole new value is OK");
});
