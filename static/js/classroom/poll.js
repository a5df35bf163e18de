/**
 * A live question and its votes, as all screens show them.
 *
 * @import { Classroom } from "../model/classroom.js"
 * @import { PollView, QuestionCard, VoteCounts } from "../wire.js"
 */
import { html, nothing } from "lit";
import { finePrint, hasStory, story, textOf } from "../course/story.js";
import { share } from "../lib/templates.js";
import { t } from "../lib/words.js";

/** The last choice of a lesson's prediction. */
export const UNSURE = "unsure";

/** @param {PollView} poll */
export const isVoting = ({ phase }) => phase === "voting" || phase === "voting_again";

/** Return true if it's the prediction of the class's step. @param {PollView} poll @param {Classroom} classroom */
export const isCurrentPrediction = ({ step }, { classView }) => step !== null && step === classView?.step;

/**
 * Return a question's words. A lesson's are in its prose: the step's heading, and the labels of the radio buttons.
 * @param {Pick<PollView, "card" | "step" | "text" | "choices">} poll
 * @param {ParentNode | null} prose an element that contains the lesson's prose, if it's loaded
 */
export function pollTexts({ card, step, text, choices }, prose) {
  if (card) return { question: textOf(card.asks), choices: card.choices.map(([, label]) => textOf(label)) };
  if (step === null) return { question: text || t("poll.untitled"), choices };
  const section = prose?.querySelector(`[data-step="${CSS.escape(step)}"]`);
  const label = (/** @type {string} */ id) =>
    id === UNSURE
      ? t("lesson.unsure")
      : plain(section?.querySelector(`input[value="${CSS.escape(id)}"]`)?.closest("label"));
  return { question: plain(section?.querySelector("h2")), choices: choices.map(label) };
}

/** Return an element's text on one line. @param {Element | null | undefined} element */
const plain = (element) => (element?.textContent ?? "").trim().replace(/\s+/g, " ");

/** What students need to know before they vote. @param {PollView} poll @param {Classroom} classroom */
export function setting({ card, text }, { classView, item }) {
  const picture = classView?.item?.kind === "question" && item?.picture;
  return html`${card && text ? html`<p>${text}</p>` : nothing}
    ${picture ? html`<img class="question-picture" src=${picture.url} alt=${picture.alt}>` : nothing}
    ${card ? cardStory(card) : nothing}`;
}

/** @param {QuestionCard} card */
export const cardStory = (card) => html`<div class="poll-story">${story(card)}${foldedFinePrint(card)}</div>`;

/** @param {QuestionCard} card */
function foldedFinePrint(card) {
  if (!hasStory(card)) return nothing;
  return html`<details class="question-details"><summary>${t("question.fine_print")}</summary>${finePrint(card)}</details>`;
}

/**
 * A bar for each label.
 * @param {readonly string[]} labels
 * @param {{ counts: readonly number[], first_counts?: readonly number[] | null, right?: number | null }} tally
 * @param {(place: number) => string} [noteOn]
 */
export function bars(labels, { counts, first_counts, right }, noteOn = () => "") {
  const total = counts.reduce((sum, count) => sum + count, 0) || 1;
  const bar = (
    /** @type {string} */ label,
    /** @type {number} */ index,
  ) => html`<li class="card small" ?data-right=${index === right}>
    <span>${label} <em>${noteOn(index)}</em></span>
    <b>${first_counts ? html`<small>${first_counts[index]} → </small>` : nothing}${counts[index]}</b>
    <i ${share((100 * (counts[index] ?? 0)) / total)}></i>
  </li>`;
  return html`<ol class="votes">${labels.map(bar)}</ol>`;
}

/** Say how many of `all` students have voted. @param {PollView} poll @param {number} all */
export const turnout = ({ phase, votes }, all) =>
  t(phase === "voting_again" ? "poll.voted_again" : "poll.answered", { votes, all });

/** @param {readonly string[]} labels @param {VoteCounts} tally @param {number | null} [own] a student's choice */
export function votes(labels, tally, own = null) {
  return bars(labels, tally, (index) => {
    const notes = [];
    if (index === tally.right) notes.push(t("poll.right"));
    if (index === own) notes.push(t("poll.yours"));
    return notes.join(" · ");
  });
}
