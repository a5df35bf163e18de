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
import { reads } from "../../model/operations.js";
import { colorOf, valuesText } from "../../model/values.js";
import { center, overlaps, xy } from "../geometry.js";
import { around, chipWidth, grown, ICONS, icon, label, pill, valueBox, widthOf } from "../labels.js";
import { classes, mark, px } from "../svg.js";
import { courseOf, isDelivered, sent } from "./causality.js";
import { Marks } from "./marks.js";

/** With more messages than HAIRS in the window, draw thin lines. With more than CROWD, draw bars. */
export const HAIRS = 300;
export const CROWD = 1500;
/** Width of a bar, in pixels of the axis. */
const BIN = 12;
/** A message from a node to itself leaves the lane this far before it returns. */
const HUMP = 11;
/** The bar at which a refused request stops: its distance from the lane, and its width. */
const BAR = { distance: 4, width: 14 };
/** The radius of the mark of a lost or held message. */
const CROSS = 8;
/** The font size and the height of a label. */
const LABEL = { size: 12, height: 20, weight: 600 };
/** In a frame, all messages get labels only if the lanes are this far apart. */
const LABELED_GAP = 90;

export class MessageMarks {
  /** @param {SVGGElement} layer @param {SVGGElement} over the layer for labels */
  constructor(layer, over) {
    this.hairs = layer.appendChild(mark("g", { class: "st-hairs" }));
    this.marks = new Marks(layer.appendChild(mark("g")));
    this.labels = new Marks(over);
    /** Describes the thin lines or bars on screen; "": there are none. */
    this.crowdSignature = "";
    /** The labels that have a place, which they keep while the user scrolls; null: no room. @type {Map<string, Box | null>} */
    this.placed = new Map();
    /** The layout that those places are for. */
    this.lanesKey = "";
  }

  /** @param {Flight[]} flights @param {Viewport} viewport @param {Box[]} obstacles what labels must not cover */
  draw(flights, viewport, obstacles) {
    const isCrowded = flights.length > HAIRS;
    const arrows = isCrowded ? flights.filter((flight) => isSelected(flight, viewport.selected)) : flights;
    const stillPlaced = this.lanesKey === viewport.lanes.key ? arrows.filter(({ id }) => this.placed.has(id)) : [];
    this.placed = new Map(stillPlaced.map(({ id }) => [id, this.placed.get(id) ?? null]));
    this.lanesKey = viewport.lanes.key;
    this.drawArrows(arrows, viewport, [...obstacles, ...this.countLost(arrows, viewport, obstacles)]);

    const signature = isCrowded ? `${flights.length} ${flights.at(-1)?.id} ${viewport.key}` : "";
    if (signature === this.crowdSignature) return;
    this.crowdSignature = signature;
    if (flights.length > CROWD) this.hairs.replaceChildren(...crowd(flights, viewport));
    else if (isCrowded) this.hairs.replaceChildren(...singlePathOf(flights, viewport));
    else this.hairs.replaceChildren();
  }

  /** Draw messages one by one, with their labels. @param {Flight[]} flights @param {Viewport} viewport @param {Box[]} obstacles */
  drawArrows(flights, viewport, obstacles) {
    /** Only a new label needs them. @type {Point[][] | undefined} */
    let lines;
    const othersThan = (/** @type {Flight} */ flight) => {
      lines ??= flights.map((other) => pathOf(other, viewport).points);
      return lines.filter((_, i) => flights[i] !== flight);
    };
    /** @type {Set<string>} */
    const labeledGroups = new Set();
    for (const flight of flights) {
      const contents = contentsOf(viewport.timeline, flight.id, sent(flight), viewport.picture);
      const isLate = cameLate(flight, viewport);
      if (viewport.isTight && isMinor(flight, isLate, viewport)) continue;
      this.line(flight, contents, isLate, viewport);
      if (!needsLabel(flight, contents, isLate, viewport)) continue;
      // Until a message has arrived, its line still moves. One that never arrives has a mark instead.
      if (flight.until_us === Infinity || !isDelivered(flight)) continue;

      const words = isLate ? { ...contents, value: null, text: t("card.late_short"), verdict: undefined } : contents;
      const group = labelGroup(flight, words);
      if (labeledGroups.has(group)) continue;
      const hadRoom = this.label(flight, words, viewport, obstacles, othersThan);
      if (hadRoom) labeledGroups.add(group);
    }
    this.marks.end();
    this.labels.end();
  }

