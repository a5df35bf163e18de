/** How stale reads are: the curve, the cluster's own reads, and the map of r and w. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, textOf, until } from "../../support/page/page.js";

const page = await openPage();
await page.command({ type: "set_speed", speed: 0.1 });
await page.expand("#measure");

test("the curve can be read at any time after a write, and as a table", async () => {
  await page.shows("#staleness-about", /^n = 5, r = 3, w = 3, latency profile “uniform”. Ada writes, .* of 2.5 ms.$/);
  await page.shows("#staleness-sum", "99.9% of reads are fresh");
  await page.shows("#staleness-reading", "after 0 ms: 100%");
  await page.fill("#staleness-at", "39");
  assert.ok(page.one("#staleness-at").getAttribute("aria-valuetext").startsWith("after "));
  await page.press("#staleness summary");
  assert.equal(page.all("#staleness-rows tr").length, 40);
});

test("the cluster's reads appear on the curve", async () => {
  await page.shows("#staleness-measured", "No reads to measure yet");
  for (const [client, action] of [
    ["A", "write"],
    ["B", "read"],
    ["B", "read"],
  ]) {
    await page.command({ type: action, client, key: "x", ...(action === "write" && { value: "apple" }) });
    await until(
      () =>
        page.scene.operations[0]?.[1].type === action &&
        page.scene.operations.every(([, { outcome }]) => outcome === "ok"),
    );
  }
  await page.shows("#staleness-measured", "In this cluster, 2 of 2 reads were fresh.");
  assert.ok(page.all("#staleness-chart .measured").length > 0);
});

test("a cell of the map sets r and w", async () => {
  await until(() => page.all("#staleness-map button").length === 25);
  assert.equal(cell(3, 3).getAttribute("aria-current"), "true");
  assert.ok(cell(3, 3).classList.contains("overlaps") && cell(1, 2).classList.contains("partial"));
  assert.match(textOf(cell(1, 5)), /100%/);
  cell(1, 2).click();
  await page.shows("#caption", "Now n = 5, w = 2, and r = 1, so w + r = 3");
  await page.shows("#staleness-about", "r = 1, w = 2");
  await until(() => cell(1, 2).getAttribute("aria-current") === "true");
  cell(1, 2).focus();
  page.key("ArrowDown");
  page.key("ArrowRight");
  assert.deepEqual({ ...page.document.activeElement.dataset }, { r: "2", w: "3" });
  assert.match(textOf(cell(2, 3)), /w = 3, r = 2: .* fresh right after a write/);
});

test("small quorums are only always fresh without a distance, and the map says so", async () => {
  assert.match(textOf(cell(1, 1)), /r = 1: 3\d% of reads are fresh/);
  await page.gone("#map-all-fresh");
  await page.command({ type: "configure", distance_us: 0 });
  await page.shows("#map-all-fresh", "To see stale reads, add distance.");
  assert.match(textOf(cell(1, 1)), /r = 1: 100% of reads are fresh/);
});

/** @param {number} r @param {number} w */
function cell(r, w) {
  return page.one(`#staleness-map [data-r="${r}"][data-w="${w}"]`);
}
