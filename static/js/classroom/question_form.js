/**
 * The form for a question in the teacher's own words. It keeps its draft until the question is asked.
 *
 * @import { AskQuestion } from "../wire.js"
 */
import { html, live, render } from "lit";
import { createElement } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { onFields } from "./forms.js";

const CHOICES_MIN = 2;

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
    const rows = Array.from({ length: this.limits.choices ?? CHOICES_MIN }, () => ({ text: "", isRight: false }));
    return { text: "", rows };
  }

  async submit() {
    if (this.isSending) return;
    const filled = this.draft.rows.filter(({ text }) => text.trim());
    const right = filled.findIndex(({ isRight }) => isRight);
    this.isSending = true;
    const isAccepted = await this.send({
      type: "ask_question",
      text: this.draft.text,
      choices: filled.map(({ text }) => text),
      right: right < 0 ? null : right,
    });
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
    const nextLine = target.closest("form > *")?.nextElementSibling;
    /** @type {HTMLElement | null | undefined} */ (nextLine?.querySelector("input, button"))?.focus();
  }

  /** @param {{ text: string, isRight: boolean }} row @param {number} number */
  choice(row, number) {
    const type = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      row.text = target.value;
      if (!row.text.trim()) row.isRight = false;
      this.draw();
    };
    // Unlike a radio button, a checkbox can be cleared again, and Tab reaches each one.
    const mark = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      for (const other of this.draft.rows) other.isRight = other === row && target.checked;
      this.draw();
    };
    const label = t("poll.choice", { number });
    return html`<div>
      <input name="choice" aria-label=${label} placeholder=${label} maxlength=${this.limits.choice} autocomplete="off"
        .value=${live(row.text)} @input=${type}>
      <label class="check"><input type="checkbox" aria-label=${t("poll.mark_choice", { number })}
        ?disabled=${!row.text.trim()} .checked=${live(row.isRight)} @change=${mark}>${t("poll.mark")}</label>
    </div>`;
  }

  draw() {
    const { draft } = this;
    // The row that's being edited stays, even if it has just been emptied.
    const edited = [...this.element.querySelectorAll("[name=choice]")].findIndex((field) => field.matches(":focus"));
    const firstSpare = draft.rows.findLastIndex(({ text }) => text) + 1;
    const shown = draft.rows.slice(0, Math.max(CHOICES_MIN, firstSpare + 1, edited + 1));
    const type = (/** @type {{ target: HTMLInputElement }} */ { target }) => (draft.text = target.value);
    render(
      html`<p class="form-field"><label for="own-question">${t("poll.own")}</label>
          <input id="own-question" maxlength=${this.limits.question} autocomplete="off" aria-describedby="own-question-help"
            .value=${live(draft.text)} @input=${type}></p>
        ${shown.map((row, place) => this.choice(row, place + 1))}
        <div><small id="own-question-help">${t("poll.form_about")}</small>
          <button class="button primary">${t("poll.ask")}</button></div>`,
      this.element,
    );
  }
}
