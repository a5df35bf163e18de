/**
 * A student's page of a class: their assignments with their receipts, and the way into a live class.
 *
 * @import { AssignedChapter, AssignedItem, AssignmentSheet, ItemResult } from "../wire.js"
 */
import { html, nothing } from "lit";
import { earlierStudents } from "../classroom/entrance.js";
import { button, copyField, onFields } from "../classroom/forms.js";
import { entrance, rememberButton, signOutLink } from "../classroom/sign_in.js";
import { addressFor, handInWaiting, resultText, studentRequests } from "../learner/hand_in.js";
import { adoptSolutions } from "../learner/stored_work.js";
import { fileName, linksOf, moment, reasonOf, updateNames } from "../lib/class_requests.js";
import { byId, download, setText } from "../lib/dom.js";
import { sharedUrlOf } from "../lib/links.js";
import { ending, loadSignIns, removeSignIns, syncCookies } from "../lib/sign_ins.js";
import { platformFrame, readStored, writeStored } from "../lib/storage.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { addresses, urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

/** How often to ask whether the class has gone live. */
const LIVE_MS = 20_000;

const { class_id: id, limits } = startReadingPage();
/** Stores the chapter of the platform's activity, for when the student comes back from one of its items. */
const ACTIVITY = `quorumscope.activity.${id}`;
const activity = new URLSearchParams(location.search).get("chapter") ?? readStored(ACTIVITY, true);
writeStored(ACTIVITY, activity, true);
/** The token that this page has last seen working. */
let workingToken = "";
/** The token of the student's own link. Signing out on another device can change it. */
let ownLink = "";

/** Fetch the student's assignments and draw them, or say why they have no access. */
async function load() {
  await loadSignIns();
  const requests = studentRequests(id);
  const sheet = await requests.ask("assignments");
  if (!("error" in sheet)) {
    if (workingToken !== requests.token) {
      workingToken = requests.token;
      ownLink = "";
      adoptSolutions(requests, sheet.name);
      sendWaiting();
      await syncCookies();
    }
    if (!platformFrame) ownLink ||= (await linksOf(requests)).link ?? "";
    return draw(sheet);
  }
  // Without a connection, what is on screen is still the best that the page has.
  if (sheet.error === null && byId("assignments").childElementCount) return;
  // A removed student keeps their token, because the teacher can bring them back.
  if (sheet.error?.code === "unknown_class") void removeSignIns((signIn) => signIn.id === id);
  if (platformFrame)
    return show(html`<p class="lead">${reasonOf(sheet)}</p><p>${t("frame.reload")}</p>`, byId("assignments"));
  show(
    html`<p class="lead">${requests.token ? reasonOf(sheet) : t("assignment.join_first")}</p>
      <p class="row"><a class="button primary" href=${urlOf("join")}>${t("join.title")}</a>
        ${switchButtons("wraps")}${requests.token || earlierStudents(id).length ? signOutLink() : nothing}</p>`,
    byId("assignments"),
  );
}

/** @param {AssignmentSheet} sheet */
function draw(sheet) {
  const { now_ms, assignments } = sheet;
  // The next deadline first, and then those that have passed, the latest first.
  const isOver = (/** @type {AssignedChapter} */ { due_ms }) => Number(due_ms < now_ms);
  const sorted = assignments.toSorted(
    (a, b) => isOver(a) - isOver(b) || Math.abs(a.due_ms - now_ms) - Math.abs(b.due_ms - now_ms),
  );
  sorted.sort((a, b) => Number(b.chapter === activity) - Number(a.chapter === activity));
  const missing = whyActivityIsMissing(sheet);
  const hint = missing ? "" : whatComesNext(sheet);
  const live = urlOf(`class/${id}/live`);
  setText(byId("class-title"), sheet.title);
  show(
    html`${identity(sheet)}
      ${sheet.is_taught ? html`<p class="card small accent row notice"><b>${t("assignment.live")}</b><a class="button primary" href=${live}>${t("assignment.join_live")}</a></p>` : nothing}
      ${missing ? html`<p class="card small accent row notice">${missing}</p>` : nothing}
      ${sorted.map((assignment) => card(assignment, now_ms))}${hint ? html`<p class="lead">${hint}</p>` : nothing}
      ${lectureList(sheet)}${about(sheet)}`,
    byId("assignments"),
  );
}

