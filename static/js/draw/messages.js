/**
 * Messages in flight. Each is at (now − sent) / (due − sent) of its curve, and says what it carries. Its path is solid
 * behind it and dotted ahead. Labels that touch lean away from each other. If that isn't enough, a message
 * is a bead with its value's shape. Gossip runs on the line of its exchange, and is slowest in the middle. If lines
 * meet, its words are short.
 *
 * Messages move in every frame. So this code doesn't read from the page, and changes only what has moved. If there are
 * too many, it draws them together.
 *
 * @import { Flight, EntityVersion } from "../model/timeline.js"
 * @import { Value } from "../model/values.js"
 * @import { MessageState } from "../wire.js"
 * @import { Box, Point } from "./geometry.js"
 * @import { Line } from "./gossip_lines.js"
 * @import { Layout } from "./layout.js"
 * @import { Route } from "./routes.js"
 * @import { Drawing } from "./stage_types.js"
 *
 * @typedef {object} Dot a message in flight
 * @property {string} id
 * @property {MessageState} state
 * @property {Value | null} value what it carries
 * @property {string} text what it says instead
 * @property {string} shortText
 * @property {string} color
 * @property {string} shape that of the value which it carries or is about; "": none
 * @property {"ok" | "no" | undefined} verdict whether it agrees
 * @property {boolean} isTerse whether its words have to be short, as next to another client's write
 * @property {Line} [line] that of its gossip exchange
 * @property {boolean} isFaint whether it's gossip that stays in the background
 * @property {Route} route
 * @property {number} reach how far it can get, from 0 to 1
 * @property {number} part how far it is
 * @property {Point} at
 * @property {number} frame the last one that contained it
 * @property {DotView | null} view null: drawn with many others
 *
 * @typedef {object} DotView a message's own elements, and what they show
 * @property {SVGGElement} element
 * @property {{ group: SVGGElement, behind: SVGPathElement, end: Point } | null} path
 * @property {string} signature describes what the element contains, starting with its look
 * @property {string} transform
 * @property {Box} box
 * @property {{ long: Words, short: Words, span: number[] }} [words] span: between which parts of its route they're long
 *
 * @typedef {{ width: number, height: number, draw: () => unknown }} Words
 * @typedef {Pick<Dot, "route" | "reach" | "line">} Way
 *
 * @typedef {Box & { home: Point, top: number, bottom: number }} DotLabel the box of a message's words. It stays near
 *   `home`, between `top` and `bottom`
 *
 * @typedef {object} Placement how a message appears in one frame
 * @property {Dot} dot
 * @property {DotView} view
 * @property {"words" | "bead" | "stopped"} look stopped: it has run into a cut
 * @property {Box} box what it covers
 * @property {DotLabel | null} label where its words would be
 * @property {boolean} isShort whether it uses its short words
 * @property {boolean} hasPath
 */
import { nothing, svg } from "lit";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { exchangesIn } from "../model/exchanges.js";
import { ACKS, contentsOf } from "../model/message_contents.js";
import { messageName } from "../model/message_descriptions.js";
import { simultaneousWrites } from "../model/operation_pictures.js";
import { isRefusal, lastProgress, progress } from "../model/scene.js";
import { countUntil } from "../model/timeline.js";
import { valuesText } from "../model/values.js";
import { center, clamp, distance, overlaps, xy } from "./geometry.js";
import { hasLargeLabels, openSpan, routeFrom, thrown } from "./gossip_lines.js";
import { around, chipWidth, grown, ICONS, icon, pill, rect, valueBox, WORD, widthOf } from "./labels.js";
import { bandOf, TARGET_MIN } from "./layout.js";
import { besidePath, lostMark, lostRoute, reachOf, rejectionTag } from "./links.js";
import { arrowhead, pathOf, pointAt, pointsAlong, routeOf } from "./routes.js";
import { classes, mark, set } from "./svg.js";
import { colorOf, shapeOf } from "./values.js";

