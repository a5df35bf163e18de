/**
 * The stage: the cluster as a ring of nodes with its clients, in an SVG that fills its box.
 *
 * To add something to the stage, write a function like `drawRing`, and list it in MARKS. It gets its own layer, and
 * a picture of everything that it may depend on. What to show is up to the scene (model/scene.js).
 *
 * @import { Scene } from "../model/scene.js"
 * @import { Layout, Point } from "./geometry.js"
 * @import { Handlers, Mark, Picture, Place, Places, Shown } from "./stage_types.js"
 */
import { select } from "d3-selection";
import { actorsOf } from "../model/scene.js";
import { drawClients } from "./clients.js";
import { enlarged, layOut } from "./geometry.js";
import { drawLinks } from "./links.js";
import { Messages } from "./messages.js";
import { drawNodes } from "./nodes.js";
import { drawPartition } from "./partitions.js";
import { drawQuorum } from "./quorum.js";
import { StageInput } from "./stage_input.js";
import { drawStaleReads } from "./stale_reads.js";
import { mark, set } from "./svg.js";

/**
 * From back to front, by the class of the layer. They're drawn when something has changed. Only messages move in every
 * frame, and draw into their own layers.
 * @type {Record<string, Mark | null>}
 */
const MARKS = {
  cuts: drawPartition,
  ring: drawRing,
  links: drawLinks,
  paths: null,
  "stale-reads": drawStaleReads,
  quorum: drawQuorum,
  nodes: drawNodes,
  clients: drawClients,
  moving: null,
};

export class Stage {
  /**
   * @param {HTMLElement} box
   * @param {Handlers | null} handlers null: there's no input
   * @param {{ isSmall?: boolean }} [options] isSmall: a thumbnail
   */
  constructor(box, handlers, { isSmall = false } = {}) {
    this.box = box;
    this.isSmall = isSmall;
    this.canExplain = handlers?.onWhy !== undefined;
    /** Size in pixels of the page. One unit of the drawing is `times` pixels. */
    this.size = { width: 0, height: 0 };
    this.times = 1;
    /** @type {Layout | null} */
    this.layout = null;
    /** @type {Places} */
    this.places = new Map();
    /** The nodes and clients that the layout was made for. */
    this.roster = "";
    this.reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
    this.svg = mark("svg", isSmall ? { class: "small", "aria-hidden": "true" } : { role: "group" });
    addPatterns(this.svg);
    this.layers = new Map(
      Object.keys(MARKS).map((name) => [name, select(this.svg.appendChild(mark("g", { class: name })))]),
    );
    const [paths, moving] = ["paths", "moving"].map(
      (name) => /** @type {SVGGElement} */ (this.layers.get(name)?.node()),
    );
    this.messages = new Messages(/** @type {SVGGElement} */ (paths), /** @type {SVGGElement} */ (moving), isSmall);
    box.append(this.svg);
    if (handlers && !isSmall) new StageInput(this, handlers);
    new ResizeObserver(([entry]) => {
      const { width, height } = /** @type {ResizeObserverEntry} */ (entry).contentRect;
      if (width === this.size.width && height === this.size.height) return;
      this.size = { width, height };
      this.roster = "";
      handlers?.onResize?.();
    }).observe(box);
  }

  /** Draw everything that doesn't move. @param {Shown} shown */
  draw(shown) {
    const picture = this.picture(shown);
    this.svg.classList.toggle("paused", !shown.isMoving);
    for (const [name, layer] of this.layers) MARKS[name]?.(layer, picture);
    this.messages.draw(picture);
  }

  /** Draw everything that moves. @param {Shown} shown @param {number} [fade_us] how long to mark a lost message */
  move(shown, fade_us = 0) {
    const picture = this.picture(shown);
    this.svg.setAttribute("data-now-us", String(shown.at_us));
    this.messages.move(picture);
    this.messages.markLost(picture, fade_us, this.reducedMotion.matches);
    if (this.messages.isCrowded !== this.svg.classList.contains("busy")) this.svg.classList.toggle("busy");
  }

