/**
 * A notice for a room that was made with an older version, if its log could only be replayed in part. It's loaded only
 * for such rooms.
 *
 * @import { Stopped } from "../protocol.js"
 */
import { html, render } from "lit";
import { byId, createElement } from "../lib/dom.js";
import { readStored, writeStored } from "../lib/storage.js";
import { milliseconds, t } from "../lib/words.js";

/** Show the notice until it's dismissed in this tab. @param {string} room @param {Stopped} stopped */
export function showStopped(room, stopped) {
  const dismissed = `quorumscope.stopped.${room}`;
  if (readStored(dismissed, true) !== null) return;
  const notice = createElement("div", "toast notice");
  const dismiss = () => {
    writeStored(dismissed, "", true);
    notice.remove();
  };
  render(html`<p>${stoppedText(stopped)}</p><button @click=${dismiss}>${t("older.dismiss")}</button>`, notice);
  byId("toasts", HTMLElement).append(notice);
}

/** @param {Stopped} stopped */
export function stoppedText({ at_us, command, code, facts }) {
  return t("older.stopped", {
    ms: milliseconds(at_us),
    command: command.replace("_", " "),
    reason: t(`refused.${code}`, facts),
  });
}
