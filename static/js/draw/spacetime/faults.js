/**
 * What lasts for a while. A node's lane is a band with the value that it stores, and is hatched while it's down. A cut
 * in the network is a jagged line between lanes.
 *
 * @import { Timeline } from "../../model/timeline.js"
 * @import { LinkState, NodeState, RecordState } from "../../wire.js"
 * @import { Box } from "../geometry.js"
 * @import { Lane, Viewport } from "./layout.js"
 *
 * @typedef {[tag: "path" | "rect" | "text", attributes: Record<string, string | number>, text?: string]} Shape
 *
 * @typedef {object} Cut a period in which the same links were cut
 * @property {number} from_us
 * @property {number} to_us Infinity: still cut
 * @property {string[][]} groups groups that couldn't reach each other; empty: only single links were cut
 * @property {[source: string, target: string, bothWays: boolean][]} links the other cut links
 */
import { leads } from "../../lib/protocols.js";
import { clientName, t } from "../../lib/words.js";
import { roleName } from "../../model/descriptions.js";
import { endsOf, islands, isPartitioned } from "../../model/scene.js";
import { countUntil } from "../../model/timeline.js";
import { colorOf, valuesOf, valuesText } from "../../model/values.js";
import { fitted, ICONS, widthOf } from "../labels.js";
import { mark, px } from "../svg.js";
import { shapeOf } from "../values.js";

/** The font size of the words between lanes, and the width of a tooth of a cut. */
const SIZE = 12;
const TOOTH = 6;

export class ConditionMarks {
  /**
   * @param {SVGGElement} under the layer below the messages
   * @param {SVGGElement} over the layer for text
   * @param {string} stripes the ID of the pattern for nodes that are down
   */
  constructor(under, over, stripes) {
    this.under = under;
    this.over = over;
    this.stripes = stripes;
    this.last_drawn = "";
    /** @type {{ count: number, cuts: Cut[] }} */
    this.known = { count: 0, cuts: [] };
  }

  /** Return where the words between the lanes are. @param {Viewport} window @returns {Box[]} */
  draw(window) {
    const shapes = window.lanes.list.flatMap((lane) => this.lane(lane, window));
    for (const { from, to, y, text } of window.cuts) {
      const teeth = `l${TOOTH} -6l${TOOTH} 6`.repeat(Math.max(1, Math.round((to - from) / TOOTH / 2)));
      // Most lost messages come from the nearest client, so the far side of the line is free.
      const { list, top, bottom } = window.lanes;
      const isBelow = y < (top + bottom) / 2 && Number(list[0]?.gap) >= 4 * SIZE;
      shapes.push(
        path("st-cut", `M${px(from)} ${px(y + 3)}${teeth}`),
        word("cut", start(from, to, window), isBelow ? y + 21 : y - 11, text),
      );
    }
    const signature = JSON.stringify(shapes);
    if (signature !== this.last_drawn) {
      this.under.replaceChildren(...shapes.filter(([tag]) => tag !== "text").map((shape) => mark(...shape)));
      this.over.replaceChildren(...shapes.filter(([tag]) => tag === "text").map((shape) => mark(...shape)));
    }
    this.last_drawn = signature;
    return shapes
      .filter(([, attributes]) => String(attributes.class).startsWith("st-word"))
      .map(([, { x, y }, text = ""]) => ({ x: +x, y: +y - SIZE, width: widthOf(text, 600) * SIZE, height: SIZE + 3 }));
  }

  /** Return the lines of the cuts. @param {Omit<Viewport, "cuts">} window */
  cuts(window) {
    const { timeline } = window;
    const count = timeline.ids("link").reduce((sum, id) => sum + timeline.versions("link", id).length, 0);
    if (this.known.count !== count) this.known = { count, cuts: cutsOf(timeline) };
    return this.known.cuts.flatMap((cut) => linesOf(cut, window));
  }