  /**
   * Say next to each cross how many messages were lost there, and return where these words are.
   * @param {Flight[]} flights @param {Viewport} viewport @param {Box[]} obstacles
   */
  countLost(flights, viewport, obstacles) {
    const lost = flights.filter(({ versions }) => versions.at(-1)?.fields?.fate === "lost");
    const lossMarks = lost.flatMap((flight) => pathOf(flight, viewport).points.slice(-1));
    const bands = viewport.lanes.list.map(({ y, half }) => ({ x: 0, y: y - half, width: Infinity, height: 2 * half }));
    const taken = [...obstacles, ...bands, ...lossMarks.map((at) => around(at, 2 * CROSS, 2 * CROSS))];
    // The line of a cut has its own words.
    const unexplained = lossMarks.filter(({ y }) => !viewport.cuts.some((cut) => cut.y === y));
    const distinct = new Map(unexplained.map((at) => [xy(at), at]));
    return [...distinct.values()].flatMap((at) => {
      const text = t("spacetime.lost_count", {}, lossMarks.filter((other) => xy(other) === xy(at)).length);
      const width = widthOf(text, 600) * LABEL.size;
      const distance = CROSS + 3 + width / 2;
      // To the right, to the left, or beyond a line that passes close by.
      const boxes = [distance, -distance, distance + 2 * CROSS]
        .map((dx) => around({ ...at, x: at.x + dx }, width, LABEL.size))
        .filter((candidate) => candidate.x > 0 && !taken.some((other) => overlaps(other, candidate)));
      const box = boxes.find((candidate) => !viewport.arrows.some((line) => crosses(line, candidate))) ?? boxes[0];
      if (!box) return [];
      taken.push(box);
      const lettering = /** @type {const} */ ({ size: LABEL.size, anchor: "start" });
      const draw = () => label("st-word cut", text, { x: box.x, y: at.y }, lettering);
      this.labels.show(`lost ${xy(at)}`, `${text} ${box.x}`, draw);
      return box;
    });
  }

  /** Draw a message's arrow. @param {Flight} flight @param {Contents} contents @param {boolean} isLate @param {Viewport} viewport */
  line(flight, { value, about }, isLate, viewport) {
    const state = sent(flight);
    const selected = isSelected(flight, viewport.selected);
    // Finished messages don't change. Only those in flight may need an update.
    const until =
      flight.until_us === Infinity
        ? `${px(viewport.scale.x(viewport.now_us))} ${px(viewport.scale.x(lastDue(flight)))}`
        : flight.until_us;
    const color = colorOf(value ?? about);
    const signature = `${flight.versions.length} ${until} ${selected} ${color} ${viewport.lanes.key}`;
    this.marks.show(flight.id, signature, () => {
      const { points, ending } = pathOf(flight, viewport);
      const toItself = state.source === state.target;
      const d = svgPath(points, toItself);
      const hasHalo = color !== "none" && ending === "delivered";
      return svg`<g class=${classes(`st-message ${state.role} ${ending}`, { late: isLate, selected })}
        data-flight=${flight.id} data-color=${color}><path class="hit" d=${d}></path>
        ${!hasHalo ? nothing : svg`<path class="st-halo" d=${d}></path>`}<path class="st-line" d=${d}></path>
        ${toItself ? nothing : holdMarks(points, state.target)}
        ${endMark(points, ending, toItself)}</g>`;
    });
  }

