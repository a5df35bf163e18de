/** Say until when the server keeps something. Each visit starts its retention period again. */
import { t } from "./words.js";

const DAY_MS = 86_400_000;

/**
 * Return the sentence for something that's being opened now, or "" if it never expires.
 * @param {string} code of a text with `{date}`
 * @param {number} days
 * @param {number} now_ms since 1970
 */
export function keptUntil(code, days, now_ms) {
  if (!days) return "";
  const date = new Date(now_ms + days * DAY_MS).toLocaleDateString(document.documentElement.lang, {
    dateStyle: "long",
  });
  return t(code, { date });
}
