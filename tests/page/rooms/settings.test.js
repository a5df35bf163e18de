/** Settings and clients in the panel. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const page = await openPage();
await fast();
const { cluster } = page.scene;
assert.deepEqual([cluster.n, cluster.w, cluster.r], [5, 3, 3]);

test("n, w, and r say what they guarantee, and can be reset", async () => {
  await page.shows("#overlap", "3 + 3 > 5");
  await page.gone("#quorum-was");
  await page.fill("#set-r", "2");
  await page.reads("#overlap", "3 + 2 ≤ 5 Quorums may not overlap");
  await page.shows("#guarantees", "can miss");
  await page.fill("#set-n", "2");
  await page.shows("#caption", "Now n = 2, w = 2, and r = 2, so w + r = 4");
  await page.fill("#set-w", "4");
  await page.shows("#caption", "Now n = 4, w = 4, and r = 2, so w + r = 6");
  await page.shows("#show-n", "4");
  await page.press("#quorum-was", "Back to n = 5, w = 3, r = 3");
  await page.shows("#overlap", "3 + 3 > 5");
  await page.gone("#quorum-was");
});

test("the distance says who is far from whom, and can be changed", async () => {
  await page.reads("#distance", "Ada is far from n4–n5, Ben from n1–n2.");
  await page.expand("#settings-network");
  await page.fill("#settings-network [type=range]", "0");
  await page.reads("#distance", "All nodes are equally near.");
  await page.fill("#setting-distance_us", "2.5");
  await page.shows("#caption", "A write to the other end of the cluster now takes 2.5 ms longer");
});

test("a message to a far node says why it's slow", async () => {
  const paused = await openPage();
  await paused.command({ type: "pause" });
  await paused.command({ type: "write", client: "A", key: "x", value: "apple" });
  const messages = () => paused.app.timeline.all("message", paused.app.view.at_us);
  const [id] = await until(() => messages().find(([, { target }]) => target === "n5"));
  await paused.inspect("message", id, "Details");
  await paused.shows("#inspector", "2.5 ms slower, because n5 is far from Ada");
});

test("the guarantee depends on other settings", async () => {
  await setting("sloppy", true);
  await page.command({ type: "configure", write_to: "exact" });
  await page.shows("#guarantees", "Reads might be stale Fallback nodes count, too.");
  await page.command({ type: "configure", write_to: "all" });
  await setting("sloppy", false);
  await setting("read_from", "one");
  await page.shows("#overlap", "3 + 1 ≤ 5");
  await page.press("#strategy [value=leader]");
  await page.shows("#guarantees", "The same leader handles every operation");
  await page.gone("#set-r, #setting-sloppy");
  await page.shows("#changed-settings", "Read targets: one replica (no effect here)");
  await page.press("#strategy [value=client]");
  await setting("read_from", "all");
});

test("one group is open at a time, and each setting has one field", async () => {
  const names = [];
  for (const group of ["requests", "repair", "conflicts", "network"]) {
    await page.expand(`#settings-${group}`);
    assert.equal(page.all("#more-rows > [open]").length, 1);
    names.push(...page.all("[id^=setting-]").map(({ id }) => id.replace("setting-", "")));
  }
  assert.deepEqual(names, [...new Set(names)]);
  for (const name of ["sloppy", "read_repair", "catch_up_on_restart", "versions", "latency"])
    assert.ok(names.includes(name), name);
  // These have their own controls, or no effect on this cluster.
  for (const name of ["strategy", "n", "ties", "vnodes"]) assert.ok(!names.includes(name), name);
});

test("a setting that isn't in the panel is shown once it's set, and can be reset", async () => {
  const led = await openPage("scenario/one-leader");
  await led.expand("#settings-requests");
  await until(() => led.one("#setting-timeout_us"));
  await led.gone("#setting-confirmed_reads, #changed-settings");
  await led.command({ type: "configure", confirmed_reads: true });
  await until(() => led.one("#setting-confirmed_reads").checked);
  await led.press("#more-rows > summary");
  await led.reads("#changed-settings", "Confirmed reads: on Back to: off");
  await led.reads("#changed-count", "1 changed");
  await led.press("#changed-settings button");
  await until(() => !led.scene.cluster.confirmed_reads);
  await led.gone("#changed-settings");
});

test("what a link has set is shown, and what a starting point has set isn't", async () => {
  const linked = await openPage(await runAt(1, [[0, { type: "configure", gc_grace_us: 5000, retries: 2 }]]));
  await linked.shows("#changed-settings", /Grace period \(ms\): 5 .*Retries: 2 Back to: 0/);
  for (const { name } of page.app.boot.scenarios.filter(({ is_start }) => is_start)) {
    await linked.press("#scenario");
    await linked.press(`[data-scenario=${name}]`);
    await until(() => linked.app.joined.scenario === name && linked.app.due.size === 0);
    await linked.gone("#changed-settings");
  }
});

test("each setting explains its value, and goes back to its default", async () => {
  await page.expand("#settings-repair");
  await page.shows("[data-explained]", "A read doesn’t update any replicas.");
  await page.press("#setting-read_repair [value=blocking]");
  await page.shows("[data-explained]", "A read answers only when enough replicas have its value");
  await page.press("#changed-settings button", "Back to: off");
  await until(() => page.scene.cluster.read_repair === "off");
  await page.gone("#changed-settings");

  // Times are in ms, and can have decimals.
  await page.expand("#settings-requests");
  await page.fill("#setting-timeout_us", "80.5");
  await page.shows("[data-explained]", "How long an operation waits");
  await until(() => page.scene.cluster.timeout_us === 80_500);
  const back = await until(() => page.all("#changed-settings button")[0]);
  back.focus();
  back.click();
  await until(() => page.scene.cluster.timeout_us === 6000);
  assert.equal(page.document.activeElement.id, "setting-timeout_us");
  assert.equal(page.document.activeElement.value, "6");
});

test("an invalid value is explained and reset", async () => {
  for (const typed of ["99", "2.5", ""]) {
    await page.fill("#setting-retries", typed);
    await until(() => page.one("#setting-retries").value === "0");
    await page.shows(".toast", /^Retries: ./);
    for (const toast of page.all(".toast")) toast.remove();
  }
});

test("automatic gossip updates a node that missed a write", async () => {
  const versions = () =>
    page.scene.nodes.map(({ id }) => page.scene.records.find(({ node }) => node === id)?.version.counter ?? 0).join("");
  await page.command({ type: "crash", node: "n5" });
  await page.press("#stage .stage-actions[data-client=A] [data-do=write]");
  await until(() => latest()?.outcome === "ok" && page.app.timeline.inFlight(page.scene.at_us).length === 0);
  await page.command({ type: "restart", node: "n5" });
  assert.equal(versions(), "11110");
  await page.expand("#settings-repair");
  await page.press("#gossip-run");
  await until(() => page.one("#setting-gossip_every_us").value === "20");
  await until(() => versions() === "11111");
  await page.press("#gossip-run");
});

test("with Catch up on restart, a node that missed a write needs no round of gossip", async () => {
  const versionOn = (/** @type {string} */ id) => page.scene.records.find(({ node }) => node === id)?.version.counter;
  await setting("catch_up_on_restart", true);
  await until(() => page.scene.cluster.catch_up_on_restart && !page.scene.cluster.gossip_every_us);
  await page.command({ type: "crash", node: "n5" });
  await page.press("#stage .stage-actions[data-client=A] [data-do=write]");
  await until(() => versionOn("n1") === 2 && page.app.timeline.inFlight(page.scene.at_us).length === 0);
  assert.equal(versionOn("n5"), 1);
  await page.command({ type: "restart", node: "n5" });
  await until(() => versionOn("n5") === 2);
  await setting("catch_up_on_restart", false);
});

