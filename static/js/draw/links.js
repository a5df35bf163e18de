/**
 * Links with faults, and the links of the selected node or client. Other links aren't drawn.
 *
 * @import { LinkState } from "../protocol.js"
 * @import { Point } from "./geometry.js"
 * @import { Mark, Picture } from "./stage_types.js"
 *
 * @typedef {object} Line
 * @property {string} id
 * @property {LinkState | null} state null: no faults
 * @property {Point} from
 * @property {Point} to
 * @property {boolean} selected
 * @property {boolean} isPartitioned whether it crosses a partition that's drawn as one line
 */
import { t } from "../lib/words.js";
import { isPartitioned } from "../model/scene.js";
import { between, distance, edgeToEdge } from "./geometry.js";
import { changed } from "./svg.js";

/** Distance between the two directions of a link. */
const APART = 10;
/** With more lines than this, draw them without labels. */
const LABELS = 16;

/** @type {Mark} */
export function drawLinks(layer, picture) {
  const { isSmall } = picture;
  const lines = linesOf(picture);
  const groups = layer
    .selectAll("g.link-mark")
    .data(lines, (line) => /** @type {Line} */ (line).id)
    .join((enter) => {
      const group = enter.append("g").attr("data-link", ({ id }) => id);
      if (!isSmall) group.attr("role", "button");
      for (const name of ["hit", "wire"]) group.append("path").attr("class", name);
      group.append("path").attr("class", "break");
      group.append("text");
      return group;
    });
  const withLabel = !isSmall && lines.filter(({ state }) => state).length <= LABELS;
  const others = changed(groups, (line) => [line, withLabel]);
  if (others.empty()) return;
  others
    .attr(
      "class",
      ({ state, selected }) =>
        `link-mark ${state ? (state.cut ? "cut" : "lossy") : "whole"}${selected ? " selected" : ""}`,
    )
    .attr("tabindex", ({ state }) => (isSmall ? null : state ? 0 : -1))
    .attr("aria-label", (line) => (isSmall ? null : name(line)))
    .attr("aria-pressed", ({ selected }) => (isSmall ? null : String(selected)));
  others.select("path.hit").attr("d", ({ from, to }) => `M${at(from)}L${at(to)}`);
  others.select("path.wire").attr("d", wire);
  others.select("path.break").attr("d", ({ state, from, to }) => (state?.cut ? barrier(from, to) : ""));
  others
    .select("text")
    .attr("transform", ({ state, from, to }) => {
      const { x, y } = between(from, to, state?.cut ? 0.5 : 0.36);
      return `translate(${x.toFixed(1)} ${(y - 8).toFixed(1)})`;
    })
    .text(({ state, isPartitioned }) => (withLabel && state && !isPartitioned ? faults(state) : ""));
}

/** @param {Picture} picture @returns {Line[]} */
function linesOf({ scene, places, selection }) {
  /** @type {Map<string, Line>} */
  const lines = new Map();
  const faulty = new Map(scene.links.map((state) => [`${state.source}>${state.target}`, state]));
  const add = (/** @type {string} */ source, /** @type {string} */ target) => {
    const [a, b] = [places.get(source), places.get(target)];
    const id = `${source}>${target}`;
    if (!a || !b || source === target || lines.has(id)) return;
    const state = faulty.get(id) ?? null;
    const back = faulty.has(`${target}>${source}`) || selection.is("link", `${target}>${source}`);
    const { from, to } = edgeToEdge(a.point, a.radius + 3, b.point, b.radius + 3);
    const ends = state || back ? aside(from, to, back ? APART / 2 : 0) : { from, to };
    lines.set(id, {
      id,
      state,
      ...ends,
      selected: selection.is("link", id),
      isPartitioned: isPartitioned(scene.groups, source, target),
    });
  };
  for (const { source, target, cut, loss, duplicate, reorder } of scene.links) {
    if (!cut || loss || duplicate || reorder || !isPartitioned(scene.groups, source, target)) add(source, target);
  }
  const { thing } = selection;
  if (thing?.kind === "link") add(.../** @type {[string, string]} */ (thing.id.split(">")));
  if (thing?.kind === "node" || thing?.kind === "client") {
    for (const other of places.keys()) if (!lines.has(`${other}>${thing.id}`)) add(thing.id, other);
  }
  return [...lines.values()];
}

/** Move a line to its own left. @param {Point} from @param {Point} to @param {number} by */
function aside(from, to, by) {
  const length = distance(from, to) || 1;
  const [dx, dy] = [((to.y - from.y) / length) * by, ((from.x - to.x) / length) * by];
  return { from: { x: from.x + dx, y: from.y + dy }, to: { x: to.x + dx, y: to.y + dy } };
}

/** Return a line's path, with a gap and an arrow if the link is cut. @param {Line} line */
function wire({ state, from, to }) {
  if (!state) return `M${at(from)}L${at(to)}`;
  const arrow = `M${at(head(from, to, 7, 4))}L${at(to)}L${at(head(from, to, 7, -4))}`;
  if (!state.cut) return `M${at(from)}L${at(to)}${arrow}`;
  return `M${at(from)}L${at(between(from, to, 0.46))}M${at(between(from, to, 0.54))}L${at(to)}${arrow}`;
}

/** Return the path of two bars across a gap. @param {Point} from @param {Point} to */
function barrier(from, to) {
  return [0.46, 0.54]
    .map((part) => {
      const middle = between(from, to, part);
      const { from: a } = aside(middle, to, 7);
      const { from: b } = aside(middle, to, -7);
      return `M${at(a)}L${at(b)}`;
    })
    .join("");
}

/**
 * Return a point next to the end of a line.
 * @param {Point} from @param {Point} to @param {number} back @param {number} beside
 */
function head(from, to, back, beside) {
  const length = distance(from, to) || 1;
  return aside(between(from, to, 1 - back / length), to, beside).from;
}

/** @param {Point} point */
function at({ x, y }) {
  return `${x.toFixed(1)} ${y.toFixed(1)}`;
}

/** @param {Line} line */
function name({ id, state }) {
  const [source = "", target = ""] = id.split(">");
  return t("stage.link", { source, target, what: state ? faults(state) : t("stage.link.whole") });
}

/** @param {LinkState} state */
function faults({ cut, loss, duplicate, reorder }) {
  if (cut) return t("stage.link.cut");
  const percent = (/** @type {number} */ part) => Number((part * 100).toPrecision(2));
  const labels = [];
  if (loss) labels.push(t("stage.link.loss", { percent: percent(loss) }));
  if (duplicate) labels.push(t("stage.link.duplicate", { percent: percent(duplicate) }));
  if (reorder) labels.push(t(reorder === 1 ? "stage.link.slow" : "stage.link.reorder", { percent: percent(reorder) }));
  return labels.join(", ");
}
