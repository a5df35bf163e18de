/**
 * The parts of every page with a room. Rarely used ones are loaded when they're first needed.
 *
 * @import { App, Part } from "./app.js"
 * @import { OnDemand } from "./rooms/on_demand.js"
 */

import { SettingsControls } from "./guarantees/settings.js";
import { startDialog, startPops } from "./lib/dialogs.js";
import { byId } from "./lib/dom.js";
import { hasLevels, purges } from "./lib/protocols.js";
import { startRows } from "./lib/rows.js";
import { loadStyles } from "./lib/styles.js";
import { FIRST_KEY } from "./model/scene.js";
import { ActiveFaults } from "./rooms/active_faults.js";
import { Narration } from "./rooms/analysis/narration.js";
import { VerdictChip } from "./rooms/analysis/verdict.js";
import { ClientControls } from "./rooms/inspector/clients.js";
import { Inspector } from "./rooms/inspector/inspector.js";
import { startKeys } from "./rooms/keys.js";
import { CONSOLE, onFirstView, STRIPS } from "./rooms/on_demand.js";
import { Presentation } from "./rooms/presentation.js";
import { DistanceNote } from "./rooms/settings/distance.js";
import { NodeCount } from "./rooms/settings/node_count.js";
import { StrategySwitch } from "./rooms/settings/strategy.js";
import { BranchesButton } from "./rooms/time/branches.js";
import { TimeControl, Travel } from "./rooms/time/time.js";
import { Transport } from "./rooms/time/transport.js";
import { TrafficControls } from "./rooms/traffic.js";
import { Stages, Views } from "./rooms/views.js";

const isOpen = (/** @type {string} */ id) => byId(id, HTMLDetailsElement).open;

/** @type {OnDemand[]} */
const ON_DEMAND = [
  CONSOLE,
  STRIPS,
  {
    isNeeded: () => isOpen("history"),
    load: async () => (await import("./rooms/analysis/operations.js")).OperationCards,
  },
  {
    isNeeded: ({ other }) => other !== null,
    load: async () => (await import("./rooms/analysis/comparison.js")).Comparison,
    styles: "comparison",
  },
  {
    isNeeded: ({ scene }, app) =>
      scene.cluster.session !== "none" || (app.mode.controls?.has("sessions") ?? isOpen("history")),
    load: async () => (await import("./rooms/analysis/sessions.js")).Sessions,
    styles: "sessions",
  },
  {
    isNeeded: ({ scene: { cluster } }) => hasLevels(cluster) || cluster.datacenters.length > 0,
    load: async () => (await import("./rooms/settings/levels.js")).LevelControls,
  },
  {
    // Until a new sandbox has its room, no setting can differ from its default.
    isNeeded: (_, app) => app.mode.controls?.has("settings") ?? (app.joined !== null || isOpen("more-rows")),
    load: async () => (await import("./rooms/settings/more_settings.js")).MoreSettings,
    styles: "settings",
  },
  {
    isNeeded: ({ scene }) => scene.key !== FIRST_KEY,
    load: async () => (await import("./rooms/unused_key.js")).UnusedKey,
  },
  { isNeeded: ({ scene }) => purges(scene.cluster), load: async () => (await import("./rooms/upkeep.js")).Upkeep },
  {
    isNeeded: () => isOpen("measure"),
    load: async () => (await import("./rooms/analysis/staleness.js")).Staleness,
    styles: "lab",
  },
];

/** @param {App} app @returns {Part[]} */
export function parts(app) {
  startRows(() => app.redraw());
  startPops();
  const travel = new Travel(app);
  const clients = new ClientControls(app);
  startKeys(app, travel, clients);
  onFirstDialog("compare-dialog", "open-compare", async (dialog) => {
    const [{ ComparisonDialog }] = await Promise.all([
      import("./rooms/analysis/comparison.js"),
      loadStyles("comparison"),
    ]);
    return new ComparisonDialog(app, dialog);
  });
  onFirstDialog("share-dialog", "share", () => import("./rooms/share.js").then(({ Share }) => new Share(app)));
  onFirst(byId("choose", HTMLElement), "click", async () => {
    const [{ Deliveries }] = await Promise.all([import("./rooms/time/deliveries.js"), loadStyles("deliveries")]);
    app.add(new Deliveries(app));
  });
  onFirst(byId("open-tables", HTMLElement), "click", () =>
    import("./rooms/analysis/tables.js").then(({ Tables }) => app.add(new Tables(app))),
  );
  document.getElementById("make-challenge")?.addEventListener("click", async () => {
    const { makerLink } = await import("./challenges/links.js");
    if (app.view) location.assign(makerLink(app.view.scene.cluster));
  });
  // The first picture doesn't need it. It can't wait for a view that does, because a hidden page draws none.
  if (document.getElementById("away")) void import("./rooms/away.js").then(({ Away }) => app.add(new Away(app)));
  const narration = new Narration(app);
  return [
    ...(document.getElementById("let-it-run") ? [new TrafficControls(app, clients)] : []),
    new Stages(app, clients),
    new Views(app),
    new TimeControl(app, travel),
    new Transport(app, travel),
    new Presentation(app),
    new BranchesButton(app),
    new Inspector(app, clients),
    new VerdictChip(app),
    narration,
    narration.lines,
    clients,
    new SettingsControls(app),
    new NodeCount(app),
    new DistanceNote(app),
    ...(document.getElementById("strategy") ? [new StrategySwitch(app)] : []),
    new ActiveFaults(app),
    ...ON_DEMAND.map((part) => onFirstView(app, part)),
  ];
}

/**
 * Load a part when it's first used, then repeat the event for it.
 * @param {EventTarget} target
 * @param {string} type
 * @param {() => Promise<void>} load
 */
function onFirst(target, type, load) {
  const loadAndRepeat = async () => {
    await load();
    target.dispatchEvent(new Event(type));
  };
  target.addEventListener(type, loadAndRepeat, { once: true });
}

/**
 * Load the content of a dialog when it's first opened.
 * @param {string} id
 * @param {string} button
 * @param {(dialog: HTMLDialogElement) => Promise<{ open: () => unknown }>} load
 */
function onFirstDialog(id, button, load) {
  /** @type {Promise<{ open: () => unknown }> | null} */
  let content = null;
  startDialog(id, button, (dialog) => {
    content ??= load(dialog);
    void content.then((loaded) => loaded.open());
  });
}
