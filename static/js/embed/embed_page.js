/**
 * The player for other pages. It plays a part of a run, with the controls that its address asks for
 * (docs/guides/embedding.md).
 *
 * @import { Boot } from "../app.js"
 * @import { Handlers } from "../draw/stage_types.js"
 * @import { EmbedControls } from "./controls.js"
 * @import { RunSource } from "./embedded_run.js"
 */
import { startAnnouncer } from "../lib/announcer.js";
import { readBoot } from "../lib/boot.js";
import { byId, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { CONSOLE, onFirstView } from "../rooms/on_demand.js";
import { Playback } from "../rooms/playback.js";
import { showRunNotes } from "../rooms/run_notes.js";
import { togglePower } from "../rooms/views.js";
import { givenOptions, loadEmbeddedRun } from "./embedded_run.js";
import { followColors, notifyHost, untilVisible } from "./host.js";
import { Player } from "./player.js";

/** @type {Boot & RunSource} */
const boot = readBoot();
followColors(givenOptions(boot).theme);
addEventListener("hashchange", () => location.reload());
startAnnouncer();
const main = byId("embed", HTMLElement);

async function start() {
  await untilVisible();
  const embedded = await loadEmbeddedRun(boot, []);
  showRunNotes(embedded.ending.notes);
  const { view } = embedded.options;
  main.dataset.view = view;
  byId("stages", HTMLElement).hidden = view === "spacetime";
  byId("spacetime", HTMLElement).hidden = view === "stage";
  /** @type {EmbedControls | undefined} */
  let controls;
  const names = embedded.options.controls.split(/\s+/);
  const canChangeCluster = names.some((name) => !["", "time", "open"].includes(name));
  const [buttons, diagram] = await Promise.all([
    canChangeCluster ? import("./controls.js") : null,
    view === "stage" ? null : import("../rooms/time/spacetime.js"),
  ]);
  /** @type {Handlers} */
  const handlers = { actionsOf: (client) => controls?.actionsOf(client) ?? [] };
  if (names.includes("crash")) handlers.switchOf = (node) => () => togglePower(playback.app, node);
  const playback = new Playback(main, { handlers, speed: embedded.options.speed });
  const { app } = playback;
  const player = new Player(playback, embedded, (moves) => loadEmbeddedRun(boot, moves));
  app.add(player);
  app.add(onFirstView(app, CONSOLE));
  if (buttons) {
    controls = new buttons.EmbedControls(app, player);
    app.add(controls);
  }
  if (diagram) app.add(new diagram.SpaceTime(app));
  notifyHost("ready");
}

start().catch(({ message, cause }) => {
  const text =
    cause?.code === "invalid" && cause.field
      ? t("embed.invalid", { option: cause.field, reason: message })
      : t("embed.failed", { reason: message });
  main.classList.add("failed");
  for (const id of ["run", "scrub"]) byId(id).toggleAttribute("disabled", true);
  setText(byId("caption", HTMLElement), text);
  notifyHost("error", text);
});
