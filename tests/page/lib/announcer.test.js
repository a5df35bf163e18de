/** What screen readers are told. tests/browser/test_orca.py listens to a real one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

test("captions are said whole and in words, and those of a held key don't pile up", async () => {
  const page = await openPage(await runAt(500, [[0, { type: "write", client: "A", key: "x", value: "apple" }]]));
  // The history arrives as another timeline, and that drops what's waiting to be said.
  await until(() => !page.app.run.waiting);
  assert.deepEqual(page.announced, []);
  const holding = setInterval(() => page.key("Shift"), 20);
  for (const node of ["n1", "n2"]) {
    await page.command({ type: "crash", node });
    await page.shows("#caption", `${node} is down`);
  }
  clearInterval(holding);
  await page.announces(/^n2 is down\. .*\.$/);
  assert.equal(page.announced.length, 1);
});

test("a question says what its nodes store, and which choice is right", async () => {
  const page = await openPage("course/replication/questions", { isReady: (page) => page.all(".choice").length });
  await page.shows("#question p.unseen", /n\d ha(s|ve) /);
  page.all(".choice input")[0].click();
  await page.press("#go");
  const verdict = await until(() => page.document.activeElement.closest("#verdict"));
  assert.match(verdict.getAttribute("aria-label"), /^(That’s right|Not quite)\. ./);
  await page.shows("[data-judged=right]", "(right answer)");
  const main = page.one(".frame-actions .primary");
  let presses = 0;
  main.addEventListener("click", (event) => {
    event.preventDefault();
    presses += 1;
  });
  page.key("Enter");
  assert.equal(presses, 1);
});

test("a form says its problem each time that it's sent", async () => {
  const page = await openPage("join", { isReady: (page) => page.document.activeElement.matches("input") });
  for (const count of [1, 2]) {
    page.one("#join-name").form.dispatchEvent(new page.window.Event("submit", { cancelable: true }));
    await until(() => page.announced.filter((text) => text.includes(page.text("#join-name-problem"))).length === count);
  }
});
