/** Goals in a class: the teacher's large button, the projector, students who watch or try, and homework. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { does, newClass } from "../../support/page/classes.js";
import { inMenu, openPage, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const PEAR = { type: "write", client: "A", key: "x", value: "pear" };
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

test("the class finds that it can't be done, votes on the reason, and sees the closest try in its cluster (long)", async () => {
  const { week, teacher } = await liveAt("write");
  const projector = await week.open(`class/${week.id}/projector#viewer=${await week.projector()}`);
  await teacher.app.actions.send(PEAR);
  await pressLarge(teacher, "Undo");
  await teacher.shows("#live-next[aria-disabled=false]", "Show: Crash n4");
  await Promise.all([crash("n1"), crash("n3"), PEAR].map((move) => teacher.app.actions.send(move)));
  await pressLarge(teacher, "Next step");
  await projector.shows("#projector-step", "n1 and n3 still say nut");

  await teacher.app.actions.send(READ);
  await projector.shows("#caption", "replied to the read");
  assert.doesNotMatch(projector.text("#caption"), /always/);
  await teacher.press("#lesson-impossible");
  const late = `class/${week.id}/live#student=${await week.join("Mia")}`;
  const student = await week.open(late);
  await student.press("#poll .choice", "wins the vote");
  await teacher.shows("#live-count", "1 of 1 answered");
  await pressLarge(teacher, "Show the answer");
  await projector.shows("#projector-closest", "Here’s the closest you can get.");
  assert.deepEqual(projector.texts("#projector-step *, .votes [data-right]"), []);
  await student.shows("#lesson-waiting", "Here’s the closest you can get.");

  await projector.shows("#projector-step", "only n1 and n3 missed the write");
  await projector.shows(".votes [data-right]", "Any three replies");
  await projector.gone("#projector-closest");
  const reloaded = await week.open(late);
  await reloaded.shows(".feedback", "nut had more votes");

  // The script's witness is n3, but in this run, another node has the last pear.
  const witness = projector.text("#projector-step").match(/here it’s (n\d)/)?.[1];
  await pressLarge(teacher, "Next step");
  await teacher.shows("#live-other", `Show: Crash ${witness}`);

  // Back from the puzzle, the class has its own run again.
  await Promise.all([crash(String(witness)), READ].map((move) => teacher.app.actions.send(move)));
  for (const title of ["No answer", "pull them apart", "Any two majorities"]) {
    await pressLarge(teacher, "Next step");
    await projector.shows("#projector-step h2", title);
  }
  await pressLarge(teacher, "try the puzzle");
  await teacher.shows("#live-next[aria-disabled=false]", "Show the lesson’s way");
  teacher.key("PageUp");
  await projector.shows("#projector-step", "Any two majorities");
  await projector.shows("#caption", `${witness} acknowledged`);
});

test("a second vote counts who has voted again, and afterward everyone whose vote counts", async () => {
  const week = await newClass({ chapter: "replication", place: 1, step: "guess" });
  const teacher = await week.teacher();
  await does(await week.student("Mia"), "vote", { number: 1, choice: 0 });
  await teacher.shows("#live-count", "1 of 1 answered");
  await does(teacher, "advance_question", { phase: "voting_again" });
  await teacher.shows("#live-count", "0 of 1 voted again");
  await does(teacher, "advance_question", { phase: "answered" });
  await teacher.shows("#live-count", "1 of 1 answered");
});

test("the projector says how many actions a puzzle allows", async () => {
  const { week } = await liveAt("puzzle");
  const projector = await week.open(`class/${week.id}/projector#viewer=${await week.projector()}`);
  await projector.shows("#projector-step .goal", "Limit: 4 actions");
});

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

test("students try first, and the story goes on from one student's way, also after a reload", async () => {
  const { week, teacher } = await liveAt("write");
  const projector = await week.open(`class/${week.id}/projector#viewer=${await week.projector()}`);
  const student = await week.student("Mia");
  await teacher.shows("#live-other", "Show: Crash n4");
  await pressLarge(teacher, "Let students try");
  await projector.shows(".solved-count", "0 of 1 are done");
  await teacher.shows("#live-next", "Show the lesson’s way");
  await until(() => student.app.run.room !== teacher.app.run.room && student.app.joined?.room === student.app.run.room);
  await Promise.all([crash("n3"), crash("n1"), PEAR].map((move) => student.app.actions.send(move)));
  await student.shows(".frame-title", "You solved it");
  await projector.shows(".solved-count", "1 of 1 are done");

  const copy = student.app.run.room;
  await does(teacher, "ask_question", { text: "More time?", choices: ["Yes", "No"], right: 0 });
  for (const label of ["Show the answer", "Let students try"]) await pressLarge(teacher, label);
  await student.shows(".frame-title", "You solved it");
  assert.equal(student.app.classroom.ownView.room, copy);

  await pressLarge(teacher, "Show a student’s way");
  await projector.shows("#projector-mode", "One student’s way");
  await pressLarge(teacher, "Show: Crash n3");
  await teacher.shows("#live-next", "Show: Crash n1");
  await teacher.goto(`teach/${week.id}/live/read-by-majority`);
  for (const label of ["Show: Crash n1", "pear", "Next step"]) await pressLarge(teacher, label);
  await projector.shows("#projector-step", "n1 and n3 still say nut");
  assert.equal(projector.document.getElementById("projector-mode").textContent, "");

  await pressLarge(teacher, "Let students try");
  await teacher.shows("#live-next[aria-disabled=false]", "Ask why it can’t be done");
  teacher.key("PageUp");
  await projector.shows("#projector-step", "As few copies");
  for (const label of ["Let students try", "Show the lesson’s way", "Show: Crash n4"]) await pressLarge(teacher, label);
});

test("a read that fails doesn't reach the goal if a pear replies", async () => {
  const { teacher } = await liveAt("price");
  await Promise.all([crash("n4"), READ].map((move) => teacher.app.actions.send(move)));
  await teacher.shows(".near", "A pear still reached Ben.");
  for (const label of ["Show: Crash n3", "Read", "Next step"]) await pressLarge(teacher, label);
});

test("students still follow a teacher who asks a question while something is selected", async () => {
  const { week, teacher } = await liveAt("why");
  const student = await week.student("Mia");
  await until(() => student.app.selection.thing && student.app.playhead.past);
  await does(teacher, "ask_question", { text: "Clear?", choices: ["Yes", "No"], right: 0 });
  await student.press("#poll .choice", "Yes");
  await student.shows("#live-actions", "Your answer is in");
  await pressLarge(teacher, "Show the answer");
  await student.shows(".frame-title", "watching your teacher");
});

test("the teacher's claim needs no try", async () => {
  const { teacher } = await liveAt("read");
  await teacher.press("#lesson-impossible");
  await teacher.shows("#poll", "Any three replies");
});

test("a class can open a goal with a menu of settings", async () => {
  const week = await newClass({ chapter: "quorums", place: 1, step: "over" });
  const teacher = await week.teacher();
  await teacher.shows(".options summary", "w: 2");
});

/**
 * Teach the rest of a lesson with one key, while a student follows the hints at each goal but the `unsolved` ones.
 * Return the steps in which the class has seen that student's moves.
 * @param {Awaited<ReturnType<typeof newClass>>} week @param {string[]} unsolved
 */
