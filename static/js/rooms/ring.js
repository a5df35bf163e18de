/**
 * The view that says why a key lives where it does: the hash ring, and a table of who stores what. The engine does the
 * hashing. A walk goes clockwise from the chosen key to its replicas. A key's `earlier` replicas are those before the
 * latest change of the cluster; []: the key hasn't moved.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Box, Point } from "../draw/geometry.js"
 * @import { Picture } from "../model/picture_types.js"
 * @import { KeyPlacement, RingWalk, RoomCommand } from "../wire.js"
 *
 * @typedef {{ radius: number, card: typeof CARDS.roomy }} Sizes in pixels
 */
import { html, nothing, svg } from "lit";
import { center, clamp, onEllipse, overlaps, xy } from "../draw/geometry.js";
import { around, grown, label, pill, plate, rect, valueBox, widthOf } from "../draw/labels.js";
import { createElement } from "../lib/dom.js";
import { makeToolbar } from "../lib/tab_stops.js";
import { show } from "../lib/templates.js";
import { joinSentences, listed, sampleText, t, withPeriod } from "../lib/words.js";
import { operationIn } from "../model/focus.js";
import { changeCommands } from "../model/operations.js";
import { pictureOf } from "../model/picture.js";
import { inOrder } from "../model/quorums.js";
import { colorOf, VALUES } from "../model/values.js";
import { addCaption, captionIn, drawCaption } from "./analysis/caption.js";
import { Lookup } from "./inspector/lookup.js";

/** A node's card, the height of its first line, its font size, and its distance from the ring. */
const CARDS = {
  roomy: { width: 96, height: 54, header: 22, letter: 14, distance: 14 },
  tight: { width: 74, height: 39, header: 17, letter: 12, distance: 8 },
};
/** The smallest box for roomy cards. */
const ROOMY = { width: 440, height: 340 };
const RADIUS = { min: 50, max: 190 };
/** How many nodes fit on the ring: evenly spaced, and at their true places. */
const SPACED_MAX = 9;
const TO_SCALE_MAX = 8;
/** The places for a key's name, best first: how far it's turned from the key, and moved inward by its own height. */
const NAME_OFFSETS = [0, 1.2, 2.4].flatMap((inward) => [0, -12, 12].map((degrees) => ({ degrees, inward })));
/** How often overlapping cards move a degree apart, at most. */
const SPREAD_ROUNDS = 90;
/** The keys that the button writes, in order. */
const KEYS = [..."xyzuvtspqhjk"];
/** The notes whose effect the ring shows itself: which nodes there are, which are up, and how many store a key. */
const PLACEMENT_NOTES = /^(node_(joins|joined|leaves|gone|down|up)|all_up|settings?|copies_set)$/;

