/**
 * The pictures that a lesson's text names, as in `<figure data-figure="reads">`. Each is loaded when it's first shown.
 *
 * @typedef {Pick<import("../app.js").App["run"], "timeline" | "comparison">} Clusters
 * @typedef {(box: HTMLElement, options: DOMStringMap, clusters: Clusters) => void} Draw
 */
import { loadStyles } from "../lib/styles.js";

/** @type {Record<string, { load: () => Promise<{ draw: Draw }>, isLarge?: boolean }>} */
const FIGURES = {
  majorities: { load: () => import("./majorities.js"), isLarge: true },
  reads: { load: () => import("./read_bar.js") },
};

/** Return the figures in an element. @param {Element} root */
const figuresIn = (root) => /** @type {HTMLElement[]} */ ([...root.querySelectorAll("[data-figure]")]);

/** Return the figures that take the stage's place. @param {Element} root */
export const largeFigures = (root) => figuresIn(root).filter(({ dataset }) => FIGURES[dataset.figure ?? ""]?.isLarge);

/** Whether a text has its own bars. @param {Element} root */
export const hasReadBars = (root) => figuresIn(root).some(({ dataset }) => dataset.figure === "reads");

/** Draw the figures that are shown. @param {Element} root @param {Clusters} clusters */
export function showFigures(root, clusters) {
  for (const figure of figuresIn(root)) {
    if (figure.closest("[hidden]")) continue;
    const box = /** @type {HTMLElement} */ (figure.lastElementChild);
    const loading = FIGURES[figure.dataset.figure ?? ""]?.load();
    void Promise.all([loading, loadStyles("figures")]).then(([loaded]) => loaded?.draw(box, figure.dataset, clusters));
  }
}
