/**
 * The keys that lead through a live class. They also work in the projector's window, which has the focus after it was
 * dragged to its screen. It passes them to the one window that opened it, so it needs no permissions.
 */
import { hasModifier, toast } from "../lib/dom.js";
import { isBusy, usedBy } from "../lib/keyboard.js";
import { t } from "../lib/words.js";

/** A presenter's remote sends Page Down and Page Up. @type {Record<string, "next" | "back">} */
export const KEYS = { " ": "next", ArrowRight: "next", PageDown: "next", PageUp: "back" };

/** @param {string} classId */
export function passKeysToTeacher(classId) {
  document.addEventListener("keydown", (event) => {
    const { key, target, repeat } = event;
    if (!KEYS[key] || hasModifier(event) || event.shiftKey) return;
    if (isBusy(target) || usedBy(target, key)) return;
    event.preventDefault();
    if (repeat) return;
    if (window.opener && !window.opener.closed) window.opener.postMessage({ classId, key });
    else toast(t("projector.no_keys"));
  });
}

/** @param {string} classId @param {(name: "next" | "back") => void} press */
export function onProjectorKey(classId, press) {
  addEventListener("message", ({ origin, data }) => {
    if (origin !== window.origin || data?.classId !== classId) return;
    const name = KEYS[data.key];
    if (name) press(name);
  });
}
