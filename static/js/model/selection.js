/**
 * The selected thing. There's only one at a time, and all views share it.
 *
 * @typedef {"node" | "client" | "message" | "link" | "operation"} Kind
 * @typedef {object} Thing
 * @property {Kind} kind
 * @property {string} id a link's is `source>target`
 * @property {boolean} [isOffered] the page selected it, not the user, so its card stays closed
 * @property {boolean} [isOther] it's in the comparison cluster
 * @property {string} [pairedWith] the read or write to compare the operation with
 */
export class Selection {
  constructor() {
    /** @type {Thing | null} */
    this.thing = null;
    /** @type {((thing: Thing | null) => void)[]} */
    this.listeners = [];
  }

  /** @param {Kind} kind @param {string} id */
  is(kind, id) {
    return this.thing?.kind === kind && this.thing.id === id;
  }

  /** @param {Kind} kind @param {string} id @param {boolean} [isOther] */
  select(kind, id, isOther = false) {
    const isSame = this.is(kind, id) && Boolean(this.thing?.isOther) === isOther;
    if (!isSame) this.change(isOther ? { kind, id, isOther } : { kind, id });
  }

  clear() {
    if (this.thing) this.change(null);
  }

  /** @param {Thing | null} thing */
  change(thing) {
    this.thing = thing;
    for (const listener of this.listeners) listener(thing);
  }

  /** @param {(thing: Thing | null) => void} listener */
  onChange(listener) {
    this.listeners.push(listener);
  }
}
