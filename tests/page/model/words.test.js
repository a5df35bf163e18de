/** What's said about the sample runs: captions, the labels of messages, the history, “Why?”, and the log. */
import { test } from "node:test";
import { Recording } from "../../support/page/recording.js";
import { timelineOf } from "../../support/page/runs.js";
import { wordsOf } from "../../support/page/sample_words.js";
import { TOPICS } from "../../support/page/samples.js";

for (const [topic, samples] of TOPICS)
  test(`the words are as recorded: ${topic}`, async () => {
    const recording = new Recording(import.meta.filename, topic);
    for (const { name, run } of samples) {
      recording.begin(name);
      for (const [kind, texts] of Object.entries(wordsOf(await timelineOf(run)))) recording.addTexts(kind, texts);
    }
    recording.check();
  });
