/**
 * Messages in flight. Each is at (now − sent) / (due − sent) of its curve, and says what it carries. Its path is solid
 * behind it and dotted ahead. Labels that touch lean away from each other. If that isn't enough, a message
 * is a bead with its value's shape.
 *
 * Messages move in every frame. So this code doesn't read from the page, and changes only what has moved. If there are
 * too many, it draws them together.
 *
 * @import { Flight, EntityVersion } from "../model/timeline.js"
 * @import { Value } from "../model/values.js"
 * @import { MessageState } from "../wire.js"
 * @import { Box, Layout, Point, Route } from "./geometry.js"
 * @import { Drawing } from "./stage_types.js"
 *
 * @typedef {object} Dot a message in flight
 * @property {string} id
 * @property {MessageState} state
 * @property {Value | null} value what it carries
 * @property {string} text what it says instead
 * @property {string} color
 * @property {"ok" | "no" | undefined} verdict whether it agrees
 * @property {Route} route
 * @property {number} reach how far it can get, from 0 to 1
 * @property {number} part how far it is
 * @property {Point} at
 * @property {number} round the last frame that contained it
 * @property {DotView | null} drawn null: drawn with many others
 *
 * @typedef {object} DotView
 * @property {SVGGElement} element
 * @property {{ group: SVGGElement, behind: SVGPathElement, end: Point } | null} path
 * @property {string} look what the element contains
 * @property {string} place its transform
 * @property {Box} box
 * @property {{ width: number, height: number }} [words] the size that its words need
 */
import { nothing, svg } from "lit";
import { show } from "../lib/templates.js";
import { t, textOr } from "../lib/words.js";
import { coordinatorEnd } from "../model/coordinators.js";
import { contentsOf } from "../model/message_contents.js";
import { lastProgress, progress } from "../model/scene.js";
import { countUntil } from "../model/timeline.js";
import { valuesText } from "../model/values.js";
import { arrowhead, center, clamp, distance, overlaps, pathOf, pointAt, xy } from "./geometry.js";
import { around, chipWidth, grown, ICONS, icon, pill, rect, valueBox } from "./labels.js";
import { lostMark, reachOf, routeOfMessage } from "./links.js";
import { mark, set } from "./svg.js";
import { colorOf, shapeOf } from "./values.js";

/** With more messages than this, their paths and words are only clutter. */
const PATHS_MAX = 40;
/** With more messages than this, draw them together while they move. */
const DOTS_MAX = 60;
/** Return to single dots only at this many messages below the limit, so that the picture doesn't flicker. */
const LEEWAY = 12;
/** How many lost messages to mark. */
const LOST_MAX = 40;
/** By the detail of the nodes: the font size, the height with words, and the size of a bead. */
const SIZES = {
  full: { letter: 15, height: 26, bead: 16 },
  compact: { letter: 12, height: 21, bead: 15 },
  slim: { letter: 11, height: 19, bead: 13 },
  bar: { letter: 11, height: 19, bead: 8 },
};
/** How often labels give way to each other in a frame. */
const LEAN_ROUNDS = 24;
const ORIGIN = { x: 0, y: 0 };

export class Messages {
  /** @param {SVGGElement} paths a layer below the nodes @param {SVGGElement} layer */
  constructor(paths, layer) {
    this.paths = paths;
    this.lost = layer.appendChild(mark("g"));
    this.crowd = layer.appendChild(mark("g", { class: "crowd" }));
    /** By color. @type {Map<string, SVGPathElement>} */
    this.crowdPaths = new Map();
    this.layer = layer.appendChild(mark("g", { class: "messages" }));
    /** Whether there are too many to follow them one by one. */
    this.isCrowded = false;
    /** @type {Map<string, Dot>} */
    this.dots = new Map();
    /** The bands that have messages. @type {Set<Route["band"]>} */
    this.bands = new Set();
    /** The routes of links, for the current layout and cuts. @type {Map<string, Pick<Dot, "route" | "reach"> | null>} */
    this.routes = new Map();
    /** @type {Drawing | null} */
    this.drawing = null;
    /** The drawing of the last frame. @type {Drawing | null} */
    this.moved = null;
    /** The messages that were lost recently, as of a drawing. @type {{ drawing?: Drawing, flights: Flight[] }} */
    this.losses = { flights: [] };
    this.round = 0;
    this.isMoving = true;
    /** The only dot in the tab order while time is paused. @type {Dot | null} */
    this.stop = null;
  }

