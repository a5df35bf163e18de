/**
 * What the player shows: the stage, the space-time diagram, or both, and on request, the list of operations.
 *
 * @import { App, Part, View } from "../app.js"
 */
import { drawAll } from "../draw/spacetime/diagram.js";
import { byId, createElement } from "../lib/dom.js";
import { OperationCards } from "../rooms/analysis/operations.js";
import { SpaceTime } from "../rooms/time/spacetime.js";

/** @implements {Part} */
export class PlayerViews {
  /** @param {App} app @param {string} first the view to start with @param {Set<string>} controls */
  constructor(app, first, controls) {
    this.app = app;
    this.box = byId("spacetime");
    /** @type {SpaceTime | null} */
    this.diagram = null;
    this.printed = this.box.appendChild(createElement("div", "printed-diagram"));
    addEventListener("beforeprint", () => this.drawForPaper());
    addEventListener("afterprint", () => this.printed.replaceChildren());

    const views = byId("view-switch");
    views.hidden = !controls.has("views") || first === "both";
    for (const choice of views.querySelectorAll("input")) {
      choice.checked = choice.value === first;
      choice.addEventListener("change", () => this.show(choice.value));
    }
    this.show(first);

    this.details = byId("details");
    this.operations = new OperationCards(app);
    const toggle = byId("details-toggle");
    toggle.hidden = !controls.has("operations");
    toggle.addEventListener("click", () => {
      this.details.hidden = !this.details.hidden;
      toggle.setAttribute("aria-expanded", String(!this.details.hidden));
      app.redraw();
    });
  }

  /** @param {string} name */
  show(name) {
    this.app.root.dataset.view = name;
    byId("stages").hidden = name === "spacetime";
    this.box.hidden = name === "stage";
    if (!this.box.hidden) this.diagram ??= new SpaceTime(this.app);
    this.app.redraw();
  }

  /** Paper doesn't scroll, so it gets the whole diagram. */
  drawForPaper() {
    const { view } = this.app;
    if (view && !this.box.hidden) this.printed.replaceChildren(drawAll(view, view.timeline.from_us));
  }

  /** @param {View} view */
  draw(view) {
    if (!this.box.hidden) this.diagram?.draw(view);
    if (!this.details.hidden) this.operations.draw(view);
  }

  /** @param {View} view */
  move(view) {
    this.box.classList.toggle("hides-future", this.app.mode.hides.future);
    if (!this.box.hidden) this.diagram?.move(view);
  }
}
