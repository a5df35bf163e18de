/**
 * The clients' controls: a value to write, the buttons to read and write, and options for a single operation. A
 * workload sends operations automatically.
 *
 * @import { App, Part, Suggestion, View } from "../app.js"
 * @import { SceneClient } from "../model/scene.js"
 * @import { RoomCommand } from "../protocol.js"
 */
import { html, live, repeat } from "lit";
import { byId, options, setText } from "../lib/dom.js";
import { protocolOf, uses } from "../lib/protocols.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { FURTHER, typeOf } from "../model/operations.js";

/** Suggested values, in this order. */
export const VALUES = ["apple", "pear", "plum", "fig", "lime", "mango", "quince", "kiwi", "peach", "grape"];

/** With more clients than this, the list scrolls. */
const SHOWN = 5;

/** @implements {Part} */
export class ClientControls {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("clients", HTMLElement);
    this.via = byId("how-via", HTMLSelectElement);
    this.w = byId("how-w", HTMLSelectElement);
    this.r = byId("how-r", HTMLSelectElement);
    /** The next value of each client: suggested, or typed by the user. @type {Map<string, string>} */
    this.values = new Map();
    this.suggested = 0;
    /** What the lesson's step still asks for, and the room in which it does. @type {Suggestion[]} */
    this.requestedWrites = [];
    this.requestedBy = /** @type {readonly unknown[]} */ ([]);
    const key = byId("key", HTMLInputElement);
    key.addEventListener("input", () => {
      app.key = key.value.trim() || "x";
      app.redraw();
    });
    // Large clusters have many keys, so build the list only when the field gets the focus.
    key.addEventListener("focus", () => {
      const keys = new Set(app.view?.scene.records.map((record) => record.key));
      options(
        byId("keys", HTMLDataListElement),
        [...keys].sort().map((name) => [name, ""]),
      );
    });
    byId("add-client", HTMLButtonElement).addEventListener(
      "click",
      () => void app.actions.send({ type: "add_client" }),
    );
  }

  /** @param {View} view */
  draw({ scene: { cluster, nodes, clients } }) {
    const { app } = this;
    this.follow();
    const own = clients.filter(({ id }) => (app.own === null ? app.can("operate") : id === app.own));
    show(
      repeat(
        own,
        ({ id }) => id,
        (client) => this.row(client),
      ),
      this.box,
    );
    show(
      FURTHER.flatMap((type) => own.map(({ id }) => this.furtherButton(type, id))),
      byId("further-operations", HTMLElement),
    );
    this.box.classList.toggle("many", own.length > SHOWN);
    byId("how-via-row", HTMLElement).hidden = !protocolOf(cluster).has_coordinator;
    for (const name of ["w", "r"]) byId(`how-${name}-row`, HTMLElement).hidden = !uses(cluster, name);
    options(this.via, [["", t("clients.any")], ...nodes.map(({ id }) => /** @type {[string, string]} */ ([id, id]))]);
    options(this.w, counts(cluster.w, cluster.n));
    options(this.r, counts(cluster.r, cluster.n));
  }

  /** In a new step of a lesson, or if it starts over, fill in what it asks for. */
  follow() {
    const by = [this.app.suggestions, this.app.run.room];
    if (by.every((one, i) => one === this.requestedBy[i])) return;
    this.requestedBy = by;
    this.requestedWrites = [...this.app.suggestions];
    for (const client of new Set(this.requestedWrites.map((one) => one.client)))
      this.values.set(client, this.suggest(client));
  }

  /** @param {SceneClient} client */
  row({ id, state: { place } }) {
    const { app, values } = this;
    // Suggest a different value to each student, so that they can tell their writes apart.
    if (app.own !== null && !values.has(id)) this.suggested = place;
    if (!values.has(id)) values.set(id, this.suggest(id));
    const write = (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      void app.actions.write(id, app.key, values.get(id)?.trim() || this.suggest(id), {
        ...chosen("via", this.via),
        ...chosen("w", this.w),
      });
      values.set(id, this.suggest(id));
      if (app.view) this.draw(app.view);
    };
    const type = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      // A suggestion that isn't drawn yet must not replace what the user types.
      this.follow();
      values.set(id, target.value);
    };
    const read = () => void app.actions.read(id, app.key, { ...chosen("via", this.via), ...chosen("r", this.r) });
    return html`<form class="client-row client-${place % 2}" data-client=${id} @submit=${write}>
      <span class="badge" aria-label=${t("clients.name", { client: id })}>${id}</span>
      <input maxlength="64" autocomplete="off" spellcheck="false" aria-label=${t("clients.value_of", { client: id })}
        .value=${live(values.get(id) ?? "")} @input=${type}>
      <button class="button" data-do="write" aria-label=${t("clients.write_of", { client: id })}>${t("clients.write")}</button>
      <button class="button" type="button" data-do="read" aria-label=${t("clients.read_of", { client: id })}
        @click=${read}>${t("clients.read")}</button>
    </form>`;
  }

  /** Return the button for an operation that isn't in the client's row. @param {string} type @param {string} client */
  furtherButton(type, client) {
    const { app } = this;
    const { quorum, takes_value } = typeOf(type);
    const send = () => {
      const value = takes_value && { value: this.values.get(client)?.trim() || this.suggest(client) };
      const how = { ...chosen("via", this.via), ...chosen(quorum, this[quorum]) };
      void app.actions.send(/** @type {RoomCommand} */ ({ type, client, key: app.key, ...value, ...how }));
    };
    return html`<button class="button" type="button" data-do=${type}
      @click=${send}>${t(`move.${type}_key`, { client, key: app.key })}</button>`;
  }

  /** @param {string} client */
  suggest(client) {
    const place = this.requestedWrites.findIndex((one) => one.client === client);
    const [requested] = place < 0 ? [] : this.requestedWrites.splice(place, 1);
    if (requested) return requested.value;
    return /** @type {string} */ (VALUES[this.suggested++ % VALUES.length]);
  }
}

