/**
 * Finished runs in the frame, one step at a time. Next plays a step, and Back rewinds the cluster with the text. The
 * slider ends where the step does. The buttons are the macro `step_actions` in templates/rooms/parts/frame.html.
 *
 * @import { Change } from "../wire.js"
 *
 * @typedef {object} Step
 * @property {readonly Change[]} changes of its whole run
 * @property {number} from_us
 * @property {number} until_us
 * @property {string | null} [operation] the stage marks its quorum at the end
 * @property {() => void} showText
 * @property {string} [nextLabel] what the forward button says instead of "Next"
 * @property {() => void} [finish] what it does in the last step
 */

import { announce, spokenText } from "../lib/announcer.js";
import { hasModifier, setLabel } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { PLAIN } from "../mode.js";
import { withStory } from "../model/picture_mode.js";
import { Timeline } from "../model/timeline.js";
import { FramedPlayback } from "./framed_playback.js";

/** A longer step plays faster. */
const STEP_MAX_MS = 9000;

export class StepPlayer {
  /** @param {HTMLElement} root the element with the class `frame` */
  constructor(root) {
    this.root = root;
    this.mode = PLAIN;
    this.playback = new FramedPlayback(root, { modeOf: () => this.mode });
    this.frame = this.playback.frame;
    const { app } = this.playback;
    /** @type {Step[]} */
    this.steps = [];
    this.place = 0;
    this.back = app.element("step-back");
    this.next = app.element("step-next");
    this.back.addEventListener("click", () => this.go(this.place - 1));
    // One fast click too many must not leave the last step.
    this.next.addEventListener("click", ({ detail }) => (detail < 2 ? this.goOn() : this.go(this.place + 1)));
    root.addEventListener("keydown", (event) => this.press(event));
  }

  /** Switch to other steps, and play the first. @param {Step[]} steps */
  start(steps) {
    this.steps = steps;
    this.place = -1;
    this.frame.open("text");
    this.go(0);
  }

  /** What the forward button says. */
  get nextLabel() {
    return this.steps[this.place]?.nextLabel ?? t("walkthrough.next");
  }

  /** Do what the forward button says. */
  goOn() {
    this.steps[this.place]?.finish?.();
    this.go(this.place + 1);
  }

  /** Play the step from a moment on. @param {number} from_us */
  playFrom(from_us) {
    this.playback.play({ from_us, operation: this.steps[this.place]?.operation, within_ms: STEP_MAX_MS });
  }

  /** Play a later step, or show how an earlier one ended. Do nothing if there's no such step. @param {number} place */
  go(place) {
    const step = this.steps[place];
    if (!step) return;
    const { changes, until_us } = step;
    // The space-time view would give later steps away.
    const timeline = Timeline.of(changes, until_us);
    const from_us = place < this.place ? until_us : step.from_us;
    this.place = place;
    this.mode = withStory(PLAIN, { bystanders: idleClientsIn(changes) });
    this.playback.show({ timeline }, { to_us: until_us }, from_us);
    this.playFrom(from_us);
    this.frame.showSteps({ place, count: this.steps.length, go: (chosen) => this.go(chosen) });
    this.back.setAttribute("aria-disabled", String(place === 0));
    setLabel(this.next, this.nextLabel);
    step.showText();
    const story = this.root.querySelector(".frame-text:not([hidden]) .frame-story");
    announce(spokenText(story), this);
  }

  /** The arrow keys go through the steps, except in the cluster and its time control. @param {KeyboardEvent} event */
  press(event) {
    const direction = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!direction || hasModifier(event) || /** @type {Element} */ (event.target).closest(".world")) return;
    event.preventDefault();
    this.go(this.place + direction);
  }
}

/** Return the clients that have no operation in a whole run. @param {readonly Change[]} changes */
function idleClientsIn(changes) {
  const active = changes.flatMap(({ fields }) => (fields?.kind === "operation" ? [fields.client] : []));
  return changes.filter(({ kind, id }) => kind === "client" && !active.includes(id)).map(({ id }) => id);
}
