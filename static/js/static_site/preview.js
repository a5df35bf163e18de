/**
 * A recorded run that plays on the stage while the engine starts in the browser. It has its own timeline, so nothing
 * else on the page takes it for the learner's run.
 *
 * @import { Boot } from "../app.js"
 * @import { LocalEngine } from "../local/engine.js"
 */
import { App } from "../app.js";
import { Stage } from "../draw/stage.js";
import { byId, createElement, setText } from "../lib/dom.js";
import { showLink } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { Playhead } from "../model/playhead.js";
import { Selection } from "../model/selection.js";

/** Starting Python needs the processor more than this picture does, so a slow device gets fewer frames. */
const FRAME_MS = { min: 80, max: 200, perDrawingMs: 20 };

/**
 * Play until the page shows its room, or can't.
 * @param {Boot & { lesson?: { slug: string } }} boot
 * @param {LocalEngine} engine
 */
export async function showPreview(boot, engine) {
  const link = byId("link", HTMLElement);
  const caption = byId("caption", HTMLElement);
  const isStarting = () => link.dataset.state === "connecting";
  engine.start().ready.catch(() => {
    showLink("none");
    setText(caption, t("local.failed"));
  });
  const cluster = boot.lesson ? `lesson-${boot.lesson.slug}` : boot.scenario;
  const recording =
    cluster &&
    (await fetch(new URL(`../../previews/${cluster}.json`, import.meta.url))
      .then((answer) => answer.json())
      .catch(() => null));
  if (!recording || !isStarting()) return;

  const usual = caption.textContent;
  setText(caption, t("local.preview"));
  const box = Object.assign(createElement("div", "preview"), { inert: true });
  byId("stage", HTMLElement).append(box);
  const playhead = new Playhead();
  playhead.receive(recording);
  playhead.seek(0);
  const app = new App({ boot, playhead, selection: new Selection(), connection: null, actions: null });
  app.run.timeline.append(recording.changes);
  const stage = new Stage(box, null);
  // The home page and the lessons haven't explained quorums yet, and may be about to ask for their size.
  const hidden = { hidesQuorums: true, hidesThreshold: true };
  app.add({ draw: (view) => stage.draw({ ...view, ...hidden }), move: (view) => stage.move({ ...view, ...hidden }) });
  let timer = 0;
  const draw = () => {
    const began_ms = playhead.wall_ms();
    if (playhead.isLive) playhead.seek(0);
    if (!playhead.isMoving && !app.reducedMotion.matches) playhead.play();
    app.draw();
    timer = setTimeout(
      draw,
      Math.min(FRAME_MS.max, FRAME_MS.min + FRAME_MS.perDrawingMs * (playhead.wall_ms() - began_ms)),
    );
  };
  draw();
  new MutationObserver(() => {
    clearTimeout(timer);
    box.remove();
    if (caption.textContent === t("local.preview")) setText(caption, usual);
  }).observe(link, { attributeFilter: ["data-state"] });
}
