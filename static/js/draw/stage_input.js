/**
 * Input on the stage with mouse, touch, and keyboard: select a thing, or draw a line.
 *
 * A line drawn across the stage splits the nodes and clients into two groups.
 *
 * @import { Thing } from "../model/selection.js"
 * @import { Point } from "./geometry.js"
 * @import { Messages } from "./messages.js"
 * @import { Drawing, Handlers } from "./stage_types.js"
 *
 * @typedef {{ svg: SVGSVGElement, messages: Messages, drawing: Drawing | null, times: number }} Surface what input needs of
 *   the stage. times: pixels per unit of the drawing
 */
import { center, cross, distance } from "./geometry.js";
import { mark } from "./svg.js";

/** A pointer that moves less than this clicks. */
const STILL = 8;
/** How far a click may be from a mark, by mouse and by finger. */
const REACH = { mouse: 5, finger: 12 };
const THINGS = "[data-message], [data-node], [data-client], [data-link]";

export class StageInput {
  /** @param {Surface} stage @param {Handlers} handlers */
  constructor(stage, handlers) {
    this.stage = stage;
    this.handlers = handlers;
    this.svg = stage.svg;
    /**
     * The line that the user is drawing.
     * @type {{ pointer: number, points: Point[], line: SVGPathElement | null } | null}
     */
    this.stroke = null;
    /** Ignore the click that follows a drawn line. */
    this.ignoresClick = false;
    this.escape = (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== "Escape") return;
      event.preventDefault();
      event.stopPropagation();
      this.cancel();
      this.ignoresClick = true;
    };
    const { svg } = this;
    svg.addEventListener("click", (event) => this.click(event));
    svg.addEventListener("contextmenu", (event) => this.rightClick(event));
    svg.addEventListener("keydown", (event) => this.key(event));
    svg.addEventListener("pointerdown", (event) => this.down(event));
    svg.addEventListener("pointermove", (event) => this.move(event));
    svg.addEventListener("pointerup", (event) => this.up(event));
    svg.addEventListener("pointercancel", () => this.cancel());
  }

  // Targets

  /**
   * Return what an event points at. Messages and their paths are small, so a near miss counts, and messages go first.
   * @param {PointerEvent | MouseEvent} event @returns {Thing | null}
   */
  thingAt(event) {
    const directHit = thingOf(event.target);
    if (directHit && directHit.kind !== "link") return directHit;
    const { messages } = this.stage;
    const point = this.point(event);
    const reach = event instanceof PointerEvent && event.pointerType === "touch" ? REACH.finger : REACH.mouse;
    const message = messages.near(point, reach);
    if (message) return { kind: "message", id: message };
    if (directHit) return directHit;
    const link = messages.linkNear(point, reach);
    return link ? { kind: "link", id: link } : null;
  }

  /** Return where an event is in the drawing. @param {MouseEvent} event @returns {Point} */
  point(event) {
    const { left, top } = this.svg.getBoundingClientRect();
    const { times } = this.stage;
    return { x: (event.clientX - left) / times, y: (event.clientY - top) / times };
  }

  /** @param {MouseEvent} event */
  click(event) {
    if (this.ignoresClick) {
      this.ignoresClick = false;
      return;
    }
    const thing = this.thingAt(event);
    const result = /** @type {Element} */ (event.target).closest("[data-result]")?.getAttribute("data-result");
    if (result && this.handlers.onWhy) this.handlers.onWhy(result);
    else if (thing) this.handlers.onSelect?.(thing.kind, thing.id);
    else this.handlers.onNothing?.();
  }

  /** A right click or a long press does the same as a click. @param {MouseEvent} event */
  rightClick(event) {
    const thing = this.thingAt(event);
    if (!thing) return;
    event.preventDefault();
    this.handlers.onSelect?.(thing.kind, thing.id);
    this.cancel();
  }

  // Keyboard

  /** @param {KeyboardEvent} event */
  key(event) {
    const thing = thingOf(event.target);
    if (!thing || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "Enter" || event.key === " ") {
      event.preventDefault();
      event.stopPropagation();
      this.handlers.onSelect?.(thing.kind, thing.id);
    }
  }

  // Drawn lines

  /** Begin a line on the background. @param {PointerEvent} event */
  down(event) {
    this.ignoresClick = false;
    if (!event.isPrimary || event.button !== 0) return this.cancel();
    if (!this.thingAt(event) && this.handlers.onStroke)
      this.stroke = { pointer: event.pointerId, points: [this.point(event)], line: null };
  }

  /** Extend the line, and preview its sides. @param {PointerEvent} event */
  move(event) {
    const point = this.point(event);
    const { stroke } = this;
    if (!stroke || stroke.pointer !== event.pointerId) return;
    const last = /** @type {Point} */ (stroke.points.at(-1));
    if (distance(point, last) < (stroke.line ? 3 : STILL)) return;
    stroke.points.push(point);
    if (!stroke.line) {
      stroke.line = this.svg.appendChild(mark("path", { class: "stroke" }));
      this.svg.setPointerCapture(event.pointerId);
      document.addEventListener("keydown", this.escape, true);
    }
    stroke.line.setAttribute("d", `M${stroke.points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join("L")}`);
    this.tint(sidesOf(stroke.points, this.stage.drawing));
  }

  /** Finish the line, and report its sides. @param {PointerEvent} event */
  up(event) {
    const { stroke } = this;
    if (!stroke || stroke.pointer !== event.pointerId) return;
    const sides = stroke.line ? sidesOf(stroke.points, this.stage.drawing) : null;
    this.ignoresClick = stroke.line !== null;
    this.cancel();
    if (sides) this.handlers.onStroke?.(sides);
  }

  cancel() {
    document.removeEventListener("keydown", this.escape, true);
    this.stroke?.line?.remove();
    if (this.stroke) this.tint(null);
    this.stroke = null;
  }

  /** Show which nodes and clients would be on which side. @param {[string[], string[]] | null} sides */
  tint(sides) {
    for (const actor of this.svg.querySelectorAll("[data-node], [data-client]")) {
      const { node, client } = /** @type {SVGElement} */ (actor).dataset;
      const side = sides?.[0].includes(node ?? client ?? "") ? "0" : "1";
      if (!sides) actor.removeAttribute("data-side");
      else if (actor.getAttribute("data-side") !== side) actor.setAttribute("data-side", side);
    }
  }
}

