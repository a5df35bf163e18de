/**
 * Lines that don't move: the idle network, links with faults, the links of the selected node or client, and the trails
 * of an operation's messages.
 *
 * @import { Ends } from "../model/picture_types.js"
 * @import { LinkState } from "../wire.js"
 * @import { Box, Point, Route } from "./geometry.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 */
import { guard, nothing, repeat, svg } from "lit";
import { t, withClientNames } from "../lib/words.js";
import { coordinatorEnd } from "../model/coordinators.js";
import { endsOf } from "../model/scene.js";
import { arrowhead, clamp, cutAt, overlaps, pathOf, pointAt, routeOf, routeOfCoordinator } from "./geometry.js";
import { around, ICONS, icon, pill } from "./labels.js";
import { colorOf } from "./values.js";

/** With more nodes or lines than this, lines that aren't needed are only a tangle. */
const IDLE = { nodes: 7, lines: 32 };
/** Distance between the two directions of a link. */
const APART = 8;

/** @type {Mark} */
export function drawIdleLinks({ picture: { nodes, clients, areas, sides, trails, datacenters, hasNoArcs }, layout }) {
  const isQuiet = !layout.tier && !datacenters.length && !areas.length && !sides.length && !trails.length;
  return guard([layout, isQuiet], () => {
    const wires = (/** @type {{ id: string }[]} */ sources) =>
      sources
        .flatMap((a) => nodes.flatMap((b) => (a.id !== b.id && routeOf(layout, a.id, b.id)) || []))
        .filter(({ band, from, to }) => band === "lane" || from.x < to.x)
        .map((route) => pathOf(route))
        .join("");
    return svg`<path class="in-arcs" d=${isQuiet && !hasNoArcs && nodes.length <= IDLE.nodes ? wires(nodes) : ""}></path>
      <path class="in-lane" d=${isQuiet && nodes.length * clients.length <= IDLE.lines ? wires(clients) : ""}></path>`;
  });
}

/** Return the links to draw, by ID. @param {Drawing} drawing @returns {Map<string, LinkState | null>} */
export function linksOf({ scene, picture: { sides }, layout, selection: { thing } }) {
  const sideOf = new Map(sides.flatMap(({ nodes, clients }, i) => [...nodes, ...clients].map((id) => [id, i])));
  /** @param {string} a @param {string} b */
  const isDivided = (a, b) => sideOf.has(a) && sideOf.has(b) && sideOf.get(a) !== sideOf.get(b);
  const faulty = new Map(scene.links.map((state) => [`${state.source}>${state.target}`, state]));
  const ids = [...faulty]
    .filter(([, link]) => !isDivided(link.source, link.target) || link.loss || link.duplicate || link.reorder)
    .map(([id]) => id);
  if (thing?.kind === "link") ids.push(thing.id);
  if (thing?.kind === "node" || thing?.kind === "client")
    for (const other of layout.places.keys())
      if (other !== thing.id && !ids.includes(`${other}>${thing.id}`)) ids.push(`${thing.id}>${other}`);
  return new Map(ids.map((id) => [id, faulty.get(id) ?? null]));
}

