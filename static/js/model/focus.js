/**
 * What a moment is about: the event that the caption tells, and that the stage marks.
 *
 * @import { NoteState } from "../wire.js"
 * @import { LogLine, Timeline } from "./timeline.js"
 *
 * @typedef {object} Focus
 * @property {LogLine | null} line the latest note that matters; null: nothing has happened yet
 * @property {NoteState[]} notes those of the same operation, gossip round, or node, up to that one
 * @property {boolean} isGossiping whether they're about a gossip round that hasn't ended
 */
/** How many notes to search. Automatic gossip fills the log with details. */
const SEARCHED = 2000;

/** Notes between an operation's start and its outcome. They're smaller in the log. */
export const DETAILS = new Set([
  "ack",
  "late_ack",
  "reply",
  "reply_empty",
  "reply_siblings",
  "late_reply",
  "refused",
  "repaired",
  "requests",
  "coordinator_answers",
  "gossip_asks",
  "gossip_refused",
  "gossip_same",
]);
/** The notes that a gossip round begins with. */
const ASKS = new Set(["gossip_asks", "gossip_alone", "catches_up", "recovers"]);
/** A node that restarts immediately asks for what it missed, for example. But the news is that it's back. */
const SEQUELS = new Set(["catches_up", "recovers", "node_joined"]);
const CAUSES = new Set(["node_up", "node_down", "steps_down"]);
const HOLDS = new Set(["held", "released", "duplicated"]);
/** The notes about storing records, which gossip shares with data that moves. */
const STORED = new Set(["gossip_pulled", "gossip_received"]);

/** Return true if a note or a message is part of gossip, or of what followers do instead. @param {string} name */
export const isGossip = (name) =>
  /^(gossip|merkle)_(?!runs|by_hand)|^(catch_up|catches_up|recovers|append)$/.test(name);

/** Return the ID of the operation that a line is about, if any. A lost write is news about a node. @param {LogLine} line */
export const operationIn = ({ note }) => (note.code === "write_lost" ? undefined : note.facts.operation);

/**
 * Return the latest note that's worth a caption, and the notes that belong with it.
 * @param {Timeline} timeline @param {number} at_us
 * @param {{ hidesHolds?: boolean, hidesOperations?: boolean, prepared_us?: number }} [setting] hidesHolds: messages are
 *   held only to put them in order; hidesOperations: the stage shows none, although a coordinator may still work on
 *   one; prepared_us: everything before this time has only set the scene
 * @returns {Focus}
 */
export function focusAt(timeline, at_us, { hidesHolds = false, hidesOperations = false, prepared_us = 0 } = {}) {
  const lines = timeline
    .notesBy(at_us, SEARCHED)
    .filter((line) => line.at_us >= prepared_us && !isMove(timeline, line));
  const isByHand = (/** @type {LogLine} */ line) => !timeline.at("cluster", "cluster", line.at_us)?.gossip_every_us;
  // Clients come first.
  const [, operation] = timeline.operationsBy(at_us, 1)[0] ?? [];
  const isDuringOperation = (/** @type {LogLine} */ line) =>
    operation && line.at_us > operation.invoked_us && line.at_us <= (operation.responded_us ?? Infinity);
  /** @param {LogLine} line @param {number} i */
  const matters = (line, i) => {
    const { code } = line.note;
    if (isSequel(line, lines) || isLoggedAgain(timeline, line)) return false;
    if (HOLDS.has(code)) return !hidesHolds;
    if (hidesOperations && operationIn(line)) return false;
    const isGossipResult = code.startsWith("gossip") && isGossip(code) && !ASKS.has(code);
    if (isGossipResult && isDuringOperation(line)) return false;
    if (!DETAILS.has(code) && !ASKS.has(code)) return true;
    if (!isGossip(code)) return code === "requests";
    // Automatic rounds begin at different times on each node, so several together come from a command.
    return isByHand(line) || askTogether(line, lines[i - 1]);
  };
  const latest = lines.findLastIndex(matters);
  const biggerNews = lines.findLastIndex((other) => outranks(other, lines[latest]));
  const index = biggerNews < 0 ? latest : biggerNews;
  const line = lines[index];
  if (!line) return { line: null, notes: [], isGossiping: false };

  const linesSoFar = lines.slice(0, index + 1);
  if (!isGossip(line.note.code)) {
    const topic = "operation" in line.note.facts ? "operation" : "node";
    const onTopic = linesSoFar.filter(({ note }) => note.facts[topic] === line.note.facts[topic]);
    return { line, notes: onTopic.map(({ note }) => note), isGossiping: false };
  }
  if (!isByHand(line)) return { line, notes: [line.note], isGossiping: false };
  const round = lastRound(linesSoFar);
  return { line, notes: round.map(({ note }) => note), isGossiping: isRunning(timeline, round, at_us) };
}

