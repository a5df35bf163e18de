/**
 * The space-time diagram of a cluster: a lane for each client and node, with time from left to right. It draws only a
 * window of the run.
 *
 * @import { Shown } from "../../model/picture_types.js"
 * @import { Timeline } from "../../model/timeline.js"
 * @import { LaneEvent, Past } from "./causality.js"
 * @import { Lanes, Viewport } from "./layout.js"
 */
import { clientName, t } from "../../lib/words.js";
import { ballotsIn } from "../../model/coordinators.js";
import { pictureOf } from "../../model/picture.js";
import { isRefusal } from "../../model/scene.js";
import { mark, px, set } from "../svg.js";
import { isMessageIn, pastOf, sent } from "./causality.js";
import { ConditionMarks } from "./faults.js";
import { COLUMN, layLanes, TimeScale, ticks } from "./layout.js";
import { arrowsOf, MessageMarks } from "./messages.js";
import { Boxes, OperationMarks } from "./operations.js";

/** Space for the lanes' names, and for the axis. */
export const LABELS = 44;
export const RULER = 30;

/** The room that the label of a tick needs. */
const TICK_WIDTH = 60;

/** The size of a separate picture, if its lanes fit. A longer run makes it wider. */
const PICTURE = { width: 760, height: 540 };

/** IDs of patterns are unique in the whole page, so each diagram needs its own. */
let diagrams = 0;

export class Diagram {
  /** @param {SVGGElement} layer @param {Timeline} timeline */
  constructor(layer, timeline) {
    this.timeline = timeline;
    this.layer = layer;
    this.boxes = new Boxes(timeline);
    diagrams += 1;
    layer.append(stripes(`st-down-${diagrams}`));
    const addLayer = () => layer.appendChild(mark("g"));
    const bands = addLayer();
    this.reach = layer.appendChild(mark("path", { class: "st-reach" }));
    // Lines pass behind all text.
    const lines = addLayer();
    const violationLine = addLayer();
    this.conditions = new ConditionMarks(bands, addLayer(), `st-down-${diagrams}`);
    this.messages = new MessageMarks(lines, addLayer());
    this.operations = new OperationMarks(violationLine, addLayer());
    /** @type {Lanes} */
    this.lanes = layLanes(timeline, new Map(), 0, 0);
    /** @type {LaneEvent | null} */
    this.traced = null;
    /** The past of the last event that was traced. @type {{ event: LaneEvent, past: Past } | null} */
    this.cache = null;
  }

  /** @param {number} top @param {number} height */
  layOut(top, height) {
    this.boxes.extend();
    const lanes = layLanes(this.timeline, this.boxes.counts(), top, height);
    if (lanes.key !== this.lanes.key) this.lanes = lanes;
    return this.lanes;
  }

  /** @param {Shown} shown @param {Pick<Viewport, "scale" | "from" | "to" | "visibleFrom" | "visibleTo" | "now_us" | "isTight" | "isFramed" | "isExcerpt">} range */
  draw(shown, range) {
    const { lanes, timeline } = this;
    const { scale, from, to } = range;
    const { scene, selection } = shown;
    const picture = pictureOf(shown);
    const withoutCuts = {
      ...range,
      lanes,
      timeline,
      // The diagram also shows the ballots that come after the playhead.
      picture: { ...picture, toBallot: ballotsIn({ ...shown, scene: { ...scene, at_us: Infinity } }, picture.toValue) },
      selected: selection.thing,
      violation: this.violationIn(shown),
      key: `${from} ${to} ${lanes.key}`,
    };
    const withCuts = { ...withoutCuts, cuts: this.conditions.cuts(withoutCuts) };
    const flights = timeline
      .flightsBetween(scale.time(from) + 1, to > scale.width ? Infinity : scale.time(to))
      .filter((flight) => !isRefusal(sent(flight)));
    const viewport = { ...withCuts, arrows: arrowsOf(flights, withCuts) };
    const wordBoxes = this.conditions.draw(viewport);
    this.operations.draw(this.boxes, viewport);
    this.messages.draw(flights, viewport, wordBoxes);
    this.scale = scale;
    if (this.traced) this.light();
  }

  /** Return the verdict that gets a bracket, or null. An excerpt may leave out its operation. @param {Shown} shown */
  violationIn({ scene: { verdict } }) {
    return verdict?.word === "violated" && this.boxes.of.has(verdict.witness[0]) ? verdict : null;
  }

  /** Highlight what happened before an event, and dim the rest; null: show everything. @param {LaneEvent | null} event */
  trace(event) {
    if (event === this.traced) return;
    this.traced = event;
    this.layer.classList.toggle("tracing", event !== null);
    if (event) this.light();
    else this.reach.setAttribute("d", "");
  }

