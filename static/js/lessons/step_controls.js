/**
 * The controls that a learner uses: the buttons and switches that a step puts on the stage, and which ones are next.
 *
 * @import { App, LessonStep } from "../app.js"
 * @import { Action } from "../draw/stage_types.js"
 * @import { Course } from "./course.js"
 * @import { LessonCommand } from "./moves.js"
 *
 * @typedef {{ task?: string, movesLeft: LessonCommand[][], isDoingTask?: boolean, targets: LessonCommand[],
 *   leads: boolean, mayAct: boolean }} Offer the current task, its moves that are still to make, whether the last one
 *   is in progress, and the commands to highlight
 */
import { t } from "../lib/words.js";
import { isOperation, reads } from "../model/operations.js";
import { matches } from "./moves.js";

/** Return all commands that a step asks for, or allows. @param {LessonStep} step @returns {LessonCommand[]} */
export const commandsOf = ({ allowed, moves }) => [...allowed.flat(), ...Object.values(moves).flat(2)];

/**
 * Return the selector of a command's control on the stage; "": there is none, so it needs a button below the text.
 *  @param {LessonCommand} command
 */
export function stageControl({ type, client, node, disk, groups }) {
  if (isStageHidden()) return "";
  if (isOperation(type)) return cardsHaveButtons() ? `.stage-actions[data-client="${client}"] [data-do="${type}"]` : "";
  if (type === "restart" || (type === "crash" && disk !== "lost")) return `[data-switch="${node}"]`;
  if (type === "partition") {
    const datacenterLabel = `[data-members="${groups[0]?.join(" ")}"]`;
    if (document.querySelector(datacenterLabel)) return datacenterLabel;
  }
  return "";
}

/** Whether the space-time view has taken the stage's place. The dialog of "Show me" has its own views. */
export const isStageHidden = () => document.querySelector("#main > .world[data-view=spacetime]") !== null;

/** A small stage has no room for them. */
const cardsHaveButtons = () => !document.querySelector("#stage[data-hides-actions]");

/** Return a command's controls on the stage. @param {LessonCommand} command */
export function controlsOf(command) {
  const selector = stageControl(command);
  return selector ? [...document.querySelectorAll(selector)] : [];
}

export class StepControls {
  /** @param {App} app @param {Course} course */
  constructor(app, course) {
    this.app = app;
    this.course = course;
    /** @type {Offer} */
    this.offer = { movesLeft: [], targets: [], leads: false, mayAct: false };
    /** What the stage's controls depended on when they were last drawn. */
    this.drawn = "";
    /** @type {Element[]} */
    this.highlighted = [];
  }

  /** The commands that the step has controls for. In a guided step, those that come next are first. */
  get commands() {
    const { movesLeft, task, isDoingTask } = this.offer;
    const { is_goal, allowed, tasks, moves } = this.course.step;
    if (is_goal) return allowed.flat();
    const commandsFor = (/** @type {string[]} */ ids) => ids.flatMap((id) => moves[id]?.flat() ?? []);
    const laterTasks = task ? tasks.slice(tasks.indexOf(task) + 1) : [];
    // A move can miss its goal. The task's text still names its button then, so that has to stay.
    const repeats = task && !isDoingTask ? commandsFor([task]).reverse() : [];
    return [...movesLeft.flat(), ...repeats, ...commandsFor(laterTasks), ...commandsFor(tasks).reverse()];
  }

  /** Whether the step lets the learner use a kind of control. @param {string} control */
  offers(control) {
    const { app, course } = this;
    return course.step.tasks.length > 0 && (course.step.is_goal || app.mode.controls?.has(control) === true);
  }

