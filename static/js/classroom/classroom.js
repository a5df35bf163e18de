/**
 * What all class pages start with: the access token, the class, and an app that shows the class's room.
 *
 * @import { App, Boot } from "../app.js"
 * @import { Connection } from "../connection.js"
 * @import { AgendaItem, ClassCommand, ClassView, Error as Refusal, OwnView, Roster, TeacherView } from "../protocol.js"
 * @import { Held, Role } from "./access_tokens.js"
 *
 * @typedef {"class" | "own_view" | "teacher_view" | "roster" | "agenda" | "entered" | "access_ended"} News
 */
import { withCurrentLanguage } from "../lib/http.js";
import { openPage } from "../page.js";
import { knownClasses, storeToken, tokenFor, tokenInAddress } from "./access_tokens.js";

/**
 * @param {Boot} boot
 * @param {readonly Role[]} roles the roles that this page accepts, the best first
 * @returns {{ app: App, classroom: Classroom } | null} null: this browser has no access token for the class
 */
export function openClass(boot, roles) {
  // The address of an open page got another access token.
  addEventListener("hashchange", () => tokenInAddress(roles) && location.reload());
  const id = boot.class_id ?? "";
  const brought = tokenInAddress(roles);
  const held = brought ?? tokenFor(id, roles);
  if (held === null) return null;
  const classroom = new Classroom(id, held.token, boot.audience === true && held.role === "viewer");
  rememberClass(classroom, held, brought !== null);
  const app = openPage(boot, { ...boot, room: null, classroom }, () => {});
  classroom.clock = app.playhead.clock;
  return { app, classroom };
}

/**
 * Store the class's name. Store an access token from the address only after it has opened this class. Otherwise it
 * could replace a valid one.
 * @param {Classroom} classroom
 * @param {Held} held
 * @param {boolean} isNew
 */
function rememberClass(classroom, { role, token }, isNew) {
  const { id } = classroom;
  classroom.on(["class", "own_view", "access_ended"], (what) => {
    const { classView, ownView } = classroom;
    if (what !== "access_ended" && !(classView && ownView)) return;
    if (isNew) history.replaceState(null, "", location.pathname + location.search);
    const known = knownClasses().get(id);
    // Don't store a token again that the user has removed since.
    const isNews = isNew || (known?.tokens[role] === token && known.title !== classView?.title);
    if (what !== "access_ended" && isNews && classView?.id === id && ownView?.role === role)
      storeToken(id, role, token, classView.title);
    isNew = false;
  });
}

/**
 * Follow the class to its lesson. That's another page, because the lesson's prose comes with it. Start loading it only
 * once, however many updates arrive.
 * @param {"teach" | "class"} kind
 * @param {App} app
 * @param {Classroom} classroom
 */
export function turnToLessons(kind, app, classroom) {
  let isTurning = false;
  classroom.on(["class", "own_view"], () => {
    const { id, classView, ownView } = classroom;
    // The access token from the address is stored once the server has confirmed it.
    if (isTurning || !ownView || !isInOtherLesson(app, classroom)) return;
    isTurning = true;
    location.replace(withCurrentLanguage(classView?.slug ? `${kind}/${id}/lesson/${classView.slug}` : `${kind}/${id}`));
  });
}

/** Return true if the class is in another lesson than this page. @param {App} app @param {Classroom} classroom */
export function isInOtherLesson({ boot }, { classView }) {
  return classView !== null && classView.slug !== (boot.lesson?.slug ?? null);
}

/** Errors in typed text. They appear only next to their field. */
export const TYPED = new Set([
  "empty_text",
  "long_text",
  "hidden_text",
  "name_characters",
  "name_taken",
  "unknown_number",
  "same_choices",
  "few_choices",
  "not_a_number",
]);

/** The class, as the server last described it. Other parts listen for its changes. */
export class Classroom {
  /**
   * @param {string} id
   * @param {string} token the access token
   * @param {boolean} isAudience whether any worker of the site can serve it
   */
  constructor(id, token, isAudience) {
    this.id = id;
    this.token = token;
    this.isAudience = isAudience;
    /** @type {Connection | null} */
    this.line = null;
    /** @type {ClassView | null} */
    this.classView = null;
    /** @type {OwnView | null} */
    this.ownView = null;
    /** @type {TeacherView | null} */
    this.teacherView = null;
    /** The members. Only the teacher and assistants get them. @type {Roster["rows"]} */
    this.rows = [];
    /** @type {Roster | null} */
    this.roster = null;
    /** The plan. Only staff get it. @type {AgendaItem[]} */
    this.agenda = [];
    /** The page's own clock, in ms. */
    this.clock = () => 0;
    /** How far the server's clock is ahead of it. @type {number | null} */
    this.offset_ms = null;
    /** Why the page was removed from the class; null: it wasn't. @type {Refusal | null} */
    this.accessError = null;
    /** @type {{ kinds: News[], listener: (what: News) => void }[]} */
    this.listeners = [];
  }

  /** @param {News} what @param {any} value */
  take(what, value) {
    if (what === "class") this.classView = value;
    else if (what === "own_view") this.ownView = value;
    else if (what === "teacher_view") this.teacherView = value;
    else if (what === "roster") [this.roster, this.rows] = [value, value.rows];
    else if (what === "agenda") this.agenda = value.items;
    else if (what === "entered") this.offset_ms = value.now_ms - this.clock();
    else this.accessError = value;
    for (const { kinds, listener } of this.listeners) if (kinds.includes(what)) listener(what);
  }

  /** Return the server's time in ms since 1970, or 0 until the page has entered the class. */
  now_ms() {
    return this.offset_ms === null ? 0 : this.offset_ms + this.clock();
  }

  /** @param {News[]} kinds @param {(what: News) => void} listener */
  on(kinds, listener) {
    this.listeners.push({ kinds, listener });
  }

  /**
   * Send a command. Its effect arrives with the next update, and the page shows refusals.
   * @param {ClassCommand} command
   * @returns {Promise<any>} null: no answer
   */
  do(command) {
    return this.line ? this.line.call("class", { command }) : Promise.resolve(null);
  }
}
