/**
 * Everything is translated. These pages are in the test language, which has ⟦brackets⟧ around each text
 * (tests/support/pseudo.py). tests/browser/test_language.py checks whether longer texts fit.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { joinSentences, listed, sampleFor, sampleText, t, useWords } from "../../../static/js/lib/words.js";
import { LESSON_COUNT } from "../../support/page/course.js";
import { openPage, runAt, SERVER, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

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

test("a lesson's hints, feedback, and controls are translated (long)", async () => {
  const page = await openPage(inTestLanguage("lessons/two-writers"));
  for (let left = page.app.boot.lesson.steps.length; left > 0; left--) {
    await until(() => page.one(".step"));
    page.all(".step input[type=radio]")[0]?.click();
    page.all("#lesson-hint")[0]?.click();
    await until(() => page.app.due.size === 0);
    assertTranslated(page.document, page.one(".step").dataset.step);
    if (left > 1) (page.all("#lesson-next")[0] ?? page.document.getElementById("lesson-skip")).click();
  }
});

test("the sandbox is translated in every state (long)", async () => {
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

test("a scenario and its verdict are translated", async () => {
  const page = await openPage(inTestLanguage(await runAt(26, [], { scenario: "new-old-inversion" })));
  await page.shows("#scenario-name", "⟦");
  await page.press("#verdict");
  await until(() => page.all("#verdict-why").length);
  assertTranslated(page.document, "verdict");
});

test("numbers use the plural forms of the language", () => {
  useWords({ x: "{count} plików", "x.one": "{count} plik", "x.few": "{count} pliki", "x.zero": "nic" }, "pl");
  assert.deepEqual(
    [0, 1, 3, 5, 22].map((count) => t("x", { count })),
    ["nic", "1 plik", "3 pliki", "5 plików", "22 pliki"],
  );
});

test("Hebrew and Arabic names can't change the order of the words around them", () => {
  useWords({ x: "{name} has 3 of {count}" }, "en");
  assert.equal(t("x", { name: "Anna", count: 5 }), "Anna has 3 of 5");
  assert.equal(t("x", { name: "שרה", count: 5 }), "\u2068שרה\u2069 has 3 of 5");
});

test("sample values are shown in the reader's language, and other texts stay as they are", () => {
  useWords({ "sample.plum": "ciruela", "sample.# eggs": "# huevos", x: "{name}: {value}" }, "es");
  const [english, shown] = [
    ["plum", "-plum", "{plum, x}", "200 eggs", "plumber", "sugar-plum"],
    ["ciruela", "-ciruela", "{ciruela, x}", "200 huevos", "plumber", "sugar-plum"],
  ];
  assert.deepEqual(english.map(sampleText), shown);
  assert.deepEqual(shown.map(sampleFor), english);
  assert.equal(t("x", { name: "plum", value: "plum" }), "plum: ciruela");
});

test("Chinese only has spaces next to Latin words, and keeps the sentence for exactly one", () => {
  useWords(
    { x: "询问 {nodes}。", "x.one": "只问 {nodes}。", "language.comma": "、", "language.last_and": " 和 " },
    "zh-Hans",
  );
  const sentences = [t("x", { nodes: listed(["n1", "n2", "自己"]) }, 3), t("x", { nodes: "自己" }, 1)];
  assert.equal(joinSentences(sentences), "询问 n1、n2 和自己。只问自己。");
});
