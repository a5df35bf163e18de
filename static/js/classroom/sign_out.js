/**
 * The people and the data that a sign-out removes. Each has a box to check. By default, only earlier students stay.
 *
 * For a link that was opened here, no default is safe. If it stays, the next person finds it in the browser's history.
 * If it ends, so does every bookmark of it, also a co-teacher's. So the person has to choose.
 *
 * @import { SignIn } from "../lib/sign_ins.js"
 * @import { OwnLinks } from "../wire.js"
 */
import { forgetWork } from "../learner/stored_work.js";
import { deleteAllWork } from "../learner/work.js";
import { ENDED, linksOf, updateNames } from "../lib/class_requests.js";
import { personOf, signIns, signOut, syncCookies, tracesOf } from "../lib/sign_ins.js";
import { clearStored, EXPECTED_ACCOUNT, writeStored } from "../lib/storage.js";
import { STUBS_PER_REQUEST, storedTraces } from "../lib/traces.js";
import { SAVED_LINK, syncAccount } from "./teacher_access.js";

/** The name of the account's box. */
export const ACCOUNT = "account";

/** Return the name of the choice that keeps or ends someone's link. @param {SignIn} signIn */
export const linkChoiceOf = (signIn) => `link ${personOf(signIn)}`;

export class SignOut {
  /** The names of the boxes that are unchecked. @type {Set<string>} */
  unchecked = new Set();
  /** "keep" or "end", by the name of the choice. @type {Map<string, string>} */
  linkChoices = new Map();
  /** They have no box, and go with any sign-out. @type {Set<string>} */
  deadTokens = new Set();
  /** By person. @type {Map<string, OwnLinks>} */
  links = new Map();

  /** @param {boolean} hasAccount whether one is signed in */
  constructor(hasAccount) {
    this.hasAccount = hasAccount;
  }

  /** Find out who is signed in. */
  async load() {
    await syncAccount(this.hasAccount);
    const mayBeShown = (/** @type {SignIn} */ signIn) =>
      this.hasOwnBox(signIn) || storedTraces(personOf(signIn)).length > 0;
    await Promise.all([updateNames(mayBeShown), syncCookies()]);
    for (const signIn of signIns().filter(mayBeShown)) {
      const stubs = tracesOf(signIn).map(({ stub }) => stub);
      const answer = await linksOf(signIn, stubs.slice(0, STUBS_PER_REQUEST));
      if (!("error" in answer)) this.links.set(personOf(signIn), answer);
      if (answer.error && ENDED.has(answer.error.code)) this.deadTokens.add(signIn.token);
      // This may be their own phone, on which they've opened a classmate's link.
      else if (signIn.role === "student" && !signIn.isCurrent) this.unchecked.add(personOf(signIn));
    }
  }

  /**
   * Return the name of a sign-in's box. A class goes with its account, and a projector with its teacher.
   * @param {SignIn} signIn @returns {string}
   */
  boxOf(signIn) {
    const teacher = signIns().find(({ id, role }) => id === signIn.id && role === "teacher");
    if (teacher && signIn.role === "viewer") return this.boxOf(teacher);
    return this.hasAccount && signIn.lasts === "account" ? ACCOUNT : personOf(signIn);
  }

  /** @param {SignIn} signIn */
  hasOwnBox = (signIn) => this.boxOf(signIn) === personOf(signIn) && !this.deadTokens.has(signIn.token);

  /** @param {SignIn} signIn */
  isLeaving = (signIn) => !this.unchecked.has(this.boxOf(signIn));

  /** Return true if someone's link has been in this browser, where the next person could find it. @param {SignIn} signIn */
  hasLeftLink(signIn) {
    const links = this.links.get(personOf(signIn));
    return links?.link !== links?.next_link;
  }

  /** @param {SignIn} signIn */
  endsLink = (signIn) => this.linkChoices.get(linkChoiceOf(signIn)) === "end";

  /** Return the people who leave with a box, and have to choose about their link. @param {string} box */
  withLeftLink(box) {
    return signIns().filter(
      (signIn) => this.boxOf(signIn) === box && this.isLeaving(signIn) && this.hasLeftLink(signIn),
    );
  }

  /** Return the token of the link that will work after the sign-out, if it's known. @param {SignIn} signIn */
  wayBack(signIn) {
    const links = this.links.get(personOf(signIn));
    return this.endsLink(signIn) ? links?.next_link : links?.link;
  }

  get people() {
    return signIns().filter(this.hasOwnBox);
  }

  get staying() {
    return signIns().filter((signIn) => !this.isLeaving(signIn));
  }

  /** Work shouldn't stay on a shared computer. On a device that remembers a student, it may be their only copy. */
  get suggestsDeletingWork() {
    const students = this.people.filter(({ role }) => role === "student");
    return students.length > 0 && !this.staying.length && students.every(({ lasts }) => lasts === "session");
  }

  /** @param {{ endsAccount: boolean, endsProgress: boolean, onDelay: () => void }} options */
  async finish({ endsAccount, endsProgress, onDelay }) {
    for (const { id, role } of signIns().filter(this.isLeaving))
      if (role === "teacher") writeStored(SAVED_LINK + id, null);
    forgetWork(this.staying);
    if (endsProgress) deleteAllWork();
    clearStored("quorumscope.", true);
    if (endsAccount) writeStored(EXPECTED_ACCOUNT, null);
    await signOut(this.isLeaving, { endsLink: this.endsLink, endsAccount, onDelay });
  }
}
