/** The sandbox: scenarios, and rooms that several people see. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, SERVER, showsRoom, until } from "../../support/page/page.js";
import { pass } from "../../support/page/virtual_time.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

test("the sandbox offers nine starting points, and none runs a script", async () => {
  const page = await openPage();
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

test("the starting point with a ring opens as a ring, and the next one as a cluster", async () => {
  const page = await openPage("scenario/ring");
  await page.shows(".ring-caption", "store the key x");
  await page.press("#scenario");
  await page.press("[data-scenario=cassandra]");
  await page.gone("#ring");
  await page.shows("#strategy-means", "Cassandra");
  assert.equal(page.one("#strategy :checked").value, "coordinator");
});

test("Start over clears the run and its verdict, keeps the settings, and begins with apple", async () => {
  const page = await openPage();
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

  await page.press("#again", "Start over");
  await page.shows("#verdict", "Consistent so far");
  await page.shows(write, "apple");
  assert.deepEqual([page.scene.cluster.w, page.scene.records.length, page.scene.links.length], [1, 0, 0]);
});

test("after Pause, a move in the past starts a branch that waits for Play", async () => {
  const page = await openPage();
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

test("after Pause, Start over waits for Play", async () => {
  const page = await openPage();
  await page.press("#run", "Pause");
  await page.shows("#run.primary", "Play");
  const { room } = page.app.run;
  await page.press("#again", "Start over");
  await until(() => page.app.run.room && page.app.run.room !== room);
  assert(page.app.playhead.isPaused);
  await page.press("#run", "Play");
  await page.shows("#run:not(.primary)", "Pause");
});

test("two buttons change the number of nodes, and n only follows if it has to", async () => {
  const page = await openPage();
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

test("everyone with a room's address sees the same, and other sandboxes are independent", async () => {
  const [first, alone] = [await openPage(), await openPage()];
  const path = `r/${first.app.joined.room}`;
  assert.equal(first.window.location.href, `${SERVER}${path}`);
  const second = await openPage(path);
  await first.command({ type: "set_speed", speed: 0.1 });
  await first.press("#stage .stage-actions[data-client=A] [data-do=write]");
  await until(() => second.scene.operations[0]?.[1].outcome === "ok");
  await second.command({ type: "crash", node: "n4" });
  await second.press("#stage .stage-actions[data-client=B] [data-do=read]");
  await until(() => first.scene.operations[0]?.[1].type === "read");
  await second.press("#run");
  await first.shows("#link", "Paused");
  await first.press("#stage .stage-actions[data-client=A] [data-do=write]");
  await first.press("#step");
  const latecomer = await openPage(path);
  const worlds = () => [first, second, latecomer].map(world);
  await until(() => new Set(worlds()).size === 1);
  assert.match(world(first), /"op3"/);
  assert.equal(alone.scene.operations.length, 0);
});

test("an unknown room has a way out", async () => {
  const page = await openPage("r/no-such-room", { isReady: (page) => page.document.querySelector("main") });
  await page.shows("main", "This page doesn’t exist");
  await page.goto(page.one("main a.button").getAttribute("href"), showsRoom);
});

/** Everything that a page shows of its room, once it's drawn. @param {Page} page */
function world(page) {
  if (page.all("#log").length === 0) page.one("#history").open = true;
  const { due, drawn, run, view, playhead } = page.app;
  if (run.waiting || due.size > 0 || drawn.changes < 0 || view.at_us !== playhead.limit_us)
    return `${page.app.joined.room} isn't drawn yet ${Math.random()}`;
  const messages = page
    .all("g.message")
    .map(({ dataset, attributes }) => `${dataset.message} ${attributes.transform?.value}`);
  const settings = ["n", "w", "r"].map((name) => page.document.querySelector(`#set-${name}`).value);
  const operations = page.scene.operations.map(([/** @type {string} */ id]) => id);
  return JSON.stringify([
    messages.sort(),
    settings,
    operations,
    ...["#clock", "g.node", "g.client", "#operations li", "#log li", "#run", "#reading"]
      .map((part) => page.document.querySelectorAll(part))
      .map((parts) => [...parts].map((part) => part.textContent)),
  ]);
}

test("the bar cuts off a minority, heals the network, and restarts all nodes", async () => {
  const page = await openPage();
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
  const page = await openPage();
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
  const led = await openPage();
  await led.command({ type: "configure", strategy: "leader" });
  await led.reads(ben, "Write berryReadRead one");
});

test("if the cards are too small for buttons, every client can act from its own card", async () => {
  const page = await openPage();
  for (let i = 0; i < 24; i++) await page.command({ type: "add_client" });
  await page.inspect("client", "Z");
  await page.press("form[data-client=Z] [data-do=read]");
  await until(() => page.scene.operations[0]?.[1].client === "Z");
});

test("a switch in the past starts a branch", async () => {
  const page = await openPage(await runAt(5, [[1, { type: "crash", node: "n1" }]]));
  const { room } = page.app.joined;
  await until(() => !page.app.run.waiting && page.app.run.starts_us === 0);
  page.key("Home");
  await page.press("[data-switch=n1][aria-checked=true]");
  await until(() => page.app.joined.room !== room && page.one("[data-switch=n1][aria-checked=false]"));
});

test("an opened row scrolls into view, unless the next press comes first", async () => {
  const page = await openPage();
  await page.expand("#more-rows");
  const frame = () => new Promise((done) => page.window.requestAnimationFrame(done));
  /** @type {string[]} */
  const scrolled = [];
  for (const id of ["measure", "history"]) page.one(`#${id}`).scrollIntoView = () => scrolled.push(id);
  page.one("#measure > summary").click();
  await frame();
  page.one("#history > summary").click();
  page.one("#gossip").click();
  await frame();
  assert.deepEqual(scrolled, ["measure"]);
});
