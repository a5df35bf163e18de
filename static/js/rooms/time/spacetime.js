/**
 * The space-time diagram in the page: its visible part, the playhead, and input.
 *
 * Only a window of the run is drawn. It's three times as wide as the visible part, so that the browser handles most of
 * the scrolling.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Event } from "../../draw/spacetime/causality.js"
 * @import { Lane } from "../../draw/spacetime/layout.js"
 * @import { Kind } from "../../model/selection.js"
 * @import { Flight, Timeline } from "../../model/timeline.js"
 * @import { NodeState, OperationState } from "../../protocol.js"
 */
import { beside, courseOf, eventsOn, isDelivered, nearest, sent } from "../../draw/spacetime/causality.js";
import { Diagram, drawRuler, HEAD, LABELS, RULER } from "../../draw/spacetime/diagram.js";
import { TimeScale } from "../../draw/spacetime/layout.js";
import { mark, px, set } from "../../draw/svg.js";
import { byId, createElement, setText } from "../../lib/dom.js";
import { milliseconds, t } from "../../lib/words.js";
import { outcomeOf, roleName, what } from "../../model/descriptions.js";
import { carries, messageName } from "../../model/message_descriptions.js";
import { sideNames } from "../analysis/comparison_titles.js";
import { SpaceTimeScroll } from "./spacetime_scroll.js";

/** Space for the title above each of two diagrams. */
const TITLE = 24;
/** In pixels of the scale. */
const GROWTH = 8;
const SCROLLED = 16;

