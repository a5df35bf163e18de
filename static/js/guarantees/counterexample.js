/**
 * The dialog of "Show me": a run that breaks a guarantee, then the same faults with the fix. The room stays as it is.
 * The server tells the steps (webapp/guarantees/walkthrough.py).
 *
 * @import { App, Overlay, Part } from "../app.js"
 * @import { CardRow, Change, ClusterState, Demonstration, Sentence, ShownFix, ShowMeContent, Walkthrough } from "../wire.js"
 * @import { Step } from "../player/step_player.js"
 *
 * @typedef {object} Texts what the steps of one run say in addition to their own sentences
 * @property {string} title
 * @property {ClusterState} cluster
 * @property {string} explanation of a fix or a caveat; "": there's none
 * @property {string[]} conclusions for the last step
 */
import { html, nothing } from "lit";
import { startDialog } from "../lib/dialogs.js";
import { byId, setText } from "../lib/dom.js";
import { loadStyles } from "../lib/styles.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { joinSentences, t, textOr } from "../lib/words.js";
import { lines } from "../model/history.js";
import { quorumsTitle } from "../model/quorum_titles.js";
import { StepPlayer } from "../player/step_player.js";
import { titlesOf } from "../rooms/analysis/comparison_titles.js";
import { changeSettings } from "../rooms/settings/more_settings.js";
import { sentenceText } from "./walkthrough.js";

/** @implements {Part} */
export class CounterexampleDialog {
  /** Return the page's only one. @param {App} app */
  static of(app) {
    return app.parts.find((part) => part instanceof CounterexampleDialog) ?? new CounterexampleDialog(app);
  }

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.styles = document.querySelector(".frame") ? null : loadStyles("frame");
    document.body.append(byId("counterexample-template", HTMLTemplateElement).content.cloneNode(true));
    this.dialog = startDialog("counterexample");
    this.player = new StepPlayer(/** @type {HTMLElement} */ (this.dialog.firstElementChild));
    this.player.frame.heading.id = "counterexample-settings";
    /** @type {ShowMeContent | null} */
    this.content = null;
    this.dialog.addEventListener("close", () => {
      if (!this.dialog.open) this.player.playback.stop();
      app.wake();
    });
    // The page reports the player's moment to a class.
    this.player.playback.app.add({ move: () => app.classroom && app.wake() });
    app.add(this);
  }

  /** @returns {Overlay | null} */
  get overlay() {
    const { dialog, content, player } = this;
    if (!dialog.open || !content) return null;
    const { playhead, app } = player.playback;
    const { at_us = 0, playing = false } = playhead.past ?? {};
    const view = app.element("spacetime").hidden ? "stage" : "spacetime";
    return {
      element: dialog,
      shown: { kind: "show_me", place: player.place, at_us: Math.floor(at_us), is_playing: playing, view },
      content,
      close: () => dialog.close(),
      next: { label: player.nextLabel, go: () => player.goOn() },
      back: () => player.go(player.place - 1),
    };
  }

  /**
   * Load the runs, and open the dialog. Throws an error with a sentence for the user if they don't load.
   * @param {CardRow} row
   * @param {ClusterState} cluster
   * @param {Demonstration} demonstration
   * @param {string} caveat the one that it shows, if the guarantee holds
   * @param {AbortSignal} signal cancels it
   */
  async open(row, cluster, demonstration, caveat, signal) {
    const [broken_changes, fixed_changes] = await Promise.all([
      changesOf(demonstration.broken, signal),
      changesOf(demonstration.fix?.run, signal),
      this.styles,
    ]);
    this.dialog.showModal();
    this.start({ kind: "show_me", row, cluster, caveat, demonstration, broken_changes, fixed_changes });
    this.player.next.focus();
  }

  /** Play the first step. @param {ShowMeContent} content */
  start(content) {
    const { row, cluster, caveat, demonstration } = content;
    const { broken, fix = null, remedies, has_fewest_faults = null } = demonstration;
    const texts = {
      title: t(`guarantees.no.${row.guarantee}`, { reason: row.reason }),
      cluster,
      explanation: caveat && t(`guarantees.caveat.${caveat}`),
      conclusions: [...aboutFewerFaults(has_fewest_faults), ...remedies.map(({ code }) => t(code)), ...priceOf(fix)],
    };
    const brokenSteps = broken ? this.stepsOf(broken, content.broken_changes, texts) : [];
    const steps = [...brokenSteps, ...(fix ? this.stepsOfFix(cluster, fix, content.fixed_changes) : [])];
    if (fix) Object.assign(brokenSteps.at(-1) ?? {}, { nextLabel: t("guarantees.fix", fixFacts(cluster, fix)) });
    Object.assign(steps.at(-1) ?? {}, this.ending(fix));
    this.content = content;
    this.player.start(steps);
  }

  /** Return the steps from where the fix makes a difference. @param {ClusterState} cluster @param {ShownFix} fix @param {readonly Change[]} changes */
  stepsOfFix(cluster, fix, changes) {
    const meanings = Object.entries(fix.settings).map(([name, value]) => textOr(`setting.${name}.${value}`, ""));
    const texts = {
      title: t("guarantees.again", fixFacts(cluster, fix)),
      cluster: { ...cluster, ...fix.settings },
      explanation: meanings.join(" ").trim(),
      conclusions: [],
    };
    return this.stepsOf(fix.run, changes, texts).slice(fix.step);
  }

  /** @param {Walkthrough} walkthrough @param {readonly Change[]} changes @param {Texts} texts @returns {Step[]} */
  stepsOf({ packed, steps }, changes, texts) {
    const ending = html`${texts.conclusions.map((text) => html`<p class="soft remedy">${text}</p>`)}
      <p><a class="button link-button" target="_blank" rel="noopener" href=${urlOf(`run#${packed}`)}>${t("walkthrough.open")}</a></p>`;
    return steps.map(({ until_us, operation, sentences }, i) => ({
      changes,
      from_us: steps[i - 1]?.until_us ?? 0,
      until_us,
      operation,
      showText: () => this.showText(texts, sentences, i === steps.length - 1 ? ending : nothing),
    }));
  }

  /** Return what the last step's button does: take over the fix if that's allowed, and close. @param {ShownFix | null} fix */
  ending(fix) {
    const { app, dialog } = this;
    const canUse = fix && app.can("arrange") && !app.mode.lesson;
    const finish = () => {
      dialog.close();
      if (canUse) void changeSettings(app, fix.settings);
    };
    return { nextLabel: t(canUse ? "guarantees.use" : "dialog.close"), finish };
  }

  /** @param {Texts} texts @param {readonly Sentence[]} sentences @param {unknown} ending a template */
  showText({ title, cluster, explanation }, sentences, ending) {
    const { frame } = this.player;
    frame.showTitle(quorumsTitle(cluster));
    setText(byId("counterexample-title"), title);
    show(
      html`<p>${joinSentences(sentences.map(sentenceText))}</p>
        ${explanation ? html`<p class="feedback">${explanation}</p>` : nothing} ${ending}`,
      frame.part("story"),
    );
  }
}