  /** Take over what has changed. @param {Drawing} drawing */
  draw(drawing) {
    const before = this.drawing;
    this.drawing = drawing;
    const isSame = before?.layout === drawing.layout && before.timeline === drawing.timeline;
    if (!isSame || routingOf(before) !== routingOf(drawing)) {
      this.routes.clear();
      set(this.crowd, { "stroke-width": SIZES[drawing.layout.detail].bead * 0.7 });
      for (const dot of this.dots.values()) {
        this.erasePath(dot);
        const made = dotOf(dot.id, dot.state, this.routeFor(drawing, dot.state), drawing);
        if (made)
          Object.assign(dot, made, { drawn: dot.drawn && { ...dot.drawn, look: "", place: "", words: undefined } });
        else this.leave(dot);
      }
    }
    if (drawing.isMoving && !this.isMoving) {
      this.stop?.drawn?.element.setAttribute("tabindex", "-1");
      this.stop = null;
    }
    this.isMoving = drawing.isMoving;
  }

  /** @param {Drawing} drawing @param {MessageState} state */
  routeFor(drawing, state) {
    const end = drawing.layout.tier && coordinatorEnd(drawing.picture, drawing.timeline, state);
    const link = `${state.source}>${state.target}${end ? ` ${end.index} ${end.isSource}` : ""}`;
    if (!this.routes.has(link)) {
      const route = routeOfMessage(drawing, state, end);
      this.routes.set(link, route && { route, reach: reachOf(drawing, state, route) });
    }
    return this.routes.get(link) ?? null;
  }

  /** Move all dots to where they are now. @param {Drawing} drawing @param {number} at_us */
  move(drawing, at_us) {
    const flights = drawing.timeline.flightsBetween(at_us, at_us);
    this.round += 1;
    this.moved = drawing;
    this.isCrowded = this.isMoving && flights.length > (this.isCrowded ? DOTS_MAX - LEEWAY : DOTS_MAX);
    this.bands.clear();
    /** @type {Map<string, string>} */
    const crowd = new Map();
    /** @type {Dot[]} */
    const single = [];
    for (const { id, versions, until_us } of flights) {
      const version = until_us > at_us ? versionAt(versions, at_us) : null;
      const state = version?.fields;
      const dot = state && (this.dots.get(id) ?? this.add(id, state, drawing));
      if (!dot) continue;
      dot.state = state;
      dot.round = this.round;
      dot.part = Math.min(dot.reach, progress(state, at_us, version.at_us));
      dot.at = pointAt(dot.route, dot.part);
      this.bands.add(dot.route.band);
      if (!this.isCrowded || state.fate === "held" || drawing.selection.is("message", id)) single.push(dot);
      else {
        if (dot.drawn) this.erase(dot);
        // A line of zero length with round caps is the shortest path text for a dot.
        crowd.set(dot.color, `${crowd.get(dot.color) ?? ""}M${Math.round(dot.at.x)} ${Math.round(dot.at.y)}h0`);
      }
    }
    for (const dot of this.dots.values()) if (dot.round !== this.round) this.leave(dot);
    this.place(single, drawing);
    this.drawCrowd(crowd);
    if (!this.isMoving && !this.stop) this.makeStop();
  }

  /** @param {Map<string, string>} crowd the path text of the beads that are drawn together, by color */
  drawCrowd(crowd) {
    for (const [color, path] of this.crowdPaths) if (!crowd.has(color)) path.removeAttribute("d");
    for (const [color, d] of crowd) {
      // A new `d` restyles its path. That's cheaper if the color is on a group around it.
      const path =
        this.crowdPaths.get(color) ??
        this.crowd.appendChild(mark("g", { "data-color": color })).appendChild(mark("path"));
      this.crowdPaths.set(color, path);
      path.setAttribute("d", d);
    }
  }

