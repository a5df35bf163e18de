/** Web Storage for the pages in a platform's frame. Like the real one, it has its entries as properties. */
import { CLASSES, writeStored } from "../lib/storage.js";

export class FrameStorage {
  #entries = /** @type {Record<string, string>} */ (/** @type {unknown} */ (this));
  #prefix;

  /** @param {string} [prefix] one student's. If the browser allows it, their work is kept there for their next launch */
  constructor(prefix) {
    this.#prefix = prefix;
    if (!prefix) return;
    try {
      for (const [name, text] of Object.entries(localStorage))
        if (name.startsWith(prefix)) this.#entries[name.slice(prefix.length)] = text;
    } catch {
      // Storage is blocked, so their unfinished work lasts as long as the frame.
    }
  }

  /** @param {string} name */
  getItem(name) {
    return this.#entries[name] ?? null;
  }

  /** @param {string} name @param {string} text */
  setItem(name, text) {
    this.#entries[name] = text;
    // The access token must end with the frame.
    if (this.#prefix && name !== CLASSES) writeStored(this.#prefix + name, text);
  }

  /** @param {string} name */
  removeItem(name) {
    delete this.#entries[name];
    if (this.#prefix) writeStored(this.#prefix + name, null);
  }
}