/** Return true if a line is about data that moves. Its transfers tell that. @param {Timeline} timeline @param {LogLine} line */
function isMove(timeline, { note: { code, facts }, order }) {
  if (!STORED.has(code)) return code === "moves";
  return timeline.before("transfer", String(facts.node), order)?.cause === "move";
}

/**
 * Return true if a discarded write isn't lost, because the client has retried it with the new leader.
 * @param {Timeline} timeline @param {LogLine} line
 */
export function isLoggedAgain(timeline, { note: { code, facts }, at_us }) {
  if (code !== "write_lost") return false;
  return timeline.at("record", `${facts.node}/${facts.key}`, at_us)?.write === facts.operation;
}

/**
 * Return true if a line is bigger news than another of the same moment: a rejected ballot than its rival's next round,
 * and a write's OK than the older write that it replaces.
 * @param {LogLine} line @param {LogLine} [other]
 */
function outranks({ note, at_us }, other) {
  if (other?.at_us !== at_us) return false;
  if (other.note.code === "write_lost") return note.code === "result_ok";
  return note.facts.step === "back_off" && other.note.code === note.code;
}

/** Return true if a line only follows from another one of the same moment. @param {LogLine} line @param {LogLine[]} lines */
function isSequel({ note, at_us }, lines) {
  return SEQUELS.has(note.code) && lines.some((other) => other.at_us === at_us && CAUSES.has(other.note.code));
}

/** Return true if two nodes begin to gossip at the same moment. @param {LogLine} line @param {LogLine} [previous] */
function askTogether({ note, at_us }, previous) {
  if (!ASKS.has(note.code) || previous?.at_us !== at_us) return false;
  return previous.note.code === note.code && previous.note.facts.node !== note.facts.node;
}

/** Return the lines of the last gossip round. @param {LogLine[]} lines */
function lastRound(lines) {
  const start = lines.findLast(({ note: { code } }, i) => {
    const isRetry = lines[i - 1]?.note.code === "gossip_refused";
    return ASKS.has(code) && !isRetry;
  });
  return lines.filter(({ at_us, note }) => at_us >= (start?.at_us ?? 0) && isGossip(note.code));
}

/**
 * Return true if a message of a round is in flight. Each one is sent when a node asks, or when the last one arrives.
 * @param {Timeline} timeline @param {LogLine[]} round @param {number} at_us
 */
function isRunning(timeline, round, at_us) {
  // The nodes and moments at which the round can send a message.
  const triggers = new Set(round.map(({ at_us, note }) => `${note.facts.node} ${at_us}`));
  for (const { id, from_us, until_us } of timeline.flightsBetween(round[0]?.at_us ?? at_us, at_us)) {
    const message = timeline.at("message", id, from_us);
    const isInRound = message && isGossip(message.type) && triggers.has(`${message.source} ${from_us}`);
    if (!isInRound) continue;
    if (timeline.at("message", id, at_us)?.fate === "in_flight") return true;
    triggers.add(`${message.target} ${until_us}`);
  }
  return false;
}
