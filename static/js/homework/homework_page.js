/**
 * A student's homework: what's done, what's left, and the receipts.
 *
 * @import { Course, Homework, ItemSheet } from "./sheet.js"
 */
import { html, nothing } from "lit";
import { forgetToken, storeToken, tokenInAddress } from "../classroom/access_tokens.js";
import { ask, fileName, moment, reasonOf } from "../classroom/documents.js";
import { formatted, inline, picture } from "../classroom/material.js";
import { byId, download, setText, toast } from "../lib/dom.js";
import { withCurrentLanguage } from "../lib/http.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { addressFor, handIn, handInWaiting, resultText, studentToken } from "./hand_in.js";
import { linkField, onFields, pointsOf, receiptText, resultTag } from "./sheet.js";

/** The results after which nothing is left to do. */
const DONE = ["solved", "solved_after_watching", "answered", "self_reported", "self_reported_after_watching"];

const { class_id: id, id_max } = startReadingPage();
const note = byId("course-note");
const onDelay = () => setText(note, t("hand_in.delayed"));

/** Use the token of a student's own link, if it works. */
async function followLink() {
  const token = tokenInAddress(["student"])?.token;
  if (!token) return;
  history.replaceState(null, "", location.pathname + location.search);
  const answer = await ask(`classes/${id}/homework`, token);
  if ("error" in answer) toast(reasonOf(answer));
  else storeToken(id, "student", token, answer.title);
}

/** @param {any} [answer] the course, if a request has just returned it */
async function load(answer) {
  const course = answer ?? (await ask(`classes/${id}/homework`, studentToken(id)));
  setText(note, "error" in course ? (studentToken(id) ? reasonOf(course) : t("homework.join_first")) : "");
  if (!("error" in course)) draw(course);
}

