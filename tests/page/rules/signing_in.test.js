/** How people get into a browser and out again: with a link, a new class, or an account. */
import assert from "node:assert/strict";
import { Entrance, earlierStudents } from "../../../static/js/classroom/entrance.js";
import { linkChoiceOf, SignOut } from "../../../static/js/classroom/sign_out.js";
import {
  createClass,
  isLinkSaved,
  keepAccountClasses,
  noteLinkSaved,
  popPendingTitle,
  syncAccount,
} from "../../../static/js/classroom/teacher_access.js";
import { Progress } from "../../../static/js/learner/progress.js";
import { expectStudent, keepSolution, unclaimed, WAITING } from "../../../static/js/learner/stored_work.js";
import { addSignIn, classesAs, ending, personOf, signIns, tokenFor } from "../../../static/js/lib/sign_ins.js";
import { readList } from "../../../static/js/lib/storage.js";
import { stubOf } from "../../../static/js/lib/traces.js";
import { t } from "../../../static/js/lib/words.js";
import { addAll, inBrowser, inTurn, loadAgain, refusal, SITE, settle } from "../../support/page/fake_browser.js";

const EXPECTED = "quorumscope.expected-account";
const CLASSES_OF_ACCOUNT = "GET account/classes";
const END_ACCOUNT = "DELETE account/session";
const EARLIER = { isCurrent: false };
const REMEMBER = { remember: true };
const hasSaved = ({ id, token }) => isLinkSaved(id, token);
const keepsLinks = (browser) => browser.sent("POST classes/math/sign-out").map(({ body }) => body.keeps_links);
const endedStubs = (browser) => browser.sent("POST classes/math/sign-out").flatMap(({ body }) => body.tokens);
const namesOf = (people) => people.map(({ name }) => name);

/** Someone at the computer, who gives these answers. `offers` and `asked` have what the two dialogs were about. */
function visitor(browser, choices = null, otherNames = []) {
  const offers = [];
  const asked = [];
  const entrance = new Entrance({
    askToContinue: async ({ name }, offer) => offers.push({ name, ...offer }) && choices,
    askIfSamePerson: async ({ name }) => asked.push(name) && otherNames.includes(name),
  });
  const open = async ({ id, role, token }) => {
    browser.goTo(`class/${id}?tab=1#${role}=${token}`);
    return (await entrance.enterClass(id, role)).token;
  };
  return { entrance, offers, asked, open };
}

let accountCount = 0;

/** Give the browser the session of a new account with these classes, and return their sign-ins. */
function useAccount(browser, ids, isExpected = true) {
  const account = { id: `account-${accountCount++}`, name: "Ada" };
  const classes = ids.map((id) => browser.teacher({ id, title: "", lasts: "account" }));
  if (isExpected) localStorage.setItem(EXPECTED, account.id);
  browser.routes[CLASSES_OF_ACCOUNT] = { account, classes };
  browser.routes[END_ACCOUNT] = () => {
    browser.routes[CLASSES_OF_ACCOUNT] = refusal("sign_in_first");
    return {};
  };
  return classes;
}

// Links

inBrowser("a link only signs someone in if they agree, and leaves the address either way", async (browser) => {
  const fay = browser.person("Fay", { lasts: "session" });
  assert.equal(await visitor(browser).open(fay), "");
  assert.equal(location.href, `${SITE}class/math?tab=1`);
  const { open, offers } = visitor(browser, { remember: false });
  assert.equal(await open({ ...fay, token: `${fay.token})!` }), fay.token);
  await open(fay);
  assert.deepEqual(offers, [{ name: "Fay", known: "", isAnother: false, wasRemembered: false }]);
  assert.deepEqual([signIns(), hasSaved(fay)], [[fay], false]);
});

inBrowser("a link that doesn't work says why, and only stays if a reload may help", async (browser) => {
  const { open, offers } = visitor(browser, REMEMBER);
  const fay = browser.person("Fay");
  await open({ ...fay, role: "teacher" });
  browser.refuse(fay);
  await open(fay);
  assert.equal(location.hash, "");
  browser.isOffline = true;
  await open(fay);
  assert.deepEqual(browser.toasts, [t("refused.bad_token"), "Refused: revoked", t("class.no_answer")]);
  assert.deepEqual([location.hash, offers], [`#student=${fay.token}`, []]);
});

inBrowser("a link that's pasted into an open page loads it again", async (browser) => {
  await visitor(browser).entrance.enterClass("math", "student");
  for (const [hash, reloads] of [
    ["#puzzle", 0],
    ["#student=secret", 1],
  ]) {
    location.hash = hash;
    await browser.fire("hashchange");
    assert.equal(browser.reloads, reloads);
  }
});

