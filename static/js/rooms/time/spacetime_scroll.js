/**
 * The visible part of the space-time diagram. It follows the playhead until the user scrolls. Dragging moves the
 * playhead.
 *
 * @import { App } from "../../app.js"
 * @import { TimeScale } from "../../draw/spacetime/layout.js"
 */
import { LABELS } from "../../draw/spacetime/diagram.js";
import { createElement } from "../../lib/dom.js";
import { t } from "../../lib/words.js";

/** The playhead's position while it's followed, as a share of the visible width. */
const FOLLOWED = 0.86;
/** With reduced motion, the diagram jumps instead, and the playhead starts again from this share. */
const AFTER_JUMP = 0.2;
/** A finger that moves fewer pixels than this taps. */
const TAP_DISTANCE = 8;
/** The room left of a position that is kept in view, in pixels. */
const MARGIN = 8;
/** Smaller scroll distances are rounding errors, in pixels. */
const ROUNDING = 2;
/** A box that's narrower or lower than this, in pixels, has no axis, and fewer messages. */
const ROOMY = { width: 545, height: 330 };
/** A press on one of these is a click, and doesn't move the playhead. */
const CLICKABLE = "[data-flight], [data-op], .st-label, button";

export class SpaceTimeScroll {
  /** @param {App} app @param {() => TimeScale} scale @param {() => void} onResize */
  constructor(app, scale, onResize) {
    this.app = app;
    this.scale = scale;
    this.box = createElement("div", "st-scroll");
    this.box.setAttribute("role", "figure");
    this.button = createElement("button", "button small st-follow", t("spacetime.follow"));
    this.button.type = "button";
    this.button.hidden = true;
    this.button.addEventListener("click", () => this.setFollowing(true));
    this.following = true;
    this.wasLive = true;
    this.isMoving = false;
    this.dragging = false;
    this.left = 0;
    /** The playhead's position when it was last followed; -1: follow it again, even if it hasn't moved. */
    this.followedX = 0;
    /** Following never scrolls further than this. */
    this.leftMax = Infinity;
    this.width = 0;
    this.height = 0;
    this.isTight = false;
    this.box.addEventListener("scroll", () => this.scrolled());
    new ResizeObserver(([entry]) => {
      this.width = Math.max(0, (entry?.contentRect.width ?? 0) - LABELS);
      this.height = entry?.contentRect.height ?? 0;
      this.isTight = this.box.offsetWidth < ROOMY.width || this.box.offsetHeight < ROOMY.height;
      // A box without a size can't have scrolled.
      this.left = this.box.scrollLeft;
      this.followedX = -1;
      // Drawing now could add a scroll bar, which is another resize within this one.
      requestAnimationFrame(onResize);
      app.redraw();
    }).observe(this.box);
  }

  scrolled() {
    const { scrollLeft } = this.box;
    if (Math.abs(scrollLeft - this.left) < ROUNDING) return;
    this.left = scrollLeft;
    this.setFollowing(false);
  }

  /** @param {boolean} on */
  setFollowing(on) {
    this.following = on;
    this.button.hidden = on;
    this.followedX = -1;
    this.app.wake();
  }

  /** Return the part to draw, in pixels of the scale. It moves in steps. */
  window() {
    const half = Math.max(200, this.width / 2);
    const from = Math.max(0, Math.floor(this.left / half - 1) * half);
    return { from, to: from + 2 * half + Math.max(400, this.width) };
  }

