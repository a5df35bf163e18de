/**
 * The account pages. Their forms work without JavaScript. This adds links with a code, and the browser's access tokens.
 */

import { keepAccountClasses, SIGNING_IN, syncAccount } from "../classroom/teacher_access.js";
import { ClassRequests, linksOf } from "../lib/class_requests.js";
import { byId, oneAtATime, onSubmit, showProblem } from "../lib/dom.js";
import { fromAccount, personOf } from "../lib/sign_ins.js";
import { writeStored } from "../lib/storage.js";
import { startReadingPage } from "../lib/theme.js";
import { endTraces, sendEndedTraces, storedTraces } from "../lib/traces.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

startReadingPage();
addEventListener("hashchange", fillInCode);
fillInCode();
const isForSigningIn = document.querySelector("form[data-forgets]") === null;
// Signing out leads here, and then this removes the account's classes.
void syncAccount(!isForSigningIn);
if (isForSigningIn) {
  const expectAnyAccount = () => writeStored(SIGNING_IN, "yes", true);
  addEventListener("submit", expectAnyAccount);
  for (const link of document.querySelectorAll("a[data-signs-in]")) link.addEventListener("click", expectAnyAccount);
}

for (const form of document.querySelectorAll("form")) {
  if (form.hasAttribute("data-forgets")) beforeSubmit(form, askAboutLinks);
  if (form.hasAttribute("data-keeps")) beforeSubmit(form, keepTokens);
  if (form.id === "everywhere") beforeSubmit(form, () => replaceLinks(form));
}

/** Fill in the code from the link's fragment, which browsers don't send to the server. */
function fillInCode() {
  const field = document.querySelector("input[name=invitation]");
  const code = location.hash.slice(1);
  if (!(field instanceof HTMLInputElement) || !code) return;
  history.replaceState(null, "", location.pathname + location.search);
  field.value = code;
  // Show the field only if something is wrong with the code.
  /** @type {HTMLElement} */ (field.parentElement).hidden = true;
  if (field.form?.hasAttribute("data-auto-submit")) field.form.submit();
  else if (field.form) void checkCode(field.form);
}

/** If the code no longer works, submit the form now, so that the server says why. @param {HTMLFormElement} form */
async function checkCode(form) {
  const answer = await submitInPlace(form, "check_only");
  if (answer?.status === 403) form.submit();
}

/**
 * Run `act` before the form is submitted.
 * @param {HTMLFormElement} form
 * @param {() => Promise<unknown>} act false: don't submit
 */
function beforeSubmit(form, act) {
  const submit = async () => {
    const result = await act();
    if (result !== false) form.submit();
  };
  onSubmit(form, oneAtATime(submit));
}

/** A class of the account may also have come by its link. Return what that has left in this browser. */
async function tracesOfLinks() {
  await syncAccount(true);
  return fromAccount().map(personOf).flatMap(storedTraces);
}

/** Return false if the page for signing out takes over, because it has to ask whether a link should end. */
async function askAboutLinks() {
  if (!(await tracesOfLinks()).length) return true;
  location.assign(urlOf("sign-out"));
  return false;
}

/** End the sessions that the account's have replaced in this browser. */
async function endEarlierSessions() {
  const traces = await tracesOfLinks();
  endTraces(traces.map((trace) => ({ ...trace, keepsLink: true })));
  // If this fails, the next page tries again.
  await sendEndedTraces();
}

/** Keep the access tokens of the account's classes in this browser when the account is deleted. */
async function keepTokens() {
  const areStored = await keepAccountClasses();
  showProblem(byId("delete-problem"), areStored ? "" : t("account.keys_not_here"));
  return areStored;
}

/**
 * Sign out everywhere, and replace the chosen links. The page does that, because each class can have another worker.
 * @param {HTMLFormElement} form @returns {Promise<boolean>} true: none were chosen, so the form is enough
 */
async function replaceLinks(form) {
  const fields = new FormData(form);
  const students = fields.has("students");
  if (!fields.has("links") && !students) return endEarlierSessions().then(() => true);

  const hasTokens = await syncAccount(true);
  // The sessions end first, or one of them could fetch the new links. The account's tokens end with them.
  const withLink = async (/** @type {{ id: string, token: string }} */ signIn) =>
    new ClassRequests(signIn.id, (await linksOf(signIn)).link ?? "");
  const classes = await Promise.all(fromAccount().map(withLink));
  const hasLinks = hasTokens && classes.every(({ token }) => token);
  const areSessionsEnded = hasLinks && (await submitInPlace(form))?.ok;
  const command = { type: "replace_link", students };
  const replace = (/** @type {ClassRequests} */ requests) => requests.ask("commands", "POST", { command });
  const answers = areSessionsEnded ? await Promise.all(classes.map(replace)) : null;
  if (answers?.every((answer) => !("error" in answer))) location.reload();
  else showProblem(byId("everywhere-problem"), t("account.links_not_replaced"));
  return false;
}

/** Return the server's answer to a form, if any. @param {HTMLFormElement} form @param {string} [flag] an extra field */
function submitInPlace(form, flag) {
  const body = new URLSearchParams(/** @type {any} */ (new FormData(form)));
  if (flag) body.set(flag, "");
  return fetch(form.action, { method: "POST", body }).catch(() => null);
}
