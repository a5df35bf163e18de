/**
 * What lasts for a while. A node's lane is a band with the value that it stores, and is hatched while it's down. A cut
 * in the network is a jagged line between lanes.
 *
 * @import { Timeline } from "../../model/timeline.js"
 * @import { LinkState, NodeState, RecordState } from "../../wire.js"
 * @import { Box } from "../geometry.js"
 * @import { Lane, Viewport } from "./layout.js"
 *
 * @typedef {[tag: "circle" | "path" | "rect" | "text", attributes: Record<string, string | number>, text?: string]} Shape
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
import { clientName, sampleText, t } from "../../lib/words.js";
import { roleName } from "../../model/descriptions.js";
import { endsOf, islands, isPartitioned } from "../../model/scene.js";
import { countUntil } from "../../model/timeline.js";
import { colorOf, valuesOf, valuesText, wordBeforeVersion, wordOf } from "../../model/values.js";
import { clamp, overlaps } from "../geometry.js";
import { ICONS, widthOf } from "../labels.js";
import { mark, px } from "../svg.js";
import { shapeOf } from "../values.js";
import { eventsOn } from "./causality.js";
import { HEADING } from "./layout.js";
import { crossingsAt } from "./messages.js";

/** The font size of the words between lanes, and the width of a tooth of a cut. */
const SIZE = 12;
const TOOTH = 6;
/** How many of the latest notes are searched. */
export const NOTES_MAX = 200;
/** A band that's lower than this has no text. */
const TEXT_HEIGHT = 14;
/** How much higher the mark of a crash is than its band. */
const CRASH_OVERHANG = 4;
/** The room for a value's shape before its word, and that between an arrow and the shape. */
const SHAPE_WIDTH = 19;
const ARROW_CLEARANCE = 3;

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
    const laneMarks = viewport.lanes.list.flatMap((lane) => laneShapes(lane, this.stripes, viewport));
    const shapes = withoutCrowdedWords(
      [...laneMarks, ...skipShapes(viewport), ...viewport.cuts.flatMap((cut) => cutShapes(cut, viewport))],
      viewport,
    );
    const signature = JSON.stringify(shapes);
    if (signature !== this.lastSignature) {
      this.under.replaceChildren(...shapes.filter(([tag]) => tag !== "text").map((shape) => mark(...shape)));
      this.over.replaceChildren(...shapes.filter(([tag]) => tag === "text").map((shape) => mark(...shape)));
    }
    this.lastSignature = signature;
    // A word that's left out still keeps labels off the mark that it names.
    return [...laneMarks, ...shapes].filter(isWord).map(boxOfWord);
  }

  /** Return the lines of the cuts. @param {Omit<Viewport, "cuts" | "arrows">} viewport */
  cuts(viewport) {
    const { timeline } = viewport;
    const count = timeline.ids("link").reduce((sum, id) => sum + timeline.versions("link", id).length, 0);
    if (this.cache.count !== count) this.cache = { count, cuts: cutsOf(timeline) };
    return this.cache.cuts.flatMap((cut) => linesOf(cut, viewport));
  }
}

/** @param {Shape} shape */
const isWord = ([, attributes]) => String(attributes.class).startsWith("st-word");

/** @param {Shape} word @returns {Box} */
const boxOfWord = ([, { x, y }, text = ""]) => ({
  x: +x,
  y: +y - SIZE + 2,
  width: widthOf(text, 600) * SIZE,
  height: SIZE,
});

/** Leave out the words that would be cut off, or cover a lane or an earlier word. @param {Shape[]} shapes @param {Viewport} viewport */
function withoutCrowdedWords(shapes, { lanes, from, to, visibleTo }) {
  const taken = lanes.list.map(({ y, half }) => ({ x: from, y: y - half, width: to - from, height: 2 * half }));
  return shapes.filter((shape) => {
    if (!isWord(shape)) return true;
    const box = boxOfWord(shape);
    const isCutOff = box.x < visibleTo && box.x + box.width > visibleTo;
    const isFree = !isCutOff && !taken.some((other) => overlaps(other, box));
    if (isFree) taken.push(box);
    return isFree;
  });
}