  /** Mark the traced event's past: its messages and operations, and how far it reaches on each lane. */
  light() {
    const event = /** @type {LaneEvent} */ (this.traced);
    if (this.cache?.event !== event) this.cache = { event, past: pastOf(this.timeline, event.lane, event.at_us) };
    const { past } = this.cache;
    for (const element of /** @type {NodeListOf<SVGGElement>} */ (this.layer.querySelectorAll(".st-message, .st-op"))) {
      const { flight: message, op: operation } = element.dataset;
      const isTraced = message === event.id || operation === event.id;
      const isBefore = operation ? this.wasInvokedIn(operation, past) : this.wasReceivedIn(message ?? "", past);
      element.classList.toggle("past", isTraced || isBefore);
    }
    const x = (/** @type {number} */ at_us) => px(this.scale?.x(at_us) ?? 0);
    const lines = this.lanes.list.filter(({ id }) => past.has(id));
    this.reach.setAttribute("d", lines.map(({ id, y }) => `M0 ${px(y)}H${x(past.get(id) ?? 0)}`).join(""));
  }

  /** @param {string} message @param {Past} past */
  wasReceivedIn(message, past) {
    const flight = this.timeline.flights[this.timeline.flightOf.get(message) ?? -1];
    return flight !== undefined && isMessageIn(flight, past);
  }

  /** @param {string} operation @param {Past} past */
  wasInvokedIn(operation, past) {
    const state = this.timeline.at("operation", operation, Infinity);
    return state !== null && state.invoked_us <= (past.get(state.client) ?? -1);
  }
}

/**
 * Draw the axis, in milliseconds. In a frame, it has fewer ticks.
 * @param {SVGGElement} layer @param {TimeScale} scale @param {number} from @param {number} to
 */
export function drawRuler(layer, scale, from, to, isFramed = false) {
  const breaks = scale.breaks(from, to);
  const base = RULER - 8;
  layer.replaceChildren(
    mark("path", { class: "st-axis", d: `M${px(from)} ${RULER - 0.5}H${px(to)}` }),
    ...ticks(scale, from, to, isFramed ? COLUMN.framed : COLUMN.usual)
      .filter(({ x }) => x + TICK_WIDTH <= to)
      .flatMap(({ at_us, x }) => [
        mark("path", { class: "st-axis", d: `M${px(x)} ${RULER - 6}v6` }),
        mark(
          "text",
          { class: "st-tick", x: px(x + 3), y: base },
          t("spacetime.tick", { ms: Number((at_us / 1000).toPrecision(9)) }),
        ),
      ]),
    ...breaks.map((x) => mark("path", { class: "st-break", d: `M${px(x - 5)} ${RULER + 3}l4 -8m2 8l4 -8` })),
  );
}

/**
 * Draw a run up to the moment that's shown as a separate picture, with the lanes' names and the axis.
 * @param {Shown} shown @param {number} from_us @returns {SVGSVGElement}
 */
export function drawAll(shown, from_us) {
  const { timeline, at_us: to_us } = shown;
  const scale = new TimeScale(from_us);
  scale.extend([timeline]);
  const width = Math.max(PICTURE.width, scale.x(to_us) + 24);
  const svg = mark("svg", { class: "st-drawing", role: "img", "aria-label": t("spacetime.title") });
  const inner = mark("svg", { x: LABELS, y: 0, width: px(width), overflow: "hidden" });
  const diagram = new Diagram(inner.appendChild(mark("g")), timeline);
  const lanes = diagram.layOut(RULER, PICTURE.height);
  const range = { scale, from: 0, to: width, visibleFrom: 0, visibleTo: width, now_us: to_us };
  diagram.draw(shown, { ...range, isTight: false, isFramed: false, isExcerpt: false });
  drawRuler(inner.appendChild(mark("g")), scale, 0, width);
  const height = lanes.bottom + 8;
  set(inner, { height: px(height), viewBox: `0 0 ${px(width)} ${px(height)}` });
  svg.append(inner);
  for (const { id, y } of lanes.list)
    svg.append(mark("text", { class: "st-name", x: 8, y: px(y), dy: "0.35em" }, clientName(id)));
  const size = { width: px(width + LABELS), height: px(height) };
  set(svg, { viewBox: `0 0 ${size.width} ${size.height}`, ...size });
  return svg;
}

/** @param {string} id */
function stripes(id) {
  const defs = mark("defs");
  const tile = { width: 7, height: 7, patternUnits: "userSpaceOnUse", patternTransform: "rotate(45)" };
  defs.appendChild(mark("pattern", { id, ...tile })).append(mark("rect", { class: "st-stripe", width: 3, height: 7 }));
  return defs;
}
