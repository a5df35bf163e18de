/** The best score in each challenge. Lower is better. */
import { WORK } from "./work.js";

/** Store a score, if it's better than this browser's best. @param {string} slug @param {number} score */
export function saveScore(slug, score) {
  WORK.challenges.change(slug, (best = Infinity) => Math.min(best, score));
}
