/**
 * What a message says on the stage: the value that it carries, or a few words.
 *
 * @import { Facts } from "../lib/words.js"
 * @import { MessageState, OperationState } from "../wire.js"
 * @import { Contents, Picture } from "./picture_types.js"
 * @import { Timeline } from "./timeline.js"
 */
import { merges, sendsParts, sendsWhole } from "../lib/protocols.js";
import { hasText, readable, t } from "../lib/words.js";
import { exchangesIn, mayInclude } from "./exchanges.js";
import { isAhead } from "./gossip.js";
import { winnersOf } from "./kept.js";
import { signed, TOMBSTONE, typeOf, writes } from "./operations.js";
import { shortName, valuesOf } from "./values.js";

/** With this many nodes, two words of gossip would cover the next line on a phone. */
const CROWDED_NODES = 6;

/** Messages with a number of records, which end with the sender's newest one. */
const BATCHES = new Set(["validation_reply", "stream_request"]);
/** The messages that name a ballot, and whether they agree with it. @type {Record<string, Contents["verdict"]>} */
const BALLOTS = {
  prepare: undefined,
  promise: "ok",
  reject: "no",
  propose: undefined,
  accept: "ok",
  commit: undefined,
};
/** Replies that say that a node has a write. */
export const ACKS = new Set(["put_ack", "commit_ack", "append_reply"]);

/**
 * @param {Timeline} timeline @param {string} id @param {MessageState} message
 * @param {Pick<Picture, "toValue" | "toBallot" | "hasKeys" | "key">} picture @returns {Contents}
 */
export function contentsOf(timeline, id, message, picture) {
  const { type, version, code } = message;
  const operation = timeline.at("operation", message.operation ?? "", Infinity);
  if (type in BALLOTS && version) {
    const ballot = picture.toBallot(version, message.key ?? operation?.key);
    const facts = { ballot: ballot.text, value: message.value ?? "" };
    return { ...words(message, type, facts), about: ballot, verdict: BALLOTS[type] };
  }
  if (code) return { ...words(message, hasText(`carries.${code}`) ? code : "fail"), verdict: "no" };
  if (message.kept) return keptContents(timeline, message, message.kept, picture);

  if (/^(gossip|merkle)_/.test(type)) return gossipContents(timeline, id, message, picture);

  let special = null;
  if (BATCHES.has(type) && !picture.hasKeys) special = batchContents(timeline, id, message, picture);
  else if (operation && writes(operation.type))
    special =
      writtenValueContents(timeline, message, operation, picture) ?? versionContents(message, operation, picture);
  return special ?? plainContents(message, picture);
}

/**
 * Return contents without a value: the text for a code, or else the name of the message's type.
 * @param {MessageState} message @param {string} [code] @param {Facts} [facts] @returns {Contents}
 */
function words({ type, count }, code = type, facts = {}) {
  const text = hasText(`carries.${code}`) ? t(`carries.${code}`, facts, count ?? undefined) : readable(type);
  return { value: null, text };
}

/**
 * Describe the acknowledgment of a node that has stored nothing. It still counts, so it has a check mark.
 * @param {Timeline} timeline @param {MessageState} message @param {NonNullable<MessageState["kept"]>} kept
 * @param {Pick<Picture, "toValue">} picture @returns {Contents}
 */
function keptContents(timeline, message, kept, { toValue }) {
  const winners = winnersOf(kept, toValue);
  const isNamed = winners.length === 1 && !merges(timeline.at("cluster", "cluster", message.sent_us));
  const common = /** @type {const} */ ({ about: isNamed ? winners[0] : null, verdict: "ok" });
  if (!kept.loser) return { ...words(message, "had_it"), ...common };
  const version = shortName(winners, [toValue(kept.loser.value, kept.loser.version)]);
  return { ...words(message, isNamed ? "kept" : "kept_own", { version }), ...common };
}

/** Return true if a message answers a client without any value. @param {MessageState} message */
const isEmptyResult = ({ type, value, count }) =>
  type === "client_reply" && (value === null || value === TOMBSTONE) && !count;

/** Return what a message's own fields say. @param {MessageState} message @param {Pick<Picture, "toValue">} picture @returns {Contents} */
function plainContents(message, { toValue }) {
  const { type, value, version, count } = message;
  if (isEmptyResult(message)) return words(message, "get_reply");
  if (value === null || type.endsWith("_ack")) return words(message);
  // An append counts log entries, not siblings, and its value is the newest one.
  if (count && type !== "append") return words(message, "siblings");
  return { value: toValue(value, version), text: "" };
}

/**
 * Describe a message that acknowledges a write's value, or carries it in a special form; null: it does neither.
 * @param {Timeline} timeline @param {MessageState} message @param {OperationState} write
 * @param {Pick<Picture, "toValue">} picture @returns {Contents | null}
 */
