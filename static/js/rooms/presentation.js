/**
 * Presentation mode: the stage alone, on the whole screen. Its controls appear while the pointer moves or they have the
 * focus. A presenter's remote uses the normal shortcuts (keys.js).
 *
 * @import { App, Part, View } from "../app.js"
 */
import { closePops } from "../lib/dialogs.js";
import { byId, setText } from "../lib/dom.js";
import { hasLevels, sizesOf } from "../lib/protocols.js";
import { loadStyles } from "../lib/styles.js";
import { isStalled } from "../lib/theme.js";
import { t, textOr } from "../lib/words.js";

export const isPresenting = () => document.documentElement.classList.contains("presenting");

/** @implements {Part} */
export class Presentation {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Promise<unknown> | null} */
    this.loading = null;
    for (const id of ["present", "end-presenting"])
      byId(id, HTMLButtonElement).addEventListener("click", () => void this.toggle());
    document.addEventListener("present", () => void this.toggle());
    document.addEventListener("fullscreenchange", () => document.fullscreenElement === null && this.show(false));
    addEventListener("keydown", (event) => {
      // Without full screen, Escape must still end the mode.
      if (event.key === "Escape" && !document.fullscreenElement && !document.querySelector("dialog[open]"))
        this.show(false);
    });
  }

  /** @param {boolean} on */
  show(on) {
    if (on === isPresenting()) return;
    document.documentElement.classList.toggle("presenting", on);
    if (!on) byId("present", HTMLButtonElement).focus();
    this.app.redraw();
  }

  /** Load the styles and the tools, once. */
  load() {
    this.loading ??= Promise.all([
      loadStyles("presenting"),
      import("./presentation_tools.js").then(({ startTools }) => startTools(isPresenting)),
    ]);
    return this.loading;
  }

  async toggle() {
    closePops();
    await this.load();
    const on = !isPresenting();
    if (document.fullscreenElement) await document.exitFullscreen();
    this.show(on);
    // Some browsers, and frames in other pages, don't allow full screen.
    if (on) await document.documentElement.requestFullscreen?.().catch(() => undefined);
  }

  /** Name the settings, because the panel is usually hidden. @param {View} view */
  draw({ scene: { cluster }, mode }) {
    // The first picture doesn't wait for them, and presenting doesn't need a connection later.
    if (this.app.joined) void this.load();
    const quorums = hasLevels(cluster)
      ? [`${cluster.write_level} + ${cluster.read_level}`]
      : sizesOf(cluster).map(([name, size]) => `${name} = ${size}`);
    const parts = [textOr(`strategy.${cluster.strategy}`, cluster.strategy), ...(mode.hides.threshold ? [] : quorums)];
    // After a reload, the page doesn't know who has paused the room.
    const { isPaused, isLive, isMoving } = this.app.playhead;
    if (isPaused || (isLive && !isMoving)) parts.push(t("link.paused"));
    if (isStalled()) parts.push(byId("link", HTMLElement).textContent);
    setText(byId("presented", HTMLElement), parts.join(" · "));
  }
}
