/**
 * A student's stage. Many cards leave no room for their buttons, so it shows only the student's own client, and the one
 * that acted last. A button shows the others.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Scene } from "../model/scene.js"
 * @import { Stages } from "../rooms/views.js"
 */
import { byId, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";

/** Up to this many cards fit, with their buttons. */
const CLIENTS_FIT = { narrow: 2, wide: 4 };

/** @implements {Part} */
export class FewClients {
  everyMs = 0;

  /** @param {App} app @param {Stages} stages */
  constructor(app, stages) {
    this.app = app;
    this.stages = stages;
    this.narrow = matchMedia("(max-width: 60rem)");
    this.showsAll = false;
    /** The parts of the view that have fewer clients. @type {Partial<View>} */
    this.reduced = {};
    this.button = byId("all-clients");
    this.button.addEventListener("click", () => {
      this.showsAll = !this.showsAll;
      app.redraw();
    });
  }

  /** @param {View} view */
  draw(view) {
    const { scene, other } = view;
    const isCrowded = scene.clients.length > CLIENTS_FIT[this.narrow.matches ? "narrow" : "wide"];
    this.button.hidden = !isCrowded || this.stages.row.hidden;
    setText(this.button, this.showsAll ? t("student.few_clients") : t("student.all_clients", {}, scene.clients.length));
    const { own } = view.mode;
    const shown = [...new Set([own, view.selection.thing?.id, ...activeClients(scene)])]
      .filter((id) => scene.clients.some((client) => client.id === id))
      .slice(0, CLIENTS_FIT.narrow);
    // The student's own card comes first, so that its buttons never move.
    const withFewClients = (/** @type {Scene} */ fullScene) => ({
      ...fullScene,
      clients: fullScene.clients
        .filter(({ id }) => shown.includes(id))
        .sort((a, b) => Number(b.id === own) - Number(a.id === own)),
    });
    this.reduced =
      isCrowded && !this.showsAll
        ? { scene: withFewClients(scene), other: other && { ...other, scene: withFewClients(other.scene) } }
        : {};
    this.stages.draw({ ...view, ...this.reduced });
  }

  /** @param {View} view */
  move(view) {
    this.stages.move({ ...view, ...this.reduced });
  }
}

/**
 * Return all clients, starting with those that acted last. While they run by themselves, that order would change all the time.
 * @param {Scene} scene
 */
function activeClients({ operations, clients, strip, traffic }) {
  const latest = strip ? [] : operations.map(([, { client }]) => client);
  // Only the reader's card shows a stale read.
  const automatic = traffic ? [traffic.reader, traffic.writer] : [];
  return [...latest, ...automatic, ...clients.map(({ id }) => id)];
}
