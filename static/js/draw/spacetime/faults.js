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
 * @typedef {{ from: number, to: number, label: string, state: any, open: boolean }} LabeledSpan a time with the same
 *   label, in pixels; open: it hasn't ended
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
    this.lastSignature = "";
    /** The cuts, as of a number of changes to links. @type {{ count: number, cuts: Cut[] }} */
    this.cache = { count: 0, cuts: [] };
  }

  /** Draw the lanes and cuts, and return where the words between the lanes are. @param {Viewport} viewport @returns {Box[]} */
  draw(viewport) {
    const shapes = viewport.lanes.list.flatMap((lane) => laneShapes(lane, this.stripes, viewport));
    for (const { from, to, y, text } of viewport.cuts) {
      const teeth = `l${TOOTH} -6l${TOOTH} 6`.repeat(Math.max(1, Math.round((to - from) / TOOTH / 2)));
      // Most lost messages come from the nearest client, so the far side of the line is free.
      const { list, top, bottom } = viewport.lanes;
      const isBelow = y < (top + bottom) / 2 && Number(list[0]?.gap) >= 4 * SIZE;
      shapes.push(
        path("st-cut", `M${px(from)} ${px(y + 3)}${teeth}`),
        word("cut", textStart(from, to, viewport), isBelow ? y + 21 : y - 11, text),
      );
    }
    const signature = JSON.stringify(shapes);
    if (signature !== this.lastSignature) {
      this.under.replaceChildren(...shapes.filter(([tag]) => tag !== "text").map((shape) => mark(...shape)));
      this.over.replaceChildren(...shapes.filter(([tag]) => tag === "text").map((shape) => mark(...shape)));
    }
    this.lastSignature = signature;
    return shapes
      .filter(([, attributes]) => String(attributes.class).startsWith("st-word"))
      .map(([, { x, y }, text = ""]) => ({ x: +x, y: +y - SIZE, width: widthOf(text, 600) * SIZE, height: SIZE + 3 }));
  }

  /** Return the lines of the cuts. @param {Omit<Viewport, "cuts">} viewport */
  cuts(viewport) {
    const { timeline } = viewport;
    const count = timeline.ids("link").reduce((sum, id) => sum + timeline.versions("link", id).length, 0);
    if (this.cache.count !== count) this.cache = { count, cuts: cutsOf(timeline) };
    return this.cache.cuts.flatMap((cut) => linesOf(cut, viewport));
  }
}

/**
 * Return a lane's line. For a node, add its values, and the times when it was out, slow, or the leader.
 * @param {Lane} lane @param {string} stripes the ID of the pattern for being down @param {Viewport} viewport @returns {Shape[]}
 */
function laneShapes(lane, stripes, viewport) {
  const { id, kind, y, half } = lane;
  /** @param {(state: NodeState) => string} labelOf */
  const spans = (labelOf) => spansOf(viewport.timeline.versions(kind, id), labelOf, viewport);
  const lifetimes = spans(() => "exists");
  const shapes = lifetimes.map(({ from, to, open }) =>
    path("st-lane", `M${px(from)} ${px(y)}H${px(open ? viewport.to : to)}`),
  );
  if (kind === "client") return shapes;

  const outages = spans(({ status }) => (status === "up" ? "" : status));
  const downtimes = outages.filter(({ label }) => label === "down");
  shapes.push(...valueBands(lane, downtimes, viewport));
  for (const { from, to, label } of outages) {
    const isDown = label === "down";
    shapes.push(band(isDown ? "st-down" : "st-frozen", lane, from, to));
    if (isDown) shapes.push(band("st-down-stripes", lane, from, to, { fill: `url("#${stripes}")` }));
    const name = t(`spacetime.${label}`, { node: id });
    shapes.push(word(isDown ? "cut" : "", textStart(from, to, viewport), y - half - 5, name));
  }

  const slowTimes = spans(({ slow }) => (slow === 1 ? "" : t("node.slow", { factor: slow })));
  for (const { from, to, label } of slowTimes) {
    shapes.push(path("st-slow", `M${px(from)} ${px(y + half + 2)}H${px(to)}`));
    shapes.push(word("", textStart(from, to, viewport), y + half + 16, label));
  }

  const terms = spans((state) => (leads(state) && state.status === "up" ? roleName(state) : ""));
  for (const { from, to, label } of terms) {
    const x = textStart(from, to, viewport);
    shapes.push(path("st-leader", `M${px(from)} ${px(y - half - 1)}H${px(to)}`));
    shapes.push(symbol("crown", ICONS.crown, x + 2, y - half - 10, 17));
    shapes.push(word("", x + 17, y - half - 6, label));
  }
  return shapes;
}

