/** What the caption says. That it agrees with the stage at every moment is in caption_property.test.js. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const write = (value, more = {}) => ({ type: "write", client: "A", key: "x", value, ...more });
const crash = (node, disk = "kept") => ({ type: "crash", node, disk });
const restart = (node) => ({ type: "restart", node });
const cut = (source, target) => ({ type: "link", source, target, cut: true });
/** Every message takes 1 ms. */
const EVEN = [0, { type: "configure", latency: "EVEN" }];

/** Open a run, and return a function that checks the caption at a time in ms. */
async function openRun(until_ms, commands) {
  const page = await openPage(await runAt(until_ms, [EVEN, ...commands]));
  await until(() => page.app.view.timeline.from_us === 0);
  const says = async (at_ms, headline, detail) => {
    page.app.playhead.seek(at_ms * 1000);
    page.app.redraw();
    await page[typeof headline === "string" ? "reads" : "shows"]("#caption .headline", headline);
    assert.match(page.text("#caption .detail"), detail);
  };
  return { page, says };
}

test("an overlap gets no credit if the node in both quorums has lost the value", async () => {
  const { says } = await openRun(40, [
    [2, write("apple")],
    [10, crash("n4", "lost")],
    [11, restart("n4")],
    [12, crash("n1")],
    [13, crash("n2")],
    [20, { type: "read", client: "B", key: "x" }],
  ]);
  await says(39, /^Ben reads apple v1$/, /highest version/);
});

test("an overlap names its write, since a later one may have failed", async () => {
  const others = ["n1", "n2", "n3", "n4"];
  const { says } = await openRun(40, [
    [2, write("apple")],
    ...others.map((node) => [10, crash(node)]),
    [11, write("plum")],
    ...others.map((node) => [20, restart(node)]),
    [21, crash("n5")],
    [22, { type: "read", client: "B", key: "x" }],
  ]);
  await says(39, /^Ben reads apple v1, and the quorums overlap$/, /acknowledged apple v1 and replied to the read/);
});

test("a switch only says that the nodes keep their data if they have some", async () => {
  const { says } = await openRun(40, [
    [1, { type: "configure", strategy: "coordinator" }],
    [10, write("apple")],
    [30, { type: "configure", strategy: "leader" }],
  ]);
  await says(1, /^Now a coordinator/, /All disks are empty\.$/);
  await says(30, /^Now one leader/, /All nodes keep their data\.$/);
});

test("a node that's down isn't said to miss a write that's still in flight", async () => {
  const { says } = await openRun(20, [
    [1, crash("n5")],
    [2, write("apple")],
    [2.5, restart("n5")],
  ]);
  await says(2, "Ada sends apple v1 to all 5 nodes", /^n5 is down\. The write is OK as soon as/);
  await says(19, "Ada’s write of apple v1 is OK", /acknowledged it/);
});

test("the caption doesn't suggest Gossip while nodes catch up automatically", async () => {
  for (const settings of [{ gossip_every_us: 20_000 }, { catch_up_on_restart: true }]) {
    const { says } = await openRun(11, [
      [0, { type: "configure", ...settings }],
      [1, crash("n5")],
      [2, write("apple")],
      [10, restart("n5")],
    ]);
    await says(10, /n5 is back|gossip/, /^(?!.*Press Gossip)/);
  }
});

test("if links lose messages, a crash doesn't promise that the other nodes are enough", async () => {
  for (const fault of [{ cut: true }, { loss: 1 }, { loss: 0.5 }]) {
    const { says } = await openRun(5, [
      [0, { type: "link", source: "A", target: "n1", ...fault }],
      [0, { type: "link", source: "A", target: "n2", ...fault }],
      [1, crash("n5")],
    ]);
    await says(1, "n5 is down", /4 nodes are up\.$/);
  }
});

test("a write says who is down, and a node that restarts says what it missed", async () => {
  const { page, says } = await openRun(40, [
    [1, crash("n5")],
    [2, write("apple")],
    [10, restart("n5")],
    [20, crash("n1", "lost")],
    [21, restart("n1")],
    [30, crash("n2")],
    [31, { type: "restart_all" }],
  ]);
  await says(1, "n5 is down", /4 nodes are up, enough for a write quorum/);
  await says(2, "Ada sends apple v1 to all 5 nodes", /^n5 is down\. .* 3 nodes acknowledge it\.$/);
  await says(3.5, "Ada can’t connect to n5", /^n5 is down\./);
  await says(9, "Ada’s write of apple v1 is OK", /^n1, n2, and n4 acknowledged it, and 3 is enough\.$/);
  await says(10, "n5 is back, but it missed apple v1", /^Ada’s write was OK without it\. Press Gossip/);
  await says(21, "n1 is back, but it lost its data", /^n1 and n5 are still behind\.$/);
  await says(31, "Every node is back", /^n1 and n5 are still behind\.$/);

  // While a question is open, nothing gives its answer away.
  page.app.hidesThreshold = true;
  await says(1, "n5 is down", /4 nodes are up\.$/);
  await says(2, "Ada sends apple v1 to all 5 nodes", /^n5 is down\. Ada’s write is in progress\.$/);
  await says(10, "n5 is back, but it missed apple v1", /^$/);
});

