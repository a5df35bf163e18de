/**
 * Glossary terms in the prose. A button with `data-term` opens its definition below the paragraph. Only one is open at
 * a time, and Escape closes it.
 */
import { html, nothing, render } from "lit";
import { createElement } from "../lib/dom.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

const ID = "term-note";

/** @param {HTMLElement} root an element that contains the prose, now or later */
export function startTerms(root) {
  /** The open term. @type {HTMLElement | null} */
  let open = null;
  const close = () => {
    open?.setAttribute("aria-expanded", "false");
    open?.removeAttribute("aria-controls");
    document.getElementById(ID)?.remove();
    open = null;
  };
  for (const term of root.querySelectorAll("[data-term]")) term.setAttribute("aria-expanded", "false");
  root.addEventListener("click", (event) => {
    const term = /** @type {HTMLElement} */ (event.target).closest("[data-term]");
    if (!(term instanceof HTMLElement)) return;
    // If the term is in a choice's label, don't select the choice.
    event.preventDefault();
    const isOpen = term === open;
    close();
    if (isOpen) return;
    open = term;
    const box = note(term.dataset.term ?? "");
    place(term, box);
    box.scrollIntoView({ block: "nearest" });
    term.setAttribute("aria-expanded", "true");
    term.setAttribute("aria-controls", ID);
  });
  // Handle Escape first, so that it closes nothing else.
  addEventListener(
    "keydown",
    (event) => {
      if (event.key !== "Escape" || !open || document.querySelector("dialog[open]")) return;
      event.stopPropagation();
      const wasInside = document.getElementById(ID)?.contains(document.activeElement);
      const term = open;
      close();
      if (wasInside) term.focus();
    },
    { capture: true },
  );
}

/**
 * Return a plain text in which the first use of each term is a button.
 * @param {string} text @param {string[]} ids of the terms @returns {unknown}
 */
export function withTerms(text, [id, ...others]) {
  if (!id) return text;
  const word = t(`term.${id}.word`).replace(/[^\p{L} -]/gu, ".");
  const use = new RegExp(`(?<![a-z_])${word}s?(?![a-z])`, "i").exec(text);
  if (!use) return withTerms(text, others);
  const button = html`<button class="term" type="button" data-term=${id} aria-expanded="false">${use[0]}</button>`;
  const before = text.slice(0, use.index);
  const after = text.slice(use.index + use[0].length);
  const unused = others.filter((other) => withTerms(before, [other]) === before);
  return [withTerms(before, others), button, withTerms(after, unused)];
}

/** @param {string} id the term's ID */
function note(id) {
  const box = createElement("div", "card small accent term-note");
  box.id = ID;
  box.setAttribute("role", "note");
  // There's no room for the glossary in an embedded page.
  const target = "embedded" in document.body.dataset ? "_blank" : nothing;
  render(
    html`<p><strong>${t(`term.${id}.word`)}</strong> ${t(`term.${id}.means`)} <a href=${urlOf(`glossary#${id}`)}
      target=${target} rel="noopener">${t("glossary.open")}</a></p>`,
    box,
  );
  return box;
}

/**
 * Insert a box at the nearest place where a block can follow the term.
 *  @param {HTMLElement} term  @param {HTMLElement} box
 */
function place(term, box) {
  const table = term.closest("table");
  const item = term.closest("li");
  if (table) table.after(box);
  else if (item) item.append(box);
  else (term.closest("p, h2, h3") ?? term).after(box);
}
