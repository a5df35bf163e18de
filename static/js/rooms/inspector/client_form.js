/**
 * The form on a client's card: a key, a value, and every operation that the cluster has.
 *
 * Its options only apply to the operation that it starts, so nothing out of sight changes what a button does later.
 *
 * @import { View } from "../../app.js"
 * @import { ClusterState } from "../../wire.js"
 * @import { InspectorCard } from "./card_types.js"
 *
 * @typedef {[value: string, label: string][]} Choices
 */
import { html, live, nothing } from "lit";
import { merges, protocolOf, purges, readQuorumOf, uses } from "../../lib/protocols.js";
import { DAY_US, sampleFor, sampleText, t } from "../../lib/words.js";
import { changesIn, furtherIn, reads, typeOf } from "../../model/operations.js";
import { inOrder } from "../../model/quorums.js";
import { FIRST_KEY } from "../../model/scene.js";
import { choosesCoordinators } from "./clients.js";

/** The first one is short enough to watch. */
const TTLS_US = [10_000, DAY_US, 30 * DAY_US];
/** With more keys than this, the field suggests the others. */
const KEY_BUTTONS_MAX = 6;

/** Return false while input is paused, and for another branch. @param {InspectorCard} card */
export function takesCommands({ app }) {
  return app.mode.held === null && !(app.selection.thing?.isOther && app.comparedBranch);
}

/** @param {InspectorCard} card @param {View} view @param {string} client */
export function clientForm(card, view, client) {
  const { clients } = card;
  if (!clients.mayUse(client) || !takesCommands(card)) return nothing;
  const { cluster } = view.scene;
  const changes = changesIn(cluster);
  const [usual] = changes;
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    start(card, usual, client);
  };
  const others = [...changes.slice(1), "read", ...furtherIn(cluster).filter((type) => !typeOf(type).compares)];
  const hasValue = clients.operandOf(client, usual) !== undefined;
  return html`<form class="client-form needs-connection" data-client=${client} @submit=${submit}>
    <div class="typed">${keyField(card, view)}${hasValue ? valueField(card, cluster, client) : nothing}</div>
    <div class="row tight">
      <button class="button small primary" data-do=${usual}>${t(`clients.${usual}`)}</button>
      ${others.map((type) => operationButton(card, type, client))}
    </div>
    ${keyButtons(card, view)}
  </form>`;
}

/** @param {InspectorCard} card @param {string} type @param {string} client */
function operationButton(card, type, client) {
  return html`<button class="button small" type="button" data-do=${type} @click=${() => start(card, type, client)}
    >${t(`clients.${type}`, { expected: card.clients.expected.trim() })}</button>`;
}

/** @param {InspectorCard} card @param {string} type @param {string} client */
function start(card, type, client) {
  const options = optionsFor(type, card.input.options ?? {});
  card.close();
  card.clients.send(type, client, options);
}

/** @param {View} view */
function keysIn({ scene }) {
  return [...new Set(scene.records.map(({ key }) => key))].sort(inOrder);
}

/** @param {InspectorCard} card @param {View} view */
function keyField({ app, input }, view) {
  const choose = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
    input.key = target.value;
    app.showKey(sampleFor(target.value.trim()) || FIRST_KEY);
  };
  // What the user types must not be translated or completed under their fingers.
  const isTyped = input.key !== undefined && (sampleFor(input.key.trim()) || FIRST_KEY) === app.key;
  const keys = keysIn(view);
  return html`<label>${t("clients.key")}
    <input id="key" list="keys" maxlength="32" autocomplete="off" autocapitalize="off" spellcheck="false"
      .value=${live(isTyped ? input.key : sampleText(app.key))} @input=${choose} @focus=${selectUnless(() => input.key)}>
    <datalist id="keys">${keys.length > KEY_BUTTONS_MAX ? keys.map((key) => html`<option value=${sampleText(key)}></option>`) : nothing}</datalist>
  </label>`;
}

/** @param {InspectorCard} card @param {ClusterState} cluster @param {string} client */
function valueField({ clients }, cluster, client) {
  const placeholder = sampleText(clients.valueOf(client));
  const text = clients.textOf(client);
  const type = (/** @type {{ target: HTMLInputElement }} */ { target }) => clients.type(client, target.value);
  return html`<label>${t("clients.value")}
    <input id="value" maxlength=${merges(cluster) ? 16 : 64} autocomplete="off" autocapitalize="off" spellcheck="false"
      placeholder=${placeholder} .value=${live(text)} @input=${type} @focus=${selectUnless(() => clients.typed)}></label>`;
}

/** Return a handler that selects a suggestion, so that typing replaces it. @param {() => string | undefined} typed */
function selectUnless(typed) {
  return (/** @type {{ target: HTMLInputElement }} */ { target }) => {
    if (target.value !== typed()) target.select();
  };
}

