/** Web Storage for the pages in a platform's frame. */
import { CLASSES, readStored, storedNames, writeStored } from "../lib/storage.js";

export class FrameStorage {
  /**
   * The entries that aren't in the browser's storage, and last as long as the frame. The others are never copied,
   * because the student may have the platform open in two tabs.
   * @type {Map<string, string>}
   */
  #inMemory = new Map();
  #prefix;

  /** @param {string} [prefix] one student's. If the browser allows it, their work is kept there for their next launch */
  constructor(prefix) {
    this.#prefix = prefix;
  }

  names() {
    const prefix = this.#prefix;
    const stored = prefix ? storedNames(prefix).map((name) => name.slice(prefix.length)) : [];
    return [...new Set([...stored, ...this.#inMemory.keys()])];
  }

  /** @param {string} name */
  getItem(name) {
    return this.#inMemory.get(name) ?? (this.#prefix ? readStored(this.#prefix + name) : null);
  }

  /** @param {string} name @param {string} text */
  setItem(name, text) {
    this.#inMemory.delete(name);
    // The access token must end with the frame.
    if (this.#prefix && name !== CLASSES) writeStored(this.#prefix + name, text);
    if (this.getItem(name) !== text) this.#inMemory.set(name, text);
  }

  /** @param {string} name */
  removeItem(name) {
    this.#inMemory.delete(name);
    if (this.#prefix) writeStored(this.#prefix + name, null);
  }
}
