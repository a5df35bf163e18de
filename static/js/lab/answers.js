/**
 * What Python says about a learner's code. That code can forge it, and so can the author of an exercise or a link. So
 * this copies only the known fields, with their types and sizes. engine/lab explains them.
 *
 * A reader takes untrusted JSON, and returns a checked copy or throws an error. `record`, `list`, `nullOr`, and `oneOf`
 * build larger readers from smaller ones.
 *
 * @import { Facts } from "../lib/words.js"
 * @import { Sentence } from "../wire.js"
 *
 * @typedef {Pick<Sentence, "code" | "facts">} LabSentence
 * @typedef {ReturnType<typeof readReport>} LabReport
 * @typedef {ReturnType<typeof readRecording>} LabRecording
 * @typedef {LabRecording["moments"][number]} Moment
 * @typedef {Moment["actors"][number]} ActorView
 * @typedef {ReturnType<typeof label>} Label
 * @typedef {ReturnType<typeof readCharts>[number]} Chart
 * @typedef {Chart["rows"][number]} ChartRow
 */
/** @template T @typedef {(value: any) => T} Reader */
import { html } from "lit";
import { hasText, listed, t, textOr, variantOf, withClientNames } from "../lib/words.js";

const TEXT_MAX = 1000;
export const SOURCE_MAX = 100_000;
const ACTORS_MAX = 9;
const FACTS_MAX = 20;

/** @returns {never} */
function refuse() {
  throw new Error(t("exercise.theater.damaged"));
}

/** A chart's title uses the null character as a mark. @type {Reader<string>} */
const text = (value) => (typeof value === "string" ? value.slice(0, TEXT_MAX).replaceAll("\0", "") : refuse());
/** Return Python code, or throw an error if it's too long, or isn't text. @type {Reader<string>} */
export const readSource = (value) =>
  typeof value === "string" && value.length <= SOURCE_MAX && !value.includes("\0") ? value : refuse();
/** @type {Reader<number>} */
const number = (value) => (Number.isSafeInteger(value) && value >= 0 ? value : refuse());
/** @type {Reader<boolean>} */
const flag = (value) => (typeof value === "boolean" ? value : refuse());
/** The name of a node, a client, or a message. The stage uses these in selectors. @type {Reader<string>} */
const id = (value) => (/^[A-Za-z]\d{0,5}$/.test(text(value)) ? value : refuse());

/** @template {string} const T @param {T[]} words @returns {Reader<T>} */
const oneOf = (words) => (value) => (words.includes(value) ? value : refuse());
/** @template T @param {Reader<T>} read @returns {Reader<T | null>} */
const nullOr = (read) => (value) => (value === null ? null : read(value));
/** @template T @param {Reader<T>} read @param {number} lengthMax @returns {Reader<T[]>} */
const list = (read, lengthMax) => (value) =>
  Array.isArray(value) && value.length <= lengthMax ? value.map(read) : refuse();

/**
 * Return the reader of an object with these fields. Any others are dropped.
 * @template {Record<string, Reader<unknown>>} Fields @param {Fields} fields
 * @returns {Reader<{ [Name in keyof Fields]: ReturnType<Fields[Name]> }>}
 */
const record = (fields) => (value) =>
  /** @type {any} */ (Object.fromEntries(Object.entries(fields).map(([name, read]) => [name, read(value?.[name])])));

/** The code of one of the lab's or the checker's texts. @type {Reader<string>} */
function sentenceCode(value) {
  const code = text(value);
  return ["exercise.", "check."].some((prefix) => code.startsWith(prefix)) && hasText(value) ? code : refuse();
}

/** The numbers and texts for a sentence's placeholders. @type {Reader<Facts>} */
function sentenceFacts(value) {
  const entries = Object.entries(value ?? refuse()).slice(0, FACTS_MAX);
  return Object.fromEntries(entries.map(([name, fact]) => [name, typeof fact === "number" ? fact : text(fact)]));
}

const SENTENCE = { code: sentenceCode, facts: sentenceFacts };
const readSentence = record(SENTENCE);
/** Some of the learner's data. value: a client's value in it, such as "plum", or ""; rest: its version, or all of the data. */
const label = record({ value: text, rest: text });

/** The fields of the engine's entities that the stage needs. */
const ENTITIES = {
  node: record({ place: number, status: oneOf(["up", "down"]) }),
  link: record({ source: id, target: id, cut: flag }),
  message: record({
    source: id,
    target: id,
    sent_us: number,
    due_us: number,
    fate: oneOf(["in_flight", "held", "delivered", "lost"]),
  }),
};
const changeHeader = record({ at_us: number, kind: oneOf(["node", "link", "message"]), id: text });

/** Read a change of an entity, whose kind decides which fields it has. @param {any} value */
function change(value) {
  const header = changeHeader(value);
  const isRestoredLink = header.kind === "link" && !value.fields;
  return { ...header, fields: isRestoredLink ? null : ENTITIES[header.kind](value.fields) };
}

