/**
 * The space-time diagram in the page: its visible part, the playhead, and input.
 *
 * Only a window of the run is drawn. It's three times as wide as the visible part, so that the browser handles most of
 * the scrolling.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { LaneEvent } from "../../draw/spacetime/causality.js"
 * @import { Lane } from "../../draw/spacetime/layout.js"
 * @import { Kind, Thing } from "../../model/selection.js"
 * @import { Timeline } from "../../model/timeline.js"
 *
 * @typedef {[diagram: Diagram, event: LaneEvent]} Spot an event, and which of two diagrams it's in
 */
import { html, nothing, render } from "lit";
import { beside, eventsOn, isDelivered, nearest, sent } from "../../draw/spacetime/causality.js";
import { Diagram, drawRuler, LABELS, RULER } from "../../draw/spacetime/diagram.js";
import { Excerpt } from "../../draw/spacetime/excerpt.js";
import { ExcerptScale } from "../../draw/spacetime/excerpt_scale.js";
import { FRAMED_STRETCH_MAX, TimeScale } from "../../draw/spacetime/layout.js";
import { describeDiagram, eventName } from "../../draw/spacetime/sentences.js";
import { proofOf, violationCaption } from "../../draw/spacetime/violation.js";
import { mark, px, set } from "../../draw/svg.js";
import { createElement, hasModifier, setText, toast } from "../../lib/dom.js";
import { style } from "../../lib/templates.js";
import { clientName, t } from "../../lib/words.js";
import { addCaption, drawCaption } from "../analysis/caption.js";
import { sideNames } from "../analysis/comparison_titles.js";
import { SpaceTimeScroll } from "./spacetime_scroll.js";
import { SpaceTimeText } from "./spacetime_text.js";

/** Space for the title above each of two diagrams. */
const TITLE = { roomy: 24, tight: 16 };
/** Paint again once the playhead has moved, or the user has scrolled, this many pixels. */
const GROWTH = 8;
const SCROLLED = 16;
/** Space below the last lane. */
const BOTTOM_MARGIN = { plain: 2, withButton: 34 };
/** A run that has outgrown its box gets this share of the width, so that the scale doesn't change with every event. */
const REFITTED = 0.7;

