/**
 * Choose the next delivery: time is paused, and the user decides which message arrives next.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { MessageState, RoomCommand } from "../../wire.js"
 */
import { html, repeat } from "lit";
import { byId, setText } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { clientName, milliseconds, t } from "../../lib/words.js";
import { carries, messageName } from "../../model/message_descriptions.js";

/** How many messages to list. If there are more, the earliest are the most useful. */
const SHOWN = 60;

/** @implements {Part} */
export class Deliveries {
  everyMs = 80;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.button = byId("choose", HTMLButtonElement);
    this.box = byId("deliveries", HTMLElement);
    this.list = byId("deliveries-list", HTMLOListElement);
    this.none = byId("deliveries-none", HTMLElement);
    this.isPausing = false;
    /**
     * Messages with a request in progress. Requests run one after another, and only one per message.
     * @type {Set<string>}
     */
    this.pending = new Set();
    this.lastRequest = Promise.resolve();
    this.button.addEventListener("click", () => this.toggle());
    this.list.addEventListener("keydown", (event) => this.press(event));
  }

  toggle() {
    this.box.hidden = !this.box.hidden;
    this.button.setAttribute("aria-pressed", String(!this.box.hidden));
    if (this.box.hidden && this.app.selection.thing?.kind === "message") this.app.selection.clear();
    this.app.redraw();
  }

  /** @param {View} view */
  draw(view) {
    if (this.box.hidden || !this.app.can("break")) return;
    if (view.isMoving) this.pause(view);
    const messages = view.timeline.inFlight(view.at_us).sort(byDue);
    const more = messages.length > SHOWN ? t("deliveries.more", { count: messages.length - SHOWN }) : "";
    setText(this.none, messages.length ? more : t("deliveries.none"));
    const index = this.rowIndexOf(document.activeElement);
    show(
      repeat(
        messages.slice(0, SHOWN),
        ([id]) => id,
        ([id, state]) => this.row(id, state, view.selection.is("message", id)),
      ),
      this.list,
    );
    // The focused row's message was delivered. Focus the next one.
    if (index >= 0 && this.rowIndexOf(document.activeElement) < 0)
      this.focus(Math.min(index, this.list.childElementCount - 1));
  }

  /** @param {string} id @param {MessageState} state @param {boolean} isSelected */
  row(id, state, isSelected) {
    const select = () => this.app.selection.select("message", id);
    return html`<li class=${isSelected ? "selected" : ""} data-delivery=${id} @pointerenter=${select}
      @focusin=${select}>
      <button class="button item delivery" type="button" data-do="deliver" title=${t("deliveries.deliver")}
        @click=${() => this.request({ type: "deliver", message: id })}>
        <span class="what">${`${messageName(state.type, state.cause)} ${carries(state, this.app.timeline)}`.trim()}</span>
        <span class="way">${clientName(state.source)} → ${clientName(state.target)} · ${id}</span>
        <span class="when">${state.fate === "held" ? t("deliveries.held") : `${milliseconds(state.due_us)} ms`}</span>
      </button>
      <button class="button small" type="button" data-do="drop" aria-label=${t("deliveries.drop_it", { message: id })}
        @click=${() => this.request({ type: "drop", message: id })}>${t("deliveries.drop")}</button>
    </li>`;
  }

  /** @param {RoomCommand & { message: string }} command */
  request(command) {
    const { message } = command;
    if (this.pending.has(message)) return;
    this.pending.add(message);
    const before = this.lastRequest.catch(() => {});
    this.lastRequest = before.then(() => this.send(command)).finally(() => this.pending.delete(message));
  }

  /** Send a command. In the past, it starts a branch, which is paused as well. @param {RoomCommand} command */
  async send(command) {
    const { playhead, actions } = this.app;
    if (!playhead.isLive && actions.mayFork()) {
      const answer = await actions.fork();
      if (!answer || "error" in answer) return;
    }
    await actions.send(command);
  }

  /** @param {View} view */
  pause(view) {
    const { playhead, connection } = this.app;
    if (!view.isLive) playhead.pauseHere();
    else if (!this.isPausing && this.pending.size === 0 && this.app.can("arrange")) {
      this.isPausing = true;
      void connection.command({ type: "pause" }).then(() => (this.isPausing = false));
    }
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const index = this.rowIndexOf(/** @type {Element} */ (event.target));
    if (step === undefined || index < 0) return;
    event.preventDefault();
    event.stopPropagation();
    this.focus(Math.max(0, Math.min(this.list.childElementCount - 1, index + step)));
  }

  /** Return the number of the row that contains an element; -1: none. @param {Element | null} element */
  rowIndexOf(element) {
    return [...this.list.children].findIndex((row) => row.contains(element));
  }

  /** @param {number} index */
  focus(index) {
    (this.list.children[index]?.querySelector("button") ?? this.button).focus();
  }
}

/**
 * Held messages have no due time until they're released, so they come last.
 * @param {[string, MessageState]} a
 * @param {[string, MessageState]} b
 */
function byDue([, a], [, b]) {
  return Number(a.fate === "held") - Number(b.fate === "held") || a.due_us - b.due_us;
}
