/**
 * The latest operations as cards: each node's answer, the outcome, what it means, and what it cost.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { QuorumRequest, Entry } from "../../model/quorums.js"
 * @import { OperationState } from "../../wire.js"
 */
import { html, repeat } from "lit";
import { everyMsIn } from "../../app.js";
import { colorOf, valueChip } from "../../draw/values.js";
import { byId, isFolded } from "../../lib/dom.js";
import { hasLeaderQuorum } from "../../lib/protocols.js";
import { show } from "../../lib/templates.js";
import { t } from "../../lib/words.js";
import { redirectorsOf } from "../../model/coordinators.js";
import { outcomeName, outcomeOf, staleText, what } from "../../model/descriptions.js";
import {
  answerSign,
  answerText,
  costText,
  countText,
  meaningText,
  outcomeExplanation,
  routeText,
} from "../../model/operation_descriptions.js";
import { describeOperation } from "../../model/operation_pictures.js";
import { holds, reads } from "../../model/operations.js";
import { pictureOf } from "../../model/picture.js";
import { inOrder, isCounted, requestOf, winnerOf } from "../../model/quorums.js";
import { isRushing } from "../../model/scene.js";
import { messagesOf, roundTrips } from "../../model/statistics.js";

const SHOWN = 8;

/** @implements {Part} */
export class OperationCards {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.list = byId("operations", HTMLOListElement);
  }

  get everyMs() {
    return everyMsIn(this.list);
  }

  /** @param {View} view */
  draw(view) {
    // During a workload, every card is new each time.
    if (isRushing(view) && isFolded(this.list)) return;
    this.list.classList.toggle("rushing", isRushing(view));
    show(
      repeat(
        entries(view),
        ([id]) => id,
        (entry) => this.card(view, entry),
      ),
      this.list,
    );
  }

  /** @param {View} view @param {Entry} entry */
  card(view, [id, state]) {
    const { scene, timeline, at_us, selection } = view;
    const { toValue } = pictureOf(view);
    const { value, siblings } = state;
    const outcome = outcomeOf(timeline, id, state);
    const { cluster } = scene;
    const request = requestOf(timeline, id, state, at_us);
    const winner = winnerOf(state, request);
    const isSelected = selection.is("operation", id);
    const { replies } = describeOperation(view, id, state, toValue);
    // A reply beyond the quorum can still give a read its value.
    const uncounted = replies
      .filter(({ node, status }) => status === "late" && node !== winner)
      .map(({ node }) => node);
    const foundNoLeader = state.code === "no_leader";
    const hasCount = isCounted(state, request, cluster) && !foundNoLeader;
    const counts = hasCount ? countText(state, request) : "";
    const surplus = uncounted.length ? t("operation.uncounted", { answers: uncounted.length }) : "";
    const chips = foundNoLeader ? refusals(view, id, state) : answers(view, state, request, winner, uncounted);
    const price = costText(
      state,
      messagesOf(timeline, id, state, at_us),
      roundTrips(timeline, id, state, request, cluster, at_us),
      hasLeaderQuorum(cluster),
    );
    const select = () => (isSelected ? selection.clear() : selection.select("operation", id));
    const explain = (/** @type {Event} */ event) => {
      event.stopPropagation();
      this.app.explain(id);
    };
    const holders = scene.records.filter((record) => holds(record, id, state)).length;
    const isStale = outcome !== state.outcome;
    // Only a room has an inspector for the explanation.
    const whyButton = this.app.canAct
      ? html`<button class="button small danger why-button" type="button" @click=${explain}>${t("why.title")}</button>`
      : "";
    const staleNotice = isStale ? html`<p class="missed">${staleText(timeline, id, at_us)} ${whyButton}</p>` : "";
    const siblingChips =
      siblings.length > 1
        ? siblings.map((sibling) => html`<li>${valueChip(toValue(sibling.value, sibling.version, true))}</li>`)
        : "";
    // Empty elements are hidden, so they may contain no spaces.
    return html`<li class="operation ${outcome} ${isSelected ? "selected" : ""}"
      data-color=${colorOf(value === null ? null : toValue(value, null))} data-operation=${id} data-outcome=${outcome} @click=${select}>
      <div class="head"><button class="what" type="button"
        aria-pressed=${isSelected}>${what(state)}</button><span class="chip round outlined outcome">${outcomeName(outcome, state)}</span></div>
      ${staleNotice}
      <div class="meter"><span class="answers">${chips}</span><span class="count">${counts}</span><span class="surplus">${surplus}</span></div>
      <p class="through">${routeText(state)}</p>
      <ul class="siblings">${siblingChips}</ul>
      <p class="means">${meaningText(state, request, winner, holders, cluster)}</p>
      <p class="reason">${outcomeExplanation(state, request)}</p>
      <p class="cost">${price}</p>
    </li>`;
  }
}

/** Return the latest operations, and the selected one even if it's older. @param {View} view @returns {Entry[]} */
function entries({ scene, timeline, at_us, selection }) {
  const latest = scene.operations.slice(0, SHOWN);
  const { thing } = selection;
  if (thing?.kind !== "operation" || latest.some(([id]) => id === thing.id)) return latest;
  const state = timeline.at("operation", thing.id, at_us);
  return state ? [...latest, [thing.id, state]] : latest;
}

/**
 * Return a box for each node that was contacted.
 * @param {View} view
 * @param {OperationState} state
 * @param {QuorumRequest} request
 * @param {string | null} winner
 * @param {string[]} uncounted the nodes whose answers did nothing for the outcome
 */
function answers(view, { type, value }, { asked, answers, round }, winner, uncounted) {
  return [...asked].sort(inOrder).map((node) => {
    const replies = answers.filter((reply) => reply.node === node);
    // A read shows the value that the node returned, even if another round followed.
    const valueReply = reads(type) ? replies.find((reply) => reply.reply_kind === "value") : undefined;
    const answer = valueReply ?? replies.findLast((reply) => reply.round === round);
    const isUncounted = uncounted.includes(node);
    const said = answerText(node, answer, view.scene.cluster);
    const text = isUncounted ? t("operation.answer.uncounted", { answer: said }) : said;
    const nodeValue = answer?.reply_kind === "ack" ? value : answer?.value;
    return html`<span class="chip small outlined answer ${answer?.reply_kind ?? "none"} ${winner === node ? "winner" : ""} ${isUncounted ? "uncounted" : ""}" role="img"
      data-color=${colorOf(nodeValue ? pictureOf(view).toValue(nodeValue, null) : null)} title=${text} aria-label=${text}>${node}${answerSign(answer, view.scene.cluster)}</span>`;
  });
}

/**
 * Return a box for each node that has turned a client away while it looked for the leader.
 * @param {View} view @param {string} id @param {OperationState} state
 */
function refusals({ timeline }, id, state) {
  const down = state.answers.filter(({ reply_kind }) => reply_kind === "refused").map(({ node }) => node);
  const nodes = new Set([...down, ...redirectorsOf(timeline, id, state)]);
  return [...nodes].sort(inOrder).map((node) => {
    const text = t(down.includes(node) ? "operation.answer.refused" : "operation.answer.not_leader", { node });
    return html`<span class="chip small outlined answer refused">${text}</span>`;
  });
}