/** @implements {Part} */
export class SpaceTime {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("spacetime", HTMLElement);
    this.reading = createElement("p", "st-reading");
    this.reading.setAttribute("aria-hidden", "true");
    this.plane = createElement("div", "st-plane");
    this.ruler = createElement("div", "st-ruler");
    this.rulerSvg = this.ruler.appendChild(mark("svg", { "aria-hidden": "true" }));
    this.rulerLayer = this.rulerSvg.appendChild(mark("g"));
    this.grip = createElement("div", "st-grip");
    this.ruler.append(createElement("span", "st-corner", t("spacetime.unit")), this.grip);
    this.labels = createElement("div", "st-labels");
    this.drawing = mark("svg", { class: "st-drawing", "aria-hidden": "true" });
    this.head = createElement("div", "st-head");
    this.scroll = new SpaceTimeScroll(
      app,
      () => this.scale,
      () => requestAnimationFrame(() => this.resize()),
    );
    this.scroll.box.append(this.plane);
    this.cursor = new SpaceTimeCursor(app, this);
    this.plane.append(this.ruler, this.labels, this.drawing, this.head, this.cursor.layer);
    const foot = createElement("div", "st-foot");
    foot.append(this.reading, this.scroll.button);
    const frame = createElement("div", "st-frame");
    frame.append(this.scroll.box, foot);
    this.box.replaceChildren(frame, legend());
    this.scale = new TimeScale(0);
    /** @type {Diagram[]} */
    this.diagrams = [];
    /** @type {View | null} */
    this.view = null;
    /** The height of all lanes. */
    this.height = 0;
    this.last_drawn = { labels: "", plane: "", ruler: "" };
    this.placed = { x: -1, from: -1, to: -1, height: -1, now: 0, visibleFrom: 0 };
    /** @type {Element | null} */
    this.hovered = null;
    /** The last selection that was checked for this. @type {import("../../model/selection.js").Thing | null} */
    this.pointed = null;
    this.scroll.listen(this.plane, this.ruler);
    this.plane.addEventListener("pointerover", (event) => this.hover(/** @type {Element} */ (event.target)));
    this.plane.addEventListener("pointerleave", () => this.hover(null));
    this.plane.addEventListener("click", (event) => this.click(/** @type {Element} */ (event.target)));
    this.plane.addEventListener("contextmenu", (event) => this.menu(event));
  }

  // Drawing

  /** @param {View} view */
  draw(view) {
    this.view = view;
    const timelines = view.other ? [view.timeline, view.other.timeline] : [view.timeline];
    if (
      timelines.length !== this.diagrams.length ||
      timelines.some((timeline, i) => this.diagrams[i]?.timeline !== timeline)
    )
      this.begin(timelines);
    this.scale.extend(timelines);
    this.layOut();
    this.point(view);
    this.paint();
    this.cursor.place();
  }

  /** Scroll to an operation that a lesson selects, once. @param {View} view */
  point({ selection: { thing }, timeline }) {
    if (thing === this.pointed || !this.scroll.width) return;
    this.pointed = thing;
    const operation =
      thing?.isOffered && thing.kind === "operation" ? timeline.at("operation", thing.id, Infinity) : null;
    if (!operation) return;
    this.scroll.setFollowing(false);
    this.scroll.show(this.scale.x(operation.invoked_us), this.scale.x(operation.responded_us ?? operation.invoked_us));
  }

  /** Lay out in the next frame, so that marks don't move while the user clicks one. */
  resize() {
    if (!this.view || !this.scroll.height) return;
    this.layOut();
    this.paint();
    this.cursor.place();
  }

  /** Start with another run, or another part of the same run. @param {Timeline[]} timelines */
  begin(timelines) {
    this.scroll.keepMoment(() => {
      this.scale = new TimeScale(Math.min(...timelines.map(({ from_us }) => from_us)));
      this.scale.extend(timelines);
    });
    this.drawing.replaceChildren();
    this.diagrams = timelines.map((timeline) => new Diagram(this.drawing.appendChild(mark("g")), timeline));
    this.hovered = null;
    this.cursor.forget();
  }

  layOut() {
    const { view, scale, diagrams } = this;
    if (!view) return;
    const two = diagrams.length > 1;
    const room = (this.scroll.height - RULER - 6) / diagrams.length - (two ? TITLE : 0);
    let top = 0;
    for (const diagram of diagrams) top = diagram.layOut(top + (two ? TITLE : 0), room).bottom;
    this.height = Math.ceil(top + 6);
    // Next to the stage, the diagram gets just the height that its lanes need.
    const least = diagrams.reduce((sum, { lanes }) => sum + HEAD + lanes.least + (two ? TITLE : 0), RULER + 8);
    this.box.style.setProperty("--least", `${least}px`);
    const size = {
      width: `${Math.ceil(LABELS + scale.width + 2 * this.scroll.width)}px`,
      height: `${RULER + this.height}px`,
    };
    const plane = JSON.stringify(size);
    if (plane !== this.last_drawn.plane) {
      this.last_drawn.plane = plane;
      Object.assign(this.plane.style, size);
    }
    this.name(view, top);
  }

  /** Draw the names of the lanes. @param {View} view @param {number} height */
  name(view, height) {
    const { selection } = view;
    const titles = sideNames(view);
    const signature = JSON.stringify([selection.thing, titles, this.diagrams.map(({ lanes }) => lanes.key)]);
    if (signature === this.last_drawn.labels) return;
    this.last_drawn.labels = signature;
    const lanes = this.diagrams.map((diagram) => diagram.lanes);
    this.labels.style.height = `${height}px`;
    this.labels.replaceChildren(
      ...lanes.flatMap(({ list, top }, side) => [
        ...(lanes.length > 1 ? [at(createElement("span", "st-title", titles[side]), top - TITLE)] : []),
        ...list.map(({ id, kind, y }) => {
          const label = createElement("span", `st-label ${kind}`, id);
          Object.assign(label.dataset, { kind, id });
          label.classList.toggle("selected", selection.is(kind, id));
          return at(label, y);
        }),
      ]),
    );
    const count = lanes[0]?.list.length ?? 0;
    this.scroll.box.setAttribute("aria-label", t("spacetime.summary", { lanes: count }));
  }

  /** Draw the window around the visible part. */
  paint() {
    const { view, scale, scroll } = this;
    if (!view) return;
    const { from, to } = scroll.window();
    const height = this.height;
    if (from !== this.placed.from || to !== this.placed.to || height !== this.placed.height) {
      this.placed = { ...this.placed, from, to, height };
      set(this.drawing, { viewBox: `${from} 0 ${to - from} ${height}`, width: to - from, height });
      set(this.rulerSvg, { viewBox: `${from} 0 ${to - from} ${RULER}`, width: to - from, height: RULER });
      this.drawing.style.translate = `${from}px`;
      this.rulerSvg.style.translate = `${from}px`;
    }
    const signature = `${from} ${to} ${scale.moments[0]} ${scale.width}`;
    if (signature !== this.last_drawn.ruler) drawRuler(this.rulerLayer, scale, from, to);
    this.last_drawn.ruler = signature;
    this.placed.now = scale.x(this.now_us());
    this.placed.visibleFrom = scroll.left;
    const viewport = {
      scale,
      from,
      to,
      visibleFrom: scroll.left,
      now_us: this.now_us(),
      of: view.scene.key,
      selected: view.selection.thing,
    };
    const scenes = [view.scene, view.other?.scene ?? view.scene];
    for (const [side, diagram] of this.diagrams.entries())
      diagram.draw({ ...viewport, verdict: scenes[side]?.verdict ?? null });
  }

  /** Return how far the run has got. */
  now_us() {
    return Math.max(this.scale.last_us, this.app.playhead.present());
  }

  /** @param {View} view */
  move({ at_us, isLive, isMoving }) {
    const x = Math.round(this.scale.x(at_us) * 4) / 4;
    if (x !== this.placed.x) {
      this.placed.x = x;
      this.head.style.translate = this.grip.style.translate = `${x}px`;
    }
    this.scroll.follow(x, isLive, isMoving);
    // Marks without an end grow with time, even if nothing happens.
    const grown = isLive && isMoving && x > this.placed.now + GROWTH;
    const scrolled = Math.abs(this.scroll.left - this.placed.visibleFrom) > SCROLLED;
    if (grown || scrolled) this.paint();
  }

  // Input

  /**
   * Return a mark's event, and the diagram that it's in.
   * @param {Element | null} element @returns {[side: number, event: Event] | null}
   */
  eventOf(element) {
    const found = /** @type {SVGElement | null} */ (element?.closest("[data-flight], [data-op]") ?? null);
    const side = this.diagrams.findIndex(({ layer }) => found && layer.contains(found));
    const timeline = this.diagrams[side]?.timeline;
    if (!found || !timeline) return null;
    const { flight: message, op } = found.dataset;
    const flight = timeline.flights[timeline.flightOf.get(message ?? "") ?? -1];
    if (flight) {
      const { source, target, sent_us } = flight.versions[0].fields;
      return [
        side,
        isDelivered(flight)
          ? { lane: target, kind: "receive", id: flight.id, at_us: flight.until_us }
          : { lane: source, kind: "send", id: flight.id, at_us: sent_us },
      ];
    }
    const state = timeline.versions("operation", op ?? "").at(-1)?.fields;
    if (!op || !state) return null;
    const answered = state.responded_us !== null;
    return [
      side,
      {
        lane: state.client,
        kind: answered ? "respond" : "invoke",
        id: op,
        at_us: answered ? state.responded_us : state.invoked_us,
      },
    ];
  }

  /** @param {Element | null} element */
  hover(element) {
    const over = element?.closest("[data-flight], [data-op]") ?? null;
    if (over === this.hovered) return;
    this.hovered = over;
    this.light(this.eventOf(over) ?? this.cursor.shown());
  }

  /** @param {[side: number, event: Event] | null} shown */
  light(shown) {
    for (const [side, diagram] of this.diagrams.entries()) diagram.trace(shown?.[0] === side ? shown[1] : null);
    const timeline = shown && this.diagrams[shown[0]]?.timeline;
    setText(this.reading, timeline ? eventName(timeline, shown[1]) : "");
  }

  /** @param {Element} element @returns {[Kind, string] | null} */
  thingOf(element) {
    const found = /** @type {HTMLElement | null} */ (element.closest("[data-flight], [data-op], .st-label"));
    if (!found) return null;
    const { flight: message, op, kind, id } = found.dataset;
    if (message) return ["message", message];
    return op ? ["operation", op] : [/** @type {Kind} */ (kind), id ?? ""];
  }

  /** @param {Element} element */
  click(element) {
    const thing = this.thingOf(element);
    if (thing) this.app.selection.select(...thing);
  }

  /** @param {MouseEvent} event */
  menu(event) {
    const thing = this.thingOf(/** @type {Element} */ (event.target));
    if (!thing || !this.app.canAct) return;
    event.preventDefault();
    document.dispatchEvent(
      new CustomEvent("menu", { detail: { kind: thing[0], id: thing[1], at: { x: event.clientX, y: event.clientY } } }),
    );
  }
}