test("nodes and clients can be added", async () => {
  await page.press("#add-node");
  await page.shows("#how-many-nodes", "6 nodes");
  await page.inspect("client", "A", "More actions");
  await page.press("[data-action=add_client]");
  await page.press("#stage .stage-actions[data-client=C] [data-do=write]");
  await until(() => latest()?.client === "C");
});

test("an operation can have its own quorum, and its own coordinator", async () => {
  await page.inspect("client", "A", "More actions");
  await page.fill("#how-w", "5");
  await page.press("#inspector [data-do=write]");
  await until(() => latest()?.client === "A" && latest().needed === 5);
  await page.inspect("client", "B", "More actions");
  await page.fill("#how-r", "1");
  await page.press("#inspector [data-do=read]");
  await until(() => latest()?.type === "read" && latest().needed === 1);
  await page.press("#stage .stage-actions[data-client=B] [data-do=write]");
  await until(() => latest()?.type === "write" && latest().needed === 3);
});

test("a change of how data is stored starts a branch", async () => {
  const { room } = page.app.joined;
  await setting("versions", "ask");
  await page.shows(".toast", "a new branch from the start");
  await until(() => page.app.joined.room !== room && page.scene.operations.length === 0);
  assert.equal(page.one("#setting-versions").value, "ask");
  await fast();
});

