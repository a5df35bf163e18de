/**
 * The questions that end a chapter. Each learner gets their own numbers. After a wrong answer, they can review its
 * lesson, and get new questions of that kind. check.js has the rule for the check mark.
 *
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
import { joinSentences, t } from "../lib/words.js";
import { judgeOf } from "../worksheets/worksheet.js";
import { ChapterCheck, gistOf } from "./check.js";
import { lessonOfChoice, startQuestions, verdictOf } from "./questions.js";

/** @type {{ questions: { id: string, kinds: string[] }, reviews: Reviews }} */
const { questions, reviews } = startReadingPage();
const { id, kinds } = questions;
const progress = Progress.load();

// The server tells anyone the answers to these numbers. Only those of the assignment can give a point.
const assigned = assignedItems(await joinedClasses());
const due = assigned.find(({ kind, key, chapter, result }) => {
  // The chapter's assignment may have kinds that have left its check.
  const isOfChapter = kind === "question" && id === `questions-${chapter}`;
  return !result && (isOfChapter || kinds.some((name) => key === `question-${name}`));
});
if (due) location.replace(urlOf(`class/${due.joined.id}/questions/${due.chapter}#${due.key}`));

/** Return the best result that a kind of question has in the learner's classes. @param {string} kind */
function resultInClass(kind) {
  const words = assigned.filter(({ key }) => key === `question-${kind}`).map(({ result }) => result?.word);
  return words.find((word) => word === "solved") ?? words[0];
}

const check = new ChapterCheck(progress, id, kinds, kinds.map(resultInClass));
check.markIfPassed();
/** The seed of the question on screen. */
let shownSeed = 0;

/** @param {number} place @param {string | null | undefined} slug the lesson that the wrong choice names, if any */
const lessonFor = (place, slug) =>
  reviews.lessons[slug ?? ""] ?? reviews.lessons[reviews.usual[kinds[place] ?? ""] ?? ""];

const begin = () => check.begin(Number(crypto.getRandomValues(new Uint32Array(1))[0]) % 10 ** 9);

/** @template {string} Path @param {Path} path @param {number} place */
const request = (path, place, seed = check.seed(place)) => fetchAnswer(`${path}?kind=${kinds[place]}&seed=${seed}`, {});

/** Return the card of an open question. Skip seeds that repeat the one it replaces. @param {number} place */
async function newCard(place) {
  let card = await request("question", place);
  if (!check.retries(place)) return card;
  const replaced = await request("question", place, check.seed(place) - 1);
  if ("error" in replaced) return replaced;
  while (!("error" in card) && gistOf(card) === gistOf(replaced)) {
    check.replace(place);
    card = await request("question", place);
  }
  return card;
}

/** Whether a right answer isn't the last one that its kind needs. @param {number} place */
const isInStreak = (place) => check.outcome(place) === "right" && check.needs(place) > 0;

/**
 * Whether an answer to this question counts. Only the first one does, and another tab may have given it, or have reset
 * the progress.
 * @param {number} place @param {number} seed
 */
function isStillOpen(place, seed) {
  progress.read();
  if (!check.hasBegun) check.begin(seed);
  return !check.outcome(place) && check.seed(place) === seed;
}

/** @param {number} place */
function load(place) {
  return reviews.by_hand.includes(kinds[place] ?? "") ? loadWorksheet(place) : loadChoices(place);
}

/** @param {number} place */
async function loadChoices(place) {
  if (isInStreak(place)) check.replace(place);
  const outcome = check.outcome(place);
  const card = await (outcome ? request("question", place) : newCard(place));
  if ("error" in card) return t("question.failed");
  shownSeed = check.seed(place);
  if (!outcome) return { card };
  const answer = await request("question/answer", place);
  if ("error" in answer) return t("question.failed");
  // Version 2.0 didn't store which wrong choice it was.
  const [wrongChoice] = card.choices[Number(check.stored("choice", place))] ?? [outcome];
  return { card, answer, choice: outcome === "right" ? answer.right : wrongChoice };
}

