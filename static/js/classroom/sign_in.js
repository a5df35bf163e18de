/**
 * How someone gets into this browser. Anyone can send a link, so the person at the computer is asked first.
 *
 * @import { Role, SignIn } from "../lib/sign_ins.js"
 * @typedef {Omit<SignIn, "lasts" | "isCurrent">} Person
 * @typedef {{ remember: boolean, claimsWork: boolean }} Choices
 */
import { html, nothing } from "lit";
import {
  adoptSolutions,
  claimSolutions,
  disclaimSolutions,
  expectStudent,
  isLikelyBy,
  isSameName,
  unclaimed,
} from "../learner/stored_work.js";
import { ClassRequests, identify, mayRetry, reasonOf, updateNames, whoCanReturn } from "../lib/class_requests.js";
import { toast } from "../lib/dom.js";
import {
  addSignIn,
  loadSignIns,
  removeSignIns,
  signIns,
  syncCookies,
  tokenFor,
  updateSignIn,
} from "../lib/sign_ins.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { button, checkbox, Dialog } from "./forms.js";
import { noteLinkSaved, syncAccount } from "./teacher_access.js";

const CHECK_ACCOUNT_MS = 30_000;

/**
 * Return the requests of a page of a class, after offering the token in its address (#teacher=…).
 * @param {string} id @param {Role} role @param {boolean} [hasAccount] whether an account is known to be signed in
 * @returns {Promise<ClassRequests>} without a token if this browser isn't in the class
 */
export async function enterClass(id, role, hasAccount = false) {
  const linkToken = () => new URLSearchParams(location.hash.slice(1)).get(role);
  addEventListener("hashchange", () => linkToken() && location.reload());
  await loadSignIns();
  if (role === "teacher") {
    await syncAccount(hasAccount);
    // The teacher may have signed out everywhere since.
    addEventListener("focus", () => void syncAccount());
    setInterval(() => document.hidden || syncAccount(), CHECK_ACCOUNT_MS);
  }
  // A chat may have added punctuation. The server would overlook it, but a cookie can't have it.
  const token = linkToken()?.replace(/[^\w.-]/g, "");
  if (token) await openLink(id, role, token);
  else await offerReturn(id, role);
  return new ClassRequests(id, tokenFor(id, role));
}

/** @param {string} id @param {Role} role */
const currentIn = (id, role) => signIns().find((other) => other.isCurrent && other.id === id && other.role === role);

/** @param {string} id @param {Role} role @param {string} token */
async function openLink(id, role, token) {
  const holder = await identify({ id, token });
  // Without an answer, a reload tries again.
  if (!mayRetry(holder, 1)) history.replaceState(null, "", location.pathname + location.search);
  if ("error" in holder) return toast(reasonOf(holder));
  if (holder.role !== role) return toast(t("refused.bad_token"));

  const person = { ...holder, id, token };
  const current = currentIn(id, role);
  // All teachers of a class are the same to us, so one who's in stays as they are.
  const isIn = current && (role === "student" ? current.token === token : !("error" in (await identify(current))));
  // A projector is no one, and may have no keyboard.
  if (!isIn && role === "viewer") await addSignIn({ ...person, lasts: current?.lasts ?? "session", isCurrent: true });
  else if (!isIn) await offerSignIn(person);
  if (role === "teacher" && currentIn(id, role)) noteLinkSaved({ id, token: tokenFor(id, role) });
}

/** If no one is in a class, offer the latest person. Return true if they agree. @param {string} id @param {Role} role */
export async function offerReturn(id, role) {
  if (currentIn(id, role) || role === "viewer") return false;
  const person = await whoCanReturn(role, id);
  return person ? offerSignIn(person) : false;
}

