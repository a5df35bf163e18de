/**
 * The buttons that the author gives the reader. They're on the stage, or below it if it has no room for them.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Action } from "../draw/stage_types.js"
 * @import { Scene } from "../model/scene.js"
 * @import { RoomCommand, TrafficCommand } from "../wire.js"
 * @import { Player, Replay } from "./player.js"
 */
import { html, live } from "lit";
import { Actions } from "../actions.js";
import { byId } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { clientName, t } from "../lib/words.js";
import { changeCommands, typeOf } from "../model/operations.js";
import { VALUES } from "../model/values.js";
import { actionsOffered, perform } from "../rooms/inspector/thing_actions.js";

/** The control that offers each of a node's actions. @type {Record<string, string>} */
const NODE_ACTIONS = { crash: "crash", restart: "crash", cut_off: "partition", rejoin: "partition" };

/** @implements {Part} */
export class EmbedControls {
  everyMs = 0;

  /** @param {App} app @param {Player} player @param {Replay} replay */
  constructor(app, player, replay) {
    this.app = app;
    this.enabled = player.controls;
    this.box = byId("controls", HTMLElement);
    app.actions = new Actions(app.connection, app.playhead, () => false);
    // A line across the stage is a command, too.
    app.actions.supervise = async (command) =>
      command.type === "partition" && !this.enabled.has("partition") ? null : player.act(command, replay);
  }

  /** The first client writes, and the second one reads. @param {string} client @returns {Action[]} */
  actionsOf(client) {
    const { actions, view } = this.app;
    if (!view) return [];
    const { cluster, clients, operations, key } = view.scene;
    const [writer, reader = writer] = clients.map(({ id }) => id);
    const lastWrite = operations.find(([, { type }]) => typeOf(type).takes_value && typeOf(type).sign !== "-");
    const lastValue = lastWrite?.[1].value;
    const nextValue = VALUES[(VALUES.indexOf(lastValue ?? "") + 1) % VALUES.length] ?? "";

    const commands = [];
    if (this.enabled.has("write") && client === writer) {
      for (const command of changeCommands(cluster, client, key, nextValue)) {
        const isRemoval = typeOf(command.type).sign === "-";
        commands.push(isRemoval ? { ...command, value: lastValue ?? nextValue } : command);
      }
    }
    if (this.enabled.has("read") && client === reader) commands.push({ type: "read", client, key, value: undefined });
    return commands.map((command, index) => ({
      name: command.type,
      label: t(`clients.${command.type}`),
      value: command.value,
      isPrimary: index === 0,
      run: () => void actions.send(/** @type {RoomCommand} */ (command)),
    }));
  }

  /** @param {View} view */
  draw(view) {
    const { enabled } = this;
    const { actions } = this.app;
    const { scene } = view;
    const stageHasButtons = document.querySelector(".stage-actions") !== null;
    const stageHasSwitches = document.querySelector(".power") !== null;
    const forNodes = [];
    if (enabled.has("partition")) forNodes.push("partition");
    if (enabled.has("crash") && !stageHasSwitches) forNodes.push("crash");

    const controls = stageHasButtons ? [] : scene.clients.flatMap(({ id }) => this.clientButtons(id));
    if (forNodes.length > 0) controls.push(this.nodeControls(view, forNodes));
    if (enabled.has("partition")) controls.push(button(t("move.heal"), () => actions.send({ type: "heal" })));
    if (enabled.has("gossip")) controls.push(button(t("gossip.title"), () => actions.gossip()));
    if (enabled.has("w")) controls.push(this.quorum("w", scene));
    if (enabled.has("r")) controls.push(this.quorum("r", scene));
    if (enabled.has("running")) controls.push(this.trafficSwitch(scene));
    if (enabled.has("fast")) controls.push(this.fastForward(scene));
    show(controls, this.box);
  }

  /** @param {Scene} scene */
  trafficSwitch({ traffic }) {
    const toggle = () => this.setPace(traffic ? "off" : "steady");
    return html`<button class="button with-switch" id="let-it-run" type="button" role="switch" aria-checked=${traffic !== null}
      @click=${toggle}><span class="switch"></span><span>${t("traffic.switch")}</span></button>`;
  }

  /** @param {Scene} scene */
  fastForward({ traffic }) {
    const isFast = traffic?.pace === "fast";
    return html`<button class="button" id="fast-forward" type="button" aria-pressed=${isFast} aria-label=${t("traffic.fast.name")}
      @click=${() => this.setPace(isFast ? "steady" : "fast")}><svg class="icon" viewBox="0 0 20 20" aria-hidden="true"><path d="M3 5v10l6.5-5zM11 5v10l6.5-5z"/></svg>${t("traffic.fast")}</button>`;
  }

  /** @param {TrafficCommand["pace"]} pace */
  setPace(pace) {
    this.app.playhead.keepsPause &&= pace === "off";
    void this.app.actions.send({ type: "traffic", pace });
  }

  /** @param {string} client */
  clientButtons(client) {
    return this.actionsOf(client).map(({ name, value = "", run }) =>
      button(t(`move.${name}`, { value, client: clientName(client) }), run),
    );
  }

  /**
   * The actions for the node that's selected, here or on the stage.
   *  @param {View} view  @param {string[]} names the controls
   */
  nodeControls(view, names) {
    const { app } = this;
    const nodes = view.scene.nodes.map(({ id }) => id);
    const thing = /** @type {const} */ ({
      kind: "node",
      id: nodes.find((id) => app.selection.is("node", id)) ?? nodes[0] ?? "",
    });
    const offered = actionsOffered(app, thing, view).filter(({ code }) => names.includes(NODE_ACTIONS[code] ?? ""));
    return html`<span class="node-controls">
      ${choice(t("embed.node"), nodes, thing.id, (id) => app.selection.select("node", id))}
      ${offered.map((action) => button(action.label, () => perform(app, thing, action)))}
    </span>`;
  }

  /** @param {"w" | "r"} name @param {Scene} scene */
  quorum(name, { cluster }) {
    const sizes = Array.from({ length: cluster.n }, (_, index) => String(index + 1));
    return choice(`${name} =`, sizes, String(cluster[name]), (size) =>
      this.app.actions.configure({ [name]: Number(size) }),
    );
  }
}

/** @param {string} label @param {() => unknown} onClick */
function button(label, onClick) {
  return html`<button class="button" type="button" @click=${onClick}>${label}</button>`;
}

/**
 * @param {string} label
 * @param {string[]} values
 * @param {string} chosen
 * @param {(value: string) => unknown} onChoose
 */
function choice(label, values, chosen, onChoose) {
  const change = (/** @type {{ target: HTMLSelectElement }} */ { target }) => onChoose(target.value);
  return html`<label>${label} <select @change=${change}>${values.map(
    (value) => html`<option value=${value} .selected=${live(value === chosen)}>${value}</option>`,
  )}</select></label>`;
}
