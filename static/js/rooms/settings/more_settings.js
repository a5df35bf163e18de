/**
 * All other settings of the cluster, from the engine's list. Each one explains its current value, and says what it was
 * before.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { ClusterState, ConfigureCommand } from "../../protocol.js"
 * @import { Setting } from "./setting_fields.js"
 */
import { html, nothing } from "lit";
import { byId, setText, toast } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { t } from "../../lib/words.js";
import { settingField, valueText } from "./setting_fields.js";

/** The order and headings of the settings. n, w, and r are elsewhere on the page. */
const GROUPS = {
  replication: ["strategy", "versions", "vnodes"],
  operations: ["write_to", "read_from", "follower_reads", "timeout_us", "retries"],
  repair: ["read_repair", "sloppy", "suspect_after_us", "handoff_every_us"],
  gossip: ["gossip_every_us", "gossip_mode", "gossip_fanout", "gossip_digest"],
  network: ["latency", "failover_us"],
};
/** Settings that determine how data is stored. They can't change after the first operation. */
const FOUNDATIONS = new Set(["strategy", "versions", "vnodes"]);
/** Settings that only apply with a leader, without one, or with sloppy quorums. */
const WITH_LEADER = new Set(["follower_reads", "failover_us"]);
const WITHOUT_LEADER = new Set([
  "write_to",
  "read_from",
  "read_repair",
  "sloppy",
  "suspect_after_us",
  "handoff_every_us",
]);
const WITH_SLOPPY = new Set(["suspect_after_us", "handoff_every_us"]);

/** @implements {Part} */
export class MoreSettings {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("more-settings", HTMLDetailsElement);
    /**
     * Requested values, and when they take effect. Until the page shows that moment, the fields keep them.
     * @type {Map<string, { value: unknown, until_us: number }>}
     */
    this.requested = new Map();
    /** The room in which they were requested. */
    this.room = "";
    this.box.addEventListener("toggle", () => app.redraw());
    byId("add-node", HTMLButtonElement).addEventListener("click", () => void app.actions.send({ type: "add_node" }));
  }

  /** @param {View} view */
  draw({ at_us, scene: { cluster }, timeline }) {
    if (!this.box.open) return;
    setText(byId("how-many-nodes", HTMLElement), t("settings.nodes", {}, cluster.nodes));
    for (const [name, { until_us }] of this.requested)
      if (at_us >= until_us || this.room !== this.app.run.room) this.requested.delete(name);
    const before = /** @type {Record<string, any>} */ (timeline.versions("cluster", "cluster")[0]?.fields ?? {});
    const group = (/** @type {[string, string[]]} */ [group, names]) => html`<section class="setting-group">
      <h3>${t(`settings.${group}`)}</h3>
      ${this.app.boot.settings.filter(({ name }) => names.includes(name)).map((setting) => this.row(setting, cluster, before[setting.name]))}
    </section>`;
    show(Object.entries(GROUPS).map(group), byId("settings-list", HTMLElement));
  }

  /** @param {Setting} setting @param {ClusterState} cluster @param {any} before the setting's first value */
  row(setting, cluster, before) {
    const { app, requested } = this;
    const { name } = setting;
    const current = currentValue(cluster, name);
    const isIntroduced = app.introduced?.has(`settings:${name}`) ?? true;
    const reset = (/** @type {{ currentTarget: HTMLElement }} */ { currentTarget: button }) => {
      const field = /** @type {HTMLInputElement} */ (byId(`setting-${name}`, HTMLElement));
      // Move the focus before the button disappears.
      if (document.activeElement === button) field.focus();
      write(field, setting, before);
      void this.request(setting, before, field);
    };
    return html`<div class="more-setting" ?hidden=${!isIntroduced || !applies(name, cluster)}>
      <label for="setting-${name}">${t(`setting.${name}`)}</label>
      ${settingField(setting, app.boot, requested.has(name) ? requested.get(name)?.value : current, {
        id: `setting-${name}`,
        description: `means-${name}`,
        onChange: (value, field) => void this.request(setting, value, field),
      })}
      <p class="soft" id="means-${name}">${t(`setting.${name}.${typeof current === "string" ? current : "means"}`)}</p>
      ${before === undefined || before === current ? nothing : html`<button class="button quiet" type="button" @click=${reset}>${t("settings.was", { value: valueText(setting, before) })}</button>`}
    </div>`;
  }

  /** @param {Setting} setting @param {unknown} value @param {HTMLInputElement} field */
  async request(setting, value, field) {
    const { app } = this;
    const { name } = setting;
    const isValid = field.checkValidity();
    if (!isValid) toast(`${t(`setting.${name}`)}: ${field.validationMessage}`);
    const isDone = isValid && (await this.send(name, value));
    if (!isDone && app.view) write(field, setting, currentValue(app.view.scene.cluster, name));
    app.redraw();
  }

  /** @param {string} name @param {unknown} value */
  async send(name, value) {
    const { app, requested } = this;
    const isLate = FOUNDATIONS.has(name) && app.view?.timeline.invoked.length !== 0;
    // It's too late in this run, so start a branch at the beginning.
    if (isLate) app.playhead.seek(0);
    this.room = app.run.room;
    requested.set(name, { value, until_us: Infinity });
    const answer = await app.actions.send(/** @type {ConfigureCommand} */ ({ type: "configure", [name]: value }));
    const isDone = answer && !("error" in answer);
    if (isDone && "at_us" in answer) requested.set(name, { value, until_us: answer.at_us });
    else requested.delete(name);
    if (isLate && isDone) toast(t("settings.from_the_beginning"));
    if (isLate && !isDone) app.playhead.goLive();
    return isDone;
  }
}

/** @param {string} name @param {ClusterState} cluster */
function applies(name, { strategy, sloppy }) {
  if (WITH_SLOPPY.has(name) && !sloppy) return false;
  return !(strategy === "leader" ? WITHOUT_LEADER : WITH_LEADER).has(name);
}

/** @param {ClusterState} cluster @param {string} name */
function currentValue(cluster, name) {
  return /** @type {Record<string, any>} */ (cluster)[name];
}

/**
 * Show a number even while its field has the focus.
 * @param {HTMLInputElement} field
 * @param {Setting} setting
 * @param {any} value
 */
function write(field, setting, value) {
  if (field.type === "number") field.value = valueText(setting, value);
}
