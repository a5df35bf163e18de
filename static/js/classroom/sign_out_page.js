/**
 * Everyone who's signed in to this browser, and the way out. sign_out.js decides who leaves.
 *
 * @import { SignIn } from "../lib/sign_ins.js"
 */
import { html, nothing, repeat } from "lit";
import { returnLink } from "../learner/assignment_link.js";
import { handInWaiting } from "../learner/hand_in.js";
import { waitingOfOthers } from "../learner/stored_work.js";
import { byId, oneAtATime, setText } from "../lib/dom.js";
import { sharedUrlOf } from "../lib/links.js";
import { leaveWith, personOf, signIns } from "../lib/sign_ins.js";
import { readStored, writeStored } from "../lib/storage.js";
import { announced, show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { isolated, listed, t } from "../lib/words.js";
import { checkbox, copyField, onFields } from "./forms.js";
import { rememberButton } from "./sign_in.js";
import { ACCOUNT, linkChoiceOf, SignOut } from "./sign_out.js";
import { isLinkSaved } from "./teacher_access.js";

/** Stores who has just signed out, until the page has loaded again. */
const SIGNED_OUT = "quorumscope.signed-out";

/** @type {{ name: string } | undefined} */
const account = startReadingPage().accounts?.signed_in;
const signOut = new SignOut(Boolean(account));
const { unchecked, deadTokens, isLeaving } = signOut;
const signedOut = readStored(SIGNED_OUT, true);
writeStored(SIGNED_OUT, null, true);

/** @param {SignIn} signIn */
function labelOf({ role, title, name }) {
  return t(`sign_out.as.${role}`, { title: title || t("class.title"), name: name || t("sign_out.student") });
}

/** @param {SignIn} signIn */
function row(signIn) {
  const lasts = t(signIn.lasts === "session" ? "sign_out.for_session" : "sign_in.remembered");
  return html`<div>${checkbox(personOf(signIn), labelOf(signIn), "", isLeaving(signIn))}
    <small class="check-note">${lasts}${rememberButton(signIn.token, draw)}</small></div>
    ${linkQuestions(personOf(signIn))}${isLeaving(signIn) && needsLink(signIn) ? linkToSave(signIn, t("sign_out.save_link")) : nothing}`;
}

/** @param {string} box */
const linkQuestions = (box) => repeat(signOut.withLeftLink(box), personOf, linkQuestion);

/** @param {SignIn} signIn */
function linkQuestion(signIn) {
  const name = linkChoiceOf(signIn);
  const option = (/** @type {string} */ value, /** @type {string} */ label, /** @type {string} */ hint) =>
    html`<label class="check explained">
      <input type="radio" name=${name} value=${value} required ?checked=${signOut.linkChoices.get(name) === value}>
      <span>${label} <small>${hint}</small></span></label>`;
  const endHint = t(signIn.role === "student" ? "sign_out.end_link_own" : "sign_out.end_link_shared");
  return html`<fieldset>
      <legend>${t(`sign_out.left_link.${signIn.role}`, { title: signIn.title || t("class.title") })}</legend>
      ${option("keep", t("sign_out.keep_link"), t("sign_out.keep_link_about"))}
      ${option("end", t("sign_out.end_link"), endHint)}
    </fieldset>
    ${signOut.endsLink(signIn) ? linkToSave(signIn, t("sign_out.save_new_link")) : nothing}`;
}

/** Return true if someone may have no link to come back with. @param {SignIn} signIn */
function needsLink(signIn) {
  if (signOut.endsLink(signIn)) return false;
  if (signIn.role === "teacher") return !isLinkSaved(signIn.id, signOut.wayBack(signIn) ?? "");
  return signIn.role === "student" && signIn.isCurrent && !signOut.hasLeftLink(signIn);
}

/** Show the link that leads back. @param {SignIn} signIn @param {string} heading */
function linkToSave(signIn, heading) {
  const { id, role } = signIn;
  const link = signOut.wayBack(signIn);
  if (!link) return nothing;
  const { label, address } = {
    teacher: { label: t("class.link"), address: urlOf(`teach/${id}#teacher=${link}`) },
    student: { label: t("assignment.own_link"), address: sharedUrlOf(`class/${id}#student=${link}`) },
    viewer: { label: t("class.projector_link"), address: sharedUrlOf(`class/${id}/projector#viewer=${link}`) },
  }[role];
  return html`<div class="card small accent form"><b>${heading}</b>
    ${copyField(`link-${personOf(signIn).replace(" ", "-")}`, label, address)}</div>`;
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
  const rows = signOut.people;
  leaveWith(rows);
  if (!signIns().length && !account) {
    const nobody = html`<p class="lead">${t("sign_out.no_one")}</p>
      <p><a class="button" href=${urlOf("join")}>${t("join.title")}</a></p>`;
    return show(nobody, byId("sign-out"));
  }
  const note = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
    if (target.type === "radio") signOut.linkChoices.set(target.name, target.value);
    else if (target.checked) unchecked.delete(target.name);
    else unchecked.add(target.name);
    draw();
  };
  const unsent = waitingOfOthers(signOut.staying).length;
  const isStudentLeaving = rows.some((signIn) => signIn.role === "student" && isLeaving(signIn));
  const isAnyoneLeaving = signIns().some(isLeaving) || (account && !unchecked.has(ACCOUNT));
  show(
    html`${confirmation(rows)}<form class="card form" @change=${note} @submit=${onFields(submit)}>
      ${account ? checkbox(ACCOUNT, t("sign_out.account", account), "", true) : nothing}
      ${linkQuestions(ACCOUNT)}
      ${repeat(rows, personOf, row)}
      ${deadTokens.size ? html`<p class="soft">${t("sign_out.dead")}</p>` : nothing}
      ${isStudentLeaving ? html`<p>${t("sign_out.way_back")}</p>` : nothing}
      ${unsent ? html`<p class="card small accent">${t("sign_out.unsent", {}, unsent)}</p>` : nothing}
      <div class="section">${checkbox("progress", t("sign_out.progress"), t("sign_out.progress_about"), signOut.suggestsDeletingWork)}</div>
      <p><button class="button primary" ?disabled=${!isAnyoneLeaving}>${t("sign_out.title")}</button></p></form>`,
    byId("sign-out"),
  );
}

const submit = oneAtATime(async (/** @type {FormData} */ fields) => {
  const leaving = signOut.people.filter(isLeaving).map(labelOf);
  const endsAccount = fields.has(ACCOUNT);
  if (endsAccount) leaving.push(t("sign_out.account", account));
  const onDelay = () => setText(byId("sign-out-problem"), t("sign_out.failed"));
  await signOut.finish({ endsAccount, endsProgress: fields.has("progress"), onDelay });
  writeStored(SIGNED_OUT, listed(leaving, isolated), true);
  location.reload();
});

await signOut.load();
draw();
addEventListener("storage", draw);
void handInWaiting(undefined, draw);
