/**
 * The stage: a row of nodes above the cards of their clients, in an SVG that fills its box.
 *
 * To add something to the stage, write a function like `drawPartition`, and list it in MARKS. What to show is up to
 * model/picture.js, which the caption uses too.
 *
 * @import { Picture, Shown } from "../model/picture_types.js"
 * @import { Layout, Plan } from "./layout.js"
 * @import { Action, Drawing, Handlers, Mark } from "./stage_types.js"
 */
import { createElement } from "../lib/dom.js";
import { hasSiblings } from "../lib/protocols.js";
import { show } from "../lib/templates.js";
import { RUMOR_NODES } from "../model/gossip.js";
import { pictureOf } from "../model/picture.js";
import { cutLinks, endsOf } from "../model/scene.js";
import { drawClients } from "./clients.js";
import { drawControls } from "./controls.js";
import { layOutDatacenters } from "./datacenter_layout.js";
import { drawGossip, drawGossipTags, resultsOf } from "./gossip.js";
import { layOutGossip } from "./gossip_layout.js";
import { linesOf } from "./gossip_lines.js";
import { forgetWidths } from "./labels.js";
import { layOut, magnificationOf } from "./layout.js";
import { drawIdleLinks, drawLinks, drawTrails, linksOf } from "./links.js";
import { Messages } from "./messages.js";
import { drawNodes } from "./nodes.js";
import { drawPartition } from "./partitions.js";
import { drawQuorums } from "./quorum.js";
import { routeOf } from "./routes.js";
import { StageInput } from "./stage_input.js";
import { startStageKeys } from "./stage_keys.js";
import { mark, set } from "./svg.js";

/** A thumbnail is a stage of at least this size, scaled to fit its box. */
const THUMBNAIL = { width: 300, height: 224 };
/** A hidden stage has no size, so it's laid out for this one. */
const HIDDEN = { width: 940, height: 540 };

/**
 * The marks that few pictures need, by their layer. It stays empty until they're loaded.
 * @type {Record<string, { isNeeded: (picture: Picture) => boolean, load: () => Promise<Mark> }>}
 */
const ON_DEMAND = {
  datacenters: {
    isNeeded: ({ datacenters }) => datacenters.length > 0,
    load: async () => (await import("./datacenters.js")).drawDatacenters,
  },
  rumor: {
    isNeeded: ({ nodes }) => nodes.length >= RUMOR_NODES,
    load: async () => (await import("./rumor.js")).drawRumor,
  },
};

/** Load some of those marks. A picture that can't be drawn again later needs them in advance. */
export async function loadMarks(names = Object.keys(ON_DEMAND)) {
  for (const name of names) MARKS[name] = await ON_DEMAND[name].load();
}

/**
 * From back to front, by the class of the layer. They're drawn when something has changed. Only messages move in every
 * frame, and draw into their own layers.
 * @type {Record<string, Mark | null>}
 */
const MARKS = {
  datacenters: null,
  idle: drawIdleLinks,
  quorums: drawQuorums,
  cuts: drawPartition,
  trails: drawTrails,
  links: drawLinks,
  rumor: null,
  paths: null,
  gossip: drawGossip,
  "gossip-tags": drawGossipTags,
  nodes: drawNodes,
  clients: drawClients,
  moving: null,
};

