/** What every page has in its header: the skip link, menus, search, languages, color theme, and connection status. */
import { announce, startAnnouncer } from "./announcer.js";
import { readBoot } from "./boot.js";
import { startPops } from "./dialogs.js";
import { byId, isRendered } from "./dom.js";
import { startLanguages } from "./languages.js";
import { watchForUpdates } from "./outdated.js";
import { startSearch } from "./search.js";
import { CLASSES, EXPECTED_ACCOUNT, readList, readStored, writeStored } from "./storage.js";
import { t } from "./words.js";

const NAME = "theme";
const THEMES = ["light", "dark", "contrast"];

/** Start a page that has no room. Return the data that the server sent with it. @returns {any} */
export function startReadingPage() {
  const boot = readBoot();
  startHeader();
  startPops();
  return boot;
}

/** In these states, the page is connected, but its running clock stands still. */
const STALLS = ["late", "memory", "log", "store"];

/** @param {"connecting" | "live" | "paused" | "away" | "lost" | "none" | "late" | "memory" | "log" | "store"} state */
export function showLink(state) {
  const link = byId("link", HTMLElement);
  if (link.dataset.state === state) return;
  if (state === "lost" || STALLS.includes(state)) announce(t(`link.${state}`), "link");
  else if (link.dataset.state === "lost") {
    announce(t("link.back"), "link");
    document.dispatchEvent(new Event("reconnected"));
  }
  link.dataset.state = state;
  link.textContent = t(`link.${state}`);
}

/** Return true if the room's clock should run, but doesn't. The header then says why. */
export const isStalled = () => STALLS.includes(document.getElementById("link")?.dataset.state ?? "");

/** Return true if the page couldn't open its room. Then its caption says why. */
export const hasNoRoom = () => document.getElementById("link")?.dataset.state === "none";

export function startHeader() {
  startAnnouncer();
  startThemes();
  startSearch();
  startLanguages();
  watchForUpdates();
  document.getElementById("skip")?.addEventListener("click", skip);
  document.querySelector("#more > summary")?.addEventListener("click", offerSignOut);
}

function offerSignOut() {
  const isSignedIn = readList(CLASSES).length || readStored(EXPECTED_ACCOUNT);
  document.getElementById("sign-out-place")?.toggleAttribute("hidden", !isSignedIn);
}

/**
 * Move the focus past the header. The address must not change, because many pages keep their state in its fragment.
 * @param {Event} event
 */
function skip(event) {
  event.preventDefault();
  // In a class, an activity or a message can take the target's place.
  const targets = document.querySelectorAll(`main, ${byId("skip", HTMLAnchorElement).hash}`);
  const target = /** @type {HTMLElement[]} */ ([...targets]).findLast(isRendered);
  if (!target) return;
  target.tabIndex = -1;
  // Otherwise, each click on its text would focus it.
  target.addEventListener("blur", () => target.removeAttribute("tabindex"), { once: true });
  target.focus({ preventScroll: true });
  /** @type {HTMLElement | null} */ (target.querySelector(".sandbox .stage-actions button"))?.focus();
}

/** Follow the system's theme until the user chooses one. */
function startThemes() {
  const root = document.documentElement;
  const field = byId("theme", HTMLSelectElement);
  const chosen = readStored(NAME);
  if (chosen && THEMES.includes(chosen)) {
    field.value = chosen;
    root.dataset.theme = chosen;
  }
  field.addEventListener("change", () => {
    if (field.value === "system") delete root.dataset.theme;
    else root.dataset.theme = field.value;
    writeStored(NAME, field.value);
  });
}
