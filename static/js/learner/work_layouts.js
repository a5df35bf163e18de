/**
 * Where a learner's records are in the browser's storage. Each kind stays where earlier versions have put it, so an
 * upgrade moves nothing, and a tab that's still open from before keeps working.
 *
 * @import { ExerciseCode } from "./work_records.js"
 *
 * @typedef {object} Layout
 * @property {string} prefix the names of its entries start like this
 * @property {(id?: string) => [string, unknown][]} read returns unchecked records by ID. Given one, it may skip the others
 * @property {(records: Map<string, any>) => void} write adds or replaces these, and leaves the others
 */
import { readStored, storedNames, writeStored } from "../lib/storage.js";
import { isObject } from "./work_records.js";

/** The entries that a blocked or full storage didn't take. This page has the only copy. @type {Map<string, string>} */
export const unsaved = new Map();

/** @param {string} name */
const readEntry = (name) => unsaved.get(name) ?? readStored(name);

/** @param {string} name @param {string | null} text null: delete the entry */
export function writeEntry(name, text) {
  if (readStored(name) !== text) writeStored(name, text);
  if (text === null || readStored(name) === text) unsaved.delete(name);
  else unsaved.set(name, text);
}

/** Return the names of the entries that start like this. @param {string} prefix */
export function entryNames(prefix) {
  const inMemory = [...unsaved.keys()].filter((name) => name.startsWith(prefix));
  return [...new Set([...storedNames(prefix), ...inMemory])];
}

/** @param {string} name @returns {any} null: it's missing or damaged */
function readJsonEntry(name) {
  try {
    return JSON.parse(readEntry(name) ?? "null");
  } catch {
    return null;
  }
}

/** @param {string} prefix */
const endingsOf = (prefix) => entryNames(prefix).map((name) => name.slice(prefix.length));

/** Each record is one entry, as JSON. A new kind of work uses this. @param {string} prefix @returns {Layout} */
export function entryForEach(prefix) {
  return {
    prefix,
    read: (wanted) => (wanted ? [wanted] : endingsOf(prefix)).map((id) => [id, readJsonEntry(prefix + id)]),
    write(records) {
      for (const [id, record] of records) writeEntry(prefix + id, JSON.stringify(record));
    },
  };
}

/** All lessons share one entry. @param {string} name @returns {Layout} */
export function lessonTable(name) {
  const stored = () => {
    const lessons = readJsonEntry(name)?.lessons;
    return isObject(lessons) ? lessons : {};
  };
  return {
    prefix: name,
    read: () => Object.entries(stored()),
    write(records) {
      const lessons = { ...stored(), ...Object.fromEntries(records) };
      writeEntry(name, JSON.stringify({ version: 1, lessons }));
    },
  };
}

/** All sandboxes are in one list, the latest first. @param {string} name @returns {Layout} */
export function sandboxList(name) {
  /** @returns {[string, any][]} */
  const read = () => [readJsonEntry(name)].flat().flatMap((room) => (room?.id ? [[room.id, room]] : []));
  return {
    prefix: name,
    read,
    write(records) {
      const rooms = [...new Map([...read(), ...records])].map(([id, room]) => ({ id, ...room }));
      rooms.sort((a, b) => (b.opened_ms ?? 0) - (a.opened_ms ?? 0));
      writeEntry(name, JSON.stringify(rooms));
    },
  };
}

/**
 * An exercise has an entry with its draft, and three more: `.passed`, `.earlier`, and `.about` for its title and its
 * times. So a keystroke doesn't write the earlier versions again.
 * @param {string} prefix @returns {Layout}
 */
export function codeEntries(prefix) {
  const ids = () => [...new Set(endingsOf(prefix).map((ending) => ending.replace(/\.(passed|earlier|about)$/, "")))];
  /** Up to version 4.0, a title had its own entry, which named that of the draft. @param {string} name */
  const olderTitle = (name) =>
    endingsOf(`${prefix}title.`).find((title) => readEntry(`${prefix}title.${title}`) === name);

  /** @param {string} name */
  function readCode(name) {
    const about = readJsonEntry(`${name}.about`) ?? {};
    const versionOf = (/** @type {unknown} */ code, saved_ms = 0) =>
      typeof code === "string" ? { code, saved_ms } : null;
    // Without times, the versions still keep their order.
    const earlier = [readJsonEntry(`${name}.earlier`)]
      .flat()
      .flatMap((code, place) => versionOf(code, about.earlier_ms?.[place] ?? -1 - place) ?? []);
    const draft = versionOf(readEntry(name), about.draft_ms);
    const passed = versionOf(readEntry(`${name}.passed`), about.passed_ms);
    if (!draft && !passed && !earlier.length) return null;
    return { title: about.title ?? olderTitle(name) ?? "", draft, passed, earlier };
  }

  /** @param {string} name @param {ExerciseCode} record */
  function writeCode(name, { title, draft, passed, earlier }) {
    const earlier_ms = earlier.map(({ saved_ms }) => saved_ms);
    const about = { title, draft_ms: draft?.saved_ms, passed_ms: passed?.saved_ms, earlier_ms };
    writeEntry(name, draft?.code ?? null);
    writeEntry(`${name}.passed`, passed?.code ?? null);
    writeEntry(`${name}.earlier`, earlier.length ? JSON.stringify(earlier.map(({ code }) => code)) : null);
    writeEntry(`${name}.about`, JSON.stringify(about));
  }

  return {
    prefix,
    read: (wanted) => (wanted ? [wanted] : ids()).map((id) => [id, readCode(prefix + id)]),
    write(records) {
      for (const [id, record] of records) writeCode(prefix + id, record);
    },
  };
}
