/** Links to runs, copies, and the player for other pages. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, SERVER, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

/** At this speed, a player is still near its start when the test takes its clock. */
const SLOWEST = 0.0001;

const sandbox = await openPage();

test("a link shows the same run up to the moment on screen, and doesn't change it", async () => {
  const page = await written();
  await share(page);
  const link = page.one("#share-run").value;
  assert.match(link, /\/run\?replay#/);
  assert.equal(page.one("#share-room").value, page.window.location.href);
  const shared = page.text("#share-digest");
  assert.equal(shared, await digest(page));

  const other = await openPage(link);
  assert.notEqual(other.app.joined.room, page.app.joined.room);
  assert.equal(await digest(other), shared);
  // It plays from the start, and skips the wait at the end.
  await other.shows("#where", "In the past");
  await until(() => other.scene.operations.length === 0);
  await other.shows("#where", /^Paused$/);
  await other.press("#stage .stage-actions[data-client=A] [data-do=write]");
  await until(async () => (await digest(other)) !== shared);
  assert.equal(await digest(page), shared);

  await page.press("#share-dialog [data-close]");
  await until(() => page.app.run.starts_us === 0 && !page.app.run.waiting);
  await page.fill("#scrub", "500");
  await until(() => page.scene.operations.length === 0);
  await share(page);
  assert.notEqual(page.text("#share-digest"), shared);
  assert.equal((await other.switchTo(`run${new URL(page.one("#share-run").value).hash}`)).scene.operations.length, 0);
});

test("if sandboxes expire, the live link says when, and a recording in a link never does", async () => {
  const page = await written();
  await share(page);
  assert.equal(page.text("#share-room-kept"), "");
  await page.press("#share-dialog [data-close]");

  page.app.boot.kept_days = { rooms: 3 * 366, recordings: 10 };
  await share(page);
  const year = new Date(Date.now() + 3 * 366 * 86_400_000).getFullYear();
  assert.match(page.text("#share-room-kept"), new RegExp(`deletes it on .*${year}`));
  assert.equal(page.text("#share-run-kept"), "");
  await page.press("#share-dialog [data-close]");
});

test("a copy has the same run in a new room", async () => {
  const page = await written();
  const { room } = page.app.joined;
  const before = await digest(page);
  await share(page);
  await page.press("#share-remix");
  await page.shows(".toast", "This is your own copy.");
  assert.notEqual(page.app.joined.room, room);
  assert.equal(await digest(page), before);
});

test("a player plays, pauses, and travels, and opens a copy", async () => {
  const player = await openPlayer(`embed/scenario/partition?speed=${SLOWEST}&from=2&to=9`);
  const pass = takeClock(player);
  await player.shows("#run", "Pause");
  pass(7);
  await player.shows("#clock", "9.00 ms");
  await player.shows("#run", "Play");
  assert.notEqual(player.text("#caption"), "");
  await player.press("#again");
  await player.shows("#run", "Pause");
  await player.press("#run");
  await player.shows("#run", "Play");
  await player.fill("#scrub", "5000");
  await player.shows("#clock", "5.00 ms");
  assert.match(player.one("#scrub").getAttribute("aria-valuetext"), /^5.00 ms/);
  const moments = [5];
  for (const key of ["ArrowRight", "ArrowLeft", "ArrowLeft"]) {
    player.document.activeElement.blur();
    const before = player.text("#clock");
    player.key(key, { shiftKey: true });
    await until(() => player.text("#clock") !== before);
    moments.push(parseFloat(player.text("#clock")));
  }
  assert.ok(moments[1] > moments[0] && moments[3] < moments[2]);
  assert.ok(player.one("#open").href.startsWith(`${SERVER}scenario/partition?seed=`));
});

async function written() {
  return sandbox.switchTo(await runAt(10, [[1, { type: "write", client: "A", key: "x", value: "apple" }]]));
}

/** Open the dialog, and wait for the link. @param {Page} page */
async function share(page) {
  await page.press("#share");
  await page.shows("#share-digest", /^[0-9a-f]{32}$/);
}

/** The server's digest of a page's run. @param {Page} page @returns {Promise<string>} */
async function digest(page) {
  return (await page.app.connection.call("digest", {})).digest;
}

/**
 * Stop a player's wall clock, so that the test sees each state, however few frames a busy machine draws.
 * @param {Page} player
 * @returns {(ms: number) => void} lets this much virtual time pass
 */
function takeClock({ window }) {
  let wall_ms = window.performance.now();
  Object.defineProperty(window, "performance", { value: { now: () => wall_ms } });
  return (ms) => {
    wall_ms += ms / SLOWEST;
  };
}

/** @param {string} address */
function openPlayer(address) {
  return openPage(address, { isReady: (page) => page.all("#clock").length > 0 && page.text("#clock") !== "" });
}

test("a saved file gets the options of the embed code, and only the history leaves out a comparison", async () => {
  const page = await written();
  await page.command({ type: "compare", settings: { type: "configure", w: 1 } });
  await until(() => page.app.other);
  await share(page);
  assert.equal(page.document.getElementById("share-history-first-only").hidden, false);
  await page.press("#share-dialog summary", "Embed in a page or slide");
  await page.fill("#embed-from", "1");
  await page.fill("#embed-lasts", "0.5");
  const requested = [];
  page.window.fetch = async (url) => void requested.push(new URL(url));
  await page.press("#export-player");
  await until(() => requested.length);
  const { until: _, lang, ...options } = Object.fromEntries(requested[0].searchParams);
  const embed = new URL(
    page
      .one("#share-embed")
      .value.match(/src="([^"]+)"/)[1]
      .replaceAll("&amp;", "&"),
  );
  assert.deepEqual(options, Object.fromEntries(embed.searchParams));
  assert.deepEqual([options.loop, options.speed, options.from], ["1", "0.002", "1"]);
});
