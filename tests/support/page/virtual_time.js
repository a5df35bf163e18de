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
  let now = null;
  const hear = (/** @type {any} */ frame) => (now = frame);
  const pause = () => new Promise((done) => setTimeout(done, 5));
  /** Send a command, and wait until everything that's due has happened. @param {string} type @param {object} [more] */
  const send = async (type, more) => {
    // A lesson may have stopped or continued time, too.
    const { seq } = await connection.call(
      "command",
      { command: { type, ...more } },
      new Set(["already_running", "already_paused"]),
    );
    while (seq && (!(now?.seq >= seq) || now.quiet_until_us === now.now_us)) await pause();
  };
  /** Let a few microseconds pass, so that the next command comes after the last event. */
  const tick = async () => {
    const from_us = now.now_us;
    while (now.now_us === from_us) await Promise.all([send("run"), send("pause")]);
  };

  connection.socket.on("frame", hear);
  if (playhead.pace.running) await send("pause");
  while (!now) await Promise.all([send("run"), send("pause")]);
  const until_us = now.now_us + 1000 * ms;
  if (isWorkload) {
    const { speed } = playhead.pace;
    await send("set_speed", { speed: 0.2 });
    await send("run");
    while (now.now_us < until_us && now.pace.running) await pause();
    await send("pause");
    await send("set_speed", { speed });
  }
  while (now.quiet_until_us !== null && now.quiet_until_us <= until_us) await send("step");
  await tick();
  connection.socket.off("frame", hear);
}
