/**
 * Compare two clusters side by side: their first difference, their verdicts, and their costs so far. The other cluster
 * is a branch, or repeats this run with other settings.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Scene } from "../../model/scene.js"
 * @import { Timeline } from "../../model/timeline.js"
 * @import { ClusterState, ConfigureCommand } from "../../wire.js"
 *
 * @typedef {Omit<ConfigureCommand, "type">} SettingChanges
 * @typedef {{ row: number, name: string, value: any }} ChosenSetting a setting of the other cluster; `row` identifies its row
 * @typedef {{ at_us: number, texts: string[] }} Difference with a sentence for each side
 */
import { html, keyed, live, nothing, repeat } from "lit";
import { announce } from "../../lib/announcer.js";
import { byId, setText } from "../../lib/dom.js";
import { configure, hasLevels, protocolOf, protocols, settingOf, uses } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { joinSentences, milliseconds, t, withClientNames, withPeriod } from "../../lib/words.js";
import { lineText, outcomeName, outcomeOf, staleText, valuesOf, what } from "../../model/descriptions.js";
import { reads } from "../../model/operations.js";
import { nameOf, valueText } from "../../model/setting_names.js";
import { talliesOf } from "../../model/statistics.js";
import { settingField } from "../settings/setting_fields.js";
import { sideNames } from "./comparison_titles.js";
import { SIGNS } from "./verdict.js";

/** @implements {Part} */
export class Comparison {
  everyMs = 200;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("sides", HTMLElement);
    /** The last stale read of the other cluster that was announced. The caption may only be about the first. */
    this.staleNotice = "";
    byId("end-comparing", HTMLButtonElement).addEventListener("click", () => this.end());
  }

  end() {
    const { app } = this;
    if (app.comparedBranch) {
      app.comparedBranch = null;
      app.redraw();
    } else {
      void app.connection.command({ type: "compare", settings: null });
    }
    // The button is gone. Keyboard users continue at the time bar.
    byId("run", HTMLButtonElement).focus();
  }

  /** @param {View} view */
  draw(view) {
    const { other, scene, timeline, at_us } = view;
    this.box.hidden = !other;
    if (!other) return;
    const [latestRead = ""] = other.scene.operations.find(([, { type }]) => reads(type)) ?? [];
    const staleNotice = other.scene.strip ? "" : staleText(other.timeline, latestRead, at_us);
    const names = sideNames(view);
    if (staleNotice && staleNotice !== this.staleNotice)
      announce(joinSentences([withPeriod(names[1]), staleNotice]), this);
    this.staleNotice = staleNotice;

    const findDifference = other.branchNames ? firstDifferentEvent : firstDifferentResult;
    const difference = findDifference([timeline, other.timeline], at_us);
    const sameCode = other.branchNames ? "sides.same_events" : "sides.same_results";
    const lead = difference ? t("sides.differ", { ms: milliseconds(difference.at_us) }) : t(sameCode);
    // The page's header has this cluster's verdict. The same good news twice more would hide the difference.
    const hasVerdicts = [scene, other.scene].some(({ verdict }) => verdict && verdict.word !== "ok");
    show(
      html`<p class="sides-lead">${lead}</p>
        ${[view, other].map(
          (side, i) => html`<section class="side">
            <h2>${names[i]}</h2>
            ${difference ? html`<p class="side-difference">${difference.texts[i]}</p>` : nothing}
            ${hasVerdicts ? verdictOf(side.scene) : nothing} ${costsOf(side.timeline, at_us)}
          </section>`,
        )}`,
      /** @type {HTMLElement} */ (this.box.firstElementChild),
    );
  }
}

/**
 * Return the first event that happens in only one of two branches.
 * @param {Timeline[]} timelines @param {number} at_us @returns {Difference | null}
 */
