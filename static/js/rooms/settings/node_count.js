/**
 * The number of nodes, and how it differs from the number of copies. Many nodes also get a list to select one.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { RoomCommand } from "../../wire.js"
 */
import { byId, options, setText } from "../../lib/dom.js";
import { configure, leads, protocolOf, quorumsOf, usesRing } from "../../lib/protocols.js";
import { sampleText, t } from "../../lib/words.js";

/** With more nodes than this, they may be too narrow to be buttons on the stage. */
const FEW_NODES = 10;

/**
 * Return the commands that remove a node. If the others are too few for n, w, or r, they lower those first.
 * @param {View["scene"]["cluster"]} cluster @param {string} node @param {number} [others] how many nodes stay
 * @returns {RoomCommand[]}
 */
export function removal(cluster, node, others = cluster.nodes - 1) {
  // Data centers have their own numbers of copies.
  const tooLarge = cluster.datacenters.length ? [] : quorumsOf(cluster).filter((name) => cluster[name] > others);
  const lowering = tooLarge.length ? [configure(Object.fromEntries(tooLarge.map((name) => [name, others])))] : [];
  return [...lowering, { type: "remove_node", node }];
}

/** @implements {Part} */
export class NodeCount {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.datacenter = byId("add-node-to", HTMLSelectElement);
    this.addButton = byId("add-node", HTMLButtonElement);
    this.removeButton = byId("remove-node", HTMLButtonElement);
    this.list = byId("inspect-node", HTMLSelectElement);
    /** The nodes that were asked to leave, until the picture shows it. @type {Set<string>} */
    this.removed = new Set();
    this.addButton.addEventListener("click", () => this.add());
    this.removeButton.addEventListener("click", () => app.view && void this.remove(app.view.scene));
    this.list.addEventListener("change", () => {
      if (this.list.value) app.selection.select("node", this.list.value);
      else app.selection.clear();
    });
  }

  add() {
    const datacenter = this.datacenter.value;
    void this.app.actions.send({ type: "add_node", ...(datacenter && { datacenter }) });
  }

  /** Remove the newest node. @param {View["scene"]} scene */
  async remove({ cluster, nodes }) {
    const { actions } = this.app;
    const staying = nodes.filter(({ id, state }) => state.status !== "leaving" && !this.removed.has(id));
    const members = cluster.datacenters.find(({ name }) => name === this.datacenter.value)?.racks.flat();
    const newest = staying.findLast(({ id, state }) => !leads(state) && (members?.includes(id) ?? true));
    const count = staying.length - 1;
    if (!newest || count < 1) return;

    this.removed.add(newest.id);
    // They're sent together, so that another click can't come between them.
    const answers = await Promise.all(removal(cluster, newest.id, count).map((command) => actions.send(command)));
    const answer = answers.at(-1);
    if (!answer || "error" in answer) this.removed.delete(newest.id);
  }

  /** @param {View} view */
  draw({ scene: { cluster, nodes } }) {
    for (const id of this.removed) if (!nodes.some((node) => node.id === id)) this.removed.delete(id);

    const { can_change_members } = protocolOf(cluster);
    const copies = usesRing(cluster) ? t("nodes.some_store", { n: cluster.n }) : t("nodes.all_store");
    setText(byId("how-many-nodes", HTMLElement), t("settings.nodes", {}, cluster.nodes));
    setText(byId("nodes-note", HTMLElement), can_change_members ? copies : t("settings.fixed_members"));
    this.addButton.hidden = !can_change_members;
    this.removeButton.hidden = !can_change_members;
    this.removeButton.ariaDisabled = String(cluster.nodes === 1);
    this.datacenter.hidden = cluster.datacenters.length < 2;
    options(
      this.datacenter,
      cluster.datacenters.map(({ name }) => [name, sampleText(name)]),
    );
    this.drawList(nodes);
  }

  /** @param {View["scene"]["nodes"]} nodes */
  drawList(nodes) {
    const { list } = this;
    list.hidden = nodes.length <= FEW_NODES;
    if (list.hidden) return;
    const ids = ["", ...nodes.map(({ id }) => id)];
    options(
      list,
      ids.map((id) => [id, id || t("nodes.inspect")]),
    );
    const selected = ids.find((id) => this.app.selection.is("node", id)) ?? "";
    if (list.value !== selected) list.value = selected;
  }
}
