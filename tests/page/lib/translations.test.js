/**
 * Everything is translated. These pages are in the test language, which has ⟦brackets⟧ around each text
 * (tests/support/pseudo.py). tests/browser/test_language.py checks whether longer texts fit.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LESSON_COUNT } from "../../support/page/course.js";
import { openPage, runAt, SERVER, until } from "../../support/page/page.js";

const ATTRIBUTES = ["aria-label", "aria-description", "aria-valuetext", "title", "placeholder", "alt"];
/** Names and symbols that are the same in every language. */
const SAME = /\b(?:n\d+|op\d+|m\d+|Mia|Lou|GIF|HTML|PNG|SVG|JSON|[0-9a-f]{8,})\b/g;

/** @param {string} path */
const inTestLanguage = (path) => `en-XA/${path}`;

/** Check all texts that someone can see or hear, now or later. @param {any} document @param {string} where */
function assertTranslated(document, where) {
  const texts = [document.title];
  for (const element of document.body.querySelectorAll("*")) {
    for (const name of ATTRIBUTES) texts.push(element.getAttribute(name) ?? "");
    if (element.closest("script, style, noscript, code, [translate=no], [lang=en]")) continue;
    for (const node of element.childNodes) if (node.nodeType === 3) texts.push(node.data);
  }
  const isEnglish = (/** @type {string} */ text) => /[A-Za-z]{3}/.test(outside(text).replace(SAME, " "));
  assert.deepEqual([...new Set(texts.map((text) => text.trim()).filter(isEnglish))], [], where);
}

/** Return the text outside of brackets, which can be nested. @param {string} text @returns {string} */
function outside(text) {
  const rest = text.replace(/⟦[^⟦⟧]*⟧/g, " ");
  return rest === text ? text : outside(rest);
}

test("the text of every page is translated", async () => {
  const { window } = await openPage(inTestLanguage("course"), { isReady: (page) => page.all("#saved").length > 0 });
  assertTranslated(window.document, "course");
  const lessons = [...window.document.querySelectorAll("[data-lesson]")].map(
    ({ dataset }) => `lessons/${dataset.lesson}`,
  );
  assert.equal(lessons.length, LESSON_COUNT);
  for (const path of [
    ...lessons,
    "",
    "lab/paxos",
    "join",
    "search",
    "glossary",
    "incidents/two-copies",
    "linearizability",
    "privacy",
    "course/consistency",
    "course/replication/questions",
    "course/rules",
    "embed/scenario/overlap",
    "r/none",
  ]) {
    const html = await (await fetch(SERVER + inTestLanguage(path))).text();
    assertTranslated(new window.DOMParser().parseFromString(html, "text/html"), path);
  }
});

test("the sandbox is translated in every state", async () => {
  const run = await runAt(60.4, [
    [0, { type: "write", client: "A", key: "x", value: "apple" }],
    [40, { type: "crash", node: "n1" }],
    [40, { type: "freeze", node: "n2" }],
    [40, { type: "slow", node: "n3", factor: 10 }],
    [40, { type: "skew", actor: "n4", skew_us: 5000 }],
    [40, { type: "link", source: "A", target: "n5", loss: 0.3 }],
    [41, { type: "write", client: "B", key: "x", value: "pear" }],
    [60, { type: "read", client: "A", key: "x" }],
  ]);
  const page = await openPage(inTestLanguage(run));
  const check = async (/** @type {string} */ state) => {
    for (const details of page.document.querySelectorAll(".panel details, dialog details")) details.open = true;
    await until(() => page.app.due.size === 0);
    assertTranslated(page.document, state);
  };
  const message = page.all("#stage g.message")[0].dataset.message;
  for (const [kind, id] of [
    ["node", "n2"],
    ["node", "n3"],
    ["client", "A"],
    ["link", "A>n5"],
    ["message", message],
    ["operation", "op2"],
    ["operation", "op3"],
  ]) {
    page.app.selection.select(kind, id);
    await until(() => page.all(kind === "operation" ? "#why p" : "#inspector-title").length);
    await check(`${kind} ${id}`);
  }
  for (const [control, content] of [
    ["#scenario", "#scenario-list button"],
    ["#share", "#export-log"],
    ["#open-compare", "#compare-presets button"],
    ["#open-tables", "#tables-body table"],
    ["#branches", "#branch-tree *"],
    ["?", "#keys-body kbd"],
    ["#history > summary", "#history[open]"],
    ["#measure > summary", "#measure[open]"],
  ]) {
    // Each check expands all rows, so a click would collapse one.
    if (control.endsWith("summary")) page.document.querySelector(control).parentElement.open = false;
    if (control.startsWith("#")) page.document.querySelector(control).click();
    else page.document.body.dispatchEvent(new page.window.KeyboardEvent("keydown", { key: control, bubbles: true }));
    await until(() => page.document.querySelector(content)).catch(() =>
      assert.fail(`${control} doesn't show ${content}`),
    );
    await check(control);
    page.document.querySelector("dialog[open]")?.close();
  }
  await page.command({ type: "thaw", node: "n5" });
  await page.shows(".toast", "⟦");
  await page.command({ type: "compare", settings: { type: "configure", w: 1 } });
  await until(() => page.document.querySelectorAll("#stages .stage").length === 2);
  await check("refused, and side by side");
});