/** @implements {Part} */
export class SpaceTime {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = app.element("spacetime");
    this.reading = createElement("p", "card small st-reading");
    this.reading.setAttribute("aria-hidden", "true");
    this.plane = createElement("div", "st-plane");
    this.ruler = createElement("div", "st-ruler");
    this.rulerSvg = this.ruler.appendChild(mark("svg", { "aria-hidden": "true" }));
    this.rulerLayer = this.rulerSvg.appendChild(mark("g"));
    this.grip = createElement("div", "st-grip");
    this.ruler.append(createElement("span", "st-corner"), this.grip);
    this.labels = createElement("div", "st-labels");
    this.drawing = mark("svg", { class: "st-drawing", "aria-hidden": "true" });
    this.head = createElement("div", "st-head");
    this.scroll = new SpaceTimeScroll(
      app,
      () => this.scale,
      () => this.view && !this.box.hidden && this.draw(this.view),
    );
    this.scroll.box.append(this.plane);
    this.cursor = new SpaceTimeCursor(app, this);
    this.plane.append(this.ruler, this.labels, this.drawing, this.head, this.cursor.layer);
    const foot = createElement("div", "st-foot");
    this.save = createElement("button", "button small st-download", t("spacetime.download"));
    this.save.addEventListener("click", () => void this.download().catch(() => toast(t("share.failed"))));
    this.text = new SpaceTimeText(() => this.describe());
    foot.append(this.reading, this.scroll.button, this.save, this.text.button);
    const frame = createElement("div", "st-frame");
    frame.append(this.scroll.box, foot, this.text.box);
    this.caption = addCaption(this.box, "st-caption");
    this.box.append(frame);
    this.scale = new TimeScale(0);
    /** The only part of the run to show; null: all of it. @type {Excerpt | null} */
    this.excerpt = null;
    /** The runs that the diagrams are made of. @type {Timeline[]} */
    this.runs = [];
    /** The width of the box when the scale was chosen. */
    this.fittedWidth = 0;
    this.isTight = false;
    this.isFramed = false;
    /** @type {Diagram[]} */
    this.diagrams = [];
    /** @type {View | null} */
    this.view = null;
    /** The height of all lanes. */
    this.height = 0;
    this.last_drawn = { labels: "", ruler: "" };
    this.placed = { x: -1, from: -1, to: -1, height: -1, now: 0, visibleFrom: 0 };
    /** @type {Element | null} */
    this.hovered = null;
    /** The last selection that `scrollToOffered` has handled. @type {Thing | null} */
    this.lastSelection = null;
    this.scroll.listen(this.plane, this.ruler);
    this.plane.addEventListener("pointerover", (event) => this.hover(/** @type {Element} */ (event.target)));
    this.plane.addEventListener("pointerleave", () => this.hover(null));
    this.plane.addEventListener("click", (event) => this.click(/** @type {Element} */ (event.target)));
    this.plane.addEventListener("contextmenu", (event) => this.rightClick(event));
  }

  // Drawing

  /** @param {View} view */
  draw(view) {
    this.view = view;
    const [first, second] = sidesOf(view);
    this.fit(view);
    // While the cluster runs by itself, the diagram follows it, instead of staying at its first violation.
    const isRunningOn = view.scene.traffic !== null && view.isMoving;
    const caption = second || isRunningOn ? null : violationCaption(first, this.excerpt !== null);
    this.caption.hidden = !caption;
    if (caption) drawCaption(this.caption, caption);
    this.layOut();
    this.scrollToOffered(view);
    this.keepInView(caption ? first : null);
    this.paint();
    this.cursor.place();
    this.text.update();
  }

  /** Return each diagram in words. Only two have titles. */
  describe() {
    const { view, diagrams, scale } = this;
    if (!view) return [];
    return sidesOf(view).map((shown, side) => ({
      title: diagrams.length > 1 ? (sideNames(view)[side] ?? "") : "",
      ...describeDiagram(diagrams[side], shown, scale.moments[0] - 1),
    }));
  }

  /** Choose a new scale for another run or box, and for a run that has outgrown its box. @param {View} view */
  fit(view) {
    const timelines = sidesOf(view).map(({ timeline }) => timeline);
    const excerpt = Excerpt.of(view.mode.story.excerpt, view.timeline, timelines);
    const hasSameTimelines =
      timelines.length === this.runs.length &&
      timelines.every((timeline, i) => this.runs[i] === timeline) &&
      excerpt?.key === this.excerpt?.key;
    this.runs = timelines;
    this.excerpt = excerpt;
    const { width, isTight } = this.scroll;
    const hasSameBox = width === this.fittedWidth && isTight === this.isTight;
    this.fittedWidth = width;
    this.isTight = isTight;
    this.box.classList.toggle("tight", isTight);
    this.isFramed = this.box.closest(".frame, [data-fitted]") !== null;
    this.save.hidden = isTight || this.isFramed;

    const stretchMax = this.isFramed ? FRAMED_STRETCH_MAX : undefined;
    if (!hasSameTimelines || !hasSameBox) return this.begin(view, timelines, width, stretchMax);
    const wasWhole = this.isWhole;
    this.scale.extend(timelines);
    if (!wasWhole || this.isWhole) return;
    // A frame's runs are short, and any event may be the last. So they shrink only as much as they must.
    if (this.isFramed) this.begin(view, timelines, width, this.scale.stretch);
    else this.begin(view, timelines, width * REFITTED);
  }

  /** Whether the whole run fits into the box. */
  get isWhole() {
    return this.scale.end <= this.scroll.width;
  }

  /** The height of the axis. */
  get rulerHeight() {
    return this.isTight ? 0 : RULER;
  }

  get titleHeight() {
    if (this.diagrams.length < 2) return 0;
    return this.isTight ? TITLE.tight : TITLE.roomy;
  }

  /** Scroll to an operation that a lesson selects, once. @param {View} view */
  scrollToOffered({ selection: { thing }, timeline }) {
    if (thing === this.lastSelection || !this.scroll.width) return;
    this.lastSelection = thing;
    // A finished run only marks an operation where its playhead is, which the diagram follows anyway.
    if (!thing?.isOffered || thing.kind !== "operation" || this.app.playhead.range) return;
    const operation = timeline.at("operation", thing.id, Infinity);
    if (!operation || this.isWhole) return;
    this.scroll.setFollowing(false);
    this.scroll.show(this.scale.x(operation.invoked_us), this.scale.x(operation.responded_us ?? operation.invoked_us));
  }

  /**
   * Keep the operations that prove a violation on the screen, while the caption is about them.
   *  @param {View | null} view
   */
  keepInView(view) {
    const witness = view?.scene.verdict?.witness.flatMap((id) => view.timeline.at("operation", id, view.at_us) ?? []);
    const starts = proofOf(witness ?? []).map(({ invoked_us }) => this.scale.x(invoked_us));
    this.scroll.keep(this.isWhole ? 0 : Math.min(...starts));
  }

  /**
   * Start again with a new scale. It leaves out what has only set the scene.
   * @param {View} view @param {Timeline[]} runs @param {number} width for the whole run, if it can fit
   * @param {number} [stretchMax]
   */
  begin({ mode }, runs, width, stretchMax) {
    const { excerpt, isTight } = this;
    const timelines = excerpt?.timelines() ?? runs;
    const first_us = Math.max(mode.story.prepared_us - 1, Math.min(...timelines.map(({ from_us }) => from_us)));
    this.scroll.keepMoment(() => {
      this.scale = excerpt
        ? new ExcerptScale(excerpt, timelines, width, isTight)
        : TimeScale.fitted(timelines, first_us, width, isTight, stretchMax);
    });
    if (this.isWhole) this.scroll.setFollowing(true);
    this.last_drawn.ruler = "";
    this.drawing.replaceChildren();
    this.diagrams = timelines.map((timeline) => new Diagram(this.drawing.appendChild(mark("g")), timeline));
    this.hovered = null;
    this.cursor.forget();
  }

  layOut() {
    const { view, scale, diagrams, scroll, titleHeight, rulerHeight } = this;
    if (!view) return;
    const margin = this.save.hidden ? BOTTOM_MARGIN.plain : BOTTOM_MARGIN.withButton;
    const diagramHeight = (scroll.height - rulerHeight - margin) / diagrams.length - titleHeight;
    let top = 0;
    for (const diagram of diagrams) top = diagram.layOut(top + titleHeight, diagramHeight).bottom;
    this.height = Math.ceil(top + margin);
    this.plane.style.width = this.isWhole ? "" : `${Math.ceil(LABELS + scale.width + scroll.width)}px`;
    this.plane.style.height = `${rulerHeight + this.height}px`;
    this.labels.style.height = `${top}px`;
    this.drawLabels(view);
  }

  /** Draw the names of the lanes. @param {View} view */
  drawLabels(view) {
    const titles = sideNames(view);
    const signature = JSON.stringify([view.selection.thing, titles, this.diagrams.map(({ lanes }) => lanes.key)]);
    if (signature === this.last_drawn.labels) return;
    this.last_drawn.labels = signature;
    const at = (/** @type {number} */ y) => style("top", `${px(y)}px`);
    const label = (/** @type {Lane} */ { id, kind, y }) =>
      html`<span class="st-label ${kind} ${view.selection.is(kind, id) ? "selected" : ""}" data-kind=${kind}
        data-id=${id} ${at(y)}>${clientName(id)}</span>`;
    const sides = this.diagrams.map(({ lanes }, side) => [
      this.titleHeight
        ? html`<span class="st-title" ${at(lanes.top - this.titleHeight)}>${titles[side]}</span>`
        : nothing,
      lanes.list.map(label),
    ]);
    render(sides, this.labels);
    set(this.scroll.box, { "aria-label": t("spacetime.summary", { lanes: this.diagrams[0]?.lanes.list.length ?? 0 }) });
  }

  /** Draw the window around the visible part. */
  paint() {
    const { view, scale, scroll, height } = this;
    if (!view) return;
    const { from, to } = scroll.window();
    if (from !== this.placed.from || to !== this.placed.to || height !== this.placed.height) {
      this.placed = { ...this.placed, from, to, height };
      set(this.drawing, { viewBox: `${from} 0 ${to - from} ${height}`, width: to - from, height });
      set(this.rulerSvg, { viewBox: `${from} 0 ${to - from} ${RULER}`, width: to - from, height: RULER });
      this.drawing.style.translate = `${from}px`;
      this.rulerSvg.style.translate = `${from}px`;
    }
    const signature = `${from} ${to} ${scale.moments[0]} ${scale.width}`;
    const rulerEnd = this.isWhole ? scroll.width : to;
    if (signature !== this.last_drawn.ruler)
      drawRuler(this.rulerLayer, scale, from, rulerEnd, this.isFramed && !this.excerpt);
    this.last_drawn.ruler = signature;
    // How far the run has got.
    const now_us = this.excerpt?.to_us ?? Math.max(scale.last_us, this.app.playhead.present());
    const visibleFrom = scroll.left;
    Object.assign(this.placed, { now: scale.x(now_us), visibleFrom });
    const range = {
      scale,
      from,
      to,
      visibleFrom,
      visibleTo: visibleFrom + scroll.width,
      now_us,
      isTight: this.isTight,
      isFramed: this.isFramed,
      isExcerpt: this.excerpt !== null,
    };
    for (const [side, shown] of sidesOf(view).entries()) this.diagrams[side].draw(shown, range);
  }

  async download() {
    const { save, spacetimePicture } = await import("../../draw/export/pictures.js");
    if (this.view) await save(await spacetimePicture(this.view), "spacetime", "png");
  }

  /** @param {View} view */
  move({ at_us, isLive, isMoving }) {
    const x = Math.round(this.scale.x(Math.min(at_us, this.excerpt?.to_us ?? Infinity)) * 4) / 4;
    if (x !== this.placed.x) {
      this.placed.x = x;
      this.head.style.translate = this.grip.style.translate = `${x}px`;
    }
    // A finished run can go on after the part that its slider shows.
    const isAtEnd = at_us >= this.scale.last_us || (isLive && !this.app.playhead.range);
    this.box.classList.toggle("at-end", isAtEnd);
    this.scroll.follow(x, isLive, isMoving);
    // Marks without an end grow with time, even if nothing happens.
    const grown = isLive && isMoving && x > this.placed.now + GROWTH;
    const scrolled = Math.abs(this.scroll.left - this.placed.visibleFrom) > SCROLLED;
    if (grown || scrolled) this.paint();
  }

  // Input

  /** Return a mark's last event. @param {Element | null} element @returns {Spot | null} */
  eventOf(element) {
    const diagram = this.diagrams.find(({ layer }) => layer.contains(element));
    if (!diagram) return null;
    const { timeline } = diagram;
    const { flight: message = "", op: id = "" } = /** @type {SVGElement} */ (element).dataset;
    const flight = timeline.flights[timeline.flightOf.get(message) ?? -1];
    if (flight) {
      const { source, target, sent_us } = sent(flight);
      if (isDelivered(flight)) return [diagram, { lane: target, kind: "receive", id: message, at_us: flight.until_us }];
      return [diagram, { lane: source, kind: "send", id: message, at_us: sent_us }];
    }
    const state = timeline.at("operation", id, Infinity);
    if (!state) return null;
    const kind = state.responded_us === null ? "invoke" : "respond";
    return [diagram, { lane: state.client, kind, id, at_us: state.responded_us ?? state.invoked_us }];
  }

  /** @param {Element | null} element */
  hover(element) {
    const over = element?.closest("[data-flight], [data-op]") ?? null;
    if (over === this.hovered) return;
    this.hovered = over;
    this.highlight(this.eventOf(over) ?? this.cursor.focusedSpot());
  }

  /** Trace an event in its diagram, and name it below; null: clear both. @param {Spot | null} spot */
  highlight(spot) {
    const [spotDiagram, event = null] = spot ?? [];
    for (const diagram of this.diagrams) diagram.trace(diagram === spotDiagram ? event : null);
    setText(this.reading, spot ? eventName(spot) : "");
  }

  /** @param {Element} element */
  click(element) {
    const thing = thingOf(element);
    if (thing) this.app.selection.select(thing.kind, thing.id);
  }

  /** @param {MouseEvent} event */
  rightClick(event) {
    const thing = thingOf(/** @type {Element} */ (event.target));
    if (!thing || !this.app.canAct) return;
    event.preventDefault();
    this.app.selection.select(thing.kind, thing.id);
  }
}