export class Stage {
  /**
   * @param {HTMLElement} box
   * @param {Handlers | null} handlers null: there's no input
   * @param {{ isSmall?: boolean, isPicture?: boolean }} [options] isSmall: a thumbnail; isPicture: only its buttons
   *   take input, and screen readers only get its nodes and clients
   */
  constructor(box, handlers, { isSmall = false, isPicture = false } = {}) {
    this.box = box;
    this.handlers = handlers ?? {};
    this.isSmall = isSmall;
    this.isPicture = isSmall || isPicture;
    /** Size in pixels of the page. One unit of the drawing is `times` pixels. */
    this.size = { width: 0, height: 0 };
    this.times = 1;
    /** The latest drawing. @type {Drawing | null} */
    this.drawing = null;
    /** The nodes, clients, and plan that the layout was made for; "": make a new one. */
    this.roster = "";
    /** Whether a line that doesn't move runs above the nodes. */
    this.hasArches = false;
    /** Whether the clients' cards still show the scene before. */
    this.areCardsDue = false;
    this.isLoading = false;
    this.reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
    this.controls = createElement("div", "stage-controls");
    this.svg = mark("svg", isSmall ? { class: "small", "aria-hidden": "true" } : { role: "group" });
    addStripes(this.svg);
    this.layers = new Map(Object.keys(MARKS).map((name) => [name, this.svg.appendChild(mark("g", { class: name }))]));
    const layer = (/** @type {string} */ name) => /** @type {SVGGElement} */ (this.layers.get(name));
    this.messages = new Messages(layer("paths"), layer("moving"));
    for (const [name, element] of this.layers)
      if (isPicture && name !== "nodes" && name !== "clients") element.setAttribute("aria-hidden", "true");
    box.append(this.controls, this.svg);
    if (handlers && !isSmall) startStageKeys(box.closest(".stages") ?? box);
    if (handlers && !this.isPicture) new StageInput(this, handlers);
    new ResizeObserver(([entry]) => {
      const { width, height } = /** @type {ResizeObserverEntry} */ (entry).contentRect;
      if (width === this.size.width && height === this.size.height) return;
      this.size = { width, height };
      this.refresh();
    }).observe(box);
    if (document.fonts?.status === "loading")
      void document.fonts.ready.then(() => {
        forgetWidths();
        this.refresh();
      });
  }

  /** Lay out the same moment again. */
  refresh() {
    this.roster = "";
    if (this.drawing && this.size.width) this.draw(this.drawing);
    this.handlers.onResize?.();
  }

  /** Draw everything that doesn't move. @param {Shown} shown */
  draw(shown) {
    const { handlers } = this;
    const picture = this.pictureToDraw(shown);
    const actions = new Map(picture.clients.map(({ id }) => [id, handlers.actionsOf?.(id) ?? []]));
    const nodeButtons = new Map(picture.clients.map(({ id }) => [id, handlers.nodeButtonsOf?.(id) ?? null]));
    const hasNodeButtons = [...nodeButtons.values()].some(Boolean);
    const layout = this.layOut(picture, { ...planFor(picture, [...actions.values()], shown), hasNodeButtons });
    const lines = linesOf(layout, picture);
    const drawing = {
      ...shown,
      picture,
      layout,
      lines,
      results: resultsOf({ picture, layout, lines, isSmall: this.isSmall }),
      cut: cutLinks(shown.scene),
      actions,
      nodeButtons,
      editedKey: handlers.editedKey?.() ?? "",
      canPromote: (/** @type {string} */ node) => Boolean(handlers.promoterOf?.(node)),
      hasSwitch: (/** @type {string} */ node) => Boolean(handlers.switchOf?.(node) ?? handlers.toolOf?.(node)),
      cutterOf: handlers.cutterOf ?? (() => null),
      canExplain: handlers.onWhy !== undefined,
      inspectsNodes: Boolean(handlers.inspectsNodes?.()),
      isSmall: this.isSmall,
      isPicture: this.isPicture,
    };
    this.drawing = drawing;
    // With hundreds of messages, nodes and cards take turns, so that no frame has to draw both.
    this.areCardsDue = shown.isMoving && this.messages.isCrowded && !this.areCardsDue;
    for (const name of this.layers.keys()) if (name !== "clients") this.drawLayer(name, drawing);
    if (!this.areCardsDue) this.drawCards(drawing);
    const routes = [
      ...[...linksOf(drawing).keys()].map((id) => routeOf(drawing, ...endsOf(id))),
      ...picture.trails.map((trail) => routeOf(drawing, trail.source, trail.target)),
      ...drawing.results.map(({ route }) => route),
    ];
    this.hasArches = routes.some((route) => route?.band === "arches");
    this.messages.draw(drawing);
  }

