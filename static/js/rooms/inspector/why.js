/**
 * Why an operation had its outcome: the two quorums, the nodes in both, and the reply that the read returned.
 *
 * A pair is a write and a read of the same key. The engine reports what the read did with the write, whether their
 * quorums had to overlap, and why a node lacked the write (engine/checks/read_reports.py). This puts that into words.
 *
 * @import { App, View } from "../../app.js"
 * @import { QuorumRequest, Pair } from "../../model/quorums.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { OperationState, QuorumOverlap } from "../../wire.js"
 */
import { html, live, nothing, render, repeat } from "lit";
import { explainedSide } from "../../app.js";
import { byId } from "../../lib/dom.js";
import { hasSiblings, merges, protocolOf } from "../../lib/protocols.js";
import { clientName, hasText, t } from "../../lib/words.js";
import { foundBy, staleText, what } from "../../model/descriptions.js";
import { outcomeExplanation } from "../../model/operation_descriptions.js";
import { reads, TOMBSTONE, typeOf, writes } from "../../model/operations.js";
import { pictureOf } from "../../model/picture.js";
import {
  chosenPair,
  inOrder,
  isCounted,
  isMissed,
  pairs,
  replier,
  requestOf,
  stillHas,
  winnerOf,
} from "../../model/quorums.js";
import { explainWrite, list } from "../../model/write_outcome.js";

/** The inspector draws this together with its heading, so both are always about the same operation. */
export class Why {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = byId("why", HTMLElement);
    this.box.classList.add("why");
  }

  /** @param {View} pageView */
  draw(pageView) {
    const view = explainedSide(pageView);
    const { thing } = view.selection;
    if (thing?.kind !== "operation") return;
    const candidates = pairsOf(view, thing);
    const pair = chosenPair(candidates, thing.pairedWith);
    const choice = pair && candidates.length > 1 ? this.choice(candidates, thing, pair) : nothing;
    render([whyText(view, thing), choice], this.box);
  }

  /**
   * The operations to compare with. The stage shows the quorums of both.
   * @param {Pair[]} candidates @param {Thing} thing @param {Pair} chosen
   */
  choice(candidates, thing, chosen) {
    const { id } = thing;
    const choose = (/** @type {{ target: HTMLSelectElement }} */ { target }) =>
      this.app.selection.change({ ...thing, pairedWith: target.value });
    const option = (/** @type {Pair} */ pair) => {
      const [name, state] = otherOperation(pair, id);
      return html`<option value=${name} .selected=${live(pair === chosen)}>${what(state)} (${name})</option>`;
    };
    // In an option's own text, the relation would be cut off.
    const group = (/** @type {string} */ relation) => {
      const members = candidates.filter((pair) => relationName(pair) === relation);
      return html`<optgroup label=${relation}>${repeat(members, (pair) => otherOperation(pair, id)[0], option)}</optgroup>`;
    };
    const [, partner] = otherOperation(chosen, id);
    return html`<label class="why-choice"><span>${t(reads(partner.type) ? "why.with_read" : "why.with_write")}</span>
      <select @change=${choose}>${[...new Set(candidates.map(relationName))].map(group)}</select></label>`;
  }
}

/** Explain the selected operation. @param {View} view @param {Thing} thing */
export function whyText(view, thing) {
  const { id, pairedWith } = thing;
  const state = view.timeline.at("operation", id, view.at_us);
  const stale = staleText(view.timeline, id, view.at_us);
  const sentences = state ? explanation(view, id, state, chosenPair(pairsOf(view, thing), pairedWith)) : [];
  return html`${stale ? html`<p class="card small fail missed">${stale}</p>` : nothing}
    <h3>${t("why.title")}</h3>
    <div class="why-text">${sentences.map((sentence) => html`<p>${sentence}</p>`)}</div>`;
}

/** @param {View} view @param {Thing} thing an operation */
function pairsOf({ timeline, at_us }, { id }) {
  const state = timeline.at("operation", id, at_us);
  return state ? pairs(timeline, id, state, at_us) : [];
}

/**
 * Return the sentences that explain an operation.
 * @param {View} view @param {string} id @param {OperationState} state @param {Pair | undefined} pair
 */
