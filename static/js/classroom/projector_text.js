/**
 * The words on the projector: the join code, and next to the stage the lesson's step, the question, or the results.
 *
 * @import { App, LessonPlan, LessonStep, Part } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassView, PollView } from "../wire.js"
 * @import { Worksheet } from "../worksheets/worksheet.js"
 */

import { html, nothing, render } from "lit";
import { reason } from "../course/story.js";
import { claimedBefore } from "../lessons/course.js";
import { colorValues, markGoals, showNumbers, stateLimit } from "../lessons/experiment.js";
import { isMet } from "../lessons/facts.js";
import { largeFigures, showFigures } from "../lessons/figures.js";
import { planMode, stepMode } from "../lessons/mode.js";
import { worksheetOf } from "../lessons/worksheets.js";
import { byId, setText } from "../lib/dom.js";
import { fetchFrom } from "../lib/http.js";
import { t } from "../lib/words.js";
import { replayTitle } from "./be_the_node.js";
import { challengeBrief, cover, isBeforeStart, labelTasks, scoreBars, solvedLine, wayTitle } from "./cover.js";
import { codeLine } from "./door.js";
import { questionWorksheet } from "./live_worksheet.js";
import { isCurrentPrediction, pollTexts, setting, turnout, votes } from "./poll.js";
import { fitText, showWhyEmpty } from "./projector.js";

