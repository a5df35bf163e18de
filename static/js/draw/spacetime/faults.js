/**
 * Faults and leaders. Crashes and freezes are shades on a node's lane. Network partitions are shades across lanes, with
 * a bracket for each group. Terms are thin lines.
 *
 * @import { Timeline } from "../../model/timeline.js"
 * @import { LinkState, NodeState } from "../../protocol.js"
 * @import { Lane, Window } from "./layout.js"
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
import { t } from "../../lib/words.js";
import { roleName } from "../../model/descriptions.js";
import { endsOf, islands, isPartitioned } from "../../model/scene.js";
import { mark, px } from "../svg.js";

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
    /** @type {{ timeline: Timeline | null, count: number, cuts: Cut[] }} */
    this.known = { timeline: null, count: 0, cuts: [] };
  }

  /** @param {Timeline} timeline @param {Window} window */
  draw(timeline, window) {
    const shapes = window.lanes.list.flatMap((lane) => this.lane(timeline, lane, window));
    for (const cut of this.cuts(timeline)) shapes.push(...cutShapes(cut, window));
    const signature = JSON.stringify(shapes);
    if (signature === this.last_drawn) return;
    this.last_drawn = signature;
    const elements = shapes.map(
      ([tag, attributes, text]) => /** @type {[string, SVGElement]} */ ([tag, mark(tag, attributes, text)]),
    );
    this.under.replaceChildren(...elements.filter(([tag]) => tag !== "text").map(([, element]) => element));
    this.over.replaceChildren(...elements.filter(([tag]) => tag === "text").map(([, element]) => element));
  }

  /** Return the cuts. Compute them only if a link has changed. @param {Timeline} timeline */
  cuts(timeline) {
    const count = timeline.ids("link").reduce((sum, id) => sum + timeline.versions("link", id).length, 0);
    if (this.known.timeline !== timeline || this.known.count !== count)
      this.known = { timeline, count, cuts: cutsOf(timeline) };
    return this.known.cuts;
  }

  /** @param {Timeline} timeline @param {Lane} lane @param {Window} window @returns {Shape[]} */
  lane(timeline, { id, kind, y, height }, window) {
    /** @type {Shape[]} */
    const shapes = [];
    const versions = timeline.versions(kind, id);
    /** @param {(state: any) => string} labelOf */
    const spans = (labelOf) => spansOf(versions, labelOf, window);
    for (const { from, to, open } of spans(() => "there"))
      shapes.push(["path", { class: "st-lane", d: `M${px(from)} ${px(y)}H${px(open ? window.to : to)}` }]);
    if (kind === "client") return shapes;
    const box = (/** @type {number} */ from, /** @type {number} */ to) => ({
      x: px(from),
      y: px(y - height * 0.4),
      width: px(Math.max(2, to - from)),
      height: px(height * 0.8),
    });
    const word = (/** @type {number} */ from, /** @type {number} */ to, /** @type {string} */ text) =>
      /** @type {Shape} */ ([
        "text",
        { class: "st-word", x: px(start(from, to, window) + 5), y: px(y + height * 0.4 - 4) },
        text,
      ]);
    for (const { from, to, label } of spans(statusOf)) {
      if (label === "down")
        shapes.push(
          ["rect", { class: "st-down", ...box(from, to) }],
          ["rect", { class: "st-down-stripes", fill: `url("#${this.stripes}")`, ...box(from, to) }],
          word(from, to, t("spacetime.down")),
        );
      if (label === "frozen")
        shapes.push(
          ["rect", { class: "st-frozen", ...box(from, to) }],
          ["path", { class: "st-bars", d: `M${px(from + 5)} ${px(y - 5)}v10M${px(from + 10)} ${px(y - 5)}v10` }],
          word(from, to, t("spacetime.frozen")),
        );
      if (label === "joining" || label === "leaving")
        shapes.push(["rect", { class: "st-moving", ...box(from, to) }], word(from, to, t(`spacetime.${label}`)));
    }
    for (const { from, to, label } of spans(slowOf))
      shapes.push(["path", { class: "st-slow", d: `M${px(from)} ${px(y + 4)}H${px(to)}` }], word(from, to, label));
    for (const { from, to, label } of spans(leaderOf))
      shapes.push(
        ["path", { class: "st-leader", d: `M${px(from)} ${px(y - height * 0.36)}H${px(to)}` }],
        ["text", { class: "st-word leader", x: px(start(from, to, window) + 5), y: px(y - height * 0.36 + 11) }, label],
      );
    return shapes;
  }
}

