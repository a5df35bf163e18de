/**
 * The exercise that's open in the lab: the learner's code, what the checks said about it, and its run.
 *
 * @import { Chart, Report } from "./answers.js"
 * @import { LineMark } from "./editor.js"
 * @import { Work } from "./sharing.js"
 * @import { Exercise } from "./task.js"
 */

import { html, nothing } from "lit";
import { assignment, isAssigned } from "../lib/assignment.js";
import { byId, setText } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { readDescription, readReport, sentence, withCode } from "./answers.js";
import { ChartView } from "./chart.js";
import { costsTable, hasPassed, listOf, summaryOf } from "./checks.js";
import { CodeEditor } from "./editor.js";
import { RunPlayer } from "./player.js";
import { Sandbox } from "./sandbox.js";
import { SavedCode, unsaved } from "./saved_code.js";
import { showTask } from "./task.js";

export class Workbench {
  /** Whether the editor shows the code of a link. That's read-only, and is never saved. */
  isShared = false;
  isCatchingUp = false;
  /** The latest request, while it's in progress. @type {{ type: string } | null} */
  request = null;
  /** The latest check, and its code. @type {{ source: string, report: Report | null } | null} */
  checked = null;
  /** The run or the problem on screen, with its code. @type {Work | null} */
  shown = null;
  /** The marks in that code. @type {LineMark[]} */
  marks = [];
  /** How the run is shown. @type {Chart | "stage" | null} */
  view = null;
  /** Whether the list of checks covers the run. */
  showsChecks = false;
  /** What's wrong with the code, the exercise, or the sandbox. */
  problem = "";
  hintsShown = 0;
  /** The code that was just replaced, until the next edit. @type {string | null} */
  replaced = null;

