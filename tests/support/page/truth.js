/**
 * Tell tests/fuzz/truth.py what the page shows of a run: a line of JSON in, a line of JSON out.
 *
 * It draws the real stage, caption, and guarantees card at each moment, and reads their DOM.
 */

import { createInterface } from "node:readline";
import { setImmediate } from "node:timers/promises";
import { PLAIN } from "../../../static/js/mode.js";
import { captionText } from "../../../static/js/model/caption.js";
import { contentsOf } from "../../../static/js/model/message_contents.js";
import { pictureOf } from "../../../static/js/model/picture.js";
import { sceneAt } from "../../../static/js/model/scene.js";
import { Selection } from "../../../static/js/model/selection.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { readStage } from "./claims.js";
import { useDocument } from "./runs.js";

// Scripts that draw need a document, and their libraries, before they load.
const document = useDocument();
const { loadMarks, Stage } = await import("../../../static/js/draw/stage.js");
const { captionIn } = await import("../../../static/js/rooms/analysis/caption.js");
const { GuaranteesCard } = await import("../../../static/js/guarantees/guarantees.js");
await loadMarks();

/** There's room for every text, so the stage shortens none. */
const SIZE = { width: 2400, height: 900 };

const all = (root, selector) => [...root.querySelectorAll(selector)];
const textOf = (element) => element.textContent.replace(/\s+/g, " ").trim();

function viewOf(timeline, at_us, key) {
  const scene = sceneAt(timeline, at_us, key);
  return { scene, timeline, at_us, selection: new Selection(), isMoving: false, other: null, mode: PLAIN };
}

function drawn(stage, view) {
  stage.draw(view);
  const arrows = all(stage.svg, ".exchange[data-told]").map(({ dataset }) => [
    dataset.trail,
    dataset.cause ?? "gossip",
  ]);
  const caption = captionText(captionIn(view, { suggests: true }));
  return { ...readStage(stage.svg), arrows, key: view.scene.key, caption };
}

/** Return the sum's line, and the sign of each row. @param table the server's answer about the settings */
function panelOf(card, view, table) {
  card.app.view = view;
  card.shown = { ...table, cluster: view.scene.cluster };
  card.followRun();
  card.render();
  const signs = all(document, "[data-guarantee]").map((row) => [
    row.dataset.guarantee,
    textOf(row.querySelector(".guarantee-sign")),
  ]);
  return { sum: textOf(document.getElementById("quorum-sum")), signs: Object.fromEntries(signs) };
}

/** Return what a message says when it's sent. */
function wordsOf(timeline, id) {
  const [{ at_us, fields }] = timeline.versions("message", id);
  return contentsOf(timeline, id, fields, pictureOf(viewOf(timeline, at_us, fields.key ?? "x"))).text;
}

for await (const line of createInterface({ input: process.stdin })) {
  const { changes, moments, acks } = JSON.parse(line);
  const timeline = new Timeline();
  timeline.append(changes);
  const stage = new Stage(document.createElement("div"), null);
  stage.size = SIZE;
  document.body.innerHTML = '<div id="guarantees"></div><div id="quorum-sum"></div>';
  const card = new GuaranteesCard({ mode: PLAIN }, []);

  const shown = moments.map(({ at_us, keys, table }) => ({
    stages: keys.map((key) => drawn(stage, viewOf(timeline, at_us, key))),
    panel: panelOf(card, viewOf(timeline, at_us, "x"), table),
  }));
  console.log(JSON.stringify({ moments: shown, acks: acks.map((id) => wordsOf(timeline, id)) }));
  // The document's caches use WeakRef, which frees nothing within a turn of the event loop.
  await setImmediate();
}
process.exit();
