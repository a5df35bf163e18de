/**
 * Everything around the timelines: the verdict, the tools for the selected bar, and the list of histories.
 *
 * @import { HistoryChart } from "./chart.js"
 * @import { Editor } from "./editor.js"
 * @import { Bar, ChartVerdict } from "../wire.js"
 */
import { html, live, nothing } from "lit";
import { t } from "../lib/words.js";
import { reads } from "../model/operations.js";
import { VALUES } from "../model/values.js";
import { NEW_WIDTH } from "./chart.js";
import { isLong } from "./link.js";
import { chipLabel, chipOf, labelOf, thumbnail } from "./timelines.js";

const NUMBERS = ["0", "1", "2", "3", "4"];
const SIGNS = { ok: "✓", violated: "✗", unknown: "?" };

/** @param {string} text @param {() => void} onClick */
const button = (text, onClick, style = "") =>
  html`<button class="button ${style}" type="button" @click=${onClick}>${text}</button>`;

/** Answer the page's question, or say why there's no answer. @param {Editor} editor */
export function answer(editor) {
  const { chart, verdict, sheet, loading } = editor;
  const plain = (/** @type {string} */ title, /** @type {unknown} */ detail = "") =>
    html`<p class="history-word">${title}</p><p>${detail}</p>`;
  if (loading) return plain(t("history.checking"));
  const error = sheet.error || (!verdict && chart.bars.length ? editor.checker.error : "");
  if (error) return plain(t("history.not_checked"), html`${error} ${button(t("history.retry"), () => editor.retry())}`);
  if (!chart.bars.length && !verdict)
    return sheet.problems.length
      ? plain(t("history.unreadable"), sheet.problems[0])
      : plain(t("history.empty"), t("history.empty_hint"));
  if (!verdict) return plain(t("history.checking"));
  const start = sheet.initial ? `${t("history.starts_with", { value: sheet.initial })} ` : "";
  if (editor.isAsking)
    return plain(t("history.ask"), [
      start,
      button(t("history.yes"), () => editor.guess("ok"), "guess"),
      button(t("history.no"), () => editor.guess("violated"), "guess"),
    ]);
  return html`<p class="history-word"
    data-word=${verdict.word}><span aria-hidden="true">${SIGNS[verdict.word]}</span> ${t(`history.verdict.${verdict.word}`)}</p>
    <p class="soft">${start}${covered(verdict)}</p>
    ${warnings(editor, verdict)}${reason(chart, verdict)}${verdict.arrows.length ? nothing : otherInitial(editor, verdict)}
    ${editor.guessFirst ? feedback(editor) : nothing}`;
}

/**
 * Say what the verdict leaves out. This comes first, so that no one has to scroll to it.
 * @param {Editor} editor
 * @param {ChartVerdict} verdict
 */
function warnings({ sheet }, { notes }) {
  const texts = notes
    .filter(({ code }) => code !== "other_initial")
    .map(({ code, facts }) => t(`check.note.${code}`, facts));
  if (sheet.problems.length) texts.unshift(t("history.partly", { problem: sheet.problems[0] }));
  return texts.map((text) => html`<p class="problem">${text}</p>`);
}

/** Say how many operations were checked, and how many of them failed or got no answer. @param {ChartVerdict} verdict */
function covered({ coverage: { operations, failed, unanswered } }) {
  const counted = (/** @type {string} */ code, /** @type {number} */ count) =>
    t(code, { count: count.toLocaleString(document.documentElement.lang) }, count);
  const sentences = [counted("history.covered", operations)];
  if (failed) sentences.push(counted("history.covered_failed", failed));
  if (unanswered) sentences.push(counted("history.covered_unanswered", unanswered));
  return sentences.join(" ");
}

/**
 * If a violation is about the order of two written values, another initial value is a side remark, next to its field.
 * @param {Editor} editor
 */
export function remark(editor) {
  return editor.verdict?.arrows.length && !editor.isAsking ? otherInitial(editor, editor.verdict) : nothing;
}

/** Offer the initial value that would explain a violation. @param {Editor} editor @param {ChartVerdict} verdict */
function otherInitial(editor, { notes }) {
  const facts = notes.find(({ code }) => code === "other_initial")?.facts;
  if (!facts) return nothing;
  const use = () => void editor.load(editor.text, { initial: String(facts.value) });
  return html`<p class="soft history-initial">${t("check.note.other_initial", facts)} ${
    editor.guessFirst ? nothing : button(t("history.use_initial", facts), use, "small")
  }</p>`;
}

/** List an order that explains the history, or say why there's none. @param {HistoryChart} chart @param {ChartVerdict} verdict */
function reason(chart, { order, code, facts }) {
  if (!order.length) return html`<p>${t(`check.${code}`, facts)}</p>`;
  const step = (/** @type {Bar} */ bar) =>
    html`<li class="chip outlined"><small>${chart.lanes[bar.lane]}:</small> ${chipLabel(chart, bar)}</li>`;
  return html`<ol class="row tight history-order" aria-label=${t("history.order")}>${order.map((index) => step(chart.bars[index]))}</ol>`;
}

