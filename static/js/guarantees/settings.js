/**
 * The most important settings: n, w, and r with their guarantees, and the button for a round of gossip.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { ClusterState } from "../wire.js"
 *
 * @typedef {Record<"n" | "w" | "r", number>} Quorum
 */
import { byId, setText, toast } from "../lib/dom.js";
import { leads, quorumsOf, readQuorumOf, uses } from "../lib/protocols.js";
import { t } from "../lib/words.js";
import { RequestedSettings } from "../rooms/settings/requested.js";

const NAMES = /** @type {const} */ (["n", "w", "r"]);

/** @implements {Part} */
export class SettingsControls {
  /** @param {App} app */
  constructor(app) {
    const { actions } = app;
    this.app = app;
    this.sliders = NAMES.map((name) => byId(`set-${name}`, HTMLInputElement));
    this.r = byId("set-r", HTMLInputElement);
    this.fixedR = byId("fixed-r", HTMLElement);
    this.reset = byId("quorum-was", HTMLButtonElement);
    /** The run's first values. @type {Quorum} */
    this.first = { n: 0, w: 0, r: 0 };
    /** @type {ClusterState | null} */
    this.cluster = null;
    /** @type {Promise<import("./guarantees.js").GuaranteesCard> | null} */
    this.card = null;
    this.requested = new RequestedSettings(app);
    for (const [i, slider] of this.sliders.entries()) {
      slider.addEventListener("input", () => {
        this.requested.hold(this.chosen(NAMES[i]));
        this.show(this.chosen(NAMES[i]));
      });
      slider.addEventListener("change", () => void this.requested.send(this.chosen(NAMES[i])));
    }
    this.reset.addEventListener("click", () => {
      // Move the focus before the button disappears.
      this.sliders[0]?.focus();
      void actions.configure(this.first);
    });
    byId("gossip", HTMLButtonElement).addEventListener("click", () => {
      const canAsk = app.view?.scene.nodes.some(
        ({ state }) => !["down", "frozen"].includes(state.status) && !leads(state),
      );
      // Such a round would leave no trace in the run, so the caption couldn't mention it.
      if (canAsk) void actions.gossip();
      else toast(t("gossip.no_one"));
    });
  }

  /** The first draw can't wait for its turn: until then, moving one slider would send wrong values for the others. */
  get everyMs() {
    return this.cluster ? undefined : 0;
  }

  /**
   * Return the values of the sliders. Lowering n also lowers w and r, which can't be larger.
   * @param {keyof Quorum} [moved]
   * @returns {Quorum}
   */
  chosen(moved) {
    const [n, w, shown] = /** @type {[number, number, number]} */ (this.sliders.map(({ value }) => Number(value)));
    // The cluster keeps its r for when reads ask a quorum again.
    const r = this.fixedR.hidden ? shown : (this.cluster?.r ?? shown);
    return moved === "n" ? { n, w: Math.min(w, n), r: Math.min(r, n) } : { n: Math.max(n, w, r), w, r };
  }

  /** Data centers have their own sliders, whose sum is n. @param {ClusterState} cluster @param {string} name */
  hasSlider(cluster, name) {
    return uses(cluster, name) && !(name === "n" && cluster.datacenters.length);
  }

  /** @param {View} view */
  draw(view) {
    const { cluster } = view.scene;
    this.cluster = cluster;
    const { n, w, r, nodes } = cluster;
    const first = view.timeline.versions("cluster", "cluster")[0]?.fields ?? cluster;
    // Nodes may have left since then.
    this.first = { n: Math.min(first.n, nodes), w: Math.min(first.w, nodes), r: Math.min(first.r, nodes) };
    for (const [i, slider] of this.sliders.entries()) {
      slider.max = String(nodes);
      /** @type {HTMLElement} */ (slider.parentElement).hidden = !this.hasSlider(cluster, String(NAMES[i]));
    }
    const asksOne = cluster.read_from === "one" && uses(cluster, "read_from");
    this.fixedR.hidden = !asksOne;
    setText(this.fixedR, asksOne ? t("quorum.fixed_r") : "");
    // The page disables all sliders while it's offline.
    this.r.disabled = asksOne || Boolean(this.sliders[0]?.disabled);
    const shown = this.requested.shownIn(view);
    this.show(shown);
    const quorums = quorumsOf(cluster);
    byId("quorum", HTMLElement).hidden = quorums.length === 0;
    const hasAllSliders = NAMES.every((name) => this.hasSlider(cluster, name));
    const isUnchanged = this.first.n === n && this.first.w === w && this.first.r === r;
    this.reset.hidden = !hasAllSliders || isUnchanged;
    setText(this.reset, t("quorum.was", this.first));
    byId("gossip", HTMLElement).hidden = !uses(shown, "gossip_every_us");
  }

  /** Move the sliders, and show the guarantees of these sizes. @param {Quorum} quorum */
  show(quorum) {
    const { cluster } = this;
    const shown = { ...quorum, r: readQuorumOf({ ...cluster, ...quorum }) };
    for (const [i, name] of NAMES.entries()) {
      const slider = /** @type {HTMLInputElement} */ (this.sliders[i]);
      const value = String(shown[name]);
      if (slider.value !== value) slider.value = value;
      setText(byId(`show-${name}`, HTMLElement), value);
    }
    if (!cluster || this.app.mode.controls?.has("quorum") === false) return;
    this.card ??= import("./guarantees.js").then(
      ({ GuaranteesCard }) => new GuaranteesCard(this.app, this.app.boot.settings),
    );
    void this.card.then((card) => card.update({ ...cluster, ...quorum }));
  }
}
