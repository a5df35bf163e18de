/**
 * The space-time diagram as text, which takes the drawing's place. It's only made while it's open.
 *
 * @import { describeDiagram, Listing } from "../../draw/spacetime/sentences.js"
 * @typedef {ReturnType<typeof describeDiagram> & { title: string }} Description
 */
import { html, nothing, render } from "lit";
import { createElement } from "../../lib/dom.js";
import { t } from "../../lib/words.js";

/** How long the text may lag behind a run. */
const UPDATE_MS = 500;

export class SpaceTimeText {
  /** @param {() => Description[]} describe returns the diagrams as they are now */
  constructor(describe) {
    this.describe = describe;
    this.button = createElement("button", "button small st-as-text", t("spacetime.text"));
    this.button.type = "button";
    this.button.setAttribute("aria-expanded", "false");
    this.button.addEventListener("click", () => this.toggle());
    this.box = createElement("div", "st-as-list floating");
    this.box.hidden = true;
    this.box.tabIndex = 0;
    this.box.setAttribute("role", "region");
    this.box.setAttribute("aria-label", t("spacetime.text.title"));
    this.isDue = false;
  }

  toggle() {
    this.box.hidden = !this.box.hidden;
    this.button.setAttribute("aria-expanded", String(!this.box.hidden));
    this.draw();
  }

  /** Note that the diagrams have changed. */
  update() {
    if (this.box.hidden || this.isDue) return;
    this.isDue = true;
    setTimeout(() => this.draw(), UPDATE_MS);
  }

  draw() {
    this.isDue = false;
    render(this.box.hidden ? nothing : this.describe().map(section), this.box);
  }
}

/** @param {Description} description */
function section({ title, violation, events, messages }) {
  return html`${title ? html`<h2>${title}</h2>` : nothing}
    ${violation ? html`<p class="card small fail">${violation}</p>` : nothing}
    ${list("events", events)}${list("messages", messages)}`;
}

/** @param {"events" | "messages"} name @param {Listing} listing */
function list(name, { sentences, count }) {
  const note = t("spacetime.text.part", { listed: sentences.length, all: count });
  return html`<h2>${t(`spacetime.text.${name}`)}</h2>
    ${count > sentences.length ? html`<p class="soft">${note}</p>` : nothing}
    ${count ? html`<ol>${sentences.map((sentence) => html`<li>${sentence}</li>`)}</ol>` : html`<p>${t("spacetime.text.none")}</p>`}`;
}
