/**
 * The card next to the selected thing: what the user can do with it, an explanation, and its details.
 *
 * The details are in inspector_things.js and why.js, which are loaded when something is first selected. When the card
 * opens, the focus stays on the stage until the user moves it with a key.
 *
 * @import { App, Overlay, Part, View } from "../../app.js"
 * @import { Point } from "../../draw/geometry.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { ClientControls } from "./clients.js"
 */

import { explainedSide } from "../../app.js";
import { byId, hasModifier, setText } from "../../lib/dom.js";
import { isBusy, shortcutKey } from "../../lib/keyboard.js";
import { loadStyles } from "../../lib/styles.js";
import { show } from "../../lib/templates.js";

/** @implements {Part} */
export class Inspector {
  everyMs = 100;

  /** @param {App} app @param {ClientControls} clients */
  constructor(app, clients) {
    this.app = app;
    this.clients = clients;
    this.box = byId("inspector", HTMLElement);
    this.title = byId("inspector-title", HTMLElement);
    this.summary = byId("inspector-summary", HTMLElement);
    this.past = byId("inspector-past", HTMLElement);
    this.body = byId("inspector-body", HTMLElement);
    /** @type {import("./why.js").Why | null} */
    this.why = null;
    /** @type {import("./anchor.js").Anchor | null} */
    this.anchor = null;
    /** @type {typeof import("./inspector_things.js").contentOf | null} */
    this.contentOf = null;
    /** The names of the expanded sections. They stay so for the next thing, until the card closes. @type {Set<string>} */
    this.open = new Set();
    /** @type {import("./card_types.js").CardInput} */
    this.input = {};
    /**
     * Whether to keep the card closed until the user asks for it: they didn't select the thing themselves, they're
     * working with the list of deliveries, or a lesson hasn't introduced it.
     */
    this.isQuiet = false;
    /** Whether the card still has to move to its thing. */
    this.isNew = false;
    /** Where the pointer went down on the picture, if that was the last input. @type {Point | null} */
    this.pressed = null;
    /** When the card was last drawn, in ms of wall-clock time, and the moment that it showed. */
    this.drawn = { wall_ms: -Infinity, at_us: -1 };
    app.selection.onChange((thing) => this.change(thing));
    byId("inspector-close", HTMLButtonElement).addEventListener("click", () => this.close());
    document.addEventListener("inspect", (event) => void this.enter(/** @type {CustomEvent} */ (event).detail?.field));
    const notePointer = (/** @type {PointerEvent} */ { target, pageX, pageY }) => {
      const isOnPicture = target instanceof Element && target.closest(".world svg") !== null;
      this.pressed = isOnPicture ? { x: pageX, y: pageY } : null;
    };
    document.addEventListener("pointerdown", notePointer, { capture: true });
    // Handle keys before the stage does: the first press selects, and the second one moves into the card.
    document.addEventListener("keydown", (event) => this.press(event), { capture: true });
  }

  /** @returns {Overlay | null} */
  get overlay() {
    if (this.box.hidden) return null;
    return { element: this.box, shown: { kind: "card", sections: [...this.open] }, close: () => this.close() };
  }

  /** @param {Thing | null} thing */
  change(thing) {
    this.input = {};
    if (!thing) this.open.clear();
    const isChoosingDelivery =
      thing?.kind === "message" && document.querySelector("#deliveries:is(:hover, :focus-within)") !== null;
    this.isQuiet = !thing || thing.isOffered === true || isChoosingDelivery || !this.isIntroduced(thing);
    if (!this.isQuiet) void this.load();
    else this.box.hidden = true;
    this.isNew = true;
  }

  /** In a lesson, a stray tap must not cover the stage. That already shows what a node stores. @param {Thing} thing */
  isIntroduced({ kind }) {
    const { lesson, controls: introduced } = this.app.mode;
    const controls = kind === "client" ? ["inspector", "how", "more-clients"] : ["inspector"];
    return !lesson || kind === "operation" || controls.some((control) => introduced?.has(control));
  }

  async load() {
    if (this.contentOf) return;
    const [{ contentOf }, { Why }, { Anchor }] = await Promise.all([
      import("./inspector_things.js"),
      import("./why.js"),
      import("./anchor.js"),
      loadStyles("inspector"),
    ]);
    this.anchor ??= new Anchor(this.box);
    this.contentOf = contentOf;
    this.why ??= new Why(this.app);
    this.app.redraw();
  }

