/**
 * The view that says why a key lives where it does: the hash ring, and a table of who stores what. The engine does the
 * hashing. A walk goes clockwise from the chosen key to its replicas. A key's `earlier` replicas are those before the
 * latest change of the cluster; []: the key hasn't moved.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Point } from "../draw/geometry.js"
 * @import { Picture } from "../model/picture_types.js"
 * @import { KeyPlacement, RingWalk } from "../wire.js"
 */
import { html, nothing, svg } from "lit";
import { center, xy } from "../draw/geometry.js";
import { around, label, pill, plate, rect, valueBox } from "../draw/labels.js";
import { protocolOf } from "../lib/protocols.js";
import { show } from "../lib/templates.js";
import { joinSentences, listed, sampleText, t, withPeriod } from "../lib/words.js";
import { pictureOf } from "../model/picture.js";
import { inOrder } from "../model/quorums.js";
import { colorOf } from "../model/values.js";
import { Lookup } from "./lookup.js";

const RADIUS = 160;
const CARD = { width: 98, height: 62 };
/** How many nodes fit on the ring: evenly spaced, and at their true places. */
const SPACED_MAX = 9;
const TO_SCALE_MAX = 8;
/** The names of keys that are closer than this would overlap. */
const CLOSE_DEGREES = 14;

/** @implements {Part} */
export class Ring {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Lookup<RingWalk>} */
    this.lookup = new Lookup(app);
    this.box = app.element("ring");
    /** How many changes the run had when the answer was last in doubt. */
    this.changes = 0;
  }

  /** @param {View} view */
  draw(view) {
    const { app } = this;
    const { scene, timeline, at_us } = view;
    const { cluster, nodes, key, records } = scene;
    const { answer: walk, problem } = this.lookup;
    // No change says when a key has finished moving. So an answer only holds from its moment on, and if none moves.
    if (walk && (walk.is_moving || at_us < walk.at_us)) this.changes = timeline.changesBy(at_us);
    const nodeIds = nodes.map(({ id }) => id);
    const keyCount = new Set(records.map((record) => record.key)).size;
    const dependsOn = [cluster, timeline.changedAt("cluster", "cluster", at_us), nodeIds, keyCount, this.changes];
    this.lookup.follow(`ring?key=${encodeURIComponent(key)}`, at_us, dependsOn);
    this.box.setAttribute("aria-busy", String(this.lookup.isWaiting));
    if (!walk || problem) return show(html`<p class="caption">${problem}</p>`, this.box);
    const picture = pictureOf(view);
    const isToScale = cluster.vnodes === 1 && cluster.nodes <= TO_SCALE_MAX;
    const choose = (/** @type {string} */ chosen) => {
      app.key = chosen;
      app.redraw();
    };
    const canAdd = app.can("arrange") && !app.introduced && protocolOf(cluster).can_change_members;
    show(
      html`<p class="caption">${captionOf(walk, picture)}</p>
        <div class="ring-body">${drawRing(walk, picture, isToScale)}
          <div class="ring-keys">${table(walk, picture, choose)}
            ${isToScale ? nothing : html`<p class="soft">${t("ring.spaced", { key: walk.key }, cluster.vnodes)}</p>`}
            ${canAdd ? html`<button class="button" type="button" @click=${() => app.actions.send({ type: "add_node" })}>${t("settings.add_node")}</button>` : nothing}
          </div></div>`,
      this.box,
    );
  }
}

/** Return the copies that new replicas get in the latest change. @param {RingWalk} walk */
function moves(walk) {
  const gained = (/** @type {KeyPlacement} */ { replicas, earlier }) =>
    earlier.length ? replicas.filter((node) => !earlier.includes(node)) : [];
  return [walk, ...walk.others].flatMap(gained);
}

