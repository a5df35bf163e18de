/**
 * A question as the class sees it: its choices and, after the reveal, the number of answers to each one.
 *
 * @import { PollView } from "../protocol.js"
 *
 * @typedef {{ question: string, choices: string[] }} PollTexts
 */
import { html, keyed, nothing } from "lit";
import { share } from "../lib/templates.js";
import { say } from "../lib/words.js";

/**
 * @param {{ id: string, phase: string, choices: readonly string[], counts?: number[] | null, right?: number | null, [more: string]: unknown }} poll
 * @param {PollTexts} texts
 * @param {string} count how many have answered, as text
 * @param {number | string | null} [own] the user's own choice
 */
export function pollResults({ id, phase, choices, counts, right = null }, texts, count, own = null) {
  const all = counts?.reduce((sum, one) => sum + one, 0) ?? 0;
  const choice = (/** @type {string} */ _, /** @type {number} */ i) => {
    const percent = counts && all ? (100 * (counts[i] ?? 0)) / all : 0;
    const marks = [...(right === i ? [say("polls.right")] : []), ...(own === i ? [say("polls.yours")] : [])];
    return html`<li class="poll-choice" data-judged=${right === null ? "" : right === i ? "right" : "other"}>
      <span class="poll-text">${texts.choices[i]}</span>
      <span class="poll-marks">${marks.map((text) => html`<span class="poll-mark">${text}</span>`)}</span>
      ${counts
        ? html`<span class="poll-number">${say("polls.number", { count: counts[i] ?? 0, percent: Math.round(percent) })}</span>
            <span class="poll-track"><span class="poll-bar" ${share(percent)}></span></span>`
        : nothing}
    </li>`;
  };
  // The bars of a question grow only once.
  return html`<div class="poll-picture" data-phase=${phase}>
    <h3 class="poll-question">${texts.question}</h3>
    <p class="poll-count">${count}</p>
    ${keyed(id, html`<ol class="poll-choices">${choices.map(choice)}</ol>`)}
  </div>`;
}

/**
 * Say how many have answered. Don't call it a share of those present, because some who answered may have left.
 * @param {PollView} poll
 * @param {number} here
 */
export function answered({ answers, phase }, here) {
  return phase === "open" ? say("polls.answers", { here }, answers) : say("polls.answers_in", {}, answers);
}

/**
 * Return a question's text. For a lesson's question, it comes from the prose: the step's heading, and the labels of the
 * radio buttons.
 * @param {PollView} poll
 * @param {ParentNode | null} prose an element that contains the lesson's prose, if there is one
 * @returns {PollTexts}
 */
export function pollTexts(poll, prose) {
  if (poll.slug === null) return { question: poll.question, choices: [...poll.choices] };
  const section = prose?.querySelector(`[data-step="${CSS.escape(poll.step ?? "")}"]`);
  const fields = /** @type {HTMLInputElement[]} */ ([...(section?.querySelectorAll("input[type=radio]") ?? [])]);
  const texts = new Map(fields.map((field) => [field.value, textOf(field.closest("label"))]));
  // Without the prose, show letters. They have the same order.
  return { question: textOf(section?.querySelector("h2")) || say("polls.of_lesson"), choices: poll.choices.map((id, i) => texts.get(id) || letter(i)) };
}

/** @param {number} place */
export function letter(place) {
  return String.fromCharCode(65 + place);
}

/**
 * Return an element's text on one line, with the quotation marks that CSS adds to values.
 * @param {Element | null | undefined} element
 */
function textOf(element) {
  const copy = /** @type {Element | undefined} */ (element?.cloneNode(true));
  for (const value of copy?.querySelectorAll("q-value") ?? []) value.textContent = say("polls.read.value", { value: value.textContent ?? "" });
  return (copy?.textContent ?? "").trim().replace(/\s+/g, " ");
}
