/** The page around the player: its colors, what it gets to know, and whether it shows the player. */
import { byId } from "../lib/dom.js";

/**
 * Send an event to the page. Any site may listen.
 * @param {"hello" | "ready" | "done" | "error" | "steps" | "key"} type
 * @param {unknown} [detail]
 */
export function notifyHost(type, detail) {
  if (parent !== window) parent.postMessage({ quorumscope: type, detail }, "*");
}

/** Use a fixed theme, or else the colors that the page sends. @param {string} [theme] */
export function followColors(theme = "auto") {
  const root = document.documentElement;
  if (theme !== "auto") {
    root.dataset.theme = theme;
    return;
  }
  addEventListener("message", ({ source, data }) => {
    if (source !== parent || data?.quorumscope !== "colors") return;
    for (const name of ["color", "background", "accent"])
      root.style.setProperty(`--host-${name}`, CSS.supports("color", data[name]) ? data[name] : "");
    root.classList.add("hosted");
    // The style sheet converts the text's color to oklab(lightness a b).
    const lightness = parseFloat(getComputedStyle(root).color.replace("oklab(", ""));
    root.dataset.hostScheme = lightness > 0.6 ? "dark" : "light";
  });
  notifyHost("hello");
}

/** Return the player's frame; null: there's none, or the page around it has another origin. */
export function ownFrame() {
  // Safari logs an error if a page from another origin even asks.
  const isForeign = Object.getPrototypeOf(parent) === null;
  return isForeign ? null : /** @type {HTMLElement | null} */ (window.frameElement);
}

/** Use a fixed theme, or else be dark if the text around the frame is light. @param {string} theme */
export function followNotebookTheme(theme) {
  const frame = ownFrame();
  if (theme !== "auto" || !frame) return followColors(theme);
  const follow = () => {
    const { color } = getComputedStyle(frame);
    const [red = 0, green = 0, blue = 0] = color.match(/[\d.]+/g)?.map(Number) ?? [];
    document.documentElement.dataset.hostScheme = (red + green + blue) / 3 > 128 ? "dark" : "light";
  };
  follow();
  // Notebooks name their theme in an attribute of one of these.
  const { documentElement, body } = frame.ownerDocument;
  for (const element of [documentElement, body]) new MutationObserver(follow).observe(element, { attributes: true });
}

/** Wait until any part of the player is on screen. @returns {Promise<void>} */
export function untilVisible() {
  return new Promise((resolve) => observe(document.body, (isVisible) => isVisible && resolve()));
}

/**
 * Report whether someone can watch: the player's middle is on screen, in a visible tab.
 * @param {(isWatched: boolean) => void} listener
 */
export function onWatched(listener) {
  let isOnScreen = false;
  const report = () => listener(isOnScreen && !document.hidden);
  document.addEventListener("visibilitychange", report);
  observe(byId("middle", HTMLElement), (isVisible) => {
    isOnScreen = isVisible;
    report();
  });
}

/** @param {Element} element @param {(isVisible: boolean) => void} listener */
function observe(element, listener) {
  new IntersectionObserver((entries) => listener(entries.at(-1)?.isIntersecting ?? false)).observe(element);
}