/** Load all changes of a run, if there's one. @param {Walkthrough | null | undefined} run @param {AbortSignal} signal */
async function changesOf(run, signal) {
  /** @type {Change[]} */
  const changes = [];
  if (!run) return changes;
  for await (const line of lines("history", { method: "POST", body: run.packed, signal })) {
    if (line.error) throw new Error(line.error.sentence);
    if (line.done) return changes;
    changes.push(...line.changes);
  }
  throw new Error(t("walkthrough.failed"));
}

/** Return the facts for a text about a fix. @param {ClusterState} cluster @param {ShownFix} fix */
function fixFacts(cluster, { settings, spelled }) {
  return { settings: spelled || (titlesOf(cluster, { ...cluster, ...settings })[1] ?? "") };
}

/** Return a sentence about whether fewer faults would do, if the search can tell. @param {boolean | null} hasFewest */
function aboutFewerFaults(hasFewest) {
  if (hasFewest === null) return [];
  return [t(hasFewest ? "guarantees.fewest" : "guarantees.maybe_fewer")];
}

/** Return a sentence about what a fix costs, if it costs anything. @param {ShownFix | null} fix */
function priceOf(fix) {
  const costs = fix?.price.map(({ holds, guarantee, reason }) => t(`guarantees.${holds}.${guarantee}`, { reason }));
  return costs?.length ? [t("guarantees.price", { costs: costs.join(" · ") })] : [];
}
