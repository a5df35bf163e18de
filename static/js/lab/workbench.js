/**
 * The exercise that's open in the lab: the learner's code, what the checks said about it, and its run.
 *
 * A teacher's own exercise has no name, and no title until Python has read its file. Work is some code with its run.
 * A run is shown as a chart, or on the stage.
 *
 * @import { Chart, LabReport } from "./answers.js"
 * @import { LineMark } from "./editor.js"
 * @import { Work } from "./sharing.js"
 * @import { Exercise } from "./task.js"
 */
import { html, nothing } from "lit";
import { unsaved } from "../learner/work_layouts.js";
import { assignment, isAssigned } from "../lib/assignment.js";
import { byId, isRendered, setText } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { readDescription, readReport, sentence, withCode } from "./answers.js";
import { ChartView } from "./chart.js";
import { costsTable, hasPassed, listOf, summaryOf } from "./checks.js";
import { CodeEditor } from "./editor.js";
import { RunPlayer } from "./player.js";
import { Sandbox } from "./sandbox.js";
import { SavedCode } from "./saved_code.js";
import { showTask } from "./task.js";

export class Workbench {
  /** Whether the editor shows the code of a link. That's read-only, and is never saved. */
  isShared = false;
  /** Whether the current edit comes from another tab. */
  isCatchingUp = false;
  /** The saved draft, when this tab last read or wrote it. @type {string | null} */
  seenDraft = null;
  /** The latest request, while it's in progress. @type {{ type: string } | null} */
  request = null;
  /** The latest check, and its code. @type {{ source: string, report: LabReport | null } | null} */
  lastCheck = null;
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
  replacedCode = null;

  /** @param {Exercise[]} course */
  constructor(course) {
    this.course = course;
    this.exercise = /** @type {Exercise} */ (course[0]);
    this.sandbox = new Sandbox();
    this.editor = new CodeEditor(byId("code"), { onEdit: () => this.#onEdit() });
    this.chart = new ChartView(byId("chart"), (marks) => this.#mark(marks));
    this.player = new RunPlayer(byId("player"), {
      onMarks: (marks) => this.#mark(marks),
      run: (moves) => this.#askForReport({ type: "run", source: this.shown?.source ?? "", moves }),
    });
    this.sandbox.addEventListener("change", () => this.draw());
  }

  get saved() {
    const { key, name, title } = this.exercise;
    return new SavedCode(key, name ? "" : title);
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
    this.request = null;
    this.lastCheck = null;
    this.replacedCode = null;
    this.hintsShown = 0;
    showTask(exercise, this.course);
    this.#clear("code");
    this.saved.continueByTitle();
    this.seenDraft = this.saved.draft;
    const isReadOnly = this.isShared || !exercise.title;
    this.editor.open(link?.source ?? this.seenDraft ?? exercise.start, isReadOnly);
    if (link) this.#present(link, false);
    if (exercise.title) return;

    // Let Python read the teacher's file, and open the exercise again with its texts.
    const texts = await this.#ask({ type: "describe" }, readDescription);
    if (texts?.title && !texts.error) await this.open({ ...exercise, ...texts }, link);
    else if (texts) this.#showProblem(t("exercise.bad_exercise", { reason: texts.error }));
  }

  /** Leave a link's code for the learner's own. */
  leave() {
    history.replaceState(null, "", location.pathname + location.search + this.exercise.fragment);
    void this.open(this.exercise, null);
  }

  /** Put other code into the editor, and keep the learner's own among the earlier versions. @param {string} code */
  replace(code) {
    if (this.isShared) this.leave();
    // A refusal was about another file.
    if (!this.shown) this.problem = "";
    const oldCode = this.editor.code;
    if (oldCode === code) return this.draw();
    const isLearnersOwn = oldCode !== this.exercise.start && oldCode !== this.exercise.solution;
    if (isLearnersOwn) this.saved.saveEarlier(oldCode);
    this.editor.replace(code);
    this.replacedCode = oldCode;
    this.draw();
  }

  /** Say why a file can't be opened. An earlier verdict would look like that file's, so it goes. @param {string} reason */
  refuse(reason) {
    if (this.#isBusy) this.sandbox.stop();
    this.lastCheck = null;
    this.hintsShown = 0;
    this.#clear("code");
    this.#mark([]);
    this.#showProblem(reason);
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
    const check = { source, report: /** @type {LabReport | null} */ (null) };
    this.lastCheck = check;
    this.hintsShown = 0;
    this.#clear("result");
    const report = await this.#askForReport({ type: "check", source }, (soFar) => {
      check.report = soFar;
    });
    const isSuperseded = this.lastCheck !== check || this.request !== null;
    if (isSuperseded || !report) return;

    check.report = report;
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
    const report = await this.#askForReport({ type: "run", source, moves: [] });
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
    if (focused && !isRendered(focused)) byId(`${tab}-tab`).focus();
    // A hidden editor couldn't scroll to its marks.
    this.#mark(this.marks);
  }

  /**
   * Return Python's report, or null if there's none. Show the problem, if there is one.
   * @param {{ type: string, source: string, moves?: unknown[] }} request @param {(report: LabReport) => void} [onProgress]
   */
  async #askForReport(request, onProgress) {
    const report = await this.#ask(request, readReport, onProgress);
    // A run explains its own problem.
    if (report?.problem && !report.recording && !report.charts.length) {
      const { line, problem } = report;
      this.shown = { source: request.source, charts: [], recording: null };
      this.marks = [{ line, actor: "", kind: "bad", note: "" }];
      this.#showProblem(line ? t("exercise.line", { line, code: sentence(problem) }) : sentence(problem));
    }
    return report;
  }

  /**
   * Return the sandbox's answer; null: the request has failed, was stopped, or a later one has replaced it.
   * @template T
   * @param {{ type: string }} request @param {(value: unknown) => T} read checks the untrusted JSON
   * @param {(soFar: T) => void} [onProgress]
   */
  async #ask(request, read, onProgress) {
    const progress = (/** @type {unknown} */ value) => {
      try {
        onProgress?.(read(value));
      } catch (error) {
        this.#showProblem(/** @type {Error} */ (error).message);
        this.sandbox.stop();
      }
      this.draw();
    };
    const { file, name } = this.exercise;
    // The code of a link or of a teacher's exercise isn't the learner's own.
    const isForeign = request.type !== "describe" && (this.isShared || !name);
    this.request = request;
    this.problem = "";
    this.draw();
    try {
      const answer = read(await this.sandbox.ask({ ...request, file }, isForeign, progress));
      return this.request === request ? answer : null;
    } catch (error) {
      const { name, message } = /** @type {Error} */ (error);
      if (this.request === request && name !== "AbortError") this.#showProblem(message);
      return null;
    } finally {
      if (this.request === request) this.request = null;
      this.draw();
    }
  }

