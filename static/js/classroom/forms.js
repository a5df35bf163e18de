/** The buttons, fields, and dialogs that the pages of a class are made of. */
import { html, nothing } from "lit";
import { startDialog } from "../lib/dialogs.js";
import { byId } from "../lib/dom.js";
import { copy } from "../lib/links.js";
import { announced, show } from "../lib/templates.js";
import { t } from "../lib/words.js";

/** A second click of a double click doesn't count. @param {unknown} label @param {() => unknown} act */
export function button(label, act, style = "") {
  return html`<button class="button ${style}" type="button"
    @click=${(/** @type {MouseEvent} */ { detail }) => detail < 2 && act()}>${label}</button>`;
}

/**
 * Buttons of which one is pressed.
 * @template {string} T
 * @param {string} label @param {[T, string][]} choices @param {string} chosen @param {(choice: T) => unknown} choose
 */
export function segments(label, choices, chosen, choose) {
  const segment = (/** @type {[T, string]} */ [value, text]) =>
    html`<button type="button" aria-pressed=${value === chosen} @click=${() => choose(value)}>${text}</button>`;
  return html`<div class="segments" role="group" aria-label=${label}>${choices.map(segment)}</div>`;
}

/** A text to copy. @param {string} id @param {string} label @param {string} text @param {string} [hint] */
export function copyField(id, label, text, hint) {
  return html`<div class="form-field"><label for=${id}>${label}</label><div class="copy-row">
    <input id=${id} readonly .value=${text}>
    <button class="button" type="button" data-copy=${id}
      @click=${(/** @type {{ target: HTMLButtonElement }} */ { target }) => copy(target)}>${t("share.copy")}</button>
  </div>${hint ? html`<small>${hint}</small>` : nothing}</div>`;
}

/** @param {string} name @param {string} label @param {string} hint or "" */
export function checkbox(name, label, hint, isChecked = false) {
  return html`<label class="check explained"><input type="checkbox" name=${name} ?checked=${isChecked}>
    <span>${label}${hint ? html` <small>${hint}</small>` : nothing}</span></label>`;
}

/** Return a listener for `submit` that gets the form's fields. @param {(fields: FormData) => unknown} act */
export function onFields(act) {
  return (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    act(new FormData(/** @type {HTMLFormElement} */ (event.target)));
  };
}

/** The page's one dialog (templates/classroom/parts/dialog.html). */
export class Dialog {
  constructor() {
    this.box = startDialog("class-dialog");
    /** @type {() => unknown} */
    this.content = () => nothing;
    this.problem = "";
  }

  /** @param {string} title @param {() => unknown} content is drawn again by `draw` */
  open(title, content) {
    // Otherwise, the new fields would keep the previous dialog's text.
    show(nothing, byId("class-dialog-body"));
    byId("class-dialog-title").textContent = title;
    this.content = content;
    this.problem = "";
    if (!this.box.open) this.box.showModal();
    this.draw();
  }

  draw() {
    if (!this.box.open) return;
    show(html`${this.content()}<p class="problem" ${announced}>${this.problem}</p>`, byId("class-dialog-body"));
  }

  /** Close the dialog if a request succeeds, or else show why not. @param {any} request or its answer */
  async settle(request) {
    const answer = await request;
    this.problem = "error" in answer ? (answer.error?.sentence ?? t("class.no_answer")) : "";
    if (this.problem) this.draw();
    else this.box.close();
    return this.problem ? null : answer;
  }

  /**
   * Ask before something drastic.
   * @param {string} title @param {string} text @param {(fields: FormData) => unknown} act @param {unknown} [options] fields
   */
  confirm(title, text, act, options = nothing) {
    const cancel = this.box.open ? this.snapshotContent() : () => this.box.close();
    const go = () => act(new FormData(byId("class-dialog-options", HTMLFormElement)));
    this.open(
      title,
      () => html`<form class="form" id="class-dialog-options" @submit=${onFields(act)}><p>${text}</p>${options}</form>
        <p class="row">${button(t("class.cancel"), cancel)}${button(title, go, "danger")}</p>`,
    );
  }

  /**
   * Wait for a yes or a no. Closing the dialog is a no.
   * @param {string} title @param {unknown} content @param {{ yes: string, no: string, prefersNo: boolean }} buttons
   * @returns {Promise<FormData | null>} the fields, or null for a no
   */
  ask(title, content, { yes, no, prefersNo }) {
    /** @type {FormData | null} */
    let answer = null;
    const agree = (/** @type {FormData} */ fields) => {
      answer = fields;
      this.box.close();
    };
    this.open(
      title,
      () => html`<form class="form" @submit=${onFields(agree)}>${content}<p class="row">
        <button class="button wraps ${prefersNo ? "" : "primary"}" id="class-dialog-yes">${yes}</button>
        ${button(no, () => this.box.close(), prefersNo ? "wraps primary" : "wraps")}</p></form>`,
    );
    /** @type {HTMLElement} */ (this.box.querySelector(".primary")).focus();
    return new Promise((resolve) => this.box.addEventListener("close", () => resolve(answer), { once: true }));
  }

  /** Return a function that shows the current content again, with the values of its fields. */
  snapshotContent() {
    const { content } = this;
    const title = byId("class-dialog-title").textContent ?? "";
    const inputs = () => [...this.box.querySelectorAll("input")];
    const entered = inputs().map(({ value, checked }) => ({ value, checked }));
    return () => {
      this.open(title, content);
      for (const [place, input] of inputs().entries()) Object.assign(input, entered[place]);
    };
  }
}
