/**
 * The groups of settings, from the engine's list, and the settings that differ from their defaults. A group explains one
 * setting at a time, so that it fits a laptop's window.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { ClusterState } from "../../wire.js"
 * @import { Setting } from "./setting_fields.js"
 */
import { html, live, nothing, repeat } from "lit";
import { byId, isRendered, setText, toast } from "../../lib/dom.js";
import { merges, ownerOf, settingOf, uses, usesRing } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { t, textOr } from "../../lib/words.js";
import { labelOf, valueText } from "../../model/setting_names.js";
import { RequestedSettings } from "./requested.js";
import { QUORUM_GROUP, settingField } from "./setting_fields.js";
import { offerToStartOver, startOver } from "./start_over.js";

/** The interval that automatic gossip starts with. It's long enough to follow at normal speed. */
const GOSSIP_EVERY_US = 20_000;

/**
 * The settings whose effect depends on more than the protocol and their `needs`.
 * @type {Record<string, (cluster: ClusterState) => boolean>}
 */
const CONDITIONS = {
  // The way in which a counter or a set merges decides its versions.
  versions: (cluster) => !merges(cluster),
  merge: merges,
  timestamps: ({ versions }) => versions === "clock",
  ties: ({ versions }) => versions === "clock",
  vnodes: usesRing,
  distance_us: ({ datacenters }) => datacenters.length < 2,
};

