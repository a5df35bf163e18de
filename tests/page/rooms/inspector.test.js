import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, textOf, until } from "../../support/page/page.js";

const SUMMARY = "#inspector-summary";

const sandbox = await openPage();

/**
 * @param {import("../../support/page/page.js").Page} page
 * @param {string} kind
 * @param {string} id
 * @param {string} [title]
 */
async function select(page, kind, id, title = id) {
  page.app.selection.select(kind, id);
  await page.shows("#inspector-title", title);
  if (page.all("#inspector summary").some((heading) => textOf(heading) === "Details")) await expand(page, "Details");
}

/**
 * Expand a section, unless it's open already.
 * @param {import("../../support/page/page.js").Page} page
 * @param {string} title
 */
async function expand(page, title) {
  const summary = await until(() => page.all("#inspector summary").find((heading) => textOf(heading).includes(title)));
  if (!summary.parentElement.open) summary.click();
  await until(() => summary.nextElementSibling);
}

/** Press one of the card's buttons, which closes it, and open it as it was. @param {import("../../support/page/page.js").Page} page @param {string} code */
async function act(page, code) {
  const { kind, id } = page.app.selection.thing;
  const sections = page.texts("#inspector details[open] > summary").filter((title) => /^(More|Details)/.test(title));
  await page.press(`#inspector [data-action=${code}]:not([aria-disabled])`);
  assert.equal(page.all("#inspector").length, 0);
  await page.inspect(kind, id, ...sections);
}

/** @param {string} client @param {string} value */
const write = (client, value) => ({ type: "write", client, key: "x", value });

/** Return the cells of a node's records. @param {import("../../support/page/page.js").Page} page @param {string} node */
async function recordsOf(page, node) {
  await select(page, "node", node);
  return page.texts("#inspector tbody tr > *");
}

test("a node shows its version vectors, and doesn't order them by a writer's counter", async () => {
  const run = await runAt(80, [
    [0, { type: "configure", versions: "vector" }],
    [1, write("A", "apple")],
    [10, write("A", "plum")],
    [20, { type: "read", client: "B", key: "x" }],
    [30, { type: "crash", node: "n5" }],
    [31, write("B", "pear")],
    [50, { type: "crash", node: "n4" }],
    [51, write("A", "fig")],
  ]);
  const page = await sandbox.switchTo(run);
  // Only the history says which writes were replaced.
  await until(() => !page.app.run.waiting && page.app.view?.timeline === page.app.run.timeline);
  assert.deepEqual(await recordsOf(page, "n5"), ["x", "plum", "A:2", "behind"]);
  assert.deepEqual(await recordsOf(page, "n4"), ["x", "pear", "A:2 B:1", "differs"]);
  assert.deepEqual(await recordsOf(page, "n1"), ["x", "pear / fig", "A:2 B:1 / A:3 B:0", "newest"]);
});

test("a new leader isn't behind the write that only the old one has", async () => {
  const run = await runAt(60, [
    [0, { type: "configure", strategy: "leader", w: 1 }],
    [1, write("A", "apple")],
    [20, { type: "link", source: "n1", target: "n2", cut: true }],
    [21, write("A", "plum")],
    [40, { type: "crash", node: "n1" }],
    [41, { type: "promote", node: "n2" }],
  ]);
  const page = await sandbox.switchTo(run);
  assert.deepEqual(await recordsOf(page, "n2"), ["x", "apple", "v1", "newest"]);
  assert.deepEqual(await recordsOf(page, "n1"), ["x", "plum", "v2", "differs"]);
});

test("a node shows its records, hints, traffic, and Merkle tree", async () => {
  const page = await sandbox.switchTo(await runAt(10, [], { scenario: "hinted-handoff" }));
  await select(page, "node", "n1");
  await page.reads(SUMMARY, "up");
  assert.deepEqual(page.texts("#inspector tbody tr > *"), ["x", "pear", "v2", "newest"]);
  await expand(page, "Messages sent and received");
  await page.shows("#inspector tbody tr", /^write request02$/);
  await expand(page, "Merkle tree");
  await page.shows("#inspector .facts div", /^Root[0-9a-f]{12}$/);

  // The sections stay open for the next node. It has another tree.
  const root = page.text("#inspector .facts div:first-child:not(:only-child)");
  await select(page, "node", "n3");
  await page.shows("#inspector-body", "No records yet.");
  await expand(page, "Hints for other nodes: 1");
  await page.shows("#inspector tbody tr", /^x for n2pearv2$/);
  await until(() => page.text("#inspector .facts div:first-child:not(:only-child)") !== root);

  await select(page, "node", "n9");
  await page.reads(SUMMARY, "Doesn’t exist at this time.");
  await page.reads("#inspector-body", "");
});

