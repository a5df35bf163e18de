/** The site's search: what it finds for the questions in tests/support/data/questions.txt. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";

const read = (/** @type {string} */ path) => readFileSync(new URL(path, import.meta.url), "utf8");
const WORDS = JSON.parse(read("../../../webapp/content/words/en/faq.json"));
const QUESTIONS = [...read("../../support/data/questions.txt").matchAll(/^([\w -]*)([!:]) (.*)/gm)].map(
  ([, names, mark, text]) => ({ answers: names.match(/\S+/g)?.map((name) => WORDS[`faq.${name}.asks`]), mark, text }),
);

const page = await openPage("glossary?q=incidents", { isReady: (opening) => opening.document.querySelector(".hit") });
const kinds = () => [...page.document.querySelectorAll(".hit")].map(({ dataset }) => dataset.kind);

/** Return the titles of the results. @param {string} words */
function search(words) {
  const field = page.document.querySelector("#search-words");
  field.value = words;
  field.dispatchEvent(new page.window.Event("input"));
  return [...page.document.querySelectorAll(".hit b")].map(({ textContent }) => textContent);
}

test("the name of a kind lists all of them, also from the address", () => {
  assert.deepEqual(kinds(), Array(7).fill("incident"));
  search("Challenges");
  assert.deepEqual(kinds(), Array(14).fill("challenge"));
});

test("the 25 most common questions find their answer first, and so do their keywords", () => {
  const known = QUESTIONS.filter(({ mark }) => mark === "!");
  assert.equal(known.length, 25);
  for (const { answers, text } of known)
    for (const words of [text, text.match(/\*.*?\*/g)?.join(" ") ?? ""])
      assert.equal(search(words)[0], answers?.[0], words);
});

test("it says what it doesn't have", async () => {
  for (const { text } of QUESTIONS.filter(({ answers }) => !answers)) {
    assert.deepEqual(search(text), [], text);
    await until(() => page.text("#search-status").startsWith(`Nothing about “${text}”`));
  }
  assert.ok(search("split brain in Elasticsearch").includes("What is split brain?"));
  assert.match(page.text("#search-status"), /^Nothing about “elasticsearch”. These match/);
});

test("each answer has three sentences", () => {
  for (const [code, text] of Object.entries(WORDS))
    if (code.endsWith(".answer")) assert.equal(text.match(/(?<!et al)\.(?= |$)/g).length, 3, code);
});
