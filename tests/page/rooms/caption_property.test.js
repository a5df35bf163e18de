/**
 * Words and picture come from the same moment: in random runs, the stage shows everything that the caption says.
 * CAPTION_SEEDS has the first seed, and how many runs to check.
 * TEST_CAPTIONS can name a file that gets the translated captions.
 */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import { test } from "node:test";
import { useWords } from "../../../static/js/lib/words.js";
import { PLAIN } from "../../../static/js/mode.js";
import { captionText } from "../../../static/js/model/caption.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { Selection } from "../../../static/js/model/selection.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { captionProblems, counts, refusalProblems } from "../../support/page/caption_checks.js";
import { judgeRandomRuns, randomRuns } from "../../support/page/judged_runs.js";

// This needs the document, which caption_checks.js has made.
const { captionIn } = await import("../../../static/js/rooms/analysis/caption.js");

/** Consistency levels have the same names in every language. */
const LEVELS = /\b(ANY|ONE|TWO|THREE|ALL|(LOCAL|EACH)_\w+)\b/g;
const IS_FUZZING = "TEST_FUZZ_SEED" in process.env;
const SEEDS = process.env.CAPTION_SEEDS ?? "0 7";
// A search spends most of its time on the first test.
const FEW_SEEDS = IS_FUZZING ? SEEDS.replace(/\d+$/, "2") : SEEDS;

test("the stage shows each number, outcome, value, and node in the caption, and each action ends with a sentence", async () => {
  await judgeRandomRuns("captions", SEEDS, captionProblems);
  console.log(`Checked ${JSON.stringify(counts)}`);
  assert.ok(counts.claims > counts.moments);
});

test("nothing is drawn leaving a node that was down, and its refused requests stop at a bar", async () => {
  await judgeRandomRuns("captions", FEW_SEEDS, refusalProblems);
  console.log(`Checked ${counts.refusals} refusals`);
  // New seeds may have none.
  assert.ok(IS_FUZZING || counts.refusals > 0);
});

test("in each translation, the captions have no word that isn't from its catalog", async () => {
  const runs = await Array.fromAsync(randomRuns("captions", FEW_SEEDS));
  const script = ["-m", "tests.support.vocabulary"];
  const languages = JSON.parse(execFileSync(process.env.PYTHON ?? ".venv/bin/python", script, { maxBuffer: 2 ** 24 }));
  const captions = Object.fromEntries(languages.map(({ code }) => [code, new Set()]));
  for (const { code, words, vocabulary } of languages) {
    useWords(words, code);
    for (const { changes } of runs) {
      const timeline = new Timeline();
      timeline.append(changes);
      for (const at_us of new Set(timeline.moments)) {
        const view = {
          scene: sceneAt(timeline, at_us, "x"),
          timeline,
          at_us,
          selection: new Selection(),
          other: null,
          mode: PLAIN,
        };
        captions[code].add(captionText(captionIn(view)));
      }
    }
    const known = new Set(vocabulary);
    const isForeign = (text) =>
      text
        .replace(LEVELS, "")
        .toLowerCase()
        .match(/(?<!\w)\p{sc=Latin}{2,}(?![\d\p{sc=Latin}])/gu)
        ?.some((word) => !known.has(word));
    console.log(`${code}: ${captions[code].size} different captions`);
    assert.deepEqual([...captions[code]].filter(isForeign).slice(0, 10), []);
  }
  // Only a person can judge their grammar.
  if (process.env.TEST_CAPTIONS)
    appendFileSync(
      process.env.TEST_CAPTIONS,
      Object.values(captions)
        .flatMap((all) => [...all, ""])
        .join("\n"),
    );
});
