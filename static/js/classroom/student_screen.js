/**
 * A student's live screen around the stage: what they can do now, the question, and what takes the stage's place.
 *
 * @import { App } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassView, OwnView, PollView, Vote } from "../wire.js"
 */
import { html, live, nothing } from "lit";
import { reason } from "../course/story.js";
import { byId, createElement, onClick, setText, toast } from "../lib/dom.js";
import { loadStyles } from "../lib/styles.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { clientName, t } from "../lib/words.js";
import { phone, replayTitle } from "./be_the_node.js";
import { hasNoCluster, isBeforeStart, scoreBars } from "./cover.js";
import { button } from "./forms.js";
import { askOnStage, isVoting, pollTexts, setting, votes } from "./poll.js";
import { TEMPORARY } from "./requests.js";
import { Following } from "./shared_view.js";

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
    this.following = new Following(app, classroom, () => this.show());
    /** The vote that the server hasn't confirmed yet. @type {Vote | null} */
    this.unsent = null;
    /** The question and phase that were announced last. */
    this.announced = "";
    /** The challenge's board. It keeps the student's attempts while they watch. */
    this.game = { started: 0, root: createElement("div") };
    this.isNew = location.hash === "#joined";
    if (this.isNew) history.replaceState(null, "", location.pathname + location.search);
    classroom.on(["class", "own_view", "item"], () => this.show());
    // That page says why. After a merge, the same token works again.
    classroom.on(["access_ended"], () =>
      classroom.accessError?.code === "merged" ? location.reload() : location.replace(this.home),
    );
    onClick("hand", () => classroom.do({ type: "raise_hand", up: !classroom.ownView?.hand }));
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
    setText(byId("me"), own.name);
    byId("hand").ariaPressed = String(own.hand);
    const covering = view.poll && !hasNoCluster(view) ? null : this.cover(view, own);
    show(covering ?? nothing, byId("cover"));
    byId("cover").hidden = !covering;
    Object.assign(document.body.dataset, { stage: covering ? "covered" : "cluster", poll: view.poll?.phase ?? "" });
    const panel = byId("live-panel");
    // A question without a cluster is already on the cover.
    if (view.poll) show(covering ? nothing : this.poll(view.poll, own), panel);
    else show(this.status(view, own), panel);
    askOnStage(this.app, view.poll, document.getElementById("prose"));
    this.announce(view.poll);
  }

  /** Return what takes the whole screen, or null. @param {ClassView} view @param {OwnView} own */
  cover(view, own) {
    const { item } = this.classroom;
    const note = (/** @type {string} */ title, /** @type {string} */ text, /** @type {unknown} */ link = nothing) =>
      html`<div class="cover-text"><h2>${title}</h2><p>${text}</p>${link}</div>`;
    if (isBeforeStart(view)) {
      const link = html`<p><a class="button" href=${this.home}>${t("student.assignments")}</a></p>`;
      return note(
        t("student.welcome", { name: own.name }),
        t(view.is_live ? "student.soon" : "student.not_live"),
        view.has_assignments ? link : nothing,
      );
    }
    if (view.poll) return this.poll(view.poll, own);
    if (item?.challenge && view.mode === "solo") return this.board(view.item?.started ?? 0, item.challenge);
    if (!hasNoCluster(view)) return null;
    if (view.activity) return phone(view.activity, own.node, (command) => this.classroom.do(command));
    if (view.item?.kind !== "exercise") return note(t("student.look_up"), item?.title ?? "");
    const link = html`<p><a class="button primary" target="_blank" href=${urlOf(item?.path ?? "")}>${t("student.open_lab")}</a></p>`;
    return item && note(item.title, "", link);
  }

  /** @param {number} started @param {any} challenge */
  board(started, challenge) {
    if (this.game.started !== started) {
      const root = createElement("div");
      this.game = { started, root };
      Promise.all([import("../challenges/game.js"), loadStyles("challenges")])
        .then(([{ Game }]) => new Game(root, challenge).open())
        .catch(() => {
          // Try again with the next update of the class.
          this.game.started = 0;
          toast(t("class.no_answer"));
        });
    }
    return this.game.root;
  }

  /** @param {ClassView} view @param {OwnView} own */
  status({ item, activity, run, step }, { mode, room, client }) {
    const card = (/** @type {string} */ title, /** @type {unknown} */ more = nothing) =>
      html`<section class="card status" data-mode=${mode}><h2 aria-live="polite">${title}</h2>${more}</section>`;
    if (room === null) return card(t("student.wait"));
    if (client !== null) return card(t("student.client", { client: clientName(client) }));
    const isPuzzle = this.app.boot.lesson?.steps.find(({ id }) => id === step)?.kind === "puzzle";
    if (mode === "solo") return card(t(isPuzzle ? "student.puzzle" : "student.copy"));
    if (this.following.isExploring)
      return card(
        t("student.exploring"),
        button(t("student.back"), () => this.following.back(), "primary"),
      );
    if (activity && run !== null) return card(replayTitle(run));
    return item?.kind === "challenge"
      ? card(t("live.best_solution"), scoreBars(this.classroom))
      : card(t("student.watch"));
  }

  /** @param {PollView} poll @param {OwnView} own */
  poll(poll, own) {
    const { number, tally, phase } = poll;
    const { question, choices } = pollTexts(poll, document.getElementById("prose"));
    const chosen = this.unsent?.choice ?? own.choice;
    const final = own.choice ?? own.first_choice;
    const choice = (/** @type {string} */ label, /** @type {number} */ place) => html`<label class="choice">
      <input type="radio" name="vote" .checked=${live(place === chosen)}
        @change=${() => this.vote({ type: "vote", number, choice: place })}>
      <span>${label} ${phase === "voting_again" && place === own.first_choice ? html`<small>${t("poll.first")}</small>` : nothing}</span>
    </label>`;
    const body = tally
      ? html`<h2>${question}</h2>${votes(choices, tally, final)}`
      : html`<fieldset><legend>${question}</legend><div class="choices">${choices.map(choice)}</div></fieldset>`;
    return html`<section class="card poll" id="poll">
      ${isVoting(poll) ? setting(poll, this.classroom) : nothing}
      ${body}
      <p class="poll-note" role="status">${t(`poll.note.${this.voteStatus(poll, own)}`)}</p>${reason(poll)}
    </section>`;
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
    // On a phone, the details of a node would cover the choices.
    if (openVote) this.app.selection.clear();
    if (openVote && !poll?.step) document.getElementById("poll")?.scrollIntoView({ block: "end" });
  }
}
