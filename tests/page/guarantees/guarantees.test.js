/** The guarantees card, and its counterexamples. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { toEndOfRun } from "../../support/page/counterexample.js";
import { openPage, runAt, until } from "../../support/page/page.js";

const scenario = JSON.stringify({ name: "small", title: "Small", claim: "", nodes: 3, settings: { w: 1, r: 1 } });
const page = await openPage(await runAt(0, [], { scenario }));
const FRESH = "[data-guarantee=fresh_reads]";
const STORY = "#counterexample .frame-story";
const NEXT = "#counterexample .step-next";

test("Show me plays a stale read, then the same faults with a fix that the room can take over", async () => {
  await page.press(`${FRESH} button`, "Show me");
  await page.press(NEXT);
  await page.shows(STORY, "Ada writes pear. The message to n2 is delayed (write request).");
  await toEndOfRun(page);
  await page.shows(STORY, "That read is stale");
  await page.shows(STORY, "The search has ruled out a run with fewer faults.");
  // All replies arrive in the same moment, but only the first one counts.
  const areas = () => page.all("#counterexample .area").map(({ dataset }) => `${dataset.kind} ${dataset.nodes}`);
  await until(() => areas().join() === "write n1,read n2");
  await page.shows("#counterexample g[data-client=B]", /apple.*Stale/);
  const room = await openPage(page.one(`${STORY} a`).href);
  assert.equal(room.scene.cluster.w, 1);
  await until(() => room.app.timeline.at("stale_read", "op3", Infinity));
  await page.press(NEXT, "Fix it: w = 2, r = 2");
  await page.shows("#counterexample-title", "After the fix: w = 2, r = 2");
  await page.shows("#counterexample-settings", "n = 3, w = 2, r = 2");
  await page.shows(STORY, "Ben gets pear");
  await toEndOfRun(page);
  await page.shows(STORY, "Same faults, but now the read isn’t stale.");
  assert.equal(page.scene.cluster.w, 1);
  await page.press(NEXT, "Use these settings");
  await page.shows(FRESH, "Reads see the newest OK write Quorums share at least 1 node. “Read one” gives this up.");
  assert.match(page.text("#overlap"), /> \d Quorums overlap$/);
});

test("the card follows a slider before it's released", async () => {
  const slider = page.one("#set-w");
  slider.value = "3";
  slider.dispatchEvent(new page.window.Event("input"));
  await page.shows("[data-guarantee=availability]", "Writes can’t spare a node.");
  assert.equal(page.scene.cluster.w, 2);
  slider.dispatchEvent(new page.window.Event("change"));
  await until(() => page.scene.cluster.w === 3);
});

test("a ✓ waits until enough nodes have a write from before the settings changed", async () => {
  const commands = [
    [0, { type: "crash", node: "n2" }],
    [0, { type: "crash", node: "n3" }],
    [1, { type: "write", client: "A", key: "x", value: "plum" }],
    [30, { type: "restart_all" }],
    [31, { type: "configure", w: 2, r: 2 }],
  ];
  const changed = await page.switchTo(await runAt(32, commands, { scenario }));
  const promise = "Reads see the newest OK write";
  await changed.shows(FRESH, `? ${promise} Not right now: only 1 replica has the OK write of x = plum.`);
  await changed.shows("[data-guarantee=no_lost_writes]", /^\? .* only 1 disk has/);

  const gossip = [40, 50, 60].map((at_ms) => [at_ms, { type: "gossip" }]);
  const repaired = await page.switchTo(await runAt(70, [...commands, ...gossip], { scenario }));
  await repaired.shows(FRESH, `✓ ${promise}`);
});

test("the sum names a sloppy quorum", async () => {
  const dynamo = await page.switchTo(await runAt(0, [], { scenario: "dynamo" }));
  await dynamo.shows("#overlap", "2 + 2 > 3 Sloppy quorums may not overlap");
});

test("a row that Read one has broken doesn't blame the settings after they change", async () => {
  const majorities = JSON.stringify({ ...JSON.parse(scenario), settings: { w: 2, r: 2 } });
  const commands = [
    [0, { type: "crash", node: "n2" }],
    [1, { type: "write", client: "A", key: "x", value: "plum" }],
    [30, { type: "restart", node: "n2" }],
    ...["n1", "n3"].map((node) => [30, { type: "crash", node }]),
    // Each read picks a node at random.
    ...[31, 32, 33, 34, 35, 36].map((at_ms) => [at_ms, { type: "read", client: "B", key: "x", read_from: "one" }]),
  ];
  const room = await page.switchTo(await runAt(60, commands, { scenario: majorities }));
  await room.shows(`${FRESH}[data-holds=broken]`, "Ben missed the OK write of plum");
  await room.command({ type: "configure", read_repair: "blocking" });
  await room.shows(FRESH, "Earlier, this run broke that. Ben missed the OK write of plum. “Read one” gives this up.");
});

test("if reads ask one replica, r is 1 everywhere, and the cluster keeps its own", async () => {
  const sandbox = await page.switchTo();
  await sandbox.command({ type: "configure", read_from: "one" });
  await sandbox.shows("#fixed-r", "Each read asks one replica.");
  const [w, r] = [sandbox.one("#set-w"), sandbox.one("#set-r")];
  assert.deepEqual([r.value, r.disabled, sandbox.one("#show-r").textContent], ["1", true, "1"]);
  await sandbox.shows("#overlap", "3 + 1 ≤ 5");
  await sandbox.press(`${FRESH} button`, "Show me");
  await sandbox.shows("#counterexample-settings", "n = 5, w = 3, r = 1");
  w.value = "4";
  w.dispatchEvent(new sandbox.window.Event("change"));
  await until(() => sandbox.scene.cluster.w === 4);
  await sandbox.command({ type: "configure", read_from: "all" });
  await until(() => r.value === "3" && !r.disabled);
});

test("local quorums are fresh only within one data center, and the fix changes the levels", async () => {
  const room = await page.switchTo("scenario/three-datacenters");
  await room.command({ type: "configure", write_level: "LOCAL_QUORUM", read_level: "LOCAL_QUORUM" });
  await room.shows("#overlap", "Quorums overlap only within one data center");
  await room.press(`${FRESH} button`, "Show me");
  await room.shows("#counterexample-title", "Reads can be stale in another data center");
  await toEndOfRun(room);
  await room.press(NEXT, "Fix it");
  await toEndOfRun(room);
  await room.press(NEXT, "Use these settings");
  await room.shows(FRESH, "Reads see the newest OK write");
  assert.deepEqual([room.scene.cluster.write_level, room.scene.cluster.read_level], ["QUORUM", "QUORUM"]);
});

test("if clocks decide, the card says so, and a row that the run breaks shows why", async () => {
  const fresh = await page.switchTo("scenario/cassandra");
  await fresh.shows(`${FRESH} .caveat[data-fine-print=false]`, "timestamps decide which write wins");
  await fresh.shows("[data-guarantee=no_lost_writes] .soft:not(.reason)", "clock is ahead");
  const commands = [
    [0, { type: "skew", actor: "A", skew_us: 1_000_000 }],
    [1, { type: "write", client: "A", key: "x", value: "apple" }],
    [30, { type: "write", client: "B", key: "x", value: "plum" }],
    [60, { type: "read", client: "B", key: "x" }],
  ];
  const room = await page.switchTo(await runAt(90, commands, { scenario: "cassandra" }));
  await room.shows(
    `${FRESH}[data-holds=broken]`,
    "Ben missed the OK write of plum. A later write got a lower version.",
  );
  await room.press(`${FRESH} button`, "Why?");
  await room.shows("#why", "plum was written later and got OK, but it’s lost.");
});

test("with Cassandra, the fine print says that a real one is less safe when nodes join or leave", async () => {
  await page.switchTo("scenario/cassandra");
  await page.shows("#guarantees .fine-print", "A real Cassandra is less safe when nodes join or leave.");
  await page.switchTo();
  assert.doesNotMatch(page.one("#guarantees .fine-print").textContent, /Cassandra/);
});
