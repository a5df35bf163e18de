/**
 * One exercise in the lab: the learner's code, what the checks said about it, and its run.
 *
 * @import { Recording, Report } from "./answers.js"
 * @import { Check } from "./checks.js"
 * @import { LineMark as Mark } from "./theater.js"
 * @typedef {{ name: string, start: string, solution: string, checks: Check[] }} Exercise
 */

import { html, nothing } from "lit";
import { assignment } from "../lib/assignment.js";
import { byId, setText } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { readReport, sentence } from "./answers.js";
import { ChecksCard, costsTable } from "./checks.js";
import { CodeEditor } from "./editor.js";
import { Sandbox } from "./sandbox.js";
import { SavedCode } from "./saved_code.js";
import { Theater } from "./theater.js";

export class Workbench {
  /** Whether the editor shows the code of a link. That's read-only, and is never saved. */
  isShared = false;
  /** The learner's own code, from before the link. */
  own = "";
  isSaved = true;
  isCatchingUp = false;
  /** The latest request, while it's in progress. @type {{ type: string } | null} */
  request = null;
  /** The latest check, and its code. @type {{ source: string, report: Report | null } | null} */
  checked = null;
  /** The code of the run or the problem on screen, and its marks. @type {{ source: string, marks: Mark[] } | null} */
  shown = null;
  /** What's wrong with the code, or with the sandbox. */
  problem = "";
  showsHint = false;
  /** The code that was just replaced, until the next edit. @type {string | null} */
  replaced = null;

  /** @param {Exercise} exercise @param {string | null} inherited the learner's own code from the exercise before */
  constructor(exercise, inherited) {
    this.exercise = exercise;
    this.inherited = inherited;
    this.saved = new SavedCode(exercise.name);
    this.sandbox = new Sandbox();
    this.editor = new CodeEditor(byId("code"), { onEdit: () => this.#edited() });
    this.checks = new ChecksCard(byId("checks"), exercise.checks);
    this.theater = new Theater(byId("theater"), {
      onMarks: (marks) => this.#mark(marks),
      run: (moves) => this.#ask({ type: "run", source: this.shown?.source ?? "", moves }),
    });
    this.sandbox.addEventListener("change", () => this.draw());
    this.editor.open(this.saved.draft ?? exercise.start, false);
    this.#clear();
  }

  /** The run on screen, if it belongs to the code in the editor. */
  get recording() {
    return this.shown?.source === this.editor.code ? this.theater.recording : null;
  }

  /**
   * Show a link's code and run, or with null, the learner's own code.
   * @param {{ source: string, recording: Recording | null } | null} link
   */
  open(link) {
    // If the storage is blocked, this is the only copy.
    if (!this.isShared) this.own = this.editor.code;
    this.isShared = link !== null;
    // Code from a link may have changed Python itself.
    this.sandbox.reset();
    this.editor.open(link?.source ?? (this.isSaved ? this.saved.draft : null) ?? this.own, this.isShared);
    this.request = this.checked = this.replaced = null;
    this.#clear();
    if (link?.recording) this.#present(this.editor.code, link.recording, false);
    if (!link) history.replaceState(null, "", location.pathname + location.search);
  }

  /** Put other code into the editor, and keep the learner's own among the earlier versions. @param {string} code */
  replace(code) {
    if (this.isShared) this.open(null);
    const before = this.editor.code;
    if (before === code) return;
    if (before !== this.exercise.start && before !== this.exercise.solution) this.saved.saveEarlier(before);
    this.editor.replace(code);
    this.replaced = before;
    this.draw();
  }

  /** Show what another tab has saved, so that the next edit here doesn't overwrite it. */
  catchUp() {
    const { draft } = this.saved;
    if (this.isShared || !this.isSaved || draft === null || draft === this.editor.code) return;
    // Saving it again could overwrite that tab's next edit.
    this.isCatchingUp = true;
    this.editor.replace(draft);
    this.isCatchingUp = false;
  }

  /** Search for a run that breaks the code. */
  async check() {
    const checked = { source: this.editor.code, report: /** @type {Report | null} */ (null) };
    this.checked = checked;
    this.checks.chosen = null;
    this.showsHint = false;
    this.#clear(t("exercise.searching"));
    const report = await this.#ask({ type: "check", source: checked.source }, (soFar) => (checked.report = soFar));
    if (this.checked !== checked || this.request) return;
    checked.report = report ?? checked.report;
    if (report && this.#hasPassed() && !this.isShared) {
      this.saved.savePassed(checked.source);
      this.handIn(checked.source);
    }
    if (report?.recording) this.#present(checked.source, report.recording, false);
    else this.theater.clear(t(this.problem ? "exercise.see_problem" : "exercise.no_run"));
    this.draw();
    // On a phone, the answer is below the code.
    if (report && !report.recording && !this.problem)
      byId(this.#hasPassed() ? "passed" : "checks").scrollIntoView({ block: "nearest" });
  }

  /** Hand in code, if the exercise is assigned. */
  handIn(source = this.editor.code) {
    void assignment?.handIn({ type: "code", source, passes: source === this.saved.passed });
  }

  toggleHint() {
    this.showsHint = !this.showsHint;
    this.draw();
    // The hint may have pushed the marked line out of sight.
    this.#mark(this.shown?.marks ?? []);
  }

  /** Start a live cluster with the code. */
  async run() {
    const source = this.editor.code;
    this.#clear();
    const report = await this.#ask({ type: "run", source, moves: [] });
    if (report?.recording) this.#present(source, report.recording, true);
  }

  /**
   * Return the sandbox's answer, or null if there's none. Show the problem, if there is one.
   * @param {{ type: string, source: string, moves?: unknown[] }} request @param {(report: Report) => void} [onProgress]
   */
  async #ask(request, onProgress) {
    const { source } = request;
    const progress = (/** @type {unknown} */ value) => {
      try {
        onProgress?.(readReport(value));
      } catch (error) {
        this.problem = /** @type {Error} */ (error).message;
        this.sandbox.stop();
      }
      this.draw();
    };
    this.request = request;
    this.problem = "";
    this.draw();
    try {
      const report = readReport(await this.sandbox.ask({ ...request, exercise: this.exercise }, progress));
      if (this.request !== request) return null;
      // The theater explains the problem of a run.
      if (report.problem && !report.recording) {
        const text = sentence(report.problem);
        this.problem = report.line ? t("exercise.line", { line: report.line, code: text }) : text;
        this.shown = { source, marks: [] };
        this.#mark([{ line: report.line, actor: "", kind: "bad", note: "" }]);
      }
      return report;
    } catch (error) {
      const { name, message } = /** @type {Error} */ (error);
      if (this.request === request && name !== "AbortError") this.problem = message;
      return null;
    } finally {
      if (this.request === request) this.request = null;
      this.draw();
    }
  }

  #edited() {
    if (!this.isCatchingUp) this.isSaved = this.saved.saveDraft(this.editor.code);
    this.replaced = null;
    this.draw();
    // After an undo, the marks fit again. CodeMirror allows no changes while it reports one.
    if (this.shown?.source === this.editor.code) queueMicrotask(() => this.#mark(this.shown?.marks ?? []));
  }

  /** @param {Mark[]} marks */
  #mark(marks) {
    if (this.shown) this.shown.marks = marks;
    this.editor.mark(this.shown?.source === this.editor.code ? marks : []);
  }

  #clear(message = t("exercise.no_run")) {
    this.shown = null;
    this.problem = "";
    this.theater.clear(message);
    this.#mark([]);
    this.draw();
  }