/** @implements {Part} */
export class Ring {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Lookup<RingWalk>} */
    this.lookup = new Lookup(app);
    this.box = app.element("ring");
    this.caption = addCaption(this.box, "ring-caption");
    this.drawing = this.box.appendChild(createElement("div", "stage"));
    this.keys = this.box.appendChild(createElement("div", "ring-keys"));
    makeToolbar(this.keys, t("ring.table"));
    this.size = { width: 0, height: 0 };
    new ResizeObserver(([entry]) => {
      this.size = entry.contentRect;
      if (app.view && !this.box.hidden) this.draw(app.view);
    }).observe(this.drawing);
    /** How many changes the run had when the answer was last in doubt. */
    this.changes = 0;
    /** The keys that the button has written, until the picture shows them. @type {Set<string>} */
    this.pendingKeys = new Set();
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
    if (!walk || problem) {
      drawCaption(this.caption, { headline: [problem], detail: "" });
      show(nothing, this.drawing);
      show(nothing, this.keys);
      return;
    }
    const picture = pictureOf(view);
    const isToScale = cluster.vnodes === 1 && cluster.nodes <= TO_SCALE_MAX;
    const choose = (/** @type {string} */ chosen) => app.showKey(chosen);
    const remark = html`<p class="soft">${t("ring.spaced", { key: walk.key }, cluster.vnodes)}</p>`;
    drawCaption(this.caption, captionFor(view, walk, picture));
    show(drawRing(walk, picture, isToScale, this.size), this.drawing);
    show([this.writeButton(view), table(walk, picture, choose), isToScale ? nothing : remark], this.keys);
  }

  /** This view has no clients, so a button writes the next unused key. A lesson has its own buttons. @param {View} view */
  writeButton({ scene }) {
    const { app } = this;
    if (app.mode.lesson || !app.can("operate") || app.mode.held !== null) return nothing;
    for (const key of keysIn(scene)) this.pendingKeys.delete(key);
    return html`<button class="button primary needs-connection ring-write" type="button" @click=${() => this.write(scene)}
      >${t("ring.write", { key: sampleText(this.nextWrite(scene).key) })}</button>`;
  }

  /** @param {View["scene"]} scene */
  nextWrite(scene) {
    const used = new Set([...keysIn(scene), ...this.pendingKeys]);
    const key = [this.app.key, ...KEYS].find((candidate) => !used.has(candidate)) ?? this.app.key;
    return { key, value: VALUES[used.size % VALUES.length] };
  }

  /** @param {View["scene"]} scene */
  async write(scene) {
    const { app } = this;
    const { key, value } = this.nextWrite(scene);
    const [command] = changeCommands(scene.cluster, app.mode.own ?? scene.clients[0].id, key, value);
    app.showKey(key);
    this.pendingKeys.add(key);
    const answer = await app.actions.send(/** @type {RoomCommand} */ (command));
    if (!answer || answer.error) this.pendingKeys.delete(key);
  }
}

/** Return the keys that are stored, or that an operation names. @param {View["scene"]} scene */
function keysIn({ records, operations }) {
  return [...records, ...operations.map(([, operation]) => operation)].map(({ key }) => key);
}

/** Return the copies that new replicas get in the latest change. @param {RingWalk} walk */
function moves(walk) {
  const gained = (/** @type {KeyPlacement} */ { replicas, earlier }) =>
    earlier.length ? replicas.filter((node) => !earlier.includes(node)) : [];
  return [walk, ...walk.others].flatMap(gained);
}

/** Return the ring's own caption, unless the latest news is something that it doesn't explain. @param {View} view @param {RingWalk} walk @param {Picture} picture */
function captionFor(view, walk, picture) {
  if (view.scene.traffic) return captionIn(view);
  const { line, isRebalancing } = picture;
  const isOwn = !line || isRebalancing || operationIn(line) || PLACEMENT_NOTES.test(line.note.code);
  if (isOwn && !picture.gossip.round) return captionOf(walk, picture);
  const { headline, detail } = captionIn(view);
  return { headline, detail: joinSentences([detail, withPeriod(whereItLives(walk))]) };
}

/** @param {RingWalk} walk */
const whereItLives = ({ key, replicas }) => t("ring.lives", { key, nodes: listed(replicas) }, replicas.length);

/** @param {RingWalk} walk @param {Picture} picture */
function captionOf(walk, { nodes, datacenters }) {
  const { key, replicas, fallbacks, earlier, is_moving, joined } = walk;
  const [first = "", second = ""] = fallbacks;
  const down = nodes.filter(({ id, state }) => state.status === "down" && [...replicas, ...fallbacks].includes(id));
  const copies = [walk, ...walk.others].reduce((sum, placement) => sum + placement.replicas.length, 0);
  const facts = { key, nodes: listed(replicas), old: listed(earlier), all: copies, joined: listed(joined) };
  const movedCopies = moves(walk).length;
  const changeCode = `ring.${is_moving ? "moving" : "moved"}${joined.length === 1 ? "_to" : ""}`;
  const headline = movedCopies ? t(changeCode, facts, movedCopies) : whereItLives(walk);

  const sentences = [];
  if (movedCopies && !is_moving) sentences.push(withPeriod(whereItLives(walk)));
  const ruleCode = datacenters.length ? "ring.rule_places" : "ring.rule";
  sentences.push(t(is_moving && earlier.length ? "ring.moves" : ruleCode, facts, replicas.length));
  if (first) sentences.push(t("ring.next", { first, second }, fallbacks.length));
  if (down.length) sentences.push(t("ring.down", { nodes: listed(down.map(({ id }) => id)) }));
  return { headline: [headline], detail: joinSentences(sentences) };
}