  /** @param {Lane} lane @param {Viewport} window @returns {Shape[]} */
  lane({ id, kind, y, half }, window) {
    const { timeline, picture } = window;
    /** @param {(state: NodeState) => string} labelOf */
    const spans = (labelOf) => spansOf(timeline.versions(kind, id), labelOf, window);
    const shapes = spans(() => "there").map(({ from, to, open }) =>
      path("st-lane", `M${px(from)} ${px(y)}H${px(open ? window.to : to)}`),
    );
    if (kind === "client") return shapes;
    /** @param {string} name @param {number} from @param {number} to @returns {Shape} */
    const band = (name, from, to, more = {}) => [
      "rect",
      { class: name, x: px(from), y: px(y - half), width: px(Math.max(2, to - from)), height: 2 * half, ...more },
    ];
    const outages = spans(({ status }) => (status === "up" ? "" : status));
    const stored = (/** @type {RecordState} */ record) => valuesOf(record, picture.toValue);
    const records = timeline.versions("record", `${id}/${picture.key}`);
    for (const { from, to, label, state } of spansOf(records, (record) => valuesText(stored(record)), window)) {
      const [value, sibling] = stored(state);
      const color = { "data-color": colorOf(sibling ? null : value) };
      shapes.push(band("st-band", from, to, color));
      // The name goes where the node is up.
      let left = start(from, to, window);
      for (const one of outages) if (one.label === "down" && one.from <= left + 24 && left < one.to) left = one.to;
      const right = Math.min(to, outages.find((one) => one.label === "down" && one.from > left)?.from ?? to);
      const size = half > 8 ? 13 : 11;
      const { text } = fitted([label, value?.version ?? "", ""], {
        size,
        weight: 600,
        width: (right - left - 24) * 0.78,
      });
      if (right - left > 18) shapes.push(symbol("st-shape", shapeOf(value?.style ?? "none"), left + 5, y, 10, color));
      const at = { x: px(left + 19), y: px(y + size * 0.36), "font-size": size };
      if (text) shapes.push(["text", { class: "st-stored", ...at, ...color }, text]);
    }
    for (const { from, to, label } of outages) {
      shapes.push(band(label === "down" ? "st-down" : "st-frozen", from, to));
      if (label === "down") shapes.push(band("st-down-stripes", from, to, { fill: `url("#${this.stripes}")` }));
      const name = t(`spacetime.${label}`, { node: id });
      shapes.push(word(label === "down" ? "cut" : "", start(from, to, window), y - half - 5, name));
    }
    for (const { from, to, label } of spans(({ slow }) => (slow === 1 ? "" : t("node.slow", { factor: slow }))))
      shapes.push(
        path("st-slow", `M${px(from)} ${px(y + half + 2)}H${px(to)}`),
        word("", start(from, to, window), y + half + 16, label),
      );
    for (const { from, to, label } of spans((one) => (leads(one) && one.status === "up" ? roleName(one) : ""))) {
      const x = start(from, to, window);
      shapes.push(
        path("st-leader", `M${px(from)} ${px(y - half - 1)}H${px(to)}`),
        symbol("crown", ICONS.crown, x + 2, y - half - 10, 17),
        word("", x + 17, y - half - 6, label),
      );
    }
    return shapes;
  }
}

/** @param {string} name its CSS class @param {string} d @returns {Shape} */
const path = (name, d) => ["path", { class: name, d }];

/** Draw a path of 16 by 16. @param {string} name @param {string} d @param {number} left @param {number} y @param {number} size @returns {Shape} */
const symbol = (name, d, left, y, size, more = {}) => [
  "path",
  { class: name, d, transform: `translate(${px(left)} ${px(y - size / 2)}) scale(${size / 16})`, ...more },
];

/** @param {string} name @param {number} x @param {number} y @param {string} text @returns {Shape} */
const word = (name, x, y, text) => ["text", { class: `st-word ${name}`, x: px(x + 4), y: px(y) }, text];

/**
 * Return where the text of a time span starts, so that it stays visible as long as the span.
 * @param {number} from @param {number} to @param {Viewport} window
 */
export function start(from, to, { visibleFrom }) {
  return to > visibleFrom + 50 ? Math.max(from, visibleFrom + 4) : from;
}

/**
 * Return the time spans in the window in which an actor's state gives the same text.
 * @param {readonly { at_us: number, fields: any }[]} versions
 * @param {(state: any) => string} labelOf "": nothing to show
 * @param {Viewport} window
 */