/** @template {HTMLElement} E @param {E} element @param {number} y */
function at(element, y) {
  element.style.top = `${px(y)}px`;
  return element;
}

function legend() {
  const list = createElement("ul", "st-legend");
  list.setAttribute("aria-hidden", "true");
  const kinds = /** @type {const} */ ([
    ["request", t("spacetime.legend.request"), "M2 7H30", "M34 7l-9 4v-8z"],
    ["reply", t("spacetime.legend.reply"), "M2 7H27", "M34 7A3.5 3.5 0 1 1 27 7A3.5 3.5 0 1 1 34 7Z"],
    ["exchange", t("spacetime.legend.gossip"), "M2 7H24", "M34 7l-5 4l-5 -4l5 -4z"],
    ["request lost", t("spacetime.legend.lost"), "M2 7H30", "M24 2l10 10M34 2l-10 10"],
  ]);
  for (const [className, text, line, end] of kinds) {
    const item = createElement("li");
    const svg = mark("svg", { viewBox: "0 0 36 14", width: 36, height: 14 });
    const group = svg.appendChild(mark("g", { class: `st-message ${className}`, "data-color": "none" }));
    group.append(mark("path", { class: "st-line", d: line }), mark("path", { class: "st-end", d: end }));
    item.append(svg, text);
    list.append(item);
  }
  return list;
}

