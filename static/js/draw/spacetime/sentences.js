/**
 * The space-time diagram in words: one event for the keyboard's cursor, or a whole diagram as lists.
 *
 * @import { Shown } from "../../model/picture_types.js"
 * @import { Flight, Timeline } from "../../model/timeline.js"
 * @import { NodeState, OperationState, RecordState } from "../../wire.js"
 * @import { LaneEvent } from "./causality.js"
 * @import { Diagram } from "./diagram.js"
 *
 * @typedef {{ at_us: number, text: () => string }} Entry Most entries of a long run are left out, so the text can wait
 * @typedef {{ sentences: string[], count: number }} Listing count: how many there are, with those that are left out
 */
import { clientName, listed, milliseconds, t, withClientNames } from "../../lib/words.js";
import { lineText, outcomeName, outcomeOf, roleName, staleText, what } from "../../model/descriptions.js";
import { carries, messageName } from "../../model/message_descriptions.js";
import { clientValues } from "../../model/operation_pictures.js";
import { pictureOf } from "../../model/picture.js";
import { isRefusal } from "../../model/scene.js";
import { countUntil } from "../../model/timeline.js";
import { valuesOf, valuesText } from "../../model/values.js";
import { courseOf, sent } from "./causality.js";
import { cutsOf, NOTES_MAX } from "./faults.js";
import { cameLate } from "./messages.js";
import { violationName } from "./violation.js";

/** The most entries in a list. A longer one ends at the playhead. */
export const LISTED_MAX = 60;

/**
 * Return what a diagram shows: its violation ("": none), its events, and its messages, both in time order.
 * @param {Diagram} diagram @param {Shown} shown @param {number} from_us where the diagram starts
 */
export function describeDiagram(diagram, shown, from_us) {
  const { timeline, lanes } = diagram;
  const picture = pictureOf(shown);
  const nodes = lanes.list.filter(({ kind }) => kind === "node").map(({ id }) => id);
  const events = [
    ...nodes.flatMap((node) => statusEntries(timeline, node, from_us)),
    ...cutEntries(timeline, from_us),
    ...noteEntries(timeline, from_us),
    ...operationEntries(timeline, picture, from_us),
    ...nodes.flatMap((node) => valueEntries(timeline, node, picture, from_us)),
  ].sort((a, b) => a.at_us - b.at_us);
  const messages = timeline
    .flightsBetween(from_us + 1, Infinity)
    .filter((flight) => !isRefusal(sent(flight)))
    .map((flight) => ({ at_us: flight.from_us, text: () => messageSentence(timeline, flight) }));
  const verdict = diagram.violationIn(shown);
  return {
    violation: verdict
      ? `${violationName(verdict)}. ${t(`check.${verdict.code}`, withClientNames(verdict.facts))}`
      : "",
    events: listingOf(events, shown.at_us),
    messages: listingOf(messages, shown.at_us),
  };
}

/** @param {Entry[]} entries in time order @param {number} playhead_us @returns {Listing} */
function listingOf(entries, playhead_us) {
  const passed = countUntil(entries, playhead_us, ({ at_us }) => at_us);
  const end = Math.max(LISTED_MAX, passed);
  return { sentences: entries.slice(end - LISTED_MAX, end).map(({ text }) => text()), count: entries.length };
}

/** @param {number} at_us @param {() => string} textOf @returns {Entry} */
const entryAt = (at_us, textOf) => ({
  at_us,
  text: () => t("spacetime.text.at", { at: milliseconds(at_us), text: textOf() }),
});

/** @param {Timeline} timeline @param {ReturnType<typeof pictureOf>} picture @param {number} from_us */
function operationEntries(timeline, { toValue }, from_us) {
  return timeline.invoked.flatMap((id) => {
    const state = /** @type {OperationState} */ (timeline.at("operation", id, Infinity));
    const { invoked_us, responded_us } = state;
    if ((responded_us ?? Infinity) <= from_us) return [];
    return entryAt(invoked_us, () => {
      if (responded_us === null) return t("spacetime.text.pending", { what: what(state) });
      const values = clientValues(state, toValue);
      const outcome = outcomeName(outcomeOf(timeline, id, state), state);
      const result = [outcome, values.length ? valuesText(values) : ""].filter(Boolean).join(t("language.comma"));
      const sentence = t("spacetime.text.operation", { what: what(state), end: milliseconds(responded_us), result });
      return `${sentence} ${staleText(timeline, id, Infinity)}`.trim();
    });
  });
}

/**
 * Return the versions that the diagram shows: the one that it starts with, and each one that has another label.
 * @template State
 * @param {readonly { at_us: number, fields: any }[]} versions @param {number} from_us
 * @param {(state: State | null) => string} labelOf @param {string} usual a first label that goes without saying
 */
