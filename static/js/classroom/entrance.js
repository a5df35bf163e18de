/**
 * How someone gets into this browser. Anyone can send a link, so the person at the computer is asked first.
 *
 * @import { Role, SignIn } from "../lib/sign_ins.js"
 * @typedef {Omit<SignIn, "lasts" | "isCurrent">} Person
 * @typedef {{ remember: boolean, claimsWork: boolean, endsOther?: boolean }} Choices
 * @typedef {{ known: string, isAnother: boolean, wasRemembered: boolean }} Offer known: who is in the class now
 *
 * @typedef {object} Dialogs see sign_in.js
 * @property {(person: Person, offer: Offer) => Promise<Choices | null>} askToContinue null: they don't want to
 * @property {(other: SignIn) => Promise<unknown>} askIfSamePerson whether they're also this student of another class
 */
import {
  adoptSolutions,
  claimSolutions,
  disclaimSolutions,
  expectStudent,
  isSameName,
} from "../learner/stored_work.js";
import {
  ClassRequests,
  identify,
  linksOf,
  mayRetry,
  reasonOf,
  sessionFor,
  updateNames,
  whoCanReturn,
} from "../lib/class_requests.js";
import { toast } from "../lib/dom.js";
import {
  addSignIn,
  ending,
  endWithSignOut,
  leaveIfSignedOut,
  loadSignIns,
  removeSignIns,
  signedPart,
  signIns,
  signOut,
  tokenFor,
  updateSignIn,
} from "../lib/sign_ins.js";
import { t } from "../lib/words.js";
import { noteLinkSaved, syncAccount } from "./teacher_access.js";

const CHECK_SESSION_MS = 5000;

/** @param {string} id @param {Role} role */
const currentIn = (id, role) => signIns().find((other) => other.isCurrent && other.id === id && other.role === role);

/** Return the other students of a class who haven't signed out of this browser. @param {string} id */
export function earlierStudents(id) {
  const inClass = signIns().filter((other) => other.id === id && other.role === "student" && other.name);
  // After a new link, the list has the same student twice.
  const newest = inClass.filter((student) => student === inClass.find(({ name }) => name === student.name));
  return newest.filter(({ isCurrent }) => !isCurrent);
}

/** Up to version 4.0, all of a person's devices had the token of their link. @param {string} id @param {Role} role */
async function replaceSharedToken(id, role) {
  const signIn = currentIn(id, role);
  if (!signIn || signedPart(signIn.token) !== signIn.token) return;
  const { token } = await new ClassRequests(id, signIn.token).ask("session", "POST");
  if (token) await addSignIn({ ...signIn, token });
}

/** Clear a teacher's page when they're signed out somewhere else. @param {ClassRequests} requests */
function watchSession(requests) {
  const check = async () => {
    const { error } = await identify(requests);
    if (error?.code !== "signed_out" && error?.code !== "revoked") return;
    // After a new password or a new link, the account has a new token for this page, which may have unsaved work.
    await syncAccount();
    const token = tokenFor(requests.id, "teacher");
    if (token && token !== requests.token) requests.token = token;
    else if (token && error.code === "signed_out") await dropSession(requests.id);
  };
  addEventListener("focus", check);
  setInterval(() => document.hidden || check(), CHECK_SESSION_MS);
}

/** @param {string} id */
async function dropSession(id) {
  await removeSignIns((signIn) => signIn.id === id && signIn.role === "teacher");
  leaveIfSignedOut();
}

export class Entrance {
  /** @param {Dialogs} dialogs */
  constructor(dialogs) {
    this.dialogs = dialogs;
  }

