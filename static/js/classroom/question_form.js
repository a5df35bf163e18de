/**
 * The form for a question in the teacher's own words. It keeps its draft until the question is asked.
 *
 * @import { AskQuestion } from "../wire.js"
 */
import { html, live, render } from "lit";
import { createElement } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { ChoiceFields } from "./choice_fields.js";
import { onFields } from "./forms.js";

export class QuestionForm {
  /**
   * @param {Record<string, number>} limits
   * @param {(command: AskQuestion) => Promise<boolean>} send returns whether the question was accepted
   */
  constructor(limits, send) {
    this.limits = limits;
    this.send = send;
    this.element = createElement("form", "question-form");
    this.draft = this.emptyDraft();
    this.isSending = false;
    this.element.addEventListener(
      "submit",
      onFields(() => this.submit()),
    );
    this.element.addEventListener("keydown", (event) => this.key(event));
    this.draw();
  }

  emptyDraft() {
    return { text: "", fields: new ChoiceFields(this.limits, {}) };
  }

  async submit() {
    if (this.isSending) return;
    const { text, fields } = this.draft;
    this.isSending = true;
    const isAccepted = await this.send({ type: "ask_question", text, ...fields.question });
    this.isSending = false;
    if (isAccepted) this.draft = this.emptyDraft();
    this.draw();
  }

  /** Enter goes to the next line, as in a list. Only on an empty choice does it submit. @param {KeyboardEvent} event */
  key(event) {
    const { key, target, isComposing, repeat } = event;
    if (key !== "Enter" || isComposing || !(target instanceof HTMLInputElement)) return;
    event.preventDefault();
    if (repeat) return;
    if (target.name === "choice" && !target.value.trim()) return void this.submit();
    const controls = /** @type {HTMLElement[]} */ ([...this.element.querySelectorAll("input, button")]);
    const later = controls.slice(controls.indexOf(target) + 1);
    later.find((control) => !control.matches("[type=checkbox]"))?.focus();
  }

  draw() {
    const { draft } = this;
    const type = (/** @type {{ target: HTMLInputElement }} */ { target }) => (draft.text = target.value);
    render(
      html`<p class="form-field"><label for="own-question">${t("poll.own")}</label>
          <input id="own-question" maxlength=${this.limits.question} autocomplete="off" aria-describedby="own-question-help"
            .value=${live(draft.text)} @input=${type}></p>
        ${draft.fields.element}
        <div><small id="own-question-help">${t("poll.form_about")}</small>
          <button class="button primary">${t("poll.ask")}</button></div>`,
      this.element,
    );
  }
}
