/**
 * A history: one row of bars for each client, and below them what one computer would have. Each bar is a slider for its
 * point. In a proof, it's a button.
 *
 * @import { DrawnBar, HistoryPicture, ValueSpan } from "../wire.js"
 * @import { Targets } from "./targets.js"
 */
import { html, nothing } from "lit";
import { clamp } from "../draw/geometry.js";
import { style } from "../lib/templates.js";
import { clientName, sampleText, t } from "../lib/words.js";
import { VALUES } from "../model/values.js";

/** @type {Record<string, number>} */
const KEYS = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
  Home: -Infinity,
  End: Infinity,
  Enter: 0,
  " ": 0,
};
/** A shorter span has no room for its value's name. */
const NAMED_MIN = 5;

/** @param {HistoryPicture} picture @param {Targets} targets */
export function history(picture, targets) {
  const { end, bars, spans, first_value, is_proving } = picture;
  const clients = [...new Set(bars.map(({ client }) => client))].sort();
  const percent = (/** @type {number} */ time) => `${(100 * time) / end}%`;
  const during = (/** @type {{ start: number, end: number }} */ span) =>
    style("inset-inline", `${percent(span.start)} ${percent(end - span.end)}`);
  const rowOf = (/** @type {DrawnBar} */ { client }) => style("--row", clients.indexOf(client));

  const bar = (/** @type {DrawnBar} */ drawn, /** @type {number} */ place) => {
    const target = String(place);
    const { client, writes, value, point, is_in_proof } = drawn;
    const does = t(writes ? "worksheet.history.writes" : "worksheet.history.reads");
    const label = t("worksheet.history.bar", {
      client: clientName(client),
      does,
      value,
      start: drawn.start,
      end: drawn.end,
    });
    const position = point === null ? t("worksheet.history.no_point") : t("worksheet.history.point", { point });
    const ofSlider = (/** @type {unknown} */ attribute) => (is_proving ? nothing : attribute);
    const input = new BarInput(drawn, (tap) => targets.has(target) && targets.send?.(target + tap), is_proving);
    return html`<div class="history-bar" ${during(drawn)} ${rowOf(drawn)} ${style("--point", input.share(point))}
      role=${is_proving ? "button" : "slider"} tabindex=${targets.has(target) ? 0 : -1} aria-label=${label}
      aria-disabled=${!targets.has(target)} aria-pressed=${is_proving ? is_in_proof : nothing}
      aria-valuemin=${ofSlider(drawn.start + 1)} aria-valuemax=${ofSlider(drawn.end - 1)}
      aria-valuenow=${ofSlider(point ?? input.middle)} aria-valuetext=${ofSlider(position)}
      data-target=${target} data-color=${VALUES.indexOf(value)} data-verdict=${targets.verdictOn(target)}
      ?data-writes=${writes} ?data-has-point=${point !== null}
      @keydown=${input.press} @pointerdown=${input.grab} @click=${input.click}><span>${does} <b>${sampleText(value)}</b></span><i></i></div>`;
  };
  const line = (/** @type {DrawnBar} */ drawn) =>
    drawn.point === null
      ? nothing
      : html`<i class="history-line" ${style("left", percent(drawn.point))} ${rowOf(drawn)}
          data-color=${VALUES.indexOf(drawn.value)} ?data-writes=${drawn.writes} data-fits=${drawn.fits ?? nothing}></i>`;
  const proof = (/** @type {DrawnBar} */ drawn) =>
    drawn.is_in_proof ? html`<i class="history-proof" ${during(drawn)}></i>` : nothing;
  const span = (
    /** @type {ValueSpan} */ stored,
  ) => html`<b ${during(stored)} data-color=${VALUES.indexOf(stored.value)}><span
    class=${stored.end - stored.start < NAMED_MIN ? "unseen" : ""}>${sampleText(stored.value)}</span></b>`;

  return html`<div class="history-rows" ${style("--rows", clients.length)}>
    <div class="history-clients" aria-hidden="true">${clients.map((client) => html`<b>${clientName(client)}</b>`)}</div>
    <div class="history-track">${bars.map(proof)}${bars.map(line)}${bars.map(bar)}</div>
    <p class="history-spans">${spans.length ? spans.map(span) : t("worksheet.history.at_first", { value: first_value })}</p>
    <p class="history-axis"><span>${t("worksheet.history.one_copy")}</span><span aria-hidden="true">${t("worksheet.history.time")}</span></p>
  </div>`;
}

/** Turns what a pointer or the keyboard does on a bar into a tap. */
class BarInput {
  /** @param {DrawnBar} bar @param {(position: string) => unknown} send @param {boolean} isButton */
  constructor(bar, send, isButton) {
    this.bar = bar;
    this.send = send;
    this.isButton = isButton;
    this.middle = Math.floor((bar.start + bar.end) / 2);
  }

  /** @param {number | null} time */
  share(time) {
    const { start, end } = this.bar;
    return `${(100 * ((time ?? start) - start)) / (end - start)}%`;
  }

  /** @param {number} time */
  inside(time) {
    return clamp(Math.round(time), this.bar.start + 1, this.bar.end - 1);
  }

  /** @param {number} time */
  place(time) {
    this.send(this.isButton ? "" : `-${this.inside(time)}`);
  }

  /** @param {KeyboardEvent & { currentTarget: HTMLElement }} event */
  press = (event) => {
    const distance = KEYS[event.key];
    if (distance === undefined || (this.isButton && distance !== 0)) return;
    event.preventDefault();
    // The same keys move the page through time, and a class to its next step.
    event.stopPropagation();
    // Earlier presses may not have their answer yet.
    const { dataset } = event.currentTarget;
    const isWaiting = event.currentTarget.closest("[aria-busy=true]") !== null;
    const from = isWaiting && dataset.pressed ? Number(dataset.pressed) : (this.bar.point ?? this.middle);
    dataset.pressed = String(this.inside(from + distance));
    this.place(from + distance);
  };

  /** Let the point follow the pointer. Where it's dropped is the tap. @param {PointerEvent & { currentTarget: HTMLElement }} event */
  grab = (event) => {
    const element = event.currentTarget;
    if (this.isButton || element.ariaDisabled === "true" || event.button !== 0) return;
    const { left, width } = element.getBoundingClientRect();
    const { start, end, point } = this.bar;
    const timeOf = (/** @type {PointerEvent} */ { clientX }) => start + ((end - start) * (clientX - left)) / width;
    const move = (/** @type {number | null} */ time) => element.style.setProperty("--point", this.share(time));
    element.setPointerCapture(event.pointerId);
    element.dataset.dragged = "";
    move(this.inside(timeOf(event)));
    element.onpointermove = (moved) => move(this.inside(timeOf(moved)));
    element.onpointerup = (dropped) => this.place(timeOf(dropped));
    element.onpointercancel = () => move(point);
    element.onlostpointercapture = () => {
      element.onpointermove = element.onpointerup = null;
      delete element.dataset.dragged;
    };
  };

  /** A screen reader clicks without a pointer. @param {MouseEvent} event */
  click = ({ detail }) => {
    if (this.isButton || detail === 0) this.place(this.bar.point ?? this.middle);
  };
}
