/**
 * The part of a run that a lesson's step is about. The diagram shows all of it at once, and leaves out the rest: the
 * time that the learner took to think, their detours, and a workload's other operations.
 *
 * @import { ExcerptGoals } from "../../model/picture_types.js"
 * @import { EntityVersion, Flight } from "../../model/timeline.js"
 * @import { Change } from "../../wire.js"
 *
 * @typedef {{ from_us: number, to_us: number }} Span
 *
 * @typedef {object} Passage what one goal or a pair of goals adds to an excerpt
 * @property {number} from_us
 * @property {number} to_us
 * @property {string[]} operations
 * @property {string[]} ends the senders and receivers of the messages that met the goals
 * @property {boolean} isWhole whether to show everything else that begins in this time, too
 */
import { Timeline } from "../../model/timeline.js";
import { sent } from "./causality.js";

/** An operation that takes this many times as long as another of its type is slow. */
const SLOW = 2;

export class Excerpt {
  /**
   * Return the excerpt of a run; null: it hasn't met all the goals, or has dropped what met them. A stale read comes
   * with the write that it missed.
   * @param {ExcerptGoals} goals @param {Timeline} judged the run in which the goals count
   * @param {Timeline[]} runs one for each diagram. Their operations have the same IDs as in `judged`
   */
  static of(goals, judged, runs) {
    const passages = goals.map((entry) =>
      typeof entry === "string" ? passageOf(entry, judged, runs) : passageBetween(entry, judged, runs),
    );
    const found = passages.filter((passage) => passage !== null);
    if (found.length === 0 || found.length < goals.length) return null;
    const missedWrites = found.flatMap(({ operations }) =>
      operations.flatMap((id) => judged.at("stale_read", id, Infinity)?.write ?? []),
    );
    const known = missedWrites.filter((id) => judged.at("operation", id, Infinity));
    return new Excerpt([...found, ...known.map((id) => passageOfOperation(id, judged, runs))], runs);
  }

  /** @param {Passage[]} passages @param {Timeline[]} runs */
  constructor(passages, runs) {
    this.passages = passages;
    this.runs = runs;
    this.from_us = Math.min(...passages.map(({ from_us }) => from_us));
    const last_us = Math.max(...passages.map(({ to_us }) => to_us));
    /** If messages met the goals, only their nodes get a lane. */
    this.ends = passages.flatMap(({ ends }) => ends);
    const arrived_us = Math.max(...runs.flatMap((run) => this.arrivalsIn(run, last_us)));
    const overwritten_us = Math.min(...runs.flatMap((run) => this.otherWritesIn(run, last_us)));
    /** It goes on until its late messages have arrived, unless another write changes the picture first. */
    this.to_us = Math.max(last_us, Math.min(arrived_us, overwritten_us - 1));
    /** The times to draw to scale. @type {Span[]} */
    this.spans = [...passages, { from_us: last_us, to_us: this.to_us }];
    /** As long as this stays the same, so does the excerpt. */
    this.key = JSON.stringify([this.spans, runs.map((run) => run.changesBy(this.to_us))]);
  }

  /** Return when the messages of the operations that had ended by a moment arrived. @param {Timeline} run @param {number} at_us */
  arrivalsIn(run, at_us) {
    const ended = this.passages.flatMap(({ operations }) => operations).filter((id) => endOf(run, id) <= at_us);
    const flights = run
      .flightsBetween(at_us, Infinity)
      .filter((flight) => ended.includes(sent(flight).operation ?? ""));
    return flights.map(({ until_us }) => until_us).filter(Number.isFinite);
  }

  /** Return when nodes stored writes that are left out, after a moment. @param {Timeline} run @param {number} after_us */
  otherWritesIn(run, after_us) {
    const later = run.ids("record").flatMap((id) => run.versions("record", id).filter(({ at_us }) => at_us > after_us));
    return later.filter(({ fields }) => !this.showsOperation(run, fields?.write ?? "")).map(({ at_us }) => at_us);
  }

  /** @param {string} id */
  showsNode(id) {
    return this.ends.length === 0 || this.ends.includes(id);
  }

  /** @param {Timeline} run @param {string} id */
  showsClient(run, id) {
    return run
      .all("operation", Infinity)
      .some(([operation, { client }]) => client === id && this.showsOperation(run, operation));
  }

  /** Return true if a moment is in a passage that shows everything. @param {number} at_us */
  showsAllAt(at_us) {
    return this.passages.some((passage) => passage.isWhole && isIn(passage, at_us));
  }

  /** @param {Timeline} run @param {string} id */
  showsOperation(run, id) {
    const isNamed = this.passages.some(({ operations }) => operations.includes(id));
    return isNamed || this.showsAllAt(run.at("operation", id, Infinity)?.invoked_us ?? -1);
  }

