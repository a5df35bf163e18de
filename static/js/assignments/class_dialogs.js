/**
 * The dialogs of the teacher's page of a class.
 *
 * @import { ClassRequests } from "../lib/class_requests.js"
 * @import { ChapterSummary, ClassCommand, ClassSummary, ItemResult, ItemSummary, RemovedStudent, StudentResults } from "../wire.js"
 * @typedef {{ class_id: string, has_lti: boolean, limits: Record<string, number> }} ClassPageBoot
 * @typedef {{ boot: ClassPageBoot, requests: ClassRequests, summary: ClassSummary, students: StudentResults[],
 *   removed: RemovedStudent[], draw(): void, load(): Promise<void>, send(command: ClassCommand): Promise<void> }} Page
 */
import { html, live, nothing } from "lit";
import { waitingList } from "../classroom/door.js";
import { button, checkbox, copyField, Dialog, onFields } from "../classroom/forms.js";
import { signOutLink } from "../classroom/sign_in.js";
import { createClass, isLinkSaved, noteLinkSaved } from "../classroom/teacher_access.js";
import { resultText } from "../learner/hand_in.js";
import { chapterName, day, fileName, inAWeek, moment } from "../lib/class_requests.js";
import { download, oneAtATime } from "../lib/dom.js";
import { forOtherDevices, sharedUrlOf } from "../lib/links.js";
import { addSignIn, classesAs, removeSignIns } from "../lib/sign_ins.js";
import { table } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { deadlineOf, deadlineText, openingOf } from "./deadlines.js";

/** @param {ItemResult} result */
const canBeCounted = ({ is_late, word }) => is_late && word !== "wrong";

/**
 * Return the cells for a student's vote in a live class.
 *  @param {{ title: string | null, is_right: boolean | null, at_ms: number }} vote
 */
function voteRow({ title, is_right, at_ms }) {
  const verdict = is_right ? "results.right" : "results.key.wrong";
  return [title ?? t("item.sandbox"), t(is_right === null ? "hand_in.result.answered" : verdict), moment(at_ms)];
}

/**
 * Return a table of hand-ins or votes, or a note that there are none.
 *  @param {string} title  @param {string} note  @param {unknown[][]} rows
 */
function resultTable(title, note, rows) {
  const [firstRow] = rows;
  if (!firstRow) return html`<p class="soft">${note}</p>`;
  // Votes have no receipt.
  const heads = ["item", "result", "time", "receipt"]
    .slice(0, firstRow.length)
    .map((name) => t(`results.head.${name}`));
  return table(title, heads, rows, { isTitled: true });
}

/** Name the items of a chapter that no assignment can have. @param {readonly ItemSummary[]} items */
function leftOut(items) {
  const liveOnly = items.filter(({ can_be_assigned }) => !can_be_assigned);
  if (!liveOnly.length) return nothing;
  return html`<div class="card small accent"><b>${t("assignment.left_out")}</b>
    <ul>${liveOnly.map((item) => html`<li>${kindAndTitle(item)}</li>`)}</ul></div>`;
}

/** An item without a title is called by its kind. @param {ItemSummary} item */
function kindAndTitle({ kind, title }) {
  return title === t(`item.${kind}`) ? title : `${t(`item.${kind}`)}: ${title}`;
}

/** Return true if a student has only joined: no platform, no attendance, and no hand-in. @param {StudentResults} student */
function isIdle({ attended, results, is_linked }) {
  const hasHandedIn = Object.values(results).some((ofChapter) => Object.keys(ofChapter).length > 0);
  return !is_linked && attended.length === 0 && !hasHandedIn;
}

/** Return the students who have the only claim to a confirmed one. @param {StudentResults[]} students */
function singleClaims(students) {
  const claimants = students.filter(({ claims }) => claims);
  const working = claimants.filter(({ was_link_replaced }) => !was_link_replaced);
  return working.filter(({ claims }) => {
    const rivals = working.filter((other) => other.claims === claims);
    return rivals.length === 1 && !claimants.some(({ id }) => id === claims);
  });
}

