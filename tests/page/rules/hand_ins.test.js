/** No work gets lost on its way to a class, and none counts for someone else. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  addressFor,
  handIn,
  handInWaiting,
  joinedClasses,
  loadStudent,
  openAssignment,
  resultText,
} from "../../../static/js/learner/hand_in.js";
import { Progress } from "../../../static/js/learner/progress.js";
import * as work from "../../../static/js/learner/stored_work.js";
import { deleteAllWork } from "../../../static/js/learner/work.js";
import { assignment, isAssigned } from "../../../static/js/lib/assignment.js";
import { useEngine } from "../../../static/js/lib/http.js";
import { addSignIn, classesAs, ending, removeSignIns } from "../../../static/js/lib/sign_ins.js";
import { readList } from "../../../static/js/lib/storage.js";
import { t } from "../../../static/js/lib/words.js";
import { addAll, inBrowser, inTurn, refusal, settle } from "../../support/page/fake_browser.js";

const WAITING = "quorumscope.hand-ins";
const LAST_NAME = "quorumscope.student";
const PROOF = { type: "log", log: "solved" };
const RECEIPT = { receipt: "R1", result: { word: "solved" } };
const LESSON = { key: "lesson-quorums", path: "lessons/quorums" };
const EXERCISE = { key: "vote", path: "lab#vote" };
const TO_LESSON = "POST classes/math/solutions/lesson-quorums";
const TO_EXERCISE = "POST classes/math/assignments/one/vote";

const code = (source, passes = true) => ({ type: "code", source, passes });
const waiting = () => readList(WAITING).map((entry) => JSON.parse(entry));
const leaveWaiting = (...entries) =>
  localStorage.setItem(WAITING, JSON.stringify(entries.map((entry) => JSON.stringify(entry))));
const solutions = () => readList("quorumscope.solutions");
const proofsTo = (browser, route) => browser.sent(route).map(({ body, token }) => [body.proof, token]);

// On the way

inBrowser("a proof waits in the browser, without its token, until the server has answered", async (browser) => {
  const { token } = browser.person("Fay");
  browser.routes[TO_EXERCISE] = inTurn(null, refusal("busy"), RECEIPT);
  let delays = 0;
  const answer = handIn("math/one/vote", PROOF, token, () => delays++);
  await browser.pass(2000);
  assert.deepEqual([waiting(), delays], [[["math/one/vote", PROOF, ending(token)]], 2]);
  await browser.pass(2000);
  assert.deepEqual([await answer, waiting()], [RECEIPT, []]);
  assert.deepEqual(proofsTo(browser, TO_EXERCISE), Array(3).fill([PROOF, token]));
});

inBrowser("the server may fail three times with a proof, however long it was away before", async (browser) => {
  browser.routes[TO_EXERCISE] = inTurn(null, null, refusal("took_too_long"));
  const answer = handIn("math/one/vote", PROOF, "secret");
  for (let tries = 0; tries < 6; tries++) await browser.pass(2000);
  assert.deepEqual([browser.requests.length, waiting()], [5, []]);
  assert.deepEqual(await answer, refusal("took_too_long"));
});

inBrowser("newer code only replaces the same student's, for the same item, with the same outcome", async (browser) => {
  browser.isOffline = true;
  const kept = [
    ["math/one/other", code("a"), "fay"],
    ["math/one/vote", code("b"), "dev"],
    ["math/one/vote", code("c", false), "fay"],
    ["math/one/vote", PROOF, "fay"],
    ["math/one/vote", { ...PROOF, log: "again" }, "fay"],
    ["math/one/vote", code("new"), "fay"],
  ];
  const replaced = handIn("math/one/vote", code("old"), "fay");
  for (const entry of kept) void handIn(...entry);
  assert.deepEqual(waiting(), kept);
  browser.requests = [];
  await browser.pass(2000);
  assert.deepEqual(
    browser.requests.map(({ body }) => body.proof),
    kept.map(([, proof]) => proof),
  );
  assert.deepEqual(await replaced, {});
});

for (const [name, proof, prepare] of [
  ["code that couldn't be stored", code("long"), () => localStorage.fillUp()],
  ["a log that another tab has taken off the list", PROOF, () => {}],
]) {
  inBrowser(`${name} still gets its receipt`, async (browser) => {
    prepare();
    browser.routes[TO_EXERCISE] = inTurn(null, RECEIPT);
    const answer = handIn("math/one/vote", proof, "secret");
    localStorage.clear();
    await browser.pass(2000);
    assert.deepEqual(await answer, RECEIPT);
  });
}

inBrowser("a later page sends each waiting proof for its author, once they're back", async (browser) => {
  const [fay] = await addAll(browser.person("Fay"), browser.person("Dev"));
  const away = ["math/one/vote", PROOF, "absent"];
  leaveWaiting(away, ["math//lesson-quorums", PROOF, ending(fay.token)], ["math/one/vote", PROOF, "token-of-3.0"]);
  Object.assign(browser.routes, { [TO_LESSON]: RECEIPT, [TO_EXERCISE]: refusal("withdrawn") });
  let answers = 0;
  await handInWaiting(undefined, () => answers++);
  await settle();
  assert.deepEqual(proofsTo(browser, TO_LESSON), [[PROOF, fay.token]]);
  assert.deepEqual(proofsTo(browser, TO_EXERCISE), [[PROOF, "token-of-3.0"]]);
  assert.deepEqual([waiting(), answers, browser.toasts], [[away], 2, ["Refused: withdrawn"]]);
});

test("a result says whether it's late, and whether it counts anyway", () => {
  const late = { word: "solved", is_late: true };
  const results = [
    null,
    { word: "wrong", is_counted: true },
    { ...late, is_counted: true },
    { ...late, is_after_answer: true },
  ];
  assert.deepEqual(results.map(resultText), [
    "To do",
    "Wrong",
    "Solved, late but counted",
    "Solved, after the answer was shown",
  ]);
});

// A page's assignment

/** Put Fay into a class that has assigned a lesson and an exercise. */
async function enroll(browser, changes, results = {}) {
  const [fay] = await addAll(browser.person("Fay", changes));
  const assignments = [{ chapter: "one", items: [LESSON, EXERCISE], results }];
  browser.routes[`GET classes/${fay.id}/assignments`] = { name: "Fay", assignments };
  for (const route of [TO_LESSON, TO_EXERCISE]) browser.routes[route.replace("math", fay.id)] = RECEIPT;
  return fay;
}

