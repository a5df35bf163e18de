/** A room's log, as the server exports it. */
import { fetchFrom } from "./http.js";

/** Return a room's log; null: it can't be loaded. @param {string} room */
export const logOf = (room) =>
  fetchFrom(`r/${room}/log.jsonl`)
    .then((answer) => (answer.ok ? answer.text() : null))
    .catch(() => null);

/** @param {string} log @returns {{ command: any, actor: string, seq: number, at_us: number }[]} */
export function entriesOf(log) {
  const [_header, ...lines] = log.trim().split("\n");
  return lines.map((line) => JSON.parse(line));
}