/** @implements {Part} */
export class ProjectorText {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.side = byId("projector-side");
    this.step = byId("projector-step");
    this.closest = byId("projector-closest");
    /** The prose of lessons by slug; null: still loading. @type {Map<string, Document | null>} */
    this.fetched = new Map();
    /** The plan of the class's lesson, which comes with its prose. @type {LessonPlan | null} */
    this.plan = null;
    /** The section of the prose that's on screen. @type {Element | null} */
    this.section = null;
    /** The figure of the prose that takes the stage's place. @type {HTMLElement | undefined} */
    this.figure = undefined;
    /** The step that's on screen. @type {LessonStep | undefined} */
    this.lessonStep = undefined;
    /** That step's worksheet, which takes the stage's place, too. @type {Worksheet | undefined} */
    this.worksheet = undefined;
    new ResizeObserver(() => fitText(this.side)).observe(this.side);
    classroom.on(["class", "item", "teacher_view"], () => this.show());
    document.addEventListener("network", () => this.show());
    classroom.on(["access_ended"], () => {
      showWhyEmpty(classroom.accessError?.sentence ?? "");
    });
  }

  show() {
    const { classroom } = this;
    const { classView: view, item } = classroom;
    if (!view || classroom.accessError) return;
    this.followPlan();
    const showsCode = classroom.teacherView?.view.shows_code === true || isBeforeStart(view);
    const covering = cover(classroom, showsCode);
    render(covering ?? nothing, byId("cover"));
    byId("cover").hidden = !covering;
    byId("projector-stage").hidden = Boolean(covering);
    setText(byId("class-title"), view.title);
    // A question's title could give its answer away.
    setText(byId("projector-item"), view.item?.kind === "question" ? "" : (item?.title ?? ""));
    setText(byId("projector-mode"), showsCode ? "" : this.mode(view));
    render(view.code && !showsCode ? codeLine(view.code) : nothing, byId("projector-code"));
    const results = view.poll && view.mode === "watch" ? this.poll(view.poll, view.here) : this.results(view);
    render(results ?? nothing, byId("projector-results"));
    Object.assign(document.body.dataset, { mode: view.mode, poll: view.poll?.phase ?? "" });
    this.side.hidden = showsCode || !(results || classroom.lesson);
    this.draw();
    fitText(this.side);
  }

  /** Read the plan of the class's lesson. The app's mode depends on it. */
  followPlan() {
    const plan = this.prose?.getElementById("plan");
    if (!plan) this.plan = null;
    else if (this.plan?.slug !== this.classroom.lesson) this.plan = JSON.parse(plan.textContent);
    this.app.wake();
  }

  /** The mode of the class's lesson; null: there's none, or it's still loading. */
  get itemMode() {
    const { plan, prose } = this;
    const { classView } = this.classroom;
    if (!plan || !prose || !classView) return null;
    const step = this.stepOf(classView);
    return step ? stepMode(plan, step, prose) : planMode(plan);
  }

  /** Say what the students are doing. @param {ClassView} view */
  mode(view) {
    if (this.classroom.isPausedForVote) return t("projector.paused");
    if (view.step && view.solution) return wayTitle(this.stepOf(view));
    return view.mode === "watch" ? "" : t(`projector.mode.${view.mode}`);
  }

  /** @param {ClassView} view */
  stepOf({ step }) {
    return this.plan?.steps.find(({ id }) => id === step);
  }

  /** @param {PollView} poll @param {number} here */
  poll(poll, here) {
    const { question, choices } = pollTexts(poll, this.prose);
    // The prediction's own step already has the question.
    if (poll.tally && isCurrentPrediction(poll, this.classroom)) return votes(choices, poll.tally);
    if (poll.tally) return html`<h2>${question}</h2>${votes(choices, poll.tally)}${reason(poll)}`;
    return html`${poll.card ? setting(poll, this.classroom) : nothing}
      <ol class="votes">${choices.map((label) => html`<li class="card small"><span>${label}</span></li>`)}</ol>
      <p class="poll-note">${t(`projector.${poll.phase}`)} ${turnout(poll, Math.max(here, poll.votes))}</p>`;
  }

  /** @param {ClassView} view */
  results(view) {
    const { activity, run, mode, scores } = view;
    const step = this.stepOf(view);
    const isCounting = step?.kind === "by_hand" || (step?.is_goal && (mode === "solo" || scores.length > 0));
    if (view.step) return isCounting ? solvedLine(view, step) : null;
    const worksheet = questionWorksheet(this.classroom);
    if (worksheet) return [worksheet.text, solvedLine(view)];
    if (run === null) return challengeBrief(this.classroom);
    return activity
      ? html`<h2>${replayTitle(run)}</h2><p>${t("activity.replay")}</p>`
      : html`<h2>${t("live.best_solution")}</h2>${scoreBars(this.classroom)}`;
  }

  /** Keep the lesson's step in line with the run. */
  draw() {
    const { app, step } = this;
    const { timeline } = app.run;
    const { classView, lesson } = this.classroom;
    if (lesson !== null && !this.fetched.has(lesson)) void this.fetch(lesson);
    const section = this.prose?.querySelector(`[data-step="${CSS.escape(classView?.step ?? "")}"]`) ?? null;
    const steps = this.plan?.steps ?? [];
    const place = steps.findIndex(({ id }) => id === classView?.step);
    const lessonStep = /** @type {LessonStep | undefined} */ (steps[place]);
    if (lessonStep !== this.lessonStep) this.enter(lessonStep);
    const worksheet = this.worksheet ?? questionWorksheet(this.classroom);
    worksheet?.follow(this.classroom.teacherView?.view.figure ?? "");

    const hasOtherQuestion = classView?.poll?.step === null;
    // A step must not tell a result before the run does.
    const awaitedGoal = timeline.at("goal", lessonStep?.awaits ?? "", Infinity);
    const awaitsResult = awaitedGoal?.done_us === null;
    this.showSection(hasOtherQuestion || awaitsResult ? null : section);
    this.showFigure(section && !awaitsResult ? (this.worksheet?.figure ?? largeFigures(section)[0]) : undefined);
    this.closest.hidden = !(awaitsResult && claimedBefore(steps, place));

    showNumbers(step, app.run);
    colorValues(step.querySelectorAll("q-value"), timeline);
    markGoals(step, timeline);
    for (const task of step.querySelectorAll("[data-task]"))
      task.classList.toggle("met", isMet(timeline, task.getAttribute("data-task") ?? ""));
  }

  /** @param {LessonStep | undefined} step */
  enter(step) {
    this.lessonStep = step;
    this.worksheet = step?.worksheet ? worksheetOf(step, () => this.show()) : undefined;
    void this.worksheet?.open(step?.worksheet?.taps);
  }

  /** Copy a figure to the stage's place, and arrange it like the teacher's. @param {HTMLElement | undefined} figure */
  showFigure(figure) {
    const box = byId("projector-figure");
    const isOwn = figure === this.worksheet?.figure;
    if (figure !== this.figure) box.replaceChildren((isOwn ? figure : figure?.cloneNode(true)) ?? "");
    this.figure = figure;
    byId("frame-figure").hidden = !figure;
    box.firstElementChild?.setAttribute("data-follows", this.classroom.teacherView?.view.figure ?? "");
    showFigures(box, this.app.run);
  }

  /**
   * Copy a step's prose to the screen. A puzzle's solution appears once its goals are met.
   *  @param {Element | null} section
   */
  showSection(section) {
    const { app, step } = this;
    const goals = section?.getAttribute("data-goals")?.split(" ");
    const isSolved = this.worksheet?.isSolved ?? goals?.every((goal) => isMet(app.run.timeline, goal)) ?? false;
    const isSolutionOutdated = step.querySelector(".won")?.hasAttribute("hidden") === isSolved;
    if (section === this.section && !isSolutionOutdated) return;

    this.section = section;
    step.dataset.kind = section?.getAttribute("data-kind") ?? "";
    step.replaceChildren(...(section?.cloneNode(true).childNodes ?? []));
    for (const figure of largeFigures(step)) figure.remove();
    // The controls are on the students' pages.
    for (const control of step.querySelectorAll("input, button")) control.replaceWith(control.textContent ?? "");
    for (const text of step.querySelectorAll(".won")) text.toggleAttribute("hidden", !isSolved);
    if (this.worksheet)
      step.querySelector(".frame-story")?.insertBefore(this.worksheet.text, step.querySelector(".won"));
    labelTasks(step);
    if (this.lessonStep) stateLimit(step, this.lessonStep);
    fitText(this.side);
  }

  /** The current lesson's prose, if it's loaded. The page doesn't reload for it, so it stays in full screen. */
  get prose() {
    return this.fetched.get(this.classroom.lesson ?? "") ?? null;
  }

  /** @param {string} slug */
  async fetch(slug) {
    this.fetched.set(slug, null);
    try {
      const answer = await fetchFrom(`lessons/${slug}/prose`);
      this.fetched.set(slug, new DOMParser().parseFromString(await answer.text(), "text/html"));
      this.show();
    } catch {
      // Try again with the next update of the class.
      this.fetched.delete(slug);
    }
  }
}