export function explanation(view, id, state, pair) {
  const { timeline, at_us } = view;
  // The scene may be from before the read's end (explainedSide), when its verdict was still open.
  const isLinearizable = timeline.at("verdict", "verdict", at_us)?.word === "ok";
  const isOldButLinearizable = timeline.at("stale_read", id, at_us) && isLinearizable;
  return [
    ...ownOutcome(view, id, state, pair),
    ...(pair ? explainPair(view, pair) : [explainMissingPair(view, id, state)]),
    isOldButLinearizable ? t("verdict.either_order") : "",
  ].filter(Boolean);
}

/**
 * Say how the selected operation itself ended.
 * @param {View} view
 * @param {string} id
 * @param {OperationState} state
 * @param {Pair | undefined} pair
 */
function ownOutcome({ timeline, at_us }, id, state, pair) {
  if (reads(state.type)) return [outcomeExplanation(state, requestOf(timeline, id, state, at_us))];
  return [
    typeOf(state.type).is_basic ? "" : t(`operation.${state.type}.about`),
    ...explainWrite(timeline, id, state, at_us),
    pair ? t("why.next_read", { client: clientName(pair.read[1].client), operation: pair.read[0] }) : "",
  ];
}

/**
 * Say why there's no other operation to compare this one with.
 * @param {View} view @param {string} id @param {OperationState} state
 */
function explainMissingPair({ timeline, at_us, scene: { cluster } }, id, state) {
  if (merges(cluster)) return t(`setting.merge.${cluster.merge}`);
  if (state.applied === false) return "";
  if (writes(state.type)) return t("why.no_read");
  if (state.outcome === "pending") return t("why.pending");
  if (state.outcome !== "ok") {
    const request = requestOf(timeline, id, state, at_us);
    const hasTooFewReplies = request.have < request.needed && request.needed > 1 && isCounted(state, request, cluster);
    return hasTooFewReplies ? t("why.no_quorum", { r: request.needed }) : t("why.no_result");
  }
  const compared = timeline.at("read_report", id, at_us)?.writes ?? [];
  const hasOkWrite = compared.some(({ relation }) => relation !== "not_yet_ok");
  const hasEarlierWrite = state.write || timeline.at("stale_read", id, at_us) || hasOkWrite;
  return t(hasEarlierWrite ? "why.long_ago" : "why.no_write");
}

/**
 * Return the sentences about a write and a read. Those that don't apply are "".
 * @param {View} view @param {Pair} pair
 */
function explainPair(view, pair) {
  const { timeline, at_us } = view;
  const {
    write: [writeId, write],
    read: [readId, read],
  } = pair;
  const readRequest = requestOf(timeline, readId, read, at_us);
  const winner = winnerOf(read, readRequest);
  return [
    relationText(view, pair, winner),
    reasonText(view, pair),
    ...lackingText(pair),
    winner && !stillHas(timeline, winner, read, view.scene.at_us)
      ? t("why.since", { winner, value: foundBy(read) })
      : "",
    unheardOutcome(requestOf(timeline, writeId, write, at_us), write, writeId),
    unheardOutcome(readRequest, read, readId),
  ];
}

/** Return the other operation of a pair. @param {Pair} pair @param {string} id */
function otherOperation({ write, read }, id) {
  return write[0] === id ? read : write;
}

/** @param {Pair} pair */
function relationName({ relation }) {
  if (isMissed({ relation })) return t("why.missed_it");
  if (relation === "saw") return t("why.saw_it");
  if (relation === "same_value") return t("why.saw_same");
  return t(relation === "newer" ? "why.saw_newer" : "why.saw_not");
}

