/**
 * Build it: the learner buys settings, and then watches the search attack them.
 *
 * @import { Change, DesignResult } from "../wire.js"
 * @import { Board, BoardHost, BuildChallenge, Design } from "./model.js"
 */
import { html, live } from "lit";
import { protocolOf } from "../lib/protocols.js";
import { t } from "../lib/words.js";
import { history } from "../model/history.js";
import { movesOf } from "../model/moves.js";
import { valueText } from "../model/setting_names.js";
import { Timeline } from "../model/timeline.js";
import { clusterSummary, scoreText, settingName, settingNames, settingText } from "./labels.js";
import { judge, playToResult, priceOf, textOf } from "./model.js";

const SIGNS = { met: "✓", failed: "✗", open: "○" };
const QUORUMS = ["w", "r"];

/** @implements {Board} */
export class DesignBoard {
  /** @param {BoardHost} game @param {BuildChallenge} challenge */
  constructor(game, challenge) {
    this.game = game;
    this.challenge = challenge;
    /** @type {Design} */
    this.design = Object.fromEntries(
      Object.entries(challenge.prices).map(([name, [cheapest]]) => [name, cheapest?.[0] ?? 0]),
    );
    /** The designs before each change. @type {Design[]} */
    this.earlier = [];
    this.isTesting = false;
    this.handlers = {};
    this.moveTimes = movesOf;
  }

  /** The next attempt starts from the last one's settings. */
  async start() {
    this.drawCluster();
  }

  /** Draw the nodes that have been bought, before anything has happened. */
  drawCluster() {
    const cluster = { ...this.challenge.fixed, ...this.design };
    const hasLeader = protocolOf(cluster).has_leader;
    const nodes = Array.from({ length: Number(cluster.nodes) }, (_, place) => [
      `n${place + 1}`,
      { kind: "node", place, status: "up", slow: 1, skew_us: 0, role: hasLeader && place === 0 ? "leader" : null },
    ]);
    const clients = ["A", "B"].map((id, place) => [id, { kind: "client", place, skew_us: 0 }]);
    const states = /** @type {[string, NonNullable<Change["fields"]>][]} */ ([
      ["cluster", { kind: "cluster", n: cluster.nodes, datacenters: [], ...cluster }],
      ...nodes,
      ...clients,
    ]);
    const changes = states.map(([id, fields]) => /** @type {Change} */ ({ at_us: 0, kind: fields.kind, id, fields }));
    this.game.playback.show({ timeline: Timeline.of(changes) });
  }

  /** @param {string} name @param {unknown} value */
  isTooLarge(name, value) {
    return QUORUMS.includes(name) && Number(value) > Number(this.design.nodes ?? Infinity);
  }

  /**
   * Change a setting. With fewer nodes, the quorums shrink to fit.
   *  @param {string} name  @param {Design[string]} value
   */
  choose(name, value) {
    this.earlier.push(this.design);
    this.design = { ...this.design, [name]: value };
    for (const quorum of QUORUMS) if (this.isTooLarge(quorum, this.design[quorum])) this.design[quorum] = value;
    this.drawCluster();
    this.game.resume();
  }

  get canUndo() {
    return this.earlier.length > 0;
  }

  async undo() {
    this.design = this.earlier.pop() ?? this.design;
    this.drawCluster();
  }

  /** Nothing happens in the cluster until it's tested. */
  playOn() {
    return this.submit();
  }

  async submit() {
    const { game, design } = this;
    this.isTesting = true;
    game.draw();
    try {
      const result = await judge(this.challenge, design);
      await this.replay(design, result);
      game.finish(design, result);
    } finally {
      this.isTesting = false;
    }
  }

  /** @param {Design} design @param {DesignResult} result */
  async replay(design, result) {
    const { playback } = this.game;
    const { packed, steps } = result.walkthrough;
    const recording = await history("history", { method: "POST", body: packed });
    if (!recording) throw new Error(t("challenges.offline"));
    const isChange = Object.keys(design).some((name) => design[name] !== this.design[name]);
    if (isChange) this.earlier.push(this.design);
    this.design = design;
    playback.show(recording, { to_us: steps.at(-1)?.until_us });
    playToResult(playback, result);
  }

  get price() {
    return scoreText(this.challenge, priceOf(this.challenge, this.design));
  }

  get scoreLabel() {
    return t("challenges.price", { price: this.price });
  }

  get submitLabel() {
    return this.isTesting ? t("challenges.testing") : t("challenges.test", { price: this.price });
  }

  story() {
    return textOf(this.challenge, "goal");
  }

  setup() {
    return html`<p>${t("challenges.choose")}</p>${clusterSummary(this.challenge.fixed)}`;
  }

  goal() {
    const { met = -1 } = /** @type {{ met?: number }} */ (this.game.shown?.result ?? {});
    const row = (/** @type {BuildChallenge["requirements"][number]} */ requirement, /** @type {number} */ index) => {
      // The search checks the requirements in order, and stops at the first one that fails.
      /** @type {keyof typeof SIGNS} */
      let state = "open";
      if (index < met) state = "met";
      else if (index === met) state = "failed";
      const text =
        requirement.kind === "safety"
          ? t(`challenges.requirement.${requirement.name}`)
          : t(`challenges.requirement.${requirement.operation}`, {}, requirement.crashes);
      return html`<li data-state=${state}><span role="img"
        aria-label=${t(`challenges.state.${state}`)}>${SIGNS[state]}</span> ${text}</li>`;
    };
    return html`<ul class="challenge-requirements">${this.challenge.requirements.map(row)}</ul>`;
  }

  controls() {
    return settingNames(this.challenge.prices).map((name) => this.field(name));
  }

  /** A setting's values, each with its price. @param {string} name */
  field(name) {
    const offers = this.challenge.prices[name] ?? [];
    const option = (/** @type {(typeof offers)[number]} */ [value, price]) =>
      html`<option value=${value} .selected=${live(this.design[name] === value)} ?disabled=${this.isTooLarge(name, value)}
        >${valueText({ name }, value || false)} (${scoreText(this.challenge, price)})</option>`;
    const change = (/** @type {{ target: HTMLSelectElement }} */ { target }) => {
      const [value] = offers[target.selectedIndex];
      this.game.act(() => this.choose(name, value));
    };
    return html`<label class="challenge-setting"><small>${settingName(name)}</small>
      <select name=${name} @change=${change}>${offers.map(option)}</select></label>`;
  }

  /** @param {Design} design */
  moves(design) {
    return settingNames(design).map((name) => settingText(name, design[name] || false));
  }
}
