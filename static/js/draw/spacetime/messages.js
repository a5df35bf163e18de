/**
 * Messages as arrows between lanes, in the color of their value, and with the words that they have on the stage. A
 * reply that came too late is dashed. Many messages become thin lines without ends. Even more become bars that count
 * sent and received messages on each lane.
 *
 * @import { Contents } from "../../model/picture_types.js"
 * @import { Flight } from "../../model/timeline.js"
 * @import { MessageState } from "../../wire.js"
 * @import { Box, Point } from "../geometry.js"
 * @import { MessageFate } from "./causality.js"
 * @import { Viewport } from "./layout.js"
 */
import { nothing, svg } from "lit";
import { clientName, t } from "../../lib/words.js";
import { contentsOf } from "../../model/message_contents.js";
import { colorOf, valuesText } from "../../model/values.js";
import { center, xy } from "../geometry.js";
import { around, chipWidth, grown, ICONS, icon, label, pill, valueBox } from "../labels.js";
import { mark, px } from "../svg.js";
import { courseOf, sent } from "./causality.js";
import { Marks } from "./marks.js";

/** With more messages than HAIRS in the window, draw thin lines. With more than CROWD, draw bars. */
export const HAIRS = 300;
export const CROWD = 1500;
/** Width of a bar, in pixels of the axis. */
const BIN = 12;
/** A message from a node to itself leaves the lane this far before it returns. */
const HUMP = 11;
/** The font size and the height of a label. */
const LABEL = { size: 12, height: 20, weight: 600 };

export class MessageMarks {
  /** @param {SVGGElement} layer @param {SVGGElement} over the layer for labels */
  constructor(layer, over) {
    this.hairs = layer.appendChild(mark("g", { class: "st-hairs" }));
    this.marks = new Marks(layer.appendChild(mark("g")));
    this.labels = new Marks(over);
    this.crowded = "";
    /** The labels that have a place, which they keep while the user scrolls; null: no room. @type {Map<string, Box | null>} */
    this.placed = new Map();
    this.lanes = "";
  }

  /** @param {Flight[]} flights @param {Viewport} window @param {Box[]} taken what labels must not cover */
  draw(flights, window, taken) {
    const few = flights.length <= HAIRS;
    const drawn = flights.filter((flight) => few || isSelected(flight, window.selected));
    const kept = this.lanes === window.lanes.key ? drawn.filter(({ id }) => this.placed.has(id)) : [];
    this.placed = new Map(kept.map(({ id }) => [id, this.placed.get(id) ?? null]));
    this.lanes = window.lanes.key;
    /** @type {Set<string>} */
    const said = new Set();
    /** @type {Map<Flight, Point[]> | undefined} */
    let paths;
    const othersThan = (/** @type {Flight} */ flight) => {
      paths ??= new Map(drawn.map((one) => [one, pathOf(one, window).points]));
      return [...paths].flatMap(([one, points]) => (one === flight ? [] : [points]));
    };
    for (const flight of drawn) {
      const contents = contentsOf(window.timeline, flight.id, sent(flight), window.picture);
      const isLate = cameLate(flight, window);
      this.line(flight, contents, isLate, window);
      // Until a message has arrived, its line still moves.
      if (flight.until_us === Infinity) continue;
      const shown = isLate ? { ...contents, value: null, text: t("card.late_short"), verdict: undefined } : contents;
      // Equal messages of one operation share a label. Each value that a node reports matters.
      const { operation, role, source } = sent(flight);
      const group = [operation ?? flight.id, shown.text, shown.value && valuesText([shown.value])];
      const name = [...group, role === "request" ? flight.from_us : shown.value && source].join();
      if (!said.has(name) && this.label(flight, shown, window, taken, othersThan)) said.add(name);
    }
    this.marks.end();
    this.labels.end();
    const crowded = few ? "" : `${flights.length} ${flights.at(-1)?.id} ${window.key}`;
    if (crowded === this.crowded) return;
    this.crowded = crowded;
    this.hairs.replaceChildren(
      ...(few ? [] : flights.length <= CROWD ? hairs(flights, window) : crowd(flights, window)),
    );
  }

