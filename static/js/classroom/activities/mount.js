/**
 * Show the class's activity in the element #activity. Its views are loaded when the first activity starts.
 *
 * @import { Classroom } from "../../model/classroom.js"
 * @typedef {"phone" | "teacher" | "projector"} Screen
 */
import { nothing } from "lit";
import { byId } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";

/** @param {Classroom} classroom @param {Screen} screen */
export function mountActivity(classroom, screen) {
  const root = byId("activity");
  /** @type {typeof import("./screens.js") | undefined} */
  let screens;
  /** The teacher's latest message that the student has seen on the usual page. @type {number | undefined} */
  let seenComment;
  root.classList.add("activity", `on-${screen}`);
  root.tabIndex = -1;
  classroom.on(["class", "own_view", "access_ended"], async () => {
    if (classroom.classView?.activity) screens ??= await import("./screens.js");
    const activity = visibleActivity(classroom, screen);
    const isNew = root.hidden && activity !== null;
    if (root.hidden) seenComment = classroom.ownView?.comment?.number;
    root.hidden = !activity;
    const isReplay = classroom.classView?.activity?.replay != null;
    document.body.dataset.activity = classroom.classView?.poll ? "" : isReplay ? "replay" : activity ? "play" : "";
    show(activity && screens ? screens[screen](activity, classroom, seenComment) : nothing, root);
    if (isNew && screen === "phone") root.focus();
  });
}

/**
 * Questions and the join code come first. A phone shows a replay on its usual stage.
 * @param {Classroom} classroom
 * @param {Screen} screen
 */
function visibleActivity({ classView, accessError }, screen) {
  if (accessError || !classView?.activity) return null;
  const isCovered = {
    teacher: false,
    projector: classView.poll || classView.board === "code",
    phone: classView.poll || classView.activity.replay !== null,
  };
  return isCovered[screen] ? null : classView.activity;
}
