/** Counters and sets on the page: their buttons. ../draw/datatypes.test.js has their values. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt } from "../../support/page/page.js";

const CRDT_CART = [
  [0, { type: "configure", datatype: "set", latency: "EVEN" }],
  [0, { type: "add_item", client: "A", key: "x", value: "apple" }],
  [4, { type: "read", client: "B", key: "x" }],
  [8, { type: "remove_item", client: "A", key: "x", value: "apple" }],
  [8, { type: "add_item", client: "B", key: "x", value: "plum" }],
  [12, { type: "read", client: "A", key: "x" }],
];

test("a card adds an item that the set lacks, and removes one that it has", async () => {
  const page = await openPage(await runAt(15, CRDT_CART));
  await page.reads("#caption .headline", "Ada reads plum");
  const sent = [];
  page.app.actions.onSend = ({ type, value }) => sent.push([type, value]);
  for (const name of ["add_item", "remove_item"]) page.one(`.stage-actions[data-client=B] [data-do=${name}]`).click();
  assert.deepEqual(sent, [
    ["add_item", "berry"],
    ["remove_item", "plum"],
  ]);
  assert.equal(page.all("[data-do=write], [data-do=delete], [data-do=increment]").length, 0);
});
