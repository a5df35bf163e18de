/**
 * The stage, the space-time diagram, or the ring, as the user chooses. A comparison cluster has a second stage. The
 * other views are loaded when they're first needed.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Handlers } from "../draw/stage_types.js"
 * @import { ClientControls } from "./inspector/clients.js"
 */

import { SCENE_MS } from "../app.js";
import { Stage } from "../draw/stage.js";
import { createElement, setText } from "../lib/dom.js";
import { leads, usesRing } from "../lib/protocols.js";
import { loadStyles } from "../lib/styles.js";
import { leaderOf } from "../model/coordinators.js";
import { isRushing } from "../model/scene.js";
import { sideNames } from "./analysis/comparison_titles.js";

/** By the class of its element. @type {Record<string, () => Promise<new (app: App) => Part>>} */
const FURTHER_VIEWS = {
  spacetime: async () => (await import("./time/spacetime.js")).SpaceTime,
  ring: async () => (await import("./ring.js")).Ring,
};

/** The elements of the views whose code was requested. @type {WeakSet<HTMLElement>} */
const requested = new WeakSet();

/** Show one of them, or none for the stage, and hide the others. @param {App} app @param {string} view */
export function showFurtherView(app, view) {
  for (const name in FURTHER_VIEWS) app.element(name).hidden = name !== view;
  if (view in FURTHER_VIEWS && !requested.has(app.element(view))) void loadView(app, view);
  app.redraw();
}

/** @param {App} app @param {string} name */
async function loadView(app, name) {
  const box = app.element(name);
  requested.add(box);
  const [Loaded] = await Promise.all([FURTHER_VIEWS[name]?.(), loadStyles(name)]);
  const part = Loaded && new Loaded(app);
  app.add({
    draw: (view) => box.hidden || part?.draw?.(view),
    move: (view) => box.hidden || part?.move?.(view),
  });
}

/** @implements {Part} */
export class Views {
  everyMs = 0;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.group = app.element("views");
    this.chosen = "stage";
    this.group.addEventListener("change", () => this.choose(this.field(":checked").value));
    // A lesson sets the view for each step, until the learner chooses another.
    if (app.canAct)
      document.addEventListener("view", (event) => this.show(/** @type {CustomEvent} */ (event).detail ?? this.chosen));
  }

  /** @param {string} selector */
  field(selector) {
    return /** @type {HTMLInputElement} */ (this.group.querySelector(`input${selector}`));
  }

  /** @param {string} view */
  choose(view) {
    // A lesson's next step needs the buttons on the stage.
    if (!this.app.mode.controls) this.chosen = view;
    this.show(view);
  }

  /** @param {string} name */
  show(name) {
    const view = name in FURTHER_VIEWS ? name : "stage";
    this.field(`[value=${view}]`).checked = true;
    this.app.element("stages").hidden = view !== "stage";
    /** @type {HTMLElement} */ (this.group.closest(".world")).dataset.view = view;
    showFurtherView(this.app, view);
  }

  /** @param {View} view */
  draw({ scene }) {
    const ring = this.field("[value=ring]");
    // A lesson's text is still about the ring if the learner has removed so many nodes that each has every key.
    const isInLesson = this.app.boot.lesson?.steps.some(({ view }) => view === "ring");
    // Only a room can look up where its keys are.
    const hasRing = this.app.canAct && (isInLesson || usesRing(scene.cluster));
    /** @type {HTMLElement} */ (ring.parentElement).hidden = !hasRing;
    if (ring.checked && !hasRing) this.choose("stage");
  }
}

/** Crash a node, or restart it. @param {App} app @param {string} node */
export function togglePower({ actions, view }, node) {
  const isDown = view?.scene.nodes.some(({ id, state }) => id === node && state.status === "down");
  if (view?.scene.session) void actions.send({ type: "line", text: `docker ${isDown ? "start" : "stop"} ${node}` });
  else void actions.send({ type: isDown ? "restart" : "crash", node });
}

/** Cut off a data center, or reconnect it. @param {App} app @param {string} name */
async function toggleCut({ actions, view }, name) {
  const { datacenterCut } = await import("./inspector/thing_actions.js");
  if (view) await actions.send(datacenterCut(name, view));
}

/** How long to mark a lost message, in viewing time. */
const FADE_US = 600_000;
/** From this speed on (virtual seconds per second), the marks would only flicker. */
const FASTEST_FADE = 0.05;

/** Return what the first stage shows, and what the second one does if it's on screen. @param {View} view */
function shownOnStages(view) {
  if (!view.other) return [view];
  const other = { ...view, ...view.other };
  if (view.side !== null) return [view.side ? other : view];
  return [
    { ...view, neighbor: other },
    { ...other, neighbor: view },
  ];
}

/** @implements {Part} */
export class Stages {
  everyMs = 0;

