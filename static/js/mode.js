/**
 * A page's mode: what it shows, hides, and allows, as one value that never changes.
 *
 * The page gives its app a function that computes the mode from the page's own state, and calls `app.wake()` when that
 * state changes. When two owners meet, one builds on the other's mode:
 *
 *     studentMode(courseMode(plan, course, coach), app)
 *
 * @import { Action } from "./draw/stage_types.js"
 * @import { PictureMode } from "./model/picture_types.js"
 *
 * @typedef {PictureMode & Readonly<PageFields>} Mode
 *
 * @typedef {object} PageFields
 * @property {Readonly<LessonMode> | null} lesson
 * @property {string} question what the page asks, such as a class's vote. It takes the headline's place; "": nothing
 * @property {boolean} followsKey whether the page shows the latest operation's key, until the user chooses another
 * @property {ReadonlySet<string> | null} controls those that a lesson has introduced, or that a student may use
 *   (`data-control`); null: all
 * @property {ReadonlySet<Permission>} permissions what the user may do to the cluster
 * @property {string | null} own the only client that the user may control; null: any
 * @property {string | null} held why the user can't act at the moment; null: they can
 *
 * @typedef {"operate" | "break" | "arrange"} Permission operate: read and write; break: change nodes and the network;
 *   arrange: change the cluster or its clock, or create another cluster
 *
 * @typedef {object} LessonMode what a lesson puts in place of the usual controls
 * @property {readonly Suggestion[]} writes the values that its step asks for
 * @property {LessonControls | null} controls its buttons and switches on the stage; null: the usual ones
 * @property {TimeRules | null} clock null: the usual time control
 *
 * @typedef {{ client: string, value: string }} Suggestion a value that a client may write next
 *
 * @typedef {{ actionsOf: (client: string) => Action[], hasSwitch: (node: string) => boolean,
 *   hasCutter: (nodes: string[]) => boolean, takesLines: boolean, isGuided: boolean }} LessonControls
 *
 * @typedef {object} TimeRules what a lesson changes about the time control (lessons/clock.js)
 * @property {number} from_us
 * @property {number} replay_us
 * @property {boolean} isHeld
 * @property {boolean} isAtEnd
 * @property {(type: string) => void} onCommand
 */
import { WHOLE_PICTURE } from "./model/picture_mode.js";

/** It hides nothing, and forbids nothing. Every other mode builds on it. @type {Mode} */
export const PLAIN = {
  ...WHOLE_PICTURE,
  lesson: null,
  question: "",
  followsKey: false,
  controls: null,
  permissions: new Set(["operate", "break", "arrange"]),
  own: null,
  held: null,
};

/** @type {Mode} */
export const SANDBOX = { ...PLAIN, followsKey: true };

/**
 * Return true if two modes, or two of their fields, say the same. A list only equals itself, because a lesson's next
 * step may ask for the same writes again.
 * @param {any} first @param {any} second @returns {boolean}
 */
export function isSame(first, second) {
  if (first === second) return true;
  if (first instanceof Set && second instanceof Set)
    return first.size === second.size && [...first].every((item) => second.has(item));
  const areRecords = first?.constructor === Object && second?.constructor === Object;
  return areRecords && Object.keys(first).every((name) => isSame(first[name], second[name]));
}
