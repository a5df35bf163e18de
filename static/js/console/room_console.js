/**
 * The console below a room's stage. It shows the lines up to the moment on screen, so a reply waits for the stage.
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
    this.world = /** @type {HTMLElement} */ (app.element("stages").closest("section"));
    this.terminal = new Terminal(createElement("section", "console"), (text) => void this.enter(text));
    this.world.append(this.terminal.box);
    /** The room that the last view showed live; "": it showed the past. */
    this.followed = "";
    /** Whether the user has entered a line since the last live view. In the past, that leads to another room. */
    this.hasEntered = false;
    this.isUndoing = false;
  }

  /** Whether no lesson or class is in charge of the room. */
  get isFree() {
    return !this.app.boot.lesson && !this.app.classroom;
  }

  /** @param {string} text */
  async enter(text) {
    const { actions, connection, playhead } = this.app;
    this.hasEntered = true;
    // A room from a link is paused, so its reply would never come.
    const needsClock = this.isFree && playhead.isLive && !playhead.isMoving && !playhead.keepsPause;
    await actions.send({ type: "line", text });
    if (needsClock && !playhead.isMoving) await connection.command({ type: "run" });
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

  /** @param {View} view */
  draw({ scene: { session, cluster }, timeline, at_us, isLive }) {
    const { app, terminal } = this;
    terminal.box.hidden = !session;
    this.world.parentElement?.classList.toggle("has-console", session !== null);
    if (!session) return;

    const lines = timeline.all("line", at_us).map(([, line]) => line);
    const lesson = app.lessonControls();
    const mayType = app.can("operate") && app.can("break");
    const undoButton = html`<button class="button link-button console-undo" type="button"
      aria-disabled=${lines.length === 0} @click=${() => this.undo()}>${t("terminal.undo")}</button>`;
    const status = t("terminal.status", { host: session.host, level: session.level, copies: cluster.n });
    terminal.box.toggleAttribute("data-guided", lesson !== null && !app.isAtGoal);
    terminal.show({
      lines,
      session,
      takesInput: app.held === null && (lesson?.takesLines ?? mayType),
      status: html`<b>${status}</b>${this.isFree ? undoButton : nothing}`,
      isQuiet: !isLive || (this.followed !== app.run.room && !this.hasEntered),
    });
    this.followed = isLive ? app.run.room : "";
    if (isLive) this.hasEntered = false;
  }
}
