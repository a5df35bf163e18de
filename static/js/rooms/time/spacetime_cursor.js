/**
 * Move between events with the keyboard: left and right along a lane, and up and down to the nearest event of the next
 * lane. Enter selects the event and goes to its moment. Only one event is in the tab order. Each step focuses a new
 * element, so that screen readers read its name.
 *
 * @import { App } from "../../app.js"
 * @import { Event } from "../../draw/spacetime/causality.js"
 * @import { Lane } from "../../draw/spacetime/layout.js"
 * @import { Kind } from "../../model/selection.js"
 * @import { Flight, Timeline } from "../../model/timeline.js"
 * @import { NodeState, OperationState } from "../../protocol.js"
 * @import { SpaceTime } from "./spacetime.js"
 */
import { beside, courseOf, eventsOn, nearest, sent } from "../../draw/spacetime/causality.js";
import { LABELS, RULER } from "../../draw/spacetime/diagram.js";
import { make } from "../../lib/dom.js";
import { milliseconds, say } from "../../lib/words.js";
import { outcomeOf, what } from "../../model/descriptions.js";
import { carries, messageName } from "../../model/message_descriptions.js";

export class SpaceTimeCursor {
  /** @param {App} app @param {SpaceTime} diagram */
  constructor(app, diagram) {
    this.app = app;
    this.diagram = diagram;
    this.layer = make("div", "st-cursor");
    /** The current event, and which of two diagrams it's in. @type {[side: number, event: Event] | null} */
    this.at = null;
    this.isFocused = false;
    this.forget();
  }

  /** Start over with another run. */
  forget() {
    this.at = null;
    this.renew(say("spacetime.enter"));
  }

  /** Return the focused event. */
  shown() {
    return this.isFocused ? this.at : null;
  }

  /** @param {string} name */
  renew(name) {
    const had = this.isFocused;
    const button = make("button", "st-event");
    button.type = "button";
    button.setAttribute("aria-label", name);
    button.addEventListener("keydown", (event) => this.press(event));
    button.addEventListener("click", () => this.choose());
    button.addEventListener("focus", () => this.light(true));
    button.addEventListener("blur", () => this.light(false));
    this.button = button;
    this.layer.replaceChildren(button);
    if (had) button.focus({ preventScroll: true });
  }

  /** @param {boolean} on */
  light(on) {
    this.isFocused = on;
    // Before the first step, there's nothing to highlight.
    this.diagram.light(this.shown());
  }

