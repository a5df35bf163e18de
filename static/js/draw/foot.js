/**
 * The foot of a node that handles operations for clients: a coordinator, a leader, or Paxos's proposer.
 *
 * A foot has a column for each operation. From the top, a column has a title, the phases of Paxos, and a slot for each
 * answer that the operation needs. Answers beyond those aren't shown. Wordings are alternative texts: the first one that
 * fits is drawn.
 *
 * @import { Coordinator, Operation, Picture } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 *
 * @typedef {object} Column
 * @property {string} client the one that waits for it; "": it has no operation
 * @property {string} outcome as the node knows it
 * @property {string[]} title wordings
 * @property {{ step: string, status: string }[]} phases
 * @property {Slot[]} slots from left to right; []: they don't say what has happened
 * @property {Slot | null} summary stands for all slots if there are none, or if they don't fit
 *
 * @typedef {object} Slot
 * @property {"counted" | "open" | "failed" | "note"} status
 * @property {string[]} wordings
 * @property {string} [node] whose answer it has
 * @property {string} [color]
 * @property {string} [path] its icon
 */
import { nothing, svg } from "lit";
import { clientName, listed, sampleText, t } from "../lib/words.js";
import { roleName } from "../model/descriptions.js";
import { typeOf } from "../model/operations.js";
import { center, sum } from "./geometry.js";
import { fitted, ICONS, label, replyBox, widthOf } from "./labels.js";
import { px } from "./svg.js";
import { colorOf, shapeOf } from "./values.js";

/** The phases of Paxos. Each has the steps that are shown in its place. */
const PHASES = [["prepare", "catch_up"], ["read", "repair"], ["propose", "finish"], ["commit"]];
/** The least widths: of a column, of one with several slots, of one with large text, and of a slot with its gap. */
const WIDTH_MIN = { column: 26, withSlots: 60, large: 96, slot: 19 };
/** The least heights of a foot with a title above its slots, with high slots, and with a line for the phases. */
const HEIGHT_MIN = { twoLines: 32, high: 50, threeLines: 68 };
const SMALL = { letter: 11, padding: 2.5, gap: 2 };
const LARGE = { letter: 13, padding: 5, gap: 3 };
/** The height of a slot in a low foot and in a high one, and the room below it. */
const SLOT = { low: { height: 18, margin: 3.5 }, high: { height: 23, margin: 5.5 } };

// What a foot says

/** Return the columns of a foot. @param {Coordinator} coordinator @param {Picture} picture @returns {Column[]} */
export function columnsOf(coordinator, picture) {
  const { node, operations, isDown } = coordinator;
  // The foot covers the node's status.
  const isFrozen = picture.nodes.some(({ id, state }) => id === node && state.status === "frozen");
  const statuses = new Set([t("node.frozen"), t("node.frozen_short")]);
  const withStatus = (/** @type {string[]} */ title) =>
    isFrozen ? [...title.map((wording) => `${wording} · ${t("node.frozen")}`), ...statuses] : title;
  if (isDown || !operations.length) {
    /** @type {Slot | null} */
    const summary = isDown ? { status: "failed", wordings: [t("node.down")] } : null;
    return [{ client: "", outcome: "none", title: withStatus(roleOf(coordinator)), phases: [], slots: [], summary }];
  }
  return operations.map((operation) => {
    const ending = endingOf(operation);
    return {
      client: operation.state.client,
      outcome: operation.decision,
      title: withStatus(titleOf(coordinator, operation, picture)),
      phases: operation.steps ? phasesOf(operation) : [],
      slots: ending ? [] : slotsOf(operation, coordinator),
      summary: ending ?? countOf(operation),
    };
  });
}

/** Return a foot's texts in full, for screen readers. @param {Column[]} columns */
export function footFacts(columns) {
  return columns.flatMap(({ title, slots, summary }) => {
    const nodes = slots.flatMap(({ node }) => node ?? []);
    const answered = nodes.length ? t("coordinator.answered", { nodes: listed(nodes) }) : "";
    return [title[0], summary?.wordings[0] ?? "", answered];
  });
}