/** @param {Course} course */
function draw(course) {
  const { name = "", student_id = "" } = course.students[0] ?? {};
  // The next deadline first, and then those that have passed, the latest first.
  const urgency = (/** @type {Homework} */ { terms }) => [
    Number(terms.due_ms < course.now_ms),
    Math.abs(terms.due_ms - course.now_ms),
  ];
  const sorted = course.homework.toSorted((a, b) => urgency(a)[0] - urgency(b)[0] || urgency(a)[1] - urgency(b)[1]);
  const saveId = async (/** @type {FormData} */ fields) => {
    const answer = await ask(`classes/${id}/student-id`, studentToken(id), "POST", Object.fromEntries(fields));
    toast("error" in answer ? reasonOf(answer) : t("homework.saved"));
    if (!("error" in answer)) draw(answer);
  };
  setText(byId("course-title"), `${course.title} · ${name}`);
  show(
    html`${sorted.length ? sorted.map((one) => card(course, one)) : html`<p>${t("homework.none")}</p>`}
      <section class="card form">
        <h2>${t("homework.you")}</h2>
        <form class="form-field" @submit=${onFields(saveId)}><label for="student-id">${t("homework.your_id")}</label>
          <div class="copy-row"><input id="student-id" name="student_id" maxlength=${id_max} autocomplete="off" value=${student_id}>
          <button class="button">${t("homework.save")}</button></div></form>
        ${linkField("own-link", t("homework.own_link"), withCurrentLanguage(`class/${id}/homework#student=${studentToken(id)}`))}
        <p class="row"><button class="button" type="button" @click=${() => saveReceipts(course)}>${t("homework.save_receipts")}</button>
          <a class="button quiet" href=${withCurrentLanguage(`class/${id}`)}>${t("homework.live")}</a>
          <button class="button quiet" type="button" @click=${leave}>${t("homework.leave")}</button></p>
      </section>`,
    byId("course"),
  );
}

/** @param {Course} course @param {Homework} homework */
function card({ now_ms }, homework) {
  const { title, terms, items, points_max, hides_solutions } = homework;
  const tasks = items.filter(({ is_task }) => is_task);
  const done = tasks.filter(({ result, answer }) => answer !== null || DONE.includes(result.word)).length;
  const facts = [
    t(now_ms > terms.due_ms ? "homework.was_due" : "homework.due", { at: moment(terms.due_ms) }),
    tasks.length && t("homework.done", { done, all: tasks.length }),
    points_max &&
      !hides_solutions &&
      t("homework.points", { points: pointsOf(tasks.map(({ result }) => result)), max: points_max }),
  ];
  return html`<section class="card" data-homework=${homework.id}>
    <h2>${title}</h2>
    <p class="soft">${facts.filter(Boolean).join(" · ")}</p>
    <ol class="homework-items">${items.map((sheet, place) => row(sheet, homework.id, place))}</ol>
  </section>`;
}

/** @param {ItemSheet} sheet @param {string} name the homework's @param {number} place */
function row(sheet, name, place) {
  const key = `${id}/${name}/${place}`;
  const { item, path, is_task, result } = sheet;
  const isOwnPage = is_task && !item.ask;
  const link = isOwnPage && sheet.answer === null ? addressFor(path, key) : withCurrentLanguage(path);
  const isHidden = isOwnPage && result.word === "answered";
  const label = !isOwnPage && item.kind !== "lesson" ? "cluster" : is_task && result.word === "open" ? "start" : "open";
  return html`<li data-kind=${item.kind}>
    <div><p class="soft">${t(`plan.kind.${item.kind}`)}</p><h3>${item.ask ? inline(item.ask.question) : item.title}</h3></div>
    ${is_task ? resultTag(result) : nothing}
    ${path && !isHidden ? html`<a class=${label === "start" ? "button primary" : "button"} href=${link}>${t(`homework.go.${label}`)}</a>` : nothing}
    <div class="homework-more">
      ${formatted(item.caption ?? "")}
      ${picture(`classes/${id}/homework/${name}/${place}/picture`, studentToken(id), item.picture?.alt)}
      ${isOwnPage && result.word === "open" ? html`<p class="soft">${t(`homework.how.${item.kind}`)}</p>` : nothing}
      ${item.ask ? question(sheet, key) : nothing}
      ${result.receipt ? html`<p class="soft">${receiptText(result)}</p>` : nothing}
    </div>
  </li>`;
}

/** @param {ItemSheet} sheet @param {string} key */
function question({ item: { ask: asked, title = "" }, answer }, key) {
  const { choices = [], kind, right, explanation } = asked ?? {};
  if (answer !== null)
    return html`<p>${t("homework.your_answer", { answer })}
      ${right == null || right === answer ? "" : t("homework.right_answer", { answer: right })} ${explanation}</p>`;
  const submit = async (/** @type {FormData} */ fields) => {
    const { error } = await handIn(key, { type: "answer", answer: fields.get("answer") }, studentToken(id), onDelay);
    if (error) toast(error.sentence);
    await load();
  };
  const choice = (/** @type {string} */ text) =>
    html`<label class="check"><input type="radio" name="answer" required value=${text}>${text}</label>`;
  return html`<form class="form" aria-label=${title} @submit=${onFields(submit)}>
    ${choices.length ? choices.map(choice) : html`<input name="answer" required autocomplete="off" aria-label=${title} inputmode=${kind === "number" ? "decimal" : "text"}>`}
    <p class="row"><button class="button primary">${t("hand_in.now")}</button><span class="soft">${t("homework.one_try")}</span></p>
  </form>`;
}

/** @param {Course} course */
function saveReceipts({ title, students: [student], homework }) {
  const lines = homework.flatMap((one) => [
    `\n${one.title} · ${t("homework.due", { at: moment(one.terms.due_ms) })}`,
    ...one.items.flatMap(({ item, is_task, result }, place) =>
      is_task ? `${place + 1}. ${item.title}: ${resultText(result)}. ${receiptText(result)}` : [],
    ),
  ]);
  const text = [title, `${student?.name} ${student?.student_id}`, ...lines, ""].join("\n");
  download(new Blob([text], { type: "text/plain" }), fileName(title, "receipts.txt"));
}

/** On a shared computer, the course's link would open this student's homework for the next one. */
function leave() {
  if (!confirm(t("homework.leave_warning"))) return;
  forgetToken(id, studentToken(id));
  location.reload();
}

async function start() {
  await followLink();
  await load();
  await handInWaiting(onDelay);
  await load();
}

// The student comes back from an item, or has done one in another tab.
for (const event of ["pageshow", "hashchange", "focus"]) addEventListener(event, start);
