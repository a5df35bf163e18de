/**
 * What all pictures of worksheets are made of: the parts that can be tapped, and their places.
 *
 * @import { Sentence, WorksheetView } from "../wire.js"
 */
import { html, nothing } from "lit";
import { style } from "../lib/templates.js";
import { t, withClientNames } from "../lib/words.js";

/** @param {number} number */
export const numberText = (number) => number.toLocaleString(document.documentElement.lang);

/** @param {Sentence} sentence */
export function textOf({ code, facts }) {
  const readable = Object.entries(withClientNames(facts)).map(([name, fact]) => [
    name,
    typeof fact === "number" && name !== "count" ? numberText(fact) : fact,
  ]);
  return t(code, Object.fromEntries(readable));
}

/** Put an element's middle at a point of its picture, in percent. @param {{ x: number, y: number }} point */
export const at = ({ x, y }) => style("inset", `${y}% auto auto ${x}%`);

export class Targets {
  /**
   * @param {string} id starts the IDs in the picture. A page can have several, and a hidden one's markers aren't drawn
   * @param {WorksheetView} view @param {((tap: string) => void) | null} send null: nothing can be tapped
   */
  constructor(id, view, send) {
    this.id = id;
    this.view = view;
    this.send = send;
  }

  /** @param {string} target */
  has(target) {
    return this.send !== null && this.view.targets.includes(target);
  }

  /** Return "wrong" for a target that the last answer objects to. @param {string} target */
  verdictOn(target) {
    const { feedback, tapped } = this.view;
    return feedback?.verdict === "wrong" && target === (feedback.about ?? tapped) ? "wrong" : nothing;
  }

  /**
   * Return a target as a button at a point.
   * @param {string} target @param {{ x: number, y: number }} point
   * @param {{ label: string, state: string, color?: number, isTwin?: boolean }} about isTwin: another button has the
   *   same target, and takes the focus
   * @param {unknown} content
   */
  button(target, point, { label, state, color, isTwin = false }, content) {
    const isOffered = this.has(target);
    return html`<button class="worksheet-target" type="button" ${at(point)} data-target=${target} data-state=${state}
      data-color=${color ?? nothing} data-verdict=${this.verdictOn(target)} aria-label=${label}
      aria-disabled=${!isOffered} aria-hidden=${isTwin || nothing} tabindex=${isOffered && !isTwin ? 0 : -1}
      @click=${() => isOffered && this.send?.(target)}>${content}</button>`;
  }
}
