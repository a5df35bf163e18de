/**
 * The dialog of "Show me": a run that breaks a promise, then the same faults with the fix. The room stays as it is.
 *
 * @import { App } from "../../app.js"
 * @import { ClusterState } from "../../protocol.js"
 * @import { Walkthrough } from "./walkthrough.js"
 *
 * @typedef {{ name: string, holds: "yes" | "no" | "unproven", reason: string, count: number }} Row a guarantee
 * @typedef {{ settings: Partial<ClusterState>, price: Row[], run: Walkthrough }} Fix
 */
import { html, nothing } from "lit";
import { startDialog } from "../../lib/dialogs.js";
import { createElement } from "../../lib/dom.js";
import { quorumsOf } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { t } from "../../lib/words.js";
import { titlesOf } from "./comparison_titles.js";
import { WalkthroughPlayer } from "./walkthrough.js";

export class CounterexampleDialog {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.dialog = document.body.appendChild(createElement("dialog", "dialog counterexample"));
    this.dialog.id = "counterexample";
    this.dialog.setAttribute("aria-labelledby", "counterexample-title");
    this.player = new WalkthroughPlayer(createElement("div"));
    startDialog(this.dialog.id).addEventListener("close", () => this.dialog.open || this.player.stop());
  }

  /** @param {Row} row @param {ClusterState} cluster @param {{ broken: Walkthrough, fix: Fix | null }} found */
  open({ name }, cluster, { broken, fix }) {
    this.play(t(`guarantees.no.${name}`), cluster, broken, fix ? this.offer(cluster, fix) : nothing);
    this.dialog.showModal();
  }

  /** @param {ClusterState} cluster @param {Fix} fix */
  offer(cluster, { settings, price, run }) {
    const fixed = { ...cluster, ...settings };
    const use = () => {
      this.dialog.close();
      void this.app.actions.configure(settings);
    };
    // Versioning can't change in a cluster that has data.
    const canUse = this.app.can("arrange") && !settings.versions && !this.app.boot.lesson;
    const ending = canUse
      ? html`<button class="button primary" type="button" @click=${use}>${t("guarantees.use")}</button>`
      : nothing;
    const costs = price.map(({ holds, name }) => t(`guarantees.${holds}.${name}`)).join(" · ");
    return html`${costs ? html`<p class="soft">${t("guarantees.price", { costs })}</p>` : nothing}
      <button class="button primary" type="button"
        @click=${() => this.play(t("guarantees.again"), fixed, run, ending)}>${t("guarantees.fix", { settings: titlesOf(cluster, fixed)[1] ?? "" })}</button>`;
  }

  /** @param {string} title @param {ClusterState} cluster @param {Walkthrough} run @param {unknown} ending */
  play(title, cluster, run, ending) {
    const quorums = quorumsOf(cluster).map((name) => `${name} = ${cluster[name]}`);
    show(
      html`<div class="dialog-head">
          <h2 id="counterexample-title">${title} <span class="soft">${quorums.join(", ")}</span></h2>
          <button class="button quiet" type="button" data-close>${t("dialog.close")}</button>
        </div>
        ${this.player.root}`,
      this.dialog,
    );
    void this.player.load(run, ending);
  }
}
