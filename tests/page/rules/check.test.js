/** The rule for a chapter's check mark. tests/webapp/course/test_guessing.py tries it with the real questions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ChapterCheck } from "../../../static/js/course/check.js";
import { Progress } from "../../../static/js/learner/progress.js";

function checkWith(answers, handedIn = [undefined, undefined]) {
  const progress = new Progress(null);
  progress.change("questions", () => ({ answers: { seed: "0", ...answers } }));
  return new ChapterCheck(progress, "questions", handedIn);
}

test("each miss starts the three right answers over, and a new question changes nothing", () => {
  const check = checkWith({ 2: "right" });
  const needed = [false, true, true, false, true, true, true].map((isRight) => {
    assert.equal(check.progress.lesson("questions").finished, false);
    check.record(0, { isRight, choice: 0 });
    check.replace(0);
    return check.needs(0);
  });
  assert.deepEqual(needed, [3, 2, 1, 3, 2, 1, 0]);
  assert.equal(check.progress.lesson("questions").finished, true);
});

test("an answer in an assignment counts as it would here", () => {
  const check = checkWith({ tries: "0" }, ["solved", "wrong", undefined]);
  assert.deepEqual([check.needs(0), check.needs(1), check.needs(2)], [0, 3, 1]);
  assert.deepEqual([check.upcoming, check.tries], [1, 2]);
});

test("a right answer of version 3.0 still counts, and so does a miss", () => {
  const check = checkWith({ 1: "right", "retries-1": "2", "retries-2": "1" }, ["wrong", undefined]);
  assert.deepEqual([check.needs(0), check.needs(1), check.tries], [0, 3, undefined]);
});

test("a missed question waits until it's replaced, and then has another seed", () => {
  const check = checkWith({});
  check.record(0, { isRight: false, choice: 1, lesson: "quorums" });
  assert.deepEqual([check.upcoming, check.seed(0), check.stored("lesson", 0)], [1, 0, "quorums"]);
  check.replace(0);
  assert.deepEqual([check.upcoming, check.seed(0), check.stored("lesson", 0)], [0, 1, undefined]);
});
