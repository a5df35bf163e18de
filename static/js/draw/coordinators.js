/**
 * The cards of coordinators and leaders. The node that counts the replies has the sockets, so such a card looks like a
 * client's. A connector joins it to its node, and the node's messages to its own disk run inside that.
 *
 * @import { CoordinatorCard, Operation, Picture } from "../model/picture_types.js"
 * @import { Box, Layout, Place, Tier } from "./geometry.js"
 * @import { Drawing, Mark } from "./stage_types.js"
 */
import { guard, nothing, svg } from "lit";
import { clientName, t } from "../lib/words.js";
import { outcomeName } from "../model/descriptions.js";
import { reads, typeOf } from "../model/operations.js";
import { valuesText } from "../model/values.js";
import { head, sockets } from "./clients.js";
import { arrowhead, center, clamp, PHASES_HEIGHT, pathOf, routeOfCoordinator, socketStep } from "./geometry.js";
import { around, grown, ICONS, icon, label, plate, rect } from "./labels.js";
import { colorOf } from "./values.js";

/** The phases of Paxos. Each has the steps that are shown in its place. */
const PHASES = [["prepare", "catch_up"], ["read", "repair"], ["propose", "finish"], ["commit"]];
/** The least room for a message between two cards, and between a card and the edge. */
const GAP = 20;
const EDGE = 16;

/**
 * Put a coordinator above its client. Leaders share the tier, and each stays on its side of a cut.
 * @param {Layout} layout @param {Tier} tier @param {Picture} picture @returns {Pick<Tier, "cards" | "borders">}
 */
export function placeCoordinators({ width, cards, card: size }, { y, height }, { coordinators, sides }) {
  /** @param {number} middle @param {number} wide @param {number} index @returns {Place} */
  const place = (middle, wide, index) => ({
    id: "",
    index,
    isClient: false,
    x: middle - wide / 2,
    y,
    width: wide,
    height,
  });
  if (coordinators?.[0]?.client) {
    const gap = cards[1] ? cards[1].x - Number(cards[0]?.x) - cards[1].width : GAP;
    const inset = size === "tiny" ? 0 : Math.max(0, GAP - gap, 2 * (EDGE - Number(cards[0]?.x)));
    return { cards: cards.map((card, i) => place(center(card).x, card.width - inset, i)), borders: null };
  }
  const leaders = coordinators ?? [];
  const groups = sides.length
    ? sides.map(({ nodes }) => leaders.filter(({ node }) => nodes.includes(String(node))))
    : [leaders];
  // A side without a leader only needs room for its clients' paths.
  const shares = groups.map((group) => group.length || (groups.length === 2 ? 1 : 0.25));
  const unit = width / shares.reduce((sum, share) => sum + share, 0);
  const edges = shares.map((_, i) => unit * shares.slice(0, i).reduce((sum, share) => sum + share, 0));
  const widest = clamp(width * 0.64, size === "wide" ? 330 : 200, 430);
  const placed = leaders.map((leader, index) => {
    const side = groups.findIndex((group) => group.includes(leader));
    const middle = side < 0 ? width / 2 : Number(edges[side]) + unit * (Number(groups[side]?.indexOf(leader)) + 0.5);
    return place(middle, Math.min(widest, unit - 1.5 * GAP), index);
  });
  return { cards: placed, borders: edges.slice(1) };
}

/** @param {Drawing} drawing @returns {[CoordinatorCard, Place][]} */
const cardsOf = ({ picture, layout }) =>
  (layout.tier?.cards ?? []).map((place, i) => [/** @type {CoordinatorCard} */ (picture.coordinators?.[i]), place]);

/** @param {Layout} layout @param {Place} place */
const connectorWidth = (layout, place) =>
  Math.min(28, socketStep(layout, place) * 0.45, Number(layout.nodes[0]?.width) * 0.3);

