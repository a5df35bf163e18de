/** Find what a user could see, in a page (page.js) or on a stage without one (screen.js). */
import assert from "node:assert/strict";

/** A subclass has a `root`, in which this searches. */
export class Elements {
  /** All elements that a user could see, as far as the HTML says. @param {string} selector @returns {any[]} */
  all(selector) {
    return [...this.root.querySelectorAll(selector)].filter(isShown);
  }

  /** The only element that a user could see. @param {string} selector @param {string} [text] a part of its text */
  one(selector, text = "") {
    const matches = this.all(selector).filter((element) => textOf(element).includes(text));
    assert.equal(matches.length, 1, `${matches.length} elements match ${selector} “${text}”`);
    return matches[0];
  }

  /** The texts of all visible elements. @param {string} selector */
  texts(selector) {
    return this.all(selector).map(textOf);
  }

  /** @param {string} selector */
  text(selector) {
    return textOf(this.one(selector));
  }
}

/** Return a function that says whether a text has a part. @param {string | RegExp} part */
export const hasText = (part) => (/** @type {string} */ text) =>
  typeof part === "string" ? text.includes(part) : part.test(text);

/** @param {any} element */
export function textOf(element) {
  return element.textContent.replace(/\s+/g, " ").trim();
}

/** @param {any} element */
function isShown(element) {
  for (let ancestor = element; ancestor; ancestor = ancestor.parentElement) {
    if (ancestor.hidden || ancestor.hasAttribute("hidden")) return false;
    const parent = ancestor.parentElement;
    if (parent?.localName === "details" && !parent.open && ancestor.localName !== "summary") return false;
    if (ancestor.localName === "dialog" && !ancestor.open) return false;
  }
  return true;
}
