/**
 * Keep a thing's card next to it, in whichever view is on screen.
 *
 * The card stays where it has opened, even if its message flies on. It only moves if the window changes or scrolls.
 *
 * @import { View } from "../../app.js"
 * @import { Box, Point } from "../../draw/geometry.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { Placement } from "./placement.js"
 */
import { around } from "../../draw/labels.js";
import { boxOf, placeCard } from "./placement.js";

const POINTER_SIZE = 40;
/** What a card shouldn't hide, and how much that matters. */
const KEPT_IN_SIGHT = {
  ".stages .node, .ring .stop, .st-label, .frame-text, .frame-actions": 6,
  ".caption > *, .strip": 3,
  ".stages .client, .st-message.selected": 1.5,
  ".world > .controls": 1,
  ".stages": 0.3,
};

export class Anchor {
  /** @param {HTMLElement} card */
  constructor(card) {
    this.card = card;
    /** null: it has to be chosen. @type {Placement | null} */
    this.placement = null;
    /** Finds the thing on screen. @type {() => Box} */
    this.findThing = () => new DOMRect();
    const observer = new ResizeObserver(() => this.place());
    observer.observe(card);
    // On a resize, the stage moves its nodes after this event. Observing the card again places it after that.
    const placeAgain = () => {
      this.placement = null;
      observer.disconnect();
      observer.observe(card);
    };
    addEventListener("resize", placeAgain);
    addEventListener("scroll", placeAgain, { passive: true });
  }

  /**
   * Move the card to another thing. It must already have its content.
   * @param {Thing} thing @param {View} view @param {Point | null} pressed where the pointer has selected it, on the page
   */
  follow(thing, view, pressed) {
    // The box of a line can span the whole picture.
    const isLine = thing.kind === "link" || (thing.kind === "message" && !boxesOf(".stages").length);
    this.findThing = isLine && pressed ? () => aroundPointer(pressed) : finder(thing, view);
    // On a phone, a list or a strip below may have selected it. An explanation also needs the nodes.
    const world = document.querySelector("#main > .world");
    const top = thing.kind === "operation" ? world?.getBoundingClientRect().top : this.findThing().y;
    if (Number(top) < 0) world?.scrollIntoView();
    this.placement = null;
    this.place();
  }

  place() {
    const { card } = this;
    if (card.hidden) return;
    const size = { width: card.offsetWidth, height: card.scrollHeight + card.offsetHeight - card.clientHeight };
    // A teacher's buttons are at the window's bottom, and must stay within reach.
    const height = document.querySelector(".remote")?.getBoundingClientRect().top ?? innerHeight;
    const window = { width: document.documentElement.clientWidth, height };
    this.placement ??= placeCard(size, this.findThing(), obstacles(), window);
    const { x, y } = boxOf(this.placement, size, height);
    Object.assign(card.style, { left: `${x}px`, top: `${y}px`, maxHeight: `${this.placement.maxHeight}px` });
  }
}

/** Return the boxes of the visible elements of the page's own cluster. @param {string} selector */
function boxesOf(selector) {
  const elements = [...document.querySelectorAll(`#main :is(${selector})`)];
  return elements.map((element) => element.getBoundingClientRect()).filter(({ width, height }) => width + height > 0);
}

/** @param {Point} point on the page */
function aroundPointer({ x, y }) {
  return around({ x: x - scrollX, y: y - scrollY }, POINTER_SIZE, POINTER_SIZE);
}

function obstacles() {
  return Object.entries(KEPT_IN_SIGHT).flatMap(([selector, weight]) =>
    boxesOf(selector).map((box) => ({ box, weight })),
  );
}

/** Return a function that finds a thing. On the stage, an operation is on its client's card. @param {Thing} thing @param {View} view */
function finder({ kind, id, isOther }, { timeline, other, side }) {
  const name = `"${CSS.escape(id)}"`;
  // A lesson may show only the second cluster, on the first stage.
  const stage = isOther && side === null ? "#stage-other" : "#stage";
  const client = ((isOther && other?.timeline) || timeline).at("operation", id, Infinity)?.client;
  const selectors = [
    kind === "operation" ? `${stage} .client[data-client="${client}"]` : `${stage} svg [data-${kind}=${name}]`,
    `.spacetime :is([data-op=${name}], [data-flight=${name}], .st-label[data-id=${name}])`,
    ".caption",
  ];
  /** @type {Box} */
  let box = new DOMRect();
  return () => {
    box = selectors.flatMap(boxesOf)[0] ?? box;
    return box;
  };
}
