/**
 * The teacher's page of a class: its door, and one grid. Each chapter is a column, with its results below.
 *
 * @import { ChapterSummary, ClassCommand, ClassSummary, ItemResult, ItemSummary, RemovedStudent, StudentResults } from "../wire.js"
 * @import { ClassRequests } from "../lib/class_requests.js"
 * @import { ClassPageBoot } from "./class_dialogs.js"
 */
import { html, nothing, repeat } from "lit";
import { copyLinkButton, doorChoice, waitingButton } from "../classroom/door.js";
import { button } from "../classroom/forms.js";
import { entrance, rememberButton, signOutLink } from "../classroom/sign_in.js";
import { isLinkSaved } from "../classroom/teacher_access.js";
import { resultText } from "../learner/hand_in.js";
import { day, ENDED, fileName, isTaught, reasonOf } from "../lib/class_requests.js";
import { byId, setText } from "../lib/dom.js";
import { checkNetwork, whyUnreachable } from "../lib/links.js";
import { keptUntil } from "../lib/retention.js";
import { classesAs, syncCookies } from "../lib/sign_ins.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { ClassDialogs } from "./class_dialogs.js";
import { Gradebook } from "./gradebook.js";

/** How often to ask who is at the door, and at most how often to load the results. */
const DOOR_MS = 3000;
const RESULTS_MS = 6000;
const LECTURE_MS = 2 * 3_600_000;
/** How many students to list before the teacher asks for all. */
const ROWS_SHOWN = 50;
/** Spreadsheets read a table in the way in which their language writes numbers. */
const DECIMAL = (0.5).toLocaleString().includes(",") ? "comma" : "point";

class ClassPage {
  /** @param {ClassPageBoot} boot @param {ClassRequests} requests */
  constructor(boot, requests) {
    this.boot = boot;
    this.requests = requests;
    this.dialogs = new ClassDialogs(this);
    this.gradebook = new Gradebook(this, this.dialogs.dialog);
    this.summary = /** @type {ClassSummary} */ (/** @type {unknown} */ (null));
    /** @type {StudentResults[]} */
    this.students = [];
    /** Students who can be brought back. @type {RemovedStudent[]} */
    this.removed = [];
    /** The number of the class's events that the results include, and when they were loaded. */
    this.loaded = { seq: 0, ms: -Infinity };
    this.showsAll = false;
    const pictures = [...byId("pictures", HTMLTemplateElement).content.children];
    this.pictures = new Map(pictures.map((picture) => [picture.id, picture]));
  }

  /** @param {boolean} [isEager] whether the teacher is waiting for a change */
  async load(isEager = true) {
    const { token } = this.requests;
    if (!token) return showSignInHelp();
    const summary = await this.requests.ask();
    // This page has replaced the link in the meantime.
    if (token !== this.requests.token) return;
    if ("error" in summary) {
      setText(byId("class-problem"), reasonOf(summary));
      // The page may be open on a computer that the teacher has left.
      if (ENDED.has(summary.error?.code ?? "")) {
        show(nothing, byId("class"));
        this.dialogs.dialog.box.close();
      }
      return;
    }
    // The server may have been restarted with --share.
    if (whyUnreachable()) void checkNetwork();
    setText(byId("class-problem"), "");
    this.summary = summary;

    const areResultsOutdated = summary.seq !== this.loaded.seq;
    const isDue = isEager || summary.now_ms - this.loaded.ms > RESULTS_MS;
    if (areResultsOutdated && isDue) {
      const { seq, students, removed } = await this.requests.ask("results");
      // A later request may have been answered first.
      if (students && summary.now_ms >= this.loaded.ms) {
        this.students = students;
        this.removed = removed;
        this.loaded = { seq, ms: summary.now_ms };
      }
    }
    void this.gradebook.update(this.loaded.seq);
    this.draw();
  }

  /** @param {ClassCommand} command */
  async send(command) {
    await this.requests.do(command);
    await this.load();
  }

