/** The run that a page shows: its timeline, the scene at any moment, the playhead, quorums, and totals. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { typeOf } from "../../../static/js/model/operations.js";
import { Playhead } from "../../../static/js/model/playhead.js";
import { counted, requestOf } from "../../../static/js/model/quorums.js";
import { progress, sceneAt } from "../../../static/js/model/scene.js";
import { talliesOf } from "../../../static/js/model/statistics.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { changesOf, joinedAt, timelineOf } from "../../support/page/runs.js";

/** What's visible apart from past operations, which a snapshot doesn't have. */
function visible(timeline, at_us) {
  const { nodes, clients, records, partition, links, hints } = sceneAt(timeline, at_us, "x");
  const sorted = (states) => states.map((state) => JSON.stringify(state)).sort();
  return {
    nodes,
    clients: clients.map(({ id, state }) => [id, state]),
    partition,
    records: sorted(records),
    links: sorted(links),
    hints: sorted(hints),
  };
}

test("latecomers see what everyone else sees, and a partition stays visible until it heals", async () => {
  const changes = await changesOf("partition");
  const all = new Timeline();
  all.append(changes);
  const [cut_us, healed_us] = all.versions("partition", "partition").map(({ at_us }) => at_us);
  const groups = [
    ["A", "n1", "n2", "n3"],
    ["B", "n4", "n5"],
  ];
  for (const [at_us, expected] of [
    [cut_us - 1, []],
    [cut_us, groups],
    [healed_us - 1, groups],
    [healed_us, []],
  ]) {
    const { partition, links } = sceneAt(all, at_us, "x");
    assert.deepEqual(
      partition.map((group) => [...group].sort()),
      expected,
    );
    // Both directions between the 4 actors on one side and the 3 on the other.
    assert.equal(links.filter(({ cut }) => cut).length, expected.length ? 2 * 4 * 3 : 0);
  }
  const joined_us = (cut_us + healed_us) / 2;
  const late = joinedAt(changes, joined_us);
  for (const at_us of all.moments.filter((moment) => moment >= joined_us))
    assert.deepEqual(visible(late, at_us), visible(all, at_us));
});

test("the timeline knows what was in flight at any moment, and forgets only the past", async () => {
  const changes = await changesOf("partition");
  const timeline = new Timeline();
  timeline.append(changes);
  const moments = [...new Set(timeline.moments)];
  const inFlight = (at_us) => {
    const last = new Map();
    for (const { kind, id, fields, at_us: changed_us } of changes)
      if (kind === "message" && changed_us <= at_us) last.set(id, fields);
    return [...last].filter(([, state]) => state?.fate === "in_flight" || state?.fate === "held");
  };
  for (const at_us of moments) assert.deepEqual(timeline.inFlight(at_us), inFlight(at_us));
  // Steps visit every moment, in both directions.
  for (const [i, at_us] of moments.entries()) {
    assert.equal(timeline.momentAfter(at_us), moments[i + 1] ?? null);
    assert.equal(timeline.momentBefore(at_us), moments[i - 1] ?? null);
  }
  const middle_us = moments[moments.length >> 1];
  const whole = await timelineOf("partition");
  timeline.forget(middle_us);
  assert.ok(timeline.size < whole.size);
  for (const at_us of moments.filter((moment) => moment >= middle_us)) {
    assert.deepEqual(visible(timeline, at_us), visible(whole, at_us));
    assert.deepEqual(timeline.inFlight(at_us), whole.inFlight(at_us));
  }
});

test("answers add up to the state that the engine reports at the outcome, and a repeated one doesn't count", async () => {
  for (const scenario of ["partition", "coordinator-dies", "last-seat-with-paxos"]) {
    const timeline = new Timeline();
    let compared = 0;
    for (const change of await changesOf(scenario)) {
      const { kind, id, fields } = change;
      const earlier = timeline.at(kind, id, Infinity);
      if (fields?.code === "quorum_reached" && fields.have > 0 && earlier?.have === fields.have) {
        assert.deepEqual([earlier.answers, earlier.counted], [fields.answers, fields.counted]);
        compared += 1;
      }
      timeline.append(kind === "answer" ? [change, change] : [change]);
    }
    assert.ok(compared > 0, scenario);
  }
});

test("after a rest, the playhead shows the next change at once, but it never skips anything", () => {
  const change = (at_us, fate) => ({ at_us, kind: "message", id: "m1", fields: { sent_us: 0, due_us: 900, fate } });
  for (const [known, expected_us] of [
    [[change(0, "in_flight"), change(100, "delivered")], 1000],
    [[change(0, "in_flight")], 550],
    [[change(0, "in_flight"), change(900, "delivered")], 550],
  ]) {
    const [playhead, timeline] = [new Playhead(() => 0), new Timeline()];
    timeline.append(known);
    playhead.receive({ now_us: 1000, is_keyframe: true, quiet_until_us: null, pace: { running: true, speed: 0.01 } });
    playhead.hurryTo(1000, [timeline]);
    assert.equal(playhead.now(), expected_us);
  }
});