function firstDifferentEvent(timelines, at_us) {
  // In a long run, each timeline has dropped its own share of the past.
  const from_us = Math.max(...timelines.map((timeline) => timeline.from_us));
  const logs = timelines.map((timeline) =>
    timeline.notesBy(at_us, Infinity).filter((line) => !from_us || line.at_us > from_us),
  );
  for (let index = 0; logs.some((log) => log[index]); index++) {
    const lines = logs.map((log) => log[index]);
    if (JSON.stringify(lines[0]) === JSON.stringify(lines[1])) continue;
    const first_us = Math.min(...lines.map((line) => line?.at_us ?? Infinity));
    const texts = timelines.map((timeline, i) => {
      const line = lines[i];
      if (line?.at_us !== first_us) return t("sides.nothing");
      return lineText(timeline, line);
    });
    return { at_us: first_us, texts };
  }
  return null;
}

/**
 * Return the first operation that ends differently. With other settings, nearly every event differs a little.
 * @param {Timeline[]} timelines @param {number} at_us @returns {Difference | null}
 */
function firstDifferentResult(timelines, at_us) {
  for (const id of timelines[0]?.invoked ?? []) {
    const results = timelines.flatMap((timeline) => {
      const state = timeline.at("operation", id, at_us);
      if (!state || state.responded_us === null) return [];
      const value = reads(state.type) && state.outcome === "ok" ? ` (${valuesOf(state)})` : "";
      const result = outcomeName(outcomeOf(timeline, id, state), state) + value;
      return [{ at_us: state.responded_us, text: t("sides.result", { what: what(state), result }) }];
    });
    const texts = results.map(({ text }) => text);
    if (new Set(texts).size > 1) return { at_us: Math.max(...results.map((result) => result.at_us)), texts };
  }
  return null;
}

/** @param {Scene} scene */
function verdictOf({ verdict }) {
  const text = verdict
    ? `${SIGNS[verdict.word]} ${t(`check.${verdict.code}`, withClientNames(verdict.facts))}`
    : t("sides.no_verdict");
  return html`<p class="side-verdict" data-word=${verdict?.word ?? "none"}>${text}</p>`;
}

/** @param {Timeline} timeline @param {number} at_us */
function costsOf(timeline, at_us) {
  const tallies = talliesOf(timeline);
  const since_us = tallies.originOf(at_us).at_us;
  const { messages, ok, fail, unknown, write_us, read_us } = tallies.by(at_us);
  const costs = [t("sides.messages", {}, messages), t("sides.outcomes", { ok, fail, unknown })];
  if (write_us !== null) costs.push(t("sides.write", { ms: milliseconds(write_us) }));
  if (read_us !== null) costs.push(t("sides.read", { ms: milliseconds(read_us) }));
  if (since_us > 0) costs.push(t("inspector.since", { ms: milliseconds(since_us) }));
  return html`<p class="soft">${costs.join(" · ")}</p>`;
}

/**
 * The dialog that starts a comparison: the same scenario, random seed, and commands from the start, but other settings.
 */
export class ComparisonDialog {
  /** @param {App} app @param {HTMLDialogElement} dialog */
  constructor(app, dialog) {
    this.app = app;
    this.dialog = dialog;
    this.error = byId("compare-error", HTMLElement);
    this.form = byId("compare-form", HTMLFormElement);
    /** @type {ChosenSetting[]} */
    this.chosen = [];
    this.nextRow = 0;
    // Data centers have no single field.
    this.settings = app.boot.settings.filter(({ name }) => name !== "datacenters");
    byId("compare-more", HTMLButtonElement).addEventListener("click", () => {
      this.add();
      /** @type {HTMLElement | undefined} */ ([...this.form.querySelectorAll("select[data-which]")].at(-1))?.focus();
    });
    this.form.addEventListener("submit", (event) => {
      event.preventDefault();
      void this.start(Object.fromEntries(this.chosen.map(({ name, value }) => [name, value])));
    });
  }

