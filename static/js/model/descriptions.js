/**
 * Describe things in words: operations and links.
 *
 * @import { LinkState, NodeState, OperationState } from "../wire.js"
 * @import { LogLine, Timeline } from "./timeline.js"
 */
import { hasLeaderQuorum } from "../lib/protocols.js";
import { clientName, dataText, noteText, sampleText, t, textOr } from "../lib/words.js";
import { isLoggedAgain } from "./focus.js";
import { TOMBSTONE } from "./operations.js";
import { versionLabel } from "./values.js";

/**
 * Name a node's role, which is up to the protocol; "": it has none.
 * @param {Pick<NodeState, "role" | "term">} state
 */
export function roleName({ role, term }) {
  const name = role ? textOr(`role.${role}`, role) : "";
  return name && typeof term === "number" ? t("node.in_term", { role: name, term }) : name;
}

/** Return an operation's request as a sentence. @param {OperationState} state */
export function what({ client, type, key, value, expected }) {
  return t(`operation.${type}`, { client: clientName(client), key, value: value ?? "", expected: expected ?? "" });
}

/**
 * Return the value of a record or a read, or all its siblings.
 * @param {Pick<OperationState, "value" | "siblings">} state
 */
export function valuesOf({ value, siblings }) {
  return siblings.length > 1
    ? siblings.map((sibling) => dataText(sibling.value)).join(" / ")
    : sampleText(value ?? "–");
}

/**
 * List the parts of a counter or a set, each with its writer: "n1: 3 · n2: 1".
 * @param {NonNullable<OperationState["parts"]>} parts
 */
export function partsText(parts) {
  return parts.map((part) => `${writerOf(part)}: ${dataText(part.value)}`).join(" · ");
}

/**
 * Return who wrote a part. In a set's versions, the name of the item follows that of the writer.
 * @param {NonNullable<OperationState["parts"]>[number]} part
 */
export const writerOf = ({ version }) => version.writer.split(" ")[0];

/**
 * Return what a read found, as a fact for a text. If it found only tombstones, that's one ∅, which picks a variant.
 * @param {Pick<OperationState, "value" | "siblings" | "version">} read
 */
export function foundBy(read) {
  const isDeleted = read.version && read.value === null && read.siblings.every(({ value }) => value === TOMBSTONE);
  return isDeleted ? TOMBSTONE : valuesOf(read);
}

/**
 * Return the outcome to show. A read of old data is OK only for its client.
 * @param {Timeline} timeline
 * @param {string} id
 * @param {OperationState} state
 * @returns {OperationState["outcome"] | "stale" | "inversion"}
 */
export function outcomeOf(timeline, id, { outcome }) {
  const stale = outcome === "ok" && timeline.at("stale_read", id, Infinity);
  if (!stale) return outcome;
  return stale.reason === "inversion" ? "inversion" : "stale";
}

/**
 * Name the outcome to show. Unavailable and a condition that didn't hold have their own names.
 * @param {string} outcome @param {Pick<OperationState, "code" | "applied">} state
 */
export function outcomeName(outcome, { code, applied }) {
  if (code.endsWith("unavailable")) return t("operation.unavailable");
  if (applied === false) return t("operation.too_late");
  return t(`operation.${outcome}`);
}

/**
 * Say what a stale read returned, and what it missed; "": it isn't one.
 * @param {Timeline} timeline
 * @param {string} id
 * @param {number} at_us
 */
export function staleText(timeline, id, at_us) {
  const stale = timeline.at("stale_read", id, at_us);
  const read = stale && timeline.at("operation", id, at_us);
  if (!stale || !read) return "";
  const clients = { reader: clientName(read.client), client: clientName(stale.client) };
  const facts = { ...clients, key: read.key, value: valuesOf(read), newer: stale.value };
  const isEmpty = read.version === null || foundBy(read) === TOMBSTONE;
  if (stale.reason === "inversion") return t(isEmpty ? "stale.inversion_empty" : "stale.inversion", facts);
  return t(isEmpty ? "stale.missed_empty" : "stale.missed", facts);
}

/** The notes that report what a read returned. */
const RESULTS = new Set(["read_ok", "read_empty", "read_siblings", "result_ok", "result_empty"]);

/** Return the sentence for a line of the log. @param {Timeline} timeline @param {LogLine} line */
export function lineText(timeline, line) {
  const { code, facts } = line.note;
  const cluster = timeline.at("cluster", "cluster", line.at_us);
  if (code === "settings" && hasLeaderQuorum(cluster)) return t("log.copies", {}, Number(facts.w));
  if (isLoggedAgain(timeline, line)) return t("log.retried", facts);

  const staleResult = RESULTS.has(code) && staleText(timeline, String(facts.operation), line.at_us);
  const text = staleResult || noteText(line.note);
  const { counter } = facts;
  if (typeof counter !== "number") return text;
  // The command line shares these texts, so they have plain numbers where the stage may show times.
  const label = versionLabel({ counter }, cluster);
  return label ? text.replace(t("value.version", { counter }), label) : text;
}

/** Describe the faults of one direction of a link. @param {LinkState | null} state */
export function linkText(state) {
  if (!state) return t("link_state.whole");
  const percent = (/** @type {number} */ share) => Number((share * 100).toPrecision(3));
  const faults = [
    state.cut && t("link_state.cut"),
    state.loss > 0 && t("link_state.loses", { percent: percent(state.loss) }),
    state.duplicate > 0 && t("link_state.doubles", { percent: percent(state.duplicate) }),
    state.reorder > 0 && t("link_state.reorders", { percent: percent(state.reorder) }),
  ];
  return faults.filter(Boolean).join(", ");
}
