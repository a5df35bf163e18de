/**
 * What the inspector shows for each kind of thing. It's loaded when something is first selected.
 *
 * @import { App, View } from "../../app.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { Inspection, MessageState, NodeState, OperationState, RecordState } from "../../wire.js"
 * @import { CardInput, InspectorCard } from "./card_types.js"
 * @import { ThingAction } from "./thing_actions.js"
 *
 * @typedef {{ title?: string, summary: string, body?: unknown }} Details title: replaces the thing's name
 */
import { html, keyed, live, nothing, repeat } from "lit";
import { hasLeaderQuorum, hasSiblings, highestName, protocolOf, uses } from "../../lib/protocols.js";
import { announced, facts, more, table, unlessTyped } from "../../lib/templates.js";
import { clientName, dataText, milliseconds, t, withClientNames } from "../../lib/words.js";
import { linkText, outcomeName, outcomeOf, partsText, roleName, what } from "../../model/descriptions.js";
import { carries, messageName } from "../../model/message_descriptions.js";
import { recordStandings } from "../../model/node_cards.js";
import { isOperation, typeOf, writes } from "../../model/operations.js";
import { cellsOf } from "../../model/picture.js";
import { inOrder } from "../../model/quorums.js";
import { isSameVersion, ranksAt } from "../../model/ranks.js";
import { actorsOf, endsOf, isPartitioned, linksBetween, writesIn } from "../../model/scene.js";
import { versionLabel, writerLabel } from "../../model/values.js";
import { clientForm, keyButtons, optionFields, takesCommands } from "./client_form.js";
import { Lookup } from "./lookup.js";
import { actionsOffered, perform, setLink } from "./thing_actions.js";

/** The server's limit. */
const SKEW_MAX_MS = 60_000;
const FAULTS = /** @type {const} */ (["loss", "duplicate", "reorder"]);

/**
 * Return a thing's details; null: it doesn't exist at this moment.
 * @type {Record<Thing["kind"], (card: InspectorCard, view: View, thing: Thing) => Details | null>}
 */
const DETAILS = {
  node: nodeDetails,
  client: clientDetails,
  message: messageDetails,
  link: linkDetails,
  operation: operationDetails,
};

/** Return what a thing's card shows. @param {InspectorCard} card @param {View} view @param {Thing} thing */
export function contentOf(card, view, thing) {
  const details = DETAILS[thing.kind](card, view, thing);
  const { title = nameOf(thing), summary = t("inspector.not_there"), body } = details ?? {};
  return { title, summary, body, exists: Boolean(details) };
}

/** @param {Thing} thing */
export function nameOf({ kind, id }) {
  if (kind === "client") return t("clients.name", { client: clientName(id) });
  if (kind === "message") return t("inspector.message", { id });
  const [source, target] = endsOf(id);
  return kind === "link" ? t("inspector.link", { source: clientName(source), target: clientName(target) }) : id;
}

/** @param {InspectorCard} card @param {View} view @param {Thing} thing */
function nodeDetails(card, view, thing) {
  const { id } = thing;
  const { scene } = view;
  const state = scene.nodes.find((node) => node.id === id)?.state;
  if (!state) return null;
  const records = scene.records.filter((record) => record.node === id).sort((a, b) => inOrder(a.key, b.key));
  const hints = scene.hints.filter(({ holder }) => holder === id);
  const comparesRecords = uses(scene.cluster, "gossip_digest");
  const hasInside = comparesRecords || hasLeaderQuorum(scene.cluster);
  const insideTitle = comparesRecords ? "inspector.tree" : "inspector.replication_log";
  const details = () => html`
    ${facts([{ name: t("inspector.clock"), text: clockText(view.at_us, state.skew_us) }])}
    ${records.length ? recordTable(records, view) : html`<p class="soft">${t("inspector.no_records")}</p>`}
    ${hints.length ? more(card, "hints", t("inspector.hints_held", {}, hints.length), () => hintTable(hints, scene)) : nothing}
    ${links(card, view, id)}
    ${more(card, "traffic", t("inspector.traffic"), () => traffic(view, id))}
    ${hasInside ? more(card, "tree", t(insideTitle), () => insideOf(card.app, view, id)) : nothing}`;
  return {
    summary: nodeStatus(state),
    body: html`
      ${whyLine(card, whyOfNode(view, id))}
      ${readButton(card, view, id)}
      ${card.app.mode.lesson ? nothing : keyButtons(card, view)}
      ${actions(card, view, thing, clockForm(card.app, id, state.skew_us))}
      ${more(card, "details", t("inspector.details"), details)}`,
  };
}

