/**
 * What must hold for any drawing of the stage. This reads the SVG and the engine's changes, and uses none of the
 * page's code, so it doesn't share its mistakes.
 */
import assert from "node:assert/strict";
import { checkCaption, readStage } from "./claims.js";

/** In pixels. */
const ROUNDING = 0.6;

/** @param {import("./screen.js").Screen} screen @param {any[]} changes those of its run */
export function checkStage({ stage, at_us, shown }, changes) {
  const { svg, drawing } = stage;
  const [, , width, height] = numbersIn(svg.getAttribute("viewBox"));
  const cards = [...stage.layers.get("nodes").children, ...stage.layers.get("clients").children];
  const boxes = new Map(cards.filter(idOf).map((card) => [idOf(card), boxOf(card)]));
  const world = worldAt(changes, at_us);

  checkBoxes(boxes, width, height);
  // A lesson may cover the values.
  if (!shown.mode.describe) checkNodes([...stage.layers.get("nodes").children], world, shown.scene.key);
  for (const [i, area] of [...stage.layers.get("quorums").children].filter(isArea).entries()) {
    const named = area.getAttribute("data-nodes").split(" ").filter(Boolean);
    checkOutline(area, named, boxes, existing(world.node));
    // While a question asks how many answers are needed, the late ones count, too.
    if (!shown.mode.hides.threshold) checkQuorum(named, drawing.picture.areas[i].operation.id, world);
  }
  checkTransfers(stage.layers.get("gossip"), world);
  checkArrowheads(stage.layers);
  const isTooFast = latest(world.workload.workload) !== null || latest(world.traffic.traffic)?.pace === "fast";
  if (shown.isMoving && isTooFast) assert.equal(svg.querySelectorAll("[data-message], .crowd path[d]").length, 0);
  else if (!stage.messages.isCrowded) checkMessages(stage.messages, boxes, world, at_us);
}

/** The stage bears out each sentence of the caption. @param {import("./screen.js").Screen} screen */
export function checkClaims({ caption, stage }) {
  assert.deepEqual(checkCaption(caption, readStage(stage.svg)).wrong, []);
}

/** Return all versions of each entity up to a moment, by kind and ID. */
function worldAt(changes, now_us) {
  const kinds = [
    "node",
    "client",
    "record",
    "operation",
    "coordination",
    "message",
    "link",
    "workload",
    "traffic",
    "transfer",
  ];
  const world = Object.fromEntries(kinds.map((kind) => [kind, {}]));
  for (const { kind, id, at_us, fields } of changes) {
    if (at_us > now_us || !world[kind]) continue;
    world[kind][id] ??= [];
    world[kind][id].push(fields && { ...fields, changed_us: at_us });
  }
  return world;
}

const latest = (versions) => versions?.at(-1) ?? null;
const existing = (entities) => Object.keys(entities).filter((id) => latest(entities[id]));
const numbersIn = (text) => text.match(/-?\d*\.?\d+(e-?\d+)?/g).map(Number);
const idOf = (card) => card.getAttribute("data-node") ?? card.getAttribute("data-client");
const isArea = (element) => element.getAttribute("class") === "area";
const distance = (a, b) => Math.hypot(a.x - b.x, a.y - b.y);

function boxOf(card) {
  const body = [...card.children].find((child) => child.getAttribute("class") === "body");
  const [x, y, width, height, cx, cy, r] = ["x", "y", "width", "height", "cx", "cy", "r"].map((name) =>
    Number(body.getAttribute(name)),
  );
  if (r) return { left: cx - r, top: cy - r, right: cx + r, bottom: cy + r, middle: { x: cx, y: cy }, radius: r };
  return { left: x, top: y, right: x + width, bottom: y + height, middle: { x: x + width / 2, y: y + height / 2 } };
}

/** Nodes and cards stay on the stage, and apart. */
function checkBoxes(boxes, width, height) {
  for (const [id, box] of boxes) {
    const margins = [box.left, box.top, width - box.right, height - box.bottom];
    assert.ok(Math.min(...margins) > -ROUNDING, `${id} leaves the stage`);
    for (const [otherId, other] of boxes) {
      const gap =
        box.radius && other.radius
          ? distance(box.middle, other.middle) - box.radius - other.radius
          : Math.max(other.left - box.right, box.left - other.right, other.top - box.bottom, box.top - other.bottom);
      assert.ok(id === otherId || gap > -ROUNDING, `${id} overlaps ${otherId}`);
    }
  }
}