  /** @param {ClassCommand} command */
  async goLive(command) {
    if (await this.requests.do(command)) location.assign(urlOf(`teach/${this.requests.id}/live`));
  }

  draw() {
    const { summary, students, dialogs } = this;
    const { title, chapters } = summary;
    const kept = keptUntil("class.kept", summary.kept_days, summary.now_ms);
    document.title = `${title} · ${t("app.name")}`;
    show(
      html`<div class="class-top">
          <div><h1>${title}</h1>
            <p>${t("class.students", {}, students.length)} · ${button(t("class.settings"), () => dialogs.settings(), "link-button")}
              ${summary.lectures.length ? html`· ${button(`${t("lecture.list")}…`, () => dialogs.lectures(), "link-button")}` : nothing}
              · ${signOutLink()}${rememberButton(this.requests.token, () => this.draw())}
              ${summary.has_live_sandbox ? html`· <a href=${urlOf(`teach/${this.requests.id}/live`)}>${t("class.back_to_live")}</a>` : nothing}</p></div>
          ${this.door()}
        </div>
        <address-warning></address-warning>
        ${this.notices()}
        ${this.gradebook.line()}
        <section class="card flush class-grid"><div class="grid-box" role="region" tabindex="0" aria-label=${t("results.title")}><table>
          <thead><tr><td><a href=${urlOf(`teach/${this.requests.id}/chapter`)}>+ ${t("class.add_chapter")}</a></td>
            ${chapters.map((chapter) => this.heading(chapter))}</tr></thead>
          <tbody>
            ${this.chapterRows()}
            ${this.studentRows()}
          </tbody></table></div>
          ${students.length + this.removed.length ? this.footer() : nothing}
        </section>
        ${kept ? html`<p class="soft">${kept}</p>` : nothing}`,
      byId("class"),
    );
    dialogs.dialog.draw();
  }

  /**
   * Return a row of the grid, with a cell for each chapter.
   *  @param {unknown} head  @param {(chapter: ChapterSummary) => unknown} cellOf
   */
  row(head, cellOf, className = "") {
    const cells = this.summary.chapters.map((chapter) => html`<td>${cellOf(chapter)}</td>`);
    return html`<tr class=${className}><th scope="row">${head}</th>${cells}</tr>`;
  }

  /**
   * Return the rows about the whole class: preparing, teaching live, the assignment, its hardest question, and how many are done.
   */
  chapterRows() {
    const missed = new Map(this.summary.chapters.map((chapter) => [chapter, this.mostMissed(chapter)]));
    const hasMissed = [...missed.values()].some(Boolean);
    const missedHead = html`${t("results.again")}<small>${t("results.again_about")}</small>`;
    const sumsHead = html`<span>${t("results.title")}</span> <span>${t("results.points")}</span>`;
    return html`${this.row(t("preparation.title"), (chapter) => this.lessonLinks(chapter), "lessons")}
      ${this.row(t("live.title"), (chapter) => this.liveCell(chapter), "actions")}
      ${this.row(t("assignment.title"), (chapter) => this.assignmentCell(chapter), "actions")}
      ${hasMissed ? this.row(missedHead, (chapter) => missed.get(chapter), "again") : nothing}
      ${this.row(sumsHead, (chapter) => this.finished(chapter), "sums")}`;
  }

