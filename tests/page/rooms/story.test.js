/** What the page says about a run: operations, their quorums, the verdict, the log, and tables. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, textOf, until } from "../../support/page/page.js";

const sandbox = await openPage();

/**
 * Open a run after everything has happened, and show its operations.
 * @param {string | undefined} scenario by default, an empty cluster
 * @param {[number, object][]} [commands]
 */
async function ended(scenario, commands = []) {
  const page = await sandbox.switchTo(await runAt(500, commands, { scenario }));
  await page.expand("#history");
  await until(() => page.all("#operations li").length && page.isDrawn);
  return page;
}

/** @param {import("../../support/page/page.js").Page} page @param {string} id @param {string} part */
function textIn(page, id, part) {
  return page.text(`#operations [data-operation=${id}] ${part}`);
}

test("answers after the outcome don't look counted", async () => {
  const page = await ended(undefined, [
    [0, { type: "configure", w: 2, r: 1 }],
    [0, { type: "write", client: "A", key: "x", value: "apple" }],
    [200, { type: "read", client: "B", key: "x" }],
  ]);
  const counted = (id) => page.all(`#operations [data-operation=${id}] .answer:not(.uncounted)`);
  assert.equal(counted("op1").length, 2);
  assert.deepEqual(counted("op2").map(textOf), [textIn(page, "op2", ".winner")]);
  assert.equal(textIn(page, "op2", ".surplus"), "+4 not counted");
});

test("an operation that finds no leader went through no node, and shows what each one said", async () => {
  const page = await ended(undefined, [
    [0, { type: "configure", strategy: "leader" }],
    [10, { type: "crash", node: "n1" }],
    [20, { type: "read", client: "A", key: "x" }],
  ]);
  assert.match(textIn(page, "op1", ".meter"), /^n1: down, request refused\s*n\d: not the leader$/);
  assert.equal(textIn(page, "op1", ".through"), "");
  await page.shows("#stage .client[data-client=A]", "(no result)");
});

test("a stale read is explained by its quorums", async () => {
  const page = await ended("just-misses");
  await page.press("#operations [data-operation=op3] .what");
  await page.shows("#why p", "The read missed this write");
  await until(() => page.all("#operations [aria-pressed=true]").length);
  assert.equal(page.one("#operations [aria-pressed=true]"), page.one("[data-operation=op3] .what"));
  await page.shows("#why p", "No node is in both");
  await until(() => page.all("#stage .area").length === 2);
  assert.equal(page.all("#stage .node.both").length, 0);
  // Compare the read with a write that it did see.
  await page.fill("#why select", "op1");
  await page.shows("#why p", "The read saw this write");
  const { value } = page.app.timeline.at("operation", "op1", Infinity);
  await page.shows("#stage .area-label", `acknowledged ${value}`);
  assert.equal(page.one("#why select").value, "op1");
  page.one("#operations [data-operation=op3]").click();
  assert.equal(page.all("#inspector").length, 0);
});

test("a read that had to see a write says why", async () => {
  const page = await ended("overlap");
  await page.press("#operations [data-operation=op2] .what");
  await page.shows("#why p", /had to do both, because w \+ r = \d \+ \d > \d/);
  await page.shows("#stage .node.both", "in both");

  // Late acknowledgments aren't in the quorum, for the stage and for the explanation.
  const operation = (type, more) => ({ type, client: "A", key: "x", ...more });
  const late = await sandbox.switchTo(
    await runAt(99, [
      [0, operation("write", { value: "fig" })],
      [50, operation("read")],
    ]),
  );
  await late.expand("#history");
  await late.press("#operations [data-operation=op2] .what");
  await late.shows("#why p", /had to do both/);
  const [named] = late.texts("#why p").flatMap((text) => text.match(/.*(?= acknowledged the write)/) ?? []);
  assert.deepEqual(
    named.match(/n\d/g),
    late.all("#stage .node.both").map(({ dataset }) => dataset.node),
  );
});

test("FAIL and UNKNOWN say what may still happen", async () => {
  const failed = await ended("failed-write-surfaces");
  const { operation } = failed.all(".operation.fail")[0].dataset;
  assert.match(textIn(failed, operation, ".means"), /still on \d nodes?, so a later read may return it/);
  assert.notEqual(textIn(failed, operation, ".reason"), "");
  const page = await ended("coordinator-dies");
  assert.equal(page.one("[data-operation=op2]").dataset.outcome, "unknown");
  assert.match(textIn(page, "op2", ".reason"), /may have happened, or may still happen/);
  assert.equal(textIn(page, "op2", ".means"), "on 3 nodes now, but the client can’t know that");
  assert.equal(textIn(page, "op2", ".through"), "through n1");
});

