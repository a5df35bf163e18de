/**
 * The clients' controls: the buttons on their cards, and in the panel, their own values and the options for a single
 * operation.
 *
 * @import { App, Part, Suggestion, View } from "../app.js"
 * @import { Action } from "../draw/stage_types.js"
 * @import { Scene } from "../model/scene.js"
 * @import { ClusterState, RoomCommand } from "../wire.js"
 */
import { html, live, repeat } from "lit";
import { byId, options } from "../lib/dom.js";
import { hasLevels, merges, protocolOf, purges, readQuorumOf, uses } from "../lib/protocols.js";
import { show } from "../lib/templates.js";
import { clientName, sampleFor, sampleText, t } from "../lib/words.js";
import { changesIn, furtherIn, typeOf } from "../model/operations.js";
import { VALUES } from "../model/values.js";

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
    this.expected = byId("how-expected", HTMLInputElement);
    this.ttl = byId("how-ttl", HTMLSelectElement);
    this.levels = { w: byId("how-write_level", HTMLSelectElement), r: byId("how-read_level", HTMLSelectElement) };
    /** The next value of each client: suggested, or typed by the user. @type {Map<string, string>} */
    this.values = new Map();
    /**
     * The latest operation of each client when the controls were last drawn.
     *  @type {Map<string, string | undefined>}
     */
    this.seen = new Map();
    /** The last operation of each client whose value was offered again. @type {Map<string, string | undefined>} */
    this.retried = new Map();
    /** The room that these values are for. */
    this.room = "";
    this.hadButtons = true;
    /** Whether the cards' buttons have given way to the strip (traffic.js). */
    this.areButtonsMoved = false;
    /** What the user typed last. It must not be translated under their fingers. */
    this.typed = "";
    /** What the lesson's step still asks for. @type {Suggestion[]} */
    this.requestedWrites = [];
    /**
     * The step's full list, and the room in which it asks.
     *  @type {{ suggestions?: readonly Suggestion[], room?: string }}
     */
    this.requestedBy = {};
    const key = byId("key", HTMLInputElement);
    this.keyField = key;
    key.addEventListener("input", () => {
      app.key = this.typedKey;
      app.redraw();
    });
    // Large clusters have many keys, so build the list only when the field gets the focus.
    key.addEventListener("focus", () => {
      const keys = new Set(app.view?.scene.records.map((record) => record.key));
      options(
        byId("keys", HTMLDataListElement),
        [...keys].sort().map((name) => [sampleText(name), ""]),
      );
    });
    for (const field of [this.r, this.levels.w, this.levels.r]) field.addEventListener("change", () => app.redraw());
    this.expected.addEventListener("input", () => app.redraw());
    byId("add-client", HTMLButtonElement).addEventListener(
      "click",
      () => void app.actions.send({ type: "add_client" }),
    );
  }

  /** Return true if the user may read and write as this client. @param {string} client */
  mayUse(client) {
    const { app } = this;
    if (app.view?.scene.session) return false;
    return app.can("operate") && (app.own ?? client) === client && app.introduced?.has("clients") !== false;
  }

  /** Return the buttons on a client's card. @param {string} client @returns {Action[]} */
  actionsOf(client) {
    const { app } = this;
    const { view } = app;
    if (!view || !this.mayUse(client) || app.held !== null) return [];
    const { cluster } = view.scene;
    /** @param {string} type @param {Partial<Action>} [details] @returns {Action} */
    const action = (type, details) => ({
      name: type,
      label: t(`clients.${type}`, { expected: this.expected.value.trim() }),
      run: () => this.send(type, client),
      ...details,
    });

    const actions = changesOnCards(view.scene).map((type, i) => {
      const level = this.levelOf(type, view);
      if (typeOf(type).compares) return action(type, { level });
      const isPrimary = i === 0;
      return action(type, { level: isPrimary ? level : undefined, value: this.operandOf(client, type), isPrimary });
    });

    // A card has room for three buttons, and one of them is the read.
    const hasSpareButton = actions.length < 2;
    const offersDelete = hasSpareButton && purges(cluster) && cluster.datatype === "register";
    const offersReadOne = hasSpareButton && !offersDelete && this.isReadOneUseful(cluster);

    const shortLabel = t(alwaysReadsOne(cluster) && !view.other ? "clients.read_one" : "clients.read");
    // Two clusters have different quorums, and a question may be about the quorum.
    const namesQuorum = offersReadOne && !view.other && !app.hidesThreshold;
    const label = namesQuorum ? this.readLabel(cluster) : shortLabel;
    actions.push(action("read", { label, shortLabel, level: this.levelOf("read", view) }));

    if (offersDelete) actions.push(action("delete"));
    if (offersReadOne) {
      const run = () => void app.actions.read(client, app.key, { ...chosenOption("via", this.via), read_from: "one" });
      actions.push(action("read_one", { name: "read-one", run }));
    }
    return actions;
  }

  /**
   * Return true if a read from a single node deserves a button next to the usual read.
   *  @param {ClusterState} cluster
   */
  isReadOneUseful(cluster) {
    const canReadOne = uses(cluster, "follower_reads") ? !cluster.follower_reads : uses(cluster, "read_from");
    if (!canReadOne || alwaysReadsOne(cluster)) return false;
    if (this.app.introduced) return this.app.introduced.has("read-one");
    return !uses(cluster, "r") || readQuorumOf(cluster) !== 1;
  }

  /** Return the consistency level that a button names. @param {string} type @param {View | null} view */
  levelOf(type, view) {
    if (!view || view.other || !hasLevels(view.scene.cluster)) return undefined;
    const { quorum, compares } = typeOf(type);
    const { write_level, read_level, serial_level } = view.scene.cluster;
    if (compares) return serial_level;
    const clusterLevel = quorum === "w" ? write_level : read_level;
    return this.levels[quorum].value || clusterLevel;
  }

  /** Say how many replies a read waits for. @param {ClusterState} cluster */
  readLabel(cluster) {
    if (!uses(cluster, "r")) return t("clients.read");
    const { n, thresholds } = cluster;
    const r = chosenOption("r", this.r).r ?? readQuorumOf(cluster);
    return r === thresholds.majority ? t("clients.read_majority") : t("clients.read_some", { r, n });
  }

  /**
   * Return the value for a client's next change; undefined: it needs none. A removal takes the client's value if the
   * set has it, and otherwise the set's first item.
   * @param {string} client @param {string} type
   */
  operandOf(client, type) {
    const { datatype, sign, takes_value } = typeOf(type);
    const value = takes_value && datatype !== "counter" ? this.valueOf(client) : undefined;
    if (sign !== "-") return value;
    const items = itemsIn(this.app.view?.scene);
    return items.find((item) => item === value) ?? items[0] ?? value;
  }

  /**
   * Start an operation, with the options that the user has chosen for it.
   * @param {string} type @param {string} client @param {string} [value]
   */
  send(type, client, value = this.operandOf(client, type)) {
    const { app } = this;
    const { quorum, compares, takes_value, sign } = typeOf(type);
    const expected = compares && sampleFor(this.expected.value.trim());
    const overrides = {
      ...chosenOption("via", this.via),
      ...chosenOption(quorum, this[quorum]),
      ...chosenOption("level", this.levels[quorum]),
      ...(takes_value && !compares && chosenOption("ttl_us", this.ttl)),
      ...(expected && { expected }),
    };
    void app.actions.send(
      /** @type {RoomCommand} */ ({ type, client, key: app.key, ...(value && { value }), ...overrides }),
    );
    if (!takes_value) return;
    if (sign !== "-") this.values.set(client, this.suggest(client));
    if (app.view) this.draw(app.view);
    app.redraw();
  }

  /** Start an operation from the panel. @type {ClientControls["send"]} */
  sendFromPanel(...operation) {
    this.send(...operation);
    showStage();
  }

  get typedKey() {
    return sampleFor(this.keyField.value.trim()) || "x";
  }

  /** @param {View} view */
  draw({ scene: { cluster, nodes, clients } }) {
    // The ring and the traffic choose keys, too.
    if (this.typedKey !== this.app.key) this.keyField.value = sampleText(this.app.key);
    const usableClients = clients.filter(({ id }) => this.mayUse(id));
    const offered = usableClients.flatMap(({ id }) => (this.app.lessonControls() ?? this).actionsOf(id));
    const offersReadOne = offered.some(({ name }) => name === "read-one");
    // A selector with :has() would be checked again whenever a message appears on the stage.
    byId("panel").classList.toggle("offers-read-one", offersReadOne);
    // If the cards are too small for buttons, these are the only ones.
    const hasButtons = !offered.length || this.areButtonsMoved || document.querySelector(".stage-actions") !== null;
    if (this.hadButtons && !hasButtons) for (const id of ["more-rows", "how"]) byId(id, HTMLDetailsElement).open = true;
    this.hadButtons = hasButtons;
    show(
      repeat(
        usableClients,
        ({ id }) => id,
        ({ id }) => this.row(id, cluster),
      ),
      this.box,
    );
    show(
      furtherIn(cluster).flatMap((type) => usableClients.map(({ id }) => this.furtherButton(type, id))),
      byId("further-operations", HTMLElement),
    );
    this.box.classList.toggle("many", usableClients.length > SHOWN);
    this.drawOptions(cluster, nodes);
  }

  /**
   * Show the options for a single operation that apply to this cluster.
   *  @param {ClusterState} cluster  @param {Scene["nodes"]} nodes
   */
  drawOptions(cluster, nodes) {
    byId("how-expected-row", HTMLElement).hidden = !furtherIn(cluster).some((type) => typeOf(type).compares);
    byId("how-via-row", HTMLElement).hidden = !protocolOf(cluster).has_coordinator;
    for (const name of ["w", "r", "write_level", "read_level"])
      byId(`how-${name}-row`, HTMLElement).hidden = !uses(cluster, name);
    options(this.via, [["", t("clients.any")], ...nodes.map(({ id }) => /** @type {[string, string]} */ ([id, id]))]);
    options(this.w, quorumOptions(cluster.w, cluster.n));
    options(this.r, quorumOptions(readQuorumOf(cluster), cluster.n));
  }

  /** In a new run, begin with the first values again. A branch in the middle of a run continues with the next ones. */
  followRoom() {
    const { run, view, boot } = this.app;
    if (run.room === this.room || view?.timeline !== run.timeline) return;
    const isNewRun = this.room !== "" && view.scene.operations.length === 0;
    this.room = run.room;
    if (!isNewRun || boot.lesson) return;
    this.values.clear();
    this.retried.clear();
  }

  /** In a new step of a lesson, or if it starts over, fill in what it asks for. */
  followLesson() {
    const { suggestions, run } = this.app;
    if (suggestions === this.requestedBy.suggestions && run.room === this.requestedBy.room) return;
    this.requestedBy = { suggestions, room: run.room };
    this.requestedWrites = [...suggestions];
    const writers = new Set(suggestions.map((write) => write.client));
    for (const client of writers) this.values.set(client, this.suggest(client));
  }

  /**
   * Return the value that a client writes next. It only changes when this client or the traffic has written it.
   *  @param {string} client
   */
  valueOf(client) {
    const { app, values } = this;
    this.followRoom();
    this.followLesson();
    const [latestId, latest] = app.view?.scene.clients.find(({ id }) => id === client)?.latest ?? [];
    const isNewOperation = latestId !== this.seen.get(client);
    this.seen.set(client, latestId);

    // A lesson's own button may have written it.
    const isUsed = app.suggestions.length > 0 && isNewOperation && latest?.value === values.get(client);
    if (!values.has(client) || isUsed) values.set(client, this.suggest(client));

    // If it repeated the traffic's value, a stale read would get the right one.
    const scene = app.view?.scene;
    const value = values.get(client) ?? "";
    const isSuggested = VALUES.includes(value) && value !== sampleFor(this.typed);
    if (scene?.traffic && isSuggested && valuesInUse(scene).includes(value)) values.set(client, this.suggest(client));

    // A write that no node has taken can be tried again.
    const isRefused = latest?.value && ["no_leader", "all_refused", "unavailable"].includes(latest.code);
    if (isRefused && !app.introduced && !scene?.traffic && latestId !== this.retried.get(client)) {
      this.retried.set(client, latestId);
      values.set(client, String(latest.value));
    }
    return values.get(client)?.trim() || unusedValue(client, values, scene);
  }

  /** @param {string} id @param {ClusterState} cluster */
  row(id, cluster) {
    const { app, values } = this;
    const placeholder = this.valueOf(id);
    const changes = changesIn(cluster);
    const hasField = this.operandOf(id, String(changes[0])) !== undefined;
    const write = (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      const type = event.submitter?.dataset.do ?? String(changes[0]);
      this.sendFromPanel(type, id, hasField ? this.valueOf(id) : undefined);
    };
    const onInput = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      // A suggestion that isn't drawn yet must not replace what the user types.
      this.followLesson();
      this.typed = target.value;
      values.set(id, sampleFor(target.value));
      app.redraw();
    };
    const value = values.get(id) ?? "";
    const text = sampleFor(this.typed) === value ? this.typed : sampleText(value);
    return html`<form class="client-row ${changes.length > 1 ? "two-lines" : ""}" data-client=${id} @submit=${write}>
      <span class="chip square solid" aria-label=${t("clients.name", { client: clientName(id) })}>${id}</span>
      <input ?hidden=${!hasField} maxlength=${merges(cluster) ? 16 : 64} autocomplete="off" spellcheck="false" aria-label=${t("clients.value_of", { client: clientName(id) })}
        placeholder=${sampleText(placeholder)} .value=${live(text)} @input=${onInput}>
      ${changes.map(
        (type) => html`<button class="button small" data-do=${type}
          aria-label=${t(`clients.${type}_of`, { client: clientName(id) })}>${t(`clients.${type}`)}</button>`,
      )}
      <button class="button small" type="button" data-do="read" aria-label=${t("clients.read_of", { client: clientName(id) })}
        @click=${() => this.sendFromPanel("read", id)}>${t("clients.read")}</button>
    </form>`;
  }

  /** Return the button for an operation that isn't in the client's row. @param {string} type @param {string} client */
  furtherButton(type, client) {
    return html`<button class="button small wraps" type="button" data-do=${type}
      @click=${() => this.sendFromPanel(type, client)}>${t(`move.${type}_key`, { client: clientName(client), key: this.app.key })}</button>`;
  }

  /** Take the next value that the lesson asks this client to write, or else an unused one. @param {string} client */
  suggest(client) {
    const index = this.requestedWrites.findIndex((write) => write.client === client);
    const [requested] = index < 0 ? [] : this.requestedWrites.splice(index, 1);
    return requested?.value ?? unusedValue(client, this.values, this.app.view?.scene);
  }
}

