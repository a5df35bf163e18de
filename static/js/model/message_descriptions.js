/**
 * Describe messages in words. Only parts that are loaded on demand need this.
 *
 * @import { Timeline } from "./timeline.js"
 * @import { MessageState } from "../wire.js"
 */
import { dataText, t, textOr } from "../lib/words.js";
import { versionLabel } from "./values.js";

/** @param {string} type */
export function messageName(type) {
  return textOr(`message.${type}`, type);
}

/** Return a record, a number of records, or "". @param {MessageState} message @param {Timeline} timeline */
export function carries({ key, value, version, count, sent_us }, timeline) {
  if (count !== null) return t("message.carries_many", {}, count);
  const versionSuffix = version
    ? ` ${versionLabel(version, timeline.at("cluster", "cluster", sent_us))}`.trimEnd()
    : "";
  if (value !== null) return `${dataText(key ?? "")} = ${dataText(value)}${versionSuffix}`;
  return key === null ? "" : `${dataText(key)}${versionSuffix}`;
}