/** With more messages than this, their paths and words are only clutter. */
const PATHS_MAX = 40;
/** With more messages than this, draw them together while they move. */
const DOTS_MAX = 60;
/** Return to single dots only at this many messages below the limit, so that the picture doesn't flicker. */
const LEEWAY = 12;
/** How many lost messages to mark. */
const LOST_MAX = 40;
/** The font size and weight, the height with words, and the size of a bead. */
const SIZES = {
  prominent: { letter: 16, weight: 600, height: 27, bead: 17 },
  faint: { letter: 11, weight: 500, height: 15, bead: 8 },
  large: { letter: 13, weight: 600, height: 22, bead: 17 },
  small: { letter: 11, weight: 500, height: 18, bead: 16 },
  tiny: { letter: 11, weight: 500, height: 18, bead: 8 },
};
/** The room that each message in a band needs for its words. With less, they would hide the paths. */
const WORDS_ROOM = 75 * 75;
/** A band that's this high has room for a value on two lines, which are that high. */
const STACKED = { band: 70, height: 31 };
/** The width of a value in ems: at most, and what a short one saves on its margins. */
const VALUE_EMS = { max: 11, saved: 0.5 };
/** The width of gossip's short words. Their margins are narrow, so that they fit between two lines. */
const SHORT_EMS = { perEm: 1.12, margin: 0.4 };
/** With less height than this, arches are low. */
const LOW_ARCHES = 70;
/** The space that labels try to keep from each other, and that they keep from the sides of the stage. */
const LABEL_GAP = 5;
/** The sign of a held message, and how far it reaches beyond that message. */
const PAUSE = { radius: 7, overhang: 11 };
const MARGIN = 4;
/** How often labels give way to each other in a frame. */
const SEPARATION_ROUNDS = 24;
/** How far a gossip label may slide along its line if moving apart isn't enough, as parts of that line. */
const SLIDES = [0.03, 0.06, 0.1, 0.15, 0.2, 0.26, 0.33].flatMap((part) => [-part, part]);
/** Each label in a rumor's circle needs this much of its height. */
const CIRCLE_ROOM = 40;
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
    /** The routes of links, for the current layout and cuts. @type {Map<string, Way | null>} */
    this.routes = new Map();
    /** @type {Drawing | null} */
    this.drawing = null;
    /** The drawing of the last frame. @type {Drawing | null} */
    this.moved = null;
    /** The messages that were lost recently, as of a drawing. @type {{ drawing?: Drawing, flights: Flight[] }} */
    this.losses = { flights: [] };
    this.frame = 0;
    this.isMoving = true;
  }

  /** Take over what has changed. @param {Drawing} drawing */
  draw(drawing) {
    const before = this.drawing;
    this.drawing = drawing;
    const isSameStage =
      before?.layout === drawing.layout && before.lines === drawing.lines && before.timeline === drawing.timeline;
    if (!isSameStage || routingOf(before) !== routingOf(drawing)) this.reroute(drawing);
    this.isMoving = drawing.isMoving;
  }

  /** Give all dots new routes. They keep their elements, which the next frame fills again. @param {Drawing} drawing */
  reroute(drawing) {
    this.routes.clear();
    set(this.crowd, { "stroke-width": sizesOf(drawing.layout).bead * 0.7 });
    for (const dot of this.dots.values()) {
      this.erasePath(dot);
      // In another run, the same ID belongs to another message.
      const state = drawing.timeline.at("message", dot.id, drawing.at_us);
      const newDot = state && dotOf(dot.id, state, this.routeFor(drawing, dot.id, state), drawing);
      const view = dot.view && { ...dot.view, signature: "", transform: "", words: undefined };
      if (newDot) Object.assign(dot, newDot, { view });
      else this.leave(dot);
    }
  }

  /**
   * Return a message's route and how far it can get; null: it isn't drawn.
   * @param {Drawing} drawing @param {string} id @param {MessageState} state @returns {Way | null}
   */
  routeFor(drawing, id, state) {
    if (isRefusal(state)) return null;
    const line = drawing.lines.size && drawing.lines.get(exchangesIn(drawing.timeline).byMessage.get(id)?.id ?? "");
    if (line) {
      const route = routeFrom(line, state.source);
      return { line, route, reach: reachOf(drawing, state, route) };
    }
    const link = `${state.source}>${state.target}`;
    if (!this.routes.has(link)) {
      const route = routeOf(drawing, state.source, state.target);
      this.routes.set(link, route && { line: undefined, route, reach: reachOf(drawing, state, route) });
    }
    return this.routes.get(link) ?? null;
  }

  /** Move all dots to where they are now. @param {Drawing} drawing @param {number} at_us @param {boolean} isReducedMotion */
  move(drawing, at_us, isReducedMotion) {
    const flights = drawing.picture.isRushing ? [] : drawing.timeline.flightsBetween(at_us, at_us);
    this.frame += 1;
    this.moved = drawing;
    this.isCrowded = this.isMoving && flights.length > (this.isCrowded ? DOTS_MAX - LEEWAY : DOTS_MAX);
    this.bands.clear();
    /** @type {Map<string, string>} */
    const crowd = new Map();
    /** @type {Dot[]} */
    const single = [];
    for (const flight of flights) {
      const dot = this.advance(flight, at_us, drawing, isReducedMotion);
      if (!dot) continue;
      this.bands.add(dot.route.band);
      if (!this.isCrowded || dot.state.fate === "held" || drawing.selection.is("message", dot.id)) {
        single.push(dot);
        continue;
      }
      if (dot.view) this.erase(dot);
      // A line of zero length with round caps is the shortest path text for a dot.
      crowd.set(dot.color, `${crowd.get(dot.color) ?? ""}M${Math.round(dot.at.x)} ${Math.round(dot.at.y)}h0`);
    }

    for (const dot of this.dots.values()) if (dot.frame !== this.frame) this.leave(dot);
    this.drawDots(single, drawing);
    this.drawCrowd(crowd);
  }

  /**
   * Update a message's dot for this frame, and return it; null: the message isn't on the stage.
   * @param {Flight} flight @param {number} at_us @param {Drawing} drawing @param {boolean} isReducedMotion
   */
  advance({ id, versions, until_us }, at_us, drawing, isReducedMotion) {
    const version = until_us > at_us ? versionAt(versions, at_us) : null;
    if (!version?.fields) return null;
    const dot = this.dots.get(id) ?? this.add(id, version.fields, drawing);
    if (!dot) return null;
    dot.state = version.fields;
    dot.frame = this.frame;
    const part = progress(dot.state, at_us, version.at_us);
    if (!dot.line) dot.part = Math.min(dot.reach, part);
    else if (isReducedMotion) dot.part = dot.reach / 2;
    else dot.part = dot.reach * (drawing.layout.circle ? part : thrown(part));
    dot.at = pointAt(dot.route, dot.part);
    return dot;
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
    const dot = dotOf(id, state, this.routeFor(drawing, id, state), drawing);
    if (dot) this.dots.set(id, dot);
    return dot;
  }

  /** Draw dots one by one, with their words if these cover no other dot. @param {Dot[]} dots @param {Drawing} drawing */
  drawDots(dots, drawing) {
    const { layout, selection, isSmall, isPicture } = drawing;
    const hasPaths = this.dots.size <= PATHS_MAX;
    const hasWords = hasPaths && !isSmall;
    // Values get the first pick of the room for words.
    if (hasWords) dots.sort((a, b) => Number(!a.value) - Number(!b.value) || Number(a.isFaint) - Number(b.isFaint));

    // Paths in the lane fan out, which leaves room for words unless it's very low.
    const hasRoomIn = {
      arches: hasRoomForWords("arches", dots, layout),
      lane: layout.density !== "least" || hasRoomForWords("lane", dots, layout),
    };

    /** @type {Placement[]} */
    const placements = dots.map((dot) => {
      const view = dot.view ?? this.enter(dot, isPicture);
      const look = dot.reach < 1 && dot.part === dot.reach ? "stopped" : "bead";
      // Gossip has short words for little room, and a rejection is the point of its moment.
      const hasRoom = hasRoomIn[dot.route.band] || dot.line || dot.verdict === "no";
      const isLabeled = hasWords && hasRoom && look === "bead" && !isBeadEnough(dot, drawing);
      const box = around(dot.at, sizesOf(layout, dot).bead, sizesOf(layout, dot).bead);
      const hasPath = hasPaths || Boolean(dot.line && dot.value);
      /** @type {Placement} */
      const placement = { dot, view, look, box, label: null, isShort: false, hasPath };
      if (!isLabeled) return placement;
      view.words ??= wordingsOf(dot, drawing);
      const [from, to] = view.words.span;
      placement.isShort = dot.part < from || dot.part > to;
      placement.label = labelOf(placement, dot.at, layout);
      return placement;
    });
    if (hasWords) showWordsThatFit(placements, drawing, this.isMoving);

    for (const placement of placements) {
      placement.view.box = placement.box;
      this.describe(placement, selection.is("message", placement.dot.id), drawing);
      this.position(placement, layout);
    }
  }

  /** Move a message's element, and extend the solid path behind it. @param {Placement} placement @param {Layout} layout */
  position({ dot, view, box, hasPath }, layout) {
    if (!hasPath) this.erasePath(dot);
    const { x, y } = center(box);
    const transform = `translate(${xy(dot.at)}) translate(${xy({ x: x - dot.at.x, y: y - dot.at.y })})`;
    const lacksPath = hasPath && !view.path;
    if (transform === view.transform && !lacksPath) return;
    view.transform = transform;
    view.element.setAttribute("transform", transform);
    if (!hasPath) return;

    // The message hides the end of its solid path, so that path needs fewer updates.
    const path = view.path ?? this.showPath(dot, view, layout);
    const isEndHidden = distance(path.end, dot.at) < Math.min(box.width, box.height) / 2;
    if (this.isMoving && isEndHidden) return;
    path.end = dot.at;
    path.behind.setAttribute("d", pathOf(dot.route, dot.part));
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
    dot.view = { element, path: null, signature: "", transform: "", box: around(ORIGIN, 0, 0) };
    return dot.view;
  }

  /** @param {Dot} dot @param {DotView} view @param {Layout} layout */
  showPath({ id, route, reach, color, line, value, isFaint }, view, layout) {
    const name = classes(`trail ${route.band}`, { exchange: line, faint: isFaint, news: line && value });
    const group = this.paths.appendChild(mark("g", { class: name, "data-path": id, "data-color": color }));
    group.append(mark("path", { class: "wire ahead", d: pathOf(route, reach) }));
    if (reach === 1) group.append(mark("path", { class: "arrowhead", d: arrowhead(route, layout, isFaint ? 0.7 : 1) }));
    view.path = { group, behind: group.appendChild(mark("path", { class: "wire" })), end: ORIGIN };
    return view.path;
  }

  /**
   * Update everything but the position, if it has changed.
   * @param {Placement} placement @param {boolean} isSelected @param {Drawing} drawing
   */
  describe(placement, isSelected, { layout, isPicture }) {
    const { dot, view, look, isShort } = placement;
    const { type, source, target, sent_us, due_us, fate, role, cause } = dot.state;
    const signature = `${look} ${isShort} ${fate} ${due_us} ${isSelected}`;
    if (signature === view.signature) return;
    view.signature = signature;

    const { element, box } = view;
    // Words don't give way to a faint bead, so it has to be below them. Moving an element would take its focus.
    if (dot.isFaint && !element.matches(":focus")) this.layer[look === "words" ? "append" : "prepend"](element);
    const isHeld = fate === "held";
    const [haloWidth, haloHeight] = [box.width, box.height].map((size) => Math.max(TARGET_MIN, size + 8));
    const halo = rect("halo", around(ORIGIN, haloWidth, haloHeight), 14);
    // The box of a held message's words includes its sign, so that no other words cover that.
    const pauseWidth = isHeld && look === "words" ? PAUSE.overhang : 0;
    const pause = isHeld ? pauseMark(box.width / 2 - pauseWidth + PAUSE.overhang - PAUSE.radius) : nothing;
    const shift = pauseWidth ? `translate(${-pauseWidth / 2} 0)` : nothing;
    const body = look === "words" ? wordsIn(placement).draw() : bodyOf(dot, look, layout);
    show(svg`${halo}<g data-color=${dot.color} transform=${shift}>${body}</g>${pause}`, element);
    set(element, {
      "data-look": look,
      "data-band": dot.route.band,
      class: classes(`message ${role}`, { held: isHeld, selected: isSelected, faint: dot.isFaint }),
      "data-sent-us": sent_us,
      "data-due-us": due_us,
    });
    if (isPicture) return;
    const facts = { message: dot.id, type: messageName(type, cause), source, target };
    // The name contains the message's words, so that voice control finds it. Words in parentheses may be ignored.
    const words = dot.value ? valuesText([dot.value]) : dot.text;
    const shortWords = isShort && !words.includes(dot.shortText) ? `, ${dot.shortText}` : "";
    const name = isHeld ? t("stage.message.held", facts) : t("stage.message", facts);
    set(element, { "aria-label": `${name}${shortWords}: ${words}`, "aria-pressed": String(isSelected) });
  }

  /** @param {Dot} dot */
  leave(dot) {
    this.dots.delete(dot.id);
    this.erase(dot);
  }

  /** @param {Dot} dot */
  erase(dot) {
    this.erasePath(dot);
    dot.view?.element.remove();
    dot.view = null;
  }

  /** @param {Dot} dot */
  erasePath({ view }) {
    view?.path?.group.remove();
    if (view) view.path = null;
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
      const state = flight.versions.at(-1)?.fields;
      const way = this.routeFor(drawing, flight.id, state);
      // The cross of an exchange that matters doesn't fade.
      if (!way || drawing.results.some(({ line, cross }) => cross && line === way.line)) return nothing;
      // Without its faint line, a cross on a cut would only puzzle.
      if (way.line && way.reach < 1) return nothing;
      const age = (at_us - flight.until_us) / fade_us;
      const part = Math.min(way.reach, lastProgress(flight));
      const at = pointAt(lostRoute(way.route, part, state.target, drawing.layout), part);
      return svg`<g data-lost=${flight.id} opacity=${isReducedMotion ? 1 : (1 - age * age).toFixed(2)}>${lostMark(at, drawing.layout)}</g>`;
    };
    const lost = this.losses.flights.filter(({ until_us }) => fade_us > 0 && until_us >= at_us - fade_us);
    if (lost.length || this.lost.childElementCount) show(lost.map(draw), this.lost);
  }

  // Input

  /** Return the nearest message within reach of a point. @param {Point} point @param {number} reach */
  near(point, reach) {
    return nearest(this.dots.values(), ({ at }) => distance(point, at), reach + SIZES.large.bead / 2)?.id;
  }

  /** Return the link whose path is nearest to a point. @param {Point} point @param {number} reach */
  linkNear(point, reach) {
    const withPaths = [...this.dots.values()].filter(({ view }) => view?.path);
    const distanceToPath = (/** @type {Dot} */ { route }) =>
      Math.min(...pointsAlong(route, 128).map((onPath) => distance(point, onPath)));
    const dot = nearest(withPaths, distanceToPath, reach);
    return dot && `${dot.state.source}>${dot.state.target}`;
  }
}

