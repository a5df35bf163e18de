/**
 * The teacher asks for predictions, collects the answers, and reveals them after the run has shown what happens.
 *
 * @import { App, Part } from "../app.js"
 * @import { Error as Refusal, PollView } from "../protocol.js"
 * @import { Classroom } from "./classroom.js"
 * @import { Proposal, Question, Since } from "./poll_questions.js"
 */
import { html, render, repeat } from "lit";
import { everyMsIn } from "../app.js";
import { startDialog } from "../lib/dialogs.js";
import { byId, options, tell } from "../lib/dom.js";
import { say } from "../lib/words.js";
import { TYPED } from "./classroom.js";
import { proposal, quickQuestions } from "./poll_questions.js";
import { answered, pollResults, pollTexts } from "./poll_results.js";

/** No choice is right, or the teacher hasn't marked one. */
const NONE = "";
const FEWEST_CHOICES = 2;

/** @param {App} app @param {Classroom} classroom @returns {Part[]} */
export function startAsking(app, classroom) {
  new PollDialog(app, classroom);
  return [new PollCard(app, classroom)];
}

/** @implements {Part} */
class PollCard {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.card = byId("poll-asking", HTMLElement);
    this.judge = byId("poll-judge", HTMLElement);
    this.right = byId("poll-right", HTMLSelectElement);
    this.mark = byId("poll-mark", HTMLButtonElement);
    this.close = byId("poll-close", HTMLButtonElement);
    this.reveal = byId("poll-reveal", HTMLButtonElement);
    this.dismiss = byId("poll-put-away", HTMLButtonElement);
    this.ask = byId("poll-ask", HTMLButtonElement);
    /** The question whose right choice the teacher has marked. Don't suggest another one. */
    this.judged = "";
    /**
     * When and in which room this page saw the question open. A page that was opened later doesn't know.
     * @type {Since & { poll: string, room: string }}
     */
    this.since = { poll: "", room: "", before: new Set(), at_us: 0 };
    /** @type {Proposal | null} */
    this.proposed = null;
    /** The latest question; "": none; null: the class hasn't arrived yet. @type {string | null} */
    this.latest = null;
    this.right.addEventListener("change", () => {
      this.judged = this.poll?.id ?? "";
      this.show();
    });
    this.close.addEventListener("click", () => void classroom.do({ type: "close" }));
    for (const button of [this.reveal, this.mark]) button.addEventListener("click", () => void classroom.do({ type: "reveal", right: this.chosen }));
    this.dismiss.addEventListener("click", () => void classroom.do({ type: "put_away" }));
    // The button that opened the dialog may be gone.
    byId("poll-dialog", HTMLDialogElement).addEventListener("close", () => document.activeElement === document.body && this.card.focus());
    classroom.on(["class"], () => this.notice());
    classroom.on(["class", "seat", "roster", "out"], () => this.show());
    this.show();
  }

  get everyMs() {
    return everyMsIn(this.card);
  }

  get poll() {
    return this.classroom.seen?.poll ?? null;
  }

  get chosen() {
    return this.right.value === NONE ? null : Number(this.right.value);
  }

  /** Note when a question opens. If this is late, the run's answer may miss a few operations, but it's never wrong. */
  notice() {
    const { app, poll } = this;
    const isNew = this.latest !== null && poll !== null && poll.id !== this.latest;
    this.latest = poll?.id ?? "";
    if (!isNew) return;
    this.proposed = null;
    this.since = { poll: poll.id, room: app.run.room, before: new Set(app.run.timeline.invoked), at_us: app.playhead.present() };
  }

  draw() {
    const { poll, since } = this;
    if (!poll || poll.slug !== null || since.poll !== poll.id) return;
    const { run } = this.app;
    const proposed = run.room === since.room ? proposal(poll, run.timeline, since) : null;
    if (proposed?.sentence === this.proposed?.sentence) return;
    this.proposed = proposed;
    this.show();
  }

  show() {
    const { poll, classroom, close, reveal, dismiss, ask, mark } = this;
    const focused = [close, reveal, dismiss, ask, mark].find((button) => button === document.activeElement);
    const isOver = classroom.seen?.ended ?? false;
    byId("poll-asked", HTMLElement).hidden = poll === null;
    this.card.toggleAttribute("data-idle", poll === null);
    this.card.hidden = poll === null && isOver;
    tell(byId("poll-phase", HTMLElement), poll ? say(`polls.phase.${poll.phase}`) : "");
    close.hidden = poll?.phase !== "open" || isOver;
    reveal.hidden = !poll || poll.phase === "revealed" || isOver;
    dismiss.hidden = !poll || poll.phase === "open" || isOver;
    ask.hidden = (poll !== null && poll.phase !== "revealed") || isOver;
    tell(ask, poll ? say("polls.start_next") : say("polls.start"));
    if (poll) this.showPoll(poll, isOver);
    // Hiding a button loses the focus. Don't move it to the next button, or a double press would trigger that one.
    if (focused?.hidden) this.card.focus({ preventScroll: true });
  }

  /** @param {PollView} poll @param {boolean} isOver */
  showPoll(poll, isOver) {
    const isOnStep = this.app.boot.lesson?.slug === poll.slug && this.classroom.seen?.step === poll.step;
    // The lesson's prose already shows the question.
    this.card.toggleAttribute("data-in-prose", isOnStep && poll.phase !== "revealed");
    render(pollResults({ ...poll, ...poll.tally }, pollTexts(poll, document.getElementById("prose")), this.count(poll)), byId("poll-asked-picture", HTMLElement));
    // A lesson knows its right answers.
    this.judge.hidden = poll.slug !== null || isOver;
    if (this.judge.hidden) return;
    const proposed = this.since.poll === poll.id ? this.proposed : null;
    options(this.right, [[NONE, say("polls.nobody_knows")], ...poll.choices.map((text, i) => /** @type {[string, string]} */ ([String(i), text]))]);
    if (this.judged !== poll.id) this.right.value = String(proposed?.choice ?? poll.tally?.right ?? NONE);
    this.mark.hidden = poll.phase !== "revealed" || this.chosen === poll.tally?.right;
    const sentence = proposed?.sentence ?? "";
    tell(byId("poll-proposal", HTMLElement), sentence && proposed?.choice === null ? say("polls.settled_none", { sentence }) : sentence);
  }

  /** Count the answers, out of the members who can still answer. @param {PollView} poll */
  count(poll) {
    const { rows, seen } = this.classroom;
    if (poll.phase !== "open" || !seen) return answered(poll, 0);
    const able = rows.filter((row) => row.here || row.answered);
    if (!able.length) return say("polls.nobody_here");
    return say("polls.answers_of", { of: able.length }, able.filter((row) => row.answered).length);
  }
}

