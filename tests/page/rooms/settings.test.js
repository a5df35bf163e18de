/** Settings and clients in the panel. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";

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
  const ring = await page.switchTo("scenario/ring");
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

test("the switch stops a workload, such as one that came with a link", async () => {
  await page.command({ type: "workload", rate: 1000 });
  await until(() => page.one("#let-it-run").getAttribute("aria-checked") === "true");
  await page.press("#let-it-run");
  await until(() => page.one("#let-it-run").getAttribute("aria-checked") === "false");
  await until(() => page.app.run.timeline.at("workload", "workload", Infinity) === null);
  assert.equal(page.scene.traffic, null);
});

test("a coordinator can be chosen", async () => {
  const other = await page.switchTo("scenario/coordinator-dies");
  await other.inspect("client", "B", "More actions");
  await other.fill("#how-via", "n3");
  await other.press("#inspector [data-do=read]");
  await until(() => other.scene.operations.some(([, { client, via }]) => client === "B" && via === "n3"));
  // The traffic picks its own.
  await other.command({ type: "traffic", pace: "steady" });
  await until(() => other.scene.traffic);
  const { clients } = other.app.parts.find((part) => part.clients?.nodeButtonsOf);
  assert.equal(clients.nodeButtonsOf("B", other.app.view), null);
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
