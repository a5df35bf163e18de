/**
 * The buttons that save the moment on screen as an image (templates/rooms/parts/image_downloads.html).
 *
 * @import { App } from "../app.js"
 */
import { byId, download, setText, toast } from "../lib/dom.js";
import { milliseconds, t } from "../lib/words.js";
import { framesOf } from "../model/idle.js";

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
    const { save, spacetimePicture } = await import("../draw/export/pictures.js");
    const [name = "", format = ""] = what.split("-");
    const { view } = this.app;
    if (!view) return;
    const picture = name === "stage" ? await this.stagePicture() : await spacetimePicture(view);
    await save(picture, name, format);
  }

  /** Return the stage as it looks now, with its caption. */
  async stagePicture() {
    const { OffscreenStage, STAGE_SIZE } = await import("../draw/export/stage.js");
    const { timeline, key, selection, playhead } = this.app;
    const offscreen = new OffscreenStage(timeline, key, STAGE_SIZE, selection);
    const picture = offscreen.at(playhead.now(), false);
    offscreen.close();
    return picture;
  }

  /** Export the last events before the moment on screen as a GIF, and say which time it covers. */
  async exportGif() {
    const { gif } = await import("../draw/export/gif.js");
    const { timeline, key, playhead } = this.app;
    // A saved run opens at its start, where nothing leads up to the moment yet.
    const isAtStart = playhead.now() <= timeline.from_us;
    const frames = framesOf(timeline, isAtStart ? playhead.present() : playhead.now());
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
        timeline,
        key,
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
