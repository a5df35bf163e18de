/**
 * The projector's stage: the class cluster, at the moment and with the selection of the teacher.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { SpaceTime } from "../rooms/time/spacetime.js"
 */
import { ELSEWHERE } from "../connection.js";
import { byId, onClick, setText } from "../lib/dom.js";
import { ScreenLock } from "../lib/screen_lock.js";
import { loadStyles } from "../lib/styles.js";
import { milliseconds, t } from "../lib/words.js";
import { captionIn, drawCaption } from "../rooms/analysis/caption.js";
import { Following } from "./shared_view.js";

/** Explain why the projector has nothing to show. @param {string} why */
export function showWhyEmpty(why) {
  byId("link").hidden = true;
  byId("projector-main").hidden = true;
  setText(byId("projector-why"), why);
  byId("projector-out").hidden = false;
}

/** Keep the projector's screen on, and offer full screen. */
export function startScreen() {
  new ScreenLock().keepOn(true);
  byId("projector-full").addEventListener("click", ({ detail }) => {
    // After a click with the mouse, Space is meant for the class.
    if (detail > 0) byId("projector-full").blur();
    void toggleFullScreen();
  });
  onClick("projector-main", () => {
    if (!document.fullscreenElement) void toggleFullScreen();
  });
  document.addEventListener("keydown", (event) => {
    const isTyped = /** @type {HTMLElement} */ (event.target).closest("select, input");
    if (event.key.toLowerCase() === "f" && !isTyped && !event.altKey && !event.ctrlKey && !event.metaKey)
      void toggleFullScreen();
  });
}

async function toggleFullScreen() {
  // Not every browser supports full screen.
  if (document.fullscreenElement) await document.exitFullscreen();
  else await document.documentElement.requestFullscreen?.().catch(() => undefined);
}

/** Draw at this size in pixels, then scale up. In a narrow frame, nodes and cards are narrow too. */
const DRAWN = { width: 630, narrow: 440, height: 400, aboveStrip: 290 };
const ZOOM_MAX = 4;

/** The projector shows what the teacher looks at, in every mode. */
class AlwaysFollowing extends Following {
  /** @override */
  canShow() {
    return true;
  }

  /** @override */
  get isOn() {
    return !this.classroom.accessError;
  }

  /** @override */
  explore() {}
}

/** @implements {Part} */
export class ProjectorStage {
  everyMs = 0;

  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.section = byId("projector-stage");
    this.past = byId("projector-past");
    this.frames = { stages: byId("frame-stages"), spacetime: byId("frame-spacetime") };
    this.following = new AlwaysFollowing(app, classroom);
    // The teacher chooses what it shows.
    app.element("strip").inert = true;
    this.isGoing = false;
    this.isLoading = false;
    /** @type {SpaceTime | null} */
    this.diagram = null;
    for (const frame of [...Object.values(this.frames), byId("frame-figure")]) enlarge(frame);
    document.addEventListener("view", (event) => this.show(/** @type {CustomEvent} */ (event).detail));
    classroom.on(["class"], () => void this.go());
  }

  /** Go to the class cluster's room. */
  async go() {
    const { app, classroom } = this;
    const stage = classroom.classView?.stage;
    if (!stage || this.isGoing || classroom.accessError || stage === app.connection.room) return;
    this.isGoing = true;
    app.leave();
    const answer = await app.connection.join("join", { room: stage }, ELSEWHERE);
    this.isGoing = false;
    // The class may have moved on while this request was in progress.
    if (answer && classroom.classView?.stage !== stage) void this.go();
  }

  /** @param {View} view */
  draw(view) {
    drawCaption(byId("caption"), captionIn(view));
    if (!this.frames.spacetime.hidden) this.diagram?.draw(view);
  }

  /** @param {View} view */
  move(view) {
    const { playhead } = this.app;
    this.following.move();
    this.past.hidden = playhead.isLive;
    if (!playhead.isLive) setText(this.past, t("projector.past", { ms: milliseconds(Math.max(0, view.at_us)) }));
    if (this.frames.spacetime.hidden || !this.diagram) return;
    // No one scrolls here, but resizing a box can count as scrolling.
    if (!this.diagram.scroll.following) this.diagram.scroll.setFollowing(true);
    this.diagram.move(view);
  }

  /** @param {"stage" | "spacetime"} view */
  show(view) {
    this.section.dataset.view = view;
    this.frames.stages.hidden = view === "spacetime";
    this.frames.spacetime.hidden = view === "stage";
    if (view !== "stage" && !this.isLoading) void this.load();
  }

  async load() {
    this.isLoading = true;
    const [{ SpaceTime }] = await Promise.all([import("../rooms/time/spacetime.js"), loadStyles("spacetime")]);
    this.diagram = new SpaceTime(this.app);
    this.app.redraw();
  }
}

/** Draw a frame's content small and scale it up, so that the last row can read its text. @param {HTMLElement} frame */
function enlarge(frame) {
  new ResizeObserver(([entry]) => {
    const { width = 0, height = 0 } = entry?.contentRect ?? {};
    const drawnWidth = width < DRAWN.width ? DRAWN.narrow : DRAWN.width;
    const drawnHeight = frame.closest("[data-has-strip]") ? DRAWN.aboveStrip : DRAWN.height;
    const zoom = Math.min(ZOOM_MAX, Math.max(1, Math.min(width / drawnWidth, height / drawnHeight)));
    frame.style.setProperty("--times", zoom.toFixed(3));
  }).observe(frame);
}
