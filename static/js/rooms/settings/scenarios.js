/**
 * The list of starting points, and the card that explains the current scenario.
 *
 * @import { App, Boot, Part, View } from "../../app.js"
 */
import { html } from "lit";
import { startDialog } from "../../lib/dialogs.js";
import { byId, setText } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { joinSentences, t } from "../../lib/words.js";

/** @implements {Part} */
export class Scenarios {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Boot["scenarios"][number] | undefined} */
    this.shown = undefined;
    this.dialog = startDialog("scenarios", "scenario", () =>
      show(
        app.boot.scenarios.filter(({ is_start }) => is_start).map((scenario) => this.item(scenario)),
        byId("scenario-list", HTMLElement),
      ),
    );
  }

  /** @param {Boot["scenarios"][number]} scenario */
  item({ name, title, claim }) {
    const open = () => {
      this.dialog.close();
      this.app.leave();
      void this.app.connection.join("open", { scenario: name });
    };
    return html`<li><button class="card small scenario-item" type="button" data-scenario=${name}
      aria-current=${String(name === this.app.joined?.scenario)} @click=${open}>
      <strong>${title}</strong><span>${claim}</span>
    </button></li>`;
  }

  /** Open the view that shows a scenario's subject. @param {Boot["scenarios"][number] | undefined} scenario */
  showView(scenario) {
    this.shown = scenario;
    // Without a view, it's the one that the user has chosen.
    document.dispatchEvent(new CustomEvent("view", { detail: scenario?.view }));
  }

  /** @param {View} view */
  draw({ scene }) {
    const { boot, joined } = this.app;
    const currentName = joined?.scenario ?? (boot.first_frame && boot.scenario);
    const scenario = boot.scenarios.find(({ name }) => name === currentName);
    if (scenario !== this.shown) this.showView(scenario);
    byId("about", HTMLElement).hidden = !scenario || scenario === boot.scenarios[0];
    const { title, claim, text } = scenario ?? { title: joined?.title ?? "", claim: "", text: "" };
    setText(byId("scenario-name", HTMLElement), title);
    // The card stays, or else a slider below it would jump while it's being dragged.
    const isOutdated = scenario && !fits(scenario, scene.cluster);
    const details = isOutdated ? joinSentences([t("scenario.at_first"), claim, text]) : text;
    setText(byId("about-claim", HTMLElement), isOutdated ? t("scenario.changed") : claim);
    setText(byId("about-text", HTMLElement), details);
  }
}

/**
 * Return true if a cluster still has a scenario's strategy, and its n if it sets one.
 * @param {Boot["scenarios"][number]} scenario @param {View["scene"]["cluster"]} cluster
 */
function fits({ strategy, n }, cluster) {
  return strategy === cluster.strategy && (n === null || n === cluster.n);
}