inBrowser("the question says who would be replaced, and whether this person was remembered", async (browser) => {
  await addAll(browser.person("Dev", { lasts: "session" }), { ...browser.person("Fay"), name: "" });
  await addAll(browser.person("Dev", { id: "art" }), browser.person("Dev", { role: "teacher" }));
  const { open, offers } = visitor(browser);
  for (const name of ["Dev", "Fay"]) await open(browser.person(name));
  assert.deepEqual(offers, [
    { name: "Dev", known: "Fay", isAnother: true, wasRemembered: false },
    { name: "Fay", known: "Fay", isAnother: false, wasRemembered: true },
  ]);
});

inBrowser("a replaced student stays in the list, unless the new one signs them out", async (browser) => {
  await addSignIn(browser.person("Eve"));
  await visitor(browser, REMEMBER).open(browser.person("Fay"));
  await visitor(browser, { endsOther: true }).open(browser.person("Dev"));
  assert.deepEqual(namesOf(signIns()), ["Dev", "Eve"]);
});

inBrowser("a teacher keeps their link for as long as it works, and counts as having saved it", async (browser) => {
  const [first, second] = [browser.teacher(), browser.teacher()];
  await visitor(browser).open(first);
  assert.equal(hasSaved(first), false);
  const { open } = visitor(browser, REMEMBER);
  await open(first);
  assert.equal(await open(second), first.token);
  assert.deepEqual([first, second].map(hasSaved), [false, true]);
  browser.refuse(first);
  await open(second);
  assert.deepEqual(signIns(), [second]);
});

inBrowser("a projector is never asked, and its new link lasts as long as its old one", async (browser) => {
  const viewer = (changes) => browser.person("", { role: "viewer", ...changes });
  const { entrance, open, offers } = visitor(browser);
  await addSignIn(viewer(EARLIER));
  assert.equal(await entrance.offerReturn("math", "viewer"), false);
  const [first, remembered, renewed] = [viewer({ lasts: "session" }), viewer(), viewer()];
  await open(first);
  await open(renewed);
  assert.deepEqual(signIns(), [first]);
  await addSignIn(remembered);
  browser.refuse(remembered);
  await open(renewed);
  assert.deepEqual([signIns(), offers], [[renewed], []]);
});

inBrowser("without a link, the latest student is offered, if no one is in the class", async (browser) => {
  const { entrance, offers } = visitor(browser, REMEMBER);
  assert.equal(await entrance.offerReturn("math", "student"), false);
  const [eve, fay] = await addAll(browser.person("Eve"), browser.person("Fay", EARLIER));
  assert.equal(await visitor(browser).entrance.offerReturn("math", "student"), false);
  assert.equal((await entrance.enterClass("math", "student")).token, fay.token);
  assert.equal(await entrance.offerReturn("math", "student"), false);
  assert.deepEqual(namesOf(offers), ["Fay"]);
  assert.equal(await entrance.offerSignIn(eve), true);
});

inBrowser("each earlier student of a class is listed once", async (browser) => {
  const [, , , fay] = await addAll(...["Dev", "", "Fay", "Fay", "Dev"].map((name) => browser.person(name)));
  await addAll(
    browser.person("Eve", { id: "art", ...EARLIER }),
    browser.person("Ada", { role: "teacher", ...EARLIER }),
  );
  assert.deepEqual(earlierStudents("math"), [{ ...fay, ...EARLIER }]);
});

inBrowser("after a sign-in, the browser is the same person in all of its classes", async (browser) => {
  const inClass = (id, ...names) => names.map((name) => browser.person(name, { id }));
  const [revoked] = await addAll(...inClass("old", "Max"), ...inClass("math", "Eve"), ...inClass("art", "FAY", "Dev"));
  await addAll(...inClass("law", "Fay", "F. Li"), ...inClass("music", "fay"), browser.teacher({ id: "own" }));
  await addAll(browser.person("Gus", { id: "past", ...EARLIER }));
  browser.refuse(revoked);
  const { entrance, asked } = visitor(browser, null, ["F. Li", "Max"]);
  await entrance.signInAs(browser.person("Fay"), REMEMBER);
  assert.deepEqual(asked, ["F. Li", "Dev"]);
  assert.deepEqual([namesOf(classesAs("student")), classesAs("teacher").length], [["Fay", "fay", "F. Li", "FAY"], 1]);
});

