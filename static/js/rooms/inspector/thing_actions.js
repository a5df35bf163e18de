/**
 * What the user can do with each thing. Its card and the keyboard both offer these actions.
 *
 * To add one, add it to its thing's list, and its label to words/en/inspector.json (`action.CODE`). If it has a key,
 * list that in keys.js. `permissionFor` decides who sees it in a class. An action that isn't possible right now says
 * why. Actions that a thing never has aren't listed.
 *
 * @import { App, View } from "../../app.js"
 * @import { Permission } from "../../mode.js"
 * @import { Scene } from "../../model/scene.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { ClusterState, LinkState, NodeState, RoomCommand } from "../../wire.js"
 *
 * @typedef {object} ThingAction
 * @property {string} code unique among a thing's actions
 * @property {string} label
 * @property {"main" | "speed" | "network" | "rest"} group `main` is always visible, the others are under *More
 *   actions*; `rest` is everything that isn't about speed or the network
 * @property {RoomCommand[]} commands
 * @property {string} [key] its keyboard shortcut
 * @property {string} [why] why it isn't possible right now
 * @property {boolean} [pressed] in a group of alternatives: whether this one applies
 * @property {string} [field] if it's done with a form on the thing's card, the ID of the field to begin with
 */
import { toast } from "../../lib/dom.js";
import { leads, protocolOf, purges, uses } from "../../lib/protocols.js";
import { clientName, sampleText, t } from "../../lib/words.js";
import { isOperation, typeOf } from "../../model/operations.js";
import { pictureOf } from "../../model/picture.js";
import { actorsOf, cutLinks, endsOf, homeOf, isPartitioned, linksBetween } from "../../model/scene.js";
import { removal } from "../settings/node_count.js";

const SLOW_FACTORS = [1, 3, 10];
/** The message loss of a link that's made lossy with one click. */
const LOSS = 0.3;
/** The most groups of a partition. */
const GROUPS_MAX = 10;

/** @type {Record<Thing["kind"], (id: string, view: View) => ThingAction[]>} */
const ACTIONS = {
  node: nodeActions,
  client: clientActions,
  message: messageActions,
  link: linkActions,
  operation: () => [],
};

/**
 * Return the actions that this user may see. While input is paused, they're all disabled.
 * @param {App} app
 * @param {Thing} thing
 * @param {View} view
 */
export function actionsOffered(app, { kind, id, isOther }, view) {
  // A console stops replying after any command that isn't a line.
  if (view.scene.session) return [];
  // A command names a message of the first cluster, and never reaches another branch.
  if (isOther && (kind === "message" || app.comparedBranch)) return [];
  const isSomeoneElsesClient = kind === "client" && app.mode.own !== null && app.mode.own !== id;
  const offered = ACTIONS[kind](id, view).filter(({ code }) => {
    const permission = permissionFor(code);
    if (permission === "operate" && isSomeoneElsesClient) return false;
    return app.can(permission);
  });
  return app.mode.held === null ? offered : offered.map((action) => ({ ...action, why: app.mode.held ?? undefined }));
}

/** @param {string} code @returns {Permission} */
function permissionFor(code) {
  if (isOperation(code)) return typeOf(code).permission;
  return code === "remove" || code === "add_client" ? "arrange" : "break";
}

/**
 * Run an action's commands one after another, until one is refused. If the action is disabled, say why.
 * @param {App} app
 * @param {Thing} thing
 * @param {Pick<ThingAction, "why" | "field" | "commands">} action
 */
export async function perform(app, thing, { why, field, commands }) {
  if (why) return toast(why);
  if (field) {
    app.selection.select(thing.kind, thing.id, thing.isOther);
    document.dispatchEvent(new CustomEvent("inspect", { detail: { field } }));
  }
  // If the first command starts a branch, the others apply to it.
  for (const command of commands) {
    const answer = await app.actions.send(command);
    if (!answer || "error" in answer) return;
  }
}

/**
 * Run the action that has this shortcut, if the thing has one.
 * @param {App} app
 * @param {Thing} thing
 * @param {string} pressed
 */
export function performKey(app, thing, pressed) {
  const { view } = app;
  if (!view) return;
  const ownView = thing.isOther ? { ...view, ...view.other } : view;
  const action = actionsOffered(app, thing, ownView).find(({ key }) => key === pressed);
  if (action) void perform(app, thing, action);
}