async function teachWithOneKey(week, unsolved = []) {
  const teacher = await week.teacher();
  const student = await week.student("Mia");
  await until(() => teacher.app.classroom.classView.here === 1);
  const shown = new Set();
  for (;;) {
    await teacher.shows("#live-next[aria-disabled=false]", "");
    const { mode, step, solution, scores } = teacher.app.classroom.classView;
    if (/^(Next:|End )/.test(teacher.text("#live-label"))) return [...shown];
    if (solution) shown.add(step);
    if (mode === "solo" && scores.length === 0 && !unsolved.includes(step)) {
      await followHints(student);
      await teacher.shows("#live-next[aria-disabled=false]", "Show a student’s");
    }
    teacher.key("PageDown");
    await teacher.shows("#live-next[aria-disabled=true]", "");
  }
}

/** @param {Page} student */
async function followHints(student) {
  const { app } = student;
  const { coach } = app.lessonClock;
  await until(() => app.classroom.ownView.mode === "solo" && coach.state.room === app.classroom.ownView.room);
  while ((await until(() => coach.advice.type !== "wait" && coach.advice.type)) !== "closest")
    await coach.followAdvice();
  if (coach.course.step.impossible.length > 0) await student.press("#lesson-impossible");
}

test("one key leads through goals at the console (long)", async () => {
  const week = await newClass({ chapter: "cassandra", place: 0, step: "stale" });
  assert.deepEqual(await teachWithOneKey(week), ["stale", "puzzle"]);
});

