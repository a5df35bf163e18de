/**
 * Messages in flight. Each dot is at (now − sent) / (due − sent) of its path. Requests are filled, replies are hollow,
 * and gossip is a diamond. A cross marks a lost message.
 *
 * Dots move in every frame. So this code doesn't use D3 joins or read from the page, and it updates only the dots that
 * have moved. If there are too many, it draws them together (`Batches`).
 *
 * @import { Flight, Version } from "../model/timeline.js"
 * @import { MessageState } from "../protocol.js"
 * @import { Point } from "./geometry.js"
 * @import { Picture, Places } from "./stage_types.js"
 *
 * @typedef {object} Dot a message in flight
 * @property {string} id
 * @property {MessageState} state
 * @property {string} family whose color it has
 * @property {Point} from
 * @property {Point} to
 * @property {Point} at
 * @property {number} round the last frame that contained it
 * @property {{ dot: SVGGElement, path: SVGLineElement, place: string } | null} drawn null: drawn with many others
 *
 * @typedef {{ elements: SVGPathElement[], text: string, isDrawn: boolean }} Batch
 */
import { t } from "../lib/words.js";
import { progress } from "../model/scene.js";
import { countUntil } from "../model/timeline.js";
import { between, distance, edgeToEdge, footOn } from "./geometry.js";
import { mark, set } from "./svg.js";

/** With more messages than this, their paths are only clutter. */
const PATHS_MAX = 40;
/** With more messages than this, the text in the dots is unreadable. While they move, draw them together. */
const DOTS_MAX = 60;
/** Return to single dots only at this many messages below the limit, so that the picture doesn't flicker. */
const LEEWAY = 12;
/** How many lost messages to mark. */
const LOST_MAX = 40;

export class Messages {
  /** @param {SVGGElement} paths a layer below the nodes @param {SVGGElement} layer @param {boolean} isSmall */
  constructor(paths, layer, isSmall) {
    this.paths = paths;
    this.lost = layer.appendChild(mark("g"));
    this.batches = new Batches(layer.appendChild(mark("g", { class: "crowd" })));
    this.layer = layer.appendChild(mark("g", { class: "messages" }));
    this.isSmall = isSmall;
    /** Whether there are too many to follow them one by one. */
    this.isCrowded = false;
    /** @type {Map<string, Dot>} */
    this.dots = new Map();
    /** @type {Places | null} */
    this.places = null;
    this.round = 0;
    this.radius = 0;
    this.isMoving = true;
    /** In a workload, wide dots would cover each other, so they leave out long versions. */
    this.hasWorkload = false;
    /** @type {string | null} */
    this.selected = null;
    /** The only dot in the tab order while time is paused. @type {Dot | null} */
    this.stop = null;
  }

  /** Move all dots to where they are now. @param {Picture} picture */
  move({ scene, timeline, at_us, places, layout }) {
    const isLaidOut = places === this.places;
    this.places = places;
    const hasWorkload = scene.workload !== null;
    if (layout.dot !== this.radius || hasWorkload !== this.hasWorkload)
      for (const dot of this.dots.values()) this.erase(dot);
    this.radius = layout.dot;
    this.hasWorkload = hasWorkload;
    this.round += 1;
    const flights = timeline.flightsBetween(at_us, at_us);
    this.isCrowded = this.isMoving && flights.length > (this.isCrowded ? DOTS_MAX - LEEWAY : DOTS_MAX);
    this.batches.begin(layout.dot);
    for (const { id, versions, until_us } of flights) {
      const version = until_us > at_us ? versionAt(versions, at_us) : null;
      const dot = version?.fields && (this.dots.get(id) ?? this.enter(id, version.fields, places, timeline));
      if (!dot || !(isLaidOut || pathOf(dot.state, places))) continue;
      dot.round = this.round;
      if (dot.state !== version.fields) {
        dot.state = version.fields;
        this.describe(dot);
      }
      if (!isLaidOut) this.layOut(dot, places);
      this.place(dot, progress(dot.state, at_us, version.at_us));
    }
    this.batches.end();
    for (const dot of this.dots.values()) if (dot.round !== this.round) this.leave(dot);
    toggle(this.paths, "crowded", this.dots.size > PATHS_MAX);
    toggle(this.layer, "crowded", this.dots.size > DOTS_MAX);
    if (!this.isMoving && !this.stop) this.makeStop();
  }

