/**
 * Links for other people. Each has an address that their devices can open, or else the page says what to do.
 * Next to any link that you show, render `<address-warning>`, or call `warnBelow`. Copying a link warns automatically.
 */
import { announce } from "./announcer.js";
import { byId, createElement, setText, toast } from "./dom.js";
import { urlOf } from "./urls.js";
import { t } from "./words.js";

const THIS_COMPUTER = /^(127(\.\d+){3}|0\.0\.0\.0|\[::(1|ffff:7f\w\w:\w+)?\]|(.+\.)?localhost\.?)$/;
const CHECK_NETWORK_MS = 3000;
const SHARE_COMMANDS = ["make run ARGS=--share", "py run.py --share", "quorumscope serve --share"];

/** Return a full URL for another device. @param {string} path */
export function sharedUrlOf(path) {
  return forOtherDevices(urlOf(path));
}

/** Replace localhost in one of the site's URLs, if the server is shared with its network. @param {string} url */
export function forOtherDevices(url) {
  const { origin } = new URL(urlOf(""));
  return url.replace(origin, document.documentElement.dataset.shared || origin);
}

/** Return a URL as people type it on another device, without its scheme. @param {string} path */
export function shortUrl(path) {
  return sharedUrlOf(path).replace(/^https?:\/\//, "");
}

/** Return why other devices can't open the site's links, or null if they can. */
export function whyUnreachable() {
  const { shared, python, forwarded } = document.documentElement.dataset;
  if (shared || !THIS_COMPUTER.test(location.hostname)) return null;
  // Only a static site runs Python in the browser.
  if (python) return "not_published";
  if (forwarded !== undefined) return "forwarded";
  return shared === "" ? "no_network" : "not_shared";
}

/** Return what to do about that: a sentence, and any commands. The list is empty if all is well. */
function advice() {
  const reason = whyUnreachable();
  if (!reason) return [];
  return [t(`unreachable.${reason}`), ...(reason === "not_shared" ? SHARE_COMMANDS : [])];
}

/** Ask the server for its address. If that has changed, the document gets the event "network". */
export async function checkNetwork() {
  const { dataset } = document.documentElement;
  if (dataset.python || !THIS_COMPUTER.test(location.hostname)) return;
  try {
    const { origin } = await (await fetch(urlOf("network"))).json();
    if (origin === undefined || origin === (dataset.shared ?? null)) return;
    if (origin === null) delete dataset.shared;
    else dataset.shared = origin;
    document.dispatchEvent(new Event("network"));
  } catch {
    // The server may be restarting. The next check is soon enough.
  }
}

/** Copy one of the site's URLs for another device. This fails on pages that aren't secure. @param {string} url */
export async function copyUrl(url) {
  const [sentence, ...commands] = advice();
  if (sentence) toast(`${sentence} ${commands.join(" · ")}`);
  await navigator.clipboard.writeText(forOtherDevices(url));
}

/** Copy the text of the field whose ID is in `data-copy`. @param {HTMLButtonElement} button */
export async function copy(button) {
  const field = /** @type {HTMLInputElement | HTMLTextAreaElement} */ (byId(button.dataset.copy ?? "", HTMLElement));
  if (field.value.includes(urlOf(""))) warnBelow(button.parentElement);
  try {
    await navigator.clipboard.writeText(field.value);
    setText(button, t("share.copied"));
    announce(t("share.copied"), button);
    setTimeout(() => setText(button, t("share.copy")), 2000);
  } catch {
    field.select();
    toast(t("share.copy_by_hand"));
  }
}

/** Add the warning, unless the page or its dialog already has one. @param {Element | null} element */
export function warnBelow(element) {
  if (element?.closest("dialog, body")?.querySelector("address-warning")) return;
  element?.after(document.createElement("address-warning"));
}

/** @param {Element} warning */
function fillWarning(warning) {
  const [sentence = "", ...commands] = advice();
  warning.className = "card small accent address-warning";
  warning.toggleAttribute("hidden", !sentence);
  const lines = commands.map((text) => Object.assign(createElement("code", "", text), { translate: false }));
  warning.replaceChildren(createElement("p", "", sentence), ...lines);
}

if (globalThis.customElements) {
  customElements.define(
    "address-warning",
    class extends HTMLElement {
      connectedCallback() {
        fillWarning(this);
      }
    },
  );
  document.addEventListener("network", () => document.querySelectorAll("address-warning").forEach(fillWarning));
  // The server may have been restarted with --share.
  document.addEventListener("reconnected", checkNetwork);
  // A laptop's address can change while a page is open.
  setInterval(() => "shared" in document.documentElement.dataset && checkNetwork(), CHECK_NETWORK_MS);
}
