/**
 * What a lesson changes on the page around its text: which controls are in sight, and what's selected. And what the run
 * changes in the text: completed tasks, and numbers.
 *
 * @import { App, LessonStep, Part, View } from "../app.js"
 * @import { Mode } from "../mode.js"
 * @import { Kind, Thing } from "../model/selection.js"
 * @import { Timeline } from "../model/timeline.js"
 * @import { Course } from "./course.js"
 */

import { announce, spokenText } from "../lib/announcer.js";
import { byId, createElement, setText } from "../lib/dom.js";
import { openRow } from "../lib/rows.js";
import { joinSentences, listed, sampleText, t } from "../lib/words.js";
import { colorOf, paletteOf } from "../model/values.js";
import { isMet } from "./facts.js";
import { showFigures } from "./figures.js";
import { controlsOf, SETTING } from "./mode.js";

/** Controls that a step's text tells the learner to look at. They're among the frame's details. */
const DETAILS = new Set(["guarantees", "lab", "log", "operations", "verdict"]);
/** A goal that needs this many of something, such as a workload's reads, shows its count. */
const COUNTED_MIN = 10;
/** @type {readonly Kind[]} */
const KINDS = ["operation", "node", "client", "message", "link"];

/** Keep the page's controls in step with the lesson, and expand those that the learner needs in this step. */
export class Controls {
  /** @param {App} app @param {Course} course */
  constructor(app, course) {
    this.app = app;
    this.course = course;
    this.last_shown = "";
    course.onChange(() => this.show());
    this.show();
  }

  show() {
    const { app } = this;
    const { place, reached, step, isDone } = this.course;
    // The mode follows the course, and the course's other listeners rely on that.
    app.wake();
    const { controls } = app.mode;
    const signature = `${place} ${reached} ${step.is_goal && !isDone} ${[...(controls ?? [])]}`;
    if (signature === this.last_shown) return;
    this.last_shown = signature;
    showControls(controls);
    // The lesson introduces a thing's actions first, and its details later.
    byId("inspector", HTMLElement).toggleAttribute("data-brief", !controls?.has("inspector"));
    const needed = controlsOf([step]);
    const { group } = app.boot.settings.find(({ name }) => needed.has(SETTING + name)) ?? {};
    const row = document.getElementById(`settings-${group}`);
    if (row) openRow(row);
    app.redraw();
  }
}

/**
 * Show only these controls. `data-control` names an element's control, or several of which any one is enough. The
 * element is visible while it has `data-in` (lesson.css). Its own code may still hide it with `hidden`.
 * @param {Mode["controls"]} controls
 */
export function showControls(controls) {
  for (const element of document.querySelectorAll("[data-control]")) {
    const names = element.getAttribute("data-control")?.split(" ") ?? [];
    element.toggleAttribute("data-in", controls === null || names.some((name) => controls.has(name)));
  }
}

/**
 * The results of the run so far, whatever moment is on screen: completed tasks, and the numbers in the prose.
 * @implements {Part}
 */
export class Results {
  /** @param {App} app @param {Course} course */
  constructor(app, course) {
    this.app = app;
    this.course = course;
    const prose = byId("prose", HTMLElement);
    const taskItems = /** @type {HTMLElement[]} */ ([...prose.querySelectorAll("[data-task]")]);
    this.tasks = new Map(taskItems.map((item) => [item.dataset.task ?? "", item]));
    this.prose = prose;
    course.onChange(() => showFigures(document.body, app.run));
    showFigures(document.body, app.run);
    this.room = "";
    /** @type {[timeline: Timeline | null, size: number, comparison: number]} */
    this.last_drawn = [null, 0, 0];
  }

  /** @param {View} view */
  draw({ timeline }) {
    colorValues(this.prose.querySelectorAll(".step:not([hidden]) q-value"), timeline);
  }