/** @param {Layout} layout @param {Dot} [dot] */
function sizesOf(layout, dot) {
  const { density, detail } = layout;
  if (dot?.isFaint) return SIZES.faint;
  if (detail === "bar") return SIZES.tiny;
  const isProminent = dot?.line?.isProminent && !dot.isTerse && hasLargeLabels(dot.route.band, layout);
  if (isProminent) return detail === "full" ? SIZES.prominent : SIZES.large;
  return density === "roomy" && detail === "full" ? SIZES.large : SIZES.small;
}

/** Return true if a band has room for the words of all its messages. @param {Route["band"]} band @param {Dot[]} dots @param {Layout} layout */
function hasRoomForWords(band, dots, layout) {
  const { top, bottom } = bandOf(band, layout);
  const count = dots.filter(({ route }) => route.band === band).length;
  return count <= Math.max(2, (layout.width * (bottom - top)) / WORDS_ROOM);
}

/** Return true if a message's words would only distract. @param {Dot} dot @param {Drawing} drawing */
function isBeadEnough(
  { state: { type, count, operation, kept }, verdict, route, isTerse, isFaint, value },
  { picture, layout, lines },
) {
  if (layout.circle) {
    const { top, bottom } = bandOf("lane", layout);
    const prominent = [...lines.values()].filter(({ isProminent }) => isProminent);
    return isFaint || (!value && prominent.length * CIRCLE_ROOM > bottom - top);
  }
  // A check mark alone would say that the node has stored the write.
  if (isTerse || kept?.loser) return false;
  // Low arches run close together, and all end at the same node.
  const isTight = layout.density !== "roomy" || (route.band === "arches" && layout.top - layout.ceiling < LOW_ARCHES);
  // Several nodes acknowledge at about the same time, and the check mark says it.
  if (verdict === "ok" && ACKS.has(type)) return isTight && picture.nodes.length > 1;
  const isHeartbeat = !operation && !verdict && (type === "append_reply" || (type === "append" && !count));
  return isHeartbeat && picture.clients.some((client) => client.operation?.outcome === "pending");
}

