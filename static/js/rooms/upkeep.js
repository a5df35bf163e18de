/**
 * The card for a cluster that purges tombstones. Days would never pass at the speed of a run, so it can skip them.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { RoomCommand } from "../wire.js"
 */
import { html, nothing } from "lit";
import { byId } from "../lib/dom.js";
import { purges } from "../lib/protocols.js";
import { show } from "../lib/templates.js";
import { DAY_US, t } from "../lib/words.js";

/** @implements {Part} */
export class Upkeep {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.card = byId("upkeep", HTMLElement);
  }

  /** @param {View} view */
  draw({ scene: { cluster } }) {
    this.card.hidden = !purges(cluster);
    if (this.card.hidden) return;
    const { gc_grace_us, skipped_us, tombstone_gc, auto_compaction } = cluster;
    const beyondGrace_us = (Math.floor(gc_grace_us / DAY_US) + 1) * DAY_US;
    /** @type {RoomCommand[]} */
    const commands = [...new Set([DAY_US, beyondGrace_us])].map((duration_us) => ({ type: "skip_time", duration_us }));
    commands.push({ type: "repair" });
    if (!auto_compaction) commands.push({ type: "compact" });
    show(
      html`<div class="row">
          <h2 id="upkeep-title">${t("upkeep.title")}</h2>
          ${skipped_us ? html`<span class="soft">${t("upkeep.skipped", { skipped_us })}</span>` : nothing}
        </div>
        <p class="soft">${t(`upkeep.${tombstone_gc}`, { gc_grace_us })}</p>
        <div class="row tight fill">${this.app.can("break") ? commands.map((command) => this.button(command)) : nothing}</div>`,
      this.card,
    );
  }

  /** @param {RoomCommand} command */
  button(command) {
    const send = () => {
      void this.app.actions.send(command);
      // On a phone, the panel is below the stage.
      document.querySelector(".world")?.scrollIntoView({ block: "nearest" });
    };
    const facts = command.type === "skip_time" ? { duration_us: command.duration_us } : undefined;
    return html`<button class="button small" type="button" data-do=${command.type} @click=${send}>${t(`move.${command.type}`, facts)}</button>`;
  }
}