  /** Return a row for each student. A last row offers the rest of a long list, or says that there's no one. */
  studentRows() {
    const { students, summary } = this;
    const studentRow = (/** @type {StudentResults} */ student) => {
      const points = pointsOf(Object.values(student.results).flatMap(Object.values));
      const head = html`<button class="student" type="button" @click=${() => this.dialogs.student(student)}>
          <span>${student.name}</span> <b>${points}</b></button>`;
      return this.row(head, (chapter) => marks(student, chapter));
    };
    const showAll = () => {
      this.showsAll = true;
      this.draw();
    };
    const listed = this.showsAll ? students : students.slice(0, ROWS_SHOWN);
    const hasNote = students.length === 0 || listed.length < students.length;
    const note = students.length
      ? button(t("results.show_all", {}, students.length), showAll, "quiet")
      : html`<div class="no-students">${t("results.no_students")}</div>`;
    return html`${repeat(listed, ({ id }) => id, studentRow)}
      ${hasNote ? html`<tr><td class="soft" colspan=${summary.chapters.length + 1}>${note}</td></tr>` : nothing}`;
  }

  notices() {
    const { dialogs } = this;
    const notice = (/** @type {string} */ text, /** @type {string} */ label, /** @type {() => void} */ open) =>
      html`<p class="card small accent row notice"><span>${text}</span>${button(`${label}…`, open)}</p>`;
    const [signIn] = classesAs("teacher", this.requests.id);
    const claims = this.students.filter((student) => student.claims).length;
    return [
      this.summary.may_be_new_term
        ? html`<div class="card small accent row notice"><span>${t("lti.maybe_new_term", { platform: this.summary.platform_name })}</span>
            ${dialogs.termButton(`${t("lti.choose_term")}…`)}</div>`
        : nothing,
      isLinkSaved(this.requests.id, this.summary.link)
        ? nothing
        : notice(
            t(signIn?.lasts === "session" ? "results.save_link_now" : "class.save_link"),
            t("class.save_link_open"),
            () => dialogs.saveLink(),
          ),
      claims ? notice(t("results.claims", {}, claims), t("results.claims_check"), () => dialogs.claims()) : nothing,
    ];
  }

  door() {
    const { code, door, platform, waiting } = this.summary;
    const joining =
      platform && door === "closed"
        ? html`<b>${t("door.platform")}</b>`
        : html`<div><small>${t("door.code")}</small><code id="join-code">${code}</code></div>${copyLinkButton(code)}`;
    return html`<section class="card door">${joining}
      <div><small>${t("door.title")}: ${t(`door.about.${door}`)}</small>${doorChoice(door, (command) => this.send(command))}</div>
      ${waiting.length ? waitingButton(waiting.length, () => this.dialogs.waiting()) : nothing}
    </section>`;
  }

  /** @param {ChapterSummary} chapter */
  heading({ id, number, title }) {
    const address = urlOf(number ? `course/${id}` : `teach/${this.requests.id}/chapter#chapter=${id}`);
    return html`<th scope="col"><a href=${address}>${this.pictures.get(`picture-${id}`)}
      <span><small>${number ? t("class.chapter_number", { number }) : t("class.own_chapter")}</small> ${title}</span></a></th>`;
  }

  /** Link to the teacher's page of each lesson. @param {ChapterSummary} chapter */
  lessonLinks({ items }) {
    const link = (/** @type {ItemSummary} */ item) =>
      html`<a href=${urlOf(`teach/${this.requests.id}/lessons/${item.name}`)} title=${item.title}
        aria-label=${item.title}>${shortTitle(item)}</a> `;
    return items.filter(({ kind }) => kind === "lesson").map(link);
  }

  /** @param {ChapterSummary} chapter */
  liveCell(chapter) {
    const { chapters } = this.summary;
    const isOver = (/** @type {ChapterSummary} */ { progress, items }) =>
      progress && !items.slice(progress.place + 1).some(isTaught);
    const isNext = chapter === chapters.find((candidate) => !isOver(candidate));
    const { progress } = chapter;
    const shortPlan = chapter.short_plan.length ? this.shortPlanButton(chapter) : nothing;
    // Teachers come here during a lecture, too. A class that no one has ended starts again next week.
    if (chapter.is_live && progress && this.summary.now_ms - progress.at_ms < LECTURE_MS)
      return html`<a class="button primary" href=${urlOf(`teach/${this.requests.id}/live`)}>${t("class.back_to_live")}</a>`;
    return html`${button(t("class.teach_live"), () => this.goLive({ type: "start_live", chapter: chapter.id }), isNext ? "primary" : "")}
      ${progress ? this.lectureLink(chapter, t(isOver(chapter) ? "class.taught" : "class.begun", { day: day(progress.at_ms) })) : nothing}
      ${shortPlan}`;
  }

