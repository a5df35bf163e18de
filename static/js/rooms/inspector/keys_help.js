/** The help for keyboard shortcuts, for the page and for the things on the stage. */
import { html, nothing, render } from "lit";
import { byId } from "../../lib/dom.js";
import { t } from "../../lib/words.js";

/** @typedef {[code: string, chords: string[][]]} Line what some keys do, and their names */

/** How to write the names of keys. All others are written as they are. @type {Record<string, string>} */
const CAPS = {
  " ": "keys.cap_space",
  ArrowLeft: "keys.cap_left",
  ArrowRight: "keys.cap_right",
  PageUp: "keys.cap_page_up",
  PageDown: "keys.cap_page_down",
  Home: "keys.cap_home",
  End: "keys.cap_end",
};

/**
 * @param {readonly { keys: string[], shift?: boolean, code: string }[]} pageKeys
 * @param {Record<string, Record<string, string>>} thingKeys
 */
export function showKeys(pageKeys, thingKeys) {
  // Keys that do the same share a line.
  /** @type {Map<string, string[][]>} */
  const page = new Map();
  for (const { keys, shift, code } of pageKeys) {
    const key = cap(keys[0] ?? "");
    page.set(code, [...(page.get(code) ?? []), shift ? [t("keys.cap_shift"), key] : [key]]);
  }
  const sections = [section("page", [...page])];
  for (const [kind, keys] of Object.entries(thingKeys)) {
    /** @type {Line[]} */
    const lines = Object.entries(keys).map(([key, code]) => [`thing_keys.${code}`, [[cap(key)]]]);
    if (lines.length) sections.push(section(kind, lines));
  }
  render(sections, byId("keys-body", HTMLElement));
}

/** @param {string} key */
function cap(key) {
  return CAPS[key] ? t(CAPS[key]) : key;
}

/** @param {string} kind what the keys act on @param {Line[]} lines */
function section(kind, lines) {
  const chord = (/** @type {string[]} */ caps, /** @type {number} */ place) =>
    html`${place ? ` ${t("keys.or")} ` : nothing}${caps.map((key, i) => html`${i ? "+" : nothing}<kbd>${key}</kbd>`)}`;
  return html`<section class="keys-part"><h3>${t(`keys.of.${kind}`)}</h3>
    <dl>${lines.map(([code, chords]) => html`<dt>${chords.map(chord)}</dt><dd>${t(code)}</dd>`)}</dl></section>`;
}
