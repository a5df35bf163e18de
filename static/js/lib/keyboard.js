/** Decide whether a key press goes to the element with the focus, or to a shortcut. */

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