  move() {
    const { timeline, comparison, room } = this.app.run;
    const inputs = /** @type {const} */ ([timeline, timeline.size, comparison?.size ?? 0]);
    if (inputs.every((input, i) => input === this.last_drawn[i])) return;
    this.last_drawn = [...inputs];
    showNumbers(this.prose, this.app.run);
    this.markCompletedTasks(timeline, room);
  }

  /** @param {Timeline} timeline @param {string} room */
  markCompletedTasks(timeline, room) {
    const { course } = this;
    const goals = course.steps.flatMap(({ tasks, awaits }) => tasks.concat(awaits ?? []));
    const met = new Set(goals.filter((goal) => isMet(timeline, goal)));
    // Announce only tasks completed in this room, not those of a room that was just opened.
    const newlyMet =
      room === this.room ? course.step.tasks.filter((task) => met.has(task) && !course.met.has(task)) : [];
    this.room = room;
    for (const [task, item] of this.tasks) {
      item.classList.toggle("met", met.has(task));
      setText(
        /** @type {Element} */ (item.querySelector("[data-state]")),
        ` ${met.has(task) ? t("lesson.done") : t("lesson.not_done")}`,
      );
    }
    markGoals(this.prose, timeline);
    course.meet(met);
    if (newlyMet.length === 0) return;
    const results = [...this.prose.querySelectorAll(".step:not([hidden]) :is(table, figure)")];
    const isPuzzle = course.step.kind === "puzzle";
    // A puzzle's ending speaks for itself.
    if (!(isPuzzle && course.isDone)) announce(this.progressText(newlyMet, results));
    // If they don't all fit, the first one wins.
    if (!isPuzzle) for (const result of results.reverse()) result.scrollIntoView({ block: "nearest" });
  }

  /**
   * Say which tasks were just completed, and what comes next: another task, or the step's results.
   * @param {string[]} newlyMet @param {Element[]} results
   */
  progressText(newlyMet, results) {
    const { step, met, isDone } = this.course;
    const sentence = (/** @type {string} */ code, task = "") => {
      const text = this.prose.querySelector(`[data-task="${task}"] .text, [data-goal="${task}"] .text`);
      return text && t(code, { task: spokenText(text) });
    };
    const done = newlyMet.map((task) => sentence(step.is_goal ? "lesson.did_goal" : "lesson.did", task));
    if (isDone) return joinSentences([...done, ...results.map(spokenText), t("lesson.did_all")]);
    const next = step.tasks.find((task) => !met.has(task));
    return joinSentences([...done, sentence(step.is_goal ? "lesson.goal_left" : "lesson.up_next", next)]);
  }
}

/** Give values in a text the colors that they have on the stage. @param {Iterable<Element>} chips @param {Timeline} timeline */
export function colorValues(chips, timeline) {
  for (const chip of chips) {
    const style = paletteOf(timeline).styleOf(chip.getAttribute("data-value") ?? "");
    chip.setAttribute("data-color", colorOf({ style }));
  }
}

/** Mark the goals that are met, and their card once all are. @param {HTMLElement} prose @param {Timeline} timeline */
export function markGoals(prose, timeline) {
  for (const goal of prose.querySelectorAll("[data-goal]")) {
    const {
      done_us = null,
      count = 0,
      needed = 0,
    } = timeline.at("goal", goal.getAttribute("data-goal") ?? "", Infinity) ?? {};
    goal.classList.toggle("met", done_us !== null);
    setText(
      /** @type {Element} */ (goal.querySelector("[data-state]")),
      done_us === null ? "" : ` ${t("lesson.done")}`,
    );
    goal.setAttribute("data-count", done_us === null && count > 0 && needed >= COUNTED_MIN ? `${count}/${needed}` : "");
    const card = goal.closest(".goal");
    const hasOpenTask = card
      ?.getAttribute("data-tasks")
      ?.split(" ")
      .some((task) => !isMet(timeline, task));
    card?.classList.toggle("met", !hasOpenTask && !card.querySelector("[data-goal]:not(.met)"));
  }
}

