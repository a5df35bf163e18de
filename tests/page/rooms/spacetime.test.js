/** The space-time diagram in a room: its keys, its caption, and its text. ../draw/spacetime.test.js has what's drawn. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, textOf, until } from "../../support/page/page.js";

/** Open the diagram of a run, and scroll to its start. */
async function openDiagram(path) {
  const page = await openPage(path);
  await until(() => !page.app.run.waiting);
  await page.press("#views [value=spacetime]");
  const box = await until(() => page.all(".st-scroll")[0]);
  await until(() => page.all(".st-label").length > 0);
  box.scrollLeft = 0;
  box.dispatchEvent(new page.window.Event("scroll"));
  return page;
}

test("the arrow keys move between events, and Enter goes there", async () => {
  const page = await openDiagram(await runAt(20, [], { scenario: "overlap" }));
  const key = (name) => {
    page.key(name);
    const event = page.one(".st-event");
    assert.equal(page.document.activeElement, event);
    return event.getAttribute("aria-label");
  };
  const traced = () => page.all("[data-flight].past").map(({ dataset }) => dataset.flight);
  page.one(".st-event").focus();
  key("Home");
  assert.equal(key("Home"), "Ada: joins, at 0.00 ms");
  assert.match(key("ArrowRight"), /^op1 starts: Ada writes x = apple, at \d/);
  assert.match(key("ArrowRight"), /^Sent: m1 .*Ada to n\d, sent at \d+\.\d+ ms, arrives at \d+\.\d+ ms/);
  key("Enter");
  assert.deepEqual({ ...page.app.selection.thing }, { kind: "message", id: "m1" });
  await until(() => page.app.view.at_us === page.app.timeline.flights[0].from_us);
  key("ArrowDown");
  assert.match(key("ArrowDown"), /^(n2: up|Received: .* to n2)/);
  // The last event on the lane has a long past.
  assert.match(key("End"), /n2/);
  assert.ok(traced().length > 5);
  key("Home");
  assert.equal(traced().length, 0);
  key("Enter");
  assert.deepEqual({ ...page.app.selection.thing }, { kind: "node", id: "n2" });
});

test("the view is chosen by mouse or key, and shows two clusters", async () => {
  const page = await openPage();
  const shown = () => ["#stages", "#spacetime"].filter((view) => page.all(view).length);
  assert.deepEqual(shown(), ["#stages"]);
  await page.press("#views [value=spacetime]");
  assert.deepEqual(shown(), ["#spacetime"]);

  // A comparison cluster has the same axis.
  await page.command({ type: "compare", settings: { type: "configure", w: 1 } });
  await page.command({ type: "write", client: "A", key: "x", value: "apple" });
  await until(() => page.all("[data-op=op1]").length === 2);
  assert.deepEqual(page.texts(".st-title"), ["w = 3", "w = 1"]);
  const [first, other] = page.all("[data-op=op1] .st-box").map((box) => box.getAttribute("x"));
  assert.equal(first, other);
  page.key("v");
  assert.deepEqual(shown(), ["#stages"]);
});

/** Return the events and the messages in a diagram's text. */
const listsOf = (page) => page.all(".st-as-list ol").map((list) => [...list.children].map(textOf));

test("the text says what the diagram shows", async () => {
  const page = await openDiagram(await runAt(26, [], { scenario: "new-old-inversion" }));
  assert.equal(page.all(".st-as-list li").length, 0);
  await page.press(".st-as-text");
  const [events, messages] = listsOf(page);
  assert.match(textOf(page.one(".st-as-list .fail")), /^Later read, older value\. .*Ben/);
  assert.equal(events.filter((event) => /(reads|writes) x/.test(event)).length, page.app.timeline.invoked.length);
  assert.ok(events.some((event) => /^[\d.]+ ms: Ben reads x\. It ends at [\d.]+ ms: OK, pear v2\.$/.test(event)));
  assert.ok(events.some((event) => /ms: n\d now has pear v2\.$/.test(event)));
  const times = events.map(parseFloat);
  assert.deepEqual(
    times,
    [...times].sort((a, b) => a - b),
  );
  assert.equal(messages.length, page.app.timeline.flights.length);
  await page.shows(".st-caption", /^Ben reads pear v2, then apple v1 Both reads heard from a majority/);
});
