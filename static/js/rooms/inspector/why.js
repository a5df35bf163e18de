/**
 * Why an operation had its outcome: the two quorums, the nodes in both, and the reply that the read returned.
 *
 * A pair is a write and a read of the same key. Its relation says what the read did with the write, such as "saw" or
 * "missed". In the overlap of their quorums, `both` lists the nodes that acknowledged the write and answered the read.
 *
 * @import { App, View } from "../../app.js"
 * @import { QuorumRequest, Overlap, Pair } from "../../model/quorums.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { OperationState } from "../../wire.js"
 */
import { html, live, nothing, render, repeat } from "lit";
import { selectedSide } from "../../app.js";
import { byId } from "../../lib/dom.js";
import { leads, merges, protocolOf } from "../../lib/protocols.js";
import { clientName, t } from "../../lib/words.js";
import { foundBy, staleText, what } from "../../model/descriptions.js";
import { outcomeExplanation } from "../../model/operation_descriptions.js";
import { reads, typeOf, writes } from "../../model/operations.js";
import { pictureOf } from "../../model/picture.js";
import {
  chosenPair,
  hasQuorums,
  isLocal,
  isMissed,
  overlap,
  pairs,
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
    /** The operation that's explained. */
    this.operation = "";
  }

  /** @param {View} pageView */
  draw(pageView) {
    const view = selectedSide(pageView);
    const { thing } = view.selection;
    if (thing?.kind !== "operation") return;
    const { id } = thing;
    const isAnother = id !== this.operation;
    this.operation = id;
    const state = view.timeline.at("operation", id, view.at_us);
    const candidates = state ? pairs(view.timeline, id, state, view.at_us) : [];
    const pair = chosenPair(candidates, thing.pairedWith);
    const stale = staleText(view.timeline, id, view.at_us);

    const sentences = state ? ownOutcome(view, id, state, pair) : [];
    if (pair) sentences.push(...explainPair(view, pair));
    else sentences.push(explainMissingPair(view, state, Boolean(stale)));
    if (stale && view.scene.verdict?.word === "ok") sentences.push(t("verdict.either_order"));
    const paragraphs = sentences.filter(Boolean).map((sentence) => html`<p>${sentence}</p>`);
    render(
      html`${stale ? html`<p class="missed">${stale}</p>` : nothing}
      <h3>${t("why.title")}</h3>
      <div class="why-text">${paragraphs}</div>
      ${pair && candidates.length > 1 ? this.choice(candidates, thing, pair) : nothing}`,
      this.box,
    );
    if (isAnother && !thing.isOffered) this.box.parentElement?.scrollIntoView({ block: "nearest" });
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
      return html`<option value=${name} .selected=${live(pair === chosen)}>${what(state)} (${name}): ${relationName(pair)}</option>`;
    };
    const [, partner] = otherOperation(chosen, id);
    return html`<label class="why-choice"><span>${t(reads(partner.type) ? "why.with_read" : "why.with_write")}</span>
      <select @change=${choose}>${repeat(candidates, (pair) => otherOperation(pair, id)[0], option)}</select></label>`;
  }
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
 * @param {View} view @param {OperationState | null | undefined} state @param {boolean} isStale
 */
function explainMissingPair({ scene: { cluster } }, state, isStale) {
  if (merges(cluster)) return t(`setting.merge.${cluster.merge}`);
  if (state && writes(state.type)) return t("why.no_read");
  return t(isStale ? "why.long_ago" : "why.no_write");
}

/**
 * Return the sentences about a write and a read. Those that don't apply are "".
 *  @param {View} view  @param {Pair} pair
 */
