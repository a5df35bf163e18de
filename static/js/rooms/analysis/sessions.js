/**
 * Each client's session guarantees so far: read-your-writes and monotonic reads. If sessions are the topic, they're
 * right next to the stage. Otherwise, they're part of the history.
 *
 * @import { App, Part, View } from "../../app.js"
 */
import { html, render } from "lit";
import { byId } from "../../lib/dom.js";
import { hasSiblings, merges } from "../../lib/protocols.js";
import { clientName, t } from "../../lib/words.js";
import { TOMBSTONE } from "../../model/operations.js";
import { SIGNS } from "./verdict.js";

const GUARANTEES = ["read_your_writes", "monotonic_reads"];
/** More clients than this would take too much room from the stage. */
const AT_STAGE_MAX = 3;

/** @implements {Part} */
export class Sessions {
  everyMs = 100;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("sessions", HTMLElement);
    this.history = /** @type {HTMLElement} */ (this.box.parentElement);
    this.box.hidden = false;
  }

  /** A frame's stage has no height to spare, so there, the marks are below the text. */
  placeAtStage() {
    const controls = this.app.root.querySelector(".frame-panel > .frame-controls");
    if (controls) controls.before(this.box);
    else byId("stages", HTMLElement).after(this.box);
  }

  /** @param {View} view */
  draw({ scene: { cluster, clients }, timeline, at_us, other }) {
    const { app, box, history } = this;
    // Outside a lesson, the mode's controls only say what a student may look at.
    const isTopic = cluster.session !== "none" || (app.mode.lesson && app.mode.controls?.has("sessions"));
    const isAtStage = Boolean(isTopic) && clients.length <= AT_STAGE_MAX && !other;
    if (isAtStage && box.parentElement === history) this.placeAtStage();
    else if (!isAtStage && box.parentElement !== history) history.querySelector("summary")?.after(box);
    /** @param {string} client @param {string} guarantee */
    const mark = (client, guarantee) => {
      const violation = timeline.at("session", `${client}/${guarantee}`, at_us);
      const word = violation ? "violated" : "ok";
      const value = violation?.value === TOMBSTONE ? t("caption.tombstone") : (violation?.value ?? "");
      return html`<dd data-word=${word} data-guarantee=${guarantee}>
        <span aria-hidden="true">${SIGNS[word]}</span> ${t(`sessions.${guarantee}.${word}`, { value })}</dd>`;
    };
    const row = (/** @type {{ id: string }} */ { id }) =>
      html`<div data-client=${id}><dt>${clientName(id)}</dt>${GUARANTEES.map((name) => mark(id, name))}</div>`;
    const takesPart = (/** @type {{ id: string }} */ { id }) => !app.mode.story.bystanders.includes(id);
    const hasOrder = !hasSiblings(cluster) && !merges(cluster);
    render(
      html`<h3>${t("sessions.title")}</h3>
        ${hasOrder ? html`<dl>${clients.filter(takesPart).map(row)}</dl>` : html`<p class="soft">${t("sessions.no_order")}</p>`}`,
      box,
    );
  }
}
