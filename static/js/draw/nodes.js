/**
 * Nodes on the ring: a circle with the stored value and version, how fresh they are, and the node's status as small
 * badges on its edge. Clients have badges, too. For screen readers, the page says the same in words.
 *
 * @import { SceneNode } from "../model/scene.js"
 * @import { Selection } from "../model/selection.js"
 * @import { Layout, Point } from "./geometry.js"
 * @import { Mark } from "./stage_types.js"
 * @import { Selection as Drawn } from "d3-selection"
 *
 * @typedef {object} Badge
 * @property {string} name its CSS class
 * @property {number} turn position on the edge: 0 at the top, clockwise
 * @property {string | null} mark an SVG path of 12 by 12
 * @property {string} text
 */
import { leads } from "../lib/protocols.js";
import { milliseconds, t } from "../lib/words.js";
import { roleName, valuesOf } from "../model/descriptions.js";
import { onRing } from "./geometry.js";
import { appendTexts, callByTexts, changed, fit } from "./svg.js";

const STATUS = { down: "node.down", frozen: "node.frozen", joining: "node.joining", leaving: "node.leaving", up: "" };
/** Nodes smaller than this have smaller text. */
const COMPACT = 36;
/** Nodes smaller than this show a version instead of a value. */
const TINY = 16;
/** With this much room next to the ring, badges are outside their nodes. */
const BADGE_ROOM = 44;

/** @type {Mark} */
export function drawNodes(layer, { scene, layout, selection }) {
  const isFirst = layer.select("g").empty();
  const groups = layer
    .selectAll("g.node")
    .data(scene.nodes, (node) => /** @type {SceneNode} */ (node).id)
    .join((enter) => {
      const group = enter.append("g").attr("data-node", ({ id }) => id);
      if (!isFirst) group.attr("data-joins", "");
      if (layout.detail !== "small") group.attr("tabindex", 0).attr("role", "button");
      for (const name of ["halo", "stack", "body", "stripes"]) group.append("circle").attr("class", name);
      group.append("path").attr("class", "sign");
      appendTexts(group, ["name", "value", "version", "label"]);
      group.append("g").attr("class", "badges").attr("aria-hidden", "true");
      return group;
    });
  const geometry = [scene.nodes.length, layout.node, layout.ring, layout.center];
  const others = changed(groups, ({ id, ...node }) => [node, selection.is("node", id), geometry]);
  if (!others.empty()) update(others, layout, selection);
}

/** @param {Drawn<any, SceneNode, SVGGElement, unknown>} groups @param {Layout} layout @param {Selection} selection */
function update(groups, layout, selection) {
  const { node: radius, detail, named } = layout;
  const isFull = detail === "full";
  const hasValue = radius >= TINY;
  const isCompact = layout.narrow || radius < COMPACT;
  const compact = isCompact ? " compact" : "";
  groups
    .attr(
      "class",
      (node) =>
        `node ${node.state.status} ${freshness(node)}${isSplit(node) ? " split" : ""}${selection.is("node", node.id) ? " selected" : ""}${compact}`,
    )
    .attr("data-status", (node) => node.state.status)
    .attr("data-version", (node) => node.record?.version.counter ?? 0)
    .attr("transform", ({ position }) => {
      const { x, y } = /** @type {Point} */ (layout.nodes[position]);
      return `translate(${x} ${y})`;
    });
  groups.selectAll("circle").attr("r", radius);
  groups.select("circle.halo").attr("r", radius + (isFull ? 7 : 4));
  groups
    .select("circle.stack")
    .attr("cx", radius * 0.12)
    .attr("cy", -radius * 0.12);
  groups.select("path.sign").attr("d", (node) => sign(node.state.status, radius));
  if (detail === "small") return;
  groups
    .attr("aria-description", (node) => description(node))
    .attr("aria-pressed", (node) => String(selection.is("node", node.id)));
  const outward = (/** @type {SceneNode} */ { position }) =>
    onRing({ x: 0, y: 0 }, radius + 10, position / layout.nodes.length);
  groups
    .select("text.name")
    .attr("x", (node) => (detail === "dots" ? outward(node).x : 0))
    .attr("y", (node) =>
      detail === "dots" ? outward(node).y + 3 : isFull || isSplit(node) ? -radius * 0.45 : hasValue ? -4 : -1,
    )
    .text((node) => (named ? node.id : ""));
  // Siblings take two lines. In a small node, they matter more than their versions.
  const isStacked = (/** @type {SceneNode} */ node) => isSplit(node) && detail !== "dots";
  const lines = (/** @type {SceneNode} */ node) =>
    isStacked(node)
      ? siblingLines(node, radius)
      : [hasValue ? fit(value(node), radius * 1.85, !isFull ? 11 : isCompact ? 13 : 16) : ""];
  groups
    .select("text.value")
    .classed("stacked", isStacked)
    .attr("y", (node) => (isStacked(node) && !isCompact ? -3 : isFull || isStacked(node) ? radius * 0.08 : 8))
    .selectAll("tspan")
    .data(lines)
    .join("tspan")
    .attr("x", 0)
    .attr("dy", (_, i) => `${i}em`)
    .text((line) => line);
  groups
    .select("text.version")
    .attr("y", (node) => (isFull && !isSplit(node) ? radius * 0.52 : detail === "dots" ? 3 : radius * 0.6))
    .text((node) =>
      isStacked(node) && isCompact
        ? ""
        : isFull
          ? fit(version(node), radius * 1.7, 12)
          : named && !hasValue && node.record
            ? String(node.record.version.counter)
            : "",
    );
  // The text may be wider than the node, but not leave the picture.
  const room = (/** @type {SceneNode} */ { position }) => {
    const { x } = /** @type {Point} */ (layout.nodes[position]);
    return 2 * Math.min(x, layout.width - x);
  };
  groups
    .select("text.label")
    .attr("y", radius + 16)
    .text((node) => (isFull ? fit(label(node), room(node), isCompact ? 11 : 12) : ""));
  drawBadges(groups.select("g.badges"), badges, radius, isFull, layout.center.x - layout.ring - radius > BADGE_ROOM);
  callByTexts(groups, (node) => [
    node.id,
    value(node),
    version(node),
    label(node),
    leads(node.state) || node.state.term === null ? roleName({ ...node.state, term: null }) : "",
  ]);
}

