/** A run's live frames, and the history that's loaded behind them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { useEngine } from "../../../static/js/lib/http.js";
import { history, Run } from "../../../static/js/model/history.js";
import { talliesOf } from "../../../static/js/model/statistics.js";
import { useDocument } from "../../support/page/runs.js";

useDocument();

const status = (at_us, text) => ({ at_us, kind: "node", id: "n1", fields: { status: text } });
const frame = (now_us, changes, more) => ({ room: "room", seq: 3, now_us, changes, comparison: null, ...more });
const keyframe = (now_us, changes, more) => frame(now_us, changes, { is_keyframe: true, ...more });
const PAST = [{ changes: [status(0, "up")] }, { changes: [status(50, "down")] }, { done: true }];
const refusal = (code) => Response.json({ error: { code, sentence: `Refused: ${code}` } }, { status: 400 });

/** Stream lines of JSON, in chunks that end in the middle of a line. */
function streamed(lines) {
  const chunks = lines
    .map((line) => `${JSON.stringify(line)}\n`)
    .join("")
    .match(/.{1,50}/gs);
  return new Response(ReadableStream.from(chunks.map((chunk) => Buffer.from(chunk))));
}

/** Give these answers to the next requests, and return the paths of those so far. Waiting takes no time. */
function answering(context, ...answers) {
  const paths = [];
  context.mock.method(globalThis, "setTimeout", (done, wait_ms) => {
    if (wait_ms) paths.push(`${wait_ms} ms`);
    setImmediate(done);
  });
  useEngine({
    async fetch(path) {
      paths.push(path);
      const answer = answers.shift() ?? refusal("busy");
      return Array.isArray(answer) ? streamed(answer) : answer;
    },
  });
  context.after(() => useEngine(null));
  return paths;
}

/** Return a run, and a promise of what it says when its history has ended. */
function newRun() {
  const { promise: loaded, resolve } = Promise.withResolvers();
  return { run: new Run(resolve), loaded };
}

const statusesIn = (timeline) =>
  timeline.versions("node", "n1").map(({ at_us, fields }) => `${at_us} ${fields.status}`);

test("frames that arrive while the history loads are added to it", async (context) => {
  const paths = answering(context, PAST);
  const { run, loaded } = newRun();
  run.receive(keyframe(100, [status(50, "down")]));
  run.receive(frame(120, [status(110, "up")], { seq: 4 }));
  assert.deepEqual([run.waiting, run.starts_us, statusesIn(run.timeline)], [true, 100, ["50 down", "110 up"]]);
  assert.equal(await loaded, "");
  assert.deepEqual([run.waiting, run.starts_us, statusesIn(run.timeline)], [false, 0, ["0 up", "50 down", "110 up"]]);
  assert.deepEqual([paths, run.seq, run.now_us], [["r/room/history?seq=3&until=100"], 4, 120]);
});

test("a run that has just begun, or has no room, has no history to load", (context) => {
  answering(context);
  const isWaiting = (now_us, more) => {
    const run = new Run(() => {});
    run.loadPast = () => {};
    run.receive(keyframe(now_us, [], more));
    return run.waiting;
  };
  const waits = [
    isWaiting(0, { seq: 0 }),
    isWaiting(5, { room: "" }),
    isWaiting(5, { seq: 0 }),
    isWaiting(0, { seq: 1 }),
  ];
  assert.deepEqual(waits, [false, false, true, true]);
});

test("a history is requested again with growing waits, unless it's over a limit", async (context) => {
  for (const [answers, expectedWaits, expectedStart_us, expectedRefusal] of [
    [[refusal("busy"), PAST.slice(0, 1), PAST], ["500 ms", "2000 ms"], 0, ""],
    [[], ["500 ms", "2000 ms", "8000 ms"], 100, ""],
    [[refusal("took_too_long")], [], 100, "Refused: took_too_long"],
    [[[{ error: { code: "too_much_memory", sentence: "Too much" } }]], [], 100, "Too much"],
  ]) {
    const paths = answering(context, ...answers);
    const { run, loaded } = newRun();
    run.receive(keyframe(100, []));
    assert.equal(await loaded, expectedRefusal);
    assert.deepEqual(
      [paths.filter((path) => path.endsWith("ms")), run.starts_us, run.waiting],
      [expectedWaits, expectedStart_us, false],
    );
  }
});

