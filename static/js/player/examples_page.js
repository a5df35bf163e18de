/** Examples of embedded clusters. The code to copy is made from each example itself. */
import { byId } from "../lib/dom.js";
import { copy, sharedUrlOf } from "../lib/links.js";
import { startReadingPage } from "../lib/theme.js";

startReadingPage();
const format = byId("format", HTMLSelectElement);

/** @param {Element} example */
function scriptCode(example) {
  const attributes = [...example.attributes].map(({ name, value }) => (value ? `${name}="${value}"` : name));
  return `<script src="${sharedUrlOf("embed/quorum-scope.js")}"></script>\n<quorum-scope ${attributes.join(" ")}></quorum-scope>`;
}

/** @param {Element} example @param {string} title */
function frameCode(example, title) {
  const { height, ...options } = Object.fromEntries([...example.attributes].map(({ name, value }) => [name, value]));
  const address = sharedUrlOf(`embed#${new URLSearchParams(options)}`).replaceAll("&", "&amp;");
  return `<iframe src="${address}" title="${title}" width="100%" height="${height}" loading="lazy"></iframe>`;
}

function drawCode() {
  for (const section of document.querySelectorAll(".example")) {
    const example = /** @type {Element} */ (section.querySelector("quorum-scope"));
    const title = section.querySelector("h2")?.textContent ?? "";
    byId(`${section.id}-code`, HTMLTextAreaElement).value =
      format.value === "iframe" ? frameCode(example, title) : scriptCode(example);
  }
}

drawCode();
format.addEventListener("change", drawCode);
for (const button of document.querySelectorAll("[data-copy]"))
  button.addEventListener("click", () => void copy(/** @type {HTMLButtonElement} */ (button)));
