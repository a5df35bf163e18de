/**
 * “Check my cluster”: a form, and what the engine found out about that cluster (webapp/mycluster/assessment.py).
 *
 * @import { AssessedCluster, Effect, Procedure, ProcedureStep, Sentence, UnreadableCql } from "../wire.js"
 */
import { html, nothing } from "lit";
import { GuaranteesCard } from "../guarantees/guarantees.js";
import { byId, onClick, options, setText, toast } from "../lib/dom.js";
import { fetchAnswer } from "../lib/http.js";
import { copyUrl } from "../lib/links.js";
import { headsAndRows, show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { joinSentences, t, textOr, withPeriod } from "../lib/words.js";

const EXAMPLE = `CREATE KEYSPACE shop WITH replication = {
  'class': 'NetworkTopologyStrategy',
  'us_east': 3,
  'eu_west': 3
};

Datacenter: us_east
--  Address   Load    Tokens  Owns  Host ID  Rack
UN  10.0.0.1  80 GiB  16      ?     …        1a
UN  10.0.0.2  80 GiB  16      ?     …        1b
UN  10.0.0.3  80 GiB  16      ?     …        1c
Datacenter: eu_west
--  Address   Load    Tokens  Owns  Host ID  Rack
UN  10.1.0.1  80 GiB  16      ?     …        1a
UN  10.1.0.2  80 GiB  16      ?     …        1a
UN  10.1.0.3  80 GiB  16      ?     …        1b`;
/** @type {Record<string, string>} */
const SIGNS = { yes: "✓", failover: "→", maybe: "?", depends: "?", no: "✗" };
/** How many characters to show on each side of a mistake. */
const AROUND = 40;
/** These lines of the summary stand above the links to the procedures. */
const URGENT = ["mycluster.note.fails_now", "mycluster.note.down", "mycluster.note.one_copy"];

const boot = startReadingPage();
const form = byId("cluster-form", HTMLFormElement);
const keyspace = byId("keyspace", HTMLTextAreaElement);
const datacenter = byId("datacenter", HTMLSelectElement);
const answer = byId("answer");
const card = new GuaranteesCard(null, boot.settings);
const fields = /** @type {HTMLInputElement[]} */ ([...form.querySelectorAll("[name]")]);

/**
 * The latest request, unless it has failed.
 * @type {{ inputs: string, stop: AbortController, done: Promise<void> } | null}
 */
let request = null;
/** The fragment of the answer on screen, if there is one. */
let fragment = /** @type {string | null} */ (null);

/** Offer only what the chosen system has, and return the inputs that aren't empty. */
function readForm() {
  const hasLevels = boot.with_levels.includes(fields.find(({ name }) => name === "preset")?.value);
  byId("keyspace-field").hidden = !hasLevels;
  keyspace.disabled = !hasLevels;
  datacenter.disabled = !hasLevels;
  for (const select of ["write_level", "read_level"].map((id) => byId(id, HTMLSelectElement))) {
    const has = (/** @type {string} */ level) => hasLevels || boot.plain_levels.includes(level);
    if (!select.value || !has(select.value)) select.value = "QUORUM";
    for (const option of select.options) option.disabled = !has(option.value);
  }
  const used = fields.filter(({ disabled, value }) => !disabled && value.trim());
  return new URLSearchParams(used.map(({ name, value }) => [name, value]));
}

/** Get the answer for the form, unless that's already done or in progress. */
function assess() {
  const inputs = readForm();
  if (request?.inputs !== String(inputs)) {
    request?.stop.abort();
    const stop = new AbortController();
    request = { inputs: String(inputs), stop, done: load(inputs, stop.signal) };
  }
  return request.done;
}

/**
 * Request an assessment, and show it or what's wrong with the form. After a success, the address links to it.
 * @param {URLSearchParams} inputs @param {AbortSignal} signal @returns {Promise<void>}
 */
async function load(inputs, signal) {
  answer.setAttribute("aria-busy", "true");
  setText(byId("progress"), t("mycluster.running"));
  const body = inputs.get("keyspace") ?? "";
  inputs.delete("keyspace");
  const assessment = await fetchAnswer(`my-cluster/assess?${inputs}`, { method: "POST", body, signal });
  if (signal.aborted) return;
  // The choice of the client's place may be left over from another keyspace.
  if (assessment.error?.field === "datacenter") {
    offerDatacenters([]);
    return assess();
  }

  const hasFailed = "error" in assessment || "problem" in assessment;
  const invalidField = assessment.problem ? "keyspace" : assessment.error?.field;
  for (const field of fields) field.setAttribute("aria-invalid", String(field.name === invalidField));
  show(assessment.problem ? problem(assessment.problem, body) : nothing, byId("keyspace-problem"));
  setText(byId("problem"), "error" in assessment ? (assessment.error?.sentence ?? t("mycluster.offline")) : "");
  setText(byId("progress"), hasFailed ? "" : t("mycluster.ready"));
  answer.setAttribute("aria-busy", "false");
  answer.hidden = hasFailed;
  if (hasFailed) {
    request = null;
    fragment = null;
    return;
  }
  // A link has only the statements that were used: a whole schema is too long, and may be private.
  if (assessment.cql) inputs.set("keyspace", assessment.cql);
  fragment = `#${inputs}`;
  history.replaceState(null, "", fragment);
  showAnswer(assessment);
}

/** Show a mistake in its line. @param {UnreadableCql["problem"]} facts @param {string} text */
function problem(facts, text) {
  const lines = text.split("\n");
  // The server counts code points, and a text field counts UTF-16 units.
  const lineIndex = Number(facts.line) - 1;
  const line = [...(lines[lineIndex] ?? "")];
  const start = Number(facts.column) - 1;
  const end = start + [...String(facts.found)].length;
  const part = (/** @type {number} */ from, /** @type {number} */ to) => line.slice(Math.max(0, from), to).join("");
  const goThere = () => {
    const offset = [...lines.slice(0, lineIndex), part(0, start)].join("\n").length;
    keyspace.setSelectionRange(offset, offset + part(start, end).length);
    keyspace.focus();
  };
  const alternatives = String(facts.expected ?? "").split(" ");
  const expected = alternatives.map((word) => textOr(`mycluster.cql.token.${word}`, word)).join(t("mycluster.cql.or"));
  const reason = t(`mycluster.cql.${facts.mistake}`, { ...facts, expected });
  const mistake = html`<mark>${part(start, end) || "…"}</mark>`;
  return html`<p class="problem">${t("refused.bad_cql", { ...facts, reason })}
      <button class="button link-button to" type="button" @click=${goThere}>${t("mycluster.go_there")}</button></p>
    <pre class="card small sunk" dir="ltr">${part(start - AROUND, start)}${mistake}${part(end, end + AROUND)}</pre>`;
}

/** @param {AssessedCluster} assessment */
function showAnswer({ scenario, settings, promises, procedures, datacenters, report, packed }) {
  offerDatacenters(datacenters.length > 1 ? datacenters : []);
  card.showRows(promises, settings, scenario.name);
  showAdvice(
    promises.filter(({ advice }) => advice.length),
    procedures,
  );
  setText(byId("summary-title"), scenario.title);
  byId("open", HTMLAnchorElement).href = `${urlOf("run?start")}#${packed}`;
  const urgent = report.summary?.lines.filter(({ code }) => URGENT.includes(code)) ?? [];
  const warnings = urgent.map((line) => html`<p><strong>${textOf(line)}</strong></p>`);
  const links = procedures.map(({ title }, index) => html`<p>${procedureLink(nameOf(title, index), index)}</p>`);
  show(html`${warnings}${links}`, byId("summary-first"));
  for (const [name, { lines, table }] of Object.entries(report)) {
    const [heads, ...rows] = table;
    const notes = lines.filter((line) => !urgent.includes(line));
    const cells = rows.map((row) => row.map(cell));
    show(
      heads
        ? html`<table aria-labelledby="${name}-title">${headsAndRows(heads.map(textOf), cells)}</table>
            <p class="soft">${lines.map(textOf).join(" ")}</p>`
        : html`<ul class="points">${notes.map((line) => html`<li>${textOf(line)}</li>`)}</ul>`,
      byId(`${name}-body`),
    );
  }
}

/** @param {AssessedCluster["promises"]} rows @param {readonly Procedure[]} procedures */
function showAdvice(rows, procedures) {
  const items = rows.map(({ holds, guarantee, reason, advice }) => {
    const claim = withPeriod(t(`guarantees.${holds}.${guarantee}`, { reason }));
    const pointer = advice.find(({ code }) => code === "mycluster.advice.procedure");
    const causes = advice.filter((line) => line !== pointer);
    const link = pointer ? procedureLink(textOf(pointer), Number(pointer.facts?.number) - 1) : nothing;
    return html`<li><strong>${claim}</strong> ${joinSentences(causes.map(textOf))} ${link}</li>`;
  });
  const how = procedures.length ? html`<p class="soft">${t("mycluster.procedure.how")}</p>` : nothing;
  show(html`<ul class="points">${items}</ul>${procedures.map(procedure)}${how}`, byId("advice-body"));
  byId("advice").hidden = !rows.length;
}

/** @param {Procedure["title"]} title @param {number} index */
function nameOf(title, index) {
  return t("mycluster.procedure", { number: index + 1, title: title.map(textOf).join(" · ") });
}

/** It's a button, because the address's fragment holds the inputs. @param {string} text @param {number} index */
function procedureLink(text, index) {
  const goThere = () => {
    const details = byId(`procedure-${index}`);
    details.setAttribute("open", "");
    details.querySelector("summary")?.focus({ preventScroll: true });
    details.scrollIntoView();
  };
  return html`<button class="button link-button to-procedure" type="button" @click=${goThere}>${text}</button>`;
}

/** The price and the risks come before the steps. @param {Procedure} procedure @param {number} index */
function procedure({ title, better, worse, first, meanwhile, steps }, index) {
  return html`<details class="procedure" id="procedure-${index}" ?open=${index === 0}>
    <summary>${nameOf(title, index)}</summary>
    <div class="effects">${points("better", better.map(effect))}${points("worse", worse.map(effect))}</div>
    ${points("first", first.map(textOf))}
    ${points("meanwhile", meanwhile.map(textOf))}
    <h3>${t("mycluster.procedure.steps")}</h3>
    <ol>${steps.map(step)}</ol>
  </details>`;
}

/** @param {string} part of a procedure @param {unknown[]} items */
function points(part, items) {
  if (!items.length) return nothing;
  return html`<div data-points=${part}>
    <h3>${t(`mycluster.procedure.${part}`)}</h3>
    <ul class="points">${items.map((item) => html`<li>${item}</li>`)}</ul>
  </div>`;
}

/** @param {Effect} effect */
function effect({ labels, states }) {
  const about = labels.map(textOf).join(" · ");
  const [before, after] = states.map(textOf);
  return after ? html`${about && `${about}: `}${before} → <strong>${after}</strong>` : about;
}

/** @param {ProcedureStep} step */
function step({ text, commands }) {
  const code = html`<pre class="card small sunk" dir="ltr" translate="no">${commands.join("\n")}</pre>`;
  return html`<li>${textOf(text)} ${commands.length ? code : nothing}</li>`;
}

/** @param {Sentence} sentence */
function textOf({ code, facts }) {
  return t(code, facts);
}

/** Whether something works also has a sign and a color. @param {Sentence} sentence */
function cell(sentence) {
  const [, word = ""] = sentence.code.split(".works.");
  const text = textOf(sentence);
  if (sentence.code.includes(".case.")) return html`<span class="soft example">${text}</span>`;
  return word ? html`<span data-works=${word}><span aria-hidden="true">${SIGNS[word]}</span> ${text}</span>` : text;
}

/** Let the user choose where the client is. It's in the first one now. @param {string[]} names */
function offerDatacenters(names) {
  options(
    datacenter,
    names.toSorted().map((name) => [name, name]),
  );
  datacenter.value = names[0] ?? "";
  byId("datacenter-field").hidden = !names.length;
  byId("distance_ms-field").hidden = !names.length;
}

function openLink() {
  const inputs = new URLSearchParams(location.hash.slice(1));
  form.reset();
  offerDatacenters(inputs.getAll("datacenter"));
  for (const field of fields) field.value = inputs.get(field.name) ?? field.value;
  void assess().then(() => String(inputs) && reveal());
}

/** On a phone, the answer is below the form. */
function reveal() {
  if (answer.offsetTop > form.offsetTop) answer.scrollIntoView();
}

form.addEventListener("change", () => form.reportValidity() && assess());
form.addEventListener("submit", (event) => {
  event.preventDefault();
  void assess().then(reveal);
});
onClick("example", () => {
  keyspace.value = EXAMPLE;
  void assess();
});
onClick("copy", async () => {
  try {
    await copyUrl(location.href);
    toast(t("mycluster.copied"));
  } catch {
    toast(t("mycluster.copy_by_hand"));
  }
});
addEventListener("hashchange", () => location.hash === fragment || openLink());
openLink();
