/** The course's page, the learner's progress, and a chapter's questions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LESSON_COUNT } from "../support/page/course.js";
import { openPage, until } from "../support/page/page.js";

/** @typedef {import("../support/page/page.js").Page} Page */

const FIVE = {
  step: "write",
  reached: 2,
  room: null,
  answers: {},
  hints: {},
  done: [],
  finished: false,
  watched: false,
};
const DONE = { ...FIVE, finished: true };
const STATE = "[data-lesson=five-masters] [data-state-name]";

/** @param {object} lessons by slug @param {number} [version] */
const file = (lessons, version = 1) => JSON.stringify({ version, lessons });

/** Open the course, with progress from earlier visits. @param {Record<string, string>} [saved] */
const openContents = (saved) =>
  openPage("course", { saved, isReady: (page) => page.all("[data-state=next]").length > 0 });

/** Choose a file. @param {Page} page @param {string} text */
function importFile(page, text) {
  const field = page.document.querySelector("#progress-file");
  Object.defineProperty(field, "files", { value: [new page.window.File([text], "progress.json")], configurable: true });
  field.dispatchEvent(new page.window.Event("change"));
}

test("sandboxes with the same title say when they were opened", async () => {
  const opened_ms = new Date(2026, 2, 5, 14, 30).getTime();
  const rooms = [
    { id: "new", title: "Mine", opened_ms },
    { id: "old", title: "Mine" },
  ];
  const page = await openContents({ "quorumscope.rooms": JSON.stringify(rooms) });
  assert.match(page.texts("#sandboxes li").join("|"), /^Mine ?Opened Mar 5, 2026, 2:30\sPM\|Mine$/);
});

test("the course shows your progress, also that of an earlier version, and says where to continue", async () => {
  const page = await openContents();
  await page.reads("#go-title", "1.1 One leader");
  for (const [lessons, state, go, done] of /** @type {const} */ ([
    [{ "five-masters": FIVE }, "Up next", "1.2 Five nodes, no leader", 0],
    [{ "five-masters": DONE }, "Done", "1.3 Two against one", 1],
    [{ "five-masters": DONE, "read-by-majority": DONE }, "Done", "Questions of chapter 1", 2],
    [{ "five-masters": DONE, "questions-scale": DONE }, "Done", "1.1 One leader", 1],
  ])) {
    page.localStorage.setItem("quorumscope.progress", file(lessons));
    page.window.dispatchEvent(new page.window.Event("storage"));
    await page.reads(STATE, state);
    await page.reads("#go-title", go);
    await page.reads("#done", `${done} of ${LESSON_COUNT} lessons done`);
  }
  const all = page.all("[data-progress]").map(({ dataset }) => [dataset.progress, DONE]);
  page.localStorage.setItem("quorumscope.progress", file(Object.fromEntries(all)));
  page.window.dispatchEvent(new page.window.Event("storage"));
  assert.match(page.one("#go").href, /course\/rules$/);
});

test("progress can be exported, reset, and imported", async () => {
  const page = await openContents({
    "quorumscope.progress": file({ "five-masters": DONE }),
  });
  /** @type {Blob[]} */
  const exported = [];
  page.window.URL.createObjectURL = (/** @type {Blob} */ blob) => `#${exported.push(blob)}`;
  page.one("#progress-open").click();
  page.one("#progress-export").click();
  await page.shows("#progress-status", "Saved as quorumscope-progress.json.");
  page.one("#progress-forget").click();
  page.one("#forget [data-close]").click();
  await page.reads(STATE, "Done");
  page.one("#progress-forget").click();
  page.one("#forget-yes").click();
  await page.shows("#progress-status", "Your progress was reset.");
  await page.reads(STATE, "");

  importFile(page, await /** @type {Blob} */ (exported[0]).text());
  await page.shows("#progress-status", "Imported your progress in one lesson.");
  await page.reads(STATE, "Done");
  importFile(page, file({ "five-masters": { ...FIVE, answers: { guess: "no" } } }));
  await page.shows("#progress-status", "Your lessons are already up to date with this file.");
  await page.reads(STATE, "Done");
});

test("an invalid file changes nothing", async () => {
  const many = (/** @type {string} */ name, /** @type {number} */ count) =>
    file({
      ...Object.fromEntries(Array.from({ length: count }, (_, i) => [`${name}-${i}`, FIVE])),
      "five-masters": DONE,
    });
  const page = await openContents({ "quorumscope.progress": many("old", 400) });
  page.one("#progress-open").click();
  const other = "This file doesn’t contain lesson progress.";
  for (const [text, reason] of [
    ["{", "Can’t read this file. It may be damaged."],
    [file({}, 9), "This file is from a newer version of Quorumscope."],
    [" ".repeat(1_000_001), "This file is too large to contain lesson progress."],
    ['{"name": "something else"}', other],
    ["[]", other],
    ['{"version": 1}', other],
    [`{"version": 1, "lessons": {"__proto__": ${JSON.stringify(FIVE)}}}`, other],
    [file({ a: { ...FIVE, reached: -1 } }), other],
    [file({ a: { ...FIVE, done: "first" } }), other],
    [file({ a: { ...FIVE, answers: { guess: "<b>" } } }), other],
    // Together with the progress that's already here, this is more than anyone has.
    [many("new", 400), other],
  ]) {
    page.one("#progress-forget").click();
    page.one("#forget [data-close]").click();
    importFile(page, text);
    await page.shows("#progress-problem", reason);
    importFile(page, file({}));
    await until(() => page.text("#progress-problem") === "");
  }
  await page.reads(STATE, "Done");
});