/** Each node has its status, and shows no value that it doesn't store. Screen readers get all of them. */
function checkNodes(cards, world, key) {
  assert.deepEqual(cards.map(idOf).sort(), existing(world.node).sort());
  for (const card of cards) {
    const id = idOf(card);
    assert.equal(card.getAttribute("data-status"), latest(world.node[id]).status, `the status of ${id}`);
    const record = latest(world.record[`${id}/${key}`]);
    const siblings = record?.siblings.length > 1 ? record.siblings : [record ?? []].flat();
    const stored = siblings.map(({ value }) => value);
    const drawn = valuesIn(card);
    assert.ok(
      drawn.every((value) => stored.includes(value)),
      `${id} shows ${drawn}, but stores ${stored}`,
    );
    assert.equal(drawn.length > 0, stored.length > 0, `whether ${id} shows a value`);
  }
}

/** Return the values on a node's disk. Its hints, its ballots, and its foot have others. */
function valuesIn(element) {
  if (/held-hint|accepted|promised|foot/.test(element.getAttribute("class"))) return [];
  return element.getAttribute("data-value") ?? [...element.children].flatMap(valuesIn);
}

/** An arrow with a cause leads from the source of such a transfer to its node. Those of gossip have no other cause. */
function checkTransfers(layer, world) {
  for (const { dataset } of layer.children) {
    if (!dataset.told) continue;
    const causes = dataset.cause ? [dataset.cause] : ["gossip", "catch_up"];
    const isIt = ({ cause, source }) => causes.includes(cause) && dataset.trail === `${source}>${dataset.told}`;
    assert.ok(world.transfer[dataset.told]?.some(isIt), `no ${causes} has gone ${dataset.trail}`);
  }
}

/** Of the lines that don't move, exactly those that have delivered something have a head. */
function checkArrowheads(layers) {
  const hasClass = (element, name) => element.getAttribute("class")?.split(" ").includes(name) ?? false;
  for (const line of ["trails", "links", "gossip"].flatMap((name) => [...layers.get(name).children])) {
    const isTrail = hasClass(line, "trail") && !hasClass(line, "broken");
    const hasDelivered = hasClass(line, "exchange") ? line.hasAttribute("data-told") : isTrail;
    const hasHead = [...line.children].some((child) => hasClass(child, "arrowhead"));
    assert.equal(hasHead, hasDelivered, `whether ${line.dataset.trail ?? line.dataset.link} has an arrowhead`);
  }
}

/** An area covers the nodes of its quorum, and no others. */
function checkOutline(area, named, boxes, nodes) {
  const outlines = pathsOf(area.firstElementChild.getAttribute("d")).map(pointsOf);
  const isCovered = (id) => outlines.some((outline) => isInside(boxes.get(id).middle, outline));
  assert.deepEqual(
    nodes.filter(isCovered),
    nodes.filter((id) => named.includes(id)),
    "the nodes under an area",
  );
}

/** A quorum has only nodes that answered in time, and as many as its operation needed. */
function checkQuorum(named, operationId, world) {
  const { answers: received } = world.operation[operationId].find(({ outcome }) => outcome === "ok");
  // After a retry, the answer may still come from the first coordinator.
  const versions = world.coordination[`${operationId}@${received.at(-1)?.node}`] ?? world.operation[operationId];
  const { answers, needed, level, steps, fallbacks, round } = versions.find(({ outcome }) => outcome === "ok");
  const answered = answers.filter(({ reply_kind }) => reply_kind !== "refused").map(({ node }) => node);
  assert.ok(
    named.every((id) => answered.includes(id)),
    `${operationId} was OK with ${answered}, not ${named}`,
  );
  // Otherwise, `needed` is about another round, or about replicas instead of nodes.
  const isPlain = !level && !steps && round <= 1 && !Object.keys(fallbacks).length;
  if (isPlain) assert.equal(named.length, needed, `the size of the quorum of ${operationId}`);
}

