/**
 * Lines that don't move: the idle network, links with faults, the links of the selected node or client, and the trails
 * of an operation's messages.
 *
 * @import { Trail } from "../model/picture_types.js"
 * @import { LinkState } from "../wire.js"
 * @import { Box, Curve, Point } from "./geometry.js"
 * @import { Route } from "./routes.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 */
import { guard, nothing, repeat, svg } from "lit";
import { t, withClientNames } from "../lib/words.js";
import { askedNode } from "../model/operation_pictures.js";
import { endsOf } from "../model/scene.js";
import { center, clamp, distance, overlaps } from "./geometry.js";
import { around, ICONS, icon, label, pill, rect } from "./labels.js";
import { TARGET_MIN } from "./layout.js";
import { hasBeams, isWrite, visibleAreas } from "./quorum.js";
import { arrowhead, cutAt, pathOf, pointAt, routeOf } from "./routes.js";
import { classes } from "./svg.js";
import { colorOf } from "./values.js";

/** With more nodes or lines than this, or less height, lines that aren't needed are only a tangle. */
const IDLE = { nodes: 7, lines: 32, archesHeight: 46 };
/** Distance between the two directions of a link. */
const APART = 8;
/** The bar at which a refused request stops: its distance from the node in each band, and its width. */
const BAR = { lane: 9, arches: 4, width: 24 };
/** The width of the bar that shows the direction of a link's fault. */
const FAULT_BAR = 10;
/** The words next to the bar of a refusal. They need a node of at least this width. */
const BAR_LABEL = { size: 12, weight: 600, anchor: /** @type {const} */ ("start") };
const BAR_LABEL_ROOM = 130;
/** The space between a path and a label next to it. A lost message's cross fits there. */
const BESIDE = 12;
/** The label of a link with faults. */
const TAG = { size: 11, weight: 600, height: 17 };

/** Draw faint lines for the whole network, until the first operation or cut. @type {Mark} */
export function drawIdleLinks(drawing) {
  const { scene, picture, layout } = drawing;
  const { nodes, clients, coordinators, sides, datacenters, hasNoArches } = picture;
  const isQuiet = !coordinators && !datacenters.length && !scene.operations.length && !sides.length && !layout.isFolded;
  return guard([layout, isQuiet], () => {
    const wiresFrom = (/** @type {{ id: string }[]} */ sources) =>
      sources
        .flatMap((source) => nodes.flatMap(({ id }) => routeOf(drawing, source.id, id) ?? []))
        // Two nodes need only one arch.
        .filter(({ band, from, to }) => band === "lane" || from.x < to.x)
        .map((route) => pathOf(route))
        .join("");
    const showsArches =
      isQuiet && !hasNoArches && layout.top - layout.ceiling >= IDLE.archesHeight && nodes.length <= IDLE.nodes;
    const showsLane = isQuiet && nodes.length * clients.length <= IDLE.lines;
    return svg`<path class="in-arches" d=${showsArches ? wiresFrom(nodes) : ""}></path>
      <path class="in-lane" d=${showsLane ? wiresFrom(clients) : ""}></path>`;
  });
}

/**
 * Return the links to draw, by ID: those with faults that no partition line explains, and those of the selection.
 * @param {Drawing} drawing @returns {Map<string, LinkState | null>} null: it has no faults
 */
export function linksOf({ scene, picture: { sides }, layout, selection: { thing }, inspectsNodes }) {
  const sideOf = new Map(sides.flatMap(({ nodes, clients }, i) => [...nodes, ...clients].map((id) => [id, i])));
  /** @param {string} a @param {string} b */
  const isDivided = (a, b) => sideOf.has(a) && sideOf.has(b) && sideOf.get(a) !== sideOf.get(b);
  const faulty = new Map(scene.links.map((state) => [`${state.source}>${state.target}`, state]));
  const ids = [...faulty]
    .filter(([, link]) => !isDivided(link.source, link.target) || link.loss || link.duplicate || link.reorder)
    .map(([id]) => id);
  if (thing?.kind === "link") ids.push(thing.id);
  // They're there to be selected next, which needs an inspector.
  if (inspectsNodes && (thing?.kind === "node" || thing?.kind === "client"))
    for (const other of layout.places.keys())
      if (other !== thing.id && !ids.includes(`${other}>${thing.id}`)) ids.push(`${thing.id}>${other}`);
  return new Map(ids.map((id) => [id, faulty.get(id) ?? null]));
}

