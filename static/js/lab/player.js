/**
 * A recording of a learner's protocol on the stage, with its caption and its time.
 *
 * A live run is a list of moves. A new one replaces those after the moment on screen, and Python runs them all again.
 *
 * @import { Action } from "../draw/stage_types.js"
 * @import { Shown } from "../model/picture_types.js"
 * @import { Moment, Recording, Report, Sentence } from "./answers.js"
 * @import { LineMark } from "./editor.js"
 *
 * @typedef {{ at_us: number, command: Record<string, unknown> }} Move
 */
import { html, nothing } from "lit";
import { Stage } from "../draw/stage.js";
import { createElement } from "../lib/dom.js";
import { show, style } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { actorsOf, sceneAt } from "../model/scene.js";
import { Selection } from "../model/selection.js";
import { Timeline } from "../model/timeline.js";
import { VALUES } from "../model/values.js";
import { sentence, withCode, withData } from "./answers.js";
import { describerOf, timelineOf } from "./picture.js";

/** How long a millisecond of the run takes on screen. That's about the time of one message. */
const HOP_MS = { live: 900, failure: 1500 };
/** A step ends this long after its event, with its messages in flight. As in engine/lab/explain/recording.py. */
const REST_US = 650;
/** The caption describes up to this many moments that happen at the same time. */
const TOGETHER_MAX = 10;

export class RunPlayer {
  /**
   * @param {HTMLElement} card
   * @param {{ onMarks: (marks: LineMark[]) => void, run: (moves: Move[]) => Promise<Report | null> }} page
   */
  constructor(card, page) {
    this.page = page;
    this.caption = createElement("div", "player-caption");
    this.box = createElement("div", "stage");
    this.notes = createElement("div", "player-notes");
    this.bar = createElement("div", "player-bar");
    card.append(this.caption, this.box, this.bar);
    this.selection = new Selection();
    this.stage = new Stage(this.box, {
      onSelect: (kind, id) => this.selection.select(kind, id),
      onNothing: () => this.selection.clear(),
      onStroke: (groups) => this.act({ type: "partition", groups }),
      onResize: () => this.draw(),
      actionsOf: (client) => this.actionsOf(client),
      switchOf: (node) =>
        this.isLive ? () => this.act({ type: this.isDown(node) ? "restart" : "crash", node }) : null,
    });
    this.box.append(this.notes);
    this.selection.onChange(() => this.playUntil(this.at_us));
    /** @type {Recording | null} */
    this.recording = null;
    this.timeline = new Timeline();
    this.isLive = false;
    /** The moves that have led to the recording. @type {Move[]} */
    this.moves = [];
    /** The moves that Python hasn't answered yet. @type {Move[]} */
    this.asked = [];
    /** Where each moment's step ends. @type {number[]} */
    this.rests = [];
    this.at_us = 0;
    /** Time moves until here. */
    this.stop_us = 0;
    /** Counts the animations. Only the latest one keeps running. */
    this.animation = 0;
    /** @type {Shown | null} */
    this.shown = null;
    /** The marks that the page has, as JSON. */
    this.marks = "";
  }

  /** Show a recording from its end. @param {Recording} recording @param {boolean} isLive whether it takes moves */
  show(recording, isLive) {
    [this.isLive, this.moves, this.asked, this.marks] = [isLive, [], [], ""];
    this.selection.thing = null;
    this.load(recording);
    this.seek(this.end_us);
  }

  clear() {
    this.recording = null;
    this.animation++;
  }

  /** @param {Recording} recording */
  load(recording) {
    const { moments, problem, kind } = recording;
    this.recording = recording;
    this.timeline = timelineOf(recording);
    // After a problem, a live run has stopped, and its messages with it.
    const end_us = kind === "live" && problem ? 0 : this.timeline.until_us;
    this.rests = moments.map(({ at_us }, i) => {
      const next = moments[i + 1];
      if (!next) return Math.max(at_us, end_us);
      // A move takes a microsecond, and has to come before the next moment.
      return i ? Math.max(at_us, Math.min(at_us + REST_US, next.at_us - 2)) : 0;
    });
    this.box.classList.toggle("is-live", kind === "live");
  }

