/** Consistency levels on the stage. ../rooms/datacenters.test.js has their controls. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { START, write } from "../../support/page/datacenters.js";
import { showRun } from "../../support/page/screen.js";

test("at ANY, a hint is enough, and no quorum is drawn", async () => {
  const commands = [
    [40, { type: "crash", node: "n9" }],
    [41, write("fig", { level: "ANY" })],
  ];
  const screen = await showRun(44, commands, START);
  screen.shows("#caption", "No replica acknowledged it, but ANY is OK without one.");
  screen.shows("#caption", "keeps it as a hint for n9.");
  assert.equal(screen.all(".area").length, 0);
});

const apart = (...group) => ({
  type: "partition",
  groups: [group, [..."AB", ...Array.from({ length: 9 }, (_, i) => `n${i + 1}`)].filter((id) => !group.includes(id))],
});
const crash = (node) => ({ type: "crash", node });

test("the table says which levels Ada can write at, and the engine agrees", async () => {
  const levels = ["LOCAL_QUORUM", "QUORUM", "EACH_QUORUM", "ALL"];
  for (const [faults, working] of [
    [[crash("n9")], 3],
    [[apart("n7", "n8", "n9", "B")], 2],
    [[apart("n1", "n2", "n3", "A")], 1],
  ]) {
    const writes = levels.map((level, i) => [50 + 30 * i, write("fig", { level })]);
    const screen = await showRun(200, [...faults.map((fault) => [40, fault]), ...writes], START);
    screen.resize(940, 540);
    assert.equal(screen.timeline.invoked.length, 8);
    const expected = levels.map((_, i) => i < working);
    const outcomes = screen.timeline.all("operation", Infinity).map(([, { outcome }]) => outcome === "ok");
    const marks = screen.all(".level").map((row) => row.querySelector(".pill.ok") !== null);
    assert.deepEqual([marks, [...outcomes.slice(4)]], [expected, expected]);
  }
});