  /** @param {string} id @param {MessageState} state @param {Drawing} drawing */
  add(id, state, drawing) {
    const dot = dotOf(id, state, this.routeFor(drawing, state), drawing);
    if (dot) this.dots.set(id, dot);
    return dot;
  }

  /** Draw dots one by one, with their words if these cover no other dot. @param {Dot[]} dots @param {Drawing} drawing */
  place(dots, drawing) {
    const { layout, picture, selection, isSmall, isPicture } = drawing;
    const { bead } = SIZES[layout.detail];
    const hasPaths = this.dots.size <= PATHS_MAX && !picture.isRushing;
    const hasWords = hasPaths && !isSmall;
    // Values come first.
    if (hasWords) dots.sort((a, b) => Number(!a.value) - Number(!b.value));
    const isMinor = (/** @type {Dot | undefined} */ dot) => !dot?.value && dot?.state.fate !== "held";
    // Arcs run both ways, and cross. While gossip carries a value, those that carry none stay out of its way.
    const carrier = picture.transfer && dots.find(({ value, route }) => value && route.band === "arcs");
    const isAside = (/** @type {Dot} */ dot) =>
      carrier && isMinor(dot) && !selection.is("message", dot.id) && shareSpan(dot.route, carrier.route);
    const looks = dots.map((dot) =>
      isAside(dot) ? "hidden" : dot.reach < 1 && dot.part === dot.reach ? "stopped" : "bead",
    );
    const boxes = dots.map((dot, i) =>
      around(dot.at, looks[i] === "hidden" ? 0 : bead, looks[i] === "hidden" ? 0 : bead),
    );
    const labels = dots.map((dot, i) => {
      const drawn = dot.drawn ?? this.enter(dot, isPicture);
      if (!hasWords || looks[i] !== "bead") return null;
      drawn.words ??= wordsOf(dot, layout);
      return { ...around(dot.at, drawn.words.width, drawn.words.height), home: dot.at, ...roomOf(dot, layout) };
    });
    lean(
      labels.filter((one) => one !== null),
      layout.width,
    );
    const up = layout.socketHeight / 2;
    const cards = (layout.tier?.cards ?? []).map((card) => ({ ...card, y: card.y - up, height: card.height + up }));
    for (const [i, dot] of dots.entries()) {
      const [drawn, label] = [/** @type {DotView} */ (dot.drawn), labels[i]];
      /** @type {string} */
      let look = String(looks[i]);
      if (label) {
        // Words need more room to appear than to stay, so that they don't flicker.
        const room = this.isMoving && drawn.look.startsWith("bead") ? grown(label, 1) : label;
        const isInWay = (/** @type {Box} */ other, /** @type {number} */ k) =>
          k !== i && other.width > 0 && (k < i || !labels[k]) && overlaps(room, other);
        if (!boxes.some(isInWay) && !cards.some((card) => overlaps(label, card))) [look, boxes[i]] = ["words", label];
        else if (
          isMinor(dot) &&
          boxes.slice(0, i).some((other) => other.width > bead && overlaps(other, around(dot.at, bead, bead)))
        )
          look = "hidden";
      }
      drawn.box = /** @type {Box} */ (boxes[i]);
      this.describe(dot, drawn, look, selection.is("message", dot.id), drawing);
      const { x, y } = center(drawn.box);
      const place = `translate(${xy(dot.at)}) translate(${xy({ x: x - dot.at.x, y: y - dot.at.y })})`;
      const hasPath = hasPaths && !isAside(dot);
      if (!hasPath) this.erasePath(dot);
      if (place === drawn.place && hasPath === (drawn.path !== null)) continue;
      drawn.place = place;
      drawn.element.setAttribute("transform", place);
      if (!hasPath) continue;
      // The message hides the end of its solid path, so that path needs fewer updates.
      const path = drawn.path ?? this.showPath(dot, drawn, layout);
      if (this.isMoving && distance(path.end, dot.at) < Math.min(drawn.box.width, drawn.box.height) / 2) continue;
      path.end = dot.at;
      path.behind.setAttribute("d", pathOf(dot.route, dot.part));
    }
  }

