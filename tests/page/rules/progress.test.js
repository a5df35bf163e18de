/** What a browser keeps of a learner's progress. work_file.test.js has the way to another browser. */
import assert from "node:assert/strict";
import { afterEach } from "node:test";
import { SavedCode } from "../../../static/js/lab/saved_code.js";
import { Progress } from "../../../static/js/learner/progress.js";
import { saveScore } from "../../../static/js/learner/scores.js";
import { WORK } from "../../../static/js/learner/work.js";
import { unsaved } from "../../../static/js/learner/work_layouts.js";
import {
  hasLastingPause,
  loadAttempt,
  loadStory,
  storeAttempt,
  storeStory,
} from "../../../static/js/lessons/attempt.js";
import { START } from "../../../static/js/lessons/coach.js";
import * as storage from "../../../static/js/lib/storage.js";
import { FrameStorage } from "../../../static/js/lti/frame_storage.js";
import { inBrowser } from "../../support/page/fake_browser.js";

const ids = (length, prefix = "id") => Array.from({ length }, (_, i) => `${prefix}-${i}`);
const advance = ({ reached }) => ({ reached: reached + 1 });
const slugsOf = (progress) => [...progress.lessons.keys()];

// What a full or blocked storage didn't take ends with the page.
afterEach(() => unsaved.clear());

// Lessons

inBrowser("two tabs keep each other's changes, in the order of the latest work", () => {
  const [tab, other] = [Progress.load(), Progress.load()];
  tab.change("a", advance);
  other.change("b", advance);
  other.change("a", advance);
  tab.change("c", advance);
  assert.deepEqual(slugsOf(Progress.load()), ["b", "a", "c"]);
  assert.equal(Progress.load().lesson("a").reached, 2);
});

inBrowser("a damaged lesson doesn't take the others with it", () => {
  Progress.load().change("a", advance);
  Progress.load().change("b", () => ({ reached: -1 }));
  Progress.load().change("c", advance);
  assert.deepEqual(slugsOf(Progress.load()), ["a", "c"]);
});

inBrowser("the browser is asked to keep the storage once something is solved, and not again soon", () => {
  let asked = 0;
  navigator.storage = { persist: async () => asked++ };
  Progress.load().change("a", advance);
  assert.equal(asked, 0);
  for (const slug of ["a", "b"]) Progress.load().change(slug, () => ({ finished: true }));
  delete navigator.storage;
  assert.equal(asked, 1);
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

inBrowser("the lowest score of a challenge stays", () => {
  for (const score of [5, 3, 4]) saveScore("mail", score);
  assert.equal(localStorage.getItem("quorumscope.challenge.mail"), "3");
});

inBrowser("an exercise keeps its draft, the code that passed, and 50 earlier versions", () => {
  const code = new SavedCode("vote");
  const earlier = () => code.record.earlier.map((version) => version.code);
  localStorage.setItem("quorumscope.lab.vote.earlier", '[7, "z", "a", "b"]');
  code.saveDraft("draft");
  code.savePassed("passed");
  code.saveEarlier("b");
  assert.deepEqual([code.draft, code.passed, earlier()], ["draft", "passed", ["b", "z", "a"]]);
  for (const version of ids(50)) code.saveEarlier(version);
  assert.deepEqual(earlier(), ids(50).reverse());
});

inBrowser("the page holds a draft that the storage doesn't take", () => {
  const code = new SavedCode("vote");
  code.saveDraft("short");
  localStorage.fillUp();
  code.saveDraft("long");
  assert.deepEqual([code.draft, unsaved.has("quorumscope.lab.vote")], ["long", true]);
  code.saveDraft("short");
  assert.deepEqual([code.draft, unsaved.has("quorumscope.lab.vote")], ["short", false]);
});

inBrowser("a draft follows its exercise's title, but replaces no other", () => {
  const open = (key, title = "Vote") => {
    const code = new SavedCode(key, title);
    code.continueByTitle();
    return code;
  };
  // This is how version 4.0 stored them.
  Object.assign(localStorage, {
    "quorumscope.lab.first": "old",
    "quorumscope.lab.title.Vote": "quorumscope.lab.first",
  });
  assert.equal(open("second").draft, "old");
  open("second").saveDraft("new");
  assert.deepEqual([open("first").draft, open("third", "Other").draft, open("fourth").draft], ["old", null, "new"]);
  assert.deepEqual([...WORK.code.all().keys()], ["first", "second", "fourth"]);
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

inBrowser("a student's frames in two tabs share their entries, but not their token, and no one else's", () => {
  const [tab, other, classmates] = ["ada.", "ada.", "ben."].map((prefix) => new FrameStorage(prefix));
  tab.setItem("work", "first");
  tab.setItem(storage.CLASSES, "token");
  other.setItem("work", "second");
  assert.deepEqual([tab.getItem("work"), tab.getItem(storage.CLASSES), other.names()], ["second", "token", ["work"]]);
  assert.deepEqual([classmates.getItem("work"), { ...localStorage }], [null, { "ada.work": "second" }]);
  localStorage.fillUp();
  tab.setItem("work", "third");
  assert.equal(tab.getItem("work"), "third");
});

inBrowser("all rooms are listed once each, and can be renamed", () => {
  for (const id of [...ids(31), "id-29"]) storage.addRecentRoom({ id, title: "Five", opened_ms: 1 });
  storage.renameRecentRoom("id-30", "Ring");
  storage.renameRecentRoom("unknown", "Gone");
  const rooms = storage.recentRooms().map(({ id, title }) => `${id} ${title}`);
  assert.deepEqual([rooms.length, ...rooms.slice(0, 3)], [31, "id-29 Five", "id-30 Ring", "id-28 Five"]);
});

inBrowser("damaged entries don't hide the other rooms", () => {
  const room = (id) => ({ id, title: "" });
  localStorage.setItem(
    "quorumscope.rooms",
    JSON.stringify([null, { id: "a" }, ...[undefined, "/a", "a/", "ok"].map(room)]),
  );
  assert.deepEqual(storage.recentRooms(), [room("ok")]);
});