/** Draw a message without words around the origin. @param {Dot} dot @param {string} look @param {Layout} layout */
function bodyOf(dot, look, layout) {
  if (look === "stopped") return lostMark(ORIGIN, layout);

  const { bead } = sizesOf(layout, dot);
  if (dot.verdict)
    return svg`<circle class="bead hollow" r=${bead / 2}></circle>${icon("icon", ICONS[dot.verdict], ORIGIN, bead * 0.6)}`;
  if (!dot.shape) return svg`<circle class="bead plain" r=${bead / 3}></circle>`;
  return svg`<circle class="bead" r=${bead / 2}></circle>${icon("shape", dot.shape, ORIGIN, bead * 0.6)}`;
}

/** Draw the sign of a held message. @param {number} x */
const pauseMark = (x) =>
  svg`<g class="bars"><circle cx=${x} r=${PAUSE.radius}></circle>${icon("icon", ICONS.pause, { x, y: 0 }, 9)}</g>`;

/** @param {Dot} dot @param {Drawing} drawing @returns {NonNullable<DotView["words"]>} */
function wordingsOf(dot, { layout, lines }) {
  const long = wordsOf(dot, layout);
  if (!dot.line) return { long, short: long, span: [0, 1] };
  const short = wordsOf({ ...dot, text: dot.shortText, isTerse: true }, layout);
  const { top, bottom } = bandOf(dot.route.band, layout);
  if (dot.isFaint || bottom - top < long.height + 2) return { long, short, span: [1, 0] };
  const others = [...lines.values()].filter((line) => line !== dot.line);
  return { long, short, span: openSpan(dot.route, long, others) };
}

