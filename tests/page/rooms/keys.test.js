import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, textOf, until } from "../../support/page/page.js";

const page = await openPage();
await page.expand("#faults");
const conditions = "#conditions-list button";

/**
 * Press keys while a thing on the stage has the focus.
 * @param {string} kind
 * @param {string} id
 * @param {string[]} keys
 */
function pressOn(kind, id, ...keys) {
  page.one(`#stage g.${kind}[data-${kind}=${id}]`).focus();
  for (const key of keys) page.key(key);
}

/** @param {string} id @param {string} status */
function nodeIs(id, status) {
  return until(() =>
    page.scene.nodes.some((/** @type {any} */ node) => node.id === id && node.state.status === status),
  );
}

test("a node can be controlled with the keyboard", async () => {
  pressOn("node", "n4", "c");
  await nodeIs("n4", "down");
  pressOn("node", "n4", "c");
  await nodeIs("n4", "up");
  pressOn("node", "n4", "f");
  await nodeIs("n4", "frozen");
  pressOn("node", "n4", "f");
  await nodeIs("n4", "up");
  pressOn("node", "n4", "s");
  await page.shows(conditions, "n4 is 3 times slower");
  pressOn("node", "n4", "s");
  await page.shows(conditions, "n4 is 10 times slower");
  pressOn("node", "n4", "s");
  await until(() => !page.all(conditions).length);
});

test("more than one node can be cut off", async () => {
  pressOn("node", "n1", "o");
  await page.shows(conditions, "network cut: n1 | n2 n3 n4 n5 Ada Ben");
  pressOn("node", "n2", "o");
  await page.shows(conditions, "network cut: n1 | n2 | n3 n4 n5 Ada Ben");
  pressOn("node", "n1", "o");
  await page.shows(conditions, "network cut: n1 n3 n4 n5 Ada Ben | n2");
  // A message that n1 sends to n2 is lost already. So only its other links are cut.
  await page.inspect("node", "n1", "More actions");
  await page.press("#inspector [data-action=cut_out]");
  await page.shows(conditions, "n1 → n3: cut");
  assert.ok(!page.texts(conditions).includes("n1 → n2: cut"));
  await page.press("#network[data-do=heal]");
  await until(() => !page.all(conditions).length);
});

test("a client writes and reads", async () => {
  pressOn("client", "B", "w");
  await until(() => page.document.activeElement === page.one("form[data-client=B] #value"));
  pressOn("client", "B", "r");
  await until(() => page.scene.operations[0]?.[1].type === "read");
});

test("the help lists the shortcuts of the page and of every thing", async () => {
  const write = { type: "write", client: "A", key: "x", value: "pear" };
  await page.switchTo(await runAt(0.1, [[0, write]], { scenario: "semi-synchronous" }));
  page.key("?");
  await page.shows("#keys-body section", /^Everywhere.*Space ?Run or pause.*Shift\+→ or Page down ?Next operation/);
  const things = { node: "n1", client: "A", message: page.all("#stage g.message")[0].dataset.message, link: "n1>n2" };
  for (const [kind, id] of Object.entries(things)) {
    await page.inspect(kind, id, ...(kind === "message" ? [] : ["More actions"]));
    const listed = [...page.one("#keys-body section", `Selected ${kind}`).querySelectorAll("kbd")].map(textOf);
    const offered = page
      .all("#inspector [aria-keyshortcuts]")
      .map((button) => button.getAttribute("aria-keyshortcuts"));
    // The test above has those of a client's form.
    assert.deepEqual([...offered, ...(kind === "client" ? ["r", "w"] : [])].sort(), listed.sort(), kind);
  }
});
