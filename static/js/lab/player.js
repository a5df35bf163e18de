/**
 * A recording of a learner's protocol on the stage, with its caption and its time.
 *
 * A recording has a moment for each event in the code. A step shows one moment, and ends a little later, when the
 * messages that it has sent are in flight.
 *
 * A live run is a list of moves, which are the learner's commands. A new one replaces those after the moment on screen,
 * and Python runs them all again.
 *
 * @import { Part, View } from "../app.js"
 * @import { Action, Handlers } from "../draw/stage_types.js"
 * @import { Moment, LabRecording, LabReport, LabSentence } from "./answers.js"
 * @import { LineMark } from "./editor.js"
 *
 * @typedef {{ at_us: number, command: Record<string, unknown> }} LiveMove
 */

import { html, nothing } from "lit";
import { createElement } from "../lib/dom.js";
import { announced, show, style } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { PLAIN } from "../mode.js";
import { hiding } from "../model/picture_mode.js";
import { actorsOf } from "../model/scene.js";
import { VALUES } from "../model/values.js";
import { Playback } from "../player/playback.js";
import { TimeControl } from "../rooms/time/time.js";
import { sentence, withCode, withData } from "./answers.js";
import { describerOf, timelineOf } from "./picture.js";

/** In virtual seconds per second. A message takes about a millisecond. */
const SPEED = { live: 1 / 900, failure: 1 / 1500 };
/** A step ends this long after its event, with its messages in flight. As in engine/lab/explain/recording.py. */
const REST_US = 650;
/** The caption describes up to this many moments that happen at the same time. */
const TOGETHER_MAX = 10;

/** @implements {Part} */
export class RunPlayer {
  everyMs = 0;

  /**
   * @param {HTMLElement} card `#player` in templates/lab/lab.html
   * @param {{ onMarks: (marks: LineMark[]) => void, run: (moves: LiveMove[]) => Promise<LabReport | null> }} page
   */
  constructor(card, page) {
    this.page = page;
    /** @type {Handlers} */
    const handlers = {
      onStroke: (groups) => this.act({ type: "partition", groups }),
      actionsOf: (client) => this.actionsOf(client),
      switchOf: (node) =>
        this.isLive ? () => this.act({ type: this.isDown(node) ? "restart" : "crash", node }) : null,
    };
    /** Completes the picture with what the recording knows. @type {import("../mode.js").Mode["describe"]} */
    this.describe = null;
    // Only the learner's code knows how many answers it needs.
    const modeOf = () => ({ ...hiding(PLAIN, { threshold: true }), describe: this.describe });
    this.playback = new Playback(card, { handlers, modeOf });
    this.app = this.playback.app;
    this.caption = this.app.element("player-caption");
    this.box = this.app.element("stage");
    this.buttons = this.app.element("player-buttons");
    this.notes = this.box.appendChild(createElement("div", "player-notes"));
    this.app.add(this);
    const moveTimes = () => this.moves.map(({ at_us }) => at_us);
    this.app.add(new TimeControl(this.app, undefined, moveTimes, () => this.positionText(this.step)));
    this.selection = this.app.selection;
    this.selection.onChange(() => this.playback.stop());
    /** @type {LabRecording | null} */
    this.recording = null;
    this.isLive = false;
    /** The moves that have led to the recording. @type {LiveMove[]} */
    this.moves = [];
    /** The moves that Python hasn't answered yet. @type {LiveMove[]} */
    this.pendingMoves = [];
    /** Where each moment's step ends. @type {number[]} */
    this.stepEnds = [];
    /** The index of the moment that was drawn last. */
    this.drawnStep = -1;
    /** The element of the player that had the focus in the last frame. @type {Element | null} */
    this.focused = null;
    /** The marks that the page has, as JSON. */
    this.marksJson = "";
  }

  /** Show a recording from its end. @param {LabRecording} recording @param {boolean} isLive whether it takes moves */
  show(recording, isLive) {
    this.isLive = isLive;
    this.moves = [];
    this.pendingMoves = [];
    this.marksJson = "";
    this.load(recording, Infinity);
  }

  /** Forget the recording, and stop its animation. */
  clear() {
    this.recording = null;
    this.playback.stop();
  }

