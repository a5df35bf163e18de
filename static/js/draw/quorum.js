/**
 * The quorum of the selected operation: the nodes it asked, those that answered, and where a read met the write that it
 * returned.
 *
 * @import { Part } from "../model/quorums.js"
 * @import { Mark, Picture, Place } from "./stage_types.js"
 */
import { t } from "../lib/words.js";
import { partsIn } from "../model/quorums.js";
import { onRing } from "./geometry.js";
import { changed } from "./svg.js";

/** Labels next to the ring, so that color isn't the only sign. @type {Record<Part, string>} */
const TAGS = { asked: "…", yes: "✓", late: "", no: "×", wrote: "W", read: "R", both: "W + R" };
/**
 * The places for a tag, best first: the outer side of a node, or the inner one if the stage ends there.
 * Hints have their badge at the first one.
 */
const TURNS = [0.13, 0.25, 0.33, -0.2];
/** On a narrower stage, such as half of a phone, tags would cover each other. */
const WIDTH_MIN = 280;

/** @type {Mark} */
export function drawQuorum(layer, picture) {
  const {
    scene,
    timeline,
    at_us,
    selection: { thing },
    places,
    layout,
  } = picture;
  const withTag = layout.detail === "full" && layout.width >= WIDTH_MIN;
  const parts = thing?.kind === "operation" ? partsIn(timeline, thing.id, at_us) : new Map();
  const marks = [...parts].flatMap(([node, { part, wins }]) => {
    const place = places.get(node);
    return place ? [{ node, part, wins, place, hasHints: scene.hints.some(({ holder }) => holder === node) }] : [];
  });
  const groups = layer
    .selectAll("g.quorum-mark")
    .data(marks, (mark) => /** @type {any} */ (mark).node)
    .join((enter) => {
      const group = enter.append("g").attr("data-quorum", ({ node }) => node);
      for (const name of ["round", "round second"]) group.append("circle").attr("class", name);
      const tag = group.append("g").attr("class", "tag");
      tag.append("rect").attr("y", -9).attr("height", 18).attr("rx", 9);
      tag.append("text").attr("dy", "0.36em");
      return group;
    });
  const others = changed(groups, (mark) => [mark, withTag, places.size]);
  if (others.empty()) return;
  const text = (/** @type {{ part: Part, wins: boolean }} */ { part, wins }) =>
    (TAGS[part] || t("stage.quorum.late")) + (wins ? " ★" : "");
  const wide = (/** @type {{ part: Part, wins: boolean }} */ mark) => text(mark).length * 7 + 12;
  others
    .attr("class", ({ part }) => `quorum-mark ${part}`)
    .attr("data-part", ({ part }) => part)
    .attr("transform", ({ place: { point } }) => `translate(${point.x} ${point.y})`);
  others.select("circle.round").attr("r", ({ place }) => place.radius + 6);
  others.select("circle.second").attr("r", ({ part, place }) => (part === "both" ? place.radius + 10 : 0));
  others
    .select("g.tag")
    .attr("transform", (mark) => {
      const { x, y } = tagSpot(picture, mark, wide(mark) / 2);
      return `translate(${x.toFixed(1)} ${y.toFixed(1)})`;
    })
    .attr("display", withTag ? null : "none");
  others
    .select("g.tag rect")
    .attr("x", (mark) => -wide(mark) / 2)
    .attr("width", wide);
  others.select("g.tag text").text(text);
}

/**
 * Return where a node's tag fits: outside the ring, and clear of other things and the text below them.
 * @param {Picture} picture
 * @param {{ place: Place, hasHints: boolean }} mark
 * @param {number} half half of the tag's width
 */
function tagSpot({ layout, places }, { place: { point, radius, inward }, hasHints }, half) {
  const spots = TURNS.slice(hasHints && inward < 0 ? 1 : 0).map((turn) => {
    const edge = onRing(point, radius + 11, -inward * turn);
    const preferredX = edge.x - inward * Math.sign(turn) * (half - 3);
    const x = Math.max(half + 2, Math.min(layout.width - half - 2, preferredX));
    const gaps = [...places.values()].map((one) =>
      one.point === point
        ? -Math.abs(x - preferredX)
        : Math.max(Math.abs(one.point.x - x) - half, Math.abs(one.point.y + 9 - edge.y) - 18) - one.radius,
    );
    return { x: x - point.x, y: edge.y - point.y, room: Math.min(...gaps) };
  });
  return spots.reduce((best, spot) => (spot.room > best.room ? spot : best));
}
