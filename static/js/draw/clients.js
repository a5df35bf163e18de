/**
 * Clients outside the ring: a square, and the progress of their latest operation.
 *
 * @import { Selection } from "../model/selection.js"
 * @import { Layout, Point } from "./geometry.js"
 * @import { Mark } from "./stage_types.js"
 * @import { Selection as Drawn } from "d3-selection"
 *
 * @typedef {import("../model/scene.js").SceneClient & { word: string }} SceneClient word: the outcome to show
 */
import { t } from "../lib/words.js";
import { outcomeOf, progress, valuesOf } from "../model/descriptions.js";
import { reads } from "../model/operations.js";
import { ahead, CLOCK, drawBadges } from "./nodes.js";
import { appendTexts, callByTexts, changed, fit } from "./svg.js";

const PIP = 11;
const GAP = 4;
/** Maximum width of the text. */
const LINE = 148;
/** The font size in each layout. Reading it makes the browser compute all styles. @type {WeakMap<Layout, number>} */
const fontSizes = new WeakMap();

/** @type {Mark} */
export function drawClients(layer, { scene, timeline, layout, selection }) {
  const clients = scene.clients.map((client) => ({
    ...client,
    word: client.latest ? outcomeOf(timeline, ...client.latest) : "none",
  }));
  const groups = layer
    .selectAll("g.client")
    .data(clients, (client) => /** @type {SceneClient} */ (client).id)
    .join((enter) => {
      const group = enter.append("g").attr("data-client", ({ id }) => id);
      if (layout.detail !== "small") group.attr("tabindex", 0).attr("role", "button");
      for (const name of ["halo", "body"]) group.append("rect").attr("class", name);
      appendTexts(group, ["name", "what", "outcome"]);
      group.append("g").attr("class", "pips");
      group.append("g").attr("class", "badges").attr("aria-hidden", "true");
      return group;
    });
  const geometry = [layout.client, layout.meter, layout.narrow];
  const moved = changed(groups, ({ id, state }) => [
    geometry,
    state,
    selection.is("client", id),
    layout.clients[state.place],
  ]);
  if (!moved.empty()) place(moved, layout, selection);
  if (layout.meter === "none") return;
  const progressed = changed(
    groups,
    (client) => [
      geometry,
      layout.width,
      what(client),
      outcome(client),
      client.latest?.[1].have,
      client.latest?.[1].needed,
      client.latest?.[1].via,
    ],
    "meter",
  );
  if (!progressed.empty()) drawProgress(progressed, layout);
}

/** @param {SceneClient} client */
function isLeft(client) {
  return client.state.place % 2 === 0;
}

/** @param {Drawn<any, SceneClient, SVGGElement, unknown>} groups @param {Layout} layout @param {Selection} selection */
function place(groups, layout, selection) {
  const size = layout.client;
  groups
    .attr(
      "class",
      (client) =>
        `client client-${client.state.place % 2}${selection.is("client", client.id) ? " selected" : ""}${size < 24 ? " compact" : ""}`,
    )
    .attr("transform", (client) => {
      const { x, y } = /** @type {Point} */ (layout.clients[client.state.place]);
      return `translate(${x} ${y})`;
    });
  for (const [name, half] of /** @type {[string, number][]} */ ([
    ["body", size],
    ["halo", size + 6],
  ])) {
    groups
      .select(`rect.${name}`)
      .attr("x", -half)
      .attr("y", -half)
      .attr("width", 2 * half)
      .attr("height", 2 * half)
      .attr("rx", half * 0.35);
  }
  if (layout.meter === "none") return;
  groups
    .attr("aria-description", (client) =>
      client.state.skew_us ? t("node.clock", { skew: ahead(client.state.skew_us) }) : null,
    )
    .attr("aria-pressed", (client) => String(selection.is("client", client.id)));
  groups
    .select("text.name")
    .attr("dy", "0.35em")
    .text((client) => client.id);
  const isBelow = layout.meter === "below";
  // Below the client and away from the ring, where no messages pass.
  const anchor = (/** @type {SceneClient} */ client) => (layout.narrow ? "middle" : isLeft(client) ? "end" : "start");
  const side = (/** @type {SceneClient} */ client) =>
    layout.narrow ? 0 : (isLeft(client) ? -1 : 1) * (isBelow ? -meterAt(client, layout).inward : size + 7);
  groups
    .select("text.what")
    .attr("x", side)
    .attr("y", size + 20)
    .style("text-anchor", anchor);
  groups.select("g.pips").attr("transform", (client) => `translate(${side(client)} ${size + 26})`);
  groups.select("text.outcome").attr("x", side).style("text-anchor", anchor);
  drawBadges(
    groups.select("g.badges"),
    ({ state }) => (state.skew_us ? [{ name: "skew", turn: 0, mark: CLOCK, text: ahead(state.skew_us) }] : []),
    size,
    isBelow,
    false,
  );
}

