/** A teacher manages a class: its name, modes, members, and access links. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { newClass } from "../support/page/classes.js";
import { openPage, SERVER, sharePages, until } from "../support/page/page.js";

const week = await newClass();
const page = await week.teacher();
const anna = await week.member("Anna");

/** @param {string} text */
async function answerPrompt(text) {
  await page.fill("#prompt-field", text);
  await page.press("#prompt-go");
}

/** @param {string} name */
const row = (name) =>
  `#members-list .member[data-member="${page.app.classroom.rows.find((/** @type {any} */ one) => one.name === name).id}"]`;

sharePages();

test("the header names the class and counts who is here", async () => {
  await page.reads("#class-code", week.code);
  await page.shows("#class-here", "1 here");
  assert.ok(!page.window.location.href.includes(week.token));
  await page.press("#class-title");
  await answerPrompt("\u202e");
  await page.shows("#prompt-problem", "can’t be shown");
  await answerPrompt("Week 3");
  await page.shows("#class-title", "Week 3");
  assert.equal(page.document.title, "Week 3 · Quorumscope");
  assert.equal(JSON.parse(page.localStorage.getItem("quorumscope.classes") ?? "")[0][1].title, "Week 3");
});

test("a mode has options, and starts for all students together", async () => {
  const isIn = (/** @type {string} */ mode) =>
    until(() => page.one(`#class-mode [data-mode=${mode}]`).getAttribute("aria-pressed") === "true");
  const ben = await week.member("Ben");
  await page.press("#class-mode [data-mode=together]");
  await page.press("#plan-no");
  assert.equal(page.document.activeElement.dataset.mode, "together");
  assert.deepEqual(page.all("#class-plan"), []);
  await page.press("#class-mode [data-mode=together]");
  await page.fill("#plan-groups", "2");
  await page.fill("#plan-control", "nodes");
  await page.press("#plan-go");
  await isIn("together");
  await page.shows("#class-does", /2 groups/);
  for (const each of [anna, ben]) await each.does("request_place");
  await until(
    () =>
      page.app.classroom.rows
        .map(({ group }) => group)
        .sort()
        .join() === "1,2",
  );

  await page.press("#class-pause");
  await page.press("#class-resume");
  await until(() => page.one("#class-pause").getAttribute("aria-pressed") === "false");
  await page.press("#class-lock");
  await until(() => page.one("#class-lock").getAttribute("aria-pressed") === "true");
  await page.press("#class-lock");

  // The first copies are always new. Later, the teacher can keep or replace them.
  await page.press("#class-mode [data-mode=solo]");
  assert.deepEqual(page.all("#plan-copies"), []);
  await page.press("#plan-go");
  await isIn("solo");
  await anna.does("request_place");
  const copy = await until(() => page.app.classroom.rows[0].copy);
  await page.press("#class-mode [data-mode=watch]");
  await isIn("watch");
  await page.press("#class-mode [data-mode=solo]");
  page.one("#plan-copies");
  await page.press("#plan-go");
  await isIn("solo");
  // The mode belongs to the class, not to the page.
  const assistant = await week.teacher();
  assert.equal(assistant.one("#class-mode [aria-pressed=true]").dataset.mode, "solo");
  await until(() => assistant.app.classroom.rows[0]?.copy === copy);
  await page.press("#class-mode [data-mode=watch]");
  await isIn("watch");
});

test("members can be found, messaged, renamed, and removed", async () => {
  const chiara = await week.member("Chiara");
  await chiara.does("raise_hand", { up: true });
  await page.shows("#class-hands-count", "1");
  await page.shows("#class-announcement", "Chiara raised their hand.");
  await anna.does("raise_hand", { up: true });
  await page.shows("#class-hands-count", "2");
  await page.press("#class-people");
  const names = () => page.texts("#members-list .member-name");
  assert.deepEqual(names(), ["Chiara", "Anna", "Ben"]);
  await page.shows(row("Chiara"), /First hand up/);

  // Rows are moved, not replaced.
  const rows = page.all("#members-list .member");
  await page.press(`${row("Chiara")} .member-hand`);
  await until(() => names().join() === "Anna,Ben,Chiara");
  assert.deepEqual(new Set(page.all("#members-list .member")), new Set(rows));

  // A row that moves keeps the focus.
  const focused = page.one(`${row("Chiara")} .member-name`);
  focused.focus();
  await anna.does("raise_hand", { up: false });
  for (const up of [true, false]) {
    await chiara.does("raise_hand", { up });
    await until(() => names().join() === (up ? "Chiara,Anna,Ben" : "Anna,Ben,Chiara"));
    assert.ok(page.document.activeElement === focused, "the row lost the focus");
  }
  await anna.does("raise_hand", { up: true });

  // A student who lost the connection is still a member.
  chiara.close();
  await page.shows(row("Chiara"), "offline");
  await page.reads("#members-sum", "2 here, 1 offline");
  await page.fill("#members-find", "an");
  assert.deepEqual(names(), ["Anna"]);
  await page.fill("#members-find", "nobody");
  await page.reads("#members-none", "No students found.");
  await page.fill("#members-find", "");

  await page.press(`${row("Anna")} .member-name`);
  await page.press(`${row("Anna")} [data-act=rename]`);
  await answerPrompt("CHIARA");
  await page.shows("#prompt-problem", "That name is taken");
  await answerPrompt("<b>Anne</b>");
  await page.shows("#prompt-problem", "letters, digits, and spaces");
  await answerPrompt("Anne");
  await page.shows("#members-list", "Anne");
  await page.press(`${row("Anne")} [data-act=message]`);
  await page.reads("#prompt-title", "Message Anne");
  await answerPrompt("Look at n3.");
  await until(() => anna.ownView.comment?.text === "Look at n3.");
  await page.press(`${row("Anne")} [data-act=remove]`);
  await page.press("#prompt-go");
  await until(() => names().join() === "Ben,Chiara");
  await assert.rejects(anna.does("raise_hand", { up: true }));
});