/** @param {Placement} placement */
const wordsIn = ({ view, isShort }) => /** @type {Words} */ (isShort ? view.words?.short : view.words?.long);

/** @param {Placement} placement @param {Point} at @param {Layout} layout @returns {DotLabel | null} null: its band is too low */
function labelOf(placement, at, layout) {
  const { dot } = placement;
  const { height, width: wordsWidth } = wordsIn(placement);
  const room = bandOf(dot.route.band, layout);
  if (room.bottom - room.top < height + 2) return null;
  const width = wordsWidth + (dot.state.fate === "held" ? PAUSE.overhang : 0);
  const { from, to } = dot.route;
  // On a short path, the words would hide where the message is going. So they're next to it.
  // Below feet, a card has only one path, so there's more room for that.
  const shortPath = height * (layout.footHeight ? 3 : 2);
  const wouldHidePath = Math.abs(to.x - from.x) < width && room.bottom - room.top < shortPath;
  const isBeside = dot.route.band === "lane" && !dot.line && wouldHidePath;
  const home = isBeside ? { ...at, x: besidePath(at.x, width, layout) } : at;
  return { ...around(home, width, height), home, ...room };
}

/**
 * Turn beads into words if these cover no other message. Earlier placements go first.
 * @param {Placement[]} placements @param {Drawing} drawing @param {boolean} isMoving
 */
