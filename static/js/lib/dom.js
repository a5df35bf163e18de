/** Find, make, and fill elements, save data, and show short messages. */
import { announce } from "./announcer.js";

/**
 * Return the element with an ID. If it's missing or of another class, throw an error, because that's a mistake in a
 * template.
 * @template {HTMLElement} [T=HTMLElement]
 * @param {string} id
 * @param {new () => T} [kind]
 * @returns {T}
 */
export function byId(id, kind = /** @type {any} */ (HTMLElement)) {
  const element = document.getElementById(id);
  if (!(element instanceof kind)) throw new Error(`the page has no ${kind.name} #${id}`);
  return element;
}

/** @param {string} id @param {(event: MouseEvent) => unknown} listener */
export function onClick(id, listener) {
  byId(id).addEventListener("click", listener);
}

/** Handle a form without leaving the page. @param {HTMLElement} form @param {() => unknown} act */
export function onSubmit(form, act) {
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    act();
  });
}

/**
 * Return a function that does nothing while its previous call is in progress, so that a double click counts once.
 * @template {unknown[]} Values
 * @param {(...values: Values) => Promise<unknown>} act
 */
export function oneAtATime(act) {
  /** @type {Promise<unknown> | null} */
  let running = null;
  return (/** @type {Values} */ ...values) => {
    running ??= act(...values).finally(() => {
      running = null;
    });
    return running;
  };
}

/**
 * Disable a button until its request ends.
 * @template T
 * @param {HTMLButtonElement} button
 * @param {Promise<T>} request
 */
export function whileDisabled(button, request) {
  button.disabled = true;
  return request.finally(() => (button.disabled = false));
}

/**
 * Create an element with a class and a text.
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {string} [className]
 * @param {string} [text]
 */
export function createElement(tag, className = "", text = "") {
  const element = document.createElement(tag);
  if (className) element.className = className;
  if (text) element.textContent = text;
  return element;
}

/**
 * Set the options of a select or a datalist, if they've changed. The user's choice stays selected.
 * @param {HTMLSelectElement | HTMLDataListElement} field
 * @param {[value: string, text: string][]} choices
 */
export function options(field, choices) {
  const signature = JSON.stringify(choices);
  if (field.dataset.options === signature) return;
  field.dataset.options = signature;
  const chosen = field instanceof HTMLSelectElement ? field.value : "";
  field.replaceChildren(...choices.map(([value, text]) => new Option(text, value)));
  if (field instanceof HTMLSelectElement && choices.some(([value]) => value === chosen)) field.value = chosen;
}

/** Set an element's text, if it has changed. @param {Element} element @param {string} text */
export function setText(element, text) {
  if (element.textContent === text) return;
  const { firstChild, lastChild } = element;
  // Replacing a child would make the browser check every `:has()` above it.
  if (text && firstChild === lastChild && firstChild?.nodeName === "#text") firstChild.nodeValue = text;
  else element.textContent = text;
}

/**
 * Show why a form failed, and announce it, even if it's the same reason as last time.
 * @param {Element} element @param {string} text "": there's no problem
 */
export function showProblem(element, text) {
  setText(element, text);
  announce(text, element);
}

/** Set the text next to a button's icon, which is in a span. @param {Element} button @param {string} text */
export function setLabel(button, text) {
  setText(/** @type {Element} */ (button.querySelector("span")), text);
}

/** Return true if an element is hidden, or in a section that isn't expanded. @param {Element} element */
export function isFolded(element) {
  return element.closest("[hidden], details:not([open])") !== null;
}

/** Some browsers give these a box, but don't draw it. */
const COLLAPSED = "details:not([open]) > :not(summary)";

/** Return true if an element is drawn, even if it's out of sight. @param {Element} element */
export const isRendered = (element) => !element.closest(COLLAPSED) && element.getClientRects().length > 0;

/** @param {KeyboardEvent} event */
export const hasModifier = ({ ctrlKey, metaKey, altKey }) => ctrlKey || metaKey || altKey;

/** Save a file through the browser. @param {Blob} blob @param {string} name */
export function download(blob, name) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
  // Safari only reads the file once its user has allowed the download.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

const LASTS_MS = 6000;

/** Show a short message, such as why an action failed. @param {string} text */
export function toast(text) {
  const box = byId("toasts", HTMLElement);
  if (box.lastElementChild?.textContent === text) box.lastElementChild.remove();
  const message = createElement("p", "card small solid toast", text);
  // Screen readers get it from the announcer.
  message.setAttribute("aria-hidden", "true");
  box.append(message);
  announce(text);
  setTimeout(() => message.remove(), LASTS_MS);
}