/** @type {Mark} */
export function drawLinks(drawing) {
  const { picture, layout, selection, isPicture } = drawing;
  const links = linksOf(drawing);
  /** @type {Box[]} */
  const tagBoxes = [];
  /** @param {[string, LinkState | null]} link */
  const draw = ([id, state]) => {
    const [source, target] = endsOf(id);
    const route = routeOf(drawing, source, target, links.has(`${target}>${source}`) ? APART / 2 : 0);
    if (!route) return nothing;

    const isSelected = selection.is("link", id);
    const what = state ? faults(state) : t("stage.link.whole");
    return svg`<g class=${classes(`link-mark ${conditionOf(state)}`, { selected: isSelected })}
      data-link=${id} role=${isPicture ? nothing : "button"} tabindex=${isPicture ? nothing : -1}
      aria-label=${t("stage.link", withClientNames({ source, target, what }))}
      aria-pressed=${isPicture ? nothing : isSelected}>
      ${rect("target", around(pointAt(route, 0.5), TARGET_MIN, TARGET_MIN), 0)}
      <path class="hit" d=${pathOf(route)}></path><path class="wire" d=${pathOf(state ? route : toCard(route, id, drawing))}></path>
      ${state ? svg`<path class="stop" d=${faultBar(route)}></path>` : nothing}
      ${state ? faultTag(state, route, drawing, tagBoxes) : nothing}</g>`;
  };
  const signature = JSON.stringify([
    [...links],
    selection.thing,
    picture.sides,
    picture.clients.map(({ operation }) => askedNode(operation)),
    picture.coordinators?.map(({ node }) => node),
  ]);
  // No other link may run over the label of a fault.
  const faultyLast = [...links].sort(([, a], [, b]) => Number(a !== null) - Number(b !== null));
  return guard([layout, signature], () => repeat(faultyLast, ([id]) => id, draw));
}

/** Continue a link's route to the edge of its card, unless it ends at a socket. @param {Route} route @param {string} id @param {Drawing} drawing */
function toCard(route, id, { layout, picture }) {
  const ends = endsOf(id);
  const client = picture.clients.find((card) => ends.includes(card.id));
  if (!client) return route;
  const hasSocket = !layout.isFolded && (!layout.hasOneSocket || ends.includes(askedNode(client.operation)));
  if (hasSocket) return route;
  const end = ends[0] === client.id ? "from" : "to";
  return { ...route, [end]: { ...route[end], y: Number(layout.places.get(client.id)?.y) } };
}

/** Return the SVG path of the bar at the end that a link's messages may not reach. @param {Route} route */
function faultBar(route) {
  const { x, y } = route.to;
  return `M${x - FAULT_BAR / 2} ${y + backwardAtEnd(route) * 3}h${FAULT_BAR}`;
}

/** Return the CSS class of a link. @param {LinkState | null} state */
function conditionOf(state) {
  if (!state) return "whole";
  return state.cut ? "cut" : "lossy";
}

/**
 * Draw the label that names a link's faults, unless it would cover another one.
 * @param {LinkState} state @param {Route} route @param {Drawing} drawing
 * @param {Box[]} tagBoxes the labels so far. This one is added
 */
