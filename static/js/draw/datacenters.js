/**
 * Data centers on the stage. Each is a column with its label at the top, above the arcs, where no path runs. Its nodes
 * are still in the one row, and its clients' cards are as close below them as there's room.
 *
 * The stage loads this when it first meets such a cluster.
 *
 * @import { Picture } from "../model/picture.js"
 * @import { Layout, Place } from "./geometry.js"
 * @import { Mark } from "./stage_types.js"
 */
import { nothing, svg } from "lit";
import { hasLevels } from "../lib/protocols.js";
import { t } from "../lib/words.js";
import { clamp, lane, layOut, xy } from "./geometry.js";
import { label, pill, rect } from "./labels.js";

/** The height of the labels. A finger needs as much. */
const HEAD = 44;
const TOP = 6;
/** A card gets this wide if there's room, even if its data center is narrower. */
const CARD = 310;
const CUT = "M10.5 1.5 5 6l6 4-5.5 4.5";

/**
 * @param {number} width @param {number} height @param {Picture} picture
 * @param {number} actionCount how many buttons a card has at most @returns {Layout}
 */
export function layOutDatacenters(width, height, { nodes, clients, datacenters, cluster }, actionCount) {
  // On a phone, every pixel goes to the nodes.
  const unit = clamp((width / nodes.length - 24) / 8, 0.5, 8);
  const [margin, padding, between] = [unit * 1.2, unit, unit * 2];
  const rackGap = unit > 4 ? unit : 0;
  const isNewRack = nodes.map(({ state }, i) => {
    const before = nodes[i - 1]?.state;
    return before?.datacenter === state.datacenter && before?.rack !== state.rack;
  });
  // A data center whose nodes have all left keeps the room of one.
  const slots = datacenters.reduce((sum, one) => sum + Math.max(1, one.nodes.length), 0);
  const space =
    datacenters.length * (2 * padding + between - unit) - between + isNewRack.filter(Boolean).length * rackGap;
  const pitch = Math.min(200, (width - 2 * margin - space) / slots);
  let x = (width - space - slots * pitch) / 2;
  /** @type {Map<string, number>} */
  const lefts = new Map();
  const columns = datacenters.map((one) => {
    const left = x;
    for (const id of one.nodes) {
      if (isNewRack[lefts.size]) x += rackGap;
      lefts.set(id, x + padding);
      x += pitch;
    }
    x += (one.nodes.length ? 0 : pitch) + 2 * padding - unit + between;
    return { ...one, x: left, y: TOP, width: x - between - left, height: HEAD };
  });
  // With levels, a client only talks to its own data center.
  const heard = (/** @type {{ nodes: string[] }} */ home) =>
    hasLevels(cluster) && home.nodes.length ? home.nodes : nodes.map(({ id }) => id);
  const homes = columns.filter((one) => one.clients.length);
  const step = Math.max(CARD, width / 3.5, Math.min(...homes.map((one) => one.width / one.clients.length)));
  const ids = (/** @type {{ id: string }[]} */ cards) => cards.map(({ id }) => id);
  const layout = layOut(width, height, ids(nodes), ids(clients), actionCount, {
    ceiling: TOP + HEAD,
    node: { width: pitch - unit, gap: unit },
    // Longer values run upward in slim nodes.
    nodeShare: pitch < 60 && height > 520 ? 0.45 : undefined,
    card: { width: step - 2 * padding, gap: 2 * padding + between },
    sockets: Math.max(1, ...homes.map((one) => heard(one).length)),
  });
  for (const node of layout.nodes) node.x = Number(lefts.get(node.id));
  for (const home of homes)
    for (const [i, id] of home.clients.entries()) {
      const card = /** @type {Place} */ (layout.places.get(id));
      card.x = home.x + (home.width * (i + 0.5)) / home.clients.length - card.width / 2;
      card.sockets = { first: nodes.findIndex((node) => node.id === heard(home)[0]), count: heard(home).length };
    }
  spread(layout.cards, margin + padding, width - margin - padding, 2 * padding + between);
  return { ...layout, columns, padding };
}