  /**
   * Put a label on a message's line, between two lanes, and return whether there was room. It goes where it hides the
   * fewest other lines.
   * @param {Flight} flight @param {Contents} contents @param {Viewport} viewport @param {Box[]} obstacles
   * @param {(flight: Flight) => Point[][]} othersThan returns the other lines
   */
  label(flight, { value, about, text, verdict }, viewport, obstacles, othersThan) {
    const words = pill("", text, { ...LABEL, path: verdict && ICONS[verdict] });
    if (!this.placed.has(flight.id)) {
      const others = [...obstacles, ...this.placed.values()];
      const width = value ? chipWidth(value) * LABEL.size : words.width;
      const boxes = spotsOn(pathOf(flight, viewport).points, viewport).map((at) => around(at, width, LABEL.height));
      // An excerpt doesn't scroll, and neither does a run that fits.
      const fits = viewport.scale.end <= viewport.visibleTo - viewport.visibleFrom;
      const right = viewport.isExcerpt || fits ? viewport.visibleTo : Infinity;
      const isFree = (/** @type {Box} */ box) =>
        box.x > 0 && box.x + box.width < right && !others.some((other) => other && overlaps(other, grown(box, 2)));
      const lines = othersThan(flight);
      const hiddenLines = (/** @type {Box} */ box) => lines.filter((line) => crosses(line, box)).length;
      this.placed.set(flight.id, boxes.filter(isFree).sort((a, b) => hiddenLines(a) - hiddenLines(b))[0] ?? null);
    }
    const box = this.placed.get(flight.id);
    if (!box) return false;
    // The words of a long fault move along when the user scrolls.
    const isCovered = obstacles.some((other) => overlaps(other, box));
    if (!isCovered) {
      this.labels.show(flight.id, JSON.stringify([box, value, about, text]), () => {
        const body = value ? valueBox(value, box, LABEL.size) : words.draw(center(box));
        return svg`<g class="st-says" data-color=${colorOf(about)}>${body}</g>`;
      });
    }
    return true;
  }
}

/**
 * Return false if room is short, and the arrow says enough: its color is its value, and its band or its operation has
 * the word.
 * @param {Flight} flight @param {Contents} contents @param {boolean} isLate @param {Viewport} viewport
 */
function needsLabel(flight, { value, about, verdict }, isLate, { isTight, isFramed, isExcerpt, lanes, selected }) {
  const hasColor = Boolean(value || about);
  // An excerpt names each round of Paxos, each rejection, and each value that came too late.
  const startsRound = Boolean(about) && !value && sent(flight).role === "request";
  if (isExcerpt && (isLate ? value : startsRound || verdict === "no")) return true;
  if (!isFramed) return !isTight || !hasColor;
  const hasRoom = !isTight && Number(lanes.list[0]?.gap) >= LABELED_GAP;
  const isObvious = hasColor || isLate || sent(flight).type === "get_request";
  return hasRoom || !isObvious || selected?.id === flight.id;
}

/**
 * Return a text that's the same for messages that share a label: an operation's equal requests of one moment, or its
 * equal replies. But each value that a node reports gets its own.
 * @param {Flight} flight @param {Contents} contents
 */
function labelGroup(flight, { text, value }) {
  const { operation, role, source } = sent(flight);
  const origin = role === "request" ? flight.from_us : value && source;
  return [operation ?? flight.id, text, value && valuesText([value]), origin].join();
}

/** Mark the level pieces of a line, where its message was held. @param {Point[]} points @param {string} target */
function holdMarks(points, target) {
  return points.slice(1).flatMap((to, i) => {
    const from = points[i];
    if (from.y !== to.y) return [];
    const wordings = [t("spacetime.held_for", { target: clientName(target) }), t("spacetime.held"), ""];
    const at = { x: to.x - 14, y: to.y - 9 };
    return svg`<path class="st-stay" d=${svgPath([from, to], false)}></path>
      ${label("st-word", wordings, at, { size: 12, width: to.x - from.x - 14, anchor: "end" })}`;
  });
}

/** Return true if a number is strictly between two others, in either order. @param {number} y @param {number} a @param {number} b */
const isBetween = (y, a, b) => (y - a) * (b - y) > 0;

/** @param {Flight} flight */
function lastDue(flight) {
  return /** @type {MessageState} */ (flight.versions[flight.versions.length - 1].fields).due_us;
}

