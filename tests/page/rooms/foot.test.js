/** One machine is one box: a coordinator, a leader, or a proposer counts its replies in its own foot. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { layOut } from "../../../static/js/draw/layout.js";
import { pointsAlong, routeOf } from "../../../static/js/draw/routes.js";
import { openPage, runAt, until } from "../../support/page/page.js";

const write = (value, more = {}) => ({ type: "write", client: "A", key: "x", value, ...more });
const configure = (strategy, more = {}) => [0, { type: "configure", strategy, latency: "EVEN", ...more }];
const crash = (node) => ({ type: "crash", node });

/** Open a run, with a function that shows one of its moments. @param {Parameters<typeof runAt>} run */
async function openRun(...run) {
  const page = await openPage(await runAt(...run));
  await until(() => page.app.view?.timeline.from_us === 0);
  const seek = async (at_ms) => {
    page.app.playhead.seek(at_ms * 1000);
    page.app.redraw();
    await until(() => page.one("#stage > svg").dataset.nowUs === String(at_ms * 1000));
  };
  return { page, seek };
}

const withFeet = (page) => page.all("#stage .node:has(.foot)").map(({ dataset }) => dataset.node);
const slotsOf = (page, node) =>
  page.all(`#stage [data-node=${node}] .slot`).map(({ dataset }) => dataset.slot ?? dataset.status);

test("a coordinator has a slot for each answer that it needs, and no node moves for its foot", async () => {
  const slow = (node, factor) => [0, { type: "slow", node, factor }];
  const commands = [slow("n2", 2), slow("n3", 4), slow("n5", 4), [1, write("apple", { via: "n1" })]];
  const { page, seek } = await openRun(30, [configure("coordinator"), ...commands]);
  const corners = () =>
    page.all("#stage .node > .body").map((body) => ["x", "y"].map((name) => body.getAttribute(name)));

  await seek(1.5);
  const before = corners();
  assert.deepEqual(withFeet(page), [], "the request is still in flight");
  await seek(2.5);
  assert.deepEqual(slotsOf(page, "n1"), ["n1", "open", "open"]);
  assert.deepEqual(
    page.all("#stage [data-trail]").map(({ dataset }) => dataset.trail),
    ["A>n1"],
  );
  await seek(29);
  // They're in the order of their arrival, and the others aren't shown as late.
  assert.deepEqual(slotsOf(page, "n1"), ["n1", "n4", "n2"]);
  assert.deepEqual(page.texts("#stage .foot"), ["coordinator itself n4 n2"]);
  assert.match(page.one("#stage [data-node=n1]").getAttribute("aria-label"), /with answers from n1, n4, and n2/);
  assert.deepEqual(corners(), before);
});

test("a node that coordinates for two clients at once has a column for each", async () => {
  const { page, seek } = await openRun(30, [
    configure("coordinator"),
    [1, write("apple", { via: "n3" })],
    [1, write("plum", { client: "B", via: "n3" })],
    [20, write("pear", { via: "n3" })],
  ]);
  await seek(2.5);
  assert.deepEqual(withFeet(page), ["n3"]);
  assert.deepEqual(page.texts("#stage .foot .role"), ["for Ada", "for Ben"]);
  await seek(29);
  assert.deepEqual(
    page.all("#stage .foot .count").map(({ dataset }) => dataset.for),
    ["A"],
  );
});

test("a coordinator says how many replicas were up if it answers Unavailable", async () => {
  const crashes = ["n3", "n4", "n5"].map((node) => [0, crash(node)]);
  const { page } = await openRun(60_100, [configure("cassandra"), ...crashes, [60_000, write("apple", { via: "n1" })]]);
  await page.reads("#stage .foot .slot", "2 of 3 up");
});

test("a leader that's down loses its crown and its foot once another one has taken over", async () => {
  const promote = { type: "promote", node: "n2" };
  const { page, seek } = await openRun(60, [
    configure("leader", { w: 1 }),
    [1, write("apple")],
    [20, crash("n1")],
    [30, promote],
  ]);
  await seek(19);
  assert.deepEqual(page.texts("#stage .foot"), ["leader own copy"]);
  await seek(29);
  assert.deepEqual(page.texts("#stage [data-node=n1] .foot"), ["leader down"]);
  await seek(59);
  assert.deepEqual(withFeet(page), ["n2"]);
  assert.deepEqual(
    page.all("#stage .node:has(.crown)").map(({ dataset }) => dataset.node),
    ["n2"],
  );
  assert.doesNotMatch(page.one("#stage [data-node=n1]").getAttribute("aria-label"), /leader/);
});

test("each rack has a label", async () => {
  const page = await openPage(await runAt(1, [], { scenario: "cassandra" }));
  await until(() => page.texts("#stage .rack").join() === "rack 1,rack 2,rack 3");
});

test("next to a cluster with feet, the nodes are at the same height", () => {
  const nodesOf = (plan, neighbor) => layOut(453, 430, ["n1", "n2", "n3"], ["A"], { ...plan, neighbor }).nodes;
  const [withFeet, without] = [{ foot: "plain" }, { arches: "never" }];
  assert.deepEqual(nodesOf(without, withFeet), nodesOf(withFeet, without));
});

test("replies that are lost at one node share a cross", async () => {
  const { page } = await openRun(900, [
    configure("coordinator"),
    [0, write("apple", { via: "n1" })],
    [2.5, crash("n1")],
  ]);
  await until(() => page.all("#stage .trail.broken").length === 4);
  assert.equal(page.all("#stage .trails .lost").length, 1);
});

test("arches nest between the ceiling and the nodes, and no node has one to itself", () => {
  const ids = ["n1", "n2", "n3", "n4", "n5"];
  for (const [width, height] of [
    [900, 470],
    [360, 294],
  ]) {
    const layout = layOut(width, height, ids, ["A", "B"], { foot: "plain" });
    const drawing = { layout, picture: { coordinators: [] } };
    const [own, ...arches] = ids.map((id) => routeOf(drawing, "n1", id));
    assert.equal(own, null);
    const crests = arches.map((route) => Math.min(...pointsAlong(route, 64).map(({ y }) => y)));
    for (const [i, crest] of crests.entries()) {
      assert.ok(crest > layout.ceiling && crest < (crests[i - 1] ?? layout.top) - 3, `${crests} at ${width} px`);
      assert.ok(arches[i].from.x < (arches[i - 1]?.from.x ?? Infinity), "a higher arch starts farther out");
    }
  }
});

test("a client that waits for its coordinator says so only once", async () => {
  const read = { type: "read", client: "B", key: "x", via: "n1" };
  const { page, seek } = await openRun(30, [configure("coordinator"), [1, read]]);
  await seek(2.5);
  await page.shows("#stage g[data-client=B]", "waits");
  assert.deepEqual(page.texts("#stage g[data-client=B] .blank"), []);
});
