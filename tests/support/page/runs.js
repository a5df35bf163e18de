/** Test the page's modules directly, without a page or a server: runs of the real engine, and a document to draw in. */
import { registerHooks } from "node:module";
import { Window } from "happy-dom";
import "./english.js";
import "./dom_patches.js";
import { useProtocols } from "../../../static/js/lib/protocols.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { Palette } from "../../../static/js/model/values.js";
import { ask } from "./engine.js";

useProtocols(await ask("protocols"));

/** @type {Map<string, Promise<any[][]>>} */
const changesByRun = new Map();

/**
 * Return the changes of a run's cluster, and those of its comparison cluster.
 * @param {{ until_ms?: number, commands?: [number, object][], scenario?: string, seed?: number, incident?: string }} run
 *   as for `runAt` in page.js. Without `until_ms`, it's the whole of its scenario or incident
 */
export function changesOfBoth(run) {
  const key = JSON.stringify(run);
  if (!changesByRun.has(key)) changesByRun.set(key, ask("changes", { commands: [], ...run }));
  return /** @type {Promise<any[][]>} */ (changesByRun.get(key));
}

/** Return all changes of a run. @param {string | Parameters<typeof changesOfBoth>[0]} run or a scenario's name */
export async function changesOf(run) {
  const [changes] = await changesOfBoth(typeof run === "string" ? { scenario: run } : run);
  return changes;
}

/** @param {Parameters<typeof changesOf>[0]} run */
export const timelineOf = async (run) => Timeline.of(await changesOf(run));

/** Return the timeline of a viewer who joins at a moment, and gets a snapshot. @param {any[]} changes @param {number} at_us */
export function joinedAt(changes, at_us) {
  const state = new Map();
  for (const change of changes)
    if (change.at_us <= at_us && !["note", "answer"].includes(change.kind))
      state.set(`${change.kind} ${change.id}`, change);
  const timeline = new Timeline();
  timeline.begin(
    [...state.values()].filter(({ fields }) => fields),
    at_us,
  );
  timeline.append(changes.filter((change) => change.at_us > at_us));
  return timeline;
}

/** A value prefers the style that it had last, so a drawing would depend on earlier tests. Many new values end that. */
export function forgetStyles() {
  const palette = new Palette();
  palette.show(new Set(Array.from({ length: 250 }, (_, i) => `filler ${i}`)));
  palette.show(new Set());
}

/** What scripts expect to find in a window. */
const GLOBALS = [
  "Element",
  "HTMLElement",
  "KeyboardEvent",
  "MouseEvent",
  "MutationObserver",
  "PointerEvent",
  "ResizeObserver",
];
const LIBRARIES = ["lit", "gifenc"];

/** Let modules draw. Nothing has a size. */
export function useDocument() {
  // The files of a process share their modules, and lit keeps the first document that it sees.
  if (globalThis.document) return globalThis.document;

  // Only the bundler knows where the libraries are. So modules that draw can only be imported after this.
  const urlOf = (/** @type {string} */ name) => new URL(`../../../static/vendor/${name}.js`, import.meta.url).href;
  registerHooks({ resolve: (name, context, next) => next(LIBRARIES.includes(name) ? urlOf(name) : name, context) });
  const window = /** @type {any} */ (new Window());
  Object.assign(globalThis, {
    ...Object.fromEntries(GLOBALS.map((name) => [name, window[name]])),
    window,
    document: window.document,
    // Without style sheets, this is the same, but a hundred times as fast.
    getComputedStyle: (/** @type {HTMLElement} */ { style }) => style,
    matchMedia: window.matchMedia.bind(window),
    addEventListener: window.addEventListener.bind(window),
  });
  window.document.documentElement.lang = "en";
  return window.document;
}
