/**
 * One challenge: its goal, the attempts, and how a solution compares with the best. The moves are up to its board.
 *
 * @import { Attempt, Board, Challenge, AttemptResult, Solution } from "./model.js"
 */

import { html, nothing } from "lit";
import { assignment, isAssigned } from "../lib/assignment.js";
import { createElement, toast } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { sentenceText, WalkthroughPlayer } from "../rooms/analysis/walkthrough.js";
import { AttackBoard } from "./attack_board.js";
import { DesignBoard } from "./design_board.js";
import { backLink, linkField, linkToCourse } from "./labels.js";
import { challengeLink } from "./links.js";
import { judge, parOf, saveScore, textOf } from "./model.js";

export class Game {
  /** @param {HTMLElement} root @param {Challenge} challenge */
  constructor(root, challenge) {
    this.root = root;
    this.challenge = challenge;
    /** @type {Board} */
    this.board = challenge.kind === "break" ? new AttackBoard(this, challenge) : new DesignBoard(this, challenge);
    this.player = new WalkthroughPlayer(createElement("div"));
    /** @type {Attempt[]} */
    this.attempts = [];
    /** The finished attempt on screen; null: the learner is playing. @type {Attempt | null} */
    this.shown = null;
    /** The solutions that are listed next to each other. @type {Attempt[]} */
    this.compared = [];
    this.isReplaying = false;
    this.queue = Promise.resolve();
  }

  /** Show the challenge. Throws if the server refuses it. @param {Solution} [solution] from a link */
  async open(solution) {
    const { challenge } = this;
    // Anyone can write a link, so its best solution has to be proven.
    if (!challenge.slug && challenge.best) {
      const { won } = await judge(challenge, challenge.best);
      if (!won) throw new Error("the best solution doesn't win");
    }
    await this.board.start();
    if (solution) await this.replay({ whose: "shared", solution, result: await judge(challenge, solution) });
    this.draw();
  }

  /** Handle input in order, even if it's faster than the server, and then draw. @param {() => unknown} action */
  act(action) {
    this.queue = this.queue
      .then(action)
      .catch((error) => toast(error.message))
      .then(() => this.draw());
  }

  /** @param {string} code its label @param {() => unknown} action @param {string} [style] */
  button(code, action, style = "") {
    return html`<button class="button ${style}" type="button" @click=${() => this.act(action)}>${t(code)}</button>`;
  }

  /** Record the learner's attempt, and show its result. @param {Solution} solution @param {AttemptResult} result */
  finish(solution, result) {
    this.shown = { whose: "yours", solution, result };
    this.isReplaying = false;
    this.attempts.push(this.shown);
    this.compared = result.won ? [this.shown] : [];
    if (result.won) {
      void assignment?.handIn({ type: "solution", solution });
      saveScore(this.challenge, result.score);
    }
    this.draw();
    this.focus(".challenge-result");
    return this.shown;
  }

  /** Replay an attempt step by step. @param {Attempt} attempt */
  async replay(attempt) {
    this.shown = attempt;
    if (!this.compared.includes(attempt)) this.compared = attempt.result.won ? [attempt] : [];
    this.isReplaying = true;
    this.draw();
    await this.player.load(attempt.result.walkthrough);
    this.player.root.scrollIntoView({ block: "nearest" });
  }

  get mayShowBest() {
    return Boolean(this.challenge.best) && !isAssigned();
  }

  async showBest() {
    const solution = this.challenge.best ?? [];
    /** @type {Attempt} */
    const best = { whose: "best", solution, result: await judge(this.challenge, solution) };
    this.compared = [...this.compared.filter(({ whose }) => whose !== "best"), best];
    await this.replay(best);
  }

  async retry() {
    await this.board.start();
    this.player.stop();
    this.shown = null;
    this.compared = [];
    this.isReplaying = false;
    this.draw();
    this.focus(".world > .caption");
  }

  /** @param {string} selector */
  focus(selector) {
    const element = /** @type {HTMLElement | null} */ (this.root.querySelector(selector));
    element?.focus({ preventScroll: true });
    // On a phone, the caption may have scrolled away. Show it too, if there's room for both.
    this.root.querySelector(".world > .caption")?.scrollIntoView({ block: "nearest" });
    element?.scrollIntoView({ block: "nearest" });
  }

