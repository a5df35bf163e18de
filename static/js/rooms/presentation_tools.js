/** The controls of presentation mode. The first picture doesn't need them. */
import { byId } from "../lib/dom.js";
import { showRow } from "../lib/rows.js";

/** How long the controls stay after the pointer has stopped. */
const POINTING_MS = 1800;

/** @param {() => boolean} isPresenting */
export function startTools(isPresenting) {
  startPanelButtons();
  let timer = 0;
  for (const type of ["pointermove", "pointerdown"])
    addEventListener(type, () => {
      if (!isPresenting()) return;
      document.body.classList.add("pointing");
      clearTimeout(timer);
      timer = setTimeout(() => document.body.classList.remove("pointing"), POINTING_MS);
    });
}

/** Two buttons bring the panel back, next to the stage: one at its top, and one at its groups of settings. */
function startPanelButtons() {
  if (!document.getElementById("present-tools")) return;
  const quorum = byId("present-quorum", HTMLButtonElement);
  const settings = byId("present-settings", HTMLButtonElement);
  const expand = (/** @type {HTMLElement | null} */ opener) => {
    for (const button of [quorum, settings]) button.setAttribute("aria-expanded", String(button === opener));
    document.body.classList.toggle("shows-panel", opener !== null);
    if (opener === settings) showRow("more-rows");
    else byId("panel", HTMLElement).scrollTop = 0;
  };
  for (const button of [quorum, settings])
    button.addEventListener("click", () => expand(button.getAttribute("aria-expanded") === "true" ? null : button));
  byId("present-close", HTMLButtonElement).addEventListener("click", () => {
    quorum.focus();
    expand(null);
  });
  byId("present-compare", HTMLButtonElement).addEventListener("click", () => byId("open-compare", HTMLElement).click());
}
