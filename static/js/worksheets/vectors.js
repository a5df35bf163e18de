/**
 * Version vectors, as the rows of a table.
 *
 * @import { VectorRow, VectorsPicture } from "../wire.js"
 */
import { html, nothing } from "lit";
import { valueChip } from "../draw/values.js";
import { clientName, sampleText, t } from "../lib/words.js";
import { Palette } from "../model/values.js";

/** @param {VectorsPicture} picture */
export function vectors({ writers, rows, writer }) {
  const palette = new Palette();
  palette.show(new Set(rows.map(({ value }) => value)));
  const row = (/** @type {VectorRow} */ { role, value, numbers, marked }) => {
    const cell = (/** @type {number | null} */ number, /** @type {number} */ column) => {
      const isNext = column === numbers.indexOf(null);
      const isRaised = role === "written" && writers[column] === writer;
      if (number === null)
        return html`<td data-state=${isNext ? "next" : "open"}><b aria-hidden="true">${isNext ? "?" : ""}</b><span class="unseen">${t("worksheet.vectors.open")}</span></td>`;
      return html`<td data-state=${marked.includes(writers[column]) ? "marked" : nothing}><b>${number}${isRaised ? html`<i aria-hidden="true">+1</i>` : nothing}</b></td>`;
    };
    return html`<tr data-role=${role}>
      <th scope="row"><small>${t(`worksheet.vectors.${role}`, { writer: clientName(writer ?? "") })}</small>
        ${valueChip({ text: sampleText(value), version: "", style: palette.styleOf(value) })}</th>
      ${numbers.map(cell)}</tr>`;
  };
  return html`<table class="vector-rows">
    <thead><tr><th scope="col">${t("worksheet.vectors.heading")}</th>${writers.map((id) => html`<th scope="col">${clientName(id)}</th>`)}</tr></thead>
    <tbody>${rows.map(row)}</tbody></table>`;
}
