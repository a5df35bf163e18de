/** Data centers and consistency levels: their controls, and what the page says about them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { read, START, write } from "../../support/page/datacenters.js";
import { openPage, runAt, until } from "../../support/page/page.js";

const sandbox = await openPage();

test("a label cuts off its data center, and the panel sets levels and copies", async () => {
  const page = await sandbox.switchTo(await runAt(40, [], START));
  const click = (...what) => page.one(...what).dispatchEvent(new page.window.MouseEvent("click", { bubbles: true }));
  await page.command({ type: "run" });
  await page.shows("[data-datacenter=Frankfurt]", "Frankfurt 3 copies");
  click("[data-datacenter=Frankfurt]");
  await page.reads("#caption .headline", "Frankfurt is cut off");
  assert.deepEqual(page.texts("#stage .datacenter .name"), ["Virginia", "Frankfurt", "Tokyo"]);
  click("[data-datacenter=Frankfurt]", "Reconnect");
  await page.gone(".cut-off, .cut-line");

  await page.gone("#set-n, #set-w, #set-r");
  await page.fill("#set-write_level", "EACH_QUORUM");
  await page.shows(".stage-actions [data-do=write]", "EACH_QUORUM");
  await page.fill("[data-copies=Tokyo]", "2");
  await page.shows("[data-datacenter=Tokyo]", "2 copies");
  await page.inspect("client", "B", "More actions");
  await page.fill("#how-read_level", "ONE");
  await page.press("#inspector [data-do=read]");
  await until(() => page.scene.operations[0]?.[1].level === "ONE");

  await page.shows("#how-many-nodes", "9 nodes");
  await page.fill("#add-node-to", "Tokyo");
  await page.press("#add-node");
  await until(() => page.one("[data-datacenter=Tokyo]").dataset.members === "n7 n8 n9 n10 B");
  click("#stage [data-node=n4]");
  await page.press("[data-action=datacenter]", "Crash all of Frankfurt");
  await until(() => page.texts("g.node[data-status=down] .name").join() === "n4,n5,n6");
});

test("captions and “Why?” count by level", async () => {
  const tokyo = {
    type: "partition",
    groups: [
      ["n7", "n8", "n9", "B"],
      ["n1", "n2", "n3", "n4", "n5", "n6", "A"],
    ],
  };
  const commands = [
    [40, write("fig", { level: "EACH_QUORUM" })],
    [60, read()],
    [70, tokyo],
    [71, write("kiwi", { client: "B", level: "QUORUM" })],
    [80, { type: "configure", detect_after_us: 1_000_000 }],
    [81, { type: "heal" }],
    [82, tokyo],
    [83, write("pear", { client: "B", level: "QUORUM" })],
  ];
  const page = await sandbox.switchTo(await runAt(120, commands, START));
  await until(() => page.app.view.timeline.from_us === 0);
  const at = async (at_ms, text) => {
    page.app.playhead.seek(at_ms * 1000);
    page.app.redraw();
    await page.shows("#caption", text);
  };
  await at(17.5, "LOCAL_QUORUM needs 2 of the replicas in Virginia.");
  await at(25, "LOCAL_QUORUM only asks in Tokyo.");
  await at(69, "With 2 + 2 out of 3 in Tokyo, some node always does.");
  assert.equal(page.one(".area[data-kind=write]").dataset.nodes.split(" ").length, 6);
  await at(75, "Unlike after a timeout, this write left no copy anywhere.");
  await page.reads("g[data-client=B] .verdict", "Unavailable");
  await page.expand("#history");
  await page.shows(".operation .outcome", "Unavailable");
  await at(119, "pear stays on n7, n8, and n9.");
  await page.reads("g[data-client=B] .verdict", "FAIL");

  for (const [operation, text] of [
    ["op3", "The write only waited for Virginia, and the read only asked in Tokyo."],
    ["op6", "the levels need 2 + 2 of the 3 replicas in Tokyo."],
  ]) {
    page.app.explain(operation);
    await page.shows("#why", text);
  }
});
