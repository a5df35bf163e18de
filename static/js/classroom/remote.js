/**
 * The bar at the bottom of the teacher's screen: one large button for whatever comes next, “What if?”, the outline,
 * and a question to the class.
 *
 * @import { App, Part } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ChapterSummary, ClassCommand, ClassView, ItemSummary, PollView } from "../wire.js"
 * @import { TeacherAction } from "./classroom.js"
 * @import { LiveLesson } from "./lesson.js"
 * @import { TeacherScreen } from "./teacher_screen.js"
 *
 * @typedef {Partial<Record<"next" | "other" | "back" | "whatIf" | "blank", TeacherAction>>} Moves what the large button,
 *   the one next to it, Page Up, “What if?”, and B do. One that's missing does nothing
 */
import { html, nothing, render } from "lit";
import { nextQuestions } from "../course/story.js";
import { chapterName, isTaught } from "../lib/class_requests.js";
import { closePops } from "../lib/dialogs.js";
import { byId, hasModifier, setText, toast } from "../lib/dom.js";
import { isTyping, shortcutKey, usedBy } from "../lib/keyboard.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { isInOtherLesson } from "./classroom.js";
import { hasNoCluster, isBeforeStart } from "./cover.js";
import { nextMoveIn, questionWorksheet } from "./live_worksheet.js";
import { isVoting } from "./poll.js";
import { meaningOf, onProjectorKey } from "./presenter_keys.js";
import { QuestionForm } from "./question_form.js";
import { placeAfter, placeBefore, taughtItems } from "./running_order.js";

/**
 * How long the buttons ignore presses after one has worked. A second one that fast can't be meant for the new label.
 */
const REST_MS = 500;

/** @implements {Part} */
export class Remote {
  /** @param {App} app @param {Classroom} classroom @param {TeacherScreen} screen @param {LiveLesson | null} lesson */
  constructor(app, classroom, screen, lesson) {
    this.app = app;
    this.classroom = classroom;
    this.screen = screen;
    this.lesson = lesson;
    this.buttons = { next: byId("live-next"), other: byId("live-other"), whatIf: byId("live-what-if") };
    this.ask = byId("live-ask", HTMLDetailsElement);
    this.questionForm = new QuestionForm(app.boot.limits ?? {}, (command) => this.askOwn(command));
    /** How many presses are in progress or were made a moment ago. */
    this.resting = 0;
    /** The question whose answer this page has asked to show. */
    this.answered = 0;
    /** The class cluster from before the teacher showed a student's copy. */
    this.ownStage = "";
    /** Whether a click, and not the keyboard, has put the focus where it is. Space must not press that control. */
    this.hasClicked = false;
    for (const name of /** @type {const} */ (["next", "other", "whatIf"])) {
      this.buttons[name].addEventListener("click", ({ detail }) => {
        // Ignore the second click of a double click.
        if (detail < 2) void this.press(name);
      });
    }
    addEventListener("pointerdown", () => (this.hasClicked = true), true);
    document.addEventListener("keydown", (event) => this.key(event), true);
    onProjectorKey(classroom.id, (name) => {
      if (this.moves[name]?.isFinal) toast(t("live.end_needs_button"));
      else void this.press(name);
    });
    this.ask.addEventListener("toggle", () => this.showQuestions());
    screen.listeners.push(() => this.showOutline());
  }

