/**
 * A lesson in the frame: one step at a time, with its questions and help. The step is in the address, so the browser's back
 * and forward buttons work.
 *
 * @import { App, LessonStep } from "../app.js"
 * @import { Course } from "./course.js"
 */
import { announce, focusText, nameByText, spokenText } from "../lib/announcer.js";
import { isAssigned } from "../lib/assignment.js";
import { byId, createElement, setLabel, setText } from "../lib/dom.js";
import { makeToolbar } from "../lib/tab_stops.js";
import { t } from "../lib/words.js";
import { isOperation } from "../model/operations.js";
import { setNeedsConnection } from "../page.js";
import { Frame } from "../rooms/page_frame.js";
import { CoachView } from "./coach_view.js";
import { claimedBefore } from "./course.js";
import { largeFigures } from "./figures.js";
import { commandsOf } from "./step_controls.js";

export class Card {
  /** @param {App} app @param {Course} course */
  constructor(app, course) {
    this.app = app;
    this.course = course;
    this.card = byId("lesson", HTMLElement);
    this.frame = new Frame(byId("main", HTMLElement));
    this.sections = /** @type {HTMLElement[]} */ ([...byId("prose", HTMLElement).querySelectorAll("[data-step]")]);
    makeGoalsFocusable(this.card);
    makeToolbar(this.frame.part("actions"), t("frame.actions"));
    // On a laptop, it can be between a task and the actions.
    makeToolbar(/** @type {HTMLElement} */ (this.frame.panel.querySelector(".quorum-card")), t("quorum.title"));
    this.unsure = byId("lesson-unsure", HTMLButtonElement);
    this.back = byId("lesson-back", HTMLButtonElement);
    this.next = byId("lesson-next", HTMLButtonElement);
    this.claim = byId("lesson-impossible", HTMLButtonElement);
    this.skip = byId("lesson-skip", HTMLButtonElement);
    this.exitLink = byId("lesson-on", HTMLAnchorElement);
    this.note = byId("lesson-note", HTMLElement);
    /** What any step's story may end with. */
    this.remarks = ["lesson-detour", "lesson-advice", "lesson-note"].map((id) => byId(id, HTMLElement));
    this.details = byId("lesson-details", HTMLButtonElement);
    /** Figures that take the stage's place, each with its step. */
    this.largeFigures = this.sections.flatMap((section) =>
      largeFigures(section).map((figure) => /** @type {const} */ ([figure, section])),
    );
    byId("stages", HTMLElement).after(...this.largeFigures.map(([figure]) => figure));
    for (const [, section] of this.largeFigures)
      section.querySelector(".frame-story")?.append(createElement("p", "unseen", t("figure.keys")));
    this.choices = new Choices(course, this.sections);
    this.waiting = byId("lesson-waiting", HTMLElement);
    course.onChange(() => this.show());
    this.coach = new CoachView(
      app,
      course,
      this.sections,
      () => this.mayBegin,
      () => {
        this.showBack();
        this.showWaiting();
        this.showNote();
      },
    );
    /** Whether the last click on Back took back a move. */
    this.hasUndone = false;
    this.back.addEventListener("click", ({ detail }) => {
      // One fast click too many on Undo must not leave the step.
      if (detail > 1 && this.hasUndone && !this.coach.canUndo) return;
      this.hasUndone = this.coach.canUndo;
      if (this.hasUndone) void this.coach.undo();
      else this.go(course.place - 1);
    });
    this.unsure.addEventListener("click", () => {
      course.choose("unsure");
      this.go(course.place + 1);
    });
    this.next.addEventListener("click", ({ detail }) => {
      // Ignore the second click of a double click, or it would skip a step.
      if (detail > 1 && course.place === course.reached) return;
      if (this.isWaiting && this.mayBegin) void this.coach.dispatch({ type: "restarted", show: false });
      else this.goOn();
    });
    // The second click of a double click on Next would be a claim.
    this.claim.addEventListener("click", ({ detail }) => detail < 2 && this.answerClaim());
    this.skip.addEventListener("click", () => (course.step.is_puzzle ? this.exitLink : this.next).click());
    // The browser moves the focus to the address's target first. Run after that.
    addEventListener("popstate", () => requestAnimationFrame(() => this.follow()));
    history.scrollRestoration = "manual";
    history.replaceState(null, "", `#${course.step.id}`);
    this.show();
  }

