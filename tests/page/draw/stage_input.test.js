/** Mouse, finger, and keyboard on the stage: which handler each gesture calls. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { t } from "../../../static/js/lib/words.js";
import { timelineOf } from "../../support/page/runs.js";
import { Screen, sandboxHandlers, viewOf } from "../../support/page/screen.js";

const { Stage } = await import("../../../static/js/draw/stage.js");
const { itemsAround } = await import("../../../static/js/lib/tab_stops.js");

const WRITE = { type: "write", client: "A", key: "x", value: "apple" };
const COMMANDS = [
  [0, { type: "configure", latency: "EVEN" }],
  [0, { type: "link", source: "n4", target: "n5", cut: true }],
  [1, WRITE],
];
/** The stage is magnified, and isn't in the corner of the window. */
const CORNER = { left: 100, top: 50 };

/** Show a moment on a stage whose handlers only list their calls. */
async function listening(context, at_ms, options) {
  const calls = [];
  const log =
    (name) =>
    (...values) =>
      void calls.push([name, ...values]);
  const events = { onSelect: log("select"), onNothing: log("nothing"), onStroke: log("cut") };
  const timeline = await timelineOf({ until_ms: 5, commands: COMMANDS });
  const screen = new Screen(timeline, { ...sandboxHandlers(), ...events }, options);
  document.body.append(screen.root);
  context.after(() => screen.root.remove());
  screen.setSize(1880, 1200);
  const { svg, times, drawing } = screen.seek(at_ms).stage;
  assert.ok(times > 1.5);
  svg.getBoundingClientRect = () => CORNER;
  svg.setPointerCapture = log("capture");

  const inWindow = ({ x, y }) => ({ x: CORNER.left + x * times, y: CORNER.top + y * times });
  /** Send an event at a point of the drawing, and return whether the browser would still handle it. */
  const fire = (type, point, { target = svg, ...init } = {}) => {
    const { x: clientX, y: clientY } = inWindow(point);
    const usual = { bubbles: true, cancelable: true, isPrimary: true, pointerId: 1, pointerType: "mouse" };
    return target.dispatchEvent(new PointerEvent(type, { ...usual, clientX, clientY, ...init }));
  };
  const drag = ([first, ...rest], init) => {
    fire("pointerdown", first, init);
    for (const point of rest) fire("pointermove", point, init);
  };
  const taken = () => calls.splice(0).filter(([name]) => name !== "capture");
  return { screen, layout: drawing.layout, calls, taken, fire, drag };
}

const press = (target, key, init) =>
  target.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true, ...init }));
const NOWHERE = { x: 1, y: 1 };
const sidesIn = (screen) => screen.all("[data-side]").map(({ dataset }) => dataset.side);

/** Return the points of a line from the top to the bottom, between n3 and n4, and between the two cards. */
function cutThrough({ nodes, width, height }) {
  const x = nodes[3].x - 2;
  return [
    { x, y: 2 },
    { x, y: nodes[3].y + nodes[3].height },
    { x: width / 2, y: height - 2 },
  ];
}

test("a click selects what it hits, or nothing", async (context) => {
  const { screen, taken, fire } = await listening(context, 1.5);
  for (const selector of ["[data-node=n2] .body", "g[data-client=B] .body", "[data-message=m2]", "[data-link]"])
    fire("click", NOWHERE, { target: screen.one(selector) });
  fire("click", NOWHERE);
  assert.deepEqual(taken(), [
    ["select", "node", "n2"],
    ["select", "client", "B"],
    ["select", "message", "m2"],
    ["select", "link", "n4>n5"],
    ["nothing"],
  ]);
});

test("a near miss selects a message or its link, and a finger may miss by more", async (context) => {
  const { screen, taken, fire } = await listening(context, 1.5);
  const dot = screen.one("[data-message][data-target=n5]");
  const [x, y] = dot
    .getAttribute("transform")
    .match(/[\d.]+/g)
    .map(Number);
  const message = ["select", "message", dot.dataset.message];
  fire("click", { x, y: y + 13 });
  fire("click", { x, y: y + 20 }, { pointerType: "touch" });
  // A message goes before the link that it's on, but not before a node.
  fire("click", { x, y }, { target: screen.one("[data-link]") });
  fire("click", { x, y }, { target: screen.one("[data-node=n1]") });
  fire("click", { x, y: y + 20 });
  assert.deepEqual(taken(), [message, message, message, ["select", "node", "n1"], ["nothing"]]);

  const path = screen.one(`[data-path=${dot.dataset.message}] .ahead`).getAttribute("d");
  const [endX, endY] = path
    .match(/[\d.]+/g)
    .slice(-4)
    .map(Number);
  fire("click", { x: endX + 4, y: endY });
  fire("click", { x: endX + 7, y: endY });
  assert.deepEqual(taken(), [["select", "link", "A>n5"], ["nothing"]]);
});