  /** @param {Exercise[]} course */
  constructor(course) {
    this.course = course;
    this.exercise = /** @type {Exercise} */ (course[0]);
    this.sandbox = new Sandbox();
    this.editor = new CodeEditor(byId("code"), { onEdit: () => this.#edited() });
    this.chart = new ChartView(byId("chart"), (marks) => this.#mark(marks));
    this.player = new RunPlayer(byId("player"), {
      onMarks: (marks) => this.#mark(marks),
      run: (moves) => this.#report({ type: "run", source: this.shown?.source ?? "", moves }),
    });
    this.sandbox.addEventListener("change", () => this.draw());
  }

  get saved() {
    return new SavedCode(this.exercise.key);
  }

  /** The code in the editor, with the run on screen if that belongs to it. @returns {Work} */
  get work() {
    const source = this.editor.code;
    if (this.shown?.source !== source) return { source, charts: [], recording: null };
    return { ...this.shown, recording: this.player.recording ?? this.shown.recording };
  }

  /**
   * Show an exercise, with a link's code and run, or with null, the learner's own code.
   * @param {Exercise} exercise @param {Work | null} link
   */
  async open(exercise, link) {
    this.sandbox.reset();
    this.exercise = exercise;
    this.isShared = link !== null;
    this.request = this.checked = this.replaced = null;
    this.hintsShown = 0;
    showTask(exercise, this.course);
    this.#clear("code");
    this.editor.open(link?.source ?? this.saved.draft ?? exercise.start, this.isShared || !exercise.title);
    if (link) this.#present(link, false);
    if (exercise.title) return;
    const texts = await this.#ask({ type: "describe" }, readDescription);
    if (texts?.title && !texts.error) await this.open({ ...exercise, ...texts }, link);
    else if (texts) this.#complain(t("exercise.bad_exercise", { reason: texts.error }));
  }

  /** Leave a link's code for the learner's own. */
  leave() {
    history.replaceState(null, "", location.pathname + location.search + this.exercise.fragment);
    void this.open(this.exercise, null);
  }

  /** Put other code into the editor, and keep the learner's own among the earlier versions. @param {string} code */
  replace(code) {
    if (this.isShared) this.leave();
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
    if (this.isShared || draft === null || draft === this.editor.code) return;
    // Saving it again could overwrite that tab's next edit.
    this.isCatchingUp = true;
    this.editor.replace(draft);
    this.isCatchingUp = false;
  }

  /** Search for a run that breaks the code. */
  async check() {
    const source = this.editor.code;
    const checked = { source, report: /** @type {Report | null} */ (null) };
    this.checked = checked;
    this.hintsShown = 0;
    this.#clear("result");
    const report = await this.#report({ type: "check", source }, (soFar) => (checked.report = soFar));
    if (this.checked !== checked || this.request || !report) return;
    checked.report = report;
    if (hasPassed(report) && !this.isShared) {
      this.saved.savePassed(source);
      showTask(this.exercise, this.course);
      this.handIn(source);
    }
    this.#present({ source, charts: report.charts, recording: report.recording }, false);
    this.draw();
  }

  /** Start a live cluster with the code. */
  async run() {
    const source = this.editor.code;
    this.#clear("result");
    const report = await this.#report({ type: "run", source, moves: [] });
    if (report) this.#present({ source, charts: [], recording: report.recording }, true);
  }

  /** Hand in code, if the exercise is assigned. */
  handIn(source = this.editor.code) {
    if (isAssigned()) void assignment?.handIn({ type: "code", source, passes: source === this.saved.passed });
  }

  /** Show one more hint, or after the last one, none. */
  nextHint() {
    this.hintsShown = (this.hintsShown + 1) % (this.#hints().length + 1);
    this.draw();
    byId("notices").scrollTop = byId("notices").scrollHeight;
    // The hint may have pushed the marked line out of sight.
    this.#mark(this.marks);
  }

  toggleChecks() {
    this.showsChecks = !this.showsChecks;
    this.draw();
  }

  /** Choose the half of the page that a narrow screen shows. @param {"code" | "result"} tab */
  showTab(tab) {
    const focused = document.activeElement;
    byId("main").dataset.tab = tab;
    for (const name of ["code", "result"]) byId(`${name}-tab`).ariaPressed = String(name === tab);
    if (focused && !focused.checkVisibility()) byId(`${tab}-tab`).focus();
    // A hidden editor couldn't scroll to its marks.
    this.#mark(this.marks);
  }

  /**
   * Return Python's report, or null if there's none. Show the problem, if there is one.
   * @param {{ type: string, source: string, moves?: unknown[] }} request @param {(report: Report) => void} [onProgress]
   */
  async #report(request, onProgress) {
    const report = await this.#ask(request, readReport, onProgress);
    // A run explains its own problem.
    if (report?.problem && !report.recording && !report.charts.length) {
      const { line, problem } = report;
      this.shown = { source: request.source, charts: [], recording: null };
      this.marks = [{ line, actor: "", kind: "bad", note: "" }];
      this.#complain(line ? t("exercise.line", { line, code: sentence(problem) }) : sentence(problem));
    }
    return report;
  }

  /**
   * Return the sandbox's answer, or null if there's none.
   * @template T
   * @param {{ type: string }} request @param {(value: unknown) => T} read @param {(soFar: T) => void} [onProgress]
   */
  async #ask(request, read, onProgress) {
    const progress = (/** @type {unknown} */ value) => {
      try {
        onProgress?.(read(value));
      } catch (error) {
        this.#complain(/** @type {Error} */ (error).message);
        this.sandbox.stop();
      }
      this.draw();
    };
    const { file, name } = this.exercise;
    const isForeign = request.type !== "describe" && (this.isShared || !name);
    this.request = request;
    this.problem = "";
    this.draw();
    try {
      const answer = read(await this.sandbox.ask({ ...request, file }, isForeign, progress));
      return this.request === request ? answer : null;
    } catch (error) {
      const { name, message } = /** @type {Error} */ (error);
      if (this.request === request && name !== "AbortError") this.#complain(message);
      return null;
    } finally {
      if (this.request === request) this.request = null;
      this.draw();
    }
  }

  /** @param {string} problem */
  #complain(problem) {
    this.problem = problem;
    this.draw();
    this.showTab("code");
    // On a phone, it's below the task and the code.
    byId("notices").scrollIntoView({ block: "nearest" });
  }

  #edited() {
    if (!this.isCatchingUp) this.saved.saveDraft(this.editor.code);
    this.replaced = null;
    this.draw();
    // After an undo, the marks fit again. CodeMirror allows no changes while it reports one.
    if (this.shown?.source === this.editor.code) queueMicrotask(() => this.#mark(this.marks));
  }

  /** @param {LineMark[]} marks */
  #mark(marks) {
    this.marks = marks;
    this.editor.mark(this.shown?.source === this.editor.code ? marks : []);
  }

