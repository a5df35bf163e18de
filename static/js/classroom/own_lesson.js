/**
 * The fields for a teacher's own lesson in a chapter.
 *
 * @import { ClassRequests, ChapterItem } from "../lib/class_requests.js"
 * @import { LessonProblem } from "../wire.js"
 * @typedef {{ limits: Record<string, number>, skeleton: { html: string, yaml: string } }} OwnLessonBoot
 */
import { html } from "lit";
import { download } from "../lib/dom.js";
import { FileError, readText } from "../lib/files.js";
import { announced } from "../lib/templates.js";
import { t } from "../lib/words.js";

const KINDS = /** @type {const} */ (["html", "yaml"]);

export class OwnLesson {
  /** How often files were chosen. An answer about earlier ones is ignored. */
  #choices = 0;

  /**
   * @param {ChapterItem} item
   *
   * @param {OwnLessonBoot} boot
   *
   * @param {ClassRequests} requests
   *
   * @param {() => void} onChange
   */
  constructor(item, boot, requests, onChange) {
    this.item = item;
    this.boot = boot;
    this.requests = requests;
    this.onChange = onChange;
    this.status = "";
    /** @type {LessonProblem[]} */
    this.problems = [];
  }

  /** Replace one file or both. @param {HTMLInputElement} input */
  async choose(input) {
    const chosen = [...(input.files ?? [])];
    // Otherwise, choosing the same file again after an edit wouldn't count as a change.
    input.value = "";
    if (!chosen.length) return;
    this.#choices++;
    try {
      const texts = Object.fromEntries(await Promise.all(chosen.map((file) => this.#read(file))));
      this.item.files = { html: "", yaml: "", ...this.item.files, ...texts };
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return this.showStatus(t("editor.file_refused", { reason: error.message }));
    }
    await this.check();
  }

  /** Return a file's kind and its text. Throw a FileError if it can't be used. @param {File} file */
  async #read(file) {
    const kind = /\.ya?ml$/i.test(file.name) ? "yaml" : "html";
    const max = this.boot.limits[kind] ?? 0;
    const text = await readText(file);
    if (text.length > max) throw new FileError(t("editor.lesson.too_large", { name: file.name, max }));
    return [kind, text];
  }

  async check() {
    const { item, boot } = this;
    const { files } = item;
    const choice = this.#choices;
    const missing = KINDS.filter((kind) => !files?.[kind]);
    if (missing.length)
      return this.showStatus(missing.length === 1 ? t("editor.lesson.missing", { kind: missing.join() }) : "");
    this.showStatus(t("editor.lesson.checking"));
    const { error, lesson, problems } = await this.requests.ask("lesson", "POST", { ...files });
    if (choice !== this.#choices) return;
    if (!problems) return this.showStatus(error?.sentence ?? t("class.no_answer"));
    if (!lesson) return this.showStatus(t("editor.lesson.broken"), problems);
    item.title = lesson.title.slice(0, boot.limits.question);
    this.showStatus(t(lesson.has_puzzle ? "editor.lesson.ready" : "editor.lesson.ungraded"), problems);
  }

  /** @param {string} status @param {LessonProblem[]} problems */
  showStatus(status, problems = []) {
    this.status = status;
    this.problems = problems;
    this.onChange();
  }

  draw() {
    const { item, boot } = this;
    const button = (/** @type {"html" | "yaml"} */ kind) => {
      const ownText = item.files?.[kind];
      const name = `22-my-lesson.${kind}`;
      return html`<button class="button" type="button" @click=${() => download(new Blob([ownText || boot.skeleton[kind]]), name)}>
        ${t(ownText ? "editor.lesson.download" : "editor.lesson.skeleton", { kind })}</button>`;
    };
    const row = (/** @type {LessonProblem} */ { file, line, reason, is_warning }) => html`<li>
      <strong>${t(is_warning ? "editor.lesson.warning" : "editor.lesson.problem", { file, line })}</strong>
      <span lang="en">${reason}</span></li>`;
    return html`<p>${t("editor.lesson.about")}</p>
      <div class="row">${KINDS.map(button)}</div>
      <label class="form-field">${t("editor.lesson.files")}<input name="files" type="file" multiple
        accept=".html,.yaml,.yml" @change=${(/** @type {any} */ { target }) => this.choose(target)}></label>
      <p ${announced}>${this.status}</p>
      <ul class="lesson-problems" ?hidden=${!this.problems.length}>${this.problems.map(row)}</ul>`;
  }
}
