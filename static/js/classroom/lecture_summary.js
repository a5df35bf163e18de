/**
 * What a lecture leaves behind: its questions with the votes, and what to do next.
 *
 * @import { LectureChapter, LectureQuestion, LectureSummary, VoteCounts } from "../wire.js"
 * @import { QuestionClusters } from "./question_clusters.js"
 */
import { html, nothing } from "lit";
import { reason } from "../course/story.js";
import { chapterName, moment } from "../lib/class_requests.js";
import { announced } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { cardStory, pollTexts, votes } from "./poll.js";
import { sentRunLink } from "./sent_runs.js";

/** @param {LectureSummary} summary @param {QuestionClusters} clusters @param {string} classId */
export function teacherSummary(summary, clusters, classId) {
  const { chapters, questions, now_ms } = summary;
  const isSharedLaptop = "shared" in document.documentElement.dataset;
  const warning = isSharedLaptop ? ` ${t("lecture.keep_running")}` : "";
  const homework = (/** @type {LectureChapter} */ chapter) => {
    const { id, due_ms, can_be_assigned } = chapter;
    if (due_ms !== null) return nextStep(chapter, t("lecture.assigned", { deadline: deadline(due_ms, now_ms) }));
    if (!can_be_assigned) return nextStep(chapter, t("lecture.nothing_to_assign"));
    const action = link(`${t("lecture.assign")}…`, `teach/${classId}#assign=${id}`);
    return nextStep(chapter, t("lecture.assign_next") + warning, action);
  };
  return html`${heading(t("lecture.title"), summary)}${chapters.map(homework)}${sentRuns(summary)}
    ${questionList(t("lecture.hardest_first"), t("lecture.no_questions"), questions, clusters)}`;
}

/** @param {LectureSummary} summary @param {QuestionClusters} clusters @param {string} classId @param {string} title */
export function studentSummary(summary, clusters, classId, title) {
  const { chapters, questions, now_ms } = summary;
  const homework = (/** @type {LectureChapter} */ chapter) =>
    chapter.due_ms === null
      ? nextStep(chapter, t("lecture.not_assigned"), link(t("lecture.practice"), `course/${chapter.id}`))
      : nextStep(chapter, deadline(chapter.due_ms, now_ms), link(t("lecture.open_assignment"), `class/${classId}`));
  const course = nextStep(null, t("lecture.no_homework"), link(t("lecture.open_course"), "course"));
  return html`${heading(title, summary)}${chapters.length ? chapters.map(homework) : course}${sentRuns(summary)}
    ${questionList(t("lecture.your_answers"), t("lecture.no_answers"), questions, clusters)}`;
}

/** @param {string} label @param {string} path */
const link = (label, path) => html`<a class="button primary" href=${urlOf(path)}>${label}</a>`;

/** @param {string} text @param {LectureSummary} summary */
const heading = (text, { title, began_ms }) =>
  html`<div><h1>${text}</h1><p class="soft">${title} · ${moment(began_ms)}</p></div>`;

/** @param {number} at_ms */
const timeOfDay = (at_ms) => new Date(at_ms).toLocaleTimeString(document.documentElement.lang, { timeStyle: "short" });

/** @param {LectureSummary} summary */
function sentRuns({ sent_runs }) {
  if (!sent_runs.length) return nothing;
  const links = sent_runs.map((run, place) =>
    sentRunLink(run, t("lecture.sent_run", { number: place + 1, time: timeOfDay(run.sent_ms) })),
  );
  return html`<h2>${t("lecture.sent_runs")}</h2><p class="row">${links}</p>`;
}

/** @param {number} due_ms @param {number} now_ms */
const deadline = (due_ms, now_ms) =>
  t(now_ms > due_ms ? "assignment.was_due" : "assignment.due", { at: moment(due_ms) });

/** @param {LectureChapter | null} chapter @param {string} text @param {unknown} [action] */
function nextStep(chapter, text, action = nothing) {
  return html`<section class="card accent row lecture-next">
    <div>${chapter ? html`<h2>${chapterName(chapter)}</h2>` : nothing}<p ${announced}>${text}</p></div>${action}
  </section>`;
}

/**
 * @param {string} title @param {string} ifEmpty
 * @param {readonly LectureQuestion[]} questions @param {QuestionClusters} clusters
 */
function questionList(title, ifEmpty, questions, clusters) {
  if (!questions.length) return html`<p>${ifEmpty}</p>`;
  const cards = questions.map((question) => questionCard(question, clusters.figureOf(question)));
  return html`<h2>${title}</h2><ol class="lecture-questions">${cards}</ol>`;
}

/** @param {LectureQuestion} asked @param {unknown} cluster */
function questionCard(asked, cluster) {
  const { topic, text, story, picture, card, tally, is_secret } = asked;
  const { question, choices } = pollTexts({ ...asked, step: null }, null);
  // The time tells apart a question that was asked twice.
  const time = timeOfDay(asked.asked_ms);
  const paragraphs = card && text ? [text] : story;
  return html`<li class="card">
    <p class="row spread"><small>${topic ? `${topic} · ${time}` : time}</small>
      <b class="lecture-result">${tally ? classResult(tally) : ownResult(asked)}</b></p>
    <h3>${question}</h3>
    ${picture ? html`<img class="question-picture" src=${picture.url} alt=${picture.alt}>` : nothing}
    ${paragraphs.map((paragraph) => html`<p>${paragraph}</p>`)}${card ? cardStory(card) : nothing}
    ${cluster}
    ${tally ? votes(choices, tally) : ownChoices(choices, asked)}
    ${tally?.first_counts ? html`<small>${t("lecture.two_votes")}</small>` : nothing}
    ${reason(asked)}
    ${tally && is_secret ? html`<small>${t("poll.private_answer")}</small>` : nothing}
  </li>`;
}

/** @param {VoteCounts} tally */
function classResult({ counts, right }) {
  const all = counts.reduce((sum, count) => sum + count, 0);
  if (all === 0) return t("lecture.no_votes");
  return right === null ? t("lecture.opinion") : t("lecture.right_of", { right: counts[right] ?? 0, all });
}

/** @param {LectureQuestion} question */
function ownResult({ is_secret, right, choice }) {
  if (is_secret) return t("lecture.secret");
  if (right === null) return t("lecture.opinion");
  return t(choice === right ? "poll.note.right" : "poll.note.wrong");
}

/** @param {readonly string[]} labels @param {LectureQuestion} question */
function ownChoices(labels, { right, choice, first_choice }) {
  const row = (/** @type {string} */ label, /** @type {number} */ place) => {
    const notes = place === right ? [t("poll.right")] : [];
    if (place === choice) notes.push(t("poll.yours"));
    else if (place === first_choice) notes.push(t("poll.first"));
    return html`<li class="card small" ?data-right=${place === right} ?data-own=${place === choice}>
      <span>${label} <em>${notes.join(" · ")}</em></span></li>`;
  };
  return html`<ol class="votes">${labels.map(row)}</ol>`;
}
