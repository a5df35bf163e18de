/**
 * Why an operation had its outcome: the two quorums, the nodes in both, and the reply that the read returned.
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

  /** @param {View} both */
  draw(both) {
    const view = selectedSide(both);
    const { thing } = view.selection;
    if (thing?.kind !== "operation") return;
    const { id } = thing;
    const isAnother = id !== this.operation;
    this.operation = id;
    const state = view.timeline.at("operation", id, view.at_us);
    const { cluster } = view.scene;
    const found = state ? pairs(view.timeline, id, state, view.at_us) : [];
    const pair = chosenPair(found, thing.pairedWith);
    const shown = pair && hasQuorums(view.timeline, pair, view.at_us) ? overlap(view.timeline, pair, view.at_us) : null;
    const stale = staleText(view.timeline, id, view.at_us);
    const alone = state && writes(state.type) ? "why.no_read" : stale ? "why.long_ago" : "why.no_write";
    const sentences = [
      ...(state ? ownOutcome(view, id, state, pair) : []),
      ...(pair ? explain(view, pair, shown) : [merges(cluster) ? t(`setting.merge.${cluster.merge}`) : t(alone)]),
      stale && view.scene.verdict?.word === "ok" ? t("verdict.either_order") : "",
    ].filter(Boolean);
    render(
      html`${stale ? html`<p class="missed">${stale}</p>` : nothing}
      <h3>${t("why.title")}</h3>
      <div class="why-text">${sentences.map((sentence) => html`<p>${sentence}</p>`)}</div>
      ${pair && found.length > 1 ? this.choice(found, thing, pair) : nothing}`,
      this.box,
    );
    if (isAnother && !thing.isOffered) this.box.parentElement?.scrollIntoView({ block: "nearest" });
  }

  /**
   * The operations to compare with. The stage shows the quorums of both.
   * @param {Pair[]} found @param {Thing} thing @param {Pair} shown
   */
  choice(found, thing, shown) {
    const { id } = thing;
    const choose = (/** @type {{ target: HTMLSelectElement }} */ { target }) =>
      this.app.selection.change({ ...thing, pairedWith: target.value });
    const option = (/** @type {Pair} */ pair) => {
      const [name, state] = other(pair, id);
      return html`<option value=${name} .selected=${live(pair === shown)}>${what(state)} (${name}): ${relationName(pair)}</option>`;
    };
    return html`<label class="why-choice"><span>${t(reads(other(shown, id)[1].type) ? "why.with_read" : "why.with_write")}</span>
      <select @change=${choose}>${repeat(found, (pair) => other(pair, id)[0], option)}</select></label>`;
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

/** @param {View} view @param {Pair} pair @param {Overlap | null} shown null: it has no quorums */
function explain(view, pair, shown) {
  const { timeline, at_us } = view;
  const {
    write: [writeId, write],
    read: [readId, read],
  } = pair;
  const readRequest = requestOf(timeline, readId, read, at_us);
  const winner = winnerOf(read, readRequest);
  return [
    relationText(view, pair, winner, shown),
    shown ? reasonText(view, pair, shown) : "",
    winner && !stillHas(timeline, winner, read, at_us) ? t("why.since", { winner, value: foundBy(read) }) : "",
    shown?.forgot.length ? t("why.forgot", { nodes: list(shown.forgot) }) : "",
    unheardOutcome(requestOf(timeline, writeId, write, at_us), write, writeId),
    unheardOutcome(readRequest, read, readId),
  ];
}

/** Return the other operation of a pair. @param {Pair} pair @param {string} id */
function other({ write, read }, id) {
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
 * @param {View} view @param {Pair} pair @param {string | null} winner @param {Overlap | null} shown null: it has no quorums
 */
function relationText(view, { write: [, write], read: [, read], relation }, winner, shown) {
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
      return t(
        read.siblings.length > 1 ? "why.saw_siblings" : shown && shown.r > 1 ? "why.saw" : "why.saw_alone",
        facts,
      );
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
      return t(shown ? "why.unanswered" : "why.no_result");
  }
}

/**
 * Explain why this could happen, or had to.
 * @param {View} view @param {Pair} pair @param {Overlap} shown
 */
function reasonText({ scene: { cluster }, timeline }, pair, { n, w, r, both, promised, shifted, local }) {
  const {
    write: [, write],
    read: [, read],
    relation,
  } = pair;
  const facts = { n, w, r, nodes: list(both), node: read.via ?? "", leader: write.version?.writer ?? "" };
  if (protocolOf(cluster).has_leader) {
    if (read.outcome !== "ok") return "";
    const isLeader = leads(timeline.at("node", facts.node, read.responded_us ?? 0));
    if (isLeader && isMissed(pair) && facts.leader && facts.leader !== facts.node) return t("why.other_leader", facts);
    return t(both.length || relation === "saw" ? "why.led_both" : "why.led_none", facts);
  }
  if (relation === "unanswered") return read.outcome === "fail" ? t("why.no_quorum", facts) : "";
  if (relation === "expired" || (relation === "pending" && w + r <= n)) return "";
  if (relation === "outranked" || relation === "concurrent")
    return t(cluster.versions === "clock" ? "why.by_clock" : "why.by_version");
  if (relation === "saw" && write.outcome === "fail") return t("why.not_undone");
  if (shifted) return t(both.length ? "why.shifted_both" : "why.shifted_none", facts);
  if (!promised) return t(both.length ? "why.unpromised_both" : "why.unpromised_none", facts);
  if (write.level === "ANY") return t("why.level.any");
  if (local) return t(both.length ? "why.level.had_to" : "why.level.not_yet", { ...facts, ...local });
  const [here, there] = [write, read].map(
    ({ via, invoked_us }) => timeline.at("node", String(via), invoked_us)?.datacenter,
  );
  if (here && there && here !== there && isLocal(write.level) && isLocal(read.level))
    return t("why.level.apart", { here, there });
  const least = w + r - n;
  if (both.length) return least > 0 ? t("why.had_to", facts, least) : t("why.overlap_by_chance", facts);
  if (least > 0) return t("why.not_yet", facts);
  return t(relation === "saw" || relation === "newer" ? "why.none_but_saw" : "why.none", facts);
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
