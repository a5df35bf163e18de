/**
 * This browser's sign-ins, by class. Nothing else stores an access token.
 *
 * The list in `localStorage` decides, because only this site can write there. Cookies keep the tokens
 * (webapp/classroom/people/cookies.py), but another port or subdomain can plant one. So they only add to the list if the
 * browser has lost it, and never make anyone current. Only a remembered token is stored. The others come from a
 * cookie that ends with the browser's session, or from the account.
 *
 * Each token is a session of this browser alone. All links and sessions of a student have the same ending.
 *
 * @import { KeptToken } from "../wire.js"
 * @typedef {"teacher" | "student" | "viewer"} Role
 * @typedef {object} SignIn
 * @property {string} id the class
 * @property {string} title
 * @property {Role} role
 * @property {string} name a student's, if it's known
 * @property {string} token in storage, only its ending unless it's remembered
 * @property {"session" | "remembered" | "account"} lasts
 * @property {boolean} isCurrent false: they have to confirm first, because another student came, or only a cookie knew them
 * @typedef {Pick<SignIn, "id" | "role" | "token">} Holder
 */
import { engine, fetchFrom } from "./http.js";
import { CLASSES, clearStored, platformFrame, readJson, readList, readStored, writeStored } from "./storage.js";
import { addTrace, endTraces, sendEndedTraces, storedTraces, stubOf } from "./traces.js";
import { addresses } from "./urls.js";

/** Up to version 3.0, it stored which classes came from an account. */
const FROM_ACCOUNT = "quorumscope.account";
/** Stores what the server still has to delete after a sign-out: the "cookies", or also the session of the "account". */
const SIGNING_OUT = "quorumscope.signing-out";
const OLD_COOKIE = "quorumscope_class.";
const COOKIES_MAX = 20;
const RETRY_MS = 2000;

/** The tokens that this page has seen, by their endings. @type {Map<string, string>} */
const seenTokens = new Map();
/** The people who this page has acted for. @type {Set<string>} */
const actedFor = new Set();
/** The list, if the storage is blocked or full. @type {SignIn[] | null} */
let unstored = null;
/** Whether this page is starting over. A warning about unsaved changes would let the next person keep it. */
export let isSignedOut = false;

/** Enough of a token to tell it from others, but not to use it. @param {string} token */
export const ending = (token) => token.slice(-6);

/** @param {{ token: string }} signIn */
export const hasToken = ({ token }) => token !== ending(token);

/** A teacher stays the same person with a new link. @param {Holder} signIn */
export const personOf = ({ id, role, token }) => `${id} ${role === "student" ? ending(token) : role}`;

/** A session has its ending after its signature, and a person's first link doesn't. @param {string} token */
export const signedPart = (token) => token.replace(/\.[\w-]{6}$/, "");

/** @param {Holder} holder */
const traceOf = (holder) => ({ id: holder.id, person: personOf(holder), stub: stubOf(holder.token) });

/** Have a token end when its person signs out of this browser. @param {Holder} holder */
export const endWithSignOut = (holder) => addTrace(traceOf(holder));

/** Return all that signing someone out would end. @param {Holder} holder */
export const tracesOf = (holder) => [traceOf(holder), ...storedTraces(personOf(holder))];

/** @param {SignIn} signIn */
const withToken = (signIn) => ({ ...signIn, token: seenTokens.get(signIn.token) ?? signIn.token });

/** Let this page use a token of which only the ending is stored. @param {string} token */
export const noteToken = (token) => seenTokens.set(ending(token), token);

/** Return all sign-ins, the newest first. Call `loadSignIns` before. */
export const signIns = () => read().map(withToken).filter(hasToken);

/** Return the sign-ins that came from an account, even if this page doesn't have their tokens yet. */
export function fromAccount() {
  const inAccount = read().filter(({ lasts }) => lasts === "account");
  return inAccount.map(withToken);
}

/**
 * Return the classes in which this browser has a role now. If another tab ends one of them, this page starts over.
 * @param {Role} role @param {string} [id] only this class
 */
export function classesAs(role, id) {
  const inRole = signIns().filter((signIn) => signIn.isCurrent && signIn.role === role);
  const classes = inRole.filter((signIn) => id === undefined || signIn.id === id);
  leaveWith(classes);
  return classes;
}

/** Have this page start over when one of these people is gone. @param {SignIn[]} people */
export function leaveWith(people) {
  for (const signIn of people) if (signIn.isCurrent) actedFor.add(personOf(signIn));
  // The Back button can bring back a page with everything that it had.
  for (const event of ["storage", "pageshow"]) addEventListener(event, leaveIfSignedOut);
}

/** @param {string} id @param {Role} role */
export const tokenFor = (id, role) => classesAs(role, id)[0]?.token ?? "";

