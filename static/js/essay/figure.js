/**
 * A figure of the essay: a caption, the stage, and controls. Each click plays a recorded clip, which also has the
 * caption and the next controls.
 *
 * A move names what the reader does: a button, a node's switch, or the values of the sliders.
 *
 * @import { ClientCard, NodeCard, Operation, Picture, Reply } from "../model/picture_types.js"
 * @import { Value } from "../model/values.js"
 * @import { Button, Clip, ClipFacts, ClipRecording } from "./clips.js"
 */

import { html, nothing } from "lit";
import { Stage } from "../draw/stage.js";
import { valueChip, valueShape } from "../draw/values.js";
import { announce, spokenText } from "../lib/announcer.js";
import { createElement } from "../lib/dom.js";
import { Loop } from "../lib/loop.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { listed, sampleText, t } from "../lib/words.js";
import { CHIP } from "../model/caption_parts.js";
import { clusterText } from "../model/cluster_text.js";
import { pictureOf } from "../model/picture.js";
import { hiding, WHOLE_PICTURE, withStory } from "../model/picture_mode.js";
import { sceneAt } from "../model/scene.js";
import { Selection } from "../model/selection.js";
import { VALUES } from "../model/values.js";
import { drawCaption } from "../rooms/analysis/caption.js";
import { Clips, endOf, momentOf } from "./clips.js";

/** How many of Ben's reads fit on a phone. */
const READS_MAX = 3;

export class Figure {
  /** @param {HTMLElement} root @param {ClipRecording} recording */
  constructor(root, recording) {
    this.root = root;
    this.recording = recording;
    this.clips = new Clips(recording);
    /** @type {Clip} */
    this.clip = recording.clips[0];
    this.timeline = this.clips.timelineOf(this.clip);
    /** Where the clip is; null: at its end. @type {ReturnType<typeof momentOf>} */
    this.moment = null;
    /** The moves so far. @type {string[]} */
    this.moves = [];
    /** The moves that were offered before this clip. Others would give its ending away. @type {string[]} */
    this.offeredBefore = [];
    /** @type {{ value: Value, isWrong: boolean }[]} */
    this.reads = [];
    /** Drawing takes a while, so it waits until the figure is near the screen. @type {Stage | null} */
    this.stage = null;
    /** What the stage shows. @type {import("../model/picture_types.js").Shown | null} */
    this.shown = null;
    /** When the clip's first frame was drawn, in ms of wall-clock time. @type {number | null} */
    this.began_ms = null;
    /** The last caption; null: none was drawn yet. @type {{ text: string, moveCount: number } | null} */
    this.spoken = null;
    this.loop = new Loop((now_ms) => {
      if (!this.moment) return;
      this.began_ms ??= now_ms;
      this.playFrame(now_ms - this.began_ms);
    });
    this.caption = addFigureCaption(root);
    this.box = createElement("div", "stage");
    this.summary = createElement("p", "unseen");
    this.controls = createElement("div", "figure-controls");
    this.link = createElement("a", "figure-link", t("essay.continue"));
    this.sliders = [...root.querySelectorAll("input")];
    this.caption.after(this.box, this.summary);
    root.append(this.controls, this.link);
    root.addEventListener("input", () => this.slide());
    this.announceCaptionOnTab();
    root.classList.add("live");
    this.restart();
  }

  /** Tab skips the caption on its way into the cluster. Someone who reads line by line has just heard it. */
  announceCaptionOnTab() {
    let isFromOutside = false;
    this.box.addEventListener("focusin", ({ relatedTarget }) => {
      isFromOutside = !this.root.contains(/** @type {Node | null} */ (relatedTarget));
    });
    this.box.addEventListener("keyup", ({ key }) => {
      if (key === "Tab" && isFromOutside) announce(spokenText(this.caption), this.caption);
    });
  }

  /** The clip whose moves and buttons apply now. */
  get menu() {
    return this.recording.is_menu ? this.recording.clips[0] : this.clip;
  }

  addStage() {
    this.stage ??= new Stage(
      this.box,
      {
        switchOf: (node) => (this.offers(node) ? () => this.play(node) : null),
        onResize: () => this.draw(),
      },
      { isPicture: true },
    );
    this.shown = null;
    this.draw();
  }

  /** @param {string} move */
  offers(move) {
    return move in this.menu.next && (!this.moment || this.offeredBefore.includes(move));
  }

  restart() {
    this.moves = [];
    this.reads = [];
    this.load(this.recording.clips[0]);
    this.finish();
  }

  slide() {
    // Neither quorum can be larger than the cluster.
    for (const slider of this.sliders) {
      slider.value = String(Math.min(slider.valueAsNumber, Number(this.sliders[0]?.value)));
      slider.closest("label")?.querySelector("b > span")?.replaceChildren(slider.value);
    }
    this.play(this.sliders.map(({ value }) => value).join(" "));
  }

