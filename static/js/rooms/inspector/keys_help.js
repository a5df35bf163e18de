/** The help for keyboard shortcuts, for the page and for the things on the stage. */
import { html, nothing, render } from "lit";
import { byId } from "../../lib/dom.js";
import { t } from "../../lib/words.js";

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
  for (const {
    keys: [key = ""],
    shift,
    code,
  } of pageKeys) {
    page.set(code, [...(page.get(code) ?? []), shift ? [t("keys.cap_shift"), cap(key)] : [cap(key)]]);
  }
  const ofThings = Object.entries(thingKeys).filter(([, keys]) => Object.keys(keys).length);
  render(
    [
      section(
        t("keys.of.page"),
        [...page].map(([code, chords]) => [chords, t(code)]),
      ),
      ...ofThings.map(([kind, keys]) =>
        section(
          t(`keys.of.${kind}`),
          Object.entries(keys).map(([key, code]) => [[[cap(key)]], t(`thing_keys.${code}`)]),
        ),
      ),
    ],
    byId("keys-body", HTMLElement),
  );
}

/** @param {string} key */
function cap(key) {
  return CAPS[key] ? t(CAPS[key]) : key;
}

/** @param {string} title @param {[chords: string[][], does: string][]} lines */
function section(title, lines) {
  const chord = (/** @type {string[]} */ caps, /** @type {number} */ place) =>
    html`${place ? ` ${t("keys.or")} ` : nothing}${caps.map((key, i) => html`${i ? "+" : nothing}<kbd>${key}</kbd>`)}`;
  return html`<section class="keys-part"><h3>${title}</h3>
    <dl>${lines.map(([chords, does]) => html`<dt>${chords.map(chord)}</dt><dd>${does}</dd>`)}</dl></section>`;
}