/** Open a page, and return what its header shows. */
async function open(browser, path, item) {
  browser.goTo(item ? addressFor(path, item) : path);
  const header = {};
  await openAssignment({
    hide: () => delete header.link,
    showReturn: ({ name }) => Object.assign(header, { link: `continue as ${name}` }),
    showClass: (id, isNamed) => Object.assign(header, { link: id, isNamed }),
    showStatus: (status, isDone) => Object.assign(header, { status, isDone }),
  });
  return header;
}

inBrowser("a page is assigned by its address, however the student got there", async (browser) => {
  await enroll(browser, {}, { vote: { word: "not_passing" } });
  assert.deepEqual(await open(browser, "lessons/quorums#puzzle"), {
    link: "math",
    isNamed: false,
    status: "To do",
    isDone: false,
  });
  assert.equal(isAssigned(), true);
  assert.deepEqual([await open(browser, "lab"), isAssigned()], [{}, false]);
  location.hash = "#vote";
  assert.equal(isAssigned(), true);
  const status = t("hand_in.result.not_passing");
  assert.deepEqual(await open(browser, "lab", "math/one/vote"), { link: "math", isNamed: true, status, isDone: false });
  assert.deepEqual(browser.toasts, []);
});

inBrowser("an address can't name anything but an item", async (browser) => {
  for (const item of ["../math/one/vote", "math/one/vote/..", "math/one/"])
    assert.deepEqual([await open(browser, "lab", item), isAssigned()], [{}, false]);
});

inBrowser("a site without a server hands nothing in", async (browser) => {
  useEngine({});
  assert.deepEqual([await open(browser, "lab", "math/one/vote"), assignment, isAssigned()], [{}, null, false]);
});

inBrowser("opening a page sends what's waiting", async (browser) => {
  const fay = await enroll(browser);
  leaveWaiting(["math/one/vote", PROOF, ending(fay.token)]);
  await open(browser, "lab");
  await settle();
  assert.deepEqual(waiting(), []);
});

inBrowser("a class only drops out if it's gone, or has never known the token", async (browser) => {
  const { id, token } = await enroll(browser);
  browser.routes["GET classes/math/assignments"] = inTurn(
    refusal("unknown_class"),
    refusal("bad_token"),
    refusal("revoked"),
    null,
  );
  const kept = [{ id, token, sheet: null }];
  for (const expected of [[], [], kept, kept]) assert.deepEqual(await joinedClasses(), expected);
});