  /** @param {string} problem */
  #showProblem(problem) {
    this.problem = problem;
    this.draw();
    this.showTab("code");
    // On a phone, it's below the task and the code.
    byId("notices").scrollIntoView({ block: "nearest" });
  }

  #onEdit() {
    if (!this.isCatchingUp) this.#saveDraft();
    this.seenDraft = this.editor.code;
    this.replacedCode = null;
    this.draw();
    // After an undo, the marks fit again. CodeMirror allows no changes while it reports one.
    if (this.shown?.source === this.editor.code) queueMicrotask(() => this.#mark(this.marks));
    // An undo also brings the verdict back, which mustn't stand above the run of other code.
    else if (this.#isRunOld && this.#report) queueMicrotask(() => this.#clear("code"));
  }

  #saveDraft() {
    const { saved } = this;
    const { draft } = saved;
    // A tab that the browser had frozen may have missed another tab's edits.
    const isUnseen = draft !== null && draft !== this.seenDraft && draft !== this.editor.code;
    if (isUnseen) saved.saveEarlier(draft);
    saved.saveDraft(this.editor.code);
  }

  /** Remember the marks of the run on screen, and show them if the editor still has its code. @param {LineMark[]} marks */
  #mark(marks) {
    this.marks = marks;
    this.editor.mark(this.shown?.source === this.editor.code ? marks : []);
  }

  /** Remove the run and the problem from the screen, and go to a tab. @param {"code" | "result"} tab */
  #clear(tab) {
    this.shown = null;
    this.view = null;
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
    this.#showView(chart ?? "stage", isLive);
  }

  /** Show one of the run's charts, or its recording on the stage. @param {Chart | "stage"} view */
  #showView(view, isLive = false) {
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

  // Drawing

  get #isChecking() {
    return this.request?.type === "check";
  }

  /** Whether Python is checking or running the code. */
  get #isBusy() {
    return this.request !== null && this.request.type !== "describe";
  }

  /** Whether the code was edited after the latest check. */
  get #isStale() {
    return this.lastCheck !== null && this.lastCheck.source !== this.editor.code;
  }

  /** Whether the code was edited after the run on screen. */
  get #isRunOld() {
    return this.view !== null && this.shown?.source !== this.editor.code;
  }

  /** What the checks have said about the code in the editor. A verdict about other code is never on screen. */
  get #report() {
    return this.#isStale ? null : this.lastCheck?.report;
  }

  draw() {
    this.#drawProgress();
    this.#drawReport();
    this.#drawPanes();
    this.#drawButtons();
    show(this.#notices(), byId("notices"));
  }

  #drawProgress() {
    const { sandbox } = this;
    const isDownloading = sandbox.state === "loading" && sandbox.percent < 100;
    const percent = isDownloading ? sandbox.percent : (this.lastCheck?.report?.percent ?? 0);
    setText(byId("status"), this.#status());
    byId("progress").hidden = !this.#isChecking && !isDownloading;
    byId("percent").ariaLabel = t(isDownloading ? "exercise.status.loading" : "exercise.checks");
    byId("percent", HTMLProgressElement).value = percent;
    setText(byId("percent-text"), `${percent}%`);
    // On a phone, the sandbox's advice is below the task and the code.
    const pythonStatus = t(sandbox.state === "missing" ? "exercise.status.not_ready" : "exercise.status.loading");
    byId("tabs-loading").hidden = !["missing", "loading"].includes(sandbox.state);
    setText(byId("tabs-loading"), pythonStatus + (isDownloading ? ` ${percent}%` : ""));
    const isRunReady = this.view !== null && this.sandbox.state === "ready";
    byId("stop").hidden = !this.#isBusy || isRunReady;
  }

  /** Show the results of the checks, and the costs if the code in the editor has passed them. */
  #drawReport() {
    const report = this.#report;
    const isPassed = report && hasPassed(report) && !this.#isChecking;
    byId("result").toggleAttribute("data-stale", this.#isStale || this.#isRunOld);
    byId("passed").hidden = !isPassed;
    show(report ? summaryOf(report, this.#isChecking) : nothing, byId("summary"));
    show(report ? listOf(report, this.#isChecking) : nothing, byId("checks"));
    show(isPassed ? costsTable(report) : nothing, byId("costs"));
  }

  /** Show one of the result's panes: a chart, the player, the list of checks, or a placeholder. */
  #drawPanes() {
    const { view } = this;
    const hasChecks = Boolean(this.#report?.checks.length);
    const showsRun = view !== null && !(this.showsChecks && hasChecks);
    byId("chart").hidden = !showsRun || view === "stage";
    byId("player").hidden = !showsRun || view !== "stage";
    byId("report").hidden = showsRun || !hasChecks;
    byId("no-run").hidden = showsRun || hasChecks;
    setText(byId("no-run"), this.#placeholder());

    byId("show-checks").hidden = !view || !hasChecks;
    byId("show-checks").ariaExpanded = String(!showsRun);
    byId("views").hidden = !showsRun || !this.shown?.charts.length;
    show(this.#viewButtons(), byId("views"));
  }

  #drawButtons() {
    const { title, solution } = this.exercise;
    for (const id of ["break", "run", "hand-in", "upload", "earlier", "start-over"])
      byId(id, HTMLButtonElement).disabled = !title;
    byId("hand-in").hidden = !isAssigned();
    byId("solution").hidden = isAssigned() || !solution;
    byId("break").toggleAttribute("data-busy", this.#isBusy);
    setText(byId("break-label"), t(this.#isBusy ? "exercise.stop" : "exercise.break"));
    setText(byId("hint"), this.#hintButtonLabel());
  }

  /** Say why there's no result to show. */
  #placeholder() {
    if (this.problem) return t("exercise.empty.problem");
    if (!this.#isBusy) return t("exercise.empty.idle");
    return this.sandbox.advice || t("exercise.empty.busy");
  }

  #hintButtonLabel() {
    if (this.hintsShown === 0) return t("exercise.hint_button.first");
    return t(this.hintsShown < this.#hints().length ? "exercise.hint_button.next" : "exercise.hint_button.hide");
  }

  /** Say whether the result is out of date, where it comes from, or why there's none yet. */
  #status() {
    const { lastCheck, shown, view } = this;
    const isLive = view === "stage" && this.player.isLive;
    if (this.#isRunOld) return t("exercise.status.old_run");
    if (this.#isStale) return t("exercise.status.stale");
    if (view && this.isShared && !lastCheck && !isLive) return t("exercise.status.shared");
    const origin = shown?.charts[0]?.origin;
    if (origin) return sentence(origin);
    if (this.sandbox.state === "loading") return t("exercise.status.loading");
    return lastCheck?.report?.checks.length || this.request ? "" : t("exercise.status.unchecked");
  }

  /** Return the buttons for the failing run, its stage, and the runs that pass. */
  #viewButtons() {
    const [failing, ...passing] = this.shown?.charts ?? [];
    const buttonFor = (/** @type {Chart | "stage"} */ view) => {
      const name = view === "stage" ? t("exercise.chart.stage") : withCode(view.name);
      return html`<button class="button small wraps" type="button" aria-pressed=${view === this.view}
        @click=${() => this.#showView(view)}>${name}</button>`;
    };
    return html`${failing ? buttonFor(failing) : nothing}${this.shown?.recording ? buttonFor("stage") : nothing}
      ${passing.length ? html`<span>${t("exercise.chart.passes")}</span>` : nothing}${passing.map(buttonFor)}`;
  }

  /** Return the hints of the latest check, or one sentence that says why there are none. */
  #hints() {
    const report = this.lastCheck?.report;
    if (report?.hints.length) return report.hints.map(sentence);
    const hasFailed = report?.problem || report?.charts.length;
    return [t(hasFailed ? "exercise.no_hint" : "exercise.hint_later")];
  }

  /** Return the notices below the editor. Each kind keeps its place in the list, so that its buttons keep the focus. */
  #notices() {
    const { advice } = this.sandbox;
    const hints = this.#hints().slice(0, this.hintsShown);
    return [
      this.#linkNotice(),
      this.#ownSolutionNotice(),
      this.#undoNotice(),
      unsaved.size ? notice("fail", t("exercise.unsaved")) : nothing,
      advice && advice !== this.problem ? notice("sunk", advice) : nothing,
      this.#problemNotice(),
      hints.map((hint) => notice("accent", hint)),
    ];
  }

  /** Offer to keep the code of a link, or to leave it. */
  #linkNotice() {
    if (!this.isShared) return nothing;
    const keep = button(t("exercise.keep"), () => this.replace(this.editor.code));
    const leave = button(t("exercise.leave"), () => this.leave());
    return notice("sunk", t("exercise.from_link"), this.exercise.title ? [keep, leave] : nothing);
  }

  /** If the untouched code is our solution of the previous exercise, offer the learner's own instead. */
  #ownSolutionNotice() {
    const { course, editor, exercise } = this;
    const previous = course[course.indexOf(exercise) - 1];
    if (this.isShared || editor.code !== exercise.start || previous?.solution !== exercise.start) return nothing;

    const ownSolution = new SavedCode(previous.key).passed;
    if (ownSolution === null || ownSolution === exercise.start) return nothing;
    const useOwn = button(t("exercise.use_own"), () => this.replace(ownSolution));
    return notice("sunk", t("exercise.inherit"), useOwn);
  }

  /** Offer to bring back the code that was just replaced. */
  #undoNotice() {
    const oldCode = this.replacedCode;
    if (oldCode === null) return nothing;
    const undo = button(t("exercise.undo"), () => this.replace(oldCode));
    return notice("sunk", t("exercise.replaced"), undo);
  }

  /** Show the problem. After an edit, it may be fixed, so it's no longer shown as an error. */
  #problemNotice() {
    const { problem, shown, editor } = this;
    if (!problem) return nothing;
    const wasEdited = shown !== null && shown.source !== editor.code;
    return wasEdited ? notice("sunk", t("exercise.before_edit", { problem })) : notice("fail", problem);
  }
}

/** @param {"sunk" | "fail" | "accent"} tone @param {string} text @param {unknown} [buttons] */
function notice(tone, text, buttons) {
  return html`<div class="card small row ${tone}"><p>${withCode(text)}</p>${buttons}</div>`;
}

/** @param {string} label @param {() => void} act */
function button(label, act) {
  return html`<button class="button small" type="button" @click=${act}>${label}</button>`;
}
