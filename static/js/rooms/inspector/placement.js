/**
 * Place a card next to its thing, on the side where it hides the least. Pure.
 *
 * @import { Box } from "../../draw/geometry.js"
 *
 * @typedef {{ box: Box, weight: number }} Obstacle something to keep in sight. weight: what hiding a pixel of it costs
 * @typedef {{ left: number, top: number, maxHeight: number, growsUp: boolean }} Placement in the window. If the card
 *   `growsUp`, `top` is where its lower edge stays
 */
import { clamp, sum } from "../../draw/geometry.js";

/** The space around a card. */
export const MARGIN = 8;
/** What it costs to have to scroll for a pixel of the card. */
const SCROLLED_WEIGHT = 2;
/** A lower card couldn't show its title and a row of buttons. */
const HEIGHT_MIN = 110;

/**
 * Return the best place for a card. It never covers its thing, unless the window has no other room.
 * @param {{ width: number, height: number }} card its size without scrolling
 * @param {Box} thing @param {Obstacle[]} obstacles @param {{ width: number, height: number }} window
 * @returns {Placement}
 */
export function placeCard(card, thing, obstacles, window) {
  const rightmost = Math.max(MARGIN, window.width - MARGIN - card.width);
  const fullHeight = window.height - 2 * MARGIN;
  const lefts = [thing.x + (thing.width - card.width) / 2, thing.x, thing.x + thing.width - card.width].map((left) =>
    clamp(left, MARGIN, rightmost),
  );

  const bottom = thing.y + thing.height + MARGIN;
  const below = lefts.map((left) => ({
    left,
    top: bottom,
    maxHeight: window.height - MARGIN - bottom,
    growsUp: false,
  }));
  const above = lefts.map((left) => ({ left, top: thing.y - MARGIN, maxHeight: thing.y - 2 * MARGIN, growsUp: true }));
  const lowest = window.height - MARGIN - Math.min(card.height, fullHeight);
  const sideTops = [thing.y, thing.y + thing.height - card.height].map((top) => clamp(top, MARGIN, lowest));
  const aside = [thing.x + thing.width + MARGIN, thing.x - MARGIN - card.width]
    .filter((left) => left >= MARGIN && left <= rightmost)
    .flatMap((left) => sideTops.map((top) => ({ left, top, maxHeight: fullHeight, growsUp: false })));

  const costOf = (/** @type {Placement} */ placement) => {
    const box = boxOf(placement, card);
    const hidden = sum(obstacles.map((obstacle) => obstacle.weight * overlap(box, obstacle.box)));
    const scrolled = (card.height - box.height) * card.width;
    return hidden + SCROLLED_WEIGHT * scrolled;
  };
  const isInWindow = (/** @type {Placement} */ { top, maxHeight }) =>
    top >= MARGIN && top <= window.height && maxHeight >= Math.min(card.height, HEIGHT_MIN);
  const [best] = [...below, ...above, ...aside].filter(isInWindow).sort((a, b) => costOf(a) - costOf(b));
  return best ?? { left: lefts[0], top: lowest, maxHeight: fullHeight, growsUp: false };
}

/**
 * Return the box of a card of this size. If it has grown, it moves up only as far as the window requires.
 * @param {Placement} placement @param {{ width: number, height: number }} card @param {number} [windowHeight]
 * @returns {Box}
 */
export function boxOf({ left, top, maxHeight, growsUp }, card, windowHeight = Infinity) {
  const height = Math.min(card.height, maxHeight);
  const y = growsUp ? top - height : Math.min(top, windowHeight - MARGIN - height);
  return { x: left, y, width: card.width, height };
}

/** Return the area that two boxes share. @param {Box} a @param {Box} b */
function overlap(a, b) {
  const width = Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x);
  const height = Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y);
  return Math.max(0, width) * Math.max(0, height);
}
