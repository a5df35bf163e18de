/**
 * The player's time, caption, and task.
 *
 * @import { Part, View } from "../app.js"
 * @import { Playback } from "../rooms/playback.js"
 * @import { RoomCommand } from "../wire.js"
 * @import { EmbeddedRun, TimedCommand } from "./embedded_run.js"
 */
import { byId, hasModifier, setText, toast } from "../lib/dom.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { captionIn, drawCaption, SpokenCaption } from "../rooms/analysis/caption.js";
import { TimeControl, Travel } from "../rooms/time/time.js";
import { notifyHost, onWatched } from "./host.js";

/** @implements {Part} */
export class Player {
  everyMs = 0;

  /**
   * @param {Playback} playback
   * @param {EmbeddedRun} embedded
   * @param {(moves: TimedCommand[]) => Promise<EmbeddedRun>} replay
   */
  constructor(playback, embedded, replay) {
    const { app } = playback;
    this.playback = playback;
    this.app = app;
    this.original = embedded;
    this.embedded = embedded;
    this.replay = replay;
    this.options = embedded.options;
    this.controls = new Set(this.options.controls.split(/\s+/).filter(Boolean));
    this.from_us = embedded.from_us;
    this.travel = new Travel(app);
    this.time = new TimeControl(app, this.travel);
    app.add(this.time);
    this.caption = byId("caption", HTMLElement);
    this.spoken = new SpokenCaption(this.caption);
    this.open = byId("open", HTMLAnchorElement);
    this.task = byId("task", HTMLElement);
    this.time.track.hidden = !this.controls.has("time");
    app.element("now").hidden = !this.controls.has("time");
    this.open.hidden = !this.controls.has("open");
    this.task.hidden = !this.options.task;
    setText(byId("task-text", HTMLElement), this.options.task);
    const again = byId("again", HTMLButtonElement);
    again.disabled = false;
    again.addEventListener("click", () => void this.enqueue(() => this.restart()));
    document.addEventListener("keydown", (event) => this.key(event));
    /** Each change to the run waits for the one before it. @type {Promise<unknown>} */
    this.queue = Promise.resolve();
    this.wasMoving = false;
    this.isWatched = false;
    /** Whether to play from the next frame that someone watches, however late it's drawn. */
    this.resumes = !app.reducedMotion.matches && !this.options.paused;
    this.show(embedded, this.from_us);
    onWatched((isWatched) => {
      this.isWatched = isWatched;
      if (!isWatched && app.playhead.isMoving) {
        this.resumes = true;
        app.playhead.pauseHere();
      }
      app.wake();
    });
  }

  get to_us() {
    return this.embedded.to_us;
  }

  /**
   * Switch to a run, paused at a moment.
   *  @param {EmbeddedRun} embedded  @param {number} at_us
   */
  show(embedded, at_us) {
    this.embedded = embedded;
    this.playback.show(embedded, { from_us: this.from_us, to_us: this.to_us }, at_us);
    this.time.play.toggleAttribute("disabled", this.from_us === this.to_us);
    this.open.href = urlOf(embedded.copy);
  }

  /** @param {() => unknown} change */
  enqueue(change) {
    this.queue = this.queue.then(change);
    return this.queue;
  }

  restart() {
    this.show(this.original, this.from_us);
    if (!this.options.paused) this.app.playhead.play();
  }

  /**
   * Run a command at the moment on screen, in place of the reader's later ones, and play on unless they've paused.
   * @param {RoomCommand} command
   * @returns {Promise<unknown>} an answer like a room's; null: it failed, and the reader has seen why
   */
  act(command) {
    const { playhead } = this.app;
    return this.enqueue(async () => {
      const { isMoving } = playhead;
      playhead.pauseHere();
      // After everything on screen: operations at the same microsecond would count as concurrent.
      const at_us = Math.floor(playhead.now()) + 1;
      try {
        const earlierMoves = this.embedded.moves.filter((move) => move.at_us < at_us);
        const embedded = await this.replay([...earlierMoves, { at_us, command }]);
        this.show(embedded, at_us);
      } catch (error) {
        toast(/** @type {Error} */ (error).message);
        if (isMoving) playhead.play();
        this.app.redraw();
        return null;
      }
      if (at_us < this.to_us && !playhead.keepsPause) playhead.play();
      return { accepted: true };
    });
  }

  /**
   * Space plays or pauses, and the arrow keys move between events, unless the focused element uses these keys.
   * @param {KeyboardEvent} event
   */
  key(event) {
    const target = /** @type {HTMLElement} */ (event.target);
    if (hasModifier(event) || target.closest("input, select, button, a, [role=button], .spacetime")) return;
    if (event.key === " ") this.travel.toggle();
    else if (event.key === "ArrowRight") this.travel.forward();
    else if (event.key === "ArrowLeft") this.travel.back();
    else return;
    event.preventDefault();
  }

  /** @param {View} view */
  draw(view) {
    const { timeline, at_us } = view;
    const { title } = this.embedded.ending;
    const caption = captionIn(view, { start: title });
    drawCaption(this.caption, caption);
    this.spoken.follow(caption, view);
    const isDone = typeof timeline.at("goal", "task", at_us)?.done_us === "number";
    if (isDone && !this.task.classList.contains("done")) notifyHost("done");
    this.task.classList.toggle("done", isDone);
    setText(byId("task-state", HTMLElement), t(isDone ? "lesson.done" : "lesson.not_done"));
  }

  /** @param {View} view */
  move(view) {
    const { playhead } = this.app;
    const { at_us } = view;
    if (this.resumes && this.isWatched) {
      this.resumes = false;
      playhead.play();
    }
    const loops = this.options.loop && this.embedded === this.original;
    const hasJustEnded = at_us >= this.to_us && this.wasMoving && !playhead.isMoving;
    if (loops && hasJustEnded) playhead.play();
    // The playhead may have reached the end since this view was made. The next frame still has to loop.
    this.wasMoving = view.isMoving || playhead.isMoving;
  }
}