/**
 * Return the path of a node's status icon: two bars if it's frozen, or an arrow at its lower edge, pointing in if it's
 * joining and out if it's leaving.
 * @param {string} status @param {number} radius
 */
function sign(status, radius) {
  if (status === "frozen")
    return `M${-radius * 0.3} ${-radius * 0.55}V${radius * 0.55}M${radius * 0.3} ${-radius * 0.55}V${radius * 0.55}`;
  const size = radius * 0.2;
  const [base, tip] = status === "joining" ? [radius, radius - 1.6 * size] : [radius - 1.6 * size, radius];
  return status === "joining" || status === "leaving" ? `M${-size} ${base}H${size}L0 ${tip}Z` : null;
}

/** @param {SceneNode} node @returns {Badge[]} */
function badges({ state, hints, replica }) {
  /** @type {Badge[]} */
  const found = [];
  if (state.role) found.push(roleBadge(state.role, state.term));
  if (replica) found.push({ name: "home", turn: 0, mark: HOUSE, text: "" });
  if (hints) found.push({ name: "hints", turn: 0.13, mark: ENVELOPE, text: String(hints) });
  if (state.skew_us) found.push({ name: "skew", turn: 0.37, mark: CLOCK, text: ahead(state.skew_us) });
  if (state.slow !== 1)
    found.push({ name: "slow", turn: 0.63, mark: null, text: t("node.slow", { factor: state.slow }) });
  return found;
}

/**
 * The roles of an election have marks. Any other role shows its name.
 * @param {string} role
 * @param {number | null} term
 * @returns {Badge}
 */
function roleBadge(role, term) {
  const mark = ELECTION_MARKS.get(role);
  if (mark === undefined || (mark === null && term === null))
    return { name: "role", turn: 0, mark: null, text: fit(roleName({ role, term }), ROLE_WIDTH, 11) };
  return { name: role, turn: 0, mark, text: term === null ? "" : t("node.term", { term }) };
}

/** Format a clock's skew with its sign. @param {number} skew_us */
export function ahead(skew_us) {
  return t("node.skew", { ms: `${skew_us > 0 ? "+" : "−"}${Number(milliseconds(Math.abs(skew_us)))}` });
}

/** @param {SceneNode} node */
function freshness(node) {
  if (!node.record) return "empty";
  return node.behind === 0 ? "newest" : "behind";
}

/** @param {SceneNode} node */
function isSplit({ record }) {
  return (record?.siblings.length ?? 0) > 1;
}

/** @param {SceneNode} node */
function value({ record }) {
  return record ? valuesOf(record) : "–";
}

