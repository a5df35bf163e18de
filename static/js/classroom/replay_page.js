/**
 * A replay of a class: its moments, and the class cluster at the chosen one, in a copy that the viewer can change.
 * Anyone with the link can watch it.
 *
 * @import { App, Boot, Part, View } from "../app.js"
 *
 * @typedef {object} Moment (webapp/classroom/replay_timeline.py)
 * @property {"began" | "mode" | "stage" | "lesson" | "question" | "revealed" | "ended"} kind
 * @property {string} room the run of the class cluster
 * @property {number} at_us
 * @property {number} after_ms since the start of the class
 * @property {"watch" | "together" | "solo"} [mode]
 * @property {number} [groups]
 * @property {string} [title] the lesson's
 * @property {string} [heading] the step's
 * @property {{ question: string, choices: string[], slug: string | null, step: string | null, counts: number[] | null,
 *   right: number | null }} [poll]
 */
import { html, nothing, render } from "lit";
import { readBoot } from "../lib/boot.js";
import { byId } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { openPage } from "../page.js";
import { parts } from "../parts.js";
import { after } from "./documents.js";
import { pollResults } from "./poll_results.js";

/** @implements {Part} */
class Moments {
  /** @param {App} app @param {Moment[]} moments */
  constructor(app, moments) {
    this.app = app;
    this.moments = moments;
    /** The copy of each run that the viewer has opened. @type {Map<string, string>} */
    this.copies = new Map();
    /** The run on screen. */
    this.run = "";
    /** The moment chosen last. Several moments can have the same time in the run. */
    this.chosen = 0;
    this.isGoing = false;
    this.draw({ at_us: -1 });
  }

  /** Handle a new room. The first one is a copy of the class's first run. @param {string} room */
  arrived(room) {
    const first = this.moments[0];
    if (this.run || !first) return;
    this.run = first.room;
    this.copies.set(first.room, room);
    this.app.playhead.seek(first.at_us);
  }

  /** @param {number} place */
  async go(place) {
    const moment = this.moments[place];
    // A second click would make a second copy.
    if (!moment || this.isGoing) return;
    if (moment.room !== this.run && !(await this.turnTo(moment.room))) return;
    this.chosen = place;
    this.app.selection.clear();
    this.app.playhead.seek(moment.at_us);
    this.app.redraw();
    // On a phone, the list is below the picture.
    byId("stages").scrollIntoView({ block: "nearest" });
  }

  /** @param {string} run @returns {Promise<boolean>} whether the page shows it now */
  async turnTo(run) {
    const { app } = this;
    const copy = this.copies.get(run);
    this.isGoing = true;
    app.leave();
    const answer = await (copy ? app.connection.go(copy) : app.connection.join("copy", { room: run }));
    this.isGoing = false;
    if (!answer || !("room" in answer)) return false;
    this.copies.set(run, answer.room);
    this.run = run;
    return true;
  }

  /** List the moments, and mark the one that the picture has reached. @param {Pick<View, "at_us">} view */
  draw({ at_us }) {
    const chosen = this.moments[this.chosen];
    const isAtChosen = chosen?.room === this.run && chosen.at_us === at_us;
    const now = isAtChosen
      ? this.chosen
      : this.moments.findLastIndex((moment) => moment.room === this.run && moment.at_us <= at_us);
    const row = (/** @type {Moment} */ moment, /** @type {number} */ place) => html`<li class="chapter">
      <button class="chapter-go" type="button" aria-current=${place === now ? "step" : nothing}
        @click=${() => this.go(place)}>
        <span class="chapter-at">${after(moment.after_ms)}</span>
        <span class="chapter-words">${label(moment)}${moment.heading ? html`<span class="soft">${moment.heading}</span>` : nothing}</span>
      </button>
      ${moment.poll ? html`<div class="chapter-poll">${results(moment.poll, place)}</div>` : nothing}
    </li>`;
    render(this.moments.map(row), byId("chapters"));
  }
}

/** @param {Moment} moment */
function label({ kind, mode, groups = 1, title }) {
  if (kind === "mode")
    return mode === "together" && groups > 1 ? t("replay.groups", { count: groups }) : t(`replay.mode.${mode}`);
  if (kind === "lesson") return title ? t("replay.lesson", { title }) : t("replay.lesson_left");
  return t(`replay.${kind}`);
}

/** @param {NonNullable<Moment["poll"]>} poll @param {number} place */
function results(poll, place) {
  const answers = poll.counts?.reduce((sum, count) => sum + count, 0) ?? 0;
  const count = poll.counts ? t("replay.counts", {}, answers) : t("report.not_revealed");
  return pollResults({ ...poll, id: String(place), phase: poll.counts ? "revealed" : "closed" }, poll, count);
}

/** @type {Boot & { moments: Moment[] }} */
const boot = readBoot();

const app = openPage(boot, boot, (_app, { room }) => moments.arrived(room));
const moments = new Moments(app, boot.moments);
app.start([...parts(app), moments]);
document.title = `${t("replay.title")} · ${t("app.name")}`;
