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
import { watchForUpdates } from "../lib/outdated.js";
import { t } from "../lib/words.js";
import { CONSOLE, onFirstView } from "../rooms/on_demand.js";
import { showRunNotes } from "../rooms/run_notes.js";
import { togglePower } from "../rooms/views.js";
import { Continuation } from "./continuation.js";
import { givenOptions, loadEmbeddedRun } from "./embedded_run.js";
import { followColors, notifyHost, untilVisible } from "./host.js";
import { Player } from "./player.js";
import { PlayerRemote } from "./remote.js";

/** @type {Boot & RunSource} */
const boot = readBoot();
followColors(givenOptions(boot).theme);
addEventListener("hashchange", () => location.reload());
startAnnouncer();
watchForUpdates();
const remote = new PlayerRemote();
const main = byId("embed", HTMLElement);

async function start() {
  await untilVisible();
  const embedded = await loadEmbeddedRun(boot, []);
  showRunNotes(embedded.ending.notes);
  /** @type {EmbedControls | undefined} */
  let controls;
  const names = embedded.options.controls.split(/\s+/);
  const canChangeCluster = names.some((name) => !["", "time", "views", "operations", "open"].includes(name));
  const buttons = canChangeCluster ? await import("./controls.js") : null;
  /** @type {Handlers} */
  const handlers = { actionsOf: (client) => controls?.actionsOf(client) ?? [] };
  if (names.includes("crash")) handlers.switchOf = (node) => () => togglePower(player.app, node);
  const player = new Player(embedded, embedded.options, remote, handlers);
  const { app } = player;
  app.add(onFirstView(app, CONSOLE));
  /** @type {import("./player.js").Replay} */
  const replay = (moves, window) => loadEmbeddedRun(boot, moves, window);
  app.add(new Continuation(player, replay));
  if (buttons) {
    controls = new buttons.EmbedControls(app, player, replay);
    app.add(controls);
  }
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
  remote.offerSteps();
  notifyHost("error", text);
});
