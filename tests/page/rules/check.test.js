/** The rule for a chapter's check mark. tests/webapp/course/test_guessing.py tries it with the real questions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ChapterCheck } from "../../../static/js/course/check.js";
import { Progress } from "../../../static/js/learner/progress.js";
import { parseLesson } from "../../../static/js/learner/work_records.js";

const ID = "questions-scale";
const KINDS_OF_3_1 = ["across_partition", "gossip_rounds", "across_datacenters", "choose_levels"];

function progressWith(answers) {
  const progress = new Progress(null);
  progress.change(ID, () => ({ answers: { seed: "0", ...answers } }));
  return progress;
}

function checkWith(answers, handedIn = [undefined, undefined]) {
  return new ChapterCheck(progressWith(answers), ID, KINDS_OF_3_1.slice(0, handedIn.length), handedIn);
}

const needsOf = (check) => check.places.map((place) => check.needs(place));

test("each miss starts the three right answers over, and a new question changes nothing", () => {
  const check = checkWith({ 2: "right" });
  const needed = [false, true, true, false, true, true, true].map((isRight) => {
    assert.equal(check.progress.lesson(ID).finished, false);
    check.record(0, { isRight, choice: 0 });
    check.replace(0);
    return check.needs(0);
  });
  assert.deepEqual(needed, [3, 2, 1, 3, 2, 1, 0]);
  assert.equal(check.progress.lesson(ID).finished, true);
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

test("progress of version 3.1 stays with its kinds, wherever they are now", () => {
  const progress = progressWith({ 1: "right", 2: "right", 3: "wrong", "retries-3": "4", "needs-3": "3" });
  const check = new ChapterCheck(progress, ID, [
    "ring_walk",
    "choose_levels",
    "across_partition",
    "across_datacenters",
  ]);
  assert.deepEqual(needsOf(check), [1, 1, 0, 3]);
  assert.deepEqual([check.seed(2), check.seed(3)], [0, 4]);
});

test("progress in a new kind can be exported, and stays with it if the check changes again", () => {
  const progress = progressWith({});
  const check = new ChapterCheck(progress, ID, ["ring_walk", "merkle_trees"]);
  check.record(0, { isRight: true, choice: 0 });
  check.record(1, { isRight: false, choice: 1 });
  const imported = new Progress(null);
  imported.change(ID, () => parseLesson(progress.lesson(ID)));
  assert.deepEqual(needsOf(new ChapterCheck(imported, ID, ["merkle_trees", "newer", "ring_walk"])), [3, 1, 0]);
});

test("a check mark stays when a kind is added, and comes when the only missing one leaves", () => {
  const progress = progressWith({ 1: "right", 2: "wrong" });
  const marksAfter = (...kinds) => {
    new ChapterCheck(progress, ID, kinds).markIfPassed();
    return progress.lesson(ID).finished;
  };
  assert.equal(marksAfter("across_partition", "gossip_rounds"), false);
  assert.equal(marksAfter("across_partition"), true);
  assert.equal(marksAfter("across_partition", "ring_walk"), true);
});
