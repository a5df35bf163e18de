/** Changing the past creates a branch. Branches and settings can be compared side by side. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, SERVER, textOf, until } from "../../support/page/page.js";

const WRITE = { type: "write", client: "A", key: "x", value: "apple" };

const sandbox = await openPage();

test("a write in the past creates a branch, and the tree leads back", async () => {
  const page = await written();
  const viewer = await openPage(`r/${page.app.joined.room}`);
  const first = page.app.joined.room;
  await page.fill("#scrub", "0");
  await page.shows("#where", "In the past");
  await page.inspect("client", "B");
  await page.fill("#value", "pear");
  await page.press("#stage .stage-actions[data-client=B] [data-do=write]");
  await until(() => page.app.joined.room !== first);
  await until(() => value(page) === "pear");
  await page.shows("#where", /^(Live|Paused)$/);
  // Other viewers see the new branch, but stay where they are.
  await viewer.shows("#branch-count", "2");
  assert.equal(viewer.app.joined.room, first);

  const here = page.app.joined.room;
  await page.press("#branches");
  await until(() => page.all("#branch-tree article").length === 2);
  assert.equal(branch(page, here).getAttribute("aria-current"), "true");
  assert.ok(branch(page, first).parentElement.querySelector("ul").contains(branch(page, here)));
  await until(() => branch(page, first).querySelectorAll(".thumbnail svg g[data-node]").length === 5);
  await page.fill(`[data-branch-does=name-${here}]`, "pear instead");
  await until(() => branch(page, here).getAttribute("aria-label") === "pear instead");

  await page.press(`[data-branch-does=go-${first}]`);
  await until(() => value(page) === "apple");
  // The first frame comes before the answer, which changes the address.
  await until(() => page.window.location.href === `${SERVER}r/${first}`);
  assert.equal(page.all("dialog").length, 0);

  await page.press("#branches");
  await until(() => branch(page, here)?.getAttribute("aria-label") === "pear instead");
  await page.press(`[data-branch-does=compare-${here}]`);
  await until(() => page.all("#stage-other g.node").length === 5);
  await until(() => page.texts("#sides h2").join() === "Original run,pear instead");
  assert.deepEqual(page.texts(".stage-title"), page.texts("#sides h2"));
  await page.shows("#caption", /Original run/);
  assert.equal(page.text(".sides-lead"), "First difference, at 0.00 ms");
  assert.match(page.texts(".side-difference").join("|"), /^Nothing happens\.\|B.* pear/);
  await page.press("#end-comparing");
  await page.gone("#sides, #stage-other");
});

test("another cluster repeats the run with other settings", async () => {
  const page = await written();
  await openDialog(page);
  await page.press("[data-preset=w]");
  await until(() => page.texts("#sides h2").join() === "w = 3,w = 1");
  assert.equal(page.all("dialog").length, 0);
  // The same write sends the same messages in both.
  for (const side of page.all("#sides .side")) {
    assert.match(textOf(side), /10 messages · 1 OK, 0 FAIL, 0 UNKNOWN/);
  }
  assert.equal(page.text(".sides-lead"), "Clients got the same results so far");
  // New commands go to both clusters.
  await page.command({ type: "run" });
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.command({ ...WRITE, value: "pear" });
  await until(() => page.texts("#sides .side").every((text) => text.includes("20 messages · 2 OK")));
  for (const node of ["n1", "n2", "n3"]) await page.command({ type: "crash", node });
  await page.command({ ...WRITE, value: "fig" });
  await until(() => page.texts(".side-difference").join() === "Ada writes x = fig: FAIL,Ada writes x = fig: OK");

  // Any settings can differ. The server explains what it refuses.
  await openDialog(page);
  await page.press("#compare-dialog summary");
  await page.fill("[data-which]", "w");
  await page.fill(".compare-value input", "9");
  await page.press("#compare-more");
  assert.equal(page.all(".compare-row").length, 2);
  assert.equal(page.all(".compare-value input")[0].value, "9");
  await page.press(".compare-row:last-child button");
  await page.press("#compare-go");
  await until(() => page.text("#compare-error") !== "");
  await page.fill(".compare-value input", "2");
  await page.press("#compare-go");
  await until(() => page.texts("#sides h2").join() === "w = 3,w = 2");
  await page.press("#end-comparing");
  await page.gone("#sides");
});

/** A paused run with a write, and all of its history. */
async function written() {
  const page = await sandbox.switchTo(await runAt(50, [[1, WRITE]]));
  await until(() => page.app.run.starts_us === 0 && !page.app.run.waiting);
  return page;
}

/** The value of the only operation. @param {import("../../support/page/page.js").Page} page */
function value(page) {
  return page.scene.operations.length === 1 && page.scene.operations[0][1].value;
}

/** @param {import("../../support/page/page.js").Page} page */
async function openDialog(page) {
  await page.press("#more > summary");
  await page.press("#open-compare");
}

/** @param {import("../../support/page/page.js").Page} page @param {string} room */
function branch(page, room) {
  return page.document.querySelector(`#branch-tree article[data-room="${room}"]`);
}
