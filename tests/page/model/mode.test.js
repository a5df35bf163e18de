import assert from "node:assert/strict";
import { test } from "node:test";
import { isSame, PLAIN } from "../../../static/js/mode.js";
import { hiding } from "../../../static/js/model/picture_mode.js";

test("a second owner can hide more, but can't reveal what the first one hides", () => {
  const inLesson = hiding(PLAIN, { threshold: true });
  const { hides } = hiding(inLesson, { threshold: false, strip: true });
  assert.deepEqual(hides, { ...PLAIN.hides, threshold: true, strip: true });
  assert.equal(inLesson.hides.strip, false);
});

test("a mode that's computed again only differs if it says something else", () => {
  const writes = [{ client: "A", value: "apple" }];
  const modeOf = (changes) => ({ ...hiding(PLAIN, {}), controls: new Set(["nodes"]), lesson: { writes }, ...changes });
  assert.ok(isSame(modeOf(), modeOf()));
  const nextStep = { lesson: { writes: [...writes] } };
  const others = [
    { controls: new Set(["clients"]) },
    { controls: null },
    { lesson: null },
    { held: "A vote" },
    nextStep,
  ];
  for (const changes of others) assert.ok(!isSame(modeOf(), modeOf(changes)), JSON.stringify(changes));
  assert.ok(!isSame(PLAIN, hiding(PLAIN, { rule: true })));
});
