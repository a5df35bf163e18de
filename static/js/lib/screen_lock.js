/** Keep the screen on. Browsers only grant that to secure pages, and some never do. The screen then sleeps as usual. */
export class ScreenLock {
  constructor() {
    this.isWanted = false;
    /** @type {Promise<WakeLockSentinel | null> | undefined} */
    this.lock = undefined;
    // A lock ends when its page is hidden.
    document.addEventListener("visibilitychange", () => this.renew());
  }

  /** @param {boolean} on */
  keepOn(on) {
    if (on === this.isWanted) return;
    this.isWanted = on;
    this.renew();
  }

  renew() {
    void this.lock?.then((lock) => lock?.release());
    const isNeeded = this.isWanted && !document.hidden;
    this.lock = isNeeded ? navigator.wakeLock?.request("screen").catch(() => null) : undefined;
  }
}