  /** Play the clip of a move. If it has several, they take turns. @param {string} move */
  play(move) {
    // A click never has to wait for the last one.
    if (this.moment) this.finish();
    const { next } = this.menu;
    const clipIndexes = next[move] ?? [];
    const timesPlayed = this.moves.filter((earlier) => earlier === move).length;
    const clip = this.clips.all[clipIndexes[timesPlayed % clipIndexes.length] ?? -1];
    if (!clip) return;
    this.moves.push(move);
    this.offeredBefore = Object.keys(next);
    this.load(clip);
    this.began_ms = null;
    this.playFrame(0);
  }

  /** @param {number} played_ms how far the clip has got */
  playFrame(played_ms) {
    this.moment = this.stage?.reducedMotion.matches ? null : momentOf(this.clip, played_ms);
    if (!this.moment) return this.finish();
    this.draw();
    this.loop.request();
  }

  /** @param {Clip} clip */
  load(clip) {
    this.clip = clip;
    this.timeline = this.clips.timelineOf(clip);
    void this.clips.packed(clip).then((log) => {
      if (clip === this.clip) this.link.href = urlOf(`run?start#${log}`);
    });
  }

  /** Go to the end of the clip, and sum it up for screen readers. */
  finish() {
    this.moment = null;
    const picture = pictureOf(this.shownAt(endOf(this.clip).until_us));
    const isHidden = this.recording.hides_versions && !this.moves.length;
    this.summary.textContent = isHidden ? "" : clusterText(this.describe(picture));
    this.shown = null;
    this.draw();
  }

  /** @param {number} at_us @param {string} [operation] the one to mark */
  shownAt(at_us, operation) {
    const { timeline, recording } = this;
    const scene = /** @type {import("../model/scene.js").Scene} */ (sceneAt(timeline, at_us, "x"));
    const selection = new Selection();
    if (operation) selection.change({ kind: "operation", id: operation, isOffered: true });
    const describe = (/** @type {Picture} */ picture) => this.describe(picture);
    const explained = hiding({ ...WHOLE_PICTURE, describe }, { quorums: !recording.has_quorums });
    const mode = withStory(explained, { hasGossip: Boolean(this.root.dataset.arches) });
    return { scene, timeline, at_us, isMoving: this.moment !== null, selection, mode };
  }

  /** Leave out what the text hasn't come to yet. @param {Picture} picture @returns {Picture} */
  describe(picture) {
    const { clients: visibleIds, hides_late, hides_versions } = this.recording;
    const visible = picture.clients.filter(({ id }) => visibleIds.includes(id));
    const clients = hides_late ? visible.map(withoutLateReplies) : visible;
    const isVisible = (/** @type {Operation} */ { state }) => visibleIds.includes(state.client);
    const coordinators = picture.coordinators
      ?.map((coordinator) => ({ ...coordinator, operations: coordinator.operations.filter(isVisible) }))
      .filter(({ isLeader, operations }) => isLeader || operations.length);
    const nodes = hides_versions && !this.moves.length ? picture.nodes.map(withoutVersions) : picture.nodes;
    return { ...picture, nodes, clients, coordinators: coordinators ?? null, hasNoArches: !this.root.dataset.arches };
  }

  draw() {
    const { step, at_us } = this.moment ?? { step: endOf(this.clip), at_us: endOf(this.clip).until_us };
    const { timeline, shown: before } = this;
    const isSameScene = before?.timeline === timeline && timeline.changesBy(before.at_us) === timeline.changesBy(at_us);
    this.shown = isSameScene ? { ...before, at_us } : this.shownAt(at_us, step.operation);
    this.stage?.move(this.shown);
    const read = pictureOf(this.shown).clients.at(-1)?.operation;
    if (this.recording.lists_reads && read?.values[0] && read.id === step.operation)
      this.reads[this.moves.length - 1] = { value: read.values[0], isWrong: read.missed !== null };
    if (!isSameScene || this.caption.dataset.say !== step.say) {
      this.caption.dataset.say = step.say;
      drawCaption(this.caption, captionFor(step.say, step.facts));
      this.announceCaption();
      this.drawControls();
    }
  }

  /** Each move gets an answer, even if it's the same as the last one's. */
  announceCaption() {
    const text = spokenText(this.caption);
    const isNews = this.spoken && (text !== this.spoken.text || this.moves.length !== this.spoken.moveCount);
    if (isNews) announce(text, this.caption);
    this.spoken = { text, moveCount: this.moves.length };
  }