  /** @param {KeyboardEvent} event */
  key(event) {
    const { target, repeat } = event;
    const key = shortcutKey(event);
    // Browsers press a button repeatedly while Enter is held down.
    if (key === "Enter" && repeat && target instanceof HTMLButtonElement) event.preventDefault();
    const name = meaningOf(event);
    if (!name && key !== "Escape") this.hasClicked = false;
    if (isTyping(target)) return;
    // The remote steps through a dialog that the class sees. Its other keys work there as they do anywhere.
    const dialog = document.querySelector("dialog[open]");
    const isForShared = key.startsWith("Page") && dialog?.hasAttribute("data-shared");
    if (dialog && !isForShared && name !== "blank") return;
    // In the picture, the arrow steps through the run. In a toolbar, it leads to the next control.
    const isArrowTaken =
      key === "ArrowRight" && target instanceof Element && target.closest(".world, [data-tab-stop]") !== null;
    // A node also gets the focus when its switch goes away.
    const pressable = key === " " ? "button, summary, [role=button]" : "button, summary";
    const isLeftByClick = this.hasClicked && target instanceof Element && target.matches(pressable);
    const isFree = key.startsWith("Page") || isLeftByClick || !(usedBy(target, key) || isArrowTaken);
    // Page Up couldn't take back this slip on a presenter's remote.
    const isRisky = name === "next" && key !== " " && this.moves.next?.isFinal;
    if (key === "q" && !hasModifier(event) && !this.ask.hidden) this.ask.open = !this.ask.open;
    else if (!name || !isFree) return;
    else if (isRisky) toast(t("live.end_needs_button"));
    else if (!repeat) void this.press(name);
    event.preventDefault();
    event.stopPropagation();
  }

  /** @param {keyof Moves} name */
  async press(name) {
    const go = this.moves[name]?.go;
    // It doesn't change what the next press means, so it needs no rest.
    if (name === "blank") return void go?.();
    if (!go || this.resting) return;
    closePops();
    this.buttons.next.focus();
    this.resting += 1;
    this.move();
    try {
      await go();
    } finally {
      setTimeout(() => {
        this.resting -= 1;
        this.move();
      }, REST_MS);
    }
  }

  /** What the class has in front of it comes first: a blank projector, then an overlay. @returns {Moves} */
  get moves() {
    const { screen } = this;
    const { isBlank, overlays } = screen.view;
    const blank = { label: t(isBlank ? "live.unblank" : "live.blank"), go: () => screen.blank(!isBlank) };
    if (isBlank) return { blank, next: blank, back: blank };
    if (!overlays.current) return { blank, whatIf: this.whatIf, ...this.itemMoves };

    const { shown, next, back, close } = overlays.current;
    const closing = { label: t(`live.close.${shown.kind}`), go: close };
    const backward = back ? { label: t("live.back"), go: back } : closing;
    return { blank, whatIf: this.whatIf, next: next ?? closing, other: next && closing, back: backward };
  }

  /** The way to a branch of the class cluster, or back. A sandbox is free already. @returns {TeacherAction | undefined} */
  get whatIf() {
    const { app, classroom, screen } = this;
    const { classView: view } = classroom;
    if (!view?.item || view.item.kind === "sandbox" || hasNoCluster(view)) return undefined;
    if (screen.isVisiting || isInOtherLesson(app, classroom)) return undefined;
    const go = () => {
      const at_us = app.playhead.isLive ? null : Math.max(0, Math.floor(app.playhead.now()));
      return classroom.do({ type: "set_what_if", is_on: true, at_us });
    };
    return { label: t("what_if.title"), go };
  }

  /** Return the buttons of “What if?”. The way back is always one of them. @param {ClassView} view @returns {Moves} */
  inWhatIf(view) {
    const item = this.screen.interruptedItem;
    const label = item ? t("what_if.back_to", { title: titleOf(item) }) : t("what_if.back");
    const back = this.command(label, { type: "set_what_if", is_on: false });
    if (view.poll) return this.inQuestion(view.poll, view, back);
    if (this.app.playhead.pace.running) return { next: back };
    return { next: { label: t("time.play"), go: () => byId("run").click() }, other: back };
  }