  /** @param {number} place */
  go(place) {
    const step = this.course.steps[place];
    if (!step || place === this.course.place) return;
    history.pushState(null, "", `#${step.id}`);
    this.enter(place);
  }

  /** A wrong reason for "It can't be done" leads back to the goal, for a try that disproves it, and then on. */
  goOn() {
    const { place } = this.course;
    if (this.testsReason(place - 1)) return this.go(place - 1);
    const hasGivenReason = this.testsReason(place);
    this.go(place + 1);
    if (hasGivenReason) this.go(place + 2);
  }

  /** Whether a step has a try for the learner's reason, and they haven't gone past it. @param {number} place */
  testsReason(place) {
    const { course } = this;
    if (!course.steps[place]?.impossible.length || course.isLocked(place + 1)) return false;
    const { id } = course.steps[place + 1];
    return this.sections[place].querySelector(`[data-feedback~="${id}:${course.answer(id)}"]`) !== null;
  }

  /** Whether the step has nothing left to do, or its try has disproved the learner's reason. */
  get isDone() {
    const { isDone, place, step, met } = this.course;
    return isDone || (this.testsReason(place) && step.tasks.every((task) => met.has(task)));
  }

  /** Go to the step in the address, if the learner has reached it. */
  follow() {
    const place = this.course.placeOf(location.hash.slice(1));
    if (place === null) history.replaceState(null, "", `#${this.course.step.id}`);
    else if (place !== this.course.place) this.enter(place);
  }

  /** @param {number} place @param {number} [from] the step that they came from */
  enter(place, from = this.course.place) {
    this.course.goTo(place);
    this.coach.enter(from);
    this.arrive(true);
  }

  /** The learner says that the goal can't be reached. If they're right, the next step asks why. */
  answerClaim() {
    const { help } = this.coach;
    const { step, place } = this.course;
    if (this.testsReason(place)) help.ask("untested_claim");
    else if (!this.mayClaim) help.ask("early_claim");
    else if (step.impossible.length === 0) help.ask("claim");
    else if (this.mayGo) this.go(place + 1);
    else help.ask("right_claim");
  }

  /** Whether a claim gets an answer yet. */
  get mayClaim() {
    return this.coach.help.hasTried || this.course.place < this.course.reached;
  }

  /** Whether this page decides when to go to another step. */
  get mayGo() {
    return true;
  }

  /** Whether "It can't be done" has the place of the way forward. Not in a puzzle that was solved before. */
  get offersClaim() {
    const { step, known } = this.course;
    const isOpen = step.is_goal && !this.isDone && !this.isWaiting && !(step.kind === "puzzle" && known.finished);
    return isOpen && this.mayBegin && !this.app.boot.lesson?.hides_impossible;
  }

  /** Whether the page may start a new room for skipped tasks. */
  get mayBegin() {
    return true;
  }

  /**
   * Whether to hide the step until its result is there. A student's copy that the teacher visits may never get there.
   */
  get isWaiting() {
    return (
      this.course.isWaiting && (this.mayBegin || this.app.connection.room === this.app.classroom?.classView?.stage)
    );
  }

  /** Show the start of the step. @param {boolean} withFocus */
  arrive(withFocus) {
    const text = this.isWaiting ? this.waiting : this.sections[this.course.place];
    this.frame.open("text");
    this.story?.scrollTo(0, 0);
    if (withFocus && text) focusText(text);
    announce(withFocus ? "" : spokenText(text), this);
  }

  /** The part of the current step's text that scrolls. */
  get story() {
    return this.sections[this.course.place]?.querySelector(".frame-story");
  }

