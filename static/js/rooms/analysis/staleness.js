/**
 * How likely stale reads are: the model's curve for the current settings, measurements of the cluster, and the map of r
 * and w.
 *
 * @import { App, Overlay, Part, View } from "../../app.js"
 * @import { CurvePoint } from "../../draw/charts.js"
 * @import { ChartContent, ClusterState, MeasuredRead, QuorumStaleness, StalenessCurve } from "../../wire.js"
 */
import { html } from "lit";
import { binned, chart, heatMap, percent, span } from "../../draw/charts.js";
import { byId, isFolded, isRendered, setText } from "../../lib/dom.js";
import { protocolOf, readQuorumOf, uses } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { t, textOr } from "../../lib/words.js";
import { lines } from "../../model/history.js";

/** Trials times replicas. That takes a server about a second, and a browser without one a few. */
const SAMPLES = 100_000;
/** Wait this long after a change, because the user may still be moving a slider. */
const SETTLE_MS = 600;
/** Shortest time between two measurements of the cluster's reads. */
const MEASURE_MS = 4000;
/** A measurement replays the whole run, and traffic goes on for hours. So the run has to grow by this factor first. */
const TRAFFIC_GROWTH = 1.25;
const CURVE_PARTS = ["staleness-chart", "staleness-reading", "staleness-sum", "staleness-rows"];
const MAP_PARTS = ["staleness-map", "map-all-fresh"];

