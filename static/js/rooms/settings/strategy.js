/**
 * The switch that says who sends a write to the replicas.
 *
 * @import { App, Part, View } from "../../app.js"
 */
import { html } from "lit";
import { byId, setText } from "../../lib/dom.js";
import { protocolOf, protocols } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { t, textOr } from "../../lib/words.js";
import { valueText } from "../../model/setting_names.js";
import { RequestedSettings } from "./requested.js";

/** @implements {Part} */
export class StrategySwitch {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.requested = new RequestedSettings(app);
    addProtocols(app);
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
    const option = this.fields.some(({ value }) => value === strategy) ? strategy : optionFor(strategy);
    for (const field of this.fields) field.checked = field.value === option;
    const ownWords = textOr(`setting.strategy.${strategy}`, t("strategy.other", { strategy }));
    setText(byId("strategy-means", HTMLElement), textOr(`strategy.${strategy}.means`, ownWords));
  }
}

/** Add an option for each protocol from a file. The built-in ones have a starting point. @param {App} app */
function addProtocols({ boot }) {
  const added = protocols.filter(({ name }) => !boot.scenarios.some(({ relies_on }) => relies_on.strategy === name));
  const option = (/** @type {{ name: string }} */ { name }) =>
    html`<label><input type="radio" name="strategy" value=${name}>${valueText({ name: "strategy" }, name)}</label>`;
  const segments = /** @type {HTMLElement} */ (byId("strategy", HTMLElement).querySelector(".segments"));
  if (added.length) show(added.map(option), segments);
}

/** Return who sends a write in any protocol, including those that the switch doesn't offer. @param {string} strategy */
function optionFor(strategy) {
  const { has_leader, has_coordinator } = protocolOf({ strategy });
  if (has_leader) return "leader";
  return has_coordinator ? "coordinator" : "client";
}
