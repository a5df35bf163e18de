/** The line above a run that another version has made. */
import { byId, setText } from "../lib/dom.js";
import { joinSentences, t } from "../lib/words.js";

/** @param {import("../wire.js").Note[]} notes */
export function showRunNotes(notes = []) {
  setText(byId("run-notes", HTMLElement), runNotesText(notes));
}

/** @param {import("../wire.js").Note[]} notes */
export function runNotesText(notes) {
  return joinSentences(notes.map(({ code, facts }) => t(`check.note.${code}`, facts)));
}
