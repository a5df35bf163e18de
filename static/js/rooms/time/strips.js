/**
 * The strip of each cluster on screen (templates/rooms/parts/strip.html). It works like a slider. A press on a request
 * goes to its moment and explains it, and closing that explanation goes back to live.
 *
 * A strip ends at the moment on screen. But while someone uses it to look at the past, it's held, so that it doesn't
 * move under their pointer.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Span, StripLayout, StripOptions } from "../../draw/strip.js"
 * @import { Request, Strip } from "../../model/strip.js"
 * @import { Timeline } from "../../model/timeline.js"
 *
 * @typedef {{ strip: Strip, layout: StripLayout, timeline: Timeline, isOther: boolean }} DrawnStrip
 */
import { html } from "lit";
import { countTexts, drawStrip, layOutStrip, markSpans, segmentsOf } from "../../draw/strip.js";
import { hasModifier } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { listed, milliseconds, t } from "../../lib/words.js";
import { changeName } from "../../model/changes.js";
import { exampleIn, stripAt, totalOf } from "../../model/strip.js";
import { sideNames } from "../analysis/comparison_titles.js";

/** At the usual speed, the strip moves by about a pixel in this time. */
const DRAW_MS = 90;
/** Below this width, two strips are above each other. */
const PHONE_WIDTH = 500;
/** How many beats of five seconds a strip shows. In a comparison, the beats are longer. A lesson's has 300 requests. */
const UNITS = { usual: 16, phone: 12, compared: 18, lesson: 6 };
/** How far from a request a press still means it, and how far the pointer moves before it drags. */
const REACH = 14;
const DRAG = 5;

let stripCount = 0;