/** @type {Mark} */
export function drawConnectors(drawing) {
  const { picture, layout } = drawing;
  const connectors = cardsOf(drawing).map(([{ node, isDown, client, operation }, place]) => {
    // In a workload, they would only flicker.
    const route = node && !(client && picture.isRushing) && routeOfCoordinator(layout, place.index, node, false);
    if (!route) return nothing;
    const d = `${pathOf({ ...route, from: { ...route.from, y: layout.bottom } })}V${place.y}`;
    const width = connectorWidth(layout, place);
    // That of an operation that has ended stays behind the paths of the next one.
    const isPast = client && picture.operation && operation !== picture.operation && operation?.outcome !== "pending";
    return svg`<g class=${`connector${isDown ? " down" : ""}${isPast ? " past" : ""}`}><path d=${d} stroke-width=${width + 3}></path><path d=${d} stroke-width=${width}></path></g>`;
  });
  // A client stays joined to the card that it waits for, or that has answered it.
  const waits = (picture.isRushing ? [] : picture.clients).map(({ id, operation }) => {
    const via = ["pending", "ok"].includes(String(operation?.outcome)) && operation?.state.via;
    const index = picture.coordinators?.findIndex(({ node, client }) => node === via && (client ?? id) === id);
    const isAnswered = operation?.outcome === "ok";
    const route = routeOfCoordinator(layout, index ?? -1, id, isAnswered);
    const hasArrived = route && (isAnswered || operation?.by);
    return route
      ? svg`<g class="trail" data-color=${colorOf(operation?.values[0])}><path class=${hasArrived ? "wire" : "wire ahead"} d=${pathOf(route)}></path>${hasArrived ? svg`<path class="arrowhead" d=${arrowhead(route, layout)}></path>` : nothing}</g>`
      : nothing;
  });
  return [connectors, waits];
}

/** @type {Mark} */
export function drawCoordinators(drawing) {
  const { picture, layout, selection } = drawing;
  return cardsOf(drawing).map(([card, place]) => {
    const { node, client, isDown } = card;
    if (!node || (client && picture.isRushing)) return emptyPlace(card, place, picture);
    const operation = picture.isRushing ? null : card.operation;
    const { outcome, ...words } = wordsOf({ ...card, operation }, picture);
    const phases = picture.hasPaxos && operation?.steps && !isDown ? phasesOf(operation) : [];
    const hasArrived = operation && (operation.by || operation.replies.length || operation.state.outcome === "ok");
    const values = hasArrived && !isDown ? operation.handled : [];
    const isSelected = selection.is("node", node);
    return guard([layout, JSON.stringify([words, outcome, values, operation?.replies, phases, isSelected])], () => {
      const port = routeOfCoordinator(layout, place.index, node, false)?.from.x ?? 0;
      const name = [node, words.name, words.verb, values.length ? valuesText(values) : "", words.verdict];
      return svg`<g class=${`coordinator${isDown ? " down" : ""}${isSelected ? " selected" : ""}`} data-coordinator=${node}
        data-for=${client ?? nothing} data-outcome=${outcome} role="img" .facts=${name}>
        ${rect("opening", around({ x: port, y: layout.bottom }, connectorWidth(layout, place), 4), 0)}
        ${plate(place, 17, 4)}${rect("stripes", place, 17)}
        ${
          layout.card === "tiny" || place.width < 100
            ? label(
                "name",
                [node, ""],
                { ...center(place), y: place.y + 21 },
                { size: 12, weight: 700, width: place.width - 2 },
              )
            : [
                head(words, values, { outcome, hasIcon: words.verdict !== t("operation.too_late") }, place, layout),
                drawPhases(phases, place, layout),
              ]
        }
        ${sockets(operation?.replies, place, drawing)}</g>`;
    });
  });
}

