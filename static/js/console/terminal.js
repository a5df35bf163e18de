/**
 * A transcript, one input, and suggestions. It knows no room, and shows the lines that it's given.
 *
 * A button with `data-line`, anywhere on the page, puts that line into the input.
 *
 * @import { LineState } from "../wire.js"
 *
 * @typedef {object} Screen
 * @property {readonly LineState[]} lines
 * @property {{ prompt: string }} session
 * @property {boolean} takesInput
 * @property {string[]} [waiting] what was entered, but hasn't begun yet
 * @property {unknown} [status] the rest of the header
 * @property {boolean} [isQuiet] whether added lines aren't news, as after a jump in time
 */
import { html, keyed, nothing } from "lit";
import { announce } from "../lib/announcer.js";
import { makeToolbar } from "../lib/tab_stops.js";
import { show } from "../lib/templates.js";
import { keepSamples, t } from "../lib/words.js";
import { commonStart, suggestionsFor } from "./suggestions.js";
import { entryOf, spokenAnswer } from "./transcript.js";

/** This fits into a request. It's longer than any line that runs, so the start of a huge one is never run. */
const SENT_MAX = 400;
/** A larger batch of answers comes from a script, so only the last one is announced. */
const SPOKEN_MAX = 4;
const OF_THE_SHELL = /^\s*(nodetool|docker|sleep)/;
/** cqlsh's prompt while it waits for a semicolon. */
const CONTINUED = "...";

export class Terminal {
  /** @param {HTMLElement} box @param {(text: string) => void} onLine */
  constructor(box, onLine) {
    this.box = box;
    this.onLine = onLine;
    /** @type {Screen} */
    this.screen = { lines: [], session: { prompt: "" }, takesInput: false };
    this.text = "";
    /** What ↑ recalls, the newest first. It keeps lines that were undone. @type {string[]} */
    this.history = [];
    /** The place in the history; -1: the draft. */
    this.place = -1;
    this.draft = "";
    /** Identifies each line on screen; null: nothing was shown yet. @type {string[] | null} */
    this.shown = null;
    // The stage has to say "plum" if the line does.
    keepSamples();
    box.classList.add("console");
    box.setAttribute("aria-label", t("terminal.title"));
    this.draw();
    this.field = /** @type {HTMLTextAreaElement} */ (box.querySelector("textarea"));
    this.log = /** @type {HTMLElement} */ (box.querySelector(".console-log"));
    makeToolbar(/** @type {HTMLElement} */ (box.querySelector(".console-suggestions")), t("terminal.suggestions"));
    new ResizeObserver(() => this.scrollToAnswer()).observe(this.log);
    document.addEventListener("click", (event) => this.click(event));
  }

  /** @param {Screen} screen */
  show(screen) {
    const { shown } = this;
    const keys = keysOf(screen.lines);
    this.screen = screen;
    this.shown = keys;
    this.draw();
    if (String(keys) !== String(shown) || screen.waiting?.length) this.scrollToAnswer();
    if (!shown || screen.isQuiet) return;
    const answered = screen.lines.filter((line, i) => line.is_finished && !shown.includes(keys[i]));
    const spoken = answered.length > SPOKEN_MAX ? answered.slice(-1) : answered;
    for (const line of spoken) announce(spokenAnswer(line));
  }

  /** Put a line into the input. @param {string} text */
  fill(text) {
    this.field.value = text;
    this.readField();
  }

  readField() {
    const { value } = this.field;
    // The server joins spaces, which could make the start of a huge line short enough to run.
    const line = value.replace(value.length > SENT_MAX ? /\s+/g : /\s/g, " ");
    // The server would refuse the whole command for an invisible character. This way, the console says what's wrong.
    const visible = line.slice(0, 2 * SENT_MAX).replace(/\p{C}/gu, "�");
    // Count like the engine does: an emoji has a length of 2, but is one character.
    this.text = [...visible].slice(0, SENT_MAX).join("");
    if (this.text !== this.field.value) this.field.value = this.text;
    this.draw();
  }

  /** Leave the focus on a touch screen alone, so that its keyboard stays closed. @param {MouseEvent} event */
  focusAfter(event) {
    const isTouch = Reflect.get(event, "pointerType") === "touch" || matchMedia("(pointer: coarse)").matches;
    if (!isTouch) this.field.focus();
  }