/** @implements {Part} */
export class Staleness {
  everyMs = 250;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("lab", HTMLElement);
    this.timeSlider = byId("staleness-at", HTMLInputElement);
    this.progress = byId("staleness-progress", HTMLProgressElement);
    this.computeButton = byId("staleness-work", HTMLButtonElement);
    /** @type {StalenessCurve | null} */
    this.prediction = null;
    /** @type {QuorumStaleness[]} */
    this.cells = [];
    /** @type {MeasuredRead[]} */
    this.measured = [];
    /** The settings of the current or requested curve. @type {ClusterState | null} */
    this.cluster = null;
    this.settingsKey = "";
    /** @type {AbortController | null} */
    this.computation = null;
    this.computeTimer = 0;
    this.redrawTimer = 0;
    this.isMeasuring = false;
    /** The last measurement: its room, the number of events by then, its moment in the run, and its time. */
    this.lastMeasurement = { room: "", turns: -1, at_us: 0, wall_ms: -Infinity };
    /** All of that, for a class. @type {ChartContent | null} */
    this.content = null;
    /** A projector has room for one of the two: the one that the user has pointed at last. */
    this.sections = { curve: byId("staleness"), map: byId("quorum-map") };
    this.section = "curve";
    for (const [name, section] of Object.entries(this.sections)) {
      for (const type of ["pointermove", "focusin"]) section.addEventListener(type, () => this.share(name));
    }
    this.timeSlider.addEventListener("input", () => this.drawChart());
    this.computeButton.addEventListener("click", () => (this.computation ? this.stop() : void this.compute()));
    byId("staleness-again", HTMLButtonElement).addEventListener("click", () => void this.measure());
  }

  /** @returns {Overlay | null} */
  get overlay() {
    const { content, section, sections } = this;
    if (!content || !isRendered(sections.curve)) return null;
    const turnTo = (/** @type {keyof typeof sections} */ name) => {
      sections[name].scrollIntoView({ block: "start" });
      this.share(name);
    };
    const close = () => {
      byId("measure", HTMLDetailsElement).open = false;
      this.share("curve");
    };
    const toMap = { label: t("live.next", { title: t("map.title") }), go: () => turnTo("map") };
    return {
      element: this.box,
      shown: { kind: "chart", sections: [section], place: Number(this.timeSlider.value) },
      content,
      close,
      ...(section === "curve" ? { next: toMap } : { back: () => turnTo("curve") }),
    };
  }

  /** @param {string} section */
  share(section) {
    this.section = section;
    this.app.wake();
  }

  /** Collect the numbers that are on screen, after one of them has changed. */
  updateContent() {
    const { cluster, prediction: curve, cells, measured } = this;
    if (!cluster) return;
    const bins = binned(measured, curve?.curve ?? []);
    const fresh_reads = measured.filter((read) => read.fresh).length;
    this.content = { kind: "chart", cluster, curve, cells, bins, reads: measured.length, fresh_reads };
    this.app.wake();
  }

  /** @param {View} view */
  draw({ scene, timeline, isLive, at_us }) {
    if (isFolded(this.box)) return;
    const cluster = { ...scene.cluster, r: readQuorumOf(scene.cluster) };
    const hasModel = uses(cluster, "w");
    for (const card of this.box.querySelectorAll("section")) {
      card.hidden = card.id === "no-staleness" ? hasModel : !hasModel;
    }
    if (!hasModel) return;
    const settingsKey = `${modelQuery(cluster)} ${describe(cluster)}`;
    if (settingsKey !== this.settingsKey) {
      const isFirst = this.settingsKey === "";
      this.settingsKey = settingsKey;
      this.forgetOtherThan(cluster);
      this.cluster = cluster;
      this.updateContent();
      setText(byId("staleness-about", HTMLElement), describe(cluster));
      this.drawMap();
      clearTimeout(this.computeTimer);
      this.computeTimer = setTimeout(() => void this.compute(), isFirst ? 0 : SETTLE_MS);
    }

    // Without traffic, every new read is measured automatically.
    byId("staleness-again", HTMLElement).hidden = !scene.traffic;
    if (this.isMeasuring) return;
    const isNewRoom = this.lastMeasurement.room !== this.app.run.room;
    const { turns, at_us: measured_us } = this.lastMeasurement;
    const hasGrown = scene.traffic ? at_us >= measured_us * TRAFFIC_GROWTH : turns !== timeline.turns.length;
    const isOutdated = isLive && hasGrown;
    byId("staleness-scope", HTMLElement).hidden = scene.strip === null;
    const isDue = this.app.playhead.wall_ms() - this.lastMeasurement.wall_ms >= MEASURE_MS;
    if (isNewRoom || (isOutdated && isDue)) void this.measure();
    // Measure again later, even if nothing else happens.
    else if (isOutdated) this.redrawLater();
  }

  /** Hide the results that aren't about these settings. The map has all r and w. @param {ClusterState} cluster */
  forgetOtherThan(cluster) {
    this.computation?.abort();
    this.prediction = null;
    markOutdated(CURVE_PARTS, true);
    if (this.cluster && mapKey(this.cluster) === mapKey(cluster)) return;
    this.cells = [];
    markOutdated(MAP_PARTS, true);
  }

  redrawLater() {
    this.redrawTimer ||= setTimeout(() => {
      this.redrawTimer = 0;
      this.app.redraw();
    }, MEASURE_MS / 4);
  }

  /** Request the curve and the map, and show results as they arrive. */
  async compute() {
    const { cluster } = this;
    if (!cluster) return;
    this.stop();
    const computation = new AbortController();
    this.computation = computation;
    this.showProgress(0);
    let problem = "";
    try {
      await this.streamModel(cluster, computation.signal);
    } catch (error) {
      problem = /** @type {Error} */ (error).message;
    }
    if (computation.signal.aborted) return;
    this.computation = null;
    this.showProgress(null, problem);
  }

  /**
   * Show each line of the server's answer, and throw its refusal.
   *  @param {ClusterState} cluster  @param {AbortSignal} signal
   */
  async streamModel(cluster, signal) {
    const { n } = cluster;
    const query = modelQuery(cluster);
    /** @type {QuorumStaleness[]} */
    const cells = [];
    for await (const line of lines(`staleness?${query}`, { signal })) {
      if (signal.aborted) return;
      if (line.error) throw new Error(line.error.sentence);
      if (line.progress !== undefined) this.progress.value = line.progress;
      if (line.cells) cells.push(...line.cells);
      const isMapComplete = cells.length === n * n;
      if (isMapComplete && cells !== this.cells) {
        this.cells = cells;
        this.updateContent();
        this.drawMap();
      }
      if (line.curve) this.showCurve(line);
    }
  }

  stop() {
    const { computation } = this;
    if (!computation) return;
    this.computation = null;
    computation.abort();
    this.showProgress(null, t("staleness.stopped"));
  }

  /** @param {number | null} progress null: nothing is being computed @param {string} [state] */
  showProgress(progress, state = "") {
    this.progress.hidden = progress === null;
    this.progress.value = progress ?? 0;
    setText(this.computeButton, t(progress === null ? "staleness.compute" : "staleness.stop"));
    setText(byId("staleness-state", HTMLElement), state);
  }

  /** @param {StalenessCurve} prediction */
  showCurve(prediction) {
    const { curve } = prediction;
    this.prediction = prediction;
    markOutdated(CURVE_PARTS, false);
    this.updateContent();
    this.timeSlider.max = String(curve.length - 1);
    setText(byId("staleness-sum", HTMLElement), sumText(prediction));
    const row = (/** @type {CurvePoint} */ [ms, share, margin]) =>
      html`<tr><th scope="row">${span(ms)}</th><td>${percent(share)}</td><td>± ${percent(margin)}</td></tr>`;
    show(curve.map(row), byId("staleness-rows", HTMLElement));
    this.drawChart();
  }

  drawMap() {
    const { cells, cluster, app } = this;
    if (!cluster || cells.length !== cluster.n ** 2) return;
    const map = heatMap(cells, cluster, (quorums) => void app.actions.configure(quorums));
    show(map, byId("staleness-map", HTMLElement));
    markOutdated(MAP_PARTS, false);
    const isAlwaysFresh = cluster.n > 1 && cells.every(({ fresh }) => fresh === 1);
    byId("map-all-fresh", HTMLElement).hidden = !isAlwaysFresh || cluster.datacenters.length > 0;
  }

  /** Draw the curve, and show its value at the slider's position. */
  drawChart() {
    const curve = this.prediction?.curve ?? [];
    const point = curve[Number(this.timeSlider.value)];
    if (!point) return;
    const text = readingText(point);
    setText(byId("staleness-reading", HTMLElement), text);
    this.timeSlider.setAttribute("aria-valuetext", text);
    const choose = (/** @type {number} */ index) => {
      this.timeSlider.value = String(index);
      this.drawChart();
    };
    show(chart(curve, this.content?.bins ?? [], point, choose), byId("staleness-chart", HTMLElement));
  }

  /** Measure how fresh the cluster's reads have been. */
  async measure() {
    const { run, timeline, playhead } = this.app;
    this.lastMeasurement = {
      room: run.room,
      turns: timeline.turns.length,
      at_us: playhead.present(),
      wall_ms: playhead.wall_ms(),
    };
    // A sandbox that no one has changed has no room yet.
    if (!run.room) return this.showMeasured([]);
    this.isMeasuring = true;
    // This request needs only the measurements, so keep the model's part minimal.
    const query = new URLSearchParams({ n: "1", r: "1", w: "1", trials: "1", room: run.room });
    try {
      for await (const line of lines(`staleness?${query}`)) {
        if (line.error) throw new Error(line.error.sentence);
        if (line.measured) this.showMeasured(line.measured);
      }
    } catch (error) {
      this.showMeasured([]);
      setText(byId("staleness-measured", HTMLElement), /** @type {Error} */ (error).message);
    }
    this.isMeasuring = false;
    this.redrawLater();
  }

  /** @param {MeasuredRead[]} measured */
  showMeasured(measured) {
    this.measured = measured;
    this.updateContent();
    if (this.content) setText(byId("staleness-measured", HTMLElement), measuredText(this.content));
    this.drawChart();
  }
}

