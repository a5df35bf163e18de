/**
 * Documents of a class, such as its report, and how to write their dates and times.
 */
import { startDialog } from "../lib/dialogs.js";
import { byId, download, setText, toast, whileDisabled } from "../lib/dom.js";
import { fetchAnswer, fetchFrom } from "../lib/http.js";
import { t } from "../lib/words.js";

/** Spreadsheets read a table in the way in which their language writes numbers. */
export const TABLE_FORMAT = `?decimal=${(0.5).toLocaleString().includes(",") ? "comma" : "point"}`;

/**
 * Send a request with an access token.
 * @param {string} path @param {string} token @param {string} [method] @param {object} [body]
 */
export function ask(path, token, method, body) {
  return fetchAnswer(path, { ...withToken(token, method), body: JSON.stringify(body) });
}

/** Say why a request failed. @param {{ error?: { sentence: string } | null }} answer */
export function reasonOf({ error }) {
  return error?.sentence ?? t("teach.no_answer");
}

/**
 * Start a dialog that asks before it deletes a document. Return the function that opens it.
 * @param {string} id the dialog's ID. The IDs of its parts start with it
 * @returns {(title: string, path: string, token: string, onDeleted: () => void) => void}
 */
export function startDeletion(id) {
  const dialog = startDialog(id);
  const yes = byId(`${id}-yes`, HTMLButtonElement);
  const problem = byId(`${id}-problem`);
  return (title, path, token, onDeleted) => {
    setText(byId(`${id}-title`), title);
    setText(problem, "");
    yes.onclick = async () => {
      const answer = await whileDisabled(yes, ask(path, token, "DELETE"));
      // The class may already be deleted.
      if ("error" in answer && answer.error?.code !== "unknown_class") return setText(problem, reasonOf(answer));
      dialog.close();
      onDeleted();
    };
    dialog.showModal();
  };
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
    if (answer.ok) download(await answer.blob(), name);
    else toast(reasonOf(await answer.json()));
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
  return new Date(ms).toLocaleString(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });
}

/** Format a date. @param {number} ms */
export function day(ms) {
  return new Date(ms).toLocaleDateString(document.documentElement.lang, { dateStyle: "medium" });
}

/** Format the time of day. @param {number} ms */
export function timeOfDay(ms) {
  return new Date(ms).toLocaleTimeString(document.documentElement.lang, { timeStyle: "short" });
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
  return {
    method,
    headers: { Authorization: `Bearer ${token}`, Accept: "application/json", "Content-Type": "application/json" },
  };
}
