/**
 * The dialog of "Show me": a run that breaks a guarantee, then the same faults with the fix. The room stays as it is.
 *
 * @import { App } from "../../app.js"
 * @import { CardRow, ClusterState, Sentence, ShownFix, Walkthrough } from "../../wire.js"
 */
import { html, nothing } from "lit";
import { startDialog } from "../../lib/dialogs.js";
import { createElement } from "../../lib/dom.js";
import { quorumsOf, readQuorumOf } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { t, textOr } from "../../lib/words.js";
import { changeSettings } from "../settings/more_settings.js";
import { titlesOf } from "./comparison_titles.js";
import { WalkthroughPlayer } from "./walkthrough.js";

export class CounterexampleDialog {
  /** @param {App | null} app without a room, a fix can only be watched */
  constructor(app) {
    this.app = app;
    this.dialog = document.body.appendChild(createElement("dialog", "card floating dialog counterexample"));
    this.dialog.id = "counterexample";
    this.dialog.setAttribute("aria-labelledby", "counterexample-title");
    this.player = new WalkthroughPlayer(createElement("div"));
    startDialog(this.dialog.id).addEventListener("close", () => this.dialog.open || this.player.stop());
  }

  /**
   * @param {CardRow} row
   *
   * @param {ClusterState} cluster
   *
   * @param {{ broken: Walkthrough, fix: ShownFix | null, remedies: readonly Sentence[] }} counterexample
   * @param {string} caveat the one that it shows, if the guarantee holds
   */
  open({ guarantee, reason }, cluster, { broken, fix, remedies }, caveat) {
    this.showHead(t(`guarantees.no.${guarantee}`, { reason }), cluster, caveat && t(`guarantees.caveat.${caveat}`));
    const advice = remedies.map(({ code }) => html`<p class="soft remedy">${t(code)}</p>`);
    void this.player.load(broken, html`${advice}${fix ? this.fixOffer(cluster, fix) : nothing}`);
    this.dialog.showModal();
  }

  /**
   * Return what a fix costs, and the button that replays the run with it.
   *  @param {ClusterState} cluster  @param {ShownFix} fix
   */
  fixOffer(cluster, { settings, spelled, price, run, step }) {
    const fixed = { ...cluster, ...settings };
    const change = { settings: spelled || (titlesOf(cluster, fixed)[1] ?? "") };
    const use = () => {
      this.dialog.close();
      if (this.app) void changeSettings(this.app, settings);
    };
    const ending =
      this.app?.can("arrange") && !this.app.boot.lesson
        ? html`<button class="button primary" type="button" @click=${use}>${t("guarantees.use")}</button>`
        : nothing;
    const replay = () => {
      const meanings = Object.entries(settings).map(([name, value]) => textOr(`setting.${name}.${value}`, ""));
      this.showHead(t("guarantees.again", change), fixed, meanings.join(" ").trim());
      void this.player.load(run, ending, step);
    };
    const costs = price
      .map(({ holds, guarantee, reason }) => t(`guarantees.${holds}.${guarantee}`, { reason }))
      .join(" · ");
    return html`${costs ? html`<p class="soft">${t("guarantees.price", { costs })}</p>` : nothing}
      <button class="button primary" type="button" @click=${replay}>${t("guarantees.fix", change)}</button>`;
  }

  /** @param {string} title @param {ClusterState} cluster @param {string} [explanation] of a fix or a caveat */
  showHead(title, cluster, explanation) {
    const sizes = { ...cluster, r: readQuorumOf(cluster) };
    // The title of a fix already has the sizes that it changes.
    const quorums = quorumsOf(cluster)
      .map((name) => `${name} = ${sizes[name]}`)
      .filter((size) => !title.includes(size));
    show(
      html`<div class="dialog-head">
          <h2 id="counterexample-title">${title} <span class="soft">${quorums.join(", ")}</span></h2>
          <button class="button quiet" type="button" data-close>${t("dialog.close")}</button>
        </div>
        ${explanation ? html`<p class="soft">${explanation}</p>` : nothing}
        ${this.player.root}`,
      this.dialog,
    );
  }
}
