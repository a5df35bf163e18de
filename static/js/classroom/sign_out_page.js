/**
 * Everyone who's signed in to this browser, and the way out. By default, it leaves nothing for the next person.
 *
 * @import { SignIn } from "../lib/sign_ins.js"
 */
import { html, nothing, repeat } from "lit";
import { handInWaiting } from "../assignments/hand_in.js";
import { byId, oneAtATime, showProblem } from "../lib/dom.js";
import { fetchAnswer } from "../lib/http.js";
import { leaveWith, personOf, removeSignIns, signIns, syncCookies } from "../lib/sign_ins.js";
import { clearStored, writeStored } from "../lib/storage.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { checkbox, copyField, onFields } from "./forms.js";
import { updateNames } from "./requests.js";
import { rememberButton } from "./sign_in.js";
import { forgetProgress, forgetWork, waitingOfOthers } from "./stored_work.js";
import { EXPECTED_ACCOUNT, isLinkSaved, SAVED_LINK, syncAccount } from "./teacher_access.js";

const ACCOUNT = "account";

/** @type {{ name: string } | undefined} */
const account = startReadingPage().accounts?.signed_in;
/** The names of the boxes that the user has unchecked. @type {Set<string>} */
const unchecked = new Set();

/**
 * Return the name of a sign-in's box. A class goes with its account, and a projector with its teacher.
 * @param {SignIn} signIn @returns {string}
 */
function boxOf(signIn) {
  const teacher = signIns().find(({ id, role }) => id === signIn.id && role === "teacher");
  if (teacher && signIn.role === "viewer") return boxOf(teacher);
  return account && signIn.lasts === "account" ? ACCOUNT : personOf(signIn);
}

const hasOwnRow = (/** @type {SignIn} */ signIn) => boxOf(signIn) === personOf(signIn);
const isLeaving = (/** @type {SignIn} */ signIn) => !unchecked.has(boxOf(signIn));
const staying = () => signIns().filter((signIn) => !isLeaving(signIn));

/** @param {SignIn} signIn */
function row(signIn) {
  const { id, role, token } = signIn;
  const title = signIn.title || t("class.title");
  const label = t(`sign_out.as.${role}`, { title, name: signIn.name || t("sign_out.student") });
  const lasts = t(signIn.lasts === "session" ? "sign_out.for_session" : "sign_in.remembered");
  const isOnlyWayBack = role === "teacher" && isLeaving(signIn) && !isLinkSaved(signIn);
  const warning = html`<div class="card small accent form"><b>${t("sign_out.save_link")}</b>
    ${copyField(`link-${id}`, t("class.link"), urlOf(`teach/${id}#teacher=${token}`))}</div>`;
  return html`<div>${checkbox(personOf(signIn), label, "", true)}
    <small class="check-note">${lasts}${rememberButton(token, draw)}</small></div>${isOnlyWayBack ? warning : nothing}`;
}

function draw() {
  const rows = signIns().filter(hasOwnRow);
  leaveWith(rows);
  if (!rows.length && !account) {
    const nobody = html`<p class="lead">${t("sign_out.no_one")}</p><p>${t("sign_out.history")}</p>
      <p><a class="button" href=${urlOf("join")}>${t("join.title")}</a></p>`;
    return show(nobody, byId("sign-out"));
  }
  const note = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
    if (target.checked) unchecked.delete(target.name);
    else unchecked.add(target.name);
    draw();
  };
  const unsent = waitingOfOthers(staying()).length;
  const isStudentLeaving = rows.some((signIn) => signIn.role === "student" && isLeaving(signIn));
  const isLastStudent = isStudentLeaving && !staying().length;
  show(
    html`<form class="card form" @change=${note} @submit=${onFields(signOut)}>
      ${account ? checkbox(ACCOUNT, t("sign_out.account", account), "", true) : nothing}
      ${repeat(rows, personOf, row)}
      ${isStudentLeaving ? html`<p>${t("sign_out.way_back")}</p>` : nothing}
      ${unsent ? html`<p class="card small accent">${t("sign_out.unsent", {}, unsent)}</p>` : nothing}
      <div class="section">${checkbox("progress", t("sign_out.progress"), t("sign_out.progress_about"), isLastStudent)}</div>
      <p><button class="button primary">${t("sign_out.title")}</button></p></form>`,
    byId("sign-out"),
  );
}

const signOut = oneAtATime(async (/** @type {FormData} */ fields) => {
  for (const { id, role } of signIns().filter(isLeaving)) if (role === "teacher") writeStored(SAVED_LINK + id, null);
  forgetWork(staying());
  if (fields.has("progress")) forgetProgress();
  clearStored("quorumscope.", true);
  // Before the other tabs start over, or they would get the account's classes again.
  const answer = fields.has(ACCOUNT) ? await fetchAnswer("account/session", { method: "DELETE" }) : {};
  if (fields.has(ACCOUNT)) writeStored(EXPECTED_ACCOUNT, null);
  const areCookiesGone = await removeSignIns(isLeaving);
  if (areCookiesGone && !("error" in answer)) location.reload();
  else showProblem(byId("sign-out-problem"), t("sign_out.failed"));
});

await syncAccount(Boolean(account));
await Promise.all([syncCookies(), updateNames(hasOwnRow)]);
draw();
addEventListener("storage", draw);
void handInWaiting(undefined, draw);