export class ClassDialogs {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.dialog = new Dialog();
  }

  /**
   * Close the dialog after a request, unless it fails.
   *  @param {string} path  @param {string} method  @param {object} [body]
   */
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

  lectures() {
    const { summary, requests } = this.page;
    const rows = summary.lectures.map(({ id, began_ms, chapters }) => {
      const names = summary.chapters.filter((chapter) => chapters.includes(chapter.id)).map(chapterName);
      return html`<li><span><a href=${urlOf(`teach/${requests.id}/lectures/${id}`)}>${moment(began_ms)}</a>
        <small>${chapters.length ? names.join(" · ") : t("item.sandbox")}</small></span></li>`;
    });
    this.dialog.open(t("lecture.list"), () => html`<ul class="people">${rows}</ul>`);
  }

  get teacherLink() {
    const { requests, summary } = this.page;
    return urlOf(`teach/${requests.id}#teacher=${summary.link}`);
  }

  /** On a shared laptop, only localhost lasts for a term. Other computers need today's address. */
  linkFields() {
    const shared = forOtherDevices(this.teacherLink);
    return html`${copyField("teacher-link", t("class.link"), this.teacherLink, t("class.link_about"))}
      ${shared === this.teacherLink ? nothing : copyField("shared-link", t("class.link_shared"), shared)}
      <address-warning></address-warning>`;
  }

  saveLink() {
    const { dialog, page } = this;
    const done = () => {
      noteLinkSaved(page.requests.id, page.summary.link);
      dialog.box.close();
      page.draw();
    };
    const save = () => {
      download(new Blob([`${page.summary.title}\n${this.teacherLink}\n`]), fileName(page.summary.title, "link.txt"));
      done();
    };
    const [signIn] = classesAs("teacher", page.requests.id);
    const warning = html`<p class="card small accent"><b>${t("results.save_link_now")}</b></p>`;
    dialog.open(
      t("class.save_link_open"),
      () => html`${signIn?.lasts === "session" ? warning : nothing}${this.linkFields()}
        <p class="row">${button(t("class.link_download"), save, "primary")}${button(t("class.link_saved"), done)}</p>`,
    );
  }

  /** Anyone who had the link for teachers could get other ways in, so offer to end those, too. */
  askToReplaceLink() {
    const { summary, students, removed } = this.page;
    const { other_account: name, platform: title } = summary;
    const hasStudents = students.length + removed.length > 0;
    const snapshotContent = t(title ? "results.leak.students_about" : "results.leak.students_rejoin");
    const options = [
      hasStudents && checkbox("students", t("results.leak.students"), snapshotContent),
      name && checkbox("account", t("results.leak.account", { name }), t("results.leak.account_about"), true),
      title && checkbox("platform", t("results.leak.platform", { title }), t("results.leak.platform_about")),
    ].filter(Boolean);
    const leak = options.length ? html`<fieldset><legend>${t("results.leak")}</legend>${options}</fieldset>` : nothing;
    this.dialog.confirm(t("class.replace"), t("class.replace_about"), (fields) => this.replaceLink(fields, name), leak);
  }

  /**
   * The new token is stored before the old one stops working, so a lost answer can't lock the teacher out.
   * @param {FormData} fields @param {string | null} shownAccount the one that the dialog has named
   */
  async replaceLink(fields, shownAccount) {
    const { requests } = this.page;
    const summary = await requests.ask();
    const { next_token } = summary;
    if (!next_token) return this.dialog.settle(summary);
    requests.token = next_token;
    const [signIn] = classesAs("teacher", requests.id);
    if (signIn) await addSignIn({ ...signIn, token: next_token });
    // An account that has added the class since the dialog opened would get the new link, too.
    const account = fields.has("account") || (summary.other_account ?? shownAccount) !== shownAccount;
    const ended = { students: fields.has("students"), account, platform: fields.has("platform") };
    if (!(await this.send({ type: "replace_link", next_token, ...ended }))) return;
    if (isLinkSaved(requests.id, this.page.summary.link)) this.settings();
    else this.saveLink();
  }

  disconnect() {
    this.dialog.confirm(
      t("results.disconnect"),
      t("results.disconnect_about"),
      (fields) => this.send({ type: "disconnect_platform", students: fields.has("students") }),
      checkbox("students", t("results.disconnect_students"), "", true),
    );
  }

  nextTerm() {
    const obstacle = document.getElementById("cannot-create");
    if (obstacle instanceof HTMLTemplateElement) {
      const explanation = obstacle.content.cloneNode(true);
      return this.dialog.open(t("class.next_term"), () => html`<div class="form">${explanation}</div>`);
    }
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
    const replace = () => this.askToReplaceLink();
    const remove = () =>
      dialog.confirm(t("class.delete"), t("class.delete_about", { title: summary.title }), async () => {
        if (!(await dialog.settle(requests.ask("", "DELETE")))) return;
        await removeSignIns((signIn) => signIn.id === id);
        location.replace(urlOf("teach"));
      });
    const deleted = Object.entries(summary.deleted_chapters).map(
      ([chapter, title]) => html`<li><span>${t("results.deleted_chapter", { title })}</span>
        ${button(t("results.bring_back"), () => this.send({ type: "restore_chapter", chapter }), "small")}</li>`,
    );
    const disconnect = button(`${t("results.disconnect")}…`, () => this.disconnect(), "link-button");
    const platform = summary.platform
      ? html`${t("lti.connected", { title: summary.platform, platform: summary.platform_name })} ${disconnect}`
      : t("lti.how");
    dialog.open(
      t("class.settings_title"),
      () => html`<form class="form-field" @submit=${onFields(rename)}><label for="class-name">${t("teach.name")}</label>
          <div class="copy-row"><input id="class-name" name="title" required maxlength=${boot.limits.title} value=${summary.title}>
          <button class="button">${t("class.save")}</button></div></form>
        ${this.linkFields()}
        ${copyField("projector-link", t("class.projector_link"), sharedUrlOf(`class/${id}/projector#viewer=${summary.projector}`), t("class.projector_about"))}
        <p class="row spread">${button(`${t("class.replace")}…`, replace)}${signOutLink()}</p>
        ${deleted.length ? html`<ul class="people section">${deleted}</ul>` : nothing}
        ${boot.has_lti ? html`<p class="section">${platform}</p>` : nothing}
        ${boot.has_lti && summary.platform ? this.termButton(t("connect.change")) : nothing}
        <p class="section row">${button(`${t("class.next_term")}…`, () => this.nextTerm())}
          ${button(t("class.export"), () => requests.save("export", fileName(summary.title, "class.json")))}
          ${button(`${t("class.delete")}…`, remove, "danger")}</p>`,
    );
  }

  /** Return a button that leads to the same choice as in the platform's frame. @param {string} label */
  termButton(label) {
    const { id, token } = this.page.requests;
    return html`<form method="post" action=${urlOf(`class/${id}/lti/teacher`)}>
      <input type="hidden" name="token" value=${token}>
      <button class="button" name="step" value="choose">${label}</button></form>`;
  }

  /** Set the dates and optional items of a chapter's assignment, or withdraw it. @param {ChapterSummary} chapter */
  assignment(chapter) {
    const { id, title, extras, due_ms, opens_ms, number } = chapter;
    const { boot, requests, summary } = this.page;
    const isNew = due_ms === null;
    const assigned = isNew ? chapter.planned : chapter.assigned;
    const localDeadline = deadlineText(due_ms ?? inAWeek(summary.now_ms));
    const save = (/** @type {FormData} */ fields) => {
      const typed = String(fields.get("due"));
      const chosen_ms = deadlineOf(typed);
      const dates = { due_ms: chosen_ms, opens_ms: openingOf(String(fields.get("opens"))) };
      const assign = () =>
        this.send({ type: "assign", chapter: id, ...dates, extras: fields.getAll("extra").map(String) });
      if (typed === localDeadline || chosen_ms > this.page.summary.now_ms) void assign();
      else this.dialog.confirm(t("assignment.past"), t("assignment.past_about", { at: moment(chosen_ms) }), assign);
    };
    const openNow = () => this.send({ type: "assign", chapter: id, due_ms, opens_ms: 0 });
    const assignedKeys = new Set(assigned.map(({ key }) => key));
    const extra = (/** @type {(typeof extras)[number]} */ item) => html`<label class="check">
      <input type="checkbox" name="extra" value=${item.key} ?checked=${assignedKeys.has(item.key)}>${kindAndTitle(item)}</label>`;
    const count = (/** @type {string} */ kind) => assigned.filter((item) => item.kind === kind).length;
    const changes = html`${opens_ms > summary.now_ms ? button(t("assignment.open_now"), openNow) : nothing}
      ${button(t("assignment.withdraw"), () => this.send({ type: "assign", chapter: id, due_ms: null }))}
      <span class="soft">${t("assignment.withdraw_about")}</span>`;
    this.dialog.open(
      t("assignment.of", { title }),
      () => html`<form class="form" @submit=${onFields(save)}>
        <p>${t("assignment.has", { lessons: count("lesson"), questions: count("question") })}${count("tickets") ? ` ${t("assignment.has_tickets")}` : ""}</p>
        ${number ? nothing : leftOut(chapter.items)}
        <div class="form-field"><div class="row dates">
          <label class="form-field">${t("assignment.opening")}<input name="opens" type="datetime-local" value=${opens_ms ? deadlineText(opens_ms) : ""}></label>
          <label class="form-field">${t("assignment.deadline")}<input name="due" type="datetime-local" required value=${localDeadline}></label></div>
          <small>${t("assignment.opening_about")} ${t("assignment.deadline_about")} ${number || !count("question") ? "" : t("assignment.own_questions")}</small></div>
        ${this.lateWork(id)}
        ${extras.length ? html`<fieldset><legend>${t(number ? "assignment.extras" : "assignment.own_extras")}</legend>${extras.map(extra)}</fieldset>` : nothing}
        ${boot.has_lti ? copyField("lti-parameter", t("lti.parameter"), `chapter=${requests.id}.${id}`, t("lti.parameter_about")) : nothing}
        <p class="row"><button class="button primary">${t(isNew ? "assignment.create" : "class.save")}</button>
          ${isNew ? nothing : changes}</p>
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
    const rows = [];
    for (const chapter of page.summary.chapters) {
      for (const item of chapter.assigned) {
        const result = results[chapter.id]?.[item.key];
        if (!result) continue;
        const cell = this.resultCell(chapter.id, result);
        rows.push([`${chapter.title}: ${item.title}`, cell, moment(result.at_ms), result.receipt]);
      }
    }
    return rows;
  }

  /**
   * Return a result's text. Late work gets a button that counts it, or undoes that.
   *  @param {string} chapter  @param {ItemResult} result
   */
  resultCell(chapter, result) {
    const { receipt, is_counted } = result;
    const toggle = () => this.page.send({ type: "count_late_work", chapter, receipts: [receipt], counts: !is_counted });
    const toggleButton = html`<br>${button(t(is_counted ? "results.uncount" : "results.count"), toggle, "link-button")}`;
    return html`${resultText(result)}${canBeCounted(result) ? toggleButton : nothing}`;
  }

  /** Show a student's hand-ins, votes, and attendance, and what the teacher can change. @param {StudentResults} student */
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
        ${button(`${t("results.separate")}…`, () => this.separate(other, student), "small")}</li>`,
      );
    // Counting late work changes these while the dialog is open.
    const handIns = () => resultTable(t("results.hand_ins"), t("results.hand_ins_none"), this.handIns(id));
    const votes = resultTable(t("results.votes"), t("results.votes_none"), answers.map(voteRow));
    const edit = (/** @type {FormData} */ fields) =>
      this.send({
        type: "edit_member",
        member: id,
        name: String(fields.get("name")),
        student_id: String(fields.get("id")),
      });
    dialog.open(
      name,
      () => html`${handIns()}${votes}
        <p>${t("results.came", { days: attended.map(day).join(", ") }, attended.length)} ${student.is_linked ? t("lti.student", { platform: this.page.summary.platform_name }) : ""}</p>
        <form class="form-row section" @submit=${onFields(edit)}>
          <label class="form-field">${t("results.name")}<input name="name" required maxlength=${boot.limits.name} value=${name}></label>
          <label class="form-field">${t("results.student_id")}<input name="id" maxlength=${boot.limits.student_id} value=${student_id}></label>
          <button class="button">${t("class.save")}</button></form>
        ${token ? copyField("student-link", t("results.their_link"), sharedUrlOf(`class/${requests.id}#student=${token}`)) : nothing}
        <address-warning></address-warning>
        ${merged.length ? html`<ul class="people">${merged}</ul>` : nothing}
        <p class="row">${button(`${t("results.replace_link")}…`, replaceLink)}
          ${page.students.length > 1 ? button(`${t("results.merge")}…`, () => this.merge(student)) : nothing}
          ${button(t("results.export"), () => requests.save(`members/${id}`, fileName(name, "data.json")))}
          ${button(`${t("results.erase")}…`, () => this.erase(student), "danger")}</p>`,
    );
  }

  /**
   * Undo a merge. Until now, the other device could confirm more devices, or be sent the student's link.
   * @param {RemovedStudent} other @param {StudentResults} student
   */
  separate(other, student) {
    const names = { name: student.name, other: other.name };
    const separate = async (/** @type {FormData} */ fields) => {
      if (!(await this.send({ type: "restore_member", member: other.id }))) return;
      if (fields.has("removal")) await this.page.send({ type: "remove_members", members: [other.id] });
      if (!fields.has("replace")) return;
      await this.page.send({ type: "replace_member_link", member: student.id });
      await this.student(student);
    };
    this.dialog.confirm(t("results.separate"), t("results.separate_about", names), separate, [
      checkbox("replace", t("results.separate_replace", names), t("results.separate_replace_about", names)),
      checkbox("removal", t("results.separate_remove", names), ""),
    ]);
  }

  /** @param {{ id: string, name: string }} student */
  erase({ id, name }) {
    const devices = this.page.students.filter(({ claims }) => claims === id).map((other) => other.name);
    const warning = devices.length ? ` ${t("results.erase_devices", { names: devices.join("; ") })}` : "";
    this.dialog.confirm(t("results.erase"), t("results.erase_about", { name }) + warning, () =>
      this.submit(`members/${id}`, "DELETE"),
    );
  }

  /** @param {StudentResults} student */
  merge({ id, name }) {
    const others = this.page.students.filter((student) => student.id !== id);
    const merge = (/** @type {FormData} */ fields) => {
      const other = others.find((student) => student.id === fields.get("other"));
      // The platform's name and ID are the official ones.
      if (other?.is_linked) return this.send({ type: "merge_members", member: id, into: other.id });
      return this.send({ type: "merge_members", member: other?.id ?? "", into: id });
    };
    this.dialog.open(
      t("results.merge"),
      () => html`<form class="form" @submit=${onFields(merge)}>
        <label class="form-field">${t("results.merge_who", { name })}<select name="other" required><option></option>
          ${others.map((student) => html`<option value=${student.id}>${student.name} ${student.student_id}</option>`)}</select></label>
        <p>${t("results.merge_about")}</p><p><button class="button primary">${t("results.merge")}</button></p></form>`,
    );
  }

  /** @param {StudentResults} claimant */
  claimText({ name, joined_ms, claims }) {
    const earlier = this.page.students.find(({ id }) => id === claims)?.name ?? "";
    return t("results.claim", { name, earlier, at: moment(joined_ms) });
  }

  /** Show who would be merged, and let the teacher leave some out. @param {StudentResults[]} claimants */
  askToMergeAll(claimants) {
    const boxes = claimants.map((claimant) => checkbox(claimant.id, this.claimText(claimant), "", true));
    const merge = (/** @type {FormData} */ fields) => {
      const members = claimants.map(({ id }) => id).filter((id) => fields.has(id));
      return this.send({ type: "confirm_claims", members });
    };
    this.dialog.confirm(t("results.claim_yes"), t("results.claims_all_about"), merge, boxes);
  }

  /** The students who say that they've joined before. */
  claims() {
    const { page } = this;
    const row = (/** @type {StudentResults} */ claimant) => {
      const { id, was_link_replaced } = claimant;
      const note = was_link_replaced ? html` <small>${t("results.claim_revoked")}</small>` : nothing;
      const answer = (/** @type {boolean} */ is_same) => () => page.send({ type: "answer_claim", member: id, is_same });
      return html`<li><span>${this.claimText(claimant)}${note}</span>
        ${button(t("results.claim_yes"), answer(true), "small")}${button(t("results.claim_no"), answer(false), "quiet")}</li>`;
    };
    this.dialog.open(t("results.claims_check"), () => {
      const rows = page.students.filter(({ claims }) => claims).map(row);
      const members = singleClaims(page.students);
      const mergeAll = () => this.askToMergeAll(members);
      return html`<p>${t(rows.length ? "results.claims_about" : "results.claims_none")}</p>
        ${members.length > 1 ? html`<p>${button(`${t("results.claims_all", {}, members.length)}…`, mergeAll, "wraps")}</p>` : nothing}
        <ul class="people">${rows}</ul>`;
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
    let lastClicked = 0;
    const choose = (/** @type {StudentResults[]} */ group, /** @type {boolean} */ isChosen) => {
      for (const { id } of group) {
        if (isChosen) chosen.add(id);
        else chosen.delete(id);
      }
      dialog.draw();
    };
    const row = (/** @type {StudentResults} */ student, /** @type {number} */ index) => {
      const click = (/** @type {MouseEvent} */ { shiftKey }) => {
        const from = shiftKey ? lastClicked : index;
        lastClicked = index;
        choose(students.slice(Math.min(from, index), Math.max(from, index) + 1), !chosen.has(student.id));
      };
      return html`<li><label class="check"><input type="checkbox" .checked=${live(chosen.has(student.id))} @click=${click}>${student.name}</label>
        <span class="soft">${moment(student.joined_ms)}</span></li>`;
    };
    const idle = students.filter(isIdle);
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
