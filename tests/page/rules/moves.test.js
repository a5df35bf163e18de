/** What a move is called, when two are the same, and when it's a move's turn. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { changesOf, isInEffect, isRepeatable, labelOf, matches } from "../../../static/js/lessons/moves.js";
import { Turns } from "../../../static/js/lessons/turns.js";
import { settle } from "../../support/page/fake_browser.js";
import { crash, READ, timelineOf, WRITE } from "../../support/page/steps.js";

const configure = (settings) => ({ type: "configure", ...settings });
const link = (source, target, fields) => ({ type: "link", source, target, ...fields });
const lose = (source, target, loss = 1) => link(source, target, { loss });

test("a move's label says what it does", () => {
  for (const [label, ...move] of [
    [""],
    ["Crash n1 and n2", crash("n1"), crash("n2")],
    ["Crash n1 + Restart n2", crash("n1"), { type: "restart", node: "n2" }],
    ["Crash and wipe n1", { ...crash("n1"), disk: "lost" }],
    ["Read as Ada + Read as Ben", READ, { ...READ, client: "B" }],
    ["Read y as Ada through n2", { ...READ, key: "y", via: "n2" }],
    ["Read one random node as Ada", { ...READ, read_from: "one" }],
    ["Read y from one random node as Ada", { ...READ, key: "y", read_from: "one" }],
    ["Gossip", { type: "gossip" }],
    ["Start gossip at n1", { type: "gossip", node: "n1" }],
    ["Start the workload", { type: "workload", rate: 5 }],
    ["Stop the workload", { type: "workload", rate: 0 }],
    ["Set Ada’s clock 0 ms ahead", { type: "skew", actor: "A", skew_us: 0 }],
    ["Set Ada’s clock 5 ms behind", { type: "skew", actor: "A", skew_us: -5000 }],
    ["Change the link from n1 to Ada", link("n1", "A")],
    ["Cut the link from Ada to n1", link("A", "n1", { cut: true })],
    ["Lose messages from n1 to n2 and n3", lose("n1", "n2"), lose("n1", "n3")],
    ["Lose messages from n1 to n2 + Lose messages from n2 to n3", lose("n1", "n2"), lose("n2", "n3")],
    ["Lose messages from n1 to n2 + Lose 30% of messages from n1 to n3", lose("n1", "n2"), lose("n1", "n3", 0.3)],
    ["Set n to 3 + Set w and r to 2", configure({ n: 3, w: 2, r: 2 })],
    ["Turn on Fast path + Turn off Cache", configure({ fast_path: true, cache: false })],
    ["Set Lease (ms) to 5 + Set Order to “by age”", configure({ lease_us: 5000, order: "by_age" })],
  ])
    assert.equal(labelOf(move), label);
});

test("commands match if they only differ in fields that have their defaults", () => {
  for (const [command, other, isSame] of [
    [crash("n1"), crash("n2"), false],
    [crash("n1"), { ...crash("n1"), disk: "kept" }, true],
    [crash("n1"), { ...crash("n1"), disk: "lost" }, false],
    [link("n1", "n2"), link("n1", "n2", { cut: false, loss: 0, duplicate: 0, reorder: 0 }), true],
    [{ type: "workload" }, { type: "workload", read_share: 0.5, keys: 1 }, true],
    [{ type: "partition", groups: [["n1"]] }, { type: "partition", groups: [["n1"]] }, true],
  ])
    assert.deepEqual([matches(command, other), matches(other, command)], [isSame, isSame], JSON.stringify(other));
});

test("settings may be changed one by one, but no others with them", () => {
  assert.equal(matches(configure({ w: 2 }), configure({ w: 2, r: 2 })), true);
  assert.equal(matches(configure({ w: 2, r: 2 }), configure({ w: 2 })), false);
});

test("a fault is in effect while its node has that status", () => {
  const timeline = timelineOf(...["up", "down", "frozen"].map((status, at_us) => ["node", "n1", { status }, at_us]));
  const inEffect = (node, at_us) =>
    ["crash", "restart", "freeze", "thaw", "wipe"].filter((type) => isInEffect({ type, node }, timeline, at_us));
  assert.deepEqual(inEffect("n1", 0), ["restart", "thaw"]);
  assert.deepEqual(inEffect("n1", 1), ["crash"]);
  assert.deepEqual(inEffect("n1"), ["freeze"]);
  assert.deepEqual(inEffect("n9"), []);
});

test("a workload is in effect at its rate", () => {
  const timeline = timelineOf(["workload", "workload", { rate: 5 }, 10]);
  const rates = (at_us) => [0, 5, 9].filter((rate) => isInEffect({ type: "workload", rate }, timeline, at_us));
  assert.deepEqual([rates(0), rates(10)], [[0], [5]]);
});

test("only the settings that change are part of a move, unless none does", () => {
  const timeline = timelineOf(["cluster", "cluster", { w: 1, r: 1 }]);
  assert.equal(isInEffect(configure({ w: 2, r: 1 }), timeline), false);
  assert.deepEqual(changesOf(configure({ w: 2, r: 1 }), timeline), configure({ w: 2 }));
  assert.deepEqual(changesOf(configure({ w: 1, r: 1 }), timeline), configure({ w: 1, r: 1 }));
  assert.equal(changesOf(READ, timeline), READ);
});

test("operations and gossip can be repeated", () => {
  assert.deepEqual([READ, { type: "gossip" }, crash("n1")].map(isRepeatable), [true, true, false]);
});

// Turns

const IN_FLIGHT = ["message", "m1", { fate: "in_flight" }];

/** `take` makes a move, and `sent` has those that went to the server. */
function newTurns(...changes) {
  const run = { room: "one", seq: 0, timeline: timelineOf(...changes) };
  const playhead = { pace: { running: true, speed: 0.5 }, limit_us: Infinity, present: () => 1e6, isResting: true };
  const calls = [];
  const turns = new Turns({ run, playhead, wake: () => calls.push("wake") }, () => calls.push("draw"));
  const sent = [];
  const take = (command, answer = null) =>
    turns.take([command], async () => {
      sent.push(command);
      return answer;
    });
  return { turns, run, playhead, take, sent, calls };
}

