/**
 * Many moving messages, too many for one element each. All messages of a kind share one path.
 *
 * A dot is a line of zero length with round caps, as wide as the dot. That's the shortest path text for it. A hollow
 * dot needs two: a wide one in its color, and a narrower one in the background's.
 *
 * @import { MessageState } from "../protocol.js"
 *
 * @typedef {{ elements: SVGPathElement[], text: string, isDrawn: boolean }} Batch
 */
import { mark } from "./svg.js";

/** Outline width. */
const LINE = 2;

export class Batches {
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
