/** Decide whether a key press goes to the element with the focus, or to a shortcut. */

/** A letter or an accent of another script, such as Cyrillic, Greek, or Thai. */
const OTHER_LETTER = /^(?!\p{Script=Latin})[\p{L}\p{M}]$/u;
/** What a US keyboard has on these keys, with and without Shift. @type {Record<string, string>} */
const US_SIGNS = { Comma: "<,", Period: ">.", Slash: "?/" };

/**
 * Return the name of a key for shortcuts. A letter is in lowercase, whatever Caps Lock says. A letter of another script
 * stands for what a US keyboard has in its place, which such keyboards also print on the key.
 * @param {Pick<KeyboardEvent, "key" | "code" | "shiftKey">} event
 */
export function shortcutKey({ key, code, shiftKey }) {
  if (!OTHER_LETTER.test(key)) return key.length === 1 ? key.toLowerCase() : key;
  if (code.startsWith("Key")) return code.slice("Key".length).toLowerCase();
  return US_SIGNS[code]?.[shiftKey ? 0 : 1] ?? key;
}

/**
 * Return true if shortcuts are off, because the user is typing, or a dialog is open.
 * @param {EventTarget | null} target
 */
export function isBusy(target) {
  return document.querySelector("dialog[open]") !== null || isTyping(target);
}

/** @param {EventTarget | null} target */
export function isTyping(target) {
  const typed =
    "select, textarea, [contenteditable], input:not([type=range], [type=checkbox], [type=radio], [type=button])";
  return target instanceof HTMLElement && target.closest(typed) !== null;
}

/** Return true if the focused element uses a key itself. @param {EventTarget | null} target @param {string} key */
export function usedBy(target, key) {
  if (!(target instanceof Element) || target.id === "scrub") return false;
  const isIn = (/** @type {string} */ selector) => target.closest(selector) !== null;
  if (key === " ") {
    return isIn("button, summary, a, input, [role=button], [role=option]") && !target.matches("input[type=range]");
  }
  const isInWidget = isIn("input, [role=radiogroup], [role=tablist], [role=tree], [role=grid]");
  if (key.startsWith("Arrow")) return isInWidget;
  const isInScroller = isIn("[tabindex='0'][role=region], .frame-story[tabindex]");
  return /^(Home|End|Page)/.test(key) && (isInWidget || isInScroller);
}
