/**
 * A short run on its own stage, one step at a time. The server tells the steps (webapp/rooms/walkthrough.py).
 *
 * @import { Facts } from "../lib/words.js"
 * @import { Timeline } from "../model/timeline.js"
 *
 * @typedef {{ code: string, facts: Facts, nodes: string[] }} Sentence
 * @typedef {{ until_us: number, sentences: Sentence[], operation: string | null }} Step
 * @typedef {{ packed: string, steps: Step[] }} Walkthrough
 */
import { html, nothing } from "lit";
import { Stage } from "../draw/stage.js";
import { make } from "../lib/dom.js";
import { keepLanguage } from "../lib/http.js";
import { loadStyles } from "../lib/styles.js";
import { show } from "../lib/templates.js";
import { say } from "../lib/words.js";
import { history } from "../model/history.js";
import { sceneAt } from "../model/scene.js";
import { Selection } from "../model/selection.js";

/** Viewing time from one event to the next, whether a message travels or a timeout passes. */
const HOP_MS = 500;
const STEP_MAX_MS = 2500;
/** Longer lists of nodes are only counted. */
const NAMED_MAX = 5;

export class WalkthroughPlayer {
  /** @param {HTMLElement} root */
  constructor(root) {
    this.root = root;
    root.classList.add("walkthrough");
    this.styled = loadStyles("walkthrough");
    this.box = make("div", "stage");
    // The sentences say everything that the picture shows.
    this.box.inert = true;
    this.stage = new Stage(this.box, null);
    /** @type {(Walkthrough & { timeline: Timeline, ending: unknown }) | null} */
    this.run = null;
    this.place = 0;
    /** Draws the next frame of the current step. @type {FrameRequestCallback | null} */
    this.animation = null;
    this.redraw = () => {};
    new ResizeObserver(() => this.box.clientWidth && this.redraw()).observe(this.box);
    root.addEventListener("keydown", (event) => {
      const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (!by || event.altKey || event.metaKey) return;
      event.preventDefault();
      this.go(this.place + by);
    });
  }

  /**
   * Load a run, and play its first step. If it doesn't load, the player says so.
   * @param {Walkthrough} walkthrough
   * @param {unknown} [ending] a template to show with the last step
   */
  async load(walkthrough, ending = nothing) {
    this.stop();
    const loading = (this.loading = history("history", { method: "POST", body: walkthrough.packed }).catch(() => null));
    const [found] = await Promise.all([loading, this.styled]);
    if (this.loading !== loading) return;
    if (!found) return show(html`<p class="caption" role="alert">${say("walkthrough.failed")}</p>`, this.root);
    this.run = { ...walkthrough, timeline: found.timeline, ending };
    this.go(0);
    /** @type {HTMLElement | null} */ (this.root.querySelector(".walkthrough-next"))?.focus();
  }

  /** Stop playing, and show nothing. */
  stop() {
    this.run = this.animation = this.loading = null;
    show(nothing, this.root);
  }

  /** Play a step, if it exists. @param {number} place from 0 */
  go(place) {
    const step = this.run?.steps[place];
    if (!this.run || !step) return;
    this.place = place;
    const { steps, packed, ending, timeline } = this.run;
    const isLast = place === steps.length - 1;
    const dot = (/** @type {Step} */ _, /** @type {number} */ i) =>
      html`<button type="button" aria-label=${say("walkthrough.step", { number: i + 1 }, steps.length)} aria-current=${i === place ? "step" : nothing} @click=${() => this.go(i)}></button>`;
    show(
      html`<p class="caption" role="status">${step.sentences.map(sentenceText).join(" ")}</p>
        ${this.box}
        <div class="walkthrough-ending">
          ${isLast ? html`${ending} <a class="button" target="_blank" rel="noopener" href=${keepLanguage(`run#${packed}`)}>${say("walkthrough.open")}</a>` : nothing}
        </div>
        <div class="walkthrough-controls">
          <button class="button" type="button" aria-disabled=${place === 0} @click=${() => this.go(place - 1)}>${say("walkthrough.back")}</button>
          <div class="walkthrough-dots">${steps.map(dot)}</div>
          <button class="button walkthrough-next ${isLast ? "" : "primary"}" type="button" @click=${() => this.go(isLast ? 0 : place + 1)}>${say(isLast ? "walkthrough.replay" : "walkthrough.next")}</button>
        </div>`,
      this.root,
    );
    this.animate(timeline, steps[place - 1]?.until_us ?? 0, step);
  }

  /** @param {Timeline} timeline @param {number} from_us @param {Step} step */
  animate(timeline, from_us, { until_us, operation }) {
    /** @type {number[]} */
    const moments = [];
    // Skip the wait for the first event if nothing moves.
    const moves = timeline.inFlight(from_us).some(([, { fate }]) => fate === "in_flight");
    for (let at_us = moves ? from_us : timeline.momentAfter(from_us); at_us != null && at_us < until_us; at_us = timeline.momentAfter(at_us)) moments.push(at_us);
    const hop_ms = Math.min(HOP_MS, STEP_MAX_MS / moments.length);
    const selection = new Selection();
    /** @type {number | undefined} */
    let start_ms;
    const next = (/** @type {number} */ now_ms) => {
      if (this.animation !== next) return;
      start_ms ??= now_ms;
      const hops = this.stage.calm.matches ? moments.length : (now_ms - start_ms) / hop_ms;
      const [before_us = until_us, after_us = until_us] = moments.slice(Math.floor(hops));
      const at_us = before_us + (after_us - before_us) * (hops % 1);
      const isMoving = at_us < until_us;
      if (isMoving) requestAnimationFrame(next);
      else if (operation) selection.select("operation", operation);
      const scene = sceneAt(timeline, at_us, "x");
      if (!scene) return;
      const shown = { scene, timeline, at_us, isMoving, selection };
      this.redraw = () => {
        this.stage.draw(shown);
        this.stage.move(shown, until_us - from_us);
      };
      this.redraw();
    };
    this.animation = next;
    requestAnimationFrame(next);
  }
}

/** @param {Sentence} sentence */
function sentenceText({ code, facts, nodes }) {
  const sorted = [...nodes].sort(new Intl.Collator("en", { numeric: true }).compare);
  const named = nodes.length > NAMED_MAX ? say("walkthrough.nodes", {}, nodes.length) : new Intl.ListFormat(document.documentElement.lang).format(sorted);
  const count = facts.count ?? facts.records;
  return say(code, { ...facts, nodes: named, type: say(`message.${facts.type}`), reason: say(`reason.${facts.code}`) }, typeof count === "number" ? count : undefined);
}
