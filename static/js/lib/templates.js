/**
 * What most cards are made of: facts, tables, and disclosures, as lit-html templates.
 *
 * Bind text, attributes, and events in the template. `null` makes an attribute empty, and only `nothing` removes it.
 * Put `keyed(id, …)` around a form that is for another thing now, or it keeps the text that was typed for the last one.
 *
 * @import { ElementPart, TemplateResult } from "lit"
 * @typedef {{ name: string, text: string }} Fact text "": hidden
 */
import { Directive, directive, html, noChange, nothing, render, repeat } from "lit";
import { announceChanges } from "./announcer.js";

/**
 * Render a template into an element. If the focused element was moved or removed, focus it again, or the element
 * itself.
 * @param {unknown} template
 * @param {HTMLElement | SVGElement} root
 */
export function show(template, root) {
  const focused = /** @type {HTMLElement | null} */ (document.activeElement);
  const wasInside = root.contains(focused);
  render(template, /** @type {HTMLElement} */ (root));
  if (wasInside && focused !== document.activeElement)
    (root.contains(focused) ? focused : root)?.focus({ preventScroll: true });
}

/** Draw a list of names and texts. @param {Fact[]} allFacts */
export function facts(allFacts) {
  const row = (/** @type {Fact} */ { name, text }) => html`<div><dt>${name}</dt><dd>${text}</dd></div>`;
  const visibleFacts = allFacts.filter(({ text }) => text);
  return html`<dl class="facts">${repeat(visibleFacts, ({ name }) => name, row)}</dl>`;
}

/**
 * @param {string} caption
 * @param {string[]} heads
 * @param {unknown[][]} rows the first cell of a row names it
 * @param {{ isTitled?: boolean }} [options] isTitled: whether to show the caption, not only read it out
 */
export function table(caption, heads, rows, { isTitled = false } = {}) {
  return html`<div class="facts-box"><table class="facts-table">
    <caption class=${isTitled ? "" : "unseen"}>${caption}</caption>${headsAndRows(heads, rows)}
  </table></div>`;
}

/** @param {string[]} heads @param {unknown[][]} rows the first cell of a row names it */
export function headsAndRows(heads, rows) {
  const row = (/** @type {unknown[]} */ [name, ...cells]) =>
    html`<tr><th scope="row">${name}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>`;
  return html`<thead><tr>${heads.map((head) => html`<th scope="col">${head}</th>`)}</tr></thead>
    <tbody>${rows.map(row)}</tbody>`;
}

/**
 * An expandable section. Its content is made only while it's open.
 * @param {{ open: Set<string>, redraw: () => void }} card stores which of its sections are open
 * @param {string} name
 * @param {string} title
 * @param {() => TemplateResult} content
 */
export function more(card, name, title, content) {
  const isOpen = card.open.has(name);
  // The event also comes after the program has opened it.
  const toggle = (/** @type {{ target: HTMLDetailsElement }} */ { target }) => {
    if (target.open === card.open.has(name)) return;
    if (target.open) card.open.add(name);
    else card.open.delete(name);
    card.redraw();
  };
  return html`<details class="more" .open=${isOpen}
    @toggle=${toggle}><summary>${title}</summary>${isOpen ? content() : nothing}</details>`;
}

/** `<b ${onElement(change)}></b>` calls a function with the element, each time that it's rendered. */
const onElement = directive(
  class extends Directive {
    render(/** @type {(element: any) => void} */ _change) {
      return noChange;
    }

    /** @override @param {ElementPart} part @param {[(element: any) => void]} change */
    update({ element }, [change]) {
      change(element);
      return noChange;
    }
  },
);

/** `<p ${announced}></p>` has screen readers say the element's text when it appears or changes. */
export const announced = onElement(announceChanges);
/** The same, but only when it changes. */
export const announcedLater = onElement((element) => announceChanges(element, false));

/**
 * `<b ${style("top", "4px")}></b>` sets a CSS property. The security policy forbids style attributes.
 * @param {string} name @param {string | number} value
 */
export const style = (name, value) => onElement((element) => element.style.setProperty(name, String(value)));

/** `<b ${share(40)}></b>` sets the CSS property `--share` to 40%. @param {number} percent */
export const share = (percent) => style("--share", `${percent}%`);

/**
 * `<input ${unlessTyped("5")}>` sets the field's value to 5, unless it or its form has the focus: someone may be
 * typing.
 * @param {string} value
 */
export const unlessTyped = (value) =>
  onElement((/** @type {HTMLInputElement} */ field) => {
    if (field.value !== value && !(field.form ?? field).contains(document.activeElement)) field.value = value;
  });
