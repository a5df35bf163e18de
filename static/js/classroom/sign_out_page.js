/**
 * Everyone who's signed in to this browser, and the way out. By default, only earlier students stay.
 *
 * @import { SignIn } from "../lib/sign_ins.js"
 */
import { html, nothing, repeat } from "lit";
import { handInWaiting, returnLink } from "../learner/hand_in.js";
import { forgetProgress, forgetWork, waitingOfOthers } from "../learner/stored_work.js";
import { identify, updateNames } from "../lib/class_requests.js";
import { byId, oneAtATime, setText } from "../lib/dom.js";
import { leaveWith, personOf, removeSignIns, signIns, syncCookies } from "../lib/sign_ins.js";
import { clearStored, EXPECTED_ACCOUNT, readStored, writeStored } from "../lib/storage.js";
import { announced, show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { isolated, listed, t } from "../lib/words.js";
import { checkbox, copyField, onFields } from "./forms.js";
import { rememberButton } from "./sign_in.js";
import { isLinkSaved, SAVED_LINK, syncAccount } from "./teacher_access.js";

const ACCOUNT = "account";
/** Stores who has just signed out, until the page has loaded again. */
const SIGNED_OUT = "quorumscope.signed-out";
/** The refusals of a token that won't work again. A removed student can be brought back. */
const DEAD = new Set(["revoked", "unknown_student", "unknown_class", "bad_token"]);

/** @type {{ name: string } | undefined} */
const account = startReadingPage().accounts?.signed_in;
/** The names of the boxes that are unchecked. @type {Set<string>} */
const unchecked = new Set();
/** They have no box, and go with any sign-out. @type {Set<string>} */
const deadTokens = new Set();
const signedOut = readStored(SIGNED_OUT, true);
writeStored(SIGNED_OUT, null, true);

/**
 * Return the name of a sign-in's box. A class goes with its account, and a projector with its teacher.
 * @param {SignIn} signIn @returns {string}
 */
function boxOf(signIn) {
  const teacher = signIns().find(({ id, role }) => id === signIn.id && role === "teacher");
  if (teacher && signIn.role === "viewer") return boxOf(teacher);
  return account && signIn.lasts === "account" ? ACCOUNT : personOf(signIn);
}

const hasOwnRow = (/** @type {SignIn} */ signIn) => boxOf(signIn) === personOf(signIn) && !deadTokens.has(signIn.token);
const isLeaving = (/** @type {SignIn} */ signIn) => !unchecked.has(boxOf(signIn));
const staying = () => signIns().filter((signIn) => !isLeaving(signIn));

/** @param {SignIn} signIn */
function labelOf({ role, title, name }) {
  return t(`sign_out.as.${role}`, { title: title || t("class.title"), name: name || t("sign_out.student") });
}

/** @param {SignIn} signIn */
function row(signIn) {
  const { id, role, token } = signIn;
  const lasts = t(signIn.lasts === "session" ? "sign_out.for_session" : "sign_in.remembered");
  const isOnlyWayBack = role === "teacher" && isLeaving(signIn) && !isLinkSaved(signIn);
  const warning = html`<div class="card small accent form"><b>${t("sign_out.save_link")}</b>
    ${copyField(`link-${id}`, t("class.link"), urlOf(`teach/${id}#teacher=${token}`))}</div>`;
  return html`<div>${checkbox(personOf(signIn), labelOf(signIn), "", isLeaving(signIn))}
    <small class="check-note">${lasts}${rememberButton(token, draw)}</small></div>${isOnlyWayBack ? warning : nothing}`;
}

/** Say who has left, and offer the way back to a student who has stayed. @param {SignIn[]} rows */
function confirmation(rows) {
  if (!signedOut) return nothing;
  const students = rows.filter(({ role }) => role === "student");
  const next = students.find(({ isCurrent }) => isCurrent) ?? students[0];
  return html`<p class="card small accent row notice"><b ${announced}>${t("sign_out.done", { who: signedOut })}</b>
    ${next ? returnLink(next) : nothing}</p>`;
}

function draw() {
  const rows = signIns().filter(hasOwnRow);
  leaveWith(rows);
  if (!signIns().length && !account) {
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
  const isAnyoneLeaving = signIns().some(isLeaving) || (account && !unchecked.has(ACCOUNT));
  show(
    html`${confirmation(rows)}<form class="card form" @change=${note} @submit=${onFields(signOut)}>
      ${account ? checkbox(ACCOUNT, t("sign_out.account", account), "", true) : nothing}
      ${repeat(rows, personOf, row)}
      ${deadTokens.size ? html`<p class="soft">${t("sign_out.dead")}</p>` : nothing}
      ${isStudentLeaving ? html`<p>${t("sign_out.way_back")}</p>` : nothing}
      ${unsent ? html`<p class="card small accent">${t("sign_out.unsent", {}, unsent)}</p>` : nothing}
      <div class="section">${checkbox("progress", t("sign_out.progress"), t("sign_out.progress_about"), isLastStudent)}</div>
      <p><button class="button primary" ?disabled=${!isAnyoneLeaving}>${t("sign_out.title")}</button></p></form>`,
    byId("sign-out"),
  );
}

const signOut = oneAtATime(async (/** @type {FormData} */ fields) => {
  for (const { id, role } of signIns().filter(isLeaving)) if (role === "teacher") writeStored(SAVED_LINK + id, null);
  forgetWork(staying());
  if (fields.has("progress")) forgetProgress();
  clearStored("quorumscope.", true);
  const leaving = signIns().filter(hasOwnRow).filter(isLeaving).map(labelOf);
  const endsAccount = fields.has(ACCOUNT);
  if (endsAccount) {
    leaving.push(t("sign_out.account", account));
    writeStored(EXPECTED_ACCOUNT, null);
  }
  const onDelay = () => setText(byId("sign-out-problem"), t("sign_out.failed"));
  await removeSignIns(isLeaving, { endsAccount, onDelay });
  writeStored(SIGNED_OUT, listed(leaving, isolated), true);
  location.reload();
});

await syncAccount(Boolean(account));
const [working] = await Promise.all([updateNames(hasOwnRow), syncCookies()]);
for (const signIn of signIns().filter(hasOwnRow)) {
  const refusal = working.has(signIn.token) ? null : (await identify(signIn)).error;
  if (refusal && DEAD.has(refusal.code)) deadTokens.add(signIn.token);
  // This may be their own phone, on which they've opened a classmate's link.
  else if (signIn.role === "student" && !signIn.isCurrent) unchecked.add(personOf(signIn));
}
draw();
addEventListener("storage", draw);
void handInWaiting(undefined, draw);