/** @implements {Part} */
export class Strips {
  everyMs = 0;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = app.element("strip");
    this.row = app.element("strip-sides");
    this.world = /** @type {HTMLElement} */ (this.box.parentElement);
    stripCount += 1;
    this.name = `strip-${stripCount}`;
    /** Its width in pixels at the usual size of text, and how many real pixels that is for each. */
    this.width = 0;
    this.zoom = 1;
    /** @type {DrawnStrip[]} */
    this.drawn = [];
    this.last = { wall_ms: -Infinity, at_us: -1 };
    /** Whether the selected operation was opened here. */
    this.hasOpened = false;
    /** Where the pointer went down; null: it's up. @type {{ x: number, isDragging: boolean } | null} */
    this.press = null;
    /** The key of the traffic on screen. @type {string | undefined} */
    this.trafficKey = undefined;
    /** A page with little room sets `--lanes: none`. */
    this.hasLanes = true;
    new ResizeObserver(([{ contentRect }]) => {
      this.zoom = parseFloat(getComputedStyle(this.row).fontSize) / 16 || 1;
      this.width = contentRect.width / this.zoom;
      app.redraw();
    }).observe(this.row);
    new ResizeObserver(() => {
      this.hasLanes = getComputedStyle(this.row).getPropertyValue("--lanes").trim() !== "none";
      app.redraw();
    }).observe(this.world);
  }

  /** @param {View} view */
  draw(view) {
    const { app } = this;
    this.followKey(view.scene.traffic?.key);
    // Once time goes on, an old request mustn't keep the caption and its client's card.
    const explainsPast = this.hasOpened || (app.isRevisiting && this.drawn.length > 0);
    if (explainsPast && (view.isLive || view.isMoving)) {
      app.isRevisiting = false;
      app.selection.clear();
    }
    this.hasOpened &&= app.selection.thing?.kind === "operation";
    // While time runs, a new view comes with almost every frame.
    if (!view.isMoving) this.last.at_us = -1;
  }

  /** Show the traffic's key when it starts, or the page opens. The user can then choose another. @param {string} [key] */
  followKey(key) {
    if (key === this.trafficKey) return;
    this.trafficKey = key;
    if (key !== undefined) this.app.showKey(key);
  }

  /** @param {View} view */
  move(view) {
    const { playhead } = this.app;
    const wall_ms = playhead.wall_ms();
    const at_us = this.app.reducedMotion.matches && !view.scene.hasBars ? view.at_us : playhead.now();
    const isSame = at_us === this.last.at_us && this.drawn[0]?.timeline === view.timeline;
    if (isSame || (view.isMoving && wall_ms - this.last.wall_ms < DRAW_MS)) return;
    this.last = { wall_ms, at_us };
    this.drawStrips(view, at_us);
  }

  /** Return the right end of the strips. @param {number} at_us the moment on screen */
  endFor(at_us) {
    const { app } = this;
    const first = this.drawn[0];
    if (app.isRevisiting && first) app.heldStrip_us ??= first.strip.at_us;
    const held_us = app.heldStrip_us ?? -1;
    const hasLeft = at_us > held_us || (first?.strip.at_us === held_us && at_us < first.layout.timeAt(-Infinity) - 1);
    if (app.playhead.isLive || (hasLeft && !this.hasOpened)) app.heldStrip_us = null;
    return app.heldStrip_us ?? at_us;
  }

  /** @param {View} view @param {number} cursor_us */
  drawStrips(view, cursor_us) {
    const { app } = this;
    const end_us = this.endFor(cursor_us);
    const { timeline, comparison } = app.run.at(end_us);
    const otherTimeline = app.comparedBranch?.timeline ?? comparison;
    const sides = [timeline, ...(otherTimeline ? [otherTimeline] : [])].flatMap((shown, index) => {
      const strip = !view.mode.hides.strip && (view.side ?? index) === index && stripAt(shown, end_us);
      return strip ? { strip, timeline: shown, isOther: index > 0 } : [];
    });
    this.box.hidden = !sides.length;
    this.world.toggleAttribute("data-has-strip", sides.length > 0);
    const finds = sides.some(({ strip }) => strip.findsStale);
    this.box.toggleAttribute("data-finds-stale", finds);

    const isStacked = this.width < PHONE_WIDTH;
    const usualUnits = isStacked ? UNITS.phone : UNITS.usual;
    const size = {
      width: Math.floor(this.width / (isStacked ? 1 : sides.length)),
      units: sides.length > 1 ? UNITS.compared : usualUnits,
      isLow: isStacked,
      scrollsInSteps: app.reducedMotion.matches,
      ...this.omissions(view, isStacked && sides.length > 1),
    };
    this.box.dataset.rows = size.rows ?? "all";
    this.row.classList.toggle("stacked", isStacked);
    this.drawn = (this.width ? sides : []).map((side) => {
      const layout = layOutStrip(side.strip, { ...size, cursor_us, name: this.name });
      return { ...side, layout };
    });
    show(
      this.drawn.map((drawn) => this.drawSide(drawn, view, { ...size, cursor_us })),
      this.row,
    );
  }

  /**
   * A lesson only needs the bars. And a frame doesn't scroll, so it has no height for two whole strips.
   * @param {View} view @param {boolean} areStacked @returns {Partial<StripOptions>}
   */
  omissions({ mode }, areStacked) {
    if (mode.lesson) return { rows: areStacked ? "reads" : "requests", namesOnlyCosts: true, units: UNITS.lesson };
    const isCrowded = !this.hasLanes || (areStacked && this.world.matches(".frame > *"));
    return isCrowded ? { rows: "requests" } : {};
  }

  /** @param {DrawnStrip} drawn @param {View} view @param {{ width: number, units: number, cursor_us: number }} size */
  drawSide(drawn, view, size) {
    const { strip, layout, timeline, isOther } = drawn;
    const side = this.drawn.length > 1 ? sideNames(view)[Number(isOther)] : undefined;
    const { thing } = view.selection;
    const selected = thing?.kind === "operation" && Boolean(thing.isOther) === isOther ? thing.id : undefined;
    const traffic = timeline.at("traffic", "traffic", strip.at_us);
    const name = `${this.name}-${Number(isOther)}`;
    /** @type {[string, string] | undefined} */
    const clients = traffic ? [traffic.writer, traffic.reader] : undefined;
    const isAtEnd = view.isLive || view.isMoving;
    // A value that kept changing would be read out again and again.
    const percent = isAtEnd ? 100 : (100 * (layout.xOf(size.cursor_us) - layout.left)) / (layout.right - layout.left);
    const request = strip.marks.find(({ id }) => id === selected);
    const position = isAtEnd ? t("strip.now") : t("time.at_past", { ms: milliseconds(size.cursor_us) });
    return html`<div class="strip-side">
      <div role="slider" tabindex="0" aria-label=${side ? t("strip.title.of", { side }) : t("strip.title")}
        aria-description=${t("strip.help")} aria-valuenow=${Math.max(0, Math.round(percent))}
        aria-valuetext=${request?.result ? requestText(request) : position}
        @pointerdown=${(/** @type {PointerEvent} */ event) => this.beginPress(event)}
        @pointermove=${(/** @type {PointerEvent} */ event) => this.drag(event, drawn)}
        @pointerup=${(/** @type {PointerEvent} */ event) => this.endPress(event, drawn)}
        @pointercancel=${() => (this.press = null)}
        @keydown=${(/** @type {KeyboardEvent} */ event) => this.pressKey(event, drawn, selected)}
        >${drawStrip(strip, layout, { ...size, name, side, selected, clients })}</div>
      <p class="unseen">${strip.phases.slice(-2).map(phaseText).join(" ")}</p>
    </div>`;
  }

  // Input

  /** @param {PointerEvent} event */
  beginPress(event) {
    if (event.button !== 0) return;
    this.press = { x: event.clientX, isDragging: false };
    /** @type {HTMLElement} */ (event.currentTarget).setPointerCapture?.(event.pointerId);
  }

  /** @param {PointerEvent} event @param {DrawnStrip} drawn */
  drag(event, drawn) {
    const { press } = this;
    if (!press) return;
    press.isDragging ||= Math.abs(event.clientX - press.x) > DRAG;
    if (press.isDragging) this.scrubTo(this.pointOf(event).x, drawn);
  }

  /** A finger that scrolls the page is canceled before this. @param {PointerEvent} event @param {DrawnStrip} drawn */
  endPress(event, drawn) {
    const { press } = this;
    this.press = null;
    if (!press || press.isDragging) return;
    const point = this.pointOf(event);
    const request = requestNear(point, drawn);
    if (request) this.open(request, drawn);
    else this.scrubTo(point.x, drawn);
  }

  /** @param {PointerEvent} event */
  pointOf({ currentTarget, clientX, clientY }) {
    const { left, top } = /** @type {HTMLElement} */ (currentTarget).getBoundingClientRect();
    return { x: (clientX - left) / this.zoom, y: (clientY - top) / this.zoom };
  }

  /** @param {KeyboardEvent} event @param {DrawnStrip} drawn @param {string} [selected] */
  pressKey(event, drawn, selected) {
    if (hasModifier(event) || !["ArrowLeft", "ArrowRight", "Home", "End", "Enter"].includes(event.key)) return;
    // The page's own shortcuts for these keys would go on from there.
    event.preventDefault();
    if (event.key === "Enter") return void document.dispatchEvent(new CustomEvent("inspect"));
    const requests = requestsIn(drawn);
    const current = requests.findIndex(({ id }) => id === selected);
    const at_us = this.app.playhead.now();
    const ended = requests.filter(({ to_us }) => Number(to_us) <= at_us).length;
    const previous = Math.max(0, (current < 0 ? ended : current) - 1);
    const next = current < 0 ? ended : current + 1;
    const request = requests[{ ArrowLeft: previous, ArrowRight: next, Home: 0 }[event.key] ?? -1];
    if (request) this.open(request, drawn);
    else this.scrubTo(Infinity, drawn);
  }

  /** Go to the moment that explains a request. @param {Request} request @param {DrawnStrip} drawn */
  open({ id, to_us, replied_us }, { strip, isOther }) {
    const { app } = this;
    app.heldStrip_us = strip.at_us;
    app.playhead.seek(replied_us ?? Number(to_us));
    app.selection.change({ kind: "operation", id, isOther });
    // A finished run has no present to return to.
    app.isRevisiting = app.playhead.range === null;
    this.hasOpened = true;
  }

  /** @param {number} x @param {DrawnStrip} drawn */
  scrubTo(x, { strip, layout }) {
    const { app } = this;
    const { playhead } = app;
    app.isRevisiting = false;
    if (app.selection.thing?.kind === "operation") app.selection.clear();
    app.heldStrip_us = strip.at_us;
    if (x < layout.xOf(null)) playhead.seek(layout.timeAt(x));
    else if (playhead.range) playhead.seek(strip.at_us);
    else playhead.goLive();
    app.redraw();
  }
}

