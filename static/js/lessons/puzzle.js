/**
 * The puzzle at the end of a lesson: reach a goal with a few actions. The run decides whether it's solved.
 *
 * @import { App } from "../app.js"
 * @import { Course } from "./course.js"
 * @import { LessonCommand } from "./moves.js"
 * @typedef {{ command: LessonCommand, actor: string, seq: number, at_us: number }} LoggedAction
 */

import { html, nothing } from "lit";
import { assignment } from "../lib/assignment.js";
import { closePops } from "../lib/dialogs.js";
import { createElement, setText } from "../lib/dom.js";
import { fetchFrom } from "../lib/http.js";
import { show } from "../lib/templates.js";
import { listed, t } from "../lib/words.js";
import { nameOf } from "../rooms/settings/setting_fields.js";
import { Ending } from "./ending.js";
import { isMet } from "./facts.js";
import { isInEffect, labelOf, matches } from "./moves.js";
import { isStageHidden, stageControl } from "./step_controls.js";

/** How many buttons fit next to each other on a phone. */
const ROW_MAX = 2;

const RETRY_MS = 3000;

/** Name an action as its button does. @param {LessonCommand} command */
const shortLabel = (command) =>
  command.client ? `${t(`hands.${command.type}`)} ${command.value ?? ""}`.trim() : labelOf([command]);

/** Return a room's log; null: it can't be loaded. @param {string} room */
const logOf = (room) =>
  fetchFrom(`r/${room}/log.jsonl`)
    .then((answer) => (answer.ok ? answer.text() : null))
    .catch(() => null);

export class Puzzle {
  /** @param {App} app @param {Course} course */
  constructor(app, course) {
    this.app = app;
    this.course = course;
    /** The last room in which the puzzle was solved, and whether the learner did it. */
    this.solution = { room: "", isOwn: false };
    /** The room whose log was last handed in. */
    this.handedIn = "";
    this.board = createElement("div", "puzzle");
    this.board.tabIndex = -1;
    const section = document.querySelector("#prose [data-kind=puzzle]");
    section?.append(this.board);
    this.status = createElement("span", "soft actions-left");
    this.status.setAttribute("role", "status");
    (section?.querySelector(".goal") ?? section)?.append(this.status);
    this.ending = new Ending(course);
  }

  /**
   * Return the actions that were used in a room, from its log; null: it can't be loaded.
   * @param {string} room
   * @returns {Promise<LoggedAction[] | null>}
   */
  async usedIn(room) {
    const allowed = this.course.step.allowed.flat();
    const log = await logOf(room);
    if (log === null) return null;
    const [_header, ...lines] = log.trim().split("\n");
    return lines.flatMap((line) => {
      const { command, actor, seq, at_us } = JSON.parse(line);
      // The sliders send n, w, and r together, so the log has more settings than the action.
      const action =
        allowed.find((option) => matches(option, command)) ?? allowed.find((option) => matches(command, option));
      return action ? [{ command: action, actor, seq, at_us }] : [];
    });
  }

  /** Note who solved the puzzle, once for each room. @param {boolean} isShowing whether the script is playing */
  credit(isShowing) {
    const { app, course } = this;
    const { room, timeline } = app.run;
    const isSolved = course.step.tasks.every((task) => isMet(timeline, task));
    if (isShowing) course.noteSolution(false);
    if (room === this.solution.room || !isSolved) return;
    this.solution = { room, isOwn: !isShowing && !course.isWatching };
    course.noteSolution(this.solution.isOwn);
    course.notify();
  }

  /** Hand in the room's log once. */
  async handIn() {
    const { room } = this.app.run;
    if (!assignment || this.handedIn === room) return;
    this.handedIn = room;
    let log = await logOf(room);
    while (log === null) {
      await new Promise((done) => setTimeout(done, RETRY_MS));
      log = await logOf(room);
    }
    await assignment.handIn({ type: "log", log });
  }

  /** Return why the rules forbid a command, or "". @param {LessonCommand} command @param {number} used */
  refusal(command, used) {
    const { step, isDone } = this.course;
    if (isDone) return "";
    if (!step.allowed.flat().some((allowed) => matches(command, allowed))) return t("puzzle.not_allowed");
    return used < step.actions ? "" : t("puzzle.none_left");
  }