  /** Return a moment's picture, and load what it needs. @param {Shown} shown */
  pictureToDraw(shown) {
    const picture = shown.mode.describe?.(pictureOf(shown), shown) ?? pictureOf(shown);
    const missing = Object.keys(ON_DEMAND).filter((name) => !MARKS[name] && ON_DEMAND[name].isNeeded(picture));
    if (missing.length && !this.isLoading) void this.load(missing);
    return picture;
  }

  /** @param {string[]} names of marks */
  async load(names) {
    this.isLoading = true;
    await loadMarks(names).finally(() => {
      this.isLoading = false;
    });
    this.refresh();
  }

  /** @param {string} name @param {Drawing} drawing */
  drawLayer(name, drawing) {
    const draw = MARKS[name];
    const layer = this.layers.get(name);
    if (!draw || !layer) return;
    show(draw(drawing), layer);
    if (!this.isSmall) for (const card of layer.children) nameByText(card);
  }

  /** @param {Drawing} drawing */
  drawCards(drawing) {
    this.areCardsDue = false;
    this.drawLayer("clients", drawing);
    if (!this.isSmall) show(drawControls(drawing, this.handlers), this.controls);
  }

  /** Draw everything that moves. @param {Shown} shown @param {number} [fade_us] how long to mark a lost message */
  move(shown, fade_us = 0) {
    if (this.drawing?.scene !== shown.scene || !this.roster) this.draw(shown);
    const { svg, messages } = this;
    const drawing = /** @type {Drawing} */ (this.drawing);
    if (this.areCardsDue && drawing === messages.moved) this.drawCards(drawing);
    svg.setAttribute("data-now-us", String(shown.at_us));
    const isReducedMotion = this.reducedMotion.matches;
    messages.move(drawing, shown.at_us, isReducedMotion);
    messages.markLost(drawing, shown.at_us, fade_us, isReducedMotion);
    // Labels give way to paths.
    svg.classList.toggle("arches-used", messages.bands.has("arches"));
    svg.classList.toggle("arches-drawn", this.hasArches);
    svg.classList.toggle("lane-used", messages.bands.has("lane"));
    svg.classList.toggle("still", drawing.picture.isRushing);
  }

  /**
   * Return the layout. It's the same object until the size, the cards, or the plan change.
   * @param {Picture} picture @param {Plan} plan @returns {Layout}
   */
  layOut(picture, plan) {
    const [nodeIds, clientIds] = [idsOf(picture.nodes), idsOf(picture.clients)];
    const roster = JSON.stringify([nodeIds, clientIds, picture.cluster.datacenters, plan]);
    if (this.drawing && roster === this.roster) return this.drawing.layout;

    // The page often resizes the box together with a change of the buttons, and the observer only tells that later.
    const { clientWidth, clientHeight } = this.box;
    const style = getComputedStyle(this.box);
    if (clientWidth) this.size = { width: clientWidth, height: clientHeight - parseFloat(style.paddingTop) };
    const size = this.size.width && this.size.height ? this.size : HIDDEN;
    this.times = this.isSmall
      ? Math.min(size.width / THUMBNAIL.width, size.height / THUMBNAIL.height)
      : magnificationOf(size, parseFloat(style.fontSize));
    const width = size.width / this.times;
    const height = size.height / this.times;
    // In an upright frame, a step without buttons gives their height to its text (frame.css).
    const growsForButtons = parseFloat(getComputedStyle(this.box).getPropertyValue("--freed")) > 0;
    const isSideBySide = clientWidth < 0.75 * Number(this.box.parentElement?.clientWidth);
    const fullPlan = { ...plan, growsForButtons, neighbor: isSideBySide ? plan.neighbor : undefined };
    const usual = picture.datacenters.length
      ? layOutDatacenters(width, height, picture, fullPlan)
      : layOut(width, height, nodeIds, clientIds, fullPlan);
    const layout = plan.gossip ? layOutGossip(usual, plan.gossip === "circle") : usual;

    this.roster = roster;
    const looks = { "data-density": layout.density, "data-detail": layout.detail };
    set(this.svg, { viewBox: `0 0 ${width} ${height}`, ...this.size, ...looks });
    this.svg.classList.toggle("circle", Boolean(layout.circle));
    set(this.controls, looks);
    this.box.toggleAttribute("data-has-feet", layout.footHeight > 0);
    // If the actions have no room on the cards, the page has to show them.
    this.box.toggleAttribute("data-hides-actions", Boolean(plan.actionCount) && !layout.buttonRows);
    this.controls.style.scale = String(this.times);
    return layout;
  }
}