test("a switch that would change n asks before it starts over", async () => {
  const ring = await openPage("scenario/ring");
  const { room } = ring.app.joined;
  await ring.command({ type: "run" });
  await until(() => ring.app.view.at_us > 0);
  await ring.command({ type: "write", client: "A", key: "x", value: "apple" });
  await ring.press("#strategy [value=leader]");
  await ring.shows("#start-over", /all 8 nodes store every key. Here, n is 3\..*empty disks and n = 8/);
  await ring.shows("#start-over", /the strategy “Leader”.*This run is kept/s);
  await ring.press("#start-over button", "Cancel");
  await until(() => ring.one("#strategy [value=client]").checked);
  assert.deepEqual([ring.app.joined.room, ring.scene.cluster.n], [room, 3]);

  await ring.press("#strategy [value=leader]");
  await ring.press("#start-over button", "Start over");
  await until(() => ring.scene.cluster.strategy === "leader");
  assert.deepEqual([ring.scene.cluster.n, ring.scene.operations.length], [8, 0]);
  await ring.shows("#caption", "All disks are empty.");
  await ring.shows("#about-claim", "It started as “A ring”.");
  await ring.expand("#about details");
  await ring.shows("#about-text", "This is how it began: Of eight nodes");
});

test("a scenario's card only describes its own n", async () => {
  const ring = await openPage("scenario/ring");
  await ring.shows("#about-claim", "only three store each key");
  await ring.command({ type: "configure", n: 4 });
  await ring.shows("#about-claim", "It started as “A ring”.");
});

test("a scenario's title and texts only describe the cluster that they're about", async () => {
  for (const [path, title, change] of /** @type {const} */ ([
    ["sandbox", "Five nodes", { type: "add_node" }],
    ["scenario/ring", "A ring", { type: "add_node" }],
    ["scenario/dynamo", "Dynamo", { type: "configure", w: 3 }],
    ["scenario/cassandra", "Cassandra", { type: "configure", read_repair: "off" }],
  ])) {
    const page = await openPage(path);
    await page.reads("#scenario-name", title);
    await page.command(change);
    await page.reads("#scenario-name", "Your cluster");
    await page.goto("course", (course) => course.all("#saved:not([hidden])").length > 0);
    assert.equal(page.one("#sandboxes a").textContent, "Your cluster");
  }
});

test("a run that begins with data offers a new sandbox instead", async () => {
  const siblings = await openPage("scenario/siblings");
  await siblings.press("#strategy [value=leader]");
  await siblings.shows("#start-over", /version vectors\..*a new sandbox/);
});

test("a strategy without data centers or counters offers a new sandbox", async () => {
  const places = await openPage("scenario/three-datacenters");
  await places.press("#strategy [value=leader]");
  await places.shows("#start-over", /has no data centers\..*a new sandbox/);

  const counters = await openPage("sandbox");
  await counters.command({ type: "configure", datatype: "counter" });
  await counters.press("#strategy [value=leader]");
  await counters.shows("#start-over", /has no counters or sets\..*a new sandbox/);
});

test("the switch stops a workload, such as one that came with a link", async () => {
  await page.command({ type: "workload", rate: 1000 });
  await until(() => page.one("#let-it-run").getAttribute("aria-checked") === "true");
  await page.press("#let-it-run");
  await until(() => page.one("#let-it-run").getAttribute("aria-checked") === "false");
  await until(() => page.app.run.timeline.at("workload", "workload", Infinity) === null);
  assert.equal(page.scene.traffic, null);
});

test("a coordinator can be chosen", async () => {
  const other = await openPage("scenario/coordinator-dies");
  await other.inspect("client", "B", "More actions");
  await other.fill("#how-via", "n3");
  await other.press("#inspector [data-do=read]");
  await until(() => other.scene.operations.some(([, { client, via }]) => client === "B" && via === "n3"));
});

/**
 * Change one of the cluster's other settings, and wait until it applies.
 * @param {string} name
 * @param {string | boolean} value
 */
async function setting(name, value) {
  await page.expand(`#settings-${page.app.boot.settings.find((declared) => declared.name === name).group}`);
  const field = await until(() => page.all(`#setting-${name}`)[0]);
  if (typeof value === "boolean") {
    if (field.checked !== value) field.click();
  } else await page.fill(`#setting-${name}`, value);
  await until(() => page.scene.cluster[name] === value);
}

/** 1 ms of the simulation takes 10 ms. */
function fast() {
  return page.command({ type: "set_speed", speed: 0.1 });
}

function latest() {
  return page.scene.operations[0]?.[1];
}
