/** One machine is one box: a coordinator, a leader, or a proposer counts its replies in its own foot. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { layOut } from "../../../static/js/draw/layout.js";
import { pointsAlong, routeOf } from "../../../static/js/draw/routes.js";
import { showRun } from "../../support/page/screen.js";

const write = (value, more = {}) => ({ type: "write", client: "A", key: "x", value, ...more });
const configure = (strategy, more = {}) => [0, { type: "configure", strategy, latency: "EVEN", ...more }];
const crash = (node) => ({ type: "crash", node });

const withFeet = (screen) => screen.all("#stage .node:has(.foot)").map(({ dataset }) => dataset.node);
const slotsOf = (screen, node) =>
  screen.all(`#stage [data-node=${node}] .slot`).map(({ dataset }) => dataset.slot ?? dataset.status);

test("a coordinator has a slot for each answer that it needs, and no node moves for its foot", async () => {
  const slow = (node, factor) => [0, { type: "slow", node, factor }];
  const commands = [slow("n2", 2), slow("n3", 4), slow("n5", 4), [1, write("apple", { via: "n1" })]];
  const screen = await showRun(30, [configure("coordinator"), ...commands]);
  const corners = () =>
    screen.all("#stage .node > .body").map((body) => ["x", "y"].map((name) => body.getAttribute(name)));

  screen.seek(1.5);
  const before = corners();
  assert.deepEqual(withFeet(screen), [], "the request is still in flight");
  screen.seek(2.5);
  assert.deepEqual(slotsOf(screen, "n1"), ["n1", "open", "open"]);
  assert.deepEqual(
    screen.all("#stage [data-trail]").map(({ dataset }) => dataset.trail),
    ["A>n1"],
  );
  screen.seek(29);
  // They're in the order of their arrival, and the others aren't shown as late.
  assert.deepEqual(slotsOf(screen, "n1"), ["n1", "n4", "n2"]);
  assert.deepEqual(screen.texts("#stage .foot"), ["coordinator itself n4 n2"]);
  assert.match(screen.one("#stage [data-node=n1]").getAttribute("aria-label"), /with answers from n1, n4, and n2/);
  assert.deepEqual(corners(), before);
});

test("a node that coordinates for two clients at once has a column for each", async () => {
  const screen = await showRun(30, [
    configure("coordinator"),
    [1, write("apple", { via: "n3" })],
    [1, write("plum", { client: "B", via: "n3" })],
    [20, write("pear", { via: "n3" })],
  ]);
  screen.seek(2.5);
  assert.deepEqual(withFeet(screen), ["n3"]);
  assert.deepEqual(screen.texts("#stage .foot .role"), ["for Ada", "for Ben"]);
  screen.seek(29);
  assert.deepEqual(
    screen.all("#stage .foot .count").map(({ dataset }) => dataset.for),
    ["A"],
  );
});

test("a coordinator says how many replicas were up if it answers Unavailable", async () => {
  const crashes = ["n3", "n4", "n5"].map((node) => [0, crash(node)]);
  const screen = await showRun(60_100, [configure("cassandra"), ...crashes, [60_000, write("apple", { via: "n1" })]]);
  screen.reads("#stage .foot .slot", "2 of 3 up");
});

test("a leader that's down loses its crown and its foot once another one has taken over", async () => {
  const promote = { type: "promote", node: "n2" };
  const screen = await showRun(60, [
    configure("leader", { w: 1 }),
    [1, write("apple")],
    [20, crash("n1")],
    [30, promote],
  ]);
  screen.seek(19);
  assert.deepEqual(screen.texts("#stage .foot"), ["leader own copy"]);
  screen.seek(29);
  assert.deepEqual(screen.texts("#stage [data-node=n1] .foot"), ["leader down"]);
  screen.seek(59);
  assert.deepEqual(withFeet(screen), ["n2"]);
  assert.deepEqual(
    screen.all("#stage .node:has(.crown)").map(({ dataset }) => dataset.node),
    ["n2"],
  );
  assert.doesNotMatch(screen.one("#stage [data-node=n1]").getAttribute("aria-label"), /leader/);
});

test("each rack has a label", async () => {
  const screen = await showRun(1, [], { scenario: "cassandra" });
  assert.equal(screen.texts("#stage .rack").join(), "rack 1,rack 2,rack 3");
});

test("next to a cluster with feet, the nodes are at the same height", () => {
  const nodesOf = (plan, neighbor) => layOut(453, 430, ["n1", "n2", "n3"], ["A"], { ...plan, neighbor }).nodes;
  const [withFeet, without] = [{ foot: "plain" }, { arches: "never" }];
  assert.deepEqual(nodesOf(without, withFeet), nodesOf(withFeet, without));
});

test("replies that are lost at one node share a cross", async () => {
  const screen = await showRun(900, [configure("coordinator"), [0, write("apple", { via: "n1" })], [2.5, crash("n1")]]);
  assert.equal(screen.all("#stage .trail.broken").length, 4);
  assert.equal(screen.all("#stage .trails .lost").length, 1);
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
  const screen = await showRun(30, [configure("coordinator"), [1, read]]);
  screen.seek(2.5);
  screen.shows("#stage g[data-client=B]", "waits");
  assert.deepEqual(screen.texts("#stage g[data-client=B] .blank"), []);
});

test("while a write's replicas are replaced, its foot counts for the quorum that is still missing", async () => {
  const screen = await showRun(10, [
    configure("coordinator", { n: 1, w: 1, r: 1 }),
    [0, write("apple")],
    // That's the only old replica. The new ones answer first.
    [5, { type: "slow", node: "n2", factor: 9 }],
    [5, { type: "configure", n: 3, w: 1 }],
    [5, write("plum", { via: "n3" })],
  ]);
  assert.match(screen.all("#stage .foot")[0].textContent, /0 of 1/);
});