/** The taps in the worksheets of this visit, by place and seed. @type {Map<string, string>} */
const tapsMade = new Map();

/** @param {number} place */
async function loadWorksheet(place) {
  if (isInStreak(place)) check.replace(place);
  shownSeed = check.seed(place);
  const worksheet = await judgeOf(kinds[place] ?? "", shownSeed, true)(tapsMade.get(`${place} ${shownSeed}`) ?? "");
  if ("error" in worksheet) return t("question.failed");
  const outcome = check.outcome(place);
  return { worksheet, isRight: outcome ? outcome === "right" : undefined };
}

/** Judge the taps in a worksheet, and record the one that decides it. @param {number} place @param {string} taps */
async function work(place, taps) {
  const seed = shownSeed;
  const worksheet = await judgeOf(kinds[place] ?? "", seed, true)(taps);
  if ("error" in worksheet) return worksheet;
  tapsMade.set(`${place} ${seed}`, worksheet.taps);
  const isRight = verdictOf(worksheet);
  if (isRight === undefined) return { worksheet };
  if (isStillOpen(place, seed)) check.record(place, { isRight, choice: 0 });
  return { worksheet, isRight };
}

const openUpcoming = startQuestions({
  count: kinds.length,
  upcoming() {
    // Another tab may have begun since this one has read the progress.
    if (!check.hasBegun) progress.read();
    if (!check.hasBegun) begin();
    return check.upcoming;
  },
  load,
  work,
  async check(place, { card }, choice) {
    const seed = shownSeed;
    const answer = await request("question/answer", place, seed);
    if ("error" in answer) return t("question.failed");
    if (!isStillOpen(place, seed)) return loadChoices(place);
    const question = { card, choice, answer };
    check.record(place, {
      isRight: answer.right === choice,
      choice: card.choices.findIndex(([value]) => value === choice),
      lesson: lessonOfChoice(question),
    });
    return question;
  },
  remark: (place) => (isInStreak(place) ? t("question.streak", { count: check.needs(place) }) : ""),
  lessonFor: (place, question) => lessonFor(place, lessonOfChoice(question)),
  onReview: (place) => check.replace(place),
  onDraw(isOver) {
    markMilestones(progress);
    byId("ending").hidden = !isOver;
    if (isOver) drawEnding();
  },
});

function drawEnding() {
  const missed = check.missing;
  const isPassed = missed.length === 0;
  const score = { right: kinds.length - missed.length, of: kinds.length };
  const tries = check.tries ? t("question.tries", { tries: check.tries, of: kinds.length }) : "";
  setText(byId("score"), isPassed ? joinSentences([t("question.passed"), tries]) : t("question.score", score));
  byId("score").classList.toggle("solved-note", isPassed);
  byId("passed").hidden = !isPassed;
  byId("not-passed").hidden = isPassed;
  // A check mark from an earlier visit stays.
  byId("passing").hidden = progress.lesson(id).finished;
  show(missed.map(missedQuestion), byId("missed"));
}

/** @param {number} place */
function missedQuestion(place) {
  const lesson = lessonFor(place, check.stored("lesson", place));
  const tryAgain = () => {
    check.replace(place);
    void openUpcoming();
  };
  return html`<li class="card small">
    <b>${t(`question.kind.${kinds[place]}`)}</b>
    <p class="row">
      <a class="button primary" href=${urlOf(lesson?.path ?? "course")} title=${lesson?.title}
        @click=${() => check.replace(place)}>${t("question.review", lesson)}</a>
      <button class="button" type="button" @click=${tryAgain}>${t("question.another")}</button>
    </p>
  </li>`;
}

onClick("again", () => {
  // New questions include the kinds that an assignment has covered.
  check.handedIn = [];
  begin();
  void openUpcoming();
});
// The browser's Back button may restore this page as it was before a review.
addEventListener("pageshow", ({ persisted }) => {
  if (!persisted) return;
  progress.read();
  void openUpcoming();
});