/** @param {Flight} flight @param {Viewport["selected"]} selected */
function isSelected(flight, selected) {
  if (selected?.kind === "message") return selected.id === flight.id;
  return selected?.kind === "operation" && !selected.isOffered && sent(flight).operation === selected.id;
}

/**
 * Return true if a tight diagram leaves a message out: a reply that came too late, or a client's request
 * for a value, unless its fate explains a failure. An excerpt has room for all of a read's messages.
 * @param {Flight} flight @param {boolean} isLate @param {Pick<Viewport, "selected" | "timeline" | "isExcerpt">} viewport
 */
function isMinor(flight, isLate, { selected, timeline, isExcerpt }) {
  const { type, source, operation } = sent(flight);
  const state = timeline.at("operation", operation ?? "", Infinity);
  if (isExcerpt && state && reads(state.type)) return false;
  const onlyAsks = type === "get_request" && state?.client === source && state.outcome === "ok";
  return (isLate || onlyAsks) && selected?.id !== flight.id;
}

/**
 * Return true if a reply arrived after the operation had ended for its target.
 * @param {Flight} flight @param {Pick<Viewport, "timeline">} viewport
 */
export function cameLate(flight, { timeline }) {
  const { operation, role, target } = sent(flight);
  if (role !== "reply" || !operation || flight.until_us === Infinity) return false;
  const before_us = flight.until_us - 1;
  const state = timeline.at("operation", operation, before_us);
  const request = state?.client === target ? state : timeline.at("coordination", `${operation}@${target}`, before_us);
  return request !== null && request.outcome !== "pending";
}

/** Return the corners of a message's line, from the edge of one lane to that of another. @param {Flight} flight @param {Omit<Viewport, "arrows">} viewport */
function pathOf(flight, { lanes, scale, now_us, timeline, cuts }) {
  const { turns, ending } = courseOf(flight, now_us);
  const source = lanes.of.get(sent(flight).source);
  const target = lanes.of.get(sent(flight).target);
  if (!source || !target) return { points: [], ending };
  const direction = target.y > source.y ? 1 : -1;
  const from = source.y + direction * source.half;
  const clearance = ending === "refused" ? BAR.distance : 0;
  const to = source === target ? from : target.y - direction * (target.half + clearance);
  const points = turns.map(({ at_us, part }) => ({ x: scale.x(at_us), y: from + (to - from) * part }));
  const end = /** @type {Point} */ (points.at(-1));
  if (ending === "lost" && timeline.at("link", `${source.id}>${target.id}`, flight.until_us)?.cut) {
    const crossed = cuts.filter((cut) => cut.from <= end.x && end.x <= cut.to && isBetween(cut.y, from, to));
    // Its mark goes on the first line that it runs into, or else next to its source.
    end.y = crossed.sort((a, b) => (a.y - b.y) * direction)[0]?.y ?? from + (direction * source.gap) / 2;
  }
  return { points, ending };
}

/** Return the lines that are drawn as arrows. @param {Flight[]} flights @param {Omit<Viewport, "arrows">} viewport */
export function arrowsOf(flights, viewport) {
  if (flights.length > HAIRS) return [];
  const isShown = (/** @type {Flight} */ flight) =>
    !viewport.isTight || !isMinor(flight, cameLate(flight, viewport), viewport);
  return flights.filter(isShown).map((flight) => pathOf(flight, viewport).points);
}

/** Return where lines pass through a height, from left to right. @param {Point[][]} lines @param {number} y */
export function crossingsAt(lines, y) {
  const passing = lines.filter(([from, to]) => from && to && isBetween(y, from.y, to.y));
  return passing.map(([from, to]) => xAt(from, to, y)).sort((a, b) => a - b);
}

/** Return where a line has room for a label between two lanes, starting near its source. @param {Point[]} points @param {Viewport} viewport */
function spotsOn([from, to], { lanes }) {
  if (!from || !to) return [];
  const levels = lanes.list.slice(0, -1).flatMap(({ y, half, gap }) => {
    const spare = (gap - LABEL.height) / 2 - 4;
    if (spare < -3) return [];
    const middle = y + half + gap / 2;
    return spare < 8 ? [middle] : [middle, middle - spare, middle + spare];
  });
  const gapOf = (/** @type {number} */ y) => lanes.list.findIndex((lane) => lane.y > y);
  return levels
    .filter((y) => isBetween(y, from.y, to.y) && Math.abs(to.y - y) > LABEL.height * 0.7)
    .sort((a, b) => (gapOf(a) - gapOf(b)) * (to.y - from.y))
    .map((y) => ({ x: xAt(from, to, y), y }));
}

