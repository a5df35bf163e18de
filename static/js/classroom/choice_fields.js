/** The fields for a question's choices. There's always a spare one, and empty ones don't count. */
import { html, live, render } from "lit";
import { createElement } from "../lib/dom.js";
import { t } from "../lib/words.js";

const CHOICES_MIN = 2;

export class ChoiceFields {
  /**
   * @param {Record<string, number>} limits
   * @param {{ choices?: readonly string[], right?: number | null }} question is updated after each edit
   */
  constructor(limits, question) {
    this.limits = limits;
    this.question = question;
    this.rows = Array.from({ length: limits.choices ?? CHOICES_MIN }, (_, place) => ({
      text: String(question.choices?.[place] ?? ""),
      isRight: place === question.right,
    }));
    this.element = createElement("div", "choice-fields");
    this.draw();
  }

  update() {
    const filled = this.rows.filter(({ text }) => text.trim());
    const right = filled.findIndex(({ isRight }) => isRight);
    this.question.choices = filled.map(({ text }) => text);
    this.question.right = right < 0 ? null : right;
    this.draw();
  }

  /** @param {{ text: string, isRight: boolean }} row @param {number} number */
  choice(row, number) {
    const type = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      row.text = target.value;
      if (!row.text.trim()) row.isRight = false;
      this.update();
    };
    // Unlike a radio button, a checkbox can be cleared again, and Tab reaches each one.
    const mark = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      for (const other of this.rows) other.isRight = other === row && target.checked;
      this.update();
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
    // The row that's being edited stays, even if it has just been emptied.
    const edited = [...this.element.querySelectorAll("[name=choice]")].findIndex((field) => field.matches(":focus"));
    const firstSpare = this.rows.findLastIndex(({ text }) => text) + 1;
    const shown = this.rows.slice(0, Math.max(CHOICES_MIN, firstSpare + 1, edited + 1));
    render(
      shown.map((row, place) => this.choice(row, place + 1)),
      this.element,
    );
  }
}
