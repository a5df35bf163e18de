/** Ask for a reload once the site has been updated. The page never reloads itself, because it may have unsaved work. */
import { announce } from "./announcer.js";
import { byId } from "./dom.js";
import { checkVersion } from "./http.js";
import { addresses } from "./urls.js";

/** The event "outdated" comes from any request, or from the socket. */
export function watchForUpdates() {
  // A site without a server has no such notice.
  const notice = document.getElementById("outdated");
  if (!notice) return;
  document.addEventListener("outdated", () => {
    if (!notice.hidden) return;
    notice.hidden = false;
    announce(byId("outdated-text", HTMLElement).textContent ?? "");
  });
  byId("outdated-reload", HTMLElement).addEventListener("click", () => location.reload());
  byId("outdated-dismiss", HTMLElement).addEventListener("click", () => (notice.hidden = true));
  // Many pages send no requests, and a tab can stay open for days.
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) return;
    fetch(`${addresses.top()}healthz?lang=en`, { method: "HEAD" }).then(checkVersion, () => {});
  });
}
