/**
 * Settings that the user has chosen, and that the picture doesn't show yet. It's slightly behind the room, so a field
 * that followed it would jump back for a moment.
 *
 * @import { App, View } from "../../app.js"
 * @import { ClusterState } from "../../wire.js"
 */
export class RequestedSettings {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Partial<ClusterState>} */
    this.changes = {};
    /** When the last change takes effect, and in which room; null: there's no answer yet. */
    this.due = /** @type {{ at_us: number, room: string } | null} */ (null);
  }

  /** Keep values without sending them, while a slider moves. @param {Partial<ClusterState>} changes */
  hold(changes) {
    this.changes = { ...this.changes, ...changes };
    this.due = null;
    this.app.redraw();
  }

  /**
   * Send changes, and return the answer.
   * @param {Partial<ClusterState>} changes @param {Promise<any>} [answered] if they're already on their way
   */
  async send(changes, answered = this.app.actions.configure(changes)) {
    this.hold(changes);
    const sent = this.changes;
    const { room } = this.app.run;
    const answer = await answered;
    if (sent === this.changes) this.due = { at_us: answer?.at_us ?? 0, room };
    // The picture may have passed that moment before the answer arrived.
    this.app.redraw();
    return answer;
  }

  /** Return the settings that fields should show. @param {View} view @returns {ClusterState} */
  shownIn({ scene, at_us, isLive }) {
    const { due } = this;
    if (due && (!isLive || at_us >= due.at_us || due.room !== this.app.run.room)) this.changes = {};
    return { ...scene.cluster, ...this.changes };
  }
}