  // Time

  get end_us() {
    return this.rests.at(-1) ?? 0;
  }

  /** The index of the latest moment. */
  get step() {
    return this.recording?.moments.findLastIndex(({ at_us }) => at_us <= this.at_us) ?? -1;
  }

  /** @param {number} at_us */
  seek(at_us) {
    this.at_us = at_us;
    this.playUntil(at_us);
  }

  /** Go to the end of the previous step. Moments with the same time are one step. */
  back() {
    const now_us = this.recording?.moments[this.step]?.at_us ?? 0;
    this.seek(this.rests.findLast((at_us) => at_us < now_us) ?? 0);
  }

  forward() {
    const next_us = this.rests.find((at_us) => at_us > this.stop_us) ?? this.end_us;
    if (this.stage.reducedMotion.matches) return this.seek(next_us);
    this.at_us = this.stop_us;
    this.playUntil(next_us);
  }

  toggle() {
    const isMoving = this.at_us < this.stop_us;
    if (this.at_us === this.end_us) this.at_us = 0;
    this.playUntil(isMoving ? this.at_us : this.end_us);
  }

  /** @param {number} stop_us */
  playUntil(stop_us) {
    this.stop_us = stop_us;
    const animation = ++this.animation;
    this.draw();
    const isFailure = this.recording?.kind !== "live";
    /** @param {number} [before_ms] the time of the last frame */
    const request = (before_ms) => {
      if (this.at_us >= stop_us) return;
      requestAnimationFrame((now_ms) => {
        if (animation !== this.animation) return;
        const { timeline, at_us, step } = this;
        const isIdle = !isFailure && timeline.inFlight(at_us).every(([, { fate }]) => fate === "held");
        const elapsed_us = (1000 * (now_ms - (before_ms ?? now_ms))) / HOP_MS[isFailure ? "failure" : "live"];
        this.at_us = Math.min(stop_us, at_us + elapsed_us * (isIdle ? 5 : 1));
        const isSame = step === this.step && timeline.changesBy(at_us) === timeline.changesBy(this.at_us);
        if (isSame && this.shown && this.at_us < stop_us)
          this.stage.move({ ...this.shown, at_us: this.at_us }, REST_US);
        else this.draw();
        request(now_ms);
      });
    };
    request();
  }

  // Moves

  /** @param {Move["command"]} command */
  async act(command) {
    // A second click may come before Python has answered the first. A double click is only one move.
    if (!this.isLive || this.asked.some((move) => JSON.stringify(move.command) === JSON.stringify(command))) return;
    const [before, at_us] = [this.recording, Math.floor(this.at_us) + 1];
    this.playUntil(this.at_us);
    const asked = [...this.asked, { at_us, command }];
    const moves = [...this.moves.filter((move) => asked.every((later) => move.at_us < later.at_us)), ...asked];
    this.asked = asked;
    const report = await this.page.run(moves);
    if (this.asked !== asked) return;
    this.asked = [];
    if (!report?.recording || this.recording !== before) return;
    this.moves = moves;
    // A held message stays selected, so that its button can release it.
    if (command.type !== "hold") this.selection.thing = null;
    this.load(report.recording);
    this.at_us = Math.min(at_us, this.end_us);
    this.playUntil(this.end_us);
  }

  /** @param {string} node */
  isDown(node) {
    return this.timeline.at("node", node, this.at_us)?.status === "down";
  }

  /** @param {string} client @returns {Action[]} */
  actionsOf(client) {
    const { recording, step } = this;
    if (!this.isLive || !recording) return [];
    const writes = this.moves.filter(({ at_us, command }) => at_us <= this.at_us && command.value).length;
    const value = VALUES[writes % VALUES.length];
    const isOver = recording.problem !== null && step === recording.moments.length - 1;
    const isDisabled = isOver || recording.moments[step]?.actors.find(({ id }) => id === client)?.is_pending;
    return recording.operations.map((name) => {
      const own = name === "read" ? { type: "read" } : { type: "write", value };
      const run = () => this.act({ ...own, client, key: "x" });
      return { name, label: t(`exercise.theater.do.${name}`), value: own.value, isDisabled, run };
    });
  }

