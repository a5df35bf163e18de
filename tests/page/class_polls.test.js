/** Predictions in a class: the teacher asks, students answer, and the run shows who was right. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, isInClass, newClass } from "../support/page/classes.js";
import { sharePages, textOf, until } from "../support/page/page.js";

/** @typedef {import("../support/page/page.js").Page} Page */

const week = await newClass();
const teacher = await week.teacher();
await teacher.command({ type: "set_speed", speed: 0.1 });
const anna = await week.student("Anna");
const ben = await week.student("Ben");
const { actions } = teacher.app;
const copies = (/** @type {string} */ value) =>
  until(() => teacher.scene.records.filter((/** @type {any} */ record) => record.value === value).length === 5);
const next = (/** @type {string} */ label) => teacher.press("#lecture-next[aria-disabled=false]", label);
const choose = (/** @type {Page} */ page, /** @type {number} */ choice) =>
  page.press(`#poll-choices input[value='${choice}']`);

/** Each choice's text, marks, and number of answers, after the reveal. @param {Page} page */
async function results(page) {
  await until(() => page.all(".poll-picture[data-phase=revealed]").length);
  return page
    .all(".poll-choice")
    .map((row) => [".poll-text", ".poll-marks", ".poll-number"].map((part) => textOf(row.querySelector(part))));
}

async function offered() {
  await teacher.press("#poll-ask");
  const choices = teacher.texts("#poll-quick button span").map((text) => text.split(" · "));
  await teacher.press("#poll-dialog [data-close]");
  return choices;
}

sharePages();

test("the suggested questions fit the run", async () => {
  assert.deepEqual(await offered(), [
    ["No value", "It fails"],
    ["OK", "FAIL"],
    ["n1", "n2", "n3", "n4", "n5"],
    ["A", "B", "C", "D"],
  ]);
  const crowded = await offeredFor(12);
  assert.deepEqual(crowded[0].choices, ["“v0”", "“v1”", "“v2”", "“v3”", "Another value", "It fails"]);
  assert.equal(crowded[2].choices.length, 12);
});

/**
 * The questions for a run in which each node has a different value.
 * @param {number} count
 * @returns {Promise<{ question: string, choices: string[] }[]>}
 */
async function offeredFor(count) {
  const { view, boot } = teacher.app;
  const { scene } = view;
  const [one] = scene.nodes;
  const nodes = Array.from({ length: count }, (_, i) => ({
    ...one,
    id: `n${i}`,
    behind: i,
    record: { ...one.record, value: `v${i}` },
  }));
  teacher.app.view = { ...view, scene: { ...scene, nodes, records: [], operations: [] } };
  await teacher.press("#poll-ask");
  const proposals = teacher.all("#poll-quick button").map((button) => ({
    question: textOf(button.querySelector("strong")),
    choices: textOf(button.querySelector("span")).split(" · "),
  }));
  await teacher.press("#poll-dialog [data-close]");
  teacher.app.view = view;
  assert.ok(
    proposals.every(
      ({ question, choices }) => question.includes("Which node") || choices.length <= boot.limits.choices,
    ),
  );
  return proposals;
}

test("the class predicts a read, and the run settles it", async () => {
  await actions.write("A", "x", "apple");
  await copies("apple");
  await teacher.press("#poll-ask");
  await teacher.press("#poll-quick button", "What will the next read of x return?");
  await anna.shows("#poll-announcement", "New question: What will the next read of x return?");
  assert.deepEqual(anna.texts("#poll-choices label"), ["“apple”", "It fails"]);
  await anna.shows("#poll-facts", /w = \d.*r = \d/);
  await teacher.shows("#poll-count", "None of 2 answered yet");
  await teacher.shows("#lecture-next[aria-disabled=true]", "No answers yet");

  // Students can change their answer while the question is open, also without a connection, and then reload.
  await choose(anna, 0);
  await anna.shows("#poll-note", "Your answer is in. You can still change it.");
  await choose(ben, 0);
  await teacher.shows("#poll-count", "2 of 2 answered");
  ben.app.connection.socket.disconnect();
  await choose(ben, 1);
  await ben.shows("#poll-note", "Your answer is saved here");
  await ben.goto(`class/${week.id}`, isInClass);
  await ben.shows("#poll-note", "Your answer is in. You can still change it.");

  // Only the teacher has the counts before the results, and the right answer is another step.
  await teacher.shows(".poll-number", "1 · 50%");
  for (const page of [anna, ben])
    assert.deepEqual([page.app.classroom.classView.poll.tally, page.app.classroom.roster], [null, null]);
  await next("Show results");
  await anna.gone("#poll-choices input");
  await next("Run it");
  await ben.shows("#poll-note", "Answers are closed. Now see what happens.");
  await teacher.shows("#poll-advice", "The read of x: “apple”");
  assert.deepEqual(anna.texts(".poll-mark"), ["Your answer"]);
  await next("Show answer");
  await anna.shows("#poll-note", "You called it.");
  await ben.shows("#poll-note", "Not this time.");
  assert.deepEqual(ben.all("#stage [data-answer=right]"), []);
  assert.deepEqual(await results(teacher), [
    ["“apple”", "Right", "1 · 50%"],
    ["It fails", "", "1 · 50%"],
  ]);
  assert.deepEqual(await results(ben), [
    ["“apple”", "Right", "1 · 50%"],
    ["It fails", "Your answer", "1 · 50%"],
  ]);
  const cleo = await week.student("Cleo");
  assert.deepEqual((await results(cleo))[0], ["“apple”", "Right", "1 · 50%"]);
  await until(() => teacher.all("#poll-hide").length);
  teacher.one("#poll-hide").focus();
  await teacher.press("#poll-hide");
  await until(() => !ben.all("#poll-answering").length);
  assert.equal(teacher.document.activeElement.id, "poll-ask");
});