const actor = record({
  id,
  disk: text,
  entries: list(record({ name: text, label }), 8),
  waits_at: number,
  need: number,
  operation: oneOf(["", "write", "read", "propose"]),
  is_pending: flag,
  value: nullOr(label),
  replies: list(record({ node: id, label }), ACTORS_MAX),
  printed: list(text, 20),
});

const moment = record({
  at_us: number,
  actor: text,
  line: number,
  sentences: list(readSentence, 40),
  actors: list(actor, 2 * ACTORS_MAX),
});

/** Return a checked copy of a recording, or throw an error with a sentence. */
export const readRecording = record({
  kind: oneOf(["live", "shortest", "short"]),
  nodes: list(id, ACTORS_MAX),
  clients: list(id, ACTORS_MAX),
  has_timer: flag,
  operations: list(oneOf(["write", "read", "propose"]), 3),
  changes: list(change, 10_000),
  messages: list(record({ id, name: text, text, label, line: number }), 2000),
  moments: list(moment, 1000),
  problem: nullOr(record({ ...SENTENCE, line: number })),
});

const costs = list(
  record({ operation: oneOf(["write", "read", "propose"]), round_trips: number, messages: number }),
  3,
);

const cell = record({
  node: id,
  place: oneOf(["memory", "disk"]),
  label,
  text,
  kind: oneOf(["held", "wiped", "down"]),
  is_blamed: flag,
});

const row = record({
  text: readSentence,
  detail: nullOr(readSentence),
  replies: list(record({ node: id, label: nullOr(label), decides: flag }), 8),
  caller: (value) => (value === "" ? "" : id(value)),
  end: nullOr(record({ text: readSentence, word: oneOf(["ok", "wrong", "unknown"]) })),
  is_key: flag,
  sent_in: number,
  target: text,
  lines: list(number, 200),
  cells: list(cell, 4 * ACTORS_MAX),
  details: list(readSentence, 40),
});

/** Return a checked copy of a failing run's chart and those of runs that pass, or throw an error with a sentence. */
export const readCharts = list(
  record({
    name: readSentence,
    passes: flag,
    title: readSentence,
    why: list(readSentence, 5),
    origin: nullOr(readSentence),
    marks: list(record({ line: number, row: number, note: readSentence }), 3),
    nodes: list(id, ACTORS_MAX),
    rows: list(row, 60),
  }),
  3,
);

/** Return a checked copy of a report, or throw an error with a sentence. */
export const readReport = record({
  checks: list(record({ name: text, is_long: flag }), 20),
  results: list(
    record({ word: oneOf(["ok", "violated", "unknown"]), outcome: readSentence, bounds: list(readSentence, 10) }),
    20,
  ),
  percent: number,
  problem: nullOr(readSentence),
  line: number,
  hints: list(readSentence, 5),
  costs,
  best: costs,
  charts: readCharts,
  recording: nullOr(readRecording),
});

/** Return a checked copy of the texts in an exercise's file, or throw an error with a sentence. */
export const readDescription = record({
  title: text,
  text: readSource,
  start: readSource,
  solution: readSource,
  error: text,
});

/** @type {Map<string, string>} */
let translations = new Map();

/** @param {Record<string, string>} texts the translations of the hints and check names in the course's exercises */
export function useQuoted(texts) {
  translations = new Map(Object.entries(texts));
}

/** Return a text from an exercise's file in the reader's language, if it has one. @param {string} english */
export const quoted = (english) => translations.get(english) ?? english;

/** The facts that name operations or faults. */
const WITH_TERMS = ["method", "fault", "kinds", "groups"];

/** Translate the operations and faults in a text. @param {string} text */
export const withTerms = (text) => text.replace(/[a-z]+/g, (word) => textOr(`exercise.word.${word}`, word));

/** Return the text of a sentence: one of the lab's, or one of the checker's, `check.<code>`. @param {LabSentence} sentence */
export function sentence({ code, facts }) {
  const translatedFacts = { ...facts };
  if ("text" in facts) translatedFacts.text = quoted(String(facts.text));
  for (const name of WITH_TERMS) if (name in facts) translatedFacts[name] = withTerms(String(facts[name]));
  if ("nodes" in facts) translatedFacts.nodes = listed(String(facts.nodes).split(", "));
  // Variants are named after the English words.
  return t(variantOf(code, facts), withClientNames(translatedFacts));
}

/** Return a text or a sentence for a template, with what's between backticks as code. @param {string | LabSentence} textOrSentence */
export function withCode(textOrSentence) {
  const parts = (typeof textOrSentence === "string" ? textOrSentence : sentence(textOrSentence)).split("`");
  return parts.map((part, i) => (i % 2 ? html`<code>${part}</code>` : part));
}

/** Return a sentence with its data in the font of code. @param {LabSentence} sentence */
export function withData({ code, facts }) {
  if (code === "exercise.step.invoke") return withCode({ code, facts });
  const markedFacts = { ...facts };
  for (const name of ["payload", "disk"]) {
    // A backtick in the data would end the code too early.
    if (name in facts) markedFacts[name] = `\`${String(facts[name]).replaceAll("`", "'")}\``;
  }
  return withCode({ code, facts: markedFacts });
}
