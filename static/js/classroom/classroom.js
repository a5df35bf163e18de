/**
 * What all live screens start with: the access token, the class, and an app that shows the class's room.
 *
 * @import { App, Boot } from "../app.js"
 * @import { Role } from "../lib/sign_ins.js"
 * @import { ClassRequests } from "../lib/class_requests.js"
 * @import { Mode } from "../mode.js"
 *
 * @typedef {{ label: string, go: (() => unknown) | null, isFinal?: boolean }} TeacherAction a button of the teacher's;
 *   go null: wait; isFinal: it can't be taken back
 */

import { syncCookies } from "../lib/sign_ins.js";
import { urlOf } from "../lib/urls.js";
import { Classroom } from "../model/classroom.js";
import { openPage } from "../page.js";
import { entrance } from "./sign_in.js";

/** Delay before an item that didn't arrive is requested again. */
const RETRY_MS = 2000;

/**
 * @param {Boot} boot
 * @param {Role} role
 * @param {(app: App) => Mode} modeOf
 * @returns {Promise<{ app: App, classroom: Classroom, requests: ClassRequests } | null>} null: it isn't signed in
 */
export async function openClass(boot, role, modeOf) {
  const requests = await entrance.enterClass(boot.class_id ?? "", role);
  const { id, token } = requests;
  if (!token) return null;
  // Not at every lesson, because hundreds of students open its page at the same moment.
  if (!boot.lesson) void syncCookies();
  const classroom = new Classroom(id, token);
  classroom.on(["class"], () => (document.body.dataset.item = classroom.classView?.item?.kind ?? "sandbox"));
  followItem(classroom, requests);
  return { app: openPage(boot, { ...boot, room: null, classroom }, modeOf, () => {}), classroom, requests };
}

/** Load the details of each item that has any. @param {Classroom} classroom @param {ClassRequests} requests */
function followItem(classroom, requests) {
  let started = 0;
  const load = async () => {
    const item = classroom.classView?.item;
    // Hundreds of students would ask at the same moment.
    const isNeeded =
      classroom.ownView?.role === "viewer" || item?.has_picture || /challenge|exercise|tickets/.test(item?.kind ?? "");
    if (!item || !isNeeded || classroom.item?.key === item.key) return;
    const answer = await requests.ask("item");
    if (answer.key === classroom.classView?.item?.key) classroom.receive("item", answer);
    else if (!classroom.accessError) setTimeout(load, RETRY_MS);
  };
  classroom.on(["class", "own_view"], () => {
    const currentStarted = classroom.classView?.item?.started ?? 0;
    if (currentStarted === started || !classroom.ownView) return;
    started = currentStarted;
    classroom.item = null;
    void load();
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
    const { id, lesson, ownView } = classroom;
    if (isTurning || !ownView || !isInOtherLesson(app, classroom)) return;
    isTurning = true;
    location.replace(urlOf(lesson ? `${kind}/${id}/live/${lesson}` : `${kind}/${id}/live`));
  });
}

/** Return true if the class is in another lesson than this page. @param {App} app @param {Classroom} classroom */
export function isInOtherLesson({ boot }, { classView, lesson }) {
  return classView !== null && lesson !== (boot.lesson?.slug ?? null);
}
