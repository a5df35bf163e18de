/**
 * In random rounds of gossip, every arrow, label, and caption agrees with the run, and scrubbing to a moment gives the
 * same picture as playing to it. GOSSIP_SEEDS has the first seed, and how many runs of five rounds to check.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { PLAIN } from "../../../static/js/mode.js";
import { captionText } from "../../../static/js/model/caption.js";
import { exchangesIn } from "../../../static/js/model/exchanges.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { Selection } from "../../../static/js/model/selection.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { Judge, Truth, textOf } from "../../support/page/gossip_judge.js";
import { judgeRandomRuns, randomRuns, testScripts } from "../../support/page/judged_runs.js";
import { useDocument } from "../../support/page/runs.js";

// Scripts that draw need a document, and their libraries, before they load.
const document = useDocument();
const { loadMarks, Stage } = await import("../../../static/js/draw/stage.js");
const { loadSituations } = await import("../../../static/js/model/side_caption.js");
await Promise.all([loadMarks(), loadSituations()]);
const { captionIn, drawCaption } = await import("../../../static/js/rooms/analysis/caption.js");

/**
 * Drawing takes long. So a random run only gets this many pictures, besides those of each round's start, trouble, and
 * end. A stored script gets all.
 */
const SAMPLES = 8;
const SAMPLES_AFTER_JOINING = 3;

/** How often each claim has been checked. */
const counts = {};

function viewOf(timeline, at_us) {
  return {
    scene: sceneAt(timeline, at_us, "x"),
    timeline,
    at_us,
    selection: new Selection(),
    isMoving: false,
    mode: PLAIN,
  };
}

class Screen {
  caption = document.createElement("p");
  stage = Object.assign(new Stage(document.createElement("div"), null), { size: { width: 1800, height: 800 } });

  show(view) {
    this.stage.move(view);
    drawCaption(this.caption, captionIn(view));
    return this;
  }

  /** Describe the picture without the colors and shapes of values, which depend on what a page has shown before. */
  describe() {
    const { layers, messages } = this.stage;
    const still = ["gossip", "gossip-tags", "rumor"].map((name) => layers.get(name).innerHTML);
    const marks = [...layers.get("nodes").children, ...messages.layer.children, ...messages.paths.children];
    const describe = (mark) => [
      ...["class", "transform", "aria-label"].map((name) => mark.getAttribute(name)),
      mark.firstElementChild.getAttribute("d"),
      textOf(mark),
    ];
    const tags = still
      .join("")
      .replace(/<!--.*?-->| data-color="\w+"/g, "")
      .split("<");
    // A reused element may have its attributes in another order.
    return [
      textOf(this.caption),
      ...tags.map((tag) =>
        tag
          .split(/[\s>]+/)
          .sort()
          .join(" "),
      ),
      ...marks.map(describe).map(String).sort(),
    ];
  }
}

class Report {
  problems = [];

  expect(holds, claim, where, text) {
    counts[claim] = (counts[claim] ?? 0) + 1;
    if (!holds) this.problems.push(`${claim} | step ${where.step} | ${text}`);
  }

  judge(truth, { stage, caption }, isComplete = true) {
    const { verdicts } = new Judge(truth, stage.svg, caption, isComplete);
    const context = `${isComplete ? "" : "(partial) "}${textOf(caption)}`;
    for (const { holds, claim, text } of verdicts) this.expect(holds, claim, truth, `${text} | ${context}`);
  }
}