/** Offer a read from a node. The last client makes it, because the first one usually writes. @param {InspectorCard} card @param {View} view @param {string} node */
function readButton(card, { scene }, node) {
  const { app, clients } = card;
  const client = scene.clients.findLast(({ id }) => clients.mayUse(id))?.id;
  if (!client || !takesCommands(card) || app.mode.lesson || !clients.readsFromNodes(scene.cluster)) return nothing;
  const read = () => {
    card.close();
    clients.readFrom(client, node);
  };
  return html`<button class="button small tinted read-from needs-connection" type="button" data-do="read" @click=${read}
    >${t("clients.read_from_node", { node, client: clientName(client) })}</button>`;
}

/**
 * Say what became of the latest write of the key on screen at a node.
 * @param {View} view @param {string} node @returns {{ text: string, operation?: string }}
 */
function whyOfNode({ scene, timeline, at_us }, node) {
  const isWrite = (/** @type {OperationState} */ { type, key, applied }) =>
    key === scene.key && writes(type) && applied !== false;
  const [operation, write] = scene.operations.find(([, state]) => isWrite(state)) ?? [];
  if (!operation || !write) return { text: "" };
  const { record, replica } = scene.nodes.find(({ id }) => id === node) ?? {};
  const stored = record ? writesIn(record) : [];
  /** @type {MessageState[]} */
  const messages = timeline
    .flightsBetween(write.invoked_us, at_us)
    .flatMap(({ versions }) => versions.findLast((version) => version.at_us <= at_us)?.fields ?? [])
    .filter((message) => message.operation === operation);
  const kept = messages.findLast((message) => message.source === node && message.kept?.loser)?.kept;
  // The requests of a compare-and-set have several rounds, and most of them store nothing.
  const isDelivery = (/** @type {MessageState} */ { role, target, version }) =>
    role === "request" && target === node && version !== null && !typeOf(write.type).compares;
  const fate = messages.findLast(isDelivery)?.fate;
  const isHint = (/** @type {View["scene"]["hints"][number]} */ { holder, key, version }) =>
    holder === node && key === scene.key && isSameVersion(version, write.version);
  const hint = scene.hints.find(isHint);

  let reason = !fate || fate === "delivered" ? "lacks" : fate;
  if (stored.includes(operation)) reason = "has";
  else if (kept?.winners.every((winner) => stored.includes(winner.write))) reason = "kept";
  else if (hint) reason = "hint";
  else if (replica === false) reason = "no_replica";
  const name = t("why.node.operation", {
    type: write.type,
    client: clientName(write.client),
    value: write.value ?? "",
  });
  return {
    text: t(`why.node.${reason}`, { node, write: name, key: scene.key, target: hint?.target ?? "" }),
    operation,
  };
}

/** A sentence, and a button that explains the operation behind it. @param {InspectorCard} card @param {{ text: string, operation?: string | null }} why */
function whyLine({ app }, { text, operation }) {
  if (!text) return nothing;
  const explain = () => operation && app.revisit(operation, app.selection.thing?.isOther === true);
  return html`<p class="why-line">${text}
    ${operation ? html`<button class="button link-button" type="button" data-explains=${operation} @click=${explain}>${t("card.why")}</button>` : nothing}</p>`;
}

/** @param {InspectorCard} card @param {View} view @param {Thing} thing */
function clientDetails(card, view, thing) {
  const { id } = thing;
  const client = view.scene.clients.find((candidate) => candidate.id === id);
  if (!client) return null;
  const { state, latest } = client;
  const [operationId, operation] = latest ?? ["", null];
  const outcome = operation && outcomeName(outcomeOf(view.timeline, operationId, operation), operation);
  const details = () => html`${facts([{ name: t("inspector.clock"), text: clockText(view.at_us, state.skew_us) }])}
    ${links(card, view, id)}`;
  return {
    summary: outcome ? "" : t("inspector.idle"),
    body: html`
      ${clientForm(card, view, id)}
      ${whyLine(card, { text: operation ? `${what(operation)}: ${outcome}.` : "", operation: operationId })}
      ${actions(card, view, thing, clockForm(card.app, id, state.skew_us), optionFields(card, view, id))}
      ${more(card, "details", t("inspector.details"), details)}`,
  };
}

