/** The course's page, the learner's progress, and a chapter's questions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { storedName } from "../../../static/js/learner/numbered_questions.js";
import { LESSON_COUNT } from "../../support/page/course.js";
import { openPage, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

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

test("the course shows your progress, also that of an earlier version, and says where to continue", async () => {
  const page = await openContents();
  await page.reads("#go-title", "1.1 One leader");
  for (const [lessons, state, go, done] of /** @type {const} */ ([
    [{ "five-masters": FIVE }, "Up next", "1.2 Five nodes, no leader", 0],
    [{ "five-masters": DONE }, "Done", "1.3 Two against one", 1],
    [{ "five-masters": DONE, "read-by-majority": DONE }, "Done", "Questions of chapter 1", 2],
    [{ "five-masters": DONE, "questions-scale": DONE }, "Done", "7.1 Say it in Cassandra", 1],
    [{ "five-masters": DONE, "questions-cassandra": DONE }, "Done", "1.1 One leader", 1],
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
    "quorumscope.lab.one-node": "mine = 1",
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
  await page.shows("#progress-risk", "This browser may delete your progress.");

  importFile(page, await /** @type {Blob} */ (exported[0]).text());
  await page.shows("#progress-status", "Imported your progress in one lesson and one lab exercise.");
  await page.reads(STATE, "Done");
  importFile(page, file({ "five-masters": { ...FIVE, answers: { guess: "no" } } }));
  await page.shows("#progress-status", "Imported your progress in one lesson.");
  importFile(page, file({ "five-masters": FIVE }));
  await page.shows("#progress-status", "This browser already has all the work in this file.");
  await page.reads(STATE, "Done");
});

test("an invalid file changes nothing", async () => {
  const page = await openContents({ "quorumscope.progress": file({ "five-masters": DONE }) });
  page.one("#progress-open").click();
  for (const [text, reason] of [
    [" ".repeat(20_000_001), "This file is too large to contain lesson progress."],
    [`{"version": 1, "lessons": {"__proto__": ${JSON.stringify(FIVE)}}}`, "This file is damaged"],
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

/** Answer the current question. @param {Page} page @param {string} kind @param {number} seed @param {boolean} isRight */
async function answer(page, kind, seed, isRight) {
  await until(() => page.all("#choices input:not([disabled])").length);
  const url = new URL(`../../question/answer?kind=${kind}&seed=${seed}`, page.window.location.href);
  const { right } = await (await page.window.fetch(url.href)).json();
  page
    .all("#choices input")
    .find(({ value }) => (value === right) === isRight)
    .click();
  page.one("#go").click();
  await page.shows("#verdict", isRight ? "That’s right." : "Not quite.");
}

const ID = "questions-replication";
const FIRST_QUESTIONS = "course/replication/questions";
const MARK = "#ending [data-questions]";

/** @param {object} answers @param {object} [more] */
const withAnswers = (answers, more, id = ID) => ({
  "quorumscope.progress": file({ [id]: { ...FIVE, step: "questions", answers, ...more } }),
});

/** Chapter 3's check, at its decision. With this seed, Ada has seen FAIL. */
const AT_DECISION = { seed: "2", 2: "right", 4: "right", "after-unknown": "right" };

test("after a miss, the check mark takes three right answers of that kind", async () => {
  const kinds = ["failover_cause", "enough_acks", "newest_reply", "after_restart"];
  const right = Object.fromEntries(kinds.map((kind) => [storedName(ID, kind), "right"]));
  const saved = withAnswers({ seed: "0", tries: "4", ...right });
  const page = await openPage(FIRST_QUESTIONS, { saved, isReady: isAsked });
  const storedAnswers = () => JSON.parse(page.localStorage.getItem("quorumscope.progress")).lessons[ID].answers;
  await answer(page, "after_ok", 0, false);
  page.one("#go").click();
  await page.reads("#score", "You got 4 of 5 right.");
  assert.notEqual(page.one(MARK).dataset.state, "done");

  await page.press("#missed button");
  for (const remark of ["2 more like this", "One more like this", "That’s right."]) {
    await until(() => page.all("#choices input:not([disabled])").length);
    await answer(page, "after_ok", Number(storedAnswers()[`retries-${storedName(ID, "after_ok")}`]), true);
    await page.shows("#verdict", remark);
    page.one("#go").click();
  }
  await page.shows("#score.solved-note", "This chapter is done. It took you 8 tries for 5 questions.");
  assert.equal(page.one(MARK).dataset.state, "done");
});

test("a wrong decision plays its own run, and leads to its lesson, which leads back to a new question", async () => {
  const saved = withAnswers({ ...AT_DECISION, seed: "3" }, {}, "questions-failures");
  const page = await openPage(QUESTIONS, { saved, isReady: isAsked });
  await page.shows(".question-situation", "if that write arrived");
  // By ear, what has happened comes before the state that it led to.
  await page.shows("#question p.unseen", /^Ada writes x = \w+: UNKNOWN\..* n\d ha(s|ve) /);
  page.one("#choices [value=write]").click();
  page.one("#go").click();
  await page.shows("#verdict", "it hides whether");
  const runEnd = () => JSON.stringify(page.one(".frame").quorumscope.timeline.versions("operation", "op3").at(-1));
  const ownRunEnd = runEnd();
  await page.press("#other-run");
  await page.shows("#verdict", "hears from all three nodes");
  assert.notEqual(runEnd(), ownRunEnd);

  const review = page.one("#review");
  assert.match(review.href, /lessons\/who-fans-out\?review#/);
  review.addEventListener("click", (/** @type {Event} */ event) => event.preventDefault());
  review.click();
  await page.goto("lessons/who-fans-out?review");
  assert.equal(page.text("#to-questions"), "Questions");
  for (const exit of ["#to-questions", "#lesson-on", ".next-step"])
    assert.ok(page.document.querySelector(exit).href.endsWith(QUESTIONS));
  assert.match(page.document.querySelector(".next-step").textContent, /Back to the questions/);

  await page.goto(QUESTIONS, isAsked);
  await page.reads(".frame-count", "4 of 4");
  await page.shows(".question-situation", "Now she wants Ben to read");
});

test("a check mark of version 2.0 stays, although it took only one right answer", async () => {
  const saved = withAnswers({ seed: "5", 1: "right", 2: "wrong", 3: "wrong" }, { reached: 3, finished: true });
  const page = await openPage(FIRST_QUESTIONS, { saved, isReady: isAsked });
  await answer(page, "failover_cause", 5, false);
  page.one("#go").click();
  await answer(page, "enough_acks", 5, false);
  page.one("#go").click();
  await page.reads("#score", "You got 1 of 5 right.");
  assert.deepEqual(page.texts("#missed a"), ["Review 1.1", "Review 1.2", "Review 1.4", "Review 1.5"]);
  assert.equal(page.one(MARK).dataset.state, "done");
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
    chapter.all(".extra-solved").map(({ dataset }) => dataset.ids),
    ["undead"],
  );
  const lesson = await openPage("lessons/deletes", { saved });
  assert.equal(lesson.one("#prose [data-step]").dataset.step, "why");
});
