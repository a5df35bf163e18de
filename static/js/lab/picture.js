/**
 * The stage's picture of a learner's protocol. The stage knows nothing about its versions or quorums, so nodes, messages,
 * and cards only say what the code has stored, sent, and returned.
 *
 * A moment is one step of a recording, with a view of each actor: a node or a client. A label is some of the learner's
 * data, split into a client's `value` in it, such as "plum", and the `rest`.
 *
 * @import { ClientCard, Operation, Picture, Trail } from "../model/picture_types.js"
 * @import { Value } from "../model/values.js"
 * @import { ActorView, Label, Moment, LabRecording } from "./answers.js"
 */
import { listed, t } from "../lib/words.js";
import { Timeline } from "../model/timeline.js";
import { VALUES } from "../model/values.js";

/** What the engine's entities have by default. A recording leaves that out. */
const DEFAULTS = {
  cluster: { strategy: "", datacenters: [] },
  node: { slow: 1, skew_us: 0, role: null, term: null },
  link: { loss: 0, duplicate: 0, reorder: 0 },
  message: { operation: null, value: null },
};

/** The most letters that fit into a socket, which is where a node's reply lands on a client's card. */
const SOCKET_LETTERS = 8;

/** Turn a recording into a timeline like the engine's. Unknown nodes and messages are left out. @param {LabRecording} recording */
export function timelineOf({ nodes, clients, changes, messages }) {
  const timeline = new Timeline();
  const add = (/** @type {object} */ change) => timeline.add(/** @type {any} */ (change));
  add({
    at_us: 0,
    kind: "cluster",
    id: "cluster",
    fields: { ...DEFAULTS.cluster, nodes: nodes.length, n: nodes.length },
  });
  for (const [place, id] of clients.entries()) add({ at_us: 0, kind: "client", id, fields: { place, skew_us: 0 } });

  // A request has the name of its class, and a reply has "".
  const messageNames = new Map(messages.map(({ id, name }) => [id, name]));
  for (const { kind, id, at_us, fields } of changes) {
    if (kind === "node" && !nodes.includes(id)) continue;
    if (kind === "message" && !messageNames.has(id)) continue;
    const typeFields = kind === "message" ? typeAndRole(messageNames.get(id)) : {};
    add({ kind, id, at_us, fields: fields && { ...DEFAULTS[kind], ...fields, ...typeFields } });
  }
  return timeline;
}

/** @param {string} [name] of a message. A reply has none */
const typeAndRole = (name) => (name ? { type: name, role: "request" } : { type: "reply", role: "reply" });

/**
 * Turn a label into a value for the stage. A client's value gets its color, and the rest takes the place of its version.
 * @param {Label} label @param {string} [name] what to say before it @returns {Value}
 */
export function toValue({ value, rest }, name = "") {
  const text = `${name} ${value || rest}`.trim();
  return value
    ? { text, version: rest, style: Math.max(0, VALUES.indexOf(value)) }
    : { text, version: "", style: "none" };
}

/**
 * Return the function that turns the stage's own picture into that of a moment.
 * @param {LabRecording} recording @param {Timeline} timeline @param {Moment} moment
 * @returns {(picture: Picture) => Picture}
 */
export function describerOf(recording, timeline, moment) {
  const contents = new Map(recording.messages.map(({ id, label, name }) => [id, toValue(label, name)]));
  const viewOf = (/** @type {string} */ id) => moment.actors.find((view) => view.id === id);
  const problem = moment === recording.moments.at(-1) ? recording.problem : null;
  const trails = deliveredAt(timeline, moment.at_us, contents);
  // Only messages between two nodes need the arches above them.
  const hasNoArches = timeline.flights.every(({ versions: [first] }) =>
    [first?.fields.source, first?.fields.target].some((id) => recording.clients.includes(id)),
  );
  return (picture) => ({
    ...picture,
    trails,
    hasNoArches,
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
      const isColored = value && value.style !== "none";
      return { value: isColored ? value : null, text: value?.text ?? "" };
    },
  });
}

/**
 * Return the paths of the messages that arrive at a moment.
 * @param {Timeline} timeline @param {number} at_us @param {Map<string, Value>} contents by message @returns {Trail[]}
 */
function deliveredAt(timeline, at_us, contents) {
  return timeline.flightsBetween(at_us, at_us).flatMap(({ id, versions, until_us }) => {
    const { source, target, role, fate } = versions.at(-1)?.fields ?? {};
    if (until_us !== at_us || fate !== "delivered") return [];
    return { operation: null, role, source, target, value: contents.get(id) ?? null, lostAt: null };
  });
}

/**
 * Return the word for a client's part in a problem, or "". Disks that differ and a run that's too long aren't its fault.
 * @param {ActorView} view @param {LabRecording["problem"]} problem @param {Moment} moment
 */
function blameOf({ id, is_pending }, problem, { actor }) {
  if (!problem || /\.(diverged|forgotten|too_long)$/.test(problem.code)) return "";
  const culprit = problem.facts.client ?? actor;
  if (culprit !== id) return "";
  if (problem.code.startsWith("exercise.mistake.")) return t("exercise.theater.error");
  return t(is_pending ? "exercise.theater.stuck" : "exercise.theater.wrong");
}

/**
 * Return what a client's card shows about its operation.
 * @param {ActorView} view @param {string} blame replaces the verdict, unless it's ""
 * @returns {Pick<ClientCard, "operation" | "words">}
 */
function cardOf(view, blame) {
  const { outcome, verb, verdict, reason } = view.is_pending ? whilePending(view) : afterReturning(view);
  const values = view.value ? [toValue(view.value)] : [];
  const operation = { state: {}, outcome: blame ? "fail" : outcome, values, received: view.replies.map(socketOf) };
  const placeholder = t(blame ? "card.blank.tried" : "card.blank.pending");
  return {
    operation: /** @type {Operation} */ (operation),
    words: { verb, blank: view.value ? "" : placeholder, verdict: blame || verdict, reason },
  };
}

/** Say how many replies a client has, and in which line it waits. @param {ActorView} view */
function whilePending({ operation, replies, need, waits_at }) {
  return {
    outcome: "pending",
    verb: t(`exercise.theater.does.${operation}`),
    verdict: need ? t("card.count", { have: replies.length, needed: need }) : "",
    reason: waits_at ? t("exercise.theater.waits", { line: waits_at }) : "",
  };
}

/** Say that a client's operation is OK, and which nodes have replied. @param {ActorView} view */
function afterReturning({ operation, replies }) {
  const nodes = replies.map(({ node }) => node).sort();
  return {
    outcome: "ok",
    verb: t(`exercise.theater.did.${operation}`),
    verdict: t("operation.ok"),
    reason: nodes.length ? t("exercise.theater.replied", { nodes: listed(nodes) }) : "",
  };
}

/** Return a reply as its socket shows it. The stage prints a value's version there. @param {ActorView["replies"][number]} reply */
function socketOf({ node, label }) {
  const text = label.value || label.rest;
  let kind = "version";
  if (label.value) kind = "value";
  // A socket with an acknowledgment or a long reply only has a check mark.
  else if (text.startsWith("✓") || text.length > SOCKET_LETTERS) kind = "ack";
  return { node, status: "counted", kind, count: 1, value: { ...toValue(label), version: text } };
}