/** Return a line across the lanes wherever time was skipped, and say how much. @param {Viewport} viewport @returns {Shape[]} */
function skipShapes({ timeline, scale, lanes, from, to }) {
  const notes = timeline.notesBy(scale.time(to), NOTES_MAX);
  const skips = notes.filter(({ note, at_us }) => note.code === "time_skipped" && scale.x(at_us) > from);
  const [{ y, half, gap }] = lanes.list;
  return skips.flatMap(({ note, at_us }) => {
    const x = scale.x(at_us);
    const text = t("spacetime.skipped", note.facts);
    const line = path("st-skip", `M${px(x)} ${px(lanes.top)}V${px(lanes.bottom)}`);
    return [line, word("skip", x, y + half + gap / 2 + 4, text)];
  });
}

/** Return a jagged line, and its words. @param {Viewport["cuts"][number]} cut @param {Viewport} viewport @returns {Shape[]} */
function cutShapes({ from, to, y, text }, viewport) {
  const { list, top, bottom } = viewport.lanes;
  const gap = Number(list[0]?.gap);
  const height = Math.min(TOOTH, gap - 2);
  const teeth = `l${TOOTH} ${-height}l${TOOTH} ${height}`.repeat(Math.max(1, Math.floor((to - from) / TOOTH / 2)));
  const line = path("st-cut", `M${px(from)} ${px(y + height / 2)}${teeth}`);
  // Most lost messages come from the nearest client, so the far side of the line is free.
  const isBelow = y < (top + bottom) / 2;
  const x = textStart(from, to, viewport);
  if (gap >= 4 * SIZE) return [line, word("cut", x, isBelow ? y + 21 : y - 11, text)];
  // In a narrow gap, the words interrupt the line. They go to its end, because messages are lost near its start.
  const end = Math.min(to, viewport.visibleTo) - widthOf(text, 600) * SIZE - 8;
  return [line, word("cut on-line", Math.max(x, end), y + 4, text)];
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

  if (lane.heading) shapes.push(word("", viewport.visibleFrom, y - half - 4, sampleText(lane.heading)));
  shapes.push(...lifetimes.map(({ from, to }) => band("st-empty", lane, from, to)));
  const outages = spans(({ status }) => (status === "up" ? "" : status));
  shapes.push(...valueBands(lane, outages, viewport));
  shapes.push(...outages.flatMap((outage) => outageShapes(outage, lane, stripes, viewport)));
  shapes.push(...electionTimeouts(lane, viewport));

  const slowTimes = spans(({ slow }) => (slow === 1 ? "" : t("node.slow", { factor: slow })));
  for (const { from, to, label } of slowTimes) {
    shapes.push(path("st-slow", `M${px(from)} ${px(y + half + 2)}H${px(to)}`));
    shapes.push(word("", textStart(from, to, viewport), y + half + 16, label));
  }

  const terms = spans((state) => (leads(state) && state.status !== "down" ? roleName(state) : ""));
  for (const { from, to, label } of terms) {
    const x = textStart(from, to, viewport);
    shapes.push(path("st-leader", `M${px(from)} ${px(y - half - 1)}H${px(to)}`));
    const size = Math.min(17, lane.gap + 3);
    shapes.push(symbol("crown", ICONS.crown, x + 2, y - half - size / 2, size));
    shapes.push(word("", x + size, y - half - 6, label));
  }
  return shapes;
}

/**
 * Return the band of a time in which a node was down, frozen, joining, or leaving, with its words.
 * @param {LabeledSpan} outage @param {Lane} lane @param {string} stripes @param {Viewport} viewport @returns {Shape[]}
 */