/**
 * Fill in what most actions have in common.
 *  @param {string} code  @param {Partial<ThingAction>} details  @returns {ThingAction}
 */
function offer(code, details) {
  return { code, label: details.label ?? t(`action.${code}`), group: "main", commands: [], ...details };
}

/** @param {string} id @param {View} view @returns {ThingAction[]} */
function nodeActions(id, { scene }) {
  const state = scene.nodes.find((node) => node.id === id)?.state;
  if (!state) return [];
  const { status } = state;
  const { cluster } = scene;
  const refusals = {
    down: "refused.node_down",
    frozen: "refused.frozen",
    joining: "refused.joining",
    leaving: "refused.leaving",
  };
  /** Say why the node can't do something, if it's in one of these states. @param {(keyof typeof refusals)[]} states */
  const unless = (...states) => {
    const obstacle = states.find((candidate) => candidate === status);
    return obstacle && t(refusals[obstacle], { node: id });
  };

  const actions = [
    status === "down"
      ? offer("restart", { key: "c", commands: [{ type: "restart", node: id }] })
      : offer("crash", { key: "c", commands: [{ type: "crash", node: id }] }),
    status === "frozen"
      ? offer("thaw", { key: "f", commands: [{ type: "thaw", node: id }] })
      : offer("freeze", { key: "f", why: unless("down"), commands: [{ type: "freeze", node: id }] }),
  ];
  if (uses(cluster, "detect_after_us") && cluster.detect_after_us) {
    const why = unless("down", "frozen");
    actions.push(offer("stop_cleanly", { why, commands: [{ type: "crash", node: id, announced: true }] }));
  }
  if (uses(cluster, "gossip_every_us")) {
    actions.push(
      offer("gossip", { key: "g", why: unless("down", "frozen"), commands: [{ type: "gossip", node: id }] }),
    );
  }
  if (purges(cluster)) {
    actions.push(offer("repair", { why: unless("down", "frozen"), commands: [{ type: "repair", node: id }] }));
    actions.push(offer("compact", { why: unless("down", "frozen"), commands: [{ type: "compact", node: id }] }));
  }
  actions.push(isolation(id, scene), ...outages(id, scene));
  if (protocolOf(cluster).has_leader) {
    const alreadyLeads = leads(state) ? t("refused.already_leader", { node: id }) : undefined;
    const why = unless("down", "frozen", "leaving", "joining") ?? alreadyLeads;
    actions.push(offer("promote", { key: "l", why, commands: [{ type: "promote", node: id }] }));
  }
  return [
    ...actions,
    ...speedActions(id, state),
    cutOneWay("cut_out", id, scene),
    cutOneWay("cut_in", id, scene),
    offer("crash_lost", {
      group: "rest",
      key: "x",
      why: unless("down"),
      commands: [{ type: "crash", node: id, disk: "lost" }],
    }),
    offer("wipe", { group: "rest", why: unless("frozen", "leaving"), commands: [{ type: "wipe", node: id }] }),
    offer("remove", {
      group: "rest",
      why: whyNotRemove(id, state, cluster),
      commands: removal(cluster, id),
    }),
  ];
}

/**
 * Return an action for each speed of a node. The shortcut cycles through them.
 *  @param {string} id  @param {NodeState} state
 */
function speedActions(id, { slow }) {
  const nextFactor = SLOW_FACTORS[(SLOW_FACTORS.indexOf(slow) + 1) % SLOW_FACTORS.length];
  return SLOW_FACTORS.map((factor) =>
    offer(`slow_${factor}`, {
      label: t(factor === 1 ? "action.slow_1" : "action.slow", { factor }),
      group: "speed",
      pressed: slow === factor,
      key: factor === nextFactor ? "s" : undefined,
      commands: [{ type: "slow", node: id, factor }],
    }),
  );
}

/**
 * Say why a node can't be removed; undefined: it can.
 *  @param {string} id  @param {NodeState} state  @param {ClusterState} cluster
 */
function whyNotRemove(id, state, cluster) {
  const protocol = protocolOf(cluster);
  if (!protocol.can_change_members) return t("settings.fixed_members");
  if (state.status === "leaving") return t("refused.leaving", { node: id });
  if (protocol.has_leader && leads(state)) return t("refused.leads", { node: id });
  return cluster.nodes === 1 ? t("action.why.last_node") : undefined;
}