/** @param {InspectorCard} card @param {View} view @param {Thing} thing */
function messageDetails(card, view, thing) {
  const { timeline, at_us } = view;
  const state = timeline.at("message", thing.id, at_us);
  if (!state) return null;
  const { type, operation, source, target, fate, due_us, bytes, distance_us } = state;
  const versions = timeline.versions("message", thing.id);
  // When a held message is released, its `sent_us` moves forward. So take the time from the first version.
  const { sent_us } = versions[0].fields;
  const changed_us = timeline.changedAt("message", thing.id, at_us);
  const at = (/** @type {number} */ us) => t("inspector.at", { ms: milliseconds(us) });
  const cause = operation && timeline.at("operation", operation, at_us);
  const details = () =>
    facts([
      { name: t("inspector.carries"), text: carries(state, timeline) },
      { name: t("inspector.sent"), text: at(sent_us) },
      { name: t("inspector.due"), text: fate === "in_flight" ? at(due_us) : "" },
      { name: t("inspector.ended"), text: fate === "in_flight" || fate === "held" ? "" : at(changed_us) },
      {
        name: t("inspector.distance"),
        text: distance_us ? t("inspector.distance_adds", withClientNames({ distance_us, source, target })) : "",
      },
      { name: t("inspector.size"), text: t("inspector.size_bytes", { bytes }) },
    ]);
  return {
    summary: `${messageName(type, state.cause)}, ${arrow(source, target)} · ${t(`fate.${fate}`, { target: clientName(target) })}`,
    body: html`
      ${whyLine(card, { text: cause ? t("why.message", { operation: what(cause) }) : "", operation })}
      ${actions(card, view, thing)}
      ${more(card, "details", t("inspector.details"), details)}`,
  };
}

/** @param {InspectorCard} card @param {View} view @param {Thing} thing */
function linkDetails(card, view, thing) {
  const [source, target] = endsOf(thing.id);
  const actors = actorsOf(view.scene);
  if (!actors.includes(source) || !actors.includes(target)) return null;
  const { there, back } = linksBetween(view.scene, source, target);
  const fault = isPartitioned(view.scene.partition, source, target) ? "link_state.parted" : "link_state.not_whole";
  return {
    summary: t(there || back ? fault : "link_state.whole"),
    body: html`
      ${facts([
        { name: arrow(source, target), text: linkText(there) },
        { name: arrow(target, source), text: linkText(back) },
      ])}
      ${actions(card, view, thing, faultSliders(card, view, thing.id))}`,
  };
}

/** Quorums explain an operation, in why.js. @param {InspectorCard} _card @param {View} view @param {Thing} thing */
function operationDetails(_card, { timeline, at_us }, { id }) {
  const state = timeline.at("operation", id, at_us);
  return state && { title: what(state), summary: id };
}

/**
 * A thing's actions as buttons: the common ones in a row, the others in an expandable section with other settings.
 * Disabled buttons stay focusable, so that everyone can find out why they're disabled.
 * @param {InspectorCard} card @param {View} view @param {Thing} thing
 * @param {unknown} [faults] fields for those who may break things @param {unknown} [options] fields for everyone
 */
function actions(card, view, thing, faults = nothing, options = nothing) {
  const { app, input } = card;
  if (view.scene.session || (thing.isOther && app.comparedBranch)) return nothing;
  // A client has a form for its operations.
  const offered = actionsOffered(app, thing, view).filter(({ code }) => !isOperation(code));
  const row = (/** @type {ThingAction["group"]} */ group) => {
    const members = offered.filter((action) => action.group === group);
    if (!members.length) return nothing;
    const name = t(`action.group.${group}`);
    // A button that turns into its opposite (crash, restart) has the same key. So it keeps its position and the focus.
    return html`<div class="row tight action-row ${group}" role="group" aria-label=${name}>
      ${group === "speed" ? html`<span class="row-name">${name}</span>` : nothing}
      ${repeat(
        members,
        ({ code, key }) => (group === "main" && key ? key : code),
        (action) => button(card, thing, action),
      )}
    </div>`;
  };
  const explain = (/** @type {Event} */ event) => explainDisabledButton(card, event);
  const ownFaults = app.can("break") ? faults : nothing;
  const hasMore = options !== nothing || ownFaults !== nothing || offered.some(({ group }) => group !== "main");
  const moreActions = () => html`${options}${row("speed")}${row("network")}${row("rest")}${ownFaults}`;
  return html`<div class="actions needs-connection" @pointerover=${explain} @pointerleave=${explain} @focusin=${explain}
    @focusout=${explain}>
    ${row("main")}
    <p class="card small floating why-not" ${announced}>${offered.find(({ code }) => code === input.explained)?.why}</p>
    ${hasMore ? more(card, "actions", t("action.more"), moreActions) : nothing}
  </div>`;
}