/**
 * Return the thing that an element of the stage belongs to.
 * @param {EventTarget | null} target @returns {Thing | null}
 */
function thingOf(target) {
  const element = target instanceof Element ? /** @type {SVGElement | null} */ (target.closest(THINGS)) : null;
  const { message, node, client, link } = element?.dataset ?? {};
  if (message) return { kind: "message", id: message };
  if (node) return { kind: "node", id: node };
  if (client) return { kind: "client", id: client };
  return link ? { kind: "link", id: link } : null;
}

/** Ignore shorter lines, which are usually accidents. */
const SHORTEST = 48;
/** How far to extend both ends of a line, past everything on the stage. */
const FAR = 10_000;

/**
 * Return who is on which side; null: they're all on one side. A closed line separates inside from outside.
 * @param {Point[]} points @param {Drawing | null} drawing @returns {[string[], string[]] | null}
 */
function sidesOf(points, drawing) {
  const first = points[0];
  const last = points.at(-1);
  if (!first || !last || lengthOf(points) < SHORTEST) return null;
  const line = isRing(points, first, last) ? [...points, first] : [beyond(first, last), ...points, beyond(last, first)];
  // Ray casting: from one side, the way to a far point crosses the line an even number of times.
  const origin = { x: -FAR / 3, y: -FAR / 7 };
  /** @type {[string[], string[]]} */
  const sides = [[], []];
  for (const [actor, place] of drawing?.layout.places ?? []) {
    const point = center(place);
    let crossings = 0;
    for (let i = 1; i < line.length; i++) {
      if (cross(point, origin, line[i - 1], line[i])) crossings += 1;
    }
    sides[crossings % 2 === 0 ? 0 : 1].push(actor);
  }
  return sides[0].length && sides[1].length ? sides : null;
}

/** @param {Point[]} points */
function lengthOf(points) {
  return points.reduce((sum, point, i) => sum + (i ? distance(point, /** @type {Point} */ (points[i - 1])) : 0), 0);
}

/** Return true if a line ends near its start. @param {Point[]} points @param {Point} first @param {Point} last */
function isRing(points, first, last) {
  return distance(first, last) < 0.2 * lengthOf(points);
}

/** Return a point far away, in the direction from the other end of the line. @param {Point} end @param {Point} other */
function beyond(end, other) {
  const length = distance(end, other) || 1;
  return { x: end.x + ((end.x - other.x) / length) * FAR, y: end.y + ((end.y - other.y) / length) * FAR };
}
