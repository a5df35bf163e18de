/**
 * Live lesson progress for the teacher: each student's step if they work alone, and who has answered if they're
 * together.
 *
 * @import { App } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassView, RosterRow } from "../protocol.js"
 */
import { html, nothing, render, repeat } from "lit";
import { startDialog } from "../lib/dialogs.js";
import { byId, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { lessonResult } from "./lesson_result.js";

/**
 * @typedef {object} Standing where a member is in the lesson
 * @property {RosterRow} row
 * @property {"none" | "begun" | "finished"} state
 * @property {number} place counts from 0
 * @property {number} reached
 */

/**
 * Sort members by progress, the furthest first. At the same step, sort by when they joined. Pure.
 * @param {RosterRow[]} rows
 * @param {string | null} slug
 * @returns {Standing[]}
 */
function standings(rows, slug) {
  const rank = { none: 0, begun: 1, finished: 2 };
  return rows
    .map((row) => standing(row, slug))
    .sort((a, b) => rank[b.state] - rank[a.state] || b.reached - a.reached || b.place - a.place);
}

/** @param {RosterRow} row @param {string | null} slug @returns {Standing} */
function standing(row, slug) {
  if (slug === null || row.slug !== slug) return { row, state: "none", place: 0, reached: 0 };
  return { row, state: row.finished ? "finished" : "begun", place: row.place, reached: row.reached };
}

/** Sum up the progress of students who work alone, in a few sentences. Pure. @param {Standing[]} all */
export function summary(all) {
  if (!all.length) return t("class_lesson.nobody");
  const finished = all.filter(({ state }) => state === "finished").length;
  const begun = all.filter(({ state }) => state === "begun");
  const none = all.length - finished - begun.length;
  const watched = all.filter(({ row, state }) => state !== "none" && row.watched).length;
  const help = watched ? [t("class_lesson.watched", {}, watched)] : [];
  if (finished === all.length) return [t("class_lesson.all_finished", {}, finished), ...help].join(" ");
  return [
    t("class_lesson.finished_of", { of: all.length }, finished),
    ...(begun.length
      ? [
          whereabouts(
            begun.map(({ reached }) => reached + 1),
            all.length - finished,
            finished > 0,
          ),
        ]
      : []),
    ...(none ? [t("class_lesson.not_begun", {}, none)] : []),
    ...help,
  ].join(" ");
}

/**
 * @param {number[]} steps of members still in the lesson, counted from 1
 * @param {number} left how many haven't finished
 * @param {boolean} areOthers whether some have finished
 */
function whereabouts(steps, left, areOthers) {
  const step = steps.reduce((most, one) => (countOf(steps, one) > countOf(steps, most) ? one : most));
  const most = countOf(steps, step);
  if (most === left && left > 1) return t(areOthers ? "class_lesson.others_at" : "class_lesson.all_at", { step });
  if (most === steps.length) return t("class_lesson.so_many_at", { step }, most);
  if (most * 2 > left) return t(areOthers ? "class_lesson.most_others_at" : "class_lesson.most_at", { step });
  return t("class_lesson.between", { count: steps.length, first: Math.min(...steps), last: Math.max(...steps) });
}

/** @param {number[]} steps @param {number} step */
function countOf(steps, step) {
  return steps.filter((one) => one === step).length;
}

/** Return the class's question about its current step, if there is one. @param {ClassView} classView */
function pollOf({ poll, slug, step }) {
  return poll && poll.slug === slug && poll.step === step ? poll : null;
}

export class ProgressBoard {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.steps = app.boot.lesson?.steps ?? [];
    this.classroom = classroom;
    this.dialog = startDialog("progress-board", "class-progress", () => this.draw());
    classroom.on(["class", "roster"], () => this.dialog.open && this.draw());
  }

  draw() {
    const { classView, rows } = this.classroom;
    if (!classView || !this.steps.length) return;
    const isAlone = classView.mode === "solo";
    const all = isAlone ? standings(rows, classView.slug) : rows.map((row) => standing(row, classView.slug));
    setText(byId("progress-summary", HTMLElement), isAlone ? summary(all) : this.together(classView, all));
    byId("progress-key", HTMLElement).hidden = !isAlone || !all.length;
    const poll = pollOf(classView);
    render(
      repeat(
        all,
        ({ row }) => row.id,
        (one) => (isAlone ? this.aloneRow(one) : togetherRow(one, poll)),
      ),
      byId("progress-rows", HTMLElement),
    );
  }

  /** @param {ClassView} classView @param {Standing[]} all */
  together(classView, all) {
    if (!all.length) return t("class_lesson.nobody");
    const here = t("class_lesson.together", {
      step: this.steps.findIndex(({ id }) => id === classView.step) + 1,
      of: this.steps.length,
    });
    if (!pollOf(classView)) return here;
    return `${here} ${t("class_lesson.answered_of", { of: all.length }, all.filter(({ row }) => row.answered).length)}`;
  }

  /** @param {Standing} standing */
  aloneRow({ row, state, place, reached }) {
    const steps = this.steps.length;
    const marks = this.steps.map((_, i) => {
      const isDone = state === "finished" || (state === "begun" && i < reached);
      return html`<span class="progress-mark" data-is=${state === "begun" && i === place ? "here" : isDone ? "done" : "ahead"}></span>`;
    });
    const text =
      state === "none"
        ? t("class_lesson.state.none")
        : lessonResult(row) || t("class_lesson.step_of", { step: place + 1, steps });
    return memberRow(row, state, marks, row.brought_back ? t("class_lesson.brought_back") : text);
  }
}

/** @param {Standing} standing @param {ReturnType<typeof pollOf>} poll */
function togetherRow({ row, state }, poll) {
  if (!poll) return memberRow(row, "", nothing, state === "none" ? "" : lessonResult(row));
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
