/** The help for keyboard shortcuts, for the page and for the things on the stage. */
import { html, nothing, render } from "lit";
import { byId } from "../lib/dom.js";
import { t } from "../lib/words.js";

/** @typedef {[code: string, chords: string[][]]} HelpLine what some keys do, and their names */

/** How to write the names of keys. All others are written as they are. @type {Record<string, string>} */
const KEY_NAMES = {
  " ": "keys.cap_space",
  ArrowLeft: "keys.cap_left",
  ArrowRight: "keys.cap_right",
  ArrowUp: "keys.cap_up",
  ArrowDown: "keys.cap_down",
  PageUp: "keys.cap_page_up",
  PageDown: "keys.cap_page_down",
  Home: "keys.cap_home",
  End: "keys.cap_end",
};

/** What the keys do where controls share a tab stop (lib/tab_stops.js). @type {Record<string, string[]>} */
const GROUP_KEYS = {
  "keys.group_next": ["ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown"],
  "keys.group_ends": ["Home", "End"],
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
    const key = keyName(keys[0] ?? "");
    const help = `keys.${code}`;
    page.set(help, [...(page.get(help) ?? []), shift ? [t("keys.cap_shift"), key] : [key]]);
  }
  /** @type {HelpLine[]} */
  const group = Object.entries(GROUP_KEYS).map(([code, keys]) => [code, keys.map((key) => [keyName(key)])]);
  const sections = [section("page", [...page]), section("group", group)];
  for (const [kind, keys] of Object.entries(thingKeys)) {
    /** @type {HelpLine[]} */
    const lines = Object.entries(keys).map(([key, code]) => [`thing_keys.${code}`, [[keyName(key)]]]);
    if (lines.length) sections.push(section(kind, lines));
  }
  render(sections, byId("keys-body", HTMLElement));
}

/** @param {string} key */
function keyName(key) {
  return KEY_NAMES[key] ? t(KEY_NAMES[key]) : key;
}

/** @param {string} kind what the keys act on @param {HelpLine[]} lines */
function section(kind, lines) {
  const chord = (/** @type {string[]} */ keys, /** @type {number} */ index) => {
    const separator = index > 0 ? ` ${t("keys.or")} ` : nothing;
    const joinedKeys = keys.map((key, i) => html`${i > 0 ? "+" : nothing}<kbd>${key}</kbd>`);
    return html`${separator}${joinedKeys}`;
  };
  return html`<section class="keys-part"><h3>${t(`keys.of.${kind}`)}</h3>
    <dl>${lines.map(([code, chords]) => html`<dt>${chords.map(chord)}</dt><dd>${t(code)}</dd>`)}</dl></section>`;
}