/** Return the line below the list, or "". @param {AssignmentSheet} sheet */
function whatComesNext({ assignments, closed }) {
  const openings_ms = closed.flatMap(({ opens_ms }) => opens_ms ?? []);
  if (openings_ms.length) return t("assignment.next_opens", { at: moment(Math.min(...openings_ms)) });
  return assignments.length ? "" : t("assignment.none");
}

/** Say why the chapter of the platform's activity isn't in the list, or return "". @param {AssignmentSheet} sheet */
function whyActivityIsMissing({ assignments, closed }) {
  const isActivity = (/** @type {{ chapter: string }} */ { chapter }) => chapter === activity;
  if (!activity || assignments.some(isActivity)) return "";
  const opens_ms = closed.find(isActivity)?.opens_ms;
  if (opens_ms) return t("assignment.activity_opens", { at: moment(opens_ms) });
  return t(opens_ms === null ? "refused.not_open" : "assignment.not_assigned");
}

/** Return a button for each student who was in this browser before. @param {string} style */
function switchButtons(style) {
  return earlierStudents(id).map((student) => {
    const offer = async () => (await entrance.offerSignIn(student)) && location.reload();
    return button(`${t("sign_in.switch", { name: student.name })}…`, offer, style);
  });
}

/** Show the student's name, and the other devices that claim it. @param {AssignmentSheet} sheet */
function identity({ name, is_unconfirmed, can_confirm, claimants }) {
  const unconfirmed = t(can_confirm ? "assignment.unconfirmed" : "assignment.teacher_confirms");
  const requests = studentRequests(id);
  const claim = (/** @type {AssignmentSheet["claimants"][number]} */ other) => {
    const answer = (/** @type {boolean} */ is_same) => () =>
      requests.do({ type: "answer_claim", member: other.id, is_same }).then(load);
    return html`<div class="card small accent row notice"><p>${t("assignment.claim", { name: other.name, at: moment(other.joined_ms) })}</p>
      ${button(t("assignment.claim_yes"), answer(true))}${button(t("assignment.claim_no"), answer(false))}</div>`;
  };
  return html`<p id="working-as"><b>${t("assignment.working_as", { name })}</b>
      ${platformFrame ? nothing : signOutLink()}${rememberButton(requests.token, load)}</p>
    ${earlierStudents(id).length ? html`<p class="row">${switchButtons("small wraps")}</p>` : nothing}
    ${is_unconfirmed ? html`<p class="card small accent row notice">${unconfirmed}</p>` : nothing}${claimants.map(claim)}`;
}

/** @param {AssignedChapter} assignment @param {number} now_ms */
function card(assignment, now_ms) {
  const { chapter, title, due_ms, items, results } = assignment;
  const points = Object.values(results).reduce((sum, result) => sum + result.points, 0);
  const max = items.filter(({ is_graded }) => is_graded).length;
  const needsHandIn = (/** @type {AssignedItem} */ { is_graded, kind }) => is_graded || kind === "exercise";
  const next = items.find((item) => needsHandIn(item) && !results[item.key]);
  const rows = items.map((item) => itemRow(item, assignment, item === next));
  return html`<section class="card" data-chapter=${chapter}>
    <h2>${title}</h2>
    <p>${t(now_ms > due_ms ? "assignment.was_due" : "assignment.due", { at: moment(due_ms) })} · ${t("assignment.points", { points, max })}</p>
    <p class="soft">${t("assignment.rules")}</p>
    <ol class="assignment-items">${rows}</ol>
  </section>`;
}

/**
 * @param {AssignedItem} item
 *
 * @param {AssignedChapter} assignment
 *
 * @param {boolean} isNext whether it's the first one left to do
 */
