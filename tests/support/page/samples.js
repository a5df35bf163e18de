/** Read the sample runs. The file's first lines explain its format. */
import { readFileSync } from "node:fs";

const TEXT = readFileSync(new URL("../data/sample_runs.txt", import.meta.url), "utf8");

/** The fields that a command gives without their names, in order. Most commands only have a node. */
const UNNAMED = {
  write: ["client", "value"],
  cas: ["client", "value"],
  add_item: ["client", "value"],
  remove_item: ["client", "value"],
  increment: ["client", "amount"],
  read: ["client"],
  delete: ["client"],
  clear: ["client"],
  link: ["source", "target"],
  hold: ["message"],
  release: ["message"],
  drop: ["message"],
  duplicate: ["message"],
};

const parseValue = (text) => (/^([-\d"[{]|true$|false$)/.test(text) ? JSON.parse(text) : text);

/** Return the fields in a text such as `A apple via=n1`. @param {string} text @param {string[]} [unnamed] */
function parseFields(text, unnamed = []) {
  const words = [...text.matchAll(/(?:(\w+)=)?("[^"]*"|\S+)/g)];
  return Object.fromEntries(words.map(([, name, value], i) => [name ?? unnamed[i], parseValue(value)]));
}

/** @param {string} text such as `2.5 write A apple via=n1` @returns {[at_ms: number, command: object]} */
function parseCommand(text) {
  const [, at_ms, type, rest] = text.match(/^([\d.]+) (\w+)(.*)/);
  const fields = parseFields(rest, UNNAMED[type] ?? ["node"]);
  if (fields.groups) fields.groups = fields.groups.split("/").map((group) => group.split(","));
  return [Number(at_ms), { type, ...(fields.client && { key: "x" }), ...fields }];
}

/** @param {string} block */
function parseSample(block) {
  const [name, ...lines] = block.trim().split("\n");
  const itemsOf = (label) =>
    lines.filter((line) => line.startsWith(`${label}: `)).flatMap((line) => line.slice(label.length + 2).split("; "));
  const { nodes, until_ms, scenario, incident, ...settings } = parseFields(itemsOf("run").join(" "));
  const ownScenario = { name: "sample", title: "", claim: "", nodes, settings: { latency: "EVEN", ...settings } };
  const ownRun = { until_ms, commands: itemsOf("do").map(parseCommand), scenario: JSON.stringify(ownScenario) };
  const run = nodes ? ownRun : { scenario, incident };
  return { name, run, views: itemsOf("stage"), diagrams: itemsOf("diagram") };
}

/** @type {[topic: string, samples: ReturnType<typeof parseSample>[]][]} */
export const TOPICS = TEXT.split(/^== /m)
  .slice(1)
  .map((section) => section.split(/^- /m))
  .map(([topic, ...blocks]) => [topic.trim(), blocks.map(parseSample)]);
