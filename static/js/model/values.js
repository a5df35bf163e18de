/**
 * How values look and what their versions are called, the same on nodes, messages, cards, and in captions.
 *
 * @import { ClusterState, OperationState, RecordState, Vector, Version } from "../wire.js"
 *
 * @typedef {object} Value a value as it's shown
 * @property {string} text
 * @property {string} version its label; "": it has no version yet
 * @property {Style} style
 * @property {string[]} [vector] the cells of its version vector, such as "A:1". If they fit, they replace `version`
 * @property {Value[]} [items] of a set: what it holds, or the changes that a node keeps. Their `version` is the writer
 * @property {boolean} [isTimed] of such a change: its `version` is its timestamp, which decides what the set holds
 *
 * @typedef {number | "deleted" | "none"} Style picks a color and a shape; none: data that no client has written
 */
import { hasSiblings, uses } from "../lib/protocols.js";
import { clientName, sampleText, t } from "../lib/words.js";
import { signed, TOMBSTONE, typeOf } from "./operations.js";

/** The values that buttons suggest, in this order. Each one prefers the style with its index. */
export const VALUES = ["apple", "plum", "mango", "pear", "berry", "cocoa", "lemon", "fig", "peach", "kiwi"];
/** How many colors there are, and how many shapes. Styles from this one on combine them differently. */
export const STYLES = VALUES.length;
/** How many values to remember. A workload writes new ones all the time. */
const REMEMBERED = 200;
/** The style that each value had last, so that it looks the same in the page's next run. @type {Map<string, number>} */
const lastStyles = new Map();

/** The styles of one run's values. Values that are on screen together differ, and none changes while it's visible. */
export class Palette {
  constructor() {
    /** Those of the visible values. @type {Map<string, number>} */
    this.styles = new Map();
  }

  /** Say which values are on screen now, and find styles for the new ones. @param {Set<string>} texts */
  show(texts) {
    this.styles = new Map([...this.styles].filter(([text]) => texts.has(text)));
    if (lastStyles.size > REMEMBERED) lastStyles.clear();
    for (const text of texts) {
      if (this.styles.has(text) || text === TOMBSTONE) continue;
      const style = this.free(text);
      this.styles.set(text, style);
      lastStyles.set(text, style);
    }
  }

  /** Return the style of a value, or the one that it would get now. @param {string} text @returns {Style} */
  styleOf(text) {
    if (text === TOMBSTONE) return "deleted";
    return this.styles.get(text) ?? (this.styles.size < STYLES ? this.free(text) : preferredStyle(text));
  }

  /** Return a style that no visible value has, if possible with an unused color. @param {string} text */
  free(text) {
    const taken = new Set(this.styles.values());
    const preferred = preferredStyle(text);
    let style = preferred;
    for (let i = 0; taken.has(style); i++) style = i < STYLES ? (preferred + i) % STYLES : i;
    return style;
  }
}

/** Return the style that a value had last, that of its fruit, or one from its hash. @param {string} text */
function preferredStyle(text) {
  const usual = lastStyles.get(text) ?? VALUES.indexOf(text);
  if (usual >= 0) return usual;
  const hash = [...text].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 9973, 0);
  // Other values leave the first half of the styles to the fruit that comes up most.
  return STYLES / 2 + (hash % (STYLES / 2));
}

/** @type {WeakMap<object, Palette>} */
const palettes = new WeakMap();

/** Return the palette of a run. @param {object} timeline */
export function paletteOf(timeline) {
  const palette = palettes.get(timeline) ?? new Palette();
  palettes.set(timeline, palette);
  return palette;
}

/** The year 2001, in microseconds since 1970. No virtual clock gets this far. */
const REAL_TIMESTAMP_MIN = 1e15;
/** The day on which the console's clock starts. */
const CONSOLE_DAY = "2027-01-01";

/** Name a real timestamp by its time of day, or by its date if that's another day. @param {number} timestamp_us */
function timestampLabel(timestamp_us) {
  const [day, time] = new Date(timestamp_us / 1000).toJSON().split(/[T.]/);
  return day === CONSOLE_DAY ? time : day;
}

/**
 * Name a version: "v2", or the time on its writer's clock if the last write wins. Version vectors have no order, so
 * they have no name: "".
 * @param {Pick<Version, "counter">} version @param {ClusterState | null} cluster
 */