/**
 * Return the options for w or r: the cluster's setting, or a number for this operation only.
 * @param {number} usual
 * @param {number} most
 * @returns {[string, string][]}
 */
function counts(usual, most) {
  return [
    ["", t("clients.as_set", { count: usual })],
    ...Array.from({ length: most }, (_, i) => /** @type {[string, string]} */ ([String(i + 1), String(i + 1)])),
  ];
}

/**
 * Return an option of the next operation, if the user has chosen one and it applies.
 * @param {"via" | "w" | "r"} name
 * @param {HTMLSelectElement} field
 * @returns {{ via?: string, w?: number, r?: number }}
 */
function chosen(name, field) {
  if (!field.value || field.closest("label")?.hidden) return {};
  return { [name]: name === "via" ? field.value : Number(field.value) };
}

/** @implements {Part} */
export class WorkloadControls {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.rate = byId("load-rate", HTMLInputElement);
    this.reads = byId("load-reads", HTMLInputElement);
    this.keys = byId("load-keys", HTMLInputElement);
    this.isRunning = false;
    for (const field of [this.rate, this.reads, this.keys]) {
      field.addEventListener("input", () => this.read());
      field.addEventListener("change", () => this.isRunning && this.send(this.chosen));
    }
    byId("load-run", HTMLButtonElement).addEventListener("click", () => this.send(this.isRunning ? 0 : this.chosen));
    this.read();
  }

  /** Operations per second of virtual time. The slider's values are permissions of ten. */
  get chosen() {
    return Number((10 ** Number(this.rate.value)).toPrecision(2));
  }

  /** @param {number} rate */
  send(rate) {
    void this.app.actions.send({
      type: "workload",
      rate,
      read_share: Number(this.reads.value) / 100,
      keys: Number(this.keys.value),
    });
  }

  /** Show the sliders' values. */
  read() {
    const texts = [t("workload.every", { ms: interval_ms(this.chosen) }), `${this.reads.value}%`, this.keys.value];
    for (const [i, field] of [this.rate, this.reads, this.keys].entries()) {
      const text = /** @type {string} */ (texts[i]);
      setText(/** @type {HTMLElement} */ (field.nextElementSibling), text);
      field.setAttribute("aria-valuetext", text);
    }
  }

  /** @param {View} view */
  draw({ scene: { workload } }) {
    this.isRunning = workload !== null;
    setText(byId("load-run", HTMLElement), t(workload ? "workload.stop" : "workload.run"));
    setText(
      byId("load-state", HTMLElement),
      workload
        ? t("workload.runs", { ms: interval_ms(workload.rate), reads: Math.round(workload.read_share * 100) })
        : "",
    );
  }
}

/** @param {number} rate */
function interval_ms(rate) {
  return Number((1000 / rate).toPrecision(2));
}
