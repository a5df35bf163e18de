/**
 * The keyboard shortcuts of the page, and of the things on the stage. The help lists both.
 *
 * Shortcuts are off while the user types, while a dialog is open, and for keys that the focused element uses.
 * Users can turn off all single-character shortcuts, as WCAG 2.1.4 requires.
 *
 * @import { App } from "../app.js"
 * @import { Thing } from "../model/selection.js"
 * @import { ClientControls } from "./inspector/clients.js"
 * @import { Travel } from "./time/time.js"
 */
import { startDialog } from "../lib/dialogs.js";
import { byId, hasModifier } from "../lib/dom.js";
import { isBusy, shortcutKey, usedBy } from "../lib/keyboard.js";
import { showRow } from "../lib/rows.js";
import { readStored, writeStored } from "../lib/storage.js";
import { loadStyles } from "../lib/styles.js";
import { focusedThing } from "./inspector/inspector.js";
import { isPresenting } from "./presentation.js";

/** Two presses make it ten times faster. */
const FASTER = 10 ** 0.5;
const STORAGE_KEY = "single-keys";

/**
 * All shortcuts of the page: the browser's names of the keys, the code of the help text after `keys.`, and the action. `shift`:
 * whether Shift must be pressed; undefined: either way.
 * @type {readonly { keys: string[], shift?: boolean, code: string, press: (page: { app: App, travel: Travel }) =>
 *   void }[]}
 */
const PAGE_KEYS = [
  { keys: [" "], code: "run", press: ({ travel }) => travel.toggle() },
  { keys: ["ArrowRight"], shift: false, code: "forward", press: ({ travel }) => travel.forward() },
  { keys: ["ArrowLeft"], shift: false, code: "back", press: ({ travel }) => travel.back() },
  { keys: ["ArrowRight"], shift: true, code: "turn_forward", press: ({ travel }) => travel.turnForward() },
  { keys: ["ArrowLeft"], shift: true, code: "turn_back", press: ({ travel }) => travel.turnBack() },
  { keys: ["PageDown"], code: "turn_forward", press: ({ travel }) => travel.turnForward() },
  { keys: ["PageUp"], code: "turn_back", press: ({ travel }) => travel.turnBack() },
  { keys: ["Home"], code: "first", press: ({ travel }) => travel.first() },
  { keys: ["End"], code: "live", press: ({ travel }) => travel.live() },
  { keys: ["+", "="], code: "faster", press: ({ app, travel }) => multiplySpeed(app, travel, FASTER) },
  { keys: ["-"], code: "slower", press: ({ app, travel }) => multiplySpeed(app, travel, 1 / FASTER) },
  {
    // A presenter's remote sends this to blank the screen.
    keys: ["b"],
    code: "branches",
    press: ({ app }) => hasBranches(app) && !isPresenting() && byId("branches", HTMLButtonElement).click(),
  },
  { keys: ["2"], code: "history", press: () => showRow("history") },
  { keys: ["3"], code: "measure", press: () => showRow("measure") },
  { keys: ["v"], code: "view", press: nextView },
  { keys: ["p"], code: "present", press: () => document.dispatchEvent(new CustomEvent("present")) },
  { keys: ["?"], code: "help", press: () => byId("open-keys", HTMLButtonElement).click() },
];

/**
 * The shortcuts of the focused or selected thing, with the codes of their actions (thing_actions.js). They don't
 * overlap with those of the page.
 * @type {Record<Thing["kind"] | "any", Record<string, string>>}
 */
const THING_KEYS = {
  any: { i: "inspect" },
  node: { c: "crash", x: "crash_lost", f: "freeze", s: "slow", g: "gossip", o: "cut_off", l: "promote" },
  client: { w: "write", r: "read", o: "cut_off" },
  message: { h: "hold", d: "drop", u: "duplicate", n: "deliver" },
  link: { c: "cut_both", ">": "cut_there", "<": "cut_back" },
  operation: {},
};

/**
 * Return the page's shortcuts. A teacher's remote takes B (classroom/remote.js), and their projector does the presenting.
 * @param {App} app
 */
function keysOf(app) {
  if (app.classroom?.ownView?.role !== "teacher") return PAGE_KEYS;
  const shortcuts = PAGE_KEYS.filter(({ code }) => code !== "present");
  return shortcuts.map((shortcut) => (shortcut.code === "branches" ? { ...shortcut, code: "blank" } : shortcut));
}

/** @param {App} app */
const hasBranches = (app) => app.can("arrange") && app.mode.controls?.has("branches") !== false;

/** @param {App} app @param {Travel} travel @param {ClientControls} clients */
export function startKeys(app, travel, clients) {
  const root = document.documentElement;
  root.dataset.keys = readStored(STORAGE_KEY) === "off" ? "off" : "on";
  const blockSingleKeys = (/** @type {KeyboardEvent} */ event) => {
    if (root.dataset.keys === "off" && isCharacter(event) && !isBusy(event.target)) event.stopPropagation();
  };
  // Run before all other key handlers.
  addEventListener("keydown", blockSingleKeys, true);
  document.addEventListener("keydown", (event) => {
    if (event.defaultPrevented || hasModifier(event) || isBusy(event.target)) return;
    const key = shortcutKey(event);
    const thing = focusedThing() ?? app.selection.thing;
    if (thing && pressOn(app, clients, thing, key)) return event.preventDefault();
    const shortcut = keysOf(app).find(
      ({ keys, shift }) => keys.includes(key) && (shift ?? event.shiftKey) === event.shiftKey,
    );
    if (!shortcut || usedBy(event.target, key)) return;
    event.preventDefault();
    shortcut.press({ app, travel });
  });
  startDialog("keys-dialog", "open-keys", async () => {
    const [{ showKeys }] = await Promise.all([import("./keys_help.js"), loadStyles("keys_help")]);
    showKeys(keysOf(app), THING_KEYS);
  });
  const field = byId("single-keys", HTMLInputElement);
  field.checked = root.dataset.keys === "on";
  field.addEventListener("change", () => {
    root.dataset.keys = field.checked ? "on" : "off";
    writeStored(STORAGE_KEY, root.dataset.keys);
  });
}

/**
 * Press a key on a thing, and return true if it has that shortcut.
 * @param {App} app
 * @param {ClientControls} clients
 * @param {Thing} thing
 * @param {string} key
 */
function pressOn(app, clients, thing, key) {
  const code = THING_KEYS[thing.kind][key];
  if (!code) return false;
  const button =
    thing.kind === "client" && code === "read" && clients.actionsOf(thing.id).find(({ name }) => name === code);
  if (button) button.run();
  else void import("./inspector/thing_actions.js").then(({ performKey }) => performKey(app, thing, key));
  return true;
}

/** @param {KeyboardEvent} event */
function isCharacter(event) {
  return event.key.length === 1 && event.key !== " " && !hasModifier(event);
}

/** @param {App} app @param {Travel} travel @param {number} factor */
function multiplySpeed({ playhead, boot }, travel, factor) {
  const nextSpeed = Math.min(boot.speed.max, Math.max(boot.speed.min, playhead.speed * factor));
  travel.setSpeed(Number(nextSpeed.toPrecision(3)));
}

function nextView() {
  const views = /** @type {HTMLInputElement[]} */ ([
    ...byId("views", HTMLElement).querySelectorAll(":not([hidden]) > input"),
  ]);
  views[(views.findIndex((view) => view.checked) + 1) % views.length]?.click();
}