/**
 * Move between events with the keyboard: left and right along a lane, and up and down to the nearest event of the next
 * lane. Enter selects the event and goes to its moment. Only one event is in the tab order. Each step focuses a new
 * element, so that screen readers read its name.
 */
class SpaceTimeCursor {
  /** @param {App} app @param {SpaceTime} diagram */
  constructor(app, diagram) {
    this.app = app;
    this.diagram = diagram;
    this.layer = createElement("div", "st-cursor");
    /** The current event, and which of two diagrams it's in. @type {[side: number, event: Event] | null} */
    this.at = null;
    this.isFocused = false;
    this.forget();
  }

  /** Start over with another run. */
  forget() {
    this.at = null;
    this.renew(t("spacetime.enter"));
  }

  /** Return the focused event. */
  shown() {
    return this.isFocused ? this.at : null;
  }

  /** @param {string} name */
  renew(name) {
    const wasFocused = this.isFocused;
    const button = createElement("button", "st-event");
    button.type = "button";
    button.setAttribute("aria-label", name);
    button.addEventListener("keydown", (event) => this.press(event));
    button.addEventListener("click", () => this.choose());
    button.addEventListener("focus", () => this.light(true));
    button.addEventListener("blur", () => this.light(false));
    this.button = button;
    this.layer.replaceChildren(button);
    if (wasFocused) button.focus({ preventScroll: true });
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

  /** @param {[side: number, event: Event]} destination */
  go(destination) {
    this.at = destination;
    const [side, event] = destination;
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
    const translation = `${Math.round(LABELS + x)}px ${Math.round(RULER + lane.y)}px`;
    if (this.button.style.translate !== translation) this.button.style.translate = translation;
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
function eventName(timeline, event) {
  const { kind, id, at_us, lane } = event;
  const at = milliseconds(at_us);
  if (kind === "state") return t("spacetime.state", { lane, at, state: stateName(timeline, id, at_us) });
  if (kind === "invoke" || kind === "respond") {
    const state = /** @type {OperationState} */ (timeline.versions("operation", id).at(-1)?.fields);
    const facts = { id, at, what: what(state), outcome: t(`operation.${outcomeOf(timeline, id, state)}`) };
    return kind === "invoke" ? t("spacetime.invoke", facts) : t("spacetime.respond", facts);
  }
  const flight = timeline.flights[timeline.flightOf.get(id) ?? -1];
  if (!flight) return "";
  return kind === "send"
    ? t("spacetime.send", { course: courseName(timeline, flight) })
    : t("spacetime.receive", { course: courseName(timeline, flight) });
}

/** @param {Timeline} timeline @param {Flight} flight */
function courseName(timeline, flight) {
  const state = sent(flight);
  const { ending, turns } = courseOf(flight, flight.from_us);
  return t("spacetime.course", {
    message: flight.id,
    what: [messageName(state.type), carries(state, timeline)].filter(Boolean).join(" "),
    source: state.source,
    target: state.target,
    sent: milliseconds(state.sent_us),
    ending: t(ENDINGS[ending], { at: milliseconds(turns.at(-1)?.at_us ?? state.due_us) }),
  });
}

/** @param {Timeline} timeline @param {string} id @param {number} at_us */
function stateName(timeline, id, at_us) {
  const node = /** @type {NodeState | null} */ (timeline.at("node", id, at_us));
  if (!node) return timeline.at("client", id, at_us) ? t("spacetime.is_there") : t("spacetime.is_gone");
  return [t(STATES[node.status]), roleName(node)].filter(Boolean).join(", ");
}
