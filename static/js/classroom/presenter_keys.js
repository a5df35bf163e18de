/**
 * The keys that lead through a live class. They also work in the projector's window, which has the focus after it was
 * dragged to its screen. It passes them to the one window that opened it, so it needs no permissions.
 */
import { hasModifier, toast } from "../lib/dom.js";
import { isTyping, shortcutKey, usedBy } from "../lib/keyboard.js";
import { t } from "../lib/words.js";

/** @typedef {"next" | "back" | "blank"} PresenterKey */

/** A presenter's remote sends Page Down and Page Up, and B or a period to blank the screen. @type {Record<string, PresenterKey>} */
export const KEYS = {
  " ": "next",
  ArrowRight: "next",
  PageDown: "next",
  PageUp: "back",
  b: "blank",
  ".": "blank",
};

/** Return what a key press means, if anything. Some keyboards need Shift for a period. @param {KeyboardEvent} event */
export function meaningOf(event) {
  const name = hasModifier(event) ? undefined : KEYS[shortcutKey(event)];
  return event.shiftKey && name !== "blank" ? undefined : name;
}

/** @param {string} classId */
export function passKeysToTeacher(classId) {
  document.addEventListener(
    "keydown",
    (event) => {
      const { target, repeat } = event;
      const key = shortcutKey(event);
      // Show me takes the focus, but it has no controls here.
      const isInShowMe = target instanceof Element && target.closest("dialog") !== null;
      if (!meaningOf(event) || isTyping(target) || (usedBy(target, key) && !isInShowMe)) return;
      event.preventDefault();
      event.stopPropagation();
      if (repeat) return;
      if (window.opener && !window.opener.closed) window.opener.postMessage({ classId, key });
      else toast(t("projector.no_keys"));
    },
    true,
  );
}

/** @param {string} classId @param {(name: PresenterKey) => void} press */
export function onProjectorKey(classId, press) {
  addEventListener("message", ({ origin, data }) => {
    if (origin !== window.origin || data?.classId !== classId) return;
    const name = KEYS[data.key];
    if (name) press(name);
  });
}