/** Offer the other keys that the nodes store. @param {InspectorCard} card @param {View} view */
export function keyButtons({ app }, view) {
  const keys = keysIn(view).slice(0, KEY_BUTTONS_MAX);
  if (keys.every((key) => key === app.key)) return nothing;
  const button = (/** @type {string} */ key) => html`<button class="button small" type="button" data-key=${key}
    aria-pressed=${key === app.key} @click=${() => app.showKey(key)}>${sampleText(key)}</button>`;
  return html`<div class="row tight key-buttons" role="group" aria-label=${t("clients.keys")}>
    <span class="soft" aria-hidden="true">${t("clients.keys")}</span>${keys.map(button)}</div>`;
}

/** The options of the form's next operation. @param {InspectorCard} card @param {View} view @param {string} client */
export function optionFields(card, { scene }, client) {
  const { app, clients, input } = card;
  if (!clients.mayUse(client) || app.mode.controls?.has("how") === false) return nothing;
  const { cluster } = scene;
  const field = (/** @type {string} */ name, /** @type {string} */ label, /** @type {Choices} */ choices) => {
    const choose = (/** @type {{ target: HTMLSelectElement }} */ { target }) => {
      input.options = { ...input.options, [name]: target.value };
    };
    const option = (/** @type {Choices[number]} */ [value, text]) =>
      html`<option value=${value} ?selected=${value === input.options?.[name]}>${text}</option>`;
    return html`<label>${label} <select id="how-${name}" @change=${choose}>${choices.map(option)}</select></label>`;
  };
  /** @param {string} usual the label of the first choice, which changes nothing @param {readonly unknown[]} values @returns {Choices} */
  const choices = (usual, values) => [["", usual], ...values.map((value) => choice(value))];
  const nodes = scene.nodes.map(({ id }) => id);
  const sizes = Array.from({ length: cluster.n }, (_, i) => i + 1);
  const asSet = (/** @type {number} */ count) => t("clients.as_set", { count });

  const fields = [];
  if (choosesCoordinators(cluster)) fields.push(coordinatorField(card, client, nodes));
  else if (protocolOf(cluster).has_coordinator)
    fields.push(field("via", t("clients.via"), choices(t("clients.as_usual"), nodes)));
  if (clients.readsFromNodes(cluster))
    fields.push(field("read_from", t("clients.read_from"), choices(t("clients.as_usual"), nodes)));
  if (uses(cluster, "w")) fields.push(field("w", t("clients.w"), choices(asSet(cluster.w), sizes)));
  if (uses(cluster, "r")) fields.push(field("r", t("clients.r"), choices(asSet(readQuorumOf(cluster)), sizes)));
  for (const { name, choices: levels = [] } of app.boot.settings) {
    if (!["write_level", "read_level"].includes(name) || !uses(cluster, name)) continue;
    fields.push(
      field(name, t(`setting.${name}`), choices(t("level.as_set", { level: Reflect.get(cluster, name) }), levels)),
    );
  }
  if (purges(cluster) && cluster.datatype === "register") {
    const ttls = TTLS_US.map((ttl_us) => choice(ttl_us, t("upkeep.ttl", { ttl_us })));
    fields.push(field("ttl", t("clients.ttl"), [["", t("upkeep.no_ttl")], ...ttls]));
  }
  const conditional = furtherIn(cluster).find((type) => typeOf(type).compares);
  return html`<div class="fields">${fields}</div>
    ${conditional ? html`<div class="typed">${expectedField(card)}${operationButton(card, conditional, client)}</div>` : nothing}`;
}

/** @param {unknown} value @param {string} [label] @returns {Choices[number]} */
const choice = (value, label = String(value)) => [String(value), label];

/** This is the same choice as with the nodes' labels, which a small card doesn't have. @param {InspectorCard} card @param {string} client @param {string[]} nodes */
function coordinatorField({ clients }, client, nodes) {
  const chosen = clients.coordinatorOf(client);
  const choose = (/** @type {{ target: HTMLSelectElement }} */ { target }) =>
    clients.choose(client, target.value || null);
  return html`<label>${t("clients.via")} <select id="how-via" @change=${choose}>
    <option value="">${t("clients.any")}</option>
    ${nodes.map((node) => html`<option value=${node} ?selected=${node === chosen}>${node}</option>`)}
  </select></label>`;
}

/** This one stays, because the button on the stage names it. @param {InspectorCard} card */
function expectedField({ app, clients }) {
  const type = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
    clients.expected = target.value;
    app.redraw();
  };
  return html`<label>${t("clients.expected")}
    <input id="how-expected" maxlength="64" autocomplete="off" autocapitalize="off" spellcheck="false"
      placeholder=${t("value.none")} .value=${live(clients.expected)} @input=${type}></label>`;
}

/**
 * Return the chosen options that apply to a type of operation, as the fields of its command.
 * @param {string} type @param {Record<string, string>} chosen
 */
function optionsFor(type, chosen) {
  const { quorum, takes_value, compares } = typeOf(type);
  const read_from = reads(type) && !compares ? chosen.read_from : "";
  const level = chosen[quorum === "w" ? "write_level" : "read_level"];
  return {
    ...(chosen.via && !read_from && { via: chosen.via }),
    ...(read_from && { read_from }),
    ...(chosen[quorum] && !read_from && { [quorum]: Number(chosen[quorum]) }),
    ...(level && { level }),
    ...(chosen.ttl && takes_value && !compares && { ttl_us: Number(chosen.ttl) }),
  };
}
