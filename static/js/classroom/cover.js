/**
 * What takes the stage's place while an item has no cluster to show, and the texts that several screens share.
 *
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassView, EndedLecture } from "../wire.js"
 */
import { html, nothing } from "lit";
import { settingNames, settingText } from "../challenges/labels.js";
import { bestScoreOf, textOf } from "../challenges/model.js";
import { sentenceText } from "../guarantees/walkthrough.js";
import { moment } from "../lib/class_requests.js";
import { createElement } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { groups } from "./be_the_node.js";
import { codeSheet } from "./door.js";
import { questionWorksheet } from "./live_worksheet.js";
import { bars, isVoting } from "./poll.js";

/** Return true until the teacher has begun the chapter. @param {ClassView} view */
export const isBeforeStart = ({ is_live, chapter, item }) => !is_live || (chapter !== null && item === null);

/** Return true if the current item has no cluster to show. @param {ClassView} view */
export function hasNoCluster({ item, poll, run }) {
  if (item?.kind === "question") return item.is_by_hand || (!item.name && poll?.card === null);
  if (item?.kind === "be_the_node") return run === null;
  return hasOwnPage(item);
}

/** Return true if students work on an item outside of the live class. @param {ClassView["item"]} item */
export const hasOwnPage = (item) => item?.kind === "exercise" || item?.kind === "tickets";

/** Tell students to go to such an item. @param {ClassView["item"]} item */
export const ownPageText = (item) => t(item?.kind === "tickets" ? "live.tickets_about" : "live.exercise_about");

/** How many students have solved the goal or the challenge. @param {ClassView} view */
export const solvedCount = ({ scores }) => scores.reduce((sum, [, count]) => sum + count, 0);

/**
 * Return what the teacher and the projector show instead of the stage, or null.
 * @param {Classroom} classroom
 * @param {boolean} showsCode
 * @param {((group: number) => unknown) | null} [onReplay] for the groups of Be the node
 */
export function cover(classroom, showsCode, onReplay = null) {
  const { classView: view, item } = classroom;
  if (!view) return null;
  if (view.ended) return endScreen(view.ended);
  if (showsCode || isBeforeStart(view)) return codeSheet(view);
  if (!hasNoCluster(view)) return null;
  const worksheet = !view.poll && questionWorksheet(classroom);
  if (worksheet) return worksheet.figure;
  if (view.item?.kind === "question" || (view.poll && isVoting(view.poll))) return questionCover(classroom);
  if (view.activity) return groups(view.activity, onReplay);
  return html`<div class="cover-text"><h2>${item?.title}</h2><p>${ownPageText(view.item)}</p></div>`;
}

/** @param {EndedLecture} lecture */
function endScreen({ deadlines_ms }) {
  const [due_ms] = deadlines_ms;
  return html`<div class="cover-text"><h2>${t("lecture.farewell")}</h2><p>${t("lecture.farewell_about")}</p>
    ${due_ms ? html`<p><b>${t("lecture.farewell_due", { at: moment(due_ms) })}</b></p>` : nothing}</div>`;
}

/** A question that has no cluster, with its picture. @param {Classroom} classroom */
export function questionCover({ classView, item }) {
  const picture = item?.picture ? html`<img src=${item.picture.url} alt=${item.picture.alt}>` : nothing;
  return html`<div class="cover-text"><h2>${classView?.poll?.text || t("poll.untitled")}</h2>${picture}</div>`;
}

/** The challenge that students are playing, and how many have solved it; null: there's none. @param {Classroom} classroom */
export function challengeBrief({ classView: view, item }) {
  if (!view || !item?.challenge) return null;
  return html`<h2>${item.title}</h2>
    <p>${textOf(item.challenge, "story")} ${textOf(item.challenge, "goal")}</p>
    <p class="soft">${t(`live.before_moves.${item.challenge.kind}`)}</p>
    ${solvedLine(view)}`;
}

/** @param {ClassView} view @param {import("../app.js").LessonStep} [step] */
export function solvedLine(view, step) {
  // Some goals can't be solved, and the wording mustn't tell which.
  const code = step?.kind === "goal" ? "live.done_of" : "live.solved_of";
  const solved = solvedCount(view);
  return html`<p class="solved-count"><b>${solved}</b> ${t(code, { all: Math.max(view.here, solved) })}</p>`;
}

/** Return the title for a student's moves at a goal. @param {import("../app.js").LessonStep} [step] */
export const wayTitle = (step) => t(step?.impossible.length ? "live.students_try" : "live.students_way");

/** How well the class has solved a challenge. @param {Classroom} classroom */
export function scoreBars({ classView: view, item }) {
  if (!view || !item?.challenge) return nothing;
  const { challenge } = item;
  const labels = view.scores.map(([score]) => t(`challenges.score.${challenge.kind}`, {}, score));
  const counts = [...view.scores.map(([, count]) => count), Math.max(0, view.here - solvedCount(view))];
  const note = (/** @type {number} */ index) => {
    const [score] = view.scores[index] ?? [];
    return score === bestScoreOf(challenge) ? t("live.best_possible") : "";
  };
  const chart = bars([...labels, t("live.not_solved")], { counts, right: note(0) ? 0 : null }, note);

  const { story = [], design = {} } = view.solution ?? {};
  const settings = settingNames(design).map((name) => settingText(name, design[name]));
  const solution = [settings.join(", "), ...story.map(sentenceText)].filter(Boolean);
  const takeaway = view.run === null ? "" : textOf(challenge, "takeaway");
  return html`<ul class="solution">${solution.map((text) => html`<li>${text}</li>`)}</ul>${chart}<p>${takeaway}</p>`;
}

/** Say whose move each task is. That only shows while students watch. @param {ParentNode} prose */
export function labelTasks(prose) {
  for (const text of prose.querySelectorAll(".task > .text"))
    text.before(createElement("em", "teachers-move", `${t("live.teachers_move")} `));
}