function outageShapes({ from, to, label }, lane, stripes, viewport) {
  const isDown = label === "down";
  const shapes = [band(isDown ? "st-down" : "st-frozen", lane, from, to)];
  if (isDown) shapes.push(band("st-down-stripes", lane, from, to, { fill: `url("#${stripes}")` }));

  const showsCrash = isDown && viewport.isFramed && from > viewport.scale.x(viewport.scale.time(0));
  if (showsCrash && lane.gap >= SIZE + CRASH_OVERHANG) return [...shapes, ...crashShapes(from, lane, viewport)];

  const wordings = [t(`spacetime.${label}`, { node: lane.id }), t(`spacetime.is_${label}`)];
  const left = uncrossedStart(textStart(from, to, viewport), to, textWidth(wordings[0], lane) + 5, lane, viewport);
  return [...shapes, ...bandText(`st-outage ${label}`, wordings, lane, left + 5, to)];
}

/** Return the mark of a crash, with its words above it. @param {number} x @param {Lane} lane @param {Viewport} viewport @returns {Shape[]} */
function crashShapes(x, lane, { visibleTo }) {
  const radius = lane.half + CRASH_OVERHANG / 2;
  const text = t("spacetime.crashes", { node: lane.id });
  const width = widthOf(text, 600) * SIZE;
  const left = clamp(x - width / 2, 0, x < visibleTo ? visibleTo - width - 1 : Infinity);
  return [
    ["circle", { class: "st-crash", cx: px(x), cy: px(lane.y), r: radius }],
    symbol("st-power", ICONS.power, x - 0.6 * radius, lane.y, 1.2 * radius),
    word("cut", left - 4, lane.y - radius - 3, text),
  ];
}

/** Return the font size in a lane's band. @param {Lane} lane */
const bandLetter = ({ half }) => (half > 8 ? 13 : 11);

/** Return the room that a text needs in a lane's band. @param {string} text @param {Lane} lane */
const textWidth = (text, lane) => widthOf(text, 600) * bandLetter(lane) + 4;

/**
 * Return the first wording that fits into a band between two positions, if any.
 * @param {string} name its CSS class @param {string[]} wordings @param {Lane} lane
 * @param {number} left @param {number} right @returns {Shape[]}
 */
function bandText(name, wordings, lane, left, right, attributes = {}) {
  const { y, half } = lane;
  const size = bandLetter(lane);
  const text = wordings.find((wording) => textWidth(wording, lane) <= right - left);
  if (!text || 2 * half < TEXT_HEIGHT) return [];
  return [["text", { class: name, x: px(left), y: px(y + size * 0.36), "font-size": size, ...attributes }, text]];
}

/**
 * Mark the silence that made a node ask for votes: from the last message that it got, to its timeout.
 * @param {Lane} lane @param {Viewport} viewport @returns {Shape[]}
 */
function electionTimeouts({ id, y, half }, viewport) {
  const { timeline, scale } = viewport;
  const notes = timeline.notesBy(scale.time(viewport.to), NOTES_MAX);
  const campaigns = notes.filter(({ note }) => note.code === "campaigns" && note.facts.node === id);
  return campaigns.flatMap(({ at_us }) => {
    const events = eventsOn(timeline, { id, kind: "node" }, scale.time(viewport.from), at_us - 1);
    const from = scale.x(events.at(-1)?.at_us ?? 0);
    const to = scale.x(at_us);
    if (to <= viewport.from) return [];
    const text = t("spacetime.timeout");
    return [
      path("st-timeout", `M${px(from)} ${px(y + half)}v4H${px(to)}v-4`),
      word("", to - widthOf(text, 600) * SIZE - 6, y + half + 15, text),
    ];
  });
}

