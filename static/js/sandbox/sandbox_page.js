/**
 * The sandbox page.
 *
 * @import { App } from "../app.js"
 * @import { Joined } from "../wire.js"
 */

import { readBoot } from "../lib/boot.js";
import { date_ms } from "../lib/date.js";
import { hasModifier } from "../lib/dom.js";
import { isBusy, shortcutKey } from "../lib/keyboard.js";
import { AFTER_SIGN_IN, addRecentRoom, readStored } from "../lib/storage.js";
import { currentPath, urlOf } from "../lib/urls.js";
import { SANDBOX } from "../mode.js";
import { openPage } from "../page.js";
import { parts } from "../parts.js";
import { Scenarios } from "../rooms/settings/scenarios.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();

const query = new URLSearchParams(location.search);
// A new room can start with another protocol. The server prints such an address for each one that it loads.
const strategy = boot.room || boot.run ? null : query.get("strategy");

// A room that exists is someone's work, so a link doesn't change it.
const startsRunning = !boot.room && !["0", "false"].includes(query.get("running") ?? "0");

const waits = Boolean(boot.first_frame) && !boot.room && !boot.run && !strategy && !startsRunning;

const app = openPage(boot, { ...boot, waits }, () => SANDBOX, showRoom);

/** Start a room as the link asks, and put it in the address. @param {App} app @param {Joined} joined */
function showRoom({ joined }, { room, title }) {
  if (joined === null && strategy) void app.actions.configure({ strategy });
  if (joined === null && startsRunning) void letItRun();
  // A room from a link is paused, unless the link is to a cluster in which nothing has happened yet.
  if (joined === null && query.has("start")) void app.connection.command({ type: "run" });
  addRecentRoom({ id: room, title, opened_ms: date_ms() });
  const path = `r/${room}`;
  if (joined === null) history.replaceState(null, "", urlOf(path));
  // After back or forward, the address is already right.
  else if (currentPath() !== path) history.pushState(null, "", urlOf(path));
}

async function letItRun() {
  const { error } = await app.connection.command({ type: "traffic", pace: "steady" });
  if (!error && !app.playhead.pace.running) await app.connection.command({ type: "run" });
}

// Back and forward switch between branches.
addEventListener("popstate", () => {
  const room = currentPath().match(/^r\/([\w-]+)$/)?.[1];
  if (!room || room === app.connection.room) return;
  app.leave();
  void app.connection.go(room);
});

const linkedKey = query.get("key")?.slice(0, 32);
if (linkedKey) app.showKey(linkedKey);

app.start([...parts(app), new Scenarios(app)]);
if (query.has("replay")) {
  const from_us = Number(query.get("replay")) || 0;
  void import("../rooms/time/recording.js").then(({ RecordingAutoplay }) =>
    app.add(new RecordingAutoplay(app, from_us)),
  );
}

/** @type {Promise<import("../classroom/sandbox_dialog.js").SandboxDialog> | undefined} */
let teaching;
const teach = document.getElementById("teach-sandbox");
teach?.addEventListener("click", async () => {
  teaching ??= import("../classroom/sandbox_dialog.js").then(({ SandboxDialog }) => new SandboxDialog(app));
  await (await teaching).open();
});
document.addEventListener("keydown", (event) => {
  if (shortcutKey(event) === "q" && !hasModifier(event) && !isBusy(event.target)) teach?.click();
});
if (readStored(AFTER_SIGN_IN, true) !== null) teach?.click();
