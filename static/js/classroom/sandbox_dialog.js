/**
 * Take a sandbox to a class: teach it live, or add it or a question about it to a chapter.
 *
 * @import { App } from "../app.js"
 * @import { NextOperation } from "../lib/class_requests.js"
 * @import { ChapterSummary } from "../wire.js"
 */
import { html } from "lit";
import { nextQuestions } from "../course/story.js";
import { ClassRequests, storedDraft, updateNames } from "../lib/class_requests.js";
import { closePops } from "../lib/dialogs.js";
import { oneAtATime } from "../lib/dom.js";
import { classesAs } from "../lib/sign_ins.js";
import { loadStyles } from "../lib/styles.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { button, Dialog, onFields } from "./forms.js";
import { createClass, popPendingTitle, syncAccount } from "./teacher_access.js";

export class SandboxDialog {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.dialog = new Dialog();
    this.styles = loadStyles("class");
    /** The classes that this browser can teach here. @type {{ id: string, title: string, token: string }[]} */
    this.classes = [];
    /** The chosen class; undefined: a new one. @type {ClassRequests | undefined} */
    this.requests = undefined;
    /** Its own chapters. @type {ChapterSummary[]} */
    this.chapters = [];
    /** The moment that was on screen when the dialog opened. The sandbox runs on behind it. */
    this.at_us = 0;
    this.scene = app.view?.scene;
    /** Run an action with the class and the sandbox's room. A double click creates only one class. */
    this.act = oneAtATime(async (/** @type {(requests: ClassRequests, room: string) => unknown} */ action) => {
      // A sandbox in which nothing has happened has no room yet.
      if (!app.joined) await app.connection.call("resync", {});
      const access = this.requests ?? (await createClass(t("teach.named")));
      // The user has to sign in first.
      if (!access) return;
      if ("error" in access) return void this.dialog.settle(access);
      this.requests = new ClassRequests(access.id, access.token);
      await action(this.requests, app.joined?.room ?? "");
    });
  }

  async open() {
    const hasSignedIn = popPendingTitle() !== null;
    this.at_us = Math.max(0, Math.floor(this.app.playhead.now()));
    this.scene = this.app.view?.scene;
    await Promise.all([this.styles, syncAccount(hasSignedIn)]);
    // Another installation on this host shares our cookies, and a class may have been deleted since.
    const working = await updateNames(({ role }) => role === "teacher");
    this.classes = classesAs("teacher").filter(({ token }) => working.has(token));
    const choosing = this.choose(storedDraft()?.classId ?? this.classes[0]?.id);
    closePops();
    this.dialog.open(t("teach.sandbox"), () => this.form());
    await choosing;
  }

  /** @param {string | undefined} id */
  async choose(id) {
    const known = this.classes.find((candidate) => candidate.id === id);
    const requests = known && new ClassRequests(known.id, known.token);
    this.requests = requests;
    const { chapters = [] } = (await requests?.ask()) ?? {};
    if (requests === this.requests)
      this.chapters = chapters.filter((/** @type {ChapterSummary} */ { number }) => !number);
    this.dialog.draw();
  }

  /**
   * Start a live class with the sandbox, and go to the teacher's screen.
   *  @param {ClassRequests} requests  @param {string} room
   */
  async teachLive(requests, room) {
    const started = await this.dialog.settle(
      requests.ask("commands", "POST", { command: { type: "start_live", room } }),
    );
    if (started) location.assign(urlOf(`teach/${requests.id}/live`));
  }

  /**
   * Open a chapter's editor with a new item: a question about an operation, or else the sandbox itself.
   * @param {string} chapter @param {NextOperation | undefined} operation
   */
  addToChapter(chapter, operation) {
    const { at_us } = this;
    return this.act(async (requests, room) => {
      const sandbox = await this.dialog.settle(requests.ask("sandbox", "POST", { room, at_us }));
      if (!sandbox) return;
      const item = operation
        ? { kind: "question", packed: sandbox.packed, operation }
        : { kind: "sandbox", ...sandbox };
      const fragment = new URLSearchParams({ chapter, add: JSON.stringify(item) });
      location.assign(urlOf(`teach/${requests.id}/chapter#${fragment}`));
    });
  }

  form() {
    const questions = this.scene ? nextQuestions(this.scene) : [];
    const teach = () => this.act((requests, room) => this.teachLive(requests, room));
    const add = (/** @type {FormData} */ fields) => {
      const question = questions[Number(fields.get("what"))];
      return this.addToChapter(String(fields.get("chapter")), question?.operation);
    };
    const draft = storedDraft();
    const isDraft = draft?.classId === this.requests?.id;
    const options = (
      /** @type {{ id: string, title: string }[]} */ choices,
      /** @type {string | undefined} */ chosen,
    ) =>
      choices.map(
        ({ id, title }) => html`<option value=${id} .selected=${id === (chosen ?? choices[0]?.id)}>${title}</option>`,
      );
    const questionChoices = questions.map(({ text }, place) => ({
      id: String(place),
      title: t("item.titled.question", { title: text }),
    }));
    const unsavedTitle = isDraft && !draft?.id ? draft?.chapter.title : "";
    const newChapter = { id: "", title: unsavedTitle || t("teach.new_chapter") };
    return html`<label class="form-field">${t("class.title")}
        <select @change=${(/** @type {{ target: HTMLSelectElement }} */ { target }) => this.choose(target.value)}>
          ${options([...this.classes, { id: "", title: t("teach.new_class") }], this.requests?.id ?? "")}</select></label>
      <p class="row">${button(t("class.teach_live"), teach, "primary")}<span class="soft">${t("teach.sandbox_live")}</span></p>
      <form class="form section" @submit=${onFields(add)}>
        <h3>${t("teach.sandbox_add")}</h3>
        <label class="form-field">${t("teach.what")}<select name="what">
          ${options([...questionChoices, { id: "-1", title: t("teach.this_sandbox") }], undefined)}
        </select></label>
        <label class="form-field">${t("teach.chapter")}<select name="chapter">
          ${options([...this.chapters, newChapter], isDraft ? draft?.id : undefined)}</select></label>
        <p><button class="button">${t("teach.add")}</button></p>
      </form>`;
  }
}