function writtenValueContents(timeline, message, write, { toValue }) {
  const { type, version } = message;
  const value = signed(write);
  const cluster = timeline.at("cluster", "cluster", Infinity);
  // The request carries the whole new value, which the page only learns from the coordinator's messages.
  if (type === "client_request" && sendsWhole(cluster)) return words(message);
  // A write has no version until its coordinator or leader gives it one.
  if (type === "client_request" && value !== null) return { ...words(message), value: toValue(value, version) };
  if (!value) return null;

  if (ACKS.has(type)) return { ...words(message, "put_ack"), about: toValue(value, null), verdict: "ok" };
  if (type === "client_reply" && message.value === write.value)
    return { ...words(message, "ok"), about: toValue(value, null), verdict: "ok" };
  if (type === "put_request" && version && sendsParts(cluster)) {
    // A counter's part is the sum of its writer, which may have more than this increment.
    const part = typeOf(write.type).datatype === "counter" ? `${version.writer}: ${message.value}` : value;
    // It has the color of its change, like the client's card and the acknowledgments.
    return { ...words(message), value: { ...toValue(value, null), text: part } };
  }
  return null;
}

/**
 * Leave out the values that a write reads, because it only needs their versions; null: the message has no such value.
 * @param {MessageState} message @param {OperationState} write @param {Pick<Picture, "toValue">} picture
 */
function versionContents(message, write, { toValue }) {
  const { type, version } = message;
  // A compare-and-set does need the values.
  if (typeOf(write.type).compares) return null;
  if (type === "get_request") return words(message, "version_request");
  if (type === "get_reply" && version) return words(message, "version", { version: toValue("", version).version });
  if (type === "get_reply" || (type === "client_reply" && !isEmptyResult(message))) return words(message);
  return null;
}

/**
 * Describe a message of gossip by what it says about the key on the stage.
 * @param {Timeline} timeline @param {string} id @param {MessageState} message
 * @param {Pick<Picture, "toValue" | "hasKeys" | "key">} picture @returns {Contents}
 */
function gossipContents(timeline, id, message, { toValue, hasKeys, key }) {
  const { type, count, carried, requested } = message;
  const flight = timeline.flights[timeline.flightOf.get(id) ?? -1];
  const exchanges = exchangesIn(timeline);
  // A snapshot doesn't tell what the sender had back then.
  const isKnown = flight && exchanges.departureOf(flight) >= timeline.fromOrder;
  const record = isKnown ? exchanges.senderRecord(flight, key) : null;
  const values = record ? valuesOf(record, toValue) : [];
  const version = record ? shortName(values) : "";
  const about = values.length === 1 ? values[0] : null;
  const isCrowded = Number(timeline.at("cluster", "cluster", message.sent_us)?.nodes) >= CROWDED_NODES;
  /** @param {string} code @param {Facts} [facts] */
  const says = (code, facts) => {
    const size = isCrowded && hasText(`carries.${code}_tiny`) ? "tiny" : "short";
    return { ...words(message, code, facts), shortText: t(`carries.${code}_${size}`, facts) };
  };

  const exchange = exchanges.byMessage.get(id);
  const isPush = exchange && exchanges.modeOf(exchange) === "push";
  if (type === "merkle_hashes") return { ...says(type), about };
  if (type === "merkle_differs") return { ...words(message), shortText: count ? "≠" : "=" };
  if (type === "gossip_digest") {
    if (message.cause === "move") return says("move");
    if (!isKnown || (record && !count)) return words(message);
    if (record) return { ...says(isPush ? "offer" : "have", { version }), about };
    return says(hasKeys ? "have_no_key" : "have_nothing", { key });
  }
  if (record && carried?.includes(key)) return { value: about, text: version };
  if (requested?.includes(key)) return says("send_it");
  if (count) return count === 1 && carried ? says("other_key", { key: carried[0] }) : words(message);
  if (requested) return says(mayInclude(requested, key) ? "send_many" : "send_other");
  // In an excerpt, an exchange may lack its question.
  const question = exchange?.flights[exchange.flights.indexOf(flight) - 1];
  // The peer may well have something newer: with push, or if the two don't compare this key.
  if (!question || isPush) return says("not_needed");
  const asked = exchanges.senderRecord(question, key);
  return says(isAhead(timeline, flight.from_us, record, asked) ? "not_needed" : "no_news");
}

/**
 * Describe a batch in a cluster with only one key: it has the sender's record, or it's empty because both nodes have
 * the same one; null: neither.
 * @param {Timeline} timeline @param {string} id @param {MessageState} message
 * @param {Pick<Picture, "toValue" | "key">} picture @returns {Contents | null}
 */
function batchContents(timeline, id, message, { toValue, key }) {
  // Holding a message changes its `sent_us`.
  const sent_us = timeline.versions("message", id)[0]?.at_us ?? message.sent_us;
  const sourceRecord = timeline.at("record", `${message.source}/${key}`, sent_us);
  const targetRecord = timeline.at("record", `${message.target}/${key}`, sent_us);
  if (!sourceRecord || sourceRecord.siblings.length) return null;

  const value = toValue(sourceRecord.value, sourceRecord.version);
  if (message.count) return { ...words(message), value };
  const haveSameWrite = sourceRecord.write === targetRecord?.write;
  return haveSameWrite && value.version ? words(message, "same", { version: value.version }) : null;
}