test("the teacher asks their own question, and marks the right answer later", async () => {
  await teacher.press("#poll-ask");
  await teacher.fill("[name=question]", "<img src=x> Why?");
  await teacher.fill("[name=choices]", "Yes\nyes");
  await teacher.press("#poll-form [type=submit]");
  await until(() => teacher.text("#poll-problem"));
  // Empty choices don't count.
  await teacher.fill("[name=choices]", "Yes\n\n<b>No</b>\n");
  await teacher.press("#poll-form [type=submit]");
  await anna.shows("#poll-open-question", "<img src=x> Why?");
  assert.deepEqual(anna.texts("#poll-choices label"), ["Yes", "<b>No</b>"]);
  await choose(anna, 1);
  await teacher.shows("#poll-count", "1 of 3 answered");
  await next("Show results");
  await teacher.press("#lecture-other[aria-disabled=false]", "Show answer");
  await teacher.shows("#lecture-next", "Dismiss");
  await anna.shows("#poll-note", "Here’s what the class answered.");
  await teacher.fill("#poll-judge select", "Yes");
  await anna.shows("#poll-note", "Not this time.");
  await next("Dismiss");
});

test("students vote twice on a number, and learn if an answer came too late", async () => {
  const type = async (/** @type {Page} */ page, /** @type {string} */ text, /** @type {string} */ note) => {
    await page.fill("#poll-typed", text);
    await page.press(".poll-typed button");
    await page.shows("#poll-note", note);
  };
  await does(teacher, "ask_question", { question: "How many?", kind: "number", right: "3", second_vote: true });
  await type(anna, "two", "Enter a number");
  await type(anna, "2", "Your answer is in");
  await type(ben, "3", "Your answer is in");
  await teacher.shows("#poll-advice", "50% are right so far. That’s worth a discussion.");
  await next("End vote");
  await anna.shows(".poll-talk", "You chose “2”");
  await next("Vote again");
  await ben.shows("#poll-picture", "Your first vote: 3");
  await type(anna, "3.0", "Your answer is in");
  ben.app.connection.socket.disconnect();
  await type(ben, "4", "saved here");
  await next("Compare votes");
  await anna.shows("#poll-answering-title", "Both votes");
  ben.app.connection.socket.connect();
  await ben.shows("#poll-note", "it doesn’t count");
  assert.deepEqual(ben.texts(".poll-number"), ["50% → 0%", "50% → 100%"]);

  await does(teacher, "ask_question", { question: "Quick?", choices: ["Yes", "No"], seconds: 1 });
  await anna.shows("#poll-timer", "Time’s up");
  assert.deepEqual(
    anna.all("#poll-choices input").map(({ disabled }) => disabled),
    [true, true],
  );
  await teacher.press("#poll-hide");
  await teacher.gone("#poll-asking");
});

test("a page that opened after the question suggests no answer", async () => {
  // While the room runs, the page only estimates its clock, and doesn't know whether a very early write came later.
  const { playhead } = teacher.app;
  await teacher.command({ type: "pause" });
  await until(() => !playhead.pace.running && playhead.present() === playhead.limit_us);
  await teacher.press("#poll-ask");
  await teacher.press("#poll-quick button", "Will the next write of x be OK?");
  await until(() => teacher.app.classroom.classView.poll.phase === "open");
  await teacher.command({ type: "run" });
  await actions.write("A", "x", "pear");
  await teacher.shows("#poll-advice", "The write of x: OK");
  const later = await week.teacher();
  await until(() => later.app.run.timeline.invoked.length);
  assert.deepEqual([later.all("[data-judged=right]").length, later.text("#poll-advice")], [0, ""]);
  await teacher.press("#poll-hide");
});

test("a lesson asks its own question (long)", async () => {
  void teacher.app.classroom.do({ type: "go_to_step", slug: "read-by-majority", step: "guess" });
  for (const page of [teacher, anna])
    await until(() => page.window.location.pathname.endsWith("/lesson/read-by-majority") && isInClass(page));
  await teacher.shows("#poll-count", /^None of \d answered yet$/);
  assert.deepEqual(anna.all("#poll-answers"), []);
  await anna.press("#prose [data-step=guess] input[value=old]");
  await anna.shows("#poll-count", "One answer so far");
  // The page doesn't ask the teacher for the right answer.
  await next("Show results");
  await teacher.press("#lecture-other[aria-disabled=false]", "Show answer");
  assert.equal(teacher.all("#poll-judge select").length, 0);
  await anna.shows("#poll-note", "Not this time.");
  assert.equal(anna.text("#poll-picture .poll-question"), "Which cake goes in the van?");
  assert.deepEqual(await results(anna), [
    ["Nut. Too few pears are left.", "Your answer", "1 · 100%"],
    ["Pear, every single time.", "Right", "0 · 0%"],
    ["Either. The fastest node decides.", "", "0 · 0%"],
    ["I’m not sure.", "", "0 · 0%"],
  ]);
});

test("with a counter, the class predicts an increment (long)", async () => {
  const own = await (await newClass()).teacher();
  await own.command({ type: "set_speed", speed: 0.1 });
  await own.command({ type: "configure", datatype: "counter", versions: "vector" });
  await until(() => own.scene.cluster.datatype === "counter");
  await own.press("#poll-ask");
  assert.deepEqual(own.texts("[name=action] option").slice(1, 3), ["Read as Ada", "Increment as Ada"]);
  assert.equal(own.texts("#poll-quick button span")[0], "Another value · No value · It fails");
  await own.press("#poll-quick button", "Will the next write of x be OK?");
  await until(() => own.app.classroom.classView.poll?.action.type === "increment");
});
