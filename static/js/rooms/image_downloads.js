/**
 * The buttons that save the moment on screen as an image (templates/rooms/parts/image_downloads.html).
 *
 * @import { App, View } from "../app.js"
 */
import { byId, download, setText, toast } from "../lib/dom.js";
import { milliseconds, t } from "../lib/words.js";
import { framesOf } from "../model/idle.js";
import { sideNames } from "./analysis/comparison_titles.js";

/** Return the space-time diagram of each cluster. @param {View} view */
async function spacetimePictureOf(view) {
  const { spacetimePicture } = await import("../draw/export/pictures.js");
  const { sideBySide } = await import("../draw/export/sides.js");
  const sides = view.other ? [view, { ...view, ...view.other }] : [view];
  return sideBySide(await Promise.all(sides.map((side) => spacetimePicture(side))), sideNames(view));
}

export class ImageDownloads {
  /** @param {App} app @param {HTMLElement} box contains the buttons */
  constructor(app, box) {
    this.app = app;
    /** Identifies the current GIF export. If it changes, the export stops. */
    this.exportNumber = 0;
    box.addEventListener("click", (event) => {
      const button = /** @type {HTMLElement} */ (event.target).closest("button");
      if (button?.dataset.export) void this.export(button.dataset.export).catch(() => toast(t("share.failed")));
    });
  }

  cancel() {
    this.exportNumber += 1;
  }

  /** @param {string} what a view and a format, or "gif" */
  async export(what) {
    if (what === "gif") return this.exportGif();
    const { save } = await import("../draw/export/pictures.js");
    const [name = "", format = ""] = what.split("-");
    const { view } = this.app;
    if (!view) return;
    const picture = name === "stage" ? await this.stagePicture(view) : await spacetimePictureOf(view);
    await save(picture, name, format);
  }

  /** Return the stage as it looks now, with its caption. @param {View} view */
  async stagePicture(view) {
    const { STAGE_SIZE } = await import("../draw/export/stage.js");
    const { OffscreenStages } = await import("../draw/export/sides.js");
    const { selection, playhead } = this.app;
    const offscreen = new OffscreenStages(this.clustersIn(view), STAGE_SIZE, selection);
    const picture = offscreen.at(playhead.now(), false);
    offscreen.close();
    return picture;
  }

  /** @param {View} view */
  clustersIn(view) {
    const { timeline, key } = this.app;
    return { timelines: view.other ? [timeline, view.other.timeline] : [timeline], names: sideNames(view), key };
  }

  /** Export the last events before the moment on screen as a GIF, and say which time it covers. */
  async exportGif() {
    const { gif } = await import("../draw/export/gif.js");
    const { timeline, playhead, view } = this.app;
    if (!view) return;
    // A saved run opens at its start, where nothing leads up to the moment yet.
    const isAtStart = playhead.now() <= timeline.from_us;
    const frames = framesOf(timeline, isAtStart ? playhead.present() : playhead.now(), view.other?.timeline);
    const bar = byId("gif-progress", HTMLProgressElement);
    const state = byId("gif-state", HTMLElement);
    const from_us = frames[0]?.at_us ?? 0;
    const to_us = frames.at(-1)?.at_us ?? 0;
    if (from_us === to_us) return setText(state, t("share.gif_empty"));
    const current = ++this.exportNumber;
    bar.hidden = false;
    setText(state, t("share.gif_progress"));
    let result = "";
    try {
      const blob = await gif(
        this.clustersIn(view),
        frames,
        (part) => (bar.value = part),
        () => current === this.exportNumber,
      );
      if (!blob) return;
      download(blob, "quorumscope.gif");
      result = t("share.gif_covers", { from: milliseconds(from_us), to: milliseconds(to_us) });
    } finally {
      bar.hidden = true;
      setText(state, result);
    }
  }
}
