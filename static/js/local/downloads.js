/** Downloads of files that the engine in this browser makes. */
import { download, toast } from "../lib/dom.js";
import { fetchFrom } from "../lib/http.js";
import { say } from "../lib/words.js";

/** Let the engine answer a link to one of a room's files. @param {MouseEvent} event @param {URL} home */
export function saveDownload(event, home) {
  const link = /** @type {HTMLAnchorElement | null} */ (/** @type {Element} */ (event.target).closest("a[download]"));
  if (!link?.href.startsWith(`${home}r/`)) return;
  event.preventDefault();
  fetchFrom(link.href.slice(home.href.length))
    .then(async (answer) => (answer.ok ? download(await answer.blob(), link.pathname.split(/\//).slice(-2).join(".")) : toast((await answer.json()).error.sentence)))
    .catch(() => toast(say("share.failed")));
}