  /** @param {ChapterSummary} chapter */
  shortPlanButton({ id, items, short_plan }) {
    const start = () => this.goLive({ type: "start_live", chapter: id, is_short: true });
    const lessons = short_plan.map((place) => shortTitle(items[place])).join(", ");
    return html`<div class="short-plan">${button(t("class.short_plan"), start, "small")}<small>${lessons}</small></div>`;
  }

  /** Link to the summary of a chapter's latest lecture. @param {ChapterSummary} chapter @param {string} label */
  lectureLink({ id }, label) {
    const lecture = this.summary.lectures.find(({ chapters }) => chapters.includes(id));
    const address = lecture ? urlOf(`teach/${this.requests.id}/lectures/${lecture.id}`) : nothing;
    return html`<small><a href=${address} title=${t("lecture.title")}>${label}</a></small>`;
  }

  /** @param {ChapterSummary} chapter */
  assignmentCell(chapter) {
    const { due_ms, opens_ms } = chapter;
    if (due_ms === null)
      return button(`${t("assignment.create")}…`, () => this.dialogs.assignment(chapter), "small wraps");
    const isOver = due_ms < this.summary.now_ms;
    const label = `${t(isOver ? "assignment.was_due" : "assignment.due", { at: day(due_ms) })}…`;
    const opening = html`<small>${t("assignment.opens", { at: day(opens_ms) })}</small>`;
    return html`${button(label, () => this.dialogs.assignment(chapter), isOver ? "small wraps" : "small wraps tinted")}
      ${opens_ms > this.summary.now_ms ? opening : nothing}`;
  }

  /** @param {ChapterSummary} chapter */
  finished({ id, assigned, due_ms }) {
    const tasks = assigned.filter(hasMark);
    const students = this.students.filter((student) => hasChapter(student, id));
    const done = students.filter(({ results }) => tasks.every(({ key }) => results[id]?.[key])).length;
    return due_ms === null || !students.length ? "" : t("results.finished", { done, all: students.length });
  }

  /** Return the question that most students got wrong, or null. @param {ChapterSummary} chapter */
  mostMissed({ id, items, number, due_ms }) {
    const counts = items.map(({ key, title }, place) => {
      const outcomes = this.students.flatMap(({ results }) => results[id]?.[key]?.word ?? []);
      return { title, place, all: outcomes.length, wrong: outcomes.filter((outcome) => outcome === "wrong").length };
    });
    const [hardest] = counts.sort((a, b) => b.wrong - a.wrong || a.all - b.all);
    if (!hardest?.wrong) return null;
    // Until the deadline, the answers to a teacher's own questions are secret.
    const mayAsk = number !== null || (due_ms ?? 0) < this.summary.now_ms;
    const askLive = () =>
      this.goLive({ type: "go_to_item", chapter: id, place: hardest.place, is_detour: true, starts_over: true });
    return html`<b>${hardest.title}</b><small>${t("results.wrong_of", hardest)}</small>
      ${mayAsk ? button(t("results.ask_live"), askLive, "link-button") : nothing}`;
  }

