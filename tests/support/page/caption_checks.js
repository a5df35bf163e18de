/** Draw each moment of a run, and check that the stage shows everything that the caption says. */

import { sent } from "../../../static/js/draw/spacetime/causality.js";
import { PLAIN } from "../../../static/js/mode.js";
import { hiding } from "../../../static/js/model/picture_mode.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { Selection } from "../../../static/js/model/selection.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { checkCaption, readStage } from "./claims.js";
import { useDocument } from "./runs.js";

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
    / caught up|^After round|behind after this round|^The cut kept|^Gossip brought| siblings now|^This gossip round changed nothing|asked for missed writes|^\w+ discards | is back on /,
  crash: ({ node }) => new RegExp(`^${node} is down`),
  restart: ({ node }) => new RegExp(`^${node} is back`),
  restart_all: () => /^Every node is back| back, and asks? the others/,
  partition: () => /^The network is cut|^\w+ is cut off/,
  heal: () => /^The network is healed/,
};

const IS_FUZZING = "TEST_FUZZ_SEED" in process.env;
const FAMILIAR_AFTER = 12;
const DRAWN_EVERY = 8;
const REFUSALS_PER_RUN = 12;

/** What has been checked so far. */
export const counts = { runs: 0, moments: 0, claims: 0, actions: 0, refusals: 0 };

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
  const pageMode = hiding(PLAIN, { threshold: mode === "hides_threshold" });
  for (const [moment, at_us] of [...new Set(timeline.moments)].entries()) {
    const scene = sceneAt(timeline, at_us, "x");
    const older = mode === "selects_older" && at_us < (actions[0]?.from_us ?? Infinity) && scene.operations[1];
    selection.thing = older ? { kind: "operation", id: older[0] } : null;
    const view = { mode: pageMode, scene, timeline, at_us, selection, isMoving: false, other: null };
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

/** Return the sentences of a run that the stage doesn't bear out, and the actions that end without their sentence. */
export function captionProblems(run) {
  const problems = [];
  const said = [];
  for (const { at_us, caption, stage } of momentsOf(run)) {
    const text = caption.textContent;
    if (text !== said.at(-1)?.text) said.push({ at_us, text });
    if (!stage) continue;
    const { wrong, checked } = checkCaption(caption, stage);
    if (/undefined|null|NaN|\[object/.test(text)) wrong.push(text);
    if (wrong.length) problems.push(`${wrong.join(" | ")}, at ${at_us} µs in “${text}”: ${JSON.stringify(stage)}`);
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
      problems.push(`An action has no ending: ${JSON.stringify({ command, from_us, before, news })}`);
  }
  counts.runs += 1;
  counts.actions += run.actions.length;
  return problems;
}

/** Return the messages that are drawn leaving a node that was down, and the refused requests without their bar. */
export function refusalProblems({ changes }) {
  const timeline = new Timeline();
  timeline.append(changes);
  // A node can restart, send a message, and crash again in one moment.
  const restarts = timeline.notes.filter(({ note }) => note.code === "node_up");
  const wasDown = (node, at_us) =>
    [at_us - 1, at_us].every((us) => timeline.at("node", node, us)?.status === "down") &&
    !restarts.some((line) => line.at_us === at_us && line.note.facts.node === node);
  const fromDown = timeline.flights.filter((flight) => wasDown(sent(flight).source, flight.from_us));
  if (!fromDown.length) return [];

  const problems = [];
  const stage = new Stage(document.createElement("div"), null);
  const shownAt = (at_us) => ({
    scene: sceneAt(timeline, at_us, "x"),
    timeline,
    at_us,
    selection: new Selection(),
    mode: PLAIN,
  });
  for (const flight of fromDown.slice(0, REFUSALS_PER_RUN)) {
    const { id, from_us, until_us } = flight;
    const { source, target } = sent(flight);
    // The second moment is for the cross of a lost message.
    for (const at_us of [from_us, until_us].filter(Number.isFinite)) {
      stage.move(shownAt(at_us), 1000);
      const isDrawn = stage.svg.querySelector(`[data-message=${id}], [data-path=${id}], [data-lost=${id}]`);
      if (isDrawn) problems.push(`${id} leaves ${source}`);
      if (at_us === until_us || source === target || !timeline.at("node", source, at_us)) continue;
      const hasBar = stage.svg.querySelector(`[data-trail="${target}>${source}"]`);
      if (!hasBar) problems.push(`Nothing shows the request that ${id} refuses`);
    }
    counts.refusals += 1;
  }
  const diagram = drawAll(shownAt(timeline.until_us), 0);
  const lines = new Set([...diagram.querySelectorAll(".st-message")].map(({ dataset }) => dataset.flight));
  for (const { id } of fromDown) if (lines.has(id)) problems.push(`${id} has a line in the space-time view`);
  return problems;
}
