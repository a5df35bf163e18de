/**
 * Pages without a browser: the real scripts and the real server, but a DOM without layout (happy-dom). A page opens in
 * half a second, so tests share one where they can (see `switchTo`).
 *
 * There are no sizes, colors, or style sheets here, so tests about layout, focus rings, touch, or accessibility need a
 * real browser (tests/browser).
 */
import assert from "node:assert/strict";
import { Browser, PropertySymbol, Storage } from "happy-dom";
import "./dom_patches.js";
import { closeLater } from "./closing.js";
import { Elements, hasText, textOf } from "./elements.js";
import { ask } from "./engine.js";
import { drawLessOften } from "./frames.js";

export { textOf };

/** The server's address. It ends in a slash. */
export const SERVER = process.env.TEST_SERVER ?? "";

/** Tests wait for a state, not for a time. This limit only ends tests that hang. */
const WITHIN_MS = 30_000;
const LOOK_MS = 30;
const FRAME_MS = 30;

const { responseCache, [PropertySymbol.moduleCache]: moduleCache } = /** @type {any} */ (new Browser().defaultContext);
const SCRIPTS = { responseCache, [PropertySymbol.moduleCache]: moduleCache };

// happy-dom logs this if a page aborts a request before its answer. If the server hangs up, that's in `socketOnEnd`.
const ABORTED_EARLY = /^Error: socket hang up\s+at Socket.socketCloseListener/;

// Leaving a page aborts its requests, and happy-dom doesn't catch all of these errors.
const emit = /** @type {any} */ (process.emit).bind(process);
process.emit = (/** @type {string} */ event, /** @type {any[]} */ ...values) =>
  (event === "unhandledRejection" &&
    /^AbortError|operation was aborted/.test(`${values[0]?.name} ${values[0]?.message}`)) ||
  emit(event, ...values);

/**
 * Open a page like a new visitor, and wait until it shows its room. An error on the page fails the test.
 * @param {string} [path]
 * @param {{ profile?: Page, saved?: Record<string, string>, isReady?: (page: Page) => unknown }} [options] profile: a
 *   page whose browser data this one shares, like another tab; saved: browser data from an earlier visit
 */
export async function openPage(path = "sandbox", { profile, saved = {}, isReady = showsRoom } = {}) {
  const page = new Page(profile);
  for (const [name, text] of Object.entries(saved)) page.localStorage.setItem(name, text);
  closeLater(page);
  const asksFirst = /#(teacher|student)=/.test(path);
  await page.goto(path, asksFirst ? () => true : isReady);
  if (asksFirst) {
    await page.press("#class-dialog-yes");
    await page.waitFor(isReady);
  }
  return page;
}

/** Whether the page has joined a room and shows it. @param {Page} page */
export function showsRoom(page) {
  // A new room is only created once the visitor acts.
  page.app?.connection?.want();
  return page.app?.joined && page.all("g.node, #ring .stop, .st-label").length > 0;
}

/**
 * Wait until something holds, and return it. An error means that it doesn't hold yet.
 * @template T
 * @param {() => T} condition
 * @returns {Promise<NonNullable<Awaited<T>>>}
 */
export async function until(condition) {
  const late_ms = Date.now() + WITHIN_MS;
  for (;;) {
    /** @type {unknown} */
    let cause;
    try {
      const result = await condition();
      if (result) return result;
    } catch (error) {
      cause = error;
    }
    if (Date.now() > late_ms) throw new Error(`it never happened: ${condition}`, { cause });
    await new Promise((done) => setTimeout(done, LOOK_MS));
  }
}

export class Page extends Elements {
  /** @param {Page} [profile] */
  constructor(profile) {
    super();
    /** Errors on the page. @type {string[]} */
    this.errors = [];
    /** The announcements for screen readers so far. @type {string[]} */
    this.announced = [];
    // Leaving a page aborts its requests, and a test may turn off frames.
    const error = (/** @type {any} */ thrown) => {
      if (
        thrown?.stack &&
        !ABORTED_EARLY.test(thrown.stack) &&
        !/abort|iframe page loading is disabled/i.test(thrown.message)
      )
        this.errors.push(thrown.stack);
    };
    const settings = {
      enableJavaScriptEvaluation: true,
      suppressInsecureJavaScriptEnvironmentWarning: true,
      handleDisabledFileLoadingAsSuccess: true,
    };
    this.browser = profile?.browser ?? new Browser({ settings, console: { ...console, error } });
    // Scripts don't change during a test, so load and translate them only once.
    if (!profile) Object.assign(this.browser.defaultContext, SCRIPTS);
    this.tab = this.browser.newPage();
    this.localStorage = profile?.localStorage ?? new Storage();
    this.sessionStorage = new Storage();
    // Prepare each document before its scripts run, also if the page itself goes to another address.
    const navigator = /** @type {any} */ (this.tab.mainFrame)[PropertySymbol.navigator];
    const navigate = navigator.navigateDocument.bind(navigator);
    navigator.navigateDocument = async (/** @type {object} */ entry, /** @type {object} */ options) => {
      this.hangUp();
      // The script that leaves the page still runs to its end.
      await new Promise((done) => setTimeout(done));
      const beforeContentCallback = (/** @type {object} */ window) => this.prepare(window);
      return navigate(entry, { ...options, beforeContentCallback });
    };
  }

