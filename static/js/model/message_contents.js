/**
 * What a message says on the stage: the value that it carries, or a few words.
 *
 * @import { MessageState } from "../wire.js"
 * @import { Contents, Picture } from "./picture_types.js"
 * @import { Timeline } from "./timeline.js"
 */
import { sendsParts } from "../lib/protocols.js";
import { hasText, readable, t } from "../lib/words.js";
import { signed, TOMBSTONE, typeOf, writes } from "./operations.js";

/** Messages with a number of records, which end with the sender's newest one. */
const BATCHES = new Set(["gossip_delta", "gossip_push", "validation_reply", "stream_request"]);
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
const ACKS = new Set(["put_ack", "commit_ack", "append_reply"]);

/**
 * @param {Timeline} timeline @param {string} id @param {MessageState} message
 * @param {Pick<Picture, "toValue" | "toBallot" | "hasKeys" | "key">} picture @returns {Contents}
 */
export function contentsOf(timeline, id, message, { toValue, toBallot, hasKeys, key }) {
  const { type, source, version, count } = message;
  const operation = timeline.at("operation", message.operation ?? "", Infinity);
  const isWrite = operation !== null && writes(operation.type);
  const written = isWrite ? signed(operation) : null;
  /** @param {string} code @param {import("../lib/words.js").Facts} [facts] */
  const words = (code, facts) => ({
    value: null,
    text: hasText(`carries.${code}`) ? t(`carries.${code}`, facts, count ?? undefined) : readable(type),
  });
  if (type in BALLOTS && version) {
    const ballot = toBallot(version, message.key ?? operation?.key);
    const facts = { ballot: ballot.text, value: message.value ?? "" };
    return { ...words(type, facts), about: ballot, verdict: BALLOTS[type] };
  }
  if (message.code) return { ...words(hasText(`carries.${message.code}`) ? message.code : "fail"), verdict: "no" };
  if (ACKS.has(type) && written) return { ...words("put_ack"), about: toValue(written, null), verdict: "ok" };
  if (type === "client_reply" && written && message.value === operation?.value)
    return { ...words("ok"), about: toValue(written, null), verdict: "ok" };
  if (type === "client_reply" && (message.value ?? TOMBSTONE) === TOMBSTONE && !count) return words("get_reply");
  // A batch of log entries ends with the newest one.
  if (type === "append" && message.value !== null) return { value: toValue(message.value, version), text: "" };
  const wantsVersion = isWrite && !typeOf(operation.type).compares;
  if (type === "get_request" && wantsVersion) return words("version_request");
  if (type === "get_reply" && wantsVersion)
    return version ? words("version", { version: toValue("", version).version }) : words("get_reply");
  if (type.endsWith("_ack") || (type === "client_reply" && wantsVersion)) return words(type);
  // A write has no version until its coordinator or leader gives it one.
  if (type === "client_request" && written !== null) return { ...words(type), value: toValue(written, version) };
  if (
    type === "put_request" &&
    isWrite &&
    written &&
    version &&
    sendsParts(timeline.at("cluster", "cluster", Infinity))
  ) {
    // A counter's part is the sum of its writer, which may have more than this increment.
    const isSum = typeOf(operation.type).datatype === "counter";
    return { ...words(type), value: toValue(isSum ? `${version.writer}: ${message.value}` : written, null) };
  }
  if (BATCHES.has(type) && !hasKeys) {
    // With only one key, that's the record which the sender had. Holding a message changes its `sent_us`.
    const sent_us = timeline.versions("message", id)[0]?.at_us ?? message.sent_us;
    const [own, other] = [source, message.target].map((node) => timeline.at("record", `${node}/${key}`, sent_us));
    const value = own && !own.siblings.length ? toValue(own.value, own.version) : null;
    if (value && count) return { ...words(type), value };
    if (value?.version && own?.write === other?.write) return words("same", { version: value.version });
  }
  if (message.value === null) return words(type);
  return count ? words("siblings") : { value: toValue(message.value, version), text: "" };
}
