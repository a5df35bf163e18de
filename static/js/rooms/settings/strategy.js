/**
 * The switch that says who sends a write to the replicas.
 *
 * @import { App, Part, View } from "../../app.js"
 */
import { byId, setText } from "../../lib/dom.js";
import { protocolOf } from "../../lib/protocols.js";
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
    const changes = { strategy };
    const answer = await this.requested.send(changes);
    if (!answer?.error) return;
    const { offerToStartOver } = await import("./start_over.js");
    offerToStartOver(this.app, changes, answer.error);
  }

  /** @param {View} view */
  draw(view) {
    const { strategy } = this.requested.shownIn(view);
    const option = optionFor(strategy);
    for (const field of this.fields) field.checked = field.value === option;
    setText(
      byId("strategy-means", HTMLElement),
      textOr(`strategy.${strategy}.means`, t("strategy.other", { strategy })),
    );
  }
}

/** Return who sends a write in any protocol, including those that the switch doesn't offer. @param {string} strategy */
function optionFor(strategy) {
  const { has_leader, has_coordinator } = protocolOf({ strategy });
  if (has_leader) return "leader";
  return has_coordinator ? "coordinator" : "client";
}