/**
 * Draw the ring so that it fills a box. Its cards and its text keep their size.
 * @param {RingWalk} walk @param {Picture} picture @param {boolean} isToScale whether everything is at its true place
 * @param {{ width: number, height: number }} box
 */
function drawRing(walk, picture, isToScale, { width, height }) {
  const card = width >= ROOMY.width && height >= ROOMY.height ? CARDS.roomy : CARDS.tight;
  const room = Math.min(width / 2 - card.width, height / 2 - card.height) - card.distance - 3;
  const radius = clamp(room, RADIUS.min, RADIUS.max);
  const sizes = { radius, card };
  const { key, position, replicas } = walk;
  const ids = Object.keys(walk.nodes).slice(0, SPACED_MAX);
  const stops = ids.map((id, i) => ({
    id,
    degrees: isToScale ? Number(walk.nodes[id]) : position + (360 * (i + 1)) / (ids.length + 1),
  }));
  const angles = stops.map(({ degrees }) => degrees);
  const boxes = cardBoxes(angles, sizes);
  const cards = stops.map(({ id, degrees }, i) =>
    nodeCard(id, onEllipse(degrees, radius), boxes[i], card, walk, picture),
  );
  const keys = [{ key, position }, ...(isToScale ? walk.others : [])];

  // The arc leads from the key to its last replica.
  const endDegrees = stops.findLast(({ id }) => replicas.includes(id))?.degrees ?? position;
  const arcDegrees = (endDegrees - position + 360) % 360;
  const largeArcFlag = arcDegrees > 180 ? 1 : 0;
  const color = colorOf(picture.nodes.find(({ standing }) => standing === "newest")?.values[0]);
  const [start, end] = [position, endDegrees].map((degrees) => xy(onEllipse(degrees, radius)));
  const hasWord = card === CARDS.roomy && radius > 100;
  const turn = hasWord ? "M0 -26A18 18 0 1 1 -18 -8m-6 7l6 -8l7 7" : "M0 -11A11 11 0 1 1 -11 0m-4 5l4 -6l5 5";
  const middle = hasWord ? around({ x: 0, y: 0 }, 76, 60) : around({ x: 0, y: 0 }, 28, 28);
  return html`<svg viewBox=${`${-width / 2} ${-height / 2} ${width} ${height}`} role="img" aria-label=${t("ring.title")}>
    <g data-color=${color}><circle class="whole" r=${radius} />
    <path class="walk" d="M${start}A${radius} ${radius} 0 ${largeArcFlag} 1 ${end}" />
    <path class="turn" d=${turn} />${label("note", hasWord ? t("ring.clockwise") : "", { x: 0, y: 23 }, { size: 12 })}
    ${keyMarks(keys, middle, sizes)}</g>${cards}</svg>`;
}

/**
 * Return a box for the card at each angle. The cards are outside the ring, so that they hide no key. Those that would
 * overlap move apart along it.
 * @param {number[]} angles clockwise, in degrees @param {Sizes} sizes
 */
