/**
 * Draw a frame only every `every_ms`. Tests with a real browser use this function, too.
 * @param {any} window
 * @param {number} every_ms
 * @param {(draw: FrameRequestCallback) => unknown} next draws a frame
 */
export function drawLessOften(window, every_ms, next) {
  /** @type {FrameRequestCallback[]} */
  const waiting = [];
  const drawAll = () => {
    for (const draw of waiting.splice(0)) next(draw);
  };
  window.requestAnimationFrame = (/** @type {FrameRequestCallback} */ draw) => {
    if (waiting.push(draw) === 1) window.setTimeout(drawAll, every_ms);
  };
}