  /**
   * Take over a recording, work out where its steps end, and pause at a time.
   * @param {LabRecording} recording @param {number} paused_us
   */
  load(recording, paused_us) {
    const { moments, problem, kind } = recording;
    this.recording = recording;
    const timeline = timelineOf(recording);
    // After a problem, a live run has stopped, and its messages with it.
    const end_us = kind === "live" && problem ? 0 : timeline.until_us;
    this.stepEnds = moments.map(({ at_us }, i) => {
      const next = moments[i + 1];
      if (!next) return Math.max(at_us, end_us);
      if (i === 0) return 0;
      // A move takes a microsecond, and has to come before the next moment.
      const latest_us = next.at_us - 2;
      return Math.max(at_us, Math.min(at_us + REST_US, latest_us));
    });
    this.box.classList.toggle("is-live", kind === "live");
    this.playback.speed = kind === "live" ? SPEED.live : SPEED.failure;
    this.describe = (picture) => {
      const moment = moments[this.step];
      return moment ? describerOf(recording, timeline, moment)(picture) : picture;
    };
    this.playback.show({ timeline }, { from_us: 0, to_us: this.end_us }, paused_us);
  }

  // Time

  get at_us() {
    return this.app.playhead.now();
  }

  get end_us() {
    return this.stepEnds.at(-1) ?? 0;
  }

  /** The index of the latest moment. */
  get step() {
    const now_us = this.at_us;
    return this.recording?.moments.findLastIndex(({ at_us }) => at_us <= now_us) ?? -1;
  }

  /** @param {number} step */
  positionText(step) {
    return t("exercise.theater.step", { step, last: this.stepEnds.length - 1 });
  }

  /** Jump to a time, and pause there. @param {number} at_us */
  seek(at_us) {
    this.app.playhead.seek(at_us);
    this.app.redraw();
  }

  /** Go to the end of the previous step. Moments with the same time are one step. */
  back() {
    const now_us = this.recording?.moments[this.step]?.at_us ?? 0;
    this.seek(this.stepEnds.findLast((at_us) => at_us < now_us) ?? 0);
  }

  /** Skip the rest of what's playing, and play the next step. */
  forward() {
    const { isMoving, past } = this.app.playhead;
    const from_us = isMoving ? (past?.until_us ?? this.end_us) : this.at_us;
    this.playback.play({ from_us, until_us: this.stepEnds.find((at_us) => at_us > from_us) });
    this.app.redraw();
  }

  // Moves

  /** Make a move at the time on screen, let Python run all moves, and play on from here. @param {LiveMove["command"]} command */
  async act(command) {
    // A second click may come before Python has answered the first. A double click is only one move.
    const isRepeated = this.pendingMoves.some((move) => JSON.stringify(move.command) === JSON.stringify(command));
    if (!this.isLive || isRepeated) return;

    const recordingBefore = this.recording;
    const at_us = Math.floor(this.at_us) + 1;
    this.playback.stop();
    const newMoves = [...this.pendingMoves, { at_us, command }];
    const earlierMoves = this.moves.filter((move) => newMoves.every((newMove) => move.at_us < newMove.at_us));
    const moves = [...earlierMoves, ...newMoves];
    this.pendingMoves = newMoves;

    const report = await this.page.run(moves);
    const isSuperseded = this.pendingMoves !== newMoves;
    if (isSuperseded) return;
    this.pendingMoves = [];
    if (!report?.recording || this.recording !== recordingBefore) return;

    this.moves = moves;
    // A held message stays selected, so that its button can release it.
    const selected = command.type === "hold" ? this.selection.thing : null;
    this.load(report.recording, at_us);
    this.selection.change(selected);
    this.playback.play();
  }

  /** @param {string} node */
  isDown(node) {
    return this.app.timeline.at("node", node, this.at_us)?.status === "down";
  }

