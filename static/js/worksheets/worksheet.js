/**
 * Problems to work by hand: in a lesson, a chapter's check, or a live class. The engine judges each tap, and says what
 * to draw. This sends the taps, and has three elements for its page to place: `figure`, `text`, and `buttons`.
 *
 * @import { WorksheetView } from "../wire.js"
 * @typedef {(taps: string) => Promise<WorksheetView | { error: object | null }>} Judge error null: no answer came
 * @typedef {"example" | "by_hand" | "picture"} Mode example: a button makes the taps; picture: it takes none
 */
import { createElement } from "../lib/dom.js";
import { fetchAnswer } from "../lib/http.js";
import { readJson, writeStored } from "../lib/storage.js";
import { loadStyles } from "../lib/styles.js";

/** The tab stores the taps in an unsolved worksheet, so that a reload loses nothing. */
const KEY = "quorumscope.attempt.worksheet";

/**
 * Return the judge of a worksheet whose answers aren't secret.
 * @param {string} name @param {number} [seed] @param {boolean} [isCheck] @returns {Judge}
 */
export function judgeOf(name, seed = 0, isCheck = false) {
  return (taps) => fetchAnswer(`worksheet?name=${name}&seed=${seed}&is_check=${isCheck}&taps=${taps}`, {});
}

export class Worksheet {
  /** @type {WorksheetView | null} */
  view = null;
  /** Whether the last request got no answer. */
  isUnanswered = false;
  /** Whether the learner can have the next right tap made. */
  offersHelp = false;
  /** Whether the tab stores its taps. */
  isResumable = false;
  /** The position on the teacher's page that it has taken last. */
  followed = "";
  /** Taps are judged in their order. @type {Promise<unknown>} */
  queue = Promise.resolve();
  /** @type {typeof import("./drawing.js") | null} */
  drawing = null;

  /**
   * @param {string} id tells it from the one that was on the teacher's screen before
   * @param {Judge} judge @param {Mode} mode @param {() => void} [onChange]
   */
  constructor(id, judge, mode, onChange = () => {}) {
    this.id = id;
    this.judge = judge;
    this.mode = mode;
    this.onChange = onChange;
    this.figure = createElement("figure", "worksheet");
    this.box = this.figure.appendChild(createElement("div", "worksheet-box"));
    this.text = createElement("div", "worksheet-text");
    this.buttons = createElement("span", "worksheet-buttons");
  }

  get isSolved() {
    return this.view?.state === "solved";
  }

  /** Show the worksheet after some taps. @param {string} [taps] @param {WorksheetView} [view] if it's known already */
  open(taps = "", view = undefined) {
    return this.enqueue(() => this.request(taps, view));
  }

  /** Open it where this tab has left it, or else after these taps. @param {string} [taps] */
  async resume(taps) {
    const stored = readJson(KEY, true);
    this.isResumable = this.mode !== "picture";
    await this.open(stored?.id === this.id && stored.mode === this.mode ? stored.taps : taps);
    // The worksheet may have changed since.
    if (!this.view) await this.open(taps);
  }

  store() {
    const { id, mode, view, isSolved } = this;
    if (this.isResumable) writeStored(KEY, isSolved ? null : JSON.stringify({ id, mode, taps: view?.taps }), true);
  }

  /** @param {string} tap a target, and maybe a dash and a position */
  tap(tap) {
    // The learner has aimed at this problem's picture, and not at the next one's.
    const place = this.view?.place;
    return this.enqueue(() => this.view?.place === place && this.request(this.with(tap)));
  }

  showNextTap() {
    return this.enqueue(() => this.view?.next_tap && this.request(this.with(this.view.next_tap)));
  }

  /** Take the `data-position` of another page's worksheet, if it's the same one. @param {string} position */
  follow(position) {
    const [id, taps = ""] = position.split(" ");
    if (id !== this.id || position === this.followed) return;
    this.followed = position;
    void this.open(taps);
  }

  /** @param {string} tap */
  with(tap) {
    return this.view?.taps ? `${this.view.taps}.${tap}` : tap;
  }

  /** @param {() => unknown} work */
  enqueue(work) {
    this.queue = this.queue.then(work);
    return this.queue;
  }

  /** @param {string} taps @param {WorksheetView} [known] */
  async request(taps, known) {
    this.figure.ariaBusy = "true";
    const loading = import("./drawing.js").catch(() => null);
    const [answer, drawing] = await Promise.all([known ?? this.judge(taps), loading, loadStyles("worksheets")]);
    this.figure.ariaBusy = "false";
    this.drawing ??= drawing;
    const { view } = this;
    const [target = ""] = taps.split(".").at(-1)?.split("-") ?? [];
    // A fast second tap may come after the one that has ended the problem.
    const isLate = view !== null && view.state !== "open" && target !== "next";
    this.isUnanswered = "error" in answer && !(answer.error && isLate);
    if (!("error" in answer)) {
      this.view = answer;
      this.box.dataset.position = `${this.id} ${taps}`;
      this.store();
    }
    const hadFocus = [this.figure, this.buttons].some((part) => part.contains(document.activeElement));
    this.draw();
    this.onChange();
    this.drawing?.guide(this, view, hadFocus);
  }

  draw() {
    this.drawing?.draw(this);
  }
}
