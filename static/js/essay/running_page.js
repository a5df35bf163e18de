/**
 * The figure with two clusters that run by themselves (tools/essay/running.py). It repeats the beats before the crash
 * until the reader crashes n1, and then plays the rest. Time only runs while the figure is on screen.
 *
 * @import { Part, View } from "../app.js"
 * @import { Clip } from "./clips.js"
 *
 * @typedef {object} RunningRecording
 * @property {object} header
 * @property {Clip["log"]} log
 * @property {number} begins_us
 * @property {number} crash_us
 * @property {number} ends_us
 * @property {number} beat_us
 * @property {Clip["changes"][]} clusters
 */
import { html, nothing } from "lit";
import { announce, spokenText } from "../lib/announcer.js";
import { readBoot } from "../lib/boot.js";
import { createElement } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { Timeline } from "../model/timeline.js";
import { Playback } from "../player/playback.js";
import { captionIn, drawCaption } from "../rooms/analysis/caption.js";
import { changeCompleter, packedLog } from "./clips.js";
import { addFigureCaption, captionFor } from "./figure.js";

const NODE = "n1";
/** Two clusters share a longer beat, which would keep a reader waiting. */
const BEAT_MS = 4000;

/** Start the figure. This script's texts must have loaded. @param {HTMLElement} root @param {RunningRecording} recording */
export function startRunningFigure(root, recording) {
  readBoot();
  new RunningFigure(root, recording);
}

/** @implements {Part} */
class RunningFigure {
  everyMs = 0;

  /** @param {HTMLElement} root @param {RunningRecording} recording */
  constructor(root, recording) {
    this.root = root;
    this.recording = recording;
    const [timeline, comparison] = recording.clusters.map((changes) => Timeline.of(changes.map(changeCompleter())));
    this.run = { timeline, comparison };
    this.hasCrashed = false;
    this.isVisible = false;
    this.caption = addFigureCaption(root);
    this.controls = createElement("div", "figure-controls");
    this.link = createElement("a", "figure-link", t("essay.continue"));
    root.append(this.controls, this.link);
    root.classList.add("live");

    const switchOf = (/** @type {string} */ node) => (node === NODE && !this.hasCrashed ? () => this.crash() : null);
    this.playback = new Playback(root, { handlers: { switchOf } });
    this.playback.app.add(this);
    this.restart();
    const watch = (/** @type {IntersectionObserverEntry[]} */ entries) => {
      this.isVisible = entries[entries.length - 1].isIntersecting;
      if (!this.isVisible) this.playback.stop();
      else if (!this.playback.playhead.keepsPause) this.play();
    };
    new IntersectionObserver(watch, { threshold: 0.4 }).observe(root);
  }

  restart() {
    this.hasCrashed = false;
    this.showPart(this.recording.begins_us, this.recording.crash_us - 1);
  }

  crash() {
    this.hasCrashed = true;
    // The node's switch is about to go.
    if (this.root.contains(document.activeElement)) this.focusButton();
    this.showPart(this.recording.crash_us, this.recording.ends_us);
  }

  /** @param {number} from_us @param {number} to_us */
  showPart(from_us, to_us) {
    const { header, log } = this.recording;
    this.playback.show(this.run, { from_us: 0, to_us }, from_us);
    if (this.isVisible) this.play();
    const logSoFar = log.filter(([at_us]) => at_us <= to_us);
    void packedLog(header, logSoFar, to_us).then((packed) => {
      if (to_us === this.playback.app.range.to_us) this.link.href = urlOf(`run?start#${packed}`);
    });
  }

  /** Play the rest of this part. With reduced motion, go to its end. */
  play() {
    const { app, playhead } = this.playback;
    const beatsLeft = (app.range.to_us - playhead.now()) / this.recording.beat_us;
    const repeats = !this.hasCrashed && !app.reducedMotion.matches;
    this.playback.play({ within_ms: beatsLeft * BEAT_MS, onEnd: repeats ? () => this.repeat() : undefined });
  }

  /** The reader may also have got to the end on a strip, and paused there. */
  repeat() {
    if (!this.playback.playhead.keepsPause) this.restart();
  }

  togglePause() {
    const { playhead } = this.playback;
    if (!playhead.isMoving) return this.play();
    this.playback.stop();
    playhead.keepsPause = true;
  }

  /** @param {View} view */
  draw(view) {
    const { crash_us, ends_us } = this.recording;
    const isOver = view.at_us >= ends_us;
    const afterCrash = isOver ? "running.end" : "running.down";
    const say = view.at_us < crash_us ? "running.start" : afterCrash;
    const isAboutRequest = view.selection.thing?.kind === "operation";
    const side = view.selection.thing?.isOther ? 1 : 0;
    const before = spokenText(this.caption);
    drawCaption(this.caption, isAboutRequest ? captionIn({ ...view, side }) : captionFor(say));
    const text = spokenText(this.caption);
    if (before && text !== before) announce(text, this.caption);
    this.drawControls(view.isMoving, isOver);
  }

  /** One button crashes the node or starts over, so that it keeps the focus. @param {boolean} isMoving @param {boolean} isOver */
  drawControls(isMoving, isOver) {
    const { hasCrashed, root } = this;
    const hadFocus = root.contains(document.activeElement);
    const canPlay = !isOver && !this.playback.app.reducedMotion.matches;
    const pause = html`<button class="button small quiet figure-again" type="button"
      @click=${() => this.togglePause()}>${t(isMoving ? "time.pause" : "time.play")}</button>`;
    show(
      html`<div class="figure-buttons"><button class="button ${hasCrashed ? "" : "primary"}" type="button"
          @click=${() => (hasCrashed ? this.restart() : this.crash())}>${hasCrashed ? t("essay.again") : t("essay.running.crash")}</button></div>
        ${canPlay ? pause : nothing}`,
      this.controls,
    );
    if (hadFocus && !root.contains(document.activeElement)) this.focusButton();
  }

  focusButton() {
    this.controls.querySelector("button")?.focus({ preventScroll: true });
  }
}
