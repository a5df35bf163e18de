/**
 * A notice for a room that was made with an older version, if its log could only be replayed in part. It's loaded only
 * for such rooms.
 *
 * @import { Stopped } from "../protocol.js"
 */
import { html, render } from "lit";
import { byId, download, make, toast } from "../lib/dom.js";
import { fetchFrom } from "../lib/http.js";
import { keep, recall } from "../lib/storage.js";
import { milliseconds, say } from "../lib/words.js";

/** Show the notice until it's dismissed in this tab. @param {string} room @param {Stopped} stopped */
export function showStopped(room, stopped) {
  const dismissed = `quorumscope.stopped.${room}`;
  if (recall(dismissed, true) !== null) return;
  const notice = make("div", "toast notice");
  const dismiss = () => {
    keep(dismissed, "", true);
    notice.remove();
  };
  const saveLog = () => void save(room).catch(() => toast(say("older.failed")));
  render(
    html`<p>${stoppedText(stopped)}</p><button @click=${saveLog}>${say("older.download")}</button><button @click=${dismiss}>${say("older.dismiss")}</button>`,
    notice,
  );
  byId("toasts", HTMLElement).append(notice);
}

/** @param {Stopped} stopped */
export function stoppedText({ at_us, command, code, facts }) {
  return say("older.stopped", {
    ms: milliseconds(at_us),
    command: command.replace("_", " "),
    reason: say(`refused.${code}`, facts),
  });
}

/** Download the original log, with the access token if the room belongs to a class. @param {string} room */
async function save(room) {
  const answer = await fetchFrom(`r/${room}/original.jsonl`);
  if (!answer.ok) throw new Error(answer.statusText);
  download(await answer.blob(), `${room}.original.jsonl`);
}
