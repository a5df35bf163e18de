/** A learner's place in a lesson and in the course, and what counts as done. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Progress } from "../../../static/js/learner/progress.js";
import { dueOf, openChapters, statesOf } from "../../../static/js/learner/standing.js";
import { claimedBefore } from "../../../static/js/lessons/course.js";
import { Puzzle } from "../../../static/js/lessons/puzzle.js";
import { useAssignment } from "../../../static/js/lib/assignment.js";
import { t } from "../../../static/js/lib/words.js";
import { inBrowser, inTurn, refusal } from "../../support/page/fake_browser.js";
import { courseOf, crash, met, stepOf, timelineOf } from "../../support/page/steps.js";

const ALLOWED = [
  [crash("n1")],
  [
    { type: "configure", w: 2 },
    { type: "configure", n: 5, r: 3 },
  ],
];
const STEPS = [
  stepOf("try", "do", { tasks: ["write", "read"] }),
  stepOf("guess", "predict", { choices: ["yes", "no"] }),
  stepOf("why", "predict", { choices: ["overlap"], awaits: "result" }),
  stepOf("puzzle", "puzzle", { tasks: ["lose", "see"], actions: 2, allowed: ALLOWED }),
];

function returning(saved) {
  const progress = new Progress(null);
  progress.change("quorums", () => saved);
  return courseOf(STEPS, progress);
}

// A lesson

test("a learner returns to their step, even if the lesson has changed", () => {
  for (const [saved, place, reached] of [
    [{}, 0, 0],
    [{ step: "guess", reached: 2 }, 1, 2],
    [{ step: "why", reached: 1 }, 2, 2],
    [{ step: "gone", reached: 2 }, 2, 2],
    [{ step: "gone", reached: 9 }, 3, 3],
    [{ step: "try", finished: true }, 0, 3],
  ]) {
    const course = returning(saved);
    assert.deepEqual([course.place, course.reached], [place, reached]);
  }
});

test("an address only opens the steps that were reached", () => {
  const course = returning({ reached: 1 });
  assert.deepEqual(
    ["try", "guess", "why", "gone"].map((id) => course.placeOf(id)),
    [0, 1, null, null],
  );
});

test("going back keeps the furthest step, and no step is beyond the ends", () => {
  const course = courseOf(STEPS);
  for (const place of [2, 0, -1, 4]) course.goTo(place);
  course.hint();
  assert.deepEqual([course.place, course.known.step, course.known.reached], [0, "try", 2]);
  const shortened = returning({ reached: 9 });
  shortened.goTo(0);
  assert.equal(shortened.known.reached, 3);
});

test("the last step finishes a lesson, unless it's a puzzle", () => {
  for (const [count, place, finished] of [
    [3, 1, false],
    [3, 2, true],
    [4, 3, false],
  ]) {
    const course = courseOf(STEPS.slice(0, count));
    course.goTo(place);
    assert.equal(course.known.finished, finished);
  }
});

test("a prediction is done with an answer that it offers, and locked after the result", () => {
  const course = returning({ step: "guess" });
  course.choose("overlap", "why");
  for (const [choice, answer] of [
    ["overlap", null],
    ["unsure", "unsure"],
    ["no", "no"],
  ]) {
    course.choose(choice);
    assert.deepEqual([course.answer("guess"), course.isDone], [answer, answer !== null]);
  }
  course.goTo(2);
  assert.deepEqual(
    [0, 1, 2].map((place) => course.isLocked(place)),
    [false, true, false],
  );
  assert.equal(course.answer("why"), "overlap");
});

test("a step is done while the room meets all of its tasks, and each is remembered", () => {
  const course = courseOf(STEPS);
  let changes = 0;
  course.onChange(() => changes++);
  for (const [tasks, isDone, count] of [
    [["write"], false, 1],
    [["write", "read"], true, 2],
    [["read", "write"], true, 2],
    [["read", "other"], false, 3],
    [["read"], false, 4],
  ]) {
    course.meet(new Set(tasks));
    assert.deepEqual([course.isDone, changes], [isDone, count]);
  }
  assert.deepEqual(course.known.done, ["write", "read", "other"]);
});

test("an impossible goal is never done, and its closest try comes two steps later", () => {
  const steps = [stepOf("claim", "goal", { impossible: ["stale"] }), ...STEPS];
  assert.equal(courseOf(steps).isDone, false);
  assert.deepEqual(
    [1, 2, 3].map((place) => claimedBefore(steps, place)?.id),
    [undefined, "claim", undefined],
  );
});

test("a forgotten room stays forgotten after reconnecting", () => {
  const course = courseOf(STEPS);
  course.enter("one");
  course.forgetRoom();
  course.enter("one");
  course.hint();
  assert.equal(course.known.room, null);
  course.enter("two");
  assert.equal(course.known.room, "two");
});

test("after a reset in another tab, progress starts again from what's on screen", () => {
  const course = returning({ step: "guess", reached: 3 });
  course.enter("one");
  course.progress.lessons.clear();
  course.hint();
  const { step, reached, room, hints } = course.known;
  assert.deepEqual([step, reached, room, hints], ["guess", 1, "one", { guess: 1 }]);
});

// Its puzzle

function newPuzzle() {
  const course = returning({ step: "puzzle" });
  const app = { run: { room: "one" }, classroom: null };
  const puzzle = new Puzzle(app, course);
  const play = ({ room = "one", tasks = ["lose", "see"], isShowing = false } = {}) => {
    app.run = { room, timeline: timelineOf(...tasks.map((task) => met(task))) };
    course.meet(new Set(tasks));
    puzzle.credit(isShowing);
  };
  return { puzzle, course, app, play };
}

test("the learner's own solution finishes the lesson, and watching one later changes nothing", () => {
  const { puzzle, course, app, play } = newPuzzle();
  play({ tasks: ["lose"] });
  assert.deepEqual([puzzle.isSolved, course.known.finished], [false, false]);
  play();
  assert.deepEqual([puzzle.isSolvedByLearner, course.known.finished], [true, true]);
  app.run.room = "two";
  assert.deepEqual([puzzle.isSolved, puzzle.isSolvedByLearner], [false, false]);
  let changes = 0;
  course.onChange(() => changes++);
  play({ room: "two", isShowing: true });
  assert.deepEqual([course.known.watched, changes], [false, 1]);
});

test("a solution that was shown never becomes the learner's", () => {
  const { puzzle, course, play } = newPuzzle();
  play({ tasks: [], isShowing: true });
  assert.equal(course.known.watched, true);
  // The page draws after each change, and gives credit whenever it draws.
  course.onChange(() => puzzle.credit(true));
  play({ isShowing: true });
  play();
  assert.deepEqual([puzzle.isSolved, puzzle.isSolvedByLearner, course.known.finished], [true, false, false]);
});

test("nor does the teacher's solution", () => {
  const { puzzle, course, play } = newPuzzle();
  Object.defineProperty(course, "isWatching", { value: true });
  play();
  assert.deepEqual([puzzle.isSolvedByLearner, course.known.finished], [false, false]);
});

inBrowser("only the learner's own solution is handed in, once, as soon as its log loads", async (browser) => {
  const { puzzle, play } = newPuzzle();
  play({ room: "no-server" });
  await puzzle.handIn();
  const proofs = [];
  useAssignment({ handIn: (proof) => proofs.push(proof) });
  play({ room: "shown", isShowing: true });
  await puzzle.handIn();
  browser.routes["GET r/one/log.jsonl"] = inTurn(null, refusal("busy"), "the log");
  play();
  void puzzle.handIn();
  void puzzle.handIn();
  await browser.pass(3000);
  assert.deepEqual(proofs, []);
  await browser.pass(3000);
  assert.deepEqual(proofs, [{ type: "log", log: "the log" }]);
});

inBrowser("a room's log says which of the puzzle's actions were used", async (browser) => {
  const { puzzle } = newPuzzle();
  const entries = (commands) => commands.map((command, seq) => ({ command, actor: "Fay", seq, at_us: 10 * seq }));
  const logged = [crash("n1"), { type: "configure", n: 3, w: 2, r: 1 }, { type: "configure", r: 3 }, { type: "pause" }];
  const log = [{ seed: 1 }, ...entries(logged)].map((line) => `${JSON.stringify(line)}\n`).join("");
  browser.routes["GET r/one/log.jsonl"] = inTurn(null, log);
  assert.equal(await puzzle.usedIn("one"), null);
  assert.deepEqual(await puzzle.usedIn("one"), entries(ALLOWED.flat()));
});

test("an open puzzle counts the actions that are left, for someone who may act", () => {
  const { puzzle } = newPuzzle();
  assert.equal(puzzle.statusText(1, true, true), t("puzzle.left", {}, 1));
  assert.equal(puzzle.statusText(2, true, true), t("puzzle.busy"));
  assert.equal(puzzle.statusText(3, true, false), t("puzzle.left", {}, 0));
  assert.equal(puzzle.statusText(1, false, false), "");
});

test("after a shown solution, it's the turn of a learner who hasn't solved it", () => {
  const { puzzle, app, play } = newPuzzle();
  const status = (mayAct = true) => puzzle.statusText(2, mayAct, false);
  play({ isShowing: true });
  assert.deepEqual([status(), status(false)], [t("puzzle.your_turn"), t("puzzle.shown")]);
  app.classroom = { ownView: { member: null } };
  assert.equal(status(), t("puzzle.shown"), "a teacher");
  app.classroom.ownView = null;
  assert.equal(status(), t("puzzle.your_turn"));
  play({ room: "two" });
  assert.equal(status(), "");
  play({ room: "three", isShowing: true });
  assert.equal(status(), t("puzzle.shown"));
  Object.defineProperty(puzzle.course, "isWatching", { value: true });
  assert.equal(status(false), "");
});

// The course

const MILESTONES = ["own", "a", "b", "quiz", "c", "d"].map((id) => ({
  id,
  isOwn: id === "own",
  isQuestions: id === "quiz",
}));

/** Return the milestones that have a state. `visits` says whether each was finished, in order. */
function statesAfter(visits, handedIn = {}) {
  const progress = new Progress(null);
  for (const [id, finished] of Object.entries(visits)) progress.change(id, () => ({ finished }));
  const states = statesOf(MILESTONES, progress, new Map(Object.entries(handedIn)));
  return MILESTONES.flatMap(({ id }, i) => (states[i] === "" ? [] : `${id} ${states[i]}`)).join(", ");
}

