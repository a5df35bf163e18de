/**
 * What 4.0.0 has left in its learners' browsers still opens whole. test_learners_term.py serves their site.
 *
 * These tests only look at the pages, never at the storage, so they hold however a later version saves work.
 * Its incidents stored nothing.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { closeLater } from "../support/page/closing.js";
import { openPage, Page, SERVER, showsRoom, until } from "../support/page/page.js";

const read = (name) => readFileSync(new URL(`version_4.0.0/term/${name}`, import.meta.url), "utf8");
const SITE = JSON.parse(read("site.json"));
const { profiles } = JSON.parse(read("browsers.json"));

const has = (selector) => (page) => page.all(selector).length > 0;
const showsCourse = has("[data-state=next]");
const showsTicket = has("#main[aria-busy=false]");

/** Return a browser that has a profile's data. */
function browserOf({ localStorage = [], cookies = [] } = {}) {
  const profile = new Page();
  // The lab runs Python in a frame, which only a real browser can do.
  profile.browser.settings.disableIframePageLoading = true;
  for (const { name, value } of localStorage) profile.localStorage.setItem(name, value);
  const originURL = new URL(SERVER);
  const jar = profile.browser.defaultContext.cookieContainer;
  jar.addCookies(cookies.map(({ name, value, path, httpOnly }) => ({ key: name, value, path, httpOnly, originURL })));
  return profile;
}

/** Open a new tab. `fillGap` gets its window before the scripts run. */
async function visit(browser, path, isReady = showsRoom, fillGap = () => {}) {
  const page = new Page(browser);
  closeLater(page);
  const prepare = page.prepare.bind(page);
  page.prepare = (window) => {
    prepare(window);
    fillGap(window);
  };
  await page.goto(path, isReady);
  return page;
}

/** happy-dom can't compress a link. It also ignores `<template shadowrootmode>`, in which the lab has its editor. */
function fillLabGaps(window) {
  Object.assign(window, { Blob, CompressionStream, DecompressionStream });
  const { document } = window;
  const find = document.getElementById.bind(document);
  document.getElementById = (id) => {
    const element = find(id);
    if (id === "code" && !element.shadowRoot) element.attachShadow({ mode: "open" });
    return element;
  };
}

/** Press a button that saves a file, and return the file's text. */
async function downloadWith(page, button) {
  const files = [];
  page.window.URL.createObjectURL = (blob) => `#${files.push(blob)}`;
  page.document.querySelector(button).click();
  return (await until(() => files[0])).text();
}

function importFile(page, text) {
  const field = page.document.querySelector("#progress-file");
  Object.defineProperty(field, "files", { value: [new page.window.File([text], "progress.json")] });
  field.dispatchEvent(new page.window.Event("change"));
}

async function isSolved(student, chapter, key) {
  const headers = { Authorization: `Bearer ${SITE.students[student]}` };
  const { assignments } = await (await fetch(`${SERVER}classes/${SITE.class}/assignments`, { headers })).json();
  return assignments.find((assignment) => assignment.chapter === chapter).results[key]?.word === "solved";
}

const valuesOf = (page, selector, name) => page.all(selector).map(({ dataset }) => dataset[name]);
const statusOf = (page, node) => page.one(`#stage g[data-node=${node}]`).dataset.status;

/** The learner has finished 1.2 and the questions of chapter 1, and has solved two challenges. */
async function checkCourse(browser) {
  const course = await visit(browser, "course", showsCourse);
  assert.deepEqual(valuesOf(course, "[data-state=done]", "progress"), ["five-masters", "questions-replication"]);
  const chapter = await visit(browser, "course/replication", has("[data-state=done]"));
  assert.deepEqual(valuesOf(chapter, ".extra-solved[data-work=challenges]", "ids"), ["slow_mail"]);
  const exported = JSON.parse(await downloadWith(course, "#progress-export"));
  assert.deepEqual(exported.challenges, { front_page: 10, slow_mail: 1 });
  return course;
}

/** In 1.1, they've done the first task of a step. */
async function checkUnfinishedLesson(browser) {
  const page = await visit(browser, "lessons/one-leader");
  assert.equal(page.one(".step").dataset.step, "away");
  await page.shows("[data-task=alone] [data-state]", "(done)");
  assert.deepEqual([statusOf(page, "n1"), statusOf(page, "n2")], ["up", "down"]);
}

/** In chapter 2, they got the first question right, and the second wrong. */
async function checkQuestions(browser) {
  const page = await visit(browser, "course/quorums/questions", has("#choices input"));
  await page.reads(".frame-count", "3 of 4");
  await page.press("#back");
  await page.shows("#verdict", "Not quite.");
  await page.press("#back");
  await page.shows("#verdict", "That’s right.");
}

