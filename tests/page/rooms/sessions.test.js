import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt } from "../../support/page/page.js";

const marks = (client) => `#sessions [data-client=${client}] dd`;

test("a sticky client that switches goes back, and no other client does", async () => {
  const page = await openPage(await runAt(30, [], { scenario: "sticky-client" }));
  await page.shows("#sessions", /Went back/);
  assert.deepEqual(page.texts(marks("A")), ["✓ Read own writes", "✓ Never went back"]);
  assert.deepEqual(page.texts(marks("B")), ["✓ Read own writes", "⚠ Went back from plum"]);
  await page.shows("#caption", /Ben switches from n1 to n\d, which may be behind/);
});
