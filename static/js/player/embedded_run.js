/**
 * The run that the player shows. It has no room: after each of the reader's commands, the engine replays it with all of
 * them (webapp/player/embed.py).
 *
 * @import { Timeline } from "../model/timeline.js"
 * @import { EmbedEnd, EmbedOptions, HistoryEnd, RoomCommand } from "../wire.js"
 *
 * @typedef {{ room: string | null, scenario: string | null, embed: EmbedOptions }} RunSource what the page's path says
 * @typedef {{ at_us: number, command: RoomCommand }} TimedCommand
 * @typedef {{ from_us: number, at_us: number }} RunWindow what the player needs of a cluster that runs
 *
 * @typedef {object} EmbeddedRun
 * @property {Timeline} timeline
 * @property {Timeline | null} comparison
 * @property {HistoryEnd} ending
 * @property {EmbedOptions} options
 * @property {TimedCommand[]} moves
 * @property {number} from_us
 * @property {number} to_us
 * @property {EmbedEnd["at_end"]} [atEnd] missing: it stops
 * @property {string} title
 * @property {string} copy the path of a sandbox with this run
 */
import { history } from "../model/history.js";
import { withSharedEngine } from "./shared_engine.js";

/**
 * Return the options in the page's address. Its fragment has more of them, or a packed run.
 * @param {RunSource} source
 * @returns {Record<string, string>}
 */
export function givenOptions({ scenario }) {
  const fragment = location.hash.slice(1);
  const isPackedRun = fragment !== "" && !fragment.includes("=");
  const fragmentOptions = isPackedRun ? `run=${fragment}` : fragment;
  const given = new URLSearchParams(`${location.search}&${fragmentOptions}`);
  given.delete("lang");
  return { ...(scenario && { scenario }), ...Object.fromEntries(given) };
}

/**
 * Load the run. Throws an error whose `cause` is the refusal, if there is one.
 * @param {RunSource} source
 * @param {TimedCommand[]} moves
 * @param {RunWindow} [window] missing: all of it
 * @returns {Promise<EmbeddedRun>}
 */
export async function loadEmbeddedRun(source, moves, window) {
  const request = {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ options: givenOptions(source), moves, window }),
  };
  const run = await withSharedEngine(() =>
    source.room ? history(storedPath(source)) : history("embed-history", request),
  );
  if (!run) throw new Error("the run was cut short");
  const {
    at_us,
    scenario,
    seed,
    title,
    packed,
    options = source.embed,
    at_end: atEnd = "stops",
  } = /** @type {HistoryEnd & Partial<EmbedEnd>} */ (run.ending);
  const isExtended = moves.length > 0 || options.running;
  const to_us = isExtended || options.to === null ? at_us : Math.min(at_us, options.to * 1000);
  let copy = `scenario/${scenario}?seed=${seed}`;
  if (source.room) copy = `run/${source.room}`;
  else if (packed) copy = `run${atEnd === "stops" ? "" : "?start"}#${packed}`;
  // Of a very long run, the timelines only keep the last part.
  const from_us = Math.max(options.from * 1000, run.timeline.from_us, run.comparison?.from_us ?? 0);
  return { ...run, title, options, moves, from_us: Math.min(from_us, to_us), to_us, atEnd, copy };
}

/** Return the path of a stored run's history, up to the end of the embedded part. @param {RunSource} source */
function storedPath({ room, embed }) {
  const query = typeof embed.to === "number" ? `?until=${Math.ceil(embed.to * 1000)}` : "";
  return `r/${room}/history${query}`;
}
