/** Time travel: the scrubber, steps by event and operation, live and past, and the keys for them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const TWO_WRITES = /** @type {[number, object][]} */ ([
  [1, { type: "write", client: "A", key: "x", value: "apple" }],
  [30, { type: "write", client: "B", key: "x", value: "pear" }],
]);

const page = await openPage(await runAt(100, TWO_WRITES));
await until(() => page.app.run.starts_us === 0 && !page.app.run.waiting);

test("steps lead to events and operations, and back to live", async () => {
  await page.shows("#where", /^Paused$/);
  const visited = [];
  for (const button of ["#turn-back", "#back", "#step", "#turn-back", "#turn-back", "#turn-on"]) {
    await page.press(button);
    visited.push(await now());
  }
  const [answered, before, again, invoked, first, second] = /** @type {number[]} */ (visited);
  assert.ok(before < answered && first < invoked);
  assert.deepEqual([again, second], [answered, invoked]);
  assert.equal(page.scene.operations[0][1].outcome, "pending");
  await page.press("#turn-on");
  await page.press("#turn-on");
  await page.shows("#where", /^Paused$/);
  await page.press("#back");
  await until(() => page.one("#back-to-live").getAttribute("aria-label") === "In the past: back to live");
  await page.press("#back-to-live");
  await page.shows("#where", /^Paused$/);
});

test("the scrubber covers the whole run, and its end is live", async () => {
  const scrub = page.one("#scrub");
  assert.deepEqual([scrub.min, scrub.max], ["0", "100000"]);
  await page.fill("#scrub", "50000");
  await page.shows("#where", "In the past");
  await until(() => scrub.getAttribute("aria-valuetext") === "50.0 ms, in the past");
  await page.reads("#clock", "50.0 ms");
  // Sliders round their value.
  await page.fill("#scrub", "99999.9");
  await page.shows("#where", /^Paused$/);
});

test("keys travel and play, without a command to the room", async () => {
  page.document.activeElement?.blur();
  page.key("ArrowLeft", { shiftKey: true });
  const answered = await now();
  page.key("ArrowLeft");
  assert.ok((await now()) < answered);
  page.key("ArrowRight");
  assert.equal(await now(), answered);
  page.key("PageUp");
  assert.ok((await now()) < answered);
  page.key("PageDown");
  assert.equal(await now(), answered);
  page.key("Home");
  assert.equal(await now(), 0);
  assert.equal(page.scene.operations.length, 0);

  const speed = page.text("#reading");
  for (const key of ["-", "-", "+", "+"]) page.key(key);
  await page.shows("#reading", speed);
  page.key(" ");
  await page.shows("#run", "Pause");
  await until(() => page.app.playhead.now() > 0);
  page.key(" ");
  await page.shows("#run", "Play");
  page.key("End");
  await page.shows("#where", /^Paused$/);
  await page.reads("#branch-count", "1");
});

test("playing the past to its end goes live", async () => {
  await page.fill("#scrub", "90000");
  await page.fill("#speed", "-1");
  await page.press("#run");
  await page.shows("#where", /^Paused$/);
  await page.shows("#run", "Play");
});

test("the speed says how long a millisecond takes", async () => {
  for (const [log10, text] of [
    ["-3", "1 ms takes 1 s"],
    ["-2", "1 ms takes 0.1 s"],
    ["-4", "1 ms takes 10 s"],
    ["0", "real time"],
  ]) {
    await page.fill("#speed", /** @type {string} */ (log10));
    await page.shows("#reading", /** @type {string} */ (text));
  }
});

test("failed operations are marked above the scrubber", async () => {
  const down = ["n1", "n2", "n3"].map((node) => /** @type {[number, object]} */ ([0, { type: "crash", node }]));
  const other = await page.switchTo(
    await runAt(500, [...down, [1, { type: "write", client: "A", key: "x", value: "apple" }]]),
  );
  await until(() => /^M[\d.]+ 4V13$/.test(other.document.querySelector("#marks .fail").getAttribute("d")));
});

test("shortcuts are off while the user types, and can be turned off", async () => {
  await page.inspect("client", "A");
  const field = page.one("#value");
  field.focus();
  for (const key of ["b", " ", "2", "?"]) page.key(key);
  assert.equal(page.all("dialog").length, 0);
  assert.equal(page.one("#history").open, false);

  page.key("Escape");
  page.key("?");
  await page.shows("#keys-dialog dd", "Back to live");
  for (const text of ["Run or pause", "Next operation", "Show shortcuts"]) page.one("#keys-dialog dd", text);
  page.one("#single-keys").click();
  await page.press("#keys-dialog [data-close]");
  page.key("2");
  assert.equal(page.one("#history").open, false);
  await page.press("#more > summary");
  await page.press("#open-keys");
  page.one("#single-keys").click();
  await page.press("#keys-dialog [data-close]");
  page.document.activeElement?.blur();
  page.key("2");
  assert.equal(page.one("#history").open, true);
});

/** Return the moment on screen in µs, once it's drawn. */
async function now() {
  const { app } = page;
  await until(() => app.drawn.changes >= 0 && app.due.size === 0 && app.view.at_us === app.playhead.now());
  return app.playhead.now();
}

test("the time bar doesn't say Live while the room is paused, or the connection is lost", async () => {
  await page.command({ type: "run" });
  await page.shows("#where", /^Live$/);
  await page.command({ type: "pause" });
  await page.shows("#where", /^Paused$/);
  await page.shows("#run.primary", "Play");
  page.app.connection.socket.io.engine.close();
  await page.shows("#where", /^Offline$/);
  await page.shows("#where", /^Paused$/);
});
