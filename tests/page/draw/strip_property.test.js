/**
 * In random runs with traffic, the strip and the caption agree with the second judge, however the page got to a moment.
 * STRIP_SEEDS has the first seed, and how many runs to check.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { headlineText } from "../../../static/js/model/caption.js";
import { changeName } from "../../../static/js/model/changes.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { situationOf } from "../../../static/js/model/situation.js";
import { stripAt } from "../../../static/js/model/strip.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { STYLES } from "../../../static/js/model/values.js";
import { judgeRandomRuns, testScripts } from "../../support/page/judged_runs.js";
import { outlineOf } from "../../support/page/recording.js";
import { Screen, sandboxHandlers } from "../../support/page/screen.js";
import { factsAt, isTrue, unused } from "../../support/page/situation_claims.js";
import { problemsOf } from "../../support/page/strip_checks.js";

const { render } = await import("lit");
const { drawStrip, layOutStrip } = await import("../../../static/js/draw/strip.js");
const { shapeOf } = await import("../../../static/js/draw/values.js");

/** A situation can only change with these. */
const KINDS = new Set(["phase", "bar", "strip", "traffic", "workload", "cluster", "node", "link", "replicas"]);
const WIDTHS = [320, 360, 450, 599, 600, 683, 1000, 1400];
const SHAPES = Array.from({ length: STYLES }, (_, style) => shapeOf(style));
const BEAT_S = 5;
const FAST_SPEEDUP = 60;
const STANDS_S = 3;

/** @type {Record<string, number>} */
const counts = {};
const count = (name, amount = 1) => {
  counts[name] = (counts[name] ?? 0) + amount;
};

/** Return a timeline that never drops a change. */
function wholeTimeline(changes) {
  const timeline = new Timeline();
  for (const change of changes) timeline.add(change);
  return timeline;
}

/** Return the headline, and then the sentences of the detail. */
function sentencesOf(scene) {
  const caption = situationOf(scene, scene.phase, true);
  return [headlineText(caption), ...caption.detail.split(/\.(?: |$)/).filter(Boolean)];
}

/** Split the name of a phase into its subjects. */
const partsOf = (name) => name.split(/, (?![wr] ?=)|(?<!n = \d+), (?=w)/);

function* captionProblems(timeline, changes) {
  const moments = new Set(changes.filter(({ kind }) => KINDS.has(kind)).map(({ at_us }) => at_us));
  let shown = null;
  for (const at_us of moments) {
    const scene = sceneAt(timeline, at_us, "x");
    const { phase, traffic } = scene;
    if (!phase || traffic?.by_hand) {
      shown = null;
      continue;
    }
    const facts = factsAt(timeline, at_us, phase);
    const sentences = sentencesOf(scene);
    const names = [false, true].flatMap((isShort) => partsOf(changeName(phase, isShort)));
    for (const text of [...sentences, ...names]) {
      if (/undefined|null|NaN|[{}]|^$/.test(text)) yield `A text has a gap: “${text}” at ${at_us}`;
      else if (!isTrue(facts, text)) yield `A text is false: “${text}” at ${at_us}`;
    }
    count("texts", sentences.length + names.length);

    const text = sentences.join(". ");
    if (shown) shown.watched_s += (at_us - shown.until_us) / shown.speed;
    if (shown && text !== shown.text) yield* replacementProblems(shown, text, facts);
    if (text !== shown?.text) {
      // After a request by hand, the viewer has seen the situation before.
      shown = { text, sentences, watched_s: shown ? 0 : STANDS_S };
      count("captions");
    }
    // The speed of a workload is up to the viewer.
    const speed = traffic ? (traffic.beat_us / BEAT_S) * (traffic.pace === "fast" ? FAST_SPEEDUP : 1) : 1;
    Object.assign(shown, { until_us: at_us, speed, pace: traffic?.pace });
  }
}

/** A caption only gives way early to a change, or if it has become false. Its numbers don't run. */
function* replacementProblems(shown, text, facts) {
  const { at_us, phase, traffic } = facts;
  const hasSlowedDown = shown.pace === "fast" && traffic?.pace === "steady";
  if (phase.changed_us === at_us || (traffic?.pace !== shown.pace && !hasSlowedDown)) return;
  const replacement = `“${shown.text}” → “${text}” at ${at_us}`;
  const withoutNumbers = (words) => words.replace(/\d+/g, "#");
  if (withoutNumbers(text) === withoutNumbers(shown.text)) yield `A count runs: ${replacement}`;
  const isFalse = !shown.sentences.every((sentence) => isTrue(facts, sentence));
  if (shown.watched_s < STANDS_S - 0.01 && !isFalse) yield `A caption only stands for a moment: ${replacement}`;
}

