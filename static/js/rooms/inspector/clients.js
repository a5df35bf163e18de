/**
 * What the buttons on the clients' cards do, and the values that they write.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Suggestion } from "../../mode.js"
 * @import { Action, NodeButtons } from "../../draw/stage_types.js"
 * @import { Scene } from "../../model/scene.js"
 * @import { ClusterState, RoomCommand } from "../../wire.js"
 */
import { byId, toast } from "../../lib/dom.js";
import { hasLevels, protocolOf, purges, readQuorumOf, uses } from "../../lib/protocols.js";
import { clientName, sampleFor, sampleText, t } from "../../lib/words.js";
import { changesIn, furtherIn, typeOf } from "../../model/operations.js";
import { VALUES } from "../../model/values.js";

/** @implements {Part} */
export class ClientControls {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** The coordinator that the user has chosen for each client. @type {Map<string, string>} */
    this.coordinators = new Map();
    /** What a compare-and-set expects, as it was typed. */
    this.expected = "";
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
  }

  /** Return true if the user may read and write as this client. @param {string} client */
  mayUse(client) {
    const { app } = this;
    if (app.view?.scene.session) return false;
    return app.can("operate") && (app.mode.own ?? client) === client && app.mode.controls?.has("clients") !== false;
  }

  /** Return the buttons on a client's card. @param {string} client @param {View | null} [view] that of its cluster @returns {Action[]} */
  actionsOf(client, view = this.app.view) {
    const { app } = this;
    if (!view || !this.mayUse(client) || app.mode.held !== null) return [];
    const { cluster } = view.scene;
    /** @param {string} type @param {Partial<Action>} [details] @returns {Action} */
    const action = (type, details) => ({
      name: type,
      label: t(`clients.${type}`, { expected: this.expected.trim() }),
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

    const shortLabel = t(alwaysReadsOne(cluster) ? "clients.read_one" : "clients.read");
    // A question may be about the quorum.
    // A class only hides the threshold while time is paused, so the label would keep changing.
    const namesQuorum = offersReadOne && !(app.mode.lesson && app.mode.hides.threshold);
    const label = namesQuorum ? this.readLabel(cluster) : shortLabel;
    actions.push(action("read", { label, shortLabel, level: this.levelOf("read", view) }));

    if (offersDelete) actions.push(action("delete"));
    if (offersReadOne) {
      const run = () => this.send("read", client, { read_from: "one" });
      actions.push(action("read_one", { name: "read-one", run }));
    }
    return actions;
  }

  /**
   * Return what the nodes' labels on a client's card do: choose its coordinator, or else read from that node.
   * @param {string} client @param {View | null} view that of its cluster @returns {NodeButtons | null}
   */
  nodeButtonsOf(client, view) {
    const { app } = this;
    if (!view || !this.mayUse(client) || app.mode.held !== null || app.mode.lesson) return null;
    const facts = (/** @type {string} */ node) => ({ node, client: clientName(client) });
    if (choosesCoordinators(view.scene.cluster)) {
      // Automatic requests pick their own coordinators. The form on the client's card still has the choice.
      if (isAutomatic(client, view)) return null;
      const chosen = this.coordinatorOf(client);
      const run = (/** @type {string} */ node) => this.choose(client, node === chosen ? null : node);
      return { chosen, describe: (node) => t("clients.choose_coordinator", facts(node)), run };
    }
    if (!this.readsFromNodes(view.scene.cluster)) return null;
    const run = (/** @type {string} */ node) => this.readFrom(client, node);
    return { describe: (node) => t("clients.read_from_node", facts(node)), run };
  }

  /** @param {string} client @param {string | null} coordinator null: any node */
  choose(client, coordinator) {
    if (coordinator) this.coordinators.set(client, coordinator);
    else this.coordinators.delete(client);
    this.app.redraw();
  }

  /** @param {string} client @param {string} node */
  readFrom(client, node) {
    // The server only reports what the first cluster refuses. A comparison cluster would just skip the read.
    const other = this.app.view?.other?.scene;
    const isSkipped = other?.nodes.some(({ id, replica }) => id === node && replica === false);
    if (other && isSkipped) toast(t("clients.no_replica_in_other", { node, key: other.key }));
    else this.send("read", client, { read_from: node });
  }

  /** Return the coordinator that the user has chosen for a client, as long as that applies. @param {string} client */
  coordinatorOf(client) {
    const { view } = this.app;
    const node = this.coordinators.get(client);
    const scenes = [view?.scene, view?.other?.scene];
    const applies = scenes.some(
      (scene) => scene && choosesCoordinators(scene.cluster) && scene.nodes.some(({ id }) => id === node),
    );
    return node && applies ? node : null;
  }

  /** Return true if the user can choose the node that answers a read. @param {ClusterState} cluster */
  readsFromNodes(cluster) {
    return this.mayReadOne(cluster) && cluster.session !== "sticky";
  }

  /** @param {ClusterState} cluster */
  mayReadOne(cluster) {
    const canReadOne = uses(cluster, "follower_reads") || uses(cluster, "read_from");
    return canReadOne && this.app.mode.controls?.has("read-one") !== false;
  }

  /**
   * Return true if a read from a single node deserves a button next to the usual read.
   *  @param {ClusterState} cluster
   */
  isReadOneUseful(cluster) {
    const canReadOne = uses(cluster, "follower_reads") ? !cluster.follower_reads : uses(cluster, "read_from");
    if (!canReadOne || alwaysReadsOne(cluster)) return false;
    if (this.app.mode.controls) return this.app.mode.controls.has("read-one");
    return !uses(cluster, "r") || readQuorumOf(cluster) !== 1;
  }

  /** Return the consistency level that a button names. @param {string} type @param {View | null} view */
  levelOf(type, view) {
    if (!view || !hasLevels(view.scene.cluster)) return undefined;
    const { quorum, compares } = typeOf(type);
    const { write_level, read_level, serial_level } = view.scene.cluster;
    if (compares) return serial_level;
    return quorum === "w" ? write_level : read_level;
  }

  /** Say how many replies a read waits for. @param {ClusterState} cluster */
  readLabel(cluster) {
    if (!uses(cluster, "r")) return t("clients.read");
    const { n, thresholds } = cluster;
    const r = readQuorumOf(cluster);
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
   * Start an operation on the key that's on screen.
   * @param {string} type @param {string} client @param {{ read_from?: string }} [options] more fields of its command
   */
  send(type, client, options = {}) {
    const { app } = this;
    const { compares, takes_value, sign } = typeOf(type);
    const value = this.operandOf(client, type);
    const expected = compares && sampleFor(this.expected.trim());
    // A read from a chosen node is sent to that node.
    const via = (options.read_from ?? "one") === "one" && this.coordinatorOf(client);
    const fields = { ...(value && { value }), ...(via && { via }), ...(expected && { expected }), ...options };
    void app.actions.send(/** @type {RoomCommand} */ ({ type, client, key: app.key, ...fields }));
    if (takes_value && sign !== "-") this.values.set(client, this.suggest(client));
    app.redraw();
  }

  /** Take what the user types as a client's next value. @param {string} client @param {string} text */
  type(client, text) {
    // A suggestion that isn't drawn yet must not replace it.
    this.followLesson();
    this.typed = text;
    this.values.set(client, sampleFor(text));
    this.app.redraw();
  }

  /** Return what the field for a client's next value shows. @param {string} client */
  textOf(client) {
    const value = this.values.get(client) ?? "";
    return sampleFor(this.typed) === value ? this.typed : sampleText(value);
  }

  /** The guarantees say what a read from one node gives up, if the user can make one. @param {View} view */
  draw({ scene }) {
    const { app } = this;
    const mayRead = !app.mode.lesson?.controls && scene.clients.some(({ id }) => this.mayUse(id));
    // A selector with :has() would be checked again whenever a message appears on the stage.
    byId("panel").classList.toggle("offers-read-one", mayRead && this.mayReadOne(scene.cluster));
  }

  /** In a new run, begin with the first values again. A branch in the middle of a run continues with the next ones. */
  followRoom() {
    const { run, view, mode } = this.app;
    if (run.room === this.room || view?.timeline !== run.timeline) return;
    const isNewRun = this.room !== "" && view.scene.operations.length === 0;
    this.room = run.room;
    if (!isNewRun || mode.lesson) return;
    this.coordinators.clear();
    this.values.clear();
    this.retried.clear();
  }

  /** In a new step of a lesson, or if it starts over, fill in what it asks for. */
  followLesson() {
    const { mode, run } = this.app;
    const suggestions = mode.lesson?.writes;
    if (!suggestions) return;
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
    const isUsed = Boolean(app.mode.lesson?.writes.length) && isNewOperation && latest?.value === values.get(client);
    if (!values.has(client) || isUsed) values.set(client, this.suggest(client));

    // If it repeated the traffic's value, a stale read would get the right one.
    const scene = app.view?.scene;
    const value = values.get(client) ?? "";
    const isSuggested = VALUES.includes(value) && value !== sampleFor(this.typed);
    if (scene?.traffic && isSuggested && valuesInUse(scene).includes(value)) values.set(client, this.suggest(client));

    // A write that no node has taken can be tried again.
    const isRefused = latest?.value && ["no_leader", "all_refused", "unavailable"].includes(latest.code);
    if (isRefused && !app.mode.controls && !scene?.traffic && latestId !== this.retried.get(client)) {
      this.retried.set(client, latestId);
      values.set(client, String(latest.value));
    }
    return values.get(client)?.trim() || unusedValue(client, values, scene);
  }

  /** Take the next value that the lesson asks this client to write, or else an unused one. @param {string} client */
  suggest(client) {
    const index = this.requestedWrites.findIndex((write) => write.client === client);
    const [requested] = index < 0 ? [] : this.requestedWrites.splice(index, 1);
    return requested?.value ?? unusedValue(client, this.values, this.app.view?.scene);
  }
}

/** Return true if any node can handle a client's requests. @param {ClusterState} cluster */
export function choosesCoordinators(cluster) {
  const { has_coordinator, has_leader } = protocolOf(cluster);
  return has_coordinator && !has_leader;
}

/** Return true if the traffic or a workload makes requests as this client. @param {string} client @param {View} view */
function isAutomatic(client, { scene: { traffic, at_us }, timeline }) {
  const hasWorkload = timeline.at("workload", "workload", at_us) !== null;
  return hasWorkload || client === traffic?.writer || client === traffic?.reader;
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