  /**
   * @param {App} app
   * @param {ClientControls} [clients] missing: the stage doesn't have a room's buttons
   * @param {Handlers} [playerHandlers] a player's buttons
   */
  constructor(app, clients, playerHandlers = {}) {
    this.app = app;
    this.clients = clients;
    this.row = app.element("stages");
    /** @type {Handlers} */
    this.handlers = {
      onSelect: (kind, id) => app.selection.select(kind, id),
      onNothing: () => app.selection.clear(),
      onStroke: (groups) => {
        // No line of a console could heal it.
        if (app.view?.scene.session) return;
        if (app.can("break") && app.mode.held === null) void app.actions.send({ type: "partition", groups });
      },
      onResize: () => app.redraw(),
      ...playerHandlers,
    };
    this.first = this.stageIn(/** @type {HTMLElement} */ (this.row.querySelector(".stage")), false);
    /** @type {Stage | null} */
    this.second = null;
    this.hasWaited = false;
    /** @type {[HTMLElement, HTMLElement]} */
    this.titles = [createElement("p", "stage-title"), createElement("p", "stage-title")];
  }

  /** @param {HTMLElement} box @param {boolean} isOther */
  stageIn(box, isOther) {
    const { app, clients } = this;
    // A player or a projector has no room to command, and no inspector.
    if (!clients) return new Stage(box, this.handlers);
    // Commands go to both clusters of a comparison, but not to another branch.
    const takesCommands = () => !isOther || app.comparedBranch === null;
    const ownView = () => (isOther && app.view ? { ...app.view, ...app.view.other } : app.view);
    const hasSwitch = (/** @type {string} */ node) =>
      app.mode.lesson?.controls?.hasSwitch(node) ??
      (app.can("break") && app.mode.held === null && app.mode.controls?.has("nodes") !== false);
    const canCut = (/** @type {string[]} */ nodes) =>
      takesCommands() &&
      Number(app.view?.scene.cluster.datacenters.length) > 1 &&
      (app.mode.lesson?.controls?.hasCutter(nodes) ?? (app.can("break") && app.mode.held === null));
    // If the leader is down, and no election will replace it, that's the obvious next move.
    const canPromote = (/** @type {string} */ node) => {
      const scene = (isOther ? app.view?.other : app.view)?.scene;
      const isStuck = scene && !scene.cluster.failover_us && leaderOf(scene)?.state.status === "down";
      const isUp = scene?.nodes.some(({ id, state }) => id === node && state.status === "up" && !leads(state));
      return isStuck && isUp && !app.view?.other && !app.mode.controls && app.can("break");
    };
    return new Stage(box, {
      ...this.handlers,
      onSelect: (kind, id) => app.selection.select(kind, id, isOther || app.mode.story.side === 1),
      promoterOf: (node) => (canPromote(node) ? () => void app.actions.send({ type: "promote", node }) : null),
      inspectsNodes: () => !app.mode.lesson?.controls,
      onWhy: (id) => app.revisit(id, isOther || app.mode.story.side === 1),
      actionsOf: (client) => {
        if (!takesCommands() || clients.areButtonsMoved) return [];
        return app.mode.lesson?.controls?.actionsOf(client) ?? clients.actionsOf(client, ownView());
      },
      nodeButtonsOf: (client) => (takesCommands() ? clients.nodeButtonsOf(client, ownView()) : null),
      editedKey: () => (app.mode.lesson ? "" : app.key),
      switchOf: (node) => (takesCommands() && hasSwitch(node) ? () => togglePower(app, node) : null),
      cutterOf: (name, nodes) => (canCut(nodes) ? () => void toggleCut(app, name) : null),
    });
  }

  /** @param {View} view */
  draw(view) {
    if (this.row.hidden && !this.clients) return;
    this.row.classList.toggle("paused", !view.isMoving);
    const { other, side } = view;
    if (this.row.dataset.only !== String(side ?? "")) this.row.dataset.only = String(side ?? "");
    if (other && !this.second) this.addSecondStage();
    if (!other && this.second) this.removeSecondStage();
    const [first, second] = shownOnStages(view);
    this.first.draw(first);
    if (second) this.second?.draw(second);
    if (!other) return;
    for (const [i, title] of this.titles.entries()) setText(title, sideNames(view)[side || i] ?? "");
  }

  /** @param {View} view */
  move(view) {
    if (this.row.hidden && !this.clients) return;
    const { isCrowded } = this.first.messages;
    if (isCrowded) this.app.scene_ms = SCENE_MS.crowded;
    // An arrow has to take its message's place in the same frame, or else its line would blink.
    else this.app.scene_ms = this.first.drawing?.picture.gossip.round?.isRunning ? 0 : SCENE_MS.calm;

    // With many messages, don't draw the dots in the same frame as everything else.
    this.hasWaited = this.app.isFresh && isCrowded && !this.hasWaited;
    if (this.hasWaited) return;
    const { speed } = this.app.playhead;
    const fade_us = speed <= FASTEST_FADE && !isRushing(view) ? FADE_US * speed : 0;
    const [first, second] = shownOnStages(view);
    this.first.move(first, fade_us);
    if (second) this.second?.move(second, fade_us);
  }

  addSecondStage() {
    const box = createElement("div", "stage");
    box.id = "stage-other";
    box.setAttribute("role", "group");
    this.titles[1].id = "stage-other-title";
    box.setAttribute("aria-labelledby", this.titles[1].id);
    box.append(this.titles[1]);
    this.first.box.append(this.titles[0]);
    this.row.append(box);
    this.row.classList.add("two");
    this.second = this.stageIn(box, true);
    this.app.redraw();
  }

  removeSecondStage() {
    this.second?.box.remove();
    this.titles[0].remove();
    this.row.classList.remove("two");
    this.second = null;
  }
}
