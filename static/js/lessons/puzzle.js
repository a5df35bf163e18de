/**
 * The puzzle at the end of a lesson: reach a goal with a few actions. The run decides whether it's solved.
 *
 * @import { App } from "../app.js"
 * @import { Course } from "./course.js"
 * @import { Command } from "./moves.js"
 */

import { html, nothing } from "lit";
import { assignment } from "../lib/assignment.js";
import { createElement } from "../lib/dom.js";
import { fetchFrom } from "../lib/http.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { Ending } from "./ending.js";
import { stageControl } from "./hands.js";
import { isInEffect, labelOf, matches } from "./moves.js";

const RETRY_MS = 3000;

/** Name an action as its button does. @param {Command} command */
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
    section?.insertBefore(this.board, section.querySelector(".hint, .near, .won, .next"));
    this.ending = new Ending(course);
  }

  /**
   * Return the actions that were used in a room, from its log; null: it can't be loaded.
   * @param {string} room
   * @returns {Promise<{ command: Command, actor: string, at_us: number }[] | null>}
   */
  async usedIn(room) {
    const { allowed } = this.course.step;
    const entries = (await logOf(room))
      ?.trim()
      .split("\n")
      .slice(1)
      .map((line) => JSON.parse(line));
    return (
      entries?.flatMap(({ command, actor, at_us }) => {
        // The sliders send n, w, and r together, so the log has more settings than the action.
        const action =
          allowed.flat().find((one) => matches(one, command)) ?? allowed.flat().find((one) => matches(command, one));
        return action ? [{ command: action, actor, at_us }] : [];
      }) ?? null
    );
  }

  /** Note who solved the puzzle, once for each room. @param {boolean} isShowing whether the script is playing */
  credit(isShowing) {
    const { app, course } = this;
    const { room, timeline } = app.run;
    const solved_us = Math.max(
      ...course.step.tasks.map((task) => timeline.at("goal", task, Infinity)?.done_us ?? Infinity),
    );
    if (isShowing) course.noteSolution(false);
    if (room === this.solution.room || solved_us === Infinity) return;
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
    for (; log === null; log = await logOf(room)) await new Promise((done) => setTimeout(done, RETRY_MS));
    await assignment.handIn({ type: "log", log });
  }

  /** Return why the rules forbid a command, or "". @param {Command} command @param {number} used */
  refusal(command, used) {
    const { step, isDone } = this.course;
    if (isDone) return "";
    if (!step.allowed.flat().some((allowed) => matches(command, allowed))) return t("puzzle.not_allowed");
    return used < step.actions ? "" : t("puzzle.none_left");
  }

  /**
   * @param {Command[]} used the actions so far
   * @param {Command[]} queued the actions that wait for their turn
   * @param {boolean} mayAct
   * @param {boolean} isBusy whether messages are in flight
   */
  show(used, queued, mayAct, isBusy) {
    const { step, known } = this.course;
    const isDone = this.course.isDone && this.solution.room === this.app.run.room;
    const actions = [...used, ...queued];
    const left = Math.max(0, step.actions - actions.length);
    const slots = Array.from({ length: step.actions }, (_, i) => actions[i]).filter((command) => command || !isDone);
    const slot = (/** @type {Command | undefined} */ command, /** @type {number} */ i) =>
      command
        ? html`<li class="slot" ?data-queued=${i >= used.length}>${shortLabel(command)}</li>`
        : html`<li class="slot" aria-hidden="true"></li>`;
    const offStage = isDone || !mayAct || left === 0 ? [] : step.allowed.filter((row) => !row.every(stageControl));
    const rows = offStage.map((row) => this.row(row, queued.length > 0));
    const isNext = mayAct && !known.finished && this.app.classroom?.ownView?.member !== null;
    const status = isDone
      ? html`<p class="solved"><strong>${t("puzzle.shown")}</strong> ${isNext ? t("puzzle.your_turn") : ""}</p>`
      : html`<p class="soft" role="status">${isBusy && left === 0 ? t("puzzle.busy") : t("puzzle.left", {}, left)}</p>`;
    const options = html`<div class="options" role="group" aria-label=${t("puzzle.options")}>${rows}</div>`;
    // The buttons come first, so that they're in sight on a phone, and stay in place when a slot grows.
    const board = html`${rows.length ? options : nothing}${status}
      <ol class="slots" aria-label=${t("puzzle.used")}>${slots.map(slot)}</ol>`;
    if (isDone && this.solution.isOwn) void this.handIn();
    const isNew = this.board.childElementCount === 0;
    // Students who watch don't know how many actions were used.
    show((mayAct || isDone) && !(isDone && this.solution.isOwn) ? board : html``, this.board);
    // On a phone, show as much of the board as fits below the heading.
    for (const part of isNew && mayAct && !isDone ? [this.board, this.board.parentElement?.querySelector("h2")] : [])
      part?.scrollIntoView({ block: "nearest" });
    this.ending.show(isDone, this.solution.isOwn);
  }

  /**
   * Labels that differ only in their last word share the rest: “Crash [n1] [n2]”.
   * @param {Command[]} commands
   * @param {boolean} hasQueue whether actions are waiting, which may change what's useful
   */
  row(commands, hasQueue) {
    const { app } = this;
    const starts = new Set(commands.map((command) => labelOf([command]).replace(/\S+$/, "")));
    const [shared = ""] = commands.length > 1 && starts.size === 1 ? starts : [];
    const option = (/** @type {Command} */ command) => {
      const label = labelOf([command]);
      const isUseless = !hasQueue && isInEffect(command, app.run.timeline);
      const send = (/** @type {MouseEvent} */ { detail }) => detail < 2 && !isUseless && app.actions.send(command);
      return html`<button class="button" type="button" aria-label=${label} aria-disabled=${isUseless}
        @click=${send}>${label.slice(shared.length)}</button>`;
    };
    return shared
      ? html`<div class="option-row"><span>${shared}</span>${commands.map(option)}</div>`
      : commands.map(option);
  }
}
