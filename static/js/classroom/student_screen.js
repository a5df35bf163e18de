/**
 * A student's live screen, in the frame: what they can do now, the question, and what takes the cluster's place.
 *
 * @import { App } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassView, OwnView, PollView, Vote } from "../wire.js"
 *
 * @typedef {object} Content what the class puts into the frame
 * @property {unknown} [picture] takes the cluster's place
 * @property {unknown} [text] missing: the lesson's step is the only text
 */
import { html, live, nothing } from "lit";
import { reason } from "../course/story.js";
import { largeFigures } from "../lessons/figures.js";
import { announceChanges } from "../lib/announcer.js";
import { TEMPORARY } from "../lib/class_requests.js";
import { byId, createElement, setText, toast } from "../lib/dom.js";
import { loadStyles } from "../lib/styles.js";
import { announced, show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { clientName, t } from "../lib/words.js";
import { Frame } from "../rooms/page_frame.js";
import { nodeScreen, replayTitle } from "./be_the_node.js";
import {
  challengeBrief,
  hasNoCluster,
  hasOwnPage,
  isBeforeStart,
  ownPageText,
  questionCover,
  scoreBars,
  wayTitle,
} from "./cover.js";
import { button } from "./forms.js";
import { questionWorksheet } from "./live_worksheet.js";
import { OverlayView } from "./overlay_view.js";
import { isCurrentPrediction, isVoting, pollTexts, setting, UNSURE, votes } from "./poll.js";
import { sentRunLink } from "./sent_runs.js";
import { Following } from "./shared_view.js";
import { StudentEnding } from "./student_ending.js";

/** @param {string} title @param {unknown} story */
const frameText = (title, story) => html`<h2>${title}</h2><div class="frame-story">${story}</div>`;
/** @param {string} title */
const coverText = (title) => html`<div class="cover-text"><h2>${title}</h2></div>`;

/** With more characters, each of a teacher's choices gets a whole row. */
const SHORT_CHOICE_MAX = 24;
/** Delay before a vote or a solution that got no answer is sent again. */
const RETRY_MS = 2000;
/** After a reconnect, the page first has to enter the class again. */
const NOT_YET = new Set([...TEMPORARY, "not_in_class"]);

export class StudentScreen {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.home = urlOf(`class/${classroom.id}`);
    this.main = byId("main");
    /** A lesson brings its own. */
    this.frame = app.boot.lesson ? null : new Frame(this.main);
    this.hand = byId("hand");
    /** The steps in which everyone has their own figure in place of the cluster. */
    this.figureSteps = new Set(
      largeFigures(this.main).map((figure) => figure.closest("[data-step]")?.getAttribute("data-step")),
    );
    this.overlayView = new OverlayView(app, classroom, { onClose: () => this.following.explore(true) });
    /** @type {Following} */
    this.following = new Following(app, classroom, this.overlayView, () => this.show());
    /** The vote that the server hasn't confirmed yet. @type {Vote | null} */
    this.unsent = null;
    /** The question and phase that were announced last. */
    this.announced = "";
    /** The recording that the teacher sent last; null: the page has only just opened. @type {string | null} */
    this.announcedRun = null;
    /** The challenge's board. It keeps the student's attempts while they watch. */
    this.game = { started: 0, root: createElement("main") };
    /** The end of a lesson loads another page. */
    this.ending = app.boot.lesson ? null : new StudentEnding(classroom, this.main);
    this.isNew = location.hash === "#joined";
    if (this.isNew) history.replaceState(null, "", location.pathname + location.search);
    classroom.on(["class", "own_view", "item"], () => this.show());
    // That page says why. After a merge, the same token works again.
    classroom.on(["access_ended"], () =>
      classroom.accessError?.code === "merged" ? location.reload() : location.replace(this.home),
    );
    this.hand.addEventListener("click", () => classroom.do({ type: "raise_hand", up: !classroom.ownView?.hand }));
  }

  /** Send a vote, and repeat it until it's answered or replaced by another. @param {Vote} vote */
  async vote(vote) {
    this.unsent = vote;
    this.show();
    const answer = await this.classroom.do(vote, NOT_YET);
    if (this.unsent !== vote) return;
    const shouldRetry = !answer || answer.error?.retry_s || NOT_YET.has(answer.error?.code);
    if (shouldRetry) setTimeout(() => this.unsent === vote && this.vote(vote), RETRY_MS);
    else if (answer.error) this.unsent = null;
    this.show();
  }

  show() {
    const { classView: view, ownView: own } = this.classroom;
    if (!view || !own) return;
    // Most of the week, students come for their assignments.
    if (this.isNew && !view.is_taught && view.has_assignments) return location.replace(this.home);
    this.isNew = false;
    if (this.unsent?.number !== view.poll?.number || this.unsent?.choice === own.choice) this.unsent = null;
    setText(byId("class-title"), view.title);
    this.hand.ariaPressed = String(own.hand);
    Object.assign(document.body.dataset, { mode: own.mode, poll: view.poll?.phase ?? "" });
    const typed = view.poll?.card === null && view.poll.step === null ? view.poll.choices : [];
    byId("live-panel").toggleAttribute(
      "data-wordy",
      typed.some(({ length }) => length > SHORT_CHOICE_MAX),
    );
    this.showTitle(view, own);
    this.showContent(this.content(view, own));
    show(this.actions(view, own), byId("live-actions"));
    this.frame?.showButtons(own.mode !== "watch");
    this.showChallenge(view);
    this.ending?.show();
    this.announce(view.poll);
    this.announceSentRun(view);
  }

  /** @param {ClassView} view */
  announceSentRun({ sent_run }) {
    if (sent_run && this.announcedRun !== null && sent_run.recording !== this.announcedRun)
      toast(t("sent_run.arrived"));
    this.announcedRun = sent_run?.recording ?? this.announcedRun ?? "";
  }

  /** @param {ClassView} view @param {OwnView} own */
  showTitle(view, own) {
    const [badge, title] = /** @type {[HTMLElement, HTMLElement]} */ ([
      ...this.main.querySelectorAll(".frame-title > *"),
    ]);
    const hasStatus = !isBeforeStart(view) && !hasNoCluster(view) && !(view.poll && isVoting(view.poll));
    setText(badge, own.name);
    announceChanges(title);
    title.title = hasStatus ? this.status(view, own) : view.title;
    setText(title, title.title);
  }

  /** Say what the student can do with the cluster. @param {ClassView} view @param {OwnView} own */
  status({ step, solution }, { mode, room, client, has_solved }) {
    if (room === null) return t("student.wait");
    if (client !== null) return t("student.client", { client: clientName(client) });
    const lessonStep = this.app.boot.lesson?.steps.find(({ id }) => id === step);
    const kind = lessonStep?.kind;
    if ((mode === "solo" || kind === "by_hand") && has_solved) return t("student.solved");
    if (kind === "by_hand" || (step && this.figureSteps.has(step))) return t("student.figure");
    if (lessonStep && solution && !this.following.isExploring) return wayTitle(lessonStep);
    if (mode === "solo" && kind === "puzzle") return t("student.puzzle");
    if (mode === "solo") return t(kind === "goal" ? "student.goal" : "student.copy");
    return t(this.following.isExploring ? "student.exploring" : "student.watch");
  }

  /** @param {Content} content */
  showContent({ picture, text }) {
    show(picture ?? nothing, byId("cover"));
    byId("cover").hidden = !picture;
    show(text ?? nothing, byId("live-panel"));
    byId("live-panel").hidden = !text;
    document.body.dataset.stage = picture ? "covered" : "cluster";
  }

  /** @param {ClassView} view @param {OwnView} own @returns {Content} */
  content(view, own) {
    const { classroom } = this;
    const { item } = classroom;
    if (isBeforeStart(view)) {
      const text = html`<p>${t(view.is_live ? "student.soon" : "student.not_live")}</p>`;
      const hasEnded = own.was_member && view.ended !== null;
      return { picture: coverText(hasEnded ? t("student.ended") : t("student.welcome", { name: own.name })), text };
    }
    if (view.poll)
      return { picture: hasNoCluster(view) ? questionCover(classroom) : null, text: this.poll(view.poll, own) };
    const worksheet = questionWorksheet(classroom);
    if (worksheet) {
      const title = t(own.has_solved ? "student.solved" : "student.figure");
      return { picture: worksheet.figure, text: frameText(title, worksheet.text) };
    }
    if (!hasNoCluster(view)) return { text: this.aboutCluster(view, own) };
    if (view.activity) return nodeScreen(view.activity, own.node, (command) => classroom.do(command));
    return { picture: coverText(item?.title ?? ""), text: html`<p>${ownPageText(view.item)}</p>` };
  }

  /** Return the text next to a cluster; null: it's the lesson's. @param {ClassView} view @param {OwnView} own */
  aboutCluster({ activity, run, item }, { mode }) {
    if (this.app.boot.lesson) return null;
    if (activity && run !== null) return frameText(replayTitle(run), html`<p>${t("activity.replay")}</p>`);
    if (run !== null) return frameText(t("live.best_solution"), scoreBars(this.classroom));
    if (item?.kind === "challenge") return html`<div class="frame-story">${challengeBrief(this.classroom)}</div>`;
    const title = t(item?.is_what_if && mode === "watch" ? "what_if.title" : `student.title.${mode}`);
    return frameText(title, html`<p>${t(`student.about.${mode}`)}</p>`);
  }

  /** Return what follows Raise hand in the row of actions. @param {ClassView} view @param {OwnView} own */
  actions(view, own) {
    const { poll, item } = view;
    if (isBeforeStart(view))
      return view.has_assignments || own.was_member
        ? html`<a class="button" href=${this.home}>${t("student.assignments")}</a>`
        : nothing;
    if (this.following.isExploring && poll && isVoting(poll))
      return button(t("student.back_to_vote"), () => this.showVote(), "primary wraps");
    if (this.following.isExploring) return button(t("student.back"), () => this.following.back(), "primary wraps");
    // Students who try need the row for their actions.
    const runLink = view.sent_run && own.mode === "watch" ? sentRunLink(view.sent_run, t("sent_run.open")) : nothing;
    if (poll && own.mode === "watch") {
      const note = t(`poll.note.${this.voteStatus(poll, own)}`);
      return html`<p class="poll-note" ${announced}>${note}</p>${this.unsureButton(poll, own)}${runLink}`;
    }
    if (hasOwnPage(item) && this.classroom.item) {
      const label = t(item?.kind === "tickets" ? "student.open_tickets" : "student.open_lab");
      return html`<a class="button primary" target="_blank" href=${urlOf(this.classroom.item.path)}>${label}</a>`;
    }
    return questionWorksheet(this.classroom)?.buttons ?? runLink;
  }

  /** A lesson's prediction has one more choice. @param {PollView} poll @param {OwnView} own */
  unsureButton(poll, own) {
    const choice = poll.choices.indexOf(UNSURE);
    if (poll.step === null || !isVoting(poll)) return nothing;
    return html`<button class="button" type="button" aria-pressed=${choice === (this.unsent?.choice ?? own.choice)}
      @click=${() => this.vote({ type: "vote", number: poll.number, choice })}>${t("lesson.unsure")}</button>`;
  }

  /** While students play a challenge, its own frame takes this one's place. @param {ClassView} view */
  showChallenge(view) {
    const challenge = view.mode === "solo" && this.classroom.item?.challenge;
    const board = challenge ? this.board(view.item?.started ?? 0, challenge) : null;
    if (board && !board.isConnected) this.main.after(board);
    if (!board) this.game.root.remove();
    this.main.hidden = board !== null;
    // A challenge's row of actions is full.
    const opener = board?.querySelector(".frame-opener");
    const actions = this.main.querySelector(".frame-actions");
    this.hand.classList.toggle("quiet", Boolean(opener));
    if (opener && !board?.contains(this.hand)) opener.before(this.hand);
    if (!opener && !actions?.contains(this.hand)) actions?.prepend(this.hand);
  }

  /** @param {number} started @param {any} challenge */
  board(started, challenge) {
    if (this.game.started !== started) {
      const root = createElement("main");
      this.game.root.remove();
      this.game = { started, root };
      Promise.all([import("../challenges/game.js"), loadStyles("challenges")])
        .then(([{ Game }]) => new Game(root, challenge).open())
        .then(() => this.show())
        .catch(() => {
          // Try again with the next update of the class.
          this.game.started = 0;
          toast(t("class.no_answer"));
        });
    }
    return this.game.root;
  }

  /** Return the choices, or the votes once they're in. A lesson goes on instead. @param {PollView} poll @param {OwnView} own */
  poll(poll, own) {
    const { number, tally, phase, step } = poll;
    const { question, choices } = pollTexts(poll, document.getElementById("prose"));
    if (tally && step !== null && !isCurrentPrediction(poll, this.classroom)) return null;
    if (tally) return frameText(question, [votes(choices, tally, own.choice ?? own.first_choice), reason(poll)]);

    const chosen = this.unsent?.choice ?? own.choice;
    const choice = (/** @type {string} */ label, /** @type {number} */ place) => html`<label class="card small choice">
      <input type="radio" name="vote" .checked=${live(place === chosen)}
        @change=${() => this.vote({ type: "vote", number, choice: place })}>
      <span>${label} ${phase === "voting_again" && place === own.first_choice ? html`<small>${t("poll.first")}</small>` : nothing}</span>
    </label>`;
    const offered = step === null ? choices : choices.slice(0, poll.choices.indexOf(UNSURE));
    return html`${poll.card ? html`<div class="frame-story">${setting(poll, this.classroom)}</div>` : nothing}
      <div class="choices" id="poll" role="radiogroup" aria-label=${question} ?data-brief=${step === null}>${offered.map(choice)}</div>`;
  }

  /**
   * Return the state of the student's vote, or else the question's phase.
   *  @param {PollView} poll  @param {OwnView} own
   */
  voteStatus({ tally, phase }, own) {
    if (!tally) {
      if (this.unsent) return "sending";
      return own.choice === null ? phase : "sent";
    }
    const final = own.choice ?? own.first_choice;
    if (tally.right == null || final === null) return phase;
    return final === tally.right ? "right" : "wrong";
  }

  /** Bring each vote into view. @param {PollView | null} poll */
  announce(poll) {
    const openVote = poll && isVoting(poll) ? `${poll.number} ${poll.phase}` : "";
    if (openVote === this.announced) return;
    this.announced = openVote;
    if (openVote) this.showVote();
  }

  /** Return to the teacher's view, and close the details or the menu, which would cover the choices. */
  showVote() {
    this.following.back();
    this.app.selection.clear();
    // It wasn't the student who cleared the teacher's selection.
    this.following.explore(false);
    this.overlayView.follow(null);
    this.frame?.open("text");
  }
}
