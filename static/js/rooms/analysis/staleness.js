/**
 * How likely stale reads are: the model's curve for the current settings, measurements of the cluster, and the map of r
 * and w.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Cell, CurvePoint, Measured } from "../../draw/charts.js"
 * @import { ClusterState } from "../../wire.js"
 */
import { html } from "lit";
import { chart, heatMap, percent, span } from "../../draw/charts.js";
import { byId, isFolded, setText } from "../../lib/dom.js";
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

/** @implements {Part} */
export class Staleness {
  everyMs = 250;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("lab", HTMLElement);
    this.at = byId("staleness-at", HTMLInputElement);
    this.progress = byId("staleness-progress", HTMLProgressElement);
    this.work = byId("staleness-work", HTMLButtonElement);
    /** @type {CurvePoint[]} */
    this.curve = [];
    /** @type {Cell[]} */
    this.cells = [];
    /** @type {Measured[]} */
    this.measured = [];
    /** The settings of the current or requested curve. @type {ClusterState | null} */
    this.cluster = null;
    this.key = "";
    /** @type {AbortController | null} */
    this.working = null;
    this.waiting = 0;
    this.later = 0;
    this.isMeasuring = false;
    /** The last measurement: its room, the number of events by then, and its time. */
    this.last = { room: "", turns: -1, wall_ms: -Infinity };
    this.at.addEventListener("input", () => this.drawChart());
    this.work.addEventListener("click", () => (this.working ? this.stop() : void this.compute()));
    byId("staleness-again", HTMLButtonElement).addEventListener("click", () => void this.measure());
  }

  /** @param {View} view */
  draw({ scene, timeline, isLive }) {
    if (isFolded(this.box)) return;
    const cluster = { ...scene.cluster, r: readQuorumOf(scene.cluster) };
    const hasModel = uses(cluster, "w");
    for (const card of this.box.querySelectorAll("section")) card.hidden = hasModel === (card.id === "no-staleness");
    if (!hasModel) return;
    const { latency, n, r, w, strategy, write_to, read_from } = cluster;
    const key = [latency, n, r, w, strategy, write_to, read_from].join();
    if (key !== this.key) {
      const isFirst = this.key === "";
      this.key = key;
      this.cluster = cluster;
      setText(byId("staleness-about", HTMLElement), describe(cluster));
      this.drawMap();
      clearTimeout(this.waiting);
      this.waiting = setTimeout(() => void this.compute(), isFirst ? 0 : SETTLE_MS);
    }
    if (this.isMeasuring) return;
    const isNew = this.last.room !== this.app.run.room;
    const isOld = isLive && this.last.turns !== timeline.turns.length;
    if (isNew || (isOld && this.app.playhead.wall_ms() - this.last.wall_ms >= MEASURE_MS)) void this.measure();
    // Measure again later, even if nothing else happens.
    else if (isOld) this.comeBack();
  }

  comeBack() {
    this.later ||= setTimeout(() => {
      this.later = 0;
      this.app.redraw();
    }, MEASURE_MS / 4);
  }

  /** Request the curve and the map, and show results as they arrive. */
  async compute() {
    const { cluster } = this;
    if (!cluster) return;
    this.stop();
    const working = new AbortController();
    this.working = working;
    this.showWork(0);
    const { latency, n, r, w } = cluster;
    const trials = String(Math.round(SAMPLES / n));
    const query = new URLSearchParams({ latency, n: String(n), r: String(r), w: String(w), trials });
    /** @type {Cell[]} */
    const cells = [];
    try {
      for await (const line of lines(`staleness?${query}`, { signal: working.signal })) {
        if (working !== this.working) return;
        if (line.error) throw new Error(line.error.sentence);
        if (line.progress !== undefined) this.progress.value = line.progress;
        if (line.cells) cells.push(...line.cells);
        if (cells.length === n * n && cells !== this.cells) {
          this.cells = cells;
          this.drawMap();
        }
        if (line.curve) this.showCurve(line);
      }
      this.working = null;
      this.showWork(null);
    } catch (error) {
      if (working !== this.working) return;
      this.working = null;
      this.showWork(null, /** @type {Error} */ (error).message);
    }
  }

  stop() {
    const { working } = this;
    if (!working) return;
    this.working = null;
    working.abort();
    this.showWork(null, t("staleness.stopped"));
  }

  /** @param {number | null} progress null: nothing is being computed @param {string} [state] */
  showWork(progress, state = "") {
    this.progress.hidden = progress === null;
    this.progress.value = progress ?? 0;
    setText(this.work, t(progress === null ? "staleness.compute" : "staleness.stop"));
    setText(byId("staleness-state", HTMLElement), state);
  }

  /** @param {{ curve: CurvePoint[], t_visibility_ms: number, read_ms: number, write_ms: number }} found */
  showCurve({ curve, t_visibility_ms, read_ms, write_ms }) {
    this.curve = curve;
    this.at.max = String(curve.length - 1);
    setText(
      byId("staleness-sum", HTMLElement),
      t("staleness.sum", { visible: span(t_visibility_ms), read: span(read_ms), write: span(write_ms) }),
    );
    const row = (/** @type {CurvePoint} */ [ms, share, margin]) =>
      html`<tr><th scope="row">${span(ms)}</th><td>${percent(share)}</td><td>± ${percent(margin)}</td></tr>`;
    show(curve.map(row), byId("staleness-rows", HTMLElement));
    this.drawChart();
  }

  /** After n has changed, the old map stays until the new one has arrived. */
  drawMap() {
    const { cells, cluster, app } = this;
    if (!cluster || cells.length !== cluster.n ** 2) return;
    const map = heatMap(cells, cluster, (quorums) => void app.actions.configure(quorums));
    show(map, byId("staleness-map", HTMLElement));
  }

  /** Draw the curve, and show its value at the slider's position. */
  drawChart() {
    const point = this.curve[Number(this.at.value)];
    if (!point) return;
    const [ms, share, margin] = point;
    const text = t("staleness.reading", { at: span(ms), share: percent(share), margin: percent(margin) });
    setText(byId("staleness-reading", HTMLElement), text);
    this.at.setAttribute("aria-valuetext", text);
    const choose = (/** @type {number} */ place) => {
      this.at.value = String(place);
      this.drawChart();
    };
    show(chart(this.curve, this.measured, point, choose), byId("staleness-chart", HTMLElement));
  }

  /** Measure how fresh the cluster's reads have been. */
  async measure() {
    const { run, timeline, playhead } = this.app;
    this.isMeasuring = true;
    this.last = { room: run.room, turns: timeline.turns.length, wall_ms: playhead.wall_ms() };
    // This request needs only the measurements, so keep the model's part minimal.
    const query = new URLSearchParams({ n: "1", r: "1", w: "1", trials: "1", room: run.room });
    try {
      for await (const line of lines(`staleness?${query}`)) {
        if (line.error) throw new Error(line.error.sentence);
        if (line.measured) this.showMeasured(line.measured);
      }
    } catch (error) {
      setText(byId("staleness-measured", HTMLElement), /** @type {Error} */ (error).message);
    }
    this.isMeasuring = false;
    this.comeBack();
  }

  /** @param {Measured[]} measured */
  showMeasured(measured) {
    this.measured = measured;
    const fresh = measured.filter((read) => read.fresh).length;
    setText(
      byId("staleness-measured", HTMLElement),
      measured.length ? t("staleness.measured", { fresh, count: measured.length }) : t("staleness.measured_none"),
    );
    this.drawChart();
  }
}

/** Describe the settings, and where the model differs from the cluster. @param {ClusterState} cluster */
function describe(cluster) {
  const { n, r, w, latency, write_to, read_from } = cluster;
  const about = t("staleness.about", { n, r, w, latency: textOr(`setting.latency.is_${latency}`, latency) });
  if (protocolOf(cluster).has_leader) return `${about} ${t("staleness.led")}`;
  return write_to === "all" && read_from === "all" ? about : `${about} ${t("staleness.not_all")}`;
}