/** @param {Coordinator} coordinator */
function roleOf({ role, isLeader, term }) {
  // A protocol from a file has its own names, such as the head of a chain.
  if (role && !isLeader) return [roleName({ role, term: null })];
  if (!isLeader) return [t("node.coordinator"), t("node.coordinator_short")];
  if (term) return [roleName({ role: "leader", term }), t("role.leader")];
  return [t("role.leader")];
}

/** Name a node's role, or its ballot. If it has several columns, say whose this is. @param {Coordinator} coordinator @param {Operation} operation @param {Picture} picture */
function titleOf(coordinator, operation, { toBallot }) {
  const { state, ballots, steps = [] } = operation;
  const lastBallot = ballots?.at(-1);
  const ballot = lastBallot ? toBallot(lastBallot, state.key).text : "";
  const [role] = ballot ? [t("coordinator.ballot", { ballot })] : roleOf(coordinator);
  if (coordinator.operations.length > 1) {
    const client = clientName(state.client);
    const shorter = ballot
      ? [t("coordinator.role_for", { role: ballot, client }), ballot]
      : [t("coordinator.for", { client }), client, state.client];
    return [t("coordinator.role_for", { role, client }), ...shorter];
  }
  if (!ballot) return roleOf(coordinator);

  const step = t(`coordinator.step.${steps.findLast((name) => name !== "back_off")}`);
  const value = typeOf(state.type).compares && state.value ? sampleText(state.value) : "";
  const withValue = value ? [t("coordinator.ballot_for", { ballot, value })] : [];
  return [...withValue, role, `${ballot} ${step}`, ballot];
}

/** Return the phases of a transaction's current ballot. @param {Operation} operation */
function phasesOf({ state, steps = [], ballots = [], decision }) {
  const ballotSteps = steps.filter((_, i) => JSON.stringify(ballots[i]) === JSON.stringify(ballots.at(-1)));
  const lastStep = ballotSteps.findLast((step) => step !== "back_off");
  let lastStatus = "current";
  if (decision === "fail" || ballotSteps.at(-1) === "back_off") lastStatus = "failed";
  else if (decision === "ok") lastStatus = "done";

  // A serial read proposes before it reads.
  const [prepare, read, propose, commit] = PHASES;
  const phases = typeOf(state.type).compares ? PHASES : [prepare, propose, read, commit];
  return phases.map((phase = []) => {
    const step = ballotSteps.findLast((name) => phase.includes(name));
    if (!step) return { step: phase[0], status: "later" };
    return { step, status: step === lastStep ? lastStatus : "done" };
  });
}

/** Say how an operation has ended, if no count explains that. @param {Operation} operation @returns {Slot | null} */
function endingOf({ state, decision, steps, replies, handled, isUnavailable, shortage, isHinted }) {
  if (isUnavailable) {
    const counts = shortage ? [t("coordinator.up", shortage), `${shortage.up}/${shortage.needed}`] : [];
    return { status: "failed", wordings: counts, path: ICONS.no };
  }
  if (decision === "pending" && steps?.at(-1) === "back_off") {
    const nodes = replies.filter(({ status }) => status === "rejected").map(({ node }) => node);
    const withNodes = nodes.length ? [t("coordinator.rejected_by", { nodes: listed(nodes) })] : [];
    return { status: "failed", wordings: [...withNodes, t("coordinator.rejected")], path: ICONS.no };
  }
  if (isHinted) return { status: "note", wordings: [t("coordinator.hinted")] };

  // Only a compare-and-set that has won has a value to write.
  const isApplied = state.applied ?? handled.length > 0;
  const hasLost = steps && typeOf(state.type).compares && decision === "ok" && !isApplied;
  return hasLost ? { status: "note", wordings: [t("operation.too_late"), "–"] } : null;
}