/** Say whether the guess was right, and offer the next history that has no guess yet. @param {Editor} editor */
function feedback(editor) {
  const { chart, choices, guesses } = editor;
  const guess = guesses.get(chart.id);
  const index = choices.findIndex(({ id }) => id === chart.id);
  const isUnguessed = (/** @type {HistoryChart} */ { id }) => id !== chart.id && !guesses.has(id);
  const next = choices.slice(index + 1).find(isUnguessed) ?? choices.find(isUnguessed);
  return html`<p class="history-feedback">
    ${guess?.chart === chart ? t(guess.isRight ? "history.right" : "history.wrong") : nothing}
    ${next ? button(t("history.next"), () => editor.open(next), "primary") : nothing}
  </p>`;
}

/** Draw the controls that change the selected bar. @param {Editor} editor */
export function tools(editor) {
  const { chart, selected } = editor;
  if (!editor.isEditable) return html`<p class="soft">${about(editor).join(" ")}</p>`;
  if (!selected) return html`<p class="soft">${t("history.hint")}</p>`;
  const { kind, value, start, end } = selected;
  /** @param {unknown} text @param {boolean} isOn @param {Partial<Bar>} fields */
  const choice = (text, isOn, fields) =>
    html`<button class="button" type="button" aria-pressed=${isOn}
      @click=${() => editor.change(fields)}>${text}</button>`;
  const usedValues = chart.bars.map((bar) => bar.value).filter(Boolean);
  const usesFruit = usedValues.some((text) => VALUES.includes(text));
  const values = new Set([...(usesFruit ? VALUES.slice(0, 4) : NUMBERS), ...usedValues]);
  // A read can also find nothing.
  if (reads(kind)) values.add("");

  const kindButtons = /** @type {const} */ (["write", "read"]).map((name) =>
    choice(t(`history.make.${name}`), name === kind, { kind: name }),
  );
  const valueButtons = [...values].map((text) => choice(chipOf(text), text === value, { value: text }));
  return html`
    <div role="group" aria-label=${t("history.operation")}>${kindButtons}</div>
    <div role="group" aria-label=${t("history.value")}>${valueButtons}</div>
    <label class="check"><input type="checkbox" .checked=${live(end === null)}
      @change=${() => editor.change({ end: end === null ? start + NEW_WIDTH : null })}>${t("history.unanswered")}</label>
    ${button(t("history.delete"), () => editor.edit(selected, null), "quiet")}
    ${editor.grip && !editor.isAsking ? html`<p class="soft">${t("history.strip")}</p>` : nothing}`;
}

/** Return sentences about a history that can't be edited. @param {Editor} editor */
function about({ chart, selected, verdict, isAsking, text }) {
  if (selected) {
    const { lane, source } = selected;
    return [t("history.source", { label: labelOf(chart, selected), client: chart.lanes[lane], source })];
  }
  const violated = isAsking ? [] : (verdict?.violated ?? []);
  const total = verdict?.coverage.operations ?? chart.bars.length + chart.omitted;
  const counts = { shown: chart.bars.length, total: total.toLocaleString(document.documentElement.lang) };
  return [
    chart.omitted ? t(violated.length ? "history.excerpt_proof" : "history.excerpt", counts) : "",
    violated.length > 1 ? t("history.violated_keys", { keys: violated.join(", ") }) : "",
    t(isLong(text) ? "history.not_to_scale" : "history.read_only"),
  ];
}

/** List the text's histories if it has several, and otherwise the examples. @param {Editor} editor */
export function choices(editor) {
  const { guesses, guessFirst, examples, choices: charts } = editor;
  const results = charts.flatMap(({ id }) => guesses.get(id) ?? []);
  const mark = (/** @type {HistoryChart} */ chart) => {
    const guess = guesses.get(chart.id);
    if (guess) return html`<small>${t(guess.isRight ? "history.was_right" : "history.was_wrong")}</small>`;
    const word = !guessFirst && !editor.loading && charts !== examples && editor.checker.verdict(chart)?.word;
    return word
      ? html`<b role="img" data-word=${word} aria-label=${t(`history.mark.${word}`)}>${SIGNS[word]}</b>`
      : nothing;
  };
  const open = (/** @type {HistoryChart} */ chart) => {
    editor.open(chart);
    // On a phone, the choices are below the picture.
    document.getElementById("answer")?.scrollIntoView({ block: "nearest" });
  };
  const choice = (/** @type {HistoryChart} */ chart, /** @type {number} */ index) =>
    html`<li><button class="card small" type="button" aria-current=${chart.id === editor.chart.id} @click=${() => open(chart)}>
      ${thumbnail(chart)}<span>${chart.name || t("history.number", { number: index + 1 })}</span> ${mark(chart)}
    </button></li>`;
  const right = results.filter(({ isRight }) => isRight).length;
  const score = t(results.length ? "history.score" : "history.exercise_hint", { right, answered: results.length });
  return html`<div class="card-head">
      <h2>${t(charts === examples ? "history.examples" : "history.histories")}</h2>
      <label class="check"><input id="guess-first" type="checkbox" .checked=${live(guessFirst)}
        @change=${() => editor.setGuessFirst(!guessFirst)}>${t("history.guess_first")}</label>
    </div>
    <ul>${charts.map(choice)}</ul>
    ${guessFirst ? html`<p class="soft">${score}</p>` : nothing}`;
}