/** @param {string} id @param {View} view @returns {ThingAction[]} */
function clientActions(id, { scene }) {
  if (!scene.clients.some((client) => client.id === id)) return [];
  return [
    offer("write", { label: t("clients.write"), key: "w", field: "value" }),
    { ...isolation(id, scene), group: "network" },
    offer("add_client", { label: t("clients.add"), group: "network", commands: [{ type: "add_client" }] }),
  ];
}

/**
 * Crash or restart a node's whole rack, or its whole data center.
 * @param {string} id @param {Scene} scene @returns {ThingAction[]}
 */
function outages(id, { cluster, nodes }) {
  const home = cluster.datacenters[homeOf(cluster, id)];
  if (!home) return [];
  const { name, racks } = home;
  const rack = racks.findIndex((members) => members.includes(id));
  /** @param {string} code @param {string} place @param {readonly string[]} members @returns {ThingAction} */
  const outage = (code, place, members) => {
    const running = nodes
      .filter((node) => members.includes(node.id) && node.state.status !== "down")
      .map((node) => node.id);
    const type = running.length ? "crash" : "restart";
    const commands = (running.length ? running : members).map((node) => /** @type {RoomCommand} */ ({ type, node }));
    return { code, label: t(`action.${type}_all`, { place }), group: "main", commands };
  };
  return [
    ...(racks.length > 1 ? [outage("rack", t("datacenter.rack", { rack: rack + 1 }), racks[rack] ?? [])] : []),
    outage("datacenter", t("datacenter.all", { name: sampleText(name) }), racks.flat()),
  ];
}

/**
 * Return the command that cuts off a data center with its clients, or reconnects it.
 * @param {string} name @param {View} view @returns {RoomCommand}
 */
export function datacenterCut(name, view) {
  const { scene } = view;
  const datacenter = pictureOf(view).datacenters.find((candidate) => candidate.name === name);
  const { nodes = [], clients = [], isCutOff } = datacenter ?? {};
  const members = [...nodes, ...clients];
  const groups = isCutOff ? groupsAfterRejoining(scene.partition, members) : groupsAfterIsolating(scene, members);
  return groups.length ? partition(groups) : { type: "heal" };
}

/** @param {string} id @param {View} view @returns {ThingAction[]} */
function messageActions(id, { timeline, at_us }) {
  const state = timeline.at("message", id, at_us);
  if (!state) return [];
  const why = state.fate === "in_flight" || state.fate === "held" ? undefined : t("action.why.over");
  return [
    state.fate === "held"
      ? offer("release", { key: "h", commands: [{ type: "release", message: id }] })
      : offer("hold", { key: "h", why, commands: [{ type: "hold", message: id }] }),
    offer("deliver", { key: "n", why, commands: [{ type: "deliver", message: id }] }),
    offer("drop", { key: "d", why, commands: [{ type: "drop", message: id }] }),
    offer("duplicate", { key: "u", why, commands: [{ type: "duplicate", message: id }] }),
  ];
}

/** @param {string} id @param {View} view @returns {ThingAction[]} */
function linkActions(id, { scene }) {
  const [source, target] = endsOf(id);
  const actors = actorsOf(scene);
  if (!actors.includes(source) || !actors.includes(target)) return [];
  const { there, back } = linksBetween(scene, source, target);
  const partitionReason = isPartitioned(scene.partition, source, target) ? t("action.why.parted") : undefined;
  const isCut = Boolean(there?.cut && back?.cut);
  const isLossy = Boolean(there?.loss || back?.loss);
  const isFaulty = [there, back].some((state) => state && state.loss + state.duplicate + state.reorder > 0);
  // Restoring a link removes its own faults, but not a partition.
  const whyNotRestore = isFaulty ? undefined : partitionReason;
  const bothWays = (/** @type {Partial<LinkFaults>} */ change) => [
    setLink(scene, source, target, change),
    setLink(scene, target, source, change),
  ];
  /** @param {string} code @param {string} key @param {string} from @param {string} to */
  const oneWay = (code, key, from, to) => {
    const cut = linksBetween(scene, from, to).there?.cut;
    const label = t(cut ? "action.mend_one" : "action.cut_one", { source: clientName(from), target: clientName(to) });
    return offer(code, { label, key, why: partitionReason, commands: [setLink(scene, from, to, { cut: !cut })] });
  };
  return [
    ...(partitionReason ? [offer("unite", { commands: [partition([])] })] : []),
    oneWay("cut_there", ">", source, target),
    oneWay("cut_back", "<", target, source),
    offer("cut_both", {
      label: t(isCut ? "action.mend_both" : "action.cut_both"),
      key: "c",
      why: partitionReason,
      commands: bothWays({ cut: !isCut }),
    }),
    offer("lossy", {
      label: t(isLossy ? "action.not_lossy" : "action.lossy", { percent: LOSS * 100 }),
      group: "rest",
      commands: bothWays({ loss: isLossy ? 0 : LOSS }),
    }),
    offer("whole", {
      why: there || back ? whyNotRestore : t("action.why.whole"),
      commands: [
        { type: "link", source, target },
        { type: "link", source: target, target: source },
      ],
    }),
  ];
}

