/**
 * The buttons that the author gives the reader.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Scene } from "../model/scene.js"
 * @import { Player } from "./player.js"
 */
import { html, live } from "lit";
import { Actions } from "../actions.js";
import { byId } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { typeOf } from "../model/operations.js";
import { VALUES } from "../model/values.js";
import { actionsOffered, perform } from "../rooms/inspector/thing_actions.js";

/** The control that offers each of a node's actions. @type {Record<string, string>} */
const NODE_ACTIONS = { crash: "crash", restart: "crash", cut_off: "partition", rejoin: "partition" };

/** @implements {Part} */
export class EmbedControls {
  everyMs = 0;

  /** @param {App} app @param {Player} player */
  constructor(app, player) {
    this.app = app;
    this.has = player.controls;
    this.box = byId("controls", HTMLElement);
    app.actions = new Actions(app.connection, app.playhead);
    // A line across the stage is a command, too.
    app.actions.supervise = async (command) =>
      command.type === "partition" && !this.has.has("partition") ? null : player.act(command);
  }

  /** @param {View} view */
  draw(view) {
    const {
      has,
      app: { actions },
    } = this;
    const { scene } = view;
    const [writer = "", reader = writer] = scene.clients.map(({ id }) => id);
    const latest = scene.operations.find(([, { type }]) => typeOf(type).takes_value)?.[1].value ?? "";
    const value = VALUES[(VALUES.indexOf(latest) + 1) % VALUES.length] ?? "";
    const controls = [
      has.has("write") &&
        button(t("move.write", { value, client: writer }), () => actions.write(writer, scene.key, value)),
      has.has("read") && button(t("move.read", { client: reader }), () => actions.read(reader, scene.key)),
      (has.has("crash") || has.has("partition")) && this.nodeControls(view),
      has.has("partition") && button(t("move.heal"), () => actions.send({ type: "heal" })),
      has.has("gossip") && button(t("action.gossip"), () => actions.gossip()),
      has.has("w") && this.quorum("w", scene),
      has.has("r") && this.quorum("r", scene),
    ];
    show(controls.filter(Boolean), this.box);
  }

  /** The actions for the node that's selected, here or on the stage. @param {View} view */
  nodeControls(view) {
    const { app } = this;
    const nodes = view.scene.nodes.map(({ id }) => id);
    const thing = /** @type {const} */ ({
      kind: "node",
      id: nodes.find((id) => app.selection.is("node", id)) ?? nodes[0] ?? "",
    });
    const offered = actionsOffered(app, thing, view).filter(({ code }) => this.has.has(NODE_ACTIONS[code] ?? ""));
    return html`<span class="node-controls">
      ${choice(t("embed.node"), nodes, thing.id, (id) => app.selection.select("node", id))}
      ${offered.map((action) => button(action.label, () => perform(app, thing, action)))}
    </span>`;
  }

  /** @param {"w" | "r"} name @param {Scene} scene */
  quorum(name, { cluster }) {
    const sizes = Array.from({ length: cluster.n }, (_, place) => String(place + 1));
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