/** @param {{ id: string }[]} cards */
const idsOf = (cards) => cards.map(({ id }) => id);

/** Return what the feet show, if nodes count replies. @param {Picture} picture */
function footKindOf({ coordinators, hasPaxos }) {
  if (!coordinators) return undefined;
  return hasPaxos ? "paxos" : "plain";
}

/** Return how much the nodes send to each other. @param {Picture} picture @param {Shown} shown @returns {Plan["arches"]} */
function archesOf({ cluster, hasNoArches }, { mode }) {
  const { hasGossip } = mode.story;
  if (hasNoArches) return "never";
  if (cluster.gossip_every_us) return "often";
  if (hasGossip) return "rounds";
  return hasGossip === null || cluster.sloppy ? "rarely" : "never";
}

/** Return how gossip takes the stage, if it does. @param {Picture} picture @returns {Plan["gossip"]} */
function gossipRoomOf({ gossip, datacenters, nodes, sides }) {
  if (!gossip.hasStage) return undefined;
  // Data centers and the line of a cut need the row.
  return nodes.length >= RUMOR_NODES && !sides.length && !datacenters.length ? "circle" : "lane";
}

/**
 * Return what a picture needs room for.
 * @param {Picture} picture @param {Action[][]} actionsByClient @param {Shown} shown @returns {Plan}
 */
function planFor(picture, actionsByClient, shown) {
  const { cluster } = picture;
  const { neighbor } = shown;
  return {
    neighbor: neighbor && planFor(pictureOf(neighbor), [], neighbor),
    actionCount: Math.max(0, ...actionsByClient.map((actions) => actions.length)),
    namesLevels: actionsByClient.flat().some(({ level }) => level),
    hasSkews: picture.clients.some(({ skew_us }) => skew_us),
    foot: footKindOf(picture),
    arches: archesOf(picture, shown),
    gossip: gossipRoomOf(picture),
    hasTallNodes: cluster.datatype === "register" ? hasSiblings(cluster) || cluster.sloppy : cluster.datatype === "set",
  };
}

/**
 * Name a node or client by its visible text, so that voice control finds it, followed by the facts that didn't fit.
 * @param {Element & { facts?: string[] }} card its template sets `facts` whenever it has changed
 */
function nameByText(card) {
  if (!card.facts) return;
  const visible = (card.textContent ?? "").replace(/\s+/g, " ").trim();
  const rest = card.facts.filter((fact) => fact && !` ${visible} `.includes(` ${fact} `));
  card.setAttribute("aria-label", [visible, ...rest].join(" ").trim());
  card.facts = undefined;
}

let patternCount = 0;

/**
 * Add stripes for nodes that are down, so that color isn't the only sign. Each stage needs its own pattern, because
 * that of a hidden stage doesn't work.
 * @param {SVGSVGElement} svg
 */
function addStripes(svg) {
  patternCount += 1;
  const id = `hatch-${patternCount}`;
  const pattern = mark("pattern", {
    id,
    width: 12,
    height: 12,
    patternUnits: "userSpaceOnUse",
    patternTransform: "rotate(45)",
  });
  pattern.append(mark("rect", { class: "hatch", width: 5, height: 12 }));
  svg.appendChild(mark("defs")).append(pattern);
  svg.style.setProperty("--hatch", `url(#${id})`);
}
