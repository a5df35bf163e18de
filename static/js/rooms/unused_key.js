/**
 * Ask the engine for the replicas of the key on the stage, if it has had no operation. Frames only have those of keys in
 * use, but “crash a replica, then write” needs them earlier.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { ClusterState, RingWalk } from "../wire.js"
 */
import { usesRing } from "../lib/protocols.js";
import { replicasAt } from "../model/scene.js";
import { Lookup } from "./inspector/lookup.js";

/** @implements {Part} */
export class UnusedKey {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Lookup<RingWalk>} */
    this.lookup = new Lookup(app);
    /** The settings and nodes that the latest question was about. @type {ClusterState | null} */
    this.cluster = null;
    /** How many changes the run had when the answer was last in doubt. */
    this.changes = 0;
  }

  /** @param {View} view */
  draw({ scene: { cluster, key }, timeline, at_us }) {
    const { lookup } = this;
    if (lookup.answer) this.accept(lookup.answer);
    if (!usesRing(cluster) || replicasAt(timeline, at_us, key) || lookup.isWaiting) return;

    // No change says when data has finished moving.
    if (this.app.unusedKey?.isMoving) this.changes = timeline.changesBy(at_us);
    const changed_us = timeline.changedAt("cluster", "cluster", at_us);
    lookup.follow(`ring?key=${encodeURIComponent(key)}`, at_us, [cluster, changed_us, this.changes]);
    if (lookup.isWaiting) this.cluster = cluster;
  }

  /** @param {RingWalk} walk */
  accept({ key, replicas, earlier, is_moving }) {
    const { app, cluster } = this;
    this.lookup.answer = null;
    if (!cluster) return;
    const nodes = is_moving && earlier.length ? earlier : replicas;
    const pending = replicas.filter((node) => !nodes.includes(node));
    app.unusedKey = { key, cluster, isMoving: is_moving, replicas: { nodes, pending } };
    app.redraw();
  }
}