test("the history of an earlier keyframe is ignored", async (context) => {
  answering(context, PAST.slice(-1), PAST);
  const { run, loaded } = newRun();
  run.receive(keyframe(10, []));
  run.receive(keyframe(100, []));
  await loaded;
  assert.deepEqual(statusesIn(run.timeline), ["0 up", "50 down"]);
});

test("a comparison cluster comes and goes with the frames, and with the lines of a history", async (context) => {
  const run = new Run(() => {});
  run.receive(keyframe(10, [], { room: "", comparison: [status(0, "up")] }));
  run.receive(frame(20, [], { comparison: [status(15, "down")] }));
  assert.deepEqual([run.comparison.from_us, statusesIn(run.comparison)], [10, ["0 up", "15 down"]]);
  run.receive(frame(30, []));
  assert.equal(run.comparison, null);
  run.receive(frame(40, [], { comparison: [status(0, "frozen")] }));
  assert.deepEqual(statusesIn(run.comparison), ["0 frozen"]);

  const compared = (...comparison) => ({ changes: [], comparison });
  answering(context, [
    compared(status(0, "frozen")),
    PAST[0],
    compared(status(0, "up")),
    compared(status(5, "down")),
    PAST[2],
  ]);
  const { comparison, ending } = await history("path");
  assert.deepEqual([statusesIn(comparison), ending], [["0 up", "5 down"], { done: true }]);
});

test("a part that the timeline has dropped is loaded again, or counts as deleted", async (context) => {
  const paths = answering(context, PAST, PAST);
  const { run, loaded } = newRun();
  run.receive(keyframe(100, []));
  await loaded;
  run.receive(frame(1000, [status(1000, "up")]));
  run.timeline.forget(800);
  await Promise.all([run.reach(40), run.reach(50)]);
  assert.deepEqual([paths.slice(1), run.starts_us], [["r/room/history?until=140"], 0]);
  const isEarlier = (at_us) => run.at(at_us).timeline !== run.timeline;
  assert.deepEqual([-1, 0, 140, 141, 800].map(isEarlier), [false, true, true, false, false]);

  await run.reach(750);
  assert.deepEqual([paths.at(-1), run.starts_us], ["r/room/history?until=800", 800]);
});

test("a class's page only loads the history around a moment that it needs", async (context) => {
  const paths = answering(context, [{ changes: [status(50, "down")], snapshot_us: 700_000 }, { done: true }]);
  const run = new Run(() => {});
  run.receive(keyframe(9_000_000, [], { history: "none" }));
  assert.deepEqual([paths, run.waiting, run.starts_us], [[], false, 0]);
  await run.reach(1_000_000);
  assert.deepEqual(paths, ["r/room/history?after=700000&until=1300000"]);
  assert.deepEqual([run.at(1_000_000).from_us, statusesIn(run.at(1_000_000).timeline)], [700_000, ["50 down"]]);
});

test("a long run keeps all that its strip can open, and no more than a limit", () => {
  const run = new Run(() => {});
  const part = (at_us, kind, id, fields) => ({ at_us, kind, id, fields });
  const begin = [part(0, "traffic", "traffic", { beat_us: 10 }), part(0, "mark", "op1", { from_us: 5000 })];
  run.receive(keyframe(0, begin, { room: "" }));
  let now_us = 0;
  const add = (count) => {
    for (const until_us = now_us + count; now_us < until_us; now_us += 1000) {
      const operation = { invoked_us: now_us, responded_us: now_us, outcome: "ok", type: "read" };
      const changes = Array.from({ length: 999 }, (_, i) => status(now_us + i, "up"));
      run.receive(frame(now_us, [part(now_us, "operation", `op${now_us}`, operation), ...changes]));
      talliesOf(run.timeline);
    }
  };
  add(160_000);
  assert.equal(run.timeline.from_us, 5000 - 20);
  add(140_000);
  assert.ok(run.timeline.size < 260_000);
  run.receive(frame(now_us, [part(now_us, "mark", "op1", null)]));
  add(30_000);
  assert.ok(run.timeline.size <= 60_000);

  const tallies = talliesOf(run.timeline);
  assert.deepEqual([tallies.originOf(now_us).at_us, tallies.by(now_us).ok], [0, 330]);
  assert.ok(Math.max(tallies.endings.length, tallies.ended.size) <= 60);
  run.receive(frame(now_us, [status(now_us, "up")], { is_summary: true }));
  talliesOf(run.timeline);
  add(3000);
  assert.deepEqual([tallies.originOf(now_us).at_us, tallies.by(now_us).ok], [330_000, 3]);
});
