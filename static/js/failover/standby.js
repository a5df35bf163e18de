/**
 * Get a page ready to continue without the server.
 *
 * @import { App } from "../app.js"
 */
import { toast } from "../lib/dom.js";
import { engine } from "../lib/http.js";
import { urlOf } from "../lib/urls.js";
import { say } from "../lib/words.js";
import { saveDownload } from "../local/downloads.js";
import { LocalEngine } from "../local/engine.js";
import { FailoverSocket } from "./socket.js";
import { sendLogs, unsentLogs } from "./unsent.js";

const RETRY_MS = 20_000;
/** With this much memory, Python starts in advance. It takes over 100 MB, so other devices start it when it's needed. */
const PLENTY_GB = 8;

/** Not all browsers have these. */
const device = /** @type {{ connection?: { saveData: boolean }, deviceMemory?: number }} */ (navigator);

let hasBegun = false;

/** Download the files, then put a FailoverSocket into the connection. If that fails, a later call tries again. @param {App} app */
export async function prepare({ boot: { runtime }, connection, playhead, run }) {
  if (hasBegun || !runtime || device.connection?.saveData) return;
  hasBegun = true;
  try {
    const urls = JSON.parse(await (await load(`${runtime}?lang=${document.documentElement.lang}`)).text());
    // One at a time, so that the room's frames don't have to wait.
    for (const url of urls) await load(url);
  } catch {
    setTimeout(() => (hasBegun = false), RETRY_MS);
    return;
  }
  const socket = new FailoverSocket({ connection, playhead, run }, new LocalEngine(runtime));
  connection.socket = /** @type {any} */ (socket);
  connection.listen();
  if ((device.deviceMemory ?? 0) >= PLENTY_GB) socket.engine.start();
  document.addEventListener("click", (event) => engine && saveDownload(event, new URL(urlOf(""))));
  addEventListener("beforeunload", (event) => socket.save() || event.preventDefault());
}

/** Send what earlier pages did offline. Call this before the page joins its room. @param {App} app */
export async function recover({ connection }) {
  const { rooms, refusals } = await sendLogs(unsentLogs());
  connection.room &&= rooms.get(connection.room) ?? connection.room;
  for (const { sentence } of refusals.values()) toast(say("link.unsent", { reason: sentence }));
}

/** @param {string} url */
async function load(url) {
  const response = await fetch(url, { priority: "low" });
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return response.blob();
}