function showWordsThatFit(placements, drawing, isMoving) {
  const { layout } = drawing;
  const labels = placements.flatMap(({ label }) => label ?? []);
  separateLabels(labels, layout.width);

  // The boxes of the messages whose look is decided.
  const obstacles = placements.filter(({ look }) => look === "stopped").map(({ box }) => box);
  // In a circle, the band doesn't keep labels off the nodes.
  if (layout.circle) obstacles.push(...layout.nodes);
  for (const tag of [rejectionTag(drawing), ...drawing.results.map((result) => result.tag)])
    if (tag) obstacles.push(tag.box);
  for (const placement of placements) {
    const { view, label } = placement;
    if (!label) continue;
    // Words need more room to appear than to stay, so that they don't flicker.
    const room = grown(label, isMoving && view.signature.startsWith("bead") ? 2 : 1);
    const isFree = !obstacles.some((box) => overlaps(room, box));
    const box = isFree ? label : placement.dot.line && slide(placement, obstacles, layout);
    if (box) {
      placement.look = "words";
      placement.box = box;
    }
    obstacles.push(placement.box);
  }
  uncoverBeads(placements, layout);
}

/**
 * Shorten a gossip message's words, and return the nearest box on its line that's free for them, if any.
 * @param {Placement} placement @param {Box[]} obstacles @param {Layout} layout
 */
