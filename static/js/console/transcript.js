/**
 * A line with its answer, in two voices. Cassandra's is monospaced and never translated. Ours is a card.
 *
 * @import { LineState } from "../wire.js"
 */
import { html, nothing } from "lit";
import { joinSentences, t } from "../lib/words.js";

/** What an experienced reader looks for in a long reply. It's marked whether it's good news or bad. */
const TELLING = [
  /Unavailable(?=\()/,
  /^\w+Timeout/,
  /(?:required|alive|received)_\w+\\?': \d/,
  /'datacenter1': ['\d]+/,
  /^[UD]N\b/,
  /completed successfully/,
  /Endpoint not alive/,
];
const MARK = new RegExp(`(${TELLING.map(({ source }) => source).join("|")})`, "m");
/** A table's options would push its keyspace out of sight. */
const BEFORE_OPTIONS = /(?= WITH additional_write)/;
/** A table's rules, and escapes, which a screen reader would spell out. */
const UNSPOKEN = /[-=+]{2,}|[\\|]/g;

/** @param {string} text */
const marked = (text) => text.split(MARK).map((part, i) => (i % 2 ? html`<mark>${part}</mark>` : part));

/** @param {LineState} line */
const noteOf = ({ note, facts }) => (note ? t(`console.note.${note}`, facts) : "");

/** @param {LineState} line */
export function entryOf(line) {
  const [reply, options] = (line.reply ?? "").split(BEFORE_OPTIONS);
  return html`<div class="console-entry" data-shape=${line.shape ?? nothing} data-outcome=${line.outcome ?? nothing}
    aria-busy=${!line.is_finished}>
    <p class="console-typed" lang="en" translate="no"><span class="console-prompt">${line.prompt}</span> ${line.text}</p>
    ${reply ? html`<pre lang="en" translate="no">${marked(reply)}</pre>` : nothing}
    ${options ? folded(options) : nothing}
    ${line.note ? cardOf(line) : nothing}
  </div>`;
}

/** @param {string} options */
const folded = (options) =>
  html`<details><summary>${t("terminal.options")}</summary><pre lang="en" translate="no">${options}</pre></details>`;

/** @param {LineState} line */
function cardOf(line) {
  const { shape, offer } = line;
  const button = html`<button class="button small wraps console-line" type="button" translate="no"
    data-is-line data-line=${offer}>${offer}</button>`;
  return html`<p class="card small accent console-note" dir="auto">
    ${shape === "not_run" ? html`<b>${t("terminal.not_run")}</b>` : nothing} ${noteOf(line)} ${offer ? button : nothing}
  </p>`;
}

/** Return what a screen reader says once a line is finished. @param {LineState} line */
export function spokenAnswer(line) {
  const [reply] = (line.reply ?? "").split(BEFORE_OPTIONS);
  const answer = joinSentences([
    line.shape === "not_run" && t("terminal.not_run"),
    reply.replace(UNSPOKEN, " ").replace(/\s+/g, " ").trim(),
    noteOf(line),
    line.offer && t("terminal.offer", { line: line.offer }),
  ]);
  return answer || t("terminal.no_reply");
}
