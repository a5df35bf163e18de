/**
 * The layout while gossip has the stage. The cards fold down to their buttons, which stay in place. So do the nodes,
 * unless they're enough for a rumor. Then their row bends into a circle. Pure.
 *
 * @import { Box } from "./geometry.js"
 * @import { Layout } from "./layout.js"
 */
import { center, distance, onEllipse } from "./geometry.js";
import { around } from "./labels.js";
import { bandOf, TARGET_MIN } from "./layout.js";

/** What's left of a card's head above its buttons, and the height of the tab with its name. */
const FOLDED = { roomy: 15, tight: 9, least: 9, tab: 16 };
/** The diameter of a node in a circle: the least, that with its name and a switch, and the most. */
const DISC = { min: 15, slim: 30, roomy: 48, tight: 36, least: 30 };
/** The least room for a circle with a tree next to it, and the circle's share of the width. */
const WITH_TREE = { width: 600, height: 230, share: 0.56 };
/** In a flatter ellipse, a line between two nodes would run through a third one. */
const FLATNESS_MAX = 2.4;
/** The height of the curve if it's above the circle, and the space around both. */
const CURVE_HEIGHT = 32;
const MARGIN = 6;

/** @param {Layout} layout @param {boolean} isRumor @returns {Layout} */
export function layOutGossip(layout, isRumor) {
  const cards = layout.cards.map((card) => {
    const height = Math.max(TARGET_MIN, card.height - layout.headHeight + FOLDED[layout.density]);
    return { ...card, y: card.y + card.height - height, height };
  });
  const folded = {
    ...layout,
    cards,
    isFolded: true,
    footHeight: 0,
    hasOneSocket: false,
    bottom: layout.top + layout.nodes[0].height,
    socketHeight: layout.buttonRows ? FOLDED.tab : 0,
  };
  const changed = isRumor ? inCircle(folded) : folded;
  return { ...changed, places: new Map([...changed.nodes, ...cards].map((place) => [place.id, place])) };
}

/** Put the nodes on an ellipse, clockwise from the bottom, unless they don't fit. @param {Layout} layout @returns {Layout} */
function inCircle(layout) {
  const { nodes: row, density } = layout;
  const width = layout.width - 2 * MARGIN;
  const height = bandOf("lane", layout).bottom - 2 * MARGIN;
  const hasTree = width >= WITH_TREE.width && height >= WITH_TREE.height;
  const split = width * WITH_TREE.share;
  const room = hasTree
    ? { x: 3 * MARGIN, y: MARGIN, width: split - 4 * MARGIN, height }
    : { x: MARGIN, y: MARGIN + CURVE_HEIGHT, width, height: height - CURVE_HEIGHT };
  const area = around(center(room), Math.min(room.width, FLATNESS_MAX * room.height), room.height);
  const aside = hasTree
    ? { x: split + 3 * MARGIN, y: 0, width: width - split - 4 * MARGIN, height: height + MARGIN }
    : { x: MARGIN, y: 1, width, height: CURVE_HEIGHT };

  for (let diameter = Math.min(DISC[density], area.height / 4); diameter >= DISC.min; diameter -= 1) {
    const discs = discsAround(area, diameter, row.length);
    // A slim node's switch reaches beyond its disc.
    const pitchMin = diameter >= DISC.slim ? diameter + 8 : diameter + 2;
    if (discs.some((disc, i) => distance(disc, discs[(i + 1) % discs.length]) < pitchMin)) continue;
    return {
      ...layout,
      nodes: row.map((node, i) => ({ ...node, ...discs[i] })),
      detail: diameter >= DISC.slim ? "slim" : "bar",
      statusHeight: 0,
      // All of the circle is the lane.
      top: area.y,
      bottom: area.y,
      circle: { middle: center(area), row, aside, hasTree },
    };
  }
  return layout;
}

/** Return discs at equal distances along the ellipse that fills a box. @param {Box} area @param {number} diameter @param {number} count */
function discsAround(area, diameter, count) {
  const middle = center(area);
  const rim = Array.from({ length: 721 }, (_, i) =>
    onEllipse(180 + i / 2, (area.width - diameter) / 2, (area.height - diameter) / 2),
  );
  const lengths = [0];
  for (let i = 1; i < rim.length; i++) lengths.push(lengths[i - 1] + distance(rim[i - 1], rim[i]));
  const pitch = lengths[lengths.length - 1] / count;
  return Array.from({ length: count }, (_, i) => {
    const { x, y } = rim[lengths.findIndex((length) => length >= (i + 0.5) * pitch)];
    return around({ x: middle.x + x, y: middle.y + y }, diameter, diameter);
  });
}