/** On a phone, the panel is below the stage, so an operation that starts there would play out of sight. */
export function showStage() {
  document.querySelector(".world")?.scrollIntoView({ block: "nearest" });
}

/** @param {ClusterState} cluster */
function alwaysReadsOne(cluster) {
  return uses(cluster, "read_from") && cluster.read_from === "one";
}

/**
 * Return the types of writes on the cards. A compare-and-set is among them once the run has had one.
 *  @param {Scene} scene
 */
function changesOnCards({ cluster, operations }) {
  const isInUse = (/** @type {string} */ type) => operations.some(([, state]) => state.type === type);
  const conditional = furtherIn(cluster).filter((type) => typeOf(type).compares && isInUse(type));
  return [...changesIn(cluster), ...conditional];
}

/** Return the items that any node has in the set on screen. @param {Scene} [scene] */
function itemsIn(scene) {
  if (scene?.cluster.datatype !== "set") return [];
  const sets = scene.nodes.flatMap(({ record }) => (record ? [record, ...record.siblings] : []));
  return sets.flatMap(({ value }) => {
    const withoutBraces = value.slice(1, -1);
    return withoutBraces ? withoutBraces.split(", ") : [];
  });
}

/** Return the values on the nodes and on the clients' cards. @param {Scene} scene */
function valuesInUse({ clients, records }) {
  const latestOperations = clients.flatMap(({ latest }) => latest?.[1] ?? []);
  return [...records, ...latestOperations].map(({ value }) => value);
}