/** Return a colored band for each value that a node has stored. @param {Lane} lane @param {LabeledSpan[]} downtimes @param {Viewport} viewport */
function valueBands(lane, downtimes, viewport) {
  const { timeline, picture } = viewport;
  const valuesIn = (/** @type {RecordState} */ record) => valuesOf(record, picture.toValue);
  const records = timeline.versions("record", `${lane.id}/${picture.key}`);
  const spans = spansOf(records, (record) => valuesText(valuesIn(record)), viewport);
  const size = lane.half > 8 ? 13 : 11;

  return spans.flatMap(({ from, to, label, state }) => {
    const [value, sibling] = valuesIn(state);
    const color = { "data-color": colorOf(sibling ? null : value) };
    const shapes = [band("st-band", lane, from, to, color)];

    // The name goes where the node is up.
    let left = textStart(from, to, viewport);
    for (const downtime of downtimes) {
      if (downtime.from <= left + 24 && left < downtime.to) left = downtime.to;
    }
    const nextDowntime = downtimes.find((downtime) => downtime.from > left);
    const room = Math.min(to, nextDowntime?.from ?? to) - left;

    if (room > 18) shapes.push(symbol("st-shape", shapeOf(value?.style ?? "none"), left + 5, lane.y, 10, color));
    const { text } = fitted([label, value?.version ?? "", ""], { size, weight: 600, width: (room - 24) * 0.78 });
    const at = { x: px(left + 19), y: px(lane.y + size * 0.36), "font-size": size };
    if (text) shapes.push(["text", { class: "st-stored", ...at, ...color }, text]);
    return shapes;
  });
}

/** @param {string} name its CSS class @param {Lane} lane @param {number} from @param {number} to @returns {Shape} */
const band = (name, { y, half }, from, to, attributes = {}) => [
  "rect",
  { class: name, x: px(from), y: px(y - half), width: px(Math.max(2, to - from)), height: 2 * half, ...attributes },
];

/** @param {string} name its CSS class @param {string} d @returns {Shape} */
const path = (name, d) => ["path", { class: name, d }];

/** Draw a path of 16 by 16. @param {string} name @param {string} d @param {number} left @param {number} y @param {number} size @returns {Shape} */
const symbol = (name, d, left, y, size, attributes = {}) => [
  "path",
  { class: name, d, transform: `translate(${px(left)} ${px(y - size / 2)}) scale(${size / 16})`, ...attributes },
];

/** @param {string} name @param {number} x @param {number} y @param {string} text @returns {Shape} */
const word = (name, x, y, text) => ["text", { class: `st-word ${name}`, x: px(x + 4), y: px(y) }, text];

/**
 * Return where the text of a time span starts, so that it stays visible as long as the span.
 * @param {number} from @param {number} to @param {Viewport} viewport
 */
export function textStart(from, to, { visibleFrom }) {
  return to > visibleFrom + 50 ? Math.max(from, visibleFrom + 4) : from;
}

/**
 * Return the time spans in the window in which an actor's state gives the same text.
 * @param {readonly { at_us: number, fields: any }[]} versions
 * @param {(state: any) => string} labelOf "": nothing to show
 * @param {Viewport} viewport
 */
function spansOf(versions, labelOf, { scale, from, to, now_us }) {
  /** @type {LabeledSpan[]} */
  const spans = [];
  const versionsUntil = (/** @type {number} */ x) => countUntil(versions, scale.time(x), (version) => version.at_us);
  for (const { at_us, fields } of versions.slice(Math.max(0, versionsUntil(from) - 1), versionsUntil(to) + 1)) {
    const last = spans.at(-1);
    const label = fields ? labelOf(fields) : "";
    const x = scale.x(at_us);
    if (last?.label === label) continue;
    if (last) Object.assign(last, { to: x, open: false });
    spans.push({ from: x, to: scale.x(now_us), label, state: fields, open: true });
  }
  return spans.filter((span) => span.label && span.from <= to && span.from <= scale.x(now_us));
}

