/**
 * Presentation mode: the stage alone, on the whole screen. Its controls appear while the pointer moves or they have the
 * focus. A presenter's remote uses the normal shortcuts (keys.js).
 *
 * @import { App, Part, View } from "../app.js"
 */
import { closePops } from "../lib/dialogs.js";
import { byId, setText } from "../lib/dom.js";
import { hasLevels, sizesOf } from "../lib/protocols.js";
import { isStalled } from "../lib/theme.js";
import { t, textOr } from "../lib/words.js";

/** How long the controls stay after the pointer has stopped. */
const POINTING_MS = 1800;

export const isPresenting = () => document.documentElement.classList.contains("presenting");

/** A button opens the panel's card with n, w, and r. That shrinks the stage, so doing anything else closes it. */
function startQuorumMenu() {
  const opener = document.getElementById("present-quorum");
  if (!opener) return;
  const expand = (/** @type {boolean} */ on) => opener.setAttribute("aria-expanded", String(on));
  opener.addEventListener("click", () => expand(opener.getAttribute("aria-expanded") !== "true"));
  // Any earlier, and the stage would move away under the pointer.
  for (const type of ["click", "keyup"])
    document.addEventListener(type, ({ target }) => {
      if (target instanceof Element && !target.closest("#present-quorum, .quorum-card")) expand(false);
    });
}

/** @implements {Part} */
export class Presentation {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    for (const id of ["present", "end-presenting"])
      byId(id, HTMLButtonElement).addEventListener("click", () => void this.toggle());
    document.addEventListener("present", () => void this.toggle());
    document.addEventListener("fullscreenchange", () => document.fullscreenElement === null && this.show(false));
    addEventListener("keydown", (event) => {
      // Without full screen, Escape must still end the mode.
      if (event.key === "Escape" && !document.fullscreenElement && !document.querySelector("dialog[open]"))
        this.show(false);
    });
    startQuorumMenu();
    let timer = 0;
    for (const type of ["pointermove", "pointerdown"])
      addEventListener(type, () => {
        if (!isPresenting()) return;
        document.body.classList.add("pointing");
        clearTimeout(timer);
        timer = setTimeout(() => document.body.classList.remove("pointing"), POINTING_MS);
      });
  }

  /** @param {boolean} on */
  show(on) {
    if (on === isPresenting()) return;
    document.documentElement.classList.toggle("presenting", on);
    if (!on) byId("present", HTMLButtonElement).focus();
    this.app.redraw();
  }

  async toggle() {
    closePops();
    const on = !isPresenting();
    if (document.fullscreenElement) await document.exitFullscreen();
    this.show(on);
    // Some browsers, and frames in other pages, don't allow full screen.
    if (on) await document.documentElement.requestFullscreen?.().catch(() => undefined);
  }

  /** Name the settings, because the panel is hidden. @param {View} view */
  draw({ scene: { cluster }, hidesThreshold }) {
    const quorums = hasLevels(cluster)
      ? [`${cluster.write_level} + ${cluster.read_level}`]
      : sizesOf(cluster).map(([name, size]) => `${name} = ${size}`);
    const parts = [textOr(`strategy.${cluster.strategy}`, cluster.strategy), ...(hidesThreshold ? [] : quorums)];
    if (this.app.playhead.isPaused) parts.push(t("link.paused"));
    if (isStalled()) parts.push(byId("link", HTMLElement).textContent);
    setText(byId("presented", HTMLElement), parts.join(" · "));
  }
}
