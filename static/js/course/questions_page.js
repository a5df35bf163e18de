/**
 * The questions that end a chapter. Each learner gets their own numbers, and the check mark once they've answered each
 * kind right. After a wrong answer, they can review its lesson, and get a new question of that kind.
 *
 * @import { QuestionCard } from "../wire.js"
 * @import { Reviews } from "./questions.js"
 */
import { html } from "lit";
import { assignedItems, joinedClasses } from "../learner/hand_in.js";
import { markMilestones } from "../learner/milestones.js";
import { Progress } from "../learner/progress.js";
import { byId, onClick, setText } from "../lib/dom.js";
import { fetchAnswer } from "../lib/http.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { lessonOfChoice, startQuestions } from "./questions.js";

/** @type {{ questions: { id: string, kinds: string[] }, reviews: Reviews }} */
const { questions, reviews } = startReadingPage();
const { id, kinds } = questions;
const places = [...kinds.keys()];
const progress = Progress.load();

// The server tells anyone the answers to these numbers. Only those of the assignment can give a point.
let assigned = assignedItems(await joinedClasses());
const due = assigned.find(({ key, result }) => !result && kinds.some((kind) => key === `question-${kind}`));
if (due) location.replace(urlOf(`class/${due.joined.id}/questions/${due.chapter}#${due.key}`));

/**
 * The progress has the learner's `seed`. For the question with the number 2, it has "right" or "wrong" under `2`. After
 * a wrong answer, it has the place of the choice under `choice-2`, and maybe a slug under `lesson-2`. `retries-2`
 * counts how often the question was replaced.
 */
const answers = () => progress.lesson(id).answers;

/** @param {"choice" | "lesson" | "retries"} name @param {number} place */
const stored = (name, place) => answers()[`${name}-${place + 1}`];

/** A right answer in an assignment counts, too. @param {number} place */
function outcomeOf(place) {
  const hasPoint = assigned.some(({ key, result }) => key === `question-${kinds[place]}` && result?.word === "solved");
  return hasPoint ? "right" : answers()[place + 1];
}

/** @param {number} place */
const retries = (place) => Number(stored("retries", place)?.match(/^\d{1,6}$/) ?? 0);

/** @param {number} place @param {string | null | undefined} slug the lesson that the wrong choice names, if any */
const lessonFor = (place, slug) =>
  reviews.lessons[slug ?? ""] ?? reviews.lessons[reviews.usual[kinds[place] ?? ""] ?? ""];

function begin() {
  const seed = String(Number(crypto.getRandomValues(new Uint32Array(1))[0]) % 10 ** 9);
  progress.change(id, () => ({ step: "questions", answers: { seed } }));
}

/** Replace a question with a new one of its kind, which is then the upcoming one. @param {number} place */
function replaceQuestion(place) {
  const number = place + 1;
  const outdated = [`${number}`, `choice-${number}`, `lesson-${number}`];
  progress.change(id, (known) => {
    const kept = Object.entries(known.answers).filter(([name]) => !outdated.includes(name));
    return { answers: { ...Object.fromEntries(kept), [`retries-${number}`]: String(retries(place) + 1) } };
  });
}

/** The next seed has another variant. @template {string} Path @param {Path} path @param {number} place */
const request = (path, place, retry = retries(place)) =>
  fetchAnswer(`${path}?kind=${kinds[place]}&seed=${Number(answers().seed) + retry}`, {});

/** What a learner would recognize a question by. @param {QuestionCard} card */
const gistOf = ({ quorums, rules, situation, choices }) => JSON.stringify([quorums, rules, situation, choices]);

/** Return the card of an open question. Skip seeds that repeat the one it replaces. @param {number} place */
async function newCard(place) {
  let card = await request("question", place);
  if (!retries(place)) return card;
  const replaced = await request("question", place, retries(place) - 1);
  if ("error" in replaced) return replaced;
  while (!("error" in card) && gistOf(card) === gistOf(replaced)) {
    replaceQuestion(place);
    card = await request("question", place);
  }
  return card;
}

const openUpcoming = startQuestions({
  count: kinds.length,
  upcoming() {
    // There's no seed at first, or after a reset in another tab. Imported progress may have any text in its place.
    if (!/^\d{1,9}$/.test(answers().seed ?? "")) begin();
    return places.findIndex((place) => !outcomeOf(place));
  },
  async load(place) {
    const outcome = answers()[place + 1];
    const card = await (outcome ? request("question", place) : newCard(place));
    if ("error" in card) return t("question.failed");
    if (!outcome) return { card };
    const answer = await request("question/answer", place);
    if ("error" in answer) return t("question.failed");
    // Version 2.0 didn't store which wrong choice it was.
    const [wrongChoice] = card.choices[Number(stored("choice", place))] ?? [outcome];
    return { card, answer, choice: outcome === "right" ? answer.right : wrongChoice };
  },
  async check(place, { card }, choice) {
    const answer = await request("question/answer", place);
    if ("error" in answer) return t("question.failed");
    const question = { card, choice, answer };
    const number = place + 1;
    const lesson = lessonOfChoice(question);
    const result = {
      [number]: answer.right === choice ? "right" : "wrong",
      [`choice-${number}`]: String(card.choices.findIndex(([value]) => value === choice)),
      ...(lesson && { [`lesson-${number}`]: lesson }),
    };
    progress.change(id, (known) => ({
      reached: Math.max(known.reached, number),
      answers: { ...known.answers, ...result },
    }));
    if (!missedPlaces().length) progress.change(id, () => ({ finished: true }));
    return question;
  },
  lessonFor: (place, question) => lessonFor(place, lessonOfChoice(question)),
  onReview: replaceQuestion,
  onDraw(isOver) {
    markMilestones(progress);
    byId("ending").hidden = !isOver;
    if (isOver) drawEnding();
  },
});

function missedPlaces() {
  return places.filter((place) => outcomeOf(place) !== "right");
}

function drawEnding() {
  const missed = missedPlaces();
  const isPassed = missed.length === 0;
  const score = { right: kinds.length - missed.length, of: kinds.length };
  setText(byId("score"), t(isPassed ? "question.passed" : "question.score", score));
  byId("score").classList.toggle("solved-note", isPassed);
  byId("passed").hidden = !isPassed;
  byId("not-passed").hidden = isPassed;
  // A check mark from an earlier visit stays.
  byId("passing").hidden = progress.lesson(id).finished;
  show(missed.map(missedQuestion), byId("missed"));
}

/** @param {number} place */
function missedQuestion(place) {
  const lesson = lessonFor(place, stored("lesson", place));
  const tryAgain = () => {
    replaceQuestion(place);
    void openUpcoming();
  };
  return html`<li class="card small">
    <b>${t(`question.kind.${kinds[place]}`)}</b>
    <p class="row">
      <a class="button primary" href=${urlOf(lesson?.path ?? "course")} title=${lesson?.title}
        @click=${() => replaceQuestion(place)}>${t("question.review", lesson)}</a>
      <button class="button" type="button" @click=${tryAgain}>${t("question.another")}</button>
    </p>
  </li>`;
}

onClick("again", () => {
  // New questions include the kinds that an assignment has covered.
  assigned = [];
  begin();
  void openUpcoming();
});
// The browser's Back button may restore this page as it was before a review.
addEventListener("pageshow", ({ persisted }) => {
  if (!persisted) return;
  progress.read();
  void openUpcoming();
});