  draw() {
    const { challenge, board, shown } = this;
    const par = t(`challenges.score.${challenge.kind}`, {}, parOf(challenge));
    show(
      html`<div class="challenge">
      <div class="card challenge-brief">
        <p class="card-head">${backLink()} <strong>${t("challenges.par_of", { score: par })}</strong></p>
        <h1 tabindex="-1">${textOf(challenge, "title")}</h1>
        <p class="challenge-goal">${textOf(challenge, "goal")}</p>
        ${board.rules()}
      </div>
      <div class="challenge-board">
        <div class="world">${this.isReplaying ? this.player.root : board.picture()}</div>
        <div class="card challenge-controls">${shown ? this.outcome(shown) : board.controls()}</div>
      </div>
      <div class="challenge-notes">${this.comparison()}${this.history()}</div>
    </div>`,
      this.root,
    );
  }

  /** @param {Attempt} attempt */
  outcomeTitle({ whose, result }) {
    if (!result.won) return t(`challenges.result.lost.${this.challenge.kind}`);
    if (whose !== "yours") return t(`challenges.whose.${whose}`);
    const overPar = result.score - parOf(this.challenge);
    return t(overPar > 0 ? "challenges.result.over" : "challenges.result.par", {}, overPar);
  }

  /** @param {Attempt} attempt */
  outcome(attempt) {
    const { won, feedback } = attempt.result;
    const { challenge } = this;
    const onward = linkToCourse("onward");
    const movesOn = onward && !isAssigned() && won && this.attempts.some(({ result }) => result.won);
    return html`<div class="challenge-result" role="status" tabindex="-1" data-won=${won}>
        <h2><span aria-hidden="true">${won ? "✓" : "✗"}</span> ${this.outcomeTitle(attempt)}</h2>
        <p>${(won && textOf(challenge, "takeaway")) || sentenceText(feedback)}</p>
      </div>
      <p class="row">
        ${this.button(this.attempts.length ? "challenges.again" : "challenges.yourself", () => this.retry(), movesOn ? "" : "primary")}
        ${movesOn ? html`<a class="button primary" href=${onward.href}>${onward.text}</a>` : nothing}
      </p>`;
  }

  comparison() {
    const [first] = this.compared;
    if (!first) return nothing;
    const side = (/** @type {Attempt} */ attempt) => html`<div>
      <h2>${t(`challenges.whose.${attempt.whose}`)}</h2>
      <p class="soft">${this.scoreText(attempt)}</p>
      <ul>${this.board.moves(attempt.solution, attempt.result).map((move) => html`<li>${move}</li>`)}</ul>
      ${this.button("challenges.replay", () => this.replay(attempt))}
    </div>`;
    const offersBest = this.mayShowBest && this.compared.at(-1)?.whose !== "best";
    return html`<div class="card">
      <div class="challenge-solutions">${this.compared.map(side)}</div>
      ${offersBest ? this.button("challenges.compare", () => this.showBest()) : nothing}
      ${isAssigned() ? nothing : linkField(t("challenges.share"), challengeLink(this.challenge, first.solution))}
    </div>`;
  }

  history() {
    const { attempts } = this;
    const hint = textOf(this.challenge, "hint");
    const movesOf = (/** @type {Attempt} */ { solution, result }) => this.board.moves(solution, result).join(" · ");
    const row = (/** @type {Attempt} */ attempt) => html`<li data-won=${attempt.result.won}>
      <p><strong>${attempt.result.won ? "✓" : "✗"} ${this.scoreText(attempt)}</strong> <span class="soft">${movesOf(attempt)}</span></p>
      ${this.button("challenges.replay", () => this.replay(attempt), "quiet")}
    </li>`;
    const list = attempts.length
      ? html`<ol class="challenge-attempts">${attempts.map(row)}</ol>`
      : html`<p class="soft">${t("challenges.no_attempts")}</p>`;
    const offersBest = attempts.length > 1 && !this.compared.length && this.mayShowBest;
    return html`<div class="card">
      <h2>${t("challenges.attempts")}</h2>
      ${list}
      ${hint ? html`<details class="more"><summary>${t("challenges.hint")}</summary><p>${hint}</p></details>` : nothing}
      ${offersBest ? this.button("challenges.reveal", () => this.showBest()) : nothing}
    </div>`;
  }

  /** @param {Attempt} attempt */
  scoreText({ result }) {
    return t(`challenges.score.${this.challenge.kind}`, {}, result.score);
  }
}