test("the playhead follows the server, but is never ahead of it", () => {
  let wall_ms = 1000;
  const playhead = new Playhead(() => wall_ms);
  const frame = (now_us, more = {}) =>
    playhead.receive({
      now_us,
      is_keyframe: false,
      quiet_until_us: null,
      pace: { running: true, speed: 0.01 },
      ...more,
    });
  frame(0, { is_keyframe: true });
  let last_us = playhead.now();
  for (let i = 1; i <= 50; i++) {
    wall_ms += 20;
    // Frames arrive with varying delays. 20 ms are 200 virtual µs.
    if (i % 5 === 0) frame(i * 200 - (i % 3) * 40);
    const now_us = playhead.now();
    assert.ok(now_us >= last_us && now_us <= i * 200, `${now_us} at ${i * 200}`);
    last_us = now_us;
  }
  assert.ok(last_us > 9000);
  // The server has confirmed only the time up to the next event.
  frame(10_000, { quiet_until_us: 10_300 });
  wall_ms += 5000;
  assert.equal(playhead.now(), 10_300);
  // A pause shows the room's exact time, and a step moves there smoothly.
  const paused = { pace: { running: false, speed: 0.01 } };
  frame(11_000, paused);
  wall_ms += 1;
  assert.ok(playhead.now() > 10_300 && playhead.now() < 11_000);
  wall_ms += 1000;
  assert.equal(playhead.now(), 11_000);
});

test("the past plays until it's live", () => {
  let wall_ms = 0;
  const playhead = new Playhead(() => wall_ms);
  playhead.receive({ now_us: 20_000, is_keyframe: true, quiet_until_us: null, pace: { running: false, speed: 0.01 } });
  playhead.seek(5000);
  wall_ms += 100;
  assert.deepEqual([playhead.now(), playhead.isLive, playhead.isMoving], [5000, false, false]);
  playhead.play();
  wall_ms += 100;
  assert.equal(playhead.now(), 6000);
  playhead.setSpeed(0.1);
  wall_ms += 50;
  assert.equal(playhead.now(), 11_000);
  playhead.play(0.1, { until_us: 12_000 });
  wall_ms += 50;
  assert.deepEqual([playhead.now(), playhead.isMoving], [12_000, false]);
  playhead.play();
  wall_ms += 1000;
  assert.deepEqual([playhead.now(), playhead.isLive], [20_000, true]);
});

test("totals and quorums agree with the operations", async () => {
  const timeline = await timelineOf("partition");
  for (const at_us of [5000, 15_000, timeline.until_us]) {
    const operations = timeline.operationsBy(at_us, 1000);
    const tally = talliesOf(timeline).by(at_us);
    for (const outcome of ["ok", "fail", "unknown"])
      assert.equal(tally[outcome], operations.filter(([, state]) => state.outcome === outcome).length);
    assert.equal(tally.messages, timeline.flights.filter(({ from_us }) => from_us <= at_us).length);
    for (const [id, state] of operations)
      assert.equal(
        counted(requestOf(timeline, id, state, at_us), typeOf(state.type).reply_kind).length >= state.needed,
        state.outcome === "ok",
      );
  }
});

test("the marked replicas are the engine's, also after nodes join or leave, or n changes", () => {
  const script = ["-m", "tests.support.page.member_changes"];
  const output = execFileSync(process.env.PYTHON ?? ".venv/bin/python", script, { maxBuffer: 2 ** 28 });
  let markedMoments = 0;
  for (const line of String(output).trim().split("\n")) {
    const { seed, changes, moments } = JSON.parse(line);
    const timeline = new Timeline();
    timeline.append(changes);
    for (const [at_us, placements] of moments) {
      const { nodes, operations } = sceneAt(timeline, at_us, "x");
      if (!operations.length) continue;
      if (nodes.some(({ replica }) => replica)) markedMoments += 1;
      // While data moves, there are old and new replicas.
      const outsiders = nodes.filter(({ id }) => !placements.flat().includes(id));
      for (const node of nodes) {
        const where = `seed ${seed}, ${at_us} µs: ${node.id}`;
        assert.equal(node.replica === false, outsiders.includes(node), where);
        assert.equal(node.replica === true, outsiders.length > 0 && placements[0].includes(node.id), where);
      }
    }
  }
  assert(markedMoments > 200);
});

test("a message that's due at the moment when it's sent has arrived", () => {
  const message = { fate: "in_flight", sent_us: 100, due_us: 100 };
  assert.equal(progress(message, 100, 100), 1);
  assert.equal(progress(message, 99, 99), 0);
});