/** Each message in flight has one dot, on a path from its sender to its receiver, as far along as its time says. */
function checkMessages({ layer, paths }, boxes, world, now_us) {
  const isDrawn = ({ fate, type, source, target }) =>
    ["in_flight", "held"].includes(fate) &&
    type !== "refusal" &&
    source !== target &&
    boxes.has(source) &&
    boxes.has(target);
  const expected = existing(world.message).filter((id) => isDrawn(latest(world.message[id])));
  const dots = new Map([...layer.children].map((dot) => [dot.getAttribute("data-message"), dot]));
  assert.deepEqual([...dots.keys()].sort(), expected.sort());

  const sameKindAs = (actor) => [...boxes].filter(([id]) => id in world.node === actor in world.node);
  for (const path of paths.children) {
    const id = path.getAttribute("data-path");
    const { source, target, sent_us, due_us, fate, changed_us } = latest(world.message[id]);
    const [pieces] = pathsOf(path.firstElementChild.getAttribute("d"));
    const points = pointsOf(pieces);
    assert.equal(nearestBox(points[0], sameKindAs(source)), source, `where ${id} starts`);
    // Gossip slows down in the middle of its line, and a cut stops a message early.
    if (path.classList.contains("exchange") || latest(world.link[`${source}>${target}`])?.cut) continue;
    assert.equal(nearestBox(points.at(-1), sameKindAs(target)), target, `where ${id} ends`);

    const part = Math.min(1, ((fate === "held" ? changed_us : now_us) - sent_us) / (due_us - sent_us));
    const curves = pieces.filter((piece) => piece.length === 4);
    const [x, y] = numbersIn(dots.get(id).getAttribute("transform"));
    const error = distance({ x, y }, curves.length > 1 ? partOf(pointsOf(curves), part) : pointOn(curves[0], part));
    // On several curves, the stage only estimates their lengths.
    const allowed = curves.length > 1 ? 0.1 * lengthsOf(points).at(-1) : ROUNDING;
    assert.ok(error <= allowed, `${id} is ${error} px away from ${part} of its path`);
  }
}

function nearestBox({ x, y }, boxes) {
  const away = ({ left, top, right, bottom, middle, radius }) =>
    radius
      ? Math.abs(distance({ x, y }, middle) - radius)
      : Math.hypot(Math.max(0, left - x, x - right), Math.max(0, top - y, y - bottom));
  return boxes.reduce((best, entry) => (away(entry[1]) < away(best[1]) ? entry : best))[0];
}

// Paths

/** Return the pieces of each subpath. A piece is the control points of a line or a Bézier curve. @param {string} d */
function pathsOf(d) {
  const paths = [];
  let at = { x: 0, y: 0 };
  for (const [, command, rest] of d.matchAll(/([MLHVCq])([^MLHVCqz]+)/g)) {
    let numbers = numbersIn(rest);
    if (command === "H") numbers = [numbers[0], at.y];
    if (command === "V") numbers = [at.x, numbers[0]];
    const origin = command === "q" ? at : { x: 0, y: 0 };
    const points = numbers.flatMap((x, i) => (i % 2 ? [] : { x: origin.x + x, y: origin.y + numbers[i + 1] }));
    if (command === "M") paths.push([]);
    else paths.at(-1).push([at, ...points]);
    at = points.at(-1);
  }
  return paths;
}

const between = (a, b, part) => ({ x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part });

/** Return a point of a piece (De Casteljau). */
function pointOn(controls, part) {
  if (controls.length === 1) return controls[0];
  return pointOn(
    controls.slice(1).map((point, i) => between(controls[i], point, part)),
    part,
  );
}

const STEPS = [0, 0.2, 0.4, 0.6, 0.8, 1];
const pointsOf = (pieces) => pieces.flatMap((piece) => STEPS.map((part) => pointOn(piece, part)));

/** Return how long a line is up to each of its points. */
function lengthsOf(points) {
  let length = 0;
  return points.map((point, i) => (length += distance(point, points[i - 1] ?? point)));
}

/** Return the point at a part of a line's length. */
function partOf(points, part) {
  const lengths = lengthsOf(points);
  const length = part * lengths.at(-1);
  const i = lengths.findIndex((upTo) => upTo >= length && upTo > 0);
  return between(points[i - 1], points[i], (length - lengths[i - 1]) / (lengths[i] - lengths[i - 1]));
}

/** A ray from the inside crosses an outline an odd number of times. */
function isInside({ x, y }, outline) {
  const crossed = outline.filter((a, i) => {
    const b = outline.at(i - 1);
    return a.y > y !== b.y > y && x < a.x + ((y - a.y) / (b.y - a.y)) * (b.x - a.x);
  });
  return crossed.length % 2 === 1;
}