/** @param {CurvePoint} point */
export function readingText([ms, share, margin]) {
  return t("staleness.reading", { at: span(ms), share: percent(share), margin: percent(margin) });
}

/** @param {StalenessCurve} prediction */
function sumText({ t_visibility_ms, read_ms, write_ms }) {
  return t("staleness.sum", { visible: span(t_visibility_ms), read: span(read_ms), write: span(write_ms) });
}

/** @param {ChartContent} content */
export function measuredText({ reads, fresh_reads }) {
  return reads ? t("staleness.measured", { fresh: fresh_reads, count: reads }) : t("staleness.measured_none");
}

/** Several data centers replace the distance, and the model doesn't have them. @param {ClusterState} cluster */
const distanceOf = ({ distance_us, datacenters }) => (datacenters.length > 1 ? 0 : distance_us);

/** Return the settings that the model has. @param {ClusterState} cluster */
function modelQuery(cluster) {
  const { latency, n, r, w, nodes } = cluster;
  const distance_us = distanceOf(cluster);
  const settings = { latency, n, r, w, ...(distance_us && { distance_us, nodes }), trials: Math.round(SAMPLES / n) };
  return new URLSearchParams(Object.entries(settings).map(([name, value]) => [name, String(value)]));
}

/** Return the settings that the map depends on. @param {ClusterState} cluster */
const mapKey = (cluster) => String(modelQuery({ ...cluster, r: 1, w: 1 }));

/** @param {string[]} ids @param {boolean} isOutdated */
function markOutdated(ids, isOutdated) {
  for (const id of ids) byId(id).toggleAttribute("data-outdated", isOutdated);
}

/** Describe the settings, and where the model differs from the cluster. @param {ClusterState} cluster */
export function describe(cluster) {
  const { n, r, w, nodes, latency } = cluster;
  const distance_us = distanceOf(cluster);
  const sentences = [
    t("staleness.about", { n, r, w, latency: textOr(`setting.latency.is_${latency}`, latency) }),
    distance_us && t("staleness.distance", { distance_us }),
    distance_us && n < nodes && t("staleness.any_key"),
    difference(cluster),
  ];
  return sentences.filter(Boolean).join(" ");
}

/** Return the most important thing that the model leaves out, if any. @param {ClusterState} cluster */
function difference(cluster) {
  const { has_leader, has_coordinator } = protocolOf(cluster);
  if (has_leader) return t("staleness.led");
  if (cluster.datacenters.length > 1) return t("staleness.no_datacenters");
  if (cluster.write_to !== "all" || cluster.read_from !== "all") return t("staleness.not_all");
  return has_coordinator && distanceOf(cluster) ? t("staleness.coordinated") : "";
}
