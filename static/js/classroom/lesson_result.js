/** How a student ended a lesson, in the same words on all of the teacher's pages. */
import { t } from "../lib/words.js";

/**
 * Return "" if they have neither finished nor seen the solution.
 * @param {{ finished: boolean, watched: boolean }} progress
 */
export function lessonResult({ finished, watched }) {
  if (!finished && !watched) return "";
  return t(`class_lesson.state.${!finished ? "watched" : watched ? "finished_after" : "finished"}`);
}
