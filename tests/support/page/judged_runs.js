/**
 * Let a judge check random runs, and the scripts in once_wrong.py. A judge is a function from a run to its problems.
 * `kind` is "captions", "gossip", "reads", or "strip" (see judged_runs.py).
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ask } from "./engine.js";

const PRINTED_MAX = 10;

/**
 * Yield one run per turn of the event loop. The document's caches use WeakRef, which frees nothing within a turn.
 * @param {string} kind @param {string} seeds the first seed and the number of runs, as in "0 7"
 */
export async function* randomRuns(kind, seeds) {
  const [first, count] = seeds.split(" ").map(Number);
  for (let seed = first; seed < first + count; seed++)
    yield { seed, ...(await ask("judged", { function: "random_run", kind, seed })) };
}

/** Fail if random runs have problems, and print the script of each such run. */
export async function judgeRandomRuns(kind, seeds, judge) {
  const failed = [];
  for await (const run of randomRuns(kind, seeds)) {
    const problems = judge(run);
    if (!problems.length) continue;
    failed.push(run.seed);
    const script = await ask("judged", { function: "random_script", kind, seed: run.seed });
    console.log(`To keep seed ${run.seed}, add this to "${kind}" in tests/support/page/once_wrong.py:\n${script}`);
    console.log(problems.slice(0, PRINTED_MAX).join("\n"));
  }
  assert.deepEqual(failed, []);
}

/** Add a test for each script, with its name. */
export async function testScripts(kind, judge) {
  const names = await ask("judged", { function: "script_names", kind });
  for (const name of names)
    test(name, async () => {
      const run = await ask("judged", { function: "stored_run", kind, name });
      assert.deepEqual(judge({ ...run, isStored: true }), []);
    });
}