test("the right button also selects, and leaves the background to the browser", async (context) => {
  const { screen, taken, fire } = await listening(context, 0.5);
  const target = screen.one("[data-node=n1]");
  assert.deepEqual([fire("contextmenu", NOWHERE, { target }), fire("contextmenu", NOWHERE)], [false, true]);
  assert.deepEqual(taken(), [["select", "node", "n1"]]);
});

test("Enter and Space select", async (context) => {
  const { screen, taken } = await listening(context, 0.5);
  const node = screen.one("[data-node=n3]");
  const passedOn = [];
  screen.root.addEventListener("keydown", ({ key }) => passedOn.push(key));
  assert.deepEqual([press(node, "Enter"), press(node, " ")], [false, false]);
  assert.deepEqual([taken(), passedOn], [Array(2).fill(["select", "node", "n3"]), []]);

  for (const modifier of ["ctrlKey", "metaKey", "altKey"]) press(node, "Enter", { [modifier]: true });
  press(node, "F10");
  press(node, "a", { shiftKey: true });
  press(screen.stage.svg, "Enter");
  assert.deepEqual(taken(), []);
});

test("a line shows its sides while it's drawn, and then cuts the network there", async (context) => {
  const { screen, layout, calls, taken, fire, drag } = await listening(context, 0.5);
  const points = cutThrough(layout);
  drag(points);
  // This is too close to the last point.
  fire("pointermove", { ...points[2], x: points[2].x + 2 });
  assert.deepEqual(calls, [["capture", 1]]);
  const corners = points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`);
  assert.equal(screen.one("path.stroke").getAttribute("d"), `M${corners.join("L")}`);
  assert.deepEqual(sidesIn(screen), ["0", "0", "0", "1", "1", "0", "1"]);

  // Another finger neither extends it nor ends it.
  for (const type of ["pointermove", "pointerup"]) fire(type, NOWHERE, { pointerId: 2 });
  assert.deepEqual(taken(), []);
  for (const type of ["pointerup", "click"]) fire(type, points[2]);
  const groups = [
    ["n1", "n2", "n3", "A"],
    ["n4", "n5", "B"],
  ];
  assert.deepEqual(taken(), [["cut", groups]]);
  assert.deepEqual([sidesIn(screen), screen.all("path.stroke").length], [[], 0]);
  assert.ok(press(document.body, "Escape"), "Escape is the page's again");
});

test("a line goes on beyond its ends, and a loop cuts off what's inside", async (context) => {
  const { layout, taken, fire, drag } = await listening(context, 0.5);
  const groupsOf = (...corners) => {
    drag(corners.map(([x, y]) => ({ x, y })));
    fire("pointerup", NOWHERE);
    return taken().flatMap(([, groups]) => groups.map((group) => group.join(" ")).sort());
  };
  const laneY = (layout.bottom + layout.cards[0].y) / 2;
  assert.deepEqual(groupsOf([450, laneY], [500, laneY]), ["A B", "n1 n2 n3 n4 n5"]);
  assert.deepEqual(groupsOf([450, laneY], [495, laneY]), [], "it's too short");
  assert.deepEqual(groupsOf([20, 2], [300, 2]), [], "all are on one side");
  // This one starts between n1 and n2, and points between the cards.
  const gap = { x: layout.nodes[1].x - 2, y: layout.nodes[1].y + layout.nodes[1].height / 2 };
  const [dx, dy] = [layout.width / 2 - gap.x, layout.cards[0].y - gap.y];
  assert.deepEqual(groupsOf([gap.x, gap.y], [gap.x + dx / 5, gap.y + dy / 5]), ["n1 A", "n2 n3 n4 n5 B"]);

  const { x, y, width, height } = layout.nodes[1];
  const [right, bottom] = [x + width, y + height];
  assert.deepEqual(groupsOf([x, bottom - 20], [x, y], [right, y], [right, bottom], [x + 20, bottom]), [
    "n1 n3 n4 n5 A B",
    "n2",
  ]);
});

test("a line ends without a cut after Escape, and a shaky click or another button draws none", async (context) => {
  const { screen, layout, taken, fire, drag } = await listening(context, 0.5);
  drag(cutThrough(layout));
  assert.deepEqual([press(document.body, "a"), press(document.body, "Escape")], [true, false]);
  for (const type of ["pointerup", "click"]) fire(type, NOWHERE);
  assert.deepEqual([taken(), sidesIn(screen)], [[], []]);

  for (const init of [{ button: 2 }, { isPrimary: false }, { target: screen.one("[data-node=n1]") }]) {
    drag(cutThrough(layout), init);
    fire("pointerup", NOWHERE);
  }
  drag([NOWHERE, { x: 7, y: 1 }]);
  for (const type of ["pointerup", "click"]) fire(type, NOWHERE);
  assert.deepEqual(taken(), [["nothing"]]);
});

test("a picture takes no input", async (context) => {
  const { screen, taken, fire } = await listening(context, 0.5, { isPicture: true });
  fire("click", NOWHERE, { target: screen.one("[data-node=n1]") });
  assert.deepEqual(taken(), []);
});

test("the arrow keys visit each card and then its buttons, the links, and the messages if time is paused", async (context) => {
  const { screen } = await listening(context, 1.5);
  const nameOf = ({ dataset }) =>
    dataset.node ?? dataset.client ?? dataset.do ?? dataset.link ?? dataset.message ?? `switch ${dataset.switch}`;
  const order = () => itemsAround(screen.box).map(nameOf);
  const nodes = ["n1", "n2", "n3", "n4", "n5"].flatMap((node) => [node, `switch ${node}`]);
  const clients = ["A", "B"].flatMap((client) => [client, "write", "read", "read-one"]);
  assert.deepEqual(order(), [...nodes, ...clients, "n4>n5"]);
  screen.root.classList.add("paused");
  assert.deepEqual(order().slice(-6), ["n4>n5", "m1", "m2", "m3", "m4", "m5"]);
  assert.equal(screen.box.getAttribute("role"), "toolbar");
  assert.ok(screen.box.getAttribute("aria-label"));
});

test("each button calls its own handler, unless it's disabled", async () => {
  const pressed = [];
  const handlers = sandboxHandlers(pressed);
  const stale = new Screen(await timelineOf("just-misses"), handlers);
  const [readId] = stale.timeline.ids("stale_read");
  stale.seek(stale.timeline.at("operation", readId, Infinity).responded_us / 1000);
  for (const selector of ["[data-switch=n2]", "[data-client=B] [data-do=read]", "[data-why]"])
    stale.one(selector).click();
  assert.deepEqual(pressed.splice(0), ["switch n2", "read B", `why ${readId}`]);

  const action = (name) => () => pressed.push(name);
  const places = new Screen(await timelineOf("data-centers"), {
    ...handlers,
    actionsOf: () => [{ name: "write", label: "Write", isDisabled: true, run: action("disabled") }],
    promoterOf: (node) => action(`promote ${node}`),
    toolOf: (node) => ({ label: "Fix", description: `Fix ${node}`, run: action(`fix ${node}`) }),
  }).seek(0);
  for (const selector of ["[data-client=A] [data-do=write]", "[data-promote=n2]", "[data-tool=n3]"])
    places.one(selector).click();
  const tokyo = places.one("[data-datacenter=Tokyo]");
  tokyo.dispatchEvent(new MouseEvent("click", { bubbles: true }));
  for (const key of ["Enter", "a", " "]) press(tokyo, key);
  assert.deepEqual(pressed, ["promote n2", "fix n3", ...Array(3).fill("cut Tokyo")]);
});

test("two stages share one tab stop, and the first Tab explains its keys", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const page = document.body.appendChild(document.createElement("div"));
  context.after(() => page.remove());
  page.innerHTML =
    '<div class="stages"><div class="stage"></div><div class="stage"></div></div><div id="toasts"></div>';
  const [row, toasts] = page.children;
  const view = viewOf(await timelineOf("one-leader"), 0);
  for (const box of row.children) new Stage(box, {}).draw(view);
  const names = itemsAround(row).map(({ dataset }) => dataset.node ?? dataset.client);
  assert.equal(names.join(" "), "n1 n2 n3 A B n1 n2 n3 A B");

  const explanationsAfter = (key) => {
    toasts.replaceChildren();
    row.dispatchEvent(new KeyboardEvent("keyup", { key }));
    return [...toasts.children].map(({ textContent }) => textContent);
  };
  assert.deepEqual(["a", "Tab", "Tab"].map(explanationsAfter), [[], [t("stage.keys")], []]);
});