  /** @param {Flight} flight @param {Contents} contents @param {boolean} isLate @param {Viewport} window */
  line(flight, { value, about }, isLate, window) {
    const state = sent(flight);
    const selected = isSelected(flight, window.selected);
    // Finished messages don't change. Only those in flight may need an update.
    const until =
      flight.until_us === Infinity
        ? `${px(window.scale.x(window.now_us))} ${px(window.scale.x(lastDue(flight)))}`
        : flight.until_us;
    const color = colorOf(value ?? about);
    const signature = `${flight.versions.length} ${until} ${selected} ${color} ${window.lanes.key}`;
    this.marks.show(flight.id, signature, () => {
      const { points, ending } = pathOf(flight, window);
      const toItself = state.source === state.target;
      const d = way(points, toItself);
      const stays = points
        .slice(1)
        .flatMap((to, i) => (!toItself && points[i]?.y === to.y ? { from: points[i], to } : []));
      /** @param {{ from: Point, to: Point }} stay */
      const held = ({ from, to }) => svg`<path class="st-stay" d=${way([from, to], false)}></path>
        ${label("st-word", [t("spacetime.held_for", { target: clientName(state.target) }), t("spacetime.held"), ""], { x: to.x - 14, y: to.y - 9 }, { size: 12, width: to.x - from.x - 14, anchor: "end" })}`;
      return svg`<g class=${`st-message ${state.role} ${ending}${isLate ? " late" : ""}${selected ? " selected" : ""}`}
        data-flight=${flight.id} data-color=${color}><path class="hit" d=${d}></path><path class="st-line" d=${d}></path>
        ${stays.map(held)}
        ${endMark(points, ending, toItself)}</g>`;
    });
  }

  /**
   * Put a label on a message's line, between two lanes, and return whether there was room. It goes where it hides the
   * fewest other lines.
   * @param {Flight} flight @param {Contents} contents @param {Viewport} window @param {Box[]} taken
   * @param {(flight: Flight) => Point[][]} othersThan returns the other lines
   */
  label(flight, { value, about, text, verdict }, window, taken, othersThan) {
    const words = pill("", text, { ...LABEL, path: verdict && ICONS[verdict] });
    if (!this.placed.has(flight.id)) {
      const others = [...taken, ...this.placed.values()];
      const width = value ? chipWidth(value) * LABEL.size : words.width;
      const boxes = spotsOn(pathOf(flight, window).points, window).map((at) => around(at, width, LABEL.height));
      const isFree = (/** @type {Box} */ box) => box.x > 0 && !others.some((one) => one && meet(one, grown(box, 2)));
      const lines = othersThan(flight);
      const hidden = (/** @type {Box} */ box) => lines.filter((line) => crosses(line, box)).length;
      this.placed.set(flight.id, boxes.filter(isFree).sort((a, b) => hidden(a) - hidden(b))[0] ?? null);
    }
    const box = this.placed.get(flight.id);
    // The words of a long fault move along when the user scrolls.
    if (box && !taken.some((one) => meet(one, box)))
      this.labels.show(
        flight.id,
        JSON.stringify([box, value, about, text]),
        () =>
          svg`<g class="st-says" data-color=${colorOf(about)}>${value ? valueBox(value, box, LABEL.size) : words.draw(center(box))}</g>`,
      );
    return Boolean(box);
  }
}

/** @param {Flight} flight */
function lastDue(flight) {
  return /** @type {MessageState} */ (flight.versions[flight.versions.length - 1].fields).due_us;
}

/** @param {Flight} flight @param {Viewport["selected"]} selected */
function isSelected(flight, selected) {
  if (selected?.kind === "message") return selected.id === flight.id;
  return selected?.kind === "operation" && sent(flight).operation === selected.id;
}

/** Return true if a reply arrived after the operation had ended for its target. @param {Flight} flight @param {Viewport} window */
function cameLate(flight, { timeline }) {
  const { operation, role, target } = sent(flight);
  if (role !== "reply" || !operation || flight.until_us === Infinity) return false;
  const before_us = flight.until_us - 1;
  const own = timeline.at("operation", operation, before_us);
  const request = own?.client === target ? own : timeline.at("coordination", `${operation}@${target}`, before_us);
  return request !== null && request.outcome !== "pending";
}

/** Return the corners of a message's line, from the edge of one lane to that of another. @param {Flight} flight @param {Viewport} window */
function pathOf(flight, { lanes, scale, now_us, timeline, cuts }) {
  const { turns, ending } = courseOf(flight, now_us);
  const [source, target] = [lanes.of.get(sent(flight).source), lanes.of.get(sent(flight).target)];
  if (!source || !target) return { points: [], ending };
  const down = target.y > source.y ? 1 : -1;
  const from = source.y + down * source.half;
  const to = source === target ? from : target.y - down * target.half;
  const points = turns.map(({ at_us, part }) => ({ x: scale.x(at_us), y: from + (to - from) * part }));
  const end = /** @type {Point} */ (points.at(-1));
  if (ending === "lost" && timeline.at("link", `${source.id}>${target.id}`, flight.until_us)?.cut) {
    const crossed = cuts.filter((cut) => cut.from <= end.x && end.x <= cut.to && (cut.y - from) * (to - cut.y) > 0);
    // Its mark goes on the first line that it runs into.
    end.y = crossed.sort((a, b) => (a.y - b.y) * down)[0]?.y ?? end.y;
  }
  return { points, ending };
}

