/** Students scan the code again, change devices, and try to come back after they were removed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, isInClass, newClass } from "../support/page/classes.js";
import { openPage, sharePages, until } from "../support/page/page.js";

/** @typedef {import("../support/page/page.js").Page} Page */

const week = await newClass();
const teacher = await week.teacher();
const anna = await week.student("Anna");
const isAnna = (/** @type {Page} */ page) => until(() => isInClass(page) && page.app.classroom.ownView.member === "m1");

/** Ask to join in a browser without data. @param {string} name */
async function scan(name) {
  const page = await openPage(`join/${week.code}`, {
    isReady: ({ document }) => document.activeElement?.id === "join-name",
  });
  await page.fill("#join-name", name);
  await page.press("#join-go");
  return page;
}

sharePages();

test("scanning the code again leads back into the class", async () => {
  await anna.goto(`join/${week.code}`, isInClass);
  await isAnna(anna);
  assert.equal(anna.app.classroom.classView.members, 1);
});

test("a student continues on another device, after confirming its number", async () => {
  const laptop = await scan("anna");
  await laptop.press("#join-again");
  const number = await until(() => laptop.text("#join-number"));
  await teacher.shows("#overview li", `Already online, so this may be someone else. Check for number ${number}.`);
  await laptop.goto(`join/${week.code}`, (page) => page.text("#join-number") === number);
  await anna.press("#me");
  await anna.fill("#device-number", "000");
  await anna.press("#device-form button");
  await anna.shows("#device-problem", "No device with this number");
  await anna.fill("#device-number", number);
  await anna.press("#device-form button");
  await isAnna(laptop);
});

test("a removed student can't come back under a new name, but the teacher can let in a latecomer", async () => {
  await week.join("Ben");
  await does(teacher, "remove_member", { member: "m2" });
  const [ben, cleo] = [await scan("Not Ben"), await scan("Cleo")];
  await teacher.press("#overview [aria-label='Decline: Not Ben']");
  await teacher.press("#overview [aria-label='Let in: Cleo']");
  await ben.shows("#join-problem", "didn’t let you in");
  await until(() => isInClass(cleo));
  await teacher.shows("#overview-sum", "2 of 2 here");
  await teacher.press("#class-people");
  await teacher.press("#waiting-room");
  await until(() => !teacher.app.classroom.classView.waiting_room);
  await teacher.press("#members-dialog [data-close]");
});

test("the overview lists only students who need something", async () => {
  await week.join("Dana");
  await anna.press("#hand");
  await until(() => teacher.texts(".overview-who").join() === "Anna Hand up,Dana Offline");
  await teacher.press("#overview button", "Lower hand");
  await teacher.reads(".overview-counts", "1 offline");
  await teacher.press(".overview-who");
  assert.equal(teacher.text(".member-name[aria-expanded=true]"), "Dana");
});