/** Return the answers that count, in the order in which they arrived, and then those that are missing. @param {Operation} operation @param {Coordinator} coordinator @returns {Slot[]} */
function slotsOf({ state, replies, needed, have, decision, rounds, round }, coordinator) {
  // These replies are from the round before.
  if (decision !== "ok" && rounds?.[round] === "write_back") return [];
  const counted = replies
    .filter(({ status, isDuplicate }) => status === "counted" && !isDuplicate)
    .sort((a, b) => a.arrival - b.arrival);
  // Some of them are for another quorum, so only the count is right.
  if (decision === "pending" && counted.length > have) return [];
  const isOwnCopy = needed === 1 && typeOf(state.type).writes && counted[0]?.kind === "ack";

  /** @type {Slot[]} */
  const filled = counted.map(({ node, kind, value, count }) => {
    const hasOneValue = kind !== "version" && count <= 1;
    const names = [node, node.replace(/^\D+/, "")];
    const ownNames = [...(isOwnCopy ? [t("coordinator.own_copy")] : []), t("coordinator.itself")];
    return {
      status: "counted",
      node,
      wordings: node === coordinator.node ? [...ownNames, ...names] : names,
      color: colorOf(hasOneValue ? value : null),
      path: kind === "value" && value && hasOneValue ? shapeOf(value.style) : ICONS.ok,
    };
  });
  // A question may hide how many answers it needs, but not that it's still waiting.
  if (needed === null && decision === "pending" && filled.length > 0)
    return [...filled, { status: "open", wordings: ["…"] }];
  const missingCount = decision === "ok" || needed === null ? 0 : Math.max(0, needed - have);
  /** @type {Slot} */
  const missing =
    decision === "pending" ? { status: "open", wordings: [] } : { status: "failed", wordings: [], path: ICONS.no };
  return [...filled, ...Array(missingCount).fill(missing)];
}

/** Count an operation's answers; null: it waits, and it isn't known for how many. @param {Operation} operation @returns {Slot | null} */
function countOf({ needed, have, decision, handled }) {
  /** @type {Slot} */
  const done = { status: "counted", wordings: [t("operation.ok")], color: colorOf(handled[0]), path: ICONS.ok };
  if (needed === null) return decision === "ok" ? done : null;
  const count = decision === "ok" ? needed : Math.min(have, needed);
  const wordings = [t("card.count", { have: count, needed }), `${count}/${needed}`];
  if (decision === "ok") return { ...done, wordings };
  return decision === "pending" ? { status: "open", wordings } : { status: "failed", wordings, path: ICONS.no };
}

// How it's drawn

/** Draw a foot. If not all columns fit, it has the last ones. @param {Column[]} columns @param {Box} box @param {number} radius of its node's corners */
export function drawFoot(columns, box, radius) {
  const visible = columns.slice(-Math.max(1, Math.floor(box.width / WIDTH_MIN.column)));
  const width = box.width / visible.length;
  const drawn = visible.map((column, i) => drawColumn(column, { ...box, x: box.x + i * width, width }));
  const dividers = visible.slice(1).map((_, i) => `M${px(box.x + (i + 1) * width)} ${px(box.y)}v${px(box.height)}`);
  return svg`<g class="foot"><path class="foot-ground" d=${footShapeOf(box, radius)}></path>
    ${dividers.length ? svg`<path class="divider" d=${dividers.join("")}></path>` : nothing}${drawn}</g>`;
}

/** Return the shape of a foot, inside the outline of its node. @param {Box} box @param {number} nodeRadius */
function footShapeOf({ x, y, width, height }, nodeRadius) {
  const radius = px(Math.max(0, Math.min(nodeRadius, width / 3, height) - 1));
  const corner = `a${radius} ${radius} 0 0 1`;
  return `M${px(x + 1)} ${px(y)}H${px(x + width - 1)}V${px(y + height - 1 - Number(radius))}${corner} -${radius} ${radius}H${px(x + 1 + Number(radius))}${corner} -${radius} -${radius}z`;
}

/** @param {Column} column @param {Box} box */
function drawColumn(column, box) {
  const contents = box.height >= HEIGHT_MIN.twoLines ? drawLines(column, box) : drawOneLine(column, box);
  return svg`<g class="count" data-for=${column.client || nothing} data-outcome=${column.outcome}>${contents}</g>`;
}