  /** Return the buttons on a client's card. Each write gets the next value. @param {string} client @returns {Action[]} */
  actionsOf(client) {
    const { recording, step } = this;
    if (!this.isLive || !recording) return [];
    const writeCount = this.moves.filter(({ at_us, command }) => at_us <= this.at_us && command.value).length;
    const value = VALUES[writeCount % VALUES.length];
    const isOver = recording.problem !== null && step === recording.moments.length - 1;
    const isDisabled = isOver || recording.moments[step]?.actors.find(({ id }) => id === client)?.is_pending;
    return recording.operations.map((name) => {
      const command = name === "read" ? { type: "read" } : { type: "write", value };
      const run = () => this.act({ ...command, client, key: "x" });
      return { name, label: t(`exercise.theater.do.${name}`), value: command.value, isDisabled, run };
    });
  }

  // Drawing

  /** @param {View} view */
  draw({ scene }) {
    const { recording, step } = this;
    const moment = recording?.moments[step];
    this.drawnStep = step;
    if (!recording || !moment) return;
    const simultaneous = recording.moments.filter((other) => other.at_us === moment.at_us).slice(-TOGETHER_MAX);
    show(this.captionOf(recording, simultaneous), this.caption);
    show(this.buttonsOf(recording, scene.links.length > 0), this.buttons);
    show([this.printedOf(recording), this.detailsOf(recording, moment, actorsOf(scene))], this.notes);
    this.mark(this.marksOf(recording, moment));
  }

  move() {
    // A step of the code may change nothing in the timeline.
    if (this.step !== this.drawnStep) this.app.redraw();
    // Messages and some buttons disappear, and the keyboard shouldn't have to start over.
    if (this.focused?.isConnected === false && document.activeElement === document.body)
      this.app.element("play").focus({ preventScroll: true });
    this.focused = this.app.root.querySelector(":focus");
  }

  /**
   * Say what happens now, or what the run is if nothing has yet. A live run only shows its problem at the end.
   * @param {LabRecording} recording @param {Moment[]} currentMoments
   */
  captionOf({ kind, problem, moments }, currentMoments) {
    const sentences = currentMoments.flatMap((moment) => moment.sentences);
    const headline = sentences.find(({ code }) => code === "exercise.step.returns") ?? sentences[0];
    const details = sentences.filter((other) => other !== headline).map((detail) => html`${withData(detail)} `);
    const isAtEnd = currentMoments.at(-1) === moments.at(-1);
    const showsProblem = problem && (kind !== "live" || isAtEnd);
    const isFromLink = kind === "live" && !this.isLive;
    const intro = `exercise.theater.start.${isFromLink ? "shared" : kind}`;
    return html`${showsProblem ? html`<p class="card small fail player-problem">${withCode(withLine(problem))}</p>` : nothing}
      <p class="player-step" ${announced} tabindex="0"><b>${headline ? withData(headline) : t(intro)}</b>
        ${headline ? details : t(`${intro}_more`)}</p>`;
  }

  /** Return the buttons for single steps, and the moves for the whole cluster. @param {LabRecording} recording @param {boolean} isCut */
  buttonsOf({ has_timer, moments }, isCut) {
    const { at_us, step, isLive } = this;
    const back = button("back", () => this.back(), step === 0, "‹");
    const forward = button("forward", () => this.forward(), at_us >= this.end_us, "›");
    const last = moments.length - 1;
    return html`<span class="player-where" data-widest=${this.positionText(last)}>${this.positionText(step)}</span>
      ${back}${forward}
      ${isLive && has_timer ? button("timers", () => this.act({ type: "gossip" })) : nothing}
      ${isLive && isCut ? button("heal", () => this.act({ type: "partition", groups: [] })) : nothing}`;
  }

  /** Show above each node and card what its code printed when it last ran. @param {LabRecording} recording */
  printedOf({ moments }) {
    const { drawing, times: scale } = this.playback.stages.first;
    const places = [...(drawing?.layout.places.values() ?? [])];
    const past = moments.slice(0, this.step + 1);
    return places.map(({ id, x, y, width, isClient }) => {
      const lastTurn = past.findLast(({ actor }) => actor === id) ?? past[0];
      const lines = lastTurn?.actors.find((view) => view.id === id)?.printed ?? [];
      if (!lines.length) return nothing;
      // A client's sockets stick out above its card.
      const top = y - (isClient ? 18 : 4);
      return html`<pre class="card small solid player-printed" data-actor=${id} tabindex="0" ${style("left", `${x * scale}px`)}
        ${style("top", `${top * scale}px`)} ${style("max-width", `${width * scale}px`)}>${lines.join("\n")}</pre>`;
    });
  }

