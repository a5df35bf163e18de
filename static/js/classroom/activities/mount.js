/**
 * Show the class's activity in the element #activity. Its views are loaded when the first activity starts.
 *
 * @import { Classroom } from "../classroom.js"
 * @typedef {"phone" | "teacher" | "projector"} Screen
 */
import { nothing } from "lit";
import { byId } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";

/** @param {Classroom} classroom @param {Screen} screen */
export function mountActivity(classroom, screen) {
  const root = byId("activity", HTMLElement);
  /** @type {typeof import("./screens.js") | undefined} */
  let screens;
  /** The teacher's latest message that the student has seen on the usual page. @type {number | undefined} */
  let seenComment;
  root.classList.add("activity", `on-${screen}`);
  root.tabIndex = -1;
  classroom.on(["class", "seat", "out"], async () => {
    if (classroom.seen?.activity) screens ??= await import("./screens.js");
    const activity = visibleActivity(classroom, screen);
    const isNew = root.hidden && activity !== null;
    if (root.hidden) seenComment = classroom.seat?.comment?.number;
    root.hidden = !activity;
    const isReplay = classroom.seen?.activity?.replay != null;
    document.body.dataset.activity = classroom.seen?.poll ? "" : isReplay ? "replay" : activity ? "play" : "";
    show(activity && screens ? screens[screen](activity, classroom, seenComment) : nothing, root);
    if (isNew && screen === "phone") root.focus();
  });
}

/**
 * Questions and the join code come first. A phone shows a replay on its usual stage.
 * @param {Classroom} classroom
 * @param {Screen} screen
 */
function visibleActivity({ seen, out }, screen) {
  if (out || !seen?.activity) return null;
  const isCovered = {
    teacher: false,
    projector: seen.poll || seen.board === "code",
    phone: seen.poll || seen.activity.replay !== null,
  };
  return isCovered[screen] ? null : seen.activity;
}
