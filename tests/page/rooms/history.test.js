/** A run's history: it may be late, missing, or dropped, and users may act in the past. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const write = { type: "write", client: "A", key: "x", value: "pear" };

/** Wait until the page knows the run from its start. @param {import("../../support/page/page.js").Page} page */
function known(page) {
  return until(() => !page.app.run.waiting && page.app.timeline.from_us === 0);
}

test("a past that the page has dropped is loaded again, or stays unknown", async () => {
  const page = await openPage(
    await runAt(200, [
      [0, write],
      [150, { type: "read", client: "A", key: "x" }],
    ]),
  );
  await known(page);
  const versions = () => Array.from(page.scene.nodes, (/** @type {any} */ node) => node.record?.version.counter ?? 0);
  page.app.run.timeline.forget(100_000);
  page.app.redraw();
  page.key("Home");
  await until(() => page.scene.at_us === 0);
  assert.deepEqual(versions(), [0, 0, 0, 0, 0]);
  page.key("End");
  await until(() => page.app.playhead.isLive);

  // The inspector has to be loaded before the network fails.
  page.app.selection.select("node", "n1");
  await page.shows("#inspector-title", "n1");

  // Without an answer, the earliest known moment is the start.
  page.window.fetch = () => Promise.reject(new Error("lost"));
  page.app.run.earlier = null;
  page.app.run.timeline.forget(120_000);
  page.app.redraw();
  page.key("Home");
  await until(() => page.app.playhead.now() === 120_000 && page.scene.at_us === 120_000);
  assert.deepEqual(versions(), [1, 1, 1, 1, 1]);
  page.app.selection.select("operation", "op9");
  await page.shows("#inspector-summary", "Doesn’t exist at this time.");
  assert.equal(page.all("#why").length, 0);
});

test("two quick clicks in the past start one branch", async () => {
  const page = await openPage(await runAt(50, [[0, write]]));
  const { room } = page.app.joined;
  await page.fill("#scrub", "0");
  await until(
    () => !page.app.playhead.isLive && page.all("#stage .stage-actions[data-client=B] [data-do=write]").length,
  );
  for (const client of "AB") page.one(`#stage .stage-actions[data-client=${client}] [data-do=write]`).click();
  // The branch may also have the write at the beginning.
  const clients = () =>
    page.app.run.timeline
      .all("operation", Infinity)
      .map(([, { client }]) => client)
      .join("");
  await until(() => page.app.joined?.room !== room && /^A+B$/.test(clients()));
  await page.shows("#branch-count", /^2$/);
});

test("a history that's over a limit isn't requested again, and the page says why", async () => {
  const page = await openPage();
  let requests = 0;
  const error = { code: "too_much_memory", sentence: "This needed more than 480 MB." };
  page.window.fetch = async () => {
    requests += 1;
    return new Response(JSON.stringify({ error }), { status: 503 });
  };
  await page.command({ type: "pause" });
  await page.app.connection.resync();
  await page.shows("#toasts", "Couldn’t load the earlier part of this run. This needed more than 480 MB.");
  assert.equal(requests, 1);
});