  footer() {
    const { requests, summary } = this;
    const hasCode = summary.chapters.some(({ assigned }) => assigned.some(({ kind }) => kind === "exercise"));
    const legend = (/** @type {string} */ kind, /** @type {string} */ word, /** @type {string} */ code) =>
      html`<span><i class="mark" data-kind=${kind} data-word=${word}></i> ${t(code)}</span>`;
    return html`<div class="grid-key">
      ${legend("lesson", "solved", "results.key.solved")}${legend("question", "solved", "results.key.right")}
      ${legend("question", "wrong", "results.key.wrong")}${legend("lesson", "late", "results.key.late")}${legend("lesson", "open", "results.key.open")}
      <p>${t("results.rules")}</p>
      ${this.removed.some(({ into }) => !into) ? button(`${t("results.removed")}…`, () => this.dialogs.removed(), "quiet") : nothing}
      ${button(`${t("results.remove")}…`, () => this.dialogs.removal(), "quiet")}
      ${hasCode ? button(t("results.code"), () => requests.save("code.zip", fileName(summary.title, "code.zip"))) : nothing}
      ${button(t("results.csv"), () => requests.save(`results.csv?decimal=${DECIMAL}`, fileName(summary.title, "results.csv")))}
    </div>`;
  }
}

/** This is normal after signing out, so it doesn't look like an error. */
function showSignInHelp() {
  byId("class-problem").className = "lead";
  setText(byId("class-problem"), t("class.no_token"));
  show(
    html`<div class="form"><p><a class="button primary" href=${urlOf("teach")}>${t("teach.title")}</a></p>
      <details><summary>${t("results.lost_link")}</summary>
        <p>${t("results.lost_link_about", { id: boot.class_id })}</p></details></div>`,
    byId("class"),
  );
}

/** A column only has room for a lesson's number. A teacher's own has none. @param {ItemSummary} item */
const shortTitle = ({ title }) => title.match(/^\d+\.\d+/)?.[0] ?? title;

/** @param {ItemSummary} item */
const hasMark = ({ is_graded, kind }) => is_graded || kind === "exercise";

/** @param {ItemResult[]} results */
const pointsOf = (results) => results.reduce((sum, { points }) => sum + points, 0);

/** Return true if a chapter is open to a student, or has their work. @param {StudentResults} student @param {string} id */
const hasChapter = ({ closed, results }, id) => !closed.includes(id) || Object.keys(results[id] ?? {}).length > 0;

/** @param {StudentResults} student @param {ChapterSummary} chapter */
function marks(student, { id, assigned, due_ms }) {
  if (!hasChapter(student, id)) return html`<small>${t("results.not_open")}</small>`;
  const chapterResults = student.results[id] ?? {};
  const mark = (/** @type {ItemSummary} */ { key, kind, title }) => {
    const result = chapterResults[key];
    const isUncounted = result?.is_late && !result.is_counted && result.word !== "wrong";
    const word = isUncounted ? "late" : (result?.word ?? "open");
    return html`<i class="mark" role="img" data-kind=${kind} data-word=${word} title="${title}: ${resultText(result)}"></i>`;
  };
  return due_ms === null
    ? nothing
    : html`<div class="marks-row"><span>${assigned.filter(hasMark).map(mark)}</span>${pointsOf(Object.values(chapterResults))}</div>`;
}

const boot = startReadingPage();
const page = new ClassPage(
  boot,
  await entrance.enterClass(boot.class_id, "teacher", Boolean(boot.accounts?.signed_in)),
);
await page.load();
if (page.summary) void syncCookies();
// After the editor, show the teacher's own chapters. They come last.
if (location.hash === "#own") {
  document.querySelector(".class-grid th:last-child")?.scrollIntoView({ block: "nearest" });
  history.replaceState(null, "", location.pathname + location.search);
}
// A lecture's summary leads here to assign its chapter.
const chapterToAssign = page.summary?.chapters.find(({ id }) => location.hash === `#assign=${id}`);
if (chapterToAssign) {
  page.dialogs.assignment(chapterToAssign);
  history.replaceState(null, "", location.pathname + location.search);
}
addEventListener("pageshow", ({ persisted }) => persisted && page.load());
(async function poll() {
  await new Promise((done) => setTimeout(done, DOOR_MS));
  if (!document.hidden && page.requests.token) await page.load(false);
  void poll();
})();