function changesOf(versions, from_us, labelOf, usual) {
  const first = Math.max(0, countUntil(versions, from_us, ({ at_us }) => at_us) - 1);
  const labeled = versions.slice(first).map(({ at_us, fields }) => ({ at_us, label: labelOf(fields) }));
  return labeled.filter(({ label }, i) => label !== (labeled[i - 1]?.label ?? usual));
}

/** @param {Timeline} timeline @param {string} node @param {number} from_us */
function statusEntries(timeline, node, from_us) {
  const changes = changesOf(timeline.versions("node", node), from_us, nodeStateName, t("spacetime.is_up"));
  return changes.map(({ at_us, label }) => entryAt(at_us, () => t("spacetime.text.state", { node, state: label })));
}

/** @param {Timeline} timeline @param {string} node @param {ReturnType<typeof pictureOf>} picture @param {number} from_us */
function valueEntries(timeline, node, { key, toValue }, from_us) {
  const labelOf = (/** @type {RecordState | null} */ record) => valuesText(record ? valuesOf(record, toValue) : []);
  const changes = changesOf(timeline.versions("record", `${node}/${key}`), from_us, labelOf, labelOf(null));
  return changes.map(({ at_us, label }) => entryAt(at_us, () => t("spacetime.text.stores", { node, value: label })));
}

/** @param {Timeline} timeline @param {number} from_us */
function cutEntries(timeline, from_us) {
  const cuts = cutsOf(timeline).filter(({ to_us }) => to_us > from_us);
  return cuts.flatMap(({ groups, links, ...cut }, i) => {
    const sides = groups.map((group) => listed(group.map(clientName))).join("; ");
    const sentences = links.map(([source, target, isBothWays]) =>
      t(isBothWays ? "spacetime.text.cut_both" : "spacetime.text.cut_link", withClientNames({ source, target })),
    );
    if (groups.length > 1) sentences.unshift(t("spacetime.text.cut", { sides }));
    const start = entryAt(cut.from_us, () => sentences.join(" "));
    const isHealed = cut.to_us < (cuts[i + 1]?.from_us ?? Infinity);
    return isHealed ? [start, entryAt(cut.to_us, () => t("spacetime.text.healed"))] : [start];
  });
}

/** Return the timeouts before elections, the retries, and the skipped time. @param {Timeline} timeline @param {number} from_us */
function noteEntries(timeline, from_us) {
  return timeline
    .notesBy(Infinity, NOTES_MAX)
    .filter(({ note, at_us }) => at_us > from_us && ["campaigns", "retries", "time_skipped"].includes(note.code))
    .map((line) => entryAt(line.at_us, () => lineText(timeline, line)));
}

/** @param {Timeline} timeline @param {Flight} flight */
function messageSentence(timeline, flight) {
  const course = courseName(timeline, flight);
  return cameLate(flight, { timeline }) ? t("spacetime.text.late", { course }) : course;
}

/** @param {[Diagram, LaneEvent]} spot */
export function eventName([{ timeline }, { kind, id, at_us, lane }]) {
  const at = milliseconds(at_us);
  if (kind === "state")
    return t("spacetime.state", { lane: clientName(lane), at, state: stateName(timeline, id, at_us) });
  if (kind === "invoke" || kind === "respond") {
    const state = /** @type {OperationState} */ (timeline.at("operation", id, Infinity));
    const outcome = outcomeName(outcomeOf(timeline, id, state), state);
    return t(`spacetime.${kind}`, { id, at, what: what(state), outcome });
  }
  const flight = timeline.flights[timeline.flightOf.get(id) ?? -1];
  return flight ? t(`spacetime.${kind}`, { course: courseName(timeline, flight) }) : "";
}

/** @param {Timeline} timeline @param {Flight} flight */
function courseName(timeline, flight) {
  const state = sent(flight);
  const { ending, turns } = courseOf(flight, flight.from_us);
  const at = milliseconds(turns.at(-1)?.at_us ?? state.due_us);
  return t("spacetime.course", {
    message: flight.id,
    what: [messageName(state.type, state.cause), carries(state, timeline)].filter(Boolean).join(" "),
    source: clientName(state.source),
    target: clientName(state.target),
    sent: milliseconds(state.sent_us),
    ending: t(ending === "in_flight" ? "spacetime.due" : `spacetime.${ending}`, { at }),
  });
}

/** @param {Timeline} timeline @param {string} id @param {number} at_us */
function stateName(timeline, id, at_us) {
  const node = timeline.at("node", id, at_us);
  return timeline.at("client", id, at_us) ? t("spacetime.is_there") : nodeStateName(node);
}

/** @param {NodeState | null} node */
function nodeStateName(node) {
  if (!node) return t("spacetime.is_gone");
  const slow = node.slow === 1 ? "" : t("node.slow", { factor: node.slow });
  return [t(`spacetime.is_${node.status}`), roleName(node), slow].filter(Boolean).join(t("language.comma"));
}
