/**
 * Draw a frame every `every_ms`, but only a tenth as often while nothing moves except the clock. Most pages in a test
 * are only waiting. Tests with a real browser use this function, too.
 * @param {any} window
 * @param {number} every_ms
 * @param {(draw: FrameRequestCallback) => unknown} next draws a frame
 */
export function drawLessOften(window, every_ms, next) {
  /** @type {FrameRequestCallback[]} */
  const waiting = [];
  const isIdle = () => {
    const { playhead, changed_ms } = window.quorumscope ?? {};
    // A second request means that a test or a part is waiting for the frame, too.
    return (
      waiting.length === 1 &&
      playhead?.isLive &&
      (playhead.isResting || playhead.limit_us === Infinity) &&
      playhead.wall_ms() - changed_ms > 200
    );
  };
  const poll = (/** @type {number} */ skips) => {
    if (skips > 0 && isIdle()) window.setTimeout(() => poll(skips - 1), every_ms);
    else for (const draw of waiting.splice(0)) next(draw);
  };
  window.requestAnimationFrame = (/** @type {FrameRequestCallback} */ draw) => {
    if (waiting.push(draw) === 1) window.setTimeout(() => poll(9), every_ms);
  };
}