test("one key leads through goals with settings, a workload, and stops (long)", async () => {
  const week = await newClass({ chapter: "quorums", place: 1, step: "over" });
  assert.deepEqual(await teachWithOneKey(week, ["puzzle"]), ["over", "other", "price"]);
});

test("in a teacher's own lesson, the script's way also works after a student's (long)", async () => {
  const week = await newClass();
  await week.assign(ownLesson("../../../webapp/content/lessons/15-read-by-majority"));
  const teacher = await week.teacher();
  await does(teacher, "go_to_item", { chapter: "c1", place: 0, step: "write" });
  await teacher.shows("#live-next", "Show: Crash n4");
  const student = await week.student("Mia");
  await pressLarge(teacher, "Let students try");
  await until(() => student.app.run.room !== teacher.app.run.room && student.app.joined?.room === student.app.run.room);
  await Promise.all([crash("n3"), crash("n1"), PEAR].map((move) => student.app.actions.send(move)));
  for (const label of ["student’s way", "n3", "n1", "pear", "Next step"]) await pressLarge(teacher, label);
  await teacher.shows(".step", "n1 and n3 still say nut");
  await teacher.shows("#live-next[aria-disabled=false]", "Let students try");
  await teacher.press("#live-other", "Show: Restart n4");
  await teacher.shows(".step", "n4 and n5 still say nut");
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

test("a teacher's own lesson with goals works by its script, and earns its point (long)", async () => {
  const page = await openHomework("../../../webapp/content/lessons/15-read-by-majority");
  await page.press("#lesson-next", "Next");
  await page.press("#lesson-hint");
  await page.press("#lesson-hint");
  await page.shows("#lesson-advice", "Try this: Crash n4.");
  await Promise.all([crash("n1"), crash("n2"), PEAR].map((move) => page.app.actions.send(move)));
  await page.press("#lesson-next", "Next");
  await page.shows(".step", "n1 and n2 still say nut");
  await page.app.actions.send(READ);
  await page.press("#lesson-impossible");
  await page.press(".step input[value=overlap]");
  await page.press("#lesson-next", "Find out");
  await page.shows(".step", "only n4 and n5 missed the write");

  await page.press("#lesson-next", "Next");
  await page.shows(".step", "What if all three pears are down?");
  inMenu(page, "#lesson-skip").click();
  for (const title of ["No answer", "pull them apart", "Any two majorities"]) {
    await page.shows(".step h2", title);
    await page.press("#lesson-next", "Next");
  }
  await page.shows(".actions-left", "4 actions left");
  await hurry(page);
  assert.equal(inMenu(page, "#lesson-skip").textContent, "Leave unfinished");
  await page.gone("#lesson-show");
  await Promise.all([crash("n4"), crash("n2"), crash("n1"), READ].map((move) => page.app.actions.send(move)));
  await page.shows(".assignment-link", "Solved");
});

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

test("the teacher takes Paxos round by round, and time stops in each", async () => {
  const week = await newClass({ chapter: "consistency", place: 2, step: "check" });
  const teacher = await week.teacher();
  await hurry(teacher);
  const projector = await week.open(`class/${week.id}/projector#viewer=${await week.projector()}`);
  await projector.shows("#projector-step h2", "Round 2, Read");
  await projector.shows("#caption .headline", "Read:");
  await pressLarge(teacher, "Ask for a prediction");
  await pressLarge(teacher, "Run it");
  await projector.shows("#projector-step h2", "Round 4, Commit");
  await projector.shows("#caption .headline", "is rejected");
  await until(() => !teacher.app.playhead.pace.running);
  assert.equal(teacher.app.run.timeline.at("goal", "taken", Infinity)?.done_us, null);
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
