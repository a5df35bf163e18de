/**
 * Look up the rank that the engine has given to a version or a ballot (`RankingState`). The page never orders them itself.
 *
 * @import { RankingState, Version } from "../wire.js"
 * @import { Timeline } from "./timeline.js"
 *
 * @typedef {(version: Version) => number} Ranks from 1 for the lowest; 0: it was gone before the timeline begins
 */
import { countUntil } from "./timeline.js";

/** @param {Version | null} a @param {Version | null} b */
export const isSameVersion = (a, b) =>
  a !== null && b !== null && a.counter === b.counter && a.writer === b.writer && String(a.tie) === String(b.tie);

/**
 * Return the ranks of a key's versions or ballots at a moment.
 * @param {Timeline} timeline @param {number} at_us @param {string} key @param {"versions" | "ballots"} [ranked]
 * @returns {Ranks}
 */
export function ranksAt(timeline, at_us, key, ranked = "versions") {
  const history = timeline.versions("ranking", `${ranked}/${key}`);
  const latest = countUntil(history, at_us, (ranking) => ranking.at_us) - 1;
  return (version) => {
    // What's no longer listed keeps its last rank.
    for (let i = latest; i >= 0; i--) {
      const { versions, ranks } = /** @type {RankingState} */ (history[i].fields);
      const index = versions.findIndex((listed) => isSameVersion(listed, version));
      if (index >= 0) return ranks[index];
    }
    return 0;
  };
}

/** Sort things by the ranks of their versions. @template {{ version: Version }} T @param {T[]} things @param {Ranks} rankOf */
export const highestFirst = (things, rankOf) => things.toSorted((a, b) => rankOf(b.version) - rankOf(a.version));