  /** @param {any} window */
  prepare(window) {
    const { localStorage, sessionStorage } = this;
    for (const [name, value] of Object.entries({ localStorage, sessionStorage }))
      Object.defineProperty(window, name, { value });
    fillGaps(window);
    window.addEventListener("load", () => {
      const region = window.document.getElementById("announcer");
      const listen = (/** @type {MutationRecord[]} */ records) =>
        this.announced.push(...records.flatMap(({ addedNodes }) => [...addedNodes].map(textOf)));
      if (region) new window.MutationObserver(listen).observe(region, { childList: true });
    });
  }

  /** @param {string} path @param {(page: Page) => unknown} [isReady] */
  async goto(path, isReady = showsRoom) {
    await this.tab.goto(new URL(path, SERVER).href);
    await this.waitFor(isReady);
  }

  /**
   * Show a new room in this sandbox, as its list of starting points does. That costs a third of a new page. Expanded
   * rows and the view stay as they are.
   * @param {string} [path] `scenario/NAME`, or the result of `runAt`
   */
  async switchTo(path = "scenario/five-nodes") {
    const { app } = this;
    for (const dialog of this.all("dialog")) dialog.close();
    for (const toast of this.all(".toast")) toast.remove();
    this.announced = [];
    app.leave();
    const [, scenario, packed] = path.match(/^scenario\/(.+)|^run#(.+)/);
    const { room } = await app.connection.join(packed ? "unpack" : "open", packed ? { packed } : { scenario });
    await this.waitFor(() => app.run.room === room && !app.run.waiting && this.isDrawn);
    return this;
  }

  /** Whether all parts of the page show the room's current state. */
  get isDrawn() {
    const { drawn, due, run, view, mode } = this.app;
    return drawn.timeline === run.timeline && drawn.changes >= 0 && view.mode === mode && due.size === 0;
  }

  /** @param {(page: Page) => unknown} isReady */
  async waitFor(isReady) {
    await until(() => this.errors.length > 0 || isReady(this));
    assert.deepEqual(this.errors, []);
  }

  get window() {
    return /** @type {any} */ (this.tab.mainFrame.window);
  }

  get document() {
    return this.window.document;
  }

  get root() {
    return this.document;
  }

  /** The page's App (static/js/app.js). */
  get app() {
    return this.window.quorumscope;
  }

  /** The scene on screen (static/js/model/scene.js). */
  get scene() {
    return this.app.view?.scene;
  }

  /** Wait until a visible element has a text. @param {string} selector @param {string | RegExp} text a part of it */
  async shows(selector, text) {
    try {
      await until(() => this.texts(selector).some(hasText(text)));
    } catch {
      assert.fail(`${selector} never showed “${text}”, but ${JSON.stringify(this.texts(selector))}`);
    }
  }

  /** Wait for an announcement, and return it. @param {string | RegExp} text a part of it */
  async announces(text) {
    return until(() => this.announced.findLast(hasText(text))).catch(() =>
      assert.fail(`“${text}” isn't in: ${this.announced}`),
    );
  }

  /** Wait until the only visible element has exactly this text. @param {string} selector @param {unknown} text */
  async reads(selector, text) {
    await until(() => this.text(selector) === text).catch(() => assert.equal(this.text(selector), text));
  }

  /**
   * Wait until no visible element matches. Asserting that a list of elements is empty would print the whole page.
   * @param {string} selector
   */
  async gone(selector) {
    await until(() => this.all(selector).length === 0);
  }

  /**
   * Click something, once it's there and enabled.
   * @param {string} selector
   * @param {string} [text] a part of its text
   */
  async press(selector, text = "") {
    await until(() => this.all(selector).some((element) => textOf(element).includes(text) && !element.disabled));
    this.one(selector, text).click();
  }

  /** Expand a row of the panel, and the one that it's in. @param {string} row */
  async expand(row) {
    if (this.document.querySelector(`#more-rows:not([open]) ${row}`)) await this.press("#more-rows > summary");
    if (!this.one(row).open) await this.press(`${row} > summary`);
  }

  /**
   * Open a thing's card, and expand some of its sections.
   * @param {string} kind @param {string} id @param {string[]} sections parts of their titles
   */
  async inspect(kind, id, ...sections) {
    this.app.selection.clear();
    this.app.selection.select(kind, id);
    await until(() => this.all("#inspector").length);
    for (const title of sections) {
      await this.press("#inspector summary", title);
      await until(() => this.one("#inspector summary", title).nextElementSibling);
    }
  }

  /** Type into a field, or move a slider, and leave it. @param {string} selector @param {string} text */
  async fill(selector, text) {
    const field = await until(() => this.all(selector).find((element) => !element.disabled));
    field.focus();
    field.value = text;
    field.dispatchEvent(new this.window.Event("input", { bubbles: true }));
    field.dispatchEvent(new this.window.Event("change", { bubbles: true }));
  }

  /** Press a key on the focused element. @param {string} key @param {object} [init] such as `{ shiftKey: true }` */
  key(key, init) {
    const target = this.document.activeElement ?? this.document.body;
    const isUnhandled = target.dispatchEvent(
      new this.window.KeyboardEvent("keydown", { key, bubbles: true, cancelable: true, ...init }),
    );
    if (isUnhandled && key === "Enter" && target.localName === "button") target.click();
  }

  /** Send a command as this page's user, and return the server's answer. @param {object} command */
  command(command) {
    return this.app.connection.command(command);
  }

  /** Disconnect, so that the page doesn't notice that it's being closed. */
  hangUp() {
    const socket = this.app?.connection?.socket;
    socket?.off();
    socket?.disconnect();
  }

  /** Leave the page: it stops drawing. What it's still loading may arrive, so that nothing fails. */
  close() {
    this.hangUp();
    this.window.requestAnimationFrame = () => {};
    assert.deepEqual(this.errors, []);
  }
}

/**
 * The address of a run that's paused at a moment. The same commands always give the same run.
 * @param {number} until_ms
 * @param {[number, object][]} [commands] each with its time in ms, as a RoomCommand of dist/types/wire.d.ts
 * @param {{ scenario?: string, seed?: number, incident?: string }} [start]
 * @returns {Promise<string>}
 */
export async function runAt(until_ms, commands = [], start = {}) {
  return `run#${await ask("link", { until_ms, commands, ...start })}`;
}

/** What happy-dom doesn't have. @param {any} window */
function fillGaps(window) {
  drawLessOften(window, FRAME_MS, (draw) => draw(window.performance.now()));
  // A browser stops a page's scripts when you leave it. happy-dom lets them run on, so their document has to stay
  // intact.
  const { document } = window;
  document[PropertySymbol.destroy] = () => {
    document[PropertySymbol.appendChild] = () => {};
  };
  window.HTMLElement.prototype.togglePopover = () => false;
  // Without style sheets, this is the same, but a hundred times as fast.
  window.getComputedStyle = (/** @type {HTMLElement} */ { style }) => {
    style.fontSize ||= "16px";
    return style;
  };
  window.addEventListener("load", () => window.dispatchEvent(new window.Event("pageshow")));
  // Without a layout, everything is in the viewport.
  window.IntersectionObserver = class {
    constructor(/** @type {Function} */ notice) {
      this.observe = (/** @type {any} */ target) => window.setTimeout(() => notice([{ target, isIntersecting: true }]));
    }

    unobserve() {}
  };
  window.TextDecoderStream = UncancelableDecoder;
  window.Option = function Option(text = "", value = text, isDefault = false, isSelected = isDefault) {
    const option = window.document.createElement("option");
    Object.assign(option, { textContent: text, value, selected: isSelected });
    return option;
  };
}

/** happy-dom throws if a script cancels a compressed answer, and the answer ends after that. */
class UncancelableDecoder extends TextDecoderStream {
  constructor() {
    super();
    const { readable } = this;
    const getReader = readable.getReader.bind(readable);
    Object.assign(readable, { getReader: () => Object.assign(getReader(), { cancel: async () => {} }) });
  }
}

/** Open the menu of a page's frame, and return something in it. @param {Page} page @param {string} selector */
export function inMenu(page, selector) {
  if (page.one(".frame").dataset.pane !== "menu") page.one(".frame-opener").click();
  return page.one(selector);
}