  /** Called when the dialog opens. */
  open() {
    const cluster = this.app.view?.scene.cluster;
    if (!cluster) return;
    setText(this.error, "");
    const preset = (/** @type {[string, SettingChanges]} */ [text, settings]) =>
      html`<button class="button wraps" type="button" data-preset=${Object.keys(settings).join()}
        @click=${() => void this.start(settings)}>${text}</button>`;
    show(presets(cluster).map(preset), byId("compare-presets", HTMLElement));
    if (!this.chosen.length) this.add();
  }

  /** Add a setting. It starts with this cluster's current value. */
  add() {
    const isFree = (/** @type {string} */ name) =>
      name !== "strategy" &&
      !(name === "n" && this.currentValue("datacenters")?.length) &&
      uses(this.app.view?.scene.cluster, name) &&
      !this.chosen.some((other) => other.name === name);
    const name = this.settings.find((setting) => isFree(setting.name))?.name ?? "latency";
    this.chosen.push({ row: this.nextRow++, name, value: this.currentValue(name) });
    this.draw();
  }

  /** @param {string} name */
  currentValue(name) {
    return settingOf(this.app.view?.scene.cluster, name);
  }

  draw() {
    show(
      repeat(
        this.chosen,
        ({ row }) => row,
        (chosen) => this.row(chosen),
      ),
      byId("compare-rows", HTMLElement),
    );
  }

  /** @param {ChosenSetting} chosen */
  row(chosen) {
    const choose = (/** @type {{ target: HTMLSelectElement }} */ { target: { value: name } }) => {
      Object.assign(chosen, { name, value: this.currentValue(name) });
      this.draw();
    };
    const remove = () => {
      this.chosen = this.chosen.filter((other) => other !== chosen);
      this.draw();
      byId("compare-more", HTMLButtonElement).focus();
    };
    const onChange = (/** @type {any} */ value) => {
      chosen.value = value;
    };
    const fields = this.settings
      .filter(({ name }) => name === chosen.name)
      .map((setting) => settingField(setting, chosen.value, { label: nameOf(setting.name), onChange }));
    return html`<div class="compare-row">
      <select data-which aria-label=${t("compare.which")} @change=${choose}>
        ${this.settings.map(
          ({ name }) => html`<option value=${name}
          .selected=${live(name === chosen.name)}>${nameOf(name)}</option>`,
        )}
      </select>
      <span class="compare-value">${keyed(chosen.name, fields)}</span>
      <button class="button quiet" type="button" @click=${remove}>${t("compare.remove")}</button>
    </div>`;
  }

  /**
   * Send this to the live room even from the past, because the other cluster repeats the whole run.
   * @param {SettingChanges} settings
   */
  async start(settings) {
    setText(this.error, "");
    const answer = await this.app.connection.command({ type: "compare", settings: configure(settings) });
    if (answer && "error" in answer) setText(this.error, answer.error.sentence);
    if (!answer || "error" in answer) return;
    this.app.comparedBranch = null;
    this.dialog.close();
  }
}

/**
 * Return common comparisons that make sense for this cluster.
 * @param {ClusterState} cluster
 * @returns {[text: string, settings: SettingChanges][]}
 */
function presets(cluster) {
  const { n, w } = cluster;
  /** @type {[string, SettingChanges][]} */
  const comparisons = [];
  if (uses(cluster, "w")) {
    const otherW = w === 1 ? Math.min(3, n) : 1;
    comparisons.push([t("compare.w_instead", { other: otherW, w }), { w: otherW }]);
  }
  if (hasLevels(cluster)) {
    const weakerLevel = cluster.datacenters.length > 1 ? "LOCAL_QUORUM" : "ONE";
    const level = cluster.write_level === "QUORUM" ? weakerLevel : "QUORUM";
    comparisons.push([t("compare.level", { level }), { write_level: level, read_level: level }]);
  }
  for (const protocol of protocols) {
    if (protocol === protocolOf(cluster)) continue;
    const strategy = protocol.name;
    if (cluster.datacenters.length && !uses({ strategy }, "datacenters")) continue;
    comparisons.push([t("compare.strategy", { strategy: valueText({ name: "strategy" }, strategy) }), { strategy }]);
  }
  return comparisons;
}
