/** What both the page and Python have to do. tests/test_shared_cases.py runs the same tables. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { hasSettled } from "../../../static/js/lessons/turns.js";
import { Timeline } from "../../../static/js/model/timeline.js";

const table = (name) => JSON.parse(readFileSync(new URL(`../../support/data/${name}.json`, import.meta.url), "utf8"));

test("the sentence of a note", async () => {
  // A separate instance of the module, so that the other tests in this process keep their words.
  const { noteText, useWords } = await import("../../../static/js/lib/words.js?shared_cases");
  const { words, cases } = table("notes");
  useWords(words, "en");
  assert.deepEqual(
    cases.map(noteText),
    cases.map(({ text }) => text),
  );
});

test("whether the next move of a lesson can begin", () => {
  for (const { name, messages, operations, has_workload, next_event_s, settled } of table("pace")) {
    const timeline = new Timeline();
    const add = (kind, id, fields) => timeline.add({ at_us: 0, kind, id, fields });
    for (const [i, fate] of messages.entries()) {
      add("message", `m${i}`, { fate: "in_flight" });
      add("message", `m${i}`, { fate });
    }
    for (const [i, outcome] of operations.entries()) add("operation", `op${i}`, { outcome, invoked_us: 0 });
    if (has_workload) add("workload", "workload", { rate: 10 });
    assert.equal(hasSettled(timeline, next_event_s ?? Infinity), settled, name);
  }
});