/** @param {RingWalk} walk @param {Picture} picture */
function captionOf(walk, { nodes, datacenters }) {
  const { key, replicas, fallbacks, earlier, is_moving, joined } = walk;
  const [first = "", second = ""] = fallbacks;
  const down = nodes.filter(({ id, state }) => state.status === "down" && [...replicas, ...fallbacks].includes(id));
  const copies = [walk, ...walk.others].reduce((sum, placement) => sum + placement.replicas.length, 0);
  const facts = { key, nodes: listed(replicas), old: listed(earlier), all: copies, joined: listed(joined) };
  const movedCopies = moves(walk).length;
  const whereItLives = t("ring.lives", facts, replicas.length);
  const changeCode = `ring.${is_moving ? "moving" : "moved"}${joined.length === 1 ? "_to" : ""}`;
  const headline = movedCopies ? t(changeCode, facts, movedCopies) : whereItLives;

  const sentences = [];
  if (movedCopies && !is_moving) sentences.push(withPeriod(whereItLives));
  const ruleCode = datacenters.length ? "ring.rule_places" : "ring.rule";
  sentences.push(t(is_moving && earlier.length ? "ring.moves" : ruleCode, facts, replicas.length));
  if (first) sentences.push(t("ring.next", { first, second }, fallbacks.length));
  if (down.length) sentences.push(t("ring.down", { nodes: listed(down.map(({ id }) => id)) }));
  return html`<span class="headline">${headline}</span>
    <span class="detail">${joinSentences(sentences)}</span>`;
}

/**
 * @param {RingWalk} walk  @param {Picture} picture  @param {boolean} isToScale whether everything is at its true place
 */
function drawRing(walk, picture, isToScale) {
  const { key, position, replicas } = walk;
  const ids = Object.keys(walk.nodes).slice(0, SPACED_MAX);
  const stops = ids.map((id, i) => ({
    id,
    degrees: isToScale ? Number(walk.nodes[id]) : position + (360 * (i + 1)) / (ids.length + 1),
  }));
  const cards = stops.map((stop) => nodeCard(stop, walk, picture));
  const keys = [{ key, position }, ...(isToScale ? walk.others : [])];

  // The arc leads from the key to its last replica.
  const endDegrees = stops.findLast(({ id }) => replicas.includes(id))?.degrees ?? position;
  const arcDegrees = (endDegrees - position + 360) % 360;
  const largeArcFlag = arcDegrees > 180 ? 1 : 0;
  const color = colorOf(picture.nodes.find(({ standing }) => standing === "newest")?.values[0]);
  return html`<div class="stage"><svg viewBox="-284 -248 568 496" role="img" aria-label=${t("ring.title")}><g data-color=${color}>
    <circle class="whole" r=${RADIUS} />
    <path class="walk" d="M${xy(ringPoint(position))}A${RADIUS} ${RADIUS} 0 ${largeArcFlag} 1 ${xy(ringPoint(endDegrees))}" />
    <path class="turn" d="M0 -26A26 26 0 1 1 -26 0m-7 8l7 -9l8 8" />${label("note", t("ring.clockwise"), { x: 0, y: 44 }, { size: 13 })}
    ${keyMarks(keys, key)}</g>${cards}</svg></div>`;
}

/**
 * Draw a node's token on the ring, and its card with the value or hint that it stores.
 * @param {{ id: string, degrees: number }} stop @param {RingWalk} walk @param {Picture} picture
 */
function nodeCard({ id, degrees }, walk, { nodes }) {
  const node = nodes.find((candidate) => candidate.id === id);
  const hint = node?.values.length ? undefined : node?.hints[0];
  const value = node?.values[0] ?? hint?.value;
  const status = node?.state.status ?? "up";
  const note = status === "up" ? roleText(id, walk, hint?.target) : t(`node.${status}`);
  const isReplica = walk.replicas.includes(id);
  const isFormer = !isReplica && walk.earlier.includes(id);
  const classes = [
    isReplica ? "replica" : "",
    walk.joined.includes(id) ? "joined" : "",
    isFormer ? "former" : "",
    status,
  ];

  const token = ringPoint(degrees);
  // The cards are outside the ring, so that they hide no key.
  const middle = { x: ringPoint(degrees, 70).x, y: ringPoint(degrees, 52).y };
  const box = around(middle, CARD.width, CARD.height);
  const disk = { x: box.x + 5, y: box.y + 26, width: box.width - 10, height: box.height - 31 };
  const contents = value
    ? valueBox(value, disk, 15)
    : svg`<g class="value" data-color="none">${rect("", disk, 9)}${label("", t("value.none"), center(disk), { size: 13 })}</g>`;
  return svg`<g class="stop ${classes.join(" ")}" data-stop=${id}><path class="turn" d="M${xy(token)}L${xy(middle)}" />
      ${rect("token", around(token, 13, 13), 3)}${plate(box, 12, 0)}
      ${label("name", id, { x: box.x + 9, y: box.y + 14 }, { size: 14, weight: 700, anchor: "start" })}
      ${label("note", note, { x: box.x + box.width - 8, y: box.y + 14 }, { size: 12, width: 58, anchor: "end" })}
      ${contents}</g>`;
}

