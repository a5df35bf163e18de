/**
 * Suggestions that build a line in a few taps. They don't depend on a goal, so they give nothing away.
 *
 * @typedef {string | { [label: string]: Branch }} Branch a whole line, or a choice
 * @typedef {{ label: string, text: string }} Completion text: what the input holds afterward
 */

const NODES = ["n1", "n2", "n3"];

/** @param {string[]} labels @param {(label: string) => Branch} branchOf */
const each = (labels, branchOf) => Object.fromEntries(labels.map((label) => [label, branchOf(label)]));

/** @param {string} columns */
const selects = (columns) =>
  each(["ada", "ben"], (name) => `SELECT ${columns} FROM shop.orders WHERE name = '${name}';`);

/** @param {string} [using] */
const updates = (using = "") =>
  each(["apple", "plum", "mango"], (cake) => `UPDATE shop.orders ${using}SET cake = '${cake}' WHERE name = 'ada';`);

/** @param {string} writetime */
function updatesAround(writetime) {
  const timestamps = [-1, 1].map((step) => String(Number(writetime) + step));
  return each(timestamps, (timestamp) => updates(`USING TIMESTAMP ${timestamp} `));
}

/** @param {string} [writetime] @returns {Branch} */
const menuOf = (writetime) => ({
  SELECT: each(["cake", "cake, WRITETIME(cake)"], selects),
  UPDATE: { ...updates(), ...(writetime && { "USING TIMESTAMP": updatesAround(writetime) }) },
  CONSISTENCY: {
    "CONSISTENCY;": "CONSISTENCY;",
    ...each(["ONE", "TWO", "QUORUM", "ALL"], (level) => `CONSISTENCY ${level};`),
  },
  DESCRIBE: "DESCRIBE KEYSPACE shop;",
  ALTER: each(
    ["1", "2", "3"],
    (copies) =>
      `ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': ${copies}};`,
  ),
  nodetool: {
    status: "nodetool status shop",
    repair: "nodetool repair --full shop",
    ...each(["getmaxhintwindow", "statushandoff", "disablehandoff", "enablehandoff"], (word) => `nodetool ${word}`),
  },
  docker: {
    ...each(["stop", "start", "pause", "unpause"], (verb) => each(NODES, (node) => `docker ${verb} ${node}`)),
    "exec … cqlsh": each(NODES, (node) => `docker exec -it ${node} cqlsh`),
  },
  sleep: each(["30", "6h"], (span) => `sleep ${span}`),
});

/** @param {Branch} branch @returns {string[]} */
const linesOf = (branch) => (typeof branch === "string" ? [branch] : Object.values(branch).flatMap(linesOf));

/** Return the longest text that all of these start with. @param {string[]} texts */
export function commonStart([first = "", ...others]) {
  const end = [...first].findIndex((letter, i) => others.some((other) => other[i] !== letter));
  return end < 0 ? first : first.slice(0, end);
}

/**
 * Return the ways to continue a line. After "docker st", they're "stop" and "start".
 * @param {string} typed
 * @param {string} [writetime] the last timestamp that was read. A write can go just below or above it
 * @returns {Completion[]}
 */
export function suggestionsFor(typed, writetime) {
  const fits = (/** @type {string} */ line) => line.toLowerCase().startsWith(typed.toLowerCase());
  const optionsIn = (/** @type {Branch} */ choice) =>
    Object.entries(choice).filter(([, branch]) => linesOf(branch).some(fits));
  let options = optionsIn(menuOf(writetime));
  while (options.length === 1 && typeof options[0][1] !== "string") options = optionsIn(options[0][1]);
  return options
    .map(([label, branch]) => ({ label, text: commonStart(linesOf(branch)) }))
    .filter(({ text }) => text.length > typed.length);
}
