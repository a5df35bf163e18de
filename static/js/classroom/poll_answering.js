/**
 * A student answers the teacher's question, and sees the results.
 *
 * @import { App } from "../app.js"
 * @import { PollView } from "../protocol.js"
 * @import { Classroom, News } from "./classroom.js"
 * @import { PollTexts } from "./poll_results.js"
 */
import { html, keyed, live, render } from "lit";
import { byId, tell } from "../lib/dom.js";
import { say } from "../lib/words.js";
import { answered, pollResults, pollTexts } from "./poll_results.js";

export class PollAnswering {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.card = byId("poll-answering", HTMLElement);
    this.results = byId("poll-picture", HTMLElement);
    this.answer = new OwnAnswer(classroom, () => this.show());
    /** The question and phase that were announced last. */
    this.announced = "";
    classroom.on(["class", "seat"], () => this.show());
  }

  /** Return true if the student answers in the lesson's prose. @param {PollView} poll */
  isInProse({ slug, step }) {
    const { seen, seat } = this.classroom;
    return slug !== null && slug === this.app.boot.lesson?.slug && step === seen?.step && seat?.mode !== "own_copy";
  }

  show() {
    const { seen, seat } = this.classroom;
    const poll = seen?.poll ?? null;
    // The page has no text for questions of a lesson that the class has left.
    this.card.hidden = poll === null || seat?.member == null || ![null, this.app.boot.lesson?.slug].includes(poll.slug);
    if (!poll || !seat) return this.announce(null, null);
    const texts = pollTexts(poll, document.getElementById("prose"));
    const isRevealed = poll.phase === "revealed";
    const isInProse = this.isInProse(poll);
    tell(byId("poll-count", HTMLElement), answered(poll, seen?.here ?? 0));
    byId("poll-answers", HTMLElement).hidden = isRevealed || isInProse;
    this.results.hidden = !isRevealed;
    if (isRevealed) render(pollResults({ ...poll, ...poll.tally }, texts, "", seat.answer), this.results);
    this.showChoices(poll, texts);
    // The note is next to the radio buttons in the prose.
    const isElsewhere = isInProse && !isRevealed;
    this.card.toggleAttribute("data-idle", isElsewhere);
    tell(byId("poll-note", HTMLElement), isElsewhere ? "" : this.noteOn(poll, seat.answer));
    this.announce(poll, texts);
  }

  /** @param {PollView} poll @param {PollTexts} texts */
  showChoices({ id, phase }, { question, choices }) {
    tell(byId("poll-asked-question", HTMLElement), question);
    const field = (/** @type {string} */ text, /** @type {number} */ choice) => html`<label class="choice">
      <input type="radio" name="poll-choice" value=${choice} .checked=${live(choice === this.answer.choice)} ?disabled=${phase !== "open"} @change=${() => this.answer.choose(choice)}><span>${text}</span>
    </label>`;
    render(keyed(id, choices.map(field)), byId("poll-choices", HTMLElement));
  }

  /** @param {PollView} poll @param {number | string | null} answer the one that the server has */
  noteOn({ phase, tally }, answer) {
    const right = tally?.right ?? null;
    if (phase === "open") {
      if (this.answer.wanted) return this.answer.hasFailed ? say("polls.note.waiting") : say("polls.note.sending");
      return answer === null ? say("polls.note.choose") : say("polls.note.sent");
    }
    if (phase === "closed") return answer === null ? say("polls.note.missed") : say("polls.note.closed");
    if (right === null || answer === null) return say("polls.note.shown");
    return answer === right ? say("polls.note.right") : say("polls.note.wrong");
  }

  /** Announce a new question to screen readers. @param {PollView | null} poll @param {PollTexts | null} texts */
  announce(poll, texts) {
    const news = poll ? `${poll.id} ${poll.phase}` : "";
    if (news === this.announced || !this.classroom.seen) return;
    this.announced = news;
    tell(byId("poll-said", HTMLElement), poll?.phase === "open" ? say("polls.said.new", { question: texts?.question ?? "" }) : "");
  }
}

/** Delay before a retry if the connection is up but no answer came. */
const AGAIN_MS = 3000;

/** A student's answer. It's sent immediately, and again after a lost connection, until the server confirms it. */
export class OwnAnswer {
  /** @param {Classroom} classroom @param {() => void} onChange */
  constructor(classroom, onChange) {
    this.classroom = classroom;
    this.onChange = onChange;
    /**
     * The student's choice until the server's update includes it; `taken`: the server has accepted it.
     * @type {{ poll: string, choice: number, taken: boolean } | null}
     */
    this.wanted = null;
    this.isSending = false;
    this.isHeldUp = false;
    this.hasFailed = false;
    classroom.on(["class", "seat"], (what) => this.hear(what));
  }

  /** The current choice: the one being sent, or the one that the server has. */
  get choice() {
    return this.wanted?.choice ?? this.classroom.seat?.answer ?? null;
  }

  /** @param {number} choice an answer to the open question */
  choose(choice) {
    const { poll } = this.classroom.seen ?? {};
    if (poll?.phase !== "open") return;
    this.wanted = { poll: poll.id, choice, taken: false };
    this.onChange();
    void this.send();
  }

  /** @param {News} what */
  hear(what) {
    const { wanted } = this;
    if (!wanted) return;
    const { poll } = this.classroom.seen ?? {};
    if (wanted.poll === poll?.id && poll.phase === "open" && !(what === "seat" && wanted.taken)) {
      // Send it again after a lost connection, too.
      void this.send();
      return;
    }
    this.wanted = null;
    this.onChange();
  }

  sendAgain() {
    this.isHeldUp = false;
    void this.send();
  }

  async send() {
    const { wanted, classroom } = this;
    if (this.isSending || this.isHeldUp || !wanted || wanted.taken) return;
    this.isSending = true;
    const answer = await classroom.do({ type: "answer", poll: wanted.poll, choice: wanted.choice });
    this.isSending = false;
    // If the server limits the rate, wait as long as it says, even if updates arrive in between.
    const retry_s = answer?.error?.retry_s;
    this.isHeldUp = Boolean(retry_s);
    this.hasFailed = !answer || this.isHeldUp;
    if (this.isHeldUp) setTimeout(() => this.sendAgain(), 1000 * retry_s);
    else if (!answer) setTimeout(() => void this.send(), AGAIN_MS);
    else if (this.wanted !== wanted) void this.send();
    else if ("error" in answer || classroom.seat?.answer === wanted.choice) this.wanted = null;
    else wanted.taken = true;
    this.onChange();
  }
}
