/** Go on with a login if only registered platforms are around this frame. Otherwise, offer a new tab. */
import { readBoot } from "../lib/boot.js";
import { byId } from "../lib/dom.js";

/** @type {{ platforms: string[] }} */
const { platforms } = readBoot();
const known = platforms.map((url) => new URL(url).origin);
// Older versions of Firefox only name the nearest site.
const nearest = () => (parent === top && document.referrer ? new URL(document.referrer).origin : "");
const ancestors = Array.from(location.ancestorOrigins ?? [nearest()]);

if (ancestors.every((origin) => known.includes(origin))) location.replace(byId("stay", HTMLAnchorElement).href);
else byId("main").hidden = false;

// A platform may accept each login only once.
byId("new-tab").addEventListener("click", () => {
  byId("ways").hidden = true;
  byId("used").hidden = false;
});