/** The dialog for asking a question: one that fits the current run, with one click, or the teacher's own. */
class PollDialog {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.limits = /** @type {NonNullable<App["boot"]["limits"]>} */ (app.boot.limits);
    this.question = byId("poll-question", HTMLInputElement);
    this.list = byId("poll-rows", HTMLElement);
    this.add = byId("poll-add", HTMLButtonElement);
    this.problem = byId("poll-problem", HTMLElement);
    /** The fields for choices. Each one keeps its text when another is removed. @type {symbol[]} */
    this.fields = [];
    this.isAsking = false;
    this.dialog = startDialog("poll-dialog", "poll-ask", () => this.open());
    this.add.addEventListener("click", () => {
      this.fields.push(Symbol("choice"));
      this.drawFields();
      this.inputs.at(-1)?.focus();
    });
    byId("poll-form", HTMLFormElement).addEventListener("submit", (event) => {
      event.preventDefault();
      void this.ask(this.typed());
    });
    this.empty();
  }

  open() {
    tell(this.problem, "");
    const { view } = this.app;
    const list = byId("poll-quick", HTMLElement);
    const offer = (/** @type {Question} */ question) => html`<li><button class="scenario-item" type="button" @click=${() => this.ask(question)}>
      <strong>${question.question}</strong><span>${question.choices.join(" · ")}</span>
    </button></li>`;
    render(view ? quickQuestions(view, this.limits.choices).map(offer) : [], list);
    // The first one is nearly always the right one.
    list.querySelector("button")?.focus();
  }

  get inputs() {
    return [...this.list.querySelectorAll("input")];
  }

  drawFields() {
    const { fields, limits } = this;
    const row = (/** @type {symbol} */ field, /** @type {number} */ i) => html`<li class="poll-row">
      <input type="text" autocomplete="off" maxlength=${limits.choice} aria-label=${say("polls.choice", { number: i + 1 })}>
      <button class="button quiet" type="button" ?hidden=${fields.length <= FEWEST_CHOICES} aria-label=${say("polls.remove_choice", { number: i + 1 })}
        @click=${() => this.remove(field)}>${say("polls.remove")}</button>
    </li>`;
    render(repeat(fields, (field) => field, row), this.list);
    this.add.hidden = fields.length >= limits.choices;
  }

  /** @param {symbol} field */
  remove(field) {
    const place = this.fields.indexOf(field);
    this.fields.splice(place, 1);
    this.drawFields();
    this.inputs[Math.min(place, this.fields.length - 1)]?.focus();
  }

  empty() {
    this.question.value = "";
    this.fields = Array.from({ length: FEWEST_CHOICES }, () => Symbol("choice"));
    this.drawFields();
  }

  /** Return the typed question, without empty choices. @returns {Question} */
  typed() {
    const typed = this.inputs.map((field) => field.value);
    const filled = typed.filter((text) => text.trim());
    return { question: this.question.value, choices: filled.length < FEWEST_CHOICES ? typed.slice(0, FEWEST_CHOICES) : filled };
  }

  /** A double click asks only once. @param {Question} question */
  async ask(question) {
    if (this.isAsking) return;
    this.isAsking = true;
    tell(this.problem, "");
    const answer = await this.classroom.line?.ask("class", { command: { type: "ask", ...question } }, TYPED);
    this.isAsking = false;
    if (!answer) tell(this.problem, say("classroom.no_answer"));
    else if ("error" in answer) this.refuse(answer.error);
    else {
      this.empty();
      this.dialog.close();
    }
  }

  /** @param {Refusal} refusal */
  refuse({ sentence, field }) {
    tell(this.problem, sentence);
    if (field === "question") this.question.focus();
    else if (field?.startsWith("choices")) (this.inputs.find((one) => !one.value.trim()) ?? this.inputs[0])?.focus();
  }
}
