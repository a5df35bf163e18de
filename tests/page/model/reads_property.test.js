/**
 * In a learner's random runs, the caption and "Why?" agree with the second judge about every read.
 * READ_SEEDS has the first seed, and how many runs to check.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { PLAIN } from "../../../static/js/mode.js";
import { captionText } from "../../../static/js/model/caption.js";
import { staleText } from "../../../static/js/model/descriptions.js";
import { pairs } from "../../../static/js/model/quorums.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { Selection } from "../../../static/js/model/selection.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { judgeRandomRuns, testScripts } from "../../support/page/judged_runs.js";
import { useDocument } from "../../support/page/runs.js";

useDocument();
const { captionIn } = await import("../../../static/js/rooms/analysis/caption.js");
const { explanation } = await import("../../../static/js/rooms/inspector/why.js");

const counts = { stale: 0, backward: 0, fresh: 0, undecided: 0 };

/** Return what a text calls a read. */
function kindIn(whole) {
  // The caption may also mention another read.
  const text = whole.replace(/\w+’s earlier [^.]*\./, "");
  if (/stale|writes? behind/i.test(text)) return "stale";
  return /back in time|a step back/i.test(text) ? "backward" : "fresh";
}

/** Return what the page says about a read at the end of a run, once it's selected. */
function textsAbout(timeline, id) {
  const at_us = timeline.until_us;
  const selection = new Selection();
  selection.select("operation", id);
  const view = { scene: sceneAt(timeline, at_us, "x"), timeline, at_us, selection, other: null, mode: PLAIN };
  const state = timeline.at("operation", id, at_us);
  const candidates = pairs(timeline, id, state, at_us);
  const [why = "", ...comparisons] = (candidates.length ? candidates : [undefined]).map((pair) =>
    explanation(view, id, state, pair).join(" "),
  );
  return { caption: captionText(captionIn(view)), heading: staleText(timeline, id, at_us), why, comparisons };
}

function readProblems({ changes, reads }) {
  const problems = [];
  const timeline = new Timeline();
  timeline.append(changes);
  for (const [id, judged] of Object.entries(reads)) {
    const { caption, heading, why, comparisons } = textsAbout(timeline, id);
    const kind = judged ?? kindIn(heading);
    const everything = [caption, heading, why, ...comparisons].join(" ");
    const blamesTheRead = /The read missed|it’s lost|expired before/.test([why, ...comparisons].join(" "));
    const isRight = kindIn(caption) === kind && kindIn(heading) === kind && blamesTheRead === (kind !== "fresh");
    const hasGap = /undefined|null|NaN|[{}]|from \.|[:,] ,/.test(everything);
    if (!isRight || hasGap) problems.push(JSON.stringify({ id, judged, caption, heading, why, comparisons }));
    counts[judged ?? "undecided"] += 1;
  }
  return problems;
}

if (!process.env.READ_SEEDS) await testScripts("reads", readProblems);

test("the caption and Why? call each read what the second judge calls it", async () => {
  await judgeRandomRuns("reads", process.env.READ_SEEDS ?? "0 20", readProblems);
  console.log(`Checked ${JSON.stringify(counts)}`);
  assert.ok(counts.stale > 0 && counts.fresh > 0);
});
