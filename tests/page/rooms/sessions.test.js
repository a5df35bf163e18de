import assert from "node:assert/strict";
import { test } from "node:test";
import { incidentRun, openPage, runAt } from "../../support/page/page.js";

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

test("the caption says what a session or a confirmed read bought, and what it cost", async () => {
  const others = (ms, type) => ["n2", "n3", "n4", "n5"].map((node) => [ms, { type, node }]);
  const onlyN1HasPlum = [
    [0, { type: "configure", w: 1, r: 1, session: "version", latency: "EVEN" }],
    [0, { type: "write", client: "A", key: "x", value: "apple" }],
    ...others(4, "crash"),
    [5, { type: "write", client: "A", key: "x", value: "plum" }],
    ...others(9, "restart"),
    [9, { type: "slow", node: "n1", factor: 2 }],
    [10, { type: "read", client: "A", key: "x" }],
  ];
  const withoutN1 = [
    ...onlyN1HasPlum,
    [16, { type: "crash", node: "n1" }],
    [21, { type: "read", client: "A", key: "x" }],
  ];
  for (const [run, sentence] of [
    [await runAt(15.5, onlyN1HasPlum), /kept Ada from going back, but had to wait/],
    [await runAt(29, withoutN1), /Ada gets no answer instead of an old one/],
    [await incidentRun("stale-leader/fix"), /n1 couldn’t confirm that it still leads/],
  ])
    await (await openPage(run)).shows("#caption", sentence);
});
