/** The stage: what each mark says. layout.test.js checks where everything is. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { overlaps } from "../../../static/js/draw/geometry.js";
import { changesOf, timelineOf } from "../../support/page/runs.js";
import { showRun, viewOf } from "../../support/page/screen.js";

const { Stage } = await import("../../../static/js/draw/stage.js");
const { Thumbnail } = await import("../../../static/js/draw/thumbnail.js");

const WRITE = { type: "write", client: "A", key: "x", value: "apple" };
const CUT = {
  type: "partition",
  groups: [
    ["A", "n4", "n5"],
    ["B", "n1", "n2", "n3"],
  ],
};

const name = (element) => element.getAttribute("aria-label");
const description = (element) => element.getAttribute("aria-description");

test("a smaller stage says less, and never in smaller letters", async () => {
  const screen = await showRun(900, [
    [0, { type: "skew", actor: "A", skew_us: 500_000 }],
    [0, WRITE],
  ]);
  const textsAt = (width, height) => {
    const { stage } = screen.resize(width, height);
    const sizes = screen.all("#stage text").map((text) => Number(text.getAttribute("font-size")));
    assert.ok(Math.min(...sizes) * stage.times >= 11);
    return [
      screen.text("#stage [data-node=n1]"),
      screen.text("#stage g[data-client=A]"),
      screen.all(".stage-actions").length > 0,
    ];
  };
  const [node, card] = textsAt(910, 452);
  assert.equal(node, "n1 apple v1 newest");
  assert.equal(card, "A Ada wrote apple v1 OK clock +500 ms");
  assert.deepEqual(textsAt(390, 294), ["n1 apple v1 newest", "Ada wrote apple v1 OK +500 ms", true]);
  assert.deepEqual(textsAt(360, 145), ["n1 apple", "Ada wrote apple v1 OK", false]);
  // Screen readers still get everything.
  assert.match(name(screen.one("#stage [data-node=n1]")), /apple v1 newest/);
  assert.match(name(screen.one("#stage g[data-client=A]")), /wrote.* Acknowledged by/);
});

test("a write has an area or arrows, but not both, and the idle links end with the first operation", async () => {
  const idleLinks = (screen) => screen.all("#stage .idle path").filter((path) => path.getAttribute("d")).length;
  assert.ok(idleLinks(await showRun(1, [])) > 0);
  const screen = await showRun(900, [[0, WRITE]]);
  const marks = () => [screen.all("#stage .area").length, screen.all("#stage [data-trail]").length, idleLinks(screen)];
  assert.deepEqual(marks(), [1, 0, 0]);
  screen.resize(360, 145);
  assert.deepEqual(marks(), [0, 3, 0]);
});

test("a wiped node says so until it stores a value, and the write's quorum stays", async () => {
  const wiped = [
    [0, WRITE],
    [100, { type: "wipe", node: "n2" }],
  ];
  const screen = await showRun(200, wiped);
  screen.shows("#stage [data-node=n2]", "wiped");
  assert.equal(screen.one("#stage .area").dataset.kind, "write");
  const refilled = await showRun(900, [...wiped, [200, { ...WRITE, value: "pear" }]]);
  assert.equal(refilled.text("#stage [data-node=n2]"), "n2 pear v2 newest");
  const withOtherKey = await showRun(900, [...wiped, [200, { ...WRITE, key: "y" }]]);
  assert.doesNotMatch(withOtherKey.text("#stage [data-node=n2]"), /wiped/);
});

test("the status of each node, and its part in an operation", async () => {
  const faults = [
    { type: "crash", node: "n2" },
    { type: "freeze", node: "n3" },
    { type: "slow", node: "n4", factor: 3 },
    { type: "skew", actor: "n5", skew_us: 5000 },
    { type: "skew", actor: "B", skew_us: -250_000 },
  ];
  const screen = await showRun(8, [
    [0, WRITE],
    [3, { type: "read", client: "B", key: "x" }],
    ...faults.map((fault) => [6, fault]),
  ]);
  const nodes = screen.all("#stage .node");
  assert.deepEqual(nodes.slice(0, 3).map(name), ["n1 apple v1 newest up", "n2 apple v1 down", "n3 apple v1 frozen"]);
  assert.deepEqual(nodes.map(description), [
    null,
    null,
    "n3 is frozen. Incoming messages have to wait.",
    "Its messages take 3 times as long.",
    "Its clock is off by +5 ms.",
  ]);
  assert.deepEqual(
    nodes.map(({ dataset }) => dataset.status),
    ["up", "down", "frozen", "up", "up"],
  );
  assert.deepEqual(screen.texts("#stage :is(.slow, .clock-skew)"), ["slow ×3", "+5 ms", "clock −250 ms"]);

  // Each area has the nodes whose answers count on its client's card.
  screen.select("operation", "op2");
  const areas = screen.all("#stage .area");
  const counted = (client) =>
    screen
      .all(`#stage g[data-client=${client}] + .sockets .socket[data-status=counted]`)
      .map(({ dataset }) => dataset.socket);
  assert.deepEqual(
    areas.map(({ dataset }) => [dataset.kind, dataset.nodes.split(" ")]),
    [
      ["write", counted("A")],
      ["read", counted("B")],
    ],
  );
  assert.deepEqual([counted("A").length, counted("B").length], [3, 3]);
});

test("a card shows what its client sees", async () => {
  const down = ["n3", "n4", "n5"].map((node) => [0, { type: "crash", node }]);
  const screen = await showRun(50, [...down, [1, WRITE]]);
  assert.deepEqual(screen.all("#stage g.client").map(name), [
    "A Ada tried to write apple v1 FAIL Only 2 acknowledged, and it needed 3.",
    "B Ben Nothing yet Write a value, or read one.",
  ]);
  assert.deepEqual(
    screen.all("#stage g[data-client=A] + .sockets .socket").map(({ dataset }) => dataset.status),
    ["counted", "counted", "refused", "refused", "refused"],
  );
  const unknown = await showRun(900, [
    [0, { type: "configure", strategy: "coordinator", latency: "EVEN" }],
    [0, { ...WRITE, via: "n2" }],
    [1.5, { type: "crash", node: "n2" }],
  ]);
  assert.match(name(unknown.one("#stage g[data-client=A]")), /apple UNKNOWN n2 never answered/);
});

test("messages say what they carry, and two rounds look different", async () => {
  const says = async (until_ms, commands) => {
    const screen = await showRun(until_ms, [[0, { type: "configure", latency: "EVEN" }], ...commands]);
    const words = screen.all("#stage .message").map((message) => name(message).split(": ").at(-1));
    return [...new Set(words), ...(screen.text("#caption").match(/^Round \d/) ?? [])].sort();
  };
  const asking = [
    [0, { type: "configure", versions: "ask" }],
    [0, WRITE],
  ];
  assert.deepEqual(await says(0.5, asking), ["Round 1", "version?"]);
  assert.deepEqual(await says(2.5, asking), ["Round 2", "apple v1"]);
  const missed = [
    [0, { type: "crash", node: "n5" }],
    [0, WRITE],
    [5, { type: "restart", node: "n5" }],
    [5, { type: "gossip", node: "n5" }],
  ];
  assert.deepEqual(await says(1.5, missed.slice(0, 2)), ["stored"]);
  assert.deepEqual(await says(6.5, missed), ["apple v1"]);
  const screen = await showRun(6.5, [[0, { type: "configure", latency: "EVEN" }], ...missed]);
  screen.shows("#caption", /^n5 asks: anything newer\?/);
});

test("simultaneous writes carry only shapes and versions, and a short label keeps its version", async () => {
  const benWritesAt = (at_ms) =>
    showRun(at_ms + 0.5, [
      [0, { type: "configure", latency: "EVEN" }],
      [0, WRITE],
      [at_ms, { ...WRITE, client: "B", value: "plum" }],
    ]);
  const labelsAt = (screen, width, height) => {
    screen.resize(width, height);
    return [...new Set(screen.texts("#stage .message"))].sort();
  };
  const together = await benWritesAt(0);
  assert.deepEqual(labelsAt(together, 940, 461), ["v1", "v2"]);
  assert.deepEqual(labelsAt(together, 375, 319), ["v1", "v2"]);
  assert.equal(together.all("#stage .message .shape").length, 10);
  assert.match(name(together.one("#stage .message[data-source=B][data-target=n1]")), /plum v2$/);

  const afterward = await benWritesAt(10);
  for (const size of [
    [940, 461],
    [375, 319],
    [375, 270],
  ])
    assert.deepEqual(labelsAt(afterward, ...size), ["plum v2"]);
});

test("leaders, hints, and siblings are marked", async () => {
  const led = await showRun(20, [
    [0, { type: "configure", strategy: "leader" }],
    [1, WRITE],
  ]);
  assert.deepEqual(led.texts("#stage .node:has(.crown) .foot .role"), ["leader"]);
  // A term only matters once there has been another one.
  assert.doesNotMatch(led.text("#stage .nodes"), /term/);
  assert.deepEqual(led.all("#stage .node").slice(0, 2).map(description), [
    "Its role: leader, term 1.",
    "Its role: follower, term 1.",
  ]);

  const sloppy = { type: "configure", n: 3, w: 2, r: 2, sloppy: true };
  const hinted = await showRun(40, [
    [0, sloppy],
    [0, { type: "crash", node: "n2" }],
    [0, { type: "crash", node: "n3" }],
    [1, WRITE],
  ]);
  assert.match(description(hinted.all("#stage .node:has(.held-hint)")[0]), /It stores 1 hint for another node\./);

  assert.match(hinted.texts("#stage .held-hint")[0], /^hint for n[23] apple v1$/);

  const split = await showRun(30, [
    [0, { type: "configure", versions: "vector", w: 1 }],
    [1, WRITE],
    [1, { ...WRITE, client: "B", value: "pear" }],
  ]);
  assert.deepEqual(split.texts("#stage [data-node=n1] .value"), ["apple A:1 B:0", "pear A:0 B:1"]);
});

test("a vector marks its gaps, and drops its zeros if there are many writers", async () => {
  const screen = await showRun(900, [
    [0, { type: "configure", versions: "vector", strategy: "coordinator" }],
    [1, { ...WRITE, via: "n1" }],
    [100, { ...WRITE, client: "B", value: "pear", via: "n1" }],
    [200, { ...WRITE, value: "fig", via: "n2" }],
    [300, { ...WRITE, value: "fig", via: "n3" }],
    [400, { ...WRITE, value: "fig", via: "n4" }],
  ]);
  screen.shows("#stage g[data-client=B] .value", /^pear n1:2\*$/);
  // Screen readers get the cells even if they don't fit.
  assert.match(name(screen.all("#stage .node")[0]), /n1:1 n2:1 n3:1 n4:1/);
});

test("with version vectors, a node is only behind if its value was replaced", async () => {
  const standings = async (commands) => {
    const screen = await showRun(900, [[0, { type: "configure", versions: "vector", w: 1, r: 1 }], ...commands]);
    return screen.all("#stage .node").map(({ dataset }) => dataset.standing);
  };
  const concurrent = [
    [0, CUT],
    [1, WRITE],
    [1, { ...WRITE, client: "B", value: "pear" }],
  ];
  assert.deepEqual(await standings(concurrent), Array(5).fill("differs"));
  const missed = [
    [1, WRITE],
    [100, { type: "crash", node: "n5" }],
    [101, { ...WRITE, value: "pear" }],
  ];
  assert.deepEqual(await standings(missed), [...Array(4).fill("newest"), "behind"]);
  const later = Array.from({ length: 30 }, (_, i) => [110 + 10 * i, { ...WRITE, value: `fig ${i}` }]);
  assert.deepEqual(await standings([...missed, ...later]), [...Array(4).fill("newest"), "behind"]);
});

test("sockets show a reply with siblings", async () => {
  const other = { ...WRITE, client: "B", value: "pear" };
  const split = await showRun(900, [
    [0, { type: "configure", versions: "vector" }],
    [1, WRITE],
    [1, other],
    [400, { type: "read", client: "A", key: "x" }],
  ]);
  const sockets = split.texts("#stage g[data-client=A] + .sockets .socket[data-status=counted]");
  assert.deepEqual(sockets, Array(3).fill("2 values"));
});

test("a partition is one line, and a faulty link is one arrow", async () => {
  const screen = await showRun(3, [
    [0, CUT],
    [1, { type: "link", source: "n1", target: "n2", loss: 0.3 }],
    [1, { type: "link", source: "n3", target: "B", cut: true }],
  ]);
  assert.equal(screen.all("#stage .cut-line").length, 1);
  // Each client's nodes are on its side.
  assert.deepEqual(
    screen.all("#stage .node").map(({ dataset }) => dataset.node),
    ["n4", "n5", "n1", "n2", "n3"],
  );
  assert.deepEqual(screen.texts("#stage .side-label"), ["2 nodes: too few to write", "3 nodes: enough to write"]);
  assert.deepEqual(screen.all("#stage [data-link]").map(name).sort(), [
    "Link from n1 to n2: 30% lost",
    "Link from n3 to Ben: cut",
  ]);
  screen.stage.handlers.onSelect = (kind, id) => screen.select(kind, id);
  screen.one("#stage [data-link='n3>B']").dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true }));
  assert.equal(screen.one("#stage [data-link='n3>B']").getAttribute("aria-pressed"), "true");
  const healed = await showRun(3, [
    [0, CUT],
    [2, { type: "heal" }],
  ]);
  assert.equal(healed.all("#stage :is(.cut-line, [data-link])").length, 0);
});

test("the line ends between the nodes if a client reaches both sides", async () => {
  const groups = [
    ["A", "n1"],
    ["n2", "n3", "n4", "n5"],
  ];
  const screen = await showRun(3, [[0, { type: "partition", groups }]]);
  const end = Number(screen.one("#stage .cut-line").getAttribute("d").split(" ").at(-1));
  const body = screen.one("#stage [data-node=n1] .body");
  assert.ok(end <= Number(body.getAttribute("y")) + Number(body.getAttribute("height")));
  assert.deepEqual(screen.texts("#stage .side-label"), []);
  const links = screen.all("#stage .link-mark.cut").map(({ dataset }) => dataset.link);
  assert.deepEqual(links.sort(), groups[1].flatMap((node) => [`A>${node}`, `${node}>A`]).sort());
});

test("the words of held messages leave each other's signs free", async () => {
  const holds = ["m1", "m2", "m3", "m4"].map((message) => [0.25, { type: "hold", message }]);
  const screen = await showRun(0.3, [[0, { type: "configure", latency: "EVEN" }], [0, WRITE], ...holds]);
  screen.resize(360, 400);
  const numbersIn = (element, name) => (element.getAttribute(name) ?? "0").match(/-?[\d.]+/g).map(Number);
  const labels = screen.all("#stage .message.held[data-look=words]").map((message) => {
    const [x, y, dx, dy] = numbersIn(message, "transform");
    const [shift] = numbersIn(message.querySelector("[data-color]"), "transform");
    const [words, sign] = [".value > rect", ".bars circle"].map((part) => message.querySelector(part));
    const left = x + dx + shift + numbersIn(words, "x")[0];
    const right = x + dx + numbersIn(sign, "cx")[0] + numbersIn(sign, "r")[0];
    return { x: left, y: y + dy, width: right - left, height: numbersIn(words, "height")[0] };
  });
  assert.ok(labels.length > 1);
  for (const [i, label] of labels.entries()) assert.ok(!labels.slice(i + 1).some((other) => overlaps(label, other)));
});

test("a client shows the value of another run that differs in nothing else", async () => {
  const screen = await showRun(100, [[0, WRITE]]);
  const other = await showRun(100, [[0, { ...WRITE, value: "pear" }]]);
  screen.stage.draw(other.shown);
  assert.equal(screen.text("#stage g[data-client=A] .value"), "pear v1");
});

test("a thumbnail shows a keyframe once it's in the page, and screen readers skip it", async (context) => {
  const changes = await changesOf({ until_ms: 100, commands: [[0, { ...WRITE, key: "y" }]] });
  const thumbnail = new Thumbnail({ key: "y" });
  const values = () => [...thumbnail.box.querySelectorAll(".node .value")].map(({ dataset }) => dataset.value);
  thumbnail.draw();
  thumbnail.show({ now_us: 100_000, changes });
  assert.deepEqual(values(), []);

  document.body.append(thumbnail.box);
  context.after(() => thumbnail.box.remove());
  thumbnail.stage.refresh();
  assert.deepEqual(values(), Array(5).fill("apple"));
  assert.deepEqual([thumbnail.box.className, thumbnail.box.getAttribute("aria-hidden")], ["stage thumbnail", "true"]);
  assert.equal(thumbnail.box.querySelectorAll("[tabindex], button").length, 0);
  assert.equal(thumbnail.stage.svg.dataset.nowUs, "100000");
});

test("a stage is laid out again when its box changes, and tells its page", async (context) => {
  let notify;
  const { ResizeObserver } = globalThis;
  context.after(() => Object.assign(globalThis, { ResizeObserver }));
  globalThis.ResizeObserver = class {
    constructor(listener) {
      this.observe = () => (notify = (width, height) => listener([{ contentRect: { width, height } }]));
    }
  };
  let resizes = 0;
  const stage = new Stage(document.createElement("div"), { onResize: () => (resizes += 1) });
  stage.draw(viewOf(await timelineOf("five-nodes"), 0));
  const viewBoxAt = (size) => {
    notify(...size);
    return stage.svg.getAttribute("viewBox");
  };
  const sizes = [
    [0, 0],
    [400, 300],
    [400, 300],
    [400, 320],
    [420, 320],
    [0, 0],
  ];
  // A hidden stage has the usual size at first, and later keeps its drawing.
  assert.deepEqual(
    sizes.map(viewBoxAt),
    ["940 540", "400 300", "400 300", "400 320", "420 320", "420 320"].map((size) => `0 0 ${size}`),
  );
  assert.equal(resizes, 4);
});

test("a rare mark is only loaded for a picture that needs it, and then drawn", async () => {
  // This is another instance of the module, which has loaded none so far.
  const { Stage } = await import("../../../static/js/draw/stage.js?without-marks");
  for (const [scenario, at_us, layer] of [
    ["five-nodes", 0],
    ["data-centers", 0, "datacenters"],
    ["rumor", 25_000, "rumor"],
  ]) {
    const { promise: redrawn, resolve } = Promise.withResolvers();
    const stage = new Stage(document.createElement("div"), { onResize: resolve });
    stage.size = { width: 940, height: 540 };
    stage.draw(viewOf(await timelineOf(scenario), at_us));
    assert.equal(stage.isLoading, Boolean(layer), scenario);
    if (!layer) continue;
    assert.equal(stage.layers.get(layer).childElementCount, 0);
    await redrawn;
    assert.ok(stage.layers.get(layer).childElementCount > 0 && !stage.isLoading, layer);
  }
});

test("“no connection” gives way to another client's messages, which can outlast its operation", async () => {
  const refusedWrite = [...["n3", "n4", "n5"].map((node) => [20, { type: "crash", node }]), [30, WRITE]];
  const givesWay = async (commands) =>
    (await showRun(60, commands)).all("#stage .trail.refused text").map((text) => text.closest(".in-lane") !== null);
  assert.deepEqual(await givesWay(refusedWrite), [false, false, false]);
  assert.deepEqual(await givesWay([[0, { type: "read", client: "B", key: "x" }], ...refusedWrite]), [true, true, true]);
});