/**
 * Return the next value for a client that no node or card shows and no client is about to write, if there is one.
 * @param {string} client @param {Map<string, string>} values the next value of each client @param {Scene} [scene]
 */
function unusedValue(client, values, scene) {
  const place = scene?.clients.find(({ id }) => id === client)?.state.place ?? 0;
  // Clients start far apart in the list, so that students can tell their writes apart.
  const firstIndex = (4 * place + Math.floor(place / 5)) % VALUES.length;
  const currentIndex = VALUES.indexOf(values.get(client) ?? "");
  const start = currentIndex < 0 ? firstIndex : currentIndex + 1;

  const taken = new Set([...values.values(), ...itemsIn(scene), ...(scene ? valuesInUse(scene) : [])]);
  const inOrder = [...VALUES.slice(start), ...VALUES.slice(0, start)];
  return /** @type {string} */ (inOrder.find((value) => !taken.has(value)) ?? inOrder[0]);
}

/**
 * Return the options for w or r: the cluster's setting, or a number for this operation only.
 * @param {number} usual
 * @param {number} most
 * @returns {[string, string][]}
 */
function quorumOptions(usual, most) {
  return [
    ["", t("clients.as_set", { count: usual })],
    ...Array.from({ length: most }, (_, i) => /** @type {[string, string]} */ ([String(i + 1), String(i + 1)])),
  ];
}

/**
 * Return an option of the next operation, if the user has chosen one and it applies.
 * @param {"via" | "w" | "r" | "level" | "ttl_us"} name
 * @param {HTMLSelectElement} field
 * @returns {{ via?: string, w?: number, r?: number, level?: string }}
 */
function chosenOption(name, field) {
  if (!field.value || field.closest("label")?.hidden) return {};
  return { [name]: name === "via" || name === "level" ? field.value : Number(field.value) };
}