  /** @param {"code" | "result"} tab */
  #clear(tab) {
    this.shown = this.view = null;
    this.problem = "";
    this.player.clear();
    this.showTab(tab);
    this.draw();
  }

  /** Show a run, if there is one. @param {Work} work @param {boolean} isLive */
  #present(work, isLive) {
    const [chart] = work.charts;
    if (!chart && !work.recording) return;
    this.shown = work;
    this.marks = [];
    this.showTab("result");
    if (chart && work.source === this.editor.code) this.editor.fold();
    this.#look(chart ?? "stage", isLive);
  }

  /** @param {Chart | "stage"} view */
  #look(view, isLive = false) {
    const { source = "", recording } = this.shown ?? {};
    this.view = view;
    this.showsChecks = false;
    this.player.clear();
    // The player has to be visible to measure itself.
    this.draw();
    if (view !== "stage") this.chart.show(view, source);
    else if (recording) this.player.show(recording, isLive);
    this.draw();
  }

  draw() {
    const { exercise, hintsShown, request, view } = this;
    const report = this.checked?.report;
    const isChecking = request?.type === "check";
    const isBusy = request !== null && request.type !== "describe";
    const isStale = this.checked !== null && this.checked.source !== this.editor.code;
    const hasChecks = Boolean(report?.checks.length);
    const showsRun = view !== null && !(this.showsChecks && hasChecks);

    byId("result").toggleAttribute("data-stale", isStale);
    show(report ? summaryOf(report, isChecking) : nothing, byId("summary"));
    setText(byId("status"), this.#status(isStale));
    byId("progress").hidden = !isChecking;
    byId("percent", HTMLProgressElement).value = report?.percent ?? 0;
    setText(byId("percent-text"), `${report?.percent ?? 0}%`);
    byId("stop").hidden = !isBusy || (view !== null && this.sandbox.state === "ready");
    byId("show-checks").hidden = !view || !hasChecks;
    byId("show-checks").ariaExpanded = String(!showsRun);

    const isPassed = Boolean(report && hasPassed(report)) && !isChecking && !isStale;
    byId("report").hidden = showsRun || !hasChecks;
    byId("passed").hidden = !isPassed;
    show(report ? listOf(report, isChecking) : nothing, byId("checks"));
    show(report && isPassed ? costsTable(report) : nothing, byId("costs"));
    byId("no-run").hidden = showsRun || hasChecks;
    setText(byId("no-run"), t(`exercise.empty.${this.problem ? "problem" : isBusy ? "busy" : "idle"}`));
    byId("chart").hidden = !showsRun || view === "stage";
    byId("player").hidden = !showsRun || view !== "stage";
    byId("views").hidden = !showsRun || !this.shown?.charts.length;
    show(this.#views(), byId("views"));

    for (const id of ["break", "run", "hand-in", "upload", "earlier", "start-over"])
      byId(id, HTMLButtonElement).disabled = !exercise.title;
    byId("hand-in").hidden = !isAssigned();
    byId("solution").hidden = isAssigned() || !exercise.solution;
    byId("break").toggleAttribute("data-busy", isBusy);
    setText(byId("break-label"), t(isBusy ? "exercise.stop" : "exercise.break"));
    const hint = hintsShown ? (hintsShown < this.#hints().length ? "next" : "hide") : "first";
    setText(byId("hint"), t(`exercise.hint_button.${hint}`));
    show(this.#notices(), byId("notices"));
  }

  /** @param {boolean} isStale */
  #status(isStale) {
    const { checked, shown, view } = this;
    const isLive = view === "stage" && this.player.isLive;
    if (isStale && !isLive) return t("exercise.status.stale");
    if (view && shown?.source !== this.editor.code) return t("exercise.status.old_run");
    if (view && this.isShared && !checked && !isLive) return t("exercise.status.shared");
    const origin = shown?.charts[0]?.origin;
    if (origin) return sentence(origin);
    if (this.sandbox.state === "loading") return t("exercise.status.loading");
    return checked?.report?.checks.length || this.request ? "" : t("exercise.status.unchecked");
  }

  /** Return the buttons for the failing run, its stage, and the runs that pass. */
  #views() {
    const [failing, ...others] = this.shown?.charts ?? [];
    const choice = (/** @type {Chart | "stage"} */ view) =>
      html`<button class="button" type="button" aria-pressed=${view === this.view}
        @click=${() => this.#look(view)}>${view === "stage" ? t("exercise.chart.stage") : withCode(view.name)}</button>`;
    return html`${failing ? choice(failing) : nothing}${this.shown?.recording ? choice("stage") : nothing}
      ${others.length ? html`<span>${t("exercise.chart.passes")}</span>` : nothing}${others.map(choice)}`;
  }

  #hints() {
    const report = this.checked?.report;
    if (report?.hints.length) return report.hints.map(sentence);
    return [t(report?.problem || report?.charts.length ? "exercise.no_hint" : "exercise.hint_later")];
  }

  #notices() {
    const { course, editor, exercise, problem, replaced, sandbox } = this;
    const before = course[course.indexOf(exercise) - 1];
    const inherited = before?.solution === exercise.start ? new SavedCode(before.key).passed : null;
    const offers = inherited !== null && inherited !== exercise.start && editor.code === exercise.start;
    const isOld = this.shown !== null && this.shown.source !== editor.code;
    const ofLink = exercise.title && [
      button(t("exercise.keep"), () => this.replace(editor.code)),
      button(t("exercise.leave"), () => this.leave()),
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
      unsaved.has(this.saved.key) && notice("bad", t("exercise.unsaved")),
      sandbox.advice && sandbox.advice !== problem && notice("info", sandbox.advice),
      problem && (isOld ? notice("info", t("exercise.before_edit", { problem })) : notice("bad", problem)),
      this.#hints()
        .slice(0, this.hintsShown)
        .map((hint) => notice("hint", hint)),
    ].map((one) => one || nothing);
  }
}

/** @param {"info" | "bad" | "hint"} kind @param {string} text @param {unknown} [buttons] */
function notice(kind, text, buttons) {
  return html`<div data-kind=${kind}><p>${withCode(text)}</p>${buttons}</div>`;
}

/** @param {string} label @param {() => void} act */
function button(label, act) {
  return html`<button class="button" type="button" @click=${act}>${label}</button>`;
}
