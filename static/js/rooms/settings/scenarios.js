/**
 * The list of starting points, Start over, and the card that explains the current scenario.
 *
 * @import { App, Boot, Part, View } from "../../app.js"
 */
import { html } from "lit";
import { announce } from "../../lib/announcer.js";
import { startDialog } from "../../lib/dialogs.js";
import { byId, setText } from "../../lib/dom.js";
import { renameRecentRoom } from "../../lib/storage.js";
import { show } from "../../lib/templates.js";
import { joinSentences, t } from "../../lib/words.js";

/** @implements {Part} */
export class Scenarios {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Boot["scenarios"][number] | undefined} */
    this.shown = undefined;
    /** The visit to a room that got a title last. @type {{ joined: App["joined"], title: string } | null} */
    this.named = null;
    this.dialog = startDialog("scenarios", "scenario", () =>
      show(
        app.boot.scenarios.filter(({ is_start }) => is_start).map((scenario) => this.item(scenario)),
        byId("scenario-list", HTMLElement),
      ),
    );
    byId("again", HTMLButtonElement).addEventListener("click", ({ detail }) => detail < 2 && void this.startOver());
  }

  async startOver() {
    if (await this.begin("start_over", { running: true })) announce(t("settings.started_over"));
  }

  /** Switch to a new run, and return whether that worked. @param {string} event @param {object} request */
  async begin(event, request) {
    this.app.leave();
    const answer = await this.app.connection.join(event, request);
    return answer !== null && !answer.error;
  }

  /** @param {Boot["scenarios"][number]} scenario */
  item({ name, title, claim }) {
    const open = () => {
      this.dialog.close();
      void this.begin("open", { scenario: name });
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
  draw({ scene, isLive }) {
    const { boot, joined } = this.app;
    const currentName = joined?.scenario ?? (boot.first_frame && boot.scenario);
    const scenario = boot.scenarios.find(({ name }) => name === currentName);
    if (scenario !== this.shown) this.showView(scenario);
    byId("about", HTMLElement).hidden = !scenario || scenario === boot.scenarios[0];
    const { title, claim, text } = scenario ?? { title: joined?.title ?? "", claim: "", text: "" };
    // The card stays, or else a slider below it would jump while it's being dragged.
    const isOutdated = scenario && !matches(scene.cluster, scenario.relies_on);
    const details = isOutdated ? joinSentences([t("scenario.at_first"), claim, text]) : text;
    const currentTitle = isOutdated ? t("scenario.custom") : title;
    if (isLive) this.renameRoom(currentTitle);
    setText(byId("scenario-name", HTMLElement), currentTitle);
    setText(byId("about-claim", HTMLElement), isOutdated ? t("scenario.changed", { title }) : claim);
    setText(byId("about-text", HTMLElement), details);
  }

  /** Keep the room's title in the list of recent sandboxes up to date. @param {string} title */
  renameRoom(title) {
    const { joined } = this.app;
    if (!joined || (joined === this.named?.joined && title === this.named.title)) return;
    this.named = { joined, title };
    renameRecentRoom(joined.room, title);
  }
}

/** Return true if `actual` has all the values of `expected`, at any depth. @param {any} actual @param {any} expected @returns {boolean} */
function matches(actual, expected) {
  if (typeof expected !== "object" || expected === null) return actual === expected;
  return Object.keys(expected).every((name) => matches(actual?.[name], expected[name]));
}
