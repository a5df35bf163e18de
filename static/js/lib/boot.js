/** The data that the server sends with every page, and its texts (webapp/server/http/responses.py). */
import { byId } from "./dom.js";
import { useProtocols } from "./protocols.js";
import { useWords } from "./words.js";

/** Return the page's data, and start to use its words and protocols. @returns {any} */
export function readBoot() {
  const boot = JSON.parse(byId("boot", HTMLScriptElement).text);
  useWords(/** @type {any} */ (window).quorumscopeWords);
  useProtocols(boot.protocols);
  return boot;
}