test("a node says what became of the latest write", async () => {
  const run = await runAt(4, [
    [0, { type: "configure", latency: "EVEN", distance_us: 0 }],
    [0, { type: "crash", node: "n2" }],
    [0, { type: "link", source: "A", target: "n3", cut: true }],
    [0, { type: "slow", node: "n4", factor: 10 }],
    [1, write("A", "apple")],
  ]);
  const page = await sandbox.switchTo(run);
  const reasons = {
    n1: "n1 has Ada’s write of apple.",
    n2: "n2 was down when Ada’s write of apple arrived.",
    n3: "Ada’s write of apple was lost before it reached n3.",
    n4: "Ada’s write of apple hasn’t reached n4 yet.",
  };
  for (const [node, reason] of Object.entries(reasons)) {
    await select(page, "node", node);
    await page.shows(".why-line", reason);
  }
});

test("a node says that it has kept its value, that it's no replica, or that it has a delete", async () => {
  const late = [
    [1, write("A", "apple")],
    [10, { ...write("B", "plum"), timestamp_us: 1 }],
  ];
  const cases = [
    [{ versions: "clock" }, late, "n1 got Ben’s write of plum, but kept what it had, because that wins."],
    [
      { n: 1, w: 1, r: 1 },
      [[1, write("A", "apple")]],
      "n3 doesn’t need Ada’s write of apple, because it isn’t a replica of x.",
    ],
    [{}, [[1, { type: "delete", client: "A", key: "x" }]], "n2 has Ada’s delete."],
  ];
  for (const [settings, commands, reason] of cases) {
    const page = await sandbox.switchTo(
      await runAt(30, [[0, { type: "configure", latency: "EVEN", ...settings }], ...commands]),
    );
    await select(page, "node", reason.slice(0, 2));
    await page.shows(".why-line", reason);
  }
});

test("a node can be frozen, slowed down, wiped, and crashed", async () => {
  const page = await sandbox.switchTo();
  await select(page, "node", "n2");
  const gossip = page.one("[data-action=gossip]");
  assert.deepEqual(
    ["aria-disabled", "aria-description", "aria-pressed"].filter((name) => gossip.hasAttribute(name)),
    [],
  );
  await act(page, "freeze");
  await page.shows(SUMMARY, "frozen: incoming messages wait");
  // A disabled button keeps the focus, and says why it's disabled.
  gossip.focus();
  await page.shows(".why-not", "n2 is frozen. Unfreeze it first.");
  gossip.click();
  await page.shows(".toast", "n2 is frozen. Unfreeze it first.");
  await act(page, "thaw");
  await page.shows(SUMMARY, /^up$/);
  await page.reads(".why-not", "");

  await expand(page, "More actions");
  await act(page, "slow_10");
  await page.shows(SUMMARY, "up · 10 times slower");
  assert.equal(page.one("[data-action=slow_10]").getAttribute("aria-pressed"), "true");

  // The focus returns to the node.
  const crash = page.one("[data-action=crash]");
  crash.focus();
  crash.click();
  assert.equal(page.document.activeElement, page.one("#stage g.node[data-node=n2]"));
  await select(page, "node", "n2");
  await page.shows(SUMMARY, "down · 10 times slower");
});

test("a clock that someone else sets doesn’t change the number that you’re typing", async () => {
  const page = await sandbox.switchTo();
  await select(page, "node", "n1");
  await expand(page, "More actions");
  const field = page.one(".skew input");
  field.focus();
  field.value = "-5";
  await page.command({ type: "skew", actor: "n1", skew_us: 7000 });
  await page.shows("#inspector .facts", "7 ms ahead");
  assert.equal(field.value, "-5");
  // On the way to the button, the number doesn’t change either.
  page.one(".skew button").focus();
  page.app.redraw();
  await until(() => page.app.drawn.changes >= 0 && !page.app.due.size);
  assert.equal(field.value, "-5");
  page.one(".skew button").click();
  await page.shows("#inspector .facts", "5 ms behind");
  // A number that isn’t sent disappears when you leave the form, and when you select another node.
  field.focus();
  field.value = "12";
  field.blur();
  page.app.redraw();
  await until(() => field.value === "-5");
  field.focus();
  field.value = "12";
  await select(page, "node", "n2");
  assert.equal(page.one(".skew input").value, "0");
});

test("Remove node lowers n if it must, as the panel's − does, and the last node stays", async () => {
  const page = await sandbox.switchTo();
  const sizes = () => `${page.scene.cluster.nodes} nodes, n = ${page.scene.cluster.n}`;
  await select(page, "node", "n3");
  await expand(page, "More actions");
  await page.press("[data-action=remove]:not([aria-disabled])");
  await until(() => sizes() === "4 nodes, n = 4");
  await page.reads("#show-n", "4");
  await page.fill("#set-w", "1");
  await page.press("#quorum-was", "Back to n = 4, w = 3, r = 3");
  await until(() => page.scene.cluster.w === 3);
  for (const left of [3, 2, 1]) {
    await page.press("#remove-node");
    await until(() => sizes() === `${left} nodes, n = ${left}`);
  }
  await select(page, "node", "n1");
  await expand(page, "More actions");
  await until(() => page.one("[data-action=remove]").title === "The last node can’t be removed.");
  await select(page, "node", "n3");
  await page.shows(SUMMARY, "Doesn’t exist at this time.");
});

