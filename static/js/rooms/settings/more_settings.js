/**
 * All other settings of the cluster, from the engine's list. Each one explains its current value, and says what it was
 * before.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { ClusterState } from "../../wire.js"
 * @import { Setting } from "./setting_fields.js"
 */
import { html, nothing } from "lit";
import { byId, toast } from "../../lib/dom.js";
import { merges, ownerOf, settingOf, uses } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { capitalized, t, textOr } from "../../lib/words.js";
import { labelOf, valueText } from "../../model/setting_names.js";
import { RequestedSettings } from "./requested.js";
import { QUORUM_GROUP, settingField } from "./setting_fields.js";
import { offerToStartOver, startOver } from "./start_over.js";

/** This one comes last, and is folded. */
const EXPERT_GROUP = "expert";

/** @implements {Part} */
export class MoreSettings {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("more-settings", HTMLDetailsElement);
    this.requested = new RequestedSettings(app);
    this.box.addEventListener("toggle", () => app.redraw());
  }

  /** @param {View} view */
  draw(view) {
    if (!this.box.open) return;
    const shown = this.requested.shownIn(view);
    const before = view.timeline.versions("cluster", "cluster")[0]?.fields ?? undefined;
    const settings = this.app.boot.settings.filter(({ group }) => group !== QUORUM_GROUP);
    const section = (/** @type {string} */ name) => {
      const members = settings.filter(({ group }) => group === name);
      const title = html`<h3>${textOr(`settings.${name}`, capitalized(name))}</h3>`;
      const rows = members.map((setting) => this.row(setting, shown, settingOf(before, setting.name)));
      // A lesson only shows the settings that it needs.
      return name === EXPERT_GROUP && !this.app.introduced
        ? html`<details class="setting-group more"><summary>${title}</summary>${rows}</details>`
        : html`<section class="setting-group">${title}${rows}</section>`;
    };
    const groups = new Set(settings.map(({ group }) => group).filter((group) => group !== EXPERT_GROUP));
    show([...groups, EXPERT_GROUP].map(section), byId("settings-list", HTMLElement));
  }

  /** @param {Setting} setting @param {ClusterState} cluster @param {any} before the setting's first value */
  row(setting, cluster, before) {
    const { app } = this;
    const { name } = setting;
    const current = settingOf(cluster, name);
    const means = textOr(`setting.${name}.means`, "");
    const isIntroduced = app.introduced?.has(`settings:${name}`) ?? true;
    const reset = (/** @type {{ currentTarget: HTMLElement }} */ { currentTarget: button }) => {
      const field = /** @type {HTMLInputElement} */ (byId(`setting-${name}`, HTMLElement));
      // Move the focus before the button disappears.
      if (document.activeElement === button) field.focus();
      showNumber(field, setting, before);
      void this.request(setting, before, field);
    };
    const hasChanged = before !== undefined && before !== current;
    const resetButton = hasChanged
      ? html`<button class="button link-button" type="button"
          @click=${reset}>${t("settings.was", { value: valueText(setting, before) })}</button>`
      : nothing;
    return html`<div class="more-setting" ?hidden=${!isIntroduced || !applies(setting, cluster)}>
      <label for="setting-${name}">${labelOf(name)}</label>
      ${settingField(setting, current, {
        id: `setting-${name}`,
        description: `means-${name}`,
        onChange: (value, field) => void this.request(setting, value, field),
      })}
      ${ownerOf(name) && typeof current === "number" ? this.slider(setting, current) : nothing}
      <p class="soft" id="means-${name}">${typeof current === "string" ? textOr(`setting.${name}.${current}`, means) : means}</p>
      ${resetButton}
    </div>`;
  }

  /**
   * A slider that moves the number in a setting's field. The ranges of built-in numbers are too wide for one.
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
      .value=${valueText(setting, value)} aria-label=${labelOf(name)} @input=${move} @change=${move}>`;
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
    const changes = { [name]: value };
    const answer = isValid && (await this.requested.send(changes, changeSettings(app, changes)));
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
  // The way in which a counter or a set merges decides its versions.
  if (name === (merges(cluster) ? "versions" : "merge")) return false;
  if (!uses(cluster, name)) return false;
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
