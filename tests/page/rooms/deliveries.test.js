import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const write = { type: "write", client: "A", key: "x", value: "pear" };

/** Open a page with five write requests in flight, and list them. */
async function open() {
  const page = await openPage(await runAt(0.1, [[0, write]]));
  await page.expand("#faults");
  await page.press("#choose");
  const rows = (text = "") => page.all("#deliveries-list > li").filter(({ textContent }) => textContent.includes(text));
  await until(() => rows().length === 5);
  return { page, rows };
}

test("messages arrive in the order that you choose", async () => {
  const { page, rows } = await open();
  for (let left = 4; left >= 2; left--) {
    rows("write request").at(-1).querySelector("[data-do=deliver]").click();
    await until(() => rows("write request").length === left && rows("acknowledgment").length === 5 - left);
  }
  rows("write request")[0].querySelector("[data-do=drop]").click();
  await until(() => rows().length === 4);
  // Clicks that are faster than the answers deliver each message once.
  const [first, other] = rows("acknowledgment");
  for (const row of [first, other, first]) row.querySelector("[data-do=deliver]").click();
  await until(() => rows("acknowledgment").length === 1);
  rows("acknowledgment")[0].querySelector("[data-do=deliver]").click();
  await until(() => page.scene.operations[0][1].outcome === "ok");
  assert.deepEqual(page.texts(".toast"), []);
  await page.reads("#run", "Play");
  page.one("#choose").click();
  assert.equal(page.all("#deliveries").length, 0);
});