test("a move waits until the one before it is answered, and has reached the page", async () => {
  const { turns, run, take, sent, calls } = newTurns();
  const first = take(WRITE, { seq: 1 });
  void take(READ);
  assert.deepEqual(await first, { seq: 1 });
  assert.deepEqual([sent, turns.queued, calls], [[WRITE], [READ], ["draw", "draw", "wake", "draw"]]);
  run.seq = 1;
  turns.move();
  assert.deepEqual([sent, turns.queued], [[WRITE, READ], []]);
});

test("no move waits for one that was lost, or made in another room", async () => {
  const { turns, run, take, sent } = newTurns();
  void take(WRITE);
  void take(READ, { seq: 9 });
  await settle();
  assert.deepEqual([sent, turns.isSettled], [[WRITE, READ], false]);
  run.room = "two";
  assert.equal(turns.isSettled, true);
});

test("messages in flight only hold up a move while time runs, and without a workload", () => {
  const { turns, playhead } = newTurns(IN_FLIGHT, ["message", "m2", { fate: "held" }]);
  assert.deepEqual([turns.isSettled, turns.isOver], [false, false]);
  playhead.pace.running = false;
  assert.deepEqual([turns.isSettled, turns.isOver], [true, true]);
  playhead.isResting = false;
  assert.equal(turns.isOver, false);
  assert.equal(newTurns(IN_FLIGHT, ["workload", "workload", {}]).turns.isSettled, true);
  assert.equal(newTurns(["message", "m2", { fate: "held" }]).turns.isSettled, true);
});

test("a pending operation is awaited if its next event is less than 30 real seconds away", () => {
  const isSettled = (outcome, limit_us) => {
    const { turns, playhead } = newTurns(["operation", "op1", { outcome: "ok" }], ["operation", "op2", { outcome }]);
    playhead.limit_us = limit_us;
    return turns.isSettled;
  };
  assert.deepEqual(
    [isSettled("pending", 15.9e6), isSettled("pending", 16e6), isSettled("ok", 2e6)],
    [false, true, true],
  );
});

test("waiting moves can be dropped, the last one first", async () => {
  const { turns, playhead, take, sent, calls } = newTurns(IN_FLIGHT);
  const first = take(WRITE);
  playhead.keepsPause = true;
  const second = take(READ);
  assert.equal(turns.hasMoveInPause, true);
  assert.equal(turns.dropLast(), true);
  assert.deepEqual([await second, turns.queued, turns.hasMoveInPause, calls.length], [null, [WRITE], false, 3]);
  turns.clear();
  assert.deepEqual([await first, turns.dropLast(), sent], [null, false, []]);
});
