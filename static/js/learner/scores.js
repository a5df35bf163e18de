/** The best score in each challenge, as a part of the file with a learner's progress. Lower is better. */
import { readStored, storage, writeStored } from "../lib/storage.js";

/** Followed by a challenge's slug, the name under which its score is stored. */
export const SCORE = "quorumscope.challenge.";
const SCORES_MAX = 500;

/** Return the scores by slug, if there are any. */
export function exportScores() {
  try {
    const names = Object.keys(storage()).filter((name) => name.startsWith(SCORE));
    return names.length
      ? Object.fromEntries(names.map((name) => [name.slice(SCORE.length), Number(readStored(name))]))
      : undefined;
  } catch {
    return undefined;
  }
}

/** Store a score, if it's better than this browser's best. @param {string} slug @param {number} score */
export function saveScore(slug, score) {
  const best = Number(readStored(SCORE + slug)) || Infinity;
  if (score < best) writeStored(SCORE + slug, String(score));
}

/** Save the valid scores from a file. @param {any} scores */
export function importScores(scores) {
  for (const [slug, score] of Object.entries(scores ?? {}).slice(0, SCORES_MAX))
    if (/^[\w-]{1,64}$/.test(slug) && typeof score === "number" && score > 0) saveScore(slug, score);
}