/** Return the finished request that a press is meant for, if any. @param {{ x: number, y: number }} point @param {DrawnStrip} drawn */
function requestNear({ x, y }, { strip, layout, timeline }) {
  const distanceOf = (/** @type {Span} */ span) =>
    Math.hypot(Math.max(0, span.left - x, x - span.right), y - span.y - REACH / 2);
  const spans = [...markSpans(strip, layout).filter(({ mark }) => mark.result), ...segmentsOf(strip, layout)];
  const [nearest] = spans.sort((a, b) => distanceOf(a) - distanceOf(b));
  if (!nearest || distanceOf(nearest) > REACH) return null;
  return "mark" in nearest ? nearest.mark : exampleIn(timeline, nearest.bar, nearest.isRead, nearest.result);
}

/** Return the finished requests in sight, and an example for each part of a bar, in order. @param {DrawnStrip} drawn */
function requestsIn({ strip, layout, timeline }) {
  const marks = markSpans(strip, layout).map(({ mark }) => mark);
  const examples = segmentsOf(strip, layout).flatMap(
    ({ bar, isRead, result }) => exampleIn(timeline, bar, isRead, result) ?? [],
  );
  return [...marks, ...examples].filter(({ result }) => result).sort((a, b) => Number(a.to_us) - Number(b.to_us));
}

/** @param {Request} request */
function requestText({ is_read, from_us, result }) {
  const kind = t(is_read ? "strip.request.read" : "strip.request.write");
  return t("strip.request", { kind, ms: milliseconds(from_us), result: t(`strip.result.${result}`) });
}

/** @param {import("../../wire.js").PhaseState} phase */
function phaseText(phase) {
  const counts = countTexts(totalOf(phase)).map(({ words }) => words);
  return counts.length ? t("strip.phase", { change: changeName(phase), counts: listed(counts) }) : "";
}
