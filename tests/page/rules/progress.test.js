/** What a browser keeps of a learner's progress, and what it accepts from a file. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SavedCode, unsaved } from "../../../static/js/lab/saved_code.js";
import { Progress } from "../../../static/js/learner/progress.js";
import { exportScores, importScores, saveScore } from "../../../static/js/learner/scores.js";
import {
  hasLastingPause,
  loadAttempt,
  loadStory,
  storeAttempt,
  storeStory,
} from "../../../static/js/lessons/attempt.js";
import { START } from "../../../static/js/lessons/coach.js";
import * as storage from "../../../static/js/lib/storage.js";
import { inBrowser } from "../../support/page/fake_browser.js";

const NEW = { step: "", reached: 0, room: null, answers: {}, hints: {}, done: [], finished: false, watched: false };
const fileOf = (lessons, version = 1) => JSON.stringify({ version, lessons });
const fileWith = (fields) => fileOf({ quorums: { ...NEW, ...fields } });
const ids = (length, prefix = "id") => Array.from({ length }, (_, i) => `${prefix}-${i}`);
const table = (length, value) => Object.fromEntries(ids(length).map((id) => [id, value]));
const advance = ({ reached }) => ({ reached: reached + 1 });
const slugsOf = (progress) => Object.keys(progress.all().lessons);

function merged(...files) {
  const progress = new Progress(null);
  for (const file of files) progress.merge(file);
  return progress.lesson("quorums");
}

// Lessons

inBrowser("progress outlasts the page, in the format of its file", () => {
  Progress.load().change("quorums", advance);
  assert.deepEqual({ ...localStorage }, { "quorumscope.progress": fileWith({ reached: 1 }) });
  assert.equal(JSON.stringify(Progress.load().all()), fileWith({ reached: 1 }));
  assert.equal(Progress.load().lesson("quorums").reached, 1);
  assert.deepEqual(Progress.load("class").lesson("quorums"), NEW);
});

inBrowser("two tabs keep each other's changes, in the order of the latest work", () => {
  const [tab, other] = [Progress.load(), Progress.load()];
  tab.change("a", advance);
  other.change("b", advance);
  tab.merge(fileOf({ c: NEW }));
  other.change("a", advance);
  tab.reset("b");
  assert.deepEqual(slugsOf(other), ["c", "a"]);
  assert.equal(other.lesson("a").reached, 2);
});

inBrowser("an open tab doesn't bring back the progress that a sign-out has deleted", () => {
  const tab = Progress.load();
  tab.change("a", advance);
  localStorage.clear();
  tab.change("b", advance);
  assert.deepEqual(slugsOf(Progress.load()), ["b"]);
});

for (const [name, spoil] of Object.entries({
  blocked: (browser) => browser.blockStorage(),
  full: () => localStorage.fillUp(),
  damaged: () => localStorage.setItem(storage.PROGRESS, "{"),
})) {
  inBrowser(`a page keeps its progress if the storage is ${name}`, (browser) => {
    Progress.load().change("earlier", advance);
    spoil(browser);
    const progress = Progress.load();
    progress.change("quorums", advance);
    progress.change("quorums", advance);
    assert.equal(progress.lesson("quorums").reached, 2);
  });
}

test("an import keeps the record that's further, and adds what only the other has", () => {
  const behind = { step: "a", reached: 1, answers: { a: "no", b: "no" }, hints: { a: 1, b: 1 }, done: ["a", "b"] };
  const ahead = { step: "c", reached: 2, answers: { b: "yes" }, hints: { b: 2 }, done: ["b", "c"] };
  const both = { ...NEW, ...ahead, answers: { a: "no", b: "yes" }, hints: { a: 1, b: 2 }, done: ["b", "c", "a"] };
  assert.deepEqual(merged(fileWith(behind), fileWith(ahead)), both);
  assert.deepEqual(merged(fileWith(ahead), fileWith(behind)), both);
  assert.equal(merged(fileWith(ahead), fileWith({ ...behind, reached: 2 })).step, "c", "a tie changes nothing");
  const finished = fileWith({ ...behind, finished: true });
  assert.deepEqual([merged(fileWith(ahead), finished).step, merged(finished, fileWith(ahead)).step], ["a", "a"]);
});

test("an older file may lack fields, and unknown ones are dropped", () => {
  assert.deepEqual(merged(fileWith({ reached: 1, hints: undefined, watched: undefined, x: 1 })), {
    ...NEW,
    reached: 1,
  });
});

test("a file may reach every limit, and an import stays within them", () => {
  const lists = { answers: table(200, "a"), hints: table(200, 0), done: ids(200) };
  const largest = {
    step: "s".repeat(64),
    reached: 99,
    room: "R_-9".repeat(16),
    finished: true,
    watched: true,
    ...lists,
  };
  assert.deepEqual(merged(fileWith(largest), fileWith({ done: ["more"] })), largest);
  const progress = new Progress(null);
  progress.merge(fileOf(table(500, NEW)));
  assert.throws(() => progress.merge(fileWith({})), { code: "progress.other_file" });
  assert.equal(progress.lessons.size, 500);
});

test("any other file is refused, with the reason", () => {
  assert.throws(() => merged("{"), { code: "progress.unreadable" });
  assert.throws(() => merged(fileOf({}, 2)), { code: "progress.newer" });
  const wrongValues = {
    step: [7, "-a", "a!", "s".repeat(65)],
    reached: [-1, 0.5, 100, "1"],
    room: [7, "", "../a", "a/..", "r".repeat(65)],
    answers: [null, [], { a: "yes", b: 1 }, { "!": "yes" }, table(201, "a")],
    hints: [7, { a: "many" }],
    done: ["a", ["a", "!"], ids(201)],
    finished: [0],
  };
  const files = ["null", fileOf({}, "1"), fileOf({}, 0), fileOf([]), fileOf({ a: NEW, "!": NEW }), fileOf({ a: null })];
  for (const [name, values] of Object.entries(wrongValues))
    files.push(...values.map((value) => fileWith({ [name]: value })));
  for (const file of files) assert.throws(() => merged(file), { code: "progress.other_file" }, file);
});

// Attempts

inBrowser("a tab keeps the accepted moves of one step", () => {
  const accepted = { id: null, seq: 1 };
  const kept = { room: "one", step: "goal", began_us: 5, starts: [], isPaused: false, hasStrayed: true };
  for (const [phase, name] of [
    ["holding", "holding"],
    ["rewinding", "unchecked"],
  ]) {
    storeAttempt("quorums", { ...START, ...kept, phase: { name: phase, id: 3 }, sent: [accepted, { id: 2 }] });
    assert.deepEqual(loadAttempt("quorums", "goal"), { ...kept, phase: { name }, sent: [accepted] });
  }
  assert.deepEqual([loadAttempt("quorums", "other"), loadAttempt("other", "goal")], [null, null]);
  assert.deepEqual(Object.keys(sessionStorage), ["quorumscope.attempt.lesson.quorums"]);
});

inBrowser("without moves, an attempt is only kept for a pause or a way back", () => {
  for (const [changes, isKept] of [
    [{ isPaused: true }, true],
    [{}, false],
    [{ starts: [{}] }, true],
    [null, false],
  ]) {
    storeAttempt("quorums", changes && { ...START, step: "goal", ...changes });
    assert.deepEqual([loadAttempt("quorums", "goal") !== null, hasLastingPause("quorums")], [isKept, false]);
  }
  storeAttempt("quorums", { ...START, isPaused: true }, true);
  assert.equal(hasLastingPause("quorums"), true);
});

inBrowser("a tab keeps the story of each lesson", () => {
  storeStory("quorums", { room: "one" });
  assert.deepEqual([loadStory("quorums"), loadStory("other")], [{ room: "one" }, null]);
  assert.deepEqual(Object.keys(sessionStorage), ["quorumscope.story.quorums"]);
  storeStory("quorums", null);
  assert.deepEqual([loadStory("quorums"), Object.keys(sessionStorage)], [null, []]);
});

// Challenges and the lab

inBrowser("the lowest score of a challenge stays", (browser) => {
  localStorage.setItem("other", "1");
  assert.equal(exportScores(), undefined);
  for (const score of [5, 3, 4]) saveScore("mail", score);
  assert.deepEqual(exportScores(), { mail: 3 });
  assert.equal(localStorage.getItem("quorumscope.challenge.mail"), "3");
  browser.blockStorage();
  assert.equal(exportScores(), undefined);
});

inBrowser("only valid scores are imported, and no more than 500", () => {
  importScores(undefined);
  importScores({ slow_mail: 2, "!a": 1, "a!": 1, text: "1", zero: 0 });
  assert.deepEqual(exportScores(), { slow_mail: 2 });
  localStorage.clear();
  importScores(table(501, 1));
  assert.deepEqual(exportScores(), table(500, 1));
});

inBrowser("an exercise keeps its draft, the code that passed, and 20 earlier versions", () => {
  const code = new SavedCode("vote");
  code.saveDraft("draft");
  code.savePassed("passed");
  localStorage.setItem("quorumscope.lab.vote.earlier", '[7, "a", "b"]');
  code.saveEarlier("b");
  const { draft, passed, earlier } = new SavedCode("vote");
  assert.deepEqual([draft, passed, earlier], ["draft", "passed", ["b", "a"]]);
  for (const version of ids(20)) code.saveEarlier(version);
  assert.deepEqual(code.earlier, ids(20).reverse());
});

inBrowser("the page holds a draft that the storage doesn't take", () => {
  const code = new SavedCode("vote");
  code.saveDraft("short");
  localStorage.fillUp();
  code.saveDraft("long");
  assert.deepEqual([code.draft, unsaved.size], ["long", 1]);
  code.saveDraft("short");
  assert.deepEqual([code.draft, unsaved.size], ["short", 0]);
});

inBrowser("a draft follows its exercise's title, but replaces no other", () => {
  const open = (key, title = "Vote") => {
    const code = new SavedCode(key);
    code.continueByTitle(title);
    return code;
  };
  open("first").saveDraft("old");
  assert.equal(open("second").draft, "old");
  open("second").saveDraft("new");
  assert.deepEqual([open("first").draft, open("third", "Other").draft], ["old", null]);
});

// Storage

inBrowser("the tab's entries are apart from the browser's", () => {
  for (const name of ["a.1", "b.a."]) {
    storage.writeStored(name, "1");
    storage.writeStored(name, "2", true);
  }
  assert.deepEqual([storage.readStored("a.1"), storage.readJson("a.1"), storage.readJson("a.1", true)], ["1", 1, 2]);
  storage.clearStored("a.");
  storage.writeStored("b.a.", null, true);
  assert.deepEqual([{ ...localStorage }, { ...sessionStorage }], [{ "b.a.": "1" }, { "a.1": "2" }]);
});

inBrowser("damaged or blocked storage reads as empty", (browser) => {
  Object.assign(localStorage, { cut: "[", object: "{}" });
  assert.deepEqual([storage.readJson("cut"), storage.readJson("none"), storage.readList("object")], [null, null, []]);
  browser.blockStorage();
  storage.clearStored("a");
  storage.writeStored("a", "1");
  assert.equal(storage.readStored("a"), null);
});

inBrowser("the last 30 rooms are listed once each, and can be renamed", () => {
  for (const id of [...ids(31), "id-29"]) storage.addRecentRoom({ id, title: "Five", opened_ms: 1 });
  storage.renameRecentRoom("id-30", "Ring");
  storage.renameRecentRoom("id-0", "Gone");
  const rooms = storage.recentRooms().map(({ id, title }) => `${id} ${title}`);
  assert.deepEqual([rooms.length, ...rooms.slice(0, 3)], [30, "id-29 Five", "id-30 Ring", "id-28 Five"]);
});

inBrowser("damaged entries don't hide the other rooms", () => {
  const room = (id) => ({ id, title: "" });
  localStorage.setItem(
    "quorumscope.rooms",
    JSON.stringify([null, { id: "a" }, ...[undefined, "/a", "a/", "ok"].map(room)]),
  );
  assert.deepEqual(storage.recentRooms(), [room("ok")]);
});