/** Return where a line has room for a label between two lanes, starting near its source. @param {Point[]} points @param {Viewport} window */
function spotsOn([from, to], { lanes }) {
  if (!from || !to) return [];
  const levels = lanes.list.slice(0, -1).flatMap(({ y, half, gap }) => {
    const spare = (gap - LABEL.height) / 2 - 4;
    return (spare < -3 ? [] : spare < 8 ? [0] : [0, -spare, spare]).map((offset) => y + half + gap / 2 + offset);
  });
  const gapOf = (/** @type {number} */ y) => lanes.list.findIndex((lane) => lane.y > y);
  return levels
    .filter((y) => (y - from.y) * (to.y - y) > 0 && Math.abs(to.y - y) > LABEL.height * 0.7)
    .sort((a, b) => (gapOf(a) - gapOf(b)) * (to.y - from.y))
    .map((y) => ({ x: xAt(from, to, y), y }));
}

/** @param {Point} from @param {Point} to @param {number} y */
const xAt = (from, to, y) => from.x + ((to.x - from.x) * (y - from.y)) / (to.y - from.y);

/** Whether a line runs through the middle row of a box. @param {Point[]} line @param {Box} box */
function crosses([from, to], box) {
  const { x, y } = center(box);
  return Boolean(from && to && (y - from.y) * (to.y - y) > 0 && Math.abs(xAt(from, to, y) - x) < box.width / 2 + 2);
}

/** @param {Box} a @param {Box} b */
const meet = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

/** @param {Point[]} points @param {boolean} toItself */
function way(points, toItself) {
  const [from, to] = [points[0], points.at(-1)];
  if (!from || !to) return "";
  if (toItself) return `M${xy(from)}Q${xy({ x: (from.x + to.x) / 2, y: from.y - 2 * HUMP })} ${xy(to)}`;
  return `M${points.map(xy).join("L")}`;
}

/**
 * Draw the end of a line: an arrowhead whose tip touches the lane at the exact moment, or what has stopped the message.
 * @param {Point[]} points @param {MessageFate} ending @param {boolean} toItself
 */
function endMark(points, ending, toItself) {
  const [before, end] = points.slice(-2);
  if (!end || !before || ending === "in_flight") return nothing;
  const from = toItself ? { x: (before.x + end.x) / 2, y: end.y - 2 * HUMP } : before;
  const length = Math.hypot(end.x - from.x, end.y - from.y) || 1;
  const [dx, dy] = [(end.x - from.x) / length, (end.y - from.y) / length];
  /** Return a point this far back along the line, and this far to its side. @param {number} back @param {number} beside */
  const at = (back, beside) => ({ x: end.x - dx * back - dy * beside, y: end.y - dy * back + dx * beside });
  if (ending === "delivered")
    return svg`<path class="st-end" d=${`M${xy(end)}L${xy(at(9, 4))}L${xy(at(9, -4))}Z`}></path>`;
  const stop = at(ending === "refused" ? 8 : 0, 0);
  return svg`<g class="st-stop"><circle cx=${px(stop.x)} cy=${px(stop.y)} r="8"></circle>
    ${icon("icon", ending === "held" ? ICONS.pause : ICONS.no, stop, 10)}</g>`;
}

/** Draw all lines as one path. @param {Flight[]} flights @param {Viewport} window */
function hairs(flights, window) {
  const lines = flights.map((one) => way(pathOf(one, window).points, sent(one).source === sent(one).target));
  return [mark("path", { class: "st-hair", d: lines.join("") })];
}

/**
 * Draw bars on each lane: messages sent go up, and messages that ended go down.
 * @param {Flight[]} flights @param {Viewport} window
 */
function crowd(flights, window) {
  const { lanes, scale, from, to } = window;
  const bins = Math.ceil((to - from) / BIN);
  /** @type {Map<string, [up: Uint32Array, down: Uint32Array]>} */
  const counts = new Map(lanes.list.map(({ id }) => [id, [new Uint32Array(bins), new Uint32Array(bins)]]));
  let most = 1;
  const count = (/** @type {string} */ lane, /** @type {0 | 1} */ side, /** @type {number} */ at_us) => {
    const bin = Math.floor((scale.x(at_us) - from) / BIN);
    const of = counts.get(lane)?.[side];
    if (of && bin >= 0 && bin < bins) {
      of[bin] = (of[bin] ?? 0) + 1;
      most = Math.max(most, of[bin]);
    }
  };
  for (const flight of flights) {
    const { source, target, sent_us } = sent(flight);
    count(source, 0, sent_us);
    if (flight.until_us < Infinity) count(target, 1, flight.until_us);
  }
  return lanes.list.map(({ id, y, half, gap }) => {
    const [up, down] = /** @type {[Uint32Array, Uint32Array]} */ (counts.get(id));
    const bar = (/** @type {Uint32Array} */ of, /** @type {number} */ way) =>
      [...of]
        .map((n, i) =>
          n
            ? `M${px(from + i * BIN)} ${px(y)}h${BIN - 2}v${px((way * n * (half + gap * 0.42)) / most)}h${2 - BIN}z`
            : "",
        )
        .join("");
    return mark("path", { class: "st-crowd", d: bar(up, -1) + bar(down, 1) });
  });
}