  /** @returns {Moves} */
  get itemMoves() {
    const { app, classroom, screen, lesson } = this;
    const { classView: view } = classroom;
    if (!view || !screen.summary || isInOtherLesson(app, classroom))
      return { next: { label: t("live.loading"), go: null } };
    if (screen.isVisiting) {
      const show = () => {
        this.ownStage = view.stage;
        return classroom.do({ type: "set_stage", room: app.run.room });
      };
      const other = { label: t("live.show_to_class"), go: show };
      return { next: { label: t("live.back_to_copies"), go: () => screen.view.backToStage() }, other };
    }
    if (this.ownStage && !view.poll && screen.ownerOf(view.stage)) {
      const resume = async () => {
        await classroom.do({ type: "set_stage", room: this.ownStage });
        await classroom.do({ type: "set_mode", mode: "solo" });
      };
      return { next: { label: t("live.resume_copies"), go: resume } };
    }
    if (isBeforeStart(view)) return this.beginning(view);
    if (screen.view.showsCode) return { next: { label: t("live.hide_code"), go: () => screen.showCode(false) } };
    if (view.item?.is_what_if) return this.inWhatIf(view);
    const onward = this.onward(view);
    // One slip of a finger must not end a vote or an activity.
    const isAtWork = view.activity || (view.poll && isVoting(view.poll));
    const back = isAtWork ? undefined : (lesson?.toStep(lesson.course.place - 1) ?? this.toItem(placeBefore(view)));
    if (view.poll) return { back, ...this.inQuestion(view.poll, view, onward) };
    const move = nextMoveIn(lesson?.worksheet ?? questionWorksheet(classroom));
    if (move) return { back, next: move, other: lesson?.other ?? onward };
    return { back, next: this.inItem(view) ?? onward, other: lesson?.other };
  }

  /** Return the way out of the current item. @param {ClassView} view @returns {TeacherAction} */
  onward(view) {
    const resume = view.item?.is_detour ? this.afterDetour() : undefined;
    return resume ?? this.toItem(placeAfter(view)) ?? this.ending();
  }

  /** Continue where the class stopped last time. A plan is for one lecture, so it starts over. @param {ClassView} view */
  beginning(view) {
    const { chapter } = this.screen;
    const first = this.toItem(placeAfter(view), "live.start");
    const resume = chapter && !view.plan && this.toBookmark(chapter);
    if (!resume) return { next: first ?? this.ending() };
    return { next: resume, other: first && { ...first, label: t("live.start_over") } };
  }

  /** @returns {TeacherAction} */
  ending() {
    return { label: `${t("live.end")}…`, go: () => this.screen.end(), isFinal: true };
  }

  /** Return to the chapter that was taught last, unless the class has reached its end. */
  afterDetour() {
    const chapters = this.screen.summary?.chapters ?? [];
    const [latest] = chapters.toSorted((a, b) => (b.progress?.at_ms ?? 0) - (a.progress?.at_ms ?? 0));
    if (!latest?.progress) return undefined;
    const itemsLeft = latest.items.slice(latest.progress.place + 1);
    return itemsLeft.some(isTaught) ? this.toBookmark(latest) : undefined;
  }

  /** @param {ChapterSummary} chapter @returns {TeacherAction | undefined} undefined: it has no bookmark */
  toBookmark({ id, progress, items }) {
    const item = progress && items[progress.place];
    if (!item) return undefined;
    const { place, step } = progress;
    return this.command(t("live.continue", { title: titleOf(item) }), { type: "go_to_item", chapter: id, place, step });
  }

