/**
 * Stale reads: a dashed frame around the client, a line from the node that gave it the old value, and a tag that leads
 * to the explanation. During a workload, these would flash, so there's only a tag that stays.
 *
 * @import { Entry } from "../model/quorums.js"
 * @import { Point } from "./geometry.js"
 * @import { Mark, Picture, Place } from "./stage_types.js"
 */
import { t } from "../lib/words.js";
import { outcomeOf, staleText } from "../model/descriptions.js";
import { requestOf, stillHas, winnerOf } from "../model/quorums.js";
import { isRushing } from "../model/scene.js";
import { edgeToEdge } from "./geometry.js";
import { changed, mark, set } from "./svg.js";

/** The distance between a client and its frame. */
const FRAME = 7;

/** @type {Mark} */
export function drawStaleReads(layer, picture) {
  const { scene, timeline, at_us, places } = picture;
  const reads = scene.clients.flatMap(({ id, latest, staleRead }) => {
    const place = places.get(id);
    const isNow = latest !== null && !isRushing(picture) && Boolean(timeline.at("stale_read", latest[0], at_us));
    const read = isNow ? latest[0] : staleRead;
    if (!read || !place) return [];
    const label = isNow ? t(`operation.${outcomeOf(timeline, ...latest)}`) : t("stale.earlier");
    return [{ id, place, read, label, isNow, source: isNow ? sourceOf(picture, latest) : undefined }];
  });
  const groups = layer
    .selectAll("g.stale-read")
    .data(reads, (one) => /** @type {{ id: string }} */ (one).id)
    .join("g")
    .attr("class", "stale-read");
  // A tag that stays is the same element for each new read, so it keeps the focus and doesn't lose a click.
  changed(groups, ({ place, label, source }) => [place, label, source]).each(function ({
    place,
    label,
    source,
    isNow,
  }) {
    /** @type {Element} */ (this).replaceChildren(
      ...(isNow ? frame(picture, place, source) : []),
      ...(picture.isSmall ? [] : [tag(picture, place, label, isNow)]),
    );
  });
  groups
    .select(".stale-tag")
    .attr("data-why", ({ read }) => read)
    .attr("aria-description", ({ read, isNow }) => (isNow ? staleText(timeline, read, at_us) : null));
}

/**
 * Return the node that gave a read its value, until that node has another one.
 * @param {Picture} picture
 * @param {Entry} read
 */
function sourceOf({ timeline, at_us, places }, [id, read]) {
  const node = winnerOf(read, requestOf(timeline, id, read, at_us));
  return node && stillHas(timeline, node, read, at_us) ? places.get(node) : undefined;
}

/** @param {Picture} picture @param {Place} client @param {Place | undefined} node */
function frame({ isSmall }, { point, radius }, node) {
  const half = radius + (isSmall ? 2 : FRAME);
  const box = mark("rect", {
    class: "stale-frame",
    x: point.x - half,
    y: point.y - half,
    width: 2 * half,
    height: 2 * half,
    rx: half * 0.35,
  });
  if (!node || isSmall) return [box];
  const { from, to } = edgeToEdge(node.point, node.radius + 3, point, half * 1.25);
  const turn = (Math.atan2(point.y - node.point.y, point.x - node.point.x) * 180) / Math.PI;
  return [
    box,
    mark("path", { class: "stale-from", d: `M${from.x} ${from.y}L${to.x} ${to.y}` }),
    mark("path", {
      class: "stale-tip",
      d: "M-9 -6 1 0 -9 6z",
      transform: `translate(${to.x} ${to.y}) rotate(${turn})`,
    }),
  ];
}

/** @param {Picture} picture @param {Place} client @param {string} label @param {boolean} isNow */
function tag(picture, client, label, isNow) {
  const { canExplain, layout } = picture;
  const lines = [label, ...(canExplain ? [t("why.title")] : [])];
  const size = layout.narrow || !isNow ? 12 : 16;
  const half = {
    x: Math.max(...lines.map(({ length }) => length)) * size * 0.33 + 6,
    y: lines.length * size * 0.6 + 5,
  };
  const { x, y } = freeSpot(picture, client, half);
  const group = mark("g", {
    class: `stale-tag${isNow ? "" : " earlier"}`,
    transform: `translate(${x} ${y})`,
    "font-size": size,
  });
  if (canExplain) set(group, { role: "button", tabindex: 0 });
  group.append(mark("rect", { x: -half.x, y: -half.y, width: 2 * half.x, height: 2 * half.y, rx: 7 }));
  for (const [i, line] of lines.entries())
    group.append(mark("text", { y: (i - (lines.length - 1) / 2) * size * 1.2, dy: "0.33em" }, line), " ");
  return group;
}

/**
 * Return where a tag fits next to a client: away from the ring if possible, otherwise where it has the most room.
 * @param {Picture} picture @param {Place} client @param {Point} half half of the tag's size
 */
function freeSpot({ layout, places }, { point, radius }, half) {
  const across = (radius + FRAME + half.x + 3) * (point.x < layout.center.x ? -1 : 1);
  const down = radius + FRAME + half.y + 3;
  // Stay out of the way of the replies.
  const isBelowRing = point.y > layout.center.y + layout.ring;
  const spots = [[across, 0], ...(isBelowRing ? [[-across, 0]] : []), [0, -down], [0, down]].map(([dx = 0, dy = 0]) => {
    const x = Math.max(half.x + 1, Math.min(layout.width - half.x - 1, point.x + dx));
    const y = Math.max(half.y + 1, Math.min(layout.height - half.y - 1, point.y + dy));
    const gaps = [...places.values()].map(
      (one) => Math.max(Math.abs(one.point.x - x) - half.x, Math.abs(one.point.y - y) - half.y) - one.radius,
    );
    return { x, y, room: Math.min(FRAME + 2, ...gaps) };
  });
  return spots.reduce((best, spot) => (spot.room > best.room ? spot : best));
}
