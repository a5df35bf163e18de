/**
 * A few questions in a row: at the end of a chapter, or in an assignment.
 *
 * @import { AssignedQuestion, QuestionCard, Sentence, WorksheetView } from "../wire.js"
 * @import { Picture } from "../model/picture_types.js"
 * @typedef {Pick<AssignedQuestion, "card"> & Partial<AssignedQuestion>} Question one of the course starts with its card
 *
 * @typedef {object} HandQuestion one that's worked by hand
 * @property {WorksheetView} worksheet
 * @property {boolean} [isRight] missing: it's still open
 * @property {AssignedQuestion["why_no_point"]} [why_no_point]
 *
 * @typedef {{ number: string, title: string, path: string }} ReviewLesson
 * @typedef {{ lessons: Record<string, ReviewLesson>, usual: Record<string, string>, by_hand: string[] }} Reviews see
 *   `reviews` in webapp/course/views.py
 *
 * @typedef {object} QuestionSource where questions come from. A request that fails returns a sentence
 * @property {number} count
 * @property {() => number} upcoming returns the place of the next question; -1: there's none
 * @property {(place: number) => Promise<Question | HandQuestion | string>} load
 * @property {(place: number, taps: string) => Promise<HandQuestion | { error: object | null }>} [work] judges taps
 * @property {(place: number, question: Question, choice: string) => Promise<Question | string>} check
 * @property {(place: number, question?: Question) => ReviewLesson | undefined} lessonFor explains a wrong answer
 * @property {(place: number) => string} [remark] follows the verdict
 * @property {(place: number) => void} [onReview] the learner is leaving for that lesson
 * @property {(isOver: boolean) => void} onDraw
 * @property {boolean} [showsAllRuns] after the answer, picking any choice plays its run from the beginning
 * @property {(place: number) => boolean} [hidesReplicas] whether it would give the answer away which nodes are replicas
 * @property {(text: string) => unknown} [markUp] returns a situation or an explanation as it's shown
 */

