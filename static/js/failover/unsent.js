/**
 * Logs that the server doesn't have yet. They stay in the browser's storage until it does, so closing the tab loses nothing.
 *
 * @import { Error as Refusal, RoomLog } from "../protocol.js"
 *
 * @typedef {RoomLog & { connection: string }} OfflineLog `connection` is the ID of the socket that broke
 */
import { keep, recall, UNSENT } from "../lib/storage.js";
import { urlOf } from "../lib/urls.js";

const SEND_MS = 20_000;

/** Return the logs of all tabs, parents before their branches. @returns {OfflineLog[]} */
export function unsentLogs() {
  try {
    return JSON.parse(recall(UNSENT) ?? "[]").filter((/** @type {any} */ log) => log?.row?.id);
  } catch {
    return [];
  }
}

/** Add or update logs, and return whether the browser has stored them. @param {OfflineLog[]} logs */
export function storeLogs(logs) {
  return write([...new Map([...unsentLogs(), ...logs].map((log) => [keyOf(log), log])).values()]);
}

/**
 * Send logs to the server, and remove them from the storage, unless another attempt is needed.
 * @param {OfflineLog[]} logs
 * @returns {Promise<{ rooms: Map<string, string>, refusals: Map<string, Refusal>, isComplete: boolean }>} by the ID of each
 *   log: the room that has it now, or why the server will never accept it
 */
export async function sendLogs(logs) {
  const sent = { rooms: new Map(), refusals: new Map(), isComplete: false };
  for (const log of logs) {
    const answer = await post(log).catch(() => null);
    if (answer?.room) sent.rooms.set(log.row.id, answer.room);
    else if (answer?.error) sent.refusals.set(log.row.id, answer.error);
    else return sent;
    // The tab that the log belongs to may have added to it.
    write(unsentLogs().filter((other) => keyOf(other) !== keyOf(log) || other.entries.length > log.entries.length));
  }
  return { ...sent, isComplete: true };
}

/** Return the server's answer, or null if it may accept the log later. @param {OfflineLog} log */
async function post(log) {
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(log), signal: AbortSignal.timeout(SEND_MS) };
  const response = await fetch(urlOf(`r/${log.row.id}/log?lang=${document.documentElement.lang}`), request);
  const answer = await response.json();
  return response.status >= 429 || answer.error?.code === "moved" ? null : answer;
}

/** @param {OfflineLog} log */
function keyOf({ row, connection }) {
  return `${row.id} ${connection}`;
}

/** @param {OfflineLog[]} logs */
function write(logs) {
  const text = logs.length ? JSON.stringify(logs) : null;
  keep(UNSENT, text);
  return recall(UNSENT) === text;
}
