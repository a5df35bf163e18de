/**
 * Describe messages in words. Only parts that are loaded on demand need this.
 *
 * @import { MessageState } from "../protocol.js"
 */
import { isolated, t, textOr } from "../lib/words.js";

/** @param {string} type */
export function messageName(type) {
  return textOr(`message.${type}`, type);
}

/** Return a record, a number of records, or "". @param {MessageState} message */
export function carries({ key, value, version, count }) {
  if (count !== null) return t("message.carries_many", {}, count);
  const held = version ? ` v${version.counter}·${version.writer}` : "";
  if (value !== null) return `${isolated(key ?? "")} = ${isolated(value)}${held}`;
  return key === null ? "" : `${isolated(key)}${held}`;
}