test("next is the lesson that the learner has left unfinished, or the one after their latest success", () => {
  assert.equal(statesAfter({}), "a next");
  assert.equal(statesAfter({ d: false, a: false, b: false, own: true }), "own done, b next");
  assert.equal(statesAfter({ c: true }), "c done, d next");
  assert.equal(statesAfter({ d: true }), "a next, d done");
});

test("passing a chapter's questions skips its lessons", () => {
  assert.equal(statesAfter({ quiz: true, d: true }), "quiz done, c next, d done");
  assert.equal(statesAfter({ quiz: true, c: true, d: true }), "quiz done, c done, d done");
});

test("for assigned work, the class says what's done", () => {
  assert.equal(statesAfter({ a: true }, { a: false, b: true }), "a next, b done");
});

const item = (fields) => ({ due_ms: 100, joined: { sheet: { now_ms: 100 } }, ...fields });
const lesson = (fields) => item({ kind: "lesson", key: "lesson-a", is_graded: true, ...fields });
const KINDS_OF_3_1 = ["across_partition", "gossip_rounds", "across_datacenters", "choose_levels"];
const question = (word, place = 0) =>
  item({ kind: "question", key: `question-${KINDS_OF_3_1[place]}`, chapter: "scale", result: word && { word } });

test("a lesson is due at its next deadline, or else at the last one that was missed", () => {
  const dueAmong = (...deadlines) =>
    dueOf(
      "a",
      deadlines.map((due_ms) => lesson({ due_ms })),
    );
  assert.deepEqual(dueAmong(200, 99, 100), { isDone: false, due_ms: 100, isUpcoming: true });
  assert.deepEqual(dueAmong(99, 1, 2), { isDone: false, due_ms: 99, isUpcoming: false });
  assert.deepEqual(dueOf("a", [lesson({ result: { word: "solved" } })]), { isDone: true });
  assert.deepEqual(dueOf("a", [lesson({ is_graded: false }), lesson({ key: "lesson-b" }), question()]), {});
});

test("after a wrong answer, the course's own progress decides, unless the assignment is from version 2.0", () => {
  const isDone = (...words) => dueOf("questions-scale", words.map(question)).isDone;
  assert.equal(isDone("solved", "solved", "solved", "solved"), true);
  assert.equal(isDone("solved", "solved", "wrong", undefined), false);
  assert.equal(isDone("solved", "solved", "wrong", "solved"), undefined);
  assert.equal(isDone("solved", "solved", "wrong"), true);
});

test("open chapters come by deadline, and count the points and exercises that are left", () => {
  const items = [
    { key: "done", is_graded: true },
    { key: "point", is_graded: true },
    { kind: "exercise" },
    { kind: "lesson" },
  ];
  const assignments = [200, 99, 100].map((due_ms) => ({ title: "Quorums", due_ms, items, results: { done: {} } }));
  const expected = [100, 200].map((due_ms) => ({ title: "Quorums", due_ms, left: 2 }));
  assert.deepEqual(openChapters({ assignments, now_ms: 100 }), expected);
});
