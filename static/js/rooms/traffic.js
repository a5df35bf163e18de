/**
 * “Let it run”: its switch, the button for a fast-forward, and the notice if it had to stop.
 *
 * In a low window, the strip needs the height of the clients' buttons. The most useful ones then move next to its rows.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { TrafficCommand } from "../wire.js"
 * @import { ClientControls } from "./inspector/clients.js"
 */
import { html } from "lit";
import { byId, setText } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { clientName, t } from "../lib/words.js";
import { isPresenting } from "./presentation.js";

/** On a phone, upright or sideways, the strip opens below the controls instead (strip.css). */
const LOW_WINDOW = "(min-width: 34.01rem) and (min-height: 30.01rem) and (max-height: 48rem)";

/** @implements {Part} */
export class TrafficControls {
  everyMs = 0;

  /** @param {App} app @param {ClientControls} clients */
  constructor(app, clients) {
    this.app = app;
    this.clients = clients;
    this.switch = byId("let-it-run", HTMLButtonElement);
    this.fast = byId("fast-forward", HTMLButtonElement);
    this.stopped = byId("traffic-stopped", HTMLElement);
    this.buttons = app.element("strip-buttons");
    this.world = app.element("world");
    this.lowWindow = matchMedia(LOW_WINDOW);
    this.switch.addEventListener("click", () => void this.toggle());
    this.fast.addEventListener("click", () => void this.setPace(this.traffic?.pace === "fast" ? "steady" : "fast"));
    byId("traffic-again", HTMLButtonElement).addEventListener("click", () => void this.startOver());
  }

  /** The room's traffic, even while the page shows the past. */
  get traffic() {
    return this.app.run.timeline.at("traffic", "traffic", Infinity);
  }

  /** A link, a log, or a starting point can bring one. The switch stops that, too. */
  get hasWorkload() {
    return this.app.run.timeline.at("workload", "workload", Infinity) !== null;
  }

  async toggle() {
    if (!this.hasWorkload) return this.setPace(this.traffic ? "off" : "steady");
    this.app.playhead.goLive();
    await this.app.actions.send({ type: "workload", rate: 0 });
  }

  /** @param {TrafficCommand["pace"]} pace */
  async setPace(pace) {
    const { actions, connection, playhead, key } = this.app;
    // Only a start makes sense as a branch of the past.
    if (this.traffic) playhead.goLive();
    playhead.keepsPause &&= pace === "off";
    const answer = await actions.send({ type: "traffic", pace, key });
    const isAccepted = answer && !answer.error;
    if (!isAccepted || pace === "off") return;
    // On a phone, the strips of a comparison are at the top, far from the switch.
    if (this.app.view?.other && this.world.getBoundingClientRect().top < 0) this.world.scrollIntoView();
    if (!playhead.pace.running) await connection.command({ type: "run" });
  }

  async startOver() {
    this.app.leave();
    const answer = await this.app.connection.join("start_over", { running: true });
    if (answer && !answer.error) await this.setPace("steady");
  }

  /** @param {View} view */
  draw({ scene }) {
    const { app, traffic } = this;
    const mayControl = app.can("arrange") && !scene.session;
    this.switch.hidden = !mayControl;
    this.switch.setAttribute("aria-checked", String(traffic !== null || this.hasWorkload));
    this.fast.hidden = !mayControl || !traffic;
    this.fast.setAttribute("aria-pressed", String(traffic?.pace === "fast"));
    this.world.toggleAttribute("data-runs", traffic !== null);

    const reason = app.run.timeline.at("traffic_stop", "traffic", Infinity)?.reason;
    this.stopped.hidden = !reason;
    setText(byId("traffic-stopped-why", HTMLElement), reason ? t("traffic.stopped", { reason }) : "");
    byId("traffic-again", HTMLElement).hidden = !mayControl;

    // A student only has the buttons of their own client.
    const isLow = this.lowWindow.matches || isPresenting();
    const movesButtons = traffic !== null && isLow && app.mode.own === null;
    if (movesButtons !== this.clients.areButtonsMoved) app.redraw();
    this.clients.areButtonsMoved = movesButtons;
    this.world.toggleAttribute("data-moved-buttons", movesButtons);
    show(movesButtons ? this.movedButtons(traffic.writer, traffic.reader) : [], this.buttons);
  }

  /** @param {string} writer @param {string} reader */
  movedButtons(writer, reader) {
    const isRead = (/** @type {{ name: string }} */ { name }) => name.startsWith("read");
    const writes = this.clients.actionsOf(writer).filter((action) => !isRead(action));
    const reads = this.clients.actionsOf(reader).filter(isRead);
    return [writes, reads].map((actions, row) => {
      const client = clientName(row ? reader : writer);
      const buttons = actions.map(({ name, label, shortLabel = label, run }) => {
        const title = t("traffic.by_hand", { action: shortLabel, client });
        return html`<button class="button small tinted" type="button" data-do=${name} title=${title} aria-label=${title} @click=${run}>${shortLabel}</button>`;
      });
      return html`<div class="row">${buttons}</div>`;
    });
  }
}
