/**
 * The dialogs of the teacher's page of a class.
 *
 * @import { ChapterSummary, ClassRequests, ClassSummary } from "../classroom/requests.js"
 * @import { ClassCommand } from "../wire.js"
 * @import { Result } from "./hand_in.js"
 * @typedef {{ id: string, name: string, student_id: string, joined_ms: number, is_linked: boolean, attended: number[],
 *   results: Record<string, Record<string, Result>> }} Student
 * @typedef {{ class_id: string, has_lti: boolean, limits: Record<string, number> }} Boot
 * @typedef {{ boot: Boot, requests: ClassRequests, summary: ClassSummary, students: Student[],
 *   removed: { id: string, name: string }[], load(): Promise<void>, send(command: ClassCommand): Promise<void> }} Page
 */
import { html, live, nothing } from "lit";
import { forgetToken, storeToken } from "../classroom/access_tokens.js";
import { waitingList } from "../classroom/door.js";
import { button, copyField, Dialog, onFields } from "../classroom/forms.js";
import { day, fileName, moment } from "../classroom/requests.js";
import { table } from "../lib/templates.js";
import { sharedUrlOf, urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { resultText } from "./hand_in.js";

const MINUTE_MS = 60_000;

export class ClassDialogs {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.dialog = new Dialog();
  }

  /** Close the dialog after a request, unless it fails. @param {string} path @param {string} method @param {object} [body] */
  async submit(path, method, body) {
    const answer = await this.dialog.settle(this.page.requests.ask(path, method, body));
    if (answer?.token) {
      this.page.requests.token = answer.token;
      storeToken(this.page.requests.id, "teacher", answer.token);
    }
    await this.page.load();
    return answer;
  }

  /** @param {ClassCommand} command */
  send(command) {
    return this.submit("commands", "POST", { command });
  }

  waiting() {
    const { page } = this;
    this.dialog.open(t("door.at_door"), () =>
      page.summary.waiting.length
        ? waitingList(page.summary.waiting, (command) => page.send(command))
        : html`<p>${t("door.no_one")}</p>`,
    );
  }

  settings() {
    const { dialog, page } = this;
    const { requests, summary, boot } = page;
    const { id } = requests;
    const rename = (/** @type {FormData} */ fields) =>
      this.send({ type: "rename_class", title: String(fields.get("title")) });
    const replace = () =>
      dialog.confirm(
        t("class.replace"),
        t("class.replace_about"),
        async () => (await this.send({ type: "replace_link" })) && this.settings(),
      );
    const remove = () =>
      dialog.confirm(t("class.delete"), t("class.delete_about", { title: summary.title }), async () => {
        if (!(await dialog.settle(requests.ask("", "DELETE")))) return;
        forgetToken(id);
        location.replace(urlOf("teach"));
      });
    const platform = summary.platform ? t("lti.connected", { title: summary.platform }) : t("lti.how");
    dialog.open(
      t("class.settings_title"),
      () => html`<form class="form-field" @submit=${onFields(rename)}><label for="class-name">${t("teach.name")}</label>
          <div class="copy-row"><input id="class-name" name="title" required maxlength=${boot.limits.title} value=${summary.title}>
          <button class="button">${t("class.save")}</button></div></form>
        ${copyField("teacher-link", t("class.link"), urlOf(`teach/${id}#teacher=${requests.token}`), t("class.link_about"))}
        ${copyField("projector-link", t("class.projector_link"), sharedUrlOf(`class/${id}/projector#viewer=${summary.projector}`), t("class.projector_about"))}
        <p>${button(`${t("class.replace")}…`, replace)}</p>
        ${boot.has_lti ? html`<p class="section">${platform}</p>` : nothing}
        <p class="section soft">${t("class.kept", {}, summary.kept_days)}</p>
        <p class="row">${button(t("class.export"), () => requests.save("export", fileName(summary.title, "class.json")))}
          ${button(`${t("class.delete")}…`, remove, "danger")}</p>`,
    );
  }

  /** If the teacher has just come from a platform's course, ask whether to connect it. */
  async offerConnection() {
    const { offered } = await this.page.requests.ask("lti");
    if (offered)
      this.dialog.confirm(t("lti.connect"), t("lti.offered", { title: offered }), () => this.submit("lti", "POST"));
  }

  /** @param {ChapterSummary} chapter */
  assignment({ id, title, items, due_ms, number }) {
    const { boot, requests } = this.page;
    const due = new Date(due_ms ?? 0);
    const local = new Date(due.getTime() - due.getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16);
    const save = (/** @type {FormData} */ fields) =>
      this.send({
        type: "assign",
        chapter: id,
        // A deadline of 23:59 includes that minute.
        due_ms: new Date(String(fields.get("due"))).getTime() + MINUTE_MS - 1,
        extras: fields.getAll("extra").map(String),
      });
    const extras = items.filter(({ is_optional }) => is_optional);
    const extra = (/** @type {(typeof items)[number]} */ one) => html`<label class="check">
      <input type="checkbox" name="extra" value=${one.key} ?checked=${one.is_assigned}>${t(`item.titled.${one.kind}`, { title: one.title })}</label>`;
    const count = (/** @type {string} */ kind) => items.filter((one) => one.is_assigned && one.kind === kind).length;
    this.dialog.open(
      t("assignment.of", { title }),
      () => html`<form class="form" @submit=${onFields(save)}>
        <p>${t("assignment.has", { lessons: count("lesson"), questions: count("question") })}</p>
        <label class="form-field">${t("assignment.deadline")}<input name="due" type="datetime-local" required value=${local}>
          <small>${t("assignment.deadline_about")} ${number || !count("question") ? "" : t("assignment.own_questions")}</small></label>
        ${extras.length ? html`<fieldset><legend>${t("assignment.extras")}</legend>${extras.map(extra)}</fieldset>` : nothing}
        ${boot.has_lti ? copyField("lti-parameter", t("lti.parameter"), `chapter=${requests.id}.${id}`, t("lti.parameter_about")) : nothing}
        <p class="row"><button class="button primary">${t("class.save")}</button>
          ${button(t("assignment.withdraw"), () => this.send({ type: "assign", chapter: id, due_ms: null }))}
          <span class="soft">${t("assignment.withdraw_about")}</span></p>
      </form>`,
    );
  }

  /** @param {Student} student */
  async student(student) {
    const { dialog, page } = this;
    const { requests, summary, boot } = page;
    const { id, name, student_id, attended, results } = student;
    const { answers = [], token } = await requests.ask(`members/${id}/results`);
    const handIns = summary.chapters.flatMap((chapter) =>
      chapter.items.flatMap(({ key, title, is_assigned }) => {
        const result = is_assigned && results[chapter.id]?.[key];
        return result ? [[title, resultText(result), moment(result.at_ms), result.receipt]] : [];
      }),
    );
    const votes = answers.map(
      (/** @type {{ title: string | null, is_right: boolean | null, at_ms: number }} */ one) => [
        one.title ?? t("item.sandbox"),
        t(one.is_right === null ? "hand_in.result.answered" : one.is_right ? "results.right" : "results.key.wrong"),
        moment(one.at_ms),
      ],
    );
    const heads = ["item", "result", "time", "receipt"].map((one) => t(`results.head.${one}`));
    const list = (/** @type {string} */ code, /** @type {string} */ none, /** @type {unknown[][]} */ rows) =>
      rows.length
        ? table(t(code), heads.slice(0, rows[0]?.length), rows, { isTitled: true })
        : html`<p class="soft">${t(none)}</p>`;
    const edit = (/** @type {FormData} */ fields) =>
      this.send({
        type: "edit_member",
        member: id,
        name: String(fields.get("name")),
        student_id: String(fields.get("id")),
      });
    dialog.open(
      name,
      () => html`${list("results.hand_ins", "results.hand_ins_none", handIns)}${list("results.votes", "results.votes_none", votes)}
        <p>${t("results.came", { days: attended.map(day).join(", ") }, attended.length)} ${student.is_linked ? t("lti.student") : ""}</p>
        <form class="form-row section" @submit=${onFields(edit)}>
          <label class="form-field">${t("results.name")}<input name="name" required maxlength=${boot.limits.name} value=${name}></label>
          <label class="form-field">${t("results.student_id")}<input name="id" maxlength=${boot.limits.student_id} value=${student_id}></label>
          <button class="button">${t("class.save")}</button></form>
        ${token ? copyField("student-link", t("results.their_link"), sharedUrlOf(`class/${requests.id}#student=${token}`)) : nothing}
        <p class="row">${page.students.length > 1 ? button(`${t("results.merge")}…`, () => this.merge(student)) : nothing}
          ${button(t("results.export"), () => requests.save(`members/${id}`, fileName(name, "data.json")))}
          ${button(`${t("results.erase")}…`, () => this.erase(student), "danger")}</p>`,
    );
  }

  /** @param {{ id: string, name: string }} student */
  erase({ id, name }) {
    this.dialog.confirm(t("results.erase"), t("results.erase_about", { name }), () =>
      this.submit(`members/${id}`, "DELETE"),
    );
  }

  /** @param {Student} student */
  merge({ id, name }) {
    const others = this.page.students.filter((one) => one.id !== id);
    const merge = (/** @type {FormData} */ fields) => {
      const other = others.find((one) => one.id === fields.get("other"));
      // The platform's name and ID are the official ones.
      const [member, into] = other?.is_linked ? [id, other.id] : [other?.id ?? "", id];
      return this.send({ type: "merge_members", member, into });
    };
    this.dialog.open(
      t("results.merge"),
      () => html`<form class="form" @submit=${onFields(merge)}>
        <label class="form-field">${t("results.merge_who", { name })}<select name="other" required><option></option>
          ${others.map((one) => html`<option value=${one.id}>${one.name} ${one.student_id}</option>`)}</select></label>
        <p>${t("results.merge_about")}</p><p><button class="button primary">${t("results.merge")}</button></p></form>`,
    );
  }

  /** Remove several students. The latest to join come first. */
  removal() {
    const { dialog } = this;
    const students = this.page.students.toSorted((a, b) => b.joined_ms - a.joined_ms);
    /** @type {Set<string>} */
    const chosen = new Set();
    let last = 0;
    const choose = (/** @type {Student[]} */ some, /** @type {boolean} */ on) => {
      for (const { id } of some) chosen[on ? "add" : "delete"](id);
      dialog.draw();
    };
    const row = (/** @type {Student} */ one, /** @type {number} */ place) => {
      const click = (/** @type {MouseEvent} */ { shiftKey }) => {
        const from = shiftKey ? last : place;
        last = place;
        choose(students.slice(Math.min(from, place), Math.max(from, place) + 1), !chosen.has(one.id));
      };
      return html`<li><label class="check"><input type="checkbox" .checked=${live(chosen.has(one.id))} @click=${click}>${one.name}</label>
        <span class="soft">${moment(one.joined_ms)}</span></li>`;
    };
    const idle = students.filter(
      ({ attended, results, is_linked }) =>
        !is_linked && !attended.length && !Object.values(results).flatMap(Object.keys).length,
    );
    const { removed } = this.page;
    const gone = (/** @type {(typeof removed)[number]} */ one) =>
      html`<li><span>${one.name}</span>${button(`${t("results.erase")}…`, () => this.erase(one), "quiet")}</li>`;
    const remove = () => chosen.size && this.send({ type: "remove_members", members: [...chosen] });
    dialog.open(
      t("results.remove"),
      () => html`<p>${t("results.remove_about")}</p>
        <p class="row">${button(t("results.select_idle", {}, idle.length), () => choose(idle, true))}
          ${button(t("results.remove_count", {}, chosen.size), remove, "danger")}</p>
        <ul class="people">${students.map(row)}</ul>
        ${removed.length ? html`<details class="more"><summary>${t("results.removed")}</summary><ul class="people">${removed.map(gone)}</ul></details>` : nothing}`,
    );
  }
}
