/** The links to this page in other languages. If the reader prefers one of them, offer it, but never go there. */
import { readStored, writeStored } from "./storage.js";
import { inLanguage } from "./urls.js";

const CHOSEN = "quorumscope.language";

/**
 * Return the site's language for the first tag that has one: es-MX gets es.
 * @param {readonly (string | null)[]} tags
 */
export function languageFor(tags) {
  const codes = document.documentElement.dataset.languages?.split(" ") ?? [];
  const codeFor = (/** @type {string | null} */ tag) =>
    codes.find((code) => code === tag) ??
    codes.find((code) => code.split("-")[0] === tag?.toLowerCase().split(/[-_]/)[0]);
  return tags.map(codeFor).find(Boolean);
}

export function startLanguages() {
  const links = /** @type {HTMLAnchorElement[]} */ ([...document.querySelectorAll(".languages [data-offer]")]);
  for (const link of links) link.addEventListener("click", choose);
  const current = links.find((link) => link.hasAttribute("aria-current"));
  const fromBrowser = languageFor(navigator.languages);
  // Many browsers are set to English by default, so that says little about someone who has opened a translation.
  const code = readStored(CHOSEN) ?? (fromBrowser === "en" ? null : fromBrowser);
  const preferred = links.find((link) => link.lang === code);
  const offer = document.getElementById("language-offer");
  if (!offer || !current || !preferred || preferred === current) return;
  const { href, lang, dataset } = preferred;
  const link = Object.assign(document.createElement("a"), { href, lang, textContent: dataset.offer, onclick: choose });
  offer.prepend(link);
  offer.hidden = false;
  offer.querySelector("button")?.addEventListener("click", () => {
    writeStored(CHOSEN, current.lang);
    offer.hidden = true;
  });
}

/** @param {Event} event */
function choose(event) {
  const link = /** @type {HTMLAnchorElement} */ (event.currentTarget);
  // The address may have got a room or a fragment since the page was loaded.
  link.href = inLanguage(link.lang);
  writeStored(CHOSEN, link.lang);
}
