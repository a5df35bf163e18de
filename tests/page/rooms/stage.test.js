/** The stage: what each mark says, and how to select it. layout.test.js checks where everything is. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { overlaps } from "../../../static/js/draw/geometry.js";
import { Palette } from "../../../static/js/model/values.js";
import { openPage, runAt, until } from "../../support/page/page.js";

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
  await until(() => page.app.view.timeline.from_us === 0);
  const { first } = page.app.parts.find((part) => part.first);
  Object.assign(first, { size: { width: 900, height: 640 }, roster: "" });
  page.app.redraw();
  await until(() => page.one("#stage > svg").dataset.detail === "full");
  return page;
}

/** Give a page's stage another size, and return it. */
function resized(page, width, height) {
  const { first } = page.app.parts.find((part) => part.first);
  first.size = { width, height };
  first.refresh();
  return first;
}

test("a smaller stage says less, and never in smaller letters", async () => {
  const page = await openStage(900, [
    [0, { type: "skew", actor: "A", skew_us: 500_000 }],
    [0, WRITE],
  ]);
  const textsAt = (width, height) => {
    const stage = resized(page, width, height);
    const sizes = page.all("#stage text").map((text) => Number(text.getAttribute("font-size")));
    assert.ok(Math.min(...sizes) * stage.times >= 11);
    return [
      page.text("#stage [data-node=n1]"),
      page.text("#stage g[data-client=A]"),
      page.all(".stage-actions").length > 0,
    ];
  };
  const [node, card] = textsAt(910, 452);
  assert.equal(node, "n1 apple v1 newest");
  assert.equal(card, "A Ada wrote apple v1 OK clock +500 ms");
  assert.deepEqual(textsAt(390, 294), ["n1 apple v1 newest", "Ada wrote apple v1 OK +500 ms", true]);
  assert.deepEqual(textsAt(360, 145), ["n1 apple", "Ada wrote apple v1 OK", false]);
  // Screen readers still get everything.
  assert.match(name(page.one("#stage [data-node=n1]")), /apple v1 newest/);
  assert.match(name(page.one("#stage g[data-client=A]")), /wrote.* Acknowledged by/);
});

test("a write has an area or arrows, but not both, and the idle links end with the first operation", async () => {
  const idleLinks = (page) => page.all("#stage .idle path").filter((path) => path.getAttribute("d")).length;
  assert.ok(idleLinks(await openStage(1, [])) > 0);
  const page = await openStage(900, [[0, WRITE]]);
  const marks = () => [page.all("#stage .area").length, page.all("#stage [data-trail]").length, idleLinks(page)];
  assert.deepEqual(marks(), [1, 0, 0]);
  resized(page, 360, 145);
  assert.deepEqual(marks(), [0, 3, 0]);
});

test("a wiped node says so until it stores a value, and the write's quorum stays", async () => {
  const wiped = [
    [0, WRITE],
    [100, { type: "wipe", node: "n2" }],
  ];
  const page = await openStage(200, wiped);
  await page.shows("#stage [data-node=n2]", "wiped");
  assert.equal(page.one("#stage .area").dataset.kind, "write");
  const refilled = await openStage(900, [...wiped, [200, { ...WRITE, value: "pear" }]]);
  assert.equal(refilled.text("#stage [data-node=n2]"), "n2 pear v2 newest");
});

test("values on screen differ, and keep their style while they're there", () => {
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
  assert.deepEqual(page.texts("#stage :is(.slow, .clock-skew)"), ["slow ×3", "+5 ms", "clock −250 ms"]);

  // Each area has the nodes whose answers count on its client's card.
  page.app.selection.select("operation", "op2");
  const areas = await until(() => page.all("#stage .area").length === 2 && page.all("#stage .area"));
  const counted = (client) =>
    page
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
  const page = await openStage(50, [...down, [1, WRITE]]);
  assert.deepEqual(page.all("#stage g.client").map(name), [
    "A Ada tried to write apple v1 FAIL Only 2 acknowledged, and it needed 3.",
    "B Ben Nothing yet Write a value, or read one.",
  ]);
  assert.deepEqual(
    page.all("#stage g[data-client=A] + .sockets .socket").map(({ dataset }) => dataset.status),
    ["counted", "counted", "refused", "refused", "refused"],
  );
  const unknown = await openStage(900, [
    [0, { type: "configure", strategy: "coordinator", latency: "EVEN" }],
    [0, { ...WRITE, via: "n2" }],
    [1.5, { type: "crash", node: "n2" }],
  ]);
  assert.match(name(unknown.one("#stage g[data-client=A]")), /apple UNKNOWN n2 never answered/);
});

