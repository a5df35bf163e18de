/**
 * The switch that says who sends a write to the replicas.
 *
 * @import { App, Part, View } from "../../app.js"
 */
import { byId, setText } from "../../lib/dom.js";
import { uses } from "../../lib/protocols.js";
import { t, textOr } from "../../lib/words.js";
import { RequestedSettings } from "./requested.js";

/** @implements {Part} */
export class StrategySwitch {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.requested = new RequestedSettings(app);
    this.fields = [...byId("strategy", HTMLElement).querySelectorAll("input")];
    for (const field of this.fields) field.addEventListener("change", () => void this.choose(field.value));
  }

  /** @param {string} strategy */
  async choose(strategy) {
    const { app } = this;
    const cluster = app.view?.scene.cluster;
    // With a leader, every node has a copy.
    const changes = { strategy, ...(cluster && !uses({ strategy }, "n") && { n: cluster.nodes }) };
    const answer = await this.requested.send(changes);
    if (answer?.error?.code !== "not_portable") return;
    const { startOver } = await import("./more_settings.js");
    await this.requested.send(changes, startOver(app, changes));
  }

  /** @param {View} view */
  draw(view) {
    const { strategy } = this.requested.shownIn(view);
    for (const field of this.fields) field.checked = field.value === strategy;
    setText(
      byId("strategy-means", HTMLElement),
      textOr(`strategy.${strategy}.means`, t("strategy.other", { strategy })),
    );
  }
}
