/**
 * The player for other pages. It plays a part of a finished run, and requests only that run from the server. To change
 * something, viewers open a copy.
 *
 * @import { Part, View } from "../app.js"
 */
import { App } from "../app.js";
import { byId, tell } from "../lib/dom.js";
import { keepLanguage } from "../lib/http.js";
import { milliseconds, say, useWords } from "../lib/words.js";
import { lineText } from "../model/descriptions.js";
import { history } from "../model/history.js";
import { Playhead } from "../model/playhead.js";
import { Selection } from "../model/selection.js";
import { Stages } from "../panel/views.js";

/**
 * @type {import("../app.js").Boot & { embed: { speed: number, from_ms: number, to_ms: number | null, loop: boolean, view: string } }}
 */
const boot = JSON.parse(byId("boot", HTMLScriptElement).text);
useWords(boot.words);

/** @implements {Part} */
class Player {
  everyMs = 0;

  /**
   * @param {App} app
   * @param {{ from_us: number, to_us: number }} stretch
   * @param {string} title shown until something has happened
   * @param {{ at_us: number, text: string } | null} stopped where the replay of an older version's log stops
   */
  constructor(app, { from_us, to_us }, title, stopped) {
    this.app = app;
    this.title = title;
    this.stopped = stopped;
    this.from_us = from_us;
    this.to_us = to_us;
    this.button = byId("play", HTMLButtonElement);
    this.scrub = byId("scrub", HTMLInputElement);
    this.clock = byId("clock", HTMLElement);
    this.scrub.min = String(from_us);
    this.scrub.max = String(to_us);
    app.playhead.stop_us = to_us;
    this.button.addEventListener("click", () => this.toggle());
    byId("again", HTMLButtonElement).addEventListener("click", () => this.play(from_us));
    this.scrub.addEventListener("input", () => app.playhead.seek(Number(this.scrub.value)));
    document.addEventListener("keydown", (event) => this.key(event));
    app.playhead.seek(from_us);
    this.wasMoving = false;
    /** Play automatically from the first frame, however late it arrives. */
    this.begins = !app.calm.matches;
  }

  toggle() {
    if (this.app.playhead.isMoving) this.app.playhead.stand();
    else this.play();
  }

  /**
   * Space plays or pauses, and the arrow keys move between events, unless the focused element uses these keys.
   * @param {KeyboardEvent} event
   */
  key(event) {
    const { playhead, timeline } = this.app;
    const target = /** @type {HTMLElement} */ (event.target);
    if (event.altKey || event.ctrlKey || event.metaKey || target.closest("input, button, a, [role=button], .spacetime")) return;
    const at_us = playhead.now();
    if (event.key === " ") this.toggle();
    else if (event.key === "ArrowRight") playhead.seek(Math.min(timeline.momentAfter(at_us) ?? this.to_us, this.to_us));
    else if (event.key === "ArrowLeft") playhead.seek(Math.max(timeline.momentBefore(at_us) ?? this.from_us, this.from_us));
    else return;
    event.preventDefault();
  }

  /** @param {number} [at_us] */
  play(at_us = this.app.playhead.now()) {
    this.app.playhead.seek(at_us >= this.to_us ? this.from_us : at_us);
    this.app.playhead.play(boot.embed.speed);
    // The button must change even if nothing else in the picture does.
    this.app.redraw();
  }

  /** @param {View} view */
  draw({ timeline, at_us, isMoving }) {
    tell(this.button, say(isMoving ? "embed.pause" : "embed.play"));
    const latest = timeline.notesBy(at_us, 1)[0];
    const text = latest ? lineText(timeline, latest) : this.title;
    tell(byId("caption", HTMLElement), this.stopped && at_us >= this.stopped.at_us ? this.stopped.text : text);
  }

  /** @param {View} view */
  move({ at_us }) {
    const { playhead } = this.app;
    if (this.begins) this.play();
    this.begins = false;
    if (at_us >= this.to_us && !playhead.isMoving && boot.embed.loop && this.wasMoving) this.play(this.from_us);
    this.wasMoving = playhead.isMoving;
    const text = say("time.now", { ms: milliseconds(at_us) });
    if (this.clock.textContent === text) return;
    this.clock.textContent = text;
    this.scrub.value = String(at_us);
    this.scrub.setAttribute("aria-valuetext", text);
  }
}

/**
 * Return where to load the run from, and where to open a copy.
 * @returns {{ path: string, request?: RequestInit, open: string }}
 */
function source() {
  if (boot.room) return { path: `r/${boot.room}/history`, open: `run/${boot.room}` };
  if (boot.scenario) return { path: `scenarios/${boot.scenario}/history?seed=${boot.seed}`, open: `scenario/${boot.scenario}?seed=${boot.seed}` };
  const packed = location.hash.slice(1);
  return { path: "history", request: { method: "POST", body: packed }, open: `run#${packed}` };
}

async function start() {
  const { path, request, open } = source();
  byId("open", HTMLAnchorElement).href = keepLanguage(open);
  const found = await history(path, request);
  if (!found) throw new Error("the run was cut short");
  const { embed } = boot;
  const to_us = Math.min(found.ending.at_us, embed.to_ms === null ? Infinity : embed.to_ms * 1000);
  const playhead = new Playhead();
  const pace = { running: false, speed: embed.speed };
  playhead.take({ room: "", epoch: "", number: 0, seq: 0, whole: true, now_us: to_us, quiet_until_us: null, pace, changes: [], twin: null });
  const app = new App({ boot, playhead, selection: new Selection(), connection: null, actions: null });
  app.run.timeline = found.timeline;
  app.run.twin = found.twin;
  const { title, stopped } = found.ending;
  const notice = stopped && { at_us: stopped.at_us, text: (await import("../panel/older_room.js")).stoppedText(stopped) };
  /** @type {Part[]} */
  const parts = [new Stages(app), new Player(app, { from_us: Math.min(embed.from_ms * 1000, to_us), to_us }, title, notice)];
  if (embed.view !== "stage") parts.push(new (await import("../panel/spacetime.js")).SpaceTime(app));
  app.start(parts);
}

start().catch((error) => {
  tell(byId("caption", HTMLElement), say("embed.failed", { reason: error.message }));
  for (const control of document.querySelectorAll(".player button, .player input")) /** @type {HTMLButtonElement} */ (control).disabled = true;
});