  show() {
    const { course, isWaiting } = this;
    const { place, step, steps } = course;
    for (const [i, section] of this.sections.entries()) section.hidden = i !== place || isWaiting;
    const wasWaiting = document.activeElement === this.waiting;
    this.waiting.hidden = !isWaiting;
    this.showWaiting();
    if (wasWaiting && !isWaiting) this.arrive(true);
    this.card.dataset.kind = step.kind;
    this.sections[place].toggleAttribute("data-tests-reason", this.testsReason(place));
    for (const [figure, section] of this.largeFigures) figure.hidden = section.hidden;
    if (!this.story?.contains(this.note)) this.placeRemarks();
    const { titles, showsTitles, furthest: reached } = this;
    this.frame.showSteps({ place, count: steps.length, reached, titles, showsTitles, go: (i) => this.go(i) });
    this.frame.showButtons(commandsOf(step).some(({ type }) => isOperation(type)));
    this.choices.show();
    // After the written hints, the worksheet can make the next tap. A puzzle never gives one away.
    this.coach.worksheets.show(!step.is_puzzle && !this.coach.help.hasWrittenHintLeft);
    this.showNavigation();
    this.coach.helpView.show();
    this.showNote();
  }

  /** Say what the step's text is waiting for. */
  showWaiting() {
    const { steps, place } = this.course;
    const result = claimedBefore(steps, place) ? "lesson.closest" : "lesson.watch";
    setText(this.waiting, this.coach.whyWait(result));
  }

  showNote() {
    const note = this.noteText();
    setText(this.note, note);
    this.note.hidden = !note;
  }

  /** Update the buttons that lead back, to the next step, and out of the lesson. */
  showNavigation() {
    const { course, isDone } = this;
    const { place, step, steps } = course;
    const isOpen = this.isWaiting || ((step.tasks.length > 0 || Boolean(step.worksheet)) && !isDone);
    const isLast = place === steps.length - 1;
    this.showBack();
    this.unsure.hidden = step.kind !== "predict" || isLast || this.isWaiting || course.isLocked(place);
    const { offersClaim } = this;
    const hadFocus = [this.claim, this.coach.helpView.hint].some((button) => button === document.activeElement);
    this.claim.hidden = !offersClaim;
    // Other buttons then have the place of the way forward, which moves to the menu.
    const isRowFull = offersClaim || this.coach.worksheets.hasButtons;
    this.skip.hidden = !isRowFull || !this.mayGo;
    setText(this.skip, t(step.is_puzzle ? "lesson.leave" : "lesson.skip"));
    this.next.hidden = isLast || isRowFull;
    this.next.disabled = step.kind === "predict" && !isDone;
    this.next.classList.toggle("primary", !isOpen);
    const leadsToResult = step.kind === "predict" && steps[place + 1]?.awaits && !course.isLocked(place);
    // A worksheet has its own Next.
    const wasPassed = place < course.reached && !this.isWaiting && !step.worksheet;
    if (isOpen && !wasPassed) setLabel(this.next, t("lesson.skip"));
    else setLabel(this.next, t(leadsToResult ? "lesson.find_out" : "lesson.next"));

    this.exitLink.hidden = !isLast || isRowFull;
    // A puzzle starts over on each visit, so a learner who has solved it needs a way to continue.
    this.exitLink.classList.toggle("primary", course.known.finished);
    setLabel(this.exitLink, t(course.known.finished ? "course.continue" : "lesson.leave"));
    if (hadFocus && isDone) (isLast ? this.exitLink : this.next).focus({ preventScroll: true });
  }

  /** Move the remarks to the step's story. If the row of actions has room, the button for details saves a line there. */
  placeRemarks() {
    const { tasks, choices } = this.course.step;
    const isAction = !tasks.length && !choices.length;
    this.story?.append(...this.remarks);
    this.details.className = isAction ? "button wraps" : "button link-button";
    if (isAction) this.next.before(this.details);
    else this.story?.append(this.details);
  }

