/** How a browser keeps its access tokens, who it sends them for, and how they end. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as requests from "../../../static/js/lib/class_requests.js";
import { fetchAnswer, fetchFrom, send, useEngine, useToken } from "../../../static/js/lib/http.js";
import {
  addSignIn,
  classesAs,
  ending,
  fromAccount,
  isListStored,
  leaveWith,
  loadSignIns,
  removeSignIns,
  signIns,
  syncCookies,
  tokenFor,
  updateSignIn,
} from "../../../static/js/lib/sign_ins.js";
import { t } from "../../../static/js/lib/words.js";
import { addAll, inBrowser, inTurn, loadAgain, refusal, SITE, settle } from "../../support/page/fake_browser.js";

const CLASSES = "quorumscope.classes";
const SIGNING_OUT = "quorumscope.signing-out";
const COOKIES = "POST classes/cookies";
const END_ACCOUNT = "DELETE account/session";
const earlier = (signIn) => ({ ...signIn, isCurrent: false });
const tokensOf = (list) => list.map(({ token }) => token);

async function newPage() {
  const page = await loadAgain("lib/sign_ins.js");
  await page.loadSignIns();
  return page;
}

// The list

inBrowser("only a remembered token is stored, and an account's has no cookie", async (browser) => {
  const people = ["remembered", "session", "account"].map((lasts) => browser.teacher({ id: lasts, lasts }));
  const [remembered, session, account] = await addAll(...people);
  assert.deepEqual(
    people.filter(({ token }) => localStorage[CLASSES].includes(token)),
    [remembered],
  );
  assert.deepEqual(
    browser.cookies.map(({ token, is_remembered }) => [token, is_remembered]),
    [
      [session.token, false],
      [remembered.token, true],
    ],
  );
  assert.deepEqual([signIns(), fromAccount()], [[account, session, remembered], [account]]);
  const page = await newPage();
  assert.deepEqual(page.signIns(), [session, remembered]);
  assert.deepEqual(tokensOf(page.fromAccount()), [account.token.slice(-6)]);
  await addSignIn(browser.person("Fay", { lasts: "session" }));
  assert.ok(!JSON.stringify(browser.sent(COOKIES)).includes(ending(account.token)));
});

inBrowser("a sign-in for the session ends with its cookie, and a remembered one doesn't need any", async (browser) => {
  const [fay] = await addAll(
    browser.person("Fay"),
    browser.teacher({ lasts: "session" }),
    browser.teacher({ id: "art", lasts: "session" }),
  );
  browser.routes[COOKIES] = [];
  assert.deepEqual((await newPage()).signIns(), [fay]);
  browser.requests = [];
  await loadSignIns();
  assert.deepEqual([signIns(), browser.requests], [[fay], []]);
});

inBrowser("a sign-in for the session waits for its cookie, and so does the next page", async (browser) => {
  browser.isOffline = true;
  const [teacher] = await addAll(browser.teacher());
  const fay = browser.person("Fay", { lasts: "session" });
  let delays = 0;
  void addSignIn(fay, () => delays++);
  await browser.pass(2000);
  assert.deepEqual([signIns(), delays], [[teacher], 2]);
  browser.isOffline = false;
  await browser.pass(2000);

  browser.routes[COOKIES] = inTurn(refusal("busy"), browser.cookies);
  const page = await loadAgain("lib/sign_ins.js");
  void page.loadSignIns();
  await browser.pass(2000);
  assert.deepEqual(page.signIns(), [fay, teacher]);
});

inBrowser(
  "a new student takes over their class only, and a teacher's new link replaces the old one",
  async (browser) => {
    const [art, fay] = await addAll(browser.person("Fay", { id: "art" }), browser.person("Fay"), browser.teacher());
    const [teacher, dev] = await addAll(browser.teacher(), browser.person("Dev"));
    assert.deepEqual(signIns(), [dev, teacher, earlier(fay), art]);
    assert.deepEqual(classesAs("student"), [dev, art]);
    assert.deepEqual([tokenFor("art", "student"), tokenFor("art", "teacher")], [art.token, ""]);
  },
);

inBrowser("cookies bring a lost list back, but only a projector needn't confirm", async (browser) => {
  const [fay, dev, viewer] = await addAll(
    browser.person("Fay", { lasts: "session" }),
    browser.person("Dev"),
    browser.person("", { role: "viewer" }),
  );
  localStorage.clear();
  browser.isOffline = true;
  assert.equal(await syncCookies(), false);
  browser.isOffline = false;
  assert.equal(await syncCookies(), true);
  localStorage.clear();
  await loadSignIns();
  assert.deepEqual(
    signIns(),
    [earlier(dev), viewer, earlier(fay)].map((signIn) => ({ ...signIn, name: "", title: "" })),
  );
  assert.ok(!localStorage[CLASSES].includes(fay.token));
});

inBrowser("cookies add nothing to a list, even one that another tab has only just made", async (browser) => {
  browser.exchangeCookies([browser.person("Planted")]);
  const loading = loadSignIns();
  localStorage.setItem(CLASSES, "[]");
  await loading;
  Object.assign(document, { cookie: "quorumscope_class.math.student=planted" });
  await loadSignIns();
  assert.deepEqual([signIns(), browser.cookies], [[], []]);
});

inBrowser(
  "with more than 20, the tokens without another copy keep their cookies, unless they're projectors'",
  async (browser) => {
    const [fay] = await addAll(browser.person("Fay", { lasts: "session" }));
    const teachers = await addAll(...Array.from({ length: 20 }, (_, i) => browser.teacher({ id: `class-${i}` })));
    await addSignIn(browser.person("", { role: "viewer", lasts: "session" }));
    assert.deepEqual(tokensOf(browser.cookies), tokensOf([fay, ...teachers.slice(1).reverse()]));
  },
);

inBrowser("an older version's list is read, without its damaged entries", async () => {
  const known = { title: "Old", tokens: { teacher: "teachers-token", student: "students-token" } };
  localStorage.setItem(CLASSES, JSON.stringify([null, [7, known], ["cut"], ["math", known], ["art", known]]));
  const signIn = { id: "math", title: "Old", role: "teacher", name: "", token: "teachers-token", isCurrent: true };
  assert.deepEqual([signIns().length, signIns()[0]], [4, { ...signIn, lasts: "remembered" }]);
  localStorage.setItem("quorumscope.account", '{"classes": ["math"]}');
  await syncCookies();
  assert.deepEqual([fromAccount(), Object.keys(localStorage)], [[{ ...signIn, lasts: "account" }], [CLASSES]]);
});

inBrowser("if the storage is full, the page keeps the list, and deletes nothing that's stored", async (browser) => {
  assert.equal(isListStored(), true);
  localStorage.setItem("quorumscope.account", "{}");
  localStorage.fillUp();
  const people = await addAll(browser.person("Fay"));
  assert.deepEqual([signIns(), isListStored(), tokensOf(browser.cookies)], [people, false, tokensOf(people)]);
  assert.equal(localStorage["quorumscope.account"], "{}");
});

inBrowser("a site without a server has no sign-ins, and its engine answers all requests", async (browser) => {
  await addSignIn(browser.person("Fay"));
  browser.requests = [];
  useEngine({ fetch: (path) => `local ${path}` });
  assert.deepEqual(signIns(), []);
  localStorage.clear();
  await loadSignIns();
  assert.deepEqual([fetchFrom("guarantees"), browser.requests], ["local guarantees", []]);
});

// Their end

inBrowser("a projector is only signed out with the teacher of its class", async (browser) => {
  const viewer = (id) => browser.person("", { id, role: "viewer" });
  const staying = await addAll(viewer("art"), browser.teacher({ id: "art" }), browser.person("Fay"));
  const leaving = await addAll(browser.person("Dev", { id: "art" }), browser.teacher({ lasts: "session" }));
  await addSignIn(viewer("math"));
  await removeSignIns(({ token }) => tokensOf(leaving).includes(token));
  assert.deepEqual(signIns(), staying.toReversed());
  assert.deepEqual([tokensOf(browser.cookies).sort(), localStorage[SIGNING_OUT]], [tokensOf(staying), undefined]);
});

for (const endsAccount of [false, true]) {
  inBrowser(`the next page finishes a sign-out ${endsAccount ? "with" : "without"} an account`, async (browser) => {
    await addSignIn(browser.person("Fay"));
    browser.isOffline = true;
    void removeSignIns(() => true, { endsAccount });
    void removeSignIns(() => true);
    await settle();
    assert.deepEqual([signIns(), browser.cookies.length], [[], 1]);
    browser.isOffline = false;
    browser.requests = [];
    browser.routes[END_ACCOUNT] = {};
    await loadSignIns();
    await settle();
    assert.deepEqual([browser.cookies, localStorage[SIGNING_OUT]], [[], undefined]);
    assert.deepEqual([browser.sent(END_ACCOUNT).length, browser.reloads], endsAccount ? [1, 1] : [0, 0]);
  });
}

inBrowser("a sign-out lasts until the server has ended the account's session, or has no accounts", async (browser) => {
  browser.routes[END_ACCOUNT] = inTurn(null, { status: 500 }, {}, { status: 404 });
  browser.routes[COOKIES] = inTurn(null, []);
  const news = [];
  void removeSignIns(() => true, { endsAccount: true, onDelay: () => news.push("delay") }).then(() =>
    news.push("done"),
  );
  for (let tries = 0; tries < 3; tries++) await browser.pass(2000);
  assert.deepEqual(news, ["delay", "delay", "delay", "done"]);
});

inBrowser("a sign-out doesn't mark another tab's as finished", async () => {
  const removing = removeSignIns(() => true);
  localStorage.setItem(SIGNING_OUT, "account");
  await removing;
  assert.equal(localStorage[SIGNING_OUT], "account");
});

for (const event of ["storage", "pageshow"]) {
  inBrowser(`on ${event}, a page starts over if someone who it has acted for is gone`, async (browser) => {
    const [fay, unused] = await addAll(browser.person("Fay"), browser.teacher({ id: "art" }), browser.teacher());
    const page = await newPage();
    for (const role of ["student", "teacher"]) page.tokenFor("math", role);
    Object.assign(sessionStorage, { "quorumscope.draft": "1", other: "1" });
    updateSignIn(unused, { isCurrent: false });
    leaveWith([earlier(unused)]);
    await browser.fire(event);
    assert.deepEqual([browser.reloads, page.isSignedOut], [0, false]);

    updateSignIn(fay, { isCurrent: false });
    await browser.fire(event);
    await browser.fire(event);
    assert.deepEqual([browser.reloads, page.isSignedOut, document.body.style.display], [1, true, "none"]);
    assert.deepEqual(Object.keys(sessionStorage), ["other"]);
  });
}

// Requests

inBrowser("a request has the page's language and token, unless it brings its own", async (browser) => {
  Object.assign(browser.routes, { "POST check": { ok: 1 }, "GET log": "text", "GET classes/art": {} });
  assert.deepEqual(await send("check", { w: 2 }), { ok: 1 });
  useToken("pages");
  await send("check", {});
  await fetchFrom("log");
  await new requests.ClassRequests("art", "own").ask();
  const [first, , , last] = browser.requests;
  assert.deepEqual(tokensOf(browser.requests), [undefined, "pages", "pages", "own"]);
  assert.deepEqual([first.url.href, first.body], [`${SITE}check?lang=en`, { w: 2 }]);
  for (const { headers } of [first, last]) assert.equal(headers.Accept, "application/json");
  browser.isOffline = true;
  assert.deepEqual(await fetchAnswer("log"), { error: null });
});

inBrowser("a teacher sees why a command has failed", async (browser) => {
  const math = new requests.ClassRequests("math", "secret");
  browser.routes["POST classes/math/commands"] = inTurn({ seq: 1 }, refusal("closed"), null);
  for (const answer of [{ seq: 1 }, null, null]) assert.deepEqual(await math.do({ type: "admit" }), answer);
  assert.deepEqual(browser.requests[0].body, { command: { type: "admit" } });
  assert.deepEqual(browser.toasts, ["Refused: closed", t("class.no_answer")]);
});

inBrowser("a refusal is never saved as a file", async (browser) => {
  browser.routes["GET classes/math/points"] = inTurn("Fay,1", refusal("revoked"), null);
  for (const name of ["a.csv", "b.csv", "c.csv"])
    await new requests.ClassRequests("math", "secret").save("points", name);
  assert.deepEqual([browser.downloads, browser.toasts], [["a.csv"], ["Refused: revoked", t("class.no_answer")]]);
});

inBrowser("the server has the current names of students whose tokens work", async (browser) => {
  const [teacher, dev, fay] = [browser.teacher(), browser.person("Dev"), browser.person("Fay")];
  await addAll(teacher, dev, { ...fay, name: "", title: "" });
  browser.refuse(dev);
  browser.holders.get(dev.token).name = undefined;
  assert.deepEqual(await requests.updateNames(), new Set([fay.token]));
  assert.deepEqual(signIns(), [fay, earlier(dev), teacher]);
});

inBrowser("the latest of the earlier people whose token works can return", async (browser) => {
  const [, fay, revoked] = await addAll(...["Eve", "Fay", "Max", "Dev"].map((name) => browser.person(name)));
  const [, art] = await addAll(earlier(browser.teacher()), earlier(browser.person("Ada", { id: "art" })));
  browser.refuse(revoked);
  assert.deepEqual(await requests.whoCanReturn("student", "math"), earlier(fay));
  assert.deepEqual(await requests.whoCanReturn("student"), art);
});

test("a request is repeated while the server can't take it, but only twice if it fails there", () => {
  const repeats = (answer) => [2, 3].map((failures) => requests.mayRetry(answer, failures));
  const temporary = ["moved", "not_stored", "disk_full", "busy"].map((code) => refusal(code));
  for (const answer of [{ error: null }, refusal("too_fast", { retry_s: 1 }), ...temporary])
    assert.deepEqual(repeats(answer), [true, true]);
  for (const code of ["internal", "took_too_long"]) assert.deepEqual(repeats(refusal(code)), [true, false]);
  for (const answer of [{}, refusal("revoked")]) assert.deepEqual(repeats(answer), [false, false]);
});

inBrowser("a class's pages name files, chapters, and dates", () => {
  assert.deepEqual(
    ["¿Año 2: réplicas?", "?"].map((title) => requests.fileName(title, "points")),
    ["Año-2-réplicas-points", "class-points"],
  );
  assert.equal(requests.chapterName({ title: "Quorums" }), "Quorums");
  assert.match(requests.chapterName({ number: 2, title: "Quorums" }), /2.*Quorums/);
  const due_ms = new Date(2099, 2, 4, 12, 30).getTime();
  assert.equal(requests.day(due_ms), "Mar 4");
  assert.match(requests.moment(due_ms), /^Mar 4, 2099, 12:30\sPM$/);
});

test("a lecture only skips optional exercises", () => {
  const items = [{ kind: "exercise", is_optional: true }, { kind: "exercise" }, { kind: "lesson", is_optional: true }];
  assert.deepEqual(items.map(requests.isTaught), [false, true, true]);
});

inBrowser("a chapter's draft belongs to its tab", () => {
  assert.equal(requests.storedDraft(), null);
  sessionStorage.setItem("quorumscope.draft", '{"id": "own"}');
  assert.deepEqual(requests.storedDraft(), { id: "own" });
});