  drawControls() {
    const hadFocus = this.controls.contains(document.activeElement) || this.box.contains(document.activeElement);
    const { buttons } = this.menu;
    const isWaiting = this.moment !== null && !buttons.every(({ move }) => this.offeredBefore.includes(move));
    const { is_menu, lists_reads } = this.recording;
    const hidesRestart = !this.moves.length || (is_menu && !lists_reads);
    const offeredButtons = isWaiting ? [null] : buttons;
    show(
      html`${lists_reads ? this.readList() : nothing}
        <div class="figure-buttons">${offeredButtons.map((button) => this.button(button))}</div>
        <button class="button small quiet figure-again" type="button" ?hidden=${hidesRestart}
          @click=${() => this.restart()}>${t("essay.again")}</button>`,
      this.controls,
    );
    this.root.dataset.clip = String(this.clips.all.indexOf(this.clip));
    this.root.ariaBusy = String(this.moment !== null);
    // A button or a switch that has done its job is gone, and the keyboard continues from the next one.
    const focused = /** @type {HTMLElement} */ (document.activeElement);
    const hasLostFocus = hadFocus && (focused.hidden || !this.root.contains(focused));
    const nextButton = /** @type {HTMLElement | null} */ (this.controls.querySelector("button:not([hidden])"));
    if (hasLostFocus) nextButton?.focus({ preventScroll: true });
  }

  /** List the values of the latest reads. */
  readList() {
    const stale = html`<span class="unseen">${t("operation.stale")}</span>`;
    const items = this.reads
      .slice(-READS_MAX)
      .map(
        ({ value, isWrong }) =>
          html`<li class=${isWrong ? "wrong" : ""}>${valueChip(value)}${isWrong ? stale : nothing}</li>`,
      );
    const list = items.length ? html`<ol>${items}</ol>` : t("essay.no_reads");
    return html`<div class="figure-reads">${t("essay.reads")} ${list}</div>`;
  }

  /** @param {Button | null} button null: one that keeps the focus while the clip plays */
  button(button) {
    const { move = "", label = "", facts = {}, is_primary = false } = button ?? {};
    const [before, after] = button
      ? t(`essay.button.${label}`, { ...textsOf(facts), value: CHIP }).split(CHIP)
      : [t("essay.watch")];
    const value = after !== undefined && toValue(String(facts.value));
    const chip = value
      ? html`<span class="next-value">${valueShape(value.style)}${sampleText(value.text)}</span>`
      : nothing;
    const press = () => {
      if (move.startsWith("#")) location.assign(move);
      else if (move) this.play(move);
    };
    const isChoice = this.recording.is_menu && !this.recording.lists_reads;
    return html`<button class="button wraps ${is_primary ? "primary" : ""} ${button ? "" : "quiet"}" type="button" data-move=${move || nothing}
      aria-disabled=${button ? nothing : "true"} aria-pressed=${isChoice ? move === this.moves.at(-1) : nothing}
      @click=${press}>${before}${chip}${after}</button>`;
  }
}

/** @param {ClientCard} card @returns {ClientCard} */
function withoutLateReplies(card) {
  if (!card.operation) return card;
  const isInTime = (/** @type {Reply} */ { status }) => status !== "late";
  const received = card.operation.received.filter(isInTime);
  return { ...card, operation: { ...card.operation, received } };
}

/** Hide whether a node is behind, and even its value while it's down. @param {NodeCard} node @returns {NodeCard} */
function withoutVersions(node) {
  const isDown = node.state.status === "down";
  /** @type {Partial<Value>} */
  const mask = isDown ? { version: "", text: "?", style: "none" } : { version: "" };
  return { ...node, values: node.values.map((value) => ({ ...value, ...mask })), standing: "empty" };
}

/** @param {string} words "plum", or "plum v2" @returns {Value} */
function toValue(words) {
  const [text = "", version = ""] = words.split(" ");
  return { text, version, style: VALUES.indexOf(text) };
}

/** @param {ClipFacts} facts */
function textsOf(facts) {
  return Object.fromEntries(
    Object.entries(facts).map(([name, fact]) => [name, Array.isArray(fact) ? listed(fact) : fact]),
  );
}

/** Put a caption at the top of a figure, and return it. @param {HTMLElement} root */
export function addFigureCaption(root) {
  const caption = createElement("p", "caption");
  // The still picture's caption would give the ending away, and this one would be read twice.
  root.setAttribute("aria-label", t("stage.title"));
  root.prepend(caption);
  return caption;
}

/** Return the caption with this code. @param {string} code @param {ClipFacts} [facts] */
export function captionFor(code, facts = {}) {
  const texts = textsOf(facts);
  const chips = { value: `${CHIP}${facts.value}${CHIP}`, other: `${CHIP}${facts.other}${CHIP}` };
  const parts = t(`essay.${code}`, { ...texts, ...chips }).split(CHIP);
  return { headline: parts.map((text, i) => (i % 2 ? toValue(text) : text)), detail: t(`essay.${code}.detail`, texts) };
}