  /** Return all lanes of all diagrams, from top to bottom. @returns {[side: number, lane: Lane][]} */
  lanes() {
    return this.diagram.diagrams.flatMap(({ lanes }, side) =>
      lanes.list.map((lane) => /** @type {[number, Lane]} */ ([side, lane])),
    );
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const { key, altKey, ctrlKey, metaKey } = event;
    if (altKey || ctrlKey || metaKey) return;
    const found = this.target(key);
    if (found === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    if (found) this.go(found);
  }

  /**
   * Return the event that a key leads to; null: there is none; undefined: another key.
   * @param {string} key @returns {[side: number, event: Event] | null | undefined}
   */
  target(key) {
    const steps = /** @type {Record<string, 1 | -1>} */ ({ ArrowRight: 1, ArrowLeft: -1, ArrowDown: 1, ArrowUp: -1 });
    const step = steps[key];
    if (step === undefined && key !== "Home" && key !== "End") return undefined;
    const lanes = this.lanes();
    if (!this.at) return this.from(lanes, 0, 1);
    const [side, event] = this.at;
    const place = lanes.findIndex(([other, { id }]) => other === side && id === event.lane);
    if (key === "ArrowUp" || key === "ArrowDown") return this.from(lanes, place + (step ?? 1), step ?? 1);
    const lane = lanes[place]?.[1];
    const timeline = this.diagram.diagrams[side]?.timeline;
    if (!lane || !timeline) return null;
    const found = step
      ? beside(timeline, lane, event, step)
      : eventsOn(timeline, lane, timeline.from_us, Infinity).at(key === "Home" ? 0 : -1);
    return found ? [side, found] : null;
  }

  /**
   * Return the nearest event in the next lane that has one.
   * @param {[number, Lane][]} lanes @param {number} place @param {1 | -1} step @returns {[number, Event] | null}
   */
  from(lanes, place, step) {
    const at_us = this.at?.[1].at_us ?? this.app.playhead.now();
    for (let i = place; i >= 0 && i < lanes.length; i += step) {
      const [side, lane] = /** @type {[number, Lane]} */ (lanes[i]);
      const timeline = this.diagram.diagrams[side]?.timeline;
      const event = timeline && nearest(timeline, lane, at_us);
      if (event) return [side, event];
    }
    return null;
  }

  /** @param {[side: number, event: Event]} there */
  go(there) {
    this.at = there;
    const [side, event] = there;
    const { scroll, scale, diagrams } = this.diagram;
    // Ignore the event under a resting pointer.
    this.diagram.hovered = null;
    scroll.show(scale.x(event.at_us));
    const timeline = diagrams[side]?.timeline;
    if (timeline) this.renew(eventName(timeline, event));
    this.place();
    this.button?.scrollIntoView({ block: "nearest", inline: "nearest" });
  }

  /** Move the focused element to its event. */
  place() {
    const [side, event] = this.at ?? [0, null];
    const { diagrams, scale } = this.diagram;
    const lane = event ? diagrams[side]?.lanes.of.get(event.lane) : diagrams[0]?.lanes.list[0];
    if (!lane || !this.button) return;
    const x = scale.x(event?.at_us ?? this.app.playhead.now());
    const told = `${Math.round(LABELS + x)}px ${Math.round(RULER + lane.y)}px`;
    if (this.button.style.translate !== told) this.button.style.translate = told;
  }

  /** Select the event's thing, and go to its moment. */
  choose() {
    if (!this.at) return;
    const [side, { kind, id, lane, at_us }] = this.at;
    const { app } = this;
    /** @type {Kind} */
    const what =
      kind === "state"
        ? (this.diagram.diagrams[side]?.lanes.of.get(lane)?.kind ?? "node")
        : kind === "send" || kind === "receive"
          ? "message"
          : "operation";
    app.playhead.seek(Math.min(at_us, app.playhead.present()));
    app.selection.select(what, id);
    app.redraw();
  }
}

const ENDINGS = {
  delivered: "spacetime.delivered",
  refused: "spacetime.refused",
  lost: "spacetime.lost",
  held: "spacetime.held",
  in_flight: "spacetime.due",
};

const STATES = {
  up: "spacetime.is_up",
  down: "spacetime.is_down",
  frozen: "spacetime.is_frozen",
  joining: "spacetime.is_joining",
  leaving: "spacetime.is_leaving",
};

/** @param {Timeline} timeline @param {Event} event */
export function eventName(timeline, event) {
  const { kind, id, at_us, lane } = event;
  const at = milliseconds(at_us);
  if (kind === "state") return say("spacetime.state", { lane, at, state: stateName(timeline, id, at_us) });
  if (kind === "invoke" || kind === "respond") {
    const state = /** @type {OperationState} */ (timeline.versions("operation", id).at(-1)?.fields);
    const facts = { id, at, what: what(state), outcome: say(`operation.${outcomeOf(timeline, id, state)}`) };
    return kind === "invoke" ? say("spacetime.invoke", facts) : say("spacetime.respond", facts);
  }
  const flight = timeline.flights[timeline.flightOf.get(id) ?? -1];
  if (!flight) return "";
  return kind === "send"
    ? say("spacetime.send", { course: courseName(flight) })
    : say("spacetime.receive", { course: courseName(flight) });
}

/** @param {Flight} flight */
function courseName(flight) {
  const state = sent(flight);
  const { ending, turns } = courseOf(flight, flight.from_us);
  return say("spacetime.course", {
    message: flight.id,
    what: [messageName(state.type), carries(state)].filter(Boolean).join(" "),
    source: state.source,
    target: state.target,
    sent: milliseconds(state.sent_us),
    ending: say(ENDINGS[ending], { at: milliseconds(turns.at(-1)?.at_us ?? state.due_us) }),
  });
}

/** @param {Timeline} timeline @param {string} id @param {number} at_us */
function stateName(timeline, id, at_us) {
  const node = /** @type {NodeState | null} */ (timeline.at("node", id, at_us));
  if (!node) return timeline.at("client", id, at_us) ? say("spacetime.is_there") : say("spacetime.is_gone");
  const lead = node.role === "leader" ? say("spacetime.leader", { term: node.term ?? 0 }) : "";
  return [say(STATES[node.status]), lead].filter(Boolean).join(", ");
}
