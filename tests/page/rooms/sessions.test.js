import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt } from "../../support/page/page.js";

const marks = (client) => `#sessions [data-client=${client}] dd`;

test("the first sandbox only shows sessions in its history, until the setting is on", async () => {
  const page = await openPage();
  assert.ok(!page.document.querySelector("link[href*=sessions]"));
  page.document.getElementById("history").open = true;
  page.app.redraw();
  await page.shows("#history #sessions", /Ada.*Read own writes/);
  await page.command({ type: "configure", session: "version" });
  await page.shows(".world > #sessions", /Ben.*Never went back/);
  await page.command({ type: "configure", versions: "vector" });
  await page.shows("#sessions", /no verdict/);
});

test("a sticky client that switches goes back, and no other client does", async () => {
  const page = await openPage(await runAt(30, [], { scenario: "sticky-client" }));
  await page.shows("#sessions", /Went back/);
  assert.deepEqual(page.texts(marks("A")), ["✓ Read own writes", "✓ Never went back"]);
  assert.deepEqual(page.texts(marks("B")), ["✓ Read own writes", "⚠ Went back from plum"]);
  await page.shows("#caption", /Ben switches from n1 to n\d, which may be behind/);
});