/** @typedef {Pick<LinkState, "cut" | "loss" | "duplicate" | "reorder">} LinkFaults */

/**
 * Return a command that changes one direction of a link and keeps its other faults. If a partition cuts the link, that
 * doesn't become a cut of this link alone.
 * @param {Scene} scene
 * @param {string} source
 * @param {string} target
 * @param {Partial<LinkFaults>} change
 * @returns {RoomCommand}
 */
export function setLink(scene, source, target, change) {
  const state = linksBetween(scene, source, target).there;
  const withoutPartition = isPartitioned(scene.partition, source, target) ? { cut: false } : {};
  const { cut = false, loss = 0, duplicate = 0, reorder = 0 } = { ...state, ...withoutPartition, ...change };
  return { type: "link", source, target, cut, loss, duplicate, reorder };
}

/**
 * Cut all links of a node that lead one way.
 * @param {"cut_out" | "cut_in"} code
 * @param {string} id
 * @param {Scene} scene
 */
function cutOneWay(code, id, scene) {
  const commands = actorsOf(scene)
    .filter((other) => other !== id)
    .flatMap((other) => {
      const [source, target] = code === "cut_out" ? [id, other] : [other, id];
      return linksBetween(scene, source, target).there?.cut ? [] : [setLink(scene, source, target, { cut: true })];
    });
  return offer(code, { group: "network", why: commands.length ? undefined : t("action.why.cut_already"), commands });
}

/** Isolate a node or client from all others, or reconnect it. @param {string} id @param {Scene} scene */
function isolation(id, scene) {
  const others = actorsOf(scene).filter((other) => other !== id);
  const cut = cutLinks(scene);
  const isIsolated =
    others.length > 0 && others.every((other) => cut.has(`${id}>${other}`) && cut.has(`${other}>${id}`));
  if (!isIsolated) {
    return offer("cut_off", { key: "o", commands: [partition(groupsAfterIsolating(scene, [id]))] });
  }
  const groups = scene.partition;
  const individualCuts = scene.links.filter(
    ({ cut, source, target }) => cut && (source === id || target === id) && !isPartitioned(groups, source, target),
  );
  return offer("rejoin", {
    key: "o",
    commands: [
      ...(groups.length ? [partition(groupsAfterRejoining(groups, [id]))] : []),
      ...individualCuts.map(({ source, target }) => setLink(scene, source, target, { cut: false })),
    ],
  });
}

/** @param {readonly (readonly string[])[]} groups @returns {RoomCommand} */
function partition(groups) {
  return { type: "partition", groups: groups.map((group) => [...group]) };
}

/**
 * Return the partition's groups after isolating more nodes or clients. Those already isolated stay that way, if the
 * partition includes all nodes and clients.
 * @param {Scene} scene
 * @param {string[]} ids
 */
function groupsAfterIsolating(scene, ids) {
  const others = actorsOf(scene).filter((actor) => !ids.includes(actor));
  const groups = without(scene.partition, ids);
  const isComplete = others.every((actor) => groups.flat().includes(actor));
  return [ids, ...(isComplete && groups.length < GROUPS_MAX ? groups : [others])];
}

/**
 * Return the groups after moving nodes or clients to the largest one; []: the partition is healed.
 * @param {readonly (readonly string[])[]} groups
 * @param {string[]} ids
 */
function groupsAfterRejoining(groups, ids) {
  const rest = without(groups, ids);
  const [largest] = rest.toSorted((a, b) => b.length - a.length);
  return rest.length < 2 ? [] : rest.map((group) => (group === largest ? [...group, ...ids] : group));
}

/** @param {readonly (readonly string[])[]} groups @param {string[]} ids */
function without(groups, ids) {
  return groups.map((group) => group.filter((member) => !ids.includes(member))).filter(({ length }) => length);
}
