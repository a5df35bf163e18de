/** The stage: where everything fits, what each mark says, and how to select it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { layOut } from "../../static/js/draw/geometry.js";
import { openPage, runAt, until } from "../support/page/page.js";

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
const isPressed = (element) => element.getAttribute("aria-pressed") === "true";

/** Open a run on a stage with room for all texts. @param {Parameters<typeof runAt>} run */
async function openStage(...run) {
  const page = await openPage(await runAt(...run));
  const { first } = page.app.parts.find((part) => part.first);
  Object.assign(first, { size: { width: 900, height: 640 }, roster: "" });
  page.app.redraw();
  await until(() => page.one("#stage > svg").dataset.detail === "full");
  return page;
}

test("a narrow layout has the height of its stage", () => {
  for (const height of [340, 500]) assert.equal(layOut(375, height, 3, 2).height, height);
});

test("every cluster fits, on any screen", () => {
  const sizes = [
    [1280, 800],
    [900, 480],
    [760, 400],
    [640, 360],
    [820, 700],
    [375, 420],
    [320, 400],
    [390, 274],
  ];
  for (const [width, height] of sizes) {
    for (const nodes of [1, 2, 3, 5, 9, 20, 50]) {
      for (const clients of [1, 2, 4, 9, 26]) {
        // If there are more clients, the page makes the stage higher.
        if (width < 620 && clients > (height < 300 ? 4 : 9)) continue;
        const about = `${nodes} nodes and ${clients} clients in ${width} × ${height}`;
        const layout = layOut(width, height, nodes, clients);
        const circles = layout.nodes.map(({ x, y }) => ({ x, y, r: layout.node }));
        const squares = layout.clients.map(({ x, y }) => ({ x, y, r: layout.client }));
        for (const { x, y, r } of [...circles, ...squares]) {
          assert.ok(x - r >= 0 && x + r <= width && y - r >= 0 && y + r <= height, `${about}: ${x} ${y} is outside`);
        }
        for (const [i, a] of circles.entries()) {
          for (const b of circles.slice(i + 1))
            assert.ok(Math.hypot(a.x - b.x, a.y - b.y) >= a.r + b.r, `${about}: nodes overlap`);
          for (const b of squares) {
            const away = Math.hypot(Math.max(0, Math.abs(a.x - b.x) - b.r), Math.max(0, Math.abs(a.y - b.y) - b.r));
            assert.ok(away >= a.r, `${about}: a client covers a node`);
          }
        }
      }
    }
  }
});

test("the status of each node, and its part in an operation", async () => {
  const faults = [
    { type: "crash", node: "n2" },
    { type: "freeze", node: "n3" },
    { type: "slow", node: "n4", factor: 3 },
    { type: "skew", actor: "n5", skew_us: 5000 },
    { type: "skew", actor: "B", skew_us: -250_000 },
  ];
  const page = await openStage(8, [
    [0, WRITE],
    [3, { type: "read", client: "B", key: "x" }],
    ...faults.map((fault) => [6, fault]),
  ]);
  const nodes = page.all("#stage .node");
  assert.deepEqual(nodes.slice(0, 3).map(name), ["n1 apple v1·A newest", "n2 apple v1·A down", "n3 apple v1·A frozen"]);
  assert.deepEqual(nodes.map(description), [
    "n1 is up.",
    "n2 is down.",
    "n3 is frozen. Incoming messages have to wait.",
    "n4 is up. Its messages take 3 times as long.",
    "n5 is up. Its clock is off by +5 ms.",
  ]);
  assert.deepEqual(
    nodes.map(({ dataset }) => dataset.status),
    ["up", "down", "frozen", "up", "up"],
  );
  assert.deepEqual(page.texts("#stage .badge-mark"), ["slow ×3", "+5 ms", "−250 ms"]);

  // The read got the write from a node that's in both quorums.
  page.app.selection.select("operation", "op2");
  const marks = await until(() => page.all("#stage [data-quorum]").length === 5 && page.all("#stage [data-quorum]"));
  const parts = new Set(marks.map(({ dataset }) => dataset.part));
  assert.ok(parts.has("both") && [...parts].every((part) => ["both", "wrote", "read", "late"].includes(part)));
});

test("leaders, hints, and siblings are marked", async () => {
  const led = await openStage(20, [
    [0, { type: "configure", strategy: "leader" }],
    [1, WRITE],
  ]);
  assert.equal(led.all("#stage .badge-mark.leader").length, 1);
  assert.deepEqual(led.all("#stage .node").slice(0, 2).map(description), [
    "n1 is up. Its role: leader, term 1.",
    "n2 is up. Its role: follower, term 1.",
  ]);

  const sloppy = { type: "configure", n: 3, w: 2, r: 2, sloppy: true };
  const hinted = await openStage(40, [
    [0, sloppy],
    [0, { type: "crash", node: "n2" }],
    [0, { type: "crash", node: "n3" }],
    [1, WRITE],
  ]);
  assert.match(
    description(hinted.all("#stage .node:has(.badge-mark.hints)")[0]),
    /It stores 1 hint for another node\./,
  );

  const split = await openStage(30, [
    [0, { type: "configure", versions: "vector", w: 1 }],
    [1, WRITE],
    [1, { ...WRITE, client: "B", value: "pear" }],
  ]);
  assert.deepEqual(split.texts("#stage .node.split .value"), Array(5).fill("apple / pear"));
});