  /** @param {View} view */
  draw(view) {
    this.drawn = { wall_ms: this.app.playhead.wall_ms(), at_us: view.at_us };
    const { thing } = view.selection;
    if (!thing || this.isQuiet || !this.contentOf || !this.why) return;
    const { title, summary, body, exists } = this.contentOf(this, explainedSide(view), thing);
    const isOperation = thing.kind === "operation";
    this.box.dataset.kind = thing.kind;
    setText(this.title, title);
    setText(this.summary, summary);
    this.past.hidden = view.isLive || isOperation || !this.app.can("arrange");
    this.why.box.hidden = !isOperation || !exists;
    show(body, this.body);
    this.box.hidden = false;
    this.why.draw(view);
    if (this.isNew) this.anchor?.follow(thing, view, this.pressed);
    this.isNew = false;
  }

  /** The clocks of nodes and clients keep running, even if nothing happens. @param {View} view */
  move(view) {
    const { wall_ms, at_us } = this.drawn;
    const hasClock = ["node", "client"].includes(view.selection.thing?.kind ?? "");
    if (hasClock && view.at_us !== at_us && this.app.playhead.wall_ms() - wall_ms >= this.everyMs) this.draw(view);
  }

  /** Draw the card immediately, because the user did something in it. */
  redraw() {
    if (this.app.view) this.draw(this.app.view);
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const { selection } = this.app;
    this.pressed = null;
    const focused = focusedThing();
    if (!(selection.thing ?? focused) || hasModifier(event)) return;
    const isInside = this.box.contains(/** @type {Node} */ (event.target));
    if (event.key === "Escape" && selection.thing && (isInside || !isBusy(event.target))) {
      // If a header menu is open, Escape closes that first.
      if (document.querySelector("details.pop[open]")) return;
      // The next one may end a presentation.
      if (!this.box.hidden) event.stopPropagation();
      return this.close();
    }
    if (isBusy(event.target)) return;
    // A button on a client's card keeps Enter for itself.
    const isEnterOnThing = event.key === "Enter" && !(event.target instanceof HTMLButtonElement);
    const isEnterOnSelected = isEnterOnThing && focused && selection.is(focused.kind, focused.id);
    if (shortcutKey(event) !== "i" && !isEnterOnSelected) return;
    event.preventDefault();
    event.stopPropagation();
    if (focused && !selection.is(focused.kind, focused.id)) selection.select(focused.kind, focused.id, focused.isOther);
    void this.enter();
  }

  /** Move the focus into the card. @param {string} [field] the ID of one to focus */
  async enter(field) {
    await this.load();
    this.isQuiet = false;
    this.redraw();
    ((field && document.getElementById(field)) || this.title).focus({ preventScroll: true });
  }

  /** Close the card, and return the focus to the thing on the stage. */
  close() {
    const { thing } = this.app.selection;
    const wasInside = this.box.contains(document.activeElement);
    const operation = this.app.timeline.at("operation", thing?.id ?? "", Infinity);
    this.app.selection.clear();
    if (!wasInside || !thing) return;
    const attribute = thing.kind === "operation" ? "data-why" : `data-${thing.kind}`;
    // The group of a client's buttons has the same attribute, but can't take the focus.
    const stage = thing.isOther ? "#stage-other" : ".stages";
    const element =
      document.querySelector(`${stage} [${attribute}="${CSS.escape(thing.id)}"]:is([tabindex], button)`) ??
      document.querySelector(`${stage} .client[data-client="${operation?.client}"]`);
    // While a cluster runs by itself, its strip has the operations.
    const strip =
      thing.kind === "operation" && document.querySelectorAll(".strip [role=slider]")[Number(thing.isOther ?? 0)];
    /** @type {SVGElement | null} */ (strip || element)?.focus();
  }
}

/** Return the focused thing in the picture, if any. @returns {Thing | null} */
export function focusedThing() {
  const element = document.activeElement?.closest(
    ":is(.stages, .spacetime) :is([data-node], [data-client], [data-message], [data-link])",
  );
  const data = /** @type {SVGElement | null} */ (element)?.dataset ?? {};
  const kind = /** @type {const} */ (["node", "client", "message", "link"]).find((name) => data[name]);
  return kind ? { kind, id: data[kind] ?? "", isOther: Boolean(element?.closest("#stage-other")) } : null;
}
