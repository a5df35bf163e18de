/**
 * A lesson in a live class. Everyone is at the teacher's step, and its prediction is the class's question.
 * Students try each goal first. Then the teacher plays one student's solution, or the lesson's.
 *
 * @import { App, Boot, LessonPlan, Part } from "../app.js"
 * @import { CoachView } from "../lessons/coach_view.js"
 * @import { LessonCommand } from "../lessons/moves.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { TeacherAction } from "./classroom.js"
 */

import { Progress } from "../learner/progress.js";
import { startTerms } from "../learner/terms.js";
import { Card } from "../lessons/card.js";
import { Course, claimedBefore } from "../lessons/course.js";
import { Controls, Results, StepView } from "../lessons/experiment.js";
import { isMet } from "../lessons/facts.js";
import { courseMode, planMode } from "../lessons/mode.js";
import { labelOf } from "../lessons/moves.js";
import { Sizes } from "../lessons/sizes.js";
import { byId } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { SANDBOX } from "../mode.js";
import { isInOtherLesson } from "./classroom.js";
import { labelTasks, solvedCount } from "./cover.js";
import { forgetHandIn, handIn as handInWorksheet, nextMoveIn } from "./live_worksheet.js";
import { sendSolution } from "./send_solution.js";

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

  /** @override */
  get shownMoves() {
    return /** @type {LessonCommand[] | undefined} */ (this.classroom.classView?.solution?.moves);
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
  get showsTitles() {
    return this.mayGo;
  }

  /** @override */
  get furthest() {
    return this.mayGo ? this.course.steps.length - 1 : this.course.place;
  }

  /** @override */
  show() {
    super.show();
    if (this.course.isWatching) this.frame.showButtons(false);
  }

  /**
   * @override After a miss, the teacher's large button already says Undo, so the small one isn't highlighted. It stays
   * visible, or the large button would jump while the teacher is pointing at it.
   */
  showBack() {
    super.showBack();
    if (this.mayGo) this.back.classList.remove("primary");
  }

  /** @override The class decides where the page is, and the address doesn't. */
  follow() {}

  /** @override A student's copy and the class cluster are the only rooms in which a step may begin again. */
  get mayBegin() {
    const { classroom } = this.app;
    if (!classroom || isInOtherLesson(this.app, classroom)) return false;
    const { classView, ownView } = classroom;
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

/**
 * Return the mode that the class builds on: that of the page's lesson, or else the sandbox's.
 * @param {Boot} boot @param {LiveLesson | null} lesson null: it hasn't started yet, or there's none
 */
export function itemMode(boot, lesson) {
  if (!boot.lesson) return SANDBOX;
  return lesson?.mode ?? planMode(boot.lesson);
}

/** @implements {Part} */
export class LiveLesson {
  /**
   * @param {App} app @param {Classroom} classroom @param {LessonPlan} lesson
   * @param {(place: number) => boolean} [requestWords] returns true once a step's text is on the page
   */
  constructor(app, classroom, lesson, requestWords = () => true) {
    this.app = app;
    this.plan = lesson;
    this.requestWords = requestWords;
    this.classroom = classroom;
    this.course = new ClassCourse(lesson, classroom);
    /** Whether the page has got to the class's step. */
    this.hasStarted = false;
    /** It starts once the class's step is known. @type {ClassCard | null} */
    this.card = null;
    /** The student's copy that was handed in last. */
    this.handedIn = "";
    classroom.on(["class", "own_view"], () => this.follow());
    classroom.on(["class", "own_view", "teacher_view"], () => this.followExample());
  }

  get mode() {
    return this.hasStarted ? courseMode(this.plan, this.course, this.card?.coach) : planMode(this.plan);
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
    if (!this.requestWords(place)) return;
    if (place >= 0 && place !== course.place) {
      forgetHandIn();
      course.goTo(place);
      this.card?.arrive(false);
    } else course.notify();
    if (!this.hasStarted) this.startParts(ownView.role === "student");
  }

  /** The step's worksheet, if it has one. */
  get worksheet() {
    return this.card?.coach.worksheets.current;
  }

  /** In an example, students see the teacher's taps. */
  followExample() {
    const { classroom, course } = this;
    if (course.isWatching && course.step.kind === "example")
      this.worksheet?.follow(classroom.teacherView?.view.figure ?? "");
  }

  /** @param {boolean} isStudent */
  startParts(isStudent) {
    const { app, course } = this;
    this.hasStarted = true;
    new Controls(app, course);
    this.card = new ClassCard(app, course);
    startTerms(byId("prose"));
    if (isStudent) labelTasks(byId("prose"));
    else byId("live-next").before(this.card.back);
    this.card.claim.addEventListener("click", () => void this.handIn());
    course.onChange(() => void this.handIn());
    const parts = [
      new Results(app, course),
      this.card.coach,
      new ClassStepView(app, course),
      new Sizes(course, this.plan),
    ];
    for (const part of parts) app.add(part);
  }

  move() {
    const room = this.app.joined?.room;
    if (room) this.course.enter(room);
  }

  /** Let the server judge a student who has reached the goal, or has found that it can't be done. */
  async handIn() {
    const { app, card, classroom, course } = this;
    if (this.worksheet) return handInWorksheet(classroom, this.worksheet);
    const { member, mode, room, has_solved } = classroom.ownView ?? {};
    const isInOwnCopy = member && mode === "solo" && room === app.run.room;
    if (!card || !isInOwnCopy || has_solved || course.step.kind !== "goal") return;
    const is_impossible = card.coach.help.request?.type === "right_claim";
    const isOpen = !is_impossible && card.coach.facts.task;
    // A server that has crashed can turn the clock back, to just before the goal was reached.
    if (isOpen) this.handedIn = "";
    if (isOpen || room === this.handedIn) return;

    this.handedIn = room;
    if ((await sendSolution(classroom, { step: course.step.id, is_impossible })) === "answered") return;
    this.handedIn = "";
    await this.handIn();
  }

  // For the teacher

  /** What the large button does; undefined: the lesson is over. */
  get next() {
    return this.actions[0];
  }

  /** What the button next to it does. */
  get other() {
    return this.actions[1];
  }

  /** Whether this step asks why a goal can't be reached. */
  get asksForReason() {
    return Boolean(claimedBefore(this.course.steps, this.course.place + 1));
  }

  /** What the teacher can do now, the most likely first. @returns {(TeacherAction | undefined)[]} */
  get actions() {
    const { card, course } = this;
    if (!card) return [];
    const { coach } = card;
    const onward = this.toStep(course.place + 1);
    if (this.classroom.classView?.mode !== "watch") return course.step.is_goal ? this.afterTrying(coach) : [onward];
    const move = nextMoveIn(this.worksheet);
    if (move) return [move, onward];
    if (card.isWaiting) return [this.waiting(this.app.playhead.isPaused)];
    if (course.step.is_goal) return this.atGoal(coach);
    if (coach.hasMissed) return [{ label: t("frame.undo"), go: () => coach.undo() }];
    if (coach.button.hidden) return [onward];
    if (coach.button.getAttribute("aria-disabled") === "true") return [this.waiting(coach.state.isPaused, coach.label)];
    return [{ label: coach.label, go: () => coach.press() }];
  }

  /** Return the ways to end the students' turn at a goal. @param {CoachView} coach */
  afterTrying(coach) {
    const { step, place } = this.course;
    const onward = this.toStep(place + 1);
    // The closest try follows the vote on the reason.
    const ours = step.impossible.length > 0 ? [onward] : [this.lessonsSolution(coach), onward];
    return [this.studentsSolution, ...ours].filter(Boolean);
  }

  /** Return the actions at a goal, while students watch. @param {CoachView} coach */
  atGoal(coach) {
    const { app, classroom, course } = this;
    const { stage, here, has_tried, run, poll } = classroom.classView ?? {};
    const isArriving = coach.state.room !== stage || "id" in coach.state.phase;
    if (isArriving) return [this.waiting(false)];

    const unseenSolution = run === null ? this.studentsSolution : undefined;
    const other = course.shownMoves ? this.lessonsSolution(coach) : unseenSolution;
    if (course.isDone) return [this.toStep(course.place + 1), other];
    if (coach.state.phase.name === "showing") return [this.waiting(app.playhead.isPaused)];

    const handOver = { label: t("live.try"), go: () => classroom.do({ type: "set_mode", mode: "solo" }) };
    // A question in the teacher's own words only interrupts the students' turn.
    const isInterrupted = here && has_tried && poll?.step === null && run === null && coach.moveCount === 0;
    if (isInterrupted) return [handOver];
    if (course.step.kind === "puzzle" && !course.shownMoves) return [this.lessonsSolution(coach), other];

    const move = this.nextMove(coach);
    const isStudentsTurn = here && !has_tried && coach.moveCount === 0 && coach.advice.type !== "wait";
    return isStudentsTurn ? [handOver, move] : [move, other];
  }

  /** @param {CoachView} coach @returns {TeacherAction | undefined} */
  nextMove(coach) {
    const { advice } = coach;
    const go = () => coach.followAdvice();
    if (advice.type === "move") return { label: t("live.show_move", { move: labelOf([advice.command]) }), go };
    if (advice.type === "closest") return this.toStep(this.course.place + 1);
    if (advice.type === "wait") return this.waiting(coach.state.isPaused);
    return { label: t(advice.type === "undo" ? "frame.undo" : "lesson.again"), go };
  }

  /** @returns {TeacherAction | undefined} undefined: no one has solved the goal */
  get studentsSolution() {
    const { classroom, course } = this;
    if (!classroom.classView || solvedCount(classroom.classView) === 0) return undefined;
    const label = t(course.step.impossible.length > 0 ? "live.show_students_try" : "live.show_students_way");
    return { label, go: () => classroom.do({ type: "show_run" }) };
  }

  /** @param {CoachView} coach @returns {TeacherAction} */
  lessonsSolution(coach) {
    const { classroom, course } = this;
    const isPuzzle = course.step.kind === "puzzle";
    const startsOver = isPuzzle || course.isDone || course.shownMoves;
    const go = async () => {
      await classroom.do({ type: "set_mode", mode: "watch" });
      if (startsOver) await coach.dispatch({ type: "restarted", show: isPuzzle });
    };
    return { label: t("live.show_lessons_way"), go };
  }

  /** @param {boolean} isPaused @returns {TeacherAction} */
  waiting(isPaused, label = t("lesson.watch")) {
    return isPaused ? { label: t("time.play"), go: () => byId("run", HTMLButtonElement).click() } : { label, go: null };
  }

  /** @param {number} place @returns {TeacherAction | undefined} */
  toStep(place) {
    const { card, course } = this;
    const step = course.steps[place];
    if (!card || !step) return undefined;
    const go = () => card.go(place);
    if (step.kind === "puzzle") return { label: t("live.to_puzzle"), go };
    if (step.kind === "by_hand") return { label: t("live.to_worksheet"), go };
    if (claimedBefore(course.steps, place + 1)) return { label: t("live.to_reason"), go };
    if (step.kind === "predict") return { label: t("live.to_question"), go };
    return { label: t("live.next_step", { title: card.titles[place] }), go };
  }

  /** Whether the class has seen how a prediction turns out. @param {string | null} step */
  hasProved(step) {
    const { course } = this;
    const place = course.steps.findIndex(({ id }) => id === step);
    // The teacher may be looking at a student's copy.
    if (this.app.run.room !== this.classroom.classView?.stage) return false;
    const proof = course.steps[place]?.proof;
    return (
      course.place > place && course.isDone && !course.isWaiting && (!proof || isMet(this.app.run.timeline, proof))
    );
  }
}
