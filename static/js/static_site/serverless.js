/** Runs before each page of a site without a server, and does what the server would (webapp/static_site). */
import { canRunPython } from "../compatibility/python.js";
import { readBoot } from "../lib/boot.js";
import { byId, setText, toast } from "../lib/dom.js";
import { languageFor } from "../lib/languages.js";
import { showLink } from "../lib/theme.js";
import { inLanguage } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { folderAddresses, readQuery } from "../local/addresses.js";
import { DownloadError } from "../local/download.js";
import { LocalEngine } from "../local/engine.js";
import { showLoadingStatus } from "./loading_status.js";

start();

function start() {
  const { site = "", top = "", python = "" } = document.documentElement.dataset;
  const home = new URL(site, location.href);
  const root = new URL(top, location.href);
  const addresses = folderAddresses(home, root);
  // The sandbox changes the page's address. Relative links would then lead elsewhere.
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (
    document.querySelectorAll(":is(a, [rel=icon], [rel=manifest])[href^='.']")
  ))
    link.setAttribute("href", link.href);
  byId("boot", HTMLScriptElement).text = JSON.stringify(readQuery(readBoot(), addresses.current()));

  const engine = parentEngine() ?? new LocalEngine(python, { persist: true });
  Object.assign(window, { quorumscopeEngine: engine, quorumscopeAddresses: addresses });
  const requested = languageFor([new URLSearchParams(location.search).get("lang")]);
  if (requested && requested !== document.documentElement.lang)
    return location.replace(inLanguage(requested, home.href, root.href));
  if (document.getElementById("toasts")) {
    engine.addEventListener("unsaved", () => toast(t("local.unsaved")));
    engine.addEventListener("locked", () => toast(t("local.locked")));
  }
  offerOffline(engine, root);
  const wayToLessons = document.querySelector("[data-leads-to-lessons]");
  if (wayToLessons) prepareWhenSeen(wayToLessons, engine);
  else showLoadingStatus(engine);
  if (document.getElementById("link")) void startPython(engine);
  else if (!canRunPython()) warnAboutPython();
}

/** Load Python once the reader sees a part of the page, unless they save data. @param {Element} part @param {LocalEngine} engine */
function prepareWhenSeen(part, engine) {
  const { connection } = /** @type {{ connection?: { saveData: boolean } }} */ (navigator);
  if (!canRunPython() || connection?.saveData || matchMedia("(prefers-reduced-data: reduce)").matches) return;
  const observer = new IntersectionObserver((entries) => {
    if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
    observer.disconnect();
    // The lesson tries again, and reports a failure.
    engine.prepareNextPage().catch(() => {});
  });
  observer.observe(part);
}

/** In an iframe, return the parent page's engine. The examples page shares one that way. @returns {LocalEngine | undefined} */
function parentEngine() {
  return /** @type {any} */ (frameElement?.ownerDocument.defaultView)?.quorumscopeEngine;
}

/** Start Python for a page with a room. @param {LocalEngine} engine */
async function startPython(engine) {
  try {
    await engine.start().ready;
  } catch (error) {
    // The page's socket reports the same failure first, but can't say why.
    await new Promise((resolve) => setTimeout(resolve));
    showLink("none");
    setText(byId("caption", HTMLElement), whyNoPython(error));
  }
}

/** @param {unknown} error */
function whyNoPython(error) {
  if (!canRunPython()) return t("local.unsupported");
  return t(error instanceof DownloadError ? "local.unreachable" : "local.failed");
}

/** Pages without a room need Python, too, but only later. The warning for old browsers says more, so it stays. */
function warnAboutPython() {
  const warning = byId("old-browser");
  if (document.documentElement.classList.contains("has-scripts")) setText(warning, t("local.unsupported"));
  warning.hidden = false;
}

/** @param {ServiceWorker | null | undefined} worker */
function savedLanguages(worker) {
  return worker ? (new URL(worker.scriptURL).searchParams.get("languages") ?? "en").split(",") : [];
}

/**
 * Store the site in this language when the visitor asks. The browser then keeps it up to date.
 *  @param {LocalEngine} engine  @param {URL} root
 */
function offerOffline(engine, root) {
  const button = document.getElementById("offline");
  // Browsers only allow this with HTTPS or on localhost.
  if (!button || !navigator.serviceWorker) return;
  const showState = (/** @type {"storing" | "stored" | "failed"} */ state) => {
    setText(button, t(`local.offline.${state}`));
    button.ariaDisabled = String(state !== "failed");
  };
  button.hidden = false;
  const { lang } = document.documentElement;
  if (savedLanguages(navigator.serviceWorker.controller).includes(lang)) showState("stored");
  button.addEventListener("click", async (event) => {
    // The menu stays open, because this button shows the progress.
    event.stopPropagation();
    if (button.ariaDisabled === "true") return;
    showState("storing");
    try {
      await installServiceWorker(root, lang);
      await engine.prepareSnapshot();
      showState("stored");
    } catch {
      showState("failed");
    }
  });
}

/**
 * Add a language to those that the service worker stores, and wait until it's active.
 *  @param {URL} root  @param {string} language
 */
async function installServiceWorker(root, language) {
  // Another tab may have saved its language since this page was loaded, or may still be saving it.
  const registration = await navigator.serviceWorker.getRegistration(root);
  const languages = new Set([...savedLanguages(registration?.installing ?? registration?.active), language]);
  const script = new URL(`service-worker.js?languages=${[...languages]}`, root);
  const { installing } = await navigator.serviceWorker.register(script);
  if (!installing) return navigator.serviceWorker.ready;
  return new Promise((resolve, reject) => {
    installing.addEventListener("statechange", () => {
      if (installing.state === "redundant") reject();
      if (installing.state === "activated") resolve(null);
    });
  });
}
