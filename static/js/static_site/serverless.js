/** Runs before each page of a site without a server, and does what the server would (webapp/static_site). */
import { byId, download, toast } from "../lib/dom.js";
import { fetchFrom, useEngine } from "../lib/http.js";
import { addresses } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { folderAddresses, readQuery, switchesLanguage } from "../local/addresses.js";
import { LocalEngine } from "../local/engine.js";

/** After Python has started, leave the processor to the page for this long. */
const FIRST_CLICK_MS = 2000;

start(/** @type {any} */ (window).quorumscopeSite);

/**
 * @param {{ languages: string[], words: Record<string, string> }} site the codes of all languages, and this one's texts
 */
function start({ languages, words }) {
  const { site = "", top = "", python = "" } = document.documentElement.dataset;
  const [home, root] = [new URL(site, location.href), new URL(top, location.href)];
  Object.assign(addresses, folderAddresses(home));
  // The sandbox changes the page's address. Relative links would then lead elsewhere.
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (
    document.querySelectorAll(":is(a, [rel=icon], [rel=manifest])[href^='.']")
  ))
    link.setAttribute("href", link.href);
  const script = byId("boot", HTMLScriptElement);
  const boot = readQuery({ ...JSON.parse(script.text), words });
  script.text = JSON.stringify(boot);

  // No link leads back to the room on the home page.
  const engine = parentEngine() ?? new LocalEngine(python, { persist: addresses.current() !== "" });
  useEngine(engine);
  Object.assign(window, { quorumscopeEngine: engine });
  if (switchesLanguage(languages, home, root)) return;
  document.addEventListener("click", (event) => saveDownload(event, home));
  engine.addEventListener("unsaved", () => document.getElementById("toasts") && toast(t("local.unsaved")));
  if (document.getElementById("link")) {
    engine.start();
    const preview = import("./preview.js");
    // By then, the page's own script has run.
    addEventListener("DOMContentLoaded", () => void preview.then(({ showPreview }) => showPreview(boot, engine)));
  }
  // Visitors of another site's page haven't asked for all of this one.
  if (parent === window) addEventListener("load", () => void cacheForOffline(engine, root));
}

/** Return the engine of the page around this frame, such as the quiz. @returns {LocalEngine | undefined} */
function parentEngine() {
  return /** @type {any} */ (frameElement?.ownerDocument.defaultView)?.quorumscopeEngine;
}

/** Let the engine answer a link to one of a room's files. @param {MouseEvent} event @param {URL} home */
function saveDownload(event, home) {
  const link = /** @type {HTMLAnchorElement | null} */ (/** @type {Element} */ (event.target).closest("a[download]"));
  if (!link?.href.startsWith(`${home}r/`)) return;
  event.preventDefault();
  fetchFrom(link.href.slice(home.href.length))
    .then(async (answer) =>
      answer.ok
        ? download(await answer.blob(), link.pathname.split(/\//).slice(-2).join("."))
        : toast((await answer.json()).error.sentence),
    )
    .catch(() => toast(t("share.failed")));
}

/** Download the rest of the site, once the page has what it needs. @param {LocalEngine} engine @param {URL} root */
async function cacheForOffline(engine, root) {
  try {
    if (engine.rooms)
      await engine.rooms.ready.then(() => new Promise((resolve) => setTimeout(resolve, FIRST_CLICK_MS)));
    await navigator.serviceWorker.register(new URL("service-worker.js", root));
    await navigator.serviceWorker.ready;
    await engine.prepareSnapshot();
  } catch {
    // Browsers only allow this with HTTPS or on localhost. The site still works online.
  }
}
