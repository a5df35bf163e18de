/**
 * The projector's stage: the class cluster, at the moment and with the selection of the teacher.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 */
import { html } from "lit";
import { ELSEWHERE } from "../connection.js";
import { byId, onClick, setText } from "../lib/dom.js";
import { shortcutKey } from "../lib/keyboard.js";
import { hasLevels, sizesOf } from "../lib/protocols.js";
import { ScreenLock } from "../lib/screen_lock.js";
import { show } from "../lib/templates.js";
import { milliseconds, t, textOr } from "../lib/words.js";
import { captionIn, drawCaption } from "../rooms/analysis/caption.js";
import { showFurtherView } from "../rooms/views.js";
import { OverlayView } from "./overlay_view.js";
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
    if (shortcutKey(event) === "f" && !isTyped && !event.altKey && !event.ctrlKey && !event.metaKey)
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
/** No one can scroll a projector, so a long text gets smaller letters. These are shares of the usual size. */
const FITTING = [1, 0.9, 0.8, 0.7, 0.6, 0.5, 0.4];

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
    /** Each view's frame. @type {Record<string, HTMLElement>} */
    this.frames = { stage: byId("frame-stages"), spacetime: byId("frame-spacetime"), ring: byId("frame-ring") };
    this.overlayView = new OverlayView(app, classroom, {
      // Only the teacher closes it.
      onClose: () => this.overlayView.followShowMe(),
      onDraw: () => fitText(this.overlayView.box),
    });
    this.following = new AlwaysFollowing(app, classroom, this.overlayView);
    // The teacher chooses what it shows.
    app.element("strip").inert = true;
    this.isGoing = false;
    this.sizes = "";
    for (const frame of [...Object.values(this.frames), byId("frame-figure")]) enlarge(frame);
    document.addEventListener("view", (event) => this.show(/** @type {CustomEvent} */ (event).detail));
    classroom.on(["class"], () => void this.go());
    classroom.on(["teacher_view"], () => (byId("projector-blank").hidden = !classroom.teacherView?.view.is_blank));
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
  }

  /** @param {View} view */
  move(view) {
    const { playhead } = this.app;
    this.following.move();
    this.past.hidden = playhead.isLive;
    if (!playhead.isLive) setText(this.past, t("projector.past", { ms: milliseconds(Math.max(0, view.at_us)) }));
    this.showSizes(view);
  }

  /**
   * Show n, w, and r of what's on screen: Show me, a figure, the class cluster, or both clusters of a comparison.
   * @param {View} view
   */
  showSizes({ scene, other, side }) {
    const { followed, showMe } = this.overlayView;
    const shownRun = followed && showMe?.player.playback.app.view;
    const sides = other ? [scene, other.scene] : [scene];
    const scenes = shownRun ? [shownRun.scene] : sides.filter((_, place) => (side ?? place) === place);
    const figure = shownRun ? null : byId("projector-figure").querySelector("[data-sizes]")?.getAttribute("data-sizes");
    const sizes = figure ? Object.entries(JSON.parse(figure)) : mergedSizes(scenes);
    if (JSON.stringify(sizes) === this.sizes) return;
    this.sizes = JSON.stringify(sizes);
    const item = (/** @type {string[]} */ [name, size]) =>
      html`<span>${name ? `${name} = ` : ""}<b>${size}</b></span> `;
    show(sizes.map(item), byId("projector-sizes"));
  }

  /** @param {string} view */
  show(view) {
    this.section.dataset.view = view;
    for (const [name, frame] of Object.entries(this.frames)) frame.hidden = name !== view;
    showFurtherView(this.app, view);
  }
}

/** Return each of n, w, and r with its size, or with both if two clusters differ. @param {View["scene"][]} scenes */
function mergedSizes(scenes) {
  const byCluster = scenes.map(sizesIn);
  const names = new Set(byCluster.flatMap((sizes) => [...sizes.keys()]));
  return [...names].map((name) => [name, [...new Set(byCluster.map((sizes) => sizes.get(name) ?? "–"))].join(" | ")]);
}

/**
 * Return those of n, w, and r that a cluster uses. Without any, it has only its strategy, under the name "".
 * @param {View["scene"]} scene @returns {Map<string, string | number>}
 */
function sizesIn({ cluster, session }) {
  const { n, write_level, read_level, strategy } = cluster;
  // A console sends its own level with each request.
  const w = session?.level ?? write_level;
  const r = session?.level ?? read_level;
  /** @type {(readonly [string, string | number])[]} */
  const sizes = hasLevels(cluster) ? Object.entries({ n, w, r }) : sizesOf(cluster);
  return new Map(sizes.length ? sizes : [["", textOr(`strategy.${strategy}`, strategy)]]);
}

/** Make a box's letters smaller until its text fits. @param {HTMLElement} box */
export function fitText(box) {
  for (const size of FITTING) {
    box.style.setProperty("--fits", String(size));
    if (box.scrollHeight <= box.clientHeight) return;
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
