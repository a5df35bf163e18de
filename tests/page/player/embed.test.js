/** The player's controls and tasks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage } from "../../support/page/page.js";

const N1 = "[data-switch=n1]";

/** @param {Record<string, string>} options */
function openEmbed(options) {
  const given = new URLSearchParams({ scenario: "five-masters", settings: "latency=EVEN", speed: "0.05", ...options });
  return openPage(`embed#${given}`, { isReady: (page) => page.all("g.node, #controls button, .failed").length > 0 });
}

test("a reader gets only the author's controls, solves the task, and starts over", async () => {
  const page = await openEmbed({ controls: "write crash w", task: "<b>Fail.</b>", goal: "operation outcome=fail" });
  const offered = () => [
    page.texts(".stage-actions button, #controls button"),
    page.one(N1).getAttribute("aria-checked"),
  ];
  assert.deepEqual(offered(), [["Write apple"], "true"]);
  assert.equal(page.all("#scrub, #open").length, 0);
  assert.equal(page.text("#task"), "<b>Fail.</b> (not done yet)");
  // These don't wait for each other.
  await page.fill("#controls > label select", "5");
  await page.press(N1);
  await page.press("[data-client=A] [data-do=write]");
  await page.shows("#task-state", "(done)");
  assert.deepEqual(offered(), [["Write plum"], "false"]);
  await page.press("#again");
  await page.shows("#task-state", "(not done yet)");
  assert.deepEqual(offered(), [["Write apple"], "true"]);
});

test("a command in the past replaces the later ones", async () => {
  const page = await openEmbed({ controls: "time write crash" });
  await page.press("[data-client=A] [data-do=write]");
  await page.shows("#clock", "4.00 ms");
  await page.press(N1);
  await page.shows("#caption", "n1 is down");
  await page.fill("#scrub", "3500");
  await page.press("[data-client=A] [data-do=write]");
  await page.shows("#clock", "7.50 ms");
  assert.equal(page.one(N1).getAttribute("aria-checked"), "true");
});

test("without a stage, the buttons are below the diagram", async () => {
  const page = await openEmbed({ view: "spacetime", controls: "write read crash" });
  assert.deepEqual(page.texts("#controls button"), ["Write “apple” as Ada", "Read as Ben", "Crash"]);
  await page.press("#controls button", "Crash");
  await page.shows(".node-controls button", "Restart");
});

test("a wrong option is named", async () => {
  const page = await openEmbed({ view: "ring" });
  assert.match(
    page.text("#caption"),
    /^Check this cluster’s “view”.*“ring” is unknown. Choose from stage, spacetime, both/,
  );
});

test("quick presses of a remote each count, and after the last step, the key is the page's again", async () => {
  const page = await openEmbed({ scenario: "overlap", paused: "", speed: "0.0001" });
  /** @param {string} key */
  const countPresses = (key) => {
    const press = () => new page.window.KeyboardEvent("keydown", { key, bubbles: true, cancelable: true });
    return Array.from({ length: 20 }, press).filter((event) => !page.document.body.dispatchEvent(event)).length;
  };
  const steps = countPresses("PageDown");
  assert.ok(steps >= 2 && steps <= 6, String(steps));
  assert.equal(countPresses("PageUp"), steps);
});
