/**
 * The dialogs of the teacher's page of a class.
 *
 * @import { ChapterSummary, ClassRequests, ClassSummary } from "../classroom/requests.js"
 * @import { ClassCommand } from "../wire.js"
 * @import { Result } from "./hand_in.js"
 * @typedef {{ id: string, name: string, student_id: string, joined_ms: number, is_linked: boolean, attended: number[],
 *   claims: string | null, results: Record<string, Record<string, Result>> }} Student
 * @typedef {{ id: string, name: string, joined_ms: number, into: string | null }} RemovedStudent
 * @typedef {{ class_id: string, has_lti: boolean, limits: Record<string, number> }} Boot
 * @typedef {{ boot: Boot, requests: ClassRequests, summary: ClassSummary, students: Student[],
 *   removed: RemovedStudent[], draw(): void, load(): Promise<void>, send(command: ClassCommand): Promise<void> }} Page
 */
import { html, live, nothing } from "lit";
import { createClass, forgetToken, noteLinkSaved, renewCookie, storeToken } from "../classroom/access_tokens.js";
import { waitingList } from "../classroom/door.js";
import { button, copyField, Dialog, onFields } from "../classroom/forms.js";
import { day, fileName, moment } from "../classroom/requests.js";
import { download, oneAtATime } from "../lib/dom.js";
import { table } from "../lib/templates.js";
import { forOtherDevices, sharedUrlOf, urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { resultText } from "./hand_in.js";

const MINUTE_MS = 60_000;

/** @param {Result} result */
const canBeCounted = ({ is_late, word }) => is_late && word !== "wrong";

export class ClassDialogs {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.dialog = new Dialog();
  }

  /** Close the dialog after a request, unless it fails. @param {string} path @param {string} method @param {object} [body] */
  async submit(path, method, body) {
    const answer = await this.dialog.settle(this.page.requests.ask(path, method, body));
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

  get teacherLink() {
    const { id, token } = this.page.requests;
    return urlOf(`teach/${id}#teacher=${token}`);
  }

  /** On a shared laptop, only localhost lasts for a term. Other computers need today's address. */
  linkFields() {
    const shared = forOtherDevices(this.teacherLink);
    return html`${copyField("teacher-link", t("class.link"), this.teacherLink, t("class.link_about"))}
      ${shared === this.teacherLink ? nothing : copyField("shared-link", t("class.link_shared"), shared)}`;
  }

  saveLink() {
    const { dialog, page } = this;
    const done = () => {
      noteLinkSaved(page.requests);
      dialog.box.close();
      page.draw();
    };
    const save = () => {
      download(new Blob([`${page.summary.title}\n${this.teacherLink}\n`]), fileName(page.summary.title, "link.txt"));
      done();
    };
    dialog.open(
      t("class.save_link_open"),
      () => html`${this.linkFields()}
        <p class="row">${button(t("class.link_download"), save, "primary")}${button(t("class.link_saved"), done)}</p>`,
    );
  }

  /** The new token is stored before the old one stops working, so a lost answer can't lock the teacher out. */
  async replaceLink() {
    const { requests } = this.page;
    const summary = await requests.ask();
    const { next_token } = summary;
    if (!next_token) return this.dialog.settle(summary);
    requests.token = next_token;
    storeToken(requests.id, "teacher", next_token);
    await renewCookie(requests.id, "teacher");
    if (await this.send({ type: "replace_link", next_token })) this.settings();
  }

  nextTerm() {
    const { requests, boot } = this.page;
    const create = oneAtATime(async (/** @type {FormData} */ fields) => {
      const created = await createClass(String(fields.get("title")), requests.token);
      const answer = created && (await this.dialog.settle(created));
      if (answer) location.assign(urlOf(`teach/${answer.id}`));
    });
    this.dialog.open(
      t("class.next_term"),
      () => html`<form class="form" @submit=${onFields(create)}><p>${t("class.next_term_about")}</p>
        <label class="form-field">${t("teach.name")}<input name="title" required maxlength=${boot.limits.title}></label>
        <p><button class="button primary">${t("teach.create")}</button></p></form>`,
    );
  }

  settings() {
    const { dialog, page } = this;
    const { requests, summary, boot } = page;
    const { id } = requests;
    const rename = (/** @type {FormData} */ fields) =>
      this.send({ type: "rename_class", title: String(fields.get("title")) });
    const replace = () => dialog.confirm(t("class.replace"), t("class.replace_about"), () => this.replaceLink());
    const remove = () =>
      dialog.confirm(t("class.delete"), t("class.delete_about", { title: summary.title }), async () => {
        if (!(await dialog.settle(requests.ask("", "DELETE")))) return;
        forgetToken(id);
        location.replace(urlOf("teach"));
      });
    const deleted = Object.entries(summary.deleted_chapters).map(
      ([chapter, title]) => html`<li><span>${t("results.deleted_chapter", { title })}</span>
        ${button(t("results.bring_back"), () => this.send({ type: "restore_chapter", chapter }), "small")}</li>`,
    );
    const platform = summary.platform ? t("lti.connected", { title: summary.platform }) : t("lti.how");
    dialog.open(
      t("class.settings_title"),
      () => html`<form class="form-field" @submit=${onFields(rename)}><label for="class-name">${t("teach.name")}</label>
          <div class="copy-row"><input id="class-name" name="title" required maxlength=${boot.limits.title} value=${summary.title}>
          <button class="button">${t("class.save")}</button></div></form>
        ${this.linkFields()}
        ${copyField("projector-link", t("class.projector_link"), sharedUrlOf(`class/${id}/projector#viewer=${summary.projector}`), t("class.projector_about"))}
        <p>${button(`${t("class.replace")}…`, replace)}</p>
        ${deleted.length ? html`<ul class="people section">${deleted}</ul>` : nothing}
        ${boot.has_lti ? html`<p class="section">${platform}</p>` : nothing}
        <p class="section soft">${t("class.kept", {}, summary.kept_days)}</p>
        <p class="row">${button(`${t("class.next_term")}…`, () => this.nextTerm())}
          ${button(t("class.export"), () => requests.save("export", fileName(summary.title, "class.json")))}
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
  assignment({ id, title, assigned, extras, due_ms, number }) {
    const { boot, requests } = this.page;
    const due = new Date(due_ms ?? 0);
    const local = new Date(due.getTime() - due.getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16);
    const save = (/** @type {FormData} */ fields) => {
      const typed = String(fields.get("due"));
      // A deadline of 23:59 includes that minute.
      const chosen_ms = new Date(typed).getTime() + MINUTE_MS - 1;
      const assign = () =>
        this.send({ type: "assign", chapter: id, due_ms: chosen_ms, extras: fields.getAll("extra").map(String) });
      if (typed === local || chosen_ms > this.page.summary.now_ms) void assign();
      else this.dialog.confirm(t("assignment.past"), t("assignment.past_about", { at: moment(chosen_ms) }), assign);
    };
    const assignedKeys = new Set(assigned.map(({ key }) => key));
    const extra = (/** @type {(typeof extras)[number]} */ item) => html`<label class="check">
      <input type="checkbox" name="extra" value=${item.key} ?checked=${assignedKeys.has(item.key)}>${t(`item.${item.kind}`)}: ${item.title}</label>`;
    const count = (/** @type {string} */ kind) => assigned.filter((item) => item.kind === kind).length;
    this.dialog.open(
      t("assignment.of", { title }),
      () => html`<form class="form" @submit=${onFields(save)}>
        <p>${t("assignment.has", { lessons: count("lesson"), questions: count("question") })}</p>
        <label class="form-field">${t("assignment.deadline")}<input name="due" type="datetime-local" required value=${local}>
          <small>${t("assignment.deadline_about")} ${number || !count("question") ? "" : t("assignment.own_questions")}</small></label>
        ${this.lateWork(id)}
        ${extras.length ? html`<fieldset><legend>${t(number ? "assignment.extras" : "assignment.own_extras")}</legend>${extras.map(extra)}</fieldset>` : nothing}
        ${boot.has_lti ? copyField("lti-parameter", t("lti.parameter"), `chapter=${requests.id}.${id}`, t("lti.parameter_about")) : nothing}
        <p class="row"><button class="button primary">${t("class.save")}</button>
          ${button(t("assignment.withdraw"), () => this.send({ type: "assign", chapter: id, due_ms: null }))}
          <span class="soft">${t("assignment.withdraw_about")}</span></p>
      </form>`,
    );
  }

  /** The buttons that count all late work of an assignment, or undo that. @param {string} chapter */
  lateWork(chapter) {
    const late = this.page.students
      .flatMap(({ results }) => Object.values(results[chapter] ?? {}))
      .filter(canBeCounted);
    const change = (/** @type {string} */ code, /** @type {boolean} */ counts) => {
      const receipts = late.filter(({ is_counted }) => is_counted !== counts).map(({ receipt }) => receipt);
      const send = () => this.page.send({ type: "count_late_work", chapter, receipts, counts });
      return receipts.length ? button(t(code, {}, receipts.length), send) : nothing;
    };
    return late.length
      ? html`<p class="row">${change("results.count_all", true)}${change("results.uncount_all", false)}</p>`
      : nothing;
  }

  /** Return a row for each of a student's hand-ins. @param {string} member */
  handIns(member) {
    const { page } = this;
    const results = page.students.find(({ id }) => id === member)?.results ?? {};
    return page.summary.chapters.flatMap(({ id: chapter, title: chapterTitle, assigned }) =>
      assigned.flatMap(({ key, title }) => {
        const result = results[chapter]?.[key];
        if (!result) return [];
        const { receipt, is_counted } = result;
        const toggle = () => page.send({ type: "count_late_work", chapter, receipts: [receipt], counts: !is_counted });
        const change = html`<br>${button(t(is_counted ? "results.uncount" : "results.count"), toggle, "link-button")}`;
        return [
          [
            `${chapterTitle}: ${title}`,
            html`${resultText(result)}${canBeCounted(result) ? change : nothing}`,
            moment(result.at_ms),
            receipt,
          ],
        ];
      }),
    );
  }

  /** @param {Student} student */
  async student(student) {
    const { dialog, page } = this;
    const { requests, boot } = page;
    const { id, name, student_id, attended } = student;
    const { answers = [], token } = await requests.ask(`members/${id}/results`);
    const replaceLink = () =>
      dialog.confirm(t("results.replace_link"), t("results.replace_link_about", { name }), async () => {
        if (await this.send({ type: "replace_member_link", member: id })) await this.student(student);
      });
    const merged = page.removed
      .filter(({ into }) => into === id)
      .map(
        (other) => html`<li><span>${t("results.merged", { name: other.name, at: moment(other.joined_ms) })}</span>
        ${button(t("results.separate"), () => this.send({ type: "restore_member", member: other.id }), "small")}</li>`,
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
      () => html`${list("results.hand_ins", "results.hand_ins_none", this.handIns(id))}${list("results.votes", "results.votes_none", votes)}
        <p>${t("results.came", { days: attended.map(day).join(", ") }, attended.length)} ${student.is_linked ? t("lti.student") : ""}</p>
        <form class="form-row section" @submit=${onFields(edit)}>
          <label class="form-field">${t("results.name")}<input name="name" required maxlength=${boot.limits.name} value=${name}></label>
          <label class="form-field">${t("results.student_id")}<input name="id" maxlength=${boot.limits.student_id} value=${student_id}></label>
          <button class="button">${t("class.save")}</button></form>
        ${token ? copyField("student-link", t("results.their_link"), sharedUrlOf(`class/${requests.id}#student=${token}`)) : nothing}
        ${merged.length ? html`<ul class="people">${merged}</ul>` : nothing}
        <p class="row">${button(`${t("results.replace_link")}…`, replaceLink)}
          ${page.students.length > 1 ? button(`${t("results.merge")}…`, () => this.merge(student)) : nothing}
          ${button(t("results.export"), () => requests.save(`members/${id}`, fileName(name, "data.json")))}
          ${button(`${t("results.erase")}…`, () => this.erase(student), "danger")}</p>`,
    );
  }

  /** @param {{ id: string, name: string }} student */
  erase({ id, name }) {
    const devices = this.page.students.filter(({ claims }) => claims === id).map((other) => other.name);
    const warning = devices.length ? ` ${t("results.erase_devices", { names: devices.join("; ") })}` : "";
    this.dialog.confirm(t("results.erase"), t("results.erase_about", { name }) + warning, () =>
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

  /** The students who say that they've joined before. */
  claims() {
    const { page } = this;
    const row = (/** @type {Student} */ { id, name, joined_ms, claims }) => {
      const earlier = page.students.find((student) => student.id === claims)?.name ?? "";
      const answer = (/** @type {boolean} */ is_same) => () => page.send({ type: "answer_claim", member: id, is_same });
      return html`<li><span>${t("results.claim", { name, earlier, at: moment(joined_ms) })}</span>
        ${button(t("results.claim_yes"), answer(true), "small")}${button(t("results.claim_no"), answer(false), "quiet")}</li>`;
    };
    this.dialog.open(t("results.claims_check"), () => {
      const rows = page.students.filter(({ claims }) => claims).map(row);
      return html`<p>${t(rows.length ? "results.claims_about" : "results.claims_none")}</p><ul class="people">${rows}</ul>`;
    });
  }

  removed() {
    const row = (/** @type {RemovedStudent} */ student) => html`<li><span>${student.name}</span>
      ${button(t("results.bring_back"), () => this.bringBack(student), "small")}
      ${button(`${t("results.erase")}…`, () => this.erase(student), "quiet")}</li>`;
    this.dialog.open(
      t("results.removed"),
      () => html`<ul class="people">${this.page.removed.filter(({ into }) => !into).map(row)}</ul>`,
    );
  }

  /** @param {RemovedStudent} student */
  async bringBack({ id, name }) {
    const rejoined = this.page.students.find((other) => other.name.toLowerCase() === name.toLowerCase());
    if (!(await this.send({ type: "restore_member", member: id }))) return;
    if (rejoined)
      this.dialog.confirm(t("results.merge"), t("results.rejoined", { name }), () =>
        this.send({ type: "merge_members", member: id, into: rejoined.id }),
      );
    else if (this.page.removed.some(({ into }) => !into)) this.removed();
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
    const remove = () => chosen.size && this.send({ type: "remove_members", members: [...chosen] });
    dialog.open(
      t("results.remove"),
      () => html`<p>${t("results.remove_about")}</p>
        <p class="row">${button(t("results.select_idle", {}, idle.length), () => choose(idle, true))}
          ${button(t("results.remove_count", {}, chosen.size), remove, "danger")}</p>
        <ul class="people">${students.map(row)}</ul>`,
    );
  }
}
