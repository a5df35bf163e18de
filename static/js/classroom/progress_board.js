/**
 * Live lesson progress for the teacher: each student's step if they work alone, and who has answered if they're
 * together.
 *
 * @import { App, LessonStep } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassView, RosterRow } from "../protocol.js"
 * @typedef {RosterRow & { state: "none" | "begun" | "finished" }} Standing where a member is in the class's lesson
 */
import { html, nothing, render, repeat } from "lit";
import { startDialog } from "../lib/dialogs.js";
import { byId, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { lessonResult } from "./lesson_result.js";

/** @param {App} app @param {Classroom} classroom */
export function startProgressBoard(app, classroom) {
  const steps = app.boot.lesson?.steps ?? [];
  const dialog = startDialog("progress-board", "class-progress", draw);
  classroom.on(["class", "roster"], () => dialog.open && draw());

  function draw() {
    const { classView, rows } = classroom;
    if (!classView || !steps.length) return;
    const { slug } = classView;
    const isAlone = classView.mode === "solo";
    const all = rows.map((row) => standing(row, slug));
    if (isAlone) all.sort(furthestFirst);
    const text = isAlone ? summary(all) : togetherSummary(all, classView, steps);
    setText(byId("progress-summary"), all.length ? text : t("class_lesson.nobody"));
    byId("progress-key").hidden = !isAlone || !all.length;
    const row = (/** @type {Standing} */ one) => (isAlone ? aloneRow(one, steps.length) : togetherRow(one, classView));
    render(
      repeat(all, ({ id }) => id, row),
      byId("progress-rows"),
    );
  }
}

/** Progress in another lesson doesn't count. @param {RosterRow} row @param {string | null} slug @returns {Standing} */
function standing(row, slug) {
  if (slug !== null && row.slug === slug) return { ...row, state: row.finished ? "finished" : "begun" };
  return { ...row, state: "none", place: 0, reached: 0, finished: false, watched: false };
}

/** At the same step, members stay in the order in which they joined. @param {Standing} a @param {Standing} b */
function furthestFirst(a, b) {
  const rank = { none: 0, begun: 1, finished: 2 };
  return rank[b.state] - rank[a.state] || b.reached - a.reached || b.place - a.place;
}

/** Sum up the progress of students who work alone, in a few sentences. @param {Standing[]} all */
function summary(all) {
  const finished = all.filter(({ state }) => state === "finished").length;
  const steps = all.filter(({ state }) => state === "begun").map(({ reached }) => reached + 1);
  const left = all.length - finished;
  const watched = all.filter((one) => one.watched).length;
  const sentences = [
    t(left ? "class_lesson.finished_of" : "class_lesson.all_finished", { of: all.length }, finished),
    steps.length && whereabouts(steps, left, finished > 0),
    left > steps.length && t("class_lesson.not_begun", {}, left - steps.length),
    watched && t("class_lesson.watched", {}, watched),
  ];
  return sentences.filter(Boolean).join(" ");
}

/**
 * @param {number[]} steps of members still in the lesson, counted from 1
 * @param {number} left how many haven't finished
 * @param {boolean} areOthers whether some have finished
 */
function whereabouts(steps, left, areOthers) {
  const countAt = (/** @type {number} */ step) => steps.filter((one) => one === step).length;
  const step = steps.reduce((most, one) => (countAt(one) > countAt(most) ? one : most));
  const most = countAt(step);
  if (most === left && left > 1) return t(areOthers ? "class_lesson.others_at" : "class_lesson.all_at", { step });
  if (most === steps.length) return t("class_lesson.so_many_at", { step }, most);
  if (most * 2 > left) return t(areOthers ? "class_lesson.most_others_at" : "class_lesson.most_at", { step });
  return t("class_lesson.between", { count: steps.length, first: Math.min(...steps), last: Math.max(...steps) });
}

/** Return the class's question about its current step, if there is one. @param {ClassView} classView */
function pollOf({ poll, slug, step }) {
  return poll && poll.slug === slug && poll.step === step ? poll : null;
}

/** @param {Standing[]} all @param {ClassView} classView @param {LessonStep[]} steps */
function togetherSummary(all, classView, steps) {
  const step = steps.findIndex(({ id }) => id === classView.step) + 1;
  const here = t("class_lesson.together", { step, of: steps.length });
  if (!pollOf(classView)) return here;
  return `${here} ${t("class_lesson.answered_of", { of: all.length }, all.filter(({ answered }) => answered).length)}`;
}

/** @param {Standing} row @param {number} steps */
function aloneRow(row, steps) {
  const { state, place, reached } = row;
  const marks = Array.from({ length: steps }, (_, i) => {
    const isDone = state === "finished" || i < reached;
    const mark = state === "begun" && i === place ? "here" : isDone ? "done" : "ahead";
    return html`<span class="progress-mark" data-is=${mark}></span>`;
  });
  const where = t(state === "none" ? "class_lesson.state.none" : "class_lesson.step_of", { step: place + 1, steps });
  return memberRow(row, state, marks, row.brought_back ? t("class_lesson.brought_back") : lessonResult(row) || where);
}

/** @param {Standing} row @param {ClassView} classView */
function togetherRow(row, classView) {
  const poll = pollOf(classView);
  if (!poll) return memberRow(row, "", nothing, lessonResult(row));
  const text = t(
    row.answered ? "class_lesson.answered" : poll.phase === "open" ? "class_lesson.not_yet" : "class_lesson.no_answer",
  );
  return memberRow(row, row.answered ? "answered" : "open", nothing, text);
}

/** @param {RosterRow} row @param {string} state @param {unknown} marks @param {string} text */
function memberRow({ name, here }, state, marks, text) {
  return html`<li class="progress-row" data-state=${state}>
    <span class="progress-who"><span class="progress-name">${name}</span><span class="progress-away"
      ?hidden=${here}>${t("class_lesson.away")}</span></span>
    <span class="progress-marks" aria-hidden="true" ?hidden=${marks === nothing}>${marks}</span>
    <span class="progress-words">${text}</span>
  </li>`;
}
