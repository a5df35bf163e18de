/**
 * The little that the page's rules need of a browser: storage, an address, timers, and a server that the test plays.
 * tests/page/lib/sign_ins.test.js has the real server's cookies.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { useAssignment } from "../../../static/js/lib/assignment.js";
import { useEngine, useToken } from "../../../static/js/lib/http.js";
import { addSignIn, leaveIfSignedOut, removeSignIns } from "../../../static/js/lib/sign_ins.js";
import "./english.js";

export const SITE = "https://school.example/qs/";

/** Let everything happen that doesn't wait for a timer or for the test. */
export const settle = () => new Promise(setImmediate);

export const refusal = (code, more) => ({ error: { code, sentence: `Refused: ${code}`, ...more } });

/** Answer with each of these in turn, and stay with the last. */
export const inTurn =
  (...answers) =>
  () =>
    answers.length > 1 ? answers.shift() : answers[0];

/** Run a test in a browser that has never been to the site. @param {(browser: FakeBrowser) => unknown} run */
export function inBrowser(name, run) {
  test(name, async (context) => {
    const { timers } = context.mock;
    timers.enable({ apis: ["setTimeout", "setInterval"] });
    await forgetEarlierPage();
    const browser = new FakeBrowser(timers);
    await run(browser);
    await settle();
    assert.deepEqual(browser.unexpected, []);
  });
}

/** The tests share their modules, because loading them again would take longer than a test. */
async function forgetEarlierPage() {
  new FakeBrowser();
  useEngine(null);
  useToken(null);
  useAssignment(null);
  await removeSignIns(() => true);
  leaveIfSignedOut();
}

/** Sign these people in, one after another, and return them. */
export async function addAll(...people) {
  for (const person of people) await addSignIn(person);
  return people;
}

let copyCount = 0;

/** Load a module as a new page would. The modules that it imports keep their state. */
export const loadAgain = (path) => import(`../../../static/js/${path}?${copyCount++}`);

class FakeStorage {
  #isFull = false;

  getItem(name) {
    return this[name] ?? null;
  }

  setItem(name, text) {
    if (this.#isFull) throw new Error("full");
    this[name] = String(text);
  }

  removeItem(name) {
    delete this[name];
  }

  clear() {
    for (const name of Object.keys(this)) delete this[name];
  }

  fillUp() {
    this.#isFull = true;
  }
}

let tokenCount = 0;

class FakeBrowser {
  /** The server's answers, such as "GET classes/math/me": a value, or a function of the request. null: no answer. */
  routes = { "POST classes/cookies": ({ body }) => this.exchangeCookies(body.keep) };
  isOffline = false;
  requests = [];
  unexpected = [];
  /** What the server says about each token. */
  holders = new Map();
  cookies = [];
  toasts = [];
  downloads = [];
  /** What the page has asked with `confirm`, and what the user answers. */
  questions = [];
  agrees = false;
  reloads = 0;
  events = new EventTarget();

  constructor(timers) {
    this.timers = timers;
    const location = new URL(SITE);
    location.reload = () => this.reloads++;
    location.assign = (url) => this.goTo(url);
    const globals = {
      location,
      history: { replaceState: (_state, _title, url) => this.goTo(url) },
      localStorage: new FakeStorage(),
      sessionStorage: new FakeStorage(),
      document: this.emptyDocument(),
      HTMLElement: Object,
      requestAnimationFrame() {},
      addEventListener: (type, listener) => this.events.addEventListener(type, listener),
      confirm: (question) => this.questions.push(question) && this.agrees,
      fetch: (url, request) => this.fetch(new URL(url, SITE), request),
    };
    for (const [name, value] of Object.entries(globals))
      Object.defineProperty(globalThis, name, { value, configurable: true });
  }

  /** It can only show a toast, and save a file. */
  emptyDocument() {
    const { toasts, downloads } = this;
    return {
      documentElement: { lang: "en", dataset: { site: "/qs/", top: "/qs/", version: "7" } },
      body: { style: {} },
      cookie: "",
      getElementById: () => ({ append: ({ textContent }) => toasts.push(textContent) }),
      createElement: () => ({
        setAttribute() {},
        remove() {},
        click() {
          downloads.push(this.download);
        },
      }),
    };
  }

  goTo(path) {
    location.href = new URL(path, SITE).href;
  }

  blockStorage() {
    for (const name of ["localStorage", "sessionStorage"])
      Object.defineProperty(globalThis, name, { get: () => assert.fail("blocked"), configurable: true });
  }

  async fire(type) {
    this.events.dispatchEvent(new Event(type));
    await settle();
  }

  async pass(ms) {
    await settle();
    this.timers.tick(ms);
    await settle();
  }

  /** Return a sign-in with a new token, which the server knows. */
  person(name, changes) {
    const token = `secret${tokenCount}.signature${tokenCount}.${String(tokenCount++).padStart(6, "0")}`;
    const usual = { id: "math", title: "Math", role: "student", lasts: "remembered", isCurrent: true };
    const person = { ...usual, name, token, ...changes };
    this.holders.set(token, { id: person.id, title: person.title, role: person.role, name });
    this.routes[`GET classes/${person.id}/me`] = (request) => this.holders.get(request.token) ?? refusal("bad_token");
    this.routes[`POST classes/${person.id}/session`] ??= ({ token }) => ({ token });
    this.routes[`POST classes/${person.id}/sign-out`] ??= {};
    this.routes[`POST classes/${person.id}/link`] ??= ({ token }) => {
      const { error } = this.holders.get(token);
      return error ? { error } : { link: token, next_link: token };
    };
    return person;
  }

  teacher(changes) {
    return this.person("", { role: "teacher", ...changes });
  }

  /** Have the server refuse a token. It still gets a cookie. */
  refuse({ token }, code = "revoked") {
    Object.assign(this.holders.get(token), refusal(code));
  }

  /** Return the requests to a route so far. */
  sent(route) {
    return this.requests.filter((request) => request.route === route);
  }

  async fetch(url, { method = "GET", headers = {}, body } = {}) {
    const route = `${method} ${(url.origin + url.pathname).replace(SITE, "")}`;
    const token = headers.Authorization?.match(/^Bearer (.*)/)[1];
    const request = { route, url, headers, token, body: body && JSON.parse(body) };
    this.requests.push(request);
    if (this.isOffline) throw new TypeError("offline");
    const isReadable = !body || headers["Content-Type"] === "application/json";
    if (!(route in this.routes && isReadable)) this.unexpected.push(route);

    const planned = this.routes[route];
    const answer = await (typeof planned === "function" ? planned(request) : planned);
    if (!answer) throw new TypeError("no answer");
    const status = answer.status ?? (answer.error ? 400 : 200);
    // Node's own Response takes an unknown number of turns to read, so `settle` couldn't wait for it.
    const read = async () => structuredClone(answer);
    const blob = async () => new Blob([answer]);
    return { status, ok: status === 200, headers: new Map(), json: read, text: read, blob };
  }

  /** As the real server does: the ending of a token is enough to keep its cookie. */
  exchangeCookies(keep) {
    this.cookies = (keep ?? this.cookies).flatMap((wanted) => {
      const { token } = this.cookies.find((cookie) => cookie.token.endsWith(wanted.token)) ?? wanted;
      const holder = this.holders.get(token);
      return holder ? [{ ...wanted, token, class_id: holder.id, role: holder.role }] : [];
    });
    return this.cookies;
  }
}