test("an operation shows its cost, its siblings, and its rounds", async () => {
  const page = await ended("siblings");
  // One round trip between client and node, and one between that node and the other two replicas.
  assert.equal(textIn(page, "op1", ".cost"), "6 messages · 2 round trips · 4.00 ms");
  assert.deepEqual(page.texts("[data-operation=op3] .siblings li"), ["apple by n1", "pear by n2"]);
  await page.shows("#verdict", /No verdict/);
  const alone = await sandbox.switchTo(
    await runAt(9, [
      [0, { type: "configure", strategy: "coordinator", w: 1, versions: "counter", latency: "EVEN" }],
      [1, { type: "write", client: "A", key: "x", value: "apple" }],
    ]),
  );
  await alone.expand("#history");
  await alone.shows("[data-operation=op1] .cost", "1 round trip · 2.00 ms");
  const repaired = await ended("write-back");
  assert.match(textIn(repaired, "op3", ".cost"), /8 messages · 2 round trips/);
  assert.equal(textIn(repaired, "op3", ".count"), "writing back: 2 of 2 have it");
});

test("a violation is announced, and leads to the operations that prove it", async () => {
  const page = await sandbox.switchTo(await runAt(6, [], { scenario: "stale-follower" }));
  const { room } = page.app.joined;
  await page.shows("#verdict", "Consistent so far");
  await page.fill("#speed", "-1");
  await page.press("#run");
  await page.shows("#verdict", "Not linearizable");
  assert.ok(page.one("#verdict").classList.contains("new"));
  await page.announces(/client Ada had already replaced it with pear/);
  await page.shows("#verdict-means", "Linearizable means that");
  assert.equal(page.all("#verdict-why [data-witness]").length, 3);
  page.one("[data-witness=op2]").click();
  await page.shows("#inspector-summary", "op2");
  page.one("#verdict-go").click();
  await page.shows("#inspector-summary", "op3");
  assert.equal(page.document.activeElement.parentElement.id, "history");
  await page.shows("#why p", "The read missed this write");
  await until(() => page.all("#operations .operation").length === 3);
  // Later events don’t count for an earlier moment.
  page.all("#log .line")[0].click();
  await page.shows("#verdict", "Consistent so far");
  await page.shows("#verdict-why .soft", /./);
  assert.equal(page.all("#verdict-means").length, 0);

  // A violation in another room is announced, too. It stays marked when the page has dropped its history.
  page.app.leave();
  await page.app.connection.join("open", { scenario: "just-misses" });
  await until(() => page.app.run.room !== room && page.texts("#verdict:not(.new)")[0]?.includes("Consistent so far"));
  await page.fill("#speed", "-1");
  await until(() => page.one("#verdict").classList.contains("new"));
  const { timeline } = page.app.run;
  timeline.forget(timeline.until_us - 1);
  page.app.redraw();
  await until(() => page.app.drawn.changes >= 0 && !page.app.due.size);
  assert.match(page.one("#marks .violated").getAttribute("d"), /^M\d/);
});

test("a line of the log leads to its moment", async () => {
  const page = await ended("overlap");
  const line = page.all("#log li").find((item) => textOf(item).includes("Ada writes x"));
  const at_us = Number(line.dataset.atUs);
  line.querySelector("button").click();
  await until(() => page.all("#log li").at(-1) === line && page.all("#operations li").length === 1);
  assert.equal(page.scene.at_us, at_us);
  // Only one line is in the tab order, and the arrow keys move to the others.
  line.querySelector("button").focus();
  page.key("ArrowUp");
  page.key("Home");
  assert.equal(page.document.activeElement, page.one("#log [tabindex='0']"));
  assert.equal(page.document.activeElement, page.all("#log button")[0]);
  page.document.activeElement.click();
  await until(() => page.scene.at_us < at_us && !page.all("#operations li").length);
  // Removed lines leave nothing behind: lit-html needs two comments for each line, and one for the list.
  const list = page.one("#log-lines");
  assert.equal(list.childNodes.length, 3 * list.children.length + 1);
});