  /** @param {Dot} dot @param {number} part how far it is on its path */
  place(dot, part) {
    const { from, to, state, at } = dot;
    // Precise enough for a dot, and short to write.
    const fine = this.isCrowded ? 10 : 100;
    at.x = Math.round((from.x + (to.x - from.x) * part) * fine) / fine;
    at.y = Math.round((from.y + (to.y - from.y) * part) * fine) / fine;
    if (this.isCrowded && state.fate !== "held" && dot.id !== this.selected) {
      if (dot.drawn) this.erase(dot);
      this.batches.add(state, dot.family, at.x, at.y);
      return;
    }
    const drawn = dot.drawn ?? this.show(dot);
    const place = `translate(${at.x} ${at.y})`;
    if (place === drawn.place) return;
    drawn.place = place;
    drawn.dot.setAttribute("transform", place);
  }

  /** @param {string} id @param {MessageState} state @param {Places} places @param {Picture["timeline"]} timeline */
  enter(id, state, places, timeline) {
    if (!places.has(state.source) || !places.has(state.target)) return null;
    const origin = { x: 0, y: 0 };
    /** @type {Dot} */
    const dot = {
      id,
      state,
      family: familyOf(state, places, timeline),
      from: origin,
      to: origin,
      at: { x: 0, y: 0 },
      round: 0,
      drawn: null,
    };
    this.layOut(dot, places);
    this.dots.set(id, dot);
    return dot;
  }

  /** @param {Dot} dot @param {Places} places */
  layOut(dot, places) {
    Object.assign(dot, pathOf(dot.state, places));
    if (dot.drawn) trace(dot, dot.drawn.path);
  }

  /** Give a message its own element. @param {Dot} message */
  show(message) {
    const { id, state, family } = message;
    const { type, source, target, role } = state;
    const dot = mark("g", {
      class: `message ${role} ${family}`,
      "data-message": id,
      "data-type": type,
      "data-source": source,
      "data-target": target,
    });
    const path = mark("line", { class: `path ${family}` });
    const width = pillWidth(state);
    const isBlank = this.isSmall || (this.hasWorkload && width > 0);
    dot.append(shapeOf(state, this.radius, isBlank ? 0 : width));
    if (!isBlank) dot.append(mark("text", { dy: "0.35em" }, contents(state)));
    if (!this.isSmall) set(dot, { role: "button", tabindex: -1 });
    message.drawn = { dot, path, place: "" };
    trace(message, path);
    this.describe(message);
    if (id === this.selected) this.highlight(dot, true);
    this.layer.append(dot);
    this.paths.append(path);
    return message.drawn;
  }

  /** Update everything but the position. @param {Dot} dot */
  describe({ id, state, drawn }) {
    if (!drawn) return;
    const { dot } = drawn;
    const { type, source, target, sent_us, due_us, fate } = state;
    const isHeld = fate === "held";
    set(dot, { "data-sent-us": sent_us, "data-due-us": due_us });
    toggle(dot, "held", isHeld);
    dot.querySelector(".bars")?.remove();
    if (isHeld)
      dot.append(mark("path", { class: "bars", d: `M-2.5 ${-this.radius - 4}v-7M2.5 ${-this.radius - 4}v-7` }));
    if (this.isSmall) return;
    const facts = { message: id, type: type.replaceAll("_", " "), source, target };
    // The name contains the dot's text, so that voice control finds it.
    dot.setAttribute(
      "aria-label",
      `${isHeld ? t("stage.message.held", facts) : t("stage.message", facts)} ${contents(state)}`,
    );
  }

  /** @param {Dot} dot */
  leave(dot) {
    const hadFocus = dot.drawn !== null && document.activeElement === dot.drawn.dot;
    this.dots.delete(dot.id);
    this.erase(dot);
    if (!hadFocus || this.isMoving) return;
    this.makeStop();
    // After the last message, focus its target.
    const { target } = dot.state;
    const next =
      this.stop?.drawn?.dot ??
      this.layer.ownerSVGElement?.querySelector(`:is([data-node="${target}"], [data-client="${target}"])`);
    /** @type {SVGElement | null | undefined} */ (next)?.focus();
  }

  /** @param {Dot} dot */
  erase(dot) {
    dot.drawn?.dot.remove();
    dot.drawn?.path.remove();
    dot.drawn = null;
    if (this.stop === dot) this.stop = null;
  }