/**
 * Fill in the numbers, names, and figures from the run, and choose the paragraphs that apply to it.
 * @param {HTMLElement} prose @param {Pick<App["run"], "timeline" | "comparison">} run @param {number} [at_us]
 */
export function showNumbers(prose, { timeline, comparison }, at_us = Infinity) {
  showFigures(prose, { timeline, comparison });
  for (const element of /** @type {NodeListOf<HTMLElement>} */ (prose.querySelectorAll("[data-number]"))) {
    const run = element.dataset.side === "comparison" ? comparison : timeline;
    const { number = "", after } = element.dataset;
    // Before the counting starts, 0 would look like a result.
    const isCounting = !after || run?.at("goal", after, at_us)?.done_us != null;
    const measure = isCounting ? run?.at("measure", number, at_us) : null;
    element.toggleAttribute("data-unmeasured", measure?.value == null);
    if (element.classList.contains("nodes")) showNodes(element, numberText(measure?.value ?? null));
    else setText(element, numberText(measure?.value ?? null));
  }
  const isZero = (/** @type {string} */ number) => !timeline.at("measure", number, at_us)?.value;
  for (const { dataset } of /** @type {NodeListOf<HTMLElement>} */ (prose.querySelectorAll("[data-applies]")))
    dataset.applies = String(!(dataset.if && isZero(dataset.if)) && !(dataset.unless && !isZero(dataset.unless)));
  for (const table of prose.querySelectorAll("table")) sizeBars(table);
}

/** List nodes, each with the look that it has in a text. @param {HTMLElement} element @param {string} value as in "n1 n4" */
function showNodes(element, value) {
  const names = value.split(" ");
  const text = listed(names, (name) => name);
  if (element.textContent === text) return;
  const parts = text.split(/(n\d+)/);
  const chip = (/** @type {string} */ name) => Object.assign(document.createElement("q-node"), { textContent: name });
  element.replaceChildren(...parts.map((part) => (names.includes(part) ? chip(part) : part)));
}

/** Compare each number with the largest one in its column. @param {HTMLElement} table */
function sizeBars(table) {
  const cells = /** @type {HTMLTableCellElement[]} */ ([...table.querySelectorAll("td")]);
  const value = (/** @type {Element} */ cell) => Number(cell.querySelector(".number")?.textContent) || 0;
  for (const cell of cells) {
    const column = cells.filter(({ cellIndex }) => cellIndex === cell.cellIndex);
    if (column.length < 2) continue;
    const largest = Math.max(...column.map(value)) || 1;
    cell.style.setProperty("--share", `${(100 * value(cell)) / largest}%`);
  }
}

/** Integers as they are, others with three significant digits. @param {number | string | null} value */
function numberText(value) {
  return typeof value === "number" && !Number.isInteger(value)
    ? String(Number(value.toPrecision(3)))
    : sampleText(String(value ?? "–"));
}

/**
 * Show the view that a step needs, and select what the step is about. If the cluster has changed since, go back to its
 * moment, or the picture would contradict the text.
 * @implements {Part}
 */
export class StepView {
  /** @param {App} app @param {Course} course */
  constructor(app, course) {
    this.app = app;
    this.course = course;
    this.place = -1;
    /** The goal whose entity will be selected once it's known. @type {string | null} */
    this.pendingGoal = null;
    /** The room in which it was selected. */
    this.room = "";
    this.hasGoneBack = false;
    /** The view that was requested last. @type {LessonStep["view"]} */
    this.view = null;
    /** What the step is about. @type {Thing | null} */
    this.subject = null;
    this.details = byId("lesson-details", HTMLButtonElement);
    this.details.addEventListener("click", () => this.inspect());
    course.onChange(() => this.show());
    this.show();
  }