for (const claimsWork of [true, false]) {
  inBrowser(
    `a student ${claimsWork ? "gets the" : "drops"} earlier work, but never another's room`,
    async (browser) => {
      expectStudent("Dev");
      Progress.load().change("quorums", () => ({ room: "solved" }));
      keepSolution({ key: "lesson-a", proof: {}, name: "", sentTo: [] });
      await visitor(browser).entrance.signInAs(browser.person("Fay"), { claimsWork });
      assert.deepEqual([readList(WAITING).length, unclaimed()], [Number(claimsWork), []]);
      assert.equal(Progress.load().lesson("quorums").room, null);
    },
  );
}

inBrowser("a sign-in says when it waits for the server", async (browser) => {
  browser.isOffline = true;
  void visitor(browser).entrance.signInAs(browser.teacher(), {});
  await settle();
  assert.deepEqual(browser.toasts, [t("sign_in.delayed")]);
});

// New classes

inBrowser("a new class is remembered, unless it's a copy of one that isn't", async (browser) => {
  const [guest, owner] = await addAll(browser.teacher({ id: "art", lasts: "session" }), browser.teacher({ id: "law" }));
  for (const [copy_of, lasts] of [
    [null, "remembered"],
    [owner.token, "remembered"],
    [guest.token, "session"],
  ]) {
    const teacher = browser.teacher({ lasts });
    browser.routes["POST classes"] = { class_id: "math", token: teacher.token };
    assert.deepEqual(await createClass("Math", copy_of), { id: "math", token: teacher.token });
    assert.deepEqual([signIns()[0], browser.sent("POST classes").at(-1).body], [teacher, { title: "Math", copy_of }]);
  }
});

inBrowser("a class that wasn't created signs no one in", async (browser) => {
  browser.routes["POST classes"] = inTurn(refusal("full"), null);
  assert.deepEqual(
    [await createClass("Math"), await createClass("Math"), signIns()],
    [refusal("full"), { error: null }, []],
  );
});

inBrowser("an account's new class lasts as long as its session, and needs no saved link", async (browser) => {
  const [teacher] = useAccount(browser, ["math", "art"]);
  browser.routes["POST classes"] = { class_id: "math", token: teacher.token, account: true };
  await createClass("Math");
  assert.deepEqual(signIns()[0], { ...teacher, title: "Math" });
  assert.deepEqual([teacher, browser.teacher({ id: "law" })].map(hasSaved), [true, false]);
});

inBrowser("without their own account, a teacher signs in first, and the tab keeps the title", async (browser) => {
  useAccount(browser, ["math"], false);
  for (const answer of [refusal("sign_in_first"), { class_id: "math", account: true }]) {
    browser.goTo("teach?new");
    browser.routes["POST classes"] = answer;
    assert.equal(await createClass("Math"), null);
    assert.equal(location.href, `${SITE}account?then=%2Fqs%2Fteach%3Fnew`);
    assert.deepEqual(Object.keys(sessionStorage), ["quorumscope.after_sign_in"]);
    assert.deepEqual([popPendingTitle(), popPendingTitle(), signIns()], ["Math", null, []]);
  }
});

// Accounts

inBrowser("the browser has an account's classes, and loses them with it", async (browser) => {
  const [own] = await addAll(browser.teacher({ id: "own" }));
  const classes = useAccount(browser, ["math", "art", "law", "music"]);
  assert.deepEqual([await syncAccount(), signIns()], [false, [own]]);
  assert.deepEqual([await syncAccount(true), signIns()], [true, [...classes, own]]);
  classes.splice(2);
  await syncAccount();
  browser.requests = [];
  await syncAccount();
  assert.deepEqual(
    browser.requests.map(({ headers }) => headers),
    [{ Accept: "application/json" }],
    "nothing has changed",
  );

  tokenFor("math", "teacher");
  browser.routes[CLASSES_OF_ACCOUNT] = inTurn(null, refusal("sign_in_first"));
  assert.deepEqual([await syncAccount(), signIns()], [false, [...classes, own]]);
  assert.deepEqual([await syncAccount(), signIns()], [false, [own]]);
  assert.deepEqual([browser.reloads, localStorage[EXPECTED]], [1, undefined]);
});

inBrowser("an unexpected account gets nothing, even if its cookie can't be deleted", async (browser) => {
  const classes = useAccount(browser, ["math"]);
  await syncAccount(true);
  useAccount(browser, ["planted"], false);
  browser.routes[END_ACCOUNT] = {};
  assert.deepEqual([await syncAccount(), signIns()], [false, classes]);
  assert.deepEqual(
    [browser.questions, browser.sent(END_ACCOUNT).length],
    [[t("account.unexpected", { name: "Ada" })], 1],
  );
});

