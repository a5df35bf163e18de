/**
 * A question in words, at the end of a chapter and in a live class.
 *
 * @import { NextOperation } from "../lib/class_requests.js"
 * @import { Scene } from "../model/scene.js"
 * @import { QuestionCard, Sentence, StoryEvent } from "../wire.js"
 */
import { html, nothing } from "lit";
import { clientName, joinSentences, listed, t } from "../lib/words.js";
import { changeCommands } from "../model/operations.js";
import { VALUES } from "../model/values.js";

/** How many clients get questions about their next operation. */
const CLIENTS_ASKED = 2;

/** @param {string} fact a name, or several with commas between them */
const withNames = (fact) => listed(fact.split(", ").map((name) => (/^[A-Z]$/.test(name) ? clientName(name) : name)));

/**
 * Return a sentence in which clients have the names on their cards.
 *  @param {Pick<Sentence, "code" | "facts">} sentence
 */
export function textOf({ code, facts }) {
  const named = Object.entries(facts).map(([name, fact]) => [
    name,
    typeof fact === "string" && name !== "value" ? withNames(fact) : fact,
  ]);
  return t(code, Object.fromEntries(named));
}

/** The events that change how long a message takes. */
const DELAYS = ["question.event.slow", "question.event.far"];

/**
 * Return true for a rule that nearly every question has. Next to a delay, the usual latency matters for the answer.
 * @param {Sentence} rule @param {QuestionCard} card
 */
function isFinePrint({ facts }, { past, then }) {
  const hasDelay = [...past, ...then].some(({ sentence }) => DELAYS.includes(sentence.code));
  return facts.versions === "counter" || (facts.latency === "EVEN" && !hasDelay);
}

/** @param {number} us */
const ms = (us) => Number((us / 1000).toFixed(1));

/** List events. Of those that happen together, only the first has the time. @param {readonly StoryEvent[]} events */
function eventList(events) {
  const items = events.map(({ at_us, sentence }, i) => {
    if (at_us === null) return html`<li>${textOf(sentence)}</li>`;
    const time = at_us === events[i - 1]?.at_us ? "" : t("question.at", { ms: ms(at_us) });
    return html`<li><span class="question-time">${time}</span> <span>${textOf(sentence)}</span></li>`;
  });
  return html`<ol class="question-events">${items}</ol>`;
}

/**
 * The situation, or else the quorums, the next events, and the unusual rules.
 * @param {QuestionCard} card @param {(text: string) => unknown} [markUp]
 */
export function story(card, markUp = String) {
  if (card.situation) return html`<p class="question-situation">${markUp(textOf(card.situation))}</p>`;
  const sizes = Object.entries(card.quorums).map(([name, value]) => `${name} = ${value}`);
  const settings = sizes.join(t("language.comma"));
  if (!hasStory(card)) return html`<p>${settings}</p>`;
  const unusual = card.rules.filter((rule) => !isFinePrint(rule, card));
  return html`<div class="question-story"><p>${t("question.next_up", { settings })}</p>${eventList(card.then)}
    ${unusual.length ? html`<p class="question-rules">${joinSentences(unusual.map(textOf))}</p>` : nothing}</div>`;
}

/** The usual rules, and the events before the question. @param {QuestionCard} card */
export function finePrint(card) {
  const usual = card.rules.filter((rule) => isFinePrint(rule, card));
  return html`<div class="question-story">
    <p>${joinSentences([t("question.quorums"), ...usual.map(textOf), t("question.defaults")])}</p>
    ${card.past.length ? html`<p>${t("question.so_far")}</p>${eventList(card.past)}` : nothing}</div>`;
}

/** Return false for a decision or a teacher's own question, which have neither events nor rules. @param {QuestionCard} card */
export const hasStory = (card) => card.then.length > 0;

/**
 * Why an answer is right. If it's that it depends, the results that can happen follow.
 * @param {{ why: Sentence | null, possible?: readonly Sentence[] }} answer @param {(text: string) => unknown} [markUp]
 */
export function reason({ why, possible = [] }, markUp = String) {
  if (!why) return nothing;
  const results = possible.map((label) => html`<li>${textOf(label)}</li>`);
  return html`<p>${markUp(textOf(why))}</p>${results.length ? html`<ul class="question-possible">${results}</ul>` : nothing}`;
}

/** Return the questions that a teacher can ask about a cluster, the most usual first. @param {Scene} scene */
export function nextQuestions({ clients, cluster, key, records }) {
  const names = clients.slice(0, CLIENTS_ASKED).map(({ id }) => id);
  const value = VALUES.find((candidate) => !records.some((record) => record.value.includes(candidate))) ?? "lime";
  const operations = /** @type {NextOperation[]} */ ([
    ...names.toReversed().map((client) => ({ type: "read", client, key })),
    ...names.map((client) => changeCommands(cluster, client, key, value)[0]),
  ]);
  return operations.map((operation) => ({ operation, text: questionAbout(operation) }));
}

/** @param {NextOperation} operation */
export function questionAbout(operation) {
  const { type, client } = operation;
  const facts = { client, value: "value" in operation ? operation.value : "", amount: 1 };
  return textOf({ code: `question.asks.next.${type}`, facts });
}