  /** @param {number} x the playhead's position @param {boolean} isLive @param {boolean} isMoving */
  follow(x, isLive, isMoving) {
    // No one scrolls a projector, but resizing a box can count as scrolling.
    const isProjector = this.app.classroom?.ownView?.role === "viewer";
    if ((isLive && !this.wasLive) || (isProjector && !this.following)) this.setFollowing(true);
    this.wasLive = isLive;
    const { app } = this;
    app.scrolled_us = this.following ? null : this.scale().time(this.left + this.width / 2);
    if (app.teachersScroll_us !== null && this.following) {
      this.followedX = -1;
      return this.goTo(this.scale().x(app.teachersScroll_us) - this.width / 2);
    }
    if (!this.following || this.dragging || x === this.followedX) return;
    this.followedX = x;
    const offset = x - this.left;
    // Scroll only if the playhead leaves the visible part: while it's paused, or with reduced motion.
    const isSeen = offset > 0.05 * this.width && offset < 0.9 * this.width && this.left <= this.leftMax;
    if (isSeen && (!isMoving || this.app.reducedMotion.matches)) return;
    const share = isMoving && this.app.reducedMotion.matches ? AFTER_JUMP : FOLLOWED;
    const left = x - share * this.width;
    this.goTo(Math.min(left, this.leftMax));
  }

  /** Follow the playhead only as far as a position stays visible. @param {number} x Infinity: all the way */
  keep(x) {
    if (x - MARGIN === this.leftMax) return;
    this.leftMax = x - MARGIN;
    this.followedX = -1;
  }

  /** @param {number} left */
  goTo(left) {
    const rounded = Math.round(Math.max(0, left));
    if (rounded === this.left) return;
    this.left = rounded;
    this.box.scrollLeft = rounded;
  }

  /**
   * Scroll to a position, or to a range, of which at least the start will be visible.
   * @param {number} from @param {number} to
   */
  show(from, to = from) {
    const margin = 0.08 * this.width;
    if (from - this.left > margin && to - this.left < this.width - margin) return;
    this.setFollowing(false);
    this.goTo(Math.min((from + to - this.width) / 2, from - margin));
  }

  /** Keep the same moment in view while the scale changes. @param {() => void} change */
  keepMoment(change) {
    const at_us = this.scale().time(this.left);
    change();
    this.goTo(this.following ? 0 : this.scale().x(at_us));
    this.followedX = -1;
  }

  // Pointer

  /** @param {HTMLElement} plane @param {HTMLElement} ruler */
  listen(plane, ruler) {
    let pressedAt = { x: 0, y: 0 };
    /** @param {PointerEvent} event */
    const seek = (event) => {
      const { left, width } = plane.getBoundingClientRect();
      // A presentation zooms the diagram.
      this.seek((event.clientX - left) * (plane.offsetWidth / width || 1) - LABELS);
    };
    plane.addEventListener("pointerdown", (event) => {
      const target = /** @type {Element} */ (event.target);
      if (event.button !== 0 || target.closest(CLICKABLE)) return;
      pressedAt = { x: event.clientX, y: event.clientY };
      // Below the axis, dragging a finger scrolls, and a tap moves the playhead.
      if (event.pointerType !== "mouse" && !ruler.contains(target)) return;
      this.dragging = true;
      plane.setPointerCapture(event.pointerId);
      seek(event);
    });
    plane.addEventListener("pointermove", (event) => this.dragging && seek(event));
    plane.addEventListener("pointerup", (event) => {
      const target = /** @type {Element} */ (event.target);
      const distance = Math.hypot(event.clientX - pressedAt.x, event.clientY - pressedAt.y);
      const isTap = !this.dragging && event.pointerType !== "mouse" && distance < TAP_DISTANCE;
      if (isTap && !target.closest(CLICKABLE)) seek(event);
      this.dragging = false;
    });
    plane.addEventListener("pointercancel", () => (this.dragging = false));
  }

  /** Move the playhead to the pointer. At the end of the run, it goes live. @param {number} x */
  seek(x) {
    const { playhead, timeline, canAct } = this.app;
    const at_us = this.scale().time(x);
    const present_us = playhead.present();
    if (canAct && at_us >= Math.min(present_us, this.scale().last_us)) playhead.goLive();
    else playhead.seek(Math.max(timeline.from_us, Math.min(at_us, present_us)));
  }
}
