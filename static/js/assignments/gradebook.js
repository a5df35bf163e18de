/**
 * How a learning platform's gradebook differs from the results: one line on the teacher's page, and its details.
 *
 * @import { ColumnNote, GradebookReport, GradeDifference } from "../wire.js"
 * @import { Dialog } from "../classroom/forms.js"
 * @import { Facts } from "../lib/words.js"
 * @import { Page } from "./class_dialogs.js"
 */
import { html, nothing } from "lit";
import { button } from "../classroom/forms.js";
import { moment, reasonOf } from "../lib/class_requests.js";
import { toast } from "../lib/dom.js";
import { t } from "../lib/words.js";

/** How often to load the report if the class doesn't change. Each time, the server reads the platform. */
const IDLE_MS = 300_000;
const OUTAGE_MS = 15_000;
/** Nothing gets through to the platform. Any other problem would only be a consequence. */
const FAILURES = ["unreachable", "throttled", "denied", "no_keys", "unauthorized"];
/** Longer lists of names start closed. */
const NAMES_SHOWN = 8;
const NAMES_IN_LINE = 3;
/** A request's size is limited. */
const RELEASED_AT_ONCE = 200;

const NO_FINDINGS = { differences: [], warnings: [], notes: [], not_opened: [] };
/** For a connected class on a site that no longer has any platform. @type {GradebookReport} */
const UNREGISTERED = { ...NO_FINDINGS, status: "denied", http_status: null, checked_ms: null, is_checking: false };

/** @param {Iterable<string>} texts */
const listOf = (texts) => new Intl.ListFormat(document.documentElement.lang).format(texts);

export class Gradebook {
  /** @param {Page} page @param {Dialog} dialog */
  constructor(page, dialog) {
    this.page = page;
    this.dialog = dialog;
    /** @type {GradebookReport | null} */
    this.report = null;
    /** The results that the report belongs to, and when it was requested. */
    this.loaded = { seq: -1, ms: 0 };
    this.isLoading = false;
  }

  /** Load the report if it may have changed. @param {number} seq that of the results on the page */
  async update(seq) {
    const { boot, summary } = this.page;
    if (!boot.has_lti || !summary.platform) {
      this.report = summary.platform ? UNREGISTERED : null;
      return;
    }
    const { report, loaded } = this;
    const isDown = FAILURES.includes(report?.status ?? "");
    const isOld = summary.now_ms - loaded.ms > (isDown ? OUTAGE_MS : IDLE_MS);
    const isCurrent = report && !report.is_checking && seq === loaded.seq && !isOld;
    if (isCurrent || this.isLoading) return;

    this.isLoading = true;
    const answer = await this.page.requests.ask("gradebook");
    this.isLoading = false;
    this.loaded = { seq, ms: summary.now_ms };
    // An earlier report might wrongly say that all grades have arrived.
    this.report = "error" in answer ? null : answer;
    this.page.draw();
  }

  /** @param {{ cells: unknown[] }} [release] */
  async checkNow(release) {
    const answer = await this.page.requests.ask("gradebook", "POST", release);
    if ("error" in answer) return toast(reasonOf(answer));
    this.report = answer;
    this.page.draw();
  }

  /** Ask whether our points should replace what someone else has entered. @param {[GradeDifference, ...GradeDifference[]]} differences */
  askToReplace(differences) {
    const [{ name, chapter }] = differences;
    const cells = differences.map(({ release }) => release);
    const replace = async () => {
      this.open();
      while (cells.length) await this.checkNow({ cells: cells.splice(0, RELEASED_AT_ONCE) });
    };
    const about = this.text("gradebook.replace_about", { name, title: this.titleOf(chapter), count: cells.length });
    this.dialog.confirm(t(cells.length > 1 ? "gradebook.replace_all" : "gradebook.replace"), about, replace);
  }

  /** Return a text that names the platform. @param {string} code @param {Facts} [facts] */
  text(code, facts = {}) {
    return t(code, { ...facts, platform: this.page.summary.platform_name });
  }

  open() {
    this.dialog.open(this.text("gradebook.title"), () => this.details());
  }

  line() {
    const { report } = this;
    // The question about a new term has its own notice.
    if (!report || report.status === "not_connected" || report.status === "new_term") return nothing;
    const needsTeacher = FAILURES.includes(report.status) || this.problems(report).length > 0;
    return html`<p id="gradebook" class="card small row notice ${needsTeacher ? "accent" : ""}">
      <span>${this.headline(report)}${this.absent(report)} <small class="soft">${checked(report)}</small></span>
      ${button(t("gradebook.details"), () => this.open(), "small")}</p>`;
  }

  /** @param {GradebookReport} report */
  absent({ not_opened, status }) {
    return not_opened.length && status === "arrived" ? ` ${t("gradebook.not_opened", {}, not_opened.length)}` : "";
  }

  /** @param {GradebookReport} report */
  headline(report) {
    const status = report.http_status ?? 0;
    if (report.status !== "differs") return this.text(`gradebook.status.${report.status}`, { status });
    const problems = this.problems(report);
    if (problems.length === 0) return this.text("gradebook.sending");
    const more = problems.length > 2 ? [t("gradebook.more", {}, problems.length - 2)] : [];
    return [...problems.slice(0, 2), ...more].join(" ");
  }