  /**
   * Mark where messages were lost, with a cross that fades over time.
   * @param {Picture} picture
   * @param {number} fade_us how long to show it; 0: never
   * @param {boolean} isReducedMotion
   */
  markLost({ timeline, at_us, places }, fade_us, isReducedMotion) {
    const flights = fade_us > 0 ? timeline.flightsBetween(at_us - fade_us, at_us) : [];
    const isLost = (/** @type {Flight} */ { until_us, versions }) =>
      until_us <= at_us && versions.at(-1)?.fields?.fate === "lost" && pathOf(versions.at(-1)?.fields, places);
    const lost = flights.filter(isLost).slice(-LOST_MAX);
    while (this.lost.childElementCount > lost.length) this.lost.lastElementChild?.remove();
    for (const [i, { id, versions, until_us }] of lost.entries()) {
      const state = /** @type {MessageState} */ (versions.at(-1)?.fields);
      const before = versions.at(-2);
      const ended_us = before?.fields?.fate === "held" ? before.at_us : until_us;
      const { from, to } = /** @type {{ from: Point, to: Point }} */ (pathOf(state, places));
      const { x, y } = between(from, to, progress(state, ended_us, ended_us));
      const age = (at_us - until_us) / fade_us;
      set(
        this.lost.children[i] ?? this.lost.appendChild(mark("path", { class: "ending", d: "M-5 -5 5 5M-5 5 5 -5" })),
        {
          "data-lost": id,
          transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})`,
          opacity: isReducedMotion ? 1 : (1 - age * age).toFixed(2),
        },
      );
    }
  }

  // Input

  /** @param {Picture} picture */
  draw({ isMoving, selection: { thing } }) {
    const selected = thing?.kind === "message" ? thing.id : null;
    if (selected !== this.selected) {
      for (const id of [this.selected, selected]) {
        const dot = this.dots.get(id ?? "")?.drawn?.dot;
        if (dot) this.highlight(dot, id === selected);
      }
      this.selected = selected;
    }
    if (isMoving && !this.isMoving) {
      this.stop?.drawn?.dot.setAttribute("tabindex", "-1");
      this.stop = null;
    }
    this.isMoving = isMoving;
  }

  /** @param {SVGGElement} dot @param {boolean} isSelected */
  highlight(dot, isSelected) {
    toggle(dot, "selected", isSelected);
    dot.setAttribute("aria-pressed", String(isSelected));
    dot.querySelector(".halo")?.remove();
    if (isSelected) dot.prepend(mark("circle", { class: "halo", r: this.radius + 5 }));
  }

  /** Put one dot into the tab order. @param {string} [id] default: the first one */
  makeStop(id) {
    if (this.isSmall) return;
    this.stop?.drawn?.dot.setAttribute("tabindex", "-1");
    this.stop = this.dots.get(id ?? "") ?? this.dots.values().next().value ?? null;
    this.stop?.drawn?.dot.setAttribute("tabindex", "0");
  }

  /** Return the nearest message within reach of a point. @param {Point} point @param {number} reach */
  near(point, reach) {
    return nearest(this.dots.values(), ({ at }) => distance(point, at), reach + this.radius)?.id;
  }

  /** Return the link whose path is nearest to a point. @param {Point} point @param {number} reach */
  linkNear(point, reach) {
    if (this.dots.size > PATHS_MAX) return undefined;
    const found = nearest(
      [...this.dots.values()].filter(({ state }) => state.source !== state.target),
      ({ from, to }) => distance(point, footOn(point, from, to)),
      reach,
    );
    return found && `${found.state.source}>${found.state.target}`;
  }
}

/** @param {Iterable<Dot>} dots @param {(dot: Dot) => number} away @param {number} most */
function nearest(dots, away, most) {
  /** @type {Dot | undefined} */
  let found;
  let least = most;
  for (const dot of dots) {
    const by = away(dot);
    if (by <= least) [found, least] = [dot, by];
  }
  return found;
}

/** Return the version at a moment. Most messages have only one. @param {Version[]} versions @param {number} at_us */
function versionAt(versions, at_us) {
  const [first, second] = versions;
  if (first && first.at_us <= at_us && (!second || second.at_us > at_us)) return first;
  return versions[countUntil(versions, at_us, (known) => known.at_us) - 1];
}

/**
 * Return a message's path, from edge to edge; null: one end is gone.
 * @param {MessageState} state
 * @param {Places} places
 */
function pathOf(state, places) {
  const { source, target, role } = state;
  const [a, b] = [places.get(source), places.get(target)];
  if (a && a === b) {
    // A node's message to itself passes next to it: a request downward, and the reply back up.
    const x = a.point.x + a.inward * (a.radius + Math.max(10, pillWidth(state) / 2) + 4);
    const half = a.radius * (role === "request" ? 0.6 : -0.6);
    return { from: { x, y: a.point.y - half }, to: { x, y: a.point.y + half } };
  }
  return a && b ? edgeToEdge(a.point, a.radius, b.point, b.radius) : null;
}

/** @param {Dot} dot @param {SVGLineElement} path */
function trace({ from, to }, path) {
  set(path, { x1: from.x.toFixed(1), y1: from.y.toFixed(1), x2: to.x.toFixed(1), y2: to.y.toFixed(1) });
}

/**
 * Return how wide a message must be for a long version, such as a clock time; 0: a dot is enough.
 * @param {MessageState} state
 */
function pillWidth(state) {
  const { length } = contents(state);
  return state.version && length > 2 ? length * 8 + 8 : 0;
}

/** @param {MessageState} state @param {number} radius @param {number} width */
function shapeOf({ operation }, radius, width) {
  if (width) return mark("rect", { class: "shape", x: -width / 2, y: -8, width, height: 16, rx: operation ? 8 : 0 });
  if (operation) return mark("circle", { class: "shape", r: radius });
  const side = radius * 1.7;
  return mark("rect", {
    class: "shape",
    x: -side / 2,
    y: -side / 2,
    width: side,
    height: side,
    transform: "rotate(45)",
  });
}

/**
 * Return whose color a message has: its client's, even between two nodes, or gossip's.
 * @param {MessageState} state @param {Places} places @param {Picture["timeline"]} timeline
 */
function familyOf({ operation, source, target }, places, timeline) {
  if (!operation) return "gossip";
  const client = timeline.at("operation", operation, Infinity)?.client ?? source;
  return `client-${places.get(client)?.colorIndex ?? places.get(target)?.colorIndex ?? 0}`;
}

/** Return the text in a dot. @param {MessageState} state */
function contents({ type, role, version, count }) {
  switch (type) {
    case "put_ack":
    case "repair_ack":
    case "handoff_ack":
    case "transfer_ack":
      return "✓";
    case "put_stale":
      return "!";
    case "refusal":
      return "×";
    case "put_request":
    case "repair_request":
    case "handoff":
    case "get_reply":
    case "client_reply":
      return version ? String(version.counter) : "–";
    case "gossip_delta":
    case "gossip_push":
    case "append":
      return `+${count ?? 0}`;
    default:
      return version ? String(version.counter) : role === "request" ? "?" : "↩";
  }
}

/**
 * Toggle a class, but touch the element only if it changes.
 * @param {Element} element
 * @param {string} name
 * @param {boolean} on
 */
function toggle(element, name, on) {
  if (element.classList.contains(name) !== on) element.classList.toggle(name, on);
}

/** Outline width. */
const LINE = 2;

/**
 * Many moving messages, too many for one element each. All messages of a kind share one path.
 *
 * A dot is a line of zero length with round caps, as wide as the dot. That's the shortest path text for it. A hollow
 * dot needs two: a wide one in its color, and a narrower one in the background's.
 */
class Batches {
  /** @param {SVGGElement} layer */
  constructor(layer) {
    this.layer = layer;
    /** By message kind. @type {Map<string, Batch>} */
    this.kinds = new Map();
    this.radius = 0;
    /** The path around a diamond, starting at its top. */
    this.diamond = "";
  }

  /** @param {number} radius the radius of a dot */
  begin(radius) {
    for (const batch of this.kinds.values()) batch.text = "";
    if (radius === this.radius) return;
    this.radius = radius;
    const side = radius * 1.2;
    this.diamond = `l${side} ${side}l${-side} ${side}l${-side} ${-side}z`;
    this.layer.replaceChildren();
    this.kinds.clear();
  }

  /** @param {MessageState} state @param {string} family @param {number} x @param {number} y */
  add(state, family, x, y) {
    const kind = `${state.role} ${family}`;
    let batch = this.kinds.get(kind);
    if (!batch) {
      batch = this.enter(kind, state);
      this.kinds.set(kind, batch);
    }
    batch.text += state.operation ? `M${x} ${y}h0` : `M${x} ${y - this.radius * 1.2}${this.diamond}`;
  }

  end() {
    for (const batch of this.kinds.values()) {
      if (!batch.text && !batch.isDrawn) continue;
      batch.isDrawn = batch.text !== "";
      for (const element of batch.elements) {
        if (batch.isDrawn) element.setAttribute("d", batch.text);
        else element.removeAttribute("d");
      }
    }
  }

  /** @param {string} kind @param {MessageState} state @returns {Batch} */
  enter(kind, { operation, role }) {
    const dot = (/** @type {string} */ name, /** @type {number} */ wider) =>
      mark("path", { class: name, "stroke-width": 2 * this.radius + wider });
    const elements = !operation
      ? [mark("path", { class: "shape" })]
      : [dot("dots", LINE), ...(role === "reply" ? [dot("dots inner", -LINE)] : [])];
    this.layer.appendChild(mark("g", { class: `crowd-mark ${kind}` })).append(...elements);
    return { elements, text: "", isDrawn: false };
  }
}