function cardBoxes(angles, { radius, card: { width, height, distance } }) {
  /** @param {number} degrees */
  const boxAt = (degrees) => {
    const { x, y } = onEllipse(degrees, 1);
    // This far out, the card's nearest edge or corner has that distance from the ring.
    const outward = radius + distance + (Math.abs(x) * width + Math.abs(y) * height) / 2;
    const limit = { x: radius + distance + width / 2, y: radius + distance + height / 2 };
    return around(
      { x: clamp(x * outward, -limit.x, limit.x), y: clamp(y * outward, -limit.y, limit.y) },
      width,
      height,
    );
  };
  const spread = [...angles];
  for (let round = 0; round < SPREAD_ROUNDS && spread.length > 1; round++) {
    for (const i of spread.keys()) {
      const next = (i + 1) % spread.length;
      const isNextAhead = (spread[next] - spread[i] + 360) % 360 < 180;
      if (!isNextAhead || !overlaps(grown(boxAt(spread[i]), 3), boxAt(spread[next]))) continue;
      spread[i] -= 1;
      spread[next] += 1;
    }
  }
  return spread.map(boxAt);
}

/**
 * Draw a node's token on the ring, and its card with the value or hint that it stores.
 * @param {string} id @param {Point} token @param {Box} box @param {Sizes["card"]} card
 * @param {RingWalk} walk @param {Picture} picture
 */
function nodeCard(id, token, box, { header, letter }, walk, { nodes }) {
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

  const disk = { x: box.x + 3, y: box.y + header, width: box.width - 6, height: box.height - header - 3 };
  const contents = value
    ? valueBox(value, disk, letter)
    : svg`<g class="value" data-color="none">${rect("", disk, 7)}${label("", t("value.none"), center(disk), { size: letter - 1 })}</g>`;
  const y = box.y + header / 2 + 1;
  const noteWidth = box.width - 14 - widthOf(id, 700) * letter;
  return svg`<g class="stop ${classes.join(" ")}" data-stop=${id}><path class="turn" d="M${xy(token)}L${xy(center(box))}" />
      ${rect("token", around(token, letter - 2, letter - 2), 3)}${plate(box, 9, 0)}
      ${label("name", id, { x: box.x + 6, y }, { size: letter, weight: 700, anchor: "start" })}
      ${label("note", note, { x: box.x + box.width - 5, y }, { size: 12, width: noteWidth, anchor: "end" })}
      ${contents}</g>`;
}

/** Say what a node does for the chosen key. @param {string} id @param {RingWalk} walk @param {string} [hintTarget] */
function roleText(id, { replicas, earlier }, hintTarget) {
  if (replicas.includes(id)) return t("ring.place", { place: replicas.indexOf(id) + 1 });
  if (earlier.includes(id)) return t("ring.drops");
  return hintTarget ? t("node.hint_for", { target: hintTarget }) : "";
}

/**
 * Draw a dot on the ring for each key, and its name inside, as near as there's room for it.
 * @param {{ key: string, position: number }[]} keys the chosen one is first
 * @param {Box} middle what's in the middle of the ring @param {Sizes} sizes
 */
function keyMarks(keys, middle, { radius, card: { letter } }) {
  const taken = [middle];
  const height = letter + 8;
  return keys.map(({ key, position }, i) => {
    const name = pill("", sampleText(key), { size: letter, weight: 600, height, width: 80 });
    const { x, y } = onEllipse(position, 1);
    const outermost = radius - 9 - (Math.abs(x) * name.width + Math.abs(y) * height) / 2;
    const boxes = NAME_OFFSETS.map(({ degrees, inward }) =>
      around(onEllipse(position + degrees, outermost - inward * height), name.width, height),
    );
    const box = i === 0 ? boxes[0] : boxes.find((candidate) => !taken.some((other) => overlaps(candidate, other)));
    if (box) taken.push(grown(box, 1));

    const dot = onEllipse(position, radius);
    return svg`<g class=${i === 0 ? "ring-key chosen" : "ring-key"}>
      <path d="M${xy(box ? center(box) : dot)}L${xy(dot)}" /><circle cx=${dot.x} cy=${dot.y} r=${i === 0 ? 7 : 4} />
      ${box ? name.draw(center(box)) : nothing}</g>`;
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