/**
 * Explain a disabled button while the pointer is on it, or while it has the keyboard focus. The text floats below the
 * button. If it took up space, it would push the button away from the pointer.
 * @param {InspectorCard} card @param {Event} event of the pointer or the focus, on the box around the buttons
 */
function explainDisabledButton(card, { type, target, currentTarget }) {
  const box = /** @type {HTMLElement} */ (currentTarget);
  if (type.startsWith("focus") && box.matches(":hover")) return;
  const element =
    type === "pointerover" ? /** @type {Element} */ (target) : document.activeElement?.closest(":focus-visible");
  const disabled = /** @type {HTMLElement | null} */ (element?.closest("[aria-disabled]"));
  if (disabled) box.style.setProperty("--button-bottom", `${disabled.offsetTop + disabled.offsetHeight}px`);

  const actionCode = disabled?.dataset.action;
  if (actionCode === card.input.explained) return;
  card.input.explained = actionCode;
  card.redraw();
}

/** @param {InspectorCard} card @param {Thing} thing @param {ThingAction} action */
function button(card, thing, action) {
  const { code, label, key, why, pressed } = action;
  const press = () => {
    // As a menu does, it makes way for what happens next.
    if (!why) card.close();
    void perform(card.app, thing, action);
  };
  return html`<button class="button small" type="button" data-action=${code}
    title=${why ?? (key ? t("action.key", { key }) : nothing)}
    aria-disabled=${why ? "true" : nothing} aria-description=${why ?? nothing} aria-pressed=${pressed ?? nothing}
    aria-keyshortcuts=${key ?? nothing}
    @click=${press}>${label}</button>`;
}

/**
 * The clock skew of a node or client, as a number that the user can set.
 * @param {App} app
 * @param {string} actor
 * @param {number} skew_us
 */
function clockForm(app, actor, skew_us) {
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    const { value } = /** @type {HTMLInputElement} */ (/** @type {HTMLFormElement} */ (event.target).elements[0]);
    void app.actions.send({ type: "skew", actor, skew_us: Math.round(Number(value) * 1000) });
  };
  return keyed(
    actor,
    html`<form class="row skew" @submit=${submit}>
    <label>${t("inspector.skew")} <input type="number" min=${-SKEW_MAX_MS} max=${SKEW_MAX_MS} step="any" required
      ${unlessTyped(String(skew_us / 1000))}> ${t("inspector.ms")}</label>
    <button class="button small">${t("inspector.set")}</button>
  </form>`,
  );
}

/** The probabilities of a link's faults. @param {InspectorCard} card @param {View} view @param {string} id */
function faultSliders(card, { scene }, id) {
  const { input } = card;
  const [source, target] = endsOf(id);
  const both = [
    { from: source, to: target },
    { from: target, to: source },
  ];
  const ways = input.way ? both.filter(({ from }) => from === input.way) : both;
  const change = (/** @type {CardInput} */ changed) => {
    Object.assign(input, changed);
    card.redraw();
  };
  const send = (/** @type {string} */ fault, /** @type {string} */ percent) => {
    const commands = ways.map(({ from, to }) => setLink(scene, from, to, { [fault]: Number(percent) / 100 }));
    return perform(card.app, { kind: "link", id }, { commands });
  };
  const slider = (/** @type {typeof FAULTS[number]} */ fault) => {
    const share = Math.max(...ways.map(({ from, to }) => linksBetween(scene, from, to).there?.[fault] ?? 0));
    // Frames don't move a slider that the user is moving.
    const percent = input.slider?.fault === fault ? input.slider.percent : String(Math.round(share * 100));
    const onMove = (/** @type {ChangeEvent} */ event) => change({ slider: { fault, percent: event.target.value } });
    const onRelease = (/** @type {ChangeEvent} */ event) => {
      delete input.slider;
      void send(fault, event.target.value);
    };
    return html`<label class="setting"><span>${t(`inspector.${fault}`)}</span>
      <input type="range" min="0" max="100" step="5" data-fault=${fault} aria-valuetext="${percent}%"
        .value=${live(percent)} @input=${onMove} @change=${onRelease}>
      <span class="slider-value" aria-hidden="true">${percent}%</span></label>`;
  };
  const chooseWay = (/** @type {ChangeEvent} */ event) => change({ way: event.target.value || undefined });
  const oneWayOptions = both.map(({ from, to }) => html`<option value=${from}>${arrow(from, to)}</option>`);
  const wayField = html`<select @change=${chooseWay}>
      <option value="">${t("inspector.both_ways")}</option>${oneWayOptions}
    </select>`;
  return html`<div class="sliders">
    <label class="way">${t("inspector.way")} ${keyed(id, wayField)}</label>
    ${FAULTS.map(slider)}
  </div>`;
}

