/**
 * The ways in which pages show a run. A test names one in words, such as "2.5 ms, phone, lesson, node n2": a moment,
 * a size, a kind of page, and any of the extras below.
 */

import assert from "node:assert/strict";
import { PLAIN } from "../../../static/js/mode.js";
import { hiding, withStory } from "../../../static/js/model/picture_mode.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { joinedAt } from "./runs.js";
import { Screen, sandboxHandlers, viewOf } from "./screen.js";

/** The stage's width and height in pixels. */
export const SIZES = {
  projector: [1800, 800],
  desktop: [940, 540],
  laptop: [910, 400],
  tablet: [700, 460],
  half: [453, 430],
  strip: [720, 210],
  phone: [375, 319],
  "tall phone": [390, 520],
  "low phone": [360, 240],
  tiny: [320, 145],
};

const noop = () => {};
const levelActions = () => [
  { name: "write", label: "Write", value: "mango", level: "LOCAL_QUORUM", isPrimary: true, run: noop },
  { name: "cas", label: "Compare and set", shortLabel: "Claim", level: "SERIAL", isDisabled: true, run: noop },
  { name: "read", label: "Read", level: "ONE", run: noop },
];

/** The handlers and the options of each kind of page's stage, and its story. */
export const PAGES = {
  sandbox: { handlers: sandboxHandlers() },
  levels: { handlers: { ...sandboxHandlers(), actionsOf: levelActions, promoterOf: (id) => id === "n2" && noop } },
  lesson: {
    handlers: {
      actionsOf: (client) => (client === "A" ? sandboxHandlers().actionsOf(client).slice(0, 1) : []),
      switchOf: (node) => (node === "n1" ? null : noop),
      toolOf: (node) => (node === "n3" ? { label: "Repair", description: "Repair n3", run: noop } : null),
    },
    story: { hasGossip: false, bystanders: ["B"] },
  },
  player: { handlers: {}, story: { hasGossip: true } },
  picture: { handlers: null, options: { isPicture: true } },
  thumbnail: { handlers: {}, options: { isSmall: true } },
};

/** Replace the words on nodes, cards, and messages, as the lab does. */
const withOwnWords = (picture) => ({
  ...picture,
  hasNoArches: true,
  nodes: picture.nodes.map((node) => ({ ...node, status: "disk" })),
  clients: picture.clients.map((card) => ({
    ...card,
    operation: card.operation && { ...card.operation, state: {} },
    words: { verb: "calls", blank: "", verdict: "Stuck", reason: "It waits in line 3." },
  })),
  contentsOf: (id) => ({ value: null, text: `a text of ${id} that is too long for a label` }),
});

/** What else a page can do to a view. */
export const EXTRAS = {
  moving: () => ({ isMoving: true }),
  "hides threshold": (mode) => ({ mode: hiding(mode, { threshold: true }) }),
  "hides quorums": (mode) => ({ mode: hiding(mode, { quorums: true }) }),
  "hides rule": (mode) => ({ mode: hiding(mode, { rule: true, holds: true }) }),
  "own words": (mode) => ({ mode: { ...mode, describe: withOwnWords } }),
};

/** Shows one run in many ways. As in a real page, a stage stays, and only redraws what has changed. */
export class Viewer {
  /** @param {any[][]} changes those of the run's cluster, and of its comparison cluster */
  constructor([changes, compared]) {
    this.changes = changes;
    this.timeline = Timeline.of(changes);
    this.comparison = compared.length ? Timeline.of(compared) : null;
    /** By kind of page. @type {Record<string, Screen>} */
    this.screens = {};
  }

  /** Draw a view, and return its screen. @param {string} description */
  show(description) {
    const [moment, size, page, ...extras] = description.split(", ");
    const { handlers, options, story } = PAGES[page];
    const view = { mode: withStory(PLAIN, story) };
    this.screens[page] ??= new Screen(this.timeline, handlers, options);
    const screen = Object.assign(this.screens[page], { timeline: this.timeline, key: "x", view });
    screen.at_us = Math.round(parseFloat(moment) * 1000);
    screen.wording = { suggests: page === "sandbox" };
    screen.selection.clear();
    screen.stage.reducedMotion = { matches: false };
    screen.setSize(...SIZES[size]);
    for (const extra of extras) this.add(extra, screen);
    return screen.draw();
  }

  /** @param {string} extra @param {Screen} screen */
  add(extra, screen) {
    // For example, "operation op2, with op1" compares two operations, and "offered" means that the page has selected it.
    const [kind, id] = extra.split(" ");
    if (extra in EXTRAS) Object.assign(screen.view, EXTRAS[extra](screen.view.mode));
    else if (extra === "reduced motion") screen.stage.reducedMotion = { matches: true };
    else if (extra === "just joined") screen.timeline = joinedAt(this.changes, screen.at_us);
    else if (extra === "compared") this.compare(screen);
    else if (extra === "offered") screen.selection.change({ ...screen.selection.thing, isOffered: true });
    else if (kind === "with") screen.selection.change({ ...screen.selection.thing, pairedWith: id });
    else if (kind === "key") screen.key = id;
    else if (["node", "client", "message", "link", "operation"].includes(kind)) screen.selection.select(kind, id);
    else assert.fail(`There's no extra “${extra}”.`);
  }

  /** Put the comparison cluster next to the stage. @param {Screen} screen */
  compare(screen) {
    const other = viewOf(this.comparison, screen.at_us);
    Object.assign(screen.view, { other: { timeline: other.timeline, scene: other.scene }, neighbor: other });
    Object.defineProperty(screen.root, "clientWidth", { value: 2 * screen.box.clientWidth, configurable: true });
  }
}

/** Return everything that a screen shows, for a recording. @param {Screen} screen */
export function partsOf({ stage, caption, box }) {
  const layers = [...stage.layers].map(([name, layer]) => [name, [...layer.children]]);
  const { lost, crowd, layer } = stage.messages;
  return {
    caption: [...caption.firstElementChild.children],
    ...Object.fromEntries(layers),
    moving: [lost, crowd, layer].filter((group) => group.firstElementChild),
    buttons: [...stage.controls.children],
    frame: [box, stage.svg, stage.controls].map((element) => element.cloneNode()).concat(stage.svg.firstElementChild),
  };
}
