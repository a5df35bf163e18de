/** The names and values of settings, in words. */
import { capitalized, hasText, readable, t, textOr } from "../lib/words.js";

/** Settings that aren't in the list of all settings. @type {Record<string, string>} */
const SHORT = { n: "compare.n", w: "compare.w", r: "compare.r", gossip_every_us: "compare.gossip_every_us" };

/** @param {string} name */
export function nameOf(name) {
  return name in SHORT ? t(String(SHORT[name])) : labelOf(name);
}

/** Return the label of a setting, even if the catalog has none yet. @param {string} name */
export function labelOf(name) {
  return hasText(`setting.${name}`) ? t(`setting.${name}`) : capitalized(readable(name.replace(/_us$/, " (ms)")));
}

/** Return a value as it's shown: times are in milliseconds. @param {{ name: string }} setting @param {any} value */
export function valueText({ name }, value) {
  if (typeof value === "boolean") return t(value ? "settings.on" : "settings.off");
  if (typeof value === "number") return String(isTime(name) ? value / 1000 : value);
  return isLevel(name) ? value : textOr(`setting.${name}.is_${value}`, value);
}

/** A level keeps the name that it has in CQL, in every language. @param {string} name */
export function isLevel(name) {
  return name.endsWith("_level");
}

/** @param {string} name */
export function isTime(name) {
  return name.endsWith("_us");
}