/** Return the view of each cluster on screen: the only one, both of a comparison, or one of these. @param {View} view */
function sidesOf(view) {
  const sides = view.other ? [view, { ...view, ...view.other }] : [view];
  return sides.filter((_, side) => !view.other || (view.side ?? side) === side);
}

/** @param {Element} element @returns {Thing | null} */
function thingOf(element) {
  const target = /** @type {HTMLElement | null} */ (element.closest("[data-flight], [data-op], .st-label"));
  if (!target) return null;
  const { flight: message, op, kind, id = "" } = target.dataset;
  if (message) return { kind: "message", id: message };
  return op ? { kind: "operation", id: op } : { kind: /** @type {Kind} */ (kind), id };
}

/**
 * Move between events with the keyboard: left and right along a lane, and up and down to the nearest event of the next
 * lane. Enter selects the event and goes to its moment. Only one event is in the tab order. Each step focuses a new
 * element, so that screen readers read its name. In a toolbar, they leave the arrow keys to the page.
 */
class SpaceTimeCursor {
  /** @param {App} app @param {SpaceTime} spaceTime */
  constructor(app, spaceTime) {
    this.app = app;
    this.spaceTime = spaceTime;
    this.layer = createElement("div", "st-cursor");
    /** The current event. @type {Spot | null} */
    this.spot = null;
    this.layer.setAttribute("role", "toolbar");
    this.layer.setAttribute("aria-label", t("spacetime.title"));
    this.isFocused = false;
    this.forget();
  }