/** @typedef {{ target: HTMLInputElement | HTMLSelectElement }} ChangeEvent */

/**
 * The links of a node or client. Each row shows a link's faults and opens its card.
 * @param {InspectorCard} card
 * @param {View} view
 * @param {string} id
 */
function links(card, { scene, selection }, id) {
  const rows = actorsOf(scene)
    .filter((other) => other !== id)
    .map((other) => ({ other, faults: faultsBetween(scene, id, other) }));
  const open = (/** @type {string} */ other) => {
    selection.select("link", `${id}>${other}`, selection.thing?.isOther);
    void card.enter();
  };
  const item = (/** @type {(typeof rows)[number]} */ { other, faults }) => html`<li class=${faults ? "broken" : ""}>
      <button class="button link-button to" type="button" data-to=${other}
        @click=${() => open(other)}><span class="who">${clientName(id)} ⇄ ${clientName(other)}</span><span class="how">${faults || t("link_state.whole")}</span></button>
    </li>`;
  const list = () => html`
    <ul class="link-rows">${repeat(rows, ({ other }) => other, item)}</ul>`;
  const brokenCount = rows.filter(({ faults }) => faults).length;
  return more(card, "links", t("inspector.links_broken", { all: rows.length }, brokenCount), list);
}

/**
 * Describe both directions of a link; "": no faults.
 * @param {View["scene"]} scene
 * @param {string} id
 * @param {string} other
 */
function faultsBetween(scene, id, other) {
  const { there, back } = linksBetween(scene, id, other);
  if (there?.cut && back?.cut) return t("link_state.cut_both");
  return [there && `→ ${linkText(there)}`, back && `← ${linkText(back)}`].filter(Boolean).join(", ");
}

/** @param {string[]} ends */
const arrow = (...ends) => ends.map(clientName).join(" → ");

/** @param {string[]} names */
const heads = (...names) => names.map((name) => t(`inspector.${name}`));

/** @param {RecordState[]} records @param {View} view */
function recordTable(records, view) {
  const { cluster } = view.scene;
  const rows = records.map((record) => {
    const { key, value, version, siblings, parts, vectors } = record;
    if (parts) return [dataText(key), dataText(value), partsText(parts)];
    const values = siblings.length ? siblings : [{ value, version }];
    const versions = vectors
      ? vectors.kept.map(({ vector }) => cellsOf(vector, Object.keys(vectors.merged.highest)).join(" "))
      : values.map((sibling) => versionLabel(sibling.version, cluster) || writerLabel(sibling.version));
    return [
      dataText(key),
      values.map((sibling) => dataText(sibling.value)).join(" / "),
      versions.join(" / "),
      freshnessText(record, view),
    ];
  });
  const lastColumns = records[0]?.parts ? ["parts"] : ["version", "freshness"];
  return table(t("inspector.records"), heads("key", "value", ...lastColumns), rows, { isTitled: true });
}

/**
 * Say the same as the node's card. If the highest version wins, also say how many higher ones the cluster stores.
 *  @param {RecordState} record  @param {View} view
 */
