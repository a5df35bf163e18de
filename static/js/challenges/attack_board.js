/**
 * Break it: the run pauses at each choice point, and the learner picks faults on the stage or with buttons. After each
 * pick, the engine plays the whole run again, so the picture shows what the fault really does.
 *
 * @import { Action, Handlers } from "../draw/stage_types.js"
 * @import { AttackResult, ChoicePoint, InjectedFault } from "../wire.js"
 * @import { Board, BoardHost, BreakChallenge } from "./model.js"
 */
import { html, nothing } from "lit";
import { toast } from "../lib/dom.js";
import { protocolOf } from "../lib/protocols.js";
import { announced } from "../lib/templates.js";
import { clientName, t } from "../lib/words.js";
import { messageName } from "../model/message_descriptions.js";
import { reads } from "../model/operations.js";
import { Timeline } from "../model/timeline.js";
import { clusterSummary, stepText } from "./labels.js";
import { bestScoreOf, judge, playToResult, textOf } from "./model.js";

/** How many more faults than the best solution the learner may use. */
const SPARE_FAULTS = 2;

/** @implements {Board} */
export class AttackBoard {
  /** @param {BoardHost} game @param {BreakChallenge} challenge */
  constructor(game, challenge) {
    this.game = game;
    this.challenge = challenge;
    this.budget = bestScoreOf(challenge) + SPARE_FAULTS;
    /** In the order in which they were picked. @type {readonly InjectedFault[]} */
    this.faults = [];
    /** The whole run with these faults. @type {AttackResult | null} */
    this.result = null;
    /** The run so far. The space-time view would give the rest away. */
    this.timeline = new Timeline();
    /** The indices of the choice points at which the learner has paused. The end is one past the last. */
    this.pauses = [0];
    /** The choice point that the last frame offered. @type {ChoicePoint | undefined} */
    this.last_drawn = undefined;
    /** The kind of fault that the learner has chosen, if a point has several. */
    this.chosenKind = "";
    /** @type {Handlers} */
    this.handlers = {
      onSelect: (_, id) => this.togglerOf(this.optionFor(id))?.(),
      switchOf: (node) => {
        const option = this.optionFor(node);
        return option?.kind === "crash" ? this.togglerOf(option) : null;
      },
      toolOf: (node) => this.toolOf(node),
      actionsOf: (client) => this.actionsOf(client),
    };
  }

  get points() {
    return this.result?.points ?? [];
  }

  /** The index of the furthest choice point so far. */
  get reached() {
    return this.pauses.at(-1) ?? 0;
  }

  /** Return the index of the choice point that offers a fault. @param {InjectedFault} fault */
  placeOf(fault) {
    return this.points.findIndex(({ options }) => options.some((option) => isSame(option, fault)));
  }

  /** Return when a choice point is, or else when the run ends. @param {number} place */
  timeOf(place) {
    return this.points[place]?.at_us ?? this.result?.ends_us ?? 0;
  }

  moveTimes() {
    return this.faults.map((fault) => this.timeOf(this.placeOf(fault)));
  }

  // Time

  start() {
    return this.run([], 0);
  }

  /** Have the engine run these faults, and pause at a choice point. @param {readonly InjectedFault[]} faults @param {number} place */
  async run(faults, place) {
    this.result = await judge(this.challenge, faults);
    this.faults = faults;
    this.reach(place, this.timeOf(place));
    this.game.resume();
  }

  /** Let the slider end at a choice point, and show a moment. @param {number} place @param {number} at_us */
  reach(place, at_us) {
    const to_us = this.timeOf(place);
    this.pauses = [...this.pauses.filter((earlier) => earlier < place), place];
    this.timeline = Timeline.of(this.result?.changes ?? [], to_us);
    this.game.playback.show({ timeline: this.timeline }, { to_us }, at_us);
  }

  /** The choice point on offer: the next one from the moment on screen; undefined: they're all in the past. */
  get point() {
    const now_us = this.game.playback.playhead.now();
    return this.points.find(({ at_us }) => at_us >= now_us);
  }

  move() {
    const { point } = this;
    if (point === this.last_drawn) return;
    this.last_drawn = point;
    this.game.draw();
  }

  /** Play to a choice point. After the last one, the attempt is over. @param {number} place */
  playTo(place) {
    const { game, faults, result } = this;
    const { playback } = game;
    this.reach(Math.max(this.reached, place), playback.playhead.now());
    if (!result) return;
    if (place < this.points.length) playback.play({ until_us: this.timeOf(place) });
    else playToResult(playback, result, () => game.shown || game.finish(faults, result));
  }

  playOn() {
    this.playTo(Math.min(this.reached + 1, this.points.length));
  }

  /** Play until the first choice after an operation has begun. @param {number} turn */
  playInto(turn) {
    const place = this.points.findIndex((point) => nextTurnAt(point) > turn);
    this.playTo(place < 0 ? this.points.length : place);
  }