import { html, keyed, nothing } from "lit";
import { announce, focusText } from "../lib/announcer.js";
import { byId, onClick, oneAtATime, onSubmit, setLabel, setText } from "../lib/dom.js";
import { announced, show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { PLAIN } from "../mode.js";
import { clusterText } from "../model/cluster_text.js";
import { pictureOf } from "../model/picture.js";
import { sceneAt } from "../model/scene.js";
import { Selection } from "../model/selection.js";
import { Timeline } from "../model/timeline.js";
import { FramedPlayback } from "../player/framed_playback.js";
import { runNotesText } from "../rooms/run_notes.js";
import { Worksheet } from "../worksheets/worksheet.js";
import { orderedChoices } from "./choice_order.js";
import { finePrint, hasStory, reason, story, textOf } from "./story.js";

/** The longest time for watching a run. */
const RUN_MS = 7000;

/** Show the upcoming question. Return a function that does so again. @param {QuestionSource} source */
export function startQuestions(source) {
  const root = byId("main");
  const form = byId("question");
  const forward = byId("go", HTMLButtonElement);
  const review = byId("review", HTMLAnchorElement);
  let mode = PLAIN;
  const playback = new FramedPlayback(root, { modeOf: () => mode });
  /**
   * @type {{ place: number, question?: Question, chosen?: string, problem?: string, showsFinePrint?: boolean,
   *   watched?: string, byHand?: HandQuestion, worksheet?: Worksheet }}
   */
  let current = { place: -1 };

  const open = oneAtATime(async (/** @type {number} */ place) => {
    const isFirst = current.place < 0 && !root.hidden;
    current.worksheet?.figure.remove();
    current.worksheet?.buttons.remove();
    current = { place };
    draw();
    const response = place >= 0 && (await source.load(place));
    if (typeof response === "object" && "worksheet" in response) await openWorksheet(response);
    else if (response) receive(response);
    if (isFirst) return;
    if (current.question || current.byHand) focusText(form);
    else document.getElementById(place >= 0 ? "retry" : "score")?.focus({ preventScroll: true });
  });

  /** Check the choice, load the question again after a failure, or go on to the next one. */
  const advance = oneAtATime(async () => {
    const { place, question, chosen, byHand } = current;
    if (isAnswered()) await open(Math.min(place + 1, source.upcoming()));
    else if (!question && !byHand) await open(place);
    else if (question && chosen) await check(place, question, chosen);
  });

  const isAnswered = () => Boolean(current.question?.choice) || current.byHand?.isRight !== undefined;

  /** Let a worksheet take the cluster's place. @param {HandQuestion} byHand */
  async function openWorksheet(byHand) {
    const shown = current;
    const judge = async (/** @type {string} */ taps) => {
      const response = (await source.work?.(shown.place, taps)) ?? { error: null };
      if ("error" in response) return response;
      shown.byHand = response;
      return response.worksheet;
    };
    // After a reload, only the result of an answered question may be known.
    const lacksTaps = byHand.isRight !== undefined && byHand.worksheet.state === "open";
    const worksheet = new Worksheet("question", judge, lacksTaps ? "picture" : "by_hand", draw);
    Object.assign(shown, { byHand, worksheet });
    byId("stages").after(worksheet.figure);
    forward.before(worksheet.buttons);
    await worksheet.open(byHand.worksheet.taps, byHand.worksheet);
  }

  /** @param {number} place @param {Question} question @param {string} chosen */
  async function check(place, question, chosen) {
    const response = await source.check(place, question, chosen);
    // The learner may have gone back.
    if (current.place !== place) return;
    receive(response);
    if (!current.problem) focusText(byId("verdict"));
  }

  /** On the verdict, Enter presses the main button. @param {KeyboardEvent} event */
  function goOnByEnter({ key, repeat, target, currentTarget }) {
    if (key === "Enter" && !repeat && target === currentTarget) (review.hidden ? forward : review).click();
  }

  /** @param {Question | string} response */
  function receive(response) {
    if (typeof response === "string") current.problem = response;
    else current = { place: current.place, question: response };
    watch();
    draw();
    playback.frame.part("story").scrollTop = 0;
  }

  /** Return the run to watch, and its explanation. A wrong decision has its own. @param {Question} question */
  const shownAnswer = ({ answer, choice }) => answer?.wrong[current.watched ?? choice ?? ""] ?? answer;

  /** Play the run of a choice after the answer. @param {string | undefined} value default: the learner's own */
  function watchChoice(value) {
    current.watched = value;
    watch();
    draw();
    playback.frame.part("story").scrollTop = 0;
  }

  /** Return the lesson that explains the current question, if its answer was wrong. */
  function lessonToReview() {
    const { place, question, byHand } = current;
    const isWrong = byHand?.isRight === false || (question?.answer && question.choice !== question.answer.right);
    return isWrong ? source.lessonFor(place, question) : undefined;
  }

  /** Show the run until the question. If the answer is known, play on from there. */
  function watch() {
    if (!current.question) return;
    const { card } = current.question;
    const answer = shownAnswer(current.question);
    const timeline = new Timeline();
    timeline.begin(answer?.changes ?? card.changes, card.from_us);
    const at_us = answer && source.showsAllRuns ? card.from_us : card.at_us;
    // A decision's situation describes what follows its picture. The usual caption would seem to contradict it.
    const isBeforeSituation = card.situation && !answer && !source.showsAllRuns;
    const describe = !answer && source.hidesReplicas?.(current.place) ? withoutReplicaMarks : null;
    mode = { ...PLAIN, question: isBeforeSituation ? t("question.start") : "", describe };
    playback.show({ timeline }, { to_us: answer?.until_us ?? card.at_us }, at_us);
    if (answer) playback.play({ within_ms: RUN_MS });
  }

  function draw() {
    const { place, question, chosen } = current;
    const isOver = place < 0;
    source.onDraw(isOver);
    root.hidden = isOver;
    // A frame would hide the site's header.
    root.classList.toggle("frame", !isOver);
    if (isOver) return;

    const upcoming = source.upcoming();
    const reached = upcoming < 0 ? source.count - 1 : Math.max(place, upcoming);
    playback.frame.showSteps({ place, count: source.count, reached, go: open });
    show(keyed(place, text()), form);
    byId("back").setAttribute("aria-disabled", String(place === 0));
    const lesson = lessonToReview();
    review.hidden = !lesson;
    if (lesson) {
      review.href = urlOf(lesson.path);
      setText(review, t("question.review", lesson));
    }
    forward.classList.toggle("primary", !lesson);
    byId("fine-print").hidden = !question || !hasStory(question.card) || Boolean(lesson);
    byId("fine-print").setAttribute("aria-pressed", String(Boolean(current.showsFinePrint)));
    forward.hidden = Boolean(current.byHand) && !isAnswered();
    forward.disabled = !isAnswered() && !chosen;
    const onward = upcoming < 0 ? "question.finish" : "lesson.next";
    setLabel(forward, t(isAnswered() ? onward : "question.answer"));
  }

  function text() {
    const { question, problem, showsFinePrint, byHand, worksheet } = current;
    if (byHand && worksheet) return worksheetText(byHand, worksheet);
    const trouble = html`<p class="problem">${problem}</p>
      <button class="button" id="retry" type="button" @click=${advance}>${t("question.again")}</button>`;
    const placeholder = problem ? nothing : html`<p class="soft">${t("question.loading")}</p>`;
    return html`${question ? html`<h2 id="asks" tabindex="-1">${textOf(question.card.asks)}</h2>` : nothing}
      <div class="frame-story">
        <div ${announced}>${problem ? trouble : nothing}</div>
        <div class=${showsFinePrint ? "hint" : ""} ${announced}>${question && showsFinePrint ? finePrint(question.card) : nothing}</div>
        <div id="verdict" role="group" @keydown=${goOnByEnter}>${question?.choice ? feedback(question) : nothing}</div>
        ${question ? situation(question) : placeholder}
      </div>
      ${question ? keyed(question.card, choices(question)) : nothing}`;
  }

  /** @param {HandQuestion} byHand @param {Worksheet} worksheet */
  function worksheetText(byHand, worksheet) {
    const { isRight } = byHand;
    const lesson = lessonToReview();
    const verdict = html`<div class="feedback" ${announced}><p><b>${t(isRight ? "question.right" : "question.missed")}</b>
      ${source.remark?.(current.place) ?? noPointText(byHand)}</p>${lesson ? html`<p>${t("question.review_first", lesson)}</p>` : nothing}</div>`;
    const note = html`<p class="soft question-note">${t("question.one_tap")} ${noPointText(byHand)}</p>`;
    return html`<h2 id="asks" tabindex="-1">${t("question.by_hand")}</h2>
      <div class="frame-story">${worksheet.text}${isRight === undefined ? note : verdict}</div>`;
  }

  /** Say whether the choice was right and why, or that the answer is still hidden. @param {Question} question */
  function feedback(question) {
    const { card, choice, answer } = question;
    const [, rightLabel] = card.choices.find(([value]) => value === answer?.right) ?? [];
    const shown = shownAnswer(question);
    if (source.showsAllRuns && shown) return runFeedback(question, shown);
    // The right choice doesn't belong above the explanation of a wrong one.
    const wrong = shown === answer ? "question.wrong" : "question.not_quite";
    const code = choice === answer?.right ? "question.right" : wrong;
    const verdict = rightLabel ? t(code, { choice: textOf(rightLabel) }) : t("question.hidden");
    const lesson = lessonToReview();
    return html`<div class="feedback">
      <p><b>${verdict}</b> ${source.remark?.(current.place) ?? noPointText(question)}</p>${shown ? reason(shown) : nothing}
      ${lesson ? html`<p>${t("question.review_first", lesson)}</p>` : nothing}
      ${answer?.wrong[choice ?? ""] ? otherRunButton(answer.right) : nothing}
    </div>`;
  }

  /** Explain the run on the stage, which may be any choice's. @param {Question} question @param {{ why: Sentence | null }} shown */
  function runFeedback({ choice, answer }, shown) {
    const watched = current.watched ?? choice;
    const code = choice === answer?.right ? "question.right" : "question.missed";
    const verdict = html`<p><b>${t(code)}</b> ${t("question.watch_others")}</p>`;
    return html`<div class="feedback">${watched === choice ? verdict : nothing}
      ${keyed(watched, reason(shown, source.markUp))}</div>`;
  }

  /** @param {string} right */
  function otherRunButton(right) {
    const toggle = () => {
      watchChoice(current.watched ? undefined : right);
      focusText(byId("verdict"));
    };
    return html`<button class="button link-button" id="other-run" type="button"
      @click=${toggle}>${t(current.watched ? "question.watch_own" : "question.watch_right")}</button>`;
  }

  /** @param {Question} question */
  function situation(question) {
    const { card, choice, text, picture, notes } = question;
    const note = noPointText(question) || form.dataset.note;
    return html`${note && !choice ? html`<p class="soft question-note">${note}</p>` : nothing}
      ${notes?.length ? html`<p class="soft">${runNotesText(notes)}</p>` : nothing}
      ${choice ? nothing : html`<p class="unseen">${clusterAt(card)}</p>`}${story(card, source.markUp)}
      ${text ? html`<p>${text}</p>` : nothing}
      ${picture ? html`<img class="question-picture" src=${picture.url} alt=${picture.alt}>` : nothing}`;
  }

  /** @param {Question} question */
  function choices({ card, choice, answer }) {
    const item = (/** @type {QuestionCard["choices"][number]} */ [value, label]) => {
      const choose = () => {
        if (choice) {
          watchChoice(value);
          return announce(byId("verdict").textContent);
        }
        current.chosen = value;
        draw();
      };
      const judged = answer && (value === answer.right ? "right" : value === choice && "wrong");
      const mark = judged && html`<span class="unseen">${t(`question.judged.${judged}`)}</span>`;
      return html`<label class="card small choice" data-judged=${judged || nothing}><input type="radio" name="choice"
        value=${value} ?checked=${value === choice} ?disabled=${choice && !source.showsAllRuns} @change=${choose}><span>${textOf(label)}</span>${mark || nothing}</label>`;
    };
    const isPaired = card.situation ? card.choices.length === 4 : !hasStory(card);
    return html`<div class="choices" id="choices" role="radiogroup" aria-labelledby="asks"
      ?data-brief=${hasStory(card)} ?data-paired=${isPaired}>${orderedChoices(card).map(item)}</div>`;
  }

  onSubmit(form, advance);
  // Ignore the second click of a double click, or it would skip the explanation.
  onClick("go", (event) => event.detail > 1 && event.preventDefault());
  onClick("review", (event) => (event.detail > 1 ? event.preventDefault() : source.onReview?.(current.place)));
  onClick("back", () => current.place > 0 && open(current.place - 1));
  onClick("fine-print", () => {
    current.showsFinePrint = !current.showsFinePrint;
    draw();
    playback.frame.part("story").scrollTop = 0;
  });
  const openUpcoming = () => open(source.upcoming());
  void openUpcoming();
  return openUpcoming;
}

/** Say why an assigned question gives no point; "": it does, or it isn't assigned. @param {Question | HandQuestion} question */
const noPointText = ({ why_no_point }) => (why_no_point ? t(`assignment.no_point.${why_no_point}`) : "");

/** @param {Picture} picture @returns {Picture} */
function withoutReplicaMarks(picture) {
  const nodes = picture.nodes.map((node) => ({
    ...node,
    isHome: false,
    standing: node.standing === "aside" ? "empty" : node.standing,
  }));
  return { ...picture, nodes };
}

/** Say what the stage shows when a question is asked; "": it has no cluster. @param {QuestionCard} card */
function clusterAt({ changes, at_us }) {
  const timeline = Timeline.of(changes, at_us);
  const scene = sceneAt(timeline, at_us, "x");
  if (!scene) return "";
  const shown = { scene, timeline, at_us, isMoving: false, selection: new Selection(), mode: PLAIN };
  return clusterText(pictureOf(shown));
}

/** Return the slug of the lesson that a wrong choice names, if any. @param {Question} [question] */
export const lessonOfChoice = (question) => question?.answer?.wrong[question.choice ?? ""]?.lesson;

/** Return whether a check's worksheet is solved; undefined: it's still open. @param {WorksheetView} worksheet */
export function verdictOf({ state }) {
  const isOver = state === "solved" || state === "failed";
  return isOver ? state === "solved" : undefined;
}
