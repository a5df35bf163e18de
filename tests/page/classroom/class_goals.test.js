/** Goals in a class: the teacher's large button, the projector, students who watch or try, and homework. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { newClass } from "../../support/page/classes.js";
import { openPage, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const READ = { type: "read", client: "B", key: "x" };
const crash = (/** @type {string} */ node) => ({ type: "crash", node });
const hurry = (/** @type {Page} */ page) => page.command({ type: "set_speed", speed: 0.1 });
const pressLarge = (/** @type {Page} */ teacher, /** @type {string} */ label) =>
  teacher.press("#live-next[aria-disabled=false]", label);

/** Go live at a step of lesson 1.5. @param {string} step */
async function liveAt(step) {
  const week = await newClass({ chapter: "replication", place: 4, step });
  const teacher = await week.teacher();
  await hurry(teacher);
  return { week, teacher };
}

test("students try an impossible goal on their own, and then the teacher asks why", async () => {
  const { week, teacher } = await liveAt("read");
  const student = await week.student("Mia");
  await pressLarge(teacher, "Let students try");
  await until(() => student.app.run.room !== teacher.app.run.room);
  await hurry(student);
  await student.press("#lesson-impossible");
  await student.shows("#lesson-advice", "Give it one try first.");
  await student.app.actions.send(READ);
  await student.press("#lesson-impossible");
  await student.shows("#lesson-advice", "That’s the next question for the class.");
  await teacher.shows("#live-count", "1 of 1 solved it");
  await pressLarge(teacher, "Show a student’s try");
  await pressLarge(teacher, "Show: ");
  await pressLarge(teacher, "Ask why it can’t be done");
  await student.shows("#poll", "Any three replies");
});

/** Return a chapter's item with a lesson's files. @param {string} path without its ending */
function ownLesson(path) {
  const read = (/** @type {string} */ ending) => readFileSync(new URL(`${path}.${ending}`, import.meta.url), "utf8");
  return { kind: "lesson", title: "Mine", files: { html: read("html"), yaml: read("yaml") } };
}

/** Upload a lesson, assign it, and open it as a student. @param {string} path without its ending */
async function openHomework(path, hash = "") {
  const week = await newClass();
  await week.assign(ownLesson(path));
  const page = await openPage(`class/${week.id}#student=${await week.join("Mia")}`, {
    isReady: (opened) => opened.all(".assignment-items a").length > 0,
  });
  await page.goto(page.one(".assignment-items a").href + hash);
  await hurry(page);
  return page;
}

test("the puzzle of a lesson from 2.0.0 gets hints, and none names a move to make", async () => {
  const page = await openHomework("../../stability/version_2.0.0/90-majority", "#!puzzle");
  const hintUntil = (/** @type {string} */ text) =>
    until(() => {
      page.one("#lesson-hint").click();
      return page.text("#lesson-advice").includes(text);
    });
  await hintUntil("There’s still a way from here.");
  assert.deepEqual(page.all("[data-next-move]"), []);
  await page.app.actions.send(crash("n3"));
  await hintUntil("Try going back to before this move: Crash n3.");
});

test("after one crash too many, Space is the large button's Undo, even if a click has left the focus on a node", async () => {
  const week = await newClass({ chapter: "replication", place: 1, step: "write" });
  const teacher = await week.teacher();
  await hurry(teacher);
  await pressLarge(teacher, "Write");
  await teacher.shows("#live-next[aria-disabled=false]", "Crash");
  await Promise.all(["n4", "n5", "n1"].map((node) => teacher.app.actions.send(crash(node))));
  await teacher.shows("#live-next[aria-disabled=false]", "Undo");
  await teacher.reads("#lesson-back:not(.primary)", "Undo");

  const node = teacher.one("#stage g.node[data-node=n1]");
  node.dispatchEvent(new teacher.window.Event("pointerdown", { bubbles: true }));
  node.focus();
  teacher.key(" ");
  await teacher.shows("#live-next[aria-disabled=false]", "Write “pear”");
  assert.equal(teacher.app.selection.thing, null);
});
