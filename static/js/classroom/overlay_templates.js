/**
 * How the class sees each of the teacher's overlays, apart from Show me, which has its own dialog.
 *
 * @import { App, View } from "../app.js"
 * @import { ChartContent, OverlayContent, SharedOverlay } from "../wire.js"
 *
 * @typedef {(view: View, shown: SharedOverlay, content: OverlayContent["content"] | null) => unknown} Template
 */
import { html, nothing } from "lit";
import { explainedSide } from "../app.js";
import { chart, heatMap } from "../draw/charts.js";
import { t } from "../lib/words.js";
import { describe, measuredText, readingText } from "../rooms/analysis/staleness.js";
import { isDespiteStale, titleOf } from "../rooms/analysis/verdict.js";
import { reasonText, witnessText } from "../rooms/analysis/verdict_reason.js";
import { ClientControls } from "../rooms/inspector/clients.js";
import { contentOf } from "../rooms/inspector/inspector_things.js";
import { whyText } from "../rooms/inspector/why.js";

const doNothing = () => {};

/** @param {App} app @returns {Record<Exclude<SharedOverlay["kind"], "show_me">, Template>} */
export function templatesFor(app) {
  const clients = new ClientControls(app);
  return {
    card: (view, shown) => card(app, clients, view, shown),
    verdict,
    chart: (_view, shown, content) => content?.kind === "chart" && staleness(content, shown),
  };
}

/** @param {App} app @param {ClientControls} clients @param {View} pageView @param {SharedOverlay} shown */
function card(app, clients, pageView, { sections }) {
  const view = explainedSide(pageView);
  const { thing } = view.selection;
  if (!thing) return null;
  const controls = { redraw: doNothing, close: doNothing, enter: async () => {} };
  const { title, summary, body, exists } = contentOf(
    { app, clients, open: new Set(sections), input: {}, ...controls },
    view,
    thing,
  );
  const why = thing.kind === "operation" && exists ? html`<div class="why">${whyText(view, thing)}</div>` : nothing;
  return html`<h2>${title} <span class="soft">${summary}</span></h2>${body}${why}`;
}

/** @param {View} view */
function verdict(view) {
  const state = view.scene.verdict;
  if (!state) return null;
  const witnesses = state.witness.map((id) => html`<li>${witnessText(view, id)}</li>`);
  return html`<h2>${titleOf(state.word, view)}</h2>
    ${reasonText(state, view, isDespiteStale(state.word, view))}
    ${witnesses.length ? html`<ul class="solution" aria-label=${t("verdict.witness")}>${witnesses}</ul>` : nothing}`;
}

/** @param {ChartContent} content @param {SharedOverlay} shown */
function staleness(content, { sections = [], place = 0 }) {
  return sections.includes("map") ? quorumMap(content) : curve(content, place);
}

/** @param {ChartContent} content @param {number} place the marked point */
function curve(content, place) {
  const points = content.curve?.curve ?? [];
  const point = points[place];
  const heading = html`<h2>${t("staleness.title")}</h2><p class="soft">${describe(content.cluster)}</p>`;
  if (!point) return [heading, html`<p>${t("live.loading")}</p>`];
  return html`${heading}
    <div class="chart">${chart(points, content.bins, point, doNothing)}</div>
    <ul class="chart-key">
      <li><span class="key-line" aria-hidden="true"></span>${t("staleness.key_model")}</li>
      <li><span class="key-dot" aria-hidden="true"></span>${t("staleness.key_measured")}</li>
    </ul>
    <p><b>${readingText(point)}</b></p>
    <p>${measuredText(content)}</p>`;
}

/** @param {ChartContent} content */
function quorumMap({ cells, cluster }) {
  const isComplete = cells.length === cluster.n ** 2;
  const map = html`<div class="map-box"><table class="map">${isComplete ? heatMap([...cells], cluster, doNothing) : nothing}</table></div>`;
  return html`<h2>${t("map.title")}</h2>${map}<p class="soft">${t("map.how")}</p>`;
}
