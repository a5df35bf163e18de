/**
 * The player with a run that's in the page itself: a saved file, or a notebook's output (webapp/player/standalone.py).
 *
 * @import { Protocol } from "../lib/protocols.js"
 * @import { RunPart, ShownVerdict } from "../model/saved_run.js"
 * @import { Scene } from "../model/scene.js"
 * @import { EmbedOptions } from "../wire.js"
 * @import { PlayerRemote } from "./remote.js"
 *
 * @typedef {object} SavedRun
 * @property {RunPart} part
 * @property {ShownVerdict | null} verdict
 * @property {string} note which part of a long run this is
 * @property {Pick<EmbedOptions, "view" | "theme" | "width" | "height"> & Partial<EmbedOptions>} options only those from
 *   Share say how it plays
 * @property {Protocol[]} protocols
 * @property {Record<string, string>} words
 * @property {PlayerRemote} remote
 */
import "../compatibility/polyfills.js";
import { announce, startAnnouncer } from "../lib/announcer.js";
import { byId, setText } from "../lib/dom.js";
import { useProtocols } from "../lib/protocols.js";
import { t, useWords, withClientNames } from "../lib/words.js";
import { quorumSizes } from "../model/quorum_titles.js";
import { keyOfResult, timelineOf } from "../model/saved_run.js";
import { followNotebookTheme, ownFrame } from "./host.js";
import { Player } from "./player.js";

/** @type {SavedRun} */
const { part, verdict, note, options, protocols, words, remote } = /** @type {any} */ (window).quorumscopeBoot;
useWords(words);
useProtocols(protocols);
startAnnouncer();
followNotebookTheme(options.theme);

const { from_us, to_us } = part;
const timeline = timelineOf(part);
const comparison = part.comparison ? timelineOf(part.comparison) : null;

const player = new Player(
  { timeline, comparison, from_us, to_us, title: t("lesson.quiet"), moves: [], copy: "", verdict },
  { speed: null, paused: true, loop: false, ...options, controls: "time views operations", task: "" },
  remote,
);
export const app = player.app;
// Two clusters have their own titles.
if (!comparison) app.add({ draw: ({ scene }) => setText(byId("cluster"), titleOf(scene)) });
setText(byId("run-notes"), note);
if (options.width) app.root.style.maxWidth = `${options.width}px`;
if (options.height) app.root.style.maxHeight = `${options.height}px`;
useKeyOfResult();
if (verdict) addVerdict(verdict);

const output = ownFrame()?.closest(".quorumscope-run");
// Some notebooks, such as marimo, drop the style sheet that would hide it.
output?.querySelector(".quorumscope-fallback")?.setAttribute("hidden", "");
if (output?.matches(".quorumscope-result") && !remote.isOnSlide) goToResult();

/** Return two lines, such as "3 nodes, leader strategy" and "w = 2". @param {Scene} scene */
function titleOf({ nodes, cluster }) {
  const size = t("frame.cluster", { strategy: cluster.strategy }, nodes.length);
  return [size, quorumSizes(cluster)].filter(Boolean).join("\n");
}

function useKeyOfResult() {
  app.key = keyOfResult(timeline, verdict);
  app.redraw();
}

/** Go to what a check has found, or else to the end. */
function goToResult() {
  const { at_us, operation } = verdict ?? { at_us: to_us, operation: null };
  useKeyOfResult();
  player.playback.play({ from_us: at_us, until_us: at_us, operation });
}

/** Show a verdict from its moment on. @param {ShownVerdict} verdict */
function addVerdict({ headline, sentence: { code, facts }, faults, at_us }) {
  setText(byId("verdict-headline"), `${headline}.`);
  setText(byId("verdict-reason"), t(code, withClientNames(facts)));
  setText(byId("verdict-faults"), faults);
  const box = byId("finding");
  box.hidden = false;
  byId("to-verdict").addEventListener("click", () => {
    goToResult();
    announce(byId("verdict").textContent, box);
  });
  app.add({ move: (view) => void box.classList.toggle("reached", view.at_us >= Math.min(at_us, to_us)) });
}