/** Say what will be in a place that has no card. @param {CoordinatorCard} card @param {Place} place @param {Picture} picture */
function emptyPlace({ client, operation }, place, { isRushing, clients }) {
  const isIdle = !operation && !clients.find(({ id }) => id === client)?.operation;
  const facts = { client: clientName(client ?? "") };
  const wordings = !client
    ? [t("coordinator.no_leader")]
    : isRushing || isIdle
      ? [t(isRushing ? "coordinator.changing" : "coordinator.empty", facts), t("coordinator.empty_short", facts)]
      : [];
  return svg`<g class="empty-place">${rect("", place, 17)}${label("", [...wordings, ""], center(place), { size: 14, width: place.width - 16 })}</g>`;
}

/** Return the words on a card, and the outcome as its node knows it. @param {CoordinatorCard} card @param {Picture} picture */
function wordsOf({ node, client, isDown, term, operation }, { toBallot }) {
  const ballot = operation?.ballots?.at(-1);
  const isAsking = operation?.by && operation.decision === "pending" && reads(operation.state.type);
  const words = {
    letter: String(node),
    mark: client ? undefined : ICONS.crown,
    name: !client
      ? t("coordinator.leader")
      : ballot && !isDown
        ? t("coordinator.ballot", { ballot: toBallot(ballot, operation?.state.key).text })
        : t("coordinator.title"),
    verb: isDown ? t("coordinator.down") : term ? t("node.term", { term }) : isAsking ? t("card.read.pending") : "",
    skew: "",
    blank: "",
  };
  if (isDown || !operation) return { ...words, outcome: "pending", verdict: "" };
  const { state, by, decision, have, needed, steps, isUnavailable, handled } = operation;
  if (steps?.at(-1) === "back_off" && decision === "pending")
    return { ...words, outcome: "fail", verdict: t("coordinator.rejected") };
  if (by && decision !== "pending") {
    // Only a compare-and-set that has won has a version.
    const hasLost = typeOf(state.type).compares && decision === "ok" && !(state.applied ?? handled.length > 0);
    const verdict = outcomeName(decision, { code: isUnavailable ? "unavailable" : "", applied: !hasLost });
    return { ...words, outcome: hasLost ? "unknown" : decision, verdict };
  }
  const counts = by && needed !== null;
  return {
    ...words,
    outcome: "pending",
    verdict: counts ? t("card.count", { have: Math.min(have, needed), needed }) : "",
  };
}

/** Return the phases of a transaction's current ballot. @param {Operation} operation */
function phasesOf({ steps = [], ballots = [], decision }) {
  const own = steps.filter((_, i) => JSON.stringify(ballots[i]) === JSON.stringify(ballots.at(-1)));
  const isRejected = own.at(-1) === "back_off";
  const last = own.findLast((step) => step !== "back_off");
  const now = isRejected || decision === "fail" ? "failed" : decision === "ok" ? "done" : "current";
  return PHASES.map((phase) => {
    const step = own.findLast((one) => phase.includes(one));
    return { step: step ?? String(phase[0]), status: !step ? "later" : step === last ? now : "done" };
  });
}

/** @param {ReturnType<typeof phasesOf>} phases @param {Box} place @param {Layout} layout */
function drawPhases(phases, { x, y, width, height }, { card }) {
  const padding = card === "wide" ? 14 : 5;
  const pitch = (width - 2 * padding) / PHASES.length;
  return phases.map(({ step, status }, i) => {
    const at = { x: x + padding + pitch * (i + 0.5), y: y + height - PHASES_HEIGHT / 2 - 6 };
    const path = pitch > 80 && { done: ICONS.ok, failed: ICONS.no }[status];
    const lettering = { size: pitch > 80 ? 13 : 11, weight: 600, width: pitch - (path ? 24 : 3), isCondensed: true };
    return svg`<g class="phase" data-status=${status}>${rect("", grown(around(at, pitch, 26), -1.5), 7)}
      ${path ? icon("icon", path, { ...at, x: at.x - pitch / 2 + 14 }, 10) : nothing}
      ${label("", t(`coordinator.step.${step}`), { ...at, x: at.x + (path ? 6 : 0) }, lettering)}</g>`;
  });
}