/** Return a line for each gap between two lanes that a cut runs through. @param {Cut} cut @param {Omit<Viewport, "cuts">} viewport */
function linesOf(cut, viewport) {
  const { scale, lanes, now_us } = viewport;
  const from = Math.max(viewport.from, scale.x(cut.from_us));
  const to = Math.min(viewport.to, scale.x(Math.min(cut.to_us, now_us)));
  if (from > to) return [];
  return [...labelsByGap(cut, lanes)].map(([laneBelow, texts]) => {
    const { y = 0, half = 0, gap = 0 } = lanes.list[laneBelow] ?? {};
    return { from, to, y: y - half - gap / 2, text: texts.slice(0, 3).join(", ") + (texts.length > 3 ? ", …" : "") };
  });
}

/**
 * Return the texts for each gap that a cut runs through, by the index of the lane below the gap.
 * @param {Cut} cut @param {Viewport["lanes"]} lanes
 */
function labelsByGap({ groups, links }, lanes) {
  const ids = lanes.list.map(({ id }) => id);
  const sideOf = (/** @type {string} */ id) => groups.findIndex((group) => group.includes(id));
  const members = ids.filter((id) => sideOf(id) >= 0);
  const belowBorders = members.filter((id, i) => i > 0 && sideOf(id) !== sideOf(members[i - 1]));
  // If a side isn't in one piece, the lines alone would say too much.
  const sides = groups.map((group) => group.map(clientName).join(" ")).join(" | ");
  const name = belowBorders.length < groups.length ? t("spacetime.cut") : t("spacetime.cut_between", { sides });
  const labels = new Map(belowBorders.map((id, i) => [ids.indexOf(id), i === 0 ? [name] : []]));

  for (const [source, target, bothWays] of links) {
    // A single link is cut next to its target, or next to its source if the target is a client.
    const isToClient = lanes.of.get(target)?.kind === "client";
    const near = ids.indexOf(isToClient ? source : target);
    const far = ids.indexOf(isToClient ? target : source);
    const laneBelow = far < near ? near : near + 1;
    const link = [source, target].map(clientName).join(bothWays ? " | " : " → ");
    const texts = labels.get(laneBelow) ?? [];
    labels.set(laneBelow, [...texts, texts.length ? link : t("spacetime.cut_between", { sides: link })]);
  }
  return labels;
}

/** Return each time that a link was cut or restored, in order. @param {Timeline} timeline */
function linkChanges(timeline) {
  const changes = [];
  for (const id of timeline.ids("link")) {
    let wasCut = false;
    for (const { at_us, fields } of timeline.versions("link", id)) {
      const isCut = /** @type {LinkState | null} */ (fields)?.cut ?? false;
      if (isCut !== wasCut) changes.push({ at_us, id, isCut });
      wasCut = isCut;
    }
  }
  return changes.sort((a, b) => a.at_us - b.at_us);
}

/** @param {Timeline} timeline @returns {Cut[]} in time order */
function cutsOf(timeline) {
  const changes = linkChanges(timeline);
  const cuts = [];
  /** @type {Set<string>} */
  const cutLinks = new Set();
  for (const [i, { at_us, id, isCut }] of changes.entries()) {
    if (isCut) cutLinks.add(id);
    else cutLinks.delete(id);
    const next_us = changes[i + 1]?.at_us ?? Infinity;
    if (next_us > at_us && cutLinks.size) cuts.push({ from_us: at_us, to_us: next_us, ...groupsAndLinks(cutLinks) });
  }
  return cuts;
}

/** @param {Set<string>} cut the IDs of the links that are cut @returns {Pick<Cut, "groups" | "links">} */
function groupsAndLinks(cut) {
  const pairs = [...cut].map(endsOf);
  const groups = islands(cut, [...new Set(pairs.flat())].sort());
  const links = pairs
    .filter(([a, b]) => !isPartitioned(groups, a, b))
    // A link that's cut both ways is listed once.
    .filter(([a, b]) => a < b || !cut.has(`${b}>${a}`))
    .map(([a, b]) => /** @type {[string, string, boolean]} */ ([a, b, cut.has(`${b}>${a}`)]));
  return { groups, links };
}