  /** @param {Shown} shown @returns {Picture} */
  picture({ scene, timeline, at_us, isMoving, selection }) {
    const layout = this.layOut(scene);
    return {
      scene,
      timeline,
      at_us,
      isMoving,
      selection,
      layout,
      places: this.places,
      isSmall: this.isSmall,
      canExplain: this.canExplain,
    };
  }

  /** Return the layout. Compute it again if the size, the nodes, or the clients have changed. @param {Scene} scene */
  layOut(scene) {
    const roster = rosterOf(scene);
    if (this.layout && roster === this.roster) return this.layout;
    if (!this.size.width) {
      const { width, height } = this.box.getBoundingClientRect();
      this.size = { width, height };
    }
    this.times = this.isSmall ? 1 : enlarged(this.size, parseFloat(getComputedStyle(this.box).fontSize));
    const [width, height] = [this.size.width / this.times, this.size.height / this.times];
    const layout = layOut(width, height, scene.nodes.length, scene.clients.length, this.isSmall);
    this.layout = layout;
    this.places = placesIn(layout, scene);
    this.roster = roster;
    set(this.svg, { viewBox: `0 0 ${width} ${height}`, ...this.size, "data-detail": layout.detail });
    return layout;
  }
}

/** @type {Mark} */
function drawRing(layer, { layout }) {
  if (layer.datum() === layout) return;
  const { center, ring } = layout;
  layer
    .datum(layout)
    .selectAll("circle")
    .data([ring])
    .join("circle")
    .attr("cx", center.x)
    .attr("cy", center.y)
    .attr("r", ring);
}

/** @type {WeakMap<Scene, string>} */
const rosters = new WeakMap();

/** Return the names of all nodes and clients. It's called in every frame. @param {Scene} scene */
function rosterOf(scene) {
  let roster = rosters.get(scene);
  if (roster === undefined) {
    roster = actorsOf(scene).join(" ");
    rosters.set(scene, roster);
  }
  return roster;
}

/** @param {Layout} layout @param {Scene} scene @returns {Places} */
function placesIn(layout, { nodes, clients }) {
  /**
   * @param {string} id
   * @param {Point | undefined} point
   * @param {number} radius
   * @param {number | null} colorIndex
   * @returns {[string, Place]}
   */
  const place = (id, point = layout.center, radius, colorIndex) => [
    id,
    { point, radius, colorIndex, inward: point.x < layout.center.x + 1 ? 1 : -1 },
  ];
  return new Map([
    ...nodes.map(({ id, position }) => place(id, layout.nodes[position], layout.node, null)),
    ...clients.map(({ id, state }, i) => place(id, layout.clients[i], layout.client, state.place % 2)),
  ]);
}

let count = 0;

/**
 * Add stripes for nodes that are down, so that color isn't the only sign, and the arrowhead that's visible while time
 * is paused. Each stage needs its own patterns, because those of a hidden stage don't work.
 * @param {SVGSVGElement} svg
 */
function addPatterns(svg) {
  count += 1;
  const [hatch, arrow] = [`hatch-${count}`, `arrow-${count}`];
  const pattern = mark("pattern", {
    id: hatch,
    width: 8,
    height: 8,
    patternUnits: "userSpaceOnUse",
    patternTransform: "rotate(45)",
  });
  pattern.append(mark("rect", { class: "hatch", width: 2, height: 8 }));
  const marker = mark("marker", {
    id: arrow,
    viewBox: "0 0 10 10",
    refX: 9,
    refY: 5,
    markerWidth: 7,
    markerHeight: 7,
    orient: "auto",
  });
  marker.append(mark("path", { d: "M1 1 9 5 1 9z", class: "arrowhead" }));
  svg.appendChild(mark("defs")).append(pattern, marker);
  svg.style.setProperty("--hatch", `url(#${hatch})`);
  svg.style.setProperty("--arrow", `url(#${arrow})`);
}
