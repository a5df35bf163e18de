/**
 * The progress file, which takes a learner's work to another browser. It has a section for each kind in work.js.
 *
 * @import { WorkKind } from "./work.js"
 * @typedef {keyof typeof WORK} KindName
 * @typedef {Map<KindName, Map<string, any>>} Sections checked records, by kind and ID
 * @typedef {{ kind: KindName, id: string, known: any, imported: any }} ImportedRecord known undefined: it's new here
 */
import { FileError, readText } from "../lib/files.js";
import { t } from "../lib/words.js";
import { saveAllOrNothing, WORK } from "./work.js";
import { canonical, mergeCode, mergeIncidents, mergeLessons, mergeSandboxes, mergeTicketDrafts } from "./work_merge.js";
import { isObject } from "./work_records.js";

/** A new section needs a new version. Otherwise, an older site would import the file and silently leave it out. */
const VERSION = 2;
/** Far more than a learner can have of one kind. */
const RECORDS_MAX = 5000;

/**
 * How each kind is merged; null: it never leaves this browser.
 * @type {{ [Name in KindName]: (typeof WORK)[Name] extends WorkKind<infer T> ? ((a: T, b: T) => T) | null : never }}
 */
const MERGES = {
  lessons: mergeLessons,
  challenges: Math.min,
  incidents: mergeIncidents,
  code: mergeCode,
  tickets: mergeTicketDrafts,
  // On a shared computer, some are other students'. The class has everyone's closed tickets.
  assigned_tickets: null,
  sandboxes: mergeSandboxes,
};
const EXPORTED = /** @type {KindName[]} */ (Object.keys(WORK)).filter((name) => MERGES[name]);

/** Return the content of a progress file. */
export function exportWork() {
  const sections = EXPORTED.map((name) => [name, Object.fromEntries(WORK[name].all())]);
  return { version: VERSION, ...Object.fromEntries(sections) };
}

/**
 * Read a progress file of any version so far. Throw a FileError that says what's wrong with any other file.
 * @param {File} file
 * @returns {Promise<{ sections: Sections, rooms: unknown[] | undefined }>} only a site without a server exports rooms
 */
export async function readWorkFile(file) {
  const { name } = file;
  const content = parseJson(await readText(file), name);
  const { version, lessons, rooms } = content ?? {};
  if (Number.isInteger(version) && version > VERSION) throw new FileError(t("progress.newer"));
  if (!isObject(lessons)) throw new FileError(t("progress.other_file"));
  if (![1, VERSION].includes(version)) throw damaged("version");
  if (rooms !== undefined && !Array.isArray(rooms)) throw damaged("rooms");
  // In version 1, the sandboxes were a list.
  if (Array.isArray(content.sandboxes))
    content.sandboxes = Object.fromEntries(content.sandboxes.map((/** @type {any} */ room) => [room?.id, room]));
  return { sections: new Map(EXPORTED.map((kind) => [kind, parseSection(kind, content[kind] ?? {})])), rooms };
}

/** @param {string} text @param {string} name */
function parseJson(text, name) {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new FileError(t("progress.not_json", { name, reason: /** @type {Error} */ (error).message }));
  }
}

/** @param {string} part */
export const damaged = (part) => new FileError(t("progress.damaged", { part: part.slice(0, 80) }));

/** @param {KindName} name @param {unknown} section */
function parseSection(name, section) {
  if (!isObject(section) || Object.keys(section).length > RECORDS_MAX) throw damaged(name);
  const { ids, parse } = WORK[name];
  const records = new Map();
  for (const [id, value] of Object.entries(section)) {
    const record = ids.test(id) ? parse(value) : undefined;
    if (record === undefined) throw damaged(`${name}/${id}`);
    records.set(id, record);
  }
  return records;
}

/**
 * Merge a file's work with this browser's, and return the records with new work. After a FileError, nothing has changed.
 * @param {Sections} sections @returns {ImportedRecord[]}
 */
export function importWork(sections) {
  const changes = [...sections].flatMap(([kind, records]) => changesBy(kind, records));
  const isSaved = saveAllOrNothing(() => {
    for (const kind of new Set(changes.map((change) => change.kind))) {
      const ofKind = changes.filter((change) => change.kind === kind);
      WORK[kind].layout.write(new Map(ofKind.map(({ id, merged }) => [id, merged])));
    }
  });
  if (!isSaved) throw new FileError(t("progress.no_room"));
  return changes.filter(({ sorted, merged }) => withoutTimes(merged) !== withoutTimes(sorted));
}

/** A later visit on the other device isn't more work. @param {unknown} record */
function withoutTimes(record) {
  return JSON.stringify(JSON.parse(canonical(record)), (name, value) => (name.endsWith("_ms") ? undefined : value));
}

/** @param {KindName} kind @param {Map<string, any>} records */
function changesBy(kind, records) {
  const merge = /** @type {(a: unknown, b: unknown) => unknown} */ (MERGES[kind]);
  const stored = WORK[kind].all();
  return [...records].flatMap(([id, imported]) => {
    const known = stored.get(id);
    const merged = merge(known ?? imported, imported);
    if (WORK[kind].parse(merged) === undefined) throw damaged(`${kind}/${id}`);
    // A merge also sorts lists, and that alone isn't a change.
    const sorted = known === undefined ? null : merge(known, known);
    return canonical(merged) === canonical(sorted) ? [] : [{ kind, id, known, imported, sorted, merged }];
  });
}
