/**
 * A question in words, at the end of a chapter and in a live class.
 *
 * @import { Scene } from "../model/scene.js"
 * @import { AskQuestion, QuestionCard, Sentence, StoryEvent } from "../wire.js"
 * @typedef {NonNullable<AskQuestion["operation"]>} NextOperation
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
 * @param {Sentence} rule @param {readonly StoryEvent[]} events
 */
function isFinePrint({ facts }, events) {
  const hasDelay = events.some(({ sentence }) => DELAYS.includes(sentence.code));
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

/** The quorums, the next events, and the unusual rules. The rest is folded. @param {QuestionCard} card */
export function story({ quorums, rules, past, then }) {
  const sizes = Object.entries(quorums).map(([name, value]) => `${name} = ${value}`);
  const settings = sizes.join(t("language.comma"));
  // A teacher's own question has neither events nor rules.
  if (!then.length) return html`<p>${settings}</p>`;
  const usual = rules.filter((rule) => isFinePrint(rule, [...past, ...then]));
  const unusual = rules.filter((rule) => !usual.includes(rule));
  return html`<div class="question-story"><p>${t("question.next_up", { settings })}</p>${eventList(then)}
    ${unusual.length ? html`<p>${joinSentences(unusual.map(textOf))}</p>` : nothing}
    <details class="question-details"><summary>${t("question.fine_print")}</summary>
      <p>${joinSentences([t("question.quorums"), ...usual.map(textOf), t("question.defaults")])}</p>
      <p>${t("question.so_far")}</p>${eventList(past)}</details></div>`;
}

/**
 * Why an answer is right. If it's that it depends, the results that can happen follow.
 * @param {{ why: Sentence | null, possible?: readonly Sentence[] }} answer
 */
export function reason({ why, possible = [] }) {
  if (!why) return nothing;
  const results = possible.map((label) => html`<li>${textOf(label)}</li>`);
  return html`<p>${textOf(why)}</p>${results.length ? html`<ul class="question-possible">${results}</ul>` : nothing}`;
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
