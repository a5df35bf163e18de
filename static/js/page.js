/**
 * A page with a room. It turns frames into the run, the run into the picture, and input into commands.
 *
 * @import { Boot } from "./app.js"
 * @import { Where } from "./connection.js"
 * @import { Mode } from "./mode.js"
 * @import { Frame, Joined } from "./wire.js"
 */

import { Actions } from "./actions.js";
import { App } from "./app.js";
import { Connection } from "./connection.js";
import { byId, setText, toast } from "./lib/dom.js";
import { useToken } from "./lib/http.js";
import { isStalled, showLink, startHeader } from "./lib/theme.js";
import { noteText, t } from "./lib/words.js";
import { Playhead } from "./model/playhead.js";
import { Selection } from "./model/selection.js";

/** If a frame is this much later than its event, the page says that it's waiting. */
const LATE_MS = 3000;
/** Timers can't wait much longer. */
const DAY_MS = 86_400_000;

/**
 * Connect and return the app. The page then starts its parts.
 * @param {Boot} boot
 * @param {Where} where
 * @param {(app: App) => Mode} modeOf
 * @param {(app: App, joined: Joined) => void} onRoom called before the app switches to the room, while it still has
 *   the previous one
 */
export function openPage(boot, where, modeOf, onRoom) {
  const playhead = new Playhead();
  const firstFrame = where.waits ? boot.first_frame : undefined;
  let lateTimer = 0;
  const showState = (/** @type {Parameters<typeof showLink>[0]} */ state) => {
    const wasStalled = isStalled();
    showLink(state);
    if (isStalled() !== wasStalled) app.redraw();
  };
  const connection = new Connection(where, {
    onFrame(frame) {
      playhead.receive(frame);
      const [change] = frame.is_keyframe ? [] : frame.changes;
      const { timeline, comparison } = app.run;
      if (change) playhead.hurryTo(change.at_us, comparison ? [timeline, comparison] : [timeline]);
      app.run.receive(frame);
      app.wake();
      if (!isConnected) app.redraw();
      showState(linkStateOf(frame));
      clearTimeout(lateTimer);
      if (frame.awaits === "time") lateTimer = setTimeout(() => showState("late"), waitAfter(frame));
      if (frame.is_keyframe) setConnected(true);
      reportProtocolFailures(frame);
    },
    onJoined(joined) {
      onRoom(app, joined);
      app.joined = joined;
      void showNotesOf(joined);
      app.redraw();
    },
    onBranches() {
      document.dispatchEvent(new CustomEvent("branches"));
    },
    onRefused(refusal) {
      if (refusal.code === "page_outdated") document.dispatchEvent(new Event("outdated"));
      else toast(refusal.sentence);
      if (app.joined !== null) return;
      // There's no run to show. Keep the reason on screen.
      showLink("none");
      setText(byId("caption", HTMLElement), refusal.sentence);
    },
    onUnanswered() {
      toast(t("link.unanswered"));
    },
    onReady() {
      showLink(firstFrame?.pace.running ? "live" : "paused");
      setConnected(true);
    },
    onLost() {
      clearTimeout(lateTimer);
      showLink(connection.isSuspended ? "away" : "lost");
      setConnected(false);
      app.redraw();
    },
  });
  const { classroom } = where;
  useToken(classroom?.token ?? null);
  /** @type {App} */
  const app = new App({
    root: document.body,
    boot,
    connection,
    actions: new Actions(connection, playhead, () => app.can("arrange")),
    playhead,
    selection: new Selection(),
    modeOf,
    classroom,
  });
  classroom?.on(["class", "own_view", "teacher_view", "roster", "item", "access_ended"], () => app.wake());
  if (firstFrame) {
    playhead.receive(firstFrame);
    app.run.receive(firstFrame);
    // By then, the page has started its parts.
    queueMicrotask(() => setConnected(true));
    for (const event of ["keydown", "click"])
      document.querySelector("main")?.addEventListener(event, () => connection.want(), { capture: true });
  }
  addEventListener("unhandledrejection", reportMissingPart);
  // For exploring in the browser's console.
  Object.assign(window, { quorumscope: app });
  startHeader();
  return app;
}

/** @param {Frame} frame */
function linkStateOf({ pace, awaits }) {
  if (awaits === "memory" || awaits === "log" || awaits === "store") return awaits;
  return pace.running ? "live" : "paused";
}

/** Return after how many ms of wall-clock time the next frame is late. @param {Frame} frame */
function waitAfter({ now_us, quiet_until_us, pace }) {
  const quiet_ms = ((quiet_until_us ?? now_us) - now_us) / (1000 * pace.speed);
  return Math.min(quiet_ms, DAY_MS) + LATE_MS;
}

/**
 * A part that loads on demand can't load while the network is down, or after an update of the site has moved it.
 * @param {PromiseRejectionEvent} event
 */
function reportMissingPart(event) {
  const { reason } = event;
  if (!(reason instanceof TypeError && /import/i.test(reason.message))) return;
  event.preventDefault();
  toast(t("link.no_part"));
}

/** Show a toast for each exception in a protocol's code, in either cluster. @param {Frame} frame */
function reportProtocolFailures({ changes, comparison }) {
  for (const { fields } of changes.concat(comparison ?? [])) {
    if (fields?.kind === "note" && fields.code === "protocol_failed") toast(noteText(fields));
  }
}

/** The focused element when the connection was lost. @type {HTMLElement | null} */
let focused = null;
let isConnected = false;
let isHeld = false;

/** Pause all input, even though the connection is up. @param {boolean} on */
export function hold(on) {
  if (!on && !isHeld) return;
  isHeld = on;
  updateControls();
}

/** Disable the controls while there's no connection to the server. @param {boolean} on */
function setConnected(on) {
  if (!on) focused ??= /** @type {HTMLElement} */ (document.activeElement);
  document.documentElement.dataset.connection = on ? "up" : "down";
  isConnected = on;
  updateControls();
  if (!on) return;
  // Return the focus to where the user was.
  if (document.activeElement === document.body) focused?.focus({ preventScroll: true });
  focused = null;
}

/** Say whether a button with several uses now needs the connection. @param {HTMLButtonElement} button @param {boolean} on */
export function setNeedsConnection(button, on) {
  button.classList.toggle("needs-connection", on);
  button.disabled = on && isBlocked();
}

const isBlocked = () => !isConnected || isHeld;

function updateControls() {
  for (const control of document.querySelectorAll(".needs-connection, .needs-connection :is(button, input, select)")) {
    /** @type {HTMLButtonElement | HTMLInputElement} */ (control).disabled = isBlocked();
  }
}

/** Only a run from another version has notes, so their texts come later. @param {import("./wire.js").Joined} joined */
async function showNotesOf({ notes }) {
  if (notes?.length) (await import("./rooms/run_notes.js")).showRunNotes(notes);
  else document.getElementById("run-notes")?.replaceChildren();
}