function explainPair(view, pair) {
  const { timeline, at_us } = view;
  const quorums = hasQuorums(timeline, pair, at_us) ? overlap(timeline, pair, at_us) : null;
  const {
    write: [writeId, write],
    read: [readId, read],
  } = pair;
  const readRequest = requestOf(timeline, readId, read, at_us);
  const winner = winnerOf(read, readRequest);
  return [
    relationText(view, pair, winner, quorums),
    quorums ? reasonText(view, pair, quorums) : "",
    winner && !stillHas(timeline, winner, read, at_us) ? t("why.since", { winner, value: foundBy(read) }) : "",
    quorums?.forgot.length ? t("why.forgot", { nodes: list(quorums.forgot) }) : "",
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
  return {
    saw: t("why.saw_it"),
    missed: t("why.missed_it"),
    outranked: t("why.missed_it"),
    expired: t("why.missed_it"),
    inversion: t("why.missed_it"),
    concurrent: t("why.saw_not"),
    newer: t("why.saw_newer"),
    not_yet_ok: t("why.saw_not"),
    other: t("why.saw_not"),
    pending: t("operation.pending"),
    unanswered: t("operation.fail"),
  }[relation];
}

/**
 * Say what the read did with the write.
 * @param {View} view
 *
 * @param {Pair} pair
 *
 * @param {string | null} winner
 *
 * @param {Overlap | null} quorums null: it has no quorums
 */
function relationText(view, { write: [, write], read: [, read], relation }, winner, quorums) {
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
  switch (relation) {
    case "saw":
      if (read.siblings.length > 1) return t("why.saw_siblings", facts);
      return t(quorums && quorums.r > 1 ? "why.saw" : "why.saw_alone", facts);
    case "missed":
      return read.version === null ? t("why.missed_nothing", facts) : t("why.missed", facts);
    case "outranked":
      return t("why.outranked", facts);
    case "inversion":
      return t("why.inversion", facts);
    case "expired":
      return t("why.expired");
    case "concurrent":
      return t("why.concurrent", facts);
    case "newer":
      return t("why.newer", facts);
    case "not_yet_ok":
      return t("why.not_yet_ok");
    case "other":
      return t("why.other", facts);
    case "pending":
      return t("why.pending");
    case "unanswered":
      return t(quorums ? "why.unanswered" : "why.no_result");
  }
}

/**
 * Explain why this could happen, or had to.
 * @param {View} view @param {Pair} pair @param {Overlap} quorums
 */
function reasonText(view, pair, quorums) {
  const { cluster } = view.scene;
  if (protocolOf(cluster).has_leader) return leaderReason(view, pair, quorums);

  const [, write] = pair.write;
  const [, read] = pair.read;
  const { relation } = pair;
  if (relation === "unanswered") return read.outcome === "fail" ? t("why.no_quorum", factsOf(pair, quorums)) : "";
  if (relation === "expired") return "";
  if (relation === "pending" && quorums.w + quorums.r <= quorums.n) return "";
  if (relation === "outranked" || relation === "concurrent")
    return t(cluster.versions === "clock" ? "why.by_clock" : "why.by_version");
  if (relation === "saw" && write.outcome === "fail") return t("why.not_undone");
  return exceptionReason(view, pair, quorums) ?? sizeReason(pair, quorums);
}

/** Return what the texts of the reasons can mention. @param {Pair} pair @param {Overlap} quorums */
function factsOf({ write: [, write], read: [, read] }, { n, w, r, both }) {
  return { n, w, r, nodes: list(both), node: read.via ?? "", leader: write.version?.writer ?? "" };
}

/** Explain a read by the node that answered it. @param {View} view @param {Pair} pair @param {Overlap} quorums */
function leaderReason({ timeline }, pair, quorums) {
  const [, read] = pair.read;
  if (read.outcome !== "ok") return "";
  const facts = factsOf(pair, quorums);
  const wasReadFromLeader = leads(timeline.at("node", facts.node, read.responded_us ?? 0));
  const wasWrittenElsewhere = facts.leader && facts.leader !== facts.node;
  if (wasReadFromLeader && wasWrittenElsewhere && isMissed(pair)) return t("why.other_leader", facts);
  return t(quorums.both.length || pair.relation === "saw" ? "why.led_both" : "why.led_none", facts);
}

/**
 * Explain a pair whose overlap doesn't follow from n, w, and r alone; null: it does.
 * @param {View} view @param {Pair} pair @param {Overlap} quorums
 */
function exceptionReason({ timeline }, pair, quorums) {
  const [, write] = pair.write;
  const [, read] = pair.read;
  const facts = factsOf(pair, quorums);
  const overlaps = quorums.both.length > 0;
  if (quorums.shifted) return t(overlaps ? "why.shifted_both" : "why.shifted_none", facts);
  if (!quorums.promised) return t(overlaps ? "why.unpromised_both" : "why.unpromised_none", facts);
  if (write.level === "ANY") return t("why.level.any");
  if (quorums.local) return t(overlaps ? "why.level.had_to" : "why.level.not_yet", { ...facts, ...quorums.local });

  if (!isLocal(write.level) || !isLocal(read.level)) return null;
  const here = timeline.at("node", String(write.via), write.invoked_us)?.datacenter;
  const there = timeline.at("node", String(read.via), read.invoked_us)?.datacenter;
  return here && there && here !== there ? t("why.level.apart", { here, there }) : null;
}

/**
 * Say whether the quorums overlap, and whether w + r > n forces them to.
 *  @param {Pair} pair  @param {Overlap} quorums
 */
function sizeReason(pair, quorums) {
  const facts = factsOf(pair, quorums);
  const overlaps = quorums.both.length > 0;
  const guaranteedOverlap = quorums.w + quorums.r - quorums.n;
  if (guaranteedOverlap > 0) return overlaps ? t("why.had_to", facts, guaranteedOverlap) : t("why.not_yet", facts);
  if (overlaps) return t("why.overlap_by_chance", facts);
  return t(pair.relation === "saw" || pair.relation === "newer" ? "why.none_but_saw" : "why.none", facts);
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
