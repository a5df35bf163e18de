/** Counters and sets on the page: their buttons, their values, and what the caption says about them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkCaption, readStage } from "../support/page/claims.js";
import { openPage, runAt } from "../support/page/page.js";

for (const [scenario, until_ms, headline, values] of [
  ["cart-siblings", 15, "Ada reads {apple, plum}: apple is back", ["{apple, plum}", "{}"]],
  ["cart-crdt", 15, "Ada reads {plum}", ["{plum}"]],
  ["counted-twice", 19, "Ben reads 2: an increment counted twice", ["2"]],
  ["set-timestamps", 23, "Ben reads {plum}: apple is missing", ["{plum}"]],
])
  test(`${scenario} ends with “${headline}”`, async () => {
    const page = await openPage(await runAt(until_ms, [], { scenario }));
    await page.reads("#caption .headline", headline);
    const stage = readStage(page.one("#stage"));
    assert.deepEqual(stage.nodes[0].values, values);
    assert.deepEqual(checkCaption(page.one("#caption"), stage).wrong, []);
  });

test("a card adds an item that the set lacks, and removes one that it has", async () => {
  const page = await openPage(await runAt(15, [], { scenario: "cart-crdt" }));
  await page.reads("#caption .headline", "Ada reads {plum}");
  const sent = [];
  page.app.actions.onSend = ({ type, value }) => sent.push([type, value]);
  for (const name of ["add_item", "remove_item"]) page.one(`.stage-actions[data-client=B] [data-do=${name}]`).click();
  assert.deepEqual(sent, [
    ["add_item", "berry"],
    ["remove_item", "plum"],
  ]);
  assert.equal(page.all("[data-do=write], [data-do=delete], [data-do=increment]").length, 0);
});