inBrowser("a lesson's solution goes to all classes, and is kept for those that don't have it", async (browser) => {
  await enroll(browser, { id: "art" });
  const fay = await enroll(browser);
  browser.routes[TO_LESSON] = inTurn(null, RECEIPT);
  browser.routes[TO_LESSON.replace("math", "art")] = refusal("revoked");
  const header = await open(browser, LESSON.path);
  void assignment.handIn(PROOF);
  await browser.pass(2000);
  assert.deepEqual(browser.toasts, [t("hand_in.delayed"), "Refused: revoked", "Handed in for Fay: Solved."]);
  assert.deepEqual([header.status, header.isDone], ["Solved", true]);
  assert.deepEqual(solutions(), [
    { key: LESSON.key, proof: PROOF, name: "Fay", likelyName: null, sentTo: [ending(fay.token)] },
  ]);
  assert.equal(browser.sent("GET classes/math/assignments").length, 1);
});

inBrowser("a challenge that isn't assigned is handed in quietly", async (browser) => {
  const fay = await enroll(browser);
  browser.routes["POST classes/math/solutions/challenge-slow_mail"] = { ...RECEIPT, receipt: null };
  const header = await open(browser, "challenges/slow_mail");
  await assignment.handIn(PROOF);
  assert.deepEqual([header, browser.toasts, solutions()[0].sentTo], [{}, [], [ending(fay.token)]]);
});

inBrowser("other work only goes where it's assigned", async (browser) => {
  const fay = await enroll(browser);
  for (const path of [
    "lessons/own-quorums",
    "class/lessons/quorums",
    "lessons/quorums/print",
    "lab#other",
    "lab#vote",
  ]) {
    await open(browser, path);
    await assignment.handIn(code(path));
  }
  await open(browser, "lab", "math/one/vote");
  await assignment.handIn(code("named"));
  assert.deepEqual(proofsTo(browser, TO_EXERCISE), [
    [code("lab#vote"), fay.token],
    [code("named"), fay.token],
  ]);
  assert.deepEqual(solutions(), []);
});

for (const [id, chapter, key] of [
  ["art", "one", "vote"],
  ["math", "two", "vote"],
  ["math", "one", "gone"],
]) {
  inBrowser(`the server says why ${id}/${chapter}/${key} doesn't count`, async (browser) => {
    const fay = await enroll(browser);
    const route = `POST classes/${id}/assignments/${chapter}/${key}`;
    browser.routes[route] = inTurn(null, refusal("withdrawn"));
    const header = await open(browser, "lab", `${id}/${chapter}/${key}`);
    assert.deepEqual([isAssigned(), browser.toasts], [true, id === fay.id ? [] : [t("assignment.join_first")]]);
    void assignment.handIn(PROOF);
    await settle();
    assert.equal(header.status, "Sending…");
    await browser.pass(2000);
    assert.deepEqual([header.status, browser.sent(route)[0].token], ["Not accepted", id === fay.id ? fay.token : ""]);
  });
}

inBrowser("even without the server's sheet, a student's solution never becomes free to claim", async (browser) => {
  await enroll(browser);
  browser.routes["GET classes/math/assignments"] = null;
  await open(browser, LESSON.path);
  await assignment.handIn(PROOF);
  assert.deepEqual([work.unclaimed(), browser.toasts], [[], ["Handed in: Solved."]]);
  work.expectStudent("Fay");
  await assignment.handIn(PROOF);
  assert.equal(solutions()[0].name, "Fay");
});

inBrowser("a student who hasn't confirmed hands in nothing, until they do so in another tab", async (browser) => {
  const fay = await enroll(browser, { isCurrent: false });
  const header = await open(browser, LESSON.path);
  await assignment.handIn(PROOF);
  assert.deepEqual([header, browser.questions], [{ link: "continue as Fay" }, []]);
  assert.deepEqual(solutions(), [{ key: LESSON.key, proof: PROOF, name: "", likelyName: "Fay", sentTo: [] }]);
  await addSignIn({ ...fay, isCurrent: true });
  await assignment.handIn(PROOF);
  assert.deepEqual([header.link, proofsTo(browser, TO_LESSON)], ["math", [[PROOF, fay.token]]]);
  assert.deepEqual(browser.toasts, [t("hand_in.confirm_first", fay), "Handed in for Fay: Solved."]);
});

