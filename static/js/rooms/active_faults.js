/**
 * The active faults, and the buttons that cut or heal the network and restart all nodes. Each fault is a button that
 * selects what it's about.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Scene } from "../model/scene.js"
 * @import { Thing } from "../model/selection.js"
 *
 * @typedef {object} ActiveFault
 * @property {string} name unique
 * @property {string} text
 * @property {"node" | "network" | "message" | "clock"} sort
 * @property {Thing[]} things what it's about. Each click selects the next one
 */
import { html, repeat } from "lit";
import { byId, setText } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { clientName, duration, t } from "../lib/words.js";
import { linkText } from "../model/descriptions.js";
import { actorsOf, cutLinks, islands, isPartitioned } from "../model/scene.js";

/** How many faults to show. The others are only counted. */
const SHOWN = 8;

/** @implements {Part} */
export class ActiveFaults {
  everyMs = 200;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("conditions", HTMLElement);
    this.network = byId("network", HTMLButtonElement);
    this.restart = byId("restart-all", HTMLButtonElement);
    this.network.addEventListener("click", () => {
      if (this.network.dataset.do === "heal") void app.actions.send({ type: "heal" });
      else if (app.view) void app.actions.send({ type: "partition", groups: minorityCut(app.view.scene) });
    });
    this.restart.addEventListener("click", () => void app.actions.send({ type: "restart_all" }));
  }

  /** @param {View} view */
  draw(view) {
    const { app } = this;
    const faults = [...actorFaults(view), ...networkFaults(view), ...messageFaults(view)];
    const canHeal = view.scene.links.length > 0;
    this.network.dataset.do = canHeal ? "heal" : "cut";
    this.network.setAttribute("aria-label", t(canHeal ? "conditions.heal" : "conditions.split"));
    for (const button of [this.network, this.restart]) button.hidden = !app.can("break");
    setText(byId("conditions-count", HTMLElement), faults.length ? t("conditions.count", {}, faults.length) : "");
    const button = (/** @type {ActiveFault} */ { text, sort, things }) =>
      html`<li><button type="button" class="button small wraps condition ${sort}"
        @click=${() => this.selectNext(things)}>${text}</button></li>`;
    show(
      html`<ul class="conditions-list" id="conditions-list">${repeat(faults.slice(0, SHOWN), ({ name }) => name, button)}</ul>
        <span class="conditions-more" id="conditions-more">${
          faults.length > SHOWN ? t("conditions.more", { count: faults.length - SHOWN }) : ""
        }</span>
        ${faults.length ? "" : html`<p class="soft">${t("conditions.none")}</p>`}`,
      this.box,
    );
  }

  /** @param {Thing[]} things */
  selectNext(things) {
    const { selection } = this.app;
    const selected = things.findIndex(({ kind, id }) => selection.is(kind, id));
    const next = things[(selected + 1) % things.length];
    if (next) selection.select(next.kind, next.id);
  }
}

/**
 * Return two groups: the first client with the largest minority of nodes, and everyone else.
 * @param {Scene} scene
 */
function minorityCut(scene) {
  const minoritySize = Math.max(1, Math.ceil(scene.nodes.length / 2) - 1);
  const nodes = scene.nodes.slice(0, minoritySize);
  const minority = actorsOf({ ...scene, nodes, clients: scene.clients.slice(0, 1) });
  return [minority, actorsOf(scene).filter((id) => !minority.includes(id))];
}

/** Return the faults of nodes and clients. @param {View} view */
function actorFaults({ scene: { nodes, clients } }) {
  /** @type {ActiveFault[]} */
  const faults = [];
  for (const { id, state } of nodes) {
    /** @type {Thing} */
    const node = { kind: "node", id };
    if (state.status !== "up") {
      const text = t(`conditions.${state.status}`, { node: id });
      faults.push({ name: `${id} status`, text, sort: "node", things: [node] });
    }
    if (state.slow > 1) {
      const text = t("conditions.slow", { node: id, factor: state.slow });
      faults.push({ name: `${id} slow`, text, sort: "clock", things: [node] });
    }
    if (state.skew_us) faults.push(clockSkew(node, state.skew_us));
  }
  for (const { id, state } of clients) {
    if (state.skew_us) faults.push(clockSkew({ kind: "client", id }, state.skew_us));
  }
  return faults;
}

/** @param {Thing} actor a node or client @param {number} skew_us @returns {ActiveFault} */
function clockSkew(actor, skew_us) {
  const sign = skew_us > 0 ? "+" : "−";
  const text = t("conditions.skew", { actor: clientName(actor.id), by: sign + duration(Math.abs(skew_us)) });
  return { name: `${actor.id} skew`, text, sort: "clock", things: [actor] };
}

/**
 * Return the network's faults. A partition counts as one, although it cuts many links.
 * @param {View} view
 * @returns {ActiveFault[]}
 */
function networkFaults({ scene }) {
  const { links } = scene;
  const groups = islands(cutLinks(scene), actorsOf(scene));
  const partitioned = links.filter(({ source, target, cut }) => cut && isPartitioned(groups, source, target));
  const thing = (/** @type {{ source: string, target: string }} */ { source, target }) =>
    /** @type {Thing} */ ({ kind: "link", id: `${source}>${target}` });
  const faults = links
    .filter((link) => !partitioned.includes(link) || link.loss + link.duplicate + link.reorder > 0)
    .map((link) => {
      const how = linkText(partitioned.includes(link) ? { ...link, cut: false } : link);
      const things = [thing(link)];
      return /** @type {ActiveFault} */ ({
        name: `${link.source}>${link.target}`,
        text: t("conditions.link", { source: clientName(link.source), target: clientName(link.target), how }),
        sort: "network",
        things,
      });
    });
  if (!groups.length) return faults;
  const text = t("conditions.cut", { groups: groups.map((group) => group.map(clientName).join(" ")).join(" | ") });
  return [{ name: "groups", text, sort: "network", things: partitioned.map(thing) }, ...faults];
}

/** @param {View} view @returns {ActiveFault[]} */
function messageFaults({ timeline, at_us }) {
  const held = timeline.inFlight(at_us).filter(([, { fate }]) => fate === "held");
  if (!held.length) return [];
  return [
    {
      name: "held",
      text: t("conditions.held", {}, held.length),
      sort: "message",
      things: held.map(([id]) => ({ kind: "message", id })),
    },
  ];
}