  /** Give a message its own element. @param {Dot} dot @param {boolean} isPicture */
  enter(dot, isPicture) {
    const { type, source, target } = dot.state;
    const element = mark("g", {
      "data-message": dot.id,
      "data-type": type,
      "data-source": source,
      "data-target": target,
    });
    if (!isPicture) set(element, { role: "button", tabindex: -1 });
    this.layer.append(element);
    dot.drawn = { element, path: null, look: "", place: "", box: around(ORIGIN, 0, 0) };
    return dot.drawn;
  }

  /** @param {Dot} dot @param {DotView} drawn @param {Layout} layout */
  showPath({ id, route, reach, color }, drawn, layout) {
    const group = this.paths.appendChild(
      mark("g", { class: `trail ${route.band}`, "data-path": id, "data-color": color }),
    );
    group.append(mark("path", { class: "wire ahead", d: pathOf(route, reach) }));
    if (reach === 1) group.append(mark("path", { class: "arrowhead", d: arrowhead(route, layout) }));
    drawn.path = { group, behind: group.appendChild(mark("path", { class: "wire" })), end: ORIGIN };
    return drawn.path;
  }

  /**
   * Update everything but the position, if it has changed.
   * @param {Dot} dot @param {DotView} drawn @param {string} look @param {boolean} isSelected @param {Drawing} drawing
   */
  describe(dot, drawn, look, isSelected, { layout, isPicture }) {
    const { type, source, target, sent_us, due_us, fate, role } = dot.state;
    const signature = `${look} ${fate} ${due_us} ${isSelected}`;
    if (signature === drawn.look) return;
    drawn.look = signature;
    const { element, box } = drawn;
    const isHeld = fate === "held";
    const own = around(ORIGIN, box.width, box.height);
    const bead = () =>
      svg`<circle class=${dot.value ? "bead" : "bead plain"} r=${box.width / (dot.value ? 2 : 3)}></circle>${
        dot.value ? icon("shape", shapeOf(dot.value.style), ORIGIN, box.width * 0.6) : nothing
      }`;
    /** @type {Record<string, () => unknown>} */
    const looks = { words: () => wordsOf(dot, layout).draw(), bead, stopped: () => lostMark(ORIGIN, layout) };
    const body = looks[look]?.();
    const corner = { x: own.x + own.width, y: 0 };
    const held = svg`<g class="bars"><circle cx=${corner.x + 4} r="7"></circle>${icon("icon", ICONS.pause, { x: corner.x + 4, y: 0 }, 9)}</g>`;
    show(
      svg`${rect("halo", grown(own, 4), 14)}<g data-color=${dot.color}>${body}</g>${isHeld ? held : nothing}`,
      element,
    );
    set(element, {
      "data-look": look,
      class: `message ${role}${isHeld ? " held" : ""}${isSelected ? " selected" : ""}`,
      "data-sent-us": sent_us,
      "data-due-us": due_us,
    });
    if (isPicture) return;
    const facts = { message: dot.id, type: textOr(`message.${type}`, type), source, target };
    // The name contains the message's words, so that voice control finds it.
    const words = dot.value ? valuesText([dot.value]) : dot.text;
    const name = isHeld ? t("stage.message.held", facts) : t("stage.message", facts);
    set(element, { "aria-label": `${name}: ${words}`, "aria-pressed": String(isSelected) });
  }

  /** @param {Dot} dot */
  leave(dot) {
    const hadFocus = dot.drawn !== null && document.activeElement === dot.drawn.element;
    this.dots.delete(dot.id);
    this.erase(dot);
    if (!hadFocus || this.isMoving) return;
    this.makeStop();
    // After the last message, focus its target.
    const { target } = dot.state;
    const next =
      this.stop?.drawn?.element ??
      this.layer.ownerSVGElement?.querySelector(`:is([data-node="${target}"], [data-client="${target}"])`);
    /** @type {SVGElement | null | undefined} */ (next)?.focus();
  }

