/** The panel's rows: sections that expand in place. Of those in More settings, one is open at a time. */
import { byId, isRendered } from "./dom.js";

/** @param {() => void} onChange */
export function startRows(onChange) {
  for (const row of document.querySelectorAll(".rows > details, #more-rows > details")) {
    row.addEventListener("toggle", onChange);
    // The rows are at the end of the panel, so their content would open out of sight.
    row.firstElementChild?.addEventListener("click", () => {
      closeOthers(row);
      // On a slow device, the next press can come before the next frame. Don't scroll away from its result.
      let isLatest = true;
      document.addEventListener("click", () => (isLatest = false), { capture: true, once: true });
      requestAnimationFrame(() => isLatest && row.scrollIntoView({ block: "nearest" }));
    });
  }
}

/**
 * Expand a row, and scroll to it. A lesson or a class may hide it.
 * @param {string} id
 * @returns {HTMLElement | null} its heading; null: it's hidden
 */
export function showRow(id) {
  const row = byId(id, HTMLDetailsElement);
  const outer = row.parentElement;
  if (outer instanceof HTMLDetailsElement) outer.open = true;
  if (!isRendered(row)) return null;
  openRow(row);
  row.scrollIntoView({ block: "nearest" });
  return row.querySelector("summary");
}

/** @param {Element} row */
export function openRow(row) {
  closeOthers(row);
  row.setAttribute("open", "");
}

/** @param {Element} row */
function closeOthers(row) {
  if (row.parentElement?.id !== "more-rows") return;
  for (const other of row.parentElement.children) if (other !== row) other.removeAttribute("open");
}
