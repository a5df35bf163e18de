/** The list that decides who a browser is, with the real server's cookies. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Window } from "happy-dom";

const SERVER = process.env.TEST_SERVER ?? "";
const CLASSES = "quorumscope.classes";
let pageCount = 0;

/** @param {string} path @param {object} body @returns {Promise<any>} */
async function post(path, body) {
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  return (await fetch(SERVER + path, request)).json();
}

const { class_id: id, code, token: teacher } = await post("classes", { title: "Quorums" });
const fay = (await post(`classes/${id}/members`, { code, name: "Fay" })).token;
const dev = (await post(`classes/${id}/members`, { code, name: "Dev" })).token;

/** @param {string} token @returns {any} */
const student = (token, lasts = "remembered") => ({
  id,
  title: "",
  role: "student",
  name: "",
  token,
  lasts,
  isCurrent: true,
});

/** @param {object} signIn */
const unconfirmed = (signIn) => ({ ...signIn, isCurrent: false });

/** Run a test in a new browser. @param {string} name @param {(window: Window) => Promise<void>} run */
function inBrowser(name, run) {
  test(name, async (context) => {
    const window = new Window({ url: `${SERVER}es/join` });
    const { document, location, localStorage } = window;
    document.documentElement.dataset.top = new URL(SERVER).pathname;
    const globals = { document, location, localStorage, fetch: window.fetch.bind(window), addEventListener() {} };
    for (const [key, value] of Object.entries(globals)) {
      const before = Object.getOwnPropertyDescriptor(globalThis, key) ?? { value: undefined };
      Object.defineProperty(globalThis, key, { value, configurable: true, writable: true });
      context.after(() => Object.defineProperty(globalThis, key, before));
    }
    await run(window);
  });
}

/** @returns {Promise<typeof import("../../../static/js/lib/sign_ins.js")>} */
async function newPage() {
  const page = await import(`../../../static/js/lib/sign_ins.js?${pageCount++}`);
  await page.loadSignIns();
  return page;
}

const studentNow = async () => (await newPage()).tokenFor(id, "student");

/** @param {Window} window @param {string} token */
function setOldCookie({ document }, token) {
  document.cookie = `quorumscope_class.${id}.student=${token}; Path=${new URL(SERVER).pathname}`;
}

inBrowser("a token for the session is only in its cookie, and ends with it", async ({ localStorage }) => {
  await (await newPage()).addSignIn(student(fay, "session"));
  assert.ok(!localStorage.getItem(CLASSES)?.includes(fay));
  assert.equal(await studentNow(), fay);
  await post("classes/cookies", { keep: [] });
  assert.equal(await studentNow(), "");
  assert.equal(localStorage.getItem(CLASSES), "[]");
});

inBrowser(
  "the earlier student is kept but never takes over, even after a loss of storage",
  async ({ localStorage }) => {
    for (const signIn of [student(fay), student(dev, "session")]) await (await newPage()).addSignIn(signIn);
    localStorage.clear();
    const page = await newPage();
    assert.deepEqual(page.signIns(), [student(dev, "session"), student(fay)].map(unconfirmed));
    await page.removeSignIns(({ token }) => token === dev);
    localStorage.clear();
    assert.deepEqual((await newPage()).signIns(), [{ ...student(fay), isCurrent: false }]);
  },
);

inBrowser("an old cookie in a browser without storage waits for a confirmation, and is replaced", async (window) => {
  setOldCookie(window, fay);
  assert.deepEqual((await newPage()).signIns(), [unconfirmed(student(fay))]);
  assert.equal(window.document.cookie, "");
  window.localStorage.clear();
  assert.deepEqual((await newPage()).signIns(), [unconfirmed(student(fay))]);
});

inBrowser("a planted cookie doesn't sign in a browser that has been here", async (window) => {
  await newPage();
  setOldCookie(window, dev);
  assert.equal(await studentNow(), "");
  assert.equal(window.document.cookie, "");
});

inBrowser("without storage, neither of two rival cookies wins", async (window) => {
  await (await newPage()).addSignIn(student(fay));
  window.localStorage.clear();
  setOldCookie(window, dev);
  assert.equal(await studentNow(), "");
  assert.equal((await newPage()).signIns().length, 2);
});

inBrowser(
  "an older version's list stays readable, and its account's classes get no cookie",
  async ({ localStorage }) => {
    localStorage.setItem(CLASSES, JSON.stringify([[id, { title: "", tokens: { teacher, student: fay } }]]));
    localStorage.setItem("quorumscope.account", JSON.stringify({ account: "ada", classes: [id] }));
    await (await newPage()).syncCookies();
    assert.equal((await newPage()).tokenFor(id, "teacher"), teacher);
    localStorage.clear();
    assert.deepEqual((await newPage()).signIns(), [unconfirmed(student(fay))]);
  },
);

inBrowser("a stranger's links for projectors don't push out a student's cookie", async () => {
  const page = await newPage();
  await page.addSignIn(student(fay, "session"));
  for (let count = 0; count < 20; count++)
    await page.addSignIn({ ...student(teacher, "session"), id: `class-${count}`, role: "viewer" });
  assert.equal(await studentNow(), fay);
});

inBrowser("a teacher's projector is signed out with them, but a student isn't", async () => {
  const page = await newPage();
  await page.addSignIn(student(fay));
  for (const role of ["teacher", "viewer"]) await page.addSignIn({ ...student(teacher), role });
  await page.removeSignIns(({ role }) => role === "teacher");
  assert.deepEqual(page.signIns(), [student(fay)]);
});