function faultTag(state, route, { picture, layout }, tagBoxes) {
  const part = state.cut ? cutAt(layout, picture.sides, route) : 0.5;
  const tag = pill("", faults(state), TAG);
  const { x, y } = pointAt(route, part);
  // In a short lane, the cross of a lost message would cover a label that's on the line.
  const isBeside = !state.cut && route.band === "lane";
  const middle = isBeside ? besidePath(x, tag.width, layout) : x;
  const at = { x: clamp(middle, tag.width / 2, layout.width - tag.width / 2), y };
  const box = around(at, tag.width, TAG.height);
  if (tagBoxes.some((other) => overlaps(box, other))) return nothing;
  tagBoxes.push(box);
  return svg`<g class=${`in-${route.band}`}>${tag.draw(at)}</g>`;
}

/**
 * Return the middle of a label next to a path, on the side with more room.
 * @param {number} x the path's @param {number} width the label's @param {Drawing["layout"]} layout
 */
export const besidePath = (x, width, layout) => x + (x < layout.width / 2 ? 1 : -1) * (width / 2 + BESIDE);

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
 * Return how far a message can get on its route, from 0 to 1: to the end, unless its link is cut.
 * @param {Drawing} drawing @param {{ source: string, target: string }} message @param {Route} route
 */
export function reachOf({ cut, picture, layout }, { source, target }, route) {
  return cut.has(`${source}>${target}`) ? cutAt(layout, picture.sides, route) : 1;
}

/** Return the route of a refused request, which stops short of its node. @param {Route} route @returns {Route} */
function refusedRoute(route) {
  const { curves, to, band } = route;
  const shift = backwardAtEnd(route) * (BAR[band] + 3);
  const back = (/** @type {Point} */ { x, y }) => ({ x, y: y + shift });
  const [start, first, second, end] = curves[curves.length - 1];
  // A low arch or lane has no room to move its curve back.
  const hasRoom = Math.abs(shift) < Math.abs(end.y - start.y);
  /** @type {Curve} */
  const last = hasRoom ? [start, first, back(second), back(end)] : [start, first, second, end];
  return { ...route, curves: [...curves.slice(0, -1), last], to: back(to) };
}

/** Return 1 if a route arrives from below, and -1 if it arrives from above. @param {Route} route */
const backwardAtEnd = (route) => Math.sign(pointAt(route, 1).y - route.to.y);

/** Draw the bar at the end of a refused request's route. @param {Trail} trail @param {Route} route @param {Drawing} drawing */
function refusedMark({ source, target }, route, { picture, layout }) {
  const [{ width }] = layout.nodes;
  const { x } = route.to;
  const y = route.to.y - backwardAtEnd(route) * 3;
  const half = Math.min(BAR.width, width * 0.7) / 2;
  // If a node has refused several clients, their bars are next to each other, and share the words.
  const isFirst = picture.trails.find((trail) => trail.isRefused && trail.target === target)?.source === source;
  // Below coordinators, the lane is low, and other paths run across it.
  const hasWords = isFirst && route.band === "lane" && !layout.footHeight && width >= BAR_LABEL_ROOM;
  // Messages would cross the words on a small stage. So would those of another client, even after its OK or FAIL.
  const isOtherActive = picture.clients.some(({ id, operation }) => id !== source && operation);
  const givesWay = isOtherActive || layout.density !== "roomy";
  const words = label(
    "",
    hasWords ? [t("stage.refused"), ""] : "",
    { x: x + half + 6, y },
    { ...BAR_LABEL, width: Math.min(width * 0.7, layout.width - x - half - 8) },
  );
  return svg`<path class="stop" d=${`M${x - half} ${y}h${2 * half}`}></path>
    <g class=${givesWay ? "in-lane" : ""}>${words}</g>`;
}

/**
 * Return the route of a lost message. Arches that got all the way to a node meet above its middle, and share a cross.
 * @param {Route} route @param {number} part how far it got, from 0 to 1 @param {string} target
 * @param {Drawing["layout"]} layout @returns {Route}
 */
export function lostRoute(route, part, target, layout) {
  const node = layout.places.get(target);
  if (route.band !== "arches" || part < 0.99 || !node) return route;
  const shift = center(node).x - route.to.x;
  const moved = (/** @type {Point} */ { x, y }, share = 1) => ({ x: x + shift * share, y });
  const [start, first, second, end] = route.curves[route.curves.length - 1];
  /** @type {Curve} */
  const last = [start, moved(first, 0.5), moved(second), moved(end)];
  return { ...route, curves: [...route.curves.slice(0, -1), last], to: moved(route.to) };
}

