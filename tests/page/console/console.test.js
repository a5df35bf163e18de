/** The console below the stage. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { suggestionsFor } from "../../../static/js/console/suggestions.js";
import { openPage, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const INPUT = ".console textarea";
const ANSWERED = ".console-entry[aria-busy=false]";
const ENTRY = ".console-entry";
const WRITE = "UPDATE shop.orders SET cake = 'plum' WHERE name = 'ada';";
const READ = "SELECT cake FROM shop.orders WHERE name = 'ada';";

async function openConsole(path = "console") {
  const page = await openPage(path);
  await page.shows(".console-head", /cqlsh on/);
  await page.command({ type: "set_speed", speed: 0.1 });
  return page;
}

/** @param {Page} page */
const lastEntry = (page) => page.texts(ENTRY).at(-1) ?? "";

/** Run lines, and wait for each answer. @param {Page} page @param {string[]} lines */
async function enter(page, ...lines) {
  for (const line of lines) {
    const count = page.all(ANSWERED).length;
    await page.fill(INPUT, line);
    await page.press(".console-run");
    await until(() => page.all(ANSWERED).length === count + 1);
  }
}

/** Return all lines that taps can build. @param {string} typed @returns {string[]} */
function tappable(typed = "") {
  const next = suggestionsFor(typed, "1798794000000000");
  return next.length ? next.flatMap(({ text }) => tappable(text)) : [typed];
}

test("taps build whole lines", () => {
  const lines = tappable();
  for (const line of [WRITE, READ, "CONSISTENCY;", "docker exec -it n3 cqlsh", "sleep 6h"])
    assert.ok(lines.includes(line), line);
  assert.ok(lines.includes(WRITE.replace("SET", "USING TIMESTAMP 1798794000000001 SET")));
  assert.deepEqual(suggestionsFor("consistency q"), [{ label: "QUORUM", text: "CONSISTENCY QUORUM;" }]);
  assert.deepEqual(suggestionsFor("DROP"), []);
});

test("a reply waits for the stage, and the past has the earlier transcript", async () => {
  const page = await openConsole();
  await enter(page, WRITE);
  await page.announces(/Done, with no output/);
  await page.shows("#stage .node", /plum\s*09:00:\d\d/);
  await enter(page, READ);
  await page.announces(/cake plum \(1 rows\)/);
  const [[, read]] = page.scene.operations;
  page.app.playhead.seek(read.responded_us - 1);
  await page.gone(`${ENTRY} pre`);
  assert.equal(lastEntry(page), `cqlsh> ${READ}`);
  page.app.playhead.seek(read.invoked_us - 1);
  await until(() => lastEntry(page).includes("UPDATE"));
});

test("a switch types its Docker line, and an error has its cause marked", async () => {
  const page = await openConsole();
  await page.press("[data-switch=n3]");
  await page.shows(ANSWERED, /\$ docker stop n3/);
  await enter(page, "CONSISTENCY ALL;", WRITE);
  assert.match(page.texts(`${ENTRY} mark`).join(), /^Unavailable,required_replicas.*3,alive_replicas.*2$/);
  await page.shows(".console-head", /n1 · ALL · RF 3/);
  assert.equal(page.all("#stage [data-do=write]").length, 0);
});

test("other lines aren't run, not even the start of a huge one", async () => {
  const page = await openConsole();
  const hugeLines = [`docker stop n3${" ".repeat(1e6)}x`, `x${"🍰".repeat(1e5)}`];
  for (const line of [...hugeLines, "USE\u200b shop;", "SELCT * FROM shop.orders;"]) {
    await enter(page, line);
    assert.match(lastEntry(page), /Not run\. \w/);
  }
  await page.press(".console-line", "SELECT");
  assert.match(page.one(INPUT).value, /^SELECT /);
});

test("a link has the console and its lines, Undo drops one, and Start over all", async () => {
  const first = await openConsole();
  await enter(first, "CONSISTENCY ALL;", "docker stop n3");
  const { packed } = await first.app.connection.call("share", {});
  const page = await openConsole(`run#${packed}`);
  await until(() => lastEntry(page).includes("docker stop n3"));
  await enter(page, "docker start n3", READ);
  await page.press(".console-undo");
  await until(() => lastEntry(page).includes("docker start n3"));
  await page.announces(/undone/);
  await page.press("#again");
  await page.gone(ENTRY);
  await page.shows(".console-head", /ONE/);
});
