/** The results in the search dialog. This is a separate bundle, which lib/search.js loads at the first search. */
import { byId } from "../lib/dom.js";
import { loadStyles } from "../lib/styles.js";
import { createSearch } from "./ranking.js";

/** @param {URL} url the page that lists everything (templates/search/search.html) */
export async function startResults(url) {
  const [answer] = await Promise.all([fetch(url), loadStyles("search_results")]);
  const page = new DOMParser().parseFromString(await answer.text(), "text/html");
  const list = /** @type {HTMLElement} */ (page.getElementById("everything"));
  const links = [...list.querySelectorAll("a")];
  const entries = links.map((link) => {
    const [title, about] = [...link.querySelectorAll("b, small")].map((part) => part.textContent);
    // In a static site, links are relative to their page.
    link.href = new URL(link.getAttribute("href") ?? "", answer.url || url).href;
    return { kind: "", also: "", text: "", ...link.dataset, title, about };
  });
  const search = createSearch(entries, list.dataset);
  const field = byId("search-words", HTMLInputElement);
  const status = byId("search-status");
  const hits = byId("search-hits");

  function show() {
    const words = field.value.trim();
    const { found, unknown, split } = search(words);
    hits.replaceChildren(...found.map((place) => document.importNode(links[place], true)));
    for (const title of hits.querySelectorAll("b"))
      title.replaceChildren(...split(title.textContent).map(({ text, isMatch }) => (isMatch ? marked(text) : text)));
    hits.parentElement?.scrollTo(0, 0);
    if (!found.length) showStatus(words, list.dataset.nothing);
    else if (unknown.length) showStatus(unknown.join(" "), list.dataset.partly);
    else showStatus(String(found.length), list.dataset.found);
  }

  /** Fill in a text's placeholder. Without a query, show nothing. @param {string} fact */
  function showStatus(fact, text = "") {
    status.textContent = field.value.trim() ? text.replace(/\{\w+\}/, () => fact) : "";
    // Only screen readers need the number of results.
    status.classList.toggle("unseen", text === list.dataset.found);
  }

  field.addEventListener("input", show);
  byId("search").addEventListener("keydown", (event) => {
    const stops = [field, ...hits.querySelectorAll("a")];
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const isEnterInField = event.key === "Enter" && event.target === field;
    if (event.isComposing || !(step || isEnterInField)) return;
    event.preventDefault();
    if (step) stops.at((stops.indexOf(/** @type {any} */ (event.target)) + step) % stops.length)?.focus();
    else stops[1]?.click();
  });
  // A result may be on this page.
  hits.addEventListener("click", () => byId("search", HTMLDialogElement).close());
  show();
}

const marked = (/** @type {string} */ word) => Object.assign(document.createElement("mark"), { textContent: word });
