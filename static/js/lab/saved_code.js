/** A learner's code for one exercise, in this browser's storage. */
import { readList, readStored, writeStored } from "../lib/storage.js";

const EARLIER_MAX = 20;

/** Drafts by their key, if the storage is blocked or full. This page then has the only copy. @type {Map<string, string>} */
export const unsaved = new Map();

export class SavedCode {
  /** @param {string} exercise its key */
  constructor(exercise) {
    this.key = `quorumscope.lab.${exercise}`;
  }

  /** The code in the editor; null: it was never edited. */
  get draft() {
    return unsaved.get(this.key) ?? readStored(this.key);
  }

  /** The last code that passed all checks, or null. */
  get passed() {
    return readStored(`${this.key}.passed`);
  }

  /** Code that other code has replaced, the newest first. @returns {string[]} */
  get earlier() {
    return readList(`${this.key}.earlier`).filter((code) => typeof code === "string");
  }

  /**
   * Without a draft, take that of the last file with this title. A file's key changes whenever its teacher edits it.
   * @param {string} title
   */
  continueByTitle(title) {
    const titleKey = `quorumscope.lab.title.${title}`;
    const previousKey = readStored(titleKey);
    const previousDraft = previousKey && readStored(previousKey);
    if (previousDraft && this.draft === null) this.saveDraft(previousDraft);
    writeStored(titleKey, this.key);
  }

  /** @param {string} code */
  saveDraft(code) {
    writeStored(this.key, code);
    if (readStored(this.key) === code) unsaved.delete(this.key);
    else unsaved.set(this.key, code);
  }

  /** @param {string} code */
  savePassed(code) {
    writeStored(`${this.key}.passed`, code);
  }

  /** @param {string} code */
  saveEarlier(code) {
    const versions = [...new Set([code, ...this.earlier])].slice(0, EARLIER_MAX);
    writeStored(`${this.key}.earlier`, JSON.stringify(versions));
  }
}
