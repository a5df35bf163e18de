/** Compare-and-set on the page: its controls, its result, and its cost. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";

const CLAIM = ".stage-actions[data-client=B] [data-do=cas]";

test("the cards offer a compare-and-set after the first one, and say what it found and what it cost", async () => {
  const page = await openPage();
  await page.command({ type: "configure", strategy: "cassandra", versions: "clock", timeout_us: 200_000 });
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.inspect("client", "A", "More actions");
  assert.deepEqual(page.texts(`${CLAIM}, [data-guarantee=one_winner]`), []);
  await page.press("#inspector [data-do=cas]", "Claim");
  await page.shows("[data-guarantee=one_winner]", "Only one compare-and-set wins");
  await page.reads(
    "#caption .detail",
    "It found the key empty, as expected. Paxos took 4 rounds, and a plain write takes one.",
  );
  await page.press(CLAIM);
  await page.reads("g.client[data-client=B] .verdict", "Not applied");
  assert.match(page.one("#caption .headline").textContent, /Ben finds\s+apple/);
  await page.inspect("client", "B", "More actions");
  await page.fill("#how-expected", "apple");
  await page.press(CLAIM);
  await until(() => page.scene.operations[0]?.[1].applied === true);
  assert.equal(page.scene.operations[0][1].expected, "apple");
});
