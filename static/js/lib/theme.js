/** What every page has in its header: menus, the color theme, and the connection status. */
import { readBoot } from "./boot.js";
import { startPops } from "./dialogs.js";
import { byId } from "./dom.js";
import { readStored, writeStored } from "./storage.js";
import { t } from "./words.js";

const NAME = "theme";
const THEMES = ["light", "dark", "contrast"];

/** Start a page that has no room. Return the data that the server sent with it. @returns {any} */
export function startReadingPage() {
  const boot = readBoot();
  startThemes();
  startPops();
  return boot;
}

/** @param {"connecting" | "live" | "paused" | "lost" | "none"} state */
export function showLink(state) {
  const link = byId("link", HTMLElement);
  if (link.dataset.state === state) return;
  link.dataset.state = state;
  link.textContent = t(`link.${state}`);
}

/** Follow the system's theme until the user chooses one. */
export function startThemes() {
  const root = document.documentElement;
  const field = byId("theme", HTMLSelectElement);
  const chosen = readStored(NAME);
  if (chosen && THEMES.includes(chosen)) root.dataset.theme = field.value = chosen;
  field.addEventListener("change", () => {
    if (field.value === "system") delete root.dataset.theme;
    else root.dataset.theme = field.value;
    writeStored(NAME, field.value);
  });
}
