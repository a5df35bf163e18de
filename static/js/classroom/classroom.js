/**
 * What all class pages start with: the access token, the class, and an app that shows the class's room.
 *
 * @import { App, Boot } from "../app.js"
 * @import { Held, Role } from "./access_tokens.js"
 *
 * @typedef {{ label: string, go: (() => unknown) | null }} Move a button of the teacher's; go null: wait
 */
import { withCurrentLanguage } from "../lib/http.js";
import { Classroom } from "../model/classroom.js";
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

/** Return true for the owner of a class that hasn't ended. @param {Classroom} classroom */
export function ownsOpenClass({ ownView, classView }) {
  return ownView?.role === "owner" && classView?.ended === false;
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
