/**
 * This browser's access tokens. Anyone with a token can enter its class. Requests carry the token in a header, never in
 * an address.
 *
 * A signed-in account brings the tokens of its classes. Signing out removes them, so the next person at this computer
 * can't use them.
 *
 * @typedef {"owner" | "assistant" | "student" | "viewer"} Role
 * @typedef {{ title: string, tokens: Partial<Record<Role, string>> }} KnownClass
 * @typedef {{ role: Role, token: string }} Held
 *
 * @typedef {{ id: string, name: string }} Account
 * @typedef {{ account: Account, classes: { id: string, token: string }[] }} AccountTokens
 */
import { fetchAnswer, send, withCurrentLanguage } from "../lib/http.js";
import { AFTER_SIGN_IN, readList, readStored, writeStored } from "../lib/storage.js";

const CLASSES = "quorumscope.classes";
/** Stores which classes this browser got from which account. */
const FROM_ACCOUNT = "quorumscope.account";
const ROLES = /** @type {const} */ (["owner", "assistant", "student", "viewer"]);

/** Return all classes, the newest first. @returns {Map<string, KnownClass>} */
export function knownClasses() {
  return new Map(readList(CLASSES).filter((entry) => typeof entry?.[0] === "string" && entry[1]?.tokens));
}

/** @param {string} id @param {readonly Role[]} roles return the first one that exists @returns {Held | null} */
export function tokenFor(id, roles) {
  const tokens = knownClasses().get(id)?.tokens ?? {};
  const held = roles.map((role) => ({ role, token: tokens[role] })).find(({ token }) => typeof token === "string");
  return /** @type {Held | undefined} */ (held) ?? null;
}

/** @param {string} id @param {Role} role @param {string} token @param {string} [title] */
export function storeToken(id, role, token, title) {
  const all = knownClasses();
  const known = all.get(id) ?? { title: "", tokens: {} };
  all.delete(id);
  write(new Map([[id, { title: title ?? known.title, tokens: { ...known.tokens, [role]: token } }], ...all]));
}

/** @param {string} id @param {string} [token] default: all access tokens of the class */
export function forgetToken(id, token) {
  const all = knownClasses();
  const known = all.get(id);
  if (!known) return;
  for (const role of ROLES) if (known.tokens[role] === token) delete known.tokens[role];
  if (token === undefined || !Object.keys(known.tokens).length) all.delete(id);
  write(all);
}

/**
 * Return the access token from the address (#owner=…). Anyone can make such a link, so it may not be valid.
 * @param {readonly Role[]} roles
 * @returns {Held | null}
 */
export function tokenInAddress(roles) {
  const [[named = "", token = ""] = []] = new URLSearchParams(location.hash.slice(1));
  const role = roles.find((one) => one === named);
  return role && token ? { role, token } : null;
}

/** @param {Map<string, KnownClass>} all */
function write(all) {
  writeStored(CLASSES, all.size ? JSON.stringify([...all]) : null);
}

/**
 * Create a class and open it. If the user has to sign in, do that first, then return to this page.
 * @param {{ title: string, room?: string, plan?: object }} request
 * @param {(id: string) => void} [onCreated] what to do instead of opening it
 * @returns {Promise<{ sentence?: string } | null>} why it failed, or null
 */
export async function createClass(request, onCreated = (id) => location.assign(withCurrentLanguage(`teach/${id}`))) {
  const answer = await send("classes", request);
  if (answer.error?.code === "sign_in_first") {
    writeStored(AFTER_SIGN_IN, request.title, true);
    location.assign(withCurrentLanguage(`account?then=${encodeURIComponent(location.pathname + location.search)}`));
    return null;
  }
  if ("error" in answer) return answer.error ?? {};
  const { class_id, token, account } = answer;
  storeToken(class_id, "owner", token, request.title);
  if (account) {
    const before = fromAccount();
    const others = before.account === account ? before.classes : [];
    writeStored(FROM_ACCOUNT, JSON.stringify({ account, classes: [class_id, ...others] }));
  }
  onCreated(class_id);
  return null;
}

/** Return the title of the class that the user wanted to start before signing in, and forget it. */
export function popPendingTitle() {
  const title = readStored(AFTER_SIGN_IN, true);
  writeStored(AFTER_SIGN_IN, null, true);
  return title;
}

/** The classes of the signed-in account. */
export class AccountClasses {
  /** @param {{ signed_in: Account | null } | null} accounts null: the site has no accounts */
  constructor(accounts) {
    this.hasAccounts = accounts !== null;
    this.isSignedIn = accounts?.signed_in != null;
    /** @type {Set<string>} */
    this.ids = new Set();
  }

  /** Update this browser's access tokens. If the server doesn't answer, change nothing. */
  async load() {
    if (!this.hasAccounts) return;
    const answer = this.isSignedIn ? await fetchTokens() : { error: { code: "sign_in_first" } };
    if ("account" in answer) {
      this.ids = new Set(answer.classes.map((/** @type {{ id: string }} */ { id }) => id));
      storeTokens(answer);
    } else if (answer.error?.code === "sign_in_first") {
      this.isSignedIn = false;
      this.ids.clear();
      forgetTokens();
    }
  }
}

/** Remove the account's access tokens when the user signs out. */
export async function removeAccountTokens() {
  const answer = await fetchTokens();
  if ("account" in answer) storeTokens(answer);
  forgetTokens();
}

/**
 * Keep the account's access tokens in this browser permanently, because the account will be deleted.
 * @returns {Promise<boolean>} whether they're stored
 */
export async function storeAccountTokens() {
  const answer = await fetchTokens();
  if (!("account" in answer)) return false;
  storeTokens(answer);
  writeStored(FROM_ACCOUNT, null);
  return answer.classes.every(
    (/** @type {{ id: string, token: string }} */ { id, token }) => tokenFor(id, ["owner"])?.token === token,
  );
}

/** @returns {Promise<any>} AccountTokens, or an error */
function fetchTokens() {
  return fetchAnswer("account/classes", { headers: { Accept: "application/json" } });
}

/** @param {AccountTokens} tokens */
function storeTokens({ account, classes }) {
  const before = fromAccount();
  const ids = classes.map(({ id }) => id);
  // Remove classes of the previous account, and deleted ones.
  for (const id of before.classes) if (before.account !== account.id || !ids.includes(id)) forgetOwner(id);
  // The class stored last is the first in the list.
  for (const { id, token } of [...classes].reverse())
    if (tokenFor(id, ["owner"])?.token !== token) storeToken(id, "owner", token);
  writeStored(FROM_ACCOUNT, JSON.stringify({ account: account.id, classes: ids }));
}

function forgetTokens() {
  for (const id of fromAccount().classes) forgetOwner(id);
  writeStored(FROM_ACCOUNT, null);
}

/** @param {string} id */
function forgetOwner(id) {
  const token = knownClasses().get(id)?.tokens.owner;
  if (token) forgetToken(id, token);
}

/** @returns {{ account: string, classes: string[] }} */
function fromAccount() {
  try {
    const stored = JSON.parse(readStored(FROM_ACCOUNT) ?? "null");
    return { account: String(stored.account), classes: stored.classes.map(String) };
  } catch {
    return { account: "", classes: [] };
  }
}