  /** Start over with another run. */
  forget() {
    this.spot = null;
    this.replaceButton(t("spacetime.enter"));
  }

  /** Return the focused event. */
  focusedSpot() {
    return this.isFocused ? this.spot : null;
  }

  /** Replace the cursor's button by a new one with this name, and keep the focus. @param {string} name */
  replaceButton(name) {
    const wasFocused = this.isFocused;
    const button = createElement("button", "st-event");
    button.type = "button";
    button.setAttribute("aria-label", name);
    button.addEventListener("keydown", (event) => this.press(event));
    button.addEventListener("click", () => this.choose());
    button.addEventListener("focus", () => this.highlight(true));
    button.addEventListener("blur", () => this.highlight(false));
    this.button = button;
    this.layer.replaceChildren(button);
    if (wasFocused) button.focus({ preventScroll: true });
  }

  /** @param {boolean} on */
  highlight(on) {
    this.isFocused = on;
    // Before the first step, there's nothing to highlight.
    this.spaceTime.highlight(this.focusedSpot());
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    if (hasModifier(event) || !/^(Arrow|Home$|End$)/.test(event.key)) return;
    event.preventDefault();
    event.stopPropagation();
    const destination = this.target(event.key);
    if (destination) this.go(destination);
  }

  /** Return the event that a key leads to; null: there is none. @param {string} key @returns {Spot | null} */
  target(key) {
    const lanes = this.spaceTime.diagrams.flatMap((diagram) => diagram.lanes.list.map((lane) => ({ diagram, lane })));
    if (!this.spot) return firstNear(lanes, this.app.playhead.now());
    const [diagram, event] = this.spot;
    const index = lanes.findIndex((row) => row.diagram === diagram && row.lane.id === event.lane);
    const lane = lanes[index]?.lane;
    if (key === "ArrowDown") return firstNear(lanes.slice(index + 1), event.at_us);
    if (!lane) return null;
    if (key === "ArrowUp") return firstNear(lanes.slice(0, index).reverse(), event.at_us);
    const { timeline } = diagram;
    const next = key.startsWith("Arrow")
      ? beside(timeline, lane, event, key === "ArrowRight" ? 1 : -1)
      : eventsOn(timeline, lane, timeline.from_us, Infinity).at(key === "Home" ? 0 : -1);
    return next ? [diagram, next] : null;
  }