/** Feed a run to one stage, as in a live room. Return its pictures, except those that a later step replaces together. */
function play(run, report) {
  const { steps } = run;
  const timeline = new Timeline();
  const screen = new Screen();
  const first = Object.values(run.messages)[0]?.sent ?? steps.length;
  const stride = run.isStored ? 1 : Math.ceil((steps.length - first) / SAMPLES);
  const pictures = [];
  let before = {};
  for (const [step, { at_us, changes, command }] of steps.entries()) {
    for (const change of changes) {
      timeline.append([change]);
      // A frame can end anywhere, and this keeps what it has found.
      exchangesIn(timeline);
    }
    if (step < first) continue;
    const truth = new Truth(run, step);
    const { start, isRunning } = truth;
    const isTurn = start !== before.start || isRunning !== before.isRunning;
    const view = viewOf(timeline, at_us);
    const text = truth.isUndisturbed && isRunning && captionText(captionIn(view));
    if (text && !isTurn) report.expect(text === before.text, "complete: the rule stays until the end", truth, text);
    if (start !== before.start) report.expect(true, command.type === "gossip" ? "rounds" : "catch-ups");
    before = { start, isRunning, text };
    const isTrouble = command && truth.isRoundDue && command.type !== "link";
    if (!isTurn && !isTrouble && step % stride) continue;

    // A live page keeps its scene until the next change.
    const next_us = steps[step + 1]?.at_us ?? at_us + 1;
    const later_us = Math.floor((at_us + next_us) / 2);
    report.judge(truth, screen.show({ ...view, at_us: later_us }));
    if (next_us > at_us)
      pictures.push({ truth, at_us: later_us, played: (run.isStored || !isRunning || step % 2) && screen.describe() });
  }
  return pictures;
}

/** Seek backward through the whole run, and start with a new stage occasionally. */
function scrub(run, pictures, report) {
  const timeline = Timeline.of(run.steps.flatMap(({ changes }) => changes));
  let screen;
  for (const [i, { truth, at_us, played }] of pictures
    .filter(({ played }) => played)
    .reverse()
    .entries()) {
    if (i % 16 === 0) screen = new Screen();
    const scrubbed = screen.show(viewOf(timeline, at_us)).describe();
    const difference = [
      played.find((mark) => !scrubbed.includes(mark)),
      scrubbed.find((mark) => !played.includes(mark)),
    ];
    report.expect(played.join() === scrubbed.join(), "scrubbing: the same picture", truth, difference.join(" ≠ "));
  }
}

/** Join a run in the middle of a round, or forget what came before that. */
function joinLate(run, pictures, report) {
  const { steps } = run;
  const { step: join, snapshot } = run.join;
  const timeline = Timeline.of(steps.slice(0, join + 1).flatMap(({ changes }) => changes));
  if (snapshot) timeline.begin(snapshot, steps[join].at_us);
  else timeline.forget(steps[join].at_us);
  const screen = new Screen();
  report.judge(new Truth(run, join), screen.show(viewOf(timeline, steps[join].at_us)), false);
  timeline.append(steps.slice(join + 1).flatMap(({ changes }) => changes));
  const later = pictures.filter(({ truth }) => truth.step > join);
  for (const { truth, at_us } of run.isStored ? later : later.slice(0, SAMPLES_AFTER_JOINING))
    report.judge(truth, screen.show(viewOf(timeline, at_us)), false);
}

function gossipProblems(run) {
  const report = new Report();
  const pictures = play(run, report);
  scrub(run, pictures, report);
  if (run.join) joinLate(run, pictures, report);
  return report.problems;
}

if (!process.env.GOSSIP_SEEDS) await testScripts("gossip", gossipProblems);

test("gossip's picture and captions agree with the run, whether it's played, scrubbed, or joined late", async () => {
  await judgeRandomRuns("gossip", process.env.GOSSIP_SEEDS ?? "9 1", gossipProblems);
  for (const [claim, count] of Object.entries(counts).sort()) console.log(`Checked ${count} × ${claim}`);
  assert.ok(counts["complete: a learner has its arrow"] > 0);
});

test("a stage that switches to another run keeps nothing of a message with the same ID", async () => {
  const runs = await Array.fromAsync(randomRuns("gossip", "0 3"));
  const timelines = runs.map(({ steps }) => Timeline.of(steps.flatMap((step) => step.changes)));
  const contents = ({ stage }) => [...stage.messages.dots.values()].map(({ id, text }) => `${id} ${text}`).sort();
  const screen = new Screen();
  let switches = 0;
  for (const id of [...exchangesIn(timelines[0]).byMessage.keys()].slice(0, 4)) {
    for (const timeline of timelines.filter((each) => each.flightOf.has(id))) {
      const view = viewOf(timeline, timeline.versions("message", id)[0].at_us);
      assert.deepEqual(contents(screen.show(view)), contents(new Screen().show(view)));
      switches += 1;
    }
  }
  assert.ok(switches > 4);
});
