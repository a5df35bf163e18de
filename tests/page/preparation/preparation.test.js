/** What a teacher has to prepare with, and has at hand in class: notes, titles, and what comes next. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { newClass } from "../../support/page/classes.js";

const week = await newClass({ chapter: "replication", place: 4, step: "write" });
const pressLarge = (/** @type {any} */ teacher, /** @type {string} */ label) =>
  teacher.press("#live-next[aria-disabled=false]", label);

test("the class's page leads to a lesson with stills, right answers, and the notes of the scripted run", async () => {
  const page = await week.classPage();
  await page.press(".lessons a", "1.5");
  await page.shows("#about", "About 16 minutes");
  assert.equal(page.all(".prepared-step").length, 10);
  assert.match(page.text("[data-step=read] .step-notes"), /bring back n4 and n5/);
  assert.match(page.text("[data-step=read] .solution"), /It can’t be done.*Restart n4/);
  assert.match(page.one(".right-answer").parentElement.textContent, /Any three replies/);
  assert.deepEqual(page.texts(".actions-left"), ["Limit: 4 actions"]);
  // Each step shows the cluster at that point, and the puzzle has its own run.
  const down = (/** @type {string} */ step) =>
    page.all(`[data-step=${step}] .node[data-status=down]`).map(({ dataset }) => dataset.node);
  await page.shows("[data-step=puzzle] .stage", "nut");
  assert.deepEqual(["claim", "write", "puzzle"].map(down), [[], ["n4", "n5"], ["n1", "n2", "n4"]]);
});

test("live notes name the nodes that the class has crashed, and the teacher sees what comes next", async () => {
  const teacher = await week.teacher();
  const mia = await week.student("Mia");
  await teacher.command({ type: "set_speed", speed: 0.1 });
  await teacher.shows("#live-step-notes", "how many nodes Ada can do without");
  await teacher.shows("#live-upcoming", "Next step: Now do your worst");
  await teacher.press(".frame-opener");
  assert.equal(teacher.texts(".frame-steps button").at(-1), "10 Your turn: Ben cuts a corner");
  await teacher.press(".frame-opener");

  await teacher.command({ type: "crash", node: "n1" });
  await teacher.command({ type: "crash", node: "n3" });
  await teacher.command({ type: "write", client: "A", key: "x", value: "pear" });
  await pressLarge(teacher, "Next step: Now do your worst");
  await teacher.shows("#live-step-notes", "bring back n1 and n3");
  await mia.shows("#prose", "n1 and n3 still say nut");
  assert.doesNotMatch(mia.document.body.innerHTML, /bring back/);
  assert.equal(mia.document.querySelector(".frame-steps span"), null);
});