/** Ask whether to continue as someone. Return true if the browser is them now. @param {Person} person */
export async function offerSignIn(person) {
  await updateNames();
  const { id, role, name, title } = person;
  const known = currentIn(id, role)?.name ?? "";
  const isAnother = known !== "" && !isSameName(known, name);
  const wasRemembered = signIns().some(
    (other) => other.id === id && other.role === role && other.name === name && other.lasts === "remembered",
  );
  const fields = await new Dialog().ask(
    title || t("class.title"),
    html`<p>${t(`sign_in.about.${role}`, { name })}</p>
      ${isAnother ? html`<p><b>${t("sign_in.replaces", { known })}</b></p>` : nothing}
      ${isAnother ? checkbox("end", t("sign_in.end_other", { known }), t("sign_in.end_other_about")) : nothing}
      ${checkbox("remember", t("sign_in.remember"), t("sign_in.remember_about"), wasRemembered)}
      ${role === "student" ? workField(name) : nothing}`,
    {
      yes: t(role === "student" ? "join.continue_as" : "sign_in.as_teacher", { name }),
      no: t(isAnother ? "sign_in.stay" : "class.cancel", { known }),
      prefersNo: isAnother,
    },
  );
  if (!fields) return false;
  await signInAs(person, choicesIn(fields));
  if (fields.has("end")) await removeSignIns((other) => !other.isCurrent && isSameName(other.name, known));
  return true;
}

/** Ask whose the solutions are that no one has handed in, if there are any. @param {string} name */
export function workField(name) {
  const count = unclaimed().length;
  const areLikelyTheirs = unclaimed().every((solution) => isLikelyBy(solution, name));
  return count ? checkbox("work", t("sign_in.work", {}, count), "", areLikelyTheirs) : nothing;
}

/** @param {FormData} fields @returns {Choices} */
export const choicesIn = (fields) => ({ remember: fields.get("remember") === "on", claimsWork: fields.has("work") });

/** Make this browser someone, after they've agreed. @param {Person} person @param {Choices} choices */
export async function signInAs(person, { remember, claimsWork }) {
  if (person.role === "student") {
    expectStudent(person.name);
    if (claimsWork) claimSolutions(person.name);
    else disclaimSolutions(person.name);
    await sortOutOtherClasses(person);
    adoptSolutions(person, person.name);
  }
  const lasts = remember ? "remembered" : "session";
  await addSignIn({ ...person, lasts, isCurrent: true }, () => toast(t("sign_in.delayed")));
}

/** A solution goes to all of the browser's classes, so it must be the same person in each. @param {Person} person */
async function sortOutOtherClasses({ id, name }) {
  const elsewhere = () => signIns().filter((other) => other.role === "student" && other.id !== id);
  const working = await updateNames();
  for (const other of elsewhere()) {
    if (!other.isCurrent || isSameName(other.name, name)) continue;
    const isThem = working.has(other.token) && (await askIfAlso(other));
    if (!isThem) updateSignIn(other, { isCurrent: false });
  }
  for (const other of elsewhere())
    if (isSameName(other.name, name) && !currentIn(other.id, "student")) updateSignIn(other, { isCurrent: true });
}

/** @param {SignIn} other */
function askIfAlso({ name, title }) {
  const labels = { yes: t("sign_in.also_yes"), no: t("assignment.claim_no"), prefersNo: true };
  return new Dialog().ask(
    t("sign_in.also", { name }),
    html`<p>${t("sign_in.also_about", { name, title })}</p>`,
    labels,
  );
}

/** Return the other students of a class who haven't signed out of this browser. @param {string} id */
export function earlierStudents(id) {
  const inClass = signIns().filter((other) => other.id === id && other.role === "student" && other.name);
  // After a new link, the list has the same student twice.
  const newest = inClass.filter((student) => student === inClass.find(({ name }) => name === student.name));
  return newest.filter(({ isCurrent }) => !isCurrent);
}

export const signOutLink = () =>
  html`<a class="button link-button" href=${urlOf("sign-out")}>${t("sign_out.title")}…</a>`;

/** Offer to remember someone who'd be signed out with the browser's session. @param {string} token @param {() => unknown} redraw */
export function rememberButton(token, redraw) {
  const signIn = signIns().find((other) => other.token === token);
  // An earlier student may have left, and no one else should decide this for them.
  if (signIn?.lasts !== "session" || !signIn.isCurrent) return nothing;
  const remember = async () => {
    updateSignIn(signIn, { token, lasts: "remembered" });
    await syncCookies();
    toast(t("sign_in.remembered"));
    redraw();
  };
  return html` · ${button(t("sign_in.remember_now"), remember, "link-button")}`;
}