function slide(placement, obstacles, layout) {
  const { route, part, reach } = placement.dot;
  placement.isShort = true;
  for (const by of [0, ...SLIDES]) {
    const label = labelOf(placement, pointAt(route, clamp(part + by, 0, reach)), layout);
    if (!label) return null;
    nudge(label, 0, 0, layout.width);
    if (!obstacles.some((box) => overlaps(grown(label, 1), box))) return label;
  }
  return null;
}

/** Turn words back into a bead if they lie under another one, which can't give way. @param {Placement[]} placements @param {Layout} layout */
function uncoverBeads(placements, layout) {
  const beads = placements.filter(({ look, dot }) => look === "bead" && !dot.isFaint).map(({ box }) => box);
  // This loop also visits the beads that it adds.
  for (const bead of beads) {
    for (const placement of placements) {
      if (placement.look !== "words" || !overlaps(grown(placement.box, -2), bead)) continue;
      placement.look = "bead";
      const size = sizesOf(layout, placement.dot).bead;
      placement.box = around(placement.dot.at, size, size);
      beads.push(placement.box);
    }
  }
}

/** Return everything besides the layout that decides a message's path and words. @param {Drawing} drawing */
function routingOf({ cut, picture }) {
  const coordinators = (picture.coordinators ?? []).map(({ node }) => node);
  return JSON.stringify([[...cut], coordinators, picture.key, picture.hasKeys, simultaneousWrites(picture)]);
}

/**
 * Move labels that overlap away from each other. Each stays on its message, and small steps keep that smooth.
 * @param {DotLabel[]} labels @param {number} stageWidth
 */
function separateLabels(labels, stageWidth) {
  for (const label of labels) nudge(label, 0, 0, stageWidth);
  for (let round = 0; round < SEPARATION_ROUNDS; round++) {
    if (!pushApart(labels, stageWidth)) return;
  }
}

/** Move each pair of overlapping labels a step apart, and return whether there was any. @param {DotLabel[]} labels @param {number} stageWidth */
function pushApart(labels, stageWidth) {
  let hadOverlap = false;
  for (const [i, a] of labels.entries()) {
    for (let k = 0; k < i; k++) {
      const b = labels[k];
      // From the center of b to that of a.
      const dx = a.x - b.x + (a.width - b.width) / 2;
      const dy = a.y - b.y + (a.height - b.height) / 2;
      const overlapX = (a.width + b.width) / 2 + LABEL_GAP - Math.abs(dx);
      const overlapY = (a.height + b.height) / 2 + LABEL_GAP - Math.abs(dy);
      if (overlapX < 1 || overlapY < 1) continue;

      hadOverlap = true;
      // A label is about three times as wide as it's high. Two at the same height take turns.
      const tilt = dy + (i % 2 ? 4 : -4);
      const push = (Math.min(overlapX / 3, overlapY) * 0.7) / (Math.hypot(dx / 3, tilt) || 1);
      nudge(a, push * dx, push * tilt, stageWidth);
      nudge(b, -push * dx, -push * tilt, stageWidth);
    }
  }
  return hadOverlap;
}

/**
 * Move a label, but keep it near its message, and inside its band of the stage.
 * @param {DotLabel} label @param {number} dx @param {number} dy @param {number} stageWidth
 */
function nudge(label, dx, dy, stageWidth) {
  const { home, top, bottom, width, height } = label;
  const x = clamp(label.x + dx, home.x - width, home.x);
  const y = clamp(label.y + dy, home.y - height * 1.6, home.y + height * 0.6);
  label.x = clamp(x, MARGIN, stageWidth - width - MARGIN);
  label.y = clamp(y, top + 1, bottom - height - 1);
}