  /** @param {Dot} dot */
  erase(dot) {
    this.erasePath(dot);
    dot.drawn?.element.remove();
    dot.drawn = null;
    if (this.stop === dot) this.stop = null;
  }

  /** @param {Dot} dot */
  erasePath({ drawn }) {
    drawn?.path?.group.remove();
    if (drawn) drawn.path = null;
  }

  /**
   * Mark where messages were lost, with a cross that fades over time.
   * @param {Drawing} drawing
   * @param {number} at_us
   * @param {number} fade_us how long to show it; 0: never
   * @param {boolean} isReducedMotion
   */
  markLost(drawing, at_us, fade_us, isReducedMotion) {
    const isLost = (/** @type {Flight} */ { until_us, versions }) =>
      until_us <= at_us && versions.at(-1)?.fields?.fate === "lost";
    // A loss is a change, so it comes with a new drawing. Until then, the crosses only fade.
    if (this.losses.drawing !== drawing || !this.isMoving) {
      const flights = drawing.timeline.flightsBetween(at_us - fade_us, at_us).filter(isLost);
      this.losses = { drawing, flights: flights.slice(-LOST_MAX) };
    }
    const draw = (/** @type {Flight} */ flight) => {
      const way = this.routeFor(drawing, flight.versions.at(-1)?.fields);
      if (!way) return nothing;
      const age = (at_us - flight.until_us) / fade_us;
      const at = pointAt(way.route, Math.min(way.reach, lastProgress(flight)));
      return svg`<g data-lost=${flight.id} opacity=${isReducedMotion ? 1 : (1 - age * age).toFixed(2)}>${lostMark(at, drawing.layout)}</g>`;
    };
    const lost = this.losses.flights.filter(({ until_us }) => fade_us > 0 && until_us >= at_us - fade_us);
    if (lost.length || this.lost.childElementCount) show(lost.map(draw), this.lost);
  }

  // Input

  /** Put one dot into the tab order. @param {string} [id] default: the first one */
  makeStop(id) {
    if (this.drawing?.isPicture) return;
    this.stop?.drawn?.element.setAttribute("tabindex", "-1");
    this.stop = this.dots.get(id ?? "") ?? this.dots.values().next().value ?? null;
    this.stop?.drawn?.element.setAttribute("tabindex", "0");
  }

  /** Return the nearest message within reach of a point. @param {Point} point @param {number} reach */
  near(point, reach) {
    return nearest(this.dots.values(), ({ at }) => distance(point, at), reach + SIZES.full.bead / 2)?.id;
  }

  /** Return the link whose path is nearest to a point. @param {Point} point @param {number} reach */
  linkNear(point, reach) {
    const found = nearest(
      [...this.dots.values()].filter(({ state, drawn }) => drawn?.path && state.source !== state.target),
      ({ route }) => Math.min(...Array.from({ length: 129 }, (_, i) => distance(point, pointAt(route, i / 128)))),
      reach,
    );
    return found && `${found.state.source}>${found.state.target}`;
  }
}

/** Return everything besides the layout that decides a message's path. @param {Drawing} drawing */
function routingOf({ cut, picture }) {
  return [
    ...cut,
    picture.isRushing,
    ...(picture.coordinators ?? []).map(({ node }) => !picture.isRushing && node),
  ].join();
}

/** Return the heights between which a message's label has to stay. @param {Dot} dot @param {Layout} layout */
function roomOf({ route, at }, { ceiling, top, bottom, tier, cards, socketHeight }) {
  if (route.band === "arcs") return { top: ceiling, bottom: top };
  const isBelow = tier && at.y > tier.y + tier.height / 2;
  const next = tier && !isBelow ? tier.y : Number(cards[0]?.y);
  const isBetween = tier && at.y > tier.y - socketHeight && at.y < tier.y + tier.height + socketHeight / 3;
  return isBetween
    ? { top: bottom, bottom: Number(cards[0]?.y) }
    : { top: isBelow ? tier.y + tier.height : bottom, bottom: next - socketHeight / 2 };
}