/** @param {Drawing["layout"]} layout */
const lostRadius = ({ detail }) => (detail === "bar" ? 5 : 9);

/** Draw the mark of a lost message. @param {Point} at @param {Drawing["layout"]} layout */
export function lostMark(at, layout) {
  const radius = lostRadius(layout);
  return svg`<g class="lost"><circle cx=${at.x} cy=${at.y} r=${radius}></circle>${icon("icon", ICONS.no, at, radius * 1.3)}</g>`;
}

/** @param {Trail} trail @param {Route} route @param {Drawing} drawing */
function refusedTrail(trail, route, drawing) {
  const { source, target } = trail;
  return svg`<g class="trail broken refused" data-trail=${`${source}>${target}`} data-color="fail">
    <path class="wire" d=${pathOf(route)}></path>
    ${refusedMark(trail, route, drawing)}</g>`;
}

/** Return the label of the first rejection's trail, with its box; null: there's none, or no room. @param {Drawing} drawing */
export function rejectionTag(drawing) {
  const { picture, layout } = drawing;
  const routes = picture.trails.flatMap(
    (trail) => (trail.isFailure && routeOf(drawing, trail.source, trail.target)) || [],
  );
  const route = routes.find(({ band }) => band === "arches");
  if (!route) return null;
  const tag = pill("", t("coordinator.rejected"), { ...TAG, path: ICONS.no });
  const at = pointAt(route, 0.5);
  const box = around(at, tag.width, TAG.height);
  const fits =
    box.y >= layout.ceiling && box.y + box.height < layout.top && box.width < Math.abs(route.to.x - route.from.x);
  return fits ? { box, template: svg`<g class="trail-tag" data-color="fail">${tag.draw(at)}</g>` } : null;
}

/** @type {Mark} */
export function drawTrails(drawing) {
  const { picture, layout } = drawing;
  const areas = visibleAreas(drawing);
  // With many nodes, the areas say which of them have answered.
  const areAreasEnough = areas.length > 0 && picture.nodes.length > IDLE.nodes;
  // A write's beams already say where its value went.
  const beamed = areas.find((area) => isWrite(area) && hasBeams(area, drawing))?.operation.id;
  /** @type {Point[]} */
  const crosses = [];
  const trails = picture.trails.map((trail) => {
    const route = routeOf(drawing, trail.source, trail.target);
    const isToCoordinator = picture.coordinators && route?.band === "lane";
    // No area says that a node has refused a request.
    const isSaidByAreas = areAreasEnough && !isToCoordinator && !trail.isRefused;
    if (!route || isSaidByAreas) return nothing;
    if (trail.isRefused) return refusedTrail(trail, refusedRoute(route), drawing);
    const isLost = trail.lostAt !== null;
    if (!isLost && trail.operation === beamed) return nothing;
    // At 1, the path would go on to its target.
    const end = isLost ? Math.min(0.999, Number(trail.lostAt), reachOf(drawing, trail, route)) : 1;
    const path = isLost ? lostRoute(route, end, trail.target, layout) : route;
    const at = pointAt(path, end);
    if (isLost && crosses.every((other) => distance(at, other) >= 2 * lostRadius(layout))) crosses.push(at);
    const tip = isLost ? nothing : svg`<path class="arrowhead" d=${arrowhead(route, layout)}></path>`;
    return svg`<g class=${classes("trail", { broken: isLost })} data-trail=${`${trail.source}>${trail.target}`}
      data-color=${trail.isFailure ? "fail" : colorOf(trail.value)}>
      <path class="wire" d=${pathOf(path, end)}></path>
      ${tip}</g>`;
  });
  // Crosses come last, so that no path runs over one.
  return [trails, crosses.map((at) => lostMark(at, layout)), rejectionTag(drawing)?.template ?? nothing];
}