  /** Play to the end. Pressing again skips the animation. */
  submit() {
    const { playhead } = this.game.playback;
    const isPlayingToEnd = this.reached === this.points.length && playhead.isMoving;
    this.playTo(this.points.length);
    if (isPlayingToEnd) playhead.goLive();
  }

  /** @param {readonly InjectedFault[]} faults @param {AttackResult} result */
  async replay(faults, result) {
    this.result = result;
    this.faults = faults.toSorted((a, b) => this.placeOf(a) - this.placeOf(b));
    this.pauses = [0];
    this.reach(this.points.length, 0);
    playToResult(this.game.playback, result);
  }

  // Moves

  get canUndo() {
    return this.faults.length > 0 || this.reached > 0;
  }

  /** Take back the last move: a fault that was picked here, or else playing on from the previous pause. */
  undo() {
    const { faults, pauses, reached } = this;
    const last = faults.at(-1);
    const pickedAt = last ? this.placeOf(last) : 0;
    if (last && pickedAt === reached) return this.run(faults.slice(0, -1), reached);
    return this.run(faults, Math.max(pickedAt, pauses.at(-2) ?? 0));
  }

  /** @param {InjectedFault} option */
  isPicked(option) {
    return this.faults.some((fault) => isSame(fault, option));
  }

  /** Pick a fault, or take it back. That changes what follows, so later faults are dropped. @param {InjectedFault} option */
  async toggle(option) {
    const place = this.placeOf(option);
    // An earlier input has changed the run.
    if (place < 0) return;
    const stays = (/** @type {InjectedFault} */ fault) =>
      this.placeOf(fault) < place || (this.placeOf(fault) === place && !excludes(option, fault));
    const faults = this.faults.filter(stays);
    if (!this.isPicked(option)) faults.push(option);
    if (faults.length > this.budget) toast(t("challenges.spent"));
    else await this.run(faults, place);
  }

  /** @param {InjectedFault | undefined} option */
  togglerOf(option) {
    return option ? () => this.game.act(() => this.toggle(option)) : null;
  }

  /** The faults on offer. A choice of how long to delay a message only confuses, unless the best solution needs it. */
  get options() {
    const options = this.point?.options ?? [];
    const has = (/** @type {readonly InjectedFault[]} */ faults, /** @type {string} */ variant) =>
      faults.some((fault) => this.variant(fault) === variant);
    const { best, needs_delay } = this.challenge;
    const needsDelay = best ? has(best, "delay") : needs_delay;
    return has(options, "delay_end") && !needsDelay
      ? options.filter((fault) => this.variant(fault) !== "delay")
      : options;
  }

  /** @param {InjectedFault} fault */
  variant({ kind, turn }) {
    return kind === "delay" && turn === this.challenge.space.operations.length ? "delay_end" : kind;
  }

  /** Return what a fault does, without its target. @param {InjectedFault} fault */
  kindOf(fault) {
    return t(`challenges.option.${this.variant(fault)}`, { step: fault.turn + 1 });
  }

  get kinds() {
    return [...new Set(this.options.map((option) => this.kindOf(option)))];
  }

  /** The kind of fault that a click on a target picks. */
  get kind() {
    const { kinds, chosenKind } = this;
    return kinds.includes(chosenKind) ? chosenKind : kinds[0];
  }

  /** The faults of that kind. */
  get choices() {
    const { kind } = this;
    return this.options.filter((option) => this.kindOf(option) === kind);
  }

  /** @param {string} target a node, a client, or a message */
  optionFor(target) {
    return this.choices.find((option) => option.target === target);
  }

  /** @param {string} node */
  toolOf(node) {
    const option = this.optionFor(node);
    if (!option || option.kind === "crash" || this.isPicked(option)) return null;
    const run = () => {
      this.game.focusUndo();
      this.togglerOf(option)?.();
    };
    return { label: t(`challenges.tool.${option.kind}`), description: this.moveText(option, this.result), run };
  }

  /**
   * Return the button for a client's next operation. After its last one, a note keeps the button's place and focus.
   * @param {string} client @returns {Action[]}
   */
  actionsOf(client) {
    const { operations } = this.challenge.space;
    const nextTurn = this.point ? nextTurnAt(this.point) : operations.length;
    const turns = [...operations.keys()].filter((turn) => operations[turn].client === client);
    if (!turns.length) return [];
    const turn = turns.find((candidate) => candidate >= nextTurn);
    if (turn === undefined) return [{ name: "none", label: t("challenges.no_steps"), isDisabled: true, run() {} }];
    const operation = operations[turn];
    return [
      {
        name: operation.type,
        label: t(`hands.${operation.type}`),
        value: "value" in operation ? operation.value : undefined,
        isDisabled: turn !== nextTurn || this.game.playback.playhead.isMoving,
        run: () => this.game.act(() => this.playInto(turn)),
      },
    ];
  }

  // Texts

  get scoreLabel() {
    return t("challenges.used", { used: this.faults.length, budget: this.budget });
  }

  get submitLabel() {
    return t("challenges.finish");
  }

  goal() {
    return textOf(this.challenge, "goal");
  }