  /** @param {Timeline} run @param {Flight} flight */
  showsMessage(run, flight) {
    const { source, target, operation } = sent(flight);
    if (flight.from_us >= this.to_us) return false;
    if (!this.showsNode(source) || !this.showsNode(target)) return false;
    if (!operation) return this.showsAllAt(flight.from_us);
    const isInSpan = this.spans.some((span) => isIn(span, flight.from_us));
    return isInSpan && this.showsOperation(run, operation);
  }

  /** Return a timeline for each run, with only what's shown. */
  timelines() {
    return this.runs.map((run) => {
      const notes = run.notes.map(({ id, at_us, note }) => ({ kind: "note", id, at_us, fields: note }));
      const changes = [...run.kinds].flatMap(([kind, entities]) =>
        [...entities].flatMap(([id, versions]) =>
          this.versionsShown(run, kind, id, versions).map((version) => ({ kind, id, ...version })),
        ),
      );
      const inOrder = [...changes, ...notes].sort((a, b) => a.at_us - b.at_us);
      return Timeline.of(/** @type {Change[]} */ (inOrder), this.to_us);
    });
  }

  /** @param {Timeline} run @param {string} kind @param {string} id @param {EntityVersion[]} versions */
  versionsShown(run, kind, id, versions) {
    if (kind === "operation") return this.showsOperation(run, id) ? versions : [];
    if (kind === "message") return this.showsMessage(run, run.flights[Number(run.flightOf.get(id))]) ? versions : [];
    if (kind === "client" && !this.showsClient(run, id)) return [];
    if (kind === "node" && !this.showsNode(id)) return [];
    // Of the changes between two spans, only the last one matters.
    const lastsIntoSpan = (/** @type {EntityVersion} */ { at_us }, /** @type {number} */ i) =>
      this.spans.some(({ from_us, to_us }) => at_us <= to_us && from_us <= (versions[i + 1]?.at_us ?? Infinity));
    return versions.filter(lastsIntoSpan);
  }
}

/** Return true if one of an excerpt's operations is much slower than another of its type. @param {Timeline} timeline */
export function hasSlowOperation(timeline) {
  const operations = timeline.all("operation", Infinity).map(([, state]) => state);
  const waits = operations.flatMap(({ type, invoked_us, responded_us }) =>
    responded_us === null ? [] : { type, took_us: responded_us - invoked_us },
  );
  return waits.some((a) => waits.some((b) => a.type === b.type && a.took_us > SLOW * b.took_us));
}

/** @param {Span} span @param {number} at_us */
const isIn = ({ from_us, to_us }, at_us) => from_us <= at_us && at_us <= to_us;

/** Return when an operation ended; Infinity: it hasn't. @param {Timeline} run @param {string} id */
const endOf = (run, id) => run.at("operation", id, Infinity)?.responded_us ?? Infinity;

/** @param {number} from_us @param {number} to_us @returns {Passage} */
const emptyPassage = (from_us, to_us) => ({ from_us, to_us, operations: [], ends: [], isWhole: false });

/**
 * Return the operation or the message that met a goal, as far as it had got. For any other goal, return its moment.
 * @param {string} goal @param {Timeline} judged @param {Timeline[]} runs @returns {Passage | null}
 */
function passageOf(goal, judged, runs) {
  const { done_us = null, by = null } = judged.at("goal", goal, Infinity) ?? {};
  if (done_us === null || done_us < judged.from_us) return null;
  // A coordination's ID, such as op1@n2, starts with that of its operation.
  const [id] = (by ?? "").split("@");
  const message = judged.at("message", id, done_us);
  if (message) return { ...emptyPassage(message.sent_us, done_us), ends: [message.source, message.target] };
  if (!judged.at("operation", id, Infinity)) return emptyPassage(done_us, done_us);
  const passage = passageOfOperation(id, judged, runs);
  return endOf(judged, id) <= done_us ? passage : { ...passage, to_us: done_us };
}

/** Return an operation until it has ended in all runs. @param {string} id @param {Timeline} judged @param {Timeline[]} runs */
function passageOfOperation(id, judged, runs) {
  const invoked_us = Number(judged.at("operation", id, Infinity)?.invoked_us);
  const responses = runs.map((run) => Math.min(endOf(run, id), run.until_us));
  return { ...emptyPassage(invoked_us, Math.max(...responses)), operations: [id] };
}

/**
 * Return everything from one goal to another.
 * @param {[first: string, last: string]} goals @param {Timeline} judged @param {Timeline[]} runs @returns {Passage | null}
 */
function passageBetween(goals, judged, runs) {
  const [first, last] = goals.map((goal) => passageOf(goal, judged, runs));
  if (!first || !last) return null;
  return {
    from_us: Math.min(first.from_us, last.from_us),
    to_us: Math.max(first.to_us, last.to_us),
    operations: [...first.operations, ...last.operations],
    ends: [...first.ends, ...last.ends],
    isWhole: true,
  };
}
