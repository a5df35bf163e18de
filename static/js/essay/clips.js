/**
 * The recorded runs of a figure. tools/essay/clips.py writes them, and explains their fields.
 *
 * @import { Change } from "../wire.js"
 *
 * @typedef {Record<string, string | number | string[]>} ClipFacts
 * @typedef {{ until_us: number, ms: number, say: string, facts?: ClipFacts, operation?: string }} ClipStep
 * @typedef {{ move: string, label: string, facts?: ClipFacts, is_primary?: boolean }} Button
 *
 * @typedef {object} Clip
 * @property {number} [parent]
 * @property {object} [header] of its log, if it has no parent
 * @property {[ClipStep, ...ClipStep[]]} steps
 * @property {Button[]} buttons
 * @property {Record<string, number[]>} next
 * @property {[at_us: number, command: object][]} log
 * @property {[at_us: number, kind: string, id: string, differing: object | null, removed?: string[]][]} changes
 *
 * @typedef {{ clips: [Clip, ...Clip[]], clients: string, has_quorums: boolean, hides_late: boolean, lists_reads: boolean,
 *   hides_versions: boolean, is_menu: boolean }} ClipRecording
 */
import { toBase64 } from "../lib/base64.js";
import { Timeline } from "../model/timeline.js";

export class Clips {
  /** @param {ClipRecording} recording */
  constructor({ clips }) {
    this.all = clips;
    const completed = changeCompleter();
    this.changes = new Map(clips.map((clip) => [clip, clip.changes.map(completed)]));
  }

  /** Return a clip and those that it continues, from the first on. @param {Clip} clip @returns {[Clip, ...Clip[]]} */
  lineOf(clip) {
    const parent = this.all[clip.parent ?? -1];
    return parent ? [...this.lineOf(parent), clip] : [clip];
  }

  /** Return the run up to a clip's end. @param {Clip} clip */
  timelineOf(clip) {
    const [first = [], ...later] = this.lineOf(clip).map((part) => this.changes.get(part) ?? []);
    const timeline = new Timeline();
    timeline.begin(first, 0);
    timeline.append(later.flat());
    return timeline;
  }

  /** Return the log up to a clip's end, packed for a link. @param {Clip} clip */
  packed(clip) {
    const line = this.lineOf(clip);
    return packedLog(
      line[0].header ?? {},
      line.flatMap(({ log }) => log),
      endOf(clip).until_us,
    );
  }
}

/** Return a function that completes stored changes, in their order. They only have the fields that differ from the last. */
export function changeCompleter() {
  /** The last fields of each entity, and of each kind. @type {Record<string, object>} */
  const lastFields = {};
  return (/** @type {Clip["changes"][number]} */ [at_us, kind, id, differing, removed = []]) => {
    const entity = `${kind} ${id}`;
    /** @type {Record<string, unknown> | null} */
    const fields = differing && { ...(lastFields[entity] ?? lastFields[kind]), ...differing };
    if (fields) {
      for (const name of removed) delete fields[name];
      lastFields[entity] = fields;
      lastFields[kind] = fields;
    }
    return /** @type {Change} */ (/** @type {unknown} */ ({ at_us, kind, id, fields }));
  };
}

/** Pack a log like webapp/runs/replay.py. @param {object} header @param {Clip["log"]} log @param {number} clock_us */
export async function packedLog(header, log, clock_us) {
  const entries = log.map(([at_us, command], i) => ({ seq: i + 1, at_us, actor: "essay", command }));
  const lines = [{ quorumscope_log: 1, ...header, clock_us }, ...entries];
  const file = new Blob(lines.map((line) => `${JSON.stringify(line)}\n`));
  const bytes = await new Response(file.stream().pipeThrough(new CompressionStream("deflate"))).arrayBuffer();
  return toBase64(new Uint8Array(bytes)).replace(/\+/g, "-").replace(/\//g, "_");
}

/** Return a clip's last step. @param {Clip} clip */
export const endOf = ({ steps }) => steps.at(-1) ?? steps[0];

/** Return the step and the virtual time some ms into a clip; null: it has ended. @param {Clip} clip @param {number} ms */
export function momentOf({ steps }, ms) {
  let from_us = steps[0].until_us;
  let rest_ms = ms;
  for (const step of steps) {
    if (rest_ms < step.ms) return { step, at_us: from_us + ((step.until_us - from_us) * rest_ms) / step.ms };
    from_us = step.until_us;
    rest_ms -= step.ms;
  }
  return null;
}
