/** Text of several lines, for drawings that are loaded on demand. */
import { LETTER } from "./svg.js";

/**
 * Split a text at spaces into lines that fit into a width.
 * @param {string} text @param {number} width @param {number} size
 */
export function wrap(text, width, size) {
  const most = Math.floor(width / (size * LETTER));
  /** @type {string[]} */
  const lines = [];
  for (const word of text.split(" ")) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && longer.length <= most) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}