function drawingOf(timeline, at_us, size) {
  const box = document.createElement("div");
  const strip = stripAt(timeline, at_us);
  const options = { ...size, cursor_us: at_us, name: "strip" };
  render(drawStrip(strip, layOutStrip(strip, options), options), box);
  return box;
}

/** Return the sizes that the page gives a strip: on a phone, alone, or next to another one. */
function sizeFor(number) {
  const width = WIDTHS[number % WIDTHS.length];
  const compared = { units: 18, side: "Coordinator" };
  return { width, units: width < 600 ? 12 : 16, isLow: width < 600, ...(number % 3 ? {} : compared) };
}

function* drawingProblems(timeline, changes, firstSize, keyframes) {
  const phaseChanges = changes.filter(({ kind, fields }) => kind === "phase" && fields);
  const spread = [0.3, 0.6, 0.999].map((share) => [phaseChanges[Math.floor(share * phaseChanges.length)]?.at_us]);
  for (const [i, [at_us, keyframe]] of [...spread, ...keyframes.slice(-1)].entries()) {
    if (at_us === undefined || !stripAt(timeline, at_us)) continue;
    const size = sizeFor(firstSize + 3 * i);
    const scrubbed = drawingOf(timeline, at_us, size);
    for (const problem of problemsOf(scrubbed, timeline, at_us, size))
      yield `${problem}, ${size.width} px, at ${at_us}`;
    count("drawings");
    if (i !== 1 && !keyframe) continue;

    const other = wholeTimeline(keyframe ? [] : changes.filter((change) => change.at_us <= at_us));
    // Commands may follow a keyframe in the same moment.
    if (keyframe && changes.some((change) => change.at_us === at_us)) continue;
    if (keyframe) other.begin(keyframe, at_us);
    const how = keyframe ? "a keyframe" : "playing";
    count(`comparisons with ${how}`);
    if (String(outlineOf(drawingOf(other, at_us, size))) !== String(outlineOf(scrubbed)))
      yield `The strip differs after ${how}: at ${at_us}`;
    if (String(sentencesOf(sceneAt(other, at_us, "x"))) !== String(sentencesOf(sceneAt(timeline, at_us, "x"))))
      yield `The caption differs after ${how}: at ${at_us}`;
    if (!keyframe && stageAfter(other, at_us - 2000, at_us) !== stageAfter(timeline, timeline.until_us, at_us))
      yield `The stage differs after ${how}: at ${at_us}`;
  }
}

/** Return what's on the stage at a moment, if it has shown another one before. */
function stageAfter(timeline, before_us, at_us) {
  const screen = new Screen(timeline, sandboxHandlers());
  screen.seek(Math.max(0, before_us) / 1000).seek(at_us / 1000);
  // On purpose, a value keeps its color and shape while it's visible, and a message its place in the stack.
  const lines = outlineOf(screen.root).filter((line) => !SHAPES.some((shape) => line.includes(shape)));
  const sortedWords = (line) =>
    line
      .replace(/data-color="\d+"/, "")
      .split(/[ "]/)
      .sort();
  return String(lines.map(sortedWords).sort());
}

/** Return the first problem of each kind. */
function stripProblems({ clusters, keyframes, size, ...judged }) {
  const found = [...judged.problems];
  for (const [side, changes] of clusters.entries()) {
    const timeline = wholeTimeline(changes);
    found.push(...captionProblems(timeline, changes));
    found.push(...drawingProblems(timeline, changes, size, side ? [] : keyframes));
  }
  for (const [name, amount] of Object.entries({ runs: 1, ...judged.counts })) count(name, amount);
  const kinds = Map.groupBy(found, (problem) => problem.replace(/\d+/g, ""));
  return [...kinds.values()].map(([first]) => first);
}

if (!process.env.STRIP_SEEDS) await testScripts("strip", stripProblems);

test("the strip and the caption agree with the second judge", async () => {
  await judgeRandomRuns("strip", process.env.STRIP_SEEDS ?? "0 3", stripProblems);
  console.log(`Checked ${JSON.stringify(counts)}, but not ${unused().join(" ")}`);
  assert.ok(counts.texts > 0 && counts.drawings > 0);
});
