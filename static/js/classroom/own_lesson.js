/**
 * The fields for a teacher's own lesson in a plan: its two files, and what the checker says about them.
 *
 * @import { Item } from "./plans.js"
 * @typedef {{ item: Item, catalog: { limits: Record<string, number>, skeleton: { html: string, yaml: string } },
 *   set: (fields: Partial<Item>) => void, onChange: () => void }} ItemForm
 * @typedef {{ file: string, line: number, reason: string, is_warning: boolean }} Problem
 */
import { html } from "lit";
import { download } from "../lib/dom.js";
import { send } from "../lib/http.js";
import { t } from "../lib/words.js";

const KINDS = /** @type {const} */ (["html", "yaml"]);

export class OwnLesson {
  /** @param {ItemForm} form */
  constructor(form) {
    this.form = form;
    this.status = "";
    /** @type {Problem[]} */
    this.problems = [];
    if (form.item.files) queueMicrotask(() => this.check(false));
  }

  /** Replace one file or both. @param {HTMLInputElement} input */
  async choose(input) {
    const chosen = [...(input.files ?? [])];
    // Otherwise, choosing the same file again after an edit wouldn't count as a change.
    input.value = "";
    const files = { html: "", yaml: "", ...this.form.item.files };
    for (const file of chosen) {
      const kind = /\.ya?ml$/i.test(file.name) ? "yaml" : "html";
      const max = this.form.catalog.limits[kind] ?? 0;
      files[kind] = await file.text();
      if (files[kind].length > max) return this.say(t("plan.lesson.too_large", { name: file.name, max }));
    }
    this.form.set({ files });
    await this.check(true);
  }

  /** @param {boolean} isNew whether the item takes the lesson's title and duration */
  async check(isNew) {
    const { item, catalog } = this.form;
    const { files } = item;
    const missing = KINDS.filter((kind) => !files?.[kind]);
    if (missing.length) return this.say(missing.length === 1 ? t("plan.lesson.missing", { kind: missing.join() }) : "");
    this.say(t("plan.lesson.checking"));
    const { error, lesson, problems } = await send("plan/lesson", { ...files });
    if (files !== item.files) return;
    if (!problems) return this.say(error?.sentence ?? t("teach.no_answer"));
    if (!lesson) return this.say(t("plan.lesson.broken"), problems);
    if (isNew) Object.assign(item, { title: lesson.title.slice(0, catalog.limits.question), minutes: lesson.minutes });
    this.say(t(lesson.has_puzzle ? "plan.lesson.ready" : "plan.lesson.ungraded"), problems);
  }

  /** @param {string} status @param {Problem[]} problems */
  say(status, problems = []) {
    [this.status, this.problems] = [status, problems];
    this.form.onChange();
  }

  draw() {
    const { item, catalog } = this.form;
    const button = (/** @type {"html" | "yaml"} */ kind) => {
      const [own, name] = [item.files?.[kind], `22-my-lesson.${kind}`];
      return html`<button class="button" type="button" @click=${() => download(new Blob([own || catalog.skeleton[kind]]), name)}>
        ${t(own ? "plan.lesson.download" : "plan.lesson.skeleton", { kind })}</button>`;
    };
    const row = (/** @type {Problem} */ { file, line, reason, is_warning }) => html`<li>
      <strong>${t(is_warning ? "plan.lesson.warning" : "plan.lesson.problem", { file, line })}</strong>
      <span lang="en">${reason}</span></li>`;
    return html`<p>${t("plan.lesson.about")}</p>
      <div class="row">${KINDS.map(button)}</div>
      <label class="form-field">${t("plan.lesson.files")}<input name="files" type="file" multiple
        accept=".html,.yaml,.yml" @change=${(/** @type {any} */ { target }) => this.choose(target)}></label>
      <p role="status">${this.status}</p>
      <ul class="lesson-problems" ?hidden=${!this.problems.length}>${this.problems.map(row)}</ul>`;
  }
}