/**
 * Return where the text of a time span starts, so that it stays visible as long as the span.
 * @param {number} from @param {number} to @param {Window} window
 */
export function start(from, to, { visibleFrom }) {
  return to > visibleFrom + 50 ? Math.max(from, visibleFrom + 4) : from;
}

/** @param {NodeState} state */
function statusOf({ status }) {
  return status === "up" ? "" : status;
}

/** @param {NodeState} state */
function slowOf({ slow }) {
  return slow === 1 ? "" : `×${slow}`;
}

/** @param {NodeState} state */
function leaderOf(state) {
  return leads(state) && state.status !== "down" ? roleName(state) : "";
}

/**
 * Return the time spans in the window in which an actor's state gives the same text.
 * @param {readonly { at_us: number, fields: any }[]} versions
 * @param {(state: any) => string} labelOf "": nothing to show
 * @param {Window} window
 */
function spansOf(versions, labelOf, window) {
  const spans = [];
  for (const [i, { at_us, fields }] of versions.entries()) {
    const label = fields ? labelOf(fields) : "";
    const before = i > 0 ? versions[i - 1]?.fields : null;
    if (!label || (before && labelOf(before) === label)) continue;
    const end = versions.slice(i + 1).find((version) => !version.fields || labelOf(version.fields) !== label);
    const [from, to] = [window.scale.x(at_us), window.scale.x(end?.at_us ?? window.now_us)];
    if (from <= window.to && to >= window.from) spans.push({ from, to, label, open: !end });
  }
  return spans;
}

/** @param {Cut} cut @param {Window} window @returns {Shape[]} */
function cutShapes({ from_us, to_us, groups, links }, window) {
  const { scale, lanes, now_us } = window;
  const from = scale.x(from_us);
  const to = scale.x(Math.min(to_us, now_us));
  if (from > window.to || to < window.from) return [];
  const middle = (/** @type {string} */ id) => lanes.of.get(id)?.y ?? null;
  /** @type {Shape[]} */
  const shapes = [];
  const shade = (/** @type {number} */ top, /** @type {number} */ bottom) =>
    shapes.push([
      "rect",
      { class: "st-cut", x: px(from), y: px(top), width: px(Math.max(2, to - from)), height: px(bottom - top) },
    ]);
  const word = (/** @type {number} */ y, /** @type {string} */ text) =>
    shapes.push([
      "text",
      { class: "st-word cut", x: px(start(from + 6 * groups.length, to, window) + 5), y: px(y) },
      text,
    ]);
  if (groups.length) {
    shade(lanes.top - 10, lanes.bottom - 2);
    for (const [i, group] of groups.entries()) {
      const rows = group
        .map(middle)
        .filter((y) => y !== null)
        .sort((a, b) => a - b);
      const x = from + 4 + 6 * i;
      shapes.push([
        "path",
        {
          class: "st-bracket",
          d: `M${px(x)} ${px(rows[0] ?? 0)}V${px(rows.at(-1) ?? 0)}${rows.map((y) => `M${px(x - 3)} ${px(y)}h6`).join("")}`,
        },
      ]);
    }
    word(lanes.top + 1, t("spacetime.cut", { groups: groups.map((group) => group.join(" ")).join(" | ") }));
  }
  for (const [source, target, bothWays] of links) {
    const [a, b] = [middle(source), middle(target)];
    if (a === null || b === null) continue;
    shade(Math.min(a, b), Math.max(a, b));
    const half = (a + b) / 2;
    shapes.push([
      "path",
      { class: "st-bracket", d: `M${px(from + 3)} ${px(a)}V${px(b)}M${px(from - 1)} ${px(half - 4)}l8 8m0 -8l-8 8` },
    ]);
    word(half - 8, t("spacetime.cut", { groups: `${source} ${bothWays ? "|" : "→"} ${target}` }));
  }
  return shapes;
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
