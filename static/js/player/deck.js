/**
 * The reveal.js slides around a player, as Quarto and nbconvert make them. A run's steps behave like fragments: the
 * keys only reach the slides once no run on the current one has a step left.
 *
 * @typedef {"forward" | "back"} Direction
 * @typedef {{ key: string, keyCode: number, shiftKey: boolean }} Key
 */

/** `<quorum-scope>` gives its frame this name on a slide. */
export const FRAME_ON_SLIDE = "quorumscope-slide";

/** @type {Record<string, Direction | undefined>} */
export const DIRECTIONS = { PageDown: "forward", ArrowRight: "forward", PageUp: "back", ArrowLeft: "back" };
/** @type {typeof DIRECTIONS} */
const SLIDE_DIRECTIONS = { ...DIRECTIONS, " ": "forward", ArrowDown: "forward", ArrowUp: "back" };

const NOT_PRESENTED =
  "section.past, section.future, .fragment:not(.visible), .reveal:is(.overview, .paused, .embedded:not(.focused))";

/** @param {Element} element */
export const isOnSlide = (element) => element.closest(".reveal .slides") !== null;

/** @param {Key} key @returns {Direction | undefined} */
export function directionOnSlide({ key, shiftKey }) {
  if (!shiftKey) return SLIDE_DIRECTIONS[key];
  return key === " " ? "back" : undefined;
}

/** Slides wait for a run that's loading. It may never arrive, so they give up this long after the first press. */
const LOADING_MAX_MS = 5000;

export class Loading {
  isOverdue = false;

  /** Return whether to ignore a press that would skip the run. */
  holdsPress() {
    setTimeout(() => (this.isOverdue = true), LOADING_MAX_MS);
    return !this.isOverdue;
  }
}

export class Deck {
  /**
   * @param {HTMLElement} frame the player's, or the element around it
   * @param {(direction: Direction) => void} step
   */
  constructor(frame, step) {
    this.frame = frame;
    this.offer(["forward"]);
    /** null: the player has answered. @type {Loading | null} */
    this.loading = new Loading();
    const takeKey = (/** @type {KeyboardEvent} */ event) => {
      const direction = directionOnSlide(event);
      const isTyping = /** @type {Element} */ (event.target).closest?.("input, textarea, select, [contenteditable]");
      if (!direction || isTyping || event.altKey || event.ctrlKey || event.metaKey || !this.isNext(direction)) return;
      if (this.loading && !this.loading.holdsPress()) return this.offer([]);
      event.preventDefault();
      event.stopImmediatePropagation();
      step(direction);
    };
    frame.ownerDocument.addEventListener("keydown", takeKey, { capture: true });
  }

  /** Say where the run has steps left. Other players on the slide see that, too. @param {Direction[]} directions */
  offer(directions) {
    this.loading = null;
    this.frame.dataset.quorumSteps = directions.join(" ");
  }

  /** @param {Direction} direction */
  isNext(direction) {
    const frames = this.frame.ownerDocument.querySelectorAll(`.present [data-quorum-steps~=${direction}]`);
    const shown = [...frames].filter((frame) => !frame.closest(NOT_PRESENTED) && frame.clientHeight > 0);
    return shown.at(direction === "forward" ? 0 : -1) === this.frame;
  }

  /** Press a key as if the slides had the focus. @param {Key} key */
  press({ key, keyCode, shiftKey }) {
    const { frame } = this;
    const event = new KeyboardEvent("keydown", { key, keyCode, shiftKey, bubbles: true, cancelable: true });
    frame.ownerDocument.body.dispatchEvent(event);
    if (frame.closest(NOT_PRESENTED)) frame.ownerDocument.defaultView?.focus();
  }
}