  /** @param {string} source @param {Recording} recording @param {boolean} isLive */
  #present(source, recording, isLive) {
    this.shown = { source, marks: [] };
    // The theater has to be visible to measure itself.
    this.draw();
    this.theater.show(recording, isLive);
    this.draw();
    // On a phone, the run is below the code.
    byId("theater").scrollIntoView({ block: "nearest" });
  }

  #hasPassed() {
    const report = this.checked?.report;
    return !this.request && !report?.problem && this.exercise.checks.every((_, i) => report?.results[i]?.word === "ok");
  }

  draw() {
    const report = this.checked?.report ?? null;
    const { code } = this.editor;
    const isStale = this.checked !== null && this.checked.source !== code;
    const isBusy = this.request?.type === "check" && this.sandbox.state === "ready";
    this.checks.show({ report, isBusy, isStale, status: t(`exercise.status.${isStale ? "stale" : this.#status()}`) });
    const showsCosts = this.#hasPassed() && !this.shown && !isStale;
    byId("passed").hidden = !showsCosts;
    byId("theater").hidden = showsCosts;
    if (showsCosts && report) show(costsTable(report), byId("costs"));
    byId("break").toggleAttribute("data-busy", this.request !== null);
    setText(byId("break-label"), t(this.request ? "exercise.stop" : "exercise.break"));
    byId("hint").ariaExpanded = String(this.showsHint);
    for (const link of document.querySelectorAll("a[data-exercise]")) {
      const name = link.getAttribute("data-exercise") ?? "";
      link.querySelector(".solved")?.toggleAttribute("hidden", new SavedCode(name).passed === null);
    }
    show(this.#notices(), byId("notices"));
  }

  #status() {
    const { recording, isLive } = this.theater;
    if (recording && !this.recording) return "old_run";
    if (recording && this.isShared && !this.checked && !isLive) return "shared";
    return this.sandbox.state === "loading" ? "loading" : "ready";
  }

  #notices() {
    const { editor, exercise, inherited, problem, replaced, sandbox } = this;
    const { hint, problem: found } = this.checked?.report ?? {};
    const hintText = hint ? sentence(hint) : t(found ? "exercise.no_hint" : "exercise.hint_later");
    const offers = inherited !== null && inherited !== exercise.start && editor.code === exercise.start;
    const isOld = this.shown !== null && this.shown.source !== editor.code;
    const ofLink = [
      button(t("exercise.keep"), () => this.replace(editor.code)),
      button(t("exercise.leave"), () => this.open(null)),
    ];
    return [
      this.isShared && notice("info", t("exercise.from_link"), ofLink),
      offers &&
        !this.isShared &&
        notice(
          "info",
          t("exercise.inherit"),
          button(t("exercise.use_own"), () => this.replace(inherited)),
        ),
      replaced !== null &&
        notice(
          "info",
          t("exercise.replaced"),
          button(t("exercise.undo"), () => this.replace(replaced)),
        ),
      !this.isSaved && notice("bad", t("exercise.unsaved")),
      sandbox.advice && sandbox.advice !== problem && notice("info", sandbox.advice),
      problem && (isOld ? notice("info", t("exercise.before_edit", { problem })) : notice("bad", problem)),
      this.showsHint &&
        notice(
          "hint",
          hintText.split("`").map((part, i) => (i % 2 ? html`<code>${part}</code>` : part)),
        ),
    ].map((one) => one || nothing);
  }
}

/** @param {"info" | "bad" | "hint"} kind @param {unknown} text @param {unknown} [buttons] */
function notice(kind, text, buttons) {
  return html`<div data-kind=${kind}><p>${text}</p>${buttons}</div>`;
}

/** @param {string} label @param {() => void} act */
function button(label, act) {
  return html`<button class="button" type="button" @click=${act}>${label}</button>`;
}