  /**
   * @param {LessonCommand[]} used the actions so far
   * @param {LessonCommand[]} queued the actions that wait for their turn
   * @param {boolean} mayAct
   * @param {boolean} isBusy whether messages are in flight
   */
  show(used, queued, mayAct, isBusy) {
    const isDone = this.course.isDone && this.solution.room === this.app.run.room;
    const isSolvedByLearner = isDone && this.solution.isOwn;
    if (isSolvedByLearner) void this.handIn();

    // Students who watch don't know how many actions were used.
    const hasBoard = (mayAct || isDone) && !isSolvedByLearner;
    show(hasBoard ? this.boardContent(used, queued, { mayAct, isDone }) : html``, this.board);
    const left = Math.max(0, this.course.step.actions - used.length - queued.length);
    setText(this.status, hasBoard ? this.statusText(left, { mayAct, isBusy, isDone }) : "");
    this.ending.show(isDone, this.solution.isOwn);
  }

  /** @param {number} left how many actions @param {{ mayAct: boolean, isBusy: boolean, isDone: boolean }} state */
  statusText(left, { mayAct, isBusy, isDone }) {
    if (!isDone) return isBusy && left === 0 ? t("puzzle.busy") : t("puzzle.left", {}, left);
    const isLearnersTurn = mayAct && !this.course.known.finished && this.app.classroom?.ownView?.member !== null;
    return t(isLearnersTurn ? "puzzle.your_turn" : "puzzle.shown");
  }

  /**
   * Return buttons for the actions that have no control on the stage, and a slot for each action.
   * @param {LessonCommand[]} used
   * @param {LessonCommand[]} queued
   * @param {{ mayAct: boolean, isDone: boolean }} state
   */
  boardContent(used, queued, { mayAct, isDone }) {
    const { step } = this.course;
    const actions = [...used, ...queued];
    const slots = Array.from({ length: step.actions }, (_, i) => actions[i]).filter((command) => command || !isDone);
    const slot = (/** @type {LessonCommand | undefined} */ command, /** @type {number} */ i) =>
      command
        ? html`<li class="chip accent slot" ?data-queued=${i >= used.length}>${shortLabel(command)}</li>`
        : html`<li class="slot" aria-hidden="true"></li>`;

    const canChoose = mayAct && !isDone;
    const offStage = canChoose ? step.allowed.filter((row) => !row.every(stageControl)) : [];
    // Without the stage, there are too many for one row.
    const isOneMenu = isStageHidden() && offStage.length > ROW_MAX;
    const rows = isOneMenu
      ? [this.row(offStage.flat(), queued.length > 0, t("puzzle.options"))]
      : offStage.map((row) => this.row(row, queued.length > 0));
    const options = html`<div class="frame-controls options needs-connection" role="group"
      aria-label=${t("puzzle.options")}>${rows}</div>`;
    return html`${rows.length ? options : nothing}
      <ol class="slots" aria-label=${t("puzzle.used")}>${slots.map(slot)}</ol>`;
  }

  /**
   * Return a button for one command, or a menu for several similar ones.
   * @param {LessonCommand[]} commands
   * @param {boolean} hasQueue whether actions are waiting, which may change what's useful
   * @param {string} [name] the menu's; default: what the commands have in common
   */
  row(commands, hasQueue, name) {
    const { app } = this;
    const option = (/** @type {LessonCommand} */ command) => {
      const label = labelOf([command]);
      const isUseless =
        !hasQueue && isInEffect(command, app.run.timeline, app.playhead.isLive ? Infinity : app.playhead.now());
      const send = (/** @type {MouseEvent} */ { detail }) => {
        if (detail > 1 || isUseless) return;
        closePops();
        void app.actions.send(command);
      };
      return html`<button class="button tinted wraps" type="button" aria-disabled=${isUseless}
        @click=${send}>${label}</button>`;
    };
    if (commands.length === 1) return commands.map(option);
    return html`<details class="pop"><summary class="button tinted wraps">${name ?? menuName(commands)}</summary>
      <div class="card small floating pop-body">${commands.map(option)}</div></details>`;
  }
}

/**
 * Return a name for a choice of similar commands: their setting, or else their label without what differs.
 * @param {LessonCommand[]} commands
 */
function menuName(commands) {
  const [first, ...others] = commands;
  const differs = (/** @type {string} */ field) => others.some((other) => other[field] !== first[field]);
  const fields = Object.keys(first).filter(differs);
  if (first.type === "configure") return t("puzzle.set", { name: listed(fields.map(nameOf)) });
  const blanks = Object.fromEntries(fields.map((field) => [field, "…"]));
  return labelOf([{ ...first, ...blanks }]).replace(/ …$/, "…");
}