/**
 * Return how wide the text below a client can be, and how far it may extend toward the ring. That's at most the
 * client's own edge, and only if there's too little room on the other side.
 * @param {SceneClient} client @param {Layout} layout
 */
function meterAt(client, layout) {
  const { x } = /** @type {Point} */ (layout.clients[client.state.place]);
  if (layout.narrow) return { inward: 0, room: Math.min(112, 2 * x, 2 * (layout.width - x)) };
  const beside = isLeft(client) ? x : layout.width - x;
  const inward = Math.max(0, Math.min(layout.client, LINE - beside));
  return { inward, room: Math.min(LINE, beside + inward) };
}

/**
 * Draw the progress, the only part that changes often.
 * @param {Drawn<any, SceneClient, SVGGElement, unknown>} groups @param {Layout} layout
 */
function drawProgress(groups, layout) {
  const isBelow = layout.meter === "below";
  // The text is larger in presentation mode.
  const size =
    fontSizes.get(layout) ??
    parseFloat(getComputedStyle(/** @type {Element} */ (groups.select("text.what").node())).fontSize);
  if (size) fontSizes.set(layout, size);
  const fitted = (/** @type {string} */ text, /** @type {SceneClient} */ client) =>
    fit(text, meterAt(client, layout).room, size);
  // If there's too little room, the values that a read returned matter more than the word.
  const result = (/** @type {SceneClient} */ client) => {
    const [text, operation] = [outcome(client), client.latest?.[1]];
    const isTight = operation?.outcome === "ok" && reads(operation.type) && fitted(text, client) !== text;
    return fitted(isTight ? `${mark(client.word)} ${valuesOf(operation)}` : text, client);
  };
  groups.select("text.what").text((client) => (isBelow ? fitted(what(client), client) : ""));
  groups
    .select("text.outcome")
    .attr("y", ({ latest }) =>
      isBelow
        ? layout.client + 37 + (latest?.[1].via ? 0 : PIP + GAP)
        : layout.meter === "mark"
          ? layout.client + 13
          : 4,
    )
    .attr("data-outcome", ({ word }) => word)
    .text((client) => (isBelow ? result(client) : short(client)));
  callByTexts(groups, (client) => [client.id, what(client), outcome(client)]);
  if (isBelow) drawPips(groups, layout.narrow);
  else groups.select("g.pips").selectAll("rect").remove();
}

/**
 * Draw a pip for each replica that the client itself waits for, and fill them as answers arrive.
 * @param {Drawn<any, SceneClient, any, unknown>} groups @param {boolean} centerd
 */
function drawPips(groups, centerd) {
  groups
    .select("g.pips")
    .selectAll("rect")
    .data((client) => {
      if (!client.latest || client.latest[1].via) return [];
      const [, operation] = client.latest;
      const have = operation.outcome === "ok" ? operation.needed : Math.min(operation.have, operation.needed);
      const step = Math.min(PIP + GAP, 112 / operation.needed);
      const width = operation.needed * step - GAP;
      const start = centerd ? -width / 2 : isLeft(client) ? -width : 0;
      return Array.from({ length: operation.needed }, (_, i) => ({
        full: i < have,
        x: start + i * step,
        width: Math.max(1.5, step - GAP),
      }));
    })
    .join("rect")
    .attr("x", (pip) => pip.x)
    .attr("width", (pip) => pip.width)
    .attr("height", PIP)
    .attr("rx", (pip) => Math.min(3, pip.width / 2))
    .attr("class", (pip) => (pip.full ? "pip full" : "pip"));
}

/** @param {SceneClient} client */
function what({ latest }) {
  if (!latest) return "";
  const [, { type, key, value }] = latest;
  return t(`operation.doing.${type}`, { key, value: value ?? "" });
}

/** @param {SceneClient} client */
function outcome(client) {
  const { latest } = client;
  if (!latest) return "";
  const [, operation] = latest;
  if (operation.outcome === "pending") {
    // It waits only for the coordinator's answer, however many replicas the write needs.
    if (operation.via !== null) return t("operation.via", { node: operation.via });
    return progress(operation);
  }
  const read = reads(operation.type) && operation.outcome === "ok" ? `: ${valuesOf(operation)}` : "";
  return `${mark(client.word)} ${t(`operation.${client.word}`)}${read}`;
}

/** Return the outcome for clients without room for words. @param {SceneClient} client */
function short(client) {
  const { latest } = client;
  if (!latest) return "";
  const [, operation] = latest;
  if (operation.outcome !== "pending") return mark(client.word);
  return operation.via !== null ? "…" : `${operation.have}/${operation.needed}`;
}

/** @param {string} outcome */
function mark(outcome) {
  return outcome === "ok" ? "✓" : outcome === "unknown" ? "?" : "✗";
}
