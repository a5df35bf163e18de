/**
 * Moments of the sample runs, on many kinds of stage. Each drawing has to agree with the engine and with its caption,
 * and to be as recorded.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Recording } from "../../support/page/recording.js";
import { changesOfBoth } from "../../support/page/runs.js";
import { partsOf, Viewer } from "../../support/page/sample_views.js";
import { TOPICS } from "../../support/page/samples.js";
import { checkClaims, checkStage } from "../../support/page/stage_checks.js";

for (const [topic, samples] of TOPICS)
  test(`the stage agrees with the engine, and is as recorded: ${topic}`, async () => {
    const recording = new Recording(import.meta.filename, topic);
    for (const { name, run, views } of samples) {
      const viewer = new Viewer(await changesOfBoth(run));
      for (const view of views) {
        const screen = viewer.show(view);
        try {
          checkStage(screen, viewer.changes);
          // A smaller stage leaves out some of what the caption says, and extras change what it's about.
          if (view.endsWith("projector, sandbox")) checkClaims(screen);
        } catch (error) {
          assert.fail(`In “${name}” at ${view}: ${error.message}`);
        }
        recording.begin(`${name} at ${view}`);
        recording.addDrawing(partsOf(screen));
      }
      // The document only frees its elements between tasks.
      await setImmediate();
    }
    recording.check();
  });
