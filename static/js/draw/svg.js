/**
 * Make SVG elements, fit text into them, and skip those that haven't changed.
 */
/** The width of an average letter, as a share of the font size. */
export const LETTER = 0.56;

/** Shorten a text to a width, with an ellipsis. @param {string} text @param {number} width @param {number} size */
export function fit(text, width, size) {
  const most = Math.max(2, Math.floor(width / (size * LETTER)));
  const letters = [...text];
  return letters.length <= most ? text : `${letters.slice(0, most - 1).join("")}…`;
}

/**
 * @template {keyof SVGElementTagNameMap} K
 * @param {K} tag @param {Record<string, string | number>} [attributes] @param {string} [text]
 * @returns {SVGElementTagNameMap[K]}
 */
export function mark(tag, attributes = {}, text = "") {
  const created = document.createElementNS("http://www.w3.org/2000/svg", tag);
  set(created, attributes);
  if (text) created.textContent = text;
  return created;
}

/** @param {Element} element @param {Record<string, string | number>} attributes */
export function set(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
}

/** Format a position with just enough precision to look right. @param {number} number */
export function px(number) {
  return String(Math.round(number * 10) / 10);
}

/** Marks that stay in the page while they're visible, and are updated only if they've changed. */
export class Marks {
  /** @param {SVGGElement} layer */
  constructor(layer) {
    this.layer = layer;
    /** @type {Map<string, { element: SVGGElement, signature: string, round: number }>} */
    this.marks = new Map();
    this.round = 0;
  }

  /** Start an update. `end` removes all marks that weren't shown since. */
  begin() {
    this.round += 1;
  }

  /**
   * @param {string} id
   * @param {string} signature describes the mark's look. If it's the same, nothing is drawn
   * @param {(element: SVGGElement) => void} draw draws into an empty group
   */
  show(id, signature, draw) {
    let found = this.marks.get(id);
    if (!found) {
      found = { element: mark("g"), signature: "", round: 0 };
      this.marks.set(id, found);
      this.layer.append(found.element);
    }
    found.round = this.round;
    if (found.signature === signature) return;
    found.signature = signature;
    found.element.replaceChildren();
    draw(found.element);
  }

  end() {
    for (const [id, { element, round }] of this.marks) {
      if (round === this.round) continue;
      element.remove();
      this.marks.delete(id);
    }
  }
}
