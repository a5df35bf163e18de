/**
 * Describe messages in words.
 *
 * @import { Timeline } from "./timeline.js"
 * @import { MessageState } from "../wire.js"
 */
import { dataText, t, textOr } from "../lib/words.js";
import { versionLabel } from "./values.js";

/** @param {string} type @param {string} [cause] what it's for, if it only has the type of gossip */
export function messageName(type, cause) {
  return textOr(cause ? `message.by.${cause}` : `message.${type}`, type);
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