inBrowser("nothing is handed in for a student who has signed out since", async (browser) => {
  await enroll(browser);
  const header = await open(browser, LESSON.path);
  await removeSignIns(() => true);
  await assignment.handIn(PROOF);
  assert.deepEqual([header.link, browser.sent(TO_LESSON), browser.toasts], [undefined, [], []]);
});

inBrowser("without storage, a page asks who hands in, until they agree", async (browser) => {
  browser.blockStorage();
  await loadStudent();
  const earlier = (name, id) => browser.person(name, { id, isCurrent: false });
  const [, math, art] = await addAll(
    earlier("Fay", "math"),
    earlier("Fay", "math"),
    earlier("fay", "art"),
    earlier("Dev", "law"),
  );
  browser.goTo(addressFor("lab", "math/one/vote"));
  await loadStudent();
  assert.deepEqual(classesAs("student"), []);
  browser.agrees = true;
  await loadStudent();
  await loadStudent();
  assert.deepEqual(
    classesAs("student").map(({ token }) => token),
    [art.token, math.token],
  );
  assert.deepEqual(browser.questions, Array(2).fill(t("hand_in.no_storage", math)));
});

// A shared computer

const roomOfLesson = () => Progress.load().lesson("quorums").room;
const keysOf = (list) => list.map(({ key }) => key);

function leaveWork() {
  Progress.load().change("quorums", () => ({ room: "solved" }));
  for (const [key, name, likelyName] of [
    ["fays", "Fay", "Dev"],
    ["devs", "Dev"],
    ["likely-fays", "", "Fay"],
    ["likely-devs", "", "Dev"],
    ["anyones", ""],
  ])
    work.keepSolution({ key, proof: PROOF, name, likelyName, sentTo: ["before"] });
}

inBrowser("a lesson's room only stays for the same student", () => {
  leaveWork();
  for (const [name, room] of [
    ["Fay", "solved"],
    ["FAY", "solved"],
    ["Dev", null],
  ]) {
    work.expectStudent(name);
    assert.equal(roomOfLesson(), room);
  }
});

inBrowser("a student's own solutions go to each new class once", () => {
  leaveWork();
  for (const id of ["math", "art", "math"]) work.adoptSolutions({ id, token: `secret.${id.padEnd(6, "0")}` }, "fay");
  assert.deepEqual(waiting(), [
    ["math//fays", PROOF, "math00"],
    ["art//fays", PROOF, "art000"],
  ]);
  assert.equal(localStorage[LAST_NAME], "fay");
});

inBrowser("only solutions without a name can be claimed", () => {
  leaveWork();
  work.claimSolutions("Eve");
  work.disclaimSolutions("Eve");
  assert.deepEqual(
    [solutions().map(({ name }) => name), roomOfLesson()],
    [["Fay", "Dev", "Eve", "Eve", "Eve"], "solved"],
  );
});

inBrowser("solutions that a student disclaims are deleted, unless they're likely another's", () => {
  leaveWork();
  work.disclaimSolutions("Fay");
  assert.deepEqual([keysOf(solutions()), roomOfLesson()], [["fays", "devs", "likely-devs"], null]);
});

inBrowser("after a sign-out, only the work of students who stay is left", (browser) => {
  const [fay, dev, teacher] = [browser.person("Fay"), browser.person("Dev"), browser.teacher()];
  const [fays, older, devs] = [ending(fay.token), fay.token, ending(dev.token)].map((author) => [
    "math//a",
    PROOF,
    author,
  ]);
  work.expectStudent("Dev");
  leaveWork();
  leaveWaiting(fays, older, devs);
  work.forgetWork([fay, teacher]);
  assert.deepEqual(
    [waiting(), keysOf(solutions()), roomOfLesson()],
    [[fays, older], ["fays", "likely-fays", "anyones"], null],
  );
  work.forgetWork([teacher]);
  assert.deepEqual(Object.keys(localStorage), ["quorumscope.progress"]);
});

inBrowser("deleting the progress leaves the settings", () => {
  for (const name of ["progress", "challenge.mail", "lab.vote", "rooms", "theme"])
    localStorage.setItem(`quorumscope.${name}`, "1");
  deleteAllWork();
  assert.deepEqual(Object.keys(localStorage), ["quorumscope.theme"]);
});