/** Draw the count, and the title before it if there's room. @param {Column} column @param {Box} box */
function drawOneLine({ client, title, summary }, box) {
  const lettering = { size: SMALL.letter, weight: 600, width: box.width - 2 };
  const at = { ...center(box), y: center(box).y - 0.5 };
  if (!client || !summary) return label("role", [...title, ""], at, { ...lettering, weight: 500 });

  const count = summary.wordings.at(-1) ?? "";
  const wordings = [...title.map((wording) => `${wording} · ${count}`), count, ""];
  // The corners of the node are round.
  return label(`summary ${summary.status}`, wordings, at, { ...lettering, width: box.width * 0.92 });
}

/** @param {Column} column @param {Box} box */
function drawLines({ title, phases, slots, summary }, box) {
  const isHigh = box.height >= HEIGHT_MIN.high;
  const sizes = isHigh && box.width >= WIDTH_MIN.large ? LARGE : SMALL;
  const { letter, padding } = sizes;
  const { height, margin } = isHigh ? SLOT.high : SLOT.low;
  const row = { x: box.x + padding, y: box.y + box.height - margin - height, width: box.width - 2 * padding, height };
  const areSlotsShown =
    slots.length === 1 || (box.width >= WIDTH_MIN.withSlots && row.width / slots.length >= WIDTH_MIN.slot);
  const rowSlots = slots.length && areSlotsShown ? slots : [summary ?? []].flat();

  const hasPhases = phases.length > 0 && box.height >= HEIGHT_MIN.threeLines;
  const lineHeight = (row.y - box.y) / (hasPhases ? 2 : 1);
  const titleAt = { x: center(box).x, y: box.y + lineHeight / 2 + 0.5 };
  // If they have to share a line, the phases matter more than the value.
  const wordings = phases.length && !hasPhases ? title.slice(-2) : title;
  return [
    label("role", [...wordings, ""], titleAt, {
      size: letter,
      weight: box.width < 70 ? 500 : 600,
      width: box.width - 2,
    }),
    hasPhases ? drawPhases(phases, { ...row, y: box.y + lineHeight - 1, height: lineHeight }) : nothing,
    drawSlots(rowSlots, row, sizes),
  ];
}

/** Draw the phases in a line, or only the latest one if they don't fit. @param {Column["phases"]} phases @param {Box} box */
function drawPhases(phases, box) {
  const size = box.width >= 230 ? 12 : SMALL.letter;
  const named = phases.map((phase) => {
    const name = t(`coordinator.step.${phase.step}`);
    return { ...phase, name, width: widthOf(name, 600) * size };
  });
  const doAllFit = sum(named.map(({ width }) => width + size * 0.8)) <= box.width;
  const visible = doAllFit ? named : named.filter(({ status }) => status !== "later").slice(-1);
  const gap = (box.width - sum(visible.map(({ width }) => width))) / visible.length;
  const { y } = center(box);
  return visible.map(({ name, status, width }, i) => {
    const left = box.x + sum(visible.slice(0, i).map((phase) => phase.width + gap));
    const chevron = i ? svg`<path class="chevron" d=${`M${px(left - 1.5)} ${px(y - 3)}l3 3-3 3`}></path>` : nothing;
    const lettering = { size, weight: status === "later" || status === "done" ? 400 : 600, width: box.width };
    return svg`<g class="phase" data-status=${status}>${chevron}${label("", [name, ""], { x: left + (gap + width) / 2, y }, lettering)}</g>`;
  });
}

/** @param {Slot[]} slots @param {Box} row @param {typeof SMALL} sizes */
function drawSlots(slots, row, { letter, gap }) {
  const pitch = (row.width + gap) / slots.length;
  return slots.map((slot, i) => drawSlot(slot, { ...row, x: row.x + i * pitch, width: pitch - gap }, letter));
}

/** Draw a slot. Its icon is left out before its text is. @param {Slot} slot @param {Box} box @param {number} size of its letters */
function drawSlot({ status, wordings, node, color, path }, box, size) {
  const text = fitted([...wordings, ""], { size, weight: 600, width: box.width - 2 });
  const hasIcon = text.width + size + (text.text ? 8 : 0) <= box.width;
  return svg`<g class="slot" data-slot=${node ?? nothing} data-status=${status} data-color=${color ?? nothing}>
    ${replyBox(box, text, hasIcon ? path : undefined, size)}</g>`;
}
