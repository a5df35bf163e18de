/** Everything that the model can say about a run, by topic. */

import { captionOf, captionText } from "../../../static/js/model/caption.js";
import { clusterText } from "../../../static/js/model/cluster_text.js";
import { redirectorsOf } from "../../../static/js/model/coordinators.js";
import * as descriptions from "../../../static/js/model/descriptions.js";
import { contentsOf } from "../../../static/js/model/message_contents.js";
import { carries, messageName } from "../../../static/js/model/message_descriptions.js";
import { movesOf } from "../../../static/js/model/moves.js";
import * as details from "../../../static/js/model/operation_descriptions.js";
import { describeOperation } from "../../../static/js/model/operation_pictures.js";
import { holds } from "../../../static/js/model/operations.js";
import { pictureOf } from "../../../static/js/model/picture.js";
import { hiding } from "../../../static/js/model/picture_mode.js";
import { quorumsTitle } from "../../../static/js/model/quorum_titles.js";
import { isCounted, pairs, requestOf, winnerOf } from "../../../static/js/model/quorums.js";
import { isRefusal } from "../../../static/js/model/scene.js";
import { messagesOf, roundTrips, talliesOf } from "../../../static/js/model/statistics.js";
import { valuesText } from "../../../static/js/model/values.js";
import { viewOf } from "./screen.js";

const { explanation } = await import("../../../static/js/rooms/inspector/why.js");

/** Of a longer run, only some moments are looked at. */
const MOMENTS_MAX = 60;

/** Return some of the moments at which something changes, in microseconds. */
export function momentsOf({ moments, turns }) {
  const all = [...new Set(moments)];
  const stride = Math.ceil(all.length / MOMENTS_MAX);
  const isChosen = (at_us, i) => (all.length - 1 - i) % stride === 0 || turns.slice(0, 16).includes(at_us);
  return all.filter(isChosen);
}

/** @param {import("../../../static/js/model/timeline.js").Timeline} timeline @returns {Record<string, string[]>} */
export function wordsOf(timeline) {
  const topics = { captions: [], questions: [], cluster: [], messages: [], operations: [] };
  // Each text is kept with the moment from which it holds.
  const last = new Map();
  const say = (topic, subject, at_us, ...parts) => {
    const text = parts.flat().join(" | ");
    if (text !== last.get(topic + subject)) topics[topic].push(`${at_us / 1000} ms | ${text}`);
    last.set(topic + subject, text);
  };

  const moments = momentsOf(timeline);
  for (const at_us of moments) {
    const view = viewOf(timeline, at_us);
    const picture = pictureOf(view);
    say("captions", "", at_us, captionText(captionOf(picture, { suggests: true })));
    say("cluster", "", at_us, clusterText(picture), quorumsTitle(picture.cluster), standingsIn(picture));
    for (const [id, message] of timeline.inFlight(at_us).slice(0, 12))
      if (!isRefusal(message)) say("messages", id, at_us, id, aboutMessage(timeline, id, message, picture));
    for (const entry of view.scene.operations.slice(0, 2))
      say("operations", entry[0], at_us, aboutOperation(view, picture, ...entry));
    const mode = hiding(view.mode, { threshold: true, holds: true });
    say("questions", "", at_us, captionText(captionOf(pictureOf({ ...view, mode }))));
  }

  const end = viewOf(timeline, timeline.until_us);
  return {
    ...topics,
    why: end.scene.operations.slice(0, 8).map((entry) => whyOf(end, ...entry)),
    log: timeline.notes.slice(0, 100).map((line) => descriptions.lineText(timeline, line)),
    totals: [
      Object.entries(talliesOf(timeline).by(end.at_us)).join(" "),
      `Moves at ${movesOf(timeline).slice(0, 20).join(" ")}`,
    ],
  };
}

const standingsIn = ({ nodes }) => nodes.map(({ id, standing }) => `${id} ${standing}`);

function aboutMessage(timeline, id, message, picture) {
  const { value, text, shortText, about, verdict } = contentsOf(timeline, id, message, picture);
  const label = [value ? valuesText([value]) : text, shortText, about?.text, verdict];
  return [messageName(message.type), carries(message, timeline), ...label];
}

/** Return what an operation's card in the history says. */
function aboutOperation(view, picture, id, state) {
  const { timeline, at_us, scene } = view;
  const { cluster } = scene;
  const request = requestOf(timeline, id, state, at_us);
  const copies = scene.records.filter((record) => holds(record, id, state)).length;
  const messages = messagesOf(timeline, id, state, at_us);
  const trips = roundTrips(timeline, id, state, request, cluster, at_us);
  const answerOf = (node) => request.answers.findLast((answer) => answer.node === node);
  const { replies } = describeOperation(view, id, state, picture.toValue);
  return [
    descriptions.what(state),
    descriptions.outcomeName(descriptions.outcomeOf(timeline, id, state), state),
    descriptions.staleText(timeline, id, at_us),
    state.parts && descriptions.partsText(state.parts),
    isCounted(state, request, cluster) ? details.countText(state, request) : "",
    details.routeText(state),
    details.meaningText(state, request, winnerOf(state, request), copies, cluster),
    details.outcomeExplanation(state, request),
    details.costText(state, messages, trips, scene.nodes[0].state.role === "leader"),
    ...request.asked.map((node) => details.answerText(node, answerOf(node), cluster)),
    ...request.asked.map((node) => node + details.answerSign(answerOf(node), cluster)),
    ...replies.map(({ node, status }) => `${node} ${status}`),
    ...redirectorsOf(timeline, id, state).map((node) => `${node} redirects`),
  ];
}

/** Return the caption of an operation that's selected at the end of its run, and its explanations. */
function whyOf(end, id, state) {
  const view = viewOf(end.timeline, end.at_us, state.key);
  view.selection.select("operation", id);
  const candidates = pairs(end.timeline, id, state, end.at_us);
  const sentences = (candidates.length ? candidates : [undefined]).flatMap((pair) =>
    explanation(view, id, state, pair),
  );
  return [id, captionText(captionOf(pictureOf(view))), ...sentences].join(" | ");
}
