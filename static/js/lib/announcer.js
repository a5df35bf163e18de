/**
 * The page's only live region. Everything that a screen reader should say without being asked goes through it.
 *
 * A live region that's drawn on the page is read in scraps, because only its changed pieces count, and several regions
 * cut each other off. So this one gets whole sentences as plain text, one announcement after another.
 *
 * Orca drops announcements when the focus moves, and while it's behind with a page's changes. It never drops a move of
 * the focus. So a text that comes with a new screen is read with the focus instead: see `focusText`.
 *
 * @typedef {{ text: string, topic: unknown }} Announcement
 */
import { joinSentences, t, withPeriod } from "./words.js";

/** How long to wait for more sentences. A key or a move of the focus would also interrupt speech that starts sooner. */
const GATHER_MS = 250;
/** The focus often moves when much of the page changes. Orca drops an announcement that's among those changes. */
const AFTER_FOCUS_MS = 1000;
/** About how long it takes to say a byte of UTF-8. That also fits Chinese, where a character has three. */
const BYTE_MS = 50;
/** After this time, a text is removed, so that no one comes across old news while reading the page. */
const KEPT_MS = 7000;
const BLOCKS = "p, div, li, h1, h2, h3, tr, dd, figcaption, small, .headline, .majorities-result > strong";
/** The name of each symbol's text. @type {Record<string, string>} */
const SYMBOLS = { "∅": "tombstone", "→": "to", "⇄": "and", ">": "more", "≤": "at_most" };

/** @type {HTMLElement} */
let region;
/** @type {Announcement[]} */
let waiting = [];
/** The latest call of `speakIn`, which replaces earlier ones; null: it's over. @type {symbol | null} */
let scheduled = null;
/** The timer of each reason to wait. @type {Map<"speech" | "focus", ReturnType<typeof setTimeout>>} */
const pauses = new Map();
let isPadded = false;
/** @type {WeakSet<Element>} */
const watched = new WeakSet();

/** Announce the changes of each element with `data-announce`, and keep out of the way of the user's keys. */
export function startAnnouncer() {
  for (const element of document.querySelectorAll("[data-announce]")) announceChanges(element);
  document.addEventListener("focusin", () => pause("focus", AFTER_FOCUS_MS));
  // A screen reader stops speaking when the user acts. While they hold a key, only the last news of a topic is left.
  for (const type of ["keydown", "click", "input"]) {
    const interrupt = () => {
      endPause("speech");
      if (waiting.length) speakIn(GATHER_MS);
    };
    document.addEventListener(type, interrupt, { capture: true });
  }
}

/**
 * Have screen readers say whole sentences, in the page's language. Don't announce what the focus reads anyway.
 * @param {string} text "": say nothing, and drop the topic's waiting text
 * @param {unknown} [topic] for news that can come faster than speech, such as a caption or progress. It waits until
 *   the last announcement has been said, and newer news of the same topic replaces it. If it's drawn, the topic is its element
 */
export function announce(text, topic) {
  waiting = waiting.filter((other) => (topic ? other.topic !== topic : other.text !== text));
  if (!text) return;
  waiting.push({ text, topic });
  if (!scheduled || !topic) speakIn(GATHER_MS);
}

/**
 * Focus a text that isn't a control, and have screen readers say all of it.
 * @param {HTMLElement} element a form, or one with the role `group`. Orca ignores the name of a heading or a paragraph
 */
export function focusText(element) {
  element.tabIndex = -1;
  nameByText(element);
  element.focus({ preventScroll: true });
  // Later clicks on the text shouldn't focus it. If only the window has lost the focus, the element keeps it.
  element.onblur = () => {
    if (element !== document.activeElement) element.removeAttribute("tabindex");
  };
}

/**
 * Make an element's whole text its name, until it loses the focus. Otherwise, the focus only reads a line of it.
 * @param {Element} element @param {string} [hint] a sentence to add
 */
export function nameByText(element, hint) {
  element.setAttribute("aria-label", inWords(joinSentences([spokenText(element), hint])));
  // Someone who reads the page line by line would hear the text twice.
  element.addEventListener("blur", () => element.removeAttribute("aria-label"), { once: true });
}

/**
 * Announce an element's whole text now, and whenever it changes, unless it's hidden.
 * @param {Element} element
 * @param {boolean} [isNews] false: the text that it starts with isn't announced
 */
