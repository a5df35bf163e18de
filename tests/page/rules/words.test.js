/** Texts in other languages: plural forms, names, sample values, and spaces. */
import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { joinSentences, listed, sampleFor, sampleText, t, useWords } from "../../../static/js/lib/words.js";
import { useEnglish } from "../../support/page/english.js";

// The files of a process share their modules.
afterEach(useEnglish);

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