test("a partition is one line, and a faulty link is one arrow", async () => {
  const page = await openStage(3, [
    [0, CUT],
    [1, { type: "link", source: "n1", target: "n2", loss: 0.3 }],
    [1, { type: "link", source: "n3", target: "B", cut: true }],
  ]);
  assert.deepEqual([page.all("#stage .cut-line").length, page.all("#stage .island").length], [1, 2]);
  assert.deepEqual(page.all("#stage [data-link]").map(name).sort(), [
    "Link from n1 to n2: 30% lost",
    "Link from n3 to B: cut",
  ]);
  page.one("#stage [data-link='n3>B']").focus();
  page.key("Enter");
  await until(() => isPressed(page.one("#stage [data-link='n3>B']")));
  const healed = await openStage(3, [
    [0, CUT],
    [2, { type: "heal" }],
  ]);
  assert.equal(healed.all("#stage :is(.cut-line, .island, [data-link])").length, 0);
});

test("everything can be selected with the keyboard", async () => {
  const page = await openStage(0.3, [
    [0, WRITE],
    [0.2, { type: "hold", message: "m1" }],
  ]);
  const menus = [];
  page.document.addEventListener("menu", ({ detail: { kind, id } }) => menus.push(`${kind} ${id}`));
  assert.equal(name(page.one("[data-message=m1]")), "m1, put request, A to n2, held 1");
  page.one("[data-node=n2]").focus();
  page.key("Enter");
  await until(() => isPressed(page.one("[data-node=n2]")));
  // A selected node shows all its links.
  assert.equal(page.all("#stage [data-link]").length, 6);
  page.key("ArrowDown");
  assert.equal(page.document.activeElement.dataset.node, "n3");
  page.key("F10", { shiftKey: true });
  await until(() => page.document.activeElement.closest("#thing-menu"));
  assert.deepEqual([...new Set(menus)], ["node n3"]);
  page.key("Escape");
  await until(() => page.all("#thing-menu").length === 0);

  // While time is paused, Tab reaches one message, and the arrow keys reach the others.
  const stop = () => page.one("#stage [data-message][tabindex='0']");
  const first = stop();
  first.focus();
  page.key("ArrowDown");
  assert.notEqual(stop(), first);
  assert.equal(page.document.activeElement, stop());
  page.key("Enter");
  await until(() => isPressed(stop()));

  // The focus moves from a finished message to the next one, and from the last one to its target.
  const left = () => page.all("#stage [data-message]");
  let target = "";
  for (let rest = left().length - 1; rest >= 0; rest--) {
    const { dataset } = page.document.activeElement;
    ({ target } = dataset);
    await page.command({ type: "drop", message: dataset.message });
    await until(() => left().length === rest);
  }
  const { node, client } = page.document.activeElement.dataset;
  assert.equal(node ?? client, target);
});

test("many moving messages are drawn together", async () => {
  const crowd = Array(6).fill([0, { type: "add_client" }]);
  const page = await openStage(6, [...crowd, [0, { type: "workload", rate: 20_000, read_share: 0.5, keys: 5 }]]);
  await until(() => page.all("#stage [data-message]").length > 80);
  await page.press("#run");
  await until(() => page.all("#stage [data-message]").length === 0 && page.all("#stage .crowd path[d]").length > 0);
  await page.press("#run");
  await until(() => page.all("#stage [data-message]").length > 0 && page.all("#stage .crowd path[d]").length === 0);
});

test("home replicas, long versions, a message to oneself, and titles of a comparison", async () => {
  const page = await openStage(5.5, [
    [0, { type: "configure", strategy: "coordinator", versions: "clock", n: 3, w: 2, r: 2, latency: "EVEN" }],
    [0, { type: "compare", settings: { type: "configure", versions: "vector" } }],
    [4.5, { ...WRITE, via: "n1" }],
  ]);
  await until(() => page.texts(".stage-title").join() === "Last write wins,Version vectors");
  await page.shows("#caption", /^Last write wins · /);
  const homes = page
    .all("#stage .node")
    .filter((node) => node.querySelector(".home") && /home replica/.test(description(node)));
  assert.equal(homes.length, 3);
  assert.deepEqual(
    homes.map(({ dataset }) => dataset.node),
    page
      .all("#stage .message")
      .map(({ dataset }) => dataset.target)
      .sort(),
  );
  const own = page.one("#stage .message[data-source=n1][data-target=n1]");
  const width = Number(own.querySelector("rect").getAttribute("width"));
  assert.equal(own.textContent, "5500");
  const x = (element) => parseFloat(element.getAttribute("transform").slice("translate(".length));
  assert.ok(
    Math.abs(x(own) - x(page.one("#stage [data-node=n1]"))) - width / 2 >
      Number(page.one("#stage [data-node=n1] .body").getAttribute("r")),
  );
});

test("a client shows the value of another run that differs in nothing else (long)", async () => {
  const page = await openStage(100, [[0, WRITE]]);
  const other = await openStage(100, [[0, { ...WRITE, value: "pear" }]]);
  page.app.parts.find((part) => part.first).draw(other.app.view);
  assert.equal(page.text("#stage [data-client=A] .what"), "writes x = pear");
});

test("with Merkle gossip, a selected node shows its tree (long)", async () => {
  const page = await openStage(21, [], { scenario: "merkle-tree" });
  page.app.selection.select("node", "n1");
  await page.shows(".merkle", "If x changes");
  const hashes = page.texts(".merkle .hash");
  assert.equal(hashes.length, 4);
  // n2 missed a write of x.
  page.app.selection.select("node", "n2");
  await until(() => page.texts(".merkle .hash").filter((hash) => !hashes.includes(hash)).length === 4);
});