/** @param {() => Promise<unknown>} request returns nothing or false without an answer @param {() => void} [onDelay] */
async function untilAnswered(request, onDelay) {
  while (!(await request())) {
    onDelay?.();
    await new Promise((done) => setTimeout(done, RETRY_MS));
  }
}

/** Finish an earlier page's sign-out. Then get the tokens that only cookies have, if there can be any. */
export async function loadSignIns() {
  if (engine) return;
  const unfinished = readStored(SIGNING_OUT);
  if (!unfinished) void sendEndedTraces();
  if (unfinished === "cookies") void finishSignOut(unfinished);
  if (unfinished === "account") {
    await untilAnswered(() => finishSignOut(unfinished));
    // The server has made this page for the account.
    location.reload();
  }

  if (isLost()) await recover();
  else if (document.cookie.includes(OLD_COOKIE)) await syncCookies();
  // Without its token, a student's work would count for no one.
  const needsCookie = (/** @type {SignIn} */ signIn) => signIn.lasts !== "account" && !hasToken(withToken(signIn));
  while (read().some(needsCookie)) await untilAnswered(syncCookies);
}

/**
 * Add or update a sign-in. A student who was in that class before stays in the list.
 * @param {SignIn} added @param {() => void} [onDelay] while one for the session waits for its cookie
 */
export async function addSignIn(added, onDelay) {
  await loadSignIns();
  const replaced = signIns().filter((other) => personOf(other) === personOf(added));
  for (const signIn of [...replaced, added]) if (signIn.lasts !== "account") endWithSignOut(signIn);
  // The cookie comes first, or another tab would conclude that the session has ended.
  if (added.lasts === "session") {
    const keep = () => cookiesFor([added, ...read().filter(({ token }) => ending(token) !== ending(added.token))]);
    const marked = () => keep().map((cookie) => ({ ...cookie, is_new: cookie.token === added.token }));
    await untilAnswered(() => exchangeCookies(marked()), onDelay);
  }
  noteToken(added.token);
  const token = added.lasts === "remembered" ? added.token : ending(added.token);
  const others = read().filter((other) => personOf(other) !== personOf(added));
  for (const other of others) if (other.id === added.id && other.role === added.role) other.isCurrent = false;
  write([{ ...added, token }, ...others]);
  await syncCookies();
}

/** Change what's known about a sign-in, unless it has ended. @param {SignIn} signIn @param {Partial<SignIn>} changes */
export function updateSignIn(signIn, changes) {
  write(read().map((other) => (personOf(other) === personOf(signIn) ? { ...other, ...changes } : other)));
}

/**
 * Sign people out: end their sessions on the server, and take them out of this browser.
 * @param {(signIn: SignIn) => boolean} isEnded
 * @param {{ endsLink?: (signIn: SignIn) => boolean, endsAccount?: boolean, onDelay?: () => void }} [options]
 */
export async function signOut(isEnded, { endsLink = () => false, ...options } = {}) {
  const isGone = withProjectors(isEnded);
  for (const signIn of read().map(withToken).filter(isGone))
    endTraces(tracesOf(signIn).map((trace) => ({ ...trace, keepsLink: !endsLink(signIn) })));
  await removeSignIns(isEnded, options);
}

/** A teacher's projector goes with them. @param {(signIn: SignIn) => boolean} isEnded */
function withProjectors(isEnded) {
  const ended = read().map(withToken).filter(isEnded);
  const taught = ended.filter(({ role }) => role === "teacher").map(({ id }) => id);
  return (/** @type {SignIn} */ signIn) => isEnded(signIn) || (signIn.role === "viewer" && taught.includes(signIn.id));
}

/**
 * Take sign-ins out of this browser, and wait until their cookies are gone.
 * @param {(signIn: SignIn) => boolean} isEnded @param {{ endsAccount?: boolean, onDelay?: () => void }} [options]
 */
export async function removeSignIns(isEnded, { endsAccount, onDelay } = {}) {
  const unfinished = endsAccount ? "account" : (readStored(SIGNING_OUT) ?? "cookies");
  // Before the other tabs start over, or they would get the account's classes again.
  writeStored(SIGNING_OUT, unfinished);
  const isGone = withProjectors(isEnded);
  write(read().filter((signIn) => !isGone(withToken(signIn))));
  await untilAnswered(() => finishSignOut(unfinished), onDelay);
}

/** Return false if the server didn't answer. @param {string} unfinished as in `SIGNING_OUT` */
async function finishSignOut(unfinished) {
  if (unfinished === "account") {
    const answer = await fetchFrom("account/session", { method: "DELETE" }).catch(() => null);
    const hasNoAccounts = answer?.status === 404;
    if (!answer?.ok && !hasNoAccounts) return false;
  }
  // The cookies go even if a class's worker is down.
  const answers = await Promise.all([syncCookies(), sendEndedTraces()]);
  if (answers.includes(false)) return false;
  if (readStored(SIGNING_OUT) === unfinished) writeStored(SIGNING_OUT, null);
  return true;
}