  show() {
    const { place, step, isWaiting } = this.course;
    // Until there's a result to excerpt, the learner watches it come about on the stage.
    const view = isWaiting && step.excerpt.length > 0 ? null : step.view;
    if (place !== this.place || view !== this.view) document.dispatchEvent(new CustomEvent("view", { detail: view }));
    this.view = view;
    if (place === this.place) return;
    this.place = place;
    document.dispatchEvent(new CustomEvent("lesson-step"));
    const { selection, playhead } = this.app;
    selection.clear();
    // The learner may have looked at another key in the ring.
    this.app.key = "x";
    if (this.hasGoneBack) playhead.goLive();
    this.hasGoneBack = false;
    this.pendingGoal = step.select;
    this.room = "";
    this.subject = null;
    this.details.hidden = !step.controls.some((control) => DETAILS.has(control));
  }

  /** Open the card of the step's subject, or else the details. The learner may have selected something else since. */
  inspect() {
    const { subject, app } = this;
    this.details.dataset.opens = subject ? "text" : "details";
    if (subject && !app.selection.is(subject.kind, subject.id)) app.selection.change(subject);
    if (subject) document.dispatchEvent(new CustomEvent("inspect"));
  }

  move() {
    const { run, selection } = this.app;
    if (this.pendingGoal === null || run.room === this.room || run.waiting || this.course.isWaiting) return;
    const { by: entity, done_us } = run.timeline.at("goal", this.pendingGoal, Infinity) ?? {};
    if (entity == null || done_us == null) return;
    const { timeline } = run.at(done_us);
    const thing = thingOf(timeline, entity);
    if (!thing) {
      // After minutes of a workload, the page has dropped that moment. Going there loads it again.
      if (done_us < timeline.from_us && !this.hasGoneBack) this.goBack(done_us);
      return;
    }
    this.room = run.room;
    this.subject = { ...thing, isOffered: true };
    this.details.hidden = false;
    if (!selection.is(thing.kind, thing.id)) selection.change(this.subject);
    const ended_us = endOf(timeline, thing);
    if (ended_us !== null && hasChangedSince(timeline, ended_us)) this.goBack(ended_us);
  }

  /** @param {number} at_us */
  goBack(at_us) {
    this.hasGoneBack = true;
    this.app.playhead.seek(at_us);
  }
}

/**
 * Whether an operation has started, or a node has changed, after a moment.
 *  @param {Timeline} timeline  @param {number} at_us
 */
function hasChangedSince(timeline, at_us) {
  return (
    timeline.turnAfter(at_us) !== null ||
    timeline.at("workload", "workload", at_us) !== null ||
    timeline.ids("node").some((id) => timeline.changedAt("node", id, Infinity) > at_us)
  );
}

/**
 * Return when an operation ended; null: it hasn't, or the thing isn't an operation.
 * @param {Timeline} timeline
 * @param {Thing} thing
 */
export function endOf(timeline, { id }) {
  return timeline.at("operation", id, Infinity)?.responded_us ?? null;
}

/**
 * Return what to select for an entity: the node of a record (n2/x), the operation of a coordination (op1@n2), or the
 * operation behind a verdict.
 * @param {Timeline} timeline
 * @param {string} entity
 * @returns {Thing | null}
 */
export function thingOf(timeline, entity) {
  const id = timeline.at("verdict", entity, Infinity)?.witness[0] ?? entity;
  for (const name of [id, id.split(/[/@]/)[0] ?? id]) {
    const kind = KINDS.find((candidate) => timeline.versions(candidate, name).length > 0);
    if (kind) return { kind, id: name };
  }
  return null;
}

/**
 * Add how many actions a puzzle allows to its goal, on a page that doesn't count them.
 * @param {Element} prose @param {LessonStep} step
 */
export function stateLimit(prose, { actions, takes_any_line }) {
  if (actions === 0 || takes_any_line) return;
  prose.querySelector(".goal")?.append(" ", createElement("span", "soft actions-left", t("puzzle.limit", {}, actions)));
}