export function announceChanges(element, isNews = true) {
  if (watched.has(element)) return;
  watched.add(element);
  let last = isNews ? "" : null;
  const follow = () => {
    const text = element.closest("[hidden], :is(dialog, details):not([open])") ? "" : spokenText(element);
    if (last !== null && text !== last) announce(text, element);
    last = text;
  };
  const changes = { subtree: true, childList: true, characterData: true, attributeFilter: ["hidden"] };
  new MutationObserver(follow).observe(element, { ...changes, attributes: true });
  queueMicrotask(follow);
}

/**
 * Return what an element says, as sentences. Its buttons and choices are left out, and so is whatever is hidden.
 * @param {Element | null | undefined} element
 */
export function spokenText(element) {
  const lines = element ? linesOf(element).split("\n") : [];
  return joinSentences(lines.map((line) => asSentence(line.replace(/\s+/g, " ").trim())));
}

/** Return the text in a node, with each block on its own line. @param {Node} node @returns {string} */
function linesOf(node) {
  if (node.nodeName === "#text") return (node.nodeValue ?? "").replaceAll("\n", " ");
  if (!(node instanceof Element) || node.matches("[hidden], [aria-hidden=true], .button, .choices")) return "";
  if (getComputedStyle(node).display === "none") return "";
  if (node.matches("[role=img]")) return `\n${node.getAttribute("aria-label") ?? ""}\n`;
  const text = [...node.childNodes].map(linesOf).join("");
  if (node.matches("th, td, dt") && node.nextElementSibling) return text && text + t("language.comma");
  return node.matches(BLOCKS) ? `\n${text}\n` : text;
}

/** @param {string} text */
const asSentence = (text) => (!text || /[.!?:…。！？：][”)）]?$/.test(text) ? text : withPeriod(text));

/** Put words in the place of symbols, which screen readers skip or describe by their shape. @param {string} text */
export function inWords(text) {
  const word = (/** @type {string} */ symbol) => t(`spoken.${SYMBOLS[symbol]}`);
  return text
    .replace(/^[✓✗⚠] |(?<=[.!?。] ?)[✓✗⚠] /g, "")
    .replace(/(?<=[(（])∅[,，、] ?/g, "")
    .replace(/∅|(?<= )[→⇄>≤](?= )/g, word)
    .replace(/\bv(\d+)\b/g, (_, number) => t("spoken.version", { number }))
    .replaceAll(" · ", t("language.comma"));
}

/** @param {"speech" | "focus"} reason @param {number} wait_ms */
function pause(reason, wait_ms) {
  const resume = () => {
    endPause(reason);
    if (!scheduled) speak();
  };
  endPause(reason);
  pauses.set(reason, setTimeout(resume, wait_ms));
}

/** @param {"speech" | "focus"} reason */
function endPause(reason) {
  clearTimeout(pauses.get(reason));
  pauses.delete(reason);
}

/** @param {number} wait_ms */
function speakIn(wait_ms) {
  const call = Symbol();
  scheduled = call;
  // The browser reports a move of the focus with its next frame, and that drops whatever is waiting to be said.
  requestAnimationFrame(() => setTimeout(() => scheduled === call && speak(), wait_ms));
}

function speak() {
  scheduled = null;
  if (!waiting.length) return;
  region ??= /** @type {HTMLElement} */ (document.getElementById("announcer"));
  // A modal dialog makes everything else inert. And a region that has just arrived isn't live yet.
  const parent = [...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body;
  if (region.parentElement !== parent) {
    region.replaceChildren();
    parent.append(region);
    return speakIn(GATHER_MS);
  }
  if (pauses.has("focus")) return;
  if (pauses.has("speech") && waiting.every(({ topic }) => topic)) return;

  const texts = waiting.filter(({ topic }) => isWorthSaying(topic, parent)).map(({ text }) => asSentence(text));
  const text = inWords(joinSentences([...new Set(texts)]));
  waiting = [];
  // Inside another page, only the frame that the reader is using may speak.
  if (!text || (window !== window.top && !document.hasFocus())) return;
  pause("speech", BYTE_MS * new Blob([text]).size);
  // Screen readers ignore a text that's the same as the last one.
  isPadded = !isPadded;
  const node = document.createTextNode(isPadded ? `${text}\u00a0 ` : `${text} `);
  // A busy browser may not have passed the last text on yet, so it has to stay.
  region.append(node);
  setTimeout(() => node.remove(), KEPT_MS);
}

/**
 * Return false for an element that's behind a dialog, or that a screen reader reads anyway, because it has the focus.
 * @param {unknown} topic
 * @param {Element} usable the open dialog, or the body
 */
function isWorthSaying(topic, usable) {
  if (!(topic instanceof Element)) return true;
  const control = topic.closest("button") ?? topic;
  return usable.contains(topic) && control !== document.activeElement;
}