/** @param {SignIn[]} list */
function cookiesFor(list) {
  const wanted = list.filter(({ lasts }) => lasts !== "account");
  // If there are too many, those without another copy come first. But any link can add a projector.
  wanted.sort((a, b) => Number(b.lasts === "session") - Number(a.lasts === "session"));
  wanted.sort((a, b) => Number(a.role === "viewer") - Number(b.role === "viewer"));
  return wanted
    .slice(0, COOKIES_MAX)
    .map(({ token, lasts, isCurrent }) => ({ token, is_remembered: lasts === "remembered", is_current: isCurrent }));
}

/** Make the cookies match the list, and renew them. Return false if the server didn't answer. */
export async function syncCookies() {
  if (isLost()) return recover();
  const sent = read().filter(({ lasts }) => lasts !== "account");
  const kept = await exchangeCookies(cookiesFor(sent.map(withToken)));
  if (!kept) return false;

  const keptEndings = kept.map(({ token }) => ending(token));
  const expired = sent.filter((signIn) => !hasToken(signIn) && !keptEndings.includes(signIn.token));
  // Another tab may have changed the list in the meantime.
  const remaining = read().filter((signIn) => !expired.some(({ token }) => token === signIn.token));
  write(remaining);
  return true;
}

/** Make the list again from the cookies. Return false if the server didn't answer. */
async function recover() {
  const kept = await exchangeCookies(null);
  if (!kept) return false;
  kept.sort((a, b) => Number(b.is_current) - Number(a.is_current));
  /** @type {SignIn[]} */
  const recovered = kept.map(({ class_id, role, token, is_remembered }) => ({
    id: class_id,
    title: "",
    role,
    name: "",
    token: is_remembered ? token : ending(token),
    lasts: is_remembered ? "remembered" : "session",
    // A projector is no one, and may have no keyboard.
    isCurrent: role === "viewer",
  }));
  if (isLost()) write(recovered);
  return true;
}

/** @param {object[] | null} keep null: all @returns {Promise<KeptToken[] | null>} null: that failed */
async function exchangeCookies(keep) {
  // If a frame has cookies at all, they can be another student's.
  if (platformFrame) return [];
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ keep }) };
  try {
    // The cookies' path has no language.
    const answer = await fetch(`${addresses.top()}classes/cookies`, request);
    if (!answer.ok) return null;
    const kept = await answer.json();
    for (const { token } of kept) noteToken(token);
    return kept;
  } catch {
    return null;
  }
}

/** Return false if the next page won't know what this one changes in the list. */
export const isListStored = () => !unstored;

/** Even a browser that's in no class has a list, once it has been here. */
const isLost = () => !unstored && !Array.isArray(readJson(CLASSES));

/** @returns {SignIn[]} */
function read() {
  // A site without a server can share its storage with one that has classes.
  if (engine) return [];
  const classes = readList(CLASSES).filter((entry) => typeof entry?.[0] === "string" && entry[1]?.tokens);
  return unstored ?? classes.flatMap(([id, known]) => known.signIns ?? fromOlderVersion(id, known));
}

/** @param {string} id @param {{ title: string, tokens: Record<string, string> }} known */
function fromOlderVersion(id, { title, tokens }) {
  const isInAccount = readJson(FROM_ACCOUNT)?.classes?.includes(id);
  return Object.entries(tokens).map(([role, token]) => {
    const lasts = role === "teacher" && isInAccount ? "account" : "remembered";
    return { id, title, role, name: "", token, lasts, isCurrent: true };
  });
}

/**
 * Return the list as it's stored. Without `tokens`, a class counts as damaged, also in a tab from before an upgrade.
 * @param {SignIn[]} list
 */
export function storedList(list) {
  const classes = new Map();
  for (const signIn of list) {
    const known = classes.get(signIn.id) ?? { tokens: {}, signIns: [] };
    known.signIns.push(signIn);
    classes.set(signIn.id, known);
  }
  return JSON.stringify([...classes]);
}

/** @param {SignIn[]} list */
function write(list) {
  const text = storedList(list);
  writeStored(CLASSES, text);
  unstored = readStored(CLASSES) === text ? null : list;
  if (!unstored) writeStored(FROM_ACCOUNT, null);
}

/** Start over if someone who this page has acted for is gone. That also closes its socket. */
export function leaveIfSignedOut() {
  const current = read().filter(({ isCurrent }) => isCurrent);
  const present = new Set(current.map(personOf));
  if ([...actedFor].every((person) => present.has(person))) return;
  actedFor.clear();
  clearStored("quorumscope.", true);
  isSignedOut = true;
  // On a slow network, their data would stay on screen.
  document.body.style.display = "none";
  location.reload();
}