test("a follower can be promoted to leader", async () => {
  const page = await sandbox.switchTo("scenario/semi-synchronous");
  await select(page, "node", "n2");
  await page.shows(SUMMARY, /follower, term/);
  await act(page, "promote");
  await page.shows(SUMMARY, "leader, term");
  assert.equal(page.one("[data-action=promote]").title, "n2 is already the leader.");
});

test("a message can be held, duplicated, delivered, and dropped", async () => {
  const page = await sandbox.switchTo(await runAt(0.1, [[0, { type: "write", client: "A", key: "x", value: "pear" }]]));
  const [first, last] = page.all("#stage g.message").map((message) => message.dataset.message);
  await select(page, "message", first, `Message ${first}`);
  await page.shows(SUMMARY, /^write request, Ada → n\d · in flight$/);
  assert.deepEqual(page.texts("#inspector dt"), ["Contents", "Sent", "Due", "Size"]);
  await page.shows(".why-line", "Sent for this operation: Ada writes x = pear.");
  await page.shows("#inspector .facts", /x = pear v1/);
  await act(page, "hold");
  await page.shows(SUMMARY, "held");
  await page.expand("#faults");
  await page.shows("#conditions-list button", "1 message held");
  await act(page, "duplicate");
  await until(() => page.all("#stage g.message").length === 6);
  await act(page, "release");
  await page.shows(SUMMARY, "in flight");
  await act(page, "deliver");
  await page.shows(SUMMARY, /delivered to n\d/);
  assert.equal(page.one("[data-action=drop]").title, "This message is no longer in flight.");
  await select(page, "message", last);
  await act(page, "drop");
  await page.shows(SUMMARY, "lost");
});

test("a client leads to its latest operation", async () => {
  const page = await sandbox.switchTo(await runAt(50, [[0, { type: "write", client: "B", key: "x", value: "pear" }]]));
  await select(page, "client", "B", "Client Ben");
  await page.shows(".why-line", "Ben writes x = pear: OK");
  await page.press(".why-line button", "Why?");
  await page.reads("#inspector-title", "Ben writes x = pear");
  await page.reads(SUMMARY, "op1");
  await page.shows("#why", "There’s no read to compare this write with.");
});

test("a link can be cut one way, and be made lossy", async () => {
  const page = await sandbox.switchTo();
  await select(page, "node", "n1");
  await expand(page, "Links: all 6 work");
  await page.press("#inspector [data-to=n2]");
  await page.shows("#inspector-title", "Link n1 ⇄ n2");
  assert.equal(page.document.activeElement, page.one("#inspector-title"));
  await act(page, "cut_there");
  await page.shows("#inspector .facts", "n1 → n2cutn2 → n1no faults");
  await page.expand("#faults");
  await page.shows("#conditions-list button", "n1 → n2: cut");

  await expand(page, "More actions");
  await page.fill("[data-fault=duplicate]", "40");
  await page.shows("#inspector .facts", "n1 → n2cut, duplicates 40%n2 → n1duplicates 40%");
  await page.fill(".way select", "n2");
  await page.fill("[data-fault=loss]", "10");
  await page.shows("#inspector .facts", "n1 → n2cut, duplicates 40%n2 → n1loses 10%, duplicates 40%");

  // Changes by others don’t move a slider that you’re moving.
  const slider = page.one("[data-fault=loss]");
  slider.value = "75";
  slider.dispatchEvent(new page.window.Event("input", { bubbles: true }));
  await page.command({ type: "link", source: "n2", target: "n1", loss: 0.2 });
  await page.shows("#inspector .facts", "loses 20%");
  assert.equal(slider.value, "75");
  assert.match(textOf(slider.closest("label")), /75%$/);

  // The next link starts with both directions, and its own values.
  await select(page, "link", "n3>n4", "n3 ⇄ n4");
  assert.equal(page.one(".way select").value, "");
  assert.equal(page.one("[data-fault=loss]").value, "0");
  await select(page, "link", "n1>n2", "n1 ⇄ n2");
  await act(page, "whole");
  await page.shows(SUMMARY, "no faults");
});

test("links that a partition cuts stay cut until it heals", async () => {
  const page = await sandbox.switchTo();
  await select(page, "node", "n2");
  await act(page, "cut_off");
  await page.expand("#faults");
  await page.press("#conditions-list button", "network cut: n1 n3 n4 n5 Ada Ben | n2");
  await page.shows(SUMMARY, "cut by a partition");
  assert.equal(page.one("[data-action=cut_both]").title, "This link is cut by a partition. Heal the partition first.");
  await act(page, "unite");
  await page.shows(SUMMARY, "no faults");
});

test("if a crash takes a while to detect, a node can also stop cleanly", async () => {
  const page = await sandbox.switchTo(await runAt(40, [], { scenario: "last-seat-with-paxos" }));
  await select(page, "node", "n3");
  await page.shows(SUMMARY, "up");
  assert.equal(page.all("#inspector [data-action=stop_cleanly]").length, 0);
  await page.command({ type: "configure", detect_after_us: 18_000_000 });
  await act(page, "stop_cleanly");
  await page.shows(SUMMARY, "down");
});
