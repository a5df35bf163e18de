/**
 * The controls that only some clusters have: consistency levels, and the copies in each data center.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { ClusterState } from "../../wire.js"
 */
import { html, live, nothing } from "lit";
import { byId } from "../../lib/dom.js";
import { hasLevels } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { sampleText, t } from "../../lib/words.js";
import { labelOf } from "../../model/setting_names.js";
import { RequestedSettings } from "./requested.js";
import { settingField } from "./setting_fields.js";

/** @implements {Part} */
export class LevelControls {
  /** @param {App} app */
  constructor(app) {
    this.levels = app.boot.settings.filter(({ name }) => name === "write_level" || name === "read_level");
    this.requested = new RequestedSettings(app);
  }

  /** @param {View} view */
  draw(view) {
    const cluster = this.requested.shownIn(view);
    const levels = hasLevels(cluster) ? this.levels : [];
    const fields = levels.map((setting) => {
      const { name } = setting;
      const level = Reflect.get(cluster, name);
      const onChange = (/** @type {string} */ value) => void this.requested.send({ [name]: value });
      return html`<div><label>${labelOf(name)}
        ${settingField(setting, level, { id: `set-${name}`, description: `means-${name}`, onChange })}</label>
        <p class="soft" id="means-${name}">${t(`level.${level}`)}</p></div>`;
    });
    show(
      html`${fields.length ? html`<div class="fields levels">${fields}</div>` : nothing}
      ${cluster.datacenters.map((_, i) => this.copies(cluster, i))}`,
      byId("levels", HTMLElement),
    );
  }

  /** The slider for the copies in one data center. @param {ClusterState} cluster @param {number} index */
  copies({ datacenters }, index) {
    const datacenter = /** @type {ClusterState["datacenters"][number]} */ (datacenters[index]);
    const changes = (/** @type {Event} */ { target }) => ({
      datacenters: datacenters.with(index, {
        ...datacenter,
        n: /** @type {HTMLInputElement} */ (target).valueAsNumber,
      }),
    });
    const hold = (/** @type {Event} */ event) => this.requested.hold(changes(event));
    const send = (/** @type {Event} */ event) => void this.requested.send(changes(event));
    return html`<label class="setting"><span>${t("datacenter.copies_in", { name: sampleText(datacenter.name) })}</span>
      <input type="range" min="0" max=${datacenter.racks.flat().length} data-copies=${datacenter.name} .value=${live(String(datacenter.n))}
        @input=${hold} @change=${send}><span class="slider-value" aria-hidden="true">${datacenter.n}</span></label>`;
  }
}