  /**
   * Return the buttons on a client's card. A goal has all its writes, and a guided step only the next one.
   * There, a client with nothing to do can still read.
   * @param {string} client @returns {Action[]}
   */
  actionsOf(client) {
    const { app, course } = this;
    const { movesLeft, targets, mayAct } = this.offer;
    if (!this.offers("clients") || !this.commands.some(({ type }) => isOperation(type))) return [];
    /** @type {LessonCommand[]} */
    const operations = this.commands.filter(
      (command) => isOperation(command.type) && Reflect.get(command, "client") === client,
    );
    const writes = operations.filter(({ type }) => !reads(type));
    const read = operations.find(({ type }) => reads(type));
    /** @type {(LessonCommand | undefined)[]} */
    const ofGuidedStep = operations.length > 0 ? [writes[0], read] : [{ type: "read", client, key: app.key }];
    const offered = course.step.is_goal ? [...writes, read] : ofGuidedStep;
    return offered
      .filter((command) => command !== undefined)
      .map((command, i) => ({
        name: offered.slice(0, i).some((other) => other?.type === command.type) ? `${command.type}-${i}` : command.type,
        label: t(`hands.${command.type}`),
        value: command.value,
        isPrimary: targets.some((target) => matches(command, target)),
        // Operations at the same moment still have an order, and the story depends on it.
        isDisabled: !mayAct || (movesLeft[0]?.indexOf(command) ?? 0) > 0,
        run: () => void app.actions.send(command),
      }));
  }

  /** Whether the page points at each move. At a goal, the learner finds their own way. */
  get isGuided() {
    return !this.course.step.is_goal;
  }

  /** Whether the console shows its input. */
  get takesLines() {
    return this.offer.mayAct && this.commands.some(({ type }) => type === "line");
  }

  /** Whether a node has a switch. @param {string} node */
  hasSwitch(node) {
    if (this.app.view?.scene.session) return this.takesLines;
    const isAllowed = (/** @type {LessonCommand} */ command) => command.node === node && stageControl(command) !== "";
    const { step, steps } = this.course;
    // A switch that only goes one way would be refused afterward.
    const isDown = this.app.run.timeline.at("node", node, Infinity)?.status === "down";
    if (step.kind === "goal")
      return this.commands.some((move) => isAllowed(move) && (move.type === "restart") === isDown);
    // A step that only gossips counts on whole rounds.
    if (!isDown && this.commands.length > 0 && this.commands.every(({ type }) => type === "gossip")) return false;
    // A story that only cuts the network has no use for them.
    const types = new Set(steps.flatMap(commandsOf).map(({ type }) => type));
    const isOnlyAboutCuts = types.has("partition") && !types.has("crash") && !types.has("restart");
    return this.offers("nodes") && (step.is_goal ? this.commands.some(isAllowed) : !isOnlyAboutCuts);
  }

  /** Whether a click on a data center's label cuts it off. @param {string[]} nodes the data center's */
  hasCutter(nodes) {
    const cuts = this.commands.filter(({ type }) => type === "partition" || type === "heal");
    const isAllowed = (/** @type {LessonCommand} */ { groups }) =>
      !groups || nodes.every((node) => groups[0].includes(node));
    return this.offers("nodes") && cuts.some((cut) => !this.course.step.is_goal || isAllowed(cut));
  }

  /** Return a command's controls. A card can have several buttons for one type of operation. @param {LessonCommand} command */
  controlsFor(command) {
    if (!isOperation(command.type) || !stageControl(command)) return controlsOf(command);
    const name = this.actionsOf(command.client).find(({ isPrimary }) => isPrimary)?.name ?? command.type;
    return [...document.querySelectorAll(`.stage-actions[data-client="${command.client}"] [data-do="${name}"]`)];
  }

  /** Highlight the controls of the offer's targets, and no others. @param {Offer} offer */
  show(offer) {
    this.offer = offer;
    const drawn = JSON.stringify([offer, this.commands]);
    if (drawn !== this.drawn) this.app.redraw();
    this.drawn = drawn;
    const controls = offer.targets.flatMap((command) => this.controlsFor(command));
    for (const control of [...this.highlighted, ...controls])
      control.toggleAttribute("data-next-move", controls.includes(control));
    this.highlighted = controls;
  }
}