  /**
   * Return the buttons for a question's phase.
   *  @param {PollView} poll  @param {ClassView} view  @param {TeacherAction} onward leaves the item
   */
  inQuestion(poll, view, onward) {
    const { lesson } = this;
    const toPhase = (/** @type {string} */ code, /** @type {PollView["phase"]} */ phase) =>
      this.command(t(code), { type: "advance_question", phase, number: poll.number });
    const lessonMove = poll.step === null ? undefined : lesson?.next;
    if (isVoting(poll)) {
      const cancel = toPhase("poll.cancel", "closed");
      const label = t(lesson?.asksForReason ? "poll.show_answer" : "poll.run");
      if (lessonMove) return { next: { ...lessonMove, label }, other: cancel };
      if (poll.card) return { next: toPhase("poll.run", "running"), other: cancel };
      const hasAnswer = typeof this.classroom.roster?.tally?.right === "number";
      return { next: toPhase(hasAnswer ? "poll.show_answer" : "poll.show_votes", "answered"), other: cancel };
    }
    if (poll.phase === "running")
      return { next: lessonMove ?? toPhase("poll.show_answer", "answered"), other: lesson?.other };
    if (view.item?.kind === "question" && !view.item.is_by_hand && hasNoCluster(view)) return { next: onward };
    return { next: this.inItem(view) ?? onward, other: lessonMove ? lesson?.other : toPhase("poll.close", "closed") };
  }

  /** @param {ClassView} view @returns {TeacherAction | undefined} undefined: the item is over */
  inItem({ item, activity, run }) {
    const showRun = (/** @type {string} */ code) =>
      run === null ? this.command(t(code), { type: "show_run" }) : undefined;
    if (item?.kind === "challenge") return showRun("live.show_best");
    if (!activity) return this.lesson?.next;
    const { step, messages, is_waiting } = activity;
    if (step > messages) return showRun("activity.next.replay");
    let code = "results";
    if (is_waiting) code = "rest";
    else if (step === 0) code = "first";
    else if (step < messages) code = "message";
    return this.command(t(`activity.next.${code}`), { type: "advance_activity", step });
  }

  /** @param {number} place @param {string} code @returns {TeacherAction | undefined} */
  toItem(place, code = "live.next") {
    const { chapter } = this.screen;
    const item = chapter?.items[place];
    if (!chapter || !item || !isTaught(item)) return undefined;
    return this.command(t(chapter.suspended.includes(place) ? "live.continue" : code, { title: titleOf(item) }), {
      type: "go_to_item",
      chapter: chapter.id,
      place,
      after: this.classroom.classView?.item?.started,
    });
  }

  /** @param {string} label @param {ClassCommand} command @returns {TeacherAction} */
  command(label, command) {
    return { label, go: () => this.classroom.do(command) };
  }

  move() {
    const { moves, buttons, classroom } = this;
    const { classView } = classroom;
    setText(byId("live-label"), moves.next?.label ?? "");
    for (const name of /** @type {const} */ (["other", "whatIf"])) {
      setText(buttons[name], moves[name]?.label ?? "");
      buttons[name].toggleAttribute("hidden", !moves[name]);
    }
    const hasOpenQuestion = classView?.poll && classView.poll.phase !== "answered" && this.itemMoves.other;
    const isBusy = hasOpenQuestion || this.screen.isVisiting;
    const canAsk = !isBusy && classView && !isBeforeStart(classView) && !classroom.isAsking;
    this.ask.toggleAttribute("hidden", !canAsk);
    const isOff = String(this.resting > 0 || !moves.next?.go);
    if (buttons.next.getAttribute("aria-disabled") !== isOff) buttons.next.setAttribute("aria-disabled", isOff);
    this.revealSettledAnswer();
  }

  /** Show the answer to a prediction, once. Only this page knows when a lesson's steps have settled it. */
  revealSettledAnswer() {
    const { classroom } = this;
    const poll = classroom.classView?.poll;
    if (poll?.phase !== "running" || poll.number === this.answered) return;
    if (!poll.step || !this.lesson?.hasProved(poll.step)) return;
    this.answered = poll.number;
    void classroom.do({ type: "advance_question", phase: "answered", number: poll.number }).then((answer) => {
      if (!answer) this.answered = 0;
    });
  }

  /** A menu's entry. @param {string} title @param {string} about @param {() => unknown} act */
  entry(title, about, act, isCurrent = false) {
    const choose = () => {
      closePops();
      this.buttons.next.focus();
      act();
    };
    return html`<button class="button item" type="button" aria-current=${isCurrent ? "true" : nothing}
      @click=${choose}>${title} <small>${about}</small></button>`;
  }