/** They've closed one ticket. */
async function checkShift(browser) {
  const page = await visit(browser, "course/on-call", showsTicket);
  assert.match(page.text("#ticket"), /Ticket 2.*1 of 3 in a row/);
  return page;
}

test("a learner keeps their check marks, their scores, their sandbox, and their theme", async () => {
  const { document } = await checkCourse(browserOf(profiles.learner));
  assert.equal(document.querySelector("#sandboxes a").href, `${SERVER}r/${SITE.room}`);
  assert.equal(document.documentElement.dataset.theme, "dark");
});

test("a learner's lessons keep their steps, clusters, predictions, and hints", async () => {
  const browser = browserOf(profiles.learner);
  await checkUnfinishedLesson(browser);
  const finished = await visit(browser, "lessons/five-masters#guess");
  assert.equal(finished.all(".step input").find((choice) => choice.checked).value, "no");
  const puzzle = await visit(browser, "lessons/sleeping-node");
  assert.deepEqual([puzzle.one(".step").dataset.step, puzzle.all(".hint").length], ["puzzle", 1]);
});

test("a learner's questions and tickets go on where they stopped", async () => {
  const browser = browserOf(profiles.learner);
  await checkQuestions(browser);
  const ticket = await checkShift(browser);
  await ticket.shows(".console-entry", "nodetool status");
});

test("a learner keeps their code, its earlier version, and their solved exercise", async () => {
  const browser = browserOf(profiles.learner);
  const hasEditor = (page) => page.one("#code").shadowRoot.querySelector(".cm-line");
  const openLab = (path) => visit(browser, path, hasEditor, fillLabGaps);
  const codeOf = (page) => downloadWith(page, "#download");

  const solved = await openLab("lab/one-node");
  assert.match(await codeOf(solved), /# My solution\n.*self\.disk\[key\] = value.*Get\(key\)\)\n$/s);
  solved.document.querySelector("#earlier").click();
  await solved.shows("#versions pre", "# My first try");
  // The lab begins with the first exercise that isn't solved.
  assert.match(await codeOf(await openLab("lab")), /# Ask both replicas, für Ada ✓/);

  const exercise = read("../../version_3.0.0/exercise.txt");
  const teachers = await openLab(`lab#${new URLSearchParams({ text: JSON.stringify({ exercise }) })}`);
  assert.match(await codeOf(teachers), /# The mango goes on the disk/);
});

test("a learner's solutions count in a class that they enter later", async () => {
  const page = await openPage(`class/${SITE.class}#student=${SITE.students.Anna}`, {
    profile: browserOf(profiles.learner),
    isReady: has("#working-as"),
  });
  await until(() => isSolved("Anna", "replication", "lesson-five-masters"));
  await until(() => isSolved("Anna", "c1", "challenge-front_page"));
  await page.shows("#working-as", "Anna");
});

test("a learner's progress file brings their work to another browser", async () => {
  const browser = browserOf();
  const page = await visit(browser, "course", showsCourse);
  page.one("#progress-open").click();
  importFile(page, read("progress.json"));
  await page.shows("#progress-status", "Imported your progress");
  for (const check of [checkCourse, checkUnfinishedLesson, checkQuestions, checkShift]) await check(browser);
});

test("a student is still signed in, keeps the lines of their ticket, and hands in what was waiting", async () => {
  const browser = browserOf(profiles.Dev);
  assert.equal(await isSolved("Dev", "c1", "challenge-front_page"), false);
  // Not the page of the assignments, because that would also send the solution if its hand-in were lost.
  await visit(browser, "course", showsCourse);
  await until(() => isSolved("Dev", "c1", "challenge-front_page"));

  const ticket = await visit(browser, `course/on-call?assignment=${SITE.class}/c1/tickets-on-call`, showsTicket);
  await ticket.shows("#ticket", /Ticket 2.*Tickets left in your assignment: 8/);
  await ticket.shows(".console-entry", "CONSISTENCY;");
});

test("a student in a platform's frame continues their lesson", async () => {
  const browser = browserOf(profiles.on_moodle);
  const frameOf = (page) => page.document.querySelector("iframe");
  // Two tabs stand in for the platform's frame and the one inside it.
  const putInPlatform = (window) => Object.defineProperty(window, "top", { value: {} });
  const { class: id, student } = SITE.on_moodle;
  const outer = await visit(browser, `class/${id}/frame#student=${student}`, frameOf, putInPlatform);
  const putInFrame = (window) => Object.defineProperty(window, "frameElement", { value: frameOf(outer) });
  const inner = await visit(browser, "lessons/five-masters", showsRoom, putInFrame);
  assert.equal(inner.one(".step").dataset.step, "write");
});

test("links to a challenge's solution and to a history show what they contain", async () => {
  for (const line of read("links.txt").trim().split("\n")) {
    const [, link, text] = line.match(/^(\S+) (.+)/);
    await visit(browserOf(), link, (page) => page.text("main").includes(text));
  }
});
