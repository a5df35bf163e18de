/** The space-time diagrams of the sample runs, and their texts. spacetime.test.js says what they have to show. */
import { test } from "node:test";
import { Recording } from "../../support/page/recording.js";
import { changesOf } from "../../support/page/runs.js";
import { drawDiagram } from "../../support/page/sample_diagrams.js";
import { TOPICS } from "../../support/page/samples.js";

for (const [topic, samples] of TOPICS)
  test(`the space-time diagram is as recorded: ${topic}`, async () => {
    const recording = new Recording(import.meta.filename, topic);
    for (const { name, run, diagrams } of samples) {
      for (const description of diagrams) {
        const { parts, texts } = drawDiagram(await changesOf(run), description);
        recording.begin(`${name} at ${description}`);
        recording.addDrawing(parts);
        recording.addTexts("text", texts);
      }
    }
    recording.check();
  });