  /** @param {Spot} destination */
  go(destination) {
    this.spot = destination;
    const { scroll, scale } = this.spaceTime;
    // Ignore the event under a resting pointer.
    this.spaceTime.hovered = null;
    scroll.show(scale.x(destination[1].at_us));
    this.replaceButton(eventName(destination));
    this.place();
    this.button?.scrollIntoView({ block: "nearest", inline: "nearest" });
  }

  /** Move the focused element to its event. */
  place() {
    const { diagrams, scale } = this.spaceTime;
    const [diagram, event] = this.spot ?? [diagrams[0], null];
    const lane = event ? diagram.lanes.of.get(event.lane) : diagram?.lanes.list[0];
    if (!lane || !this.button) return;
    const x = scale.x(event?.at_us ?? this.app.playhead.now());
    this.button.style.translate = `${Math.round(LABELS + x)}px ${Math.round(this.spaceTime.rulerHeight + lane.y)}px`;
  }

  /** Select the event's thing, and go to its moment. */
  choose() {
    if (!this.spot) return;
    const [{ lanes }, { kind, id, lane, at_us }] = this.spot;
    const { app } = this;
    app.playhead.seek(Math.min(at_us, app.playhead.present()));
    if (kind === "state") app.selection.select(lanes.of.get(lane)?.kind ?? "node", id);
    else if (kind === "send" || kind === "receive") app.selection.select("message", id);
    else app.selection.select("operation", id);
    app.redraw();
  }
}

/**
 * Return the event that's nearest to a moment, in the first of these lanes that has one.
 * @param {{ diagram: Diagram, lane: Lane }[]} lanes @param {number} at_us @returns {Spot | null}
 */
function firstNear(lanes, at_us) {
  for (const { diagram, lane } of lanes) {
    const event = nearest(diagram.timeline, lane, at_us);
    if (event) return [diagram, event];
  }
  return null;
}
