/**
 * The scenario picker, and the card that explains the current scenario.
 *
 * @import { App, Boot, Part } from "../../app.js"
 */
import { html } from "lit";
import { startDialog } from "../../lib/dialogs.js";
import { byId, setText } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { t } from "../../lib/words.js";

/** @implements {Part} */
export class Scenarios {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.list = byId("scenario-list", HTMLElement);
    this.find = byId("scenario-find", HTMLInputElement);
    this.dialog = startDialog("scenarios", "scenario", () => {
      this.find.value = "";
      this.fill();
      // On a touch screen, the focus would only open the keyboard.
      if (matchMedia("(pointer: fine)").matches) this.find.focus();
    });
    this.find.addEventListener("input", () => this.fill());
    this.dialog.addEventListener("keydown", (event) => this.walk(event));
  }

  fill() {
    const query = this.find.value.trim().toLowerCase();
    const found = this.app.boot.scenarios.filter(({ name, title, claim }) =>
      `${name} ${title} ${claim}`.toLowerCase().includes(query),
    );
    show(
      found.length ? found.map((scenario) => this.item(scenario)) : html`<li class="soft">${t("scenario.none")}</li>`,
      this.list,
    );
  }

  /**
   * Arrow keys move from the field to the list and through it. Enter in the field chooses the first result.
   * @param {KeyboardEvent} event
   */
  walk(event) {
    const stops = /** @type {HTMLElement[]} */ ([this.find, ...this.list.querySelectorAll("button")]);
    const place = stops.indexOf(/** @type {HTMLElement} */ (document.activeElement));
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === "Enter" && place === 0 && this.find.value.trim()) stops[1]?.click();
    else if (step !== undefined && place >= 0) stops[place + step]?.focus();
    else return;
    event.preventDefault();
  }

  /** @param {Boot["scenarios"][number]} scenario */
  item({ name, title, claim }) {
    const open = () => {
      this.dialog.close();
      this.app.leave();
      void this.app.connection.join("open", { scenario: name });
    };
    return html`<li><button class="scenario-item" type="button" data-scenario=${name}
      aria-current=${String(name === this.app.joined?.scenario)} @click=${open}>
      <strong>${title}</strong><span>${claim}</span>
    </button></li>`;
  }

  draw() {
    const { boot, joined } = this.app;
    const scenario = boot.scenarios.find(
      ({ name }) => name === (joined?.scenario ?? (boot.first_frame && boot.scenario)),
    );
    byId("about", HTMLElement).hidden = !scenario || scenario === boot.scenarios[0];
    const { title, claim, text } = scenario ?? { title: joined?.title ?? "", claim: "", text: "" };
    const texts = { "scenario-name": title, "about-title": title, "about-claim": claim, "about-text": text };
    for (const [id, shown] of Object.entries(texts)) setText(byId(id, HTMLElement), shown);
  }
}
