/**
 * A student's stage. On a phone, many clients leave no room for the nodes, so it shows only those that matter to the
 * student. A button shows the others.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Scene } from "../model/scene.js"
 * @import { Stages } from "../rooms/views.js"
 */
import { createElement, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";

/** Up to this many clients fit next to the ring. */
const CLIENTS_FIT = 4;
/** How many clients to show to a student who has none. */
const WATCHED = 2;

/** @implements {Part} */
export class PhoneStage {
  everyMs = 0;

  /** @param {App} app @param {Stages} stages */
  constructor(app, stages) {
    this.app = app;
    this.stages = stages;
    this.narrow = matchMedia("(max-width: 60rem)");
    this.showsAll = false;
    /** The parts of the view that have fewer clients. @type {Partial<View>} */
    this.reduced = {};
    this.button = createElement("button", "button small more-clients");
    this.button.hidden = true;
    this.button.addEventListener("click", () => {
      this.showsAll = !this.showsAll;
      app.redraw();
    });
    stages.row.after(this.button);
  }

  /** @param {View} view */
  draw(view) {
    const { scene, other } = view;
    const isCrowded = this.narrow.matches && scene.clients.length > CLIENTS_FIT;
    this.button.hidden = !isCrowded || this.stages.row.hidden;
    setText(this.button, this.showsAll ? t("student.few_clients") : t("student.all_clients", {}, scene.clients.length));
    const shown = [...(this.app.own ? [this.app.own] : activeClients(scene)), view.selection.thing?.id];
    const reduce = (/** @type {Scene} */ whole) => ({
      ...whole,
      clients: whole.clients.filter(({ id }) => shown.includes(id)),
    });
    this.reduced =
      isCrowded && !this.showsAll
        ? { scene: reduce(scene), other: other && { ...other, scene: reduce(other.scene) } }
        : {};
    this.stages.draw({ ...view, ...this.reduced });
  }

  /** @param {View} view */
  move(view) {
    this.stages.move({ ...view, ...this.reduced });
  }
}

/**
 * Return the clients that acted last. In a workload, they'd change all the time, so take the first ones.
 * @param {Scene} scene
 */
function activeClients({ operations, clients, workload }) {
  const latest = workload ? [] : operations.map(([, { client }]) => client);
  return [...new Set([...latest, ...clients.map(({ id }) => id)])].slice(0, WATCHED);
}