function freshnessText(record, view) {
  const { cluster } = view.scene;
  const standing = recordStandings(view, record.key)(record);
  if (standing === "newest") return t(`node.${highestName(cluster)}`);
  if (standing !== "behind" || hasSiblings(cluster) || protocolOf(cluster).has_leader) return t(`node.${standing}`);

  const rankOf = ranksAt(view.timeline, view.scene.at_us, record.key);
  const newer = view.scene.records.filter(
    ({ key, version }) => key === record.key && rankOf(version) > rankOf(record.version),
  );
  const newerWrites = new Set(newer.map(({ write }) => write));
  return t("inspector.newer_exist", {}, newerWrites.size);
}

/** @param {View["scene"]["hints"]} hints @param {View["scene"]} scene */
function hintTable(hints, { cluster }) {
  const rows = hints.map(({ target, key, value, version }) => [
    t("inspector.hint", { key, target }),
    dataText(value),
    versionLabel(version, cluster) || writerLabel(version),
  ]);
  return table(t("inspector.hints"), heads("hint_for", "value", "version"), rows);
}

/** How many messages of each type a node has sent and received. @param {View} view @param {string} id */
function traffic({ timeline, at_us }, id) {
  /** @type {Map<string, { sent: number, received: number }>} */
  const types = new Map();
  const bytes = { sent: 0, received: 0 };
  for (const { versions, from_us, until_us } of timeline.flights) {
    if (from_us > at_us) break;
    const { type, source, target, bytes: size } = versions[0].fields;
    const isReceived = target === id && until_us <= at_us && versions.at(-1)?.fields?.fate === "delivered";
    if (source !== id && !isReceived) continue;
    const way = source === id ? "sent" : "received";
    const counts = types.get(type) ?? { sent: 0, received: 0 };
    types.set(type, counts);
    counts[way] += 1;
    bytes[way] += size;
  }
  const rows = [...types].map(([type, { sent, received }]) => [messageName(type), sent, received]);
  return html`
    ${rows.length ? table(t("inspector.traffic"), heads("type", "sent", "received"), rows) : nothing}
    <p class="soft">${t("inspector.bytes", bytes)} ${
      timeline.from_us > 0 ? t("inspector.since", { ms: milliseconds(timeline.from_us) }) : ""
    }</p>`;
}

/** @type {Lookup<Inspection> | null} */
let tree = null;

/** Return a node's Merkle tree and its view of the cluster. @param {App} app @param {View} view @param {string} id */
function treeOf(app, { scene, at_us }, id) {
  tree ??= new Lookup(app);
  const records = scene.records.filter((record) => record.node === id);
  const versions = records.map(({ key, version, siblings, parts }) => [key, version, siblings, parts]);
  tree.follow(`inspect?node=${encodeURIComponent(id)}`, at_us, [scene.cluster.strategy, versions]);
  return { answer: tree.answer, problem: tree.problem || (tree.answer?.node === id ? "" : t("inspector.asking")) };
}

/** Show a node's Merkle tree, or its log and leader. @param {App} app @param {View} view @param {string} id */
function insideOf(app, view, id) {
  const { answer, problem } = treeOf(app, view, id);
  const rows = answer?.merkle_leaves.map(({ leaf, hash, keys }) => [leaf, hash, keys.map(dataText).join(", ")]) ?? [];
  return html`
    <p class="soft">${problem}</p>
    ${
      answer
        ? facts([
            { name: t("inspector.root"), text: answer.merkle_root },
            { name: t("inspector.key_count"), text: String(answer.keys) },
            { name: t("inspector.log"), text: String(answer.log ?? "") },
            { name: t("inspector.believes"), text: answer.leader ?? "" },
          ])
        : nothing
    }
    ${rows.length ? table(t("inspector.leaves"), heads("leaf", "hash", "keys"), rows) : nothing}`;
}

/** @param {NodeState} state */
function nodeStatus(state) {
  const { status, slow } = state;
  const parts = [t(`inspector.${status}`), roleName(state), slow > 1 && t("inspector.slow", { factor: slow })];
  return parts.filter(Boolean).join(" · ");
}

/** Say what a clock shows. @param {number} at_us @param {number} skew_us */
function clockText(at_us, skew_us) {
  const reads = t("inspector.reads", { ms: milliseconds(Math.max(0, at_us + skew_us)) });
  if (skew_us === 0) return reads;
  return `${reads}, ${t(skew_us > 0 ? "inspector.ahead" : "inspector.behind_clock", { by_us: Math.abs(skew_us) })}`;
}