/** Return the nearest dot within reach, if any. @param {Iterable<Dot>} dots @param {(dot: Dot) => number} distanceTo @param {number} reach */
function nearest(dots, distanceTo, reach) {
  let nearestDot;
  let shortest = reach;
  for (const dot of dots) {
    const dotDistance = distanceTo(dot);
    if (dotDistance <= shortest) {
      nearestDot = dot;
      shortest = dotDistance;
    }
  }
  return nearestDot;
}

/** Return the version at a moment. Most messages have only one. @param {EntityVersion[]} versions @param {number} at_us */
function versionAt(versions, at_us) {
  const [first, second] = versions;
  if (first && first.at_us <= at_us && (!second || second.at_us > at_us)) return first;
  return versions[countUntil(versions, at_us, (version) => version.at_us) - 1];
}

/**
 * @param {string} id @param {MessageState} state @param {Way | null} way
 * @param {Drawing} drawing @returns {Dot | null}
 */
function dotOf(id, state, way, { picture, timeline }) {
  if (!way) return null;
  const contents = picture.contentsOf?.(id) ?? contentsOf(timeline, id, state, picture);
  const { value, text, shortText = text, verdict } = contents;
  const isFaint = way.line !== undefined && !way.line.isProminent && !state.carried;
  const about = isFaint ? null : contents.about;
  return {
    id,
    state,
    value,
    text,
    shortText,
    isFaint,
    color: verdict === "no" ? "fail" : colorOf(value ?? about),
    shape: shapeOf((value ?? about)?.style ?? "none"),
    verdict,
    isTerse: simultaneousWrites(picture).includes(state.operation ?? ""),
    ...way,
    part: 0,
    at: ORIGIN,
    frame: 0,
    view: null,
  };
}

/**
 * Return a message with its words, and their size.
 * @param {Dot} dot @param {Layout} layout @returns {Words}
 */
function wordsOf(dot, layout) {
  const { value, text, verdict } = dot;
  const { letter, weight, height, bead } = sizesOf(layout, dot);
  // Unlike a plain bead, this one leans away from the values.
  if (dot.isTerse && verdict === "ok") return { width: bead, height: bead, draw: () => bodyOf(dot, "bead", layout) };
  if (value) {
    const { shown, ...size } = valueLabel(value, dot, layout);
    return { ...size, draw: () => valueBox(shown, around(ORIGIN, size.width, size.height), letter) };
  }
  const width =
    dot.line && dot.isTerse ? (widthOf(text, weight) * SHORT_EMS.perEm + SHORT_EMS.margin) * letter : undefined;
  const words = pill("", text, { size: letter, width, weight, height, path: verdict && ICONS[verdict] });
  return { width: words.width, height, draw: () => words.draw(ORIGIN) };
}

/**
 * Return what a message shows of its value, and the size of that. A short label keeps its version's number.
 * @param {Value} value @param {Dot} dot @param {Layout} layout
 */
function valueLabel(value, dot, layout) {
  const { route, shape, isTerse, line } = dot;
  const { letter, height } = sizesOf(layout, dot);
  const widthFor = (/** @type {number} */ ems) => Math.min(ems, VALUE_EMS.max) * letter;
  const isNumbered = /\d/.test(value.version);
  const wordless = { ...value, text: "" };
  const isTooLong = layout.detail !== "full" && chipWidth(value) > VALUE_EMS.max;
  if ((isTerse || isTooLong) && shape && isNumbered)
    return { shown: wordless, width: widthFor(chipWidth(wordless) - VALUE_EMS.saved), height: letter + 5 };
  if (layout.detail === "full" || line || !value.version)
    return { shown: value, width: widthFor(chipWidth(value)), height };

  // Between narrow nodes, the version needs its own line, which it shares with the shape.
  const { top, bottom } = bandOf(route.band, layout);
  if (bottom - top >= STACKED.band) {
    const ems = Math.max(chipWidth({ ...value, style: "none", version: "" }), chipWidth(wordless));
    return { shown: value, width: Math.max(WORD.room, widthFor(ems)), height: STACKED.height };
  }
  // A low band has no room for that, so a number takes the shape's place.
  const shown = isNumbered ? value : { ...value, version: "" };
  const ems = isNumbered ? chipWidth({ ...value, style: "none" }) - VALUE_EMS.saved : chipWidth(shown);
  return { shown, width: Math.max(isNumbered ? WORD.room : 0, widthFor(ems)), height };
}