/** Return a colored band for each value that a node has stored. @param {Lane} lane @param {LabeledSpan[]} outages @param {Viewport} viewport */
function valueBands(lane, outages, viewport) {
  const { timeline, picture } = viewport;
  const valuesIn = (/** @type {RecordState} */ record) => valuesOf(record, picture.toValue);
  const records = timeline.versions("record", `${lane.id}/${picture.key}`);
  const spans = spansOf(records, (record) => valuesText(valuesIn(record), wordBeforeVersion), viewport);

  return spans.flatMap(({ from, to, label, state }) => {
    const values = valuesIn(state);
    const [value, sibling] = values;
    const color = { "data-color": colorOf(sibling ? null : value) };
    const shapes = [band("st-band", lane, from, to, color)];

    // The name goes where the node is up.
    let left = textStart(from, to, viewport);
    for (const outage of outages) {
      if (outage.from <= left + 24 && left < outage.to) left = outage.to;
    }
    const nextOutage = outages.find((outage) => outage.from > left);
    const right = Math.min(to, nextOutage?.from ?? to);
    left = uncrossedStart(left, right, SHAPE_WIDTH + textWidth(label, lane), lane, viewport);

    const shape = shapeOf(value?.style ?? "none");
    if (right - left > 18)
      shapes.push(symbol("st-shape", shape, left + 5, lane.y, Math.min(10, 2 * lane.half - 1), color));
    // The writer of one sibling would look like that of the whole band.
    const shorter = sibling
      ? [t("carries.siblings", {}, values.length)]
      : [value ? wordOf(value) : "", value?.version ?? ""];
    const wordings = [label, ...shorter].filter(Boolean);
    return [...shapes, ...bandText("st-stored", wordings, lane, left + SHAPE_WIDTH, right, color)];
  });
}

/**
 * Return where the first stretch of a band starts that's wide enough, and that no arrow crosses. If there's none, it's `left`.
 * @param {number} left @param {number} right @param {number} width @param {Lane} lane @param {Viewport} viewport
 */
function uncrossedStart(left, right, width, lane, { arrows, visibleTo }) {
  const crossings = crossingsAt(arrows, lane.y);
  const starts = [left, ...crossings.filter((x) => left < x && x < right).map((x) => x + ARROW_CLEARANCE)];
  const isFree = (/** @type {number} */ start) =>
    start + width <= Math.min(right, visibleTo) && !crossings.some((x) => start < x && x < start + width);
  return starts.find(isFree) ?? left;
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

/** Return where things that last end. An excerpt's last state fills its box. @param {Omit<Viewport, "cuts" | "arrows">} viewport */
const endOfRun = ({ scale, now_us, isExcerpt, visibleTo }) => (isExcerpt ? visibleTo : scale.x(now_us));

/**
 * Return the time spans in the window in which an actor's state gives the same text.
 * @param {readonly { at_us: number, fields: any }[]} versions
 * @param {(state: any) => string} labelOf "": nothing to show
 * @param {Viewport} viewport
 */
function spansOf(versions, labelOf, viewport) {
  const { scale, from, to, now_us } = viewport;
  /** @type {LabeledSpan[]} */
  const spans = [];
  const versionsUntil = (/** @type {number} */ x) => countUntil(versions, scale.time(x), (version) => version.at_us);
  for (const { at_us, fields } of versions.slice(Math.max(0, versionsUntil(from) - 1), versionsUntil(to) + 1)) {
    const last = spans.at(-1);
    const label = fields ? labelOf(fields) : "";
    const x = scale.x(at_us);
    if (last?.label === label) continue;
    if (last) Object.assign(last, { to: x, open: false });
    spans.push({ from: x, to: endOfRun(viewport), label, state: fields, open: true });
  }
  return spans.filter((span) => span.label && span.from <= to && span.from <= scale.x(now_us));
}

/** Return a line for each gap between two lanes that a cut runs through. @param {Cut} cut @param {Omit<Viewport, "cuts" | "arrows">} viewport */
function linesOf(cut, viewport) {
  const { scale, lanes, now_us } = viewport;
  const from = Math.max(viewport.from, scale.x(cut.from_us));
  const to = Math.min(viewport.to, cut.to_us < now_us ? scale.x(cut.to_us) : endOfRun(viewport));
  if (from > to) return [];
  // The line of a single link also crosses other messages. It's only worth that while the cut is news, and there's room.
  const showsLinks = !viewport.isTight && cut.from_us > scale.time(0);
  return [...labelsByGap(showsLinks ? cut : { ...cut, links: [] }, lanes)].map(([laneBelow, texts]) => {
    const { y = 0, half = 0, gap = 0, heading } = lanes.list[laneBelow] ?? {};
    const top = y - half - (heading ? HEADING : 0);
    return { from, to, y: top - gap / 2, text: texts.slice(0, 3).join(", ") + (texts.length > 3 ? ", …" : "") };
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
export function cutsOf(timeline) {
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
