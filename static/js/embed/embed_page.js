/**
 * The player for other pages. It plays a part of a run, with the controls that its address asks for
 * (docs/guides/embedding.md).
 *
 * @import { Boot, Part } from "../app.js"
 * @import { RunSource } from "./embedded_run.js"
 */
import { App } from "../app.js";
import { readBoot } from "../lib/boot.js";
import { byId, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { Playhead } from "../model/playhead.js";
import { Selection } from "../model/selection.js";
import { showRunNotes } from "../rooms/run_notes.js";
import { Stages } from "../rooms/views.js";
import { givenOptions, loadEmbeddedRun } from "./embedded_run.js";
import { followColors, notifyHost, untilVisible } from "./host.js";
import { Player } from "./player.js";

/** @type {Boot & RunSource} */
const boot = readBoot();
followColors(givenOptions(boot).theme);
addEventListener("hashchange", () => location.reload());
const main = byId("embed", HTMLElement);

async function start() {
  await untilVisible();
  const embedded = await loadEmbeddedRun(boot, []);
  showRunNotes(embedded.ending.notes);
  const { view } = embedded.options;
  main.dataset.view = view;
  byId("stages", HTMLElement).hidden = view === "spacetime";
  byId("spacetime", HTMLElement).hidden = view === "stage";
  const app = new App({ boot, playhead: new Playhead(), selection: new Selection(), connection: null, actions: null });
  const player = new Player(app, embedded, (moves) => loadEmbeddedRun(boot, moves));
  /** @type {Part[]} */
  const parts = [player];
  let controls = null;
  const canChangeCluster = [...player.controls].some((name) => name !== "time" && name !== "open");
  if (canChangeCluster) {
    const { EmbedControls } = await import("./controls.js");
    controls = new EmbedControls(app, player);
  }
  if (view !== "spacetime") parts.push(new Stages(app, undefined, controls?.handlers));
  if (controls) parts.push(controls);
  if (view !== "stage") {
    const { SpaceTime } = await import("../rooms/time/spacetime.js");
    parts.push(new SpaceTime(app));
  }
  app.start(parts);
  notifyHost("ready");
}

start().catch(({ message, cause }) => {
  const text =
    cause?.code === "invalid" && cause.field
      ? t("embed.invalid", { option: cause.field, reason: message })
      : t("embed.failed", { reason: message });
  main.classList.add("failed");
  setText(byId("caption", HTMLElement), text);
  notifyHost("error", text);
});