  /** Return a sentence for each thing that won't go away on its own. @param {GradebookReport} report */
  problems({ differences, warnings }) {
    const names = new Set(differences.filter(({ reason }) => reason !== "waiting").map(({ name }) => name));
    const who = names.size > NAMES_IN_LINE ? t("class.students", {}, names.size) : listOf(names);
    const ofColumns = groups(warnings, ({ reason }) => reason).map((notes) => this.aboutColumns(notes));
    return names.size ? [this.text("gradebook.differs", { who }), ...ofColumns] : ofColumns;
  }

  /** @param {[ColumnNote, ...ColumnNote[]]} notes with the same reason */
  aboutColumns(notes) {
    const titles = notes.flatMap(({ chapter, labels }) => (chapter ? [this.titleOf(chapter, labels[0])] : labels));
    return this.text(`gradebook.column.${notes[0].reason}`, { titles: quoted(titles) });
  }

  /** @param {string} chapter @param {string} [fallback] for a deleted chapter */
  titleOf(chapter, fallback = chapter) {
    return this.page.summary.chapters.find(({ id }) => id === chapter)?.title ?? fallback;
  }

  details() {
    const { report } = this;
    if (!report || report.status === "not_connected") return nothing;
    const { status } = report;
    const hasFailed = FAILURES.includes(status);
    const { warnings, differences, notes, not_opened } = hasFailed ? NO_FINDINGS : report;
    const hasAdvice = hasFailed || status === "unverified";
    const advice = hasAdvice ? this.text(`gradebook.advice.${status}`, { status: report.http_status ?? 0 }) : "";
    const columnParts = (/** @type {readonly ColumnNote[]} */ all) =>
      groups(all, ({ reason }) => reason).map((group) => this.columnPart(group));
    const absent = () =>
      part(t("gradebook.not_opened", {}, not_opened.length), this.text("gradebook.advice.not_opened"), not_opened);
    return html`<div class="form gradebook">
      ${status === "differs" ? nothing : part(this.headline(report), advice)}
      ${columnParts(warnings)}
      ${groups(differences, ({ reason, status }) => (reason === "refused" ? status : reason)).map((group) => this.studentPart(group))}
      ${not_opened.length ? absent() : nothing}
      ${columnParts(notes)}
      <p class="row">${button(t("gradebook.check"), () => this.checkNow())}<small class="soft">${checked(report)}</small></p>
    </div>`;
  }

  /** @param {[ColumnNote, ...ColumnNote[]]} notes with the same reason */
  columnPart(notes) {
    const [{ reason }] = notes;
    const labels = reason === "two_columns" ? notes.map((note) => quoted(note.labels)).filter(Boolean) : [];
    return part(this.aboutColumns(notes), this.text(`gradebook.advice.${reason}`), labels);
  }

  /** @param {[GradeDifference, ...GradeDifference[]]} differences with the same reason */
  studentPart(differences) {
    const [{ reason, status }] = differences;
    const heading = this.text(`gradebook.grade.${reason}`, { status: status ?? 0 });
    const advice = this.text(`gradebook.advice.${reason === "refused" ? adviceFor(status) : reason}`);
    if (differences.some(({ release }) => release)) {
      const replaceAll = button(`${t("gradebook.replace_all")}…`, () => this.askToReplace(differences), "small");
      const cells = differences.map((difference) => this.cellLine(difference));
      const offersAll = reason === "changed" && cells.length > 1;
      return html`${part(heading, advice, cells)}${offersAll ? html`<p>${replaceAll}</p>` : nothing}`;
    }
    const students = groups(differences, ({ member }) => member).map((own) => {
      const titles = new Set(own.map(({ chapter }) => this.titleOf(chapter)));
      return html`${own[0].name} <span class="soft">· ${[...titles].join(" · ")}</span>`;
    });
    return part(heading, advice, students);
  }

  /** @param {GradeDifference} difference */
  cellLine(difference) {
    const { name, chapter, release } = difference;
    const replace = button(`${t("gradebook.replace")}…`, () => this.askToReplace([difference]), "link-button");
    return html`${name} <span class="soft">· ${this.titleOf(chapter)}</span> ${release ? replace : nothing}`;
  }
}

/** @param {number | null} status of a refused grade */
function adviceFor(status) {
  if (status === 401 || status === 403) return "denied";
  if (status === 404) return "deleted";
  return status === 409 ? "clock" : "refused";
}

/** @param {readonly string[]} titles */
const quoted = (titles) => listOf(titles.map((title) => t("gradebook.quoted", { title })));

/** @param {GradebookReport} report */
function checked({ status, is_checking, checked_ms }) {
  if (is_checking && status !== "checking") return t("gradebook.checking");
  return checked_ms === null ? "" : t("gradebook.checked", { at: moment(checked_ms) });
}

/** @param {string} heading @param {string} advice @param {readonly unknown[]} items */
function part(heading, advice, items = []) {
  const list = items.length ? html`<ul>${items.map((item) => html`<li>${item}</li>`)}</ul>` : nothing;
  const closed = html`<details><summary>${t("gradebook.show_all", { total: items.length })}</summary>${list}</details>`;
  return html`<div><h3>${heading}</h3><p class="soft">${advice}</p>${items.length > NAMES_SHOWN ? closed : list}</div>`;
}

/** @template T @param {readonly T[]} items @param {(item: T) => unknown} keyOf @returns {[T, ...T[]][]} */
function groups(items, keyOf) {
  const byKey = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!byKey.has(key)) byKey.set(key, []);
    byKey.get(key).push(item);
  }
  return [...byKey.values()];
}
