/**
 * The people and the data that a sign-out removes. Each has a box to check. By default, only earlier students stay.
 *
 * @import { SignIn } from "../lib/sign_ins.js"
 */
import { forgetProgress, forgetWork } from "../learner/stored_work.js";
import { identify, updateNames } from "../lib/class_requests.js";
import { personOf, removeSignIns, signIns, syncCookies } from "../lib/sign_ins.js";
import { clearStored, EXPECTED_ACCOUNT, writeStored } from "../lib/storage.js";
import { SAVED_LINK, syncAccount } from "./teacher_access.js";

/** The name of the account's box. */
export const ACCOUNT = "account";
/** The refusals of a token that won't work again. A removed student can be brought back. */
const DEAD = new Set(["revoked", "unknown_student", "unknown_class", "bad_token"]);

export class SignOut {
  /** The names of the boxes that are unchecked. @type {Set<string>} */
  unchecked = new Set();
  /** They have no box, and go with any sign-out. @type {Set<string>} */
  deadTokens = new Set();

  /** @param {boolean} hasAccount whether one is signed in */
  constructor(hasAccount) {
    this.hasAccount = hasAccount;
  }

  /** Find out who is signed in. */
  async load() {
    await syncAccount(this.hasAccount);
    const [working] = await Promise.all([updateNames(this.hasOwnBox), syncCookies()]);
    for (const signIn of this.people) {
      const refusal = working.has(signIn.token) ? null : (await identify(signIn)).error;
      if (refusal && DEAD.has(refusal.code)) this.deadTokens.add(signIn.token);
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

  get people() {
    return signIns().filter(this.hasOwnBox);
  }

  get staying() {
    return signIns().filter((signIn) => !this.isLeaving(signIn));
  }

  /** @param {{ endsAccount: boolean, endsProgress: boolean, onDelay: () => void }} options */
  async finish({ endsAccount, endsProgress, onDelay }) {
    for (const { id, role } of signIns().filter(this.isLeaving))
      if (role === "teacher") writeStored(SAVED_LINK + id, null);
    forgetWork(this.staying);
    if (endsProgress) forgetProgress();
    clearStored("quorumscope.", true);
    if (endsAccount) writeStored(EXPECTED_ACCOUNT, null);
    await removeSignIns(this.isLeaving, { endsAccount, onDelay });
  }
}