/**
 * Move cards sideways until they're between two edges, and don't overlap.
 * @param {Place[]} cards @param {number} left @param {number} right @param {number} gap
 */
function spread(cards, left, right, gap) {
  const width = cards[0]?.width ?? 0;
  const step = Math.min(width + gap, (right - left - width) / Math.max(1, cards.length - 1));
  for (const [i, card] of cards.entries())
    card.x = clamp(card.x, (cards[i - 1]?.x ?? left - step) + step, right - width - (cards.length - 1 - i) * step);
}

/** @type {Mark} */
export function drawDatacenters({ picture, layout, cutterOf }) {
  return layout.columns.map((column, i) => {
    const { name, n, nodes, clients, isCutOff } = /** @type {Picture["datacenters"][number]} */ (
      picture.datacenters[i]
    );
    const toggle = cutterOf(name);
    const { x, y, width } = column;
    // A narrow label leaves its whole first line to the name.
    const isWide = width > 190;
    const action = isWide ? t(isCutOff ? "datacenter.heal" : "datacenter.cut") : "";
    const button = pill("cutter", action, { size: 13, weight: 600, width: 100, height: isWide ? 28 : 20, path: CUT });
    const inset = Math.min(12, width * 0.05);
    const beside = toggle && width > 80 ? button.width + 2 : 0;
    const text = /** @type {const} */ ({ anchor: "start", width: width - 2 * inset - beside });
    const copies = t("datacenter.copies", {}, n);
    const state = !isCutOff ? copies : t(isWide ? "datacenter.copies_cut_off" : "datacenter.cut_off", { copies });
    const press = (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      event.stopPropagation();
      toggle?.();
    };
    return svg`<path class=${isCutOff ? "ground cut-off" : "ground"} d=${outline(layout, column, clients)}></path>
      <g class=${isCutOff ? "datacenter cut-off" : "datacenter"} data-datacenter=${name}
      data-members=${[...nodes, ...clients].join(" ")} role=${toggle ? "button" : nothing} tabindex=${toggle ? 0 : nothing}
      aria-description=${toggle ? t(isCutOff ? "datacenter.heals" : "datacenter.cuts", { name }) : nothing}
      @click=${() => toggle?.()} @keydown=${press}>
      ${rect("halo", column, 12)}
      ${label("name", name, { x: x + inset, y: y + 15 }, { ...text, width: text.width + (isWide ? 0 : beside), size: 15, weight: 700 })}
      ${label("copies", state, { x: x + inset, y: y + 33 }, { ...text, size: 12.5 })}
      ${beside ? button.draw({ x: x + width - inset - button.width / 2, y: y + (isWide ? HEAD / 2 : 34) }) : nothing}</g>`;
  });
}

/**
 * Return the outline around a data center's label, its nodes, and its clients' cards.
 * @param {Layout} layout @param {Layout["columns"][number]} column @param {string[]} clients
 */
function outline(layout, { x, y, width }, clients) {
  const { padding, places } = layout;
  const [first, last] = [places.get(clients[0] ?? ""), places.get(clients.at(-1) ?? "")];
  const [left, right] = first && last ? [first.x - padding, last.x + last.width + padding] : [x, x + width];
  const bottom = (first ? first.y + first.height : layout.bottom) + Math.max(padding, 5);
  const round = Math.min(14, width / 3, (right - left) / 3);
  const curve = (/** @type {import("./geometry.js").Point[]} */ [start, ...rest]) =>
    first ? `V${start?.y}C${rest.map(xy).join(" ")}` : "";
  return `M${x} ${y + round}q0 ${-round} ${round} ${-round}H${x + width - round}q${round} 0 ${round} ${round}
    ${curve(lane(layout, x + width, right).curve)}V${bottom - round}q0 ${round} ${-round} ${round}H${left + round}
    q${-round} 0 ${-round} ${-round}${curve(lane(layout, x, left).curve.toReversed())}z`;
}