function spansOf(versions, labelOf, { scale, from, to, now_us }) {
  /** @type {{ from: number, to: number, label: string, state: any, open: boolean }[]} */
  const spans = [];
  const count = (/** @type {number} */ x) => countUntil(versions, scale.time(x), (version) => version.at_us);
  for (const { at_us, fields } of versions.slice(Math.max(0, count(from) - 1), count(to) + 1)) {
    const [last, label, x] = [spans.at(-1), fields ? labelOf(fields) : "", scale.x(at_us)];
    if (last?.label === label) continue;
    if (last) Object.assign(last, { to: x, open: false });
    spans.push({ from: x, to: scale.x(now_us), label, state: fields, open: true });
  }
  return spans.filter((span) => span.label && span.from <= to && span.from <= scale.x(now_us));
}

/** Return a line for each gap between two lanes that a cut runs through. @param {Cut} cut @param {Omit<Viewport, "cuts">} window */
function linesOf({ from_us, to_us, groups, links }, window) {
  const { scale, lanes, now_us } = window;
  const [from, to] = [Math.max(window.from, scale.x(from_us)), Math.min(window.to, scale.x(Math.min(to_us, now_us)))];
  if (from > to) return [];
  const ids = lanes.list.map(({ id }) => id);
  const sideOf = (/** @type {string} */ id) => groups.findIndex((group) => group.includes(id));
  const sided = ids.filter((id) => sideOf(id) >= 0);
  const borders = sided.filter((id, i) => i && sideOf(id) !== sideOf(String(sided[i - 1])));
  // If a side isn't in one piece, the lines alone would say too much.
  const sides = groups.map((group) => group.map(clientName).join(" ")).join(" | ");
  const name = borders.length < groups.length ? t("spacetime.cut") : t("spacetime.cut_between", { sides });
  /** By the index of the lane below the gap. */
  const names = new Map(borders.map((id, i) => [ids.indexOf(id), i ? [] : [name]]));
  for (const [source, target, bothWays] of links) {
    const ends = lanes.of.get(target)?.kind === "client" ? [target, source] : [source, target];
    const [far = 0, near = 0] = ends.map((id) => ids.indexOf(id));
    const below = far < near ? near : near + 1;
    const link = [source, target].map(clientName).join(bothWays ? " | " : " → ");
    const known = names.get(below) ?? [];
    names.set(below, [...known, known.length ? link : t("spacetime.cut_between", { sides: link })]);
  }
  return [...names].map(([below, texts]) => {
    const { y = 0, half = 0, gap = 0 } = lanes.list[below] ?? {};
    return { from, to, y: y - half - gap / 2, text: texts.slice(0, 3).join(", ") + (texts.length > 3 ? ", …" : "") };
  });
}

/** @param {Timeline} timeline @returns {Cut[]} in time order */
function cutsOf(timeline) {
  /** @type {[at_us: number, id: string, cut: boolean][]} */
  const turns = [];
  for (const id of timeline.ids("link")) {
    let was = false;
    for (const { at_us, fields } of timeline.versions("link", id)) {
      const cut = /** @type {LinkState | null} */ (fields)?.cut ?? false;
      if (cut !== was) turns.push([at_us, id, cut]);
      was = cut;
    }
  }
  turns.sort((a, b) => a[0] - b[0]);
  /** @type {Cut[]} */
  const cuts = [];
  /** @type {Set<string>} */
  const now = new Set();
  for (const [i, [at_us, id, cut]] of turns.entries()) {
    if (cut) now.add(id);
    else now.delete(id);
    const next_us = turns[i + 1]?.[0] ?? Infinity;
    if (next_us > at_us && now.size) cuts.push({ from_us: at_us, to_us: next_us, ...shape(now) });
  }
  return cuts;
}

/** @param {Set<string>} cut the IDs of the links that are cut @returns {Pick<Cut, "groups" | "links">} */
function shape(cut) {
  const pairs = [...cut].map(endsOf);
  const groups = islands(cut, [...new Set(pairs.flat())].sort());
  const links = pairs
    .filter(([a, b]) => !isPartitioned(groups, a, b) && (a < b || !cut.has(`${b}>${a}`)))
    .map(([a, b]) => /** @type {[string, string, boolean]} */ ([a, b, cut.has(`${b}>${a}`)]));
  return { groups, links };
}