  /** Return a menu entry for each item of a chapter. @param {ChapterSummary} chapter */
  chapterEntries({ id, items, suspended }) {
    return items.map((item, place) => {
      const isCurrent = item === this.screen.item;
      const go = () => this.classroom.do({ type: "go_to_item", chapter: id, place, is_detour: !isTaught(item) });
      const about = suspended.includes(place) ? t("live.as_left") : noteOn(item);
      return this.entry(titleOf(item), isCurrent ? t("live.restart") : about, go, isCurrent);
    });
  }

  showOutline() {
    const { screen } = this;
    const { chapter } = screen;
    if (!screen.summary) return;
    const back = this.moves.back && this.entry(t("live.back"), t("live.page_up"), () => this.press("back"));
    const others = screen.summary.chapters.filter((other) => other !== chapter);
    render(
      html`${back ?? nothing}${chapter ? this.chapterEntries(chapter) : nothing}
        <details class="more"><summary>${t("live.other_chapters")}</summary>
          ${others.map((other) => html`<details class="more"><summary>${chapterName(other)}</summary>${this.chapterEntries(other)}</details>`)}
        </details>
        <a class="button item" href=${urlOf("sign-out")}>${t("sign_out.title")}…</a>
        <div id="live-end">${this.entry(`${t("live.end")}…`, "", () => screen.end())}</div>`,
      byId("live-items"),
    );
    this.showPosition();
  }

  /** Label the outline's button with the current item, and its number in the chapter. */
  showPosition() {
    const { chapter, interruptedItem } = this.screen;
    const current = interruptedItem ?? this.screen.item;
    const taught = taughtItems(chapter, this.classroom.classView);
    const number = current ? taught.indexOf(current) + 1 : 0;
    const kind = t(`item.${current?.kind ?? "sandbox"}`);
    const position = number ? t("live.place", { number, count: taught.length, kind }) : kind;
    if (interruptedItem) setText(byId("live-place"), t("what_if.title"));
    else setText(byId("live-place"), current ? position : t("live.outline"));
    setText(byId("live-title"), current?.title ?? (chapter ? chapterName(chapter) : kind));
  }

  /** Return true if the class has been asked. @param {ClassCommand} command */
  async askOwn(command) {
    if (!(await this.classroom.do(command))?.accepted) return false;
    // The join code would cover the question.
    this.screen.showCode(false);
    closePops();
    this.buttons.next.focus();
    return true;
  }

  showQuestions() {
    const { app, classroom, ask } = this;
    const { classView } = classroom;
    // Another operation would spoil a lesson's story.
    const scene = this.lesson || !classView || hasNoCluster(classView) ? undefined : app.view?.scene;
    const suggestion = (/** @type {ReturnType<typeof nextQuestions>[number]} */ { text, operation }) =>
      this.entry(text, t("poll.run_answers"), () => {
        // The question is about the cluster as it is now.
        app.playhead.goLive();
        void classroom.do({ type: "ask_question", operation });
      });
    const form = this.questionForm.element;
    render(ask.open ? [scene ? nextQuestions(scene).map(suggestion) : nothing, form] : nothing, byId("live-questions"));
    if (ask.open) /** @type {HTMLElement | null} */ (ask.querySelector(".pop-body :is(button, input)"))?.focus();
  }
}

/** Return the small print below an item in the outline. @param {ItemSummary} item */
function noteOn(item) {
  if (item.kind === "lesson") return t("live.minutes");
  return isTaught(item) ? "" : t("live.optional");
}

/** @param {ItemSummary} item */
const titleOf = ({ kind, title }) =>
  ["lesson", "tickets", "be_the_node"].includes(kind) ? title : t(`item.titled.${kind}`, { title });
