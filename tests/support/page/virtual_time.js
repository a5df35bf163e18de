/**
 * Virtual time passes only when a test says so. However slow the machine is, the same things happen.
 *
 * Tests in Node import this, and those in a real browser send it to the page (tests/support/browser/learner.py).
 */

/**
 * Pause the room, and go to just after the last event in the next milliseconds.
 * @param {any} app @param {number} ms
 */
export async function pass({ connection, playhead, run }, ms) {
  // A workload has too many events for single steps.
  const isWorkload = ms > 10 && run.timeline.at("workload", "workload", Infinity) !== null;
  /** @type {any} the room's latest frame */
  let latest = null;
  const onFrame = (/** @type {any} */ frame) => (latest = frame);
  const wait = (wall_ms = 5) => new Promise((done) => setTimeout(done, wall_ms));
  /** Send a command, and wait until everything that's due has happened. @param {string} type @param {object} [more] */
  const send = async (type, more) => {
    // A lesson may have stopped or continued time, too.
    const { seq } = await connection.call(
      "command",
      { command: { type, ...more } },
      new Set(["already_running", "already_paused"]),
    );
    while (seq && (!(latest?.seq >= seq) || latest.quiet_until_us === latest.now_us)) await wait();
  };
  /** Let a few microseconds pass, so that the next command comes after the last event. */
  const tick = async () => {
    const from_us = latest.now_us;
    const pauseAfter = async (/** @type {number} */ wall_ms) => {
      if (wall_ms) await wait(wall_ms);
      await send("pause");
    };
    // At the slowest speeds, a microsecond takes longer than a fast machine needs for both commands.
    for (let wall_ms = 0; latest.now_us === from_us; wall_ms++) await Promise.all([send("run"), pauseAfter(wall_ms)]);
  };

  connection.socket.on("frame", onFrame);
  if (playhead.pace.running) await send("pause");
  while (!latest) await Promise.all([send("run"), send("pause")]);
  const until_us = latest.now_us + 1000 * ms;
  if (isWorkload) {
    const { speed } = playhead.pace;
    await send("set_speed", { speed: 0.2 });
    await send("run");
    while (latest.now_us < until_us && latest.pace.running) await wait();
    await send("pause");
    await send("set_speed", { speed });
  }
  while (latest.quiet_until_us !== null && latest.quiet_until_us <= until_us) await send("step");
  await tick();
  connection.socket.off("frame", onFrame);
}
