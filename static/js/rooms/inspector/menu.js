/**
 * A thing's context menu, following the ARIA practices. A right click, a long press, or a key opens it. Arrow keys move
 * in it, and Escape closes it and returns the focus.
 *
 * @import { App } from "../../app.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { ThingAction } from "./thing_actions.js"
 *
 * @typedef {{ x: number, y: number }} WindowPoint in the window
 */
import { html, nothing, render } from "lit";
import { byId } from "../../lib/dom.js";
import { nameOf } from "../../model/descriptions.js";
import { actionsOffered, perform } from "./thing_actions.js";

const MARGIN_PX = 8;

export class Menu {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("thing-menu", HTMLElement);
    /** The element that had the focus before. @type {Element | null} */
    this.focusedBefore = null;
    document.addEventListener("menu", (event) => {
      const { kind, id, at } = /** @type {CustomEvent<Thing & { at: WindowPoint }>} */ (event).detail;
      this.open({ kind, id }, at);
    });
    this.box.addEventListener("keydown", (event) => this.press(event));
    this.box.addEventListener("contextmenu", (event) => event.preventDefault());
    document.addEventListener("pointerdown", (event) => {
      if (!this.box.contains(/** @type {Node} */ (event.target))) this.close(false);
    });
    addEventListener("blur", () => this.close(false));
    addEventListener("resize", () => this.close(false));
  }

  /** @param {Thing} thing @param {WindowPoint} at */
  open(thing, { x, y }) {
    const { app, box } = this;
    const actions = app.view ? actionsOffered(app, thing, app.view) : [];
    if (!actions.length) return;
    if (box.hidden) this.focusedBefore = document.activeElement;
    const name = nameOf(thing);
    box.setAttribute("aria-label", name);
    const line = html`<div class="menu-line" role="separator"></div>`;
    const items = actions.map((action, i) => {
      const startsGroup = i > 0 && actions[i - 1]?.group !== action.group;
      return [startsGroup ? line : nothing, this.item(thing, action)];
    });
    render(
      html`<div class="menu-title" role="presentation">${name}</div>
      ${items}`,
      box,
    );
    box.hidden = false;
    // Keep it inside the window.
    const { width, height } = box.getBoundingClientRect();
    box.style.left = `${Math.max(MARGIN_PX, Math.min(x, innerWidth - width - MARGIN_PX))}px`;
    box.style.top = `${Math.max(MARGIN_PX, Math.min(y, innerHeight - height - MARGIN_PX))}px`;
    this.items[0]?.focus();
  }

  /** @param {Thing} thing @param {ThingAction} action */
  item(thing, action) {
    const { code, label, key, why, pressed, opens } = action;
    const choose = () => {
      if (why) return;
      this.close(opens === undefined);
      void perform(this.app, thing, action);
    };
    const point = (/** @type {{ currentTarget: HTMLElement }} */ { currentTarget }) =>
      currentTarget.focus({ preventScroll: true });
    return html`<div class="menu-item" role=${pressed === undefined ? "menuitem" : "menuitemradio"} tabindex="-1"
      data-action=${code}
      aria-checked=${pressed ?? nothing} aria-disabled=${why ? "true" : nothing} aria-keyshortcuts=${key ?? nothing}
      @click=${choose} @pointermove=${point}>
      <span class="menu-label">${label}</span>${key ? html`<kbd aria-hidden="true">${key}</kbd>` : nothing}${why ? html`<small>${why}</small>` : nothing}
    </div>`;
  }

  /** @returns {HTMLElement[]} */
  get items() {
    return [...this.box.querySelectorAll(/** @type {"div"} */ ("[role^=menuitem]"))];
  }

  /** @param {boolean} isFocusKept whether to return the focus */
  close(isFocusKept) {
    if (this.box.hidden) return;
    this.box.hidden = true;
    if (isFocusKept) /** @type {HTMLElement | null} */ (this.focusedBefore)?.focus({ preventScroll: true });
    this.focusedBefore = null;
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const { items } = this;
    const index = items.indexOf(/** @type {HTMLElement} */ (document.activeElement));
    const next = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: -1 }[event.key];
    if (event.key === "Tab") {
      this.close(true);
      return;
    }
    event.stopPropagation();
    if (next !== undefined) items.at(next % items.length)?.focus();
    else if (event.key === "Enter" || event.key === " ") items[index]?.click();
    else if (event.key === "Escape") this.close(true);
    else if (event.key.length === 1) {
      const letter = event.key.toLowerCase();
      const ordered = [...items.slice(index + 1), ...items.slice(0, index + 1)];
      ordered.find(({ textContent }) => textContent?.trim().toLowerCase().startsWith(letter))?.focus();
    } else return;
    event.preventDefault();
  }
}