  /** @param {MouseEvent} event */
  click(event) {
    const line = /** @type {Element} */ (event.target).closest("button")?.dataset.line;
    if (line === undefined || !this.screen.takesInput) return;
    this.fill(line);
    this.focusAfter(event);
  }

  submit() {
    const { text } = this;
    if (!text.trim()) return;
    if (text !== this.history[0]) this.history.unshift(text);
    this.place = -1;
    this.fill("");
    this.onLine(text.trim());
  }

  /** @param {1 | -1} step 1: an older line */
  recall(step) {
    if (this.place < 0) this.draft = this.text;
    this.place = Math.max(-1, Math.min(this.place + step, this.history.length - 1));
    this.fill(this.history[this.place] ?? this.draft);
  }

  get suggestions() {
    const { lines, session } = this.screen;
    if (session.prompt === CONTINUED) return this.text ? [] : [{ label: ";", text: ";" }];
    const writetimes = lines.flatMap(({ reply }) => reply?.match(/\b\d{16}\b/) ?? []);
    return suggestionsFor(this.text, writetimes.at(-1));
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    if (event.isComposing || event.shiftKey) return;
    const completion = commonStart(this.suggestions.map(({ text }) => text));
    // With nothing to complete, Tab moves the focus as usual.
    const canComplete = this.text !== "" && completion.length > this.text.length;
    if (event.key === "Enter") this.submit();
    else if (event.key === "Tab" && canComplete) this.fill(completion);
    else if (event.key === "ArrowUp") this.recall(1);
    else if (event.key === "ArrowDown") this.recall(-1);
    else return;
    event.preventDefault();
  }

  /** Scroll to the end, but not past the first thing that matters in the last answer. */
  scrollToAnswer() {
    const { log } = this;
    const telling = /** @type {HTMLElement | null} */ (log.querySelector(".console-entry:last-child :is(mark, b)"));
    log.scrollTop = telling ? telling.offsetTop - 2 : log.scrollHeight;
    log.scrollLeft = 0;
  }

  draw() {
    const { text } = this;
    const { lines, session, status, takesInput, waiting = [] } = this.screen;
    const isEmpty = takesInput && lines.length + waiting.length === 0;
    // Enter does the same, so Run needs no tab stop between the input and a lesson's goal.
    const run = (/** @type {MouseEvent} */ event) => {
      this.submit();
      this.focusAfter(event);
    };
    const buttons = this.suggestions.map(({ label, text: line }) =>
      keyed(line, html`<button class="button small" type="button" data-line=${line}>${label}</button>`),
    );
    show(
      html`<div class="console-head"><span>${t("terminal.simulated")}</span> ${status}</div>
      <div class="console-log" role="region" aria-label=${t("terminal.transcript")} tabindex="0" dir="ltr">
        ${isEmpty ? html`<p class="console-empty" dir="auto">${t("terminal.empty")}</p>` : nothing}
        ${lines.length === 0 && !takesInput ? html`<p class="console-prompt">${session.prompt}</p>` : nothing}
        ${lines.map(entryOf)}
        ${waiting.map((line) => html`<p class="console-waiting" translate="no">${line}</p>`)}
      </div>
      <div class="console-input" dir="ltr" ?hidden=${!takesInput}>
        <span class="console-prompt" translate="no">${OF_THE_SHELL.test(text) ? "$" : session.prompt}</span>
        <div class="console-field" data-text=${text}><textarea rows="1" aria-label=${t("terminal.line")}
          autocapitalize="off" autocorrect="off" spellcheck="false" enterkeyhint="go" @input=${() => this.readField()}
          @keydown=${(/** @type {KeyboardEvent} */ event) => this.press(event)}></textarea></div>
        <button class="button small quiet square" type="button" aria-label=${t("terminal.clear")} data-line=""
          ?hidden=${!text}>×</button>
        <button class="button small console-run ${text ? "primary" : ""}" type="button" aria-disabled=${!text}
          tabindex="-1" @click=${run}>${t("terminal.run")}</button>
      </div>
      <div class="console-suggestions" dir="ltr" translate="no" ?hidden=${!takesInput}>${buttons}</div>`,
      this.box,
    );
  }
}

/** Identify lines. Old ones get dropped, and the same line can appear twice. @param {readonly LineState[]} lines */
function keysOf(lines) {
  const names = lines.map(({ began_us, is_finished, text }) => `${began_us} ${is_finished} ${text}`);
  return names.map((name, i) => `${i - names.indexOf(name)} ${name}`);
}
