/** The gallery: the teacher sees all copies, opens one, shows it to the class, and brings a student back. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, newClass } from "../support/page/classes.js";
import { sharePages, until } from "../support/page/page.js";

/** @typedef {import("../support/page/page.js").Page} Page */

const week = await newClass();
const teacher = await week.teacher();
const stage = teacher.app.run.room;
const tile = (/** @type {string} */ name) =>
  `[data-tile="${teacher.app.classroom.rows.find((/** @type {any} */ one) => one.name === name).id}"]`;
const isIn = (/** @type {Page} */ page, /** @type {string} */ room) => until(() => page.app.run.room === room);

/** The rooms whose pictures the page has requested. @type {string[]} */
const requested = [];
/** Whether the server stops answering such requests. */
let isHeld = false;
const { connection } = teacher.app;
const call = connection.call.bind(connection);
connection.call = (/** @type {string} */ event, /** @type {any} */ request, /** @type {any[]} */ ...more) => {
  if (event === "peek") {
    requested.push(request.room);
    if (isHeld) return new Promise(() => {});
  }
  return call(event, request, ...more);
};

sharePages();

test("the teacher opens a copy, shows it to the class, and brings a student back", async () => {
  const [anna, ben] = [await week.student("Anna"), await week.student("Ben")];
  assert.deepEqual(teacher.all("#gallery-choice"), []);
  await does(teacher, "set_mode", { mode: "solo" });
  await teacher.shows("#show-gallery", "All copies · 2");
  await until(() => ![stage, ""].includes(anna.app.run.room) && anna.app.run.room === anna.app.classroom.ownView.room);
  const copy = anna.app.run.room;
  assert.deepEqual(requested, []);

  // Raised hands come first.
  await does(ben, "raise_hand", { up: true });
  await teacher.press("#show-gallery");
  await until(() => teacher.texts(".tile-name").join() === "Ben,Anna");
  await anna.command({ type: "set_speed", speed: 0.0003 });
  await anna.app.actions.write("A", "x", "apple");
  await until(() => teacher.all(`${tile("Anna")} .message`).length);
  assert.deepEqual(teacher.all(`${tile("Ben")} .message`), []);
  await teacher.press("#class-people");
  await teacher.press(".member-name", "Ben");
  await teacher.press("[data-act=bring_back]");
  await teacher.press(".member-name", "Ben");
  await teacher.press("#members-dialog [data-close]");
  await teacher.shows(`${tile("Ben")} .tile-state`, "brought back");
  await isIn(ben, stage);

  await teacher.press(`${tile("Anna")} .tile-open`);
  await teacher.shows("#visit-where", "You’re looking at Anna’s copy");
  await isIn(teacher, copy);
  await until(() => teacher.document.activeElement.id === "visit-back");
  await teacher.app.actions.crash("n1");
  await until(() => anna.one("#stage [data-node=n1]").dataset.status === "down");
  await teacher.press("#visit-put-on");
  await isIn(ben, copy);
  await anna.shows("#attend-hint", "Your teacher is showing it to the class.");
  await teacher.press("#visit-word");
  await teacher.fill("#prompt-field", "Look at n1");
  await teacher.press("#prompt-go");
  await until(() => anna.app.classroom.ownView.comment?.text === "Look at n1");
  await teacher.shows("#visit-where", "The class sees Anna’s copy");
  await teacher.press("#visit-take-off");
  await isIn(ben, stage);

  // Escape leads back to the tile, or to the class cluster.
  await until(() => teacher.app.run.room === stage);
  await teacher.press("#show-gallery");
  await teacher.press(`${tile("Anna")} .tile-open`);
  await until(() => teacher.document.activeElement.id === "visit-back");
  teacher.key("Escape");
  await until(() => teacher.document.activeElement === teacher.one(`${tile("Anna")} .tile-open`));
  await isIn(teacher, stage);
  await teacher.press("#class-people");
  await teacher.press(`[data-member="${ben.app.classroom.ownView.member}"] .member-name`);
  await teacher.press(`[data-member="${ben.app.classroom.ownView.member}"] [data-act=open]`);
  await teacher.shows("#visit-where", "You’re looking at Ben’s copy");
  await teacher.press("#visit-call");
  await until(() => ben.app.classroom.ownView.mode === "solo");
  await does(teacher, "set_mode", { mode: "watch" });
  await until(() => !teacher.all("#gallery-choice").length);
});

async function someFrames() {
  for (let i = 0; i < 20; i++) await new Promise((done) => teacher.window.requestAnimationFrame(done));
}

test("pictures are requested in turns, and groups have one tile each", async () => {
  const students = [];
  for (const name of ["Chidi", "Dana", "Ela", "Finn"]) students.push(await week.member(name));
  await does(teacher, "set_mode", { mode: "solo" });
  for (const student of students) await student.does("request_place");
  await teacher.press("#show-gallery");
  await until(() => teacher.all(".tile").length === 6 && teacher.all(".tile svg").length === 6);
  // The page requests each room once before it requests one again.
  requested.length = 0;
  await until(() => requested.length >= 12);
  assert.ok(new Set(requested.slice(0, 6)).size >= 5);
  // There's a shortest time between two requests, and a limit for unanswered ones.
  const { playhead } = teacher.app;
  const { clock } = playhead;
  let now_ms = clock() + 5000;
  playhead.clock = () => now_ms;
  isHeld = true;
  requested.length = 0;
  await someFrames();
  assert.equal(requested.length, 1);
  for (let i = 0; i < 5; i++) {
    now_ms += 1000;
    await someFrames();
  }
  assert.ok(requested.length <= 3);
  isHeld = false;
  // A clock never goes back.
  const ahead_ms = now_ms - clock();
  playhead.clock = () => clock() + ahead_ms;

  await does(teacher, "set_mode", { mode: "together", groups: 2 });
  for (const student of students) await student.does("request_place");
  // A group with a raised hand comes first.
  await until(() => teacher.texts(".tile-name").sort().join() === "Group 1,Group 2");
  await until(
    () => teacher.texts(".tile-state").join(", ").split(", ").sort().join() === "Anna,Ben,Chidi,Dana,Ela,Finn",
  );
  await teacher.press("[data-tile=group-1] .tile-open");
  await teacher.shows("#visit-where", "You’re looking at group 1");
  assert.deepEqual(teacher.all("#visit-call"), []);
});
