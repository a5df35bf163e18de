/**
 * The stage's picture of a learner's protocol. The stage knows nothing about its versions or quorums, so nodes, messages,
 * and cards only say what the code has stored, sent, and returned.
 *
 * @import { ClientCard, Operation, Picture, Trail } from "../model/picture_types.js"
 * @import { Value } from "../model/values.js"
 * @import { ActorView, Label, Moment, Recording } from "./answers.js"
 */
import { listed, t } from "../lib/words.js";
import { Timeline } from "../model/timeline.js";
import { VALUES } from "../model/values.js";

/** What the engine's entities have by default. A recording leaves that out. */
const USUAL = {
  cluster: { strategy: "", datacenters: [] },
  node: { slow: 1, skew_us: 0, role: null, term: null },
  link: { loss: 0, duplicate: 0, reorder: 0 },
  message: { operation: null },
};

const SOCKET_LETTERS = 8;

/** @param {Recording} recording */
export function timelineOf({ nodes, clients, changes, messages }) {
  const timeline = new Timeline();
  const add = (/** @type {object} */ change) => timeline.add(/** @type {any} */ (change));
  add({ at_us: 0, kind: "cluster", id: "cluster", fields: { ...USUAL.cluster, nodes: nodes.length, n: nodes.length } });
  for (const [place, id] of clients.entries()) add({ at_us: 0, kind: "client", id, fields: { place, skew_us: 0 } });
  const names = new Map(messages.map(({ id, name }) => [id, name]));
  for (const { kind, id, at_us, fields } of changes) {
    const name = names.get(id);
    const own = kind === "message" ? { type: name || "reply", role: name ? "request" : "reply" } : {};
    if (kind === "link" || (kind === "node" ? nodes.includes(id) : name !== undefined))
      add({ kind, id, at_us, fields: fields && { ...USUAL[kind], ...fields, ...own } });
  }
  return timeline;
}

/** @param {Label} label @param {string} [name] what to say before it @returns {Value} */
export function toValue({ value, rest }, name = "") {
  const text = `${name} ${value || rest}`.trim();
  return value
    ? { text, version: rest, style: Math.max(0, VALUES.indexOf(value)) }
    : { text, version: "", style: "none" };
}

/**
 * Return the function that turns the stage's own picture into that of a moment.
 * @param {Recording} recording @param {Timeline} timeline @param {Moment} moment
 * @returns {(picture: Picture) => Picture}
 */
export function describerOf(recording, timeline, moment) {
  const contents = new Map(recording.messages.map(({ id, label, name }) => [id, toValue(label, name)]));
  const viewOf = (/** @type {string} */ id) => moment.actors.find((view) => view.id === id);
  const problem = moment === recording.moments.at(-1) ? recording.problem : null;
  /** @type {Trail[]} */
  const trails = timeline.flightsBetween(moment.at_us, moment.at_us).flatMap(({ id, versions, until_us }) => {
    const { source, target, role, fate } = versions.at(-1)?.fields ?? {};
    const value = contents.get(id) ?? null;
    return until_us === moment.at_us && fate === "delivered"
      ? { operation: null, role, source, target, value, lostAt: null }
      : [];
  });
  const hasNoArcs = timeline.flights.every(({ versions: [first] }) =>
    [first?.fields.source, first?.fields.target].some((id) => recording.clients.includes(id)),
  );
  return (picture) => ({
    ...picture,
    trails,
    hasNoArcs,
    nodes: picture.nodes.map((node) => ({
      ...node,
      standing: "empty",
      values: (viewOf(node.id)?.entries ?? []).map(({ name, label }) => toValue(label, name && `${name}:`)),
      status: t("exercise.theater.disk"),
    })),
    clients: picture.clients.map((card) => {
      const view = viewOf(card.id);
      return view?.operation ? { ...card, ...cardOf(view, blameOf(view, problem, moment)) } : card;
    }),
    contentsOf(id) {
      const value = contents.get(id);
      return { value: value?.style === "none" ? null : (value ?? null), text: value?.text ?? "" };
    },
  });
}

/**
 * Return the word for a client's part in a problem, or "". Disks that differ and a run that's too long aren't its fault.
 * @param {ActorView} view @param {Recording["problem"]} problem @param {Moment} moment
 */
function blameOf({ id, is_pending }, problem, { actor }) {
  if (!problem || (problem.facts.client ?? actor) !== id || /\.(diverged|forgotten|too_long)$/.test(problem.code))
    return "";
  return t(
    `exercise.theater.${problem.code.startsWith("exercise.mistake.") ? "error" : is_pending ? "stuck" : "wrong"}`,
  );
}

/** @param {ActorView} view @param {string} blame @returns {Pick<ClientCard, "operation" | "words">} */
function cardOf({ operation, is_pending, value, replies, need, waits_at }, blame) {
  const received = replies.map(({ node, label }) => {
    const text = label.value || label.rest;
    // A socket with an acknowledgment or a long reply only has a check mark.
    const kind = label.value ? "value" : text.startsWith("✓") || text.length > SOCKET_LETTERS ? "ack" : "version";
    return { node, status: "counted", kind, count: 1, value: { ...toValue(label), version: text } };
  });
  const count = need ? t("card.count", { have: replies.length, needed: need }) : "";
  const nodes = listed(replies.map(({ node }) => node).sort());
  const waits = waits_at ? t("exercise.theater.waits", { line: waits_at }) : "";
  const outcome = blame ? "fail" : is_pending ? "pending" : "ok";
  return {
    operation: /** @type {Operation} */ ({ state: {}, outcome, values: value ? [toValue(value)] : [], received }),
    words: {
      verb: t(`exercise.theater.${is_pending ? "does" : "did"}.${operation}`),
      blank: value ? "" : t(blame ? "card.blank.tried" : "card.blank.pending"),
      verdict: blame || (is_pending ? count : t("operation.ok")),
      reason: is_pending ? waits : nodes && t("exercise.theater.replied", { nodes }),
    },
  };
}
