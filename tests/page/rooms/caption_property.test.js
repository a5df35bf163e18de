/**
 * Words and picture come from the same moment: in random runs, the stage shows everything that the caption says.
 * CAPTION_SEEDS has the first seed, and how many runs to check, or several such pairs with commas between them.
 * Instead of a pair, "once_wrong" names the scripts in tests/support/page/once_wrong.py.
 * TEST_CAPTIONS can name a file that gets the translated captions.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { sent } from "../../../static/js/draw/spacetime/causality.js";
import { useWords } from "../../../static/js/lib/words.js";
import { captionText } from "../../../static/js/model/caption.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { Selection } from "../../../static/js/model/selection.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { checkCaption, readStage } from "../../support/page/claims.js";
import { useDocument } from "../../support/page/runs.js";

// Scripts that draw need a document, and their libraries, before they load.
const document = useDocument();
const { loadMarks, Stage } = await import("../../../static/js/draw/stage.js");
const { loadSituations } = await import("../../../static/js/model/side_caption.js");
await Promise.all([loadMarks(), loadSituations()]);
const { drawAll } = await import("../../../static/js/draw/spacetime/diagram.js");
const { captionIn, drawCaption } = await import("../../../static/js/rooms/analysis/caption.js");

/** The sentence that each of a learner's actions must end with. */
const ENDINGS = {
  write: ({ value }) => new RegExp(`write of ${value} .*is OK|write fails|write is UNKNOWN`),
  cas: () => /is applied|^Not applied|compare-and-set (fails|is UNKNOWN)|too small|Unavailable/,
  // A read repair can bring a deleted value back at the moment of the answer, and that's the news.
  read: () => /^\w+ reads |read fails|read is UNKNOWN| is back on /,
  gossip: () =>
    / caught up|^After round|behind after this round|^The cut kept|^Gossip brought|^This gossip round changed nothing|asked for missed writes|^\w+ discards | is back on /,
  crash: ({ node }) => new RegExp(`^${node} is down`),
  restart: ({ node }) => new RegExp(`^${node} is back`),
  restart_all: () => /^Every node is back| back, and asks? the others/,
  partition: () => /^The network is cut|^\w+ is cut off/,
  heal: () => /^The network is healed/,
};

