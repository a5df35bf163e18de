/**
 * Presentation mode: full screen and large text, without the controls that an audience doesn't need. A presenter's
 * remote uses the normal shortcuts (keys.js).
 *
 * @import { App } from "../app.js"
 */
import { closePops } from "../lib/dialogs.js";
import { byId } from "../lib/dom.js";

/** @param {App} app */
export function startPresenting(app) {
  const root = document.documentElement;
  const present = (/** @type {boolean} */ on) => {
    root.classList.toggle("presenting", on);
    app.redraw();
  };
  byId("present", HTMLButtonElement).addEventListener("click", () => void toggle());
  document.addEventListener("present", () => void toggle());
  document.addEventListener("fullscreenchange", () => document.fullscreenElement === null && present(false));
  addEventListener("keydown", (event) => {
    // Without full screen, Escape must still end the mode.
    if (event.key === "Escape" && root.classList.contains("presenting") && !document.fullscreenElement) present(false);
  });

  async function toggle() {
    closePops();
    if (root.classList.contains("presenting")) {
      if (document.fullscreenElement) await document.exitFullscreen();
      present(false);
      return;
    }
    present(true);
    // Some browsers, and frames in other pages, don't allow full screen.
    await root.requestFullscreen?.().catch(() => undefined);
  }
}