/** @type {Mark} */
export function drawLinks(drawing) {
  const { picture, layout, selection, isPicture } = drawing;
  const links = linksOf(drawing);
  /** The labels so far. One that would cover another is left out. @type {Box[]} */
  const taken = [];
  /** @param {[string, LinkState | null]} link */
  const draw = ([id, state]) => {
    const [source, target] = endsOf(id);
    const route = routeOf(layout, source, target, links.has(`${target}>${source}`) ? APART / 2 : 0);
    if (!route) return nothing;
    const isSelected = selection.is("link", id);
    const what = state ? faults(state) : t("stage.link.whole");
    const tag = pill("", what, { size: 11, weight: 600, height: 17 });
    // A path that passes the coordinators only has room next to its node.
    const half = 0.5 / route.curves.length;
    const part = state?.cut && half === 0.5 ? cutAt(layout, picture.sides, route) : half;
    const middle = pointAt(route, half < 0.5 && route.from.y > route.to.y ? 1 - part : part);
    const at = { ...middle, x: clamp(middle.x, tag.width / 2, layout.width - tag.width / 2) };
    const box = around(at, tag.width, 17);
    const hasTag = state && !taken.some((other) => overlaps(box, other)) && taken.push(box);
    return svg`<g class=${`link-mark ${state ? (state.cut ? "cut" : "lossy") : "whole"}${isSelected ? " selected" : ""}`}
      data-link=${id} role=${isPicture ? nothing : "button"} tabindex=${isPicture ? nothing : state ? 0 : -1}
      aria-label=${t("stage.link", withClientNames({ source, target, what }))} aria-pressed=${isPicture ? nothing : isSelected}>
      <path class="hit" d=${pathOf(route)}></path><path class="wire" d=${pathOf(route)}></path>
      ${state ? svg`<path class="arrowhead" d=${arrowhead(route, layout)}></path>` : nothing}
      ${hasTag ? svg`<g class=${`in-${route.band}`}>${tag.draw(at)}</g>` : nothing}</g>`;
  };
  return guard([layout, JSON.stringify([[...links], selection.thing, picture.sides])], () =>
    repeat(links, ([id]) => id, draw),
  );
}

/** @param {LinkState} state */
function faults({ cut, loss, duplicate, reorder }) {
  if (cut) return t("stage.link.cut");
  const percent = (/** @type {number} */ part) => Number((part * 100).toPrecision(2));
  const labels = [];
  if (loss) labels.push(t("stage.link.loss", { percent: percent(loss) }));
  if (duplicate) labels.push(t("stage.link.duplicate", { percent: percent(duplicate) }));
  if (reorder) labels.push(t(reorder === 1 ? "stage.link.slow" : "stage.link.reorder", { percent: percent(reorder) }));
  return labels.join(", ");
}

/**
 * Return the path of a message; null: one of its ends is gone.
 * @param {Drawing} drawing @param {Ends} message @param {ReturnType<typeof coordinatorEnd>} [end]
 */
export function routeOfMessage(
  { picture, timeline, layout },
  message,
  end = coordinatorEnd(picture, timeline, message),
) {
  const { source, target } = message;
  return end
    ? routeOfCoordinator(layout, end.index, end.isSource ? target : source, end.isSource)
    : routeOf(layout, source, target);
}

/**
 * Return how far a message can get on its route, from 0 to 1: to the end, unless its link is cut.
 * @param {Drawing} drawing @param {{ source: string, target: string }} message @param {Route} route
 */
export function reachOf({ cut, picture, layout }, { source, target }, route) {
  return cut.has(`${source}>${target}`) ? cutAt(layout, picture.sides, route) : 1;
}

/** Draw the mark of a lost message. @param {Point} at @param {Drawing["layout"]} layout */
export function lostMark(at, { detail }) {
  const radius = detail === "bar" ? 5 : 9;
  return svg`<g class="lost"><circle cx=${at.x} cy=${at.y} r=${radius}></circle>${icon("icon", ICONS.no, at, radius * 1.3)}</g>`;
}

/** @type {Mark} */
export function drawTrails(drawing) {
  const { picture, layout } = drawing;
  // With many nodes, the areas say enough.
  if (picture.areas.length && picture.nodes.length > IDLE.nodes) return nothing;
  return picture.trails.map((trail) => {
    const route = routeOfMessage(drawing, trail);
    if (!route) return nothing;
    const end = trail.lostAt === null ? 1 : Math.min(0.999, trail.lostAt, reachOf(drawing, trail, route));
    return svg`<g class=${end < 1 ? "trail broken" : "trail"} data-trail=${`${trail.source}>${trail.target}`}
      data-color=${colorOf(trail.value)}>
      <path class="wire" d=${pathOf(route, end)}></path>
      ${end < 1 ? lostMark(pointAt(route, end), layout) : svg`<path class="arrowhead" d=${arrowhead(route, layout)}></path>`}</g>`;
  });
}