  /**
   * Describe the selected node, client, or message in flight, and offer its moves.
   * @param {LabRecording} recording @param {Moment} moment @param {string[]} actors all nodes and clients
   */
  detailsOf({ messages, nodes }, moment, actors) {
    const id = this.selection.thing?.id ?? "";
    const actor = moment.actors.find((view) => view.id === id);
    if (actor) {
      const code = nodes.includes(id) ? "exercise.theater.node" : "exercise.theater.client";
      const groups = [[id], actors.filter((other) => other !== id)];
      const cutOff = button("cut_off", () => this.act({ type: "partition", groups }));
      return this.panel({ code, facts: { actor: id, name: id, disk: actor.disk } }, cutOff);
    }

    const contents = messages.find((message) => message.id === id);
    const state = this.app.timeline.at("message", id, this.at_us);
    const isInFlight = state?.fate === "in_flight" || state?.fate === "held";
    if (!contents || !isInFlight) return nothing;
    const types = [state.fate === "held" ? "release" : "hold", "drop", "duplicate"];
    const buttons = types.map((type) => button(type, () => this.act({ type, message: id })));
    const facts = { source: state.source, target: state.target, payload: contents.text, line: contents.line };
    return this.panel({ code: "exercise.theater.message", facts }, buttons);
  }

  /** @param {LabSentence} description @param {unknown} buttons only a live run shows them */
  panel(description, buttons) {
    const moves = this.isLive ? buttons : nothing;
    return html`<div class="card small floating row tight player-details"><p ${announced}>${withData(description)}</p>${moves}</div>`;
  }

  /**
   * Return the lines to mark in the editor: where the selected message was sent, the problem, the line that runs now,
   * and where each actor waits.
   * @param {LabRecording} recording @param {Moment} moment @returns {LineMark[]} the most important one first
   */
  marksOf({ problem, moments, messages }, moment) {
    /** @type {LineMark[]} */
    const marks = [];
    const add = (/** @type {LineMark} */ mark) => {
      const isMarked = marks.some(({ line, actor }) => line === mark.line && actor === mark.actor);
      // Line 0 means that there's none.
      if (mark.line > 0 && !isMarked) marks.push(mark);
    };

    const message = messages.find(({ id }) => this.selection.is("message", id));
    if (message) {
      const sender = this.app.timeline.at("message", message.id, this.at_us)?.source ?? "";
      add({ line: message.line, actor: sender, kind: "now", note: t("exercise.theater.sent_here") });
    }

    const result = moment.sentences.find(({ code }) => code === "exercise.step.returns");
    const note = result ? t("exercise.theater.returns", result.facts) : "";
    if (problem && moment === moments.at(-1)) {
      const culprit = String(problem.facts.client ?? moment.actor);
      add({ line: problem.line, actor: culprit, kind: "bad", note });
    }
    add({ line: moment.line, actor: moment.actor, kind: "now", note });
    for (const { id, waits_at } of moment.actors) add({ line: waits_at, actor: id, kind: "waits", note: "" });
    return marks;
  }

  /** Pass marks on to the page, if they've changed. @param {LineMark[]} marks */
  mark(marks) {
    const json = JSON.stringify(marks);
    if (json !== this.marksJson) this.page.onMarks(marks);
    this.marksJson = json;
  }
}

/** @param {string} name @param {() => unknown} run @param {boolean} [isDisabled] @param {string} [sign] in place of its name */
function button(name, run, isDisabled = false, sign = "") {
  const label = t(`exercise.theater.do.${name}`);
  return html`<button class="button ${sign ? "square" : ""}" type="button" data-do=${name} aria-label=${label} aria-disabled=${isDisabled}
    @click=${() => isDisabled || run()}>${sign || label}</button>`;
}

/**
 * Say where a mistake in the code is, because the step below it may name another line: the sender's.
 * @param {LabSentence & { line: number }} problem
 */
function withLine(problem) {
  const { code, line } = problem;
  const text = sentence(problem);
  return line && code.startsWith("exercise.mistake.") ? t("exercise.line", { line, code: text }) : text;
}
