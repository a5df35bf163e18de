/** What the teacher and the students see when a live class takes a detour, or ends. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, newClass } from "../../support/page/classes.js";
import { until } from "../../support/page/page.js";

const week = await newClass();
const teacher = await week.teacher();

test("after a detour, the large button returns to where the class stopped, also in another chapter", async () => {
  const { classroom } = teacher.app;
  const stopped = classroom.classView.item;
  await does(teacher, "go_to_item", { chapter: "quorums", place: 4, is_detour: true });
  await teacher.shows("#live-label", "Continue: ");
  teacher.window.document.getElementById("live-next").click();
  await until(() => classroom.classView.chapter === "replication");
  assert.equal(classroom.classView.item.place, stopped.place);
  await teacher.shows("#live-label", "Next: ");
});

test("a student who inspects something during a vote is led back to its choices", async () => {
  const mia = await week.student("Mia");
  teacher.app.selection.select("node", "n1");
  await does(teacher, "ask_question", { text: "Which one?" });
  await mia.shows("#poll", "A");
  mia.app.selection.select("client", "A");
  await mia.shows("#inspector-title", "Ada");
  await mia.press("#live-actions button", "Back to the vote");
  await mia.gone("#inspector");
});

test("a lecture ends with its summary, and students who come later are welcomed", async () => {
  const anna = await week.student("Anna");
  const projector = await week.open(`class/${week.id}/projector#viewer=${await week.projector()}`);
  await does(anna, "vote", { number: anna.app.classroom.classView.poll.number, choice: 1 });
  await teacher.press("#live-outline > summary");
  await teacher.press("#live-end button");
  await teacher.press("#class-dialog .danger", "End the live class");
  await teacher.shows(".lecture-questions", "Which one?");
  await projector.shows("#cover", "That’s it for today");
  await anna.shows(".lecture h1", "The live class has ended");
  await anna.shows(".lecture [data-own]", "B Your vote");
  await anna.shows(".lecture-next", "Practice this chapter");
  for (const page of [teacher, anna]) await until(() => page.all(".question-cluster g.node").length >= 5);
  assert.match(anna.one(".question-cluster a").href, /\/run\?replay=\d+&key=x#./);
  const ben = await week.student("Ben");
  await ben.shows("#cover", "You’re in, Ben");

  const assignPath = teacher.one(".lecture-next a").href.replace(/^.*?teach/, "teach");
  await teacher.goto(assignPath, () => true);
  await teacher.press("#class-dialog .primary", "Assign");
  await teacher.shows(".class-grid", "Due");
  await anna.shows(".lecture-next", "Open your assignment");
  await projector.shows("#cover", "Your assignment is due");

  await teacher.press(".class-top button", "Lecture summaries…");
  await teacher.shows("#class-dialog li", "Chapter 1");
  await teacher.press(".class-grid button.primary", "Teach live");
  await anna.gone(".lecture");
  await anna.goto(`class/${week.id}`, () => anna.one("a[href$='/lectures/1']"));
  await anna.goto(`class/${week.id}/lectures/1`, () => true);
  await anna.shows(".lecture [data-own]", "B Your vote");
});
