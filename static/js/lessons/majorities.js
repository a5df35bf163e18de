/**
 * Two quorums over five nodes, to drag apart. Each is a slider, so the keyboard and screen readers can move it, too.
 *
 * @import { Value } from "../model/values.js"
 * @typedef {"write" | "read"} QuorumKind
 */
import { html, render } from "lit";
import { valueChip } from "../draw/values.js";
import { announcedLater } from "../lib/templates.js";
import { listed, t } from "../lib/words.js";
import { paletteOf } from "../model/values.js";

const NODES = ["n1", "n2", "n3", "n4", "n5"];
/** How far a quorum follows the pointer past the last node, in nodes. Then it springs back. */
const GIVE = 0.12;
/** @type {Record<string, number>} */
const KEYS = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, Home: -NODES.length, End: NODES.length };

/** Each quorum's first node, and how many it has. While it's dragged, it can start between two nodes. */
const quorums = { write: { start: 1, size: 3 }, read: { start: 1, size: 3 } };

/** @type {Value} */
const older = { text: "nut", version: "v1", style: 0 };
/** @type {Value} */
const newer = { text: "pear", version: "v2", style: 1 };

/** @param {QuorumKind} side */
const lastStart = (side) => NODES.length - quorums[side].size;

/** @param {QuorumKind} side */
function nodesOf(side) {
  const first = Math.round(quorums[side].start);
  return NODES.slice(first, first + quorums[side].size);
}

/** @param {HTMLElement} box @param {DOMStringMap} options @param {{ timeline: object }} run */
export function draw(box, { follows = "" }, { timeline }) {
  follow(follows);
  const palette = paletteOf(timeline);
  palette.show(new Set([...palette.styles.keys(), newer.text, older.text]));
  for (const value of [older, newer]) value.style = palette.styleOf(value.text);
  show(box);
}

/** Take the `data-position` of the figure on another page, if it's valid. @param {string} position */
function follow(position) {
  const [, writeStart, readStart, readSize] = position.match(/^([0-2]) ([0-3]) ([23])$/) ?? [];
  if (!readSize) return;
  quorums.write.start = Number(writeStart);
  quorums.read = { start: Number(readStart), size: Number(readSize) };
}

/** @param {HTMLElement} box */
function show(box) {
  const writeNodes = nodesOf("write");
  const readNodes = nodesOf("read");
  const shared = writeNodes.filter((node) => readNodes.includes(node));
  const sizes = { w: writeNodes.length, r: readNodes.length, n: NODES.length };
  const node = (/** @type {string} */ id) =>
    html`<li ?data-both=${shared.includes(id)}><b>${id}</b>
      ${valueChip(writeNodes.includes(id) ? newer : older)}
      <small>${t("figure.both")}</small></li>`;
  const resize = (/** @type {number} */ size) => {
    quorums.read.size = size;
    moveQuorum(box, "read", quorums.read.start);
  };
  const choice = (/** @type {number} */ size) =>
    html`<button class="button" type="button" aria-pressed=${size === sizes.r}
      @click=${() => resize(size)}>${t("figure.nodes", {}, size)}</button>`;
  render(
    html`<p class="majorities-result" ${announcedLater}><strong>${t(shared.length ? "figure.shared" : "figure.apart", { nodes: listed(shared) })}</strong>
        ${t(sizes.w + sizes.r > sizes.n ? "figure.overlap" : "figure.gap", sizes)}</p>
      <div class="majorities">${area(box, "write")}${area(box, "read")}<ol>${NODES.map(node)}</ol></div>
      <p role="group" aria-label=${t("figure.size")}>${t("figure.size")} ${[3, 2].map(choice)}</p>`,
    box,
  );
  box.dataset.position = [quorums.write.start, quorums.read.start, quorums.read.size].map(Math.round).join(" ");
  box.dataset.sizes = JSON.stringify({ n: sizes.n, w: sizes.w, r: sizes.r });
  for (const [side, { start, size }] of Object.entries(quorums)) {
    box.style.setProperty(`--${side}-start`, String(start));
    box.style.setProperty(`--${side}-size`, String(size));
  }
}

/** @param {HTMLElement} box @param {QuorumKind} side @param {number} start @param {number} [give] */
function moveQuorum(box, side, start, give = 0) {
  quorums[side].start = Math.max(-give, Math.min(lastStart(side) + give, start));
  show(box);
}

/** @param {HTMLElement} box @param {QuorumKind} side */
function area(box, side) {
  const { start, size } = quorums[side];
  const press = (/** @type {KeyboardEvent} */ event) => {
    const distance = KEYS[event.key];
    if (!distance) return;
    event.preventDefault();
    // The same keys move the page through time.
    event.stopPropagation();
    moveQuorum(box, side, start + distance);
  };
  const grab = (/** @type {PointerEvent & { currentTarget: HTMLElement }} */ { currentTarget, pointerId, clientX }) => {
    const node_px = currentTarget.offsetWidth / size;
    currentTarget.setPointerCapture(pointerId);
    currentTarget.onpointermove = (move) => moveQuorum(box, side, start + (move.clientX - clientX) / node_px, GIVE);
    currentTarget.onlostpointercapture = () => {
      currentTarget.onpointermove = null;
      moveQuorum(box, side, Math.round(quorums[side].start));
    };
  };
  return html`<div data-quorum=${side} data-color=${newer.style} role="slider" tabindex="0" aria-label=${t(`figure.${side}`)} aria-valuemin="0"
    aria-valuemax=${lastStart(side)} aria-valuenow=${Math.round(start)} aria-valuetext=${listed(nodesOf(side))}
    @keydown=${press} @pointerdown=${grab}><span>${t(`figure.${side}`)}</span></div>`;
}
