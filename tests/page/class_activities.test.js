/** Each activity from its start to its replay, on the teacher's page, the projector, and a student's page. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, isInClass, newClass } from "../support/page/classes.js";
import { openPage, until } from "../support/page/page.js";

const week = await newClass();
const teacher = await week.teacher();
const { token } = await does(teacher, "invite", { link: "viewer" });
const board = await openPage(`class/${week.id}/board#viewer=${token}`, {
  isReady: (page) => page.app?.classroom.ownView,
});
const mia = await week.student("Mia");
const others = [await week.member("Tom"), await week.member("Lea")];

/** @param {string} title */
async function start(title) {
  await does(teacher, "end_activity");
  await teacher.press("#activity-shortcuts button", title);
  await until(() => teacher.all("#activity-shortcuts button").length === 0);
  await board.shows("#activity", title);
}

const next = (/** @type {string} */ label) => teacher.press("#lecture-next[aria-disabled=false]", label);
const tap = (/** @type {string} */ label) => mia.press("#activity button", label);

test("a node that lies meets the consequence one message later", async () => {
  await start("Be the node");
  await mia.shows("#activity", "You are n1");
  assert.deepEqual(mia.texts(".node-team span"), ["You", "Tom", "Lea", "Algorithm", "Algorithm"]);
  await next("Send first message");
  await teacher.shows("#lecture-next[aria-disabled=true]", "Students are answering");
  await tap("Say OK, but keep apple");
  await mia.shows(".node-inbox", "She thinks you have pear, but you still have apple.");
  assert.match(mia.text(".node-tally"), /needs 2 more/);
  for (const other of others) await other.does("answer_message", { step: 1, reply: "silent" });
  await board.shows("#activity", "OK: 1 group");
  await does(teacher, "advance_activity");
  for (const other of others) await other.does("answer_message", { step: 2, reply: "correct" });
  await tap("Say apple, v1");
  await mia.shows(
    ".node-inbox",
    "Ben reads apple. That’s stale. He heard from Tom, Lea, and you, and no one said pear.",
  );
  for (let step = 2; step < 7; step++) await does(teacher, "advance_activity");
  await mia.shows(".node-inbox", "agreed on 1 of 2 answers");
  await board.shows("#activity", "Ben got a stale read in 1 group.");
  await teacher.press(".activity-tiles button");
  await board.shows("#activity", "What happened in group 1");
  await until(() => [teacher, board, mia].every((page) => page.app.joined?.title === "Be the node"));
  await mia.gone("#activity");
});

test("the winner of Break it is replayed", async () => {
  await start("Break it");
  await teacher.shows("#class-does", "Students play the activity");
  await teacher.shows("#lecture-next[aria-disabled=true]", "No group has won yet");
  await mia.press("#activity [aria-label=n2] button", "Cut from Ada");
  await mia.shows("#activity", "1 fault left");
  await mia.press("#activity [aria-label=n5] button", "Cut from Ada");
  await mia.shows("#activity", "No faults left");
  assert.ok(mia.one("#activity [aria-label=n1] button", "Crash").disabled);
  await tap("Write pear");
  await mia.shows("#activity", "Ada’s pear is OK.");
  await tap("Read (Ben)");
  await mia.shows("#activity", "Your group wins!");
  await next("Show replay");
  await board.shows("#activity", "Group 1 wins.");
  for (const page of [board, teacher])
    await page.shows("#activity", "Slow from the start, in every group: n1, n3, n4.");
  await teacher.shows("#lecture-next[aria-disabled=true]", "Watch the cluster");
});

test("a group shares its design, and sees which need it missed", async () => {
  await start("Design it");
  await mia.press(".design-setting:first-of-type button", "1");
  await others[0]?.does("choose_design", { r: 2 });
  await until(() => mia.texts("#activity [aria-pressed=true]").join() === "1,2,Off");
  await does(teacher, "send_comment", { text: "One more minute" });
  await mia.shows("#activity", "One more minute");
  await next("Show results");
  await mia.shows("#activity", "Your customer isn’t happy.");
  await board.shows(".design-table", "w = 1, r = 2");
  assert.equal(board.texts(".design-table [data-bad]")[0], "2 ✗");
});

test("the report has each group's results", async () => {
  const report = await openPage(`teach/${week.id}/report`, {
    profile: teacher,
    isReady: (page) => page.all("#report-activities article").length,
  });
  assert.deepEqual(report.texts("#report-activities tbody th"), ["Group 1", "Group 1 (winner)", "Group 1"]);
  const results = ["Stale read", "Broke it", "Customer unhappy w = 1, r = 2, read repair: Off"];
  const teams = [
    "Mia (2 moves), Tom (2 moves), Lea (2 moves)",
    "Mia (4 moves), Tom (no moves), Lea (no moves)",
    "Mia (1 move), Tom (1 move), Lea (no moves)",
  ];
  assert.deepEqual(
    report.texts("#report-activities td"),
    results.flatMap((result, i) => [result, teams[i]]),
  );
});

test("the dialog starts another variant", async () => {
  await teacher.press("#activity-choose");
  await teacher.press("#activity-start [name=design_it] button:last-of-type");
  await until(() => board.app.classroom.classView.activity?.variant === "game");
});

test("a class that is in a lesson sees the replay, then gets its cluster back (long)", async () => {
  await does(teacher, "end_activity");
  void teacher.app.classroom.do({ type: "go_to_step", slug: "tune-w-r-n" });
  await until(() =>
    [teacher, mia].every(
      (page) => page.app?.boot.lesson && isInClass(page) && page.app.joined?.scenario.includes("tune-w-r-n"),
    ),
  );
  const { stage } = teacher.app.classroom.classView;
  await start("Break it");
  await teacher.press("#lecture-other[aria-disabled=false]", "Show replay");
  await until(() =>
    [teacher, board, mia].every(
      (page) => page.app.joined?.title === "Break it" && page.app.run.timeline.at("record", "n1/x", Infinity),
    ),
  );
  await teacher.press("#lecture-other[aria-disabled=false]", "End activity");
  await until(() => [teacher, board, mia].every((page) => page.app.run.room === stage));
});
