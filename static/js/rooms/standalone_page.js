/**
 * A finished run in a notebook, or in its own file (webapp/rooms/standalone.py). It waits for its viewer: at
 * what a check has found, or else at the end.
 *
 * @import { Protocol } from "../lib/protocols.js"
 * @import { Scene } from "../model/scene.js"
 * @import { Change, Sentence } from "../wire.js"
 *
 * @typedef {{ keyframe: Change[], changes: Change[], from_us: number, to_us: number }} RunPart
 * @typedef {{ headline: string, sentence: Sentence, faults: string, at_us: number, operation: string | null }} ShownVerdict
 */
import "../compatibility/polyfills.js";
import { startAnnouncer } from "../lib/announcer.js";
import { byId, setText } from "../lib/dom.js";
import { useProtocols } from "../lib/protocols.js";
import { t, useWords, withClientNames } from "../lib/words.js";
import { Timeline } from "../model/timeline.js";
import { OperationCards } from "./analysis/operations.js";
import { FramedPlayback, quorumSizes } from "./framed_playback.js";

/** @type {{ part: RunPart, verdict: ShownVerdict | null, protocols: Protocol[], words: Record<string, string> }} */
const { part, verdict, protocols, words } = /** @type {any} */ (window).quorumscopeBoot;
useWords(words);
useProtocols(protocols);
startAnnouncer();
if (frameElement) followTheme(frameElement);

const { keyframe, changes, from_us, to_us } = part;
const timeline = new Timeline();
timeline.begin(keyframe, from_us);
timeline.append(changes);

const playback = new FramedPlayback(byId("main"));
const { frame } = playback;
export const app = playback.app;
app.add(new OperationCards(app));
app.add({ draw: ({ scene }) => frame.showTitle(titleOf(scene)) });
// The stage shows one key. It stays with that of the last operation that was selected.
app.selection.onChange((thing) => useKeyOf(thing?.id));
frame.part("legend").toggleAttribute("open", true);

useKeyOf(timeline.invoked.at(-1));
playback.show({ timeline }, { from_us, to_us }, to_us);
if (verdict) showVerdict(verdict);

/** Return two lines, such as "3 nodes, leader strategy" and "w = 2". @param {Scene} scene */
function titleOf({ nodes, cluster }) {
  const size = t("frame.cluster", { strategy: cluster.strategy }, nodes.length);
  return [size, quorumSizes(cluster)].filter(Boolean).join("\n");
}

/** @param {ShownVerdict} verdict */
function showVerdict({ headline, sentence: { code, facts }, faults, at_us, operation }) {
  setText(byId("verdict-headline"), headline);
  setText(byId("verdict-reason"), t(code, withClientNames(facts)));
  setText(byId("verdict-faults"), faults);
  byId("verdict").hidden = false;
  if (at_us > to_us) return;
  if ("key" in facts) app.key = String(facts.key);
  playback.play({ from_us: at_us, until_us: at_us, operation });
}

/** @param {string} [operation] */
function useKeyOf(operation = "") {
  app.key = timeline.at("operation", operation, Infinity)?.key ?? app.key;
}

/** Be dark if the notebook's text is light. Its theme may differ from the system's. @param {Element} iframe */
function followTheme(iframe) {
  const follow = () => {
    const [red = 0, green = 0, blue = 0] =
      getComputedStyle(iframe)
        .color.match(/[\d.]+/g)
        ?.map(Number) ?? [];
    document.documentElement.dataset.hostScheme = (red + green + blue) / 3 > 128 ? "dark" : "light";
  };
  follow();
  // Notebooks name their theme in an attribute of one of these.
  const { documentElement, body } = iframe.ownerDocument;
  for (const element of [documentElement, body]) new MutationObserver(follow).observe(element, { attributes: true });
}