export function versionLabel({ counter }, cluster) {
  if (hasSiblings(cluster)) return "";
  if (counter >= REAL_TIMESTAMP_MIN) return timestampLabel(counter);
  return cluster?.versions === "clock" && uses(cluster, "versions")
    ? timeLabel(counter)
    : t("value.version", { counter });
}

/** Name a time on a writer's clock: "t=6". @param {number} us */
export const timeLabel = (us) => t("value.time", { ms: Number((us / 1000).toFixed(us < 100_000 ? 2 : 1)) });

/** Name the writer of a version, which tells siblings apart: "by Ada". @param {Version} version */
export function writerLabel({ writer }) {
  // In a set, the name of the item follows that of the writer.
  return t("value.by", { writer: clientName(writer.split(" ")[0] ?? "") });
}

/** Return a writer's number in a vector. A star says that earlier writes are missing. @param {Vector} vector @param {string} writer */
export const countIn = ({ highest, gaps }, writer) => `${highest[writer] ?? 0}${gaps.includes(writer) ? "*" : ""}`;

/** Return the items of a set such as "{apple, plum}". @param {string} text */
export const itemsOf = (text) => (text === "{}" ? [] : text.slice(1, -1).split(", "));

/** Return the item that a change of a set is about: "apple" for "+apple" or "-apple". @param {string} change */
export const itemOf = (change) => change.replace(/^[+-](?=.)/, "");

/**
 * Return an operation's values as they follow its verb, which makes a sign needless: "added plum".
 * @param {Pick<OperationState, "type">} state @param {Value[]} values
 */
export function afterVerb({ type }, values) {
  return typeOf(type).sign ? values.map((value) => ({ ...value, text: itemOf(value.text) })) : values;
}

/** Return the `data-color` of a value, or of no value. @param {Pick<Value, "style"> | null | undefined} value */
export function colorOf(value) {
  if (!value) return "none";
  return typeof value.style === "string" ? value.style : String(value.style % STYLES);
}

/** Return the word for a value. A tombstone without its style is called empty. @param {Pick<Value, "text"> & Partial<Value>} value */
export function wordOf({ text, style }) {
  if (text === TOMBSTONE) return t(style === "none" ? "value.empty" : "value.deleted");
  return text === "{}" ? t("value.empty") : sampleText(text);
}

/** Return true if a value needs quotes, because "w48 v46" would read as two versions. @param {Pick<Value, "text" | "version">} value */
export const needsQuotes = ({ text, version }) => /^[vw]\d+$/.test(text) && /\d/.test(version);

/** @param {string} text */
export const quoted = (text) => `“${text}”`;

/** Return the word for a value that's followed by its version. @param {Value} value */
export const wordBeforeVersion = (value) => (needsQuotes(value) ? quoted(value.text) : wordOf(value));

/**
 * Return the values of a record or an operation: none, one, or its siblings.
 * @param {RecordState | OperationState} state @returns {readonly { value: string, version: Version | null }[]}
 */
export function siblingsOf(state) {
  const { version, siblings } = state;
  if (siblings.length > 1) return siblings;
  const value = "type" in state ? signed(state) : state.value;
  // A read that finds a tombstone returns no value, but has a version.
  return value === null && version === null ? [] : [{ value: value ?? TOMBSTONE, version }];
}

/**
 * Return the values of a record or an operation as they're shown.
 * @param {RecordState | OperationState} state
 * @param {(text: string, version: Version | null, isSibling: boolean, vector?: Vector) => Value} toValue
 */
export function valuesOf(state, toValue) {
  const siblings = siblingsOf(state);
  const kept = state.vectors?.kept;
  return siblings.map(({ value, version }, i) => toValue(value, version, siblings.length > 1, kept?.[i]?.vector));
}

/**
 * Return a short name that tells a record's values from another's: "v2", or else "plum".
 * @param {readonly Value[]} values @param {readonly Value[]} [others]
 */
export function shortName(values, others = []) {
  if (values.length > 1) return t("carries.siblings", {}, values.length);
  const [value] = values;
  return value.version && value.version !== others[0]?.version ? value.version : wordOf(value);
}

/**
 * Return values with their versions as plain text: "plum v2".
 * @param {readonly Value[]} values @param {(value: Value) => string} [toWord]
 */
export function valuesText(values, toWord = wordOf) {
  return values.map((value) => `${toWord(value)} ${value.version}`.trim()).join(" / ") || t("value.none");
}
