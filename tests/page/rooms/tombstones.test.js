import assert from "node:assert/strict";
import { test } from "node:test";
import { checkCaption, readStage } from "../../support/page/claims.js";
import { openPage, runAt, until } from "../../support/page/page.js";

const STORY = { scenario: "deleted-value-returns" };
const DAY_US = 86_400_000_000;

const sandbox = await openPage();

/** Wait for a headline, and check the whole caption against the stage. */
async function says(page, headline) {
  await page.reads("#caption .headline", headline);
  const { document } = page;
  const stage = readStage(document.querySelector("#stage"));
  assert.deepEqual(checkCaption(document.querySelector("#caption"), stage).wrong, []);
}

test("after a purge, the tables and the inspector say the same as the stage", async () => {
  const page = await sandbox.switchTo(await runAt(14, [], STORY));
  await until(() => page.app.view.timeline.from_us === 0);
  await page.inspect("node", "n3", "Details");
  await page.shows("#inspector tbody tr", /plumv1was deleted$/);
  page.one("#more > summary").click();
  await page.press("#open-tables");
  await page.shows("#tables-body", "was deleted");
  assert.deepEqual(page.texts("#tables-body table:first-of-type tbody :nth-child(5):not(tr)"), [
    "purged",
    "purged",
    "was deleted",
  ]);
});

test("one click lets the grace period pass", async () => {
  const page = await sandbox.switchTo(await runAt(7, [], STORY));
  await page.shows("#upkeep", /after 10 days/);
  assert.deepEqual(page.texts("#upkeep button"), ["Skip 1 day", "Skip 11 days", "Repair"]);
  page.all("#upkeep button")[1].click();
  await page.shows("#upkeep", /11 days skipped/);
  await page.shows("#clock", /^11 days \+ [\d.]+ ms$/);
  await says(page, "n1 and n2 purge their tombstones");
});

test("a value with a TTL shows its time, and expires", async () => {
  const page = await sandbox.switchTo(
    await runAt(1, [[0, { type: "configure", latency: "EVEN", tombstone_gc: "timeout" }]]),
  );
  await page.shows("#upkeep", /Tombstones/);
  await page.inspect("client", "A", "More actions");
  await page.fill("#how-ttl", String(DAY_US));
  await page.press("#inspector [data-do=write]");
  await page.command({ type: "step" });
  await page.command({ type: "step" });
  await page.shows("[data-node=n1]", /1 day left/);
  await page.command({ type: "skip_time", duration_us: DAY_US });
  await says(page, "The value expires on n1, n2, n3, n4, and n5");
  await page.shows("[data-node=n1]", /9 days left/);
});
