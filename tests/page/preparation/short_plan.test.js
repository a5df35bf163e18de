/** The plan for 50 minutes: one click starts it, and the large button keeps to it. */
import { test } from "node:test";
import { does, newClass } from "../../support/page/classes.js";

test("the large button and Page Up skip what the plan leaves out, also after detours", async () => {
  // A rehearsal has stopped in a lesson that the plan doesn't have.
  const week = await newClass({ chapter: "replication", place: 0 });
  await week.send({ type: "end_live" });
  const teacher = await week.classPage();
  await teacher.press(".actions button", "50-minute plan");
  const offers = (/** @type {string} */ label) => teacher.shows("#live-next[aria-disabled=false]", label);
  await offers("Start: 1.2");

  await does(teacher, "go_to_item", { chapter: "replication", place: 5 });
  await offers("Continue: 1.2");
  await teacher.press("#live-next");
  await teacher.shows("#live-place", "1 of 3");

  await week.send({ type: "go_to_item", chapter: "replication", place: 3, step: "puzzle" });
  await teacher.shows("#live-upcoming", "Continue: 1.2");
  await week.send({ type: "go_to_item", chapter: "replication", place: 2, step: "puzzle" });
  await teacher.shows("#live-upcoming", "Next: 1.5");
  await week.send({ type: "go_to_item", chapter: "replication", place: 4 });
  await teacher.shows("#live-place", "3 of 3");
  await offers("Next step");
  teacher.key("PageUp");
  await teacher.shows("#live-title", "1.3");

  await week.send({ type: "go_to_item", chapter: "replication", place: 4, step: "puzzle" });
  await teacher.shows("#live-upcoming", "the end of the lecture");
});
