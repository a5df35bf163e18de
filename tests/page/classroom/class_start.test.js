/** What a new teacher meets: addresses that students can't reach, and a first question in their own words. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { newClass } from "../../support/page/classes.js";
import { openPage, until } from "../../support/page/page.js";

const week = await newClass();
const teacher = await week.teacher();

test("wherever a link only works on this computer, the page says what to do", async () => {
  const projector = await week.open(`class/${week.id}/projector#viewer=${await week.projector()}`);
  await projector.shows("#projector-code", "--share");

  teacher.document.getElementById("live-door").open = true;
  await teacher.shows("#door-menu address-warning", "make run ARGS=--share");
  await teacher.press("#door-menu button", "Copy link");
  await until(() => teacher.document.getElementById("toasts").textContent.includes("--share"));
  await teacher.press("#door-menu button", "Show the code");
  await projector.shows("#cover address-warning", "--share");
  assert.equal(projector.all(".code-qr").length, 0);

  const sandbox = await openPage();
  await sandbox.press("#share");
  await sandbox.shows("#share-dialog address-warning", "--share");

  sandbox.document.documentElement.dataset.forwarded = "";
  sandbox.document.dispatchEvent(new sandbox.window.Event("network"));
  await sandbox.shows("#share-dialog address-warning", "the server’s network address");
  assert.doesNotMatch(sandbox.text("#share-dialog address-warning"), /--share/);
});

test("a refused question keeps its draft, and empty choices don't count", async () => {
  const mia = await week.student("Mia");
  const type = (/** @type {number} */ number, /** @type {string} */ text) =>
    teacher.fill(`[aria-label="Choice ${number}"]`, text);
  teacher.document.getElementById("live-ask").open = true;
  await type(2, "Ada");
  await teacher.press('[aria-label="Choice 2 is right"]');
  await teacher.press(".question-form button");
  await teacher.announces("at least two choices");

  await type(3, "Ben");
  await teacher.press('[aria-label="Choice 3 is right"]');
  await teacher.press(".question-form button");
  await mia.shows("#poll", "Ben");
  assert.deepEqual(mia.texts("#poll .choice"), ["Ada", "Ben"]);
  await teacher.press("#live-next", "Show the answer");
  await mia.shows("[data-right]", "Ben");
});