inBrowser("an accepted account is only asked about once, even without storage", async (browser) => {
  useAccount(browser, [], false);
  browser.blockStorage();
  browser.agrees = true;
  assert.deepEqual([await syncAccount(true), await syncAccount(true), browser.questions.length], [true, true, 1]);
});

inBrowser("an account is expected after the form, or if the browser has one of its classes", async (browser) => {
  sessionStorage.setItem("quorumscope.signing-in", "1");
  browser.routes[CLASSES_OF_ACCOUNT] = refusal("sign_in_first");
  await syncAccount(true);
  for (const ids of [
    ["math", "art"],
    ["math", "law"],
  ]) {
    useAccount(browser, ids, false);
    assert.deepEqual([await syncAccount(true), Object.keys(sessionStorage)], [true, []]);
    assert.equal(localStorage[EXPECTED], browser.routes[CLASSES_OF_ACCOUNT].account.id);
  }
});

inBrowser("a teacher's page takes its account's new token, and starts over when there's none", async (browser) => {
  const [teacher] = useAccount(browser, ["math"]);
  const requests = await visitor(browser).entrance.enterClass("math", "teacher", true);
  browser.refuse(teacher, "signed_out");
  const [renewed] = useAccount(browser, ["math"]);
  await browser.pass(5000);
  assert.deepEqual([requests.token, browser.reloads], [renewed.token, 0]);

  browser.refuse(renewed, "signed_out");
  browser.routes[CLASSES_OF_ACCOUNT] = refusal("sign_in_first");
  document.hidden = true;
  await browser.pass(5000);
  assert.equal(browser.reloads, 0);
  await browser.fire("focus");
  assert.deepEqual([browser.reloads, signIns()], [1, []]);
});

inBrowser("before an account is deleted, the browser remembers its classes", async (browser) => {
  browser.routes[CLASSES_OF_ACCOUNT] = null;
  assert.equal(await keepAccountClasses(), false);
  const [teacher] = useAccount(browser, ["math"]);
  assert.deepEqual([await keepAccountClasses(), signIns()], [true, [{ ...teacher, lasts: "remembered" }]]);
  assert.ok(localStorage["quorumscope.classes"].includes(teacher.token));
});

// Signing out

/** Return a person whose link the server trades for a session, and the token of that. */
function withLink(browser, name, changes) {
  const person = { ...browser.person(name, changes), token: `link${name}.signature0-and-the-ending` };
  const session = `session${name}.signature0.${ending(person.token)}`;
  for (const token of [person.token, session])
    browser.holders.set(token, { id: person.id, title: person.title, role: person.role, name });
  browser.routes["POST classes/math/session"] = { token: session };
  browser.routes["POST classes/math/link"] = ({ body }) => ({
    link: person.token,
    next_link: body.tokens.includes(stubOf(person.token)) ? "next" : person.token,
  });
  return [person, session];
}

for (const endsLink of [true, false]) {
  inBrowser(
    `a sign-out ends the session, and ${endsLink ? "if they choose that" : "on its own never"} the opened link`,
    async (browser) => {
      const [fay, session] = withLink(browser, "Fay");
      assert.equal(await visitor(browser, REMEMBER).open(fay), session);
      const signOut = await openSignOut();
      assert.deepEqual(namesOf(signOut.withLeftLink(personOf(fay))), ["Fay"]);
      if (endsLink) signOut.linkChoices.set(linkChoiceOf(fay), "end");
      assert.equal(signOut.wayBack(fay), endsLink ? "next" : fay.token);
      await signOut.finish({});
      assert.deepEqual(new Set(endedStubs(browser)), new Set([session, fay.token].map(stubOf)));
      assert.deepEqual(keepsLinks(browser), [!endsLink]);
    },
  );
}

inBrowser(
  "signing out of an account asks about its class's link, which a co-teacher may have saved",
  async (browser) => {
    const [teacher] = withLink(browser, "", { role: "teacher" });
    useAccount(browser, ["math", "art"]);
    await syncAccount(true);
    await visitor(browser).open(teacher);
    const signOut = await openSignOut(true);
    assert.deepEqual(signOut.withLeftLink("account").map(personOf), ["math teacher"]);
    await signOut.finish({ endsAccount: true });
    assert.deepEqual(keepsLinks(browser), [true]);
  },
);

