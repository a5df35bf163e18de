/** The moment on screen in a finished run, and around a pause. model.test.js has how it follows a server. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Playhead } from "../../../static/js/model/playhead.js";

/** At this speed, a millisecond of the wall clock is 10 µs of the run. */
const SPEED = 0.01;

/** Return a playhead that has a keyframe, and functions that let time pass and send it frames. */
function following(now_us, running) {
  let wall_ms = 1000;
  const playhead = new Playhead(() => wall_ms);
  const send = (at_us, pace, more) =>
    playhead.receive({ now_us: at_us, quiet_until_us: null, pace: { running: true, speed: SPEED, ...pace }, ...more });
  const after = (ms) => {
    wall_ms += ms;
    return playhead.now();
  };
  send(now_us, { running }, { is_keyframe: true });
  return { playhead, send, after };
}

test("it runs 45 ms behind the server, and corrects a small error gradually but a large one at once", () => {
  const { send, after } = following(10_000, true);
  assert.deepEqual([after(0), after(100)], [9550, 10_550]);
  send(12_000);
  assert.equal(after(0), 10_650);
  send(20_000);
  assert.equal(after(0), 19_550);
  send(20_100, { speed: 2 * SPEED });
  assert.deepEqual([after(0), after(100)], [19_550, 21_200]);
  // Only a keyframe may go back.
  send(20_500, { speed: 2 * SPEED }, { is_keyframe: true });
  assert.equal(after(0), 19_600);
});

test("a step glides at the room's speed, but for 400 ms at most", () => {
  const { send, after } = following(1000, false);
  send(2000, { running: false });
  assert.deepEqual([after(0), after(50), after(50), after(50)], [1000, 1500, 2000, 2000]);
  send(102_000, { running: false });
  assert.deepEqual([after(100), after(300)], [27_000, 102_000]);
  send(102_000);
  assert.equal(after(145), 103_000);
  // The server was late.
  send(102_500, { running: false });
  assert.equal(after(0), 102_500);
});

test("a room rests once the frame after its limit is overdue", () => {
  const { playhead, send, after } = following(0, true);
  send(0, {}, { quiet_until_us: 500 });
  assert.deepEqual([after(300), playhead.isResting, after(1), playhead.isResting], [500, false, 500, true]);
  send(500, { running: false });
  assert.equal(playhead.isResting, false);
});

test("a finished run stays in its range, starts over at its end, and is never live", () => {
  const { playhead, after } = following(0, false);
  playhead.range = { from_us: 1000, to_us: 5000 };
  let moves = 0;
  playhead.moved = () => (moves += 1);
  const seek = (at_us) => {
    playhead.seek(at_us);
    return playhead.now();
  };
  assert.deepEqual([0, 3000, 9000].map(seek), [1000, 3000, 5000]);
  playhead.play();
  assert.deepEqual([after(100), playhead.isMoving, moves], [2000, true, 4]);
  playhead.pauseHere();
  assert.equal(after(100), 2000);
  playhead.play(2 * SPEED);
  assert.deepEqual([after(100), playhead.speed], [4000, 2 * SPEED]);
  assert.deepEqual([after(100), playhead.isMoving, playhead.isLive], [5000, false, false]);
});

test("a pause that the user has asked for lasts until time really runs again", () => {
  const isPausedAfter = (isRunning, act) => {
    const { playhead, send } = following(1000, isRunning);
    playhead.seek(500);
    playhead.keepsPause = true;
    act(playhead, send);
    playhead.seek(500);
    return playhead.isPaused;
  };
  for (const act of [(playhead) => playhead.play(), (playhead) => playhead.goLive()])
    assert.deepEqual([isPausedAfter(false, act), isPausedAfter(true, act)], [true, false]);
  const run = (_, send) => send(1000);
  assert.deepEqual([isPausedAfter(false, run), isPausedAfter(true, run)], [false, true]);
  assert.equal(following(0, false).playhead.isPaused, false);
});