  story() {
    return html`${textOf(this.challenge, "story")} ${this.replyOrder()} <span ${announced}>${this.prompt()}</span>`;
  }

  setup() {
    const { challenge, point, result } = this;
    const cluster = this.timeline.at("cluster", "cluster", 0);
    const step = (/** @type {BreakChallenge["space"]["operations"][number]} */ operation, /** @type {number} */ turn) =>
      html`<li aria-current=${turn === point?.turn ? "step" : nothing}>${stepText(operation)}</li>`;
    const moves = this.moves(this.faults, result).map((move) => html`<li>${move}</li>`);
    return html`<ol class="challenge-steps">${challenge.space.operations.map(step)}</ol>
      ${clusterSummary(cluster ?? {})}
      ${moves.length ? html`<ul class="challenge-moves" aria-label=${t("challenges.whose.yours")}>${moves}</ul>` : nothing}`;
  }

  /** All messages take equally long, so replies come in the order of the requests. Learners shouldn't have to guess it. */
  replyOrder() {
    const cluster = this.timeline.at("cluster", "cluster", 0);
    const firstRead = this.result?.changes.find(
      ({ fields }) => fields?.kind === "operation" && reads(fields.type) && fields.asked.length > 1,
    )?.fields;
    const asksAll =
      firstRead?.kind === "operation" && !protocolOf(cluster).has_coordinator && cluster?.read_from === "all";
    return asksAll ? t("challenges.order", { nodes: firstRead.asked.join(t("language.comma")) }) : "";
  }

  /** Say what the stage's controls don't. */
  prompt() {
    const [choice] = this.choices;
    if (!choice) return "";
    if (this.point?.turn === this.challenge.space.operations.length) return t("challenges.ask.after");
    if (isOfMessage(choice)) return t("challenges.ask.message");
    return choice.kind === "crash" ? t("challenges.ask.crash") : "";
  }

  /** A choice of the kind of fault, if there are several, and a button for each target that isn't a node. */
  controls() {
    const { kinds, kind, result } = this;
    const choose = (/** @type {{ target: HTMLSelectElement }} */ { target }) => {
      this.chosenKind = target.value;
      this.game.draw();
    };
    const kindField = html`<select aria-label=${t("challenges.kind")} @change=${choose}>
      ${kinds.map((label) => html`<option value=${label} .selected=${label === kind}>${label}</option>`)}
    </select>`;

    const nameOf = (/** @type {InjectedFault} */ option) => factsOf(option, result).target;
    const button = (/** @type {InjectedFault} */ option) => html`<button class="button" type="button"
      data-fault=${option.target} aria-pressed=${this.isPicked(option)} title=${this.moveText(option, result)}
      @click=${this.togglerOf(option)}><span><small>${t(`challenges.tool.${option.kind}`)}</small> ${nameOf(option)}</span></button>`;
    const buttons = this.choices
      .filter(({ target }) => !this.timeline.at("node", target, Infinity))
      // In the order of the nodes on the stage.
      .sort((a, b) => nameOf(a).localeCompare(nameOf(b), "en", { numeric: true }))
      .map(button);
    const group = html`<div class="row tight fill challenge-options" role="group" aria-label=${kind}>${buttons}</div>`;
    return html`${kinds.length > 1 ? kindField : nothing}${buttons.length ? group : nothing}`;
  }

  /** @param {readonly InjectedFault[]} faults @param {AttackResult | null} result */
  moves(faults, result) {
    return faults.map((fault) => this.moveText(fault, result));
  }

  /** @param {InjectedFault} fault @param {AttackResult | null} result */
  moveText(fault, result) {
    return t(`challenges.move.${this.variant(fault)}`, factsOf(fault, result));
  }
}

/** Return the first operation that hasn't begun at a choice point. @param {ChoicePoint} point */
function nextTurnAt({ turn, options }) {
  return options.some(isOfMessage) ? turn + 1 : turn;
}

/** @param {InjectedFault} a @param {InjectedFault} b */
function isSame(a, b) {
  return a.kind === b.kind && a.target === b.target && a.turn === b.turn;
}

/** @param {InjectedFault} fault */
function isOfMessage({ kind }) {
  return kind === "loss" || kind === "delay";
}

/**
 * Of one choice point: a message has only one fate, and a request goes to only one node.
 * @param {InjectedFault} a
 * @param {InjectedFault} b
 */
function excludes(a, b) {
  if (isOfMessage(a)) return a.target === b.target;
  if (a.kind !== b.kind) return false;
  return a.kind === "reroute" || a.target === b.target;
}

/** Return the facts for a sentence about a fault. @param {InjectedFault} fault @param {AttackResult | null} result */
function factsOf({ target, turn }, result) {
  const state = result?.changes.find(({ id }) => id === target)?.fields;
  const step = turn + 1;
  if (state?.kind !== "message") return { target: clientName(target), type: "", step };
  const route = t("challenges.message", { source: clientName(state.source), target: clientName(state.target) });
  return { target: route, type: messageName(state.type, state.cause), step };
}