test("a joining node is shown everywhere, also as tables", async () => {
  const page = await sandbox.switchTo(
    await runAt(11, [
      [0, { type: "configure", n: 3, w: 2, r: 2, latency: "EVEN" }],
      [1, { type: "write", client: "A", key: "x", value: "apple" }],
      [10, { type: "add_node" }],
    ]),
  );
  assert.match(page.one("#stage g.node[data-node=n6]").getAttribute("aria-description"), /^n6 is joining/);
  await page.expand("#faults");
  await page.press("#conditions-list button", "n6 is joining");
  await page.shows("#inspector-summary", "joining: gets its data before it answers reads");
  page.one("#more > summary").click();
  await page.press("#open-tables");
  await page.shows("#tables tr", /^n6 ?joining/);
  assert.deepEqual(page.texts("#tables caption").slice(0, 2), ["Nodes, for key x", "Operations, newest first"]);
  await page.shows("#tables tr", /^op1 ?Ada writes x = apple ?OK/);
  page.one("#tables [data-close]").click();
  await page.fill("#speed", "-1");
  await page.press("#run");
  await page.shows("#inspector-summary", /^up$/);
  await page.expand("#history");
  await page.shows("#log li", "n6 has its data and can answer reads now.");
  // The caption is announced.
  await page.announces(/./);
});

test("a stale read is marked everywhere, with a way to its explanation", async () => {
  const page = await openPage(await runAt(12, [], { scenario: "skewed-clock" }));
  const sentence = /^Ben reads apple t=[\d.]+, which is stale\.? The later write, pear t=[\d.]+, has a lower/;
  await until(() => page.app.view.timeline.from_us === 0 && !page.app.due.size);
  assert.equal(page.all("#stage g.client[data-outcome=stale]").length, 0);
  await page.fill("#speed", "-1");
  await page.press("#run");
  await page.shows("#caption", sentence);
  await page.announces(sentence);
  assert.match(page.text("#stage g.client[data-client=B]"), /apple .* Stale/);
  page.one("#stage [data-why=op3]").focus();
  page.key("Enter");
  await page.shows("#why p", "pear was written later and got OK, but it’s lost.");
  await until(() => page.document.activeElement.id === "inspector-title");
  // The verdict names only the first one.
  await page.command({ type: "read", client: "A", key: "x" });
  await page.expand("#history");
  await page.press("[data-operation=op4] .why-button");
  await page.shows("#why .missed", "Ada got x = apple");
  assert.deepEqual(page.texts("#operations .outcome"), ["Stale", "Stale", "OK", "OK"]);
  assert.equal(page.all("#stage g.client[data-outcome=stale]").length, 2);

  // Nothing flashes during a workload.
  await page.command({ type: "workload", rate: 200, read_share: 1, keys: 1 });
  await until(() => page.scene.strip && page.all("#operations.rushing").length);
  page.app.selection.clear();
  await page.shows("#caption", "Some reads are stale");
  await page.gone("#stage [data-message]");
});

/**
 * Select an operation, and return its explanation as soon as the card has its heading.
 * @param {import("../../support/page/page.js").Page} page
 * @param {string} id
 */
async function whyOf(page, id) {
  page.app.explain(id);
  await page.shows("#inspector-summary", id);
  return page.texts("#why .why-text p").join(" ");
}

const FIG = { type: "write", client: "A", key: "x", value: "fig" };

test("concurrent writes can cause a stale read in a linearizable run", async () => {
  const page = await ended("five-masters", [
    [0, { type: "configure", w: 1, r: 1, versions: "clock", latency: "EVEN" }],
    [
      0,
      {
        type: "partition",
        groups: [
          ["A", "n1", "n2", "n3"],
          ["B", "n4", "n5"],
        ],
      },
    ],
    [1, FIG],
    [2, { ...FIG, client: "B", value: "pear" }],
    [9, { type: "read", client: "A", key: "x" }],
  ]);
  assert.equal(textIn(page, "op3", ".outcome"), "Stale");
  await page.shows("#verdict", "Still linearizable");
  assert.match(await whyOf(page, "op3"), /^The read missed .* in either order/);
  assert.match(
    await whyOf(page, "op1"),
    /^The write is OK.* Ada was cut off from n4 and n5. n1, n2, and n3 have fig now. On n4 and n5, it lost to a higher version: pear/,
  );
});