function randomRuns(seeds) {
  const script = ["-m", "tests.support.page.random_changes", ...seeds.split(" ")];
  const lines = execFileSync(process.env.PYTHON ?? ".venv/bin/python", script, { maxBuffer: 2 ** 29 }).toString();
  return lines
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** Consistency levels have the same names in every language. */
const LEVELS = /\b(ANY|ONE|TWO|THREE|ALL|(LOCAL|EACH)_\w+)\b/g;
const IS_FUZZING = "TEST_FUZZ_SEED" in process.env;
const FAMILIAR_AFTER = 12;
const DRAWN_EVERY = 8;
const REFUSALS_PER_RUN = 12;
const RUNS = (process.env.CAPTION_SEEDS ?? "0 7").split(",").flatMap(randomRuns);
// A search spends most of its time on the first test.
const FEW_RUNS = IS_FUZZING ? RUNS.slice(0, 2) : RUNS;

/** Yield one run per turn of the event loop. The document's caches use WeakRef, which frees nothing within a turn. */
async function* eachRun(runs) {
  for (const run of runs) yield await setImmediate(run);
}

/** How often each sentence has come up, whatever its names and numbers were. @type {Map<string, number>} */
const timesSaid = new Map();

/** Drawing takes most of the time. To try more runs, a search skips most moments whose sentences are all familiar. */
function isWorthDrawing(caption, moment) {
  const text = [...caption.querySelectorAll(".headline, .detail")].map(({ textContent }) => textContent).join(". ");
  const forms = text
    .replace(/Key \w+: |\w*\d+,?|Ada|Ben|Cleo|Dev/g, "")
    .replace(/\s+/g, " ")
    .split(". ");
  for (const form of forms) timesSaid.set(form, (timesSaid.get(form) ?? 0) + 1);
  return !IS_FUZZING || moment % DRAWN_EVERY === 0 || forms.some((form) => timesSaid.get(form) <= FAMILIAR_AFTER);
}

/** Yield the caption of each moment of a run, and the stage if it's drawn. */
function* momentsOf({ mode, changes, actions }) {
  const timeline = new Timeline();
  timeline.append(changes);
  const [box, caption] = [document.createElement("div"), document.createElement("p")];
  const stage = new Stage(box, null);
  // Leave room for every text, because the stage shortens those that don't fit.
  stage.size = { width: 1800, height: 800 };
  const selection = new Selection();
  for (const [moment, at_us] of [...new Set(timeline.moments)].entries()) {
    const scene = sceneAt(timeline, at_us, "x");
    const hidesThreshold = mode === "hides_threshold";
    const older = mode === "selects_older" && at_us < (actions[0]?.from_us ?? Infinity) && scene.operations[1];
    selection.thing = older ? { kind: "operation", id: older[0] } : null;
    const view = { hidesThreshold, scene, timeline, at_us, selection, isMoving: false, other: null };
    drawCaption(caption, captionIn(view));
    if (!isWorthDrawing(caption, moment)) {
      yield { at_us, caption, stage: null };
      continue;
    }
    stage.draw(view);
    // Only one caption is about a message, and drawing them takes long.
    const { operation } = stage.drawing.picture;
    if (operation?.missed?.inFlightTo.length) stage.move(view);
    // The stage doesn't draw how many nodes a write needs.
    const writeQuorum = stage.drawing.picture.cluster.thresholds.write;
    yield { at_us, caption, stage: { ...readStage(stage.svg), writeQuorum } };
  }
}

test("the stage shows each number, outcome, value, and node in the caption, and each action ends with a sentence", async () => {
  const counts = { runs: 0, moments: 0, claims: 0, actions: 0 };
  const problems = [];
  for await (const run of eachRun(RUNS)) {
    const said = [];
    for (const { at_us, caption, stage } of momentsOf(run)) {
      if (caption.textContent !== said.at(-1)?.text) said.push({ at_us, text: caption.textContent });
      if (!stage) continue;
      const { wrong, checked } = checkCaption(caption, stage);
      if (/undefined|null|NaN|\[object/.test(caption.textContent)) wrong.push(caption.textContent);
      if (wrong.length) problems.push({ seed: run.seed, at_us, wrong, caption: caption.textContent, stage });
      counts.moments += 1;
      counts.claims += checked.length;
    }
    for (const { from_us, to_us, command } of run.actions) {
      const news = said.filter(({ at_us }) => at_us >= from_us && at_us < to_us);
      // Doing it a second time changes nothing: cutting or healing the network, or gossiping without news.
      const before = said.findLast(({ at_us }) => at_us < from_us);
      if (/^The network|^\w+ is cut off|no one to ask/.test(before.text)) news.push(before);
      if (!news.length && /asked for missed writes/.test(before.text)) news.push(before);
      if (!news.some(({ text }) => ENDINGS[command.type](command).test(text)))
        problems.push({ seed: run.seed, at_us: from_us, command, before, news });
    }
    counts.runs += 1;
    counts.actions += run.actions.length;
  }
  const summaries = problems.map(({ seed, wrong, command }) => `${seed}: ${wrong?.join(" | ") ?? command.type}`);
  for (const summary of new Set(summaries)) console.log(summary);
  console.log(`Checked ${JSON.stringify(counts)}`);
  assert.equal(problems.length, 0, JSON.stringify(problems[0], null, 1));
  assert.ok(counts.claims > counts.moments);
});

test("nothing is drawn leaving a node that was down, and its refused requests stop at a bar", async () => {
  let refusals = 0;
  for await (const { seed, changes } of eachRun(FEW_RUNS)) {
    const timeline = new Timeline();
    timeline.append(changes);
    // A node can restart, send a message, and crash again in one moment.
    const restarts = timeline.notes.filter(({ note }) => note.code === "node_up");
    const wasDown = (node, at_us) =>
      [at_us - 1, at_us].every((us) => timeline.at("node", node, us)?.status === "down") &&
      !restarts.some((line) => line.at_us === at_us && line.note.facts.node === node);
    const fromDown = timeline.flights.filter((flight) => wasDown(sent(flight).source, flight.from_us));
    const stage = new Stage(document.createElement("div"), null);
    const shownAt = (at_us) => ({ scene: sceneAt(timeline, at_us, "x"), timeline, at_us, selection: new Selection() });

    for (const flight of fromDown.slice(0, REFUSALS_PER_RUN)) {
      const { id, from_us, until_us } = flight;
      const { source, target } = sent(flight);
      // The second moment is for the cross of a lost message.
      for (const at_us of [from_us, until_us].filter(Number.isFinite)) {
        stage.move(shownAt(at_us), 1000);
        const drawn = stage.svg.querySelector(`[data-message=${id}], [data-path=${id}], [data-lost=${id}]`);
        assert.ok(!drawn, `${seed}: ${id} leaves ${source}`);
        if (at_us === until_us || source === target || !timeline.at("node", source, at_us)) continue;
        const hasBar = stage.svg.querySelector(`[data-trail="${target}>${source}"]`);
        assert.ok(hasBar, `${seed}: nothing shows the request that ${id} refuses`);
      }
      refusals += 1;
    }
    const diagram = drawAll(shownAt(timeline.until_us), 0);
    const lines = new Set([...diagram.querySelectorAll(".st-message")].map(({ dataset }) => dataset.flight));
    assert.deepEqual(
      fromDown.filter(({ id }) => lines.has(id)),
      [],
      `${seed}: in the space-time view`,
    );
  }
  console.log(`Checked ${refusals} refusals`);
  // New seeds may have none.
  assert.ok(IS_FUZZING || refusals > 0);
});

test("in each translation, the captions have no word that isn't from its catalog", () => {
  const script = ["-m", "tests.support.vocabulary"];
  const languages = JSON.parse(execFileSync(process.env.PYTHON ?? ".venv/bin/python", script, { maxBuffer: 2 ** 24 }));
  const captions = Object.fromEntries(languages.map(({ code }) => [code, new Set()]));
  for (const { code, words, vocabulary } of languages) {
    useWords(words, code);
    for (const { changes } of FEW_RUNS) {
      const timeline = new Timeline();
      timeline.append(changes);
      for (const at_us of new Set(timeline.moments)) {
        const view = { scene: sceneAt(timeline, at_us, "x"), timeline, at_us, selection: new Selection(), other: null };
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