/**
 * Move labels that overlap away from each other. Each stays on its message, and small steps keep that smooth.
 * @param {(Box & { home: Point, top: number, bottom: number })[]} labels @param {number} width of the stage
 */
function lean(labels, width) {
  /** @param {(typeof labels)[number]} label */
  const move = (label, dx = 0, dy = 0) => {
    const { home, top, bottom } = label;
    label.x = clamp(clamp(label.x + dx, home.x - label.width, home.x), 0, width - label.width);
    label.y = clamp(
      clamp(label.y + dy, home.y - label.height * 1.6, home.y + label.height * 0.6),
      top + 1,
      bottom - label.height - 1,
    );
  };
  for (const label of labels) move(label);
  for (let round = 0, isDone = false; round < LEAN_ROUNDS && !isDone; round++) {
    isDone = true;
    for (const [i, a] of labels.entries())
      for (let k = 0; k < i; k++) {
        const b = /** @type {typeof a} */ (labels[k]);
        const [dx, dy] = [a.x - b.x + (a.width - b.width) / 2, a.y - b.y + (a.height - b.height) / 2];
        const [across, down] = [
          (a.width + b.width) / 2 + 3 - Math.abs(dx),
          (a.height + b.height) / 2 + 3 - Math.abs(dy),
        ];
        if (across < 1 || down < 1) continue;
        isDone = false;
        // A label is about three times as wide as it's high. Two at the same height take turns.
        const tilt = dy + (i % 2 ? 4 : -4);
        const push = (Math.min(across / 3, down) * 0.7) / (Math.hypot(dx / 3, tilt) || 1);
        move(a, push * dx, push * tilt);
        move(b, -push * dx, -push * tilt);
      }
  }
}

/** Return true if two routes run above or below each other. @param {Route} a @param {Route} b */
function shareSpan(a, b) {
  const [left, right] = [Math.min(b.from.x, b.to.x), Math.max(b.from.x, b.to.x)];
  return a.band === b.band && Math.min(a.from.x, a.to.x) < right && Math.max(a.from.x, a.to.x) > left;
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

/** Return the version at a moment. Most messages have only one. @param {EntityVersion[]} versions @param {number} at_us */
function versionAt(versions, at_us) {
  const [first, second] = versions;
  if (first && first.at_us <= at_us && (!second || second.at_us > at_us)) return first;
  return versions[countUntil(versions, at_us, (known) => known.at_us) - 1];
}

/**
 * @param {string} id @param {MessageState} state @param {Pick<Dot, "route" | "reach"> | null} way
 * @param {Drawing} drawing @returns {Dot | null}
 */
function dotOf(id, state, way, { picture, timeline }) {
  if (!way) return null;
  const { value, text, about, verdict } = picture.contentsOf?.(id) ?? contentsOf(timeline, id, state, picture);
  return {
    id,
    state,
    value,
    text,
    color: verdict === "no" ? "fail" : colorOf(value ?? about),
    verdict,
    ...way,
    part: 0,
    at: ORIGIN,
    round: 0,
    drawn: null,
  };
}

/** Return a message with its words, and their size. @param {Dot} dot @param {Layout} layout */
function wordsOf({ value, text, verdict }, { detail }) {
  const { letter, height } = SIZES[detail];
  if (value) {
    // Between narrow nodes, a value fits better on two lines.
    const isStacked = detail !== "full" && value.version !== "";
    const lines = isStacked
      ? [
          { ...value, version: "" },
          { ...value, text: "" },
        ]
      : [value];
    const ems = Math.max(...lines.map((line, i) => chipWidth(line) - (isStacked && i === 0 ? 1.1 : 0)));
    const box = around(ORIGIN, Math.min(ems, 11) * letter, isStacked ? 31 : height);
    return { ...box, draw: () => valueBox(value, box, letter) };
  }
  const words = pill("", text, { size: letter, weight: 600, height, path: verdict && ICONS[verdict] });
  return { width: words.width, height, draw: () => words.draw(ORIGIN) };
}
