const INPUT_EVENTS = ["pointerdown", "pointermove", "keydown", "wheel", "click", "focusin", "visibilitychange"];

const HIDDEN_MS = 60_000;
const UNTOUCHED_MS = 600_000;

/** When the user last did something, which includes hiding or showing the page. */
export class LastInput {
  /** @param {() => number} clock_ms */
  constructor(clock_ms) {
    this.clock_ms = clock_ms;
    this.at_ms = clock_ms();
    for (const type of INPUT_EVENTS)
      document.addEventListener(type, () => this.notice(), { capture: true, passive: true });
  }

  notice() {
    this.at_ms = this.clock_ms();
  }

  /** Whether the user has probably forgotten the page. */
  get isLongAgo() {
    return this.clock_ms() - this.at_ms >= (document.hidden ? HIDDEN_MS : UNTOUCHED_MS);
  }
}
