/** A run's history: it may be late, missing, or dropped, and users may act in the past. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const write = { type: "write", client: "A", key: "x", value: "pear" };

/** @param {any} app @returns {object} every version of everything in the page's timeline */
function course({ run: { timeline } }) {
  const { kinds, notes, invoked, turns } = timeline;
  return JSON.parse(
    JSON.stringify({ notes, invoked, turns, kinds: [...kinds].map(([kind, all]) => [kind, Object.fromEntries(all)]) }),
  );
}

/** Wait until the page knows the run from its start. @param {import("../../support/page/page.js").Page} page */
function known(page) {
  return until(() => !page.app.run.waiting && page.app.timeline.from_us === 0);
}

test("a history that doesn’t arrive is requested again, and nothing is lost or repeated", async () => {
  const page = await openPage(await runAt(50, [[0, write]]));
  await known(page);
  /** @type {string[]} */
  const requests = [];
  const other = await openPage(`r/${page.app.joined.room}`, {
    profile: page,
    isReady: ({ window, app }) => {
      if (!requests.length && window.fetch) {
        const { fetch } = window;
        requests.push("");
        window.fetch = async (/** @type {string} */ address, /** @type {object} */ ...more) => {
          if (address.includes("/history")) requests.push(address);
          if (requests.length === 2) throw new Error("lost");
          return fetch.call(window, address, ...more);
        };
      }
      return app?.joined;
    },
  });
  await page.command({ type: "read", client: "B", key: "x" });
  await page.press("#run");
  await until(() => other.scene?.operations[0]?.[1].outcome === "ok" && other.scene.operations[0][1].type === "read");
  await page.command({ type: "pause" });
  await known(other);
  await until(() => page.app.run.timeline.size === other.app.run.timeline.size);
  assert.deepEqual(course(other.app), course(page.app));
});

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

test("a new branch doesn’t interrupt renaming", async () => {
  const page = await openPage();
  const { room } = page.app.joined;
  const other = await openPage(`r/${room}`);
  page.one("#branches").click();
  const field = await until(() => page.all("#branch-tree input")[0]);
  field.focus();
  field.value = "half a na";
  other.one("#branches").click();
  await other.press("#branch-off");
  await page.shows("#branch-count", /^2$/);
  assert.equal(page.document.activeElement, field);
  assert.equal(field.value, "half a na");
  await page.fill("#branch-tree input", "half a name");
  await until(
    () =>
      page.all("#branch-tree article[aria-label='half a name']").length &&
      page.all("#branch-tree article").length === 2,
  );
});

test("a link without a run says so, and you can still leave the page", async () => {
  for (const [packed, reason] of [
    ["", "Invalid request"],
    ["#nothing", "Couldn’t replay this run"],
    [`#${"A".repeat(70_000)}`, "Invalid request"],
  ]) {
    const page = await openPage(`run${packed}`, { isReady: (opened) => opened.texts("#link").includes("Unavailable") });
    await page.shows("#caption", reason ?? "");
    if (packed) continue;
    await page.expand("#more-rows");
    await page.press("#scenario");
    await page.press("[data-scenario=five-nodes]");
    await until(() => page.app?.joined);
  }
});

test("a part that fails doesn’t stop the page", async () => {
  const page = await openPage();
  page.app.add({
    everyMs: 0,
    draw: () => {
      throw new Error("on purpose");
    },
  });
  await page.command({ type: "crash", node: "n1" });
  await page.expand("#faults");
  await page.shows("#conditions-list button", "n1 is down");
  await until(() => page.errors.length);
  assert.ok(page.errors.splice(0).every((error) => error.includes("on purpose")));
  page.app.parts.pop();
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
