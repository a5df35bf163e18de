/**
 * Everything on the stage as tables, for screen readers and for people who prefer text.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { ClusterState, RecordState, Version } from "../../wire.js"
 */
import { html, render } from "lit";
import { startDialog } from "../../lib/dialogs.js";
import { byId } from "../../lib/dom.js";
import { highestName } from "../../lib/protocols.js";
import { headsAndRows } from "../../lib/templates.js";
import { clientName, dataText, milliseconds, t, withClientNames } from "../../lib/words.js";
import { outcomeName, outcomeOf, roleName, what } from "../../model/descriptions.js";
import { messageName } from "../../model/message_descriptions.js";
import { pictureOf } from "../../model/picture.js";
import { versionLabel, writerLabel } from "../../model/values.js";
import { coverageOf } from "./verdict_reason.js";

const OPERATIONS = 30;

/** @implements {Part} */
export class Tables {
  everyMs = 500;

  /** @param {App} app */
  constructor(app) {
    this.body = byId("tables-body", HTMLElement);
    this.dialog = startDialog("tables", "open-tables", () => app.redraw());
  }

  /** @param {View} view */
  draw(view) {
    if (!this.dialog.open) return;
    const { verdict } = view.scene;
    const lead = verdict ? `${t(`check.${verdict.code}`, withClientNames(verdict.facts))} ${coverageOf(view)}` : "";
    render(
      html`<p class="lead">${lead}</p>${[nodeTable(view), operationTable(view), messageTable(view)].map(table)}`,
      this.body,
    );
  }
}

/** @typedef {{ title: string, heads: string[], rows: string[][], none: string }} Table */

/** @param {View} view @returns {Table} */
function nodeTable(view) {
  const { scene } = view;
  const standings = new Map(pictureOf(view).nodes.map(({ id, standing }) => [id, standing]));
  return {
    title: t("tables.nodes", { key: scene.key }),
    heads: ["node", "state", "value", "version", "freshness", "hints"].map((head) => t(`tables.${head}`)),
    rows: scene.nodes.map(({ id, state, record, hints }) => [
      id,
      t(`tables.status.${state.status}`) + (state.role ? `, ${roleName({ ...state, term: null })}` : ""),
      record ? valuesText(record) : "–",
      versionText(record?.version, scene.cluster),
      t(`node.${standings.get(id) === "newest" ? highestName(scene.cluster) : standings.get(id)}`),
      String(hints),
    ]),
    none: "",
  };
}

/** @param {View} view @returns {Table} */
function operationTable({ scene, timeline }) {
  return {
    title: t("tables.operations"),
    heads: ["operation", "what", "outcome", "value", "began", "took", "answers"].map((head) => t(`tables.${head}`)),
    rows: scene.operations
      .slice(0, OPERATIONS)
      .map(([id, operation]) => [
        id,
        what(operation),
        outcomeName(outcomeOf(timeline, id, operation), operation),
        operation.value === null
          ? "–"
          : `${dataText(operation.value)} ${versionText(operation.version, scene.cluster)}`,
        `${milliseconds(operation.invoked_us)} ms`,
        operation.responded_us === null ? "–" : `${milliseconds(operation.responded_us - operation.invoked_us)} ms`,
        operation.answers.map(({ node, reply_kind }) => `${node} ${t(`tables.reply_kind.${reply_kind}`)}`).join(", ") ||
          "–",
      ]),
    none: t("operations.none"),
  };
}

/** @param {View} view @returns {Table} */
function messageTable({ timeline, at_us }) {
  return {
    title: t("tables.messages"),
    heads: ["message", "what", "from", "to", "sent", "due"].map((head) => t(`tables.${head}`)),
    rows: timeline
      .inFlight(at_us)
      .map(([id, message]) => [
        id,
        messageName(message.type, message.cause) + (message.fate === "held" ? `, ${t("tables.held")}` : ""),
        clientName(message.source),
        clientName(message.target),
        `${milliseconds(message.sent_us)} ms`,
        message.fate === "held" ? "–" : `${milliseconds(message.due_us)} ms`,
      ]),
    none: t("tables.no_messages"),
  };
}

/** @param {RecordState} record */
function valuesText(record) {
  const siblings = record.siblings.length ? record.siblings : [record];
  return siblings.map(({ value }) => dataText(value)).join(" | ");
}

/** @param {Version | null | undefined} version @param {ClusterState} cluster */
function versionText(version, cluster) {
  return version ? versionLabel(version, cluster) || writerLabel(version) : "–";
}

/** @param {Table} contents */
function table({ title, heads, rows, none }) {
  if (!rows.length) return html`<div class="tables-none"><strong>${title}</strong><p class="soft">${none}</p></div>`;
  return html`<table class="table"><caption>${title}</caption>${headsAndRows(heads, rows)}</table>`;
}
