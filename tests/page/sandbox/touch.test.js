/** What a teacher does by touching the stage: choose the node, the key, and the value. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

/** @param {string} key @param {string} value */
const write = (key, value) => ({ type: "write", client: "A", key, value });
/** @param {string} client @param {string} node */
const label = (client, node) => `#stage [data-owner=${client}][data-ask=${node}]`;

const sandbox = await openPage();

/** Open a run in which only n5 has missed plum, and speed it up. @param {object} [settings] */
async function withStaleNode(settings = {}) {
  const run = await runAt(40, [
    [0, { type: "configure", latency: "EVEN", ...settings }],
    [1, write("x", "apple")],
    [15, { type: "link", source: "n1", target: "n5", cut: true }],
    [15, { type: "link", source: "A", target: "n5", cut: true }],
    [16, write("x", "plum")],
  ]);
  const page = await sandbox.switchTo(run);
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.command({ type: "run" });
  return page;
}

/** Wait for the outcome of an operation. @param {import("../../support/page/page.js").Page} page @param {string} id */
function ended(page, id) {
  return until(() => {
    const state = page.app.timeline.at("operation", id, page.scene.at_us);
    return state.outcome !== "pending" && state;
  });
}

for (const settings of [{ strategy: "client" }, { strategy: "leader" }])
  test(`a node's label reads from that node, with the strategy ${settings.strategy}`, async () => {
    const page = await withStaleNode(settings);
    assert.equal(page.one(label("B", "n5")).getAttribute("aria-label"), "Read from n5 as Ben");
    await page.press(label("B", "n5"));
    assert.equal((await ended(page, "op3")).value, "apple");
    await page.press(label("B", "n4"));
    assert.equal((await ended(page, "op4")).value, "plum");
  });

test("a label of a node that isn't a replica says which ones are", async () => {
  const page = await withStaleNode({ n: 2, w: 1, r: 1 });
  const { id } = page.scene.nodes.find(({ replica }) => replica === false);
  await page.press(label("B", id));
  await page.shows(".toast", new RegExp(`${id} isn’t a replica of x. Read from one of n\\d, n\\d.`));
});

test("with coordinators, a label chooses one for that client, until it's pressed again", async () => {
  const page = await withStaleNode({ strategy: "coordinator" });
  await page.press(label("B", "n4"));
  await until(() => page.all("[data-ask][aria-pressed=true]").length === 1);
  for (const [i, type] of ["write", "read", "write"].entries()) {
    await page.press(`.stage-actions[data-client=B] [data-do=${type}]`);
    assert.equal((await ended(page, `op${3 + i}`)).via, "n4");
  }
  page.one("#stage .client[data-client=B]").focus();
  page.key("r");
  assert.equal((await ended(page, "op6")).via, "n4");
  await page.press(label("B", "n4"));
  await page.gone("[data-ask][aria-pressed=true]");
});

test("a client's card writes any value to any key, and the stage shows that key", async () => {
  const page = await withStaleNode();
  await page.inspect("client", "A");
  await page.fill("#key", "cart");
  await page.shows("#caption", "Key x (the nodes show cart):");
  await page.fill("#value", "milk");
  await page.press("#inspector [data-do=write]");
  await page.gone("#inspector");
  await page.shows("[data-node=n1]", /milk.*key cart/);

  await page.inspect("node", "n1");
  await page.press("#inspector [data-key=x]");
  await page.shows("[data-node=n1]", /plum.*key x/);
  page.app.showKey("cart");
  page.app.leave();
  await page.app.connection.join("start_over", { running: true });
  await until(() => page.scene.operations.length === 0 && page.scene.key === "x");
});

test("a typed key survives the operations of others, and doesn't come back in the past", async () => {
  const page = await withStaleNode();
  await page.inspect("client", "A");
  await page.fill("#key", "z");
  await page.command({ type: "read", client: "B", key: "x" });
  await ended(page, "op3");
  assert.deepEqual([page.one("#key").value, page.scene.key], ["z", "z"]);
  await page.press("#inspector [data-do=write]");
  const { invoked_us, key } = await ended(page, "op4");
  assert.equal(key, "z");
  page.app.playhead.seek(invoked_us - 1);
  await until(() => page.scene.key === "x");
});

test("in a comparison, a node's card is about the cluster that was clicked", async () => {
  const page = await sandbox.switchTo(
    await runAt(20, [
      [0, { type: "configure", latency: "EVEN" }],
      [0, { type: "compare", settings: { type: "configure", n: 1, w: 1, r: 1 } }],
      [1, write("x", "apple")],
    ]),
  );
  const click = async (/** @type {string} */ selector) =>
    (await until(() => page.one(selector))).dispatchEvent(new page.window.MouseEvent("click", { bubbles: true }));
  await click("#stage-other g.node[data-node=n3]");
  await page.shows(".why-line", "isn’t a replica of x");
  await click("#stage g.node[data-node=n3]");
  await page.shows(".why-line", "n3 has Ada’s write");
  await page.press("#inspector button", "Read from n3");
  await page.shows(".toast", "n3 isn’t a replica of x in the second cluster.");
});

test("a click on a result explains it", async () => {
  const page = await withStaleNode();
  const verdict = await until(() => page.one("#stage .client[data-client=A] .verdict.ok"));
  verdict.dispatchEvent(new page.window.MouseEvent("click", { bubbles: true }));
  await page.reads("#inspector-title", "Ada writes x = plum");
});
