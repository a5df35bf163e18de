/**
 * Documents of a class, such as its report, and how to write their dates and times.
 */
import { toast } from "../lib/dom.js";
import { fetchAnswer, fetchFrom } from "../lib/http.js";
import { t } from "../lib/words.js";

const REVOKE_AFTER_MS = 1000;

/** Send a request with an access token. @param {string} path @param {string} token @param {string} [method] */
export function ask(path, token, method) {
  return fetchAnswer(path, withToken(token, method));
}

/**
 * Save a document as a file.
 * @param {HTMLButtonElement} button the button that was clicked
 * @param {string} path
 * @param {string} token
 * @param {string} name
 */
export async function saveFile(button, path, token, name) {
  button.disabled = true;
  try {
    const answer = await fetchFrom(path, withToken(token));
    if (answer.ok) {
      const link = Object.assign(document.createElement("a"), {
        href: URL.createObjectURL(await answer.blob()),
        download: name,
      });
      link.click();
      setTimeout(() => URL.revokeObjectURL(link.href), REVOKE_AFTER_MS);
    } else toast((await answer.json()).error.sentence);
  } catch {
    toast(t("teach.no_answer"));
  }
  button.disabled = false;
}

/** Make a file name from a typed title. @param {string} title @param {string} kind */
export function fileName(title, kind) {
  return `${title.replace(/[^\p{L}\p{N}]+/gu, "-").replace(/^-|-$/g, "") || "class"}-${kind}`;
}

/** Format a date and time. @param {number} ms since 1970 */
export function moment(ms) {
  return new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" }).format(
    new Date(ms),
  );
}

/** Format a date. @param {number} ms */
export function day(ms) {
  return new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "medium" }).format(new Date(ms));
}

/** Format the time since the start as hours, minutes, and seconds. @param {number} ms */
export function after(ms) {
  const all_s = Math.max(0, Math.floor(ms / 1000));
  const [hours, minutes, seconds] = [Math.floor(all_s / 3600), Math.floor(all_s / 60) % 60, all_s % 60];
  const tail = `${String(minutes).padStart(hours ? 2 : 1, "0")}:${String(seconds).padStart(2, "0")}`;
  return hours ? `${hours}:${tail}` : tail;
}

/** @param {string} token @param {string} [method] @returns {RequestInit} */
function withToken(token, method = "GET") {
  return { method, headers: { Authorization: `Bearer ${token}`, Accept: "application/json" } };
}
