/**
 * A move is one thing that a task asks for: a command, or several at the same time. Pure.
 *
 * @import { Timeline } from "../model/timeline.js"
 * @typedef {import("../wire.js").RoomCommand & Record<string, any>} LessonCommand
 */
import { clientName, listed, t } from "../lib/words.js";
import { isOperation } from "../model/operations.js";
import { nameOf, valueText } from "../model/setting_names.js";

/**
 * The server leaves out fields that have these values. The page's controls send them.
 * @type {Record<string, unknown>}
 */
const DEFAULTS = { disk: "kept", read_share: 0.5, keys: 1, cut: false, loss: 0, duplicate: 0, reorder: 0 };

/** The status of a node after each of these commands. @type {Record<string, string>} */
const STATUS = { crash: "down", restart: "up", freeze: "frozen", thaw: "up" };

/** Return the label of a move, such as “Crash n2 and n3”. @param {LessonCommand[]} move */
export function labelOf(move) {
  const [first] = move;
  if (first?.loss && move.every(({ source, loss }) => source === first.source && loss === first.loss))
    return label({ ...first, target: listed(move.map(({ target }) => target)) });
  if (first && move.every(({ type, node }) => node && type === first.type))
    return label({ ...first, node: listed(move.map(({ node }) => node)) });
  return move.map(label).join(" + ");
}

/** @param {Record<string, any>} command */
function label({ type, ...fields }) {
  if (type === "line") return fields.text;
  if (type === "configure") {
    const values = [...new Set(Object.values(fields))];
    const namesWith = (/** @type {unknown} */ value) => Object.keys(fields).filter((name) => fields[name] === value);
    return values.map((value) => settingLabel(namesWith(value), value)).join(" + ");
  }
  for (const name of ["client", "actor", "source", "target"]) fields[name] &&= clientName(fields[name]);
  const facts = { ...fields, percent: Math.round(100 * fields.loss), by_us: Math.abs(fields.skew_us) };
  const text = t(`move.${variantOf(type, fields)}`, facts);
  return fields.via ? t("move.via", { move: text, node: fields.via }) : text;
}

/**
 * Return the name of a command's text: its type, unless a field changes what it does.
 *  @param {string} type  @param {Record<string, any>} fields
 */
function variantOf(type, fields) {
  const { disk, node, rate, skew_us, read_from, key = "x" } = fields;
  if (type === "link") return linkVariant(fields);
  if (type === "gossip" && node) return "gossip_node";
  if (read_from) return key === "x" ? "read_one" : "read_one_key";
  if (key !== "x") return `${type}_key`;
  if (disk === "lost") return "crash_lost";
  if (rate === 0) return "stop";
  if (skew_us < 0) return "skew_back";
  return type;
}

/** @param {Record<string, any>} fields */
function linkVariant({ cut, loss }) {
  if (cut) return "cut";
  if (loss === 1) return "lose_all";
  return loss ? "loss" : "link";
}

/** Start with a verb, or the button reads like the current state. @param {string[]} names @param {unknown} value */
function settingLabel(names, value) {
  const facts = { name: listed(names.map(nameOf)), value: valueText({ name: names[0] }, value) };
  if (typeof value === "boolean") return t(value ? "move.turn_on" : "move.turn_off", facts);
  return t(typeof value === "number" ? "move.set_number" : "move.set_choice", facts);
}

/**
 * Whether a command does what's expected. Settings may be changed one by one.
 * @param {LessonCommand} command
 * @param {LessonCommand} expected
 */
export function matches(command, expected) {
  const fields = Object.keys(command.type === "configure" ? command : Object.assign({}, command, expected));
  return fields.every(
    (field) => JSON.stringify(command[field] ?? DEFAULTS[field]) === JSON.stringify(expected[field] ?? DEFAULTS[field]),
  );
}

/**
 * Whether the cluster is already as the command would leave it.
 *  @param {LessonCommand} command  @param {Timeline} timeline
 */
export function isInEffect({ type, ...fields }, timeline, at_us = Infinity) {
  const cluster = timeline.at("cluster", "cluster", at_us) ?? {};
  if (type === "configure")
    return Object.entries(fields).every(([name, value]) => Reflect.get(cluster, name) === value);
  if (type === "workload")
    return (timeline.at("workload", "workload", at_us)?.rate ?? 0) === Reflect.get(fields, "rate");
  return type in STATUS && timeline.at("node", Reflect.get(fields, "node"), at_us)?.status === STATUS[type];
}

/**
 * Return a command without the settings that stay the same. The sliders always send n, w, and r.
 * @param {LessonCommand} command
 * @param {Timeline} timeline
 * @returns {LessonCommand}
 */
export function changesOf(command, timeline, at_us = Infinity) {
  if (command.type !== "configure") return command;
  const changes = Object.entries(command).filter(
    ([name, value]) => !isInEffect({ type: "configure", [name]: value }, timeline, at_us),
  );
  return changes.length > 0 ? { type: "configure", ...Object.fromEntries(changes) } : command;
}

/** Whether it makes sense to send a command again. @param {LessonCommand} command */
export function isRepeatable({ type }) {
  return isOperation(type) || type === "gossip";
}
