/**
 * A lesson in a live class. Everyone is at the teacher's step, and its prediction is the class's question.
 *
 * @import { App, LessonPlan, Part } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { TeacherAction } from "./classroom.js"
 */

import { Progress } from "../learner/progress.js";
import { Card } from "../lessons/card.js";
import { Course, claimedBefore } from "../lessons/course.js";
import { Controls, Results, StepView } from "../lessons/experiment.js";
import { isMet } from "../lessons/facts.js";
import { Sizes } from "../lessons/sizes.js";
import { startTerms } from "../lessons/terms.js";
import { byId } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { labelTasks } from "./cover.js";
import { controlsFor } from "./student_room.js";

/** What the large button says for each advice that it can follow. @type {Record<string, string>} */
const ADVICE_LABELS = { move: "live.show_move", undo: "frame.undo", restart: "lesson.again" };

/** The class's place in a lesson. Nothing in it counts as anyone's own progress. */
class ClassCourse extends Course {
  /** @param {LessonPlan} lesson @param {Classroom} classroom */
  constructor(lesson, classroom) {
    super(lesson, new Progress(null));
    this.classroom = classroom;
  }

  /** @override */
  get reached() {
    return this.place;
  }

  /** @override */
  get isWatching() {
    const { role, mode } = this.classroom.ownView ?? {};
    return role === "student" && mode === "watch";
  }
}

/** The lesson's card. Only the teacher can go to another step, and the class comes along. */
class ClassCard extends Card {
  /** @override @param {number} place */
  async go(place) {
    const { app, course } = this;
    const step = course.steps[place];
    const from = course.place;
    if (!step || place === from || !this.mayGo) return;
    const answer = await app.classroom?.do({ type: "go_to_step", step: step.id });
    // The update of the class may arrive before this answer.
    if (answer?.accepted) this.enter(place, from);
  }

  /** @override */
  get mayGo() {
    return this.app.classroom?.ownView?.role === "teacher";
  }

  /** @override The students may have tried in the teacher's place. */
  get mayClaim() {
    return this.mayGo || this.coach.help.hasTried;
  }

  /** @override The class votes on the reason, and watches the try together. */
  testsReason() {
    return false;
  }

  /** @override */
  get furthest() {
    return this.course.steps.length - 1;
  }

  /** @override */
  show() {
    super.show();
    if (this.course.isWatching) this.frame.showButtons(false);
  }

  /** @override The class decides where the page is, and the address doesn't. */
  follow() {}

  /** @override A student's copy and the class cluster are the only rooms in which a step may begin again. */
  get mayBegin() {
    const { classView, ownView } = this.app.classroom ?? {};
    return ownView?.role === "teacher" ? this.app.connection.room === classView?.stage : ownView?.mode === "solo";
  }
}

/** Students who watch see the teacher's picture, not the step's own. */
class ClassStepView extends StepView {
  /** @override */
  show() {
    if (!this.course.isWatching) return super.show();
    this.place = this.course.place;
    this.pendingGoal = null;
  }
}

/** @implements {Part} */
export class LiveLesson {
  /** @param {App} app @param {Classroom} classroom @param {LessonPlan} lesson */
  constructor(app, classroom, lesson) {
    this.app = app;
    this.classroom = classroom;
    this.course = new ClassCourse(lesson, classroom);
    /** It starts once the class's step is known. @type {ClassCard | null} */
    this.card = null;
    app.introduced = new Set();
    classroom.on(["class", "own_view"], () => this.follow());
  }

  /** Go to the class's step, and start the lesson's parts the first time. */
  follow() {
    const { classroom, course } = this;
    const { classView, ownView } = classroom;
    if (!classView || !ownView || classroom.lesson !== course.slug) return;
    const { poll } = classView;
    // Later steps refer to the student's prediction.
    const choice = poll?.choices[ownView.choice ?? ownView.first_choice ?? -1];
    if (choice && poll.step && course.answer(poll.step) !== choice) course.choose(choice, poll.step);
    const place = course.steps.findIndex(({ id }) => id === classView.step);
    if (place >= 0 && place !== course.place) {
      course.goTo(place);
      this.card?.arrive(false);
    } else course.notify();
    if (!this.card) this.startParts(ownView.role === "student");
  }

  /** @param {boolean} isStudent */
  startParts(isStudent) {
    const { app, classroom, course } = this;
    const limit = () => (isStudent ? controlsFor(classroom.ownView) : null);
    new Controls(app, course, limit);
    this.card = new ClassCard(app, course);
    startTerms(byId("prose"));
    if (isStudent) labelTasks(byId("prose"));
    else byId("live-next").before(this.card.back);
    const parts = [
      new Results(app, course),
      this.card.coach,
      new ClassStepView(app, course),
      new Sizes(course, app.boot.lesson),
    ];
    for (const part of parts) app.add(part);
  }

  move() {
    const room = this.app.joined?.room;
    if (room) this.course.enter(room);
  }

  // For the teacher

  /**
   * The step's next task, the next step, or a puzzle's solution.
   *  @returns {TeacherAction | undefined} undefined: it's over
   */
  get next() {
    const { card, course, classroom } = this;
    if (!card) return undefined;
    const { coach } = card;
    const isTrying = classroom.classView?.mode !== "watch";
    const play = { label: t("time.play"), go: () => byId("run", HTMLButtonElement).click() };
    const watch = this.app.playhead.isPaused ? play : { label: t("lesson.watch"), go: null };
    if (course.step.kind === "puzzle") {
      if (course.isDone && !isTrying) return undefined;
      if (["beginning", "showing"].includes(coach.state.phase.name)) return watch;
      const solve = async () => {
        await classroom.do({ type: "set_mode", mode: "watch" });
        await coach.dispatch({ type: "restarted", show: true });
      };
      return { label: t("live.show_solution"), go: solve };
    }
    // If students do the tasks, the teacher only moves on.
    if (!isTrying && card.isWaiting) return watch;
    if (!isTrying && course.step.is_goal && !course.isDone && coach.advice.type !== "closest") {
      const { type } = coach.advice;
      if (type === "wait") return coach.state.isPaused ? play : watch;
      return { label: t(ADVICE_LABELS[type]), go: () => coach.followAdvice() };
    }
    if (!isTrying && !coach.button.hidden) {
      if (coach.button.getAttribute("aria-disabled") !== "true") return { label: coach.label, go: () => coach.press() };
      return coach.state.isPaused ? play : { label: coach.label, go: null };
    }
    return this.toStep(course.place + 1);
  }

  /** @param {number} place @returns {TeacherAction | undefined} */
  toStep(place) {
    const { card, course } = this;
    const step = course.steps[place];
    if (!card || !step) return undefined;
    const go = () => card.go(place);
    if (step.kind === "puzzle") return { label: t("live.to_puzzle"), go };
    if (claimedBefore(course.steps, place + 1)) return { label: t("live.to_reason"), go };
    if (step.kind === "predict") return { label: t("live.to_question"), go };
    return { label: t("live.next_step"), go };
  }

  /** Whether the class has seen how a prediction turns out. @param {string | null} step */
  hasProved(step) {
    const { course } = this;
    const place = course.steps.findIndex(({ id }) => id === step);
    const proof = course.steps[place]?.proof;
    return (
      course.place > place && course.isDone && !course.isWaiting && (!proof || isMet(this.app.run.timeline, proof))
    );
  }
}
