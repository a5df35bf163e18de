/**
 * The nodes that are far from each client. It's next to n, w, and r, because it explains why
 * small quorums give stale reads.
 *
 * @import { App, Part, View } from "../../app.js"
 */
import { byId, setText } from "../../lib/dom.js";
import { clientName, t } from "../../lib/words.js";

/** @implements {Part} */
export class DistanceNote {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.note = byId("distance", HTMLElement);
  }

  /** @param {View} view */
  draw({ scene: { cluster, clients } }) {
    // Lessons have no distance, and several data centers have their own.
    this.note.hidden = cluster.datacenters.length > 1 || (Boolean(this.app.mode.controls) && !cluster.distance_us);
    setText(this.note, whoIsFar(clients));
  }
}

/** @param {View["scene"]["clients"]} clients */
function whoIsFar(clients) {
  const [left, right] = clients.flatMap(({ id, state: { far_nodes } }) =>
    far_nodes ? [{ client: clientName(id), nodes: span(far_nodes) }] : [],
  );
  if (!left) return t("distance.none");
  return right ? t("distance.both", { ...left, other: right.client, others: right.nodes }) : t("distance.alone", left);
}

/** Name neighbors briefly, as in "n4–n5". @param {readonly string[]} nodes */
function span(nodes) {
  return nodes.length > 1 ? `${nodes[0]}–${nodes.at(-1)}` : String(nodes[0]);
}