/** @param {Page} page */
const isAsked = (page) => page.all("#choices input:not([disabled]), #ending:not([hidden])").length > 0;
const QUESTIONS = "course/failures/questions";

/** @param {Page} page */
const known = (page) =>
  JSON.parse(page.localStorage.getItem("quorumscope.progress") ?? "").lessons["questions-failures"];

test("three questions finish a chapter, and a reload continues with the next", async () => {
  const page = await openPage(QUESTIONS, { isReady: isAsked });
  const { seed } = known(page).answers;
  let right = 0;
  for (const number of [1, 2, 3]) {
    await until(() => isAsked(page));
    await page.reads(".frame-count", `${number} of 3`);
    assert(page.one("#go").disabled && !known(page).finished);
    page.all("#choices input")[0].click();
    page.one("#go").click();
    await page.shows("#verdict", /right\.|Not quite\./);
    right += Number(page.text("#verdict").includes("That’s right."));
    assert.equal(page.all("#choices [data-judged=right]").length, 1);
    if (number === 1) await page.goto(QUESTIONS, isAsked);
    else page.one("#go").click();
  }
  await page.shows("#score", ["None", "You got one of 3"][right] ?? `You got ${right} of 3`);
  assert.deepEqual([known(page).finished, known(page).answers.seed], [true, seed]);

  // New questions have other numbers, and the chapter stays done.
  page.one("#again").click();
  await page.reads(".frame-count", "1 of 3");
  assert.deepEqual([known(page).finished, known(page).answers.seed === seed], [true, false]);
});

test("the slider has the whole run until the question, and only gets the rest with the answer", async () => {
  const page = await openPage(QUESTIONS, { isReady: isAsked });
  const slider = page.one(".track input");
  await page.shows("g[data-client=A]", "FAIL");
  const asked_us = Number(slider.max);
  await page.fill(".track input", "0");
  await until(() => !page.text("g[data-client=A]").includes("FAIL"));
  assert.ok(page.one(".frame").quorumscope.timeline.until_us <= asked_us);
  page.all("#choices input")[0].click();
  page.one("#go").click();
  await until(() => Number(slider.max) > asked_us);
});

test("the fine print has the usual rules and the earlier events, until the answer", async () => {
  const page = await openPage(QUESTIONS, { isReady: isAsked });
  await page.gone(".hint");
  await page.press("#fine-print");
  await page.shows(".hint", /There are n copies.*How the cluster got here:.*Ada writes/);
  page.all("#choices input")[0].click();
  page.one("#go").click();
  await page.shows("#verdict", /./);
  await page.gone(".hint");
});

test("Back shows an earlier question with its answer, which can't be changed", async () => {
  const page = await openPage(QUESTIONS, { isReady: isAsked });
  page.all("#choices input")[0].click();
  page.one("#go").click();
  await page.shows("#verdict", /./);
  const verdict = page.text("#verdict");
  page.one("#go").click();
  await until(() => isAsked(page));
  await page.press("#back");
  await page.reads("#verdict", verdict);
  assert.ok(!isAsked(page));
  page.one("#go").click();
  await page.reads(".frame-count", "2 of 3");
});

test("without an answer from the server, you can try again", async () => {
  const page = await openPage(QUESTIONS, { isReady: isAsked });
  const { fetch } = page.window;
  page.window.fetch = () => Promise.reject(new Error("offline"));
  page.all("#choices input")[0].click();
  page.one("#go").click();
  await until(() => page.all("#retry").length);
  assert.equal(known(page).reached, 0);
  page.window.fetch = fetch;
  page.one("#retry").click();
  await page.shows("#verdict", /./);
  await page.gone("#retry");

  page.window.fetch = () => Promise.reject(new Error("offline"));
  page.one("#go").click();
  await until(() => page.document.activeElement.id === "retry");
});

test("progress from an earlier version is kept: the step of a lesson that has grown, and a solved challenge", async () => {
  const saved = {
    "quorumscope.progress": file({ deletes: { ...FIVE, step: "why", reached: 7 } }),
    "quorumscope.challenge.undead": "2",
  };
  const chapter = await openPage("course/conflicts", {
    saved,
    isReady: (page) => page.all("[data-state=next]").length,
  });
  assert.deepEqual(
    chapter.all(".extra-solved").map(({ dataset }) => dataset.challenge),
    ["undead"],
  );
  const lesson = await openPage("lessons/deletes", { saved });
  assert.equal(lesson.one("#prose [data-step]").dataset.step, "why");
});

test("a learner who comes back to a solved puzzle can continue", async () => {
  const saved = { "quorumscope.progress": file({ deletes: { ...DONE, step: "puzzle" } }) };
  const page = await openPage("lessons/deletes", { saved });
  await page.reads("#lesson-on.primary", "Continue");
  await page.shows("#lesson-note", "solved this puzzle before");
});
