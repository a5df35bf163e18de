/**
 * The card for the selected thing: what it is, its details, and what the user can do with it.
 *
 * The details are in inspector_things.js and why.js, which are loaded when something is first selected. When the card
 * opens, the focus stays on the stage until the user moves it with a key.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Thing } from "../../model/selection.js"
 */

import { explainedSide } from "../../app.js";
import { byId, hasModifier, setText } from "../../lib/dom.js";
import { isBusy } from "../../lib/keyboard.js";
import { show } from "../../lib/templates.js";
import { t } from "../../lib/words.js";
import { nameOf } from "../../model/descriptions.js";

/** Some actions open a section of the card: its name, and what to focus in it. */
const SECTIONS = {
  links: { name: "links", target: ".link-rows button" },
  clock: { name: "actions", target: ".skew input" },
};

/** @implements {Part} */
export class Inspector {
  everyMs = 100;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("inspector", HTMLElement);
    this.title = byId("inspector-title", HTMLElement);
    this.summary = byId("inspector-summary", HTMLElement);
    this.past = byId("inspector-past", HTMLElement);
    this.body = byId("inspector-body", HTMLElement);
    /** @type {import("./why.js").Why | null} */
    this.why = null;
    /** @type {typeof import("./inspector_things.js").THINGS | null} */
    this.things = null;
    /**
     * The names of the expanded sections. They stay expanded when the user selects another thing.
     * @type {Set<string>}
     */
    this.open = new Set();
    /** @type {import("./inspector_things.js").CardInput} */
    this.input = {};
    /**
     * Whether to keep the card closed, because it would push away the list of deliveries that the user is working with,
     * because a lesson's text already explains the operation, or because it would be empty.
     */
    this.isQuiet = false;
    /** In a lesson, the prose is above the card. */
    this.isFirst = this.box.previousElementSibling === null;
    /** Whether the card still has to scroll into view. */
    this.isNew = false;
    /** When the card was last drawn, in ms of wall-clock time, and the moment that it showed. */
    this.drawn = { wall_ms: -Infinity, at_us: -1 };
    app.selection.onChange((thing) => this.change(thing));
    byId("inspector-close", HTMLButtonElement).addEventListener("click", () => this.close());
    document.addEventListener("inspect", (event) => void this.enter(/** @type {CustomEvent} */ (event).detail?.part));
    // Handle keys before the stage does: the first press selects, and the second one moves into the card.
    document.addEventListener("keydown", (event) => this.press(event), { capture: true });
  }

  /** @param {Thing | null} thing */
  change(thing) {
    this.input = {};
    const isChoosingDelivery =
      thing?.kind === "message" && document.querySelector("#deliveries:is(:hover, :focus-within)") !== null;
    const isExplainedByLesson =
      thing?.kind === "operation" && thing.isOffered === true && this.app.boot.lesson !== undefined;
    this.isQuiet = isChoosingDelivery || isExplainedByLesson || (thing !== null && this.isEmpty(thing));
    if (thing) void this.load();
    if (!thing || this.isQuiet) this.box.hidden = true;
    // On a wide screen, the card is at the top of the panel, which may have been scrolled down.
    else if (this.isFirst) byId("panel", HTMLElement).scrollTop = 0;
    this.box.toggleAttribute("data-offered", thing?.isOffered === true);
    this.isNew = thing !== null && !thing.isOffered;
  }

  /** Whether a lesson hides all that's on a thing's card: its actions, and its details. @param {Thing} thing */
  isEmpty({ kind }) {
    const { isAtGoal, introduced, view } = this.app;
    const hasTree = kind === "node" && view?.scene.cluster.gossip_digest === "merkle";
    return isAtGoal && !introduced?.has("inspector") && kind !== "operation" && !hasTree;
  }

  async load() {
    if (this.things) return;
    const [{ THINGS }, { Why }] = await Promise.all([import("./inspector_things.js"), import("./why.js")]);
    this.things = THINGS;
    this.why ??= new Why(this.app);
    this.app.redraw();
  }

  /** @param {View} view */
  draw(view) {
    this.drawn = { wall_ms: this.app.playhead.wall_ms(), at_us: view.at_us };
    const { thing } = view.selection;
    if (!thing || this.isQuiet || !this.things || !this.why) return;
    const details = this.things[thing.kind](this, explainedSide(view), thing);
    const isOperation = thing.kind === "operation";
    this.box.dataset.kind = thing.kind;
    setText(this.title, details?.title ?? nameOf(thing));
    setText(this.summary, details?.summary ?? t("inspector.not_there"));
    this.past.hidden = view.isLive || isOperation || !this.app.can("arrange");
    this.why.box.hidden = !isOperation || !details;
    show(details?.body, this.body);
    this.box.hidden = false;
    this.why.draw(view);
    // On a phone, the whole page would scroll, and take the cluster's buttons with it.
    if (this.isNew && !this.isFirst && matchMedia("(min-width: 60.01rem)").matches)
      this.box.scrollIntoView({ block: "nearest" });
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
    if (!selection.thing || hasModifier(event) || isBusy(event.target)) return;
    if (event.key === "Escape") {
      // If a header menu is open, Escape closes that first.
      if (!document.querySelector("details.pop[open]")) this.close();
      return;
    }
    const focused = focusedThing();
    // A button on a client's card keeps Enter for itself.
    const isEnterOnThing = event.key === "Enter" && !(event.target instanceof HTMLButtonElement);
    const isEnterOnSelected = isEnterOnThing && focused && selection.is(focused.kind, focused.id);
    if (event.key !== "i" && !isEnterOnSelected) return;
    event.preventDefault();
    event.stopPropagation();
    if (focused) selection.select(focused.kind, focused.id);
    void this.enter();
  }

  /** Move the focus into the card, or to one of its sections. @param {keyof typeof SECTIONS} [part] */
  async enter(part) {
    await this.load();
    this.isQuiet = false;
    if (part) this.open.add(SECTIONS[part].name);
    this.redraw();
    const target = part && this.body.querySelector(SECTIONS[part].target);
    (target instanceof HTMLElement ? target : this.title).focus();
    if (target instanceof HTMLInputElement) target.select();
  }

  /** Close the card, and return the focus to the thing on the stage. */
  close() {
    const { thing } = this.app.selection;
    // A frame's details close with the card.
    const wasInside = (this.box.closest(".frame-details") ?? this.box).contains(document.activeElement);
    this.app.selection.clear();
    if (!wasInside || !thing) return;
    const attribute = thing.kind === "operation" ? "data-why" : `data-${thing.kind}`;
    // The group of a client's buttons has the same attribute, but can't take the focus.
    const element = document.querySelector(`.stages [${attribute}="${CSS.escape(thing.id)}"]:is([tabindex], button)`);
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
  return kind ? { kind, id: data[kind] ?? "" } : null;
}