test("messages say what they carry, and two rounds look different", async () => {
  const says = async (until_ms, commands) => {
    const page = await openStage(until_ms, [[0, { type: "configure", latency: "EVEN" }], ...commands]);
    const words = page.all("#stage .message").map((message) => name(message).split(": ").at(-1));
    return [...new Set(words), ...(page.text("#caption").match(/^Round \d/) ?? [])].sort();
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
  const page = await openStage(6.5, [[0, { type: "configure", latency: "EVEN" }], ...missed]);
  await page.shows("#caption", /^n5 asks: anything newer\?/);
});

test("simultaneous writes carry only shapes and versions, and a short label keeps its version", async () => {
  const benWritesAt = (at_ms) =>
    openStage(at_ms + 0.5, [
      [0, { type: "configure", latency: "EVEN" }],
      [0, WRITE],
      [at_ms, { ...WRITE, client: "B", value: "plum" }],
    ]);
  const labelsAt = (page, width, height) => {
    resized(page, width, height).move(page.app.view);
    return [...new Set(page.texts("#stage .message"))].sort();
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
  const led = await openStage(20, [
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
  const hinted = await openStage(40, [
    [0, sloppy],
    [0, { type: "crash", node: "n2" }],
    [0, { type: "crash", node: "n3" }],
    [1, WRITE],
  ]);
  assert.match(description(hinted.all("#stage .node:has(.held-hint)")[0]), /It stores 1 hint for another node\./);

  assert.match(hinted.texts("#stage .held-hint")[0], /^hint for n[23] apple v1$/);

  const split = await openStage(30, [
    [0, { type: "configure", versions: "vector", w: 1 }],
    [1, WRITE],
    [1, { ...WRITE, client: "B", value: "pear" }],
  ]);
  assert.deepEqual(split.texts("#stage [data-node=n1] .value"), ["apple A:1 B:0", "pear A:0 B:1"]);
});

test("a vector marks its gaps, and drops its zeros if there are many writers", async () => {
  const page = await openStage(900, [
    [0, { type: "configure", versions: "vector", strategy: "coordinator" }],
    [1, { ...WRITE, via: "n1" }],
    [100, { ...WRITE, client: "B", value: "pear", via: "n1" }],
    [200, { ...WRITE, value: "fig", via: "n2" }],
    [300, { ...WRITE, value: "fig", via: "n3" }],
    [400, { ...WRITE, value: "fig", via: "n4" }],
  ]);
  await page.shows("#stage g[data-client=B] .value", /^pear n1:2\*$/);
  // Screen readers get the cells even if they don't fit.
  assert.match(name(page.all("#stage .node")[0]), /n1:1 n2:1 n3:1 n4:1/);
});

test("with version vectors, a node is only behind if its value was replaced", async () => {
  const standings = async (commands) => {
    const page = await openStage(900, [[0, { type: "configure", versions: "vector", w: 1, r: 1 }], ...commands]);
    await until(() => page.app.view.timeline.from_us === 0 && page.app.drawn.changes >= 0 && !page.app.due.size);
    return page.all("#stage .node").map(({ dataset }) => dataset.standing);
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
});

test("“Why?” is about the read on its card, unless the card says that an earlier one was stale", async () => {
  const page = await openStage(200, [
    [0, { type: "configure", w: 1, r: 1, versions: "clock", latency: "LNKD-DISK" }],
    [0, { type: "workload", rate: 500, read_share: 0.8, keys: 1 }],
  ]);
  const cardsWithWhy = (width, height, isMoving) => {
    const stage = resized(page, width, height);
    stage.draw({ ...page.app.view, isMoving });
    return page
      .all("#stage [data-why]")
      .map(({ dataset, textContent }) => page.text(`#stage .client[data-client=${dataset.owner}]`) + textContent);
  };
  assert.match(cardsWithWhy(900, 640, true)[0], /Stale earlier\. Why\?$/);
  assert.deepEqual(cardsWithWhy(360, 250, true), []);
  for (const card of cardsWithWhy(900, 640, false)) assert.match(card, /StaleWhy\?$/);
});

test("“Why?” shows the cluster of that moment, until the next action", async () => {
  const page = await openStage(900, [
    [0, { type: "configure", latency: "EVEN" }],
    [0, WRITE],
    [10, { type: "crash", node: "n5" }],
    [11, { ...WRITE, value: "plum" }],
    [20, { type: "restart", node: "n5" }],
    ...["n1", "n2", "n3", "n4"].map((node) => [20, { type: "slow", node, factor: 3 }]),
    [21, { type: "read", client: "B", key: "x", r: 1 }],
    [50, { ...WRITE, value: "mango" }],
  ]);
  await until(() => page.app.timeline.from_us === 0);
  const room = page.app.joined.room;
  resized(page, 375, 319);
  assert.deepEqual([page.text("#stage .stale-tag"), name(page.one("#stage .stale-tag"))], ["?", "Why?"]);
  assert.equal(page.text("#stage g[data-client=B] .verdict"), "Stale");
  await page.press("#stage .stale-tag");
  await page.shows("#stage [data-node=n5]", "apple");
  await page.press("#stage [data-switch=n1]");
  await page.shows("#caption", "n1 is down");
  await page.shows("#stage [data-node=n5]", "mango");
  assert.equal(page.app.joined.room, room);
});

test("sockets show a reply with siblings", async () => {
  const other = { ...WRITE, client: "B", value: "pear" };
  const split = await openStage(900, [
    [0, { type: "configure", versions: "vector" }],
    [1, WRITE],
    [1, other],
    [400, { type: "read", client: "A", key: "x" }],
  ]);
  await until(
    () =>
      split.texts("#stage g[data-client=A] + .sockets .socket[data-status=counted]").join() ===
      "2 values,2 values,2 values",
  );
});

test("a partition is one line, and a faulty link is one arrow", async () => {
  const page = await openStage(3, [
    [0, CUT],
    [1, { type: "link", source: "n1", target: "n2", loss: 0.3 }],
    [1, { type: "link", source: "n3", target: "B", cut: true }],
  ]);
  assert.equal(page.all("#stage .cut-line").length, 1);
  // Each client's nodes are on its side.
  assert.deepEqual(
    page.all("#stage .node").map(({ dataset }) => dataset.node),
    ["n4", "n5", "n1", "n2", "n3"],
  );
  assert.deepEqual(page.texts("#stage .side-label"), ["2 nodes: too few to write", "3 nodes: enough to write"]);
  assert.deepEqual(page.all("#stage [data-link]").map(name).sort(), [
    "Link from n1 to n2: 30% lost",
    "Link from n3 to Ben: cut",
  ]);
  page.one("#stage [data-link='n3>B']").focus();
  page.key("Enter");
  await until(() => isPressed(page.one("#stage [data-link='n3>B']")));
  const healed = await openStage(3, [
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
  const page = await openStage(3, [[0, { type: "partition", groups }]]);
  const end = Number(page.one("#stage .cut-line").getAttribute("d").split(" ").at(-1));
  const body = page.one("#stage [data-node=n1] .body");
  assert.ok(end <= Number(body.getAttribute("y")) + Number(body.getAttribute("height")));
  assert.deepEqual(page.texts("#stage .side-label"), []);
  const links = page.all("#stage .link-mark.cut").map(({ dataset }) => dataset.link);
  assert.deepEqual(links.sort(), groups[1].flatMap((node) => [`A>${node}`, `${node}>A`]).sort());
});

test("everything can be selected with the keyboard", async () => {
  const page = await openStage(0.3, [
    [0, WRITE],
    [0.2, { type: "hold", message: "m1" }],
  ]);
  const menus = [];
  page.document.addEventListener("menu", ({ detail: { kind, id } }) => menus.push(`${kind} ${id}`));
  assert.equal(name(page.one("[data-message=m1]")), "m1, write request, A to n2, held: apple v1");
  page.one("[data-node=n2]").focus();
  page.key("Enter");
  await until(() => isPressed(page.one("[data-node=n2]")));
  // A selected node shows all its links.
  assert.equal(page.all("#stage [data-link]").length, 6);
  page.key("ArrowRight");
  assert.equal(page.document.activeElement.dataset.switch, "n2");
  page.key("ArrowRight");
  assert.equal(page.document.activeElement.dataset.node, "n3");
  page.key("F10", { shiftKey: true });
  await until(() => page.document.activeElement.closest("#thing-menu"));
  assert.deepEqual([...new Set(menus)], ["node n3"]);
  page.key("Escape");
  await until(() => page.all("#thing-menu").length === 0);

  // While time is paused, the messages come last.
  const left = () => page.all("#stage [data-message]");
  page.one("[data-node=n1]").focus();
  for (const _ of left().slice(1)) page.key("ArrowUp");
  assert.equal(page.document.activeElement.dataset.message, left()[1].dataset.message);
  page.key("Enter");
  await until(() => isPressed(left()[1]));

  // The focus moves from a finished message to another one, and stays in the cluster after the last one.
  page.key("End");
  for (let rest = left().length - 1; rest >= 0; rest--) {
    await page.command({ type: "drop", message: page.document.activeElement.dataset.message });
    await until(() => left().length === rest);
  }
  await until(() => page.document.activeElement.closest("#stage"));
});

test("the words of held messages leave each other's signs free", async () => {
  const holds = ["m1", "m2", "m3", "m4"].map((message) => [0.25, { type: "hold", message }]);
  const page = await openStage(0.3, [[0, { type: "configure", latency: "EVEN" }], [0, WRITE], ...holds]);
  resized(page, 360, 400);
  const numbersIn = (element, name) => (element.getAttribute(name) ?? "0").match(/-?[\d.]+/g).map(Number);
  const labels = page.all("#stage .message.held[data-look=words]").map((message) => {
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

test("many moving messages are drawn together", async () => {
  const crowd = Array(6).fill([0, { type: "add_client" }]);
  const page = await openStage(6, [...crowd, [0, { type: "workload", rate: 20_000, read_share: 0.5, keys: 5 }]]);
  await until(() => page.all("#stage [data-message]").length > 80);
  await page.press("#run");
  await until(() => page.all("#stage [data-message]").length === 0 && page.all("#stage .crowd path[d]").length > 0);
  await page.press("#run");
  await until(() => page.all("#stage [data-message]").length > 0 && page.all("#stage .crowd path[d]").length === 0);
});

test("home replicas, long versions, a coordinator's own copy, and titles of a comparison", async () => {
  const page = await openStage(5.5, [
    [0, { type: "configure", strategy: "coordinator", versions: "clock", n: 3, w: 2, r: 2, latency: "EVEN" }],
    [0, { type: "compare", settings: { type: "configure", versions: "vector" } }],
    [4.5, { ...WRITE, via: "n1" }],
  ]);
  await until(() => page.texts(".stage-title").join() === "Last write wins,Version vectors");
  await page.shows("#caption", /^Last write wins · n1 sends apple t=5.5 to n2, n4, and itself\. Version vectors · /);
  const homes = page
    .all("#stage .node")
    .filter((node) => node.querySelector(".replica") && /home replica/.test(name(node)));
  assert.equal(homes.length, 3);
  // The coordinator already has the value, so only the other two get a message.
  const targets = page.all("#stage .message").map(({ dataset }) => dataset.target);
  assert.deepEqual(
    homes.map(({ dataset }) => dataset.node),
    ["n1", ...targets.sort()],
  );
  assert.match(name(homes[0]), /apple t=5\.5/);
});

test("a client shows the value of another run that differs in nothing else (long)", async () => {
  const page = await openStage(100, [[0, WRITE]]);
  const other = await openStage(100, [[0, { ...WRITE, value: "pear" }]]);
  page.app.parts.find((part) => part.first).draw(other.app.view);
  assert.equal(page.text("#stage g[data-client=A] .value"), "pear v1");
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