  /**
   * Return the requests of a page of a class, after offering the token in its address (#teacher=…).
   * @param {string} id @param {Role} role @param {boolean} [hasAccount] whether an account is known to be signed in
   * @returns {Promise<ClassRequests>} without a token if this browser isn't in the class
   */
  async enterClass(id, role, hasAccount = false) {
    const linkToken = () => new URLSearchParams(location.hash.slice(1)).get(role);
    addEventListener("hashchange", () => linkToken() && location.reload());
    await loadSignIns();
    if (role === "teacher") await syncAccount(hasAccount);
    // A chat may have added punctuation. The server would overlook it, but a cookie can't have it.
    const token = linkToken()?.replace(/[^\w.-]/g, "");
    if (token) await this.openLink(id, role, token);
    else await this.offerReturn(id, role);
    await replaceSharedToken(id, role);
    const requests = new ClassRequests(id, tokenFor(id, role));
    if (role === "teacher" && requests.token) watchSession(requests);
    return requests;
  }

  /** @param {string} id @param {Role} role @param {string} token */
  async openLink(id, role, token) {
    const identity = await identify({ id, token });
    // Without an answer, a reload tries again.
    if (!mayRetry(identity, 1)) history.replaceState(null, "", location.pathname + location.search);
    if ("error" in identity) return toast(reasonOf(identity));
    if (identity.role !== role) return toast(t("refused.bad_token"));

    const person = { ...identity, id, token };
    const current = currentIn(id, role);
    // All teachers of a class are the same to us, so one who's in stays as they are.
    const isSamePerson = current && (role !== "student" || ending(current.token) === ending(token));
    const isIn = isSamePerson && !("error" in (await identify(current)));
    // It's in the browser's history now, even if they cancel.
    endWithSignOut(person);
    // A projector is no one, and may have no keyboard.
    if (!isIn && role === "viewer")
      await this.signInAs(person, { remember: current?.lasts === "remembered", claimsWork: false });
    else if (!isIn) await this.offerSignIn(person);
    if (role !== "teacher" || !currentIn(id, role)) return;
    // They have a way back, even if it's their learning platform.
    const { link } = await linksOf(person);
    if (link) noteLinkSaved(id, link);
  }

  /**
   * If no one is in a class, offer the latest person. Return true if they agree.
   * @param {string} id @param {Role} role
   */
  async offerReturn(id, role) {
    if (currentIn(id, role) || role === "viewer") return false;
    const person = await whoCanReturn(role, id);
    return person ? this.offerSignIn(person) : false;
  }

  /** Ask whether to continue as someone. Return true if the browser is them now. @param {Person} person */
  async offerSignIn(person) {
    await updateNames();
    const { id, role, name } = person;
    const known = currentIn(id, role)?.name ?? "";
    const isAnother = known !== "" && !isSameName(known, name);
    const wasRemembered = signIns().some(
      (other) => other.id === id && other.role === role && other.name === name && other.lasts === "remembered",
    );
    const choices = await this.dialogs.askToContinue(person, { known, isAnother, wasRemembered });
    if (!choices) return false;
    await this.signInAs(person, choices);
    if (choices.endsOther) await signOut((other) => !other.isCurrent && isSameName(other.name, known));
    return true;
  }

  /** Make this browser someone, after they've agreed. @param {Person} person @param {Choices} choices */
  async signInAs(person, { remember, claimsWork }) {
    if (person.role === "student") {
      expectStudent(person.name);
      if (claimsWork) claimSolutions(person.name);
      else disclaimSolutions(person.name);
      await this.checkOtherSignIns(person);
      adoptSolutions(person, person.name);
    }
    const lasts = remember ? "remembered" : "session";
    const onDelay = () => toast(t("sign_in.delayed"));
    const token = await sessionFor(person, onDelay);
    await addSignIn({ ...person, token, lasts, isCurrent: true }, onDelay);
  }

  /** A solution goes to all of the browser's classes, so it must be the same person in each. @param {Person} person */
  async checkOtherSignIns({ id, name }) {
    const elsewhere = () => signIns().filter((other) => other.role === "student" && other.id !== id);
    const working = await updateNames();
    for (const other of elsewhere()) {
      if (!other.isCurrent || isSameName(other.name, name)) continue;
      const isThem = working.has(other.token) && (await this.dialogs.askIfSamePerson(other));
      if (!isThem) updateSignIn(other, { isCurrent: false });
    }
    for (const other of elsewhere())
      if (isSameName(other.name, name) && !currentIn(other.id, "student")) updateSignIn(other, { isCurrent: true });
  }
}