test("a failed write has the count of its card, and says where its value stays", async () => {
  const { page, says } = await openRun(20, [...["n1", "n2", "n3"].map((node) => [1, crash(node)]), [2, write("plum")]]);
  await says(
    19,
    "Ada’s write fails: 2 acknowledged, 3 needed",
    /^n1, n2, and n3 are down\. FAIL undoes nothing: plum stays on n4 and n5\.$/,
  );
  assert.equal(page.all("#stage g.client[data-client=A] + .sockets .socket[data-status=counted]").length, 2);
});

test("if an earlier write ends last, the caption stays with the one on the card", async () => {
  const { page, says } = await openRun(60, [
    [1, { type: "slow", node: "n3", factor: 10 }],
    [1, crash("n1")],
    [1, crash("n2")],
    [2, write("plum")],
    [3.5, crash("n4")],
    [3.5, crash("n5")],
    [4, write("fig")],
  ]);
  await says(7, "Ada’s write fails: 0 acknowledged, 3 needed", /Ada’s earlier write of plum is still in progress\.$/);
  await says(59, "Ada’s write fails: 1 acknowledged, 3 needed", /Ada’s earlier write of plum is OK\.$/);
  assert.equal(page.one("#stage g.client[data-client=A]").dataset.outcome, "fail");
});

test("a round states its rule while its messages say what they carry", async () => {
  const { page, says } = await openRun(20, [
    [1, crash("n5")],
    [2, write("apple")],
    [9, restart("n5")],
    [10, { type: "gossip" }],
  ]);
  await says(11.5, "Each node asks another: anything newer?", /^Only the node that asks can learn something\.$/);
  const words = page.all("#stage .message").map((message) => message.getAttribute("aria-label").split(": ").at(-1));
  assert.deepEqual(words.sort(), ["apple v1", ...Array(4).fill("nothing newer")]);
});

test("a gossip round ends with a sentence, even if it repairs nothing", async () => {
  const { page, says } = await openRun(50, [
    ...["n1", "n2", "n3", "n4"].map((node) => [1, cut(node, "n5")]),
    [1, cut("A", "n5")],
    [2, write("apple")],
    [10, { type: "gossip" }],
    [20, { type: "heal" }],
    [30, { type: "gossip" }],
    ...["n1", "n2", "n3", "n4", "n5"].map((node) => [40, crash(node)]),
  ]);
  await says(10, "Each node asks another: anything newer?", /^Only the node that asks/);
  await says(19, "The cut kept n5 behind", /^The cut stopped n\d’s message to n5\.$/);
  await says(39, "n5 caught up to apple v1", /^n5 got it from n\d\.$/);
  await says(49, "n5 is down", /No node is up\.$/);
  await page.press("#gossip");
  await page.shows("#toasts", "No running node could ask");
});

test("a transaction on another key is no rival", async () => {
  const claim = (client, key, via) => ({ type: "cas", client, key, value: "apple", via });
  const { says } = await openRun(30, [
    [0, { type: "configure", strategy: "cassandra", versions: "clock" }],
    [0, { type: "add_client" }],
    [1, claim("A", "y", "n1")],
    [2, claim("B", "y", "n2")],
    [5, claim("C", "x", "n3")],
  ]);
  // Meanwhile, the nodes have rejected Ada's ballot #1 for y.
  await says(10.5, "Propose: n3 asks the nodes to accept ballot #1", /^Key x: A replica accepts the result for Cleo/);
});

test("a read with small quorums is only lucky if some replica is behind", async () => {
  const read = { type: "read", client: "B", key: "x" };
  const { says } = await openRun(40, [
    [0, { type: "configure", w: 2, r: 3 }],
    [2, write("apple")],
    [10, read],
    [20, crash("n5")],
    [21, write("plum")],
    [30, read],
  ]);
  await says(19, /Ben reads apple/, /replied to the read\.$/);
  await says(39, /Ben reads plum/, /That was luck/);
});
