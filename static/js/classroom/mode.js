/**
 * What a live class adds to the mode of the sandbox or a lesson, on each of its screens.
 *
 * The server enforces what a student may do (webapp/classroom/people/permissions.py). The page follows its rules to
 * offer only what works.
 *
 * @import { App } from "../app.js"
 * @import { Mode, Permission } from "../mode.js"
 * @import { OwnView } from "../wire.js"
 */
import { t } from "../lib/words.js";
import { hiding } from "../model/picture_mode.js";
import { isVoting, pollTexts } from "./poll.js";

const TO_LOOK = [
  "hash-ring",
  "sessions",
  "spacetime",
  "time",
  "inspector",
  "operations",
  "log",
  "verdict",
  "conditions",
  "lab",
];
const TO_OPERATE = ["clients", "read-one", "how"];

/** @param {Mode} mode @param {App} app @returns {Mode} */
export function teacherMode(mode, app) {
  const held = app.classroom?.isAsking ? t("poll.paused") : null;
  return { ...classMode(mode, app, document.getElementById("prose")), held };
}

/** @param {Mode} mode @param {App} app @returns {Mode} */
export function studentMode(mode, app) {
  const ownView = app.classroom?.ownView ?? null;
  const permissions = permissionsFor(ownView);
  return {
    ...classMode(mode, app, document.getElementById("prose")),
    permissions,
    own: ownView?.client ?? null,
    controls: usableControls(mode.controls, permissions),
  };
}

/** @param {Mode} mode @param {App} app @param {ParentNode | null} prose as for `pollTexts` @returns {Mode} */
export function projectorMode(mode, app, prose) {
  return { ...classMode(mode, app, prose), permissions: new Set() };
}

/**
 * Put the class's question on the stage, and hide what would give its answer away.
 * @param {Mode} mode @param {App} app @param {ParentNode | null} prose as for `pollTexts` @returns {Mode}
 */
function classMode(mode, { classroom, playhead }, prose) {
  if (!classroom?.classView) return mode;
  const { poll, activity, run, interrupts_vote } = classroom.classView;
  // Once the teacher lets time run, the answer is on screen anyway.
  const interruptsVote = interrupts_vote && !playhead.pace.running;
  const hasOpenPoll = poll !== null && poll.phase !== "answered";
  const hasOpenActivity = Boolean(activity) && run === null;
  const question = poll && isVoting(poll) ? pollTexts(poll, prose).question : "";
  return hiding(
    { ...mode, question },
    {
      threshold: classroom.isPausedForVote || interruptsVote,
      rule: interruptsVote,
      effect: interruptsVote,
      holds: Boolean(activity),
      // A vote on the next operation is about the stage, which needs the height.
      strip: classroom.isPausedForVote,
      guarantees: hasOpenPoll || hasOpenActivity,
    },
  );
}

/**
 * Return what a student may do to the cluster now. Without a copy or client, that's nothing yet.
 * @param {OwnView | null} ownView @returns {Set<Permission>}
 */
function permissionsFor(ownView) {
  if (!ownView || ownView.room === null || ownView.mode === "watch") return new Set();
  return new Set(ownView.mode === "solo" ? ["operate", "break", "arrange"] : ["operate"]);
}

/** Return the controls that a student may use now. @param {Mode["controls"]} offered @param {Set<Permission>} permissions */
function usableControls(offered, permissions) {
  if (permissions.has("arrange")) return offered;
  const usable = [...TO_LOOK, ...(permissions.has("operate") ? TO_OPERATE : [])];
  return new Set(usable.filter((control) => offered?.has(control) ?? true));
}