test("in a large class, only the rows of changed members are redrawn", () => {
  const { classroom } = page.app;
  const [row] = classroom.rows;
  const rows = Array.from({ length: 300 }, (_, i) => ({ ...row, id: `m${i}`, name: `Student ${i}` }));
  classroom.receive("roster", { rows });
  const observer = new page.window.MutationObserver(() => {});
  observer.observe(page.one("#members-list"), {
    attributes: true,
    characterData: true,
    childList: true,
    subtree: true,
  });
  classroom.receive("roster", { rows: rows.map((one) => (one.id === "m7" ? { ...one, here: !one.here } : one)) });
  const changed = observer
    .takeRecords()
    .map(
      (/** @type {any} */ { target }) => (target.closest ? target : target.parentElement).closest("li").dataset.member,
    );
  assert.deepEqual([...new Set(changed)], ["m7"]);
});

test("a new code can also remove everyone who joined at the same time", async () => {
  await page.app.classroom.do({ type: "set_waiting_room", on: false });
  const bot = await week.member("Bot");
  const { classroom } = page.app;
  const last = await until(() => classroom.rows.find((/** @type {any} */ { name }) => name === "Bot"));
  const earlier = ["Ben", "Chiara"].map((name, i) => ({
    ...last,
    id: `m${i + 2}`,
    name,
    joined_ms: last.joined_ms - 240_000,
  }));
  const bots = Array.from({ length: 25 }, (_, i) => ({ ...last, id: i ? `m${900 + i}` : last.id }));
  classroom.receive("roster", { rows: [...earlier, ...bots] });
  page.document.querySelector("[data-new-code]").click();
  const [none, jump, all, ...others] = page.texts("#prompt-choice option");
  assert.equal(none, "No one");
  assert.match(jump, /^25 students who joined since \d/);
  assert.match(all, /^27 students/);
  assert.deepEqual(others, []);
  await page.press("#prompt-go");
  await until(
    () =>
      page.text("#class-code") !== week.code &&
      classroom.rows.map((/** @type {any} */ { name }) => name).join() === "Ben,Chiara",
  );
  await assert.rejects(bot.does("raise_hand", { up: true }));
  week.code = page.text("#class-code");
  // Without an attack, no one is removed unless the teacher says so.
  page.document.querySelector("[data-new-code]").click();
  assert.equal(page.one("#prompt-choice").value, "");
  await page.press("#class-prompt [data-close]");
});

test("assistants join with a link that the owner can replace", async () => {
  await page.press("#class-code");
  await page.shows("#invite-loopback", /HOST=0.0.0.0/);
  assert.equal(page.one("#invite-link").value, `${SERVER}join/${week.code}`);
  assert.equal(page.one("#invite-qr").src, `${SERVER}join/${week.code}/qr.svg`);
  const field = page.document.getElementById("invite-assistant");
  await until(() => page.document.getElementById("invite-owner").value);
  assert.ok(page.document.getElementById("invite-owner").value.endsWith(week.token));

  const link = field.value;
  const assistant = await openPage(link);
  await until(() => assistant.app.classroom.ownView?.role === "assistant");
  // Assistants can teach, but can't admit people or end the class.
  assert.deepEqual(assistant.all("#projector, #class-end"), []);
  await assistant.press("#class-code");
  assert.deepEqual(assistant.all("#invite-staff"), []);
  await assistant.press("#class-lock");
  await page.shows("#invite-locked", "locked");

  // An invalid link, or someone else's, doesn't replace the assistant's token.
  const key = assistant.app.classroom.token;
  for (const other of [(await newClass()).token, "%"]) {
    await openPage(`teach/${week.id}#assistant=${other}`, {
      profile: assistant,
      isReady: ({ app }) => app?.classroom?.ownView,
    });
    const again = await openPage(`teach/${week.id}`, { profile: assistant });
    assert.equal(again.app.classroom.token, key);
  }
  page.document.querySelector("[data-replace=assistant]").click();
  await page.press("#prompt-go");
  await until(() => field.value !== link);
  await assistant.shows("#class-out", "This link has been replaced. Ask the owner of the class for the new one.");
  assert.equal(assistant.localStorage.getItem("quorumscope.classes"), null);
});

test("after the end, the class can only be looked at", async () => {
  page.document.querySelector("#class-end").click();
  await page.reads("#prompt-title", "End this class?");
  await page.press("#prompt-go");
  await until(() => page.all("#class-over").length);
  assert.equal(page.one("#class-over [data-report]").href, `${SERVER}teach/${week.id}/report`);
  assert.deepEqual(page.all("#class-code, #projector, #class-mode, #class-pause"), []);
});
