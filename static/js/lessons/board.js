/**
 * Below a goal: buttons for the allowed moves that have no control on the stage. If the moves are limited, a slot for
 * each.
 *
 * @import { App, LessonStep } from "../app.js"
 * @import { LessonCommand } from "./moves.js"
 * @typedef {{ used: LessonCommand[], queued: LessonCommand[], hinted?: LessonCommand, mayAct: boolean, isDone: boolean }} Moves
 *   those that are made, those that wait for their turn, and the one that a hint names
 */
import { html, nothing } from "lit";
import { closePops } from "../lib/dialogs.js";
import { createElement } from "../lib/dom.js";
import { makeToolbar } from "../lib/tab_stops.js";
import { show } from "../lib/templates.js";
import { listed, t } from "../lib/words.js";
import { nameOf, valueText } from "../model/setting_names.js";
import { isInEffect, labelOf, matches } from "./moves.js";
import { isStageHidden, stageControl } from "./step_controls.js";

/** How many buttons fit next to each other on a phone. */
const ROW_MAX = 2;

/** Name an action as its button does. @param {LessonCommand} command */
const shortLabel = (command) =>
  command.client ? `${t(`hands.${command.type}`)} ${command.value ?? ""}`.trim() : labelOf([command]);

export class Board {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.element = createElement("div", "puzzle");
    makeToolbar(this.element, t("puzzle.options"));
  }

  /** @param {LessonStep} step @param {Moves | null} moves null: there's no board */
  show(step, moves) {
    const section = document.getElementById(`step-${step.id}`);
    if (!step.is_goal) this.element.remove();
    else if (this.element.parentElement !== section) section?.append(this.element);
    show(
      moves ? html`${this.options(step, moves)}${step.actions ? slots(step, moves) : nothing}` : html``,
      this.element,
    );
  }

  /** @param {LessonStep} step @param {Moves} moves */
  options(step, moves) {
    // A puzzle's ending needs the room. Any other goal keeps its buttons, so that nothing jumps.
    const hasButtons = moves.mayAct && !(moves.isDone && step.kind === "puzzle");
    // A menu shows its setting's value, so it has to wait for the cluster.
    const hasCluster = this.app.run.timeline.at("cluster", "cluster", Infinity) !== null;
    // Buttons for the lines that the lesson knows would give the solution away. Only a hint may do that.
    const hintedRows = moves.hinted ? [[moves.hinted]] : [];
    const allowed = step.takes_any_line ? hintedRows : step.allowed;
    const offStage = hasButtons && hasCluster ? allowed.filter((row) => !row.every(stageControl)) : [];
    if (offStage.length === 0) return nothing;
    // Without the stage, there are too many for one row.
    const isOneMenu = isStageHidden() && offStage.length > ROW_MAX;
    const rows = isOneMenu
      ? [this.row(offStage.flat(), moves, t("puzzle.options"))]
      : offStage.map((row) => this.row(row, moves));
    return html`<div class="frame-controls options needs-connection">${rows}</div>`;
  }

  /**
   * Return a button for one command, or a menu for several similar ones.
   * @param {LessonCommand[]} commands @param {Moves} moves
   * @param {string} [name] the menu's; default: what the commands have in common
   */
  row(commands, { queued, hinted, isDone }, name) {
    const { app } = this;
    const at_us = app.playhead.isLive ? Infinity : app.playhead.now();
    const isHinted = (/** @type {LessonCommand} */ command) => hinted !== undefined && matches(command, hinted);
    const option = (/** @type {LessonCommand} */ command) => {
      // Moves that are waiting may change what's useful.
      const isUseless = isDone || (queued.length === 0 && isInEffect(command, app.run.timeline, at_us));
      const send = (/** @type {MouseEvent} */ { detail }) => {
        if (detail > 1 || isUseless) return;
        closePops();
        void app.actions.send(command);
      };
      return html`<button class="button tinted wraps" type="button" ?data-is-line=${command.type === "line"}
        aria-disabled=${isUseless}
        ?data-next-move=${isHinted(command)} @click=${send}>${labelOf([command])}</button>`;
    };
    if (commands.length === 1) return commands.map(option);
    const settings = app.run.timeline.at("cluster", "cluster", at_us);
    return html`<details class="pop"><summary class="button tinted wraps" ?inert=${isDone} aria-disabled=${isDone}
      ?data-next-move=${commands.some(isHinted)}>${name ?? menuName(commands, settings)}</summary>
      <div class="card small floating pop-body">${commands.map(option)}</div></details>`;
  }
}

/** @param {LessonStep} step @param {Moves} moves */
function slots(step, { used, queued, isDone }) {
  const actions = [...used, ...queued];
  const filled = Array.from({ length: step.actions }, (_, i) => actions[i]).filter((command) => command || !isDone);
  const slot = (/** @type {LessonCommand | undefined} */ command, /** @type {number} */ i) =>
    command
      ? html`<li class="chip accent slot" ?data-queued=${i >= used.length}>${shortLabel(command)}</li>`
      : html`<li class="slot" aria-hidden="true"></li>`;
  return html`<ol class="slots" aria-label=${t("puzzle.used")}>${filled.map(slot)}</ol>`;
}

/**
 * Return a name for a choice of similar commands: their setting with its value, or else their label without what differs.
 * @param {LessonCommand[]} commands
 * @param {Record<string, any> | null} settings null: that moment hasn't loaded yet
 */
function menuName(commands, settings) {
  const [first, ...others] = commands;
  const differs = (/** @type {string} */ field) => others.some((other) => other[field] !== first[field]);
  const fields = Object.keys(first).filter(differs);
  if (first.type === "configure") {
    const values = fields.map((name) => (settings ? valueText({ name }, settings[name]) : "…"));
    return t("puzzle.setting", { name: listed(fields.map(nameOf)), value: listed(values) });
  }
  const blanks = Object.fromEntries(fields.map((field) => [field, "…"]));
  return labelOf([{ ...first, ...blanks }]).replace(/ …$/, "…");
}
