/**
 * What a live screen knows about its class.
 *
 * @import { ClassCommand, ClassView, Error as Refusal, LiveItem, OwnView, Roster, TeacherView } from "../wire.js"
 *
 * @typedef {"class" | "own_view" | "teacher_view" | "roster" | "item" | "access_ended"} ClassUpdate
 * @typedef {Omit<LiveItem, "challenge"> & { challenge: any }} ItemDetails only the challenges know what theirs is
 *
 * @typedef {object} ClassConnection what a class needs of the connection
 * @property {(event: "class", request: { command: ClassCommand }, expected?: Set<string>) => Promise<any>}
 *   call see `Connection.call`
 */

/** The class, as the server last described it. Other parts listen for its changes. */
export class Classroom {
  /**
   * @param {string} id
   * @param {string} token the access token
   */
  constructor(id, token) {
    this.id = id;
    this.token = token;
    /** @type {ClassConnection | null} */
    this.connection = null;
    /** @type {ClassView | null} */
    this.classView = null;
    /** @type {OwnView | null} */
    this.ownView = null;
    /** @type {TeacherView | null} */
    this.teacherView = null;
    /** Only teachers get it. @type {Roster | null} */
    this.roster = null;
    /** @type {ItemDetails | null} */
    this.item = null;
    /** Why the page was removed from the class; null: it wasn't. @type {Refusal | null} */
    this.accessError = null;
    /** @type {{ kinds: ClassUpdate[], listener: (what: ClassUpdate) => void }[]} */
    this.listeners = [];
  }

  /** The slug of the class's current lesson, or null. */
  get lesson() {
    const item = this.classView?.item;
    return item?.kind === "lesson" ? item.name : null;
  }

  /** Whether the class cluster waits for a vote, or is running to show the answer. */
  get isAsking() {
    const poll = this.classView?.poll;
    return Boolean(poll?.card) && poll?.phase !== "answered";
  }

  /** Whether the class cluster waits for a vote. */
  get isPausedForVote() {
    return this.isAsking && this.classView?.poll?.phase !== "running";
  }

  /** @param {ClassUpdate} kind @param {any} value */
  receive(kind, value) {
    if (kind === "class") this.classView = value;
    else if (kind === "own_view") this.ownView = value;
    else if (kind === "teacher_view") this.teacherView = value;
    else if (kind === "roster") this.roster = value;
    else if (kind === "item") this.item = value;
    else this.accessError = value;
    for (const { kinds, listener } of this.listeners) if (kinds.includes(kind)) listener(kind);
  }

  /** @param {ClassUpdate[]} kinds @param {(what: ClassUpdate) => void} listener */
  on(kinds, listener) {
    this.listeners.push({ kinds, listener });
  }

  /**
   * Send a command. Its effect arrives with the next update, and the page shows refusals.
   * @param {ClassCommand} command
   * @param {Set<string>} [expected] refusals that the caller handles instead
   * @returns {Promise<any>} null: no answer
   */
  do(command, expected) {
    return this.connection ? this.connection.call("class", { command }, expected) : Promise.resolve(null);
  }
}