  // Drawing

  draw() {
    const { recording, timeline, at_us, selection, step } = this;
    const moment = recording?.moments[step];
    const scene = sceneAt(timeline, at_us, "x");
    if (!recording || !moment || !scene) return;
    const describe = describerOf(recording, timeline, moment);
    this.shown = { scene, timeline, at_us, isMoving: at_us < this.stop_us, selection, hidesThreshold: true, describe };
    const together = recording.moments.filter((one) => one.at_us === moment.at_us).slice(-TOGETHER_MAX);
    const focused = this.box.parentElement?.querySelector(":focus");
    show(this.captionOf(recording, together), this.caption);
    show(this.barOf(recording, scene.links.length > 0), this.bar);
    this.stage.draw(this.shown);
    this.stage.move(this.shown, REST_US);
    show([this.printedOf(recording), this.detailsOf(recording, moment, actorsOf(scene))], this.notes);
    this.mark(this.marksOf(recording, moment));
    // Messages and some buttons disappear, and the keyboard shouldn't have to start over.
    if (focused && document.activeElement === document.body)
      this.bar.querySelector("button")?.focus({ preventScroll: true });
  }

  /** @param {Recording} recording @param {Moment[]} moments those that happen now */
  captionOf({ kind, problem, moments: all }, moments) {
    const sentences = moments.flatMap((one) => one.sentences);
    const headline = sentences.find(({ code }) => code === "exercise.step.returns") ?? sentences[0];
    const showsProblem = problem && (kind !== "live" || moments.at(-1) === all.at(-1));
    const start = `exercise.theater.start.${kind === "live" && !this.isLive ? "shared" : kind}`;
    return html`${showsProblem ? html`<p class="player-problem">${withCode(withLine(problem))}</p>` : nothing}
      <p class="player-step" aria-live="polite" tabindex="0"><b>${headline ? withData(headline) : t(start)}</b>
        ${sentences.map((one) => (one === headline ? nothing : html`${withData(one)} `))}
        ${headline ? nothing : t(`${start}_more`)}</p>`;
  }

  /** @param {Recording} recording @param {boolean} isCut */
  barOf({ has_timer, moments }, isCut) {
    const { at_us, step, rests, isLive } = this;
    const play = at_us < this.stop_us ? "pause" : at_us < this.end_us ? "play" : "replay";
    const last = moments.length - 1;
    const where = t("exercise.theater.step", { step, last });
    return html`${button(play, () => this.toggle(), !last)}
      <input type="range" max=${last} .value=${String(step)} aria-label=${t("exercise.theater.steps")} aria-valuetext=${where}
        @input=${(/** @type {{ target: HTMLInputElement }} */ { target }) => this.seek(rests[Number(target.value)] ?? 0)}>
      <span class="player-where">${where}</span>
      ${button("back", () => this.back(), !step, "‹")}${button("forward", () => this.forward(), at_us >= this.end_us, "›")}
      ${isLive && has_timer ? button("timers", () => this.act({ type: "gossip" })) : nothing}
      ${isLive && isCut ? button("heal", () => this.act({ type: "partition", groups: [] })) : nothing}`;
  }

  /** Show above each node and card what its code printed when it last ran. @param {Recording} recording */
  printedOf({ moments }) {
    const { drawing, times } = this.stage;
    const past = moments.slice(0, this.step + 1);
    return [...(drawing?.layout.places.values() ?? [])].map(({ id, x, y, width, isClient }) => {
      const latest = past.findLast(({ actor }) => actor === id) ?? past[0];
      const printed = latest?.actors.find((view) => view.id === id)?.printed ?? [];
      const box = { left: x, top: y - (isClient ? 18 : 4), "max-width": width };
      const [left, top, most] = Object.entries(box).map(([name, units]) => style(name, `${units * times}px`));
      return printed.length
        ? html`<pre class="player-printed" data-actor=${id} tabindex="0" ${left} ${top} ${most}>${printed.join("\n")}</pre>`
        : nothing;
    });
  }

