/** How a teacher has a class without opening a link: they've created it, or it's in their account. */
import { linksOf, sessionFor } from "../lib/class_requests.js";
import { fetchAnswer, send } from "../lib/http.js";
import {
  addSignIn,
  ending,
  fromAccount,
  leaveIfSignedOut,
  loadSignIns,
  noteToken,
  removeSignIns,
  signedPart,
  signIns,
  syncCookies,
} from "../lib/sign_ins.js";
import { AFTER_SIGN_IN, EXPECTED_ACCOUNT, readStored, writeStored } from "../lib/storage.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

/** Followed by a class's ID, it stores the ending of the token whose link the teacher has saved. */
export const SAVED_LINK = "quorumscope.saved-link.";

/** Set in a tab from the moment that someone signs in there, until their account is known. */
export const SIGNING_IN = "quorumscope.signing-in";

/** The ID of the account that this page has accepted, in case the storage is blocked. */
let acceptedAccount = "";

/** Return true if the teacher can get back into a class without this browser. @param {string} id @param {string} link */
export function isLinkSaved(id, link) {
  const saved = readStored(SAVED_LINK + id);
  const teacher = signIns().find((signIn) => signIn.id === id && signIn.role === "teacher");
  // Up to version 4.0, a first link could have other forms, and the browser's session still ends like the saved one.
  const isOlderForm = signedPart(link) === link && teacher !== undefined && saved === ending(teacher.token);
  return saved === ending(signedPart(link)) || isOlderForm || fromAccount().some((signIn) => signIn.id === id);
}

/** @param {string} id @param {string} link its token */
export function noteLinkSaved(id, link) {
  writeStored(SAVED_LINK + id, ending(signedPart(link)));
}

/**
 * Create a class. If the user has to sign in, do that first, then return to this page.
 * @param {string} title
 * @param {string} [copy_of] a teacher's token for the class whose chapters it gets
 * @returns {Promise<{ id: string, token: string } | { error: { sentence: string } | null } | null>} null: signing in
 */
export async function createClass(title, copy_of) {
  const answer = await send("classes", { title, copy_of });
  const hasWrongAccount = answer.error === undefined && answer.account && !(await syncAccount(true));
  if (hasWrongAccount || answer.error?.code === "sign_in_first") {
    writeStored(AFTER_SIGN_IN, title, true);
    location.assign(urlOf(`account?then=${encodeURIComponent(location.pathname + location.search)}`));
    return null;
  }
  if (answer.error !== undefined) return answer;
  const { class_id: id, account } = answer;
  const token = account ? answer.token : await sessionFor({ id, token: answer.token });
  // No one has a new class's link yet. But a copy mustn't stay on a computer that will forget its original.
  const isGuest = signIns().some((signIn) => signIn.token === copy_of && signIn.lasts === "session");
  const lasts = isGuest ? "session" : "remembered";
  await addSignIn({ id, title, role: "teacher", name: "", token, lasts: account ? "account" : lasts, isCurrent: true });
  return { id, token };
}

/** Return the title of the class that the user wanted to create before signing in, and forget it. */
export function popPendingTitle() {
  const title = readStored(AFTER_SIGN_IN, true);
  writeStored(AFTER_SIGN_IN, null, true);
  return title;
}

/**
 * Give this browser the classes of the account that's signed in, and take away those of an earlier one.
 * @param {boolean} [hasAccount] whether one is known to be signed in
 * @returns {Promise<boolean>} whether it has an account's classes now. Without an answer, nothing changes
 */
export async function syncAccount(hasAccount = false) {
  await loadSignIns();
  if (!hasAccount && !fromAccount().length) return false;
  const { account, classes = [], error } = await fetchAccount();
  if (!account && error?.code !== "sign_in_first") return false;
  writeStored(EXPECTED_ACCOUNT, account?.id ?? null);
  if (account) writeStored(SIGNING_IN, null, true);
  acceptedAccount = account?.id ?? "";

  for (const { token } of classes) noteToken(token);
  const lost = fromAccount().filter(({ id }) => !classes.some((kept) => kept.id === id));
  if (lost.length) await removeSignIns(({ token }) => lost.some((signIn) => signIn.token === token));
  // The class that's added last is the first in the list.
  for (const { id, token } of [...classes].reverse()) {
    if (fromAccount().some((signIn) => signIn.token === token)) continue;
    await addSignIn({ id, title: "", role: "teacher", name: "", token, lasts: "account", isCurrent: true });
  }
  leaveIfSignedOut();
  return Boolean(account);
}

/**
 * Fetch the account, and sign it out unless it's wanted here.
 * @returns {Promise<import("../lib/http.js").Fetched<"GET account/classes">>}
 */
async function fetchAccount() {
  const request = () => fetchAnswer("account/classes", { headers: { Accept: "application/json" } });
  const answer = await request();
  if (!answer.account || isWanted(answer.account, answer.classes)) return answer;
  await fetchAnswer("account/session", { method: "DELETE" });
  const again = await request();
  // We can't replace a cookie of a whole domain.
  return again.account ? { error: null } : again;
}

/**
 * If an account has come without a form, another port or subdomain may have planted its cookie. Then ask.
 * @param {{ id: string, name: string }} account @param {readonly { id: string }[]} classes
 */
function isWanted(account, classes) {
  const expected = readStored(EXPECTED_ACCOUNT) ?? acceptedAccount;
  // Up to version 3.0, a browser only stored the account's classes.
  const hasKnownClass = fromAccount().some((known) => classes.some(({ id }) => id === known.id));
  if (account.id === expected || hasKnownClass || readStored(SIGNING_IN, true)) return true;
  return confirm(t("account.unexpected", account));
}

/** Keep the account's classes in this browser, because the account will be deleted. Return whether that worked. */
export async function keepAccountClasses() {
  if (!(await syncAccount(true))) return false;
  for (const signIn of fromAccount()) {
    // The account's own tokens end with it.
    const { link } = await linksOf(signIn);
    if (!link) return false;
    await addSignIn({ ...signIn, token: await sessionFor({ id: signIn.id, token: link }), lasts: "remembered" });
  }
  return syncCookies();
}