/** @implements {Part} */
export class MoreSettings {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("more-rows", HTMLDetailsElement);
    this.groups = /** @type {HTMLDetailsElement[]} */ ([...this.box.querySelectorAll(".setting-group")]);
    this.changedList = byId("changed-settings", HTMLElement);
    this.requested = new RequestedSettings(app);
    /** The setting that the user has last pointed at, or focused. */
    this.explained = "";
  }

  /** @param {View} view */
  draw(view) {
    const { boot } = this.app;
    const introduced = view.mode.controls;
    const cluster = this.requested.shownIn(view);
    const versions = view.timeline.versions("cluster", "cluster").map(({ fields }) => fields ?? cluster);
    const [first = cluster] = versions;
    const settings = boot.settings.filter(
      ({ name, group }) => group !== QUORUM_GROUP && (introduced?.has(`settings:${name}`) ?? true),
    );
    const changed = settings.filter((setting) => settingOf(cluster, setting.name) !== this.defaultOf(setting, first));
    this.drawChanged(changed, cluster, first);
    if (!this.box.open) return;

    // Once a run has set a setting, its field stays, even if it goes back to its default.
    const wasSet = (/** @type {Setting} */ { name, defaults }) =>
      versions.some((version) => settingOf(version, name) !== defaults[0]);
    const offered = settings.filter(
      (setting) => applies(setting, cluster) && (setting.in_panel || introduced || wasSet(setting)),
    );
    for (const group of this.groups) {
      const members = offered.filter((setting) => setting.group === group.dataset.group);
      group.hidden = members.length === 0;
      const body = byId(`fields-${group.dataset.group}`, HTMLElement);
      const wasEmpty = body.childElementCount === 0;
      show(this.group(members, cluster, changed), body);
      // On a slow connection, a group is opened before this script is there.
      if (wasEmpty && group.open && !introduced) group.scrollIntoView({ block: "nearest" });
    }
  }

  /**
   * Return the value that a setting goes back to. That's the run's first one, unless a link has chosen it.
   * @param {Setting} setting @param {ClusterState} first
   */
  defaultOf({ name, defaults }, first) {
    const { boot, joined, mode } = this.app;
    const value = settingOf(first, name);
    if (mode.lesson) return value;
    const scenario = boot.scenarios.find((candidate) => candidate.name === joined?.scenario);
    const usual = [scenario?.relies_on[name] ?? ownerOf(name)?.own[name] ?? defaults[0], ...defaults];
    return usual.includes(value) ? value : usual[0];
  }

  /** @param {Setting[]} changed @param {ClusterState} cluster @param {ClusterState} first */
  drawChanged(changed, cluster, first) {
    const item = (/** @type {Setting} */ setting) => {
      const { name } = setting;
      const usual = this.defaultOf(setting, first);
      const facts = { setting: labelOf(name), value: valueText(setting, settingOf(cluster, name)) };
      return html`<li data-setting=${name}>
        <span id="changed-${name}">${t(applies(setting, cluster) ? "settings.is" : "settings.is_unused", facts)}</span>
        <button class="button link-button" type="button" aria-describedby="changed-${name}"
          @click=${() => this.reset(setting, usual)}>${t("settings.was", { value: valueText(setting, usual) })}</button>
      </li>`;
    };
    // In a counter or a set, the versions only follow from another setting.
    const listed = changed.filter(({ name }) => name !== "versions" || !merges(cluster));
    show(
      repeat(listed, ({ name }) => name, item),
      this.changedList,
    );
    this.changedList.hidden = listed.length === 0;
    setText(byId("changed-count", HTMLElement), listed.length ? t("settings.changed_count", {}, listed.length) : "");
  }

  /** @param {Setting} setting @param {unknown} value */
  reset(setting, value) {
    const field = document.getElementById(`setting-${setting.name}`);
    if (field instanceof HTMLInputElement) showNumber(field, setting, value);
    // Move the focus before the button disappears.
    const rows = [byId(`settings-${setting.group}`, HTMLElement), this.box];
    const near = [field?.querySelector("input") ?? field, ...rows.map((row) => row.querySelector("summary"))];
    if (this.changedList.contains(document.activeElement)) near.find((place) => place && isRendered(place))?.focus();
    void this.change(setting, value);
  }

  /** @param {Setting[]} members @param {ClusterState} cluster @param {Setting[]} changed */
  group(members, cluster, changed) {
    const explained = members.find(({ name }) => name === this.explained) ?? members[0];
    const row = (/** @type {Setting} */ setting) => {
      const explain = () => {
        if (this.explained === setting.name) return;
        this.explained = setting.name;
        this.app.redraw();
      };
      return html`<div class="more-setting" ?data-changed=${changed.includes(setting)} @focusin=${explain}
        @pointermove=${explain} @click=${explain}>${this.controls(setting, settingOf(cluster, setting.name))}</div>`;
    };
    const help = (/** @type {Setting} */ setting) => {
      const { name } = setting;
      const means = textOr(`setting.${name}.means`, "");
      const text = setting.choices ? textOr(`setting.${name}.${settingOf(cluster, name)}`, means) : means;
      return html`<p class="soft" ?data-explained=${setting === explained && text}><b>${labelOf(name)}</b>
        <span id="means-${name}">${text}</span></p>`;
    };
    return html`${repeat(members, ({ name }) => name, row)}<div class="setting-help">${members.map(help)}</div>`;
  }

  /** Return a setting's label and its field. @param {Setting} setting @param {any} value */
  controls(setting, value) {
    const { name } = setting;
    // It's what teachers ask for most, so it takes one click, and not the two of a list.
    if (name === "read_repair") return this.segments(setting, value);
    const field = html`<label for="setting-${name}">${labelOf(name)}</label>
      ${settingField(setting, value, {
        id: `setting-${name}`,
        description: `means-${name}`,
        onChange: (chosen, input) => void this.request(setting, chosen, input),
      })}`;
    if (name === "gossip_every_us") return [this.gossipSwitch(setting, value), value ? field : nothing];
    const hasSlider = typeof value === "number" && (ownerOf(name) || name === "distance_us");
    return [field, hasSlider ? this.slider(setting, value) : nothing];
  }

  /** @param {Setting} setting @param {string} value */
  segments(setting, value) {
    const { name, choices = [] } = setting;
    const segment = (/** @type {string} */ choice) => html`<label><input type="radio" name=${name} value=${choice}
      .checked=${live(choice === value)} @change=${() => this.change(setting, choice)}>${valueText(setting, choice)}</label>`;
    return html`<span id="label-${name}">${labelOf(name)}</span>
      <div class="segments" id="setting-${name}" role="radiogroup" aria-labelledby="label-${name}"
        aria-describedby="means-${name}">${choices.map(segment)}</div>`;
  }

  /** @param {Setting} setting @param {number} every_us */
  gossipSwitch(setting, every_us) {
    return html`<label for="gossip-run">${t("settings.automatic_gossip")}</label>
      <input id="gossip-run" type="checkbox" aria-describedby="means-${setting.name}" .checked=${live(every_us > 0)}
        @change=${() => this.change(setting, every_us ? 0 : GOSSIP_EVERY_US)}>`;
  }

  /**
   * A slider that moves the number in a setting's field. The ranges of most built-in numbers are too wide for one.
   * @param {Setting} setting @param {number} value
   */
  slider(setting, value) {
    const { name, min, max } = setting;
    const move = (/** @type {Event} */ { target, type }) => {
      const field = byId(`setting-${name}`, HTMLInputElement);
      field.value = /** @type {HTMLInputElement} */ (target).value;
      field.dispatchEvent(new Event(type));
    };
    return html`<input type="range" min=${valueText(setting, min)} max=${valueText(setting, max)}
      step=${ownerOf(name) ? 1 : 0.5} .value=${valueText(setting, value)} aria-label=${labelOf(name)}
      @input=${move} @change=${move}>`;
  }

  /** Send a setting's new value, and return the answer. @param {Setting} setting @param {unknown} value */
  change({ name }, value) {
    const changes = { [name]: value };
    return this.requested.send(changes, changeSettings(this.app, changes));
  }

  /**
   * Send a field's new value. If it's invalid or refused, show the cluster's value again.
   * @param {Setting} setting @param {unknown} value @param {HTMLInputElement} field
   */
  async request(setting, value, field) {
    const { app } = this;
    const { name } = setting;
    const isValid = field.checkValidity();
    if (!isValid) toast(`${labelOf(name)}: ${field.validationMessage}`);
    const answer = isValid && (await this.change(setting, value));
    if ((!answer || "error" in answer) && app.view) showNumber(field, setting, settingOf(app.view.scene.cluster, name));
    app.redraw();
  }
}