inBrowser("the next student can't end someone's link by signing them out", async (browser) => {
  await visitor(browser, REMEMBER).open(withLink(browser, "Fay")[0]);
  const dev = browser.person("Dev");
  browser.routes["POST classes/math/session"] = { token: dev.token };
  await visitor(browser, { endsOther: true }).open(dev);
  assert.deepEqual(keepsLinks(browser), [true]);
});

inBrowser("a student who joined with the code keeps the link that they've saved", async (browser) => {
  const [fay, session] = withLink(browser, "Fay");
  await visitor(browser).entrance.signInAs(fay, REMEMBER);
  await (await openSignOut()).finish({});
  assert.deepEqual(new Set(endedStubs(browser)), new Set([stubOf(session)]));
});

inBrowser("a token of version 4.0 becomes a session, and a later page finishes ending both", async (browser) => {
  const [fay, session] = withLink(browser, "Fay");
  await addSignIn(fay);
  assert.equal((await visitor(browser).entrance.enterClass("math", "student")).token, session);
  const signOut = await openSignOut();
  browser.isOffline = true;
  void signOut.finish({});
  await settle();
  assert.ok(![fay.token, session].some((token) => JSON.stringify(localStorage).includes(token)));

  Object.assign(browser, { isOffline: false, requests: [] });
  await (await loadAgain("lib/traces.js")).sendEndedTraces();
  assert.deepEqual(new Set(endedStubs(browser)), new Set([fay.token, session].map(stubOf)));
  await browser.pass(2000);
});

async function openSignOut(hasAccount = false) {
  const signOut = new SignOut(hasAccount);
  await signOut.load();
  return signOut;
}

inBrowser("by default, only earlier students stay, if their tokens can work again", async (browser) => {
  for (const code of ["revoked", "unknown_student", "unknown_class", "bad_token", "removed"]) {
    const [student] = await addAll(browser.person(code));
    browser.refuse(student, code);
  }
  await addAll({ ...browser.person("Fay"), name: "" }, browser.person("Dev"), browser.teacher(EARLIER));
  const signOut = await openSignOut();
  assert.deepEqual(namesOf(signOut.people), ["", "Dev", "Fay", "removed"]);
  assert.deepEqual(namesOf(signOut.staying), ["Fay", "removed"]);
  await signOut.finish({});
  assert.deepEqual(namesOf(signIns()), ["Fay", "removed"]);
});

inBrowser("by default, a sign-out only deletes the work of a student who isn't remembered", async (browser) => {
  const fay = browser.person("Fay");
  for (const lasts of ["session", "remembered"]) {
    await addSignIn({ ...fay, lasts });
    assert.equal((await openSignOut()).suggestsDeletingWork, lasts === "session");
  }
});

inBrowser("a class goes with its account, and a projector with its teacher", async (browser) => {
  const [teacher] = useAccount(browser, ["math"]);
  const [viewer, alone] = await addAll(...["math", "art"].map((id) => browser.person("", { id, role: "viewer" })));
  const signOut = await openSignOut(true);
  signOut.unchecked.add("account");
  assert.deepEqual([signOut.people, signOut.staying], [[alone], [teacher, viewer]]);
  assert.deepEqual(new SignOut(false).people, [teacher, alone]);
  signOut.unchecked.clear();
  await signOut.finish({ endsAccount: true });
  assert.deepEqual([{ ...localStorage }, browser.sent(END_ACCOUNT).length], [{ "quorumscope.classes": "[]" }, 1]);
});

inBrowser(
  "a sign-out deletes what belongs to the people who leave, and the progress if they say so",
  async (browser) => {
    const teachers = await addAll(browser.teacher(), browser.teacher({ id: "art" }));
    await addSignIn(browser.person("Fay"));
    for (const teacher of teachers) noteLinkSaved(teacher.id, teacher.token);
    keepSolution({ key: "lesson-a", name: "" });
    Object.assign(localStorage, { [EXPECTED]: "ada", "quorumscope.lab.vote": "code" });
    Object.assign(sessionStorage, { "quorumscope.draft": "1", other: "1" });
    const signOut = await openSignOut();
    signOut.unchecked.add(personOf(teachers[0]));
    await signOut.finish({});
    assert.deepEqual(
      [teachers.map(hasSaved), unclaimed(), Object.keys(sessionStorage)],
      [[true, false], [], ["other"]],
    );
    assert.deepEqual([localStorage[EXPECTED], localStorage["quorumscope.lab.vote"]], ["ada", "code"]);
    await signOut.finish({ endsProgress: true });
    assert.equal(localStorage["quorumscope.lab.vote"], undefined);
  },
);