  /** @param {Recording} recording @param {Moment} moment @param {string[]} actors */
  detailsOf({ messages, nodes }, moment, actors) {
    const { id = "" } = this.selection.thing ?? {};
    const view = moment.actors.find((one) => one.id === id);
    const [state, contents] = [this.timeline.at("message", id, this.at_us), messages.find((one) => one.id === id)];
    const panel = (/** @type {string} */ code, /** @type {any} */ facts, /** @type {unknown} */ buttons) =>
      html`<div class="player-details"><p role="status">${withData({ code, facts })}</p>${this.isLive ? buttons : nothing}</div>`;
    if (view) {
      const groups = [[id], actors.filter((other) => other !== id)];
      const cutOff = button("cut_off", () => this.act({ type: "partition", groups }));
      return panel(
        nodes.includes(id) ? "exercise.theater.node" : "exercise.theater.client",
        { actor: id, name: id, disk: view.disk },
        cutOff,
      );
    }
    if (!contents || (state?.fate !== "held" && state?.fate !== "in_flight")) return nothing;
    const types = [state.fate === "held" ? "release" : "hold", "drop", "duplicate"];
    const buttons = types.map((type) => button(type, () => this.act({ type, message: id })));
    const { source, target } = state;
    return panel("exercise.theater.message", { source, target, payload: contents.text, line: contents.line }, buttons);
  }

  /** @param {Recording} recording @param {Moment} moment @returns {LineMark[]} the most important one first */
  marksOf({ problem, moments, messages }, moment) {
    const selected = messages.find(({ id }) => this.selection.is("message", id));
    const sender = selected && this.timeline.at("message", selected.id, this.at_us)?.source;
    const returned = moment.sentences.find(({ code }) => code === "exercise.step.returns");
    const note = returned ? t("exercise.theater.returns", returned.facts) : "";
    const blamed = String(problem?.facts.client ?? moment.actor);
    /** @type {LineMark[]} */
    const marks = [
      { line: selected?.line ?? 0, actor: sender ?? "", kind: "now", note: t("exercise.theater.sent_here") },
      { line: moment === moments.at(-1) ? (problem?.line ?? 0) : 0, actor: blamed, kind: "bad", note },
      { line: moment.line, actor: moment.actor, kind: "now", note },
      ...moment.actors.map(
        ({ id, waits_at }) => /** @type {const} */ ({ line: waits_at, actor: id, kind: "waits", note: "" }),
      ),
    ];
    return marks.filter(
      (mark, i) => mark.line && marks.findIndex(({ line, actor }) => line === mark.line && actor === mark.actor) === i,
    );
  }

  /** @param {LineMark[]} marks */
  mark(marks) {
    const json = JSON.stringify(marks);
    if (json !== this.marks) this.page.onMarks(marks);
    this.marks = json;
  }
}

/** @param {string} name @param {() => unknown} run @param {boolean} [isDisabled] @param {string} [sign] in place of its name */
function button(name, run, isDisabled = false, sign = "") {
  const label = t(`exercise.theater.do.${name}`);
  return html`<button class="button" type="button" data-do=${name} aria-label=${label} aria-disabled=${isDisabled}
    @click=${() => isDisabled || run()}>${sign || label}</button>`;
}

/**
 * Say where a mistake in the code is, because the step below it may name another line: the sender's.
 * @param {Sentence & { line: number }} problem
 */
function withLine(problem) {
  const { code, line } = problem;
  const text = sentence(problem);
  return line && code.startsWith("exercise.mistake.") ? t("exercise.line", { line, code: text }) : text;
}
