/**
 * The distance between the cluster's ends, and who is far from whom.
 *
 * @import { App, Part, View } from "../../app.js"
 */
import { byId, setText } from "../../lib/dom.js";
import { clientName, duration, t } from "../../lib/words.js";
import { RequestedSettings } from "./requested.js";

/** @implements {Part} */
export class DistanceSlider {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.requested = new RequestedSettings(app);
    this.slider = byId("set-distance", HTMLInputElement);
    this.slider.max = String(app.boot.settings.find(({ name }) => name === "distance_us")?.max);
    const chosen = () => ({ distance_us: Number(this.slider.value) });
    this.slider.addEventListener("input", () => this.requested.hold(chosen()));
    this.slider.addEventListener("change", () => void this.requested.send(chosen()));
  }

  /** @param {View} view */
  draw(view) {
    const { distance_us, datacenters } = this.requested.shownIn(view);
    // Lessons have no distance, and several data centers have their own.
    const isUnused = datacenters.length > 1 || (Boolean(this.app.introduced) && !distance_us);
    byId("distance", HTMLElement).hidden = isUnused;
    if (this.slider.value !== String(distance_us)) this.slider.value = String(distance_us);
    this.slider.setAttribute("aria-valuetext", duration(distance_us));
    setText(byId("show-distance", HTMLElement), duration(distance_us));
    setText(byId("distance-means", HTMLElement), whoIsFar(view.scene.clients));
  }
}

/** @param {View["scene"]["clients"]} clients */
function whoIsFar(clients) {
  const [left, right] = clients.flatMap(({ id, state: { far_nodes } }) =>
    far_nodes ? [{ client: clientName(id), nodes: span(far_nodes) }] : [],
  );
  if (!left) return t("distance.none");
  return right ? t("distance.both", { ...left, other: right.client, others: right.nodes }) : t("distance.alone", left);
}

/** Name neighbors briefly, as in "n4–n5". @param {readonly string[]} nodes */
function span(nodes) {
  return nodes.length > 1 ? `${nodes[0]}–${nodes.at(-1)}` : String(nodes[0]);
}