/**
 * Change settings, and return the answer. If it's too late for one of them in this run, start a branch at the
 * beginning. If the data doesn't fit another strategy, offer that.
 * @param {App} app
 * @param {Record<string, unknown>} changes
 */
export async function changeSettings(app, changes) {
  const isFixed = app.boot.settings.some(({ name, is_fixed }) => is_fixed && name in changes);
  if (isFixed && app.view?.timeline.invoked.length) {
    const answer = await startOver(app, changes);
    if (answer && !("error" in answer)) toast(t("settings.from_the_beginning"));
    return answer;
  }
  const answer = await app.actions.configure(changes);
  if (answer?.error) offerToStartOver(app, changes, answer.error);
  return answer;
}

/**
 * Return true if the protocol uses a setting, and the setting that it needs is on.
 *  @param {Setting} setting  @param {ClusterState} cluster
 */
function applies({ name, needs }, cluster) {
  if (!uses(cluster, name) || CONDITIONS[name]?.(cluster) === false) return false;
  // Hints have other causes than sloppy quorums in a protocol that has none.
  if (!needs || !uses(cluster, needs)) return true;
  const prerequisite = settingOf(cluster, needs);
  if (Array.isArray(prerequisite)) return prerequisite.length > 0;
  return Boolean(prerequisite) && prerequisite !== "never";
}

/**
 * Show a number even while its field has the focus.
 * @param {HTMLInputElement} field
 * @param {Setting} setting
 * @param {any} value
 */
function showNumber(field, setting, value) {
  if (field.type === "number") field.value = valueText(setting, value);
}