/** Say what the read did with the write. @param {View} view @param {Pair} pair @param {string | null} winner */
function relationText(view, { write: [, write], read: [, read], relation, overlap }, winner) {
  const value = foundBy(read);
  const facts = {
    // The first fact that has a variant picks it, so this one is for two tombstones.
    both: value === write.value ? value : "",
    value,
    written: write.value ?? "",
    own: pictureOf(view).toValue("", write.version).version,
    version: pictureOf(view).toValue("", read.version).version,
    winner: winner ?? "",
  };
  const isEmpty = read.version === null;
  // Version vectors have no short name, so the sentences that compare versions don't fit.
  if (!isEmpty && !facts.version && hasText(`why.unnumbered.${relation}`)) return t(`why.unnumbered.${relation}`);
  switch (relation) {
    case "saw":
      if (read.siblings.length > 1) return t("why.saw_siblings", facts);
      return t(overlap && overlap.r > 1 && facts.version ? "why.saw" : "why.saw_alone", facts);
    case "same_value":
      return t(isEmpty || value === TOMBSTONE ? "why.same_nothing" : "why.same_value", facts);
    case "missed":
      return t(isEmpty ? "why.missed_nothing" : "why.missed", facts);
    case "concurrent":
      return t(read.siblings.length > 1 || hasSiblings(view.scene.cluster) ? "why.other" : "why.concurrent", facts);
    case "outranked":
      return t("why.outranked", facts);
    case "inversion":
      return t("why.inversion", facts);
    case "expired":
      return t("why.expired");
    case "newer":
      return t("why.newer", facts);
    case "excused":
      return t("why.excused");
    case "not_yet_ok":
      return t("why.not_yet_ok");
  }
}

/** Explain why this could happen, or had to. @param {View} view @param {Pair} pair */
function reasonText({ scene: { cluster } }, pair) {
  const { relation, overlap } = pair;
  const [, write] = pair.write;
  if (!overlap || relation === "expired") return "";
  if (protocolOf(cluster).has_leader) return overlapText(pair, overlap);
  const hasLostByVersion = relation === "outranked" || (relation === "concurrent" && !hasSiblings(cluster));
  if (hasLostByVersion) return t(cluster.versions === "clock" ? "why.by_clock" : "why.by_version");
  if (relation === "saw" && write.outcome === "fail") return t("why.not_undone");
  return overlapText(pair, overlap);
}

/** Say whether the quorums overlap, and whether they had to. @param {Pair} pair @param {QuorumOverlap} overlap */
function overlapText({ write: [, write], read: [, read], relation }, { basis, both, n, w, r, places }) {
  const [place = "", there = ""] = places;
  const node = replier(read) ?? read.via ?? "";
  const facts = {
    n,
    w,
    r,
    place,
    here: place,
    there,
    node,
    nodes: list([...both]),
    leader: write.version?.writer ?? "",
  };
  const overlaps = both.length > 0;
  const hasMissed = isMissed({ relation });
  switch (basis) {
    case "sizes":
      return t("why.had_to", facts, w + r - n);
    case "local":
      return t("why.level.had_to", facts);
    case "too_small":
      if (overlaps) return t("why.overlap_by_chance", facts);
      return t(hasMissed ? "why.none" : "why.none_but_saw", facts);
    case "apart":
      return t("why.level.apart", facts);
    case "any":
      return t("why.level.any");
    case "not_yet_ok":
      return t(overlaps ? "why.unpromised_both" : "why.unpromised_none", facts);
    case "sloppy":
      return t(overlaps ? "why.sloppy_both" : "why.sloppy_none", facts);
    case "moved":
      return t(overlaps ? "why.moved_both" : "why.moved_none", facts);
    case "other_leader":
      return hasMissed ? t("why.other_leader", facts) : "";
    case "leader":
    case "follower":
      if (relation === "saw") return t("why.led_both", facts);
      return overlaps ? "" : t("why.led_none", facts);
  }
}

/** Say why nodes have replied without the write, in one sentence for each cause. @param {Pair} pair */
function lackingText({ lacking, write: [, write] }) {
  const nodes = Object.keys(lacking).sort(inOrder);
  return [...new Set(Object.values(lacking))].map((cause) => {
    const nodesWithCause = nodes.filter((node) => lacking[node] === cause);
    return t(`why.lacking.${cause}`, { nodes: list(nodesWithCause), written: write.value ?? "" });
  });
}

/**
 * Explain how the coordinator's outcome differs from what the client knows.
 * @param {QuorumRequest} request
 * @param {OperationState} state
 * @param {string} id
 */
function unheardOutcome({ by, outcome }, state, id) {
  if (!by || outcome === state.outcome) return "";
  const facts = { node: by, operation: id, client: clientName(state.client), outcome: t(`operation.${outcome}`) };
  return outcome === "pending" ? t("why.undecided", facts) : t("why.unheard", facts);
}
