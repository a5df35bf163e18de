/**
 * The console below a stage. It shows the lines up to the moment on screen, so a reply waits for the stage.
 *
 * @import { App, Part, View } from "../app.js"
 */
import { html, nothing } from "lit";
import { announce } from "../lib/announcer.js";
import { createElement } from "../lib/dom.js";
import { entriesOf, logOf } from "../lib/room_log.js";
import { t } from "../lib/words.js";
import { Terminal } from "./terminal.js";

/** @implements {Part} */
export class RoomConsole {
  everyMs = 0;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.hasRoom = app.connection !== null;
    this.world = /** @type {HTMLElement} */ (app.element("stages").closest("section, main"));
    this.terminal = new Terminal(createElement("section", "console"), (text) => void this.enter(text));
    this.world.append(this.terminal.box);
    /** The room that the last view showed live; "": it showed the past. */
    this.followed = "";
    /** The user's lines that haven't begun yet, because an earlier one is still running. @type {{ text: string }[]} */
    this.waiting = [];
    /** How many lines had begun in the last view. */
    this.count = 0;
    this.isUndoing = false;
    // What's left in the input would hide the next step's suggestions.
    document.addEventListener("lesson-step", () => this.terminal.fill(""));
  }

  /** Whether there's a room, and no lesson or class is in charge of it. */
  get isFree() {
    return this.hasRoom && !this.app.mode.lesson && !this.app.classroom;
  }

  /** @param {string} text */
  async enter(text) {
    const { actions, connection, playhead } = this.app;
    const entered = { text };
    this.waiting.push(entered);
    this.app.redraw();
    // A room from a link is paused, so its reply would never come.
    const needsClock = this.isFree && playhead.isLive && !playhead.isMoving && !playhead.keepsPause;
    const answer = await actions.send({ type: "line", text });
    if (!answer || answer.error) {
      this.waiting = this.waiting.filter((other) => other !== entered);
      this.app.redraw();
    } else if (needsClock && !playhead.isMoving) await connection.command({ type: "run" });
  }

  /** Continue in a copy of the room that ends before its last line. */
  async undo() {
    if (this.isUndoing) return;
    this.isUndoing = true;
    const { app } = this;
    const entries = entriesOf((await logOf(app.run.room)) ?? "");
    const last = entries.filter(({ command }) => command.type === "line").at(-1);
    if (last) {
      app.leave();
      const answer = await app.connection.join("rewind", { at_us: last.at_us, seq: last.seq - 1, running: true });
      if (answer?.room) announce(t("terminal.undone"));
    }
    this.isUndoing = false;
  }

  /** Return a view's lines, and whether they're news. Those that have begun stop waiting. @param {View} view */
  follow({ timeline, at_us, isLive }) {
    const { room } = this.app.run;
    const numbered = timeline
      .all("line", at_us)
      .map(([id, line]) => ({ number: Number(id.slice("line".length)), line }))
      .sort((a, b) => a.number - b.number);
    const count = numbered.at(-1)?.number ?? 0;
    // A line that's entered in the past gets its answer in another room.
    const isNews = isLive && (this.followed === room || this.waiting.length > 0);
    if (isLive) this.waiting.splice(0, this.followed === room ? count - this.count : Infinity);
    this.followed = isLive ? room : "";
    this.count = count;
    return { lines: numbered.map(({ line }) => line), isNews };
  }

  /** @param {View} view */
  draw(view) {
    const { session, cluster } = view.scene;
    const { app, terminal } = this;
    terminal.box.hidden = !session;
    this.world.parentElement?.classList.toggle("has-console", session !== null);
    if (!session) return;

    const { lines, isNews } = this.follow(view);
    const lesson = app.mode.lesson?.controls;
    const mayType = this.hasRoom && app.can("operate") && app.can("break");
    const undoButton = html`<button class="button link-button console-undo" type="button"
      aria-disabled=${lines.length === 0} @click=${() => this.undo()}>${t("terminal.undo")}</button>`;
    const status = t("terminal.status", { host: session.host, level: session.level, copies: cluster.n });
    terminal.box.toggleAttribute("data-guided", lesson?.isGuided ?? false);
    terminal.show({
      lines,
      session,
      takesInput: app.mode.held === null && (lesson?.takesLines ?? mayType),
      status: html`<b>${status}</b>${this.isFree ? undoButton : nothing}`,
      waiting: this.waiting.map(({ text }) => text),
      isQuiet: !isNews,
    });
  }
}
