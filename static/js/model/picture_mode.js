/**
 * The part of a page's mode (../mode.js) that a picture depends on. A picture without a page only needs this.
 *
 * @import { Hidden, PictureMode, Story } from "./picture_types.js"
 */

/** @type {PictureMode} */
export const WHOLE_PICTURE = {
  hides: {
    threshold: false,
    rule: false,
    quorums: false,
    effect: false,
    holds: false,
    strip: false,
    guarantees: false,
    future: false,
  },
  story: { side: null, bystanders: [], excerpt: [], prepared_us: 0, hasGossip: null },
  lesson: null,
  describe: null,
};

/**
 * Return a mode that hides more. What's hidden stays so: a class can't reveal what its lesson keeps back.
 * @template {PictureMode} M
 * @param {M} mode @param {Partial<Hidden>} details @returns {M}
 */
export function hiding(mode, details) {
  const added = Object.entries(details).filter(([, isHidden]) => isHidden);
  return { ...mode, hides: { ...mode.hides, ...Object.fromEntries(added) } };
}

/**
 * Return a mode that's about another part of the run.
 * @template {PictureMode} M
 * @param {M} mode @param {Partial<Story>} story @returns {M}
 */
export function withStory(mode, story) {
  return { ...mode, story: { ...mode.story, ...story } };
}
