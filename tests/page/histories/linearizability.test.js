/** The history page: text and bars stay in sync, and a link makes an exercise. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";

const TEXT = "#history-text";
const open = (fragment = "") =>
  openPage(`linearizability${fragment}`, { isReady: (page) => page.all(".chart-bar").length });

test("pasted JSON can be edited as a drawing, and Undo brings it back", async () => {
  const page = await open();
  const json = JSON.stringify({
    id: "mine",
    ops: [
      { client: 0, op: "w", value: 7, start: 0, end: 500 },
      { client: 1, op: "r", value: null, start: 600, end: 900 },
    ],
  });
  await page.fill(TEXT, json);
  await page.shows("#answer", "Client 1 read x and got nothing");
  await page.press(".chart-bar", "read nothing");
  await page.press("#tools button", "7");
  await page.shows("#answer", "Yes.");
  assert.equal(page.one(TEXT).value, "# mine\n0:  |--Wx7--|\n1:            |----Rx7-----|\n");
  await page.press("#undo");
  assert.equal(page.one(TEXT).value, json);
  await page.fill(TEXT, "A: |--Q--|");
  await page.shows("#answer", "|--Q--| isn’t an operation");
  await page.gone(".chart-bar");
});

test("a teacher's link hides each verdict until the student has guessed", async () => {
  const teacher = await open();
  await teacher.press("#add-chart");
  await teacher.press("#add-bar");
  await teacher.press("#choices button", "Two readers");
  await teacher.press("#guess-first");
  await until(() => teacher.window.location.hash.startsWith("#guess=1"));

  const page = await open(teacher.window.location.hash);
  for (const feedback of ["Not what you guessed.", "You called it."]) {
    await page.shows("#answer", "What do you think?");
    await page.gone("[data-word], [data-proof], [data-faded], .chart-point, .chart-before, .chart-copy p");
    await page.press("#answer button", "Yes");
    await page.shows("#answer", feedback);
    page.all("#answer button")[0]?.click();
  }
  await page.shows("#choices", "Right so far: 1 of 2");
});

test("the initial value is suggested, stays in the link, and applies to edits", async () => {
  const first = await open();
  await first.fill(TEXT, "A: |--Wx1--|  |-------Wx2-------|\nB:      |----Rx2----|  |--Rx1--|");
  await first.shows("#remark", "With the initial value 2,");
  await first.fill(TEXT, "A: |--Rx0--|  |--Wx1--|");
  await first.shows("#answer", "With the initial value 0,");
  await first.press("#answer button", "Start with 0");
  await first.shows("#answer", "Yes.");
  await until(() => first.window.location.hash.includes("initial=0"));

  const page = await open(first.window.location.hash);
  assert.equal(page.one("#history-initial").value, "0");
  await page.press(".chart-bar", "write 1");
  await page.press("#tools button", "2");
  await page.shows("#answer .history-order", "write 2");
  await page.fill("#history-initial", "5");
  await page.shows("#answer", "No.");

  // Another history doesn't inherit it.
  page.one(TEXT).select();
  page.one(TEXT).dispatchEvent(new page.window.Event("beforeinput"));
  await page.fill(TEXT, "A: |--Rx--|");
  await page.shows("#answer", "Yes.");
  assert.equal(page.one("#history-initial").value, "");
});

test("the answer says what wasn't checked, and an error comes once", async () => {
  const page = await open();
  await page.fill(TEXT, "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n");
  await page.shows("#answer", "The invocation in line 3 has no completion");
  await page.shows("#answer", "2 operations checked. 1 of them got no answer.");
  await page.fill(TEXT, "#\n|-Wx1-|\n#\n|-Q-|\n#\n|-P-|");
  await page.shows("#answer", "Part of the text wasn’t checked. Line 4: |-Q-| isn’t an operation.");
  await page.shows("#problems", "This error occurs 2 times.");
  await page.fill(TEXT, "0 :invoke :write 1\n0 :fail :write 1\n");
  await page.shows("#answer", "The checker can’t tell.");
});

test("the reason for a refusal replaces the verdict", async () => {
  const page = await open();
  await page.shows("#answer", "No.");
  await page.fill(TEXT, "x".repeat(10_000_001));
  await page.shows("#answer", "It’s larger than 10 MB.");
  await page.gone("#answer [data-word], .chart-bar");
  await page.press("#undo");
  await page.shows("#answer", "No.");

  const { document, Event, File } = page.window;
  const files = ["A: |-Wx1-|", "A: |-Rx1-|"].map((text) => new File([text], "history.txt"));
  document.dispatchEvent(Object.assign(new Event("drop"), { dataTransfer: { files } }));
  await page.shows("#answer", "one file at a time");
});
