/**
 * The ways in which pages show the space-time diagram. A test names one in words, such as "12 ms, phone, framed": the
 * moment that the run has reached, a size, and any extras.
 */
import assert from "node:assert/strict";
import { captionText } from "../../../static/js/model/caption.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { viewOf } from "./screen.js";

const FOLDER = "../../../static/js/draw/spacetime";
const { eventsOn, nearest } = await import(`${FOLDER}/causality.js`);
const { Diagram, drawAll, drawRuler } = await import(`${FOLDER}/diagram.js`);
const { Excerpt } = await import(`${FOLDER}/excerpt.js`);
const { ExcerptScale } = await import(`${FOLDER}/excerpt_scale.js`);
const { FRAMED_STRETCH_MAX, TimeScale } = await import(`${FOLDER}/layout.js`);
const { describeDiagram, eventName } = await import(`${FOLDER}/sentences.js`);
const { violationCaption } = await import(`${FOLDER}/violation.js`);

export const DIAGRAM_SIZES = { desktop: [1100, 520], frame: [760, 330], phone: [316, 240] };
/** The layers of a diagram, from back to front. */
const LAYERS = ["stripes", "bands", "reach", "lines", "bracket", "conditions", "labels", "operations"];

const group = () => document.createElementNS("http://www.w3.org/2000/svg", "g");

/**
 * Return a diagram's elements by layer, and its texts.
 * @param {any[]} changes @param {string} description Its extras are "framed", "scrolled", "traced", "as a picture",
 *   "forgetful", "grown", a selection such as "message m1", and an excerpt such as "excerpt op1 op2-op4"
 */
export function drawDiagram(changes, description) {
  const [moment, size, ...extras] = description.split(", ");
  const now_us = Math.round(parseFloat(moment) * 1000);
  const has = (extra) => extras.includes(extra);
  // A diagram that has grown was first drawn halfway through its run.
  const first_us = has("grown") ? now_us / 2 : now_us;
  const run = Timeline.of(changes, first_us);
  if (has("forgetful")) run.forget(now_us / 2);
  if (has("as a picture")) return { parts: { picture: [drawAll(viewOf(run, now_us), run.from_us)] }, texts: [] };

  const [width, height] = DIAGRAM_SIZES[size];
  const [isTight, isFramed] = [size === "phone", has("framed")];
  const excerpt = excerptOf(run, extras);
  const [timeline] = excerpt?.timelines() ?? [run];
  const scale = excerpt
    ? new ExcerptScale(excerpt, [timeline], width, isTight)
    : TimeScale.fitted([timeline], run.from_us, width, isTight, isFramed ? FRAMED_STRETCH_MAX : undefined);
  const [diagram, ruler] = [new Diagram(group(), timeline), group()];
  const draw = (shown) => {
    // As in a page, a box's width is drawn on both sides of what's visible.
    const visibleFrom = has("scrolled") ? Math.round(scale.width * 0.6) : 0;
    const [from, to] = [Math.max(0, visibleFrom - width), visibleFrom + 2 * width];
    const range = { scale, from, to, visibleFrom, visibleTo: visibleFrom + width, now_us: shown.at_us };
    diagram.layOut(0, height);
    diagram.draw(shown, { ...range, isTight, isFramed, isExcerpt: Boolean(excerpt) });
    drawRuler(ruler, scale, from, to, isFramed && !excerpt);
    if (has("traced") && !diagram.traced) diagram.trace(nearest(timeline, diagram.lanes.list.at(-1), now_us / 2));
  };
  if (has("grown")) {
    draw(viewOf(timeline, first_us));
    timeline.append(changes.filter(({ at_us }) => at_us > first_us && at_us <= now_us));
    scale.extend([timeline]);
  }
  const shown = viewOf(timeline, excerpt?.to_us ?? now_us);
  const selected = extras.find((extra) => /^(message|operation|node) /.test(extra));
  if (selected) shown.selection.select(...selected.split(" "));
  draw(shown);

  const layers = [...diagram.layer.children].map((layer, i) => [LAYERS[i], [layer]]);
  const { violation, events, messages } = describeDiagram(diagram, shown, scale.moments[0] - 1);
  const spots = diagram.lanes.list.slice(0, 2).flatMap((lane) => eventsOn(timeline, lane, 0, Infinity).slice(0, 12));
  const caption = violationCaption(shown, Boolean(excerpt));
  return {
    parts: { ...Object.fromEntries(layers), ruler: [ruler], frame: [diagram.layer.cloneNode()] },
    texts: [
      caption ? captionText(caption) : "",
      violation,
      `Events: ${events.count}. Messages: ${messages.count}.`,
      ...events.sentences,
      ...messages.sentences,
      ...spots.map((event) => eventName([diagram, event])),
    ],
  };
}

/** Return the excerpt that an extra asks for, if any. Each operation or message in it has met a goal of its name. */
function excerptOf(run, extras) {
  const [, ...names] = extras.find((extra) => extra.startsWith("excerpt"))?.split(" ") ?? [];
  if (!names.length) return null;
  for (const id of names.flatMap((name) => name.split("-"))) {
    const ended_us = run.at("operation", id, Infinity)?.responded_us ?? run.versions("message", id).at(-1)?.at_us;
    const fields = { done_us: ended_us ?? run.until_us, by: id };
    run.append([{ kind: "goal", id, at_us: run.until_us, fields }]);
  }
  const goals = names.map((name) => (name.includes("-") ? name.split("-") : name));
  const excerpt = Excerpt.of(goals, run, [run]);
  assert.ok(excerpt);
  return excerpt;
}
