/** The sandbox: scenarios, and rooms that several people see. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";
import { pass } from "../../support/page/virtual_time.js";

const sandbox = await openPage();

test("the sandbox offers nine starting points, and none runs a script", async () => {
  const page = await sandbox.switchTo();
  await page.gone("#about");
  await page.press("#scenario");
  assert.equal(page.all("[data-scenario]").length, 9);
  assert.ok(page.app.boot.scenarios.every(({ is_start, ends_us }) => !(is_start && ends_us)));
  await page.press("[data-scenario=ring]");
  await page.reads("#scenario", "A ring Starting points");
  await page.shows("#about", "only three store each key");

  await page.press("#scenario");
  assert.equal(page.one("[data-scenario=ring]").getAttribute("aria-current"), "true");
});

test("Start over clears the run and its verdict, keeps the settings, ends a pause, and begins with apple", async () => {
  const page = await sandbox.switchTo();
  const write = ".stage-actions[data-client=A] [data-do=write]";
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.command({ type: "configure", w: 1, r: 1 });
  await page.command({
    type: "partition",
    groups: [
      ["A", "n1"],
      ["B", "n2", "n3", "n4", "n5"],
    ],
  });
  await page.press(write);
  await until(() => page.scene.operations[0]?.[1].outcome === "ok");
  await pass(page.app, 1);
  await page.command({ type: "read", client: "B", key: "x" });
  await page.command({ type: "run" });
  await page.reads("#verdict", "⚠ Not linearizable");
  await page.reads("[data-guarantee=fresh_reads] .guarantee-sign", "⚠");
  await page.shows(write, "plum");

  await page.press("#run", "Pause");
  await page.press("#again", "Start over");
  await page.shows("#verdict", "Consistent so far");
  await page.shows(write, "apple");
  assert.deepEqual([page.app.playhead.pace.running, page.app.playhead.keepsPause], [true, false]);
  assert.deepEqual([page.scene.cluster.w, page.scene.records.length, page.scene.links.length], [1, 0, 0]);
});

test("after Pause, a move in the past starts a branch that waits for Play", async () => {
  const page = await sandbox.switchTo();
  const { playhead, actions } = page.app;
  await page.press("#run", "Pause");
  await page.shows("#run.primary", "Play");
  playhead.seek(0);
  const { room } = await actions.write("A", "x", "pear");
  await until(() => page.app.run.room === room);
  assert(playhead.isPaused);
  await page.press("#run", "Play");
  await page.shows("#run:not(.primary)", "Pause");
});

test("two buttons change the number of nodes, and n only follows if it has to", async () => {
  const page = await sandbox.switchTo();
  await page.reads("#nodes-note", "Each one stores every key.");
  await page.press("#add-node");
  await page.reads("#how-many-nodes", "6 nodes");
  await page.reads("#nodes-note", "Each key is on n = 5 of them.");

  // The second press comes before the picture shows the first.
  page.one("#remove-node").click();
  page.one("#remove-node").click();
  await page.reads("#how-many-nodes", "4 nodes");
  await page.reads("#show-n", "4");
  await page.reads("#show-w", "3");
  await page.gone(".toast");
});

test("the bar cuts off a minority, heals the network, and restarts all nodes", async () => {
  const page = await sandbox.switchTo();
  await page.press("#network[aria-label='Cut network']");
  await until(() => JSON.stringify(page.scene.partition) === '[["n1","n2","A"],["n3","n4","n5","B"]]');
  await page.press("#network[aria-label='Heal network']");
  await until(() => page.scene.links.length === 0);
  for (const node of ["n1", "n4"]) await page.command({ type: "crash", node });
  await page.expand("#more-rows");
  await page.reads("#conditions-count", "2 faults");
  await page.press("#restart-all");
  await page.reads("#conditions-count", "");
});

test("a card offers the next value, whatever others write, and the reads that the cluster allows", async () => {
  const page = await sandbox.switchTo();
  const [ada, ben] = ["A", "B"].map((client) => `.stage-actions[data-client=${client}]`);
  await page.reads(ada, "Write appleRead majorityRead one");
  for (const value of ["apple", "plum", "mango"]) await page.press(`${ada} [data-do=write]`, value);
  await page.command({ type: "write", client: "A", key: "x", value: "berry" });
  await until(() => page.scene.operations.length === 4);
  await page.reads(`${ben} [data-do=write]`, "Write berry");
  await page.command({ type: "configure", r: 2 });
  await page.reads(`${ben} [data-do=read]`, "Read 2 of 5");
  await page.command({ type: "configure", read_from: "one" });
  await page.reads(ben, "Write berryRead one");
  const led = await sandbox.switchTo();
  await led.command({ type: "configure", strategy: "leader" });
  await led.reads(ben, "Write berryReadRead one");
});
