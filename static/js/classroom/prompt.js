/**
 * A dialog that asks for a line of text, a choice, or confirmation. Refusals appear under the field.
 *
 * @import { App } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassCommand } from "../protocol.js"
 *
 * @typedef {object} Question
 * @property {string} title
 * @property {string} hint
 * @property {{ label: string, value: string, max: number }} [field] without a field, the dialog only asks for
 *   confirmation
 * @property {{ label: string, options: [value: string, text: string][], value: string }} [choice]
 * @property {string} go the button's label
 * @property {(text: string, choice: string) => ClassCommand} command
 * @property {(answer: any) => void} [onDone]
 */
import { startDialog } from "../lib/dialogs.js";
import { byId, options, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { TYPED } from "./classroom.js";

export class Prompt {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.dialog = startDialog("class-prompt");
    this.title = byId("prompt-title", HTMLElement);
    this.hint = byId("prompt-hint", HTMLElement);
    this.row = byId("prompt-row", HTMLElement);
    this.label = byId("prompt-label", HTMLElement);
    this.field = byId("prompt-field", HTMLInputElement);
    this.choice = byId("prompt-choice", HTMLSelectElement);
    this.problem = byId("prompt-problem", HTMLElement);
    this.go = byId("prompt-go", HTMLButtonElement);
    /** @type {Question | null} */
    this.question = null;
    byId("prompt", HTMLFormElement).addEventListener("submit", (event) => {
      event.preventDefault();
      void this.send();
    });
    this.field.addEventListener("input", () => this.showProblem(""));
  }

  /** @param {Question} question */
  ask(question) {
    const { field, choice } = question;
    this.question = question;
    setText(this.title, question.title);
    setText(this.hint, question.hint);
    setText(this.go, question.go);
    this.row.hidden = !field;
    setText(this.label, field?.label ?? "");
    this.field.value = field?.value ?? "";
    this.field.maxLength = field?.max ?? 0;
    byId("prompt-choices", HTMLElement).hidden = !choice;
    setText(byId("prompt-choice-label", HTMLElement), choice?.label ?? "");
    options(this.choice, choice?.options ?? []);
    this.choice.value = choice?.value ?? "";
    this.showProblem("");
    this.dialog.showModal();
    if (field) this.field.select();
    // The key that opened the dialog must not confirm it.
    else byId("prompt-cancel", HTMLElement).focus();
  }

  /** Ask for a message. @param {{ name: string, members: string[] } | null} to null: the whole class */
  write(to) {
    const [first = null, ...others] = to?.members ?? [];
    let text = "";
    this.ask({
      title: to ? t("classroom.message_one", { name: to.name }) : t("classroom.message_all"),
      hint: t("classroom.word_hint"),
      field: { label: t("classroom.word"), value: "", max: this.app.boot.limits?.comment ?? 0 },
      go: t("classroom.send"),
      command: (typed) => {
        text = typed;
        return { type: "send_comment", text, member: first };
      },
      onDone: () => others.forEach((member) => void this.classroom.do({ type: "send_comment", text, member })),
    });
  }

  async send() {
    const { question } = this;
    if (!question || this.go.disabled) return;
    this.go.disabled = true;
    const answer = await this.classroom.connection?.call(
      "class",
      { command: question.command(this.field.value, this.choice.value) },
      TYPED,
    );
    this.go.disabled = false;
    if (!answer) this.showProblem(t("classroom.no_answer"));
    else if ("error" in answer) this.showProblem(answer.error.sentence);
    else {
      this.dialog.close();
      question.onDone?.(answer);
    }
  }

  /** @param {string} sentence */
  showProblem(sentence) {
    setText(this.problem, sentence);
    this.field.setAttribute("aria-invalid", String(sentence !== ""));
    if (sentence && !this.row.hidden) this.field.focus();
  }
}