/** Say what a node does for the chosen key. @param {string} id @param {RingWalk} walk @param {string} [hintTarget] */
function roleText(id, { replicas, earlier }, hintTarget) {
  if (replicas.includes(id)) return t("ring.place", { place: replicas.indexOf(id) + 1 });
  if (earlier.includes(id)) return t("ring.drops");
  return hintTarget ? t("node.hint_for", { target: hintTarget }) : "";
}

/**
 * Draw a dot on the ring for each key, and its name inside. A name moves further in for each close key before it.
 * @param {{ key: string, position: number }[]} keys @param {string} chosenKey
 */
function keyMarks(keys, chosenKey) {
  return keys.map(({ key, position }, i) => {
    const neighbors = keys.slice(0, i).filter((other) => Math.abs(other.position - position) < CLOSE_DEGREES);
    const dot = ringPoint(position);
    const nameCenter = ringPoint(position, -36 - 32 * neighbors.length);
    const isChosen = key === chosenKey;
    return svg`<g class=${isChosen ? "ring-key chosen" : "ring-key"}><path d="M${xy(nameCenter)}L${xy(dot)}" />
      <circle cx=${dot.x} cy=${dot.y} r=${isChosen ? 8 : 5} />
      ${pill("", sampleText(key), { size: 14, weight: 600, height: 26, width: 80 }).draw(nameCenter)}</g>`;
  });
}

/**
 * Return what the latest change does to a node's copy of a key; "": it has none.
 *  @param {KeyPlacement} placement  @param {string} id
 */
function copyStatus({ replicas, earlier }, id) {
  const hadCopy = earlier.includes(id);
  if (!replicas.includes(id)) return hadCopy ? "goes" : "";
  return hadCopy || !earlier.length ? "stays" : "comes";
}

/** @param {RingWalk} walk @param {Picture} picture @param {(key: string) => void} choose */
function table(walk, { nodes }, choose) {
  const keys = [walk, ...walk.others].toSorted((a, b) => inOrder(a.key, b.key));
  const isUsed = (/** @type {string} */ id) =>
    keys.some((placement) => [...placement.replicas, ...placement.earlier].includes(id));
  const ids = nodes
    .map(({ id }) => id)
    .filter((id) => nodes.length <= SPACED_MAX || isUsed(id))
    .sort(inOrder);
  /** @param {KeyPlacement} placement @param {string} id */
  const cell = (placement, id) => {
    const copy = copyStatus(placement, id);
    return html`<td>${copy && html`<span data-copy=${copy} role="img" aria-label=${t(`ring.copy.${copy}`)}></span>`}</td>`;
  };
  return html`<table><caption>${t("ring.table")}</caption>
    <thead><tr><td></td>${ids.map((id) => html`<th scope="col">${id}</th>`)}</tr></thead>
    <tbody>${keys.map(
      (placement) => html`<tr><th scope="row"><button type="button" aria-pressed=${placement === walk}
        @click=${() => choose(placement.key)}>${sampleText(placement.key)}</button></th>${ids.map((id) => cell(placement, id))}</tr>`,
    )}</tbody></table>`;
}

/** Return a point of the ring, clockwise from its top. @param {number} degrees @returns {Point} */
function ringPoint(degrees, outward = 0) {
  const angle = (degrees * Math.PI) / 180;
  return { x: (RADIUS + outward) * Math.sin(angle), y: -(RADIUS + outward) * Math.cos(angle) };
}