  /** One button takes back the step's moves, and then leads to the step before. */
  showBack() {
    const { canUndo, hasMissed } = this.coach;
    const isNeeded = this.course.place > 0 || canUndo;
    if (!isNeeded && document.activeElement === this.back) this.next.focus({ preventScroll: true });
    this.back.hidden = !isNeeded;
    this.back.toggleAttribute("data-undoes", canUndo);
    this.back.classList.toggle("primary", hasMissed);
    setNeedsConnection(this.back, canUndo);
    setLabel(this.back, t(canUndo ? "frame.undo" : "lesson.back"));
  }

  /** Return the small print below the step, or "". */
  noteText() {
    const { course } = this;
    const { place, step, isDone } = course;
    if (step.kind === "predict") return course.isLocked(place) ? t("lesson.chosen") : "";

    const { playhead, selection } = this.app;
    if (selection.thing?.isOffered && !playhead.isLive) return t("lesson.rewound");

    // In an assignment, the class knows that. Someone else may have used this browser.
    const wasSolved = course.known.finished && !isAssigned();
    if (step.kind === "goal" && isDone && this.mayBegin && this.coach.moveCount === 0)
      return t("lesson.reached_before");
    return step.is_puzzle && wasSolved && !isDone ? t("lesson.solved_before") : "";
  }

  get titles() {
    return this.sections.map((section) => section.querySelector("h2")?.textContent ?? "");
  }

  /** Whether the menu lists the steps by their titles. */
  get showsTitles() {
    return false;
  }

  /** The last step that the learner can open. */
  get furthest() {
    return this.course.reached;
  }
}

/**
 * Predictions, which can't be changed once the learner has moved on, and the last question, which gets feedback
 * immediately.
 */
class Choices {
  /** @param {Course} course @param {HTMLElement[]} sections one per step */
  constructor(course, sections) {
    this.course = course;
    this.sections = sections;
    for (const section of sections) {
      section.addEventListener("change", ({ target }) => course.choose(/** @type {HTMLInputElement} */ (target).value));
    }
  }

  show() {
    const { course } = this;
    for (const [i, section] of this.sections.entries()) {
      const step = /** @type {LessonStep} */ (course.steps[i]);
      const answer = course.answer(step.id);
      for (const field of /** @type {NodeListOf<HTMLInputElement>} */ (section.querySelectorAll("input[type=radio]"))) {
        field.checked = field.value === answer;
        // A prediction can't change after the learner has seen the result.
        field.disabled = step.kind === "predict" && course.isLocked(i);
      }
      for (const feedback of /** @type {NodeListOf<HTMLElement>} */ (section.querySelectorAll("[data-feedback]"))) {
        this.showFeedback(feedback, step);
      }
    }
  }

  /**
   * Show feedback if the learner gave one of the answers that it lists, as in `data-feedback="question:choice …"`.
   * @param {HTMLElement} feedback @param {LessonStep} step the one that contains it
   */
  showFeedback(feedback, step) {
    const answers = (feedback.dataset.feedback ?? "").split(/\s+/).map((answer) => answer.split(":"));
    const [question, choice] = answers.find(([id = "", expected]) => this.course.answer(id) === expected) ?? [];
    const isNew = feedback.hidden;
    feedback.hidden = !question;
    if (isNew && question === step.id) {
      feedback.scrollIntoView({ block: "nearest" });
      if (step === this.course.step) announce(spokenText(feedback), this);
    }
    if (!question || question === step.id) return;
    // The feedback answers a choice that's no longer on the screen.
    const label = document.querySelector(`#prose input[name="${question}"][value="${choice}"] + span`);
    if (label) feedback.dataset.chosen = t("lesson.your_choice", { choice: label.textContent ?? "" });
  }
}

/** Let goals take the focus. They say where their controls are, until the learner has gone there. @param {Element} card */
function makeGoalsFocusable(card) {
  let hint = t("lesson.goal_keys");
  for (const goal of /** @type {NodeListOf<HTMLElement>} */ (card.querySelectorAll(".goal"))) {
    goal.setAttribute("tabindex", "0");
    goal.setAttribute("role", "group");
    goal.addEventListener("focus", () => nameByText(goal, hint));
    goal.addEventListener("keydown", ({ key, shiftKey }) => {
      if (key === "Tab" && shiftKey) hint = "";
    });
  }
}
