/**
 * One challenge in the frame: its goal, the attempts, and how a solution compares with the best. The moves are up to its
 * board.
 *
 * @import { App } from "../app.js"
 * @import { Attempt, Board, Challenge, AttemptResult, Solution } from "./model.js"
 */
import { html, nothing } from "lit";
import { sentenceText } from "../guarantees/walkthrough.js";
import { saveScore } from "../learner/scores.js";
import { assignment, isAssigned } from "../lib/assignment.js";
import { byId, setText, toast } from "../lib/dom.js";
import { makeToolbar } from "../lib/tab_stops.js";
import { announced, show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { FramedPlayback } from "../player/framed_playback.js";
import { Travel } from "../rooms/time/time.js";
import { AttackBoard } from "./attack_board.js";
import { DesignBoard } from "./design_board.js";
import { backLink, linkField, linkToCourse, scoreText } from "./labels.js";
import { challengeLink } from "./links.js";
import { bestScoreOf, judge, TemporaryError, textOf } from "./model.js";

const RETRY_MS = 2000;

/** The slider ends at the furthest moment so far. There, Play lets the attempt continue. */
class AttemptTravel extends Travel {
  /** @param {App} app @param {Game} game */
  constructor(app, game) {
    super(app);
    this.game = game;
  }

  /** @override */
  toggle() {
    const { app, game } = this;
    const isAtEnd = app.playhead.now() >= app.range.to_us;
    if (isAtEnd && !game.shown) game.act(() => game.board.playOn());
    else super.toggle();
  }
}

export class Game {
  /**
   * @param {HTMLElement} root becomes the frame. The page needs templates/challenges/parts/frame.html
   * @param {Challenge} challenge
   */
  constructor(root, challenge) {
    this.challenge = challenge;
    root.classList.add("frame", "challenge");
    root.replaceChildren(byId("challenge-frame", HTMLTemplateElement).content.cloneNode(true));
    /** @type {Board} */
    this.board = challenge.kind === "break" ? new AttackBoard(this, challenge) : new DesignBoard(this, challenge);
    this.playback = new FramedPlayback(root, {
      handlers: this.board.handlers,
      moves: (timeline) => this.board.moveTimes(timeline),
      travelOf: (app) => new AttemptTravel(app, this),
    });
    this.app = this.playback.app;
    this.frame = this.playback.frame;
    this.app.add(this.board);
    this.frame.showButtons(Boolean(this.board.handlers.actionsOf));
    /** @type {Attempt[]} */
    this.attempts = [];
    /** The finished attempt on screen; null: the learner is playing. @type {Attempt | null} */
    this.shown = null;
    /** The solutions that are listed next to each other. @type {Attempt[]} */
    this.compared = [];
    this.showsHint = false;
    this.queue = Promise.resolve();

    this.frame.showTitle(textOf(challenge, "title"));
    this.frame.heading.tabIndex = -1;
    makeToolbar(this.frame.part("controls"), t("puzzle.options"));
    makeToolbar(this.frame.part("actions"), t("frame.actions"));
    this.onClick("challenge-undo", () => this.undo());
    this.onClick("challenge-hint", () => this.toggleHint());
    this.onClick("challenge-forward", () => (this.shown ? this.retry() : this.board.submit()));
    // A click that should skip the animation may come just after its end. It must not dismiss the result.
    const protectResult = (/** @type {MouseEvent} */ event) => {
      const isForward = /** @type {Element} */ (event.target).closest(".challenge-forward, .challenge-onward");
      if (!isForward || event.detail < 2 || !this.shown) return;
      event.preventDefault();
      event.stopPropagation();
    };
    root.addEventListener("click", protectResult, { capture: true });
  }

  /** @param {string} className @param {() => unknown} action */
  onClick(className, action) {
    this.app.element(className).addEventListener("click", () => this.act(action));
  }

  /** Show the challenge. Throws if the server refuses it. @param {Solution} [solution] from a link */
  async open(solution) {
    const { challenge } = this;
    // Without a server, the first run waits for Python. The learner can already read.
    const story = html`<p>${textOf(challenge, "story")}</p><p>${textOf(challenge, "goal")}</p>`;
    show(html`<div class="frame-story">${story}</div>`, this.frame.part("text"));
    for (;;) {
      try {
        return await this.load(solution);
      } catch (error) {
        // A server that's busy or restarting must not look like a broken link. So a challenge on screen waits.
        if (!(error instanceof TemporaryError && this.app.root.isConnected)) throw error;
        toast(t("link.lost"));
        await new Promise((done) => setTimeout(done, RETRY_MS));
      }
    }
  }

  /** Get the first run from the engine, and draw it. @param {Solution} [solution] */
  async load(solution) {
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

  /** Hide the result, because the learner is playing again. */
  resume() {
    this.shown = null;
    this.compared = [];
  }

  async undo() {
    if (!this.board.canUndo) return;
    await this.board.undo();
    this.resume();
  }

  async retry() {
    await this.board.start();
    this.resume();
  }

  toggleHint() {
    this.showsHint = !this.showsHint;
    this.frame.part("story").scrollTop = 0;
  }

  /** Record the learner's attempt, and show its result. @param {Solution} solution @param {AttemptResult} result */
  finish(solution, result) {
    /** @type {Attempt} */
    const attempt = { whose: "yours", solution, result };
    this.attempts.push(attempt);
    if (result.won) {
      void assignment?.handIn({ type: "solution", solution });
      if (this.challenge.slug) saveScore(this.challenge.slug, result.score);
    }
    this.showResult(attempt);
  }

  /** @param {Attempt} attempt */
  showResult(attempt) {
    this.shown = attempt;
    this.showsHint = false;
    if (!this.compared.includes(attempt)) this.compared = attempt.result.won ? [attempt] : [];
    this.draw();
    this.frame.part("story").scrollTop = 0;
    this.app.element("challenge-result").focus({ preventScroll: true });
  }

  /** Play an attempt from its start. @param {Attempt} attempt */
  async replay(attempt) {
    await this.board.replay(attempt.solution, attempt.result);
    this.showResult(attempt);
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

  /** Move the focus to Undo, before the control that has made a move disappears. */
  focusUndo() {
    this.app.element("challenge-undo").focus({ preventScroll: true });
  }

  draw() {
    const { app, board, frame } = this;
    show(this.text(), frame.part("text"));
    show(board.controls(), frame.part("controls"));
    show(this.commands(), frame.part("commands"));
    this.drawActions();
    // The stage's controls depend on the board.
    app.redraw();
  }

  drawActions() {
    const { board, shown } = this;
    const hasMissed = shown?.result.won === false;
    const undo = this.app.element("challenge-undo");
    undo.setAttribute("aria-disabled", String(!board.canUndo));
    undo.classList.toggle("primary", hasMissed && board.canUndo);

    const hint = this.app.element("challenge-hint");
    hint.hidden = !textOf(this.challenge, "hint");
    hint.setAttribute("aria-pressed", String(this.showsHint));

    const link = linkToCourse("onward");
    const hasSolved = shown?.result.won && this.attempts.some(({ result }) => result.won);
    const onward = this.app.element("challenge-onward");
    onward.hidden = !(link && hasSolved && !isAssigned());
    if (link) Object.assign(onward, { href: link.href, title: link.text });

    const forward = this.app.element("challenge-forward");
    const again = t(this.attempts.length ? "challenges.again" : "challenges.yourself");
    forward.hidden = !onward.hidden;
    forward.classList.toggle("primary", !undo.classList.contains("primary"));
    setText(forward, shown ? again : board.submitLabel);
  }

  text() {
    const { challenge, board, shown } = this;
    const hint = this.showsHint ? html`<p class="hint">${textOf(challenge, "hint")}</p>` : nothing;
    return html`<h2><span ${announced}>${board.scoreLabel}</span></h2>
      <div class="frame-story">
        <div ${announced}>${hint}</div>
        ${shown ? [this.outcome(shown), this.comparison()] : html`<p>${board.story()}</p>${this.setup()}`}
      </div>
      <div class="card small accent goal ${shown?.result.won ? "met" : ""}" tabindex="0">${board.goal()}</div>`;
  }

  /** A small window only has room for this in the menu. */
  setup() {
    return html`<div class="challenge-setup">${this.board.setup()}</div>`;
  }

  /** @param {string} code its label @param {() => unknown} action @param {string} [variant] */
  button(code, action, variant = "") {
    return html`<button class="button ${variant}" type="button" @click=${() => this.act(action)}>${t(code)}</button>`;
  }

  /** @param {Attempt} attempt */
  outcomeTitle({ whose, result }) {
    const { challenge } = this;
    if (!result.won) return t(`challenges.result.lost.${challenge.kind}`);
    if (whose !== "yours") return t(`challenges.whose.${whose}`);
    const best = bestScoreOf(challenge);
    const scores = { score: scoreText(challenge, result.score), best: scoreText(challenge, best) };
    return t(result.score > best ? "challenges.result.solved" : "challenges.result.best", scores);
  }

  /** @param {Attempt} attempt */
  outcome(attempt) {
    const { won, feedback } = attempt.result;
    return html`<p class="feedback challenge-result" tabindex="-1" data-won=${won}>
      <strong><span aria-hidden="true">${won ? "✓ " : ""}</span>${this.outcomeTitle(attempt)}</strong>
      ${(won && textOf(this.challenge, "takeaway")) || sentenceText(feedback)}
    </p>`;
  }

  comparison() {
    const [first] = this.compared;
    if (!first) return nothing;
    const side = (/** @type {Attempt} */ attempt) => html`<div>
      <h3>${t(`challenges.whose.${attempt.whose}`)} <span class="soft">${scoreText(this.challenge, attempt.result.score)}</span></h3>
      <ul>${this.board.moves(attempt.solution, attempt.result).map((move) => html`<li>${move}</li>`)}</ul>
      ${this.compared.length > 1 ? this.button("challenges.replay", () => this.replay(attempt)) : nothing}
    </div>`;
    const offersBest = this.mayShowBest && this.compared.at(-1)?.whose !== "best";
    return html`<div class="challenge-solutions">${this.compared.map(side)}</div>
      ${offersBest ? this.button("challenges.compare", () => this.showBest()) : nothing}
      ${isAssigned() ? nothing : linkField(t("challenges.share"), challengeLink(this.challenge, first.solution))}`;
  }

  /** The content of the frame's menu. */
  commands() {
    const { attempts } = this;
    const movesOf = (/** @type {Attempt} */ { solution, result }) => this.board.moves(solution, result).join(" · ");
    const row = (/** @type {Attempt} */ attempt) => html`<li class="row one-line spread" data-won=${attempt.result.won}>
      <p><strong>${attempt.result.won ? "✓" : "✗"} ${scoreText(this.challenge, attempt.result.score)}</strong>
        <span class="soft">${movesOf(attempt)}</span></p>
      ${this.button("challenges.replay", () => this.replay(attempt), "quiet")}
    </li>`;
    const list = html`<div class="challenge-attempts"><h2>${t("challenges.attempts")}</h2><ol>${attempts.map(row)}</ol></div>`;
    const best = t("challenges.best_score", { score: scoreText(this.challenge, bestScoreOf(this.challenge)) });
    const offersBest = attempts.length > 1 && this.mayShowBest;
    return html`${this.button("lesson.again", () => this.retry())}
      ${offersBest ? this.button("challenges.reveal", () => this.showBest()) : nothing}
      ${backLink("button wraps")} <p class="challenge-setup">${best}</p> ${this.setup()} ${attempts.length ? list : nothing}`;
  }
}