function itemRow({ key, kind, path, title, why_no_point }, { chapter, results }, isNext) {
  const result = results[key];
  const address = path ? addressFor(path, `${id}/${chapter}/${key}`) : urlOf(`class/${id}/questions/${chapter}#${key}`);
  const linkText = t(result ? "assignment.open" : "assignment.start");
  const receipt = result ? ` · ${receiptText(result)}` : "";
  const saveCode = () => studentRequests(id).save(`assignments/${chapter}/${key}`, fileName(title, "code.py"));
  const hasCode = kind === "exercise" && result;
  const codeButton = hasCode ? html` · ${button(t("assignment.code"), saveCode, "link-button")}` : nothing;
  // The card already says if the deadline has passed.
  const warning = !result && why_no_point === "after_answer" ? ` · ${t("assignment.no_point.after_answer")}` : "";
  return html`<li><div><b>${title}</b><small>${t(`item.${kind}`)}${warning}${receipt}${codeButton}</small></div>
      ${result ? resultBadge(result) : nothing}
      <a class=${isNext ? "button primary" : "button"} href=${address}
        aria-label="${linkText}: ${title}">${linkText}</a></li>`;
}

/** @param {ItemResult} result */
function resultBadge(result) {
  const word = result.is_late && !result.is_counted ? "late" : result.word;
  return html`<span class="result" data-word=${word}>${resultText(result)}</span>`;
}

/** @param {ItemResult} result */
function receiptText({ receipt, at_ms }) {
  return t("assignment.receipt", { receipt, at: moment(at_ms) });
}

/** Return the card that leads to the student's answers in each lecture. @param {AssignmentSheet} sheet */
function lectureList({ lectures }) {
  if (!lectures.length) return nothing;
  const rows = lectures.map(
    (lecture) => html`<li><a href=${urlOf(`class/${id}/lectures/${lecture.id}`)}>${moment(lecture.began_ms)}</a></li>`,
  );
  return html`<section class="card form"><h2>${t("lecture.own_list")}</h2><ul class="people">${rows}</ul></section>`;
}

/** Return the card with the student's ID, their own link, and their receipts. @param {AssignmentSheet} sheet */
function about({ title, name, student_id, may_set_id, assignments }) {
  const requests = studentRequests(id);
  const saveId = async (/** @type {FormData} */ fields) => {
    if (await requests.do({ type: "set_student_id", student_id: String(fields.get("id")) })) await load();
  };
  const saveReceipts = () => {
    const lines = [];
    for (const assignment of assignments) {
      for (const item of assignment.items) {
        const result = assignment.results[item.key];
        if (result) lines.push(`${assignment.title}, ${item.title}: ${resultText(result)}. ${receiptText(result)}`);
      }
    }
    download(new Blob([[title, `${name} ${student_id}`, ...lines, ""].join("\n")]), fileName(title, "receipts.txt"));
  };
  const idForm = html`<form class="form-field" @submit=${onFields(saveId)}><label for="student-id">${t("assignment.your_id")}</label>
    <div class="copy-row"><input id="student-id" name="id" required maxlength=${limits.student_id} autocomplete="off">
    <button class="button">${t("class.save")}</button></div><small>${t("assignment.id_about")}</small></form>`;
  return html`<section class="card form">
    <h2>${name} <span class="soft">${student_id}</span></h2>${may_set_id ? idForm : nothing}
    ${ownLink ? copyField("own-link", t("assignment.own_link"), sharedUrlOf(`class/${id}#student=${ownLink}`), t("assignment.own_link_about")) : nothing}
    <address-warning></address-warning>
    <p class="row">${button(t("assignment.receipts"), saveReceipts)}</p>
  </section>`;
}

function sendWaiting() {
  void handInWaiting(
    () => setText(byId("assignments-note"), t("hand_in.delayed")),
    () => {
      setText(byId("assignments-note"), "");
      void load();
    },
  );
}

/** A link from a platform's frame names the page to go on to. @param {string | null} next */
function goOn(next) {
  const isOtherPage = next?.startsWith(addresses.top()) && new URL(next).pathname !== location.pathname;
  if (next && isOtherPage) location.replace(next);
}

const link = new URLSearchParams(location.hash.slice(1));
const entered = await entrance.enterClass(id, "student");
if (entered.token && ending(entered.token) === ending(link.get("student") ?? "")) goOn(link.get("next"));
await updateNames((signIn) => signIn.id === id && !signIn.isCurrent);
void load();
// The student comes back from an item, or has done one in another tab.
addEventListener("pageshow", ({ persisted }) => persisted && load());
addEventListener("focus", () => {
  ownLink = "";
  void load();
});
setInterval(() => document.hidden || load(), LIVE_MS);
