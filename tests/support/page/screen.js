/**
 * The stage and the caption of a run, without a page or a server. Both are drawn immediately, so a test never waits.
 *
 * @import { Handlers } from "../../../static/js/draw/stage_types.js"
 */

import assert from "node:assert/strict";
import { PLAIN } from "../../../static/js/mode.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { Selection } from "../../../static/js/model/selection.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { Elements, hasText } from "./elements.js";
import { changesOfBoth, forgetStyles, useDocument } from "./runs.js";

// Scripts that draw need a document, and their libraries, before they load.
const document = useDocument();
const { loadMarks, Stage } = await import("../../../static/js/draw/stage.js");
const { captionIn, drawCaption } = await import("../../../static/js/rooms/analysis/caption.js");
const { loadSituations } = await import("../../../static/js/model/side_caption.js");
await Promise.all([loadMarks(), loadSituations()]);

/** How long a lost message is marked, as at a room's usual speed. */
const FADE_US = 1500;

/** Return a moment of a run, as the app gives it to its parts. @param {Timeline} timeline @param {number} at_us */
export function viewOf(timeline, at_us, key = "x") {
  const scene = sceneAt(timeline, at_us, key);
  return { timeline, at_us, scene, selection: new Selection(), isMoving: false, other: null, mode: PLAIN };
}

/**
 * Return the buttons and switches of a sandbox. Pressing one only adds its name to a list.
 * @param {string[]} pressed @returns {Handlers}
 */
export function sandboxHandlers(pressed = []) {
  const press =
    (...words) =>
    () =>
      void pressed.push(words.join(" "));
  return {
    actionsOf: (client) => [
      { name: "write", label: "Write", value: "mango", isPrimary: true, run: press("write", client) },
      { name: "read", label: "Read from a majority", shortLabel: "Read", run: press("read", client) },
      { name: "read-one", label: "Read one", run: press("read one", client) },
    ],
    switchOf: (node) => press("switch", node),
    cutterOf: (datacenter) => press("cut", datacenter),
    inspectsNodes: () => true,
    onWhy: (operation) => press("why", operation)(),
  };
}

/**
 * Show the end of a run, as in a sandbox with room for all texts. It has the same parameters as `runAt` in page.js.
 * @param {number | undefined} until_ms @param {[number, object][]} [commands] @param {object} [start]
 */
export async function showRun(until_ms, commands = [], start = {}) {
  const [changes] = await changesOfBoth({ until_ms, commands, ...start });
  forgetStyles();
  const screen = new Screen(Timeline.of(changes), sandboxHandlers());
  return screen.seek(until_ms ?? screen.timeline.until_us / 1000);
}

/** Show the end of an incident, such as `stale-leader`, or of its fix, `stale-leader/fix`. @param {string} incident */
export const showIncident = (incident) => showRun(undefined, [], { incident });

export class Screen extends Elements {
  /** @param {Timeline} timeline @param {Handlers | null} handlers @param {object} [options] those of the stage */
  constructor(timeline, handlers, options) {
    super();
    this.timeline = timeline;
    this.selection = new Selection();
    this.at_us = timeline.from_us;
    /** What the page adds to each view, such as its `mode`. */
    this.view = {};
    /** The options of the caption. */
    this.wording = { suggests: true };
    this.key = "x";
    this.root = document.createElement("div");
    this.root.innerHTML =
      '<p id="caption"></p><div id="stage" class="stage" style="font-size:16px;padding-top:0"></div>';
    [this.caption, this.box] = this.root.children;
    this.stage = new Stage(this.box, handlers, options);
    this.setSize(900, 640);
  }

  /** @param {number} width @param {number} height in pixels */
  setSize(width, height) {
    if (width === this.box.clientWidth && height === this.box.clientHeight) return;
    for (const [name, value] of Object.entries({ clientWidth: width, clientHeight: height }))
      Object.defineProperty(this.box, name, { value, configurable: true });
    this.stage.roster = "";
  }

  /** @param {number} width @param {number} height in pixels */
  resize(width, height) {
    this.setSize(width, height);
    return this.draw();
  }

  /** @param {number} at_ms */
  seek(at_ms) {
    this.at_us = Math.round(at_ms * 1000);
    return this.draw();
  }

  /** @param {Parameters<Selection["select"]>} thing */
  select(...thing) {
    this.selection.select(...thing);
    return this.draw();
  }

  draw() {
    const { timeline, at_us, selection } = this;
    const key = timeline.at("operation", selection.thing?.id ?? "", at_us)?.key ?? this.key;
    this.shown = { ...viewOf(timeline, at_us, key), selection, ...this.view };
    this.stage.draw(this.shown);
    this.stage.move(this.shown, FADE_US);
    // With many messages, the cards wait for the next frame.
    if (this.stage.areCardsDue) this.stage.move(this.shown, FADE_US);
    drawCaption(this.caption, captionIn(this.shown, this.wording));
    return this;
  }

  /** Assert that an element has a text. @param {string} selector @param {string | RegExp} text a part of it */
  shows(selector, text) {
    const texts = this.texts(selector);
    assert.ok(texts.some(hasText(text)), `${selector} doesn't show “${text}”, but ${JSON.stringify(texts)}`);
  }

  /** Assert that the only element has exactly this text. @param {string} selector @param {string} text */
  reads(selector, text) {
    assert.equal(this.text(selector), text);
  }
}
