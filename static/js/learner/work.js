/**
 * Everything that a learner earns or writes, by kind. It's stored only in this browser.
 *
 * A page saves work through `WORK`, because the linter keeps `writeStored` from it (biome.jsonc). A kind in `WORK` is
 * reset and deleted with the others, and the types fail until work_file.js says how it's exported and imported.
 *
 * @import { Layout } from "./work_layouts.js"
 */
import { PROGRESS, ROOMS, readStored, writeStored } from "../lib/storage.js";
import { askToKeepStorage } from "./persistence.js";
import {
  codeEntries,
  entryForEach,
  entryNames,
  lessonTable,
  sandboxList,
  unsaved,
  writeEntry,
} from "./work_layouts.js";
import {
  ID,
  parseCode,
  parseIncident,
  parseLesson,
  parseSandbox,
  parseScore,
  parseTicketDraft,
} from "./work_records.js";

/** Followed by a student's token ending, this starts the entries of their frame in a learning platform. */
export const FRAMES = `${PROGRESS}.frame.`;

/** The records of one kind. Nothing is cached, so a change always starts from what other tabs have saved. @template T */
export class WorkKind {
  /**
   * @param {object} kind
   * @param {Layout} kind.layout
   * @param {RegExp} kind.ids
   * @param {(record: any) => T | undefined} kind.parse
   * @param {(record: NoInfer<T>) => boolean} [kind.isSolved]
   */
  constructor({ layout, ids, parse, isSolved = () => false }) {
    this.layout = layout;
    this.ids = ids;
    this.parse = parse;
    this.isSolved = isSolved;
  }

  /** Return all records by ID. A damaged one doesn't hide the others. */
  all() {
    return this.#valid(this.layout.read());
  }

  /** @param {string} id */
  get(id) {
    return this.#valid(this.layout.read(id)).get(id);
  }

  /** @param {string} id */
  hasSolved(id) {
    const record = this.get(id);
    return record !== undefined && this.isSolved(record);
  }

  /** @param {string} id @param {(known: T | undefined) => T} change */
  change(id, change) {
    const known = this.get(id);
    const wasSolved = known !== undefined && this.isSolved(known);
    const changed = change(known);
    this.layout.write(new Map([[id, changed]]));
    if (this.isSolved(changed) && !wasSolved) askToKeepStorage();
  }

  /** @param {[string, unknown][]} stored @returns {Map<string, T>} */
  #valid(stored) {
    const records = new Map();
    for (const [id, value] of stored) {
      const record = this.ids.test(id) ? this.parse(value) : undefined;
      if (record !== undefined) records.set(id, record);
    }
    return records;
  }
}

const NAME = /^[\w-]{1,64}$/;
const ticketDrafts = entryForEach(`${PROGRESS}.ticket.`);

export const WORK = {
  /** Lessons, and the checks of chapters, by slug. Pages use them through progress.js. */
  lessons: new WorkKind({
    layout: lessonTable(PROGRESS),
    ids: ID,
    parse: parseLesson,
    isSolved: ({ finished }) => finished,
  }),
  challenges: new WorkKind({
    layout: entryForEach("quorumscope.challenge."),
    ids: NAME,
    parse: parseScore,
    isSolved: () => true,
  }),
  incidents: new WorkKind({
    layout: entryForEach("quorumscope.incident."),
    ids: NAME,
    parse: parseIncident,
    isSolved: ({ finished }) => finished,
  }),
  /** By the name of an exercise, or by the hash of a teacher's file. */
  code: new WorkKind({
    layout: codeEntries("quorumscope.lab."),
    ids: /^(file\.)?[\w-]{1,64}$/,
    parse: parseCode,
    isSolved: ({ passed }) => passed !== null,
  }),
  /** By the seed of the learner's own shift. */
  tickets: new WorkKind({ layout: ticketDrafts, ids: /^\d{1,9}$/, parse: parseTicketDraft }),
  /** By the ending of a student's token, the chapter, and the item. */
  assigned_tickets: new WorkKind({ layout: ticketDrafts, ids: /\//, parse: parseTicketDraft }),
  /** The sandbox's page adds to this list (lib/storage.js). */
  sandboxes: new WorkKind({ layout: sandboxList(ROOMS), ids: /^[\w-]{1,32}$/, parse: parseSandbox }),
};

/** @param {{ layout: Layout }[]} kinds */
const entriesOf = (kinds) => kinds.flatMap(({ layout }) => entryNames(layout.prefix));

/** Start the course over. Sandboxes aren't a part of it, and the work in a platform's frames may be other students'. */
export function resetWork() {
  const kinds = Object.values(WORK).filter((kind) => kind !== WORK.sandboxes);
  for (const name of entriesOf(kinds)) if (!name.startsWith(FRAMES)) writeEntry(name, null);
}

/** Leave no one's work in this browser. */
export function deleteAllWork() {
  for (const name of entriesOf(Object.values(WORK))) writeEntry(name, null);
}

/** Make some changes. If the storage doesn't take them all, take them back and return false. @param {() => void} save */
export function saveAllOrNothing(save) {
  const allNames = () => entriesOf(Object.values(WORK));
  const storedBefore = new Map(allNames().map((name) => [name, readStored(name)]));
  const unsavedBefore = new Map(unsaved);
  save();
  if ([...unsaved].every(([name, text]) => unsavedBefore.get(name) === text)) return true;

  const changed = allNames().filter((name) => readStored(name) !== storedBefore.get(name));
  // Make room first.
  for (const name of changed) writeStored(name, null);
  for (const name of changed) writeStored(name, storedBefore.get(name) ?? null);
  unsaved.clear();
  for (const [name, text] of unsavedBefore) unsaved.set(name, text);
  return false;
}