/** Return the first two siblings, and how many more there are. @param {SceneNode} node @param {number} radius */
function siblingLines({ record }, radius) {
  const [first = "", second = "", ...rest] = record?.siblings.map((sibling) => sibling.value) ?? [];
  const width = Math.max(32, radius * 1.6);
  return [
    `${fit(first, width, 11)} / `,
    rest.length ? `${fit(second, width - 12, 11)} +${rest.length}` : fit(second, width, 11),
  ];
}

/** @param {SceneNode} node */
function version({ record }) {
  if (!record) return "";
  const versions = record.siblings.length > 1 ? record.siblings.map((sibling) => sibling.version) : [record.version];
  return versions.map(({ counter, writer }) => `v${counter}·${writer}`).join(" ");
}

/** @param {SceneNode} node */
function label(node) {
  const status = STATUS[node.state.status];
  if (status) return t(status);
  if (!node.record) return t(node.replica === false ? "node.aside" : "node.empty");
  return node.behind === 0 ? t("node.newest") : t("node.behind", {}, node.behind);
}

/** Describe a node's badges for screen readers. @param {SceneNode} node */
function description({ id, state, hints, replica }) {
  const sentences = [t(`node.tip.${state.status}`, { node: id })];
  if (state.role) sentences.push(t("node.role", { role: roleName(state) }));
  if (replica) sentences.push(t("node.home"));
  if (hints) sentences.push(t("node.hints", {}, hints));
  if (state.slow !== 1) sentences.push(t("node.takes", { factor: state.slow }));
  if (state.skew_us) sentences.push(t("node.clock", { skew: ahead(state.skew_us) }));
  return sentences.join(" ");
}

const CROWN = "M-6 4 -7 -3.5 -3 0 0 -5.5 3 0 7 -3.5 6 4z";
const HOUSE = "M0 -6 7 0H4.5V5H1.5V1H-1.5V5H-4.5V0H-7z";
const ENVELOPE = "M-6 -4H6V4H-6zM-6 -4 0 1 6 -4";
export const CLOCK = "M0 -5.5a5.5 5.5 0 1 0 .01 0zM0 -3V0H2.5";
export const QUESTION = "M-2.5 -3a2.5 2.5 0 1 1 3.6 2.3Q0 0 0 1.2M0 3.6v.6";
const ELECTION_MARKS = new Map(Object.entries({ leader: CROWN, candidate: QUESTION, follower: null }));

const ROLE_WIDTH = 110;
const LETTER = 6.4;
const HIGH = 16;

/**
 * @template T
 * @param {Drawn<any, T, any, unknown>} layers one layer in each group
 * @param {(datum: T) => Badge[]} badgesOf
 * @param {number} radius the radius of the group's shape
 * @param {boolean} withText
 * @param {boolean} isOutside whether badges are outside the edge, not on it
 */
export function drawBadges(layers, badgesOf, radius, withText, isOutside) {
  const groups = layers
    .selectAll("g")
    .data(badgesOf, (badge) => /** @type {Badge} */ (badge).name)
    .join((enter) => {
      const group = enter.append("g").attr("class", (badge) => `badge-mark ${badge.name}`);
      group
        .append("rect")
        .attr("height", HIGH)
        .attr("y", -HIGH / 2)
        .attr("rx", HIGH / 2);
      group.append("path").attr("stroke-linejoin", "round");
      appendTexts(group, ["says"]);
      group.select("text").attr("dy", "0.36em");
      return group;
    });
  const wide = (/** @type {Badge} */ badge) =>
    (badge.mark ? 19 : badge.name === "role" ? 8 : 0) + (withText || !badge.mark ? badge.text.length * LETTER : 0) + 8;
  groups.attr("transform", (badge) => {
    const edge = onRing({ x: 0, y: 0 }, radius, badge.turn);
    const x = edge.x + (isOutside ? Math.sign(Math.round(edge.x)) * Math.max(0, wide(badge) / 2 - 9) : 0);
    // Leave room for the name below the top badge.
    const y = badge.turn === 0 ? edge.y - 3 : edge.y;
    return `translate(${x.toFixed(1)} ${y.toFixed(1)})${withText ? "" : " scale(0.7)"}`;
  });
  groups
    .select("rect")
    .attr("x", (badge) => -wide(badge) / 2)
    .attr("width", wide);
  groups
    .select("path")
    .attr("d", (badge) => badge.mark ?? "")
    .attr("transform", (badge) => `translate(${withText && badge.text ? 12 - wide(badge) / 2 : 0} 0)`);
  groups
    .select("text")
    .attr("x", (badge) => (badge.mark ? 9 : 0))
    .text((badge) => (withText || !badge.mark ? badge.text : ""));
}
