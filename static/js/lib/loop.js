/** The loop that draws every animation. It only asks the browser for frames while something moves. */
export class Loop {
  /** @param {(now_ms: number) => void} drawFrame calls `request` if it needs another frame */
  constructor(drawFrame) {
    this.drawFrame = drawFrame;
    /** Whether a frame is coming. */
    this.isRequested = false;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    this.timer = undefined;
  }

  /** Draw the next frame, once, however often this is called. */
  request() {
    if (this.isRequested) return;
    this.isRequested = true;
    requestAnimationFrame((now_ms) => {
      this.isRequested = false;
      this.drawFrame(now_ms);
    });
  }

  /** Draw a frame later, unless such a request is waiting already. @param {number} wait_ms */
  requestIn(wait_ms) {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.request();
    }, wait_ms);
  }
}
