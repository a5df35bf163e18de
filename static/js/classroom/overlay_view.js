/**
 * What the teacher has opened over their stage, on the projector and on the students' screens. It's drawn from the page's
 * own copy of the run, in the page's language, and without the teacher's controls.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { CounterexampleDialog } from "../guarantees/counterexample.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { OverlayContent, SharedOverlay, ShowMeContent } from "../wire.js"
 * @import { Template } from "./overlay_templates.js"
 */
import { nothing } from "lit";
import { ClassRequests } from "../lib/class_requests.js";
import { byId } from "../lib/dom.js";
import { loadStyles } from "../lib/styles.js";
import { show } from "../lib/templates.js";

/** Delay before a content that didn't arrive is requested again. */
const RETRY_MS = 2000;

/** @implements {Part} */
export class OverlayView {
  /**
   * @param {App} app
   * @param {Classroom} classroom
   * @param {object} listeners
   * @param {() => void} listeners.onClose called when the viewer closes it
   * @param {() => void} [listeners.onDraw] called when its size may have changed
   */
  constructor(app, classroom, { onClose, onDraw = () => {} }) {
    this.app = app;
    this.requests = new ClassRequests(classroom.id, classroom.token);
    this.onClose = onClose;
    this.onDraw = onDraw;
    this.box = byId("overlay");
    this.main = /** @type {HTMLElement} */ (this.box.closest("main"));
    /** @type {SharedOverlay | null} */
    this.shown = null;
    /** The latest content that has arrived, and the ID of the latest that was requested. */
    this.loaded = { id: "", content: /** @type {OverlayContent["content"] | null} */ (null) };
    this.requested = "";
    /** Most lectures need none of their code. @type {Promise<void> | null} */
    this.loading = null;
    /** @type {Partial<Record<SharedOverlay["kind"], Template>>} */
    this.templates = {};
    /** @type {CounterexampleDialog | null} */
    this.showMe = null;
    /** Where that was put last. @type {SharedOverlay | null} */
    this.followed = null;
    document.getElementById("overlay-close")?.addEventListener("click", onClose);
  }

  /** @param {SharedOverlay | null} shown */
  follow(shown) {
    if (JSON.stringify(shown) === JSON.stringify(this.shown)) return;
    this.shown = shown;
    if (shown) this.loading ??= this.loadCode();
    if (shown?.content && shown.content !== this.requested) void this.loadContent(shown.content);
    this.followShowMe();
    this.app.redraw();
  }

  async loadCode() {
    const [{ templatesFor }, { CounterexampleDialog }] = await Promise.all([
      import("./overlay_templates.js"),
      import("../guarantees/counterexample.js"),
      ...["inspector", "lab"].map(loadStyles),
    ]);
    const showMe = CounterexampleDialog.of(this.app);
    await showMe.styles;
    showMe.dialog.addEventListener("close", () => {
      if (this.followed && !showMe.dialog.open) this.onClose();
    });
    this.templates = templatesFor(this.app);
    this.showMe = showMe;
    this.followShowMe();
    this.app.redraw();
  }

  /** @param {string} id */
  async loadContent(id) {
    this.requested = id;
    const answer = await this.requests.ask(`overlays/${id}`);
    if (id !== this.requested) return;
    if ("error" in answer) {
      this.requested = "";
      return void setTimeout(() => this.shown?.content === id && !this.requested && this.loadContent(id), RETRY_MS);
    }
    this.loaded = { id, content: answer.content };
    this.followShowMe();
    this.app.redraw();
  }

  /** Open or close Show me, and take it to the teacher's step and moment. */
  followShowMe() {
    const { showMe, shown, loaded, followed } = this;
    if (!showMe) return;
    const content = shown?.content === loaded.id && loaded.content?.kind === "show_me" ? loaded.content : null;
    this.followed = content && shown;
    showMe.dialog.toggleAttribute("data-follows", content !== null);
    // It isn't modal, so that a projector keeps its header.
    for (const element of [showMe.player.frame.opener, this.main]) element.inert = content !== null;
    if (shown && content) followSteps(showMe, content, shown, followed);
    else if (followed) showMe.dialog.close();
  }

  /** @param {View} view */
  draw(view) {
    const { box, shown } = this;
    const template = shown && this.templates[shown.kind]?.(view, shown, this.loaded.content);
    if (!template && box.hidden) return;
    box.hidden = !template;
    box.dataset.kind = shown?.kind ?? "";
    show(template || nothing, byId("overlay-body"));
    this.onDraw();
  }
}

/**
 * @param {CounterexampleDialog} showMe @param {ShowMeContent} content
 * @param {SharedOverlay} shown @param {SharedOverlay | null} before
 */
function followSteps(showMe, content, shown, before) {
  const { dialog, player } = showMe;
  const { place = 0, at_us = 0, is_playing = false, view = "stage" } = shown;
  if (!dialog.open) {
    dialog.show();
    // That focuses the first node, whose ring would look like part of the story.
    if (document.activeElement instanceof SVGElement) document.activeElement.blur();
  }
  if (!before || showMe.content !== content) showMe.start(content);
  if (player.place !== place) player.go(place);
  /** @type {HTMLElement | null} */ (dialog.querySelector(`.views [value=${view}]:not(:checked)`))?.click();

  const { playhead } = player.playback;
  // Both pages play at the same pace, so don't seek on every report.
  const isInStep = is_playing && before?.is_playing && before.place === place && (before.at_us ?? 0) <= at_us;
  if (isInStep) return;
  if (is_playing) player.playFrom(at_us);
  else playhead.seek(at_us);
}