/** @param {Point} from @param {Point} to @param {number} y */
const xAt = (from, to, y) => from.x + ((to.x - from.x) * (y - from.y)) / (to.y - from.y);

/** Whether a line runs through the middle row of a box. @param {Point[]} line @param {Box} box */
function crosses([from, to], box) {
  if (!from || !to) return false;
  const { x, y } = center(box);
  return isBetween(y, from.y, to.y) && Math.abs(xAt(from, to, y) - x) < box.width / 2 + 2;
}

/** Return the SVG path through some points, or a hump for a node's message to itself. @param {Point[]} points @param {boolean} toItself */
function svgPath(points, toItself) {
  const from = points[0];
  const to = points.at(-1);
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
  const dx = (end.x - from.x) / length;
  const dy = (end.y - from.y) / length;
  /** Return a point this far back along the line, and this far to its side. @param {number} back @param {number} beside */
  const at = (back, beside) => ({ x: end.x - dx * back - dy * beside, y: end.y - dy * back + dx * beside });
  if (ending === "delivered")
    return svg`<path class="st-end" d=${`M${xy(end)}L${xy(at(9, 4))}L${xy(at(9, -4))}Z`}></path>`;
  if (ending === "refused")
    return svg`<path class="st-bar" d=${`M${px(end.x - BAR.width / 2)} ${px(end.y)}h${BAR.width}`}></path>`;
  return svg`<g class="st-stop"><circle cx=${px(end.x)} cy=${px(end.y)} r=${CROSS}></circle>
    ${icon("icon", ending === "held" ? ICONS.pause : ICONS.no, end, 10)}</g>`;
}

/** Draw all lines as one path. @param {Flight[]} flights @param {Viewport} viewport */
function singlePathOf(flights, viewport) {
  const lines = flights.map((flight) =>
    svgPath(pathOf(flight, viewport).points, sent(flight).source === sent(flight).target),
  );
  return [mark("path", { class: "st-hair", d: lines.join("") })];
}

/**
 * Draw bars on each lane: messages sent go up, and messages that ended go down.
 * @param {Flight[]} flights @param {Viewport} viewport
 */
function crowd(flights, viewport) {
  const { lanes, scale, from, to } = viewport;
  const binCount = Math.ceil((to - from) / BIN);
  const emptyBins = () => new Map(lanes.list.map(({ id }) => [id, new Uint32Array(binCount)]));
  const sentByLane = emptyBins();
  const endedByLane = emptyBins();
  let highest = 1;
  /** @param {Uint32Array | undefined} bins @param {number} at_us */
  const addTo = (bins, at_us) => {
    const bin = Math.floor((scale.x(at_us) - from) / BIN);
    if (!bins || bin < 0 || bin >= binCount) return;
    bins[bin] += 1;
    highest = Math.max(highest, bins[bin]);
  };
  for (const flight of flights) {
    const { source, target, sent_us } = sent(flight);
    addTo(sentByLane.get(source), sent_us);
    if (flight.until_us < Infinity) addTo(endedByLane.get(target), flight.until_us);
  }

  return lanes.list.map(({ id, y, half, gap }) => {
    const heightMax = half + gap * 0.42;
    /** @param {number} count negative: upward @param {number} bin */
    const bar = (count, bin) =>
      count ? `M${px(from + bin * BIN)} ${px(y)}h${BIN - 2}v${px((count * heightMax) / highest)}h${2 - BIN}z` : "";
    const up = Array.from(sentByLane.get(id) ?? [], (count, bin) => bar(-count, bin));
    const down = Array.from(endedByLane.get(id) ?? [], bar);
    return mark("path", { class: "st-crowd", d: [...up, ...down].join("") });
  });
}
