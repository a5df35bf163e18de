/**
 * The account pages. Their forms work without JavaScript. This adds links with a code, and the browser's access tokens.
 */
import { EXPECTED_ACCOUNT, keepAccountClasses, syncAccount } from "../classroom/teacher_access.js";
import { byId, oneAtATime, onSubmit, showProblem } from "../lib/dom.js";
import { writeStored } from "../lib/storage.js";
import { startReadingPage } from "../lib/theme.js";
import { t } from "../lib/words.js";

startReadingPage();
addEventListener("hashchange", fillInCode);
fillInCode();
// Signing out leads here, and then this removes the account's classes.
void syncAccount().then(() => {
  const isForSigningIn = document.querySelector("form[data-forgets]") === null;
  if (isForSigningIn) writeStored(EXPECTED_ACCOUNT, null);
});

for (const form of document.querySelectorAll("form")) {
  // A class of the account may have come by its link, and has to go with the others.
  if (form.hasAttribute("data-forgets")) beforeSubmit(form, () => syncAccount(true).then(() => true));
  if (form.hasAttribute("data-keeps")) beforeSubmit(form, keepTokens);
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

/** Keep the access tokens of the account's classes in this browser when the account is deleted. */
async function keepTokens() {
  const areStored = await keepAccountClasses();
  showProblem(byId("delete-problem"), areStored ? "" : t("account.keys_not_here"));
  return areStored;
}
