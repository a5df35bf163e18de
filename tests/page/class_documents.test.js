/** What remains of a class: the teacher's list, the report, and a replay without names. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, isInClass, newClass } from "../support/page/classes.js";
import { openPage, SERVER, textOf, until } from "../support/page/page.js";

const isLoaded = (/** @type {import("../support/page/page.js").Page} */ page) => page.all(".class-row").length > 0;

test("a report shows the answers, members, and events, and can be replayed without names (long)", async () => {
  const week = await newClass("Quorums");
  const teacher = await week.teacher();
  const robin = await week.member("Robin");
  await week.join("Kimberly");
  await does(teacher, "ask_question", { question: "What will Robin read?", choices: ["apple", "nothing"] });
  await robin.does("answer_question", { poll: "q1", choice: 0 });
  await does(teacher, "show_answer", { right: 0 });
  await does(teacher, "set_mode", { mode: "together" });
  await robin.does("request_place");
  const { client, room } = await until(() => robin.ownView.client && robin.ownView);
  await robin.ask("join", { room });
  await robin.ask("command", { command: { type: "write", client, key: "x", value: "apple" } });
  await does(teacher, "set_mode", { mode: "watch" });
  const stage = teacher.app.classroom.classView.stage;
  void teacher.app.classroom.do({ type: "go_to_step", slug: "one-leader" });
  // The lesson brings its own cluster.
  await until(
    () =>
      teacher.window.location.pathname.endsWith("/lesson/one-leader") &&
      isInClass(teacher) &&
      teacher.app.classroom.classView.stage !== stage,
  );

  await teacher.goto(`teach/${week.id}/report`, (page) => page.all("#report").length);
  assert.equal(teacher.text("#report-class"), "Quorums");
  assert.match(teacher.text("#report-facts"), /Members ?2/);
  assert.deepEqual(teacher.all("#report-activities-title"), []);
  assert.match(teacher.text(".report-question"), /100% of the answers are right/);
  assert.deepEqual(teacher.texts(".report-question .poll-text"), ["apple", "nothing"]);
  assert.match(
    teacher.text("#report-findings"),
    /^Understood right away ?What will Robin read\? 1 of 1 got it right \(100%\): apple$/,
  );
  teacher.one(".report-who").open = true;
  await until(() => teacher.all(".report-who tbody tr").length === 2);
  const cells = (/** @type {string} */ rows) => teacher.all(rows).map((row) => [...row.children].map(textOf));
  assert.deepEqual(
    cells(".report-who tbody tr").map((row) => row.slice(0, 3)),
    [
      ["Robin", "apple", "Right"],
      ["Kimberly", "No answer", ""],
    ],
  );
  assert.deepEqual(
    cells("#report-members tbody tr").map((row) => row.slice(0, 6)),
    [
      ["Robin", "1", "1 of 1", "0", "1", "0"],
      ["Kimberly", "0", "–", "0", "0", "0"],
    ],
  );

  await teacher.press("#report-replay");
  const address = await until(() => teacher.all("#report-address")[0]?.value);
  const visitor = await openPage(address);
  const chapters = visitor.texts(".chapter-words");
  const wanted = [
    "class starts",
    "Question",
    "results are shown",
    "Students work together",
    "Students watch",
    "Lesson: One leader",
    "another cluster",
  ];
  assert.equal(chapters.length, wanted.length);
  for (const [i, text] of wanted.entries()) assert.ok(chapters[i].includes(text), `${chapters[i]}: ${text}`);
  assert.match(visitor.texts(".chapter-poll")[0], /What will student-1 read\?/);
  assert.doesNotMatch(visitor.document.documentElement.outerHTML, /Robin|Kimberly/);

  // Each run of the class is copied once.
  const first = visitor.app.run.room;
  const isAt = (/** @type {number} */ place) =>
    visitor.all(".chapter-go")[place].getAttribute("aria-current") === "step";
  visitor.all(".chapter-go")[6].click();
  await until(() => visitor.app.run.room !== first && !visitor.app.playhead.isLive && isAt(6));
  visitor.all(".chapter-go")[4].click();
  await until(() => visitor.app.run.room === first && isAt(4));
});

test("the list shows a teacher's classes and rooms, and deletes them permanently", async () => {
  const page = await openPage();
  await page.expand("#more-rows");
  await page.press("#class-entry summary");
  await page.press("#class-start");
  await until(() => page.window.location.href.startsWith(`${SERVER}teach/`) && isInClass(page));
  const { id, classView } = page.app.classroom;
  const week = await newClass("To be deleted");
  Object.assign(week, { id, code: classView.code });
  const student = await week.student("Zerberine");
  // A class with another owner. This browser's token no longer works.
  const classes = JSON.parse(page.localStorage.getItem("quorumscope.classes") ?? "[]");
  page.localStorage.setItem(
    "quorumscope.classes",
    JSON.stringify([...classes, ["gone", { title: "Gone", tokens: { owner: "nonsense" } }]]),
  );

  const list = await openPage("teach", { profile: page, isReady: isLoaded });
  const [mine, gone] = list.all(".class-row");
  assert.match(textOf(mine), new RegExp(`Code ${classView.code}`));
  assert.match(textOf(mine), /1 student, 1 here now/);
  assert.match(textOf(gone), /Gone ?No longer available/);
  await list.press(".class-row button", "Forget");
  await until(() => list.all(".class-row").length === 1);

  // Delete the data of one student. The others reconnect.
  await week.join("Kimberly");
  const report = await openPage(`teach/${id}/report`, {
    profile: page,
    isReady: (one) => one.all("#report-members button").length === 4,
  });
  await report.press("[aria-label='Delete the data of Kimberly']");
  await report.press("#forget-yes");
  await until(() => report.text("#report-members").includes("student-2 (removed)"));
  assert.doesNotMatch(report.text("#report"), /Kimberly/);
  await until(() => [page, student].every((one) => isInClass(one)));

  const title = classView.title;
  await list.press(".class-row button", "Delete");
  assert.match(list.text("#delete-title"), new RegExp(title));
  assert.match(list.text("#delete-list"), /1 student/);
  await list.press("#delete-yes");
  await list.shows("#teach-note", `Deleted “${title}”.`);
  assert.deepEqual(list.all(".class-row"), []);
  assert.equal(list.localStorage.getItem("quorumscope.classes"), null);
  await until(() => [page, student].every(({ app }) => app.classroom.accessError?.code === "unknown_class"));
});
